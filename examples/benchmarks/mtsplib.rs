//! The min-max problems of mTSPLib, as `huddle import` writes them, under the default strategy.

use std::error::Error;
use std::fmt::Write;
use std::path::Path;
use std::time::Duration;

use huddle_samples::missions::{Mission, Robot, Task};
use huddle_sim::outcome::Verdict;
use huddle_sim::scenario::tsplib::{self, Problem};
use itertools::Itertools;

use crate::cpu::timed;
use crate::estimates::with_margin;
use crate::runs::{NETWORK, plan, read, run};

const ROBOTS: [u16; 4] = [2, 3, 5, 7];

/// For each number of robots, the longest tour in the solution of CPLEX that mTSPLib publishes
/// (Necula, Breaban and Raschip, 2015).
const PUBLISHED: [(&str, [f64; 4]); 4] = [
    ("eil51", [222.73, 159.57, 123.96, 112.07]),
    ("berlin52", [4110.21, 3244.37, 2441.39, 2440.92]),
    ("eil76", [280.85, 197.34, 150.30, 139.62]),
    ("rat99", [728.75, 587.17, 469.25, 443.91]),
];

/// The section of the page, from the published data in a folder.
pub fn section(data: &Path) -> Result<String, Box<dyn Error>> {
    let mut rows = String::new();
    let mut ratios = Vec::new();
    let (mut max_messages, mut max_bytes, mut max_time) = (0, 0, Duration::ZERO);
    for (name, lengths) in PUBLISHED {
        let file = data.join(format!("routes/mtsplib/{name}.tsp"));
        let problem = tsplib::parse(&read(&file)?, &file)?;
        write!(rows, "| {name} |")?;
        for (robots, published) in ROBOTS.into_iter().zip(lengths) {
            let plan = plan(&(problem.scenario(name, robots) + NETWORK))?;
            let (outcome, time) = timed(|| run(&plan, 0));
            let outcome = outcome?;

            let mission = mission(&problem, robots);
            let totals = mission.totals(&mission.routes_of(outcome.stitching()));
            let totals = totals.filter(|it| it.tasks == mission.tasks.len());
            let (Verdict::Converged, Some(totals)) = (outcome.verdict, totals) else {
                return Err(format!("`exchange` fails on {name} with {robots} robots").into());
            };
            // At a speed of 1, the makespan is the length of the longest tour.
            let longest = totals.makespan;
            write!(rows, " {longest:.2} ({published:.2}) |")?;
            ratios.push(longest / published);
            max_messages = max_messages.max(outcome.messages);
            max_bytes = max_bytes.max(outcome.bytes);
            max_time = max_time.max(time);
        }
        rows.push('\n');
    }
    Ok(format!(
        "## Tours from one depot

In the min-max problems of mTSPLib (Necula, Breaban and Raschip, 2015), robots start and end at the first city of an instance of
TSPLIB, and the longest tour is to be short. Each runs under `exchange`, as `huddle import FILE.tsp --robots N` writes it, with
latencies from 1 to 10 ms. Here and in the next two sections, a checker that shares no code with Huddle's model drives all
routes. A cell has Huddle's longest tour, and in parentheses the published one.

| robots | {} |
|---|--:|--:|--:|--:|
{rows}
The mean ratio of the two is {}. A run takes at most {max_messages} messages, {:.0} kB and {:.1} s. The published tours are
those that CPLEX found. Only eil51 and eil76 with two robots are proven optimal; the others are upper bounds, and shorter tours
are known for some.
",
        ROBOTS.iter().join(" | "),
        with_margin(ratios, 3),
        max_bytes as f64 / 1e3,
        max_time.as_secs_f64(),
    ))
}

/// The problem as the checker takes it.
fn mission(problem: &Problem, robots: u16) -> Mission {
    let mut places = problem.cities.iter().map(|city| [city[0], city[1]]);
    let depot = places.next().unwrap_or_default();
    Mission {
        robots: vec![Robot::at(depot, 1.0); robots.into()],
        tasks: places.map(|place| Task::at(place, 1.0)).collect(),
        objective: "makespan",
        returns: true,
        ..Mission::default()
    }
}
