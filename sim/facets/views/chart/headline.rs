//! Whether a run converged, when, and on what. Charts and pages open with these sentences.

use huddle_record::{CycleSummary, Recording, RequestSummary, Summary};
use itertools::{Itertools, chain};
use serde::Serialize;

use super::markers::last_period;
use crate::style::LABEL;
use crate::wording::{amount, count, counted, milliseconds, percent};

/// A sentence names at most this many request nodes.
const MAX_NAMED: usize = 6;

/// The result of the run of a request.
#[derive(Clone, Debug, Serialize)]
pub struct Headline {
    /// How the run ended, and when.
    pub title: String,
    /// Whether the title says that the stitching is invalid.
    says_invalid: bool,
    /// The stitching that it ended with, and its welfare; of an oscillation, also what repeats.
    pub stitching: String,
    /// The last period of an oscillation, in microseconds.
    pub period: Option<Period>,
    /// Whether all nodes settled on a valid and complete stitching in which nothing is held twice.
    pub is_settled: bool,
}

/// A span of time on a page.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Period {
    from: f64,
    until: f64,
}

impl Headline {
    /// The headline of a run that had a request.
    pub fn of(recording: &Recording) -> Self {
        let summary = &recording.summary;
        let request = summary.request();
        let (title, says_invalid) = title(recording);
        Self {
            title,
            says_invalid,
            stitching: chain(
                request.cycle.as_ref().map(what_repeats),
                [stitching(recording)],
            )
            .join(" "),
            period: last_period(summary).map(|(from_ms, until_ms)| Period {
                from: (from_ms * 1e3).round(),
                until: (until_ms * 1e3).round(),
            }),
            is_settled: !is_failure(summary) && request.complete,
        }
    }
}

/// Whether the run ended by itself, with all nodes of each component in agreement.
pub fn has_converged(summary: &Summary) -> bool {
    summary.request().converged_at_ms.is_some() && !summary.partial
}

/// Whether a request did not converge, or did so on a stitching that cannot be carried out.
pub fn is_failure(summary: &Summary) -> bool {
    summary.request.as_ref().is_some_and(|request| {
        !has_converged(summary) || !request.is_valid() || request.is_any_held_twice()
    })
}

/// A name that is short enough for a sentence.
pub fn short(name: &str) -> String {
    LABEL.shorten(name, 260.0)
}

/// The title, and whether it says that the stitching is invalid.
fn title(recording: &Recording) -> (String, bool) {
    let summary = &recording.summary;
    let request = summary.request();
    let ended = milliseconds(summary.ended_at_ms);
    let share = request.agreement.map(percent);
    let title = match (summary.verdict.as_str(), request.converged_at_ms) {
        _ if summary.partial => match share {
            Some(share) => format!("Interrupted after {ended}, when {share} of the nodes agreed"),
            None => format!("Interrupted after {ended}"),
        },
        _ if summary.components == 0 => "No node is left at the end".to_owned(),
        ("converged", Some(at)) => return converged(summary, &milliseconds(at)),
        ("disagreement", _) => {
            let share = share.map(|share| format!("only {share} of the nodes agree"));
            let but = held_twice(request).or(share).unwrap_or_default();
            format!("Disagreement: silent after {ended}, but {but}")
        }
        ("oscillating", _) => match &request.cycle {
            Some(cycle) => format!(
                "Never settles: repeats every {}",
                milliseconds(cycle.period_ms)
            ),
            None => "Never settles: the run repeats itself".to_owned(),
        },
        _ => match last_view_change(recording).filter(|at_ms| *at_ms < summary.ended_at_ms / 2.0) {
            // The chart of such a run looks like that of a stable one.
            Some(at_ms) => format!(
                "Not settled after {ended}: no view has changed since {}, but the nodes are still \
                 busy",
                milliseconds(at_ms)
            ),
            None => format!("Not settled after {ended}, when the run reached its limit"),
        },
    };
    (title, false)
}

/// What happens in each period of an oscillation, as a sentence.
fn what_repeats(cycle: &CycleSummary) -> String {
    let requests = cycle.changes.iter().map(|it| &it.request).unique();
    let requests = requests.collect_vec();
    match requests[..] {
        [] if cycle.view_changes == 0 => {
            "No view changes any more, but the nodes send the same messages in each period.".into()
        }
        [] => format!(
            "In each period, nodes change their views {}, but nothing is reassigned.",
            counted(cycle.view_changes, "time")
        ),
        [request] if cycle.changes.len() <= MAX_NAMED => {
            let later = cycle.changes.iter().map(|change| &change.to);
            let mut holders = chain([&cycle.changes[0].from], later)
                .map(|holder| holder.as_deref().map_or("nobody".to_owned(), short));
            format!(
                "In each period, {} changes hands: {}.",
                short(request),
                holders.join(" → ")
            )
        }
        _ => format!(
            "Each period has {}, of {}.",
            counted(cycle.changes_total, "reassignment"),
            first_few(&requests.iter().map(|name| short(name)).collect_vec())
        ),
    }
}

/// Whether the run fell silent with different views, although what the nodes hold is valid.
pub fn is_valid_in_disagreement(summary: &Summary) -> bool {
    summary.verdict == "disagreement" && summary.request().valid == Some(true)
}

fn last_view_change(recording: &Recording) -> Option<f64> {
    Some(recording.time_series.as_ref()?.views.changes.last()?.at_ms)
}

/// The holders that the reported stitching leaves out, as a sentence.
pub fn held_elsewhere(summary: &Summary) -> Option<String> {
    let request = summary.request();
    let stitches = request.held_elsewhere.iter().flat_map(|(name, holders)| {
        let others = holders
            .iter()
            .filter(|holder| request.stitching.get(name.as_str()) != Some(holder));
        others.map(|holder| stitch(name, Some(holder)))
    });
    let stitches: Vec<String> = stitches.collect();
    (!stitches.is_empty()).then(|| format!("Also held: {}.", first_few(&stitches)))
}

fn first_few(stitches: &[String]) -> String {
    let named = stitches.iter().take(MAX_NAMED).join(", ");
    match stitches.len().saturating_sub(MAX_NAMED) {
        0 => named,
        more => format!("{named} and {} more", count(more)),
    }
}

/// What has several holders; `None` if nothing has.
fn held_twice(request: &RequestSummary) -> Option<String> {
    let mut twice = request
        .held_elsewhere
        .iter()
        .filter(|(_, holders)| holders.len() > 1);
    let (name, holders) = twice.next()?;
    let noun = if request.routes.is_some() {
        "task"
    } else {
        "request node"
    };
    Some(match (twice.count(), holders.as_slice()) {
        (0, [one, other]) => format!(
            "{} is held twice, by {} and {}",
            short(name),
            short(one),
            short(other)
        ),
        (0, _) => format!("{} has several holders", short(name)),
        (more, _) => format!("{} have several holders", counted(more + 1, noun)),
    })
}

/// What a title adds about an outcome that is not known to be valid.
pub fn flaw(request: &RequestSummary) -> String {
    match (request.valid, request.held_twice) {
        (_, Some(twice @ 1..)) => format!("; invalid, with {} held twice", count(twice)),
        (Some(true), _) => String::new(),
        (Some(false), _) => "; invalid".to_owned(),
        (None, _) => "; only the leading view, not checked".to_owned(),
    }
}

fn converged(summary: &Summary, time: &str) -> (String, bool) {
    let request = summary.request();
    let components = counted(summary.components, "component");
    if let Some(what) = held_twice(request) {
        return (format!("Split into {components}: {what}"), false);
    }
    let scope = if summary.components > 1 {
        format!(" in each of {components}")
    } else {
        String::new()
    };
    let is_invalid = request.valid == Some(false);
    let flaw = if is_invalid {
        ", on an invalid stitching".to_owned()
    } else if !request.complete {
        format!(
            ", with {} of {} stitched",
            count(request.stitching.len()),
            counted(request.request_nodes, "request node")
        )
    } else {
        String::new()
    };
    (format!("Converged after {time}{scope}{flaw}"), is_invalid)
}

fn stitching(recording: &Recording) -> String {
    let summary = &recording.summary;
    let request = summary.request();
    if request.request_nodes == 0 {
        return "Nothing was requested.".to_owned();
    }
    if request.stitching.is_empty() {
        return "No request node is stitched.".to_owned();
    }
    let which = match request.converged_at_ms {
        _ if request.valid.is_none() => "Leading view at the end",
        Some(_) if summary.components == 1 && !request.has_local_views() => "Final view",
        _ => "Held at the end",
    };
    let stitches = request
        .stitching
        .iter()
        .map(|(request, holder)| stitch(request, Some(holder)));
    let stitches = first_few(&stitches.collect_vec());
    let optimum = recording
        .time_series
        .as_ref()
        .and_then(|series| *series.optimum.last()?);
    let quality = match optimum {
        _ if request.valid.is_none() => "; the outcome is not checked".to_owned(),
        _ if !request.is_valid() => ", but invalid".to_owned(),
        Some(optimum) if (optimum - request.welfare).abs() < 5e-7 => ", the optimum".to_owned(),
        Some(optimum) => format!("; the optimum is {}", amount(optimum)),
        None => String::new(),
    };
    let reported = format!(
        "{which}: {stitches}. Welfare {}{quality}.",
        amount(request.welfare)
    );
    std::iter::once(reported)
        .chain(held_elsewhere(summary))
        .chain(
            is_valid_in_disagreement(summary).then(|| {
                "These holdings are valid; it is the views of them that differ.".to_owned()
            }),
        )
        .join(" ")
}

/// A request node with its holder: `web → A`.
pub fn stitch(request: &str, holder: Option<&String>) -> String {
    let holder = holder.map_or("nobody".to_owned(), |holder| short(holder));
    format!("{} → {holder}", short(request))
}
