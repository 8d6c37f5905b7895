//! The views that nodes hold now. Each view is stored once, with the number of its holders per component.

use std::hash::BuildHasher;
use std::sync::Arc;

use huddle_problem::model::{Credits, Instance, Stitching};
use huddle_problem::random::mix;
use rustc_hash::{FxBuildHasher, FxHashMap};
use slab::Slab;

/// Position of a view in the table. It is reused once no node holds the view.
type ViewId = u32;

/// A hash of a stitching that is the same in every run.
pub fn hash_of(stitching: &Stitching) -> u64 {
    mix(FxBuildHasher.hash_one(stitching))
}

pub struct View {
    pub stitching: Stitching,
    pub welfare: Credits,
    holders: u32,
}

impl View {
    /// Of equally common views, the one with the lowest rank leads.
    fn rank(&self) -> impl Ord + use<> {
        self.stitching.rank(self.welfare)
    }
}

pub struct Views {
    instance: Arc<Instance>,
    table: Slab<View>,
    ids: FxHashMap<Stitching, ViewId>,
    /// By component and view.
    counts: FxHashMap<(u32, ViewId), u32>,
}

impl Views {
    /// No node holds a view yet.
    pub fn new(instance: &Arc<Instance>) -> Self {
        let (table, ids, counts) = Default::default();
        Self { instance: Arc::clone(instance), table, ids, counts }
    }

    /// The id of a view. Adds the view if it is new.
    fn enter(&mut self, stitching: &Stitching) -> ViewId {
        if let Some(id) = self.ids.get(stitching) {
            return *id;
        }
        let welfare = self.instance.welfare(stitching);
        let id = self.table.insert(View { stitching: stitching.clone(), welfare, holders: 0 }) as ViewId;
        self.ids.insert(stitching.clone(), id);
        id
    }

    /// Changes the number of holders of a view in a component, and returns it. A view without holders leaves the table.
    pub fn count(&mut self, stitching: &Stitching, component: u32, change: i32) -> u32 {
        let id = self.enter(stitching);
        let view = &mut self.table[id as usize];
        view.holders = view.holders.strict_add_signed(change);
        if view.holders == 0 {
            self.ids.remove(&self.table.remove(id as usize).stitching);
        }
        let count = self.counts.entry((component, id)).or_default();
        *count = count.strict_add_signed(change);
        let count = *count;
        if count == 0 {
            self.counts.remove(&(component, id));
        }
        count
    }

    /// Number of different views held.
    pub fn distinct(&self) -> usize {
        self.ids.len()
    }

    /// Welfare, stitched request nodes and holders of the most common view.
    pub fn leading(&self) -> (Credits, usize, u32) {
        let views = || self.table.iter().map(|(_, view)| view);
        let most = views().map(|view| view.holders).max();
        let leading = views().filter(|view| Some(view.holders) == most).min_by_key(|view| view.rank());
        leading.map_or_else(Default::default, |view| (view.welfare, view.stitching.stitched(), view.holders))
    }

    /// For each component in which any node is up, its most common view and how many nodes hold it.
    pub fn leading_by_component(&self) -> FxHashMap<u32, (&View, u32)> {
        let mut leading = FxHashMap::default();
        for (&(component, id), &count) in &self.counts {
            let view = &self.table[id as usize];
            let best = leading.entry(component).or_insert((view, count));
            if count > best.1 || (count == best.1 && view.rank() < best.0.rank()) {
                *best = (view, count);
            }
        }
        leading
    }

    /// The same components, with the hashes of these views.
    pub fn leading_hashes(&self) -> Vec<(u32, u64)> {
        self.leading_by_component()
            .into_iter()
            .map(|(component, (view, _))| (component, hash_of(&view.stitching)))
            .collect()
    }
}
