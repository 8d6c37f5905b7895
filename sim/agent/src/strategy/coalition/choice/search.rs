//! Branch and bound over the options of a contest.
//!
//! Each step relaxes the options to a bound. If the relaxed choice is better than the best so far
//! and breaks no constraint, it is the new best. If it breaks one, the search branches on that
//! constraint.

use std::cmp::Reverse;

use itertools::Itertools;

use super::super::problem::Constraint;
use super::relax::{Relaxed, Relaxer};
use super::state::{GroupStatus, Options};
use super::{Contest, SlotClass, Steps, Worth};

/// The search, with the best choice found so far.
pub struct BranchAndBound<'a> {
    contest: &'a Contest<'a>,
    relaxer: Relaxer<'a>,
    best: Option<(Worth, Vec<usize>)>,
    steps: &'a mut Steps,
}

/// A constraint that a relaxed choice breaks.
enum Violation<'a> {
    /// A class of a group has several values.
    MixedValues(usize, &'a SlotClass),
    /// A group is only partly filled.
    PartlyFilled(usize),
    /// A candidate is incompatible with another. The tie says what its slot would have to give up.
    Contested(usize, Constraint),
    /// A node has insufficient capacity for bids that are all fixed.
    Infeasible,
}

impl<'a> BranchAndBound<'a> {
    /// The best choice of candidates with these worths. `known` is a valid choice to start from.
    pub fn find(
        contest: &'a Contest<'a>,
        worths: Vec<Worth>,
        options: Options<'_>,
        known: Option<Vec<usize>>,
        steps: &'a mut Steps,
    ) -> Option<Vec<usize>> {
        let mut search = Self {
            contest,
            relaxer: Relaxer { contest, worths },
            best: None,
            steps,
        };
        if let Some(choice) = known {
            search.accept(choice);
        }
        search.run(options);
        search.best.map(|(_, choice)| choice)
    }

    fn accept(&mut self, choice: Vec<usize>) {
        self.best = Some((
            choice
                .iter()
                .map(|candidate| self.relaxer.worths[*candidate])
                .sum(),
            choice,
        ));
    }

    fn improves(&self, worth: Worth) -> bool {
        self.best.as_ref().is_none_or(|(best, _)| worth > *best)
    }

    fn bound(&mut self, options: &mut Options<'_>) -> Option<Relaxed> {
        self.relaxer.bound(
            options,
            self.best.as_ref().map(|(worth, _)| *worth),
            self.steps,
        )
    }

    /// Searches some options for a choice that is better than the best so far.
    fn run(&mut self, mut options: Options<'_>) {
        if self.steps.end(self.best.is_some()) {
            return;
        }
        let Some(relaxed) = self
            .bound(&mut options)
            .filter(|relaxed| self.improves(relaxed.worth))
        else {
            return;
        };
        let contest = self.contest;
        match self.violation(&options, &relaxed.choice) {
            None => self.accept(relaxed.choice.into_iter().flatten().collect()),
            Some(Violation::Infeasible) => {}
            Some(Violation::MixedValues(group, class)) => self.try_values(&options, group, class),
            Some(Violation::PartlyFilled(group)) => {
                for status in [GroupStatus::Filled, GroupStatus::LeftOut] {
                    options.status[group] = status;
                    self.run(options.clone());
                }
            }
            Some(Violation::Contested(candidate, tie)) => {
                let mut with = options.clone();
                with.require(candidate, tie);
                self.run(with);
                let chosen = &contest.candidates[candidate];
                options.keep(chosen.slot, |bid| {
                    contest.problem.satisfies(&chosen.bid, bid, tie)
                });
                self.run(options);
            }
        }
    }

    /// Branches on the value of a class, and on leaving the group out; the most promising branch
    /// first.
    fn try_values(&mut self, options: &Options<'_>, group: usize, class: &SlotClass) {
        let may_stay_out = options.status[group] == GroupStatus::Open;
        let mut branches = Vec::new();
        for value in (0..class.values)
            .map(Some)
            .chain(may_stay_out.then_some(None))
        {
            let mut branch = options.clone();
            branch.status[group] = if value.is_some() {
                GroupStatus::Filled
            } else {
                GroupStatus::LeftOut
            };
            for member in &class.candidates {
                branch.alive[member.candidate] &= Some(member.value) == value;
            }
            branches.extend(
                self.bound(&mut branch)
                    .map(|relaxed| (relaxed.worth, branch)),
            );
        }
        for (worth, branch) in branches
            .into_iter()
            .sorted_by_key(|(worth, _)| Reverse(*worth))
        {
            if self.improves(worth) {
                self.run(branch);
            }
        }
    }

    fn violation(&self, options: &Options<'_>, choice: &[Option<usize>]) -> Option<Violation<'a>> {
        let contest = self.contest;
        let problem = self.contest.problem;
        for (position, group) in contest.groups.iter().enumerate() {
            for class in &group.classes {
                let chosen = class
                    .candidates
                    .iter()
                    .filter(|it| choice[class.slots[it.nth]] == Some(it.candidate));
                if !chosen.map(|member| member.value).all_equal() {
                    return Some(Violation::MixedValues(position, class));
                }
            }
            if !group
                .slots
                .iter()
                .map(|slot| choice[*slot].is_some())
                .all_equal()
            {
                return Some(Violation::PartlyFilled(position));
            }
        }
        if let Some(on_node) = self.overfull_node(choice) {
            let unsettled = on_node
                .into_iter()
                .filter(|it| options.settled(contest.candidates[*it].slot).is_none());
            let contested =
                self.most_contested(options, unsettled.map(|it| (it, Constraint::DifferentNode)));
            return contested.or(Some(Violation::Infeasible));
        }
        let clashing = contest.clashes.iter().filter_map(|(left, right, tie)| {
            let left = choice[*left]?;
            let right = choice[*right]?;
            (!problem.satisfies(contest.bid(left), contest.bid(right), *tie))
                .then_some([(left, *tie), (right, *tie)])
        });
        self.most_contested(options, clashing.flatten())
    }

    /// Of some candidates with a tie each, the one whose slot would lose most by giving up the node
    /// or value.
    fn most_contested(
        &self,
        options: &Options<'_>,
        candidates: impl Iterator<Item = (usize, Constraint)>,
    ) -> Option<Violation<'a>> {
        let contest = self.contest;
        let worst = candidates.max_by_key(|(candidate, tie)| {
            let chosen = &contest.candidates[*candidate];
            let mut others = options
                .candidates_of(chosen.slot)
                .map(|other| &contest.candidates[other]);
            let next_best =
                others.find(|other| contest.problem.satisfies(&chosen.bid, &other.bid, *tie));
            (
                chosen.merit - next_best.map_or(0, |other| other.merit),
                Reverse(*candidate),
            )
        });
        worst.map(|(candidate, tie)| Violation::Contested(candidate, tie))
    }

    /// The candidates on the lowest node that has insufficient capacity for them.
    fn overfull_node(&self, choice: &[Option<usize>]) -> Option<Vec<usize>> {
        let contest = self.contest;
        let problem = self.contest.problem;
        let node_of = |candidate: &usize| contest.bid(*candidate).node;
        let chosen = choice
            .iter()
            .flatten()
            .filter(|_| problem.capacities.are_limited());
        let by_node = chosen.copied().sorted_by_key(node_of).collect_vec();
        let overfull = by_node
            .chunk_by(|left, right| node_of(left) == node_of(right))
            .find(|on_node| {
                let bids = on_node
                    .iter()
                    .map(|candidate| *contest.bid(*candidate))
                    .collect_vec();
                !problem.has_capacity(&bids[1..], &bids[0])
            });
        overfull.map(<[usize]>::to_vec)
    }
}
