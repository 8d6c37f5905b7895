//! The help: an overview, a short help that fits a screen, and examples that are valid.

use std::collections::BTreeMap;

use crate::place::Place;

/// The size of a classic terminal.
const ROWS: usize = 24;
const COLUMNS: usize = 80;

fn help(arguments: &str) -> String {
    let ended = Place::with(&[]).run(arguments);
    assert_eq!((ended.code, ended.error.as_str()), (Some(0), ""));
    ended.output
}

/// All commands, as they are typed after `huddle`.
fn commands() -> Vec<(String, clap::Command)> {
    let mut all = Vec::new();
    for command in huddle::command_line().get_subcommands() {
        all.push((command.get_name().to_owned(), command.clone()));
        for inner in command.get_subcommands() {
            let name = format!("{} {}", command.get_name(), inner.get_name());
            all.push((name, inner.clone()));
        }
    }
    all
}

#[test]
fn clap_accepts_the_definition_of_the_command_line() {
    huddle::command_line().debug_assert();
}

#[test]
fn the_overview_lists_all_commands_but_the_hidden_ones() {
    let overview = help("--help");
    for command in huddle::command_line().get_subcommands() {
        let about = command.get_about().unwrap().to_string();
        assert_eq!(overview.contains(&about), !command.is_hide_set(), "{about}");
    }
    assert_eq!(help("help"), overview);
    assert!(help("--version").contains(env!("CARGO_PKG_VERSION")));
}

#[test]
fn the_short_help_fits_a_screen_and_the_long_one_is_as_narrow() {
    let names = commands().into_iter().map(|(name, _)| name);
    for name in names.chain([String::new()]) {
        let short = help(&format!("{name} -h"));
        assert!(short.lines().count() <= ROWS, "{short}");
        let long = help(&format!("{name} --help"));
        assert_eq!(help(&format!("help {name}")), long);
        for line in short.lines().chain(long.lines()) {
            assert!(line.chars().count() <= COLUMNS, "{name}: {line}");
        }
    }
}

#[test]
fn an_option_takes_the_same_kind_of_value_in_every_command() {
    let mut known = BTreeMap::new();
    for (name, command) in commands() {
        for option in command.get_arguments() {
            // Results go to a folder or to a file.
            let Some(long) = option.get_long().filter(|long| *long != "output") else {
                continue;
            };
            let value = format!("{:?}", option.get_value_names());
            let first = known.entry(long.to_owned()).or_insert(value.clone());
            assert_eq!(*first, value, "{name} --{long}");
        }
    }
}

#[test]
fn the_long_help_documents_every_exit_code() {
    let long = help("run --help");
    for code in [0, 1, 2, 3, 4, 101, 130] {
        assert!(long.contains(&format!("\n  {code:<5}")), "{code}");
    }
}
