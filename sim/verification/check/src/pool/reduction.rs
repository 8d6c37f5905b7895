//! Partial-order reduction. The transitions of the graph are *macro steps*: the events at one node
//! up to and including the next one that sends a message.
//!
//! ```text
//! events of a node    receive, receive, timer + send │ receive + send │ receive, receive
//!                     └──────── macro step ────────┘   └ macro step ┘   └─ quiescence ─┘
//! ```
//!
//! An event that sends nothing is *invisible* to other nodes, so it commutes with everything that
//! happens elsewhere. Every run can therefore be reordered into macro steps, with what a node
//! receives after its last message at the very end. Each node sees the same events in both orders,
//! so both runs end alike, or neither ends. It is enough to explore runs made of macro steps and,
//! from each state, to make every node quiescent without a further message where that is possible.
//! (R. J. Lipton, "Reduction: a method of proving properties of parallel programs", 1975.)
//!
//! A node can also stay busy for ever without sending anything. So that this shows as a cycle in
//! the graph, a timer on a cycle of invisible events ends a macro step, too.
//!
//! The macro steps of a local state are computed once, however many global states share it.

use std::rc::Rc;

use huddle_protocol::Strategy;
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::bare::{BareId, Event, Reaction, Visibility};
use super::{ActionId, Compact, Inbox, LocalId, MessageId, Move, Pool};
use crate::cycle::on_cycles;
use crate::faults::FaultCount;
use crate::local::LocalState;
use huddle_runtime::schedule::{Step, StepKind};

/// The most states that one node may reach without sending anything. A node that counts the ticks
/// of a timer reaches ever more.
pub const MAX_INVISIBLE_STATES: usize = 100_000;

/// A sequence of invisible events at one node, as a linked list in [`Pool::prefixes`].
#[derive(Clone, Copy, Default)]
pub struct Prefix {
    pub length: u32,
    /// The position of its last event; meaningless if it is empty.
    last: u32,
}

/// Invisible events at a node, and then a visible one.
#[derive(Clone, Copy)]
pub struct MacroStep {
    pub prefix: Prefix,
    pub last: Move,
}

/// Invisible events after which nothing is pending at a node.
pub struct Quiescence {
    pub prefix: Prefix,
    node: BareId,
}

/// What can happen next at a node.
#[derive(Default)]
pub struct Enabled {
    pub macro_steps: Vec<MacroStep>,
    /// The shortest for each view and list of prices that the node can end with; empty if it must
    /// send first.
    pub quiescences: Vec<Quiescence>,
    /// Macro steps that exceed the budget after so many faults are left out.
    spent: FaultCount,
}

/// The two ways in which the network can make a sender retransmit a message.
#[derive(Clone, Copy)]
pub struct Loss {
    /// The time-out that is then in flight to the sender.
    timeout: MessageId,
    /// The sender's action with the loss of the message, and with that of its acknowledgement.
    actions: [ActionId; 2],
}

/// A macro step whose last local state is not interned yet.
type Candidate = (Prefix, ActionId, Compact);

impl Pool<'_> {
    /// What can happen next in a local state, in a run that has had these faults. It may include
    /// macro steps that exceed the budget. Of those that send the same messages and end in the same
    /// state, it has only the shortest.
    pub fn enabled(&mut self, id: LocalId, faults: FaultCount) -> Rc<Enabled> {
        let spent = match &self.enabled[id as usize] {
            Some(known)
                if known.spent.losses <= faults.losses && known.spent.crashes <= faults.crashes =>
            {
                return Rc::clone(known);
            }
            // This run can afford more faults than those that came here before.
            Some(known) => known.spent.least(faults),
            None => faults,
        };
        let enabled = Rc::new(self.find_enabled(id, spent, false));
        self.enabled[id as usize] = Some(Rc::clone(&enabled));
        enabled
    }

    /// The same, including macro steps that end alike. They may receive different messages, which
    /// matters for fairness.
    pub fn all_enabled(&mut self, id: LocalId, faults: FaultCount) -> Rc<Enabled> {
        Rc::new(self.find_enabled(id, faults, true))
    }

    /// The events of a prefix in their order.
    pub fn prefix_steps(&self, mut prefix: Prefix) -> Vec<Step> {
        let mut steps = Vec::new();
        while prefix.length > 0 {
            let (action, before) = self.prefixes[prefix.last as usize];
            steps.push(self.actions[action as usize].steps[0]);
            prefix = before;
        }
        steps.reverse();
        steps
    }

    /// The events of a macro step in their order, followed by its losses.
    pub fn steps(&self, step: MacroStep) -> Vec<Step> {
        let mut steps = self.prefix_steps(step.prefix);
        steps.extend_from_slice(&self.action(step.last).steps);
        steps
    }

    pub fn quiescent_node(&self, quiescence: &Quiescence) -> &LocalState {
        &self.bare_nodes[quiescence.node as usize].local
    }

    fn find_enabled(&mut self, from: LocalId, spent: FaultCount, keeps_all: bool) -> Enabled {
        if self.failure(from).is_some() {
            return Enabled {
                spent,
                ..Enabled::default()
            };
        }
        let budget = self.agents.rules.budget();
        let (candidates, quiescences) = self.search_invisible(from, keeps_all);
        let mut macro_steps = Vec::with_capacity(candidates.len());
        for (prefix, action, after) in candidates {
            let last = Move {
                action,
                after: self.intern_compact(after),
            };
            let step = MacroStep { prefix, last };
            self.push_with_losses(&mut macro_steps, step, budget.losses - spent.losses);
        }
        // A crash needs no prefix: it would erase the effect of invisible events before it.
        if budget.crashes > spent.crashes
            && let Some(last) = self.step(from, StepKind::Crash)
        {
            macro_steps.push(MacroStep {
                prefix: Prefix::default(),
                last,
            });
        }
        Enabled {
            macro_steps,
            quiescences,
            spent,
        }
    }

    /// Visits all local states that invisible events lead to, and collects the ways out of them.
    /// The search is breadth-first, so the shortest prefix to each is found first.
    fn search_invisible(
        &mut self,
        from: LocalId,
        keeps_all: bool,
    ) -> (Vec<Candidate>, Vec<Quiescence>) {
        let rules = self.agents.rules;
        let mut queue = vec![(Prefix::default(), self.locals[from as usize].clone())];
        // Where the states after at least one event are in the queue.
        let mut positions = FxHashMap::<Compact, u32>::default();
        let mut timer_edges = Vec::new();
        let mut candidates = Vec::new();
        let mut seen_ends = FxHashSet::default();
        let mut quiescences = Vec::new();
        let mut seen_views = FxHashSet::default();

        for position in 0_u32.. {
            self.is_too_large |= positions.len() > MAX_INVISIBLE_STATES;
            if self.is_too_large || position as usize == queue.len() {
                break;
            }
            let (prefix, state) = queue[position as usize].clone();

            let local = &self.bare_nodes[state.bare as usize].local;
            if state.inbox.is_empty()
                && local.is_quiescent(rules)
                && seen_views.insert((
                    rules.strategy.fingerprint(&local.agent.value),
                    local.agent.summary.prices.clone(),
                ))
            {
                quiescences.push(Quiescence {
                    prefix,
                    node: state.bare,
                });
            }

            for event in self.events(&state) {
                let (reaction, after) = self.apply(&state, event);
                if let Visibility::Visible(output) = reaction.visibility {
                    if keeps_all || seen_ends.insert((output, after.clone())) {
                        candidates.push((prefix, reaction.action, after));
                    }
                    continue;
                }
                let target = *positions.entry(after).or_insert_with_key(|after| {
                    queue.push((self.extend_prefix(prefix, reaction.action), after.clone()));
                    queue.len() as u32 - 1
                });
                if reaction.visibility == Visibility::InvisibleTimer {
                    timer_edges.push(((position, target), reaction.action));
                }
            }
        }

        // These timers can keep the node busy for ever, which the graph must show as a cycle.
        let endless = on_cycles(timer_edges, |(ends, _)| *ends);
        for ((source, target), action) in endless.into_iter().flatten() {
            let (prefix, _) = &queue[source as usize];
            let (_, after) = &queue[target as usize];
            candidates.push((*prefix, action, after.clone()));
        }
        (candidates, quiescences)
    }

    fn extend_prefix(&mut self, prefix: Prefix, action: ActionId) -> Prefix {
        self.prefixes.push((action, prefix));
        Prefix {
            length: prefix.length + 1,
            last: self.prefixes.len() as u32 - 1,
        }
    }

    /// The events that are enabled in a local state, apart from losses and crashes.
    fn events(&self, state: &Compact) -> SmallVec<Event, 8> {
        let node = &self.bare_nodes[state.bare as usize];
        let mut events = SmallVec::new();
        events.extend(node.pending.iter().copied().map(Event::Spontaneous));
        // A node that is down keeps its messages for its next incarnation.
        if !node.local.is_down {
            let inbox = node.inbox(&state.inbox);
            for queued in &inbox {
                if queued
                    .in_flight
                    .may_arrive(inbox.iter().copied(), self.agents.rules.order)
                {
                    events.push(Event::Arrival(queued.in_flight.id as MessageId));
                }
            }
        }
        events.extend(node.suspicions.iter().copied().map(Event::Spontaneous));
        events
    }

    /// What an event does, and the local state after it.
    fn apply(&mut self, state: &Compact, event: Event) -> (Reaction, Compact) {
        let reaction = match self.bare_nodes[state.bare as usize].reactions.get(&event) {
            Some(known) => *known,
            None => self.find_reaction(state.bare, event),
        };
        let mut inbox = Inbox::from(state.inbox.as_slice());
        if let Event::Arrival(message) = event {
            // Only one copy arrives, if there are several.
            inbox.remove(inbox.binary_search(&message).expect("it is in the inbox"));
        }
        (reaction, self.normalise(reaction.after, inbox))
    }

    fn find_reaction(&mut self, bare: BareId, event: Event) -> Reaction {
        let node = &self.bare_nodes[bare as usize];
        let (mut local, kind) = match event {
            Event::Spontaneous(kind) => (node.with_inbox(&[]), kind),
            Event::Arrival(message) => (
                node.with_inbox(&[message]),
                self.agents.in_flight[message].arrival.kind,
            ),
        };
        let action = self.act(&mut local, kind).expect("the event is enabled");
        let after = self.intern_bare(local);

        let done = &self.actions[action as usize];
        // Without the reduction, every event is a macro step of its own. A failure ends one, too,
        // so that the search finds the nearest failure first.
        let is_visible = !self.agents.reduced
            || !done.sent.is_empty()
            || self.bare_nodes[after as usize].failure.is_some();
        let visibility = if is_visible {
            let (output, _) = self.outputs.insert_full((done.faults, done.sent.clone()));
            Visibility::Visible(output as u32)
        } else if matches!(kind, StepKind::Timer(_)) {
            Visibility::InvisibleTimer
        } else {
            Visibility::Invisible
        };
        let reaction = Reaction {
            action,
            after,
            visibility,
        };
        self.bare_nodes[bare as usize]
            .reactions
            .insert(event, reaction);
        reaction
    }

    /// Adds a macro step, and its variants with every choice of at most `max_losses` losses. A
    /// message that will be lost is lost when it is sent, because nobody can tell the difference.
    fn push_with_losses(&mut self, steps: &mut Vec<MacroStep>, step: MacroStep, max_losses: u8) {
        let first = steps.len();
        steps.push(step);
        if max_losses == 0 {
            return;
        }
        for (_, message) in self.action(step.last).sent.clone() {
            // Each variant so far may also lose this message.
            for variant in first..steps.len() {
                let variant = steps[variant].last;
                if self.action(variant).faults.losses < max_losses
                    && let Some(loss) = self.loss(variant.action, message)
                {
                    let after = self.enqueue(variant.after, loss.timeout);
                    for action in loss.actions {
                        steps.push(MacroStep {
                            prefix: step.prefix,
                            last: Move { action, after },
                        });
                    }
                }
            }
        }
    }

    /// How a message of an action can be lost; `None` if its sender awaits no acknowledgement.
    fn loss(&mut self, action: ActionId, message: MessageId) -> Option<Loss> {
        if let Some(known) = self.losses.get(&(action, message)) {
            return *known;
        }
        let loss = self.find_loss(action, message);
        self.losses.insert((action, message), loss);
        loss
    }

    fn find_loss(&mut self, action: ActionId, message: MessageId) -> Option<Loss> {
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        let timeout = in_flight.timeout(&mut self.agents)?.id as MessageId;
        let [mut lost, unacknowledged] = in_flight.losses().map(|loss| {
            let mut action = self.actions[action as usize].clone();
            action.steps.push(loss);
            action.faults = action.faults.after(loss.kind);
            action
        });
        // Only one copy is lost, if the action sends several.
        let position = lost.sent.iter().position(|(_, sent)| *sent == message)?;
        lost.sent.remove(position);
        let actions = [lost, unacknowledged].map(|action| self.intern_action(action));
        Some(Loss { timeout, actions })
    }
}
