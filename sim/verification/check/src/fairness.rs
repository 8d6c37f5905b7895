//! Proves that a run can stay on the cycles of a component only if something that is pending never
//! happens.
//!
//! Under `classic`, for example, two nodes answer each other for as long as an earlier message
//! between them is in flight. That is a cycle in the graph, but every run leaves it when that
//! message arrives.
//!
//! Take a fair run that stays in a component for ever. A node that has macro steps again and again
//! receives all its messages in these macro steps. So if every transition leaves the same message
//! to a node waiting, that node has a last macro step. Its transitions are removed, and the cycles
//! that remain are examined in the same way. A node without macro steps must be able to become
//! quiescent.

use huddle_problem::model::ContainerId;

use super::cycle::on_cycles;

/// Messages to a node that have the same effect there, which is given by its hash.
pub type MessageClass = (ContainerId, u128);

/// A macro step within a component.
pub struct Transition {
    /// The positions of the states before and after it in the component.
    pub states: (u32, u32),
    /// The node that has the macro step.
    pub node: ContainerId,
    /// The messages that are in flight before it, and all of which are still in flight afterwards,
    /// with the same effect.
    pub waiting: Vec<MessageClass>,
    /// The other nodes that cannot become quiescent without a macro step, and all of whose messages
    /// are waiting.
    pub stuck: Vec<ContainerId>,
}

/// Whether a fair run may take these transitions for ever. `false` is a proof that none does.
pub fn may_be_fair(transitions: &[Transition]) -> bool {
    let mut open = on_cycles(transitions.iter().collect(), |one| one.states);
    while let Some(part) = open.pop() {
        // A fair run delivers these messages, so their receivers cannot take macro steps here for
        // ever.
        let starved = in_all(&part, |one| &one.waiting);
        let mut possible = part.clone();
        possible.retain(|one| starved.iter().all(|(node, _)| *node != one.node));
        if possible.len() < part.len() {
            open.extend(on_cycles(possible, |one| one.states));
        } else if in_all(&part, |one| &one.stuck).is_empty() {
            // No node is kept waiting throughout, so there is no argument against this cycle.
            return true;
        }
    }
    false
}

/// What is in a list of each of these transitions, of which there is at least one.
fn in_all<'a, T: PartialEq>(part: &[&'a Transition], list: fn(&Transition) -> &[T]) -> Vec<&'a T> {
    list(part[0])
        .iter()
        .filter(|item| part.iter().all(|one| list(one).contains(item)))
        .collect()
}
