//! Turns bids, capacities and conditions into offers, rows and rules.

use std::cmp::Reverse;

use huddle_model::order::{OrderItems, OrderSlice};
use huddle_model::{
    Composition, CompositionCondition, ContainerId, Enforce, Free, FreeCapacity, Location, WHOLE,
};
use itertools::Itertools;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::{
    Component, Host, HostId, Membership, NO_LIMIT, Offer, Relation, Row, RowId, Rule, Task, Use,
};
use crate::decompose::Copies;
use crate::network::Network;
use crate::problem::{Bid, Problem};
use crate::score::gcd;

/// What all offers together ask of one resource of one host.
#[derive(Clone, Default)]
struct Asked {
    total: u64,
    largest: u64,
    /// The greatest common divisor of the demands. The row counts in this unit, and so loses the
    /// rest of the capacity that no choice of offers can use.
    unit: u64,
    has_parts_of_units: bool,
    /// Its row, unless there is enough for all offers.
    row: Option<RowId>,
}

/// A host while it is compiled.
struct Bidder<'a> {
    capacity: Option<&'a FreeCapacity>,
    /// By resource.
    asked: SmallVec<Asked, 2>,
}

struct Compiler<'p, 'a> {
    problem: &'a Problem<'p>,
    component: Component<'a>,
    host_of: FxHashMap<ContainerId, HostId>,
    /// By host.
    bidders: Vec<Bidder<'a>>,
    /// By rule, the position of its condition; ascending.
    conditions: Vec<usize>,
}

impl<'a> Component<'a> {
    /// `ends` has the items of each edge.
    pub fn compile(
        problem: &'a Problem,
        network: &'a Network<'a>,
        part: &[Copies],
        ends: &[Option<[usize; 2]>],
    ) -> Self {
        let listings = part.iter().flat_map(|copies| &copies.listings);
        let conditions = listings.map(|(condition, _)| *condition);
        let mut compiler = Compiler {
            problem,
            component: Self {
                tasks: Vec::with_capacity(part.len()),
                offers: Vec::new(),
                rows: Vec::new(),
                rules: Vec::new(),
                hosts: Vec::new(),
                uses: Vec::new(),
                edges: Vec::new(),
                network,
            },
            host_of: FxHashMap::default(),
            bidders: Vec::new(),
            conditions: conditions.ordered().dedup().collect(),
        };
        for copies in part {
            for bid in problem.items[copies.items[0]].bids {
                compiler.note_demand(bid, copies.items.len() as u64);
            }
        }
        compiler.add_capacity_rows();
        for rule in 0..compiler.conditions.len() {
            compiler.add_rule(problem.conditions[compiler.conditions[rule]]);
        }
        for copies in part {
            compiler.add_task(copies);
        }
        compiler.component.add_edges(part, ends);
        compiler.component
    }
}

impl<'a> Compiler<'_, 'a> {
    fn note_demand(&mut self, bid: &Bid, copies: u64) {
        let host = *self.host_of.entry(bid.node).or_insert_with(|| {
            let capacity = (self.problem.capacity)(bid.node);
            let resources = capacity.map_or(0, FreeCapacity::resources);
            self.bidders.push(Bidder {
                capacity,
                asked: SmallVec::from_elem(Asked::default(), resources),
            });
            self.component.hosts.push(Host {
                node: bid.node,
                position: self.problem.ties.position(bid.node),
                vertex: self.component.network.vertex(bid.node).unwrap_or(0),
                packing: None,
            });
            self.bidders.len() - 1
        });
        for (resource, asked) in self.bidders[host].asked.iter_mut().enumerate() {
            let wanted = bid.demand(resource);
            asked.total = asked.total.saturating_add(wanted.saturating_mul(copies));
            asked.largest = asked.largest.max(wanted);
            asked.unit = gcd(wanted, asked.unit);
            asked.has_parts_of_units |= bid.amounts(resource).any(|amount| amount % WHOLE != 0);
        }
    }

    fn add_capacity_rows(&mut self) {
        let Component { hosts, rows, .. } = &mut self.component;
        for (host, bidder) in hosts.iter_mut().zip(&mut self.bidders) {
            let Some(capacity) = bidder.capacity else {
                continue;
            };
            for (resource, asked) in bidder.asked.iter_mut().enumerate() {
                let free = match capacity.free(resource) {
                    Free::Amount(amount) => *amount,
                    Free::Units(_) if asked.has_parts_of_units => {
                        host.packing = Some(capacity);
                        capacity.amount(resource)
                    }
                    Free::Units(units) => {
                        let whole = units.iter().filter(|rest| u64::from(**rest) == WHOLE);
                        whole.count() as u64 * WHOLE
                    }
                };
                if asked.total > free {
                    asked.row = Some(rows.len());
                    rows.push(Row {
                        limit: signed(free / asked.unit),
                        scale: signed(asked.largest / asked.unit),
                    });
                }
            }
        }
    }

    fn add_rule(&mut self, condition: &CompositionCondition) {
        let composition = &condition.composition;
        let first_row = self.component.rows.len();
        let mut domains = FxHashMap::default();
        let mut row_of_host = |host: &Host| {
            let domain: Option<Location> = match composition {
                Composition::Spread { among, .. }
                    if among.nodes.binary_search(&host.node).is_err() =>
                {
                    return None;
                }
                Composition::Together => None,
                _ => Some(composition.location(self.problem.hosts, host.node)?),
            };
            let next = first_row + domains.len();
            Some(*domains.entry(domain).or_insert(next))
        };
        let row_of = self.component.hosts.iter().map(&mut row_of_host).collect();

        let relation = match composition {
            Composition::Same | Composition::Share(_) | Composition::Together => Relation::Agree,
            Composition::Diff | Composition::Nshare(_) => Relation::AtMost(1),
            Composition::AtMost { count, .. } => Relation::AtMost((*count).into()),
            Composition::Spread { skew, among, .. } => Relation::Spread {
                skew: (*skew).into(),
                has_empty_domain: domains.len() < among.count,
            },
        };
        let weight = match condition.enforce {
            Enforce::Hard => None,
            Enforce::Soft(weight) => Some(weight.micros()),
        };
        let size = condition.nodes.len() as i64;
        let limit = match (relation, weight) {
            (Relation::AtMost(count), None) => count,
            (
                Relation::Spread {
                    skew,
                    has_empty_domain: true,
                },
                None,
            ) => skew,
            // All other domains need at least `skew` fewer than the fullest.
            (Relation::Spread { skew, .. }, None) => {
                let domains = domains.len().max(1) as i64;
                (size + (domains - 1) * skew) / domains
            }
            _ => NO_LIMIT,
        };
        let rows = first_row..first_row + domains.len();
        self.component
            .rows
            .resize_with(rows.end, || Row { limit, scale: 1 });
        self.component.rules.push(Rule {
            relation,
            weight,
            size,
            rows,
            row_of,
        });
    }

    fn add_task(&mut self, copies: &Copies) {
        let item = &self.problem.items[copies.items[0]];
        let membership = |(condition, size): &(usize, i64)| Membership {
            rule: self.conditions.partition_point(|other| other < condition),
            size: *size,
        };
        let memberships: SmallVec<Membership, 2> = copies.listings.iter().map(membership).collect();
        // The more domains a rule has, the more the bound gains by choosing one.
        let rules = &self.component.rules;
        let block = memberships
            .iter()
            .map(|membership| membership.rule)
            .filter(|rule| rules[*rule].is_all_or_none())
            .max_by_key(|rule| rules[*rule].rows.len());
        let first = self.component.offers.len();
        let mut task = Task {
            items: copies.items.clone(),
            counts: [item.required as i64, item.non_optional as i64],
            offers: first..first,
            memberships,
            edges: SmallVec::new(),
            block,
        };
        for bid in item.bids {
            self.add_offer(&task, bid);
        }
        let Component {
            tasks,
            offers,
            hosts,
            ..
        } = &mut self.component;
        offers[first..].order_by_key(|offer| {
            (
                offer.cell,
                Reverse(offer.credits),
                hosts[offer.host].position,
            )
        });
        task.offers.end = offers.len();
        tasks.push(task);
    }

    /// Adds a bid, unless its node lacks an attribute that a hard condition compares.
    fn add_offer(&mut self, task: &Task, bid: &Bid<'a>) {
        let host = self.host_of[&bid.node];
        let mut credits = bid.credits.micros();
        let mut uses: SmallVec<Use, 4> = SmallVec::new();

        for &Membership { rule, size } in &task.memberships {
            let composition = &self.problem.conditions[self.conditions[rule]].composition;
            let rule = &self.component.rules[rule];
            if let Some(row) = rule.row_of[host] {
                uses.push(Use { row, amount: size });
            } else if composition.location(self.problem.hosts, bid.node).is_none() {
                let Some(weight) = rule.weight else { return };
                credits = credits.saturating_sub(weight.saturating_mul(size));
            }
        }
        for (resource, asked) in self.bidders[host].asked.iter().enumerate() {
            let wanted = bid.demand(resource);
            if let Some(row) = asked.row.filter(|_| wanted > 0) {
                let amount = signed(wanted / asked.unit);
                uses.push(Use { row, amount });
            }
        }

        let slots = match (self.component.hosts[host].packing, bid.demands) {
            (Some(capacity), [demand]) => capacity.slots(demand),
            _ => u64::MAX,
        };
        let cell = task
            .block
            .and_then(|rule| self.component.rules[rule].row_of[host]);
        let first_use = self.component.uses.len();
        self.component.uses.extend(uses);
        self.component.offers.push(Offer {
            task: self.component.tasks.len(),
            host,
            credits,
            demands: bid.demands,
            max_copies: slots.min(task.copies().into()) as u32,
            cell: cell.unwrap_or(0),
            uses: first_use..self.component.uses.len(),
        });
    }
}

fn signed(amount: u64) -> i64 {
    i64::try_from(amount).unwrap_or(i64::MAX)
}
