//! Every change of a sampled node's view, from which charts colour the nodes.

use std::cmp::Reverse;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{ContainerId, Instance, RequestId};
use huddle_problem::outcome::{NodeView, RouteChange, View, ViewHistory};
use huddle_problem::plan::Nanos;
use indexmap::IndexMap;
use itertools::Itertools;
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::decided::DecidedView;
use super::holders::{Judgement, judge};

/// The history describes views until they have this many request nodes together.
const MAX_DESCRIBED_HOLDERS: usize = 20_000;

/// It describes this many however large the request is: more than any chart has colours.
const MIN_DESCRIBED_VIEWS: usize = 16;

/// The view of a node from some moment on; `None` if the node is down.
struct Entry {
    at: Nanos,
    node: ContainerId,
    view: Option<Arc<DecidedView>>,
}

#[derive(Default)]
pub struct ViewLog {
    /// In time order.
    entries: Vec<Entry>,
    /// When the log is full, a node keeps only its last entry in each span of this length.
    span: Nanos,
}

/// How prominent a view was.
#[derive(Clone, Copy, Default)]
struct Usage {
    /// The sum of the times for which nodes held it.
    held_for: u128,
    /// How many nodes hold it at the end.
    final_nodes: u32,
    /// When a node last adopted it.
    adopted_at: Nanos,
}

impl ViewLog {
    pub fn push(&mut self, at: Nanos, node: ContainerId, view: Option<Arc<DecidedView>>) {
        // In a live run, a sample can be a moment behind a crash that is already logged.
        let at = self.entries.last().map_or(at, |last| at.max(last.at));
        self.entries.push(Entry { at, node, view });
    }

    /// Ends a sample. Its entries come in an order that depends on how the run is divided among
    /// threads, so they are sorted.
    pub fn end_sample(&mut self, at: Nanos) {
        let earlier = self.entries.iter().rposition(|entry| entry.at < at);
        let first = earlier.map_or(0, |last| last + 1);
        self.entries[first..].order_by_key(|entry| (entry.at, entry.node));
        if self.entries.len() > ViewHistory::MAX_CHANGES {
            self.downsample();
        }
    }

    /// Drops a quarter of the entries or more. Those at time 0 say which nodes are sampled, so
    /// they have a span of their own.
    fn downsample(&mut self) {
        loop {
            let span = self.span.max(1);
            let mut seen = FxHashSet::default();
            self.entries.reverse();
            self.entries
                .retain(|entry| seen.insert((entry.node, entry.at.div_ceil(span))));
            self.entries.reverse();
            if self.entries.len() <= ViewHistory::MAX_CHANGES / 4 * 3 {
                return;
            }
            let end = self.entries.last().map_or(0, |last| last.at);
            self.span = span
                .saturating_mul(2)
                .max(end / ViewHistory::MAX_CHANGES as Nanos);
        }
    }

    /// The changes of each node's own route up to a moment.
    pub fn route_changes(&self, until: Nanos) -> Vec<RouteChange> {
        let mut latest: FxHashMap<ContainerId, Vec<RequestId>> = FxHashMap::default();
        let mut changes = Vec::new();
        for Entry { at, node, view } in self.entries.iter().take_while(|entry| entry.at <= until) {
            let route = view.as_ref().map(|view| view.stitching.route(*node));
            let route = route.unwrap_or_default();
            let latest = latest.entry(*node).or_default();
            if route != *latest {
                latest.clone_from(&route);
                changes.push(RouteChange {
                    at: *at,
                    node: *node,
                    route,
                });
            }
        }
        changes
    }

    /// The history up to a moment, with numbered views. `problem_at` gives the problem of a moment.
    #[expect(
        clippy::mutable_key_type,
        reason = "what a view caches is no part of its key"
    )]
    pub fn history<'a>(
        &self,
        until: Nanos,
        problem_at: impl Fn(Nanos) -> &'a Instance,
    ) -> ViewHistory {
        let mut views: IndexMap<(Key, Option<Judgement>), Usage, FxBuildHasher> =
            IndexMap::default();
        let empty = DecidedView::empty(problem_at(0));
        views.insert((Key(&empty), None), Usage::default());
        // With one problem, equal views are worth the same, and only those that are described need
        // to be judged.
        let has_one_problem = std::ptr::eq(problem_at(0), problem_at(until));
        let mut judgements = FxHashMap::default();
        let mut latest: FxHashMap<ContainerId, usize> = FxHashMap::default();
        let mut changes: Vec<NodeView> = Vec::new();
        for Entry { at, node, view } in self.entries.iter().take_while(|entry| entry.at <= until) {
            let number = view.as_ref().map(|view| {
                let key = Key(view);
                let judgement = (!has_one_problem && !view.is_empty()).then(|| {
                    let problem = problem_at(*at);
                    *judgements
                        .entry((key, std::ptr::from_ref(problem)))
                        .or_insert_with(|| judge(problem, &view.stitching))
                });
                let entry = views.entry((key, judgement));
                let number = entry.index() as u32;
                entry.or_default().adopted_at = *at;
                number
            });
            if let Some(previous) = latest.get(node).map(|change| &mut changes[*change]) {
                if previous.view == number {
                    continue;
                }
                if previous.at == *at {
                    previous.view = number;
                    continue;
                }
                if let Some(view) = previous.view {
                    views[view as usize].held_for += u128::from(at - previous.at);
                }
            }
            latest.insert(*node, changes.len());
            changes.push(NodeView {
                at: *at,
                node: *node,
                view: number,
            });
        }
        for last in latest.values().map(|change| changes[*change]) {
            if let Some(view) = last.view {
                views[view as usize].held_for += u128::from(until - last.at);
                views[view as usize].final_nodes += 1;
            }
        }

        let requests = problem_at(Nanos::MAX).request.len();
        let described = (MAX_DESCRIBED_HOLDERS / requests.max(1)).max(MIN_DESCRIBED_VIEWS);
        // The result of a run may have spread only in its last moment, so it gets a place, too.
        let numbers = || 0..views.len();
        let most_common_at_the_end = numbers()
            .filter(|number| views[*number].final_nodes > 0)
            .k_smallest_by_key(MIN_DESCRIBED_VIEWS, |number| {
                (Reverse(views[*number].final_nodes), *number)
            });
        let held_longest = numbers().k_smallest_by_key(described, |number| {
            (Reverse(views[*number].held_for), *number)
        });
        let describe = |number: usize| {
            let ((Key(view), _), usage) = views
                .get_index(number)
                .expect("it is a position in the map");
            let mut stitching = view.stitching.clone();
            stitching.resize(requests);
            let Judgement { welfare, is_valid } = judge(problem_at(usage.adopted_at), &stitching);
            View {
                number: number as u32,
                stitching,
                welfare,
                is_valid,
            }
        };
        let views = most_common_at_the_end
            .chain(held_longest)
            .ordered()
            .dedup()
            .map(describe)
            .collect();
        ViewHistory { changes, views }
    }
}

/// A view in which unstitched request nodes do not count, so that it keeps its number if the request
/// grows.
#[derive(Clone, Copy)]
struct Key<'a>(&'a DecidedView);

impl PartialEq for Key<'_> {
    fn eq(&self, other: &Self) -> bool {
        let (own, others) = (&self.0.stitching, &other.0.stitching);
        self.0 == other.0
            || own.stitches().eq(others.stitches())
                && own.order() == others.order()
                && own.paths() == others.paths()
    }
}

impl Eq for Key<'_> {}

impl Hash for Key<'_> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
    }
}
