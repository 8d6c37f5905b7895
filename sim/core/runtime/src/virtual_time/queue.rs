//! The event queue: a calendar of buckets, each sorted when it is opened.
//!
//! Pushing takes constant time, and popping a share of sorting one bucket, so the cost per event
//! hardly grows with the number of events. With a million pending events, a heap mostly waits for
//! memory. (R. Brown, "Calendar queues", CACM 31(10), 1988.)

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::nodes::{Key, Pending, Scheduled};

/// Even if latencies are longer, a bucket spans no more than about four seconds.
const MAX_WIDTH: Nanos = 1 << 32;

/// The order in which the events of a bucket leave the queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Order {
    /// By their keys.
    Time,
    /// By their receivers, and then by their keys. Only the node whose events are leaving may add
    /// events to the open bucket.
    Node,
}

/// A calendar queue. Events leave from the *open* bucket only.
#[derive(Serialize, Deserialize)]
pub struct Queue<M> {
    order: Order,
    /// The time that a bucket spans, in nanoseconds: a power of two.
    width: Nanos,
    /// The later buckets that have events, by the time at which they begin. They are unsorted.
    buckets: FxHashMap<Nanos, Vec<Scheduled<M>>>,
    /// The keys of `buckets`.
    starts: BinaryHeap<Reverse<Nanos>>,
    /// When the open bucket begins; `None` until the first is opened.
    open_start: Option<Nanos>,
    /// What is left of the open bucket, with the next event last.
    sorted: Vec<Scheduled<M>>,
    /// Events that were added after their bucket was opened. A duplicated message can have the key
    /// of its original, so each also has a serial number.
    late: BTreeMap<(Key, u64), Pending<M>>,
    late_count: u64,
}

impl<M> Queue<M> {
    /// A queue whose buckets are at most `width` nanoseconds wide.
    pub fn new(order: Order, width: Nanos) -> Self {
        Self {
            order,
            width: 1 << width.clamp(1, MAX_WIDTH).ilog2(),
            buckets: FxHashMap::default(),
            starts: BinaryHeap::new(),
            open_start: None,
            sorted: Vec::new(),
            late: BTreeMap::new(),
            late_count: 0,
        }
    }

    pub fn push(&mut self, scheduled: Scheduled<M>) {
        let start = scheduled.key.at - scheduled.key.at % self.width;
        if self.open_start.is_some_and(|open| start <= open) {
            self.late_count += 1;
            self.late
                .insert((scheduled.key, self.late_count), scheduled.event);
            return;
        }
        let bucket = self.buckets.entry(start).or_insert_with(|| {
            self.starts.push(Reverse(start));
            Vec::new()
        });
        bucket.push(scheduled);
    }

    /// Opens the next bucket, unless events are left in the open one.
    pub fn open(&mut self) {
        if !self.sorted.is_empty() || !self.late.is_empty() {
            return;
        }
        let Some(Reverse(start)) = self.starts.pop() else {
            return;
        };
        self.open_start = Some(start);
        self.sorted = self.buckets.remove(&start).unwrap_or_default();
        match self.order {
            Order::Time => self.sorted.sort_unstable_by_key(|event| Reverse(event.key)),
            Order::Node => self
                .sorted
                .sort_unstable_by_key(|event| Reverse((event.key.receiver, event.key))),
        }
    }

    /// The key of the next event in the open bucket. If there is none, a key at the start of the
    /// next bucket.
    pub fn peek(&self) -> Option<Key> {
        if let Some(late) = self.late_if_next() {
            Some(late)
        } else if let Some(next) = self.sorted.last() {
            Some(next.key)
        } else {
            self.starts
                .peek()
                .map(|Reverse(start)| Key::first_at(*start))
        }
    }

    /// Takes the next event of the open bucket.
    pub fn pop(&mut self) -> Option<Scheduled<M>> {
        if self.late_if_next().is_none() {
            return self.sorted.pop();
        }
        let ((key, _), event) = self.late.pop_first()?;
        Some(Scheduled { key, event })
    }

    /// The key of the first late event, if it leaves before the sorted ones.
    fn late_if_next(&self) -> Option<Key> {
        let (&(late, _), _) = self.late.first_key_value()?;
        let Some(next) = self.sorted.last() else {
            return Some(late);
        };
        // In node order, a late event belongs to the current node, which finishes before the next.
        let is_other_node = self.order == Order::Node && next.key.receiver != late.receiver;
        (late < next.key || is_other_node).then_some(late)
    }

    /// All events up to the `last` one, in no particular order. In node order, the open bucket must
    /// be empty.
    pub fn until(&self, last: Key) -> impl Iterator<Item = (Key, &Pending<M>)> {
        let open = self
            .sorted
            .iter()
            .rev()
            .take_while(move |it| it.key <= last);
        let later = self
            .buckets
            .iter()
            .filter(move |(start, _)| **start <= last.at)
            .flat_map(|(_, bucket)| bucket)
            .filter(move |it| it.key <= last);
        let late = self
            .late
            .range(..=(last, u64::MAX))
            .map(|((key, _), event)| (*key, event));
        open.chain(later).map(|it| (it.key, &it.event)).chain(late)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use huddle_problem::model::ContainerId;
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn start(at: Nanos, node: u32) -> Scheduled<()> {
        let key = Key::own(at, ContainerId(node), node);
        Scheduled {
            key,
            event: Pending::Start,
        }
    }

    fn next(queue: &mut Queue<()>) -> Option<Key> {
        queue.open();
        let peeked = queue.peek();
        assert_eq!(queue.pop().map(|scheduled| scheduled.key), peeked);
        peeked
    }

    proptest! {
        #[test]
        fn events_leave_in_the_order_of_an_ordered_set(
            width in 0_u32..40,
            steps in vec((0_u64..3_000_000_000, 0_u32..50, any::<bool>()), 1..400),
        ) {
            let mut queue = Queue::new(Order::Time, 1 << width);
            let mut model = BTreeSet::new();
            let mut now = 0;
            for (delay, node, pop) in steps {
                let scheduled = start(now + delay, node);
                if model.insert(scheduled.key) {
                    queue.push(scheduled);
                }
                if pop {
                    let popped = next(&mut queue);
                    prop_assert_eq!(popped, model.pop_first());
                    now = popped.map_or(now, |key| key.at);
                }
            }
            for last in model
                .iter()
                .step_by(10)
                .copied()
                .chain([Key::last_at(Nanos::MAX)])
            {
                let found = BTreeSet::from_iter(queue.until(last).map(|(key, _)| key));
                prop_assert!(found.iter().eq(model.range(..=last)));
            }
            while let Some(expected) = model.pop_first() {
                prop_assert_eq!(next(&mut queue), Some(expected));
            }
            prop_assert!(next(&mut queue).is_none());
        }

        #[test]
        fn every_event_leaves_in_its_window_node_by_node(
            events in prop::collection::btree_set((0_u64..6_000, 0_u32..5), 1..300),
        ) {
            let mut queue = Queue::new(Order::Node, 1 << 10);
            for (at, node) in &events {
                queue.push(start(*at, *node));
            }
            let mut expected: Vec<_> = events.into_iter().collect();
            expected.sort_by_key(|(at, node)| (at >> 10, *node, *at));
            let left = std::iter::from_fn(|| next(&mut queue)).map(|key| (key.at, key.receiver.0));
            prop_assert_eq!(left.collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn events_of_one_moment_leave_by_receiver_sender_and_number() {
        for order in [Order::Time, Order::Node] {
            let key = |number: u32| Key {
                sender: ContainerId(number % 5),
                number,
                ..Key::own(7, ContainerId(number % 3), number % 3)
            };
            let mut queue = Queue::new(order, 100);
            let keys = (0..200).map(key);
            for key in keys.clone() {
                queue.push(Scheduled {
                    key,
                    event: Pending::Start,
                });
            }
            assert!(
                std::iter::from_fn(|| next(&mut queue)).eq(BTreeSet::from_iter(keys)),
                "{order:?}"
            );
        }
    }

    #[test]
    fn a_timer_within_the_window_expires_before_the_next_node_has_its_turn() {
        let mut queue = Queue::new(Order::Node, 100);
        for event in [start(10, 0), start(30, 0), start(5, 1)] {
            queue.push(event);
        }
        next(&mut queue);
        for event in [start(40, 0), start(20, 0)] {
            queue.push(event);
        }
        let times: Vec<Nanos> = std::iter::from_fn(|| next(&mut queue))
            .map(|key| key.at)
            .collect();
        assert_eq!(times, [20, 30, 40, 5]);
    }
}
