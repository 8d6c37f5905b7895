//! A `Node` in Python, as a strategy of the simulator.

use std::sync::Arc;

use huddle_sim::agent::{
    Decision, Description, Effects, Footprint, Input, Inspect, Protocol, Strategy, Timer,
};
use huddle_sim::event::EventKind;
use huddle_sim::model::{ContainerId, Credits, Instance, Local, RequestId, Stitching, Tender};
use huddle_sim::plan::{Bidding, Nanos};
use huddle_sim::random::combine;
use huddle_sim::runtime::Describe;
use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::PyDict;
use serde::{Deserialize, Serialize};

use crate::agent::{Agent, Class, Message};
use crate::node::{Node, Site, as_text};
use crate::paths;
use crate::value::describe_sent;

/// The timer that ends a gossip interval. Those of `after` count up from 0.
pub const FLUSH: Timer = Timer(u32::MAX / 2);

/// A strategy for one problem.
pub struct PythonStrategy {
    class: Class,
    /// What nodes are told.
    tender: Arc<Tender>,
    /// Only to record a view: it gives the credits of each holder, and the links of each path.
    instance: Arc<Instance>,
    /// Whether the scenario has settings that only built-in strategies read.
    has_unused_settings: bool,
    /// The gossip interval, if the class batches by it.
    gossip_interval: Option<Nanos>,
}

/// The state of a node, with the view that it gave last.
#[derive(Clone, Serialize, Deserialize)]
pub struct Bidder {
    agent: Agent,
    view: Stitching,
    fingerprint: u64,
    flush_pending: bool,
}

impl PythonStrategy {
    pub fn new(class: Class, instance: &Arc<Instance>, bidding: &Bidding) -> Self {
        let default = Bidding::default();
        let batches = class.flag("batches_gossip");
        Self {
            has_unused_settings: bidding.auction != default.auction
                || !batches && bidding.gossip_interval != default.gossip_interval,
            gossip_interval: batches.then_some(bidding.gossip_interval),
            class,
            tender: Arc::new(instance.tender.clone()),
            instance: Arc::clone(instance),
        }
    }

    /// The stitching that a node gives: by `routes` if the problem has them, otherwise by `holders`
    /// and any `paths`. `None` if it is known to be the same as before.
    fn view(&self, node: &Bound<'_, Node>) -> PyResult<Option<Stitching>> {
        let py = node.py();
        let has_routes = self.tender.routes.is_some();
        let (method, name) = if has_routes {
            ("routes", intern!(py, "routes"))
        } else {
            ("holders", intern!(py, "holders"))
        };
        let given = node.call_method0(name)?;
        let Ok(given) = given.cast::<PyDict>() else {
            let found = given.get_type().name()?;
            return Err(PyTypeError::new_err(format!(
                "`{method}` must return a dict, not {found}"
            )));
        };
        if !has_routes && !self.tender.request.has_paths() {
            // Most steps change nothing, and Python compares faster than names are looked up.
            let before = node.borrow().holders.as_ref().map(|it| it.bind(py).clone());
            if before.is_some_and(|before| before.eq(given).unwrap_or(false)) {
                return Ok(None);
            }
            let copy = given.copy()?.unbind();
            node.borrow_mut().holders = Some(copy);
        }
        let unknown = |method: &str, graph, name: &Bound<'_, PyAny>| {
            PyValueError::new_err(format!(
                "`{method}` names `{name}`, which is no {graph} node{}",
                as_text(name)
            ))
        };
        let request_of = |name: Bound<'_, PyAny>| {
            let found = self.class.requests.find(&name)?;
            found
                .map(RequestId)
                .ok_or_else(|| unknown(method, "request", &name))
        };
        let node_of = |name: Bound<'_, PyAny>| {
            let found = self.class.nodes.find(&name)?;
            found
                .map(ContainerId)
                .ok_or_else(|| unknown(method, "container", &name))
        };

        let requests = self.tender.request.len();
        if has_routes {
            let mut routes = Vec::new();
            for (robot, tasks) in given {
                let tasks = tasks.try_iter()?.map(|task| request_of(task?));
                routes.push((node_of(robot)?, tasks.collect::<PyResult<Vec<_>>>()?));
            }
            // The order of the dict must not tell views apart.
            routes.sort();
            return Ok(Some(Stitching::from_routes(requests, routes)));
        }
        let mut view = Stitching::empty(requests);
        for (wanted, holder) in given.iter().filter(|(_, holder)| !holder.is_none()) {
            view.set(request_of(wanted)?, Some(node_of(holder)?));
        }
        if self.tender.request.has_paths() {
            let given = node.call_method0(intern!(py, "paths"))?;
            view.set_paths(paths::read(&given, &self.instance, |name| {
                let found = self.class.nodes.find(&name)?;
                found
                    .map(ContainerId)
                    .ok_or_else(|| unknown("paths", "container", &name))
            })?);
        }
        Ok(Some(view))
    }

    fn note_changes(
        &self,
        before: &Stitching,
        view: &Stitching,
        effects: &mut impl Effects<Message>,
    ) {
        for request in self.tender.request.ids() {
            let holder = view.get(request);
            if holder != before.get(request) {
                let credits =
                    holder.and_then(|holder| self.instance.base_credits(holder, request).ok());
                effects.note(EventKind::Assigned {
                    request,
                    holder,
                    credits: credits.unwrap_or(Credits::ZERO),
                });
            }
        }
    }
}

impl Protocol for PythonStrategy {
    type Agent = Bidder;
    type Message = Message;

    fn agent(&self, local: &Local, _incarnation: u16) -> Bidder {
        let view = Stitching::empty(self.tender.request.len());
        Bidder {
            agent: self.class.agent(local),
            fingerprint: fingerprint_of(&view),
            flush_pending: false,
            view,
        }
    }

    fn step<E: Effects<Message>>(
        &self,
        bidder: &mut Bidder,
        input: Input<Message>,
        now: Nanos,
        effects: &mut E,
    ) {
        let mut flushes = self.gossip_interval == Some(0);
        if matches!(input, Input::Timer(FLUSH)) {
            bidder.flush_pending = false;
            flushes = true;
        } else if let Some(interval @ 1..) = self.gossip_interval
            && !std::mem::replace(&mut bidder.flush_pending, true)
        {
            effects.wake_after(interval, FLUSH);
        }
        let mut view = None;
        self.class
            .step(&mut bidder.agent, now, effects, |agent, node, _| {
                if node.borrow().site.is_none() {
                    // It is new, or comes from another process.
                    let resources = self.instance.container.link_resources();
                    let site = Site::new(
                        node.py(),
                        &agent.local,
                        &self.tender,
                        resources,
                        &self.class.nodes,
                    )?;
                    node.borrow_mut().site = Some(site);
                }
                if !std::mem::replace(&mut agent.has_started, true) {
                    node.call_method0(intern!(node.py(), "start"))?;
                }
                self.class.deliver(agent, node, input)?;
                if flushes {
                    node.call_method0(intern!(node.py(), "flush"))?;
                }
                view = self.view(node)?;
                Ok(())
            });
        if let Some(view) = view {
            self.note_changes(&bidder.view, &view, effects);
            bidder.fingerprint = fingerprint_of(&view);
            bidder.view = view;
        }
    }

    fn wire_bytes(&self, message: &Message) -> u32 {
        message.bytes
    }

    fn summarise(&self, message: &Message) -> String {
        message.summary()
    }

    fn warnings(&self) -> Vec<String> {
        let unused = "`bidding.auction` and `bidding.gossip_interval` do not reach a class of \
                      your own; give it arguments with other names, or set `batches_gossip`.";
        self.has_unused_settings
            .then(|| unused.to_owned())
            .into_iter()
            .collect()
    }

    fn can_fail(&self) -> bool {
        true
    }

    fn failure(&self, bidder: &Bidder) -> Option<String> {
        bidder.agent.failure.clone()
    }
}

impl Strategy for PythonStrategy {
    type Snapshot = Stitching;

    fn fingerprint(&self, bidder: &Bidder) -> u64 {
        bidder.fingerprint
    }

    fn snapshot(&self, bidder: &Bidder) -> Stitching {
        bidder.view.clone()
    }

    fn decide(&self, view: &Stitching) -> Decision {
        Decision::of(view.clone())
    }

    fn footprint(&self, _bidder: &Bidder) -> Footprint {
        Footprint::default()
    }
}

impl Inspect for PythonStrategy {
    fn restarts_after_faults(&self) -> bool {
        self.class.flag("restarts")
    }

    fn views_are_local(&self) -> bool {
        self.class.flag("views_are_local")
    }

    fn describe(&self, _node: ContainerId, bidder: &Bidder, state: &mut Description) -> bool {
        self.class.describe(&bidder.agent, state)
    }

    fn describe_message(
        &self,
        _receiver: (ContainerId, &Bidder),
        _neighbour: usize,
        message: &Message,
        state: &mut Description,
    ) {
        Python::attach(|py| describe_sent(message.content.bind(py), state));
    }

    fn describe_content(
        &self,
        _link: (ContainerId, ContainerId),
        message: &Message,
        state: &mut Description,
    ) {
        Python::attach(|py| describe_sent(message.content.bind(py), state));
    }

    fn notes_assignments(&self) -> bool {
        // A recording of holders alone would lose the order of routes.
        self.tender.routes.is_none()
    }
}

fn fingerprint_of(view: &Stitching) -> u64 {
    let holders = view.entries().iter();
    let holders = holders.map(|holder| holder.map_or(0, |node| u64::from(node.0) + 1));
    let order = view.order().iter().map(|request| u64::from(request.0));
    let paths = view.paths().iter().flat_map(|(edge, path)| {
        let nodes = path.nodes.iter().map(|node| u64::from(node.0));
        nodes.chain([u64::MAX - *edge as u64])
    });
    holders.chain(order).chain(paths).fold(0, combine)
}

/// What a class says about itself.
#[derive(Clone, Copy)]
pub struct Declared {
    takes_scores: bool,
}

impl Declared {
    /// That of a class, or of an object.
    pub fn of(node: &Bound<'_, PyAny>) -> Self {
        let flag = node.getattr("takes_scores").and_then(|it| it.is_truthy());
        Self {
            takes_scores: flag.unwrap_or(false),
        }
    }
}

impl Describe for Declared {
    fn records_prices(&self) -> bool {
        true
    }

    fn records_numbers(&self) -> bool {
        true
    }

    fn takes_scores(&self) -> bool {
        self.takes_scores
    }
}
