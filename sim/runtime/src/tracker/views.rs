//! The views that nodes hold now. Each view is stored once, with the number of its holders per
//! component.

use std::hash::BuildHasher;
use std::sync::Arc;

use huddle_problem::model::{Credits, Instance, Stitching};
use huddle_problem::random::mix;
use rustc_hash::{FxBuildHasher, FxHashMap};

/// A hash of a stitching that is the same in every run.
pub fn hash_of(stitching: &Stitching) -> u64 {
    mix(FxBuildHasher.hash_one(stitching))
}

pub struct View {
    pub stitching: Stitching,
    pub welfare: Credits,
    holders: u32,
    /// The holders in each component that has any.
    by_component: FxHashMap<u32, u32>,
}

impl View {
    /// Of equally common views, the one with the lowest rank leads.
    fn rank(&self) -> impl Ord + use<> {
        self.stitching.rank(self.welfare)
    }
}

pub struct Views {
    instance: Arc<Instance>,
    held: FxHashMap<Stitching, View>,
}

impl Views {
    /// No node holds a view yet.
    pub fn new(instance: &Arc<Instance>) -> Self {
        Self {
            instance: Arc::clone(instance),
            held: FxHashMap::default(),
        }
    }

    /// Changes the number of holders of a view in a component, and returns it. A view without
    /// holders is dropped.
    pub fn count(&mut self, stitching: &Stitching, component: u32, change: i32) -> u32 {
        let view = match self.held.get_mut(stitching) {
            Some(view) => view,
            None => self.held.entry(stitching.clone()).or_insert(View {
                stitching: stitching.clone(),
                welfare: self.instance.welfare(stitching),
                holders: 0,
                by_component: FxHashMap::default(),
            }),
        };
        view.holders = view.holders.strict_add_signed(change);
        let count = view
            .by_component
            .remove(&component)
            .unwrap_or(0)
            .strict_add_signed(change);
        if count > 0 {
            view.by_component.insert(component, count);
        } else if view.holders == 0 {
            self.held.remove(stitching);
        }
        count
    }

    /// Number of different views held.
    pub fn distinct(&self) -> usize {
        self.held.len()
    }

    /// Welfare, stitched request nodes and holders of the most common view. The welfare is that in
    /// an `earlier` problem, if one is given.
    pub fn leading(&self, earlier: Option<&Instance>) -> (Credits, usize, u32) {
        let views = || self.held.values();
        let most = views().map(|view| view.holders).max();
        let leading = views()
            .filter(|view| Some(view.holders) == most)
            .min_by_key(|view| view.rank());
        leading.map_or_else(
            Default::default,
            |View {
                 stitching,
                 welfare,
                 holders,
                 ..
             }| {
                // In a live run, a view can be a moment ahead of its sample.
                let earlier =
                    earlier.filter(|problem| stitching.entries().len() <= problem.request.len());
                (
                    earlier.map_or(*welfare, |problem| problem.welfare(stitching)),
                    stitching.stitched(),
                    *holders,
                )
            },
        )
    }

    /// For each component in which any node is up, its most common view and how many nodes hold it.
    pub fn leading_by_component(&self) -> FxHashMap<u32, (&View, u32)> {
        let mut leading = FxHashMap::default();
        for view in self.held.values() {
            for (&component, &count) in &view.by_component {
                let best = leading.entry(component).or_insert((view, count));
                if count > best.1 || (count == best.1 && view.rank() < best.0.rank()) {
                    *best = (view, count);
                }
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
