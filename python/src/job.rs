//! The classes `huddle.Job` and `huddle.JobNode`: what a protocol for jobs in Python sees.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_sim::agent::{JobEvent, JobId, JobSpec, Tasks};
use huddle_sim::model::job::{Bidder, NoDeal, Place, Share};
use huddle_sim::model::{ContainerId, Credits, FreeCapacity, Resource};
use huddle_sim::plan::{Nanos, Payment, SECOND};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyTuple};
use serde::{Deserialize, Serialize};

use crate::deal::{self, Price};
use crate::node::{Effect, Node, missing};
use crate::request;

/// A job as its client describes it. It cannot be changed, and messages can carry it.
#[pyclass(frozen, module = "huddle")]
#[derive(Clone, Serialize, Deserialize)]
pub struct Job {
    pub spec: Arc<JobSpec>,
    /// The name of its entry.
    pub entry: String,
    pub resources: Arc<[Resource]>,
    /// Whether bids or payments depend on its worth, so that messages must carry that.
    pub needs_worth: bool,
    /// The size of what else formulas read of it.
    pub fact_bytes: usize,
}

impl Job {
    /// Its size in a message: 4 bytes for its id, 8 for each demand, for a patience and for a worth
    /// that counts, and 16 for each condition.
    pub fn wire_bytes(&self) -> usize {
        let kind = &self.spec.kind;
        let has_worth = self.needs_worth && self.spec.worth.is_some();
        4 + usize::from(has_worth) * 8
            + kind.demands.len() * self.resources.len() * 8
            + kind.conditions.len() * 16
            + self.spec.start_by.map_or(0, |_| 8)
            + self.fact_bytes
    }

    /// The positions of the tasks with these names, or of all tasks.
    fn tasks(&self, names: Option<Vec<String>>) -> PyResult<Vec<u16>> {
        let request = &self.spec.kind.request;
        let Some(names) = names else {
            return Ok((0..request.len() as u16).collect());
        };
        let mut tasks = Vec::new();
        for name in names {
            let task = request.find(&name).ok_or_else(|| {
                PyValueError::new_err(format!("job {} has no task `{name}`", self.spec.id))
            })?;
            tasks.push(task.0 as u16);
        }
        tasks.sort();
        tasks.dedup();
        Ok(tasks)
    }
}

#[pymethods]
impl Job {
    /// For `pickle` only: jobs come from the workload.
    #[new]
    fn from_pickle(bytes: &[u8]) -> PyResult<Self> {
        postcard::from_bytes(bytes)
            .map_err(|_| PyValueError::new_err("jobs come from the workload"))
    }

    fn __getnewargs__<'py>(&self, py: Python<'py>) -> (Bound<'py, PyBytes>,) {
        let bytes = postcard::to_vec(self).expect("memory takes every job");
        (PyBytes::new(py, &bytes),)
    }

    fn __deepcopy__(slf: Py<Self>, _known: &Bound<'_, PyAny>) -> Py<Self> {
        slf
    }

    fn __eq__(&self, other: &Self) -> bool {
        self.spec.id == other.spec.id
    }

    fn __hash__(&self) -> u64 {
        self.spec.id.into()
    }

    fn __repr__(&self) -> String {
        format!("<job {}: {}>", self.spec.id, self.spec.kind.name)
    }

    /// Its number. Jobs are numbered from 0, in the order of their arrival.
    #[getter]
    fn id(&self) -> JobId {
        self.spec.id
    }

    /// The name of its kind.
    #[getter]
    fn kind(&self) -> &str {
        &self.spec.kind.name
    }

    /// The name of the node at which it was submitted: one that the `entry` of its kind allows.
    #[getter]
    fn entry(&self) -> &str {
        &self.entry
    }

    /// The priority of its kind.
    #[getter]
    fn priority(&self) -> i64 {
        self.spec.kind.priority
    }

    /// The most that its owner pays; `None` if the scenario states no `worth`.
    #[getter]
    fn worth(&self) -> Option<f64> {
        self.spec.worth.map(Credits::to_f64)
    }

    /// For how many seconds it runs, if a formula of the scenario reads `job.lifetime`.
    #[getter]
    fn lifetime(&self) -> Option<f64> {
        self.spec.lifetime.map(|nanos| nanos as f64 / SECOND as f64)
    }

    /// The time of the run, in seconds, at which its patience ends; `None` if it has none. The jobs
    /// that `JobNode.jobs` and `JobNode.interrupted` give have none once they have started.
    #[getter]
    fn start_by(&self) -> Option<f64> {
        self.spec.start_by.map(|nanos| nanos as f64 / SECOND as f64)
    }

    /// For how many seconds its user expects it to run, if the user says.
    #[getter]
    fn estimate(&self) -> Option<f64> {
        self.spec.estimate.map(|nanos| nanos as f64 / SECOND as f64)
    }

    /// Its tasks by name, like `Node.request`.
    #[getter]
    fn request<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let kind = &self.spec.kind;
        let tasks = PyDict::new(py);
        for (id, demand) in kind.request.ids().zip(&kind.demands) {
            let demand = request::amounts(py, &self.resources, demand.iter().copied())?;
            tasks.set_item(
                kind.request.name(id),
                request::node(py, &kind.request, id, Some(demand))?,
            )?;
        }
        Ok(tasks)
    }

    /// The edges between its tasks, like `Node.edges`.
    #[getter]
    fn edges(&self) -> Vec<(&str, &str)> {
        request::edges(&self.spec.kind.request)
    }

    /// The conditions between its tasks, like `Node.conditions`.
    #[getter]
    fn conditions<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, PyDict>>> {
        let kind = &self.spec.kind;
        request::conditions(py, &kind.request, &kind.conditions)
    }
}

/// The capacity of a node, and the jobs that hold some of it.
#[derive(Clone)]
pub struct Allocations {
    pub bidder: Bidder,
    pub payment: Payment,
    pub resources: Arc<[Resource]>,
    /// The names of all nodes.
    pub names: Arc<[String]>,
    /// The time of the present step.
    pub now: Nanos,
    pub free: FreeCapacity,
    pub jobs: BTreeMap<JobId, (Job, Tasks)>,
}

impl Allocations {
    /// Releases what a job holds, and returns the job and the effects of that.
    pub fn release(&mut self, id: JobId, effects: &mut Vec<Effect>) -> Option<Job> {
        let (job, tasks) = self.jobs.remove(&id)?;
        for (task, held) in &tasks {
            self.free
                .release(&job.spec.kind.demands[usize::from(*task)], held);
        }
        effects.push(Effect::StopTask(id));
        effects.push(Effect::Report(id, JobEvent::Released(tasks)));
        Some(job)
    }

    /// The value and the bid of the node for tasks; `None` if it cannot take them now.
    fn quote(&self, job: &Job, tasks: &[u16]) -> Option<(Credits, Credits)> {
        if !self.may_run(job, tasks) {
            return None;
        }
        let (reference, kind) = (job.spec.reference(), &job.spec.kind);
        let bid = self.bidder.bid(reference, kind, tasks, &self.free)?;
        Some((self.bidder.value(reference, kind, tasks, &self.free)?, bid))
    }

    fn may_run(&self, job: &Job, tasks: &[u16]) -> bool {
        tasks
            .iter()
            .all(|task| self.bidder.may_run(&job.spec.kind, usize::from(*task)))
    }
}

/// The units that a task holds.
type Units = Vec<(u16, u16)>;

/// Where a task has capacity: its position in the job, the id of the node, and the units there.
#[derive(FromPyObject, IntoPyObject)]
enum Reservation {
    /// In a market, also with the value and the bid of the node for all its tasks, in millionths.
    Quoted(u16, u32, Units, i64, i64),
    Plain(u16, u32, Units),
}

impl Reservation {
    fn task(&self) -> u16 {
        let (Self::Quoted(task, ..) | Self::Plain(task, ..)) = self;
        *task
    }

    fn place(&self) -> Place {
        let (Self::Quoted(_, node, units, ..) | Self::Plain(_, node, units)) = self;
        let held = units
            .iter()
            .map(|(resource, unit)| (*resource as u8, *unit));
        Place {
            node: ContainerId(*node),
            held: held.collect(),
        }
    }

    fn share(&self) -> Option<Share> {
        let Self::Quoted(_, node, _, value, bid) = *self else {
            return None;
        };
        let [value, bid] = [value, bid].map(Credits::from_micros);
        Some(Share::new(ContainerId(node), value, bid))
    }
}

/// A container node under a protocol of your own that places jobs.
///
/// Derive a class from it, and write `submit` and `receive`. It has what a `Node` has, but is never
/// restarted because of a neighbour. The simulator keeps count of its capacity.
#[pyclass(extends = Node, subclass, module = "huddle")]
#[derive(Default)]
pub struct JobNode {
    /// Lent by the agent for one step.
    pub allocations: Option<Allocations>,
}

impl JobNode {
    fn allocations(&self) -> PyResult<&Allocations> {
        let text = "this object is not in a container yet";
        self.allocations
            .as_ref()
            .ok_or_else(|| PyValueError::new_err(text))
    }
}

/// Changes the allocations of a node, with the list of its effects at hand.
pub fn change<T>(
    node: &Bound<'_, JobNode>,
    change: impl FnOnce(&mut Allocations, &mut Vec<Effect>) -> T,
) -> PyResult<T> {
    let mut effects = Vec::new();
    let mut node = node.borrow_mut();
    node.allocations()?;
    let result = change(
        node.allocations.as_mut().expect("it was just checked"),
        &mut effects,
    );
    node.as_super().effects.extend(effects);
    Ok(result)
}

#[pymethods]
impl JobNode {
    #[new]
    #[pyo3(signature = (*_arguments, **_settings))]
    fn new(
        _arguments: &Bound<'_, PyTuple>,
        _settings: Option<&Bound<'_, PyDict>>,
    ) -> PyClassInitializer<Self> {
        PyClassInitializer::from(Node::default()).add_subclass(Self::default())
    }

    /// How much of each resource is free here.
    #[getter]
    fn free<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let Allocations {
            resources, free, ..
        } = self.allocations()?;
        request::amounts(
            py,
            resources,
            (0..resources.len()).map(|it| free.amount(it)),
        )
    }

    /// The jobs that hold capacity here, in the order of their ids.
    #[getter]
    fn jobs(&self) -> PyResult<Vec<Job>> {
        Ok(self
            .allocations()?
            .jobs
            .values()
            .map(|(job, _)| job.clone())
            .collect())
    }

    /// Whether this node could run the tasks of a job, or those named, if it were empty.
    #[pyo3(signature = (job, tasks = None))]
    fn can_run(&self, job: &Job, tasks: Option<Vec<String>>) -> PyResult<bool> {
        let allocations = self.allocations()?;
        let tasks = job.tasks(tasks)?;
        let demands = tasks
            .iter()
            .map(|task| &job.spec.kind.demands[usize::from(*task)]);
        Ok(allocations.may_run(job, &tasks) && allocations.bidder.capacity().holds(demands))
    }

    /// Whether the patience of a job has ended. It cannot start any more, so drop it.
    fn is_abandoned(&self, job: &Job) -> PyResult<bool> {
        Ok(job.spec.is_abandoned(self.allocations()?.now))
    }

    /// What this node bids for the tasks of a job, or for those named, by the rule of the scenario;
    /// `None` if it cannot take them now.
    #[pyo3(signature = (job, tasks = None))]
    fn bid(&self, job: &Job, tasks: Option<Vec<String>>) -> PyResult<Option<f64>> {
        let quote = self.allocations()?.quote(job, &job.tasks(tasks)?);
        Ok(quote.map(|(_, bid)| bid.to_f64()))
    }

    /// What the tasks of a job, or those named, are truly worth to this node: its `bid` without
    /// `bidding.bid`. A cost is negative.
    #[pyo3(signature = (job, tasks = None))]
    fn value(&self, job: &Job, tasks: Option<Vec<String>>) -> PyResult<Option<f64>> {
        let quote = self.allocations()?.quote(job, &job.tasks(tasks)?);
        Ok(quote.map(|(value, _)| value.to_f64()))
    }

    /// In a market, what the soft conditions of the tasks of a job, or of those named, count against
    /// this node. It is no money, and no part of `bid`: subtract it where bids are compared.
    #[pyo3(signature = (job, tasks = None))]
    fn penalty(&self, job: &Job, tasks: Option<Vec<String>>) -> PyResult<f64> {
        let bidder = &self.allocations()?.bidder;
        Ok(bidder.penalty(&job.spec.kind, &job.tasks(tasks)?).to_f64())
    }

    /// Reserves capacity here for the tasks of a job, or for those named. Returns a list of
    /// reservations for `run`, which a message can carry; an empty one if they do not fit.
    ///
    /// Raises `ValueError` if the job already holds capacity here.
    #[pyo3(signature = (job, tasks = None))]
    fn reserve(
        slf: &Bound<'_, Self>,
        job: &Job,
        tasks: Option<Vec<String>>,
    ) -> PyResult<Vec<Reservation>> {
        let tasks = job.tasks(tasks)?;
        let id = job.spec.id;
        let node = slf.as_super().borrow().site()?.local.id;
        if slf.borrow().allocations()?.jobs.contains_key(&id) {
            return Err(PyValueError::new_err(format!(
                "job {id} already holds capacity on this node; `release` it first"
            )));
        }
        change(slf, |allocations, effects| {
            let is_abandoned = job.spec.is_abandoned(allocations.now);
            if is_abandoned || tasks.is_empty() || !allocations.may_run(job, &tasks) {
                return Vec::new();
            }
            let is_market = allocations.payment != Payment::None;
            let quote = is_market.then(|| allocations.quote(job, &tasks)).flatten();
            if is_market && quote.is_none() {
                return Vec::new();
            }
            let Some(held) =
                allocations
                    .bidder
                    .take_all(&job.spec.kind, &tasks, &mut allocations.free)
            else {
                return Vec::new();
            };
            let tasks: Tasks = tasks.into_iter().zip(held).collect();
            let reservations = tasks
                .iter()
                .map(|(task, held)| {
                    let units = held
                        .iter()
                        .map(|(resource, unit)| (u16::from(*resource), *unit));
                    let units = units.collect();
                    match quote {
                        Some((value, bid)) => {
                            Reservation::Quoted(*task, node.0, units, value.micros(), bid.micros())
                        }
                        None => Reservation::Plain(*task, node.0, units),
                    }
                })
                .collect();
            effects.push(Effect::Report(id, JobEvent::Reserved(tasks.clone())));
            allocations.jobs.insert(id, (job.clone(), tasks));
            reservations
        })
    }

    /// Starts a job, and returns whether it did. Without `reservations`, all of its tasks run here,
    /// if they fit. Otherwise each task runs where it was reserved, and this node, which must hold
    /// one of them, is told when the job ends. A job that is abandoned does not start, and what it
    /// holds here is released.
    ///
    /// Under `payment: price`, `payment` is what its node pays, or a dict with that of each node. It is
    /// negative if the node is paid. Under `first_price`, nodes pay their bids.
    ///
    /// Raises `ValueError` unless `reservations` has exactly one for each task, and `payment` fits the
    /// rule.
    #[pyo3(signature = (job, reservations = None, *, payment = None))]
    fn run(
        slf: &Bound<'_, Self>,
        job: &Job,
        reservations: Option<Vec<Reservation>>,
        payment: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<bool> {
        let payment = payment.map(Price::of).transpose()?;
        let id = job.spec.id;
        let rule = slf.borrow().allocations()?.payment;
        deal::check_rule(rule, payment.is_some())?;
        if slf.borrow().is_abandoned(job)? {
            if reservations.is_some() {
                Self::release(slf, job)?;
            }
            return Ok(false);
        }
        let mut reservations = match reservations {
            Some(reservations) => reservations,
            None => match Self::reserve(slf, job, None)? {
                none if none.is_empty() => return Ok(false),
                all => all,
            },
        };
        reservations.sort_by_key(Reservation::task);
        let is_complete = reservations
            .iter()
            .map(Reservation::task)
            .eq(job.tasks(None)?);
        if !is_complete || !slf.borrow().allocations()?.jobs.contains_key(&id) {
            return Err(PyValueError::new_err(format!(
                "job {id} needs one reservation for each of its tasks, and at least one on this node"
            )));
        }
        let mut deal = None;
        if rule != Payment::None {
            let shares = reservations.iter().filter_map(Reservation::share);
            let names = Arc::clone(&slf.borrow().allocations()?.names);
            deal = Some(deal::new(&job.spec, shares, payment, &names)?);
        }
        let places = reservations.iter().map(Reservation::place).collect();
        change(slf, |allocations, effects| {
            if let Some((held, _)) = allocations.jobs.get_mut(&id) {
                held.spec = held.spec.after_start();
            }
            effects.extend(deal.map(|deal| Effect::Report(id, JobEvent::Deal(Arc::new(deal)))));
            effects.push(Effect::Report(id, JobEvent::Started(places)));
            effects.push(Effect::StartTask(id));
            true
        })
    }

    /// Releases what a job holds here, if anything. If it runs, it stops and loses its progress.
    fn release(slf: &Bound<'_, Self>, job: &Job) -> PyResult<()> {
        change(slf, |allocations, effects| {
            allocations.release(job.spec.id, effects);
        })
    }

    /// Gives up a job that has not started. It counts as refused: as `no_room`, or in a market as
    /// `too_expensive`.
    ///
    /// Raises `ValueError` for any other reason.
    #[pyo3(signature = (job, why = "no_room"))]
    fn refuse(slf: &Bound<'_, Self>, job: &Job, why: &str) -> PyResult<()> {
        let is_market = slf.borrow().allocations()?.payment != Payment::None;
        let reason = match why {
            "no_room" => None,
            "too_expensive" if is_market => Some(NoDeal::TooExpensive(Arc::default())),
            "too_expensive" => {
                let text = "no job is `too_expensive` without `bidding.payment`";
                return Err(PyValueError::new_err(text));
            }
            _ => {
                let text = format!("`why` is {why:?}, expected \"no_room\" or \"too_expensive\"");
                return Err(PyValueError::new_err(text));
            }
        };
        change(slf, |_, effects| {
            effects.extend(reason.map(|it| Effect::Report(job.spec.id, JobEvent::NoDeal(it))));
            effects.push(Effect::Report(job.spec.id, JobEvent::Refused));
        })
    }

    /// Called when a job arrives at this node.
    fn submit(slf: &Bound<'_, Self>, job: &Job) -> PyResult<()> {
        let _ = job;
        Err(missing(slf.as_super(), "submit(self, job)"))
    }

    /// Called when a job that this node started has run to completion. What it held here is free
    /// again; other nodes must be told to `release` theirs.
    fn ended(&self, job: &Job) {
        let _ = job;
    }

    /// Called when a job has lost its capacity here, because the node was paused or has shrunk.
    fn interrupted(&self, job: &Job) {
        let _ = job;
    }
}
