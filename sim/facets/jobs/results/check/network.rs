//! What failed when in a run of jobs, and when the cluster had settled again.

use std::collections::{BTreeSet, VecDeque};

use fixedbitset::FixedBitSet;
use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::{Container, ContainerId, LinkId};
use huddle_problem::plan::{Nanos, Transport};
use huddle_problem::run::Run;
use huddle_runtime::timing::{lease, long_round_trip};
use itertools::Itertools;

use super::PATIENCE;

/// What failed when, and which nodes could reach each other.
pub(super) struct Network<'a> {
    pub container: &'a Container,
    pub schedule: Option<&'a FaultTimeline>,
    /// How many hops from its entry a job is announced, if not everywhere.
    pub reach: Option<usize>,
    /// An upper bound on the time to detect a failure.
    pub patience: Nanos,
    /// Within this time neighbours hear of a new job: a few round trips.
    pub moment: Nanos,
    /// Times in which nothing failed for long, and all nodes that were up could reach each other.
    /// By then every job has settled.
    pub settled: Vec<(Nanos, Nanos)>,
}

/// So many leases after a fault every job runs once, or waits.
const LEASES_TO_SETTLE: u64 = 6;

/// It takes longer if the holder of a job never returns, nor any of its neighbours.
const LEASES_WITHOUT_NEIGHBOURS: u64 = 36;

/// The neighbours that replicate a job. It may be lost if so many fail together with its holder.
const GUARDS: usize = 2;

impl<'a> Network<'a> {
    pub fn new(run: &'a Run) -> Self {
        let plan = &run.plan;
        let schedule = run.faults();
        let is_reliable = plan.transport() == Transport::Reliable;
        let times = is_reliable.then(|| (lease(run), long_round_trip(plan)));
        let (lease, round_trip) = times.unwrap_or_default();
        let moment = PATIENCE.max(4 * round_trip);
        let container = &plan.instance.container;
        let patience = 2 * lease;
        let reach = run
            .protocol
            .reach
            .map(|reach| usize::from(reach.hops))
            .filter(|hops| *hops < container.len() || container.components().len() > 1);
        let mut network = Self {
            container,
            schedule,
            reach,
            patience,
            moment,
            settled: Vec::new(),
        };
        network.settled = network.find_settled(lease);
        network
    }

    fn find_settled(&self, lease: Nanos) -> Vec<(Nanos, Nanos)> {
        let Some(schedule) = &self.schedule else {
            return vec![(0, Nanos::MAX)];
        };
        let steps = schedule.steps().iter().map(|step| step.at);
        let changes: BTreeSet<Nanos> = steps
            .chain(schedule.link_changes().into_keys())
            .chain([0])
            .collect();
        let mut settled = Vec::new();
        for (from, to) in changes.into_iter().chain([Nanos::MAX]).tuple_windows() {
            let settles = |leases: u64| from.saturating_add(lease.saturating_mul(leases));
            if settles(LEASES_TO_SETTLE) >= to {
                continue;
            }
            let up = self
                .container
                .nodes()
                .filter(|node| !schedule.is_down(*node, from))
                .collect_vec();
            let are_all_up = up.len() == self.container.len();
            let leases = if are_all_up {
                LEASES_TO_SETTLE
            } else {
                LEASES_WITHOUT_NEIGHBOURS
            };
            if up
                .first()
                .is_some_and(|first| self.side_at(*first, from).count_ones(..) == up.len())
            {
                settled.push((
                    if from == 0 && are_all_up {
                        0
                    } else {
                        settles(leases)
                    },
                    to,
                ));
            }
        }
        settled.retain(|(from, to)| from < to);
        settled
    }

    /// The nodes that a node can reach at a moment.
    pub fn side_at(&self, node: ContainerId, at: Nanos) -> FixedBitSet {
        let is_cut = |link| {
            self.schedule
                .is_some_and(|it| it.is_cut(self.container, link, at, at))
        };
        self.reached(node, usize::MAX, |link| {
            !self.is_down(self.container.target(link), at) && !is_cut(link)
        })
    }

    /// The first moment of a time at which every job must have settled.
    pub fn settled_between(&self, (from, to): (Nanos, Nanos)) -> Option<Nanos> {
        let mut moments = self
            .settled
            .iter()
            .map(|(begins, ends)| (from.max(*begins), to.min(*ends)));
        // A release may be in flight for a while.
        moments
            .find(|(from, to)| from.saturating_add(self.patience) < *to)
            .map(|(from, _)| from)
    }

    /// The nodes as events had left them at a moment.
    pub fn container_at(&self, at: Nanos) -> &Container {
        self.schedule
            .map_or(self.container, |schedule| &schedule.problem(at).container)
    }

    /// Whether jobs are not announced everywhere, and other nodes than their entries may have
    /// placed them.
    pub fn is_narrow_and_fails(&self) -> bool {
        self.schedule.is_some() && self.reach.is_some()
    }

    /// The nodes that an entry asks; `None` for all.
    pub fn in_reach(&self, entry: ContainerId) -> Option<FixedBitSet> {
        self.reach.map(|hops| self.reached(entry, hops, |_| true))
    }

    pub fn is_settled(&self, at: Nanos) -> bool {
        self.settled
            .iter()
            .any(|(from, to)| (*from..*to).contains(&at))
    }

    pub fn is_down(&self, node: ContainerId, at: Nanos) -> bool {
        self.schedule
            .is_some_and(|schedule| schedule.is_down(node, at))
    }

    /// Whether a node was down shortly before `at`.
    pub fn was_down(&self, node: ContainerId, at: Nanos) -> bool {
        let from = at.saturating_sub(self.patience);
        self.schedule
            .is_some_and(|schedule| schedule.is_down_during(node, from, at))
    }

    /// Whether a node is down until a moment, or so soon after it that its neighbours may not have
    /// heard from it.
    pub fn fails_soon(&self, node: ContainerId, at: Nanos) -> bool {
        let mut outages = self
            .schedule
            .iter()
            .flat_map(|schedule| schedule.outages(node));
        outages.any(|(from, to)| at <= to && from <= at.saturating_add(self.patience))
    }

    /// The moments at which a node stops.
    pub fn stops(&self, node: ContainerId) -> impl Iterator<Item = Nanos> {
        let steps = self
            .schedule
            .iter()
            .flat_map(|schedule| schedule.steps())
            .filter(move |step| step.node == node);
        steps
            .filter(move |it| matches!(it.step, Step::Down { .. }) || self.is_down(node, it.at))
            .map(|it| it.at)
    }

    /// Whether the jobs of a node may be lost with it: too many of those that knew them failed at
    /// about the same time, or none could hear of them.
    pub fn may_forget(&self, node: ContainerId, at: Nanos) -> bool {
        let Some(schedule) = &self.schedule else {
            return false;
        };
        let from = at.saturating_sub(self.patience);
        let to = at.saturating_add(self.patience);
        let failed = |link: &LinkId| {
            let other = self.container.target(*link);
            schedule.is_down_during(other, from, to)
                || schedule.is_cut(self.container, *link, from, to)
        };
        let links = self.container.links(node);
        let count = links.clone().filter(failed).count();
        count >= GUARDS || count == links.count()
    }

    /// The nodes that are at most so many hops away, over links that work.
    fn reached(
        &self,
        from: ContainerId,
        hops: usize,
        works: impl Fn(LinkId) -> bool,
    ) -> FixedBitSet {
        let mut reached = FixedBitSet::with_capacity(self.container.len());
        reached.insert(from.index());
        let mut open = VecDeque::from([(from, 0)]);
        while let Some((node, distance)) = open.pop_front().filter(|(_, distance)| *distance < hops)
        {
            for link in self.container.links(node) {
                let next = self.container.target(link);
                if !reached[next.index()] && works(link) {
                    reached.insert(next.index());
                    open.push_back((next, distance + 1));
                }
            }
        }
        reached
    }
}
