//! Counts the runs of one plan that met its expectations, and collects the values that occurred.

use std::cmp::Reverse;

use huddle_facets::Facets;
use huddle_problem::metric::Unit;
use huddle_problem::model::order::OrderItems;
use huddle_record::Summary;
use indexmap::IndexMap;
use serde_json::{Value as Json, json};

/// The most different values that are kept for one expectation.
const MAX_VALUES: usize = 64;

/// The runs of one plan so far. Memory does not grow with their number.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    facets: Facets,
    runs: u64,
    met: u64,
    /// The values found for each expectation, by its name.
    pub(super) judged: IndexMap<String, Found>,
    /// Verdict, stitching and all metrics, whether expected or not.
    pub(super) whole: IndexMap<String, Found>,
    /// The first invariant that a run violated.
    pub(super) broken: Option<String>,
}

impl Tally {
    /// No runs yet, of a plan with other facets than the built-in ones.
    pub fn new(facets: Facets) -> Self {
        Self {
            facets,
            ..Self::default()
        }
    }

    /// Adds a run that was not interrupted. It meets the expectations only if it also violates no
    /// invariant.
    pub fn add(&mut self, summary: &Summary) {
        self.runs += 1;
        self.met += u64::from(summary.passes());
        for expectation in &summary.expectations {
            self.judged
                .entry(expectation.name.clone())
                .or_default()
                .add(&expectation.found, expectation.ok);
        }
        if let Some(broken) = summary
            .invariants
            .iter()
            .find(|invariant| invariant.is_violated())
        {
            self.broken.get_or_insert_with(|| broken.name.clone());
        }
        let mut add = |key: &str, value: Json| {
            self.whole
                .entry(key.to_owned())
                .or_default()
                .add(&value, true);
        };
        add("verdict", json!(summary.verdict));
        if let Some(request) = &summary.request {
            let stitched = request
                .stitching
                .iter()
                .map(|(request, node)| (request, json!(node)));
            add(
                "stitching",
                stitched
                    .chain(request.unstitched.iter().map(|open| (open, Json::Null)))
                    .collect(),
            );
            if let Some(paths) = &request.paths {
                let mut by_ends = json!({});
                // Of several edges between the same request nodes, the first one counts.
                for path in paths.iter().rev() {
                    by_ends[&path.from][&path.to] = json!(path.path);
                }
                add("paths", by_ends);
            }
        }
        for (key, value) in self.facets.metrics().read(&json!(summary)) {
            add(
                &key,
                if is_boolean(self.facets, &key) {
                    json!(value.map(|value| value == 1.0))
                } else {
                    json!(value)
                },
            );
        }
    }

    /// Number of runs.
    pub fn runs(&self) -> u64 {
        self.runs
    }

    /// Whether no run violated an invariant.
    pub fn has_no_violations(&self) -> bool {
        self.broken.is_none()
    }

    /// Number of runs that met every expectation.
    pub fn met(&self) -> u64 {
        self.met
    }
}

/// Whether this is the key of a metric that is yes or no.
pub(super) fn is_boolean(facets: Facets, key: &str) -> bool {
    facets
        .metrics()
        .find(key)
        .is_some_and(|metric| metric.unit == Unit::Boolean)
}

/// A value, and the number of runs that had it.
#[derive(Clone, Debug)]
pub(super) struct Occurrence {
    pub value: Json,
    pub runs: u64,
    /// Whether it is as expected.
    pub ok: bool,
}

/// The values found for one expectation over all runs.
#[derive(Clone, Debug, Default)]
pub(super) struct Found {
    /// Number of runs that did not meet the expectation.
    pub unmet: u64,
    /// Number of runs without a value.
    pub absent: u64,
    /// The smallest and the largest number.
    pub bounds: Option<(f64, f64)>,
    /// The different values that are not numbers, by their text.
    pub values: IndexMap<String, Occurrence>,
    /// Whether there were more different values than are kept.
    pub has_more: bool,
}

impl Found {
    fn add(&mut self, found: &Json, ok: bool) {
        self.unmet += u64::from(!ok);
        match (found, found.as_f64()) {
            (Json::Null, _) => self.absent += 1,
            (_, Some(number)) => {
                let (least, most) = self.bounds.unwrap_or((number, number));
                self.bounds = Some((least.min(number), most.max(number)));
            }
            _ if self.values.len() < MAX_VALUES || self.values.contains_key(&found.to_string()) => {
                let value = Occurrence {
                    value: found.clone(),
                    runs: 0,
                    ok,
                };
                self.values.entry(found.to_string()).or_insert(value).runs += 1;
            }
            _ => self.has_more = true,
        }
    }

    /// The different values, the most frequent first.
    pub fn ranked(&self) -> impl Iterator<Item = &Occurrence> {
        self.values
            .values()
            .ordered_by_key(|value| Reverse(value.runs))
    }
}
