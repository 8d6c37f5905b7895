//! The min-max problems of mTSPLib, as `huddle import` writes them, under the default strategy.

use std::error::Error;
use std::fmt::Write;
use std::path::Path;

use huddle_samples::missions::{Mission, Robot, Task};
use huddle_sim::outcome::Verdict;
use huddle_sim::scenario::tsplib::{self, Problem};

use crate::cpu::timed;
use crate::estimates::mean;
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
    let folder = data.join("routes/mtsplib");
    let mut rows = String::new();
    let mut ratios = Vec::new();
    let problems = PUBLISHED.into_iter().flat_map(|(name, lengths)| {
        let by_robots = ROBOTS.into_iter().zip(lengths);
        by_robots.map(move |(robots, length)| (name, robots, length))
    });
    for (name, robots, published) in problems {
        let file = folder.join(format!("{name}.tsp"));
        let problem = tsplib::parse(&read(&file)?, &file)?;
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
        let ratio = longest / published;
        writeln!(
            rows,
            "| {name} | {robots} | {published:.2} | {longest:.2} | {ratio:.3} | {} | {:.0} | {:.2} |",
            outcome.messages,
            outcome.bytes as f64 / 1e3,
            time.as_secs_f64()
        )?;
        ratios.push(ratio);
    }
    let mean = mean(ratios);
    Ok(format!(
        "## Tours from one depot\n\n\
         The min-max problems of mTSPLib (Necula, Breaban and Raschip, 2015): robots start and end at the first city of an \
         instance of TSPLIB, and the longest tour is to be short. Each runs under `exchange`, as \
         `huddle import FILE.tsp --robots N` writes it, with latencies from 1 to 10 ms. Here and in the next two sections, a \
         checker that shares no code with Huddle's model drives all routes.\n\n\
         | instance | robots | published | Huddle | ratio | messages | kB | time, s |\n\
         |---|--:|--:|--:|--:|--:|--:|--:|\n\
         {rows}| **mean** | | | | {mean:.3} | | | |\n\n\
         The published tours are those that CPLEX found. Only eil51 and eil76 with two robots are proven optimal; the others \
         are upper bounds, and shorter tours are known for some.\n"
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
