//! The command line. Each command has a module with its options, its help, and what it does.

mod ask;
mod check;
mod compare;
mod completions;
mod explain;
mod figure;
mod help;
mod import;
mod learn;
mod new;
mod profile;
mod report;
pub mod run;
mod schema;
mod serve;
pub mod study;
mod sweep;
mod test;
mod validate;

use std::ffi::{OsStr, OsString};
use std::path::PathBuf;

use clap::parser::ValueSource;
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::console::{self, Console};
use crate::exit::{Exit, Failure};
use crate::log;
use crate::options::{StrategyParser, Verbosity};
use crate::own::{Registration, Sources, Strategies};

/// The whole command line.
#[derive(Debug, Parser)]
#[command(name = "huddle", version, max_term_width = console::DEFAULT_WIDTH)]
struct Cli {
    #[command(flatten)]
    verbosity: Verbosity,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Write a scenario to start from
    #[command(after_long_help = new::HELP)]
    New(new::Arguments),
    /// Convert other formats to a scenario
    #[command(after_long_help = import::HELP)]
    Import(import::Arguments),
    /// Find errors in scenarios without running them
    #[command(after_long_help = validate::HELP)]
    Validate(validate::Arguments),
    /// Run scenarios and draw their charts
    #[command(after_long_help = run::HELP)]
    Run(run::Arguments),
    /// Compare outcomes with their expectations
    #[command(after_long_help = test::HELP)]
    Test(test::Arguments),
    /// Explore every order of messages
    #[command(after_long_help = check::HELP)]
    Check(check::Arguments),
    /// Compare strategies over many seeds
    #[command(after_long_help = compare::HELP)]
    Compare(compare::Arguments),
    /// Vary fields over many runs
    #[command(after_long_help = sweep::HELP)]
    Sweep(sweep::Arguments),
    /// Learn the value of free capacity
    #[command(after_long_help = learn::HELP)]
    Learn(learn::Arguments),
    /// Explain who won, and why
    #[command(after_long_help = explain::HELP)]
    Explain(explain::Arguments),
    /// Build a page from recorded runs
    #[command(after_long_help = report::HELP)]
    Report(report::Arguments),
    /// Export figures and tables for a paper
    #[command(after_long_help = figure::HELP)]
    Figure(figure::Arguments),
    /// Show where messages or time go
    #[command(after_long_help = profile::HELP)]
    Profile(profile::Arguments),
    /// Browse and follow runs in a browser
    #[command(after_long_help = serve::HELP)]
    Serve(serve::Arguments),
    /// Answer what-if questions about a cluster
    #[command(after_long_help = ask::HELP)]
    Ask(ask::Arguments),
    /// Print the JSON Schema of scenarios or studies
    #[command(hide = true, after_long_help = schema::HELP)]
    Schema(schema::Arguments),
    /// Print a completion script for a shell
    #[command(hide = true, after_long_help = completions::HELP)]
    Completions(completions::Arguments),
}

/// The definition of the command line: all commands with their options and their help.
pub fn command_line() -> clap::Command {
    help::arrange(Cli::command())
}

/// The options whose values are strategies, and so can only be read once these are known.
const NAMING_OPTIONS: [&str; 2] = ["strategy", "with"];

/// The command line with other definitions of those options.
fn command_line_with(define: impl Fn(clap::Arg) -> clap::Arg) -> clap::Command {
    command_line().mut_subcommands(|command| {
        command.mut_args(|option| {
            if NAMING_OPTIONS.contains(&option.get_id().as_str()) {
                define(option)
            } else {
                option
            }
        })
    })
}

/// Finds the options and files that can name strategies.
fn sources(arguments: &[OsString]) -> Result<Sources, clap::Error> {
    let lenient = command_line_with(|option| option.value_parser(clap::value_parser!(String)));
    let matches = match lenient.try_get_matches_from(arguments) {
        Ok(matches) => matches,
        // The help lists the strategies.
        Err(help) if !help.use_stderr() => return Ok(Sources::default()),
        Err(usage) => return Err(usage),
    };
    let Some((
        command @ ("run" | "test" | "validate" | "check" | "compare" | "sweep" | "learn"
        | "explain"),
        matches,
    )) = matches.subcommand()
    else {
        return Ok(Sources::default());
    };
    let values = raw_values(matches, &["strategy", "with", "vary", "assignments"]);
    let files = raw_values(matches, &["files", "file", "paths", "run"]);
    let mut sources = Sources {
        values: values.map(|it| it.to_string_lossy().into_owned()).collect(),
        files: files.map(PathBuf::from).collect(),
        tested_folders: Vec::new(),
        takes_studies: command == "sweep",
    };
    if command == "test" {
        let folders = sources.files.iter().filter(|path| path.is_dir());
        sources.tested_folders = folders.cloned().collect();
    }
    Ok(sources)
}

/// What the user has typed for those of some arguments that a command has.
fn raw_values<'m>(matches: &'m ArgMatches, ids: &'m [&str]) -> impl Iterator<Item = &'m OsStr> {
    let is_typed = |id: &&clap::Id| {
        ids.contains(&id.as_str())
            && matches.value_source(id.as_str()) == Some(ValueSource::CommandLine)
    };
    let typed = matches.ids().filter(is_typed);
    typed
        .filter_map(|id| matches.get_raw(id.as_str()))
        .flatten()
}

/// Parses a command line whose options may name any of these strategies.
fn parse(arguments: &[OsString], strategies: &Strategies) -> Result<Cli, clap::Error> {
    let definition = command_line_with(|option| {
        if option.get_id() == "with" {
            option.value_parser(compare::parser(strategies.clone()))
        } else {
            option.value_parser(StrategyParser(strategies.clone()))
        }
    });
    Cli::from_arg_matches(&definition.try_get_matches_from(arguments)?)
}

/// Runs a command line for a terminal.
///
/// # Errors
/// Why it failed, which is not printed yet.
pub fn dispatch(arguments: &[OsString]) -> Result<Exit, Failure> {
    let sources = match sources(arguments) {
        Ok(sources) => sources,
        Err(usage) => return Ok(show(&usage)),
    };
    let strategies = Strategies::load(Vec::new(), &sources)?;
    let Cli { verbosity, command } = match parse(arguments, &strategies) {
        Ok(parsed) => parsed,
        Err(usage) => return Ok(show(&usage)),
    };
    log::start(verbosity);
    let mut console = Console {
        verbosity,
        ..Console::default()
    };
    command.run(&strategies, &mut console)
}

/// Prints what is wrong with a command line. The help and the version end the process.
fn show(usage: &clap::Error) -> Exit {
    if !usage.use_stderr() {
        usage.exit();
    }
    console::message(&usage.render().ansi().to_string());
    Exit::BadInput
}

/// Runs a command line for a caller in this process, with strategies of its own. Returns what it
/// would print.
///
/// # Errors
/// Why it failed. Nothing is printed.
pub fn call(arguments: &[OsString], own: Vec<Registration>) -> Result<(Exit, String), Failure> {
    let sources = sources(arguments).map_err(Failure::input)?;
    let strategies = Strategies::load(own, &sources)?;
    let Cli { verbosity, command } = parse(arguments, &strategies).map_err(Failure::input)?;
    let mut console = Console {
        kept: Some(String::new()),
        is_muted: false,
        verbosity,
    };
    let exit = command.run(&strategies, &mut console)?;
    Ok((exit, console.kept.unwrap_or_default()))
}

impl Command {
    fn run(self, strategies: &Strategies, console: &mut Console) -> Result<Exit, Failure> {
        match self {
            Command::Run(arguments) => run::run(arguments, strategies, console),
            Command::Ask(arguments) => ask::ask(arguments, strategies, console),
            Command::Test(arguments) => test::test(arguments, strategies, console),
            Command::Compare(arguments) => compare::compare(arguments, strategies, console),
            Command::Explain(arguments) => explain::explain(&arguments, strategies, console),
            Command::Report(arguments) => report::report(&arguments, console),
            Command::Profile(arguments) => profile::profile(&arguments, console),
            Command::Figure(arguments) => figure::figure(&arguments, console),
            Command::Serve(arguments) => serve::serve(arguments, console),
            Command::Validate(arguments) => validate::validate(arguments, strategies, console),
            Command::Check(arguments) => check::check(arguments, strategies, console),
            Command::Sweep(arguments) => sweep::sweep(&arguments, strategies, console),
            Command::Learn(arguments) => learn::learn(arguments, strategies, console),
            Command::New(arguments) => new::new(arguments, console),
            Command::Import(arguments) => import::import(arguments, console),
            Command::Schema(arguments) => schema::schema(&arguments, console),
            Command::Completions(arguments) => completions::completions(&arguments, console),
        }
    }
}
