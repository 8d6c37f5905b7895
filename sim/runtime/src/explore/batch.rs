//! The successors of several states, worked out together.
//!
//! ```text
//! bursts ──▶ changes of nodes ──▶ their new local states ──▶ signatures ──▶ keys ──▶ graph
//! └──────────── with the pool, on one thread ──────────┘     └─── without it, on another ──┘
//! ```
//!
//! Each step reads a large table. A batch takes one step for all successors before it takes the
//! next, so that the waits for memory overlap. Nine in ten successors are known to the graph
//! already, so only their keys are made. Together with the drafts of the [pool](super::pool), that
//! saves more than a third of the time for a triangle with a loss and a crash. The second thread
//! saves a quarter of the rest. It enters the batches in their order, so the graph is the same as
//! without it.

use std::mem::take;
use std::sync::Arc;
use std::sync::mpsc::sync_channel;
use std::thread;

use smallvec::SmallVec;

use super::bare::MessageId;
use super::faults::FaultCount;
use super::graph::{Graph, Reached, StateId};
use super::key::{Described, Keys, Signature};
use super::pool::{Action, Burst, Bursts, LocalId, Pool};
use crate::schedule::Step;

/// The second thread falls behind whenever one of its tables grows. Then this many strides, divided
/// by the number of nodes, may wait for it. With more nodes, a stride takes more memory.
const MAX_WAITING: usize = 100;

/// The state of all nodes.
#[derive(Clone)]
pub struct State {
    pub locals: SmallVec<[LocalId; 4]>,
    /// Number of events on the way to it.
    pub events: u32,
    pub faults: FaultCount,
}

impl State {
    /// The state after a burst.
    pub fn after(&self, (silent, last): Burst, pool: &mut Pool<'_>) -> Self {
        let Action {
            steps,
            faults,
            sent,
        } = pool.action(last);
        let events = self.events + silent.length + steps.len() as u32;
        let faults = self.faults.plus(*faults);
        let mut locals = SmallVec::from_slice(&self.locals);
        locals[steps[0].node.index()] = last.after;
        for position in 0..sent.len() {
            let (to, message) = pool.action(last).sent[position];
            locals[to.index()] = pool.expect(locals[to.index()], message);
        }
        Self {
            locals,
            events,
            faults,
        }
    }

    /// Whether an action can happen, and the run can afford its faults.
    #[inline(always)]
    pub fn allows(&self, Action { steps, faults, .. }: &Action, pool: &Pool<'_>) -> bool {
        // A message to a node that is gone is lost anyway. That is no fault of the network, and
        // single runs have no such step.
        let is_gone = |loss: &Step| pool.is_gone(self.locals[loss.node.index()]);
        *faults == FaultCount::default()
            || self.faults.plus(*faults).fits(pool.agents.rules.budget())
                && !(self.faults.crashes > 0 && steps[1..].iter().any(is_gone))
    }
}

/// A state that waits to be expanded. There can be millions.
pub enum Open {
    Whole(State),
    /// A state of many nodes is kept as the state before it and a burst, which saves memory.
    After(Arc<State>, Burst),
}

impl Open {
    /// These states in full.
    pub fn states(open: Vec<(StateId, Self)>, pool: &mut Pool<'_>) -> Vec<(StateId, State)> {
        let state = |(id, open)| match open {
            Self::Whole(state) => (id, state),
            Self::After(before, burst) => (id, before.after(burst, pool)),
        };
        open.into_iter().map(state).collect()
    }
}

struct Successor {
    /// The position of the state before it in the batch.
    before: u32,
    burst: Burst,
    /// The node of the burst.
    node: u32,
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
struct Batch {
    states: Vec<State>,
    /// By state, its position in the graph, and where its successors end.
    ends: Vec<(StateId, usize)>,
    successors: Vec<Successor>,
    changes: Vec<Change>,
}

/// The successors of a stride of states, with all that it takes to enter them without the pool.
pub struct Batches {
    batches: Vec<Batch>,
    new_locals: Described,
}

impl Batches {
    /// The successors of these states. Each state comes with the bursts of its nodes.
    pub fn of<'s>(
        states: impl Iterator<Item = ((StateId, State), &'s [Bursts])>,
        pool: &mut Pool<'_>,
    ) -> Self {
        let mut states = states.peekable();
        let mut batch = Batch::default();
        let mut batches = Vec::new();
        while let Some(((id, state), nodes)) = states.next() {
            batch.add(&state, nodes, pool);
            batch.states.push(state);
            batch.ends.push((id, batch.successors.len()));
            if batch.successors.len() >= 256 || states.peek().is_none() {
                batches.push(batch.finish(pool));
            }
        }
        Self {
            batches,
            new_locals: take(&mut pool.described),
        }
    }

    pub fn successors(&self) -> u64 {
        self.batches
            .iter()
            .map(|batch| batch.successors.len() as u64)
            .sum()
    }

    /// Makes the keys of the successors, and enters them. All earlier batches of the pool must be
    /// entered.
    pub fn enter(self, keys: &mut Keys, graph: &mut Graph<Open>) {
        keys.add(self.new_locals);
        for batch in &self.batches {
            batch.enter(keys, graph);
        }
    }
}

/// Enters batches while this thread makes the next ones. If the system refuses a thread, all the
/// work is left to the caller.
pub fn enter_on_second_thread(
    mut work: impl Iterator<Item = Batches>,
    nodes: usize,
    keys: &mut Keys,
    graph: &mut Graph<Open>,
) {
    thread::scope(|scope| {
        let (sender, receiver) = sync_channel::<Batches>(MAX_WAITING.div_ceil(nodes));
        let enter = || {
            for batches in receiver {
                batches.enter(keys, graph);
            }
        };
        if thread::Builder::new().spawn_scoped(scope, enter).is_ok() {
            // This only fails if the thread has panicked, and then the scope panics too.
            _ = work.try_for_each(|batches| sender.send(batches));
        }
    });
}

impl Batch {
    /// Adds the successors of a state whose nodes have these bursts.
    fn add(&mut self, before: &State, nodes: &[Bursts], pool: &Pool<'_>) {
        let locals = &before.locals[..];
        for (node, own) in nodes.iter().zip(0..) {
            for &burst @ (silent, last) in &*node.bursts {
                let action @ Action {
                    steps,
                    faults,
                    sent,
                } = pool.action(last);
                if !before.allows(action, pool) {
                    continue;
                }
                let successor = self.successors.len() as u32;
                for &(to, message) in sent {
                    let old = if to.0 == own {
                        last.after
                    } else {
                        locals[to.index()]
                    };
                    self.changes.push(Change {
                        successor,
                        node: to.0,
                        message,
                        old,
                        new: old,
                    });
                }
                let events = before.events + silent.length + steps.len() as u32;
                let faults = before.faults.plus(*faults);
                self.successors.push(Successor {
                    before: self.states.len() as u32,
                    burst,
                    node: own,
                    events,
                    faults,
                });
            }
        }
    }

    /// Finds the new local states of the receivers, and moves everything to another batch.
    fn finish(&mut self, pool: &mut Pool<'_>) -> Self {
        let Self {
            states,
            ends,
            successors,
            changes,
        } = self;
        // A burst can send several messages to one node. So for each node, this has the last
        // successor that changed it, and how.
        let mut latest = vec![(u32::MAX, 0); pool.agents.rules.container().len()];
        for change in &mut *changes {
            let latest = &mut latest[change.node as usize];
            if latest.0 == change.successor {
                std::hint::cold_path();
                change.old = latest.1;
            }
            change.new = pool.expect(change.old, change.message);
            *latest = (change.successor, change.new);
        }
        // This batch keeps its memory. Memory that the other core has read is slow to write piece
        // by piece.
        Self {
            states: states.split_off(0),
            ends: ends.split_off(0),
            successors: successors.split_off(0),
            changes: changes.split_off(0),
        }
    }

    fn enter(&self, keys: &mut Keys, graph: &mut Graph<Open>) {
        let before = Vec::from_iter(
            self.states
                .iter()
                .map(|state| keys.signature(&state.locals)),
        );
        let mut sums = Vec::from_iter(
            self.successors
                .iter()
                .map(|next| before[next.before as usize]),
        );
        for Change {
            successor,
            old,
            new,
            ..
        } in &self.changes
        {
            keys.replace(&mut sums[*successor as usize], *old, *new);
        }
        for (
            Successor {
                before,
                burst: (_, last),
                node,
                ..
            },
            sum,
        ) in self.successors.iter().zip(&mut sums)
        {
            keys.replace(
                sum,
                self.states[*before as usize].locals[*node as usize],
                last.after,
            );
        }
        let reached = |(position, (next, sum)): (usize, (&Successor, &Signature))| {
            let key = keys
                .known_key(*sum)
                .unwrap_or_else(|| keys.key(&self.successor(position).locals));
            Reached {
                key: next.faults.key_of(key),
                distance: next.events.into(),
            }
        };
        let reached = Vec::from_iter(self.successors.iter().zip(&sums).enumerate().map(reached));
        let mut shared = vec![None; self.states.len()];
        graph.enter(&reached, &self.ends, |position| {
            let Successor { before, burst, .. } = self.successors[position];
            let state = &self.states[before as usize];
            let shared = &mut shared[before as usize];
            if state.locals.spilled() {
                Open::After(
                    Arc::clone(shared.get_or_insert_with(|| Arc::new(state.clone()))),
                    burst,
                )
            } else {
                Open::Whole(self.successor(position))
            }
        });
    }

    /// The successor at this position in full.
    fn successor(&self, position: usize) -> State {
        let Successor {
            before,
            burst: (_, last),
            node,
            events,
            faults,
        } = self.successors[position];
        let mut locals = SmallVec::from_slice(&self.states[before as usize].locals);
        locals[node as usize] = last.after;
        let first = self
            .changes
            .partition_point(|change| (change.successor as usize) < position);
        for change in self.changes[first..]
            .iter()
            .take_while(|change| change.successor as usize == position)
        {
            locals[change.node as usize] = change.new;
        }
        State {
            locals,
            events,
            faults,
        }
    }
}
