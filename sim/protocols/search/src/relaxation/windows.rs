//! The constraints that the relaxation prices: how much the open tasks may, and must, still use of
//! each row.

use crate::assignment::{Assignment, excess};
use crate::branch::{Branch, DeadEnd};
use crate::component::{NO_LIMIT, Relation, RowId, RuleId};
use crate::score::{Goal, Level};

/// The constraint `least ≤ usage ≤ most`. A positive price enforces its upper side, a negative one
/// its lower side.
#[derive(Clone, Copy)]
pub struct Window {
    /// A row, or after all rows a quota.
    pub row: RowId,
    pub scale: f64,
    least: f64,
    most: f64,
    /// No one pays more for a soft limit than its violation costs.
    max_price: f64,
}

impl Window {
    /// The nearest price that gives a valid bound.
    pub fn clamp(&self, price: f64) -> f64 {
        let min_price = if self.least > 0.0 {
            f64::NEG_INFINITY
        } else {
            0.0
        };
        price.clamp(min_price, self.max_price)
    }

    /// What it adds to the bound at a price.
    pub fn worth(&self, price: f64) -> f64 {
        price * if price > 0.0 { self.most } else { self.least }
    }

    /// The amount that it is about, beside which a slope is small or large.
    pub fn size(&self) -> f64 {
        let limit = if self.least > 0.0 {
            self.least
        } else {
            self.most
        };
        limit.max(self.scale)
    }

    /// How fast the bound falls as the price rises, if the price can move that way.
    pub fn slope(&self, price: f64, usage: f64) -> f64 {
        let slope = if price > 0.0 {
            usage - self.most
        } else if price < 0.0 {
            usage - self.least
        } else {
            usage - usage.max(self.least).min(self.most)
        };
        if price >= self.max_price {
            slope.min(0.0)
        } else {
            slope
        }
    }
}

/// The windows of a branch that can bind.
pub struct Windows {
    pub windows: Vec<Window>,
    /// What the assignment is worth, with only those violations that nothing can fix.
    pub base: f64,
}

impl Windows {
    pub fn new(assignment: &Assignment, branch: &Branch, goal: Goal) -> Result<Self, DeadEnd> {
        let component = assignment.component;
        let mut builder = Builder {
            assignment,
            branch,
            potential: vec![0; component.rows.len()],
            windows: Vec::new(),
            base: assignment.score()[goal.level],
        };
        for candidate in branch
            .open
            .iter()
            .flat_map(|open| branch.candidates_of(open))
        {
            for used in component.uses(candidate.offer) {
                let potential = &mut builder.potential[used.row];
                *potential =
                    potential.saturating_add(used.amount.saturating_mul(candidate.room.into()));
            }
        }

        // The rows of capacities come before those of rules.
        let first_of_rules = component
            .rules
            .first()
            .map_or(component.rows.len(), |rule| rule.rows.start);
        for (id, row) in component.rows[..first_of_rules].iter().enumerate() {
            builder.add(id, 0, row.limit, None);
        }
        for (id, rule) in component.rules.iter().enumerate() {
            if !rule.is_hard() && goal.level != Level::Welfare {
                continue;
            }
            match rule.relation {
                Relation::AtMost(count) => {
                    for row in rule.rows.clone() {
                        builder.add(row, 0, count, rule.weight);
                    }
                }
                Relation::Spread {
                    skew,
                    has_empty_domain,
                } => builder.add_spread(id, skew, has_empty_domain)?,
                Relation::Agree => {}
            }
        }
        builder.add_quotas(goal);
        Ok(Self {
            windows: builder.windows,
            base: builder.base as f64,
        })
    }
}

struct Builder<'a> {
    assignment: &'a Assignment<'a>,
    branch: &'a Branch,
    /// By row, what all candidates together could add to its load.
    potential: Vec<i64>,
    windows: Vec<Window>,
    base: i128,
}

impl Builder<'_> {
    /// Asks that the final load of a row lies between two numbers. With a `weight`, it may exceed
    /// the upper one at that cost.
    fn add(&mut self, row: RowId, min_load: i64, max_load: i64, weight: Option<i64>) {
        let load = self.assignment.load(row);
        let least = (min_load - load).max(0);
        let most = (max_load - load).max(0);
        if least > 0 || self.potential[row] > most {
            self.windows.push(Window {
                row,
                scale: self.assignment.component.rows[row].scale as f64,
                least: least as f64,
                most: most as f64,
                max_price: weight.map_or(f64::INFINITY, |weight| weight as f64),
            });
        }
    }

    /// The limits of a `spread` depend on its emptiest domain, and tighten as that becomes known.
    fn add_spread(&mut self, id: RuleId, skew: i64, has_empty_domain: bool) -> Result<(), DeadEnd> {
        let assignment = self.assignment;
        let rule = &assignment.component.rules[id];
        let Some(first) = rule.rows.clone().next() else {
            return Ok(());
        };
        let loads = rule.rows.clone().map(|row| assignment.load(row));
        let domains = rule.rows.len() as i64;
        let placed: i64 = loads.clone().sum();
        let (certain, possible) = self.still_to_count(id);

        let reachable = rule
            .rows
            .clone()
            .map(|row| assignment.load(row).saturating_add(self.potential[row]));
        let max_floor = if has_empty_domain {
            0
        } else {
            reachable.fold((placed + possible) / domains, i64::min)
        };
        let max_load = max_floor + skew;
        let unavoidable = excess(loads.clone(), max_load);

        if let Some(weight) = rule.weight {
            self.base += i128::from(weight) * i128::from(assignment.violations(id) - unavoidable);
            for row in rule.rows.clone() {
                self.add(row, 0, max_load, rule.weight);
            }
            return Ok(());
        }
        // The fullest domain has at least its present load, and at least the mean.
        let fullest = loads.clone().max().unwrap_or(0);
        let by_total = (placed + certain - (domains - 1) * skew + domains - 1).div_euclid(domains);
        let min_load = (fullest - skew).max(by_total);
        let missing: i64 = loads.map(|load| (min_load - load).max(0)).sum();
        if unavoidable > 0 || missing > possible || (!has_empty_domain && min_load > max_floor) {
            return Err(DeadEnd);
        }
        let max_load = max_load.min(assignment.component.rows[first].limit);
        for row in rule.rows.clone() {
            self.add(row, min_load, max_load, None);
        }
        Ok(())
    }

    /// How many more request nodes a rule will count in its domains: at least, and at most.
    fn still_to_count(&self, id: RuleId) -> (i64, i64) {
        let component = self.assignment.component;
        let row_of = &component.rules[id].row_of;
        let mut certain = 0;
        let mut possible = 0;
        for open in &self.branch.open {
            let memberships = &component.tasks[open.task].memberships;
            let Some(membership) = memberships.iter().find(|it| it.rule == id) else {
                continue;
            };
            let members = membership.size * i64::from(open.copies);
            possible += members;
            let mut candidates = self.branch.candidates_of(open).iter();
            if open.is_needed
                && candidates.all(|it| row_of[component.offers[it.offer].host].is_some())
            {
                certain += members;
            }
        }
        (certain, possible)
    }

    fn add_quotas(&mut self, goal: Goal) {
        let component = self.assignment.component;
        let reachable = self.branch.reachable(self.assignment);
        for level in Level::COUNTS {
            let quota = i128::from(goal.quotas[level as usize]);
            let missing = quota - self.assignment.score()[level];
            // If nothing can be spared, all tasks are needed, and the quota is met anyway.
            if missing > 0 && reachable[level] > quota {
                self.windows.push(Window {
                    row: component.rows.len() + level as usize,
                    scale: 1.0,
                    least: missing as f64,
                    most: NO_LIMIT as f64,
                    max_price: 0.0,
                });
            }
        }
    }
}
