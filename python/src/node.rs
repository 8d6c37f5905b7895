//! The class `huddle.Node`: what a strategy in Python sees of its node.

use std::sync::Arc;

use huddle_sim::agent::{JobEvent, JobId};
use huddle_sim::event::{EventKind, ValueName};
use huddle_sim::missions::Onboard;
use huddle_sim::model::route::Route;
use huddle_sim::model::{Local, Necessity, RequestId, Tender};
use huddle_sim::plan::SECOND;
use pyo3::exceptions::{PyNotImplementedError, PyValueError};
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyDict, PyMappingProxy, PyString, PyTuple};

use crate::agent::Names;
use crate::travel_time::{Traveller, no_robot};
use crate::value::{copied, deep_copy, set_item};
use crate::{paths, request};

/// A container node under a strategy of your own.
///
/// Derive a class from it and write `receive` and `holders`, and usually `start`. Every container
/// node gets a copy of the object that you pass to `run`, `compare`, `sweep` or `check`. The
/// attributes that you set are the state of the node: nodes share nothing, and a message is copied
/// on its way.
///
/// A strategy must not use the wall clock, random numbers without a fixed seed, or global variables
/// that change. Go through sets with `sorted()`: their order differs between processes. Then the
/// same seed gives the same run.
#[pyclass(subclass, module = "huddle")]
#[derive(Default)]
pub struct Node {
    /// `None` until it is in a container.
    pub site: Option<Arc<Site>>,
    /// The time in seconds, and whether the strategy has looked at it.
    pub now: f64,
    pub has_read_clock: bool,
    pub effects: Vec<Effect>,
    /// What it knows as a robot, in a mission.
    pub robot: Option<Onboard>,
    /// A copy of what `holders` returned when the view last changed.
    pub holders: Option<Py<PyDict>>,
}

/// What a node does in a step.
pub enum Effect {
    /// A message to the neighbour at this position.
    Send(usize, Py<PyAny>),
    /// The same message to all neighbours.
    Broadcast(Py<PyAny>),
    /// A message to itself, after so many seconds.
    After(f64, Py<PyAny>),
    /// A message to itself, once it is clear to send in a mission.
    WhenClear(Py<PyAny>),
    /// A price or another value, for the recording.
    Note(EventKind),
    /// A job begins to run here.
    StartTask(JobId),
    /// A job stops running here.
    StopTask(JobId),
    /// What became of a job.
    Report(JobId, JobEvent),
}

/// What never changes about a node.
pub struct Site {
    name: Py<PyString>,
    neighbours: Py<PyTuple>,
    attributes: Py<PyMappingProxy>,
    bids: Py<PyMappingProxy>,
    /// Made when the first name is looked up.
    neighbour_names: PyOnceLock<Names>,
    request_names: PyOnceLock<Names>,
    /// In a mission, the details of each task, once the robot has looked at them.
    task_details: PyOnceLock<Vec<PyOnceLock<Py<PyAny>>>>,

    pub local: Arc<Local>,
    /// Without request nodes in a run of jobs.
    tender: Arc<Tender>,
    /// The names of the resources of links.
    link_resources: Vec<Arc<str>>,
}

impl Site {
    /// What a node of the container sees.
    pub fn new(
        py: Python<'_>,
        local: &Arc<Local>,
        tender: &Arc<Tender>,
        link_resources: &[Arc<str>],
        names: &Names,
    ) -> PyResult<Arc<Self>> {
        let attributes = PyDict::new(py);
        for (name, value) in local.attributes.as_ref().entries() {
            set_item(&attributes, name, value)?;
        }
        let bids = PyDict::new(py);
        for request in tender.request.requested() {
            if let Ok(credits) = tender.base_credits(local.host(), request) {
                // All nodes use the same object for a name, so dicts find it by its address.
                let name = PyString::intern(py, tender.request.name(request));
                bids.set_item(name, credits.to_f64())?;
            }
        }
        let neighbours = local
            .links
            .iter()
            .map(|link| &names.all[link.neighbour.index()]);
        Ok(Arc::new(Self {
            name: names.all[local.id.index()].clone_ref(py),
            neighbours: PyTuple::new(py, neighbours.collect::<Vec<_>>())?.unbind(),
            attributes: PyMappingProxy::new(py, attributes.as_mapping()).unbind(),
            bids: PyMappingProxy::new(py, bids.as_mapping()).unbind(),
            neighbour_names: PyOnceLock::new(),
            request_names: PyOnceLock::new(),
            task_details: PyOnceLock::new(),
            local: Arc::clone(local),
            tender: Arc::clone(tender),
            link_resources: link_resources.to_vec(),
        }))
    }

    fn with_necessity(&self, py: Python<'_>, necessity: Necessity) -> PyResult<Py<PyTuple>> {
        let nodes = self.tender.request.nodes.iter();
        let found = nodes.filter(|it| it.is_requested() && it.necessity == necessity);
        PyTuple::new(py, found.map(|it| &*it.name).collect::<Vec<_>>()).map(Bound::unbind)
    }

    fn request_names(&self, py: Python<'_>) -> &Names {
        let request = &self.tender.request;
        self.request_names.get_or_init(py, || {
            Names::new(py, request.ids().map(|wanted| request.name(wanted)))
        })
    }

    /// The request nodes with these names.
    pub fn requests(&self, names: &Bound<'_, PyAny>) -> PyResult<Vec<RequestId>> {
        let names = names.try_iter()?;
        names.map(|name| self.request(name?.cast()?)).collect()
    }

    /// The request node with this name.
    fn request(&self, name: &Bound<'_, PyString>) -> PyResult<RequestId> {
        let position = self.request_names(name.py()).find(name)?;
        let unknown = || PyValueError::new_err(format!("there is no request node `{name}`"));
        position.map(RequestId).ok_or_else(unknown)
    }

    /// The position of the neighbour with this name.
    fn neighbour(&self, name: &Bound<'_, PyAny>) -> Option<usize> {
        let py = name.py();
        let known = self.neighbour_names.get_or_init(py, || {
            let names = self.neighbours.bind(py).iter();
            Names::new(py, names.map(|name| name.to_string()))
        });
        // What cannot be hashed is no name.
        Some(known.find(name).ok()?? as usize)
    }
}

impl Node {
    /// A node in the same place, with copies of all attributes.
    pub fn duplicate<'py>(object: &Bound<'py, PyAny>) -> PyResult<Bound<'py, PyAny>> {
        let site = object.cast::<Self>()?.borrow().site.clone();
        let known = PyDict::new(object.py());
        // Python cannot copy these, and they never change.
        for fixed in site.iter().flat_map(|site| [&site.attributes, &site.bids]) {
            known.set_item(fixed.as_ptr() as usize, fixed)?;
        }
        let copy = deep_copy(object, &known)?;
        copy.cast::<Self>()?.borrow_mut().site = site;
        Ok(copy)
    }

    pub fn robot(&self) -> PyResult<&Onboard> {
        self.robot.as_ref().ok_or_else(no_mission)
    }

    /// A route with its times; `None` if it is not feasible.
    fn schedule(&self, route: &Bound<'_, PyAny>) -> PyResult<Option<Route>> {
        let site = self.site()?;
        if site.tender.routes.is_none() {
            return Err(PyValueError::new_err("the scenario has no `routes`"));
        }
        let mut tasks = site.requests(route)?;
        let Some(robot) = &self.robot else {
            return Ok(site.tender.route(site.local.host(), &tasks).ok());
        };
        tasks.retain(|task| robot.is_open(*task) || !robot.knows(*task));
        Ok(robot.schedule(&tasks).ok())
    }

    pub fn site(&self) -> PyResult<&Site> {
        let text = "this object is not in a container yet: only `start`, `receive` and `holders` \
                    can use this";
        self.site
            .as_deref()
            .ok_or_else(|| PyValueError::new_err(text))
    }
}

#[pymethods]
impl Node {
    /// Takes any arguments, so that classes need not call `super().__init__()`.
    #[new]
    #[pyo3(signature = (*_arguments, **_settings))]
    fn new(_arguments: &Bound<'_, PyTuple>, _settings: Option<&Bound<'_, PyDict>>) -> Self {
        Self::default()
    }

    /// Lets Python copy and pickle the attributes of a node. The copy is in no container.
    fn __getnewargs__<'py>(&self, py: Python<'py>) -> Bound<'py, PyTuple> {
        PyTuple::empty(py)
    }

    /// The name of this container node.
    #[getter]
    fn name(&self, py: Python<'_>) -> PyResult<Py<PyString>> {
        Ok(self.site()?.name.clone_ref(py))
    }

    /// The names of the neighbours, to which it can send messages.
    #[getter]
    fn neighbours(&self, py: Python<'_>) -> PyResult<Py<PyTuple>> {
        let site = self.site()?;
        let Some(robot) = &self.robot else {
            return Ok(site.neighbours.clone_ref(py));
        };
        let all = site.neighbours.bind(py).iter().zip(&site.local.links);
        let near = all.filter(|(_, link)| robot.neighbours().contains(&link.neighbour));
        PyTuple::new(py, near.map(|(name, _)| name).collect::<Vec<_>>()).map(Bound::unbind)
    }

    /// The attributes of this container node in the scenario.
    #[getter]
    fn attributes(&self, py: Python<'_>) -> PyResult<Py<PyMappingProxy>> {
        Ok(self.site()?.attributes.clone_ref(py))
    }

    /// The request nodes that this container node can take by itself, and the credits that each is
    /// worth to it.
    #[getter]
    fn bids(&self, py: Python<'_>) -> PyResult<Py<PyMappingProxy>> {
        let site = self.site()?;
        let Some(robot) = &self.robot else {
            return Ok(site.bids.clone_ref(py));
        };
        let bids = PyDict::new(py);
        let names = &site.request_names(py).all;
        for task in robot.open_tasks().filter_map(|task| robot.task(task)) {
            bids.set_item(&names[task.request.index()], task.credits.to_f64())?;
        }
        Ok(PyMappingProxy::new(py, bids.as_mapping()).unbind())
    }

    /// The names of the request nodes that must never be left out in favour of others.
    #[getter]
    fn required(&self, py: Python<'_>) -> PyResult<Py<PyTuple>> {
        self.site()?.with_necessity(py, Necessity::Required)
    }

    /// The names of the request nodes that should be stitched only if that raises the welfare.
    #[getter]
    fn optional(&self, py: Python<'_>) -> PyResult<Py<PyTuple>> {
        self.site()?.with_necessity(py, Necessity::Optional)
    }

    /// The lowest bid that the owner accepts, for each request node that has a reserve.
    #[getter]
    fn reserves<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let request = &self.site()?.tender.request;
        let reserves = PyDict::new(py);
        for id in request.requested() {
            if let Some(reserve) = request.reserve(id) {
                reserves.set_item(request.name(id), reserve.to_f64())?;
            }
        }
        Ok(reserves)
    }

    /// The most request nodes that this container node can take at once; `None` without a limit.
    #[getter]
    fn capacity(&self) -> PyResult<Option<u32>> {
        let site = self.site()?;
        Ok(site.tender.slots(site.local.host()))
    }

    /// For each neighbour, the mean `latency` in seconds of the link to it, and outside missions
    /// its `loss`.
    #[getter]
    fn links<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let site = self.site()?;
        let links = PyDict::new(py);
        for (name, link) in site.neighbours.bind(py).iter().zip(&site.local.links) {
            let measured = PyDict::new(py);
            measured.set_item("latency", link.latency as f64 / SECOND as f64)?;
            if self.robot.is_none() {
                // A robot knows of the radio only what it hears.
                measured.set_item("loss", link.loss)?;
            }
            links.set_item(name, measured)?;
        }
        Ok(links)
    }

    /// How much this container node has of each resource.
    #[getter]
    fn resources<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let site = self.site()?;
        let resources = &site.tender.resources;
        let attributes = site.local.attributes.as_ref();
        request::amounts(
            py,
            resources,
            resources.iter().map(|it| attributes.amount(&it.name)),
        )
    }

    /// The request nodes by name, each with its `type`, its `attributes`, and its
    /// `demand` on this container node (`None` if it has none here).
    #[getter]
    fn request<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let site = self.site()?;
        let Tender {
            request, resources, ..
        } = &*site.tender;
        let nodes = PyDict::new(py);
        let is_known = |id: &RequestId| self.robot.as_ref().is_none_or(|robot| robot.knows(*id));
        for id in request.requested().filter(is_known) {
            let demand = request.nodes[id.index()].demand_on(resources, site.local.host());
            let demand = demand
                .ok()
                .map(|demand| request::amounts(py, resources, demand))
                .transpose()?;
            nodes.set_item(request.name(id), request::node(py, request, id, demand)?)?;
        }
        Ok(nodes)
    }

    /// The edges of the request, each as the names of its ends.
    #[getter]
    fn edges(&self) -> PyResult<Vec<(&str, &str)>> {
        Ok(request::edges(&self.site()?.tender.request))
    }

    /// The edges of the request that need a path, each with `from`, `to`, its `demand` on each link
    /// of the path, and its `max_latency` in seconds (`None` without a limit).
    ///
    /// A class can only take such a request if it has a method `paths(self)`. That returns a dict
    /// from the `(from, to)` of edges to the names of the container nodes on their paths.
    #[getter]
    fn edge_demands<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, PyDict>>> {
        let site = self.site()?;
        paths::edge_demands(py, &site.tender.request, &site.link_resources)
    }

    /// What the links at this node offer to paths. Each has an `id`, its ends `from` and `to`,
    /// whether it is `directed`, its longest `latency` in seconds, what is `free` of each resource,
    /// and its `costs` in credits for each of the `edge_demands` (`None` where it has none).
    /// `latency` and `costs` apply from `from` to `to`; `reverse_latency` and `reverse_costs` apply
    /// the other way.
    ///
    /// If a class `restarts`, links to neighbours that are down are left out.
    #[getter]
    fn link_offers<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, PyDict>>> {
        let site = self.site()?;
        let name = |end| {
            let mut links = site.local.links.iter();
            match links.position(|link| link.neighbour == end) {
                Some(position) => site.neighbours.bind(py).get_item(position),
                None => Ok(site.name.bind(py).clone().into_any()),
            }
        };
        let mut offers = Vec::new();
        for offer in &site.local.offers {
            let ends = [name(offer.from)?, name(offer.to)?];
            let request = &site.tender.request;
            offers.push(paths::offer(offer, ends, request, &site.link_resources)?);
        }
        Ok(offers)
    }

    /// The conditions over several request nodes, each with its `kind`, its `nodes`, its
    /// `attribute`, its `weight` (`None` if it is hard), and any `count` or `skew`.
    #[getter]
    fn conditions<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, PyDict>>> {
        let tender = &self.site()?.tender;
        request::conditions(py, &tender.request, &tender.conditions)
    }

    /// Whether this container node bids on all these request nodes, and has the capacity for them
    /// together.
    fn can_hold(&self, requests: &Bound<'_, PyAny>) -> PyResult<bool> {
        let site = self.site()?;
        let host = site.local.host();
        let requests = site.requests(requests)?;
        let bids = requests
            .iter()
            .all(|it| site.tender.base_credits(host, *it).is_ok());
        Ok(bids && site.tender.holds(host, requests))
    }

    /// What it is worth, in credits, if this robot visits these request nodes in this order; `None`
    /// if that is not feasible.
    fn route_worth(&self, route: &Bound<'_, PyAny>) -> PyResult<Option<f64>> {
        Ok(self.schedule(route)?.map(|route| route.worth().to_f64()))
    }

    /// How good this route is under the scenario's objective; `None` if it is not feasible. Of two
    /// scores, the greater tuple is better: credits, minus the seconds until the robot is done, and
    /// minus the distance. Credits count tasks unless the objective is `reward`, and the seconds are 0
    /// unless it is `makespan`.
    fn route_score(&self, route: &Bound<'_, PyAny>) -> PyResult<Option<(f64, f64, f64)>> {
        let site = self.site()?;
        let Some(route) = self.schedule(route)? else {
            return Ok(None);
        };
        let score = site.tender.route_objective().score(&route);
        let seconds = score.makespan as f64 / SECOND as f64;
        let distance = score.distance as f64 / 1e6;
        Ok(Some((
            score.credits.to_f64(),
            0.0 - seconds,
            0.0 - distance,
        )))
    }

    /// Whether this robot can visit these request nodes in this order: within their time windows,
    /// its range and its capacity.
    fn is_feasible(&self, route: &Bound<'_, PyAny>) -> PyResult<bool> {
        Ok(self.route_worth(route)?.is_some())
    }

    /// The seconds that this robot needs from `a` to `b`; `inf` if there is no way. Each is
    /// the name of a task, of this robot for where it sets off, or of a node of the map or a row of
    /// the matrix. The trip from a delivery begins at its destination. In a mission, the robot sets off
    /// where it is, or else where its work ends; on a map, it finishes its edge first. What is no
    /// string, such as an integer, is always a node or a row.
    fn travel_time<'py>(&self, a: &Bound<'py, PyAny>, b: &Bound<'py, PyAny>) -> PyResult<f64> {
        let site = self.site()?;
        let robot = match &self.robot {
            Some(onboard) => onboard.when_free(),
            None => site.tender.robot(site.local.host()),
        };
        let traveller = Traveller {
            name: &site.name,
            tender: &site.tender,
            robot: robot.ok_or_else(no_robot)?,
            rest_of_edge: self.robot.as_ref().map_or(0, Onboard::rest_of_edge),
        };
        let is_known = |task: &RequestId| self.robot.as_ref().is_none_or(|it| it.knows(*task));
        traveller.seconds([a, b], |name| site.request(name).ok().filter(is_known))
    }

    /// Whether all nodes start anew when a neighbour comes or goes, under the reliable transport.
    /// A class that sets this to false is told by `neighbour_down` and `neighbour_up` instead.
    #[classattr]
    fn restarts() -> bool {
        true
    }

    /// Whether each node knows only its own part, so that `holders` or `routes` need only say what
    /// it holds itself. A run has then converged once it is silent and nothing is held twice.
    #[classattr]
    fn views_are_local() -> bool {
        false
    }

    /// Whether the class has a method `flush(self)`, to be called one `bidding.gossip_interval` after
    /// the first of some news. If it sends only there, it batches as the built-in strategies do.
    #[classattr]
    fn batches_gossip() -> bool {
        false
    }

    /// Whether the class ranks the tasks of a mission by `task_score`. Otherwise, a bidder with a
    /// `score` is refused, since it would have no effect.
    #[classattr]
    fn takes_scores() -> bool {
        false
    }

    /// The simulated time in seconds. `huddle.check` proves nothing about strategies that use it,
    /// as it explores all latencies at once.
    #[getter]
    fn now(&mut self) -> f64 {
        self.has_read_clock = true;
        self.now
    }

    /// Sends a message to a neighbour. It can be any object that `pickle` can write; the receiver
    /// gets a copy.
    ///
    /// Raises `ValueError` if `to` is not the name of a neighbour.
    fn send(&mut self, to: &Bound<'_, PyAny>, message: &Bound<'_, PyAny>) -> PyResult<()> {
        let site = self.site()?;
        let Some(position) = site.neighbour(to) else {
            let text = format!("`{to}` is not a neighbour of `{}`", site.name);
            return Err(PyValueError::new_err(text + &as_text(to)));
        };
        self.effects
            .push(Effect::Send(position, copied(message)?.unbind()));
        Ok(())
    }

    /// Sends a message to every neighbour.
    fn broadcast(&mut self, message: &Bound<'_, PyAny>) -> PyResult<()> {
        self.site()?;
        self.effects
            .push(Effect::Broadcast(copied(message)?.unbind()));
        Ok(())
    }

    /// Delivers a message to this node itself after some seconds of simulated time: `receive` gets
    /// it with the node's own name as the sender.
    ///
    /// Raises `ValueError` if the time is negative or not finite.
    fn after(&mut self, seconds: &Bound<'_, PyAny>, message: &Bound<'_, PyAny>) -> PyResult<()> {
        self.site()?;
        let seconds: f64 = if seconds.is_instance_of::<pyo3::types::PyDelta>() {
            seconds.call_method0("total_seconds")?.extract()?
        } else {
            seconds.extract()?
        };
        if !(0.0..=1e9).contains(&seconds) {
            let text = format!("`after` needs a time from 0 to 1e9 seconds, not {seconds}");
            return Err(PyValueError::new_err(text));
        }
        self.effects
            .push(Effect::After(seconds, copied(message)?.unbind()));
        Ok(())
    }

    /// Records the `price` of a request node, and other numbers by name, for `prices.csv` and its
    /// chart. The node `holds` the request node at that price, or else offers it. Of prices with a
    /// `version` above 0, only the highest of the latest version counts.
    ///
    /// Without a request node, as in a `JobNode`, the mean of each number becomes the metric
    /// `recorded.NAME`.
    ///
    /// Raises `ValueError` if a number is not finite, or a name is that of another column.
    #[pyo3(signature = (request=None, /, price=None, *, holds=true, version=0, **values))]
    fn record(
        &mut self,
        request: Option<&str>,
        price: Option<f64>,
        holds: bool,
        version: u32,
        values: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<()> {
        let refuse = |what: String| PyValueError::new_err(format!("`record` cannot take {what}"));
        let Some(request) = request else {
            let mut numbers = Vec::from_iter(price.map(|price| ("price".to_owned(), price)));
            for (key, value) in values.into_iter().flatten() {
                numbers.push((key.to_string(), value.extract()?));
            }
            for (key, value) in numbers {
                if !value.is_finite() {
                    return Err(refuse(format!("{value} for `{key}`")));
                }
                let name = ValueName::new(&key);
                let name =
                    name.ok_or_else(|| refuse(format!("`{key}`: there are 256 names already")))?;
                self.effects
                    .push(Effect::Note(EventKind::Recorded { name, value }));
            }
            return Ok(());
        };
        let found = self.site()?.tender.request.find(request);
        let request = found.ok_or_else(|| refuse(format!("`{request}`: it is no request node")))?;
        if let Some(price) = price {
            let credits = huddle_sim::model::Credits::from_f64(price);
            self.effects.push(Effect::Note(EventKind::Price {
                request,
                price: credits.ok_or_else(|| refuse(format!("the price {price}")))?,
                is_held: holds,
                version: version.into(),
            }));
        }
        for (key, value) in values.into_iter().flatten() {
            let value: f64 = value.extract()?;
            if !value.is_finite() {
                return Err(refuse(format!("{value} for `{key}`")));
            }
            let name = ValueName::of_column(&key.to_string());
            let why = "it is that of another column, or there are more than 256";
            self.effects.push(Effect::Note(EventKind::Value {
                request,
                name: name.ok_or_else(|| refuse(format!("the name `{key}`: {why}")))?,
                value,
            }));
        }
        Ok(())
    }

    /// In a mission, where this robot is: its `x`, `y` and `z`.
    fn position(&self) -> PyResult<(f64, f64, f64)> {
        let place = self.robot()?.position();
        Ok((place.x, place.y, place.z))
    }

    /// In a mission, the tasks that this robot believes to be open, each with its `position`, the
    /// `destination` of a delivery, and its
    /// `earliest`, `latest` and `duration` in seconds. `robots` is the size of its team, and `types` the
    /// same by type, if it asks for types. These details cannot be changed.
    fn open_tasks<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let (robot, site) = (self.robot()?, self.site()?);
        let names = &site.request_names(py).all;
        let unmade = || names.iter().map(|_| PyOnceLock::new()).collect();
        let made = site.task_details.get_or_init(py, unmade);
        let tasks = PyDict::new(py);
        let known = |task| robot.details(task).zip(robot.team(task));
        for (task, team) in robot.open_tasks().filter_map(known) {
            let index = task.request.index();
            let make = || crate::mission::details(py, &task, team);
            let details = made[index].get_or_try_init(py, make)?;
            tasks.set_item(&names[index], details)?;
        }
        Ok(tasks)
    }

    /// In a mission, whether all robots learn of a task when it appears, so that none need tell of it.
    #[getter]
    fn tasks_are_announced(&self) -> PyResult<bool> {
        Ok(self.robot()?.news().are_announced())
    }

    /// In a mission, the bytes per second of the radio channel that all robots share; `None` if each
    /// pair has a link of its own.
    #[getter]
    fn channel_rate(&self) -> PyResult<Option<u64>> {
        Ok(self.robot()?.channel().map(|channel| channel.rate))
    }

    /// In a mission, how many of this robot's messages from earlier steps wait for the shared channel,
    /// or are on the air.
    fn queued_frames(&self) -> PyResult<usize> {
        Ok(self.robot()?.queued_frames())
    }

    /// In a mission, delivers a message to this robot itself, as `after` does, once it is clear to
    /// send: its earlier messages have left, and it has won the shared channel if there is one. What
    /// it sends then leaves at once, and does not grow stale in a queue.
    fn when_clear(&mut self, message: &Bound<'_, PyAny>) -> PyResult<()> {
        self.robot()?;
        self.effects
            .push(Effect::WhenClear(copied(message)?.unbind()));
        Ok(())
    }

    /// In a mission, the names of the tasks that this robot knows to be done or expired.
    fn closed_tasks(&self, py: Python<'_>) -> PyResult<Vec<&Py<PyString>>> {
        let names = &self.site()?.request_names(py).all;
        let closed = self.robot()?.closed_tasks();
        Ok(closed.map(|task| &names[task.index()]).collect())
    }

    /// In a mission, the number by which this robot ranks a task that it knows of, higher being better:
    /// the `score` of its bidder, which sees `default` as `task.score`, or else `default`.
    fn task_score(&self, name: &Bound<'_, PyString>, default: f64) -> PyResult<f64> {
        let (robot, task) = (self.robot()?, self.site()?.request(name)?);
        if !robot.knows(task) {
            let text = format!("the robot does not know of the task `{name}` yet");
            return Err(PyValueError::new_err(text));
        }
        Ok(robot.score(task, default))
    }

    /// In a mission, the task on which this robot works, if any. That work is lost unless its route
    /// still begins with it. A robot that carries a delivery cannot turn away.
    fn working_on(&self) -> PyResult<Option<&str>> {
        let request = &self.site()?.tender.request;
        Ok(self.robot()?.working_on().map(|task| request.name(task)))
    }

    /// In a mission, the robots that wait for a team where this one does, in the order of their
    /// arrivals. It is one of them; if it does not wait, there are none.
    fn waiting(&self) -> PyResult<Vec<&str>> {
        let robot = self.robot()?;
        Ok(robot
            .waiting()
            .iter()
            .map(|it| robot.name_of(*it))
            .collect())
    }

    /// In a mission, takes in the `open_tasks` and `closed_tasks` of which another robot has told.
    fn learn(
        slf: &Bound<'_, Self>,
        open_tasks: &Bound<'_, PyAny>,
        closed_tasks: &Bound<'_, PyAny>,
    ) -> PyResult<()> {
        for (names, is_closed) in [(open_tasks, false), (closed_tasks, true)] {
            let tasks = slf.borrow().site()?.requests(names)?;
            let mut node = slf.borrow_mut();
            let robot = node.robot.as_mut().ok_or_else(no_mission)?;
            for task in tasks {
                robot.learn_of(task, is_closed);
            }
        }
        Ok(())
    }

    /// Called in a mission when a task is announced, comes into view, or is open again, and when the
    /// robots change that wait with this one at it.
    fn task_seen(&self, name: &str) {
        let _ = name;
    }

    /// Called in a mission when this robot has done a task, or sees that it is done, expired or taken.
    fn task_done(&self, name: &str) {
        let _ = name;
    }

    /// Called once, before the first message.
    fn start(&self) {}

    /// Called when the failure detector gives up a neighbour, unless the class `restarts`.
    fn neighbour_down(&self, name: &str) {
        let _ = name;
    }

    /// Called when a neighbour that was given up answers again, unless the class `restarts`.
    fn neighbour_up(&self, name: &str) {
        let _ = name;
    }

    /// Called for each message.
    #[pyo3(signature = (sender, message))]
    fn receive(
        slf: &Bound<'_, Self>,
        sender: &Bound<'_, PyAny>,
        message: &Bound<'_, PyAny>,
    ) -> PyResult<()> {
        let _ = (sender, message);
        Err(missing(slf, "receive(self, sender, message)"))
    }

    /// Returns who holds which request node, as this node sees it: a dict from names of request
    /// nodes to names of container nodes. Called after every step. It must depend on the state
    /// alone, and not change it.
    fn holders(slf: &Bound<'_, Self>) -> PyResult<Py<PyDict>> {
        Err(missing(slf, "holders(self)"))
    }
}

pub fn no_mission() -> PyErr {
    PyValueError::new_err("the scenario has no `mission`")
}

pub fn missing(node: &Bound<'_, Node>, method: &str) -> PyErr {
    let class = node
        .get_type()
        .name()
        .map_or_else(|_| "this class".to_owned(), |name| name.to_string());
    PyNotImplementedError::new_err(format!("{class} needs a method `{method}`"))
}

/// The end of a message about an unknown name, if that is not even a text.
pub(crate) fn as_text(name: &Bound<'_, PyAny>) -> String {
    if name.is_instance_of::<PyString>() {
        String::new()
    } else {
        format!("; names are texts, such as '{name}'")
    }
}
