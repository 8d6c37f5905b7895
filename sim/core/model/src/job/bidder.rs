//! What one node bids on a job, from its own attributes and free capacity.

use std::sync::Arc;

use super::scoring::{Class, amounts};
use super::{FREE, JOB_FACTS, JobRef, Kind, Loss, Rule, Scoring};
use crate::bidder::Position;
use crate::random::{Purpose, combine, draw, unit};
use crate::{
    Attributes, Bid, ContainerId, Credits, Demand, Expression, FreeCapacity, HeldUnits, RequestId,
    Tender, WHOLE, free_share,
};

/// Computes the bids of one node. A node whose attributes change needs a new one.
#[derive(Clone)]
pub struct Bidder {
    scoring: Arc<Scoring>,
    id: ContainerId,
    attributes: Attributes,
    /// What the node has when nothing runs.
    amounts: Demand,
    class: Arc<Class>,
}

impl Bidder {
    /// The bidder of a node with these attributes.
    pub fn new(scoring: &Arc<Scoring>, id: ContainerId, attributes: Attributes) -> Self {
        let may_run: Vec<bool> = scoring
            .expected
            .iter()
            .map(|it| it.kind.may_run(id, attributes.as_ref(), it.task))
            .collect();
        let class = Arc::new(scoring.class(&may_run));
        Self::of_class(scoring, id, attributes, class)
    }

    /// The same for a node whose class is known.
    pub(super) fn of_class(
        scoring: &Arc<Scoring>,
        id: ContainerId,
        attributes: Attributes,
        class: Arc<Class>,
    ) -> Self {
        Self {
            scoring: Arc::clone(scoring),
            id,
            amounts: amounts(&scoring.resources, attributes.as_ref()),
            attributes,
            class,
        }
    }

    /// The attributes of the node.
    pub fn attributes(&self) -> &Attributes {
        &self.attributes
    }

    /// What the node has of each resource when nothing runs, in millionths.
    pub fn amounts(&self) -> &Demand {
        &self.amounts
    }

    /// The free capacity of the node when nothing runs.
    pub fn capacity(&self) -> FreeCapacity {
        Scoring::capacity(&self.scoring.resources, self.attributes.as_ref())
    }

    /// Whether the node may run a task, however full it is.
    #[inline]
    pub fn may_run(&self, kind: &Kind, task: usize) -> bool {
        kind.may_run(self.id, self.attributes.as_ref(), task)
    }

    /// Whether the only task of a job fits into this capacity, and a formula or a learned table
    /// would give a bid there.
    pub fn has_place(&self, kind: &Kind, capacity: &FreeCapacity) -> bool {
        if self.scoring.rule.may_decline() {
            self.bid(JobRef::ANY, kind, &[0], capacity).is_some()
        } else {
            capacity.fits(&kind.demands[0])
        }
    }

    /// What the node bids for tasks that must run together, if there is capacity for all of them.
    /// Does not ask whether it may run them.
    pub fn bid(
        &self,
        job: JobRef,
        kind: &Kind,
        tasks: &[u16],
        capacity: &FreeCapacity,
    ) -> Option<Credits> {
        self.bid_cached(job, kind, tasks, capacity, &mut None)
    }

    /// As [`bid`](Self::bid), where the free capacity may not have changed since an earlier bid:
    /// that leaves in `known` what it need not compute again.
    pub(super) fn bid_cached(
        &self,
        job: JobRef,
        kind: &Kind,
        tasks: &[u16],
        capacity: &FreeCapacity,
        known: &mut Option<f64>,
    ) -> Option<Credits> {
        let fits = |task: &u16| capacity.fits(&kind.demands[usize::from(*task)]);
        if !tasks.iter().all(fits) {
            return None;
        }
        let credits = match tasks {
            [task] => self.credits_for_one(job, kind, *task, capacity, known)?,
            _ => self.credits_for_all(job, kind, tasks, capacity, known)?,
        };
        // The base credits in a formula have the preferences already.
        if matches!(self.scoring.rule, Rule::Formula(_)) {
            return within_range(credits);
        }
        let preferences: f64 = tasks
            .iter()
            .filter(|_| self.scoring.rule.adds_preferences(kind))
            .map(|task| kind.preference(self.attributes.as_ref(), usize::from(*task)))
            .sum();
        // A soft condition rules no node out, however much it is worth.
        Credits::from_f64((credits + preferences).min(Credits::LIMIT.to_f64()))
    }

    /// What tasks are truly worth to the node: its [`bid`](Self::bid) without `bidding.bid`.
    pub fn value(
        &self,
        job: JobRef,
        kind: &Kind,
        tasks: &[u16],
        capacity: &FreeCapacity,
    ) -> Option<Credits> {
        match self.scoring.rule.formula() {
            Some(credits) => {
                within_range(self.evaluate(credits, None, job, kind, tasks, capacity)?)
            }
            None => self.bid(job, kind, tasks, capacity),
        }
    }

    /// In a market, what the soft conditions of tasks on attributes count against the node.
    pub fn penalty(&self, kind: &Kind, tasks: &[u16]) -> Credits {
        let node = self.attributes.as_ref();
        let of_task = |task: &u16| kind.penalty(node, usize::from(*task));
        within_range(tasks.iter().map(of_task).sum()).unwrap_or_default()
    }

    /// The credits for one task. Rules that search for the best unit get them from that search.
    fn credits_for_one(
        &self,
        job: JobRef,
        kind: &Kind,
        task: u16,
        capacity: &FreeCapacity,
        known: &mut Option<f64>,
    ) -> Option<f64> {
        let demand = &kind.demands[usize::from(task)];
        if self.scoring.rule.is_indifferent(kind) {
            return Some(0.0);
        }
        if matches!(self.scoring.rule, Rule::Random) {
            return Some(self.random_credits(job));
        }
        if let Some(valuer) = &self.scoring.valuer {
            let class = &self.class.learned;
            let before = *known.get_or_insert_with(|| valuer.worth(class, capacity));
            let (after, _) = valuer.after(class, capacity, demand);
            return valuer.credits(kind, before - after);
        }
        if let Some(fragments) = &self.scoring.fragments {
            let class = &self.class.fragments;
            let (after, _) = fragments.after(class, capacity, demand);
            return Some(fragments.credits(class, capacity, after));
        }
        self.credits_for_all(job, kind, &[task], capacity, known)
    }

    /// The credits for tasks, by what is left when all have taken their capacity.
    fn credits_for_all(
        &self,
        job: JobRef,
        kind: &Kind,
        tasks: &[u16],
        capacity: &FreeCapacity,
        known: &mut Option<f64>,
    ) -> Option<f64> {
        let scoring = &*self.scoring;
        let mut after = capacity.clone();
        self.take_all(kind, tasks, &mut after)?;
        match &scoring.rule {
            Rule::Random => Some(self.random_credits(job)),
            Rule::Grc => Some(0.0),
            Rule::PathCost if kind.has_path_costs() => Some(0.0),
            Rule::BestFit | Rule::PathCost => {
                let largest = scoring.largest.iter().enumerate();
                let rests =
                    largest.map(|(resource, most)| free_share(after.amount(resource), *most));
                Some(-rests.sum::<f64>())
            }
            Rule::Spread => {
                let mut count = 0;
                let mut sum = 0.0;
                for (resource, amount) in self.amounts.iter().enumerate() {
                    if *amount > 0 {
                        count += 1;
                        sum += after.amount(resource) as f64 / *amount as f64;
                    }
                }
                Some(sum / f64::from(count.max(1)))
            }
            Rule::LeastAllocated | Rule::MostAllocated => {
                let demands = tasks.iter().map(|task| &kind.demands[usize::from(*task)]);
                let allocated = scoring.allocated.as_ref()?;
                Some(allocated.points(&self.amounts, &after, demands))
            }
            Rule::Fragmentation => {
                let fragments = scoring.fragments.as_ref()?;
                let class = &self.class.fragments;
                Some(fragments.credits(class, capacity, fragments.of(class, &after)))
            }
            Rule::Learned(_) => {
                let valuer = scoring.valuer.as_ref()?;
                let class = &self.class.learned;
                let before = *known.get_or_insert_with(|| valuer.worth(class, capacity));
                valuer.credits(kind, before - valuer.worth(class, &after))
            }
            Rule::Formula(credits) => {
                self.evaluate(credits, scoring.bid.as_ref(), job, kind, tasks, capacity)
            }
        }
    }

    fn random_credits(&self, job: JobRef) -> f64 {
        let seed = self.scoring.seed;
        unit(draw(
            seed,
            Purpose::JobCredits,
            job.id.into(),
            self.id.0.into(),
        ))
    }

    /// The number in [0, 1) for the `uniform` at this position in the formula. It is the same
    /// whenever this node bids on this job.
    fn private_draw(&self, job: JobRef, position: usize) -> f64 {
        if job == JobRef::ANY {
            return 0.5;
        }
        let seed = self.scoring.seed;
        let bits = draw(
            seed,
            Purpose::PrivateValues,
            job.id.into(),
            self.id.0.into(),
        );
        unit(combine(bits, position as u64))
    }

    /// The sum over tasks of their credits, or of what `bid` makes of these.
    fn evaluate(
        &self,
        credits: &Expression,
        bid: Option<&Bid>,
        job: JobRef,
        kind: &Kind,
        tasks: &[u16],
        capacity: &FreeCapacity,
    ) -> Option<f64> {
        let resources = &self.scoring.resources;
        let node = self.attributes.as_ref();
        let distance = self.scoring.distance(job, self.id);
        let value = |name: &str, task: usize| match name.strip_prefix(FREE) {
            Some(free) => {
                let resource = resources
                    .iter()
                    .position(|resource| *resource.name == *free)?;
                Some(capacity.amount(resource) as f64 / WHOLE as f64)
            }
            None if JOB_FACTS.contains(&name) => job.fact(name, kind, distance),
            None => kind.request.nodes[task].variable(name, node, resources, &kind.demands[task]),
        };
        let of_task = |task: usize| {
            let base = if self.scoring.is_market() {
                kind.base_in_market(node, RequestId::at(task))?
            } else {
                kind.base(node, RequestId::at(task))?
            };
            let credits = credits.evaluate_with_draws(
                base,
                |name| value(name, task),
                |position| self.private_draw(job, position),
            )?;
            match bid {
                Some(Bid::Formula(bid)) => bid.evaluate_with(base, |name| match name {
                    Tender::CREDITS => Some(credits),
                    _ => value(name, task),
                }),
                Some(Bid::Bidders(bidders)) if job != JobRef::ANY => {
                    let node = Position {
                        id: self.id,
                        attributes: &self.attributes,
                        free: capacity,
                    };
                    let distances = self.scoring.distances.as_ref();
                    bidders.bid_on_task(node, (job, kind, task), credits, distances)
                }
                _ => Some(credits),
            }
        };
        tasks.iter().map(|task| of_task(usize::from(*task))).sum()
    }

    /// What the node's free capacity is worth, if credits come from a learned table.
    pub fn worth(&self, capacity: &FreeCapacity) -> Option<f64> {
        let valuer = self.scoring.valuer.as_ref()?;
        Some(valuer.worth(&self.class.learned, capacity))
    }

    /// The jobs for which the node would no longer have capacity if it took the only task of a job
    /// of this kind, with what that costs. Empty unless credits come from a learned table.
    pub fn losses(&self, kind: &Kind, capacity: &FreeCapacity) -> Vec<Loss> {
        let Some(valuer) = &self.scoring.valuer else {
            return Vec::new();
        };
        let mut after = capacity.clone();
        self.take(kind, 0, &mut after);
        valuer.losses(&self.class.learned, capacity, &after)
    }

    /// Takes what several tasks need from the node, each from the unit that suits the rule best. If
    /// that leaves too little for one of them, they share units in another way. `None` if there is
    /// none.
    pub fn take_all(
        &self,
        kind: &Kind,
        tasks: &[u16],
        capacity: &mut FreeCapacity,
    ) -> Option<Vec<HeldUnits>> {
        let demand = |task: &u16| &kind.demands[usize::from(*task)];
        // A single task needs no copy of the capacity.
        if let [task] = tasks {
            return capacity
                .fits(demand(task))
                .then(|| vec![self.take(kind, *task, capacity)]);
        }
        let mut rest = capacity.clone();
        let take = |task| {
            rest.fits(demand(task))
                .then(|| self.take(kind, *task, &mut rest))
        };
        let held: Option<Vec<HeldUnits>> = tasks.iter().map(take).collect();
        if held.is_some() {
            *capacity = rest;
            return held;
        }
        capacity.take_together(&tasks.iter().map(demand).collect::<Vec<_>>())
    }

    /// Takes what a task needs from the node, from the unit that suits the rule best. The task must
    /// fit.
    pub fn take(&self, kind: &Kind, task: u16, capacity: &mut FreeCapacity) -> HeldUnits {
        let demand = &kind.demands[usize::from(task)];
        let preferred = match (&self.scoring.fragments, &self.scoring.valuer) {
            (Some(fragments), _) => fragments.after(&self.class.fragments, capacity, demand).1,
            (_, Some(valuer)) => valuer.after(&self.class.learned, capacity, demand).1,
            _ => None,
        };
        capacity.take(demand, preferred)
    }
}

/// A node that is worth more than can be bid must not drop out.
fn within_range(credits: f64) -> Option<Credits> {
    let limit = Credits::LIMIT.to_f64();
    Credits::from_f64(credits.clamp(-limit, limit))
}
