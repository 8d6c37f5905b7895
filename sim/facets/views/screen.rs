//! What became of a request, on the screen of a run: stitching, agreement, cost and times.

use huddle_problem::model::{Condition, Enforce, Instance, Necessity, Violation};
use huddle_record::file::read_json;
use huddle_record::{CycleSummary, HeldTwiceSummary, Recording, RequestSummary, Summary};
use huddle_scenario::shell;
use huddle_screen::console::{GOOD, REMARKABLE, STRONG, WRONG, printable, styled, styled_name};
use huddle_screen::table::Rows;
use huddle_screen::wording::{
    amount, at_most, bytes, count, counted, list, milliseconds, only_if, percent,
};
use indexmap::IndexMap;
use itertools::Itertools;

use super::chart::headline::is_valid_in_disagreement;
use super::explanation::Unstitched;
use super::recovery;
use crate::Shown;

/// The most rows of one kind; the others are counted.
pub(crate) const MAX_ROWS: usize = 20;

/// Names up to this length are aligned.
pub(crate) const MAX_NAME_WIDTH: usize = 40;

/// The most steps of a chain that a row shows.
pub(crate) const MAX_CHAIN: usize = 12;

/// Adds the rows with the stitching.
pub(super) fn add_result(rows: &mut Rows, run: &Shown, request: &RequestSummary) {
    if request.valid.is_none() {
        let text = "too many different views to search them all; this is only the leading view";
        rows.add("not checked", [styled(REMARKABLE, text)]);
    }
    // Routes say the same, and in which order.
    if request.routes.is_none() {
        rows.add("stitched", stitched(run.problem, request));
    }
}

/// Adds the other rows about a request.
pub(super) fn add_details(rows: &mut Rows, run: &Shown, request: &RequestSummary) {
    let Shown {
        summary, problem, ..
    } = run;
    // A cause may take a search, which the run has made already.
    let file = run.folder.join(Recording::UNSTITCHED_FILE_NAME);
    let recorded: IndexMap<String, String> = read_json(&file).unwrap_or_default();
    let reasons = Unstitched::new(problem, summary);
    let unstitched = request.unstitched.iter().map(|name| {
        let id = problem.request.find(name);
        let why = recorded
            .get(name)
            .cloned()
            .or_else(|| Some(reasons.why(id?)));
        let necessity = match id.map(|id| problem.request.nodes[id.index()].necessity) {
            // The reason names it.
            _ if id.is_some_and(|id| problem.request.reserve(id).is_some()) => "",
            Some(Necessity::Required) => " (required)",
            Some(Necessity::Optional) => " (optional)",
            _ => "",
        };
        why.map_or(printable(name), |why| {
            format!(
                "{}{necessity}: {}",
                styled_name(STRONG, name),
                printable(&why)
            )
        })
    });
    rows.add("unstitched", first_rows(unstitched));
    if !request.complete && problem.routes.is_none() {
        let command = format!("huddle explain {}", shell::path(run.folder));
        rows.add("why", [command]);
    }
    let twice = request.held_elsewhere.iter().map(|(name, holders)| {
        format!(
            "{}: by {}",
            styled_name(WRONG, name),
            holders_in_words(holders)
        )
    });
    rows.add("held twice", first_rows(twice));
    let quality = quality_of(summary, request);
    rows.add(
        "welfare",
        [format!("{}; {quality}", amount(request.welfare))],
    );
    // What they cost is part of the welfare, but of no bid.
    let is_soft =
        |it: &Condition| matches!(it, Condition::Composition(it) if it.enforce != Enforce::Hard);
    let judged = problem.conditions.iter().zip(&request.conditions);
    let breaches =
        judged.filter(|(condition, verdict)| is_soft(condition) && verdict.ok == Some(false));
    let breaches = breaches.map(|(_, it)| printable(&format!("{}: {}", it.condition, it.message)));
    rows.add("breaches", first_rows(breaches.collect_vec().into_iter()));
    rows.add(
        "limits",
        request
            .limits_reached()
            .into_iter()
            .map(|limit| styled(REMARKABLE, limit)),
    );
    // Several holders have a row of their own.
    let mut violations = request.violations.iter().collect_vec();
    violations.retain(|violation| violation.condition != Violation::HELD_TWICE);
    let violations = violations.into_iter().map(|violation| {
        let text = printable(&format!(
            "{}: {}",
            violation.nodes.join(", "),
            violation.message
        ));
        format!("{} on {text}", styled_name(WRONG, &violation.condition))
    });
    rows.add("violations", first_rows(violations));
    let validators = request.validators.iter().map(|validator| {
        if validator.ok {
            format!("{} {}", printable(&validator.name), styled(GOOD, "ok"))
        } else {
            format!(
                "{}: {}",
                styled_name(WRONG, &validator.name),
                printable(&validator.message)
            )
        }
    });
    rows.add("validators", first_rows(validators));
    let reassignments = counted(request.reassignments, "reassignment");
    let components = count(summary.components as u64);
    let within = only_if(
        summary.components > 1,
        format!(" within each of {components} components"),
    );
    let agreement = match request.agreement {
        Some(share) => format!("{} of the nodes{within}", percent(share)),
        None => "each node knows only its own part".to_owned(),
    };
    rows.add("agreement", [format!("{agreement}, {reassignments}")]);
    rows.add("cost", [cost(summary, request)]);
    let converged = request
        .converged_at_ms
        .map(|at| format!("converged at {}, ", milliseconds(at)));
    let ended = match request.quiescent_at_ms {
        Some(at) => format!("quiescent at {}", milliseconds(at)),
        None => format!(
            "last event at {}, not quiescent",
            milliseconds(summary.ended_at_ms)
        ),
    };
    rows.add("times", [converged.unwrap_or_default() + &ended]);
    rows.add("recovery", first_rows(recovery::rows(summary).into_iter()));
    rows.add("split brain", split_brain(request));
    rows.add("cycle", request.cycle.iter().flat_map(cycle_rows));
}

/// For how long request nodes had holders in several partitions, and the longest case of it.
fn split_brain(request: &RequestSummary) -> Option<String> {
    let length_ms = |span: &HeldTwiceSummary| span.until_ms - span.from_ms;
    let spans = request.split_brain.iter();
    let longest = spans.min_by(|one, other| length_ms(other).total_cmp(&length_ms(one)))?;
    let total = milliseconds(request.held_twice_ms?);
    let so_far = only_if(request.is_any_held_twice(), " so far");
    let which = only_if(request.split_brain.len() > 1, "the longest case is ");
    Some(format!(
        "{total}{so_far}; {which}{}, held by {} from {} to {}",
        styled_name(STRONG, &longest.request),
        holders_in_words(&longest.holders),
        milliseconds(longest.from_ms),
        milliseconds(longest.until_ms)
    ))
}

fn holders_in_words(holders: &[String]) -> String {
    let names = holders.iter().map(|holder| printable(holder));
    list(&at_most(MAX_CHAIN, names, |_| "others".to_owned()))
}

/// What is wrong with the outcome, for the first line; `None` if it is valid.
pub fn flaw(request: &RequestSummary) -> Option<String> {
    match (request.valid, request.held_twice) {
        (Some(true), _) => None,
        (None, _) => Some("not checked".to_owned()),
        (_, Some(twice @ 1..)) => {
            let noun = if request.routes.is_some() {
                "task"
            } else {
                "request node"
            };
            Some(format!(
                "invalid: {} held twice",
                counted(twice as u64, noun)
            ))
        }
        _ => Some("invalid".to_owned()),
    }
}

/// The result in a line.
pub fn line(summary: &Summary, request: &RequestSummary) -> String {
    let quality = quality_of(summary, request);
    let welfare = amount(request.welfare);
    let time = milliseconds(request.converged_at_ms.unwrap_or(summary.ended_at_ms));
    let twice = styled(
        WRONG,
        format!(
            "{} held twice",
            count(request.held_twice.unwrap_or(0) as u64)
        ),
    );
    let twice = only_if(request.is_any_held_twice(), format!(", {twice}"));
    let limited = format!(", {}", styled(REMARKABLE, "search limited"));
    let limited = only_if(!request.limits_reached().is_empty(), limited);
    format!(
        "{quality}  welfare {welfare}, {}, {time}{twice}{limited}",
        counted(summary.messages, "message")
    )
}

/// The quality of an outcome. Beside a disagreement, "valid" alone would seem to be about the views.
fn quality_of(summary: &Summary, request: &RequestSummary) -> String {
    let subject = only_if(is_valid_in_disagreement(summary), "holdings ");
    subject + &quality(request.complete, request.valid)
}

/// Whether a stitching is complete and valid, in words.
pub fn quality(is_complete: bool, is_valid: Option<bool>) -> String {
    let word = |is: bool, word: &str| {
        if is {
            word.to_owned()
        } else {
            styled(REMARKABLE, format!("in{word}"))
        }
    };
    let valid = match is_valid {
        Some(is_valid) => word(is_valid, "valid"),
        None => styled(REMARKABLE, "not checked"),
    };
    format!("{}, {valid}", word(is_complete, "complete"))
}

fn stitched(problem: &Instance, RequestSummary { stitching, .. }: &RequestSummary) -> Vec<String> {
    if stitching.is_empty() {
        return vec!["nothing".to_owned()];
    }
    let width = |name: &String| printable(name).chars().count().min(MAX_NAME_WIDTH);
    let left = stitching
        .keys()
        .take(MAX_ROWS)
        .map(width)
        .max()
        .unwrap_or(0);
    let right = stitching
        .values()
        .take(MAX_ROWS)
        .map(width)
        .max()
        .unwrap_or(0);
    first_rows(stitching.iter().map(|(request, node)| {
        let stitch = problem
            .request
            .find(request)
            .zip(problem.container.find(node));
        let credits = match stitch.map(|(request, node)| problem.value(node, request)) {
            Some(Ok(credits)) if credits.micros() == 1_000_000 => "1 credit".to_owned(),
            Some(Ok(credits)) => format!("{credits} credits"),
            _ => styled(WRONG, "no bid"),
        };
        format!(
            "{:<left$} → {:<right$}  {credits}",
            printable(request),
            printable(node)
        )
    }))
}

fn cost(summary: &Summary, request: &RequestSummary) -> String {
    let link = if summary.shortcuts == 0 {
        "edge"
    } else {
        "edge or shortcut"
    };
    let each = request.messages_per_edge.map_or(String::new(), |rate| {
        format!(" ({} per {link})", amount((rate * 100.0).round() / 100.0))
    });
    let lost = only_if(
        summary.messages_lost > 0,
        format!(", {} lost", count(summary.messages_lost)),
    );
    let messages = counted(summary.messages, "message");
    let hops = counted(request.hops.into(), "hop");
    // A strategy of one's own need not report the bids that it keeps.
    let held = only_if(
        request.retained_max > 0,
        format!(
            "; a node ends with at most {}",
            counted(request.retained_max as u64, "bid")
        ),
    );
    format!(
        "{messages}{each}{lost}, {}, {hops}{held}",
        bytes(summary.bytes)
    )
}

/// The reassignments in one period of an oscillation, one row per request node.
pub fn cycle_rows(cycle: &CycleSummary) -> Vec<String> {
    let period = milliseconds(cycle.period_ms);
    if cycle.view_changes == 0 {
        return vec![format!(
            "no view changes, but the messages repeat every {period}"
        )];
    }
    if cycle.changes.is_empty() {
        let views = counted(cycle.view_changes, "change");
        return vec![format!("no reassignments; {views} of views every {period}")];
    }
    let name = |node: &Option<String>| node.as_deref().map_or("none".to_owned(), printable);
    let mut holders: IndexMap<&str, Vec<String>> = IndexMap::new();
    for change in &cycle.changes {
        holders
            .entry(&change.request)
            .or_insert_with(|| vec![name(&change.from)])
            .push(name(&change.to));
    }
    first_rows(holders.iter().map(|(request, holders)| {
        let more = holders.len().saturating_sub(MAX_CHAIN + 1) as u64;
        let more = only_if(more > 0, format!(" and {} more", counted(more, "change")));
        let chain = holders.iter().take(MAX_CHAIN + 1).join(" → ");
        format!(
            "{}: {chain}{more} every {period}",
            styled_name(STRONG, request)
        )
    }))
}

/// The first rows, and how many more the summary has.
pub(crate) fn first_rows(rows: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    at_most(MAX_ROWS, rows, |more| {
        format!("and {} more in {}", count(more), Summary::FILE_NAME)
    })
}
