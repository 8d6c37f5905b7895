//! What the paths of jobs did to links: the metrics of virtual network embedding, and the load of
//! each link over time.

use serde::{Deserialize, Serialize};

/// The metrics of virtual network embedding, over the jobs that arrive after the warm-up.
///
/// The *revenue* of a job is the sum of the demands of its tasks and edges, over all resources, times
/// its lifetime in seconds. The benchmark Virne (Wang et al., arXiv 2507.19234) divides the demands of
/// tasks by the number of node resources, so it has the same values only where there is one.
///
/// A job's *cost* is the same, but counts the demand of an edge once for each link of its
/// path. A job that is interrupted earns its revenue once, and costs what all of its runs held.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct EmbeddingSummary {
    /// The jobs that have finished or still run, as a share of those that arrived.
    pub acceptance_ratio: f64,
    /// Their revenue, divided by the cost of all jobs; `null` if that is 0. It is 1 if every path
    /// has one link. If no job has a lifetime, each counts for one second.
    pub revenue_to_cost_ratio: Option<f64>,
    /// Their revenue, divided by the seconds from the warm-up to the last arrival; `null` if all
    /// jobs arrive at once, or none has a lifetime.
    pub average_revenue: Option<f64>,
}

/// The links that paths can take, and their use. Times are in microseconds. Empty if no job needs
/// links.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LinkLoads {
    /// The names of the resources of links.
    pub resources: Vec<String>,
    /// The links, in the order of the container's edges.
    pub links: Vec<LinkLine>,
    /// The paths of each run of a job; empty if the replay lists no jobs.
    pub paths: Vec<PathsLine>,
}

impl LinkLoads {
    /// Whether there are no links.
    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }
}

/// A job, from when and until when it ran (`None` if it still does), and the nodes of each of its
/// paths.
pub type PathsLine = (u32, u64, Option<u64>, Vec<Vec<u32>>);

/// A link and its load. Amounts are listed by resource.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LinkLine {
    /// The position of the node that owns it.
    pub from: u32,
    /// The position of the node at its other end.
    pub to: u32,
    /// Whether paths can only lead from the former to the latter.
    pub directed: bool,
    /// What it has; `None` if that is unlimited.
    pub capacity: Vec<Option<f64>>,
    /// What was reserved, as a mean over the measurement period; empty if the warm-up has left none.
    pub mean: Vec<f64>,
    /// The most that was reserved at once.
    pub peak: Vec<f64>,
    /// The moments at which the load changes, each with what is reserved from then on; empty if the
    /// replay lists no jobs.
    pub load: Vec<(u64, Vec<f64>)>,
}
