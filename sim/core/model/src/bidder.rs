//! What nodes bid in place of their credits: a formula, or a [`Bidder`] of one's own. The protocol does
//! all else.
//!
//! ```text
//! BidderSpec ──(once per run)──▶ Bidders: one for each node ──▶ bid ──▶ protocol ──▶ outcome
//! ```

mod bidders;

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use crate::job::{Distance, Distances, JobRef};
use crate::route::{Place, Robot};
use crate::time::Nanos;
use crate::{Attributes, ContainerId, Demand, Expression, RequestNode, Resource, Tender, Value};

pub use bidders::{BidderFailure, Bidders, Position, Won};

/// Decides what one node bids. An error is a text for the user, and ends the run.
///
/// `sim/examples/own_bidder.rs` is a complete one.
pub trait Bidder: Any + Send {
    /// The bid on a lot; `None` for no bid. For a request, it is called once for each lot, before the
    /// auction. For jobs, it is called whenever the node bids.
    ///
    /// # Errors
    /// If the bidder cannot go on.
    fn bid(&mut self, lot: &Lot, _node: &mut Seat) -> Result<Option<f64>, String> {
        Ok(Some(lot.credits))
    }

    /// Is called once for each bid, with the payment if the node has won the lot: after the run for a
    /// request, and for a job as soon as it has started, or no award can come any more.
    ///
    /// # Errors
    /// If the bidder cannot go on.
    fn outcome(
        &mut self,
        _lot: &Lot,
        _payment: Option<f64>,
        _node: &mut Seat,
    ) -> Result<(), String> {
        Ok(())
    }

    /// The number by which a robot in a mission ranks a task, in place of the built-in one. Higher is
    /// better.
    ///
    /// # Errors
    /// If the bidder cannot go on.
    fn score(&mut self, _task: &Lot, built_in: f64, _node: &mut Seat) -> Result<f64, String> {
        Ok(built_in)
    }
}

/// A request node, or a task of a job.
#[derive(Clone, Debug)]
pub struct Lot {
    /// Tells it from the other lots that bidders get in a run.
    pub number: u64,
    /// Its name, type and attributes, as the request has them.
    pub description: Arc<Description>,
    /// What it takes of each of the [resources](Seat::resources) on this node, in millionths.
    pub demand: Demand,
    /// What it is truly worth to the node. On planned routes, only the outcome of a lot that is won has
    /// the discount.
    pub credits: f64,
    /// Its job, if it has one.
    pub job: Option<JobRef>,
    /// One bid stands for all tasks of a job that differ only in their names. In an outcome, this is how
    /// many of them the payment is for; otherwise 1.
    pub count: u32,
    /// In an outcome, what the winner of this lot pays for it; `None` if nobody has won it, and
    /// before the outcome.
    pub price: Option<f64>,
    /// The bidding node, and the table that has its distance. Most bidders never look that up.
    distances: Option<(ContainerId, Arc<Distances>)>,
}

impl Lot {
    /// How far the bidding node is from the entry of the job; `None` if there is no job, or no path.
    pub fn distance(&self) -> Option<Distance> {
        let (node, distances) = self.distances.as_ref()?;
        distances.between(self.job?.entry, *node)
    }
}

/// What is the same about a lot for all nodes.
#[derive(Debug)]
pub struct Description {
    /// Its name in its request.
    pub name: Arc<str>,
    /// Its attributes, with its `type`.
    pub attributes: Vec<(String, Value)>,
    /// The name of the kind of its job, if it has one.
    pub kind_of_job: Option<Arc<str>>,
}

impl Description {
    fn of(node: &RequestNode, kind_of_job: Option<&Arc<str>>) -> Arc<Self> {
        let mut attributes = node.attributes.clone();
        attributes.insert(crate::TYPE_ATTRIBUTE.to_owned(), node.kind.clone());
        Arc::new(Self {
            name: Arc::clone(&node.name),
            attributes: attributes.into_iter().collect(),
            kind_of_job: kind_of_job.cloned(),
        })
    }
}

/// What a bidder knows of its node.
#[derive(Debug)]
pub struct Seat {
    /// The position of the node in the container.
    pub id: ContainerId,
    /// Its name.
    pub name: Arc<str>,
    /// Its attributes. In a mission, `x`, `y` and `z` stay those of the start.
    pub attributes: Attributes,
    /// In a mission, where the robot is: at its start in `bid`, and where it has ended in `outcome`.
    pub position: Option<Place>,
    /// In a mission, the names of the tasks on the route that the robot drives, in order.
    pub route: Vec<Arc<str>>,
    /// If the node is a robot, where its trips begin.
    pub origin: Option<Origin>,
    /// The resources of the scenario.
    pub resources: Arc<[Resource]>,
    /// What it had free of each when it last bid, in millionths.
    pub free: Demand,
    /// The time of the run.
    pub now: Nanos,
    /// For random choices. It follows from the seed of the run, and differs between nodes.
    pub seed: u64,
    recorded: Vec<(String, f64)>,
}

/// Where a robot can set off for a task.
#[derive(Clone, Debug)]
pub struct Origin {
    /// The tasks, and how robots [travel](Tender::travel).
    pub tender: Arc<Tender>,
    /// Its place is its start. In a mission, it is where the robot is after its work or its edge.
    pub robot: Robot,
    /// How long it takes to finish that edge.
    pub rest_of_edge: Nanos,
}

impl Seat {
    /// Notes a number. The mean of all with this name is the metric `recorded.NAME`.
    pub fn record(&mut self, name: &str, number: f64) {
        self.recorded.push((name.to_owned(), number));
    }
}

/// Makes the bidder of a node; `None` lets that node bid its credits.
pub type Maker = dyn Fn(&Seat) -> Result<Option<Box<dyn Bidder>>, String> + Send + Sync;

/// A kind of bidder.
#[derive(Clone)]
pub struct BidderSpec {
    /// The name by which scenarios call it.
    pub name: String,
    /// Whether it has a [`bid`](Bidder::bid) of its own. Runs in which that has no effect are refused.
    pub bids: bool,
    /// The same for [`score`](Bidder::score).
    pub scores: bool,
    /// Is called for each node, once in each run.
    pub make: Arc<Maker>,
}

impl BidderSpec {
    /// One that has its own bids on all nodes, and no scores.
    pub fn new<B: Bidder>(name: &str, make: impl Fn(&Seat) -> B + Send + Sync + 'static) -> Self {
        Self {
            name: name.to_owned(),
            bids: true,
            scores: false,
            make: Arc::new(move |seat| Ok(Some(Box::new(make(seat))))),
        }
    }
}

impl fmt::Debug for BidderSpec {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.name)
    }
}

/// What nodes act on in place of their credits.
#[derive(Clone, Debug)]
pub enum Bid {
    /// A formula, which reads them as `credits`.
    Formula(Expression),
    /// What their bidders say.
    Bidders(Arc<Bidders>),
}

impl Bid {
    /// Its formula, if it is one.
    pub fn formula(&self) -> Option<&Expression> {
        match self {
            Self::Formula(formula) => Some(formula),
            Self::Bidders(_) => None,
        }
    }

    /// Its bidders, if it has any.
    pub fn bidders(&self) -> Option<&Arc<Bidders>> {
        match self {
            Self::Formula(_) => None,
            Self::Bidders(bidders) => Some(bidders),
        }
    }
}

impl From<BidderSpec> for Bid {
    fn from(spec: BidderSpec) -> Self {
        Self::Bidders(Arc::new(Bidders::unseated(spec)))
    }
}
