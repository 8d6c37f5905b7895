//! `report.html`: a self-contained page for each run; and a page that compares several runs
//! ([`comparison`]).
//!
//! ```text
//! Recording ──▶ every run: summary, metrics, colours, profile ──┬──▶ frame.js
//!          └──▶ each facet: its data ──▶ its entry module ──────╯
//! ```
//!
//! `frame.js` draws what the pages of all runs share: the header with its numbers, the map, the
//! inspector beside it, and the band that is the slider. A *viewer*, described in `run.js`, fills
//! them; the facets of the run build it. The scripts are ES modules, listed in `modules.rs` or by
//! their facet.
//!
//! Names come from scenarios and may contain any characters. They are in the page as JSON with `<`,
//! `>` and `&` escaped, so they cannot end the script element. Scripts only insert them as text. A
//! content security policy forbids all requests.

use huddle_facets::Facets;
use huddle_facets::jobs::{self, JobRole};
use huddle_facets::market::jobs::superseded_metrics;
use huddle_facets::page::{PageData, micros};
use huddle_problem::metric;
use huddle_record::{Measured, Recording, Summary};
use serde::Serialize;
use serde_json::{Value, json};

use crate::style;

pub use modules::Module;

pub mod comparison;
pub mod profile;
pub mod study;

mod modules;

#[cfg(test)]
mod tests;

/// Name of the file in the run's folder.
pub const FILE_NAME: &str = "report.html";

const BODY: &str = include_str!("page/page.html");
const STYLE: &str = include_str!("page/style.css");

/// Number of colours for unordered kinds.
const COLORS: usize = 300;

/// The data for the scripts. Times are in microseconds since the start of the run.
#[derive(Serialize)]
struct Data<T> {
    /// `summary.json`. Measured metrics are zero, so that the same run gives the same page.
    summary: Summary,
    /// The seed as text, as JavaScript numbers are not exact enough.
    seed: String,
    /// The strategy in words.
    strategy: String,
    /// Colours of unordered kinds.
    palette: Vec<String>,
    /// All metrics of the run.
    metrics: Vec<Value>,
    /// Where messages went; `None` if no delivery was recorded.
    profile: Option<profile::Views>,
    #[serde(flatten)]
    facets: PageData,
    #[serde(flatten)]
    more: T,
}

/// All metrics of a run, in the order in which they are declared. The scripts write their values in
/// words.
fn metrics(recording: &Recording) -> Vec<Value> {
    let summary = &recording.summary;
    let facets = Facets::of(&recording.sections);
    let role = facets.job_role(summary);
    let mut values = serde_json::to_value(summary).unwrap_or_default();
    // The optimum is known where the scenario expects a share of it.
    if let Some(judged) = summary
        .expectations
        .iter()
        .find(|one| one.name == "optimality")
    {
        values["optimality"] = judged.found.clone();
    }
    // Where jobs leave, the sum of all demands says nothing.
    if values["jobs"]["finished"].as_u64() > Some(0) {
        values["requested"] = json!({});
    }
    if role == JobRole::Absent {
        for key in [
            "jobs",
            "refused",
            "awards",
            "messages_per_job",
            "messages",
            "bytes",
            "disturbed",
        ] {
            values[key] = Value::Null;
        }
    }
    let all = facets.metrics().read(&values);
    let superseded = superseded_metrics(|key| Vec::from_iter(all.get(key).copied().flatten()));
    let has_clients = matches!(role, JobRole::OfClients { .. });
    let described = |(key, value): (&String, &Option<f64>)| {
        let metric = facets.metrics().find(key)?;
        // The real jobs of clients have metrics of their own,
        // so only those that count no jobs stay.
        let is_of_cluster = ["allocated.", "kbit_per_s."]
            .iter()
            .any(|it| key.starts_with(it));
        if has_clients && metric.is_of(&jobs::METRICS) && !is_of_cluster {
            return None;
        }
        let name = metric.label(key);
        let unit = metric.unit.symbol();
        let about = metric.about;
        let is_open = metric::censored_by(key)
            .iter()
            .any(|jobs| all.get(jobs) > Some(&Some(0.0)));
        Some(json!({
            "key": key,
            "name": name,
            "value": value,
            "unit": unit,
            "about": about,
            "is_main": metric.is_main && !superseded.contains(&metric.key),
            "is_open": is_open,
        }))
    };
    all.iter().filter_map(described).collect()
}

/// The end of a run, or its last sample if that is later, in microseconds.
fn end(recording: &Recording) -> u64 {
    let ended_at_ms = recording.summary.ended_at_ms;
    micros(
        recording
            .time_series
            .as_ref()
            .map_or(ended_at_ms, |time_series| time_series.end_ms(ended_at_ms)),
    )
}

/// What a server adds to the page of a run that it follows.
#[derive(Clone, Copy, Debug)]
pub struct Live<'a, T> {
    /// Elements above the map.
    pub body: &'a str,
    /// Additional style rules.
    pub style: &'a str,
    /// The script that starts the page, in place of that of a report.
    pub script: &'a str,
    /// Modules that it can import, besides those of reports.
    pub modules: &'a [Module],
    /// Additional data for the scripts.
    pub data: T,
}

/// The page of a run as an HTML document. The same recording gives the same bytes, even if times
/// and memory differ.
pub fn html(recording: &Recording) -> String {
    let report = Live {
        body: "",
        style: "",
        script: include_str!("page/run-page.js"),
        modules: &[],
        data: serde_json::Map::new(),
    };
    of_run(recording, &report, "")
}

/// The same page for a run in progress, of which the recording has what is known so far.
pub fn live(recording: &Recording, live: &Live<'_, impl Serialize>) -> String {
    of_run(recording, live, CONNECT)
}

fn of_run(recording: &Recording, live: &Live<'_, impl Serialize>, connect: &str) -> String {
    let summary = &recording.summary;
    let facets = Facets::of(&recording.sections);
    let mut of_facets = PageData::default();
    of_facets.last_until(end(recording));
    let mut script = String::new();
    for facet in facets.found_in(summary) {
        facet.page_data(recording, &mut of_facets);
        script.extend(
            facet
                .entry_module()
                .map(|name| format!("import \"{name}\";\n")),
        );
    }
    script += live.script;
    let data = Data {
        summary: Summary {
            measured: Measured::default(),
            ..summary.clone()
        },
        seed: summary.seed.to_string(),
        strategy: summary.strategy_in_words(),
        palette: (0..COLORS).map(style::kind).map(style::css).collect(),
        metrics: metrics(recording),
        profile: profile::Views::of_run(recording),
        facets: of_facets,
        more: &live.data,
    };
    let body = BODY.replace("<!-- live -->", live.body);
    composed(
        &Sheet {
            title: "Huddle",
            body: &body,
            style: live.style,
            script: &script,
            modules: live.modules,
        },
        facets,
        &data,
        connect,
    )
}

/// The parts of a page that differ between pages.
#[derive(Clone, Copy, Debug)]
pub struct Sheet<'a> {
    /// The title, as HTML.
    pub title: &'a str,
    /// The content of `<body>`, before data and scripts.
    pub body: &'a str,
    /// Additional style rules.
    pub style: &'a str,
    /// The script that starts the page: an ES module, which can import `huddle/basics.js` and
    /// the other built-in ones.
    pub script: &'a str,
    /// Additional modules that it can import.
    pub modules: &'a [Module],
}

/// The rule of a page that may send requests to its own server.
const CONNECT: &str = " connect-src 'self';";

/// A self-contained page in the same style. Its script gets `data` from `readData()`.
pub fn standalone(sheet: &Sheet<'_>, data: &impl Serialize) -> String {
    composed(sheet, Facets::default(), data, "")
}

/// A page for a server, in the same style. It may only send requests to that server.
pub fn served(sheet: &Sheet<'_>, data: &impl Serialize) -> String {
    composed(sheet, Facets::default(), data, CONNECT)
}

/// Assembles a page. `connect` is the content security policy's rule for requests.
fn composed(sheet: &Sheet<'_>, facets: Facets, data: &impl Serialize, connect: &str) -> String {
    let json = serde_json::to_string(data).expect("the data of a page is plain JSON");
    // Without characters that have a meaning in HTML.
    let json = json
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026");
    let import_map = modules::import_map(sheet.script, facets, sheet.modules);
    let scripts = [
        format!(r#"<script type="application/json" id="run">{json}</script>"#),
        format!(r#"<script type="importmap">{import_map}</script>"#),
        format!(r#"<script type="module">{}</script>"#, sheet.script),
    ];
    format!(
        concat!("<!DOCTYPE html>\n", include_str!("page/document.html")),
        connect = connect,
        title = sheet.title,
        style = format_args!("<style>\n{STYLE}{}</style>", sheet.style),
        body = sheet.body,
        scripts = scripts.join("\n"),
    )
}
