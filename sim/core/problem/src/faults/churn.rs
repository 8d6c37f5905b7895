//! Random faults at a given rate (a Poisson process). Gaps, victims and durations are sampled
//! independently of each other.

use std::collections::BTreeMap;

use crate::model::order::{OrderItems, OrderSlice};
use crate::model::{Container, ContainerId};
use crate::plan::faults::{Churn, ChurnKind, Fault, FaultEvent};
use crate::plan::{Nanos, SECOND};
use crate::random::{Purpose, below, draw, exponential, sample_distribution};
use itertools::Itertools;

use super::FaultError;

/// Limits for all entries of a scenario together: sampled faults, and nodes cut off by sampled
/// partitions.
pub const MAX_GENERATED: usize = 1_000_000;
pub const MAX_CUT_OFF: usize = 20_000_000;

/// What is left of these limits.
pub struct Allowance {
    faults: usize,
    cut_off: usize,
}

impl Default for Allowance {
    fn default() -> Self {
        Self {
            faults: MAX_GENERATED,
            cut_off: MAX_CUT_OFF,
        }
    }
}

impl Allowance {
    /// Counts a fault.
    fn take(&mut self, fault: &Fault) -> Result<(), FaultError> {
        self.faults = self
            .faults
            .checked_sub(1)
            .ok_or(FaultError::TooManyEvents)?;
        if let Fault::Partition(side) = fault {
            let rest = self.cut_off.checked_sub(side.len());
            self.cut_off = rest.ok_or(FaultError::TooManyPartitionedNodes)?;
        }
        Ok(())
    }
}

/// The faults of one entry, in time order. `entry` is its position, so that entries sample
/// independently.
///
/// # Errors
/// If they exceed the limits.
pub fn faults(
    churn: &Churn,
    entry: usize,
    container: &Container,
    seed: u64,
    allowance: &mut Allowance,
) -> Result<Vec<FaultEvent>, FaultError> {
    let mut events = Vec::new();
    let mut at = churn.from as f64;
    let nodes: Vec<ContainerId> = if churn.nodes.is_empty() {
        container.nodes().collect()
    } else {
        churn.nodes.clone()
    };
    // Each link is as likely as any other, however many links its ends have. A node is a pair with
    // itself.
    let candidates: Vec<(ContainerId, ContainerId)> = match churn.kind {
        ChurnKind::Link => {
            let ends = |node: &ContainerId| {
                let node = *node;
                container
                    .neighbours(node)
                    .iter()
                    .map(move |other| (node.min(*other), node.max(*other)))
            };
            nodes.iter().flat_map(ends).ordered().dedup().collect()
        }
        ChurnKind::OneLink(from, to) => vec![(from, to)],
        _ => nodes.iter().map(|node| (*node, *node)).collect(),
    };
    for number in 0.. {
        let bits = |what: u64| draw(seed, Purpose::Churn, entry as u64, number << 3 | what);
        at += exponential(bits(0)) * SECOND as f64 / churn.per_second;
        if at >= churn.until as f64 || candidates.is_empty() {
            break;
        }
        let generated = candidates[below(candidates.len() as u64, bits(1)) as usize];
        let fault = fault(&churn.kind, generated, container, bits(2));
        allowance.take(&fault)?;
        let lasts = churn
            .lasts
            .as_ref()
            .map(|lasts| sample_distribution(lasts, bits(3)));
        events.push(FaultEvent {
            at: at as Nanos,
            fault,
            lasts,
        });
    }
    Ok(events)
}

/// The fault at a sampled node, or of the link to its `neighbour`.
fn fault(
    kind: &ChurnKind,
    (node, neighbour): (ContainerId, ContainerId),
    container: &Container,
    bits: u64,
) -> Fault {
    match kind {
        ChurnKind::Crash { memory: false } => Fault::Crash(node),
        ChurnKind::Crash { memory: true } => Fault::Pause(node),
        ChurnKind::Leave => Fault::Leave(node),
        ChurnKind::Link | ChurnKind::OneLink(..) => Fault::LinkDown(node, neighbour),
        ChurnKind::Partition { hops } => Fault::Partition(within(container, node, *hops)),
        ChurnKind::Attribute { name, values } => {
            let value = values[below(values.len() as u64, bits) as usize].clone();
            Fault::Attributes {
                node,
                values: BTreeMap::from([(name.clone(), Some(value))]),
            }
        }
    }
}

/// The nodes within this many hops along edges, in ascending order. Shortcuts do not count: which
/// nodes are close together does not depend on the gossip overlay.
fn within(container: &Container, node: ContainerId, hops: u32) -> Vec<ContainerId> {
    let reached = container.by_hops(node, |link| !container.is_shortcut(link));
    let mut near: Vec<_> = reached
        .take_while(|(_, away)| *away <= hops)
        .map(|(node, _)| node)
        .collect();
    near.order();
    near
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::ContainerBuilder;

    #[test]
    fn all_links_fail_equally_often() {
        // A link to a leaf was once sampled three times as often as the one between the two hubs.
        let mut builder = ContainerBuilder::default();
        let nodes: Vec<ContainerId> = (0..10)
            .map(|node| builder.node(format!("n{node}")))
            .collect();
        for node in 1..10 {
            builder.undirected(nodes[usize::from(node > 5)], nodes[node]);
        }
        let kind = ChurnKind::Link;
        let nodes = Vec::new();
        let churn = Churn {
            per_second: 9_000.0,
            from: 0,
            until: SECOND,
            kind,
            lasts: None,
            nodes,
        };
        let events = faults(&churn, 0, &builder.build(), 7, &mut Allowance::default()).unwrap();
        let counts = events
            .iter()
            .counts_by(|event| format!("{:?}", event.fault));
        assert!(
            counts.len() == 9 && counts.values().all(|count| (880..1_120).contains(count)),
            "{counts:?}"
        );
    }

    fn generated(kind: ChurnKind, mut allowance: Allowance) -> Result<usize, FaultError> {
        let mut builder = ContainerBuilder::default();
        let nodes: Vec<ContainerId> = (0..10)
            .map(|node| builder.node(format!("n{node}")))
            .collect();
        for pair in nodes.windows(2) {
            builder.undirected(pair[0], pair[1]);
        }
        let churn = Churn {
            per_second: 100.0,
            from: 0,
            until: SECOND,
            kind,
            lasts: None,
            nodes: Vec::new(),
        };
        faults(&churn, 0, &builder.build(), 7, &mut allowance).map(|events| events.len())
    }

    #[test]
    fn links_fail_at_their_rate_although_most_nodes_have_none() {
        let mut builder = ContainerBuilder::default();
        let nodes: Vec<ContainerId> = (0..10)
            .map(|node| builder.node(format!("n{node}")))
            .collect();
        builder.undirected(nodes[0], nodes[1]);
        let kind = ChurnKind::Link;
        let churn = Churn {
            per_second: 1_000.0,
            from: 0,
            until: SECOND,
            kind,
            lasts: None,
            nodes: Vec::new(),
        };
        let count = faults(&churn, 0, &builder.build(), 7, &mut Allowance::default())
            .unwrap()
            .len();
        assert!((900..1_100).contains(&count), "{count}");
    }

    #[test]
    fn too_many_faults_are_refused_instead_of_truncated() {
        let crash = || ChurnKind::Crash { memory: false };
        let count = generated(crash(), Allowance::default()).unwrap();
        assert!((50..200).contains(&count), "{count}");
        assert_eq!(
            generated(
                crash(),
                Allowance {
                    faults: count,
                    cut_off: 0
                }
            ),
            Ok(count)
        );
        let few = generated(
            crash(),
            Allowance {
                faults: count - 1,
                cut_off: 0,
            },
        )
        .unwrap_err();
        assert_eq!(few, FaultError::TooManyEvents);
        let whole = ChurnKind::Partition { hops: 9 };
        let count = generated(
            whole.clone(),
            Allowance {
                faults: count,
                cut_off: 10 * count,
            },
        )
        .unwrap();
        let wide = generated(
            whole,
            Allowance {
                faults: count,
                cut_off: 10 * count - 1,
            },
        )
        .unwrap_err();
        assert_eq!(wide, FaultError::TooManyPartitionedNodes);
    }
}
