//! Interns the local states of nodes, so that a global state is one small number per node, and
//! memoises the transitions between them. (G. J. Holzmann, "State compression in SPIN", 1997,
//! calls this collapse compression.)

mod bare;
mod reduction;

use std::rc::Rc;

use huddle_problem::model::ContainerId;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use self::bare::{BareId, BareNode, Fate};
use self::reduction::Loss;
pub use self::reduction::{Enabled, MAX_INVISIBLE_STATES, MacroStep, Prefix, Quiescence};
use super::agents::Agents;
use super::fairness::MessageClass;
use super::faults::FaultCount;
use super::key::{Key, Keys};
use super::local::{LocalState, Packed, Queued};
use huddle_runtime::schedule::{Step, StepKind};

/// Position of a local state in the pool.
pub type LocalId = u32;

/// Position of a message among [`Agents::in_flight`].
pub type MessageId = u32;

type ActionId = u32;

/// Messages, each with its receiver.
type Sent = SmallVec<(ContainerId, MessageId), 2>;

/// An event at a node, and which of the messages that it sends are lost. Many local states share
/// the same action.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Action {
    /// The event, and then the losses as steps at the receivers.
    pub steps: SmallVec<Step, 1>,
    /// The faults among these steps.
    pub faults: FaultCount,
    /// The messages that are sent and not lost.
    pub sent: Sent,
}

/// An action, and the local state of its node afterwards.
#[derive(Clone, Copy)]
pub struct Move {
    action: ActionId,
    pub after: LocalId,
}

/// A local state as a few numbers.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Compact {
    bare: BareId,
    /// In ascending order. The fate of each at the bare node is [`Fate::Queued`].
    inbox: Inbox,
}

type Inbox = SmallVec<MessageId, 6>;

pub struct Pool<'a> {
    pub agents: Agents<'a>,
    /// Whether the strategy could describe every state so far. If not, keys mean nothing.
    pub is_described: bool,
    /// Whether a node could reach more than [`MAX_INVISIBLE_STATES`], so that transitions are
    /// missing.
    pub is_too_large: bool,
    bare_nodes: Vec<BareNode>,
    bare_ids: FxHashMap<Packed, BareId>,
    locals: Vec<Compact>,
    local_ids: FxHashMap<Compact, LocalId>,
    keys: Keys,
    actions: IndexSet<Action, FxBuildHasher>,
    /// The results of [`Self::enqueue`].
    enqueued: FxHashMap<(LocalId, MessageId), LocalId>,
    /// The results of [`Self::enabled`], by local state.
    enabled: Vec<Option<Rc<Enabled>>>,
    /// The last action of each [`Prefix`], and the prefix before it.
    prefixes: Vec<(ActionId, Prefix)>,
    /// How a message of an action can be lost; `None` if its sender awaits no acknowledgement.
    losses: FxHashMap<(ActionId, MessageId), Option<Loss>>,
    /// What visible events do outside their nodes.
    outputs: IndexSet<(FaultCount, Sent), FxBuildHasher>,
}

impl<'a> Pool<'a> {
    pub fn new(agents: Agents<'a>) -> Self {
        Self {
            agents,
            is_described: true,
            is_too_large: false,
            bare_nodes: Vec::new(),
            bare_ids: FxHashMap::default(),
            locals: Vec::new(),
            local_ids: FxHashMap::default(),
            keys: Keys::default(),
            actions: IndexSet::default(),
            enqueued: FxHashMap::default(),
            enabled: Vec::new(),
            prefixes: Vec::new(),
            losses: FxHashMap::default(),
            outputs: IndexSet::default(),
        }
    }

    pub fn local_states(&self) -> u64 {
        self.locals.len() as u64
    }

    /// A local state in full.
    pub fn local(&self, id: LocalId) -> LocalState {
        self.bare_node_of(id)
            .with_inbox(&self.locals[id as usize].inbox)
    }

    fn bare_node_of(&self, id: LocalId) -> &BareNode {
        &self.bare_nodes[self.locals[id as usize].bare as usize]
    }

    /// Whether the node in this local state is down for good.
    pub fn is_gone(&self, id: LocalId) -> bool {
        self.bare_node_of(id).local.is_gone(self.agents.rules)
    }

    /// Why the agent in this local state cannot go on.
    pub fn failure(&self, id: LocalId) -> Option<&str> {
        self.bare_node_of(id).failure.as_deref()
    }

    #[inline]
    pub fn action(&self, of: Move) -> &Action {
        &self.actions[of.action as usize]
    }

    /// The key of the global state in which the nodes have these local states.
    #[inline]
    pub fn key(&mut self, locals: &[LocalId]) -> Key {
        self.keys.key(locals)
    }

    pub fn intern(&mut self, local: LocalState) -> LocalId {
        let inbox = local
            .inbox()
            .map(|in_flight| in_flight.id as MessageId)
            .collect();
        let bare = self.intern_bare(local);
        let compact = self.normalise(bare, inbox);
        self.intern_compact(compact)
    }

    /// The local state with one more message in flight to the node.
    pub fn enqueue(&mut self, id: LocalId, message: MessageId) -> LocalId {
        if let Some(after) = self.enqueued.get(&(id, message)) {
            return *after;
        }
        let Compact { bare, mut inbox } = self.locals[id as usize].clone();
        inbox.push(message);
        let compact = self.normalise(bare, inbox);
        let after = self.intern_compact(compact);
        self.enqueued.insert((id, message), after);
        after
    }

    /// An event in which no message is lost; `None` if it is not enabled in this state.
    pub fn step(&mut self, id: LocalId, kind: StepKind) -> Option<Move> {
        let mut local = self.local(id);
        let action = self.act(&mut local, kind)?;
        Some(Move {
            action,
            after: self.intern(local),
        })
    }

    /// The classes of messages to one node before a macro step with these `steps`, and for each
    /// whether all of its messages are still in flight afterwards, with the same effect.
    pub fn waiting(
        &self,
        before: LocalId,
        after: LocalId,
        steps: &[Step],
        last: Move,
    ) -> Vec<(MessageClass, bool)> {
        let before = self.local(before);
        let after = self.local(after);
        let sent = &self.action(last).sent;
        let still_waits = |one: &Queued| {
            // A new copy of the message must not be taken for the message itself.
            let is_resent = sent
                .iter()
                .any(|(_, id)| u64::from(*id) == one.in_flight.id);
            let is_same = |other: &Queued| {
                other.in_flight.id == one.in_flight.id && other.effect.plain() == one.effect.plain()
            };
            !is_resent && !steps.contains(&one.in_flight.arrival) && after.inbox.iter().any(is_same)
        };
        before
            .inbox
            .chunk_by(|one, other| one.effect.plain() == other.effect.plain())
            .map(|class| {
                (
                    (before.node, class[0].effect.plain()),
                    class.iter().all(still_waits),
                )
            })
            .collect()
    }

    /// Interns a node without its inbox.
    fn intern_bare(&mut self, local: LocalState) -> BareId {
        *self.bare_ids.entry(local.pack()).or_insert_with(|| {
            self.bare_nodes
                .push(BareNode::new(local, self.agents.rules));
            self.bare_nodes.len() as BareId - 1
        })
    }

    fn intern_compact(&mut self, compact: Compact) -> LocalId {
        if let Some(id) = self.local_ids.get(&compact) {
            return *id;
        }
        let node = &self.bare_nodes[compact.bare as usize];
        let inbox = node.inbox(&compact.inbox);
        let description = node
            .local
            .describe(inbox.iter().copied(), self.agents.rules);
        self.is_described &= description.is_some();
        self.keys
            .push(node.local.node, &description.unwrap_or_default());

        let id = self.locals.len() as LocalId;
        self.local_ids.insert(compact.clone(), id);
        self.locals.push(compact);
        self.enabled.push(None);
        id
    }

    /// The local state of a bare node with these messages, once it has dropped or absorbed those
    /// that cannot change its behaviour.
    fn normalise(&mut self, mut bare: BareId, mut inbox: Inbox) -> Compact {
        inbox.sort_unstable();
        let mut position = 0;
        while let Some(&message) = inbox.get(position) {
            match self.bare_nodes[bare as usize].fates.get(&message) {
                None => self.find_fate(bare, message),
                Some(Fate::Queued(_)) => position += 1,
                Some(Fate::Spent) => {
                    inbox.remove(position);
                }
                Some(Fate::Absorbed(after)) => {
                    inbox.remove(position);
                    // The other messages may have another fate at the changed node.
                    bare = *after;
                    position = 0;
                }
            }
        }
        Compact { bare, inbox }
    }

    fn find_fate(&mut self, bare: BareId, message: MessageId) {
        let mut local = self.bare_nodes[bare as usize].local.clone();
        let in_flight = Rc::clone(&self.agents.in_flight[message]);
        local.enqueue(&mut self.agents, in_flight);
        let fate = match local.inbox.pop() {
            Some(queued) => Fate::Queued(queued),
            None => match self.intern_bare(local) {
                after if after == bare => Fate::Spent,
                after => Fate::Absorbed(after),
            },
        };
        self.bare_nodes[bare as usize].fates.insert(message, fate);
    }

    /// Applies an event to a local state; `None` if it is not enabled there.
    fn act(&mut self, local: &mut LocalState, kind: StepKind) -> Option<ActionId> {
        let (sent, _) = local.step(&mut self.agents, kind)?;
        let action = Action {
            steps: SmallVec::from([Step {
                node: local.node,
                kind,
            }]),
            faults: FaultCount::default().after(kind),
            sent: sent
                .iter()
                .map(|in_flight| (in_flight.arrival.node, in_flight.id as MessageId))
                .collect(),
        };
        Some(self.intern_action(action))
    }

    fn intern_action(&mut self, action: Action) -> ActionId {
        self.actions.insert_full(action).0 as ActionId
    }
}
