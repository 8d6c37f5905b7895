//! The charts of many runs: distributions, small multiples, and those that depend on what varies.

use std::collections::BTreeMap;

use huddle_record::{RequestSeries, TimeSeriesRecord};
use huddle_results::experiment::Results;

use super::clash;
use crate::chart::ecdf::{self, Curve};
use crate::chart::seeds;
use crate::charts::draw_seeds;
use crate::scene::Scene;
use crate::study::draw_study;
use crate::tests::example;

/// Curves `a`, `b`, ... with the times of those of ten runs that converged.
fn overlay(times: &[Vec<f64>], runs: usize) -> Scene {
    let named = |(position, times): (usize, &Vec<f64>)| Curve {
        name: char::from(b'a' + position as u8).to_string(),
        runs,
        converged: times.iter().map(|time| (*time, time * 3.0)).collect(),
    };
    let curves: Vec<Curve> = times.iter().enumerate().map(named).collect();
    ecdf::compose(
        crate::style::WIDTH,
        "who converges",
        "ten runs each",
        &curves,
        Vec::new(),
    )
}

#[test]
fn every_curve_has_its_name_in_both_panels_and_no_name_overlaps_another() {
    let spread = |from: f64, step: f64, runs: usize| -> Vec<f64> {
        (0..runs).map(|run| from + step * run as f64).collect()
    };
    let cases: Vec<Vec<Vec<f64>>> = vec![
        vec![spread(5.0, 0.0, 10); 6],
        vec![Vec::new(); 6],
        (0..6)
            .map(|curve| spread(5.0 + f64::from(curve), 1.0, 10))
            .collect(),
        (0..6)
            .map(|curve| spread(10_f64.powi(curve), 1.0, 4 + curve as usize))
            .collect(),
        vec![spread(1.0, 0.1, 10), spread(9_000.0, 900.0, 3)],
    ];
    for (case, times) in cases.iter().enumerate() {
        let scene = overlay(times, 10);
        assert_eq!(clash(&scene), None, "case {case}");
        for (position, converged) in times.iter().enumerate() {
            let name = char::from(b'a' + position as u8).to_string();
            let counted = format!("{name}, {} of 10", converged.len());
            let told = scene
                .texts()
                .filter(|text| text.text == name || text.text == counted);
            assert_eq!(told.count(), 2, "case {case}, {name}");
        }
    }
}

#[test]
fn a_single_curve_says_within_what_half_of_all_runs_converge() {
    // Of 20 runs, the tenth fastest of the 15 that converge.
    let times = (1..=15).map(f64::from).collect();
    let scene = overlay(&[times], 20);
    let texts: Vec<&str> = scene.texts().map(|text| text.text.as_str()).collect();
    assert!(texts.contains(&"50% within 10 ms"), "{texts:?}");
    assert!(
        !texts.iter().any(|text| text.starts_with("90%")),
        "only 75% ever converge: {texts:?}"
    );
}

#[test]
fn the_charts_of_a_study_are_named_after_what_tests_have_shown() {
    let folder = tempfile::tempdir().unwrap();
    let names = [
        "coalition",
        "classic:bid_boost=2:gossip_interval=50ms",
        "cbba",
    ];
    let results = example::results(&names, 20, 0, |seed| 100.0 + seed as f64);
    let files = draw_study(&results, folder.path()).unwrap();
    let names: Vec<_> = files
        .iter()
        .map(|file| file.file_name().unwrap().to_str().unwrap())
        .collect();
    assert_eq!(names, ["study.svg", "study.png", "ecdf.svg", "ecdf.png"]);
    let svg = std::fs::read_to_string(&files[0]).unwrap();
    assert!(
        svg.contains("<title>of the optimum: 98% with cbba, 100% with coalition</title>"),
        "{}",
        &svg[..400]
    );
    assert!(
        svg.contains("gap to the optimum, %") && svg.contains("without a panel: converged (100%)")
    );
}

/// Samples with this number of reassignments before the run converges.
fn time_series(converged_at_ms: Option<f64>, changes: usize) -> TimeSeriesRecord {
    let end = converged_at_ms.unwrap_or(40_000.0);
    let time_ms: Vec<f64> = (0..=changes + 1)
        .map(|step| end * step as f64 / (changes + 1) as f64)
        .collect();
    let holder = |step: usize| Some(format!("n{}", step.min(changes) % 2));
    let request = RequestSeries {
        name: "r0".to_owned(),
        holder: (0..time_ms.len()).map(holder).collect(),
        reassignments: (0..time_ms.len() as u64).collect(),
    };
    let last = time_ms.len() - 1;
    TimeSeriesRecord {
        agreement: (0..time_ms.len())
            .map(|step| if step == last { 1.0 } else { 0.1 })
            .collect(),
        requests: vec![request],
        time_ms,
        ..TimeSeriesRecord::default()
    }
}

fn seeds_of(results: &Results) -> Scene {
    let time_series = |run: &huddle_results::experiment::Run| {
        (
            run.seed,
            time_series(
                results.study.value(run, "converged_at_ms"),
                run.seed as usize % 9,
            ),
        )
    };
    seeds::compose(results, &results.runs.iter().map(time_series).collect()).unwrap()
}

fn repetition(runs: u64, lost: u64, time_ms: impl Fn(u64) -> f64) -> Results {
    example::results(&["coalition"], runs, lost, time_ms)
}

#[test]
fn the_first_seeds_have_panels_and_a_note_counts_the_rest() {
    for (runs, lost) in [
        (1, 0),
        (1, 1),
        (2, 0),
        (5, 2),
        (12, 0),
        (13, 5),
        (30, 3),
        (1_000, 7),
    ] {
        let repetition = repetition(runs, lost, |run| 100.0 + run as f64);
        let scene = seeds_of(&repetition);
        assert_eq!(clash(&scene), None, "{runs} runs, every {lost} lost");
        let texts: Vec<&str> = scene.texts().map(|text| text.text.as_str()).collect();
        let panels = texts
            .iter()
            .filter(|text| text.starts_with("seed "))
            .count() as u64;
        assert_eq!(panels, runs.min(seeds::MAX_PANELS as u64));
        let left_out = format!("{} left out.", crate::wording::count(runs - panels));
        assert_eq!(
            texts.iter().any(|text| text.ends_with(&left_out)),
            runs > panels,
            "{texts:?}"
        );
    }
}

#[test]
fn the_title_of_small_multiples_has_the_number_of_runs_and_their_range_of_times() {
    let title = |runs, lost| seeds_of(&repetition(runs, lost, |run| 10.0 * (run + 1) as f64)).title;
    assert_eq!(title(30, 0), "All 30 runs converge, after 10 ms to 300 ms");
    assert_eq!(
        title(30, 3),
        "20 of 30 runs converge, after 20 ms to 300 ms"
    );
    assert_eq!(title(2, 2), "1 of 2 runs converges, after 20 ms");
    assert_eq!(title(5, 1), "None of 5 runs converges");
    assert_eq!(title(1, 1), "The run does not converge");
    assert_eq!(title(1, 0), "The run converges after 10 ms");
}

#[test]
fn small_multiples_without_samples_are_not_drawn() {
    let folder = tempfile::tempdir().unwrap();
    let repetition = repetition(3, 0, |run| run as f64 + 1.0);
    assert!(
        draw_seeds(&repetition, &BTreeMap::new(), folder.path())
            .unwrap()
            .is_empty()
    );
    let all_series = BTreeMap::from([(1, time_series(Some(2.0), 1))]);
    let files = draw_seeds(&repetition, &all_series, folder.path()).unwrap();
    assert_eq!(
        files,
        [
            folder.path().join("seeds.svg"),
            folder.path().join("seeds.png")
        ]
    );
}
