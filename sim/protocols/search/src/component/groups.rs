//! Groups: the tasks that all-or-none rules tie together, directly or through each other.

use super::{Component, Membership, TaskId};

impl Component<'_> {
    /// The groups that are stitched as a whole or not at all.
    pub fn groups(&self) -> Vec<Vec<TaskId>> {
        self.groups_by(|membership| self.rules[membership.rule].is_all_or_none())
    }

    /// Raises numbers of copies by task, so that each group that has any has all.
    pub fn complete_groups(&self, copies: &mut [u32]) {
        for group in self.groups() {
            if group.iter().any(|task| copies[*task] > 0) {
                for task in group {
                    copies[task] = self.tasks[task].copies();
                }
            }
        }
    }

    /// Whether a rule holds a copy in the domain that other copies have chosen. `together` does
    /// not, since it has only one domain.
    #[inline]
    pub fn confines(&self, membership: Membership) -> bool {
        let rule = &self.rules[membership.rule];
        rule.is_all_or_none() && rule.rows.len() > 1 && membership.size < rule.size
    }

    /// The groups that some rules form. Each task but the first of its group shares one of these
    /// rules with an earlier task.
    pub fn groups_by(&self, ties: impl Fn(Membership) -> bool) -> Vec<Vec<TaskId>> {
        let rules_of = |task: TaskId| {
            let memberships = self.tasks[task].memberships.iter();
            memberships.filter(|it| ties(**it)).map(|it| it.rule)
        };
        let mut members = vec![Vec::new(); self.rules.len()];
        for task in 0..self.tasks.len() {
            for rule in rules_of(task) {
                members[rule].push(task);
            }
        }

        let mut groups = Vec::new();
        let mut is_grouped = vec![false; self.tasks.len()];
        for first in 0..self.tasks.len() {
            if is_grouped[first] || rules_of(first).next().is_none() {
                continue;
            }
            is_grouped[first] = true;
            let mut group = vec![first];
            let mut visited = 0;
            while let Some(&task) = group.get(visited) {
                for rule in rules_of(task) {
                    for other in std::mem::take(&mut members[rule]) {
                        if !is_grouped[other] {
                            is_grouped[other] = true;
                            group.push(other);
                        }
                    }
                }
                visited += 1;
            }
            groups.push(group);
        }
        groups
    }
}
