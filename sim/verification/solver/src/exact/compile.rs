//! Turns the problem of one part into linear programs.
//!
//! Each rule becomes rows:
//!
//! - `diff`, `nshare`, `at_most`: for each container node, or value of the attribute, the largest
//!   number on it.
//! - `spread`: a number m from 0; each value has at least m request nodes and at most m + skew.
//! - `share`: for each value, an item is on a node with this value exactly if the next item is.
//! - `together`: an item is stitched exactly if the next one is.
//! - edges that need paths: see `edges`.
//! - soft compositions: the same rows, with an item that pays for each breach.
//! - resources and limits: for each container node, the demands of the request nodes on it are at
//!   most what it has. Where amounts are no small numbers, or resources come in units, rows are
//!   only a bound, and the program also keeps the capacity itself.
//!
//! Columns that no valid stitching can use are left out: the node lacks a necessary attribute, has
//! too little capacity, or has a value that another item of a `share` cannot have. Columns with few
//! credits stay, because the optimum may need them.

use std::collections::BTreeMap;
use std::hash::Hash;
use std::rc::Rc;

use huddle_problem::model::order::OrderItems;
use huddle_problem::model::{
    Composition, CompositionCondition, ContainerId, Credits, Enforce, Free, Instance, RequestId,
    WHOLE,
};
use itertools::Itertools;
use petgraph::unionfind::UnionFind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::edges::{self, PathOracle, TooLarge};
use super::program::{Column, Item, Program, gcd};

/// The most steps in which rows count parts of a unit. Finer ones would be too long for dynamic
/// programming, and harder for the simplex method.
const FINEST: u64 = 1_200;

/// The programs of a part with these container nodes, in ascending order. Together they have all
/// request nodes. The oracle is that of the instance.
pub fn compile(
    instance: &Instance,
    nodes: &[ContainerId],
    oracle: Option<&Rc<PathOracle>>,
) -> Result<Vec<Program>, TooLarge> {
    let conditions = || {
        instance
            .composition_conditions()
            .map(|(_, condition)| condition)
    };
    let same = conditions()
        .filter(|it| it.composition == Composition::Same && it.enforce == Enforce::Hard);
    let joined = join(
        instance.request.len(),
        same.map(|same| same.nodes.iter().map(|request| request.index())),
    );
    let items = joined
        .into_iter()
        .map(|members| members.into_iter().map(RequestId::at).collect_vec())
        .collect_vec();
    let rules = conditions()
        .map(|condition| ItemCondition::new(instance, condition, &items))
        .collect_vec();

    let limited = instance.has_capacity_limits();
    let mut columns = Vec::new();
    for (item, members) in items.iter().enumerate() {
        let mut own = columns_of(instance, item, members, &rules, nodes);
        if limited {
            own.retain_mut(|column| {
                let demands = members
                    .iter()
                    .map(|it| instance.demand_on(column.node, *it));
                column.demands = demands.collect();
                instance.capacity(column.node).holds(column.demands.iter())
            });
        }
        columns.push(own);
    }
    while rules
        .iter()
        .any(|rule| rule.drop_unshared_values(&mut columns))
    {}

    let mut program = Program::default();
    for (members, columns) in items.into_iter().zip(columns) {
        let necessities = members
            .iter()
            .map(|member| &instance.request.nodes[member.index()])
            .filter(|member| member.is_requested())
            .map(|member| member.necessity)
            .collect();
        program.add_item(members, necessities, columns);
    }
    for rule in &rules {
        rule.add_rows(&mut program);
    }
    if limited {
        limit_capacity(instance, &mut program);
    }
    if let Some(oracle) = oracle {
        edges::add(instance, oracle, &mut program)?;
        program.oracle = Some(Rc::clone(oracle));
    }
    Ok(split(instance, &program))
}

/// The columns of an item on some container nodes, without demands and rows.
fn columns_of(
    instance: &Instance,
    item: usize,
    members: &[RequestId],
    rules: &[ItemCondition<'_>],
    nodes: &[ContainerId],
) -> Vec<Column> {
    // The attributes by which compositions judge the item, each with what a node without it costs;
    // `None` if it is needed.
    let mut judged: Vec<(&str, Option<i64>)> = Vec::new();
    for rule in rules {
        let Some((_, listed)) = rule.items.iter().find(|(other, _)| *other == item) else {
            continue;
        };
        // Members of an item are on the same node, so they cannot be on different ones, or have
        // different values.
        if rule.weight.is_none() && rule.most_per_place().is_some_and(|most| *listed > most) {
            return Vec::new();
        }
        judged.extend(
            rule.composition
                .attribute()
                .map(|name| (name, rule.weight.map(|weight| weight * listed))),
        );
    }
    let columns = nodes.iter().filter_map(|&node| {
        let credits: Option<Credits> = members
            .iter()
            .map(|member| instance.surplus(node, *member).ok())
            .sum();
        let lacking = judged
            .iter()
            .filter(|(name, _)| instance.container.attribute(node, name).is_none());
        let credits = credits?.micros() - lacking.map(|(_, cost)| *cost).sum::<Option<i64>>()?;
        Some(Column {
            item,
            node,
            connection: None,
            credits,
            demands: Vec::new(),
            rows: Vec::new(),
        })
    });
    columns.collect()
}

/// A composition condition in terms of items.
struct ItemCondition<'a> {
    instance: &'a Instance,
    composition: &'a Composition,
    /// What each breach costs, in millionths; `None` if the condition is hard.
    weight: Option<i64>,
    /// Its items in the order of its request nodes, each with the number of those that it lists.
    items: Vec<(usize, i64)>,
    /// The number of its request nodes.
    requests: i64,
}

/// Columns with their coefficients.
type Terms = Vec<(usize, i64)>;

impl<'a> ItemCondition<'a> {
    fn new(
        instance: &'a Instance,
        condition: &'a CompositionCondition,
        items: &[Vec<RequestId>],
    ) -> Self {
        let CompositionCondition {
            nodes,
            composition,
            enforce,
        } = condition;
        let tied = nodes
            .iter()
            .filter_map(|request| items.iter().position(|members| members.contains(request)));
        let listed = |item: usize| {
            (
                item,
                items[item]
                    .iter()
                    .filter(|member| nodes.contains(member))
                    .count() as i64,
            )
        };
        let weight = if let Enforce::Soft(weight) = enforce {
            Some(weight.micros())
        } else {
            None
        };
        Self {
            instance,
            composition,
            weight,
            items: tied.unique().map(listed).collect(),
            requests: nodes.len() as i64,
        }
    }

    /// The most request nodes on one container node or value, if the condition says so.
    fn most_per_place(&self) -> Option<i64> {
        match self.composition {
            Composition::Diff | Composition::Nshare(_) => Some(1),
            Composition::AtMost { count, .. } => Some(i64::from(*count)),
            _ => None,
        }
    }

    /// For a hard `share`, drops the columns with a value that another of its items cannot have.
    /// Returns whether there were any.
    fn drop_unshared_values(&self, columns: &mut [Vec<Column>]) -> bool {
        let (Composition::Share(attribute), None) = (self.composition, self.weight) else {
            return false;
        };
        let value = |column: &Column| self.instance.container.attribute(column.node, attribute);
        let values = self
            .items
            .iter()
            .map(|(item, _)| columns[*item].iter().map(value).collect::<FxHashSet<_>>());
        let shared = values
            .reduce(|shared, own| &shared & &own)
            .unwrap_or_default();
        let is_unshared = |column: &mut Column| !shared.contains(&value(column));
        self.items
            .iter()
            .map(|(item, _)| columns[*item].extract_if(.., is_unshared).count())
            .sum::<usize>()
            > 0
    }

    fn add_rows(&self, program: &mut Program) {
        match (self.composition, self.weight) {
            (Composition::Same | Composition::Share(_), Some(weight)) => {
                self.gather_softly(program, weight);
            }
            (Composition::Share(_) | Composition::Together, None) => self.keep_together(program),
            (Composition::Spread { skew, among, .. }, _) => {
                self.spread(program, i64::from(*skew), among.count);
            }
            _ => {
                let Some(most) = self.most_per_place().filter(|most| self.requests > *most) else {
                    return;
                };
                for place in self.places(program, &self.items) {
                    let row = program.add_row(most, place);
                    program.add_breaches(row, self.weight, self.requests - most);
                }
            }
        }
    }

    /// For each place that counts, a container node or a value, the columns of some items there,
    /// with the coefficients of their items.
    fn places(&self, program: &Program, items: &[(usize, i64)]) -> Vec<Terms> {
        let terms = items.iter().flat_map(|(item, factor)| {
            program.items[*item]
                .columns
                .clone()
                .map(|column| (column, *factor))
        });
        group(terms.filter_map(|term| {
            let node = program.columns[term.0].node;
            let place = match (self.composition, self.composition.attribute()) {
                (Composition::Spread { among, .. }, _)
                    if among.nodes.binary_search(&node).is_err() =>
                {
                    return None;
                }
                // It only matters whether an item is stitched.
                (Composition::Together, _) => (None, None),
                (_, None) => (Some(node), None),
                (_, Some(attribute)) => (
                    None,
                    Some(self.instance.container.attribute(node, attribute)?),
                ),
            };
            Some((place, term))
        }))
    }

    /// Adds rows by which each item is at a place exactly if the next one is.
    fn keep_together(&self, program: &mut Program) {
        for ((one, _), (next, _)) in self.items.iter().tuple_windows() {
            for place in self.places(program, &[(*one, 1), (*next, -1)]) {
                program.add_equation(0, place);
            }
        }
    }

    /// Adds an item for the smallest number of request nodes on any of `count` places, and rows
    /// that relate the others to it.
    fn spread(&self, program: &mut Program, skew: i64, count: usize) {
        let places = self.places(program, &self.items);
        let most = if places.len() < count {
            0
        } else {
            self.requests / count.max(1) as i64
        };
        let mut of_least = Terms::new();
        for place in places {
            let above = program.add_row(skew, place.clone());
            program.add_breaches(above, self.weight, self.requests - skew);
            of_least.push((above, -1));
            if most > 0 {
                of_least.push((
                    program.add_row(
                        0,
                        place.into_iter().map(|(column, listed)| (column, -listed)),
                    ),
                    1,
                ));
            }
        }
        program.add_number(most, 0, &of_least);
    }

    /// Adds items for the places in use, of which all but one cost.
    fn gather_softly(&self, program: &mut Program, weight: i64) {
        let places = self.places(program, &self.items);
        for place in &places {
            let by_item = group(
                place
                    .iter()
                    .map(|(column, _)| (program.columns[*column].item, (*column, 1))),
            );
            let most = most_together(self.instance, program, place);
            let items = by_item.len() as i64;
            let mut in_use = by_item
                .into_iter()
                .map(|terms| (program.add_row(0, terms), -1))
                .collect_vec();
            // Without this row, fractions of all items would share each place, and the bound would
            // cost almost nothing.
            if most < items {
                in_use.push((
                    program.add_row(0, place.iter().map(|(column, _)| (*column, 1))),
                    -most,
                ));
            }
            program.add_number(1, -weight, &in_use);
        }
        let any = program.add_row(0, places.iter().flatten().map(|(column, _)| (*column, -1)));
        program.add_number(1, weight, &[(any, 1)]);
    }
}

/// At most so many of these columns can be chosen, by the capacity of their container nodes.
fn most_together(instance: &Instance, program: &Program, terms: &Terms) -> i64 {
    let columns = terms.iter().map(|(column, _)| &program.columns[*column]);
    let on_node = |(node, items): (ContainerId, Vec<&Column>)| {
        let capacity = instance.capacity(node);
        let by_resource = capacity
            .lacking(items.iter().flat_map(|item| &item.demands))
            .map(|resource| {
                let needs = items.iter().map(|item| {
                    item.demands
                        .iter()
                        .map(|demand| demand[resource])
                        .sum::<u64>()
                });
                let rests = needs
                    .ordered()
                    .scan(capacity.amount(resource), |rest, need| {
                        *rest = rest.checked_sub(need)?;
                        Some(())
                    });
                rests.count()
            });
        by_resource.min().unwrap_or(items.len()) as i64
    };
    columns
        .map(|column| (column.node, column))
        .into_group_map()
        .into_iter()
        .map(on_node)
        .sum()
}

fn limit_capacity(instance: &Instance, program: &mut Program) {
    let mut by_node: BTreeMap<ContainerId, Vec<usize>> = BTreeMap::new();
    for column in program
        .items
        .iter()
        .filter(|item| !item.members.is_empty())
        .flat_map(|item| item.columns.clone())
    {
        by_node
            .entry(program.columns[column].node)
            .or_default()
            .push(column);
    }
    for (node, columns) in by_node {
        let capacity = instance.capacity(node);
        let demands = columns
            .iter()
            .flat_map(|column| &program.columns[*column].demands);
        for resource in capacity.lacking(demands).collect_vec() {
            limit(program, &columns, resource, capacity.free(resource));
            program.capacities.insert(node, capacity.clone());
        }
    }
}

/// Adds rows for what these columns of a container node take of a resource.
///
/// With amounts a that must fit into units of size b, rounded coefficients `⌈(k + 1)·a / b⌉ - 1` of
/// the parts of one unit add up to at most k: their sum is less than k + 1. For k = 1, this says
/// that of parts above a half, a unit holds one. Source: G. S. Lueker, "Bin packing with items
/// uniformly distributed over intervals \[a, b\]", FOCS 1983. A resource without units counts as
/// one unit of its size.
fn limit(program: &mut Program, columns: &[usize], resource: usize, free: &Free) {
    let (units, size) = match free {
        Free::Amount(amount) => (1, *amount),
        Free::Units(units) => (units.len() as u64, WHOLE),
    };
    let demands = columns
        .iter()
        .map(|column| &program.columns[*column].demands);
    let taken = demands
        .map(|demands| demands.iter().map(|demand| demand[resource]).collect_vec())
        .collect_vec();
    let all = || taken.iter().flatten().copied();
    // With small numbers, such as slots or whole cores, one row is exact.
    let divisor = all().fold(0, gcd);
    let is_exact = units == 1 && all().max() <= Some(divisor * FINEST);
    let steps: &[u64] = if is_exact {
        &[size / divisor]
    } else {
        &[1, 2, 3, 5, FINEST]
    };
    for step in steps {
        let coefficient = |taken: &u64| match taken / size {
            0 => (u128::from(step + 1) * u128::from(*taken))
                .div_ceil(u128::from(size))
                .saturating_sub(1),
            whole => u128::from(whole * step),
        };
        let coefficients = taken
            .iter()
            .map(|taken| taken.iter().map(coefficient).sum::<u128>() as i64);
        let bound = (units * step) as i64;
        if coefficients.clone().sum::<i64>() > bound {
            program.add_row(
                bound,
                columns
                    .iter()
                    .copied()
                    .zip(coefficients)
                    .filter(|(_, coefficient)| *coefficient > 0),
            );
        }
    }
}

/// Splits a program into independent ones: no row and no capacity limit has items of two of them,
/// and all edges that compete for links are in one.
fn split(instance: &Instance, program: &Program) -> Vec<Program> {
    let limited = program
        .columns
        .iter()
        .filter(|column| program.capacities.contains_key(&column.node));
    let by_node = group(limited.map(|column| (column.node, column.item)));
    let by_row = group(
        program
            .columns
            .iter()
            .flat_map(|it| it.rows.iter().map(|(row, _)| (*row, it.item))),
    );
    let has_demand = |column: &&Column| {
        let edge = column.connection.map(|it| &instance.request.edges[it.edge]);
        edge.is_some_and(|edge| edge.demand.iter().any(|amount| *amount > 0))
    };
    let competing = program.columns.iter().filter(has_demand);
    let competing = competing.map(|column| column.item).dedup().collect();
    let lists = by_node.into_iter().chain(by_row).chain([competing]);
    let sets = join(program.items.len(), lists);
    sets.iter().map(|items| extract(program, items)).collect()
}

/// The program of these items, with their rows.
fn extract(program: &Program, items: &[usize]) -> Program {
    let mut own = Program {
        oracle: program.oracle.clone(),
        ..Program::default()
    };
    let mut row_of = FxHashMap::default();
    for Item {
        members,
        necessities,
        columns,
    } in items.iter().map(|item| program.items[*item].clone())
    {
        own.add_item(members, necessities, program.columns[columns].to_vec());
    }
    for (row, _) in own.columns.iter_mut().flat_map(|column| &mut column.rows) {
        let renumbered = row_of.entry(*row).or_insert_with(|| {
            own.rows.push(program.rows[*row]);
            own.rows.len() - 1
        });
        *row = *renumbered;
    }
    own.capacities = own
        .columns
        .iter()
        .filter_map(|it| Some((it.node, program.capacities.get(&it.node)?.clone())))
        .collect();
    own
}

/// Groups values by their keys, in the order in which the keys first appear.
fn group<K: Hash + Eq, V>(pairs: impl Iterator<Item = (K, V)>) -> Vec<Vec<V>> {
    let mut positions = FxHashMap::default();
    let mut groups = Vec::new();
    for (key, value) in pairs {
        let position = *positions.entry(key).or_insert(groups.len());
        groups.resize_with(positions.len(), Vec::new);
        groups[position].push(value);
    }
    groups
}

/// Divides the numbers below `count` into the smallest sets that keep each of some lists together,
/// ordered by their first members.
fn join(count: usize, lists: impl Iterator<Item: IntoIterator<Item = usize>>) -> Vec<Vec<usize>> {
    let mut union = UnionFind::new(count);
    for (one, next) in lists.flat_map(|list| list.into_iter().tuple_windows()) {
        union.union(one, next);
    }
    group((0..count).map(|member| (union.find_mut(member), member)))
}
