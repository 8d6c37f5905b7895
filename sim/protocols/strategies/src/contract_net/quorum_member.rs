//! What a member of a quorum does: it grants a lease to one node at a time, and stores the
//! configuration that the holder of this lease gives it. It need not know the job for that.

use huddle_model::ContainerId;
use huddle_model::time::Nanos;
use serde::{Deserialize, Serialize};

use super::quorum::Configuration;
use super::{JobId, Step};

/// The incarnation of a member, and a number that rises whenever it grants its lease to another
/// node, or stores a configuration.
pub type Revision = (u16, u32);

/// Asks a member for its lease on a job.
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct LeaseRequest {
    /// When it was sent, by the sender's clock.
    pub sent: Nanos,
    /// A configuration that the member should store, if it still has this revision. A request that
    /// comes late must not undo what a later holder has stored, nor give a seat to a member that
    /// has forgotten that.
    pub store: Option<(Revision, Configuration)>,
}

/// Answers a [`LeaseRequest`].
#[derive(Clone, Hash, Debug, Serialize, Deserialize)]
pub struct LeaseReply {
    /// When the request was sent.
    pub sent: Nanos,
    /// Whether the lease is granted.
    pub decision: LeaseDecision,
    /// The revision of the member, after this request.
    pub revision: Revision,
    /// What it stores; `None` if it has been given nothing in this incarnation.
    pub configuration: Option<Configuration>,
}

/// What a member says to a request for its lease.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum LeaseDecision {
    /// The lease is granted, from the time of the request.
    Granted,
    /// The member has lost its memory less than a lease ago, so an earlier lease may still count.
    /// It stores a configuration all the same.
    Deferred,
    /// Another node has the lease.
    Refused,
    /// The job has finished.
    Finished,
}

/// What a member keeps about a job. It is never dropped: a member of the first quorum would then
/// seem never to have heard of a handover.
#[derive(Clone, Hash)]
pub struct Grant {
    /// To which node it has granted the lease, and for which attempt.
    to: (ContainerId, u32),
    /// When that node last asked for it, by its own clock.
    asked: Nanos,
    /// When it ends; 0 if it was released.
    until: Nanos,
    revision: u32,
    configuration: Option<Configuration>,
}

impl Grant {
    /// A lease that a node has released at this time, by its own clock.
    fn released(to: (ContainerId, u32), asked: Nanos) -> Self {
        Self {
            to,
            asked,
            until: 0,
            revision: 0,
            configuration: None,
        }
    }

    /// Grants the lease, unless another node has it, or this one has released it since it asked.
    fn renew(&mut self, to: (ContainerId, u32), sent: Nanos, now: Nanos, lease: Nanos) -> bool {
        if self.to == to {
            if self.until == 0 && sent <= self.asked {
                return false;
            }
            self.asked = self.asked.max(sent);
        } else {
            if self.until > now {
                return false;
            }
            self.to = to;
            self.asked = sent;
            self.revision += 1;
        }
        self.until = now + lease;
        true
    }
}

impl Step<'_> {
    /// A node requests a lease from this member, for an attempt to run a job.
    pub(super) fn on_lease_request(
        &mut self,
        to: (ContainerId, u32),
        job: JobId,
        request: LeaseRequest,
    ) -> LeaseReply {
        let now = self.now;
        let lease = self.net.lease;
        let incarnation = self.node.incarnation;
        let LeaseRequest { sent, store } = request;
        let grant = self.node.grants.entry(job).or_insert_with(|| Grant {
            until: now + lease,
            ..Grant::released(to, sent)
        });
        let decision = if self.node.over.contains(&job) {
            LeaseDecision::Finished
        } else if !grant.renew(to, sent, now, lease) {
            LeaseDecision::Refused
        } else if incarnation > 0 && now < self.node.started + lease {
            LeaseDecision::Deferred
        } else {
            LeaseDecision::Granted
        };
        if matches!(decision, LeaseDecision::Granted | LeaseDecision::Deferred)
            && let Some((revision, configuration)) = store
            && revision == (incarnation, grant.revision)
        {
            grant.revision += 1;
            grant.configuration = Some(configuration);
        }
        LeaseReply {
            sent,
            decision,
            revision: (incarnation, grant.revision),
            configuration: grant.configuration.clone(),
        }
    }

    /// A node releases its lease. If it has asked again since then, this message is late.
    pub(super) fn on_lease_release(&mut self, from: (ContainerId, u32), job: JobId, sent: Nanos) {
        // It stays as one that has ended, since copies of earlier requests may still arrive.
        let grants = &mut self.node.grants;
        let grant = grants.entry(job).or_insert(Grant::released(from, sent));
        let is_void = if grant.to == from {
            grant.asked <= sent
        } else {
            grant.until <= self.now
        };
        if is_void {
            grant.to = from;
            grant.asked = sent;
            grant.until = 0;
            grant.revision += 1;
        }
    }
}
