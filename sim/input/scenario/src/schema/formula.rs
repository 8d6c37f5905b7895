//! The formulas of `credits` and `demand`: whether what they read exists, and whether every
//! attribute of a request node is read.

use std::collections::BTreeSet;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::route::{TASK_ATTRIBUTES, Team};
use huddle_problem::model::{Expression, RESERVE_ATTRIBUTE, RequestNode, Tender, Variable};
use huddle_problem::workload::{FREE, JOB_FACTS};
use indexmap::IndexMap;

use super::comparable::{AS_A_NUMBER, looks_like_number};
use super::node_table::hints;
use super::prelude::*;
use crate::import::table::words;

/// Reads the formula for the credits of a request; diagnostics point into it.
pub fn read_credits(at: &Cursor) -> Option<Expression> {
    let formula = read_number_or_formula(at)?;
    if request_attributes(&formula).contains(&RESERVE_ATTRIBUTE) {
        return at.fail(
            "`credits` cannot read `request.reserve`, since the reserve would count twice",
            "`bidding.bid` can read it; if the attribute is no reserve price, rename it",
        );
    }
    for name in formula.attributes() {
        check_in_credits(at, name);
    }
    Some(formula)
}

/// Reads the formula for what nodes bid instead of their credits.
pub fn read_bid(at: &Cursor) -> Option<Expression> {
    let formula = read_number_or_formula(at)?;
    for name in formula.attributes() {
        if name != Tender::CREDITS {
            check_in_credits(at, name);
        }
    }
    Some(formula)
}

/// Reads a formula that may be a plain number.
pub fn read_number_or_formula(at: &Cursor) -> Option<Expression> {
    if at.node.content.number().is_some() {
        return Expression::parse(&at.number()?.to_string()).ok();
    }
    at.formula()
}

/// Reads the formula for the credits of jobs, which is the only one that may draw numbers.
pub fn read_credits_of_jobs(at: &Cursor) -> Option<Expression> {
    let formula = match at.node.content.number() {
        Some(_) => read_number_or_formula(at)?,
        None => at.formula_by(Expression::parse_with_draws)?,
    };
    for name in formula.attributes() {
        check_in_credits(at, name);
    }
    Some(formula)
}

/// Checks one name in the formula for credits. Attributes of request nodes are checked by
/// [`check_request_attributes`].
pub fn check_in_credits(at: &Cursor, name: &str) {
    let has_jobs = at.work_reads("workload");
    let resource = match Variable::of(name) {
        Variable::Host(name) if has_jobs && JOB_FACTS.contains(&name) => return,
        Variable::Host(name) if has_jobs && name.starts_with("job.") && at.lacks(name) => {
            at.find("unknown name", name, JOB_FACTS.into_iter());
            return;
        }
        Variable::Host(attribute) => match attribute.strip_prefix(FREE) {
            Some(resource) if has_jobs => resource,
            _ => return at.check_input(attribute),
        },
        Variable::Demand(resource) => resource,
        Variable::Request(_) => return,
    };
    if let Some(resources) = at.resources {
        let known = resources.iter().map(|resource| &*resource.name);
        at.find("unknown resource", resource, known);
    }
}

/// Reads the formula for a demand.
pub fn read_demand(at: &Cursor) -> Option<Expression> {
    const HINT: &str = "it can read attributes of the container node, and `request.NAME`";
    let formula = at.formula()?;
    if formula.uses_base() {
        return at.fail("the formula for a demand cannot read `base`", HINT);
    }
    for name in formula.attributes() {
        match Variable::of(name) {
            Variable::Host(attribute) => {
                // Any word is a formula, so this is what refuses `cpu: many`.
                at.check_attribute(attribute)?;
                at.check_input(attribute);
            }
            Variable::Request(_) => {}
            Variable::Demand(_) => {
                let message = format!("the formula for a demand cannot read {}", quoted(name));
                return at.fail(message, HINT);
            }
        }
    }
    Some(formula)
}

/// Warns about attributes of request nodes that nothing reads, and about those that a formula reads
/// in vain. Since any key of a request node is an attribute, this is what catches a misspelt one,
/// which is refused.
///
/// `keys` is the form of such a node, and `field` names the nodes in warnings. Returns the unread
/// attributes that are numbers, or are called like a load, which may be written `400 kg`.
pub fn check_request_attributes<'n>(
    at: &Cursor,
    field: &str,
    keys: Form,
    nodes: impl Iterator<Item = &'n RequestNode>,
    formulas: impl IntoIterator<Item = &'n Expression>,
) -> Vec<&'n str> {
    // Each attribute with the first node that has it, or the first on which it is a string.
    let mut present: IndexMap<&str, (&RequestNode, &Value)> = IndexMap::new();
    let mut in_formulas: BTreeSet<&str> =
        formulas.into_iter().flat_map(request_attributes).collect();
    for node in nodes {
        let formulas = node.demand.formulas().chain(node.duration.as_deref());
        in_formulas.extend(formulas.flat_map(request_attributes));
        for (name, value) in &node.attributes {
            let first = present.entry(name).or_insert((node, value));
            if first.1.as_text().is_none() && value.as_text().is_some()
                || looks_like_number(value) && !looks_like_number(first.1)
            {
                *first = (node, value);
            }
        }
    }

    let section = field.split('.').next().and_then(|key| at.get(key));
    let section = section.unwrap_or(*at).on_key();
    for name in &in_formulas {
        let variable = quoted(&format!("request.{name}"));
        match present.get(name) {
            None => {
                let nearest = did_you_mean(at, name, present.keys().copied());
                at.context.warn(format!(
                    "{field}: a formula reads {variable}, but no node has this attribute{nearest}"
                ));
            }
            Some((node, value @ Value::Text(text))) => {
                let found = format!(
                    "{variable} of {} is the string {}",
                    quoted(&node.name),
                    quoted(text)
                );
                if looks_like_number(value) {
                    section.refuse(format!("{found}, which a formula cannot read"), AS_A_NUMBER);
                } else {
                    at.context
                        .warn(format!("{field}: {found}, which counts as missing"));
                }
            }
            Some(_) => {}
        }
    }

    // A bidder may read any attribute.
    let bidding = at.document().node.get("bidding");
    let bid = bidding.and_then(|it| it.get("bid"));
    let has_bidder = bid.is_some_and(super::bidding::is_bidder);
    let mut read = in_formulas;
    read.extend(read_request_attributes(at));
    let mut numbers = Vec::new();
    let tables = at.context.tables.borrow();
    let has_role = |name| tables.get(field).is_some_and(|table| table.has_role(name));
    for (name, (node, value)) in &present {
        if read.contains(name)
            || has_role(name)
            || at.has("routes") && Team::type_in(name).is_some()
        {
            continue;
        }
        let unread = format!(
            "nothing reads the attribute {} of {}",
            quoted(name),
            quoted(&node.name)
        );
        // Without routes, `robots` is an attribute like any other.
        let declared = keys.section().keys.iter().map(|key| key.name);
        let declared = declared.filter(|key| *key != Team::ATTRIBUTE);
        let known = declared.chain(read.iter().copied());
        // A name that the same node also has is not what was meant.
        let lacking = known
            .clone()
            .filter(|known| node.attribute(known).is_none());
        if let Some(meant) = misspelt(name, lacking) {
            let how = if tables.contains_key(field) {
                let key = super::overlay::copying(meant, name, None);
                format!("Then write {key} under `{field}.attributes`; if")
            } else {
                "If".to_owned()
            };
            let hint = format!(
                "did you mean {}? {how} not, remove or rename it",
                quoted(meant)
            );
            section.refuse(unread, Some(hint));
        } else if !has_bidder {
            let how = hints::unread_column(at, field, name);
            let how = how.unwrap_or_else(|| did_you_mean(at, name, known));
            at.context.warn(format!("{field}: {unread}{how}"));
            if value.number().is_some()
                || is_measure(value)
                || words::has_any(name, hints::DEMAND.1)
            {
                numbers.push(*name);
            }
        }
    }
    numbers
}

/// Whether a value is a number with a short unit, such as `400 kg`.
fn is_measure(value: &Value) -> bool {
    value.as_text().is_some_and(|text| {
        let number = text.trim_end_matches(char::is_alphabetic);
        text.len() - number.len() <= 3 && number.trim_end().replace(',', ".").parse::<f64>().is_ok()
    })
}

/// The known name of which `name` is most likely a misspelling. Short names, such as `cpu` and
/// `gpu`, are alike by chance, so they may only differ in case, in the order of two letters or by a
/// plural. So are `cores` and `scores`.
pub(super) fn misspelt<'n>(
    name: &str,
    mut known: impl Iterator<Item = &'n str>,
) -> Option<&'n str> {
    const MIN_LENGTH: usize = 6;
    let name = name.trim().to_lowercase();
    if name == "altitude" {
        // It is a word of its own, and two swapped letters from `latitude`.
        return None;
    }
    known.find(|known| {
        let known = known.to_lowercase();
        if known.len().abs_diff(name.len()) > 1 {
            return false;
        }
        let is_swapped = known.chars().ordered().eq(name.chars().ordered());
        let is_plural = name.strip_suffix('s') == Some(&known);
        let begins_alike = name.chars().next() == known.chars().next();
        match strsim::osa_distance(&name, &known) {
            0 => true,
            // Numbered attributes, such as `weight1` and `weight2`, are meant to differ.
            1 => {
                !name.ends_with(|last: char| last.is_ascii_digit())
                    && (is_swapped || is_plural || begins_alike && known.len() >= MIN_LENGTH)
            }
            _ => false,
        }
    })
}

/// The attributes of request nodes that are read by something other than a formula.
fn read_request_attributes<'a>(at: &Cursor<'a>) -> Vec<&'a str> {
    let resources = at.resources.unwrap_or_default();
    let mut names: Vec<&str> = resources.iter().map(|resource| &*resource.name).collect();
    if at.work_reads("request") {
        names.push(RESERVE_ATTRIBUTE);
    }
    if at.document().has("routes") {
        names.extend(TASK_ATTRIBUTES);
        names.extend(["appears", Team::ATTRIBUTE]);
        let is_projected = at.built.is_some_and(|built| built.projection.is_some());
        let is_located = super::routes::travel::is_given(at);
        for place in super::routes::places::OF_TASKS {
            if is_projected || is_located {
                names.extend(place.degrees);
            }
            if is_located {
                names.push(place.name);
            }
        }
    }
    // An overlay may copy one attribute to another.
    let request = at.document().node.get("request");
    let overlays = request.and_then(|request| request.get("attributes"));
    for (_, overlay) in overlays.map(Node::entries).unwrap_or_default() {
        names.extend(overlay.get("attribute").and_then(Node::text));
    }
    names
}

fn request_attributes(formula: &Expression) -> impl Iterator<Item = &str> {
    formula
        .attributes()
        .iter()
        .filter_map(|name| match Variable::of(name) {
            Variable::Request(attribute) => Some(attribute),
            _ => None,
        })
}

fn did_you_mean<'n>(at: &Cursor, name: &str, known: impl Iterator<Item = &'n str>) -> String {
    match at.context.nearest(name, known) {
        Some(nearest) => format!("; did you mean {}?", quoted(nearest)),
        None => String::new(),
    }
}
