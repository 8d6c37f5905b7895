//! What earlier releases wrote opens whole, and what later ones write is refused clearly.

use std::fs;
use std::path::Path;

use huddle_sim::facets::Facets;
use huddle_sim::record::FormatVersion;
use itertools::Itertools;
use serde_json::{Value as Json, json};

use crate::place::{Ended, Place};
use crate::serving::Serving;

pub const REQUEST: &str = "output/request/seed0-coalition-virtual";
pub const JOBS: &str = "output/jobs/seed0-contract_net-virtual";
const ROUTES: &str = "output/routes/seed0-cbba-virtual";
const PATHS: &str = "output/paths/seed0-coalition-virtual";
const STUDY: &str = "output/study/sweep";
const JOURNAL: &str = "output/study/journal/runs.journal";
pub const SWEEP: &str =
    "sweep request.yaml --vary network.latency=1ms,2ms --seeds 2 --name study --no-charts";
const SWEEP_OF_AUCTIONS: &str =
    "sweep auction.yaml --vary bidding.payment=first_price,vcg --seeds 2 --name study --no-charts";

/// A copy of the files of release 0.1.0.
pub fn released() -> Place {
    files_of("0.1.0")
}

fn files_of(release: &str) -> Place {
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/command_line/stored");
    let stored = stored.join(release);
    let place = Place::with(&[]);
    // With the manifests, which say that Huddle may replace the files.
    for entry in walkdir::WalkDir::new(&stored) {
        let file = entry.unwrap().into_path();
        let copy = place.path("").join(file.strip_prefix(&stored).unwrap());
        if file.is_dir() {
            fs::create_dir_all(copy).unwrap();
        } else {
            fs::copy(file, copy).unwrap();
        }
    }
    place
}

/// Runs a command that must succeed.
#[track_caller]
pub fn done(place: &Place, arguments: &str) -> Ended {
    let ended = place.run(arguments);
    assert_eq!(ended.code, Some(0), "{arguments}: {ended:?}");
    ended
}

fn text(place: &Place, file: &str) -> String {
    fs::read_to_string(place.path(file)).unwrap()
}

fn read_json(place: &Place, file: &str) -> Json {
    serde_json::from_str(&text(place, file)).unwrap()
}

fn edit(place: &Place, file: &str, from: &str, to: &str) {
    let old = text(place, file);
    assert!(old.contains(from), "{old}");
    fs::write(place.path(file), old.replacen(from, to, 1)).unwrap();
}

/// The cells of a column.
fn column(place: &Place, file: &str, name: &str) -> Vec<String> {
    let mut table = csv::Reader::from_path(place.path(file)).unwrap();
    let position = table.headers().unwrap().iter().position(|it| it == name);
    let position = position.unwrap_or_else(|| panic!("{file} has no {name}"));
    let rows = table.records();
    rows.map(|row| row.unwrap()[position].to_owned()).collect()
}

/// Asserts that `found` has all that `stored` has. Keys may have been added.
#[track_caller]
fn assert_includes(found: &Json, stored: &Json, path: &str) {
    match stored {
        Json::Object(entries) => {
            for (key, value) in entries {
                assert_includes(&found[key], value, &format!("{path}.{key}"));
            }
        }
        Json::Array(items) => {
            assert_eq!(found.as_array().map(Vec::len), Some(items.len()), "{path}");
            for (position, item) in items.iter().enumerate() {
                assert_includes(&found[position], item, path);
            }
        }
        _ => assert_eq!(found, stored, "{path}"),
    }
}

#[test]
fn the_library_reads_all_that_the_folders_have() {
    let place = released();
    for folder in [REQUEST, ROUTES, PATHS, JOBS] {
        let recording = Facets::default().read(&place.path(folder)).unwrap();
        assert_eq!(recording.summary.format_version, FormatVersion::FIRST);
        let stored = |file| read_json(&place, &format!("{folder}/{file}"));
        assert_includes(&json!(recording.summary), &stored("summary.json"), folder);
        assert_includes(&json!(recording.graph), &stored("graph.json"), folder);
        if folder == JOBS {
            assert_includes(&json!(recording.jobs.replay), &stored("replay.json"), JOBS);
            assert_includes(
                &json!(recording.jobs.auctions),
                &stored("auctions.json"),
                JOBS,
            );
            continue;
        }
        assert_eq!(json!(recording.reasons), stored("reasons.json"));
        assert_eq!(
            recording.traffic.unwrap().messages,
            recording.summary.messages
        );
        let series = recording.time_series.unwrap();
        let timeline = format!("{folder}/timeline.csv");
        assert_eq!(
            series.requests.len(),
            recording.summary.request().stitching.len()
        );
        for request in series.requests {
            let holders = request.holder.into_iter().map(Option::unwrap_or_default);
            let stored = column(&place, &timeline, &format!("holder[{}]", request.name));
            assert_eq!(holders.collect::<Vec<_>>(), stored);
        }
        let changes = |file| column(&place, &format!("{folder}/{file}"), "time_ms").len();
        match folder {
            ROUTES => assert_eq!(series.routes.len(), changes("route_changes.csv")),
            PATHS => assert_eq!(series.paths.len(), changes("path_changes.csv")),
            _ => {}
        }
    }
}

#[test]
fn pages_and_figures_show_what_was_stored() {
    let place = released();
    let serving = Serving::of(&place, "");
    let listed = serving.get("/runs").json();
    assert_eq!(listed["runs"].as_array().unwrap().len(), 5, "{listed}");
    for (folder, shown) in [
        (REQUEST, "'=quoted holds web"),
        (ROUTES, "\"drop\""),
        (PATHS, "[\"Boston\",\"New York\",\"Kansas City\"]"),
        (JOBS, "2 with too little cpu"),
    ] {
        let served = serving.get(&format!("/report?run={}", &folder["output/".len()..]));
        assert!(served.body.contains(shown), "{folder}");
        done(&place, &format!("report {folder}"));
        assert!(text(&place, &format!("{folder}/report.html")).contains(shown));
    }
    let headline = &read_json(&place, &format!("{STUDY}/study.json"))["headline"];
    let served = serving.get("/study?run=study/sweep").body;
    assert!(served.contains(headline.as_str().unwrap()), "{headline}");

    done(&place, &format!("report {REQUEST} {PATHS}"));
    let comparison = text(&place, "output/comparison.html");
    assert!(comparison.contains("=1+1") && comparison.contains("Kansas City"));
    let folded = done(&place, &format!("profile --folded {REQUEST}")).output;
    assert!(folded.contains("New York"), "{folded}");
    for chart in ["convergence", "stability", "stitching"] {
        done(&place, &format!("figure {REQUEST}/{chart}.svg"));
        let figure = fs::read(place.path(&format!("{REQUEST}/{chart}.pdf"))).unwrap();
        assert!(figure.starts_with(b"%PDF") && figure.len() > 10_000);
    }
    let figure = "figure --format markdown --metric converged_at_ms";
    done(&place, &format!("{figure} {STUDY}/study.json"));
    let table = text(&place, &format!("{STUDY}/study.md"));
    assert!(table.ends_with("| 1ms | 17 |\n| 2ms | 19 |\n"), "{table}");
}

#[test]
fn explanations_agree_with_the_stored_reasons() {
    let place = released();
    let stored = read_json(&place, &format!("{REQUEST}/reasons.json"));
    let explain = format!("explain --format json --alternatives 0 {REQUEST} db");
    let assert_as_stored = |ended: &Ended| {
        let explained = &ended.json_lines()[0];
        assert_eq!(explained["holder"]["node"], "=1+1");
        let rivals = explained["rivals"].as_array().unwrap();
        assert_eq!(rivals.len(), 2);
        for rival in rivals {
            assert_eq!(rival["why"], stored["db"][rival["node"].as_str().unwrap()]);
        }
    };
    let reproduced = done(&place, &explain);
    assert_as_stored(&reproduced);
    assert_eq!(reproduced.error, "");
    let paths = done(&place, &format!("explain {PATHS} camera")).output;
    assert!(paths.contains("camera is held by Boston"), "{paths}");

    // The stored stitching is worth as much as before, but another one would win.
    edit(
        &place,
        &format!("{REQUEST}/scenario.yaml"),
        "New York: 3",
        "New York: 30",
    );
    let recorded = done(&place, &explain);
    assert_as_stored(&recorded);
    assert!(recorded.error.contains("ends differently"), "{recorded:?}");
}

#[test]
fn names_with_no_break_spaces_that_were_stored_without_quotes_are_read() {
    let place = released();
    let scenario = format!("{REQUEST}/scenario.yaml");
    let old = "version: 1\nname: old\ncontainer:\n  nodes:\n    a\u{a0}:\n      type: \u{a0}host\n\
               request: {nodes: {x: {type: t}}}\nmapping:\n  t: \u{a0}host\n";
    fs::write(place.path(&scenario), old).unwrap();
    let ended = done(&place, &format!("run --no-charts --format json {scenario}"));
    assert_eq!(ended.json_lines()[0]["stitching"]["x"], "a\u{a0}");

    fs::write(place.path("scenario.yaml"), old).unwrap();
    assert_eq!(place.run("validate scenario.yaml").code, Some(2));
}

#[test]
fn the_copy_of_a_scenario_with_a_file_of_robots_gives_the_same_run() {
    let mission = "version: 1\nname: it\ncontainer: {file: robots.csv, range: 50}\n\
        request: {nodes: {a: {type: t, latitude: 47.004, longitude: 15}, \
        b: {type: t, latitude: 47.005, longitude: 15.001, duration: 100s}}}\n\
        mapping: {t: robot}\nroutes: {objective: makespan}\nmission: {}\n";
    let robots = "name,type,latitude,longitude,speed\nA,robot,47,15,1\nB,robot,47.01,15,1\n";
    let place = Place::with(&[("it.yaml", mission), ("robots.csv", robots)]);
    let folder = "it/seed0-exchange-virtual";
    done(&place, "run --no-charts --output first it.yaml");
    fs::remove_file(place.path("robots.csv")).unwrap();
    done(
        &place,
        &format!("run --no-charts --output again first/{folder}/scenario.yaml"),
    );
    for file in ["trajectories.csv", "visits.csv"] {
        let [first, again] =
            ["first", "again"].map(|it| text(&place, &format!("{it}/{folder}/{file}")));
        assert_eq!(first, again);
    }
}

#[test]
fn an_earlier_run_is_no_dutch_auction_if_its_strategy_ignored_that_key() {
    let place = released();
    let mut stored = read_json(&place, &format!("{REQUEST}/summary.json"));
    stored["auction"] = json!("dutch");
    for (strategy, title) in [
        ("coalition", "coalition, Dutch auction"),
        ("ascending", "ascending"),
    ] {
        stored["strategy"] = json!(strategy);
        let summary: huddle_sim::record::Summary = serde_json::from_value(stored.clone()).unwrap();
        assert_eq!(summary.strategy_in_words(), title);
    }
}

#[test]
fn a_run_whose_table_is_now_read_differently_shows_its_recorded_reasons() {
    let scenario = "version: 1\nname: it\ncontainer: {file: robots.csv, range: 50}\n\
        request: {nodes: {leak: {type: t, x: 1, y: 0}}}\nmapping: {t: gas}\nroutes: {}\n";
    let robots = "name,type,x,y,speed\nnear,water,0,0,1\nfar,gas,9,0,1\n";
    let place = Place::with(&[("it.yaml", scenario), ("robots.csv", robots)]);
    let line = "robots.csv: 2 robots; name, type, x, y, speed (per s)";
    for command in ["validate it.yaml", "run --no-charts it.yaml"] {
        let ended = done(&place, command);
        assert!(ended.output.contains(line), "{ended:?}");
    }

    // To 0.3.0, which did not say how it read tables, this type fitted no task.
    let folder = "output/it/seed0-exchange-virtual";
    edit(
        &place,
        &format!("{folder}/inputs/robots.csv"),
        "water",
        "gas|water",
    );
    let file = format!("{folder}/summary.json");
    let mut summary: serde_json::Value = serde_json::from_str(&text(&place, &file)).unwrap();
    summary.as_object_mut().unwrap().remove("tables").unwrap();
    fs::write(place.path(&file), summary.to_string()).unwrap();
    let ended = done(&place, &format!("explain {folder}"));
    assert!(ended.error.contains("recorded reasons"), "{ended:?}");
    assert!(ended.output.contains("leak is held by far"), "{ended:?}");
}

#[test]
fn jobs_are_explained_from_the_recording_unless_their_file_gives_the_same_run() {
    let place = released();
    let explain = format!("explain --format json {JOBS} 0 1 2");
    let assert_as_stored = |is_recorded: bool| {
        let ended = done(&place, &explain);
        for name in ["kind", "state", "why"] {
            let found = ended.json_lines().into_iter();
            let found = found.map(|job| job[name].as_str().unwrap_or_default().to_owned());
            let stored = column(&place, &format!("{JOBS}/jobs.csv"), name);
            assert_eq!(found.collect::<Vec<_>>(), stored);
        }
        assert_eq!(
            ended.error.contains("recorded reasons"),
            is_recorded,
            "{ended:?}"
        );
    };
    assert_as_stored(true);
    let scenario = format!("{JOBS}/scenario.yaml");
    edit(&place, &scenario, "/home/user/project/", "../../../");
    assert_as_stored(false);
    edit(&place, "list.csv", "train,2,8", "train,2,1");
    assert_as_stored(true);
}

#[test]
fn jobs_are_explained_in_full_although_their_reasons_were_stored_in_other_words() {
    let scenario = "version: 1\nname: it\n\
        container: {nodes: {a: {cpu: 4}, b: {cpu: 4}}, edges: [[a, b]]}\nresources: {cpu: {}}\n\
        workload: {jobs: {web: {demand: {cpu: 3}}}, arrivals: {interval: 1s}, until: {jobs: 4}}\n\
        bidding: {strategy: central}\nevents: [{at: 10s, crash: b}]\n";
    let place = Place::with(&[("it.yaml", scenario)]);
    done(&place, "run --no-charts it.yaml");
    let folder = "output/it/seed0-central-virtual";
    let explain = format!("explain {folder} 0 3");
    let plain = done(&place, &explain);

    let file = format!("{folder}/summary.json");
    let mut summary = read_json(&place, &file);
    for reasons in ["/unplaced", "/disturbed/events/0/unplaced"] {
        let first = &mut summary.pointer_mut(reasons).unwrap()[0];
        first["why"] = json!("no room");
        first.as_object_mut().unwrap().remove("example_at_ms");
    }
    summary["disturbed"]["events"][0]["what"] = json!("b goes down");
    fs::write(place.path(&file), summary.to_string()).unwrap();
    let again = done(&place, &explain);
    assert_eq!((again.output, again.error), (plain.output, String::new()));
}

#[test]
fn a_summary_of_a_market_is_not_explained_by_a_run_that_pays_other_nodes() {
    let place = files_of("0.3.0");
    done(&place, "run market.yaml --record summary -o new");
    let folder = "new/market/seed0-contract_net-virtual";
    let explain = format!("explain {folder} 0");
    assert_eq!(done(&place, &explain).error, "");

    let file = format!("{folder}/summary.json");
    let mut summary = read_json(&place, &file);
    summary["payments"][0]["node"] = json!("dear");
    fs::write(place.path(&file), summary.to_string()).unwrap();
    let ended = place.run(&explain);
    assert_eq!(ended.code, Some(2), "{ended:?}");
    assert!(ended.error.contains("only its summary"), "{ended:?}");
}

#[test]
fn the_events_tell_of_the_same_drop_outs_as_their_table_also_if_a_bidder_is_gone() {
    for (seed, event) in (0..).zip(["leave: n-0", "crash: n-1", "crash: n-2", "leave: n-3"]) {
        let scenario = format!(
            "version: 1\nname: it\ncontainer:\n  \
             pools: {{n: {{count: 5, type: b}}}}\n  generate: {{topology: complete}}\n  seed: {seed}\n  \
             attributes: {{worth: {{uniform: [1, 20]}}}}\n\
             request: {{nodes: {{lot: {{type: lot}}}}}}\nmapping: {{lot: b}}\n\
             credits: worth\nbidding: {{strategy: prices}}\n\
             network: {{latency: {{uniform: [1ms, 9ms]}}}}\nevents: [{{at: 2s, {event}}}]\n"
        );
        let place = Place::with(&[("it.yaml", &scenario)]);
        done(&place, "run --no-charts it.yaml");
        let folder = "output/it/seed0-prices-virtual";
        // Without the prices: several can stand in turn within the instant of a bid.
        let explained = || {
            let text = done(&place, &format!("explain {folder}")).output;
            let words = text.split_whitespace().collect_vec();
            let pairs = words.iter().tuple_windows();
            let kept = pairs.filter(|(before, _)| **before != "of");
            kept.map(|(_, word)| word).join(" ")
        };
        let recorded = explained();
        assert!(recorded.contains("dropped out"), "{recorded}");
        fs::remove_file(place.path(&format!("{folder}/drop_outs.csv"))).unwrap();
        assert_eq!(explained(), recorded, "{event}");
    }
}

/// Asserts that the study in `merged` has every column of the stored runs, with the same cells.
#[track_caller]
fn assert_merged_as_stored(place: &Place) {
    let table = format!("{STUDY}/runs.csv");
    for name in text(place, &table).lines().next().unwrap().split(',') {
        let again = column(place, "merged/study/sweep/runs.csv", name);
        assert_eq!(again, column(place, &table, name), "{name}");
    }
}

#[test]
fn an_older_journal_is_read_and_kept_but_its_runs_are_repeated() {
    for (release, format, sweep) in [
        ("0.1.0", 7, SWEEP),
        ("0.2.0", 8, SWEEP_OF_AUCTIONS),
        ("0.3.0", 9, SWEEP_OF_AUCTIONS),
    ] {
        let place = files_of(release);
        let stored = text(&place, JOURNAL);
        let merged = done(
            &place,
            &format!("sweep --merge {JOURNAL} -o merged --no-charts"),
        );
        assert!(merged.output.contains("earlier release"), "{merged:?}");
        assert_merged_as_stored(&place);

        let resumed = done(&place, sweep);
        let kept = format!("output/study/journal/runs-v{format}.journal");
        assert!(resumed.error.contains("runs are repeated") && resumed.error.contains(&kept));
        assert_eq!(text(&place, &kept), stored);
        let journal = text(&place, JOURNAL);
        assert_eq!(journal.lines().count(), 5);
        assert!(journal.lines().all(|line| !stored.contains(line)));
        assert_eq!(done(&place, sweep).error, "");
        let mixed = place.run(&format!("sweep --merge {JOURNAL} {kept}"));
        assert!(mixed.code == Some(2) && mixed.error.contains("different releases"));
    }
}

#[test]
fn the_run_of_an_older_checkpoint_is_repeated_with_a_note() {
    for release in ["0.2.0", "0.3.0", "0.4.0"] {
        let place = files_of(release);
        let run = "run ring.yaml --record summary --no-charts --format json";
        let repeated = done(&place, &format!("{run} --processes 1 --checkpoint 1ms"));
        assert!(repeated.error.contains("starts over"), "{repeated:?}");
        let fresh = done(&place, &format!("{run} -o fresh"));
        for key in ["verdict", "stitching", "messages", "converged_at_ms"] {
            assert_eq!(repeated.json_lines()[0][key], fresh.json_lines()[0][key]);
        }
    }
}

#[test]
fn a_stored_schedule_replays_or_says_that_it_does_not_fit() {
    let place = released();
    let schedule = "output/cycle/check-cbba.yaml";
    let replay = format!("run cycle.yaml --no-charts --format json --schedule {schedule}");
    let summary = &done(&place, &replay).json_lines()[0];
    assert_eq!(summary["verdict"], "oscillating");
    assert_eq!(summary["routes"]["A"], json!(["ford", "mill", "oak"]));

    let ended = place.run(&format!(
        "{replay} --set bidding.strategy.cbba.warping=true"
    ));
    assert!(
        ended.error.contains("does not fit the strategy"),
        "{ended:?}"
    );
    assert_eq!(ended.code, Some(2));

    // All its steps are possible, but they lead to nothing that a check looks for.
    edit(&place, schedule, "rounds: [13, 21, 29, 37]", "rounds: []");
    let error = done(&place, &replay).error;
    assert!(error.contains("does not fit the strategy"), "{error}");
}

const WITH_TABLE: &str = "run learner.yaml --no-charts --set credits.learned=learned.json";

#[test]
fn a_stored_table_makes_the_same_decisions() {
    let ended = done(&released(), &format!("{WITH_TABLE} --format json"));
    let stored = json!({"jobs": {"running": 2, "refused": 10}, "earned": 0.8});
    assert_includes(&ended.json_lines()[0], &stored, "");
}

/// Asserts that the summary of a folder is read whole, and that its page has this text.
#[track_caller]
fn assert_opens(place: &Place, folder: &str, shown: &str) {
    let recording = Facets::default().read(&place.path(folder)).unwrap();
    let stored = read_json(place, &format!("{folder}/summary.json"));
    assert_includes(&json!(recording.summary), &stored, folder);
    done(place, &format!("report {folder}"));
    let page = text(place, &format!("{folder}/report.html"));
    assert!(page.contains(shown), "{folder}");
}

#[test]
fn the_folders_and_the_journal_of_0_2_0_open() {
    let place = files_of("0.2.0");
    for (folder, shown) in [
        (
            "output/auction/seed0-prices-virtual",
            r#""payment_rule":"vcg""#,
        ),
        ("output/routes/seed0-exchange-virtual", "\"barn\""),
        ("output/mission/seed0-exchange-virtual", r#""tasks_done":2"#),
        ("output/jobs/seed0-contract_net-virtual", "too little cpu"),
    ] {
        assert_opens(&place, folder, shown);
    }

    // The folder has its own copy of the matrix.
    fs::remove_file(place.path("lots.csv")).unwrap();
    let explained = done(&place, "explain output/auction/seed0-prices-virtual").output;
    assert!(explained.contains("vase") && explained.contains("Ann"));
    // As that release said of the two losers of each lot.
    for reason in ["dropped out at a price of 6", "never had the highest bid"] {
        assert_eq!(explained.matches(reason).count(), 2, "{explained}");
    }

    done(
        &place,
        &format!("sweep --merge {JOURNAL} -o merged --no-charts"),
    );
    let revenues = column(&place, "merged/study/sweep/runs.csv", "revenue");
    assert_eq!(revenues, ["15", "15", "8", "8"]);
}

/// Asserts that the folders and the journal of a release open. A run is given by its folder, a
/// text of its page, a part of its work, and a text of the explanation of that part.
#[track_caller]
fn assert_release_opens(release: &str, inputs: &[&str], runs: &[[&str; 4]]) {
    let place = files_of(release);
    // The folders have their own copies.
    for input in inputs {
        fs::remove_file(place.path(input)).unwrap();
    }
    for [run, shown, part, explained] in runs {
        assert_opens(&place, &format!("output/{run}"), shown);
        let ended = done(&place, &format!("explain output/{run} {part}"));
        assert!(ended.output.contains(explained), "{ended:?}");
    }

    done(
        &place,
        &format!("sweep --merge {JOURNAL} -o merged --no-charts"),
    );
    assert_merged_as_stored(&place);
}

#[test]
fn the_folders_and_the_journal_of_0_3_0_open() {
    let runs = [
        [
            "auction/seed0-ascending-virtual",
            "below its reserve of 8",
            "vase",
            "stopped at a bid of 7",
        ],
        [
            "market/seed0-contract_net-virtual",
            r#""payment_rule":"vcg""#,
            "1",
            "too expensive",
        ],
        [
            "teams/seed0-ssi-virtual",
            r#""tasks_done":1"#,
            "beam",
            "done by A and B after 11 s",
        ],
    ];
    assert_release_opens("0.3.0", &["lots.csv", "jobs.csv"], &runs);
}

#[test]
fn the_folders_and_the_journal_of_0_4_0_open() {
    let runs = [
        [
            "auction/seed0-prices-virtual",
            r#""held_twice_ms":2695"#,
            "vase",
            "of 5.001",
        ],
        [
            "market/seed0-contract_net-virtual",
            "late or lost",
            "0",
            "1 bid met the deadline of 50 ms; late or lost: far",
        ],
        [
            "warehouse/seed0-exchange-virtual",
            r#""channel_busy":0.018625"#,
            "parcel",
            "done by A after 8 s",
        ],
    ];
    assert_release_opens("0.4.0", &["lots.csv", "jobs.csv", "floor.map"], &runs);
}

#[test]
fn a_stored_run_is_explained_in_full_although_its_scenario_has_keys_that_are_now_refused() {
    let place = files_of("0.2.0");
    let folder = "output/jobs/seed0-contract_net-virtual";
    let explain = format!("explain {folder} 0");
    let plain = done(&place, &explain);
    let scenario = format!("{folder}/scenario.yaml");
    let unread = "bidding: {strategy: {contract_net: {decision_budget: 5}}}\nrun: {threads: 2}";
    edit(
        &place,
        &scenario,
        "bidding: {strategy: contract_net}",
        unread,
    );
    assert_eq!(place.run(&format!("validate {scenario}")).code, Some(2));
    let again = done(&place, &explain);
    assert_eq!((again.output, again.error), (plain.output, String::new()));
}

#[test]
fn formats_of_a_later_release_are_refused_by_every_reader() {
    let place = released();
    // Such a file may have other keys and types.
    let later = "{\"format_version\": 99, \"seed\": [], \"variants\": 1,";
    edit(&place, &format!("{REQUEST}/summary.json"), "{", later);
    fs::write(
        place.path(&format!("{STUDY}/study.json")),
        format!("{later} \"a\": 1}}"),
    )
    .unwrap();
    edit(
        &place,
        "learned.json",
        "\"version\": 1",
        "\"more\": 1, \"version\": 2",
    );
    let schedule = "output/cycle/check-cbba.yaml";
    edit(&place, schedule, "version: 1", "more: 1\nversion: 2");
    let header = "{\"huddle_sweep\":99}";
    let journal = format!("{:08x} {header}\n", crc32fast::hash(header.as_bytes()));
    fs::write(place.path(JOURNAL), &journal).unwrap();
    for command in [
        format!("report {REQUEST}"),
        format!("report {PATHS} {REQUEST}"),
        format!("explain {REQUEST}"),
        format!("profile {REQUEST}"),
        format!("figure {REQUEST}/convergence.svg"),
        format!("figure {REQUEST}/stitching.svg"),
        format!("figure {STUDY}/study.json"),
        format!("sweep --merge {JOURNAL}"),
        SWEEP.to_owned(),
        format!("{SWEEP} --fresh"),
        format!("run cycle.yaml --schedule {schedule}"),
        WITH_TABLE.to_owned(),
    ] {
        let ended = place.run(&command);
        assert_eq!(ended.code, Some(2), "{command}: {ended:?}");
        assert!(
            ended.error.contains("later release"),
            "{command}: {ended:?}"
        );
    }
    assert_eq!(text(&place, JOURNAL), journal);

    let serving = Serving::of(&place, "");
    assert_eq!(
        serving.get("/runs").body.matches("later release").count(),
        2
    );
    for page in [
        "/report?run=request/seed0-coalition-virtual",
        "/study?run=study/sweep",
    ] {
        assert_ne!(serving.get(page).status, 200, "{page}");
    }
}
