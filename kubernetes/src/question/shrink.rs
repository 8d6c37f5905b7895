//! The fewest nodes on which everything still runs.
//!
//! To find them is as hard as packing bins. This tries to take nodes away in blocks, those that
//! hold least first, and halves a block that is needed. What is left is often the best, but need
//! not be. So the answer also says how many nodes any solution needs.

use std::cmp::Reverse;
use std::io;

use crate::directory::Directory;
use fixedbitset::FixedBitSet;
use huddle_problem::model::{Composition, ContainerId, Enforce, RequestId};
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::TAINT;
use indexmap::IndexMap;
use itertools::Itertools;

use super::{Answer, Case, Cluster, Group, ORDERS, Variant, map_while};

/// In so many more orders the result of the search is tried.
const FRESH_ORDERS: u64 = 40;

/// Most blocks fail in one of so many orders. In these, each core tries a block of its own. On two
/// cores, that saves up to a third of the time.
const FIRST_ORDERS: usize = 2;

/// Finds nodes that can go together. One node of each of the places in `keep` stays, if possible
/// one without a taint. So does the control plane. If the search is interrupted, the answer has the
/// nodes that were found until then.
///
/// # Errors
/// When the question was interrupted before or after the search.
pub fn shrink(cluster: &Cluster, keep: &[Vec<ContainerId>]) -> io::Result<Answer> {
    let before = cluster.run(&Variant::default())?;
    let keep = &keep
        .iter()
        .map(|place| without_taints(cluster, place))
        .collect_vec();
    let needs = Needs::new(cluster, &before);
    let needs_at = |moment: &Cluster| {
        moment
            .run(&Variant::default())
            .map(|before| Needs::new(moment, &before))
    };
    let other_needs: Vec<Needs> = cluster.other_moments.iter().map(needs_at).try_collect()?;
    let all_needs = || std::iter::once(&needs).chain(&other_needs);
    let nodes = cluster
        .container()
        .nodes()
        .filter(|node| !needs.stay.contains(node.index()));
    // Nodes that take no new pods go first.
    let Directory {
        not_ready,
        cordoned,
        ..
    } = cluster.directory();
    let is_open =
        |node: &ContainerId| [not_ready, cordoned].map(|closed| !closed.contains(&node.index()));
    let nodes = nodes
        .sorted_by_cached_key(|node| (is_open(node), needs.used(&before, *node), Reverse(*node)));
    let is_alive =
        |place: &&Vec<ContainerId>| place.iter().any(|node| needs.stay.contains(node.index()));
    let places = keep.iter().filter(|place| !is_alive(place)).count();
    let least =
        (needs.stay.count_ones(..) + all_needs().map(Needs::least).fold(places, Ord::max)).max(1);
    let all = cluster.container().len();
    let may_go = |tried: &[ContainerId]| {
        tried.len() < all
            && all_needs().all(|needs| needs.fit_without(tried, keep))
            && cluster.stranded(tried).next().is_none()
    };
    let (gone, alike) = confirmed(cluster, nodes.collect(), may_go)?;
    let left = all - gone.len();
    let mut sentence = match gone.len() {
        0 if all == 1 => "No node can go: the only one is needed.".to_owned(),
        0 if least < all => "The search found no node that can go.".to_owned(),
        0 => format!("No node can go: all {all} are needed."),
        1 => format!("1 of {all} nodes can go: everything runs on the other {left}."),
        gone => format!("{gone} of {all} nodes can go: everything runs on the other {left}."),
    };
    sentence += &match left.saturating_sub(least) {
        0 => " Fewer are not enough.".to_owned(),
        more => {
            let verb = if least == 1 { "is" } else { "are" };
            format!(" At least {least} {verb} needed, so at best {more} more could go.")
        }
    };
    if cluster.control.is_cancelled() {
        sentence += " The search was interrupted.";
    }
    if !gone.is_empty()
        && !cluster.control.is_cancelled()
        && cluster
            .directory()
            .owners
            .values()
            .any(|owner| owner.counts_lost_nodes)
        && let pods @ 1.. = super::lose::held_back(cluster, &gone, 0, &[])?
    {
        let pods = counted(pods as u64, "pod");
        sentence += &format!(
            " Until these nodes are deleted, topology spread constraints hold back {pods}, so a \
             drain may get stuck."
        );
    }
    sentence.extend(super::lose::without_daemons(cluster, "these nodes", &gone));
    let stays =
        |node: &&usize| !gone.contains(&ContainerId::at(**node)) && !needs.stay.contains(**node);
    if let nodes @ 1.. = cordoned.iter().filter(stays).count() as u64
        && !gone.is_empty()
    {
        sentence += &format!(" This keeps {}.", counted(nodes, "cordoned node"));
    }
    let waiting = before
        .jobs
        .iter()
        .filter(|record| record.state != JobState::Running)
        .count();
    if waiting > 0 && !gone.is_empty() {
        let pods = counted(waiting as u64, "waiting pod");
        sentence += &format!(" This leaves out {pods}, which may need some of these nodes.");
    }
    if let nodes @ 1.. = needs.stay.count_ones(..) as u64 {
        sentence += &format!(" The control plane keeps its {}.", counted(nodes, "node"));
    }
    let names = gone
        .iter()
        .map(|node| cluster.container().name(*node).to_owned())
        .sorted()
        .collect();
    let count = gone.len() as u64;
    let total = all as u64;
    let group = Group {
        of: "nodes".to_owned(),
        count,
        total,
        names,
        ..Group::default()
    };
    let numbers = [("nodes", all), ("needed", left), ("bound", least)];
    let case = Case::new(
        "cluster",
        true,
        &numbers,
        vec![group],
        Variant::without(&gone),
    );
    cluster.answer(["shrink", "not needed"], sentence, vec![case], &alike)
}

/// The nodes that have no taint and are not cordoned, or else those that are ready, or else all.
fn without_taints(cluster: &Cluster, nodes: &[ContainerId]) -> Vec<ContainerId> {
    let container = cluster.container();
    let taints = container
        .attributes()
        .filter(|name| name.starts_with(TAINT))
        .collect_vec();
    let is_open = |node: &ContainerId| {
        taints
            .iter()
            .all(|taint| container.attribute(*node, taint).is_none())
    };
    let is_ready = |node: &ContainerId| !cluster.directory.not_ready.contains(&node.index());
    nodes
        .iter()
        .copied()
        .max_set_by_key(|node| (is_ready(node), is_open(node)))
}

/// Those of some nodes that can go, and for each order that was tried whether everything ran
/// without them.
///
/// A search goes on until its own orders barely pass, so others often fail. Its result is therefore
/// tried in new orders. If one fails, the search is done again among the nodes found, with that
/// order too.
fn confirmed(
    cluster: &Cluster,
    mut gone: Vec<ContainerId>,
    may_go: impl Fn(&[ContainerId]) -> bool + Sync,
) -> io::Result<(Vec<ContainerId>, Vec<bool>)> {
    let mut orders = Vec::from_iter(0..ORDERS);
    let mut next = ORDERS;
    loop {
        let found = search(cluster, &gone, &orders, &may_go);
        if cluster.control.is_cancelled() && next > ORDERS {
            // What was found before is nearly right, and fails only in the newest order.
            return Ok((gone, (0..orders.len()).map(|order| order > 0).collect()));
        }
        gone = found?;
        if gone.is_empty() {
            return Ok((gone, vec![true; ORDERS as usize]));
        }
        let fresh = Vec::from_iter(next..next + FRESH_ORDERS);
        match first_failure(cluster, &gone, &fresh) {
            Ok(None) => return Ok((gone, vec![true; orders.len() + fresh.len()])),
            Ok(Some(order)) => orders.insert(0, order),
            Err(_) if cluster.control.is_cancelled() => {
                return Ok((gone, vec![true; orders.len()]));
            }
            Err(error) => return Err(error),
        }
        next += FRESH_ORDERS;
    }
}

/// Takes nodes away in blocks, as long as everything runs in all of these orders. `may_go` is a
/// quick test.
fn search(
    cluster: &Cluster,
    nodes: &[ContainerId],
    orders: &[u64],
    may_go: impl Fn(&[ContainerId]) -> bool + Sync,
) -> io::Result<Vec<ContainerId>> {
    let mut gone = Vec::new();
    let mut blocks = &with_halves(nodes)[..];
    let (first_orders, other_orders) = orders.split_at(FIRST_ORDERS);
    let mut try_all = || loop {
        let tried = |block| [&gone[..], block].concat();
        let fails = |block: &_| {
            let tried = tried(*block);
            let passes = may_go(&tried) && all_run_in(cluster, &tried, first_orders)?;
            Ok((!passes).then_some(()))
        };
        let [block, later @ ..] = &blocks[map_while(blocks, fails)?.len()..] else {
            return Ok(());
        };
        blocks = later;
        if first_failure(cluster, &tried(block), other_orders)?.is_none() {
            gone.extend(*block);
            blocks = &later[with_halves(block).len() - 1..];
        }
    };
    match try_all() {
        Err(error) if !cluster.control.is_cancelled() || gone.is_empty() => Err(error),
        _ => Ok(gone),
    }
}

/// A block of nodes, followed by its first half and then its second one, each with its own halves.
fn with_halves(block: &[ContainerId]) -> Vec<&[ContainerId]> {
    match block.split_at(block.len().div_ceil(2)) {
        (_, []) => vec![block],
        (first, second) => [vec![block], with_halves(first), with_halves(second)].concat(),
    }
}

/// Whether all pods of these nodes run again, in all of these orders and at all moments. It tries
/// them on one thread.
fn all_run_in(cluster: &Cluster, gone: &[ContainerId], orders: &[u64]) -> io::Result<bool> {
    for moment in cluster.moments() {
        for &order in orders {
            let outcome = moment.run(&Variant {
                order,
                ..Variant::without(gone)
            })?;
            if !moment.displaced(&outcome).1.is_empty() {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// The first of some orders of pods in which not everything runs without these nodes.
fn first_failure(
    cluster: &Cluster,
    gone: &[ContainerId],
    orders: &[u64],
) -> io::Result<Option<u64>> {
    let passed = map_while(orders, |order| {
        Ok(all_run_in(cluster, gone, &[*order])?.then_some(()))
    })?;
    Ok(orders.get(passed.len()).copied())
}

/// What nodes have, and what pods need that can only run on some of them.
struct Needs {
    /// For each node, the amounts of all resources.
    amounts: Vec<Vec<u64>>,
    /// The nodes that stay in any case.
    stay: FixedBitSet,
    /// For sets of nodes, what the pods need that can run nowhere else, and how many nodes pods
    /// take that avoid each other.
    sets: IndexMap<FixedBitSet, (Vec<u64>, usize)>,
}

impl Needs {
    fn new(cluster: &Cluster, before: &JobsOutcome) -> Self {
        let workload = cluster.workload();
        let container = cluster.container();
        let resources = 0..workload.resources.len();
        let amounts = |node| {
            resources
                .clone()
                .map(|resource| workload.amount(resource, container, node))
                .collect()
        };
        let running = before
            .jobs
            .iter()
            .filter(|record| record.state == JobState::Running);
        let mut sets: IndexMap<FixedBitSet, (Vec<u64>, usize)> = IndexMap::new();
        for (number, copies) in running
            .counts_by(|record| record.job.kind)
            .into_iter()
            .sorted()
        {
            let kind = &workload.kinds[number as usize];
            let is_apart = kind.relations.iter().any(|relation| {
                relation.enforce == Enforce::Hard
                    && matches!(relation.composition, Composition::Diff)
                    && relation.kinds.contains(&number)
            });
            for (demand, task) in kind.demands.iter().zip(0..) {
                let base = kind.bases(container, RequestId(task));
                let mut set = FixedBitSet::with_capacity(container.len());
                set.extend(container.nodes().positions(|node| base(node).is_some()));
                // Pods stay where they run, also if no new one may start there.
                set.extend(kind.running.iter().map(|node| node.index()));
                let (needed, apart) = sets
                    .entry(set)
                    .or_insert_with(|| (vec![0; resources.len()], 0));
                for (sum, amount) in needed.iter_mut().zip(demand) {
                    *sum += amount * copies as u64;
                }
                // Pods that already share a node may go on doing so.
                let sharing = kind.running.len() - kind.running.iter().unique().count();
                *apart = if is_apart {
                    copies.saturating_sub(sharing)
                } else {
                    0
                }
                .max(*apart)
                .max(1);
            }
        }
        let stay = (0..container.len())
            .filter(|node| cluster.directory.is_control_plane(*node))
            .collect();
        Self {
            amounts: container.nodes().map(amounts).collect(),
            stay,
            sets,
        }
    }

    /// How much of the cluster a node gives to pods, in billionths of the resource of which they
    /// take most.
    fn used(&self, before: &JobsOutcome, node: ContainerId) -> u64 {
        let amounts = &self.amounts[node.index()];
        let room = &before.free_capacities[node.index()];
        let used = |(resource, amount): (usize, &u64)| {
            let all = self.total(0..self.amounts.len(), resource);
            u128::from(amount.saturating_sub(room.amount(resource))) * 1_000_000_000 / all.max(1)
        };
        amounts.iter().enumerate().map(used).max().unwrap_or(0) as u64
    }

    /// What some nodes have of a resource together.
    fn total(&self, nodes: impl Iterator<Item = usize>, resource: usize) -> u128 {
        nodes
            .map(|node| u128::from(self.amounts[node][resource]))
            .sum()
    }

    /// Whether all amounts are enough without some nodes, and each of the places in `keep` still
    /// has one. This is quicker to see than whether everything runs.
    fn fit_without(&self, gone: &[ContainerId], keep: &[Vec<ContainerId>]) -> bool {
        let gone: FixedBitSet = gone.iter().map(|node| node.index()).collect();
        let is_alive =
            |place: &Vec<ContainerId>| place.iter().any(|node| !gone.contains(node.index()));
        let mut sets = self
            .sets
            .iter()
            .map(|(set, needs)| (set.difference(&gone).collect_vec(), needs));
        keep.iter().all(is_alive)
            && sets.all(|(left, (needed, apart))| {
                let has = (0..).map(|resource| self.total(left.iter().copied(), resource));
                left.len() >= *apart
                    && needed
                        .iter()
                        .zip(has)
                        .all(|(needed, has)| has >= u128::from(*needed))
            })
    }

    /// So many nodes any solution has besides those that stay: the sum over sets that share none,
    /// or the most that one set needs.
    fn least(&self) -> usize {
        let mut needs = self
            .sets
            .keys()
            .map(|set| (self.least_of(set), set))
            .collect_vec();
        let most = needs.iter().map(|(least, _)| *least).max().unwrap_or(0);
        needs.sort_by_key(|(least, set)| (set.count_ones(..), Reverse(*least)));
        let mut taken = FixedBitSet::with_capacity(self.amounts.len());
        let mut apart = 0;
        for (least, set) in needs {
            if set.is_disjoint(&taken) {
                taken.union_with(set);
                apart += least;
            }
        }
        most.max(apart)
    }

    /// So many nodes of a set hold the pods that can run only there, besides those that stay.
    fn least_of(&self, set: &FixedBitSet) -> usize {
        let within = self
            .sets
            .iter()
            .filter(|(other, _)| other.is_subset(set))
            .collect_vec();
        let resources = self.amounts.first().map_or(0, Vec::len);
        let enough = |resource: usize| {
            let needed: u128 = within
                .iter()
                .map(|(_, (needed, _))| u128::from(needed[resource]))
                .sum();
            let there = self.total(set.intersection(&self.stay), resource);
            // The largest nodes are added, one after the other, as long as something is missing.
            let amounts = set
                .difference(&self.stay)
                .map(|node| u128::from(self.amounts[node][resource]));
            let before = amounts
                .sorted()
                .rev()
                .scan(there, |sum, more| Some(std::mem::replace(sum, *sum + more)));
            before.take_while(|sum| *sum < needed).count()
        };
        let apart = within
            .iter()
            .map(|(_, (_, apart))| *apart)
            .max()
            .unwrap_or(0);
        let apart = apart.saturating_sub(set.intersection_count(&self.stay));
        (0..resources).map(enough).max().unwrap_or(0).max(apart)
    }
}
