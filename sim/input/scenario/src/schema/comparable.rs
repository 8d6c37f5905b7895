//! Warnings about conditions that compare with a kind of value that no container node has, and
//! about values that look like something else.
//!
//! A string never equals a number or a boolean, and only numbers have an order. Such a condition is
//! valid, but its answer is the same for every node, which is hardly what its author meant. It
//! is refused if a value only has the wrong spelling, such as `"1"` for `1`.

use std::collections::BTreeSet;

use huddle_problem::model::{Container, Enforce, Test};

use super::prelude::*;

/// What booleans are called in YAML 1.1, and strings in YAML 1.2.
const YES: [&str; 3] = ["yes", "on", "y"];
const NO: [&str; 3] = ["no", "off", "n"];

/// How to fix a value that [looks like a number](looks_like_number).
pub const AS_A_NUMBER: &str = "write a plain number, without quotes or a unit";

/// Whether a value is a number in quotes, or with a unit or a currency.
pub fn looks_like_number(value: &Value) -> bool {
    value.as_text().is_some_and(|text| {
        let bare = text.trim_start_matches(['$', '€', '£', '¥', ' ']);
        text.parse().is_ok_and(f64::is_finite)
            || bare.starts_with(|first: char| first.is_ascii_digit())
    })
}

/// Adds a warning where no node's value of the attribute is of a kind that the test compares with;
/// `at` is the condition.
pub fn check(attribute: &str, test: &Test, enforce: Enforce, at: &Cursor) -> Option<()> {
    let container = &at
        .built
        .filter(|built| !built.invalid_attributes.contains(attribute))?
        .container;
    let values = || container.values(attribute).map(|(_, value)| value);
    if matches!(test, Test::Compare { .. })
        && at.refuse_quoted_number(attribute, &format!("`{}` cannot compare", test.key()))
    {
        return None;
    }
    let (given, of_test): (&[Value], _) = match test {
        Test::Eq(value) | Test::Neq(value) => (std::slice::from_ref(value), None),
        Test::In(values) | Test::NotIn(values) => (values, None),
        Test::Compare { .. } => (&[], Some("numbers")),
        Test::Regex(_) => (&[], Some("strings")),
        Test::Exists | Test::NotExists => return None,
    };
    let wanted: BTreeSet<&str> = given.iter().map(kind).chain(of_test).collect();
    if values().next().is_none() || values().any(|value| wanted.contains(kind(value))) {
        return None;
    }
    let found: BTreeSet<&str> = values().map(kind).collect();
    // A string on one side that is a boolean in YAML 1.1, where the other side has booleans.
    let misread = if wanted.contains("booleans") {
        values().find_map(misread)
    } else {
        given
            .iter()
            .find_map(misread)
            .filter(|_| found.contains("booleans"))
    };
    let result = match test {
        Test::Neq(_) | Test::NotIn(_) => "it is true for every container node",
        _ if enforce != Enforce::Hard => "it adds nothing to any bid",
        _ => "it is false for every container node",
    };
    let [wanted, found] = [wanted, found].map(|kinds| kinds.iter().join(" and "));
    let is_respelt = |value: &Value| given.iter().any(|it| it.to_string() == value.to_string());
    let is_misspelt = misread.is_some() || values().any(is_respelt);
    let key = test.key();
    let name = quoted(attribute);
    let misread = misread.unwrap_or_default();
    let message = format!(
        "`{key}` compares {name} with {wanted}, but nodes have only {found}, so {result}{misread}"
    );
    if is_misspelt {
        at.refuse(message, "write the value as the nodes have it");
    } else {
        at.context.warn(format!("{}: {message}", at.path()));
    }
    Some(())
}

/// Adds a warning for each attribute that has a number in quotes or with a unit among numbers, and
/// one if the labels of nodes are the names of others.
pub fn warn_about_lookalikes(container: &Container, at: &Cursor) {
    for attribute in container.attributes() {
        let values = || container.values(attribute);
        let found = values()
            .any(|(_, value)| value.number().is_some())
            .then(|| values().find(|(_, it)| looks_like_number(it)));
        if let Some((node, value)) = found.flatten() {
            let path = at.path();
            let attribute = quoted(attribute);
            let node = quoted(container.name(node));
            at.context.warn(format!(
                "{path}: {attribute} of {node} is the string \"{value}\", while other nodes have \
                 numbers; conditions and `credits` do not treat it as a number"
            ));
        }
    }
    // networkx and igraph write GML like this, if their nodes are numbers.
    for key in ["label", "name"] {
        let labels = || {
            container
                .values(key)
                .map(|(node, label)| (node, label.to_string()))
        };
        let other = labels()
            .find(|(node, label)| container.find(label).is_some_and(|other| other != *node));
        if let Some((node, label)) = other.filter(|_| labels().map(|(_, label)| label).all_unique())
        {
            let path = at.path();
            let name = quoted(container.name(node));
            let label = quoted(&label);
            at.context.warn(format!(
                "{path}: node {name} has the {key} {label}, which is the id of another node; \
                 scenarios and results name nodes by their id, not by their {key}"
            ));
        }
    }
}

/// Kinds as far as they can be equal.
fn kind(value: &Value) -> &'static str {
    match value {
        Value::Integer(_) | Value::Float(_) => "numbers",
        Value::Text(_) => "strings",
        Value::Boolean(_) => "booleans",
    }
}

/// A note on a string that was a boolean in YAML 1.1.
fn misread(value: &Value) -> Option<String> {
    let text = value.as_text()?;
    let (boolean, _) = [(true, YES), (false, NO)]
        .into_iter()
        .find(|(_, words)| words.contains(&&*text.to_ascii_lowercase()))?;
    Some(format!(
        " (`{text}` is a string; the boolean is `{boolean}`)"
    ))
}
