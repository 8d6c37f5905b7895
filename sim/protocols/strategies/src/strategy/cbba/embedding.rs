//! Routes the edges of a request after its nodes are placed.
//!
//! The two stages are those of CAD: F. Esposito, D. Di Paola, I. Matta, "On Distributed Virtual
//! Network Embedding With Guarantees", IEEE/ACM Transactions on Networking 24(1), 2016. The auction
//! knows nothing of links, so ends that talk much may be far apart.
//!
//! Here each node routes for itself, over the links that it has heard of, and takes the cheapest
//! paths together. Where CAD would reject the request for an edge without a path, only one end of
//! that edge stays unstitched.

use huddle_model::{LinkOffer, Request, Stitching};
use huddle_search::{Blocked, find_paths};

/// The stitching of these winners with paths over these links. It overloads none of them.
pub fn with_paths(request: &Request, mut winners: Stitching, links: &[LinkOffer]) -> Stitching {
    loop {
        match find_paths(&request.edges, winners.entries(), links) {
            Ok((paths, _)) => {
                winners.set_paths(paths);
                return winners;
            }
            Err(Blocked { edge }) => {
                let edge = &request.edges[edge];
                // The less necessary end gives way, or else the later one.
                let end = std::cmp::max_by_key(edge.from, edge.to, |end| {
                    (request.nodes[end.index()].necessity, *end)
                });
                winners.set(end, None);
            }
        }
    }
}
