//! What is still open beside a partial solution: tasks, and the offers that they can still take.
//!
//! [`Branch::narrow`] is forward checking: R. M. Haralick and G. L. Elliott, "Increasing tree
//! search efficiency for constraint satisfaction problems", Artificial Intelligence 14(3), 1980.
//! Once a task is placed, the tasks that must be near it keep only the hosts around it, and so on.

use std::ops::Range;

use crate::assignment::Assignment;
use crate::budget::Budget;
use crate::component::{Component, Membership, OfferId, Relation, RowId, TaskId};
use crate::score::{Goal, Level, Score};

/// The open tasks with their candidates, and the prices that were last found for them.
#[derive(Clone)]
pub struct Branch {
    /// In the order of the tasks.
    pub open: Vec<Open>,
    /// Task by task, and within a task cell by cell.
    pub candidates: Vec<Candidate>,
    /// The price of each row, and then of each quota.
    pub prices: Vec<f64>,
}

/// A task of which further copies may be placed.
#[derive(Clone)]
pub struct Open {
    pub task: TaskId,
    /// How many at most.
    pub copies: u32,
    /// Whether all of them must be.
    pub is_needed: bool,
    pub candidates: Range<usize>,
    /// By how much the bound falls at least if one of them is left out.
    pub loss_if_left_out: f64,
}

/// An offer that an open task can still take.
#[derive(Clone, Copy)]
pub struct Candidate {
    pub offer: OfferId,
    pub cell: RowId,
    /// For how many copies at most. Setting this to 0 excludes it.
    pub room: u32,
    /// How many copies the relaxed solution puts here.
    pub taken: u32,
    /// What a copy adds to the goal at most.
    pub gain: f64,
    /// The gain, less the prices of what it uses.
    pub value: f64,
    /// By how much the bound falls at least if a copy is placed here: its reduced cost.
    pub loss: f64,
}

/// A branch holds no solution that meets the goal.
#[derive(Debug)]
pub struct DeadEnd;

impl Branch {
    /// Everything is open, and free of charge.
    pub fn root(component: &Component) -> Self {
        let open = component.tasks.iter().enumerate().map(|(id, task)| Open {
            task: id,
            copies: task.copies(),
            is_needed: false,
            candidates: task.offers.clone(),
            loss_if_left_out: 0.0,
        });
        let candidates = component
            .offers
            .iter()
            .enumerate()
            .map(|(id, offer)| Candidate {
                offer: id,
                cell: offer.cell,
                room: offer.max_copies,
                taken: 0,
                gain: 0.0,
                value: 0.0,
                loss: 0.0,
            });
        Self {
            open: open.collect(),
            candidates: candidates.collect(),
            prices: vec![0.0; component.rows.len() + Level::COUNTS.len()],
        }
    }

    pub fn candidates_of(&self, open: &Open) -> &[Candidate] {
        &self.candidates[open.candidates.clone()]
    }

    /// The counts of request nodes if all open copies are placed.
    pub fn reachable(&self, assignment: &Assignment) -> Score {
        let mut score = assignment.score();
        for open in &self.open {
            let counts = assignment.component.tasks[open.task].counts;
            for (level, count) in Level::COUNTS.into_iter().zip(counts) {
                score[level] += i128::from(count * i64::from(open.copies));
            }
        }
        score
    }

    /// Drops the candidates that do not go with the assignment, closes the tasks that have none
    /// left, and finds out which tasks are needed.
    pub fn narrow(
        &mut self,
        assignment: &Assignment,
        goal: Goal,
        budget: &mut Budget,
    ) -> Result<(), DeadEnd> {
        loop {
            budget.spend(2 * (self.candidates.len() + self.open.len()));
            let checked = self.check_candidates(assignment, goal, budget);
            assignment.component.network.charge(budget);
            checked?;
            self.check_all_or_none(assignment)?;
            self.open.retain(|open| open.copies > 0);
            self.check_quotas(assignment, goal)?;
            if !self.check_throughput(assignment) {
                return Ok(());
            }
        }
    }

    /// By task, whether it is placed or needed.
    fn certain_tasks(&self, assignment: &Assignment) -> Vec<bool> {
        let tasks = 0..assignment.component.tasks.len();
        let mut is_certain: Vec<bool> = tasks.map(|task| assignment.unplaced(task) == 0).collect();
        for open in &self.open {
            is_certain[open.task] = open.is_needed;
        }
        is_certain
    }

    /// Excludes the hosts whose links together cannot carry the edges of a task. Returns whether
    /// there were any.
    fn check_throughput(&mut self, assignment: &Assignment) -> bool {
        let component = assignment.component;
        if component.edges.is_empty() || !component.network.is_contended {
            return false;
        }
        let is_certain = self.certain_tasks(assignment);
        let mut has_excluded = false;
        for open in &self.open {
            let block = component.tasks[open.task].block;
            let needs = component.outflow(open.task, |other| {
                is_certain[other] || (block.is_some() && component.tasks[other].block == block)
            });
            for candidate in &mut self.candidates[open.candidates.clone()] {
                let vertex = component.vertex_of(candidate.offer);
                if !component.network.has_throughput(vertex, &needs) {
                    candidate.room = 0;
                    has_excluded = true;
                }
            }
        }
        has_excluded
    }

    fn check_candidates(
        &mut self,
        assignment: &Assignment,
        goal: Goal,
        budget: &mut Budget,
    ) -> Result<(), DeadEnd> {
        let mut kept = 0;
        for open in &mut self.open {
            let edges = assignment.component.tasks[open.task].edges.len();
            budget.spend(open.candidates.len() * edges / 2);
            let first = kept;
            let mut room = 0_u32;
            for position in open.candidates.clone() {
                let mut candidate = self.candidates[position];
                if candidate.room == 0 || open.copies == 0 {
                    continue;
                }
                candidate.room = assignment.room(candidate.offer, open.copies);
                if candidate.room > 0 {
                    candidate.gain = gain(assignment, candidate.offer, goal.level);
                    room = room.saturating_add(candidate.room);
                    self.candidates[kept] = candidate;
                    kept += 1;
                }
            }
            open.candidates = first..kept;
            open.limit_copies(room)?;
        }
        self.candidates.truncate(kept);
        Ok(())
    }

    /// An all-or-none rule needs all its tasks once one is placed, and none once one is left out.
    fn check_all_or_none(&mut self, assignment: &Assignment) -> Result<(), DeadEnd> {
        let Component { tasks, rules, .. } = assignment.component;
        if !rules.iter().any(|rule| rule.is_all_or_none()) {
            return Ok(());
        }
        let mut reachable: Vec<i64> = (0..rules.len())
            .map(|rule| assignment.members(rule))
            .collect();
        for open in &self.open {
            for Membership { rule, size } in &tasks[open.task].memberships {
                reachable[*rule] += size * i64::from(open.copies);
            }
        }
        let is_lost =
            |rule: usize| rules[rule].is_all_or_none() && reachable[rule] < rules[rule].size;
        let is_begun = |rule: usize| rules[rule].is_all_or_none() && assignment.members(rule) > 0;
        if (0..rules.len()).any(|rule| is_lost(rule) && is_begun(rule)) {
            return Err(DeadEnd);
        }
        for open in &mut self.open {
            let memberships = &tasks[open.task].memberships;
            open.is_needed |= memberships.iter().any(|it| is_begun(it.rule));
            if memberships.iter().any(|it| is_lost(it.rule)) {
                open.limit_copies(0)?;
            }
        }
        Ok(())
    }

    /// A task is needed if a quota cannot be met without one of its copies.
    fn check_quotas(&mut self, assignment: &Assignment, goal: Goal) -> Result<(), DeadEnd> {
        let reachable = self.reachable(assignment);
        for level in Level::COUNTS {
            let spare = reachable[level] as i64 - goal.quotas[level as usize];
            if spare < 0 {
                return Err(DeadEnd);
            }
            for open in &mut self.open {
                let count = assignment.component.tasks[open.task].counts[level as usize];
                open.is_needed |= count > spare;
            }
        }
        Ok(())
    }

    /// Reduced-cost fixing: excludes whatever would lower the bound by more than `slack`.
    pub fn exclude_losses_above(&mut self, slack: f64) {
        for candidate in &mut self.candidates {
            if candidate.loss > slack {
                candidate.room = 0;
            }
        }
        for open in &mut self.open {
            open.is_needed |= open.loss_if_left_out > slack;
        }
    }
}

impl Open {
    fn limit_copies(&mut self, most: u32) -> Result<(), DeadEnd> {
        if most < self.copies && self.is_needed {
            return Err(DeadEnd);
        }
        self.copies = self.copies.min(most);
        Ok(())
    }
}

/// What a copy on an offer adds to a level at most. The gains of several copies add up to a bound,
/// so each is charged only with edges and violations that no other is charged with. Soft rules that
/// count per domain are left to the prices.
fn gain(assignment: &Assignment, offer: OfferId, level: Level) -> f64 {
    let component = assignment.component;
    let task = component.task_of(offer);
    if level != Level::Welfare {
        return task.counts[level as usize] as f64;
    }
    let distance = assignment.added_distance(offer).unwrap_or(0);
    let mut gain = component.offers[offer].credits as f64 - distance as f64;
    for membership in &task.memberships {
        let rule = &component.rules[membership.rule];
        let Some(weight) = rule.weight else { continue };
        let share = match rule.relation {
            // All request nodes that are left might share the cost of one new domain.
            Relation::Agree => {
                membership.size as f64 / (rule.size - assignment.members(membership.rule)) as f64
            }
            Relation::AtMost(_) | Relation::Spread { .. } => continue,
        };
        gain -= share * weight as f64 * assignment.added_violations(*membership, offer) as f64;
    }
    gain
}
