//! Questions are about jobs that are all there and stay. Of jobs that come and go, these are the ones at the fullest moment.
//!
//! If a job arrives each second and runs for three, a question is about three of them.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use huddle_problem::model::{Composition, Container, ContainerId, RequestId};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::wording::{count, counted, milliseconds, percent};
use huddle_problem::workload::placement::{Shape, best_of_all};
use huddle_problem::workload::{Job, Relation, Scorer, Workload};
use itertools::Itertools;

/// The share that is all of a resource.
const ALL: i128 = 1 << 20;

/// When a job ends if it starts at once. One that takes no time is still there when it arrives.
fn ends(job: &Job) -> Option<Nanos> {
    job.runs.map(|runs| job.arrives.saturating_add(runs.max(1)))
}

/// The last moment at which jobs that start at once need the largest share of some resource. Their other shares decide ties. With it comes a
/// warning if they need much more of another resource at another time.
fn fullest_moment(jobs: &[Job], workload: &Workload, container: &Container) -> (Nanos, Option<String>) {
    let totals =
        (0..workload.resources.len()).map(|resource| workload.total(resource, container)).collect_vec();
    let ended = jobs.iter().filter_map(|job| Some((ends(job)?, -1, job.kind)));
    let changes = jobs.iter().map(|job| (job.arrives, 1, job.kind)).chain(ended).sorted_unstable();
    let (mut needed, mut peaks) = (vec![0; totals.len()], vec![0; totals.len()]);
    let loads = changes.filter_map(|(at, sign, kind): (_, i128, _)| {
        for (resource, needed) in needed.iter_mut().enumerate() {
            *needed += sign * i128::from(workload.kinds[kind as usize].total(resource));
        }
        let shares =
            needed.iter().zip(&totals).map(|(needed, total)| needed * ALL / i128::from(*total).max(1));
        let shares = shares.collect_vec();
        peaks.iter_mut().zip(&shares).for_each(|(peak, share)| *peak = *share.max(peak));
        (sign > 0).then(|| (shares.iter().copied().max(), shares.iter().sum::<i128>(), at, shares))
    });
    let Some((.., at, shares)) = loads.max() else { return (0, None) };
    let missed = |resource: &usize| peaks[*resource] - shares[*resource];
    let warning = (0..peaks.len()).max_by_key(missed).filter(|it| missed(it) >= ALL / 10).map(|resource| {
        let [now, most] = [&shares, &peaks].map(|all| percent(all[resource] as f64 / ALL as f64));
        let name = &workload.resources[resource].name;
        format!(" This is about a moment at which jobs need {now} of all {name}. At another one they need {most}, and the answer may differ.")
    });
    (at, warning)
}

/// Tells for a kind whether one of its jobs fits if these nodes are gone and all others are empty.
pub fn fits_empty_nodes<'p>(plan: &'p Plan, gone: &[ContainerId]) -> impl Fn(usize) -> bool + use<'p> {
    let (workload, container) = (plan.workload().expect("a cluster has jobs"), &plan.instance.container);
    let mut is_up = vec![true; container.len()];
    gone.iter().for_each(|node| is_up[node.index()] = false);
    // `shrink` asks this for many sets of nodes, and only jobs of several tasks need a search.
    let empty = LazyCell::new(move || {
        let workload = workload.with_counts();
        let rooms = container.nodes().map(|node| workload.room(container, node)).collect_vec();
        (Scorer::new(&workload, &plan.instance, 0), rooms)
    });
    move |number| {
        let kind = &workload.kinds[number];
        let [demand] = &kind.demands[..] else {
            let (scorer, rooms) = &*empty;
            let found = best_of_all((0, number, &Shape::of(kind)), scorer, container, rooms, &is_up);
            return found.places.is_some() || found.is_cut_short;
        };
        let mut nodes = container.nodes().filter(|node| is_up[node.index()]);
        nodes.any(|node| {
            kind.base(container, node, RequestId(0)).is_some() && workload.room(container, node).fits(demand)
        })
    }
}

/// Leaves out the jobs that are not there at the fullest moment, and says so in a notice of the plan. Returns the kinds that have no
/// job left, and a sentence for the answer if another moment may matter more.
pub fn keep_fullest(jobs: &mut Vec<Job>, plan: &mut Plan) -> (Vec<usize>, Option<String>) {
    let Some(workload) = plan.workload().filter(|_| jobs.iter().any(|job| job.runs.is_some())) else {
        return Default::default();
    };
    let container = &plan.instance.container;
    let fits = (0..workload.kinds.len()).map(fits_empty_nodes(plan, &[])).collect_vec();
    let placed = jobs.iter().filter(|job| fits[job.kind as usize]).copied().collect_vec();
    let (all, (at, warning)) = (jobs.len() as u64, fullest_moment(&placed, workload, container));
    let is_near = |it: &&Relation| matches!(it.composition, Composition::Same | Composition::Share(_));
    let relations = workload.kinds.iter().flat_map(|kind| &kind.relations).filter(is_near);
    let needed: BTreeSet<u32> = relations.flat_map(|relation| relation.kinds.iter().copied()).collect();
    let is_present = |job: &Job| job.arrives <= at && ends(job).is_none_or(|end| end > at);
    let present: BTreeSet<u32> = jobs.iter().filter(|job| is_present(job)).map(|job| job.kind).collect();
    // A kind that fits nowhere, or that others need nearby, stays with its first job.
    let stays =
        |job: &&Job| !present.contains(&job.kind) && (!fits[job.kind as usize] || needed.contains(&job.kind));
    let staying: BTreeSet<_> =
        jobs.iter().filter(stays).unique_by(|job| job.kind).map(|job| (job.kind, job.arrives)).collect();
    let is_there = |job: &Job| is_present(job) || staying.contains(&(job.kind, job.arrives));
    if jobs.iter().all(is_there) {
        return Default::default();
    }
    let (by_kind, mut absent) = (jobs.iter().into_group_map_by(|job| job.kind as usize), Vec::new());
    for (number, kind) in plan.workload_mut().kinds.iter_mut().enumerate() {
        let Some(own) = by_kind.get(&number) else { continue };
        absent.extend((!own.iter().copied().any(is_there)).then_some(number));
        // The first jobs of a kind are those that run from the start.
        let mut first = own.iter().copied();
        kind.running.retain(|_| first.next().is_some_and(is_there));
    }
    jobs.retain(is_there);
    let (time, there, all) =
        (milliseconds(crate::milliseconds(at)), count(jobs.len() as u64), counted(all, "job"));
    let moment = "jobs come and go, so this is only about the moment at which they need the most";
    plan.notices.insert(0, format!("{moment}: {there} of {all} are there at {time}, if none has to wait"));
    (absent, warning)
}
