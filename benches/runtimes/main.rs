//! Measures what the runtimes cost, compared with the least that such machinery can cost.
//!
//! ```text
//! arguments ──▶ settings × subjects ──▶ session ──▶ cells ──▶ tables, growth ──▶ screen, chart
//!                                          │  ▲
//!                        one process each  ▼  │ one line of JSON
//!                                  measure (graph, problem, run)
//! ```
//!
//! `just bench` measures the whole grid in about 15 minutes, `just bench --quick` a small one in
//! two. Options such as `--only`, `--topologies` and `--nodes` select parts of it, and `--chart`
//! draws how times grow. `--goals` measures only the table of goals, and the same work by
//! other simulators.
//!
//! - *virtual*: a strategy in the virtual runtime, compared with a bare event loop (`floor`) that
//!   delivers as many events over the same graph.
//! - *live*: the same under actix, compared with bare actors (`actors`) that forward as many
//!   messages of the same size.
//!
//! `benches/parts` measures single parts of a run, and `benches/commands` whole commands.

mod actors;
mod arguments;
mod floor;
mod goals;
mod growth;
mod machine;
mod measure;
mod problem;
mod session;
mod setting;
mod statistics;
mod table;
mod tables;
mod topology;

use std::process::ExitCode;

use clap::Parser;
use huddle_sim::Registry;
use huddle_sim::report::study::StudyChart;

use self::arguments::Arguments;

/// The same as in the program.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let done = match arguments.measure {
        Some(_) => measure_one(&arguments),
        None => measure_all(&arguments),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("error: {reason}");
            ExitCode::from(2)
        }
    }
}

/// Takes one measurement and prints it as a line of JSON. Runs in its own process.
fn measure_one(arguments: &Arguments) -> Result<(), String> {
    let settings = arguments.settings();
    let setting = settings.first().ok_or("there is no such setting")?;
    let subject = arguments.measure.ok_or("there is nothing to measure")?;
    let measurement = measure::measure(setting, subject, arguments.deliveries)?;
    println!(
        "{}",
        serde_json::to_string(&measurement).map_err(|error| error.to_string())?
    );
    Ok(())
}

fn measure_all(arguments: &Arguments) -> Result<(), String> {
    refuse_unknown_strategies(arguments)?;
    let machine = machine::describe();
    let mut sections = Vec::new();
    if arguments.goals {
        sections.extend(goals::measure(arguments)?);
    }
    let cells = if arguments.goals {
        Vec::new()
    } else {
        session::measure(arguments)
    };
    sections.extend(tables::sections(&cells));
    for line in &machine {
        println!("{line}");
    }
    for section in &sections {
        println!(
            "\n{}\n\n{}\n\n{}",
            section.title,
            section.reading,
            section.table.markdown().trim_end()
        );
    }
    if let Some(file) = &arguments.chart {
        let chart = growth::chart(&cells, &machine[0]).ok_or("too few sizes for a chart")?;
        let svg = chart.svg("growth").map_err(|error| error.to_string())?;
        std::fs::write(file, svg).map_err(|error| format!("{}: {error}", file.display()))?;
    }
    Ok(())
}

fn refuse_unknown_strategies(arguments: &Arguments) -> Result<(), String> {
    let specs = Registry::default().specs().by_name();
    let known: Vec<String> = specs.into_iter().map(|spec| spec.name).collect();
    for setting in arguments.settings() {
        if !known.contains(&setting.strategy) {
            return Err(format!(
                "there is no strategy `{}`; there are {}",
                setting.strategy,
                known.join(", ")
            ));
        }
    }
    Ok(())
}
