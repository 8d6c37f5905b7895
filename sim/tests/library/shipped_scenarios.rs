//! The shipped scenarios in `scenarios/` meet their expectations and everything that their comments
//! promise.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use huddle_samples::effort::some_of;
use huddle_sim::Registry;
use huddle_sim::model::{ContainerId, Credits};
use huddle_sim::plan::{Plan, RuntimeKind};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::solver::exhaustive;

use crate::support::{
    EventHash, has_entities, has_frameworks, has_workload, outcome, plan_of_text, plan_with, run,
    shipped, shipped_file, stem, stitches, summed_up, with_a_request,
};

/// The most stitchings that brute force tries for one part.
const MAX_CANDIDATES: u64 = 4_000_000;

fn unmet(summary: &Summary) -> Vec<String> {
    let unmet = summary
        .expectations
        .iter()
        .filter(|expectation| !expectation.ok);
    unmet
        .map(|e| format!("{}: expected {}, found {}", e.name, e.expected, e.found))
        .collect()
}

#[test]
fn every_shipped_scenario_meets_its_expectations() {
    let mut failures = Vec::new();
    for path in with_a_request() {
        let plan = plan_with(&path, &[]);
        let summary = run(&plan);
        assert!(
            !summary.expectations.is_empty(),
            "{} expects nothing",
            path.display()
        );
        failures.extend(
            unmet(&summary)
                .into_iter()
                .map(|unmet| format!("{}: {unmet}", stem(&path))),
        );
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn every_shipped_scenario_without_a_request_meets_its_expectations_and_equal_seeds_give_equal_runs()
{
    let mut workloads = 0;
    let mut moving = 0;
    let mut frameworks = 0;
    let has_one =
        |path: &&PathBuf| has_workload(path) || has_entities(path) || has_frameworks(path);
    for path in shipped().iter().filter(has_one) {
        let fewer = [
            ("workload.until", "{jobs: 300}"),
            ("expect", "{verdict: completed}"),
        ];
        let plan = plan_with(path, if has_workload(path) { &fewer } else { &[] });
        let seed = plan.run.seed;
        let [first, second] = std::array::from_fn(|_| {
            let outcome = Registry::default()
                .run(&plan, seed, None, &Control::default())
                .expect("it can be run");
            summarise(&plan, seed, &outcome, Measured::default())
        });
        assert_eq!(first, second, "{}", path.display());
        assert!(
            first.meets_expectations() && first.has_no_violations(),
            "{}",
            path.display()
        );
        workloads += usize::from(has_workload(path));
        moving += usize::from(has_entities(path));
        frameworks += usize::from(has_frameworks(path));
    }
    assert!(workloads >= 3 && moving >= 2 && frameworks >= 3);
}

#[test]
fn at_least_twelve_scenarios_are_shipped_each_with_the_name_of_its_file_and_an_explanation() {
    assert!(shipped().len() >= 12);
    for path in shipped() {
        let plan = plan_with(&path, &[]);
        assert_eq!(plan.name, stem(&path));
        assert!(!plan.description.is_empty(), "{}", path.display());
        let text = std::fs::read_to_string(&path).expect("the file can be read");
        for part in ["# Shows: ", "\n# Look at: ", "\n# Try: "] {
            assert!(
                text.contains(part),
                "{} lacks `{}`",
                path.display(),
                part.trim()
            );
        }
        assert!(
            plan.expect.verdict.is_some(),
            "{} expects no verdict",
            path.display()
        );
    }
}

#[test]
fn the_same_seed_gives_the_same_events_and_the_same_summary_with_or_without_an_observer() {
    for path in some_of(with_a_request()) {
        let plan = smaller(&path);
        let [first, second] = std::array::from_fn(|_| {
            let mut events = EventHash::default();
            let outcome = outcome(&plan, Some(&mut events));
            assert!(events.events > 0, "{}", path.display());
            (events.value(), summed_up(&plan, &outcome))
        });
        assert_eq!(first, second, "{}", path.display());
        assert_eq!(
            first.1,
            run(&plan),
            "{}, with and without an observer",
            path.display()
        );
    }
}

/// A scenario, with a smaller container for `ten-thousand`.
fn smaller(path: &Path) -> Plan {
    if stem(path) == "ten-thousand" {
        return plan_with(
            path,
            &[("container.generate.nodes", "300"), ("expect", "{}")],
        );
    }
    plan_with(path, &[])
}

#[test]
fn coalition_stitches_what_brute_force_finds_best() {
    let mut compared = 0;
    for path in with_a_request() {
        let plan = smaller(&path);
        if plan.bidding.strategy != "coalition" {
            continue;
        }
        let outcome = outcome(&plan, None);
        for (part, reached) in outcome.request().components.iter().enumerate() {
            if let Some((best, welfare)) =
                exhaustive::best_of_part(&outcome.request().problem, part, MAX_CANDIDATES)
            {
                assert_eq!(reached.stitching, best, "{}, part {part}", path.display());
                assert_eq!(reached.welfare, welfare, "{}, part {part}", path.display());
                compared += 1;
            }
        }
    }
    assert!(
        compared >= 15,
        "only {compared} parts were small enough to compare"
    );
}

#[test]
fn two_groups_has_the_same_outcome_from_every_start_node() {
    for start in ["A", "B", "I", "J", "X", "Y"] {
        let summary = run(&plan_with(
            &shipped_file("two-groups"),
            &[("bidding.start", start)],
        ));
        assert_eq!(unmet(&summary), Vec::<String>::new(), "started at {start}");
        assert_eq!(
            stitches(&summary),
            [("1", "Y"), ("2", "X")],
            "started at {start}"
        );
    }
}

#[test]
fn a_path_is_stitched_from_every_start_node_whether_it_can_bid_or_not() {
    for start in ["c1", "c2", "a1"] {
        let summary = run(&plan_with(
            &shipped_file("first-node-cannot-bid"),
            &[("bidding.start", start)],
        ));
        assert_eq!(stitches(&summary), [("x", "a1")], "started at {start}");
    }
}

#[test]
fn the_dutch_auction_has_the_same_outcome_as_the_english_one_with_fewer_messages() {
    let path = shipped_file("dutch-auction");
    let dutch = run(&plan_with(&path, &[]));
    let english = run(&plan_with(&path, &[("bidding.auction", "english")]));
    assert_eq!(dutch.request().stitching, english.request().stitching);
    assert!(
        dutch.messages * 2 < english.messages,
        "the comment in the scenario promises it"
    );
    assert!(
        dutch.request().quiescent_at_ms > english.request().quiescent_at_ms,
        "the English auction is over sooner"
    );
}

#[test]
fn without_shortcuts_the_ring_takes_more_than_ten_times_as_long_to_the_same_outcome_with_fewer_messages()
 {
    let path = shipped_file("shortcuts");
    let over = run(&plan_with(&path, &[]));
    let bare = run(&plan_with(&path, &[("network.overlay.degree", "0")]));
    assert_eq!(
        (&over.request().stitching, over.request().welfare),
        (&bare.request().stitching, bare.request().welfare)
    );
    assert!(
        bare.request().converged_at_ms > over.request().converged_at_ms.map(|time| 10.0 * time)
    );
    assert!(bare.messages < over.messages && bare.shortcuts == 0);
}

#[test]
fn an_oscillating_run_records_all_reassignments_of_one_period() {
    let plan = plan_with(&shipped_file("needs-bid-warping"), &[]);
    let outcome = outcome(&plan, None);
    let cycle = outcome
        .request()
        .cycle
        .as_ref()
        .expect("one period was recorded");
    assert!(cycle.period > 0 && !cycle.changes.is_empty());
    for request in cycle.changes.iter().map(|change| change.request) {
        let changes: Vec<_> = cycle
            .changes
            .iter()
            .filter(|change| change.request == request)
            .collect();
        for pair in changes.windows(2) {
            assert_eq!(
                pair[0].to, pair[1].from,
                "each change starts from the node of the last one"
            );
        }
        assert_eq!(
            changes[0].from,
            changes[changes.len() - 1].to,
            "the period ends where it began"
        );
    }
    // Compare with the samples: in the last two periods, holders must be the same one period apart.
    let samples = &outcome.request().time_series.samples;
    assert_eq!(
        outcome.request().time_series.interval,
        0,
        "every change was sampled"
    );
    let holders_at = |at| &samples[samples.partition_point(|sample| sample.at <= at) - 1].holders;
    let end = outcome.ended_at - 1;
    let mut compared = 0;
    for sample in samples
        .iter()
        .filter(|sample| sample.at + cycle.period > end && sample.at < end)
    {
        if sample.at >= cycle.period {
            assert_eq!(
                holders_at(sample.at),
                holders_at(sample.at - cycle.period),
                "at {}",
                sample.at
            );
            compared += 1;
        }
    }
    assert!(compared > 2, "{compared} samples of the last period");
}

#[test]
fn runs_that_do_not_oscillate_have_no_cycle() {
    for scenario in ["two-groups", "settles-by-coalition"] {
        assert_eq!(
            run(&plan_with(&shipped_file(scenario), &[]))
                .request()
                .cycle,
            None,
            "{scenario}"
        );
    }
}

/// A bid, ordered by credits and then by the lower node.
type Ranked = (Credits, Reverse<ContainerId>);

/// The request of `ten-thousand` consists of a pair that shares a group, a pair on different nodes,
/// and a single request node.
#[test]
fn ten_thousand_expects_the_stitching_that_a_plain_scan_finds() {
    let plan = plan_with(&shipped_file("ten-thousand"), &[]);
    let [front, back, files, spare, backup] =
        ["front", "back", "files", "spare", "backup"].map(|request| ranked(&plan, request));
    let group = |bid: &Ranked| plan.instance.container.attribute(bid.1.0, "group");
    let grouped = best_pair(&front, &files, |left, right| {
        group(left).is_some() && group(left) == group(right)
    });
    let apart = best_pair(&back, &spare, |left, right| left.1 != right.1);
    let best = [grouped[0], apart[0], grouped[1], apart[1], backup[0].1.0];
    let expected = plan
        .expect
        .stitching
        .as_ref()
        .expect("the scenario expects a stitching");
    let expected: Vec<Option<ContainerId>> = expected[0].values().copied().collect();
    assert_eq!(expected, best.map(Some));
}

/// All bids on a request node, the best first.
fn ranked(plan: &Plan, request: &str) -> Vec<Ranked> {
    let instance = &plan.instance;
    let request = instance
        .request
        .ids()
        .find(|id| instance.request.name(*id) == request);
    let request = request.expect("the scenario has that request node");
    let bid = |node| Some((instance.base_credits(node, request).ok()?, Reverse(node)));
    let mut bids: Vec<Ranked> = instance.container.nodes().filter_map(bid).collect();
    bids.sort_by_key(|bid| Reverse(*bid));
    bids
}

/// The two bids with the highest sum that fit together. Both lists are sorted, so the first match
/// for a left bid is its best.
fn best_pair(
    left: &[Ranked],
    right: &[Ranked],
    fit: impl Fn(&Ranked, &Ranked) -> bool,
) -> [ContainerId; 2] {
    let pairs = left
        .iter()
        .filter_map(|left| Some((left, right.iter().find(|right| fit(left, right))?)));
    let best = pairs.max_by_key(|(left, right)| (left.0 + right.0, left.1, right.1));
    let (left, right) = best.expect("some two fit together");
    [left.1.0, right.1.0]
}

/// The most container nodes of a scenario for the live runtime.
const MAX_LIVE_NODES: usize = 400;

#[test]
fn coalition_finds_the_same_outcome_on_the_live_and_the_virtual_runtime() {
    let mut plans: Vec<_> = with_a_request().map(|path| plan_with(&path, &[])).collect();
    // Fault events would take seconds of real time; `faults.rs` has its own live test.
    plans.retain(|plan| plan.instance.container.len() <= MAX_LIVE_NODES && plan.faults.is_empty());
    plans.retain(|plan| plan.bidding.strategy == "coalition");
    assert!(plans.len() >= 15, "only {} are small enough", plans.len());
    for mut plan in some_of(plans) {
        let simulated = run(&plan);
        plan.run.runtime = RuntimeKind::Live;
        let live = run(&plan);
        let outcome = |summary: &Summary| {
            (
                summary.verdict.clone(),
                summary.request().stitching.clone(),
                summary.request().welfare,
                summary.request().parts.clone(),
            )
        };
        assert_eq!(outcome(&live), outcome(&simulated), "{}", plan.name);
    }
}

/// A change that a scenario's comment suggests, as text to replace, and the outcome that it
/// promises.
struct Promise {
    scenario: &'static str,
    change: (&'static str, &'static str),
    stitching: &'static [(&'static str, &'static str)],
    welfare: f64,
}

#[rustfmt::skip]
const PROMISES: &[Promise] = &[
    Promise {
        scenario: "for-the-greater-good",
        change: ("  - share: {nodes: [X, Y], attribute: side}\n", ""),
        stitching: &[("X", "A"), ("Y", "D")], welfare: 11.0,
    },
    Promise {
        scenario: "first-node-cannot-bid",
        change: ("c2: {type: c}", "c2: {type: a}"),
        stitching: &[("x", "c2")], welfare: 1.0,
    },
    Promise {
        scenario: "islands",
        change: ("[E, C]]", "[E, C], [E, F]]"),
        stitching: &[("x", "F"), ("y", "E")], welfare: 58.0,
    },
    Promise {
        scenario: "replicas-over-racks",
        change: ("nshare: {nodes: [db1, db2, db3], attribute: rack}", "diff: {nodes: [db1, db2, db3]}"),
        stitching: &[("db1", "h1"), ("db2", "h2"), ("db3", "h8")], welfare: 203.0,
    },
    Promise {
        scenario: "soft-thresholds",
        change: ("  - exists: {node: logger, attribute: charge}\n", ""),
        stitching: &[("relay", "r3"), ("logger", "l3")], welfare: 12.0,
    },
    Promise {
        scenario: "soft-thresholds",
        change: (", enforce: soft", ""),
        stitching: &[("relay", "r3")], welfare: 11.0,
    },
    Promise {
        scenario: "drones-and-tasks",
        change: ("optional: true", "optional: false"),
        stitching: &[
            ("leak", "racer"), ("roof", "scout"), ("mast", "scout"), ("parcel", "lifter"),
            ("field", "lifter"),
        ],
        welfare: 22.0,
    },
    Promise {
        scenario: "credits-by-formula",
        change: ("credits: \"base + 4 * or(gpu, 0) - price\"", "credits: base"),
        stitching: &[("train", "n4"), ("serve", "n1")], welfare: 498.0,
    },
    Promise {
        scenario: "share-with-diff",
        change: ("rack: r1, cores: 0", "rack: r1, cores: 4"),
        stitching: &[("primary", "A"), ("standby", "B")], welfare: 15.0,
    },
    Promise {
        scenario: "sidecar",
        change: ("  - diff: {nodes: [app1, app2]}\n", ""),
        stitching: &[("app1", "D"), ("log1", "D"), ("app2", "D"), ("log2", "D")], welfare: 26.0,
    },
    Promise {
        scenario: "incoming-edges",
        change: ("edges: 3, promote: true", "edges: 3, promote: false"),
        stitching: &[("j1", "hub"), ("j2", "hub"), ("j3", "hub")], welfare: 30.0,
    },
    Promise {
        scenario: "capacity",
        change: ("capacity: {attribute: slots}", "capacity: 1"),
        stitching: &[("etl", "big"), ("index", "small"), ("train", "spare")], welfare: 15.0,
    },
    Promise {
        scenario: "resources",
        change: ("{units: true}", "{units: false}"),
        stitching: &[("train", "big"), ("tune", "big"), ("serve", "big"), ("index", "plain")], welfare: 6.0,
    },
    Promise {
        scenario: "cbba",
        change: ("bidding: {strategy: cbba}\n", ""),
        stitching: &[("survey", "B"), ("map", "A")], welfare: 18.0,
    },
    Promise {
        scenario: "cbba",
        change: ("capacity: 1", "capacity: 2"),
        stitching: &[("survey", "A"), ("map", "A")], welfare: 19.0,
    },
    Promise {
        scenario: "city-links",
        change: ("  - nshare: {nodes: [copy1, copy2], attribute: grid}\n", ""),
        stitching: &[("copy1", "stockholm"), ("copy2", "oslo")], welfare: 157.0,
    },
];

#[test]
fn the_changes_that_comments_suggest_have_the_promised_outcome() {
    for Promise {
        scenario,
        change: (from, to),
        stitching,
        welfare,
    } in PROMISES
    {
        let summary = run(&edited(scenario, from, to));
        assert_eq!(
            &stitches(&summary),
            stitching,
            "{scenario} with `{to}` for `{from}`"
        );
        assert_eq!(
            summary.request().welfare,
            *welfare,
            "{scenario} with `{to}` for `{from}`"
        );
    }
}

#[test]
fn closing_the_ring_avoids_the_satellite_link() {
    let link = "    - {from: C, to: D, delay: 2ms}\n";
    let closed = format!("{link}    - {{from: A, to: D, delay: 20ms}}\n");
    // From D to A takes 20 ms, and from A to B another 3 ms.
    assert_eq!(
        run(&edited("slow-link", link, &closed))
            .request()
            .converged_at_ms,
        Some(23.0)
    );
}

#[test]
fn validators_that_are_not_promoted_only_report_on_the_stitching() {
    let summary = run(&edited(
        "incoming-edges",
        "edges: 3, promote: true",
        "edges: 3, promote: false",
    ));
    assert!(
        summary.request().is_valid(),
        "a validator that only reports must not make the stitching invalid"
    );
    assert!(
        summary
            .request()
            .validators
            .iter()
            .any(|validator| !validator.ok && validator.message.contains('5'))
    );
}

#[test]
fn without_its_anchor_the_pattern_matches_another_node() {
    // The name `core-edge-4` contains `edge-`. The nodes listed before it would win the tie, so
    // they are moved to other zones.
    let text = read(&shipped_file("zones-by-pattern"));
    let text = text
        .replace("\"^edge-\"", "\"edge-\"")
        .replace("zone: eu-2", "zone: us-1");
    let text = text.replace("zone: eu-1, disk: 120", "zone: us-1, disk: 120");
    let summary = run(&plan_of_text("zones-by-pattern", &text));
    assert_eq!(summary.request().stitching["cut"], "core-edge-4");
}

/// A shipped scenario with one part of its text replaced. That part must occur exactly once.
fn edited(scenario: &str, from: &str, to: &str) -> Plan {
    let text = read(&shipped_file(scenario));
    assert_eq!(text.matches(from).count(), 1, "{scenario}: `{from}`");
    plan_of_text(scenario, &text.replace(from, to))
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).expect("the file can be read")
}
