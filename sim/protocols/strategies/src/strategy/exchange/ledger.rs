//! Who holds each task, as far as one node knows. Of two entries for a task, the greater wins.
//!
//! ```text
//! free ── claim ──▶ held ── handover ──▶ held ── release ──▶ free ── claim ──▶ ...
//!         round 0, version 0      round 0, version 1     round 1
//! ```
//!
//! Several robots may claim a free task at once, so claims and releases are gossiped to all. A
//! handover concerns only the two robots: whoever has the task will hear of any greater claim.

use std::cmp::Reverse;

use huddle_model::route::{Bidder, Route, RouteObjective, Task, Travel};
use huddle_model::{ContainerId, RequestId};
use serde::{Deserialize, Serialize};

/// A task that has been released so often stays free. Where tasks are shortcuts, a robot that loses
/// one may have to release others, and claims on these could undo each other for ever.
const MAX_ROUNDS: u32 = 64;

/// The state of one task. Entries are ordered by their fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub struct Entry {
    /// How often the task has been released.
    pub round: u32,
    /// `None` while it is free.
    pub claim: Option<Claim>,
    /// How often it has been handed over since this claim.
    pub version: u32,
    /// `None` while it is free.
    pub holder: Option<ContainerId>,
}

/// What decides between robots that take the same free task. Trades correct a poor choice, so single
/// precision is enough; the bits of such numbers from 0 have the order of the numbers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// Under `reward`, what the task alone is worth to the robot.
    worth: u32,
    /// What the task alone takes: time under `makespan`, and otherwise distance.
    cost: Reverse<u32>,
    /// The node that wrote the claim.
    author: Reverse<ContainerId>,
}

impl Claim {
    /// The claim that `author` writes for a robot, which must bid on the task at this position.
    pub fn new(
        objective: RouteObjective,
        travel: &Travel,
        bidder: &Bidder,
        task: usize,
        author: ContainerId,
    ) -> Self {
        let alone = Route::new(travel, bidder.robot, bidder.tasks[task]);
        let (worth, cost) = match objective {
            RouteObjective::Reward => (alone.surplus().to_f64().max(0.0), alone.length()),
            RouteObjective::Distance => (0.0, alone.length()),
            RouteObjective::Makespan => (0.0, alone.finish().ends as f64),
        };
        Self {
            worth: (worth as f32).to_bits(),
            cost: Reverse((cost as f32).to_bits()),
            author: Reverse(author),
        }
    }

    /// The claims of a robot on all tasks that it bids on, before it has heard of any other.
    ///
    /// Where only distance counts, a task should go to the robot that passes by anyway. So the cost
    /// is that of the cheapest chain of tasks to it, by the sum of the fourth powers of its links.
    /// Since the longest link dominates, the winners come close to a minimum spanning forest (the Prim
    /// allocation of Lagoudakis et al., IROS 2004), although no robot knows where the others are.
    pub fn first(
        objective: RouteObjective,
        travel: &Travel,
        bidder: &Bidder,
        author: ContainerId,
    ) -> Vec<(RequestId, Self)> {
        let tasks = bidder.tasks.iter().flatten();
        let alone = |task: &Task| {
            (
                task.request,
                Self::new(objective, travel, bidder, task.request.index(), author),
            )
        };
        let is_urgent = objective == RouteObjective::Reward && bidder.robot.decay > 0.0;
        if is_urgent || objective == RouteObjective::Makespan {
            return tasks.map(alone).collect();
        }

        // Dijkstra's algorithm.
        let mut claims = Vec::new();
        let mut open: Vec<(f64, &Task)> = tasks.map(|task| (f64::INFINITY, task)).collect();
        let mut from = bidder.robot.place;
        let mut so_far = 0.0;
        while !open.is_empty() {
            let mut nearest = 0;
            for position in 0..open.len() {
                let (cost, task) = &mut open[position];
                let distance = travel.distance(from, task.place);
                let square = distance * distance;
                *cost = cost.min(so_far + square * square);
                if open[position].0 < open[nearest].0 {
                    nearest = position;
                }
            }
            let (cost, task) = open.swap_remove(nearest);
            from = task.last_place();
            so_far = cost;
            let (request, claim) = alone(task);
            let cost = Reverse((cost.sqrt().sqrt() as f32).to_bits());
            claims.push((request, Self { cost, ..claim }));
        }
        claims
    }

    /// The node that wrote it.
    pub fn author(&self) -> ContainerId {
        self.author.0
    }
}

impl Entry {
    pub fn is_free(&self) -> bool {
        self.claim.is_none()
    }

    /// The part that all nodes must learn.
    pub fn origin(&self) -> (u32, Option<Claim>) {
        (self.round, self.claim)
    }

    /// The entry after a robot has taken this free task.
    pub fn claimed(self, claim: Claim, holder: ContainerId) -> Self {
        Self {
            claim: Some(claim),
            holder: Some(holder),
            ..self
        }
    }

    /// The entry after its holder has given the task to another robot.
    pub fn handed_to(self, holder: ContainerId) -> Self {
        Self {
            version: self.version + 1,
            holder: Some(holder),
            ..self
        }
    }

    /// The entry after its holder has given the task up.
    pub fn released(self) -> Self {
        Self {
            round: self.round + 1,
            ..Self::default()
        }
    }
}

/// Some tasks with their entries.
pub type Entries = Vec<(RequestId, Entry)>;

/// The greatest known entry of each task.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Ledger(Vec<Entry>);

impl Ledger {
    /// So many tasks, all of them free.
    pub fn new(tasks: usize) -> Self {
        Self(vec![Entry::default(); tasks])
    }

    pub fn of(&self, task: RequestId) -> Entry {
        self.0[task.index()]
    }

    pub fn entries(&self) -> &[Entry] {
        &self.0
    }

    /// The tasks that nobody holds and that may be claimed, in the order of the request.
    pub fn free(&self) -> impl Iterator<Item = RequestId> {
        let tasks = (0..self.0.len()).map(RequestId::at);
        tasks.filter(|task| self.of(*task).is_free() && self.of(*task).round < MAX_ROUNDS)
    }

    /// Keeps the greater entry. Returns whether that is news for all nodes.
    pub fn merge(&mut self, task: RequestId, entry: Entry) -> bool {
        let known = &mut self.0[task.index()];
        let is_news = entry.origin() > known.origin();
        *known = entry.max(*known);
        is_news
    }
}
