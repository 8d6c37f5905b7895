//! The metrics of payments.

use huddle_problem::metric::Aspect::Service;
use huddle_problem::metric::Better::{Less, More, Neither};
use huddle_problem::metric::Unit::Credits;
use huddle_problem::metric::{Group, Names, Section, main, metric};

use super::payments::{Bidders, apply_to};

/// The metrics of runs with `bidding.bid` or `bidding.payment`.
pub static METRICS: Section = Section {
    subject: "payments",
    applies: |plan| plan.work.has_views() && apply_to(plan),
    names: Some(NODES),
    groups: GROUPS,
    ..Section::DEFAULT
};

const NO_PAYMENTS: &str = "the outcome is invalid, or the payments could not be computed";

const GROUPS: &[Group] = &[
    Group {
        prefix: "",
        about: "",
        metrics: &[
            main(
                "revenue",
                "revenue",
                Credits,
                Neither,
                "the sum of all payments; the spending on a purchase is negative",
            ).measures(Service)
            .or_none(NO_PAYMENTS),
            metric(
                "revenue_gap",
                "revenue gap",
                Credits,
                Less,
                "by how much payments that rest on margins may be too low together; 0 if they are exact",
            )
            .at_least(0.0)
            .or_none("there are no payments, or no bound on them"),
        ],
    },
    Group {
        prefix: "utility",
        about: "by container node; of more than 1,000 nodes, those that `expect` names",
        metrics: &[metric(
            "*",
            "utility",
            Credits,
            More,
            "the true worth of what the node holds, less its payment",
        )
        .or_none(NO_PAYMENTS)],
    },
];

pub(super) const NODES: Names = Names {
    noun: "container node",
    plural: "container nodes",
    separator: ": ",
    of: Bidders::of,
};
