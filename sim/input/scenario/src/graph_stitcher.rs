//! Imports the files of graph_stitcher (github.com/tmetsch/graph_stitcher) as one scenario. The
//! strategy `classic_sync` is that tool's bidding, and `classic` its rule with real delays.
//!
//! ```text
//! container.json ──▶ import (any format of graphs) ──┐
//! request.json   ──▶ import                        ──┤
//! stitch.json    ──▶ literal ──▶ mapping           ──┼──▶ Instance ──▶ text ──▶ read back
//! conditions     ──▶ literal ──▶ conditions        ──┘
//! ```
//!
//! The mapping is a dictionary from request types to container types. The conditions are the
//! dictionary that is passed to `stitch()`, as Python or JSON, with or without a variable name
//! before it. Nothing is evaluated: both become sections of a scenario, which are read as if they
//! were written in one, but for the places of errors.
//!
//! What a scenario cannot express becomes a warning and a comment at the top of the text.

mod conditions;

#[cfg(test)]
mod tests;

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use crate::Specs;
use huddle_problem::diagnostic::{Diagnostic, Diagnostics, TextPosition, escaped, quoted};
use huddle_problem::model::{Condition, Container, Instance, Request, TYPE_ATTRIBUTE, Tender};

use super::context::{Context, FieldLocation};
use super::import::scanner::{ParseError, Scanner, locator};
use super::import::{self, Format, Options, literal};
use super::schema::{BuiltContainer, read_problem};
use super::tree::{Content, Key, Mark, Node};
use super::{located, recorded, source, writing};

/// The files of one problem.
#[derive(Clone, Debug)]
pub struct Files {
    /// The container graph.
    pub container: PathBuf,
    /// The request graph.
    pub request: PathBuf,
    /// Which request type is stitched to which container types.
    pub mapping: PathBuf,
    /// The conditions, if there are any.
    pub conditions: Option<PathBuf>,
}

/// A scenario made of such files.
#[derive(Clone, Debug)]
pub struct Converted {
    /// The scenario.
    pub text: String,
    /// What could not be carried over, and what means something else here; one sentence each.
    pub warnings: Vec<String>,
}

impl Converted {
    /// Reads the text back as a scenario, and adds the warnings of that.
    pub fn checked(mut self, specs: &Specs) -> Result<Self, Diagnostics> {
        self.warnings
            .extend(writing::read_back(&self.text, specs)?.warnings);
        Ok(self)
    }
}

/// Makes a scenario of this name. Its text was read back as a scenario before it is returned.
///
/// # Errors
/// Everything that is wrong with the files, each with its place.
pub fn convert(files: &Files, name: &str, specs: &Specs) -> Result<Converted, Diagnostics> {
    let mut found = Vec::new();
    let mut warnings = Vec::new();
    let [container, graph] =
        [(&files.container, false), (&files.request, true)].map(|(path, is_request)| {
            // Files of no known extension are read as JSON, which the tool takes.
            let format = Format::from_extension(path).or(Some(Format::NodeLinkJson));
            let options = Options {
                is_request,
                ..Options::default()
            };
            let imported = import::read(path, format, &options)
                .map_err(|diagnostics| found.extend(diagnostics))
                .ok()?;
            warnings.extend(
                imported
                    .warnings
                    .iter()
                    .map(|warning| format!("{}: {warning}", path.display())),
            );
            Some(imported.builder.build())
        });
    // The position of a file here is the origin of its values.
    let paths = [
        Some(&files.request),
        Some(&files.mapping),
        files.conditions.as_ref(),
    ];
    let mut read = |path: &Path| {
        source::read_text_up_to(path, import::MAX_FILE_BYTES)
            .map_err(|diagnostic| found.push(diagnostic))
    };
    let [request, mapping, conditions] = paths.map(|path| path.and_then(|path| read(path).ok()));
    let context = Context::of_files(paths.into_iter().flatten().cloned());
    let request = graph
        .as_ref()
        .map(|graph| request_section(graph, &request.unwrap_or_default()));
    let mut mapping = mapping.and_then(|text| parse(&text, 0, 1, &context));
    if let Some((mapping, graph)) = mapping.as_mut().zip(graph.as_ref()) {
        for kind in add_unmapped_types(mapping, graph) {
            warnings.push(format!(
                "{}: the request type {} has no mapping, so its nodes stay unstitched",
                files.mapping.display(),
                quoted(&kind)
            ));
        }
    }
    let conditions = conditions.and_then(|text| conditions::read(&text, 2, &context));
    let built = container.map(BuiltContainer::from);
    let problem = read_problem(
        &document(request, mapping.clone(), conditions),
        built.as_ref(),
        &context,
    );
    found.extend(context.finish().0);
    let (Some((request, conditions)), Some(built), Some(graph), Some(mapping), []) =
        (problem, built, graph, mapping, &found[..])
    else {
        return Err(located(found, Path::new(""), ""));
    };
    warnings.extend(left_out(files, &graph, &request, &mapping));
    let instance = Instance {
        container: built.container,
        tender: Tender {
            request,
            conditions,
            ..Tender::default()
        },
    };
    warnings.extend(
        instance
            .conditions
            .iter()
            .filter_map(|each| conditions::difference(each, &instance)),
    );
    let text = write(name, files, &instance, &mut warnings);
    Converted { text, warnings }.checked(specs)
}

/// The conditions that a text states in the tool's notation, on a request and a container; `file`
/// names it in diagnostics.
///
/// # Errors
/// Everything that is wrong with the text.
pub fn parse_conditions(
    text: &str,
    file: &Path,
    request: &Request,
    container: &Container,
) -> Result<Vec<Condition>, Vec<Diagnostic>> {
    let context = Context::of_files([file.to_owned()]);
    let section = |text: String, key| crate::tree::parse(&text, 0).ok()?.get(key).cloned();
    let nodes = section(writing::request(request), "request");
    let mapping = section(writing::mapping(request), "mapping");
    let document = document(nodes, mapping, conditions::read(text, 0, &context));
    let problem = read_problem(&document, Some(&container.clone().into()), &context);
    let (found, _) = context.finish();
    problem
        .map(|(_, conditions)| conditions)
        .filter(|_| found.is_empty())
        .ok_or(found)
}

/// Maps the request types that the mapping omits to no container type, and returns them.
/// graph_stitcher skips such nodes.
fn add_unmapped_types(mapping: &mut Node, request: &Container) -> Vec<String> {
    let Content::Map(entries) = &mut mapping.content else {
        return Vec::new();
    };
    let spelled = |key: &Key| match key.scalar.as_ref().and_then(Content::value) {
        Some(value) => value.to_string(),
        None => key.text.clone(),
    };
    let mut mapped: HashSet<String> = entries.iter().map(|(key, _)| spelled(key)).collect();
    let types = request
        .values(TYPE_ATTRIBUTE)
        .map(|(_, kind)| kind.to_string());
    let unmapped: Vec<String> = types.filter(|kind| mapped.insert(kind.clone())).collect();
    for kind in &unmapped {
        entries.push((Key::new(kind), Node::new(Content::List(Vec::new()))));
    }
    unmapped
}

/// A scenario with those of these sections that are there.
fn document(request: Option<Node>, mapping: Option<Node>, conditions: Option<Node>) -> Node {
    let sections = [
        ("request", request),
        ("mapping", mapping),
        ("conditions", conditions),
    ];
    Node::map(
        sections
            .into_iter()
            .filter_map(|(key, section)| Some((key, section?))),
    )
}

/// The value of Python that starts at a byte of a text, with marks of this origin; or a diagnostic.
fn parse(text: &str, at: usize, origin: u16, context: &Context) -> Option<Node> {
    let place = locator(text);
    let mark = |at| {
        let TextPosition { line, column } = place(at);
        Mark {
            origin,
            line: line as u32,
            column: column as u32,
            ..Mark::default()
        }
    };
    let refuse = |ParseError {
                      at,
                      field,
                      message,
                      hint,
                  }| {
        context.refuse(
            &FieldLocation {
                mark: mark(at.unwrap_or(0)),
                field,
            },
            message,
            hint,
        );
    };
    literal::parse(Scanner { text, at }, &mark)
        .map_err(refuse)
        .ok()
}

/// The section `request` of a graph. Its nodes stand where the text has them, if it is JSON.
fn request_section(graph: &Container, text: &str) -> Node {
    let marks = node_marks(text).unwrap_or_default();
    let nodes = graph.nodes().map(|node| {
        let mark = marks.get(graph.name(node)).copied().unwrap_or_default();
        let entry = |key: &str, content| {
            (
                Key {
                    mark,
                    ..Key::new(key)
                },
                Node { content, mark },
            )
        };
        let kind = graph
            .kind(node)
            .map(|kind| entry(TYPE_ATTRIBUTE, kind.into()));
        entry(graph.name(node), Content::Map(kind.into_iter().collect()))
    });
    let name = |node| Node::new(Content::Text(graph.name(node).to_owned()));
    let edges = graph
        .edges()
        .iter()
        .map(|edge| Node::new(Content::List(vec![name(edge.from), name(edge.to)])));
    Node::map([
        ("nodes", Node::new(Content::Map(nodes.collect()))),
        ("edges", Node::new(Content::List(edges.collect()))),
    ])
}

/// Where the nodes stand in node-link JSON, by id; `None` for any other text.
fn node_marks(text: &str) -> Option<HashMap<String, Mark>> {
    let root = parse(text, 0, 0, &Context::of_files([PathBuf::new()]))?;
    let Content::List(nodes) = &root.get("nodes")?.content else {
        return None;
    };
    Some(
        nodes
            .iter()
            .filter_map(|node| Some((node.get("id")?.content.spelled()?, node.mark)))
            .collect(),
    )
}

/// Warnings on what the request and the mapping have and a scenario has not.
fn left_out(files: &Files, graph: &Container, request: &Request, mapping: &Node) -> Vec<String> {
    let file = files.request.display();
    let mut warnings = Vec::new();
    for name in graph
        .attributes()
        .filter(|name| *name != TYPE_ATTRIBUTE)
        .map(quoted)
    {
        warnings.push(format!(
            "{file}: the attribute {name} is left out: only the type of a request node is imported"
        ));
    }
    if graph.edges().iter().any(|edge| !edge.attributes.is_empty()) {
        warnings.push(format!(
            "{file}: the attributes of request edges are left out"
        ));
    }
    let Content::Map(kinds) = &mapping.content else {
        return warnings;
    };
    let is_asked = |kind: &Key| {
        request
            .nodes
            .iter()
            .any(|node| node.kind.to_string() == kind.text)
    };
    for (kind, _) in kinds.iter().filter(|(kind, _)| !is_asked(kind)) {
        let file = files.mapping.display();
        let kind = quoted(&kind.text);
        warnings.push(format!(
            "{file}: the type {kind} is left out: no request node has this type"
        ));
    }
    warnings
}

/// The text of the scenario, with comments that say where each section comes from. A container that
/// is too large to edit stays in its file.
fn write(name: &str, files: &Files, instance: &Instance, warnings: &mut Vec<String>) -> String {
    let container = if recorded::fits_inline(&instance.container) {
        writing::container(&instance.container)
    } else {
        let why = "it is very large, or an edge has an attribute `from`, `to` or `directed`";
        warnings.push(format!(
            "the container is not written out, since {why}: the scenario reads it from its file"
        ));
        let format = if Format::from_extension(&files.container).is_some() {
            ""
        } else {
            "  format: node_link\n"
        };
        format!(
            "  file: {}\n{format}",
            writing::text(&recorded::absolute(&files.container))
        )
    };
    let paths = [
        &files.container,
        &files.request,
        &files.mapping,
        &files.conditions.clone().unwrap_or_default(),
    ];
    let [container_file, request_file, mapping_file, conditions_file] =
        paths.map(|path| escaped(&path.display().to_string()));
    let comment = format!(
        "From {conditions_file}. `lg` is called `gt` here. `lt` and `gt` rule nodes out, as in the \
         filters of\ngraph_stitcher. In its bidding they do not, which is `enforce: soft` here."
    );
    let conditions = writing::conditions(&comment, &instance.request, &instance.conditions);
    let request = writing::request(&instance.request);
    let mapping = writing::mapping(&instance.request);
    let changes = writing::lines(
        "# Changed: ",
        warnings.iter().map(|warning| escaped(warning)),
    );
    let title = writing::name(name);
    let softened = conditions::softened(&instance.conditions);
    format!(
        "# Made by `huddle import` of files of graph_stitcher \
         (github.com/tmetsch/graph_stitcher).\n# Run it:   huddle run {name}.yaml\n# Keep it:  \
         huddle test --bless {name}.yaml   (writes what comes out as the section \
         `expect`)\n# Get the result of graph_stitcher's BiddingStitcher:\n#   huddle run \
         {name}.yaml --strategy classic_sync{softened}\n{changes}version: 1\nname: {title}\n\n# The nodes that bid, from \
         {container_file}. Gossip travels on all edges both ways.\ncontainer:\n{container}\n# \
         What is bid on, from {request_file}.\n{request}\n# Request type: container type, from \
         {mapping_file}.\n{mapping}{conditions}\n# The default. `classic` is the bidding rule of \
         graph_stitcher, with real delays.\nbidding: {{strategy: coalition}}\n"
    )
}
