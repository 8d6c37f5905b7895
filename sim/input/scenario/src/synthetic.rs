//! Random scenarios of a given size and mix, as text to run, read and edit.
//!
//! ```text
//! Recipe ──▶ container (a topology with attributes laid over it) ──▶ request, mapping
//!              └──▶ planted stitching, if one is asked for ──▶ conditions ──▶ text ──▶ read back
//! ```
//!
//! The text gives the rule that makes the container, not its nodes, so that it stays short and
//! sizes can be changed by hand. Requests, types and names are those of
//! [`huddle_solver::instances`]. The same recipe gives the same text on every machine.
//!
//! A *planted* stitching makes a scenario feasible: it is sampled first, and then only conditions
//! that hold for it.

mod conditions;
mod container;
#[cfg(test)]
mod tests;

use crate::Specs;
use huddle_problem::diagnostic::Diagnostics;
use huddle_problem::model::{
    Condition, Container, ContainerId, Request, RequestId, Stitching, Value,
};
use huddle_problem::random::{Purpose, stream};
use huddle_solver::instances::{self, SLOTS};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::attributes::OverlayError;
use super::generate::TopologyError;
use super::{hint, writing};
pub use crate::schema::topology::names as topology_names;
pub use conditions::{CompositionKind, TestKind};
use container::SyntheticContainer;

/// The maximum number of request nodes, conditions and compositions, and the most types.
pub const MAX_COUNT: u32 = 1_000;

/// How many requests are tried: two nodes of a request may have no container type in common, which
/// `same` needs.
const MAX_REQUESTS: u32 = 20;

/// How many stitchings are tried for each request.
const MAX_PLANTS: u32 = 50;

/// What a random scenario is made of.
#[derive(Clone, PartialEq, Debug)]
pub struct Recipe {
    /// What everything is sampled from; also the seed of the scenario.
    pub seed: u64,
    /// How many container nodes; topologies that come in certain sizes only take the nearest.
    pub nodes: u32,
    /// The name of a topology.
    pub topology: String,
    /// How many request nodes, from 1 to [`MAX_COUNT`].
    pub requests: u32,
    /// How many container types, and as many request types; from 1 to 26, and at most as many as
    /// nodes.
    pub types: u32,
    /// How many values the attributes `group` and `zone` have; at least 1.
    pub groups: u32,
    /// How many attribute conditions.
    pub conditions: u32,
    /// How often each kind of attribute condition is sampled, relative to the others; at least one
    /// is above 0.
    pub tests: Vec<(TestKind, u32)>,
    /// The share of ordered comparisons that are soft, from 0 to 1.
    pub soft: f64,
    /// The compositions, one of each kind as often as it is listed.
    pub compositions: Vec<CompositionKind>,
    /// The maximum number of request nodes that a container node takes: each draws its own from 1
    /// to this.
    pub capacity: Option<u32>,
    /// Whether a complete valid stitching has to exist.
    pub feasible: bool,
}

/// Why no scenario can be generated from a [`Recipe`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RecipeError {
    /// A number of the recipe is out of range.
    #[error("{what}: found {found}, expected a number from {min} to {max}")]
    OutOfRange {
        /// The quantity, in words.
        what: &'static str,
        /// Its value in the recipe.
        found: f64,
        /// The inclusive lower bound.
        min: u32,
        /// The inclusive upper bound.
        max: u32,
    },
    /// Compositions were asked for with a single request node.
    #[error("a composition requires two or more request nodes, but there is only one")]
    SingleRequestNode,
    /// Attribute conditions were asked for, but no kind can be sampled.
    #[error("no kind of attribute condition has a weight above 0")]
    ZeroWeights,
    /// There are so many types and, second, so few nodes.
    #[error("there are more types ({0}) than nodes ({1})")]
    TooManyTypes(u32, u64),
    /// No topology has this name.
    #[error("unknown topology `{0}`{hint}", hint = topology_hint(.0))]
    UnknownTopology(String),
    /// The topology has no valid parameters for so few nodes.
    #[error(
        "the topology `{topology}` needs at least {min} nodes, not {nodes}; ask for more, or for \
         another topology such as `path`"
    )]
    TooFewNodes {
        /// Its name in scenarios.
        topology: String,
        /// The smallest size in which it exists.
        min: u32,
        /// The size that was asked for.
        nodes: u32,
    },
    /// The topology is too large, or otherwise invalid.
    #[error(transparent)]
    Topology(#[from] TopologyError),
    /// An attribute cannot be sampled.
    #[error(transparent)]
    Attribute(#[from] OverlayError),
    /// Rejection sampling found no feasible scenario.
    #[error("none of {} sampled stitchings satisfies such conditions; try fewer conditions, other \
             compositions, more groups, more nodes or a larger capacity",
            MAX_REQUESTS * MAX_PLANTS)]
    Infeasible,
    /// The generated text is not a valid scenario.
    #[error(transparent)]
    Unreadable(#[from] Diagnostics),
    /// The generated text does not describe the problem for which the stitching was planted.
    #[error("the planted stitching is not valid for the generated scenario")]
    InvalidPlant,
}

fn topology_hint(name: &str) -> String {
    hint(name, topology_names()).map_or(String::new(), |hint| format!(" ({hint})"))
}

/// Makes the scenario of a recipe, called `name`; `origin` says in its head how it was made. Its
/// text was read back as a scenario, and a planted stitching held against it, before it is
/// returned.
///
/// # Errors
/// When the recipe does not fit, or no feasible scenario of its kind was found.
pub fn generate_scenario(
    recipe: &Recipe,
    name: &str,
    origin: &str,
    specs: &Specs,
) -> Result<String, RecipeError> {
    check(recipe)?;
    let generated = SyntheticContainer::new(recipe)?;
    let mut source = stream(recipe.seed, Purpose::Sampling, 2);
    let problem = if recipe.feasible {
        planted(&mut source, recipe, &generated.container)?
    } else {
        Problem {
            request: instances::request(&mut source, recipe.requests, recipe.types),
            conditions: conditions::holding(&mut source, recipe, |_| true)
                .expect("every condition will do"),
            plant: None,
        }
    };
    let text = write(name, origin, recipe, &generated, &problem);
    let plan = writing::read_back(&text, specs)?;
    let is_valid = problem
        .plant
        .is_none_or(|plant| plant.is_complete() && plan.instance.is_valid(&plant));
    if is_valid {
        Ok(text)
    } else {
        Err(RecipeError::InvalidPlant)
    }
}

fn check(recipe: &Recipe) -> Result<(), RecipeError> {
    fn within(
        what: &'static str,
        found: impl Into<f64>,
        min: u32,
        max: u32,
    ) -> Result<(), RecipeError> {
        match found.into() {
            found if (min.into()..=max.into()).contains(&found) => Ok(()),
            found => Err(RecipeError::OutOfRange {
                what,
                found,
                min,
                max,
            }),
        }
    }
    within("request nodes", recipe.requests, 1, MAX_COUNT)?;
    within("types", recipe.types, 1, 26)?;
    within("values of groups", recipe.groups, 1, 1_000_000)?;
    within("conditions", recipe.conditions, 0, MAX_COUNT)?;
    within(
        "compositions",
        recipe.compositions.len() as u32,
        0,
        MAX_COUNT,
    )?;
    within("the share of soft comparisons", recipe.soft, 0, 1)?;
    if recipe.requests < 2 && !recipe.compositions.is_empty() {
        return Err(RecipeError::SingleRequestNode);
    }
    if recipe.conditions > 0 && recipe.tests.iter().all(|(_, weight)| *weight == 0) {
        return Err(RecipeError::ZeroWeights);
    }
    Ok(())
}

/// A request with its conditions.
struct Problem {
    request: Request,
    conditions: Vec<Condition>,
    /// A complete valid stitching, where one was asked for.
    plant: Option<Stitching>,
}

/// A request, a stitching of it, and conditions that the stitching meets.
fn planted(
    source: &mut ChaCha8Rng,
    recipe: &Recipe,
    container: &Container,
) -> Result<Problem, RecipeError> {
    for _ in 0..MAX_REQUESTS {
        let request = instances::request(source, recipe.requests, recipe.types);
        let candidates = candidates(container, &request);
        for _ in 0..MAX_PLANTS {
            let Some(plant) = plant(source, container, &candidates) else {
                continue;
            };
            let is_met = |condition: &Condition| conditions::is_met(condition, container, &plant);
            if let Some(conditions) = conditions::holding(source, recipe, is_met) {
                return Ok(Problem {
                    request,
                    conditions,
                    plant: Some(plant),
                });
            }
        }
    }
    Err(RecipeError::Infeasible)
}

/// The container nodes of the largest component that fit each request node.
fn candidates(container: &Container, request: &Request) -> Vec<Vec<ContainerId>> {
    let largest = container
        .components()
        .iter()
        .rev()
        .max_by_key(|component| component.len());
    let fitting = |fits: &[Value]| {
        let nodes = largest.into_iter().flatten().copied();
        nodes
            .filter(|node| {
                container
                    .kind(*node)
                    .is_some_and(|kind| fits.contains(kind))
            })
            .collect()
    };
    request
        .nodes
        .iter()
        .map(|node| fitting(&node.fits))
        .collect()
}

/// A random stitching of all request nodes that respects types and capacities; `None` when a node
/// fits nowhere. Some nodes join an earlier one, so that `same` can be true.
fn plant(
    source: &mut ChaCha8Rng,
    container: &Container,
    candidates: &[Vec<ContainerId>],
) -> Option<Stitching> {
    let mut plant = Stitching::empty(candidates.len());
    let mut taken = Vec::new();
    let mut full = Vec::new();
    for (position, fitting) in candidates.iter().enumerate() {
        let fitting: Vec<ContainerId> = fitting
            .iter()
            .copied()
            .filter(|node| !full.contains(node))
            .collect();
        let shared: Vec<ContainerId> = taken
            .iter()
            .copied()
            .filter(|node| fitting.contains(node))
            .collect();
        let from = if !shared.is_empty() && source.random_bool(0.3) {
            &shared
        } else {
            &fitting
        };
        let node =
            (!from.is_empty()).then(|| from[source.random_range(0..from.len() as u32) as usize])?;
        taken.push(node);
        let load = taken.iter().filter(|other| **other == node).count();
        let slots = container.attribute(node, SLOTS).and_then(Value::number);
        full.extend(
            slots
                .is_some_and(|slots| slots <= load as f64)
                .then_some(node),
        );
        plant.set(RequestId::at(position), Some(node));
    }
    Some(plant)
}

/// The text of the scenario, with comments that say what can be changed.
fn write(
    name: &str,
    origin: &str,
    recipe: &Recipe,
    generated: &SyntheticContainer,
    problem: &Problem,
) -> String {
    let Problem {
        request,
        conditions,
        plant,
    } = problem;
    let SyntheticContainer {
        topology,
        attributes,
        container,
    } = generated;
    let name = writing::name(name);
    let seed = recipe.seed;
    let requests = recipe.requests;
    let nodes = container.len();
    let count = conditions.len();
    let promise = match plant {
        None => "It is not guaranteed to have a complete stitching.",
        Some(_) => "It has a complete valid stitching; one is at the end. Others may be better.",
    };
    let mut text = format!(
        "# A random scenario, made by `{origin}`.\n# {promise}\nversion: 1\nname: \
         {name}\ndescription: \"{requests} request nodes on {nodes} container nodes under {count} \
         conditions\"\n\n# The nodes that bid: a generated graph, with node attributes sampled \
         from the seed. Another seed gives\n# another graph of the same kind.\ncontainer:\n  \
         generate: {{{topology}, connected: true}}\n  attributes:\n{attributes}  seed: {seed}\n"
    );
    text += &format!("\n# What is bid on.\n{}", writing::request(request));
    text += &format!(
        "\n# Which container types each request type fits.\n{}",
        writing::mapping(request)
    );
    let comment = "`enforce: soft` on a comparison only changes what a bid is worth; a hard one \
                   also rules nodes out.";
    text += &writing::conditions(comment, request, conditions);
    if recipe.capacity.is_some() {
        text += &format!(
            "\n# How many request nodes a container node takes.\ncapacity: {{attribute: \
             {SLOTS}}}\n"
        );
    }
    text += "\n# `huddle run --seed N` varies the order of messages on the same container.\n";
    text += &format!("network: {{latency: {{uniform: [1ms, 10ms]}}}}\nrun: {{seed: {seed}}}\n");
    if let Some(plant) = plant {
        text += "\n# What is expected of every run; `huddle test --bless` adds the stitching that \
                 comes out.\n";
        text +=
            "expect: {verdict: converged, complete: true, valid: true}\n# A complete stitching:\n";
        text.extend(
            plant.stitches().map(|(id, node)| {
                format!("#   {} -> {}\n", request.name(id), container.name(node))
            }),
        );
    }
    text
}
