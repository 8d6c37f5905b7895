//! A format as a reference page in Markdown: a heading and a table for every section, in the order
//! of their first use. What several sections have in common is printed once, and metrics are left
//! to their own page.

use huddle_problem::model::order::OrderItems;
use huddle_problem::parameter::StrategySpec;
use itertools::Itertools;

use super::shape::{Form, Key, Rule, Section};
use super::words::{self, listed};
use crate::schema::bidding::solvers;
use crate::schema::{expect, lookup};

/// With fewer keys in common than this, a link to another section is no shorter than their rows.
const MIN_SHARED_KEYS: usize = 2;

/// The row that stands for all metrics under `expect`.
const ANY_METRIC: [&str; 4] = [
    "any [metric](output.md#metrics)",
    "a number, inclusive bounds, `true` or `false`, or `null`",
    "",
    "its value, or `at_least`, `at_most` or both; `null` if the run must have none. The parts of a \
     key with dots are nested; such as `welfare: 5`, `messages: {at_least: 2, at_most: 9}`, \
     `jobs: {refused: 0}`",
];

/// Renders a format.
pub fn render(root: &'static Section, strategies: &[StrategySpec]) -> String {
    let sections = sections_of(root);
    let mut page = head(root.name);
    page.extend(sections.iter().map(|it| section(it, &sections)));
    if !strategies.is_empty() {
        page += "\n## strategies\n\nNames for `bidding.strategy`, each with its parameters: \
                 `{strategy: {NAME: {PARAMETER: VALUE}}}`.\n";
        for kind in strategies.iter().map(|spec| spec.takes).ordered().dedup() {
            page += &format!("\n### for {}\n", kind.noun());
            let own = strategies.iter().filter(|spec| spec.takes == kind);
            page.extend(own.map(with_parameters));
        }
        page += "\n## solvers\n\nSolvers that `huddle compare` compares with strategies, each \
                 with its parameters.\n";
        page.extend(solvers().iter().map(with_parameters));
    }
    page
}

fn head(name: &str) -> String {
    let initial = name[..1].to_uppercase();
    let rest = &name[1..];
    format!(
        "<!-- Written by `huddle schema {name} --format markdown`; do not edit. -->\n\n# \
         {initial}{rest} reference\n\nEvery key of a {name}. [Rules of a \
         scenario](rules.md) says how they work together. `huddle schema {name}` prints the \
         same\nas JSON Schema, for editors.\n\nA **duration** is a number with a unit: `ns`, \
         `us`, `ms`, `s`, `min`, `h` or `d`. A **value** is an integer, a float, a string or\na \
         boolean. A **name** is a string or an integer. Keys in **bold** are required.\n"
    )
}

/// All sections of a format. Those whose names begin alike stand together.
fn sections_of(root: &'static Section) -> Vec<&'static Section> {
    let used = sections_in(Form::Section(root));
    let topic = |section: &Section| section.name.split('.').next();
    used.iter()
        .copied()
        .unique_by(|section| section.name)
        .ordered_by_key(|section| used.iter().position(|it| topic(it) == topic(section)))
        .collect()
}

/// The sections of a form, each followed by those inside it.
fn sections_in(form: Form) -> Vec<&'static Section> {
    let form = match form {
        Form::Section(section) if is_expect(section) => expect::WITHOUT_METRICS,
        form => form,
    };
    let inner = match form {
        Form::List(entry, _) | Form::Pair(entry) => vec![*entry],
        Form::Map(map) => vec![map.to],
        Form::Any(forms) => forms.to_vec(),
        _ => form
            .mapping()
            .iter()
            .flat_map(|section| section.keys)
            .map(|key| key.form)
            .collect(),
    };
    form.mapping()
        .into_iter()
        .chain(inner.into_iter().flat_map(sections_in))
        .collect()
}

fn is_expect(section: &Section) -> bool {
    section.name == expect::WITHOUT_METRICS.section().name
}

fn section(section: &Section, all: &[&'static Section]) -> String {
    let level = if depth(section) == 0 { "##" } else { "###" };
    let mut text = format!("\n{level} {}\n\n{}\n", section.name, section.about);
    let mut rows = rows(section);
    let mut notes = Vec::new();
    if let Some(model) = model_of(section, all) {
        let of_model = self::rows(model);
        let shared = rows.extract_if(.., |row| of_model.contains(row));
        let names = shared.map(|[name, ..]| name).join(", ");
        notes.push(format!("- Keys as in {}: {names}.", words::link(model)));
    }
    if let Some(others) = section.others {
        rows.push(["any other", &fitting(others), "", "an attribute"].map(str::to_owned));
    }
    if is_expect(section) {
        rows.push(ANY_METRIC.map(str::to_owned));
    }
    text += &table("key", &rows);
    if section.keys.len() > 1 {
        notes.extend(section.rules.iter().filter_map(rule_of_section));
    }
    if !notes.is_empty() {
        text += &format!("\n{}\n", notes.join("\n"));
    }
    text
}

fn depth(section: &Section) -> usize {
    section.name.matches('.').count()
}

/// The section that has the most keys in common with this one, among those that a reader comes to
/// first: with a shorter path, or with one as long and further up on the page.
fn model_of(section: &Section, all: &[&'static Section]) -> Option<&'static Section> {
    let own = rows(section);
    let shared = |other: &Section| rows(other).iter().filter(|row| own.contains(row)).count();
    all.iter()
        .copied()
        .ordered_by_key(|other| depth(other))
        .take_while(|other| other.name != section.name)
        .filter(|other| shared(other) >= MIN_SHARED_KEYS)
        .min_by_key(|other| std::cmp::Reverse(shared(other)))
}

/// The name, the type, the default and the description of a key or a parameter.
type Row = [String; 4];

fn rows(section: &Section) -> Vec<Row> {
    let keys = section.keys.iter();
    keys.map(|key| row(key, section.rules)).collect()
}

fn row(key: &Key, rules: &[Rule]) -> Row {
    let name = if key.is_required {
        format!("**`{}`**", key.name)
    } else {
        format!("`{}`", key.name)
    };
    let mut about = key.about.to_owned();
    // The type says all that an example of a number or a duration would.
    let is_plain =
        matches!(key.form, Form::Integer(..) | Form::Number(..)) || key.form.is_duration();
    if !is_plain && !key.examples.is_empty() {
        about += &format!("; such as {}", listed(key.examples, ", "));
    }
    for rule in rules {
        match rule {
            Rule::With(subject, others) if *subject == key.name => {
                about += &format!("; requires {}", listed(others, " or "));
            }
            Rule::Without(subject, others) if *subject == key.name => {
                about += &format!("; excludes {}", listed(others, ", "));
            }
            _ => {}
        }
    }
    let default = listed(key.default.as_slice(), "");
    [name, fitting(&key.form), default, about]
}

/// What fits, in fewer words than a diagnostic has for it.
fn fitting(form: &Form) -> String {
    let selector = words::form(&lookup::NODES);
    words::form(form)
        .replace(&selector, "a [selector](rules.md#selectors)")
        .replace("a list of at least 1,", "a non-empty list,")
}

fn with_parameters(spec: &StrategySpec) -> String {
    let mut rows = Vec::new();
    for parameter in &spec.parameters {
        let default = parameter.default.as_ref();
        rows.push([
            format!("`{}`", parameter.name),
            words::parameter(parameter.kind),
            default.map(|it| format!("`{it}`")).unwrap_or_default(),
            parameter.summary.to_owned(),
        ]);
    }
    let table = table("parameter", &rows);
    format!("\n**`{}`**: {}\n{table}", spec.name, spec.summary)
}

/// A table after a blank line, or nothing if there are no rows. It has a column of defaults only if
/// there are any.
fn table(subject: &str, rows: &[Row]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let has_defaults = rows.iter().any(|[_, _, default, _]| !default.is_empty());
    let columns: &[usize] = if has_defaults {
        &[0, 1, 2, 3]
    } else {
        &[0, 1, 3]
    };
    let line = |row: &Row| {
        // A bar would end a cell.
        let mut cells = columns.iter().map(|&at| row[at].replace('|', "\\|"));
        format!("| {} |\n", cells.join(" | "))
    };
    let head = line(&[subject, "type", "default", "description"].map(str::to_owned));
    let rule = "---|".repeat(columns.len());
    format!("\n{head}|{rule}\n{}", rows.iter().map(line).join(""))
}

/// A rule as an entry of a list, unless it is in the row of its key.
fn rule_of_section(rule: &Rule) -> Option<String> {
    let sentence = match rule {
        Rule::Single => "Exactly one key is required".to_owned(),
        Rule::One(keys) => format!("Exactly one of {} is required", listed(keys, ", ")),
        Rule::Some(keys) => format!("At least one of {} is required", listed(keys, ", ")),
        Rule::With(..) | Rule::Without(..) => return None,
        Rule::ByWord(key, table, _) => {
            let alike = table.chunk_by(|one, other| one.1 == other.1);
            let mut cases = alike.map(|cases| {
                let words: Vec<&str> = cases.iter().map(|(word, _)| *word).collect();
                let keys = listed(cases[0].1, ", ");
                format!("\n  - {}: {keys}", listed(&words, ", "))
            });
            return Some(format!(
                "- Each `{key}` takes its own keys:{}",
                cases.join("")
            ));
        }
    };
    Some(format!("- {sentence}."))
}
