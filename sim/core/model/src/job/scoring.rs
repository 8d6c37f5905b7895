//! The settings that all nodes need to bid by one rule, and on one scale.

use std::sync::Arc;

use super::affinity::TieBreak;
use super::rule::{Allocated, Fragments, Valuer, fragments, learned};
use super::{
    Auctioneer, Distance, Distances, JOB_HOPS, JOB_LATENCY, JOB_LIFETIME, JOB_WORTH, JobRef, Kind,
    Rule, WhenFull,
};
use crate::bidder::Bidders;
use crate::bidding::{Bidding, Payment};
use crate::time::Nanos;
use crate::{
    AttributesRef, Bid, ContainerId, Demand, Expression, FreeCapacity, Resource, UNLIMITED,
};

/// The jobs that a cluster expects, without their number, times or order.
pub struct Mix<'a> {
    /// The scoring rule.
    pub rule: &'a Rule,
    /// The resources that jobs need, in the order of their demands.
    pub resources: &'a [Resource],
    /// The kinds of jobs.
    pub kinds: &'a [Arc<Kind>],
    /// The share of each kind in all jobs. The shares add up to 1.
    pub shares: &'a [f64],
    /// What happens to a job for which there is no free capacity.
    pub when_full: WhenFull,
}

/// A scoring rule with its parameters, as an operator would configure it on all nodes.
pub struct Scoring {
    pub(super) rule: Rule,
    /// What nodes bid instead of the credits of a formula.
    pub(super) bid: Option<Bid>,
    payment: Payment,
    reads: Reads,
    /// `None` unless a formula or a bidder can read them.
    pub(super) distances: Option<Arc<Distances>>,
    pub(super) resources: Vec<Resource>,
    pub(super) seed: u64,
    /// The largest amount of each resource on any node.
    pub(super) largest: Vec<f64>,
    pub(super) fragments: Option<Fragments>,
    pub(super) valuer: Option<Valuer>,
    pub(super) allocated: Option<Allocated>,
    /// The tasks for which the rule values free capacity.
    pub(super) expected: Vec<ExpectedTask>,
}

/// What formulas read that differs between the jobs of a kind.
#[derive(Clone, Copy, Default)]
struct Reads {
    /// Also if bidders may read it.
    worth: bool,
    lifetime: bool,
    distance: bool,
    draws: bool,
}

impl Reads {
    fn add(&mut self, formula: Option<&Expression>) {
        let Some(formula) = formula else { return };
        self.worth |= formula.reads(JOB_WORTH);
        self.lifetime |= formula.reads(JOB_LIFETIME);
        self.distance |= formula.reads(JOB_HOPS) || formula.reads(JOB_LATENCY);
        self.draws |= formula.draws() > 0;
    }
}

/// A task that is likely to come. Capacity for it is worth something only where it may run.
pub(super) struct ExpectedTask {
    pub kind: Arc<Kind>,
    /// The position of the kind in the mix.
    pub kind_id: usize,
    pub task: usize,
}

/// What a rule makes of the expected tasks that a node may run. Nodes that may run the same ones
/// can share it.
#[derive(Default)]
pub(super) struct Class {
    pub fragments: fragments::Class,
    pub learned: learned::Class,
}

impl Scoring {
    /// The resources that the scores of Kubernetes look at, each with the name of what jobs count
    /// as there.
    pub const SCORED: [[&str; 2]; 2] =
        [["cpu", "cpu, as counted"], ["memory", "memory, as counted"]];

    /// What nodes have of the latter, which limits nothing.
    pub(super) const UNLIMITED: u64 = u64::MAX / 2;

    /// The settings for a mix of jobs on a cluster of these nodes, whose amounts give the scale of
    /// bids. `seed` is that of random bids.
    pub fn new<'a>(
        mix: &Mix,
        nodes: impl IntoIterator<Item = AttributesRef<'a>>,
        seed: u64,
    ) -> Self {
        let amounts: Vec<Demand> = nodes
            .into_iter()
            .map(|node| amounts(mix.resources, node))
            .collect();
        let largest: Vec<f64> = (0..mix.resources.len())
            .map(|resource| {
                let of_nodes = amounts.iter().map(|amount| amount[resource]);
                let limited = of_nodes.filter(|amount| *amount != UNLIMITED);
                limited.max().unwrap_or(0).max(1) as f64
            })
            .collect();

        let mut fragments = None;
        let mut valuer = None;
        let mut expected = Vec::new();
        match mix.rule {
            Rule::Fragmentation => {
                let popular = fragments::popular_tasks(mix.kinds, mix.shares);
                fragments = Fragments::new(mix, &popular, &amounts);
                expected.extend(popular.into_iter().map(|(task, _)| task));
            }
            Rule::Learned(table) => {
                valuer = Some(Valuer::new(table, mix, &largest));
                let rows = table.rows.iter();
                expected.extend(rows.map(|row| (row.kind as usize, usize::from(row.task))));
            }
            _ => {}
        }
        let expected = expected.into_iter().map(|(kind_id, task)| ExpectedTask {
            kind: Arc::clone(&mix.kinds[kind_id]),
            kind_id,
            task,
        });

        let mut reads = Reads::default();
        reads.add(mix.rule.formula());

        Self {
            rule: mix.rule.clone(),
            bid: None,
            payment: Payment::None,
            reads,
            distances: None,
            resources: mix.resources.to_vec(),
            seed,
            largest,
            fragments,
            valuer,
            allocated: Allocated::new(mix.rule, mix.resources),
            expected: expected.collect(),
        }
    }

    /// The same with the `bid` and the `payment` of a run.
    #[must_use]
    pub fn with_bidding(mut self, bidding: &Bidding) -> Self {
        self.reads.add(bidding.formula());
        self.reads.worth |= bidding.bidders().is_some();
        self.bid.clone_from(&bidding.bid);
        self.payment = bidding.payment;
        self
    }

    /// The same with the distances between nodes. They are made only if the rule or the
    /// [bidding](Self::with_bidding) can read them.
    #[must_use]
    pub fn with_distances(mut self, make: impl FnOnce() -> Distances) -> Self {
        if self.reads.distance || self.bidders().is_some() {
            self.distances = Some(Arc::new(make()));
        }
        self
    }

    /// How far a node is from the entry of a job, if a formula reads that and a path leads there.
    pub(super) fn distance(&self, job: JobRef, node: ContainerId) -> Option<Distance> {
        if !self.reads.distance {
            return None;
        }
        if job == JobRef::ANY {
            return Some(Distance::TYPICAL);
        }
        self.distances.as_ref()?.between(job.entry, node)
    }

    /// What nodes pay for their tasks.
    pub fn payment(&self) -> Payment {
        self.payment
    }

    /// Whether bids are money, so that the worth of a job is its reserve.
    pub fn is_market(&self) -> bool {
        self.payment != Payment::None
    }

    /// The rules by which a job is awarded in a market.
    pub fn auctioneer(&self, job: JobRef) -> Auctioneer {
        Auctioneer {
            job,
            payment: self.payment,
            ties: TieBreak::of_job(self.seed, job.id),
        }
    }

    /// The bidders of one's own, if nodes have any.
    pub fn bidders(&self) -> Option<&Arc<Bidders>> {
        self.bid.as_ref()?.bidders()
    }

    /// Whether bids depend on the job, and not only on its kind and on what is free.
    pub fn varies_by_job(&self) -> bool {
        self.varies_by_node() || self.reads.worth || self.reads.lifetime
    }

    /// Whether nodes with the same attributes and free capacity can bid differently on one job.
    pub(super) fn varies_by_node(&self) -> bool {
        matches!(self.rule, Rule::Random)
            || self.reads.distance
            || self.reads.draws
            || self.bidders().is_some()
    }

    /// The bytes for the entry and the lifetime of a job in a message, if a formula reads them.
    pub fn bytes_of_facts(&self) -> usize {
        usize::from(self.reads.distance) * size_of::<ContainerId>()
            + usize::from(self.reads.lifetime) * size_of::<Nanos>()
    }

    /// Whether messages about a job must carry its worth.
    pub fn needs_worth(&self) -> bool {
        self.is_market() || self.reads.worth
    }

    /// The rule by which nodes bid.
    pub fn rule(&self) -> &Rule {
        &self.rule
    }

    /// The resources that jobs need, in the order of their demands.
    pub fn resources(&self) -> &[Resource] {
        &self.resources
    }

    /// All that a node has of these resources. Those that only keep count for scores
    /// ([`Self::SCORED`]) come last, and limit nothing.
    pub fn capacity(resources: &[Resource], node: AttributesRef) -> FreeCapacity {
        let is_real = |resource: &&Resource| {
            Self::SCORED
                .iter()
                .all(|[_, counted]| *resource.name != **counted)
        };
        let real = resources.iter().take_while(is_real).count();
        let mut capacity = FreeCapacity::of(&resources[..real], node);
        for _ in real..resources.len() {
            capacity.push(Self::UNLIMITED);
        }
        capacity
    }

    /// The class of the nodes that may run exactly these of the expected tasks.
    pub(super) fn class(&self, may_run: &[bool]) -> Class {
        let mut class = Class::default();
        if let Some(fragments) = &self.fragments {
            class.fragments = fragments.class(may_run);
        }
        if let Some(valuer) = &self.valuer {
            class.learned = valuer.class(may_run);
        }
        class
    }
}

/// What a node has of each resource, in millionths.
pub(super) fn amounts(resources: &[Resource], node: AttributesRef) -> Demand {
    resources
        .iter()
        .map(|resource| node.amount(&resource.name))
        .collect()
}
