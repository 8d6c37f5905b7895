//! GML (Himsolt: "GML: A portable graph file format", Universität Passau 1997), as the Internet
//! Topology Zoo, networkx, igraph and others write it.
//!
//! ```text
//! graph [
//!   directed 1
//!   node [ id 0 label "Aarhus &amp; Odense" rank 3 ]
//!   node [ id 1 label "K&#248;benhavn" ]
//!   edge [ source 0 target 1 weight 2.5 ]
//! ]
//! ```
//!
//! A node's name is its `id`, an integer or a text, with or without quotes; labels are attributes.
//! If a label is the id of another node, the scenario must say which of the two is the name.
//! `nan` is a missing number. Nodes and edges may come in any order. Characters may be written as
//! entities, by number or by the names of ISO 8859-1; unknown ones stay as they are. networkx
//! writes a list by repeating its key: such attributes, and lists in brackets (the drawings of
//! yEd), are left out with a warning. Graphs inside nodes are refused; other keys of the graph and
//! of the file are ignored.

mod entities;
mod names;

use huddle_problem::diagnostic::quoted;
use rustc_hash::{FxHashMap, FxHashSet};

use super::draft::{MAX_KEYS, too_many_keys};
use super::elements::{ENDS, Element, Elements, IdKeys, Property, RawValue, Start};
use super::scanner::{NO_CLOSING_QUOTE, Scanner};
use super::untyped::{is_nan, starts_number};
use super::{Draft, ParseError};

const KEY_HINT: &str = "a key is a word of letters, digits and `_`, and a value follows it";
const VALUE_HINT: &str = "a value is a number, a string in double quotes, or a list in `[` and `]`";
const NOT_CLOSED: &str = "the list that starts here is not closed by `]`";

/// The key by which yEd marks a node that is a group.
const IS_GROUP: &str = "isGroup";

/// Reads a text into a draft. `name_key` is the key that has the names of nodes, if the scenario
/// says so.
pub(super) fn read(
    text: &str,
    name_key: Option<&str>,
    draft: &mut Draft,
) -> Result<(), ParseError> {
    let mut parser = Parser(Scanner { text, at: 0 });
    let mut graph = None;
    while let Some(property) = parser.property(None)? {
        match (&*property.key, &graph) {
            ("graph", None) => graph = Some(parser.graph(&property, draft)?),
            ("graph", _) => {
                return Err(ParseError::new(
                    property.at,
                    "there is more than one graph; only one can be read",
                ));
            }
            _ => parser.skip(&property)?,
        }
    }
    let hint = "GML begins as in `graph [ node [ id 0 ] ]`";
    let starts =
        graph.ok_or_else(|| ParseError::new(0, "there is no graph in the text").with_hint(hint))?;
    let [mut nodes, mut edges] =
        starts.map(|starts| Elements::new(starts, move |start, _| element_at(text, start)));
    // Most files have no groups, which this finds faster than reading all nodes.
    if text.contains(IS_GROUP) {
        nodes = ungroup(nodes, &edges);
    }
    let mut keys = IdKeys::STANDARD;
    match name_key {
        None => names::check_unambiguous(&nodes)?,
        Some(key) if key == keys.id => {}
        Some(key) => {
            edges = names::rename_ends(&nodes, edges, key)?;
            keys.id = key;
        }
    }
    nodes.add_nodes(draft, keys)?;
    edges.add_edges(draft, keys, false)
}

/// Reads a node or an edge once more.
fn element_at(text: &str, Start { position, at }: Start) -> Element<'_> {
    let mut parser = Parser(Scanner { text, at });
    let opening = parser.property(None).ok().flatten();
    let element = opening.and_then(|opening| parser.element(&opening, position).ok());
    element.expect("it has been read before")
}

/// Treats the groups of yEd as in GraphML: their members get `group` and `group_label`, and they
/// stay only if an edge ends at them.
fn ungroup<'t>(mut nodes: Elements<'t>, edges: &Elements<'t>) -> Elements<'t> {
    let is_group = |node: &Element| node.text(IS_GROUP).is_some_and(|flag| flag == "1");
    let groups = nodes.iter().filter(is_group);
    let labels: FxHashMap<_, _> = groups
        .map(|group| (group.text("id"), group.text("label")))
        .collect();
    if labels.is_empty() {
        return nodes;
    }
    let ends = edges.iter().flat_map(|edge| ENDS.map(|end| edge.text(end)));
    let linked: FxHashSet<_> = ends.filter(|end| labels.contains_key(end)).collect();
    nodes.retain(|node| !is_group(node) || linked.contains(&node.text("id")));
    nodes.changed(move |node, _| {
        let group = node.text("gid");
        let Some(label) = labels.get(&group) else {
            return;
        };
        node.properties.retain(|property| property.key != "gid");
        for (key, text) in [("group", group), ("group_label", label.clone())] {
            if let Some(text) = text
                && node.get(key).is_none()
            {
                node.imply(key, text);
            }
        }
    })
}

/// Integers of GML have 32 bits, so networkx writes larger ones, such as bytes of memory, in
/// quotes.
fn is_quoted_integer(token: &str) -> bool {
    let number = token.trim_matches('"').parse::<i64>();
    number.is_ok_and(|number| i32::try_from(number).is_err() && token == format!("\"{number}\""))
}

/// Reads keys, each followed by a number, a text in quotes or a list in brackets.
struct Parser<'t>(Scanner<'t>);

impl<'t> Parser<'t> {
    /// Checks the list of a key `graph`, and finds its nodes and its edges. Fails if there are too many.
    fn graph(
        &mut self,
        graph: &Property,
        draft: &mut Draft,
    ) -> Result<[Vec<Start>; 2], ParseError> {
        let open = list_start(graph, "nodes and edges")?;
        let mut nodes = Vec::new();
        let mut edges = Vec::new();
        while let Some(property) = self.property(Some(open))? {
            let at = property.at;
            match (&*property.key, &property.value) {
                ("node", _) => {
                    let position = nodes.len();
                    draft.check_nodes(position + 1, at)?;
                    let node = self.element(&property, position)?;
                    for nested in node.properties.iter().filter(|it| it.key == "graph") {
                        draft.refuse(nested.at, &node.field, "nested graphs are not supported");
                    }
                    nodes.push(Start { position, at });
                }
                ("edge", _) => {
                    let position = edges.len();
                    draft.check_edges(position + 1, at)?;
                    self.element(&property, position)?;
                    edges.push(Start { position, at });
                }
                ("directed", RawValue::Number(flag @ ("0" | "1"))) => draft.directed = *flag == "1",
                ("directed", _) => {
                    draft.refuse(property.value_at, "directed", "`directed` is 0 or 1");
                    self.skip(&property)?;
                }
                _ => self.skip(&property)?,
            }
        }
        Ok([nodes, edges])
    }

    /// The list of a key `node` or `edge`.
    fn element(&mut self, element: &Property, position: usize) -> Result<Element<'t>, ParseError> {
        let open = list_start(element, "attributes")?;
        let mut properties = Vec::new();
        while let Some(property) = self.property(Some(open))? {
            if properties.len() == MAX_KEYS {
                return Err(too_many_keys(property.at));
            }
            self.skip(&property)?;
            properties.push(property);
        }
        Ok(Element {
            at: element.at,
            field: format!("{}[{position}]", element.key),
            properties,
        })
    }

    /// The next key with its value; of a list only the opening bracket is read. `None` where the
    /// list that starts at `open` ends, or, outside of all lists, the text.
    fn property(&mut self, open: Option<usize>) -> Result<Option<Property<'t>>, ParseError> {
        let (at, key) = match (self.token()?, open) {
            ((_, ""), None) | ((_, "]"), Some(_)) => return Ok(None),
            ((_, ""), Some(open)) => return Err(ParseError::new(open, NOT_CLOSED)),
            ((at, key), _) if key.starts_with(starts_key) => (at, key),
            ((at, other), _) => {
                let found = if other.starts_with('"') {
                    "a quoted string".to_owned()
                } else {
                    quoted(other)
                };
                return Err(ParseError::unexpected(at, &found, "a key").with_hint(KEY_HINT));
            }
        };
        let (value_at, token) = self.token()?;
        let refuse =
            |message: String| Err(ParseError::new(value_at, message).with_hint(VALUE_HINT));
        let value = match token {
            "" => {
                return refuse(format!(
                    "the text ends where the value of `{key}` is expected"
                ));
            }
            "]" => return refuse(format!("found `]`, expected the value of `{key}`")),
            "[" => RawValue::Nested("a list"),
            _ if key != "label" && is_quoted_integer(token) => {
                RawValue::Number(token.trim_matches('"'))
            }
            _ if token.starts_with('"') => {
                RawValue::Text(entities::decoded(token.trim_matches('"')))
            }
            _ => {
                // Some tools write names without quotes: up to the next blank or bracket.
                self.0.at = value_at;
                match self.0.take_while(|character| {
                    !character.is_whitespace() && !"[]\"".contains(character)
                }) {
                    word if word.starts_with(starts_number) || is_nan(word) => {
                        RawValue::Number(word)
                    }
                    // networkx writes the numbers of NumPy 2 like this.
                    word if let Some(number) = word.strip_prefix("NP.FLOAT64(") => {
                        RawValue::Number(number.trim_end_matches(')'))
                    }
                    word => RawValue::Text(entities::decoded(word)),
                }
            }
        };
        Ok(Some(Property {
            key: key.into(),
            at,
            value,
            value_at,
        }))
    }

    /// Skips the rest of a value that is a list. It counts brackets, so that no depth of them uses
    /// up the stack.
    fn skip(&mut self, property: &Property) -> Result<(), ParseError> {
        let mut depth = usize::from(matches!(property.value, RawValue::Nested(_)));
        while depth > 0 {
            match self.token()?.1 {
                "[" => depth += 1,
                "]" => depth -= 1,
                "" => return Err(ParseError::new(property.value_at, NOT_CLOSED)),
                _ => {}
            }
        }
        Ok(())
    }

    /// Where the next word, number, bracket or text in quotes starts, and how it is written. It is
    /// empty at the end of the text.
    fn token(&mut self) -> Result<(usize, &'t str), ParseError> {
        let Self(scanner) = self;
        scanner.skip_space();
        let at = scanner.at;
        match scanner.take_char() {
            None | Some('[' | ']') => {}
            Some('"') => {
                let unclosed = || {
                    ParseError::new(at, NO_CLOSING_QUOTE).with_hint("a quote inside is `&quot;`")
                };
                scanner.advance(scanner.rest().find('"').ok_or_else(unclosed)? + 1);
            }
            Some(first) if starts_key(first) => {
                _ = scanner.take_while(|next| starts_key(next) || next.is_ascii_digit());
            }
            Some(first) if starts_number(first) => {
                _ = scanner.take_while(|next| starts_number(next) || next.is_ascii_alphabetic());
            }
            Some(other) => {
                let message = format!("unexpected character `{other}`");
                return Err(
                    ParseError::new(at, message).with_hint("write strings in double quotes")
                );
            }
        }
        Ok((at, &scanner.text[at..scanner.at]))
    }
}

fn starts_key(first: char) -> bool {
    first.is_ascii_alphabetic() || first == '_'
}

/// Where the value of a property starts, which has to be a list of `content`.
fn list_start(
    Property {
        key,
        value,
        value_at,
        ..
    }: &Property,
    content: &str,
) -> Result<usize, ParseError> {
    match value {
        RawValue::Nested(_) => Ok(*value_at),
        _ => Err(ParseError::new(
            *value_at,
            format!("after `{key}`, its {content} are expected in `[` and `]`"),
        )),
    }
}
