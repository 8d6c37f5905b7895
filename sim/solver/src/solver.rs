//! The interface of all solvers, and all solvers by name.

use huddle_problem::model::{Instance, Value};
use huddle_problem::parameter::{ParameterKind, ParameterSpec, Parameters};

use super::evolutionary::Evolution;
use super::exact::Exact;
use super::exhaustive::Exhaustive;
use super::greedy::{Greedy, Random};
use super::limits::Limits;
use super::repair::Repair;
use super::solved::Solved;

/// A program that sees the whole problem at once.
///
/// The same instance, seed and limits give the same result on every machine, unless a time limit is reached.
pub trait Solver: Send + Sync {
    /// Its name on the command line and in tables.
    fn name(&self) -> &'static str;

    /// One line on what it does.
    fn summary(&self) -> &'static str;

    /// Its parameters.
    fn parameters(&self) -> Vec<ParameterSpec> {
        Vec::new()
    }

    /// Whether its result depends on the seed.
    fn is_random(&self) -> bool {
        false
    }

    /// Solves every part. The limits are for all parts together.
    fn solve(&self, instance: &Instance, seed: u64, limits: Limits) -> Solved;
}

/// All solvers with these parameters, the strongest first. A new solver is added here.
fn all_with(parameters: &Parameters) -> Vec<Box<dyn Solver>> {
    let (evolution, repair) = (Box::new(Evolution::with(parameters)), Box::new(Repair::with(parameters)));
    vec![Box::new(Exact), Box::new(Exhaustive), evolution, repair, Box::new(Greedy), Box::new(Random)]
}

/// All solvers, the strongest first.
pub fn all() -> Vec<Box<dyn Solver>> {
    all_with(&Parameters::new())
}

/// The solver with this name.
pub fn by_name(name: &str) -> Option<Box<dyn Solver>> {
    with_parameters(name, &Parameters::new())
}

/// The solver with this name and these parameters. They must fit [`Solver::parameters`]; missing ones have their defaults.
pub fn with_parameters(name: &str, parameters: &Parameters) -> Option<Box<dyn Solver>> {
    all_with(parameters).into_iter().find(|solver| solver.name() == name)
}

/// A parameter that is a whole number from `least` to `most`.
pub fn whole(
    name: &'static str,
    least: i64,
    most: i64,
    default: u64,
    summary: &'static str,
) -> ParameterSpec {
    let (kind, default) = (ParameterKind::Integer(least, most), Some(Value::Integer(default as i64)));
    ParameterSpec { name, summary, kind, default }
}

/// A parameter that is a number from 0 to `most`.
pub fn number(name: &'static str, most: f64, default: f64, summary: &'static str) -> ParameterSpec {
    ParameterSpec {
        name,
        summary,
        kind: ParameterKind::Number(0.0, most),
        default: Some(Value::Float(default)),
    }
}
