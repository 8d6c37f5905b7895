//! Corrects the `expect` section of a scenario with the smallest change after which all runs meet
//! it.
//!
//! Expectations that are met stay as written. A wrong value is replaced, a bound moves to the value
//! found, a list of choices gains the value found, and request nodes that were not named stay
//! unnamed. A scenario without expectations gets those that do not depend on timing: verdict,
//! completeness, validity, stitching, paths, what is held twice, and welfare. One with a workload gets the verdict, how many
//! jobs were refused or lost, and how much was allocated.

use huddle_facets::{Facets, jobs};
use huddle_problem::plan::Plan;
use huddle_scenario::rewrite::{Change, RewriteError, Written, rewrite};
use itertools::Itertools;
use serde_json::Value as Json;
use thiserror::Error;

use super::tally::{Found, Tally, is_boolean};

/// The most stitchings that a new `expect` section lists.
const MAX_CHOICES: usize = 8;

/// Why the expectations of a scenario cannot be corrected.
#[derive(Debug, Error)]
pub enum BlessError {
    /// Some expectations have no value that all runs meet.
    #[error("{}", .0.iter().join("; "))]
    RunsDiffer(Vec<Inexpressible>),
    /// A run violates this invariant.
    #[error(
        "a run violates the invariant `{0}`, so its results are not to be expected; this is a bug \
         in huddle"
    )]
    InvariantViolated(String),
    /// The text cannot be changed in place.
    #[error(transparent)]
    Rewrite(#[from] RewriteError),
}

/// The text of a plan's scenario with corrected expectations; `None` if enough runs met them.
///
/// # Errors
/// When no single expectation fits all runs, or the text cannot be changed in place.
pub fn bless(text: &str, plan: &Plan, tally: &Tally) -> Result<Option<String>, BlessError> {
    if let Some(invariant) = &tally.broken {
        return Err(BlessError::InvariantViolated(invariant.to_owned()));
    }
    let changes = if plan.expect.is_empty() {
        let entries = if !plan.work.has_views() {
            of_jobs(plan, tally)
        } else {
            all(plan, tally)
        };
        vec![Change::Add { entries }]
    } else if plan.expect.runs.is_met(tally.met(), tally.runs()) {
        return Ok(None);
    } else {
        revise(plan, tally)?
    };
    Ok(Some(rewrite(text, &changes)?))
}

/// The changes after which all runs meet every expectation.
fn revise(plan: &Plan, tally: &Tally) -> Result<Vec<Change>, BlessError> {
    let runs = tally.runs();
    let expect = &plan.expect;
    let facets = Facets::of(&plan.sections);
    let unmet = tally.judged.iter().filter(|(_, found)| found.unmet > 0);
    let revisions = unmet.flat_map(|(name, found)| match name.as_str() {
        "verdict" => vec![one_of(
            name,
            found,
            expect.verdict.as_ref().map_or(0, Vec::len),
            plan,
            runs,
        )],
        "stitching" => vec![one_of(
            name,
            found,
            expect.stitching.as_ref().map_or(0, Vec::len),
            plan,
            runs,
        )],
        "routes" | "paths" | "validators" => common(name, found, plan, runs),
        name if is_boolean(facets, name) => common(name, found, plan, runs),
        name => vec![bounds(facets, name, found, runs)],
    });
    let (changes, refused): (Vec<Change>, Vec<Inexpressible>) = revisions.partition_result();
    if refused.is_empty() {
        Ok(changes)
    } else {
        Err(BlessError::RunsDiffer(refused))
    }
}

/// The change of one expectation, or why none fits.
type Revision = Result<Change, Inexpressible>;

/// Why no value of an expectation, which each variant names, fits the runs.
#[derive(Debug, Error)]
#[allow(missing_docs, reason = "the messages explain the fields")]
pub enum Inexpressible {
    /// There are too many different values to list.
    #[error(
        "no value of `{name}` fits all runs: {runs} runs end in more than {listed} different \
         ways; remove it, or lower `runs`"
    )]
    TooManyValues {
        name: String,
        runs: u64,
        listed: usize,
    },
    /// It takes one value, and the runs have several.
    #[error(
        "no value of `{name}` fits all runs: the {runs} runs differ in it; remove it, or lower \
         `runs`"
    )]
    RunsDiffer { name: String, runs: u64 },
    /// Only some of the runs have the metric.
    #[error(
        "no value of `{name}` fits all runs: {absent} of {runs} runs have none; remove it, or \
         lower `runs`"
    )]
    SometimesAbsent {
        name: String,
        absent: u64,
        runs: u64,
    },
    /// The metric belongs to another kind of run.
    #[error("runs of this scenario have no `{name}`; remove it")]
    Absent { name: String },
    /// An open outage is within no bounds.
    #[error("an outage has not ended, so no `{name}` fits; remove it")]
    OpenOutage { name: String },
    /// The value is beyond what the scenario format accepts.
    #[error("a run has {value} as its `{name}`, which no scenario can expect; remove it")]
    OutOfRange { name: String, value: f64 },
}

/// Expects one of the values found. A list of several choices only gains those that it lacks.
fn one_of(name: &str, found: &Found, choices: usize, plan: &Plan, runs: u64) -> Revision {
    if found.has_more {
        return Err(Inexpressible::TooManyValues {
            name: name.to_owned(),
            runs,
            listed: found.values.len(),
        });
    }
    let values = found
        .ranked()
        .filter(|one| choices <= 1 || !one.ok)
        .map(|one| written(&one.value, plan));
    Ok(Change::OneOf {
        path: vec![name.to_owned()],
        values: values.collect(),
    })
}

/// Expects the value, or the values in a mapping, that all runs have in common.
fn common(name: &str, found: &Found, plan: &Plan, runs: u64) -> Vec<Revision> {
    let values = found.ranked().map(|one| &one.value).collect_vec();
    let set = |path: Vec<String>, values: Vec<&Json>| match values.into_iter().all_equal_value() {
        Ok(value) => Ok(Change::Set {
            path,
            value: written(value, plan),
        }),
        Err(_) => Err(Inexpressible::RunsDiffer {
            name: path.join("."),
            runs,
        }),
    };
    let Some(Json::Object(first)) = values.first() else {
        return vec![set(vec![name.to_owned()], values)];
    };
    let under = |key: &String| values.iter().filter_map(|value| value.get(key)).collect();
    first
        .keys()
        .map(|key| set(vec![name.to_owned(), key.clone()], under(key)))
        .collect()
}

/// Expects a number within the bounds of those found, or `null` if no run has one.
fn bounds(facets: Facets, name: &str, found: &Found, runs: u64) -> Revision {
    let path = facets
        .metrics()
        .find(name)
        .and_then(|metric| metric.path(name))
        .unwrap_or(vec![name.to_owned()]);
    match (found.bounds, found.absent) {
        _ if found.ranked().any(|one| one.value.is_string()) => Err(Inexpressible::OpenOutage {
            name: name.to_owned(),
        }),
        (None, _)
            if facets
                .metrics()
                .find(name)
                .is_some_and(|metric| metric.absent.is_none()) =>
        {
            Err(Inexpressible::Absent {
                name: name.to_owned(),
            })
        }
        (Some((_, most)), _)
            if facets
                .metrics()
                .find(name)
                .is_some_and(|metric| most > metric.upper_bound()) =>
        {
            Err(Inexpressible::OutOfRange {
                name: name.to_owned(),
                value: most,
            })
        }
        (Some((least, most)), 0) => Ok(Change::Bounds { path, least, most }),
        (None, _) => Ok(Change::Set {
            path,
            value: Written::Null,
        }),
        (Some(_), absent) => Err(Inexpressible::SometimesAbsent {
            name: name.to_owned(),
            absent,
            runs,
        }),
    }
}

/// The expectations for a scenario that has none. The stitching of a run that did not settle is
/// left out: it is a snapshot that depends on timing.
fn all(plan: &Plan, tally: &Tally) -> Vec<(String, Written)> {
    let mut entries = Vec::new();
    let mut add = |name: &str, value: Written| entries.push((name.to_owned(), value));
    let Some(verdict) = tally.whole.get("verdict") else {
        return entries;
    };
    add("verdict", choice(verdict, plan));
    if !verdict
        .ranked()
        .all(|one| matches!(one.value.as_str(), Some("converged" | "disagreement")))
    {
        return entries;
    }
    for name in ["complete", "valid", "stitching", "paths"] {
        let Some(found) = tally.whole.get(name) else {
            continue;
        };
        let choices = if name == "stitching" { MAX_CHOICES } else { 1 };
        if !found.has_more && found.values.len() <= choices && !found.values.contains_key("{}") {
            add(name, choice(found, plan));
        }
    }
    // This says why the outcome is invalid, and which holders the stitching leaves out.
    if let Some((least, most)) = tally.whole.get("held_twice").and_then(|found| found.bounds)
        && most > 0.0
    {
        add("held_twice", Written::bounds(least, most));
    }
    if let Some((least, most)) = tally.whole.get("welfare").and_then(|found| found.bounds) {
        add("welfare", Written::bounds(least, most));
    }
    // Under the same stitching, payments can still change.
    if let Some(found) = tally.whole.get("revenue")
        && let Some((least, most)) = found.bounds
        && found.absent == 0
    {
        add("revenue", Written::bounds(least, most));
    }
    entries
}

/// The expectations for a scenario with jobs that has none. Shares are rounded down to a tenth of a
/// percent.
fn of_jobs(plan: &Plan, tally: &Tally) -> Vec<(String, Written)> {
    let bounds = |name: &str| tally.whole.get(name).and_then(|found| found.bounds);
    let mut entries = Vec::new();
    if let Some(verdict) = tally.whole.get("verdict") {
        entries.push(("verdict".to_owned(), choice(verdict, plan)));
    }
    let has_jobs = bounds("jobs.arrived").is_some_and(|(_, most)| most > 0.0);
    let declared = Facets::of(&plan.sections).metrics().all();
    for metric in declared.iter().filter(|metric| metric.is_blessed) {
        if metric.is_of(&jobs::METRICS) && !has_jobs {
            continue;
        }
        for key in metric.keys_in(plan) {
            if let Some((path, (least, most))) = metric.path(&key).zip(bounds(&key)) {
                insert(&mut entries, &path, Written::bounds(least, most));
            }
        }
    }
    let resources = plan
        .workload()
        .into_iter()
        .flat_map(|workload| &workload.resources);
    let allocated = resources.filter_map(|resource| {
        let (least, _) = bounds(&format!("allocated.{}", resource.name))?;
        let least = (
            "at_least".to_owned(),
            Written::Number((least * 1e3).floor() / 1e3),
        );
        Some((resource.name.to_string(), Written::Map(vec![least])))
    });
    let allocated = allocated.collect_vec();
    if !allocated.is_empty() {
        entries.push(("allocated".to_owned(), Written::Map(allocated)));
    }
    entries
}

/// Adds a value at a path of keys, and the mappings on the way that are not there yet.
fn insert(entries: &mut Vec<(String, Written)>, path: &[String], value: Written) {
    let [key, rest @ ..] = path else {
        return;
    };
    if rest.is_empty() {
        entries.push((key.clone(), value));
        return;
    }
    if let Some((_, Written::Map(inner))) = entries.iter_mut().find(|(known, _)| known == key) {
        insert(inner, rest, value);
        return;
    }
    let mut inner = Vec::new();
    insert(&mut inner, rest, value);
    entries.push((key.clone(), Written::Map(inner)));
}

/// One value, or a list of several.
fn choice(found: &Found, plan: &Plan) -> Written {
    let mut values = found
        .ranked()
        .map(|one| written(&one.value, plan))
        .collect_vec();
    if values.len() == 1 {
        values.remove(0)
    } else {
        Written::List(values)
    }
}

/// A value for the text of a scenario; stitches are in the order of the request.
fn written(value: &Json, plan: &Plan) -> Written {
    match value {
        Json::Null => Written::Null,
        Json::Bool(flag) => Written::Boolean(*flag),
        Json::Number(number) => Written::Number(number.as_f64().unwrap_or(f64::NAN)),
        Json::String(text) => Written::Text(text.clone()),
        Json::Array(values) => {
            Written::List(values.iter().map(|value| written(value, plan)).collect())
        }
        Json::Object(entries) => {
            let names = plan
                .instance
                .request
                .ids()
                .map(|request| plan.instance.request.name(request));
            let entry = |name: &str| Some((name.to_owned(), written(entries.get(name)?, plan)));
            Written::Map(names.filter_map(entry).collect())
        }
    }
}

#[cfg(test)]
mod tests;
