//! The settings of one contender of a comparison: `key=value` after its name, read like the
//! scenario's own keys.
//!
//! The keys of a strategy are its parameters and those of the section `bidding` that its kind of
//! work reads (`auction`, `gossip_interval`, `payment`, `start`; a parameter of the same name comes
//! first); those of a solver are its parameters alone. They are read by the code that reads scenarios,
//! so that diagnostics look the same.

use std::path::Path;

use huddle_problem::diagnostic::{Diagnostics, quoted};
use huddle_problem::model::Container;
use huddle_problem::parameter::{Parameters, StrategySpec};
use huddle_problem::plan::Bidding;

use super::context::{Context, FieldLocation};
use super::schema::reader::Cursor;
use super::schema::{FORM, bidding, kinds};
use super::tree::{self, Content, Key, Mark, Node};

/// Keys of `bidding` that settings may change.
pub const BIDDING_KEYS: [&str; 4] = ["auction", "gossip_interval", "payment", "start"];

/// Where settings stand: diagnostics name them as the user wrote them.
const MARK: Mark = Mark {
    origin: 1,
    is_respelled: false,
    line: 0,
    column: 0,
    byte: 0,
};

/// The `bidding` of a strategy with these settings applied. `label` is what the user wrote.
///
/// # Errors
/// Every setting that does not fit.
pub fn of_strategy(
    label: &str,
    spec: &StrategySpec,
    settings: &[(String, String)],
    bidding: Bidding,
    container: &Container,
) -> Result<Bidding, Diagnostics> {
    let context = Context::new(Path::new(""), "", [label.to_owned()]);
    let kind = kinds::named(spec.takes);
    let (parameters, others): (Vec<_>, Vec<_>) = entries(settings, &context)
        .into_iter()
        .partition(|(key, _)| spec.parameter(&key.text).is_some());
    let (mut keys, unknown): (Vec<_>, Vec<_>) = others
        .into_iter()
        .partition(|(key, _)| BIDDING_KEYS.contains(&&*key.text));
    for (Key { text: field, .. }, _) in unknown {
        let known = spec.parameters.iter().map(|parameter| parameter.name);
        let of_section = BIDDING_KEYS
            .into_iter()
            .filter(|key| kind.reads(&format!("bidding.{key}")));
        let hint = context.hint(&field, known.chain(of_section));
        let message = format!(
            "the strategy {} has no setting {} for {}",
            quoted(&spec.name),
            quoted(&field),
            spec.takes.noun()
        );
        context.refuse(&FieldLocation { mark: MARK, field }, message, hint);
    }
    keys.push(entry("strategy", vec![entry(&spec.name, parameters)]));
    let (_, document) = entry("", vec![entry("bidding", keys)]);
    let nodes = Some(container.names());
    let strategies = std::slice::from_ref(spec);
    let at = Cursor {
        form: FORM,
        nodes,
        kind,
        strategies,
        ..Cursor::root(&document, &context)
    };
    at.refuse_duplicate_keys();
    kinds::refuse_unread(&at);
    let read = bidding::read(&at).unwrap_or_default();
    let [auction, interval, payment, start] = BIDDING_KEYS.map(|key| {
        if at.get("bidding").is_some_and(|at| at.has(key)) {
            &read
        } else {
            &bidding
        }
    });
    let auction = auction.auction;
    let gossip_interval = interval.gossip_interval;
    let payment = payment.payment;
    let start = start.start.clone();
    let parameters = bidding
        .parameters
        .into_iter()
        .chain(read.parameters)
        .collect();
    finish(
        context,
        Bidding {
            parameters,
            auction,
            gossip_interval,
            payment,
            start,
            ..bidding
        },
    )
}

/// The parameters of a solver with these settings applied. `label` is what the user wrote.
///
/// # Errors
/// Every setting that does not fit.
pub fn of_solver(
    label: &str,
    solver: &str,
    settings: &[(String, String)],
    mut given: Parameters,
) -> Result<Parameters, Diagnostics> {
    let context = Context::new(Path::new(""), "", [label.to_owned()]);
    let (_, document) = entry(
        "",
        vec![entry(
            "solvers",
            vec![entry(solver, entries(settings, &context))],
        )],
    );
    let at = Cursor::root(&document, &context);
    at.refuse_duplicate_keys();
    given.extend(
        at.optional("solvers", bidding::read_solvers)
            .unwrap_or_default()
            .into_values()
            .flatten(),
    );
    finish(context, given)
}

fn finish<T>(context: Context<'_>, value: T) -> Result<T, Diagnostics> {
    let (found, _) = context.finish();
    if found.is_empty() {
        Ok(value)
    } else {
        Err(Diagnostics::new(found))
    }
}

/// A key with a mapping under it.
fn entry(key: &str, entries: Vec<(Key, Node)>) -> (Key, Node) {
    (
        Key {
            mark: MARK,
            ..Key::new(key)
        },
        Node {
            content: Content::Map(entries),
            mark: MARK,
        },
    )
}

/// Settings as entries of a mapping; their values are YAML.
fn entries(settings: &[(String, String)], context: &Context) -> Vec<(Key, Node)> {
    let parsed = settings.iter().filter_map(|(name, value)| {
        let location = FieldLocation {
            mark: MARK,
            field: name.clone(),
        };
        let value = tree::parse(value, MARK.origin)
            .map_err(|error| context.refuse(&location, error.message, None));
        Some((
            Key {
                mark: MARK,
                ..Key::new(name)
            },
            value.ok()?,
        ))
    });
    parsed.collect()
}
