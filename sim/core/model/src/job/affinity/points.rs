//! The node scores of the Kubernetes scheduler, which takes the node with the most points.
//!
//! A node has up to 100 points for what it has free (`NodeResourcesFit`), and as many for an even
//! use of its resources (`NodeResourcesBalancedAllocation`); that is its bid. Preferences come on
//! top. Those of one sort are added up, scaled to 100 for the best of all nodes that may run the
//! job, and multiplied by a factor:
//!
//! | soft conditions | factor | plugin of the scheduler |
//! |---|---|---|
//! | `not_exists`, `not_in` | 3 | `TaintToleration`: each one that is not met counts the same |
//! | others on attributes | 2 | `NodeAffinity` |
//! | `spread` | 2 | `PodTopologySpread` |
//! | `same`, `share`, `diff`, `nshare` | 2 | `InterPodAffinity`: those of jobs that run count, too, and a hard `same` or `share` of theirs as one of weight 1 |
//!
//! All is rounded as it is there (kubernetes/pkg/scheduler/framework/plugins, version 1.34).

use std::sync::Arc;

use super::{NOWHERE, Peer, Sort, View};
use crate::job::{Kind, Relation};
use crate::{AttributeCondition, AttributesRef, Condition, ContainerId, Credits, Enforce, Test};

const MAX_SCORE: i64 = 100;
const TAINTS: i64 = 3;
const NODES: i64 = 2;
const SPREAD: i64 = 2;
const JOBS: i64 = 2;

/// How well a node meets the preferences of a kind.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Preference {
    /// The number of soft taints that the kind does not tolerate.
    pub avoided: u32,
    /// The total weight of the preferred node affinities that the node matches.
    pub met: u32,
}

/// The soft conditions of a kind on attributes, with their weights.
pub(super) fn soft_conditions(kind: &Kind) -> impl Iterator<Item = (&AttributeCondition, u32)> {
    kind.conditions
        .iter()
        .filter_map(Condition::as_attribute)
        .filter_map(|condition| match condition.enforce {
            Enforce::Soft(weight) => Some((condition, weight.to_f64().round() as u32)),
            Enforce::Hard => None,
        })
}

/// How well a node meets the preferences of a kind.
pub(super) fn preference(kind: &Kind, node: AttributesRef) -> Preference {
    let mut preference = Preference::default();
    for (condition, weight) in soft_conditions(kind) {
        let is_met = condition.test.passes(node.get(&condition.attribute));
        match condition.test {
            Test::NotExists | Test::NotIn(_) => preference.avoided += u32::from(!is_met),
            _ if is_met => preference.met += weight,
            _ => {}
        }
    }
    preference
}

/// The preferences of a kind, evaluated for each node; `None` if it has none.
pub(super) fn preferences(kind: &Kind, nodes: &[Peer]) -> Option<Arc<[Preference]>> {
    let has_any = soft_conditions(kind).next().is_some();
    let of_node = |node: &Peer| preference(kind, node.attributes);
    has_any.then(|| nodes.iter().map(of_node).collect())
}

/// Affinity is symmetric: for each kind, the preferences that running jobs of other kinds have
/// about it.
pub(super) fn mirrored(kinds: &[Arc<Kind>]) -> Vec<Vec<Relation>> {
    let mut mirrored = vec![Vec::new(); kinds.len()];
    for (number, kind) in kinds.iter().enumerate() {
        for relation in &kind.relations {
            let enforce = match (Sort::of(&relation.composition), relation.enforce) {
                (Some(Sort::Near | Sort::Apart), Enforce::Soft(weight)) => Enforce::Soft(weight),
                (Some(Sort::Near), Enforce::Hard) => Enforce::Soft(Credits::ONE),
                _ => continue,
            };
            for other in &relation.kinds {
                let composition = relation.composition.clone();
                mirrored[*other as usize].push(Relation {
                    kinds: vec![number as u32],
                    composition,
                    enforce,
                });
            }
        }
    }
    mirrored
}

/// As `numFeasibleNodesToFind` in kubernetes/pkg/scheduler/schedule_one.go, version 1.34.
pub(super) fn max_nodes_to_score(nodes: usize) -> usize {
    const LEAST: usize = 100;
    let percent = 50_usize.saturating_sub(nodes / 125).max(5);
    if nodes < LEAST {
        nodes
    } else {
        (nodes * percent / 100).max(LEAST)
    }
}

/// The points of nodes that may run a job, in the same order.
#[inline]
pub(super) fn points(
    view: &View,
    preferences: Option<&[Preference]>,
    open: &[(ContainerId, Credits)],
) -> Vec<i64> {
    let mut points: Vec<i64> = open
        .iter()
        .map(|(_, credits)| credits.micros() / Credits::ONE.micros())
        .collect();
    if let Some(preferences) = preferences {
        let preferences = open.iter().map(|(node, _)| preferences[node.index()]);
        let (avoided, met) = preferences.clone().fold((0, 0), |(avoided, met), it| {
            (it.avoided.max(avoided), it.met.max(met))
        });
        let share = |own: u32, most: u32| {
            if own == 0 {
                0
            } else {
                MAX_SCORE * i64::from(own) / i64::from(most)
            }
        };
        for (points, preference) in points.iter_mut().zip(preferences) {
            *points += TAINTS * (MAX_SCORE - share(preference.avoided, avoided))
                + NODES * share(preference.met, met);
        }
    }
    let mut add = |factor: i64, more: Vec<i64>| {
        for (points, more) in points.iter_mut().zip(more) {
            *points += factor * more;
        }
    };
    let soft = |is: fn(Sort) -> bool| -> Vec<usize> {
        let all = view.affinities.iter().enumerate();
        let soft =
            all.filter(|(_, affinity)| affinity.enforce != Enforce::Hard && is(affinity.sort));
        soft.map(|(position, _)| position).collect()
    };
    let spread = soft(|sort| matches!(sort, Sort::Spread(_)));
    if !spread.is_empty() {
        add(SPREAD, evenness(view, &spread, open));
    }
    let company = soft(|sort| matches!(sort, Sort::Near | Sort::Apart));
    if !company.is_empty() {
        add(JOBS, companions(view, &company, open));
    }
    points
}

/// The score of `PodTopologySpread`: the fewer jobs are in a place, the better. Conditions with
/// many places weigh more.
fn evenness(view: &View, spread: &[usize], open: &[(ContainerId, Credits)]) -> Vec<i64> {
    let spread = spread
        .iter()
        .map(|position| (&view.affinities[*position], &view.counts[*position][..]));
    // A node that lacks a place gets no points, and does not count for the others.
    let mut crowds = vec![Some(0.0); open.len()];
    for (affinity, _) in spread.clone().filter(|(affinity, _)| affinity.needs_place) {
        for (crowd, (node, _)) in crowds.iter_mut().zip(open) {
            crowd.take_if(|_| affinity.places.of(*node) == NOWHERE);
        }
    }
    for (affinity, counts) in spread {
        let Sort::Spread(skew) = affinity.sort else {
            continue;
        };
        let of_nodes = &affinity.places.of_nodes[..];
        let places = open.iter().map(|(node, _)| of_nodes[node.index()] as usize);
        // All nodes without the attribute count as one place, the last.
        let mut is_open = vec![false; counts.len() + 1];
        for (place, crowd) in places.clone().zip(&crowds) {
            is_open[place.min(counts.len())] |= crowd.is_some();
        }
        let weight = libm::log(f64::from(
            is_open.into_iter().map(u32::from).sum::<u32>() + 2,
        ));
        for (place, crowd) in places.zip(&mut crowds) {
            if let (Some(crowd), Some(count)) = (crowd, counts.get(place)) {
                *crowd += f64::from(*count) * weight + f64::from(skew - 1);
            }
        }
    }
    // No crowd is negative, so this rounds as `f64::round` does.
    let crowds: Vec<Option<i64>> = crowds
        .into_iter()
        .map(|crowd| Some((crowd? + 0.5) as i64))
        .collect();
    let (least, most) = crowds
        .iter()
        .flatten()
        .fold((i64::MAX, 0), |(least, most), it| {
            (least.min(*it), most.max(*it))
        });
    let points = |crowd: Option<i64>| match crowd {
        None => 0,
        Some(_) if most == 0 => MAX_SCORE,
        Some(crowd) => MAX_SCORE * (most + least - crowd) / most,
    };
    crowds.into_iter().map(points).collect()
}

/// The score of `InterPodAffinity`: the weights of affinities to jobs in a place, minus those of
/// anti-affinities.
fn companions(view: &View, company: &[usize], open: &[(ContainerId, Credits)]) -> Vec<i64> {
    let sum = |node: ContainerId| -> i64 {
        let worth = |position: &usize| {
            let affinity = &view.affinities[*position];
            let Enforce::Soft(weight) = affinity.enforce else {
                return 0;
            };
            let weight = weight.to_f64().round() as i64 * i64::from(view.count(*position, node));
            if affinity.sort == Sort::Near {
                weight
            } else {
                -weight
            }
        };
        company.iter().map(worth).sum()
    };
    let sums: Vec<i64> = open.iter().map(|(node, _)| sum(*node)).collect();
    let [least, most] = [sums.iter().min(), sums.iter().max()].map(|it| it.copied().unwrap_or(0));
    let points = |sum: i64| match most - least {
        0 => 0,
        range => (MAX_SCORE as f64 * ((sum - least) as f64 / range as f64)) as i64,
    };
    sums.into_iter().map(points).collect()
}
