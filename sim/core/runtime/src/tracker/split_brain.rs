//! Measures split brain: live nodes in different partitions hold the same request node, each by
//! its own view.
//!
//! A partition is a connected component of the nodes that are up and the links that work. Within
//! one, several nodes also hold a request node until they hear of each other. That is how every
//! auction begins, and does not count.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use huddle_problem::faults::FaultTimeline;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Components, ContainerId, Instance, RequestId, Stitching};
use huddle_problem::outcome::{HeldTwice, SplitBrain};
use huddle_problem::plan::Nanos;
use itertools::Itertools;

pub struct SplitBrainMeter {
    instance: Arc<Instance>,
    /// When links are down; `None` if none ever is.
    faults: Option<Arc<FaultTimeline>>,
    /// The moments after `now` at which links fail or work again.
    link_changes: VecDeque<Nanos>,
    down: BTreeSet<ContainerId>,
    /// `None` if they have changed since they were needed last.
    partitions: Option<Components>,
    /// By request node, the nodes that hold it by their own views.
    holders: BTreeMap<RequestId, BTreeSet<ContainerId>>,
    /// The time up to which everything is measured.
    now: Nanos,
    /// The spans that reach up to `now`.
    open: BTreeMap<RequestId, HeldTwice>,
    measured: SplitBrain,
}

impl SplitBrainMeter {
    /// For nodes that are all up, and hold nothing.
    pub fn new(instance: &Arc<Instance>, faults: Option<&Arc<FaultTimeline>>) -> Self {
        let link_changes = faults.map(|faults| faults.link_changes());
        Self {
            instance: Arc::clone(instance),
            faults: faults.cloned(),
            link_changes: link_changes.unwrap_or_default().into_keys().collect(),
            down: BTreeSet::new(),
            partitions: None,
            holders: BTreeMap::new(),
            now: 0,
            open: BTreeMap::new(),
            measured: SplitBrain::default(),
        }
    }

    /// The view of a node changes. A node without one is down.
    pub fn change_view(
        &mut self,
        at: Nanos,
        node: ContainerId,
        before: Option<&Stitching>,
        after: Option<&Stitching>,
    ) {
        self.advance(at);
        for request in held_by(node, before) {
            self.holders.entry(request).or_default().remove(&node);
        }
        for request in held_by(node, after) {
            self.holders.entry(request).or_default().insert(node);
        }
        let has_come_or_gone = match after {
            Some(_) => self.down.remove(&node),
            None => self.down.insert(node),
        };
        if has_come_or_gone {
            self.partitions = None;
        }
    }

    /// Whether any request node is held in several partitions at a moment, which is the latest so far.
    pub fn is_split(&mut self, at: Nanos) -> bool {
        self.advance(at);
        !self.held_twice().is_empty()
    }

    pub fn finish(mut self, ended_at: Nanos) -> SplitBrain {
        self.advance(ended_at);
        self.measured.spans.extend(self.open.into_values());
        keep_longest(&mut self.measured.spans);
        let spans = &mut self.measured.spans;
        spans.order_by_key(|span| (span.from, span.request));
        self.measured
    }

    fn advance(&mut self, until: Nanos) {
        while let Some(change) = self.link_changes.pop_front_if(|at| *at <= until) {
            self.measure(change);
            self.partitions = None;
        }
        self.measure(until);
    }

    /// Measures the time from `now` on, in which neither holders nor partitions change.
    fn measure(&mut self, until: Nanos) {
        if until <= self.now {
            return;
        }
        let mut ended = std::mem::take(&mut self.open);
        for (request, holders) in self.held_twice() {
            let mut from = self.now;
            if let Entry::Occupied(span) = ended.entry(request)
                && span.get().holders == holders
            {
                from = span.remove().from;
            }
            let span = HeldTwice {
                request,
                from,
                until,
                holders,
            };
            self.open.insert(request, span);
        }
        if !self.open.is_empty() {
            self.measured.duration += until - self.now;
        }
        self.measured.spans.extend(ended.into_values());
        if self.measured.spans.len() > 2 * SplitBrain::MAX_SPANS {
            keep_longest(&mut self.measured.spans);
        }
        self.now = until;
    }

    /// The request nodes that are held in several partitions, each with a holder in each of these.
    fn held_twice(&mut self) -> Vec<(RequestId, Vec<ContainerId>)> {
        let mut held_twice = Vec::new();
        let container = &self.instance.container;
        for (request, holders) in self.holders.iter().filter(|(_, all)| all.len() > 1) {
            let partitions = self.partitions.get_or_insert_with(|| {
                let is_cut = |link, faults: &FaultTimeline| {
                    faults.is_cut(container, link, self.now, self.now)
                };
                Components::survivors(
                    container,
                    |node| !self.down.contains(&node),
                    |link| !self.faults.as_ref().is_some_and(|it| is_cut(link, it)),
                )
            });
            if partitions.all().len() < 2 {
                break;
            }
            let apart = holders.iter().unique_by(|node| partitions.of(**node));
            let apart = apart.take(HeldTwice::MAX_HOLDERS).copied().collect_vec();
            if apart.len() > 1 {
                held_twice.push((*request, apart));
            }
        }
        held_twice
    }
}

/// The request nodes that a node holds by its own view.
fn held_by(node: ContainerId, view: Option<&Stitching>) -> impl Iterator<Item = RequestId> {
    let stitches = view.into_iter().flat_map(Stitching::stitches);
    stitches.filter_map(move |(request, holder)| (holder == node).then_some(request))
}

fn keep_longest(spans: &mut Vec<HeldTwice>) {
    spans.order_by_key(|span| Reverse(span.until - span.from));
    spans.truncate(SplitBrain::MAX_SPANS);
}
