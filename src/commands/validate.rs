//! `huddle validate`: checks scenarios for errors without running them.

use std::path::{Path, PathBuf};

use huddle_sim::facets::Facets;
use huddle_sim::plan::Plan;
use itertools::Itertools;
use serde_json::json;

use crate::console::{Console, GOOD, STRONG, json_line, printable, styled};
use crate::exit::{Exit, Failure};
use crate::load::{diagnostic_json, load, resolve};
use crate::options::{Format, Printing, RunChanges};
use crate::own::Strategies;
use crate::wording::{counted, only_if};

pub const HELP: &str = "\
Examples:
  huddle validate scenarios/*.yaml
      one line per valid scenario; otherwise all errors, each with its file,
      line, column, field, and the values that are allowed
  huddle validate --format json a.yaml | jq -r 'select(.ok | not) | .message'
      one JSON object per valid file and per error

Errors are the result of this command, so they go to standard output.";

/// Arguments of `huddle validate`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Scenario files
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// How to print errors and warnings
    #[arg(long, hide_short_help = true, value_enum, default_value_t)]
    format: Format,
    #[command(flatten)]
    changes: RunChanges,
}

/// Checks every file, and prints the result of each.
pub fn validate(
    arguments: Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let overrides = arguments.changes.into();
    let printing = console.printing(arguments.format);
    let mut exit = Exit::Done;
    for file in &arguments.files {
        let plan = load(file, &overrides, strategies)
            .and_then(|plan| resolve(file, &plan, &overrides, strategies).map(|_| plan))
            .inspect_err(|_| exit = Exit::BadInput);
        console.show(
            arguments.format,
            &match (plan, printing) {
                (Ok(_), Printing::Problems) => String::new(),
                (Ok(plan), _) => describe(file, &plan, printing),
                (Err(all), Printing::Json) => all
                    .as_slice()
                    .iter()
                    .map(|one| json_line(&diagnostic_json(one)))
                    .collect(),
                (Err(all), _) => all.render(console.is_output_coloured()),
            },
        )?;
    }
    Ok(exit)
}

/// What is to be placed.
fn work(plan: &Plan) -> String {
    let mut sizes = Facets::used_by(plan).filter_map(|facet| facet.size(plan));
    sizes.join(", ")
}

/// A valid scenario in one line, how its tables were read, and its warnings.
fn describe(file: &Path, plan: &Plan, printing: Printing) -> String {
    let Plan {
        name,
        tables,
        warnings,
        ..
    } = plan;
    let container = &plan.instance.container;
    let file = file.display().to_string();
    let strategy = &plan.bidding.strategy;
    let runtime = plan.run.runtime.name();
    let nodes = container.len();
    let edges = container.edges().len();
    let shortcuts = container.shortcuts().count();
    let components = container.components().len();
    let requests = plan.instance.request.len();
    if printing == Printing::Json {
        return json_line(&json!({
            "file": file, "ok": true, "scenario": name, "strategy": strategy, "runtime": runtime,
            "nodes": nodes, "edges": edges, "shortcuts": shortcuts, "components": components,
            "request_nodes": requests, "tables": tables, "notices": warnings,
        }));
    }
    let mut size = format!(
        "{}, {}",
        counted(nodes as u64, "node"),
        counted(edges as u64, "edge")
    );
    size += &only_if(
        shortcuts > 0,
        format!(", {}", counted(shortcuts as u64, "shortcut")),
    );
    size += &only_if(
        components > 1,
        format!(" in {}", counted(components as u64, "component")),
    );
    let line = printable(&format!(
        "{file}: {name}: {size}; {}; {strategy}, {runtime}",
        work(plan)
    ));
    let tables = tables.iter().map(|line| ("table", line));
    let remarks = tables.chain(warnings.iter().map(|warning| ("warning", warning)));
    let remarks =
        remarks.map(|(label, text)| format!("   {} {}\n", styled(STRONG, label), printable(text)));
    format!(
        "{} {line}\n{}",
        styled(GOOD, "ok"),
        remarks.collect::<String>()
    )
}
