//! Jobs whose edges have paths: their metrics, the load of links, and the files of both.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, EdgeId, LinkOffer, Paths, UNLIMITED};
use huddle_problem::plan::{Nanos, Plan, SECOND};
use huddle_problem::workload::outcome::{JobState, JobsOutcome, LinkReservation};
use huddle_problem::workload::{Demand, Kind, MeasurementPeriod, Workload};
use huddle_record::jobs::{
    EmbeddingSummary, LINKS_FILE_NAME, LinkLine, LinkLoads, PATHS, PathsLine, Replay,
};
use huddle_record::table::Columns;
use huddle_record::text::name_list;

use super::replay::{end, micros};
use super::{in_units, workload};

/// The metrics; `None` unless the edges of some jobs have demands.
pub(super) fn summarise(workload: &Workload, outcome: &JobsOutcome) -> Option<EmbeddingSummary> {
    let mut edges = workload.kinds.iter().flat_map(|kind| &kind.request.edges);
    if edges.all(|edge| edge.demand.is_empty()) {
        return None;
    }
    let period = outcome.period;
    let last_arrival = outcome.measured_jobs().last()?.job.arrives;
    let arriving = period.overlap(0, last_arrival);
    let has_lifetimes = outcome.jobs.iter().any(|it| it.job.runs.is_some());
    let mut accepted = 0;
    let mut revenue = 0.0;
    let mut cost = 0.0;
    for record in outcome.measured_jobs() {
        if !matches!(record.state, JobState::Running | JobState::Finished) {
            continue;
        }
        let kind = &workload.kinds[record.job.kind as usize];
        let lifetime = match record.job.runs {
            Some(runs) => runs,
            None if has_lifetimes => outcome.ended_at.saturating_sub(record.started?),
            None => SECOND,
        };
        accepted += 1;
        revenue += seconds(lifetime) * demands(kind, |_| 1);
        cost += seconds(lifetime) * taken(kind, &record.paths);
    }
    for execution in &outcome.interrupted {
        let job = &outcome.jobs[execution.job as usize].job;
        if has_lifetimes && period.includes(job) {
            let kind = &workload.kinds[job.kind as usize];
            cost += seconds(execution.ended - execution.started) * taken(kind, &execution.paths);
        }
    }
    Some(EmbeddingSummary {
        acceptance_ratio: f64::from(accepted) / outcome.measured_jobs().count() as f64,
        revenue_to_cost_ratio: (cost > 0.0).then(|| revenue / cost),
        average_revenue: (has_lifetimes && arriving > 0).then(|| revenue / seconds(arriving)),
    })
}

fn seconds(time: Nanos) -> f64 {
    time as f64 / SECOND as f64
}

/// The sum of all demands of a job, in which the edge at each position counts so many `times`.
fn demands(kind: &Kind, times: impl Fn(usize) -> usize) -> f64 {
    let sum = |demand: &Demand| -> f64 { demand.iter().copied().map(in_units).sum() };
    let mut total: f64 = kind.demands.iter().map(sum).sum();
    for (position, edge) in kind.request.edges.iter().enumerate() {
        total += sum(&edge.demand) * times(position) as f64;
    }
    total
}

/// What a job takes of all nodes and links.
fn taken(kind: &Kind, paths: &Paths) -> f64 {
    demands(kind, |edge| {
        paths.get(&edge).map_or(0, |path| path.links.len())
    })
}

/// For how long jobs counted as running while a link or a node on one of their paths was down, all
/// together; `None` if no job needs links.
pub(super) fn time_on_broken_paths(
    plan: &Plan,
    schedule: &FaultTimeline,
    outcome: &JobsOutcome,
) -> Option<Nanos> {
    if !workload(plan).needs_links() {
        return None;
    }
    let container = &plan.instance.container;
    let mut total: Nanos = 0;
    for execution in outcome.executions() {
        let mut outages = Vec::new();
        for (from, _, to) in execution.paths.values().flat_map(|path| path.hops()) {
            outages.extend(schedule.outages(to));
            if let Some(link) = container.link(from, to) {
                outages.extend(schedule.cuts(container, link));
            }
        }
        outages.order();
        // Outages may overlap.
        let mut counted_until = execution.started;
        for (fails, returns) in outages {
            let until = returns.min(execution.ended).min(outcome.ended_at);
            total = total.saturating_add(until.saturating_sub(fails.max(counted_until)));
            counted_until = counted_until.max(until);
        }
    }
    Some(total)
}

/// The load of each link, and the paths of jobs.
pub(super) fn link_loads(plan: &Plan, outcome: &JobsOutcome) -> LinkLoads {
    let workload = workload(plan);
    if !workload.needs_links() {
        return LinkLoads::default();
    }
    let container = &plan.instance.container;
    let reservations = outcome.all_link_reservations(workload);
    let mut by_link: BTreeMap<EdgeId, Vec<&LinkReservation>> = BTreeMap::new();
    for reservation in reservations.iter() {
        by_link
            .entry(reservation.link)
            .or_default()
            .push(reservation);
    }
    let lists_jobs = outcome.jobs.len() <= Replay::MAX_JOBS;
    let mut links = Vec::new();
    for offer in container.link_offers() {
        let reservations = by_link.remove(&offer.id).unwrap_or_default();
        let mut line = link_line(offer, &reservations, outcome.period, outcome.ended_at);
        if !lists_jobs {
            line.load = Vec::new();
        }
        links.push(line);
    }
    let resources = container.link_resources().iter();
    LinkLoads {
        resources: resources.map(ToString::to_string).collect(),
        links,
        paths: if lists_jobs {
            paths(outcome)
        } else {
            Vec::new()
        },
    }
}

fn link_line(
    offer: &LinkOffer,
    reservations: &[&LinkReservation],
    period: MeasurementPeriod,
    ended_at: Nanos,
) -> LinkLine {
    let resources = offer.free.len();
    let measured = period.overlap(0, ended_at).max(1);
    let mut mean = vec![0.0; resources];
    // What is released at a moment is free for what is reserved at that moment.
    let mut changes: BTreeMap<Nanos, Vec<i128>> = BTreeMap::new();
    for reservation in reservations {
        let held = period.overlap(reservation.from, reservation.to.min(ended_at));
        for (resource, amount) in reservation.amounts.iter().enumerate() {
            mean[resource] += in_units(*amount) * held as f64 / measured as f64;
            for (at, sign) in [(reservation.from, 1), (reservation.to, -1)] {
                let change = changes.entry(at).or_insert_with(|| vec![0; resources]);
                change[resource] += sign * i128::from(*amount);
            }
        }
    }
    if period.is_all_warm_up(ended_at) {
        mean.clear();
    }
    let mut used = vec![0; resources];
    let mut peak = vec![0.0_f64; resources];
    let mut load = Vec::new();
    for (at, change) in changes.range(..Nanos::MAX) {
        let mut amounts = Vec::with_capacity(resources);
        for resource in 0..resources {
            used[resource] += change[resource];
            amounts.push(in_units(used[resource] as u64));
            peak[resource] = peak[resource].max(amounts[resource]);
        }
        load.push((micros(*at), amounts));
    }
    let limited = |amount: &u64| (*amount < UNLIMITED).then(|| in_units(*amount));
    LinkLine {
        from: offer.from.0,
        to: offer.to.0,
        directed: offer.directed,
        capacity: offer.free.iter().map(limited).collect(),
        mean,
        peak,
        load,
    }
}

fn paths(outcome: &JobsOutcome) -> Vec<PathsLine> {
    let mut lines = Vec::new();
    for execution in outcome.executions().filter(|it| !it.paths.is_empty()) {
        let paths = execution.paths.values();
        let paths = paths.map(|path| path.nodes.iter().map(|node| node.0).collect());
        let from = micros(execution.started);
        lines.push((execution.job, from, end(execution.ended), paths.collect()));
    }
    lines.order();
    lines
}

/// Writes the paths on which each job ran last.
pub(super) fn write_paths(folder: &Path, plan: &Plan, outcome: &JobsOutcome) -> io::Result<()> {
    let container = &plan.instance.container;
    let request = |job: usize| &workload(plan).kinds[outcome.jobs[job].job.kind as usize].request;
    let mut columns = Columns::<(usize, usize)>::new();
    columns.integer("job", |&(job, _)| job as u64);
    columns.text("from", |&(job, edge)| {
        request(job).name(request(job).edges[edge].from)
    });
    columns.text("to", |&(job, edge)| {
        request(job).name(request(job).edges[edge].to)
    });
    columns.text("path", |&(job, edge)| {
        let nodes = outcome.jobs[job].paths[&edge].nodes.iter();
        name_list(nodes.map(|node| container.name(*node)))
    });
    let jobs = outcome.jobs.iter().enumerate();
    let rows = jobs.flat_map(|(job, record)| record.paths.keys().map(move |edge| (job, *edge)));
    columns.csv_and_parquet(folder, PATHS)?.write(rows)
}

/// Writes what each link has, and how much of it was reserved.
pub(super) fn write_links(folder: &Path, plan: &Plan, loads: &LinkLoads) -> io::Result<()> {
    let container = &plan.instance.container;
    let name = |node| container.name(ContainerId(node));
    let mut columns = Columns::<LinkLine>::new();
    columns.text("from", |link| name(link.from));
    columns.text("to", |link| name(link.to));
    for (position, resource) in loads.resources.iter().enumerate() {
        columns.number(&format!("amount[{resource}]"), move |link| {
            link.capacity[position]
        });
        columns.number(&format!("mean[{resource}]"), move |link| {
            link.mean.get(position).copied()
        });
        columns.number(&format!("peak[{resource}]"), move |link| {
            link.peak[position]
        });
    }
    columns
        .csv(folder.join(LINKS_FILE_NAME))?
        .write(&loads.links)
}
