//! Which column of a table has which role and unit, and the line that says so. Random tables are
//! judged by the numbers from which they were written.

mod bids;
mod fleets;

use huddle_sim::Registry;
use huddle_sim::model::Value;
use huddle_sim::plan::{Plan, SECOND};
use huddle_sim::scenario::{Overrides, load_text};
use itertools::Itertools;
use rand::seq::SliceRandom;
use rand_chacha::ChaCha8Rng;

use crate::support::run;

/// Reads a scenario beside the tables `a.csv` and `b.csv`.
fn load(tables: &[&str], scenario: &str) -> Result<Plan, String> {
    let folder = tempfile::tempdir().unwrap();
    for (name, table) in ["a.csv", "b.csv"].iter().zip(tables) {
        std::fs::write(folder.path().join(name), table).unwrap();
    }
    let text = format!("version: 1\nname: tables\n{scenario}");
    let file = folder.path().join("tables.yaml");
    let specs = Registry::default().specs();
    load_text(&text, &file, &Overrides::default(), &specs).map_err(|found| found.to_string())
}

#[track_caller]
fn plan(tables: &[&str], scenario: &str) -> Plan {
    load(tables, scenario).unwrap_or_else(|found| panic!("{found}"))
}

#[track_caller]
fn assert_refused(tables: &[&str], scenario: &str, expected: &[&str]) {
    let Err(found) = load(tables, scenario) else {
        panic!("{tables:?} is read, in spite of {expected:?}")
    };
    for part in expected {
        assert!(found.contains(part), "{part}: {found}");
    }
}

/// A table with these columns in a random order. Each is a heading and its cells.
fn shuffled(mut columns: Vec<(String, Vec<String>)>, random: &mut ChaCha8Rng) -> String {
    columns.shuffle(random);
    let header = columns.iter().map(|(heading, _)| heading).join(",");
    let row = |row: usize| columns.iter().map(|(_, cells)| &cells[row]).join(",");
    let rows = (0..columns[0].1.len()).map(row);
    [header].into_iter().chain(rows).join("\n")
}

/// A table of so many hosts.
fn hosts(count: usize) -> String {
    let rows = (0..count).map(|row| format!("h{row},host,4\n"));
    "host_id,type,cpu\n".to_owned() + &rows.collect::<String>()
}

const ONE_TASK: &str = "request: {nodes: {x: {type: t}}}\nmapping: {t: host}\ncredits: cpu";

#[test]
fn a_table_without_links_gets_some_and_says_so() {
    for (rows, keys, edges, components, remark) in [
        (4, "", 6, 1, "; no links are given, so all are linked"),
        (100, "", 4_950, 1, "; no links are given, so all are linked"),
        (101, "", 404, 1, "a connected random graph of degree 8"),
        (4, "edges: []", 0, 4, "other columns cpu"),
        (4, "range: 0", 0, 4, "other columns cpu"),
        (4, "edges: [[h0, h3]]", 1, 3, "other columns cpu"),
        (4, "generate: {topology: ring}", 4, 1, "other columns cpu"),
    ] {
        let plan = plan(
            &[&hosts(rows)],
            &format!("container: {{file: a.csv, {keys}}}\n{ONE_TASK}"),
        );
        let container = &plan.instance.container;
        assert_eq!(container.edges().len(), edges, "{rows} {keys}");
        assert_eq!(container.components().len(), components, "{rows} {keys}");
        assert!(plan.tables[0].ends_with(remark), "{:?}", plan.tables);
    }
}

#[test]
fn no_links_are_invented_where_results_depend_on_them() {
    let path =
        "request: {nodes: {x: {type: t}, y: {type: t}}, edges: [{from: x, to: y, latency: 5ms}]}";
    for rest in [
        &*format!("{path}\nmapping: {{t: host}}"),
        &format!("{ONE_TASK}\nresources: {{bw: {{of: edges}}}}"),
        &format!("{JOBS}\ncredits: 9 - job.hops"),
    ] {
        let scenario = format!("container: {{file: a.csv}}\n{rest}");
        assert_refused(
            &[&hosts(3), "t,d\n0,1\n"],
            &scenario,
            &["has no links", "`edges: [[A, B]]`"],
        );
    }
}

const JOBS: &str = "resources: {cpu: {}}
workload: {file: b.csv, columns: {demand: {cpu: '1'}, arrival: t, lifetime: d}}";

#[test]
fn a_time_of_jobs_has_the_unit_of_its_column_unless_a_formula_reads_that() {
    let scenario = |lifetime: &str| {
        let jobs = JOBS.replace("lifetime: d", &format!("lifetime: '{lifetime}'"));
        format!("container: {{file: a.csv}}\n{jobs}")
    };
    let tables = [
        &*hosts(1),
        "t,run_min,wait_min,wait_max\n0,2,1,3\n1,00:00:30,1,3\n",
    ];
    let seconds = |plan: &Plan| {
        let huddle_sim::workload::Source::Listed(jobs) = &plan.workload().unwrap().source else {
            panic!("the jobs are listed");
        };
        jobs.iter()
            .map(|job| job.runs.unwrap() / SECOND)
            .collect_vec()
    };
    let bare = plan(&tables, &scenario("run_min"));
    assert_eq!(seconds(&bare), [120, 30]);
    assert_eq!(
        bare.tables[1],
        "b.csv: 2 jobs; arrival t (s), lifetime run_min (min), cpu 1"
    );
    assert_eq!(seconds(&plan(&tables, &scenario("wait_min * 5"))), [5, 5]);
    assert_refused(&tables, &scenario("run_min + 1"), &["`(run_min + 1) * 60`"]);
    assert_refused(
        &tables,
        &scenario("wait_min"),
        &["a minimum, or in minutes"],
    );
}

#[test]
fn a_heading_that_is_no_formula_gets_a_hint_that_can_be_pasted() {
    for (heading, formula) in [
        ("Run Time", r#""{Run Time}""#),
        ("Runtime (min)", r#""{Runtime (min)}""#),
        ("run-time", r#""{run-time}""#),
        ("minutes_run", r#""minutes_run * 60""#),
    ] {
        let tables = [&*hosts(1), &format!("t,{heading}\n0,2\n")];
        let scenario = |lifetime: &str| {
            let jobs = JOBS.replace("lifetime: d", &format!("lifetime: {lifetime}"));
            format!("container: {{file: a.csv}}\n{jobs}")
        };
        assert_refused(&tables, &scenario(heading), &[formula]);
        plan(&tables, &scenario(formula));
    }
}

fn number(value: Option<&Value>) -> f64 {
    value.and_then(Value::number).unwrap_or(f64::NAN)
}

#[test]
fn a_trace_with_an_unknown_unit_in_a_heading_is_refused() {
    let scenario = |time: &str, x: &str, more: &str| {
        format!(
            "container: {{nodes: {{A: {{x: 0, y: 0}}}}}}\nclusters: {{leaders: [A]}}\n\
             entities: {{cab: {{trace: {{file: a.csv, columns: {{time: '{time}', x: '{x}'{more}}}}}}}}}"
        )
    };
    let table = |time: &str, x: &str| format!("{time},{x},y\n0,0,0\n9,1,0\n");
    for (time, x, hint) in [
        ("minutes_elapsed", "x", "`time_unit`"),
        ("time (frames)", "x", "`time_unit`"),
        ("time", "x_px", "rename the column"),
        ("time", "km_east", "rename the column"),
    ] {
        assert_refused(&[&table(time, x)], &scenario(time, x, ""), &[hint]);
    }
    let (time, x) = ("minutes_elapsed", "east_km");
    let found = plan(&[&table(time, x)], &scenario(time, x, ", time_unit: min"));
    assert_eq!(
        found.tables,
        ["a.csv: 2 points; time minutes_elapsed (min), x east_km (km), y (m)"]
    );
}
