//! The section `conditions`, a list whose entries have one key each, the same under `where` of
//! jobs, and the formula `credits`.

mod keys;

use huddle_problem::model::{
    AttributeCondition, Composition, CompositionCondition, Condition, Credits, Enforce,
};
use huddle_problem::model::{Ordering, Places, RequestId, Test};
use huddle_problem::workload::{Kind, Relation};
use indexmap::IndexSet;

use super::comparable;
use super::prelude::*;
use super::request::{MAX_RELATED, read_named};

/// The section: a list of conditions, or nothing.
pub const CONDITIONS: Form = Form::Any(&[LIST, Form::Nothing]);

/// A list of conditions.
pub const LIST: Form = Form::List(&keys::OF_REQUEST, 0);

/// A list of conditions of a job.
pub const OF_JOB: Form = Form::List(&keys::OF_JOB, 0);

/// The maximum number of pairs of request nodes that hard conditions relate. Strategies keep a list
/// of them.
const MAX_PAIRS: usize = 50_000_000;

/// Reads the section of a request.
pub fn read_of_request(at: &Cursor) -> Option<Vec<Condition>> {
    let conditions = read_all(at)?;
    let pairs = conditions.iter().map(|condition| match condition {
        Condition::Composition(CompositionCondition {
            nodes,
            composition: Composition::Diff | Composition::Share(_) | Composition::Nshare(_),
            enforce: Enforce::Hard,
        }) => nodes.len() * nodes.len().saturating_sub(1) / 2,
        _ => 0,
    });
    if pairs.sum::<usize>() > MAX_PAIRS {
        return at.on_key().fail(
            format!(
                "`diff`, `share` and `nshare` relate more than {MAX_PAIRS} pairs of request nodes"
            ),
            None,
        );
    }
    Some(conditions)
}

/// Reads the section; conditions that are invalid are skipped.
pub fn read_all(at: &Cursor) -> Option<Vec<Condition>> {
    let mut conditions = Vec::new();
    let mut related = 0;
    for item in at.items() {
        for condition in read(&item).unwrap_or_default() {
            related += if let Condition::Composition(condition) = &condition {
                condition.nodes.len()
            } else {
                1
            };
            conditions.push(condition);
        }
        if related > MAX_RELATED {
            return item.fail(
                format!("the conditions refer to more than {MAX_RELATED} request nodes in total"),
                None,
            );
        }
    }
    Some(conditions)
}

/// Reads an entry. One on a request node with replicas gives a condition for each of them.
fn read(at: &Cursor) -> Option<Vec<Condition>> {
    let at = at.choice(keys::OF_REQUEST.section())?.1.declared_fields()?;
    if at.form.key("node").is_some() {
        return read_on_nodes(&at, at.required("node", read_named)?);
    }
    let composition = read_composition(&at);
    let nodes = at.required("nodes", read_members);
    let enforce = read_enforce(&at);
    let condition = CompositionCondition {
        nodes: nodes?,
        composition: composition?,
        enforce,
    };
    Some(vec![Condition::Composition(condition)])
}

/// Reads a condition of a kind of job into it. `kinds` has the names of all kinds.
pub fn read_of_job(at: &Cursor, kinds: &IndexSet<&str>, kind: &mut Kind) -> Option<()> {
    let at = at.choice(keys::OF_JOB.section())?.1.declared_fields()?;
    if at.form.key("jobs").is_none() {
        kind.conditions
            .extend(read_on_nodes(&at, vec![RequestId(0)])?);
        return Some(());
    }
    let position = |name: &str, at: &Cursor| {
        kinds
            .get_index_of(name)
            .or_else(|| at.unknown("unknown kind of job", name, kinds.iter().copied()))
    };
    let others = match at.get("jobs") {
        Some(jobs) => jobs
            .items()
            .filter_map(|item| Some(position(&item.name()?, &item)? as u32))
            .collect(),
        None => vec![position(&kind.name, &at)? as u32],
    };
    let composition = read_composition(&at);
    let enforce = read_enforce(&at);
    kind.relations.push(Relation {
        kinds: others,
        composition: composition?,
        enforce,
    });
    Some(())
}

/// The relation, without the request nodes. Where a `spread` of a request counts is found later.
fn read_composition(at: &Cursor) -> Option<Composition> {
    let attribute = || {
        at.field_by("attribute", |at| at.known_attribute())
            .flatten()
    };
    Some(match at.key() {
        "same" => Composition::Same,
        "diff" => Composition::Diff,
        "share" => Composition::Share(attribute()?),
        "nshare" => Composition::Nshare(attribute()?),
        "at_most" => Composition::AtMost {
            attribute: attribute(),
            count: at.field("count")?,
        },
        _ => {
            let mut values: Vec<Value> = Vec::new();
            for item in at.get("values").iter().flat_map(Cursor::items) {
                match item.value() {
                    Some(value) if values.contains(&value) => {
                        item.refuse(
                            format!("`values` lists {} twice", quoted(&value.to_string())),
                            None,
                        );
                    }
                    value => values.extend(value),
                }
            }
            let among = at
                .form
                .key("over")
                .and_then(|_| read_places(at))
                .unwrap_or_default();
            let attribute: Option<String> = attribute();
            // Some places may well be empty, but hardly all.
            if let Some((name, container)) = attribute.as_deref().zip(at.container())
                && !values.is_empty()
                && !container.values(name).any(|(_, own)| values.contains(own))
            {
                at.warn_about_values(name, &values);
            }
            Composition::Spread {
                attribute,
                skew: at.field("skew")?,
                values,
                among,
            }
        }
    })
}

/// Where a `spread` counts jobs.
fn read_places(at: &Cursor) -> Option<Places> {
    let over = at
        .optional("over", Cursor::known_attribute)
        .zip(at.container());
    let nodes = over
        .iter()
        .flat_map(|(attribute, container)| container.values(attribute))
        .map(|(node, _)| node)
        .collect();
    Some(Places {
        nodes,
        count: at.field::<u32>("places")? as usize,
        anywhere: at.field("anywhere")?,
        while_down: false,
    })
}

fn read_members(at: &Cursor) -> Option<Vec<RequestId>> {
    let kind = at.parent?.0.key();
    let mut nodes = Vec::new();
    let mut has_copies = false;
    for item in at.list()? {
        let name = item.name()?;
        let named = read_named(&item)?;
        if named.iter().any(|node| nodes.contains(node)) {
            item.refuse(
                format!("`{kind}` lists the request node {} twice", quoted(&name)),
                "list distinct request nodes",
            );
        }
        has_copies |= at
            .requests
            .is_none_or(|requests| requests.copies.contains_key(&*name));
        nodes.extend(named);
    }
    if at.node.items().len() < 2 && !has_copies {
        at.refuse(format!("`{kind}` requires two or more request nodes"), None);
    }
    Some(nodes)
}

/// Reads `enforce` and `weight`. An ordered comparison has no weight: what it is worth is its term.
fn read_enforce(at: &Cursor) -> Enforce {
    let given = at.form.key("weight").map(|_| at.get("weight"));
    let weight = given.map_or(0.0, |given| given.and_then(|at| at.number()).unwrap_or(1.0));
    if at.field("enforce") == Some("soft") {
        return Enforce::Soft(Credits::from_f64(weight).unwrap_or_default());
    }
    if let Some(weight) = given.flatten().filter(|_| at.has("enforce")) {
        weight.refuse("a hard condition has no weight", "`enforce: soft`");
    }
    Enforce::Hard
}

/// Reads a condition on the container nodes of some request nodes: one condition for each.
fn read_on_nodes(at: &Cursor, nodes: Vec<RequestId>) -> Option<Vec<Condition>> {
    let test = read_test(at);
    let enforce = read_enforce(at);
    let attribute: String = at.field("attribute")?;
    let test = test?;
    let named = at.get("attribute")?;
    if test.passes(None) || matches!(test, Test::Exists) {
        named.warn_about_attribute(&attribute, test.key());
    } else {
        _ = named.check_attribute(&attribute);
    }
    comparable::check(&attribute, &test, enforce, at);
    let condition = AttributeCondition {
        node: RequestId(0),
        attribute,
        test,
        enforce,
    };
    Some(
        nodes
            .into_iter()
            .map(|node| {
                Condition::Attribute(AttributeCondition {
                    node,
                    ..condition.clone()
                })
            })
            .collect(),
    )
}

fn read_test(at: &Cursor) -> Option<Test> {
    let compare = |ordering| {
        Some(Test::Compare {
            ordering,
            threshold: at.field("value")?,
        })
    };
    let compile = |at: &Cursor| {
        let pattern = at.text()?;
        match at.context.patterns.compile(pattern) {
            Ok(regex) => Some(regex),
            Err(error) => at.fail(
                format!("invalid regular expression {}: {error}", quoted(pattern)),
                None,
            ),
        }
    };
    match at.key() {
        "exists" => Some(Test::Exists),
        "not_exists" => Some(Test::NotExists),
        "eq" => at.field("value").map(Test::Eq),
        "neq" => at.field("value").map(Test::Neq),
        "regex" => at.required("value", compile).map(Test::Regex),
        "in" => at.required("value", Cursor::all).map(Test::In),
        "not_in" => at.required("value", Cursor::all).map(Test::NotIn),
        "lt" => compare(Ordering::Lt),
        "lte" => compare(Ordering::Lte),
        "gte" => compare(Ordering::Gte),
        _ => compare(Ordering::Gt),
    }
}
