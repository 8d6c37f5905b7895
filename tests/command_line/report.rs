//! `huddle report`: the page of a run, rebuilt from its recording.

use std::fs;

use crate::place::{Place, TWO_GROUPS};

const FOLDER: &str = "output/two-groups/seed42-coalition-virtual";

#[test]
fn a_rebuilt_page_equals_the_one_from_the_run() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run two.yaml");
    let page = place.path(FOLDER).join("report.html");
    let written = fs::read(&page).unwrap();
    fs::remove_file(&page).unwrap();
    let ended = place.run("report output/two-groups");
    assert_eq!(
        (ended.code, ended.output.trim_end()),
        (Some(0), &*format!("{FOLDER}/report.html"))
    );
    assert!(fs::read(&page).unwrap() == written);
}

#[test]
fn no_page_is_written_without_charts_or_for_damaged_runs() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    assert!(!place.path(FOLDER).join("report.html").exists());
    let ended = place.run("report output");
    assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""));
    assert!(
        ended.error.contains("it has no summary.json"),
        "{}",
        ended.error
    );
    fs::write(place.path(FOLDER).join("events.parquet"), "no table").unwrap();
    let damaged = place.run("report output/two-groups");
    assert_eq!(damaged.code, Some(2));
    assert!(
        damaged.error.contains("events.parquet"),
        "{}",
        damaged.error
    );
    assert!(!place.path(FOLDER).join("report.html").exists());
}

#[test]
fn damaged_payments_are_not_taken_for_absent_ones() {
    let scenario = format!("{TWO_GROUPS}\nbidding: {{payment: first_price}}\n");
    let place = Place::with(&[("two.yaml", &scenario)]);
    place.run("run --no-charts two.yaml");
    let file = place.path(FOLDER).join("summary.json");
    let written = fs::read_to_string(&file).unwrap();
    let without_rule = written.replace("\"payment_rule\"", "\"rule\"");
    let with_text = written.replace("\"revenue_gap\": 0.0", "\"revenue_gap\": \"none\"");
    for (damaged, reason) in [
        (without_rule, "missing field `payment_rule`"),
        (with_text, "`revenue_gap`: invalid type"),
    ] {
        fs::write(&file, damaged).unwrap();
        let ended = place.run("report output/two-groups");
        let error = ended.error.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(ended.code, Some(2), "{ended:?}");
        assert!(
            error.contains("summary.json") && error.contains(reason),
            "{error}"
        );
    }
}

#[test]
fn files_of_another_run_are_refused() {
    let jobs = include_str!("../../scenarios/jobs/zones-fail.yaml");
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("jobs.yaml", jobs)]);
    for (scenario, other, file) in [
        ("two.yaml", "run.until.messages=2", "events.parquet"),
        ("two.yaml", "run.until.messages=2", "timeline.csv"),
        ("two.yaml", "container.nodes.A.rank=9", "reasons.json"),
        ("jobs.yaml", "workload.until.jobs=2", "jobs.csv"),
        ("jobs.yaml", "workload.until.jobs=2", "replay.json"),
    ] {
        let folder = |more: &str| {
            let ended = place.run(&format!("run --no-charts --format json {scenario} {more}"));
            ended.json_lines()[0]["output"].as_str().unwrap().to_owned()
        };
        let own = folder("-o own");
        let other = folder(&format!("-o other --set {other}"));
        fs::copy(place.path(&other).join(file), place.path(&own).join(file)).unwrap();
        let ended = place.run(&format!("report {own}"));
        assert!(
            ended.error.contains(file) && ended.error.contains("another run"),
            "{ended:?}"
        );
    }
}

/// Folders of runs with two seeds.
fn two_runs() -> (Place, [&'static str; 2]) {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    place.run("run --no-charts --seed 7 two.yaml");
    (place, [FOLDER, "output/two-groups/seed7-coalition-virtual"])
}

#[test]
fn the_comparison_page_is_written_to_the_folder_that_contains_the_runs() {
    let (place, [one, other]) = two_runs();
    let ended = place.run(&format!("report {one} {other}/summary.json"));
    assert_eq!(
        (ended.code, ended.output.trim_end()),
        (Some(0), "output/two-groups/comparison.html"),
        "{}",
        ended.error
    );
    let page = fs::read_to_string(place.path("output/two-groups/comparison.html")).unwrap();
    assert!(page.contains("\"name\":\"seed7-coalition-virtual\""));
    assert!(
        !place.path(one).join("report.html").exists(),
        "the pages of the runs are left alone"
    );
    let again = place.run(&format!("report --quiet {one} {other}"));
    assert_eq!((again.code, again.output.as_str()), (Some(0), ""));
    assert!(fs::read_to_string(place.path("output/two-groups/comparison.html")).unwrap() == page);
}

#[test]
fn runs_in_different_folders_are_compared_above_them_or_in_a_named_file() {
    let (place, [one, other]) = two_runs();
    place.run("run --no-charts --set name=changed two.yaml");
    let changed = "output/changed/seed42-coalition-virtual";
    let ended = place.run(&format!("report {one} {changed}"));
    assert_eq!(
        (ended.code, ended.output.trim_end()),
        (Some(0), "output/comparison.html"),
        "{}",
        ended.error
    );
    let page = fs::read_to_string(place.path("output/comparison.html")).unwrap();
    assert!(
        page.contains("two-groups/seed42-coalition-virtual")
            && page.contains(r#"{"name":"name","values":["two-groups","changed"]}"#)
    );
    fs::rename(place.path(other), place.path("moved")).unwrap();
    let nowhere = place.run(&format!("report {one} moved"));
    assert_eq!(nowhere.code, Some(2));
    assert!(
        nowhere.error.contains("are in different folders") && nowhere.error.contains("--output"),
        "{}",
        nowhere.error
    );
    let asked = place.run(&format!("report {one} moved -o pages/both.html"));
    assert_eq!(
        (asked.code, asked.output.trim_end()),
        (Some(0), "pages/both.html"),
        "{}",
        asked.error
    );
}

#[test]
fn a_page_replaces_an_existing_file_only_with_force() {
    let (place, [one, other]) = two_runs();
    for runs in [one.to_owned(), format!("{one} {other}")] {
        fs::write(place.path("page.html"), "mine").unwrap();
        let refused = place.run(&format!("report {runs} -o page.html"));
        assert_eq!(refused.code, Some(2));
        assert!(
            refused
                .error
                .contains("page.html already exists; --force replaces it"),
            "{}",
            refused.error
        );
        assert_eq!(fs::read_to_string(place.path("page.html")).unwrap(), "mine");
        let forced = place.run(&format!("report {runs} -o page.html --force"));
        assert_eq!(
            (forced.code, forced.output.trim_end()),
            (Some(0), "page.html"),
            "{}",
            forced.error
        );
        assert!(
            fs::read_to_string(place.path("page.html"))
                .unwrap()
                .starts_with("<!DOCTYPE html>")
        );
    }
}

#[test]
fn runs_that_cannot_be_compared_are_refused_with_the_reason() {
    let (place, [one, other]) = two_runs();
    let refused = |arguments: &str, reason: &str| {
        let ended = place.run(&format!("report {arguments}"));
        assert_eq!(
            (ended.code, ended.output.as_str()),
            (Some(2), ""),
            "{arguments}"
        );
        assert!(ended.error.contains(reason), "{arguments}: {}", ended.error);
        assert!(!place.path("output/two-groups/comparison.html").exists());
    };
    refused(&format!("{one} {other} {one}/"), "is named twice");
    refused(
        &format!("{one} output/nothing"),
        "cannot read output/nothing",
    );
    refused(&[one; 13].join(" "), "one page can compare 12 runs, not 13");
    fs::write(place.path(other).join("scenario.yaml"), "a: [").unwrap();
    refused(
        &format!("{one} {other}"),
        "seed7-coalition-virtual/scenario.yaml:",
    );
    fs::write(place.path(other).join("timeline.csv"), "nonsense").unwrap();
    fs::remove_file(place.path(other).join("scenario.yaml")).unwrap();
    refused(&format!("{one} {other}"), "timeline.csv");
}

#[test]
fn the_page_of_a_study_is_named_and_can_be_drawn_again_unless_its_runs_are_damaged() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let screen = place
        .run("sweep two.yaml --name it --seeds 2 --vary network.latency=1ms,2ms")
        .output;
    let page = "output/it/sweep/report.html";
    assert!(screen.contains(page), "{screen}");
    let first = fs::read(place.path(page)).unwrap();
    for named in ["output/it/sweep", "output/it", "output/it/sweep/study.json"] {
        fs::remove_file(place.path(page)).unwrap();
        assert_eq!(place.run(&format!("report {named}")).code, Some(0));
        assert!(fs::read(place.path(page)).unwrap() == first, "{named}");
    }

    let runs = place.path("output/it/sweep/runs.csv");
    let rows = fs::read_to_string(&runs).unwrap();
    let (head, _) = rows.trim_end().rsplit_once('\n').unwrap();
    fs::write(&runs, head).unwrap();
    let ended = place.run("report output/it");
    assert_eq!(ended.code, Some(2));
    assert!(
        ended.error.contains("runs.csv: it has 3 of 4 runs"),
        "{ended:?}"
    );
}
