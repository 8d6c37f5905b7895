//! A format as JSON Schema, draft 2020-12.
//!
//! Every section is one definition under `$defs`, however often it is used. What the schema
//! refuses, the reader refuses; the reader also checks what no schema can say, such as whether
//! names exist.

use huddle_problem::parameter::{MAX_SECONDS, ParameterKind, ParameterSpec, StrategySpec};
use serde_json::{Value, json};

use super::shape::{Form, Key, Rule, Section};
use crate::schema::{bidding::solvers, duration};
use crate::specs::by_name;
use crate::tree::{self, Content};

/// Renders a format.
pub fn render(root: &Section, strategies: &[StrategySpec]) -> Value {
    let mut renderer = Renderer {
        // An editor does not know which kind of work a scenario has.
        strategies: &by_name(strategies),
        definitions: json!({}),
    };
    let mut schema = renderer.section(root);
    schema["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    schema["$id"] = json!(format!("urn:huddle:{}:1", root.name));
    schema["title"] = json!(format!("Huddle {}", root.name));
    schema["$defs"] = renderer.definitions;
    schema
}

struct Renderer<'s> {
    strategies: &'s [StrategySpec],
    definitions: Value,
}

impl Renderer<'_> {
    /// A section with all of its keys; what they refer to becomes definitions.
    fn section(&mut self, section: &Section) -> Value {
        let properties = section
            .keys
            .iter()
            .map(|key| (key.name, self.key(key)))
            .collect();
        let mut schema = object(section.may_be_empty(), properties);
        schema["description"] = section.about.into();
        if let Some(others) = section.others {
            schema["additionalProperties"] = self.form(others);
        }
        for key in section.keys.iter().filter(|key| key.is_required) {
            push(&mut schema["required"], json!(key.name));
        }
        for rule in section.rules {
            apply(rule, &mut schema);
        }
        schema
    }

    fn key(&mut self, key: &Key) -> Value {
        let from_yaml = |text| json!(tree::parse(text, 0).expect("defaults and examples are YAML"));
        let mut schema = self.form(&key.form);
        schema["description"] = key.about.into();
        if let Some(default) = key.default {
            schema["default"] = from_yaml(default);
        }
        for example in key.examples {
            push(&mut schema["examples"], from_yaml(example));
        }
        schema
    }

    fn form(&mut self, form: &Form) -> Value {
        match *form {
            Form::Nothing => json!({"type": "null"}),
            Form::Anything => json!({}),
            Form::Boolean => json!({"type": "boolean"}),
            Form::Integer(least, most) if least == most => json!({"const": least}),
            Form::Integer(least, most) => whole(least, most),
            Form::Number(least, most) => number(least, most),
            Form::Text => json!({"type": "string"}),
            Form::Pattern(pattern, words) | Form::Quantity(pattern, words) => json!({
                "type": "string",
                "pattern": pattern,
                "description": words,
            }),
            Form::Name(what) => json!({"type": NAME, "description": format!("the name of {what}")}),
            Form::Word(words) => json!({"type": "string", "enum": words}),
            Form::Duration | Form::DurationFrom(_) => self.defined("duration", |_| {
                json!({
                    "type": "string",
                    "pattern": duration::PATTERN,
                    "description": duration::FORM,
                    "examples": ["5ms"],
                })
            }),
            Form::Value => self.defined("value", |_| {
                json!({
                    "type": ["string", "number", "boolean"],
                    "description": "an integer, float, string or boolean",
                })
            }),
            Form::List(entry, 0) => json!({"type": "array", "items": self.form(entry)}),
            Form::List(entry, least) => {
                json!({"type": "array", "items": self.form(entry), "minItems": least})
            }
            Form::Pair(entry) => {
                json!({"type": "array", "items": self.form(entry), "minItems": 2, "maxItems": 2})
            }
            Form::Map(map) => match (map.least, self.form(&map.to)) {
                (0, each) => json!({"type": ["object", "null"], "additionalProperties": each}),
                (least, each) => {
                    json!({"type": "object", "additionalProperties": each, "minProperties": least})
                }
            },
            Form::Section(section) => {
                self.defined(section.name, |renderer| renderer.section(section))
            }
            Form::Any(forms) => {
                let forms: Vec<Value> = forms.iter().map(|form| self.form(form)).collect();
                json!({"anyOf": forms})
            }
            Form::Strategy => {
                let names = self
                    .strategies
                    .iter()
                    .map(|spec| json!({"const": spec.name, "description": spec.summary}));
                let mut one = with_parameters(self.strategies);
                apply(&Rule::Single, &mut one);
                let forms: Vec<Value> = names.chain([one]).collect();
                json!({"anyOf": forms})
            }
            Form::Solvers => json!({"anyOf": [with_parameters(&solvers()), {"type": "null"}]}),
        }
    }

    /// A reference to a definition, which is made where it is not there yet.
    fn defined(&mut self, name: &str, make: impl FnOnce(&mut Self) -> Value) -> Value {
        let name = name.replace(' ', "-");
        if self.definitions[&name].is_null() {
            self.definitions[&name] = make(self);
        }
        json!({"$ref": format!("#/$defs/{name}")})
    }
}

/// The types of names.
const NAME: [&str; 2] = ["string", "integer"];

/// An object with these properties and no others.
fn object(may_be_null: bool, properties: Value) -> Value {
    let kind = if may_be_null {
        json!(["object", "null"])
    } else {
        json!("object")
    };
    json!({"type": kind, "properties": properties, "additionalProperties": false})
}

/// Adds an entry to a list that need not exist yet.
fn push(list: &mut Value, entry: Value) {
    match list.as_array_mut() {
        Some(entries) => entries.push(entry),
        None => *list = json!([entry]),
    }
}

/// Adds what a rule demands beyond keys and forms.
fn apply(rule: &Rule, schema: &mut Value) {
    let required =
        |keys: &[&str]| -> Value { keys.iter().map(|key| json!({"required": [key]})).collect() };
    match *rule {
        Rule::Single => {
            schema["minProperties"] = json!(1);
            schema["maxProperties"] = json!(1);
        }
        Rule::One(keys) => push(&mut schema["allOf"], json!({"oneOf": required(keys)})),
        Rule::Some(keys) => push(&mut schema["allOf"], json!({"anyOf": required(keys)})),
        Rule::With(key, [other]) => push(&mut schema["dependentRequired"][key], json!(other)),
        Rule::With(key, others) => {
            push(
                &mut schema["allOf"],
                json!({"dependentSchemas": {key: {"anyOf": required(others)}}}),
            );
        }
        Rule::Without(key, others) => {
            let none: Value = others.iter().map(|other| (*other, false)).collect();
            push(
                &mut schema["allOf"],
                json!({"dependentSchemas": {key: {"properties": none}}}),
            );
        }
        Rule::ByWord(key, table, optional) => {
            for (word, keys) in table {
                let others = table
                    .iter()
                    .flat_map(|(_, keys)| *keys)
                    .filter(|other| !keys.contains(other));
                let none: Value = others.map(|other| (*other, false)).collect();
                let given = json!({"properties": {key: {"const": word}}, "required": [key]});
                let keys: Vec<&&str> = keys.iter().filter(|key| !optional.contains(key)).collect();
                push(
                    &mut schema["allOf"],
                    json!({"if": given, "then": {"required": keys, "properties": none}}),
                );
            }
        }
    }
}

/// Strategies or solvers by name, each with its parameters.
fn with_parameters(specs: &[StrategySpec]) -> Value {
    let each = specs.iter().map(|spec| {
        let mut schema = object(
            true,
            spec.parameters
                .iter()
                .map(|spec| (spec.name, parameter(spec)))
                .collect(),
        );
        schema["description"] = json!(spec.summary);
        (&spec.name, schema)
    });
    object(false, each.collect())
}

fn parameter(spec: &ParameterSpec) -> Value {
    let mut schema = match spec.kind {
        ParameterKind::Integer(least, most) => whole(least.into(), most.into()),
        ParameterKind::IntegerOr(least, most, word) => {
            json!({"anyOf": [whole(least.into(), most.into()), {"const": word}]})
        }
        ParameterKind::Seconds => {
            let duration = json!({"type": "string", "pattern": "^[0-9.+]"});
            json!({"anyOf": [whole(1, MAX_SECONDS.into()), duration]})
        }
        ParameterKind::Duration => json!({"type": "string", "pattern": duration::PATTERN}),
        ParameterKind::Number(least, most) => number(least, most),
        ParameterKind::Boolean => json!({"type": "boolean"}),
        ParameterKind::ContainerNode => json!({"type": NAME}),
        ParameterKind::ContainerNodes(most) => {
            let list =
                json!({"type": "array", "items": {"type": NAME}, "minItems": 1, "maxItems": most});
            json!({"anyOf": [{"type": NAME}, list]})
        }
    };
    schema["description"] = spec.summary.into();
    if let Some(default) = &spec.default {
        schema["default"] = json!(Content::from(default));
    }
    schema
}

fn whole(least: i128, most: i128) -> Value {
    json!({"type": "integer", "minimum": least, "maximum": most})
}

/// Bounds that are whole have no decimal point.
fn number(least: f64, most: f64) -> Value {
    let bounds = [("minimum", least), ("maximum", most)]
        .into_iter()
        .filter(|(_, bound)| bound.abs() < f64::MAX);
    let is_whole = |bound: f64| bound.fract() == 0.0 && bound.abs() < 1e15;
    let bounds = bounds.map(|(key, bound)| {
        (
            key,
            if is_whole(bound) {
                json!(bound as i64)
            } else {
                json!(bound)
            },
        )
    });
    bounds.chain([("type", json!("number"))]).collect()
}
