//! Questions are about jobs that are all there and stay. Of jobs that come and go, these are the
//! ones at the peak of each resource.
//!
//! If a job arrives each second and runs for three, a question is about three of them.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Composition, Container, ContainerId, RequestId};
use huddle_problem::plan::{MILLISECOND, Nanos, Plan};
use huddle_problem::wording::{count, counted, list, milliseconds};
use huddle_problem::workload::{Job, JobRef, Relation, Workload};
use huddle_search::placement::{Shape, best_of_all};
use itertools::Itertools;

/// The share that is all of a resource.
const ALL: i128 = 1 << 20;

/// When a job ends if it starts at once. One that takes no time is still there when it arrives.
fn ends(job: &Job) -> Option<Nanos> {
    job.runs.map(|runs| job.arrives.saturating_add(runs.max(1)))
}

/// For each resource, the last moment at which jobs that start at once need the most of it, with
/// the name of that resource. Their other shares decide ties. The scarcest resource comes first,
/// and one that peaks together with an earlier one is left out.
fn peaks(jobs: &[Job], workload: &Workload, container: &Container) -> Vec<(Nanos, String)> {
    let totals = (0..workload.resources.len())
        .map(|resource| workload.total(resource, container))
        .collect_vec();
    let ended = jobs
        .iter()
        .filter_map(|job| Some((ends(job)?, -1, job.kind)));
    let changes = jobs
        .iter()
        .map(|job| (job.arrives, 1_i128, job.kind))
        .chain(ended)
        .ordered();
    let mut needed = vec![0; totals.len()];
    let mut peaks = vec![None; totals.len()];
    for (at, sign, kind) in changes {
        for (resource, needed) in needed.iter_mut().enumerate() {
            *needed += sign * i128::from(workload.kinds[kind as usize].total(resource));
        }
        let shares = needed
            .iter()
            .zip(&totals)
            .map(|(needed, total)| needed * ALL / i128::from(*total).max(1));
        let shares = shares.collect_vec();
        for (resource, peak) in peaks.iter_mut().enumerate().filter(|_| sign > 0) {
            let load = (shares[resource], shares.iter().sum::<i128>(), at);
            *peak = peak.take().max(Some((load, resource, shares.clone())));
        }
    }
    let mut kept: Vec<(Nanos, usize, Vec<i128>)> = Vec::new();
    for ((most, _, at), resource, shares) in peaks.into_iter().flatten().ordered().rev() {
        if kept.iter().all(|(.., other)| other[resource] < most) {
            kept.push((at, resource, shares));
        }
    }
    kept.into_iter()
        .map(|(at, resource, _)| (at, workload.resources[resource].name.to_string()))
        .collect()
}

/// Tells for a kind whether one of its jobs fits if these nodes are gone and all others are empty.
pub fn fits_empty_nodes<'p>(
    plan: &'p Plan,
    gone: &[ContainerId],
) -> impl Fn(usize) -> bool + use<'p> {
    let workload = plan.workload().expect("a cluster has jobs");
    let container = &plan.instance.container;
    let mut is_up = vec![true; container.len()];
    for node in gone {
        is_up[node.index()] = false;
    }
    // `shrink` asks this for many sets of nodes, and only jobs of several tasks need a search.
    let empty = LazyCell::new(move || {
        let workload = workload.with_counts();
        let rooms = container
            .nodes()
            .map(|node| workload.capacity(container, node))
            .collect_vec();
        (workload.scorer(&plan.instance.container, plan, 0), rooms)
    });
    move |number| {
        let kind = &workload.kinds[number];
        let [demand] = &kind.demands[..] else {
            let (scorer, rooms) = &*empty;
            let found = best_of_all(
                (JobRef::ANY, number, &Shape::of(kind)),
                scorer,
                container,
                rooms,
                &is_up,
                container.link_offers(),
            );
            return found.places.is_some() || found.is_truncated;
        };
        let mut nodes = container.nodes().filter(|node| is_up[node.index()]);
        nodes.any(|node| {
            kind.base(container.attributes_of(node), RequestId(0))
                .is_some()
                && workload.capacity(container, node).fits(demand)
        })
    }
}

/// The jobs that are there at one time.
pub struct Moment {
    /// The plan in which only they run from the start.
    pub plan: Plan,
    pub jobs: Vec<Job>,
    /// The kinds whose jobs are only there at other times.
    pub absent: Vec<usize>,
    /// Says which moment this is, if there are several.
    pub when: Option<String>,
}

/// The moments that questions are about: at least one, and the fullest first. If they leave out
/// jobs, a warning in its plan says so.
pub fn fullest(jobs: Vec<Job>, plan: Plan) -> Vec<Moment> {
    let workload = plan.workload().expect("a cluster has jobs");
    let container = &plan.instance.container;
    if jobs.iter().all(|job| job.runs.is_none()) {
        return vec![Moment {
            plan,
            jobs,
            absent: Vec::new(),
            when: None,
        }];
    }
    let fits = (0..workload.kinds.len())
        .map(fits_empty_nodes(&plan, &[]))
        .collect_vec();
    let placed = jobs
        .iter()
        .filter(|job| fits[job.kind as usize])
        .copied()
        .collect_vec();
    let mut peaks = peaks(&placed, workload, container);
    if peaks.is_empty() {
        peaks.push((
            placed.last().map_or(0, |job| job.arrives),
            "capacity".to_owned(),
        ));
    }
    let mut moments = Vec::new();
    let mut tried = Vec::new();
    for (at, resource) in &peaks {
        let moment = at_time(*at, &jobs, &fits, &plan);
        let time = milliseconds(*at as f64 / MILLISECOND as f64);
        tried.push(format!(
            "{} at {time} (the peak of {resource})",
            count(moment.jobs.len() as u64)
        ));
        let when = format!(" This is at {time}, when jobs need the most {resource}.");
        moments.push(Moment {
            when: (peaks.len() > 1).then_some(when),
            ..moment
        });
    }
    if moments[0].jobs.len() < jobs.len() {
        let all = counted(jobs.len() as u64, "job");
        let tried = list(&tried);
        let only = "jobs come and go, so this is only about the times at which they need the most \
                    of a resource";
        moments[0].plan.warnings.insert(
            0,
            format!("{only}. Of {all}, these are there if none has to wait: {tried}"),
        );
    }
    moments
}

/// Leaves out the jobs that are not there at a time. `fits` tells for each kind whether it fits
/// into the empty cluster.
fn at_time(at: Nanos, jobs: &[Job], fits: &[bool], plan: &Plan) -> Moment {
    let mut plan = plan.clone();
    let kinds = &mut plan.workload_mut().kinds;
    let is_near =
        |it: &&Relation| matches!(it.composition, Composition::Same | Composition::Share(_));
    let relations = kinds
        .iter()
        .flat_map(|kind| &kind.relations)
        .filter(is_near);
    let needed: BTreeSet<u32> = relations
        .flat_map(|relation| relation.kinds.iter().copied())
        .collect();
    let is_present = |job: &Job| job.arrives <= at && ends(job).is_none_or(|end| end > at);
    let present: BTreeSet<u32> = jobs
        .iter()
        .filter(|job| is_present(job))
        .map(|job| job.kind)
        .collect();
    // A kind that fits nowhere, or that others need nearby, stays with its first job.
    let stays = |job: &&Job| {
        !present.contains(&job.kind) && (!fits[job.kind as usize] || needed.contains(&job.kind))
    };
    let staying: BTreeSet<_> = jobs
        .iter()
        .filter(stays)
        .unique_by(|job| job.kind)
        .map(|job| (job.kind, job.arrives))
        .collect();
    let is_there = |job: &Job| is_present(job) || staying.contains(&(job.kind, job.arrives));
    let by_kind = jobs.iter().into_group_map_by(|job| job.kind as usize);
    let mut absent = Vec::new();
    for (number, kind) in kinds.iter_mut().enumerate() {
        let Some(own) = by_kind.get(&number) else {
            continue;
        };
        absent.extend((!own.iter().copied().any(is_there)).then_some(number));
        // The first jobs of a kind are those that run from the start.
        let mut first = own.iter().copied();
        kind.running.retain(|_| first.next().is_some_and(is_there));
    }
    Moment {
        plan,
        jobs: jobs.iter().copied().filter(is_there).collect(),
        absent,
        when: None,
    }
}
