//! Which nodes' events to record. The events of every node of a large container take gigabytes; a
//! sample is often enough.

use std::collections::{HashMap, HashSet};

use fixedbitset::FixedBitSet;
use huddle_problem::diagnostic::escaped;
use huddle_problem::event::Event;
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::random::{Purpose, draw};
use huddle_scenario::hint;
use itertools::Itertools;

/// Some nodes of a container.
#[derive(Clone, Debug)]
pub struct Scope {
    /// Ascending.
    nodes: Vec<ContainerId>,
    /// The same nodes as a set.
    members: FixedBitSet,
}

/// No container node has this name.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("unknown container node `{}`{hint}", escaped(.name))]
pub struct UnknownNode {
    /// The name.
    pub name: String,
    /// Names that exist, ready to follow the sentence.
    hint: String,
}

impl Scope {
    /// These nodes, which may repeat.
    pub fn of(container: &Container, nodes: impl IntoIterator<Item = ContainerId>) -> Self {
        let mut members = FixedBitSet::with_capacity(container.len());
        members.extend(nodes.into_iter().map(ContainerId::index));
        Self {
            nodes: members.ones().map(ContainerId::at).collect(),
            members,
        }
    }

    /// The nodes with these names; if several nodes share a name, the first.
    ///
    /// # Errors
    /// When no node has one of the names.
    pub fn named(container: &Container, names: &[String]) -> Result<Self, UnknownNode> {
        let wanted: HashSet<&str> = names.iter().map(String::as_str).collect();
        let named = container.nodes().map(|node| (container.name(node), node));
        let ids: HashMap<_, _> = named
            .filter(|(name, _)| wanted.contains(name))
            .into_grouping_map()
            .min();
        let unknown = |name: &String| {
            let hint = hint(
                name,
                (0..container.len()).map(|node| container.name(ContainerId::at(node))),
            );
            UnknownNode {
                name: name.clone(),
                hint: hint.map_or_else(String::new, |hint| format!("; {hint}")),
            }
        };
        let nodes = names
            .iter()
            .map(|name| ids.get(&**name).copied().ok_or_else(|| unknown(name)));
        nodes.process_results(|nodes| Self::of(container, nodes))
    }

    /// A uniform random sample of `count` nodes, or every node if there are no more.
    pub fn sampled(container: &Container, count: usize, seed: u64) -> Self {
        let chance =
            |node: &ContainerId| (draw(seed, Purpose::Recording, u64::from(node.0), 0), *node);
        Self::of(
            container,
            container
                .nodes()
                .k_smallest_by_key(count.min(container.len()), chance),
        )
    }

    /// The nodes in order.
    pub fn nodes(&self) -> &[ContainerId] {
        &self.nodes
    }

    /// Whether a node is one of them.
    pub fn contains(&self, node: ContainerId) -> bool {
        self.members.contains(node.index())
    }

    /// Whether an event happens at one of the nodes, or concerns a message from or to one.
    pub fn covers(&self, event: &Event) -> bool {
        self.contains(event.node)
            || event
                .kind
                .other_end()
                .is_some_and(|other| self.contains(other))
    }
}

#[cfg(test)]
mod tests {
    use huddle_problem::event::MessageKind;

    use super::*;
    use huddle_problem::event::{EventKind, Topic};
    use huddle_problem::model::{ContainerBuilder, Credits, RequestId};

    fn container(nodes: usize) -> Container {
        let mut builder = ContainerBuilder::default();
        for node in 0..nodes {
            builder.node(format!("n{node}"));
        }
        builder.build()
    }

    #[test]
    fn nodes_are_sampled_evenly_and_by_the_seed() {
        let container = container(300);
        let drawn = |count, seed| Scope::sampled(&container, count, seed).nodes().to_vec();
        assert_eq!(drawn(40, 7), drawn(40, 7));
        assert_ne!(drawn(40, 7), drawn(40, 8));
        for (count, wanted) in [(0, 0), (1, 1), (299, 299), (300, 300), (1000, 300)] {
            assert_eq!(drawn(count, 1).len(), wanted, "{count} asked for");
        }
        let mut times = vec![0; 300];
        for node in (0..2_000).flat_map(|seed| drawn(30, seed)) {
            times[node.index()] += 1;
        }
        // Each is drawn 200 times on average, with a deviation of 13.4.
        assert!(
            times.iter().all(|times| (130..270).contains(times)),
            "{times:?}"
        );
    }

    #[test]
    fn events_at_a_node_and_messages_to_and_from_it_are_covered() {
        let [one, other, third] = [ContainerId(69), ContainerId(0), ContainerId(5)];
        let scope = Scope::of(&container(70), [one, one]);
        assert_eq!(scope.nodes(), [one]);
        let covers = |node, kind| scope.covers(&Event { at: 0, node, kind });
        assert!(covers(one, EventKind::Started));
        assert!(!covers(other, EventKind::Started));
        for kind in [
            EventKind::Sent {
                to: one,
                bytes: 1,
                kind: MessageKind::Bids,
                transmission: None,
            },
            EventKind::Lost {
                to: one,
                bytes: 1,
                kind: MessageKind::Bids,
                transmission: None,
                is_collision: false,
            },
        ] {
            assert!(covers(other, kind));
        }
        let delivered = EventKind::Delivered {
            from: one,
            bytes: 1,
            hops: 1,
            topic: Topic::default(),
            transmission: None,
        };
        assert!(covers(other, delivered));
        assert!(covers(
            one,
            EventKind::Sent {
                to: other,
                bytes: 1,
                kind: MessageKind::Bids,
                transmission: None
            }
        ));
        assert!(!covers(
            other,
            EventKind::Sent {
                to: third,
                bytes: 1,
                kind: MessageKind::Bids,
                transmission: None
            }
        ));
        // A claim names a holder, but sends it nothing.
        let assigned = EventKind::Assigned {
            request: RequestId(0),
            holder: Some(one),
            credits: Credits::ZERO,
        };
        assert!(!covers(other, assigned));
    }
}
