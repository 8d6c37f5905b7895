//! Reads studies, resumes and merges journals, checks the tables, and what is said of them.

use std::fs;
use std::path::{Path, PathBuf};

use huddle_facets::Registry;
use huddle_problem::random::{Purpose, stream};
use huddle_runtime::Control;
use huddle_solver::Limits;
use rand::RngExt;

use super::contrast::contrasts;
use super::factor::Levels;
use super::*;

const SCENARIO: &str = "\
version: 1
name: pair
container:
  nodes: {A: {type: a, rank: 1}, B: {type: a, rank: 2}, C: {type: a, rank: 3}}
  edges: [[A, B], [B, C]]
request: {nodes: {x: {type: t}, y: {type: t}}}
mapping: {t: a}
conditions:
  - gte: {node: x, attribute: rank, value: 0}
  - diff: {nodes: [x, y]}
network: {latency: {uniform: [1ms, 9ms]}}
";

const STUDY: &str = "\
version: 1
name: both
scenario: pair.yaml
vary:
  bidding.strategy: [coalition, classic]
  bidding.gossip_interval: {from: 0ms, to: 4ms, step: 2ms}
seeds: 3
";

fn place(study: &str) -> tempfile::TempDir {
    let place = tempfile::tempdir().unwrap();
    fs::write(place.path().join("pair.yaml"), SCENARIO).unwrap();
    fs::write(place.path().join("study.yaml"), study).unwrap();
    place
}

fn read(place: &Path) -> Result<Study, String> {
    read_study(&place.join("study.yaml")).map_err(|found| found.render(false))
}

#[test]
fn a_violated_invariant_counts_also_in_a_variant_that_is_not_listed() {
    let place = place(
        "{version: 1, name: many, scenario: pair.yaml, vary: {run.seed: {from: 0, to: 10000, \
         step: 1}}, seeds: 1}",
    );
    let study = read(place.path()).unwrap();
    let broken = |run| if run == 10_000 { "agreement" } else { "" }.to_owned();
    let row = |run| {
        std::io::Result::Ok(Run {
            run,
            broken: broken(run),
            ..Run::of(&serde_json::Value::Null, &study.metrics, study.facets)
        })
    };
    let Results { summary, .. } = Results::of(
        &study,
        (0..study.runs()).map(row),
        StudySummary::default(),
        None,
    )
    .unwrap();
    assert!(
        summary.is_broken
            && summary
                .variants
                .iter()
                .all(|variant| variant.broken.is_empty())
    );
    assert!(
        summary
            .about
            .warnings
            .iter()
            .any(|warning| warning.contains("break agreement"))
    );
}

#[test]
fn a_study_file_lists_the_variants_and_how_often_they_run() {
    let place = place(STUDY);
    let study = read(place.path()).unwrap();
    assert_eq!(
        (study.variants(), study.runs(), study.name.as_str()),
        (6, 18, "both")
    );
    assert_eq!(study.values(4), ["classic", "2ms"]);
    assert_eq!(study.scenarios, [place.path().join("pair.yaml")]);
    let many = Study {
        problems: Some(5),
        ..study
    };
    assert_eq!(many.runs(), 90);
    for run in 0..90 {
        let RunIndex {
            variant,
            problem,
            repetition,
        } = many.index(run);
        assert_eq!((variant * 5 + problem) * 3 + repetition, run);
    }
}

#[test]
fn mistakes_in_a_study_are_reported_with_their_place() {
    for (from, to, message) in [
        ("seeds: 3", "seeds: 0", "study.yaml:7:8"),
        ("seeds: 3", "sedes: 3", "did you mean `seeds`"),
        ("step: 2ms", "step: 2s", "the step must have the unit `ms`"),
        ("[coalition, classic]", "[]", "a list with no entries"),
        ("[coalition, classic]", "[classic, classic]", "listed twice"),
        ("vary:", "varied:", "missing"),
        (
            "{from: 0ms, to: 4ms, step: 2ms}",
            "{between: [0ms, 4ms]}",
            "a range without steps",
        ),
        (
            "version: 1\n",
            "version: 1\ncontainer: {}\n",
            "a scenario, not a study",
        ),
        ("seeds: 3", "seeds: 900000000", "too many"),
        ("seeds: 3", "design: {random: 0}", "study.yaml:7"),
        (
            "bidding.strategy: [coalition, classic]",
            "run.repeat: [1, 5]",
            "`run.repeat` changes nothing in an experiment",
        ),
    ] {
        let place = place(&STUDY.replace(from, to));
        let found = read(place.path()).expect_err(message);
        assert!(found.contains(message), "`{message}` is missing:\n{found}");
    }
}

#[test]
fn values_that_do_not_fit_the_scenario_are_found_before_the_first_run() {
    let registry = Registry::default();
    for (from, to, message) in [
        ("classic]", "no_such_strategy]", "no_such_strategy"),
        (
            "seeds: 3",
            "problems: 4",
            "nothing in `container` or `request` is random",
        ),
        (
            "bidding.strategy: [coalition, classic]",
            "contender: [coalition, clasic]",
            "did you mean `classic`?",
        ),
    ] {
        let place = place(&STUDY.replace(from, to));
        let study = read(place.path()).unwrap();
        let found = Runner::new(study, "vary", &registry, None)
            .err()
            .expect("it is refused")
            .render(false);
        assert!(found.contains(message), "`{message}` is missing:\n{found}");
    }
}

struct Swept {
    place: tempfile::TempDir,
    rows: Vec<Run>,
    study: Study,
}

fn swept(study: &str, exact: Option<Limits>) -> Swept {
    let place = place(study);
    let registry = Registry::default();
    let runner = Runner::new(read(place.path()).unwrap(), "vary", &registry, exact);
    let runner = runner.unwrap_or_else(|found| panic!("{}", found.render(false)));
    let row = |run| Run {
        wall_seconds: 0.0,
        ..runner
            .run(run, &Control::default())
            .unwrap()
            .expect("nobody interrupts")
    };
    let rows = (0..runner.study.runs()).map(row).collect();
    let study = runner.study.clone();
    Swept { place, rows, study }
}

fn header(swept: &Swept, shard: Shard) -> JournalHeader {
    JournalHeader::new(
        &swept.study,
        &[SCENARIO.to_owned()],
        7,
        None,
        shard,
        About::default(),
    )
}

fn fill(
    folder: &Path,
    header: &JournalHeader,
    rows: &[Run],
    order: impl Iterator<Item = u64>,
) -> PathBuf {
    fs::create_dir_all(folder).unwrap();
    let (mut journal, _) = Journal::open(folder, header).unwrap();
    for run in order {
        journal.append(&rows[run as usize]).unwrap();
    }
    folder.join(Journal::FILE_NAME)
}

fn tables(folder: &Path, study: &Study, rows: impl Iterator<Item = Run>) -> [Vec<u8>; 2] {
    fs::create_dir_all(folder).unwrap();
    table::runs(folder, study).unwrap().write(rows).unwrap();
    ["runs.csv", "runs.parquet"].map(|name| fs::read(folder.join(name)).unwrap())
}

#[test]
fn a_journal_that_ends_at_any_byte_is_completed_to_the_same_table() {
    let swept = swept(STUDY, None);
    let whole = header(&swept, Shard::WHOLE);
    let order = [1, 0, 2, 3, 5, 4].into_iter().chain(6..18);
    let path = fill(
        &swept.place.path().join("whole"),
        &whole,
        &swept.rows,
        order,
    );
    let expected = tables(
        &swept.place.path().join("a"),
        &swept.study,
        swept.rows.iter().cloned(),
    );
    let bytes = fs::read(&path).unwrap();
    for cut in (0..bytes.len()).step_by(97) {
        let folder = swept.place.path().join(format!("cut{cut}"));
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join(Journal::FILE_NAME), &bytes[..cut]).unwrap();
        let (mut journal, pending) = Journal::open(&folder, &whole).unwrap();
        let lines = bytes[..cut].iter().filter(|byte| **byte == b'\n').count() as u64;
        assert_eq!(
            pending.done(),
            lines.saturating_sub(1),
            "cut at {cut}: only incomplete lines are lost"
        );
        for n in 0..pending.missing() {
            journal
                .append(&swept.rows[pending.run(n) as usize])
                .unwrap();
        }
        drop(journal);
        let read = MergedRuns::open(&[folder.join(Journal::FILE_NAME)])
            .unwrap()
            .map(Result::unwrap);
        assert_eq!(
            tables(&folder, &swept.study, read),
            expected,
            "cut at {cut}"
        );
    }
}

#[test]
fn more_seeds_keep_the_runs_of_a_finished_sweep() {
    for design in ["", "design: {random: 6}\n"] {
        let few = swept(&format!("{STUDY}{design}"), None);
        let more = swept(
            &format!("{}{design}", STUDY.replace("seeds: 3", "seeds: 5")),
            None,
        );
        let folder = few.place.path().join("whole");
        let path = fill(&folder, &header(&few, Shard::WHOLE), &few.rows, 0..18);
        let (mut journal, pending) = Journal::open(&folder, &header(&more, Shard::WHOLE)).unwrap();
        assert_eq!((pending.done(), pending.missing()), (18, 12));
        for n in 0..pending.missing() {
            journal.append(&more.rows[pending.run(n) as usize]).unwrap();
        }
        drop(journal);
        let read: Vec<Run> = MergedRuns::open(&[path])
            .unwrap()
            .map(Result::unwrap)
            .collect();
        assert_eq!(read, more.rows, "as if all had run together");
    }
}

#[test]
fn shards_in_any_order_give_the_table_of_the_whole_sweep() {
    let swept = swept(STUDY, None);
    let expected = tables(
        &swept.place.path().join("a"),
        &swept.study,
        swept.rows.iter().cloned(),
    );
    let journal = |index: u32| {
        let shard = Shard { index, of: 4 };
        let runs = (0..18).filter(|run| run % 4 == u64::from(index));
        fill(
            &swept.place.path().join(format!("shard{index}")),
            &header(&swept, shard),
            &swept.rows,
            runs,
        )
    };
    let mut journals: Vec<PathBuf> = (0..4).map(journal).collect();
    journals.swap(0, 2);
    let read = MergedRuns::open(&journals).unwrap().map(Result::unwrap);
    assert_eq!(
        tables(&swept.place.path().join("b"), &swept.study, read),
        expected
    );
    let refusal = |journals: &[PathBuf]| {
        MergedRuns::open(journals)
            .err()
            .expect("it is refused")
            .to_string()
    };
    assert!(refusal(&journals[..3]).contains("shard 4 of 4 is missing"));
    assert!(refusal(&[&journals[..], &journals[..1]].concat()).contains("the same shard"));
    let other = JournalHeader {
        scenarios: vec!["another".to_owned()],
        ..header(&swept, Shard { index: 3, of: 4 })
    };
    journals[3] = fill(
        &swept.place.path().join("other"),
        &other,
        &swept.rows,
        [3].into_iter(),
    );
    assert!(refusal(&journals).contains("different studies"));
}

#[test]
fn journals_of_another_study_and_damaged_ones_are_refused_and_stay_unchanged() {
    let swept = swept(STUDY, None);
    let whole = header(&swept, Shard::WHOLE);
    let folder = swept.place.path().join("whole");
    let path = fill(&folder, &whole, &swept.rows, 0..18);
    let mut bytes = fs::read(&path).unwrap();
    let fewer = JournalHeader {
        study: Study {
            seeds: 2,
            ..whole.study.clone()
        },
        ..whole.clone()
    };
    assert!(
        Journal::open(&folder, &fewer)
            .unwrap_err()
            .to_string()
            .contains("use --seeds 3 to go on")
    );
    let changed = JournalHeader {
        problem: whole.problem ^ 1,
        ..whole.clone()
    };
    assert!(
        Journal::open(&folder, &changed)
            .unwrap_err()
            .to_string()
            .contains("another study")
    );
    let held = Journal::open(&folder, &whole).unwrap();
    for open in [Journal::open, Journal::open_fresh] {
        assert!(matches!(
            open(&folder, &whole),
            Err(JournalError::Locked(_))
        ));
    }
    drop(held);
    assert_eq!(fs::read(&path).unwrap(), bytes);
    let middle = bytes.len() - 200;
    bytes[middle] ^= 1;
    fs::write(&path, &bytes).unwrap();
    let error = Journal::open(&folder, &whole).unwrap_err();
    assert!(
        error.to_string().contains("is damaged") && error.to_string().contains("line 1"),
        "{error}"
    );
    assert_eq!(fs::read(&path).unwrap(), bytes);
}

#[test]
fn parquet_and_csv_have_the_same_values() {
    use parquet::file::reader::{FileReader, SerializedFileReader};
    let swept = swept(STUDY, None);
    let folder = swept.place.path().join("a");
    tables(&folder, &swept.study, swept.rows.iter().cloned());
    let reader =
        SerializedFileReader::new(fs::File::open(folder.join("runs.parquet")).unwrap()).unwrap();
    let mut text = csv::Reader::from_path(folder.join("runs.csv")).unwrap();
    let names = text.headers().unwrap().clone();
    let mut compared = 0;
    for (typed, record) in reader.get_row_iter(None).unwrap().zip(text.records()) {
        let typed = typed.unwrap();
        let record = record.unwrap();
        for ((name, field), (expected, written)) in
            typed.get_column_iter().zip(names.iter().zip(&record))
        {
            assert_eq!(name, expected);
            let field = match field {
                parquet::record::Field::Null => String::new(),
                parquet::record::Field::Double(value) => value.to_string(),
                parquet::record::Field::Str(text) => text.clone(),
                other => other.to_string(),
            };
            assert_eq!(field, written, "{name}");
            compared += 1;
        }
    }
    assert_eq!(compared, 18 * names.len());
}

#[test]
fn no_run_counts_for_two_combinations() {
    let registry = Registry::default();
    let swept = |study: String| {
        let place = place(&study);
        Runner::new(read(place.path()).unwrap(), "vary", &registry, None)
    };
    let seeds = STUDY.replace("bidding.strategy: [coalition, classic]", "run.seed: [1, 2]");
    let found = swept(seeds.clone())
        .err()
        .expect("it is refused")
        .render(false);
    assert!(found.contains("some runs would count twice"), "{found}");
    assert!(swept(seeds.replace("seeds: 3", "seeds: 1")).is_ok());
    let found = swept(seeds.replace("seeds: 3", "problems: 2"))
        .err()
        .expect("it is refused")
        .render(false);
    assert!(found.contains("some runs would count twice"), "{found}");
    // Two values for 20 random variants: most have the same values as others.
    let random = "version: 1\nscenario: pair.yaml\nvary: {bidding.strategy: [coalition, \
                  classic]}\ndesign: {random: 20}\nseeds: 2\n";
    let runner = swept(random.to_owned()).unwrap_or_else(|found| panic!("{}", found.render(false)));
    let seeds = (0..40).map(|run| runner.run(run, &Control::default()).unwrap().unwrap().seed);
    assert_eq!(seeds.collect::<std::collections::BTreeSet<_>>().len(), 40);
}

#[test]
fn solvers_and_strategies_are_judged_against_the_same_optimum() {
    let study = STUDY.replace(
        "bidding.strategy: [coalition, classic]",
        "contender: [coalition, exact, greedy]",
    );
    let study = study.replace(
        "  bidding.gossip_interval: {from: 0ms, to: 4ms, step: 2ms}\n",
        "",
    );
    let Swept { rows, study, .. } = swept(&study, Some(Limits::NONE));
    let value = |variant: usize, metric: &str| study.value(&rows[3 * variant], metric);
    assert_eq!(
        [0, 1].map(|variant| value(variant, "optimality")),
        [Some(1.0); 2]
    );
    assert_eq!(
        [0, 1].map(|variant| value(variant, "messages").is_some()),
        [true, false],
        "solvers send none"
    );
    assert_eq!(
        [0, 1].map(|variant| value(variant, "converged")),
        [Some(1.0), None]
    );
    assert!(
        rows[..3].iter().all(|run| run.is_random) && rows[3..].iter().all(|run| !run.is_random)
    );
}

/// A study of two contenders with so many seeds, and these metrics.
fn study_of(contenders: &[&str], seeds: u64, metrics: &[&str]) -> Study {
    let names = contenders.iter().map(|name| (*name).to_owned()).collect();
    let factors = vec![Factor {
        field: CONTENDER.to_owned(),
        levels: Levels::List(names),
    }];
    let metrics = metrics.iter().map(|key| (*key).to_owned()).collect();
    Study {
        name: "made".to_owned(),
        factors,
        seeds,
        metrics,
        ..Study::default()
    }
}

fn results(study: &Study, values: impl Fn(u64, u64) -> Vec<Option<f64>>) -> Results {
    let run = |number| {
        let place = study.index(number);
        std::io::Result::Ok(Run {
            run: number,
            is_random: true,
            values: values(place.variant, place.repetition),
            ..Run::default()
        })
    };
    Results::of(
        study,
        (0..study.runs()).map(run),
        StudySummary::default(),
        None,
    )
    .unwrap()
}

/// A number with a normal distribution, from two others (Box and Muller, 1958).
fn normal(source: &mut impl rand::Rng) -> f64 {
    let [one, other] = [
        source.random_range(1e-12..1.0_f64),
        source.random_range(0.0..1.0_f64),
    ];
    (-2.0 * one.ln()).sqrt() * (std::f64::consts::TAU * other).cos()
}

#[test]
fn equal_strategies_are_rarely_said_to_differ_and_a_real_difference_is_nearly_always_found() {
    const KEYS: [&str; 5] = [
        "valid",
        "optimality",
        "messages",
        "converged_at_ms",
        "bytes",
    ];
    let study = study_of(&["a", "b"], 20, &KEYS);
    let claims = (0..1_000).filter(|number| {
        let mut source = stream(*number, Purpose::Sampling, 0);
        let drawn: Vec<Vec<Option<f64>>> = (0..40)
            .map(|run| {
                // The same seed is as hard for both.
                let hard = (run % 20) as f64 * 3.0;
                let valid = f64::from(source.random_range(0.0..1.0) < 0.9);
                std::iter::once(valid)
                    .chain((0..4).map(|_| 100.0 + hard + normal(&mut source)))
                    .map(Some)
                    .collect()
            })
            .collect();
        let found = results(&study, |variant, seed| {
            drawn[(variant * 20 + seed) as usize].clone()
        });
        found.summary.contrasts[0]
            .metrics
            .values()
            .any(MetricContrast::is_significant)
    });
    let claims = claims.count();
    assert!(
        claims <= 70,
        "{claims} of 1,000 comparisons of equal strategies claim a difference"
    );

    let study = study_of(&["a", "b"], 30, &["messages"]);
    let found = (0..1_000).filter(|number| {
        let mut source = stream(*number, Purpose::Sampling, 1);
        // The differences have a mean of 1 and a standard deviation of 1.
        let differences: Vec<f64> = (0..30).map(|_| 1.0 + normal(&mut source)).collect();
        let found = results(&study, |variant, seed| {
            vec![Some(
                100.0 * seed as f64
                    + if variant == 1 {
                        differences[seed as usize]
                    } else {
                        0.0
                    },
            )]
        });
        found.summary.contrasts[0].metrics["messages"].is_significant()
    });
    let found = found.count();
    assert!(
        found >= 950,
        "a difference of one standard deviation is found in {found} of 1,000 comparisons"
    );
}

#[test]
fn a_title_does_not_name_an_invalid_contender_as_the_winner() {
    let study = study_of(&["sound", "sloppy"], 10, &["valid", "messages"]);
    // `sloppy` sends a tenth of the messages, and is valid for so many seeds.
    let summary = |valid_seeds: u64| {
        let values = |variant: u64, seed: u64| {
            let valid = f64::from(variant == 0 || seed < valid_seeds);
            let messages = [1_000.0, 100.0][variant as usize] + (seed * (variant + 1) % 7) as f64;
            vec![Some(valid), Some(messages)]
        };
        results(&study, values).summary
    };
    assert!(
        summary(10)
            .headline
            .starts_with("messages: 102.7 with sloppy"),
        "{}",
        summary(10).headline
    );
    assert_eq!(
        summary(0).headline(&["messages"]),
        "valid: 0% with sloppy, 100% with sound"
    );
    let one_failure = summary(9);
    assert_eq!(one_failure.headline, "2 variants");
    let [failures, cost] = &one_failure.conclusions[..] else {
        panic!("{:?}", one_failure.conclusions)
    };
    assert_eq!(
        failures,
        "sloppy instead of sound: valid in 9 of 10 runs instead of 10 (not significant)"
    );
    assert!(
        cost.starts_with("sloppy instead of sound: messages 9.7"),
        "{cost}"
    );
}

#[test]
fn the_largest_ratio_comes_first() {
    let study = study_of(
        &["a", "b", "c"],
        1,
        &["messages", "converged_at_ms", "bytes"],
    );
    let rows = [
        [100.0, 10.0, 900.0],
        [150.0, 10.0, 900.0],
        [50.0, 40.0, 100.0],
    ];
    let run = |number: u64| {
        std::io::Result::Ok(Run {
            run: number,
            values: rows[number as usize].map(Some).to_vec(),
            ..Run::default()
        })
    };
    let found = Results::of(&study, (0..3).map(run), StudySummary::default(), None).unwrap();
    assert_eq!(
        found.summary.conclusions,
        [
            "c instead of a: bytes 9 times lower",
            "c instead of a: time to converge 4 times higher",
            "c instead of a: messages 2 times lower",
            "b instead of a: messages 1.5 times higher"
        ]
    );
    assert_eq!(
        found.summary.headline,
        "bytes: 100 bytes with c, 900 bytes with a"
    );
}

#[test]
fn a_reversal_is_stated_and_not_averaged_away() {
    let mut study = study_of(&["a", "b"], 10, &["converged_at_ms"]);
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::parse("0,0.1").unwrap(),
    });
    let found = results(&study, |variant, seed| {
        let time = [10.0, 90.0, 50.0, 50.0][variant as usize];
        vec![Some(time * (1.0 + seed as f64 / 10.0))]
    });
    let expected = "b instead of a: time to converge 5 times higher with loss 0, but 1.8 times \
                    lower with loss 0.1";
    let conclusions = &found.summary.conclusions;
    assert!(
        conclusions.iter().any(|it| it == expected),
        "{conclusions:?}"
    );
    assert!(
        !conclusions.iter().any(|it| it.contains("no significant")),
        "{conclusions:?}"
    );
}

#[test]
fn a_win_at_one_setting_does_not_hide_a_loss_in_another_metric_at_another() {
    let mut study = study_of(&["a", "b"], 10, &["converged_at_ms", "messages"]);
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::parse("0,0.1").unwrap(),
    });
    let found = results(&study, |variant, seed| {
        let means = [[90.0, 50.0], [90.0, 50.0], [10.0, 50.0], [90.0, 100.0]][variant as usize];
        means
            .map(|it| Some(it * (1.0 + seed as f64 / 10.0)))
            .to_vec()
    });
    let StudySummary {
        conclusions,
        headline,
        ..
    } = found.summary;
    let expected = [
        "b instead of a with loss 0: time to converge 9 times lower",
        "b instead of a with loss 0.1: messages 2 times higher",
    ];
    assert!(
        conclusions.windows(2).any(|it| it == expected),
        "{conclusions:?}"
    );
    assert!(
        headline.ends_with("; b is worse in messages with loss 0.1"),
        "{headline}"
    );
}

#[test]
fn welfare_has_no_mean_over_only_some_problems() {
    let study = Study {
        problems: Some(4),
        ..study_of(&["exact", "lucky"], 1, &["welfare"])
    };
    let run = |number: u64| {
        let index = study.index(number);
        let is_solved = index.variant == 0 || index.problem == 3;
        std::io::Result::Ok(Run {
            run: number,
            values: vec![is_solved.then_some(10.0 * index.problem as f64)],
            ..Run::default()
        })
    };
    let found = Results::of(&study, (0..8).map(run), StudySummary::default(), None).unwrap();
    let means = found.summary.variants.iter().map(|it| it.mean("welfare"));
    assert_eq!(means.collect::<Vec<_>>(), [Some(15.0), None]);
}

#[test]
fn a_row_has_the_outcome_of_its_run_with_every_verdict_and_a_cost_if_it_stops() {
    let keys = ["valid", "optimal", "welfare", "messages"].map(str::to_owned);
    let row = |verdict: &str, valid: bool| {
        let summary = serde_json::json!({
            "verdict": verdict, "converged_at_ms": null, "valid": valid, "optimal": valid,
            "welfare": 7, "messages": 28,
        });
        Run::of(&summary, &keys, huddle_facets::Facets::default()).values
    };
    assert_eq!(row("converged", true), [1.0, 1.0, 7.0, 28.0].map(Some));
    assert_eq!(row("converged", false), [0.0, 0.0, 7.0, 28.0].map(Some));
    assert_eq!(row("disagreement", false), [0.0, 0.0, 7.0, 28.0].map(Some));
    assert_eq!(row("disagreement", true), [1.0, 1.0, 7.0, 28.0].map(Some));
    assert_eq!(
        row("exhausted", true),
        [Some(1.0), Some(1.0), Some(7.0), None]
    );
    assert_eq!(
        row("oscillating", true),
        [Some(1.0), Some(0.0), Some(7.0), None]
    );
}

#[test]
fn more_messages_in_every_pair_are_told_although_one_pair_dwarfs_the_others() {
    let study = study_of(&["chatty", "terse"], 20, &["messages"]);
    let found = results(&study, |variant, seed| {
        let more = if seed == 7 { 500_000 } else { 300 + 50 * seed };
        vec![Some((100 + seed + (1 - variant) * more) as f64)]
    });
    assert_eq!(
        found.summary.conclusions,
        [
            "terse instead of chatty: messages lower in 20 of 20 pairs (mean 109.5 instead of 25,852)"
        ]
    );
    assert!(
        found
            .summary
            .headline
            .starts_with("messages: 109.5 with terse")
    );
    assert!(found.summary.tests.unwrap().contains("signed-rank"));
}

#[test]
fn welfare_that_comes_from_invalid_runs_wins_no_title() {
    let study = study_of(&["sound", "sloppy"], 20, &["converged", "valid", "welfare"]);
    let found = results(&study, |variant, seed| {
        let is_valid = f64::from(variant == 0 || seed > 0);
        let welfare = 10.0 + (variant * (5 + seed % 3)) as f64;
        vec![Some(is_valid), Some(is_valid), Some(welfare)]
    });
    let summary = found.summary;
    assert!(summary.contrasts[0].metrics["welfare"].is_significant());
    assert!(
        !summary.headline.contains("welfare"),
        "{}",
        summary.headline
    );
}

#[test]
fn the_faster_on_average_is_no_winner_without_a_test() {
    let times = [
        [105.0, 90.0, 130.0, 95.0, 104.0, 106.0],
        [108.0, 95.0, 120.0, 101.0, 112.0, 116.0],
    ];
    let study = study_of(&["classic", "coalition"], 6, &["valid", "converged_at_ms"]);
    let found = results(&study, |variant, seed| {
        vec![Some(1.0), Some(times[variant as usize][seed as usize])]
    });
    assert_eq!(
        found.summary.conclusions,
        ["coalition instead of classic: no significant difference"]
    );
    assert_eq!(
        found.summary.headline(&[]),
        "2 variants: no significant difference"
    );
}

#[test]
fn what_another_field_changes_is_no_noise() {
    let mut study = study_of(&["coalition", "cbba"], 10, &["valid", "messages"]);
    let losses = ["0.0", "0.1", "0.2"].map(str::to_owned).to_vec();
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::List(losses),
    });
    // The loss adds thousands of messages, the strategy takes away about 80, with a standard
    // deviation of about 3.
    let found = results(&study, |variant, seed| {
        let strategy = variant / 3;
        let loss = variant % 3;
        let noise = (seed * 7 + variant * 3) % 10;
        vec![
            Some(1.0),
            Some(1_000.0 + 4_000.0 * loss as f64 - 80.0 * strategy as f64 + noise as f64),
        ]
    });
    let (strategies, losses) = found.summary.contrasts.split_at(3);
    for strategy in strategies {
        let messages = strategy.metrics["messages"];
        assert!(
            messages.is_significant() && messages.effect < Some(-20.0),
            "{messages:?}"
        );
    }
    assert_eq!(losses.len(), 4, "two for each strategy");
    let loss = &losses[2];
    assert_eq!(
        (loss.from.as_str(), loss.to.as_str()),
        ("0.0", "0.2"),
        "numbers are compared with the first"
    );
    assert!(
        found.summary.headline(&[]).contains("with loss 0.2"),
        "{}",
        found.summary.headline(&[])
    );
}

#[test]
fn runs_that_are_equal_with_every_seed_are_no_sample_but_certain() {
    let study = study_of(
        &["always", "outward"],
        3,
        &["jobs.waiting", "time_to_place_ms.median"],
    );
    let found = results(&study, |variant, _| {
        vec![Some([278.0, 0.0][variant as usize]), Some(5.0)]
    });
    assert_eq!(
        found.summary.contrasts[0].metrics["jobs.waiting"]
            .difference
            .test,
        Test::None
    );
    assert!(
        !found.summary.is_random
            && found.summary.contrasts[0].metrics["jobs.waiting"].is_significant()
    );
    let [always, outward] = &found.summary.variants[..] else {
        panic!("{:?}", found.summary.variants)
    };
    let has_waiting = |variant: &VariantSummary| variant.has_waiting("time_to_place_ms.median");
    assert!(
        has_waiting(always) && !has_waiting(outward),
        "a wait so far is a lower bound"
    );
}

#[test]
fn a_sentence_says_if_a_wait_seems_short_while_jobs_still_wait() {
    let sentence = |waiting: f64| {
        let study = study_of(
            &["near", "far"],
            3,
            &["jobs.waiting", "time_to_place_ms.median"],
        );
        let values = |variant: u64| {
            [[waiting, 5.0], [0.0, 50.0]][variant as usize]
                .map(Some)
                .to_vec()
        };
        results(&study, |variant, _| values(variant))
            .summary
            .conclusions
    };
    assert_eq!(
        sentence(0.0),
        ["far instead of near: median time to place 10 times higher"]
    );
    assert_eq!(
        sentence(84.0),
        [
            "far instead of near: median time to place so far 10 times higher",
            "far instead of near: waiting jobs 0 instead of 84"
        ]
    );
}

#[test]
fn means_over_different_runs_are_not_compared() {
    let study = study_of(&["coalition", "classic"], 8, &["converged_at_ms"]);
    let found = results(&study, |variant, seed| {
        vec![
            (variant == 0 || seed > 1)
                .then_some(100.0 + (seed * 7 % 5) as f64 + 50.0 * variant as f64),
        ]
    });
    let time = found.summary.contrasts[0].metrics["converged_at_ms"];
    assert_eq!((time.compared, time.same_runs), (6, false));
    let sentence = &found.summary.conclusions[0];
    assert!(
        sentence.contains("over different runs: `converged_at_ms`") && !sentence.contains("times"),
        "{sentence}"
    );
}

#[test]
fn only_fields_with_an_influence_are_named_in_the_headline() {
    let mut study = study_of(&["coalition", "classic"], 12, &["valid", "messages"]);
    let losses = ["0.0", "0.1"].map(str::to_owned).to_vec();
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::List(losses),
    });
    let found = results(&study, |variant, seed| {
        vec![Some(f64::from(variant < 2)), Some((seed % 5) as f64 + 50.0)]
    });
    assert_eq!(
        found.summary.headline(&[]),
        "valid with loss 0.0: 0% with classic, 100% with coalition"
    );
}

#[test]
fn more_seeds_on_the_same_problems_do_not_narrow_an_interval() {
    let interval = |seeds: u64| {
        let study = Study {
            problems: Some(4),
            seeds,
            ..study_of(&["a", "b"], seeds, &["messages"])
        };
        let run = |number| {
            let place = study.index(number);
            let value =
                10.0 * place.problem as f64 + place.variant as f64 * (1.0 + place.problem as f64);
            Run {
                run: number,
                is_random: true,
                values: vec![Some(value)],
                ..Run::default()
            }
        };
        let runs: Vec<Run> = (0..study.runs()).map(run).collect();
        contrasts(&study, &runs).unwrap()[0].metrics["messages"]
            .difference
            .estimate
    };
    assert_eq!(interval(1), interval(50));
    assert_eq!(interval(1).runs, 4);
}

#[test]
fn variants_without_a_common_seed_are_not_called_equal() {
    let found = results(
        &study_of(&["classic", "coalition"], 1, &["valid"]),
        |_, _| vec![Some(1.0)],
    );
    let mut summary = found.summary;
    summary.contrasts[0].pairs = 0;
    summary.contrasts[0].metrics.clear();
    assert!(summary.conclude()[0].starts_with("coalition instead of classic: not compared"));
}

#[test]
fn a_study_stops_if_a_file_changes_between_its_runs() {
    let folder = tempfile::tempdir().unwrap();
    let scenario = "{version: 1, name: it, container: {file: it.edgelist, attributes: {type: \
                    {cycle: [host]}}},
        request: {nodes: {r: {type: job}}}, mapping: {job: host}}";
    let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text).unwrap();
    write("it.yaml", scenario);
    write("it.edgelist", "a b\n");
    let levels = Levels::List(vec!["1ms".to_owned(), "2ms".to_owned()]);
    let factors = vec![Factor {
        field: "network.latency".to_owned(),
        levels,
    }];
    let study = Study {
        scenarios: vec![folder.path().join("it.yaml")],
        factors,
        seeds: 1,
        ..Study::default()
    };
    let registry = huddle_facets::Registry::default();
    let control = huddle_runtime::Control::default();
    let runner = Runner::new(study, "vary", &registry, None).unwrap();
    assert!(runner.run(0, &control).is_ok());
    write("it.edgelist", "a b\nb c\n");
    let refusal = runner.run(1, &control).unwrap_err().to_string();
    assert!(refusal.contains("it.edgelist has changed"), "{refusal}");
}

#[test]
fn a_solver_is_no_baseline_for_strategies() {
    let study = study_of(&["exact", "a", "b"], 10, &["converged", "valid", "bytes"]);
    let headline = |bytes_of_b: f64| {
        let found = results(&study, |variant, _| match variant {
            0 => vec![None, Some(1.0), None],
            1 => vec![Some(1.0), Some(1.0), Some(700.0)],
            _ => vec![Some(1.0), Some(1.0), Some(bytes_of_b)],
        });
        assert!(found.summary.contrasts.iter().all(|it| it.pairs == 10));
        found.summary.headline
    };
    assert_eq!(headline(100.0), "bytes: 100 bytes with b, 700 bytes with a");
    assert_eq!(
        headline(700.0),
        "3 variants: no significant difference from a"
    );
}

#[test]
fn a_reversal_between_scenarios_is_stated_and_an_average_is_called_one() {
    let conclusions = |problems, seeds| {
        let study = Study {
            scenarios: vec!["fast.yaml".into(), "slow.yaml".into()],
            problems,
            ..study_of(&["a", "b"], seeds, &["converged_at_ms"])
        };
        let each = study.runs_each() / 2;
        let run = |number: u64| {
            let time = [10.0, 90.0, 50.0, 50.0][(number / each) as usize];
            std::io::Result::Ok(Run {
                run: number,
                values: vec![Some(time * (1.0 + (number % each) as f64 / 10.0))],
                ..Run::default()
            })
        };
        let runs = (0..study.runs()).map(run);
        let found = Results::of(&study, runs, StudySummary::default(), None).unwrap();
        found.summary.conclusions
    };
    let reversal = "b instead of a: time to converge 5 times higher with scenario fast, but 1.8 \
                    times lower with scenario slow";
    assert_eq!(conclusions(Some(10), 1), [reversal]);
    assert_eq!(conclusions(None, 10), [reversal]);
    assert_eq!(
        conclusions(None, 1),
        ["b instead of a on average over 2 scenarios: no significant difference"]
    );
}

#[test]
fn the_title_of_one_variant_begins_with_its_invalid_runs() {
    let study = study_of(&["a"], 4, &["converged", "complete", "valid"]);
    let summary = results(&study, |_, _| vec![Some(1.0), Some(1.0), Some(0.0)]).summary;
    assert_eq!(summary.headline, "valid: 0%; converged: 100%");
    assert_eq!(summary.headline(&["converged"]), summary.headline);
}

#[test]
fn the_invalid_runs_of_one_contender_are_not_blamed_on_both() {
    let study = study_of(&["a", "b"], 10, &["converged", "valid"]);
    let found = results(&study, |variant, seed| {
        let succeeds = |seeds| Some(f64::from(variant == 0 || seed < seeds));
        vec![succeeds(9), succeeds(5)]
    });
    let sentence = &found.summary.conclusions[1];
    assert!(
        sentence.ends_with(": valid in 5 of 10 runs instead of 10 (not significant)"),
        "{sentence}"
    );
}

#[test]
fn the_setting_at_which_nobody_fails_does_not_speak_for_the_others() {
    let mut study = study_of(&["a", "b"], 8, &["valid", "messages"]);
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::parse("0,0.1").unwrap(),
    });
    let found = results(&study, |variant, seed| {
        let messages = [900.0, 900.0, 100.0, 500.0][variant as usize] + seed as f64;
        vec![Some(f64::from(variant < 3 || seed < 4)), Some(messages)]
    });
    let conclusions = &found.summary.conclusions;
    let first = conclusions.iter().find(|it| it.starts_with("b instead"));
    assert!(
        first.unwrap().contains("loss 0.1: valid in 4 of 8 runs"),
        "{conclusions:?}"
    );
}

#[test]
fn a_title_names_no_winner_that_stitches_less_or_never_converges() {
    let study = study_of(
        &["a", "b"],
        5,
        &["converged", "valid", "stitched", "messages"],
    );
    let names_winner = |success: f64, stitched: f64| {
        let found = results(&study, |variant, seed| {
            let rows = [
                [success, success, 3.0, 900.0 + seed as f64],
                [success, success, stitched, 100.0],
            ];
            rows[variant as usize].map(Some).to_vec()
        });
        found
            .summary
            .headline(&["messages"])
            .starts_with("messages")
    };
    assert!(names_winner(1.0, 3.0));
    assert!(!names_winner(1.0, 2.0));
    assert!(!names_winner(0.0, 3.0));
}

#[test]
fn a_small_difference_in_welfare_is_not_displaced_by_large_ones_in_cost() {
    let metrics = ["welfare", "messages", "converged_at_ms", "bytes"];
    let study = study_of(&["a", "b"], 8, &metrics);
    let found = results(&study, |variant, seed| {
        let noise = seed as f64 / 100.0;
        let rows = [
            [100.0, 900.0 + noise, 900.0 + noise, 900.0 + noise],
            [102.0 + noise, 100.0, 200.0, 300.0],
        ];
        rows[variant as usize].map(Some).to_vec()
    });
    let sentence = &found.summary.conclusions[0];
    assert!(sentence.contains("instead of a: welfare"), "{sentence}");
    assert!(found.summary.conclusions[1].contains("messages"));
    assert!(found.summary.headline(&[]).starts_with("welfare"));
}

/// A mission in which `b` sends far less than `a`, is 5% faster, and does this many of `a`'s 30 tasks.
fn thrifty_mission(tasks_done: f64) -> StudySummary {
    let metrics = [
        "tasks_done",
        "makespan_ms",
        "messages",
        "transmissions",
        "bytes",
    ];
    let study = study_of(&["a", "b"], 8, &metrics);
    let found = results(&study, |variant, seed| {
        let noise = seed as f64 / 100.0;
        let rows = [
            [
                30.0,
                1000.0 + noise,
                900.0 + noise,
                900.0 + noise,
                900.0 + noise,
            ],
            [tasks_done, 950.0, 100.0, 200.0, 300.0],
        ];
        rows[variant as usize].map(Some).to_vec()
    });
    found.summary
}

#[test]
fn what_robots_do_is_not_displaced_by_what_they_send() {
    let summary = thrifty_mission(30.0);
    let sentence = &summary.conclusions[0];
    assert!(sentence.contains("instead of a: makespan"), "{sentence}");
    assert!(summary.conclusions[1].contains("messages"));
    assert_eq!(summary.leading_metric(&[]), Some("makespan_ms"));
}

#[test]
fn a_rule_that_leaves_tasks_undone_wins_no_title() {
    let summary = thrifty_mission(29.0);
    let sentence = &summary.conclusions[0];
    assert!(sentence.contains("instead of a: tasks done"), "{sentence}");
    assert_eq!(summary.leading_metric(&[]), Some("tasks_done"));
    assert_eq!(summary.leading_metric(&["makespan_ms", "bytes"]), None);
}

#[test]
fn tasks_left_undone_are_named_beside_savings_even_if_that_may_be_chance() {
    let study = study_of(&["a", "b"], 8, &["tasks_done", "distance"]);
    let found = results(&study, |variant, seed| {
        let rows = [
            [30.0, 900.0 + seed as f64],
            [if seed < 2 { 10.0 } else { 30.0 }, 100.0],
        ];
        rows[variant as usize].map(Some).to_vec()
    });
    let sentence = &found.summary.conclusions[0];
    assert!(sentence.contains("instead of a: tasks done"), "{sentence}");
    assert!(sentence.ends_with("(not significant)"), "{sentence}");
    assert!(found.summary.conclusions[1].contains("distance"));
}

#[test]
fn the_setting_at_which_only_traffic_differs_does_not_speak_for_the_others() {
    let mut study = study_of(&["a", "b"], 8, &["makespan_ms", "messages"]);
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::parse("0,0.1").unwrap(),
    });
    let found = results(&study, |variant, seed| {
        let makespan = [500.0, 500.0, 500.0, 600.0 + seed as f64][variant as usize];
        let messages = [900.0, 900.0, 100.0, 500.0][variant as usize] + seed as f64;
        vec![Some(makespan), Some(messages)]
    });
    let conclusions = &found.summary.conclusions;
    let first = conclusions.iter().find(|it| it.starts_with("b instead"));
    assert!(
        first.unwrap().contains("loss 0.1: makespan"),
        "{conclusions:?}"
    );
}

#[test]
fn a_market_gets_one_short_sentence_for_each_of_its_main_metrics_before_any_traffic() {
    let metrics = [
        "messages_per_job",
        "kbit_per_s.per_node",
        "bytes",
        "refused_share",
        "welfare_per_s",
        "mean_price",
    ];
    let mut study = study_of(&["a", "b"], 8, &metrics);
    study.factors.push(Factor {
        field: "network.loss".to_owned(),
        levels: Levels::parse("0,0.1,0.2,0.3,0.4").unwrap(),
    });
    let found = results(&study, |variant, seed| {
        let (b, loss) = ((variant / 5) as f64, (variant % 5) as f64);
        let traffic = 10.0 + 900.0 * b + 50.0 * loss;
        let means = [
            traffic,
            traffic,
            traffic,
            0.2 - 0.1 * b,
            90.0 + b - loss,
            5.0 + b + loss,
        ];
        means
            .map(|it| Some(it * (1.0 + seed as f64 / 100.0)))
            .to_vec()
    });
    let conclusions = &found.summary.conclusions;
    let about_b = conclusions
        .iter()
        .filter(|it| it.starts_with("b instead of a"));
    let about_b: Vec<_> = about_b.map(|it| it.split_once(": ").unwrap().1).collect();
    assert_eq!(about_b.len(), 5, "{conclusions:#?}");
    for (sentence, start) in about_b
        .iter()
        .zip(["mean price", "welfare per second", "refused"])
    {
        assert!(sentence.starts_with(start), "{conclusions:#?}");
    }
    assert!(
        about_b[3].ends_with("times higher"),
        "what it costs is told last"
    );
    assert!(about_b[4].starts_with("also worse"));
    assert!(conclusions.len() <= 11, "{conclusions:#?}");
    for sentence in conclusions {
        assert!(
            sentence.chars().count() <= 90 && !sentence.contains("but"),
            "{sentence}"
        );
    }
}

#[test]
fn a_warning_is_listed_once_whatever_its_amounts_and_units() {
    let overload = |delay: &str, drops: &str| {
        format!(
            "The network is overloaded: a message spent {delay} waiting{drops}. Raise the rate."
        )
    };
    let warnings = [
        overload("3.5 s", ""),
        overload("2 min", ", and full queues dropped 1 frame"),
        overload("12 s", ", and full queues dropped 1,200 frames"),
        "The network is idle: a message spent 1 s waiting.".to_owned(),
    ];
    let run = |(number, warnings): (u64, &String)| {
        std::io::Result::Ok(Run {
            run: number,
            values: vec![Some(number as f64)],
            warnings: warnings.clone(),
            ..Run::default()
        })
    };
    let study = study_of(&["a", "b"], 2, &["messages"]);
    let runs = (0..).zip(&warnings).map(run);
    let found = Results::of(&study, runs, StudySummary::default(), None).unwrap();
    let listed = &found.summary.about.warnings;
    assert!(
        listed.len() == 2 && listed[1].contains("idle"),
        "{listed:?}"
    );
}
