//! Quorum leases, for jobs that must never run twice.
//!
//! Each such job has three fixed *quorum members*: the node where it arrives, and its first two
//! neighbours. A member grants a lease to one node at a time. A node runs the job only while it has
//! the leases of a quorum, two of the three, and stops it before they expire. Any two quorums
//! overlap, so no two nodes run the job at once; where a node reaches no quorum, the job stands
//! still. When the job has finished, the members are told, and grant no more leases.
//!
//! After C. Gray and D. Cheriton, "Leases: an efficient fault-tolerant mechanism for distributed
//! file cache consistency", SOSP 1989.
//!
//! Long after the last fault, leases are not renewed any more, so that a run can end. A job still
//! needs a quorum to start: a partition may last forever, and the job may run on its other side.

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

/// The leases that a node has been granted to run a job.
#[derive(Clone, Default, Hash, Serialize, Deserialize)]
pub struct QuorumLease {
    /// For each quorum member, until when its lease counts, and the route to it.
    by_member: BTreeMap<ContainerId, (Nanos, Route)>,
    /// The attempt to run the job for which they count. A job of several tasks needs a new quorum
    /// lease whenever its holder starts over, since other nodes may run its tasks until the old
    /// ones end. Other jobs have only attempt 0.
    attempt: u32,
}

/// The lease that a quorum member has granted.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Grant {
    /// To which node, and for which attempt.
    pub to: (ContainerId, u32),
    /// When that node last asked for it, by its own clock.
    pub asked: Nanos,
    /// When it ends; 0 if it was released.
    pub until: Nanos,
}

impl QuorumLease {
    /// Until when the leases of a majority are valid.
    pub fn valid_until(&self, quorum_members: usize) -> Nanos {
        let mut times: SmallVec<[Nanos; 3]> =
            self.by_member.values().map(|(until, _)| *until).collect();
        times.sort_by_key(|until| Reverse(*until));
        times.get(quorum_members / 2).copied().unwrap_or(0)
    }
}

impl ContractNet {
    /// Whether a job must never run twice. Where nothing fails, none does.
    pub(super) fn is_at_most_once(&self, job: u32) -> bool {
        self.has_outages() && !Self::is_coordinator(job) && self.kind(job).at_most_once
    }

    /// The nodes of which a majority is a quorum for a job.
    pub(super) fn quorum_members(&self, job: u32) -> SmallVec<[ContainerId; 3]> {
        let entry = self.job(job).entry;
        let neighbours = |node| self.container(0).neighbours(node);
        match *neighbours(entry) {
            [one, other, ..] => smallvec![one, other, entry],
            [one] if let Some(other) = neighbours(one).iter().find(|it| **it != entry) => {
                smallvec![one, *other, entry]
            }
            // With two members, a quorum would need both.
            _ => smallvec![entry],
        }
    }

    /// For how long a node counts on a lease. Clocks differ, so it is less than the lease that the
    /// quorum member counts.
    fn usable_lease(&self) -> Nanos {
        self.lease / 20 * 17
    }

    /// Whether a quorum lease still has more than half of its time.
    fn are_fresh(&self, valid_until: Nanos, now: Nanos) -> bool {
        valid_until > now + self.usable_lease() / 2
    }
}

impl Step<'_> {
    /// Until when a job may hold reservations; `None` if it needs no quorum lease for that, or not
    /// any more.
    pub(super) fn quorum_lease_end(&self, job: u32) -> Option<Nanos> {
        let holding = self
            .node
            .held
            .get(&job)
            .filter(|_| self.net.is_at_most_once(job) && !self.is_late())?;
        Some(
            holding
                .quorum_lease
                .valid_until(self.net.quorum_members(job).len()),
        )
    }

    /// When to ask the quorum members again. Shortly before the quorum lease expires, that is
    /// often. A job without a quorum lease asks less and less often, since each search for a quorum
    /// member reaches all nodes.
    pub(super) fn next_lease_request(&self, job: u32) -> Nanos {
        let net = self.net;
        let now = self.now;
        let Some(reliability) = net.reliability.filter(|_| net.is_at_most_once(job)) else {
            return Nanos::MAX;
        };
        let needs_quorum = |holding: &&Holding| !self.is_late() || !holding.runs();
        let Some(holding) = self.node.held.get(&job).filter(needs_quorum) else {
            return Nanos::MAX;
        };
        let valid_until = holding
            .quorum_lease
            .valid_until(net.quorum_members(job).len());
        let waited = self
            .asks_since(job)
            .filter(|_| !self.is_late())
            .map_or(0, |since| now - since);
        let pause = if net.are_fresh(valid_until, now) {
            Nanos::MAX
        } else {
            waited / 2
        };
        let next = now + pause.clamp(net.lease / 20, reliability.heartbeat_interval());
        if valid_until > now {
            next.min(valid_until)
        } else {
            next
        }
    }

    /// Renews the quorum lease of a job, and stops the job when that has expired.
    pub(super) fn request_quorum_lease(&mut self, job: u32) {
        let net = self.net;
        let now = self.now;
        let Some(reliability) = net.reliability.filter(|_| net.is_at_most_once(job)) else {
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
        let quorum_members = net.quorum_members(job);
        // A job that runs from the start has its first quorum lease without asking.
        let first = if net.settled.contains_key(&job) {
            net.usable_lease()
        } else {
            0
        };
        let valid_until = holding
            .quorum_lease
            .valid_until(quorum_members.len())
            .max(first);
        if holding.runs() && valid_until <= now && net.follows(Rule::Fence) {
            return self.pause(job);
        }
        if is_stuck {
            // Another copy may have the quorum. If not, another node may reach more quorum members.
            return self.ask_who_runs(job);
        }
        if holding.quorum_lease.attempt == 0 && net.kind(job).demands.len() > 1 {
            holding.quorum_lease.attempt =
                u32::from(self.node.incarnation) << 16 | holding.claim.version;
        }
        let attempt = holding.quorum_lease.attempt;
        let needs_more =
            !net.are_fresh(holding.quorum_lease.valid_until(quorum_members.len()), now);
        for member in quorum_members {
            let known = self
                .node
                .held
                .get(&job)
                .and_then(|holding| holding.quorum_lease.by_member.get(&member));
            // A quorum member that has not answered for some time must be searched for, unless the
            // others are enough.
            let route = known
                .filter(|(until, _)| *until > now + net.usable_lease() / 4)
                .map(|it| it.1.clone());
            if route.is_some() || needs_more {
                self.post(member, route, job, attempt, Content::RequestLease(now));
            }
        }
        if self.asks_since(job).is_some() {
            self.wake(job, self.next_lease_request(job));
        }
    }

    /// A node requests a lease from this quorum member.
    pub(super) fn on_lease_request(
        &mut self,
        (from, back): (ContainerId, Route),
        job: u32,
        attempt: u32,
        sent: Nanos,
    ) {
        let now = self.now;
        let lease = self.net.lease;
        let to = (from, attempt);
        let last = self.node.grants.get(&job);
        if last.is_some_and(|last| last.until == 0 && last.to == to && sent <= last.asked) {
            return;
        }
        let last = last.filter(|last| last.until > now);
        let is_taken = last.is_some_and(|last| last.to != to);
        // It may have granted a lease to another one before it lost its memory.
        let may_have_forgotten = self.node.incarnation > 0 && now < self.node.started + lease;
        if !is_taken && !may_have_forgotten && !self.node.over.contains(&job) {
            let asked = last.map_or(sent, |last| last.asked.max(sent));
            self.node.grants.insert(
                job,
                Grant {
                    to,
                    asked,
                    until: now + lease,
                },
            );
            self.post(from, Some(back), job, attempt, Content::GrantLease(sent));
        }
    }

    /// A job has lost its reservation here, and must go elsewhere. The next node need not wait
    /// until the quorum lease expires, unless the job has several tasks: some of them may keep
    /// their reservations until then.
    pub(super) fn release_quorum_lease(&mut self, job: u32) {
        let net = self.net;
        let now = self.now;
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let mut quorum_lease = std::mem::take(&mut holding.quorum_lease);
        if quorum_lease.by_member.is_empty() || net.kind(job).demands.len() > 1 {
            return;
        }
        self.node
            .lease_released_at
            .retain(|_, released_at| *released_at + net.lease > now);
        self.node.lease_released_at.insert(job, now);
        // A quorum member whose answer is still on its way has granted a lease, too.
        for member in net.quorum_members(job) {
            let route = quorum_lease
                .by_member
                .remove(&member)
                .map(|(_, route)| route);
            self.post(member, route, job, 0, Content::ReleaseLease(now));
        }
    }

    /// A job has finished here. A node that has claimed it beyond a cut might otherwise get a
    /// quorum before it hears of that.
    pub(super) fn tell_quorum_of_end(&mut self, job: u32, claim: Claim) {
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        for (member, (_, route)) in std::mem::take(&mut holding.quorum_lease.by_member) {
            if member != self.node.id {
                self.post(
                    member,
                    Some(route),
                    job,
                    claim.version,
                    Content::Done(claim),
                );
            }
        }
    }

    /// A job for which this node has granted a lease has finished. Other nodes only need to know
    /// that if the job is in the log.
    pub(super) fn told_of_end(&mut self, job: u32, claim: Claim) {
        if self.node.claims.get(job).is_some() {
            return self.hear(job, claim, None);
        }
        self.end(job);
        self.relinquish(job);
    }

    /// A node releases its lease. If it has asked again since then, this message is late.
    pub(super) fn on_lease_release(&mut self, from: ContainerId, job: u32, sent: Nanos) {
        let is_void = |last: &Grant| {
            if last.to.0 == from {
                last.asked <= sent
            } else {
                last.until <= self.now
            }
        };
        if self.node.grants.get(&job).is_none_or(is_void) {
            // It stays as one that has ended, since copies of earlier questions may still arrive.
            self.node.grants.insert(
                job,
                Grant {
                    to: (from, 0),
                    asked: sent,
                    until: 0,
                },
            );
        }
    }

    /// A quorum member grants this node a lease.
    pub(super) fn on_lease_grant(
        &mut self,
        (member, route): (ContainerId, Route),
        job: u32,
        attempt: u32,
        sent: Nanos,
    ) {
        let net = self.net;
        let now = self.now;
        // This node has released that lease, or may have done so before it lost its memory.
        let restarted = (self.node.incarnation > 0).then_some(&self.node.started);
        if self
            .node
            .lease_released_at
            .get(&job)
            .or(restarted)
            .is_some_and(|released_at| sent <= *released_at)
        {
            return;
        }
        let until = sent + net.usable_lease();
        let quorum_members = net.quorum_members(job).len();
        let is_its = |holding: &&mut Holding| holding.quorum_lease.attempt == attempt;
        let Some(holding) = self.node.held.get_mut(&job).filter(is_its) else {
            return;
        };
        let before = holding.quorum_lease.valid_until(quorum_members);
        let known = holding.quorum_lease.by_member.entry(member).or_default();
        if until > known.0 {
            *known = (until, route);
        }
        let after = holding.quorum_lease.valid_until(quorum_members);
        if holding.runs() && before < after && before < now + net.lease / 8 * 3 {
            // The nodes that run its other tasks have them only until the old quorum lease expires,
            // which may be before the next regular renewal.
            return self.renew_leases(job);
        }
        if after > now {
            self.start_with_quorum(job);
        }
    }
}
