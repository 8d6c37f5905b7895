//! The types of container nodes, against which the mapping and the validators are checked.

use std::collections::{BTreeMap, HashSet};

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{Request, TYPE_ATTRIBUTE};

use super::prelude::*;
use super::request::Mapping;

/// The container's types by their text: `1` and `"1"` are two types with one text.
pub struct Types(BTreeMap<String, Vec<Value>>);

impl Types {
    /// All types of a container.
    pub fn of(container: &Container) -> Self {
        let mut types: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        let all = container.values(TYPE_ATTRIBUTE).map(|(_, value)| value);
        for value in all.unique().ordered_by_key(|value| value.kind()) {
            types
                .entry(value.to_string())
                .or_default()
                .push(value.clone());
        }
        Self(types)
    }

    /// All types by their text, with those that a scenario may give to nodes.
    pub fn possible(&self, scenario: &Cursor) -> BTreeMap<String, Vec<Value>> {
        let mut types = self.0.clone();
        for value in possible_types(scenario) {
            let alike = types.entry(value.to_string()).or_default();
            if !alike.contains(&value) {
                alike.push(value);
            }
        }
        types
    }

    /// Lets a type that lists skills, such as `gas|water`, fit wherever one of these does. A type that
    /// the mapping names as a whole is no such list.
    pub fn add_skilled(&self, scenario: &Cursor, mapping: &mut Mapping) {
        let named: HashSet<String> = mapping.values().flatten().map(Value::to_string).collect();
        let mut by_skill: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        let later = set_by_events(scenario);
        for value in self.0.values().flatten().chain(&later) {
            let text = value.as_text().filter(|text| !named.contains(*text));
            for skill in text.into_iter().flat_map(skills) {
                by_skill
                    .entry(skill.to_owned())
                    .or_default()
                    .push(value.clone());
            }
        }
        for fits in mapping.values_mut().filter(|_| !by_skill.is_empty()) {
            let skilled = fits.iter().filter_map(|fit| by_skill.get(&fit.to_string()));
            let skilled = skilled.flatten().unique().cloned().collect_vec();
            fits.extend(skilled);
        }
    }

    /// The types whose text is the key of `at`, or a diagnostic. Types that events give to nodes
    /// count, too.
    pub fn named(&self, at: &Cursor) -> Option<Vec<Value>> {
        let key = at.key_of_value();
        self.possible(&at.document()).remove(&key).or_else(|| {
            let message = format!("unknown container type {}", quoted(&key));
            at.on_key().fail(message, self.hint(&key, at))
        })
    }

    fn hint(&self, name: &str, at: &Cursor) -> Option<String> {
        if !self.0.is_empty() {
            return at.context.hint(name, self.0.keys().map(String::as_str));
        }
        let container = at.container()?;
        let has_it = |attribute: &&str| {
            container
                .values(attribute)
                .any(|(_, value)| value.to_string() == name)
        };
        Some(match container.attributes().find(has_it) {
            Some(other) => format!(
                "container nodes have it as {}, but no `type`; `attributes: {{type: {{attribute: \
                 {other}}}}}` under `container` makes it their type",
                quoted(other)
            ),
            None => "no container node has a `type`; `container.attributes` can give them one"
                .to_owned(),
        })
    }

    /// Refuses requested types that no container node can take, and container types that do not
    /// exist. A type that nobody requests is only a warning. Types that events give to nodes count,
    /// too.
    pub fn check(&self, mapping: &Cursor, request: &Request) {
        let later = possible_types(&mapping.document());
        let choices = random_choices(&mapping.document());
        let requested: HashSet<String> = request
            .nodes
            .iter()
            .map(|node| node.kind.to_string())
            .collect();
        let skills: HashSet<&str> = self.0.keys().flat_map(|text| skills(text)).collect();
        for entry in mapping.each_entry() {
            let fits = entry
                .one_or_more()
                .into_iter()
                .filter_map(|at| Some((at, at.node.content.value()?)));
            let is_known = |value: &Value| {
                later.contains(value)
                    || skills.contains(&*value.to_string())
                    || self
                        .0
                        .get(&value.to_string())
                        .is_some_and(|types| types.contains(value))
            };
            let (known, unknown): (Vec<_>, Vec<_>) = fits.partition(|(_, value)| is_known(value));
            let kind = quoted(&entry.key_of_value());
            let is_left_to_chance =
                |value: &Value| choices.contains(value) && !self.0.contains_key(&value.to_string());
            if !known.is_empty() && known.iter().all(|(_, value)| is_left_to_chance(value)) {
                mapping.context.warn(format!("mapping: with this seed, no container node has a type that request type {kind} maps to"));
            }
            for (at, value) in &unknown {
                let fit = value.to_string();
                if !requested.contains(&entry.key_of_value()) {
                    let fit = quoted(&fit);
                    at.context.warn(format!(
                        "mapping: no container node has the type {fit} that request type {kind} \
                         maps to"
                    ));
                } else if known.is_empty() {
                    let names = unknown
                        .iter()
                        .map(|(_, value)| self.described(value))
                        .join(" or ");
                    let message = format!(
                        "no container node can host the request type {kind}: none has the type \
                         {names}"
                    );
                    at.refuse(message, self.hint(&fit, at));
                    break;
                } else {
                    at.refuse(
                        format!("unknown container type {}", self.described(value)),
                        self.hint(&fit, at),
                    );
                }
            }
        }
    }

    /// An unknown type, with a note if its text exists as another kind of value.
    fn described(&self, value: &Value) -> String {
        let text = value.to_string();
        let kind = value.kind();
        let article = if kind == "integer" { "an" } else { "a" };
        let note = self.0.get(&text).map(|others| {
            format!(
                " as {article} {kind}, which differs from the {}",
                others[0].kind()
            )
        });
        quoted(&text) + &note.unwrap_or_default()
    }
}

/// The skills that a type lists, as `gas|water` does; none if it is a single word.
pub fn skills(kind: &str) -> impl Iterator<Item = &str> {
    const SEPARATORS: [char; 3] = ['|', ';', ','];
    let listed = kind.contains(SEPARATORS).then(|| kind.split(SEPARATORS));
    listed.into_iter().flatten().map(str::trim)
}

/// The types that a scenario declares, though no container node may have them at the start.
fn possible_types(scenario: &Cursor) -> Vec<Value> {
    [random_choices(scenario), set_by_events(scenario)].concat()
}

/// The types among which nodes choose at random. Whether a scenario is valid must not depend on
/// which of them a seed happens to leave out.
fn random_choices(scenario: &Cursor) -> Vec<Value> {
    let choices = || {
        let container = scenario.get("container")?;
        let attributes = container.get("attributes")?;
        let types = attributes.get(TYPE_ATTRIBUTE)?;
        let choice = types.get("choice")?;
        Some(if choice.is_mapping() {
            choice
                .each_entry()
                .filter_map(|entry| entry.key_value())
                .collect()
        } else {
            let values = choice.one_or_more().into_iter();
            values.filter_map(|at| at.node.content.value()).collect()
        })
    };
    choices().unwrap_or_default()
}

/// The types that the events of a scenario give to nodes, at a time or at a rate.
fn set_by_events(scenario: &Cursor) -> Vec<Value> {
    let events = scenario.get("events");
    let mut types = Vec::new();
    for event in events.iter().flat_map(Cursor::one_or_more) {
        let Some(change) = event.get("attributes") else {
            continue;
        };
        let Some(values) = change.get("values") else {
            continue;
        };
        let named = change
            .get("attribute")
            .and_then(|at| at.node.content.value());
        let is_sampled = named.is_some_and(|name| name.to_string() == TYPE_ATTRIBUTE);
        let set = if is_sampled {
            Some(values)
        } else {
            values.get(TYPE_ATTRIBUTE)
        };
        types.extend(
            set.iter()
                .flat_map(Cursor::one_or_more)
                .filter_map(|at| at.node.content.value()),
        );
    }
    types
}
