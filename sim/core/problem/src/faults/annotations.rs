//! Says in words what happens to nodes and links, all at one moment together.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::order::{OrderItems, OrderSlice};
use crate::model::{Container, ContainerId, Value};
use crate::plan::Nanos;
use crate::wording::subject;
use rustc_hash::FxHashSet;

use super::partitions::cut_off;
use super::timeline::{FaultTimeline, Step};

/// What happens to some nodes or links at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultAnnotation {
    /// Since the start of the run.
    pub at: Nanos,
    /// What happens, such as `zone a crashes (4 nodes)`.
    pub text: String,
    /// Whether something is taken away that jobs may have been using.
    pub is_loss: bool,
    /// To which nodes it happens; none if it happens to links.
    pub nodes: Vec<ContainerId>,
}

/// What happens to a node, in the order in which it is told.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum NodeChange {
    Crashes,
    Leaves,
    /// It goes down after it was drained.
    Stops,
    Drained,
    Shrinks,
    Starts,
    Continues,
    Filled,
    Grows,
}

impl NodeChange {
    /// After one name, and after several.
    fn words(self) -> [&'static str; 2] {
        match self {
            Self::Crashes => ["crashes", "crash"],
            Self::Leaves => ["leaves", "leave"],
            Self::Stops => ["goes down", "go down"],
            Self::Drained => ["is drained", "are drained"],
            Self::Shrinks => ["has less", "have less"],
            Self::Starts => ["returns", "return"],
            Self::Continues => ["continues", "continue"],
            Self::Filled => ["takes jobs again", "take jobs again"],
            Self::Grows => ["has more", "have more"],
        }
    }

    fn is_loss(self) -> bool {
        matches!(
            self,
            Self::Crashes | Self::Leaves | Self::Drained | Self::Shrinks
        )
    }
}

/// All that happens in a run, by time. `resources` are the attributes that jobs use.
pub fn annotations(
    timeline: &FaultTimeline,
    container: &Container,
    resources: &[&str],
) -> Vec<FaultAnnotation> {
    let mut known = vec![0; container.len()];
    let mut down: BTreeSet<ContainerId> = container
        .nodes()
        .filter(|node| !timeline.is_present_at_start(*node))
        .collect();
    let amounts = |problem: usize, node: ContainerId| -> Vec<f64> {
        let container = &timeline.problems()[problem].container;
        let amount = |name: &&str| {
            container
                .attribute(node, name)
                .and_then(Value::number)
                .unwrap_or(0.0)
        };
        resources.iter().map(amount).collect()
    };
    let is_drained = |amounts: &[f64]| amounts.iter().all(|amount| *amount == 0.0);
    let mut all = Vec::new();
    for steps in timeline.steps().chunk_by(|one, other| one.at == other.at) {
        let at = steps[0].at;
        let mut changes = BTreeMap::<NodeChange, Vec<ContainerId>>::new();
        let returned: FxHashSet<_> = steps
            .iter()
            .filter(|it| matches!(it.step, Step::Up { .. }))
            .map(|it| it.node)
            .collect();
        for step in steps {
            let node = step.node;
            let before = amounts(known[step.node.index()], step.node);
            let change = match step.step {
                // A node that never had anything, such as a router, is still missed.
                Step::Down { .. } if is_drained(&before) && !is_drained(&amounts(0, node)) => {
                    NodeChange::Stops
                }
                Step::Down { leaves: true } => NodeChange::Leaves,
                Step::Down { leaves: false } => NodeChange::Crashes,
                Step::Up { memory: true } => NodeChange::Continues,
                Step::Up { memory: false } => NodeChange::Starts,
                Step::ProblemChanged(problem) => {
                    known[node.index()] = problem as usize;
                    let now = amounts(problem as usize, node);
                    match (is_drained(&before), is_drained(&now)) {
                        _ if returned.contains(&node) || now == before => continue,
                        (false, true) => NodeChange::Drained,
                        (true, false) => NodeChange::Filled,
                        _ if now.iter().zip(&before).any(|(now, before)| now < before) => {
                            NodeChange::Shrinks
                        }
                        _ => NodeChange::Grows,
                    }
                }
            };
            match step.step {
                Step::Down { .. } => drop(down.insert(node)),
                Step::Up { .. } => drop(down.remove(&node)),
                Step::ProblemChanged(_) => {}
            }
            changes.entry(change).or_default().push(node);
        }
        for (change, mut nodes) in changes {
            let is_gone = matches!(
                change,
                NodeChange::Crashes | NodeChange::Leaves | NodeChange::Stops
            );
            // The same can happen to a node twice in one moment.
            let mut hit = FxHashSet::default();
            nodes.retain(|node| hit.insert(*node));
            let is_hit =
                |node: ContainerId| hit.contains(&node) || (is_gone && down.contains(&node));
            let (who, is_one, count) = named(container, &nodes, resources, is_hit);
            let [one, many] = change.words();
            let text = format!("{who} {}{count}", if is_one { one } else { many });
            all.push(FaultAnnotation {
                at,
                text,
                is_loss: change.is_loss(),
                nodes,
            });
        }
    }
    let mut partitions = partitions(timeline, container, resources);
    for (at, (failed, restored)) in timeline.link_changes() {
        for (links, words, is_loss) in [
            (failed, ["fails", "fail"], true),
            (restored, ["works again", "work again"], false),
        ] {
            if links > 0 {
                let text = if is_loss && let Some(text) = partitions.remove(&at) {
                    text
                } else if links == 1 {
                    format!("1 link {}", words[0])
                } else {
                    format!("{links} links {}", words[1])
                };
                all.push(FaultAnnotation {
                    at,
                    text,
                    is_loss,
                    nodes: Vec::new(),
                });
            }
        }
    }
    all.order_by_key(|annotation| annotation.at);
    all
}

/// The moments at which failing links cut nodes off from most others, each with words such as `zone
/// a is cut off (4 nodes)`. `resources` are the attributes that jobs use.
pub fn partitions(
    timeline: &FaultTimeline,
    container: &Container,
    resources: &[&str],
) -> BTreeMap<Nanos, String> {
    let cut_off = cut_off(timeline, container);
    let mut texts = BTreeMap::new();
    for at in cut_off.keys() {
        let separated = newly_cut_off(&cut_off, *at);
        if !separated.is_empty() {
            let is_hit = |node| separated.binary_search(&node).is_ok();
            let (who, is_one, count) = named(container, &separated, resources, is_hit);
            let verb = if is_one { "is" } else { "are" };
            texts.insert(*at, format!("{who} {verb} cut off{count}"));
        }
    }
    texts
}

/// The nodes that are [`cut_off`] from a moment on, and were not before.
fn newly_cut_off(cut_off: &BTreeMap<Nanos, Vec<ContainerId>>, at: Nanos) -> Vec<ContainerId> {
    let mut nodes = cut_off.get(&at).cloned().unwrap_or_default();
    if let Some((_, before)) = cut_off.range(..at).next_back() {
        nodes.retain(|node| before.binary_search(node).is_err());
    }
    nodes
}

/// The most values of an attribute by which nodes are named.
const MAX_VALUES: usize = 3;

/// What some nodes are called: their names, or the values of an attribute that they and no others
/// have; whether that is one thing; and how many nodes that are, unless it is said.
fn named(
    container: &Container,
    nodes: &[ContainerId],
    resources: &[&str],
    is_hit: impl Fn(ContainerId) -> bool,
) -> (String, bool, String) {
    if let [node] = nodes {
        return (subject(container.name(*node)), true, String::new());
    }
    // Of several attributes that fit, the zone says most.
    let names = container
        .attributes()
        .filter(|name| !resources.contains(name));
    let shared = names
        .ordered_by_key(|name| !name.ends_with("zone"))
        .find_map(|name| {
            let value = |node: &ContainerId| container.attribute(*node, name);
            let mut values: Vec<&Value> = Vec::new();
            for node in nodes {
                let own = value(node)?;
                if !values.contains(&own) {
                    values.push(own);
                }
                if values.len() > MAX_VALUES {
                    return None;
                }
            }
            let has_one = |node: &ContainerId| value(node).is_some_and(|own| values.contains(&own));
            let is_exact =
                values.len() < nodes.len() && container.nodes().filter(has_one).all(&is_hit);
            // The domain before the name of a label says little.
            let name = name.rsplit('/').next().unwrap_or(name);
            let is_one = values.len() == 1;
            let values: Vec<String> = values.into_iter().map(Value::to_string).collect();
            let count = format!(" ({} nodes)", nodes.len());
            is_exact.then(|| (format!("{name} {}", values.join(", ")), is_one, count))
        });
    match shared {
        Some(shared) => shared,
        None if nodes.len() <= 3 => {
            let names: Vec<&str> = nodes.iter().map(|node| container.name(*node)).collect();
            (names.join(", "), false, String::new())
        }
        None => (format!("{} nodes", nodes.len()), false, String::new()),
    }
}
