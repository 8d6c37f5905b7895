//! `huddle new --random`: makes a random scenario.

use clap::builder::{PossibleValue, PossibleValuesParser};
use huddle_sim::Registry;
use huddle_sim::scenario::synthetic::{self, CompositionKind, Recipe, TestKind, generate_scenario};
use itertools::Itertools;

use crate::destination::ScenarioOutput;
use crate::exit::Failure;
use crate::options::{choice, positive};
use crate::wording::only_if;

/// What a random scenario is like.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Random scenarios")]
#[group(requires = "random", multiple = true)]
pub struct RecipeOptions {
    /// The number of container nodes
    ///
    /// Topologies that only exist in some sizes, such as grids, get more or fewer.
    #[arg(long, value_name = "NUMBER", default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..))]
    nodes: u32,
    /// The topology of the container graph
    #[arg(long, hide_short_help = true, value_name = "NAME", default_value = "barabasi-albert", value_parser = topologies())]
    topology: String,
    /// The number of request nodes
    #[arg(long, value_name = "NUMBER", default_value_t = 4, value_parser = clap::value_parser!(u32).range(1..=i64::from(synthetic::MAX_COUNT)))]
    request_nodes: u32,
    /// The number of container types, and of request types
    #[arg(long, hide_short_help = true, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=26))]
    types: u32,
    /// The number of values of the attributes `group` and `zone`
    #[arg(long, hide_short_help = true, value_name = "NUMBER", default_value_t = 4, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    groups: u32,
    /// The number of conditions on attributes
    #[arg(long, hide_short_help = true, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u32).range(..=i64::from(synthetic::MAX_COUNT)))]
    attribute_conditions: u32,
    /// The kinds of these conditions, each with an optional weight: gte=3,eq [default: all kinds,
    /// equally often]
    #[arg(long, hide_short_help = true, value_name = "KIND[=WEIGHT],...", value_delimiter = ',', value_parser = kind)]
    condition_kinds: Vec<(TestKind, u32)>,
    /// The fraction of ordered comparisons that are soft (they change bids but exclude no node),
    /// from 0 to 1
    #[arg(
        long,
        hide_short_help = true,
        value_name = "SHARE",
        default_value_t = 0.5
    )]
    soft: f64,
    /// Composition conditions, one for each name: share,diff,diff
    #[arg(long, hide_short_help = true, value_name = "KIND,...", value_delimiter = ',', value_parser = choice([
        ("same", "One container node for all", CompositionKind::Same),
        ("diff", "Different container nodes", CompositionKind::Diff),
        ("share", "One value of an attribute for all", CompositionKind::Share),
        ("nshare", "Different values of an attribute", CompositionKind::Nshare),
    ]))]
    compositions: Vec<CompositionKind>,
    /// The maximum capacity of a container node, in request nodes; each node's capacity is sampled
    /// from 1 to this
    #[arg(long, hide_short_help = true, value_name = "NUMBER", value_parser = positive())]
    capacity: Option<u32>,
    /// Make sure that a valid stitching exists
    ///
    /// The scenario shows a complete one.
    #[arg(long)]
    feasible: bool,
    /// The seed of all random choices
    #[arg(long, value_name = "NUMBER", default_value_t = 0)]
    seed: u64,
}

/// The names of the topologies with hyphens, as is usual on a command line; those with underscores
/// work too.
fn topologies() -> PossibleValuesParser {
    let names = synthetic::topology_names()
        .map(|name| PossibleValue::new(name.replace('_', "-")).alias(name));
    PossibleValuesParser::new(names)
}

/// Parses a kind of attribute condition and its weight.
fn kind(text: &str) -> Result<(TestKind, u32), String> {
    let (name, weight) = text.split_once('=').unwrap_or((text, "1"));
    let kind = TestKind::ALL
        .into_iter()
        .find(|kind| kind.key() == name)
        .ok_or_else(|| {
            let known = TestKind::ALL.map(TestKind::key).join(", ");
            format!("unknown kind of condition `{name}`; the kinds are: {known}")
        })?;
    let weight = weight
        .parse()
        .map_err(|_| format!("invalid weight `{weight}`, expected an integer"))?;
    Ok((kind, weight))
}

/// Generates the text of the scenario.
pub fn generate(options: RecipeOptions, output: &ScenarioOutput) -> Result<String, Failure> {
    let RecipeOptions {
        nodes,
        topology,
        request_nodes: requests,
        types,
        groups,
        attribute_conditions: conditions,
        condition_kinds: kinds,
        soft,
        compositions,
        capacity,
        feasible,
        seed,
    } = options;
    let name = output.checked_name(&format!("random-{seed}"))?;
    let all_kinds = TestKind::ALL.map(|kind| (kind, 1));
    let tests = if kinds.is_empty() {
        all_kinds.to_vec()
    } else {
        kinds
    };
    // The scenario begins with the command line that generates it again.
    let mut command = format!(
        "huddle new --random --nodes {nodes} --topology {topology} --request-nodes {requests} \
         --types {types} --groups {groups} --attribute-conditions {conditions} --soft {soft} \
         --seed {seed}"
    );
    let kinds = tests
        .iter()
        .map(|(kind, weight)| format!("{}={weight}", kind.key()))
        .join(",");
    command += &only_if(tests != all_kinds, format!(" --condition-kinds {kinds}"));
    let keys = compositions.iter().map(|kind| kind.key()).join(",");
    command += &only_if(!compositions.is_empty(), format!(" --compositions {keys}"));
    command.extend(capacity.map(|capacity| format!(" --capacity {capacity}")));
    command += &only_if(feasible, " --feasible");
    let recipe = Recipe {
        seed,
        nodes,
        topology,
        requests,
        types,
        groups,
        conditions,
        tests,
        soft,
        compositions,
        capacity,
        feasible,
    };
    generate_scenario(&recipe, &name, &command, &Registry::default().specs())
        .map_err(Failure::input)
}
