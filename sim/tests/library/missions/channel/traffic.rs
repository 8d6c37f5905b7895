//! Only what has left a queue counts as sent.

use std::collections::BTreeMap;

use huddle_sim::event::EventKind;
use huddle_sim::missions::{MissionEvent, MissionStrategy, Onboard, Radio};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::{MILLISECOND, SECOND};
use itertools::Itertools;

use super::scripted::{broadcast, play, try_play};
use crate::missions::radio::{TALKERS, crowd};
use crate::missions::{load, log, run, summary};

const ROOM: [[f64; 2]; 3] = [[0.0, 0.0], [10.0, 0.0], [20.0, 0.0]];

fn is_overloaded(outcome: &Outcome) -> bool {
    outcome
        .warnings
        .iter()
        .any(|it| it.starts_with("The network is overloaded"))
}

#[test]
fn the_events_of_a_transmission_share_its_number_and_add_up_to_the_metrics() {
    for network in [
        "loss: 0.2, duplication: 0.1",
        "loss: 0.2, channel: {rate: 2kB/s, slot: 50ms}",
    ] {
        let text = crowd(1, 6, 15, "exchange", network);
        let (_, events) = run(&load(&text));
        let mut sent = BTreeMap::new();
        let mut collisions = 0;
        for event in &events {
            let (sender, bytes) = match event.kind {
                EventKind::Sent { bytes, .. } => {
                    sent.entry(event.kind.transmission().unwrap())
                        .or_insert((event.node, bytes));
                    (event.node, bytes)
                }
                EventKind::Delivered { from, bytes, .. } => (from, bytes),
                EventKind::Duplicated { bytes, .. } => (event.node, bytes),
                EventKind::Lost {
                    bytes,
                    is_collision,
                    ..
                } => {
                    collisions += u64::from(is_collision);
                    (event.node, bytes)
                }
                _ => continue,
            };
            assert_eq!(sent[&event.kind.transmission().unwrap()], (sender, bytes));
        }
        let found = summary(&text);
        assert_eq!(found["transmissions"], sent.len());
        assert_eq!(
            found["transmitted_bytes"],
            sent.values().map(|(_, bytes)| bytes).sum::<u32>()
        );
        assert_eq!(
            found["frame_collisions"].as_u64(),
            (collisions > 0).then_some(collisions)
        );
    }
}

#[test]
fn what_is_still_queued_on_a_link_at_the_end_is_not_sent() {
    // Each message takes a second.
    let lines = (0..100).map(|_| broadcast(0, 0, 1_000)).collect_vec();
    let more = "network: {bandwidth: 1kB/s}\nrun: {until: {time: 10500ms}}";
    let outcome = play(&ROOM, &lines, more, 0, None);
    assert_eq!((outcome.messages, outcome.bytes), (20, 20_000));
    let radio = &log(&outcome).radio;
    assert_eq!(log(&outcome).transmissions, 10);
    assert_eq!(
        (radio.transmitted_bytes, radio.unsent_bytes),
        (10_000, 90_000)
    );
    assert_eq!(
        outcome
            .warnings
            .iter()
            .filter(|it| it.contains("overloaded"))
            .count(),
        1
    );
}

#[test]
fn what_is_queued_on_a_link_when_its_robot_crashes_is_lost_and_not_sent() {
    let lines = (0..5).map(|_| broadcast(0, 0, 1_000)).collect_vec();
    let more = "network: {bandwidth: 1kB/s}\nevents: [{at: 2500ms, crash: r0}]";
    let outcome = play(&ROOM, &lines, more, 0, None);
    assert_eq!(
        (outcome.delivered, outcome.lost, outcome.bytes),
        (4, 6, 4_000)
    );
    assert_eq!(log(&outcome).radio.unsent_bytes, 3_000);
}

#[test]
fn a_full_queue_drops_frames_and_a_mission_that_completes_says_so() {
    let lines = (0..800).map(|_| broadcast(0, 0, 10)).collect_vec();
    let outcome = play(&ROOM, &lines, "network: {channel: {}}", 0, None);
    assert_eq!(outcome.verdict, Verdict::Completed);
    // One frame is on the air, and 500 wait.
    assert_eq!(
        (log(&outcome).transmissions, outcome.delivered),
        (501, 1_002)
    );
    assert_eq!(log(&outcome).radio.unsent_bytes, 2_990);
    assert!(outcome.warnings.concat().contains("dropped 299 frames"));
}

#[test]
fn a_radio_is_overloaded_if_it_is_offered_more_than_it_carries() {
    for network in ["bandwidth: 1kB/s", "channel: {rate: 1kB/s}"] {
        let every = |period| {
            let lines = (0..100)
                .map(|it| broadcast(it * period, 0, 500))
                .collect_vec();
            let outcome = play(&ROOM, &lines, &format!("network: {{{network}}}"), 0, None);
            assert_eq!(outcome.verdict, Verdict::Completed);
            is_overloaded(&outcome)
        };
        assert!(every(300 * MILLISECOND) && !every(SECOND), "{network}");
    }
}

#[test]
fn a_radio_is_overloaded_however_slow_it_is() {
    for strategy in TALKERS {
        for (network, is_slow) in [
            ("channel: {}", false),
            ("channel: {rate: 10B/s}", true),
            ("channel: {rate: 1B/s}", true),
            // No jitter ends before the mission does.
            ("channel: {rate: 1B/s, overhead: 1000000}", true),
            ("bandwidth: 100kB/s", false),
            ("bandwidth: 5B/s", true),
        ] {
            let (outcome, _) = run(&load(&crowd(0, 3, 6, strategy, network)));
            assert_eq!(is_overloaded(&outcome), is_slow, "{strategy}, {network}");
            assert_eq!(outcome.warnings.concat().contains(". Raise "), is_slow);
        }
    }
}

#[test]
fn a_message_that_breaks_off_counts_on_a_channel_and_not_on_a_link() {
    let lines = [broadcast(0, 0, 6_000)];
    for end in ["run: {until: {time: 1s}}", "events: [{at: 1s, crash: r0}]"] {
        for (network, expected) in [
            ("channel: {rate: 1kB/s}", (6_000, 0)),
            ("bandwidth: 1kB/s", (0, 6_000)),
        ] {
            let more = format!("network: {{{network}}}\n{end}");
            let outcome = play(&ROOM, &lines, &more, 0, None);
            let radio = &log(&outcome).radio;
            assert_eq!(
                (radio.transmitted_bytes, radio.unsent_bytes),
                expected,
                "{more}"
            );
        }
    }
}

/// Asks for the radio again whenever it is clear.
#[derive(Clone)]
struct Restless {
    sends: bool,
}

impl MissionStrategy for Restless {
    type Memory = ();
    type Message = ();

    fn memory(&self, _: &Onboard) {}

    fn step(&self, (): &mut (), _: &mut Onboard, event: MissionEvent<()>, radio: &mut Radio<()>) {
        if matches!(event, MissionEvent::Start | MissionEvent::Timer(_)) {
            if self.sends {
                radio.broadcast(());
            }
            radio.wake_when_clear(0);
        }
    }

    fn wire_bytes(&self, (): &()) -> u32 {
        100
    }
}

#[test]
fn a_robot_that_lets_no_time_pass_ends_the_run_with_an_error() {
    let try_on = |network: &str, sends| {
        let more = format!("network: {{{network}}}\nrun: {{until: {{time: 1s}}}}");
        try_play(&ROOM[..2], Restless { sends }, &more, 0, None)
    };
    for (network, sends) in [("channel: {}", false), ("", false), ("", true)] {
        let error = try_on(network, sends).unwrap_err();
        assert!(error.contains("without any time passing"), "{error}");
    }
    assert!(try_on("channel: {}", true).is_ok());
}
