//! What was sent on each link, including heartbeats, in the measurement period.
//!
//! That may last to the end of the run, which is only known a quiet period later. So recent
//! messages wait until it is clear whether they came before it.

use std::cmp::Reverse;
use std::collections::VecDeque;

use huddle_problem::event::TrafficClass;
use huddle_problem::model::{Container, LinkId};
use huddle_problem::plan::Nanos;
use huddle_problem::workload::MeasurementPeriod;
use huddle_problem::workload::outcome::LinkTraffic;

pub struct LinkCounts {
    /// By directed link.
    bytes: Vec<u64>,
    /// The messages that are not in `bytes` yet: when each was sent, on which link, and its size.
    recent: VecDeque<(Nanos, LinkId, u32)>,
    quiet_period: Nanos,
    measured: MeasurementPeriod,
    /// The protocol's own messages on all links, so far.
    pub messages: u64,
    /// When the last message was sent that is known to lie within the run.
    pub last_at: Nanos,
}

impl LinkCounts {
    pub fn new(container: &Container, quiet_period: Nanos, measured: MeasurementPeriod) -> Self {
        Self {
            bytes: vec![0; container.directed_links()],
            recent: VecDeque::new(),
            quiet_period,
            measured,
            messages: 0,
            last_at: 0,
        }
    }

    /// Enters a message.
    pub fn add(&mut self, link: LinkId, class: TrafficClass, bytes: u32, now: Nanos) {
        self.messages += u64::from(class == TrafficClass::Protocol);
        self.recent.push_back((now, link, bytes));
        if let Some(long_ago) = now.checked_sub(self.quiet_period) {
            self.count_until(long_ago);
        }
    }

    /// Counts the messages up to a moment that the run is known to reach.
    pub fn count_until(&mut self, end: Nanos) {
        while let Some((at, link, bytes)) = self.recent.pop_front_if(|(at, ..)| *at <= end) {
            if self.measured.contains(at) {
                self.bytes[link as usize] += u64::from(bytes);
            }
            self.last_at = at;
        }
    }

    /// The bytes on all links.
    pub fn bytes(&self) -> u64 {
        self.bytes.iter().sum()
    }

    /// The link with the most bytes; the lowest of several.
    pub fn busiest(&self, container: &Container) -> Option<LinkTraffic> {
        let (link, &bytes) = (0..)
            .zip(&self.bytes)
            .min_by_key(|(_, bytes)| Reverse(**bytes))?;
        let from = container.target(container.reverse(link));
        let to = container.target(link);
        (bytes > 0).then_some(LinkTraffic { from, to, bytes })
    }
}
