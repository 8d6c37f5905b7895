//! Random clusters in zones, under random faults. The invariants of each run check the promises.
//!
//! `just jobs` tries many. A failure prints its scenario, and `HUDDLE_FIRST_SCHEDULE` begins there.

use std::collections::BTreeSet;

use huddle_sim::record::Summary;
use itertools::Itertools;

use crate::outages::run_unchecked;
use crate::support::{Dice, cases, from_environment};

const ZONES: [&str; 3] = ["a", "b", "c"];

/// Nodes `n0`, `n1`, … in zones in turn. Each zone is connected, and linked to the next one.
fn container(dice: &mut Dice, count: usize, zones: usize, label: &str) -> String {
    let mut edges = BTreeSet::new();
    let mut link = |one: usize, other: usize| {
        if one != other {
            edges.insert([one.min(other), one.max(other)]);
        }
    };
    let in_zone = |dice: &mut Dice, zone: usize, below: usize| {
        zone + zones * dice.below((below - zone).div_ceil(zones))
    };
    let density = dice.below(3);
    for node in zones..count {
        for _ in 0..=density {
            link(node, in_zone(dice, node % zones, node));
        }
    }
    for zone in 0..zones {
        for _ in 0..=dice.below(3) {
            let one = in_zone(dice, zone, count);
            link(one, in_zone(dice, (zone + 1) % zones, count));
        }
    }
    let mut nodes = Vec::new();
    for node in 0..count {
        let cpu = 1 + dice.below(4);
        let has_ssd = node == count - 1 || dice.below(5) == 0;
        let disk = if has_ssd { "ssd" } else { "hdd" };
        let zone = ZONES[node % zones];
        nodes.push(format!(
            "n{node}: {{cpu: {cpu}, disk: {disk}, {label}: {zone}}}"
        ));
    }
    let mut edges = edges
        .iter()
        .map(|[one, other]| format!("[n{one}, n{other}]"));
    format!(
        "container:\n  nodes: {{{}}}\n  edges: [{}]\nresources: {{cpu: {{}}}}\n",
        nodes.join(", "),
        edges.join(", ")
    )
}

/// A few kinds of jobs, which all arrive within the first seconds.
fn workload(dice: &mut Dice, zones: usize, label: &str, most_replicas: usize) -> String {
    let mut text = "workload:\n  order: listed\n  when_full: wait\n".to_owned();
    text += "  arrivals: {interval: 1s}\n  jobs:\n";
    for kind in 0..2 + dice.below(3) {
        let zone = ZONES[dice.below(zones)];
        let in_zone = format!("{{eq: {{attribute: {label}, value: {zone}}}}}");
        let conditions = match dice.below(9) {
            0 => "where: [{diff: {}}], ".to_owned(),
            1 => format!("where: [{in_zone}], "),
            2 => format!("where: [{in_zone}, {{diff: {{}}}}], "),
            3 => "where: {disk: ssd}, ".to_owned(),
            4 => "where: [{eq: {attribute: disk, value: ssd}}, {diff: {}}], ".to_owned(),
            5 => format!("where: [{{spread: {{attribute: {label}, skew: 1}}}}], "),
            6 => "together: true, ".to_owned(),
            _ => String::new(),
        };
        let lifetime = match dice.below(4) {
            0 => format!("lifetime: {}s, ", 5 + dice.below(90)),
            _ => String::new(),
        };
        text += &format!(
            "    k{kind}: {{{conditions}{lifetime}demand: {{cpu: 1}}, replicas: {}, at_most_once: \
             {}}}\n",
            1 + dice.below(most_replicas),
            dice.below(2) == 0
        );
    }
    text
}

/// Some 30 nodes in three zones, default settings, and up to three faults that all end.
fn everyday_scenario(seed: u64) -> String {
    let dice = &mut Dice { seed, thrown: 0 };
    let count = 24 + dice.below(13);
    let label = ["zone", "site"][dice.below(2)];
    let mut text = container(dice, count, 3, label) + &workload(dice, 3, label, 8);
    text += "bidding: {strategy: contract_net}\nevents:\n";
    for _ in 0..=dice.below(3) {
        let node = dice.below(count);
        let zone = format!("{{{label}: {}}}", ZONES[dice.below(3)]);
        let lasts = format!("lasts: {}s", 5 + dice.below(120));
        let fault = match dice.below(6) {
            0 => format!("crash: n{node}, {lasts}"),
            1 => format!("drain: n{node}, {lasts}"),
            2 => format!("crash: {zone}, {lasts}"),
            3 => format!("partition: {zone}, {lasts}"),
            4 => format!("drain: {zone}, {lasts}"),
            _ => format!("upgrade: {{nodes: {zone}, takes: {}s}}", 5 + dice.below(20)),
        };
        text += &format!("  - {{at: {}ms, {fault}}}\n", 20_000 + dice.below(120_000));
    }
    text
}

/// A small cluster with many faults. With an even seed, latencies are constant and all events come
/// at whole seconds, so that timers and messages tie.
fn harsh_scenario(seed: u64) -> String {
    let dice = &mut Dice { seed, thrown: 0 };
    let has_ties = seed.is_multiple_of(2);
    let zones = 1 + dice.below(3);
    let count = 3 + dice.below(7);
    let mut text = container(dice, count, zones, "zone") + &workload(dice, zones, "zone", 2);
    let latency = if has_ties {
        ["1ms", "5ms", "10ms"][dice.below(3)]
    } else {
        "{uniform: [1ms, 10ms]}"
    };
    text += &format!("network: {{latency: {latency}}}\n");
    text += "bidding: {strategy: contract_net}\nevents:\n";
    let time = |dice: &mut Dice, seconds: usize| {
        let fraction = if has_ties { 0 } else { dice.below(1_000) };
        (1 + dice.below(seconds)) * 1_000 + fraction
    };
    for _ in 0..=dice.below(5) {
        let nodes = match dice.below(3) {
            0 if zones > 1 => format!("{{zone: {}}}", ZONES[dice.below(zones)]),
            _ => format!("n{}", dice.below(count)),
        };
        let fault = match dice.below(8) {
            0 | 1 => format!("crash: {nodes}"),
            2 => format!("crash: {nodes}, memory: true"),
            3 => format!("leave: {nodes}"),
            4 | 5 => format!("drain: {nodes}"),
            _ => format!("partition: {nodes}"),
        };
        let at = time(dice, 40);
        let longest = [4, 40][dice.below(2)];
        let lasts = time(dice, longest);
        text += &format!("  - {{at: {at}ms, {fault}, lasts: {lasts}ms}}\n");
    }
    text
}

/// A zone crashes, and meanwhile nodes are drained or upgraded. The links ignore the zones, so the crash
/// cuts some of these nodes off, and their jobs are then known to nobody but a coordinator.
fn overlapping_scenario(seed: u64) -> String {
    let dice = &mut Dice { seed, thrown: 0 };
    let count = 6 + dice.below(19);
    let zone_of = |node: usize| if node < 3 { node } else { dice.below(3) };
    let zones = (0..count).map(zone_of).collect_vec();
    let mut nodes = Vec::new();
    let mut edges = BTreeSet::new();
    for node in 0..count {
        let zone = ZONES[zones[node]];
        let disk = ["ssd", "hdd"][node % 2];
        let cpu = 2 + dice.below(8);
        nodes.push(format!(
            "n{node}: {{cpu: {cpu}, disk: {disk}, zone: {zone}}}"
        ));
        for _ in 0..=dice.below(2) {
            edges.extend((node > 0).then(|| [dice.below(node), node]));
        }
    }
    let mut listed = edges
        .iter()
        .map(|[one, other]| format!("[n{one}, n{other}]"));
    let mut text = format!(
        "container:\n  nodes: {{{}}}\n  edges: [{}]\nresources: {{cpu: {{}}}}\n",
        nodes.join(", "),
        listed.join(", ")
    );
    text += &workload(dice, 3, "zone", 2);
    let replicas = 1 + dice.below(count);
    text += &format!(
        "    apart: {{where: [{{diff: {{}}}}], demand: {{cpu: 1}}, replicas: {replicas}}}\n"
    );
    text +=
        "network: {latency: {uniform: [1ms, 5ms]}}\nbidding: {strategy: contract_net}\nevents:\n";

    let crash = |zone: usize, at: usize, lasts: usize| {
        let zone = ZONES[zone];
        format!("  - {{at: {at}ms, crash: {{zone: {zone}}}, lasts: {lasts}ms}}\n")
    };
    let crashed = dice.below(3);
    let crashes_at = 20_000 + dice.below(40_000);
    let lasts = 5_000 + dice.below(90_000);
    text += &crash(crashed, crashes_at, lasts);
    let is_cut_off = |node: &usize| {
        let ends = edges.iter().filter(|ends| ends.contains(node)).flatten();
        ends.filter(|end| *end != node)
            .all(|end| zones[*end] == crashed)
    };
    for _ in 0..=dice.below(2) {
        let mut nodes = BTreeSet::from_iter((0..=dice.below(4)).map(|_| dice.below(count)));
        nodes.extend((0..count).filter(is_cut_off).take(dice.below(3)));
        let nodes = nodes.iter().map(|node| format!("n{node}")).join(", ");
        let seconds = 5 + dice.below(25);
        let fault = match dice.below(3) {
            0 => format!("drain: [{nodes}], lasts: {seconds}s"),
            at_once => {
                format!("upgrade: {{nodes: [{nodes}], at_once: {at_once}, takes: {seconds}s}}")
            }
        };
        let at = crashes_at - 5_000 + dice.below(lasts);
        text += &format!("  - {{at: {at}ms, {fault}}}\n");
    }
    if dice.below(2) == 0 {
        text += &crash(dice.below(3), crashes_at + dice.below(200_000), lasts);
    }
    text
}

/// What is wrong with a run: it must end by itself, and each invariant must be checked and hold.
fn problems(summary: &Summary) -> Vec<String> {
    let mut problems = Vec::new();
    if summary.verdict != "completed" {
        problems.push(summary.verdict.clone());
    }
    let invariants = &summary.invariants;
    if !invariants.iter().any(|it| it.name == "none_is_stranded") {
        problems.push("none_is_stranded does not apply".to_owned());
    }
    for invariant in invariants {
        // With faults, it is often not known which nodes a coordinator has heard from.
        // And if no job ever starts, nodes report nothing that tells how one was lost.
        let must_be_checked =
            invariant.name != "fits_others" && !invariant.message.contains("no node reported");
        if invariant.is_violated() || invariant.ok.is_none() && must_be_checked {
            problems.push(format!("{}: {}", invariant.name, invariant.message));
        }
    }
    problems
}

fn try_schedules(scenario: fn(u64) -> String, default_count: u64) {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    let count = cases("HUDDLE_SCHEDULES", default_count);
    let mut failed = Vec::new();
    let mut interrupted = 0;
    let mut lost = 0;
    for seed in first..first + count {
        let (summary, outcome) = run_unchecked(&scenario(seed), seed);
        interrupted += outcome.interrupted.len();
        lost += summary.jobs().counts.lost;
        let problems = problems(&summary);
        if !problems.is_empty() {
            println!("seed {seed}: {}", problems.join("; "));
            failed.push(seed);
        }
    }
    println!("{count} runs, {interrupted} interruptions, {lost} jobs lost");
    if let Some(seed) = failed.first() {
        panic!(
            "{} failed, first {seed}:\n{}",
            failed.len(),
            scenario(*seed)
        );
    }
}

#[test]
fn an_award_is_not_refused_because_another_holder_has_used_its_version() {
    let (summary, _) = run_unchecked(&harsh_scenario(5533), 5533);
    assert_eq!(problems(&summary), [""; 0]);
}

#[test]
fn the_promises_hold_in_everyday_runs() {
    try_schedules(everyday_scenario, 20);
}

#[test]
fn the_promises_hold_if_drains_overlap_with_the_crash_of_a_zone() {
    try_schedules(overlapping_scenario, 50);
}

#[test]
fn no_job_counts_as_lost_that_would_run_again_if_the_run_went_on() {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    // With this seed, only a coordinator knows of a job, and asks for it after 30 leases.
    for seed in (first..first + cases("HUDDLE_SCHEDULES", 100)).chain([112]) {
        let text = overlapping_scenario(seed);
        let lost = run_unchecked(&text, seed).0.jobs().counts.lost;
        if lost > 0 {
            // A link that is down for a nanosecond does no harm, but the run waits for it.
            let longer = format!("{text}  - {{at: 20min, link_down: [n0, n1], lasts: 1ns}}\n");
            let lost_in_the_end = run_unchecked(&longer, seed).0.jobs().counts.lost;
            assert_eq!(lost, lost_in_the_end, "seed {seed}\n{text}");
        }
    }
}

#[test]
fn the_promises_hold_under_many_faults_also_if_timers_tie() {
    try_schedules(harsh_scenario, 200);
}
