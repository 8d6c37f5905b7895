//! `cbba` on a bad network beside the optimum, and the messages of a large fleet.

use std::error::Error;
use std::path::Path;

use huddle_samples::missions::{Mission, Robot, Task};
use huddle_sim::Registry;
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::Plan;
use huddle_sim::scenario::{self, Overrides};
use huddle_sim::solver::routes::{exact, greedy};
use huddle_sim::solver::{Limits, Status};

use crate::estimates::{mean, with_margin};
use crate::runs::{in_repository, plan, run};
use crate::sampler::Sampler;

/// The number of problems of each kind.
const PROBLEMS: u64 = 100;

const ROBOTS: u32 = 5;
const TASKS: u32 = 10;

const NETWORK: &str = "network: {latency: {uniform: [1ms, 50ms]}, loss: 0.3}\n";

const FLEET: &str = "scenarios/robots/robot-fleet.yaml";

/// The section of the page.
pub fn section(_data: &Path) -> Result<String, Box<dyn Error>> {
    Ok(format!(
        "## CBBA beside the optimum

{PROBLEMS} problems of each kind are sampled, with {ROBOTS} robots and {TASKS} tasks. The robots are linked in a line, with latencies from
1 to 50 ms and 30% loss. Every run of `cbba` ends with the routes of sequential greedy. `exact` proves the optima.

| problems | % of the optimum | on the worst problem | the protocol's messages |
|---|--:|--:|--:|
| discounted | {} |
| time windows | {} |

In a discounted problem, robots cross a square in 50 s, and a task is worth 0.95 ^ (second of arrival). With time windows, they
cross it in 3 s, robots and tasks are of two types, and a task loses a tenth of its worth per second in a window that opens
within 100 s. Its window and its duration are both 15 s for one type, and 5 s for the other.

{}",
        cells(discounted)?,
        cells(with_windows)?,
        fleet()?
    ))
}

/// A problem in which the tasks lose their worth from the start.
pub fn discounted(number: u64) -> Mission {
    let mut sampler = Sampler::new("discounted", number);
    let mut place = || sampler.place([2_000.0; 2]);
    Mission {
        robots: (0..ROBOTS).map(|_| Robot::at(place(), 40.0)).collect(),
        tasks: (0..TASKS).map(|_| Task::at(place(), 1.0)).collect(),
        discount: 0.95,
        ..Mission::default()
    }
}

fn with_windows(number: u64) -> Mission {
    let mut sampler = Sampler::new("windows", number);
    let area = [6.0; 2];
    let mut mission = Mission {
        discount: 0.9,
        ..Mission::default()
    };
    for robot in 0..ROBOTS {
        mission.robots.push(Robot {
            kind: robot % 2,
            ..Robot::at(sampler.place(area), 2.0)
        });
    }
    for task in 0..TASKS {
        let kind = task % 2;
        let duration = if kind == 0 { 15.0 } else { 5.0 };
        let earliest = sampler.whole(0, 100) as f64;
        mission.tasks.push(Task {
            kind,
            earliest,
            latest: Some(earliest + duration),
            duration,
            ..Task::at(sampler.place(area), 100.0)
        });
    }
    mission
}

/// The highest welfare of a problem, as `exact` proves it.
pub fn optimum(mission: &Mission) -> Result<f64, Box<dyn Error>> {
    let solved = exact::solve(&plan(&mission.scenario())?.instance, Limits::NONE);
    if !matches!(solved.status(), Status::Optimal { .. }) {
        return Err("`exact` proves no optimum of a problem with routes".into());
    }
    let welfare = mission.welfare(&mission.routes_of(solved.stitching()));
    Ok(welfare.ok_or("the routes of `exact` cannot be driven")?)
}

/// The cells of the row for one kind of problem.
fn cells(sample: fn(u64) -> Mission) -> Result<String, Box<dyn Error>> {
    let mut percents = Vec::new();
    let mut messages = Vec::new();
    for number in 0..PROBLEMS {
        let mission = sample(number);
        let outcome = agree(&plan(&(mission.scenario() + NETWORK))?, number)?;
        let welfare = mission.welfare(&mission.routes_of(outcome.stitching()));
        let welfare = welfare.ok_or("the routes of `cbba` cannot be driven")?;
        percents.push(100.0 * welfare / optimum(&mission)?);
        messages.push(outcome.messages as f64);
    }
    let worst = percents.iter().copied().fold(100.0, f64::min);
    let percent = with_margin(percents, 2);
    Ok(format!("{percent} | {worst:.2} | {:.0}", mean(messages)))
}

/// A paragraph on the shipped scenario with a large fleet.
fn fleet() -> Result<String, Box<dyn Error>> {
    let specs = Registry::default().specs();
    let plan = scenario::load(&in_repository(FLEET), &Overrides::default(), &specs)?;
    let outcome = agree(&plan, plan.run.seed)?;
    let converged_at = outcome
        .request()
        .converged_at
        .ok_or("the fleet does not agree")?;
    Ok(format!(
        "In `{FLEET}`, {} robots agree on the routes of sequential greedy for {} \
         tasks after {:.0} ms of simulated time, with {} messages.\n",
        plan.instance.container.len(),
        plan.instance.request.len(),
        converged_at as f64 / 1e6,
        outcome.messages,
    ))
}

/// A run that ends with the routes of sequential greedy; any other is an error.
fn agree(plan: &Plan, seed: u64) -> Result<Outcome, Box<dyn Error>> {
    let outcome = run(plan, seed)?;
    let greedy = greedy::solve(&plan.instance, Limits::NONE);
    if outcome.verdict != Verdict::Converged || outcome.stitching() != greedy.stitching() {
        let name = &plan.name;
        return Err(format!("{name}, seed {seed}: `cbba` differs from sequential greedy").into());
    }
    Ok(outcome)
}
