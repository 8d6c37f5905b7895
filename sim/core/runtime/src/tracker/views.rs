//! The views that nodes hold now, each with the number of its holders.

use std::collections::hash_map::Entry;
use std::hash::Hash;
use std::sync::Arc;

use huddle_problem::model::Instance;
use rustc_hash::FxHashMap;

use super::decided::DecidedView;

/// A view, and how many nodes hold it.
#[derive(Clone, Copy)]
pub struct HeldView<'a> {
    pub view: &'a Arc<DecidedView>,
    pub nodes: u32,
}

pub struct Views {
    instance: Arc<Instance>,
    /// In the whole container.
    holders: FxHashMap<Arc<DecidedView>, u32>,
    /// In each component. With only one, this would say the same.
    by_component: Option<FxHashMap<(u32, Arc<DecidedView>), u32>>,
}

impl Views {
    /// No node holds a view yet. Components are numbered from 0.
    pub fn new(instance: &Arc<Instance>, components: usize) -> Self {
        Self {
            instance: Arc::clone(instance),
            holders: FxHashMap::default(),
            by_component: (components > 1).then(FxHashMap::default),
        }
    }

    /// Changes the number of nodes that hold a view in a component.
    pub fn count(&mut self, view: &Arc<DecidedView>, component: u32, change: i32) {
        count(&mut self.holders, Arc::clone(view), change);
        if let Some(by_component) = &mut self.by_component {
            count(by_component, (component, Arc::clone(view)), change);
        }
    }

    /// The number of different views.
    pub fn distinct(&self) -> usize {
        self.holders.len()
    }

    /// The most common view that stitches anything; of several, the best.
    pub fn leading(&self) -> Option<HeldView<'_>> {
        let non_empty = || self.in_container().filter(|held| !held.view.is_empty());
        let most = non_empty().map(|held| held.nodes).max()?;
        non_empty()
            .filter(|held| held.nodes == most)
            .min_by(|one, other| one.view.compare(other.view, &self.instance))
    }

    /// The number of nodes that hold the leading view of their component.
    pub fn agreeing(&self) -> u32 {
        let Some(by_component) = &self.by_component else {
            let non_empty = self.in_container().filter(|held| !held.view.is_empty());
            return non_empty.map(|held| held.nodes).max().unwrap_or(0);
        };
        let mut most: FxHashMap<u32, u32> = FxHashMap::default();
        for ((component, view), nodes) in by_component {
            if !view.is_empty() {
                let most = most.entry(*component).or_default();
                *most = (*nodes).max(*most);
            }
        }
        most.values().sum()
    }

    /// For each component in which any node is up, its most common view. This may be the empty
    /// view: a run can end without a stitching.
    pub fn most_common_by_component(&self) -> FxHashMap<u32, HeldView<'_>> {
        let all: Vec<_> = match &self.by_component {
            Some(by_component) => by_component
                .iter()
                .map(|((component, view), &nodes)| (*component, HeldView { view, nodes }))
                .collect(),
            None => self.in_container().map(|held| (0, held)).collect(),
        };
        let mut most_common = FxHashMap::default();
        for (component, held) in all {
            let best = most_common.entry(component).or_insert(held);
            let is_better = || held.view.compare(best.view, &self.instance).is_lt();
            if held.nodes > best.nodes || held.nodes == best.nodes && is_better() {
                *best = held;
            }
        }
        most_common
    }

    fn in_container(&self) -> impl Iterator<Item = HeldView<'_>> {
        let held = self.holders.iter();
        held.map(|(view, &nodes)| HeldView { view, nodes })
    }
}

/// Changes a count. What nobody holds any more is dropped.
fn count<K: Hash + Eq>(counts: &mut FxHashMap<K, u32>, key: K, change: i32) {
    match counts.entry(key) {
        Entry::Vacant(entry) => {
            entry.insert(0_u32.strict_add_signed(change));
        }
        Entry::Occupied(mut entry) => {
            *entry.get_mut() = entry.get().strict_add_signed(change);
            if *entry.get() == 0 {
                entry.remove();
            }
        }
    }
}
