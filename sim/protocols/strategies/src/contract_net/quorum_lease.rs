//! Quorum leases: how the holder of a job that must never run twice gets the right to run it.
//!
//! A node *leads* while it has the leases of a majority of every [quorum](super::quorum) that may
//! be in charge of the job. Members grant a lease to one node at a time, and any two majorities
//! overlap, so no two nodes lead at once. Only a node that leads changes what members store.
//!
//! 1. The holder asks the last quorum that it knows of, and its own. Replies may name later
//!    quorums, which it then asks, too.
//! 2. Once it leads, it proposes its own quorum. When majorities of the old and the new ones have
//!    stored that, the new one is in charge, and the others are released.
//! 3. It runs the job while it has the leases of its own quorum, and stops it before they expire.
//! 4. When the job has finished, the members are told, and grant no more leases.
//!
//! After C. Gray and D. Cheriton, "Leases: an efficient fault-tolerant mechanism for distributed
//! file cache consistency", SOSP 1989.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_model::ContainerId;
use huddle_model::event::MessageKind;
use huddle_model::order::OrderSlice;
use huddle_model::time::Nanos;
use smallvec::SmallVec;

use super::claim_log::{Claim, Phase};
use super::packet::{Content, Recipients, Route};
use super::quorum::{Configuration, Members, Quorum, is_majority};
use super::quorum_member::{LeaseDecision, LeaseReply, LeaseRequest};
use super::{ContractNet, Job, JobId, Rule, Step};

/// What the holder of a job knows of its quorums, and the leases that it has.
#[derive(Clone, Default, Hash)]
pub struct QuorumLease {
    /// The latest reply of each member.
    answers: BTreeMap<ContainerId, Answer>,
    /// The quorums that may be in charge.
    known: Configuration,
    /// The handover that this node has begun. Its own quorum is the last one.
    proposal: Option<Configuration>,
    /// The attempt to run the job for which the leases count. A job of several tasks needs a new
    /// quorum lease whenever its holder starts over, since other nodes may run its tasks until the
    /// old ones end. Other jobs have only attempt 0.
    attempt: u32,
    has_asked: bool,
    /// Whether its last request went to all nodes. Before that, a member with a seat may just be
    /// slower than one without.
    asks_everywhere: bool,
    /// Until then, the job may run here.
    valid_until: Nanos,
}

#[derive(Clone, Hash)]
struct Answer {
    reply: LeaseReply,
    /// Until when its lease counts; 0 if it has granted none.
    until: Nanos,
    /// The route to the member.
    route: Route,
    /// Whether it has been sent a configuration since this reply.
    is_corrected: bool,
}

/// A quorum lease, as it stands at one moment.
struct Standing<'s> {
    net: &'s ContractNet,
    job: &'s Job,
    lease: &'s QuorumLease,
    now: Nanos,
}

impl Standing<'_> {
    /// The answer of a member whose lease counts now.
    fn granted(&self, member: ContainerId) -> Option<&Answer> {
        let answer = self.lease.answers.get(&member);
        answer.filter(|answer| answer.until > self.now)
    }

    /// Until when the lease of a member counts for a quorum: not at all without a seat there.
    fn seated_until(&self, member: ContainerId, quorum: Quorum) -> Nanos {
        let Some(answer) = self.granted(member) else {
            return 0;
        };
        let mut stored = answer.reply.configuration.iter();
        let has_seat = stored.any(|stored| stored.quorums().any(|it| it == quorum));
        if has_seat || !self.net.follows(Rule::Seat) {
            answer.until
        } else {
            0
        }
    }

    fn has_leases(&self, quorum: Quorum) -> bool {
        let has_granted = |member| self.granted(member).is_some();
        self.net.has_majority(self.job, quorum, &has_granted)
    }

    fn has_seats(&self, quorum: Quorum) -> bool {
        let is_seated = |member| self.seated_until(member, quorum) > 0;
        quorum.members != Members::Everywhere && self.net.has_majority(self.job, quorum, &is_seated)
    }

    /// Whether it leads by the quorums that it knows of.
    fn leads(&self) -> bool {
        let mut quorums = self.lease.known.quorums();
        quorums.all(|quorum| self.has_seats(quorum))
    }

    /// Whether it may go on with a handover: it leads, and has heard of no other one since.
    fn may_pursue(&self, proposal: &Configuration) -> bool {
        let mut merged = proposal.clone();
        merged.merge(&self.lease.known);
        let mut earlier = proposal.quorums().rev().skip(1);
        merged == *proposal
            && earlier.all(|quorum| match quorum.members {
                Members::Everywhere => self.has_leases(quorum),
                _ => self.has_seats(quorum),
            })
    }

    /// Whether the quorum of a node is in charge, and no other one may be.
    fn is_in_charge(&self, node: ContainerId) -> bool {
        let known = &self.lease.known;
        known.proposed.is_empty()
            && self.net.members(self.job, known.current) == Some(self.net.members_around(node))
    }

    /// The handover to the quorum of a node, if it is needed and may begin.
    fn propose(&self, node: ContainerId) -> Option<Configuration> {
        let known = &self.lease.known;
        let own = Members::Around(node);
        // Once it is proposed, later holders need a majority of it. So it must be there.
        if !self.has_leases(known.successor(own, self.now)) {
            return None;
        }
        let everywhere = known.successor(Members::Everywhere, self.now);
        let mut proposal = match self.leads() {
            true if self.is_in_charge(node) => return None,
            true => known.clone(),
            false if self.lease.asks_everywhere && self.has_leases(everywhere) => {
                Configuration::of(everywhere)
            }
            false => return None,
        };
        proposal.proposed.push(proposal.successor(own, self.now));
        Some(proposal)
    }

    /// Whether majorities of all quorums of a handover have stored it.
    fn is_stored(&self, proposal: &Configuration) -> bool {
        let has_stored = |member| {
            let stored = self.granted(member).map(|it| &it.reply.configuration);
            stored.is_some_and(|stored| stored.as_ref() == Some(proposal))
        };
        let skipped = usize::from(!self.net.follows(Rule::HandOver));
        let mut quorums = proposal.quorums().skip(skipped);
        quorums.all(|quorum| self.net.has_majority(self.job, quorum, &has_stored))
    }

    /// Until when the leases of its own quorum let a node run the job.
    fn permitted_until(&self, node: ContainerId) -> Nanos {
        if self.lease.proposal.is_some() || !self.is_in_charge(node) {
            return 0;
        }
        let members = self.net.members_around(node).into_iter();
        let mut times: SmallVec<Nanos, 3> = members
            .map(|member| self.seated_until(member, self.lease.known.current))
            .collect();
        times.order_by_key(|until| Reverse(*until));
        times[times.len() / 2]
    }

    /// What members should store now; `None` unless this node leads.
    fn to_store(&self, node: ContainerId) -> Option<&Configuration> {
        match &self.lease.proposal {
            Some(proposal) => self.may_pursue(proposal).then_some(proposal),
            None => (self.permitted_until(node) > 0).then_some(&self.lease.known),
        }
    }

    /// Whether a quorum is there, but has forgotten whether it is in charge.
    fn must_ask_everywhere(&self) -> bool {
        let is_lost = |quorum: Quorum| {
            quorum.members == Members::Everywhere
                || self.has_leases(quorum) && !self.has_seats(quorum)
        };
        self.lease.valid_until <= self.now && self.lease.known.quorums().any(is_lost)
    }

    /// The members of the quorums that may be in charge, and of that of a node.
    fn members(&self, node: ContainerId) -> BTreeSet<ContainerId> {
        let known = self.lease.known.quorums();
        let known = known.filter_map(|quorum| self.net.members(self.job, quorum));
        known
            .flatten()
            .chain(self.net.members_around(node))
            .collect()
    }

    /// The route to a member that has answered lately.
    fn route(&self, member: ContainerId) -> Option<&Route> {
        let answer = self.lease.answers.get(&member)?;
        let is_recent = answer.reply.sent + self.net.usable_lease() / 4 * 3 > self.now;
        is_recent.then_some(&answer.route)
    }
}

impl Answer {
    /// The request that makes this member store a configuration, if it should and would.
    fn correction(&self, wanted: Option<&Configuration>, now: Nanos) -> Option<LeaseRequest> {
        let reply = &self.reply;
        let wanted = wanted.filter(|wanted| reply.configuration.as_ref() != Some(wanted))?;
        (reply.decision != LeaseDecision::Refused).then(|| LeaseRequest {
            sent: now,
            store: Some((reply.revision, wanted.clone())),
        })
    }
}

impl ContractNet {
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
    fn standing(&self, job: JobId) -> Option<Standing<'_>> {
        let holding = self.node.held.get(&job)?;
        holding.job().is_at_most_once().then(|| Standing {
            net: self.net,
            job: holding.job(),
            lease: &holding.quorum_lease,
            now: self.now,
        })
    }

    fn quorum_lease(&mut self, job: JobId) -> Option<&mut QuorumLease> {
        Some(&mut self.node.held.get_mut(&job)?.quorum_lease)
    }

    /// Until when a job may hold reservations; `None` if it needs no quorum lease for that.
    pub(super) fn quorum_lease_end(&self, job: JobId) -> Option<Nanos> {
        Some(self.standing(job)?.lease.valid_until)
    }

    /// A job runs here that no quorum member has heard of yet. Another node could claim it at once,
    /// but would wait a quarter of a lease for objections. So long it may run while it asks.
    pub(super) fn presume_quorum_lease(&mut self, job: JobId) {
        let until = self.now + self.net.usable_lease() / 4;
        if let Some(lease) = self.quorum_lease(job) {
            lease.valid_until = until;
        }
        self.wake(job, self.now);
    }

    /// When to ask the quorum members again. Shortly before the quorum lease expires, that is
    /// often. A job without a quorum lease asks less and less often, since each search for a quorum
    /// member reaches all nodes.
    pub(super) fn next_lease_request(&self, job: JobId) -> Nanos {
        let net = self.net;
        let now = self.now;
        let Some(valid_until) = self.quorum_lease_end(job) else {
            return Nanos::MAX;
        };
        let asks_since = self.asks_since(job);
        let pause = if net.are_fresh(valid_until, now) {
            Nanos::MAX
        } else {
            asks_since.map_or(0, |since| now - since) / 2
        };
        let next = now + pause.clamp(net.lease / 20, net.heartbeat_interval());
        // A message that arrives just when the lease expires must not put off the stop.
        if valid_until > now || valid_until == now && asks_since.is_none() {
            next.min(valid_until)
        } else {
            next
        }
    }

    /// Renews the quorum lease of a job, and stops the job when that has expired.
    pub(super) fn request_quorum_lease(&mut self, job: JobId) {
        let net = self.net;
        let now = self.now;
        let Some(valid_until) = self.quorum_lease_end(job) else {
            return;
        };
        let waited = self.asks_since(job).map_or(0, |since| now - since);
        if waited > net.lease / 2 && self.lacks_own_quorum(job) {
            // The next auction would end here again.
            self.node.abstains_until = now + 2 * net.lease;
            return self.place_again(job);
        }
        if waited > 2 * net.lease {
            // Another copy may have the quorum. If not, another node may reach more quorum members.
            self.release_quorum_lease(job);
            return self.ask_who_runs(job);
        }
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        if holding.runs() && valid_until <= now && net.follows(Rule::Fence) {
            return self.pause(job);
        }
        if holding.quorum_lease.attempt == 0 && !holding.job().has_one_task() {
            holding.quorum_lease.attempt =
                u32::from(self.node.incarnation) << 16 | holding.claim.version;
        }
        if valid_until <= now {
            let told = Configuration::of(holding.job().quorum);
            holding.quorum_lease.known.merge(&told);
        }
        self.ask_members(job);
        if self.asks_since(job).is_some() {
            self.wake(job, self.next_lease_request(job));
        }
    }

    /// Whether a job could be handed over to the quorum of this node, if only that answered.
    fn lacks_own_quorum(&self, job: JobId) -> bool {
        let members = self.net.members_around(self.node.id);
        self.standing(job).is_some_and(|standing| {
            standing.leads() && !is_majority(&members, &|it| standing.route(it).is_some())
        })
    }

    /// Requests the leases of all members whose word may count.
    fn ask_members(&mut self, job: JobId) {
        let now = self.now;
        let id = self.node.id;
        let Some(standing) = self.standing(job) else {
            return;
        };
        let lease = standing.lease;
        let attempt = lease.attempt;
        let kind = match self.asks_since(job) {
            None => MessageKind::Heartbeat,
            Some(since) if since < now => MessageKind::Retransmission,
            Some(_) => MessageKind::QuorumLease,
        };
        let plain = LeaseRequest {
            sent: now,
            store: None,
        };
        let wanted = standing.to_store(id);
        let members = standing.members(id);
        let mut requests = Vec::new();
        for (member, answer) in &lease.answers {
            let correction = answer.correction(wanted, now);
            if let Some(route) = standing.route(*member)
                && (correction.is_some() || members.contains(member))
            {
                let request = correction.unwrap_or_else(|| plain.clone());
                requests.push((*member, route.clone(), request));
            }
        }
        // A member that has not answered for some time must be searched for, unless the others are
        // enough.
        let needs_more = !self.net.are_fresh(lease.valid_until, now);
        let mut silent = SmallVec::new();
        for member in members {
            if standing.route(member).is_some() {
                continue;
            }
            let route = self.usual_route(member);
            if member != id && needs_more && (route.is_none() || lease.has_asked) {
                silent.push(member);
            } else if let Some(route) = route {
                requests.push((member, route, plain.clone()));
            }
        }
        let asks_everywhere = standing.must_ask_everywhere();
        let searched = if asks_everywhere {
            Some(Recipients::All)
        } else {
            (!silent.is_empty()).then_some(Recipients::Listed(silent))
        };

        if let Some(lease) = self.quorum_lease(job) {
            lease.has_asked = true;
            lease.asks_everywhere = asks_everywhere;
        }
        if let Some(recipients) = searched {
            let content = Content::RequestLease(Box::new(plain));
            self.flood(kind, &recipients, job, attempt, content);
        }
        // The answer of this node comes at once, and may settle the matter. So it is asked last.
        requests.order_by_key(|(member, ..)| *member == id);
        for (member, route, request) in requests {
            let content = Content::RequestLease(Box::new(request));
            self.post_as(kind, member, Some(route), job, attempt, content);
        }
    }

    /// The route to a member of the quorum of this node, or to a neighbour, if nothing has failed.
    fn usual_route(&self, to: ContainerId) -> Option<Route> {
        if to == self.node.id {
            return Some(Route::new());
        }
        let mut members = self.net.quorums.get(&self.node.id).into_iter().flatten();
        if let Some((_, route)) = members.find(|(member, _)| *member == to) {
            return Some(route.clone());
        }
        let mut links = self.node.own.links.iter();
        let position = links.position(|link| link.neighbour == to)?;
        Some(Route::from([position as u16]))
    }

    /// A member answers a request for its lease.
    pub(super) fn on_lease_reply(
        &mut self,
        (member, route): (ContainerId, Route),
        job: JobId,
        attempt: u32,
        mut reply: LeaseReply,
    ) {
        let net = self.net;
        let now = self.now;
        // This node has released that lease, or may have done so before it lost its memory.
        let restarted = (self.node.incarnation > 0).then_some(&self.node.started);
        let released = self.node.leases_released_at.get(&(job, member));
        if released.or(restarted).is_some_and(|at| reply.sent <= *at) {
            return;
        }
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        if reply.decision == LeaseDecision::Finished {
            let claim = holding.claim.in_phase(Phase::Done);
            return self.told_of_end(claim);
        }
        let (incarnation, _) = reply.revision;
        if holding.job().first_quorum.contains(&(member, incarnation)) {
            reply.configuration.get_or_insert_default();
        }
        let lease = &mut holding.quorum_lease;
        let order = |reply: &LeaseReply| (reply.sent, reply.revision);
        let last = lease.answers.get(&member);
        let is_late = last.is_some_and(|last| order(&reply) <= order(&last.reply));
        if !lease.has_asked || lease.attempt != attempt || is_late {
            return;
        }
        // While the job may run here, no other quorum can have taken over. What a member says of
        // one is left from a handover that failed.
        let before = lease.valid_until;
        let asked = lease.known.last();
        if let Some(stored) = reply.configuration.as_ref().filter(|_| before <= now) {
            lease.known.merge(stored);
        }
        let has_learned = lease.known.last() > asked && lease.proposal.is_none();
        let until = match reply.decision {
            LeaseDecision::Granted => reply.sent + net.usable_lease(),
            _ => 0,
        };
        let answer = Answer {
            reply,
            until,
            route,
            is_corrected: false,
        };
        lease.answers.insert(member, answer);

        self.hand_over(job);
        self.extend_quorum_lease(job);
        self.correct_members(job);
        if has_learned && self.asks_since(job).is_some() {
            self.ask_members(job);
        }
        self.use_quorum_lease(job, before);
    }

    /// Begins, gives up or commits the handover of a job to the quorum of this node.
    fn hand_over(&mut self, job: JobId) {
        let Some(standing) = self.standing(job) else {
            return;
        };
        if standing.lease.valid_until > self.now {
            return;
        }
        let begun = standing.lease.proposal.clone();
        let begun = begun.filter(|proposal| standing.may_pursue(proposal));
        let mut proposal = begun.or_else(|| standing.propose(self.node.id));
        let committed = proposal.take_if(|proposal| standing.is_stored(proposal));
        let Some(holding) = self.node.held.get_mut(&job) else {
            return;
        };
        let lease = &mut holding.quorum_lease;
        lease.proposal = proposal;
        if let Some(committed) = committed {
            lease.known = Configuration::of(committed.last());
        }
        // Whoever holds the job next begins to ask there.
        let current = lease.known.current;
        if current > holding.job().quorum && current.members != Members::Everywhere {
            Arc::make_mut(&mut holding.claim.job).quorum = current;
        }
    }

    /// Counts the leases of the quorum of this node. Once they let the job run, no others are
    /// needed.
    fn extend_quorum_lease(&mut self, job: JobId) {
        let id = self.node.id;
        let Some(until) = self.standing(job).map(|it| it.permitted_until(id)) else {
            return;
        };
        let own = self.net.members_around(id);
        let Some(lease) = self.quorum_lease(job).filter(|_| until > 0) else {
            return;
        };
        lease.valid_until = lease.valid_until.max(until);
        let attempt = lease.attempt;
        let others = lease.answers.extract_if(.., |it, _| !own.contains(it));
        let others = others.map(|(member, answer)| (member, Some(answer.route)));
        let others = others.collect();
        self.release_leases(job, attempt, others);
    }

    /// Tells the members what to store that store something else.
    fn correct_members(&mut self, job: JobId) {
        let Some(standing) = self.standing(job) else {
            return;
        };
        let attempt = standing.lease.attempt;
        let wanted = standing.to_store(self.node.id);
        let mut requests = Vec::new();
        for (member, answer) in &standing.lease.answers {
            if !answer.is_corrected
                && let Some(request) = answer.correction(wanted, self.now)
            {
                requests.push((*member, answer.route.clone(), request));
            }
        }
        let Some(lease) = self.quorum_lease(job) else {
            return;
        };
        for (member, ..) in &requests {
            let answer = lease.answers.entry(*member);
            answer.and_modify(|answer| answer.is_corrected = true);
        }
        requests.order_by_key(|(member, ..)| *member == self.node.id);
        for (member, route, request) in requests {
            let content = Content::RequestLease(Box::new(request));
            self.post(member, Some(route), job, attempt, content);
        }
    }

    /// Starts a job if it has a quorum lease now. That was valid until `before`.
    fn use_quorum_lease(&mut self, job: JobId, before: Nanos) {
        let Some(holding) = self.node.held.get(&job) else {
            return;
        };
        let after = holding.quorum_lease.valid_until;
        if holding.runs() && before < after && before < self.now + self.net.lease / 8 * 3 {
            // The nodes that run its other tasks have them only until the old quorum lease expires,
            // which may be before the next regular renewal.
            return self.renew_leases(job);
        }
        if after > self.now {
            self.start_with_quorum(job);
        }
    }

    /// A job will not run here, or not any more. The next node need not wait until the leases
    /// expire, unless the job has several tasks that may keep their reservations until then.
    pub(super) fn release_quorum_lease(&mut self, job: JobId) {
        let Some(standing) = self.standing(job) else {
            return;
        };
        let lease = standing.lease;
        let attempt = lease.attempt;
        let mut members = BTreeMap::new();
        if lease.has_asked && (standing.job.has_one_task() || lease.valid_until == 0) {
            // A member whose answer is still on its way has granted a lease, too.
            for member in standing.members(self.node.id) {
                members.insert(member, self.usual_route(member));
            }
            for (member, answer) in &lease.answers {
                members.insert(*member, Some(answer.route.clone()));
            }
        }
        if let Some(lease) = self.quorum_lease(job) {
            *lease = QuorumLease::default();
        }
        self.release_leases(job, attempt, members);
    }

    /// Gives members their leases back. Those without a route keep theirs until they expire, which
    /// is cheaper than a search.
    fn release_leases(
        &mut self,
        job: JobId,
        attempt: u32,
        members: BTreeMap<ContainerId, Option<Route>>,
    ) {
        if members.is_empty() {
            return;
        }
        let now = self.now;
        let lease = self.net.lease;
        self.node
            .leases_released_at
            .retain(|_, at| *at + lease > now);
        for (member, route) in members {
            if route.is_some() {
                self.node.leases_released_at.insert((job, member), now);
                self.post(member, route, job, attempt, Content::ReleaseLease(now));
            }
        }
    }

    /// A job has finished here. A node that has claimed it beyond a cut might otherwise get a
    /// quorum before it hears of that.
    pub(super) fn tell_quorum_of_end(&mut self, claim: &Claim) {
        let job = claim.job.id;
        let Some(lease) = self.quorum_lease(job).map(std::mem::take) else {
            return;
        };
        for (member, answer) in lease.answers {
            if member != self.node.id {
                let content = Content::Done(claim.clone());
                self.post(member, Some(answer.route), job, claim.version, content);
            }
        }
    }

    /// A job has finished for which this node has granted a lease, or which it has placed. Other
    /// nodes only need to know that if the job is in the log.
    pub(super) fn told_of_end(&mut self, claim: Claim) {
        let job = claim.job.id;
        if self.node.claims.get(job).is_some() {
            return self.hear(claim, None);
        }
        self.end(&claim.job);
        self.relinquish(job);
    }
}
