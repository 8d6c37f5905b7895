//! `huddle schema`: prints the JSON Schema or the reference page of the formats that users write.

use clap::ValueEnum;
use huddle_sim::Registry;
use huddle_sim::results::experiment::STUDY;
use huddle_sim::scenario::format;

use crate::console::Console;
use crate::exit::{Exit, Failure};

pub const HELP: &str = "\
Examples:
  huddle schema > scenario.schema.json
      the JSON Schema of scenarios (draft 2020-12); an editor with the YAML
      language server completes and checks a scenario that starts with
      # yaml-language-server: $schema=scenario.schema.json
  huddle schema study > study.schema.json
      the same for the study files of huddle sweep
  huddle schema --format markdown > scenario.md
      every key with its values and its default, as a reference page

huddle validate rejects everything that the schema rejects, and checks more,
such as whether names exist.";

/// Arguments of `huddle schema`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The format to describe
    #[arg(value_enum, value_name = "WHAT", default_value_t)]
    what: What,
    /// How to describe it
    #[arg(long, value_enum, default_value_t)]
    format: SchemaFormat,
}

/// A format that users write.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum What {
    /// Scenarios
    #[default]
    Scenario,
    /// Study files of huddle sweep
    Study,
}

/// `--format`.
#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum SchemaFormat {
    /// JSON Schema, for editors
    #[default]
    Json,
    /// A reference page
    Markdown,
}

/// Prints the description.
pub fn schema(arguments: &Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let specs = Registry::default().specs();
    let (root, strategies) = match arguments.what {
        What::Scenario => (specs.format.scenario, specs.strategies),
        What::Study => (&STUDY, Vec::new()),
    };
    let text = match arguments.format {
        SchemaFormat::Json => format!("{:#}\n", format::json_schema(root, &strategies)),
        SchemaFormat::Markdown => format::page(root, &strategies),
    };
    console.result(&text)?;
    Ok(Exit::Done)
}
