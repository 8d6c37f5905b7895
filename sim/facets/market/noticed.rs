//! The faults that nodes have noticed. Only these can change a price: until a node begins a new
//! auction, it holds the bids of rivals that have crashed since the last one began.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use huddle_problem::event::{Event, EventKind, MessageKind};
use huddle_problem::faults::{FaultTimeline, surviving_problem};
use huddle_problem::model::{ContainerId, Instance};
use huddle_problem::plan::Nanos;
use huddle_problem::run::Pricing;

/// The bits of a price's version below those of its epoch: see [`EventKind::Price`].
const VERSION_BITS: u32 = 36;

/// The epoch in which a price of this version was set.
pub fn epoch_of(version: u64) -> u64 {
    version >> VERSION_BITS
}

/// Who has taken part in the current auction.
#[derive(Clone, Debug, Default)]
pub struct Noticed {
    /// The epoch of each node's last price.
    epochs: BTreeMap<ContainerId, u64>,
    /// When a node last showed that it has started over; 0 if none has.
    restarted_at: Nanos,
    /// The nodes that have ever taken part.
    bidders: BTreeSet<ContainerId>,
    /// When each node last crashed or left.
    stopped_at: BTreeMap<ContainerId, Nanos>,
}

impl Noticed {
    pub fn observe(&mut self, event: &Event, pricing: Pricing) {
        match event.kind {
            EventKind::Started if pricing == Pricing::Subsidised => {
                self.bidders.insert(event.node);
            }
            // Nobody holds the opening bids of a node that crashes before it sends them.
            EventKind::Sent {
                kind: MessageKind::Bids,
                ..
            } if pricing == Pricing::StandingBids => {
                self.bidders.insert(event.node);
            }
            EventKind::Price { version, .. } if version > 0 => {
                let epoch = epoch_of(version);
                if self.epochs.insert(event.node, epoch).unwrap_or(0) != epoch {
                    self.restarted_at = event.at;
                }
            }
            EventKind::Stopped => {
                self.stopped_at.insert(event.node, event.at);
            }
            _ => {}
        }
    }

    /// The problem that is `left` at a moment, with the nodes and links whose loss is unnoticed.
    pub fn problem(&self, timeline: &FaultTimeline, left: &Instance, now: Nanos) -> Arc<Instance> {
        let whole = timeline.problem(now);
        let works = |link, at| !timeline.is_cut(&whole.container, link, at, at);
        let is_left = |node| left.container.component_of(node).is_some();
        let has_taken_part = |node| {
            let stopped_at = self.stopped_at.get(&node);
            self.bidders.contains(&node) && stopped_at.is_none_or(|at| *at > self.restarted_at)
        };
        let (components, _) = surviving_problem(
            whole,
            |node| is_left(node) || has_taken_part(node),
            |link| works(link, self.restarted_at),
        );

        // The bids made in a partition are lost with its last node.
        let remembered = components.all().iter();
        let remembered = remembered.filter(|nodes| nodes.iter().any(|node| is_left(*node)));
        let remembered: BTreeSet<ContainerId> = remembered.flatten().copied().collect();
        let (_, problem) = surviving_problem(
            whole,
            |node| remembered.contains(&node),
            |link| works(link, self.restarted_at) || works(link, now),
        );
        problem
    }
}
