//! The last reassignments of a run under way.

use std::collections::VecDeque;

use huddle_problem::model::{ContainerId, RequestId};
use huddle_problem::outcome::HolderChange;
use huddle_problem::plan::Nanos;

/// The last reassignments of request nodes, at most [`Reassignments::MAX_CHANGES`], and the number
/// of all.
#[derive(Clone, Debug, Default)]
pub struct Reassignments {
    present: Vec<Option<ContainerId>>,
    last: VecDeque<HolderChange>,
    total: u64,
}

impl Reassignments {
    /// Most reassignments kept; the oldest are dropped.
    pub const MAX_CHANGES: usize = 200;

    /// The reassignments kept, oldest first. Times count from the start of the run.
    pub fn last(&self) -> impl ExactSizeIterator<Item = &HolderChange> {
        self.last.iter()
    }

    /// The number of all reassignments, including those dropped.
    pub fn total(&self) -> u64 {
        self.total
    }

    /// Records which holders have changed since the last call.
    pub(super) fn note(&mut self, at: Nanos, holders: &[Option<ContainerId>]) {
        if self.present.len() < holders.len() {
            self.present.resize(holders.len(), None);
        }
        for (position, (before, after)) in self.present.iter_mut().zip(holders).enumerate() {
            let from = std::mem::replace(before, *after);
            if from == *after {
                continue;
            }
            if self.last.len() == Self::MAX_CHANGES {
                self.last.pop_front();
            }
            self.last.push_back(HolderChange {
                at,
                request: RequestId::at(position),
                from,
                to: *after,
            });
            self.total += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_reassignments_are_dropped_but_still_counted() {
        let mut hands = Reassignments::default();
        let changes = Reassignments::MAX_CHANGES as u32 + 50;
        for change in 1..=changes {
            hands.note(change.into(), &[Some(ContainerId(change)), None]);
            hands.note(change.into(), &[Some(ContainerId(change)), None]);
        }
        assert_eq!(
            (hands.total(), hands.last().len()),
            (changes.into(), Reassignments::MAX_CHANGES)
        );
        let last = hands.last().last().unwrap();
        assert_eq!(
            (last.from, last.to),
            (Some(ContainerId(changes - 1)), Some(ContainerId(changes)))
        );
        assert_eq!(hands.last().next().unwrap().at, 51);
    }
}
