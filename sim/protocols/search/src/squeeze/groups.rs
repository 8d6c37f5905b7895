//! Places and moves the groups that must stay in one domain, as under `same` and `share`.
//!
//! A copy of such a group moves alone only within its domain. To leave it, the whole group is
//! *gathered* anew: its first copy takes some offer, and each other one the cheapest that agrees with
//! those before it. Whatever is in the way there stays, and is driven out by the overload.

use std::ops::Range;

use huddle_model::order::OrderItems;
use huddle_model::random::combine;
use itertools::Itertools;

use super::{Change, Overloaded, TRIAL_STEPS};
use crate::budget::Budget;
use crate::component::{Component, OfferId, RowId, RuleId, TaskId};

/// The most domains in which a group is tried out at a time.
const MAX_STARTS: usize = 24;

/// The groups that are confined to a domain, and where they are.
pub struct Groups {
    /// The tasks of each, in the order in which they are gathered.
    pub tasks: Vec<Vec<TaskId>>,
    /// By task.
    pub group_of: Vec<Option<usize>>,
    /// By rule, the domain in which its copies are.
    domains: Vec<Option<RowId>>,
    /// By row, whether it is a domain in which each task of its rule has an offer.
    is_open_to_all: Vec<bool>,
}

impl Groups {
    pub fn new(component: &Component) -> Self {
        let tasks = component.groups_by(|membership| component.confines(membership));
        let mut group_of = vec![None; component.tasks.len()];
        let mut members = vec![0; component.rules.len()];
        let mut bidders = vec![0; component.rows.len()];
        for (group, tasks) in tasks.iter().enumerate() {
            for &task in tasks {
                group_of[task] = Some(group);
                for membership in &component.tasks[task].memberships {
                    members[membership.rule] += 1;
                }
                let offers = component.tasks[task].offers.clone();
                for (_, row) in offers.flat_map(|it| domains_of(component, it)).unique() {
                    bidders[row] += 1;
                }
            }
        }
        let mut is_open_to_all = vec![false; component.rows.len()];
        for (rule, members) in component.rules.iter().zip(members) {
            for row in rule.rows.clone() {
                is_open_to_all[row] = bidders[row] == members;
            }
        }
        Self {
            tasks,
            group_of,
            domains: vec![None; component.rules.len()],
            is_open_to_all,
        }
    }

    /// Whether an offer lies in the domains of its group, or in ones that the group can still take.
    #[inline]
    pub fn allow(&self, component: &Component, offer: OfferId) -> bool {
        self.group_of[component.offers[offer].task].is_none()
            || domains_of(component, offer).all(|(rule, row)| match self.domains[rule] {
                Some(domain) => domain == row,
                None => self.is_open_to_all[row],
            })
    }

    /// The offers of a task in the cell that its block has taken; all of them if there is none.
    pub fn offers_in_cell(&self, component: &Component, task: TaskId) -> Range<OfferId> {
        let task = &component.tasks[task];
        let Some(cell) = task.block.and_then(|rule| self.domains[rule]) else {
            return task.offers.clone();
        };
        let offers = &component.offers[task.offers.clone()];
        let start = task.offers.start + offers.partition_point(|it| it.cell < cell);
        let end = task.offers.start + offers.partition_point(|it| it.cell <= cell);
        start..end
    }

    /// Notes that the group of an offer is in its domains.
    pub fn enter(&mut self, component: &Component, offer: OfferId) {
        for (rule, row) in domains_of(component, offer) {
            self.domains[rule] = Some(row);
        }
    }

    fn leave(&mut self, component: &Component, offer: OfferId) {
        for (rule, _) in domains_of(component, offer) {
            self.domains[rule] = None;
        }
    }
}

/// The rules that confine the task of an offer, each with the domain of that offer.
fn domains_of(component: &Component, offer: OfferId) -> impl Iterator<Item = (RuleId, RowId)> {
    let host = component.offers[offer].host;
    let memberships = component.task_of(offer).memberships.iter();
    memberships
        .filter(|membership| component.confines(**membership))
        .filter_map(move |it| Some((it.rule, component.rules[it.rule].row_of[host]?)))
}

/// An offer for each copy of a group, task by task, and what they cost together.
struct Gathering {
    offers: Vec<OfferId>,
    cost: f64,
}

impl Overloaded<'_> {
    /// Places a whole group, unless the budget is exhausted or no domain is open to it.
    pub(super) fn add_group(&mut self, group: usize, budget: &mut Budget) -> Option<()> {
        for offer in self.best_gathering(group, budget)?.offers {
            self.put(offer);
        }
        Some(())
    }

    /// The cheapest of a few ways to place a whole group anew, and what it adds to the cost.
    pub(super) fn best_relocation(
        &mut self,
        group: usize,
        budget: &mut Budget,
    ) -> Option<(Change, f64)> {
        let tasks = self.groups.tasks[group].iter();
        let copies = tasks
            .flat_map(|task| self.copies_of[*task].clone())
            .collect_vec();
        let present = copies.iter().map(|copy| self.offers[*copy]).collect_vec();

        let saved = self.lift(&present);
        let best = self.best_gathering(group, budget);
        for offer in present {
            self.count(offer, 1.0);
            self.groups.enter(self.component, offer);
        }

        let Gathering { offers, cost } = best?;
        Some((copies.into_iter().zip(offers).collect(), cost - saved))
    }

    /// Gathers a group that is not placed in some random domains, and returns the cheapest result.
    fn best_gathering(&mut self, group: usize, budget: &mut Budget) -> Option<Gathering> {
        let component = self.component;
        let offers = component.tasks[self.groups.tasks[group][0]].offers.clone();
        budget.spend(TRIAL_STEPS * offers.len());
        let starts = offers
            .filter(|offer| self.groups.allow(component, *offer))
            .ordered_by_cached_key(|offer| combine(self.round, *offer as u64))
            .unique_by(|offer| component.offers[*offer].cell);

        let mut gatherings = Vec::new();
        for start in starts {
            if gatherings.len() == MAX_STARTS || budget.is_exhausted() {
                break;
            }
            gatherings.extend(self.gather(group, start, budget));
        }
        let gatherings = gatherings.into_iter();
        gatherings.min_by(|left, right| left.cost.total_cmp(&right.cost))
    }

    /// Tries out a group with its first copy on `start`. `None` if another copy then has no offer.
    fn gather(&mut self, group: usize, start: OfferId, budget: &mut Budget) -> Option<Gathering> {
        let component = self.component;
        let copies =
            |task: &TaskId| std::iter::repeat_n(*task, component.tasks[*task].copies() as usize);
        let tasks = self.groups.tasks[group]
            .iter()
            .flat_map(copies)
            .collect_vec();

        let mut offers = Vec::with_capacity(tasks.len());
        let mut next = Some(start);
        while let Some(offer) = next {
            self.count(offer, 1.0);
            self.groups.enter(component, offer);
            offers.push(offer);
            let task = tasks.get(offers.len());
            next = task.and_then(|task| self.cheapest_offer(*task, budget));
        }
        let cost = self.lift(&offers);
        (offers.len() == tasks.len()).then_some(Gathering { offers, cost })
    }

    /// Takes the offers of a group out of their rows and domains. Returns what they have cost.
    fn lift(&mut self, offers: &[OfferId]) -> f64 {
        let mut cost = 0.0;
        for &offer in offers {
            self.count(offer, -1.0);
            self.groups.leave(self.component, offer);
            cost += self.cost(offer);
        }
        cost
    }
}
