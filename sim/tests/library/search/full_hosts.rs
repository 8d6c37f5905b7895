//! Many request nodes on hosts that have hardly more capacity than these need.

use huddle_samples::effort::quick_or_thorough;
use itertools::Itertools;

use super::case::{Case, Dice, Task, capacity};

const HOSTS: usize = 20;

/// Tasks of random sizes that are each worth the rank of their host.
struct Ranked {
    /// By host, the highest first.
    ranks: Vec<i64>,
    sizes: Vec<u64>,
    /// What each host has free.
    free: u64,
}

impl Ranked {
    /// The hosts have so many percent of what the tasks need.
    fn new(tasks: usize, max_size: usize, percent: u64, dice: &mut Dice) -> Self {
        let ranks = (0..HOSTS)
            .map(|_| dice.below(100) as i64)
            .sorted()
            .rev()
            .collect();
        let sizes = (0..tasks)
            .map(|_| 1 + dice.below(max_size) as u64)
            .collect_vec();
        let free = (sizes.iter().sum::<u64>() * percent).div_ceil(100 * HOSTS as u64);
        Self { ranks, sizes, free }
    }

    /// Each bid is up to `noise` credits higher than the rank of its host.
    fn case(&self, noise: usize, dice: &mut Dice) -> Case {
        let mut case = Case {
            capacities: vec![capacity(self.free); HOSTS],
            ..Case::default()
        };
        for size in &self.sizes {
            let bid = |rank: &i64| (rank + dice.below(noise + 1) as i64, *size);
            case.tasks.push(Task::of(self.ranks.iter().map(bid)));
        }
        case
    }

    /// The optimum without noise, if tasks could be split: the smallest fill the best hosts.
    fn fractional_optimum(&self) -> f64 {
        let mut total = 0.0;
        let mut used = 0;
        for size in self.sizes.iter().copied().sorted() {
            for unit in used..used + size {
                total += self.ranks[(unit / self.free) as usize] as f64 / size as f64;
            }
            used += size;
        }
        total
    }
}

#[test]
fn large_requests_come_within_a_percent_of_the_fractional_optimum() {
    for (tasks, max_size) in itertools::iproduct!([900, 9_000], [9, 1_000]) {
        let dice = &mut Dice(tasks as u64);
        let ranked = Ranked::new(tasks, max_size, 101, dice);
        let solution = ranked.case(0, dice).solve();
        assert!(!solution.nodes.contains(&None));
        let share = solution.welfare.to_f64() / ranked.fractional_optimum();
        assert!(
            share > 0.99,
            "{tasks} tasks of {max_size} sizes reach {share}"
        );
    }
}

#[test]
fn large_requests_without_copies_come_within_a_percent_of_their_bound() {
    for tasks in [900, quick_or_thorough(1_800, 9_000)] {
        let dice = &mut Dice(tasks as u64);
        let solution = Ranked::new(tasks, 9, 101, dice).case(9, dice).solve();
        assert!(!solution.nodes.contains(&None));
        let gap = solution.gap.unwrap_or_default().welfare;
        assert!(
            gap.to_f64() < 0.01 * solution.welfare.to_f64(),
            "{tasks} tasks: {gap}"
        );
    }
}

#[test]
fn a_large_request_reaches_the_prices_without_any_budget() {
    let dice = &mut Dice(1);
    let ranked = Ranked::new(5_000, 1_000, 110, dice);
    let solution = ranked.case(0, dice).solve_within(0);
    let share = solution.welfare.to_f64() / ranked.fractional_optimum();
    assert!(share > 0.97, "{share}");
}
