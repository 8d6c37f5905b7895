//! The faults of a run, as its files have them.

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Container, ContainerId, Instance};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_record::{Cut, GraphRecord, ProblemRecord};

/// The first failures of these links up to the `end` of a run.
pub fn cuts(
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
        .ordered_by_key(|(_, from, _)| *from)
        .take(GraphRecord::MAX_CUTS)
        .collect()
}

/// The graphs of a run of a request, with the failures of links and the changes of the problem up to
/// its `end`; `None` if they are too large.
pub fn graph_with_cuts(run: &Run, problem: &Instance, end: Nanos) -> Option<GraphRecord> {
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
