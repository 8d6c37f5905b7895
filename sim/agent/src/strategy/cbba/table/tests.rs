//! Every row of Table I in the paper's order. As in the paper, k is the sender, i the receiver, and
//! m and n are others.

use huddle_problem::model::Credits;

use super::*;

const K: u32 = 2;
const I: u32 = 3;
const M: u32 = 4;
const N: u32 = 5;

fn win(node: u32, credits: i64) -> Option<Win> {
    Some(Win {
        node: ContainerId(node),
        credits: Credits::from_micros(credits),
    })
}

/// What i does if k has later news of the nodes in `later`, older news of those in `earlier`, and
/// equal news of all others.
fn act(said: Option<Win>, held: Option<Win>, later: &[u32], earlier: &[u32]) -> Action {
    let freshness = |node: ContainerId| match node {
        node if later.contains(&node.0) => Ordering::Greater,
        node if earlier.contains(&node.0) => Ordering::Less,
        _ => Ordering::Equal,
    };
    resolve((ContainerId(K), said), (ContainerId(I), held), freshness)
}

/// What i does if both have equal news of all nodes.
fn act_equally(said: Option<Win>, held: Option<Win>) -> Action {
    act(said, held, &[], &[])
}

#[test]
fn row_1_the_higher_of_two_claims_wins_and_of_equal_ones_the_lower_node() {
    assert_eq!(act_equally(win(K, 5), win(I, 4)), Action::Update);
    assert_eq!(act_equally(win(K, 4), win(I, 5)), Action::Leave);
    assert_eq!(act_equally(win(K, 5), win(I, 5)), Action::Update);
    let reverse = resolve(
        (ContainerId(I), win(I, 5)),
        (ContainerId(K), win(K, 5)),
        |_| Ordering::Equal,
    );
    assert_eq!(reverse, Action::Leave);
}

#[test]
fn row_2_the_sender_knows_its_own_bid_best() {
    assert_eq!(act_equally(win(K, 3), win(K, 5)), Action::Update);
}

#[test]
fn row_3_a_claim_replaces_a_third_winner_with_a_lower_bid_or_older_news() {
    assert_eq!(act_equally(win(K, 5), win(M, 4)), Action::Update);
    assert_eq!(act_equally(win(K, 5), win(M, 5)), Action::Update);
    assert_eq!(act_equally(win(K, 4), win(M, 5)), Action::Leave);
    assert_eq!(act_equally(win(K, 5), win(1, 5)), Action::Leave);
    assert_eq!(act(win(K, 4), win(M, 5), &[M], &[]), Action::Update);
    assert_eq!(act(win(K, 4), win(M, 5), &[], &[M]), Action::Leave);
}

#[test]
fn row_4_a_claim_on_a_request_node_without_a_winner_is_believed_whatever_its_bid() {
    assert_eq!(act_equally(win(K, -3), None), Action::Update);
}

#[test]
fn row_5_nothing_changes_if_both_name_the_receiver() {
    assert_eq!(act(win(I, 9), win(I, 4), &[K, M], &[]), Action::Leave);
}

#[test]
fn row_6_the_winner_is_reset_if_each_names_the_other() {
    assert_eq!(act_equally(win(I, 9), win(K, 4)), Action::Reset);
}

#[test]
fn row_7_a_receiver_named_in_error_keeps_its_winner_unless_that_is_outdated() {
    assert_eq!(act_equally(win(I, 9), win(M, 4)), Action::Leave);
    assert_eq!(act(win(I, 9), win(M, 4), &[M], &[]), Action::Reset);
    assert_eq!(act(win(I, 9), win(M, 4), &[], &[M]), Action::Leave);
}

#[test]
fn row_8_the_receiver_knows_that_it_is_not_the_winner() {
    assert_eq!(act(win(I, 9), None, &[K, M], &[]), Action::Leave);
}

#[test]
fn row_9_a_third_node_replaces_the_receiver_only_with_later_news_and_a_better_bid() {
    assert_eq!(act(win(M, 5), win(I, 4), &[M], &[]), Action::Update);
    assert_eq!(act(win(M, 4), win(I, 5), &[M], &[]), Action::Leave);
    assert_eq!(act_equally(win(M, 5), win(I, 4)), Action::Leave);
    assert_eq!(
        act(win(M, 5), win(I, 5), &[M], &[]),
        Action::Leave,
        "the receiver is the lower node"
    );
    assert_eq!(act(win(1, 5), win(I, 5), &[1], &[]), Action::Update);
}

#[test]
fn row_10_the_sender_names_a_third_node_instead_of_itself() {
    assert_eq!(act(win(M, 3), win(K, 5), &[M], &[]), Action::Update);
    assert_eq!(act_equally(win(M, 3), win(K, 5)), Action::Reset);
    assert_eq!(act(win(M, 3), win(K, 5), &[], &[M]), Action::Reset);
}

#[test]
fn row_11_of_two_bids_by_one_node_the_later_news_counts() {
    assert_eq!(act(win(M, 3), win(M, 5), &[M], &[]), Action::Update);
    assert_eq!(act_equally(win(M, 3), win(M, 5)), Action::Leave);
    assert_eq!(act(win(M, 3), win(M, 5), &[], &[M]), Action::Leave);
}

#[test]
fn row_12_later_news_decides_between_two_third_nodes() {
    let low = win(M, 3);
    let high = win(N, 5);
    assert_eq!(
        act(low, high, &[M, N], &[]),
        Action::Update,
        "later news of both, so the bids do not matter"
    );
    assert_eq!(
        act(win(M, 6), high, &[M], &[]),
        Action::Update,
        "later news of the sender's winner, and a better bid"
    );
    assert_eq!(
        act(low, high, &[M], &[]),
        Action::Leave,
        "later news of the sender's winner, but a lower bid"
    );
    assert_eq!(act(win(M, 6), high, &[M], &[N]), Action::Update);
    assert_eq!(
        act(low, high, &[N], &[M]),
        Action::Reset,
        "each has later news of the other's winner"
    );
    assert_eq!(
        act(low, high, &[N], &[]),
        Action::Update,
        "later news of the receiver's winner, equal news of the sender's"
    );
    assert_eq!(act_equally(win(M, 6), high), Action::Leave);
    assert_eq!(act(win(M, 6), high, &[], &[M, N]), Action::Leave);
}

#[test]
fn row_13_a_third_node_is_believed_if_the_news_of_it_is_later() {
    assert_eq!(act(win(M, 3), None, &[M], &[]), Action::Update);
    assert_eq!(act_equally(win(M, 3), None), Action::Leave);
}

#[test]
fn row_14_the_receiver_keeps_its_own_claim() {
    assert_eq!(act(None, win(I, 3), &[K, M], &[]), Action::Leave);
}

#[test]
fn row_15_the_sender_knows_that_it_is_not_the_winner() {
    assert_eq!(act_equally(None, win(K, 3)), Action::Update);
}

#[test]
fn row_16_a_third_node_is_forgotten_if_the_news_of_it_is_later() {
    assert_eq!(act(None, win(M, 3), &[M], &[]), Action::Update);
    assert_eq!(act_equally(None, win(M, 3)), Action::Leave);
}

#[test]
fn row_17_nothing_changes_if_neither_names_a_winner() {
    assert_eq!(act_equally(None, None), Action::Leave);
}
