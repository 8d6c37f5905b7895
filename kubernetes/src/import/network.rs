//! Links between nodes, of which Kubernetes objects say nothing: a few in each zone, and a few from
//! zone to zone.

use indexmap::IndexMap;

use super::cluster::{Cluster, REGION, ZONE};
use huddle_problem::model::order::OrderItems;
use huddle_scenario::generate::{Topology, generate};

/// How long a message takes within a zone.
pub(super) const WITHIN_ZONE: &str = "200us";

const BETWEEN_ZONES: &str = "1ms";
const BETWEEN_REGIONS: &str = "30ms";

/// Links of each node within its zone, where it has more neighbours than that.
const DEGREE: u32 = 4;

/// Links between two zones, as far as they have nodes.
const LINKS_BETWEEN_ZONES: usize = 3;

/// Zones of which every two are linked. More are linked as nodes are.
const LINKED_ZONES: u32 = 6;

/// A link, and the latency of one that leaves its zone.
pub(super) type Link = ([usize; 2], Option<&'static str>);

/// All links, by the positions of the nodes: first those between zones.
pub(super) fn links(cluster: &Cluster) -> Vec<Link> {
    let mut zones: IndexMap<_, Vec<usize>> = IndexMap::new();
    for (position, node) in cluster.nodes.iter().enumerate() {
        zones
            .entry([REGION, ZONE].map(|label| node.place(label)))
            .or_default()
            .push(position);
    }
    let zones = Vec::from_iter(zones);
    let mut links = Vec::new();
    for [([one, _], from), ([other, _], to)] in pairs(&zones, LINKED_ZONES) {
        let latency = if one == other {
            BETWEEN_ZONES
        } else {
            BETWEEN_REGIONS
        };
        let count = LINKS_BETWEEN_ZONES.min(from.len()).min(to.len());
        // TopologySpreadConstraint over both zones, so that no single node holds them together.
        let ends = |number| [from, to].map(|nodes| nodes[number * nodes.len() / count]);
        links.extend((0..count).map(|number| (ends(number), Some(latency))));
    }
    let inner = zones.iter().flat_map(|(_, nodes)| pairs(nodes, DEGREE + 1));
    links
        .into_iter()
        .chain(inner.map(|[from, to]| ([*from, *to], None)))
        .collect()
}

/// Every pair of up to `joined` things; of more, those of a random regular graph that holds
/// together. There is at least one thing.
fn pairs<T>(things: &[T], joined: u32) -> Vec<[&T; 2]> {
    let topology = match things.len() as u32 {
        nodes if nodes <= joined => Topology::Complete { nodes },
        nodes => Topology::RandomRegular {
            nodes,
            degree: DEGREE,
        },
    };
    let graph = generate(&topology, true, 0).build();
    let pairs = graph
        .edges()
        .iter()
        .map(|edge| [edge.from, edge.to])
        .ordered();
    pairs
        .map(|ends| ends.map(|end| &things[end.index()]))
        .collect()
}
