//! Which attributes of nodes a scenario reads by their names.
//!
//! A column of a table has its built-in meaning only if the scenario has no use of its own for it.
//! That must be known before the sections are read, so the document is searched.

use std::collections::BTreeSet;

use huddle_problem::model::{Expression, Variable};

use super::prelude::*;

/// The sections that read no attributes, or only to choose nodes.
const SILENT: [&str; 5] = ["name", "description", "mapping", "events", "expect"];

/// The keys whose values name no attribute that is read, although a file such as `capacity-test.csv`
/// is a valid formula.
const LITERAL: [&str; 10] = [
    "file",
    "scores",
    "only",
    "edges",
    "keys",
    "skip",
    "unit",
    "constant",
    "objective",
    "strategy",
];

/// The sections with formulas and conditions.
const FORMULAS: [&str; 3] = ["credits", "conditions", "bidding"];

/// The names of resources, and every text of a scenario with the attributes that it reads as a
/// formula.
pub fn of(document: &Node) -> BTreeSet<String> {
    let mut names = names_in(texts(document, |key| !SILENT.contains(&key)));
    let resources = document.get("resources").map_or(&[][..], Node::entries);
    names.extend(resources.iter().map(|(key, _)| key.text.clone()));
    names
}

/// The same for its formulas and conditions alone.
pub fn in_formulas(document: &Node) -> BTreeSet<String> {
    names_in(texts(document, |key| FORMULAS.contains(&key)))
}

/// The variables of all its formulas, as they are written, such as `job.hops`.
pub fn variables(document: &Node) -> Vec<String> {
    variables_in(&texts(document, |key| !SILENT.contains(&key)))
}

fn texts(document: &Node, is_searched: fn(&str) -> bool) -> BTreeSet<&str> {
    let mut texts = BTreeSet::new();
    for (key, section) in document.entries() {
        if is_searched(&key.text) {
            add_texts(section, &mut texts);
        }
    }
    texts
}

fn variables_in(texts: &BTreeSet<&str>) -> Vec<String> {
    let formulas = texts
        .iter()
        .filter_map(|text| Expression::parse_with_draws(text).ok());
    formulas.flat_map(|it| it.attributes().to_vec()).collect()
}

fn names_in(texts: BTreeSet<&str>) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for variable in variables_in(&texts) {
        if let Variable::Host(name) | Variable::Request(name) = Variable::of(&variable) {
            names.insert(name.to_owned());
        }
    }
    names.extend(texts.into_iter().map(str::to_owned));
    names
}

fn add_texts<'n>(node: &'n Node, texts: &mut BTreeSet<&'n str>) {
    texts.extend(node.text());
    let values = node
        .entries()
        .iter()
        .filter_map(|(key, value)| match &*key.text {
            // A type is a word of its own, unless it is copied from another attribute.
            "type" => value.get("attribute"),
            key if LITERAL.contains(&key) => None,
            _ => Some(value),
        });
    for inner in values.chain(node.items()) {
        add_texts(inner, texts);
    }
}

/// Whether a name is a key or a text anywhere in a section, as in a selector of nodes.
pub fn occurs_in(node: &Node, name: &str) -> bool {
    let mut entries = node.entries().iter();
    node.text() == Some(name)
        || entries.any(|(key, value)| key.text == name || occurs_in(value, name))
        || node.items().iter().any(|item| occurs_in(item, name))
}
