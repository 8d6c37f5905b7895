//! Bursts: the events at one node up to and including its next message.
//!
//! ```text
//! events of a node    receive, receive, timer + send │ receive + send │ receive, receive
//!                     └─────────── burst ──────────┘   └─── burst ──┘   └──── rest ────┘
//! ```
//!
//! An event that sends nothing is invisible to other nodes, so it commutes with everything that happens elsewhere. Every run can
//! therefore be reordered into bursts, with what a node receives after its last message at the very end. Each node sees the same
//! events in both orders, so both runs end alike, or neither ends. It is enough to explore runs made of bursts and, from each
//! state, to bring every node to rest without a further message where that is possible.

use std::collections::VecDeque;
use std::rc::Rc;

use huddle_agent::Insight;
use rustc_hash::FxHashSet;

use super::pool::{LocalId, Move, Pool};
use crate::schedule::{Step, StepKind};

/// Steps at one node that send nothing.
pub type Silent = Rc<[Step]>;

/// What can happen next at a node.
#[derive(Default)]
pub struct Bursts {
    /// Ways to the node's next message.
    pub bursts: Vec<(Silent, Move)>,
    /// Ways to rest without a further message, and the node at rest: the shortest for each view that the node can end with.
    pub rests: Vec<(Silent, LocalId)>,
    /// The shortest way to a state in which the agent cannot go on, and why.
    pub failure: Option<(Silent, String)>,
}

impl Bursts {
    /// Finds what can happen next in a local state. Without pruning, every event is a burst of its own.
    pub fn of<S: Insight>(pool: &mut Pool<'_, S>, from: LocalId) -> Self {
        let rules = pool.agents.rules;
        let mut found = Self::default();
        let (mut seen, mut views) = (FxHashSet::default(), FxHashSet::default());
        // Breadth first, so that the shortest way to each outcome comes first.
        let mut open = VecDeque::from([(from, Silent::default())]);
        while let Some((id, silent)) = open.pop_front() {
            let local = &pool.locals[id as usize];
            if let Some(reason) = rules.strategy.failure(&local.agent.value) {
                return Self { failure: Some((silent, reason)), ..found };
            }
            if local.is_at_rest(rules) && views.insert(rules.strategy.fingerprint(&local.agent.value)) {
                found.rests.push((Rc::clone(&silent), id));
            }
            for next in pool.moves(id).iter() {
                if !pool.agents.pruned || !next.sent.is_empty() || next.steps.len() > 1 {
                    found.bursts.push((Rc::clone(&silent), next.clone()));
                } else if seen.insert(next.after) {
                    open.push_back((next.after, silent.iter().chain(&next.steps).copied().collect()));
                }
            }
        }
        // A node crashes before any event that would send nothing, because the crash would erase its effect.
        if rules.budget().crashes > 0 {
            found.bursts.extend(pool.step(from, StepKind::Crash).map(|crash| (Silent::default(), crash)));
        }
        found
    }
}
