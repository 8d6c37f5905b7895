//! Whether a run converged, when, and on what. Charts and pages open with these sentences.

use huddle_record::{Recording, Summary};
use itertools::Itertools;
use serde::Serialize;

use crate::style::LABEL;
use crate::wording::{amount, count, counted, milliseconds, percent};

/// A sentence names at most this many request nodes.
const MAX_NAMED: usize = 6;

/// The result of the run of a request.
#[derive(Clone, Debug, Serialize)]
pub struct Headline {
    /// How the run ended, and when.
    pub title: String,
    /// The stitching that it ended with, and its welfare.
    pub stitching: String,
    /// Whether all nodes settled on a valid and complete stitching in which nothing is held twice.
    pub is_settled: bool,
}

impl Headline {
    pub fn of(recording: &Recording) -> Self {
        let summary = &recording.summary;
        let request = summary.request();
        Self {
            title: title(summary),
            stitching: stitching(recording),
            is_settled: has_converged(summary)
                && request.valid
                && request.complete
                && request.held_twice == 0,
        }
    }
}

/// Whether the run ended by itself, with all nodes of each component in agreement.
pub fn has_converged(summary: &Summary) -> bool {
    summary.request().converged_at_ms.is_some() && !summary.partial
}

/// A name that is short enough for a sentence.
pub fn short(name: &str) -> String {
    LABEL.shorten(name, 120.0)
}

fn title(summary: &Summary) -> String {
    let request = summary.request();
    let ended = milliseconds(summary.ended_at_ms);
    let share = percent(request.agreement);
    match (summary.verdict.as_str(), request.converged_at_ms) {
        _ if summary.partial => {
            format!("Interrupted after {ended}, when {share} of the nodes agreed")
        }
        _ if summary.components == 0 => "No node is left at the end".to_owned(),
        ("converged", Some(at)) => converged(summary, &milliseconds(at)),
        ("disagreement", _) => {
            format!("Disagreement: silent after {ended}, but only {share} of the nodes agree")
        }
        ("oscillating", _) => match &request.cycle {
            Some(cycle) => format!(
                "Never settles: repeats every {}",
                milliseconds(cycle.period_ms)
            ),
            None => "Never settles: the run repeats itself".to_owned(),
        },
        _ => format!("Not settled after {ended}, when the run reached its limit"),
    }
}

fn converged(summary: &Summary, time: &str) -> String {
    let request = summary.request();
    let components = counted(summary.components, "component");
    if request.held_twice > 0 {
        let mut twice = request
            .held_elsewhere
            .iter()
            .filter(|(_, holders)| holders.len() > 1);
        let what = match (twice.next(), request.held_twice) {
            (Some((name, holders)), 1) if holders.len() == 2 => {
                format!(
                    "{} is held twice, by {} and {}",
                    short(name),
                    short(&holders[0]),
                    short(&holders[1])
                )
            }
            (Some((name, _)), 1) => format!("{} has several holders", short(name)),
            (_, several) => format!("{} request nodes have several holders", count(several)),
        };
        return format!("Split into {components}: {what}");
    }
    let scope = if summary.components > 1 {
        format!(" in each of {components}")
    } else {
        String::new()
    };
    let flaw = if !request.valid {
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
    format!("Converged after {time}{scope}{flaw}")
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
        Some(at) if summary.components > 1 => {
            format!("The best component, after {}", milliseconds(at))
        }
        Some(_) => "Final view".to_owned(),
        None => "Most common view at the end".to_owned(),
    };
    let named = request.stitching.iter().take(MAX_NAMED);
    let mut stitches = named
        .map(|(request, holder)| stitch(request, Some(holder)))
        .join(", ");
    if request.stitching.len() > MAX_NAMED {
        stitches += &format!(" and {} more", count(request.stitching.len() - MAX_NAMED));
    }
    let optimum = recording
        .time_series
        .as_ref()
        .and_then(|series| *series.optimum.last()?);
    let quality = match optimum {
        _ if !request.valid => ", but invalid".to_owned(),
        Some(optimum) if (optimum - request.welfare).abs() < 5e-7 => ", the optimum".to_owned(),
        Some(optimum) => format!("; the optimum is {}", amount(optimum)),
        None => String::new(),
    };
    format!(
        "{which}: {stitches}. Welfare {}{quality}.",
        amount(request.welfare)
    )
}

/// A request node with its holder: `web → A`.
pub fn stitch(request: &str, holder: Option<&String>) -> String {
    let holder = holder.map_or("nobody".to_owned(), |holder| short(holder));
    format!("{} → {holder}", short(request))
}
