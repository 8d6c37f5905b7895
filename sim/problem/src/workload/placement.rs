//! Finds the best nodes for a job of several tasks.
//!
//! Tasks that must run on one node (`same`) are one *item*. The credit of an item on a node is that of taking it alone; the best placement
//! has the largest sum of credits, meets all conditions, and has room for every task.

use serde::{Deserialize, Serialize};

use super::{Held, Kind, Room, Scorer};
use crate::model::{Composition, CompositionCondition, Condition, Container, ContainerId, Credits, Enforce};
use crate::order::Order;

/// How many nodes a search tries. A longer search keeps the best placement found so far.
const MOST_TRIES: u32 = 50_000;

/// Tasks that must run on one node.
pub type Item = Vec<u16>;

/// How the tasks of a kind belong together.
#[derive(Clone, Debug)]
pub struct Shape {
    /// The tasks in groups that must run on one node, by first task.
    pub items: Vec<Item>,
    /// For each item, the first one that needs the same and is bound by the same conditions.
    pub alike: Vec<usize>,
    /// Whether all items are alike, and no condition relates them.
    is_plain: bool,
}

/// A node that can take an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Candidate {
    /// The node.
    pub node: ContainerId,
    /// Its bid.
    pub credits: Credits,
}

/// Where a task runs, and the units that it holds there.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Place {
    /// The node.
    pub node: ContainerId,
    /// Its units.
    pub held: Held,
}

/// The best placement of a job.
#[derive(Clone, Debug, Default)]
pub struct Best {
    /// The place of every task; `None` if there is no room.
    pub places: Option<Vec<Place>>,
    /// Whether the search ended early.
    pub is_cut_short: bool,
}

impl Shape {
    /// The shape of a kind.
    pub fn of(kind: &Kind) -> Self {
        let count = kind.demands.len();
        let mut item_of: Vec<usize> = (0..count).collect();
        let compositions = || {
            kind.conditions.iter().filter_map(|condition| match condition {
                Condition::Composition(condition) => Some(condition),
                Condition::Attribute(_) => None,
            })
        };
        let is_same = |condition: &&CompositionCondition| {
            condition.composition == Composition::Same && condition.enforce == Enforce::Hard
        };
        for condition in compositions().filter(is_same) {
            let joined: Vec<usize> = condition.nodes.iter().map(|task| item_of[task.index()]).collect();
            let first = joined.iter().copied().min().unwrap_or(0);
            item_of.iter_mut().filter(|item| joined.contains(item)).for_each(|item| *item = first);
        }
        let mut items = vec![Item::new(); count];
        item_of.iter().zip(0..count as u16).for_each(|(item, task)| items[*item].push(task));
        items.retain(|item| !item.is_empty());
        let relates = |condition: &CompositionCondition, task: u16| {
            condition.nodes.iter().any(|node| node.0 == u32::from(task))
        };
        let is_restricted = |task: u16| {
            let on_it = |condition: &Condition| matches!(condition, Condition::Attribute(condition) if condition.node.0 == u32::from(task));
            kind.conditions.iter().any(on_it)
        };
        let alike = |item: &Item, other: &Item| {
            let [one, another] = [item, other].map(|item| item.as_slice());
            let ([one], [another]) = (one, another) else { return false };
            let fits = |task: u16| &kind.request.nodes[usize::from(task)].fits;
            kind.demands[usize::from(*one)] == kind.demands[usize::from(*another)]
                && fits(*one) == fits(*another)
                && compositions().all(|condition| relates(condition, *one) == relates(condition, *another))
                && ![*one, *another].into_iter().any(is_restricted)
        };
        let first_alike = |(position, item): (usize, &Item)| {
            items[..position].iter().position(|other| alike(item, other)).unwrap_or(position)
        };
        let alike: Vec<usize> = items.iter().enumerate().map(first_alike).collect();
        let is_plain = alike.iter().all(|first| *first == 0) && compositions().next().is_none();
        Self { items, alike, is_plain }
    }
}

/// Finds the best placement of a job of a kind. `candidates` has the nodes that can take each item, best first. `room` says what a node has
/// free.
pub fn best<'r>(
    (kind_number, kind, shape): (usize, &Kind, &Shape),
    scorer: &Scorer,
    container: &Container,
    candidates: &[&[Candidate]],
    room: impl Fn(ContainerId) -> &'r Room,
) -> Best {
    if candidates.iter().any(|candidates| candidates.is_empty()) {
        return Best::default();
    }
    // The most credits that items from each position on can have.
    let mut most = vec![Credits::ZERO; shape.items.len() + 1];
    for item in (0..shape.items.len()).rev() {
        most[item] = most[item + 1] + candidates[item][0].credits;
    }
    let mut search = PlacementSearch {
        kind_number,
        kind,
        shape,
        scorer,
        container,
        candidates,
        room,
        most,
        chosen: Vec::new(),
        rooms: Vec::new(),
        found: None,
        tries: 0,
    };
    search.place(Credits::ZERO);
    let is_cut_short = search.tries > MOST_TRIES;
    let places = search.found.map(|(_, places)| places);
    Best { places, is_cut_short }
}

struct PlacementSearch<'a, F> {
    kind_number: usize,
    kind: &'a Kind,
    shape: &'a Shape,
    scorer: &'a Scorer,
    container: &'a Container,
    candidates: &'a [&'a [Candidate]],
    room: F,
    most: Vec<Credits>,
    /// For each item placed so far, the position of its candidate and what its tasks hold.
    chosen: Vec<(usize, Vec<Held>)>,
    /// What is left on the nodes in use.
    rooms: Vec<(ContainerId, Room)>,
    found: Option<(Credits, Vec<Place>)>,
    tries: u32,
}

impl<'r, F: Fn(ContainerId) -> &'r Room> PlacementSearch<'_, F> {
    /// Places all further items. Returns whether the search is over.
    fn place(&mut self, sum: Credits) -> bool {
        let item = self.chosen.len();
        if item == self.shape.items.len() {
            let worth = sum - self.costs();
            if self.found.as_ref().is_none_or(|(best, _)| worth > *best) {
                self.found = Some((worth, self.places()));
            }
            return self.shape.is_plain;
        }
        // Of two items that are alike, the later one takes no better candidate: the other order was tried.
        let first = self.shape.alike[item];
        let earlier = (first..item).rev().find(|other| self.shape.alike[*other] == first);
        let start = earlier.map_or(0, |other| self.chosen[other].0);
        for (position, candidate) in self.candidates[item].iter().enumerate().skip(start) {
            let could_be = sum + candidate.credits + self.most[item + 1];
            if self.found.as_ref().is_some_and(|(best, _)| could_be <= *best) {
                break;
            }
            self.tries += 1;
            if self.tries > MOST_TRIES {
                return true;
            }
            let Some(held) = self.take(item, candidate.node) else { continue };
            self.chosen.push((position, held));
            let is_over = self.keeps_conditions() && self.place(sum + candidate.credits);
            let (_, held) = self.chosen.pop().expect("it was chosen above");
            self.give_back(item, candidate.node, &held);
            if is_over {
                return true;
            }
        }
        // What did not fit in this order fits in no other.
        self.shape.is_plain
    }

    fn take(&mut self, item: usize, node: ContainerId) -> Option<Vec<Held>> {
        let position = self.rooms.iter().position(|(used, _)| *used == node).unwrap_or_else(|| {
            self.rooms.push((node, (self.room)(node).clone()));
            self.rooms.len() - 1
        });
        let tasks = &self.shape.items[item];
        let room = &mut self.rooms[position].1;
        if let Some(held) = self.scorer.take_all(self.kind_number, tasks, node, room) {
            return Some(held);
        }
        // Those that came before may share units in another way.
        let is_here = |(earlier, (position, _)): &(usize, &(usize, _))| {
            self.candidates[*earlier][*position].node == node
        };
        let here: Vec<usize> = self.chosen.iter().enumerate().filter(is_here).map(|(one, _)| one).collect();
        if here.is_empty() {
            return None;
        }
        let all: Vec<u16> =
            here.iter().chain([&item]).flat_map(|one| &self.shape.items[*one]).copied().collect();
        let mut whole = (self.room)(node).clone();
        let mut held = self.scorer.take_all(self.kind_number, &all, node, &mut whole)?.into_iter();
        for earlier in here {
            let count = self.shape.items[earlier].len();
            self.chosen[earlier].1 = held.by_ref().take(count).collect();
        }
        self.rooms[position].1 = whole;
        Some(held.collect())
    }

    fn give_back(&mut self, item: usize, node: ContainerId, held: &[Held]) {
        let (_, room) =
            self.rooms.iter_mut().find(|(used, _)| *used == node).expect("it was taken from there");
        for (task, held) in self.shape.items[item].iter().zip(held) {
            room.give_back(&self.kind.demands[usize::from(*task)], held);
        }
    }

    /// Whether the items placed so far meet the conditions that relate them, as far as further items cannot mend that.
    fn keeps_conditions(&self) -> bool {
        let is_complete = self.chosen.len() == self.shape.items.len();
        self.compositions().all(|(condition, held)| {
            condition.enforce != Enforce::Hard
                || !(is_complete || condition.composition.stays_broken())
                || condition.composition.breaches(&held, self.container) == 0
        })
    }

    /// What the placement loses by soft conditions.
    fn costs(&self) -> Credits {
        self.compositions().map(|(condition, held)| condition.cost_of(&held, self.container)).sum()
    }

    /// The conditions that relate tasks, each with the nodes of those placed so far.
    fn compositions(&self) -> impl Iterator<Item = (&CompositionCondition, Vec<ContainerId>)> {
        let node = |task: u32| {
            let holds = |item: &Item| item.iter().any(|member| u32::from(*member) == task);
            let item = self.shape.items.iter().position(holds)?;
            let (position, _) = self.chosen.get(item)?;
            Some(self.candidates[item][*position].node)
        };
        self.kind.conditions.iter().filter_map(move |condition| match condition {
            Condition::Composition(condition) => {
                Some((condition, condition.nodes.iter().filter_map(|task| node(task.0)).collect()))
            }
            Condition::Attribute(_) => None,
        })
    }

    fn places(&self) -> Vec<Place> {
        let mut places: Vec<(u16, Place)> = Vec::with_capacity(self.kind.demands.len());
        for (item, (position, held)) in self.chosen.iter().enumerate() {
            let node = self.candidates[item][*position].node;
            for (task, held) in self.shape.items[item].iter().zip(held) {
                places.push((*task, Place { node, held: held.clone() }));
            }
        }
        places.order_by_key(|(task, _)| *task);
        places.into_iter().map(|(_, place)| place).collect()
    }
}
