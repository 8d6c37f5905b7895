//! Declared nodes and edges, as GML, JSON and GraphML have them: a node has an `id`, an edge a
//! `source` and a `target`.
//!
//! An [`Element`] takes some hundred bytes. So only the places of all [`Elements`] are kept, and each
//! is read from the text whenever it is needed.

use std::borrow::Cow;

use huddle_problem::model::{ContainerId, Value};
use rustc_hash::FxHashMap;

use super::json::Json;
use super::position::{self, POSITION};
use super::{Draft, ParseError, untyped};
use crate::tree::Node;

/// The keys that name the ends of an edge.
pub(super) const ENDS: [&str; 2] = ["source", "target"];

/// The keys that identify a node, and that refer to nodes at the ends of an edge.
#[derive(Clone, Copy)]
pub(super) struct IdKeys<'k> {
    pub id: &'k str,
    pub ends: [&'k str; 2],
}

impl IdKeys<'_> {
    pub const STANDARD: Self = Self {
        id: "id",
        ends: ENDS,
    };
}

/// A node or an edge.
pub(super) struct Element<'t> {
    /// The byte at which it starts.
    pub at: usize,
    /// Its name in diagnostics, such as `nodes[3]`.
    pub field: String,
    pub properties: Vec<Property<'t>>,
}

/// A key with its value, and the bytes at which they start.
pub(super) struct Property<'t> {
    pub key: Cow<'t, str>,
    pub at: usize,
    pub value: RawValue<'t>,
    pub value_at: usize,
}

/// A value as it is written.
pub(super) enum RawValue<'t> {
    Null,
    Boolean(bool),
    /// A word that starts as a number does, or `nan`.
    Number(&'t str),
    Text(Cow<'t, str>),
    /// A list of as many numbers as a position can have.
    Numbers(Vec<&'t str>),
    /// Something with values inside, and what that is.
    Nested(&'static str),
    /// A list or an object that the caller has asked for.
    Kept(Json<'t>),
}

impl RawValue<'_> {
    /// The value as the name of a node; otherwise what it is.
    pub fn name(&self) -> Result<&str, &'static str> {
        match self {
            Self::Text(text) => Ok(text),
            Self::Number(number) if untyped::is_nan(number) => Err("NaN"),
            Self::Number(number) => Ok(number),
            Self::Null => Err("null"),
            Self::Boolean(_) => Err("a boolean"),
            Self::Numbers(_) => Err("a list"),
            Self::Nested(what) => Err(what),
            Self::Kept(_) => Err("a list or an object"),
        }
    }
}

/// Where a node or an edge stands.
#[derive(Clone, Copy)]
pub(super) struct Start {
    /// Its position in its list.
    pub position: usize,
    /// Its first byte.
    pub at: usize,
}

/// Reads an element, and tells a draft what is wrong with it.
type Read<'t> = Box<dyn Fn(Start, &mut Draft) -> Element<'t> + 't>;

/// The nodes or the edges of a text.
pub(super) struct Elements<'t> {
    starts: Vec<Start>,
    read: Read<'t>,
}

impl<'t> Elements<'t> {
    pub fn new(starts: Vec<Start>, read: impl Fn(Start, &mut Draft) -> Element<'t> + 't) -> Self {
        Self {
            starts,
            read: Box::new(read),
        }
    }

    pub fn len(&self) -> usize {
        self.starts.len()
    }

    pub fn is_empty(&self) -> bool {
        self.starts.is_empty()
    }

    /// Reads them all. Nothing is reported; that happens once, when they are added.
    pub fn iter(&self) -> impl Iterator<Item = Element<'t>> {
        let mut ignored = Draft::default();
        self.starts
            .iter()
            .map(move |start| (self.read)(*start, &mut ignored))
    }

    /// Keeps those that fit.
    pub fn retain(&mut self, fits: impl Fn(&Element<'t>) -> bool) {
        let mut ignored = Draft::default();
        self.starts
            .retain(|start| fits(&(self.read)(*start, &mut ignored)));
    }

    /// The same elements, each with a change. It also gets the position of the element in its list.
    pub fn changed(self, change: impl Fn(&mut Element<'t>, usize) + 't) -> Self {
        let Self { starts, read } = self;
        Self::new(starts, move |start, draft| {
            let mut element = read(start, draft);
            change(&mut element, start.position);
            element
        })
    }

    /// Adds them as nodes, whose other properties are their attributes.
    pub fn add_nodes(mut self, draft: &mut Draft, keys: IdKeys) -> Result<(), ParseError> {
        let mut ids = Vec::with_capacity(self.len());
        for start in std::mem::take(&mut self.starts) {
            if let Some(id) = (self.read)(start, draft).add_node(draft, keys)? {
                ids.push(id);
                self.starts.push(start);
            }
        }
        for (id, node) in ids.into_iter().zip(self.iter()) {
            let attributes = match node.position() {
                Some(coordinates) => {
                    let others = node.attributes("node", &[keys.id, POSITION], draft);
                    [others, coordinates].concat()
                }
                None => node.attributes("node", &[keys.id], draft),
            };
            draft.attributes(id, attributes, node.at)?;
            for (key, nested) in node.nested(draft)? {
                draft.nested.push((id, key, nested));
            }
        }
        Ok(())
    }

    /// Adds them as edges, whose other properties are their attributes. With `by_position`, they
    /// name their ends by the positions of nodes.
    pub fn add_edges(
        self,
        draft: &mut Draft,
        keys: IdKeys,
        by_position: bool,
    ) -> Result<(), ParseError> {
        // An edge without ends is an error, so positions in the graph are those in the file.
        for (position, start) in self.starts.iter().enumerate() {
            let edge = (self.read)(*start, draft);
            for (key, nested) in edge.nested(draft)? {
                draft.nested_of_edges.push((position, key, nested));
            }
            let ends = edge.ends(draft, keys, by_position);
            let attributes = edge.attributes("edge", &keys.ends, draft);
            if let Some(ends) = ends {
                draft.edge(ends, None, attributes.into_iter().collect(), edge.at)?;
            }
        }
        Ok(())
    }
}

impl<'t> Element<'t> {
    /// The first value of a key.
    pub fn get(&self, key: &str) -> Option<&RawValue<'t>> {
        self.properties
            .iter()
            .find(|property| property.key == key)
            .map(|property| &property.value)
    }

    /// The first value of a key, if it can be the name of a node.
    pub fn text(&self, key: &str) -> Option<Cow<'t, str>> {
        match self.get(key)? {
            RawValue::Text(text) => Some(text.clone()),
            RawValue::Number(number) if !untyped::is_nan(number) => Some(Cow::Borrowed(*number)),
            _ => None,
        }
    }

    /// Gives it a property that the text only implies.
    pub fn imply(&mut self, key: &'t str, text: Cow<'t, str>) {
        self.properties.push(Property {
            key: key.into(),
            at: self.at,
            value: RawValue::Text(text),
            value_at: self.at,
        });
    }

    /// Adds the node; an id that is missing or taken is reported. Fails when there are too many.
    pub fn add_node(
        &self,
        draft: &mut Draft,
        keys: IdKeys,
    ) -> Result<Option<ContainerId>, ParseError> {
        let Some((name, at)) = self.name("node", keys.id, draft) else {
            return Ok(None);
        };
        if draft.find(name).is_none() {
            return draft.node(name, self.at).map(Some);
        }
        draft.refuse(
            at,
            &self.path(keys.id),
            format!("duplicate node id `{name}`"),
        );
        Ok(None)
    }

    /// The lists and objects that the caller has asked for, by their keys.
    fn nested(&self, draft: &mut Draft) -> Result<Vec<(String, Node)>, ParseError> {
        let mut nested = Vec::new();
        for Property {
            key,
            value,
            value_at,
            ..
        } in &self.properties
        {
            if let RawValue::Kept(json) = value {
                nested.push((key.to_string(), json.to_node(*value_at, draft)?));
            }
        }
        Ok(nested)
    }

    /// The nodes at the ends of the edge; those that are missing or unknown are reported.
    pub fn ends(
        &self,
        draft: &mut Draft,
        keys: IdKeys,
        by_position: bool,
    ) -> Option<[ContainerId; 2]> {
        let [from, to] = keys.ends.map(|key| match self.name("edge", key, draft)? {
            (name, _) if by_position => name.parse().ok().map(ContainerId::at),
            (name, at) => {
                // In Python, 2.0 is the node 2, and rows of pandas turn integers into such
                // ends.
                let is_float = |_: &&str| {
                    matches!(self.get(key), Some(RawValue::Number(_))) && draft.find(name).is_none()
                };
                let whole = name
                    .strip_suffix(".0")
                    .filter(is_float)
                    .and_then(|name| draft.find(name));
                whole.or_else(|| draft.end(name, at, || self.path(key)))
            }
        });
        Some([from?, to?])
    }

    /// The attributes that `pos` stands for, if it is a list of coordinates. GML writes a list by
    /// repeating its key.
    fn position(&self) -> Option<Vec<(String, Value)>> {
        let mut words = Vec::new();
        for property in self.properties.iter().filter(|it| it.key == POSITION) {
            match &property.value {
                RawValue::Number(word) => words.push(*word),
                RawValue::Numbers(list) => words.extend(list),
                _ => return None,
            }
        }
        let coordinates = words.into_iter().map(|word| untyped::number(word).ok());
        position::named(coordinates.collect::<Option<_>>()?, |axis| {
            self.get(axis).is_some()
        })
    }

    /// The name of one of its keys in diagnostics.
    pub fn path(&self, key: &str) -> String {
        format!("{}.{key}", self.field)
    }

    /// The name of a node under a key that must be there exactly once, and where the name starts.
    fn name(&self, what: &str, key: &str, draft: &mut Draft) -> Option<(&str, usize)> {
        let mut properties = self
            .properties
            .iter()
            .filter(|property| property.key == key);
        let Some(Property {
            value, value_at, ..
        }) = properties.next()
        else {
            draft.refuse(self.at, &self.field, format!("the {what} has no `{key}`"));
            return None;
        };
        for further in properties {
            draft.refuse(further.at, &self.field, format!("duplicate key `{key}`"));
        }
        let name = value
            .name()
            .map_err(|found| format!("found {found}, expected a number or a string"));
        Some((
            name.map_err(|message| draft.refuse(*value_at, &self.path(key), message))
                .ok()?,
            *value_at,
        ))
    }

    /// All attributes except for these keys, in the order of the file. Nested ones are left out,
    /// and so are those that are given several times, which is how networkx writes a list in GML.
    fn attributes(&self, what: &str, except: &[&str], draft: &mut Draft) -> Vec<(String, Value)> {
        let mut times: FxHashMap<&str, usize> = FxHashMap::default();
        for property in self
            .properties
            .iter()
            .filter(|property| !except.contains(&&*property.key))
        {
            *times.entry(&property.key).or_default() += 1;
        }
        let attribute = |Property {
                             key,
                             value,
                             value_at,
                             ..
                         }: &Property| {
            // Removing the count leaves a list out once, with its first element.
            let value = match if times.remove(&**key)? > 1 {
                &RawValue::Nested("a list")
            } else {
                value
            } {
                RawValue::Null | RawValue::Kept(_) => return None,
                RawValue::Boolean(flag) => Value::Boolean(*flag),
                RawValue::Text(text) => draft.text(text),
                RawValue::Number(number) if untyped::is_nan(number) => return None,
                RawValue::Number(number) if untyped::is_infinite(number) => {
                    draft.infinite(what, key, number)?
                }
                RawValue::Number(number) => untyped::number(number)
                    .map_err(|error| draft.refuse(*value_at, &self.path(key), error.to_string()))
                    .ok()?,
                RawValue::Numbers(_) => {
                    draft.leave_out(format!("the {what} attribute `{key}`, which is a list,"));
                    return None;
                }
                RawValue::Nested(nested) => {
                    draft.leave_out(format!("the {what} attribute `{key}`, which is {nested},"));
                    return None;
                }
            };
            Some((key.to_string(), value))
        };
        self.properties.iter().filter_map(attribute).collect()
    }
}
