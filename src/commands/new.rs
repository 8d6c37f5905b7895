//! `huddle new`: writes a commented scenario to start from.

use std::path::PathBuf;

use huddle_sim::scenario::{Overrides, load_text};

use crate::console::Console;
use crate::destination::{ScenarioOutput, name_of};
use crate::exit::{Exit, Failure, ensure};
use crate::own::registry;

/// The scenario, named `NAME`.
const STARTER: &str = include_str!("new/starter.yaml");

pub const HELP: &str = "\
Examples:
  huddle new
      write scenario.yaml, with comments on every part
  huddle new scenarios/two-racks.yaml
      the same, named two-racks
  huddle run two-racks.yaml; huddle test two-racks.yaml
      run and test it without changes

An existing file is never replaced.";

/// Arguments of `huddle new`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The file, which also names the scenario; without an extension, `.yaml` is added
    #[arg(value_name = "FILE", default_value = "scenario.yaml")]
    file: PathBuf,
}

/// Writes the starter to a new file.
pub fn new(arguments: Arguments, console: &mut Console) -> Result<Exit, Failure> {
    let mut file = arguments.file;
    let name = name_of(&file)?;
    if file.extension().is_none() && !file.is_dir() {
        file.set_extension("yaml");
    }
    ensure!(
        !file.is_file(),
        "{} already exists; it was not changed",
        file.display()
    );
    // Quotes, because a name may look like a number.
    let text = STARTER
        .replace("name: NAME", &format!("name: \"{name}\""))
        .replace("NAME", &name);
    load_text(&text, &file, &Overrides::default(), &registry().specs())?;
    let output = ScenarioOutput {
        output: Some(file),
        force: false,
        name: None,
    };
    output.checked_name(&name)?;
    output.write(&text, console)
}
