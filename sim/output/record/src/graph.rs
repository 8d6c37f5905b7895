//! `graph.json`: the container and request graphs by name, so that charts need only the run's
//! folder.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;

use huddle_problem::model::{
    Amount, Condition, ContainerId, Instance, Necessity, RequestNode, TYPE_ATTRIBUTE, UNLIMITED,
    Value, WHOLE,
};
use huddle_problem::plan::Nanos;
use itertools::Itertools;

use crate::FileError;
use crate::file::{ReadError, read_json, write_file};
use crate::recording::{GraphNode, GraphRecord, LinkResource, ProblemRecord};
use crate::summary::Summary;

impl GraphRecord {
    /// Name of the file in the run's folder.
    pub const FILE_NAME: &str = "graph.json";

    /// Maximum number of container nodes; a larger graph is not recorded.
    pub const MAX_NODES: usize = 200_000;

    /// Maximum number of failures of links; later ones are not recorded.
    pub const MAX_CUTS: usize = 20_000;

    /// The record of an instance; `None` if its container has more than [`GraphRecord::MAX_NODES`]
    /// nodes.
    pub fn of(instance: &Instance) -> Option<Self> {
        (instance.container.len() <= Self::MAX_NODES).then(|| Self {
            container: instance
                .container
                .nodes()
                .map(|node| container_node(instance, node))
                .collect(),
            container_edges: instance
                .container
                .edges()
                .iter()
                .map(|edge| (edge.from.0, edge.to.0))
                .collect(),
            container_shortcuts: instance
                .container
                .shortcuts()
                .map(|(from, to)| (from.0, to.0))
                .collect(),
            cuts: Vec::new(),
            request: instance
                .request
                .nodes
                .iter()
                .map(|node| request_node(instance, node))
                .collect(),
            request_edges: instance
                .request
                .edges
                .iter()
                .map(|edge| (edge.from.0, edge.to.0))
                .collect(),
            deciding_attributes: deciding_attributes(instance),
            link_resources: LinkResource::all_of(instance),
            problems: Vec::new(),
            end_points: instance
                .container
                .nodes()
                .filter_map(|node| {
                    let end = instance.robot(instance.container.host(node))?.end?;
                    Some((node.0, [end.x, end.y]))
                })
                .collect(),
        })
    }

    /// The edges of the container, and then its shortcuts.
    pub fn links(&self) -> impl Iterator<Item = (u32, u32)> {
        self.container_edges
            .iter()
            .chain(&self.container_shortcuts)
            .copied()
    }

    /// The ends of each link that fails, the lower one first, from when it is down, and until when.
    /// Parallel edges are one link.
    pub fn cut_links(&self) -> impl Iterator<Item = ((u32, u32), u64, Option<u64>)> {
        let cuts = self.cuts.iter().filter_map(|&(link, from, until)| {
            let shortcut = || {
                self.container_shortcuts
                    .get(link - self.container_edges.len())
            };
            let &(one, other) = self.container_edges.get(link).or_else(shortcut)?;
            Some(((one.min(other), one.max(other)), from, until))
        });
        cuts.collect::<BTreeSet<_>>().into_iter()
    }

    /// The ends of the links that are down at the end of the run.
    pub fn links_down(&self) -> Vec<(u32, u32)> {
        self.cut_links()
            .filter(|(.., until)| until.is_none())
            .map(|(ends, ..)| ends)
            .collect()
    }

    /// Writes the graphs as compact JSON.
    ///
    /// # Errors
    /// When the file cannot be written; the error names it.
    pub fn write(&self, folder: &Path) -> io::Result<()> {
        write_file(&folder.join(Self::FILE_NAME), |file| {
            writeln!(file, "{}", serde_json::to_string(self)?)
        })
    }

    /// The warning to the user if the graph is too large to be recorded.
    pub fn warning(nodes: usize) -> Option<String> {
        let file = Self::FILE_NAME;
        let most = Self::MAX_NODES;
        (nodes > most).then(|| {
            format!(
                "{file} is left out: the container has {nodes} nodes, at most {most} are recorded"
            )
        })
    }

    /// Reads the graphs of the run with this summary.
    pub(crate) fn read(path: &Path, summary: &Summary) -> Result<Self, ReadError> {
        let graph: Self = read_json(path)?;
        let checked = graph.check(summary.nodes, summary.request_nodes_named());
        checked.map_err(|reason| ReadError {
            path: path.to_owned(),
            reason,
        })?;
        Ok(graph)
    }

    /// Checks that the graphs have these numbers of nodes, and that no edge names another one.
    fn check(&self, nodes: usize, requests: usize) -> Result<(), FileError> {
        let found = (self.container.len(), self.request.len());
        if found != (nodes, requests) {
            return Err(FileError::GraphSize {
                found,
                expected: (nodes, requests),
            });
        }
        let graphs = [
            ("container edge", &self.container, &self.container_edges),
            ("shortcut", &self.container, &self.container_shortcuts),
            ("request edge", &self.request, &self.request_edges),
        ];
        for (kind, nodes, edges) in graphs {
            if let Some(&(from, to)) = edges
                .iter()
                .find(|(from, to)| (*from).max(*to) as usize >= nodes.len())
            {
                return Err(FileError::DanglingEdge { kind, from, to });
            }
        }
        Ok(())
    }
}

impl ProblemRecord {
    /// The records of `problems`, each of which gives way to the next one at its time in `changes`.
    /// Empty if there is no change.
    pub fn all_of(problems: &[Arc<Instance>], changes: &[Nanos]) -> Vec<Self> {
        if changes.is_empty() {
            return Vec::new();
        }
        let mut records = vec![Self::unchanged(0, &problems[0])];
        for (at, pair) in changes.iter().zip(problems.windows(2)) {
            let before = &pair[0];
            let after = &pair[1];
            let mut record = Self::unchanged(*at, after);
            for node in after.container.nodes() {
                if has_changed(before, after, node) {
                    record.nodes.insert(node.0, container_node(after, node));
                    let at_start = records[0].nodes.entry(node.0);
                    at_start.or_insert_with(|| container_node(before, node));
                }
            }
            records.push(record);
        }
        records
    }

    fn unchanged(at: Nanos, problem: &Instance) -> Self {
        let nodes = problem.request.nodes.iter().zip(0..);
        let unrequested = nodes.filter(|(node, _)| !node.is_requested());
        Self {
            at: at / 1_000,
            unrequested: unrequested.map(|(_, position)| position).collect(),
            nodes: BTreeMap::new(),
        }
    }
}

/// The attributes that conditions name, and then those that `credits` reads.
fn deciding_attributes(instance: &Instance) -> Vec<String> {
    let named = instance.conditions.iter().filter_map(|it| match it {
        Condition::Attribute(condition) => Some(&*condition.attribute),
        Condition::Composition(condition) => condition.composition.attribute(),
    });
    let read = instance.credits.iter().flat_map(|it| it.attributes());
    let known: BTreeSet<&str> = instance.container.attributes().collect();
    let all = named.chain(read.map(String::as_str)).unique();
    let all = all.filter(|name| known.contains(name));
    all.map(str::to_owned).collect()
}

fn has_changed(before: &Instance, after: &Instance, node: ContainerId) -> bool {
    let mut names = before
        .container
        .attributes()
        .chain(after.container.attributes());
    names
        .any(|name| before.container.attribute(node, name) != after.container.attribute(node, name))
}

impl LinkResource {
    /// The resources of the links of a problem, including links that have failed.
    pub fn all_of(instance: &Instance) -> Vec<Self> {
        let in_units = |amount: u64| amount as f64 / WHOLE as f64;
        let mut resources = Vec::new();
        for (position, name) in instance.container.link_resources().iter().enumerate() {
            let capacities = instance.container.edges().iter().map(|edge| {
                let amount = edge.attributes.get(name).map_or(0, Value::amount);
                (amount < UNLIMITED).then(|| in_units(amount))
            });
            let edges = instance.request.edges.iter();
            resources.push(Self {
                name: name.to_string(),
                capacities: capacities.collect(),
                demands: edges.map(|it| in_units(it.demand_of(position))).collect(),
            });
        }
        resources
    }
}

fn container_node(instance: &Instance, node: ContainerId) -> GraphNode {
    let container = &instance.container;
    let rank = container
        .attribute(node, "rank")
        .and_then(Value::number)
        .filter(|rank| rank.is_finite());
    GraphNode {
        name: container.name(node).to_owned(),
        kind: container
            .kind(node)
            .map(Value::to_string)
            .unwrap_or_default(),
        rank,
        attributes: container
            .attributes()
            .filter(|name| *name != TYPE_ATTRIBUTE && (*name != "rank" || rank.is_none()))
            .filter_map(|name| Some((name.to_owned(), json(container.attribute(node, name)?))))
            .collect(),
    }
}

fn json(value: &Value) -> serde_json::Value {
    match value {
        Value::Integer(number) => (*number).into(),
        Value::Float(number) => (*number).into(),
        Value::Text(text) => (&**text).into(),
        Value::Boolean(flag) => (*flag).into(),
    }
}

fn request_node(instance: &Instance, node: &RequestNode) -> GraphNode {
    let own = node.attributes.iter();
    let mut attributes: Vec<_> = own
        .map(|(name, value)| (name.clone(), json(value)))
        .collect();
    for (position, resource) in instance.resources.iter().enumerate() {
        let demand = match node.demand.get(position) {
            None | Some(Amount::Fixed(0)) => continue,
            Some(Amount::Fixed(amount)) => (*amount as f64 / WHOLE as f64).into(),
            Some(Amount::Formula(formula)) => formula.source().into(),
            Some(Amount::ByNode(_)) => "by node".into(),
        };
        // The name of the resource stands for the demand, unless an attribute has it.
        let name = &resource.name;
        match node.attribute(name) {
            None => attributes.push((name.to_string(), demand)),
            Some(own) if own.number() == serde_json::Value::as_f64(&demand) => {}
            Some(_) => attributes.push((format!("demand.{name}"), demand)),
        }
    }
    match node.necessity {
        Necessity::Required => attributes.push(("required".to_owned(), true.into())),
        Necessity::Normal => {}
        Necessity::Optional => attributes.push(("optional".to_owned(), true.into())),
    }
    GraphNode {
        name: node.name.to_string(),
        kind: node.kind.to_string(),
        rank: None,
        attributes: attributes.into_iter().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_samples as samples;

    #[test]
    fn a_graph_reads_back_as_it_was_recorded() {
        let folder = tempfile::tempdir().unwrap();
        let instance = samples::instance();
        GraphRecord::of(&instance)
            .unwrap()
            .write(folder.path())
            .unwrap();
        let text = std::fs::read_to_string(folder.path().join(GraphRecord::FILE_NAME)).unwrap();
        let graph: GraphRecord = serde_json::from_str(&text).unwrap();
        assert_eq!(Some(&graph), GraphRecord::of(&instance).as_ref());
        let first = &graph.container[0];
        assert_eq!(
            (&*first.name, &*first.kind, first.rank),
            ("A", "a", Some(2.0))
        );
        let recorded: Vec<&str> = first.attributes.keys().map(String::as_str).collect();
        let others = instance
            .container
            .attributes()
            .filter(|name| !["type", "rank"].contains(name));
        assert_eq!(recorded, others.collect::<Vec<_>>());
        assert_eq!(graph.container_edges, [(0, 1), (1, 2)]);
    }

    #[test]
    fn a_container_that_is_too_large_is_left_out_with_a_warning() {
        assert_eq!(GraphRecord::warning(GraphRecord::MAX_NODES), None);
        let warning = GraphRecord::warning(GraphRecord::MAX_NODES + 1).unwrap();
        assert_eq!(
            warning,
            "graph.json is left out: the container has 200001 nodes, at most 200000 are recorded"
        );
    }
}
