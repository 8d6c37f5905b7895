//! The metrics of routes.

use huddle_problem::metric::Aspect::Effort;
use huddle_problem::metric::Better::Less;
use huddle_problem::metric::Unit::{Milliseconds, Number};
use huddle_problem::metric::{Group, Section, main, metric};

/// The metrics of runs with routes.
pub static METRICS: Section = Section {
    subject: "routes",
    applies: |plan| plan.instance.routes.is_some(),
    groups: GROUPS,
    ..Section::DEFAULT
};

const GROUPS: &[Group] = &[Group {
    prefix: "",
    about: "",
    metrics: &[
        main(
            "distance",
            "distance",
            Number,
            Less,
            "the length of all routes together, in the unit of `x` and `y`; a task that is held \
                 twice is driven to twice",
        )
        .measures(Effort),
        metric(
            "longest_distance",
            "longest route",
            Number,
            Less,
            "the length of the longest route",
        )
        .measures(Effort),
        main(
            "makespan_ms",
            "makespan",
            Milliseconds,
            Less,
            "milliseconds from the earliest shift until the last robot has done its tasks, and \
             is at its end point",
        )
        .measures(Effort)
        .or_none("the run is `exhausted` or `oscillating`, or a mission has done no task"),
    ],
}];
