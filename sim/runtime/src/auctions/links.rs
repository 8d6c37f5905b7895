//! What was sent on each link.

use std::cmp::Reverse;
use std::sync::atomic::{AtomicU64, Ordering};

use huddle_problem::model::{Container, LinkId};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::outcome::LinkTraffic;

/// What was sent.
pub struct LinkCounts {
    /// Messages and bytes, by directed link.
    counts: Vec<[AtomicU64; 2]>,
    last_at: AtomicU64,
}

impl LinkCounts {
    pub fn new(container: &Container) -> Self {
        Self {
            counts: (0..container.directed_links())
                .map(|_| Default::default())
                .collect(),
            last_at: AtomicU64::new(0),
        }
    }

    /// Counts a message. Only its sender counts for a link, so this needs no lock.
    pub fn add(&self, link: LinkId, bytes: u32, now: Nanos) {
        self.last_at.store(now, Ordering::Relaxed);
        for (count, more) in self.counts[link as usize].iter().zip([1, u64::from(bytes)]) {
            count.store(count.load(Ordering::Relaxed) + more, Ordering::Relaxed);
        }
    }

    /// When the last message was sent.
    pub fn last_at(&self) -> Nanos {
        self.last_at.load(Ordering::Relaxed)
    }

    /// The messages on all links.
    pub fn messages(&self) -> u64 {
        self.counts
            .iter()
            .map(|[messages, _]| messages.load(Ordering::Relaxed))
            .sum()
    }

    /// The link with the most bytes; the lowest of several.
    pub fn busiest(&self, container: &Container) -> Option<LinkTraffic> {
        let bytes = self
            .counts
            .iter()
            .map(|[_, bytes]| bytes.load(Ordering::Relaxed));
        let (link, bytes) = (0..).zip(bytes).min_by_key(|(_, bytes)| Reverse(*bytes))?;
        let from = container.target(container.reverse(link));
        let to = container.target(link);
        (bytes > 0).then_some(LinkTraffic { from, to, bytes })
    }
}
