//! The winners of the rounds of an auction.

use std::cmp::{Ordering, Reverse};

use huddle_model::random::combine;
use huddle_model::route::Score;
use huddle_model::{ContainerId, RequestId};
use serde::{Deserialize, Serialize};

/// The best known bid of a round.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Award {
    pub bid: Score,
    pub robot: ContainerId,
    pub task: RequestId,
    /// Where the task goes on the robot's route.
    pub position: usize,
}

/// The greater award wins: that with the higher bid, or else that of the lower robot.
impl Ord for Award {
    fn cmp(&self, other: &Self) -> Ordering {
        let key = |it: &Self| (it.bid, Reverse((it.robot, it.task, it.position)));
        key(self).cmp(&key(other))
    }
}

impl PartialOrd for Award {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// One award for each round so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Awards(Vec<Round>);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Round {
    award: Award,
    /// Of the list up to here, so that lists are compared without reading them.
    fingerprint: u64,
}

impl Awards {
    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn get(&self, round: usize) -> Option<Award> {
        self.0.get(round).map(|round| round.award)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Award> {
        self.0.iter().map(|round| round.award)
    }

    pub(super) fn fingerprint(&self) -> u64 {
        self.fingerprint_of(self.len())
    }

    /// The fingerprint of the first so many rounds.
    pub(super) fn fingerprint_of(&self, rounds: usize) -> u64 {
        self.0[..rounds].last().map_or(0, |last| last.fingerprint)
    }

    /// Keeps so many rounds, and lets these awards follow.
    pub(super) fn replace_from(&mut self, kept: usize, awards: &[Award]) {
        self.0.truncate(kept);
        for &award in awards {
            let Award { robot, task, .. } = award;
            let words = [robot.0.into(), task.0.into(), award.position as u64];
            let fingerprint = words.into_iter().fold(self.fingerprint(), combine);
            self.0.push(Round { award, fingerprint });
        }
    }

    /// Whether this list has the better award in the first round in which the two differ.
    pub(super) fn beats(&self, other: &Self) -> bool {
        let round = self.common_rounds(other);
        self.get(round) > other.get(round)
    }

    /// Becomes a copy of another list. Returns the number of rounds that were equal before.
    pub(super) fn follow(&mut self, other: &Self) -> usize {
        let kept = self.common_rounds(other);
        self.0.truncate(kept);
        self.0.extend_from_slice(&other.0[kept..]);
        kept
    }

    fn common_rounds(&self, other: &Self) -> usize {
        let mut rounds = self.0.iter().zip(&other.0);
        let last = rounds.rposition(|(one, other)| one.fingerprint == other.fingerprint);
        last.map_or(0, |last| last + 1)
    }
}
