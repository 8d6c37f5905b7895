//! The work of a plan: a request, jobs, or a mission.

use std::sync::Arc;

use crate::model::ContainerId;
use crate::parameter::WorkKinds;
use crate::workload::Workload;

/// What nodes bid on.
#[derive(Clone, Debug, Default)]
pub enum Work {
    /// The request of the problem. The run is judged by how that ends.
    #[default]
    Request,
    /// That request as a standing role, which several nodes may fill until the time limit. Such a
    /// run does not end when it falls silent.
    Role,
    /// Jobs that come and go.
    Jobs(Jobs),
    /// Robots carry that request out while they bid, instead of agreeing on a view of it.
    Mission,
}

impl Work {
    /// Its kind.
    pub fn kind(&self) -> WorkKinds {
        match self {
            Self::Request | Self::Role => WorkKinds::Request,
            Self::Jobs(_) => WorkKinds::Jobs,
            Self::Mission => WorkKinds::World,
        }
    }

    /// Whether each node holds a view of the request.
    pub fn has_views(&self) -> bool {
        self.kind() == WorkKinds::Request
    }

    /// Whether it is a request, and the run is judged by how that ends.
    pub fn is_one_request(&self) -> bool {
        matches!(self, Self::Request)
    }

    /// Its jobs, if it has any.
    pub fn jobs(&self) -> Option<&Jobs> {
        match self {
            Self::Jobs(jobs) => Some(jobs),
            _ => None,
        }
    }

    /// Its jobs, to be changed. Other work is replaced by an empty workload.
    pub fn jobs_mut(&mut self) -> &mut Jobs {
        match self {
            Self::Jobs(jobs) => jobs,
            other => {
                *other = Self::Jobs(Jobs::default());
                other.jobs_mut()
            }
        }
    }

    /// Whether it takes random choices, even on a network that has none.
    pub(super) fn is_random(&self) -> bool {
        match self {
            Self::Request | Self::Role => false,
            // Even with the same jobs, bids and the pauses between auctions can be random.
            Self::Jobs(jobs) => !jobs.workload.kinds.is_empty(),
            // Robots may explore and plan at random.
            Self::Mission => true,
        }
    }
}

impl From<Workload> for Work {
    fn from(workload: Workload) -> Self {
        Self::Jobs(Jobs {
            workload: workload.into(),
            ..Jobs::default()
        })
    }
}

/// Jobs that come and go, and where they come from.
#[derive(Clone, Debug, Default)]
pub struct Jobs {
    /// What they need, what they are worth, and when they arrive.
    pub workload: Arc<Workload>,
    /// Who submits them on demand. The workload then provides no job by itself.
    pub clients: Option<Clients>,
    /// The name of a protocol that their source runs beside them, on the request of the problem. It
    /// needs the network even if jobs do not, and a check explores it in their place.
    pub side_protocol: Option<&'static str>,
}

/// Clients that submit jobs and withdraw them: one for each kind of the workload.
#[derive(Clone, Debug)]
pub struct Clients {
    /// The field of the scenario that has them.
    pub field: &'static str,
    /// What messages call a client.
    pub noun: &'static str,
    /// What they call one of its jobs.
    pub job_noun: &'static str,
    /// Why it is not checked that none of their jobs is lost.
    pub why_unchecked: &'static str,
    /// The node at which each client runs.
    pub entries: Vec<ContainerId>,
}
