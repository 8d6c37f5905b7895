//! Random clusters under random faults: no job is lost, and each runs once in the end.
//!
//! `just jobs 1000000` tries as many schedules; `HUDDLE_SCHEDULE=cuts:17` shows one.

mod case;
mod copies;
mod knowledge;
mod quorum_leases;
mod quorums;
mod timers;
mod world;

use std::time::Instant;

use case::{Mode, draw};
use huddle_samples::effort::{scaled, some_of};
use world::World;

use super::{FirstQuorum, Job, Rule};

/// A job for tests in which only its id matters.
pub(super) fn any_job() -> Job {
    let case = draw(0, Mode::Calm);
    let net = case.net();
    Job::clone(&net.job(&case.job(&net, 0), FirstQuorum::new()))
}

fn number(name: &str, default: u64) -> u64 {
    std::env::var(name)
        .ok()
        .and_then(|number| number.parse().ok())
        .unwrap_or(default)
}

/// The name of a mode, as in `HUDDLE_SCHEDULE`.
fn name(mode: Mode) -> String {
    format!("{mode:?}").to_lowercase()
}

#[test]
fn an_auction_ends_although_a_node_pauses_while_it_waits_for_bids() {
    let case = draw(7415, Mode::Large);
    let report = World::new(&case, Mode::Large, None).run();
    assert_eq!(report.broken, Vec::<String>::new());
}

#[test]
fn no_job_is_lost_whatever_fails() {
    if let Ok(text) = std::env::var("HUDDLE_SCHEDULE") {
        let (wanted, seed) = text.split_once(':').expect("it is MODE:SEED");
        let mode = Mode::ALL
            .into_iter()
            .find(|mode| name(*mode) == wanted)
            .expect("there is such a mode");
        let case = draw(seed.parse().expect("the seed is a number"), mode);
        println!("{case:#?}");
        let mut world = World::new(&case, mode, None);
        world.traces = true;
        assert_eq!(world.run().broken, Vec::<String>::new());
        return;
    }
    let first = number("HUDDLE_FIRST_SCHEDULE", 0);
    let schedules = number("HUDDLE_SCHEDULES", scaled(1_000));
    let only = std::env::var("HUDDLE_MODE").ok();
    let modes: Vec<Mode> = Mode::ALL
        .into_iter()
        .filter(|mode| only.as_ref().is_none_or(|only| *only == name(*mode)))
        .collect();
    let begun = Instant::now();
    let mut broken = Vec::new();
    let mut settled = Vec::new();
    let mut sums = [0; 4];
    for number in first..first + schedules {
        let mode = modes[number as usize % modes.len()];
        let seed = number / modes.len() as u64;
        let report = World::new(&draw(seed, mode), mode, None).run();
        settled.push(report.settled);
        let parts = [report.jobs, report.starts, report.excused, 0];
        for (sum, part) in sums.iter_mut().zip(parts) {
            *sum += u64::from(part);
        }
        if let Some(what) = report.broken.first() {
            broken.push(format!("HUDDLE_SCHEDULE={}:{seed}: {what}", name(mode)));
        }
    }
    settled.sort_by(f64::total_cmp);
    let at = |share: f64| settled[((settled.len() - 1) as f64 * share) as usize];
    println!(
        "{schedules} schedules in {:.0} s, {} broken; settled within {:.1} leases (half), {:.1} \
         (99%), {:.1} (all)",
        begun.elapsed().as_secs_f64(),
        broken.len(),
        at(0.5),
        at(0.99),
        at(1.0)
    );
    println!(
        "{} jobs at the end, {} starts, {} lost with all nodes that knew them",
        sums[0], sums[1], sums[2]
    );
    for it in broken.iter().take(20) {
        println!("{it}");
    }
    assert!(
        broken.is_empty(),
        "{} of {schedules} schedules are broken",
        broken.len()
    );
}

/// Rules, the schedules that need them, and a seed near which one was found. That a claim first
/// listens for objections is argued in docs/design/jobs.md, but no schedule shows it.
const RULES: [(Rule, &[Mode], u64); 11] = [
    (Rule::Object, &[Mode::Cuts], 0),
    (Rule::Remember, &[Mode::Mixed, Mode::Early], 4_500),
    (Rule::Guard, &[Mode::Zones, Mode::Early], 400),
    (Rule::PassOn, &[Mode::Zones], 0),
    (Rule::ConfirmLater, &[Mode::Zones], 3_900),
    (Rule::Fence, &[Mode::Once], 0),
    (Rule::HandOver, &[Mode::Handover], 650),
    (Rule::Seat, &[Mode::Handover], 2_880),
    (Rule::Time, &[Mode::Late], 13_300),
    (Rule::Ask, &[Mode::Gone], 200),
    (Rule::Last, &[Mode::Tasks], 0),
];

/// So many schedules are enough to notice that a rule is missing.
const ENOUGH: u64 = 20_000;

#[test]
fn the_checker_notices_each_rule_that_is_switched_off() {
    let notice = |(rule, modes, first): (Rule, &[Mode], u64)| {
        let mut schedules =
            (first..first + ENOUGH).flat_map(|seed| modes.iter().map(move |mode| (seed, *mode)));
        let is_broken = |(seed, mode): &(u64, Mode)| {
            !World::new(&draw(*seed, *mode), *mode, Some(rule))
                .run()
                .broken
                .is_empty()
        };
        let found = schedules.position(|schedule| is_broken(&schedule));
        println!("{rule:?}: {found:?}");
        assert!(
            found.is_some(),
            "without {rule:?}, {ENOUGH} schedules are correct"
        );
    };
    std::thread::scope(|scope| {
        for rule in some_of(RULES) {
            scope.spawn(move || notice(rule));
        }
    });
}
