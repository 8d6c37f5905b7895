//! Users' text stays text in the tables of results.

use std::path::PathBuf;

use huddle_sim::facets::Facets;
use walkdir::WalkDir;

use crate::place::Place;

const CONTAINER: &str = "container:
  nodes:
    =A1: {type: site, cpu: 1, x: 0, y: 0, speed: 1}
    St Pölten: {type: switch, cpu: 0, x: 50, y: 0}
    '@B': {type: site, cpu: 1, x: 100, y: 0, speed: 1}
  edges: [{from: =A1, to: St Pölten, bw: 5}, {from: St Pölten, to: '@B', bw: 5}]
";

const PATHS: &str = "resources: {bw: {of: edges}}
request:
  nodes: {+a: {type: end, only: =A1}, -b: {type: end, only: '@B'}}
  edges: [{from: +a, to: -b, demand: {bw: 1}}]
mapping: {end: site}
";

const ROUTES: &str = "routes: {}
request: {nodes: {+a: {type: task, x: 1, y: 0}}}
mapping: {task: site}
bidding: {strategy: cbba}
";

const JOBS: &str = "resources: {cpu: {}}
workload: {until: {jobs: 3}, arrivals: {interval: 1s}, jobs: {=job: {demand: {cpu: 1}}}, lifetime: 1s}
";

const ENTITIES: &str = "entities: {car: {way: [[0s, 0, 0], [10s, 100, 0]]}}
clusters: {leaders: [=A1, '@B']}
";

/// Runs a command on a scenario with the container above, and returns the CSV files.
fn tables(command: &str, rest: &str) -> (Place, Vec<PathBuf>) {
    tables_of(command, &format!("version: 1\nname: it\n{CONTAINER}{rest}"))
}

fn tables_of(command: &str, scenario: &str) -> (Place, Vec<PathBuf>) {
    let place = Place::with(&[("it.yaml", scenario)]);
    let ended = place.run(&format!("{command} it.yaml --no-charts"));
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let files = WalkDir::new(place.path("output")).into_iter();
    let tables = files
        .map(|entry| entry.unwrap().into_path())
        .filter(|file| file.extension().is_some_and(|end| end == "csv"));
    let tables = tables.collect();
    (place, tables)
}

fn cells(file: &PathBuf) -> Vec<String> {
    let mut reader = csv::ReaderBuilder::new();
    let rows = reader
        .has_headers(false)
        .from_path(file)
        .unwrap()
        .into_records();
    rows.flat_map(|row| row.unwrap().iter().map(str::to_owned).collect::<Vec<_>>())
        .collect()
}

#[test]
fn no_cell_is_a_formula_and_names_read_back_exactly() {
    for rest in [PATHS, ROUTES, JOBS, ENTITIES] {
        let (_place, tables) = tables("run", rest);
        let cells: Vec<String> = tables.iter().flat_map(cells).collect();
        assert!(cells.iter().any(|cell| cell == "'=A1"), "{rest}");
        for cell in cells
            .iter()
            .filter(|it| it.starts_with(['=', '+', '-', '@']))
        {
            assert!(cell.parse::<f64>().is_ok(), "{cell} in {rest}");
        }
        let recording = Facets::default().read(tables[0].parent().unwrap()).unwrap();
        let recording = format!("{recording:?}");
        assert!(
            recording.contains("\"=A1\"") && !recording.contains("'=A1"),
            "{rest}"
        );
    }
}

#[test]
fn no_formula_hides_behind_a_separator_within_a_name() {
    let name = "n;=1,@2\t+3";
    for rest in [PATHS, ROUTES, JOBS, ENTITIES] {
        let scenario = format!("version: 1\nname: it\n{CONTAINER}{rest}")
            .replace("=A1", &format!("{name:?}"))
            .replace("+a", "'a;=4'");
        let (_place, tables) = tables_of("run", &scenario);
        for table in &tables {
            let text = std::fs::read_to_string(table).unwrap();
            for cell in text.split([',', ';', '\t', '\n']) {
                let is_formula = cell.trim_start_matches('"').starts_with(['=', '+', '@']);
                assert!(!is_formula, "{cell} in {table:?}");
            }
        }
        let recording = Facets::default().read(tables[0].parent().unwrap()).unwrap();
        let recording = format!("{recording:?}");
        assert!(recording.contains(&format!("{name:?}")), "{rest}");
        assert!(!recording.contains(";'="), "{rest}");
    }
}

#[test]
fn the_values_of_a_sweep_are_no_formulas() {
    let (_place, tables) = tables(
        "sweep --seeds 1 --vary credits=-x+200,x",
        ROUTES.trim_start_matches("routes: {}\n"),
    );
    assert_eq!(tables.len(), 2);
    for table in &tables {
        assert!(cells(table).contains(&"'-x+200".to_owned()), "{table:?}");
    }
}

#[test]
fn a_path_through_a_name_with_a_space_can_be_split() {
    let (_place, tables) = tables("run", PATHS);
    for name in ["paths.csv", "views.csv"] {
        let file = tables.iter().find(|file| file.ends_with(name)).unwrap();
        assert!(
            cells(file).contains(&r#"'=A1 "St Pölten" @B"#.to_owned()),
            "{name}"
        );
    }
}
