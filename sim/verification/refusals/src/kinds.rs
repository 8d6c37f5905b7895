//! Why jobs of a run that nodes reported have no place.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::HashMap;

use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome, Reservation};
use huddle_problem::workload::refusal::{Nodes, Refusal};
use huddle_problem::workload::{FreeCapacity, JobRef, Scorer, Shape};
use huddle_search::placement::best_of_all;
use itertools::{Itertools, chain};

use huddle_problem::faults::{NodeStep, Step};

/// For so many kinds, the nodes are looked at as they were earlier in the run. Each takes a pass
/// over all reservations.
const FEW_KINDS: usize = 20;

/// More kinds are looked at if their passes take no more steps than this together.
const MAX_STEPS: usize = 10_000_000;

const NO_QUORUM: &str = "with capacity (but too many servers of the scheduler are down or cut off)";

/// For each kind with jobs that have no place, what is wrong with all nodes: at the end or, if they
/// have gained capacity, when the last was refused. Kinds that need links are left to
/// [`links`](crate::links).
pub fn refusals(run: &Run, outcome: &JobsOutcome, is_complete: bool) -> Vec<Option<Refusal>> {
    let plan = &run.plan;
    let timeline = run.faults();
    let workload = plan.workload().expect("the plan has a workload");
    let mut has_no_place = vec![false; workload.kinds.len()];
    let mut waits = has_no_place.clone();
    let mut found_no_capacity = has_no_place.clone();
    for JobRecord { job, state, .. } in &outcome.jobs {
        if workload.kinds[job.kind as usize].needs_links() {
            continue;
        }
        has_no_place[job.kind as usize] |= !matches!(state, JobState::Running | JobState::Finished);
        waits[job.kind as usize] |= *state == JobState::Waiting;
        found_no_capacity[job.kind as usize] |=
            matches!(state, JobState::NoCapacity | JobState::TooLarge);
    }
    if !has_no_place.contains(&true) {
        return Vec::new();
    }
    let at = outcome.quiescent_at();
    let before = &plan.instance.container;
    let instance = timeline.map_or(&plan.instance, |timeline| timeline.problem(at));
    let scorer = workload.scorer(&instance.container, plan, 0);
    let mut tallies = scorer.affinities().tallies();
    for record in outcome
        .jobs
        .iter()
        .filter(|record| record.state == JobState::Running)
    {
        if let [place] = &record.places[..] {
            scorer
                .affinities()
                .count(&mut tallies, record.job.kind as usize, place.node, true);
        }
    }
    let nodes = Nodes {
        at,
        container: &instance.container,
        before,
        free_capacities: &outcome.free_capacities,
        is_up: &|node: ContainerId| timeline.is_none_or(|timeline| !timeline.is_down(node, at)),
    };
    let may_add_capacity =
        |step: &NodeStep| step.at <= at && !matches!(step.step, Step::Down { .. });
    let has_gained_capacity = outcome
        .jobs
        .iter()
        .any(|record| record.state == JobState::Finished)
        || !outcome.interrupted.is_empty()
        || timeline.is_some_and(|timeline| timeline.steps().iter().any(may_add_capacity));
    let total = |resource| {
        workload
            .total(resource, before)
            .max(workload.total(resource, nodes.container))
    };
    let totals: Vec<u64> = (0..workload.resources.len()).map(total).collect();
    let max_kinds =
        FEW_KINDS.max(MAX_STEPS / (outcome.jobs.len() + before.len() * workload.kinds.len()));
    // Nodes also become better for a job when others start that it must be near.
    let may_have_gained =
        |kind: usize| has_gained_capacity || !workload.kinds[kind].relations.is_empty();
    let last_refused = if (0..workload.kinds.len()).any(may_have_gained) {
        last_refused(outcome, max_kinds)
    } else {
        HashMap::new()
    };
    let reservations = if last_refused.is_empty() {
        Cow::default()
    } else {
        outcome.all_reservations()
    };
    let unheard = unheard(run);
    let but = |causes: &[&str]| {
        let ruled_out = ["ruled out by conditions"];
        let causes = chain!(causes.iter().copied(), unheard, ruled_out);
        format!("with capacity, but {}", alternatives(causes))
    };
    let refusal = |(kind, has_no_place): (usize, bool)| {
        let refusal =
            has_no_place.then(|| Refusal::new(workload, &scorer, kind, &nodes, &tallies[kind]))?;
        // Nobody has looked for a place since these jobs were given up, so capacity at the end says
        // nothing against the search.
        let is_late = !waits[kind] && has_gained_capacity;
        let is_too_large =
            (0..workload.resources.len()).any(|it| workload.kinds[kind].total(it) > totals[it]);
        Some(if is_too_large {
            refusal
                .with_open_nodes("with capacity for a task, but all nodes together are too small")
        } else if let Some(at) = last_refused
            .get(&kind)
            .filter(|_| !waits[kind] && may_have_gained(kind))
        {
            let refusal = refusal_at(run, outcome, &reservations, kind, *at);
            refusal.with_open_nodes(&open_at_refusal(run, unheard))
        } else if !waits[kind] && !found_no_capacity[kind] && is_complete {
            refusal.with_open_nodes(
                "with capacity at the end of the run, but nobody looks after these jobs any \
                 more",
            )
        } else if let Some(what) = unused_by_scheduler(run, kind, at)
            .filter(|what| !is_late && (is_complete || *what == NO_QUORUM))
        {
            refusal.with_open_nodes(what)
        } else if is_late || !is_complete {
            refusal.with_open_nodes("with capacity at the end of the run")
        } else if run.protocol.deadline.is_some() {
            refusal.with_open_nodes(&but(&["late"]))
        } else if is_undecided(&scorer, kind, &nodes) {
            refusal.undecided()
        } else if workload.kinds[kind].demands.len() > 1 {
            refusal.with_open_nodes(if workload.kinds[kind].at_most_once {
                "with capacity for a task, but without a quorum lease, or no placement of all \
                 tasks was found in reach"
            } else {
                "with capacity for a task, but no placement of all tasks was found in reach"
            })
        } else if outcome.awards.outbid > 0 && !waits[kind] {
            refusal.with_open_nodes(&but(&["not tried within `attempts`"]))
        } else if workload.kinds[kind].at_most_once {
            refusal.with_open_nodes(&but(&["without a quorum"]))
        } else {
            refusal.with_open_nodes(&but(&[]))
        })
    };
    has_no_place.into_iter().enumerate().map(refusal).collect()
}

/// Why a node may never have heard of a job; `None` if all hear of each.
pub fn unheard(run: &Run) -> Option<&'static str> {
    let container = &run.plan.instance.container;
    let reaches_all = run.protocol.reach.is_some_and(|reach| {
        let hops = container.by_hops(ContainerId::at(0), |_| true);
        let hops = hops.map(|(_, hops)| hops as usize).collect_vec();
        // No two nodes are further apart than by way of the first one.
        let diameter = hops.last().map_or(0, |far| (2 * far).min(hops.len() - 1));
        hops.len() == container.len() && diameter <= reach.hops.into()
    });
    if !reaches_all {
        return Some("out of reach");
    }
    run.plan
        .has_faults()
        .then_some("unheard because of a fault")
}

/// Words for the nodes that had capacity when a job was refused.
pub fn open_at_refusal(run: &Run, unheard: Option<&str>) -> String {
    if run.protocol.has_servers() {
        return "with capacity at the refusal, which the scheduler may have assigned already"
            .to_owned();
    }
    let late = run.protocol.deadline.map(|_| "late");
    let causes = chain!(late, unheard, ["still taken during the auction"]);
    format!(
        "with capacity at the refusal (perhaps {})",
        alternatives(causes)
    )
}

/// `a, b or c`.
fn alternatives<'a>(causes: impl Iterator<Item = &'a str>) -> String {
    match causes.collect_vec()[..] {
        [ref first @ .., last] if !first.is_empty() => format!("{} or {last}", first.join(", ")),
        ref only => only.concat(),
    }
}

/// When the last job of a kind was refused, for the `most_kinds` kinds with the most refusals.
fn last_refused(outcome: &JobsOutcome, max_kinds: usize) -> HashMap<usize, Nanos> {
    let refused = outcome
        .jobs
        .iter()
        .filter(|record| record.state == JobState::NoCapacity);
    let times = refused
        .filter_map(|record| Some((record.job.kind as usize, record.ended?)))
        .into_group_map();
    let most = times
        .into_iter()
        .ordered_by_key(|(kind, times)| (Reverse(times.len()), *kind))
        .take(max_kinds);
    most.filter_map(|(kind, times)| Some((kind, times.into_iter().max()?)))
        .collect()
}

/// What was wrong with the nodes at a moment, for jobs of a kind. `reservations` are those of the
/// whole run.
///
/// # Panics
/// When the plan has no jobs.
pub fn refusal_at(
    run: &Run,
    outcome: &JobsOutcome,
    reservations: &[Reservation],
    kind: usize,
    at: Nanos,
) -> Refusal {
    let plan = &run.plan;
    let timeline = run.faults();
    let workload = plan.workload().expect("the plan has a workload");
    let instance = timeline.map_or(&plan.instance, |timeline| timeline.problem(at));
    let container = &instance.container;
    let kind_of = |reservation: &Reservation| outcome.jobs[reservation.job as usize].job.kind;
    // A client that gives up withdraws its other jobs in the same moment. Their capacity was
    // never free for this one.
    let is_own = |it: &Reservation| outcome.are_on_demand && kind_of(it) as usize == kind;
    let is_open = |it: &&Reservation| {
        it.from <= at && it.to.is_none_or(|to| to > at || to == at && is_own(it))
    };
    let open = reservations.iter().filter(is_open);
    let by_node = open
        .clone()
        .into_group_map_by(|reservation| reservation.node);
    let free = |node: ContainerId| {
        let mut free = FreeCapacity::of(&workload.resources, container.attributes_of(node));
        let tasks = by_node
            .get(&node)
            .into_iter()
            .flatten()
            .flat_map(|reservation| {
                let demands = &workload.kinds[kind_of(reservation) as usize].demands;
                reservation
                    .tasks
                    .iter()
                    .map(|(task, held)| (&demands[usize::from(*task)], held))
            });
        free.keep(tasks);
        free
    };
    let free_capacities = container.nodes().map(free).collect_vec();
    let is_up = |node| timeline.is_none_or(|timeline| !timeline.is_down(node, at));
    let nodes = Nodes {
        at,
        container,
        before: &plan.instance.container,
        free_capacities: &free_capacities,
        is_up: &is_up,
    };
    let scorer = workload.scorer(&instance.container, plan, 0);
    let tally = scorer
        .affinities()
        .tally(kind, &open.map(|it| (kind_of(it), it.node)).collect_vec());
    let refusal = Refusal::new(workload, &scorer, kind, &nodes, &tally);
    match unused_by_scheduler(run, kind, at) {
        Some(what) => refusal.with_open_nodes(what),
        None if is_undecided(&scorer, kind, &nodes) => refusal.undecided(),
        None => refusal,
    }
}

/// Whether the search for a job of several tasks, and without paths, runs out of steps on these
/// nodes.
fn is_undecided(scorer: &Scorer, number: usize, nodes: &Nodes) -> bool {
    let kind = scorer.kind(number);
    if kind.demands.len() == 1 || kind.needs_links() || kind.held.is_some() {
        return false;
    }
    let job = (JobRef::ANY, number, &Shape::of(kind));
    let is_up = nodes.container.nodes().map(nodes.is_up).collect_vec();
    best_of_all(
        job,
        scorer,
        nodes.container,
        nodes.free_capacities,
        &is_up,
        &[],
    )
    .is_undecided()
}

/// Words for the nodes with capacity, if a scheduler on a node has a reason of its own to give them
/// no job of a kind at a moment.
fn unused_by_scheduler(run: &Run, kind: usize, at: Nanos) -> Option<&'static str> {
    let plan = &run.plan;
    let timeline = run.faults();
    let container = &plan.instance.container;
    let servers = &run.protocol.servers;
    let is_up = |node| timeline.is_none_or(|it| !it.is_down(node, at));
    let works = |link| timeline.is_none_or(|it| it.carries(container, link, at));
    let joined = |server: &ContainerId| {
        let joined = container
            .by_hops(*server, works)
            .filter(|(node, _)| servers.contains(node));
        if is_up(*server) { joined.count() } else { 0 }
    };
    let most = servers.iter().map(joined).max()?;
    if most <= servers.len() / 2 {
        return Some(NO_QUORUM);
    }
    let waits =
        "with capacity, but out of reach, or the job waits until its old node is heard again";
    // A server that has lost its disk can only vote together with all others.
    let unelected =
        "with capacity (but out of reach, or the remaining servers cannot elect a leader)";
    plan.workload()?.kinds[kind]
        .at_most_once
        .then_some(waits)
        .or((most < servers.len()).then_some(unelected))
}
