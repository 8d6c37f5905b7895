use huddle_problem::event::{EventKind, MessageKind, Topic};
use huddle_problem::model::{ContainerId, Credits, RequestId};

use super::*;

fn verdicts(events: &[(u64, u32, EventKind)], verdict: Verdict) -> Vec<(String, Option<bool>)> {
    let plan = huddle_samples::plan();
    let mut run = Run::new(&plan, 0).unwrap();
    run.protocol.one_outcome = true;
    let mut invariants = Invariants::new(&run);
    for (at, node, kind) in events {
        invariants
            .observe(&Event {
                at: *at,
                node: ContainerId(*node),
                kind: *kind,
            })
            .unwrap();
    }
    let mut outcome = Outcome {
        messages: 1,
        verdict,
        ..huddle_samples::outcome()
    };
    outcome.request_mut().quiescent_at = Some(100);
    invariants
        .verdicts(&outcome)
        .into_iter()
        .map(|verdict| (verdict.name, verdict.ok))
        .collect()
}

const ONE: Credits = Credits::from_micros(1_000_000);
const SENT: EventKind = EventKind::Sent {
    to: ContainerId(1),
    bytes: 9,
    kind: MessageKind::Bids,
    transmission: None,
};
const TOPIC: Topic = Topic {
    kind: MessageKind::Bids,
    about: None,
};
const DELIVERED: EventKind = EventKind::Delivered {
    from: ContainerId(0),
    bytes: 9,
    hops: 1,
    topic: TOPIC,
    transmission: None,
};

fn bid(version: u32) -> EventKind {
    EventKind::Bid {
        request: RequestId(0),
        credits: ONE,
        version,
    }
}

fn broken(events: &[(u64, u32, EventKind)]) -> Vec<String> {
    verdicts(events, Verdict::Converged)
        .into_iter()
        .filter(|(_, ok)| *ok == Some(false))
        .map(|(name, _)| name)
        .collect()
}

#[test]
fn a_correct_run_violates_no_invariant() {
    let state = EventKind::StateChanged { fingerprint: 5 };
    let claim = EventKind::Assigned {
        request: RequestId(0),
        holder: Some(ContainerId(0)),
        credits: ONE,
    };
    let events = [
        (0, 0, bid(1)),
        (0, 0, SENT),
        (9, 1, DELIVERED),
        (9, 1, claim),
        (9, 0, bid(2)),
    ];
    let states = [(9, 0, state), (9, 1, state), (9, 2, state)];
    let found = verdicts(&[&events[..], &states[..]].concat(), Verdict::Converged);
    assert_eq!(found, NAMES.map(|name| (name.to_owned(), Some(true))));
}

#[test]
fn invariants_about_the_end_are_not_checked_if_a_limit_ends_the_run() {
    let state = EventKind::StateChanged { fingerprint: 5 };
    let found = verdicts(
        &[(0, 0, bid(1)), (0, 0, state), (0, 0, SENT)],
        Verdict::Exhausted,
    );
    let expected = [
        ("versions_rise", Some(true)),
        ("silence_is_real", None),
        ("one_outcome", None),
        ("shared_state_is_equal", None),
    ];
    assert_eq!(found, expected.map(|(name, ok)| (name.to_owned(), ok)));
}

#[test]
fn invariants_about_events_that_a_strategy_never_reports_are_left_out() {
    let found = verdicts(&[(0, 0, SENT), (9, 1, DELIVERED)], Verdict::Converged);
    let names: Vec<&str> = found.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(names, ["silence_is_real", "one_outcome"]);
}

#[test]
fn a_version_that_does_not_rise_is_found_unless_the_node_lost_its_memory() {
    let whole = [(0, 0, SENT), (9, 1, DELIVERED)];
    let with = |more: &[(u64, u32, EventKind)]| broken(&[&whole[..], more].concat());
    assert_eq!(with(&[(1, 0, bid(1)), (2, 0, bid(1))]), ["versions_rise"]);
    assert_eq!(
        with(&[
            (1, 0, bid(3)),
            (2, 0, EventKind::Restarted { incarnation: 1 }),
            (3, 0, bid(1))
        ]),
        [""; 0]
    );
}

#[test]
fn a_claim_with_credits_that_its_holder_never_bid_is_found() {
    let claim = EventKind::Assigned {
        request: RequestId(0),
        holder: Some(ContainerId(2)),
        credits: ONE,
    };
    assert_eq!(
        broken(&[
            (0, 0, bid(1)),
            (0, 0, SENT),
            (9, 1, DELIVERED),
            (9, 1, claim)
        ]),
        ["claims_are_bid"]
    );
}

#[test]
fn silence_with_a_message_in_flight_or_followed_by_an_event_is_found() {
    assert_eq!(broken(&[(0, 0, SENT)]), ["silence_is_real"]);
    assert_eq!(
        broken(&[(0, 0, SENT), (101, 1, DELIVERED)]),
        ["silence_is_real"]
    );
    let lost = EventKind::Lost {
        to: ContainerId(1),
        bytes: 9,
        kind: MessageKind::Bids,
        transmission: None,
        is_collision: false,
    };
    assert_eq!(broken(&[(0, 0, SENT), (0, 0, lost)]), [""; 0]);
}

#[test]
fn shared_states_that_differ_at_the_end_are_found() {
    let state = |fingerprint| EventKind::StateChanged { fingerprint };
    let events = [
        (0, 0, SENT),
        (9, 1, DELIVERED),
        (9, 0, state(1)),
        (9, 1, state(1)),
        (9, 2, state(2)),
    ];
    assert_eq!(broken(&events), ["shared_state_is_equal"]);
}

#[test]
fn a_node_may_restart_into_the_state_to_which_others_return() {
    let state = |fingerprint| EventKind::StateChanged { fingerprint };
    let restart = EventKind::Restarted { incarnation: 1 };
    let events = [
        (0, 0, SENT),
        (1, 0, state(1)),
        (1, 1, state(1)),
        (9, 1, DELIVERED),
        (9, 1, restart),
    ];
    assert_eq!(
        broken(&[&events[..], &[(10, 0, state(0)), (10, 2, state(0))]].concat()),
        [""; 0]
    );
}
