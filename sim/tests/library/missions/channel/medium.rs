//! The rules of the channel.

use std::collections::BTreeMap;
use std::fs;

use huddle_samples::effort::sample_size;
use huddle_sim::plan::{MILLISECOND, Nanos, SECOND};
use huddle_sim::random::{Purpose, draw, unit};
use itertools::Itertools;

use super::scripted::{Line, broadcast, deliveries, events, play, transmissions};
use crate::missions::log;

/// A message of 100 bytes takes a second, and a slot a millisecond.
const NETWORK: &str = "network: {latency: 0s, channel: {rate: 125B/s, overhead: 25, slot: 1ms}}";
const SLOT: Nanos = MILLISECOND;
const GAP: Nanos = 5 * SLOT / 2;

const ROOM: [[f64; 2]; 3] = [[0.0, 0.0], [10.0, 0.0], [20.0, 0.0]];
/// The outer robots do not hear each other.
const LINE: [[f64; 2]; 3] = [[0.0, 0.0], [80.0, 0.0], [160.0, 0.0]];

/// The senders and receivers of all deliveries, and the number of collisions.
fn heard(places: &[[f64; 2]], lines: &[Line], more: &str) -> (Vec<(u32, u32)>, u64) {
    let (outcome, events) = events(places, lines, &format!("{NETWORK}\n{more}"), 0);
    assert_eq!(outcome.messages, outcome.delivered + outcome.lost);
    let ends = deliveries(&events)
        .into_iter()
        .map(|(_, from, to)| (from, to));
    (
        ends.collect(),
        log(&outcome).channel.as_ref().unwrap().collisions,
    )
}

#[test]
fn a_broadcast_is_one_frame_and_latency_comes_after_it() {
    let network = NETWORK.replace("0s", "7ms") + "\nrun: {until: {time: 10s}}";
    // The last line keeps the run going until its limit.
    let lines = [
        broadcast(SECOND, 0, 100),
        broadcast(3 * SECOND, 2, 225),
        broadcast(20 * SECOND, 0, 1),
    ];
    let (outcome, events) = events(&LINE, &lines, &network, 0);
    let expected = [(2_007 * MILLISECOND, 0, 1), (5_007 * MILLISECOND, 2, 1)];
    assert_eq!(deliveries(&events), expected);
    // The robot in the middle hears frames for three of ten seconds.
    let channel = log(&outcome).channel.as_ref().unwrap();
    assert_eq!(channel.busy, 0.3);
    let ends = channel
        .load
        .iter()
        .skip(1)
        .map(|it| it.from)
        .chain([10 * SECOND]);
    let busy = channel
        .load
        .iter()
        .zip(ends)
        .map(|(it, end)| it.mean * (end - it.from) as f64);
    assert!((busy.sum::<f64>() - (1.0 + 3.0 + 2.0) / 3.0 * 1e9).abs() < 1.0);
}

#[test]
fn frames_that_begin_within_half_a_slot_are_both_lost() {
    let after = |delay| [broadcast(SECOND, 0, 100), broadcast(SECOND + delay, 2, 100)];
    for delay in [0, SLOT / 2 - 1] {
        assert_eq!(heard(&ROOM, &after(delay), ""), (vec![], 4));
        assert_eq!(heard(&LINE, &after(delay), ""), (vec![], 2));
    }
    let in_turns = vec![(0, 1), (0, 2), (2, 0), (2, 1)];
    assert_eq!(heard(&ROOM, &after(SLOT / 2), ""), (in_turns, 0));
}

#[test]
fn a_receiver_keeps_the_first_of_two_hidden_frames() {
    let after = |delay| [broadcast(SECOND, 0, 100), broadcast(SECOND + delay, 2, 100)];
    for delay in [SLOT / 2, SECOND - 1] {
        assert_eq!(heard(&LINE, &after(delay), ""), (vec![(0, 1)], 1));
    }
    assert_eq!(heard(&LINE, &after(SECOND), ""), (vec![(0, 1), (2, 1)], 0));
}

#[test]
fn a_frame_for_another_robot_takes_the_channel_too() {
    let places = [[0.0, 0.0], [80.0, 0.0], [160.0, 0.0], [240.0, 0.0]];
    let to_last = Line {
        to: Some(3),
        ..broadcast(SECOND, 2, 100)
    };
    let lines = [to_last, broadcast(SECOND + SLOT, 0, 100)];
    assert_eq!(heard(&places, &lines, ""), (vec![(2, 3)], 1));
}

#[test]
fn a_back_off_freezes_and_two_collide_once_in_32_times() {
    let lines = [
        broadcast(0, 0, 100),
        broadcast(SLOT, 1, 100),
        broadcast(SLOT, 2, 100),
    ];
    // Each round is over long before the next.
    let rounds = sample_size(3_000);
    let all = (0..rounds).flat_map(|round| {
        lines.map(|line| Line {
            at: line.at + round * 10 * SECOND,
            ..line
        })
    });
    let (outcome, events) = events(&ROOM, &all.collect_vec(), NETWORK, 0);
    let mut ties = 0;
    let mut longest = 0;
    for round in transmissions(&events).chunks(3) {
        let [first, second, third] = [0, 1, 2].map(|it| round[it].0);
        let mut waited = second - first - SECOND - GAP;
        if third == second {
            ties += 1;
        } else {
            // The loser goes on with what is left of its back-off.
            waited += third - second - SECOND - GAP;
        }
        assert_eq!(waited % SLOT, 0);
        longest = longest.max(waited / SLOT);
    }
    assert_eq!(longest, 31);
    assert_eq!(outcome.lost, 4 * ties);
    let expected = rounds as f64 / 32.0;
    assert!(
        (ties as f64 - expected).abs() < 3.0 * expected.sqrt(),
        "{ties} of {rounds}"
    );
}

#[test]
fn a_robot_that_crashes_frees_the_channel_and_loses_its_frames() {
    let lines = [
        broadcast(SECOND, 0, 1_000),
        broadcast(SECOND, 0, 70),
        broadcast(2 * SECOND, 1, 100),
    ];
    let more = format!("{NETWORK}\nevents: [{{at: 3s, crash: r0, lasts: 10s}}]");
    let (outcome, events) = events(&ROOM, &lines, &more, 0);
    let [(at, 1, 2)] = deliveries(&events)[..] else {
        panic!("{events:?}");
    };
    assert!((4 * SECOND + GAP..=4 * SECOND + GAP + 31 * SLOT).contains(&at));
    assert_eq!((outcome.messages, outcome.lost), (3, 2));
    assert_eq!(log(&outcome).radio.unsent_bytes, 70);
    assert_eq!(log(&outcome).channel.as_ref().unwrap().collisions, 0);
}

#[test]
fn a_frame_is_missed_by_a_robot_that_was_down_for_part_of_it() {
    let crash = "events: [{at: 1200ms, crash: r1, lasts: 100ms}]";
    assert_eq!(
        heard(&ROOM, &[broadcast(SECOND, 0, 100)], crash),
        (vec![(0, 2)], 0)
    );
}

#[test]
fn a_link_that_is_cut_carries_neither_messages_nor_interference() {
    let lines = [broadcast(SECOND, 0, 100), broadcast(SECOND, 2, 100)];
    let cut = "events: [{at: 0s, link_down: [r0, r1]}]";
    assert_eq!(heard(&LINE, &lines, cut), (vec![(2, 1)], 0));
}

#[test]
fn a_robot_that_asks_for_the_channel_sends_the_moment_that_it_is_clear() {
    let asks = Line {
        waits_until_clear: true,
        ..broadcast(1_500 * MILLISECOND, 0, 50)
    };
    let lines = [broadcast(SECOND, 0, 100), broadcast(SECOND, 0, 100), asks];
    let (_, sent) = events(&ROOM, &lines, NETWORK, 0);
    // It is as if it had queued the frame, which also tells of the two before it.
    let (_, queued) = events(
        &ROOM,
        &[lines[0], lines[1], broadcast(asks.at, 0, 52)],
        NETWORK,
        0,
    );
    assert_eq!(transmissions(&sent), transmissions(&queued));

    // A pause empties its queue, but does not cancel the timer.
    let pause = format!("{NETWORK}\nevents: [{{at: 1600ms, crash: r0, lasts: 5s, memory: true}}]");
    let (_, sent) = events(&ROOM, &lines, &pause, 0);
    assert_eq!(
        transmissions(&sent),
        [(SECOND, 0, 100), (6_600 * MILLISECOND, 0, 52)]
    );

    let (_, sent) = events(&ROOM, &lines, "network: {bandwidth: 100B/s}", 0);
    assert_eq!(transmissions(&sent)[2], (3 * SECOND, 0, 50));
}

/// The share of receptions that succeed on the default channel, if all robots broadcast at Poisson times.
fn delivered_share(
    places: &[[f64; 2]],
    bytes: u32,
    per_second: f64,
    broadcasts: u64,
    seed: u64,
) -> f64 {
    let seconds = broadcasts as f64 / places.len() as f64 / per_second;
    let mut lines = Vec::new();
    for robot in 0..places.len() as u32 {
        let mut time = 0.0;
        for number in 0.. {
            time -=
                (1.0 - unit(draw(seed, Purpose::Sampling, robot.into(), number))).ln() / per_second;
            if time >= seconds {
                break;
            }
            lines.push(broadcast((time * 1e9) as Nanos, robot, bytes));
        }
    }
    let outcome = play(places, &lines, "network: {channel: {}}", seed, None);
    outcome.delivered as f64 / outcome.messages as f64
}

#[test]
fn a_hidden_terminal_loses_the_frames_that_begin_while_the_other_sends() {
    // With little load, the other robot sends for a share of rate × airtime, and arrivals see that.
    // Half of all receptions are in the middle.
    let (per_second, airtime) = (10.0, 1_088.0 / 125_000.0);
    let lost = 1.0 - delivered_share(&LINE, 1_000, per_second, 6_000, 0);
    assert!((lost - per_second * airtime / 2.0).abs() < 0.01, "{lost}");
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn the_share_of_delivered_broadcasts_is_within_two_points_of_ns_3() {
    let read = |name| fs::read_to_string(huddle_samples::real_data(name)).unwrap();
    let layouts: BTreeMap<String, Vec<[f64; 2]>> =
        serde_json::from_str(&read("channel/layouts.json")).unwrap();
    let table = read("channel/ns3.csv");
    for row in table.lines().skip(1) {
        let (layout, bytes, per_second, expected) = row.split(',').collect_tuple().unwrap();
        let (bytes, per_second) = (bytes.parse().unwrap(), per_second.parse().unwrap());
        let shares =
            (0..5).map(|seed| delivered_share(&layouts[layout], bytes, per_second, 8_000, seed));
        let share = shares.sum::<f64>() / 5.0;
        println!("{row},{share:.4}");
        assert!(
            (share - expected.parse::<f64>().unwrap()).abs() <= 0.02,
            "{row}: {share}"
        );
    }
    assert!(table.lines().count() > 1);
}
