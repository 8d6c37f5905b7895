//! The metrics of entities.

use huddle_problem::metric::Better::Less;
use huddle_problem::metric::Unit::{Count, Milliseconds, Number, Share};
use huddle_problem::metric::{Group, Section, main, metric};

use super::mobility_of;

/// The metrics of runs with entities.
pub static METRICS: Section = Section {
    subject: "entities",
    is_of_jobs: true,
    requires: Some("entities"),
    applies: |plan| mobility_of(plan).is_some(),
    groups: GROUPS,
    ..Section::DEFAULT
};

const GROUPS: &[Group] = &[Group {
    prefix: "",
    about: "",
    metrics: &[
        metric(
            "hand_offs",
            "handovers",
            Count,
            Less,
            "how often entities changed their cluster head",
        )
        .blessed(),
        main(
            "hand_offs_per_km",
            "handovers per km",
            Number,
            Less,
            "the same per kilometre",
        )
        .or_none("nothing moved"),
        main(
            "undone",
            "ping-pong handovers",
            Share,
            Less,
            "the share of handovers that are reversed within 300 s",
        )
        .or_none("there was none"),
        main(
            "dead_leader_ms",
            "time with a dead cluster head",
            Milliseconds,
            Less,
            "total milliseconds for which entities are attached to a cluster head that is down",
        ),
        metric(
            "two_leaders_ms",
            "time with two cluster heads",
            Milliseconds,
            Less,
            "total milliseconds for which they are attached to one of two heads of one cluster",
        ),
        main(
            "no_leader_ms",
            "time detached",
            Milliseconds,
            Less,
            "total milliseconds without a cluster head",
        ),
        main(
            "election_messages",
            "election messages",
            Count,
            Less,
            "messages with which nodes elected and monitored their cluster heads",
        ),
    ],
}];
