//! The deal for a job of several tasks. `vcg` searches once more for each node with tasks, without
//! the bids of that node; its links stay.
//!
//! Paths and soft conditions decide which placement is the best, and so by how much it beats the
//! others. But nobody is paid for them, so only the bids must meet the reserve.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_model::job::{Auctioneer, Deal, NoDeal, Offer, Offers, Shape, Share};
use huddle_model::{ContainerId, Credits};

use super::{Candidate, Placement};

/// The best placement of a job, and the deal for it. `search` is [`place`](super::place) among some
/// of the `candidates`. `value` gives what an item is truly worth to a node that has bid on it.
///
/// # Errors
/// If there is no placement, or the best one is too expensive.
pub fn deal(
    Auctioneer { job, payment, ties }: Auctioneer,
    shape: &Shape,
    candidates: &[Vec<Candidate>],
    search: impl Fn(&[Vec<Candidate>]) -> Placement,
    value: impl Fn(usize, ContainerId) -> Credits,
) -> Result<(Placement, Arc<Deal>), NoDeal> {
    let mut candidates = candidates.to_vec();
    for of_item in &mut candidates {
        of_item.sort_by_key(|it| std::cmp::Reverse((it.credits, ties.rank(it.node))));
    }
    let candidates = &candidates[..];
    let found = search(candidates);
    let nodes = found.nodes.as_ref().ok_or(NoDeal::NoPlacement)?;
    let mut sums: BTreeMap<ContainerId, Share> = BTreeMap::new();
    for (tasks, first) in shape.items.iter().zip(&shape.alike) {
        let node = nodes[usize::from(tasks[0])];
        let own = candidates[*first].iter().find(|it| it.node == node);
        let bid = own.expect("only bids are chosen").credits;
        let nothing = Share::new(node, Credits::ZERO, Credits::ZERO);
        let sum = sums.entry(node).or_insert(nothing);
        *sum = Share::new(node, sum.value + value(*first, node), sum.bid + bid);
    }
    let deal = Deal {
        offers: best_offers(shape, candidates, |node| sums.contains_key(&node)),
        shares: sums.into_values().collect(),
    };
    let margin = |absent: ContainerId| {
        let mut others = candidates.to_vec();
        for of_item in &mut others {
            of_item.retain(|it| it.node != absent);
        }
        let without = search(&others);
        without.nodes.map(|_| found.welfare - without.welfare)
    };
    let deal = deal.close(job, payment, margin)?;
    Ok((found, deal))
}

/// The bids of the winners, and on each item the best ones: one more than there are items. Unless
/// conditions or paths tell nodes apart, no payment depends on any other.
fn best_offers(
    shape: &Shape,
    candidates: &[Vec<Candidate>],
    has_won: impl Fn(ContainerId) -> bool,
) -> Offers {
    let mut offers = Offers::new();
    for (tasks, of_item) in shape.items.iter().zip(candidates) {
        for (rank, candidate) in of_item.iter().enumerate() {
            if rank <= shape.items.len() || has_won(candidate.node) {
                offers.push(Offer {
                    task: tasks[0],
                    ..Offer::new(candidate.node, candidate.credits)
                });
            }
        }
    }
    offers
}
