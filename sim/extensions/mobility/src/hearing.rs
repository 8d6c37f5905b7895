//! What entities know of the clusters. Nodes say at every beat to which cluster they belong; a node
//! that was silent for long is gone.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::mobility::Clusters;
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use itertools::Itertools;

use crate::history::History;
use huddle_problem::faults::FaultTimeline;

/// What changes for entities at one moment.
#[derive(Clone, Copy)]
enum ClusterChange {
    /// A node has another cluster head.
    Leader(ContainerId, Option<ContainerId>),
    /// A node has been silent for too long, or speaks again.
    Silent(ContainerId, bool),
}

/// The clusters as entities hear them, from 0 on.
pub fn hear(
    history: &History,
    timeline: &FaultTimeline,
    (interval, lost_after): (Nanos, Nanos),
    until: Nanos,
) -> Vec<Clusters> {
    let mut news: BTreeMap<Nanos, Vec<ClusterChange>> = BTreeMap::new();
    let next_beat = |at: Nanos| at.div_ceil(interval) * interval;
    for change in &history.changes {
        news.entry(next_beat(change.at))
            .or_default()
            .push(ClusterChange::Leader(change.node, change.leader));
    }
    for node in (0..history.at_start.len()).map(ContainerId::at) {
        // A node that goes down again before its next beat is not heard in between.
        let join = |one: (Nanos, Nanos), next: (Nanos, Nanos)| {
            if next_beat(one.1) >= next.0 {
                Ok((one.0, next.1))
            } else {
                Err((one, next))
            }
        };
        for (down, up) in timeline.outages(node).into_iter().coalesce(join) {
            // Nothing is sent in the moment in which a node goes down. Entities give it up at a
            // beat, which also tells them of a new cluster head.
            let silent = match down {
                0 => 0,
                _ => next_beat(next_beat(down).saturating_sub(interval) + lost_after),
            };
            let heard = if up == Nanos::MAX { up } else { next_beat(up) };
            if silent < heard {
                news.entry(silent)
                    .or_default()
                    .push(ClusterChange::Silent(node, true));
                news.entry(heard)
                    .or_default()
                    .push(ClusterChange::Silent(node, false));
            }
        }
    }
    let mut leader_of = history.at_start.clone();
    let mut is_silent = vec![false; leader_of.len()];
    let heard =
        |leader_of: &[Option<ContainerId>], is_silent: &[bool]| -> Arc<[Option<ContainerId>]> {
            let of = |(node, leader): (usize, &Option<ContainerId>)| {
                leader.filter(|leader| !is_silent[node] && !is_silent[leader.index()])
            };
            leader_of.iter().enumerate().map(of).collect()
        };
    let mut clusters = vec![Clusters {
        from: 0,
        head_of: heard(&leader_of, &is_silent),
    }];
    for (at, news) in news.into_iter().take_while(|(at, _)| *at <= until) {
        for news in news {
            match news {
                // It has restarted and only listens. After a short outage, what it said before
                // still counts.
                ClusterChange::Leader(node, None) if !is_silent[node.index()] => {}
                ClusterChange::Leader(node, leader) => leader_of[node.index()] = leader,
                ClusterChange::Silent(node, silent) => is_silent[node.index()] = silent,
            }
        }
        let heard = heard(&leader_of, &is_silent);
        if clusters.last().is_some_and(|last| last.head_of != heard) {
            clusters.retain(|clusters| clusters.from < at);
            clusters.push(Clusters {
                from: at,
                head_of: heard,
            });
        }
    }
    clusters
}
