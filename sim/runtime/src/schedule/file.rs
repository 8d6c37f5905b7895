//! Reads and writes schedule files: YAML with one step per line.

use std::fmt::Write;

use huddle_agent::Timer;
use huddle_problem::diagnostic::{escaped, escaped_json};
use huddle_problem::model::{Container, ContainerId};
use huddle_problem::plan::Plan;
use serde::Deserialize;

use super::{Replay, Step, StepKind};

/// The version of the format.
const VERSION: u32 = 1;

/// Why a schedule cannot be read or replayed.
#[derive(Debug, thiserror::Error)]
pub enum ScheduleError {
    /// The text is not a schedule.
    #[error("{0}")]
    Unreadable(String),
    /// The schedule is for another scenario or strategy.
    #[error("it is for {what} `{found}`, not `{expected}`")]
    Elsewhere {
        /// `the scenario` or `the strategy`.
        what: &'static str,
        /// The name in the schedule.
        found: String,
        /// The name of the one to run.
        expected: String,
    },
    /// A step does not fit the scenario, or cannot happen in its turn.
    #[error("step {step}: {message}")]
    Step {
        /// The step's position, from 1.
        step: usize,
        /// The reason.
        message: String,
    },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    version: u32,
    scenario: String,
    strategy: String,
    #[serde(default)]
    resilient: bool,
    #[serde(default)]
    rounds: Vec<usize>,
    steps: Vec<WrittenStep>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenStep {
    node: String,
    start: Option<bool>,
    timer: Option<u32>,
    from: Option<String>,
    to: Option<String>,
    message: Option<u32>,
    lost: Option<bool>,
    unacknowledged: Option<u32>,
    timeout: Option<u32>,
    notices: Option<String>,
    incarnation: Option<u32>,
    suspects: Option<String>,
    probes: Option<String>,
    crash: Option<bool>,
    restart: Option<bool>,
}

impl Replay {
    /// The text of the file. `remark` becomes a comment at the top.
    pub fn write(&self, container: &Container, remark: &str) -> String {
        let mut text = String::new();
        for line in remark.lines() {
            let _ = writeln!(text, "# {}", escaped(line));
        }
        let _ = writeln!(text, "version: {VERSION}");
        let _ = writeln!(text, "scenario: {}", quoted(&self.scenario));
        let _ = writeln!(text, "strategy: {}", quoted(&self.strategy));
        if self.resilient {
            text.push_str("# Nodes use resilient gossip, as in runs with faults.\nresilient: true\n");
        }
        if !self.rounds.is_empty() {
            text.push_str("# A cycle: steps after which each round begins, and the last one ends.\n");
            let _ = writeln!(text, "rounds: {:?}", self.rounds);
        }
        text.push_str("steps:\n");
        let written: Vec<String> = self.steps.iter().map(|step| write_step(container, step)).collect();
        let width = written.iter().map(|step| step.chars().count()).max().unwrap_or(0);
        for (position, step) in written.iter().enumerate() {
            let told = self.story.get(position).map_or(String::new(), |told| escaped(told));
            let _ = writeln!(text, "  - {step:<width$}  # {}. {told}", position + 1);
        }
        text
    }

    /// Reads a schedule for a plan.
    ///
    /// # Errors
    /// If the text is not a schedule, is for another scenario or strategy, or does not fit the container.
    pub fn read(text: &str, plan: &Plan) -> Result<Self, ScheduleError> {
        let document: Document = serde_yaml::from_str(text).map_err(|error| {
            let lines: Vec<String> = error.to_string().lines().map(escaped).collect();
            ScheduleError::Unreadable(lines.join("\n"))
        })?;
        if document.version != VERSION {
            let message = format!("version {} is unknown; expected version {VERSION}", document.version);
            return Err(ScheduleError::Unreadable(message));
        }
        same("the scenario", &document.scenario, &plan.name)?;
        same("the strategy", &document.strategy, &plan.bidding.strategy)?;
        let container = &plan.instance.container;
        let steps = document.steps.iter().enumerate().map(|(position, written)| {
            read_step(container, written)
                .map_err(|message| ScheduleError::Step { step: position + 1, message })
        });
        let steps: Vec<Step> = steps.collect::<Result<_, _>>()?;
        let rounds = document.rounds;
        if !rounds.is_sorted() || rounds.last().is_some_and(|last| *last > steps.len()) {
            let message =
                format!("`rounds` must be ascending and at most {}, the number of steps", steps.len());
            return Err(ScheduleError::Unreadable(message));
        }
        Ok(Self { rounds, resilient: document.resilient, ..Self::new(plan, steps, Vec::new(), Vec::new()) })
    }
}

fn same(what: &'static str, found: &str, expected: &str) -> Result<(), ScheduleError> {
    if found == expected {
        return Ok(());
    }
    let (found, expected) = (escaped(found), expected.to_owned());
    Err(ScheduleError::Elsewhere { what, found, expected })
}

/// A text in the double quotes of JSON, which YAML reads in the same way.
fn quoted(text: &str) -> String {
    escaped_json(&serde_json::to_string(text).expect("texts can be written as JSON")).into_owned()
}

fn write_step(container: &Container, step: &Step) -> String {
    let node = quoted(container.name(step.node));
    let neighbour = |position: u32| {
        let neighbours = container.neighbours(step.node);
        quoted(container.name(neighbours[position as usize]))
    };
    match step.kind {
        StepKind::Start => format!("{{node: {node}, start: true}}"),
        StepKind::Timer(timer) => format!("{{node: {node}, timer: {}}}", timer.0),
        StepKind::Delivery { neighbour: from, number } => {
            format!("{{node: {node}, from: {}, message: {number}}}", neighbour(from))
        }
        StepKind::Loss { neighbour: from, number } => {
            format!("{{node: {node}, from: {}, message: {number}, lost: true}}", neighbour(from))
        }
        StepKind::Unacknowledged { neighbour: from, number } => {
            format!("{{node: {node}, from: {}, unacknowledged: {number}}}", neighbour(from))
        }
        StepKind::Timeout { neighbour: to, number } => {
            format!("{{node: {node}, to: {}, timeout: {number}}}", neighbour(to))
        }
        StepKind::Detection { neighbour: gone, incarnation } => {
            format!("{{node: {node}, notices: {}, incarnation: {incarnation}}}", neighbour(gone))
        }
        StepKind::Suspicion { neighbour: other } => {
            format!("{{node: {node}, suspects: {}}}", neighbour(other))
        }
        StepKind::Probe { neighbour: other } => format!("{{node: {node}, probes: {}}}", neighbour(other)),
        StepKind::Crash => format!("{{node: {node}, crash: true}}"),
        StepKind::Restart => format!("{{node: {node}, restart: true}}"),
    }
}

/// The keys that a step can have beside `node`.
const FITTING: &str = "beside `node`, a step needs one of `start: true`, `timer: N`, `from` with `message`, `from` with `message` and \
     `lost: true`, `from` with `unacknowledged`, `to` with `timeout`, `notices` with `incarnation`, `suspects`, `probes`, `crash: true`, \
     `restart: true`";

fn read_step(container: &Container, written: &WrittenStep) -> Result<Step, String> {
    let find = |name: &str| {
        container.find(name).ok_or_else(|| format!("the container has no node `{}`", escaped(name)))
    };
    let node = find(&written.node)?;
    let neighbour = |name: &Option<String>| {
        let name = name.as_deref().unwrap_or_default();
        position_of(container, node, find(name)?)
            .ok_or_else(|| format!("`{}` is not a neighbour of `{}`", escaped(name), escaped(&written.node)))
    };
    let number = |number: Option<u32>| number.unwrap_or_default();
    let kind = match *written.given().as_slice() {
        ["start"] if written.start == Some(true) => StepKind::Start,
        ["timer"] => StepKind::Timer(Timer(number(written.timer))),
        ["from", "message"] => {
            StepKind::Delivery { neighbour: neighbour(&written.from)?, number: number(written.message) }
        }
        ["from", "message", "lost"] if written.lost == Some(true) => {
            StepKind::Loss { neighbour: neighbour(&written.from)?, number: number(written.message) }
        }
        ["from", "unacknowledged"] => StepKind::Unacknowledged {
            neighbour: neighbour(&written.from)?,
            number: number(written.unacknowledged),
        },
        ["to", "timeout"] => {
            StepKind::Timeout { neighbour: neighbour(&written.to)?, number: number(written.timeout) }
        }
        ["notices", "incarnation"] => StepKind::Detection {
            neighbour: neighbour(&written.notices)?,
            incarnation: number(written.incarnation),
        },
        ["suspects"] => StepKind::Suspicion { neighbour: neighbour(&written.suspects)? },
        ["probes"] => StepKind::Probe { neighbour: neighbour(&written.probes)? },
        ["crash"] if written.crash == Some(true) => StepKind::Crash,
        ["restart"] if written.restart == Some(true) => StepKind::Restart,
        _ => return Err(FITTING.to_owned()),
    };
    Ok(Step { node, kind })
}

impl WrittenStep {
    /// The keys that are given beside `node`.
    fn given(&self) -> Vec<&'static str> {
        let keys = [
            ("start", self.start.is_some()),
            ("timer", self.timer.is_some()),
            ("from", self.from.is_some()),
            ("to", self.to.is_some()),
            ("message", self.message.is_some()),
            ("lost", self.lost.is_some()),
            ("unacknowledged", self.unacknowledged.is_some()),
            ("timeout", self.timeout.is_some()),
            ("notices", self.notices.is_some()),
            ("incarnation", self.incarnation.is_some()),
            ("suspects", self.suspects.is_some()),
            ("probes", self.probes.is_some()),
            ("crash", self.crash.is_some()),
            ("restart", self.restart.is_some()),
        ];
        keys.into_iter().filter(|(_, given)| *given).map(|(key, _)| key).collect()
    }
}

fn position_of(container: &Container, node: ContainerId, from: ContainerId) -> Option<u32> {
    let position = container.neighbours(node).iter().position(|neighbour| *neighbour == from)?;
    Some(position as u32)
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_samples::instances::{self, Mix};

    #[test]
    fn a_schedule_with_unusual_node_names_reads_back() {
        let mut builder = huddle_problem::model::ContainerBuilder::default();
        let names = ["a\u{9b}\u{7f}\n\u{202e}", "\u{fffe}\u{feff}\"\\", "\u{85}\u{2028}é😀"];
        let nodes = names.map(|name| builder.node(name));
        builder.undirected(nodes[0], nodes[1]);
        let instance = huddle_problem::model::Instance { container: builder.build(), ..Default::default() };
        let plan = Plan::new("named", instance);
        let start = |node| Step { node, kind: StepKind::Start };
        let heard = Step { node: nodes[1], kind: StepKind::Delivery { neighbour: 0, number: 1 } };
        let steps = vec![start(nodes[0]), heard, start(nodes[2])];
        let schedule = Replay::new(&plan, steps, Vec::new(), Vec::new());
        let text = schedule.write(&plan.instance.container, "names");
        assert_eq!(Replay::read(&text, &plan).expect("it reads back"), schedule, "{text}");
    }

    #[test]
    fn errors_about_a_schedule_cannot_control_a_terminal() {
        let plan = Plan::new("first", instances::feasible(7, &Mix::small()));
        let schedule = |scenario: &str, node: &str| {
            format!(
                "version: 1\nscenario: {scenario}\nstrategy: coalition\nsteps: [{{node: {node}, start: true}}]"
            )
        };
        for text in [
            schedule(r#""nev\ter\e[31m\u202e""#, "A"),
            schedule("first", r#""\e[31m\u202e""#),
            schedule("first", "A, \"\\e[31m\": 1"),
            "version: \u{1b}[31m".to_owned(),
        ] {
            let told = Replay::read(&text, &plan).unwrap_err().to_string();
            let is_harmful = |character: char| {
                character != '\n' && huddle_problem::diagnostic::drives_terminals(character)
            };
            assert!(!told.contains(is_harmful), "{told:?}");
        }
    }
}
