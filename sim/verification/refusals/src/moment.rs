//! The container as one job found it: what each node had free, and would have bid.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;

use huddle_problem::faults::{NodeStep, Step};
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, Credits, Instance};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{Execution, JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::refusal::{Nodes, Refusal};
use huddle_problem::workload::{FreeCapacity, Job, Scorer, Workload};
use itertools::{Either, Itertools};

/// The container just before a job started, or, if it never did, when it was refused or
/// interrupted, or else at the end of the run.
pub struct Moment<'a> {
    /// The run that the job belongs to.
    pub run: &'a Run,
    /// Its workload, with the counts of its kinds.
    pub workload: &'a Workload,
    /// The number of the job.
    pub job: usize,
    /// What became of it.
    pub record: &'a JobRecord,
    /// Where it last had to leave, for a higher priority or because of an event.
    pub left: Option<&'a Execution>,
    /// Whether it has never run, and waits when the run ends.
    pub still_waits: bool,
    /// The jobs that it preempted.
    pub victims: Vec<u32>,
    /// Whether it still is on the node that the scenario names for it.
    pub is_settled: bool,
    /// Whether it is lost with the client that had submitted it.
    pub is_orphan: bool,
    /// The nodes as events had left them.
    pub problem: &'a Arc<Instance>,
    /// The nodes that were down.
    pub down: HashSet<ContainerId>,
    /// What each node had free.
    pub free_capacities: Vec<FreeCapacity>,
    /// The moment itself.
    at: Nanos,
    /// The kind and the node of each task that ran.
    tasks: Vec<(u32, ContainerId)>,
}

/// What nodes would have bid on a job of one task at its moment.
pub struct Bids {
    /// The bids of the nodes in reach, the best first.
    pub bids: Vec<(ContainerId, Credits)>,
    /// The nodes that a condition on other jobs ruled out, each with the key of that condition.
    pub ruled_out: Vec<(ContainerId, &'static str)>,
    /// How many more nodes had capacity, but did not hear of the job.
    pub out_of_reach: usize,
    /// How many nodes had capacity, but no bid by the rule for credits.
    pub unwilling: usize,
    /// Whether it is known which nodes heard of the job.
    pub is_reach_known: bool,
    /// What was wrong with the nodes, if the job has no place and none had capacity.
    pub refusal: Option<Refusal>,
}

impl<'a> Moment<'a> {
    /// The moment of a job. `workload` is that of the run, [with counts](Workload::with_counts).
    pub fn before(
        job: usize,
        outcome: &'a JobsOutcome,
        run: &'a Run,
        workload: &'a Workload,
    ) -> Self {
        let schedule = run.timeline();
        let record = &outcome.jobs[job];
        let mut tasks = Vec::new();
        // After a partition, a job may go on with its first copy. The end of the second one then is
        // irrelevant.
        let is_earlier = |execution: &Execution| {
            record
                .started
                .is_none_or(|started| execution.ended <= started)
        };
        let left = outcome
            .interrupted
            .iter()
            .rfind(|execution| execution.job as usize == job && is_earlier(execution));
        let still_waits = record.state == JobState::Waiting;
        let last = if still_waits {
            outcome.ended_at.max(record.job.arrives)
        } else {
            record.job.arrives
        };
        let moment = record
            .started
            .or(record.ended)
            .or(left
                .filter(|_| !still_waits)
                .map(|execution| execution.ended))
            .unwrap_or(last);
        let problem = schedule.problem(moment);
        let container = &problem.container;
        let mut free_capacities = container
            .nodes()
            .map(|node| workload.capacity(container, node))
            .collect_vec();
        let down = container
            .nodes()
            .filter(|node| schedule.is_down(*node, moment))
            .collect();
        // Within a moment, turns tell which job came first. One that did not start has no turn: it
        // comes after the jobs that arrived before it, or after all if it was interrupted or still
        // waits.
        let was_running = |other: &Execution| match record.started {
            Some(_) => {
                (other.started, other.turns.start) < (moment, record.turns.start)
                    && (other.ended, other.turns.end) > (moment, record.turns.start)
            }
            None => {
                let position = if left.is_some() || still_waits {
                    usize::MAX
                } else {
                    job
                };
                // A client that gives up withdraws its other jobs in the same moment.
                let is_own = outcome.are_on_demand
                    && outcome.jobs[other.job as usize].job.kind == record.job.kind;
                let preempts_it = |it: &JobRecord| {
                    it.started == Some(moment) && it.turns.start == other.turns.end
                };
                let leaves_later =
                    || other.is_preempted && outcome.jobs.iter().skip(position).any(preempts_it);
                (other.started, other.job as usize) < (moment, position)
                    && (other.ended > moment || other.ended == moment && (is_own || leaves_later()))
            }
        };
        let mut counted = HashSet::from([job as u32]);
        for other in outcome
            .executions()
            .filter(|other| other.job as usize != job && was_running(other))
        {
            counted.insert(other.job);
            let kind = outcome.jobs[other.job as usize].job.kind;
            for (place, demand) in other
                .places
                .iter()
                .zip(&workload.kinds[kind as usize].demands)
            {
                free_capacities[place.node.index()].keep([(demand, &place.held)].into_iter());
                tasks.push((kind, place.node));
            }
        }
        // A job that has lost one node keeps its reservations on the others until they detect the
        // failure.
        let open = outcome
            .reservations
            .iter()
            .filter(|it| it.from < moment && it.to.is_none_or(|to| to > moment));
        for other in open.filter(|it| !counted.contains(&it.job)) {
            let demands =
                &workload.kinds[outcome.jobs[other.job as usize].job.kind as usize].demands;
            free_capacities[other.node.index()].keep(
                other
                    .tasks
                    .iter()
                    .map(|(task, held)| (&demands[usize::from(*task)], held)),
            );
        }
        let is_victim = |execution: &&Execution| {
            execution.is_preempted
                && execution.turns.end == record.turns.start
                && record
                    .places
                    .first()
                    .is_some_and(|place| place.node == execution.places[0].node)
        };
        let victims = outcome
            .interrupted
            .iter()
            .filter(is_victim)
            .map(|execution| execution.job)
            .collect();
        let kind = &workload.kinds[record.job.kind as usize];
        let copy = outcome.jobs[..job]
            .iter()
            .filter(|other| other.job.kind == record.job.kind)
            .count();
        let is_named = record
            .places
            .first()
            .is_some_and(|place| kind.running.get(copy) == Some(&place.node));
        let is_settled = is_named && left.is_none() && record.started == Some(0);
        let Job { entry, arrives, .. } = record.job;
        let restarts = |it: &NodeStep| {
            it.node == entry
                && it.step == Step::Up { memory: false }
                && arrives < it.at
                && it.at <= moment
        };
        let is_orphan = outcome.are_on_demand
            && record.state == JobState::Lost
            && (schedule.is_down(entry, moment) || schedule.steps().iter().any(restarts));
        Self {
            run,
            workload,
            job,
            record,
            left,
            still_waits,
            victims,
            is_settled,
            is_orphan,
            problem,
            down,
            free_capacities,
            at: moment,
            tasks,
        }
    }

    /// The nodes that heard of the job, if not all did. It is not known for jobs that were
    /// announced by another node than their entry, or if there are faults.
    fn reached(&self) -> Option<HashSet<ContainerId>> {
        let Self {
            run,
            workload,
            record,
            ..
        } = self;
        let plan = &run.plan;
        let has_group = workload.groups()[record.job.kind as usize].is_some();
        let is_plain = !has_group && self.left.is_none() && !plan.has_faults();
        if !is_plain {
            return None;
        }
        let reach = run.protocol.reach?.hops.into();
        let all = plan.instance.container.by_hops(record.job.entry, |_| true);
        Some(
            all.take_while(|(_, hops)| *hops <= reach)
                .map(|(node, _)| node)
                .collect(),
        )
    }

    /// What was wrong with each node for the job. `scorer` is for the container of this moment.
    pub fn refusal(&self, scorer: &Scorer) -> Refusal {
        let kind = self.record.job.kind as usize;
        let nodes = Nodes {
            at: self.at,
            container: &self.problem.container,
            before: &self.run.plan.instance.container,
            free_capacities: &self.free_capacities,
            is_up: &|node| !self.down.contains(&node),
        };
        let tally = scorer.affinities().tally(kind, &self.tasks);
        Refusal::new(self.workload, scorer, kind, &nodes, &tally)
    }

    /// The bids on a job of one task. `scorer` is for the container of this moment.
    pub fn bids(&self, scorer: &Scorer) -> Bids {
        let Self {
            run,
            workload,
            down,
            free_capacities,
            tasks,
            ..
        } = self;
        let kind = self.record.job.kind as usize;
        let kinds = &workload.kinds;
        let container = &self.problem.container;
        let is_up = |node: ContainerId| !down.contains(&node);
        let tally = scorer.affinities().tally(kind, tasks);
        let view = scorer.affinities().view(kind, &tally, is_up);
        let nodes = container
            .nodes()
            .filter(|node| is_up(*node) && scorer.may_run(kind, 0, *node));
        let bidders = scorer.scoring().bidders();
        let bidders = bidders.filter(|_| self.record.places.is_empty());
        let (bids, silent): (Vec<_>, Vec<_>) = nodes.partition_map(|node| {
            if bidders.is_some_and(|bidders| bidders.has_declined(node, &kinds[kind])) {
                return Either::Right(node);
            }
            let credits = scorer.bid(
                self.record.job.reference(self.job),
                kind,
                &[0],
                node,
                &free_capacities[node.index()],
            );
            credits.map_or(Either::Right(node), |credits| Either::Left((credits, node)))
        });
        let unwilling = silent
            .iter()
            .filter(|node| free_capacities[node.index()].fits(&kinds[kind].demands[0]))
            .count();
        let (mut bids, ruled_out): (Vec<_>, Vec<_>) =
            bids.into_iter().partition_map(|(credits, node)| {
                match view
                    .closed_by(node)
                    .and_then(|relation| kinds[kind].relations.get(relation))
                {
                    Some(relation) => Either::Right((node, relation.composition.key())),
                    None => Either::Left((node, credits)),
                }
            });
        let feasible = bids.len();
        let reached = self.reached();
        bids.retain(|(node, _)| {
            reached
                .as_ref()
                .is_none_or(|reached| reached.contains(node))
        });
        let out_of_reach = feasible - bids.len();
        bids.retain(|_| !self.is_orphan);
        if !scorer.affinities().is_plain(kind) {
            scorer
                .affinities()
                .add_preferences(kind, &view, is_up, &mut bids);
        }
        bids.order_by_key(|(node, credits)| (Reverse(*credits), *node));
        let has_no_node = self.record.places.is_empty() && feasible + unwilling == 0;
        let asks_all = run.protocol.reach.is_none() && !run.plan.has_faults();
        Bids {
            bids,
            ruled_out,
            out_of_reach,
            unwilling,
            is_reach_known: reached.is_some() || asks_all,
            refusal: has_no_node.then(|| self.refusal(scorer)),
        }
    }
}
