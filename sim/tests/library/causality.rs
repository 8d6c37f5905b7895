//! A node knows only what it was told. Both tests compare the event logs of two runs whose
//! scenarios differ in something that a node cannot know yet.
//!
//! `HUDDLE_SCHEDULES` sets the number of cases, from `HUDDLE_FIRST_SCHEDULE` on. A failure names
//! the case.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use huddle_problem::faults::FaultError;
use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind};
use huddle_sim::model::{ContainerId, Value};
use huddle_sim::plan::faults::{Fault, FaultEvent};
use huddle_sim::plan::{Distribution, Latency, MILLISECOND, Nanos, Plan, SECOND, Transport};
use huddle_sim::runtime::{Control, RuntimeError};
use huddle_sim::solver::instances::RANK;
use huddle_sim::workload::Job;
use itertools::Itertools;

use crate::support::faulty::{case, more_events};
use crate::support::{Dice, cases, copy_nodes, from_environment, outcome_of_seed, plan_of_text};

/// All strategies that send messages. Plain `central` is an oracle.
const FOR_REQUESTS: [&str; 7] = [
    "coalition",
    "prices",
    "cbba",
    "classic",
    "classic_sync",
    "q_routing",
    "contract_net",
];
const FOR_JOBS: [&str; 4] = [
    "contract_net",
    "{contract_net: {reach: 2}}",
    "{central: {at: n0}}",
    "{central: {at: [n0, n1, n2]}}",
];

/// The time that every message takes where a test must know when it was sent.
const LATENCY: Nanos = 10 * MILLISECOND;

/// Half of 1,000 cases, for requests and for jobs each.
fn seeds() -> Range<u64> {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    first..first + cases("HUDDLE_SCHEDULES", 500)
}

/// Tries all cases. `differs` says how the two runs of a case differ too early, if they do.
fn try_all(strategies: &[&str], differs: impl Fn(u64, &str) -> Option<String>) {
    let mut failures: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for seed in seeds() {
        let strategy = strategies[seed as usize % strategies.len()];
        if let Some(difference) = differs(seed, strategy) {
            let replay = format!("HUDDLE_FIRST_SCHEDULE={seed} HUDDLE_SCHEDULES=1");
            let failure = format!("{replay}: {difference}");
            failures.entry(strategy).or_default().push(failure);
        }
    }
    let mut report = failures
        .iter()
        .map(|(strategy, all)| format!("{strategy} fails {} cases; {}", all.len(), all[0]));
    assert!(failures.is_empty(), "{}", report.join("\n"));
}

/// All events of a run; `None` if its faults leave no node, `prices` refuses its conditions, or
/// `contract_net` or the raw transport its events.
fn log(plan: &Plan, seed: u64) -> Option<Vec<Event>> {
    let mut events = Vec::new();
    match Registry::default().run(plan, seed, Some(&mut events), &Control::default()) {
        Ok(_) => Some(events),
        Err(RuntimeError::Faults(FaultError::NoSurvivor)) => None,
        Err(error) if error.to_string().contains("`prices` cannot enforce") => None,
        Err(error) if error.to_string().contains("does not support `events`") => None,
        Err(error) if error.to_string().contains("nothing makes nodes bid again") => None,
        Err(error) => panic!("case {seed}: {error}"),
    }
}

/// The moment before which both runs have taken all their steps.
fn common_end(logs: &[Vec<Event>; 2]) -> Nanos {
    let end = |log: &Vec<Event>| log.last().map_or(0, |event| event.at);
    end(&logs[0]).min(end(&logs[1]))
}

/// The first difference between two logs, among the events that are `compared`.
fn first_difference(logs: &[Vec<Event>; 2], compared: impl Fn(&Event) -> bool) -> Option<String> {
    let one = logs[0].iter().filter(|event| compared(event));
    let other = logs[1].iter().filter(|event| compared(event));
    let mut pairs = one.zip_longest(other).map(|pair| pair.left_and_right());
    let (one, other) = pairs.find(|(one, other)| one != other)?;
    Some(format!("{one:?} became {other:?}"))
}

fn transport(dice: &mut Dice) -> Option<Transport> {
    Some([Transport::Raw, Transport::Reliable, Transport::Reliable][dice.below(3)])
}

/// A random scenario of jobs without events. Its arrivals are a list, and last up to a minute.
fn plan_of_jobs(dice: &mut Dice, strategy: &str) -> Plan {
    let count = 4 + dice.below(5);
    let nodes = (0..count)
        .map(|node| {
            let cpu = 1 + dice.below(4);
            let label = dice.below(2);
            let rack = dice.below(3);
            format!("n{node}: {{cpu: {cpu}, label: {label}, rack: {rack}}}")
        })
        .join(", ");
    // Long paths, so that news takes some time to arrive.
    let edges = (1..count)
        .chain([2, count - 1])
        .map(|node| format!("[n{}, n{node}]", node - 1 - dice.below(node.min(2))))
        .unique()
        .join(", ");
    let kinds = ["a", "b", "c"].map(|name| {
        let task = format!("demand: {{cpu: {}}}", 1 + dice.below(2));
        let tasks = match dice.below(6) {
            0 if strategy.contains("contract_net") => {
                format!("request: {{nodes: {{x: {{{task}}}, y: {{{task}}}}}}}")
            }
            1 => format!("{task}, where: [{{diff: {{}}}}]"),
            2 => format!("{task}, where: [{{spread: {{attribute: rack, skew: 1}}}}]"),
            3 => format!("{task}, where: [{{eq: {{attribute: label, value: 1}}}}]"),
            _ => task,
        };
        let lifetime = ["", ", lifetime: 5s", ", lifetime: 40s"][dice.below(3)];
        let is_once = dice.below(3) == 0;
        let priority = dice.below(4) / 3;
        format!("{name}: {{{tasks}, at_most_once: {is_once}, priority: {priority}{lifetime}}}")
    });
    let kinds = kinds.join(", ");
    let when_full = ["wait", "refuse"][dice.below(2)];
    let loss = [0.0, 0.0, 0.1][dice.below(3)];
    let text = format!(
        "version: 1
name: causality
container: {{nodes: {{{nodes}}}, edges: [{edges}]}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{{kinds}}}
  arrivals: {{rate: 0.3}}
  until: {{jobs: 15}}
  when_full: {when_full}
network: {{latency: {{uniform: [1ms, 10ms]}}, loss: {loss}}}
bidding: {{strategy: {strategy}}}
run: {{until: {{time: 100s}}}}"
    );
    let mut plan = plan_of_text("causality", &text);
    plan.network.transport = transport(dice);
    let container = plan.instance.container.clone();
    let workload = plan.workload_mut();
    workload.generated = Some(workload.jobs(&container, dice.seed).into());
    plan
}

/// A random event for jobs, within 40 s.
fn event_for_jobs(dice: &mut Dice, plan: &Plan) -> FaultEvent {
    let container = &plan.instance.container;
    let node = ContainerId::at(dice.below(container.len()));
    let fault = match dice.below(7) {
        0 => Fault::Crash(node),
        1 => Fault::Pause(node),
        2 => Fault::Leave(node),
        3 => Fault::Drain(node),
        4 => Fault::Partition(vec![node]),
        5 => Fault::LinkDown(node, container.neighbours(node)[0]),
        _ => {
            let name = ["cpu", "label", "rack"][dice.below(3)];
            new_attribute(node, name, dice.below(6))
        }
    };
    let lasts = dice.below(30_000) as Nanos * MILLISECOND;
    FaultEvent {
        at: dice.below(40_000) as Nanos * MILLISECOND,
        fault,
        lasts: (dice.below(3) > 0).then_some(lasts),
    }
}

fn new_attribute(node: ContainerId, name: &str, value: usize) -> Fault {
    let value = Some(Value::Integer(value as i64));
    Fault::Attributes {
        node,
        values: BTreeMap::from([(name.to_owned(), value)]),
    }
}

/// The same plan with other events after `moment`: some of its own go, and those `added` come.
fn with_other_events(plan: &Plan, moment: Nanos, added: Vec<FaultEvent>, dice: &mut Dice) -> Plan {
    let mut other = plan.clone();
    let events = &mut other.faults.events;
    events.retain(|event| event.at <= moment || dice.below(2) == 0);
    for event in added {
        let at = moment + 1 + event.at;
        events.push(FaultEvent { at, ..event });
    }
    other
}

/// How the logs of two plans differ up to a moment, or until the shorter run ends.
fn difference_until(moment: Nanos, mut plans: [Plan; 2], seed: u64) -> Option<String> {
    for plan in &mut plans {
        // To join later says that a node was absent before.
        let events = &mut plan.faults.events;
        events.retain(|event| !matches!(event.fault, Fault::Join(_)));
    }
    let logs = [log(&plans[0], seed)?, log(&plans[1], seed)?];
    let end = common_end(&logs).min(moment + 1);
    first_difference(&logs, |event| event.at < end)
}

#[test]
fn the_future_of_a_request_does_not_change_its_past() {
    try_all(&FOR_REQUESTS, |seed, strategy| {
        let mut dice = Dice { seed, thrown: 0 };
        let mut plan = case(200_000 + seed).plan;
        plan.bidding.strategy = strategy.to_owned();
        plan.network.transport = transport(&mut dice);
        plan.faults.churn.clear();
        plan.run.until.time = 3 * SECOND;
        plan.run.until.messages = 3_000;
        let moment = dice.below(700) as Nanos * MILLISECOND;
        let added = more_events(&plan.instance, seed);
        let other = with_other_events(&plan, moment, added, &mut dice);
        difference_until(moment, [plan, other], seed)
    });
}

#[test]
fn the_future_of_jobs_does_not_change_their_past() {
    try_all(&FOR_JOBS, |seed, strategy| {
        let mut dice = Dice { seed, thrown: 0 };
        let mut plan = plan_of_jobs(&mut dice, strategy);
        for _ in 0..dice.below(4) {
            let event = event_for_jobs(&mut dice, &plan);
            plan.faults.events.push(event);
        }
        let moment = dice.below(50_000) as Nanos * MILLISECOND;
        let added = (0..dice.below(3))
            .map(|_| event_for_jobs(&mut dice, &plan))
            .collect();
        let mut other = with_other_events(&plan, moment, added, &mut dice);

        let jobs = other
            .workload_mut()
            .generated
            .as_mut()
            .expect("they are listed");
        let mut changed = Vec::new();
        for job in jobs.iter() {
            if job.arrives <= moment || dice.below(2) == 0 {
                changed.push(*job);
            }
            if dice.below(8) == 0 {
                let arrives = moment + 1 + dice.below(40_000) as Nanos * MILLISECOND;
                changed.push(Job { arrives, ..*job });
            }
        }
        changed.sort_by_key(|job| job.arrives);
        *jobs = changed.into();
        difference_until(moment, [plan, other], seed)
    });
}

#[test]
fn a_later_crash_shows_in_the_past_if_it_changes_the_transport() {
    let calm = Plan::new("causality", instances::feasible(1, &Mix::small()));
    let mut crashing = calm.clone();
    crashing.faults.events.push(FaultEvent {
        at: 2 * SECOND,
        fault: Fault::Crash(ContainerId(0)),
        lasts: Some(SECOND),
    });
    let mut plans = [calm, crashing];
    assert!(difference_until(SECOND, plans.clone(), 0).is_some());

    plans[0].network.transport = Some(Transport::Reliable);
    assert_eq!(difference_until(SECOND, plans, 0), None);
}

/// Gives a node another attribute, at a moment or else from the start. Returns how the events of
/// some node differ before a chain of messages from there has reached it, in either run.
fn difference_without_messenger(
    mut plan: Plan,
    (source, name, value): (ContainerId, &str, usize),
    moment: Option<Nanos>,
    seed: u64,
) -> Option<String> {
    plan.network.latency = Latency::Sampled(Distribution::Constant(LATENCY));
    let mut other = plan.clone();
    match moment {
        Some(at) => other.faults.events.push(FaultEvent {
            at,
            fault: new_attribute(source, name, value),
            lasts: None,
        }),
        None => {
            let container = &mut Arc::make_mut(&mut other.instance).container;
            container.set_attribute(source, name, Some(Value::Integer(value as i64)));
        }
    }
    difference_before_news([plan, other], &[source], moment.unwrap_or(0), seed)
}

/// How the events of some node differ between two plans before a chain of messages has reached it
/// from one of the `sources`, which know of the difference from a moment on.
fn difference_before_news(
    plans: [Plan; 2],
    sources: &[ContainerId],
    moment: Nanos,
    seed: u64,
) -> Option<String> {
    let logs = [log(&plans[0], seed)?, log(&plans[1], seed)?];

    let mut informed_at = vec![Nanos::MAX; plans[0].instance.container.len()];
    for source in sources {
        informed_at[source.index()] = moment;
    }
    for event in logs[0]
        .iter()
        .merge_by(&logs[1], |one, other| one.at <= other.at)
    {
        if let EventKind::Delivered { from, .. } = event.kind
            && informed_at[from.index()] <= event.at - LATENCY
        {
            let informed_at = &mut informed_at[event.node.index()];
            *informed_at = event.at.min(*informed_at);
        }
    }
    let end = common_end(&logs);
    first_difference(&logs, |event| {
        // Fingerprints are the observer's, and may depend on how bids are interned.
        let is_fingerprint = matches!(event.kind, EventKind::StateChanged { .. });
        event.at < informed_at[event.node.index()].min(end) && !is_fingerprint
    })
}

#[test]
fn news_about_a_request_needs_a_messenger() {
    try_all(&FOR_REQUESTS, |seed, strategy| {
        let mut dice = Dice { seed, thrown: 0 };
        let mix = Mix {
            nodes: 6..=10,
            requests: 1..=4,
            edge_density: 0.05,
            ..Mix::small()
        };
        let mut plan = Plan::new("causality", instances::random(300_000 + seed, &mix));
        plan.bidding.strategy = strategy.to_owned();
        plan.network.transport = transport(&mut dice);
        plan.run.until.time = SECOND / 2;
        plan.run.until.messages = 3_000;
        let source = ContainerId::at(dice.below(plan.instance.container.len()));
        let change = (source, RANK, dice.below(8));
        let moment = [None, Some(dice.below(200) as Nanos * MILLISECOND)][dice.below(2)];
        difference_without_messenger(plan, change, moment, seed)
    });
}

/// Two plans of a request with paths that differ in one link, and the ends of that link. The link
/// gets another capacity, or counts as slower. Messages take as long as before.
fn plans_with_other_link(seed: u64, strategy: &str) -> ([Plan; 2], [ContainerId; 2]) {
    let mut dice = Dice { seed, thrown: 0 };
    let mix = Mix {
        nodes: 6..=10,
        edge_density: 0.05,
        disconnected: 0.0,
        ..Mix::paths()
    };
    let mut plan = Plan::new("causality", instances::random(400_000 + seed, &mix));
    plan.bidding.strategy = strategy.to_owned();
    plan.network.transport = transport(&mut dice);
    plan.network.latency = Latency::Sampled(Distribution::Constant(LATENCY));
    plan.run.until.time = SECOND / 2;

    let before = &plan.instance.container;
    let changed = &before.link_offers()[dice.below(before.link_offers().len())];
    let is_slower = dice.below(2) == 0;
    let mut builder = copy_nodes(before, |_| true);
    for (position, edge) in before.edges().iter().enumerate() {
        let mut edge = edge.clone();
        if position == changed.id.index() && !is_slower {
            edge.attributes = [("bw".to_owned(), Value::Integer(dice.below(7) as i64))].into();
        }
        builder.edge(edge);
    }
    let mut container = builder.build();
    container.offer_links(before.link_resources().to_vec(), &[], |_, link| {
        let ends = [link, before.reverse(link)].map(|link| before.target(link));
        let mut offers = before.link_offers_at(ends[0]);
        let offer = offers.find(|offer| [offer.from, offer.to].contains(&ends[1]));
        let is_changed = ends.contains(&changed.from) && ends.contains(&changed.to);
        offer.map_or(0, |offer| offer.latency_from(ends[1]))
            + 12 * u64::from(is_changed && is_slower)
    });
    let ends = [changed.from, changed.to];
    let mut other = plan.clone();
    Arc::make_mut(&mut other.instance).container = container;
    ([plan, other], ends)
}

#[test]
fn news_about_a_link_needs_a_messenger() {
    try_all(
        &["coalition", "ascending", "cbba", "contract_net"],
        |seed, strategy| {
            let (plans, ends) = plans_with_other_link(seed, strategy);
            difference_before_news(plans, &ends, 0, seed)
        },
    );
}

/// Views are in no event, so a node that decided by a table of all links would pass the test above.
#[test]
fn no_view_depends_on_a_link_before_a_message_can_have_come_from_it() {
    try_all(&["coalition", "ascending", "cbba"], |seed, strategy| {
        let (plans, ends) = plans_with_other_link(seed, strategy);
        let container = &plans[0].instance.container;
        let mut informed_at = vec![Nanos::MAX; container.len()];
        for (node, hops) in ends
            .iter()
            .flat_map(|end| container.by_hops(*end, |_| true))
        {
            let at = &mut informed_at[node.index()];
            *at = (*at).min(hops as Nanos * LATENCY);
        }
        let [one, other] = plans.each_ref().map(|plan| {
            let outcome = outcome_of_seed(plan, seed, None);
            let history = &outcome.request().time_series.views;
            let changes = history.changes.iter();
            let early = changes.filter(|change| change.at < informed_at[change.node.index()]);
            let stitching = |number| {
                let view = history
                    .views
                    .iter()
                    .find(|view| Some(view.number) == number);
                view.map(|view| view.stitching.clone())
            };
            early
                .map(|change| (change.at, change.node, stitching(change.view)))
                .collect_vec()
        });
        (one != other).then(|| format!("{one:?} became {other:?}"))
    });
}

#[test]
fn news_about_jobs_needs_a_messenger() {
    try_all(&FOR_JOBS, |seed, strategy| {
        let mut dice = Dice { seed, thrown: 0 };
        let plan = plan_of_jobs(&mut dice, strategy);
        let source = ContainerId::at(dice.below(plan.instance.container.len()));
        let moment = [None, Some(dice.below(40_000) as Nanos * MILLISECOND)][dice.below(2)];
        // The scale of bids and the places of a `spread` are settings, which are derived from the
        // amounts and the racks at the start.
        let name = match moment {
            Some(_) => ["label", "rack", "cpu"][dice.below(3)],
            None => "label",
        };
        difference_without_messenger(plan, (source, name, dice.below(4)), moment, seed)
    });
}
