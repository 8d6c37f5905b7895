//! What was sent on each link.

use std::cmp::Reverse;
use std::sync::atomic::{AtomicU64, Ordering};

use huddle_problem::model::{Container, LinkId};
use huddle_problem::prefetch::prefetch_bytes;
use huddle_problem::workload::outcome::LinkTraffic;

/// Messages and bytes, by directed link.
pub struct LinkCounts(Vec<[AtomicU64; 2]>);

impl LinkCounts {
    pub fn new(container: &Container) -> Self {
        Self((0..container.directed_links()).map(|_| Default::default()).collect())
    }

    /// Counts a message. Only its sender counts for a link, so this needs no lock.
    pub fn add(&self, link: LinkId, bytes: u32) {
        for (count, more) in self.0[link as usize].iter().zip([1, u64::from(bytes)]) {
            count.store(count.load(Ordering::Relaxed) + more, Ordering::Relaxed);
        }
    }

    /// Loads the counts of a link, and of the next few.
    pub fn prefetch(&self, link: LinkId) {
        prefetch_bytes(self.0.as_ptr().wrapping_add(link as usize), 64);
    }

    /// The messages on all links.
    pub fn messages(&self) -> u64 {
        self.0.iter().map(|[messages, _]| messages.load(Ordering::Relaxed)).sum()
    }

    /// The link with the most bytes; the lowest of several.
    pub fn busiest(&self, container: &Container) -> Option<LinkTraffic> {
        let bytes = self.0.iter().map(|[_, bytes]| bytes.load(Ordering::Relaxed));
        let (link, bytes) = (0..).zip(bytes).min_by_key(|(_, bytes)| Reverse(*bytes))?;
        let (from, to) = (container.target(container.reverse(link)), container.target(link));
        (bytes > 0).then_some(LinkTraffic { from, to, bytes })
    }
}
