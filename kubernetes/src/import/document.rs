//! Finds the objects in a text, and reads them so that a value of the wrong kind is reported with
//! its line and field.
//!
//! JSON is also YAML, but large clusters have gigabytes of it. So it is read without a tree in
//! between, which is some fifty times as fast.

use std::fmt::Display;

use huddle_problem::diagnostic::{TextPosition, quoted};
use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{
    self, DeserializeOwned, Deserializer, Expected, IntoDeserializer, Unexpected, Visitor,
};
use serde::{Deserialize, forward_to_deserialize_any};
use serde_json::value::RawValue;

use huddle_scenario::tree::{self, Content, Node, SyntaxError};

/// A value that does not fit.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(super) struct DecodeError {
    /// Where it stands; `None` until the error has left the value.
    pub place: Option<TextPosition>,
    /// The path of the field, such as `.spec.containers[0].resources`.
    pub field: String,
    pub message: String,
}

impl DecodeError {
    pub fn new(place: Option<TextPosition>, message: String) -> Self {
        Self {
            place,
            field: String::new(),
            message,
        }
    }
}

impl de::Error for DecodeError {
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
#[derive(Clone, Copy, Default)]
pub(super) struct Head<'t> {
    pub version: &'t str,
    pub kind: &'t str,
}

impl Head<'_> {
    /// For a list, what its items are if they do not say so, as in a `DeploymentList` from the API.
    fn of_items(self) -> Option<Self> {
        let kind = self.kind.strip_suffix("List")?;
        Some(if kind.is_empty() {
            Self::default()
        } else {
            Self { kind, ..self }
        })
    }
}

enum Body<'t> {
    Tree(&'t Node),
    Json(&'t str),
}

impl Document<'_> {
    /// The object that it describes. Keys without a value count as missing.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, DecodeError> {
        let text = match self.body {
            Body::Tree(node) => {
                return T::deserialize(Located {
                    node,
                    step: String::new(),
                });
            }
            Body::Json(text) => text,
        };
        // Only the tree knows where a mistake is.
        serde_json::from_str(text).or_else(|_| {
            let nodes = tree::parse_all(text)
                .map_err(|error| DecodeError::new(Some(self.place), error.message))?;
            let node = nodes
                .first()
                .ok_or_else(|| DecodeError::new(Some(self.place), "this is empty".to_owned()))?;
            let in_file = |TextPosition { line, column }| TextPosition {
                line: line + self.place.line - 1,
                column: if line == 1 {
                    column + self.place.column - 1
                } else {
                    column
                },
            };
            let read = T::deserialize(Located {
                node,
                step: String::new(),
            });
            read.map_err(|mismatch| DecodeError {
                place: mismatch.place.map(in_file),
                ..mismatch
            })
        })
    }
}

/// Calls `keep` for each object of a text, and returns all that is wrong.
pub(super) fn visit(
    text: &str,
    mut keep: impl FnMut(Document) -> Result<(), DecodeError>,
) -> Vec<DecodeError> {
    if let Some(documents) = in_json(text) {
        return documents
            .into_iter()
            .filter_map(|document| keep(document).err())
            .collect();
    }
    match tree::parse_all(text) {
        Ok(nodes) => {
            let documents = nodes.iter().flat_map(|node| in_tree(node, Head::default()));
            documents
                .filter_map(|document| document.and_then(&mut keep).err())
                .collect()
        }
        Err(SyntaxError {
            place,
            mut message,
            is_too_large,
        }) => {
            if is_too_large {
                message += "; what `kubectl get -o json` prints may be much larger";
            }
            vec![DecodeError::new(place, message)]
        }
    }
}

/// An object, or those of a list. For `of_list`, see [`Head::of_items`].
fn in_tree<'t>(node: &'t Node, of_list: Head<'t>) -> Vec<Result<Document<'t>, DecodeError>> {
    let value = |key| node.get(key).map(|value| &value.content);
    let text = |key, otherwise| {
        if let Some(Content::Text(text)) = value(key) {
            text.as_str()
        } else {
            otherwise
        }
    };
    let head = Head {
        version: text("apiVersion", of_list.version),
        kind: text("kind", of_list.kind),
    };
    match (head.of_items(), value("items")) {
        _ if node.content == Content::Null => Vec::new(),
        _ if let Some((second, _)) = node
            .entries()
            .iter()
            .filter(|(key, _)| key.text == "kind")
            .nth(1) =>
        {
            let message = "a second `kind` follows in the same document; put a line `---` between \
                           two objects or lists"
                .to_owned();
            vec![Err(DecodeError::new(Some(second.mark.place()), message))]
        }
        _ if head.kind.is_empty() => {
            let message = format!(
                "expected a Kubernetes object with a `kind`, found {}",
                node.describe()
            );
            vec![Err(DecodeError::new(Some(node.mark.place()), message))]
        }
        (Some(of_list), Some(Content::List(items))) => items
            .iter()
            .flat_map(|item| in_tree(item, of_list))
            .collect(),
        _ => vec![Ok(Document {
            head,
            place: node.mark.place(),
            body: Body::Tree(node),
        })],
    }
}

/// The objects in a text that has objects or lists of them in JSON; `None` for any other text.
pub(super) fn in_json(text: &str) -> Option<Vec<Document<'_>>> {
    #[derive(Deserialize)]
    struct Outline<'t> {
        #[serde(rename = "apiVersion")]
        version: Option<&'t str>,
        kind: Option<&'t str>,
        items: Option<Vec<&'t RawValue>>,
    }
    impl<'t> Outline<'t> {
        fn head(&self, of_list: Head<'t>) -> Head<'t> {
            Head {
                version: self.version.unwrap_or(of_list.version),
                kind: self.kind.unwrap_or(of_list.kind),
            }
        }
    }
    let mut documents = Vec::new();
    let mut place = TextPosition { line: 1, column: 1 };
    let mut counted = 0;
    let mut add = |head, object| {
        let start = str::as_ptr(object).addr() - text.as_ptr().addr();
        place = after(place, &text[counted..start]);
        counted = start;
        documents.push(Document {
            head,
            place,
            body: Body::Json(object),
        });
        (object.starts_with('{') && !head.kind.is_empty() && head.of_items().is_none())
            .then_some(())
    };
    let mut rest = text.trim_start();
    while rest.starts_with('{') {
        let mut outlines = serde_json::Deserializer::from_str(rest).into_iter::<Outline>();
        let outline = outlines.next()?.ok()?;
        let (object, others) = rest.split_at(outlines.byte_offset());
        let head = outline.head(Head::default());
        if let Some(of_list) = head.of_items() {
            for item in outline.items? {
                add(Outline::deserialize(item).ok()?.head(of_list), item.get())?;
            }
        } else {
            add(head, object)?;
        }
        rest = others.trim_start();
    }
    rest.is_empty().then_some(documents)
}

/// Where a text ends that starts at `place`.
fn after(place: TextPosition, text: &str) -> TextPosition {
    match text.rsplit_once('\n') {
        Some((lines, last)) => TextPosition {
            line: place.line + lines.bytes().filter(|byte| *byte == b'\n').count() + 1,
            column: last.chars().count() + 1,
        },
        None => TextPosition {
            column: place.column + text.chars().count(),
            ..place
        },
    }
}

/// A value, and how it is reached from the one around it.
struct Located<'n> {
    node: &'n Node,
    step: String,
}

impl<'n> IntoDeserializer<'n, DecodeError> for Located<'n> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// A mapping with more keys has labels or the like, of which the last one counts anyway.
const MAX_FIELDS: usize = 64;

impl<'n> Deserializer<'n> for Located<'n> {
    type Error = DecodeError;

    fn deserialize_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DecodeError> {
        let read = match &self.node.content {
            Content::Null => visitor.visit_unit(),
            Content::Boolean(flag) => visitor.visit_bool(*flag),
            Content::Integer(number) if let Ok(number) = i64::try_from(*number) => {
                visitor.visit_i64(number)
            }
            Content::Integer(number) => visitor.visit_f64(*number as f64),
            Content::Float(number) if *number == *number as i32 as f64 => {
                visitor.visit_i64(*number as i64)
            }
            Content::Float(number) => visitor.visit_f64(*number),
            Content::Text(text) => visitor.visit_borrowed_str(text),
            Content::List(items) => {
                let item = |(position, node)| Located {
                    node,
                    step: format!("[{position}]"),
                };
                visitor.visit_seq(SeqDeserializer::new(items.iter().enumerate().map(item)))
            }
            Content::Map(entries) => {
                // Helm charts often repeat a key, and for `kubectl` the last one counts. At the
                // top, it is a sign of two objects without `---`.
                let is_last = |position: usize| {
                    let later = || {
                        entries[position + 1..]
                            .iter()
                            .any(|(key, _)| key.text == entries[position].0.text)
                    };
                    self.step.is_empty() || entries.len() > MAX_FIELDS || !later()
                };
                let given = entries
                    .iter()
                    .enumerate()
                    .filter(|(position, _)| is_last(*position))
                    .map(|(_, entry)| entry);
                let given = given.filter(|(_, value)| value.content != Content::Null);
                let given = given.map(|(key, node)| {
                    (
                        &*key.text,
                        Located {
                            node,
                            step: format!(".{}", key.text),
                        },
                    )
                });
                visitor.visit_map(MapDeserializer::new(given))
            }
        };
        read.map_err(
            |DecodeError {
                 place,
                 field,
                 message,
             }| {
                let place = place.or(Some(self.node.mark.place()));
                DecodeError {
                    place,
                    field: self.step + &field,
                    message,
                }
            },
        )
    }

    /// `kubectl` reads YAML 1.1, which has more words for these.
    fn deserialize_bool<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DecodeError> {
        match self.node.text().map(str::to_lowercase).as_deref() {
            Some("yes" | "y" | "on") => visitor.visit_bool(true),
            Some("no" | "n" | "off") => visitor.visit_bool(false),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DecodeError> {
        visitor.visit_some(self)
    }

    fn deserialize_ignored_any<V: Visitor<'n>>(self, visitor: V) -> Result<V::Value, DecodeError> {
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
    use itertools::Itertools;

    use super::*;

    fn seen(document: Document) -> (String, String, TextPosition, serde_json::Value) {
        let Head { version, kind } = document.head;
        (
            version.to_owned(),
            kind.to_owned(),
            document.place,
            document.read().unwrap(),
        )
    }

    #[test]
    fn a_list_in_json_is_read_as_the_tree_reads_it_in_any_order_of_its_keys() {
        for [kind, items] in [
            [
                r#""kind": "List""#,
                r#""items": [{"kind": "Node", "ü": 1}, {"apiVersion": "v2", "kind": "Pod"}]"#,
            ],
            [
                r#""kind": "PodList""#,
                r#""items": [{"spec": {}}, {"kind": "Node"}]"#,
            ],
        ] {
            let keys = [
                kind,
                items,
                r#""apiVersion": "v1""#,
                r#""metadata": {"a": {}}"#,
            ];
            for keys in keys.into_iter().permutations(keys.len()) {
                let text = format!("\n {{{}}}\n", keys.join(",\n  "));
                let tree = tree::parse_all(&text).unwrap();
                let expected = in_tree(&tree[0], Head::default())
                    .into_iter()
                    .flatten()
                    .map(seen)
                    .collect_vec();
                assert_eq!(expected.len(), 2);
                assert_eq!(
                    in_json(&text).unwrap().into_iter().map(seen).collect_vec(),
                    expected
                );
            }
        }
    }

    #[test]
    fn a_list_without_a_kind_or_with_two_is_left_to_the_tree() {
        let [kind, items] = [
            r#""kind": "List""#,
            r#""items": [{"kind": "Node"}, {"kind": "Pod"}]"#,
        ];
        let objects = |keys: &[&str]| {
            in_json(&format!(r#"{{"apiVersion": "v1", {}}}"#, keys.join(", "))).map(|all| all.len())
        };
        assert_eq!(
            [objects(&[items]), objects(&[kind, items, kind])],
            [None; 2]
        );
    }

    #[test]
    fn a_list_in_json_with_a_mistake_is_refused() {
        let mistakes = |items: &str| {
            let items = items.replace("POD", r#"{"kind": "Pod"}"#);
            visit(
                &format!(r#"{{"apiVersion": "v1", "items": [{items}], "kind": "List"}}"#),
                |_| Ok(()),
            )
            .len()
        };
        assert_eq!(mistakes("POD, POD"), 0);
        assert_eq!(
            ["POD POD", "POD,, POD", "POD, {}", r#"["v1", "Pod", []]"#].map(mistakes),
            [1; 4]
        );
    }
}
