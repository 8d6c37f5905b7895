//! One request, and all nodes: every node is asked once, and hears the outcome.
//!
//! ```text
//! entry ── Ask ──▶ every node        along each link; two that cross answer each other
//! entry ◀── Bids ── every node       along the first link on which a node was asked
//! entry ── Outcome ──▶ every node    back the same way
//! ```
//!
//! This is an echo wave: E. J. H. Chang, "Echo algorithms: depth parallel operations on general
//! graphs", IEEE Transactions on Software Engineering 8(4), 1982. With n nodes and m links it takes
//! 2m messages, and n − 1 for the outcome.
//!
//! Bids are merged on the way by the rules of `coalition`, but without its ceilings: a node in the
//! middle does not know the partners that others will offer, so it cannot know which totals are out
//! of reach. A node answers with the links that it owns, too. The entry decides as any node of
//! `coalition` does.

use huddle_model::ContainerId;
use huddle_model::Local;
use huddle_model::bidding::Bidding;
use huddle_model::event::{EventKind, MessageKind, Topic};
use huddle_model::order::OrderSlice;
use huddle_model::parameter::{StrategySpec, WorkKinds};
use huddle_model::time::Nanos;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::strategy::coalition::{Coalition, Problem, Retained};
use crate::strategy::{Decision, Footprint, Inspect, Strategy};
use crate::wire::HEADER;
use crate::{Description, Effects, Input, Protocol};

/// `contract_net` for one request.
#[derive(Debug)]
pub struct AskAll {
    rules: Coalition,
    /// The node of each connected component at which the request arrives, ascending.
    entries: Vec<ContainerId>,
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Asks for bids.
    Ask,
    /// The bids of the sender, and of all nodes that it asked.
    Bids(Retained),
    /// All bids of the component that can matter.
    Outcome(Retained),
}

/// The state of a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Asked {
    /// The outcome, once it is known.
    outcome: Option<Retained>,
    node: ContainerId,
    has_started: bool,
    /// The position of the neighbour that asked first; `None` at the entry.
    parent: Option<u32>,
    /// Neighbours that have said nothing yet.
    waiting: u32,
    /// The neighbours that answered with bids, and these bids until they are merged.
    answers: SmallVec<(u32, Option<Retained>), 2>,
}

impl AskAll {
    /// The strategy for a problem. `entries` has the node of each connected component at which the
    /// request arrives.
    pub fn new(problem: Problem, bidding: &Bidding, mut entries: Vec<ContainerId>) -> Self {
        entries.order();
        Self {
            rules: Coalition::without_ceilings(problem, bidding),
            entries,
        }
    }

    /// Its name and parameters. These limit its memory and its search, as under `coalition`.
    pub fn spec() -> StrategySpec {
        let mut parameters = Coalition::spec().parameters;
        parameters.retain(|it| ["retention_cap", "decision_budget"].contains(&it.name));
        StrategySpec {
            name: "contract_net".to_owned(),
            summary:
                "one auction among all nodes, which the node where the request arrives decides"
                    .to_owned(),
            parameters,
            one_outcome: true,
            plans_routes: false,
            finds_paths: true,
            takes: WorkKinds::Request,
        }
    }

    fn is_entry(&self, node: ContainerId) -> bool {
        self.entries.binary_search(&node).is_ok()
    }

    fn ask<E: Effects<Message>>(&self, agent: &mut Asked, effects: &mut E) {
        agent.has_started = true;
        effects.note(EventKind::Started);
        // Most nodes need their bids only later, and looking them up waits for memory.
        if effects.is_recorded() {
            for bid in self.rules.problem().ids_of(agent.node) {
                self.rules.note_bid(*bid, effects);
            }
        }
        // No neighbour was heard yet, so `waiting` is their number.
        for neighbour in (0..agent.waiting).filter(|neighbour| Some(*neighbour) != agent.parent) {
            effects.send(neighbour as usize, Message::Ask);
        }
    }

    /// Merges all bids once every neighbour has said something.
    fn answer<E: Effects<Message>>(&self, agent: &mut Asked, effects: &mut E) {
        if agent.waiting > 0 {
            return;
        }
        let problem = self.rules.problem();
        let bids: SmallVec<Retained, 4> = agent
            .answers
            .iter_mut()
            .filter_map(|(_, bids)| bids.take())
            .collect();
        let sets: SmallVec<&Retained, 4> = bids.iter().collect();
        let merged = Retained::merge(problem, &sets, problem.offers_of(agent.node));
        match agent.parent {
            Some(parent) => effects.send(parent as usize, Message::Bids(merged)),
            None => self.tell(agent, merged, effects),
        }
    }

    fn tell<E: Effects<Message>>(&self, agent: &mut Asked, outcome: Retained, effects: &mut E) {
        for (child, _) in std::mem::take(&mut agent.answers) {
            effects.send(child as usize, Message::Outcome(outcome.clone()));
        }
        agent.outcome = Some(outcome);
    }

    /// The bids that a node decides by. Nodes do not hold the empty set themselves: threads would
    /// compete for its reference count.
    fn view<'a>(&'a self, agent: &'a Asked) -> &'a Retained {
        agent
            .outcome
            .as_ref()
            .unwrap_or(self.rules.problem().empty_set())
    }
}

impl Protocol for AskAll {
    type Agent = Asked;
    type Message = Message;

    fn agent(&self, local: &Local, _incarnation: u16) -> Asked {
        let node = local.id;
        Asked {
            outcome: None,
            node,
            has_started: false,
            parent: None,
            waiting: local.links.len() as u32,
            answers: SmallVec::new(),
        }
    }

    fn step<E: Effects<Message>>(
        &self,
        agent: &mut Asked,
        input: Input<Message>,
        _now: Nanos,
        effects: &mut E,
    ) {
        match input {
            Input::Start if !agent.has_started && self.is_entry(agent.node) => {
                self.ask(agent, effects);
                self.answer(agent, effects);
            }
            Input::Message {
                neighbour,
                message: Message::Ask,
            } if !agent.has_started => {
                agent.parent = Some(neighbour as u32);
                self.ask(agent, effects);
                agent.waiting -= 1;
                self.answer(agent, effects);
            }
            // Under a raw transport, a neighbour may be heard twice, or by a node that has
            // restarted and has asked nobody.
            Input::Message {
                message: Message::Ask | Message::Bids(_),
                ..
            } if agent.waiting == 0 => {}
            Input::Message {
                message: Message::Ask,
                ..
            } => {
                agent.waiting -= 1;
                self.answer(agent, effects);
            }
            Input::Message {
                neighbour,
                message: Message::Bids(bids),
            } => {
                agent.answers.push((neighbour as u32, Some(bids)));
                agent.waiting -= 1;
                self.answer(agent, effects);
            }
            Input::Message {
                message: Message::Outcome(outcome),
                ..
            } => self.tell(agent, outcome, effects),
            _ => {}
        }
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        match message {
            Message::Ask => HEADER as u32,
            Message::Bids(bids) | Message::Outcome(bids) => HEADER as u32 + bids.wire_bytes(),
        }
    }

    fn topic(&self, message: &Message) -> Topic {
        let kind = match message {
            Message::Ask => MessageKind::Announce,
            Message::Bids(_) => MessageKind::Answer,
            Message::Outcome(_) => MessageKind::Claims,
        };
        Topic { kind, about: None }
    }

    fn summarise(&self, message: &Message) -> String {
        let tell = |bids: &Retained| bids.summarise(self.rules.problem());
        match message {
            Message::Ask => "asks for bids".to_owned(),
            Message::Bids(bids) => format!("the best bids so far: {}", tell(bids)),
            Message::Outcome(bids) => format!("the best bids of all: {}", tell(bids)),
        }
    }

    fn warnings(&self) -> Vec<String> {
        self.rules.warnings()
    }
}

impl Strategy for AskAll {
    type Snapshot = Retained;

    fn fingerprint(&self, agent: &Asked) -> u64 {
        self.view(agent).fingerprint()
    }

    fn snapshot(&self, agent: &Asked) -> Retained {
        self.view(agent).clone()
    }

    fn decide(&self, outcome: &Retained) -> Decision {
        self.rules.decide(outcome)
    }

    fn footprint(&self, agent: &Asked) -> Footprint {
        let outcome = self.view(agent);
        Footprint {
            bids: outcome.bid_count(self.rules.problem()),
            capped: outcome.capped(),
            bytes: size_of::<Asked>() + outcome.bytes(),
        }
    }
}

impl Message {
    fn describe(&self, state: &mut Description) {
        let (kind, bids) = match self {
            Self::Ask => (0, None),
            Self::Bids(bids) => (1, Some(bids)),
            Self::Outcome(bids) => (2, Some(bids)),
        };
        state.word(kind);
        if let Some(bids) = bids {
            state.word(bids.fingerprint());
        }
    }
}

impl Inspect for AskAll {
    fn describe(&self, _: ContainerId, agent: &Asked, state: &mut Description) -> bool {
        state.word(u64::from(agent.has_started) << 32 | u64::from(agent.waiting));
        state.word(agent.parent.map_or(0, |parent| u64::from(parent) + 1));
        state.word(self.view(agent).fingerprint());
        let mut answers: SmallVec<(u32, u64), 4> = agent
            .answers
            .iter()
            .map(|(from, bids)| (*from, bids.as_ref().map_or(0, Retained::fingerprint)))
            .collect();
        answers.order();
        for (from, bids) in answers {
            state.word(from.into());
            state.word(bids);
        }
        true
    }

    fn describe_message(
        &self,
        _: (ContainerId, &Asked),
        _: usize,
        message: &Message,
        state: &mut Description,
    ) {
        message.describe(state);
    }

    fn describe_content(
        &self,
        _: (ContainerId, ContainerId),
        message: &Message,
        state: &mut Description,
    ) {
        message.describe(state);
    }
}
