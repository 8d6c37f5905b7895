//! Why a job with paths has no place, and which link was full.
//!
//! An edge that is wider than every path needs no search, and is looked for first.
//!
//! Otherwise, the search runs again on the nodes and links as they were when the job was refused. If it only
//! succeeds when other jobs are taken off the links, or when links have no limit, links were the
//! reason. The refusal then names the link that lacks most in that embedding. A search that runs out
//! of steps proves nothing, and the refusal says only that.

use std::sync::Arc;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    Container, ContainerId, Demand, Instance, LinkId, LinkOffer, Paths, RequestId, UNLIMITED,
    link_loads,
};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::wording::{counted, decimal};
use huddle_problem::workload::outcome::{JobState, JobsOutcome, LinkReservation, Reservation};
use huddle_problem::workload::refusal::{Nodes, Refusal};
use huddle_problem::workload::{FreeCapacity, JobRef, Kind, Rule, Scorer, Shape, WHOLE, Workload};
use huddle_search::placement::{Best, best_of_all};
use itertools::Itertools;

use huddle_central::grc;
use huddle_problem::faults::FaultTimeline;

use crate::bottleneck::{Bottleneck, Placements};

/// So many jobs get a reason of their own besides the last of each kind. Each takes a few searches.
const MAX_EARLIER_JOBS: usize = 200;

/// What a reason adds if other jobs are not to blame.
const EVEN_IF_IDLE: &str = ", even on idle links";

/// Adds the refusals of the jobs that need links. That of a kind is the one of its last job without a
/// place.
pub fn explain_links(run: &Run, outcome: &mut JobsOutcome) {
    let workload = run.plan.workload().expect("the plan has a workload");
    let mut last = vec![None; workload.kinds.len()];
    let mut earlier = Vec::new();
    for (job, record) in outcome.jobs.iter().enumerate() {
        let kind = record.job.kind as usize;
        if record.state.has_no_place()
            && !record.is_priced_out()
            && workload.kinds[kind].needs_links()
        {
            earlier.extend(last[kind].replace(job));
        }
    }
    earlier.truncate(MAX_EARLIER_JOBS);
    let jobs = last.iter().flatten().copied().chain(earlier).collect_vec();
    if jobs.is_empty() {
        return;
    }
    let refusals = refusals_with_links(run, outcome, &jobs);
    outcome.refusals.resize(workload.kinds.len(), None);
    let has_reason = outcome.refusals.iter().map(Option::is_some).collect_vec();
    for (job, refusal) in refusals {
        let kind = outcome.jobs[job].job.kind as usize;
        // A scheduler knows best if a job only waited for its turn.
        if has_reason[kind] && refusal.full_link.is_none() && !refusal.is_undecided {
            continue;
        }
        if last[kind] == Some(job) {
            outcome.refusals[kind] = Some(refusal);
        } else {
            outcome.own_refusals.insert(job as u32, Arc::new(refusal));
        }
    }
}

/// Why each of these jobs, which need links, has no place: at the moment when it was refused, or
/// else at the end of the run.
///
/// # Panics
/// When the plan has no workload.
pub fn refusals_with_links(
    run: &Run,
    outcome: &JobsOutcome,
    jobs: &[usize],
) -> Vec<(usize, Refusal)> {
    let plan = &run.plan;
    let timeline = run.faults();
    let workload = plan.workload().expect("the plan has a workload");
    let workload = &workload.with_counts();
    let moment = |job: usize| outcome.jobs[job].ended.unwrap_or(outcome.quiescent_at());
    let of_nodes = outcome.all_reservations();
    let of_links = outcome.all_link_reservations(workload);
    let mut later_of_nodes = of_nodes.iter().peekable();
    let mut later_of_links = of_links.iter().peekable();
    let mut open_of_nodes: Vec<&Reservation> = Vec::new();
    let mut open_of_links: Vec<&LinkReservation> = Vec::new();
    let mut scorer: Option<(&Arc<Instance>, Scorer)> = None;
    let mut refusals = Vec::new();
    for job in jobs.iter().copied().ordered_by_key(|job| moment(*job)) {
        let at = moment(job);
        open_of_nodes.extend(later_of_nodes.peeking_take_while(|it| it.from <= at));
        open_of_nodes.retain(|it| it.to.is_none_or(|to| to > at));
        open_of_links.extend(later_of_links.peeking_take_while(|it| it.from <= at));
        open_of_links.retain(|it| it.to > at);
        // Within one moment, jobs are placed in the order of their numbers.
        let is_refused = outcome.jobs[job].state.is_refused();
        let counts = |other: u32, from: Nanos| {
            let is_later = is_refused && from == at && other as usize > job;
            other as usize != job && !is_later
        };

        let problem = timeline.map_or(&plan.instance, |timeline| timeline.problem(at));
        let container = &problem.container;
        scorer.take_if(|(known, _)| !Arc::ptr_eq(known, problem));
        let (_, scorer) =
            scorer.get_or_insert_with(|| (problem, workload.scorer(container, plan, run.seed)));
        let mut view = View::idle(workload, container, timeline, at);
        for it in open_of_nodes.iter().filter(|it| counts(it.job, it.from)) {
            let kind = &workload.kinds[outcome.jobs[it.job as usize].job.kind as usize];
            let tasks = it.tasks.iter();
            view.free_capacities[it.node.index()]
                .keep(tasks.map(|(task, held)| (&kind.demands[usize::from(*task)], held)));
        }
        for it in open_of_links.iter().filter(|it| counts(it.job, it.from)) {
            view.take(it);
        }

        let record = &outcome.jobs[job];
        let kind = record.job.kind as usize;
        let nodes = Nodes {
            at,
            container,
            before: &plan.instance.container,
            free_capacities: &view.free_capacities,
            is_up: &|node| view.is_up[node.index()],
        };
        let tally = scorer.affinities().tally(kind, &[]);
        let refusal = Refusal::new(workload, scorer, kind, &nodes, &tally);
        if let Some(reach) = run.protocol.reach
            && record.state == JobState::NoCapacity
        {
            let carries = |link| timeline.is_none_or(|it| it.carries(container, link, at));
            view.narrow(record.job.entry, reach.hops, carries);
        }
        let mut refusal = refusal.with_open_nodes(&format!(
            "with capacity for a task, but no placement of all tasks with paths was found{}",
            view.scope
        ));
        if let Some(link) = view.bottleneck(scorer, kind, &view.idle_links(), EVEN_IF_IDLE) {
            refusal.full_link = Some(link);
        } else if matches!(workload.rule, Rule::Grc) {
            refusal.full_link = view.full_link_of_grc(scorer, kind);
        } else {
            let reference = record.job.reference(job);
            let found = view.search(scorer, reference, kind, &view.links);
            if found.is_undecided() {
                refusal.full_link = view.bottleneck(scorer, kind, &view.links, "");
                if refusal.full_link.is_none() {
                    refusal = refusal.undecided();
                }
            } else if found.places.is_none() {
                refusal.full_link = view.full_link(scorer, reference, kind);
            }
        }
        refusals.push((job, refusal));
    }
    refusals
}

/// The nodes and links from which a job could choose.
struct View<'a> {
    container: &'a Container,
    free_capacities: Vec<FreeCapacity>,
    is_up: Vec<bool>,
    /// The links that work, by id.
    links: Vec<LinkOffer>,
    /// Where they are, in words, unless they are the whole container.
    scope: String,
}

impl<'a> View<'a> {
    /// All that works at a moment, as if nothing ran.
    fn idle(
        workload: &Workload,
        container: &'a Container,
        timeline: Option<&FaultTimeline>,
        at: Nanos,
    ) -> Self {
        let is_up = |node| timeline.is_none_or(|timeline| !timeline.is_down(node, at));
        let works = |offer: &&LinkOffer| {
            let link = timeline.zip(container.link(offer.from, offer.to));
            is_up(offer.from) && link.is_none_or(|(it, link)| it.carries(container, link, at))
        };
        let capacity = |node| workload.capacity(container, node);
        Self {
            container,
            free_capacities: container.nodes().map(capacity).collect(),
            is_up: container.nodes().map(is_up).collect(),
            links: container
                .link_offers()
                .iter()
                .filter(works)
                .cloned()
                .collect(),
            scope: String::new(),
        }
    }

    fn take(&mut self, reservation: &LinkReservation) {
        let found = self
            .links
            .binary_search_by_key(&reservation.link, |it| it.id);
        if let Ok(position) = found
            && self.links[position].fits(&reservation.amounts)
        {
            self.links[position].take(&reservation.amounts);
        }
    }

    /// Keeps only the nodes that an announcement from an entry reaches, and their links.
    fn narrow(&mut self, entry: ContainerId, reach: u8, carries: impl Fn(LinkId) -> bool) {
        let mut is_reached = vec![false; self.is_up.len()];
        let nearest = self.container.by_hops(entry, carries);
        for (node, _) in nearest.take_while(|(_, hops)| *hops <= reach.into()) {
            is_reached[node.index()] = self.is_up[node.index()];
        }
        if is_reached != self.is_up {
            let hops = counted(reach.into(), "hop");
            self.scope = format!(" within {hops} of {}", self.container.name(entry));
        }
        self.links.retain(|link| is_reached[link.owner().index()]);
        self.is_up = is_reached;
    }

    /// The best placement of a job on these nodes, with paths over `links`.
    fn search(&self, scorer: &Scorer, job: JobRef, kind: usize, links: &[LinkOffer]) -> Best {
        let job = (job, kind, &Shape::of(scorer.kind(kind)));
        let free = &self.free_capacities;
        best_of_all(job, scorer, self.container, free, &self.is_up, links)
    }

    /// Its links as if nothing ran.
    fn idle_links(&self) -> Vec<LinkOffer> {
        let links = self.links.iter();
        let idle = links.filter_map(|link| self.container.link_offer(link.id));
        idle.cloned().collect()
    }

    /// Describes an edge of a job that is wider than every path over `links`, if that rules it out.
    fn bottleneck(
        &self,
        scorer: &Scorer,
        number: usize,
        links: &[LinkOffer],
        even: &str,
    ) -> Option<String> {
        let kind = scorer.kind(number);
        let can_hold = |node: ContainerId, tasks: &[RequestId]| {
            let demands = tasks.iter().map(|task| &kind.demands[task.index()]);
            self.is_up[node.index()]
                && tasks
                    .iter()
                    .all(|task| scorer.may_run(number, task.index(), node))
                && self.free_capacities[node.index()].holds(demands)
        };
        let placements = Placements {
            nodes: self.is_up.len(),
            conditions: &kind.conditions,
            can_hold: &can_hold,
        };
        let Bottleneck { edge, link } =
            placements.bottleneck(kind.request.edges_with_paths(), links)?;
        let (resource, lack) = self.lack(link, &kind.request.edges[edge].demand)?;
        Some(format!(
            "insufficient {resource}{}{even}: {lack} for {}, and no path is wider",
            self.scope,
            edge_name(kind, edge)
        ))
    }

    /// Which link keeps GRC from embedding a job, if one does.
    fn full_link_of_grc(&self, scorer: &Scorer, number: usize) -> Option<String> {
        let kind = scorer.kind(number);
        let found = grc::embed(
            scorer,
            number,
            &self.free_capacities,
            &self.is_up,
            &self.links,
        );
        let Err(grc::Failure::FullLink(edge, left)) = found else {
            return None;
        };
        // What the job's earlier edges have taken was never reserved, so it is part of what it needs.
        let link = self.links.iter().find(|link| link.id == left.id)?;
        let own = |resource: usize| link.free_of(resource) - left.free_of(resource);
        let demand = kind.request.edges[edge].demand.iter().enumerate();
        let load: Demand = demand.map(|(at, amount)| amount + own(at)).collect();
        let (resource, lack) = self.lack(link, &load)?;
        let earlier = match own(shortage(link, &load)?.1) {
            0 => String::new(),
            amount => format!(", of which {} for other edges of the job", in_units(amount)),
        };
        Some(format!(
            "insufficient {resource} on the ten shortest paths of {}: {lack}{earlier}",
            edge_name(kind, edge)
        ))
    }

    /// Which link keeps a job from running that is proven not to fit, if links are the reason.
    fn full_link(&self, scorer: &Scorer, job: JobRef, number: usize) -> Option<String> {
        let kind = scorer.kind(number);
        let idle = self.idle_links();
        let on_idle = self.search(scorer, job, number, &idle);
        if on_idle.places.is_some() {
            return self.fullest(kind, &on_idle.paths, &self.links, "");
        }
        let mut unlimited = idle.clone();
        for link in &mut unlimited {
            link.free.fill(UNLIMITED);
        }
        // Without a placement there are no paths, and so no link to blame.
        let paths = self.search(scorer, job, number, &unlimited).paths;
        if on_idle.is_undecided() {
            self.fullest(kind, &paths, &self.links, "")
        } else {
            self.fullest(kind, &paths, &idle, EVEN_IF_IDLE)
        }
    }

    /// Describes the link that lacks most for these paths.
    fn fullest(
        &self,
        kind: &Kind,
        paths: &Paths,
        links: &[LinkOffer],
        even: &str,
    ) -> Option<String> {
        let loads = link_loads(&kind.request.edges, paths);
        let used = links
            .iter()
            .filter_map(|link| Some((link, loads.get(&link.id)?)));
        let (link, load) = used.max_by_key(|(link, load)| shortage(link, load))?;
        let (resource, lack) = self.lack(link, load)?;
        let on_link = paths
            .iter()
            .filter(|(_, path)| path.links.contains(&link.id));
        let edges = on_link.map(|(edge, _)| edge_name(kind, *edge)).join(", ");
        Some(format!(
            "insufficient {resource}{}{even}: {lack} for {edges}",
            self.scope
        ))
    }

    /// The resource of which a link lacks most for a load, and the lack in words.
    fn lack(&self, link: &LinkOffer, load: &Demand) -> Option<(&str, String)> {
        let (_, resource) = shortage(link, load)?;
        let words = format!(
            "the link {} has {} free, but would need {}",
            self.container.link_name(link.id),
            in_units(link.free[resource]),
            in_units(load[resource])
        );
        Some((&self.container.link_resources()[resource], words))
    }
}

/// The most that a link lacks of any resource for a load, with the position of that resource.
fn shortage(link: &LinkOffer, load: &Demand) -> Option<(u64, usize)> {
    let lacks = load.iter().zip(&link.free);
    let lacks = lacks.map(|(needed, free)| needed.saturating_sub(*free));
    lacks.zip(0..).filter(|(lack, _)| *lack > 0).max()
}

fn in_units(millionths: u64) -> String {
    decimal(millionths as f64 / WHOLE as f64, 6)
}

fn edge_name(kind: &Kind, edge: usize) -> String {
    let request = &kind.request;
    let edge = &request.edges[edge];
    format!("{} → {}", request.name(edge.from), request.name(edge.to))
}
