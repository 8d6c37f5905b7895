//! How busy a shared channel is over time. Nobody knows how long a mission will take, so the intervals
//! of the measurement double whenever there would be too many.

use std::ops::Range;

use huddle_model::ContainerId;
use huddle_model::time::{MILLISECOND, Nanos};

use crate::log::{ChannelLoad, ChannelLog};

const INTERVALS: usize = 160;

type Counts = [u64; INTERVALS];

#[derive(Clone)]
pub struct LoadMeter {
    start: Nanos,
    /// The length of an interval.
    width: Nanos,
    /// By node and interval, for how long it has heard or sent a frame.
    busy: Vec<Counts>,
    collisions: Counts,
}

impl LoadMeter {
    /// It ignores the busy time before `start`, and counts earlier collisions in the first interval.
    pub fn new(nodes: usize, start: Nanos) -> Self {
        Self {
            start,
            width: MILLISECOND,
            busy: vec![[0; INTERVALS]; nodes],
            collisions: [0; INTERVALS],
        }
    }

    pub fn add_busy_time(&mut self, node: ContainerId, time: Range<Nanos>) {
        self.make_room(time.end);
        let mut from = time.start.saturating_sub(self.start);
        let until = time.end.saturating_sub(self.start);
        while from < until {
            let part = (self.width - from % self.width).min(until - from);
            self.busy[node.index()][(from / self.width) as usize] += part;
            from += part;
        }
    }

    pub fn add_collision(&mut self, at: Nanos) {
        self.make_room(at);
        self.collisions[self.interval_of(at)] += 1;
    }

    pub fn finish(mut self, end: Nanos) -> ChannelLog {
        self.make_room(end);
        let duration = end.saturating_sub(self.start);
        let share = |busy: Nanos, of: Nanos| busy as f64 / of.max(1) as f64;
        let interval = |number: usize| {
            let from = number as u64 * self.width;
            let length = self.width.min(duration - from);
            let busy = self.busy.iter().map(|it| it[number]);
            ChannelLoad {
                from: self.start + from,
                busiest: share(busy.clone().max().unwrap_or(0), length),
                mean: busy.map(|it| share(it, length)).sum::<f64>() / self.busy.len() as f64,
                collisions: self.collisions[number],
            }
        };
        let totals = self.busy.iter().map(|it| it.iter().sum());
        ChannelLog {
            collisions: self.collisions.iter().sum(),
            busy: share(totals.max().unwrap_or(0), duration),
            load: (0..=self.interval_of(end)).map(interval).collect(),
        }
    }

    /// The end of an interval belongs to it, so the last one is never empty.
    fn interval_of(&self, at: Nanos) -> usize {
        (at.saturating_sub(self.start).saturating_sub(1) / self.width) as usize
    }

    /// Joins pairs of intervals until they reach up to a moment.
    fn make_room(&mut self, until: Nanos) {
        while self.interval_of(until) >= INTERVALS {
            self.width *= 2;
            for counts in self.busy.iter_mut().chain([&mut self.collisions]) {
                let joined = |number: usize| counts.iter().skip(2 * number).take(2).sum();
                *counts = std::array::from_fn(joined);
            }
        }
    }
}
