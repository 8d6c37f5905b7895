//! `central`: one planner that sees every robot and every task that has appeared, and gives its
//! orders without a radio. It does not know the future.

use std::sync::Arc;

use huddle_model::RequestId;
use huddle_model::order::OrderItems;
use huddle_model::parameter::Parameters;
use huddle_model::route::planner::Search;
use huddle_problem::run::Run;
use huddle_runtime::Control;
use huddle_solver::routes::local_search;
use itertools::Itertools;

use super::MissionWorld;
use crate::percept::TaskState;
use crate::strategies::award_order::AwardOrder;
use crate::strategies::planning::{self, Party};
use crate::strategies::scale::Scale;

/// The steps of a plan that only fills the capacity that a robot has freed.
const REFILL_STEPS: u64 = 50;

pub struct Oracle {
    /// The parameters of the solver `local_search`.
    parameters: Parameters,
    control: Control,
    /// Whether a task has opened, a node has gone or come, or a task is done, since the last plan.
    has_new_tasks: bool,
    has_fault: bool,
    has_free_capacity: bool,
    /// The open tasks that the last plan left out.
    left_out: Vec<RequestId>,
    /// The order of the awards in the last plan for teams.
    order: Vec<RequestId>,
}

impl Oracle {
    pub fn new(run: &Run, control: &Control) -> Self {
        Self {
            parameters: run
                .plan
                .solvers
                .get("local_search")
                .cloned()
                .unwrap_or_default(),
            control: control.clone(),
            has_new_tasks: false,
            has_fault: false,
            has_free_capacity: false,
            left_out: Vec::new(),
            order: Vec::new(),
        }
    }

    pub fn note_task(&mut self, state: TaskState) {
        self.has_new_tasks |= state == TaskState::Open;
        self.has_free_capacity |= state == TaskState::Done && !self.left_out.is_empty();
    }

    pub fn note_fault(&mut self) {
        self.has_fault = true;
    }
}

impl MissionWorld {
    /// Plans all routes anew, if there is an oracle and it has a reason.
    pub(super) fn consult_oracle(&mut self) {
        let has_reason = |it: &mut Oracle| it.has_new_tasks || it.has_fault || it.has_free_capacity;
        let Some(mut oracle) = self.oracle.take_if(has_reason) else {
            return;
        };
        let briefing = Arc::clone(&self.briefing);
        let instance = &briefing.instance;
        let mut parties = Vec::new();
        let mut works = Vec::new();
        for (node, body) in instance.container.nodes().zip(&self.bodies) {
            if let Some(robot) = body.robot
                && body.is_up
            {
                let work = body.status.work(self.now).map(|work| work.task);
                let is_left =
                    |task: &RequestId| Some(*task) != work && !self.tasks[task.index()].is_closed();
                parties.push(Party {
                    host: instance.container.host(node),
                    robot: body.status.when_free(robot, self.now),
                    served: body.status.served_when_free(self.now),
                    route: body.route.iter().copied().filter(is_left).collect(),
                });
                works.push(work);
            }
        }
        let is_open = |task: &RequestId| self.tasks[task.index()] == TaskState::Open;
        let open = instance.request.ids().filter(is_open).collect_vec();

        // The effort follows the number of tasks that need a new place.
        let is_planned = |task: &RequestId| parties.iter().any(|party| party.route.contains(task));
        let is_new =
            |task: &&RequestId| !is_planned(task) && oracle.left_out.binary_search(task).is_err();
        let changed = if oracle.has_fault {
            open.len().div_ceil(parties.len().max(1))
        } else {
            open.iter().filter(is_new).count()
        };
        let search = local_search::search(&oracle.parameters, instance, changed, self.seed);
        let search = Search {
            steps: search.steps.max(REFILL_STEPS),
            ..search
        };
        let held = parties.iter().flat_map(|party| &party.route);
        let left = held.chain(&open).copied().ordered().dedup().collect_vec();
        let has_teams = left.iter().any(|task| briefing.needs_team(*task));
        // A task that is done frees a slot, but no resources. Without slots, it is no news.
        if oracle.has_new_tasks || oracle.has_fault || instance.capacity.is_some() {
            let may_go_on = || !oracle.control.is_cancelled();
            if has_teams {
                let scale = Scale::of(&briefing, left.iter().copied());
                let awards = AwardOrder::new(&briefing, scale, &parties, &left);
                oracle.order = awards.improve(&mut parties, &oracle.order, search, may_go_on);
            } else {
                planning::improve(&briefing, &mut parties, &open, self.now, search, may_go_on);
            }
        }

        oracle.left_out = open;
        oracle
            .left_out
            .retain(|task| !parties.iter().any(|party| party.route.contains(task)));
        for (mut party, work) in parties.into_iter().zip(works) {
            if party.route.is_empty() && !has_teams {
                party
                    .route
                    .extend(party.soonest(&briefing, &oracle.left_out));
                oracle.left_out.retain(|task| !party.route.contains(task));
            }
            self.set_route(party.host.id, work.into_iter().chain(party.route).collect());
        }
        self.oracle = Some(Oracle {
            has_new_tasks: false,
            has_fault: false,
            has_free_capacity: false,
            ..oracle
        });
    }
}
