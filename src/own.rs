//! Strategies that are not built in: classes in Python files.
//!
//! ```text
//! huddle compare --with mine.py:Loudest city.yaml
//!                       └───────┬──────┘
//!  arguments, scenarios ──▶ names ──▶ Python::load ──▶ registry()
//! ```
//!
//! The program that cargo builds has no Python. It refuses such a name, and says why. The Python
//! package sets an interpreter first, and then calls the same command line.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::SystemTime;

use huddle_sim::Registry;
use huddle_sim::parameter::StrategySpec;
use huddle_sim::random::combine;
use huddle_sim::results::experiment::{CONTENDER, read_study};
use huddle_sim::scenario::files::is_yaml;

use crate::exit::{Failure, bail};

/// Adds a strategy to a registry.
pub type Registration = Arc<dyn Fn(&mut Registry) + Send + Sync>;

/// The interpreter of the process, if it has one.
pub struct Python {
    /// Loads a strategy from its name, such as `mine.py:Loudest`.
    pub load: fn(&str) -> Result<Registration, Failure>,
    /// The command that starts this program again, without its arguments.
    pub command: Vec<OsString>,
    /// The file with the compiled code.
    pub library: PathBuf,
}

static PYTHON: OnceLock<Python> = OnceLock::new();

/// The arguments of this process, for others that it starts.
pub static ARGUMENTS: OnceLock<Vec<OsString>> = OnceLock::new();

thread_local! {
    /// The strategies that commands on this thread know beside the built-in ones.
    static OWN: RefCell<Vec<Registration>> = const { RefCell::new(Vec::new()) };
}

/// What comes between the file and the class in a name.
const FILE_END: &str = ".py:";

/// Lets this process load strategies in Python. Only the first call counts.
pub fn set_python(python: Python) {
    let _ = PYTHON.set(python);
}

/// All strategies that commands on this thread know.
pub fn registry() -> Registry {
    let mut registry = Registry::default();
    OWN.with_borrow(|own| {
        for register in own {
            register(&mut registry);
        }
    });
    registry
}

/// Whether commands on this thread know strategies that are not built in.
pub fn is_any() -> bool {
    OWN.with_borrow(|own| !own.is_empty())
}

/// A checksum of the files that the strategies of this registry come from; 0 if there are none.
pub fn checksum(registry: &Registry) -> u64 {
    let text = |spec: StrategySpec| {
        std::fs::read(format!("{}.py", spec.name.split_once(FILE_END)?.0)).ok()
    };
    registry
        .specs()
        .into_iter()
        .filter_map(text)
        .flatten()
        .map(u64::from)
        .fold(0, combine)
}

/// The program of this process and its first arguments, and the file with its code.
pub fn program() -> std::io::Result<(Vec<OsString>, PathBuf)> {
    match PYTHON.get() {
        Some(python) => Ok((python.command.clone(), python.library.clone())),
        None => std::env::current_exe().map(|program| (vec![program.clone().into()], program)),
    }
}

/// When the code of this program was built or installed.
pub fn program_date() -> std::io::Result<SystemTime> {
    std::fs::metadata(program()?.1)?.modified()
}

/// Runs `act` with more strategies: these, and those that the arguments or the scenarios among them
/// name.
pub fn with_strategies<T>(
    more: Vec<Registration>,
    arguments: &[OsString],
    act: impl FnOnce() -> Result<T, Failure>,
) -> Result<T, Failure> {
    let mut all = more;
    for name in named(arguments) {
        let Some(python) = PYTHON.get() else {
            bail!(
                "`{name}` is written in Python, and this program has none; install the Python \
                 package, whose command `huddle` has it (docs/guide/python.md): pip install \
                 ./python"
            );
        };
        all.push((python.load)(&name)?);
    }
    let before = OWN.replace(all);
    let result = act();
    OWN.set(before);
    result
}

/// The names of strategies in Python files. Without Python, those of recorded runs are left out:
/// most commands only read the recording.
fn named(arguments: &[OsString]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for argument in arguments.iter().skip(1) {
        names.extend(names_in(&argument.to_string_lossy()));
        let text = scenario(Path::new(argument)).unwrap_or_default();
        // Large scenarios are not read as studies.
        let study = text
            .contains("vary")
            .then(|| read_study(Path::new(argument)).ok())
            .flatten();
        let of_study = study
            .iter()
            .flat_map(|study| &study.scenarios)
            .filter_map(|file| scenario(file));
        for text in of_study.chain([text]) {
            names.extend(about_strategies(&text).flat_map(names_in));
        }
    }
    names
}

/// The lines of YAML that mention a strategy or a contender, and those that belong to such a line.
/// Descriptions and comments may name other classes.
fn about_strategies(text: &str) -> impl Iterator<Item = &str> {
    let mut outer = None;
    text.lines()
        .filter(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'))
        .filter(move |line| {
            // The items of a list may start in the column of its key.
            let indent = line.len() - line.trim_start_matches([' ', '-']).len();
            let is_about = line.contains("strategy") || line.contains(CONTENDER);
            outer = outer
                .filter(|outer| indent > *outer)
                .or(is_about.then_some(indent));
            outer.is_some()
        })
}

fn names_in(text: &str) -> Vec<String> {
    let separates = |character: char| character.is_whitespace() || ",={}[]\"'".contains(character);
    let name = |word: &str| {
        let class = word.find(FILE_END)? + FILE_END.len();
        let is_part = |character: char| character.is_alphanumeric() || character == '_';
        let end = word[class..]
            .find(|character| !is_part(character))
            .unwrap_or(word.len() - class);
        (end > 0).then(|| word[..class + end].to_owned())
    };
    text.split(separates).filter_map(name).collect()
}

/// The text of the scenario that an argument names: its file, or the folder of a recorded run.
fn scenario(path: &Path) -> Option<String> {
    let is_run = path.is_dir() && PYTHON.get().is_some();
    let file = if is_run {
        &path.join("scenario.yaml")
    } else {
        path
    };
    let is_scenario = is_yaml(file) && file.is_file();
    // What cannot be read here is reported where it is needed.
    is_scenario.then(|| std::fs::read_to_string(file).ok())?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_found_in_lists_settings_and_yaml() {
        let found = |text| names_in(text);
        assert_eq!(
            found("coalition,a/mine.py:Loudest:patience=2,cbba"),
            ["a/mine.py:Loudest"]
        );
        assert_eq!(
            found("bidding.strategy=mine.py:A,other.py:B"),
            ["mine.py:A", "other.py:B"]
        );
        assert_eq!(
            found("bidding: {strategy: {\"mine.py:Loudest\": {patience: 2}}}"),
            ["mine.py:Loudest"]
        );
        assert!(
            found("mine.py").is_empty()
                && found("a.yaml:b").is_empty()
                && found("x.py:").is_empty()
        );
    }

    #[test]
    fn names_are_found_below_a_key_for_strategies_but_not_in_comments_or_descriptions() {
        let text = "# strategy: a.py:A\nbidding:\n  strategy:\n\n    b.py:B:\n      patience: 2\n  \
             start: 0s\ndescription: c.py:C\nvary:\n  bidding.strategy:\n  - d.py:D\n  contender: \
             [e.py:E]\n";
        assert_eq!(
            about_strategies(text)
                .flat_map(names_in)
                .collect::<Vec<_>>(),
            ["b.py:B", "d.py:D", "e.py:E"]
        );
    }

    #[test]
    fn a_program_without_python_refuses_a_class_and_says_why() {
        let arguments = ["huddle", "compare", "--with", "mine.py:Loudest,cbba"].map(OsString::from);
        let refused = with_strategies(Vec::new(), &arguments, || Ok(()))
            .unwrap_err()
            .to_string();
        assert!(
            refused.contains("`mine.py:Loudest` is written in Python, and this program has none"),
            "{refused}"
        );
    }
}
