//! The routes that the planner works on. Changes are tentative until they are kept.

use crate::route::{Bidder, Insertion, OpenRoute, RouteObjective, Score};
use crate::time::SECOND;

/// One route for each bidder.
pub struct Plan<'a> {
    objective: RouteObjective,
    bidders: &'a [Bidder],
    tours: Vec<Tour>,
    /// By task, the robot that has it.
    holders: Vec<Option<usize>>,
    /// The robots whose routes have changed, each with the route that was last kept.
    replaced: Vec<(usize, Tour)>,
}

#[derive(Clone)]
struct Tour {
    tasks: Vec<usize>,
    route: OpenRoute,
    score: Score,
}

impl Tour {
    fn new(objective: RouteObjective, bidder: &Bidder, tasks: Vec<usize>) -> Self {
        let task = |task: &usize| bidder.tasks[*task].expect("the robot bids on it");
        let route = OpenRoute::new(objective, bidder.robot, tasks.iter().map(task));
        Self {
            score: route.score(),
            tasks,
            route,
        }
    }
}

impl<'a> Plan<'a> {
    pub fn new(objective: RouteObjective, bidders: &'a [Bidder], routes: &[Vec<usize>]) -> Self {
        let mut holders = vec![None; bidders.first().map_or(0, |it| it.tasks.len())];
        let mut tours = Vec::new();
        for (robot, (bidder, route)) in bidders.iter().zip(routes).enumerate() {
            for task in route {
                holders[*task] = Some(robot);
            }
            tours.push(Tour::new(objective, bidder, route.clone()));
        }
        Self {
            objective,
            bidders,
            tours,
            holders,
            replaced: Vec::new(),
        }
    }

    pub fn robots(&self) -> usize {
        self.tours.len()
    }

    pub fn route(&self, robot: usize) -> &[usize] {
        &self.tours[robot].tasks
    }

    pub fn routes(&self) -> Vec<Vec<usize>> {
        self.tours.iter().map(|tour| tour.tasks.clone()).collect()
    }

    pub fn scores(&self) -> impl Iterator<Item = Score> {
        self.tours.iter().map(|tour| tour.score)
    }

    pub fn holder(&self, task: usize) -> Option<usize> {
        self.holders[task]
    }

    pub fn tasks_on_routes(&self) -> usize {
        self.holders.iter().flatten().count()
    }

    pub fn leaves_out_tasks(&self) -> bool {
        self.holders.contains(&None)
    }

    /// Whether a robot bids on these tasks, and has the capacity for them.
    pub fn can_hold(&self, robot: usize, tasks: &[usize]) -> bool {
        let bidder = &self.bidders[robot];
        tasks.iter().all(|task| bidder.tasks[*task].is_some())
            && bidder.holds(tasks.iter().copied())
    }

    /// Whether the changed routes are in time and short enough.
    pub fn is_feasible(&self) -> bool {
        let mut changed = self.replaced.iter().map(|(robot, _)| &self.tours[*robot]);
        changed.all(|tour| tour.route.route().check().is_ok())
    }

    /// Gives a robot another route, which it must be able to hold.
    pub fn set_route(&mut self, robot: usize, tasks: Vec<usize>) {
        let tour = Tour::new(self.objective, &self.bidders[robot], tasks);
        let before = self.replace(robot, tour);
        if !self.is_changed(robot) {
            self.replaced.push((robot, before));
        }
    }

    /// Inserts a task where it adds the most, if it adds anything. `passed_over` is a robot that
    /// does not get it.
    pub fn insert(&mut self, task: usize, passed_over: Option<usize>) {
        let Some((robot, insertion)) = self.best_insertion(task, passed_over) else {
            return;
        };
        if !self.is_changed(robot) {
            self.replaced.push((robot, self.tours[robot].clone()));
        }
        let valued = self.bidders[robot].tasks[task].expect("the robot bids on it");
        let tour = &mut self.tours[robot];
        tour.tasks.insert(insertion.position, task);
        tour.route.insert(insertion.position, valued);
        tour.score = tour.route.score();
        self.holders[task] = Some(robot);
    }

    fn best_insertion(
        &self,
        task: usize,
        passed_over: Option<usize>,
    ) -> Option<(usize, Insertion)> {
        let is_min_max = self.objective == RouteObjective::Makespan;
        let latest = self.scores().map(|it| it.makespan).max().unwrap_or(0);
        let mut best = None;
        let mut best_rank = Score::NOTHING;
        for (robot, (bidder, tour)) in self.bidders.iter().zip(&self.tours).enumerate() {
            let Some(valued) = bidder.tasks[task] else {
                continue;
            };
            if passed_over == Some(robot) || !bidder.holds(tour.tasks.iter().copied().chain([task]))
            {
                continue;
            }
            let floor = if is_min_max {
                Score::NOTHING
            } else {
                best_rank
            };
            let Some(insertion) = tour.route.best_insertion(valued, floor) else {
                continue;
            };
            let mut rank = insertion.bid;
            if is_min_max {
                // The robot that ends first would take every task, however far away. So the time
                // that a task takes counts by half, and what exceeds the latest end in full.
                let detour = rank.distance as f64 * 1e-6 / bidder.robot.speed;
                let effort = (detour * SECOND as f64 / 2.0) as u64;
                rank.makespan = rank.makespan.saturating_sub(latest).saturating_add(effort);
            }
            if rank > best_rank {
                best_rank = rank;
                best = Some((robot, insertion));
            }
        }
        best
    }

    /// Makes the changes final.
    pub fn keep(&mut self) {
        self.replaced.clear();
    }

    /// Goes back to the routes that were last kept.
    pub fn undo(&mut self) {
        while let Some((robot, tour)) = self.replaced.pop() {
            self.replace(robot, tour);
        }
    }

    fn is_changed(&self, robot: usize) -> bool {
        self.replaced.iter().any(|(changed, _)| *changed == robot)
    }

    fn replace(&mut self, robot: usize, tour: Tour) -> Tour {
        for task in &self.tours[robot].tasks {
            // It may already have gone to another robot.
            self.holders[*task].take_if(|holder| *holder == robot);
        }
        for task in &tour.tasks {
            self.holders[*task] = Some(robot);
        }
        std::mem::replace(&mut self.tours[robot], tour)
    }
}
