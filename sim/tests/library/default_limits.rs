//! Default limits end only runs that might go on for ever, and sizes beyond the stated ones are refused.

use huddle_sim::Registry;
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::SECOND;
use huddle_sim::scenario::{Overrides, load_text};

use crate::support::{outcome, plan_of_text};

const ROUTES: &str = "routes: {objective: makespan}\n";

fn ring(nodes: u32, tasks: u32, strategy: &str, more: &str) -> String {
    format!(
        "version: 1\nname: ring\nmapping: {{t: r}}\nbidding: {{strategy: {strategy}}}\n\
         container: {{pools: {{r: {{count: {nodes}, type: r, speed: 1}}}}, generate: {{topology: ring}}, \
         attributes: &places {{x: {{uniform: [0, 100]}}, y: {{uniform: [0, 100]}}}}}}\n\
         request: {{nodes: {{t: {{type: t, replicas: {tasks}}}}}, attributes: *places}}\n{more}"
    )
}

#[test]
fn slow_networks_do_not_end_a_run_that_gets_on() {
    for network in [
        "latency: 40s",
        "bandwidth: 1B/s",
        "processing: 30s",
        "latency: 20s, loss: 0.3",
    ] {
        for (strategy, work) in [
            ("coalition", "credits: x\n"),
            ("contract_net", "credits: x\n"),
            ("prices", "credits: x\ncapacity: 2\n"),
            ("classic", "credits: x\n"),
            ("cbba", ROUTES),
            ("ssi", ROUTES),
            ("exchange", ROUTES),
        ] {
            let text = ring(6, 5, strategy, &format!("{work}network: {{{network}}}"));
            let outcome = outcome(&plan_of_text("slow", &text), None);
            assert_eq!(outcome.verdict, Verdict::Converged, "{strategy}, {network}");
            assert!(outcome.ended_at > 60 * SECOND, "{strategy}, {network}");
        }
    }
}

#[test]
fn a_run_that_would_go_on_for_ever_still_ends() {
    for (strategy, more) in [
        (
            "exchange",
            "network: {transport: raw}\nevents: [{at: 8ms, crash: r-1}]",
        ),
        (
            "ssi",
            "network: {loss: 0.01, processing: 20ms, detector: {interval: 30ms}}",
        ),
    ] {
        let text = ring(6, 12, strategy, &format!("{ROUTES}{more}"));
        let run = Registry::default().resolve(&plan_of_text("endless", &text), 0);
        assert!(run.unwrap().plan.run.until.time < 3_600 * SECOND, "{more}");
    }
}

#[test]
fn a_time_limit_that_is_given_holds() {
    let more = format!("{ROUTES}network: {{latency: 40s}}\nrun: {{until: {{time: 60s}}}}");
    let outcome = outcome(&plan_of_text("slow", &ring(6, 5, "ssi", &more)), None);
    assert_eq!(outcome.verdict, Verdict::Exhausted);
}

#[test]
fn sizes_beyond_a_limit_are_refused_with_that_limit() {
    let mission = format!("{ROUTES}mission: {{}}");
    let dense = ring(330, 100, "ssi", ROUTES).replace("topology: ring", "topology: complete");
    let registry = Registry::default();
    for (text, refusal) in [
        (ring(2_501, 1, "cbba", &mission), "2501, the limit is 2500"),
        (
            ring(1_000, 2_001, "nearest", &mission),
            "the limit is 2000000",
        ),
        (
            ring(1_000, 2_001, "exchange", ROUTES),
            "the limit is 2000000",
        ),
        (dense, "5,428,500, the limit is 5,000,000"),
        (ring(2_001, 2_000, "prices", ""), "the limit is 4,000,000"),
        (ring(2_001, 2_000, "cbba", ""), "the limit is 4,000,000"),
        (ring(6_001, 5_000, "coalition", ""), "the limit is 30000000"),
    ] {
        let specs = registry.specs();
        let found = match load_text(&text, "large.yaml".as_ref(), &Overrides::default(), &specs) {
            Ok(plan) => registry.can_run(&plan).unwrap_err().to_string(),
            Err(diagnostics) => diagnostics.to_string(),
        };
        assert!(found.contains(refusal), "{found}");
    }
}
