//! Lists of jobs from files, and jobs that wait until there is room for them.

use std::collections::BTreeSet;
use std::fs;

use huddle_sim::Registry;
use huddle_sim::framework::{FrameworkOutcome, outcomes_of};
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::{Nanos, Plan, SECOND};
use huddle_sim::record::Measured;
use huddle_sim::results::summarise;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::workload::outcome::{JobState, JobsOutcome};
use huddle_sim::workload::{Source, WHOLE};
use proptest::prelude::*;

use crate::support;

/// Reads a scenario on `nodes` nodes whose `workload` is this text, beside a file `jobs` with this
/// content.
fn plan_of(nodes: &str, workload: &str, (name, jobs): (&str, &str)) -> Result<Plan, String> {
    let folder = tempfile::tempdir().expect("there is a place for temporary files");
    fs::write(folder.path().join(name), jobs).expect("the file can be written");
    let text = format!(
        "version: 1
name: list
container: {nodes}
resources: {{cpu: {{}}}}
workload: {workload}
run: {{until: {{time: 36000d}}}}
"
    );
    let file = folder.path().join("list.yaml");
    load_text(
        &text,
        &file,
        &Overrides::default(),
        &Registry::default().specs(),
    )
    .map_err(|diagnostics| diagnostics.to_string())
}

/// Runs a plan, in which all that must hold does hold.
fn run(plan: &Plan) -> JobsOutcome {
    let outcome = Registry::default()
        .run(plan, 1, None, &Control::default())
        .expect("it can be run");
    // No run here reaches a limit.
    assert_eq!(outcome.verdict, Verdict::Completed);
    let summary = summarise(plan, 1, &outcome, Measured::default());
    let broken: Vec<_> = summary
        .invariants
        .into_iter()
        .filter(|invariant| invariant.is_violated())
        .collect();
    assert!(broken.is_empty(), "{broken:?}");
    outcome.into_jobs()
}

/// Runs a whole scenario, given as text.
fn run_text(text: &str) -> JobsOutcome {
    run(&read_text(text))
}

fn read_text(text: &str) -> Plan {
    let resources = if text.contains("gpu") {
        "{gpu: {units: true}}"
    } else {
        "{cpu: {}}"
    };
    let text = format!("version: 1\nname: queue\nresources: {resources}\n{text}");
    let plan = load_text(
        &text,
        "queue.yaml".as_ref(),
        &Overrides::default(),
        &Registry::default().specs(),
    );
    plan.unwrap_or_else(|diagnostics| panic!("{diagnostics}"))
}

/// What became of the frameworks of a scenario, which must keep all invariants.
fn run_frameworks(text: &str) -> Vec<FrameworkOutcome> {
    let plan = read_text(text);
    let outcome = support::outcome(&plan, None);
    let summary = summarise(&plan, plan.run.seed, &outcome, Measured::default());
    assert_eq!(outcome.verdict, Verdict::Completed);
    assert!(summary.has_no_violations(), "{:?}", summary.invariants);
    outcomes_of(&outcome).to_vec()
}

const FOUR: &str = "{pools: {node: {count: 4, cpu: 8}}}";

#[test]
fn a_table_of_slurm_gives_its_jobs_without_their_steps_and_names_those_that_still_run() {
    let table = "\
JobID|JobName|Submit|Start|End|Timelimit|AllocCPUS|NNodes|ReqMem|State
41|a \"quoted\", \
                 name|2024-02-28T23:59:50|2024-02-29T00:00:00|2024-02-29T01:00:00|1-02:00:\
                 00|16|2|4G|COMPLETED
41.batch|batch||2024-02-29T00:00:00|2024-02-29T01:00:00||8|1||COMPLETED
42|b|2024-02-29T00:00:10|2024-02-29T00:01:00|Unknown|UNLIMITED|4|1|512M|RUNNING
43|c|2024-03-01T00:00:00|2024-03-01T00:00:00|2024-03-01T00:00:00|05:00|1|1|0|CANCELLED by 7
44|d|2024-03-01T00:00:00|2024-03-01T00:00:09|2024-03-01T00:00:09|05:00|0|9|0|CANCELLED by 7
";
    let columns = "{demand: {cpu: AllocCPUS / NNodes}, parts: NNodes, arrival: Submit, lifetime: \
                   End - Start, estimate: Timelimit}";
    let plan = plan_of(
        FOUR,
        &format!("{{file: jobs.txt, columns: {columns}}}"),
        ("jobs.txt", table),
    )
    .unwrap();
    let workload = plan.workload().unwrap();
    let Source::Listed(jobs) = &workload.source else {
        panic!("it is a list")
    };
    let found: Vec<_> = jobs
        .iter()
        .map(|job| {
            let demands = &workload.kinds[job.kind as usize].demands;
            let seconds = |time: Option<Nanos>| time.map(|time| time / SECOND);
            (
                job.arrives / SECOND,
                seconds(job.runs),
                seconds(job.estimate),
                demands.len(),
                demands[0][0] / WHOLE,
            )
        })
        .collect();
    assert_eq!(
        found,
        [
            (0, Some(3_600), Some(93_600), 2, 8),
            (86_410, Some(0), Some(300), 1, 1)
        ]
    );
    for left_out in [": 1 (`42`)", "take no time are left out: 1 (`44`)"] {
        assert!(
            plan.warnings
                .iter()
                .any(|warning| warning.contains(left_out)),
            "{:?}",
            plan.warnings
        );
    }
}

#[test]
fn cells_without_a_number_and_times_beyond_all_bounds_are_diagnostics_with_their_lines() {
    let columns = "{demand: {cpu: cores}, arrival: start, lifetime: end - start}";
    let table = "start,end,cores\n0,10,1\n5,,1\n1e30,2e30,1\n7,3,1\n8,9,many\n";
    let workload = format!("{{file: jobs.csv, columns: {columns}}}");
    let diagnostics = plan_of(FOUR, &workload, ("jobs.csv", table)).unwrap_err();
    for expected in [
        "line 3 of the table: `end` is empty",
        "line 4 of the table: the job runs 1e30 s",
        "line 5 of the table: the job runs -4.0 s",
        "line 6 of the table: `cores` is `many`, expected a number",
    ] {
        assert!(diagnostics.contains(expected), "{expected}\n{diagnostics}");
    }
    // Times count from the first job, which may have come long ago.
    let table = "start,end,cores\n1e9,1000000010,1\n1e30,1e30,1\n";
    let diagnostics = plan_of(FOUR, &workload, ("jobs.csv", table)).unwrap_err();
    assert!(
        diagnostics.contains(
            "line 3 of the table: the job arrives more than 100 years after that of line 2"
        ),
        "{diagnostics}"
    );
}

#[test]
fn jobs_of_a_log_whose_run_time_is_unknown_are_counted_and_named() {
    let line = |job: u32, ran: i32, status: u32| {
        format!("{job} {job} 0 {ran} 1 -1 -1 1 80 -1 {status} 1 1 1 1 1 -1 -1\n")
    };
    // The job 5 was interrupted: it has a line for the whole, and one for each part.
    let log = [
        line(1, 20, 1),
        line(2, -1, 1),
        line(4, 0, 5),
        line(5, 9, 1),
        line(5, 4, 2),
        line(5, 5, 3),
    ]
    .concat();
    let plan = plan_of(FOUR, "{file: jobs.swf}", ("jobs.swf", &log)).unwrap();
    assert!(
        plan.warnings
            .iter()
            .any(|warning| warning.contains(": 1 (`2`)")),
        "{:?}",
        plan.warnings
    );
    let outcome = run(&plan);
    assert_eq!(
        outcome
            .jobs
            .iter()
            .filter(|job| job.state == JobState::Finished)
            .count(),
        3
    );
}

#[test]
fn no_line_of_a_log_is_dropped_or_changed_without_a_word() {
    let read = |line| {
        let log = format!("\u{feff}; a comment\r1 0 0 5 1\r\n{line} 0 -1 -1\n");
        plan_of(FOUR, "{file: jobs.swf}", ("jobs.swf", &log))
    };
    for (line, reason) in [
        ("2 -1 0 5 1 -1 -1 1 9 -1 1", "of unknown submit time"),
        (
            "2 1 0 0 -1 -1 -1 4 9 -1 5",
            "that were cancelled before they ran",
        ),
        (
            "2 1 0 5 1 -1 -1 1 9 -1 3",
            "that have only partial-execution records",
        ),
        (
            "2 1 0 5 70000 -1 -1 1 9 -1 1",
            "on more than 65,535 processors",
        ),
    ] {
        let plan = read(line).unwrap();
        assert_eq!(
            plan.warnings,
            [format!(
                "workload.file: jobs {reason} are left out: 1 (`2`)"
            )]
        );
        assert_eq!(run(&plan).jobs.len(), 1);
    }
    for line in [
        "2 1 0 nan 1",
        "2 1 0 inf 1",
        "2 1 0 4294967295 1",
        "2 1 0 5 2.7",
    ] {
        assert!(
            read(line).expect_err("it is refused").contains("line 3 "),
            "{line}"
        );
    }
}

#[test]
fn a_preemption_is_counted_in_a_run_without_events() {
    for strategy in ["central", "contract_net"] {
        let text = format!(
            "version: 1\nname: one\ncontainer: {{nodes: {{A: {{cpu: 1}}}}}}\nresources: {{cpu: \
             {{}}}}\nbidding: {{strategy: {strategy}}}
workload:
  order: listed
  when_full: wait
  arrivals: {{interval: 90s}}
  jobs: {{low: {{demand: {{cpu: 1}}, lifetime: 100s}}, high: {{demand: {{cpu: 1}}, lifetime: 50s, \
             priority: 5}}}}"
        );
        let summary = crate::support::run(&crate::support::plan_of_text("one", &text));
        let found = summary
            .jobs()
            .disruptions
            .as_ref()
            .map(|it| (it.interrupted, it.preempted, it.resumed));
        assert_eq!(found, Some((1, 1, 1)), "{strategy}");
    }
}

#[test]
fn a_job_that_is_displaced_in_the_moment_of_a_crash_is_preempted() {
    let text = "version: 1\nname: two\ncontainer: {nodes: {A: {cpu: 1}, B: {cpu: 1}}}\nresources: \
                {cpu: {}}
workload: {order: listed, when_full: wait, jobs: {high: {demand: {cpu: 1}, priority: 5}, low: \
                {demand: {cpu: 1}}}}
events: [{at: 10s, crash: A}]";
    let summary = crate::support::run(&crate::support::plan_of_text("two", text));
    let found = summary
        .jobs()
        .disruptions
        .as_ref()
        .map(|it| (it.interrupted, it.preempted, it.events[0].interrupted));
    assert_eq!(found, Some((2, 1, 1)));
}

#[test]
fn a_run_names_its_limit_of_messages_only_if_that_has_ended_it() {
    let names_it = |time: &str| {
        let text = format!(
            "version: 1\nname: two\ncontainer: {{nodes: {{A: {{cpu: 9}}, B: {{cpu: 9}}}}, edges: \
             [[A, B]]}}\nresources: {{cpu: {{}}}}
workload: {{jobs: {{x: {{demand: {{cpu: 1}}}}}}, until: {{jobs: 9}}, arrivals: {{interval: \
             1ms}}}}\nbidding: {{strategy: contract_net}}
network: {{latency: 1s}}\nrun: {{until: {{messages: 3, time: {time}}}}}"
        );
        let summary = crate::support::run(&crate::support::plan_of_text("two", &text));
        summary
            .warnings
            .iter()
            .any(|warning| warning.contains("limit of 3 messages"))
    };
    assert_eq!(["1min", "500ms"].map(names_it), [true, false]);
}

#[test]
fn a_run_that_ends_in_the_middle_of_faults_counts_its_jobs_and_violates_no_invariant() {
    let text = "version: 1\nname: cut\ncontainer: {pools: {n: {count: 5, cpu: 8}}, generate: \
                {topology: complete}}
resources: {cpu: {}}\nevents: [{at: 20s, partition: [n-1], lasts: 500s}, {at: 30s, crash: n-2}]
workload: {jobs: {j: {demand: {cpu: 1}}}, arrivals: {interval: 2s}, until: {jobs: 40}, when_full: \
                wait}";
    for strategy in ["contract_net", "central", "{central: {at: n-0}}"] {
        let mut plan =
            support::plan_of_text("cut", &format!("{text}\nbidding: {{strategy: {strategy}}}"));
        for seconds in [10, 25, 45, 70, 450] {
            plan.run.until.time = seconds * SECOND;
            let outcome = support::outcome(&plan, None);
            let broken = support::summed_up(&plan, &outcome)
                .invariants
                .into_iter()
                .find(|it| it.is_violated());
            assert!(broken.is_none(), "{strategy}, {seconds} s: {broken:?}");
            let waiting = outcome
                .jobs()
                .jobs
                .iter()
                .filter(|job| job.state == JobState::Waiting)
                .count();
            let last = outcome
                .jobs()
                .time_series
                .last()
                .expect("there is a time series");
            assert_eq!(last.waiting, waiting as u64, "{strategy}, {seconds} s");
        }
    }
}

#[test]
fn latencies_and_pauses_of_years_do_not_overflow() {
    let text = "version: 1\nname: years\ncontainer: {pools: {n: {count: 3, cpu: 8}}, generate: \
                {topology: ring}}
resources: {cpu: {}}\nevents: [{at: 1s, crash: n-2}]\nnetwork: {latency: 876000h}\nbidding: \
                {strategy: contract_net}
workload: {jobs: {j: {demand: {cpu: 1}}}, arrivals: {interval: 876000h}, until: {jobs: 40}}\nrun: \
                {until: {time: 1h}}";
    assert_eq!(
        support::run(&support::plan_of_text("years", text))
            .jobs()
            .counts
            .arrived,
        1
    );
}

#[test]
fn a_time_limit_hides_no_refusal_and_no_outage() {
    let until = |time: &str| {
        let text = format!(
            "version: 1\nname: two\ncontainer: {{nodes: {{A: {{cpu: 0}}, B: {{cpu: 99}}}}, edges: \
             [[A, B]]}}\nresources: {{cpu: {{}}}}
workload: {{jobs: {{x: {{demand: {{cpu: 1}}}}}}, until: {{jobs: 20}}, arrivals: {{interval: 1s}}, \
             when_full: wait}}
bidding: {{strategy: contract_net}}\nevents: [{{at: 9500ms, crash: B, lasts: 200s}}]\nrun: \
             {{until: {{time: {time}}}}}"
        );
        crate::support::run(&crate::support::plan_of_text("two", &text))
            .jobs()
            .clone()
    };
    let [cut, whole] = ["100s", "1h"].map(until);
    assert!(
        whole.refused.entry_down > 0 && cut.refused == whole.refused,
        "{cut:?}"
    );
    assert!(cut.disruptions.unwrap().longest_outage_ms > Some(85_000.0));
}

#[test]
fn the_load_of_a_long_run_has_the_same_mean_as_its_jobs() {
    // Bursts of many changes, and long pauses between them: few of the rows that are kept fall into
    // a pause.
    let line = |job: u64| {
        format!(
            "{job} {} 0 {} 1\n",
            job / 50 * 1_000 + job % 50,
            40 + job % 7
        )
    };
    let log: String = (0..5_000).map(line).collect();
    let outcome = run(&plan_of(
        FOUR,
        "{file: jobs.swf, when_full: wait}",
        ("jobs.swf", &log),
    )
    .unwrap());
    assert!(outcome.time_series.len() < outcome.jobs.len());
    let work: u64 = outcome.jobs.iter().filter_map(|job| job.job.runs).sum();
    let steps = outcome
        .time_series
        .windows(2)
        .map(|rows| (rows[1].at - rows[0].at) as f64 * rows[0].mean_allocated[0]);
    let ratio = steps.sum::<f64>() / (work as f64 * WHOLE as f64);
    assert!((ratio - 1.0).abs() < 1e-6, "{ratio}");
}

/// When each job starts under EASY backfilling: of jobs that arrive at a second, have a size, run
/// for some seconds, and are expected to run for some. Written apart from the scheduler, for
/// processors that are all alike.
fn easy(jobs: &[(u64, u64, u64, u64)], processors: u64) -> Vec<u64> {
    let mut starts = vec![u64::MAX; jobs.len()];
    let mut queue: Vec<usize> = Vec::new();
    let mut running: Vec<usize> = Vec::new();
    for now in 0.. {
        running.retain(|job| starts[*job] + jobs[*job].2 > now);
        // Those that end at this second have made room, and then those that come are looked at one
        // after the other.
        for arrival in [None]
            .into_iter()
            .chain((0..jobs.len()).filter(|job| jobs[*job].0 == now).map(Some))
        {
            queue.extend(arrival);
            loop {
                let free = processors - running.iter().map(|job| jobs[*job].1).sum::<u64>();
                let Some(first) = queue.first().copied() else {
                    break;
                };
                let expected = |job: &usize| (starts[*job] + jobs[*job].3).max(now);
                let free_at = |time: u64| {
                    free + running
                        .iter()
                        .filter(|job| expected(job) <= time)
                        .map(|job| jobs[*job].1)
                        .sum::<u64>()
                };
                let reserved = running
                    .iter()
                    .map(expected)
                    .filter(|time| free_at(*time) >= jobs[first].1)
                    .min();
                let may_start = |job: &usize| {
                    let (_, size, _, estimate) = jobs[*job];
                    let delays_nobody = reserved.is_some_and(|time| {
                        now + estimate <= time || size + jobs[first].1 <= free_at(time)
                    });
                    size <= free && (*job == first || delays_nobody)
                };
                let Some(next) = queue.iter().position(may_start) else {
                    break;
                };
                let job = queue.remove(next);
                starts[job] = now;
                if jobs[job].2 > 0 {
                    running.push(job);
                }
            }
        }
        if queue.is_empty() && jobs.iter().all(|job| job.0 <= now) {
            return starts;
        }
    }
    unreachable!("all jobs start")
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]
    #[test]
    fn backfilled_jobs_start_when_a_short_program_says_so(
        jobs in prop::collection::vec((0..12_u64, 1..=4_u64, 1..15_u64, 0..9_u64), 1..14),
    ) {
        let mut jobs: Vec<_> = jobs
            .into_iter()
            .map(|(at, size, runs, more)| (at, size, runs, runs + more))
            .collect();
        jobs.sort_by_key(|job| job.0);
        let line = |(number, (at, size, runs, estimate)): (usize, &(u64, u64, u64, u64))| {
            format!(
                "{} {at} 0 {runs} {size} -1 -1 {size} {estimate} -1 1 1 1 1 1 1 -1 -1\n",
                number + 1
            )
        };
        let log: String = jobs.iter().enumerate().map(line).collect();
        let nodes = "{pools: {node: {count: 4, cpu: 1}}}";
        let plan = plan_of(
            nodes,
            "{file: jobs.swf, when_full: backfill}",
            ("jobs.swf", &log),
        )
        .unwrap();
        let started: Vec<u64> = run(&plan)
            .jobs
            .iter()
            .map(|job| job.started.unwrap() / SECOND)
            .collect();
        let first = jobs[0].0;
        let expected: Vec<u64> = easy(&jobs, 4)
            .into_iter()
            .map(|start| start - first)
            .collect();
        prop_assert_eq!(started, expected, "{}", log);
    }
}

#[test]
fn a_job_starts_beside_others_only_if_they_do_not_end_at_that_moment() {
    // Both helpers end at 2 s. The first moment at which another one runs is 3 s.
    let outcome = run_text(
        "container: {nodes: {A: {cpu: 2}}}
workload:
  order: listed
  jobs:
    helper: {replicas: 2, demand: {cpu: 1}, lifetime: 2s}
    main: {demand: {cpu: 1}, where: [{same: {jobs: [helper]}}]}
  arrivals: {interval: 1s}
  when_full: wait
",
    );
    assert_eq!(outcome.jobs.last().unwrap().state, JobState::Waiting);
}

#[test]
fn jobs_wait_for_a_node_that_is_down_and_will_return() {
    let outcome = run_text(
        "container: {nodes: {small: {cpu: 1}, large: {cpu: 4}}, edges: [[small, large]]}
workload:
  jobs: {big: {demand: {cpu: 3}, lifetime: 5s}}
  arrivals: {interval: 2s}
  until: {jobs: 3}
  when_full: wait
  seed: 2
events: [{at: 1s, crash: large, lasts: 4s}, {at: 40s, leave: large}]
",
    );
    assert!(
        outcome
            .jobs
            .iter()
            .all(|job| job.state == JobState::Finished),
        "{:?}",
        outcome.jobs
    );
}

#[test]
fn parts_share_units_in_whatever_order_they_are_listed() {
    // 0.45 + 0.3 + 0.25 on each: taking the largest first, or the fullest unit, leads nowhere.
    let shares = [0.45, 0.45, 0.3, 0.3, 0.25, 0.25];
    for turn in 0..shares.len() {
        let part = |number: usize| {
            format!(
                "p{number}: {{demand: {{gpu: {}}}}}",
                shares[(number + turn) % shares.len()]
            )
        };
        let parts: Vec<String> = (0..shares.len()).map(part).collect();
        let outcome = run_text(&format!(
            "container: {{nodes: {{A: {{gpu: 2}}}}}}
workload: {{order: listed, jobs: {{one: {{request: {{nodes: {{{}}}}}}}}}}}
",
            parts.join(", ")
        ));
        assert_eq!(outcome.jobs[0].state, JobState::Running, "{parts:?}");
    }
}

#[test]
fn conditions_rule_where_jobs_are_placed_and_not_where_they_already_run() {
    run_text(
        "container: {nodes: {a: {cpu: 4}, b: {cpu: 4}}, edges: [[a, b]]}
workload:
  arrivals: {interval: 1s}
  order: listed
  jobs: {web: {replicas: 3, running: [a, a], demand: {cpu: 1}, where: [{diff: {}}]}}
",
    );
}

#[test]
fn conditions_count_by_the_attributes_that_nodes_have_at_that_moment() {
    run_text(
        "container: {nodes: {A: {zone: a, cpu: 1}, B: {zone: b, cpu: 9}}}
workload:
  jobs: {web: {demand: {cpu: 1}, where: [{spread: {attribute: zone, skew: 1}}]}}
  arrivals: {interval: 5s}
  until: {jobs: 9}
events: [{at: 1s, attributes: {node: B, values: {zone: a}}}]
",
    );
}

#[test]
fn jobs_are_spread_over_the_nodes_that_their_entry_can_know() {
    for (seed, (edges, reach)) in
        (0..40).zip([("[A, B], [B, C]", 1), ("[A, B]", 9)].into_iter().cycle())
    {
        run_text(&format!(
            "container: {{nodes: {{A: {{cpu: 4}}, B: {{cpu: 4}}, C: {{cpu: 4}}}}, edges: \
             [{edges}]}}
workload:
  jobs: {{web: {{demand: {{cpu: 1}}, where: [{{spread: {{skew: 1}}}}]}}}}
  until: {{jobs: 5}}
  arrivals: {{interval: 1s}}
  seed: {seed}
bidding: {{strategy: {{contract_net: {{reach: {reach}}}}}}}
"
        ));
    }
}

#[test]
fn frameworks_end_jobs_that_take_no_time_and_then_their_run() {
    for strategy in ["central", "contract_net"] {
        let frameworks = run_frameworks(&format!(
            "container: {{pools: {{n: {{count: 3, cpu: 1}}}}, generate: {{topology: ring}}}}
frameworks:
  batch:
    workload: {{jobs: {{short: {{demand: {{cpu: 2}}, lifetime: {{uniform: [0s, 2s]}}}}, none: \
             {{demand: {{cpu: 1}}, lifetime: 0s}}}}, arrivals: {{interval: 1s}}, until: {{jobs: \
             20}}}}
    host: {{cpu: 1}}
    control: greedy
bidding: {{strategy: {strategy}}}
run: {{until: {{time: 20h}}}}
"
        ));
        let jobs = &frameworks[0].jobs;
        assert_eq!(
            jobs.iter()
                .filter(|job| job.state == JobState::Finished)
                .count(),
            20,
            "{strategy}"
        );
    }
}

#[test]
fn a_framework_gets_the_hosts_of_a_node_that_grows_or_of_a_job_that_takes_days() {
    let framework = |name: &str, cpu: u32, lifetime: &str, jobs: u32| {
        format!(
            "{name}: {{host: {{cpu: 1}}, workload: {{jobs: {{j: {{demand: {{cpu: {cpu}}}, \
             lifetime: {lifetime}}}}}, arrivals: {{interval: 1h}}, until: {{jobs: {jobs}}}}}}}"
        )
    };
    let behind = format!(
        "frameworks: {{{}, {}}}",
        framework("long", 2, "50h", 1),
        framework("short", 1, "1s", 2)
    );
    let grows = "events: [{at: 1s, attributes: {node: n-1, values: {cpu: 9}}}]";
    let grows = format!(
        "frameworks: {{{}}}\n{grows}",
        framework("large", 3, "1s", 2)
    );
    for (rest, strategy) in ["central", "contract_net"]
        .into_iter()
        .flat_map(|it| [(&behind, it), (&grows, it)])
    {
        let frameworks = run_frameworks(&format!(
            "container: {{pools: {{n: {{count: 2, cpu: 1}}}}, generate: {{topology: \
             complete}}}}\n{rest}\nbidding: {{strategy: {strategy}}}"
        ));
        let mut jobs = frameworks.iter().flat_map(|framework| &framework.jobs);
        assert!(
            jobs.all(|job| job.state == JobState::Finished),
            "{strategy}: {rest}"
        );
    }
}

#[test]
fn a_job_that_was_evicted_runs_again_when_the_other_one_has_ended() {
    for strategy in ["central", "contract_net"] {
        let outcome = run_text(&format!(
            "container: {{nodes: {{A: {{cpu: 1}}, B: {{cpu: 0}}}}, edges: [[A, B]]}}
workload: {{order: listed, arrivals: {{interval: 1s}}, lifetime: 60s, jobs: {{low: {{demand: \
             {{cpu: 1}}}}, high: {{demand: {{cpu: 1}}, priority: 1}}}}}}
bidding: {{strategy: {strategy}}}"
        ));
        assert!(
            outcome
                .jobs
                .iter()
                .all(|job| job.state == JobState::Finished),
            "{strategy}"
        );
    }
}

/// Pieces of tables and logs, which land in any order.
const PIECES: [&str; 26] = [
    "start,end,cores\n",
    "start|end|cores\n",
    "JobID",
    "\n",
    "\n",
    ",",
    ",",
    "|",
    "|",
    " ",
    " ",
    "\"",
    ";",
    "1",
    "-1",
    "7.5",
    "1e300",
    "nan",
    "16G",
    "2024-02-30T25:00:00",
    "1-02:03:04",
    "::",
    "Unknown",
    "é",
    "\r",
    "1 2 3 4 5 6 7 8 9 10 1 12 13 14 15 16 17 18\n",
];

#[test]
fn tables_of_other_tools_are_read_or_get_a_word_on_what_may_be_wrong() {
    let columns = "{demand: {cpu: cores / nodes}, parts: nodes, arrival: nodes, lifetime: time}";
    let said = |rows: &str| {
        let separator = if rows.contains('|') { "|" } else { ";" };
        let table = format!(
            "{}\n{rows}\n",
            ["cores", "nodes", "\"time\""].join(separator)
        );
        let found = plan_of(
            FOUR,
            &format!("{{file: jobs.txt, columns: {columns}}}"),
            ("jobs.txt", &table),
        );
        found.map(|plan| plan.warnings.join("\n"))
    };
    assert_eq!(said("\"2\"|1|1.200").as_deref(), Ok(""));
    assert_eq!(said("2;1;1.25").as_deref(), Ok(""));
    assert!(said("2;1;1.200").is_err_and(|error| error.contains("thousands separator")));
    for row in ["0|0|Unknown", "0|0|00:00:00", "None|1|"] {
        assert!(
            said(&format!("2|1|5\n{row}")).is_ok_and(|warnings| warnings.contains("left out")),
            "{row}"
        );
    }
    for (row, advice) in [
        ("2;1;1,000.5", "decimal point"),
        ("16G|1|5", "/ 1048576"),
        ("2|1|-2400", "in UTC"),
    ] {
        assert!(
            said(row).is_err_and(|error| error.contains(advice)),
            "{row}"
        );
    }
}

#[test]
fn a_table_whose_jobs_are_all_left_out_is_refused() {
    let workload =
        "{file: jobs.txt, columns: {demand: {cpu: cores}, arrival: start, lifetime: end - start}}";
    let found = plan_of(
        FOUR,
        workload,
        ("jobs.txt", "start|end|cores\n0|Unknown|1\n"),
    );
    assert!(
        found
            .expect_err("no job is left")
            .contains("the table has no jobs")
    );
}

proptest! {
    #[test]
    fn any_text_is_a_list_of_jobs_or_refused(
        is_log: bool,
        pieces in prop::collection::vec(prop::sample::select(PIECES.to_vec()), 1..40),
    ) {
        let columns = "{demand: {cpu: cores}, parts: cores, arrival: start, lifetime: end - start, estimate: end}";
        let (name, workload) = if is_log {
            ("jobs.swf", "{file: jobs.swf}".to_owned())
        } else {
            (
                "jobs.txt",
                format!("{{file: jobs.txt, columns: {columns}}}"),
            )
        };
        let text = if is_log {
            pieces.concat()
        } else {
            format!("start|end|cores\n{}", pieces.concat())
        };
        if let Ok(plan) = plan_of(FOUR, &workload, (name, &text)) {
            let outcome = run(&plan);
            prop_assert!(!outcome.jobs.is_empty());
        }
    }
}

#[test]
fn no_row_of_a_table_is_dropped_or_cut_without_a_word() {
    let workload =
        "{file: jobs.csv, arrivals: {interval: 1s}, columns: {demand: {cpu: '1'}, parts: n}}";
    let read = |table| plan_of(FOUR, workload, ("jobs.csv", table));
    assert_eq!(
        run(&read("JobID,n\n1.batch,1\n1,1\n2.pbs,1\n3.0,1\n").unwrap())
            .jobs
            .len(),
        3
    );
    assert_eq!(
        run(&read("jobid,n\n1,1\n1.batch,1\n").unwrap()).jobs.len(),
        1
    );
    assert_eq!(
        run(&read("n,a,b\r\n1,\"two\r\n\"\"lines\"\"\",5\" disk\r\n1,,\r\n").unwrap())
            .jobs
            .len(),
        2
    );
    for (table, mistake) in [
        (
            "n,name\n1,\"a\n1,b\n1,c\n",
            "line 2 of the table: unterminated string",
        ),
        (
            "n,name\n1,\"a\n1,\"b\"\n1,c\n",
            "line 2 of the table: unterminated string",
        ),
        (
            "n,name\n1,\"a\n1,5\" disk\n1,c\n",
            "line 2 of the table: unterminated string",
        ),
        (
            "n,\"name\n1,a\n1,\"b\"\n1,c\n",
            "unclosed quote in the header of the table",
        ),
        (
            "name,n\na,1\nb,2,3\n",
            "line 3 of the table: the row has 3 cells",
        ),
        (
            "n,JobName\n1,a\n7,2,b\n",
            "line 3 of the table: the row has 3 cells",
        ),
        ("n,name\n1,a\n2", "line 3 of the table: the row has 1 cell,"),
        (
            "name,n\r\na,1\r\n\r\nb,2.5\r\n",
            "line 4 of the table: the job has 2.5 tasks",
        ),
    ] {
        let found = read(table).expect_err("the table is refused");
        assert!(found.contains(mistake), "{found}");
    }
}

#[test]
fn weights_in_a_table_have_the_bounds_of_those_in_a_scenario() {
    let workload = "{file: jobs.csv, until: {jobs: 3}, columns: {demand: {cpu: n}, weight: w}}";
    for weight in ["-5", "1e308"] {
        let found = plan_of(
            FOUR,
            workload,
            ("jobs.csv", &format!("\nn;w\n1;1\n2;{weight}\n")),
        );
        assert!(
            found
                .expect_err("it is refused")
                .contains("line 4 of the table: the weight is")
        );
    }
}

#[test]
fn a_cell_fits_an_attribute_that_is_written_like_it() {
    let nodes = "{nodes: {a: {cpu: 9, m: '007'}, b: {cpu: 9, m: true}, c: {cpu: 9, m: 1.5}}}";
    let workload = "{file: jobs.csv, arrivals: {interval: 1s}, columns: {demand: {cpu: '1'}, \
                    where: {m: model}}}";
    let jobs =
        run(&plan_of(nodes, workload, ("jobs.csv", "model\n007\nTrue\n1.50\n")).unwrap()).jobs;
    assert_eq!(
        jobs.iter()
            .map(|job| job.places[0].node.index())
            .collect::<Vec<_>>(),
        [0, 1, 2]
    );
}

#[test]
fn times_of_a_log_count_from_its_earliest_job() {
    let read = |log| plan_of(FOUR, "{file: jobs.swf}", ("jobs.swf", log));
    let plan = read("1 110 0 5 1\n2 10 0 5 1\n4 20 0 -1 1\n3 60 0 5 1\n").unwrap();
    assert_eq!(plan.workload().unwrap().ids.join(" "), "2 3 1");
    let jobs = run(&plan).jobs;
    assert_eq!(
        jobs.iter()
            .map(|job| job.job.arrives / SECOND)
            .collect::<Vec<_>>(),
        [0, 50, 100]
    );
    assert!(
        read("1 0 0 5 1\n2 1e30 0 5 1\n")
            .expect_err("it is refused")
            .contains("line 2 of the log")
    );
}

#[test]
fn dates_without_a_time_and_whole_days_are_read_as_pandas_writes_them() {
    let workload =
        "{file: jobs.csv, columns: {demand: {cpu: '1'}, arrival: start, lifetime: took}}";
    let read = |table| plan_of(FOUR, workload, ("jobs.csv", table));
    let plan = read("start,took\n2024-02-28,1 days\n2024-03-01,10 days\n").unwrap();
    let jobs = plan.workload().unwrap().jobs(&plan.instance.container, 0);
    let times: Vec<_> = jobs
        .iter()
        .map(|job| [job.arrives, job.runs.unwrap()])
        .collect();
    assert_eq!(
        times,
        [[0, 1], [2, 10]].map(|days| days.map(|days| days * 86_400 * SECOND))
    );
    for (table, mistake) in [
        ("start,took\n1-2-3,1\n", "begins with its year"),
        ("start,took\n2023-02-29,1\n", "no such day"),
        ("start,took\n0,some days\n", "expected a number"),
    ] {
        assert!(
            read(table).expect_err("it is refused").contains(mistake),
            "{table}"
        );
    }
}

#[test]
fn two_columns_of_one_name_are_refused_only_if_the_name_is_used() {
    let read = |table| {
        plan_of(
            FOUR,
            "{file: jobs.csv, columns: {demand: {cpu: cpu}, arrival: '0'}}",
            ("jobs.csv", table),
        )
    };
    assert!(
        read("cpu,cpu\n1,2\n")
            .expect_err("it is refused")
            .contains("the table has 2 columns named `cpu`")
    );
    read("cpu,note,note\n1,a,b\n").unwrap();
}

#[test]
fn times_as_pandas_writes_them_keep_their_fractions_and_zones() {
    let table = "start,end,took,\n2024-05-01T12:00:00,2024-05-01T12:00:01,1\n2024-05-01 \
                 12:00:00.100,2024-05-01 12:00:00.300,0 days 00:00:00.200000\n2024-05-01 \
                 14:00:03+02:00,2024-05-02 12:00:03Z,1 days 00:00:00\n";
    for lifetime in ["took", "end - start"] {
        let workload = format!(
            "{{file: jobs.csv, columns: {{demand: {{cpu: '1'}}, arrival: start, lifetime: \
             {lifetime}}}}}"
        );
        let plan = plan_of(FOUR, &workload, ("jobs.csv", table)).unwrap();
        let jobs = plan.workload().unwrap().jobs(&plan.instance.container, 0);
        let times: Vec<_> = jobs
            .iter()
            .map(|job| (job.arrives, job.runs.unwrap()))
            .collect();
        assert_eq!(
            times,
            [(0, 1_000), (100, 200), (3_000, 86_400_000)]
                .map(|(at, runs)| (at * 1_000_000, runs * 1_000_000))
        );
    }
}

#[test]
fn all_parts_of_a_large_job_get_fitting_nodes_of_their_own_or_it_is_refused() {
    let nodes =
        "{pools: {old: {count: 200, cpu: 4, model: old}, new: {count: 200, cpu: 8, model: new}}}";
    let columns =
        "{demand: {cpu: '1'}, parts: nodes, apart: true, where: {model: model}, arrival: at}";
    let table = "at,nodes,model\n0,201,new\n1,200,new\n";
    let plan = plan_of(
        nodes,
        &format!("{{file: jobs.csv, columns: {columns}}}"),
        ("jobs.csv", table),
    )
    .unwrap();
    let outcome = support::outcome(&plan, None).into_jobs();
    let container = &plan.instance.container;
    let taken: BTreeSet<_> = outcome.jobs[1]
        .places
        .iter()
        .map(|place| container.name(place.node))
        .collect();
    assert!(
        taken.len() == 200 && taken.iter().all(|name| name.starts_with("new")),
        "{taken:?}"
    );
    assert_eq!(
        (outcome.jobs[0].state, outcome.truncated_searches),
        (JobState::TooLarge, 0)
    );
}

#[test]
fn settings_that_would_do_nothing_or_never_end_are_refused() {
    let kinds = "jobs: {a: {demand: {cpu: 1}}}";
    for (workload, said) in [
        (format!("{{{kinds}, until: {{time: 9s}}}}"), "never reached"),
        (
            format!("{{{kinds}, until: {{jobs: 9}}, when_full: backfill, overtaking: true}}"),
            "may overtake",
        ),
        (
            format!("{{{kinds}, until: {{jobs: 9}}}}\nexpect: {{refused_share: {{at_most: 5}}}}"),
            "from 0 to 1",
        ),
        (
            "{file: jobs.csv, columns: {demand: {cpu: n}, weight: n, lifetime: n}, until: {jobs: \
             9}}"
            .to_owned(),
            "`weight`",
        ),
    ] {
        let diagnostics = plan_of(FOUR, &workload, ("jobs.csv", "n\n1\n")).unwrap_err();
        assert!(diagnostics.contains(said), "{diagnostics}");
    }
}

/// How long the one job of a table runs, in seconds, if `formula` says so and its column `base` or
/// `t` has this cell.
fn seconds_of(formula: &str, cell: &str) -> Result<u64, String> {
    let workload = format!(
        "{{file: jobs.csv, columns: {{demand: {{cpu: '1'}}, arrival: '0', lifetime: \
         '{formula}'}}}}"
    );
    let plan = plan_of(
        FOUR,
        &workload,
        ("jobs.csv", &format!("t;base\n{cell};{cell}\n")),
    )?;
    Ok(run(&plan).jobs[0].job.runs.expect("it has a lifetime") / SECOND)
}

#[test]
fn a_default_replaces_missing_cells_but_not_those_that_cannot_be_read() {
    for cell in ["", "nan", "N/A", "Unknown"] {
        assert_eq!(seconds_of("or(t, 7)", cell), Ok(7), "{cell}");
    }
    for cell in ["1,5,0", "gpu:2", "4000Mn"] {
        assert!(
            seconds_of("or(t, 7)", cell).is_err_and(|error| error.contains(cell)),
            "{cell}"
        );
    }
}

#[test]
fn a_column_called_base_needs_braces() {
    assert_eq!(seconds_of("{base} + 5", "100"), Ok(105));
    assert!(seconds_of("base + 5", "100").is_err_and(|error| error.contains("`{base}`")));
}

/// The forms are those of `--time` in the manual of `sbatch`.
#[test]
fn two_numbers_are_hours_and_minutes_only_after_days() {
    let seconds = ["1-12:30", "1-12:30:05"].map(|cell| seconds_of("t", cell));
    assert_eq!(seconds, [Ok(131_400), Ok(131_405)]);
    assert!(seconds_of("t", "12:30").is_err_and(|error| error.contains("may be hours")));
}

#[test]
fn times_of_postgresql_and_python_are_read_and_years_of_two_digits_are_not() {
    let seconds = ["1 day", "1 day 02:00:00", "2 days, 2:30:00"].map(|cell| seconds_of("t", cell));
    assert_eq!(seconds, [Ok(86_400), Ok(93_600), Ok(181_800)]);
    assert!(seconds_of("t", "1 day -02:30:00").is_err());
    assert_eq!(seconds_of("t", "1970-01-01 03:00:00+02"), Ok(3_600));
    assert!(
        seconds_of("t - {base}", "30-04-24 23:59:00")
            .is_err_and(|error| error.contains("a valid date"))
    );
}

#[test]
fn the_rules_of_slurm_get_a_warning_in_other_tables() {
    let workload = "{file: jobs.csv, columns: {demand: {cpu: '1'}, arrival: start}}";
    let warnings = |table: &str| {
        plan_of(FOUR, workload, ("jobs.csv", table))
            .unwrap()
            .warnings
            .concat()
    };
    let table = "JobID,start\n1,08:30\n1.1,08:40\n";
    assert!(
        warnings("JobID,start\n1,5\n1.1,6\n").contains("would call steps are left out: 1 (`1.1`)")
    );
    assert_eq!(warnings(&table.replace(',', "|")), "");
    assert_eq!(warnings("start,note\n08:30:00,1:2\n"), "");
    assert!(
        warnings("start,note\n1,a\n,\n").contains("without any value are left out: 1 (`line 3`)")
    );
}

#[test]
fn a_date_that_is_far_too_early_is_named_once() {
    let workload = "{file: jobs.csv, columns: {demand: {cpu: '1'}, arrival: at}}";
    let found = plan_of(
        FOUR,
        workload,
        ("jobs.csv", "at\n2024-05-01\n0001-01-01\n2024-05-02\n"),
    )
    .unwrap_err();
    assert_eq!(
        found
            .matches("more than 100 years after that of line 3")
            .count(),
        1,
        "{found}"
    );
}

#[test]
fn equal_parts_of_a_whole_node_fit_on_it() {
    let workload = "{file: jobs.csv, arrivals: {interval: 9s}, lifetime: 1s, columns: {demand: \
                    {cpu: 64 / n}, parts: n}}";
    let plan = plan_of(
        "{nodes: {a: {cpu: 64}}}",
        workload,
        ("jobs.csv", "n\n3\n6\n7\n11\n"),
    )
    .unwrap();
    assert!(
        run(&plan)
            .jobs
            .iter()
            .all(|job| job.state == JobState::Finished)
    );
}

#[test]
fn kinds_have_different_names_if_one_value_stands_in_different_columns() {
    let workload = "{file: jobs.csv, arrivals: {interval: 1s}, columns: {demand: {cpu: '1'}, \
                    where: {a: a, b: b}}}";
    let plan = plan_of(
        "{nodes: {n: {cpu: 9, a: x, b: x}}}",
        workload,
        ("jobs.csv", "a,b\nx,\n,x\n"),
    )
    .unwrap();
    let names: Vec<&str> = plan
        .workload()
        .unwrap()
        .kinds
        .iter()
        .map(|kind| &*kind.name)
        .collect();
    assert_eq!(names, ["1 cpu, a x", "1 cpu, b x"]);
}

/// The outcome of jobs that arrive in the order of a list. `rest` has the other keys of the
/// workload, and then further sections.
fn listed(nodes: &str, jobs: &str, rest: &str) -> JobsOutcome {
    run_text(&format!(
        "container: {{nodes: {nodes}, edges: [[A, B]]}}\nworkload:\n  order: listed\n  jobs: \
         {jobs}\n  {rest}\n"
    ))
}

#[test]
fn a_run_lasts_until_the_last_node_returns_under_every_strategy() {
    for strategy in ["central", "contract_net", "{central: {at: A}}"] {
        let rest = format!(
            "\nevents: [{{at: 50s, crash: B, lasts: 950s}}]\nbidding: {{strategy: {strategy}}}"
        );
        let outcome = listed(
            "{A: {cpu: 1}, B: {cpu: 0}}",
            "{a: {demand: {cpu: 1}, lifetime: 100s, running: [A]}}",
            &rest,
        );
        assert_eq!(outcome.ended_at, 1_000 * SECOND, "{strategy}");
    }
}

#[test]
fn backfilling_does_not_delay_a_job_that_will_preempt() {
    let jobs = "{low: {demand: {cpu: 2}, lifetime: 1000s}, short: {demand: {cpu: 1}, lifetime: \
                10s, priority: 1}, first: {demand: {cpu: 4}, lifetime: 10s, priority: 1}, later: \
                {demand: {cpu: 1}, lifetime: 900s, priority: 1}}";
    let outcome = listed(
        "{A: {cpu: 4}, B: {cpu: 0}}",
        jobs,
        "when_full: backfill\n  arrivals: {interval: 1s}",
    );
    assert_eq!(outcome.jobs[2].started, Some(11 * SECOND));
}

#[test]
fn a_job_of_several_tasks_waits_for_a_label_if_that_gives_it_enough_capacity() {
    let jobs = "{gang: {demand: {cpu: 2}, replicas: 2, together: true, where: {disk: ssd}}}";
    let rest = "when_full: wait\nevents: [{at: 10s, attributes: {node: A, values: {disk: ssd}}}]";
    let nodes = "{A: {cpu: 4, disk: hdd}, B: {cpu: 1, disk: ssd}}";
    assert_eq!(listed(nodes, jobs, rest).jobs[0].started, Some(10 * SECOND));
    assert!(
        listed(nodes, &jobs.replace("replicas: 2", "replicas: 3"), rest).jobs[0]
            .state
            .is_refused()
    );
}

#[test]
fn a_new_job_does_not_take_capacity_from_a_waiting_one_of_a_higher_priority() {
    let jobs = "{a: {demand: {cpu: 1}, lifetime: 10s}, urgent: {demand: {cpu: 1}, lifetime: 1s, \
                priority: 9, preempts: false}, b: {demand: {cpu: 1}, lifetime: 1h}}";
    let rest = "when_full: wait\n  overtaking: true\n  arrivals: {interval: 5s}";
    let outcome = listed("{A: {cpu: 1}, B: {cpu: 0}}", jobs, rest);
    assert!(outcome.jobs[1].started < outcome.jobs[2].started && outcome.jobs[1].started.is_some());
}

#[test]
fn a_drain_at_the_end_of_a_job_interrupts_neither_this_one_nor_the_next() {
    for strategy in ["central", "{central: {at: B}}"] {
        let jobs = "{a: {demand: {cpu: 1}, lifetime: 10s, running: [A]}, b: {demand: {cpu: 1}, \
                    lifetime: 10s}}";
        let rest = format!(
            "when_full: wait\nevents: [{{at: 10s, drain: A, lasts: 1h}}]\nbidding: {{strategy: \
             {strategy}}}"
        );
        let outcome = listed("{A: {cpu: 1}, B: {cpu: 0}}", jobs, &rest);
        assert!(
            outcome.interrupted.is_empty(),
            "{strategy}: {:?}",
            outcome.interrupted
        );
        assert_eq!(
            (outcome.jobs[0].started, outcome.jobs[0].ended),
            (Some(0), Some(10 * SECOND)),
            "{strategy}"
        );
    }
}

#[test]
fn a_job_does_not_run_on_a_node_that_crashes_when_its_drain_ends() {
    let rest = "when_full: wait\n  arrivals: {interval: 4s}\nbidding: {strategy: {central: {at: \
                A}}}\nevents: [{at: 3s, drain: A, lasts: 5s}, {at: 8s, crash: A}]";
    let outcome = listed(
        "{A: {cpu: 2}, B: {cpu: 1}}",
        "{w: {demand: {cpu: 2}, replicas: 2}}",
        rest,
    );
    assert!(
        outcome
            .jobs
            .iter()
            .all(|job| job.state != JobState::Running),
        "{:?}",
        outcome.jobs
    );
}

#[test]
fn random_crashes_do_not_start_a_node_before_it_joins() {
    let rest = "when_full: wait\nevents: [{at: 60s, join: B}, {rate: 1, until: 50s, crash: any, \
                lasts: 1s}]";
    let outcome = listed(
        "{A: {cpu: 0}, B: {cpu: 1}}",
        "{w: {demand: {cpu: 1}}}",
        rest,
    );
    assert!(
        outcome.jobs[0].started == Some(60 * SECOND) && outcome.interrupted.is_empty(),
        "{:?}",
        outcome.jobs
    );
}

#[test]
fn an_estimate_of_zero_in_a_log_is_no_estimate() {
    let log = "1 0 0 60 1 -1 -1 1 0 -1 1 1 1 1 1 1 -1 -1\n";
    let plan = plan_of(FOUR, "{file: jobs.swf}", ("jobs.swf", log)).unwrap();
    assert_eq!(run(&plan).jobs[0].job.estimate, None);
}
