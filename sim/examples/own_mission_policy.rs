//! A strategy for missions that reuses the gossip of the built-in ones, and only chooses routes: each
//! robot takes the task that has waited longest, unless another one would be done with it sooner.
//!
//!     cargo run -p huddle-sim --example own_mission_policy

use huddle_sim::Registry;
use huddle_sim::missions::log::MissionLog;
use huddle_sim::missions::{self, Claim, Gossip, Policy, Turn, next_visit};
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::SECOND;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};

struct OldestFirst;

impl Policy for OldestFirst {
    type State = ();
    type Unicast = ();

    fn decide(&self, (): &mut (), Turn { robot, board, .. }: &mut Turn) {
        if robot.working_on().is_none() {
            let rivals = board.winners(robot, Claim::precedence);
            let visits = robot.open_tasks().filter_map(|it| next_visit(robot, it));
            let won = visits.filter(|visit| {
                let rival = rivals.get(&visit.task.request);
                rival.is_none_or(|rival| (visit.ends(), robot.id()) < rival.precedence())
            });
            let oldest = won.min_by_key(|visit| visit.task.earliest);
            robot
                .set_route(Vec::from_iter(oldest.map(|visit| visit.task.request)))
                .expect("it can do a task that it can visit");
        }
        if board.is_outdated(robot) {
            board.publish(board.draft(robot));
        }
    }
}

const SCENARIO: &str = "
version: 1
name: oldest-first
container:
  pools: {r: {count: 3, type: robot, speed: 2, x: 0, y: 0}}
  range: 1000
request:
  nodes: {task: {type: visit, replicas: 30}}
  attributes: {x: {uniform: [0, 500]}, y: {uniform: [0, 500]}, appears: {uniform: [0, 200]}}
mapping: {visit: robot}
routes: {objective: makespan}
mission: {}
bidding: {strategy: oldest_first}
";

fn run() -> Result<MissionLog, Box<dyn std::error::Error>> {
    let spec = StrategySpec {
        name: "oldest_first".to_owned(),
        summary: "each robot takes the task that has waited longest".to_owned(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: true,
        finds_paths: false,
        takes: WorkKinds::World,
    };
    let mut registry = Registry::default();
    missions::register(&mut registry, spec, |setup| Gossip::new(setup, OldestFirst));

    let file = "oldest-first.yaml".as_ref();
    let plan = load_text(SCENARIO, file, &Overrides::default(), &registry.specs())?;
    let outcome = registry.run(&plan, 0, None, &Control::default())?;
    Ok(outcome.sections.get().cloned().unwrap_or_default())
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let log = run()?;
    let (tasks, seconds) = (log.done().count(), log.ended_at / SECOND);
    println!("{tasks} tasks in {seconds} s");
    Ok(())
}

#[test]
fn the_robots_share_the_tasks_and_none_comes_in_vain() {
    let log = run().unwrap();
    assert_eq!((log.done().count(), log.visits.len()), (30, 30));
    assert!((0..3).all(|robot| log.done().any(|visit| visit.robot.index() == robot)));
}
