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

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Load {
    capacity: FreeCapacity,
    /// By task.
    demands: Vec<Demand>,
}

impl Bidder {
    /// A container node as a bidder on these request nodes; `None` if it is no robot.
    pub fn new(tender: &Tender, node: Host, requests: &[RequestId]) -> Option<Self> {
        let robot = tender.robot(node)?;
        let capacity = tender.capacity(node);
        let demand = |request: &RequestId| tender.demand_on(node, *request);
        let demands: Vec<Demand> = requests.iter().map(demand).collect();
        let is_limited = !capacity.holds(demands.iter());
        Some(Self {
            robot,
            tasks: requests.iter().map(|it| tender.task(node, *it)).collect(),
            load: is_limited.then_some(Load { capacity, demands }),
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
        self.load.as_ref().is_none_or(|load| {
            let demands = tasks.map(|task| &load.demands[task]);
            load.capacity.holds(demands)
        })
    }

    /// The memory that it takes.
    pub fn bytes(&self) -> usize {
        let demands = self.load.as_ref().map_or(0, |it| size_of_val(&*it.demands));
        size_of_val(self) + size_of_val(&*self.tasks) + demands
    }
}
