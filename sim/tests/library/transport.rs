//! What the two transports do, when a run ends, and how its traffic is counted.

use std::collections::BTreeSet;

use huddle_sim::Registry;
use huddle_sim::agent::{Decision, Effects, Footprint, Input, Inspect, Protocol, Strategy, Timer};
use huddle_sim::event::{Event, EventKind, MessageKind, Topic, TrafficClass};
use huddle_sim::model::{Local, Stitching};
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::{MILLISECOND, Nanos, Plan, SECOND, Transport};
use huddle_sim::record::Summary;
use huddle_sim::runtime::{Control, derived_settings};
use huddle_sim::scenario::with_settings;

use crate::support::{outcome, plan_of_text, run, summed_up};

/// A ring of four nodes, of which A is best and C second best.
const REQUEST: &str = "version: 1
name: transport
container:
  nodes:
    A: {type: a, rank: 4}
    B: {type: a, rank: 1}
    C: {type: a, rank: 3}
    D: {type: a, rank: 2}
  edges: [[A, B], [B, C], [C, D], [D, A]]
request: {nodes: {x: {type: t}}}
mapping: {t: a}
credits: rank
";

/// The third job never finds free capacity, and is retried for ever.
const JOBS: &str = "version: 1
name: transport
container: {nodes: {A: {cpu: 1}, B: {cpu: 1}}, edges: [[A, B]]}
resources: {cpu: {}}
workload:
  jobs: {j: {demand: {cpu: 1}}}
  arrivals: {interval: 20s}
  until: {jobs: 3}
  when_full: wait
";

fn plan(base: &str, more: &str) -> Plan {
    plan_of_text("transport", &format!("{base}{more}"))
}

fn logged(plan: &Plan) -> (Summary, Vec<Event>) {
    let mut events = Vec::new();
    let outcome = outcome(plan, Some(&mut events));
    (summed_up(plan, &outcome), events)
}

fn sent(events: &[Event], class: TrafficClass) -> u64 {
    let is_counted = |event: &&Event| match event.kind {
        EventKind::Sent { kind, .. } => kind.class() == class,
        _ => false,
    };
    events.iter().filter(is_counted).count() as u64
}

#[test]
fn the_transport_is_reliable_by_default_only_if_there_are_faults() {
    for (more, expected) in [
        ("", Transport::Raw),
        ("network: {bandwidth: 1kB/s}", Transport::Raw),
        ("network: {loss: 0.01}", Transport::Reliable),
        ("network: {duplication: 0.01}", Transport::Reliable),
        ("events: [{at: 1s, crash: B}]", Transport::Reliable),
        ("network: {loss: 0.01, transport: raw}", Transport::Raw),
        ("network: {transport: reliable}", Transport::Reliable),
    ] {
        assert_eq!(plan(REQUEST, more).transport(), expected, "{more}");
    }
}

#[test]
fn a_raw_run_that_falls_silent_without_agreement_says_so() {
    let cut = "network: {transport: raw}\nevents: [{at: 0s, partition: A, lasts: 1s}]";
    let summary = run(&plan(REQUEST, cut));
    assert_eq!(summary.verdict, "disagreement");
    assert!(summary.messages_lost > 0);
    assert_eq!(summary.acknowledgements, 0);
    assert_eq!(summary.heartbeats_per_node_s, 0.0);
    assert!(summary.warnings.concat().contains("without agreeing"));

    let summary = run(&plan(REQUEST, &cut.replace("raw", "reliable")));
    assert_eq!(summary.verdict, "converged");
    assert_eq!(summary.request().stitching["x"], "A");
}

#[test]
fn traffic_is_counted_in_three_kinds_and_heartbeats_use_up_no_limit() {
    let mut plan = plan(REQUEST, "network: {loss: 0.2}");
    let (summary, events) = logged(&plan);
    assert_eq!(summary.messages, sent(&events, TrafficClass::Protocol));
    let acknowledgements = sent(&events, TrafficClass::Acknowledgement);
    assert_eq!(summary.acknowledgements, acknowledgements);
    assert!(acknowledgements > 0);
    // Ten a second to each of two neighbours.
    assert!((summary.heartbeats_per_node_s - 20.0).abs() < 1.0);

    let limit = summary.messages + acknowledgements - summary.messages_lost;
    assert!(sent(&events, TrafficClass::Heartbeat) > limit);
    plan.run.until.messages = limit + 1;
    assert_eq!(run(&plan).verdict, "converged");
}

#[test]
fn the_time_of_a_crash_changes_no_count_and_no_time_to_recover() {
    let [early, late] = ["2s", "50s"].map(|at| {
        let events = format!("events: [{{at: {at}, crash: A}}]");
        run(&plan(REQUEST, &events))
    });
    assert_eq!(early.request().stitching["x"], "C");
    assert_eq!(early.messages, late.messages);
    assert_eq!(early.acknowledgements, late.acknowledgements);

    // The crash is detected after four missing heartbeats at most, and gossip takes a few hops.
    let recovery_ms = early.disruptions[0].recovery_ms.expect("they recover");
    assert!((300.0..450.0).contains(&recovery_ms), "{recovery_ms}");
    assert_eq!(late.request().longest_recovery_ms, Some(recovery_ms));
    assert!(late.ended_at_ms < 50_000.0 + recovery_ms + 50.0);
}

#[test]
fn nodes_have_not_recovered_while_they_are_partitioned() {
    let summary = run(&plan(
        REQUEST,
        "events: [{at: 1s, partition: A, lasts: 2s}]",
    ));
    let [cut, healed] = [0, 1].map(|event| summary.disruptions[event].recovery_ms);
    assert_eq!(cut, None);
    assert!(healed.expect("they recover") < 500.0);
    assert_eq!(summary.request().longest_recovery_ms, healed);
}

#[test]
fn a_run_waits_for_starts_that_come_after_a_quiet_period() {
    let summary = run(&plan(REQUEST, "bidding: {start: 20s}"));
    assert_eq!(summary.request().stitching["x"], "A");
}

#[test]
fn a_loss_is_logged_when_the_message_would_have_arrived() {
    let more = "network: {latency: 1s, transport: raw}\nevents: [{at: 500ms, crash: B}]";
    let (_, events) = logged(&plan(REQUEST, more));
    let is_loss = |event: &&Event| matches!(event.kind, EventKind::Lost { .. });
    let first = events.iter().find(is_loss).expect("B gets no message");
    assert!(first.at >= SECOND, "{first:?}");
}

#[test]
fn neither_heartbeats_nor_fruitless_retries_keep_jobs_going() {
    for strategy in ["contract_net", "{central: {at: A}}"] {
        for transport in ["raw", "reliable"] {
            let more =
                format!("bidding: {{strategy: {strategy}}}\nnetwork: {{transport: {transport}}}");
            let (summary, events) = logged(&plan(JOBS, &more));
            assert_eq!(summary.verdict, "completed", "{more}");
            assert_eq!(summary.jobs().counts.waiting, 1, "{more}");
            let is_change = |event: &&Event| matches!(event.kind, EventKind::Job { .. });
            let last_change = events.iter().rfind(is_change).expect("jobs arrive").at;
            assert_eq!(summary.ended_at_ms, last_change as f64 / 1e6, "{more}");
            let is_late_heartbeat = |event: &Event| {
                event.at > SECOND && event.kind.message() == Some(MessageKind::Heartbeat)
            };
            let has_heartbeats = events.iter().any(is_late_heartbeat);
            assert_eq!(has_heartbeats, transport == "reliable", "{more}");
        }
    }
}

#[test]
fn the_recorded_scenario_holds_the_settings_that_were_derived() {
    for (base, more, key) in [
        (REQUEST, "", "transport: raw"),
        (
            REQUEST,
            "bidding: {auction: {dutch: {duration: 1s}}}\n",
            "start: 4",
        ),
        (REQUEST, "network: {loss: 0.2} # lossy\n", "lost_after: "),
        (
            JOBS,
            "bidding: {strategy: contract_net}\nnetwork:\n  loss: 0.1\n  latency: 50ms\n",
            "lease: 26",
        ),
    ] {
        let plan = plan(base, more);
        let run = Registry::default().resolve(&plan, 0).unwrap();
        let recorded = with_settings(&plan.source, derived_settings(&plan, &run.protocol));
        assert!(
            recorded.starts_with(base) && recorded.contains(key),
            "{recorded}"
        );
        assert_eq!(recorded.contains("# lossy"), more.contains("# lossy"));
        assert_eq!(
            logged(&plan_of_text("transport", &recorded)).1,
            logged(&plan).1
        );
    }
}

/// Its fingerprint is the number of neighbours that are down. It sends heartbeats of its own.
struct Watcher;

/// The neighbours that are down, and whether the node has started.
type Watched = (BTreeSet<usize>, bool);

impl Protocol for Watcher {
    type Agent = Watched;
    type Message = ();

    fn agent(&self, _: &Local, _: u16) -> Watched {
        (BTreeSet::new(), false)
    }

    fn step<E: Effects<()>>(
        &self,
        agent: &mut Watched,
        input: Input<()>,
        _: Nanos,
        effects: &mut E,
    ) {
        let (down, has_started) = agent;
        match input {
            Input::Start if !*has_started => {
                *has_started = true;
                effects.wake_after(30 * MILLISECOND, Timer::HEARTBEAT);
            }
            Input::Timer(timer) => {
                effects.send(0, ());
                effects.wake_after(30 * MILLISECOND, timer);
            }
            Input::NeighbourDown(neighbour) => assert!(down.insert(neighbour)),
            Input::NeighbourUp(neighbour) => assert!(down.remove(&neighbour)),
            _ => {}
        }
    }

    fn wire_bytes(&self, (): &()) -> u32 {
        1
    }

    fn topic(&self, (): &()) -> Topic {
        let kind = MessageKind::Heartbeat;
        Topic { kind, about: None }
    }
}

impl Strategy for Watcher {
    type Snapshot = ();

    fn fingerprint(&self, (down, _): &Watched) -> u64 {
        down.len() as u64
    }

    fn snapshot(&self, _: &Watched) {}

    fn decide(&self, (): &()) -> Decision {
        Decision::of(Stitching::empty(1))
    }

    fn footprint(&self, _: &Watched) -> Footprint {
        Footprint::default()
    }
}

impl Inspect for Watcher {
    fn restarts_after_faults(&self) -> bool {
        false
    }
}

#[test]
fn a_strategy_can_be_told_of_its_neighbours_instead_of_being_restarted() {
    let mut registry = Registry::default();
    let spec = huddle_sim::agent::strategy::Coalition::spec();
    registry.register(spec, |_, _| Watcher);
    for (more, expected) in [
        ("events: [{at: 1s, crash: A}]", vec![(1, 1), (3, 1)]),
        (
            "events: [{at: 1s, crash: A, lasts: 1s}]",
            vec![(1, 0), (1, 1), (3, 0), (3, 1)],
        ),
        (
            "events: [{at: 1s, link_down: [B, C]}]",
            vec![(1, 1), (2, 1)],
        ),
        (
            "events: [{at: 1s, crash: A}]\nnetwork: {transport: raw}",
            vec![],
        ),
    ] {
        let mut events: Vec<Event> = Vec::new();
        let outcome = registry.run(
            &plan(REQUEST, more),
            0,
            Some(&mut events),
            &Control::default(),
        );
        let outcome = outcome.expect("the run is possible");
        assert_eq!(outcome.verdict, Verdict::Converged, "{more}");
        assert_eq!(outcome.messages, 0, "{more}");
        // Each node, with the number of its neighbours that are down.
        let mut told = Vec::new();
        for event in events {
            if let EventKind::StateChanged { fingerprint } = event.kind {
                told.push((event.node.0, fingerprint));
            }
        }
        told.sort_unstable();
        assert_eq!(told, expected, "{more}");
    }
}
