//! Jobs whose edges need paths: links are shared, reserved and given back, also when they fail.

use huddle_samples::real_data;
use huddle_sim::Registry;
use huddle_sim::model::ContainerId;
use huddle_sim::plan::{Nanos, Plan, SECOND};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, Settings};
use huddle_sim::scenario::{self, Overrides};
use huddle_sim::workload::outcome::{JobState, JobsOutcome};
use huddle_sim::workload::refusal::Refusal;
use itertools::Itertools;

use crate::outages::run;
use crate::support::{Dice, cases, from_environment, outcome, plan_of_text};

const STRATEGIES: [&str; 2] = ["contract_net", "central"];

/// Tasks must run on A and on D. The path through B has 10 of `bw`, and the longer one through C
/// and E has 6.
const DETOUR: &str = "container:
  nodes: {A: {cpu: 9, type: a}, B: {}, C: {}, D: {cpu: 9, type: d}, E: {}}
  edges:
    - {from: A, to: B, bw: 10}
    - {from: B, to: D, bw: 12}
    - {from: A, to: C, bw: 6}
    - {from: C, to: E, bw: 7}
    - {from: E, to: D, bw: 7}
resources: {cpu: {}, bw: {of: edges}}
network: {latency: 1ms}
";

/// A scenario in which so many jobs arrive, one each second, whose edge has these keys.
fn detour(strategy: &str, edge: &str, jobs: u32, lifetime: &str) -> String {
    format!(
        "{DETOUR}bidding: {{strategy: {strategy}}}
workload:
  jobs:
    pair:
      request:
        nodes: {{x: {{type: x, demand: {{cpu: 1}}}}, y: {{type: y, demand: {{cpu: 1}}}}}}
        edges: [{{from: x, to: y, {edge}}}]
      mapping: {{x: a, y: d}}
  lifetime: {lifetime}
  arrivals: {{interval: 1s}}
  until: {{jobs: {jobs}}}
"
    )
}

/// The last path of each job in [`DETOUR`], as the letters of its nodes.
fn paths(outcome: &JobsOutcome) -> Vec<String> {
    let letter = |node: &ContainerId| char::from(b'A' + node.0 as u8);
    let mut all = Vec::new();
    for job in &outcome.jobs {
        all.push(
            job.paths
                .values()
                .flat_map(|it| &it.nodes)
                .map(letter)
                .collect(),
        );
    }
    all
}

fn plan(text: &str) -> Plan {
    plan_of_text("embedding", &format!("version: 1\nname: embedding\n{text}"))
}

#[test]
fn jobs_take_the_detour_when_the_short_path_is_full_and_are_refused_when_both_are() {
    for strategy in STRATEGIES {
        let (summary, outcome) = run(&detour(strategy, "demand: {bw: 6}", 3, "10s"), 0);
        assert_eq!(paths(&outcome), ["ABD", "ACED", ""], "{strategy}");
        assert_eq!(
            outcome.refusal(2).unwrap().to_string(),
            "insufficient bw: the link A–B has 4 free, but would need 6 for x → y",
            "{strategy}"
        );
        // Each job asks for 2 + 6 for 10 s. The paths have two and three links.
        let metrics = summary.jobs().embedding.unwrap();
        assert_eq!(metrics.acceptance_ratio, 2.0 / 3.0);
        assert_eq!(metrics.revenue_to_cost_ratio, Some(160.0 / (140.0 + 200.0)));
        assert_eq!(metrics.average_revenue, Some(160.0 / 2.0));
    }
}

#[test]
fn a_job_that_no_link_could_carry_says_so() {
    for strategy in STRATEGIES {
        let (_, outcome) = run(&detour(strategy, "demand: {bw: 11}", 1, "10s"), 0);
        assert_eq!(
            outcome.refusal(0).unwrap().to_string(),
            "insufficient bw, even on idle links: the link A–B has 10 free, but would need 11 for \
             x → y, and no path is wider"
        );
    }
}

/// One job with these edges between tasks `t0`, `t1` and so on, which are pinned to the nodes of a
/// ring. `links` has the `bw` from each node to the next.
fn pinned_on_ring(strategy: &str, links: &[u32], edges: &[[usize; 3]]) -> String {
    let list = |entry: &dyn Fn(usize) -> String| (0..links.len()).map(entry).join(", ");
    let nodes = list(&|at| format!("n{at}: {{cpu: 1, type: n{at}}}"));
    let next = |at: usize| (at + 1) % links.len();
    let ring = list(&|at| format!("{{from: n{at}, to: n{}, bw: {}}}", next(at), links[at]));
    let tasks = list(&|at| format!("t{at}: {{type: t{at}, demand: {{cpu: 1}}}}"));
    let mapping = list(&|at| format!("t{at}: n{at}"));
    let edge =
        |[from, to, bw]: &[usize; 3]| format!("{{from: t{from}, to: t{to}, demand: {{bw: {bw}}}}}");
    let edges = edges.iter().map(edge).join(", ");
    format!(
        "container: {{nodes: {{{nodes}}}, edges: [{ring}]}}
resources: {{cpu: {{}}, bw: {{of: edges}}}}
bidding: {{strategy: {strategy}}}
workload:
  jobs:
    mesh: {{request: {{nodes: {{{tasks}}}, edges: [{edges}]}}, mapping: {{{mapping}}}}}
  arrivals: {{interval: 1s}}
  until: {{jobs: 1}}
"
    )
}

/// The strategies, with a reach that covers a small ring.
const FAR_REACHING: [&str; 2] = ["{contract_net: {reach: 8}}", "central"];

#[test]
fn a_pinned_job_that_only_just_fits_the_links_runs() {
    for (strategy, seed) in itertools::iproduct!(FAR_REACHING, 0..4) {
        let dice = &mut Dice { seed, thrown: 0 };
        let mut links = [0; 9];
        let mut edges = Vec::new();
        for [from, to] in (0..links.len()).array_combinations() {
            let bw = 1 + dice.below(9) as u32;
            edges.push([from, to, bw as usize]);
            // Most edges are planned on the shorter side of the ring.
            let is_inner = (to - from < 5) != (dice.below(6) == 0);
            for (link, load) in links.iter_mut().enumerate() {
                if (from..to).contains(&link) == is_inner {
                    *load += bw;
                }
            }
        }
        let links = links.map(|load| load + load / 50);
        let (_, outcome) = run(&pinned_on_ring(strategy, &links, &edges), 0);
        assert_eq!(
            outcome.jobs[0].paths.len(),
            edges.len(),
            "{strategy}, seed {seed}"
        );
    }
}

#[test]
fn a_refusal_blames_links_only_if_they_are_proven_too_narrow() {
    let edges = [[0, 2, 2]; 24];
    for strategy in FAR_REACHING {
        let why = |links: [u32; 4]| {
            let (_, outcome) = run(&pinned_on_ring(strategy, &links, &edges), 0);
            outcome.refusal(0).unwrap().to_string()
        };
        assert!(why([22, 99, 99, 24]).starts_with("insufficient bw, even on idle links"));
        assert!(why([22, 99, 24, 99]).starts_with("insufficient bw, even on idle links"));
        // The sum suffices, and only that all demands are even keeps them from fitting.
        assert_eq!(why([23, 99, 25, 99]), Refusal::UNDECIDED, "{strategy}");
    }
}

#[test]
fn a_job_without_paths_says_so_if_its_search_ran_out_of_steps() {
    // No node holds three of the twenty tasks, but the search does not know that nodes are equal.
    let task = |cpu| format!("t{cpu}: {{demand: {{cpu: {cpu}}}}}");
    let tasks = (34..54).map(task).join(", ");
    for strategy in FAR_REACHING {
        let text = format!(
            "container: {{generate: {{topology: ring, nodes: 9}}, attributes: {{cpu: {{constant: 100}}}}}}
resources: {{cpu: {{}}}}
bidding: {{strategy: {strategy}}}
workload:
  jobs: {{many: {{request: {{nodes: {{{tasks}}}}}}}}}
  arrivals: {{interval: 1s}}
  until: {{jobs: 1}}
"
        );
        let (_, outcome) = run(&text, 0);
        assert_eq!(
            outcome.refusal(0).unwrap().to_string(),
            Refusal::UNDECIDED,
            "{strategy}"
        );
    }
}

#[test]
fn a_limit_on_latency_holds_on_the_path_that_has_capacity() {
    for strategy in STRATEGIES {
        let edge = "demand: {bw: 6}, latency: {at_most: 2ms}";
        let (_, outcome) = run(&detour(strategy, edge, 2, "10s"), 0);
        assert_eq!(paths(&outcome), ["ABD", ""], "{strategy}");
    }
}

#[test]
fn a_job_that_waits_gets_the_link_that_another_has_given_back() {
    for strategy in STRATEGIES {
        let text = detour(strategy, "demand: {bw: 10}", 3, "5s") + "  when_full: wait\n";
        assert_eq!(paths(&run(&text, 0).1), ["ABD"; 3], "{strategy}");
    }
}

#[test]
fn a_job_leaves_a_link_that_fails_and_a_node_on_its_path_that_crashes() {
    let faults = [
        "link_down: [A, B]",
        "link_down: [B, D]",
        "crash: B",
        "leave: B",
    ];
    for (strategy, fault) in itertools::iproduct!(STRATEGIES, faults) {
        let text = detour(strategy, "demand: {bw: 6}", 1, "100s");
        let (summary, outcome) = run(&format!("{text}events: [{{at: 10s, {fault}}}]\n"), 0);
        let disruptions = summary.jobs().disruptions.as_ref().unwrap();
        let unnoticed = (outcome.interrupted[0].ended - 10 * SECOND) as f64 / 1e6;
        assert_eq!(disruptions.on_broken_paths_ms, Some(unnoticed));
        assert!(strategy != "central" || unnoticed == 0.0);
        assert_eq!(paths(&outcome), ["ACED"], "{strategy}, {fault}");
        assert_eq!(outcome.jobs[0].state, JobState::Finished);
        assert!(
            outcome.jobs[0].started < Some(30 * SECOND),
            "{strategy}, {fault}"
        );
    }
}

#[test]
fn a_node_that_is_drained_goes_on_carrying_paths() {
    for strategy in STRATEGIES {
        let text = detour(strategy, "demand: {bw: 6}", 1, "100s").replace("B: {}", "B: {cpu: 1}");
        let (_, outcome) = run(&format!("{text}events: [{{at: 10s, drain: B}}]\n"), 0);
        assert_eq!(outcome.interrupted, [], "{strategy}");
    }
}

#[test]
fn the_invariants_notice_what_is_wrong_with_links() {
    let text = detour("contract_net", "demand: {bw: 6}", 2, "100s");
    let plan = plan(&format!(
        "{text}events: [{{at: 200s, link_down: [A, B], lasts: 50s}}]\n"
    ));
    let violated = |spoil: fn(&mut JobsOutcome)| {
        let mut outcome = outcome(&plan, None);
        let Some(jobs) = &mut outcome.jobs else {
            unreachable!("the plan has a workload");
        };
        spoil(jobs);
        let invariants = summarise(&plan, 0, &outcome, Measured::default()).invariants;
        let broken = invariants.into_iter().filter(|it| it.is_violated());
        broken.map(|it| it.name).join(" ")
    };
    assert_eq!(violated(|_| ()), "");
    assert_eq!(
        violated(|jobs| jobs.link_reservations[0].amounts[0] *= 3),
        "links_not_oversubscribed"
    );
    assert_eq!(
        violated(|jobs| jobs.link_reservations[0].amounts[0] /= 2),
        "paths_valid"
    );
    assert_eq!(violated(|jobs| jobs.jobs[0].paths.clear()), "paths_valid");
    assert_eq!(
        violated(|jobs| jobs.link_reservations[0].to = Nanos::MAX),
        "links_released"
    );
    let stays = violated(|jobs| {
        jobs.ended_at = 240 * SECOND;
        jobs.jobs[0].ended = Some(jobs.ended_at);
    });
    assert!(stays.contains("leaves_failed_links"), "{stays}");
}

#[test]
fn what_cannot_find_or_plan_paths_is_refused_with_the_reason() {
    for (strategy, more, reason) in [
        ("{central: {at: A}}", "", "places jobs of one task"),
        (
            "central",
            "  when_full: backfill\n",
            "does not plan ahead for links",
        ),
        ("contract_net", "credits: grc\n", "ranks all nodes at once"),
        (
            "central",
            "  when_full: wait\ncredits: grc\n",
            "tries each job once",
        ),
    ] {
        let plan = plan(&(detour(strategy, "demand: {bw: 6}", 1, "1s") + more));
        let error = Registry::default().can_run(&plan).unwrap_err().to_string();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn two_jobs_that_want_one_link_never_both_get_it_in_any_order_of_messages() {
    let plan = plan(
        "container:
  nodes: {A: {cpu: 2}, B: {}, C: {cpu: 2}}
  edges: [{from: A, to: B, bw: 10}, {from: B, to: C, bw: 10}]
resources: {cpu: {}, bw: {of: edges}}
workload:
  generate: {nodes: 2, probability: 1, demand: {cpu: 1, bw: 6}}
  apart: true
  arrivals: {interval: 0s}
  until: {jobs: 2}
bidding: {strategy: contract_net}",
    );
    let checked = Registry::default().check(&plan, &Settings::default(), &Control::default());
    assert_eq!(checked.unwrap().conclusion, Conclusion::Holds);
}

#[test]
fn bids_that_take_long_on_slow_links_are_waited_for() {
    let accepted = |network: &str| {
        let text = generated(3).replace("rate: 1", "interval: 10min") + network;
        run(&text, 0).0.jobs().counts.finished
    };
    let slow = accepted("network: {bandwidth: 10kB/s, transport: reliable}\n");
    assert_eq!(slow, accepted(""));
    assert!(slow > 0);
}

/// A stream of so many random request graphs.
fn generated(jobs: u32) -> String {
    format!(
        "container:
  generate: {{topology: waxman, nodes: 15, alpha: 0.4, beta: 0.6, connected: true}}
  attributes: {{cpu: {{constant: 50}}}}
  edge_attributes: {{bw: {{uniform_int: [20, 40]}}}}
resources: {{cpu: {{}}, bw: {{of: edges}}}}
workload:
  generate: {{nodes: [2, 5], probability: 0.5, demand: {{cpu: 5, bw: {{uniform_int: [0, 30]}}}}}}
  apart: true
  arrivals: {{rate: 1}}
  lifetime: 20s
  until: {{jobs: {jobs}}}
bidding: {{strategy: contract_net}}
"
    )
}

#[test]
fn later_requests_change_nothing_for_earlier_ones() {
    let (_, short) = run(&generated(30), 0);
    let (_, long) = run(&generated(60), 0);
    assert!(short.jobs.iter().any(|job| job.state.is_refused()));
    // The last request may meet the next one.
    for (one, other) in short.jobs[..29].iter().zip(&long.jobs) {
        assert_eq!((one.started, &one.paths), (other.started, &other.paths));
    }
}

/// A small network with parallel and directed links, a few request graphs, and faults, of which
/// some last forever.
fn random_scenario(seed: u64) -> String {
    let mut dice = Dice { seed, thrown: 0 };
    let count = 4 + dice.below(4);
    let nodes = (0..count)
        .map(|node| format!("n{node}: {{cpu: {}}}", dice.below(4)))
        .join(", ");
    let mut pairs = Vec::new();
    let mut links = Vec::new();
    for node in (1..count).chain(2..count) {
        let other = dice.below(node);
        let bw = 2 + dice.below(8);
        let directed = dice.below(10) == 0;
        links.push(format!(
            "{{from: n{node}, to: n{other}, bw: {bw}, directed: {directed}}}"
        ));
        pairs.push(format!("[n{node}, n{other}]"));
    }
    let kinds = ["a", "b"].map(|name| format!("{name}: {}", random_kind(&mut dice)));
    let mut events = Vec::new();
    for _ in 0..=dice.below(4) {
        let node = dice.below(count);
        let fault = match dice.below(8) {
            0..=2 => format!("link_down: {}", pairs[dice.below(pairs.len())]),
            3 => format!("crash: n{node}"),
            4 => format!("crash: n{node}, memory: true"),
            5 => format!("partition: n{node}"),
            6 => format!("leave: n{node}"),
            _ => format!("drain: n{node}"),
        };
        // Faults soon after an arrival meet reservations that are on their way.
        let at = 1 + [dice.below(40_000), 1_000 * dice.below(4) + dice.below(80)][dice.below(2)];
        let lasts = 10 + [dice.below(60_000), dice.below(500)][dice.below(2)];
        events.push(match dice.below(6) {
            0 if !fault.contains("memory") => format!("{{at: {at}ms, {fault}}}"),
            _ => format!("{{at: {at}ms, {fault}, lasts: {lasts}ms}}"),
        });
    }
    let strategy = [
        "central",
        "{contract_net: {reach: 2}}",
        "contract_net",
        "contract_net",
    ];
    let strategy = strategy[dice.below(4)];
    let network = ["", "", ", loss: 0.2", ", duplication: 0.2"][dice.below(4)];
    format!(
        "container: {{nodes: {{{nodes}}}, edges: [{}]}}
resources: {{cpu: {{}}, bw: {{of: edges}}}}
workload: {{jobs: {{{}}}, arrivals: {{interval: {}}}, until: {{jobs: {}}}, when_full: {}}}
events: [{}]
network: {{latency: {{uniform: [1ms, 10ms]}}{network}}}
bidding: {{strategy: {strategy}}}
run: {{until: {{time: 10h, messages: 3000000}}}}
",
        links.join(", "),
        kinds.join(", "),
        ["1ms", "1s", "5s"][dice.below(3)],
        2 + dice.below(6),
        ["refuse", "wait"][dice.below(2)],
        events.join(", ")
    )
}

fn random_kind(dice: &mut Dice) -> String {
    let tasks = 2 + dice.below(2);
    let names = (0..tasks).map(|task| format!("t{task}")).collect_vec();
    let nodes = names
        .iter()
        .map(|name| format!("{name}: {{demand: {{cpu: 1}}}}"));
    let mut edges = Vec::new();
    for task in 1..tasks {
        let other = dice.below(task);
        let bw = dice.below(6);
        edges.push(format!(
            "{{from: t{other}, to: t{task}, demand: {{bw: {bw}}}}}"
        ));
    }
    let apart = format!(
        ", conditions: [{{diff: {{nodes: [{}]}}}}]",
        names.join(", ")
    );
    format!(
        "{{request: {{nodes: {{{}}}, edges: [{}]}}{}, lifetime: {}, at_most_once: {}}}",
        nodes.format(", "),
        edges.join(", "),
        if dice.below(4) == 0 { "" } else { &apart },
        ["2s", "30s", "60s"][dice.below(3)],
        dice.below(6) == 0
    )
}

/// `HUDDLE_SCHEDULES` says how many are tried, from `HUDDLE_FIRST_SCHEDULE` on.
#[test]
fn random_faults_never_overfill_a_link_and_everything_is_given_back() {
    let first = from_environment("HUDDLE_FIRST_SCHEDULE", 0);
    let schedules = cases("HUDDLE_SCHEDULES", 200);
    let mut reservations = 0;
    let mut interruptions = 0;
    let mut broken = Vec::new();
    for seed in first..first + schedules {
        let text = random_scenario(seed);
        let (summary, outcome) = crate::outages::run_unchecked(&text, seed);
        reservations += outcome.link_reservations.len();
        interruptions += outcome.interrupted.len();
        if let Some(what) = what_is_wrong(&summary, &outcome) {
            println!("seed {seed}: {what}\n{text}");
            broken.push(seed);
        }
    }
    println!("{reservations} reservations on links, {interruptions} interruptions");
    assert_eq!(broken, [0_u64; 0]);
    assert!(schedules < 100 || reservations > 0 && interruptions > 0);
}

/// All jobs have a lifetime, so nothing may be reserved in the end.
fn what_is_wrong(summary: &Summary, outcome: &JobsOutcome) -> Option<String> {
    if let Some(broken) = summary.invariants.iter().find(|it| it.is_violated()) {
        return Some(format!("{}: {}", broken.name, broken.message));
    }
    if summary.verdict != "completed" {
        return Some(format!("the run is {}", summary.verdict));
    }
    let of_links = outcome
        .link_reservations
        .iter()
        .any(|it| it.to == Nanos::MAX);
    let of_nodes = outcome.reservations.iter().any(|it| it.to.is_none());
    (of_links || of_nodes).then(|| "a reservation is left".to_owned())
}

/// The acceptance ratio, the revenue-to-cost ratio and the average revenue on an instance of Virne.
fn on_benchmark(network: &str, rest: &str) -> [f64; 3] {
    let text = format!(
        "version: 1\nname: {network}\ncontainer: {{file: {network}.json}}
resources: {{cpu: {{}}, bw: {{of: edges}}}}
workload: {{file: {network}-requests.jsonl, apart: true}}
network: {{latency: 1ms}}\n{rest}"
    );
    let file = real_data("embedding").join("scenario.yaml");
    let registry = Registry::default();
    let plan = scenario::load_text(&text, &file, &Overrides::default(), &registry.specs()).unwrap();
    let outcome = registry.run(&plan, 0, None, &Control::default()).unwrap();
    let summary = summarise(&plan, 0, &outcome, Measured::default());
    assert!(!summary.invariants.iter().any(|it| it.is_violated()));
    let metrics = summary.jobs().embedding.unwrap();
    [
        metrics.acceptance_ratio,
        metrics.revenue_to_cost_ratio.unwrap(),
        metrics.average_revenue.unwrap(),
    ]
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn grc_is_within_three_points_of_its_published_results() {
    for (network, published) in [
        ("wx100", [0.589, 0.56]),
        ("geant", [0.367, 0.47]),
        ("brain", [0.484, 0.64]),
    ] {
        let found = on_benchmark(network, "bidding: {strategy: central}\ncredits: grc");
        for (found, published) in found.iter().zip(published) {
            assert!((found - published).abs() <= 0.03, "{network}: {found}");
        }
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn auctions_within_three_hops_earn_more_than_the_best_published_solver() {
    for (network, least) in [
        ("wx100", [0.95, 0.82, 14_938.6]),
        ("geant", [0.72, 0.82, 791.75]),
        ("brain", [0.72, 0.82, 180.78]),
    ] {
        let found = on_benchmark(network, "bidding: {strategy: {contract_net: {reach: 3}}}");
        assert!(
            found
                .iter()
                .zip(least)
                .all(|(found, least)| *found >= least),
            "{network}: {found:?}"
        );
    }
}

#[test]
fn jobs_of_one_kind_that_are_refused_for_different_reasons_each_get_their_own() {
    let text = "version: 1
name: two-reasons
container: {nodes: {A: {cpu: 1}, B: {cpu: 1}}, edges: [{from: A, to: B, bw: 5}]}
resources: {cpu: {}, bw: {of: edges}}
workload:
  jobs:
    pair:
      request:
        nodes: {x: {demand: {cpu: 0.6}}, y: {demand: {cpu: 0.6}}}
        edges: [{from: x, to: y, demand: {bw: 4}}]
  arrivals: {interval: 1s}
  until: {jobs: 4}
events: [{at: 0s, link_down: [A, B], lasts: 1500ms}]
bidding: {strategy: central}
";
    let outcome = crate::support::outcome(&crate::support::plan_of_text("two", text), None);
    let why = |job| outcome.jobs().refusal(job).unwrap().to_string();
    assert!(why(0).contains("with paths"), "{}", why(0));
    assert!(why(3).contains("too little cpu"), "{}", why(3));
}
