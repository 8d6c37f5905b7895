//! A robot, with all that decides which tasks it can do together.

use serde::{Deserialize, Serialize};

use super::{Robot, Task};
use crate::{Demand, FreeCapacity, Host, RequestId, Tender};

/// A robot and its terms for a list of tasks. Tasks are given by their positions in that list.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Bidder {
    /// Where and when it sets off, and its limits.
    pub robot: Robot,
    /// Each task as this robot values it; `None` if it does not bid on it.
    pub tasks: Vec<Option<Task>>,
    /// `None` if it can hold all of them together.
    load: Option<Load>,
}

/// The capacity of a robot, and what some tasks would take of it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Load {
    capacity: FreeCapacity,
    /// What earlier tasks have used up. It is not subtracted from the capacity, since the parts of
    /// units are packed all together.
    used: Vec<Demand>,
    /// By task.
    demands: Vec<Demand>,
}

impl Load {
    /// The load of some request nodes on a node that has `served` others. Those have used up their
    /// resources, but no longer count towards its `capacity`.
    pub fn new(tender: &Tender, node: Host, served: &[RequestId], requests: &[RequestId]) -> Self {
        let demand = |request: &RequestId| tender.demand_on(node, *request);
        let mut used: Vec<Demand> = served.iter().map(demand).collect();
        for demand in &mut used {
            demand.truncate(tender.resources.len());
        }
        Self {
            capacity: tender.capacity(node),
            used,
            demands: requests.iter().map(demand).collect(),
        }
    }

    /// Whether there is capacity for the tasks at these positions together.
    #[inline]
    pub fn holds(&self, tasks: impl Iterator<Item = usize> + Clone) -> bool {
        let demands = tasks.map(|task| &self.demands[task]);
        self.capacity.holds(demands.chain(&self.used))
    }

    /// Whether there is capacity for all its tasks together.
    pub fn holds_all(&self) -> bool {
        self.holds(0..self.demands.len())
    }
}

impl Bidder {
    /// A container node as a bidder on these request nodes; `None` if it is no robot.
    pub fn new(tender: &Tender, node: Host, requests: &[RequestId]) -> Option<Self> {
        Self::after(tender, node, &[], requests)
    }

    /// The same for a node that has [served](Load::new) other request nodes before.
    pub fn after(
        tender: &Tender,
        node: Host,
        served: &[RequestId],
        requests: &[RequestId],
    ) -> Option<Self> {
        let robot = tender.robot(node)?;
        let load = Load::new(tender, node, served, requests);
        Some(Self {
            robot,
            tasks: requests.iter().map(|it| tender.task(node, *it)).collect(),
            load: (!load.holds_all()).then_some(load),
        })
    }

    /// A robot that bids on all these tasks, and has the capacity for them.
    pub fn unlimited(robot: Robot, tasks: impl IntoIterator<Item = Task>) -> Self {
        Self {
            robot,
            tasks: tasks.into_iter().map(Some).collect(),
            load: None,
        }
    }

    /// A container node as a bidder on all request nodes, so that a task has its position in the
    /// request.
    pub fn of_all(tender: &Tender, node: Host) -> Option<Self> {
        Self::new(tender, node, &Vec::from_iter(tender.request.ids()))
    }

    /// Whether it has the capacity for these tasks together.
    #[inline]
    pub fn holds(&self, tasks: impl Iterator<Item = usize> + Clone) -> bool {
        self.load.as_ref().is_none_or(|load| load.holds(tasks))
    }

    /// The memory that it takes.
    pub fn bytes(&self) -> usize {
        let demands = self.load.as_ref().map_or(0, |it| size_of_val(&*it.demands));
        size_of_val(self) + size_of_val(&*self.tasks) + demands
    }
}
