//! The metrics of frameworks.

use huddle_problem::metric::Better::{Less, More, Neither};
use huddle_problem::metric::Unit::{Count, Number, Seconds, Share};
use huddle_problem::metric::{Group, Names, Section, main, metric};

use super::frameworks_of;

/// The metrics of runs with frameworks.
pub static METRICS: Section = Section {
    subject: "frameworks",
    is_of_jobs: true,
    applies: |plan| !frameworks_of(plan).is_empty(),
    names: Some(FRAMEWORKS),
    groups: GROUPS,
    ..Section::DEFAULT
};

const GROUPS: &[Group] = &[
    Group {
        prefix: "frameworks",
        about: "the metrics of each framework, by name",
        metrics: &[],
    },
    Group {
        prefix: "frameworks.*.jobs",
        about: "how many of its jobs ended in each state",
        metrics: &[
            metric("arrived", "jobs", Count, Neither, "all of its jobs"),
            metric(
                "running",
                "running jobs",
                Count,
                Neither,
                "still running at the end",
            ),
            main(
                "waiting",
                "waiting jobs",
                Count,
                Less,
                "still waiting at the end",
            ),
            main(
                "finished",
                "finished jobs",
                Count,
                More,
                "ran to completion",
            )
            .blessed(),
            metric("refused", "refused jobs", Count, Less, "never ran").blessed(),
            metric(
                "lost",
                "lost jobs",
                Count,
                Less,
                "were interrupted, and found no other place",
            )
            .blessed(),
        ],
    },
    Group {
        prefix: "frameworks.*.wait_s",
        about: "seconds from arrival to start, or so far",
        metrics: &[
            main("mean", "mean wait", Seconds, Less, "the mean").or_none("there are no jobs"),
            metric("median", "median wait", Seconds, Less, "the median")
                .or_none("there are no jobs"),
            metric("p99", "p99 wait", Seconds, Less, "the 99th percentile")
                .or_none("there are no jobs"),
        ],
    },
    Group {
        prefix: "frameworks.*.hosts",
        about: "its hosts",
        metrics: &[
            main(
                "mean",
                "hosts",
                Number,
                Less,
                "how many it holds on average",
            ),
            metric(
                "taken",
                "hosts acquired",
                Count,
                Neither,
                "how many it acquires",
            ),
            metric(
                "returned",
                "hosts released",
                Count,
                Neither,
                "how many it releases",
            ),
            main(
                "taken_per_day",
                "hosts acquired per day",
                Number,
                Less,
                "how many it acquires per day",
            ),
            metric(
                "returned_per_day",
                "hosts released per day",
                Number,
                Neither,
                "how many it releases per day",
            ),
            metric(
                "hours",
                "host hours",
                Number,
                Less,
                "the time for which it holds hosts, in hours; the sum of all",
            ),
        ],
    },
    Group {
        prefix: "frameworks.*.ratio",
        about: "the ratio that its controller looks at, while jobs wait",
        metrics: &[
            metric("mean", "ratio", Number, Neither, "the mean over time")
                .or_none("no job ever waited"),
            main(
                "overshoot",
                "overshoot",
                Share,
                Less,
                "how far it goes beyond the target, as a share of the target",
            )
            .or_none("it never reached it")
            .at_least(0.0),
            main(
                "settling_s",
                "settling time",
                Seconds,
                Less,
                "seconds until it stays within 10% of the target",
            )
            .or_none("it did not"),
            metric(
                "steady_error",
                "steady-state error",
                Number,
                Neither,
                "the target minus the mean in the last quarter of the run",
            )
            .or_none("no job waited then")
            .at_least(f64::NEG_INFINITY),
        ],
    },
];

const FRAMEWORKS: Names = Names {
    noun: "framework",
    plural: "names of frameworks",
    separator: ": ",
    of: |plan| frameworks_of(plan).iter().map(|it| &*it.name).collect(),
};
