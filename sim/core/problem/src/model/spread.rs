//! The domains among which a `spread` counts request nodes.

use std::sync::Arc;

use rustc_hash::FxHashSet;

use super::{Composition, Condition, Container, ContainerId, Host, Places, RequestId};

/// Finds where each `spread` counts: on container nodes with one of its values or, without a
/// list of them, on those that one of its request nodes fits, by type and by the hard attribute
/// conditions on it, regardless of their capacity.
pub fn find_places(
    conditions: &mut [Condition],
    container: &Container,
    fits: impl Fn(Host, RequestId) -> bool,
) {
    for position in 0..conditions.len() {
        let Condition::Composition(condition) = &conditions[position] else {
            continue;
        };
        let Composition::Spread {
            attribute, values, ..
        } = &condition.composition
        else {
            continue;
        };
        let value_of = |node| container.attribute(node, attribute.as_ref()?);
        let counts = |node: &ContainerId| {
            if !values.is_empty() {
                value_of(*node).is_some_and(|value| values.contains(value))
            } else {
                let attributes = container.attributes_of(*node);
                condition.nodes.iter().any(|request| {
                    (attribute.is_none() || value_of(*node).is_some())
                        && fits(container.host(*node), *request)
                        && Condition::base_credits(conditions, *request)(attributes, 0.0).is_ok()
                })
            }
        };
        let nodes: Arc<[ContainerId]> = container.nodes().filter(counts).collect();
        let count = match attribute {
            None => nodes.len(),
            Some(_) if !values.is_empty() => values.len(),
            Some(_) => nodes
                .iter()
                .map(|node| value_of(*node))
                .collect::<FxHashSet<_>>()
                .len(),
        };
        if let Condition::Composition(condition) = &mut conditions[position]
            && let Composition::Spread { among, .. } = &mut condition.composition
        {
            *among = Places {
                nodes,
                count,
                ..Places::default()
            };
        }
    }
}
