//! The nodes whose views are judged: those that are alive at the end, in the components that working links still connect.

use huddle_problem::model::{Container, ContainerId, LinkId};
use petgraph::unionfind::UnionFind;

/// The judged nodes, by component.
#[derive(Clone, Debug, Default)]
pub struct Judged {
    component_of: Vec<Option<u32>>,
    components: Vec<Vec<ContainerId>>,
}

impl Judged {
    /// All nodes, in the container's own components.
    pub fn all(container: &Container) -> Self {
        let component_of = container
            .nodes()
            .map(|node| container.component_of(node).map(|component| component as u32))
            .collect();
        Self { component_of, components: container.components().to_vec() }
    }

    /// The nodes that are alive, in the components that links connect if they still carry messages.
    pub fn survivors(
        container: &Container,
        is_alive: impl Fn(ContainerId) -> bool,
        carries: impl Fn(LinkId) -> bool,
    ) -> Self {
        let mut union = UnionFind::<u32>::new(container.len());
        for node in container.nodes().filter(|node| is_alive(*node)) {
            for link in container.links(node) {
                let target = container.target(link);
                if node < target && is_alive(target) && carries(link) {
                    union.union(node.0, target.0);
                }
            }
        }
        let mut component_of_root: Vec<Option<u32>> = vec![None; container.len()];
        let mut judged = Self { component_of: vec![None; container.len()], components: Vec::new() };
        for node in container.nodes().filter(|node| is_alive(*node)) {
            let root = union.find_mut(node.0) as usize;
            let component = *component_of_root[root].get_or_insert_with(|| {
                judged.components.push(Vec::new());
                judged.components.len() as u32 - 1
            });
            judged.component_of[node.index()] = Some(component);
            judged.components[component as usize].push(node);
        }
        judged
    }

    /// The components, each a list of nodes in ascending order, ordered by their lowest node.
    pub fn components(&self) -> &[Vec<ContainerId>] {
        &self.components
    }

    /// The component of a node; `None` if it is not judged.
    pub fn component_of(&self, node: ContainerId) -> Option<usize> {
        self.component_of[node.index()].map(|component| component as usize)
    }

    /// Number of nodes judged.
    pub fn nodes(&self) -> usize {
        self.components.iter().map(Vec::len).sum()
    }
}
