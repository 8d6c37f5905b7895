//! A format as a reference page in Markdown: a heading and a table for every section, in the order
//! of their first use.

use huddle_problem::parameter::StrategySpec;
use itertools::Itertools;

use super::shape::{Form, Key, Rule, Section};
use super::words::{self, listed};
use crate::schema::bidding::solvers;

/// Renders a format.
pub fn render(root: &'static Section, strategies: &[StrategySpec]) -> String {
    let sections = sections_in(Form::Section(root))
        .into_iter()
        .unique_by(|section| section.name);
    let mut page = head(root.name) + &sections.map(section).join("");
    if !strategies.is_empty() {
        page += "\n## strategies\n\nNames for `bidding.strategy`, each with its parameters: \
                 `{strategy: {NAME: {PARAMETER: VALUE}}}`.\n";
        for kind in strategies.iter().map(|spec| spec.takes).sorted().dedup() {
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

/// The sections of a form, each followed by those inside it.
fn sections_in(form: Form) -> Vec<&'static Section> {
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

fn section(
    Section {
        name,
        about,
        keys,
        others,
        rules,
    }: &Section,
) -> String {
    let mut text = format!(
        "\n## {name}\n\n{about}\n\n| key | type | default | description |\n|---|---|---|---|\n"
    );
    text.extend(keys.iter().map(key));
    text.extend(
        others.map(|others| format!("| any other | {} | | an attribute |\n", words::form(others))),
    );
    if keys.len() > 1 && !rules.is_empty() {
        text += &format!("\n{}\n", rules.iter().map(rule).join("\n"));
    }
    text
}

fn key(key: &Key) -> String {
    let name = if key.is_required {
        format!("**`{}`**", key.name)
    } else {
        format!("`{}`", key.name)
    };
    let such_as = if key.examples.is_empty() {
        ""
    } else {
        "; such as "
    };
    let about = format!("{}{such_as}{}", key.about, listed(key.examples, ", "));
    row([
        &name,
        &words::form(&key.form),
        &listed(key.default.as_slice(), ""),
        &about,
    ])
}

fn with_parameters(
    StrategySpec {
        name,
        summary,
        parameters,
        ..
    }: &StrategySpec,
) -> String {
    let mut rows = parameters.iter().map(|spec| {
        let default = spec
            .default
            .as_ref()
            .map(|default| format!("`{default}`"))
            .unwrap_or_default();
        row([
            &format!("`{}`", spec.name),
            &words::parameter(spec.kind),
            &default,
            spec.summary,
        ])
    });
    let head = if parameters.is_empty() {
        ""
    } else {
        "\n| parameter | type | default | description |\n|---|---|---|---|\n"
    };
    format!("\n**`{name}`**: {summary}\n{head}{}", rows.join(""))
}

/// A row of a table. A bar would end a cell.
fn row(cells: [&str; 4]) -> String {
    format!(
        "| {} |\n",
        cells.map(|cell| cell.replace('|', "\\|")).join(" | ")
    )
}

/// A rule in sentences, as entries of a list.
fn rule(rule: &Rule) -> String {
    match rule {
        Rule::Single => "- Exactly one of these keys.".to_owned(),
        Rule::One(keys) => format!("- Exactly one of {}.", listed(keys, ", ")),
        Rule::Some(keys) => format!("- At least one of {}.", listed(keys, ", ")),
        Rule::With(key, others) => format!("- `{key}` requires {}.", listed(others, " or ")),
        Rule::Without(key, others) => {
            format!(
                "- `{key}` cannot be combined with {}.",
                listed(others, ", ")
            )
        }
        Rule::ByWord(key, table, _) => table
            .iter()
            .map(|(word, keys)| format!("- `{key}: {word}` takes {}.", listed(keys, " and ")))
            .join("\n"),
    }
}
