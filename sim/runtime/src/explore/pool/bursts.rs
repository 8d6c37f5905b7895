//! What can happen next at a node is computed once per local state, however many system states
//! share it. It is a set of *bursts*: the events at the node up to and including its next message.
//!
//! ```text
//! events of a node    receive, receive, timer + send │ receive + send │ receive, receive
//!                     └─────────── burst ──────────┘   └─── burst ──┘   └──── rest ────┘
//! ```
//!
//! An event that sends nothing is invisible to other nodes, so it commutes with everything that
//! happens elsewhere. Every run can therefore be reordered into bursts, with what a node receives
//! after its last message at the very end. Each node sees the same events in both orders, so both
//! runs end alike, or neither ends. It is enough to explore runs made of bursts and, from each
//! state, to bring every node to rest without a further message where that is possible. A node can
//! also stay busy for ever without sending anything, so a timer on a cycle of silent events ends a
//! burst, too.
//!
//! A check with faults has millions of bursts. So they are kept as numbers, and of bursts that end
//! alike only one is followed. The states in the middle of a burst are not stored, since working
//! them out again is faster than waiting for memory.

use std::ops::Range;
use std::rc::Rc;

use huddle_agent::Strategy;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Draft, LocalId, Move, Pool};
use crate::explore::bare::{Arrival, Bare, BareId, BareMove, Event, MessageId, MoveKind};
use crate::explore::cycle::on_cycles;
use crate::explore::faults::FaultCount;
use crate::explore::key::Key;
use crate::explore::local::Local;
use crate::schedule::{Step, StepKind};

/// The most states that one node may reach without sending anything. A node that counts the ticks
/// of a timer reaches ever more.
pub const MAX_SILENT: usize = 100_000;

/// The memory of a [`Walk`] with more states is not reused: clearing its tables would slow down all
/// later ones.
const MAX_REUSED: usize = 1_000;

/// The time-out for a message of an action, and that action with the loss of the message and with
/// the loss of its acknowledgement.
pub type Loss = (MessageId, [u32; 2]);

/// Steps at one node that send nothing.
#[derive(Clone, Copy, Default)]
pub struct Silent {
    pub length: u32,
    /// The position of the last one among the trails.
    last: u32,
}

/// A way to the next message of a node.
pub type Burst = (Silent, Move);

/// What can happen next at a node.
#[derive(Clone)]
pub struct Bursts {
    pub bursts: Rc<[Burst]>,
    /// Its part of the [rests](Pool::rests).
    pub rests: Range<u32>,
    /// Bursts that a run cannot afford after so many faults are left out.
    spent: FaultCount,
}

/// The search for the bursts of one local state. The next one reuses its memory.
#[derive(Default)]
pub struct Walk {
    /// Whether bursts that end like an earlier one are kept.
    keeps_all: bool,
    /// The states that silent steps lead to, nearest first, and their positions.
    states: Vec<(Silent, Draft)>,
    positions: FxHashMap<Key, u32>,
    /// The silent timers: between which of these states, and their actions.
    ticks: Vec<((u32, u32), u32)>,
    /// The bursts with their last actions, and the keys of how they end.
    ends: Vec<(Silent, u32, Draft)>,
    end_keys: FxHashSet<Key>,
    arrivals: Vec<Arrival>,
    bursts: Vec<Burst>,
}

impl Pool<'_> {
    /// Silent steps one by one, and then those of a move.
    pub fn steps(&self, Silent { length, mut last }: Silent, then: Option<Move>) -> Vec<Step> {
        let mut steps = Vec::new();
        for _ in 0..length {
            let action;
            (action, last) = self.trails[last as usize];
            steps.push(self.actions[action as usize].steps[0]);
        }
        steps.reverse();
        steps.extend(then.iter().flat_map(|then| &self.action(*then).steps));
        steps
    }

    /// What can happen next in a local state, in a run that has had these faults. It may include
    /// bursts with too many. Of those that send the same messages and end alike, it has only the
    /// first.
    #[inline(always)]
    pub fn bursts(&mut self, id: LocalId, faults: FaultCount) -> Bursts {
        let spent = match &self.bursts[id as usize] {
            Some(known)
                if known.spent.losses <= faults.losses && known.spent.crashes <= faults.crashes =>
            {
                return known.clone();
            }
            Some(known) => known.spent.least(faults),
            None => faults,
        };
        let found = self.find_bursts(id, spent, false);
        self.bursts[id as usize].insert(found).clone()
    }

    /// The same with all bursts. Without pruning, every event is a burst of its own.
    pub fn all_bursts(&mut self, id: LocalId, faults: FaultCount) -> Bursts {
        self.find_bursts(id, faults, true)
    }

    fn find_bursts(&mut self, from: LocalId, spent: FaultCount, keeps_all: bool) -> Bursts {
        if self.failure(from).is_some() {
            return Bursts {
                bursts: Rc::default(),
                rests: 0..0,
                spent,
            };
        }
        let budget = self.agents.rules.budget();
        let first_rest = self.rests.len() as u32;
        let mut walk = self.walk.take().unwrap_or_default();
        walk.keeps_all = keeps_all;
        self.walk_from(from, &mut walk);
        // Timers can keep a node busy for ever without a message. As bursts, they make a cycle in
        // the graph.
        for ((from, to), action) in on_cycles(std::mem::take(&mut walk.ticks), |tick| tick.0)
            .into_iter()
            .flatten()
        {
            walk.ends.push((
                walk.states[from as usize].0,
                action,
                walk.states[to as usize].1.clone(),
            ));
        }
        for (silent, action, after) in walk.ends.drain(..) {
            let last = Move {
                action,
                after: self.store(after),
            };
            self.add_with_losses(
                &mut walk.bursts,
                (silent, last),
                budget.losses - spent.losses,
            );
        }
        // A node crashes before any event that would send nothing, because the crash would erase
        // its effect.
        if budget.crashes > spent.crashes {
            walk.bursts.extend(
                self.step(from, StepKind::Crash)
                    .map(|crash| (Silent::default(), crash)),
            );
        }
        let bursts = walk.bursts.drain(..).collect();
        self.walk = Some(walk).filter(|walk| walk.states.len() <= MAX_REUSED);
        Bursts {
            bursts,
            rests: first_rest..self.rests.len() as u32,
            spent,
        }
    }

    /// Goes through all states that a node can reach silently. It goes breadth first, so that the
    /// shortest way to each end comes first.
    fn walk_from(&mut self, from: LocalId, walk: &mut Walk) {
        let rules = self.agents.rules;
        let mut views = FxHashSet::default();
        self.inboxes.clear();
        walk.states.clear();
        walk.positions.clear();
        walk.end_keys.clear();
        walk.states
            .push((Silent::default(), self.draft_of(from, None)));
        for position in 0.. {
            self.is_too_large |= walk.positions.len() > MAX_SILENT;
            let Some((silent, state)) = walk.states.get(position).filter(|_| !self.is_too_large)
            else {
                break;
            };
            let node @ Bare { local, .. } = &self.bare[state.bare as usize];
            node.list_arrivals(&self.inboxes[state.inbox.clone()], &mut walk.arrivals);
            if walk.arrivals.is_empty()
                && local.is_at_rest(rules)
                && views.insert(rules.strategy.fingerprint(&local.agent.value))
            {
                self.rests.push((*silent, state.bare));
            }
            self.try_events(position, walk);
        }
    }

    /// Tries all that can happen in the state of a walk at this position. Its arrivals are listed.
    fn try_events(&mut self, from: usize, walk: &mut Walk) {
        let bare = walk.states[from].1.bare as usize;
        let first = self.inboxes.len();
        let count = walk.arrivals.len();
        // If the inbox is written twice, then each message is followed by all the others.
        for _ in 0..2 {
            self.inboxes
                .extend(walk.arrivals.iter().map(|(_, message)| *message));
        }
        for own in 0..self.bare[bare].arrivals.start {
            self.try_event(from, own, first..first + count, walk);
        }
        for taken in 0..if self.bare[bare].is_down { 0 } else { count } {
            let (event, message) = walk.arrivals[taken];
            let inbox = self.bare[bare].awaited(&walk.arrivals);
            if self.agents.in_flight[message].may_arrive(inbox, self.agents.rules.order) {
                self.try_event(
                    from,
                    event as usize,
                    first + taken + 1..first + taken + count,
                    walk,
                );
            }
        }
        for suspicion in self.bare[bare].arrivals.end..self.bare[bare].moves.len() {
            self.try_event(from, suspicion, first..first + count, walk);
        }
    }

    /// Tries one of these events. `inbox` has the messages that it leaves.
    #[inline(always)]
    fn try_event(&mut self, from: usize, event: usize, inbox: Range<usize>, walk: &mut Walk) {
        let (silent, Draft { bare, .. }) = walk.states[from];
        let known = self.bare[bare as usize].moves[event];
        let BareMove {
            action,
            after,
            kind,
        } = known.unwrap_or_else(|| self.react(bare, event));
        let after = self.draft(after, inbox);
        if let MoveKind::Sent(output) = kind {
            // More than half of all bursts end like a shorter one.
            if walk.keeps_all || walk.end_keys.insert(after.key ^ Key::from(output)) {
                walk.ends.push((silent, action, after));
            }
            return;
        }
        let to = *walk.positions.entry(after.key).or_insert_with(|| {
            walk.states.push((
                Silent {
                    length: silent.length + 1,
                    last: self.trails.len() as u32,
                },
                after,
            ));
            self.trails.push((action, silent.last));
            walk.states.len() as u32 - 1
        });
        if kind == MoveKind::Tick {
            walk.ticks.push(((from as u32, to), action));
        }
    }

    /// Finds out what the event of a bare node at this position does.
    #[cold]
    fn react(&mut self, bare: BareId, event: usize) -> BareMove {
        let node = &self.bare[bare as usize];
        let Event { kind, awaited, .. } = &node.events[event];
        let mut local = Local {
            inbox: Vec::from_iter(awaited.clone()),
            ..node.local.clone()
        };
        let action = self.act(&mut local, *kind).expect("the event is pending");
        let after = self.bare(local);
        let done = &self.actions[action as usize];
        // A failure ends a burst, so that the search comes to the nearest one first.
        let ends_burst = !self.agents.reduced
            || !done.sent.is_empty()
            || self.bare[after as usize].failure.is_some();
        let kind = match done.steps[0].kind {
            _ if ends_burst => {
                MoveKind::Sent(self.outputs.insert_full((done.faults, done.sent.clone())).0 as u32)
            }
            StepKind::Timer(_) => MoveKind::Tick,
            _ => MoveKind::Silent,
        };
        *self.bare[bare as usize].moves[event].insert(BareMove {
            action,
            after,
            kind,
        })
    }

    /// Adds a burst, and the same with every choice of losses that a run can still afford. A
    /// message that will be lost is lost when it is sent, because nobody can tell the difference.
    fn add_with_losses(&mut self, found: &mut Vec<Burst>, (silent, whole): Burst, losses: u8) {
        let first = found.len();
        found.push((silent, whole));
        if losses == 0 {
            return;
        }
        for (_, message) in self.action(whole).sent.clone() {
            for known in first..found.len() {
                let (_, known) = found[known];
                if self.action(known).faults.losses < losses
                    && let Some((timeout, actions)) = self.lose(known.action, message)
                {
                    let after = self.expect(known.after, timeout);
                    found.extend(actions.map(|action| (silent, Move { action, after })));
                }
            }
        }
    }

    /// How a message of an action can be lost; `None` if the sender waits for no acknowledgement.
    fn lose(&mut self, whole: u32, message: MessageId) -> Option<Loss> {
        *self.losses.entry((whole, message)).or_insert_with(|| {
            let in_flight = Rc::clone(&self.agents.in_flight[message]);
            let timeout = in_flight.timeout(&mut self.agents)?.id as MessageId;
            let [mut lost, unacknowledged] = in_flight.losses().map(|loss| {
                let mut action = self.actions[whole as usize].clone();
                action.steps.push(loss);
                action.faults = action.faults.after(loss.kind);
                action
            });
            // The action may send an equal message, too.
            lost.sent
                .remove(lost.sent.iter().position(|(_, other)| *other == message)?);
            Some((
                timeout,
                [lost, unacknowledged].map(|action| self.actions.insert_full(action).0 as u32),
            ))
        })
    }
}
