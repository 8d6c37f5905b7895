//! The graph that every format fills in while it is read, and the errors found on the way.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::diagnostic::{TextPosition, quoted};
use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerBuilder, ContainerId, Edge, Value};
use rustc_hash::{FxHashMap, FxHashSet};

use super::position::{self, POSITION};
use super::scanner::locator;
use super::{Headings, Imported, Offsets, Options, ParseError};
use crate::generate::Limits;
use crate::schema::request;
use crate::travel::graph::LENGTH;
use crate::tree::MAX_NAME;

/// The maximum number of attribute values: nodes times attributes, plus those of edges. Otherwise a
/// small file could fill the memory, for instance with a different attribute at every node or with
/// defaults. This many take 1.4 GB at nodes, and 1.6 GB at edges.
const MAX_VALUES: usize = 50_000_000;

/// A string that no earlier value was takes the memory of so many further values.
const VALUES_PER_STRING: usize = 2;

/// The maximum number of keys of a node or an edge, of different attributes, and of cells in a row.
pub(super) const MAX_KEYS: usize = 1_000_000;

/// The maximum number of edges of a request. They are read like those that a scenario lists, which
/// takes a kilobyte each.
const MAX_REQUEST_EDGES: u64 = 1_000_000;

/// Warnings name so many different things that were left out; further ones are only counted.
const MAX_LEFT_OUT: usize = 100;

/// The maximum number of errors that are reported in full; further ones are only counted.
const MAX_ERRORS: usize = 100;

/// Hints are searched for among this many nodes.
const MAX_COMPARED: usize = 5_000;

/// Nodes, attributes and edges read so far.
///
/// All nodes come before the first attribute, so that the table of attributes is laid out once.
pub(super) struct Draft {
    /// Whether edges are directed that do not say it themselves.
    pub directed: bool,
    /// What may not have been read as it was meant.
    pub warnings: Vec<String>,
    /// The bytes before the part of the text that is being read, which errors add to their places.
    pub offset: usize,
    /// The lists and objects that nodes have under the keys of [`Options::nested`].
    pub nested: Vec<(ContainerId, String, crate::tree::Node)>,
    /// The same for edges, by their positions.
    pub nested_of_edges: Vec<(usize, String, crate::tree::Node)>,
    /// The attributes of the graph as a whole.
    pub graph: Option<crate::tree::Node>,
    /// Those of them that are read.
    pub of_graph: &'static [&'static str],
    /// `None` unless the graph is a map.
    offsets: Option<Offsets>,
    /// For a table of nodes, the byte at which the row of each begins.
    pub rows: Vec<usize>,
    /// For a table, what its columns are taken for.
    pub headings: Headings,
    builder: ContainerBuilder,
    nodes: FxHashMap<Box<str>, ContainerId>,
    /// Strings seen as values; many nodes hold the same ones.
    texts: FxHashSet<Arc<str>>,
    /// What was left out, and how often.
    left_out: BTreeMap<String, usize>,
    /// How often something was left out that is beyond [`MAX_LEFT_OUT`].
    more_left_out: usize,
    /// How many different attributes nodes have.
    columns: usize,
    /// The values of edges, and those inside lists and objects.
    other_values: usize,
    limits: Limits,
    /// The maximum number of attribute values.
    pub max_values: usize,
    errors: Vec<ParseError>,
    /// How many errors there are beyond [`MAX_ERRORS`].
    more_errors: usize,
}

impl Default for Draft {
    fn default() -> Self {
        Self::new(false, Limits::DEFAULT, MAX_VALUES)
    }
}

impl Draft {
    fn new(directed: bool, limits: Limits, max_values: usize) -> Self {
        Self {
            directed,
            warnings: Vec::new(),
            offset: 0,
            nested: Vec::new(),
            nested_of_edges: Vec::new(),
            graph: None,
            of_graph: &[],
            offsets: None,
            rows: Vec::new(),
            headings: Headings::default(),
            builder: ContainerBuilder::default(),
            nodes: FxHashMap::default(),
            texts: FxHashSet::default(),
            left_out: BTreeMap::new(),
            more_left_out: 0,
            columns: 0,
            other_values: 0,
            limits,
            max_values,
            errors: Vec::new(),
            more_errors: 0,
        }
    }

    /// An empty draft with the limits of a container, or of a request.
    pub fn of(options: &Options) -> Self {
        if !options.is_request {
            return Self {
                of_graph: options.of_graph,
                offsets: options.is_map.then(Offsets::default),
                ..Self::new(options.directed, options.limits, MAX_VALUES)
            };
        }
        let limits = Limits {
            nodes: request::MAX_REQUEST_NODES as u64,
            edges: MAX_REQUEST_EDGES,
        };
        Self::new(options.directed, limits, request::MAX_VALUES)
    }

    /// The most nodes that it takes.
    pub fn max_nodes(&self) -> usize {
        self.limits.nodes as usize
    }

    /// The most edges that it takes.
    pub fn max_edges(&self) -> usize {
        self.limits.edges as usize
    }

    /// Fails if the node at a byte is beyond the limit, as number `count`.
    pub fn check_nodes(&self, count: usize, at: usize) -> Result<(), ParseError> {
        check_count("nodes", count, self.max_nodes(), at)
    }

    /// The same for an edge.
    pub fn check_edges(&self, count: usize, at: usize) -> Result<(), ParseError> {
        check_count("edges", count, self.max_edges(), at)
    }

    /// Whether there is no node yet.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    pub fn find(&self, name: &str) -> Option<ContainerId> {
        self.nodes.get(name).copied()
    }

    /// The node of a name at a byte, which is added if it is new. Fails when there are too many.
    pub fn node(&mut self, name: &str, at: usize) -> Result<ContainerId, ParseError> {
        if let Some(known) = self.find(name) {
            return Ok(known);
        }
        self.check_nodes(self.builder.len() + 1, at)?;
        let node = self.builder.node(name);
        self.nodes.insert(name.into(), node);
        if let Some(offsets) = &mut self.offsets {
            offsets.nodes.push(self.offset + at);
        }
        Ok(node)
    }

    /// The node at the end of an edge; a name that no node has is reported.
    pub fn end(
        &mut self,
        name: &str,
        at: usize,
        field: impl FnOnce() -> String,
    ) -> Option<ContainerId> {
        self.find(name).or_else(|| {
            let compared = if self.errors.len() < MAX_ERRORS {
                MAX_COMPARED
            } else {
                0
            };
            let nodes = (0..self.builder.len().min(compared)).map(ContainerId::at);
            let hint = crate::hint(name, nodes.map(|node| self.builder.name(node)));
            let message = format!("unknown node id `{name}`");
            self.report(ParseError {
                at: Some(at),
                field: field(),
                message,
                hint,
            });
            None
        })
    }

    /// Gives the node at a byte its attributes. A `pos` with coordinates as text is replaced by these. Fails
    /// when there are too many values.
    pub fn attributes(
        &mut self,
        node: ContainerId,
        attributes: impl IntoIterator<Item = (String, Value)>,
        at: usize,
    ) -> Result<(), ParseError> {
        let mut attributes: Vec<_> = attributes.into_iter().collect();
        let find = |wanted: &str| attributes.iter().position(|(name, _)| name == wanted);
        if let Some(index) = find(POSITION)
            && let Some(coordinates) = attributes[index].1.as_text().and_then(position::parse)
            && let Some(axes) = position::named(coordinates, |axis| find(axis).is_some())
        {
            attributes.splice(index..=index, axes);
        }
        for (name, value) in attributes {
            self.columns += usize::from(self.builder.column(&name).is_none());
            self.check_size(at)?;
            self.builder.attribute(node, &name, value);
        }
        Ok(())
    }

    /// The value of an infinite number at a `node` or an `edge`. Nodes may have unlimited
    /// resources; anything else is left out.
    pub fn infinite(&mut self, owner: &str, attribute: &str, word: &str) -> Option<Value> {
        if owner == "node" && !word.starts_with('-') {
            return Some(self.text(Value::UNLIMITED));
        }
        if self.offsets.is_some() && attribute.to_lowercase().starts_with(LENGTH) {
            // Without it, the edge would get the distance of its ends.
            return Some(self.text(word));
        }
        self.leave_out(format!("an infinite value of `{attribute}`"));
        None
    }

    /// Adds the edge at a byte. An attribute may say whether it is directed; `directed` is what else
    /// the file says of it. Fails when there are too many edges or values.
    pub fn edge(
        &mut self,
        [from, to]: [ContainerId; 2],
        directed: Option<bool>,
        mut attributes: BTreeMap<String, Value>,
        at: usize,
    ) -> Result<(), ParseError> {
        self.check_edges(self.builder.edges().len() + 1, at)?;
        let said = attributes
            .extract_if(.., |name, value| direction(name, value).is_some())
            .next();
        let said = said.and_then(|(name, value)| direction(&name, &value));
        let directed = directed.or(said).unwrap_or(self.directed);
        self.other_values += attributes.len();
        if let Some(offsets) = &mut self.offsets {
            offsets.edges.push(self.offset + at);
        }
        self.builder.edge(Edge {
            from,
            to,
            directed,
            attributes: attributes.into(),
        });
        self.check_size(at)
    }

    /// Counts values at a byte that are no attributes. Fails when there are too many.
    pub fn count_values(&mut self, more: usize, at: usize) -> Result<(), ParseError> {
        self.other_values += more;
        self.check_size(at)
    }

    fn check_size(&self, at: usize) -> Result<(), ParseError> {
        let names = self.columns + self.builder.edge_attribute_count();
        check_count("different attributes", names, MAX_KEYS, at)?;
        let of_strings = VALUES_PER_STRING * self.texts.len();
        if self.columns * self.builder.len() + self.other_values + of_strings <= self.max_values {
            return Ok(());
        }
        let message = format!(
            "too many attribute values: nodes times attributes, plus those of edges, plus twice the \
             different strings, may be at most {}",
            self.max_values
        );
        Err(ParseError::new(at, message)
            .with_hint("leave out attributes that the scenario does not read"))
    }

    /// A string value that shares its memory with equal ones.
    pub fn text(&mut self, text: &str) -> Value {
        let known = self.texts.get(text).cloned();
        Value::Text(known.unwrap_or_else(|| {
            let text: Arc<str> = text.into();
            self.texts.insert(text.clone());
            text
        }))
    }

    /// Notes that something was left out once.
    pub fn leave_out(&mut self, what: String) {
        if self.left_out.len() < MAX_LEFT_OUT || self.left_out.contains_key(&what) {
            *self.left_out.entry(what).or_default() += 1;
        } else {
            self.more_left_out += 1;
        }
    }

    /// Adds an error.
    pub fn report(&mut self, error: ParseError) {
        match error.at {
            Some(_) if self.errors.len() >= MAX_ERRORS => self.more_errors += 1,
            _ => self.errors.push(error.moved_by(self.offset)),
        }
    }

    /// Adds the error that has ended the reading, however many came before it.
    pub fn stop(&mut self, error: ParseError) {
        self.errors.push(error);
    }

    /// Adds an error in a field.
    pub fn refuse(&mut self, at: usize, field: &str, message: impl Into<String>) {
        self.report(ParseError {
            field: field.to_owned(),
            ..ParseError::new(at, message)
        });
    }

    /// The graph; or the errors in the order of the file, those about the whole file last.
    pub fn finish(self, text: &str) -> Result<Imported, Vec<ParseError>> {
        let Self {
            mut warnings,
            nested,
            nested_of_edges,
            graph,
            offsets,
            rows,
            headings,
            builder,
            nodes,
            mut errors,
            more_errors,
            left_out,
            more_left_out,
            ..
        } = self;
        errors.order_by_key(|error| (error.at.is_none(), error.at));
        let names = (0..builder.len()).map(|node| builder.name(ContainerId::at(node)));
        if let Some(name) = names
            .chain(builder.attributes())
            .find(|name| name.chars().count() > MAX_NAME)
        {
            let length = name.chars().count();
            let name = quoted(name);
            let message =
                format!("the name {name} has {length} characters, the limit is {MAX_NAME}");
            errors.push(ParseError::new(None, message));
        }
        if more_errors > 0 {
            errors.push(ParseError::new(
                None,
                format!("there are {more_errors} more errors"),
            ));
        }
        if builder.is_empty() && errors.is_empty() {
            errors.push(ParseError::new(None, "the graph has no nodes"));
        }
        let left_out = left_out.into_iter().map(|(what, times)| match times {
            1 => format!("{what} was left out once"),
            _ => format!("{what} was left out {times} times"),
        });
        // pandas writes a column of integers like this once it has had a missing one.
        let is_whole = |name: &&str| name.parse::<i64>().is_ok() && nodes.contains_key(*name);
        let twin = builder
            .names()
            .iter()
            .find_map(|name| name.strip_suffix(".0").filter(is_whole));
        let twins = twin.map(|name| {
            format!("`{name}` and `{name}.0` are different nodes, since names are compared as text")
        });
        let others =
            (more_left_out > 0).then(|| format!("{more_left_out} further values were left out"));
        warnings.extend(left_out.chain(others).chain(twins));
        if errors.is_empty() {
            Ok(Imported {
                builder,
                nested,
                nested_of_edges,
                graph,
                rows: positions(text, rows),
                offsets: offsets.unwrap_or_default(),
                headings,
                warnings,
            })
        } else {
            Err(errors)
        }
    }
}

fn check_count(what: &str, count: usize, max: usize, at: usize) -> Result<(), ParseError> {
    if count <= max {
        return Ok(());
    }
    Err(ParseError::new(
        at,
        format!("too many {what}: the limit is {max}"),
    ))
}

/// The error about a key at a byte that is beyond [`MAX_KEYS`].
pub(super) fn too_many_keys(at: usize) -> ParseError {
    ParseError::new(at, format!("too many keys: the limit is {MAX_KEYS}"))
}

/// The lines and columns of some bytes of a text.
fn positions(text: &str, bytes: Vec<usize>) -> Vec<TextPosition> {
    if bytes.is_empty() {
        // Finding the lines takes a pass over the text.
        return Vec::new();
    }
    bytes.into_iter().map(locator(text)).collect()
}

/// Whether an attribute of an edge says that the edge is directed, as in `directed 1` (GML),
/// `Type: Undirected` (Gephi) and `undirected: true` (Graphology).
pub(super) fn direction(name: &str, value: &Value) -> Option<bool> {
    let name = ["type", "directed", "undirected"]
        .into_iter()
        .find(|known| known.eq_ignore_ascii_case(name))?;
    match (name, &*value.to_string().to_ascii_lowercase()) {
        ("type", "directed") | ("directed", "true" | "1") | ("undirected", "false" | "0") => {
            Some(true)
        }
        ("type", "undirected") | ("directed", "false" | "0") | ("undirected", "true" | "1") => {
            Some(false)
        }
        _ => None,
    }
}
