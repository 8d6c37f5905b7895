//! What robots send each other, and its size.

use std::sync::Arc;

use fixedbitset::FixedBitSet;
use huddle_model::{ContainerId, RequestId};
use huddle_protocol::HEADER_BYTES;
use itertools::chain;
use serde::{Deserialize, Serialize};

use super::Relays;
use crate::Onboard;
use crate::onboard::{ID_BYTES, TASK_BYTES};
use crate::strategies::board::{Board, Intent};

/// A piece of knowledge. It has versions, of which a later one replaces all earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Item {
    /// The plan of a robot.
    Plan(ContainerId),
    /// That a task exists, and later that it is closed.
    Task(RequestId),
}

/// Which version of each item a robot has (a version vector), and whom it hears.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Summary {
    /// By robot; 0 without a plan.
    stamps: Vec<u64>,
    /// The open tasks that had to be discovered.
    open: FixedBitSet,
    closed: FixedBitSet,
    pub neighbours: FixedBitSet,
}

impl Summary {
    /// It leaves out what is never sent.
    pub fn of(robot: &Onboard, board: &Board, relays: Relays) -> Self {
        let container = &robot.briefing.instance.container;
        let mut neighbours = FixedBitSet::with_capacity(container.len());
        for node in robot.neighbours() {
            neighbours.insert(node.index());
        }
        let stamp = |node: ContainerId| {
            let is_of_use =
                relays == Relays::All || node == robot.id() || neighbours.contains(node.index());
            let plan = board.of(node).filter(|_| is_of_use);
            plan.map_or(0, |plan| plan.stamp)
        };
        let mut summary = Self {
            stamps: container.nodes().map(stamp).collect(),
            neighbours,
            ..Self::default()
        };
        if relays != Relays::Nothing {
            summary.open = robot.news().discovered();
            summary.closed = robot.news().closed.clone();
        }
        summary
    }

    /// The version that it has of an item; 0 if it has none.
    #[inline]
    pub fn version(&self, item: Item) -> u64 {
        match item {
            Item::Plan(robot) => self.stamp(robot.index()),
            Item::Task(task) if self.closed.contains(task.index()) => 2,
            Item::Task(task) => self.open.contains(task.index()).into(),
        }
    }

    /// The items of which it has a later version than another.
    pub fn beyond<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = Item> {
        let is_later = |(robot, stamp): &(usize, &u64)| **stamp > other.stamp(*robot);
        let plans = self.stamps.iter().enumerate().filter(is_later);
        let open = self.open.difference(&other.open);
        let tasks = chain(
            open.filter(|task| !other.closed.contains(*task)),
            self.closed.difference(&other.closed),
        );
        chain(
            plans.map(|(robot, _)| Item::Plan(ContainerId::at(robot))),
            tasks.map(|task| Item::Task(RequestId::at(task))),
        )
    }

    fn stamp(&self, robot: usize) -> u64 {
        self.stamps.get(robot).copied().unwrap_or(0)
    }

    fn bytes(&self) -> usize {
        let plans = self.stamps.iter().filter(|stamp| **stamp > 0).count();
        let sets = [&self.open, &self.closed, &self.neighbours].map(set_bytes);
        self.stamps.len().div_ceil(8) + 8 * plans + sets.iter().sum::<usize>()
    }
}

/// A set is sent as a list of numbers or as a bitmap up to the highest one, whichever is shorter,
/// after two bytes for its form and its length.
pub fn set_bytes(set: &FixedBitSet) -> usize {
    let bitmap = set.maximum().map_or(0, |highest| highest / 8 + 1);
    2 + bitmap.min(set.count_ones(..) * ID_BYTES)
}

/// The summary of a robot, and the items that its receivers lack.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bulletin<U> {
    pub(super) summary: Arc<Summary>,
    plans: Vec<(ContainerId, Arc<Intent>)>,
    /// The open tasks whose details it has, in ascending order. For closed ones, the summary is enough.
    tasks: Vec<RequestId>,
    /// The neighbours whose summaries are overdue.
    pub(super) awaited: FixedBitSet,
    /// Whether it goes to all neighbours of its sender.
    pub(super) is_for_all: bool,
    /// What the policy says, if it goes to one neighbour alone.
    pub(super) unicast: Option<U>,
    pub(super) bytes: u32,
}

impl<U> Bulletin<U> {
    /// A bulletin with some items, which are in ascending order. A unicast comes with its bytes.
    pub(super) fn new(
        summary: Arc<Summary>,
        board: &Board,
        items: impl Iterator<Item = Item>,
        awaited: FixedBitSet,
        is_for_all: bool,
        unicast: Option<(U, usize)>,
    ) -> Self {
        let mut plans = Vec::new();
        let mut tasks = Vec::new();
        for item in items {
            match item {
                Item::Plan(robot) => plans.extend(board.of(robot).map(|it| (robot, it.clone()))),
                Item::Task(task) if summary.open.contains(task.index()) => tasks.push(task),
                Item::Task(_) => {}
            }
        }
        let (unicast, unicast_bytes) = unicast.unzip();
        let bytes = HEADER_BYTES as usize
            + summary.bytes()
            + plans.iter().map(|(_, plan)| plan.bytes()).sum::<usize>()
            + tasks.len() * (ID_BYTES + TASK_BYTES)
            + set_bytes(&awaited)
            + unicast_bytes.unwrap_or(0);
        Self {
            summary,
            plans,
            tasks,
            awaited,
            is_for_all,
            unicast,
            bytes: u32::try_from(bytes).unwrap_or(u32::MAX),
        }
    }

    /// Whether its receivers get the version of an item that its sender has.
    pub(super) fn carries(&self, item: Item) -> bool {
        match item {
            Item::Plan(robot) => self.plans.iter().any(|(other, _)| *other == robot),
            Item::Task(task) => {
                self.summary.closed.contains(task.index())
                    || self.tasks.binary_search(&task).is_ok()
            }
        }
    }

    /// Enters what it carries. Returns whether any of that is new.
    pub(super) fn enter(&self, robot: &mut Onboard, board: &mut Board) -> bool {
        let mut has_news = false;
        for (owner, plan) in &self.plans {
            has_news |= board.merge(*owner, plan);
        }
        for task in &self.tasks {
            has_news |= !robot.knows(*task);
            robot.learn_of(*task, false);
        }
        let closed = self.summary.closed.difference(&robot.news().closed);
        for task in Vec::from_iter(closed) {
            has_news = true;
            robot.learn_of(RequestId::at(task), true);
        }
        has_news
    }
}
