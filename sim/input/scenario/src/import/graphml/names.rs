//! Names the nodes of GraphML by their ids, or by an attribute such as `label`. Edges always refer
//! to ids.

use std::collections::BTreeMap;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::{ContainerId, Value};
use roxmltree::Node;
use rustc_hash::FxHashMap;

use super::{Keys, element, value_of};
use crate::import::elements::{ENDS, Element, IdKeys};
use crate::import::{Draft, ParseError};

pub(super) struct Names<'a> {
    /// The attribute that has the names; `None` for the ids.
    attribute: Option<&'a str>,
    keys: &'a Keys,
    /// With such an attribute, the nodes by their ids. `None` for one that was refused.
    by_id: FxHashMap<String, Option<ContainerId>>,
}

impl<'a> Names<'a> {
    pub fn new(attribute: Option<&'a str>, keys: &'a Keys) -> Self {
        Self {
            attribute: attribute.filter(|name| *name != IdKeys::STANDARD.id),
            keys,
            by_id: FxHashMap::default(),
        }
    }

    /// Adds a `<node>`; a name that is missing or taken is reported. Fails when there are too many.
    pub fn add_node(
        &mut self,
        xml: Node,
        position: usize,
        draft: &mut Draft,
    ) -> Result<Option<ContainerId>, ParseError> {
        let node = element(xml, position);
        let (Some(attribute), Some(id)) = (self.attribute, value_of(xml, "id")) else {
            return node.add_node(draft, IdKeys::STANDARD);
        };
        if self.by_id.contains_key(id) {
            let message = format!("duplicate node id {}", quoted(id));
            draft.refuse(node.at, &node.field, message);
            return Ok(None);
        }
        // What is wrong with its data is reported when they are read for good.
        let attributes = self.keys.attributes(xml, &node, &mut Draft::default());
        let name = attributes
            .get(attribute)
            .map(|value| match value.as_text() {
                Some(text) => text.trim().to_owned(),
                None => value.to_string(),
            });
        let added = match name.filter(|name| !name.is_empty()) {
            Some(name) if draft.find(&name).is_none() => Some(draft.node(&name, node.at)?),
            Some(name) => {
                let message = format!(
                    "another node has the {attribute} {}, so it cannot be a name",
                    quoted(&name)
                );
                draft.refuse(node.at, &node.field, message);
                None
            }
            None => {
                let message = format!("the node has no `{attribute}`, which `keys.id` names");
                draft.refuse(node.at, &node.field, message);
                None
            }
        };
        self.by_id.insert(id.to_owned(), added);
        Ok(added)
    }

    /// As in GML, the attribute that has become the name gives way to the `id`.
    pub fn swap_attributes(
        &self,
        xml: Node,
        attributes: &mut BTreeMap<String, Value>,
        draft: &mut Draft,
    ) {
        if let (Some(attribute), Some(id)) = (self.attribute, value_of(xml, "id")) {
            attributes.remove(attribute);
            let own = attributes.entry("id".to_owned());
            own.or_insert_with(|| draft.text(id));
        }
    }

    /// The nodes at the ends of an edge; those that are missing or unknown are reported.
    pub fn ends(&self, edge: &Element, draft: &mut Draft) -> Option<[ContainerId; 2]> {
        if self.attribute.is_none() {
            return edge.ends(draft, IdKeys::STANDARD, false);
        }
        let [from, to] = ENDS.map(|end| {
            let message = match edge.text(end) {
                Some(id) => match self.by_id.get(&*id) {
                    Some(node) => return *node,
                    None => format!("unknown node id {}", quoted(&id)),
                },
                None => format!("the edge has no `{end}`"),
            };
            draft.refuse(edge.at, &edge.field, message);
            None
        });
        Some([from?, to?])
    }
}
