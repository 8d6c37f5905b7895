//! Finds the objects in a text, and reads them so that a value of the wrong kind is reported with its line and field.
//!
//! JSON is also YAML, but large clusters have gigabytes of it. What `kubectl get -o json` prints is read without a tree in between, which
//! is some fifty times as fast.

use std::fmt::Display;

use huddle_problem::diagnostic::{TextPosition, quoted};
use regex::Regex;
use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{self, DeserializeOwned, Deserializer, Expected, IntoDeserializer, Unexpected, Visitor};
use serde::{Deserialize, forward_to_deserialize_any};

use crate::tree::{self, Content, Node, SyntaxError};

/// A value that does not fit.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(super) struct Mismatch {
    /// Where it stands; `None` until the error has left the value.
    pub place: Option<TextPosition>,
    /// The path of the field, such as `.spec.containers[0].resources`.
    pub field: String,
    pub message: String,
}

impl Mismatch {
    pub fn new(place: Option<TextPosition>, message: String) -> Self {
        Self { place, field: String::new(), message }
    }
}

impl de::Error for Mismatch {
    fn custom<T: Display>(message: T) -> Self {
        Self::new(None, message.to_string())
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let expected = match expected.to_string().as_str() {
            "usize" => "a whole number that is not negative".to_owned(),
            "u16" => format!("a whole number from 0 to {}", u16::MAX),
            "u32" => format!("a whole number from 0 to {}", u32::MAX),
            "i64" => "a whole number".to_owned(),
            "f64" => "a number".to_owned(),
            other => other.to_owned(),
        };
        let found = match found {
            Unexpected::Str(text) => format!("the string {}", quoted(text)),
            Unexpected::Seq => "a list".to_owned(),
            Unexpected::Map => "a mapping".to_owned(),
            scalar => format!("the {scalar}"),
        };
        Self::custom(format_args!("expected {expected}, found {found}"))
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }
}

/// An object as it is written.
pub(super) struct Document<'t> {
    pub head: Head<'t>,
    /// Where it starts.
    pub place: TextPosition,
    body: Body<'t>,
}

/// What an object says that it is.
#[derive(Clone, Copy, Default, Deserialize)]
pub(super) struct Head<'t> {
    #[serde(default, rename = "apiVersion")]
    pub version: &'t str,
    pub kind: &'t str,
}

enum Body<'t> {
    Tree(&'t Node),
    Json(&'t str),
}

impl Document<'_> {
    /// The object that it describes. Keys without a value count as missing.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, Mismatch> {
        let text = match self.body {
            Body::Tree(node) => return T::deserialize(Located { node, step: String::new() }),
            Body::Json(text) => text,
        };
        // Only the tree knows where a mistake is.
        serde_json::from_str(text).or_else(|_| {
            let nodes =
                tree::parse_all(text).map_err(|error| Mismatch::new(Some(self.place), error.message))?;
            let node =
                nodes.first().ok_or_else(|| Mismatch::new(Some(self.place), "this is empty".to_owned()))?;
            let in_file = |TextPosition { line, column }| TextPosition {
                line: line + self.place.line - 1,
                column: if line == 1 { column + self.place.column - 1 } else { column },
            };
            let read = T::deserialize(Located { node, step: String::new() });
            read.map_err(|mismatch| Mismatch { place: mismatch.place.map(in_file), ..mismatch })
        })
    }
}

/// Calls `keep` for each object of a text, and returns all that is wrong.
pub(super) fn visit(text: &str, mut keep: impl FnMut(Document) -> Result<(), Mismatch>) -> Vec<Mismatch> {
    if let Some(documents) = in_json(text) {
        return documents.into_iter().filter_map(|document| keep(document).err()).collect();
    }
    match tree::parse_all(text) {
        Ok(nodes) => {
            let documents = nodes.iter().flat_map(|node| in_tree(node, Head::default()));
            documents.filter_map(|document| document.and_then(&mut keep).err()).collect()
        }
        Err(SyntaxError { place, message }) if message.starts_with(tree::TOO_LARGE) => {
            vec![Mismatch::new(
                place,
                format!("{message}; what `kubectl get -o json` prints may be much larger"),
            )]
        }
        Err(SyntaxError { place, message }) => vec![Mismatch::new(place, message)],
    }
}

/// An object, or those of a list. What the API returns as a `DeploymentList` has items that do not say what they are: `of_list` does.
fn in_tree<'t>(node: &'t Node, of_list: Head<'t>) -> Vec<Result<Document<'t>, Mismatch>> {
    let value = |key| node.get(key).map(|value| &value.content);
    let text =
        |key, otherwise| if let Some(Content::Text(text)) = value(key) { text.as_str() } else { otherwise };
    let head = Head { version: text("apiVersion", of_list.version), kind: text("kind", of_list.kind) };
    match (head.kind.strip_suffix("List"), value("items")) {
        _ if node.content == Content::Null => Vec::new(),
        _ if let Some((second, _)) = node.entries().iter().filter(|(key, _)| key.text == "kind").nth(1) => {
            let message =
                "a second `kind` follows in the same document; put a line `---` between two objects or lists"
                    .to_owned();
            vec![Err(Mismatch::new(Some(second.mark.place()), message))]
        }
        _ if head.kind.is_empty() => {
            let message = format!("expected a Kubernetes object with a `kind`, found {}", node.describe());
            vec![Err(Mismatch::new(Some(node.mark.place()), message))]
        }
        (Some(kind), Some(Content::List(items))) => {
            let of_list = if kind.is_empty() { Head::default() } else { Head { kind, ..head } };
            items.iter().flat_map(|item| in_tree(item, of_list)).collect()
        }
        _ => vec![Ok(Document { head, place: node.mark.place(), body: Body::Tree(node) })],
    }
}

/// The objects in what `kubectl get -o json` prints, once or several times; `None` for any other text.
fn in_json(text: &str) -> Option<Vec<Document<'_>>> {
    let pattern = |pattern| Regex::new(pattern).expect("the pattern is correct");
    let after = |place: TextPosition, text: &str| match text.rsplit_once('\n') {
        Some((lines, last)) => TextPosition {
            line: place.line + lines.matches('\n').count() + 1,
            column: last.chars().count() + 1,
        },
        None => TextPosition { column: place.column + text.chars().count(), ..place },
    };
    // How a list starts and ends. `kubectl` sorts the keys, but most scripts write `kind` before `items`.
    let lists = [
        [
            r#"^\{\s*"apiVersion":\s*"v1",\s*"items":\s*\["#,
            r#"^\]\s*,\s*"kind":\s*"List"\s*(,\s*"metadata":\s*\{[^{}]*\}\s*)?\}"#,
        ],
        [r#"^\{\s*"apiVersion":\s*"v1",\s*"kind":\s*"List",\s*"items":\s*\["#, r"^\]\s*\}"],
    ];
    let lists = lists.map(|list| list.map(pattern));
    let (mut documents, mut place, mut uncounted) = (Vec::new(), TextPosition { line: 1, column: 1 }, text);
    let (mut rest, mut end) = (text, None::<&Regex>);
    loop {
        rest =
            rest.trim_start_matches(|letter: char| letter == ',' && end.is_some() || letter.is_whitespace());
        if rest.is_empty() {
            return end.is_none().then_some(documents);
        }
        let bracket = match end {
            Some(end) => end.find(rest).map(|found| (found, None)),
            None => lists.iter().find_map(|[start, end]| Some((start.find(rest)?, Some(end)))),
        };
        if let Some((found, next)) = bracket {
            (rest, end) = (&rest[found.end()..], next);
            continue;
        }
        place = after(place, &uncounted[..uncounted.len() - rest.len()]);
        let mut heads = serde_json::Deserializer::from_str(rest).into_iter::<Head>();
        let head = heads
            .next()?
            .ok()
            .filter(|head| rest.starts_with('{') && !(head.kind.is_empty() || head.kind.ends_with("List")))?;
        let (object, others) = rest.split_at(heads.byte_offset());
        documents.push(Document { head, place, body: Body::Json(object) });
        (uncounted, rest) = (rest, others);
    }
}

/// A value, and how it is reached from the one around it.
struct Located<'n> {
    node: &'n Node,
    step: String,
}

impl<'n> IntoDeserializer<'n, Mismatch> for Located<'n> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// A mapping with more keys has labels or the like, of which the last one counts anyway.
const MOST_FIELDS: usize = 64;

impl<'n> Deserializer<'n> for Located<'n> {
    type Error = Mismatch;

    fn deserialize_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        let read = match &self.node.content {
            Content::Null => visitor.visit_unit(),
            Content::Boolean(flag) => visitor.visit_bool(*flag),
            Content::Integer(number) if let Ok(number) = i64::try_from(*number) => visitor.visit_i64(number),
            Content::Integer(number) => visitor.visit_f64(*number as f64),
            Content::Float(number) if *number == *number as i32 as f64 => visitor.visit_i64(*number as i64),
            Content::Float(number) => visitor.visit_f64(*number),
            Content::Text(text) => visitor.visit_borrowed_str(text),
            Content::List(items) => {
                let item = |(position, node)| Located { node, step: format!("[{position}]") };
                visitor.visit_seq(SeqDeserializer::new(items.iter().enumerate().map(item)))
            }
            Content::Map(entries) => {
                // Helm charts often repeat a key, and for `kubectl` the last one counts. At the top, it is a sign of two objects without `---`.
                let is_last = |position: usize| {
                    let later = || {
                        entries[position + 1..].iter().any(|(key, _)| key.text == entries[position].0.text)
                    };
                    self.step.is_empty() || entries.len() > MOST_FIELDS || !later()
                };
                let given = entries
                    .iter()
                    .enumerate()
                    .filter(|(position, _)| is_last(*position))
                    .map(|(_, entry)| entry);
                let given = given.filter(|(_, value)| value.content != Content::Null);
                let given =
                    given.map(|(key, node)| (&*key.text, Located { node, step: format!(".{}", key.text) }));
                visitor.visit_map(MapDeserializer::new(given))
            }
        };
        read.map_err(|Mismatch { place, field, message }| {
            let place = place.or(Some(self.node.mark.place()));
            Mismatch { place, field: self.step + &field, message }
        })
    }

    /// `kubectl` reads YAML 1.1, which has more words for these.
    fn deserialize_bool<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        match self.node.text().map(str::to_lowercase).as_deref() {
            Some("yes" | "y" | "on") => visitor.visit_bool(true),
            Some("no" | "n" | "off") => visitor.visit_bool(false),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        visitor.visit_some(self)
    }

    fn deserialize_ignored_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        <V: Visitor<'n>>
        i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct seq tuple
        newtype_struct tuple_struct map struct enum identifier
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_is_read_without_a_tree_if_its_kind_comes_before_or_after_its_items() {
        let [kind, items] = [r#""kind": "List""#, r#""items": [{"kind": "Node"}, {"kind": "Pod"}]"#];
        let objects = |keys: &[&str]| {
            in_json(&format!(r#"{{"apiVersion": "v1", {}}}"#, keys.join(", "))).map(|all| all.len())
        };
        assert_eq!([objects(&[kind, items]), objects(&[items, kind])], [Some(2); 2]);
        assert_eq!([objects(&[items]), objects(&[kind, items, kind])], [None; 2]);
    }
}
