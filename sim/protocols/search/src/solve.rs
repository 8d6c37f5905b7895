//! Solves one component: construct, improve, prove.
//!
//! Most problems are settled by the first greedy solution, or by a flow. For the others, the three
//! levels of the score are maximised in turn, each subject to what the earlier ones have reached.
//! That keeps the bounds tight; with one weighted sum, a fraction of a request node in the
//! relaxation would outweigh all credits.

use itertools::Itertools;

use crate::assignment::Assignment;
use crate::branch::{Branch, DeadEnd};
use crate::budget::Budget;
use crate::component::{Component, EdgeId, OfferId, Task};
use crate::construct::construct;
use crate::groups_first::groups_first;
use crate::grow::grow;
use crate::improve::{drop_idle_tasks, fill_up, improve};
use crate::incumbent::Incumbent;
use crate::neighbourhood::Neighbourhoods;
use crate::network::Route;
use crate::prove::{Quest, Stage, Tree};
use crate::relaxation::{Relaxation, StepSize};
use crate::score::{Goal, Level, Score};
use crate::squeeze::{squeeze, squeeze_into};
use crate::transportation;

/// The prices at the root are tightened in rounds, and each round constructs a solution.
const MAX_ROUNDS: usize = 10;

/// The subgradient steps of one round.
const ROUND_ITERATIONS: usize = 25;

/// A small budget is best spent on growing solutions along edges, but a large one on the tree.
const MAX_GROWTH_STEPS: u64 = 2_000_000;

/// With more copies than this, a problem is large: moves and swaps alone could use up its budget,
/// and the tree rarely gets to a leaf.
const MAX_SMALL_COPIES: usize = 250;

/// So it is with more offers than this, unless there are only a few copies.
const MAX_SMALL_OFFERS: usize = 2_500;
const MAX_FEW_COPIES: usize = 30;

/// In a large problem, the steps without which there is no good solution get so many passes over
/// the offers, however little is left of the budget.
const MIN_PASSES: u64 = 3;

const MEETS_QUOTAS: &str = "the quotas are those that the incumbent meets";

/// The best solution that was found.
pub struct Solved {
    /// The offer of each placed copy.
    pub offers: Vec<OfferId>,
    /// The route of each edge whose ends are both placed.
    pub routes: Vec<(EdgeId, Route)>,
    pub score: Score,
    /// For each level, what no solution exceeds that is as good on the levels before. It equals the
    /// score if that is proven optimal.
    pub bound: Score,
}

/// A flow that is sure to be the optimum may take `flow_steps`, whatever is left of the budget.
pub fn solve(component: &Component, budget: &mut Budget, flow_steps: u64) -> Solved {
    let mut solver = Solver {
        component,
        copies: component
            .tasks
            .iter()
            .map(|task| task.copies() as usize)
            .sum(),
        incumbent: Incumbent::new(budget),
    };
    let mut bound = solver.start(budget);

    let is_settled = solver.incumbent.score == bound;
    if !is_settled {
        let mut steps = budget.left() / 2;
        if flow_steps > steps && transportation::is_exact(component) {
            steps = flow_steps;
        }
        let flow = budget.grant(steps, |budget| transportation::solve(component, budget));
        if let Some(flow) = &flow {
            let least = flow.score();
            solver.incumbent.adopt_if_at_least(least, flow, budget);
        }
        bound = match flow {
            Some(flow) if flow.score() == solver.incumbent.score => flow.score(),
            _ => solver.maximise_levels(bound, budget),
        };
    }
    // Plain copies have taken the best offers in turn, and of equal ones the lowest.
    let is_lowest = is_settled && component.is_plain();
    // Growing has broken ties by the free capacity of links, which matters more to later requests.
    let has_demands = (0..component.edges.len()).any(|edge| component.traffic_of(edge).width() > 0);
    if solver.incumbent.score == bound && !is_lowest && !has_demands {
        budget.lend(budget.left() / 20, |budget| solver.break_ties(budget));
    }
    solver.finish(bound)
}

struct Solver<'c> {
    component: &'c Component<'c>,
    /// The number of copies of all tasks.
    copies: usize,
    incumbent: Incumbent,
}

impl<'c> Solver<'c> {
    /// Constructs first solutions without prices, in the hope that all tasks with offers fit.
    /// Returns what that hope allows at most.
    fn start(&mut self, budget: &mut Budget) -> Score {
        let empty = Assignment::new(self.component);
        let mut root = Branch::root(self.component);
        root.narrow(&empty, Goal::new(Level::Welfare, Score::default()), budget)
            .expect("without quotas, the empty solution will do");
        let mut bound = root.reachable(&empty);
        bound[Level::Welfare] = i128::MAX;

        let mut hopeful = root.clone();
        let goal = Goal::new(Level::Welfare, bound);
        let relaxed = budget.lend(budget.left() / 16, |it| self.relax(&mut hopeful, goal, it));
        let welfare = relaxed.map(|mut relaxation| relaxation.evaluate(&mut hopeful, budget));
        let welfare = welfare.ok().filter(|welfare| welfare.is_finite());
        if let Some(welfare) = welfare {
            let granularity = self.component.granularity(Level::Welfare);
            bound[Level::Welfare] = round_down(welfare, granularity);
            root = hopeful;
        }
        budget.lend((budget.left() / 8 * 7).min(MAX_GROWTH_STEPS), |budget| {
            grow(self.component, &root, bound, &mut self.incumbent, budget);
        });
        if welfare.is_some() && self.incumbent.score < bound {
            let solution = construct(self.component, &root, Level::Welfare, budget);
            self.insist_on(&solution, budget);
        }
        bound
    }

    /// Offers an assignment to the incumbent. If it has more tasks, and the usual allowance is too
    /// small to route it, it gets a large one.
    fn insist_on(&mut self, assignment: &Assignment, budget: &mut Budget) {
        let is_decided = self
            .incumbent
            .consider(assignment, budget)
            .undecided
            .is_none();
        if is_decided || assignment.score().counts() <= self.incumbent.score.counts() {
            return;
        }
        // If the ends of all edges are pinned, no other assignment could make better use of the steps.
        let mut tasks = self.component.tasks.iter();
        let is_pinned = tasks.all(|task| task.edges.is_empty() || task.offers.len() <= 1);
        let parts = if is_pinned { 2 } else { 4 };
        budget.lend(budget.left() / parts, |budget| {
            self.incumbent.persist(assignment, budget);
        });
    }

    /// Maximises one level after the other. `reachable` bounds the counts. Returns the bounds.
    fn maximise_levels(&mut self, reachable: Score, budget: &mut Budget) -> Score {
        // The tree gets one part of the budget, and squeezing all but one of the rest. It finds
        // domains for groups far sooner than the tree does.
        let confined = self.component.groups_by(|it| self.component.confines(it));
        let parts = if confined.is_empty() { 2 } else { 6 };
        let mut bound = reachable;
        for level in Level::COUNTS {
            if self.incumbent.score[level] < reachable[level] {
                budget.lend(budget.left() / 4, |budget| {
                    self.start_with_groups(level, budget);
                });
            }
            if self.incumbent.score[level] < reachable[level] {
                let steps = budget.left() / parts;
                let found = budget.lend(steps, |budget| self.maximise(level, budget));
                bound[level] = found.min(reachable[level]);
            }
            if self.incumbent.score[level] < bound[level] && bound[level] == reachable[level] {
                let steps = budget.left() / parts * (parts - 1);
                budget.lend(steps, |budget| self.complete(level, budget));
            }
        }
        let has_optional = self.component.tasks.iter().any(|task| task.is_optional());
        let is_all_left_out = bound[Level::NonOptional] == 0 && !has_optional;
        bound[Level::Welfare] = if is_all_left_out {
            0
        } else {
            self.maximise(Level::Welfare, budget)
        };
        bound
    }

    /// Tries to stitch everything that counts for a level.
    fn complete(&mut self, level: Level, budget: &mut Budget) {
        let mut root = Branch::root(self.component);
        let empty = Assignment::new(self.component);
        root.narrow(&empty, Goal::new(Level::Welfare, Score::default()), budget)
            .expect("without quotas, the empty solution will do");
        let mut wanted = vec![0; self.component.tasks.len()];
        for open in &root.open {
            if self.component.tasks[open.task].counts_for(level) {
                wanted[open.task] = open.copies;
            }
        }
        self.component.complete_groups(&mut wanted);
        if let Some(solution) = squeeze(self.component, &wanted, budget) {
            self.insist_on(&solution, budget);
        }
    }

    /// Offers a solution in which groups have had the first choice.
    fn start_with_groups(&mut self, level: Level, budget: &mut Budget) {
        if let Some(solution) = groups_first(self.component, &self.incumbent.offers, level, budget)
        {
            self.insist_on(&solution, budget);
        }
    }

    /// Maximises one level without giving up anything on earlier ones. Returns an upper bound.
    fn maximise(&mut self, level: Level, budget: &mut Budget) -> i128 {
        let mut prices = None;
        loop {
            let stage = self.stage(level, Quest::Better);
            let bound = self.run_stage(stage, &mut prices, budget);
            // If an earlier level has improved on the way, the bound is for another problem.
            if Goal::new(level, self.incumbent.score).quotas == stage.goal.quotas {
                return bound;
            }
        }
    }

    /// `prices` are those that a large problem has from an earlier run for the same level.
    fn run_stage(
        &mut self,
        stage: Stage,
        prices: &mut Option<Vec<f64>>,
        budget: &mut Budget,
    ) -> i128 {
        let thirds = if self.is_large() { 2 } else { 1 };
        let (root, mut bound) = budget.lend(budget.left() / 3 * thirds, |budget| {
            self.construct_at_prices(stage, prices.take(), budget)
        });
        *prices = self.is_large().then(|| root.prices.clone());

        // The tree and the neighbourhoods take turns. A better incumbent shortens the proof, and
        // a short proof ends the search for one.
        let turn = (budget.left() / 16).max(1);
        let mut tree = Tree::new(Assignment::new(self.component), root.clone(), stage);
        let mut neighbourhoods = Neighbourhoods::new(self.component, root, stage);
        let incumbent = &mut self.incumbent;
        loop {
            if bound < stage.target(incumbent).wanted {
                return incumbent.score[stage.goal.level];
            }
            if budget.lend(turn, |budget| tree.explore(incumbent, budget)) {
                let reached = incumbent.score[stage.goal.level];
                return tree.undecided.map_or(reached, |it| it.max(reached));
            }
            bound = bound.min(tree.bound());
            if budget.is_exhausted() {
                let reached = incumbent.score[stage.goal.level];
                return round_down(bound, stage.granularity).max(reached);
            }
            budget.lend(turn, |budget| neighbourhoods.explore(incumbent, budget));
        }
    }

    /// Finds good prices, and constructs and improves solutions at the prices on the way. Returns
    /// the root with the best prices, and its bound.
    fn construct_at_prices(
        &mut self,
        stage: Stage,
        prices: Option<Vec<f64>>,
        budget: &mut Budget,
    ) -> (Branch, f64) {
        let mut root = Branch::root(self.component);
        let needs_estimate = self.is_large() && prices.is_none();
        if let Some(prices) = prices {
            root.prices = prices;
        }
        let mut relaxation = self
            .relax(&mut root, stage.goal, budget)
            .expect(MEETS_QUOTAS);
        if needs_estimate {
            budget.grant(self.share(budget, 2), |budget| {
                relaxation.estimate_prices(&mut root, budget);
            });
        }
        let mut bound = relaxation.evaluate(&mut root, budget);
        let mut step_size = StepSize::new(1.0, 5);
        for _ in 0..self.rounds() {
            let mut solution = construct(self.component, &root, stage.goal.level, budget);
            if self.is_large() {
                self.catch_up(&mut solution, stage, budget);
                budget.lend(budget.left() / 3, |budget| improve(&mut solution, budget));
            } else {
                improve(&mut solution, budget);
                if self.is_packing() {
                    self.catch_up(&mut solution, stage, budget);
                    improve(&mut solution, budget);
                }
            }
            self.incumbent.consider(&solution, budget);

            let target = stage.target(&self.incumbent);
            if bound < target.wanted || budget.is_exhausted() {
                break;
            }
            bound = relaxation.tighten(&mut root, target, ROUND_ITERATIONS, &mut step_size, budget);
        }
        (root, bound)
    }

    /// Adds to a solution the copies that it lacks to compete with the incumbent. Good prices fill
    /// the best hosts, but leave the rest of the capacity in pieces too small for the last copies.
    fn catch_up(&self, solution: &mut Assignment<'c>, stage: Stage, budget: &mut Budget) {
        budget.grant(self.share(budget, 8), |budget| fill_up(solution, budget));
        if stage.goal.level == Level::Welfare
            && solution.score().counts() < self.incumbent.score.counts()
            && let Some(squeezed) = budget.grant(self.share(budget, 2), |budget| {
                let wanted = self.component.copies_on(&self.incumbent.offers);
                squeeze_into(solution, &wanted, budget)
            })
        {
            *solution = squeezed;
        }
    }

    /// How often the prices at the root are tightened. Small problems are quicker to enumerate.
    fn rounds(&self) -> usize {
        self.copies.div_ceil(3).min(MAX_ROUNDS)
    }

    /// One of so many parts of what is left of a budget, but enough for a few passes over the offers.
    fn share(&self, budget: &Budget, parts: u64) -> u64 {
        (budget.left() / parts).max(MIN_PASSES * self.component.offers.len() as u64)
    }

    /// Whether there are more than a few copies, and each takes the same wherever it goes. Prices
    /// then make many hosts equally good, and say little about what fits together.
    fn is_packing(&self) -> bool {
        let component = self.component;
        let is_uniform = |task: &Task| {
            let offers = &component.offers[task.offers.clone()];
            offers.iter().map(|offer| offer.demands).all_equal()
        };
        self.copies > MAX_FEW_COPIES
            && component.edges.is_empty()
            && component.tasks.iter().all(is_uniform)
    }

    /// Whether each step must be held to a share of the budget.
    fn is_large(&self) -> bool {
        let has_many_offers = self.component.offers.len() > MAX_SMALL_OFFERS;
        self.copies > MAX_SMALL_COPIES || (has_many_offers && self.copies > MAX_FEW_COPIES)
    }

    /// Replaces an optimal incumbent by the one with the lowest nodes.
    fn break_ties(&mut self, budget: &mut Budget) {
        let stage = self.stage(Level::Welfare, Quest::Lowest);
        let mut root = Branch::root(self.component);
        if self.rounds() > 1 {
            let mut relaxation = self
                .relax(&mut root, stage.goal, budget)
                .expect(MEETS_QUOTAS);
            let target = self
                .stage(Level::Welfare, Quest::Better)
                .target(&self.incumbent);
            let iterations = ROUND_ITERATIONS * self.rounds();
            relaxation.tighten(
                &mut root,
                target,
                iterations,
                &mut StepSize::new(1.0, 10),
                budget,
            );
        }
        let mut tree = Tree::new(Assignment::new(self.component), root, stage);
        tree.explore(&mut self.incumbent, budget);
    }

    fn finish(mut self, bound: Score) -> Solved {
        let has_optional = self.component.tasks.iter().any(|task| task.is_optional());
        let mut routes: Vec<(EdgeId, Route)> = Vec::new();
        if has_optional || !self.component.edges.is_empty() {
            let mut solution = Assignment::of(self.component, &self.incumbent.offers);
            let edges = solution.connected_edges();
            routes = edges.zip(self.incumbent.routes.drain(..)).collect();
            drop_idle_tasks(&mut solution);

            let left: Vec<EdgeId> = solution.connected_edges().collect();
            routes.retain(|(edge, _)| left.binary_search(edge).is_ok());
            let kept = routes.iter().map(|(_, route)| route.clone()).collect();
            self.incumbent.adopt(&solution, kept);
        }
        Solved {
            offers: self.incumbent.offers,
            routes,
            score: self.incumbent.score,
            bound,
        }
    }

    fn stage(&self, level: Level, quest: Quest) -> Stage {
        Stage {
            goal: Goal::new(level, self.incumbent.score),
            granularity: self.component.granularity(level),
            quest,
        }
    }

    /// Narrows a root branch for a goal, and relaxes it.
    fn relax(
        &self,
        root: &mut Branch,
        goal: Goal,
        budget: &mut Budget,
    ) -> Result<Relaxation<'c>, DeadEnd> {
        let empty = Assignment::new(self.component);
        root.narrow(&empty, goal, budget)?;
        Relaxation::new(&empty, root, goal, budget)
    }
}

/// The highest multiple of `granularity` that does not exceed a bound.
fn round_down(bound: f64, granularity: i128) -> i128 {
    (bound.floor() as i128).div_euclid(granularity) * granularity
}
