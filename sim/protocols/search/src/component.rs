//! An independent part of a problem, as an integer program.
//!
//! ```text
//! maximise    Σ credits(offer) · x(offer) − Σ weight(rule) · violations(rule) − Σ cost(path)
//! subject to  Σ x(offer) ≤ copies(task)                   for the offers of each task
//!             Σ amount(offer, row) · x(offer) ≤ limit(row)   for each row
//!             no hard rule is violated
//!             each edge between placed tasks has a path, and no link is overloaded
//! ```
//!
//! A *row* is anything that offers use up: one resource of one host, or one *domain* (a host, or a
//! value of an attribute) in which a condition counts request nodes. So capacities, `diff`,
//! `nshare`, `at_most` and `spread` are all checked, and priced, by the same code.

mod compile;
mod edges;
mod groups;

use std::ops::Range;

use huddle_model::order::OrderSlice;
use huddle_model::{ContainerId, Demand, FreeCapacity};
use smallvec::SmallVec;

use crate::network::{Network, VertexId};
use crate::score::{Level, Score, gcd};

pub use self::edges::{Edge, EdgeId};

pub type TaskId = usize;
pub type OfferId = usize;
pub type RowId = usize;
pub type RuleId = usize;
pub type HostId = usize;

/// The limit of a row that only counts.
pub const NO_LIMIT: i64 = i64::MAX;

/// Tasks that interact, with their offers and constraints.
pub struct Component<'a> {
    pub tasks: Vec<Task>,
    /// By task, then by cell, then best first.
    pub offers: Vec<Offer<'a>>,
    pub rows: Vec<Row>,
    pub rules: Vec<Rule>,
    pub hosts: Vec<Host<'a>>,
    /// The widest first.
    pub edges: Vec<Edge>,
    pub network: &'a Network<'a>,
    /// The uses of all offers, offer by offer.
    uses: Vec<Use>,
}

/// An item, with all its interchangeable copies.
pub struct Task {
    items: SmallVec<usize, 2>,
    /// What one copy adds to each of [`Level::COUNTS`].
    pub counts: [i64; 2],
    pub offers: Range<OfferId>,
    pub memberships: SmallVec<Membership, 2>,
    /// The widest first.
    pub edges: SmallVec<EdgeId, 2>,
    /// One of its all-or-none rules. The tasks that have the same one are a *block*, for which the
    /// relaxation chooses a common domain.
    pub block: Option<RuleId>,
}

/// A rule that lists a task.
#[derive(Clone, Copy)]
pub struct Membership {
    pub rule: RuleId,
    /// How many request nodes of one copy it lists.
    pub size: i64,
}

/// A bid, as a variable of the program: how many copies of a task go to a host.
pub struct Offer<'a> {
    pub task: TaskId,
    pub host: HostId,
    /// In millionths.
    pub credits: i64,
    pub demands: &'a [Demand],
    /// An upper bound on the copies that the host can take.
    pub max_copies: u32,
    /// The row of its domain under the rule of its task's block; 0 without a block.
    pub cell: RowId,
    uses: Range<usize>,
}

/// What one copy takes of a row.
#[derive(Clone, Copy)]
pub struct Use {
    pub row: RowId,
    pub amount: i64,
}

/// Something that offers use up.
pub struct Row {
    /// The hard limit, or [`NO_LIMIT`].
    pub limit: i64,
    /// The largest amount that one copy takes. It makes rows with different units comparable.
    pub scale: i64,
}

/// A container node that bids.
pub struct Host<'a> {
    pub node: ContainerId,
    /// Of equally good hosts, that with the least is preferred.
    pub position: u64,
    /// Its vertex in the network; 0 if no edge needs a path.
    pub vertex: VertexId,
    /// Its capacity, if offers want parts of its units. Rows only limit the sum of these parts.
    pub packing: Option<&'a FreeCapacity>,
}

/// A composition condition.
pub struct Rule {
    pub relation: Relation,
    /// The cost of one violation, in millionths of a credit; `None` if the rule is hard.
    pub weight: Option<i64>,
    /// How many request nodes it lists.
    pub size: i64,
    /// One row for each of its domains.
    pub rows: Range<RowId>,
    /// By host, the row of its domain; `None` if request nodes count nowhere there.
    pub row_of: Vec<Option<RowId>>,
}

/// What a rule asks of its request nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Relation {
    /// One domain for all: `same`, `share`, and `together`, for which all hosts are one domain.
    Agree,
    /// At most so many in each domain: `diff`, `nshare` and `at_most`.
    AtMost(i64),
    /// No domain has over `skew` more than the emptiest.
    Spread {
        skew: i64,
        /// Whether some domain has no offer, so that the emptiest one stays empty.
        has_empty_domain: bool,
    },
}

impl Task {
    pub fn copies(&self) -> u32 {
        self.items.len() as u32
    }

    /// Whether it adds to one of [`Level::COUNTS`].
    pub fn counts_for(&self, level: Level) -> bool {
        self.counts[level as usize] > 0
    }

    /// Whether stitching it counts for nothing but its credits.
    pub fn is_optional(&self) -> bool {
        self.counts == [0, 0]
    }
}

impl Rule {
    pub fn is_hard(&self) -> bool {
        self.weight.is_none()
    }

    /// Whether its request nodes are stitched together or not at all.
    #[inline]
    pub fn is_all_or_none(&self) -> bool {
        self.is_hard() && self.relation == Relation::Agree
    }
}

impl Component<'_> {
    #[inline]
    pub fn uses(&self, offer: OfferId) -> &[Use] {
        &self.uses[self.offers[offer].uses.clone()]
    }

    #[inline]
    pub fn task_of(&self, offer: OfferId) -> &Task {
        &self.tasks[self.offers[offer].task]
    }

    pub fn node_of(&self, offer: OfferId) -> ContainerId {
        self.hosts[self.offers[offer].host].node
    }

    /// The [`Host::position`] of an offer.
    pub fn position_of(&self, offer: OfferId) -> u64 {
        self.hosts[self.offers[offer].host].position
    }

    /// What one copy on this offer adds to the score, apart from violations.
    #[inline]
    pub fn score_of(&self, offer: OfferId) -> Score {
        let [required, non_optional] = self.task_of(offer).counts;
        Score([required, non_optional, self.offers[offer].credits].map(i128::from))
    }

    /// By task, how many copies these offers place.
    pub fn copies_on(&self, offers: &[OfferId]) -> Vec<u32> {
        let mut copies = vec![0; self.tasks.len()];
        for offer in offers {
            copies[self.offers[*offer].task] += 1;
        }
        copies
    }

    /// Whether all tasks are stitched together or not at all.
    pub fn is_one_block(&self) -> bool {
        let has_all = |rule: RuleId| {
            let is_member = |task: &Task| task.memberships.iter().any(|it| it.rule == rule);
            self.rules[rule].is_all_or_none() && self.tasks.iter().all(is_member)
        };
        let mut memberships = self.tasks[0].memberships.iter();
        memberships.any(|membership| has_all(membership.rule))
    }

    /// Whether there is only one task, and what its copies take on one host does not matter on any
    /// other.
    pub fn is_plain(&self) -> bool {
        let is_plain = |rule: &Rule| match rule.relation {
            Relation::Agree => rule.rows.len() == 1,
            Relation::AtMost(_) => rule.is_hard() && rule.rows.len() == self.hosts.len(),
            Relation::Spread { .. } => false,
        };
        self.tasks.len() == 1 && self.rules.iter().all(is_plain)
    }

    /// A number that divides this level of every solution. A better solution is better by at least
    /// so much, so that a bound need not come all the way down to the best one.
    pub fn granularity(&self, level: Level) -> i128 {
        let amounts: Vec<i64> = if level == Level::Welfare {
            let credits = self.offers.iter().map(|offer| offer.credits);
            let weights = self.rules.iter().filter_map(|rule| rule.weight);
            let costs = (0..self.edges.len()).map(|edge| self.traffic_of(edge).granularity as i64);
            credits.chain(weights).chain(costs).collect()
        } else {
            // A block is stitched as a whole.
            let mut amounts = vec![0; self.rules.len()];
            for task in &self.tasks {
                let count = task.counts[level as usize];
                match task.block {
                    Some(rule) => amounts[rule] += count * i64::from(task.copies()),
                    None => amounts.push(count),
                }
            }
            amounts
        };
        let amounts = amounts.into_iter().map(i64::unsigned_abs);
        let divisor = amounts.fold(0, |divisor, amount| gcd(amount, divisor));
        divisor.max(1).into()
    }

    /// Enters the nodes of chosen offers by item. Earlier copies get the lower nodes.
    pub fn write_nodes(&self, offers: &[OfferId], nodes: &mut [Option<ContainerId>]) {
        let mut offers = offers.to_vec();
        offers.order_by_key(|offer| (self.offers[*offer].task, self.node_of(*offer)));
        for of_task in
            offers.chunk_by(|left, right| self.offers[*left].task == self.offers[*right].task)
        {
            for (item, offer) in self.task_of(of_task[0]).items.iter().zip(of_task) {
                nodes[*item] = Some(self.node_of(*offer));
            }
        }
    }
}
