//! The metrics of a market of jobs.

use huddle_problem::metric::Aspect::Quality;
use huddle_problem::metric::Better::{Less, More, Neither};
use huddle_problem::metric::Unit::{Boolean, Count, Credits, Milliseconds};
use huddle_problem::metric::{Group, Section, main, metric};

use crate::market::metrics::NODES;

/// The metrics of runs of jobs with `bidding.payment`.
pub static METRICS: Section = Section {
    subject: "a market of jobs",
    is_of_jobs: true,
    requires: Some("bidding.payment"),
    applies: super::is_market,
    names: Some(NODES),
    groups: GROUPS,
    ..Section::DEFAULT
};

/// The main metrics that others replace where markets are shown. `values` gives a metric of each
/// run, or its mean in each variant.
pub fn superseded_metrics(values: impl Fn(&str) -> Vec<f64>) -> Vec<&'static str> {
    let spending = values("spending");
    if spending.is_empty() {
        return Vec::new();
    }
    // Whoever pays, a higher price is a higher number.
    let mut superseded = if spending.iter().sum::<f64>() < 0.0 {
        vec!["spending", "mean_price"]
    } else {
        vec!["revenue", "mean_payment"]
    };
    let is_stream = values("is_stream").iter().any(|it| *it > 0.0);
    if is_stream && !values("welfare_per_s").is_empty() {
        // These also count the jobs that start as the cluster empties, so delays raise them.
        superseded.extend(["welfare", "owner_surplus", "earned"]);
    } else {
        superseded.push("welfare_per_s");
    }
    superseded
}

const GROUPS: &[Group] = &[
    Group {
        prefix: "",
        about: "",
        metrics: &[
            main(
                "welfare",
                "welfare",
                Credits,
                More,
                "the worth of jobs, counted once, and the true values of all work, together",
            ),
            main(
                "welfare_per_s",
                "welfare per second",
                Credits,
                More,
                "the welfare that accrues between the warm-up and the last arrival, divided by that time",
            )
            .or_none("no time lies between them")
            .measures(Quality),
            main(
                "mean_price",
                "mean price",
                Credits,
                Neither,
                "what an owner pays, on average over the jobs after the warm-up that pay: `-mean_payment`",
            )
            .or_none("no such job pays")
            .measures(Quality),
            main(
                "spending",
                "spending",
                Credits,
                Neither,
                "what all owners pay together: `-revenue`",
            ),
            main(
                "mean_payment",
                "mean payment",
                Credits,
                Neither,
                "the mean over the jobs after the warm-up that pay; negative if nodes are paid",
            )
            .or_none("no such job pays")
            .measures(Quality),
            main(
                "owner_surplus",
                "owner surplus",
                Credits,
                Neither,
                "the worth of jobs, counted once, less what their owners pay",
            ),
            main(
                "revenue",
                "revenue",
                Credits,
                Neither,
                "the sum of all payments; the spending on a purchase is negative",
            ),
            metric(
                "is_stream",
                "stream",
                Boolean,
                Neither,
                "whether the means over time end at the last arrival; `welfare_per_s` is then shown in place of `welfare`",
            ),
            metric(
                "mean_lifetime_ms",
                "mean lifetime",
                Milliseconds,
                Neither,
                "how long a job must run, on average; if `welfare_per_s` covers less time, the screen of a run also shows `welfare`",
            )
            .or_none("no job has a lifetime"),
        ],
    },
    Group {
        prefix: "refused",
        about: "how many jobs were refused for each reason",
        metrics: &[metric(
            "too_expensive",
            "jobs too expensive",
            Count,
            Less,
            "in a market, the best bids asked for more than they are worth",
        )],
    },
    Group {
        prefix: "utility",
        about: "by container node; of more than 1,000 nodes, those that `expect` names",
        metrics: &[metric(
            "*",
            "utility",
            Credits,
            More,
            "the true worth of the tasks that the node has run, less its payments",
        )],
    },
];
