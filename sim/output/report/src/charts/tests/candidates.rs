//! The charts of candidates.

use huddle_record::GraphRecord;
use huddle_results::experiment::{About, CandidatesSummary, ProblemSummary, StudySummary};
use huddle_samples::instances::{self, Mix};

use super::{HOSTILE, clash};
use crate::chart::candidates;
use crate::scene::Scene;

/// The candidates of a random problem, and its graphs.
fn listed(seed: u64, shown: usize) -> (StudySummary, GraphRecord) {
    let instance = instances::feasible(seed, &Mix::small());
    let candidates = Some(CandidatesSummary::of(&instance, shown));
    let about = About {
        nodes: instance.container.len(),
        ..About::default()
    };
    let problem = ProblemSummary {
        optimum: None,
        conflict: None,
        candidates,
    };
    let summary = StudySummary {
        about,
        problem: Some(problem),
        ..StudySummary::default()
    };
    (summary, GraphRecord::of(&instance).expect("it is small"))
}

/// The candidates of a summary.
fn of(summary: &mut StudySummary) -> &mut CandidatesSummary {
    summary
        .problem
        .as_mut()
        .unwrap()
        .candidates
        .as_mut()
        .unwrap()
}

fn texts(scene: &Scene) -> Vec<&str> {
    scene.texts().map(|text| text.text.as_str()).collect()
}

#[test]
fn every_candidate_has_its_verdict_and_a_note_counts_the_rest() {
    for (seed, shown) in [(1, 1), (2, 3), (3, 12), (4, 60), (5, 7), (6, 12)] {
        let (mut summary, graph) = listed(seed, shown);
        let told = of(&mut summary).clone();
        let scene = candidates::compose(&summary, &graph).unwrap();
        let texts = texts(&scene);
        let with = |start: &str| texts.iter().filter(|text| text.starts_with(start)).count();
        let valid = told
            .shown
            .iter()
            .filter(|candidate| candidate.is_valid())
            .count();
        assert_eq!(
            (with("valid, "), with("invalid, ")),
            (valid, told.shown.len() - valid),
            "seed {seed}"
        );
        let left_out = told.judged - told.shown.len() as u64;
        let note = format!("; {} left out.", crate::wording::count(left_out));
        assert_eq!(
            texts.iter().any(|text| text.ends_with(&note)),
            left_out > 0,
            "seed {seed}: {texts:?}"
        );
    }
}

#[test]
fn the_title_of_candidates_counts_the_valid_ones() {
    let (mut summary, graph) = listed(3, 12);
    let told = of(&mut summary).clone();
    let title = |summary: &StudySummary| candidates::compose(summary, &graph).unwrap().title;
    assert!(told.valid > 1 && told.valid < told.all, "{told:?}");
    let all = crate::wording::count(told.all);
    let counted = format!(
        "{} of {all} candidates are valid",
        crate::wording::count(told.valid)
    );
    assert!(title(&summary).starts_with(&counted), "{}", title(&summary));
    let worth = told.shown[0].welfare;
    assert!(
        title(&summary).ends_with(&format!("the best is worth {worth} credits")),
        "{}",
        title(&summary)
    );
    let candidates = of(&mut summary);
    let broken = candidates
        .shown
        .iter()
        .find(|one| !one.is_valid())
        .unwrap()
        .clone();
    candidates.valid = 0;
    candidates.passing = 0;
    candidates.shown = vec![broken.clone()];
    assert_eq!(
        title(&summary),
        format!("None of {all} candidates is valid")
    );
    let layers = candidates::layers(&summary, &graph).unwrap().title;
    assert!(
        layers.starts_with("No candidate is valid; the one with the highest welfare violates "),
        "{layers}"
    );
    of(&mut summary).shown.clear();
    assert!(
        candidates::compose(&summary, &graph).is_none()
            && candidates::layers(&summary, &graph).is_none()
    );
}

#[test]
fn no_text_of_candidates_overlaps_another_on_small_graphs() {
    for seed in 0..12 {
        let (summary, graph) = listed(seed, 12);
        let scene = candidates::compose(&summary, &graph).unwrap();
        assert_eq!(clash(&scene), None, "seed {seed}");
        assert_eq!(
            clash(&candidates::layers(&summary, &graph).unwrap()),
            None,
            "seed {seed}"
        );
    }
}

#[test]
fn hostile_names_stay_within_the_grid() {
    let (mut summary, mut graph) = listed(3, 6);
    for (position, node) in graph.container.iter_mut().enumerate() {
        node.kind = HOSTILE[position % HOSTILE.len()].to_owned();
    }
    for candidate in &mut of(&mut summary).shown {
        for violation in &mut candidate.violations {
            violation.message = HOSTILE.join(&"long ".repeat(50));
        }
    }
    assert_eq!(clash(&candidates::compose(&summary, &graph).unwrap()), None);
}
