//! The global states of a check of convergence.

use std::rc::Rc;

use smallvec::SmallVec;

use super::faults::FaultCount;
use super::key::Key;
use super::pool::{Action, LocalId, MacroStep, Pool};
use huddle_runtime::schedule::Step;

/// The state of all nodes.
#[derive(Clone)]
pub struct State {
    /// By node.
    pub locals: SmallVec<LocalId, 4>,
    /// The number of events in the run that led here. It is not part of the key.
    pub events: u32,
    pub faults: FaultCount,
}

impl State {
    pub fn key(&self, pool: &mut Pool<'_>) -> Key {
        self.faults.key_of(pool.key(&self.locals))
    }

    /// Whether the faults of an action are possible here, and within the budget.
    #[inline]
    pub fn allows(&self, action: &Action, pool: &Pool<'_>) -> bool {
        if action.faults == FaultCount::default() {
            return true;
        }
        // A message to a node that is gone is lost anyway. That is no fault of the network, and
        // single runs have no such step.
        let is_to_gone_node = |loss: &Step| pool.is_gone(self.locals[loss.node.index()]);
        let losses = &action.steps[1..];
        self.faults
            .plus(action.faults)
            .fits(pool.agents.rules.budget())
            && !(self.faults.crashes > 0 && losses.iter().any(is_to_gone_node))
    }

    /// The state after a macro step: its node has moved on, and its messages are in flight.
    pub fn after(&self, step: MacroStep, pool: &mut Pool<'_>) -> Self {
        let action = pool.action(step.last);
        let mut next = Self {
            locals: SmallVec::from(self.locals.as_slice()),
            events: self.events + step.prefix.length + action.steps.len() as u32,
            faults: self.faults.plus(action.faults),
        };
        next.locals[action.steps[0].node.index()] = step.last.after;
        for position in 0..action.sent.len() {
            let (to, message) = pool.action(step.last).sent[position];
            next.locals[to.index()] = pool.enqueue(next.locals[to.index()], message);
        }
        next
    }
}

/// A state in the frontier. Siblings share their parent, so that millions of them fit into memory
/// however many nodes there are.
pub enum Unexpanded {
    Whole(State),
    After(Rc<State>, MacroStep),
}

impl Unexpanded {
    pub fn into_state(self, pool: &mut Pool<'_>) -> State {
        match self {
            Self::Whole(state) => state,
            Self::After(parent, step) => parent.after(step, pool),
        }
    }
}
