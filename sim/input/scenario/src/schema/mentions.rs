//! Which attributes of nodes a scenario reads by their names.
//!
//! A column of a table has its built-in meaning only if the scenario has no use of its own for it.
//! That must be known before the sections are read, so the document is searched.

use std::collections::BTreeSet;

use huddle_problem::model::{Expression, Variable};

use super::prelude::*;

/// The sections that read no attributes, or only to choose nodes.
const SILENT: [&str; 5] = ["name", "description", "mapping", "events", "expect"];

/// The keys whose values name no attribute that is read.
const LITERAL: [&str; 5] = ["keys", "type", "constant", "objective", "strategy"];

/// The names of resources, and every text of a scenario with the attributes that it reads as a
/// formula.
pub fn of(document: &Node) -> BTreeSet<String> {
    let mut texts = BTreeSet::new();
    for (key, section) in document.entries() {
        if !SILENT.contains(&&*key.text) {
            add_texts(section, &mut texts);
        }
    }
    let mut names = BTreeSet::new();
    for formula in texts.iter().filter_map(|text| Expression::parse(text).ok()) {
        for name in formula.attributes() {
            if let Variable::Host(name) | Variable::Request(name) = Variable::of(name) {
                names.insert(name.to_owned());
            }
        }
    }
    let resources = document.get("resources").map_or(&[][..], Node::entries);
    names.extend(resources.iter().map(|(key, _)| key.text.clone()));
    names.extend(texts.into_iter().map(str::to_owned));
    names
}

fn add_texts<'n>(node: &'n Node, texts: &mut BTreeSet<&'n str>) {
    texts.extend(node.text());
    let entries = node.entries().iter();
    let values = entries.filter(|(key, _)| !LITERAL.contains(&&*key.text));
    for inner in values.map(|(_, value)| value).chain(node.items()) {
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
