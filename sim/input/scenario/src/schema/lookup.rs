//! What values can refer to in the container: nodes, links and attributes.

use std::collections::BTreeSet;

use huddle_problem::model::route::Travel;

use super::comparable::{AS_A_NUMBER, looks_like_number};
use super::container::links::DefaultLinks;
use super::prelude::*;
use super::routes::locator::Locator;
use super::types::Types;
use crate::labels;
use crate::projection::Projection;

/// One container node or several.
pub const NODES: Form = Form::Any(&[ContainerId::FORM, NODE_LIST, SELECTOR]);

/// A list of container nodes.
pub const NODE_LIST: Form = Form::List(&ContainerId::FORM, 1);

/// One value or more.
pub const VALUES: Form = Form::List(&Form::Value, 1);

/// All nodes with certain attributes.
pub const SELECTOR: Form = Form::Map(&by("attributes", Form::Any(&[Form::Value, VALUES]), 1));

/// A container, and what is not known of it.
pub struct BuiltContainer {
    /// The graph.
    pub container: Container,
    /// The types of its nodes.
    pub types: Types,
    /// Attributes with a value that has a diagnostic; checks leave them out.
    pub invalid_attributes: BTreeSet<String>,
    /// What generated parts are sampled from.
    pub seed: u64,
    /// How many edges it has before those of a `range`.
    pub given_edges: usize,
    /// The radio range, if links follow from one; `f64::MAX` is unlimited.
    pub range: Option<f64>,
    /// How the rows of a table were linked, if the scenario gives no links.
    pub(crate) default_links: Option<DefaultLinks>,
    /// With routes, the map on which robots with a latitude and a longitude were placed.
    pub projection: Option<Projection>,
    /// The map or the matrix of `routes`, if it has one.
    pub(crate) locator: Option<Locator>,
}

impl From<Container> for BuiltContainer {
    fn from(container: Container) -> Self {
        Self {
            types: Types::of(&container),
            given_edges: container.edges().len(),
            container,
            invalid_attributes: BTreeSet::new(),
            seed: 0,
            range: None,
            default_links: None,
            projection: None,
            locator: None,
        }
    }
}

impl<'a> Cursor<'a> {
    /// The same value, where all inside it can refer to this container.
    pub(super) fn among(self, built: Option<&'a BuiltContainer>) -> Self {
        Self {
            built,
            nodes: built.map(|built| built.container.names()),
            ..self
        }
    }

    /// The container, where it could be built.
    pub fn container(&self) -> Option<&'a Container> {
        Some(&self.built?.container)
    }

    /// How robots get from place to place.
    pub fn travel(&self) -> &'a Travel {
        let locator = self.built.and_then(|built| built.locator.as_ref());
        locator.map_or(&Travel::Straight, |locator| &locator.travel)
    }

    /// The types of container nodes, unless some have diagnostics.
    pub(super) fn types(&self) -> Option<&'a Types> {
        self.built
            .filter(|built| !built.invalid_attributes.contains("type"))
            .map(|built| &built.types)
    }

    /// The container node of that name, of several the first.
    pub fn node_named(&self, name: &str) -> Option<ContainerId> {
        let nodes = self.nodes?;
        nodes
            .find(name)
            .or_else(|| self.unknown("unknown container node", name, nodes.iter()))
    }

    /// Two neighbours, or a diagnostic.
    pub(super) fn link(
        &self,
        (from, to): (ContainerId, ContainerId),
    ) -> Option<(ContainerId, ContainerId)> {
        let container = self.container()?;
        if container.link(from, to).is_some() {
            return Some((from, to));
        }
        let neighbours = container
            .neighbours(from)
            .iter()
            .map(|node| container.name(*node));
        let message = format!(
            "there is no link between {} and",
            quoted(container.name(from))
        );
        self.unknown(&message, container.name(to), neighbours)
    }

    /// The name of an attribute that some container node has.
    pub fn known_attribute(&self) -> Option<String> {
        let name = self.name()?;
        self.check_attribute(&name).map(|()| name.into())
    }

    /// Whether it is certain that no container node has an attribute.
    pub(super) fn lacks(&self, attribute: &str) -> bool {
        self.built.is_some_and(|built| {
            built.container.values(attribute).next().is_none()
                && !built.invalid_attributes.contains(attribute)
        })
    }

    /// Refuses an attribute that no container node has.
    pub(super) fn check_attribute(&self, name: &str) -> Option<()> {
        if self.lacks(name) {
            self.unknown(NO_ATTRIBUTE, name, self.container()?.attributes())
        } else {
            Some(())
        }
    }

    /// Adds a warning if no container node has an attribute, for a `user` to which its absence is
    /// an answer.
    pub(super) fn warn_about_attribute(&self, name: &str, user: &str) {
        if self.lacks(name) && !self.context.may_lack_attributes {
            self.context.warn(format!(
                "{}: {NO_ATTRIBUTE} {} of `{user}`",
                self.path(),
                quoted(name)
            ));
        }
    }

    /// Adds a warning about the first of some values of an attribute that no container node has.
    pub(super) fn warn_about_values(&self, name: &str, values: &[Value]) {
        let Some(container) = self.container() else {
            return;
        };
        if let Some(value) = values
            .iter()
            .find(|value| container.values(name).all(|(_, own)| own != *value))
        {
            let [name, value] = [name, &value.to_string()].map(quoted);
            self.context.warn(format!(
                "{}: no container node has {value} as its {name}",
                self.path()
            ));
        }
    }

    /// Adds a warning if an event sets a new attribute whose name looks like a misspelt old one.
    pub(super) fn warn_about_new_attribute(&self, name: &str) {
        let known = self
            .container()
            .map(Container::attributes)
            .filter(|known| !known.clone().contains(&name));
        if let Some(near) = known.and_then(|known| self.context.nearest(name, known)) {
            let [name, near] = [name, near].map(quoted);
            self.context.warn(format!(
                "events: {name} is a new attribute; did you mean {near}?"
            ));
        }
    }

    /// Refuses an attribute whose value on some node is a number in quotes or with a unit, and says
    /// whether it has. `user_cannot` is such as "a formula cannot read".
    pub(super) fn refuse_quoted_number(&self, name: &str, user_cannot: &str) -> bool {
        let Some(container) = self.container() else {
            return false;
        };
        let mut values = container.values(name);
        let Some((node, value)) = values.find(|(_, value)| looks_like_number(value)) else {
            return false;
        };
        let [name, node, text] = [name, container.name(node), &value.to_string()].map(quoted);
        let message =
            format!("{name} of the node {node} is the string {text}, which {user_cannot}");
        self.refuse(message, AS_A_NUMBER);
        true
    }

    /// Adds a warning if a formula cannot read an attribute: no container node has it, or it is
    /// text. Refuses text that is meant as a number.
    pub fn check_input(&self, name: &str) {
        self.warn_about_attribute(name, "credits");
        let Some(container) = self.container() else {
            return;
        };
        if !self.refuse_quoted_number(name, "a formula cannot read")
            && let Some((node, text)) = container
                .values(name)
                .find_map(|(node, value)| Some((node, value.as_text()?)))
        {
            let [name, node, text] = [name, container.name(node), text].map(quoted);
            self.context.warn(format!(
                "{}: {name} of the node {node} is the string {text}, which counts as missing",
                self.path()
            ));
        }
    }
}

/// What is said of an unknown attribute, before its name.
pub(super) const NO_ATTRIBUTE: &str = "no container node has the attribute";

/// The nodes that a list names, or a single name; unknown ones are left out.
pub fn read_listed(at: &Cursor) -> Option<Vec<ContainerId>> {
    Some(
        at.one_or_more()
            .iter()
            .filter_map(ContainerId::read)
            .collect(),
    )
}

/// As [`read_nodes`], or none for `any` of all.
pub fn read_any(at: &Cursor) -> Option<Vec<ContainerId>> {
    if at.node.text() == Some("any") {
        Some(Vec::new())
    } else {
        read_nodes(at)
    }
}

/// The nodes that a value names: one, a list, or all whose attributes have the given values.
pub fn read_nodes(at: &Cursor) -> Option<Vec<ContainerId>> {
    if !at.is_mapping() {
        return read_listed(at);
    }
    let (Some(container), before) = (at.container(), at.context.count()) else {
        return Some(Vec::new());
    };
    let mut found = container.nodes().collect_vec();
    for entry in at.each_entry() {
        let values = entry.one_or_more_values();
        let name = match labels::meant(entry.key(), container.attributes())[..] {
            [] => entry.key(),
            [name] => name,
            [one, other, ..] => {
                entry.refuse(
                    format!(
                        "{} is ambiguous: it matches {one} and {other}",
                        quoted(entry.key())
                    ),
                    None,
                );
                continue;
            }
        };
        entry.check_attribute(name);
        if at.context.count() == before
            && !container
                .values(name)
                .any(|(_, value)| values.contains(value))
        {
            let known: BTreeSet<String> = container
                .values(name)
                .map(|(_, value)| value.to_string())
                .collect();
            let wanted = values.first().map_or(String::new(), Value::to_string);
            let hint = if known.contains(&wanted) && !matches!(values[..], [Value::Text(_), ..]) {
                Some(format!(
                    "its values are strings; write \"{wanted}\" in quotes"
                ))
            } else {
                at.context.hint(&wanted, known.iter().map(String::as_str))
            };
            entry.refuse(format!("no container node has this {}", quoted(name)), hint);
        }
        entry.warn_about_values(name, &values);
        found.retain(|node| {
            container
                .attribute(*node, name)
                .is_some_and(|value| values.contains(value))
        });
    }
    if found.is_empty() && at.context.count() == before {
        at.refuse("no container node has all of these attributes", None);
    }
    Some(found)
}
