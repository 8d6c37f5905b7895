//! A small network that delivers what nodes send, lets them fail, and watches what becomes of the
//! jobs.
//!
//! The checker sees which jobs each node runs, and knows the cluster and its faults. It decides
//! nothing for the nodes.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use huddle_model::ContainerId;
use huddle_model::event::TrafficClass;
use huddle_model::time::{MILLISECOND, Nanos};

use super::super::heartbeat::GUARDS;
use super::super::job::FIRST;
use super::super::{Content, ContractNet, Members, Message, Node, Quorum, Rule, Step};
use super::case::{Between, Case, Dice, FOR_EVER, Fault, LEASE, Mode};
use crate::{JobEvent, Outbox, Protocol, TaskCommand};

type Input = crate::Input<Message>;

/// More events than this in one schedule mean that nodes spin.
const MAX_EVENTS: usize = 2_000_000;

/// What came of a schedule.
#[derive(Default)]
pub struct Report {
    /// The invariants that were violated.
    pub broken: Vec<String>,
    /// When the last job was settled after the last fault, in leases.
    pub settled: f64,
    /// Jobs that were lost with all nodes that knew them.
    pub excused: u32,
    /// Jobs that had not ended.
    pub jobs: u32,
    pub starts: u32,
    pub messages: u64,
}

enum Event {
    Input {
        to: usize,
        epoch: u32,
        input: Input,
    },
    Arrives(usize),
    /// The task of a job has run to completion on a node, unless it was stopped.
    TaskIsDue {
        job: u32,
        node: usize,
    },
    Begins(usize),
    Ends(usize),
}

struct Party {
    node: Node,
    /// Faults that keep it down.
    down: u32,
    /// Inputs from before a crash are void.
    epoch: u32,
    incarnation: u16,
    has_forgotten: bool,
    cores: usize,
    /// Since when it has had capacity for jobs of each demand.
    free_since: [Nanos; 3],
    /// When it last ran a job of the group.
    had_member: Nanos,
}

impl Party {
    fn runs(&self, job: u32) -> bool {
        self.down == 0 && is_running(&self.node, job)
    }
}

pub struct World<'a> {
    case: &'a Case,
    mode: Mode,
    net: ContractNet,
    parties: Vec<Party>,
    around: Vec<Vec<usize>>,
    dice: Dice,
    queue: BinaryHeap<Reverse<(Nanos, usize)>>,
    /// By number; each is taken out when its time has come.
    events: Vec<Option<Event>>,
    now: Nanos,
    faults_end: Nanos,
    accepted: BTreeSet<u32>,
    finished: BTreeSet<u32>,
    /// Jobs that may be lost.
    excused: BTreeSet<u32>,
    /// Who forgot which jobs, and when.
    forgot: Vec<(Nanos, usize, BTreeSet<u32>)>,
    /// Where the first copy of each job runs.
    first: BTreeSet<(u32, usize)>,
    begun: BTreeSet<u32>,
    /// By job and holder, the nodes that have had its tasks since it started there, and when it
    /// ends.
    whole: BTreeMap<(u32, usize), (Vec<usize>, Nanos)>,
    /// By job and node, when the tasks end that nodes have started.
    tasks: BTreeMap<(u32, usize), Nanos>,
    last_unsettled: Nanos,
    report: Report,
    pub traces: bool,
}

impl<'a> World<'a> {
    pub fn new(case: &'a Case, mode: Mode, without: Option<Rule>) -> Self {
        let lasting = case.faults.iter().map(|fault| {
            if fault.1 - fault.0 < FOR_EVER {
                fault.1
            } else {
                fault.0
            }
        });
        let faults_end = lasting.max().unwrap_or(0).max(2 * LEASE);
        let mut net = case.net();
        net.without = without;
        let dice = Dice(case.seed ^ 0xabcd_ef01);
        let party = |number: usize| Party {
            node: net.agent(&case.local(number), 0),
            down: 0,
            epoch: 0,
            incarnation: 0,
            has_forgotten: false,
            cores: case.cores[number],
            free_since: [0; 3],
            had_member: 0,
        };
        let parties: Vec<Party> = (0..case.cores.len()).map(party).collect();
        // By position, as nodes know their neighbours.
        let around = (0..parties.len()).map(|node| case.neighbours(node));
        Self {
            around: around.collect(),
            case,
            mode,
            parties,
            dice,
            queue: BinaryHeap::new(),
            events: Vec::new(),
            now: 0,
            faults_end,
            accepted: BTreeSet::new(),
            finished: BTreeSet::new(),
            excused: BTreeSet::new(),
            forgot: Vec::new(),
            first: BTreeSet::new(),
            begun: BTreeSet::new(),
            whole: BTreeMap::new(),
            tasks: BTreeMap::new(),
            last_unsettled: faults_end,
            report: Report::default(),
            traces: false,
            net,
        }
    }

    fn at(&mut self, at: Nanos, event: Event) {
        self.queue.push(Reverse((at, self.events.len())));
        self.events.push(Some(event));
    }

    fn breaks(&mut self, what: String) {
        if self.traces {
            println!("{:8} BROKEN {what}", self.now / MILLISECOND);
        }
        self.report.broken.push(what);
    }

    fn trace(&self, what: impl FnOnce() -> String) {
        if self.traces {
            println!("{:8} {}", self.now / MILLISECOND, what());
        }
    }

    /// Jobs that run from the start are submitted where they run, next to that, and at their
    /// entries.
    fn submit_running_jobs(&mut self) {
        for (job, spec) in self.case.jobs.iter().enumerate() {
            let Some(node) = spec.runs_on else { continue };
            self.start_task(job as u32, node);
            let ends = spec.runs.unwrap_or(Nanos::MAX);
            self.whole.insert((job as u32, node), (vec![node], ends));
            let told = self.around[node].iter().copied().chain([node, spec.entry]);
            for to in told.collect::<BTreeSet<_>>() {
                self.step(to, Input::Submit(self.case.job(&self.net, job)));
            }
        }
    }

    fn start_task(&mut self, job: u32, node: usize) {
        let runs = self.case.jobs[job as usize].runs;
        let ends = runs.map_or(Nanos::MAX, |runs| self.now + runs);
        self.tasks.insert((job, node), ends);
        self.at(ends, Event::TaskIsDue { job, node });
    }

    pub fn run(mut self) -> Report {
        self.submit_running_jobs();
        for node in 0..self.parties.len() {
            self.at(
                0,
                Event::Input {
                    to: node,
                    epoch: 0,
                    input: Input::Start,
                },
            );
        }
        for (number, (from, until, _)) in self.case.faults.iter().enumerate() {
            self.at(*from, Event::Begins(number));
            self.at(*until, Event::Ends(number));
        }
        for (job, spec) in self.case.jobs.iter().enumerate() {
            if spec.runs_on.is_none() {
                self.at(spec.arrives, Event::Arrives(job));
            }
        }
        let end = self.faults_end + if self.mode == Mode::Gone { 50 } else { 13 } * LEASE;
        while let Some(Reverse((now, number))) = self.queue.pop() {
            if now > end || !self.report.broken.is_empty() {
                break;
            }
            if self.events.len() > MAX_EVENTS {
                self.breaks("nodes spin".to_owned());
            }
            self.now = now;
            match self.events[number].take() {
                Some(Event::Input { to, epoch, input }) if self.parties[to].epoch == epoch => {
                    self.step(to, input);
                }
                Some(Event::Arrives(job)) => {
                    let entry = self.case.jobs[job].entry;
                    if self.parties[entry].down == 0 {
                        self.step(entry, Input::Submit(self.case.job(&self.net, job)));
                    }
                }
                Some(Event::TaskIsDue { job, node })
                    if self.tasks.get(&(job, node)) == Some(&now) =>
                {
                    self.tasks.remove(&(job, node));
                    self.step(node, Input::TaskEnded { job, task: 0 });
                }
                Some(Event::Begins(fault)) => self.begin(fault),
                Some(Event::Ends(fault)) => self.end(fault),
                _ => continue,
            }
            if now > self.faults_end && number % 8 == 0 && !self.is_settled() {
                self.last_unsettled = now;
            }
        }
        if self.report.broken.is_empty() && self.mode != Mode::Raw {
            self.judge(end);
        }
        self.report.settled = (self.last_unsettled - self.faults_end) as f64 / LEASE as f64;
        self.report
    }

    /// Whether messages get from one node to another now.
    fn works(&self, from: usize, to: usize) -> bool {
        !self.case.faults.iter().any(|(begins, ends, fault)| {
            (*begins..*ends).contains(&self.now)
                && match fault {
                    Fault::Cut { side } => (side >> from & 1) != (side >> to & 1),
                    Fault::Link { one, other } => (*one, *other) == (from.min(to), from.max(to)),
                    _ => false,
                }
        })
    }

    /// The nodes that can be reached from one, within so many hops.
    fn reached(&self, from: usize, hops: usize) -> BTreeSet<usize> {
        let mut reached = BTreeSet::from([from]);
        let mut edge = vec![from];
        for _ in 0..hops.min(self.parties.len()) {
            let mut next = Vec::new();
            for node in edge {
                for other in &self.around[node] {
                    if self.parties[*other].down == 0
                        && self.works(node, *other)
                        && reached.insert(*other)
                    {
                        next.push(*other);
                    }
                }
            }
            edge = next;
        }
        reached
    }

    fn step(&mut self, actor: usize, input: Input) {
        let mut is_move = false;
        if let Input::Message { neighbour, message } = &input {
            self.trace(|| {
                let from = self.around[actor][*neighbour];
                format!("  {from} -> {actor} {}", self.net.summarise(message))
            });
            if let Message::Packet(packet)
            | Message::Copy { packet, .. }
            | Message::Search { packet, .. } = message
            {
                is_move = matches!(packet.content, Content::Move);
            }
        }
        let party = &mut self.parties[actor];
        let before = running(&party.node);
        let tenants = tenants(&party.node);
        if before
            .iter()
            .any(|job| *job < FIRST && self.case.jobs[*job as usize].is_grouped)
        {
            party.had_member = self.now;
        }
        let mut outbox = Outbox::default();
        let clock = self.case.clock(actor, self.now);
        self.net.step(&mut party.node, input, clock, &mut outbox);
        let epoch = party.epoch;
        let drift = self.case.drift(actor);
        for (delay, timer) in outbox.timers {
            let delay = match self.case.constant_latency {
                Some(_) => delay,
                // Rounded up, so that it does not expire too early by the node's own clock.
                None => delay.saturating_add(1).saturating_mul(100) / drift + 1,
            };
            let at = self.now.saturating_add(delay);
            self.at(
                at,
                Event::Input {
                    to: actor,
                    epoch,
                    input: Input::Timer(timer),
                },
            );
        }
        for (neighbour, message) in outbox.sent {
            self.send(actor, neighbour, &message);
        }
        for (command, job, _) in outbox.tasks {
            match command {
                TaskCommand::Start => self.start_task(job, actor),
                TaskCommand::Stop => {
                    self.tasks.remove(&(job, actor));
                }
            }
        }
        self.check_node(actor);
        if self.mode == Mode::Raw {
            return;
        }
        for job in tenants {
            if !self.parties[actor].node.tenancies.contains_key(&job) {
                self.has_lost_task(job, actor);
            }
        }
        let mut done = Vec::new();
        for (job, event) in outbox.reports {
            match event {
                JobEvent::Started(places) => {
                    let ends = self.case.jobs[job as usize]
                        .runs
                        .map_or(Nanos::MAX, |runs| self.now + runs);
                    let nodes = places.iter().map(|place| place.node.index()).collect();
                    self.whole.insert((job, actor), (nodes, ends));
                    self.started(job, actor);
                }
                JobEvent::Reserved(_) if self.has_task_twice(job, actor) => {
                    self.breaks(format!(
                        "a task of job {job} has reservations on two nodes although it must not"
                    ));
                }
                JobEvent::Finished => {
                    self.trace(|| format!("{actor} FINISHES {job}"));
                    if !self.whole.contains_key(&(job, actor)) {
                        self.breaks(format!(
                            "job {job} counts as finished, though a node of it was lost"
                        ));
                    }
                    self.finished.insert(job);
                    done.push(job);
                }
                _ => {}
            }
        }
        for job in before.into_iter().filter(|job| !done.contains(job)) {
            if !is_running(&self.parties[actor].node, job) {
                self.stopped(job, actor, is_move);
            }
        }
        self.accept(actor);
    }

    fn send(&mut self, from: usize, neighbour: usize, message: &Message) {
        self.report.messages += 1;
        let kind = self.net.topic(message).kind;
        if !self.case.is_reliable && kind.class() != TrafficClass::Protocol {
            self.breaks(format!(
                "node {from} sends a {kind:?} under the raw transport"
            ));
        }
        let to = self.around[from][neighbour];
        if !self.works(from, to) || self.parties[to].down > 0 {
            return;
        }
        let back = self.around[to]
            .iter()
            .position(|other| *other == from)
            .expect("links lead both ways");
        for _ in 0..1 + u64::from(self.dice.chance(self.case.copies)) {
            if self.dice.chance(self.case.loss) {
                continue;
            }
            let may_be_late = match self.mode {
                Mode::Handover => self.now < self.faults_end && self.case.seed.is_multiple_of(3),
                mode => mode == Mode::Late,
            };
            let late = may_be_late && self.dice.chance(3);
            let latency = MILLISECOND + self.dice.below(9 * MILLISECOND);
            let delay = self.case.constant_latency.unwrap_or(latency)
                + if late { self.dice.below(2 * LEASE) } else { 0 };
            // A message can arrive after its receiver has restarted.
            self.at(
                self.now + delay,
                Event::Input {
                    to,
                    epoch: self.parties[to].epoch,
                    input: Input::Message {
                        neighbour: back,
                        message: message.clone(),
                    },
                },
            );
        }
    }

    /// A node does not run its task of a job any more. If the job had not ended, it must not count
    /// as finished.
    fn has_lost_task(&mut self, job: u32, node: usize) {
        let now = self.now;
        self.whole.retain(|(other, _), (nodes, ends)| {
            *other != job || !nodes.contains(&node) || now >= *ends
        });
    }

    fn copies(&self, job: u32) -> Vec<usize> {
        (0..self.parties.len())
            .filter(|node| self.parties[*node].runs(job))
            .collect()
    }

    fn started(&mut self, job: u32, actor: usize) {
        self.trace(|| format!("{actor} STARTS {job}"));
        self.report.starts += 1;
        let copies = self.copies(job).len();
        if self.now < 5 * LEASE && copies == 1 {
            self.first.insert((job, actor));
        }
        if copies > 1 && self.case.jobs[job as usize].is_at_most_once {
            self.breaks(format!("job {job} runs twice although it must not"));
        }
        let is_near = self
            .reached(actor, usize::MAX)
            .iter()
            .any(|node| *node != actor && self.parties[*node].runs(job));
        if is_near && self.now > self.faults_end + 3 * LEASE {
            self.breaks(format!("job {job} starts again long after the last fault"));
        }
        if self.mode == Mode::Blinks && !self.begun.insert(job) {
            self.breaks(format!("job {job} starts again after a short cut"));
        }
    }

    fn stopped(&mut self, job: u32, actor: usize, moves: bool) {
        if job >= FIRST {
            return;
        }
        let spec = &self.case.jobs[job as usize];
        // A coordinator can move a job that it runs itself, whatever message it has just heard.
        let moves = moves
            || spec.is_grouped
                && running(&self.parties[actor].node)
                    .iter()
                    .any(|it| *it >= FIRST);
        let yields = !self.parties[actor].node.held.contains_key(&job);
        self.trace(|| {
            format!(
                "{actor} STOPS {job}{}",
                if yields {
                    ", as another one has it"
                } else {
                    ""
                }
            )
        });
        let was_first = self.first.remove(&(job, actor));
        if spec.is_at_most_once || spec.tasks > 1 || self.finished.contains(&job) {
            return;
        }
        let is_gone = yields && self.copies(job).is_empty();
        if is_gone && (self.now > self.faults_end + 2 * LEASE || self.mode == Mode::Cuts) {
            self.breaks(format!("job {job} stops although no other copy runs"));
        }
        if self.mode == Mode::Cuts && was_first && !moves {
            self.breaks(format!(
                "the first copy of job {job} stops, though no node failed"
            ));
        }
        if self.mode == Mode::Blinks {
            self.breaks(format!("job {job} stops after a short cut"));
        }
        if self.now > self.faults_end + 6 * LEASE && !moves {
            self.breaks(format!("job {job} stops long after the last fault"));
        }
    }

    /// The cores that jobs have on a node.
    fn used(&self, node: usize) -> usize {
        let tenancies = self.parties[node].node.tenancies.iter();
        let cores = |job: u32| self.case.jobs[job as usize].demand as usize;
        tenancies
            .map(|(job, tenancy)| cores(*job) * tenancy.tasks.len())
            .sum()
    }

    /// Whether a node has had capacity for a demand since some time before the end.
    fn has_capacity(&self, node: usize, demand: usize, patience: Nanos, end: Nanos) -> bool {
        let party = &self.parties[node];
        self.used(node) + demand <= party.cores && party.free_since[demand] + patience < end
    }

    /// No node gives more than it has, or lets a task run without a reservation.
    fn check_node(&mut self, actor: usize) {
        let party = &self.parties[actor];
        let used = self.used(actor);
        let members = running(&party.node)
            .into_iter()
            .filter(|job| *job < FIRST && self.case.jobs[*job as usize].is_grouped);
        let excluded = self.case.between != Between::Spread && members.count() > 1;
        let cores = party.cores;
        let now = self.now;
        for (demand, since) in self.parties[actor].free_since.iter_mut().enumerate() {
            if cores < used + demand || cores == 0 {
                *since = now;
            }
        }
        if used > cores {
            self.breaks(format!("node {actor} gives {used} of {cores} cores"));
        }
        let has_reservation = |job| self.parties[actor].node.tenancies.contains_key(job);
        let mut tasks = self.tasks.keys();
        if let Some((job, _)) = tasks.find(|(job, node)| *node == actor && !has_reservation(job)) {
            self.breaks(format!("node {actor} runs job {job} without a reservation"));
        }
        if excluded && self.mode != Mode::Raw {
            self.breaks(format!(
                "node {actor} runs two jobs that exclude each other"
            ));
        }
    }

    /// Whether a job may run at most once, and a task of it has a reservation on this node and on
    /// another one.
    fn has_task_twice(&self, job: u32, node: usize) -> bool {
        let tasks = |node: usize| {
            let party = &self.parties[node];
            let tenancy = party.node.tenancies.get(&job).filter(|_| party.down == 0);
            tenancy
                .into_iter()
                .flat_map(|tenancy| &tenancy.tasks)
                .map(|(task, _)| *task)
        };
        let mut elsewhere = (0..self.parties.len())
            .filter(|other| *other != node)
            .flat_map(tasks);
        self.case.jobs[job as usize].is_at_most_once
            && elsewhere.any(|task| tasks(node).any(|own| own == task))
    }

    /// A job is accepted when its holder would let others forget it.
    fn accept(&mut self, actor: usize) {
        let party = &mut self.parties[actor];
        let jobs: Vec<u32> = party
            .node
            .held
            .keys()
            .copied()
            .filter(|job| *job < FIRST)
            .collect();
        if jobs.iter().all(|job| self.accepted.contains(job)) {
            return;
        }
        let clock = self.case.clock(actor, self.now);
        let list = party.node.list;
        let mut outbox = Outbox::default();
        let step = Step {
            net: &self.net,
            node: &mut party.node,
            now: clock,
            effects: &mut outbox,
        };
        if self.mode == Mode::Calm || step.has_neighbours() && step.is_guarded(list, GUARDS, None) {
            self.accepted.extend(jobs);
        }
    }

    fn begin(&mut self, fault: usize) {
        let kind = self.case.faults[fault].2;
        self.trace(|| format!("BEGINS {kind:?}"));
        match kind {
            Fault::Crash { node, memory } => {
                for job in tenants(&self.parties[node].node) {
                    self.has_lost_task(job, node);
                }
                self.tasks.retain(|(_, other), _| *other != node);
                self.parties[node].down += 1;
                self.parties[node].epoch += 1;
                if !memory && !std::mem::replace(&mut self.parties[node].has_forgotten, true) {
                    self.forget(node);
                }
            }
            Fault::Resize { node, .. } => self.resize(node),
            _ => {}
        }
    }

    /// Gives a node the cores that the present faults leave it, and tells it if it is up.
    fn resize(&mut self, node: usize) {
        let mut left = self.case.cores[node];
        for (begins, ends, fault) in &self.case.faults {
            if let Fault::Resize { node: other, cores } = *fault
                && other == node
                && (*begins..*ends).contains(&self.now)
            {
                left = left.min(cores);
            }
        }
        self.parties[node].cores = left;
        if self.parties[node].down == 0 {
            let attributes = self.case.attributes(node, left);
            self.step(node, Input::AttributesChanged(attributes));
        }
    }

    fn end(&mut self, fault: usize) {
        let kind = self.case.faults[fault].2;
        self.trace(|| format!("ENDS {kind:?}"));
        match kind {
            Fault::Crash { node, .. } => {
                let party = &mut self.parties[node];
                party.down -= 1;
                if party.down > 0 {
                    return;
                }
                let input = if std::mem::take(&mut party.has_forgotten) {
                    party.incarnation += 1;
                    party.node = self.net.agent(&self.case.local(node), party.incarnation);
                    Input::Start
                } else {
                    Input::Resumed
                };
                self.resize(node);
                self.step(node, input);
            }
            Fault::Resize { node, .. } => self.resize(node),
            _ => {}
        }
    }

    /// Whether a node knows that there is a job, and not only where it was.
    fn knows(&self, node: usize, job: u32) -> bool {
        let forgotten = |other: usize| {
            self.forgot
                .iter()
                .any(|(_, node, jobs)| *node == other && jobs.contains(&job))
        };
        let is_current = |other: usize| {
            self.parties[other].down > 0
                || self.parties[other].node.held.contains_key(&job)
                || forgotten(other)
        };
        let party = &self.parties[node].node;
        let in_lists = party
            .neighbours
            .iter()
            .enumerate()
            .any(|(position, neighbour)| {
                let other = self.around[node][position];
                neighbour.lists(job).any(|(claim, is_orphan)| {
                    let holder = claim.holder.index();
                    is_orphan || is_current(other) || holder != other && is_current(holder)
                })
            });
        // A coordinator asks only after many leases.
        let asks = self.mode == Mode::Gone;
        let in_groups = asks && party.groups.values().any(|group| group.has_member(job));
        party.held.contains_key(&job) || party.claims.get(job).is_some() || in_groups || in_lists
    }

    /// A node loses its memory. If nobody else knows a job, that may be only if too many nodes
    /// forgot it, or no neighbour could know it.
    fn forget(&mut self, node: usize) {
        let now = self.now;
        let jobs: BTreeSet<u32> = (0..self.case.jobs.len() as u32)
            .filter(|job| self.knows(node, *job))
            .collect();
        self.forgot.push((now, node, jobs.clone()));
        for job in jobs {
            let keeps = |other: usize| !self.parties[other].has_forgotten && self.knows(other, job);
            if (0..self.parties.len()).any(keeps) || self.mode == Mode::Zones {
                continue;
            }
            let recent = self
                .forgot
                .iter()
                .filter(|(at, _, jobs)| at + 2 * LEASE > now && jobs.contains(&job));
            let recent: BTreeSet<usize> = recent.map(|it| it.1).collect();
            let is_steady = |other: &usize| {
                !self.case.faults.iter().any(|(begins, ends, fault)| {
                    *begins <= now
                        && ends + LEASE + LEASE / 4 > now
                        && match fault {
                            Fault::Crash { node: it, .. } => {
                                it == other || *it == node && *begins < now
                            }
                            Fault::Cut { side } => (side >> other & 1) != (side >> node & 1),
                            Fault::Link { one, other: end } => {
                                (*one, *end) == (node.min(*other), node.max(*other))
                            }
                            Fault::Resize { .. } => false,
                        }
                })
            };
            if recent.len() > GUARDS || !self.around[node].iter().any(is_steady) {
                self.excused.insert(job);
            }
        }
    }

    fn open_jobs(&self) -> impl Iterator<Item = u32> + '_ {
        let all = 0..self.case.jobs.len() as u32;
        all.filter(|job| self.accepted.contains(job) && !self.finished.contains(job))
    }

    fn is_settled(&self) -> bool {
        self.open_jobs()
            .filter(|job| !self.excused.contains(job))
            .all(|job| match self.copies(job).len() {
                0 => self
                    .parties
                    .iter()
                    .any(|party| party.node.held.contains_key(&job)),
                copies => copies == 1,
            })
    }

    /// Some time after the last fault, every job runs once, or waits where there is no free
    /// capacity.
    fn judge(&mut self, end: Nanos) {
        let up: Vec<usize> = (0..self.parties.len())
            .filter(|node| self.parties[*node].down == 0)
            .collect();
        if up
            .first()
            .is_none_or(|first| self.reached(*first, usize::MAX).len() < up.len())
        {
            // Nodes that are gone have split the network forever.
            self.last_unsettled = self.faults_end;
            return;
        }
        let mut broken = Vec::new();
        for job in self.open_jobs().collect::<Vec<_>>() {
            self.report.jobs += 1;
            let spec = &self.case.jobs[job as usize];
            let copies = self.copies(job);
            let waits: Vec<usize> = up
                .iter()
                .copied()
                .filter(|it| self.parties[*it].node.held.contains_key(&job))
                .collect();
            if copies.len() > 1 {
                broken.push(format!("job {job} runs on {copies:?}"));
            }
            if !copies.is_empty() {
                continue;
            }
            let Some(holder) = waits.first() else {
                if self.excused.contains(&job) {
                    self.report.excused += 1;
                } else {
                    broken.push(format!("job {job} is lost"));
                }
                continue;
            };
            let has_quorum = || {
                // If a quorum has lost its seats, the job needs a majority of all others.
                let is_up = |member: ContainerId| self.parties[member.index()].down == 0;
                let job = self.parties[*holder].node.held[&job].job();
                let everywhere = Quorum {
                    members: Members::Everywhere,
                    ..Quorum::FIRST
                };
                self.net.has_majority(job, everywhere, &is_up) && self.case.loss < 20
            };
            if spec.is_grouped || spec.is_at_most_once && self.case.is_reliable && !has_quorum() {
                continue;
            }
            let patience = if self.case.loss < 20 { 5 } else { 9 } * LEASE;
            let has_capacity =
                |node: &usize| self.has_capacity(*node, spec.demand as usize, patience, end);
            let free: Vec<usize> = self
                .reached(*holder, usize::MAX)
                .into_iter()
                .filter(has_capacity)
                .collect();
            if free.len() >= spec.tasks {
                broken.push(format!(
                    "job {job} waits on {holder} although {free:?} have free capacity"
                ));
            }
        }
        broken.extend(self.crowded_zone(end));
        for it in broken {
            self.breaks(it);
        }
    }

    /// Two jobs of the group share a zone, though the coordinator can reach another one with
    /// capacity.
    fn crowded_zone(&self, end: Nanos) -> Option<String> {
        let grouped = self
            .open_jobs()
            .filter(|job| self.case.jobs[*job as usize].is_grouped);
        let zones: Vec<usize> = grouped
            .flat_map(|job| self.copies(job))
            .map(|it| it % self.case.zones)
            .collect();
        let is_crowded = self.case.between == Between::OtherZones
            && zones
                .iter()
                .any(|zone| zones.iter().filter(|other| *other == zone).count() > 1);
        let nodes = self.parties.iter().enumerate();
        let left = nodes.filter(|(_, party)| party.had_member + 5 * LEASE > end);
        let taken: BTreeSet<usize> = left.map(|(node, _)| node % self.case.zones).collect();
        let coordinator = (0..self.parties.len()).find(|node| {
            running(&self.parties[*node].node)
                .iter()
                .any(|job| *job >= FIRST)
                && self.parties[*node].down == 0
        });
        let has_capacity = |node: &&usize| {
            !taken.contains(&(**node % self.case.zones))
                && self.has_capacity(**node, 2, 5 * LEASE, end)
        };
        let reached = self.reached(coordinator.filter(|_| is_crowded)?, usize::MAX);
        let free = reached.iter().find(has_capacity)?;
        Some(format!(
            "two jobs share a zone, though node {free} in another one has free capacity"
        ))
    }
}

/// Whether a node holds and runs a job, and has capacity for it.
fn is_running(node: &Node, job: u32) -> bool {
    node.held.get(&job).is_some_and(|it| it.runs())
        && (job >= FIRST || node.tenancies.contains_key(&job))
}

/// The jobs that a node holds and runs.
fn running(node: &Node) -> Vec<u32> {
    node.held
        .keys()
        .copied()
        .filter(|job| is_running(node, *job))
        .collect()
}

/// The jobs that have reservations on a node.
fn tenants(node: &Node) -> Vec<u32> {
    node.tenancies.keys().copied().collect()
}
