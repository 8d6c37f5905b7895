//! The rule of [`Beliefs::merge`] against Table I of the paper. As there, k is the sender, i the
//! receiver, and m and n are others.

use std::cmp::Ordering::{self, Equal, Greater, Less};

use huddle_model::Credits;
use itertools::iproduct;

use super::*;

const K: u32 = 2;
const I: u32 = 3;
const M: u32 = 4;
const N: u32 = 5;

const TASK: RequestId = RequestId(0);

fn claim(node: u32, credits: i64) -> Option<Claim> {
    Some(Claim {
        node: ContainerId(node),
        bid: Score::of(Credits::from_micros(credits)),
        stop: None,
    })
}

/// What i believes after a message. `news` says for some nodes whether k's news of them is later
/// (`Greater`) or earlier than i's.
fn merged(said: Option<Claim>, held: Option<Claim>, news: &[(u32, Ordering)]) -> Option<Claim> {
    let mut sender = Beliefs::none(1);
    let mut receiver = Beliefs::none(1);
    sender.set(TASK, said);
    receiver.set(TASK, held);
    for (node, order) in news {
        match order {
            Greater => sender.renew(ContainerId(*node)),
            Less => receiver.renew(ContainerId(*node)),
            Equal => {}
        }
    }
    receiver.merge(&sender);
    for (node, order) in news {
        let stamp = receiver.stamp(ContainerId(*node));
        assert_eq!(stamp, u32::from(*order != Equal), "the later stamp stays");
    }
    receiver.of(TASK)
}

/// Table I, row by row. `m` and `n` say whether the sender's news of these nodes is later.
fn table(said: Option<Claim>, held: Option<Claim>, m: bool, n: bool) -> Option<Claim> {
    let update_if = |condition| if condition { said } else { held };
    let reset_if = |condition| if condition { None } else { held };
    let is_higher = said.map(|it| it.bid) > held.map(|it| it.bid);
    let winner = |claim: Option<Claim>| claim.map(|claim| claim.node.0);
    match (winner(said), winner(held)) {
        (Some(K), Some(I)) => update_if(is_higher),
        (Some(K), Some(K)) => said,
        (Some(K), Some(M)) => update_if(m || is_higher),
        (Some(K), None) => said,
        (Some(I), Some(I)) => held,
        (Some(I), Some(K)) => None,
        (Some(I), Some(M)) => reset_if(m),
        (Some(I), None) => held,
        (Some(M), Some(I)) => update_if(m && is_higher),
        (Some(M), Some(K)) if m => said,
        (Some(M), Some(K)) => None,
        (Some(M), Some(M)) => update_if(m),
        (Some(M), Some(N)) if m => update_if(n || is_higher),
        (Some(M), Some(N)) => reset_if(n),
        (Some(M), None) => update_if(m),
        (None, Some(I)) => held,
        (None, Some(K)) => said,
        (None, Some(M)) => update_if(m),
        (None, None) => held,
        row => panic!("the table has no row for {row:?}"),
    }
}

#[test]
fn where_stamps_differ_a_merge_does_what_each_row_of_the_table_says() {
    let winners = [Some(K), Some(I), Some(M), None];
    let rows = iproduct!(winners, winners).chain([(Some(M), Some(N))]);
    assert_eq!(rows.clone().count(), 17);
    let order = |is_later| if is_later { Greater } else { Less };
    for ((said, held), bid, m, n) in iproduct!(rows, [4, 6], [true, false], [true, false]) {
        let said = said.and_then(|node| claim(node, bid));
        let held = held.and_then(|node| claim(node, 5));
        // In rounds, each node has the latest news of itself.
        let news = [(K, Greater), (I, Less), (M, order(m)), (N, order(n))];
        assert_eq!(
            merged(said, held, &news),
            table(said, held, m, n),
            "{said:?} to {held:?}, {news:?}"
        );
    }
}

#[test]
fn among_equal_stamps_the_higher_claim_wins_and_of_equal_bids_the_lower_node() {
    assert_eq!(merged(claim(M, -3), None, &[]), claim(M, -3));
    assert_eq!(merged(None, claim(K, 3), &[]), claim(K, 3));
    assert_eq!(merged(claim(N, 6), claim(M, 5), &[]), claim(N, 6));
    assert_eq!(merged(claim(N, 5), claim(M, 5), &[]), claim(M, 5));
    assert_eq!(merged(claim(M, 5), claim(N, 5), &[]), claim(M, 5));
}

#[test]
fn a_message_that_was_overtaken_does_not_bring_a_retracted_claim_back() {
    assert_eq!(merged(claim(K, 9), None, &[(K, Less)]), None);
    assert_eq!(merged(claim(K, 9), claim(K, 2), &[(K, Less)]), claim(K, 2));
}
