//! The metrics of a request.

use huddle_problem::metric::Aspect::{Completion, Effort, Quality};
use huddle_problem::metric::Better::{Less, More};
use huddle_problem::metric::Unit::{Boolean, Count, Credits, Milliseconds, Number, Share};
use huddle_problem::metric::{Group, Section, main, metric};
use serde_json::{Value, json};

/// The metrics of runs with a request.
pub static METRICS: Section = Section {
    subject: "a request",
    groups: GROUPS,
    ..Section::DEFAULT
};

const GROUPS: &[Group] = &[Group {
    prefix: "",
    about: "",
    metrics: &[
        main(
            "converged",
            "converged",
            Boolean,
            More,
            "whether all nodes settled on the same stitching",
        )
        .computed(converged),
        main(
            "complete",
            "complete",
            Boolean,
            More,
            "whether all request nodes but the optional ones are stitched",
        )
        .measures(Completion),
        main(
            "valid",
            "valid",
            Boolean,
            More,
            "whether every hard condition holds, and nothing is held twice",
        )
        .or_none(NOT_CHECKED),
        main(
            "optimal",
            "optimal",
            Boolean,
            More,
            "whether no valid stitching is better",
        )
        .or_none("no optimum is proven"),
        metric(
            "welfare",
            "welfare",
            Credits,
            More,
            "the sum of the credits, less the cost of paths and of violated soft conditions; in a \
                 market of jobs, the credits of all work, and the worth of each job once",
        )
        .measures(Quality),
        metric(
            "welfare_gap",
            "gap to the bound",
            Credits,
            Less,
            "how many more credits the optimum can have at most, by the nodes' own search; 0 \
                 if they have proven their stitching optimal",
        )
        .at_least(0.0)
        .or_none(
            "the strategy knows no bound, bids may have been dropped or lost, or the outcome is \
                 not a valid view on which one component has converged",
        ),
        main(
            "optimality",
            "of the optimum",
            Share,
            More,
            "welfare as a share of the proven optimum; for costs, the least cost as a share of the \
             cost found",
        )
        .measures(Quality)
        .or_none(
            "the outcome is invalid, no optimum is proven, or that stitches more request \
                 nodes",
        )
        .with_gap("gap to the optimum"),
        main(
            "messages",
            "messages",
            Count,
            Less,
            "the protocol's own messages, without acknowledgements, retransmissions and \
                 heartbeats",
        )
        .of_every_run(),
        metric(
            "acknowledgements",
            "acknowledgements and retransmissions",
            Count,
            Less,
            "acknowledgements and retransmissions sent",
        )
        .of_every_run(),
        metric(
            "heartbeats_per_node_s",
            "heartbeats per node and second",
            Number,
            Less,
            "heartbeats that a node sends in a second, on average",
        )
        .of_every_run(),
        metric(
            "reassignments",
            "reassignments",
            Count,
            Less,
            "how often a request node passed from one holder to another in the leading view",
        ),
        metric(
            "held_twice",
            "held twice",
            Count,
            Less,
            "how many request nodes end with several holders",
        )
        .measures(Effort)
        .or_none(NOT_CHECKED),
        metric(
            "held_twice_ms",
            "time held twice",
            Milliseconds,
            Less,
            "split brain: the time during which live nodes in different partitions hold the same \
             request node, each by its own view. If `held_twice` is not 0, it is only the time so \
             far, and meets no upper bound",
        )
        .or_none(NOT_CHECKED),
        main(
            "converged_at_ms",
            "time to converge",
            Milliseconds,
            Less,
            "milliseconds until the run converged",
        )
        .or_none("it did not"),
        metric(
            "longest_recovery_ms",
            "longest time to recover",
            Milliseconds,
            Less,
            "the longest time from the end of a fault, or from a lasting change, until all nodes agreed \
             on a valid stitching again. A fault counts as a lasting change if they did while it lasted",
        )
        .or_none("there was no event, or they never did after the last one"),
        metric(
            "agreement",
            "agreement",
            Share,
            More,
            "the share of nodes that end with the leading view of their component",
        )
        .or_none("each node knows only its own part"),
        metric(
            "stitched",
            "stitched",
            Count,
            More,
            "how many request nodes are stitched",
        )
        .measures(Completion)
        .computed(stitched),
        metric(
            "messages_per_edge",
            "messages per link",
            Number,
            Less,
            "`messages`, divided by the number of links",
        )
        .or_none("there are no links"),
        metric(
            "hops",
            "hops",
            Count,
            Less,
            "the longest causal chain of messages, including acknowledgements",
        ),
        metric(
            "retained_max",
            "bids held by a node",
            Count,
            Less,
            "the most bids that a node holds at the end; before that, it may have held more",
        ),
    ],
}];

const NOT_CHECKED: &str = "the run was cut short with too many different views to search them all";

/// Solvers have no such time.
fn converged(summary: &Value) -> Option<Value> {
    summary
        .get("converged_at_ms")
        .map(|_| json!(summary["verdict"] == "converged"))
}

fn stitched(summary: &Value) -> Option<Value> {
    Some(json!(summary.get("stitching")?.as_object()?.len()))
}
