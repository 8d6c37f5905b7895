//! Which key of GML has the names of nodes.
//!
//! networkx and igraph number nodes from 0 under `id`, and keep their names under `label` or `name`.
//! If these names are numbers too, `2` means one node by its id and another by its name.

use huddle_problem::diagnostic::quoted;
use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::import::ParseError;
use crate::import::elements::{ENDS, Elements, RawValue};

/// Refuses labels that could be the names of the nodes, if one of them is the id of another node.
pub(super) fn check_unambiguous(nodes: &Elements) -> Result<(), ParseError> {
    for key in ["label", "name"] {
        let labelled = nodes
            .iter()
            .map(|node| Some((node.text(key)?, node.text("id"), node.at)));
        let Some(labelled) = labelled.collect::<Option<Vec<_>>>() else {
            continue;
        };
        if !labelled.iter().map(|(label, ..)| label).all_unique() {
            continue;
        }
        let ids: FxHashSet<_> = labelled
            .iter()
            .filter_map(|(_, id, _)| id.as_ref())
            .collect();
        for (label, id, at) in &labelled {
            if ids.contains(label) && id.as_ref() != Some(label) {
                let label = quoted(label);
                let message = format!(
                    "{label} is the {key} of this node, but the id of another, so the name is \
                     ambiguous"
                );
                let hint = format!(
                    "beside `file`, write `keys: {{id: {key}}}` to name nodes by their {key}, or \
                     `keys: {{id: id}}` to name them by their id"
                );
                return Err(ParseError::new(*at, message).with_hint(hint));
            }
        }
    }
    Ok(())
}

/// Replaces the ids at the ends of edges by what their nodes have under `key`.
pub(super) fn rename_ends<'t>(
    nodes: &Elements<'t>,
    edges: Elements<'t>,
    key: &str,
) -> Result<Elements<'t>, ParseError> {
    let mut names = FxHashMap::default();
    for node in nodes.iter() {
        let missing = |key| ParseError::new(node.at, format!("the node has no `{key}`"));
        let id = node.text("id").ok_or_else(|| missing("id"))?;
        let name = node.text(key).ok_or_else(|| missing(key))?;
        if names.insert(id.clone(), name).is_some() {
            let message = format!("duplicate node id {}", quoted(&id));
            return Err(ParseError::new(node.at, message));
        }
    }
    for end in edges.iter().flat_map(|edge| edge.properties) {
        if ENDS.contains(&&*end.key)
            && let Ok(id) = end.value.name()
            && !names.contains_key(id)
        {
            let message = format!("unknown node id {}", quoted(id));
            return Err(ParseError::new(end.value_at, message));
        }
    }
    Ok(edges.changed(move |edge, _| {
        for end in &mut edge.properties {
            if ENDS.contains(&&*end.key)
                && let Ok(id) = end.value.name()
            {
                end.value = RawValue::Text(names[id].clone());
            }
        }
    }))
}
