//! Problems with routes, as plain numbers: random ones and published ones.
//!
//! A [`Mission`] writes itself as a scenario, and judges routes by its own arithmetic. It uses no
//! code of the model, the strategies or the solvers.

mod published;

use std::collections::BTreeSet;
use std::fmt::Write;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;

pub use published::{Benchmark, Published, discounted, orienteering, tours, with_windows};

/// Times are whole nanoseconds in a run, so they may differ from those here by this many seconds.
const TOLERANCE: f64 = 1e-7;

/// Robots and tasks. In a scenario they are called `r0`, `r1`, ... and `t0`, `t1`, ...
#[derive(Clone, Debug)]
pub struct Mission {
    /// The container nodes.
    pub robots: Vec<Robot>,
    /// The request nodes.
    pub tasks: Vec<Task>,
    /// The share of its value that a task keeps per second.
    pub discount: f64,
    /// How far each robot may travel.
    pub max_length: Option<f64>,
    /// How many tasks each robot may take.
    pub capacity: Option<usize>,
    /// `reward`, `distance` or `makespan`.
    pub objective: &'static str,
    /// Whether robots without an end point return to their start.
    pub returns: bool,
}

impl Default for Mission {
    fn default() -> Self {
        Self {
            robots: Vec::new(),
            tasks: Vec::new(),
            discount: 1.0,
            max_length: None,
            capacity: None,
            objective: "reward",
            returns: false,
        }
    }
}

/// What some routes come to.
#[derive(Clone, Copy, Debug, Default)]
pub struct Totals {
    /// The number of tasks on them.
    pub tasks: usize,
    /// The sum of their discounted values.
    pub welfare: f64,
    /// The sum of their lengths.
    pub distance: f64,
    /// When the last robot is done, in seconds.
    pub makespan: f64,
}

/// A robot. It does the tasks of its kind.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default)]
#[allow(missing_docs, reason = "the fields are named as in scenarios")]
pub struct Robot {
    #[serde(rename = "type")]
    pub kind: u32,
    pub x: f64,
    pub y: f64,
    pub z: f64,
    pub speed: f64,
    pub end: Option<[f64; 2]>,
    pub earliest: f64,
    pub latest: Option<f64>,
}

/// A task. Its times are in seconds.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[allow(missing_docs, reason = "the fields are named as in scenarios")]
pub struct Task {
    #[serde(rename = "type")]
    pub kind: u32,
    pub x: f64,
    pub y: f64,
    #[serde(default)]
    pub z: f64,
    pub value: f64,
    pub earliest: f64,
    pub latest: Option<f64>,
    pub duration: f64,
}

/// For each robot, the positions of its tasks in the order of its route.
pub type Routes = Vec<Vec<usize>>;

impl Mission {
    /// A random mission in a square of 100 × 100, with any mix of a discount, time windows, kinds, a
    /// maximum length and a capacity. Places are on a coarse grid in every third one, so that there
    /// are ties.
    pub fn random(seed: u64, robots: usize, tasks: usize) -> Self {
        let source = &mut ChaCha8Rng::seed_from_u64(seed);
        let grid = if seed.is_multiple_of(3) { 25 } else { 1 };
        let coordinate =
            |source: &mut ChaCha8Rng| f64::from(source.random_range(0..=100 / grid) * grid);
        let kinds = source.random_range(1..=2);
        let has_windows = source.random_bool(0.5);
        let robot = |source: &mut ChaCha8Rng, number: u32| Robot {
            kind: number % kinds,
            x: coordinate(source),
            y: coordinate(source),
            speed: f64::from(source.random_range(1..=2) * 5),
            ..Robot::default()
        };
        let task = |source: &mut ChaCha8Rng| {
            let mut task = Task {
                kind: source.random_range(0..kinds.min(robots as u32)),
                x: coordinate(source),
                y: coordinate(source),
                value: [1.0, 1.0, 1.0, 2.0, 5.0, -1.0][source.random_range(0..6_usize)],
                ..Task::default()
            };
            if has_windows && source.random_bool(0.8) {
                task.earliest = f64::from(source.random_range(0..30));
                task.latest = Some(task.earliest + f64::from(source.random_range(0..15)));
                task.duration = f64::from(source.random_range(0..6));
            }
            task
        };
        Self {
            robots: (0..robots as u32).map(|it| robot(source, it)).collect(),
            tasks: (0..tasks).map(|_| task(source)).collect(),
            discount: [0.8, 0.95, 0.95, 0.99, 1.0][source.random_range(0..5_usize)],
            max_length: source.random_bool(0.3).then_some(125.0),
            capacity: source.random_bool(0.3).then(|| source.random_range(1..=3)),
            ..Self::default()
        }
    }

    /// The same under any objective, and also with heights, shifts and end points.
    pub fn varied(seed: u64, robots: usize, tasks: usize) -> Self {
        let source = &mut ChaCha8Rng::seed_from_u64(!seed);
        let mut mission = Self::random(seed, robots, tasks);
        mission.objective = ["reward", "distance", "makespan"][source.random_range(0..3_usize)];
        mission.returns = source.random_bool(0.2);
        mission.max_length = mission.max_length.map(|_| 200.0);
        let has_heights = source.random_bool(0.3);
        let whole = |source: &mut ChaCha8Rng, max| f64::from(source.random_range(0..=max));
        for robot in &mut mission.robots {
            if has_heights {
                robot.z = whole(source, 40_u32);
            }
            if source.random_bool(0.25) {
                robot.end = Some([whole(source, 100), whole(source, 100)]);
            }
            if source.random_bool(0.3) {
                robot.earliest = whole(source, 15);
                robot.latest = Some(robot.earliest + whole(source, 50));
            }
        }
        if has_heights {
            for task in &mut mission.tasks {
                task.z = whole(source, 40);
            }
        }
        mission
    }

    /// The text of a scenario under `cbba`, with the robots linked in a line.
    pub fn scenario(&self) -> String {
        let mut text = "version: 1\nname: mission\ncontainer:\n  nodes:\n".to_owned();
        let mut line = |line: String| writeln!(text, "{line}").expect("a string takes any text");
        for (number, robot) in self.robots.iter().enumerate() {
            let Robot {
                kind,
                x,
                y,
                z,
                speed,
                ..
            } = robot;
            let mut keys = format!("type: robot{kind}, x: {x}, y: {y}, z: {z}, speed: {speed}");
            if let Some([x, y]) = robot.end {
                keys += &format!(", end_x: {x}, end_y: {y}");
            }
            if let Some(latest) = robot.latest {
                keys += &format!(", earliest: {}s, latest: {latest}s", robot.earliest);
            }
            line(format!("    r{number}: {{{keys}}}"));
        }
        let edges: Vec<_> = (1..self.robots.len())
            .map(|number| format!("[r{}, r{number}]", number - 1))
            .collect();
        line(format!(
            "  edges: [{}]\nrequest:\n  nodes:",
            edges.join(", ")
        ));
        for (number, task) in self.tasks.iter().enumerate() {
            let Task {
                kind,
                x,
                y,
                z,
                value,
                earliest,
                latest,
                duration,
            } = task;
            let latest = latest.map_or(String::new(), |latest| format!(", latest: {latest}s"));
            line(format!(
                "    t{number}: {{type: task{kind}, x: {x}, y: {y}, z: {z}, value: {value}, \
                 earliest: {earliest}s, duration: {duration}s{latest}}}"
            ));
        }
        line("mapping:".to_owned());
        for kind in BTreeSet::from_iter(self.tasks.iter().map(|task| task.kind)) {
            line(format!("  task{kind}: robot{kind}"));
        }
        line("credits: request.value\nbidding: {strategy: cbba}".to_owned());
        line(format!("routes:\n  discount: {}", self.discount));
        line(format!(
            "  objective: {}\n  return: {}",
            self.objective, self.returns
        ));
        if let Some(max_length) = self.max_length {
            line(format!("  max_length: {max_length}"));
        }
        if let Some(capacity) = self.capacity {
            line(format!("capacity: {capacity}"));
        }
        text
    }

    /// What a route is worth to a robot; `None` if the robot cannot fly it.
    pub fn fly(&self, robot: usize, route: &[usize]) -> Option<f64> {
        Some(self.drive(robot, route)?.welfare)
    }

    /// What one route comes to; `None` if the robot cannot drive it.
    pub fn drive(&self, robot: usize, route: &[usize]) -> Option<Totals> {
        if route.is_empty() {
            return Some(Totals::default());
        }
        let robot = self.robots[robot];
        let between = |from: [f64; 3], to: [f64; 3]| {
            (to[0] - from[0])
                .hypot(to[1] - from[1])
                .hypot(to[2] - from[2])
        };
        let mut here = [robot.x, robot.y, robot.z];
        let mut time = robot.earliest;
        let mut distance = 0.0;
        let mut welfare = 0.0;
        for task in route.iter().map(|task| self.tasks[*task]) {
            let there = [task.x, task.y, task.z];
            let leg = between(here, there);
            let start = f64::max(time + leg / robot.speed, task.earliest);
            if task.kind != robot.kind || task.latest.is_some_and(|it| start > it + TOLERANCE) {
                return None;
            }
            welfare += task.value * self.discount.powf(start - task.earliest);
            time = start + task.duration;
            distance += leg;
            here = there;
        }
        if let Some([x, y]) = robot.end.or(self.returns.then_some([robot.x, robot.y])) {
            let leg = between(here, [x, y, robot.z]);
            time += leg / robot.speed;
            distance += leg;
        }
        let is_short = self
            .max_length
            .is_none_or(|max| distance <= max + TOLERANCE);
        let is_on_duty = robot.latest.is_none_or(|latest| time <= latest + TOLERANCE);
        let fits = self.capacity.is_none_or(|max| route.len() <= max);
        (is_short && is_on_duty && fits).then_some(Totals {
            tasks: route.len(),
            welfare,
            distance,
            makespan: time,
        })
    }

    /// What all routes come to; `None` if one cannot be driven, or a task is done twice.
    pub fn totals(&self, routes: &Routes) -> Option<Totals> {
        let mut done = BTreeSet::new();
        if !routes.iter().flatten().all(|task| done.insert(task)) {
            return None;
        }
        let mut all = Totals::default();
        for (robot, route) in routes.iter().enumerate() {
            let one = self.drive(robot, route)?;
            all.tasks += one.tasks;
            all.welfare += one.welfare;
            all.distance += one.distance;
            all.makespan = all.makespan.max(one.makespan);
        }
        Some(all)
    }

    /// The welfare of all routes, under the same conditions.
    pub fn welfare(&self, routes: &Routes) -> Option<f64> {
        Some(self.totals(routes)?.welfare)
    }

    /// Whether some routes are better than others under the objective, by more than rounding explains.
    pub fn prefers(&self, one: Totals, other: Totals) -> bool {
        let criteria = |it: Totals| match self.objective {
            "reward" => [it.welfare, 0.0, -it.distance],
            "distance" => [it.tasks as f64, 0.0, -it.distance],
            _ => [it.tasks as f64, -it.makespan, -it.distance],
        };
        let [one, other] = [one, other].map(criteria);
        for (one, other) in one.into_iter().zip(other) {
            if (one - other).abs() > 1e-9 {
                return one > other + 2e-5;
            }
        }
        false
    }

    /// A task that is on no route, although a robot could add it and gain by that.
    pub fn left_out(&self, routes: &Routes) -> Option<usize> {
        let given = self.totals(routes)?;
        let gains = |task: usize, robot: usize, position: usize| {
            let mut routes = routes.clone();
            routes[robot].insert(position, task);
            self.totals(&routes)
                .is_some_and(|it| self.prefers(it, given))
        };
        (0..self.tasks.len()).find(|task| {
            let mut robots = routes.iter().enumerate();
            robots.any(|(robot, route)| (0..=route.len()).any(|it| gains(*task, robot, it)))
        })
    }

    /// The best routes, by trying every task at every position of every route, and on none.
    pub fn optimum(&self) -> Totals {
        self.best_from(0, &mut vec![Vec::new(); self.robots.len()])
    }

    fn best_from(&self, task: usize, routes: &mut Routes) -> Totals {
        if task == self.tasks.len() {
            return self.totals(routes).unwrap_or_default();
        }
        let mut best = self.best_from(task + 1, routes);
        for robot in 0..routes.len() {
            for position in 0..=routes[robot].len() {
                routes[robot].insert(position, task);
                let found = self.best_from(task + 1, routes);
                if self.prefers(found, best) {
                    best = found;
                }
                routes[robot].remove(position);
            }
        }
        best
    }

    /// The routes of a stitching of its scenario.
    pub fn routes_of(&self, stitching: &huddle_problem::model::Stitching) -> Routes {
        let mut routes = vec![Vec::new(); self.robots.len()];
        for (robot, route) in stitching.routes() {
            routes[robot.index()] = route.iter().map(|task| task.index()).collect();
        }
        routes
    }
}

impl Robot {
    /// A robot without a shift or an end point.
    pub fn at([x, y]: [f64; 2], speed: f64) -> Self {
        Self {
            x,
            y,
            speed,
            ..Self::default()
        }
    }
}

impl Task {
    /// A task without a window or a duration.
    pub fn at([x, y]: [f64; 2], value: f64) -> Self {
        Self {
            x,
            y,
            value,
            ..Self::default()
        }
    }
}
