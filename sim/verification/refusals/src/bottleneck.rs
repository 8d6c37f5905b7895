//! Finds an edge that is wider than every path, without a search for a placement.
//!
//! Both ends of such an edge must be on one node, and so must all that further such edges join to
//! them. If no node can hold these together, there is no placement.

use std::collections::{BTreeSet, BinaryHeap};

use huddle_problem::model::{
    Composition, Condition, ContainerId, Demand, Enforce, LinkOffer, RequestEdge, RequestId,
};

/// Where the ends of edges may be.
pub struct Placements<'a> {
    /// The number of container nodes.
    pub nodes: usize,
    /// The conditions over the ends.
    pub conditions: &'a [Condition],
    /// Whether a node can hold all these ends together, apart from compositions.
    pub can_hold: &'a dyn Fn(ContainerId, &[RequestId]) -> bool,
}

/// An edge without a path, and the narrowest link of the widest one.
pub struct Bottleneck<'a> {
    /// The position of the edge.
    pub edge: usize,
    /// The link, which has too little free for it.
    pub link: &'a LinkOffer,
}

impl Placements<'_> {
    /// The first of these edges, each with its position, that rules out every placement.
    pub fn bottleneck<'e, 'l>(
        &self,
        edges: impl Iterator<Item = (usize, &'e RequestEdge)>,
        links: &'l [LinkOffer],
    ) -> Option<Bottleneck<'l>> {
        let mut joined: Vec<BTreeSet<RequestId>> = Vec::new();
        for (position, edge) in edges {
            if links.iter().all(|link| link.fits(&edge.demand)) {
                continue;
            }
            let narrowest = self.narrowest_of_widest_path(edge, links);
            let Some(link) = narrowest.filter(|link| !link.fits(&edge.demand)) else {
                continue;
            };
            let mut ends = BTreeSet::from([edge.from, edge.to]);
            let touches = |it: &mut BTreeSet<_>| it.contains(&edge.from) || it.contains(&edge.to);
            ends.extend(joined.extract_if(.., touches).flatten());
            if !self.can_share_a_node(&ends) {
                return Some(Bottleneck {
                    edge: position,
                    link,
                });
            }
            joined.push(ends);
        }
        None
    }

    fn hosts<'s>(&'s self, ends: &'s [RequestId]) -> impl Iterator<Item = ContainerId> + 's {
        let nodes = (0..self.nodes).map(ContainerId::at);
        nodes.filter(|node| (self.can_hold)(*node, ends))
    }

    fn can_share_a_node(&self, ends: &BTreeSet<RequestId>) -> bool {
        let mut compositions = self.conditions.iter().filter_map(Condition::as_composition);
        let are_kept_apart = compositions.any(|condition| {
            let most = match condition.composition {
                Composition::Diff | Composition::Nshare(_) => 1,
                Composition::AtMost { count, .. } => count as usize,
                _ => return false,
            };
            let among = ends.iter().filter(|end| condition.nodes.contains(end));
            condition.enforce == Enforce::Hard && among.count() > most
        });
        let ends = Vec::from_iter(ends.iter().copied());
        !are_kept_apart && self.hosts(&ends).next().is_some()
    }

    /// Looks at all paths from a host of the start to another host of the end, the widest first.
    /// `None` if there is none.
    fn narrowest_of_widest_path<'l>(
        &self,
        edge: &RequestEdge,
        links: &'l [LinkOffer],
    ) -> Option<&'l LinkOffer> {
        let mut exits = vec![Vec::new(); self.nodes];
        for (position, link) in links.iter().enumerate() {
            for start in link.starts() {
                exits[start.index()].push(position);
            }
        }
        let mut open: BinaryHeap<_> = self.hosts(&[edge.from]).map(Reach::at).collect();
        // A node is reached from two origins, since a path must not end where it began.
        let mut origins = vec![Vec::new(); self.nodes];
        while let Some(reach) = open.pop() {
            let known = &mut origins[reach.node.index()];
            if known.len() == 2 || known.contains(&reach.origin) {
                continue;
            }
            known.push(reach.origin);
            if reach.node != reach.origin && (self.can_hold)(reach.node, &[edge.to]) {
                return reach.narrowest.map(|position| &links[position]);
            }
            for &position in &exits[reach.node.index()] {
                let link = &links[position];
                let mut next = Reach {
                    node: link.other_end(reach.node),
                    ..reach
                };
                let width = width(link, &edge.demand);
                if width < reach.width {
                    next.width = width;
                    next.narrowest = Some(position);
                }
                open.push(next);
            }
        }
        None
    }
}

/// A path from a host of the start of an edge. The widest is the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Reach {
    width: u128,
    origin: ContainerId,
    node: ContainerId,
    /// The position of its narrowest link.
    narrowest: Option<usize>,
}

impl Reach {
    fn at(node: ContainerId) -> Self {
        Self {
            width: u128::MAX,
            origin: node,
            node,
            narrowest: None,
        }
    }
}

/// How many times a link could carry a demand, in fixed point.
fn width(link: &LinkOffer, demand: &Demand) -> u128 {
    let times = demand.iter().enumerate().filter_map(|(resource, amount)| {
        (u128::from(link.free_of(resource)) << 32).checked_div(u128::from(*amount))
    });
    times.min().unwrap_or(u128::MAX)
}
