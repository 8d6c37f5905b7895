//! The layout of the help: `huddle --help` groups the commands by task, and `-h` of a command fits
//! one screen.
//!
//! An option is in `-h` unless it has `hide_short_help`; there, it shows only the first paragraph
//! of its documentation. `--help` and `huddle help COMMAND` show everything.

use clap::Command;

use crate::console::{STRONG, styled};

const ABOUT: &str = "Huddle simulates nodes that bid on work and agree by gossip alone.";

/// The commands of `huddle --help`, by task. Hidden commands are in no group.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Write scenarios", &["new", "import", "validate"]),
    ("Run", &["run", "test", "check"]),
    ("Study", &["compare", "sweep", "learn"]),
    (
        "Inspect results",
        &["explain", "report", "figure", "profile", "serve"],
    ),
    ("Kubernetes", &["ask"]),
];

const EXAMPLE: &str = "huddle new mine.yaml && huddle run --open mine.yaml";

const MORE: &str = "`huddle help COMMAND` shows all options of a command, with examples.\n`huddle --version` prints the version.";

const EXIT_CODES: &str = "\
Exit codes:
  0    success, and every expectation is met
  1    an expectation or an invariant does not hold, the answer is no, or a
       strategy of your own fails
  2    wrong usage or input; nothing was run
  3    the system refused something (disk full, no permission)
  4    huddle ask cannot tell
  101  a bug in huddle
  130  interrupted; the state reached is kept as a partial result, except after
       a second Ctrl-C";

/// The width of the column with the names of the groups.
const GROUP_WIDTH: usize = 17;

/// The width of the column with the names of the commands.
const NAME_WIDTH: usize = 10;

/// Adds the overview to the command line, and the endings to the help of each command.
pub fn arrange(huddle: Command) -> Command {
    let overview = overview(&huddle);
    huddle
        .about(ABOUT)
        .override_help(overview)
        .mut_subcommands(with_endings)
}

fn overview(huddle: &Command) -> String {
    let mut text = format!(
        "{ABOUT}\n\n{}   huddle <COMMAND> [OPTIONS]\n{} {EXAMPLE}\n\n",
        styled(STRONG, "Usage:"),
        styled(STRONG, "Example:"),
    );
    for (group, names) in GROUPS {
        for (position, name) in names.iter().enumerate() {
            let command = huddle.find_subcommand(name);
            let about = command.and_then(Command::get_about);
            let about = about.expect("each group has documented commands only");
            let group = if position == 0 { group } else { "" };
            let name = styled(STRONG, format!("{name:NAME_WIDTH$}"));
            text += &format!("{group:GROUP_WIDTH$}{name}{about}\n");
        }
    }
    format!("{text}\n{MORE}\n")
}

/// Ends the short help with the first example of the long one, and that with the exit codes.
fn with_endings(command: Command) -> Command {
    let long = command.get_after_long_help();
    // The examples have no colours. Without `ansi`, every start of the program would search all of
    // them for colours to strip, which is slow unless clap is optimised.
    let long = long.expect("each command has examples").ansi().to_string();
    let mut lines = long.lines().map(str::trim);
    let example = lines.find(|line| line.starts_with("huddle "));
    let example = example.expect("each command has examples");
    command
        .after_help(format!("Example: {example}"))
        .after_long_help(format!("{long}\n\n{EXIT_CODES}"))
}
