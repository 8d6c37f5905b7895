//! Means and shares of jobs describe the time from the warm-up to the last generated arrival.

use std::collections::HashMap;

use serde_json::{Value, json};

use crate::place::{Place, summary};

const FOLDER: &str = "output/it/seed0-contract_net-virtual";

/// One node with ten cores, and jobs that hold one of them for a second on average.
fn loss_system(rest: &str) -> String {
    format!(
        "version: 1
name: it
container: {{nodes: {{A: {{cpu: 10}}}}}}
resources: {{cpu: {{}}}}
bidding: {{strategy: central}}
workload: {{jobs: {{vm: {{demand: {{cpu: 1}}}}}}, lifetime: {{exponential: {{mean: 1s}}}}, {rest}}}
"
    )
}

/// Jobs of two tasks on two nodes, with one unit of traffic between them. Three fit at once.
const PAIRS: &str = "version: 1
name: it
container: {nodes: {A: {cpu: 3}, B: {cpu: 3}}, edges: [{from: A, to: B, bw: 5}]}
resources: {cpu: {}, bw: {of: edges}}
bidding: {strategy: contract_net}
workload:
  generate: {nodes: [2, 2], probability: 1, demand: {cpu: 1, bw: 1}}
  apart: true
  arrivals: {rate: 1}
  lifetime: {exponential: {mean: 5s}}
  until: {jobs: 60}
  warm_up: 20s
";

type Row = HashMap<String, String>;

fn rows(place: &Place, file: &str) -> Vec<Row> {
    let table = csv::Reader::from_path(place.path(file)).unwrap();
    table.into_deserialize().map(Result::unwrap).collect()
}

fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().unwrap()
}

fn assert_near(found: &Value, expected: f64, tolerance: f64) {
    let distance = (found.as_f64().unwrap() - expected).abs();
    assert!(distance < tolerance, "{found} is not {expected}");
}

/// The share of jobs that so many servers refuse at an offered load: Erlang's loss formula.
fn erlang_b(servers: u32, load: f64) -> f64 {
    let mut refused = 1.0;
    for server in 1..=servers {
        refused = load * refused / (f64::from(server) + load * refused);
    }
    refused
}

#[test]
fn utilisation_and_refusals_follow_erlangs_loss_formula_up_to_tenfold_overload() {
    let text = loss_system("arrivals: {rate: 1}, until: {jobs: 30000}, warm_up: 5s");
    let place = Place::with(&[("it.yaml", &text)]);
    let ended =
        place.run("sweep --no-charts it.yaml --seeds 1 --vary workload.arrivals.rate=2,10,100");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let runs = rows(&place, "output/it-by-rate/sweep/runs.csv");
    assert_eq!(runs.len(), 3);
    for run in runs {
        let load = number(&run, "workload.arrivals.rate");
        let refused = erlang_b(10, load);
        let busy = load * (1.0 - refused) / 10.0;
        assert_near(&json!(number(&run, "refused_share")), refused, 0.01);
        assert_near(&json!(number(&run, "allocated.cpu")), busy, 0.01);
    }
}

#[test]
fn the_means_of_a_run_follow_from_its_table_of_jobs() {
    let place = Place::with(&[("it.yaml", PAIRS)]);
    let ended = place.run("run --no-charts --format json it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let found = ended.json_lines().remove(0);
    let jobs = rows(&place, &format!("{FOLDER}/jobs.csv"));
    let from = 20_000.0;
    let until = number(jobs.last().unwrap(), "arrives_ms");

    let mut running_ms = 0.0;
    let mut waits = Vec::new();
    let mut lifetimes_ms = 0.0;
    for job in jobs.iter().filter(|job| job["state"] == "finished") {
        let started = number(job, "started_ms");
        let ended = number(job, "ended_ms");
        running_ms += (ended.min(until) - started.max(from)).max(0.0);
        if number(job, "arrives_ms") >= from {
            waits.push(started - number(job, "arrives_ms"));
            lifetimes_ms += ended - started;
        }
    }
    let running = running_ms / (until - from);
    let measured = jobs.iter().filter(|job| number(job, "arrives_ms") >= from);
    let measured = measured.count() as f64;
    let accepted = waits.len() as f64;

    assert_eq!(found["jobs"]["arrived"], 60);
    assert_near(&found["measurement"]["jobs"]["arrived"], measured, 0.5);
    assert_near(&found["allocated"]["cpu"], running / 3.0, 1e-6);
    assert_near(&found["acceptance_ratio"], accepted / measured, 1e-6);
    let revenue = 3.0 * lifetimes_ms / (until - from);
    assert_near(&found["average_revenue"], revenue, 1e-6);
    let wait = waits.iter().sum::<f64>() / accepted;
    assert_near(&found["time_to_place_ms"]["mean"], wait, 1e-6);
    // A link is reserved a few messages before its job starts.
    let link = &rows(&place, &format!("{FOLDER}/links.csv"))[0];
    assert_near(&json!(number(link, "mean[bw]")), running, 0.05);
}

#[test]
fn the_traffic_of_a_steady_stream_does_not_depend_on_its_start_or_its_end() {
    // All jobs are alike, and cost the same messages.
    let text = "version: 1
name: it
container: {nodes: {A: {cpu: 99}, B: {cpu: 0}}, edges: [[A, B]]}
resources: {cpu: {}}
bidding: {strategy: contract_net}
network: {latency: 1ms}
workload: {jobs: {vm: {demand: {cpu: 1}, entry: [B]}}, arrivals: {interval: 1s}, lifetime: 5500ms}
";
    let [short, long] = [(21, 10), (61, 30)].map(|(jobs, warm_up)| {
        let options = format!("--set workload.until.jobs={jobs} --set workload.warm_up={warm_up}s");
        summary(text, &options)
    });
    let rate = long["kbit_per_s"]["per_node"].as_f64().unwrap();
    assert_near(&short["kbit_per_s"]["per_node"], rate, rate / 100.0);
    let each = long["messages"].as_f64().unwrap() / 61.0;
    assert_near(&short["messages_per_job"], each, 1e-6);
}

#[test]
fn a_trace_and_a_batch_are_measured_until_their_last_job_ends() {
    let batch = loss_system("until: {jobs: 5}").replace("{exponential: {mean: 1s}}", "1s");
    assert_eq!(summary(&batch, "")["allocated"]["cpu"], 0.5);

    let trace = batch.replace(
        "jobs: {vm: {demand: {cpu: 1}}}",
        "file: jobs.csv, columns: {arrival: at, demand: {cpu: cores}}",
    );
    let place = Place::with(&[("it.yaml", &trace), ("jobs.csv", "at,cores\n0,2\n1,6\n")]);
    for (warm_up, allocated) in [("0s", 0.4), ("750ms", 0.52)] {
        let ended = place.run(&format!(
            "run --no-charts --format json it.yaml --set workload.warm_up={warm_up}"
        ));
        assert_near(&ended.json_lines()[0]["allocated"]["cpu"], allocated, 1e-9);
    }
}

#[test]
fn a_warm_up_that_leaves_nothing_to_measure_is_refused() {
    let stream = loss_system("arrivals: {interval: 1s}, until: {jobs: 11}, warm_up: 5s");
    let batch = loss_system("until: {jobs: 11}, warm_up: 5s");
    let with_entities = format!(
        "{}entities: {{car: {{way: [[0s, 0, 0], [20s, 9, 0]]}}}}\nclusters: {{leaders: [A]}}",
        stream.replace("cpu: 10", "cpu: 10, x: 0, y: 0")
    );
    let framework = stream.replace(
        "workload: ",
        "frameworks:\n f:\n  host: {cpu: 1}\n  workload: ",
    );
    for (text, options, reason) in [
        (
            &stream,
            "--set workload.warm_up=10s",
            "last job arrives at 10",
        ),
        (&stream, "--set run.until.time=4s", "the run ends at 4"),
        (&batch, "", "all jobs arrive at once"),
        (&with_entities, "", "entities have no warm-up"),
        (&framework, "", "frameworks have no warm-up"),
    ] {
        let ended = Place::with(&[("it.yaml", text)]).run(&format!("run it.yaml {options}"));
        assert_eq!(ended.code, Some(2), "{ended:?}");
        assert!(ended.error.contains(reason), "{ended:?}");
    }
}

#[test]
fn a_run_that_ends_during_the_warm_up_has_no_means_and_says_so() {
    let place = Place::with(&[("it.yaml", PAIRS)]);
    let ended = place.run("run --no-charts --format json it.yaml --set run.until.messages=20");
    let found = ended.json_lines().remove(0);
    assert_eq!(found["allocated"], json!({}));
    assert!(found["notices"].to_string().contains("warm_up"), "{found}");
    let report = place.run(&format!("report {}", found["output"].as_str().unwrap()));
    assert_eq!(report.code, Some(0), "{report:?}");
}
