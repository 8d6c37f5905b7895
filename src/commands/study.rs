//! What `compare`, `sweep` and `run --seeds` leave and print: files, charts, a page, and one
//! screen for all studies.

use std::collections::BTreeMap;

use huddle_sim::facets::Facets;
use huddle_sim::facets::market::jobs::superseded_metrics;
use huddle_sim::facets::views::screen::{cycle_rows, quality};
use huddle_sim::metric::Unit;
use huddle_sim::record::RunFolder;
use huddle_sim::report::page::{self, study::Links};
use huddle_sim::report::study::draw_study;
use huddle_sim::results::experiment::{
    CandidatesSummary, ConflictSummary, Factor, Levels, MetricSummary, OutcomeCount, Recipe,
    Results, StudySummary, VariantSummary,
};
use itertools::{Itertools, chain};

use crate::caller::Caller;
use crate::console::{
    self, Console, FAINT, GOOD, REMARKABLE, STRONG, WRONG, printable, styled, styled_name,
};
use crate::destination::open_in_browser;
use crate::exit::{Exit, Failure};
use crate::files;
use crate::options::{Printing, ResultOptions, assignment};
use crate::table::{Rows, aligned, heads};
use crate::wording::{at_most, count, counted, decimal, list, only_if, wrapped};
use crate::wrap::columns;

/// Why options about the exact solver are refused for jobs and missions.
pub const NO_OPTIMUM: &str =
    "solvers find the optimum of a request, and this scenario has jobs or is a mission";

/// With more variants than this, no table is shown.
const MAX_VARIANTS: usize = 24;

/// The most outcomes that are shown.
const MAX_OUTCOMES: usize = 10;

/// The most stitches of an outcome that are shown.
const MAX_STITCHES: usize = 6;

/// The most columns that a table takes of a wide screen.
const MAX_WIDTH: usize = 160;

/// Longer names of variants are replaced by a number.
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

/// Writes `study.json`, the recipe, the charts and the page, puts the folder in place, and prints the
/// results. A run that violated an invariant shows in the exit.
pub fn finish(
    results: &Results,
    mut recipe: Recipe,
    mut folder: RunFolder,
    options: &ResultOptions,
    console: &mut Console,
) -> Result<Exit, Failure> {
    results.write(folder.path())?;
    if Caller::current().is_some() {
        // The scenarios and strategies of a program may exist only while it runs.
        recipe = Recipe::default();
    }
    recipe.shown = results.study.clone();
    recipe.shown.set.clear();
    recipe.make_relative(&std::env::current_dir()?);
    recipe.write(folder.path())?;
    if !options.no_charts {
        draw_study(results, folder.path()).map_err(Failure::system)?;
        let html = page::study::html(folder.path(), Links::Beside(folder.target()))?;
        files::write(&folder.path().join(page::FILE_NAME), &html)?;
    }
    if results.summary.interrupted > 0 {
        folder.mark_interrupted();
    }
    let has_replaced = folder.target().exists();
    let folder = folder.commit()?;
    let report = folder.join(page::FILE_NAME);
    console.show(
        options.format,
        &match console.printing(options.format) {
            Printing::Json => console::json_line_with_folder(
                &BTreeMap::from([("study", &results.summary)]),
                &folder,
            ),
            Printing::Problems => String::new(),
            Printing::Screen => {
                let replaced = only_if(has_replaced, ", in place of an earlier folder");
                let mut output = Rows::default();
                output.add("output", [console::printable_path(&folder) + &replaced]);
                if !options.no_charts {
                    output.add("report", [console::printable_path(&report)]);
                }
                format!("{}{}\n", screen(&results.summary), output.text)
            }
        },
    )?;
    if options.open {
        open_in_browser(report.as_os_str())?;
    }
    Ok(if results.summary.is_broken {
        Exit::Unmet
    } else {
        Exit::Done
    })
}

/// The results of a study for a terminal: what the tests have shown, one table, and notes.
pub fn screen(summary: &StudySummary) -> String {
    let facts = summary.problem.iter().flat_map(|problem| {
        chain![
            problem.optimum.map(|optimum| optimum.to_string()),
            problem.conflict.as_ref().map(conflict),
            problem.candidates.as_ref().map(candidates)
        ]
    });
    let sentences = facts
        .chain(summary.conclusions.iter().cloned())
        .map(|text| wrapped(&printable(&text)).join("\n") + "\n")
        .join("");
    let mut rows = Rows::default();
    let table = match summary.variants.as_slice() {
        [only] => distribution(only, summary.facets),
        variants if variants.len() <= MAX_VARIANTS => table(summary, &mut rows),
        _ => String::new(),
    };
    add_notes(summary, &mut rows);
    format!("{}\n{sentences}\n{table}{}", heading(summary), rows.text)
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

/// The main metrics of all variants in a table. To fit the screen it is first transposed, then loses
/// its intervals, and at last continues in further tables. The `notes` say what it lacks.
fn table(summary: &StudySummary, notes: &mut Rows) -> String {
    let available = console::width().min(MAX_WIDTH);
    let [full, brief] = [true, false].map(|with_intervals| cells(summary, with_intervals));
    let layouts = [&full, &brief]
        .into_iter()
        .flat_map(|rows| [(rows.clone(), rows), (transposed(rows), rows)]);
    let (rows, source) = layouts
        .into_iter()
        .find(|(rows, _)| width_of(rows) <= available)
        .unwrap_or_else(|| (brief.clone(), &brief));
    let lacks_intervals = *source != full;
    if !lacks_intervals && summary.is_random {
        notes.add("intervals", [styled(FAINT, intervals(summary))]);
    }

    for (number, variant) in summary.variants.iter().enumerate() {
        if let Some(alias) = alias(number, variant) {
            notes.add(&alias, wrapped(&printable(&variant.name)));
        }
    }
    let meanings = summary
        .short_names
        .iter()
        .flat_map(|(value, name)| wrapped(&printable(&format!("{name} is {value}"))));
    notes.add("names", meanings);
    let constant = summary.means_table(false).constant;
    if !constant.is_empty() {
        notes.add("all equal", wrapped(&printable(&constant.join(", "))));
    }
    if lacks_intervals {
        notes.add("not shown", wrapped("the 95% intervals: see variants.csv"));
    }
    let parts = split(&rows, available).into_iter();
    parts.map(|rows| aligned(&rows, 1) + "\n").collect()
}

/// The columns of the screen that a table takes.
fn width_of(rows: &[Vec<String>]) -> usize {
    let columns_of = |column: usize| rows.iter().map(|row| columns(&row[column])).max();
    let widths = (0..rows[0].len()).filter_map(columns_of);
    widths.map(|width| width + 2).sum()
}

/// Tables that fit a width, each with the first column and as many of the next as fit, or one.
fn split(rows: &[Vec<String>], available: usize) -> Vec<Vec<Vec<String>>> {
    let part = |from: usize, until: usize| {
        let cells = rows
            .iter()
            .map(|row| [&row[..1], &row[from..until]].concat());
        cells.collect_vec()
    };
    let all = rows[0].len();
    let mut parts = Vec::new();
    let mut from = 1;
    for column in 2..all {
        if width_of(&part(from, column + 1)) > available {
            parts.push(part(from, column));
            from = column;
        }
    }
    parts.push(part(from, all));
    parts
}

/// The table of means with a row for each variant, safe to print.
fn cells(summary: &StudySummary, with_intervals: bool) -> Vec<Vec<String>> {
    let mut rows = summary.means_table(with_intervals).rows;
    rows[0][0] = format!("{:.NAME_WIDTH$}", rows[0][0]);
    for (number, variant) in summary.variants.iter().enumerate() {
        if let Some(alias) = alias(number, variant) {
            rows[number + 1][0] = alias;
        }
    }
    for cell in rows.iter_mut().flatten() {
        *cell = printable(cell);
    }
    rows
}

fn transposed(rows: &[Vec<String>]) -> Vec<Vec<String>> {
    (0..rows[0].len())
        .map(|column| rows.iter().map(|row| row[column].clone()).collect())
        .collect()
}

/// What stands for a variant in the table if its name is too long.
fn alias(number: usize, variant: &VariantSummary) -> Option<String> {
    (variant.name.chars().count() > NAME_WIDTH).then(|| format!("#{}", number + 1))
}

/// Says of what the runs are a sample.
fn intervals(summary: &StudySummary) -> &'static str {
    if summary.problems > 1 {
        "[95% confidence], over problems of this kind"
    } else {
        "[95% confidence], over the seeds of this one problem (see --problems)"
    }
}

/// The metrics of a single variant, with their distributions.
fn distribution(variant: &VariantSummary, facets: Facets) -> String {
    let mut table = vec![heads(&["", "mean", "median", "p90", "range"])];
    let superseded = superseded_metrics(|key| Vec::from_iter(variant.mean(key)));
    for (key, MetricSummary { spread, .. }) in &variant.metrics {
        let Some(metric) = facets.metrics().find(key) else {
            continue;
        };
        let is_main = metric.is_main && !superseded.contains(&metric.key);
        let is_detail = ["reassignments", "frame_collisions", "channel_busy"].contains(&metric.key);
        if !(is_main || is_detail) || !variant.shows(key) {
            continue;
        }
        let text = |value| metric.unit.text(value);
        let range = format!("{} to {}", text(spread.min), text(spread.max));
        let mut row = vec![
            printable(&metric.label(key)),
            variant.mean_text(key, metric, true),
        ];
        for cell in [text(spread.median), text(spread.p90), range] {
            row.push(only_if(metric.unit != Unit::Boolean, cell));
        }
        table.push(row);
    }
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
        quality(outcome.complete == true, outcome.valid.as_bool())
    )
}

fn add_notes(summary: &StudySummary, rows: &mut Rows) {
    let variants = &summary.variants;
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
    let invariants =
        |variant: &VariantSummary| styled_name(WRONG, &variant.broken.iter().join(", "));
    let name = |variant: &VariantSummary| only_if(only.is_none(), printable(&variant.name) + ": ");
    rows.add(
        "broken",
        broken.map(|variant| name(variant) + &invariants(variant)),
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
    if only.is_some() && summary.is_random {
        rows.add("intervals", [styled(FAINT, intervals(summary))]);
    }
    let tests = summary.tests.as_deref().map(|tests| ("tests", tests));
    for (label, note) in summary.legend().into_iter().chain(tests) {
        rows.add(label, wrapped(note).iter().map(|line| styled(FAINT, line)));
    }
    rows.add(
        "warnings",
        summary
            .about
            .warnings
            .iter()
            .flat_map(|warning| wrapped(&printable(warning))),
    );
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
