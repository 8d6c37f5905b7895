//! `huddle test --bless`: what it changes, and what it leaves alone.

use std::fs;

use crate::place::{BAD, Ended, LONG, Place, Running, TWO_GROUPS};

fn read(place: &Place, file: &str) -> String {
    fs::read_to_string(place.path(file)).expect("the file can be read")
}

#[test]
fn a_blessed_scenario_passes_and_only_unmet_expectations_change() {
    let before = TWO_GROUPS.replace(
        "expect: {verdict: converged, complete: true, valid: true, stitching: {r1: Y, r2: X}, \
         welfare: {at_least: 5}}",
        "expect:   # what comes out\n  verdict: converged # always\n  stitching:\n    r1: A  # \
         not so\n    r2: X\n  welfare: {at_least: 7, at_most: 9}\n",
    );
    let place = Place::with(&[("two.yaml", &before.replace('\n', "\r\n"))]);
    let ended = place.run("test --bless two.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let difference: Vec<&str> = ended
        .output
        .lines()
        .skip(1)
        .take_while(|line| line.starts_with(' '))
        .collect();
    insta::assert_snapshot!(difference.join("\n"));
    let after = before
        .replace("r1: A  #", "r1: Y  #")
        .replace("at_least: 7", "at_least: 5");
    assert_eq!(read(&place, "two.yaml"), after.replace('\n', "\r\n"));
    assert_eq!(place.run("test two.yaml").code, Some(0));
    let again = place.run("test --bless two.yaml");
    assert!(
        again.output.starts_with("ok        two.yaml"),
        "{}",
        again.output
    );
}

#[test]
fn a_blessed_scenario_without_expectations_gets_a_new_section() {
    let bare = &TWO_GROUPS[..TWO_GROUPS.find("expect:").unwrap()];
    let place = Place::with(&[("bare.yaml", bare)]);
    assert_eq!(place.run("test bare.yaml").code, Some(2));
    assert_eq!(place.run("test --bless bare.yaml").code, Some(0));
    let section = "expect:\n  verdict: converged\n  complete: true\n  valid: true\n  stitching: \
                   {r1: Y, r2: X}\n  welfare: 5\n";
    assert_eq!(read(&place, "bare.yaml"), format!("{bare}{section}"));
    assert_eq!(place.run("test bare.yaml").code, Some(0));
}

#[test]
fn a_blessed_auction_holds_its_revenue() {
    let auction = "version: 1\nname: sale\nmapping: {lot: bidder}\ncredits: value\n\
        container: {nodes: {A: {type: bidder, value: 9}, B: {type: bidder, value: 4}}, edges: [[A, B]]}\n\
        request: {nodes: {vase: {type: lot}}}\nbidding: {payment: vcg}\n";
    let place = Place::with(&[("sale.yaml", auction)]);
    assert_eq!(place.run("test --bless sale.yaml").code, Some(0));
    assert!(read(&place, "sale.yaml").contains("revenue: 4\n"));
    let cheaper = place.run("test sale.yaml --set container.nodes.B.value=3");
    assert_eq!(cheaper.code, Some(1));
}

#[test]
fn results_that_vary_become_bounds_unless_no_expectation_can_express_them() {
    let repeated = TWO_GROUPS.replace("seed: 42", "seed: 42, repeat: 5");
    let bounded = repeated.replace("welfare: {at_least: 5}", "messages: 1");
    let place = Place::with(&[("two.yaml", &bounded)]);
    assert_eq!(place.run("test --bless two.yaml").code, Some(0));
    assert!(
        read(&place, "two.yaml").contains("messages: {at_least: "),
        "{}",
        read(&place, "two.yaml")
    );
    assert_eq!(place.run("test two.yaml").code, Some(0));
    // A limit that some runs reach and others do not: no line says that they converge at times.
    let cut = repeated.replace("repeat: 5", "repeat: 5, until: {time: 55ms}");
    let cut = cut.replace("welfare: {at_least: 5}", "converged_at_ms: {at_most: 100}");
    fs::write(place.path("cut.yaml"), &cut).unwrap();
    let ended = place.run("test --bless cut.yaml");
    let verdicts = place.run("test --format json cut.yaml").json_lines();
    let met = verdicts[0]["runs_met"].as_u64().unwrap();
    assert!(
        met > 0 && met < 5,
        "the limit has to cut off some of the runs: {verdicts:?}"
    );
    assert_eq!(ended.code, Some(1), "{ended:?}");
    assert!(
        ended
            .output
            .contains("no value of `converged_at_ms` fits all runs"),
        "{}",
        ended.output
    );
    assert_eq!(read(&place, "cut.yaml"), cut);
}

#[test]
fn bless_is_refused_in_continuous_integration() {
    let place = Place::with(&[(
        "two.yaml",
        &TWO_GROUPS.replace("complete: true", "complete: false"),
    )]);
    let run = |value: &str| {
        Ended::from(
            place
                .huddle("test --bless two.yaml")
                .env("CI", value)
                .output()
                .expect("huddle ends"),
        )
    };
    let ended = run("true");
    assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""));
    assert!(
        ended.error.starts_with("error: --bless changes scenarios"),
        "{}",
        ended.error
    );
    assert!(read(&place, "two.yaml").contains("complete: false"));
    assert_eq!(run("false").code, Some(0));
}

#[cfg(unix)]
#[test]
fn bless_keeps_permissions_and_does_not_change_read_only_files() {
    use std::os::unix::fs::PermissionsExt;
    let wrong = TWO_GROUPS.replace("complete: true", "complete: false");
    let place = Place::with(&[("a.yaml", &wrong), ("b.yaml", &wrong)]);
    for (file, mode) in [("a.yaml", 0o444), ("b.yaml", 0o751)] {
        fs::set_permissions(place.path(file), fs::Permissions::from_mode(mode)).unwrap();
    }
    let ended = place.run("test --bless .");
    assert_eq!(ended.code, Some(3), "{ended:?}");
    assert!(
        ended
            .output
            .contains("unblessed ./a.yaml: cannot write ./a.yaml: the file is read-only")
    );
    assert_eq!(read(&place, "a.yaml"), wrong);
    assert_eq!(read(&place, "b.yaml"), TWO_GROUPS);
    let mode = |file: &str| fs::metadata(place.path(file)).unwrap().permissions().mode() & 0o777;
    assert_eq!((mode("a.yaml"), mode("b.yaml")), (0o444, 0o751));
    let left: Vec<_> = fs::read_dir(place.path("."))
        .unwrap()
        .map(|entry| entry.unwrap().file_name())
        .collect();
    assert_eq!(left.len(), 2, "{left:?}");
}

#[test]
fn invalid_files_stay_unchanged_and_the_others_are_blessed() {
    let wrong = TWO_GROUPS.replace("valid: true", "valid: false");
    let place = Place::with(&[("bad.yaml", BAD), ("wrong.yaml", &wrong)]);
    assert_eq!(place.run("test --bless .").code, Some(2));
    assert_eq!(
        (read(&place, "bad.yaml"), read(&place, "wrong.yaml")),
        (BAD.to_owned(), TWO_GROUPS.to_owned())
    );
}

#[cfg(unix)]
#[test]
fn an_interrupt_leaves_files_complete_or_unchanged() {
    use std::io::{BufRead, BufReader};
    use std::process::Stdio;
    let wrong = TWO_GROUPS.replace("valid: true", "valid: false");
    let place = Place::with(&[("a.yaml", &wrong), ("b.yaml", LONG), ("c.yaml", &wrong)]);
    let mut process =
        place.huddle_process("test -v --bless --parallel-runs 1 --junit report.xml .");
    let mut running = Running(
        process
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap(),
    );
    let mut error = BufReader::new(running.0.stderr.take().unwrap());
    let mut line = String::new();
    while !line.contains("run begins") || !line.contains("long") {
        line.clear();
        assert!(
            error.read_line(&mut line).unwrap() > 0,
            "huddle ended before the long run began"
        );
    }
    std::thread::spawn(move || std::io::copy(&mut error, &mut std::io::sink()));
    running.interrupt();
    let ended = running.ended();
    assert_eq!(ended.code, Some(130), "{ended:?}");
    assert_eq!(read(&place, "a.yaml"), TWO_GROUPS);
    assert_eq!(
        (read(&place, "b.yaml"), read(&place, "c.yaml")),
        (LONG.to_owned(), wrong)
    );
    assert!(
        ended.output.contains("stopped   ./b.yaml: interrupted"),
        "{}",
        ended.output
    );
    assert!(read(&place, "report.xml").contains("./c.yaml"));
}

const REPLICAS: &str = "\
version: 1
name: copies
container: {nodes: {A: {type: h, r: 1}, B: {type: h, r: 2}}, edges: [[A, B]]}
request: {nodes: {web: {type: t, replicas: 2}}}
mapping: {t: h}
conditions: [{gte: {node: web, attribute: r, value: 0}}]
";

const CARS: &str = "\
version: 1
name: cars
container: {nodes: {w: {type: mast, x: 0, y: 0}}}
entities: {car: {type: car, way: [[0s, 0, 50], [9s, 90, 50]]}}
clusters: {leaders: [w]}
";

#[test]
fn blessing_never_leaves_a_scenario_that_fails_or_cannot_be_read() {
    for text in [
        CARS.to_owned(),
        format!("{REPLICAS}expect: {{stitching: [{{web: A}}]}}\n"),
    ] {
        let place = Place::with(&[("it.yaml", &text)]);
        for command in ["test --bless it.yaml", "test it.yaml"] {
            let ended = place.run(command);
            assert_eq!(ended.code, Some(0), "{ended:?} {}", read(&place, "it.yaml"));
        }
    }
    for text in [
        format!("{CARS}expect: {{earned: 0.5}}\n"),
        format!("{REPLICAS}expect: {{stitching: {{web: A}}}}\n"),
    ] {
        let place = Place::with(&[("it.yaml", &text)]);
        assert_eq!(
            (
                place.run("test --bless it.yaml").code,
                read(&place, "it.yaml")
            ),
            (Some(1), text)
        );
    }
}

#[test]
fn an_expectation_that_checks_nothing_or_hides_another_is_refused() {
    for expect in [
        "stitching: null",
        "stitching: {}",
        "stitching: [{web: A}, {}]",
        "validators: {}",
        "stitching: {web-1: A, web: B}",
    ] {
        let place = Place::with(&[("it.yaml", &format!("{REPLICAS}expect: {{{expect}}}\n"))]);
        assert_eq!(place.run("test it.yaml").code, Some(2), "{expect}");
    }
}

#[test]
fn the_first_expectations_cover_frameworks_and_entities() {
    let nodes = "version: 1\nname: new\ncontainer: {nodes: {west: {x: 0, y: 0, cpu: 2}, east: {x: \
                 500, y: 0, cpu: 2}}}\n";
    let frameworks = "resources: {cpu: {}}
frameworks:
  batch: {host: {cpu: 1}, workload: {jobs: {j: {demand: {cpu: 1}, lifetime: 1s}}, until: {jobs: \
                      3}}}
";
    let entities =
        "entities: {car: {way: [[0s, 0, 0], [100s, 500, 0]]}}\nclusters: {leaders: all}\n";
    for (work, expected) in [
        (frameworks, "batch: {jobs: {finished: 3"),
        (entities, "hand_offs: 1"),
    ] {
        let place = Place::with(&[("new.yaml", &format!("{nodes}{work}"))]);
        let ended = place.run("test --bless new.yaml");
        assert!(read(&place, "new.yaml").contains(expected), "{ended:?}");
    }
}

#[test]
fn what_is_blessed_comes_with_the_warnings_that_may_explain_it() {
    let place = Place::with(&[(
        "two.yaml",
        &TWO_GROUPS
            .replace("{r1: {type: x}", "{r1: {type: x, colour: red}")
            .replace("r1: Y", "r1: A"),
    )]);
    let ended = place.run("test --bless two.yaml");
    assert!(
        ended.output.contains("warnings") && ended.output.contains("`colour`"),
        "{ended:?}"
    );
}

#[test]
fn nothing_is_blessed_that_would_make_the_scenario_invalid() {
    let text = "version: 1\nname: it\ncontainer: {nodes: {A: {type: a}, B: {type: a}}, edges: \
                [[A, B]]}\nmapping: {t: a}\nrequest: {nodes: {x: {type: t}, y: {type: \
                t}}}\nconditions: [{diff: {nodes: [x, y], enforce: soft, weight: 3}}]\nbidding: \
                {strategy: cbba}\nexpect: {optimality: {at_least: 0.9}}\n";
    let place = Place::with(&[("it.yaml", text)]);
    let ended = place.run("test --bless it.yaml");
    assert!(
        ended.code != Some(0) && read(&place, "it.yaml") == text,
        "{ended:?}"
    );
}

#[test]
fn a_bound_on_outages_moves_even_if_some_runs_have_none() {
    let text = "version: 1\nname: it\ncontainer: {nodes: {A: {cpu: 4}, B: {cpu: 4}}, edges: [[A, \
                B]]}\nresources: {cpu: {}}\nworkload: {jobs: {a: {demand: {cpu: 3}, lifetime: \
                10s}}, arrivals: {interval: 1ms}, until: {jobs: 2}, when_full: wait}\nevents: \
                [{rate: 0.1, until: 10s, crash: any, lasts: 1s}]\nrun: {repeat: 6}\nexpect: \
                {disturbed: {longest_outage_ms: {at_most: 5}}}\n";
    let place = Place::with(&[("it.yaml", text)]);
    assert_eq!(
        ["test", "test --bless", "test"].map(|it| place.run(&format!("{it} it.yaml")).code),
        [1, 0, 0].map(Some)
    );
}

#[test]
fn an_outage_without_an_end_meets_no_expectation_and_is_not_blessed() {
    for expected in ["null", "{at_most: 30000}"] {
        let text = format!(
            "{{version: 1, name: it, container: {{nodes: {{A: {{cpu: 1}}}}}}, resources: {{cpu: \
             {{}}}}, events: [{{at: 10s, crash: A}}],
            workload: {{order: listed, jobs: {{web: {{demand: {{cpu: 1}}}}}}}}, expect: \
             {{disturbed: {{longest_outage_ms: {expected}}}}}}}"
        );
        let place = Place::with(&[("it.yaml", &text)]);
        let ended = place.run("test --bless it.yaml");
        assert!(
            ended.code == Some(1) && format!("{ended:?}").contains("has not ended"),
            "{ended:?}"
        );
        assert_eq!(read(&place, "it.yaml"), text);
    }
}

#[test]
fn the_scenarios_of_recorded_runs_are_neither_tested_nor_blessed() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    assert_eq!(
        place
            .run("run --no-charts two.yaml --set container.nodes.Y.rank=0")
            .code,
        Some(1)
    );
    let ended = place.run("test .");
    assert!(
        ended.code == Some(0) && !ended.output.contains("scenario.yaml"),
        "{ended:?}"
    );
}

#[test]
fn with_frameworks_nothing_is_expected_of_hosts_under_the_name_of_jobs() {
    let scenario = "version: 1
name: it
container: {nodes: {a: {cpu: 1}}}
resources: {cpu: {}}
frameworks:
  batch: {host: {cpu: 1}, workload: {jobs: {big: {demand: {cpu: 3}, lifetime: 1s}}, order: listed}}
";
    let wrong = format!("{scenario}expect: {{jobs: {{refused: 0}}}}");
    let place = Place::with(&[
        ("it.yaml", &scenario.replace("cpu: 3", "cpu: 1")),
        ("wrong.yaml", &wrong),
    ]);
    let ended = place.run("validate wrong.yaml");
    assert!(
        ended.code == Some(2) && format!("{ended:?}").contains("frameworks.batch"),
        "{ended:?}"
    );
    assert_eq!(
        ["test --bless it.yaml", "test it.yaml"].map(|line| place.run(line).code),
        [Some(0); 2]
    );
}

#[test]
fn blessing_corrects_a_path() {
    let right = include_str!("../../scenarios/paths/service-chain.yaml");
    let wrong = right.replace("[east, hub, core, vault]", "[east, south, vault]");
    let place = Place::with(&[("chain.yaml", &wrong)]);
    assert_eq!(place.run("test chain.yaml").code, Some(1));
    assert_eq!(place.run("test --bless chain.yaml").code, Some(0));
    assert_eq!(read(&place, "chain.yaml"), right);
}
