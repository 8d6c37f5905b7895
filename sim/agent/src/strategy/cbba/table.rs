//! Table I of the paper: how a receiver changes its belief about a request node after a message.
//!
//! Of equal bids, the lower node's wins everywhere. The paper compares two time stamps that may be
//! equal and leaves that case open (both agents name other winners). Here the receiver follows the
//! sender if the sender has later news of the receiver's winner and no older news of its own.

use std::cmp::Ordering;

use huddle_problem::model::ContainerId;

use self::Winner::{Nobody, Receiver, Sender, Third};
use super::belief::Win;

/// What the receiver does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// It takes the sender's belief.
    Update,
    /// It believes that there is no winner.
    Reset,
    /// It keeps its own belief.
    Leave,
}

/// Decides what the receiver does. `said` is the sender's belief and `held` the receiver's.
/// `freshness` compares their news of a node: `Greater` if the sender's is later (s_km > s_im).
pub fn resolve(
    (sender, said): (ContainerId, Option<Win>),
    (receiver, held): (ContainerId, Option<Win>),
    freshness: impl Fn(ContainerId) -> Ordering,
) -> Action {
    let knows_later = |win: Win| freshness(win.node) == Ordering::Greater;
    let update_if = |condition| {
        if condition {
            Action::Update
        } else {
            Action::Leave
        }
    };
    let named = |belief: Option<Win>| match belief {
        None => Nobody,
        Some(win) if win.node == sender => Sender(win),
        Some(win) if win.node == receiver => Receiver(win),
        Some(win) => Third(win),
    };
    match (named(said), named(held)) {
        // Rows 1 to 4.
        (Sender(said), Receiver(held)) => update_if(said.beats(&held)),
        (Sender(said), Third(held)) => update_if(knows_later(held) || said.beats(&held)),
        (Sender(_), Sender(_) | Nobody) => Action::Update,
        // Rows 5 to 8.
        (Receiver(_), Sender(_)) => Action::Reset,
        (Receiver(_), Third(held)) if knows_later(held) => Action::Reset,
        (Receiver(_), _) => Action::Leave,
        // Rows 9 to 13.
        (Third(said), Receiver(held)) => update_if(knows_later(said) && said.beats(&held)),
        (Third(said), Sender(_)) if knows_later(said) => Action::Update,
        (Third(_), Sender(_)) => Action::Reset,
        (Third(said), Third(held)) if said.node == held.node => update_if(knows_later(said)),
        (Third(said), Third(held)) if knows_later(held) && freshness(said.node).is_lt() => {
            Action::Reset
        }
        (Third(said), Third(held)) => {
            update_if(knows_later(held) || (knows_later(said) && said.beats(&held)))
        }
        (Third(said), Nobody) => update_if(knows_later(said)),
        // Rows 14 to 17.
        (Nobody, Sender(_)) => Action::Update,
        (Nobody, Third(held)) => update_if(knows_later(held)),
        (Nobody, Receiver(_) | Nobody) => Action::Leave,
    }
}

/// The winner that a belief names.
enum Winner {
    Sender(Win),
    Receiver(Win),
    Third(Win),
    Nobody,
}

#[cfg(test)]
mod tests;
