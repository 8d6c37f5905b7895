//! The built-in strategies on a shared channel.

use huddle_samples::effort::{sample_size, scaled};
use huddle_sim::Registry;
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::runtime::Control;

use crate::missions::radio::{TALKERS, crowd};
use crate::missions::random::Case;
use crate::missions::{STRATEGIES, judge, load, log, run, seeds};

fn outcomes(missions: u64, text: impl Fn(u64) -> String) -> Vec<Outcome> {
    let run = |seed| Registry::default().run(&load(&text(seed)), seed, None, &Control::default());
    seeds(missions).map(|seed| run(seed).unwrap()).collect()
}

fn total_makespan(outcomes: &[Outcome]) -> f64 {
    outcomes
        .iter()
        .map(|it| log(it).makespan.unwrap() as f64)
        .sum()
}

#[test]
fn a_judge_confirms_random_missions_on_a_channel() {
    for seed in seeds(scaled(100)) {
        let case = Case::random(seed, STRATEGIES[seed as usize % 5]);
        judge::confirm(&case.with_channel().with_limits().with_crashes());
    }
}

#[test]
fn on_any_channel_all_tasks_get_done_whoever_crashes() {
    for seed in seeds(scaled(100)) {
        let case = Case::random(seed, STRATEGIES[seed as usize % 5]);
        let case = case.with_channel().with_crashes();
        let text = case.text();
        let (outcome, events) = run(&load(&text));
        assert_eq!(outcome.verdict, Verdict::Completed, "{text}");
        assert_eq!(log(&outcome).done().count(), case.tasks.len(), "{text}");
        assert!(run(&load(&text)).1 == events, "{text}");
    }
}

#[test]
fn robots_that_start_together_hardly_collide() {
    for strategy in TALKERS {
        for (robots, range) in [(6, "range: 2000"), (20, "range: 300")] {
            let text = |seed| {
                crowd(seed, robots, 12, strategy, "channel: {}").replace("range: 2000", range)
            };
            let outcomes = outcomes(scaled(5), text);
            let collisions: u64 = outcomes
                .iter()
                .map(|it| log(it).channel.as_ref().unwrap().collisions)
                .sum();
            let messages: u64 = outcomes.iter().map(|it| it.messages).sum();
            assert!(
                10 * collisions <= messages,
                "{strategy}: {collisions} of {messages}"
            );
        }
    }
}

#[test]
fn a_bulletin_never_waits_in_the_queue_of_a_slow_channel() {
    for strategy in TALKERS {
        let (outcome, _) = run(&load(&crowd(0, 8, 16, strategy, "channel: {rate: 300B/s}")));
        let radio = &log(&outcome).radio;
        assert!(
            radio.longest_delay > 3 * huddle_sim::plan::SECOND && radio.queued_at.is_empty(),
            "{strategy}"
        );
    }
}

#[test]
fn exchange_ends_sooner_than_cbba_at_the_rate_of_lora() {
    let [trades, bids] = ["exchange", "cbba"].map(|strategy| {
        let text = |seed| crowd(seed, 10, 40, strategy, "channel: {rate: 690B/s}");
        total_makespan(&outcomes(sample_size(30), text))
    });
    assert!(trades < bids, "{trades} against {bids}");
}
