//! The fewest nodes on which everything still runs.
//!
//! To find them is as hard as packing bins. This tries to take nodes away in blocks, those that
//! hold least first, and halves a block that is needed. What is left is often the best, but need
//! not be. So the answer also says how many nodes any solution needs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::directory::Directory;
use fixedbitset::FixedBitSet;
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{Composition, ContainerId, Enforce, RequestId};
use huddle_problem::wording::{counted, list};
use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use huddle_problem::workload::refusal::TAINT;
use indexmap::IndexMap;
use itertools::Itertools;

use super::drain::{self, Blocker};
use super::outage::Loss;
use super::{Answer, Case, Cluster, Error, Group, ORDERS, Variant, Verdict, lose, map_while};

/// The state of the nodes that can go.
pub(super) const NOT_NEEDED: &str = "not needed";

/// The most node groups that the sentence names.
const MAX_GROUPS: usize = 4;

/// In so many more orders the result of the search is tried.
const FRESH_ORDERS: u64 = 40;

/// Most blocks fail in one of so many orders. In these, each core tries a block of its own. On two
/// cores, that saves up to a third of the time.
const FIRST_ORDERS: usize = 2;

/// Finds nodes that can go together. One node of each of the places in `keep` stays, if possible
/// one without a taint. So do the control plane and the nodes that cannot be drained. If the search
/// is interrupted, the answer has the nodes that were found until then.
///
/// # Errors
/// When the question was interrupted before or after the search.
pub fn shrink(cluster: &Cluster, keep: &[Vec<ContainerId>]) -> Result<Answer, Error> {
    let before = cluster.run(&Variant::default())?;
    let keep = &keep
        .iter()
        .map(|place| without_taints(cluster, place))
        .collect_vec();
    let blockers = drain::blockers(cluster, &before);
    let control_plane =
        (0..cluster.container().len()).filter(|node| cluster.directory.is_control_plane(*node));
    let stay: FixedBitSet = control_plane
        .clone()
        .chain(blockers.keys().map(|node| node.index()))
        .collect();
    let needs = Needs::new(cluster, &before, &stay);
    let needs_at = |moment: &Cluster| {
        moment
            .run(&Variant::default())
            .map(|before| Needs::new(moment, &before, &stay))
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
        .ordered_by_cached_key(|node| (is_open(node), needs.used(&before, *node), Reverse(*node)));
    let is_alive =
        |place: &&Vec<ContainerId>| place.iter().any(|node| needs.stay.contains(node.index()));
    let places = keep.iter().filter(|place| !is_alive(place)).count();
    let least = (stay.count_ones(..) + all_needs().map(Needs::least).fold(places, Ord::max)).max(1);
    let all = cluster.container().len();
    let may_go = |tried: &[ContainerId]| {
        tried.len() < all
            && all_needs().all(|needs| needs.fit_without(tried, keep))
            && cluster.absent_without(tried).next().is_none()
    };
    let (gone, alike) = confirmed(cluster, nodes.collect(), may_go)?;
    let is_interrupted = cluster.control.is_cancelled();
    let variant = Variant::without(&gone);

    let outcome = if is_interrupted || gone.is_empty() {
        None
    } else {
        Some(cluster.run(&variant)?)
    };
    let moved = outcome
        .as_ref()
        .map(|it| cluster.caveats(it, cluster.displaced(it).0));
    let mut caveats = moved.unwrap_or_default();
    caveats
        .doubts
        .extend(cluster.contradiction(&before, |_| true));
    let doubtful = blockers.values().filter_map(|blocker| match blocker {
        Blocker::Doubtful(why) => Some(why.clone()),
        Blocker::Undrainable(_) => None,
    });
    // Nodes with doubtful pods stay, so what was found holds. But if nothing was, they may be why.
    caveats.doubts.extend(doubtful.filter(|_| gone.is_empty()));
    let verdict = caveats.verdict(true, false);

    let mut groups = by_node_group(cluster, &gone);
    let mut sentence = format!("Cannot tell which nodes can go: {}.", caveats.reason());
    if verdict == Verdict::Yes {
        let ends_daemon_set =
            !gone.is_empty() && lose::without_daemons(cluster, "these nodes", &gone).is_some();
        sentence = result_in_words(all, &groups, least, blockers.len(), ends_daemon_set);
        if is_interrupted {
            sentence += " The search was interrupted.";
        } else if !gone.is_empty() {
            sentence.extend(zone_loss(cluster, &before, &gone)?);
            sentence.extend(held_back(cluster, &variant)?);
        }
        sentence += &remarks(cluster, &before, &gone, &stay);
        if let nodes @ 1.. = control_plane.count() as u64 {
            sentence += &format!(" The control plane keeps its {}.", counted(nodes, "node"));
        }
    }
    groups.extend(blocked_nodes(cluster, &blockers));
    let numbers = [
        ("nodes", all),
        ("needed", all - gone.len()),
        ("bound", least),
    ];
    let case = Case::new("cluster", verdict, &numbers, groups, caveats, variant);
    cluster.answer("shrink", sentence, vec![case], &alike)
}

/// The nodes that can go, by node group. Without any, there is one empty group.
fn by_node_group(cluster: &Cluster, gone: &[ContainerId]) -> Vec<Group> {
    let container = cluster.container();
    let mut groups = BTreeMap::<Option<&str>, Group>::new();
    for node in container.nodes() {
        let name = cluster
            .directory
            .node_group(node.index())
            .filter(|_| !gone.is_empty());
        let group = groups.entry(name).or_insert_with(|| Group {
            of: name.map_or("nodes".to_owned(), |name| format!("node group {name}")),
            state: NOT_NEEDED.to_owned(),
            ..Group::default()
        });
        group.total += 1;
        if gone.contains(&node) {
            group.count += 1;
            group.names.push(container.name(node).to_owned());
        }
    }
    let mut groups = groups.into_values().collect_vec();
    groups.retain(|group| group.count > 0 || gone.is_empty());
    groups.order_by_key(|group| Reverse(group.count));
    for group in &mut groups {
        group.names.order();
    }
    groups
}

/// The nodes that have to stay, by reason.
fn blocked_nodes(cluster: &Cluster, blockers: &BTreeMap<ContainerId, Blocker>) -> Vec<Group> {
    let container = cluster.container();
    let by_reason = blockers
        .iter()
        .map(|(node, blocker)| (blocker, container.name(*node).to_owned()))
        .into_group_map();
    let groups = by_reason.into_iter().ordered().map(|(blocker, names)| {
        let (state, why) = match blocker {
            Blocker::Undrainable(why) => ("cannot be drained", why),
            Blocker::Doubtful(why) => ("not tried", why),
        };
        Group {
            of: "nodes".to_owned(),
            count: names.len() as u64,
            total: container.len() as u64,
            state: state.to_owned(),
            why: why.clone(),
            nearest: Vec::new(),
            names,
        }
    });
    groups.collect()
}

/// How many nodes can go, and how far that may be from the `least` that any solution needs.
fn result_in_words(
    all: usize,
    groups: &[Group],
    least: usize,
    blocked: usize,
    ends_daemon_set: bool,
) -> String {
    let gone: usize = groups.iter().map(|group| group.count as usize).sum();
    let left = all - gone;
    let mut words = match gone {
        0 if all == 1 => "No node can go: the only one is needed.".to_owned(),
        0 if least < all || blocked > 0 => "The search found no node that can go.".to_owned(),
        0 => format!("No node can go: all {all} are needed."),
        _ => {
            let shares = groups
                .iter()
                .map(|it| format!("{} of {} in {}", it.count, it.total, it.of));
            let is_telling = groups.len() <= MAX_GROUPS && groups[0].total < all as u64;
            let shares = if is_telling {
                format!(" ({})", list(&shares.collect_vec()))
            } else {
                String::new()
            };
            let exception = if ends_daemon_set {
                "except for DaemonSets, "
            } else {
                ""
            };
            format!(
                "{gone} of {all} nodes can go{shares}: {exception}everything runs on the other \
                 {left}."
            )
        }
    };
    if blocked > 0 {
        let nodes = counted(blocked as u64, "node");
        words += &format!(" This skips {nodes} that cannot safely be drained.");
    }
    match left.saturating_sub(least) {
        // The bound counts the nodes that were skipped, so it does not show that they are needed.
        0 if blocked > 0 => {}
        0 => words += " Fewer are not enough.",
        more => {
            let verb = if least == 1 { "is" } else { "are" };
            words += &format!(" At least {least} {verb} needed, so at best {more} more could go.");
        }
    }
    words
}

/// Whether a zone can still be lost once these nodes are gone; `None` if there are no zones.
fn zone_loss(
    cluster: &Cluster,
    before: &JobsOutcome,
    gone: &[ContainerId],
) -> Result<Option<String>, Error> {
    let zones = cluster.directory.nodes_by("zone").unwrap_or_default();
    if zones.len() < 2 {
        return Ok(None);
    }
    let mut undecided = None;
    for (zone, nodes) in zones {
        let left = nodes
            .into_iter()
            .map(ContainerId::at)
            .filter(|node| !gone.contains(node));
        let variant = Variant {
            lost: left.collect(),
            removed: gone.to_vec(),
            ..Variant::default()
        };
        if variant.lost.is_empty() {
            continue;
        }
        let domain = super::Domain::Labelled {
            label: "zone".to_owned(),
            value: zone.to_string(),
        };
        let case = lose::try_loss(cluster, before, &domain, &variant)?.case;
        match case.verdict {
            Verdict::No => {
                let outage = lose::outage_in_words(&case, &case.outages);
                return Ok(Some(format!(
                    " Afterwards, a zone cannot be lost: {outage}."
                )));
            }
            Verdict::CannotTell => undecided = undecided.or(case.doubts.into_iter().next()),
            Verdict::Yes => {}
        }
    }
    Ok(Some(match undecided {
        Some(why) => format!(" Whether a zone can be lost afterwards is undecided: {why}."),
        None => " Afterwards, any one zone can still be lost.".to_owned(),
    }))
}

/// Says so if pods stay pending while the drained nodes are still in the cluster.
fn held_back(cluster: &Cluster, variant: &Variant) -> Result<Option<String>, Error> {
    if !cluster
        .directory
        .owners
        .values()
        .any(|it| it.counts_lost_nodes)
    {
        return Ok(None);
    }
    let groups = lose::held_by_spread(cluster, &cluster.run(&variant.keeping_nodes())?, &[]);
    let pods = counted(groups.iter().map(|group| group.count).sum(), "pod");
    let owners = groups
        .iter()
        .map(|group| group.of.clone())
        .unique()
        .collect_vec();
    Ok(owners.first().map(|first| {
        let more = if owners.len() > 1 { " and others" } else { "" };
        format!(
            " Until these nodes are deleted, topology spread constraints hold back {pods} of \
             {first}{more}."
        )
    }))
}

/// What else one should know before these nodes go.
fn remarks(
    cluster: &Cluster,
    before: &JobsOutcome,
    gone: &[ContainerId],
    stay: &FixedBitSet,
) -> String {
    if gone.is_empty() {
        return String::new();
    }
    let mut words = lose::without_daemons(cluster, "these nodes", gone).unwrap_or_default();
    let is_kept =
        |node: &&usize| !gone.contains(&ContainerId::at(**node)) && !stay.contains(**node);
    if let nodes @ 1.. = cluster.directory.cordoned.iter().filter(is_kept).count() as u64 {
        words += &format!(" This keeps {}.", counted(nodes, "cordoned node"));
    }
    let waiting = before
        .jobs
        .iter()
        .filter(|record| record.state != JobState::Running);
    if let pods @ 1.. = waiting.count() as u64 {
        let pods = counted(pods, "waiting pod");
        words += &format!(" This leaves out {pods}, which may need some of these nodes.");
    }
    words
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
) -> Result<(Vec<ContainerId>, Vec<bool>), Error> {
    let mut orders = (0..ORDERS).collect_vec();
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
        let fresh = (next..next + FRESH_ORDERS).collect_vec();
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
) -> Result<Vec<ContainerId>, Error> {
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
fn all_run_in(cluster: &Cluster, gone: &[ContainerId], orders: &[u64]) -> Result<bool, Error> {
    for moment in cluster.moments() {
        for &order in orders {
            let variant = Variant {
                order,
                ..Variant::without(gone)
            };
            let outcome = moment.run(&variant)?;
            if !moment.displaced(&outcome).1.is_empty() || gets_stuck(moment, &variant)? {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// Whether a drain takes a workload down or waits for its budget for ever. Cordoned nodes still
/// count for topology spread constraints, so the replacements of evicted pods may stay pending.
fn gets_stuck(cluster: &Cluster, variant: &Variant) -> Result<bool, Error> {
    // One order is enough, since the skew hardly depends on it.
    if variant.order > 0
        || !cluster
            .directory
            .owners
            .values()
            .any(|it| it.counts_lost_nodes)
    {
        return Ok(false);
    }
    let loss = Loss {
        cluster,
        outcome: &cluster.run(&variant.keeping_nodes())?,
        nodes: &variant.lost,
        stranded: &[],
        held: &Default::default(),
    };
    Ok(!loss.outages().is_empty())
}

/// The first of some orders of pods in which not everything runs without these nodes.
fn first_failure(
    cluster: &Cluster,
    gone: &[ContainerId],
    orders: &[u64],
) -> Result<Option<u64>, Error> {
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
    fn new(cluster: &Cluster, before: &JobsOutcome, stay: &FixedBitSet) -> Self {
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
            .ordered()
        {
            let kind = &workload.kinds[number as usize];
            let is_apart = kind.relations.iter().any(|relation| {
                relation.enforce == Enforce::Hard
                    && matches!(relation.composition, Composition::Diff)
                    && relation.kinds.contains(&number)
            });
            for (demand, task) in kind.demands.iter().zip(0..) {
                let base = |node| kind.base(container.attributes_of(node), RequestId(task));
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
        Self {
            amounts: container.nodes().map(amounts).collect(),
            stay: stay.clone(),
            sets,
        }
    }

    /// How much of the cluster a node gives to pods, in billionths of the resource of which they
    /// take most.
    fn used(&self, before: &JobsOutcome, node: ContainerId) -> u64 {
        let amounts = &self.amounts[node.index()];
        let free = &before.free_capacities[node.index()];
        let used = |(resource, amount): (usize, &u64)| {
            let all = self.total(0..self.amounts.len(), resource);
            u128::from(amount.saturating_sub(free.amount(resource))) * 1_000_000_000 / all.max(1)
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
        needs.order_by_key(|(least, set)| (set.count_ones(..), Reverse(*least)));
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
                .ordered()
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
