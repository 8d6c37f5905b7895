//! What a robot publishes under `ssi`, and which awards stand by all that it has heard.

use fixedbitset::FixedBitSet;
use huddle_model::route::Place;
use huddle_model::time::Nanos;
use huddle_model::{ContainerId, RequestId};
use serde::{Deserialize, Serialize};

use crate::Onboard;
use crate::onboard::ID_BYTES;
use crate::strategies::auction::Bid;
use crate::strategies::board::Board;
use crate::strategies::gossip::set_bytes;

/// The awards that a robot holds, and its bids for the next round.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sheet {
    /// In the order of its route.
    pub awards: Vec<Award>,
    /// The tasks that had no award.
    pub considered: FixedBitSet,
    /// On those of them that it can do, in ascending order.
    pub bids: Vec<Bid>,
    /// Whether it has left out its lower bids on tasks for one robot.
    pub is_abridged: bool,
    /// Where it was; on a map, the node that it was at or came to next.
    pub place: Place,
    /// When it is done with its awards, or else when it wrote this. After that, its bids grow stale.
    pub free_at: Nanos,
}

impl Sheet {
    /// Its size in a message. The role in a bid follows from the robot's type, and only a robot with a
    /// shift, or with awards after the task, has a deadline.
    pub fn bytes(&self) -> usize {
        let award = |it: &Award| {
            let members = if it.is_shared() { it.members.len() } else { 0 };
            ID_BYTES + 16 + members * (ID_BYTES + 8) + it.score.map_or(0, |_| 8)
        };
        let bid = |it: &Bid| ID_BYTES + 24 + if it.deadline < Nanos::MAX { 8 } else { 0 };
        32 + set_bytes(&self.considered)
            + self.awards.iter().map(award).sum::<usize>()
            + self.bids.iter().map(bid).sum::<usize>()
    }
}

/// A task, with the robots that have won it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Award {
    pub task: RequestId,
    pub starts: Nanos,
    /// With the trip of a delivery.
    pub duration: Nanos,
    pub members: Vec<Member>,
    /// For a task for one robot, the score of its holder if that is not the built-in one.
    pub score: Option<f64>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Member {
    pub robot: ContainerId,
    /// The revision of the plan with which it has won.
    pub revision: u64,
}

/// What a member has made of an award.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Answer {
    Accepted,
    Pending,
    /// Its route has changed since it bid, and lacks the award.
    Refused,
}

impl Award {
    /// The award of a robot that needs nobody's consent.
    pub fn alone(robot: ContainerId, task: RequestId, starts: Nanos, duration: Nanos) -> Self {
        Self {
            task,
            starts,
            duration,
            members: vec![Member { robot, revision: 0 }],
            score: None,
        }
    }

    pub fn ends(&self) -> Nanos {
        self.starts.saturating_add(self.duration)
    }

    pub fn is_shared(&self) -> bool {
        self.members.len() > 1
    }

    pub fn member(&self, robot: ContainerId) -> Option<Member> {
        self.members.iter().find(|it| it.robot == robot).copied()
    }

    /// Whether a robot can tell all other members.
    pub fn is_within_earshot(&self, robot: &Onboard) -> bool {
        let is_neighbour = |other| robot.neighbours().binary_search(other).is_ok();
        let mut members = self.members.iter();
        members.all(|it| it.robot == robot.id() || is_neighbour(&it.robot))
    }

    pub fn answer(&self, member: Member, board: &Board) -> Answer {
        let Some(plan) = board.of(member.robot) else {
            return Answer::Pending;
        };
        if plan
            .sheet
            .as_ref()
            .is_some_and(|it| it.awards.contains(self))
        {
            Answer::Accepted
        } else if plan.revision <= member.revision {
            Answer::Pending
        } else {
            Answer::Refused
        }
    }

    /// Of two awards of a task, the lesser one stands.
    fn precedence(&self) -> (Nanos, &[Member]) {
        (self.ends(), &self.members)
    }
}

/// By task, the award that stands: no member has refused it or is silent about it, it has not lapsed,
/// and no such award is done sooner. An award lapses `patience` after its end.
pub fn standing<'a>(
    robot: &Onboard,
    board: &'a Board,
    patience: Nanos,
    is_silent: impl Fn(ContainerId) -> bool,
) -> Vec<Option<&'a Award>> {
    let mut standing: Vec<Option<&Award>> = vec![None; robot.briefing.tasks.len()];
    let nodes = robot.briefing.instance.container.nodes();
    let sheets = nodes.filter_map(|node| board.of(node)?.sheet.as_ref());
    for award in sheets.flat_map(|sheet| &sheet.awards) {
        let best = &mut standing[award.task.index()];
        let is_void = |member: &Member| match award.answer(*member, board) {
            Answer::Accepted => false,
            Answer::Pending => is_silent(member.robot),
            Answer::Refused => true,
        };
        if robot.is_open(award.task)
            && robot.now() < award.ends().saturating_add(patience)
            && best.is_none_or(|best| award.precedence() < best.precedence())
            && !award.members.iter().any(is_void)
        {
            *best = Some(award);
        }
    }
    standing
}
