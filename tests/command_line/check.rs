//! `huddle check`: proofs, counterexamples, and their replay, as a user meets them.

use std::fs;

use serde_json::{Value as Json, json};

use crate::place::{BAD, Place, ROW};

pub const PAIR: &str = "\
version: 1
name: pair
container:
  nodes: {A: {type: a, zone: east, rank: 0}, B: {type: a, zone: west, rank: 5}, C: {type: a, zone: \
                        east, rank: 6}}
  edges: [[A, B], [B, C], [C, A]]
request: {nodes: {x: {type: t}, y: {type: t}}}
mapping: {t: a}
conditions:
  - gte: {node: x, attribute: rank, value: 0}
  - gte: {node: y, attribute: rank, value: 0}
  - nshare: {nodes: [x, y], attribute: zone}
";

/// The same with equal bids, so that the outcome of `classic` depends on the order of messages.
pub fn unstable_pair() -> String {
    format!("{PAIR}credits: '1'\n")
}

#[test]
fn a_proof_ends_with_0_and_shows_the_number_of_states() {
    let place = Place::with(&[("pair.yaml", PAIR)]);
    let ended = place.run("check pair.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        ended.output.contains("proven") && ended.output.contains("states (all of them)"),
        "{ended:?}"
    );
    let json = &place.run("check --format json pair.yaml").json_lines()[0];
    assert_eq!(
        (json["proven"].as_bool(), json["finding"].as_str()),
        (Some(true), Some("converges"))
    );
    assert!(!place.path("output").exists(), "there is nothing to save");
}

#[test]
fn a_check_says_if_an_outcome_breaks_a_condition() {
    let place = Place::with(&[("pair.yaml", PAIR)]);
    let broken = |options| {
        place
            .run(&format!("check --format json {options} pair.yaml"))
            .json_lines()[0]["violations"]
            .clone()
    };
    assert_eq!(broken(""), serde_json::json!([]));
    let found = broken("--strategy cbba");
    assert!(
        found[0]
            .as_str()
            .is_some_and(|text| text.contains("nshare"))
            && found[1].is_null(),
        "{found}"
    );
    let ended = place.run("check --strategy cbba pair.yaml");
    assert!(
        ended.code == Some(1)
            && ended
                .output
                .contains("failed: nodes agree on an outcome that is not valid"),
        "{ended:?}"
    );
}

#[test]
fn a_check_fails_if_the_one_outcome_misses_an_expectation_and_names_those_that_it_cannot_judge() {
    let check = |expect: &str, options: &str| {
        let scenario = format!(
            "{{version: 1, name: it, mapping: {{t: host}}, expect: {{{expect}}},
            container: {{nodes: {{near: {{type: host}}, far: {{type: host}}}}, edges: [[near, far]]}},
            request: {{nodes: {{web: {{type: t, scores: {{near: 5, far: 3}}}}}}}}}}"
        );
        Place::with(&[("it.yaml", &scenario)]).run(&format!("check it.yaml {options}"))
    };
    // If `near` crashes, `far` takes over. Expectations are about runs without crashes.
    for options in ["", "--crashes 1"] {
        let met = check(
            "stitching: {web: near}, optimal: true, messages: {at_most: 0}",
            options,
        );
        assert!(
            met.code == Some(0)
                && met
                    .output
                    .contains("unchecked what is expected of messages;"),
            "{met:?}"
        );
    }
    for expect in [
        "stitching: {web: far}",
        "welfare: {at_least: 6}",
        "verdict: oscillating",
    ] {
        let missed = check(expect, "");
        assert!(
            missed.code == Some(1) && missed.output.contains("unmet"),
            "{missed:?}"
        );
    }
    let json = &check("welfare: 3", "--format json").json_lines()[0];
    assert!(
        json["proven"] == false && json["unmet"][0]["found"] == 5.0,
        "{json}"
    );
}

#[test]
fn a_counterexample_ends_with_1_and_replays_with_charts_to_the_same_end() {
    let place = Place::with(&[("pair.yaml", &unstable_pair())]);
    let ended = place.run("check --strategy classic --max-states 2000 --format json pair.yaml");
    assert_eq!(ended.code, Some(1), "{ended:?}");
    let found = &ended.json_lines()[0];
    let file = found["schedules"][0]["file"]
        .as_str()
        .expect("a schedule was saved");
    let replayed = place.run(&format!(
        "run --strategy classic --format json pair.yaml --schedule {file}"
    ));
    assert_eq!(replayed.code, Some(0), "{replayed:?}");
    let expected = match found["finding"].as_str() {
        Some("endless") => "oscillating",
        Some("disagreement") => "disagreement",
        _ => "converged",
    };
    let run = &replayed.json_lines()[0];
    assert_eq!(run["verdict"].as_str(), Some(expected));
    let folder = place.path(run["output"].as_str().expect("the folder is told"));
    for name in ["convergence.svg", "stability.png", "events.parquet"] {
        assert!(folder.join(name).exists(), "{name} is missing");
    }
}

#[test]
fn too_many_states_end_with_1_unless_a_search_was_requested() {
    let place = Place::with(&[("pair.yaml", PAIR)]);
    let undecided = place.run("check --max-states 20 pair.yaml");
    assert_eq!(undecided.code, Some(1), "{undecided:?}");
    assert!(undecided.output.contains("not proven"), "{undecided:?}");
    let searched = place.run("check --max-states 20 --random-schedules 5 pair.yaml");
    assert_eq!(searched.code, Some(0), "{searched:?}");
    assert!(
        searched
            .output
            .contains("5 schedules from seed 0: a search, not a proof"),
        "{searched:?}"
    );
}

#[test]
fn bad_scenarios_and_bad_schedules_end_with_2() {
    let place = Place::with(&[("pair.yaml", PAIR), ("bad.yaml", BAD)]);
    assert_eq!(place.run("check pair.yaml bad.yaml").code, Some(2));
    fs::write(
        place.path("early.yaml"),
        "version: 1\nscenario: pair\nstrategy: coalition\nsteps:\n  - {node: A, from: B, message: \
         1}\n",
    )
    .unwrap();
    let ended = place.run("run pair.yaml --schedule early.yaml");
    assert_eq!(
        (ended.code, ended.output.as_str()),
        (Some(2), ""),
        "{ended:?}"
    );
    assert!(
        ended.error.contains("step 1: no message 1 from `B` to `A`"),
        "{ended:?}"
    );
    assert_eq!(
        place.run("run pair.yaml --schedule missing.yaml").code,
        Some(2)
    );
    let other = place.run("run pair.yaml --schedule pair.yaml").error;
    assert!(
        other.starts_with("error: schedule pair.yaml: line 2 column 1: unknown field `name`"),
        "{other}"
    );
    assert!(
        other.contains("--> pair.yaml:2:1") && !other.contains("<input>"),
        "{other}"
    );
    assert!(!place.path("output/pair/schedule-early").exists());
}

#[test]
fn a_proof_with_faults_shows_the_faults_and_the_outcomes_of_survivors() {
    let two = PAIR
        .replace(", C: {type: a, zone: east, rank: 6}", "")
        .replace(", [B, C], [C, A]", "");
    let place = Place::with(&[("two.yaml", &two)]);
    let ended = place.run("check --losses 1 two.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(
        ended
            .output
            .contains("at most 1 loss of messages or acknowledgements"),
        "{ended:?}"
    );
    let ended = place.run("check --crashes 1 two.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    for told in [
        "one outcome for each set of surviving nodes",
        "at most 1 crash without restart",
        "without A: ",
        "without B: ",
    ] {
        assert!(
            ended.output.contains(told),
            "`{told}` is missing: {ended:?}"
        );
    }
    let restarts = place.run("check --crashes 1 --restarts two.yaml").output;
    assert!(
        restarts.contains("at most 1 crash, followed by a restart without memory"),
        "{restarts}"
    );
    let alarmed = place.run("check --false-alarms 1 two.yaml");
    assert_eq!(alarmed.code, Some(0), "{alarmed:?}");
    assert!(
        alarmed
            .output
            .contains("at most 1 false alarm of a failure detector"),
        "{alarmed:?}"
    );
    let cut = place
        .run("check --crashes 1 --restarts --max-states 5 two.yaml")
        .output;
    assert!(cut.contains(" states found so far, then stopped"), "{cut}");
    let found = &place
        .run("check --losses 1 --crashes 1 --restarts --format json two.yaml")
        .json_lines()[0];
    assert_eq!(
        (found["proven"].as_bool(), found["restarts"].as_bool()),
        (Some(true), Some(true))
    );
    assert_eq!(
        (found["losses"].as_u64(), found["crashes"].as_u64()),
        (Some(1), Some(1))
    );
    assert_eq!(
        found["outcomes"].as_array().map(Vec::len),
        Some(1),
        "whoever crashed came back: {found}"
    );
    assert_eq!(
        place.run("check --restarts two.yaml").code,
        Some(2),
        "nobody crashes"
    );
}

#[test]
fn a_counterexample_with_a_lost_message_replays_with_charts() {
    let place = Place::with(&[("pair.yaml", &unstable_pair())]);
    // Counterexamples drawn at random: nearly each of them has its fault.
    let check = "check --strategy classic --max-states 1 --losses 2 --random-schedules 20 --format json --seed";
    let lossy = (0..20).find_map(|seed| {
        let found = place
            .run(&format!("{check} {seed} pair.yaml"))
            .json_lines()
            .remove(0);
        let schedules = found["schedules"].as_array().cloned().unwrap_or_default();
        let mut files = schedules
            .iter()
            .filter_map(|schedule| schedule["file"].as_str().map(str::to_owned));
        files.find(|file| {
            fs::read_to_string(place.path(file))
                .unwrap()
                .contains("lost: true")
        })
    });
    let file = lossy.expect("some counterexample has a loss in it");
    let replayed = place.run(&format!(
        "run --strategy classic --format json pair.yaml --schedule {file}"
    ));
    assert_eq!(replayed.code, Some(0), "{replayed:?}");
    let run = &replayed.json_lines()[0];
    let folder = place.path(run["output"].as_str().expect("the folder is told"));
    assert!(folder.join("convergence.svg").exists() && folder.join("stability.png").exists());
    let events = place.run(&format!(
        "run --strategy classic --format json --no-charts --record-format csv pair.yaml --schedule {file}"
    ));
    let folder = place.path(events.json_lines()[0]["output"].as_str().unwrap());
    let events = fs::read_to_string(folder.join("events.csv")).unwrap();
    assert!(events.contains(",lost,"), "the loss is recorded: {events}");
}

#[test]
fn a_crash_that_splits_the_network_for_ever_lets_each_side_run_the_job() {
    let jobs = "\
version: 1
name: path
container: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: 1}}, edges: [[A, B], [B, C]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 1}}
bidding: {strategy: contract_net}
";
    let ended = Place::with(&[("path.yaml", jobs)]).run("check --crashes 1 path.yaml");
    assert_eq!(ended.code, Some(0), "{}", ended.output);
    assert!(
        ended
            .output
            .contains("proven: every job is placed whole and once"),
        "{}",
        ended.output
    );
}

#[test]
fn jobs_with_too_many_states_are_tried_at_random() {
    let jobs = "\
version: 1
name: jobs
container: {nodes: {A: {cpu: 1}, B: {cpu: 1}, C: {cpu: 1}}, edges: [[A, B], [B, C]]}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 2}}
bidding: {strategy: {contract_net: {reach: 1}}}
";
    let place = Place::with(&[("jobs.yaml", jobs)]);
    let check = "check --max-states 100 --losses 1 --random-schedules 20 jobs.yaml";
    let ended = place.run(check);
    assert_eq!(ended.code, Some(0), "{}{}", ended.output, ended.error);
    assert!(ended.output.contains("20 schedules"), "{}", ended.output);
    assert_eq!(
        place
            .run(&check.replace("--random-schedules 20 ", "--random-schedules 0 "))
            .code,
        Some(1),
        "nothing was searched"
    );
}

const TWO: &str = "\
version: 1
name: two
container: {nodes: {A: {type: a, rank: 3}, B: {type: a, rank: 2}}, edges: [[A, B]]}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
conditions: [{gte: {node: x, attribute: rank, value: 0}}]
run: {repeat: 3}
";

#[test]
fn faults_that_come_together_give_no_counterexample_that_a_detector_would_mend() {
    let place = Place::with(&[("two.yaml", TWO)]);
    // A late packet makes a crashed node look alive; and two nodes that have restarted give each
    // other up.
    for faults in [
        "--crashes 1 --false-alarms 1",
        "--crashes 2 --restarts --losses 2 --strategy contract_net",
    ] {
        let ended = place.run(&format!("check two.yaml {faults}"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

#[test]
fn a_replay_is_one_run_and_judges_only_the_nodes_that_are_left() {
    let schedule = "version: 1\nscenario: two\nstrategy: coalition\nresilient: true\nsteps: \
                    [{node: A, start: true}, {node: B, start: true}, {node: A, crash: true}, \
                    {node: B, timer: 0}, {node: B, notices: A, incarnation: 1}, {node: B, timer: \
                    0}]";
    let place = Place::with(&[("two.yaml", TWO), ("crash.yaml", schedule)]);
    let ended = place.run("run two.yaml --no-charts --schedule crash.yaml --format json");
    assert_eq!(
        (ended.code, ended.json_lines().len()),
        (Some(0), 1),
        "{ended:?}"
    );
}

#[test]
fn nothing_is_checked_unless_all_scenarios_can_be() {
    let lossy = TWO.replace("name: two", "name: lossy\nnetwork: {loss: 0.1}");
    let place = Place::with(&[
        ("two.yaml", TWO),
        ("again.yaml", TWO),
        ("lossy.yaml", &lossy),
    ]);
    for (other, reason) in [
        ("again.yaml", "the same folder"),
        ("lossy.yaml", "lossy.yaml: `lossy` has faults"),
    ] {
        let ended = place.run(&format!("check two.yaml {other}"));
        assert!(
            ended.code == Some(2) && ended.output.is_empty() && ended.error.contains(reason),
            "{ended:?}"
        );
    }
}

#[test]
fn a_search_whose_schedules_do_not_end_is_no_success() {
    let place = Place::with(&[(
        "never.yaml",
        include_str!("../../scenarios/never-settles.yaml"),
    )]);
    let ended = place
        .run("check never.yaml --set bidding.auction.dutch.duration=50ms --random-schedules 1");
    assert!(
        ended.code == Some(1) && ended.output.contains("did not end"),
        "{ended:?}"
    );
}

#[test]
fn jobs_that_fill_a_node_exactly_or_must_wait_are_no_counterexamples() {
    let preempts = "low: {demand: {cpu: 4.1}, replicas: 2, running: [A, B]}, high: {demand: {cpu: \
                    4.1}, priority: 1}";
    for jobs in ["big: {demand: {cpu: 4.1}}", preempts] {
        let text = format!(
            "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 4.1}}, B: {{cpu: 4.1}}}}, \
             edges: [[A, B]]}}, resources: {{cpu: {{}}}},
            workload: {{order: listed, jobs: {{{jobs}}}}}, bidding: {{strategy: contract_net}}}}"
        );
        let ended = Place::with(&[("it.yaml", &text)]).run("check it.yaml");
        assert_eq!(ended.code, Some(0), "{jobs}: {ended:?}");
    }
}

#[test]
fn a_request_for_room_that_is_three_leases_late_gives_no_task_room_twice() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 4}, B: {cpu: 1}}, edges: [[A, \
                B]]}, resources: {cpu: {}},
        workload: {jobs: {pair: {demand: {cpu: 1}, lifetime: 30s, replicas: 2, together: true}}, \
                arrivals: {rate: 1}, until: {jobs: 2}},
        bidding: {strategy: contract_net}}";
    let ended = Place::with(&[("it.yaml", text)]).run("check --losses 1 it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_job_that_runs_from_the_start_passes_the_check() {
    let scenario = "version: 1
name: running
container: {nodes: {a: {cpu: 1}, b: {cpu: 1}}, edges: [[a, b]]}
resources: {cpu: {}}
workload: {order: listed, jobs: {web: {demand: {cpu: 1}, running: [b]}}}
bidding: {strategy: contract_net}
";
    let place = Place::with(&[("running.yaml", scenario)]);
    for faults in ["", "--crashes 1"] {
        let ended = place.run(&format!("check running.yaml {faults}"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

#[test]
fn in_a_check_a_dutch_clock_reaches_every_bid() {
    let text = format!("{ROW}bidding: {{start: 1s, auction: {{dutch: {{duration: 800ms}}}}}}");
    let place = Place::with(&[("it.yaml", &text)]);
    for strategy in ["coalition", "cbba", "classic", "classic_sync"] {
        let ended = place.run(&format!(
            "check it.yaml --random-schedules 20 --strategy {strategy}"
        ));
        assert!(
            ended.output.contains("x → A") && !ended.output.contains("nothing stitched"),
            "{ended:?}"
        );
    }
}

#[test]
fn crashes_are_not_explored_for_a_request_that_all_nodes_must_answer() {
    let ended = Place::with(&[("pair.yaml", PAIR)])
        .run("check pair.yaml --strategy contract_net --crashes 1");
    assert!(
        ended.code == Some(2) && ended.error.contains("all nodes must respond"),
        "{ended:?}"
    );
}

#[test]
fn the_counterexamples_of_a_dutch_auction_can_be_replayed() {
    let scenario = "version: 1\nname: dutch
container: {nodes: {A: {type: a, rank: 2}, B: {type: a, rank: 2}}, edges: [[A, B]]}
request: {nodes: {x: {type: t}, y: {type: t}}}\nmapping: {t: a}
conditions: [gte: {node: x, attribute: rank, value: 1}, gte: {node: y, attribute: rank, value: 1}]
bidding: {strategy: classic, auction: {dutch: {duration: 1s}}}";
    let place = Place::with(&[("dutch.yaml", scenario)]);
    assert_eq!(
        place.run("check dutch.yaml --random-schedules 50").code,
        Some(1)
    );
    let stitchings = [1, 2].map(|number| {
        let schedule = format!("output/dutch/check-classic-{number}.yaml");
        let ended = place.run(&format!(
            "run dutch.yaml --no-charts --format json --schedule {schedule}"
        ));
        assert_eq!(ended.error, "");
        ended.json_lines()[0]["stitching"].clone()
    });
    assert_ne!(stitchings[0], stitchings[1]);
}

#[test]
fn a_node_that_crashes_in_a_schedule_is_no_part_of_the_optimum_and_no_rival() {
    let scenario = "{version: 1, name: it, container: {nodes: {A: {type: a}, B: {type: a}}, \
                    edges: [[A, B]]},
        request: {nodes: {x: {type: t, scores: {A: 1, B: 5}}}}, mapping: {t: a}, expect: \
                    {optimality: {at_least: 1}}}";
    let schedule = "{version: 1, scenario: it, strategy: coalition, resilient: true, steps: [
        {node: B, crash: true}, {node: A, start: true}, {node: A, notices: B, incarnation: 1}]}";
    let place = Place::with(&[("it.yaml", scenario), ("crash.yaml", schedule)]);
    let ended = place.run("run it.yaml --no-charts --schedule crash.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let ended = place.run("explain output/it/schedule-crash");
    assert!(
        ended.code == Some(0) && !ended.output.contains("not the best"),
        "{ended:?}"
    );
}

#[test]
fn a_check_of_jobs_names_their_seed_and_the_warnings_and_refuses_what_cannot_run() {
    let jobs = "version: 1\nname: jobs\ncontainer: {nodes: {A: {cpu: 1}}}\nresources: {cpu: {}}
bidding: {strategy: contract_net}
credits: rnak
workload: {seed: 5, order: listed, jobs: {web: {demand: {cpu: 1}}}}";
    let place = Place::with(&[("jobs.yaml", jobs)]);
    let json = &place
        .run("check --seed 3 --format json jobs.yaml")
        .json_lines()[0];
    assert!(
        json["seed"] == 5 && json["notices"].to_string().contains("rnak"),
        "{json}"
    );
    assert_eq!(
        place
            .run("check --set workload.when_full=backfill jobs.yaml")
            .code,
        Some(2)
    );
}

#[test]
fn the_outcome_is_judged_even_if_no_simulated_run_would_reach_it() {
    let scenario = "version: 1\nname: it
container: {nodes: {A: {type: a}, B: {type: a}}, edges: [[A, B]]}
request: {nodes: {x: {type: t, scores: {A: 1, B: 5}}}}\nmapping: {t: a}
network: {latency: 10ms}
expect: {stitching: {x: B}}";
    let place = Place::with(&[("it.yaml", scenario)]);
    let check = |options: &str| place.run(&format!("check it.yaml {options}"));

    let right = check("--set run.until.time=1ms");
    assert_eq!(right.code, Some(0), "{right:?}");

    let wrong = check("--set run.until.time=1ms --set expect.stitching.x=A");
    assert!(
        wrong.code == Some(1) && wrong.output.contains("not the expected one"),
        "{wrong:?}"
    );

    // No simulated run would let a message arrive.
    let slow = "--set run.until.time=1ms --set network.latency=40000000s";
    assert_eq!(check(slow).code, Some(0));
    let wrong = check(&format!("{slow} --set expect.stitching.x=A"));
    assert!(
        wrong.code == Some(1) && wrong.output.contains("not the expected one"),
        "{wrong:?}"
    );
}

/// Two lots under `prices`. Their prices depend on who bids first, but their holders do not.
const LOTS: &str = "\
version: 1
name: lots
container:
  nodes: {A: {type: host}, B: {type: host}, C: {type: host}}
  edges: [[A, B], [B, C]]
request:
  nodes:
    x: {type: lot, scores: {A: 10, B: 8, C: 3}}
    y: {type: lot, scores: {A: 4, B: 7, C: 5}}
mapping: {lot: host}
capacity: 1
network: {latency: {uniform: [1ms, 50ms]}}
bidding: {strategy: prices, payment: price, start: {uniform: [0ms, 100ms]}}
";

#[test]
fn the_range_of_the_revenue_is_that_of_simulated_runs() {
    let place = Place::with(&[("lots.yaml", LOTS)]);
    let ended = place.run("check lots.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(!ended.output.contains("same outcome"), "{ended:?}");

    let runs = place.run("run lots.yaml --seeds 100 --no-charts --record summary --format json");
    let revenues = runs.json_lines();
    let revenues = revenues.iter().filter_map(|it| it["revenue"].as_f64());
    let lowest = revenues.clone().reduce(f64::min).unwrap();
    let highest = revenues.reduce(f64::max).unwrap();
    assert!(lowest < highest);

    let json = &place.run("check --format json lots.yaml").json_lines()[0];
    let range = &json["payments"]["revenue"];
    assert_eq!(range["lowest"], lowest, "{json}");
    // The dearest end needs an order of messages that is rare in a simulation.
    assert!(range["highest"].as_f64().unwrap() >= highest, "{json}");
}

#[test]
fn a_run_whose_payments_miss_an_expectation_fails_the_check_and_can_be_replayed() {
    let place = Place::with(&[("lots.yaml", LOTS)]);
    let found = &place.run("check --format json lots.yaml").json_lines()[0]["payments"];
    let bounds = |range: &Json| ["lowest", "highest"].map(|key| range[key].as_f64().unwrap());
    let [lowest, highest] = bounds(&found["revenue"]);
    let [_, most_of_a] = bounds(&found["holders"]["A"]);
    let check = |expect: &str| {
        let place = Place::with(&[("lots.yaml", &format!("{LOTS}expect: {{{expect}}}"))]);
        (place.run("check --format json lots.yaml"), place)
    };

    let (met, _) = check(&format!(
        "revenue: {{at_least: {lowest}, at_most: {highest}}}"
    ));
    assert_eq!(met.code, Some(0), "{met:?}");
    assert_eq!(met.json_lines()[0]["not_checked"], json!([]));
    for expect in [
        format!("revenue: {{at_least: {}}}", lowest + 1e-4),
        format!("revenue: {{at_most: {}}}", highest - 1e-4),
        format!("utility: {{A: {{at_least: {}}}}}", 10.0 - most_of_a + 1e-4),
    ] {
        let (missed, place) = check(&expect);
        assert_eq!(missed.code, Some(1), "{expect}: {missed:?}");
        let json = &missed.json_lines()[0];
        let schedule = json["schedules"][0]["file"].as_str().unwrap();
        let replay = place.run(&format!(
            "run lots.yaml --no-charts --format json --schedule {schedule}"
        ));
        assert_eq!(replay.json_lines()[0]["expectations"], json["unmet"]);
    }
}

/// Three bidders in a line, under `ascending`.
fn one_lot(values: [i32; 3], lot: &str, bidding: &str, expect: &str) -> Place {
    let [a, b, c] = values;
    let scenario = format!(
        "version: 1
name: lot
container: {{nodes: {{A: {{type: h}}, B: {{type: h}}, C: {{type: h}}}}, edges: [[A, B], [B, C]]}}
request: {{nodes: {{lot: {{type: t, scores: {{A: {a}, B: {b}, C: {c}}}, {lot}}}}}}}
mapping: {{t: h}}
bidding: {{gossip_interval: 0ms, {bidding}}}
expect: {{{expect}}}"
    );
    Place::with(&[("lot.yaml", &scenario)])
}

#[test]
fn one_lot_is_proven_to_cost_the_second_best_value_or_the_reserve() {
    for (values, lot, price) in [
        ([9, 4, 7], "", 7),
        ([9, 4, 7], "reserve: 8", 8),
        ([-2, -9, -5], "", -5),
        ([-2, -9, -5], "reserve: -10", -5),
        ([-2, -9, -5], "reserve: -4", -4),
    ] {
        for increment in [3, 5, 20] {
            let bidding =
                format!("strategy: {{ascending: {{increment: {increment}}}}}, payment: price");
            let place = one_lot(values, lot, &bidding, &format!("revenue: {price}"));
            let json = &place.run("check --format json lot.yaml").json_lines()[0];
            assert_eq!(json["proven"], true, "{json}");
            let price = f64::from(price);
            assert_eq!(
                json["payments"]["revenue"],
                json!({"lowest": price, "highest": price})
            );
        }
    }
}

#[test]
fn a_strategy_whose_outcome_may_vary_is_judged_by_expectations_too() {
    let robots = "version: 1
name: robots
container:
  nodes: {A: {type: r, x: 0, y: 0, speed: 1}, B: {type: r, x: 4, y: 0, speed: 1}}
  edges: [[A, B]]
request: {nodes: {near: {type: t, x: 1, y: 0}, far: {type: t, x: 5, y: 0}}}
mapping: {t: r}
routes: {objective: makespan}
bidding: {strategy: exchange}
expect: {stitching: {near: B}}";
    let missed = Place::with(&[("robots.yaml", robots)]).run("check robots.yaml");
    assert!(
        missed.code == Some(1) && missed.output.contains("--schedule"),
        "{missed:?}"
    );
}

#[test]
fn standing_bids_are_judged_in_every_run() {
    let bidding = "strategy: {ascending: {increment: 3}}, payment: first_price";
    let check = |values, expect| one_lot(values, "", bidding, expect).run("check lot.yaml");
    let met = check([20, 4, 7], "revenue: {at_least: 7}");
    assert!(
        met.code == Some(0) && met.output.contains("A pays 9"),
        "{met:?}"
    );
    assert_eq!(check([20, 4, 7], "revenue: 20").code, Some(1));
}

#[test]
fn payments_that_follow_from_the_stitching_have_no_range() {
    let place = Place::with(&[("lots.yaml", LOTS)]);
    let ended = place.run("check lots.yaml --set bidding.payment=vcg");
    assert!(ended.output.contains("same outcome"), "{ended:?}");
    assert!(!ended.output.contains("revenue"), "{ended:?}");
}

#[test]
fn an_expectation_that_only_some_runs_need_to_meet_fails_a_check_only_if_none_does() {
    let check = |expect: &str| {
        let scenario =
            format!("{LOTS}run: {{repeat: 10}}\nexpect: {{runs: {{at_least: 50%}}, {expect}}}");
        Place::with(&[("lots.yaml", &scenario)]).run("check --format json lots.yaml")
    };
    let never = check("revenue: {at_least: 100}");
    assert_eq!(never.code, Some(1), "{never:?}");
    let lowest = &never.json_lines()[0]["payments"]["revenue"]["lowest"];
    let sometimes = check(&format!("revenue: {{at_most: {lowest}}}"));
    assert_eq!(sometimes.code, Some(0), "{sometimes:?}");
    assert_eq!(sometimes.json_lines()[0]["not_checked"], json!(["revenue"]));
}
