//! Affinity, anti-affinity and topology spread: filters and scores nodes for a job by where other
//! jobs run.
//!
//! [`Affinities`] has the conditions of all kinds, prepared for one set of nodes: what a condition
//! looks at on each node is a number, its *place* (a topology domain, in Kubernetes). A [`Tally`]
//! says how many jobs each condition of a kind counts in each place. Whoever places jobs keeps it
//! up to date, or counts anew.
//!
//! ```text
//! running jobs ──▶ tally ──▶ view (what each place has, and may have) ──▶ open nodes ──▶ credits ──▶ the best node
//! ```

mod breaches;
mod points;
mod relations;

use std::cmp::Reverse;
use std::sync::Arc;

use rustc_hash::{FxHashMap, FxHashSet};

use super::scorer::Sharing;
use super::{Kind, Offer, Offers, Relation, Rule};
use crate::random::{Purpose, combine, draw};
use crate::{Attributes, AttributesRef, Composition, ContainerId, Credits, Enforce};
use points::Preference;
pub use relations::{NodeClass, Relations};

/// A node, with what is known of its attributes.
#[derive(Clone, Copy, Debug)]
pub struct Peer<'a> {
    /// Its address.
    pub id: ContainerId,
    /// At least those that conditions compare ([`Relations::compared_attributes`]).
    pub attributes: AttributesRef<'a>,
}

/// The place of a node without the attribute.
const NOWHERE: u32 = u32::MAX;

/// For each condition of a kind, how many jobs it counts in each place.
pub type Tally = Vec<FxHashMap<u32, u32>>;

/// The inter-job conditions and the node preferences of all kinds, compiled for one container.
pub struct Affinities {
    kinds: Vec<Vec<Affinity>>,
    /// For each kind, the conditions that count its jobs: the kind that has them, and their
    /// positions there.
    watching: Vec<Vec<(u32, u32)>>,
    /// For each kind, how well each node meets its preferences. Only where credits are points.
    preferences: Vec<Option<Arc<[Preference]>>>,
    has_points: bool,
}

/// Breaks ties between equally good nodes: by these random bits, or else by the lowest index.
#[derive(Clone, Copy, Default, Debug)]
pub struct TieBreak(pub Option<u64>);

impl TieBreak {
    /// By a hash of the seed of a run, a job and the node.
    pub fn of_job(seed: u64, job: u32) -> Self {
        Self(Some(draw(seed, Purpose::Ties, job.into(), 0)))
    }

    /// The same order as one number, of which the least wins.
    pub fn position(self, node: ContainerId) -> u64 {
        let node = u64::from(node.0);
        self.0.map_or(node, |bits| !combine(bits, node))
    }

    /// The node with the greatest rank wins.
    pub fn rank(self, node: ContainerId) -> (u64, Reverse<ContainerId>) {
        (
            self.0.map_or(0, |bits| combine(bits, node.0.into())),
            Reverse(node),
        )
    }
}

/// A condition, prepared.
struct Affinity {
    /// The kinds whose jobs it counts.
    kinds: Vec<u32>,
    sort: Sort,
    enforce: Enforce,
    places: Arc<Places>,
    /// The nodes that count, for `spread`; `None` for all.
    counted: Option<Arc<[bool]>>,
    /// Whether they also count while they are down.
    while_down: bool,
    /// With fewer places than this, the fewest jobs in a place are 0.
    places_min: usize,
    /// Whether nodes without the attribute are passed over by a soft `spread`.
    needs_place: bool,
    /// Whether the job to be placed counts for the next one.
    counts_itself: bool,
    /// The first of the conditions that ask for the same jobs nearby: a job may start as the first
    /// of its group only if none of them counts any.
    alike: usize,
    /// If it is the condition of another kind: the position of the one that counts the jobs of that
    /// kind. It holds only in the places where these run.
    owners: Option<usize>,
}

/// The place of each node, by an attribute or by itself.
struct Places {
    of_nodes: Box<[u32]>,
    /// How many places there are.
    count: usize,
}

/// What the conditions of a kind count now, to look at many nodes.
pub struct View<'a> {
    affinities: &'a [Affinity],
    /// For each condition, how many jobs it counts in each place.
    counts: Vec<Vec<u32>>,
    /// What each condition allows: the most jobs that a place may have before, or the fewest. Soft
    /// conditions charge for the rest.
    gates: Vec<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Sort {
    Near,
    Apart,
    AtMost(u32),
    Spread(u32),
}

impl Sort {
    /// `None` for conditions that hold between tasks of one job.
    fn of(composition: &Composition) -> Option<Self> {
        Some(match composition {
            Composition::Same | Composition::Share(_) => Self::Near,
            Composition::Diff | Composition::Nshare(_) => Self::Apart,
            Composition::AtMost { count, .. } => Self::AtMost(*count),
            Composition::Spread { skew, .. } => Self::Spread(*skew),
            Composition::Together => return None,
        })
    }
}

impl Affinities {
    /// Prepares the conditions. `may_run` says which nodes a kind may run on, however full they
    /// are; `None` for all.
    pub(super) fn new(
        kinds: &[Arc<Kind>],
        rule: &Rule,
        nodes: &[Attributes],
        sharing: &Sharing,
        may_run: impl Fn(usize) -> Option<Arc<[bool]>>,
    ) -> Self {
        let has_points = rule.is_kubernetes();
        let nodes: Vec<Peer> = nodes
            .iter()
            .enumerate()
            .map(|(node, attributes)| Peer {
                id: ContainerId::at(node),
                attributes: attributes.as_ref(),
            })
            .collect();
        let all = Relations::of_all(kinds, rule);
        let mut places = FxHashMap::default();
        let mut watching = vec![Vec::new(); kinds.len()];
        let mut kinds = Vec::with_capacity(all.len());
        for (number, relations) in all.iter().enumerate() {
            kinds.push(Affinity::compile(relations, &nodes, &mut places, || {
                may_run(number)
            }));
            for (position, relation) in relations.list.iter().enumerate() {
                for other in &relation.kinds {
                    watching[*other as usize].push((number as u32, position as u32));
                }
            }
        }
        let preferences = sharing.map(|kind| {
            if has_points && kind.demands.len() == 1 {
                points::preferences(kind, &nodes)
            } else {
                None
            }
        });
        Self {
            kinds,
            watching,
            preferences,
            has_points,
        }
    }

    /// Whether the best node for a kind is simply the one that bids most.
    pub fn is_plain(&self, kind: usize) -> bool {
        self.kinds[kind].is_empty() && self.preferences[kind].is_none()
    }

    /// The kinds whose jobs may become schedulable once a job of this kind has started.
    pub fn watchers(&self, kind: usize) -> impl Iterator<Item = usize> {
        self.watching[kind]
            .iter()
            .map(|(watcher, _)| *watcher as usize)
    }

    /// A tally for each kind, without any job.
    pub fn tallies(&self) -> Vec<Tally> {
        self.kinds
            .iter()
            .map(|kind| vec![FxHashMap::default(); kind.len()])
            .collect()
    }

    /// Counts a job that starts on a node, or no longer one that leaves it, in the tallies of all
    /// kinds.
    pub fn count(&self, tallies: &mut [Tally], kind: usize, node: ContainerId, starts: bool) {
        for (watcher, position) in &self.watching[kind] {
            let watcher = *watcher as usize;
            let position = *position as usize;
            self.kinds[watcher][position].count(&mut tallies[watcher][position], node, starts);
        }
    }

    /// The tally of one kind for jobs of these kinds on these nodes.
    pub fn tally(&self, kind: usize, others: &[(u32, ContainerId)]) -> Tally {
        let count = |affinity: &Affinity| {
            let mut counts = FxHashMap::default();
            for (other, node) in others {
                if affinity.kinds.contains(other) {
                    affinity.count(&mut counts, *node, true);
                }
            }
            counts
        };
        self.kinds[kind].iter().map(count).collect()
    }

    /// How many feasible nodes are scored. In large clusters, the Kubernetes scheduler stops
    /// looking after these (`percentageOfNodesToScore`).
    pub fn max_nodes_to_score(&self, nodes: usize) -> usize {
        if self.has_points {
            points::max_nodes_to_score(nodes)
        } else {
            nodes
        }
    }

    /// The best node for a job of one task, given the bids of nodes that are [open](View::is_open)
    /// to it. `is_there` leaves out nodes that are gone, which count for no `spread`.
    pub fn best(
        &self,
        kind: usize,
        view: &View,
        is_there: impl Fn(ContainerId) -> bool,
        mut open: Vec<(ContainerId, Credits)>,
        ties: TieBreak,
    ) -> Option<ContainerId> {
        self.add_preferences(kind, view, is_there, &mut open);
        let highest = open.iter().map(|(_, credits)| *credits).max()?;
        let best = open.into_iter().filter(|(_, credits)| *credits == highest);
        best.map(|(node, _)| node)
            .max_by_key(|node| ties.rank(*node))
    }

    /// Adds the scores of a job's soft conditions to the bids of feasible nodes. Drops bids that
    /// are then out of range.
    pub fn add_preferences(
        &self,
        kind: usize,
        view: &View,
        is_there: impl Fn(ContainerId) -> bool,
        bids: &mut Vec<(ContainerId, Credits)>,
    ) {
        if self.has_points {
            let points = points::points(view, self.preferences[kind].as_deref(), bids);
            for ((_, credits), points) in bids.iter_mut().zip(points) {
                *credits = Credits::from_micros(points * Credits::ONE.micros());
            }
            return;
        }
        let costs = breaches::Costs::new(view, is_there);
        bids.retain_mut(|(node, credits)| {
            Credits::from_f64(credits.to_f64() - costs.on(*node))
                .map(|sum| *credits = sum)
                .is_some()
        });
    }

    /// What the conditions of a kind allow now.
    pub fn view(
        &self,
        kind: usize,
        tally: &Tally,
        is_there: impl Fn(ContainerId) -> bool,
    ) -> View<'_> {
        let affinities = &self.kinds[kind][..];
        let count = |(affinity, tally): (&Affinity, &FxHashMap<u32, u32>)| {
            let mut counts = vec![0; affinity.places.count];
            for (place, count) in tally {
                counts[*place as usize] = *count;
            }
            counts
        };
        let counts: Vec<Vec<u32>> = affinities.iter().zip(tally).map(count).collect();
        let gate = |(affinity, counts): (&Affinity, &Vec<u32>)| {
            let own = u32::from(affinity.counts_itself);
            match affinity.sort {
                // Points depend on the counts alone.
                _ if affinity.enforce != Enforce::Hard && self.has_points => 0,
                Sort::Apart => 0,
                Sort::AtMost(count) => count.saturating_sub(own),
                Sort::Spread(skew) => affinity.least(counts, &is_there).saturating_add(skew) - own,
                Sort::Near => {
                    let of_like = affinities
                        .iter()
                        .zip(tally)
                        .filter(|(other, _)| other.alike == affinity.alike);
                    let is_first =
                        own > 0 && of_like.into_iter().all(|(_, counts)| counts.is_empty());
                    u32::from(!is_first)
                }
            }
        };
        let gates = affinities.iter().zip(&counts).map(gate).collect();
        View {
            affinities,
            counts,
            gates,
        }
    }
}

impl View<'_> {
    /// Whether a node is feasible: no hard condition excludes it.
    #[inline]
    pub fn is_open(&self, node: ContainerId) -> bool {
        self.closed_by(node).is_none()
    }

    /// The index of the first condition that excludes a node.
    #[inline]
    pub fn closed_by(&self, node: ContainerId) -> Option<usize> {
        (0..self.affinities.len()).find(|position| self.closes(*position, node))
    }

    /// The bids of feasible nodes in a market, each with what soft conditions between jobs count
    /// against it.
    pub fn offers(
        &self,
        is_there: impl Fn(ContainerId) -> bool,
        bids: impl IntoIterator<Item = (ContainerId, Credits)>,
    ) -> Offers {
        let costs = breaches::Costs::new(self, is_there);
        let offer = |(node, bid)| Offer {
            penalty: Credits::rounded(costs.on(node)),
            ..Offer::new(node, bid)
        };
        bids.into_iter().map(offer).collect()
    }

    /// Whether a node would be feasible if only the job's affinities were met.
    pub fn lacks_only_neighbours(&self, node: ContainerId) -> bool {
        let mut all = self.affinities.iter().enumerate();
        all.all(|(position, affinity)| affinity.sort == Sort::Near || !self.closes(position, node))
    }

    #[inline]
    fn closes(&self, position: usize, node: ContainerId) -> bool {
        self.affinities[position].enforce == Enforce::Hard && self.is_breached(position, node)
    }

    /// Whether the job would not meet a condition on a node.
    #[inline]
    fn is_breached(&self, position: usize, node: ContainerId) -> bool {
        let affinity = &self.affinities[position];
        let gate = self.gates[position];
        let is_nowhere = || affinity.places.of(node) == NOWHERE;
        match affinity.sort {
            Sort::Near => is_nowhere() || self.count(position, node) < gate,
            Sort::Spread(_) => is_nowhere() || self.count(position, node) > gate,
            Sort::Apart | Sort::AtMost(_) => self.count(position, node) > gate,
        }
    }

    /// How many jobs a condition counts in the place of a node.
    fn count(&self, position: usize, node: ContainerId) -> u32 {
        let place = self.affinities[position].places.of(node);
        self.counts[position]
            .get(place as usize)
            .copied()
            .unwrap_or(0)
    }
}

/// Whether a `spread` that lists its nodes or values counts a node; `None` if it lists none.
fn is_listed(spread: &Composition, node: Peer) -> Option<bool> {
    let Composition::Spread { values, among, .. } = spread else {
        return None;
    };
    if !among.nodes.is_empty() {
        return Some(among.nodes.binary_search(&node.id).is_ok());
    }
    let value = spread
        .attribute()
        .and_then(|name| node.attributes.get(name));
    (!values.is_empty()).then(|| value.is_some_and(|value| values.contains(value)))
}

impl Affinity {
    /// Prepares the conditions of a kind for these nodes. `places` caches those of each attribute.
    /// `may_run` says which of the nodes the kind may run on; `None` for all.
    fn compile<'r>(
        relations: &'r Relations,
        nodes: &[Peer],
        places: &mut FxHashMap<Option<&'r str>, Arc<Places>>,
        may_run: impl Fn() -> Option<Arc<[bool]>>,
    ) -> Vec<Self> {
        let mut compiled: Vec<Self> = Vec::new();
        for Relation {
            kinds,
            composition,
            enforce,
        } in &relations.list
        {
            let sort = Sort::of(composition).expect("it is a condition between jobs");
            let attribute = composition.attribute();
            let places = places
                .entry(attribute)
                .or_insert_with(|| Places::new(nodes, attribute).into());
            let asks_nearby = |sort: Sort, enforce: Enforce| {
                sort == Sort::Near && enforce == Enforce::Hard && !kinds.is_empty()
            };
            let alike = compiled.iter().position(|other| {
                asks_nearby(sort, *enforce)
                    && asks_nearby(other.sort, other.enforce)
                    && other.kinds == *kinds
            });
            let mut affinity = Self {
                kinds: kinds.clone(),
                sort,
                enforce: *enforce,
                places: Arc::clone(places),
                counted: None,
                while_down: false,
                places_min: 0,
                needs_place: true,
                counts_itself: kinds.contains(&relations.kind_id),
                alike: alike.unwrap_or(compiled.len()),
                owners: relations.owners.get(&compiled.len()).copied(),
            };
            if let Composition::Spread { values, among, .. } = composition {
                let listed = nodes.iter().map(|node| is_listed(composition, *node));
                affinity.counted = listed.collect::<Option<_>>().or_else(&may_run);
                affinity.places_min = among.count.max(values.len());
                affinity.while_down = among.while_down;
                affinity.needs_place = !among.anywhere;
            }
            compiled.push(affinity);
        }
        compiled
    }

    fn count(&self, counts: &mut FxHashMap<u32, u32>, node: ContainerId, starts: bool) {
        let place = self.places.of(node);
        if place == NOWHERE
            || self
                .counted
                .as_ref()
                .is_some_and(|counted| !counted[node.index()])
        {
            return;
        }
        let count = counts.entry(place).or_insert(0);
        *count = if starts { *count + 1 } else { *count - 1 };
        if *count == 0 {
            counts.remove(&place);
        }
    }

    /// The place of each node that counts for a `spread`. Places repeat.
    fn counted_places(
        &self,
        is_there: &impl Fn(ContainerId) -> bool,
    ) -> impl Iterator<Item = u32> + Clone {
        let nodes = self.places.of_nodes.iter().enumerate();
        let counted = nodes.filter(move |(node, place)| {
            **place != NOWHERE
                && self.counted.as_ref().is_none_or(|counted| counted[*node])
                && (self.while_down || is_there(ContainerId::at(*node)))
        });
        counted.map(|(_, place)| *place)
    }

    /// The smallest number of jobs in any place that counts.
    fn least(&self, counts: &[u32], is_there: impl Fn(ContainerId) -> bool) -> u32 {
        let places = self.counted_places(&is_there);
        if self.places_min > 1 {
            let places: FxHashSet<u32> = places.clone().collect();
            if places.len() < self.places_min {
                return 0;
            }
        }
        let mut least = u32::MAX;
        for place in places {
            least = least.min(counts[place as usize]);
            if least == 0 {
                break;
            }
        }
        if least == u32::MAX { 0 } else { least }
    }
}

impl Places {
    fn new(nodes: &[Peer], attribute: Option<&str>) -> Self {
        let Some(attribute) = attribute else {
            return Self {
                of_nodes: (0..nodes.len() as u32).collect(),
                count: nodes.len(),
            };
        };
        let mut numbers = FxHashMap::default();
        let place = |node: &Peer| match node.attributes.get(attribute).cloned() {
            Some(value) => {
                let next = numbers.len() as u32;
                *numbers.entry(value).or_insert(next)
            }
            None => NOWHERE,
        };
        Self {
            of_nodes: nodes.iter().map(place).collect(),
            count: numbers.len(),
        }
    }

    fn of(&self, node: ContainerId) -> u32 {
        self.of_nodes[node.index()]
    }
}
