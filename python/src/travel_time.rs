//! `travel_time`, as strategies and bidders have it.

use huddle_sim::model::route::{Place, Robot, Task};
use huddle_sim::model::{Credits, RequestId, Tender};
use huddle_sim::plan::{Nanos, SECOND};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyString;

/// A robot that is asked how long a trip takes.
pub struct Traveller<'a> {
    pub name: &'a Py<PyString>,
    pub tender: &'a Tender,
    /// Where it can set off.
    pub robot: Robot,
    /// How long it needs to get there, if it is on an edge of a map.
    pub rest_of_edge: Nanos,
}

/// What a name stands for.
#[derive(Clone, Copy)]
enum Stop {
    Task(Task),
    Itself,
    Node(Place),
}

impl Traveller<'_> {
    /// The seconds between two names. `task` finds those of the tasks that the robot knows.
    pub fn seconds<'py>(
        &self,
        names: [&Bound<'py, PyAny>; 2],
        task: impl Fn(&Bound<'py, PyString>) -> Option<RequestId>,
    ) -> PyResult<f64> {
        let [from, to] = names.map(|name| match name.cast::<PyString>() {
            Ok(name) => self.stop(name, task(name)),
            Err(_) => self.node(name),
        });
        let (from, to) = (from?, to?);
        let (start, delay) = match from {
            Stop::Task(task) => (task.last_place(), 0),
            Stop::Itself => (self.robot.place, self.rest_of_edge),
            Stop::Node(place) => (place, 0),
        };
        let end = match to {
            Stop::Task(task) => task.place,
            Stop::Itself => self.robot.place,
            Stop::Node(place) => place,
        };
        let travel = self.tender.travel();
        let seconds = match (travel.map(), start.node.zip(end.node)) {
            // To keep the paths to any number of nodes would fill the memory.
            (Some(map), Some((start, end))) if !matches!(to, Stop::Task(_)) => {
                map.distance_once(start, end) / self.robot.speed
            }
            _ => travel.seconds(start, end, self.robot.speed),
        };
        Ok(delay as f64 / SECOND as f64 + seconds)
    }

    /// The node or the row that an integer or a tuple stands for, even if a task has its name.
    fn node(&self, key: &Bound<'_, PyAny>) -> PyResult<Stop> {
        let place = self.tender.travel().find(&key.str()?.to_cow()?);
        place.map(Stop::Node).ok_or_else(|| {
            PyValueError::new_err(format!(
                "`{key}` is no node of a map and no row of a matrix; names of tasks are strings"
            ))
        })
    }

    fn stop(&self, name: &Bound<'_, PyString>, task: Option<RequestId>) -> PyResult<Stop> {
        let travel = self.tender.travel();
        if let Some(id) = task
            && let node = &self.tender.request.nodes[id.index()]
            && let Ok(task) = Task::read(travel, id, node, Credits::ZERO)
        {
            return Ok(Stop::Task(task));
        }
        if name.as_any().eq(self.name)? {
            return Ok(Stop::Itself);
        }
        let place = travel.find(&name.to_cow()?).ok_or_else(|| {
            let text =
                format!("`{name}` is neither this robot, nor a task or a place that it knows");
            PyValueError::new_err(text)
        })?;
        Ok(Stop::Node(place))
    }
}

pub fn no_robot() -> PyErr {
    PyValueError::new_err("the node is not a robot")
}
