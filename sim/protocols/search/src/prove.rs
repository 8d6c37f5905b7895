//! Depth-first branch and bound.
//!
//! Each node of the tree narrows its branch, bounds it by the relaxation, and excludes the
//! candidates whose reduced cost is too high. Then it chooses a candidate and splits in two: one
//! more copy goes there, or no further one does. So copies of a task are never permuted.
//!
//! The bound charges edges with their distances. Where they can block each other, a node also routes
//! the edges between its placed tasks, and lowers its bound by the detours that they need at least.

use crate::assignment::Assignment;
use crate::branch::{Branch, DeadEnd, Open};
use crate::budget::Budget;
use crate::component::OfferId;
use crate::incumbent::Incumbent;
use crate::relaxation::{Relaxation, StepSize, Target};
use crate::routing::Wanted;
use crate::score::{Goal, Level};

/// The steps that a node of the tree takes, whatever its size.
const NODE_STEPS: usize = 100;

/// The subgradient steps at a node. It inherits good prices from its parent, so a few suffice.
const NODE_ITERATIONS: usize = 4;

/// What a tree looks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Quest {
    /// Solutions that are better than the incumbent.
    Better,
    /// Of the solutions that are as good as the incumbent, the one with the lowest nodes. Branching
    /// in that order makes it the first one to be found.
    Lowest,
}

/// A goal, and what counts as progress towards it.
#[derive(Clone, Copy)]
pub struct Stage {
    pub goal: Goal,
    /// See `Component::granularity`.
    pub granularity: i128,
    pub quest: Quest,
}

impl Stage {
    pub fn target(&self, incumbent: &Incumbent) -> Target {
        let best = incumbent.score[self.goal.level];
        let wanted = match self.quest {
            Quest::Better => best + self.granularity,
            Quest::Lowest => best,
        };
        Target {
            wanted: wanted as f64,
            aim: (wanted - self.granularity) as f64,
        }
    }
}

/// A search that can be interrupted and resumed.
pub struct Tree<'c> {
    stage: Stage,
    assignment: Assignment<'c>,
    /// The offers that the search has placed, in order.
    trail: Vec<OfferId>,
    /// The nodes that are left, the next one last.
    stack: Vec<Node>,
    /// Whether the edges between the placed tasks have been routed since the last was placed.
    is_routed: bool,
    /// The most that a leaf may be worth whose routing was cut short.
    pub undecided: Option<i128>,
}

/// A node of the tree that waits for its visit.
struct Node {
    branch: Branch,
    /// The length of its trail.
    depth: usize,
    /// The lowest bound of the nodes above it.
    bound: f64,
}

impl<'c> Tree<'c> {
    /// A search of all completions of an assignment within a branch.
    pub fn new(assignment: Assignment<'c>, branch: Branch, stage: Stage) -> Self {
        Self {
            stage,
            assignment,
            trail: Vec::new(),
            stack: vec![Node {
                branch,
                depth: 0,
                bound: f64::INFINITY,
            }],
            is_routed: true,
            undecided: None,
        }
    }

    /// Searches until the budget is exhausted. Returns whether the tree is finished.
    pub fn explore(&mut self, incumbent: &mut Incumbent, budget: &mut Budget) -> bool {
        while !budget.is_exhausted() {
            let Some(node) = self.stack.pop() else {
                break;
            };
            for offer in self.trail.drain(node.depth..).rev() {
                self.assignment.remove(offer);
            }
            // A dead end just leaves nothing on the stack.
            let _ = self.visit(node, incumbent, budget);
        }
        self.stack.is_empty()
    }

    /// What no solution exceeds that is better than the incumbent.
    pub fn bound(&self) -> f64 {
        let of_leaves = self.undecided.map(|it| (it as f64).next_up());
        let of_nodes = self.stack.iter().map(|node| node.bound);
        of_nodes.chain(of_leaves).fold(f64::NEG_INFINITY, f64::max)
    }

    fn visit(
        &mut self,
        node: Node,
        incumbent: &mut Incumbent,
        budget: &mut Budget,
    ) -> Result<(), DeadEnd> {
        budget.spend(NODE_STEPS);
        let goal = self.stage.goal;
        let mut branch = node.branch;
        branch.narrow(&self.assignment, goal, budget)?;
        if branch.open.is_empty() {
            self.reach_leaf(incumbent, budget);
            return Ok(());
        }

        let target = self.stage.target(incumbent);
        let mut relaxation = Relaxation::new(&self.assignment, &mut branch, goal, budget)?;
        let mut step_size = StepSize::new(1.5, 2);
        let bound =
            relaxation.tighten(&mut branch, target, NODE_ITERATIONS, &mut step_size, budget);
        if bound < target.wanted {
            return Err(DeadEnd);
        }
        let detours = self.check_routes(bound - target.wanted, incumbent, budget)?;
        let bound = bound - detours as f64;
        branch.exclude_losses_above(bound - target.wanted);
        let bound = bound.min(node.bound);

        if !self.place_forced(&mut branch)?
            && let Some((open, candidate)) = self.choose(&branch)
        {
            let mut without = branch.clone();
            without.candidates[candidate].room = 0;
            self.push(without, bound);
            self.place(&mut branch.open[open], branch.candidates[candidate].offer)?;
        }
        self.push(branch, bound);
        Ok(())
    }

    fn push(&mut self, branch: Branch, bound: f64) {
        self.stack.push(Node {
            branch,
            depth: self.trail.len(),
            bound,
        });
    }

    /// Checks that the edges between placed tasks have paths together, and that their detours lower
    /// the bound by no more than `slack`. Further edges can only make that worse. Returns by how
    /// much they are known to lower it.
    fn check_routes(
        &mut self,
        slack: f64,
        incumbent: &mut Incumbent,
        budget: &mut Budget,
    ) -> Result<i128, DeadEnd> {
        let was_routed = std::mem::replace(&mut self.is_routed, true);
        if was_routed || !self.assignment.component.network.is_contended {
            return Ok(0);
        }
        let at_most = match self.stage.goal.level {
            Level::Welfare => self.assignment.distance().saturating_add(slack as i128),
            _ => i128::MAX,
        };
        let wanted = Wanted {
            at_most,
            good_enough: at_most,
        };
        let routed = incumbent.route(&self.assignment, wanted, budget);
        if routed.routes.is_none() && !routed.is_truncated {
            return Err(DeadEnd);
        }
        Ok(match self.stage.goal.level {
            Level::Welfare => (routed.least_cost - self.assignment.distance()).max(0),
            _ => 0,
        })
    }

    fn reach_leaf(&mut self, incumbent: &mut Incumbent, budget: &mut Budget) {
        match self.stage.quest {
            Quest::Better => {
                if let Some(at_best) = incumbent.consider(&self.assignment, budget).undecided {
                    self.undecided = self.undecided.max(Some(at_best[self.stage.goal.level]));
                }
            }
            Quest::Lowest => {
                let least = incumbent.score;
                let verdict = incumbent.adopt_if_at_least(least, &self.assignment, budget);
                if verdict.is_adopted {
                    self.stack.clear();
                }
            }
        }
    }

    fn place(&mut self, open: &mut Open, offer: OfferId) -> Result<(), DeadEnd> {
        if !self.assignment.admits(offer) {
            return Err(DeadEnd);
        }
        self.assignment.place(offer);
        self.trail.push(offer);
        self.is_routed &= self.assignment.component.task_of(offer).edges.is_empty();
        open.copies -= 1;
        Ok(())
    }

    /// Places the needed tasks that have no choice left. Returns whether there were any.
    fn place_forced(&mut self, branch: &mut Branch) -> Result<bool, DeadEnd> {
        let before = self.trail.len();
        for open in branch.open.iter_mut().filter(|open| open.is_needed) {
            let candidates = &branch.candidates[open.candidates.clone()];
            let room: u64 = candidates.iter().map(|it| u64::from(it.room)).sum();
            if room != u64::from(open.copies) {
                continue;
            }
            for candidate in candidates {
                for _ in 0..candidate.room {
                    self.place(open, candidate.offer)?;
                }
            }
        }
        Ok(self.trail.len() > before)
    }

    /// The positions of the task and of the candidate to branch on; `None` if all are excluded.
    fn choose(&self, branch: &Branch) -> Option<(usize, usize)> {
        let candidates = &branch.candidates;
        let left = |open: &Open| {
            open.candidates
                .clone()
                .filter(|it| candidates[*it].room > 0)
        };
        let mut tasks = branch.open.iter().enumerate();
        if self.stage.quest == Quest::Lowest {
            let node = |it: &usize| self.assignment.component.position_of(candidates[*it].offer);
            return tasks
                .find_map(|(position, open)| Some((position, left(open).min_by_key(node)?)));
        }
        // First fail: large tasks with few choices are decided first, each on its best candidate.
        let mut chosen = None;
        let mut highest = 0.0;
        for (position, open) in tasks {
            let better = |best: usize, other: usize| {
                if candidates[other].value > candidates[best].value {
                    other
                } else {
                    best
                }
            };
            let Some(best) = left(open).reduce(better) else {
                continue;
            };
            let choices = left(open).count() + usize::from(!open.is_needed);
            let urgency = self.size(candidates[best].offer) / choices as f64;
            if urgency > highest {
                chosen = Some((position, best));
                highest = urgency;
            }
        }
        chosen
    }

    /// The largest share that a copy takes of what is left of a row; never quite 0.
    fn size(&self, offer: OfferId) -> f64 {
        let component = self.assignment.component;
        let shares = component.uses(offer).iter().map(|used| {
            let left = component.rows[used.row].limit - self.assignment.load(used.row);
            used.amount as f64 / left as f64
        });
        shares.fold(0.01, f64::max)
    }
}
