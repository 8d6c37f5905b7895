//! The scheduler that sees everything, where priorities, faults and jobs that run from the start
//! meet. Each scenario is small enough to know its right result.

use std::collections::BTreeSet;

use huddle_central::{self as central, Snapshot};
use huddle_sim::plan::SECOND;
use huddle_sim::record::Summary;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::workload::outcome::JobState;

use crate::support::{outcome, plan_of_text, shipped_file, summed_up};

/// Nodes `a` and `b` with so many cores, on which each kind of job arrives once, one per second.
fn scenario([a, b]: [u32; 2], when_full: &str, jobs: &str, events: &str) -> String {
    format!(
        "version: 1
name: small
container: {{nodes: {{a: {{cpu: {a}}}, b: {{cpu: {b}}}}}}}
resources: {{cpu: {{}}}}
workload: {{order: listed, arrivals: {{interval: 1s}}, when_full: {when_full}, jobs: {{{jobs}}}}}
events: [{events}]"
    )
}

/// The summary, and for each job when and where it started last, or else its state.
fn run(text: &str) -> (Summary, Vec<String>) {
    let plan = plan_of_text("small", text);
    let outcome = outcome(&plan, None);
    let summary = summed_up(&plan, &outcome);
    assert!(summary.has_no_violations(), "{:?}", summary.invariants);
    let jobs = outcome.jobs().jobs.iter().map(|job| match job.state {
        JobState::Running | JobState::Finished => {
            let node = plan.instance.container.name(job.places[0].node);
            format!("{node} at {} s", job.started.unwrap_or(0) / 1_000_000_000)
        }
        state => state.name().to_owned(),
    });
    (summary, jobs.collect())
}

#[test]
fn a_snapshot_that_loses_nodes_ends_as_a_whole_run_in_which_they_crash() -> std::io::Result<()> {
    let jobs = "low: {demand: {cpu: 1}, replicas: 4, running: [a]}, apart: {demand: {cpu: 1}, \
                replicas: 3, where: [{diff: {}}]}, high: {demand: {cpu: 3}, priority: 5}";
    for when_full in ["refuse", "wait", "wait, overtaking: true", "backfill"] {
        let plan = |events: &str| plan_of_text("small", &scenario([4, 5], when_full, jobs, events));
        let quiet = plan("");
        let control = Control::default();
        let snapshot = Snapshot::new(&quiet, 1, &control)?;
        for names in [&["a"][..], &["b", "a"], &["b"]] {
            let events = Vec::from_iter(
                names
                    .iter()
                    .map(|name| format!("{{at: 60s, crash: {name}}}")),
            );
            let whole = central::run(&plan(&events.join(", ")), 1, &control)?;
            assert!(!whole.jobs().interrupted.is_empty());
            let nodes = Vec::from_iter(
                names
                    .iter()
                    .filter_map(|name| quiet.instance.container.find(name)),
            );
            assert_eq!(
                format!("{:?}", snapshot.without(&nodes, 60 * SECOND, &control)),
                format!("{whole:?}")
            );
        }
    }
    Ok(())
}

/// When and where 200 jobs start on six nodes that are too few for them.
fn crowded(when_full: &str, jobs: &str, more: &str) -> Vec<String> {
    let text = format!(
        "version: 1
name: crowded
container: {{pools: {{a: {{count: 3, zone: a, cpu: 4}}, b: {{count: 3, zone: b, cpu: 7}}}}, \
         generate: {{topology: ring}}}}
resources: {{cpu: {{}}}}
workload: {{arrivals: {{interval: 10s}}, until: {{jobs: 200}}, when_full: {when_full}, jobs: \
         {{{jobs}}}}}
{more}"
    );
    run(&text).1
}

#[test]
fn backfilling_that_counts_slots_ends_as_one_that_searches() {
    let tasks =
        "request: {nodes: {x: {demand: {cpu: 2}}, y: {demand: {cpu: 2}}, z: {demand: {cpu: 2}}}}";
    let jobs = format!(
        "short: {{demand: {{cpu: 1}}, lifetime: 20s}}, long: {{demand: {{cpu: 3}}, lifetime: \
         150s}}, any: {{{tasks}, lifetime: 70s}}, apart: {{{tasks}, lifetime: 110s, conditions: \
         [diff: {{nodes: [x, y, z]}}]}}"
    );
    // Both rules prefer the same nodes. But a formula may give no bid, so it needs the search.
    let counted = crowded("backfill", &jobs, "credits: best_fit");
    assert_eq!(counted, crowded("backfill", &jobs, "credits: 9 - free.cpu"));
    assert_ne!(counted, crowded("wait", &jobs, "credits: best_fit"));
}

#[test]
fn a_scheduler_on_a_node_chooses_as_one_that_sees_everything_if_news_arrives_in_time() {
    let jobs = "large: {demand: {cpu: 5}, lifetime: 83s}, apart: {demand: {cpu: 1}, lifetime: \
                175s, where: [diff: {}]}, even: {demand: {cpu: 2}, lifetime: 127s, where: \
                [spread: {attribute: zone, skew: 1}]}";
    let events = "events: [{at: 901s, attributes: {node: a-1, values: {cpu: 9, zone: b}}}]";
    let under = |strategy| {
        crowded(
            "refuse",
            jobs,
            &format!("{events}\nbidding: {{strategy: {strategy}}}"),
        )
    };
    let at_once = under("central");
    assert!(at_once.iter().any(|job| job == JobState::NoCapacity.name()));
    assert_eq!(under("{central: {at: a-0}}"), at_once);
}

#[test]
fn kinds_that_differ_in_one_detail_of_a_condition_may_run_on_different_nodes() {
    let kinds = [
        ("gt", 4.5, ""),
        ("lt", 4.5, ""),
        ("gt", 5.5, ""),
        ("gt", 4.5, "held: not yet"),
        ("gt", 4.5, ""),
    ];
    let jobs = Vec::from_iter(
        kinds
            .iter()
            .enumerate()
            .map(|(number, (test, value, more))| {
                format!(
                    "k{number}: {{demand: {{cpu: 1}}, where: [{{{test}: {{attribute: cpu, value: \
                     {value}}}}}], {more}}}"
                )
            }),
    );
    let (_, places) = run(&scenario(
        [4, 5],
        "wait, overtaking: true",
        &jobs.join(", "),
        "",
    ));
    assert_eq!(
        places,
        ["b at 0 s", "a at 1 s", "waiting", "waiting", "b at 4 s"]
    );
}

#[test]
fn a_fault_at_time_0_hits_jobs_that_run_from_the_start() {
    for fault in ["crash", "drain"] {
        let jobs = "web: {demand: {cpu: 1}, running: [a], lifetime: 1s, where: [{diff: {}}]}";
        assert_eq!(
            run(&scenario(
                [2, 2],
                "wait",
                jobs,
                &format!("{{at: 0s, {fault}: a}}")
            ))
            .1,
            ["b at 0 s"]
        );
    }
}

#[test]
fn a_job_waits_for_the_end_of_a_drain() {
    let text = scenario(
        [2, 0],
        "wait",
        "web: {demand: {cpu: 1}}",
        "{at: 0s, drain: a, lasts: 2s}",
    );
    assert_eq!(run(&text).1, ["a at 2 s"]);
    assert_eq!(
        run(&text.replace("2s}", "2s}, {at: 9s, drain: a}")).1,
        ["waiting"]
    );
}

#[test]
fn a_job_that_leaves_for_one_that_has_waited_is_placed_again() {
    let jobs = "first: {demand: {cpu: 3}, priority: 5, lifetime: 10s}, low: {demand: {cpu: 1}, \
                running: [a]}, high: {demand: {cpu: 4}, priority: 5}";
    assert_eq!(
        run(&scenario([4, 1], "wait", jobs, "")).1,
        ["b at 10 s", "a at 0 s", "a at 10 s"]
    );
}

#[test]
fn a_higher_priority_does_not_wait_behind_a_lower_one() {
    let jobs = "low: {demand: {cpu: 2}, replicas: 2}, high: {demand: {cpu: 2}, priority: 5}";
    assert_eq!(
        run(&scenario([2, 0], "wait", jobs, "")).1,
        ["waiting", "waiting", "a at 1 s"]
    );
}

#[test]
fn a_job_without_end_does_not_overtake_one_that_waits_for_a_node_to_return() {
    let jobs = "first: {demand: {cpu: 2}, replicas: 2, together: true, lifetime: 1s}, later: \
                {demand: {cpu: 1}}";
    let text = scenario([2, 2], "backfill", jobs, "{at: 0s, crash: b, lasts: 5s}");
    assert_eq!(run(&text).1, ["a at 5 s", "a at 6 s"]);
    // It does if nothing that is still to come can help the first one.
    let jobs = "stays: {demand: {cpu: 1}}, first: {demand: {cpu: 2}}, later: {demand: {cpu: 1}}";
    let text = scenario([2, 0], "backfill", jobs, "{at: 100s, crash: b, lasts: 5s}");
    assert_eq!(run(&text).1, ["a at 0 s", "waiting", "a at 2 s"]);
}

#[test]
fn a_job_that_leaves_for_a_higher_priority_is_not_blamed_on_an_earlier_event() {
    let jobs = "low: {demand: {cpu: 2}}, high: {demand: {cpu: 2}, priority: 5}";
    let (summary, _) = run(&scenario([2, 1], "wait", jobs, "{at: 500ms, drain: b}"));
    let disturbed = summary
        .jobs()
        .disruptions
        .as_ref()
        .expect("there is an event");
    assert_eq!(
        (disturbed.interrupted, disturbed.events[0].interrupted),
        (1, 0)
    );
}

#[test]
fn shares_refer_to_what_a_node_has_grown_to() {
    let grows = "{at: 0s, attributes: {node: a, values: {cpu: 8}}}";
    let (summary, _) = run(&scenario([2, 0], "wait", "web: {demand: {cpu: 4}}", grows));
    assert_eq!(summary.jobs().allocated["cpu"], 0.5);
}

#[test]
fn a_condition_on_a_job_of_several_tasks_is_refused() {
    let jobs = "db: {demand: {cpu: 1}, replicas: 2, together: true}, web: {demand: {cpu: 1}, \
                where: [{diff: {jobs: [db]}}]}";
    let specs = huddle_sim::Registry::default().specs();
    let loaded = load_text(
        &scenario([2, 2], "wait", jobs, ""),
        &shipped_file("small"),
        &Overrides::default(),
        &specs,
    );
    assert!(
        loaded
            .is_err_and(|diagnostics| diagnostics.to_string().contains("which has several tasks"))
    );
}

#[test]
fn a_run_does_not_last_until_a_job_would_have_ended_that_was_lost() {
    let text = scenario(
        [1, 0],
        "refuse",
        "web: {demand: {cpu: 1}, lifetime: 1h}",
        "{at: 5s, crash: a}",
    );
    assert_eq!(run(&text).0.ended_at_ms, 5_000.0);
}

#[test]
fn a_job_that_has_lost_its_node_starts_as_soon_as_there_is_capacity_or_it_can_preempt() {
    let jobs = "web: {demand: {cpu: 2}, priority: 5, running: [a]}, first: {demand: {cpu: 1}, \
                priority: 5, running: [b], lifetime: 5s}, second: {demand: {cpu: 1}, priority: 5, \
                running: [b], lifetime: 9s}";
    let text = scenario([2, 2], "refuse", jobs, "{at: 3s, crash: a}");
    assert_eq!(run(&text).1[0], "b at 9 s");
    assert_eq!(
        run(&text.replace(
            "5, running: [b], lifetime: 9s",
            "1, running: [b], lifetime: 9s"
        ))
        .1[0],
        "b at 5 s"
    );
}

#[test]
fn the_first_job_starts_as_soon_as_one_that_it_must_run_beside_is_backfilled() {
    let jobs = "web: {demand: {cpu: 1}, where: [{same: {jobs: [db]}}]}, db: {demand: {cpu: 1}}";
    assert_eq!(
        run(&scenario([4, 0], "backfill", jobs, "")).1,
        ["a at 1 s", "a at 1 s"]
    );
}

#[test]
fn a_job_that_runs_for_ever_does_not_hide_what_others_held() {
    let jobs = "web: {demand: {cpu: 1}}, batch: {demand: {cpu: 9}, lifetime: 99s}";
    let (summary, _) = run(&scenario([10, 0], "refuse", jobs, ""));
    assert!(!summary.jobs().allocated_is_final);
    let at_once = scenario([10, 0], "refuse", jobs, "").replace("interval: 1s", "interval: 0s");
    assert_eq!(run(&at_once).0.jobs().allocated["cpu"], 1.0);
    let refused = scenario([1, 0], "refuse", jobs, "").replace("interval: 1s", "interval: 0s");
    assert_eq!(run(&refused).0.jobs().allocated["cpu"], 1.0);
}

#[test]
fn jobs_that_have_lost_their_node_are_served_by_priority_and_then_in_the_order_of_their_arrival() {
    let jobs = "low: {demand: {cpu: 1}, running: [a]}, high: {demand: {cpu: 1}, running: [a], \
                priority: 1, preempts: false}";
    for when_full in ["refuse", "wait"] {
        assert_eq!(
            run(&scenario([2, 1], when_full, jobs, "{at: 5s, crash: a}")).1,
            ["waiting", "b at 5 s"]
        );
    }
    let jobs = "first: {demand: {cpu: 1}, running: [a]}, second: {demand: {cpu: 1}, running: [b]}";
    let events = "{at: 5s, crash: a, lasts: 5s}, {at: 6s, crash: b}";
    assert_eq!(
        run(&scenario([1, 1], "wait", jobs, events)).1,
        ["a at 10 s", "waiting"]
    );
}

#[test]
fn a_higher_priority_gets_no_capacity_on_a_node_that_does_not_bid() {
    let jobs = "low: {demand: {cpu: 1}, running: [a]}, high: {demand: {cpu: 1}, priority: 1}";
    for (cores, strategy) in [
        (4, "central"),
        (1, "central"),
        (4, "contract_net"),
        (1, "contract_net"),
    ] {
        let text = scenario([cores, 0], "refuse", jobs, "")
            .replace("0}}", "0, worth: 1}}, edges: [[a, b]]");
        let text = format!("{text}\ncredits: worth\nbidding: {{strategy: {strategy}}}");
        assert_eq!(
            run(&text).1,
            ["a at 0 s", "refused: no room"],
            "{cores} cores, {strategy}"
        );
    }
}

/// With many different amounts of disk, nodes go through so many states that the scheduler forgets
/// their bids on the way.
#[test]
fn a_resource_that_is_neither_scarce_nor_scored_changes_no_place() {
    let places = |disk: u32| {
        let kind = |number: u32| {
            format!(
                "k{number}: {{demand: {{cpu: 1, disk: {}}}}}",
                disk * (1 + number.pow(5))
            )
        };
        let text = format!(
            "version: 1\nname: turns\ncontainer: {{pools: {{p: {{count: 300, cpu: 16, disk: \
             1000000000}}}}}}
resources: {{cpu: {{}}, disk: {{}}}}\ncredits: least_allocated
workload: {{jobs: {{{}}}, arrivals: {{interval: 1ms}}, lifetime: 2s, until: {{jobs: 14000}}}}",
            Vec::from_iter((0..20).map(kind)).join(", ")
        );
        let jobs = outcome(&plan_of_text("turns", &text), None)
            .into_jobs()
            .jobs;
        Vec::from_iter(jobs.iter().map(|job| job.places[0].node))
    };
    assert!(places(0) == places(1));
}

#[test]
fn a_job_is_backfilled_on_a_worse_node_if_the_first_one_waits_for_the_best() {
    let jobs = "early: {demand: {cpu: 4}, lifetime: 100s, running: [a]}, first: {demand: {cpu: \
                8}}, long: {demand: {cpu: 4}, lifetime: 500s}";
    assert_eq!(
        run(&scenario([8, 5], "backfill", jobs, "")).1,
        ["a at 0 s", "a at 100 s", "b at 2 s"]
    );
}

#[test]
fn a_kind_that_runs_already_is_there_however_seldom_it_is_sampled() {
    let jobs = "web: {demand: {cpu: 1}, weight: 1000}, db: {demand: {cpu: 1}, running: [b]}";
    let text = scenario([9, 1], "refuse", jobs, "").replace("order: listed", "until: {jobs: 2}");
    assert_eq!(run(&text).1, ["b at 0 s", "a at 1 s"]);
}

/// The nodes of a job with this description, on 12 large nodes with a GPU in the zones a and b, and
/// 40 small ones in b and c.
fn nodes_of(job: &str) -> Vec<String> {
    let pools = "a: {count: 5, zone: a, cpu: 16, gpu: 1}, b: {count: 7, zone: b, cpu: 16, gpu: \
                 1}, d: {count: 20, zone: b, cpu: 4}, c: {count: 20, zone: c, cpu: 4}";
    let text = format!(
        "{{version: 1, name: gang, container: {{pools: {{{pools}}}}}, resources: {{cpu: {{}}, \
         gpu: {{}}}}, credits: spread, workload: {{jobs: {{gang: {job}}}, until: {{jobs: 1}}}}}}"
    );
    let plan = plan_of_text("gang", &text);
    let places = outcome(&plan, None).into_jobs().jobs.remove(0).places;
    places
        .iter()
        .map(|place| plan.instance.container.name(place.node).to_owned())
        .collect()
}

#[test]
fn jobs_with_too_many_placements_to_try_still_find_the_plain_one() {
    let gang = |tasks: u32, cores: u32, condition: &str| {
        nodes_of(&format!(
            "{{replicas: {tasks}, together: true, demand: {{cpu: {cores}}}, where: [{condition}]}}"
        ))
    };
    let count = |nodes: &[String], pools: &[char]| {
        nodes.iter().filter(|node| node.starts_with(pools)).count()
    };
    let spread = gang(12, 1, "{spread: {attribute: zone, skew: 1}}");
    assert_eq!(
        [&['a'][..], &['b', 'd'], &['c']].map(|zone| count(&spread, zone)),
        [4; 3],
        "{spread:?}"
    );
    // Zone a comes first, and has room for only 20.
    assert_eq!(
        count(&gang(24, 4, "{share: {attribute: zone}}"), &['b', 'd']),
        24
    );
    let soft = gang(16, 1, "{diff: {enforce: soft, weight: 100}}");
    assert_eq!(BTreeSet::from_iter(&soft).len(), 16, "{soft:?}");
    // The driver would like a large node, but the workers need them all.
    let workers = (0..12)
        .map(|number| format!(", w{number}: {{demand: {{cpu: 16, gpu: 1}}}}"))
        .collect::<String>();
    let mixed = nodes_of(&format!(
        "{{request: {{nodes: {{driver: {{demand: {{cpu: 1}}}}{workers}}}}}}}"
    ));
    assert_eq!((mixed.len(), count(&mixed, &['a', 'b'])), (13, 12));
}

#[test]
fn a_job_of_thousands_of_tasks_needs_no_deep_stack() {
    let text = scenario(
        [6_000, 0],
        "refuse",
        "big: {replicas: 6000, together: true, demand: {cpu: 1}}",
        "",
    );
    assert_eq!(
        outcome(&plan_of_text("small", &text), None)
            .into_jobs()
            .jobs[0]
            .places
            .len(),
        6_000
    );
}

#[test]
fn a_job_for_which_no_node_is_left_holds_up_no_others() {
    let jobs = "big: {demand: {cpu: 4}}, next: {demand: {cpu: 4}}, small: {demand: {cpu: 1}}";
    let (_, jobs) = run(&scenario([4, 1], "wait", jobs, "{at: 5s, crash: a}"));
    assert_eq!(jobs, ["waiting", "waiting", "b at 5 s"]);
}

#[test]
fn a_job_waits_for_a_node_that_will_get_its_label() {
    let label = "{at: 5s, attributes: {node: b, values: {disk: ssd}}}";
    let text = scenario(
        [4, 4],
        "wait",
        "db: {demand: {cpu: 1}, where: {disk: ssd}}",
        label,
    );
    let (_, jobs) = run(&text.replace("cpu: 4", "cpu: 4, disk: hdd"));
    assert_eq!(jobs, ["b at 5 s"]);
    let endless =
        "db: {demand: {cpu: 4}, where: {disk: ssd}}, endless: {demand: {cpu: 1}, replicas: 5}";
    let (_, jobs) = run(&scenario([4, 4], "backfill", endless, label)
        .replace("{a: {cpu: 4", "{a: {disk: hdd, cpu: 4"));
    assert_eq!(jobs[0], "b at 5 s");
}

#[test]
fn backfill_keeps_capacity_for_a_job_that_waits_for_the_end_of_a_drain() {
    let jobs = "big: {demand: {cpu: 4}, replicas: 2, together: true, lifetime: 10s}, endless: \
                {demand: {cpu: 1}}";
    let (_, jobs) = run(&scenario(
        [4, 4],
        "backfill",
        jobs,
        "{at: 0s, drain: b, lasts: 30s}",
    ));
    assert_eq!(jobs, ["a at 30 s", "a at 40 s"]);
}

#[test]
fn jobs_that_run_from_the_start_are_there_once_whatever_the_order_and_the_limit() {
    let jobs = "a: {demand: {cpu: 1}}, b: {demand: {cpu: 1}}, db: {demand: {cpu: 4}, weight: 0, \
                running: [a]}";
    for (order, until) in [
        ("listed", "time: 500ms"),
        ("listed", "requested: {cpu: 20%}"),
        ("shuffled", "jobs: 9"),
    ] {
        let text = scenario([4, 4], "refuse", jobs, "")
            .replace("listed", &format!("{order}, until: {{{until}}}"));
        let outcome = outcome(&plan_of_text("small", &text), None).into_jobs();
        assert_eq!(
            outcome
                .jobs
                .iter()
                .filter(|record| record.job.kind == 2)
                .count(),
            1,
            "{order}, {until}"
        );
    }
}

#[test]
fn a_run_without_events_has_lost_no_job() {
    let text = scenario([4, 4], "wait", "a: {demand: {cpu: 1}}", "")
        + "\nexpect: {disturbed: {lost: 0, resumed: 1}}";
    let (summary, _) = run(&text);
    let unmet = summary
        .expectations
        .iter()
        .filter(|one| !one.ok)
        .map(|one| &*one.name);
    assert_eq!(
        (summary.expectations.len(), Vec::from_iter(unmet)),
        (2, vec!["disturbed.resumed"])
    );
}

#[test]
fn settings_for_jobs_that_cannot_work_are_refused() {
    let near = "a: {request: {nodes: {w: {demand: {cpu: 3}}, d: {demand: {cpu: 3}}}, edges: \
                [{from: w, to: d, latency: {at_most: 1s}}]}}";
    let small = |events| scenario([4, 4], "wait", "a: {demand: {cpu: 1}}", events);
    let linked =
        scenario([4, 4], "wait", near, "").replace("container: {", "container: {edges: [[a, b]], ");
    for (text, why) in [
        (
            small("{at: 5s, attributes: {node: b, values: {cpu: many}}}"),
            "an event changes `cpu`",
        ),
        (
            small("") + "\nnetwork: {detector: {interval: 100ms, lost_after: 1s}}",
            "their own failure detection",
        ),
        (
            small("").replace("{cpu: 1}", "{cpu: 1}, running: [a, b]"),
            "`replicas` is 1",
        ),
        (
            linked + "\nnetwork: {latency: {exponential: {mean: 1ms}}}",
            "no upper bound",
        ),
    ] {
        let specs = huddle_sim::Registry::default().specs();
        let found = load_text(&text, &shipped_file("small"), &Overrides::default(), &specs);
        assert!(
            found
                .as_ref()
                .is_err_and(|found| found.to_string().contains(why)),
            "{why}: {:?}",
            found.err()
        );
    }
}
