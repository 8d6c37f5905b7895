//! The page of a study in a browser, against the files of the study.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use itertools::Itertools;
use serde_json::{Value as Json, json};

use crate::accessible::assert_accessible;
use crate::browser::{Browser, address_of};
use crate::place::Place;
use crate::serving::Serving;
use crate::tab::Tab;

/// A random problem, whose runs differ by their seeds. On its own, it runs twice.
const RING: &str = "\
version: 1
name: ring
container:
  generate: {topology: random_regular, nodes: 6, degree: 3}
  attributes: {type: {constant: host}, rank: {uniform: [1, 9]}}
request: {nodes: {x: {type: part}, y: {type: part}}}
mapping: {part: host}
credits: rank
network: {latency: {uniform: [1ms, 20ms]}}
run: {repeat: 2}
";

type Row = BTreeMap<String, String>;

/// Runs a command whose arguments a shell splits, and returns what it prints.
fn shell(place: &Place, command: &str) -> String {
    let program = Path::new(assert_cmd::cargo::cargo_bin!("huddle"));
    let folders = [
        program.parent().unwrap(),
        Path::new("/usr/bin"),
        Path::new("/bin"),
    ];
    let ended = Command::new("bash")
        .args(["-c", command])
        .env("PATH", env::join_paths(folders).unwrap())
        .current_dir(place.path(""))
        .output()
        .expect("bash starts");
    assert!(ended.status.success(), "{command}: {ended:?}");
    String::from_utf8(ended.stdout).unwrap()
}

/// The folder of a study, its rows, and its page.
fn studied(place: &Place, command: &str) -> (String, Vec<Row>, Tab) {
    let printed = shell(place, &format!("{command} --format json"));
    let last: Json = serde_json::from_str(printed.lines().last().unwrap()).unwrap();
    let folder = last["output"].as_str().unwrap().to_owned();
    let rows = rows_of(place, &folder);
    let tab = Browser::shared().open(&place.path(&folder).join("report.html"));
    (folder, rows, tab)
}

fn rows_of(place: &Place, folder: &str) -> Vec<Row> {
    let table = csv::Reader::from_path(place.path(folder).join("runs.csv")).unwrap();
    table.into_deserialize().map(Result::unwrap).collect()
}

/// The rows that the table shows, by the keys of its columns.
fn shown(tab: &mut Tab) -> Vec<Row> {
    let rows = tab.value(
        "(() => {
            const keys = [...document.querySelectorAll('#runs-table th button')].map(it => it.dataset.key);
            return [...document.querySelectorAll('#runs-table tbody tr')].map(row =>
                Object.fromEntries(keys.map((key, at) => [key, row.cells[at].textContent])));
        })()",
    );
    serde_json::from_value(rows).unwrap()
}

fn column(rows: &[Row], key: &str) -> Vec<String> {
    rows.iter().map(|row| row[key].clone()).collect()
}

fn number(cell: &str) -> f64 {
    cell.replace(',', "").parse().unwrap()
}

fn search(tab: &mut Tab, text: &str) {
    tab.value(&format!(
        "(() => {{ const box = document.getElementById('search'); box.value = {};
           box.dispatchEvent(new Event('input')); }})()",
        json!(text)
    ));
}

/// Runs the command that the page shows, and compares its result with a row.
fn assert_repeats(place: &Place, tab: &mut Tab, row: &Row) {
    let command = tab.text("#command");
    let printed = shell(
        place,
        &format!("{command} --no-charts --format json -o again"),
    );
    let again: Json = serde_json::from_str(&printed).expect("it is a single run");
    if again["study"].is_object() {
        let solved = rows_of(place, again["output"].as_str().unwrap());
        assert_eq!(column(&solved, "outcome"), [&*row["outcome"]], "{command}");
        assert_eq!(column(&solved, "welfare"), [&*row["welfare"]], "{command}");
        return;
    }
    for key in ["messages", "bytes", "welfare", "converged_at_ms"] {
        let found = again[key].as_f64().unwrap();
        assert!((found - number(&row[key])).abs() < 1e-9, "{key}: {command}");
    }
}

#[test]
#[ignore = "needs a browser"]
fn the_table_has_all_runs_of_the_file_in_any_order_and_with_any_filter() {
    let place = Place::with(&[("it.yaml", RING)]);
    let sweep = "huddle sweep it.yaml --seeds 20 --vary bidding.gossip_interval=0ms,5ms,20ms";
    let (folder, rows, mut tab) = studied(&place, sweep);
    let summary = fs::read_to_string(place.path(&folder).join("study.json")).unwrap();
    let summary: Json = serde_json::from_str(&summary).unwrap();
    assert_eq!(tab.text("#verdict"), summary["headline"]);

    let mut all = shown(&mut tab);
    tab.click("#next");
    all.extend(shown(&mut tab));
    assert_eq!(all.len(), rows.len());
    for (shown, row) in all.iter().zip(&rows) {
        for key in ["run", "seed", "verdict"] {
            assert_eq!(shown[key], row[key]);
        }
        assert_eq!(shown["gossip_interval"], row["bidding.gossip_interval"]);
        for key in ["messages", "welfare", "converged_at_ms"] {
            assert!((number(&shown[key]) / number(&row[key]) - 1.0).abs() < 1e-4);
        }
    }

    let by_messages = |row: &&Row| -number(&row["messages"]) as i64;
    let sorted = rows
        .iter()
        .sorted_by_key(by_messages)
        .cloned()
        .collect_vec();
    tab.click("#runs-table [data-key=messages]");
    tab.click("#runs-table [data-key=messages]");
    assert_eq!(
        column(&shown(&mut tab), "run"),
        column(&sorted[..50], "run")
    );

    let least = number(&sorted[50]["messages"]);
    search(&mut tab, &format!("converged valid=yes messages > {least}"));
    tab.choose("#menus select", "5ms");
    let mut wanted = sorted;
    wanted
        .retain(|row| row["bidding.gossip_interval"] == "5ms" && number(&row["messages"]) > least);
    assert!(!wanted.is_empty());
    assert_eq!(column(&shown(&mut tab), "run"), column(&wanted, "run"));
    search(&mut tab, "mesages>1");
    assert!(tab.text("#search-error").contains("messages"));

    search(&mut tab, "");
    tab.click("#runs-table td button");
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}

/// The numbers of the runs for which something holds.
fn runs_where(rows: &[Row], is_wanted: impl Fn(&Row) -> bool) -> Vec<String> {
    let wanted = rows.iter().filter(|row| is_wanted(row));
    let runs = wanted.map(|row| row["run"].clone()).collect_vec();
    assert!(!runs.is_empty() && runs.len() < rows.len(), "{runs:?}");
    runs
}

fn found_by(tab: &mut Tab, filter: &str) -> Vec<String> {
    search(tab, filter);
    assert_eq!(tab.text("#search-error"), "", "{filter}");
    column(&shown(tab), "run")
}

#[test]
#[ignore = "needs a browser"]
fn a_filter_takes_the_names_and_numbers_that_the_page_shows_and_durations_sort_by_length() {
    let place = Place::with(&[("it.yaml", RING)]);
    let field = "bidding.gossip_interval";
    let sweep = format!("huddle sweep it.yaml --seeds 3 --vary {field}=1s,900us,20ms");
    let (_, rows, mut tab) = studied(&place, &sweep);
    tab.click("#runs-table [data-key=gossip_interval]");
    let table = shown(&mut tab);
    let intervals = column(&table, "gossip_interval").into_iter().dedup();
    assert_eq!(intervals.collect_vec(), ["900us", "20ms", "1s"]);
    tab.click("#runs-table [data-key=run]");

    let time = |row: &Row| number(&row["converged_at_ms"]);
    let heading = tab.text("#runs-table [data-key=converged_at_ms]");
    for cell in &table {
        let text = &cell["converged_at_ms"];
        let alike = runs_where(&rows, |row| (time(row) / number(text) - 1.0).abs() < 5e-5);
        assert_eq!(found_by(&mut tab, &format!("{heading} = {text}")), alike);
    }
    let slow = runs_where(&rows, |row| time(row) > 500.0);
    for filter in ["time to converge > 0.5 s", "converged_at_ms>500"] {
        assert_eq!(found_by(&mut tab, filter), slow, "{filter}");
    }
    let short = runs_where(&rows, |row| row[field] != "1s");
    for filter in ["gossip_interval<=20ms", "bidding.gossip_interval < 1s"] {
        assert_eq!(found_by(&mut tab, filter), short, "{filter}");
    }
    let bytes = rows.iter().map(|row| number(&row["bytes"]));
    let most = bytes.fold(0.0, f64::max);
    assert_eq!(
        found_by(&mut tab, &format!("messages>1 bytes ≥ {} kB", most / 1e3)),
        runs_where(&rows, |row| number(&row["bytes"]) == most)
    );
    search(&mut tab, "messages > 3 ms");
    assert!(tab.text("#search-error").contains("without a unit"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_filter_of_the_guide_finds_its_runs_also_after_back() {
    let guide = include_str!("../../docs/how-to/compare.md");
    let after = |start: &str, end: &str| {
        let (_, rest) = guide.split_once(start).unwrap();
        rest.split_once(end).unwrap().0
    };
    let place = Place::with(&[("sites.yaml", after("```yaml\n", "```"))]);
    let sweep = format!(
        "huddle sweep sites.yaml{}",
        after("huddle sweep sites.yaml", "\n```")
    );
    let (_, rows, mut tab) = studied(&place, &sweep);
    let wanted = runs_where(&rows, |row| {
        row["bidding.strategy"] == "contract_net"
            && row["network.loss"] == "0.3"
            && number(&row["converged_at_ms"]) > 500.0
    });
    let filter = after("comparisons, such as `", "`");
    assert_eq!(found_by(&mut tab, filter), wanted);

    // A browser only fills in again what a user has entered.
    search(&mut tab, "");
    tab.click("#search");
    tab.call(
        "Input.insertText",
        json!({"text": "time to converge > 500 ms loss=0.3"}),
    );
    tab.value("document.querySelector('#menus select').focus()");
    tab.press("End");
    assert_eq!(column(&shown(&mut tab), "run"), wanted);
    tab.assert_no_errors();
    // With such a listener, the page is loaded again instead of being kept as it is.
    tab.value("window.addEventListener('unload', () => {})");
    fs::write(place.path("other.html"), "<p id=other>Another page</p>").unwrap();
    tab.go_to(&address_of(&place.path("other.html")));
    tab.value("setTimeout(() => history.back())");
    tab.wait_until(
        "document.readyState === 'complete' && document.getElementById('search')?.value",
    );
    tab.settle();
    assert_eq!(
        tab.value("document.querySelector('#menus select').value"),
        "contract_net"
    );
    assert_eq!(column(&shown(&mut tab), "run"), wanted);
}

#[test]
#[ignore = "needs a browser"]
fn the_mean_price_of_a_market_is_in_sight_on_a_phone_and_in_a_narrow_terminal() {
    let place = Place::with(&[]);
    let sweep = format!(
        "sweep {}/scenarios/jobs/market.yaml --name it --seeds 1 --set workload.until.jobs=60 \
         --set workload.warm_up=0s --vary workload.arrivals.rate=1,2,4,8 \
         --vary bidding.payment=vcg,first_price",
        env!("CARGO_MANIFEST_DIR")
    );
    let printed = place.run_at_default_width(&sweep).output;
    let rows = rows_of(&place, "output/it/sweep");
    let mut tab = Browser::shared().open(&place.path("output/it/sweep/report.html"));
    tab.resize(390, 800);
    let cells = tab.value(
        "[...document.querySelectorAll('#result td')]
            .filter(cell => getComputedStyle(cell, '::before').content === '\"mean price\"')
            .map(cell => [cell.innerText, cell.getBoundingClientRect().right])",
    );
    let cells: Vec<(String, f64)> = serde_json::from_value(cells).unwrap();
    assert_eq!(cells.len(), rows.len());
    assert!(printed.contains("mean price"), "{printed}");
    for ((text, right), row) in cells.iter().zip(&rows) {
        let error = number(&text.replace('−', "-")) - number(&row["mean_price"]);
        assert!(error.abs() < 1e-3 && *right <= 390.0, "{text} at {right}");
        assert!(printed.contains(text), "{text}: {printed}");
    }
    assert_accessible(&mut tab);
}

#[test]
#[ignore = "needs a browser"]
fn the_command_of_each_row_repeats_its_run() {
    let file = "it's $(touch made) <b>.yaml";
    let place = Place::with(&[(file, RING), ("it.yaml", RING)]);
    let studies = [
        // All runs have the reliable transport, since some lose messages.
        "huddle compare it\\'s* --problems 2 --vary network.loss=0,0.2 \
         --with coalition:gossip_interval=9ms,cbba,random --set bidding.retention_cap=3",
        "huddle sweep it.yaml --seed 7 --seeds 2 --set 'network.latency={uniform: [2ms, 9ms]}' \
         --vary container.generate.nodes=+0,+2",
        "huddle sweep \"$PWD/it.yaml\" --random-points 3 --vary bidding.gossip_interval=1ms..30ms",
        "huddle run it.yaml --strategy cbba:gossip_interval=30ms --seed 5 --seeds 2 --set container.seed=3",
    ];
    for study in studies {
        let (_, rows, mut tab) = studied(&place, study);
        for (position, row) in rows.iter().enumerate() {
            tab.value(&format!(
                "document.querySelectorAll('#runs-table td button')[{position}].click()"
            ));
            assert_repeats(&place, &mut tab, row);
            assert!(!tab.text("#command").contains(" /"));
        }
        tab.assert_no_errors();
    }
    assert!(!place.path("made").exists());
}

#[test]
#[ignore = "needs a browser"]
fn the_farthest_point_of_a_box_plot_leads_to_the_slowest_run_and_its_page() {
    let place = Place::with(&[("it.yaml", RING)]);
    let (_, rows, mut tab) = studied(&place, "huddle run it.yaml --seeds 4");
    let time = |row: &Row| number(&row["converged_at_ms"]);
    let slowest = rows
        .iter()
        .max_by(|one, other| time(one).total_cmp(&time(other)));
    let slowest = slowest.unwrap();
    tab.click("#spread .point[style='left: 100%']");
    assert_repeats(&place, &mut tab, slowest);
    tab.click("#open-run");
    tab.wait_until("document.getElementById('play') !== null");
    let seed = tab.value("JSON.parse(document.getElementById('run').textContent).seed");
    assert_eq!(seed, slowest["seed"]);
}

#[test]
#[ignore = "needs a browser"]
fn a_server_leads_from_a_row_to_its_run_unless_the_scenario_has_changed() {
    let place = Place::with(&[("it.yaml", RING)]);
    place.run("sweep it.yaml --name it --no-charts --problems 2 --vary network.loss=0,0.2");
    let rows = rows_of(&place, "output/it/sweep");
    let serving = Serving::of(&place, "");
    let mut tab = Browser::shared().visit(&serving.link("/study?run=it/sweep"));
    tab.click("#runs-table tr:nth-child(2) td button");
    tab.click("#copy");
    assert_eq!(tab.text("#copy"), "Copied");
    tab.click("#open-run");
    tab.wait_until("document.getElementById('play') !== null");
    let summary = tab.value("JSON.parse(document.getElementById('run').textContent).summary");
    for key in ["seed", "messages", "bytes"] {
        assert_eq!(summary[key].to_string(), rows[1][key]);
    }

    fs::write(place.path("it.yaml"), RING.replace("20ms", "90ms")).unwrap();
    let answer = serving.get("/study?run=it/sweep&row=1");
    assert!(answer.body.contains("has changed"), "{}", answer.status);
}

#[test]
#[ignore = "needs a browser"]
fn a_study_of_the_first_format_gets_a_page_with_short_names() {
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/browser/first-study");
    let place = Place::with(&[]);
    for name in ["study.json", "runs.csv"] {
        fs::copy(stored.join(name), place.path(name)).unwrap();
    }
    assert_eq!(place.run("report .").code, Some(0));
    let mut tab = Browser::shared().open(&place.path("report.html"));
    let rows = rows_of(&place, ".");
    let shown = shown(&mut tab);
    assert_eq!(column(&shown, "messages"), column(&rows, "messages"));
    assert_eq!(
        column(&shown, "conditions"),
        ["same", "same", "diff", "diff"]
    );
    assert!(!tab.text("#conclusions").contains('{'));
    tab.click("#runs-table td button");
    assert_eq!(tab.value("document.getElementById('command').hidden"), true);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_last_of_very_many_runs_is_found_and_few_are_drawn() {
    let place = Place::with(&[("it.yaml", RING)]);
    place.run("sweep it.yaml --name it --no-charts --seeds 1 --vary network.loss=0");
    // The same row, 50,000 times with rising seeds and messages.
    let folder = place.path("output/it/sweep");
    let mut table = csv::Reader::from_path(folder.join("runs.csv")).unwrap();
    let header = table.headers().unwrap().clone();
    let first = table.records().next().unwrap().unwrap();
    let mut many = csv::Writer::from_path(folder.join("runs.csv")).unwrap();
    many.write_record(&header).unwrap();
    for run in 0..50_000 {
        let run = run.to_string();
        let cells = header.iter().zip(&first).map(|(key, cell)| match key {
            "run" | "seed" | "messages" => run.as_str(),
            _ => cell,
        });
        many.write_record(cells).unwrap();
    }
    many.flush().unwrap();
    let recipe = fs::read_to_string(folder.join("recipe.json")).unwrap();
    let recipe = recipe.replace("\"seeds\": 1", "\"seeds\": 50000");
    fs::write(folder.join("recipe.json"), recipe).unwrap();

    assert_eq!(place.run("report output/it").code, Some(0));
    let mut tab = Browser::shared().open(&folder.join("report.html"));
    search(&mut tab, "messages>=49999");
    assert_eq!(column(&shown(&mut tab), "run"), ["49999"]);
    search(&mut tab, "");
    let elements = tab.value("document.querySelectorAll('*').length");
    assert!(elements.as_u64() < Some(2_000), "{elements}");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_page_of_a_study_with_long_values_has_short_names_and_fits_a_phone() {
    let study = "{version: 1, scenario: it.yaml, seeds: 6, vary: {network.latency: [
        {uniform: [100000us, 200000us]}, {uniform: [100000us, 900000us]}]}}";
    let place = Place::with(&[("it.yaml", RING), ("long.yaml", study)]);
    let (_, _, mut tab) = studied(&place, "huddle sweep long.yaml");
    let headline = tab.text("#verdict");
    assert!(
        headline.contains("uniform 900000us") && !headline.contains('{'),
        "{headline}"
    );
    tab.click("#runs-table td button");
    for scheme in ["light", "dark"] {
        tab.prefer(scheme);
        tab.resize(390, 800);
        let width = tab.value("document.documentElement.scrollWidth");
        assert!(width.as_u64() <= Some(390), "{width}");
        assert_accessible(&mut tab);
    }
}
