//! What a node knows about itself before it has received anything.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::time::Nanos;
use crate::{Attributes, AttributesRef, ContainerId, LinkOffer};

/// What a node knows about itself: its name, its attributes and its links.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Local {
    /// Its address in messages.
    pub id: ContainerId,
    /// Its name in the scenario.
    pub name: Arc<str>,
    /// Its attributes, among them its type and its resources.
    pub attributes: Attributes,
    /// See [`Host::incoming`].
    pub incoming: u32,
    /// One link per neighbour, in ascending order of their ids. Inputs and effects name a neighbour
    /// by its position here.
    pub links: Vec<LocalLink>,
    /// What its edges in the container offer to paths, at full capacity, in ascending order of
    /// their ids. It is empty if nothing in the scenario needs a path.
    pub offers: Vec<LinkOffer>,
}

/// A link to a neighbour, as the node at its near end can measure it.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct LocalLink {
    /// The node at the far end.
    pub neighbour: ContainerId,
    /// The mean time that a message takes to get there.
    pub latency: Nanos,
    /// The probability that a message on its way there is lost.
    pub loss: f64,
    /// Whether it only carries gossip, and has no edge in the container.
    pub is_shortcut: bool,
}

/// All that the bids of a node depend on, besides the [`Tender`](crate::Tender).
#[derive(Clone, Copy, Debug)]
pub struct Host<'a> {
    /// The node.
    pub id: ContainerId,
    /// Its attributes.
    pub attributes: AttributesRef<'a>,
    /// The number of its incoming edges in the container, which validators limit: directed edges
    /// that end here, and undirected edges.
    pub incoming: u32,
}

impl Local {
    /// The offers of the links that this node owns.
    pub fn owned_links(&self) -> impl Iterator<Item = &LinkOffer> {
        self.offers.iter().filter(|link| link.owner() == self.id)
    }

    /// The node as a host of request nodes.
    pub fn host(&self) -> Host<'_> {
        Host {
            id: self.id,
            attributes: self.attributes.as_ref(),
            incoming: self.incoming,
        }
    }
}
