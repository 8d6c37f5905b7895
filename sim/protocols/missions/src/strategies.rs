//! The strategies that come with missions.
//!
//! All but `central` share one way of talking, `gossip`: robots spread what they know of tasks,
//! and the latest plan of each robot, which their `board`s keep. They differ only in their *policy*,
//! which chooses a route from that. So a comparison shows the effect of the policy alone.

mod auction;
pub mod award_order;
pub mod board;
mod cbba;
mod exchange;
pub mod gossip;
mod nearest;
pub mod planning;
mod rendezvous;
pub mod scale;
mod ssi;

use huddle_catalogue::{Describe, Entry, Table};
use huddle_model::parameter::{ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::route::Team;
use huddle_problem::diagnostic::quoted;
use huddle_problem::plan::Plan;
use huddle_runtime::Unsupported;

use crate::Steering;

/// The table with `exchange`, `cbba`, `ssi`, `nearest` and `central`.
pub fn built_in() -> Table<Steering> {
    let central = spec(
        "central",
        "one planner that sees every robot and task, and needs no radio; `solvers.local_search` \
         tunes it",
        Vec::new(),
    );
    let entries = [
        exchange::entry().described(Capabilities {
            forms_teams: false,
            scoring: Scoring::None,
            follows_objective: true,
        }),
        cbba::entry().described(Capabilities {
            forms_teams: false,
            scoring: Scoring::AllTasks,
            follows_objective: true,
        }),
        ssi::entry().described(Capabilities {
            forms_teams: true,
            scoring: Scoring::AllTasks,
            follows_objective: true,
        }),
        nearest::entry().described(Capabilities {
            forms_teams: true,
            scoring: Scoring::TasksForOneRobot,
            follows_objective: false,
        }),
        Entry::new(central, Steering::by_oracle()),
    ];
    Table::new(WorkKinds::World, entries)
}

/// What a strategy can do.
struct Capabilities {
    forms_teams: bool,
    scoring: Scoring,
    follows_objective: bool,
}

/// The tasks that robots rank by the `score` of their bidders.
#[derive(PartialEq)]
enum Scoring {
    None,
    TasksForOneRobot,
    AllTasks,
}

impl Describe for Capabilities {
    fn supports(&self, plan: &Plan) -> Result<(), Unsupported> {
        let strategy = quoted(&plan.bidding.strategy);
        let tasks = &plan.instance.request.nodes;
        let needs_team = |task| Team::read(task).is_ok_and(|team| team.is_needed());
        let Some(task) = tasks.iter().find(|task| needs_team(*task)) else {
            return Ok(());
        };
        if !self.forms_teams {
            return Err(Unsupported::by_strategy(format!(
                "{strategy} gives each task to one robot, but {} needs a team; use `ssi`",
                quoted(&task.name)
            )));
        }
        let has_scores = plan.bidding.bidders().is_some_and(|it| it.spec().scores);
        if has_scores && self.scoring == Scoring::TasksForOneRobot && tasks.iter().all(needs_team) {
            let reason = format!(
                "under {strategy}, a `score` ranks only the tasks for one robot, but every task \
                 needs a team; use `ssi`"
            );
            return Err(Unsupported::at("bidding.bid", reason));
        }
        Ok(())
    }

    fn takes_scores(&self) -> bool {
        self.scoring != Scoring::None
    }

    fn follows_objective(&self) -> bool {
        self.follows_objective
    }
}

fn spec(name: &str, summary: &str, parameters: Vec<ParameterSpec>) -> StrategySpec {
    StrategySpec {
        name: name.to_owned(),
        summary: summary.to_owned(),
        parameters,
        one_outcome: false,
        plans_routes: true,
        finds_paths: false,
        takes: WorkKinds::World,
    }
}
