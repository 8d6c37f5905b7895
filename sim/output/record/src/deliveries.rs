//! Reads the deliveries of a run as a profile: where messages go. The stack of a delivery is the
//! type of the node that processed the message, the node, the kind of the message, and the request
//! node or job that it is about.

use huddle_problem::event::MessageKind;
use huddle_profile::{MAX_SAMPLES, Profile, Sample, Stack};
use rustc_hash::FxHashMap;

use crate::events::EventRow;
use crate::recording::GraphRecord;

/// Collects deliveries.
pub struct Deliveries<'a> {
    graph: Option<&'a GraphRecord>,
    /// `None` if there are more than [`MAX_SAMPLES`] deliveries.
    pub profile: Option<Profile>,
    /// Positions of stacks without their last frame, by node and kind of message.
    callers: FxHashMap<(u32, Option<MessageKind>), u32>,
    /// Positions of the names of last frames, by what a message is about and by its kind.
    topics: FxHashMap<(Option<u32>, Option<MessageKind>), u32>,
}

impl<'a> Deliveries<'a> {
    /// No deliveries yet. Without the graph, nodes are named by their positions.
    pub fn new(graph: Option<&'a GraphRecord>) -> Self {
        Self {
            graph,
            profile: Some(Profile::default()),
            callers: FxHashMap::default(),
            topics: FxHashMap::default(),
        }
    }

    /// Adds the next row; ignores rows of other kinds.
    pub fn take(&mut self, row: &EventRow) {
        if row.kind != "delivered" {
            return;
        }
        self.profile
            .take_if(|profile| profile.samples().len() == MAX_SAMPLES);
        let Some(profile) = &mut self.profile else {
            return;
        };
        let caller = *self
            .callers
            .entry((row.node, row.message))
            .or_insert_with(|| {
                let node = self
                    .graph
                    .and_then(|graph| graph.container.get(row.node as usize));
                let kind = node
                    .map(|node| &*node.kind)
                    .filter(|kind| !kind.is_empty())
                    .unwrap_or("untyped");
                let name =
                    node.map_or_else(|| format!("node {}", row.node), |node| node.name.clone());
                profile.stack([kind, &name, row.message.unwrap_or_default().name()])
            });
        let name = self.topics.entry((row.request, row.message));
        let name = *name.or_insert_with(|| profile.name(&topic(row, self.graph)));
        let stack = profile.insert(Stack {
            caller: Some(caller),
            name,
        });
        profile.push(Sample {
            at: row.at,
            stack,
            weight: 1,
        });
    }
}

/// What a message is about.
fn topic(row: &EventRow, graph: Option<&GraphRecord>) -> String {
    match (row.request, graph.map(|graph| &graph.request[..])) {
        // A run of jobs has no request.
        (None, Some([])) => "no single job".to_owned(),
        (None, _) if row.message == Some(MessageKind::Acknowledgement) => {
            "no request node".to_owned()
        }
        (None, Some([only])) => only.name.clone(),
        (None, _) => "several request nodes".to_owned(),
        (Some(job), Some([])) => format!("job {job}"),
        (Some(node), Some(request)) if (node as usize) < request.len() => {
            request[node as usize].name.clone()
        }
        (Some(node), _) => format!("request node {node}"),
    }
}
