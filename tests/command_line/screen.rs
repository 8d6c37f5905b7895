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

#[test]
fn a_run_tells_of_split_brain_and_of_what_the_nodes_agreed_on_after_each_event() {
    let line = "version: 1
name: line
container:
  nodes: {A: {type: h, v: 9}, B: {type: h, v: 1}, C: {type: h, v: 5}}
  edges: [[A, B], [B, C]]
request: {nodes: {x: {type: s}, y: {type: s}}}
mapping: {s: h}
credits: v
conditions: [{diff: {nodes: [x, y]}}]
events: [{at: 1s, partition: [C], lasts: 10s}]
";
    let place = Place::with(&[("line.yaml", line)]);
    let screen = |options: &str| {
        let screen = place.run(&format!("run line.yaml {options}")).output;
        screen.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let exact = screen("");
    for told in [
        "C is cut off: no agreement before the next event",
        "1 link works again: agreed again after",
        "split brain 9.7 s;",
        "held by A and C from 1.3",
    ] {
        assert!(exact.contains(told), "`{told}` is missing: {exact}");
    }
    let chart = place.path("output/line/seed0-coalition-virtual/stability.svg");
    let chart = std::fs::read_to_string(chart).unwrap();
    assert!(chart.contains("held twice") && chart.contains("A and C"));

    let cut = screen("--no-charts --set run.until.time=5s");
    assert!(cut.contains("C is cut off: the run was cut short"), "{cut}");

    let greedy = screen("--no-charts --set bidding.strategy=cbba");
    let told = "1 link works again: agreed again, on an invalid stitching";
    assert!(greedy.contains(told), "{greedy}");
}
