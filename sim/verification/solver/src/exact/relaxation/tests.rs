use huddle_problem::random::{Purpose, draw};

use super::super::compile::compile;
use super::super::knapsack::Knapsacks;
use super::*;
use huddle_samples::instances::{Mix, random};

/// The value of the best choice, by trying all.
fn most(program: &Program, objective: &[i64]) -> i64 {
    let mut choices = vec![program.nothing()];
    for (item, entry) in program.items.iter().enumerate() {
        let taken: Vec<_> = choices
            .iter()
            .flat_map(|choice| {
                entry.columns.clone().map(move |column| {
                    let mut choice = choice.clone();
                    choice[item] = Some(column);
                    choice
                })
            })
            .collect();
        choices.extend(taken);
    }
    let admitted = choices.iter().filter(|choice| program.admits(choice));
    admitted
        .map(|choice| {
            choice
                .iter()
                .flatten()
                .map(|column| objective[*column])
                .sum::<i64>()
        })
        .max()
        .expect("nothing is a choice")
}

#[test]
fn no_multipliers_give_a_bound_below_the_best_choice() {
    let small = Mix {
        nodes: 2..=6,
        requests: 1..=4,
        ..Mix::everything()
    };
    let mut tight = 0;
    for seed in 0..200 {
        let instance = random(seed, &small);
        for program in compile(&instance, &instance.container.components()[0], None).unwrap() {
            let credits = program.credits();
            let mut relaxation =
                Relaxation::new(&program, credits.clone(), &Meter::new(crate::Limits::NONE));
            let everything = Subproblem {
                open: vec![true; program.columns.len()],
                may_be_left_out: vec![true; program.items.len()],
            };
            let most = most(&program, &credits);
            for trial in 0..20 {
                let multiplier = |(row, entry): (usize, &crate::exact::program::Row)| {
                    let drawn = draw(seed, Purpose::Sampling, trial, row as u64);
                    let amount = i128::from(drawn % 4_000_000) * UNIT / (1 + i128::from(trial));
                    if entry.equal && drawn.is_multiple_of(3) {
                        -amount
                    } else {
                        amount
                    }
                };
                let multipliers = program.rows.iter().enumerate().map(multiplier).collect();
                let bound = relaxation.evaluate(&everything, multipliers).value;
                assert!(bound.is_some_and(|bound| bound >= most), "seed {seed}");
            }
            let own = relaxation
                .bound(&everything, i64::MIN)
                .value
                .expect("nothing is a choice");
            assert!(own >= most, "seed {seed}");
            tight += u32::from(own == most);
        }
    }
    assert!(tight > 150, "the bound is reached in {tight} programs only");
}

#[test]
fn no_prices_let_knapsacks_cut_off_the_best_choice() {
    let scarce = Mix {
        nodes: 2..=3,
        requests: 4..=6,
        demands: 1.0,
        ..Mix::pairs()
    };
    let mut checked = 0;
    for seed in 0..300 {
        let instance = random(seed, &scarce);
        for program in compile(&instance, &instance.container.components()[0], None).unwrap() {
            let Some(knapsacks) = Knapsacks::of(&program) else {
                continue;
            };
            checked += 1;
            let most = most(&program, &program.credits());
            let meter = Meter::new(crate::Limits::NONE);
            let relaxation = Relaxation::new(&program, program.credits(), &meter);
            let price = |position: usize| {
                let drawn = draw(seed, Purpose::Sampling, position as u64, 0);
                i128::from(drawn % 4_000_000) * UNIT
            };
            let mut prices = Prices {
                rows: (0..program.rows.len()).map(|row| price(row) / 64).collect(),
                items: (0..program.items.len()).map(price).collect(),
            };
            // The second bound is of the columns that the first has left open.
            let mut left = Subproblem::everything(&program);
            for _ in 0..2 {
                let bound = knapsacks.tighten(&relaxation, &mut left, &mut prices, most - 1);
                assert!(bound >= Some(most), "seed {seed}");
            }
        }
    }
    assert!(checked > 50, "only {checked} programs have knapsacks");
}
