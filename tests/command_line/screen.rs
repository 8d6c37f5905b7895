//! What a user sees on standard output.

use crate::place::{Ended, Place, SHORTFALL, TWO_GROUPS};

/// Standard output without what depends on the machine and the moment.
fn screen(ended: &Ended) -> String {
    let lines = ended
        .output
        .lines()
        .filter(|line| !line.contains("the run itself took"))
        .map(|line| match line.strip_prefix("  measured") {
            Some(_) => "  measured    <depends on the machine>\n".to_owned(),
            None => format!("{line}\n"),
        });
    lines.collect()
}

#[test]
fn the_screen_of_a_run_as_expected() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    insta::assert_snapshot!(screen(&place.run("run two.yaml")));
}

#[test]
fn the_screen_of_a_run_with_unstitched_nodes() {
    let place = Place::with(&[("shortfall.yaml", SHORTFALL)]);
    insta::assert_snapshot!(screen(&place.run("run --no-charts shortfall.yaml")));
}

#[test]
fn repeated_runs_have_one_line_each_and_a_summary() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    insta::assert_snapshot!(screen(
        &place.run("run --no-charts --seeds 3 --seed 7 two.yaml")
    ));
}

#[test]
fn quiet_prints_unmet_expectations_only() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("shortfall.yaml", SHORTFALL)]);
    let ended = place.run("run --quiet --no-charts two.yaml shortfall.yaml");
    assert_eq!(
        ended.output,
        "shortfall, seed 0: complete: expected true, found false\nshortfall, seed 0: stitching: \
         expected v → B, found v → none\nshortfall, seed 0: welfare: expected at least 4, found \
         3\n"
    );
    assert_eq!((ended.code, ended.error.as_str()), (Some(1), ""));
}

#[test]
fn descriptions_cannot_control_a_terminal() {
    let place = Place::with(&[(
        "two.yaml",
        &TWO_GROUPS
            .replace("Two groups;", "\"Two \\e[31mgroups")
            .replace("total wins", "total wins\""),
    )]);
    let ended = place.run("run --no-charts two.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    assert!(!ended.output.contains('\u{1b}'), "{}", ended.output);
}
