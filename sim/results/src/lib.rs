//! Judges runs: one by one, side by side, and why one ended as it did.
//!
//! ```text
//! conditions, invariant, expectation ─▶ summarise ──▶ writer ──▶ experiment    many runs, compared
//!   what holds for a run's outcome      one run       its files  explanation   why a node holds a request node
//! ```
//!
//! Each module uses only modules to its left. [`summarise`](summarise()) is enough for a single
//! run:
//!
//! ```
//! use huddle_problem::plan::Plan;
//! use huddle_record::Measured;
//! use huddle_runtime::Control;
//! use huddle_strategies::Registry;
//! use huddle_samples::instances::{self, Mix};
//!
//! let plan = Plan::new("first", instances::feasible(7, &Mix::small()));
//! let outcome = Registry::default().run(&plan, 42, None, &Control::default())?;
//! let summary = huddle_results::summarise(&plan, 42, &outcome, Measured::default());
//! assert!(summary.request().is_valid() && summary.request().complete);
//! # Ok::<(), std::io::Error>(())
//! ```
#![forbid(unsafe_code)]

mod conditions;
pub mod expectation;
pub mod experiment;
pub mod explanation;
mod frameworks;
pub mod invariant;
mod jobs;
mod mobility;
pub mod parallel;
mod paths;
mod recovery;
mod routes;
mod scope;
mod summarise;
mod writer;

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::{Container, ContainerId, Instance};
use huddle_problem::plan::{MILLISECOND, Nanos};
use huddle_problem::run::Run;
use huddle_record::{Cut, GraphRecord, ProblemRecord};
use itertools::Itertools;

pub use jobs::{auctions, repeats};
pub use paths::paths_by_name;
pub use scope::{Scope, UnknownNode};
pub use summarise::{begun, summarise, summarise_by, violations};
pub use writer::RunWriter;

fn milliseconds(time: Nanos) -> f64 {
    time as f64 / MILLISECOND as f64
}

/// The nearest-rank percentile of sorted values; `None` if there are none.
fn percentile<T: Copy>(sorted: &[T], percent: usize) -> Option<T> {
    sorted
        .get((sorted.len() * percent).div_ceil(100).max(1) - 1)
        .copied()
}

/// The first failures of these links up to the `end` of a run.
fn cuts(
    schedule: Option<&FaultTimeline>,
    container: &Container,
    links: impl Iterator<Item = (u32, u32)>,
    end: Nanos,
) -> Vec<Cut> {
    let cuts =
        links.enumerate().filter_map(|(position, (from, to))| {
            let spans = schedule?.cuts(
                container,
                container.link(ContainerId(from), ContainerId(to))?,
            );
            let spans = spans.iter().filter(move |(from, _)| *from <= end);
            Some(spans.map(move |(from, to)| {
                (position, from / 1_000, (*to <= end).then_some(to / 1_000))
            }))
        });
    cuts.flatten()
        .sorted_by_key(|(_, from, _)| *from)
        .take(GraphRecord::MAX_CUTS)
        .collect()
}

/// The graphs of a run of a request, with the failures of links and the changes of the problem up to
/// its `end`; `None` if they are too large.
fn graph_with_cuts(run: &Run, problem: &Instance, end: Nanos) -> Option<GraphRecord> {
    let mut graph = GraphRecord::of(problem)?;
    if let Some(timeline) = run.events() {
        let container = &run.plan.instance.container;
        graph.cuts = cuts(Some(timeline), container, graph.links(), end);
        let changes = timeline.problem_changes();
        let reached = changes.partition_point(|at| *at <= end);
        graph.problems = ProblemRecord::all_of(timeline.problems(), &changes[..reached]);
    }
    Some(graph)
}
