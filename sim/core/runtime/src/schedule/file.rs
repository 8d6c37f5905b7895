//! Reads and writes schedule files: YAML with one step per line.

use std::fmt::Write;

use huddle_problem::diagnostic::{escaped, escaped_json};
use huddle_problem::model::Container;
use huddle_problem::plan::Plan;
use huddle_protocol::Timer;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use super::{Replay, ScheduleError, Step, StepError, StepKind};

/// The version of the format.
pub const VERSION: u32 = 1;

#[derive(Deserialize)]
struct Version {
    version: u32,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    #[serde(rename = "version")]
    _version: u32,
    scenario: String,
    strategy: String,
    #[serde(default)]
    resilient: bool,
    #[serde(default)]
    rounds: Vec<usize>,
    steps: Vec<WrittenStep>,
}

/// A step with all keys that it can have.
#[derive(Deserialize, Serialize)]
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

/// Reads YAML of any length: the budgets grow with the text, so that only aliases can exceed them.
fn parse<T: DeserializeOwned>(text: &str) -> Result<T, ScheduleError> {
    let events = serde_yaml::Budget::default().max_events + text.len();
    let options = serde_yaml::options! {
        budget: serde_yaml::budget! {
            max_events: events,
            max_nodes: events,
            max_aliases: events,
            max_anchors: events,
            max_merge_keys: events,
            max_recorded_anchor_events: events,
            enforce_alias_anchor_ratio: false,
        },
        alias_limits: serde_yaml::alias_limits! { max_total_replayed_events: events },
        emit_comments: false,
    };
    serde_yaml::from_str_with_options(text, options).map_err(ScheduleError::Syntax)
}

impl Replay {
    /// The text of the file. `remark` becomes a comment at the top.
    pub fn write(&self, container: &Container, remark: &str) -> String {
        let mut text = String::new();
        for line in remark.lines() {
            let _ = writeln!(text, "# {}", escaped(line));
        }
        let [scenario, strategy] =
            [&self.scenario, &self.strategy].map(|name| scalar(&json!(name)));
        let _ = writeln!(
            text,
            "version: {VERSION}\nscenario: {scenario}\nstrategy: {strategy}"
        );
        if self.resilient {
            text.push_str(
                "# Nodes use resilient gossip, as in runs with faults.\nresilient: true\n",
            );
        }
        if !self.rounds.is_empty() {
            text.push_str(
                "# A cycle: steps after which each round begins, and the last one ends.\n",
            );
            let _ = writeln!(text, "rounds: {:?}", self.rounds);
        }
        text.push_str("steps:\n");
        let written: Vec<String> = self
            .steps
            .iter()
            .map(|step| write_step(container, *step))
            .collect();
        let width = written
            .iter()
            .map(|step| step.chars().count())
            .max()
            .unwrap_or(0);
        for (position, step) in written.iter().enumerate() {
            let told = self
                .trace
                .get(position)
                .map_or(String::new(), |told| escaped(told));
            let _ = writeln!(text, "  - {step:<width$}  # {}. {told}", position + 1);
        }
        text
    }

    /// Reads a schedule for a plan.
    ///
    /// # Errors
    /// If the text is not a schedule, is for another scenario or strategy, or does not fit the
    /// container.
    pub fn read(text: &str, plan: &Plan) -> Result<Self, ScheduleError> {
        // A later version may have other keys, so its number is read first.
        let Version { version } = parse(text)?;
        if version != VERSION {
            return Err(ScheduleError::UnknownVersion(version));
        }
        let document: Document = parse(text)?;
        for (key, found, expected) in [
            ("scenario", &document.scenario, &plan.name),
            ("strategy", &document.strategy, &plan.bidding.strategy),
        ] {
            if found != expected {
                return Err(ScheduleError::OtherPlan {
                    key,
                    found: found.clone(),
                    expected: expected.clone(),
                });
            }
        }
        let container = &plan.instance.container;
        let steps = document
            .steps
            .iter()
            .enumerate()
            .map(|(position, written)| {
                read_step(container, written).map_err(|error| ScheduleError::Step {
                    number: position + 1,
                    error,
                })
            });
        let steps: Vec<Step> = steps.collect::<Result<_, _>>()?;
        let rounds = document.rounds;
        if !rounds.is_sorted() || rounds.last().is_some_and(|last| *last > steps.len()) {
            return Err(ScheduleError::InvalidRounds { steps: steps.len() });
        }
        Ok(Self {
            rounds,
            resilient: document.resilient,
            ..Self::new(plan, steps, Vec::new(), Vec::new())
        })
    }
}

/// A value as JSON, which YAML reads in the same way.
fn scalar(value: &Json) -> String {
    escaped_json(&value.to_string()).into_owned()
}

/// The keys beside `node`, and their values, for an event that is about the neighbour `other`, if
/// about any.
fn keys(kind: StepKind, other: &str) -> Vec<(&'static str, Json)> {
    let other = json!(other);
    let number = json!(kind.number());
    let yes = json!(true);
    match kind {
        StepKind::Start => vec![("start", yes)],
        StepKind::Timer(_) => vec![("timer", number)],
        StepKind::Delivery { .. } => vec![("from", other), ("message", number)],
        StepKind::Loss { .. } => vec![("from", other), ("message", number), ("lost", yes)],
        StepKind::Unacknowledged { .. } => vec![("from", other), ("unacknowledged", number)],
        StepKind::Timeout { .. } => vec![("to", other), ("timeout", number)],
        StepKind::Detection { .. } => vec![("notices", other), ("incarnation", number)],
        StepKind::Suspicion { .. } => vec![("suspects", other)],
        StepKind::Probe { .. } => vec![("probes", other)],
        StepKind::Crash => vec![("crash", yes)],
        StepKind::Restart => vec![("restart", yes)],
    }
}

fn write_step(container: &Container, step: Step) -> String {
    let (node, other) = step.names(container);
    let keys = keys(step.kind, other)
        .into_iter()
        .map(|(key, value)| format!(", {key}: {}", scalar(&value)));
    format!(
        "{{node: {}{}}}",
        scalar(&json!(node)),
        String::from_iter(keys)
    )
}

/// Finds the step that is written with exactly the given keys.
fn read_step(container: &Container, written: &WrittenStep) -> Result<Step, StepError> {
    let find = |name: &str| {
        container
            .find(name)
            .ok_or_else(|| StepError::UnknownNode(name.to_owned()))
    };
    let node = find(&written.node)?;
    let WrittenStep {
        from,
        to,
        notices,
        suspects,
        probes,
        ..
    } = written;
    let other = [from, to, notices, suspects, probes]
        .into_iter()
        .find_map(Option::as_deref);
    let position = other.map_or(Ok(0), |other| {
        let id = find(other)?;
        let position = container
            .neighbours(node)
            .iter()
            .position(|neighbour| *neighbour == id);
        position.ok_or_else(|| StepError::NotANeighbour {
            node: written.node.clone(),
            other: other.to_owned(),
        })
    });
    let numbers = [
        written.timer,
        written.message,
        written.unacknowledged,
        written.timeout,
        written.incarnation,
    ];
    let neighbour = position.clone().unwrap_or(0) as u32;
    let number = numbers.into_iter().flatten().next().unwrap_or(0);
    let kinds = [
        StepKind::Start,
        StepKind::Timer(Timer(number)),
        StepKind::Delivery { neighbour, number },
        StepKind::Loss { neighbour, number },
        StepKind::Unacknowledged { neighbour, number },
        StepKind::Timeout { neighbour, number },
        StepKind::Detection {
            neighbour,
            incarnation: number,
        },
        StepKind::Suspicion { neighbour },
        StepKind::Probe { neighbour },
        StepKind::Crash,
        StepKind::Restart,
    ];
    let given = json!(written);
    let count = given.as_object().map_or(0, |keys| {
        keys.values().filter(|value| !value.is_null()).count()
    });
    let kind = kinds.into_iter().find(|kind| {
        let keys = keys(*kind, other.unwrap_or_default());
        keys.len() + 1 == count && keys.iter().all(|(key, value)| given[key] == *value)
    });
    let kind = kind.ok_or(StepError::InvalidKeys)?;
    position.map(|_| Step { node, kind })
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_samples::instances::{self, Mix};

    #[test]
    fn a_schedule_with_unusual_node_names_reads_back() {
        let mut builder = huddle_problem::model::ContainerBuilder::default();
        let names = [
            "a\u{9b}\u{7f}\n\u{202e}",
            "\u{fffe}\u{feff}\"\\",
            "\u{85}\u{2028}é😀",
        ];
        let nodes = names.map(|name| builder.node(name));
        builder.undirected(nodes[0], nodes[1]);
        let instance = huddle_problem::model::Instance {
            container: builder.build(),
            ..Default::default()
        };
        let plan = Plan::new("named", instance);
        let start = |node| Step {
            node,
            kind: StepKind::Start,
        };
        let heard = Step {
            node: nodes[1],
            kind: StepKind::Delivery {
                neighbour: 0,
                number: 1,
            },
        };
        let steps = vec![start(nodes[0]), heard, start(nodes[2])];
        let schedule = Replay::new(&plan, steps, Vec::new(), Vec::new());
        let text = schedule.write(&plan.instance.container, "names");
        assert_eq!(
            Replay::read(&text, &plan).expect("it reads back"),
            schedule,
            "{text}"
        );
    }

    #[test]
    fn a_schedule_may_have_many_comments_and_aliases() {
        let comments = "  # a remark\n".repeat(2_000);
        let text = format!("steps:\n{comments}  - &a 1\n{}", "  - *a\n".repeat(200));
        assert!(parse::<Json>(&text).is_ok());
    }

    #[test]
    fn errors_about_a_schedule_cannot_control_a_terminal() {
        let plan = Plan::new("first", instances::feasible(7, &Mix::small()));
        let strategy = &plan.bidding.strategy;
        let schedule = |scenario: &str, node: &str| {
            format!(
                "version: 1\nscenario: {scenario}\nstrategy: {strategy}\nsteps: [{{node: {node}, \
                 start: true}}]"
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
                character != '\n' && huddle_problem::diagnostic::is_terminal_control(character)
            };
            assert!(!told.contains(is_harmful), "{told:?}");
        }
    }
}
