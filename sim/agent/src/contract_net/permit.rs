//! Permits for jobs that must never run twice.
//!
//! Three *voters* are fixed with the job: the node where it arrives, and its first two neighbours.
//! A node runs the job only with permits of most of them, and stops it when they run out. A voter
//! permits one node at a time, for a lease. So where it reaches fewer than two, the job stands
//! still. When it has finished, voters are told, and permit it no more.
//!
//! Long after the last fault, permits are not renewed any more, so that a run can end. A job still
//! needs them to start: a cut may last for ever, and the job may run on its other side.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use serde::{Deserialize, Serialize};
use smallvec::{SmallVec, smallvec};

use super::claim_log::Claim;
use super::holding::Holding;
use super::packet::{Content, Route};
use super::{ContractNet, Rule, Step};

/// The permits that a node has to run a job.
#[derive(Clone, Default, Hash, Serialize, Deserialize)]
pub struct Permits {
    /// For each voter, until when its permit counts, and the way to it.
    by_voter: BTreeMap<ContainerId, (Nanos, Route)>,
    /// The attempt to run the job for which they count. A job of several tasks needs new permits
    /// whenever its holder starts over, since other nodes may run its tasks until the old ones end.
    /// Other jobs have only attempt 0.
    attempt: u32,
}

/// The permit that a voter has given.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Grant {
    /// To which node, and for which attempt.
    pub to: (ContainerId, u32),
    /// When that node last asked for it, by its own clock.
    pub asked: Nanos,
    /// When it ends; 0 if it was given back.
    pub until: Nanos,
}

impl Permits {
    /// Until when most of the voters permit the job.
    pub fn valid_until(&self, voters: usize) -> Nanos {
        let mut times: SmallVec<[Nanos; 3]> =
            self.by_voter.values().map(|(until, _)| *until).collect();
        times.sort_by_key(|until| Reverse(*until));
        times.get(voters / 2).copied().unwrap_or(0)
    }
}

impl ContractNet {
    /// Whether a job must never run twice. Where nothing fails, none does.
    pub(super) fn is_once(&self, job: u32) -> bool {
        self.has_outages() && !Self::is_coordinator(job) && self.kind(job).at_most_once
    }

    /// The nodes that permit a job to run.
    pub(super) fn voters(&self, job: u32) -> SmallVec<[ContainerId; 3]> {
        let entry = self.job(job).entry;
        let neighbours = |node| self.container(0).neighbours(node);
        match *neighbours(entry) {
            [one, other, ..] => smallvec![one, other, entry],
            [one] if let Some(other) = neighbours(one).iter().find(|it| **it != entry) => {
                smallvec![one, *other, entry]
            }
            // Two voters would both have to be up.
            _ => smallvec![entry],
        }
    }

    /// For how long a node counts on a permit. Clocks differ, so it is less than the lease that the
    /// voter counts.
    fn permit(&self) -> Nanos {
        self.lease / 20 * 17
    }

    /// Whether permits still have more than half of their time.
    fn are_fresh(&self, valid_until: Nanos, now: Nanos) -> bool {
        valid_until > now + self.permit() / 2
    }
}

impl Step<'_> {
    /// Until when a job may have room; `None` if it needs no permits for that, or not any more.
    pub(super) fn permitted_until(&self, job: u32) -> Option<Nanos> {
        let holding = self
            .node
            .held
            .get(&job)
            .filter(|_| self.net.is_once(job) && !self.is_late())?;
        Some(holding.permits.valid_until(self.net.voters(job).len()))
    }

    /// When to ask the voters again. Shortly before the permits run out, that is often. A job
    /// without permits asks less and less often, since each search for a voter reaches all nodes.
    pub(super) fn next_question(&self, job: u32) -> Nanos {
        let net = self.net;
        let now = self.now;
        let Some(reliability) = net.reliability.filter(|_| net.is_once(job)) else {
            return Nanos::MAX;
        };
        let needs_permits = |holding: &&Holding| !self.is_late() || !holding.runs();
        let Some(holding) = self.node.held.get(&job).filter(needs_permits) else {
            return Nanos::MAX;
        };
        let valid_until = holding.permits.valid_until(net.voters(job).len());
        let waited = self
            .asks_since(job)
            .filter(|_| !self.is_late())
            .map_or(0, |since| now - since);
        let pause = if net.are_fresh(valid_until, now) {
            Nanos::MAX
        } else {
            waited / 2
        };
        let next = now + pause.clamp(net.lease / 20, reliability.beat());
        if valid_until > now {
            next.min(valid_until)
        } else {
            next
        }
    }

    /// Renews the permits of a job, and stops it when it has lost them.
    pub(super) fn ask_for_permits(&mut self, job: u32) {
        let net = self.net;
        let now = self.now;
        let Some(reliability) = net.reliability.filter(|_| net.is_once(job)) else {
            return;
        };
        let is_stuck = self
            .asks_since(job)
            .is_some_and(|since| now > since + 2 * reliability.lease);
        let is_late = self.is_late();
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        if is_late && holding.runs() {
            return;
        }
        if is_late && is_stuck {
            return self.wait_for_ever(job);
        }
        let voters = net.voters(job);
        // A job that runs from the start has its first permits without asking.
        let first = if net.settled.contains_key(&job) {
            net.permit()
        } else {
            0
        };
        let valid_until = holding.permits.valid_until(voters.len()).max(first);
        if holding.runs() && valid_until <= now && net.follows(Rule::Fence) {
            return self.pause(job);
        }
        if is_stuck {
            // Another copy may have the permits. If not, another node may reach more voters.
            return self.ask_who_runs(job);
        }
        if holding.permits.attempt == 0 && net.kind(job).demands.len() > 1 {
            holding.permits.attempt =
                u32::from(self.node.incarnation) << 16 | holding.claim.version;
        }
        let attempt = holding.permits.attempt;
        let needs_more = !net.are_fresh(holding.permits.valid_until(voters.len()), now);
        for voter in voters {
            let known = self
                .node
                .held
                .get(&job)
                .and_then(|holding| holding.permits.by_voter.get(&voter));
            // A voter that has not answered for some time must be searched for, unless the others
            // are enough.
            let way = known
                .filter(|(until, _)| *until > now + net.permit() / 4)
                .map(|it| it.1.clone());
            if way.is_some() || needs_more {
                self.post(voter, way, job, attempt, Content::Ask(now));
            }
        }
        if self.asks_since(job).is_some() {
            self.wake(job, self.next_question(job));
        }
    }

    /// A node asks for a permit to run a job.
    pub(super) fn permit(
        &mut self,
        (from, back): (ContainerId, Route),
        job: u32,
        attempt: u32,
        sent: Nanos,
    ) {
        let now = self.now;
        let lease = self.net.lease;
        let to = (from, attempt);
        let last = self.node.permits.get(&job);
        if last.is_some_and(|last| last.until == 0 && last.to == to && sent <= last.asked) {
            return;
        }
        let last = last.filter(|last| last.until > now);
        let is_taken = last.is_some_and(|last| last.to != to);
        // It may have permitted another one before it lost its memory.
        let may_have_forgotten = self.node.incarnation > 0 && now < self.node.started + lease;
        if !is_taken && !may_have_forgotten && !self.node.over.contains(&job) {
            let asked = last.map_or(sent, |last| last.asked.max(sent));
            self.node.permits.insert(
                job,
                Grant {
                    to,
                    asked,
                    until: now + lease,
                },
            );
            self.post(from, Some(back), job, attempt, Content::Permit(sent));
        }
    }

    /// A job has no room here any more, and must go elsewhere. The next node need not wait until
    /// these permits end, unless the job has several tasks: some of them may keep their room until
    /// then.
    pub(super) fn waive_permits(&mut self, job: u32) {
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let mut permits = std::mem::take(&mut holding.permits);
        if permits.by_voter.is_empty() || net.kind(job).demands.len() > 1 {
            return;
        }
        self.node
            .waived
            .retain(|_, waived| *waived + net.lease > now);
        self.node.waived.insert(job, now);
        // A voter whose answer is still on its way has given a permit, too.
        for voter in net.voters(job) {
            let way = permits.by_voter.remove(&voter).map(|(_, way)| way);
            self.post(voter, way, job, 0, Content::Waive(now));
        }
    }

    /// A job has finished here. A node that has claimed it beyond a cut might otherwise get permits
    /// before it hears of that.
    pub(super) fn tell_voters_of_end(&mut self, job: u32, claim: Claim) {
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        for (voter, (_, way)) in std::mem::take(&mut holding.permits.by_voter) {
            if voter != self.node.id {
                self.post(voter, Some(way), job, claim.version, Content::Done(claim));
            }
        }
    }

    /// A job that this node has permitted has finished. Other nodes only need to know that if the
    /// job is in the log.
    pub(super) fn told_of_end(&mut self, job: u32, claim: Claim) {
        if self.node.claims.get(job).is_some() {
            return self.hear(job, claim, None);
        }
        self.end(job);
        self.let_go(job);
    }

    /// A node gives back its permit. If it has asked again since then, this message is late.
    pub(super) fn waived(&mut self, from: ContainerId, job: u32, sent: Nanos) {
        let is_void = |last: &Grant| {
            if last.to.0 == from {
                last.asked <= sent
            } else {
                last.until <= self.now
            }
        };
        if self.node.permits.get(&job).is_none_or(is_void) {
            // It stays as one that has ended, since copies of earlier questions may still arrive.
            self.node.permits.insert(
                job,
                Grant {
                    to: (from, 0),
                    asked: sent,
                    until: 0,
                },
            );
        }
    }

    /// A voter permits this node to run a job.
    pub(super) fn permitted(
        &mut self,
        (voter, way): (ContainerId, Route),
        job: u32,
        attempt: u32,
        sent: Nanos,
    ) {
        let net = self.net;
        let now = self.now;
        // This node has given that permit back, or may have done so before it lost its memory.
        let restarted = (self.node.incarnation > 0).then_some(&self.node.started);
        if self
            .node
            .waived
            .get(&job)
            .or(restarted)
            .is_some_and(|waived| sent <= *waived)
        {
            return;
        }
        let until = sent + net.permit();
        let voters = net.voters(job).len();
        let is_its = |holding: &&mut Holding| holding.permits.attempt == attempt;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else {
            return;
        };
        let before = holding.permits.valid_until(voters);
        let known = holding.permits.by_voter.entry(voter).or_default();
        if until > known.0 {
            *known = (until, way);
        }
        let after = holding.permits.valid_until(voters);
        if holding.runs() && before < after && before < now + net.lease / 8 * 3 {
            // The nodes that run its other tasks have them only until the old permits end, which
            // may be before the next regular renewal.
            return self.renew_leases(job);
        }
        if after > now {
            self.start_permitted(job);
        }
    }
}
