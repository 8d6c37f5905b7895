//! The command line. Each command has a module with its options, its help, and what it does.

mod ask;
mod check;
mod compare;
mod completions;
mod explain;
mod figure;
mod generate;
mod import;
mod learn;
mod merge;
mod new;
mod profile;
mod report;
mod run;
mod schema;
mod serve;
pub mod study;
mod sweep;
mod test;
mod validate;

use std::ffi::OsString;

use clap::{Parser, Subcommand};

use crate::console::Console;
use crate::exit::{Exit, Failure};
use crate::log;
use crate::options::Verbosity;

const ABOUT: &str = "Simulates container nodes that bid on request nodes and agree by gossip alone";

const LONG_ABOUT: &str = "\
Huddle is an actor-based asynchronous bidding simulator. The nodes of a container graph bid on the \
                          nodes of a request graph. By gossip alone, without a coordinator, they \
                          agree which container node each request node is stitched to. A scenario \
                          file (YAML) describes both graphs, the conditions, and the expected \
                          outcome.";

const EXIT_CODES: &str = "\
Exit codes:
  0    success, and every expectation is met
  1    an expectation of a scenario, or an invariant that every run
       must satisfy, does not hold; the answer is no; or a strategy of
       your own fails
  2    wrong usage or input; nothing was run
  3    the system refused something (disk full, no permission)
  130  interrupted; the state reached is kept as a partial result,
       except after a second Ctrl-C
  101  a bug in huddle";

/// The whole command line.
#[derive(Debug, Parser)]
#[command(
    name = "huddle",
    version,
    about = ABOUT,
    long_about = LONG_ABOUT,
    after_help = EXIT_CODES,
    propagate_version = true,
    disable_help_subcommand = true
)]
pub struct Cli {
    #[command(flatten)]
    verbosity: Verbosity,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run scenarios: print a summary of each, write tables and charts
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(run::HELP))]
    Run(run::Arguments),
    /// Answer a question about a cluster: what waits, what else fits, which nodes it can lose
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(ask::HELP))]
    Ask(ask::Arguments),
    /// Test scenarios: run each, and compare the result with its expectations
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(test::HELP))]
    Test(test::Arguments),
    /// Compare strategies and solvers over many seeds: how often they converge, how close to the
    /// optimum, at what cost
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(compare::HELP))]
    Compare(compare::Arguments),
    /// Explain a run: who holds each request node, why other container nodes do not, and which
    /// demands conflict
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(explain::HELP))]
    Explain(explain::Arguments),
    /// Rebuild the page of a run from its recording, or compare several runs on one page
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(report::HELP))]
    Report(report::Arguments),
    /// Show where the messages of a run go, or the time of a real program: a heat map and a flame
    /// graph
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(profile::HELP))]
    Profile(profile::Arguments),
    /// Turn charts into PDF figures for a paper, of a given width
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(figure::HELP))]
    Figure(figure::Arguments),
    /// Serve a local web page that lists recorded runs, shows their reports, and starts and follows
    /// new runs
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(serve::HELP))]
    Serve(serve::Arguments),
    /// Check scenarios for errors without running them
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(validate::HELP))]
    Validate(validate::Arguments),
    /// Explore every interleaving of small scenarios: find a proof or a shortest counterexample
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(check::HELP))]
    Check(check::Arguments),
    /// Run a scenario with many values of its fields and many seeds; an interrupted sweep can be
    /// resumed
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(sweep::HELP))]
    Sweep(sweep::Arguments),
    /// Let nodes learn the value of their free capacity from many episodes of a workload
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(learn::HELP))]
    Learn(learn::Arguments),
    /// Merge the parts of a sweep that ran on several machines
    #[command(after_help = EXIT_CODES)]
    Merge(merge::Arguments),
    /// Write a commented scenario to start from
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(new::HELP))]
    New(new::Arguments),
    /// Generate a random scenario
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(generate::HELP))]
    Generate(generate::Arguments),
    /// Make a scenario of Kubernetes objects, or of the files of graph_stitcher
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(import::HELP))]
    Import(import::Arguments),
    /// Print the JSON Schema (for editors) or the reference page of scenarios or studies
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(schema::HELP))]
    Schema(schema::Arguments),
    /// Print a script that completes the command line in a shell
    #[command(after_help = EXIT_CODES, after_long_help = with_exit_codes(completions::HELP))]
    Completions(completions::Arguments),
}

fn with_exit_codes(help: &str) -> String {
    format!("{help}\n\n{EXIT_CODES}")
}

/// Runs a command line for a terminal.
///
/// # Errors
/// Why it failed, which is not printed yet.
pub fn dispatch(Cli { verbosity, command }: Cli) -> Result<Exit, Failure> {
    log::start(verbosity);
    command.run(&mut Console {
        verbosity,
        ..Console::default()
    })
}

/// Runs a command line for a caller in this process. Returns what it would print.
///
/// # Errors
/// Why it failed. Nothing is printed.
pub fn call(arguments: &[OsString]) -> Result<(Exit, String), Failure> {
    let Cli { verbosity, command } = Cli::try_parse_from(arguments).map_err(Failure::input)?;
    let mut console = Console {
        kept: Some(String::new()),
        is_muted: false,
        verbosity,
    };
    let exit = command.run(&mut console)?;
    Ok((exit, console.kept.unwrap_or_default()))
}

impl Command {
    fn run(self, console: &mut Console) -> Result<Exit, Failure> {
        match self {
            Command::Run(arguments) => run::run(arguments, console),
            Command::Ask(arguments) => ask::ask(arguments, console),
            Command::Test(arguments) => test::test(arguments, console),
            Command::Compare(arguments) => compare::compare(arguments, console),
            Command::Explain(arguments) => explain::explain(&arguments, console),
            Command::Report(arguments) => report::report(&arguments, console),
            Command::Profile(arguments) => profile::profile(&arguments, console),
            Command::Figure(arguments) => figure::figure(&arguments, console),
            Command::Serve(arguments) => serve::serve(arguments, console),
            Command::Validate(arguments) => validate::validate(arguments, console),
            Command::Check(arguments) => check::check(arguments, console),
            Command::Sweep(arguments) => sweep::sweep(&arguments, console),
            Command::Learn(arguments) => learn::learn(arguments, console),
            Command::Merge(arguments) => merge::merge(&arguments, console),
            Command::New(arguments) => new::new(arguments, console),
            Command::Generate(arguments) => generate::generate(arguments, console),
            Command::Import(arguments) => import::import(arguments, console),
            Command::Schema(arguments) => schema::schema(&arguments, console),
            Command::Completions(arguments) => completions::completions(&arguments, console),
        }
    }
}

#[cfg(test)]
mod tests;
