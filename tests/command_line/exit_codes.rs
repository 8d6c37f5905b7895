//! Exit codes of each class, and what is told with them.

use std::fs;

use crate::place::{BAD, Place, SHORTFALL, TWO_GROUPS};

#[test]
fn a_run_that_meets_every_expectation_ends_with_0() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run("run --no-charts two.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert_eq!(ended.error, "");
}

#[test]
fn a_single_unmet_expectation_ends_with_1() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("shortfall.yaml", SHORTFALL)]);
    assert_eq!(
        place.run("run --no-charts shortfall.yaml two.yaml").code,
        Some(1)
    );
    assert_eq!(
        place
            .run("run --no-charts --set expect.complete=false two.yaml")
            .code,
        Some(1)
    );
}

#[test]
fn bad_usage_ends_with_2() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let bad = [
        "",
        "run",
        "walk two.yaml",
        "run --seed -1 two.yaml",
        "run --seeds 0 two.yaml",
        "run --threads-per-run 0 two.yaml",
        "run --strategy coalitoin two.yaml",
        "run --format xml two.yaml",
        "run --set run.seed two.yaml",
        "run -q -v two.yaml",
        "validate --no-charts two.yaml",
    ];
    for arguments in bad {
        let ended = place.run(arguments);
        assert_eq!(
            (ended.code, ended.output.as_str()),
            (Some(2), ""),
            "{arguments}: {ended:?}"
        );
        assert!(
            ended.error.contains("Usage") || ended.error.contains("--help"),
            "{arguments}: {ended:?}"
        );
    }
}

#[test]
fn bad_input_ends_with_2_and_reports_all_mistakes() {
    let place = Place::with(&[("bad.yaml", BAD)]);
    fs::write(place.path("empty.yaml"), "").unwrap();
    fs::write(place.path("binary.yaml"), b"\x7fELF\0\0").unwrap();
    let ended = place.run("run bad.yaml empty.yaml binary.yaml missing.yaml");
    assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""));
    for part in [
        "bad.yaml:5:",
        "bad.yaml:6:1",
        "`conditions`",
        "empty.yaml",
        "binary.yaml",
        "missing.yaml",
    ] {
        assert!(
            ended.error.contains(part),
            "{part} is missing from {}",
            ended.error
        );
    }
}

#[test]
fn nothing_is_run_if_one_of_several_files_is_invalid() {
    let place = Place::with(&[
        ("two.yaml", TWO_GROUPS),
        ("bad.yaml", BAD),
        ("shortfall.yaml", SHORTFALL),
    ]);
    let ended = place.run("run two.yaml bad.yaml shortfall.yaml");
    assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""));
    assert!(
        ended
            .error
            .contains("1 of 3 scenarios cannot be run, so none was run"),
        "{}",
        ended.error
    );
    assert!(!place.path("output").exists());
}

#[test]
fn scenarios_that_would_overwrite_each_other_are_refused() {
    let renamed = TWO_GROUPS.replace("seed: 42", "seed: 43");
    let place = Place::with(&[("one.yaml", TWO_GROUPS), ("other.yaml", &renamed)]);
    assert_eq!(
        place.run("run --no-charts one.yaml other.yaml").code,
        Some(0),
        "the seeds differ"
    );
    for arguments in [
        "run one.yaml ./one.yaml",
        "run --seeds 2 one.yaml other.yaml",
    ] {
        let ended = place.run(arguments);
        assert_eq!(ended.code, Some(2));
        assert!(
            ended.error.contains("would write to the same folder"),
            "{}",
            ended.error
        );
    }
}

#[test]
fn seeds_beyond_the_largest_are_refused() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run(&format!("run --seed {} --seeds 2 two.yaml", u64::MAX));
    assert_eq!(ended.code, Some(2), "{ended:?}");
}

#[test]
fn an_output_folder_that_cannot_be_created_ends_with_3() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let ended = place.run("run --output two.yaml/output two.yaml");
    assert_eq!((ended.code, ended.output.as_str()), (Some(3), ""));
    assert!(
        ended
            .error
            .starts_with("error: cannot create two.yaml/output"),
        "{}",
        ended.error
    );
}

#[test]
fn validate_says_what_is_to_be_placed() {
    let scenarios = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");
    for (name, work) in [
        ("jobs/web-shop", "kinds of jobs"),
        ("frameworks/step-response", "1 framework"),
        ("mobility/which-cluster", "1 entity"),
    ] {
        let text = std::fs::read_to_string(format!("{scenarios}/{name}.yaml")).unwrap();
        let told = Place::with(&[("a.yaml", &text)])
            .run("validate a.yaml")
            .output;
        assert!(
            told.contains(&format!(" {work}; ")) && !told.contains("request"),
            "{told}"
        );
    }
}

#[test]
fn a_class_in_python_is_an_error_of_its_file_and_the_others_are_checked() {
    let named = |bidding: &str| {
        format!(
            "version: 1\nname: own\ncontainer: {{nodes: {{A: {{type: a}}}}}}\nmapping: {{a: a}}\n\
             request: {{nodes: {{x: {{type: a}}}}}}\nbidding: {{{bidding}}}\nexpect: {{welfare: 1}}"
        )
    };
    let place = Place::with(&[
        ("bid.yaml", &named("bid: 'mine.py:Shader'")),
        ("strategy.yaml", &named("strategy: 'mine.py:Loud'")),
        ("plain.yaml", &named("strategy: cbba")),
    ]);
    for (command, of_other) in [
        (
            "validate bid.yaml strategy.yaml plain.yaml",
            "ok plain.yaml",
        ),
        (
            "test bid.yaml strategy.yaml plain.yaml",
            "1 expectation met",
        ),
        ("test .", "1 expectation met"),
    ] {
        let ended = place.run(command);
        assert_eq!(ended.code, Some(2), "{command}");
        for part in ["bid.yaml:6:16", "strategy.yaml:6:21", of_other] {
            assert!(ended.output.contains(part), "{}", ended.output);
        }
        assert_eq!(ended.output.matches("is written in Python").count(), 2);
    }
    let replaced = place.run("validate strategy.yaml --strategy cbba");
    assert_eq!(replaced.code, Some(0), "{}", replaced.output);
}

#[test]
fn validate_ends_with_0_or_2() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("bad.yaml", BAD)]);
    let good = place.run("validate two.yaml");
    assert_eq!((good.code, good.error.as_str()), (Some(0), ""));
    assert_eq!(
        good.output,
        "ok two.yaml: two-groups: 6 nodes, 5 edges; 2 request nodes; coalition, virtual\n"
    );
    let bad = place.run("validate bad.yaml two.yaml");
    assert_eq!((bad.code, bad.error.as_str()), (Some(2), ""));
    assert!(
        bad.output.contains("bad.yaml:6:1") && bad.output.ends_with(&good.output),
        "{}",
        bad.output
    );
    assert_eq!(
        place.run("validate --set run.seed=x two.yaml").code,
        Some(2)
    );
    assert!(!place.path("output").exists());
}
