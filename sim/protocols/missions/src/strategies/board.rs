//! The latest known plan of each robot.
//!
//! A plan says which tasks its robot will do, and when it will be done with each. Of two plans of a
//! robot, the one with the greater stamp wins. A claim *lapses* soon after its time: the task is
//! then probably done, but its robot may as well have crashed.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::route::{Robot, Route, Score};
use huddle_model::time::Nanos;
use huddle_model::{Attributes, ContainerId, RequestId};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::ssi::Sheet;
use crate::Onboard;
use crate::leg::Leg;
use crate::onboard::ID_BYTES;

/// What a robot has resolved to do.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Intent {
    /// Of two plans of a robot, that with the greater stamp is the later one.
    pub stamp: u64,
    /// The stamp of its last change, other than by doing its first tasks.
    pub revision: u64,
    /// In the order of the route.
    pub claims: Vec<Claim>,
    /// What others need to plan for the robot, if they do.
    pub(crate) outset: Option<Outset>,
    /// Under `ssi`, its awards and bids, in place of claims.
    pub(crate) sheet: Option<Sheet>,
}

/// A task in the plan of a robot.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Claim {
    /// The task.
    pub task: RequestId,
    /// The robot that will do it.
    pub robot: ContainerId,
    /// When it will be done.
    pub ends: Nanos,
    /// What the robot bids on it, if its policy has bids.
    pub bid: Option<Score>,
}

/// A robot at the beginning of its plan.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Outset {
    /// Where and when it sets off.
    pub robot: Robot,
    /// Whether it does the first task before that.
    pub is_working: bool,
    /// The tasks that have used up its resources by then, if it has any.
    pub served: Vec<RequestId>,
    /// How it moves, if it has no route.
    pub leg: Leg,
    /// What its bids depend on.
    pub attributes: Attributes,
    pub incoming: u32,
}

impl Intent {
    /// The plan of a robot that goes on with these tasks after its work.
    pub fn new(robot: &Onboard, ahead: &[RequestId], stamp: u64) -> Self {
        let claim = |task, ends| Claim {
            task,
            robot: robot.id(),
            ends,
            bid: None,
        };
        let work = robot.status.work(robot.now());
        let mut claims = Vec::from_iter(work.map(|work| claim(work.task, work.ends())));
        if let Some(free) = robot.when_free() {
            let route = Route::new(
                robot.travel(),
                free,
                ahead.iter().filter_map(|task| robot.task(*task)),
            );
            claims.extend(
                route
                    .visits
                    .iter()
                    .map(|it| claim(it.task.request, it.ends())),
            );
        }
        Self {
            stamp,
            revision: stamp,
            claims,
            outset: None,
            sheet: None,
        }
    }

    /// Its tasks in order.
    pub fn tasks(&self) -> impl Iterator<Item = RequestId> {
        self.claims.iter().map(|claim| claim.task)
    }

    /// Its size in a message, at eight bytes for a number.
    pub(crate) fn bytes(&self) -> usize {
        let claim = |claim: &Claim| ID_BYTES + 8 + claim.bid.map_or(0, |_| 16);
        let outset = |it: &Outset| {
            8 * (12 + it.attributes.as_ref().entries().len()) + it.served.len() * ID_BYTES
        };
        ID_BYTES
            + 16
            + self.claims.iter().map(claim).sum::<usize>()
            + self.outset.as_ref().map_or(0, outset)
            + self.sheet.as_ref().map_or(0, Sheet::bytes)
    }
}

/// The latest known plan of each robot.
#[derive(Clone, Debug)]
pub struct Board {
    own: ContainerId,
    /// By robot.
    intents: Vec<Option<Arc<Intent>>>,
    /// By task, the claims in the plans of other robots.
    rivals: Vec<Vec<Claim>>,
    /// By task, when the last of these lapses; 0 without any. Each decision reads this for all tasks.
    claimed_until: Vec<Nanos>,
    /// How often a plan has been replaced.
    changes: u64,
    /// How long after its time a claim lapses.
    grace: Nanos,
}

impl Board {
    pub(crate) fn new(robot: &Onboard, grace: Nanos) -> Self {
        let nodes = robot.briefing.instance.container.len();
        Self {
            own: robot.id(),
            intents: vec![None; nodes],
            rivals: vec![Vec::new(); robot.briefing.tasks.len()],
            claimed_until: vec![0; robot.briefing.tasks.len()],
            changes: 0,
            grace,
        }
    }

    /// The plan of a robot, if any is known.
    pub fn of(&self, robot: ContainerId) -> Option<&Arc<Intent>> {
        self.intents[robot.index()].as_ref()
    }

    /// The plan that this robot has published last.
    pub fn own(&self) -> Option<&Arc<Intent>> {
        self.of(self.own)
    }

    /// The stamp of that plan; 0 before the first.
    pub fn own_stamp(&self) -> u64 {
        self.own().map_or(0, |own| own.stamp)
    }

    /// A number that rises with every change.
    pub(crate) fn changes(&self) -> u64 {
        self.changes
    }

    /// Keeps the plan of a robot if it is a later one. Returns whether it is.
    pub(crate) fn merge(&mut self, robot: ContainerId, intent: &Arc<Intent>) -> bool {
        let is_later = self
            .of(robot)
            .is_none_or(|known| known.stamp < intent.stamp);
        if is_later {
            self.replace(robot, Arc::clone(intent));
        }
        is_later
    }

    fn replace(&mut self, robot: ContainerId, intent: Arc<Intent>) {
        let old = self.intents[robot.index()].replace(Arc::clone(&intent));
        self.changes += 1;
        if robot == self.own {
            return;
        }
        let old = old.iter().flat_map(|old| &old.claims);
        for claim in old.clone() {
            self.rivals[claim.task.index()].retain(|other| other.robot != robot);
        }
        for claim in &intent.claims {
            self.rivals[claim.task.index()].push(*claim);
        }
        for task in old.chain(&intent.claims).map(|claim| claim.task.index()) {
            let last = self.rivals[task].iter().map(|claim| claim.ends).max();
            self.claimed_until[task] = last.map_or(0, |ends| ends.saturating_add(self.grace));
        }
    }

    /// Replaces the plan of another robot, which is evidently not following it, by an empty one.
    /// That spreads as any plan does, but every later plan of the robot itself wins over it.
    pub(crate) fn revoke(&mut self, robot: ContainerId) {
        if let Some(stamp) = self.of(robot).map(|plan| plan.stamp + 1) {
            let empty = Intent {
                stamp,
                revision: stamp,
                claims: Vec::new(),
                outset: None,
                sheet: None,
            };
            self.replace(robot, Arc::new(empty));
        }
    }

    /// Drops the plan of another robot, where plans are not passed on. It counts again if the robot
    /// sends it anew.
    pub(crate) fn forget(&mut self, robot: ContainerId) {
        self.revoke(robot);
        self.intents[robot.index()] = None;
    }

    /// The stamp of the robot's next plan.
    ///
    /// It is above the time, so that it exceeds those from before a crash, and those of plans
    /// that the robot has proposed. It leaves one number out, for a plan that others have revoked.
    pub(crate) fn next_stamp(&self, robot: &Onboard) -> u64 {
        self.own_stamp().max(robot.now()) + 2
    }

    /// The plan of the robot's present route, with a stamp above that of all its earlier ones.
    pub fn draft(&self, robot: &Onboard) -> Intent {
        let mut intent = Intent::new(robot, robot.ahead(), self.next_stamp(robot));
        if let Some(old) = self.own()
            && !robot.route().is_empty()
            && old.tasks().collect_vec().ends_with(robot.route())
        {
            intent.revision = old.revision;
        }
        intent
    }

    /// Whether the robot's plan has other tasks than its route, or claims that have lapsed.
    pub fn is_outdated(&self, robot: &Onboard) -> bool {
        self.own().is_none_or(|own| {
            let is_overdue = own
                .claims
                .first()
                .is_some_and(|it| self.has_lapsed(it, robot.now()));
            is_overdue || !own.tasks().eq(robot.route().iter().copied())
        })
    }

    /// Replaces the plan of this robot, which then goes out with a bulletin.
    pub fn publish(&mut self, intent: Intent) {
        self.replace(self.own, Arc::new(intent));
    }

    /// The claims of other robots on tasks that are open, lapsed or not.
    pub fn rival_claims<'a>(&'a self, robot: &'a Onboard) -> impl Iterator<Item = &'a Claim> {
        let claims = self
            .intents
            .iter()
            .flatten()
            .flat_map(|intent| &intent.claims);
        claims.filter(|claim| claim.robot != self.own && robot.is_open(claim.task))
    }

    /// The claims of other robots on one task, lapsed or not.
    pub fn claims_on(&self, task: RequestId) -> &[Claim] {
        &self.rivals[task.index()]
    }

    /// The one of these that has not lapsed and has the least key.
    pub fn winner<K: Ord>(
        &self,
        task: RequestId,
        now: Nanos,
        key: impl Fn(&Claim) -> K,
    ) -> Option<&Claim> {
        let claims = self.claims_on(task).iter();
        let standing = claims.filter(|claim| !self.has_lapsed(claim, now));
        standing.min_by_key(|claim| key(claim))
    }

    /// The [winner](Self::winner) of each open task that has one.
    pub fn winners<K: Ord>(
        &self,
        robot: &Onboard,
        key: impl Fn(&Claim) -> K,
    ) -> BTreeMap<RequestId, Claim> {
        let winner = |task| Some((task, *self.winner(task, robot.now(), &key)?));
        robot.open_tasks().filter_map(winner).collect()
    }

    /// The tasks on which no claim of another robot stands, also those that are not open.
    pub(crate) fn unclaimed(&self, now: Nanos) -> impl Iterator<Item = RequestId> {
        let times = self.claimed_until.iter();
        times
            .positions(move |until| *until <= now)
            .map(RequestId::at)
    }

    /// How long after its time a claim lapses.
    pub(crate) fn grace(&self) -> Nanos {
        self.grace
    }

    /// Whether a claim is overdue: its task is probably done, but its robot may as well have crashed.
    pub fn has_lapsed(&self, claim: &Claim, now: Nanos) -> bool {
        claim.ends.saturating_add(self.grace) <= now
    }

    /// When the next claim of another robot lapses.
    pub fn next_lapse(&self, robot: &Onboard) -> Option<Nanos> {
        let is_standing = |claim: &&Claim| {
            claim.robot != self.own
                && !self.has_lapsed(claim, robot.now())
                && robot.is_open(claim.task)
        };
        // The claims of a plan are in the order of time.
        let plans = self.intents.iter().flatten();
        let next = plans.filter_map(|plan| plan.claims.iter().find(is_standing));
        next.map(|claim| claim.ends.saturating_add(self.grace))
            .min()
    }
}

impl Claim {
    /// Of two claims on a task, that of the robot that is done first has the lesser one.
    pub fn precedence(&self) -> (Nanos, ContainerId) {
        (self.ends, self.robot)
    }
}
