//! A strategy for missions in one file: the robots divide the tasks by their numbers, without a word.
//!
//!     cargo run -p huddle-sim --example own_mission_strategy

use huddle_sim::Registry;
use huddle_sim::missions::log::MissionLog;
use huddle_sim::missions::{self, MissionEvent, MissionStrategy, Onboard, Radio, next_visit};
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::SECOND;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};

/// Each of so many robots does every n-th task, the nearest first.
struct Shares {
    robots: usize,
}

impl MissionStrategy for Shares {
    type Memory = ();
    type Message = ();

    fn memory(&self, _: &Onboard) {}

    fn step(&self, (): &mut (), robot: &mut Onboard, _: MissionEvent<()>, _: &mut Radio<()>) {
        if robot.working_on().is_some() {
            return;
        }
        let own = robot
            .open_tasks()
            .filter(|task| task.index() % self.robots == robot.id().index());
        let visits = own.filter_map(|task| next_visit(robot, task));
        let nearest = visits.min_by_key(|visit| visit.arrives);
        let route = Vec::from_iter(nearest.map(|visit| visit.task.request));
        robot
            .set_route(route)
            .expect("it can do one task that it bids on");
    }

    fn wire_bytes(&self, (): &()) -> u32 {
        0
    }
}

const SCENARIO: &str = "
version: 1
name: shares
container:
  pools: {r: {count: 3, type: robot, speed: 2, x: 0, y: 0}}
  range: 100
request:
  nodes: {task: {type: visit, replicas: 30}}
  attributes: {x: {uniform: [0, 500]}, y: {uniform: [0, 500]}, appears: {uniform: [0, 200]}}
mapping: {visit: robot}
routes: {objective: makespan}
mission: {}
";

fn run(strategy: &str) -> Result<MissionLog, Box<dyn std::error::Error>> {
    let spec = StrategySpec {
        name: "shares".to_owned(),
        summary: "each robot does every n-th task".to_owned(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::World,
    };
    let mut registry = Registry::default();
    missions::register(&mut registry, spec, |setup| Shares {
        robots: setup.nodes,
    });

    let text = format!("{SCENARIO}bidding: {{strategy: {strategy}}}");
    let plan = load_text(
        &text,
        "shares.yaml".as_ref(),
        &Overrides::default(),
        &registry.specs(),
    )?;
    let outcome = registry.run(&plan, 0, None, &Control::default())?;
    Ok(outcome.sections.get().cloned().unwrap_or_default())
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    for strategy in ["shares", "exchange"] {
        let log = run(strategy)?;
        println!(
            "{strategy:<10} {} tasks in {} s",
            log.done().count(),
            log.ended_at / SECOND
        );
    }
    Ok(())
}

#[test]
fn each_robot_does_its_share() {
    let log = run("shares").unwrap();
    assert_eq!(log.done().count(), 30);
    assert!(
        log.done()
            .all(|visit| visit.task.index() % 3 == visit.robot.index())
    );
}
