//! The scenario as it is recorded with a run, so that running it again gives the same result.
//!
//! - Without overrides and without a graph file it is the text that was read, including comments.
//! - Otherwise it is the edited document, below comments that say what was changed. A graph from a
//!   file is written into it, so that the copy does not depend on other files. Graphs of more than
//!   [`MAX_INLINED`] nodes and edges, or with very many attributes, would make the copy too large
//!   to read; these stay in their files, as do graphs with an edge attribute called `from`, `to`
//!   or `directed`, and robots. Files are named by their absolute paths, so that the text works
//!   from any folder.
//!
//! For the folder of a run, [`standalone`] then copies these files, and adds the settings that the
//! run has derived, such as its transport.

mod first_format;
mod inputs;

use std::io;
use std::path::Path;

use huddle_problem::diagnostic::escaped;
use huddle_problem::model::{Container, Value};
use huddle_problem::plan::Plan;

use super::Specs;
use super::context::Context;
use super::overrides::{self, Edit, Overrides};
use super::tree::{self, Content, Node};
use super::{rewrite, strategy_file, writing};

pub(crate) use first_format::migrated;
pub use inputs::{shareable_text, shareable_warnings, without_folders};

/// Nodes and edges that are written into the copy.
const MAX_INLINED: usize = 100_000;

/// The maximum number of attribute values that are written into the copy. With its key, each counts
/// twice towards the limit of a document.
const MAX_INLINED_VALUES: usize = 1_000_000;

/// Mappings whose keys are values and not names; `*` is any key.
const KEYED_BY_VALUE: [&[&str]; 8] = [
    &["mapping"],
    &["workload", "jobs", "*", "mapping"],
    &["container", "attributes", "*", "choice"],
    &["container", "edge_attributes", "*", "choice"],
    &["workload", "generate", "demand", "*", "choice"],
    &["request", "attributes", "*", "choice"],
    &["validate", "max_incoming_edges"],
    &["validate", "max_incoming_rank"],
];

/// The text to record.
pub fn write(
    text: &str,
    mut root: Node,
    edits: &[Edit],
    folder: &Path,
    container: &Container,
) -> String {
    let file = root
        .get("container")
        .and_then(|section| section.get("file"))
        .cloned();
    let mut names_others = make_absolute(&mut root, folder);
    for name in strategy_file::names_mut(&mut root) {
        *name = absolute(Path::new(name));
        names_others = true;
    }
    if edits.is_empty() && file.is_none() && !names_others {
        return text.to_owned();
    }
    let mut head = writing::lines(
        "# changed by ",
        edits.iter().map(|edit| escaped(&edit.label)),
    );
    if let Some(Content::Text(path)) = file.map(|node| node.content) {
        head += &format!("# container read from file {}\n", escaped(&path));
        inline(&mut root, container);
    }
    for path in &KEYED_BY_VALUE {
        spell_values(&mut root, path);
    }
    match tree::write(&root) {
        Ok(document) => head + &document,
        Err(error) => format!("{head}# the changed document cannot be written: {error}\n{text}"),
    }
}

/// Copies the files that a plan names into the folder of its run. Returns the scenario that names
/// the copies, with these fields set as by [`with_settings`].
///
/// # Errors
/// When a file cannot be copied; the error names it.
pub fn standalone(
    plan: &Plan,
    settings: Vec<(String, String)>,
    folder: &Path,
) -> io::Result<String> {
    let text = &*plan.source;
    let Some(before) = parse(text) else {
        return Ok(text.to_owned());
    };
    let mut after = before.clone();
    set(&mut after, text, settings);
    inputs::copy(&mut after, plan, folder)?;
    let text = rewritten(text, &before, after);
    let (head, document) = text.split_at(head_of(&text).len());
    Ok(without_folders(head, plan) + document)
}

/// The text of a scenario with these fields set, given as for `--set`. Comments and layout stay if
/// the text can be changed in place. A text that is no scenario stays as it is.
pub fn with_settings(text: &str, settings: Vec<(String, String)>) -> String {
    let Some(before) = parse(text) else {
        return text.to_owned();
    };
    let mut after = before.clone();
    set(&mut after, text, settings);
    rewritten(text, &before, after)
}

fn parse(text: &str) -> Option<Node> {
    let root = tree::parse(text, 0).ok();
    root.filter(|root| !root.entries().is_empty())
}

fn set(root: &mut Node, text: &str, settings: Vec<(String, String)>) {
    let edits = Overrides {
        set: settings,
        ..Overrides::default()
    }
    .edits();
    let labels = edits.iter().map(|edit| edit.label.clone());
    let context = Context::new(Path::new(""), text, labels);
    overrides::apply(root, &edits, &Specs::default(), &context);
}

/// The text of a changed document.
fn rewritten(text: &str, before: &Node, mut after: Node) -> String {
    if let Ok(rewritten) = rewrite::rewrite_to(text, before, &after) {
        return rewritten;
    }
    for path in &KEYED_BY_VALUE {
        spell_values(&mut after, path);
    }
    tree::write(&after).map_or_else(|_| text.to_owned(), |document| head_of(text) + &document)
}

/// The leading comments, which say what options have changed.
fn head_of(text: &str) -> String {
    let lines = text.split_inclusive('\n');
    lines.take_while(|line| line.starts_with('#')).collect()
}

/// Gives the absolute paths of files that exist beside the scenario. Returns whether there are any.
fn make_absolute(root: &mut Node, folder: &Path) -> bool {
    let mut has_changed = false;
    for name in file_names(root, "") {
        let file = folder.join(&*name);
        if Path::new(name).is_relative() && file.is_file() {
            *name = absolute(&file);
            has_changed = true;
        }
    }
    has_changed
}

/// The texts below a node that name files. `section` is the key of the node.
fn file_names<'n>(node: &'n mut Node, section: &str) -> Vec<&'n mut String> {
    let mut names = Vec::new();
    match &mut node.content {
        Content::Map(entries) => {
            for (key, value) in entries {
                let is_file = matches!(
                    (section, key.text.as_str()),
                    ("container" | "request" | "workload" | "trace", "file")
                        | ("request", "scores")
                        | ("routes", "map" | "distances" | "times")
                        | ("map", "file")
                        | ("credits", "learned")
                );
                if !is_file || value.is_nested() {
                    names.extend(file_names(value, &key.text));
                } else if let Content::Text(name) = &mut value.content {
                    names.push(name);
                }
            }
        }
        Content::List(items) => {
            names.extend(items.iter_mut().flat_map(|item| file_names(item, section)));
        }
        _ => {}
    }
    names
}

/// The absolute form of a path, if it can be found.
pub(super) fn absolute(path: &Path) -> String {
    std::path::absolute(path)
        .as_deref()
        .unwrap_or(path)
        .display()
        .to_string()
}

/// Spells the keys under a path as values are written. All other keys are written as names, which
/// keep their spelling.
fn spell_values(node: &mut Node, path: &[&str]) {
    let Content::Map(entries) = &mut node.content else {
        return;
    };
    for (key, value) in entries {
        match path {
            [] if let Some(spelled) = key.scalar.as_ref().and_then(Content::spelled) => {
                key.text = spelled;
            }
            [first, rest @ ..] if *first == "*" || key.text == *first => spell_values(value, rest),
            _ => {}
        }
    }
}

/// Writes the graph in place of the name of its file, if it fits.
fn inline(root: &mut Node, container: &Container) {
    // The graph of robots does not tell all: their `range` may follow them, and their degrees place
    // the tasks.
    if root.get("routes").is_some() {
        return;
    }
    let Some(section) = root.get_mut("container") else {
        return;
    };
    if fits_inline(container) {
        // Shortcuts and walks are sampled from this seed, too.
        let seed = section.get("seed").map(|seed| ("seed", seed.clone()));
        section.content = Node::map(inlined(container).into_iter().chain(seed)).content;
    }
}

/// Whether a graph can be written into a scenario: it is small enough, and no edge has an attribute
/// whose name means something else there.
pub(super) fn fits_inline(container: &Container) -> bool {
    let of_edges = || {
        container
            .edges()
            .iter()
            .flat_map(|edge| edge.attributes.iter())
            .map(|(name, value)| (name.as_str(), value))
    };
    let of_nodes = |name| container.values(name).map(move |(_, value)| (name, value));
    let values = || container.attributes().flat_map(of_nodes).chain(of_edges());
    let ends = container
        .edges()
        .iter()
        .flat_map(|edge| [edge.from, edge.to]);
    let names = container
        .nodes()
        .chain(ends)
        .map(|node| container.name(node).len());
    let bytes = names.chain(values().map(|(name, value)| name.len() + value.to_string().len()));
    container.len() + container.edges().len() <= MAX_INLINED
        && values().count() <= MAX_INLINED_VALUES
        // Quotes and indentation take space too.
        && bytes.sum::<usize>() as u64 <= crate::source::MAX_BYTES / 4
        && !of_edges().any(|(name, _)| ["from", "to", "directed"].contains(&name))
}

fn inlined(container: &Container) -> [(&'static str, Node); 2] {
    let scalar = |value: &Value| Node::new(value.into());
    let nodes = container.nodes().map(|id| {
        let attributes = container
            .attributes()
            .filter_map(|name| Some((name, scalar(container.attribute(id, name)?))));
        (container.name(id), Node::map(attributes))
    });
    let edges = container.edges().iter().map(|edge| {
        let ends = [("from", edge.from), ("to", edge.to)];
        let ends = ends.map(|(key, end)| {
            (
                key,
                Node::new(Content::Text(container.name(end).to_owned())),
            )
        });
        let directed = edge
            .directed
            .then(|| ("directed", Node::new(Content::Boolean(true))));
        let attributes = edge
            .attributes
            .iter()
            .map(|(name, value)| (name.as_str(), scalar(value)));
        Node::map(ends.into_iter().chain(directed).chain(attributes))
    });
    [
        ("nodes", Node::map(nodes)),
        ("edges", Node::new(Content::List(edges.collect()))),
    ]
}
