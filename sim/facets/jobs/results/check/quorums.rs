//! The quorums that a protocol declares are those that the guarantees describe. Other invariants
//! excuse an interruption by them, so they are not taken on trust.

use huddle_problem::model::ContainerId;
use itertools::Itertools;

use super::Checker;

/// The number of members of a quorum, if its node reaches so many.
const SIZE: usize = 3;

impl Checker<'_> {
    /// The first node whose quorum is not itself and two more, as many as possible of its zone.
    pub(super) fn node_with_wrong_quorum(&self) -> Option<ContainerId> {
        let quorums = &self.run.protocol.quorums;
        if quorums.is_empty() {
            return None;
        }
        let container = self.network.container;
        let attribute = self.workload.guarded_over(container);
        let component = |node| container.component_of(node);
        let zone = |node| Some((component(node)?, container.attribute(node, attribute)?));
        let component_sizes = container.nodes().counts_by(component);
        let zone_sizes = container.nodes().filter_map(zone).counts();

        let is_right = |node: ContainerId| {
            let members = &quorums[node.index()];
            if component_sizes[&component(node)] < SIZE {
                return members[..] == [node];
            }
            let uses_its_zone = zone(node).is_none_or(|own| {
                let inside = members.iter().filter(|it| zone(**it) == Some(own));
                inside.count() == zone_sizes[&own].min(SIZE)
            });
            members.iter().unique().count() == SIZE
                && members.contains(&node)
                && members.iter().all(|it| component(*it) == component(node))
                && uses_its_zone
        };
        container.nodes().find(|node| !is_right(*node))
    }
}
