//! Parameters of strategies and solvers.
//!
//! A strategy or solver declares its [`ParameterSpec`]s. Scenarios are checked against them, and
//! the strategy or solver receives the values as [`Parameters`].

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use crate::Value;
use crate::time::{Nanos, SECOND};

/// The values given by a user, by name. Parameters that are missing have their defaults.
pub type Parameters = BTreeMap<String, Value>;

/// The declaration of a parameter.
#[derive(Clone, Debug)]
pub struct ParameterSpec {
    /// Its key in scenarios.
    pub name: &'static str,
    /// One line on what it does.
    pub summary: &'static str,
    /// The values that it accepts.
    pub kind: ParameterKind,
    /// The default; `None` if it depends on the scenario.
    pub default: Option<Value>,
}

impl ParameterSpec {
    /// A parameter whose default depends on the scenario.
    pub fn new(name: &'static str, kind: ParameterKind, summary: &'static str) -> Self {
        Self {
            name,
            summary,
            kind,
            default: None,
        }
    }

    /// The same with a default.
    #[must_use]
    pub fn or(self, default: impl Into<Value>) -> Self {
        Self {
            default: Some(default.into()),
            ..self
        }
    }
}

/// The values that a parameter accepts.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ParameterKind {
    /// An integer between two bounds, both included.
    Integer(i64, i64),
    /// Such a number, or a word.
    IntegerOr(i64, i64, &'static str),
    /// A whole number of seconds, from 1 to [`MAX_SECONDS`]. A scenario may also give a duration,
    /// such as `5min`.
    Seconds,
    /// A duration with a unit, such as `50ms`, within [`DURATIONS`]. The value is in nanoseconds.
    Duration,
    /// A number between two bounds, both included.
    Number(f64, f64),
    /// `true` or `false`.
    Boolean,
    /// The name of a container node.
    ContainerNode,
    /// The name of one, or a list of at most so many: see [`names`].
    ContainerNodes(usize),
}

/// The most [seconds](ParameterKind::Seconds) of a parameter: a day.
pub const MAX_SECONDS: i64 = 86_400;

/// The [durations](ParameterKind::Duration) of a parameter: from a microsecond to a day.
pub const DURATIONS: RangeInclusive<Nanos> = 1_000..=MAX_SECONDS as Nanos * SECOND;

/// The description of a strategy.
#[derive(Clone, Debug)]
pub struct StrategySpec {
    /// Its name in scenarios.
    pub name: String,
    /// One line on what it does.
    pub summary: String,
    /// Its parameters.
    pub parameters: Vec<ParameterSpec>,
    /// Whether it guarantees that all nodes of a component agree, and have equal shared states,
    /// when a run is quiescent.
    pub one_outcome: bool,
    /// Whether it can stitch a request with [routes](crate::route).
    pub plans_routes: bool,
    /// Whether it finds paths for the edges of a request or of a job that
    /// [need them](crate::RequestEdge::needs_path). Otherwise, such scenarios are refused.
    pub finds_paths: bool,
    /// The kind of work that it is for. One name can stand for a strategy of each kind.
    pub takes: WorkKinds,
}

/// The kinds of work.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum WorkKinds {
    /// One request, which is stitched.
    Request,
    /// The jobs of a workload.
    Jobs,
    /// A mission: nodes carry a request out in a world that reacts.
    World,
}

impl WorkKinds {
    /// What a sentence calls it: `a request`.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Request => "a request",
            Self::Jobs => "jobs",
            Self::World => "a mission",
        }
    }
}

impl StrategySpec {
    /// The parameter with this name.
    pub fn parameter(&self, name: &str) -> Option<&ParameterSpec> {
        self.parameters
            .iter()
            .find(|parameter| parameter.name == name)
    }

    /// The default of a whole-number parameter.
    ///
    /// # Panics
    /// When the strategy has no such parameter.
    pub fn integer_default(&self, name: &str) -> i64 {
        match self
            .parameter(name)
            .and_then(|parameter| parameter.default.clone())
        {
            Some(Value::Integer(number)) => number,
            other => panic!("parameter `{name}` has the default {other:?}, not an integer"),
        }
    }
}

/// The integer that was given, or the default.
pub fn whole(parameters: &Parameters, name: &str, default: u64) -> u64 {
    match parameters.get(name) {
        Some(Value::Integer(number)) => u64::try_from(*number).unwrap_or(default),
        _ => default,
    }
}

/// The number that was given, or the default.
pub fn number(parameters: &Parameters, name: &str, default: f64) -> f64 {
    parameters
        .get(name)
        .and_then(Value::number)
        .unwrap_or(default)
}

/// The boolean that was given, or the default.
pub fn boolean(parameters: &Parameters, name: &str, default: bool) -> bool {
    match parameters.get(name) {
        Some(Value::Boolean(given)) => *given,
        _ => default,
    }
}

/// Stands between the names of several nodes in one value.
pub const NEXT_NAME: char = '\0';

/// The names of the nodes that were given.
pub fn names<'p>(parameters: &'p Parameters, name: &str) -> impl Iterator<Item = &'p str> {
    let given = match parameters.get(name) {
        Some(Value::Text(names)) => Some(&**names),
        _ => None,
    };
    given.into_iter().flat_map(|names| names.split(NEXT_NAME))
}
