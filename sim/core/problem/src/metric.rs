//! How the metrics of a run are declared.
//!
//! Each facet declares its own once, as a [`Section`]. `expect`, comparisons, sweeps, repeated runs,
//! tables, charts and the reference pages all read the [`Catalogue`] of these. The key of a metric is
//! its path in `summary.json`, so a new metric is a field of the summary and a line in a section:
//!
//! ```
//! use huddle_problem::metric::{Better, Catalogue, Group, Section, Unit, main};
//!
//! static TOLLS: Section = Section {
//!     subject: "tolls",
//!     groups: &[Group {
//!         prefix: "",
//!         about: "",
//!         metrics: &[main("toll", "toll", Unit::Credits, Better::Less, "what all messages cost")],
//!     }],
//!     ..Section::DEFAULT
//! };
//!
//! let catalogue = Catalogue::new(vec![&TOLLS]);
//! let metrics = catalogue.read(&serde_json::json!({"toll": 12, "seed": 1}));
//! assert_eq!(Vec::from_iter(metrics), [("toll".to_owned(), Some(12.0))]);
//! ```

use indexmap::IndexMap;
use serde_json::Value;

use crate::plan::Plan;
use crate::wording;

/// The declaration of a metric.
#[derive(Clone, Copy, Debug)]
pub struct Metric {
    /// Its path in `summary.json` and under `expect`. A `*` stands for one of the [`Names`] of
    /// its section.
    pub key: &'static str,
    /// Its label in tables and charts.
    pub name: &'static str,
    /// Decides how values are formatted, and their usual bounds.
    pub unit: Unit,
    /// Whether higher or lower values are better.
    pub better: Better,
    /// What it says of a run, and so how early the conclusions of a study name it.
    pub aspect: Aspect,
    /// The runs that have it; `None` for every run.
    pub section: Option<&'static Section>,
    /// What it is, in one sentence.
    pub about: &'static str,
    /// Whether tables and charts show it. Files have all metrics.
    pub is_main: bool,
    /// Whether `huddle test --bless` expects it of jobs, if their scenario has no expectations.
    pub is_blessed: bool,
    /// Why some runs have no such number, though others of their kind have.
    pub absent: Option<&'static str>,
    /// The name of what is missing to 100%, which charts show of some shares: small gaps are then
    /// easy to see.
    pub gap: Option<&'static str>,
    /// The least and the greatest value that it can have.
    bounds: (f64, f64),
    /// Whether it belongs to no section, whichever declares it.
    is_of_every_run: bool,
    /// How it is computed, if it is not a field of `summary.json` itself.
    computed: Option<fn(&Value) -> Option<Value>>,
}

/// The unit of a metric.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// Yes or no; of several runs, the share of those with yes.
    Boolean,
    /// A share, usually from 0 to 1.
    Share,
    /// A number of things.
    Count,
    /// Any other number without a unit.
    Number,
    /// Simulated milliseconds.
    Milliseconds,
    /// Simulated seconds.
    Seconds,
    /// Bytes.
    Bytes,
    /// Credits.
    Credits,
}

impl Unit {
    /// A value in words: `98.5%`, `311 ms`.
    pub fn text(self, value: f64) -> String {
        match self {
            Self::Boolean | Self::Share => wording::percent(value),
            Self::Count | Self::Number if value >= 1e3 => wording::count(value.round() as u64),
            Self::Count => wording::figure(value, 1),
            Self::Number => wording::figure(value, 2),
            Self::Milliseconds => wording::milliseconds(value),
            Self::Seconds => wording::milliseconds(value * 1e3),
            Self::Bytes => wording::bytes(value.max(0.0).round() as u64),
            Self::Credits => wording::decimal(value, if value.abs() < 100.0 { 3 } else { 1 }),
        }
    }

    /// The unit on an axis; shares and Booleans are drawn in percent.
    pub fn symbol(self) -> &'static str {
        match self {
            Self::Boolean => "% of runs",
            Self::Share => "%",
            Self::Count | Self::Number => "",
            Self::Milliseconds => "ms",
            Self::Seconds => "s",
            Self::Bytes => "bytes",
            Self::Credits => "credits",
        }
    }

    /// Whether it is drawn in percent.
    pub fn is_share(self) -> bool {
        matches!(self, Self::Boolean | Self::Share)
    }
}

/// Whether higher or lower values of a metric are better.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Better {
    /// More is better.
    More,
    /// Less is better.
    Less,
    /// It describes a run, and does not judge it.
    Neither,
}

/// What a metric says of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Aspect {
    /// How much of the work is done. No title names a winner that does less.
    Completion,
    /// How good a stitching is.
    Quality,
    /// What it takes to carry the work out, as opposed to agreeing on it.
    Effort,
    /// How well jobs are served, or what an auction raises.
    Service,
    /// Anything else, such as traffic.
    Other,
}

/// The metrics of one facet, and which runs have them.
#[derive(Debug)]
pub struct Section {
    /// What such runs have, for the reference pages: `routes`.
    pub subject: Text,
    /// Whether these are runs of jobs, and not of a request. `expect` refuses the metrics of the
    /// other kind.
    pub is_of_jobs: bool,
    /// Whether runs of every kind of work can have them, whatever `is_of_jobs` says.
    pub is_of_all_kinds: bool,
    /// The key of a scenario without which `expect` refuses them, too.
    pub requires: Option<Text>,
    /// Whether the runs of a plan have them. A study then has columns for them.
    pub applies: fn(&Plan) -> bool,
    /// What a `*` in their keys stands for.
    pub names: Option<Names>,
    /// The metrics, in the order in which they are expected, shown and written.
    pub groups: &'static [Group],
}

impl Section {
    /// No metrics, for every run of a request.
    pub const DEFAULT: Self = Self {
        subject: "",
        is_of_jobs: false,
        is_of_all_kinds: false,
        requires: None,
        applies: |plan| plan.work.has_views(),
        names: None,
        groups: &[],
    };
}

/// Names of the user's own in the keys of metrics, such as `gpu` in `allocated.gpu`.
#[derive(Clone, Copy, Debug)]
pub struct Names {
    /// What one of them is: `resource`.
    pub noun: Text,
    /// What they are, for the reference pages: `resources`.
    pub plural: Text,
    /// What stands between a name and that of the metric, in labels.
    pub separator: Text,
    /// The names in a plan.
    pub of: fn(&Plan) -> Vec<&str>,
}

/// The metrics of a run by key, in the order of the [`Catalogue`]; `None` for a number that this run does
/// not have.
pub type Metrics = IndexMap<String, Option<f64>>;

type Text = &'static str;

/// Metrics whose keys share a prefix.
#[derive(Debug)]
pub struct Group {
    /// Empty for metrics at the top level of `summary.json`.
    pub prefix: Text,
    /// What the metrics have in common, for the reference pages.
    pub about: Text,
    /// The metrics, with keys that lack the prefix.
    pub metrics: &'static [Metric],
}

/// The metrics of all facets.
#[derive(Debug)]
pub struct Catalogue {
    sections: Vec<&'static Section>,
    metrics: Vec<Metric>,
}

impl Catalogue {
    /// The metrics of these sections, in their order. Their keys are never freed.
    pub fn new(sections: Vec<&'static Section>) -> Self {
        let mut metrics = Vec::new();
        for section in &sections {
            for group in section.groups {
                for metric in group.metrics {
                    let key = format!("{}.{}", group.prefix, metric.key).leak();
                    metrics.push(Metric {
                        key: key.trim_start_matches('.'),
                        section: (!metric.is_of_every_run).then_some(section),
                        ..*metric
                    });
                }
            }
        }
        Self { sections, metrics }
    }

    /// All metrics, in the order in which they are expected, shown and written.
    pub fn all(&self) -> &[Metric] {
        &self.metrics
    }

    /// The metric with this key, such as `allocated.gpu`. If requests and jobs both declare it, such as
    /// `revenue`, it is that of requests.
    pub fn find(&self, key: &str) -> Option<&Metric> {
        self.metrics.iter().find(|it| it.path(key).is_some())
    }

    /// What all metrics have in common whose keys begin like this, such as `time_to_place_ms`.
    pub fn about_group(&self, key: &str) -> &'static str {
        let mut groups = self.sections.iter().flat_map(|section| section.groups);
        let group = groups.find(|group| group.prefix == key);
        group.map_or("", |group| group.about)
    }

    /// The metrics of a run, from the contents of its `summary.json`.
    pub fn read(&self, summary: &Value) -> Metrics {
        let mut metrics = Metrics::new();
        for Metric { key, computed, .. } in &self.metrics {
            match computed.map(|compute| compute(summary)) {
                None => follow(
                    summary,
                    String::new(),
                    &key.split('.').collect::<Vec<_>>(),
                    &mut metrics,
                ),
                Some(Some(value)) => follow(&value, (*key).to_owned(), &[], &mut metrics),
                Some(None) => {}
            }
        }
        metrics
    }
}

/// A metric that only files have.
pub const fn metric(key: Text, name: Text, unit: Unit, better: Better, about: Text) -> Metric {
    let bounds = match unit {
        Unit::Share => (0.0, 1.0),
        Unit::Credits => (f64::NEG_INFINITY, f64::INFINITY),
        _ => (0.0, f64::INFINITY),
    };
    Metric {
        key,
        name,
        unit,
        better,
        aspect: Aspect::Other,
        section: None,
        about,
        is_main: false,
        is_blessed: false,
        is_of_every_run: false,
        absent: None,
        gap: None,
        bounds,
        computed: None,
    }
}

/// A metric that tables and charts show.
pub const fn main(key: Text, name: Text, unit: Unit, better: Better, about: Text) -> Metric {
    Metric {
        is_main: true,
        ..metric(key, name, unit, better, about)
    }
}

impl Metric {
    /// In the summary of every run, whatever its group says.
    pub const fn of_every_run(self) -> Self {
        Self {
            is_of_every_run: true,
            ..self
        }
    }

    /// It says this of a run.
    pub const fn measures(self, aspect: Aspect) -> Self {
        Self { aspect, ..self }
    }

    /// New expectations of jobs include it.
    pub const fn blessed(self) -> Self {
        Self {
            is_blessed: true,
            ..self
        }
    }

    /// Some runs do not have it, for this reason.
    pub const fn or_none(self, why: Text) -> Self {
        Self {
            absent: Some(why),
            ..self
        }
    }

    /// Charts show what is missing to 100%, under this name.
    pub const fn with_gap(self, name: Text) -> Self {
        Self {
            gap: Some(name),
            ..self
        }
    }

    /// It can have any value from this one on, whatever is usual for its unit.
    pub const fn at_least(self, least: f64) -> Self {
        Self {
            bounds: (least, f64::INFINITY),
            ..self
        }
    }

    /// Computed from other fields of the summary.
    pub const fn computed(self, from: fn(&Value) -> Option<Value>) -> Self {
        Self {
            computed: Some(from),
            ..self
        }
    }

    /// The greatest possible value; infinite for most metrics.
    pub fn upper_bound(&self) -> f64 {
        self.bounds.1
    }

    /// Whether it can be below 0.
    pub fn can_be_negative(&self) -> bool {
        self.bounds.0 < 0.0
    }

    /// Cuts the interval of a mean to the values that are possible. A symmetric interval can reach
    /// below 0, or above 100%.
    pub fn within_bounds(&self, mean: f64, (low, high): (f64, f64)) -> (f64, f64) {
        let (least, most) = self.bounds;
        (
            if mean < least { low } else { low.max(least) },
            if mean > most { high } else { high.min(most) },
        )
    }

    /// The path of a metric in the summary: `allocated`, `gpu`. Names may have
    /// dots. `None` if the key is that of another metric.
    pub fn path(&self, key: &str) -> Option<Vec<String>> {
        let Some((before, after)) = self.key.split_once('*') else {
            return (self.key == key).then(|| key.split('.').map(str::to_owned).collect());
        };
        let name = key
            .strip_prefix(before)?
            .strip_suffix(after)
            .filter(|name| !name.is_empty())?;
        let steps = self
            .key
            .split('.')
            .map(|step| if step == "*" { name } else { step });
        Some(steps.map(str::to_owned).collect())
    }

    /// Its name for people, with the name that a `*` stands for.
    pub fn label(&self, key: &str) -> String {
        let place = self.key.split('.').position(|step| step == "*");
        let of = place
            .zip(self.path(key))
            .map(|(place, path)| path[place].clone());
        match of.zip(self.section.and_then(|section| section.names)) {
            Some((name, names)) => format!("{name}{}{}", names.separator, self.name),
            None => self.name.to_owned(),
        }
    }

    /// Whether a section has it.
    pub fn is_of(&self, section: &Section) -> bool {
        self.section.is_some_and(|own| std::ptr::eq(own, section))
    }

    /// Its keys in the runs of a plan: one for each name that a `*` stands for, and none if such runs
    /// lack it.
    pub fn keys_in(&self, plan: &Plan) -> Vec<String> {
        match self.section {
            Some(section) if !(section.applies)(plan) => Vec::new(),
            Some(Section {
                names: Some(names), ..
            }) if self.key.contains('*') => {
                let names = (names.of)(plan).into_iter();
                names.map(|name| self.key.replacen('*', name, 1)).collect()
            }
            _ => vec![self.key.to_owned()],
        }
    }
}

/// Adds the numbers at the end of a path below `value`, whose own key is `key`: one for each name
/// that `*` stands for. A list counts as the number of its entries. Whatever is below `null` is
/// `null`.
fn follow(value: &Value, key: String, path: &[&str], metrics: &mut Metrics) {
    let below = |step: &str| {
        if key.is_empty() {
            step.to_owned()
        } else {
            format!("{key}.{step}")
        }
    };
    match (value, path) {
        (Value::Bool(truth), []) => _ = metrics.insert(key, Some(f64::from(*truth))),
        (Value::Array(entries), []) => _ = metrics.insert(key, Some(entries.len() as f64)),
        (_, []) => _ = metrics.insert(key, value.as_f64()),
        (Value::Null, _) if !path.contains(&"*") => {
            _ = metrics.insert(below(&path.join(".")), None);
        }
        (Value::Object(entries), [step, rest @ ..]) => {
            for (name, value) in entries
                .iter()
                .filter(|(name, _)| *step == "*" || name == step)
            {
                follow(value, below(name), rest, metrics);
            }
        }
        _ => {}
    }
}

/// If a metric is a time that the end of a run can cut off, the metrics that count what is still going
/// on then, such as the jobs that wait. Unless these are 0, the time is only a lower bound.
pub fn censored_by(key: &str) -> Vec<String> {
    match key.split_once(".wait_s.") {
        Some((queue, _)) => vec![format!("{queue}.jobs.waiting")],
        None if key.starts_with("time_to_place_ms.") => vec!["jobs.waiting".to_owned()],
        None if key.ends_with("longest_outage_ms") => {
            vec!["disturbed.waiting".into(), "disturbed.lost".into()]
        }
        None if key == "held_twice_ms" => vec!["held_twice".to_owned()],
        None => Vec::new(),
    }
}
