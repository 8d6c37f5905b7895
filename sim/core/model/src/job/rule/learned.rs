//! The value of free capacity, as a table that was learned in episodes of a workload.
//!
//! A node with capacity for n more jobs of a kind has a worth of w · n^e for this kind: w stands in
//! the table, and e is the same for all kinds. So capacity for the first job of a kind counts more
//! than capacity for one more. A node with much free capacity is worth more than two nodes with
//! half of it each, because only the first one can take large jobs; what that is worth stands in
//! the table for each pair of resources. The worth of a node is the sum of all this.
//!
//! The credits for a job are the drop in the worth of the node that takes it. They are negative:
//! the highest bid comes from the node that loses least. If the table has a `price`, a node refuses
//! a job that would cost more than the job is worth.

use std::collections::HashMap;

use smallvec::SmallVec;

use super::best_unit;
use super::fragments::popular_tasks;
use crate::job::{Kind, Mix, WhenFull};
use crate::order::OrderSlice;
use crate::{Demand, Free, FreeCapacity, WHOLE, free_share};

/// More jobs of one kind than this make a node no more valuable.
const MAX_JOBS: usize = 1_000;

/// The value of free capacity.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Learned {
    /// What capacity for a first job is worth, by kind.
    pub rows: Vec<Row>,
    /// The exponent e of the number of jobs for which there is capacity. From 0 to 2.
    pub exponent: f64,
    /// For each resource, what it is worth that much of it is free together with much of each
    /// resource up to it. Shares of the largest amount on any node are multiplied.
    pub together: Vec<Vec<f64>>,
    /// A job is refused if the drop in worth is more than its own worth, as a multiple of the mean
    /// of all jobs, divided by this.
    pub price: Option<f64>,
}

/// What capacity for a task of a job is worth.
#[derive(Clone, PartialEq, Debug)]
pub struct Row {
    /// The position of the kind.
    pub kind: u32,
    /// The position of the task in its request.
    pub task: u16,
    /// What capacity for one is worth.
    pub worth: f64,
}

impl Learned {
    /// A table from which learning starts: capacity is worth as much as the kinds that fit are
    /// important. `importance` has the share of each kind in the worth of all jobs.
    pub fn untrained(kinds: &[Kind], importance: &[f64], resources: usize) -> Self {
        let tasks = popular_tasks(kinds, importance);
        let has_worth = kinds
            .iter()
            .any(|kind| kind.mean_worth() != kinds[0].mean_worth());
        let row = |((kind, task), share)| Row {
            kind: kind as u32,
            task: task as u16,
            worth: share,
        };
        Self {
            rows: tasks.into_iter().map(row).collect(),
            exponent: 0.5,
            together: (0..resources)
                .map(|resource| vec![0.2; resource + 1])
                .collect(),
            price: has_worth.then_some(1.0),
        }
    }

    /// The table with what only `other` has: rows for kinds that are new to it, and a price if it
    /// was learned without `worth`.
    #[must_use]
    pub fn completed_by(mut self, mut other: Self) -> Self {
        other.rows.retain(|new| {
            self.rows
                .iter()
                .all(|row| (row.kind, row.task) != (new.kind, new.task))
        });
        self.rows.append(&mut other.rows);
        Self {
            price: self.price.or(other.price),
            ..self
        }
    }
}

/// Jobs for which a node no longer has capacity.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Loss {
    /// The position of the most popular kind of such jobs.
    pub kind: u32,
    /// How many fewer of them fit.
    pub jobs: u16,
    /// The drop in the node's worth.
    pub worth: f64,
}

/// Nodes that may run the same kinds of jobs. Kinds that need the same are one.
#[derive(Default)]
pub struct Class {
    /// For each resource, the positions of what kinds need of it.
    needs: Vec<Vec<u16>>,
    /// For each kind, what capacity for one is worth.
    worth: Vec<f64>,
    /// The position of each kind; of several that need the same, that of the most popular one.
    kinds: Vec<u32>,
}

/// Computes the value of free capacity.
pub struct Valuer {
    /// For each resource, the amounts that kinds need. The first one is nothing.
    needs: Vec<Vec<Need>>,
    /// The rows of the table, each with the position of what its task needs of each resource.
    rows: Vec<(SmallVec<u16, 4>, Row)>,
    /// The worth of capacity for a number of jobs, as a multiple of that for one.
    powers: Vec<f64>,
    together: Vec<Vec<f64>>,
    largest: Vec<f64>,
    /// See [`Learned::price`].
    price: Option<f64>,
    /// The mean worth of all jobs.
    mean_worth: f64,
}

/// An amount of a resource.
struct Need {
    amount: u64,
    /// How many of a part of a unit one whole unit holds; 0 for whole units.
    per_unit: u32,
}

/// Numbers of jobs, by need or by kind.
type Counts = SmallVec<u32, 64>;

impl Valuer {
    pub fn new(table: &Learned, mix: &Mix, largest: &[f64]) -> Self {
        let resources = mix.resources.len();
        let mut needs: Vec<Vec<Need>> = (0..resources).map(|_| vec![Need::new(0)]).collect();
        let mut needs_of = |row: &Row| -> SmallVec<u16, 4> {
            let demand = &mix.kinds[row.kind as usize].demands[usize::from(row.task)];
            let position = |(known, amount): (&mut Vec<Need>, &u64)| {
                known
                    .iter()
                    .position(|need| need.amount == *amount)
                    .unwrap_or_else(|| {
                        known.push(Need::new(*amount));
                        known.len() - 1
                    }) as u16
            };
            needs.iter_mut().zip(demand).map(position).collect()
        };
        let rows = table
            .rows
            .iter()
            .map(|row| (needs_of(row), row.clone()))
            .collect();
        let shares = mix.shares.iter().zip(mix.kinds);
        Self {
            needs,
            rows,
            powers: (0..=MAX_JOBS)
                .map(|jobs| {
                    if jobs == 0 {
                        0.0
                    } else {
                        libm::pow(jobs as f64, table.exponent)
                    }
                })
                .collect(),
            together: table.together.clone(),
            largest: largest.to_vec(),
            // A job that waits would block those behind it for ever if no node bid for it.
            price: table.price.filter(|_| mix.when_full == WhenFull::Refuse),
            mean_worth: shares.map(|(share, kind)| share * kind.mean_worth()).sum(),
        }
    }

    /// The class of the nodes that may run exactly the tasks of these rows.
    pub fn class(&self, may_run: &[bool]) -> Class {
        let rows = self.rows.iter().zip(may_run);
        let rows = rows.filter(|(_, may_run)| **may_run).map(|(row, _)| row);
        Class::new(self.needs.len(), rows)
    }

    /// What a node's free capacity is worth.
    pub fn worth(&self, class: &Class, capacity: &FreeCapacity) -> f64 {
        let jobs = self.jobs(class, capacity);
        let of_kinds: f64 = class
            .worth
            .iter()
            .zip(&jobs)
            .map(|(worth, jobs)| worth * self.powers[*jobs as usize])
            .sum();
        let share = |resource: usize| free_share(capacity.amount(resource), self.largest[resource]);
        let free: SmallVec<f64, 4> = (0..self.largest.len()).map(share).collect();
        let together = self.together.iter().zip(&free).map(|(others, share)| {
            share
                * others
                    .iter()
                    .zip(&free)
                    .map(|(worth, other)| worth * other)
                    .sum::<f64>()
        });
        of_kinds + together.sum::<f64>()
    }

    /// How many jobs of each kind of a class fit, at most [`MAX_JOBS`].
    fn jobs(&self, class: &Class, capacity: &FreeCapacity) -> Counts {
        let mut jobs: Counts = SmallVec::from_elem(MAX_JOBS as u32, class.worth.len());
        for (resource, (needs, of_kinds)) in self.needs.iter().zip(&class.needs).enumerate() {
            let fits = fits(needs, capacity.free(resource));
            for (jobs, need) in jobs.iter_mut().zip(of_kinds) {
                *jobs = (*jobs).min(fits[usize::from(*need)]);
            }
        }
        jobs
    }

    /// The jobs for which a node has no capacity any more, those first for which that was worth
    /// most.
    pub fn losses(&self, class: &Class, before: &FreeCapacity, after: &FreeCapacity) -> Vec<Loss> {
        let before = self.jobs(class, before);
        let after = self.jobs(class, after);
        let loss = |position: usize| Loss {
            kind: class.kinds[position],
            jobs: (before[position] - after[position]) as u16,
            worth: class.worth[position]
                * (self.powers[before[position] as usize] - self.powers[after[position] as usize]),
        };
        let mut losses: Vec<Loss> = (0..before.len())
            .map(loss)
            .filter(|loss| loss.jobs > 0)
            .collect();
        losses.order_by(|one, other| other.worth.total_cmp(&one.worth));
        losses
    }

    /// The credits for jobs of a kind by which a node's worth drops so much; `None` if that is more
    /// than the job is worth.
    pub fn credits(&self, kind: &Kind, drop: f64) -> Option<f64> {
        let worth = if self.mean_worth > 0.0 {
            kind.mean_worth() / self.mean_worth
        } else {
            1.0
        };
        let limit = self.price.map_or(f64::INFINITY, |price| worth / price);
        (drop <= limit).then_some(-drop)
    }

    /// What a node is worth after it has taken a task, and the unit that a part of one is best
    /// taken from. The task must fit.
    pub fn after(
        &self,
        class: &Class,
        capacity: &FreeCapacity,
        demand: &Demand,
    ) -> (f64, Option<(usize, u16)>) {
        let mut parts_of_units = demand.iter().enumerate().filter(|(resource, wanted)| {
            (1..WHOLE).contains(*wanted) && matches!(capacity.free(*resource), Free::Units(_))
        });
        let only = parts_of_units
            .next()
            .filter(|_| parts_of_units.next().is_none());
        best_unit(
            capacity,
            demand,
            only.map(|(resource, _)| resource),
            |after| self.worth(class, after),
        )
    }
}

impl Class {
    fn new<'a>(resources: usize, rows: impl Iterator<Item = &'a (SmallVec<u16, 4>, Row)>) -> Self {
        let mut class = Self {
            needs: vec![Vec::new(); resources],
            ..Self::default()
        };
        let mut positions = HashMap::new();
        for (needs, row) in rows {
            let position = *positions.entry(needs).or_insert(class.worth.len());
            if position == class.worth.len() {
                class.worth.push(0.0);
                class.kinds.push(row.kind);
                for (of_kinds, need) in class.needs.iter_mut().zip(needs) {
                    of_kinds.push(*need);
                }
            }
            class.worth[position] += row.worth;
        }
        class
    }
}

impl Need {
    fn new(amount: u64) -> Self {
        let is_part = (1..WHOLE).contains(&amount);
        Self {
            amount,
            per_unit: if is_part { (WHOLE / amount) as u32 } else { 0 },
        }
    }
}

/// How often each need fits into what is free, at most [`MAX_JOBS`] times.
fn fits(needs: &[Need], free: &Free) -> Counts {
    let most = MAX_JOBS as u64;
    let times =
        |amount: u64, need: &Need| amount.checked_div(need.amount).unwrap_or(most).min(most) as u32;
    let units = match free {
        Free::Amount(amount) => return needs.iter().map(|need| times(*amount, need)).collect(),
        Free::Units(units) => units,
    };
    let whole = units
        .iter()
        .filter(|rest| u64::from(**rest) == WHOLE)
        .count() as u32;
    let mut fits: Counts = needs
        .iter()
        .map(|need| match need.per_unit {
            0 => times(u64::from(whole) * WHOLE, need),
            per_unit => whole.saturating_mul(per_unit),
        })
        .collect();
    for rest in units
        .iter()
        .filter(|rest| (1..WHOLE).contains(&u64::from(**rest)))
    {
        for (fits, need) in fits
            .iter_mut()
            .zip(needs)
            .filter(|(_, need)| need.per_unit > 0)
        {
            *fits = fits.saturating_add(rest / need.amount as u32);
        }
    }
    for fits in &mut fits {
        *fits = (*fits).min(MAX_JOBS as u32);
    }
    fits
}
