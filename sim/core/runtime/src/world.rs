//! Runs in a world that reacts to what the nodes do.
//!
//! ```text
//!            percepts, and which links carry messages
//!  World ───────────────────────────────────────────▶ nodes
//!        ◀───────────────────────────────────────────
//!                       actions, faults
//! ```
//!
//! A world is passive. Before a node handles anything, the world advances to that moment, and the
//! node gets its percept. Afterwards, the driver wakes the nodes that have a new one, and sets an
//! alarm for the world's next change. So both drivers need only one more kind of event.
//!
//! The container has every link that may ever exist. Agents keep their memory, whatever they
//! perceive, and no transport lies between them and the network. If nodes share a channel, their
//! messages pass through the world as [frames](Frame) before they take their links.

mod transmission;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use huddle_problem::event::Observer;
use huddle_problem::faults::Step;
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Nanos, Plan, RuntimeKind, Start};
use huddle_problem::run::Run;
use huddle_problem::sections::Sections;
use huddle_protocol::{AnyProtocol, Signal};
use parking_lot::Mutex;

pub use self::transmission::{AirEvent, Departure, Frame, Reception, Transmission};
use crate::ending::Ended;
use crate::environment::Environment;
use crate::nodes::Driven;
use crate::observers::Observers;
use crate::{Control, RuntimeError, Unsupported, live, virtual_time};

/// What surrounds the nodes. All methods refer to the moment to which it has advanced.
pub trait World: Send {
    /// Lets everything happen that is due by this time. In a live run, it may already be later.
    fn advance(&mut self, now: Nanos);

    /// When it next changes by itself, if ever.
    fn next_change(&mut self) -> Option<Nanos>;

    /// Carries out what a node [does](huddle_protocol::Effects::act).
    fn act(&mut self, node: ContainerId, action: &Signal);

    /// A node goes down, or comes up.
    fn apply_fault(&mut self, node: ContainerId, fault: Step);

    /// The nodes that have got a percept since the last call.
    fn take_notified(&mut self) -> Vec<ContainerId>;

    /// All that a node has perceived since its last percept, if anything.
    fn take_percept(&mut self, node: ContainerId) -> Option<Signal>;

    /// The length of the link between two nodes; `None` while it carries no messages.
    fn link_length(&self, from: ContainerId, to: ContainerId) -> Option<f64>;

    /// Takes note of a transmission on links of their own, with one departure for each receiver.
    fn note_transmission(&mut self, transmission: Transmission, departures: Vec<Departure>);

    /// Gives a frame to the radio of its sender, if the plan has a shared channel.
    fn transmit(&mut self, frame: Frame);

    /// What has happened on that channel since the last call.
    fn take_air_events(&mut self) -> Vec<AirEvent>;

    /// Whether something has happened since the last call at which a follower's step should end.
    fn take_milestone(&mut self) -> bool;

    /// What will have happened by a time before its next change, for a follower.
    fn snapshot(&self, until: Nanos) -> Sections;

    /// Whether the run must end.
    fn is_over(&self) -> bool;

    /// The outcome of the run, with its verdict and with what has happened in the world.
    fn finish(&mut self, ended: Ended) -> Outcome;
}

/// A world, as all nodes of a run share it.
pub(crate) struct SharedWorld {
    pub world: Mutex<Box<dyn World>>,
    /// The moments for which an alarm is set.
    alarms: Mutex<BTreeSet<Nanos>>,
    transmissions: AtomicU32,
}

impl SharedWorld {
    /// The number of a new transmission.
    pub fn next_transmission(&self) -> u32 {
        self.transmissions.fetch_add(1, Ordering::Relaxed)
    }

    /// The moment for which an alarm must be set, unless one rings by the world's next change.
    pub fn missing_alarm(&self, now: Nanos) -> Option<Nanos> {
        let mut alarms = self.alarms.lock();
        while alarms.first().is_some_and(|alarm| *alarm <= now) {
            alarms.pop_first();
        }
        let next = self.world.lock().next_change()?.max(now);
        if alarms.first().is_some_and(|alarm| *alarm <= next) {
            return None;
        }
        alarms.insert(next);
        Some(next)
    }
}

/// Whether the runtime of a plan can drive a world with its network.
///
/// # Errors
/// If live actors should share a channel.
pub fn can_run(plan: &Plan) -> Result<(), Unsupported> {
    if plan.network.impairment.channel.is_some() && plan.run.runtime == RuntimeKind::Live {
        return Err(Unsupported::at(
            "network.channel",
            "a shared channel needs simulated time: a fraction of a slot decides whether frames \
             collide, and live actors are late by milliseconds; use the runtime `virtual`",
        ));
    }
    Ok(())
}

/// Runs a protocol until its world is over, or until nothing can happen any more.
///
/// # Errors
/// If an agent or the observer fails, several processes should simulate the run, or
/// [`can_run`] refuses it.
pub fn run(
    protocol: AnyProtocol,
    world: Box<dyn World>,
    run: &Arc<Run>,
    observer: Option<&mut dyn Observer>,
    control: &Control,
) -> Result<Outcome, RuntimeError> {
    if control.peers().is_some() {
        return Err(Unsupported::WorldInSeveralProcesses.into());
    }
    can_run(&run.plan)?;
    let mut environment = Environment::new(run);
    // Any node can perceive something, so none waits to be woken by a message.
    environment.plan.bidding.start = Start::default();
    environment.outlasts_silence = true;
    environment.world = Some(SharedWorld {
        world: Mutex::new(world),
        alarms: Mutex::default(),
        transmissions: AtomicU32::new(0),
    });
    let observers = Observers::default();
    let (outcome, _) = match run.plan.run.runtime {
        RuntimeKind::Virtual => {
            let driven = Driven::without_views(&protocol);
            virtual_time::drive(
                driven,
                environment,
                observers,
                Vec::new(),
                observer,
                control,
            )?
        }
        RuntimeKind::Live => live::drive(
            protocol,
            |protocol| Driven::without_views(protocol),
            environment,
            observers,
            Vec::new(),
            observer,
            control,
        )?,
    };
    Ok(outcome)
}
