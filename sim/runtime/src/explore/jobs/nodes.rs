//! The nodes and messages of a check of jobs. Each is stored once, and each step is taken once and
//! then remembered.

use std::hash::{BuildHasher, Hash};
use std::rc::Rc;

use foldhash::quality::FixedState;
use huddle_agent::Timer;
use huddle_agent::contract_net::{ContractNet, JobEvent, JobInput, JobWorld, Message, Node};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::explore::interner::{Interned, Interner};

/// Steps depend on the time, so old ones are of no use. All are forgotten when there are so many.
const MAX_MEMOISED_STEPS: usize = 1 << 13;

/// A node, and a hash that leaves out what does not influence its behaviour. The node is boxed,
/// since moving it would copy a kilobyte.
pub type NodeRef = Rc<Interned<Box<Node>, u64>>;

/// A message, and its hash.
pub type MessageRef = Rc<Interned<Message, u64>>;

/// A node, the time, and the message with its sender or else the timer; neither for a start.
type Cause = (u64, Nanos, Option<(u16, u64)>, Option<Timer>);

pub struct Nodes {
    pub net: ContractNet,
    memoises: bool,
    /// Nodes before they start, by their incarnation.
    fresh: FxHashMap<(ContainerId, u16), NodeRef>,
    nodes: Interner<(u64, u64), Box<Node>, u64>,
    messages: Interner<u64, Message, u64>,
    steps: FxHashMap<Cause, (NodeRef, Outbox<MessageRef>)>,
}

impl Nodes {
    pub fn new(net: ContractNet) -> Self {
        Self {
            net,
            memoises: true,
            fresh: FxHashMap::default(),
            nodes: Interner::new(),
            messages: Interner::new(),
            steps: FxHashMap::default(),
        }
    }

    /// From now on, nothing is shared or hashed. Random runs compare no states, and repeat too few
    /// steps.
    pub fn stop_memoising(&mut self) {
        self.memoises = false;
        self.steps = FxHashMap::default();
    }

    /// A node before it starts.
    pub fn fresh(&mut self, id: ContainerId, incarnation: u16) -> NodeRef {
        let new = || {
            share(
                &mut self.nodes,
                Box::new(self.net.node(id, incarnation)),
                self.memoises,
            )
        };
        Rc::clone(self.fresh.entry((id, incarnation)).or_insert_with(new))
    }

    /// A node after a step, and what it did in that step.
    pub fn step(
        &mut self,
        node: &NodeRef,
        input: JobInput<MessageRef>,
        now: Nanos,
    ) -> &(NodeRef, Outbox<MessageRef>) {
        if !self.memoises || self.steps.len() >= MAX_MEMOISED_STEPS {
            self.steps.clear();
            self.nodes.clear();
            self.messages.clear();
        }
        let cause = match &input {
            JobInput::Message(from, message) => (node.id, now, Some((*from, message.id)), None),
            JobInput::Timer(timer) => (node.id, now, None, Some(*timer)),
            _ => (node.id, now, None, None),
        };
        self.steps.entry(cause).or_insert_with(|| {
            let input = input
                .with(|message| Some(message.value.clone()))
                .expect("every message is kept");
            let mut node = node.value.clone();
            let mut outbox = Outbox {
                sent: SmallVec::new(),
                timers: SmallVec::new(),
                events: Vec::new(),
            };
            self.net.step(&mut node, input, now, &mut outbox);
            node.renumber();
            let Outbox {
                sent,
                timers,
                events,
            } = outbox;
            let stored = |(to, message)| {
                let hash = self.memoises.then(|| hash_of(&message));
                (
                    to,
                    self.messages.intern(hash, message, |_| hash.unwrap_or(0)),
                )
            };
            let sent = sent.into_iter().map(stored).collect();
            (
                share(&mut self.nodes, node, self.memoises),
                Outbox {
                    sent,
                    timers,
                    events,
                },
            )
        })
    }
}

/// The hash of a node leaves out the numbers of heartbeats. But neighbours must agree on them, so
/// nodes are shared only if these are equal, too.
fn share(
    nodes: &mut Interner<(u64, u64), Box<Node>, u64>,
    node: Box<Node>,
    memoises: bool,
) -> NodeRef {
    let key = memoises.then(|| (hash_of(&node), node.heartbeat_numbers()));
    nodes.intern(key, node, |_| key.map_or(0, |(hash, _)| hash))
}

/// A hash that is the same in every run.
pub fn hash_of(value: &impl Hash) -> u64 {
    FixedState::default().hash_one(value)
}

/// Collects what a node does in a step.
pub struct Outbox<M> {
    /// Messages, each with the position of the neighbour that it goes to.
    pub sent: SmallVec<[(u16, M); 2]>,
    /// Timers, each with its delay.
    pub timers: SmallVec<[(Nanos, Timer); 2]>,
    /// What became of which job.
    pub events: Vec<(u32, JobEvent)>,
}

impl JobWorld for Outbox<Message> {
    fn send(&mut self, neighbour: u16, message: Message) {
        self.sent.push((neighbour, message));
    }

    fn wake_after(&mut self, delay: Nanos, timer: Timer) {
        self.timers.push((delay, timer));
    }

    fn tell(&mut self, job: u32, event: JobEvent) {
        self.events.push((job, event));
    }
}
