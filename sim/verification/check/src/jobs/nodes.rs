//! The nodes and messages of a check of jobs. Each is stored once, and each step is taken once and
//! then remembered.

use std::rc::Rc;

use huddle_problem::model::{ContainerId, Local};
use huddle_problem::plan::Nanos;
use huddle_protocol::{Input, JobId, JobProtocol, Outbox, Timer};
use rustc_hash::FxHashMap;

use crate::interner::{Interned, Interner};

/// Steps depend on the time, so old ones are of no use. All are forgotten when there are so many.
const MAX_MEMOISED_STEPS: usize = 1 << 13;

/// An agent, and its digest. The agent is boxed, since moving it could copy a kilobyte.
pub type NodeRef<A> = Rc<Interned<Box<A>, u64>>;

/// A message, and its digest.
pub type MessageRef<M> = Rc<Interned<M, u64>>;

/// An agent after a step, and what it did in that step.
pub type Reaction<A, M> = Rc<(NodeRef<A>, Outbox<MessageRef<M>>)>;

/// Tells apart the inputs that an agent can get here.
#[derive(PartialEq, Eq, Hash)]
enum Cause {
    Start,
    /// The position of the sender, and the number of the message in the store.
    Message(usize, u64),
    Timer(Timer),
    Submit(JobId),
    TaskEnded(JobId, u16),
}

/// An agent, the time, and the input.
type StepKey = (u64, Nanos, Cause);

pub struct Nodes<P: JobProtocol> {
    pub protocol: P,
    /// By node.
    locals: Vec<Local>,
    memoises: bool,
    /// Nodes before they start, by their incarnation.
    fresh: FxHashMap<(ContainerId, u16), NodeRef<P::Agent>>,
    agents: Interner<AgentKey, Box<P::Agent>, u64>,
    messages: Interner<u64, P::Message, u64>,
    steps: FxHashMap<StepKey, Reaction<P::Agent, P::Message>>,
}

/// A node, the digest of its agent, and the hash of its counters. Neighbours must agree on these,
/// so agents are shared only if they are equal, too.
type AgentKey = (ContainerId, u64, u64);

impl<P: JobProtocol> Nodes<P> {
    pub fn new(protocol: P, locals: Vec<Local>) -> Self {
        let has_digest = |local| protocol.digest(&protocol.agent(local, 0)).is_some();
        Self {
            memoises: locals.iter().all(has_digest),
            protocol,
            locals,
            fresh: FxHashMap::default(),
            agents: Interner::new(),
            messages: Interner::new(),
            steps: FxHashMap::default(),
        }
    }

    /// Whether equal agents are known to be equal, so that states can be compared.
    pub fn has_digests(&self) -> bool {
        self.memoises
    }

    /// From now on, nothing is shared or hashed. Random runs compare no states, and repeat too few
    /// steps.
    pub fn stop_memoising(&mut self) {
        self.memoises = false;
        self.steps = FxHashMap::default();
    }

    /// A node before it starts.
    pub fn fresh(&mut self, id: ContainerId, incarnation: u16) -> NodeRef<P::Agent> {
        if !self.fresh.contains_key(&(id, incarnation)) {
            let agent = self.protocol.agent(&self.locals[id.index()], incarnation);
            let agent = self.share(id, Box::new(agent));
            self.fresh.insert((id, incarnation), agent);
        }
        Rc::clone(&self.fresh[&(id, incarnation)])
    }

    /// Lets the agent of a node take a step.
    pub fn step(
        &mut self,
        (id, agent): (ContainerId, &NodeRef<P::Agent>),
        input: Input<MessageRef<P::Message>>,
        now: Nanos,
    ) -> Reaction<P::Agent, P::Message> {
        if !self.memoises || self.steps.len() >= MAX_MEMOISED_STEPS {
            self.steps.clear();
            self.agents.clear();
            self.messages.clear();
        }
        let cause = match &input {
            Input::Start => Cause::Start,
            Input::Message { neighbour, message } => Cause::Message(*neighbour, message.id),
            Input::Timer(timer) => Cause::Timer(*timer),
            Input::Submit(job) => Cause::Submit(job.id),
            Input::TaskEnded { job, task } => Cause::TaskEnded(*job, *task),
            _ => unreachable!("a check of jobs makes no other inputs"),
        };
        let key = (agent.id, now, cause);
        if let Some(reaction) = self.steps.get(&key) {
            return Rc::clone(reaction);
        }

        let mut agent = agent.value.clone();
        let mut outbox = Outbox::default();
        let input = input.map(|message| message.value.clone());
        self.protocol.step(&mut agent, input, now, &mut outbox);
        self.protocol.normalise(&mut agent);
        let outbox = outbox.map(|_, message| {
            let digest = self
                .memoises
                .then(|| self.protocol.message_digest(&message));
            self.messages
                .intern(digest, message, |_| digest.unwrap_or(0))
        });
        let reaction = Rc::new((self.share(id, agent), outbox));
        self.steps.insert(key, Rc::clone(&reaction));
        reaction
    }

    fn share(&mut self, id: ContainerId, agent: Box<P::Agent>) -> NodeRef<P::Agent> {
        let digest = self
            .memoises
            .then(|| self.protocol.digest(&agent))
            .flatten();
        // An agent that has lost its digest must not seem equal to any other.
        self.memoises &= digest.is_some();
        let key = digest.map(|digest| (id, digest, self.protocol.counters(&agent)));
        self.agents.intern(key, agent, |_| digest.unwrap_or(0))
    }
}
