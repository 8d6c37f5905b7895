//! Compares the groups of a `share`: the known bidders with one value of its attribute.
//!
//! graph_stitcher values a group by a walk of its own, without boosts, over the links between the
//! group's nodes. That walk begins at the first of them, and never meets those that are connected to
//! it only through other groups. So a group is worth the best base bid on each member among the nodes
//! that this walk reaches.

use std::collections::BTreeMap;

use huddle_model::{ContainerId, Credits, RequestId, Value};
use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::table::{Profile, Table};

/// How a group compares with the others.
pub enum Standing {
    /// It lacks a bid on some member.
    Incomplete,
    /// No group is worth more, and none that was heard of earlier as much.
    Best,
    Beaten,
}

/// The nodes of a group.
type Group<'a> = BTreeMap<ContainerId, &'a Profile>;

/// The standing of the group with the value `own`.
pub fn standing(table: &Table, members: &[RequestId], attribute: &str, own: &Value) -> Standing {
    let mut groups: IndexMap<&Value, Group, FxBuildHasher> = IndexMap::default();
    for entry in table.in_order_of_learning() {
        if let Some(value) = entry.profile.labels.get(attribute) {
            let group = groups.entry(value).or_default();
            group.insert(entry.node(), &entry.profile);
        }
    }

    let mut is_complete = false;
    let mut best: Option<(&Value, Credits)> = None;
    for (value, group) in groups {
        let Some(worth) = worth(group, members) else {
            continue;
        };
        is_complete |= value == own;
        if best.is_none_or(|(_, most)| most < worth) {
            best = Some((value, worth));
        }
    }
    match best {
        Some((value, _)) if value == own => Standing::Best,
        _ if is_complete => Standing::Beaten,
        _ => Standing::Incomplete,
    }
}

/// What a group is worth; `None` if it lacks a bid on some member.
fn worth(mut unreached: Group, members: &[RequestId]) -> Option<Credits> {
    let (_, first) = unreached.pop_first()?;
    let mut reached = vec![first];
    let mut next = 0;
    while let Some(profile) = reached.get(next).copied() {
        let neighbours = profile.neighbours.iter();
        reached.extend(neighbours.filter_map(|neighbour| unreached.remove(neighbour)));
        next += 1;
    }
    let best_bid = |member| {
        let bids = reached.iter().filter_map(|it| it.shared_bids.get(member));
        bids.copied().max()
    };
    members.iter().map(best_bid).sum()
}
