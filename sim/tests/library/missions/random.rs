//! Random missions, as plain numbers and as scenarios.

use huddle_sim::random::{combine, unit};
use serde_json::{Map, Value, json};

#[derive(Clone, Copy)]
pub struct Robot {
    pub x: f64,
    pub y: f64,
    pub speed: f64,
    pub shift: Option<(f64, f64)>,
    /// A position in [`TYPES`].
    pub kind: usize,
    /// It takes this many times the `duration` of a task.
    pub pace: f64,
}

const TYPES: [&str; 2] = ["r", "s"];

#[derive(Clone, Copy)]
pub enum Team {
    Any(usize),
    ByType([usize; 2]),
}

impl Team {
    pub fn size(self) -> usize {
        match self {
            Self::Any(robots) => robots,
            Self::ByType([one, other]) => one + other,
        }
    }

    /// Whether these robots include a whole team.
    pub fn is_among(self, robots: &[Robot]) -> bool {
        let count = |kind| robots.iter().filter(|it| it.kind == kind).count();
        match self {
            Self::Any(needed) => robots.len() >= needed,
            Self::ByType([one, other]) => count(0) >= one && count(1) >= other,
        }
    }
}

#[derive(Clone, Copy)]
pub struct Task {
    pub x: f64,
    pub y: f64,
    pub appears: f64,
    pub duration: f64,
    pub window: Option<(f64, f64)>,
    pub weight: f64,
    pub team: Team,
}

#[derive(Clone)]
pub struct Case {
    seed: u64,
    pub strategy: &'static str,
    pub robots: Vec<Robot>,
    pub tasks: Vec<Task>,
    pub range: f64,
    pub is_discovered: bool,
    pub max_length: Option<f64>,
    pub returns: bool,
    /// The weight of all tasks that one robot can do.
    pub payload: Option<f64>,
    /// The keys that the judge does not read.
    rest: Value,
}

/// Random numbers.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: usize) -> f64 {
        self.0 = combine(self.0, 1);
        (unit(self.0) * bound as f64).floor()
    }

    fn choose<T: Clone>(&mut self, values: &[T]) -> T {
        values[self.below(values.len()) as usize].clone()
    }
}

impl Case {
    /// A mission without windows and limits. In some, places lie on a coarse grid, so that robots and
    /// tasks coincide, and distances equal the range.
    pub fn random(seed: u64, strategy: &'static str) -> Self {
        let mut dice = Dice(seed);
        let grid = dice.choose(&[1, 1, 50]);
        let place = |dice: &mut Dice| dice.below(200 / grid) * grid as f64;
        let mut robots = Vec::new();
        for _ in 0..=dice.below(6) as usize {
            let speed = dice.choose(&[1.0, 1.0, 0.3, 7.0]);
            robots.push(Robot {
                x: place(&mut dice),
                y: place(&mut dice),
                speed,
                shift: None,
                kind: 0,
                pace: 1.0,
            });
        }
        let mut tasks = Vec::new();
        for _ in 0..=dice.below(20) as usize {
            tasks.push(Task {
                x: place(&mut dice),
                y: place(&mut dice),
                appears: dice.below(2) * dice.below(300),
                duration: dice.below(2) * dice.below(30),
                window: None,
                weight: 1.0 + (tasks.len() % 4) as f64,
                team: Team::Any(1),
            });
        }
        let is_discovered = dice.below(2) == 0.0;
        let mission = if is_discovered {
            json!({"tasks": "discovered", "sensing": 70, "idle": "explore", "area": [200, 200]})
        } else {
            let idle = dice.choose(&["wait", "return", "explore"]);
            json!({"sensing": dice.choose(&[0, 0, 50]), "idle": idle, "area": [200, 200]})
        };
        let objectives = [
            json!({"objective": "makespan"}),
            json!({"objective": "distance"}),
            json!({"discount": 0.9}),
        ];
        let rest = json!({
            "version": 1,
            "name": "random",
            "mapping": {"t": "r"},
            "mission": mission,
            "routes": dice.choose(&objectives),
            "bidding": {"strategy": strategy, "gossip_interval": dice.choose(&["0ms", "5ms"])},
            "solvers": {"local_search": {"effort": 5}},
            "network": {
                "loss": dice.choose(&[0.0, 0.3, 0.9]),
                "duplication": dice.choose(&[0.0, 0.2]),
                "latency": dice.choose(&[json!("0ms"), json!("10ms"), json!({"uniform": ["1ms", "2s"]})]),
            },
        });
        let range = dice.choose(&[10.0, 50.0, 100.0, 1000.0]);
        Self {
            seed,
            strategy,
            robots,
            tasks,
            range,
            is_discovered,
            max_length: None,
            returns: false,
            payload: None,
            rest,
        }
    }

    /// A small mission in which robots of two types wait for windows, often in sight of each other, and
    /// so have different views of their routes.
    pub fn with_waits_in_sight(seed: u64, strategy: &'static str) -> Self {
        let mut case = Self::random(seed, strategy);
        let mut dice = Dice(combine(seed, 5));
        let robots = (0..dice.choose(&[2, 2, 3, 4])).map(|number| Robot {
            x: dice.below(200),
            y: dice.below(200),
            speed: dice.choose(&[1.0, 3.0, 10.0]),
            kind: number % 2,
            ..case.robots[0]
        });
        case.robots = robots.collect();
        let tasks = (0..dice.choose(&[2, 2, 3, 4, 6])).map(|_| {
            let earliest = 50.0 + dice.below(250);
            let window = (earliest, earliest + dice.choose(&[0.0, 20.0, 200.0]));
            Task {
                x: dice.below(200),
                y: dice.below(200),
                appears: dice.choose(&[0.0, 0.0, 10.0, 50.0]),
                duration: dice.choose(&[0.0, 20.0, 60.0]),
                window: dice.choose(&[None, Some(window), Some(window)]),
                team: dice.choose(&[Team::Any(1), Team::ByType([0, 1])]),
                weight: 1.0,
            }
        });
        case.tasks = tasks.collect();
        case.range = dice.choose(&[100.0, 1000.0, 1000.0]);
        case.is_discovered = false;
        case.rest["mapping"]["t"] = json!(TYPES);
        case.rest["mission"] = json!({"sensing": dice.choose(&[0, 50, 300, 300])});
        case.rest["network"] = json!({"latency": dice.choose(&["1ms", "10ms"])});
        case.rest["capacity"] = dice.choose(&[1, 1, 2, 100]).into();
        if dice.below(2) == 0.0 {
            case.rest["routes"] = json!({"discount": 0.999});
        }
        case
    }

    /// Adds windows, shifts, a capacity, a longest distance, end points and a payload, each at random.
    pub fn with_limits(mut self) -> Self {
        let mut dice = Dice(combine(self.seed, 2));
        for task in &mut self.tasks {
            let earliest = dice.below(300);
            let window = (earliest, earliest.max(task.appears) + dice.below(200));
            task.window = dice.choose(&[None, None, Some(window)]);
        }
        for robot in &mut self.robots {
            let shift = (dice.below(50), 50.0 + dice.below(400));
            robot.shift = dice.choose(&[None, None, Some(shift)]);
        }
        self.max_length = dice.choose(&[None, None, Some(250.0)]);
        self.returns = dice.choose(&[false, true]);
        self.rest["capacity"] = dice.choose(&[1, 3, 100]).into();
        self.payload = dice.choose(&[None, Some(7.0)]);
        self
    }

    /// Lets most tasks ask for teams that the fleet can form, and varies the types of the robots, their
    /// paces and their radio.
    pub fn with_teams(mut self) -> Self {
        let mut dice = Dice(combine(self.seed, 4));
        let has_paces = dice.below(3) == 0.0;
        let mut fleet = [0, 0];
        for robot in &mut self.robots {
            robot.kind = dice.below(2) as usize;
            fleet[robot.kind] += 1;
            if has_paces {
                robot.pace = dice.choose(&[0.5, 1.0, 3.0]);
            }
        }
        for task in &mut self.tasks {
            let any = Team::Any(1 + dice.below(self.robots.len().min(4)) as usize);
            let by_type = Team::ByType(fleet.map(|robots| dice.below(robots.min(2) + 1) as usize));
            let team = dice.choose(&[Team::Any(1), any, any, by_type]);
            task.team = if team.size() > 0 { team } else { any };
        }
        self.range = dice.choose(&[0.0, self.range, self.range, self.range]);
        let types = TYPES.iter().zip(fleet).filter(|(_, robots)| *robots > 0);
        self.rest["mapping"]["t"] = types.map(|(name, _)| *name).collect();
        self
    }

    /// Lets the robots share a channel, which may be far too slow for them.
    pub fn with_channel(mut self) -> Self {
        let mut dice = Dice(combine(self.seed, 6));
        self.rest["network"]["channel"] = dice.choose(&[
            json!({}),
            json!({"rate": "690B/s", "overhead": 13}),
            json!({"rate": "50B/s"}),
            json!({"rate": "1GB/s", "overhead": 0, "slot": "1ms"}),
        ]);
        self
    }

    /// Cuts the run short at some time.
    pub fn stopped(mut self) -> Self {
        let seconds = 1.0 + Dice(combine(self.seed, 7)).below(400);
        self.rest["run"] = json!({"until": {"time": format!("{seconds}s")}});
        self
    }

    /// The robots that never crash, or come back.
    pub fn survivors(&self) -> Vec<Robot> {
        let events = self.rest["events"].as_array().cloned().unwrap_or_default();
        let is_lost = |robot: usize| {
            let mut own = events
                .iter()
                .filter(|it| it["crash"] == format!("r{robot}"));
            own.any(|event| event["lasts"].is_null())
        };
        let robots = self.robots.iter().zip(0..);
        robots
            .filter(|(_, number)| !is_lost(*number))
            .map(|(robot, _)| *robot)
            .collect()
    }

    /// Lets all robots but the first crash or pause. Some of them come back.
    pub fn with_crashes(mut self) -> Self {
        let mut dice = Dice(combine(self.seed, 3));
        let mut events = Vec::new();
        for robot in 1..self.robots.len() {
            let mut event =
                json!({"at": format!("{}s", dice.below(200)), "crash": format!("r{robot}")});
            if dice.below(2) == 0.0 {
                event["lasts"] = format!("{}s", 1.0 + dice.below(100)).into();
                event["memory"] = dice.choose(&[false, true]).into();
            }
            events.push(event);
        }
        self.rest["events"] = events.into();
        self
    }

    /// The scenario, to which further keys can be appended.
    pub fn text(&self) -> String {
        let times = |mut node: Value, times: Option<(f64, f64)>| {
            if let Some((earliest, latest)) = times {
                node["earliest"] = earliest.into();
                node["latest"] = latest.into();
            }
            node
        };
        let robots = self.robots.iter().zip(0..).map(|(it, number)| {
            let payload = self.payload.unwrap_or(0.0);
            let node = json!({"type": TYPES[it.kind], "x": it.x, "y": it.y, "speed": it.speed, "kg": payload, "pace": it.pace});
            (format!("r{number}"), times(node, it.shift))
        });
        let tasks = self.tasks.iter().zip(0..).map(|(it, number)| {
            let mut node = json!({"type": "t", "x": it.x, "y": it.y, "appears": it.appears, "duration": it.duration, "kg": it.weight});
            if self.robots.iter().any(|robot| robot.pace != 1.0) {
                node["duration"] = format!("{} * pace", it.duration).into();
            }
            node["robots"] = match it.team {
                Team::Any(robots) => robots.into(),
                Team::ByType([r, s]) => json!({"r": r, "s": s}),
            };
            (format!("t{number:02}"), times(node, it.window))
        });
        let mut scenario = self.rest.clone();
        scenario["container"] = json!({"range": self.range, "nodes": Map::from_iter(robots)});
        scenario["request"] = json!({"nodes": Map::from_iter(tasks)});
        scenario["routes"]["return"] = self.returns.into();
        if self.payload.is_some() {
            scenario["resources"] = json!({"kg": {}});
        }
        if let Some(length) = self.max_length {
            scenario["routes"]["max_length"] = length.into();
        }
        let keys = scenario.as_object().unwrap().iter();
        keys.map(|(key, value)| format!("{key}: {value}\n"))
            .collect()
    }
}
