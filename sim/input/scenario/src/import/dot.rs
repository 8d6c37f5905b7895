//! DOT ("The DOT Language", graphviz.org/doc/info/lang.html), as Graphviz, pydot and networkx write
//! it.
//!
//! ```text
//! graph city {
//!   node [type=site, rank=1]      // defaults of the nodes that first appear below
//!   a [rank=3, label="Aarhus"]
//!   a -- b -- {c d} [delay=5]     // edges a-b, b-c and b-d
//!   subgraph cluster0 { node [zone=north]; e; f }
//!   e -- a:port
//! }
//! ```
//!
//! Quotes do not change a name; HTML is a name with its brackets. Several statements about a node
//! add up, and `a, b` stands for both nodes. The nodes of a subgraph belong to the graph, and an
//! edge to a subgraph goes to each of its nodes. A subgraph that is opened again in the same parent
//! keeps its nodes and its own defaults. A `strict` graph has one edge between two nodes, with the
//! attributes of all edges written for them; any other has one for each `key`. All edges of a
//! `digraph` are directed. Ports, and attributes of graphs and subgraphs, are ignored. An empty
//! value means that the attribute is missing, as Graphviz writes it.

mod tokens;

use std::rc::Rc;

use huddle_problem::model::{ContainerId, Value};
use indexmap::{IndexMap, IndexSet};
use itertools::{Itertools, iproduct};
use rustc_hash::FxHashMap;

use super::draft::{MAX_KEYS, too_many_keys};
use super::{Draft, ParseError, untyped};
use tokens::{Token, Tokens};

/// How deep subgraphs may be nested; each level takes a few frames of the stack.
const MAX_DEPTH: usize = 100;

/// The maximum number of edges between groups and shared attributes, each counted every time,
/// beyond the bytes of the text: few statements can stand for very many. This many take some 200
/// MB.
const MAX_EXPANDED: usize = 2_000_000;

/// The same, together with the attributes that the text itself has. They are all kept until its end,
/// since a later statement can change them.
const MAX_KEPT: usize = 15_000_000;

/// A subgraph with a name takes the memory of so many attributes.
const KEPT_PER_SUBGRAPH: usize = 10;

/// Attributes by name; `None` where an empty text takes an attribute away.
type Attributes = IndexMap<String, Option<Value>>;

type Nodes = IndexSet<ContainerId>;

/// Reads a text into a draft.
pub(super) fn read(text: &str, draft: &mut Draft) -> Result<(), ParseError> {
    let mut tokens = Tokens::new(text)?;
    let is_strict = tokens.take("strict")?;
    draft.directed = tokens.take("digraph")?;
    if !draft.directed && !tokens.take("graph")? {
        return Err(tokens
            .unexpected("`graph` or `digraph`")
            .with_hint("DOT begins as in `graph { a -- b }`"));
    }
    tokens.take_id()?;
    let graph = Graph {
        is_strict,
        expanded_max: MAX_EXPANDED + text.len(),
        ..Graph::default()
    };
    let mut parser = Parser {
        tokens,
        graph,
        draft,
    };
    parser.statements(&mut Scope::default())?;
    let Parser {
        tokens,
        graph,
        draft,
    } = parser;
    if tokens.is(&["strict", "graph", "digraph"]) {
        return Err(ParseError::new(
            tokens.at,
            "there is more than one graph; only one can be read",
        ));
    }
    if tokens.next != Token::End {
        return Err(ParseError::new(
            tokens.at,
            format!("found {} after the graph", tokens.found()),
        ));
    }
    for (node, (at, defaults, own)) in graph.nodes.into_iter().enumerate() {
        // Graphviz writes `label="\N"` to say that a node shows its name.
        let attributes =
            merged(&defaults, &own).filter(|(_, value)| value.as_text() != Some("\\N"));
        draft.attributes(ContainerId::at(node), attributes, at)?;
    }
    for Edge {
        at,
        ends,
        defaults,
        own,
    } in graph.edges
    {
        draft.edge(ends, None, merged(&defaults, &own).collect(), at)?;
    }
    Ok(())
}

/// The attributes of a node or an edge: its own laid over the defaults.
fn merged<'a>(
    defaults: &'a Attributes,
    own: &'a Attributes,
) -> impl Iterator<Item = (String, Value)> {
    let defaults = defaults.iter().filter(|(name, _)| !own.contains_key(*name));
    defaults
        .chain(own)
        .filter_map(|(name, value)| Some((name.clone(), value.clone()?)))
}

/// What a graph or a subgraph has declared itself, which holds again when it is reopened.
#[derive(Default)]
struct Subgraph {
    node_defaults: Attributes,
    edge_defaults: Attributes,
    /// The nodes that it names, those of subgraphs inside included.
    members: Nodes,
    /// The subgraphs directly inside that have a name.
    named: FxHashMap<String, Box<Subgraph>>,
}

/// An open graph or subgraph, with the defaults that hold between its braces.
#[derive(Default)]
struct Scope {
    depth: usize,
    node_defaults: Rc<Attributes>,
    edge_defaults: Rc<Attributes>,
    own: Subgraph,
}

impl Scope {
    /// The scope of a subgraph inside, whose own defaults are laid over those that hold here.
    fn open(&self, own: Subgraph) -> Self {
        let overlaid = |inherited: &Rc<Attributes>, own: &Attributes| {
            let mut defaults = inherited.clone();
            if !own.is_empty() {
                Rc::make_mut(&mut defaults).extend(own.clone());
            }
            defaults
        };
        Self {
            depth: self.depth + 1,
            node_defaults: overlaid(&self.node_defaults, &own.node_defaults),
            edge_defaults: overlaid(&self.edge_defaults, &own.edge_defaults),
            own,
        }
    }
}

/// An edge, as the statements so far have it.
struct Edge {
    /// The byte at which its first statement starts.
    at: usize,
    ends: [ContainerId; 2],
    defaults: Rc<Attributes>,
    own: Rc<Attributes>,
}

/// What the statements have said so far; later ones can still change attributes.
#[derive(Default)]
struct Graph {
    /// Whether two nodes are joined at most once.
    is_strict: bool,
    /// The byte at which each node is first named, its defaults, and its own attributes.
    nodes: Vec<(usize, Rc<Attributes>, Attributes)>,
    edges: Vec<Edge>,
    /// The position of the edge between two nodes: of the only one in a strict graph, else of that
    /// with a key.
    joined: FxHashMap<([ContainerId; 2], Option<Value>), usize>,
    /// How many edges and attributes groups and defaults stand for so far.
    expanded: usize,
    expanded_max: usize,
    /// The same with the attributes that are written out.
    kept: usize,
}

impl Graph {
    /// Counts edges and attributes that the statement at `at` stands for. Fails when there are too
    /// many.
    fn count(&mut self, more: usize, at: usize) -> Result<(), ParseError> {
        self.expanded = self.expanded.saturating_add(more);
        if self.expanded <= self.expanded_max {
            return self.keep(more, at);
        }
        let amount = format!("more than {} edges and attributes", self.expanded_max);
        Err(ParseError::new(
            at,
            format!("subgraphs and defaults expand to {amount}"),
        ))
    }

    /// Counts what must be kept for the statement at `at`. Fails when that is too much.
    fn keep(&mut self, more: usize, at: usize) -> Result<(), ParseError> {
        self.kept += more;
        if self.kept <= MAX_KEPT {
            return Ok(());
        }
        let message = format!(
            "too many attribute values: with subgraphs and defaults expanded, the limit in DOT is \
             {MAX_KEPT}"
        );
        Err(ParseError::new(at, message).with_hint("other formats can have more"))
    }
}

struct Parser<'t> {
    tokens: Tokens<'t>,
    graph: Graph,
    draft: &'t mut Draft,
}

impl Parser<'_> {
    /// The statements between braces.
    fn statements(&mut self, scope: &mut Scope) -> Result<(), ParseError> {
        let open = self.tokens.at;
        if !self.tokens.take("{")? {
            return Err(self.tokens.unexpected("`{`"));
        }
        if scope.depth > MAX_DEPTH {
            return Err(ParseError::new(
                open,
                format!("subgraphs are nested more than {MAX_DEPTH} deep"),
            ));
        }
        while !self.tokens.take("}")? {
            let at = self.tokens.at;
            match self.tokens.next {
                Token::End => {
                    return Err(ParseError::new(
                        open,
                        "the graph that starts here is not closed by `}`",
                    ));
                }
                Token::Symbol(";") => self.tokens.advance()?,
                Token::Symbol("graph") => _ = self.defaults(&mut Rc::default())?,
                Token::Symbol("node") => {
                    let declared = self.defaults(&mut scope.node_defaults)?;
                    scope.own.node_defaults.extend(declared);
                }
                Token::Symbol("edge") => {
                    let declared = self.defaults(&mut scope.edge_defaults)?;
                    scope.own.edge_defaults.extend(declared);
                }
                Token::Symbol("subgraph" | "{") => {
                    let nodes = self.end(scope)?;
                    self.edges(at, nodes, scope)?;
                }
                _ => self.named_statement(scope)?,
            }
        }
        Ok(())
    }

    /// A statement that starts with a name: an attribute of the graph, nodes, or edges from
    /// nodes.
    fn named_statement(&mut self, scope: &mut Scope) -> Result<(), ParseError> {
        let at = self.tokens.at;
        let name = self
            .tokens
            .take_id()?
            .ok_or_else(|| self.tokens.unexpected("a node, an edge or `}`"))?;
        if self.tokens.take("=")? {
            return self.tokens.id("a value").map(drop);
        }
        let nodes = self.node_list(&name, at, scope)?;
        if self.tokens.is(&["--", "->"]) {
            return self.edges(at, nodes, scope);
        }
        let attributes = self.attributes()?;
        self.graph
            .count((nodes.len() - 1).saturating_mul(attributes.len()), at)?;
        for node in nodes {
            let (.., own) = &mut self.graph.nodes[node.index()];
            if own.is_empty() {
                // This takes no spare capacity.
                *own = attributes.clone();
            } else {
                own.extend(attributes.clone());
            }
        }
        Ok(())
    }

    /// A keyword with attributes, which are added to these defaults and returned.
    fn defaults(&mut self, defaults: &mut Rc<Attributes>) -> Result<Attributes, ParseError> {
        let at = self.tokens.at;
        self.tokens.advance()?;
        if !self.tokens.is(&["["]) {
            let hint = "in quotes, `graph`, `node` and `edge` are names";
            return Err(self.tokens.unexpected("`[` with defaults").with_hint(hint));
        }
        let attributes = self.attributes()?;
        self.graph.count(defaults.len(), at)?;
        Rc::make_mut(defaults).extend(attributes.clone());
        Ok(attributes)
    }

    /// What follows the first end of an edge statement: the other ends, and attributes; or nothing.
    fn edges(&mut self, at: usize, first: Nodes, scope: &mut Scope) -> Result<(), ParseError> {
        let (kind, sign) = if self.draft.directed {
            ("digraph", "->")
        } else {
            ("graph", "--")
        };
        let mut ends = vec![first];
        while self.tokens.take(sign)? {
            self.draft.check_edges(ends.len(), self.tokens.at)?;
            ends.push(self.end(scope)?);
        }
        if self.tokens.is(&["--", "->"]) {
            return Err(ParseError::new(
                self.tokens.at,
                format!("the edges of a `{kind}` are written `{sign}`"),
            ));
        }
        // Attributes after a subgraph without edges have no effect in Graphviz either.
        let own = Rc::new(self.attributes()?);
        let key = own.get("key").cloned().flatten();
        let graph = &mut self.graph;
        let defaults = &scope.edge_defaults;
        for (from, to) in ends.iter().tuple_windows() {
            let values = from
                .len()
                .saturating_mul(to.len())
                .saturating_mul(1 + defaults.len() + own.len());
            // The text itself has one edge with its attributes.
            graph.count(values.saturating_sub(1 + own.len()), at)?;
            for (&from, &to) in iproduct!(from, to) {
                let pair = if self.draft.directed || from <= to {
                    [from, to]
                } else {
                    [to, from]
                };
                let new = graph.edges.len();
                let edge = if graph.is_strict {
                    *graph.joined.entry((pair, None)).or_insert(new)
                } else if key.is_some() {
                    *graph.joined.entry((pair, key.clone())).or_insert(new)
                } else {
                    new
                };
                if edge == new {
                    self.draft.check_edges(new + 1, at)?;
                    graph.edges.push(Edge {
                        at,
                        ends: [from, to],
                        defaults: defaults.clone(),
                        own: own.clone(),
                    });
                } else {
                    graph.count(graph.edges[edge].own.len(), at)?;
                    Rc::make_mut(&mut graph.edges[edge].own).extend(Attributes::clone(&own));
                }
            }
        }
        Ok(())
    }

    /// A list of nodes, or the nodes of a subgraph with or without a name.
    fn end(&mut self, scope: &mut Scope) -> Result<Nodes, ParseError> {
        let at = self.tokens.at;
        if !self.tokens.is(&["subgraph", "{"]) {
            let name = self.tokens.id("a node or a subgraph")?;
            return self.node_list(&name, at, scope);
        }
        let name = if self.tokens.take("subgraph")? {
            self.tokens.take_id()?
        } else {
            None
        };
        let earlier = name
            .as_deref()
            .and_then(|name| scope.own.named.remove(name));
        let is_reopened = earlier.is_some();
        let mut inner = scope.open(earlier.map(|it| *it).unwrap_or_default());
        if is_reopened {
            let copied = inner.node_defaults.len() + inner.edge_defaults.len();
            self.graph.count(copied, at)?;
        }
        self.statements(&mut inner)?;
        let members = inner.own.members.clone();
        scope.own.members.extend(&members);
        if let Some(name) = name {
            self.graph.count(members.len(), at)?;
            self.graph.keep(KEPT_PER_SUBGRAPH, at)?;
            scope
                .own
                .named
                .insert(name.into_owned(), Box::new(inner.own));
        }
        Ok(members)
    }

    /// The node of a name that was just read at a byte, and those that follow it after commas.
    fn node_list(
        &mut self,
        first: &str,
        at: usize,
        scope: &mut Scope,
    ) -> Result<Nodes, ParseError> {
        let mut nodes = Nodes::from([self.node(first, at, scope)?]);
        while self.tokens.take(",")? {
            let at = self.tokens.at;
            let name = self.tokens.id("a node")?;
            nodes.insert(self.node(&name, at, scope)?);
        }
        Ok(nodes)
    }

    /// The node of a name that was just read, with the port behind it. A new node has the defaults
    /// that hold here.
    fn node(
        &mut self,
        name: &str,
        at: usize,
        scope: &mut Scope,
    ) -> Result<ContainerId, ParseError> {
        for _ in 0..2 {
            if self.tokens.take(":")? {
                self.tokens.id("a port")?;
            }
        }
        let node = self.draft.node(name, at)?;
        if node.index() == self.graph.nodes.len() {
            self.graph
                .nodes
                .push((at, scope.node_defaults.clone(), Attributes::new()));
        }
        scope.own.members.insert(node);
        Ok(node)
    }

    /// Any number of lists of attributes, in brackets.
    fn attributes(&mut self) -> Result<Attributes, ParseError> {
        let mut attributes = Attributes::new();
        while self.tokens.take("[")? {
            while !self.tokens.take("]")? {
                if attributes.len() == MAX_KEYS {
                    return Err(too_many_keys(self.tokens.at));
                }
                self.graph.keep(1, self.tokens.at)?;
                let name = self.tokens.id("an attribute or `]`")?;
                if !self.tokens.take("=")? {
                    return Err(self
                        .tokens
                        .unexpected(&format!("`=` and the value of `{name}`")));
                }
                attributes.insert(
                    name.into_owned(),
                    untyped::value(&self.tokens.id("a value")?, self.draft),
                );
                if self.tokens.is(&[",", ";"]) {
                    self.tokens.advance()?;
                }
            }
        }
        attributes.shrink_to_fit();
        Ok(attributes)
    }
}
