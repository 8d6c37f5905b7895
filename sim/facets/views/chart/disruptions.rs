//! What the faults of a run leave behind.

use std::collections::BTreeSet;

use huddle_record::{Disruption, Summary};
use itertools::Itertools;

/// Whether a list is too short to have been cut.
fn is_whole(disruptions: &[Disruption]) -> bool {
    disruptions.len() < Summary::MAX_DISRUPTIONS
}

/// The nodes that are down in the end; none if the list does not reach that far.
pub fn stopped(disruptions: &[Disruption]) -> BTreeSet<&str> {
    let latest = disruptions
        .iter()
        .rev()
        .filter(|_| is_whole(disruptions))
        .unique_by(|one| one.node.as_deref());
    latest
        .filter(|one| one.what.is_loss())
        .filter_map(|one| one.node.as_deref())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_record::Change;

    #[test]
    fn nodes_that_have_not_returned_are_down_in_the_end() {
        let change = |at_ms, what, node: &str| Disruption {
            at_ms,
            what,
            node: Some(node.to_owned()),
            links: 0,
            partition: None,
            until_ms: None,
            recovery_ms: None,
            invalid_after_ms: None,
        };
        let all = [
            change(2.0, Change::Crashes, "A"),
            change(3.0, Change::Continues, "A"),
            change(4.0, Change::Crashes, "B"),
            change(5.0, Change::Crashes, "A"),
            change(6.0, Change::Starts, "A"),
        ];
        assert_eq!(stopped(&all), BTreeSet::from(["B"]));
    }
}
