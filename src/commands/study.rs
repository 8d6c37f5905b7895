//! What `compare`, `sweep`, `merge` and `run --repeat` leave and print: files, charts, and one
//! screen for all studies.

use std::collections::BTreeMap;

use huddle_sim::metric::{self, Metric, Unit};
use huddle_sim::record::RunFolder;
use huddle_sim::report::study::draw_study;
use huddle_sim::results::experiment::{
    CandidatesSummary, ConflictSummary, Factor, Levels, MetricSummary, OptimumSummary,
    OutcomeCount, Results, Study, StudySummary, VariantSummary,
};
use itertools::{Itertools, chain};

use super::run::{cycle_rows, quality};
use crate::console::{
    self, Console, FAINT, GOOD, REMARKABLE, STRONG, WRONG, printable, styled, styled_name,
};
use crate::exit::{Exit, Failure};
use crate::options::{Printing, ResultOptions, assignment};
use crate::table::{Rows, aligned, heads};
use crate::wording::{at_most, count, counted, decimal, list, only_if, with_interval, wrapped};

/// Why options about the exact solver are refused for jobs.
pub const NO_OPTIMUM: &str = "solvers find the optimum of a request, and this scenario has jobs";

/// With more variants than this, no table is shown.
const MAX_VARIANTS: usize = 24;

/// The most sentences on differences, and the most outcomes, that are shown.
const MAX_SENTENCES: usize = 12;
const MAX_OUTCOMES: usize = 10;

/// The most stitches of an outcome that are shown.
const MAX_STITCHES: usize = 6;

/// The width of the screen, and that of the name of a variant.
const WIDTH: usize = 98;
const NAME_WIDTH: usize = 32;

/// Parses a field and its values, for `--vary`.
pub fn factor(text: &str) -> Result<Factor, String> {
    let expected = "expected a field and its values, such as network.latency=1ms,10ms";
    let (field, values) = assignment(text).map_err(|_| expected)?;
    Ok(Factor {
        field,
        levels: Levels::parse(&values).map_err(|error| error.to_string())?,
    })
}

/// Writes `study.json` and the charts, puts the folder in place, and prints the results. A run that
/// broke a property shows in the exit.
pub fn finish(
    results: &Results,
    mut folder: RunFolder,
    options: &ResultOptions,
    console: &mut Console,
) -> Result<Exit, Failure> {
    results.write(folder.path())?;
    if !options.no_charts {
        draw_study(results, folder.path()).map_err(Failure::system)?;
    }
    if results.summary.interrupted > 0 {
        folder.mark_interrupted();
    }
    let has_replaced = folder.target().exists();
    let folder = folder.commit()?;
    console.result(&match console.printing(options.format) {
        Printing::Json => {
            console::json_line_with_folder(&BTreeMap::from([("study", &results.summary)]), &folder)
        }
        Printing::Problems => String::new(),
        Printing::Screen => screen(
            results,
            &(console::printable_path(&folder)
                + &only_if(has_replaced, ", in place of an earlier folder")),
        ),
    })?;
    Ok(if results.summary.is_broken {
        Exit::Unmet
    } else {
        Exit::Done
    })
}

fn screen(results: &Results, folder: &str) -> String {
    let summary = &results.summary;
    let sentences = summary
        .contrasts
        .iter()
        .take(MAX_SENTENCES)
        .map(|contrast| contrast.sentence());
    let facts = summary.problem.iter().flat_map(|problem| {
        let best = problem.optimum.as_ref().map(optimum);
        let none = problem.conflict.as_ref().map(conflict);
        chain![best, none, problem.candidates.as_ref().map(candidates)]
    });
    let told = facts
        .chain(sentences)
        .map(|text| wrapped(&printable(&text)).join("\n") + "\n")
        .join("");
    let table = match summary.variants.as_slice() {
        [only] => distribution(only),
        variants if variants.len() <= MAX_VARIANTS => tables(&results.study, variants),
        _ => String::new(),
    };
    format!(
        "{}\n{told}\n{table}{}\n",
        heading(summary),
        notes(summary, folder)
    )
}

fn heading(summary: &StudySummary) -> String {
    let StudySummary {
        variants_total: variants,
        problems,
        interrupted,
        ref about,
        ..
    } = *summary;
    let variants = only_if(
        variants != 1,
        format!(" of {}", counted(variants, "variant")),
    );
    let problems = only_if(problems > 1, format!(" on {} problems", count(problems)));
    let cut = only_if(
        interrupted > 0,
        format!("; interrupted before {} more had ended", count(interrupted)),
    );
    let name = styled_name(STRONG, &summary.name);
    let runs = counted(summary.runs, "run");
    format!(
        "{name}: {runs}{variants}{problems} from seed {}; {}{cut}",
        about.first_seed, about.runtime
    )
}

fn optimum(
    &OptimumSummary {
        stitched,
        welfare,
        proven,
    }: &OptimumSummary,
) -> String {
    let what = if proven { "optimum" } else { "optimum at most" };
    format!(
        "{what} {} with {} stitched",
        decimal(welfare, 6),
        counted(stitched as u64, "request node")
    )
}

/// How many candidates `exhaustive` has checked, and how many of them are valid.
fn candidates(
    &CandidatesSummary {
        all,
        judged,
        valid,
        passing,
        ..
    }: &CandidatesSummary,
) -> String {
    let first = only_if(judged != all, format!("the first {} of ", count(judged)));
    let passing = only_if(
        passing != valid,
        format!(", {} of them pass every validator", count(passing)),
    );
    let verb = if valid == 1 { "is" } else { "are" };
    let all = if all == u64::MAX {
        "more than 10^19 candidates".to_owned()
    } else {
        counted(all, "candidate")
    };
    format!("{} of {first}{all} {verb} valid{passing}", count(valid))
}

/// Why no stitching is complete.
fn conflict(
    ConflictSummary {
        demands,
        minimal,
        smallest,
        at_least,
    }: &ConflictSummary,
) -> String {
    let size = demands.len();
    let proof = match (minimal, smallest) {
        _ if size == 0 => {
            return "no container node is there to hold a request node, or all credits for one \
                    are out of range"
                .into();
        }
        (_, true) => only_if(size > 1, " (the smallest conflict)"),
        (true, false) => {
            format!(" (minimal; the smallest conflict has {at_least} to {size} demands)")
        }
        (false, false) => {
            " (perhaps not minimal: --conflict-limit or Ctrl-C ended the search)".to_owned()
        }
    };
    format!(
        "no stitching can meet{}: {}{proof}",
        only_if(size > 1, " all of"),
        demands.join("; ")
    )
}

/// What stands for a variant in tables if its name is too long.
fn short_name(number: usize, variant: &VariantSummary) -> Option<String> {
    (variant.name.chars().count() > NAME_WIDTH).then(|| format!("#{}", number + 1))
}

/// The main metrics of all variants, in as many tables as it takes to fit the screen.
fn tables(study: &Study, variants: &[VariantSummary]) -> String {
    let fields = study
        .factors
        .iter()
        .map(|factor| study.short(&factor.field))
        .join(", ");
    let name =
        |(number, variant)| short_name(number, variant).unwrap_or_else(|| printable(&variant.name));
    let names = chain(
        [format!("{fields:.NAME_WIDTH$}")],
        variants.iter().enumerate().map(name),
    )
    .collect_vec();
    let width = |column: &[String]| {
        column
            .iter()
            .map(|cell| cell.chars().count())
            .max()
            .unwrap_or(0)
            + 2
    };
    let mut tables = Vec::<Vec<Vec<String>>>::new();
    let mut room = 0;
    for (_, key, metric) in study.main_metrics() {
        if !variants.iter().any(|variant| is_shown(variant, key)) {
            continue;
        }
        let cell = |variant| mean(variant, (key, metric));
        let column =
            chain([printable(&metric.label(key))], variants.iter().map(cell)).collect_vec();
        if width(&column) > room {
            tables.push(names.iter().map(|name| vec![name.clone()]).collect());
            room = WIDTH.saturating_sub(width(&names));
        }
        room = room.saturating_sub(width(&column));
        for (row, cell) in tables.last_mut().into_iter().flatten().zip(column) {
            row.push(cell);
        }
    }
    tables
        .iter()
        .map(|table| aligned(table, 1) + "\n")
        .collect()
}

/// Whether a variant has a metric that is worth showing. Those about outages are not if no job was
/// interrupted.
fn is_shown(variant: &VariantSummary, key: &str) -> bool {
    let is_calm = variant
        .metrics
        .get("disturbed.interrupted")
        .is_some_and(|found| found.spread.most == 0.0);
    variant.metrics.contains_key(key) && !(is_calm && key.starts_with("disturbed."))
}

/// The mean with its interval, and how many runs have the metric unless all do.
fn mean(variant: &VariantSummary, (key, metric): (&str, &Metric)) -> String {
    let Some(MetricSummary { estimate, .. }) = variant.metrics.get(key) else {
        return "–".to_owned();
    };
    let ends = estimate
        .low
        .zip(estimate.high)
        .map(|ends| metric.within_bounds(estimate.mean, ends));
    let part = variant
        .part_with(key)
        .map_or(String::new(), |part| format!(" in {part}"));
    let mean = with_interval(estimate.mean, ends, |value| metric.unit.text(value));
    format!("{}{mean}{part}", only_if(variant.has_waiting(key), "≥ "))
}

/// The metrics of a single variant, with their distributions.
fn distribution(variant: &VariantSummary) -> String {
    let mut table = vec![heads(&["", "mean", "median", "90% up to", "range"])];
    table.extend(
        variant
            .metrics
            .iter()
            .filter_map(|(key, MetricSummary { spread, .. })| {
                let metric = metric::find(key)
                    .filter(|metric| metric.is_main || metric.key == "reassignments");
                let metric = metric.filter(|_| is_shown(variant, key))?;
                let text = |value| metric.unit.text(value);
                let range = format!("{} to {}", text(spread.least), text(spread.most));
                let spread = [text(spread.median), text(spread.ninth_decile), range];
                let spread =
                    spread.map(|cell| only_if(!matches!(metric.unit, Unit::Boolean), cell));
                Some(
                    chain(
                        [printable(&metric.label(key)), mean(variant, (key, metric))],
                        spread,
                    )
                    .collect(),
                )
            }),
    );
    aligned(&table, 1) + "\n"
}

fn outcome(outcome: &OutcomeCount, all: u64) -> String {
    let stitches = outcome
        .stitching
        .as_object()
        .cloned()
        .unwrap_or_default()
        .into_iter();
    let stitches = stitches
        .map(|(request, node)| format!("{request} → {}", node.as_str().unwrap_or_default()));
    let stitches = printable(&at_most(MAX_STITCHES, stitches, |_| "...".to_owned()).join(", "));
    let stitches = if stitches.is_empty() {
        "nothing stitched"
    } else {
        &stitches
    };
    let runs = format!(
        "{} of {}, first with seed {}",
        count(outcome.runs),
        counted(all, "run"),
        outcome.first_seed
    );
    let welfare = decimal(outcome.welfare.as_f64().unwrap_or_default(), 6);
    format!(
        "{runs}: {stitches}; welfare {welfare}, {}",
        quality(outcome.complete == true, outcome.valid == true)
    )
}

fn notes(summary: &StudySummary, folder: &str) -> String {
    let mut rows = Rows::default();
    let variants = &summary.variants;
    for (number, variant) in variants
        .iter()
        .enumerate()
        .filter(|_| variants.len() <= MAX_VARIANTS)
    {
        short_name(number, variant)
            .inspect(|short| rows.add(short, wrapped(&printable(&variant.name))));
    }
    rows.add(
        "outcomes",
        summary
            .outcomes
            .iter()
            .take(MAX_OUTCOMES)
            .map(|one| outcome(one, summary.runs)),
    );
    let cycle = |(seed, cycle)| {
        cycle_rows(cycle)
            .into_iter()
            .map(move |row| format!("seed {seed}: {row}"))
    };
    rows.add("cycles", summary.cycles.iter().take(3).flat_map(cycle));
    let only = variants.iter().exactly_one().ok();
    if let Some(only) = only {
        let verdicts = only
            .verdicts
            .iter()
            .map(|(verdict, runs)| format!("{} {verdict}", count(*runs)));
        rows.add("verdicts", [list(&verdicts.collect_vec())]);
    }
    let limits = summary
        .limits_reached()
        .into_iter()
        .flat_map(|note| wrapped(&printable(&note)));
    rows.add("limits", limits.map(|line| styled(REMARKABLE, line)));
    let broken = variants.iter().filter(|variant| !variant.broken.is_empty());
    let properties =
        |variant: &VariantSummary| styled_name(WRONG, &variant.broken.iter().join(", "));
    let name = |variant: &VariantSummary| only_if(only.is_none(), printable(&variant.name) + ": ");
    rows.add(
        "broken",
        broken.map(|variant| name(variant) + &properties(variant)),
    );
    if let Some(&VariantSummary {
        expectations_met: Some(met),
        runs,
        ..
    }) = only
    {
        let style = if met == runs { GOOD } else { REMARKABLE };
        rows.add(
            "expected",
            [styled(
                style,
                format!("all met in {} of {}", count(met), counted(runs, "run")),
            )],
        );
    }
    let about = if summary.problems > 1 {
        "problems of this kind"
    } else {
        "this one problem (`compare --problems`)"
    };
    let note = format!("means with [95% intervals], about {about}");
    rows.add("figures", summary.drawn.then(|| styled(FAINT, note)));
    if variants
        .iter()
        .any(|variant| variant.metrics.keys().any(|key| variant.has_waiting(key)))
    {
        rows.add(
            "≥",
            [styled(
                FAINT,
                "some jobs still wait, and count with their wait so far",
            )],
        );
    }
    rows.add(
        "tests",
        summary
            .tests()
            .iter()
            .flat_map(|tests| wrapped(tests))
            .map(|line| styled(FAINT, line)),
    );
    rows.add(
        "warnings",
        summary
            .about
            .warnings
            .iter()
            .flat_map(|warning| wrapped(&printable(warning))),
    );
    rows.add("output", [folder.to_owned()]);
    rows.text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_conflict_says_whether_it_is_proven_to_be_the_smallest() {
        let text = |demands: &[&str], minimal, smallest, at_least| {
            let demands = demands.iter().map(|demand| (*demand).to_owned()).collect();
            conflict(&ConflictSummary {
                demands,
                minimal,
                smallest,
                at_least,
            })
        };
        assert_eq!(
            text(&["same over x, y"], true, true, 1),
            "no stitching can meet: same over x, y"
        );
        assert_eq!(
            text(&["a", "b"], true, true, 2),
            "no stitching can meet all of: a; b (the smallest conflict)"
        );
        let open = "no stitching can meet all of: a; b; c (minimal; the smallest conflict has 2 \
                    to 3 demands)";
        assert_eq!(text(&["a", "b", "c"], true, false, 2), open);
        assert!(
            text(&["a", "b"], false, false, 0)
                .ends_with("(perhaps not minimal: --conflict-limit or Ctrl-C ended the search)")
        );
    }
}
