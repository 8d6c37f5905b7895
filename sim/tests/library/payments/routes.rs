//! Reserves on routes, where the discounted credits count.

use std::fmt::Write;

use huddle_sim::facets::market::Payments;
use huddle_sim::solver::{self, Limits};
use itertools::Itertools;

use super::auction::position;
use crate::support::{Dice, cases, plan_of_text, run};

/// Two robots and four tasks on a line. Robots travel one unit per second.
struct Line {
    robots: [i64; 2],
    tasks: Vec<Task>,
    discount: f64,
}

struct Task {
    x: i64,
    /// By robot.
    credits: [i64; 2],
    reserve: i64,
}

impl Line {
    /// A sale with or without a discount, or a purchase.
    fn random(dice: &mut Dice) -> Self {
        let (lowest, discount) = [(0, 0.95), (0, 1.0), (-20, 1.0)][dice.below(3)];
        let mut number = |from: i64| from + dice.below(20) as i64;
        let robots = [number(0), number(0)];
        let task = |_| Task {
            x: number(0),
            credits: [number(lowest), number(lowest)],
            reserve: number(lowest) / 2,
        };
        Self {
            robots,
            tasks: (0..4).map(task).collect(),
            discount,
        }
    }

    fn text(&self, strategy: &str) -> String {
        let [first, second] = self.robots;
        let mut text = format!(
            "version: 1
name: line
container:
  nodes: {{n0: {{x: {first}}}, n1: {{x: {second}}}}}
  edges: [[n0, n1]]
  attributes: {{type: {{constant: robot}}, y: {{constant: 0}}, speed: {{constant: 1}}}}
mapping: {{task: robot}}
capacity: 3
routes: {{discount: {}}}
bidding: {{strategy: {strategy}, payment: vcg}}
request:
  nodes:\n",
            self.discount
        );
        for (
            number,
            Task {
                x,
                credits,
                reserve,
            },
        ) in self.tasks.iter().enumerate()
        {
            let [first, second] = credits;
            let _ = writeln!(
                text,
                "    r{number}: {{type: task, x: {x}, y: 0, reserve: {reserve}, \
                 scores: {{n0: {first}, n1: {second}}}}}"
            );
        }
        text
    }

    /// What a route has above its reserves; `None` if a task gets less than its own.
    fn surplus(&self, robot: usize, route: &[usize]) -> Option<f64> {
        let mut x = self.robots[robot];
        let mut seconds = 0;
        let mut surplus = 0.0;
        for task in route.iter().map(|task| &self.tasks[*task]) {
            seconds += (task.x - x).abs();
            x = task.x;
            let bid = task.credits[robot] as f64 * self.discount.powi(seconds as i32);
            if bid < task.reserve as f64 - 1e-6 {
                return None;
            }
            surplus += bid - task.reserve as f64;
        }
        Some(surplus)
    }

    /// The highest welfare of two routes.
    fn best(&self) -> f64 {
        let routes = (0..=3).flat_map(|length| (0..4).permutations(length));
        let routes = routes.collect_vec();
        let mut best: f64 = 0.0;
        for (one, other) in routes.iter().cartesian_product(&routes) {
            if one.iter().all(|task| !other.contains(task))
                && let Some((one, other)) = self.surplus(0, one).zip(self.surplus(1, other))
            {
                best = best.max(one + other);
            }
        }
        best
    }
}

#[test]
fn no_task_is_done_for_less_than_its_reserve_and_exact_finds_the_best_routes() {
    for seed in 0..cases("HUDDLE_CASES", 60) {
        let line = Line::random(&mut Dice { seed, thrown: 0 });
        let best = line.best();
        for strategy in ["cbba", "ssi", "exchange"] {
            let text = line.text(strategy);
            let summary = run(&plan_of_text("line", &text));
            let result = summary.request();
            let payments: Payments = summary.sections.get().unwrap();
            let mut welfare = 0.0;
            for account in &payments.payments {
                let route = &result.routes.as_ref().unwrap()[&account.node];
                let route = route.iter().map(|task| position(task)).collect_vec();
                let surplus = line.surplus(position(&account.node), &route).expect(&text);
                assert!((0.0..surplus + 1e-5).contains(&account.utility), "{text}");
                welfare += surplus;
            }
            assert!(result.is_valid(), "{text}");
            assert!((result.welfare - welfare).abs() < 1e-5, "{text}");
            assert!(welfare >= best / 2.0 - 1e-5, "{welfare} of {best}: {text}");
        }

        let text = line.text("ssi");
        let problem = plan_of_text("line", &text).instance;
        for solver in solver::all().iter().filter(|it| it.plans_routes) {
            let solved = solver.solve(&problem, seed, Limits::steps(2_000));
            assert!(
                problem.is_valid(solved.stitching()),
                "{}: {text}",
                solver.name
            );
            let is_best = (solved.welfare().to_f64() - best).abs() < 1e-5;
            assert!(is_best || solver.name != "exact", "{text}");
        }
    }
}

#[test]
fn payments_without_a_proven_optimum_are_marked_as_estimates() {
    // `exact` does not begin with more than 128 tasks.
    let text = "version: 1
name: many
container:
  generate: {topology: path, nodes: 3}
  attributes: {type: {constant: robot}, x: {uniform: [0, 9]}, y: {constant: 0}, speed: {constant: 1}}
request:
  nodes: {task: {type: task, replicas: 130, y: 0}}
  attributes: {x: {uniform: [0, 9]}}
mapping: {task: robot}
capacity: 4
routes: {discount: 0.9}
bidding: {strategy: ssi, payment: vcg}";
    let summary = run(&plan_of_text("many", text));
    let payments: Payments = summary.sections.get().unwrap();
    assert!(payments.is_estimated());
    assert!(payments.payments.iter().all(|account| account.estimated));
    assert!(summary.warnings[0].contains("estimates for n0, n1 and n2"));
}
