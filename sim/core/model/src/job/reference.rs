//! What a bid can depend on that the kind of a job does not say, and its names in formulas.

use super::{Distance, Kind, Worth};
use crate::time::{MILLISECOND, Nanos, SECOND};
use crate::{ContainerId, Credits};

/// The name by which a formula reads the worth of a job.
pub const JOB_WORTH: &str = "job.worth";
/// The same for the fewest hops from its entry to the bidding node.
pub const JOB_HOPS: &str = "job.hops";
/// The same for the least mean latency, in milliseconds.
pub const JOB_LATENCY: &str = "job.latency";
/// The same for its run time, in seconds.
pub const JOB_LIFETIME: &str = "job.lifetime";
/// All of these names.
pub const JOB_FACTS: [&str; 4] = [JOB_WORTH, JOB_HOPS, JOB_LATENCY, JOB_LIFETIME];

/// One job, as far as bids can depend on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct JobRef {
    /// Its number.
    pub id: u32,
    /// The most that its owner pays; `None` if it accepts any bid.
    pub worth: Option<Credits>,
    /// The node at which it has arrived.
    pub entry: ContainerId,
    /// How long it runs; `None` if it never ends, or if nodes are not told.
    pub lifetime: Option<Nanos>,
}

impl JobRef {
    /// Stands for any job of a kind. Formulas read the mean worth of that kind, a lifetime of a
    /// second, [`Distance::TYPICAL`] and the mean of each draw. No bidder is asked.
    pub const ANY: Self = Self {
        id: u32::MAX,
        worth: None,
        entry: ContainerId(0),
        lifetime: Some(SECOND),
    };

    /// Whether its owner accepts bids of this sum. A worth of 10 is a reserve of −10.
    pub fn accepts(self, bid: Credits) -> bool {
        self.worth.is_none_or(|worth| bid + worth >= Credits::ZERO)
    }

    /// What one of the [`JOB_FACTS`] stands for at a node that is this far from the entry; `None` if
    /// it is missing.
    pub fn fact(self, name: &str, kind: &Kind, distance: Option<Distance>) -> Option<f64> {
        match name {
            JOB_WORTH => match self.worth {
                Some(worth) => Some(worth.to_f64()),
                None => kind.worth.map(Worth::mean),
            },
            JOB_HOPS => Some(distance?.hops.into()),
            JOB_LATENCY => Some(distance?.latency as f64 / MILLISECOND as f64),
            JOB_LIFETIME => Some(self.lifetime? as f64 / SECOND as f64),
            _ => None,
        }
    }
}
