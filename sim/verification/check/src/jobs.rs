//! Explores small runs of jobs, and looks for one that violates an invariant.
//!
//! Reservations are leases, so time counts here, unlike in the model for requests. Messages take no
//! time, but arrive in any order. Time passes only when none is in flight, up to the next timer. A
//! message that is held back does not stop time: it arrives at any later moment, or never. If nodes
//! can crash, all this happens within a lease, and nodes restart within two, so that the jobs can
//! settle afterwards. All jobs arrive at the start.
//!
//! Nodes never stop sending heartbeats and retrying jobs. So a run ends when no task will end and
//! nothing has changed for some leases: no later timer expires. A heartbeat without news arrives at
//! once, since its order among other messages does not matter.

mod invariants;
mod nodes;

use std::rc::Rc;
use std::sync::Arc;

use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::random::mix;
use huddle_problem::workload::{Job, Workload};
use huddle_protocol::job::digest_of;
use huddle_protocol::{
    AnyJobProtocol, Description, Input, JobId, JobProtocol, Protocol, TaskCommand, Timer,
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use smallvec::SmallVec;

use super::faults::FaultCount;
use super::graph::{Graph, Reached, StateId};
use super::local::other_end;
use super::search::{MAX_STEPS, Model, search};
use super::{CheckResult, Conclusion, FaultBudget, Settings};
use huddle_runtime::Control;
use huddle_runtime::jobs::{JobSetup, JobTable};
use invariants::Invariants;
use nodes::{MessageRef, NodeRef, Nodes};

/// Nodes restart within so many leases. By then, others have started their jobs again.
const LEASES_DOWN: u64 = 2;

/// After a change, so many leases must be enough for all jobs to settle.
const LEASES_TO_SETTLE: u64 = 2;

/// After so many, every job that waits must have been retried.
const LEASES_TO_RETRY: u64 = 5;

const NO_DIGESTS: &str = "The states of this protocol cannot be compared, so only random schedules \
                          were tried. A proof needs a protocol in Rust with a `digest`.";

const RAW_TRANSPORT: &str = "The protocol is checked under the `raw` transport: nothing is \
                             retransmitted, and nobody is told of a crash.";

/// Explores all runs of a plan with a workload, moment by moment. `make` builds the protocol.
pub fn check(
    make: &dyn Fn(&JobSetup<'_>) -> AnyJobProtocol,
    plan: &Plan,
    settings: &Settings,
    control: &Control,
) -> CheckResult {
    let workload = plan.workload().expect("the plan has a workload");
    CheckResult {
        claims: crate::Claims::of_jobs(workload.seed.unwrap_or(settings.seed), settings.faults),
        ..check_against(workload, make, plan, settings, control)
    }
}

/// As [`check`], where nodes are judged by the workload that is `expected`.
fn check_against(
    expected: &Workload,
    make: &dyn Fn(&JobSetup<'_>) -> AnyJobProtocol,
    plan: &Plan,
    settings: &Settings,
    control: &Control,
) -> CheckResult {
    let workload = plan.workload().expect("the plan has a workload");
    let container = &plan.instance.container;
    let jobs = workload
        .jobs(container, settings.seed)
        .into_iter()
        .map(|job| Job { arrives: 0, ..job });
    let table = JobTable::new(plan, settings.seed, jobs.collect(), |_| true, None);
    let budget = settings.faults;
    let protocol = make(&JobSetup::new(plan, settings.seed, &table, Some(budget)));
    let mut warnings = protocol.warnings();
    if !protocol.has_own_transport() && !budget.is_empty() {
        warnings.push(RAW_TRANSPORT.to_owned());
    }
    let lease = protocol.lease();
    let (last_fault, last_arrival) = if budget.crashes > 0 {
        (lease / 2, lease)
    } else {
        (Nanos::MAX, Nanos::MAX)
    };
    let mut invariants = Invariants::new(expected, container, &table.listed, lease);
    for job in &table.running {
        if let Some(running) = &job.running {
            invariants.begin_with(job.id, &running.place);
        }
    }
    let locals = container
        .nodes()
        .map(|node| plan.network.local(container, node));
    let nodes = Nodes::new(protocol, locals.collect());
    let has_digests = nodes.has_digests();
    let mut model = Jobs {
        nodes,
        container,
        table: &table,
        invariants: Rc::new(invariants),
        budget,
        lease,
        last_fault,
        last_restart: lease * LEASES_DOWN,
        last_arrival,
    };
    let mut result = search(&mut model, settings, control);
    result.warnings.extend(warnings);
    result
        .warnings
        .extend((!has_digests).then(|| NO_DIGESTS.to_owned()));
    result
}

struct Jobs<'a, P: JobProtocol> {
    nodes: Nodes<P>,
    container: &'a Container,
    table: &'a JobTable,
    /// Before anything has happened.
    invariants: Rc<Invariants<'a>>,
    budget: FaultBudget,
    lease: Nanos,
    /// Until then, nodes crash, and messages are held back.
    last_fault: Nanos,
    /// Until then, nodes restart.
    last_restart: Nanos,
    /// What was held back arrives until then, or never.
    last_arrival: Nanos,
}

/// A moment of a run, with agents `A` and messages `M`.
#[derive(Clone)]
struct State<'a, A, M> {
    now: Nanos,
    nodes: SmallVec<NodeRef<A>, 4>,
    in_flight: SmallVec<InFlight<M>, 4>,
    /// In ascending order.
    alarms: SmallVec<(Nanos, ContainerId, Alarm), 8>,
    /// The number of leases after which no job has changed and no fault has happened. A finer unit
    /// would tell many more states apart.
    quiet_after: u64,
    faults: FaultCount,
    invariants: Rc<Invariants<'a>>,
    /// The invariant that was violated as soon as the jobs were submitted, if any.
    wrong_start: Option<String>,
}

type StateOf<'a, P> = State<'a, <P as Protocol>::Agent, <P as Protocol>::Message>;

/// Something that is due at a node. At one moment, tasks end first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Alarm {
    TaskEnd(JobId, u16),
    Timer(Timer),
}

#[derive(Clone)]
struct InFlight<M> {
    to: ContainerId,
    /// The position of the sender among the neighbours of the receiver.
    from: usize,
    message: MessageRef<M>,
    is_held_back: bool,
}

impl<M> InFlight<M> {
    /// The receiver, and what happens to it when this arrives.
    fn into_input(self) -> (ContainerId, Input<MessageRef<M>>) {
        let input = Input::Message {
            neighbour: self.from,
            message: self.message,
        };
        (self.to, input)
    }
}

/// Messages and alarms are given by their position in the state.
#[derive(Clone, Copy)]
enum Event {
    Arrives(usize),
    IsHeldBack(usize),
    Alarm(usize),
    Crash(ContainerId),
    Restart(ContainerId),
}

impl<A, M> State<'_, A, M> {
    fn into_reached(self) -> Reached<Self> {
        let mut all = Description::default();
        all.word(digest_of(&(
            self.now,
            &self.alarms,
            self.quiet_after,
            &self.invariants,
        )));
        for node in &self.nodes {
            all.word(node.summary);
        }
        // The order of messages does not matter.
        let hashes = self.in_flight.iter().map(
            |InFlight {
                 to,
                 from,
                 message,
                 is_held_back,
             }| {
                mix(message.summary
                    ^ (u64::from(to.0) << 32 | (*from as u64) << 1 | u64::from(*is_held_back)))
            },
        );
        all.word(hashes.fold(0, u64::wrapping_add));
        Reached {
            key: self.faults.key_of(all.plain()),
            distance: self.now,
            state: self,
        }
    }

    fn is_quiet(&self) -> bool {
        self.in_flight
            .iter()
            .all(|in_flight| in_flight.is_held_back)
    }

    fn set_alarm(&mut self, alarm: (Nanos, ContainerId, Alarm)) {
        if let Err(position) = self.alarms.binary_search(&alarm) {
            self.alarms.insert(position, alarm);
        }
    }
}

impl<'a, P: JobProtocol> Jobs<'a, P> {
    /// The state once all nodes have started, and all jobs are submitted.
    fn started(&mut self) -> StateOf<'a, P> {
        let nodes = self
            .container
            .nodes()
            .map(|id| self.nodes.fresh(id, 0))
            .collect();
        let mut state = State {
            now: 0,
            nodes,
            in_flight: SmallVec::new(),
            alarms: SmallVec::new(),
            quiet_after: if self.budget.crashes > 0 {
                LEASES_DOWN
            } else {
                0
            },
            faults: FaultCount::default(),
            invariants: Rc::clone(&self.invariants),
            wrong_start: None,
        };
        let table = self.table;
        let mut violation = None;
        for id in self.container.nodes() {
            for job in table.running_known_to(id) {
                if job.running.as_ref().is_some_and(|it| it.place.node == id) {
                    self.command_task(&mut state, id, (TaskCommand::Start, job.id, 0));
                }
                violation = violation.or(self.step(&mut state, id, Input::Submit(Arc::clone(job))));
            }
        }
        for id in self.container.nodes() {
            violation = violation.or(self.step(&mut state, id, Input::Start));
        }
        for (id, job) in table.to_arrive() {
            Rc::make_mut(&mut state.invariants).submit(id);
            let input = Input::Submit(table.spec(id, job));
            violation = violation.or(self.step(&mut state, job.entry, input));
        }
        state.wrong_start = violation.or(self.deliver_routine(&mut state));
        state
    }

    /// The first alarm, unless the run is over before it is due.
    fn next_alarm(&self, state: &StateOf<'a, P>) -> Option<(Nanos, ContainerId, Alarm)> {
        let leases = if state.invariants.has_waiting_jobs() {
            LEASES_TO_RETRY
        } else {
            LEASES_TO_SETTLE
        };
        let end = self.lease.saturating_mul(state.quiet_after + leases);
        let is_task = |(_, _, alarm): &(_, _, Alarm)| matches!(alarm, Alarm::TaskEnd(..));
        let next = *state.alarms.first()?;
        (next.0 <= end || state.alarms.iter().any(is_task)).then_some(next)
    }

    /// Keeps the run going for some more leases.
    fn note_change(&self, state: &mut StateOf<'a, P>) {
        state.quiet_after = state.quiet_after.max(state.now.div_ceil(self.lease));
    }

    /// What is wrong with a state as such: with the first, or with one in which the run can end.
    /// What was held back may also never arrive.
    fn wrong_state(&self, state: &StateOf<'a, P>) -> Option<String> {
        let can_end = state.is_quiet() && self.next_alarm(state).is_none();
        let wrong_end = || can_end.then(|| state.invariants.wrong_end(state.faults.crashes))?;
        state.wrong_start.clone().or_else(wrong_end)
    }

    /// Everything that can happen next.
    fn events(&self, state: &StateOf<'a, P>) -> SmallVec<Event, 16> {
        let next = self.next_alarm(state);
        let due = match next {
            None => 0,
            Some((_, _, Alarm::TaskEnd(..))) => 1,
            Some((at, id, Alarm::Timer(_))) => {
                state.alarms.partition_point(|it| (it.0, it.1) == (at, id))
            }
        };
        let timers = (0..due).map(Event::Alarm);
        // Messages take some time, so all timers of a moment expire before one arrives. Which node
        // comes first makes no difference.
        if next.is_some_and(|(at, _, _)| at <= state.now) {
            return timers.collect();
        }
        let may_fail = state.now <= self.last_fault;
        let mut events = SmallVec::new();
        for (position, in_flight) in state.in_flight.iter().enumerate() {
            events.push(Event::Arrives(position));
            if may_fail && !in_flight.is_held_back && state.faults.losses < self.budget.losses {
                events.push(Event::IsHeldBack(position));
            }
        }
        // Time passes only when no message is in flight, apart from those that are held back.
        if state.is_quiet() {
            events.extend(timers);
        }
        let has_work = next.is_some() || !state.in_flight.is_empty();
        let may_crash = may_fail && has_work && state.faults.crashes < self.budget.crashes;
        let may_restart = self.budget.restarts && state.now <= self.last_restart;
        events.extend(self.container.nodes().filter_map(|id| {
            if state.invariants.is_down(id) {
                may_restart.then_some(Event::Restart(id))
            } else {
                may_crash.then_some(Event::Crash(id))
            }
        }));
        events
    }

    /// Lets an event happen. Returns the invariant that it violates.
    fn apply(&mut self, state: &mut StateOf<'a, P>, event: Event) -> Option<String> {
        let (id, input) = match event {
            Event::Arrives(position) => {
                let arrived = state.in_flight.swap_remove(position);
                if arrived.is_held_back {
                    self.note_change(state);
                }
                arrived.into_input()
            }
            Event::IsHeldBack(position) => {
                state.in_flight[position].is_held_back = true;
                state.faults.losses += 1;
                self.note_change(state);
                return None;
            }
            Event::Alarm(position) => {
                let (at, id, alarm) = state.alarms.remove(position);
                state.now = state.now.max(at);
                if state.now > self.last_arrival {
                    state.in_flight.retain(|in_flight| !in_flight.is_held_back);
                }
                if state.invariants.must_have_settled(state.now)
                    && let Some(violation) = Rc::make_mut(&mut state.invariants).end_settling()
                {
                    return Some(violation);
                }
                match alarm {
                    Alarm::Timer(timer) => (id, Input::Timer(timer)),
                    Alarm::TaskEnd(job, task) => {
                        self.note_change(state);
                        (id, Input::TaskEnded { job, task })
                    }
                }
            }
            Event::Crash(id) => {
                state.faults.crashes += 1;
                let incarnation = Rc::make_mut(&mut state.invariants).crash(id, state.now);
                state.nodes[id.index()] = self.nodes.fresh(id, incarnation);
                state.in_flight.retain(|in_flight| in_flight.to != id);
                state.alarms.retain(|(_, node, _)| *node != id);
                return None;
            }
            Event::Restart(id) => {
                let incarnation = Rc::make_mut(&mut state.invariants).restart(id, state.now);
                state.nodes[id.index()] = self.nodes.fresh(id, incarnation);
                (id, Input::Start)
            }
        };
        self.step(state, id, input).or(self.deliver_routine(state))
    }

    /// Delivers the messages from which their receivers learn nothing, and drops those that were
    /// held back for so long that they have no effect. Returns the invariant that this violates.
    fn deliver_routine(&mut self, state: &mut StateOf<'a, P>) -> Option<String> {
        let mut violation = None;
        while let Some(position) = state.in_flight.iter().position(|one| {
            let receiver = &state.nodes[one.to.index()];
            !one.is_held_back
                && self
                    .nodes
                    .protocol
                    .is_routine(receiver, one.from, &one.message)
        }) {
            let (to, input) = state.in_flight.remove(position).into_input();
            violation = violation.or(self.step(state, to, input));
        }
        state.in_flight.retain(|one| {
            let receiver = &state.nodes[one.to.index()];
            !(one.is_held_back
                && self
                    .nodes
                    .protocol
                    .is_void(receiver, one.from, &one.message))
        });
        violation
    }

    /// Lets a node take a step. Returns the invariant that it violates.
    fn step(
        &mut self,
        state: &mut StateOf<'a, P>,
        id: ContainerId,
        input: Input<MessageRef<P::Message>>,
    ) -> Option<String> {
        let reaction = self
            .nodes
            .step((id, &state.nodes[id.index()]), input, state.now);
        let (node, outbox) = &*reaction;
        state.nodes[id.index()] = Rc::clone(node);
        for (neighbour, message) in &outbox.sent {
            let (to, from) = other_end(self.container, id, *neighbour);
            if !state.invariants.is_down(to) {
                state.in_flight.push(InFlight {
                    to,
                    from: from as usize,
                    message: Rc::clone(message),
                    is_held_back: false,
                });
            }
        }
        for (delay, timer) in &outbox.timers {
            state.set_alarm((state.now.saturating_add(*delay), id, Alarm::Timer(*timer)));
        }
        for command in &outbox.tasks {
            self.command_task(state, id, *command);
        }
        let mut violation = self.nodes.protocol.failure(node);
        for (job, event) in &outbox.reports {
            if event.change().is_some() {
                self.note_change(state);
            }
            let invariants = Rc::make_mut(&mut state.invariants);
            violation = violation.or(invariants.note(id, *job, event, state.now));
        }
        violation
    }

    /// Starts or stops a task on a node.
    fn command_task(
        &self,
        state: &mut StateOf<'a, P>,
        id: ContainerId,
        (command, job, task): (TaskCommand, JobId, u16),
    ) {
        let end = Alarm::TaskEnd(job, task);
        state
            .alarms
            .retain(|(_, node, alarm)| (*node, *alarm) != (id, end));
        if command == TaskCommand::Start
            && let Some(runs) = self.table.run_time(job)
        {
            state.set_alarm((state.now.saturating_add(runs), id, end));
        }
    }

    fn in_words(&self, state: &StateOf<'a, P>, event: Event) -> String {
        let name = |id: ContainerId| self.container.name(id);
        match event {
            Event::Arrives(position) | Event::IsHeldBack(position) => {
                let InFlight {
                    to, from, message, ..
                } = &state.in_flight[position];
                let from = name(self.container.neighbours(*to)[*from]);
                let to = name(*to);
                let what = self.nodes.protocol.summarise(&message.value);
                match event {
                    Event::Arrives(_) => format!("{to} hears {from}: {what}"),
                    _ => format!(
                        "the message from {from} to {to} is lost, or arrives much later: {what}"
                    ),
                }
            }
            Event::Alarm(position) => {
                let (at, id, alarm) = state.alarms[position];
                let what = match alarm {
                    Alarm::Timer(timer) => format!("timer {} expires", timer.0),
                    Alarm::TaskEnd(job, _) => format!("task of job {job} ends"),
                };
                format!("{} s: {}'s {what}", at as f64 / 1e9, name(id))
            }
            Event::Crash(id) => format!("{} crashes", name(id)),
            Event::Restart(id) => format!("{} restarts without memory", name(id)),
        }
    }
}

/// An invariant that does not hold.
struct Violation {
    /// The position of the event that violates it; `None` if the state itself does.
    event: Option<usize>,
    message: String,
}

impl<'a, P: JobProtocol> Model for Jobs<'a, P> {
    type State = StateOf<'a, P>;
    type Violation = Violation;

    fn initial(&mut self) -> Reached<Self::State> {
        self.started().into_reached()
    }

    fn successors(
        &mut self,
        _: StateId,
        state: Self::State,
    ) -> Result<Vec<Reached<Self::State>>, Violation> {
        if let Some(message) = self.wrong_state(&state) {
            return Err(Violation {
                event: None,
                message,
            });
        }
        let mut successors = Vec::new();
        for (position, event) in self.events(&state).into_iter().enumerate() {
            let mut next = state.clone();
            if let Some(message) = self.apply(&mut next, event) {
                return Err(Violation {
                    event: Some(position),
                    message,
                });
            }
            successors.push(next.into_reached());
        }
        Ok(successors)
    }

    fn report_violation(&mut self, path: &[usize], violation: Violation, result: &mut CheckResult) {
        let mut state = self.started();
        let mut lines = Vec::new();
        for position in path.iter().chain(&violation.event) {
            let event = self.events(&state)[*position];
            lines.push((
                matches!(event, Event::Alarm(due) if matches!(state.alarms[due].2, Alarm::Timer(_))),
                self.in_words(&state, event),
            ));
            self.apply(&mut state, event);
        }
        // Heartbeats go on for several leases, and would bury the rest.
        for alike in lines.chunk_by(|(one, _), (other, _)| one == other) {
            match alike {
                [(true, first), between @ .., (_, last)] if between.len() > 2 => {
                    result.trace.extend([
                        first.clone(),
                        format!("{} more timers expire", between.len()),
                        last.clone(),
                    ]);
                }
                _ => result
                    .trace
                    .extend(alike.iter().map(|(_, line)| line.clone())),
            }
        }
        result.trace.push(violation.message);
        result.conclusion = Conclusion::Violated;
    }

    fn conclude(&mut self, _: &Graph<Self::State>, _: bool, result: &mut CheckResult) -> bool {
        if !self.nodes.has_digests() {
            return true;
        }
        if result.stats.is_complete {
            result.conclusion = Conclusion::Holds;
        }
        false
    }

    fn sample(
        &mut self,
        _: u64,
        mut source: ChaCha8Rng,
        _: &Control,
        result: &mut CheckResult,
    ) -> bool {
        self.nodes.stop_memoising();
        let mut state = self.started();
        let mut path = Vec::new();
        let mut violation = None;
        loop {
            if let Some(message) = violation.or_else(|| self.wrong_state(&state)) {
                self.report_violation(
                    &path,
                    Violation {
                        event: None,
                        message,
                    },
                    result,
                );
                return true;
            }
            let events = self.events(&state);
            if events.is_empty() || path.len() == MAX_STEPS {
                return events.is_empty();
            }
            let position = source.random_range(0..events.len() as u32) as usize;
            path.push(position);
            violation = self.apply(&mut state, events[position]);
        }
    }
}

#[cfg(test)]
mod tests {
    use huddle_problem::model::{ContainerBuilder, Expression, Instance};
    use huddle_problem::workload::{Kind, Resource, Rule, Source, Until, WHOLE, WhenFull};

    use super::*;

    #[test]
    fn a_job_that_starves_beside_free_capacity_is_found_in_the_graph_and_at_random() {
        let mut builder = ContainerBuilder::default();
        let [one, other] = ["A", "B"].map(|name| builder.node(name));
        builder.attribute(one, "cpu", 1);
        builder.attribute(other, "cpu", 1);
        builder.attribute(one, "rank", 1);
        builder.undirected(one, other);
        let expected = Workload {
            resources: vec![Resource {
                name: "cpu".into(),
                in_units: false,
            }],
            kinds: vec![Kind::single("web", [WHOLE])],
            source: Source::Kinds,
            until: Until {
                jobs: Some(2),
                ..Until::default()
            },
            when_full: WhenFull::Wait,
            ..Workload::default()
        };
        // B has capacity, but no rank to bid with. The invariants do not know that it needs one.
        let rule = Rule::Formula(Box::new(
            Expression::parse("rank").expect("it is a formula"),
        ));
        let mut plan = Plan::new(
            "jobs",
            Instance {
                container: builder.build(),
                ..Instance::default()
            },
        );
        plan.work = Workload {
            rule,
            ..expected.clone()
        }
        .into();
        plan.bidding.parameters.insert("reach".to_owned(), 1.into());
        for states in [50_000, 1] {
            let settings = Settings {
                states,
                ..Settings::default()
            };
            let found = check_against(
                &expected,
                &|setup| AnyJobProtocol::new(huddle_catalogue::contract_net::for_jobs(setup)),
                &plan,
                &settings,
                &Control::default(),
            );
            assert_eq!(
                (found.conclusion, found.random_search.is_none()),
                (Conclusion::Violated, states > 1)
            );
            assert!(
                matches!(&found.trace[..], [_, .., last] if last.contains("waits for ever")),
                "{found:?}"
            );
        }
    }
}
