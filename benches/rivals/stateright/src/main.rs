//! The model of `benches/check.yaml` under stateright: nodes in a ring gossip the highest bid over
//! links that keep their order.
//!
//! `stateright-rival THREADS` prints the number of unique states and the seconds that they took, as
//! one line of JSON.
//!
//! Huddle explores events that commute in one order only, and drops messages without effect.
//! stateright does neither, so this model has far too many states there, and the search stops
//! early. Only states per second can be compared.

use std::borrow::Cow;
use std::time::Instant;

use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::{Checker, Expectation, Model};

/// The bid of each node, in the order of the ring.
const BIDS: [u8; 17] = [1, 6, 11, 16, 2, 7, 12, 17, 3, 8, 13, 18, 4, 9, 14, 19, 5];

/// The search stops after so many states were generated, repeated ones included.
const MAX_GENERATED_STATES: usize = 2_000_000;

#[derive(Clone)]
struct Bidder {
    bid: u8,
    neighbours: [Id; 2],
}

impl Actor for Bidder {
    /// The highest bid that the node knows.
    type State = u8;
    type Msg = u8;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        out.broadcast(&self.neighbours, &self.bid);
        self.bid
    }

    fn on_msg(&self, _: Id, highest: &mut Cow<u8>, from: Id, bid: u8, out: &mut Out<Self>) {
        if bid > **highest {
            *highest.to_mut() = bid;
            out.broadcast(
                self.neighbours
                    .iter()
                    .filter(|neighbour| **neighbour != from),
                &bid,
            );
        }
    }
}

fn main() {
    let threads = std::env::args()
        .nth(1)
        .map_or(Ok(1), |threads| threads.parse());
    let threads = threads.expect("the argument is the number of threads");
    let bidders = BIDS.into_iter().enumerate().map(|(node, bid)| {
        let neighbours =
            [node + BIDS.len() - 1, node + 1].map(|other| Id::from(other % BIDS.len()));
        Bidder { bid, neighbours }
    });
    let model = ActorModel::new((), ())
        .actors(bidders)
        .init_network(Network::new_ordered([]))
        .property(
            Expectation::Always,
            "nodes agree when no message is in flight",
            |_, state| {
                state.network.len() > 0
                    || state.actor_states.windows(2).all(|pair| pair[0] == pair[1])
            },
        );
    let started = Instant::now();
    let checker = model
        .checker()
        .threads(threads)
        .target_state_count(MAX_GENERATED_STATES)
        .spawn_bfs()
        .join();
    let seconds = started.elapsed().as_secs_f64();
    assert!(checker.discoveries().is_empty(), "the nodes disagree");
    println!(
        r#"{{"states": {}, "seconds": {seconds}}}"#,
        checker.unique_state_count()
    );
}
