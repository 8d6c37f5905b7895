//! Reads the bids back from the events of a run, up to as many as charts can show.
//!
//! Rows are read once, in file order, with at most about four times [`BidRecord::MAX_BIDS`] in
//! memory. If there are too many, request nodes are served round-robin: each keeps every bidder's
//! highest bid first, then a random sample of the rest. So the sample covers the whole run, and no
//! bidder crowds out another. A withdrawal is kept with the bid that it ends.

use std::cmp::Reverse;

use huddle_problem::model::Credits;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::Nanos;
use huddle_problem::random::{Purpose, draw};
use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::FileError;
use crate::events::EventRow;
use crate::recording::{BidRecord, GraphRecord, RecordedBid};

/// A bid or a withdrawal in the table of events.
#[derive(Clone, Copy, Debug)]
struct BidRow {
    at: Nanos,
    node: u32,
    request: u32,
    /// `None` for a withdrawal.
    credits: Option<Credits>,
}

#[derive(Clone, Copy)]
struct Ranked {
    row: BidRow,
    /// Position of the row among all bids and withdrawals.
    number: u64,
    /// Position of the bid; for a withdrawal, of the bid that it ends.
    bid: u64,
}

/// Selects the bids to keep.
#[derive(Default)]
pub struct BidSelection {
    most: usize,
    nodes: usize,
    requests: usize,
    /// A random sample of all rows.
    sample: Vec<Ranked>,
    /// The highest bid of each bidder on each request node, and the withdrawal that ended it.
    highest: FxHashMap<(u32, u32), (Ranked, Option<Ranked>)>,
    /// The position of each bid that is not withdrawn.
    standing: FxHashMap<(u32, u32), u64>,
    total: u64,
}

impl BidSelection {
    /// An empty selection of at most `most` rows, for a run with these numbers of container and
    /// request nodes.
    pub fn new(nodes: usize, requests: usize, most: usize) -> Self {
        Self {
            most,
            nodes,
            requests,
            ..Self::default()
        }
    }

    /// Adds the next row; ignores rows of other kinds.
    ///
    /// # Errors
    /// When a column is empty, or the run has no such node: the file is damaged, or belongs to
    /// another run.
    pub fn take_event(&mut self, row: &EventRow) -> Result<(), FileError> {
        let credits = match row.kind {
            "bid" => Some(
                row.credits
                    .ok_or(FileError::IncompleteEvent("a bid without credits"))?,
            ),
            "bid_withdrawn" => None,
            _ => return Ok(()),
        };
        let request = row
            .request
            .ok_or(FileError::IncompleteEvent("a bid without its request node"))?;
        self.take(BidRow {
            at: row.at,
            node: row.node,
            request,
            credits,
        })
    }

    fn take(&mut self, row: BidRow) -> Result<(), FileError> {
        let BidRow { node, request, .. } = row;
        let pair = (node, request);
        if node as usize >= self.nodes || request as usize >= self.requests {
            return Err(FileError::UnknownBidder { node, request });
        }
        let mut ranked = Ranked {
            row,
            number: self.total,
            bid: self.total,
        };
        if row.credits.is_some() {
            self.standing.insert(pair, ranked.bid);
            if self
                .highest
                .get(&pair)
                .is_none_or(|(highest, _)| highest.row.credits < row.credits)
            {
                self.highest.insert(pair, (ranked, None));
            }
        } else if let Some(ended) = self.standing.remove(&pair) {
            ranked.bid = ended;
            if let Some((_, end)) = self
                .highest
                .get_mut(&pair)
                .filter(|(bid, _)| bid.number == ended)
            {
                *end = Some(ranked);
            }
        }
        self.sample.push(ranked);
        self.total += 1;
        // Drop rows that `finish` would drop too: later rows can only push them further back.
        if self.sample.len() >= 2 * self.most {
            self.sample = round_robin(self.shuffled(), self.most).collect();
        }
        if self.highest.len() >= 2 * self.most {
            let kept = round_robin(self.by_credits().map(|(bid, _)| bid), self.most);
            let kept: FxHashSet<u64> = kept.map(|bid| bid.number).collect();
            self.highest
                .retain(|_, (bid, _)| kept.contains(&bid.number));
        }
        Ok(())
    }

    /// The selected bids in time order. Without a graph, bidders are named `#<position>`.
    pub fn finish(self, graph: Option<&GraphRecord>) -> BidRecord {
        let highest = self
            .by_credits()
            .flat_map(|(bid, withdrawal)| [Some(bid), withdrawal])
            .flatten();
        let all = highest
            .chain(self.shuffled())
            .unique_by(|ranked| ranked.number);
        let kept =
            round_robin(all, self.most).ordered_by_key(|ranked| (ranked.row.at, ranked.number));
        let recorded = |Ranked {
                            row:
                                BidRow {
                                    at,
                                    node,
                                    request,
                                    credits,
                                },
                            ..
                        }| {
            let named = graph.and_then(|graph| graph.container.get(node as usize));
            let bidder = named.map_or_else(|| format!("#{node}"), |node| node.name.clone());
            RecordedBid {
                at,
                bidder,
                request,
                credits: credits.map(Credits::to_f64),
            }
        };
        BidRecord {
            bids: kept.map(recorded).collect(),
            total: self.total,
        }
    }

    /// The sample in a random order that does not depend on the run. A withdrawal follows its bid.
    fn shuffled(&self) -> impl Iterator<Item = Ranked> + use<> {
        let chance = |ranked: &Ranked| (draw(0, Purpose::Sampling, ranked.bid, 0), ranked.number);
        self.sample.iter().copied().ordered_by_cached_key(chance)
    }

    /// The highest bids by falling credits.
    fn by_credits(&self) -> impl Iterator<Item = (Ranked, Option<Ranked>)> + use<> {
        self.highest
            .values()
            .copied()
            .ordered_by_key(|(bid, _)| (Reverse(bid.row.credits), bid.number))
    }
}

/// Takes at most `most` rows: the first of each request node, then the second of each, ...
fn round_robin(rows: impl Iterator<Item = Ranked>, most: usize) -> impl Iterator<Item = Ranked> {
    let mut turns: FxHashMap<u32, u64> = FxHashMap::default();
    let with_turn = |ranked: Ranked| {
        let turn = turns.entry(ranked.row.request).or_default();
        *turn += 1;
        ((*turn, ranked.row.request), ranked)
    };
    rows.map(with_turn)
        .ordered_by_key(|(turn, _)| *turn)
        .take(most)
        .map(|(_, ranked)| ranked)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn rows() -> impl Strategy<Value = Vec<BidRow>> {
        let row = (0_u32..6, 0_u32..3, prop::option::weighted(0.8, 0_i64..20));
        prop::collection::vec(row, 0..80).prop_map(|rows| {
            let rows = rows.into_iter().enumerate();
            rows.map(|(at, (node, request, credits))| BidRow {
                at: at as Nanos,
                node,
                request,
                credits: credits.map(Credits::from_micros),
            })
            .collect()
        })
    }

    fn select(most: usize, rows: &[BidRow]) -> BidRecord {
        let mut selection = BidSelection::new(6, 3, most);
        for row in rows {
            selection.take(*row).unwrap();
        }
        selection.finish(None)
    }

    #[test]
    fn a_request_node_with_few_bids_keeps_them() {
        let bid = |at, request, micros| BidRow {
            at,
            node: at as u32 % 6,
            request,
            credits: Some(Credits::from_micros(micros)),
        };
        let mut rows: Vec<BidRow> = (0..100).map(|at| bid(at, 0, 1000 + at as i64)).collect();
        rows.push(bid(100, 1, 1));
        let record = select(4, &rows);
        assert_eq!(record.total, 101);
        let kept: Vec<(u64, u32)> = record
            .bids
            .iter()
            .map(|bid| (bid.at, bid.request))
            .collect();
        assert_eq!(kept, [(97, 0), (98, 0), (99, 0), (100, 1)]);
    }

    #[test]
    fn a_withdrawal_is_kept_with_the_bid_that_it_ends() {
        let row = |at, node, credits: Option<i64>| BidRow {
            at,
            node,
            request: 0,
            credits: credits.map(Credits::from_micros),
        };
        let rows = [
            row(0, 0, Some(9)),
            row(1, 1, Some(5)),
            row(2, 2, Some(4)),
            row(3, 0, None),
        ];
        let kept: Vec<u64> = select(2, &rows).bids.iter().map(|bid| bid.at).collect();
        assert_eq!(kept, [0, 3]);
    }

    #[test]
    fn a_long_run_is_kept_from_its_beginning_to_its_end() {
        // Bids keep going up and down; the highest bids alone would all be of one bidder.
        let row = |at: u64| BidRow {
            at,
            node: (at % 3) as u32,
            request: 0,
            credits: Some(Credits::from_micros((at % 3 * 10 + at / 3 % 2) as i64)),
        };
        let rows: Vec<BidRow> = (0..30_000).map(row).collect();
        let record = select(600, &rows);
        assert_eq!((record.bids.len(), record.total), (600, 30_000));
        for bidder in ["#0", "#1", "#2"] {
            let of = |tenth: u64| {
                let kept = |bid: &&RecordedBid| bid.bidder == bidder && bid.at / 3_000 == tenth;
                record.bids.iter().filter(kept).count()
            };
            assert!(
                (0..10).all(|tenth| of(tenth) >= 5),
                "{bidder}: {:?}",
                (0..10).map(of).collect::<Vec<_>>()
            );
        }
    }

    #[test]
    fn a_bid_of_an_unknown_node_is_refused() {
        let mut selection = BidSelection::new(2, 1, 10);
        let row = BidRow {
            at: 0,
            node: 2,
            request: 0,
            credits: None,
        };
        let error = selection.take(row).unwrap_err().to_string();
        assert_eq!(error, "a bid of node 2 on request node 0: no such node");
    }

    proptest! {
        #[test]
        fn pruning_on_the_way_keeps_what_pruning_once_at_the_end_would(rows in rows(), most in 1_usize..20) {
            let mut once = BidSelection::new(6, 3, usize::MAX / 2);
            for row in &rows {
                once.take(*row).unwrap();
            }
            once.most = most;
            prop_assert_eq!(once.finish(None), select(most, &rows));
        }
    }
}
