//! All solvers by name.

use huddle_problem::model::Instance;
use huddle_problem::parameter::{ParameterKind, ParameterSpec, Parameters};

use super::evolutionary::Evolution;
use super::limits::Limits;
use super::repair::Repair;
use super::solved::Solved;
use super::{exact, exhaustive, greedy, routes};

/// A program that sees the whole problem at once.
#[derive(Clone, Debug)]
pub struct Solver {
    /// Its name on the command line and in tables.
    pub name: &'static str,
    /// One line on what it does.
    pub summary: &'static str,
    /// Whether its result depends on the seed.
    pub is_random: bool,
    /// Whether it can solve a problem with routes. Others ignore the order of tasks.
    pub plans_routes: bool,
    /// Whether it can solve no other problem, and would stitch nothing.
    pub needs_routes: bool,
    /// How it proves that a result is optimal, if it does.
    pub exact_method: Option<ExactMethod>,
    /// The parameters that it has.
    pub parameters: Vec<ParameterSpec>,
    /// Their values, which must fit them; missing ones have their defaults.
    pub settings: Parameters,
    solve: Solve,
}

/// How a solver proves that its result is optimal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExactMethod {
    /// It improves on the greedy stitching until no branch is left.
    BranchAndBound,
    /// It tries every stitching, and does not begin if there are too many.
    Enumeration,
}

type Solve = fn(&Parameters, &Instance, u64, Limits) -> Solved;

impl Solver {
    /// Solves every part. The limits are for all parts together.
    ///
    /// The same instance, seed and limits give the same result on every machine, unless a time
    /// limit is reached.
    pub fn solve(&self, instance: &Instance, seed: u64, limits: Limits) -> Solved {
        (self.solve)(&self.settings, instance, seed, limits)
    }
}

/// All solvers, the strongest first. A new solver is added here.
pub fn all() -> Vec<Solver> {
    let fixed = |name, summary, solve: Solve| Solver {
        name,
        summary,
        is_random: false,
        plans_routes: false,
        needs_routes: false,
        exact_method: None,
        parameters: Vec::new(),
        settings: Parameters::new(),
        solve,
    };
    let random = |name, summary, parameters, solve| Solver {
        is_random: true,
        parameters,
        ..fixed(name, summary, solve)
    };
    let routing = |name, summary, solve| Solver {
        plans_routes: true,
        ..fixed(name, summary, solve)
    };
    vec![
        Solver {
            exact_method: Some(ExactMethod::BranchAndBound),
            ..routing(
                "exact",
                "the optimum with a proof, by branch and bound",
                |_, instance, _, limits| exact::solve(instance, limits),
            )
        },
        Solver {
            exact_method: Some(ExactMethod::Enumeration),
            ..fixed(
                "exhaustive",
                "the optimum by trying every stitching, for small problems",
                |_, instance, _, limits| exhaustive::solve(instance, limits),
            )
        },
        random(
            "evolutionary",
            "a population of stitchings that survive, mutate and have children",
            Evolution::parameters(),
            |settings, instance, seed, limits| {
                Evolution::with(settings).solve(instance, seed, limits)
            },
        ),
        random(
            "repair",
            "a random stitching, one broken condition repaired at a time",
            Repair::parameters(),
            |settings, instance, seed, limits| Repair::with(settings).solve(instance, seed, limits),
        ),
        Solver {
            plans_routes: true,
            needs_routes: true,
            ..random(
                "local_search",
                "the best known routes, by ruin and recreate on all of them together; only for routes",
                routes::local_search::parameters(),
                routes::local_search::solve,
            )
        },
        routing(
            "greedy",
            "request nodes in order, each to its highest bidder that fits; with routes, sequential \
             greedy",
            |_, instance, _, limits| match instance.routes {
                Some(_) => routes::greedy::solve(instance, limits),
                None => greedy::solve(instance, None, limits),
            },
        ),
        random(
            "random",
            "request nodes in random order, each to a random bidder that fits",
            Vec::new(),
            |_, instance, seed, limits| greedy::solve(instance, Some(seed), limits),
        ),
    ]
}

/// The solver with this name.
pub fn by_name(name: &str) -> Option<Solver> {
    all().into_iter().find(|solver| solver.name == name)
}

/// The same with these values of its parameters.
pub fn with_parameters(name: &str, settings: &Parameters) -> Option<Solver> {
    by_name(name).map(|solver| Solver {
        settings: settings.clone(),
        ..solver
    })
}

/// A parameter that is a whole number from `least` to `most`.
pub fn whole(
    name: &'static str,
    least: i64,
    most: i64,
    default: u64,
    summary: &'static str,
) -> ParameterSpec {
    ParameterSpec::new(name, ParameterKind::Integer(least, most), summary).or(default as i64)
}

/// A parameter that is a number from 0 to `most`.
pub fn number(name: &'static str, most: f64, default: f64, summary: &'static str) -> ParameterSpec {
    ParameterSpec::new(name, ParameterKind::Number(0.0, most), summary).or(default)
}
