//! What the neighbours of a robot lack, and when it must speak.
//!
//! For each neighbour, an item goes through these states:
//!
//! ```text
//!           any bulletin carries it there           its summary has it
//!  lacking ──────────────────────────────▶ on its way ────────────────▶ confirmed
//!          ◀──────────────────────────────
//!       a later summary lacks it, or none comes
//! ```
//!
//! Bulletins of other robots count too, so that only the first of several robots passes an item
//! on (suppression). Nothing here depends on how much the radio loses: a robot repeats itself
//! because a neighbour has not confirmed.

use std::collections::BTreeMap;
use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::ContainerId;
use huddle_model::time::Nanos;

use super::Relays;
use super::bulletin::{Bulletin, Item, Summary};

/// The pause between two requests for a summary doubles after this many (back-off). From then on, a
/// request repeats no items: a neighbour that answers will say which it lacks.
const REQUESTS_PER_DOUBLING: u32 = 10;

/// After this many, a robot asks a silent neighbour only once for each piece of news.
const MAX_REQUESTS: u32 = 80;

/// All these requests take at most so many beacons, and as many round trips.
pub const BACK_OFF_BEACONS: u32 = REQUESTS_PER_DOUBLING << (MAX_REQUESTS / REQUESTS_PER_DOUBLING);

/// The present moment, and the durations that a robot reckons with.
#[derive(Clone, Copy)]
pub struct Clock {
    pub now: Nanos,
    pub beacon: Nanos,
    pub round_trip: Nanos,
    /// How long a bulletin that is due may wait for a shared channel.
    pub queueing: Nanos,
    /// A random number from 0 to 1. It lets one of several robots speak first.
    pub jitter: f64,
}

impl Clock {
    /// A random moment in the second half of this many beacons.
    fn within(self, beacons: usize) -> Nanos {
        let longest = self.beacon.saturating_mul(beacons as u64) as f64;
        let delay = longest * (1.0 + self.jitter) / 2.0;
        self.now.saturating_add(delay as Nanos)
    }

    /// The longest pause before an answer that this many robots could give.
    fn pause(self, robots: usize) -> Nanos {
        let longest = self.round_trip.saturating_mul(2 * robots as u64);
        longest.min(self.beacon / 2)
    }

    /// A random moment for such an answer.
    fn soon(self, robots: usize) -> Nanos {
        let delay = self.pause(robots) as f64 * self.jitter;
        self.now.saturating_add(delay as Nanos)
    }

    /// When an answer is overdue that may take this many beacons.
    fn overdue(self, beacons: usize) -> Nanos {
        let wait = self.beacon.saturating_mul(beacons as u64);
        self.now
            .saturating_add(wait)
            .saturating_add(self.round_trip)
            .saturating_add(self.queueing)
    }
}

#[derive(Clone)]
struct Neighbour {
    node: ContainerId,
    /// Its latest summary; an empty one until it has been heard.
    summary: Arc<Summary>,
    /// For how many beacons it may put off its next summary: one for each neighbour that it has.
    patience: usize,
    /// When that is overdue, if it has something to confirm.
    overdue_at: Option<Nanos>,
    /// How often it has been asked in vain.
    requests: u32,
}

/// When an item was last on the air, and how often it has been.
#[derive(Clone, Copy, Default)]
struct Airing {
    at: Nanos,
    count: u32,
}

impl Airing {
    /// Whether a summary that has taken so long to receive may have crossed the item. The allowance
    /// grows with each repetition: robots whose queues are full would otherwise answer each other's
    /// old summaries, and fill the queues further.
    fn may_have_crossed(&self, took: Nanos, clock: Clock) -> bool {
        let allowance = clock.round_trip.saturating_mul(self.count.into());
        clock.now <= self.at.saturating_add(allowance).saturating_add(took)
    }
}

#[derive(Clone)]
pub struct Neighbourhood {
    id: ContainerId,
    relays: Relays,
    own: Arc<Summary>,
    /// The number of all nodes, which is the size of each set of them.
    nodes: usize,
    neighbours: Vec<Neighbour>,
    /// The items to send, each with the neighbours that lack it.
    lacking: BTreeMap<Item, FixedBitSet>,
    airings: BTreeMap<Item, Airing>,
    /// When the lacking items must go out, and when the robot's own summary must.
    items_at: Option<Nanos>,
    summary_at: Option<Nanos>,
    /// A neighbour that it must greet alone, and when that came.
    newcomer: Option<(ContainerId, Nanos)>,
}

/// Brings a deadline forward.
fn hasten(deadline: &mut Option<Nanos>, at: Nanos) {
    *deadline = Some(deadline.map_or(at, |old| old.min(at)));
}

impl Neighbourhood {
    pub fn new(id: ContainerId, nodes: usize, relays: Relays) -> Self {
        Self {
            id,
            nodes,
            relays,
            own: Arc::default(),
            neighbours: Vec::new(),
            lacking: BTreeMap::new(),
            airings: BTreeMap::new(),
            items_at: None,
            summary_at: None,
            newcomer: None,
        }
    }

    /// When the next bulletin is due, if any is.
    pub fn speaks_at(&self) -> Option<Nanos> {
        let greets_at = self.newcomer.map(|(_, at)| at);
        self.broadcasts_at().into_iter().chain(greets_at).min()
    }

    /// The neighbour to greet alone, unless a broadcast is due anyway.
    pub fn take_newcomer(&mut self, now: Nanos) -> Option<ContainerId> {
        let (node, _) = self.newcomer.take()?;
        let is_alone = self.broadcasts_at().is_none_or(|at| at > now);
        is_alone.then_some(node)
    }

    fn broadcasts_at(&self) -> Option<Nanos> {
        let overdue = self.neighbours.iter().filter_map(|it| it.overdue_at);
        let at = overdue.chain(self.items_at).chain(self.summary_at).min();
        at.filter(|_| !self.neighbours.is_empty())
    }

    /// A neighbour has come. The two exchange their summaries, and then what each of them lacks.
    pub fn meet(&mut self, node: ContainerId, clock: Clock) {
        self.neighbours.push(Neighbour {
            node,
            summary: Arc::default(),
            patience: 1,
            overdue_at: Some(clock.overdue(1)),
            requests: 0,
        });
        if self.relays != Relays::All && self.newcomer.is_none() {
            // Only this robot can give it its plan, and the others need not know who has which plans.
            self.note_lack(Item::Plan(self.id), node);
            self.newcomer = Some((node, clock.now));
        } else {
            hasten(&mut self.summary_at, clock.now);
        }
    }

    pub fn part(&mut self, node: ContainerId) {
        self.newcomer.take_if(|(newcomer, _)| *newcomer == node);
        self.neighbours.retain(|it| it.node != node);
        self.strike(|_, lacking| lacking.remove(node.index()));
    }

    /// Takes the robot's present summary. Its own plan goes out at once, and other news within a
    /// beacon.
    pub fn update(&mut self, own: Summary, clock: Clock) {
        let before = std::mem::replace(&mut self.own, Arc::new(own));
        for item in self.own.beyond(&before) {
            // The more robots confirm, the longer each waits, so that the radio carries about one
            // summary in a beacon.
            hasten(&mut self.summary_at, clock.within(self.neighbours.len()));
            if !self.passes_on(self.id, item) {
                continue;
            }
            self.airings.remove(&item);
            let version = self.own.version(item);
            let mut lacking = FixedBitSet::with_capacity(self.nodes);
            for neighbour in &self.neighbours {
                if neighbour.summary.version(item) < version {
                    lacking.insert(neighbour.node.index());
                }
            }
            if !lacking.is_clear() {
                self.lacking.insert(item, lacking);
                let is_urgent = item == Item::Plan(self.id);
                hasten(&mut self.items_at, clock.within((!is_urgent).into()));
            }
        }
    }

    /// Takes note of a bulletin that the robot has entered. Receiving it took so long.
    pub fn hear<U>(
        &mut self,
        from: ContainerId,
        bulletin: &Bulletin<U>,
        took: Nanos,
        clock: Clock,
    ) {
        let theirs = &bulletin.summary;
        if bulletin.is_for_all {
            self.air(bulletin, &theirs.neighbours, clock);
        }
        let own = Arc::clone(&self.own);
        self.strike(|item, lacking| {
            if theirs.version(item) >= own.version(item) {
                lacking.remove(from.index());
            }
        });
        let Some(position) = self.neighbours.iter().position(|it| it.node == from) else {
            // It has left since it sent this.
            return;
        };

        let crowd = self.neighbours.len();
        let mut is_anything_on_its_way = false;
        for item in own.beyond(theirs) {
            let airing = self.airings.get(&item);
            if airing.is_some_and(|it| it.may_have_crossed(took, clock)) {
                is_anything_on_its_way = true;
            } else if self.note_lack(item, from) {
                // The earliest of many random moments would be at once.
                let latest = clock.now.saturating_add(clock.pause(crowd));
                if self.items_at.is_none_or(|at| at > latest) {
                    self.items_at = Some(clock.soon(crowd));
                }
            }
        }
        let patience = theirs.neighbours.count_ones(..);
        self.neighbours[position] = Neighbour {
            node: from,
            summary: Arc::clone(theirs),
            patience,
            overdue_at: is_anything_on_its_way.then(|| clock.overdue(patience)),
            requests: 0,
        };

        if bulletin.awaited.contains(self.id.index()) {
            hasten(&mut self.summary_at, clock.soon(crowd));
        } else if theirs.beyond(&own).any(|item| self.passes_on(from, item)) {
            // This robot has missed something. Its summary asks for that.
            hasten(&mut self.summary_at, clock.within(1));
        }
    }

    /// Counts what has not been confirmed in time as lacking. Returns the neighbours that are overdue.
    ///
    /// On a slow shared channel, a silent neighbour has most likely heard all, and waits for its turn.
    /// If each robot repeated all plans for it, that turn would never come. So each repeats its own.
    pub fn take_overdue(&mut self, now: Nanos, is_channel_slow: bool) -> FixedBitSet {
        let is_overdue = |it: &Neighbour| it.overdue_at.is_some_and(|at| at <= now);
        let overdue = self.neighbours.iter().filter(|it| is_overdue(it));
        let overdue = Vec::from_iter(overdue.cloned());
        let own = Arc::clone(&self.own);
        for neighbour in &overdue {
            if neighbour.requests < REQUESTS_PER_DOUBLING {
                for item in own.beyond(&neighbour.summary) {
                    if !is_channel_slow || item == Item::Plan(self.id) {
                        self.note_lack(item, neighbour.node);
                    }
                }
            }
        }
        overdue.iter().map(|it| it.node.index()).collect()
    }

    pub fn has_unsent_plan(&self) -> bool {
        self.lacking.contains_key(&Item::Plan(self.id))
    }

    pub fn summary(&self) -> Arc<Summary> {
        Arc::clone(&self.own)
    }

    /// The items that any of some neighbours lacks, in ascending order.
    pub fn items_for(&self, receivers: &FixedBitSet) -> impl Iterator<Item = Item> {
        let lacking = self.lacking.iter();
        lacking.filter_map(|(item, lacking)| (!lacking.is_disjoint(receivers)).then_some(*item))
    }

    /// Takes note of a bulletin of this robot. The clock shows when it will have left.
    pub fn sent<U>(&mut self, bulletin: &Bulletin<U>, receivers: &FixedBitSet, clock: Clock) {
        self.air(bulletin, receivers, clock);
        if self.own.neighbours.is_subset(receivers) {
            self.summary_at = None;
        }
        for neighbour in &mut self.neighbours {
            if bulletin.awaited.contains(neighbour.node.index()) {
                neighbour.requests = MAX_REQUESTS.min(neighbour.requests + 1);
                let beacons = 1 << (neighbour.requests / REQUESTS_PER_DOUBLING);
                neighbour.overdue_at =
                    (neighbour.requests < MAX_REQUESTS).then(|| clock.overdue(beacons));
            }
        }
    }

    /// What a bulletin carries is on its way to its receivers, which must then confirm it.
    fn air<U>(&mut self, bulletin: &Bulletin<U>, receivers: &FixedBitSet, clock: Clock) {
        let own = Arc::clone(&self.own);
        let mut told = FixedBitSet::new();
        let mut aired = Vec::new();
        self.strike(|item, lacking| {
            if bulletin.carries(item) && bulletin.summary.version(item) >= own.version(item) {
                told.union_with(lacking);
                lacking.difference_with(receivers);
                aired.push(item);
            }
        });
        for item in aired {
            let airing = self.airings.entry(item).or_default();
            airing.at = clock.now;
            airing.count = airing.count.saturating_add(1);
        }
        told.intersect_with(receivers);
        for neighbour in &mut self.neighbours {
            if told.contains(neighbour.node.index()) {
                hasten(&mut neighbour.overdue_at, clock.overdue(neighbour.patience));
            }
        }
    }

    /// Returns whether the item must be sent to the neighbour, and that is new.
    fn note_lack(&mut self, item: Item, node: ContainerId) -> bool {
        if !self.passes_on(self.id, item) {
            return false;
        }
        let nobody = || FixedBitSet::with_capacity(self.nodes);
        let lacking = self.lacking.entry(item).or_insert_with(nobody);
        !lacking.put(node.index())
    }

    /// Takes neighbours off the lacking items, and forgets those that nobody lacks any more.
    fn strike(&mut self, mut strike: impl FnMut(Item, &mut FixedBitSet)) {
        self.lacking.retain(|item, lacking| {
            strike(*item, lacking);
            !lacking.is_clear()
        });
        if self.lacking.is_empty() {
            self.items_at = None;
        }
    }

    /// Whether a robot that has an item sends it to others.
    fn passes_on(&self, holder: ContainerId, item: Item) -> bool {
        match item {
            Item::Plan(owner) => owner == holder || self.relays == Relays::All,
            Item::Task(_) => self.relays != Relays::Nothing,
        }
    }
}
