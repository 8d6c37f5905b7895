//! Checks the JSON Schemas of scenarios and studies with an independent validator: against the
//! meta-schema, against all shipped files and, with thousands of small changes to these, against
//! the readers.

mod mutation;
mod validator;
mod visit;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::iter::repeat;
use std::path::{Path, PathBuf};

use huddle_sim::Registry;
use huddle_sim::diagnostic::Diagnostics;
use huddle_sim::parameter::ParameterKind;
use huddle_sim::parameter::WorkKinds;
use huddle_sim::plan::Plan;
use huddle_sim::results::experiment::{STUDY, read_study};
use huddle_sim::scenario::format::shape::Section;
use huddle_sim::scenario::{Overrides, format, load_text};
use serde_json::Value;

use crate::support::{files, from_environment, quick_or_thorough, shipped, stem, workspace};
use mutation::{Mutation, mutations, places};
use validator::{Validator, validates_against_the_meta_schema};
use visit::{described, met};

fn schema(root: &'static Section) -> Value {
    format::json_schema(root, &Registry::default().specs().strategies)
}

fn yaml(path: &Path) -> Value {
    let text = std::fs::read_to_string(path).expect("the file can be read");
    parsed(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn parsed(text: &str) -> Result<Value, String> {
    // As in YAML 1.2 and in editors, `y` is not a boolean.
    let options = serde_yaml::options! { strict_booleans: true };
    serde_yaml::from_str_with_options(text, options).map_err(|error| error.to_string())
}

fn load(document: &Value, beside: &Path) -> Result<Plan, Diagnostics> {
    load_text(
        &document.to_string(),
        beside,
        &Overrides::default(),
        &Registry::default().specs(),
    )
}

/// The scenarios to change: the shipped ones, with large containers made small and long walks
/// short, and further ones for everything that these do not use, including every parameter of every
/// strategy.
fn scenarios() -> Vec<(PathBuf, Value)> {
    let own = [
        "jobs",
        "jobs-of-a-table",
        "timed-jobs",
        "market",
        "parts-apart",
        "frameworks",
        "related-jobs",
        "soft",
        "elected",
        "given",
        "written",
        "plain",
        "rewired",
        "random",
        "filed",
        "keyed",
        "tasks-in-a-file",
        "tasks-at-places",
        "batteries",
        "matrix",
        "transposed",
        "list-of-bids",
        "totals",
        "mission",
        "plain-mission",
        "jobs-at-places",
        "lossy-routes",
        "costly-links",
        "streets",
        "one-way-streets",
        "floor",
        "floor-without-diagonals",
        "travel-times",
        "walks",
    ]
    .map(|name| workspace().join(format!("sim/tests/library/schema/{name}.yaml")));
    let mut documents: Vec<(PathBuf, Value)> = shipped()
        .into_iter()
        .chain(own.clone())
        .map(|path| (path.clone(), yaml(&path)))
        .collect();
    for (path, document) in &mut documents {
        if stem(path) == "ten-thousand" {
            document["container"]["generate"]["nodes"] = 30.into();
            document["expect"]["stitching"] = serde_json::json!({"front": "n0"});
        }
        if let Some(time) = document.pointer_mut("/entities/taxi/walk/time") {
            *time = "40s".into();
        }
        let pools = document
            .pointer_mut("/container/pools")
            .and_then(Value::as_object_mut);
        for pool in pools.into_iter().flat_map(|pools| pools.values_mut()) {
            pool["count"] = pool["count"].as_u64().unwrap_or(1).min(5).into();
        }
    }
    let [.., walks] = own;
    for strategy in Registry::default().specs().of(WorkKinds::Request) {
        let mut document = yaml(&walks);
        let parameters = strategy.parameters.iter().map(|parameter| {
            let value = match (&parameter.default, &parameter.kind) {
                (Some(default), _) => default.to_string(),
                (None, ParameterKind::Integer(least, _)) => least.to_string(),
                (None, ParameterKind::Number(_, most)) => most.to_string(),
                (None, ParameterKind::Duration) => "50ms".to_owned(),
                (None, _) => "lisbon".to_owned(),
            };
            (
                parameter.name.to_owned(),
                serde_json::from_str(&value).unwrap_or(Value::String(value)),
            )
        });
        let parameters = Value::Object(parameters.collect());
        document["bidding"]["strategy"] =
            Value::Object([(strategy.name.clone(), parameters)].into_iter().collect());
        documents.push((walks.clone(), document));
    }
    documents
}

#[test]
fn both_schemas_conform_to_the_meta_schema() {
    for format in [scenario_format(), &STUDY] {
        assert_eq!(
            validates_against_the_meta_schema(&schema(format)),
            Ok(()),
            "{}",
            format.name
        );
    }
}

#[test]
fn all_shipped_files_are_valid() {
    let scenario = Validator::new(schema(scenario_format()));
    let study = Validator::new(schema(&STUDY));
    let documents = scenarios();
    assert!(documents.len() > 25);
    for (path, document) in documents {
        assert_eq!(scenario.check(&document), Ok(()), "{}", path.display());
        assert!(
            load(&document, &path).is_ok(),
            "{}: {}",
            path.display(),
            load(&document, &path).unwrap_err()
        );
    }
    for path in files(&workspace().join("studies"), "yaml") {
        assert_eq!(study.check(&yaml(&path)), Ok(()), "{}", path.display());
    }
}

#[test]
fn the_reader_refuses_what_the_schema_refuses_and_both_refuse_unknown_and_missing_keys() {
    let schema = schema(scenario_format());
    // Once every key has been changed somewhere, further scenarios show little more. Those with the
    // most keys come first.
    let mut covered = BTreeSet::new();
    let mut documents = scenarios();
    documents.sort_by_cached_key(|(_, document)| Reverse(met(&schema, document).len()));
    documents.retain(|(_, document)| {
        let before = covered.len();
        let keys = met(&schema, document);
        covered.extend(keys);
        covered.len() > before
    });
    // Each change is read with its whole document, so a kind of place is taken from the shortest
    // one that has it.
    documents.sort_by_cached_key(|(_, document)| document.to_string().len());
    // `just schema` changes every place and tries all values there, which takes minutes. Otherwise,
    // one place of each kind is enough: places are of one kind if they differ only in names and
    // positions.
    let step = from_environment("HUDDLE_STEP", 5) as usize;
    let described = described(&schema);
    let keys: BTreeSet<&str> = described
        .iter()
        .filter_map(|pointer| pointer.rsplit('/').next())
        .collect();
    let mut chosen = Vec::new();
    let mut kinds = BTreeSet::new();
    for (path, document) in &documents {
        for place in places(document, String::new()) {
            let kind: Vec<_> = place.split('/').map(|key| keys.get(key)).collect();
            if kinds.insert(kind) || step == 1 {
                chosen.push((path, document, place));
            }
        }
    }
    // Unless tests are thorough, only some of these places are changed.
    let stride = if step == 1 {
        1
    } else {
        quick_or_thorough(8, 1)
    };
    let chosen: Vec<_> = chosen.into_iter().step_by(stride).collect();
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let (tried, refused) = std::thread::scope(|scope| {
        let part = |first| {
            let schema = &schema;
            let own = chosen.iter().enumerate().skip(first).step_by(threads);
            scope.spawn(move || {
                let mutations = own.flat_map(|(number, (path, document, place))| {
                    mutations(document, place, number, step)
                        .into_iter()
                        .zip(repeat(*path))
                });
                judge(&Validator::new(schema.clone()), mutations)
            })
        };
        let parts: Vec<_> = (0..threads).map(part).collect();
        let judged = parts.into_iter().map(|part| {
            part.join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        judged.fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1))
    });
    println!("{tried} mutations, of which the schema refuses {refused}");
    assert!(
        tried > 2_000 / stride && refused > tried / 2,
        "{tried} mutations, {refused} refused"
    );
    let missed: Vec<_> = described
        .difference(&covered)
        .filter(|key| !NOT_CHANGED.contains(&key.as_str()))
        .collect();
    assert!(
        missed.is_empty(),
        "no document has these keys, so they were never changed: {missed:?}"
    );
}

/// Compares the schema and the reader on mutations of scenarios. Returns how many there are, and
/// how many the schema refuses.
fn judge<'p>(
    validator: &Validator,
    mutations: impl Iterator<Item = (Mutation, &'p PathBuf)>,
) -> (usize, usize) {
    let mut tried = 0;
    let mut refused = 0;
    for (mutation, path) in mutations {
        tried += 1;
        let by_schema = validator.check(&mutation.document);
        // To the schema, `{hops: 1, surplus: 2}` may also select nodes by two attributes.
        if mutation.what.contains("/partition: with one key more") {
            continue;
        }
        let by_reader = load(&mutation.document, path);
        let told = by_reader
            .as_ref()
            .err()
            .map(ToString::to_string)
            .unwrap_or_default();
        refused += usize::from(by_schema.is_err());
        let path = path.display();
        let what = &mutation.what;
        if let Err(reason) = &by_schema {
            assert!(
                by_reader.is_err(),
                "{path}, {what}: refused only by the schema: {reason}"
            );
        } else {
            let lacking = KNOWN_TO_SCHEMA.iter().find(|part| told.contains(**part));
            assert_eq!(
                lacking, None,
                "{path}, {what}: refused only by the reader: {told}"
            );
        }
    }
    (tried, refused)
}

/// Keys that no document has yet.
const NOT_CHANGED: &[&str] = &[
    "/$defs/bidding.bid/properties/bidder",
    "/$defs/entities.walk/properties/seed",
    "/$defs/expect/properties/converged",
    "/$defs/expect/properties/hops",
    "/$defs/expect/properties/messages_per_edge",
    "/$defs/expect/properties/optimal",
    "/$defs/expect/properties/refused_share",
    "/$defs/expect/properties/retained_max",
    "/$defs/expect/properties/stitched",
    "/$defs/workload.columns/properties/estimate",
    "/$defs/workload.columns/properties/parts",
    "/$defs/workload.guards/properties/over",
    "/$defs/workload.jobs.where.spread/properties/anywhere",
    "/$defs/workload.jobs.where.spread/properties/over",
    "/$defs/workload.jobs.where.spread/properties/places",
    "/$defs/workload.jobs/properties/at_most_once",
    "/$defs/workload.jobs/properties/available",
    "/$defs/workload.jobs/properties/counts_as",
    "/$defs/workload.jobs/properties/held",
    "/$defs/workload.jobs/properties/preempts",
    "/$defs/workload.jobs/properties/priority",
    "/$defs/workload/properties/guards",
    "/$defs/workload/properties/overtaking",
];

/// Parts of the reader's messages about mistakes that the schema must find too.
const KNOWN_TO_SCHEMA: &[&str] = &[
    "unknown key",
    "the key `",
    "has no parameter",
    "unknown solver",
    "unknown strategy",
    "unknown runtime",
    "unknown verdict",
    "unknown auction",
    "unknown topology",
    "unknown format",
    "does not take",
    "with no entries",
];

#[test]
fn the_reader_refuses_a_study_that_the_schema_refuses() {
    let schema = schema(&STUDY);
    let validator = Validator::new(schema.clone());
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("study.yaml");
    let base = parsed(
        "{version: 1, name: s, description: d, scenario: triangle.yaml, set: {network.latency: \
         5ms}, seeds: 2, seed: 7,
          vary: {run.seed: [1, 2], network.loss: {from: 0.0, to: 0.2, step: 0.1}}, design: \
         {latin_hypercube: 5}}",
    )
    .expect("it is YAML");
    let mut other = base.clone();
    other["problems"] = 3.into();
    other["draw"] = serde_json::json!(["container.seed"]);
    other["design"] = serde_json::json!({"random": 5});
    other["vary"] = serde_json::json!({"network.loss": {"between": [0.0, 0.5]}});
    let mut covered = BTreeSet::new();
    for document in [base, other] {
        covered.extend(met(&schema, &document));
        for mutation in places(&document, String::new())
            .iter()
            .flat_map(|place| mutations(&document, place, 0, 1))
        {
            std::fs::write(&file, mutation.document.to_string()).expect("the file can be written");
            let by_reader = read_study(&file);
            let told = by_reader
                .as_ref()
                .err()
                .map(ToString::to_string)
                .unwrap_or_default();
            if let Err(reason) = validator.check(&mutation.document) {
                assert!(
                    by_reader.is_err(),
                    "{}: refused only by the schema: {reason}",
                    mutation.what
                );
            } else {
                assert!(
                    !told.contains("unknown key"),
                    "{}: refused only by the reader: {told}",
                    mutation.what
                );
            }
        }
    }
    assert_eq!(
        described(&schema).difference(&covered).collect::<Vec<_>>(),
        Vec::<&String>::new()
    );
}

#[test]
fn every_default_and_every_example_is_valid_for_its_key() {
    for format in [scenario_format(), &STUDY] {
        let schema = schema(format);
        let mut values = 0;
        let mut validator = Validator::new(schema.clone());
        for (pointer, key) in visit::keys(&schema) {
            let told = key
                .get("default")
                .into_iter()
                .chain(key["examples"].as_array().into_iter().flatten());
            for value in told {
                assert_eq!(
                    validator.check_at(&pointer, value),
                    Ok(()),
                    "{pointer}: {value}"
                );
                values += 1;
            }
        }
        assert!(values > 5, "{values}");
    }
}

#[test]
fn writing_out_a_default_changes_nothing() {
    let schema = schema(scenario_format());
    let mut confirmed = BTreeSet::new();
    for (path, document) in scenarios() {
        let told = |document: &Value| load(document, &path).ok().map(|plan| settings(&plan));
        let before = told(&document);
        for (key, written) in visit::with_defaults(&schema, &document) {
            // The default time limit is for requests, and counts from their last event.
            let counts_from_start =
                document.get("request").is_some() && document.get("events").is_none();
            if key.ends_with("run.until/properties/time") && !counts_from_start {
                continue;
            }
            // A key may exclude others, such as `from` and `at`. Then writing it out is refused.
            if !confirmed.contains(&key)
                && let Some(after) = told(&written)
            {
                assert_eq!(Some(after), before, "{}: {key}", path.display());
                confirmed.insert(key);
            }
        }
    }
    let told: BTreeSet<String> = visit::keys(&schema)
        .into_iter()
        .filter(|(pointer, key)| key.get("default").is_some() && !visit::is_parameter(pointer))
        .map(|(pointer, _)| pointer)
        .collect();
    assert_eq!(
        told.difference(&confirmed).collect::<Vec<_>>(),
        Vec::<&String>::new(),
        "never written out"
    );
}

/// Everything that decides how a plan runs. Whether a latency is given at all matters only to the
/// live runtime, and whether a time limit is only when a run is resolved.
fn settings(plan: &Plan) -> String {
    let mut plan = plan.clone();
    plan.source = "".into();
    plan.network.injected = false;
    plan.run.is_time_given = false;
    format!("{plan:?}")
}

fn scenario_format() -> &'static Section {
    Registry::default().specs().format.scenario
}
