//! The page of the command line, from its definition.

use clap::{Arg, Command};
use itertools::Itertools;

use super::table;

const HEAD: &str = "\
<!-- Written by `just reference` from the help of the program; do not edit. -->

# Command line

`huddle COMMAND -h` shows the common options of a command, and `huddle help COMMAND` shows all that
is on this page. The [exit codes](#exit-codes) are the same for all commands.

";

/// An option that this many commands have in common is described once.
const MIN_SHARING: usize = 3;

/// The commands whose files the page of the output describes, each with the heading there.
const OUTPUTS: [(&str, &str); 3] = [
    ("run", "files-of-a-run"),
    ("compare", "files-of-a-study"),
    ("sweep", "files-of-a-study"),
];

/// An argument as a row of a table.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Row {
    /// Its name after the two hyphens, unless it is positional.
    long: Option<String>,
    syntax: String,
    meaning: String,
}

pub fn page() -> String {
    let huddle = huddle::command_line();
    let mut rows = Vec::new();
    for command in huddle.get_subcommands() {
        let name = command.get_name();
        rows.push(vec![format!("[`{name}`](#huddle-{name})"), about(command)]);
    }
    let mut text = HEAD.to_owned() + &table(&["Command", "Purpose"], &rows);
    let shared = shared_options(&huddle);
    text += "## Shared options\n\nEvery command takes these options:\n\n";
    text += &options(&arguments(&huddle).map(row).collect_vec());
    text += "These have one meaning in all commands that refer to this table:\n\n";
    text += &options(&shared);
    for command in huddle.get_subcommands() {
        text += &section("##", "huddle", command, &shared);
    }
    let run = huddle.find_subcommand("run").expect("it is a command");
    let (_, exit_codes) = ending(run).expect("it has examples");
    format!("{text}## Exit codes\n\n```text\n{exit_codes}\n```\n")
}

fn shared_options(huddle: &Command) -> Vec<Row> {
    let all = huddle.get_subcommands().flat_map(arguments);
    let all: Vec<Row> = all.filter(|it| !it.is_positional()).map(row).collect();
    let counts = all.iter().counts();
    let shared = all.iter().filter(|row| counts[row] >= MIN_SHARING);
    let mut shared: Vec<Row> = shared.unique().cloned().collect();
    shared.sort_by(|one, other| one.long.cmp(&other.long));
    assert!(
        shared.iter().map(|row| &row.long).all_unique(),
        "commands refer to shared options by name"
    );
    shared
}

/// The examples at the end of the long help, and the exit codes that follow them.
fn ending(command: &Command) -> Option<(String, String)> {
    let ending = command.get_after_long_help()?.to_string();
    let (examples, exit_codes) = ending.split_once("\n\nExit codes:\n")?;
    Some((examples.to_owned(), exit_codes.to_owned()))
}

fn about(command: &Command) -> String {
    command.get_about().expect("it is documented").to_string()
}

fn section(level: &str, parent: &str, command: &Command, shared: &[Row]) -> String {
    let name = format!("{parent} {}", command.get_name());
    let usage = command.clone().bin_name(&name).render_usage().to_string();
    let usage = usage.trim_start_matches("Usage: ");
    let about = about(command);
    let stop = if about.ends_with('?') { "" } else { "." };
    let mut text = format!("{level} {name}\n\n{about}{stop}\n\n```text\n{usage}\n```\n\n");
    let rows = arguments(command).map(row);
    let (common, own): (Vec<Row>, Vec<Row>) = rows.partition(|row| shared.contains(row));
    text += &options(&own);
    if !common.is_empty() {
        let names = common.iter().flat_map(|row| &row.long).sorted();
        let names = names.map(|long| format!("`--{long}`")).join(", ");
        text += &format!("[Shared options](#shared-options): {names}.\n\n");
    }
    if let Some((examples, _)) = ending(command) {
        text += &notes(command, &examples);
    }
    for inner in command.get_subcommands() {
        text += &section("###", &name, inner, shared);
    }
    text
}

/// The examples and notes of a command, with a link in place of a list of its files.
fn notes(command: &Command, notes: &str) -> String {
    let Some((_, heading)) = OUTPUTS.iter().find(|(name, _)| *name == command.get_name()) else {
        return format!("```text\n{notes}\n```\n\n");
    };
    let paragraphs = notes.split("\n\n");
    let notes = paragraphs
        .filter(|it| !it.starts_with("Output:\n"))
        .join("\n\n");
    format!(
        "```text\n{notes}\n```\n\n[Output and metrics](output.md#{heading}) describes its files.\n\n"
    )
}

fn arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command.get_arguments().filter(|it| !it.is_hide_set())
}

fn options(rows: &[Row]) -> String {
    let cells = |row: &Row| vec![format!("`{}`", row.syntax), row.meaning.clone()];
    table(
        &["Argument", "Meaning"],
        &rows.iter().map(cells).collect_vec(),
    )
}

fn row(option: &Arg) -> Row {
    Row {
        long: option.get_long().map(str::to_owned),
        syntax: syntax(option),
        meaning: meaning(option),
    }
}

fn syntax(option: &Arg) -> String {
    let mut words = Vec::new();
    words.extend(option.get_short().map(|short| format!("-{short},")));
    words.extend(option.get_long().map(|long| format!("--{long}")));
    if option.get_action().takes_values() {
        let names = option.get_value_names().unwrap_or_default();
        words.extend(names.iter().map(ToString::to_string));
    }
    words.join(" ")
}

fn meaning(option: &Arg) -> String {
    let help = option.get_long_help().or(option.get_help());
    let help = help.expect("it is documented").to_string();
    let mut text = help.split("\n\n").map(sentence).join(" ");
    if !option.get_action().takes_values() {
        return text;
    }
    let values = option.get_possible_values();
    if !values.is_empty() {
        let names = values.iter().map(|value| format!("`{}`", value.get_name()));
        text += &format!(" Values: {}.", names.format(", "));
    }
    if let Some(default) = option.get_default_values().first() {
        text += &format!(" Default: `{}`.", default.display());
    }
    text
}

/// A paragraph of help as sentences in the cell of a table.
fn sentence(paragraph: &str) -> String {
    if paragraph.starts_with("- ascending: ") {
        // The help lists all contenders, as the scenario reference does with their parameters.
        return "See the [strategies](scenario.md#strategies) and [solvers](scenario.md#solvers)."
            .to_owned();
    }
    let mut text = paragraph.replace('*', "\\*");
    while let Some((before, rest)) = text.split_once("[default: ") {
        let (default, after) = rest.split_once(']').expect("the bracket is closed");
        let before = match before.trim_end() {
            "" => String::new(),
            before => format!("{before}. "),
        };
        text = format!("{before}Default: {default}{after}");
    }
    // Markdown would make a dash of the two hyphens of an option.
    let as_code = |word: &str| {
        let option = word.trim_end_matches([',', '.', ';', ':']);
        if option.starts_with("--") && !option.contains('`') {
            word.replacen(option, &format!("`{option}`"), 1)
        } else {
            word.to_owned()
        }
    };
    let text = text.split(' ').map(as_code).join(" ");
    format!("{}.", text.strip_suffix('.').unwrap_or(&text))
}
