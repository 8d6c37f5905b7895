//! Reads missions whose results others have published.

use std::error::Error;
use std::path::Path;

use serde::Deserialize;

use super::{Mission, Robot, Routes, Task};

/// A mission with the results that were published with it.
#[derive(Clone, Debug)]
pub struct Published {
    /// The problem.
    pub mission: Mission,
    /// The routes of sequential greedy, or those of another implementation of CBBA.
    pub routes: Routes,
    /// The highest welfare, if it is given.
    pub optimum: Option<f64>,
}

/// The missions of `routes/discounted-5x10.jsonl` in a folder of published data.
///
/// # Errors
/// When the file cannot be read, or is damaged.
pub fn discounted(data: &Path) -> Result<Vec<Published>, Box<dyn Error>> {
    #[derive(Deserialize)]
    struct Line {
        speed: f64,
        discount_per_second: f64,
        robots: Vec<[f64; 2]>,
        tasks: Vec<[f64; 2]>,
        optimum: f64,
        greedy_routes: Routes,
    }

    read_lines(&data.join("routes/discounted-5x10.jsonl"), |line: Line| {
        let mission = Mission {
            robots: line
                .robots
                .iter()
                .map(|it| Robot::at(*it, line.speed))
                .collect(),
            tasks: line.tasks.iter().map(|it| Task::at(*it, 1.0)).collect(),
            discount: line.discount_per_second,
            ..Mission::default()
        };
        Ok(Published {
            mission,
            routes: line.greedy_routes,
            optimum: Some(line.optimum),
        })
    })
}

/// The missions of `routes/windows-5x10.jsonl` in a folder of published data.
///
/// # Errors
/// When the file cannot be read or is damaged, or the tasks of a mission differ in their discount.
pub fn with_windows(data: &Path) -> Result<Vec<Published>, Box<dyn Error>> {
    #[derive(Deserialize)]
    struct Line {
        robots: Vec<Robot>,
        tasks: Vec<RatedTask>,
        routes: Routes,
    }

    #[derive(Deserialize)]
    struct RatedTask {
        #[serde(flatten)]
        task: Task,
        /// The rate of an exponential decay, per second.
        discount: f64,
    }

    read_lines(&data.join("routes/windows-5x10.jsonl"), |line: Line| {
        let rate = line.tasks.first().map_or(0.0, |task| task.discount);
        if line.tasks.iter().any(|task| task.discount != rate) {
            return Err("the tasks of a mission differ in their discount".into());
        }
        let mission = Mission {
            robots: line.robots,
            tasks: line.tasks.iter().map(|rated| rated.task).collect(),
            discount: (-rate).exp(),
            ..Mission::default()
        };
        Ok(Published {
            mission,
            routes: line.routes,
            optimum: None,
        })
    })
}

/// A mission with the best value that is known for its objective.
#[derive(Clone, Debug)]
pub struct Benchmark {
    /// The problem.
    pub mission: Mission,
    /// A radio range that connects the robots, if one is given.
    pub range: Option<f64>,
    /// The highest welfare, the least distance, or the least makespan.
    pub best: f64,
}

impl Benchmark {
    /// The text of its scenario. Without a range, all robots are linked.
    pub fn scenario(&self, range: Option<f64>) -> String {
        let linked = format!("container:\n  range: {}\n", range.unwrap_or(1e9));
        let text = self.mission.scenario().replace("container:\n", &linked);
        let lines = text.lines().filter(|line| !line.starts_with("  edges:"));
        lines.map(|line| format!("{line}\n")).collect()
    }

    /// How good routes are, as a share of the best known; `None` if they cannot be driven, or leave
    /// out a task that counts first.
    pub fn share(&self, routes: &Routes) -> Option<f64> {
        let totals = self.mission.totals(routes)?;
        match self.mission.objective {
            "reward" => Some(totals.welfare / self.best),
            _ if totals.tasks < self.mission.tasks.len() => None,
            "distance" => Some(self.best / totals.distance),
            _ => Some(self.best / totals.makespan),
        }
    }
}

/// The missions of `routes/tours.jsonl` in a folder of published data, under `distance` or `makespan`.
///
/// # Errors
/// When the file cannot be read, or is damaged.
pub fn tours(data: &Path, objective: &'static str) -> Result<Vec<Benchmark>, Box<dyn Error>> {
    #[derive(Deserialize)]
    struct Line {
        robots: Vec<[f64; 2]>,
        tasks: Vec<[f64; 2]>,
        range: f64,
        best_distance: f64,
        best_longest: f64,
    }

    read_lines(&data.join("routes/tours.jsonl"), |line: Line| {
        let mission = Mission {
            robots: line.robots.iter().map(|it| Robot::at(*it, 1.0)).collect(),
            tasks: line.tasks.iter().map(|it| Task::at(*it, 1.0)).collect(),
            objective,
            ..Mission::default()
        };
        let is_min_sum = objective == "distance";
        Ok(Benchmark {
            mission,
            range: Some(line.range),
            best: if is_min_sum {
                line.best_distance
            } else {
                line.best_longest
            },
        })
    })
}

/// The team orienteering problems of `routes/chao-4` in a folder of published data, as far as any
/// task can be done.
///
/// # Errors
/// When a file cannot be read, or is damaged.
pub fn orienteering(data: &Path) -> Result<Vec<Benchmark>, Box<dyn Error>> {
    let read = |name: &str| {
        let path = data.join("routes/chao-4").join(name);
        std::fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))
    };
    let mut benchmarks = Vec::new();
    for line in read("best_known.txt")?.lines() {
        let (name, best) = line
            .split_once(char::is_whitespace)
            .ok_or("a score is missing")?;
        let best: f64 = best.trim().parse()?;
        // The numbers of points and of robots, the maximum length, and three for each point.
        let text = read(name)?;
        let words = text.split([';', '\n']);
        let numbers: Vec<f64> = words.filter_map(|word| word.trim().parse().ok()).collect();
        let [
            _,
            robots,
            max_length,
            x,
            y,
            _,
            ref points @ ..,
            end_x,
            end_y,
            _,
        ] = numbers[..]
        else {
            return Err(format!("{name} is too short").into());
        };
        let robot = Robot {
            end: Some([end_x, end_y]),
            ..Robot::at([x, y], 1.0)
        };
        let points = points.as_chunks().0.iter();
        let mission = Mission {
            robots: vec![robot; robots as usize],
            tasks: points
                .map(|&[x, y, score]| Task::at([x, y], score))
                .collect(),
            max_length: Some(max_length),
            ..Mission::default()
        };
        if best > 0.0 {
            let range = None;
            benchmarks.push(Benchmark {
                mission,
                range,
                best,
            });
        }
    }
    Ok(benchmarks)
}

fn read_lines<L: for<'a> Deserialize<'a>, T>(
    path: &Path,
    convert: impl Fn(L) -> Result<T, Box<dyn Error>>,
) -> Result<Vec<T>, Box<dyn Error>> {
    let text =
        std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
    text.lines()
        .map(|line| convert(serde_json::from_str(line)?))
        .collect()
}
