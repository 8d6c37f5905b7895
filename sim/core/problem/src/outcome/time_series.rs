//! How a run of a request unfolded.
//!
//! A node's *view* is the stitching that it believes in. The *leading view* is the one that the
//! most live nodes hold; of equally common ones, the best. Nodes start with the empty view, which
//! stitches nothing and leads only while there is no other.
//!
//! If each node knows only its own part, no view leads. Samples then show the
//! [holdings](super::Holdings) of all nodes in its place.

use crate::model::{ContainerId, Credits, Paths, RequestId, Stitching};
use crate::plan::Nanos;

/// The history of a run, in bounded space.
#[derive(Clone, Debug, Default)]
pub struct TimeSeries {
    /// The shortest time between two samples; 0 means one sample whenever a view changes.
    pub interval: Nanos,
    /// The number of sampled nodes, if the container is too large to sample all.
    pub watched: Option<usize>,
    /// At most [`TimeSeries::MAX_SAMPLES`] samples in time order, from the start of the run to its
    /// end.
    pub samples: Vec<Sample>,
    /// Which node held which view when.
    pub views: ViewHistory,
    /// Which robot planned which route when, in time order; empty without routes.
    pub routes: Vec<RouteChange>,
    /// When messages were sent.
    pub messages: MessageHistogram,
}

impl TimeSeries {
    /// Longer series are downsampled.
    pub const MAX_SAMPLES: usize = 1024;

    /// The largest container that the virtual runtime samples whenever a view changes.
    pub const EXACT_NODES: usize = 256;
}

/// The state of a run at one moment.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// The time since the start of the run.
    pub at: Nanos,
    /// The share of live nodes that hold the leading view of their component, from 0 to 1. The
    /// empty view counts only once the run has settled on it. `None` if each node knows only its
    /// own part.
    pub agreement: Option<f64>,
    /// The number of different views in the whole container.
    pub views: usize,
    /// The holder of each request node in the leading view.
    pub holders: Vec<Option<ContainerId>>,
    /// The paths of the leading view.
    pub paths: Paths,
    /// What these holders are worth in the problem of this moment, less their paths.
    pub welfare: Credits,
    /// Whether they and their paths are all up, and break no hard condition of that problem.
    pub is_valid: bool,
    /// For each request node, how often it has passed from one holder to another so far.
    pub reassignments: Vec<u64>,
    /// Messages sent so far.
    pub messages: u64,
    /// Bytes sent so far.
    pub bytes: u64,
    /// The most messages in flight at any moment since the previous sample. In live runs, and in
    /// containers of more than [`TimeSeries::EXACT_NODES`] nodes, those in flight now.
    pub in_flight: u64,
}

/// The changes of the views of all sampled nodes.
///
/// Views are numbered in the order of their first appearance, beginning with
/// [`ViewHistory::EMPTY`].
#[derive(Clone, Debug, Default)]
pub struct ViewHistory {
    /// The changes in time order. Each sampled node has one at time 0. If there would be more than
    /// [`ViewHistory::MAX_CHANGES`], a node keeps only its last change in each of some intervals.
    pub changes: Vec<NodeView>,
    /// The views in the order of their numbers. If there are very many, the rarest are left out.
    pub views: Vec<View>,
}

impl ViewHistory {
    /// The number of the view that stitches nothing.
    pub const EMPTY: u32 = 0;

    /// Longer histories are downsampled.
    pub const MAX_CHANGES: usize = 250_000;
}

/// The view that a node holds from some moment on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NodeView {
    /// The time since the start of the run.
    pub at: Nanos,
    /// The node whose view changes.
    pub node: ContainerId,
    /// The number of its new view; `None` if the node is down.
    pub view: Option<u32>,
}

/// The route that the view of a robot gives to the robot itself, from some moment on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RouteChange {
    /// The time since the start of the run.
    pub at: Nanos,
    /// The robot.
    pub node: ContainerId,
    /// Its tasks in order; none while it is down.
    pub route: Vec<RequestId>,
}

/// A view, judged by the problem of its time. If a change of the problem changes that judgement, the
/// same holders count as another view.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct View {
    /// Its number in [`ViewHistory::changes`].
    pub number: u32,
    /// Who holds what in this view.
    pub stitching: Stitching,
    /// What these holders are worth.
    pub welfare: Credits,
    /// Whether they break no hard condition.
    pub is_valid: bool,
}

/// The number of messages sent in each of some equal intervals, from the start of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageHistogram {
    /// The length of an interval: a power of ten.
    pub width: Nanos,
    /// At most [`MessageHistogram::MAX_BINS`] counts.
    pub sent: Vec<u64>,
}

impl Default for MessageHistogram {
    fn default() -> Self {
        Self {
            width: 1_000,
            sent: Vec::new(),
        }
    }
}

impl MessageHistogram {
    /// A run that outlasts this many intervals gets intervals that are ten times as long.
    pub const MAX_BINS: usize = 500;

    /// Counts messages that were sent at a moment.
    pub fn add(&mut self, at: Nanos, messages: u64) {
        while at / self.width >= Self::MAX_BINS as u64 {
            self.width *= 10;
            self.sent = self.sent.chunks(10).map(|bins| bins.iter().sum()).collect();
        }
        let bin = (at / self.width) as usize;
        if bin >= self.sent.len() {
            self.sent.resize(bin + 1, 0);
        }
        self.sent[bin] += messages;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widening_a_histogram_keeps_every_message_in_its_interval() {
        let times: Vec<Nanos> = (0..3_000).map(|step| step * step * 977).collect();
        let mut histogram = MessageHistogram::default();
        for at in &times {
            histogram.add(*at, 2);
        }
        assert_eq!(histogram.width, 100_000_000);
        for (bin, sent) in (0..).zip(&histogram.sent) {
            let within = times.iter().filter(|at| **at / histogram.width == bin);
            assert_eq!(*sent, 2 * within.count() as u64, "bin {bin}");
        }
    }
}
