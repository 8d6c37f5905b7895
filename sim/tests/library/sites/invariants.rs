//! The invariants notice a broken promise: a correct outcome is judged against other faults than
//! those that it had, or is changed.

use huddle_sim::Registry;
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::workload::outcome::JobsOutcome;
use huddle_sim::workload::refusal::Filter;

use super::{PLANTS, TWO_REPLACEMENTS, crash_after_cut, drain_after_end, ring};
use crate::outages::run;
use crate::support::plan_of_text;

/// The invariants that the outcome of one scenario violates, as an outcome of another one.
fn violated(ran: &str, judged: &str, change: impl Fn(&mut JobsOutcome)) -> Vec<String> {
    let plan = |text| plan_of_text("sites", &format!("version: 1\nname: sites\n{text}"));
    let outcome = Registry::default().run(&plan(ran), 0, None, &Control::default());
    let mut outcome = outcome.expect("the plan can be run");
    if let Some(jobs) = &mut outcome.jobs {
        change(jobs);
    }
    outcome.run = Registry::default()
        .resolve(&plan(judged), 0)
        .unwrap()
        .into();
    let summary = summarise(&plan(judged), 0, &outcome, Measured::default());
    let violated = summary.invariants.into_iter().filter(|it| it.is_violated());
    violated.map(|it| it.name).collect()
}

#[test]
fn a_job_that_stops_for_a_fault_in_another_site_is_noticed() {
    let with_crash_of = |nodes: &str| {
        format!(
            "{PLANTS}
workload:
  order: listed
  jobs: {{control: {{demand: {{cpu: 1}}, at_most_once: true, running: [east-0]}}}}
events: [{{at: 1min, crash: {nodes}, lasts: 1min}}]"
        )
    };
    let ran = with_crash_of("[east-1, east-2]");
    for nodes in ["{site: [west, gateway]}", "[east-1, gateway]"] {
        assert_eq!(violated(&ran, &with_crash_of(nodes), |_| {}), ["stays_put"]);
    }
}

#[test]
fn a_copy_that_stops_for_a_younger_one_is_noticed() {
    let text = TWO_REPLACEMENTS
        .replace("BUSY", "left")
        .replace("lifetime: 600s, ", "lifetime: 700s, ");
    let swap_ages = |outcome: &mut JobsOutcome| {
        let mut copies = outcome.reservations.iter_mut();
        let older = copies.find(|it| it.job == 0 && it.from > 0).unwrap();
        let younger = copies.find(|it| it.job == 0).unwrap();
        std::mem::swap(&mut older.to, &mut younger.to);
    };
    assert!(violated(&text, &text, swap_ages).contains(&"stays_put".to_owned()));
}

#[test]
fn a_job_that_is_lost_more_than_half_a_lease_after_a_cut_is_noticed() {
    let ran = crash_after_cut(32);
    let healed_earlier = ran.replace("lasts: 26s", "lasts: 21s");
    assert!(violated(&ran, &healed_earlier, |_| {}).contains(&"none_is_lost".to_owned()));
}

#[test]
fn a_job_that_is_lost_with_its_zone_alone_is_noticed() {
    let with_events = |events: &str| {
        format!(
            "{PLANTS}
workload: {{order: listed, jobs: {{web: {{demand: {{cpu: 1}}, running: [east-1]}}}}}}
events: [{{at: 1min, crash: {{site: east}}, lasts: 1min}}{events}]"
        )
    };
    let ran = with_events(", {at: 1min, crash: {site: [west, gateway]}, lasts: 1min}");
    assert_eq!(violated(&ran, &with_events(""), |_| {}), ["none_is_lost"]);
}

#[test]
fn a_finished_job_that_runs_again_without_a_reason_is_noticed() {
    let is_repeated = |text: &String| {
        let (summary, _) = run(text, 0);
        summary.jobs().disruptions.as_ref().unwrap().repeated > 0
    };
    let ran = (1_000..1_150).map(drain_after_end).find(is_repeated);
    let ran = ran.expect("one drain comes before the confirmation");
    let forget_drain = |outcome: &mut JobsOutcome| outcome.amounts.clear();
    assert!(violated(&ran, &ran, forget_drain).contains(&"never_twice".to_owned()));
}

#[test]
fn a_job_that_waits_beside_free_capacity_is_noticed() {
    let text = ring(12, "n1: hdd", "", "drain: n0");
    let open_a_node = |outcome: &mut JobsOutcome| {
        let refusal = outcome.refusals[0].as_mut().unwrap();
        refusal.nearest[0].obstacle.filter = Filter::Passed;
    };
    assert_eq!(violated(&text, &text, |_| {}), [""; 0]);
    assert_eq!(violated(&text, &text, open_a_node), ["none_is_stranded"]);
}
