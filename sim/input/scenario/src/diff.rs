//! Compares the recorded scenarios of several runs and lists the fields whose values differ.

use std::path::Path;

use huddle_problem::diagnostic::Diagnostics;
use indexmap::IndexMap;
use itertools::Itertools;

use super::tree::{self, Content, Node};
use super::unparsed;

/// Characters of a value that is shown.
const MAX_SHOWN: usize = 160;

/// The fields that differ between documents.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ScenarioDiff {
    /// The first of them, in the order of the documents; at most [`ScenarioDiff::MAX_FIELDS`].
    pub fields: Vec<FieldDiff>,
    /// How many there are beyond these.
    pub more: usize,
}

impl ScenarioDiff {
    /// The maximum number of fields that are listed.
    pub const MAX_FIELDS: usize = 500;
}

/// A field that differs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldDiff {
    /// Its path, such as `network.latency` or `conditions[2].gte.value`.
    pub field: String,
    /// Its value in each document, on one line and shortened where it is long; `None` where it is
    /// not set.
    pub values: Vec<Option<String>>,
}

/// Compares documents, each with the file that it was read from, field by field. Lists of equal
/// length are compared entry by entry, others as a whole.
///
/// # Errors
/// The syntax error of the first text that is not YAML.
pub fn diff(documents: &[(&Path, &str)]) -> Result<ScenarioDiff, Diagnostics> {
    let read = |(file, text): &(&Path, &str)| {
        tree::parse(text, 0).map_err(|error| unparsed(file, text, error))
    };
    let documents: Vec<Node> = documents.iter().map(read).collect::<Result<_, _>>()?;
    let mut diff = ScenarioDiff::default();
    diff.compare("", &documents.iter().map(Some).collect::<Vec<_>>());
    Ok(diff)
}

impl ScenarioDiff {
    fn compare(&mut self, path: &str, nodes: &[Option<&Node>]) {
        if let Some(inside) = fields(nodes).or_else(|| items(nodes)) {
            for (step, values) in inside {
                let step = step
                    .strip_prefix('.')
                    .filter(|_| path.is_empty())
                    .unwrap_or(&step);
                self.compare(&format!("{path}{step}"), &values);
            }
            return;
        }
        let values = nodes
            .iter()
            .map(|node| node.map(|node| format!("{node:#}")))
            .collect_vec();
        match values.iter().all_equal() {
            true => {}
            false if self.fields.len() == Self::MAX_FIELDS => self.more += 1,
            false => {
                let values = values
                    .into_iter()
                    .map(|value| value.map(shortened))
                    .collect();
                self.fields.push(FieldDiff {
                    field: path.to_owned(),
                    values,
                });
            }
        }
    }
}

/// For each step into a value, such as `.latency` or `[2]`, what each document has there.
type Inside<'n> = IndexMap<String, Vec<Option<&'n Node>>>;

/// The fields of mappings in the order of first appearance, of duplicate keys the first; `None`
/// when some are not mappings, or all are empty.
fn fields<'n>(nodes: &[Option<&'n Node>]) -> Option<Inside<'n>> {
    let mut inside = Inside::new();
    for (document, node) in nodes
        .iter()
        .enumerate()
        .filter_map(|(document, node)| Some((document, (*node)?)))
    {
        let Content::Map(fields) = &node.content else {
            return None;
        };
        for (key, value) in fields {
            let values = inside
                .entry(format!(".{}", key.text))
                .or_insert_with(|| vec![None; nodes.len()]);
            values[document].get_or_insert(value);
        }
    }
    (!inside.is_empty()).then_some(inside)
}

/// The items of lists that all have the same length and hold more than plain values.
fn items<'n>(nodes: &[Option<&'n Node>]) -> Option<Inside<'n>> {
    let lists = nodes.iter().map(|node| match &(*node)?.content {
        Content::List(items) if items.iter().any(Node::is_nested) => Some(items),
        _ => None,
    });
    let lists: Vec<_> = lists.collect::<Option<_>>()?;
    let length = lists
        .iter()
        .map(|items| items.len())
        .all_equal_value()
        .ok()?;
    Some(
        (0..length)
            .map(|at| {
                (
                    format!("[{at}]"),
                    lists.iter().map(|items| items.get(at)).collect(),
                )
            })
            .collect(),
    )
}

fn shortened(text: String) -> String {
    text.char_indices()
        .nth(MAX_SHOWN)
        .map(|(end, _)| format!("{}…", &text[..end]))
        .unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compared(texts: &[&str]) -> ScenarioDiff {
        let file = Path::new("scenario.yaml");
        diff(&texts.iter().map(|text| (file, *text)).collect::<Vec<_>>()).unwrap()
    }

    fn rows(texts: &[&str]) -> Vec<(String, Vec<Option<String>>)> {
        compared(texts)
            .fields
            .into_iter()
            .map(|field| (field.field, field.values))
            .collect()
    }

    fn row(field: &str, values: &[Option<&str>]) -> (String, Vec<Option<String>>) {
        (
            field.to_owned(),
            values
                .iter()
                .map(|value| value.map(str::to_owned))
                .collect(),
        )
    }

    #[test]
    fn fields_are_named_down_to_the_value_that_differs_and_equal_ones_are_left_out() {
        let one = "{name: a, network: {latency: 1ms, loss: 0.1}, conditions: [{gt: {node: x, \
                   value: 2}}]}";
        let other = "{name: a, network: {latency: 5ms, loss: 0.1}, conditions: [{gt: {node: x, \
                     value: 3}}]}";
        let expected = [
            row("network.latency", &[Some("1ms"), Some("5ms")]),
            row("conditions[0].gt.value", &[Some("2"), Some("3")]),
        ];
        assert_eq!(rows(&[one, other]), expected);
    }

    #[test]
    fn what_a_document_does_not_set_is_none_and_lists_of_other_lengths_are_compared_whole() {
        let one = "run: {seed: 1}\nmapping: {t: [a, b]}";
        let other = "mapping: {t: [a]}\nevents: [{at: 1s, crash: A}]";
        let expected = [
            row("run.seed", &[Some("1"), None]),
            row("mapping.t", &[Some("[a, b]"), Some("[a]")]),
            row("events", &[None, Some("[{at: 1s, crash: A}]")]),
        ];
        assert_eq!(rows(&[one, other]), expected);
    }

    #[test]
    fn invalid_yaml_is_reported_with_its_file_and_line() {
        let one = Path::new("one/scenario.yaml");
        let other = Path::new("other/scenario.yaml");
        let error = diff(&[(one, "a: 1"), (other, "b: 1\na: [1")]).unwrap_err();
        assert!(
            error.render(false).contains("other/scenario.yaml:"),
            "{}",
            error.render(false)
        );
    }

    #[test]
    fn long_values_are_cut_and_fields_beyond_the_bound_are_counted() {
        let long = "x".repeat(500);
        let values = rows(&[&format!("a: {long}"), "a: 1"]);
        assert_eq!(
            values[0].1[0].as_ref().unwrap().chars().count(),
            MAX_SHOWN + 1
        );
        let many = |value: u32| {
            (0..ScenarioDiff::MAX_FIELDS + 7)
                .map(|key| format!("k{key}: {value}\n"))
                .collect::<String>()
        };
        let diff = compared(&[&many(1), &many(2)]);
        assert_eq!(
            (diff.fields.len(), diff.more),
            (ScenarioDiff::MAX_FIELDS, 7)
        );
    }
}
