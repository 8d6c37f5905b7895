//! When the links that carry paths are down.

use huddle_problem::model::{Container, EdgeId, Path};
use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;

use huddle_problem::faults::FaultTimeline;

#[derive(Default)]
pub struct Cuts {
    /// For each link that ever fails, from when until when.
    spans: FxHashMap<EdgeId, Vec<(Nanos, Nanos)>>,
    /// When any link fails or works again, ascending.
    changes: Vec<Nanos>,
}

impl Cuts {
    pub fn of(faults: &FaultTimeline, container: &Container) -> Self {
        let mut spans = FxHashMap::default();
        for offer in container.link_offers() {
            let link = container.link(offer.from, offer.to);
            let cuts = link.map_or(&[][..], |link| faults.cuts(container, link));
            if !cuts.is_empty() {
                spans.insert(offer.id, cuts.to_vec());
            }
        }
        Self {
            spans,
            changes: faults.link_changes().into_keys().collect(),
        }
    }

    /// How often links have failed or returned by some moment.
    pub fn changes_by(&self, at: Nanos) -> usize {
        self.changes.partition_point(|change| *change <= at)
    }

    /// Whether a link of a path is down at a moment.
    pub fn interrupt(&self, path: &Path, at: Nanos) -> bool {
        let links = path.links.iter();
        let mut spans = links.filter_map(|link| self.spans.get(link)).flatten();
        spans.any(|(from, until)| (*from..*until).contains(&at))
    }
}
