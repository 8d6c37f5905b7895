//! Streams of jobs: their demands, arrival times and run times.
//!
//! A [`Job`] is a request that arrives at a container node, its *entry*, runs for a while or for
//! ever, and leaves. What it needs is said by its [`Kind`]: one task or several, each with a demand
//! on the [`Resource`]s of a node. A [`Workload`] provides jobs. It generates all of them before
//! anything is placed, so that every strategy gets the same jobs in the same order:
//!
//! ```
//! use huddle_problem::model::ContainerBuilder;
//! use huddle_problem::plan::{Distribution, SECOND};
//! use huddle_problem::workload::{Kind, Resource, Until, WHOLE, Workload};
//!
//! let mut container = ContainerBuilder::default();
//! let node = container.node("A");
//! container.attribute(node, "cpu", 8);
//!
//! let workload = Workload {
//!     resources: vec![Resource {
//!         name: "cpu".into(),
//!         in_units: false,
//!     }],
//!     kinds: vec![Kind::single("web", [2 * WHOLE])],
//!     arrivals: Some(Distribution::Constant(SECOND)),
//!     until: Until {
//!         jobs: Some(3),
//!         ..Until::default()
//!     },
//!     ..Workload::default()
//! };
//! let jobs = workload.jobs(&container.build(), 42);
//! assert_eq!(
//!     jobs.iter()
//!         .map(|job| job.arrives / SECOND)
//!         .collect::<Vec<_>>(),
//!     [0, 1, 2]
//! );
//! ```

mod capacity;
mod distances;
mod generate;
pub mod outcome;
mod period;
pub mod refusal;
mod running;

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::job::Mix;

use crate::model::{Composition, Container, ContainerId, Credits, find_places};
use crate::plan::{Bidding, Distribution, Nanos, Plan};

pub use crate::model::{Demand, Free, FreeCapacity, HeldUnits, Resource, WHOLE, no_demand};
pub use capacity::TotalCapacity;
pub use huddle_model::job::{
    Affinities, BidCache, Bidder, Deal, Distance, FREE, JOB_FACTS, JOB_HOPS, JOB_LATENCY,
    JOB_LIFETIME, JOB_WORTH, JobRef, Kind, Learned, Loss, NoDeal, Offer, Offers, Place, PricedOut,
    Relation, Row, Rule, Scorer, Scoring, Shape, Share, WhenFull, Worth, affinity, preemption,
    relation,
};
pub use period::MeasurementPeriod;
pub use running::initial_placements;

/// Where jobs come from.
#[derive(Clone, Debug, Default)]
pub enum Source {
    /// Kinds are sampled by weight.
    #[default]
    Kinds,
    /// A list, in its order. It ends with its last job.
    Listed(Vec<Listed>),
    /// A list in random order. Once it is exhausted, it is shuffled again.
    Shuffled(Vec<Listed>),
}

/// A job of a list.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Listed {
    /// The position of its kind.
    pub kind: u32,
    /// When it arrives, unless the workload says when.
    pub arrives: Nanos,
    /// How long it runs, if the list says so.
    pub runs: Option<Nanos>,
    /// How long its user expects it to run, if the list says so.
    pub estimate: Option<Nanos>,
    /// What it is worth, if its kind leaves that to the list.
    pub worth: Option<Credits>,
    /// Where it arrives, if the list says so.
    pub entry: Option<ContainerId>,
    /// How long it waits for its first start, if the list says so.
    pub patience: Option<Nanos>,
}

/// When arrivals stop: at the first of these limits that is reached.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Until {
    /// The position of a resource, and a share of what all nodes have of it, in millionths. The job
    /// with which the demands of all jobs would exceed this does not arrive.
    pub requested: Option<(usize, u64)>,
    /// A number of jobs.
    pub jobs: Option<u64>,
    /// The time of the last possible arrival.
    pub time: Option<Nanos>,
}

/// The jobs of a run, and what they are worth to nodes.
#[derive(Clone, Debug, Default)]
pub struct Workload {
    /// The resources that jobs need.
    pub resources: Vec<Resource>,
    /// The kinds of jobs.
    pub kinds: Vec<Kind>,
    /// The nodes at which jobs arrive, by the position of their kind. Each arrival is at one of
    /// them, chosen at random. Kinds that are not listed, or list no node, arrive at any node.
    pub entries: BTreeMap<u32, Vec<ContainerId>>,
    /// Where jobs come from.
    pub source: Source,
    /// What a log or a table calls the jobs of a [`Source::Listed`], in their order; empty if they
    /// have no names.
    pub ids: Arc<[Box<str>]>,
    /// When the first job of a table arrived, in seconds since 1970, if the table has dates.
    pub date: Option<f64>,
    /// The distribution of inter-arrival times; `None` if the list has arrival times.
    pub arrivals: Option<Distribution>,
    /// How long jobs run, if nothing else says so; `None` for ever.
    pub lifetime: Option<Distribution>,
    /// How long jobs wait for their first start, if nothing else says so; `None` for ever.
    pub patience: Option<Distribution>,
    /// When arrivals stop.
    pub until: Until,
    /// When the [`MeasurementPeriod`] begins.
    pub warm_up: Nanos,
    /// What happens to a job for which there is no free capacity.
    pub when_full: WhenFull,
    /// Whether jobs that fit start before earlier ones that wait. Without a scheduler they always
    /// do.
    pub overtaking: bool,
    /// The attribute that defines failure domains. The nodes that replicate a job's record must
    /// differ in it, so that the job survives the loss of a zone. See [`Workload::guarded_over`].
    pub guarded_over: Option<Arc<str>>,
    /// The seed for generating jobs, in place of the seed of the run.
    pub seed: Option<u64>,
    /// The scoring rule by which nodes bid.
    pub rule: Rule,
    /// The jobs by time of arrival, if they have been generated in advance.
    pub generated: Option<Arc<[Job]>>,
    /// The measurement period, if `generated` does not tell it: the rest of a job that follows an
    /// entity is listed like an arrival.
    pub fixed_period: Option<MeasurementPeriod>,
    /// Whether `central` chooses at random among equally good nodes for a job of one task, as the
    /// Kubernetes scheduler does. Otherwise it takes the first.
    pub breaks_ties_randomly: bool,
    /// Under `central`, only jobs that arrive before this time preempt others; `None` for all.
    pub preempts_before: Option<Nanos>,
    /// Under `central`, for each job how long after the loss of its node it is submitted again, if
    /// ever. Without these, all are submitted at once.
    pub restart_delays: Option<Arc<[Option<Nanos>]>>,
}

/// One job of a workload.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Job {
    /// When it arrives.
    pub arrives: Nanos,
    /// How long it runs; `None` for ever.
    pub runs: Option<Nanos>,
    /// The user's estimate of its run time, for backfilling; `None` if there is none.
    pub estimate: Option<Nanos>,
    /// What it is worth to its owner, if that is stated.
    pub worth: Option<Credits>,
    /// The longest wait for its first start; `None` if it waits for ever.
    pub patience: Option<Nanos>,
    /// The node at which it arrives.
    pub entry: ContainerId,
    /// An index into [`Workload::kinds`].
    pub kind: u32,
}

impl Job {
    /// The time of arrival of a job that arrives when somebody asks for it.
    pub const ON_DEMAND: Nanos = Nanos::MAX;

    /// What bids can depend on besides its kind, if it has this number.
    pub fn reference(&self, number: usize) -> JobRef {
        JobRef {
            id: number as u32,
            worth: self.worth,
            entry: self.entry,
            lifetime: self.runs,
        }
    }

    /// The last moment for its first start, if it has a patience.
    pub fn start_by(&self) -> Option<Nanos> {
        Some(self.arrives.saturating_add(self.patience?))
    }
}

impl Workload {
    /// The maximum number of jobs in a run.
    pub const MAX_JOBS: u64 = 4_000_000;

    /// The kinds as nodes get them: with what they count as in scores ([`Self::with_counts`]), and
    /// with the places of this container in each `spread` between tasks.
    pub fn resolved_kinds(self: &Arc<Self>, container: &Container) -> Vec<Arc<Kind>> {
        let resolve = |kind: &Kind| {
            let mut kind = kind.clone();
            find_places(&mut kind.conditions, container, |node, task| {
                kind.request.fits_task(node.attributes, task)
            });
            Arc::new(kind)
        };
        self.with_counts().kinds.iter().map(resolve).collect()
    }

    /// The settings by which the nodes of a container bid in a run of a plan with this seed. Events
    /// may have changed the container. `kinds` are the [resolved](Self::resolved_kinds) ones.
    pub fn scoring(
        self: &Arc<Self>,
        kinds: &[Arc<Kind>],
        container: &Container,
        plan: &Plan,
        seed: u64,
    ) -> Arc<Scoring> {
        let mix = Mix {
            rule: &self.rule,
            resources: &self.with_counts().resources,
            kinds,
            shares: &self.shares(),
            when_full: self.when_full,
        };
        let nodes = container.nodes().map(|node| container.attributes_of(node));
        let scoring = Scoring::new(&mix, nodes, seed).with_bidding(&plan.bidding);
        Arc::new(scoring.with_distances(|| distances::of(plan)))
    }

    /// Whether nodes are told how long jobs run, since a formula reads that, or bidders may.
    pub fn tells_lifetimes(&self, bidding: &Bidding) -> bool {
        let mut formulas = self.rule.formula().into_iter().chain(bidding.formula());
        bidding.bidders().is_some() || formulas.any(|formula| formula.reads(JOB_LIFETIME))
    }

    /// The jobs of its list, if it has one.
    pub fn listed(&self) -> &[Listed] {
        match &self.source {
            Source::Kinds => &[],
            Source::Listed(jobs) | Source::Shuffled(jobs) => jobs,
        }
    }

    /// A kind of which some jobs never end, if there is one.
    pub fn endless_kind(&self) -> Option<&Kind> {
        let lacks_lifetime = |kind: &&Kind| kind.lifetime.or(self.lifetime).is_none();
        if matches!(self.source, Source::Kinds) {
            return self.kinds.iter().find(lacks_lifetime);
        }
        let unstated = self.listed().iter().filter(|job| job.runs.is_none());
        let mut kinds = unstated.map(|job| &self.kinds[job.kind as usize]);
        kinds.find(lacks_lifetime)
    }

    /// Whether some jobs are abandoned if they wait too long.
    pub fn has_patience(&self) -> bool {
        self.patience.is_some()
            || self.kinds.iter().any(|kind| kind.patience.is_some())
            || self.listed().iter().any(|job| job.patience.is_some())
    }

    /// The bids of all nodes of a container in a run with this seed.
    pub fn scorer(self: &Arc<Self>, container: &Container, plan: &Plan, seed: u64) -> Scorer {
        let workload = self.with_counts();
        let kinds = workload.resolved_kinds(container);
        let nodes: Vec<_> = container
            .nodes()
            .map(|node| container.shared_attributes(node))
            .collect();
        Scorer::new(
            &workload.scoring(&kinds, container, plan, seed),
            &kinds,
            &nodes,
        )
    }

    /// The table from which learning starts.
    pub fn untrained_table(&self) -> Learned {
        Learned::untrained(&self.kinds, &self.importance(), self.resources.len())
    }

    /// The scoring rule of a scenario without `credits`.
    pub fn default_rule(&self) -> Rule {
        if self.kinds.iter().any(Kind::has_path_costs) {
            Rule::PathCost
        } else {
            Rule::BestFit
        }
    }

    /// Whether some jobs need links for their edges.
    pub fn needs_links(&self) -> bool {
        self.kinds.iter().any(Kind::needs_links)
    }

    /// Whether kinds differ in priority, so that jobs may be preempted.
    pub fn has_priorities(&self) -> bool {
        self.kinds
            .iter()
            .any(|kind| kind.priority != self.kinds[0].priority)
    }

    /// The same workload, with resources of their own for what jobs count as in scores. They come
    /// last and limit nothing; [`Workload::capacity`] has them.
    #[must_use]
    pub fn with_counts(self: &Arc<Self>) -> Arc<Self> {
        let is_scored = self.rule.is_kubernetes();
        let has_counts = self.resources.last().is_some_and(|last| {
            let mut names = Scoring::SCORED.iter();
            names.any(|[_, counted]| *last.name == **counted)
        });
        if !is_scored || has_counts || self.kinds.iter().all(|kind| kind.counts_as.is_none()) {
            return Arc::clone(self);
        }
        let mut workload = Self::clone(self);
        for [name, counted] in Scoring::SCORED {
            let Some(position) = self
                .resources
                .iter()
                .position(|resource| *resource.name == *name)
            else {
                continue;
            };
            workload.resources.push(Resource {
                name: counted.into(),
                in_units: false,
            });
            for kind in &mut workload.kinds {
                let counts_as = kind.counts_as.as_ref().map(|demand| demand[position]);
                for demand in &mut kind.demands {
                    demand.push(counts_as.unwrap_or(demand[position]));
                }
            }
        }
        Arc::new(workload)
    }

    /// All that a node has.
    pub fn capacity(&self, container: &Container, node: ContainerId) -> FreeCapacity {
        Scoring::capacity(&self.resources, container.attributes_of(node))
    }

    /// What a node has of a resource, in millionths.
    pub fn amount(&self, resource: usize, container: &Container, node: ContainerId) -> u64 {
        container
            .attributes_of(node)
            .amount(&self.resources[resource].name)
    }

    /// What all nodes have of a resource, in millionths.
    pub fn total(&self, resource: usize, container: &Container) -> u64 {
        let name = &self.resources[resource].name;
        container
            .nodes()
            .map(|node| container.attributes_of(node).amount(name))
            .fold(0, u64::saturating_add)
    }

    /// The jobs of a run, by time of arrival.
    pub fn jobs(&self, container: &Container, run_seed: u64) -> Vec<Job> {
        match &self.generated {
            Some(jobs) => jobs.to_vec(),
            None => generate::jobs(self, container, self.seed.unwrap_or(run_seed)),
        }
    }

    /// For each kind, the first one of its group: kinds that conditions relate to each other.
    /// `None` for kinds that none relates.
    pub fn groups(&self) -> Vec<Option<u32>> {
        relation::groups(&self.kinds)
    }

    /// For each kind, the *home* of its [group](Self::groups): the node that coordinates the group
    /// at first. `None` for kinds without a group.
    ///
    /// The home is chosen at random among the [entries](Self::entries) that the kinds of the group
    /// have in common. Jobs of the group arrive there unless their kind rules that out, or they run
    /// from the start.
    pub fn homes(&self, container: &Container, run_seed: u64) -> Vec<Option<ContainerId>> {
        generate::homes(self, container, self.seed.unwrap_or(run_seed))
    }

    /// The attribute that tells zones apart: the one that was set, or the first over which jobs
    /// spread, or else `zone`. If no node has a `zone`, it is `site`.
    pub fn guarded_over(&self, container: &Container) -> &str {
        let relations = self.kinds.iter().flat_map(|kind| &kind.relations);
        let spread = relations.filter(|it| matches!(it.composition, Composition::Spread { .. }));
        let first = spread
            .filter_map(|relation| relation.composition.attribute())
            .next();
        let usual = match container.column("zone") {
            Some(_) => "zone",
            None => "site",
        };
        self.guarded_over.as_deref().or(first).unwrap_or(usual)
    }

    /// Whether the jobs of some kinds are worth more than those of others, on average.
    pub fn has_worth(&self) -> bool {
        self.kinds
            .iter()
            .any(|kind| kind.mean_worth() != self.kinds[0].mean_worth())
    }

    /// What a job of each kind is worth, as a multiple of the mean of all jobs.
    pub fn relative_worth(&self) -> Vec<f64> {
        let mean: f64 = self
            .shares()
            .iter()
            .zip(&self.kinds)
            .map(|(share, kind)| share * kind.mean_worth())
            .sum();
        self.kinds
            .iter()
            .map(|kind| {
                if mean > 0.0 {
                    kind.mean_worth() / mean
                } else {
                    1.0
                }
            })
            .collect()
    }

    /// The share of each kind in the worth of all jobs; its share of all jobs where all are worth
    /// the same.
    pub fn importance(&self) -> Vec<f64> {
        self.shares()
            .into_iter()
            .zip(self.relative_worth())
            .map(|(share, worth)| share * worth)
            .collect()
    }

    /// Whether a node has some of any resource. A node that is drained has none.
    pub fn has_any(&self, container: &Container, node: ContainerId) -> bool {
        (0..self.resources.len()).any(|resource| self.amount(resource, container, node) > 0)
    }

    /// How popular each kind is: its share of all jobs. The shares add up to 1.
    pub fn shares(&self) -> Vec<f64> {
        let mut shares = match &self.source {
            Source::Kinds => self
                .kinds
                .iter()
                .map(|kind| kind.weight * f64::from(kind.replicas))
                .collect(),
            Source::Listed(jobs) | Source::Shuffled(jobs) => {
                let mut counts = vec![0.0; self.kinds.len()];
                for job in jobs {
                    counts[job.kind as usize] += f64::from(self.kinds[job.kind as usize].replicas);
                }
                counts
            }
        };
        // Kinds without a weight come once.
        if shares.iter().all(|share| *share == 0.0) {
            shares = self
                .kinds
                .iter()
                .map(|kind| f64::from(kind.replicas))
                .collect();
        }
        let total: f64 = shares.iter().sum();
        for share in &mut shares {
            *share /= total;
        }
        shares
    }
}
