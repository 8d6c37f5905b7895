//! The connected components of a container, or of what faults have left of it.

use petgraph::unionfind::UnionFind;

use super::{Container, ContainerId, LinkId};

/// Nodes by component. Nodes that are lost are in none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Components {
    of_node: Vec<Option<u32>>,
    all: Vec<Vec<ContainerId>>,
}

impl Components {
    /// Groups these nodes by their sets in `union`. They must come in ascending order.
    pub(super) fn new(mut union: UnionFind<u32>, nodes: impl Iterator<Item = ContainerId>) -> Self {
        let mut of_root = vec![None; union.len()];
        let mut of_node = vec![None; union.len()];
        let mut all = Vec::new();
        for node in nodes {
            let component = *of_root[union.find_mut(node.0) as usize].get_or_insert_with(|| {
                all.push(Vec::new());
                all.len() as u32 - 1
            });
            of_node[node.index()] = Some(component);
            all[component as usize].push(node);
        }
        Self { of_node, all }
    }

    /// The nodes that are alive, in the components that links connect if they still carry messages.
    pub fn survivors(
        container: &Container,
        is_alive: impl Fn(ContainerId) -> bool,
        carries: impl Fn(LinkId) -> bool,
    ) -> Self {
        let alive = || container.nodes().filter(|node| is_alive(*node));
        let mut union = UnionFind::new(container.len());
        for node in alive() {
            for link in container.links(node) {
                let target = container.target(link);
                if node < target && is_alive(target) && carries(link) {
                    union.union(node.0, target.0);
                }
            }
        }
        Self::new(union, alive())
    }

    /// The same nodes as one component.
    pub fn joined(&self) -> Self {
        let mut nodes = self.all.concat();
        nodes.sort_unstable();
        Self {
            of_node: self.of_node.iter().map(|it| it.and(Some(0))).collect(),
            all: vec![nodes],
        }
    }

    /// The components, each a list of nodes in ascending order, ordered by their lowest node.
    pub fn all(&self) -> &[Vec<ContainerId>] {
        &self.all
    }

    /// The position of the component of a node; `None` if the node is lost.
    pub fn of(&self, node: ContainerId) -> Option<usize> {
        self.of_node[node.index()].map(|component| component as usize)
    }

    /// The number of nodes in all of them.
    pub fn nodes(&self) -> usize {
        self.all.iter().map(Vec::len).sum()
    }
}
