//! The event queue: a calendar of buckets, each sorted when it is opened.
//!
//! Pushing takes constant time, and popping a share of sorting one bucket, so the cost per event
//! hardly grows with the number of events. With a million pending events, a heap mostly waits for
//! memory. (R. Brown, "Calendar queues", CACM 31(10), 1988.)

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use huddle_problem::plan::Nanos;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};

use crate::nodes::{Key, Pending, Scheduled};

/// So many buckets ahead reuse the memory of earlier ones. Later buckets mostly get few events, and
/// would hold it for long.
const NEAR: u64 = 64;

/// Larger buckets are not reused: some windows have far more events than others.
const SPARE_CAPACITY: usize = 1 << 10;

/// The order in which the events of a bucket leave the queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Order {
    /// By their keys.
    Time,
    /// By their receivers, and then by their keys. Only the node whose events are leaving may add
    /// events to the open bucket.
    Node,
}

/// Events in the order in which they were added. Those that have left are `None`.
type Bucket<M> = Vec<Option<Scheduled<M>>>;

/// A calendar queue.
#[derive(Serialize, Deserialize)]
pub struct Queue<M> {
    order: Order,
    /// Binary logarithm of the width of a bucket in nanoseconds, at most 32.
    shift: u32,
    /// The buckets that are not open yet and contain events, by number.
    buckets: FxHashMap<u64, Bucket<M>>,
    numbers: BinaryHeap<Reverse<u64>>,
    /// The number of the bucket that was opened last.
    opened: Option<u64>,
    /// That bucket.
    events: Bucket<M>,
    /// The [ranks](rank) of the events that are left in it, descending.
    sorted: Vec<u128>,
    /// Whether none of them has left yet.
    is_whole: bool,
    /// Events that were added after their bucket was opened, with numbers that tell equal keys
    /// apart.
    late: BinaryHeap<Reverse<(Key, u64)>>,
    late_events: FxHashMap<u64, Pending<M>>,
    late_count: u64,
    /// Empty buckets. Without them, a large run spends a tenth of its time in the allocator.
    #[serde(skip, default = "Vec::new")]
    spare: Vec<Bucket<M>>,
}

impl<M> Queue<M> {
    /// A queue whose buckets are at most `width` nanoseconds wide.
    pub fn new(order: Order, width: Nanos) -> Self {
        Self {
            order,
            shift: width.clamp(1, 1 << 32).ilog2(),
            buckets: FxHashMap::default(),
            numbers: BinaryHeap::new(),
            opened: None,
            events: Vec::new(),
            sorted: Vec::new(),
            is_whole: true,
            late: BinaryHeap::new(),
            late_events: FxHashMap::default(),
            late_count: 0,
            spare: Vec::new(),
        }
    }

    /// Adds an event. Those from one sender to one receiver must come in the order of their
    /// numbers.
    #[inline(always)]
    pub fn push(&mut self, scheduled: Scheduled<M>) {
        let number = scheduled.key.at >> self.shift;
        if Some(number) <= self.opened {
            return self.push_late(scheduled);
        }
        let bucket = match self.buckets.get_mut(&number) {
            Some(bucket) => bucket,
            None => self.new_bucket(number),
        };
        bucket.push(Some(scheduled));
    }

    #[cold]
    fn push_late(&mut self, scheduled: Scheduled<M>) {
        self.late_count += 1;
        self.late_events.insert(self.late_count, scheduled.event);
        self.late.push(Reverse((scheduled.key, self.late_count)));
    }

    #[cold]
    fn new_bucket(&mut self, number: u64) -> &mut Bucket<M> {
        self.numbers.push(Reverse(number));
        let bucket = self
            .spare
            .pop_if(|_| number - self.opened.unwrap_or(0) <= NEAR)
            .unwrap_or_default();
        self.buckets.entry(number).or_insert(bucket)
    }

    /// Opens the next bucket, unless events are left in the open one.
    #[inline]
    pub fn open(&mut self) {
        if self.sorted.is_empty()
            && self.late.is_empty()
            && let Some(Reverse(number)) = self.numbers.pop()
        {
            self.open_bucket(number);
        }
    }

    #[inline(never)]
    fn open_bucket(&mut self, number: u64) {
        let mut emptied = std::mem::replace(
            &mut self.events,
            self.buckets.remove(&number).unwrap_or_default(),
        );
        if emptied.capacity() <= SPARE_CAPACITY && self.spare.len() < NEAR as usize {
            emptied.clear();
            self.spare.push(emptied);
        }
        self.opened = Some(number);
        self.is_whole = true;
        let order = self.order;
        let start = number << self.shift;
        let events = self.events.iter().flatten().zip(0..);
        self.sorted.extend(
            events.map(|(scheduled, position)| rank(order, start, scheduled.key, position)),
        );
        self.sorted.sort_unstable_by(|one, other| other.cmp(one));
    }

    /// The event of a rank in the open bucket.
    fn event(&self, rank: &u128) -> Option<&Scheduled<M>> {
        self.events[position(*rank)].as_ref()
    }

    /// The next event of those that were sorted.
    fn next(&self) -> Option<&Scheduled<M>> {
        self.event(self.sorted.last()?)
    }

    /// The key of the next event in the open bucket. If there is none, a key at the start of the
    /// next bucket.
    #[inline(always)]
    pub fn peek(&self) -> Option<Key> {
        let late = self
            .late
            .peek()
            .map(|Reverse((key, _))| *key)
            .filter(|_| self.is_late_next());
        let start = || {
            self.numbers
                .peek()
                .map(|Reverse(number)| Key::first_at(number << self.shift))
        };
        late.or(self.next().map(|scheduled| scheduled.key))
            .or_else(start)
    }

    /// Takes the next event of the open bucket.
    pub fn pop(&mut self) -> Option<Scheduled<M>> {
        self.is_whole = false;
        if !self.is_late_next() {
            return self.events[position(self.sorted.pop()?)].take();
        }
        let Reverse((key, number)) = self.late.pop()?;
        Some(Scheduled {
            key,
            event: self.late_events.remove(&number)?,
        })
    }

    fn is_late_next(&self) -> bool {
        let Some(Reverse((late, _))) = self.late.peek() else {
            return false;
        };
        let is_other_node = |key: Key| self.order == Order::Node && key.receiver != late.receiver;
        self.next()
            .is_none_or(|next| *late < next.key || is_other_node(next.key))
    }

    /// All events up to the `last` one, in no particular order. In node order, the open bucket must
    /// be empty.
    pub fn until(&self, last: Key) -> impl Iterator<Item = (Key, &Pending<M>)> {
        let open = self.sorted.iter().rev().filter_map(|rank| self.event(rank));
        let buckets = self
            .buckets
            .iter()
            .filter(move |(number, _)| **number <= last.at >> self.shift);
        let later = buckets
            .flat_map(|(_, bucket)| bucket)
            .flatten()
            .filter(move |it| it.key <= last);
        let late = self
            .late
            .iter()
            .filter(move |Reverse((key, _))| *key <= last);
        let late = late.map(|Reverse((key, number))| (*key, &self.late_events[number]));
        open.take_while(move |it| it.key <= last)
            .chain(later)
            .map(|it| (it.key, &it.event))
            .chain(late)
    }
}

/// The place of an event in a bucket that begins at `start`, as one number: sorting these needs no
/// branches, and moves no event. It ends with the position of the event in the bucket.
#[inline]
fn rank(
    order: Order,
    start: Nanos,
    Key {
        at,
        receiver,
        sender,
        ..
    }: Key,
    position: u32,
) -> u128 {
    let digits = match order {
        Order::Time => [(at - start) as u32, receiver.0, sender.0, position],
        Order::Node => [receiver.0, (at - start) as u32, sender.0, position],
    };
    digits
        .into_iter()
        .fold(0, |rank, digit| rank << 32 | u128::from(digit))
}

#[inline]
fn position(rank: u128) -> usize {
    rank as u32 as usize
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use huddle_problem::model::ContainerId;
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
            steps in prop::collection::vec((0_u64..3_000_000_000, 0_u32..50, any::<bool>()), 1..400),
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
            for last in model.iter().step_by(10).copied().chain([Key::last_at(Nanos::MAX)]) {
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
            for (at, node) in &events { queue.push(start(*at, *node)); }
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
