//! A 0/1 linear program: choose at most one column per item, so that all rows are met.
//!
//! - An *item* is a request node, or several that must be on the same container node. After these
//!   come items without request nodes: numbers that conditions count with, such as the breaches of
//!   a soft one, and the edges of the request.
//! - A *column* is an item on one container node, a value of a number from 1, or an edge between two
//!   container nodes.
//! - A *row* is a linear condition with whole coefficients, made from the conditions and limits of
//!   the problem.
//! - Rows only bound how much of a container node's *capacity* is taken. Whether items really fit
//!   together is a bin packing problem, which is decided separately. So is whether edges find paths
//!   together, and what these cost.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use std::rc::Rc;

use huddle_problem::model::{
    ContainerId, Credits, Demand, FreeCapacity, Necessity, Objective, RequestId, Stitching,
};

use super::edges::PathOracle;
use crate::router::{Connection, Routing};

/// Request nodes that must be on the same container node.
#[derive(Clone, Debug)]
pub struct Item {
    /// Its request nodes, ascending.
    pub members: Vec<RequestId>,
    /// The necessity of each of them that is requested now.
    pub necessities: Vec<Necessity>,
    /// Its columns, by ascending container node.
    pub columns: Range<usize>,
}

impl Item {
    /// How many of its request nodes have one of these necessities.
    pub fn count(&self, necessities: RangeInclusive<Necessity>) -> i64 {
        let own = self.necessities.iter();
        own.filter(|it| necessities.contains(it)).count() as i64
    }
}

/// An item on a container node.
#[derive(Clone, Debug)]
pub struct Column {
    /// The item: an index into [`Program::items`].
    pub item: usize,
    /// The container node.
    pub node: ContainerId,
    /// For an edge of the request, the hosts of its ends.
    pub connection: Option<Connection>,
    /// The sum of its members' base credits, in millionths.
    pub credits: i64,
    /// What each member takes there. Empty if no container node can run short of anything.
    pub demands: Vec<Demand>,
    /// Its rows, with its coefficient in each.
    pub rows: Vec<(usize, i64)>,
}

/// A linear condition: the coefficients of the chosen columns add up to at most `bound`, or exactly
/// to it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Row {
    /// The right-hand side.
    pub bound: i64,
    /// Whether the sum must equal the bound.
    pub equal: bool,
}

/// A linear program.
#[derive(Clone, Debug, Default)]
pub struct Program {
    /// The items, ordered by their first request node.
    pub items: Vec<Item>,
    /// The columns, ordered by item and container node.
    pub columns: Vec<Column>,
    /// The rows.
    pub rows: Vec<Row>,
    /// What container nodes have that may be too small for all their columns.
    pub capacities: BTreeMap<ContainerId, FreeCapacity>,
    /// `None` if no edge needs a path.
    pub oracle: Option<Rc<PathOracle>>,
}

/// The column of each item; `None` if it is left out.
pub type Choice = Vec<Option<usize>>;

/// The container node of columns that are on none.
pub const NOWHERE: ContainerId = ContainerId(u32::MAX);

impl Program {
    /// Adds a row in which these coefficients of columns add up to at most `bound`, and returns its
    /// position.
    pub fn add_row(
        &mut self,
        bound: i64,
        coefficients: impl IntoIterator<Item = (usize, i64)>,
    ) -> usize {
        for (column, coefficient) in coefficients {
            self.columns[column]
                .rows
                .push((self.rows.len(), coefficient));
        }
        self.rows.push(Row {
            bound,
            equal: false,
        });
        self.rows.len() - 1
    }

    /// Adds a row in which these coefficients of columns add up to exactly `bound`.
    pub fn add_equation(
        &mut self,
        bound: i64,
        coefficients: impl IntoIterator<Item = (usize, i64)>,
    ) {
        let row = self.add_row(bound, coefficients);
        self.rows[row].equal = true;
    }

    /// Adds an item with its columns, and sets their item.
    pub fn add_item(
        &mut self,
        members: Vec<RequestId>,
        necessities: Vec<Necessity>,
        columns: impl IntoIterator<Item = Column>,
    ) {
        let item = self.items.len();
        let start = self.columns.len();
        self.columns
            .extend(columns.into_iter().map(|column| Column { item, ..column }));
        self.items.push(Item {
            members,
            necessities,
            columns: start..self.columns.len(),
        });
    }

    /// Adds a number from 0 to `most`, worth `credits` for each 1, with its coefficients in rows.
    pub fn add_number(&mut self, most: i64, credits: i64, coefficients: &[(usize, i64)]) {
        let columns = (1..=most).map(|number| {
            let rows = coefficients
                .iter()
                .map(|(row, coefficient)| (*row, coefficient * number))
                .collect();
            Column {
                item: 0,
                node: NOWHERE,
                connection: None,
                credits: credits * number,
                demands: Vec::new(),
                rows,
            }
        });
        self.add_item(Vec::new(), Vec::new(), columns);
    }

    /// Lets a row of a soft condition be broken up to `most` times, for `weight` each. Hard
    /// conditions have none.
    pub fn add_breaches(&mut self, row: usize, weight: Option<i64>, most: i64) {
        if let Some(weight) = weight {
            self.add_number(most, -weight, &[(row, -1)]);
        }
    }

    /// Whether a choice meets every row, container nodes have capacity for it, and its edges have
    /// paths.
    pub fn admits(&self, choice: &[Option<usize>]) -> bool {
        let mut sums = vec![0_i64; self.rows.len()];
        let mut taken: BTreeMap<ContainerId, Vec<&Demand>> = BTreeMap::new();
        for column in choice.iter().flatten().map(|column| &self.columns[*column]) {
            for (row, coefficient) in &column.rows {
                sums[*row] += coefficient;
            }
            if self.capacities.contains_key(&column.node) {
                taken
                    .entry(column.node)
                    .or_default()
                    .extend(&column.demands);
            }
        }
        self.rows.iter().zip(sums).all(|(row, sum)| {
            if row.equal {
                sum == row.bound
            } else {
                sum <= row.bound
            }
        }) && taken
            .iter()
            .all(|(node, taken)| self.capacities[node].holds(taken.iter().copied()))
            && self.routing(choice).is_some()
    }

    /// The cheapest paths for the edges of a choice; `None` if they cannot all have one.
    fn routing(&self, choice: &[Option<usize>]) -> Option<Routing> {
        let Some(oracle) = &self.oracle else {
            return Some(Routing::default());
        };
        let columns = choice.iter().flatten().map(|column| &self.columns[*column]);
        oracle.route(columns.filter_map(|column| column.connection).collect())
    }

    /// How much more the paths of a choice cost than its columns say, in millionths, since its
    /// edges are in each other's way.
    pub fn detours(&self, choice: &[Option<usize>]) -> i64 {
        let columns = choice.iter().flatten().map(|column| &self.columns[*column]);
        let edges = columns.filter(|column| column.connection.is_some());
        let alone: i64 = edges.map(|column| -column.credits).sum();
        self.routing(choice)
            .map_or(0, |routing| routing.cost.micros() - alone)
    }

    /// For each column, the count of its item.
    pub fn counts(&self, count: impl Fn(&Item) -> i64) -> Vec<i64> {
        self.columns
            .iter()
            .map(|column| count(&self.items[column.item]))
            .collect()
    }

    /// The coefficients of a row that adds up the counts of the chosen items.
    pub fn terms(&self, count: impl Fn(&Item) -> i64) -> Vec<(usize, i64)> {
        let counts = self.counts(count).into_iter().enumerate();
        counts.filter(|(_, count)| *count > 0).collect()
    }

    /// The sum of the counts of all items that have a column.
    pub fn total(&self, count: impl Fn(&Item) -> i64) -> i64 {
        let possible = self.items.iter().filter(|item| !item.columns.is_empty());
        possible.map(count).sum()
    }

    /// An upper bound on each criterion that needs no search.
    pub fn most(&self) -> Objective {
        self.items.iter().map(|item| self.most_of(item)).sum()
    }

    /// An upper bound on what an item adds to each criterion.
    fn most_of(&self, item: &Item) -> Objective {
        let credits = self.columns[item.columns.clone()]
            .iter()
            .map(|it| it.credits);
        Objective {
            required: item.count(Necessity::Required..=Necessity::Required) as usize,
            non_optional: item.count(Necessity::Required..=Necessity::Normal) as usize,
            welfare: Credits::from_micros(credits.fold(0, i64::max)),
        }
    }

    /// The credits of each column, in millionths.
    pub fn credits(&self) -> Vec<i64> {
        self.columns.iter().map(|column| column.credits).collect()
    }

    /// The choice that leaves out every item.
    pub fn nothing(&self) -> Choice {
        vec![None; self.items.len()]
    }

    /// Writes a choice into a stitching.
    pub fn stitch(&self, choice: &[Option<usize>], stitching: &mut Stitching) {
        for (item, column) in self.items.iter().zip(choice) {
            for request in &item.members {
                stitching.set(*request, column.map(|column| self.columns[column].node));
            }
        }
        let mut paths = self.routing(choice).unwrap_or_default().paths;
        if !paths.is_empty() {
            paths.extend(stitching.paths().clone());
            stitching.set_paths(paths);
        }
    }

    /// The choice for a stitching; `None` if it is not a choice of this program.
    pub fn choice_of(&self, stitching: &Stitching) -> Option<Choice> {
        let connections = match &self.oracle {
            Some(oracle) => oracle.router.connections(stitching),
            None => Vec::new(),
        };
        let is_connected = |column: &usize| {
            let connection = self.columns[*column].connection;
            connection.is_some_and(|it| connections.binary_search(&it).is_ok())
        };
        let choose = |item: &Item| {
            let mut columns = item.columns.clone();
            match item.members.first().map(|first| stitching.get(*first)) {
                None => Some(columns.find(is_connected)),
                Some(None) => Some(None),
                Some(Some(node)) => columns
                    .find(|column| self.columns[*column].node == node)
                    .map(Some),
            }
        };
        let choice: Option<Choice> = self.items.iter().map(choose).collect();
        choice.filter(|choice| self.admits(choice))
    }
}

/// The greatest common divisor.
pub fn gcd(left: u64, right: u64) -> u64 {
    if right == 0 {
        left
    } else {
        gcd(right, left % right)
    }
}
