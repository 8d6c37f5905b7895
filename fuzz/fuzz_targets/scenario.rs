//! Reads any text as a scenario. If it is valid, the scenario that a recording would contain must
//! load again. Small scenarios are also run for a few messages, judged and blessed, and the run
//! must meet the blessed expectations.
#![no_main]

use std::sync::LazyLock;

use huddle_fuzz::{load, shown};
use huddle_sim::Registry;
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Plan, RuntimeKind, SECOND};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::expectation::{Tally, bless};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use libfuzzer_sys::fuzz_target;

static REGISTRY: LazyLock<Registry> = LazyLock::new(Registry::default);

/// Sizes up to which a scenario is run.
const MAX_NODES: usize = 30;
const MAX_REQUESTS: usize = 8;
const MAX_CONDITIONS: usize = 12;

/// Most messages of a run.
const MAX_MESSAGES: u64 = 300;

fuzz_target!(|text: &str| {
    let plan = match load(text) {
        Ok(plan) => plan,
        Err(diagnostics) => return shown(&diagnostics, text),
    };
    if let Err(diagnostics) = load(&plan.source) {
        panic!(
            "the recorded scenario is invalid:\n{diagnostics}\n{}",
            plan.source
        );
    }
    let instance = &plan.instance;
    let is_small = instance.container.len() <= MAX_NODES
        && instance.request.len() <= MAX_REQUESTS
        && instance.conditions.len() <= MAX_CONDITIONS;
    if is_small {
        run(text, plan);
    }
});

fn run(text: &str, mut plan: Plan) {
    plan.run.runtime = RuntimeKind::Virtual;
    plan.run.threads = 1;
    plan.run.until.messages = plan.run.until.messages.min(MAX_MESSAGES);
    plan.run.until.time = plan.run.until.time.min(5 * SECOND);
    let Ok(outcome) = REGISTRY.run(&plan, plan.run.seed, None, &Control::default()) else {
        return;
    };
    let summary = judged(&plan, &outcome);
    let mut tally = Tally::default();
    tally.add(&summary);
    if let Ok(Some(blessed)) = bless(text, &plan, &tally) {
        let again =
            load(&blessed).unwrap_or_else(|found| panic!("blessing broke it:\n{found}\n{blessed}"));
        plan.expect = again.expect;
        let summary = judged(&plan, &outcome);
        assert!(
            summary.meets_expectations(),
            "{:?}\n{blessed}",
            summary.expectations
        );
    }
}

fn judged(plan: &Plan, outcome: &Outcome) -> Summary {
    summarise(plan, plan.run.seed, outcome, Measured::default())
}
