//! Greedy construction: which of many tasks adds the most to a route, again and again.
//!
//! Trying all tasks at all positions after each insertion would take cubic time. But an insertion
//! creates only two positions, and makes none of the others better by more than it takes from the
//! tasks on the route. So each task keeps an upper bound on its bid, which is brought up to date in
//! constant time, and only those with the highest bounds are tried again (lazy evaluation, after
//! M. Minoux, "Accelerated greedy algorithms for maximizing submodular set functions", 1978).
//! A [shortcut](super::Travel::has_shortcuts) can make any position better, so it voids all bounds.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::insertion::Prospect;
use super::{Insertion, OpenRoute, Score, Task};
use crate::time::Nanos;
use crate::{Credits, RequestId};

/// A route, and tasks that may be added to it.
#[derive(Clone, Debug)]
pub struct GrowingRoute {
    route: OpenRoute,
    candidates: Vec<Candidate>,
    /// Whether the robot can come to a task before its window opens.
    may_wait: bool,
}

#[derive(Clone, Debug)]
struct Candidate {
    prospect: Prospect,
    /// At least its bid at any position but the last. Routes mostly grow at their end, which would
    /// outdate a bound for that position every time.
    inside: Score,
}

impl GrowingRoute {
    /// A feasible route with tasks that are not on it.
    pub fn new(route: OpenRoute, tasks: impl IntoIterator<Item = Task>) -> Self {
        let robot = route.route().robot;
        let visits = &route.route().visits;
        let inside = if visits.is_empty() {
            Score::NOTHING
        } else {
            Score::MAX
        };
        let candidate = |task| Candidate {
            prospect: Prospect::new(route.route(), task),
            inside,
        };
        let candidates: Vec<_> = tasks.into_iter().map(candidate).collect();
        let on_route = visits.iter().map(|visit| &visit.task);
        let mut all = on_route.chain(candidates.iter().map(|it| &it.prospect.task));
        Self {
            may_wait: all.any(|task| task.earliest > robot.earliest),
            route,
            candidates,
        }
    }

    /// The route so far.
    pub fn route(&self) -> &OpenRoute {
        &self.route
    }

    /// Forgets the tasks that will not be added.
    pub fn retain(&mut self, mut keeps: impl FnMut(RequestId) -> bool) {
        self.candidates.retain(|it| keeps(it.prospect.task.request));
    }

    /// The task with the highest bid that gains anything and is `accepted`; of equal ones, the
    /// earliest in the request. If a bid is accepted, every higher one on that task must be, too.
    pub fn best(
        &mut self,
        is_accepted: impl Fn(RequestId, Score) -> bool,
    ) -> Option<(RequestId, Insertion)> {
        let last = self.route.route().visits.len();
        let mut bounds = Vec::with_capacity(self.candidates.len());
        for (index, candidate) in self.candidates.iter().enumerate() {
            let request = candidate.prospect.task.request;
            let bound = self
                .route
                .bound(&candidate.prospect, last, candidate.inside);
            if bound > Score::NOTHING && is_accepted(request, bound) {
                bounds.push((bound, Reverse(request), index));
            }
        }

        let mut bounds = BinaryHeap::from(bounds);
        let mut best = None;
        let mut best_rank = (Score::NOTHING, Reverse(RequestId(0)));
        while let Some((bound, Reverse(request), index)) = bounds.pop()
            && (bound, Reverse(request)) > best_rank
        {
            if let Some(insertion) = self.evaluate(index)
                && (insertion.bid, Reverse(request)) > best_rank
                && is_accepted(request, insertion.bid)
            {
                best_rank = (insertion.bid, Reverse(request));
                best = Some((request, insertion));
            }
        }
        best
    }

    /// The best insertion of each task that gains anything.
    pub fn insertions(&mut self) -> Vec<(RequestId, Insertion)> {
        let count = self.candidates.len();
        let insertion = |index: usize| {
            let request = self.candidates[index].prospect.task.request;
            Some((request, self.evaluate(index)?))
        };
        (0..count).filter_map(insertion).collect()
    }

    /// The best insertion of a candidate. Its bound is exact afterwards.
    fn evaluate(&mut self, index: usize) -> Option<Insertion> {
        let route = &self.route;
        let last = route.route().visits.len();
        let Candidate { prospect, inside } = &mut self.candidates[index];
        let mut best = None;
        if *inside > Score::NOTHING {
            best = route.best_among(prospect, 0..last, Score::NOTHING);
            *inside = best.map_or(Score::NOTHING, |insertion| insertion.bid);
        }
        route.best_among(prospect, last..last + 1, *inside).or(best)
    }

    /// When the robot comes to the visit at a position, or to the end of the route.
    fn arrival_at(&self, position: usize) -> Nanos {
        let visit = self.route.route().visits.get(position);
        visit.map_or(self.route.finish().ends, |visit| visit.arrives)
    }

    /// Puts a task at a position, at which it must fit and gain something.
    pub fn insert(&mut self, task: Task, position: usize) {
        self.retain(|request| request != task.request);
        let before = self.route.score();
        let length = self.route.finish().length;
        let arrival = self.arrival_at(position);
        self.route.insert(position, task);
        let after = self.route.score();

        let route = self.route.route();
        self.may_wait |= task.earliest > route.robot.earliest;
        let is_shortcut = route.travel.has_shortcuts()
            && (self.route.finish().length < length || self.arrival_at(position + 1) < arrival);
        if is_shortcut || self.route.gains_by_shortcuts() {
            for candidate in &mut self.candidates {
                candidate.inside = Score::MAX;
            }
            return;
        }
        let mut loss = Credits::ZERO;
        let mut delay = 0;
        if !self.may_wait {
            // Whatever else is inserted, the route ends so much later.
            delay = after.makespan.saturating_sub(before.makespan);
        } else if self.route.is_discounted() && position + 1 < route.visits.len() {
            // A wait can absorb the delay of another task, whose cost this one has already paid.
            let worth = Credits::rounded(route.visits[position].worth) - task.threshold;
            let rounding = Credits::from_micros(3);
            loss = worth - (after.credits - before.credits) + rounding;
        }
        let new_positions = position..route.visits.len().min(position + 2);
        for Candidate { prospect, inside } in &mut self.candidates {
            if loss > Credits::ZERO {
                *inside = Score::of(inside.credits + loss);
            } else if inside.makespan > 0 {
                inside.makespan = inside.makespan.saturating_add(delay);
            }
            for position in new_positions.clone() {
                *inside = self.route.bound(prospect, position, *inside);
            }
        }
    }
}
