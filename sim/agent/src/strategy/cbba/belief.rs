//! A node's beliefs: the winning bid (y in the paper) and the winner (z) of each request node.

use std::cmp::Reverse;
use std::sync::Arc;

use huddle_problem::model::{ContainerId, Credits, RequestId};
use huddle_problem::random::mix;
use serde::{Deserialize, Serialize};

use crate::strategy::common::view_fingerprint;

/// A winning bid and its bidder.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Win {
    /// The container node that holds the request node.
    pub node: ContainerId,
    /// The base credits with which it has won.
    pub credits: Credits,
}

impl Win {
    /// Whether this bid is higher than another or, with equal credits, of the lower node.
    pub fn beats(&self, other: &Win) -> bool {
        (self.credits, Reverse(self.node)) > (other.credits, Reverse(other.node))
    }
}

/// The beliefs of one node, by request node; `None` if it knows of no bid. Messages share them
/// until they change.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Beliefs {
    wins: Arc<[Option<Win>]>,
}

impl Beliefs {
    /// The beliefs of a node that knows of no bid.
    pub fn none(requests: usize) -> Self {
        Self {
            wins: vec![None; requests].into(),
        }
    }

    /// All beliefs, by request node.
    pub fn all(&self) -> &[Option<Win>] {
        &self.wins
    }

    /// The belief about one request node.
    pub fn of(&self, request: RequestId) -> Option<Win> {
        self.wins[request.index()]
    }

    /// Changes a belief. Messages that were sent keep the old one.
    pub fn set(&mut self, request: RequestId, win: Option<Win>) {
        if self.of(request) != win {
            Arc::make_mut(&mut self.wins)[request.index()] = win;
        }
    }

    /// The winner of each request node: the node's view.
    pub fn winners(&self) -> impl Iterator<Item = Option<ContainerId>> {
        self.wins.iter().map(|win| win.map(|win| win.node))
    }

    /// Equal for equal winners with equal bids.
    pub fn fingerprint(&self) -> u64 {
        let bid = |win: &Option<Win>| win.map_or(i64::MIN, |win| win.credits.micros()) as u64;
        self.wins
            .iter()
            .fold(view_fingerprint(self.winners()), |sum, win| {
                mix(sum ^ bid(win))
            })
    }
}
