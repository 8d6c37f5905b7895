//! The successors of several states, worked out together.
//!
//! ```text
//! bursts ──▶ changes of nodes ──▶ their new local states ──▶ signatures ──▶ keys
//! ```
//!
//! Each step reads a large table. A batch takes one step for all successors before it takes the next, so that the waits for memory
//! overlap. Nine in ten successors are known to the graph already, so only their keys are made. Together with the drafts of the
//! [pool](super::pool), that saves more than a third of the time for a triangle with a loss and a crash.

use std::rc::Rc;

use smallvec::SmallVec;

use super::bare::MessageId;
use super::faults::FaultCount;
use super::graph::Reached;
use super::key::Signature;
use super::pool::{Action, Burst, Bursts, LocalId, Pool};
use crate::schedule::Step;

/// The state of all nodes.
pub struct State {
    pub locals: SmallVec<[LocalId; 4]>,
    /// Number of events on the way to it.
    pub events: u32,
    pub faults: FaultCount,
}

impl State {
    /// The state after a burst.
    pub fn after(&self, (silent, last): Burst, pool: &mut Pool<'_>) -> Self {
        let Action { steps, faults, sent } = pool.action(last);
        let (events, faults) = (self.events + silent.length + steps.len() as u32, self.faults.plus(*faults));
        let mut locals = SmallVec::from_slice(&self.locals);
        locals[steps[0].node.index()] = last.after;
        for position in 0..sent.len() {
            let (to, message) = pool.action(last).sent[position];
            locals[to.index()] = pool.expect(locals[to.index()], message);
        }
        Self { locals, events, faults }
    }

    /// Whether an action can happen, and the run can afford its faults.
    #[inline(always)]
    pub fn allows(&self, Action { steps, faults, .. }: &Action, pool: &Pool<'_>) -> bool {
        // A message to a node that is gone is lost anyway. That is no fault of the network, and single runs have no such step.
        let is_gone = |loss: &Step| pool.is_gone(self.locals[loss.node.index()]);
        *faults == FaultCount::default()
            || self.faults.plus(*faults).fits(pool.agents.rules.budget())
                && !(self.faults.crashes > 0 && steps[1..].iter().any(is_gone))
    }
}

/// A state that waits to be expanded. There can be millions, so it shares the nodes of the state before it.
#[derive(Clone)]
pub struct Open {
    pub before: Rc<State>,
    /// `None` if it is that state itself.
    pub burst: Option<Burst>,
}

impl Open {
    pub fn state(&self, pool: &mut Pool<'_>) -> Rc<State> {
        self.burst.map_or_else(|| Rc::clone(&self.before), |burst| Rc::new(self.before.after(burst, pool)))
    }

    /// Starts to load what [`Self::state`] looks up.
    pub fn prefetch(&self, pool: &Pool<'_>) {
        let Some((_, last)) = self.burst else { return };
        for (to, message) in &pool.action(last).sent {
            pool.prefetch_expected(self.before.locals[to.index()], *message);
        }
    }
}

struct Successor<'s> {
    before: &'s Rc<State>,
    burst: &'s Burst,
    /// The local state that the burst begins in.
    old: LocalId,
    events: u32,
    faults: FaultCount,
}

/// A message that a burst sends, and the local states of its receiver.
struct Change {
    successor: u32,
    node: u32,
    message: MessageId,
    old: LocalId,
    new: LocalId,
}

/// Successors whose keys are made together.
#[derive(Default)]
pub struct Batch<'s> {
    successors: Vec<Successor<'s>>,
    /// By successor. At first, that of the state before it.
    sums: Vec<Signature>,
    changes: Vec<Change>,
}

impl<'s> Batch<'s> {
    pub fn len(&self) -> usize {
        self.successors.len()
    }

    pub fn clear(&mut self) {
        self.successors.clear();
        self.sums.clear();
        self.changes.clear();
    }

    /// Adds the successors of a state whose nodes have these bursts.
    pub fn add(&mut self, before: &'s Rc<State>, nodes: &'s [Bursts], pool: &Pool<'_>) {
        let locals = &before.locals[..];
        for (own, (node, &old)) in nodes.iter().zip(locals).enumerate() {
            for burst @ (silent, last) in &*node.bursts {
                let action @ Action { steps, faults, sent } = pool.action(*last);
                if !before.allows(action, pool) {
                    continue;
                }
                pool.keys.prefetch(last.after);
                for &(to, message) in sent {
                    let old = if to.index() == own { last.after } else { locals[to.index()] };
                    pool.prefetch_expected(old, message);
                    self.changes.push(Change {
                        successor: self.len() as u32,
                        node: to.0,
                        message,
                        old,
                        new: old,
                    });
                }
                let events = before.events + silent.length + steps.len() as u32;
                self.successors.push(Successor {
                    before,
                    burst,
                    old,
                    events,
                    faults: before.faults.plus(*faults),
                });
            }
        }
        self.sums.resize(self.len(), pool.keys.signature(locals));
    }

    /// The keys and distances of all successors. Call it once, when all are added.
    pub fn reached(&mut self, pool: &mut Pool<'_>) -> Vec<Reached> {
        // A burst can send several messages to one node. So for each node, this has the last successor that changed it, and how.
        let mut latest = vec![(u32::MAX, 0); pool.agents.rules.container().len()];
        for change in &mut self.changes {
            let latest = &mut latest[change.node as usize];
            if latest.0 == change.successor {
                std::hint::cold_path();
                change.old = latest.1;
            }
            change.new = pool.expect(change.old, change.message);
            pool.keys.prefetch(change.new);
            *latest = (change.successor, change.new);
        }
        for Change { successor, old, new, .. } in &self.changes {
            pool.keys.replace(&mut self.sums[*successor as usize], *old, *new);
        }
        for (Successor { burst: (_, last), old, .. }, sum) in self.successors.iter().zip(&mut self.sums) {
            pool.keys.replace(sum, *old, last.after);
            pool.keys.prefetch_key(*sum);
        }
        let reached = |(next, sum): (&Successor<'_>, &Signature)| {
            let key = pool.keys.known_key(*sum).unwrap_or_else(|| {
                let state = next.before.after(*next.burst, pool);
                pool.keys.key(&state.locals)
            });
            Reached { key: next.faults.key_of(key), distance: next.events.into() }
        };
        self.successors.iter().zip(&self.sums).map(reached).collect()
    }

    /// The successor at this position.
    pub fn open(&self, position: usize) -> Open {
        let Successor { before, burst, .. } = self.successors[position];
        Open { before: Rc::clone(before), burst: Some(*burst) }
    }
}
