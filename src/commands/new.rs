//! `huddle new`: writes a scenario to start from, a commented or a random one.

mod random;

use std::path::{Path, PathBuf};

use huddle_sim::Registry;
use huddle_sim::scenario::{Overrides, load_text};

use crate::console::Console;
use crate::destination::ScenarioOutput;
use crate::exit::{Exit, Failure};

/// The scenario, named `NAME`.
const STARTER: &str = include_str!("new/starter.yaml");

pub const HELP: &str = "\
Examples:
  huddle new two-racks.yaml
      a small scenario named two-racks, with comments on every part
  huddle new --random --nodes 100 --request-nodes 5 --seed 7 random.yaml
      a random scenario
  huddle new --random --feasible --compositions share,diff,diff -
      one that has a complete valid stitching, on standard output
  huddle new --random --attribute-conditions 6 --condition-kinds gte=3,lt,regex
      one with six conditions, most of them gte

The same options generate the same text on every machine. Its first lines say
which options these were. The container is written as a rule
(container.generate), so you can change its size.";

/// Arguments of `huddle new`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The file to write, or `-` to print
    ///
    /// Without an extension, `.yaml` is added.
    #[arg(value_name = "FILE", default_value = "scenario.yaml")]
    file: PathBuf,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
    /// The name of the scenario [default: that of the file]
    #[arg(long, value_name = "NAME", hide_short_help = true)]
    name: Option<String>,
    /// Generate a random scenario
    #[arg(long)]
    random: bool,
    #[command(flatten)]
    recipe: random::RecipeOptions,
}

/// Writes the starter, or a random scenario.
pub fn new(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let output = ScenarioOutput {
        output: destination(arguments.file),
        force: arguments.force,
        name: arguments.name,
    };
    let text = if arguments.random {
        random::generate(arguments.recipe, &output)?
    } else {
        starter(&output.checked_name("scenario")?)?
    };
    output.write(&text, console)
}

/// The file that an argument names; `None` for standard output.
fn destination(mut file: PathBuf) -> Option<PathBuf> {
    if file == Path::new("-") {
        return None;
    }
    let is_plain_file = (file.is_file() || !file.exists()) && !crate::files::is_stream(&file);
    if file.extension().is_none() && is_plain_file {
        file.set_extension("yaml");
    }
    Some(file)
}

fn starter(name: &str) -> Result<String, Failure> {
    // Quotes, because a name may look like a number.
    let text = STARTER
        .replace("name: NAME", &format!("name: \"{name}\""))
        .replace("NAME", name);
    let file = PathBuf::from(format!("{name}.yaml"));
    load_text(
        &text,
        &file,
        &Overrides::default(),
        &Registry::default().specs(),
    )?;
    Ok(text)
}
