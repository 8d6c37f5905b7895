//! Reads study files:
//!
//! ```yaml
//! version: 1
//! scenario: never-settles.yaml                                 # relative to this file; a list for several
//! vary:
//!   contender: [coalition, "classic:bid_boost=2", exact]       # strategies and solvers, as for `huddle compare --with`
//!   network.latency: [1ms, 5ms, 20ms]                          # a list
//!   bidding.gossip_interval: {from: 0ms, to: 10ms, step: 2ms}  # a range with steps
//!   network.loss: {between: [0.0, 0.5]}                        # a range to sample from
//! design: {latin_hypercube: 200}                               # or {random: 200}, or grid
//! problems: 50                                                 # so many random problems of this kind, instead of one
//! seeds: 20
//! ```

use std::borrow::Cow;
use std::path::Path;

use huddle_problem::diagnostic::{Diagnostic, Diagnostics, escaped_json};
use huddle_scenario::format::shape::{Form, Key, Section, by};
use huddle_scenario::reading::{Content, Context, Cursor, located, parse, unparsed};
use huddle_scenario::{declare, source, strategy_file};

use super::CONTENDER;
use super::design::Design;
use super::factor::{Factor, Levels};
use super::study::{CONTAINER_SEED, MAX_RUNS, Study};

/// The keys of a study file.
pub static STUDY: Section = *FILE.section();

const FILE: Form = declare! {
    /// Which fields of a scenario vary, and how often to run each combination of their values.
    ("study") {
        /// the version of the format
        "version" = Integer(1, 1).required(),
        /// the name of folders, tables and charts; by default the name of the file
        "name" = Name("the study").such_as(&["boosts"]),
        /// one line for readers
        "description" = Text.or("\"\""),
        /// the scenario file, relative to this file; a list for several, each with a problem of its
        /// own
        "scenario" = Any(&[Text, List(&Text, 1)]).required().such_as(&["../scenarios/strategies/triangle.yaml"]),
        /// fields to change in all runs, as for `--set`
        "set" = Map(&by(PATHS, Anything, 0)).such_as(&["{network.latency: {uniform: [1ms, 20ms]}}"]),
        /// the fields that vary, with their values; `contender` is a strategy or a solver with its
        /// settings, as for `huddle compare --with`
        "vary" = Map(&by(PATHS, Any(&[List(&Anything, 1), LEVELS]), 1)).required()
            .such_as(&["{network.latency: [1ms, 5ms], network.loss: {between: [0.0, 0.5]}}"]),
        /// `grid`: every combination, where the last field varies fastest; or a number of random
        /// points
        "design" = Any(&[Word(&["grid"]), DESIGN]).or("grid").such_as(&["{latin_hypercube: 200}"]),
        /// number of runs of each combination on each problem, with seeds from the scenario's
        /// `run.seed` on
        "seeds" = Integer(1, MAX_RUNS as i128).or("1"),
        /// number of random problems that are generated from the scenario; by default it is one
        /// problem for all runs
        "problems" = Integer(1, MAX_RUNS as i128).such_as(&["50"]),
        /// the fields that have a new seed for each problem, besides `run.seed`
        "draw" = Any(&[Text, List(&Text, 0)]).or("[container.seed]").such_as(&["[entities.taxi.walk.seed]"]),
        /// the seed of random points, unrelated to the seeds of runs
        "seed" = Integer(0, u64::MAX as i128).or("1"),
    }
};

const PATHS: &str = "dotted paths of fields";

const DESIGN: Form = declare! {
    /// Random points.
    ("design") {
        /// number of points; each value is sampled independently
        "random" = Integer(1, MAX_POINTS as i128).such_as(&["200"]),
        /// number of points; they are spread evenly over every range
        "latin_hypercube" = Integer(1, MAX_POINTS as i128).such_as(&["200"]),
    }
    Single;
};

const LEVELS: Form = declare! {
    /// A range with decimal steps, or a range to sample from. Only whole numbers are sampled if
    /// both ends are written without a decimal point. Numbers may have a unit, the same for all.
    ("vary") {
        /// the first value
        "from" = QUANTITY.such_as(&["1.0", "1ms"]),
        /// the last value
        "to" = QUANTITY.such_as(&["2.0", "9ms"]),
        /// the difference between two values
        "step" = QUANTITY.such_as(&["0.05", "2ms"]),
        /// the two ends of the range to sample from
        "between" = Pair(&QUANTITY).such_as(&["[0.0, 0.5]"]),
    }
    One(&["from", "between"]);
    With("from", &["to"]);
    With("from", &["step"]);
};

const QUANTITY: Form = Form::Any(&[Form::Number(f64::MIN, f64::MAX), Form::Text]);

/// The most random points.
const MAX_POINTS: u32 = 10_000_000;

/// The most values of all fields together, before they are combined.
const MAX_VALUES: usize = 2_000_000;

/// Reads a study file.
///
/// # Errors
/// All diagnostics in it.
pub fn read_study(path: &Path) -> Result<Study, Diagnostics> {
    let text = source::read_text(path).map_err(|diagnostic| Diagnostics::new(vec![diagnostic]))?;
    parse_study(&text, path)
}

/// Reads a study from its text; `path` names it in messages, and the scenario is relative to its
/// folder.
///
/// # Errors
/// All diagnostics in it.
pub fn parse_study(text: &str, path: &Path) -> Result<Study, Diagnostics> {
    let root = parse(text, 0).map_err(|error| unparsed(path, text, error))?;
    let context = Context::new(path, text, []);
    let study = read(&Cursor::root(&root, &context), path);
    if let Some(Err(error)) = study.as_ref().map(Study::check) {
        let file = path.to_owned();
        let message = error.to_string();
        context.add(Diagnostic {
            file,
            place: None,
            field: String::new(),
            message,
            hint: None,
        });
    }
    let (found, _) = context.finish();
    match study {
        Some(study) if found.is_empty() => Ok(study),
        _ => Err(located(found, path, text)),
    }
}

fn read(at: &Cursor, path: &Path) -> Option<Study> {
    at.refuse_duplicate_keys();
    if at.has("container") || at.has("request") {
        let hint = "use --vary FIELD=VALUES to vary its fields, or give a study file";
        return at.fail("this is a scenario, not a study", hint);
    }
    let fields = at.fields(&STUDY)?;
    fields.required("version", Cursor::integer::<i64>);
    let stem = path
        .file_stem()
        .map(|stem| stem.to_string_lossy().into_owned())
        .unwrap_or_default();
    let folder = path.parent().unwrap_or(Path::new(""));
    let texts = |at: &Cursor| {
        if at.is_list() {
            at.list()?
                .map(|entry| entry.text().map(str::to_owned))
                .collect()
        } else {
            Some(vec![at.text()?.to_owned()])
        }
    };
    let scenarios: Option<Vec<String>> = fields.required("scenario", texts);
    let seed = fields.optional("seed", Cursor::integer).unwrap_or(1);
    let design = fields
        .get("design")
        .map_or(Some(Design::Grid), |at| read_design(&at, seed));
    let factors = fields.required("vary", |at| Some(read_factors(at, folder)));
    Some(Study {
        name: fields
            .optional("name", Cursor::name)
            .map_or(stem, Cow::into_owned),
        description: fields
            .optional("description", Cursor::text)
            .unwrap_or_default()
            .to_owned(),
        scenarios: scenarios?
            .iter()
            .map(|scenario| folder.join(scenario))
            .collect(),
        set: fields
            .optional("set", |at| Some(read_set(at, folder)))
            .unwrap_or_default(),
        seed: None,
        factors: factors?,
        design: design?,
        problems: fields.optional("problems", Cursor::integer),
        draw: fields
            .optional("draw", texts)
            .unwrap_or_else(|| vec![CONTAINER_SEED.to_owned()]),
        seeds: fields.optional("seeds", Cursor::integer).unwrap_or(1),
        ..Study::default()
    })
}

fn read_design(at: &Cursor, seed: u64) -> Option<Design> {
    if at.node.content == Content::Text("grid".to_owned()) {
        return Some(Design::Grid);
    }
    let (name, at) = at.choice(DESIGN.section())?;
    let points = at.integer()?;
    Some(match name {
        "random" => Design::Random { points, seed },
        _ => Design::LatinHypercube { points, seed },
    })
}

fn read_set(at: &Cursor, folder: &Path) -> Vec<(String, String)> {
    at.entries()
        .into_iter()
        .flatten()
        .map(|entry| {
            (
                entry.key().to_owned(),
                field_value(entry.key(), &entry, folder),
            )
        })
        .collect()
}

fn read_factors(at: &Cursor, folder: &Path) -> Vec<Factor> {
    let mut factors: Vec<Factor> = Vec::new();
    let mut values = 0;
    for entry in at.entries().into_iter().flatten() {
        let field = entry.key().to_owned();
        let Some(levels) = read_levels(&entry, folder) else {
            continue;
        };
        values += levels.len().unwrap_or(2);
        if values > MAX_VALUES {
            entry.refuse(
                format!("with this field there are more than {MAX_VALUES} values"),
                None,
            );
            break;
        }
        factors.push(Factor { field, levels });
    }
    factors
}

fn read_levels(at: &Cursor, folder: &Path) -> Option<Levels> {
    let levels = match &at.node.content {
        Content::List(_) => Levels::list(
            at.list()?
                .map(|value| field_value(at.key(), &value, folder))
                .collect(),
        ),
        Content::Map(entries)
            if !entries.is_empty() && !LEVELS.section().names().any(|key| at.has(key)) =>
        {
            let hint = format!(
                "join the keys with dots, as in `{}.{}`",
                at.key(),
                entries[0].0.text
            );
            return at.fail(
                "expected a list of values, or a range with `from` or `between`",
                &*hint,
            );
        }
        Content::Map(_) => {
            let fields = at.fields(LEVELS.section())?;
            if let Some(between) = fields.get("between") {
                let [low, high] = between.pair()?;
                Levels::range(&as_decimal(&low), &as_decimal(&high), None)
            } else {
                let [from, to, step] =
                    ["from", "to", "step"].map(|key| fields.required(key, |at| Some(*at)));
                Levels::range(
                    &as_decimal(&from?),
                    &as_decimal(&to?),
                    Some(&as_decimal(&step?)),
                )
            }
        }
        _ => return at.mismatch(),
    };
    levels
        .map_err(|error| at.refuse(error.to_string(), None))
        .ok()
}

/// A value of a field as YAML. A strategy in a file is relative to the study, as its scenario is.
fn field_value(field: &str, at: &Cursor, folder: &Path) -> String {
    match &at.node.content {
        Content::Text(name) if [CONTENDER, "bidding.strategy"].contains(&field) => {
            strategy_file::resolve(name, folder)
        }
        _ => as_yaml(at),
    }
}

/// As [`as_yaml`], but small numbers have no exponent.
fn as_decimal(at: &Cursor) -> String {
    match at.node.content {
        Content::Float(number) if number.fract() != 0.0 => number.to_string(),
        _ => as_yaml(at),
    }
}

/// A value as one line of YAML: a plain text if that reads back as the same value, otherwise JSON.
fn as_yaml(at: &Cursor) -> String {
    let content = &at.node.content;
    match content {
        Content::Text(text) if parse(text, 0).is_ok_and(|read| read.content == *content) => {
            text.clone()
        }
        _ => escaped_json(&serde_json::to_string(at.node).unwrap_or_default()).into_owned(),
    }
}
