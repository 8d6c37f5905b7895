//! Bidders in Python. `huddle/bidder.py` has their class; here is what it calls, and what calls it.

use std::collections::HashMap;
use std::sync::Arc;

use huddle_sim::model::bidder::{self, Bidder, BidderSpec, Origin};
use huddle_sim::model::job::JobRef;
use huddle_sim::model::route::Place;
use huddle_sim::model::{Attributes, Demand, Resource};
use huddle_sim::plan::{MILLISECOND, SECOND};
use pyo3::exceptions::{PyAttributeError, PyTypeError};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyDict, PyString};

use crate::agent::Session;
use crate::node::no_mission;
use crate::request::in_units;
use crate::travel_time::{Traveller, no_robot};
use crate::value::set_item;

/// A request node, or a task of a job, as one node sees it.
#[pyclass(module = "huddle")]
pub struct Lot {
    lot: bidder::Lot,
    resources: Arc<[Resource]>,
    score: Option<f64>,
}

impl Lot {
    fn new(lot: &bidder::Lot, resources: Arc<[Resource]>, score: Option<f64>) -> Self {
        Self {
            lot: lot.clone(),
            resources,
            score,
        }
    }
}

#[pymethods]
impl Lot {
    /// The name of the request node or the task.
    #[getter]
    fn name(&self) -> &str {
        &self.lot.description.name
    }

    /// Its attributes, with its `type`.
    #[getter]
    fn attributes<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let attributes = PyDict::new(py);
        for (name, value) in &self.lot.description.attributes {
            set_item(&attributes, name, value)?;
        }
        Ok(attributes)
    }

    /// What it takes of each resource on this node.
    #[getter]
    fn demand<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        amounts(py, &self.resources, &self.lot.demand)
    }

    /// What it is truly worth to this node. A cost is negative. On planned routes, only the outcome of a
    /// lot that is won has the discount.
    #[getter]
    fn credits(&self) -> f64 {
        self.lot.credits
    }

    /// Its job; `None` for a request node.
    #[getter]
    fn job(&self) -> Option<JobOfLot> {
        Some(JobOfLot {
            job: self.lot.job?,
            lot: self.lot.clone(),
        })
    }

    /// In `Bidder.outcome`, what the winner of this lot pays for it; `None` if nobody has won it.
    #[getter]
    fn price(&self) -> Option<f64> {
        self.lot.price
    }

    /// Tasks of a job that differ only in their names are one lot. In `Bidder.outcome`, this is how many
    /// of them the payment is for; otherwise 1.
    #[getter]
    fn count(&self) -> u32 {
        self.lot.count
    }

    /// In `Bidder.score`, the number by which the strategy would rank it.
    #[getter]
    fn score(&self) -> PyResult<f64> {
        let missing = || PyAttributeError::new_err("only the task that `score` gets has a `score`");
        self.score.ok_or_else(missing)
    }

    fn __repr__(&self) -> String {
        let of_job = self.lot.job.map(|job| format!(" of job {}", job.id));
        let (name, of_job) = (self.name(), of_job.unwrap_or_default());
        format!("<Lot {name}{of_job}: {} credits>", self.lot.credits)
    }

    /// So that bidders that keep it can be copied and pickled.
    fn __reduce__<'py>(this: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        let module = this.py().import("huddle.bidder")?;
        module.call_method1("reduced", (this,))
    }
}

/// The job to which a lot belongs.
#[pyclass(frozen, module = "huddle")]
pub struct JobOfLot {
    job: JobRef,
    lot: bidder::Lot,
}

#[pymethods]
impl JobOfLot {
    /// Its number.
    #[getter]
    fn id(&self) -> u32 {
        self.job.id
    }

    /// The most that its owner pays; `None` if the scenario states no `worth`.
    #[getter]
    fn worth(&self) -> Option<f64> {
        self.job.worth.map(|worth| worth.to_f64())
    }

    /// The name of its kind.
    #[getter]
    fn kind(&self) -> &str {
        self.lot
            .description
            .kind_of_job
            .as_deref()
            .unwrap_or_default()
    }

    /// The fewest hops from its entry to this node; `None` if no path leads here.
    #[getter]
    fn hops(&self) -> Option<u32> {
        Some(self.lot.distance()?.hops)
    }

    /// The least mean latency from its entry to this node, in milliseconds.
    #[getter]
    fn latency(&self) -> Option<f64> {
        Some(self.lot.distance()?.latency as f64 / MILLISECOND as f64)
    }

    /// For how many seconds it runs; `None` if it never ends.
    #[getter]
    fn lifetime(&self) -> Option<f64> {
        Some(self.job.lifetime? as f64 / SECOND as f64)
    }
}

/// What a bidder knows of its node.
#[pyclass(module = "huddle")]
pub struct Seat {
    #[pyo3(get)]
    name: Py<PyString>,
    #[pyo3(get)]
    now: f64,
    #[pyo3(get)]
    seed: u64,
    attributes: Attributes,
    resources: Arc<[Resource]>,
    free: Demand,
    position: Option<Place>,
    origin: Option<Origin>,
    route: Vec<Arc<str>>,
    recorded: Vec<(String, f64)>,
}

#[pymethods]
impl Seat {
    #[getter]
    fn attributes<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let attributes = PyDict::new(py);
        for (name, value) in self.attributes.as_ref().entries() {
            set_item(&attributes, name, value)?;
        }
        Ok(attributes)
    }

    #[getter]
    fn free<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        amounts(py, &self.resources, &self.free)
    }

    fn position(&self) -> PyResult<(f64, f64, f64)> {
        let place = self.position.ok_or_else(no_mission)?;
        Ok((place.x, place.y, place.z))
    }

    fn route(&self) -> PyResult<Vec<&str>> {
        self.position.ok_or_else(no_mission)?;
        Ok(self.route.iter().map(|task| &**task).collect())
    }

    fn travel_time<'py>(&self, a: &Bound<'py, PyAny>, b: &Bound<'py, PyAny>) -> PyResult<f64> {
        let origin = self.origin.as_ref().ok_or_else(no_robot)?;
        let traveller = Traveller {
            name: &self.name,
            tender: &origin.tender,
            robot: origin.robot,
            rest_of_edge: origin.rest_of_edge,
        };
        let request = &origin.tender.request;
        traveller.seconds([a, b], |name| request.find(&name.to_cow().ok()?))
    }

    fn record(&mut self, name: String, number: f64) {
        self.recorded.push((name, number));
    }
}

fn amounts<'py>(
    py: Python<'py>,
    resources: &[Resource],
    all: &Demand,
) -> PyResult<Bound<'py, PyDict>> {
    let by_name = PyDict::new(py);
    for (resource, amount) in resources.iter().zip(all) {
        by_name.set_item(&*resource.name, in_units(*amount))?;
    }
    Ok(by_name)
}

/// The bidder of one node.
pub struct PythonBidder {
    pub object: Py<PyAny>,
    seat: Py<Seat>,
    /// The lots that await their outcome, which gets the same objects. `None` if it has no such method.
    open: Option<HashMap<u64, Py<Lot>>>,
    session: Session,
}

/// A kind of bidder, from an object or a dict with one for some nodes.
pub fn spec(name: String, prototype: &Bound<'_, PyAny>, session: &Session) -> PyResult<BidderSpec> {
    let module = prototype.py().import("huddle.bidder")?;
    let [bids, learns, scores]: [bool; 3] =
        module.call_method1("methods_of", (prototype,))?.extract()?;
    let (module, prototype) = (module.unbind(), prototype.clone().unbind());
    let session = session.clone();
    let make = move |py: Python<'_>, node: &bidder::Seat, session: &Session| {
        session.check_interrupt()?;
        let seat = Seat {
            name: PyString::new(py, &node.name).unbind(),
            now: 0.0,
            seed: node.seed,
            attributes: node.attributes.clone(),
            resources: Arc::clone(&node.resources),
            free: node.free.clone(),
            position: node.position,
            origin: None,
            route: Vec::new(),
            recorded: Vec::new(),
        };
        let seat = Py::new(py, seat)?;
        let object = module.call_method1(py, "seated", (&prototype, &seat))?;
        PyResult::Ok((!object.is_none(py)).then(|| PythonBidder {
            object,
            seat,
            open: learns.then(HashMap::new),
            session: session.clone(),
        }))
    };
    Ok(BidderSpec {
        name,
        bids,
        scores,
        make: Arc::new(move |node| {
            Python::attach(|py| match make(py, node, &session) {
                Ok(made) => Ok(made.map(|bidder| Box::new(bidder) as _)),
                Err(error) => Err(session.failure_of(py, error)),
            })
        }),
    })
}

impl PythonBidder {
    /// Lets `call` call the object, which sees the node as it is now.
    fn call<T>(
        &mut self,
        node: &mut bidder::Seat,
        call: impl FnOnce(&mut Self, Python<'_>, Arc<[Resource]>) -> PyResult<T>,
    ) -> Result<T, String> {
        Python::attach(|py| {
            let mut seat = self.seat.borrow_mut(py);
            seat.now = node.now as f64 / SECOND as f64;
            seat.free.clone_from(&node.free);
            seat.attributes.clone_from(&node.attributes);
            seat.position = node.position;
            seat.origin.clone_from(&node.origin);
            seat.route.clone_from(&node.route);
            drop(seat);
            let result = self.session.check_interrupt();
            let result = result.and_then(|()| call(self, py, Arc::clone(&node.resources)));
            for (name, number) in self.seat.borrow_mut(py).recorded.drain(..) {
                node.record(&name, number);
            }
            result.map_err(|error| self.session.failure_of(py, error))
        })
    }
}

fn number(returned: &Bound<'_, PyAny>, expected: &str) -> PyResult<f64> {
    let refuse =
        || PyTypeError::new_err(format!("it has returned {returned:?}, expected {expected}"));
    // `False` from a condition would count as a bid of 0.
    let is_number = !returned.is_instance_of::<PyBool>();
    let number = returned.extract().ok().filter(|_| is_number);
    number.ok_or_else(refuse)
}

impl Bidder for PythonBidder {
    fn bid(&mut self, lot: &bidder::Lot, node: &mut bidder::Seat) -> Result<Option<f64>, String> {
        self.call(node, |bidder, py, resources| {
            let shown = Py::new(py, Lot::new(lot, resources, None))?;
            let bid = bidder
                .object
                .bind(py)
                .call_method1(intern!(py, "bid"), (&shown,))?;
            if bid.is_none() {
                return Ok(None);
            }
            if let Some(open) = &mut bidder.open {
                open.insert(lot.number, shown);
            }
            number(&bid, "a number or None").map(Some)
        })
    }

    fn outcome(
        &mut self,
        lot: &bidder::Lot,
        payment: Option<f64>,
        node: &mut bidder::Seat,
    ) -> Result<(), String> {
        let Some(shown) = self.open.as_mut().and_then(|open| open.remove(&lot.number)) else {
            return Ok(());
        };
        self.call(node, |bidder, py, _| {
            shown.borrow_mut(py).lot = lot.clone();
            let arguments = (shown, payment.is_some(), payment.unwrap_or(0.0));
            bidder
                .object
                .call_method1(py, intern!(py, "outcome"), arguments)
                .map(drop)
        })
    }

    fn score(
        &mut self,
        task: &bidder::Lot,
        built_in: f64,
        node: &mut bidder::Seat,
    ) -> Result<f64, String> {
        self.call(node, |bidder, py, resources| {
            let shown = Lot::new(task, resources, Some(built_in));
            let score = bidder
                .object
                .bind(py)
                .call_method1(intern!(py, "score"), (shown,))?;
            number(&score, "a number")
        })
    }
}
