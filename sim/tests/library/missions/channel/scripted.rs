//! Robots that stand still, and send at given times.

use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind, Observer};
use huddle_sim::missions::{self, MissionEvent, MissionStrategy, Onboard, Radio};
use huddle_sim::model::ContainerId;
use huddle_sim::outcome::Outcome;
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::Nanos;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::{Overrides, load_text};
use itertools::Itertools;

/// Robots within this distance hear each other.
pub const RANGE: f64 = 100.0;

#[derive(Clone, Copy)]
pub struct Line {
    pub at: Nanos,
    pub from: u32,
    pub to: Option<u32>,
    pub bytes: u32,
    /// Whether the robot asks for the channel first. Its message then also has a byte for each frame
    /// that it had in its queue when it asked.
    pub waits_until_clear: bool,
}

pub fn broadcast(at: Nanos, from: u32, bytes: u32) -> Line {
    Line {
        at,
        from,
        to: None,
        bytes,
        waits_until_clear: false,
    }
}

#[derive(Clone)]
struct Script(Vec<Line>);

impl MissionStrategy for Script {
    /// The length of its queue when it last asked for the channel; `None` before it starts.
    type Memory = Option<u32>;
    /// Its size.
    type Message = u32;

    fn memory(&self, _: &Onboard) -> Option<u32> {
        None
    }

    fn step(
        &self,
        queued: &mut Option<u32>,
        robot: &mut Onboard,
        event: MissionEvent<u32>,
        radio: &mut Radio<u32>,
    ) {
        let lines = self.0.len() as u32;
        match event {
            MissionEvent::Start if queued.is_none() => {
                *queued = Some(0);
                for (line, number) in self.0.iter().zip(0..) {
                    if line.from == robot.id().0 && line.at >= robot.now() {
                        radio.wake_after(line.at - robot.now(), number);
                    }
                }
            }
            MissionEvent::Timer(number) => {
                let line = self.0[(number % lines) as usize];
                if line.waits_until_clear && number < lines {
                    *queued = Some(robot.queued_frames() as u32);
                    return radio.wake_when_clear(number + lines);
                }
                let bytes = line.bytes + queued.unwrap() * u32::from(line.waits_until_clear);
                match line.to {
                    Some(to) => radio.send(ContainerId(to), bytes),
                    None => radio.broadcast(bytes),
                }
            }
            _ => {}
        }
    }

    fn wire_bytes(&self, bytes: &u32) -> u32 {
        *bytes
    }
}

/// Runs a script for robots `r0`, `r1`, … at these places. `more` has the network, and other keys.
pub fn play(
    places: &[[f64; 2]],
    lines: &[Line],
    more: &str,
    seed: u64,
    observer: Option<&mut dyn Observer>,
) -> Outcome {
    try_play(places, Script(lines.to_vec()), more, seed, observer).unwrap()
}

/// The same for any strategy. Returns the error of a run that fails.
pub fn try_play(
    places: &[[f64; 2]],
    strategy: impl MissionStrategy + Clone + 'static,
    more: &str,
    seed: u64,
    observer: Option<&mut dyn Observer>,
) -> Result<Outcome, String> {
    let spec = StrategySpec {
        name: "script".to_owned(),
        summary: "robots send at given times".to_owned(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: true,
        finds_paths: false,
        takes: WorkKinds::World,
    };
    let mut registry = Registry::default();
    missions::register(&mut registry, spec, move |_| strategy.clone());
    let robot = |(number, [x, y]): (usize, &[f64; 2])| {
        format!("r{number}: {{type: r, speed: 1, x: {x}, y: {y}}}")
    };
    let robots = places.iter().enumerate().map(robot).join(", ");
    let text = format!(
        "version: 1\nname: script\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\nmission: {{}}\n\
         container: {{range: {RANGE}, nodes: {{{robots}}}}}\nbidding: {{strategy: script}}\n\
         request: {{nodes: {{t: {{type: t, x: 1, y: 1}}}}}}\n{more}"
    );
    let plan = load_text(
        &text,
        "script.yaml".as_ref(),
        &Overrides::default(),
        &registry.specs(),
    );
    let plan = plan.unwrap_or_else(|error| panic!("{error}"));
    registry
        .run(&plan, seed, observer, &Control::default())
        .map_err(|error| error.to_string())
}

pub fn events(places: &[[f64; 2]], lines: &[Line], more: &str, seed: u64) -> (Outcome, Vec<Event>) {
    let mut events = Vec::new();
    let outcome = play(places, lines, more, seed, Some(&mut events));
    (outcome, events)
}

/// The time, the sender and the receiver of each delivery.
pub fn deliveries(events: &[Event]) -> Vec<(Nanos, u32, u32)> {
    let deliveries = events.iter().filter_map(|event| match event.kind {
        EventKind::Delivered { from, .. } => Some((event.at, from.0, event.node.0)),
        _ => None,
    });
    deliveries.collect()
}

/// When each transmission that has a receiver begins, with its sender and its size.
pub fn transmissions(events: &[Event]) -> Vec<(Nanos, u32, u32)> {
    let firsts = events.iter().unique_by(|event| event.kind.transmission());
    let sent = firsts.filter_map(|event| match event.kind {
        EventKind::Sent { bytes, .. } => Some((event.at, event.node.0, bytes)),
        _ => None,
    });
    sent.collect()
}
