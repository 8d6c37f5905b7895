//! Forms in words, for the reference page and for diagnostics.

use huddle_problem::parameter::ParameterKind;
use itertools::Itertools;

use super::shape::{Form, Section};
use crate::schema::duration;

/// What fits, in words for the reference page; sections become links.
pub fn form(form: &Form) -> String {
    described(form, link)
}

/// What fits, in words for a diagnostic; sections become examples.
pub fn expected(form: &Form) -> String {
    match form {
        Form::Number(f64::MIN, f64::MAX) => "a finite number".to_owned(),
        Form::Word(_) => format!("one of {}", self::form(form)),
        Form::Duration => format!("a duration: {}", duration::FORM),
        Form::Value => "an integer, float, string or boolean".to_owned(),
        Form::Strategy => "the name of a strategy, or `{NAME: {PARAMETER: VALUE}}`".to_owned(),
        Form::Solvers => "a mapping from solvers to their parameters".to_owned(),
        _ => described(form, |section| {
            format!("a mapping such as `{}`", section.example())
        }),
    }
}

/// Whether the [`expected`] words for a form give an example.
pub fn has_example(form: &Form) -> bool {
    // Inside another form, a duration is only named.
    fn is_described_with_example(form: &Form) -> bool {
        match form {
            Form::Quantity(..) | Form::Section(_) => true,
            Form::List(entry, _) | Form::Pair(entry) => is_described_with_example(entry),
            Form::Map(map) => is_described_with_example(&map.to),
            Form::Any(forms) => forms.iter().any(is_described_with_example),
            _ => false,
        }
    }
    matches!(form, Form::Duration) || is_described_with_example(form)
}

fn described(form: &Form, section: fn(&'static Section) -> String) -> String {
    // What fits inside something; in brackets where one of several does.
    let inner = |form: &Form| match form {
        Form::Any(_) => format!("({})", described(form, section)),
        _ => described(form, section),
    };
    match form {
        Form::Nothing => "`null`".to_owned(),
        Form::Anything => "any value".to_owned(),
        Form::Boolean => "`true` or `false`".to_owned(),
        Form::Integer(min, max) => whole(*min, *max),
        Form::Number(min, max) => number(*min, *max),
        Form::Text => "a string".to_owned(),
        Form::Pattern(_, words) | Form::Quantity(_, words) => (*words).to_owned(),
        Form::Name(what) => format!("the name of {what}"),
        Form::Word(words) => listed(words, ", "),
        Form::Duration => "a duration".to_owned(),
        Form::DurationFrom(min) => format!("a duration of at least `{min}`"),
        Form::Value => "a value".to_owned(),
        Form::List(entry, 0) => format!("a list, each {}", inner(entry)),
        Form::List(entry, min) => format!("a list of at least {min}, each {}", inner(entry)),
        Form::Pair(entry) => format!("a list of two, each {}", inner(entry)),
        Form::Map(map) => format!("a mapping from {} to {}", map.from, inner(&map.to)),
        Form::Section(inner) => section(inner),
        Form::Any(forms) => forms
            .iter()
            .map(|form| described(form, section))
            .join(", or "),
        Form::Strategy => {
            "the name of [a strategy](#strategies), or `{NAME: {PARAMETER: VALUE}}`".to_owned()
        }
        Form::Solvers => "a mapping from [solvers](#solvers) to their parameters".to_owned(),
    }
}

/// Keys or words, each in backquotes.
pub fn listed(words: &[&str], between: &str) -> String {
    words.iter().map(|word| format!("`{word}`")).join(between)
}

/// What fits a parameter, in words.
pub fn parameter(kind: ParameterKind) -> String {
    match kind {
        ParameterKind::Integer(min, max) => whole(min.into(), max.into()),
        ParameterKind::IntegerOr(min, max, word) => {
            whole(min.into(), max.into()) + &format!(", or `{word}`")
        }
        ParameterKind::Seconds => {
            "whole seconds from 1 up to a day, such as `10`, `10s` or `5min`".to_owned()
        }
        ParameterKind::Duration => "a duration from `1us` up to a day, such as `50ms`".to_owned(),
        ParameterKind::Number(min, max) => number(min, max),
        ParameterKind::Boolean => form(&Form::Boolean),
        ParameterKind::ContainerNode => "the name of a container node".to_owned(),
        ParameterKind::ContainerNodes(max) => {
            format!("the name of a container node, or a list of up to {max}")
        }
    }
}

/// A link to the heading of a section. Renderers of Markdown leave punctuation out of its anchor,
/// and write spaces as hyphens.
pub fn link(section: &Section) -> String {
    format!(
        "[{}](#{})",
        section.name,
        section.name.replace(['.', '*'], "").replace(' ', "-")
    )
}

fn whole(min: i128, max: i128) -> String {
    let unbounded =
        |bound: i128| bound.unsigned_abs() >= u64::MAX.into() || bound == i64::MAX.into();
    match (min, max) {
        (min, max) if min == max => format!("`{min}`"),
        (min, _) if min == i64::MIN.into() => "an integer".to_owned(),
        (min, max) if unbounded(max) => format!("an integer of at least {min}"),
        _ => format!("an integer from {min} to {max}"),
    }
}

fn number(min: f64, max: f64) -> String {
    match (min > f64::MIN, max < f64::MAX) {
        (true, true) if max > 1e20 => format!("a number from {min} to {max:e}"),
        (true, true) => format!("a number from {min} to {max}"),
        (true, false) => format!("a number of at least {min}"),
        _ => "a number".to_owned(),
    }
}
