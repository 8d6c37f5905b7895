//! Explores small runs of jobs under `contract_net`, and looks for one that violates an invariant.
//!
//! Reservations are leases, so time counts here, unlike in the model for requests. Messages take no
//! time, but arrive in any order. Time passes only when none is in flight, up to the next timer. A
//! message that is held back does not stop time: it arrives at any later moment, or never. If nodes
//! can crash, all this happens within a lease, and nodes restart within two, so that the jobs can
//! settle afterwards. All jobs arrive at the start.
//!
//! Neighbours exchange heartbeats as long as nodes can fail. A heartbeat without news arrives at
//! once, since its order among other messages does not matter.

mod invariants;
mod nodes;

use std::rc::Rc;
use std::sync::Arc;

use huddle_agent::contract_net::{ContractNet, JobInput, Reliability};
use huddle_agent::{Description, Timer};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::random::mix;
use huddle_problem::workload::{Job, Workload};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use smallvec::SmallVec;

use super::faults::FaultCount;
use super::graph::{Graph, Reached, StateId};
use super::local::other_end;
use super::search::{MAX_STEPS, Model, search};
use super::{CheckResult, Conclusion, FaultBudget, Settings};
use crate::Control;
use invariants::Invariants;
use nodes::{MessageRef, NodeRef, Nodes, hash_of};

/// A neighbour answers within so much of a lease.
const ROUND_TRIPS_PER_LEASE: u64 = 32;

/// Nodes restart within so many leases. By then, others have started their jobs again.
const LEASES_DOWN: u64 = 2;

/// So many more must be enough for all jobs to settle.
const LEASES_AFTER: u64 = 2;

/// Explores all runs of a plan with a workload, moment by moment.
pub fn check(plan: &Plan, settings: &Settings, control: &Control) -> CheckResult {
    check_against(
        plan.workload().expect("the plan has a workload"),
        plan,
        settings,
        control,
    )
}

/// As [`check`], where nodes are judged by what a workload has `promised`.
fn check_against(
    expected: &Workload,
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
    let jobs: Arc<[Job]> = jobs.collect();
    let parameters = &plan.bidding.parameters;
    let lease = ContractNet::lease(parameters);
    let budget = settings.faults;
    let until = lease * (LEASES_DOWN + LEASES_AFTER);
    let reliability = (!budget.is_empty()).then_some(Reliability {
        round_trip: lease / ROUND_TRIPS_PER_LEASE,
        attempts: u32::from(budget.losses) + 2,
        has_outages: budget.crashes > 0,
        // A message that is held back can be late by any number of leases, as in a queue. Nodes
        // must be set up for such a network.
        has_queues: true,
        drops_any: budget.losses > 0,
        has_duplicates: false,
        restarts_at_once: true,
        lease,
        until,
        suspects_until: until,
    });
    let problems = [Arc::clone(&plan.instance)];
    let net = ContractNet::new(
        workload,
        &problems,
        Arc::clone(&jobs),
        parameters,
        settings.seed,
        reliability,
    );
    let (last_fault, last_arrival) = if budget.crashes > 0 {
        (lease / 2, lease)
    } else {
        (Nanos::MAX, Nanos::MAX)
    };
    let mut invariants = Invariants::new(expected, container, &jobs, lease);
    for (job, place) in net.settled() {
        invariants.begin_with(job, place);
    }
    let nodes = Nodes::new(net);
    let invariants = Rc::new(invariants);
    let last_restart = lease * LEASES_DOWN;
    let mut model = Jobs {
        nodes,
        container,
        invariants,
        budget,
        last_fault,
        last_restart,
        last_arrival,
    };
    search(&mut model, settings, control)
}

struct Jobs<'a> {
    nodes: Nodes,
    container: &'a Container,
    /// Before anything has happened.
    invariants: Rc<Invariants<'a>>,
    budget: FaultBudget,
    /// Until then, nodes crash, and messages are held back.
    last_fault: Nanos,
    /// Until then, nodes restart.
    last_restart: Nanos,
    /// What was held back arrives until then, or never.
    last_arrival: Nanos,
}

/// A moment of a run.
#[derive(Clone)]
struct State<'a> {
    now: Nanos,
    nodes: SmallVec<[NodeRef; 4]>,
    in_flight: SmallVec<[InFlight; 4]>,
    /// In ascending order.
    timers: SmallVec<[(Nanos, ContainerId, Timer); 8]>,
    faults: FaultCount,
    invariants: Rc<Invariants<'a>>,
}

#[derive(Clone)]
struct InFlight {
    to: ContainerId,
    /// The position of the sender among the neighbours of the receiver.
    from: u16,
    message: MessageRef,
    is_held_back: bool,
}

impl InFlight {
    /// Whether it arrives at once, since its receiver learns nothing from it.
    fn is_routine(&self, nodes: &[NodeRef]) -> bool {
        !self.is_held_back
            && !nodes[self.to.index()]
                .value
                .learns(self.from, &self.message.value)
    }

    /// Whether it was held back for so long that it has no effect any more.
    fn is_void(&self, nodes: &[NodeRef]) -> bool {
        self.is_held_back
            && nodes[self.to.index()]
                .value
                .is_void(self.from, &self.message.value)
    }
}

/// Messages and timers are given by their position in the state.
#[derive(Clone, Copy)]
enum Event {
    Start(ContainerId),
    Arrives(usize),
    IsHeldBack(usize),
    Timer(usize),
    Crash(ContainerId),
    Restart(ContainerId),
}

impl State<'_> {
    fn into_reached(self) -> Reached<Self> {
        let mut all = Description::default();
        all.word(hash_of(&(self.now, &self.timers, &self.invariants)));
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
                    ^ (u64::from(to.0) << 32 | u64::from(*from) << 1 | u64::from(*is_held_back)))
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

    /// What is wrong if the run can end here. What was held back may also never arrive.
    fn wrong_end(&self) -> Option<String> {
        let can_end = self.timers.is_empty() && self.is_quiet();
        can_end.then(|| self.invariants.wrong_end(self.faults.crashes))?
    }
}

impl<'a> Jobs<'a> {
    /// The state once all nodes have started.
    fn started(&mut self) -> State<'a> {
        let nodes = self
            .container
            .nodes()
            .map(|id| self.nodes.fresh(id, 0))
            .collect();
        let mut state = State {
            now: 0,
            nodes,
            in_flight: SmallVec::new(),
            timers: SmallVec::new(),
            faults: FaultCount::default(),
            invariants: Rc::clone(&self.invariants),
        };
        for id in self.container.nodes() {
            self.apply(&mut state, Event::Start(id));
        }
        state
    }

    /// Everything that can happen next.
    fn events(&self, state: &State) -> SmallVec<[Event; 16]> {
        let next = state.timers.first().map(|(at, id, _)| (*at, *id));
        let due = state
            .timers
            .iter()
            .take_while(|(at, id, _)| Some((*at, *id)) == next);
        let timers = (0..due.count()).map(Event::Timer);
        // Messages take some time, so all timers of a moment expire before one arrives. Which node
        // comes first makes no difference.
        if next.is_some_and(|(at, _)| at <= state.now) {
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
    fn apply(&mut self, state: &mut State, event: Event) -> Option<String> {
        let (id, input) = match event {
            Event::Start(id) => (id, JobInput::Start),
            Event::Arrives(position) => {
                let InFlight {
                    to, from, message, ..
                } = state.in_flight.swap_remove(position);
                (to, JobInput::Message(from, message))
            }
            Event::IsHeldBack(position) => {
                state.in_flight[position].is_held_back = true;
                state.faults.losses += 1;
                return None;
            }
            Event::Timer(position) => {
                let (at, id, timer) = state.timers.remove(position);
                state.now = state.now.max(at);
                if state.now > self.last_arrival {
                    state.in_flight.retain(|in_flight| !in_flight.is_held_back);
                }
                if state.invariants.must_have_settled(state.now)
                    && let Some(violation) = Rc::make_mut(&mut state.invariants).end_settling()
                {
                    return Some(violation);
                }
                (id, JobInput::Timer(timer))
            }
            Event::Crash(id) => {
                state.faults.crashes += 1;
                let incarnation = Rc::make_mut(&mut state.invariants).crash(id, state.now);
                state.nodes[id.index()] = self.nodes.fresh(id, incarnation);
                state.in_flight.retain(|in_flight| in_flight.to != id);
                state.timers.retain(|(_, node, _)| *node != id);
                return None;
            }
            Event::Restart(id) => {
                let incarnation = Rc::make_mut(&mut state.invariants).restart(id, state.now);
                state.nodes[id.index()] = self.nodes.fresh(id, incarnation);
                (id, JobInput::Start)
            }
        };
        let mut violation = self.step(state, id, input);
        while let Some(position) = state
            .in_flight
            .iter()
            .position(|one| one.is_routine(&state.nodes))
        {
            let InFlight {
                to, from, message, ..
            } = state.in_flight.remove(position);
            violation = violation.or(self.step(state, to, JobInput::Message(from, message)));
        }
        state.in_flight.retain(|one| !one.is_void(&state.nodes));
        violation
    }

    /// Lets a node take a step. Returns the invariant that it violates.
    fn step(
        &mut self,
        state: &mut State,
        id: ContainerId,
        input: JobInput<MessageRef>,
    ) -> Option<String> {
        let (node, outbox) = self.nodes.step(&state.nodes[id.index()], input, state.now);
        state.nodes[id.index()] = Rc::clone(node);
        for (neighbour, message) in &outbox.sent {
            let (to, from) = other_end(self.container, id, usize::from(*neighbour));
            if !state.invariants.is_down(to) {
                let from = from as u16;
                let message = Rc::clone(message);
                state.in_flight.push(InFlight {
                    to,
                    from,
                    message,
                    is_held_back: false,
                });
            }
        }
        for (delay, timer) in &outbox.timers {
            let timer = (state.now.saturating_add(*delay), id, *timer);
            if let Err(position) = state.timers.binary_search(&timer) {
                state.timers.insert(position, timer);
            }
        }
        let violation = outbox
            .events
            .iter()
            .map(|(job, event)| Rc::make_mut(&mut state.invariants).note(id, *job, event));
        violation.fold(None, Option::or)
    }

    fn in_words(&self, state: &State, event: Event) -> String {
        let name = |id: ContainerId| self.container.name(id);
        match event {
            Event::Start(id) => format!("{} starts", name(id)),
            Event::Arrives(position) | Event::IsHeldBack(position) => {
                let InFlight {
                    to, from, message, ..
                } = &state.in_flight[position];
                let from = name(self.container.neighbours(*to)[usize::from(*from)]);
                let to = name(*to);
                let what = self.nodes.net.summarise(&message.value);
                match event {
                    Event::Arrives(_) => format!("{to} hears {from}: {what}"),
                    _ => format!(
                        "the message from {from} to {to} is lost, or arrives much later: {what}"
                    ),
                }
            }
            Event::Timer(position) => {
                let (at, id, timer) = state.timers[position];
                format!(
                    "{} s: {}'s timer {} expires",
                    at as f64 / 1e9,
                    name(id),
                    timer.0
                )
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

impl<'a> Model for Jobs<'a> {
    type State = State<'a>;
    type Violation = Violation;

    fn initial(&mut self) -> Reached<State<'a>> {
        self.started().into_reached()
    }

    fn successors(
        &mut self,
        _: StateId,
        state: State<'a>,
    ) -> Result<Vec<Reached<State<'a>>>, Violation> {
        if let Some(message) = state.wrong_end() {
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
                matches!(event, Event::Timer(_)),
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
            if let Some(message) = violation.or_else(|| state.wrong_end()) {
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
            let found = check_against(&expected, &plan, &settings, &Control::default());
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
