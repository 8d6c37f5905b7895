//! The `stitching` chart: the container graph, laid out as a map or by forces, the request nodes in
//! rows above it, and dotted stitches between them. Nodes are coloured by an attribute that decides,
//! and shaped by type. The paths of request edges are coloured lines along links. With many
//! holders and no request edges, it is a `matrix` instead.

use std::collections::{BTreeMap, BTreeSet};

use huddle_record::{GraphRecord, Recording, Summary};
use indexmap::IndexMap;
use itertools::Itertools;

use super::disruptions;
use super::headline::{flaw, held_elsewhere};
use crate::geometry::point;
use crate::scene::Scene;
use crate::style;
use crate::views::chart::heading;
use crate::wording::{count, counted};

mod coloring;
pub mod container;
mod excerpt;
pub mod labels;
mod matrix;
pub mod request;
pub mod traffic;

use container::{Drawing, Format};
use traffic::Traffic;

/// The size of the container graph in a scene.
fn format(scene: &Scene) -> Format {
    Format {
        whole: 1_500,
        excerpt: 600,
        neighbours: 40,
        size: point(scene.inner_width() - 40.0, scene.width.min(560.0)),
        longest_edge: 130.0,
        stretch: 1.5,
        node_scale: (scene.width / style::WIDTH).sqrt().min(1.0),
    }
}

/// The positions of the container nodes that hold each request node.
pub struct Stitches(pub Vec<Vec<usize>>);

impl Stitches {
    /// From the names of a stitching.
    pub fn of(graph: &GraphRecord, stitching: &IndexMap<String, String>) -> Self {
        Self::with_others(graph, stitching, &IndexMap::new())
    }

    /// The same with the further holders of some request nodes, which follow that of the stitching.
    fn with_others(
        graph: &GraphRecord,
        stitching: &IndexMap<String, String>,
        others: &IndexMap<String, Vec<String>>,
    ) -> Self {
        let positions = positions(graph);
        let holders = |name: &String| {
            let others = others.get(name).into_iter().flatten();
            let names = stitching.get(name).into_iter().chain(others).unique();
            names
                .filter_map(|name| positions.get(name.as_str()).copied())
                .collect()
        };
        Self(
            graph
                .request
                .iter()
                .map(|node| holders(&node.name))
                .collect(),
        )
    }

    /// All container nodes that hold a request node.
    pub fn holders(&self) -> BTreeSet<usize> {
        self.0.iter().flatten().copied().collect()
    }
}

/// The position of each container node by its name.
pub fn positions(graph: &GraphRecord) -> BTreeMap<&str, usize> {
    graph
        .container
        .iter()
        .enumerate()
        .rev()
        .map(|(position, node)| (node.name.as_str(), position))
        .collect()
}

/// The chart; `None` if the graphs were not recorded.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let graph = recording.graph.as_ref()?;
    let summary = &recording.summary;
    let request = summary.request();
    let stitches = Stitches::with_others(graph, &request.stitching, &request.held_elsewhere);
    if matrix::suits(graph, summary, &stitches) {
        let reading = "A row for each holder, and a column for each request node.";
        let title = title(summary, &stitches);
        let mut scene = heading::begin_run(summary, width, &title, reading);
        matrix::draw(&mut scene, graph, summary, &stitches);
        return Some(heading::end(scene, held_elsewhere(summary)));
    }
    let paths = if summary.has_paths() {
        ", coloured lines the paths of edges"
    } else {
        ""
    };
    let reading = format!(
        "Request nodes above, the container graph below; dotted lines are stitches{paths}."
    );
    let mut scene = heading::begin_run(summary, width, &title(summary, &stitches), &reading);
    let withdrawn = BTreeSet::from_iter(&summary.request().withdrawn);
    let withdrawn = graph
        .request
        .iter()
        .positions(|node| withdrawn.contains(&node.name))
        .collect();
    let stopped = disruptions::stopped(&summary.disruptions);
    let notes = draw(
        &mut scene,
        graph,
        &stitches,
        &Traffic::of(graph, summary.request()),
        summary.seed,
        (&stopped, &withdrawn),
    );
    Some(heading::end(
        scene,
        held_elsewhere(summary).into_iter().chain(notes),
    ))
}

/// Draws both graphs, the stitches, the paths and the legend. `stopped` names container nodes that are down,
/// and `withdrawn` has the positions of request nodes that are no longer requested. Returns notes
/// on what is left out.
pub fn draw(
    scene: &mut Scene,
    graph: &GraphRecord,
    stitches: &Stitches,
    traffic: &Traffic<'_>,
    seed: u64,
    (stopped, withdrawn): (&BTreeSet<&str>, &BTreeSet<usize>),
) -> Vec<String> {
    let mut in_use = stitches.holders();
    in_use.extend(traffic.nodes());
    let drawing = Drawing::new(graph, &in_use, &format(scene), seed);
    let mut rows = request::Rows::reserve(scene, graph, stitches, withdrawn);
    // Leave room for labels below, more if nodes are large.
    let area = scene.row(drawing.height + if drawing.is_small() { 66.0 } else { 50.0 });
    let mut drawing = drawing.stitched(stitches, area, 20.0);
    for node in &mut drawing.nodes {
        node.is_stopped = stopped.contains(node.record.name.as_str());
    }
    rows.arrange(&drawing);
    let mut labels = drawing.labels(area);
    drawing.draw_edges(scene);
    traffic.draw_paths(scene, &drawing, &mut labels);
    rows.draw_edges(scene, traffic);
    rows.draw_stitches(scene, &drawing, &mut labels);
    drawing.draw_nodes(scene);
    rows.draw_nodes(scene);
    drawing.write_names_of_holders(scene, &mut labels);
    let unwritten = traffic.write_loads(scene, &drawing, &mut labels);
    drawing.write_other_names(scene, &mut labels);
    drawing.draw_legend(scene, traffic);

    let mut notes = Vec::from_iter(unwritten);
    let all_edges = counted(graph.container_edges.len(), "edge");
    let nodes = count(drawing.nodes.len());
    let edges = count(drawing.edges.len());
    if drawing.nodes.len() < graph.container.len() {
        notes.push(format!(
            "An excerpt of {nodes} of {} and {edges} of {all_edges}: the holders, some of their \
             neighbours, paths between them, and a sample of the rest.",
            counted(graph.container.len(), "node"),
        ));
    } else if drawing.lacks_edges {
        notes.push(format!("Of {all_edges}, {edges} are drawn."));
    }
    let down = graph.links_down().len();
    notes.extend(
        (down > 0).then(|| format!("{} failed and did not return.", counted(down, "link"))),
    );
    notes.extend(cuts_note(graph));
    let requested = graph.request.len() - withdrawn.len();
    if requested > request::MAX_DRAWN {
        notes.push(format!(
            "{} of {} are drawn.",
            request::MAX_DRAWN,
            counted(requested, "request node")
        ));
    }
    if drawing.types.others > 0 {
        notes.push(format!(
            "The {} rarest types share one shape.",
            count(drawing.types.others)
        ));
    }
    notes
}

/// Says that not all failures of links are known; `None` if they are.
pub fn cuts_note(graph: &GraphRecord) -> Option<String> {
    let max = GraphRecord::MAX_CUTS;
    (graph.cuts.len() >= max).then(|| {
        format!(
            "Links that fail after the first {} failures are drawn as working.",
            count(max)
        )
    })
}

fn title(summary: &Summary, stitches: &Stitches) -> String {
    let all = summary.request().request_nodes;
    let requests = counted(all, "request node");
    let valid = flaw(summary.request());
    let on = format!(
        "{} of {}",
        count(stitches.holders().len()),
        counted(summary.nodes, "container node")
    );
    match summary.request().stitching.len() {
        _ if all == 0 => "Nothing was requested".to_owned(),
        0 => format!("None of {requests} stitched"),
        stitched if stitched == all => format!("{requests} stitched to {on}{valid}"),
        stitched => format!("{} of {requests} stitched, to {on}{valid}", count(stitched)),
    }
}
