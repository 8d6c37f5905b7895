//! The screen of a run: verdict, the rows of its facets, expectations, and the
//! folder with the rest.

use std::time::Duration;

use huddle_sim::facets::{Facets, Outline, Shown};
use huddle_sim::plan::Plan;
use huddle_sim::record::Summary;
use huddle_sim::recorder::SavedRun;
use itertools::{Itertools, chain};

use crate::console::{
    self, FAINT, GOOD, REMARKABLE, STRONG, WRONG, printable, styled, styled_name,
};
use crate::expectation::{described, not_checked};
use crate::options::Printing;
use crate::table::Rows;
use crate::wording::{bytes, count, counted, figure, milliseconds, only_if};

/// What is printed when a run has been recorded, after the user has `waited` for it.
pub fn text(plan: &Plan, run: &SavedRun, waited: Duration, printing: Printing) -> String {
    let summary = &run.summary;
    match printing {
        Printing::Json => console::json_line_with_folder(summary, &run.folder),
        Printing::Problems => {
            let name = format!("{}, seed {}: ", printable(&summary.scenario), summary.seed);
            unmet(summary)
                .iter()
                .chain(&violated(summary))
                .map(|problem| name.clone() + problem + "\n")
                .collect()
        }
        Printing::Screen if plan.run.repeat > 1 => line(summary, Facets::of(&plan.sections)),
        Printing::Screen => whole(plan, run, waited),
    }
}

fn whole(plan: &Plan, run: &SavedRun, waited: Duration) -> String {
    let summary @ Summary {
        runtime,
        seed,
        measured,
        ..
    } = &run.summary;
    let nodes = counted(summary.nodes as u64, "container node");
    let common = format!(
        "{runtime} runtime, seed {seed}; {nodes}, {}",
        counted(summary.edges as u64, "edge")
    );
    let mut rows = Rows::default();
    let facets = Facets::of(&plan.sections);
    let outline = facets.outline(summary);
    let facts = chain!(&outline.method, [&common], &outline.size).join(", ");
    let shown = Shown {
        summary,
        problem: &run.problem,
        folder: &run.folder,
        facets,
    };
    for facet in facets.found_in(summary) {
        facet.result_rows(&shown, &mut rows);
    }
    for facet in facets.found_in(summary) {
        facet.detail_rows(&shown, &mut rows);
    }
    rows.add("tables", summary.tables.iter().map(|line| printable(line)));
    rows.add("transport", transport(summary));
    let rate = count(measured.messages_per_second.round() as u64);
    let rate = only_if(summary.messages > 0, format!(", {rate} messages/s"));
    let peak = measured.peak_memory_bytes.map_or(String::new(), |peak| {
        format!(", {} peak memory", bytes(peak))
    });
    rows.add(
        "measured",
        [
            format!("took {}{peak}", milliseconds(waited.as_secs_f64() * 1e3)),
            format!(
                "the run itself took {}{rate}",
                milliseconds(measured.wall_seconds * 1e3)
            ),
        ],
    );
    let all = summary.expectations.len();
    let unmet = unmet(summary);
    let met = styled(
        if unmet.is_empty() { GOOD } else { WRONG },
        format!("{} of {all} met", all - unmet.len()),
    );
    rows.add(
        "expected",
        (all > 0).then_some(met).into_iter().chain(unmet),
    );
    rows.add("violated", violated(summary));
    rows.add("not checked", not_checked(&summary.invariants));
    rows.add(
        "warnings",
        summary.warnings.iter().map(|warning| printable(warning)),
    );
    let replaced = only_if(run.has_replaced, ", in place of an earlier run");
    rows.add("output", [console::printable_path(&run.folder) + &replaced]);
    let charts = run
        .charts
        .iter()
        .filter(|file| file.extension() == Some("svg".as_ref()));
    let charts = charts
        .filter_map(|file| file.file_name()?.to_str())
        .join(", ");
    rows.add(
        "charts",
        (!charts.is_empty()).then(|| format!("{charts} (also as PNG)")),
    );
    rows.add("report", run.report.as_deref().map(console::printable_path));
    // Further lines are indented, so that they cannot imitate a row of the screen.
    let description: Vec<String> = console::printable_lines(plan.description.trim())
        .lines()
        .map(str::to_owned)
        .collect();
    let description = only_if(!description.is_empty(), description.join("\n  ") + "\n");
    let name = styled_name(STRONG, &summary.scenario);
    let facts = styled(FAINT, printable(&facts));
    format!(
        "{name}: {}\n{description}{facts}\n{}\n",
        verdict(summary, &outline),
        rows.text
    )
}

/// The transport, and the traffic that it adds to the protocol's own messages.
fn transport(summary: &Summary) -> Option<String> {
    let name = printable(summary.transport.as_ref()?);
    let mut added = Vec::new();
    if summary.acknowledgements > 0 {
        let acknowledgements = count(summary.acknowledgements);
        added.push(format!(
            "{acknowledgements} acknowledgements and retransmissions"
        ));
    }
    if summary.heartbeats_per_node_s > 0.0 {
        let rate = figure(summary.heartbeats_per_node_s, 1);
        added.push(format!("{rate} heartbeats/s per node"));
    }
    Some(name + &only_if(!added.is_empty(), format!("; {}", added.join(", "))))
}

/// One line, for repeated runs.
fn line(summary: &Summary, facets: Facets) -> String {
    let unexpected = only_if(
        !unmet(summary).is_empty(),
        format!(", {}", styled(WRONG, "not as expected")),
    );
    // The result already says what is wrong with the outcome.
    let outline = Outline {
        flaw: None,
        ..facets.outline(summary)
    };
    format!(
        "seed {}  {}  {}{unexpected}\n",
        summary.seed,
        verdict(summary, &outline),
        outline.result
    )
}

/// How the run ended, and what is wrong with its outcome.
fn verdict(summary: &Summary, outline: &Outline) -> String {
    let Summary {
        verdict, partial, ..
    } = summary;
    let mut text = verdict.clone();
    if !partial && let Some(pending) = &outline.pending {
        text += &format!(" with {pending}");
    }
    if *partial {
        text += " (interrupted, partial result)";
    }
    if let Some(flaw) = &outline.flaw {
        let link = if verdict == "converged" { ", but" } else { "," };
        text += &format!("{link} {flaw}");
    }
    let is_good = matches!(text.as_str(), "converged" | "completed");
    styled(if is_good { GOOD } else { REMARKABLE }, text)
}

/// The expectations that do not hold.
fn unmet(summary: &Summary) -> Vec<String> {
    let unmet = summary
        .expectations
        .iter()
        .filter(|expectation| !expectation.ok);
    unmet
        .map(|one| format!("{}: {}", styled_name(WRONG, &one.name), described(one)))
        .collect()
}

/// The invariants that do not hold.
fn violated(summary: &Summary) -> Vec<String> {
    let violated = summary
        .invariants
        .iter()
        .filter(|invariant| invariant.is_violated());
    violated
        .map(|one| {
            format!(
                "{}: {}",
                styled_name(WRONG, &one.name),
                printable(&one.message)
            )
        })
        .collect()
}
