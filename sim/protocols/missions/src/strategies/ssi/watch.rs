//! The robots for which a round waits, and when it goes on without them.

use std::collections::BTreeMap;

use huddle_model::ContainerId;
use huddle_model::time::Nanos;

use crate::Onboard;
use crate::strategies::board::Board;

/// A round waits for a robot for this many times the grace of a claim.
const GRACES: u64 = 4;

#[derive(Clone, Default)]
pub struct Watch {
    awaited: BTreeMap<ContainerId, Wait>,
    /// The robots that it no longer waits for, until they publish a plan after the one with this stamp.
    silent: BTreeMap<ContainerId, u64>,
    /// How often it has asked a neighbour, and when it may again.
    requests: usize,
    asks_at: Nanos,
}

#[derive(Clone, Copy)]
struct Wait {
    since: Nanos,
    /// That of the robot's plan. One that only renews its bids makes no headway.
    revision: u64,
}

fn stamp(board: &Board, robot: ContainerId) -> u64 {
    board.of(robot).map_or(0, |plan| plan.stamp)
}

impl Watch {
    pub fn is_silent(&self, robot: ContainerId) -> bool {
        self.silent.contains_key(&robot)
    }

    pub fn meet(&mut self, robot: ContainerId) {
        self.silent.remove(&robot);
    }

    /// Takes back the robots that were heard again.
    pub fn listen(&mut self, board: &Board) {
        self.silent
            .retain(|robot, last| stamp(board, *robot) == *last);
    }

    /// Waits for these robots, and no others. Returns whether it has given up on any of them.
    pub fn wait_for(&mut self, robots: &[ContainerId], board: &Board, now: Nanos) -> bool {
        let before = std::mem::take(&mut self.awaited);
        let mut has_given_up = false;
        for robot in robots {
            let revision = board.of(*robot).map_or(0, |plan| plan.revision);
            let wait = before.get(robot).filter(|wait| wait.revision == revision);
            let since = wait.map_or(now, |wait| wait.since);
            if now - since < board.grace().saturating_mul(GRACES) {
                self.awaited.insert(*robot, Wait { since, revision });
            } else {
                self.silent.insert(*robot, stamp(board, *robot));
                has_given_up = true;
            }
        }
        has_given_up
    }

    pub fn is_waiting(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// A neighbour to ask for news, at most once in a beacon. Gossip would repair a loss by itself, but
    /// in a crowd only after many beacons, and every round would wait that long.
    pub fn ask(&mut self, robot: &Onboard, beacon: Nanos) -> Option<ContainerId> {
        let now = robot.now();
        if now < self.asks_at {
            return None;
        }
        let overdue = self.awaited.iter().filter(|(other, wait)| {
            now - wait.since >= beacon && robot.neighbours().binary_search(other).is_ok()
        });
        let turn = self.requests.checked_rem(overdue.clone().count())?;
        let neighbour = overdue.map(|(other, _)| *other).nth(turn)?;
        self.requests += 1;
        self.asks_at = now.saturating_add(beacon);
        Some(neighbour)
    }
}
