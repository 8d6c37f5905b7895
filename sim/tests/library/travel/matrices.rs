//! Random matrices that are neither symmetric nor metric, with deliveries, against a brute force that
//! shares no code with the model.

use std::fmt::Write;

use huddle_sim::Registry;
use huddle_sim::model::Stitching;
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::Plan;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, Settings};
use huddle_sim::solver::{Limits, Status, by_name};
use itertools::Itertools;

use super::load;
use crate::support::{Dice, cases, outcome_of_seed};

const OBJECTIVES: [&str; 3] = ["reward", "distance", "makespan"];

const STRATEGIES: [&str; 3] = ["exchange", "cbba", "ssi"];

/// All numbers are whole, and all robots have the speed 1.
struct Problem {
    objective: &'static str,
    discount: f64,
    distances: Vec<Vec<Option<usize>>>,
    times: Option<Vec<Vec<Option<usize>>>>,
    robots: Vec<Robot>,
    tasks: Vec<Task>,
}

struct Robot {
    place: usize,
    end: Option<usize>,
    latest: Option<usize>,
    max_length: Option<usize>,
}

struct Task {
    place: usize,
    destination: Option<usize>,
    earliest: usize,
    latest: Option<usize>,
    duration: usize,
    worth: usize,
}

/// What some routes achieve.
#[derive(Clone, Copy, Default, Debug)]
struct Totals {
    tasks: usize,
    worth: f64,
    length: usize,
    ends: usize,
}

/// A number below the bound, in one of three cases.
fn perhaps(dice: &mut Dice, bound: usize) -> Option<usize> {
    (dice.below(3) == 0).then(|| dice.below(bound))
}

impl Problem {
    fn random(seed: u64, max_robots: usize, max_tasks: usize) -> Self {
        let dice = &mut Dice { seed, thrown: 0 };
        let (robots, tasks) = (1 + dice.below(max_robots), 1 + dice.below(max_tasks));
        let places = 2 + dice.below(tasks + 2);
        let gaps = [0, 0, 1, 4][dice.below(4)];
        let matrix = |dice: &mut Dice| -> Vec<Vec<_>> {
            let mut cell = |is_diagonal: bool| match dice.below(10) {
                _ if is_diagonal => Some(0),
                throw if throw < gaps => None,
                throw => Some(dice.below(if throw % 2 == 0 { 8 } else { 80 })),
            };
            let row = |from| (0..places).map(|to| cell(from == to)).collect();
            (0..places).map(row).collect()
        };
        let robot = |dice: &mut Dice| Robot {
            place: dice.below(places),
            end: perhaps(dice, places),
            latest: perhaps(dice, 120),
            max_length: perhaps(dice, 100),
        };
        let task = |dice: &mut Dice| {
            let earliest = perhaps(dice, 40).unwrap_or(0);
            Task {
                place: dice.below(places),
                destination: perhaps(dice, places),
                earliest,
                latest: perhaps(dice, 40).map(|open| earliest + open),
                duration: dice.below(4),
                worth: dice.below(5),
            }
        };
        Self {
            objective: OBJECTIVES[dice.below(3)],
            discount: [1.0, 0.95][dice.below(2)],
            distances: matrix(dice),
            times: (dice.below(2) == 0).then(|| matrix(dice)),
            robots: (0..robots).map(|_| robot(dice)).collect(),
            tasks: (0..tasks).map(|_| task(dice)).collect(),
        }
    }

    fn plan(&self, more: &str) -> Plan {
        let optional = |key, value: Option<usize>| {
            value.map_or_else(String::new, |it| format!(", {key}: {it}"))
        };
        let mut text = "container:\n  nodes:\n".to_owned();
        for (number, robot) in self.robots.iter().enumerate() {
            let battery = robot
                .max_length
                .map_or("unlimited".to_owned(), |it| it.to_string());
            let rest = optional("end_place", robot.end) + &optional("latest", robot.latest);
            let place = robot.place;
            writeln!(
                text,
                "    r{number}: {{type: r, place: {place}, battery: {battery}{rest}}}"
            )
            .unwrap();
        }
        let mut links = (1..self.robots.len()).map(|it| format!("[r{}, r{it}]", it / 2));
        writeln!(text, "  edges: [{}]\nrequest:\n  nodes:", links.join(", ")).unwrap();
        for (number, task) in self.tasks.iter().enumerate() {
            let Task {
                place,
                earliest,
                duration,
                worth,
                ..
            } = task;
            let rest = optional("to_place", task.destination) + &optional("latest", task.latest);
            writeln!(
                text,
                "    t{number}: {{type: t, place: {place}, earliest: {earliest}, duration: {duration}, \
                 worth: {worth}{rest}}}"
            )
            .unwrap();
        }
        let mut routes = serde_json::json!({
            "objective": self.objective,
            "discount": self.discount,
            "max_length": {"attribute": "battery"},
            "distances": self.distances,
        });
        if let Some(times) = &self.times {
            routes["times"] = serde_json::json!(times);
        }
        text += &format!("credits: request.worth\nroutes: {routes}\n{more}");
        load(&text, &[]).unwrap_or_else(|error| panic!("{error}"))
    }

    /// `None` if the route is not feasible.
    fn drive(&self, robot: &Robot, route: &[usize]) -> Option<Totals> {
        let mut totals = Totals::default();
        if route.is_empty() {
            return Some(totals);
        }
        let mut here = robot.place;
        let mut go = |totals: &mut Totals, to: Option<usize>| {
            if let Some(to) = to {
                totals.length += self.distances[here][to]?;
                totals.ends += self.times.as_ref().unwrap_or(&self.distances)[here][to]?;
                here = to;
            }
            Some(())
        };
        let keeps = |value, limit: Option<usize>| limit.is_none_or(|it| value <= it).then_some(());
        for task in route.iter().map(|task| &self.tasks[*task]) {
            go(&mut totals, Some(task.place))?;
            totals.ends = totals.ends.max(task.earliest);
            keeps(totals.ends, task.latest)?;
            totals.tasks += 1;
            totals.worth +=
                task.worth as f64 * self.discount.powi((totals.ends - task.earliest) as i32);
            totals.ends += task.duration;
            go(&mut totals, task.destination)?;
        }
        go(&mut totals, robot.end)?;
        keeps(totals.ends, robot.latest)?;
        keeps(totals.length, robot.max_length)?;
        Some(totals)
    }

    fn totals(&self, routes: &[Vec<usize>]) -> Option<Totals> {
        let mut all = Totals::default();
        for (robot, route) in self.robots.iter().zip(routes) {
            let own = self.drive(robot, route)?;
            all.tasks += own.tasks;
            all.worth += own.worth;
            all.length += own.length;
            all.ends = all.ends.max(own.ends);
        }
        Some(all)
    }

    fn routes_of(&self, stitching: &Stitching) -> Vec<Vec<usize>> {
        let mut routes = vec![Vec::new(); self.robots.len()];
        for (robot, tasks) in stitching.routes() {
            routes[robot.index()] = tasks.iter().map(|task| task.index()).collect();
        }
        routes
    }

    /// The criteria of the objective. Greater is better.
    fn rank(&self, totals: Totals) -> [f64; 3] {
        let [tasks, ends, length] = [totals.tasks, totals.ends, totals.length].map(|it| it as f64);
        match self.objective {
            // Rounding decides between nearly equal welfares, so the distance is not compared.
            "reward" if self.discount < 1.0 => [totals.worth, 0.0, 0.0],
            "reward" => [totals.worth, 0.0, -length],
            "distance" => [tasks, 0.0, -length],
            _ => [tasks, -ends, -length],
        }
    }

    /// The best rank of all routes that have the tasks from `next` on anywhere, or nowhere.
    fn best(&self, routes: &mut [Vec<usize>], next: usize) -> Option<[f64; 3]> {
        if next == self.tasks.len() {
            return Some(self.rank(self.totals(routes)?));
        }
        let mut best = self.best(routes, next + 1);
        for robot in 0..routes.len() {
            for position in 0..=routes[robot].len() {
                routes[robot].insert(position, next);
                let rank = self.best(routes, next + 1);
                if rank > best {
                    best = rank;
                }
                routes[robot].remove(position);
            }
        }
        best
    }

    /// Whether a route has a task without which it would not be feasible.
    fn needs_shortcut(&self, routes: &[Vec<usize>]) -> bool {
        self.robots.iter().zip(routes).any(|(robot, route)| {
            let without = |position| [&route[..position], &route[position + 1..]].concat();
            (0..route.len()).any(|position| self.drive(robot, &without(position)).is_none())
        })
    }
}

#[test]
fn exact_equals_brute_force_and_all_solvers_are_feasible() {
    let mut shortcuts = 0;
    for seed in 0..cases("HUDDLE_INSTANCES", 2_000) {
        let problem = Problem::random(seed, 3, 5);
        let plan = problem.plan("solvers: {local_search: {effort: 20}}");
        let best = problem
            .best(&mut vec![Vec::new(); problem.robots.len()], 0)
            .unwrap();
        for solver in ["exact", "greedy", "local_search"] {
            let solved = by_name(solver)
                .unwrap()
                .solve(&plan.instance, 0, Limits::NONE);
            let routes = problem.routes_of(solved.stitching());
            let Some(totals) = problem.totals(&routes) else {
                panic!("seed {seed}: the routes {routes:?} of {solver} are not feasible");
            };
            if solver == "exact" {
                assert!(matches!(
                    solved.components[0].status,
                    Status::Optimal { .. }
                ));
                let rank = problem.rank(totals);
                let mut criteria = rank.iter().zip(best);
                let is_best = criteria.all(|(found, best)| (found - best).abs() < 1e-5);
                assert!(is_best, "seed {seed}: {rank:?} is not {best:?}");
                shortcuts += usize::from(problem.needs_shortcut(&routes));
            }
        }
    }
    assert!(shortcuts > 0, "no optimum needed a shortcut");
}

#[test]
fn every_strategy_comes_to_rest_with_feasible_routes() {
    let conditions = [
        "",
        "network: {latency: {uniform: [1ms, 50ms]}}",
        "network: {latency: {uniform: [1ms, 50ms]}, loss: 0.2}",
        "network: {latency: {uniform: [1ms, 9ms]}}\nevents: [{at: 8ms, crash: r0}, {at: 40ms, restart: r0}]",
    ];
    for (seed, strategy) in (0..cases("HUDDLE_INSTANCES", 1_000)).cartesian_product(STRATEGIES) {
        let case = format!("seed {seed}, {strategy}");
        let problem = Problem::random(seed, 6, 16);
        let more = conditions[seed as usize % conditions.len()];
        let plan = problem.plan(&format!("bidding: {{strategy: {strategy}}}\n{more}"));
        let outcome = outcome_of_seed(&plan, seed, None);
        assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
        let routes = problem.routes_of(outcome.stitching());
        let Some(totals) = problem.totals(&routes) else {
            panic!("{case}: {routes:?} are not feasible");
        };
        let reported = outcome.request().components[0].welfare.to_f64();
        assert!((totals.worth - reported).abs() < 1e-4, "{case}");
        if strategy == "ssi" {
            let greedy = by_name("greedy")
                .unwrap()
                .solve(&plan.instance, 0, Limits::NONE);
            assert_eq!(routes, problem.routes_of(greedy.stitching()), "{case}");
        }
    }
}

#[test]
fn every_order_of_messages_ends_with_feasible_routes() {
    for (seed, strategy) in (0..cases("HUDDLE_INSTANCES", 250)).cartesian_product(STRATEGIES) {
        let plan = Problem::random(seed, 2, 3).plan(&format!("bidding: {{strategy: {strategy}}}"));
        let checked = Registry::default().check(&plan, &Settings::default(), &Control::default());
        let conclusion = checked.expect("it can be checked").conclusion;
        // The routes of `exchange` depend on the order, so each end is judged by itself.
        let expected = match strategy {
            "exchange" => Conclusion::Holds,
            _ => Conclusion::Converges,
        };
        assert_eq!(conclusion, expected, "seed {seed}, {strategy}");
    }
}
