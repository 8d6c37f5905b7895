//! The container of a random scenario: a topology of about the size asked for, and attributes laid
//! over it.

use huddle_problem::model::{Container, TYPE_ATTRIBUTE, Value};
use huddle_solver::instances::{GROUPINGS, RANK, SLOTS, type_name};

use super::{Recipe, RecipeError};
use crate::attributes::{self, Overlay};
use crate::generate::{self, Topology};
use crate::writing;

/// The highest rank of a node; the lowest is 0.
pub(super) const MAX_RANK: u32 = 9;

/// A container and how it was made.
pub(super) struct SyntheticContainer {
    pub topology: Topology,
    /// The lines of `container.attributes`.
    pub attributes: String,
    pub container: Container,
}

impl SyntheticContainer {
    /// Makes the container in the same way as reading the scenario will.
    pub fn new(recipe: &Recipe) -> Result<Self, RecipeError> {
        let topology = topology(&recipe.topology.replace('-', "_"), recipe.nodes)?;
        topology.check()?;
        if topology.nodes() < u64::from(recipe.types) {
            return Err(RecipeError::TooManyTypes(recipe.types, topology.nodes()));
        }
        let types: Vec<Value> = (0..recipe.types).map(type_name).collect();
        let list = writing::brackets(types.iter().map(writing::value));
        let choice = Overlay::Choice(types.iter().map(|kind| (kind.clone(), 1.0)).collect());
        let generated = Self::with_types(recipe, topology, &choice, &format!("choice: {list}"))?;
        // In a small container a type may be missing by chance. Types given in turn are complete.
        if types.iter().all(|kind| {
            generated
                .container
                .nodes()
                .any(|node| generated.container.kind(node) == Some(kind))
        }) {
            return Ok(generated);
        }
        Self::with_types(
            recipe,
            topology,
            &Overlay::Cycle(types),
            &format!("cycle: {list}"),
        )
    }

    /// Lays the types over the topology, and then the numbers. `written` is how the scenario gives
    /// the types.
    fn with_types(
        recipe: &Recipe,
        topology: Topology,
        types: &Overlay,
        written: &str,
    ) -> Result<Self, RecipeError> {
        let mut builder = generate::generate(&topology, true, recipe.seed);
        attributes::lay(&mut builder, TYPE_ATTRIBUTE, types, recipe.seed)?;
        let mut attributes = format!("    {TYPE_ATTRIBUTE}: {{{written}}}\n");
        let groups = GROUPINGS.map(|grouping| (grouping, 0, recipe.groups - 1));
        let slots = recipe.capacity.map(|capacity| (SLOTS, 1, capacity.max(1)));
        for (name, least, most) in groups.into_iter().chain([(RANK, 0, MAX_RANK)]).chain(slots) {
            attributes::lay(
                &mut builder,
                name,
                &Overlay::UniformInt(least, most.into()),
                recipe.seed,
            )?;
            attributes += &format!("    {name}: {{uniform_int: [{least}, {most}]}}\n");
        }
        Ok(Self {
            topology,
            attributes,
            container: builder.build(),
        })
    }
}

/// A topology of about this many nodes, with about four edges per node where that can be chosen.
fn topology(name: &str, nodes: u32) -> Result<Topology, RecipeError> {
    // Smaller ones have no valid parameters.
    let least = match name {
        "barabasi_albert" => 2,
        "watts_strogatz" | "random_regular" => 3,
        _ => 0,
    };
    if nodes < least {
        return Err(RecipeError::TooFewNodes {
            topology: name.to_owned(),
            min: least,
            nodes,
        });
    }
    // Two digits are as good as more, and easier to read and to change.
    let rounded = |number: f64| format!("{number:.1e}").parse().unwrap_or(number);
    let (rows, columns) = rectangle(nodes, if name == "torus" { 3 } else { 1 });
    let number = |key: &str| match key {
        "rows" => rows.into(),
        "columns" => columns.into(),
        "k" if name == "fat_tree" => ports(nodes).into(),
        "k" | "degree" if nodes > 4 => 4.0,
        "k" | "degree" => 2.0,
        "m" => (nodes - 1).min(2).into(),
        "rewire" => 0.1,
        "probability" => rounded(4.0 / f64::from(nodes.max(2) - 1)).min(1.0),
        // The disc around a node then has six other nodes on average, fewer near a border.
        "radius" => rounded((6.0 / (std::f64::consts::PI * f64::from(nodes.max(1)))).sqrt()),
        // Distance then leaves about a fifth of the pairs, so a node has about five neighbours.
        "alpha" => 0.2,
        "beta" => rounded(25.0 / f64::from(nodes.max(1))).min(1.0),
        _ => nodes.into(),
    };
    Topology::named(name, number).ok_or_else(|| RecipeError::UnknownTopology(name.to_owned()))
}

/// Rows and columns, each at least `least`, of the rectangle with `nodes` nodes that is nearest to
/// a square. Where all are long and thin, it has a few more nodes.
fn rectangle(nodes: u32, least: u32) -> (u32, u32) {
    let side = nodes.isqrt().max(least);
    let fits = |rows: &u32| nodes.is_multiple_of(*rows) && nodes / rows >= least;
    let rows = (least..=side)
        .rev()
        .find(fits)
        .filter(|rows| rows * 2 >= side)
        .unwrap_or(side);
    (rows, nodes.div_ceil(rows).max(least))
}

/// The ports of the switches of the fat tree whose number of nodes is nearest; of two the smaller.
fn ports(nodes: u32) -> u32 {
    let distance = |k: &u32| Topology::FatTree { k: *k }.nodes().abs_diff(nodes.into());
    (2..=2_000).step_by(2).min_by_key(distance).unwrap_or(2)
}
