//! Assignment problems: linear, generalised, and of many replicas.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use huddle_model::{Composition, interruption};
use huddle_samples::effort::{quick_or_thorough, scaled};

use super::case::{Case, Dice, Task, capacity, credits};

#[test]
fn a_linear_assignment_of_hundreds_of_tasks_finds_the_planted_optimum() {
    // No pair is worth more than the potentials of its task and its node, and the planted pairs are
    // worth just that. By duality, they are optimal.
    let size = quick_or_thorough(200, 600);
    let dice = &mut Dice(7);
    let of_nodes: Vec<i64> = (0..size).map(|_| dice.below(100_000) as i64).collect();
    let mut case = Case {
        capacities: vec![capacity(1); size],
        ..Case::default()
    };
    let mut optimum: i64 = of_nodes.iter().sum();
    for task in 0..size {
        let of_task = dice.below(100_000) as i64;
        optimum += of_task;
        let bid = |node: usize| {
            let slack = if node == task * 7 % size {
                0
            } else {
                dice.below(1_000) as i64
            };
            (of_task + of_nodes[node] - slack, 1)
        };
        case.tasks.push(Task::of((0..size).map(bid)));
    }
    let solution = case.solve();
    assert_eq!((solution.welfare, solution.gap), (credits(optimum), None));
}

#[test]
fn the_steps_for_replicas_are_linear_in_their_number() {
    for replicas in [100, 10_000] {
        let mut case = Case {
            tasks: vec![Task::of([(3, 2), (2, 2), (1, 2)]); replicas],
            capacities: vec![capacity(replicas as u64); 3],
            ..Case::default()
        };
        case.add_hard(Composition::Together, 0..replicas);
        let solution = case.solve();
        assert_eq!(
            (solution.welfare, solution.gap),
            (credits(replicas as i64 * 5 / 2), None)
        );
        assert!(solution.steps < 10 * replicas as u64, "{}", solution.steps);
    }
}

#[test]
fn only_a_raised_budget_ends_when_the_run_is_cancelled() {
    // Far too many tasks for equal nodes: no bound proves how many fit.
    let mut case = planted(12, 60, false, 0, 1);
    case.tasks.extend(planted(12, 30, false, 0, 2).tasks);
    let cancelled = || Some(Arc::new(AtomicBool::new(true)));
    let plain = case.solve_within(1_000_000);
    assert!(plain.gap.is_some());
    let within = |budget| interruption::with_flag(cancelled(), || case.solve_within(budget));
    assert_eq!(within(1_000_000), plain);
    let interrupted = within(1 << 40);
    assert!(interrupted.steps < 2_000_000, "{}", interrupted.steps);
    assert!(interrupted.gap.is_some());
}

/// A problem in which the tasks fit if they are dealt to the nodes in turn, with `slack` percent to
/// spare. If demands differ by node, a task is dealt to a node on which it takes least.
fn planted(nodes: usize, tasks: usize, demands_differ: bool, slack: u64, seed: u64) -> Case {
    let dice = &mut Dice(seed);
    let mut loads = vec![0; nodes];
    let mut case = Case::default();
    for task in 0..tasks {
        let mut demands: Vec<u64> = (0..nodes).map(|_| 20 + dice.below(31) as u64).collect();
        let home = task % nodes;
        if demands_differ {
            demands[home] = *demands.iter().min().unwrap();
        } else {
            demands = vec![demands[home]; nodes];
        }
        loads[home] += demands[home];
        let bid = |demand| (1 + dice.below(50) as i64, demand);
        case.tasks.push(Task::of(demands.into_iter().map(bid)));
    }
    let with_slack = |load| capacity(load + load * slack / 100);
    case.capacities = loads.into_iter().map(with_slack).collect();
    case
}

#[test]
fn tight_problems_with_a_planted_solution_are_completed() {
    for (nodes, tasks, demands_differ, slack) in [
        (5, 20, true, 0),
        (10, 50, true, 2),
        (10, 40, false, 0),
        (20, 60, false, 3),
    ] {
        for seed in 100..100 + scaled(3) {
            let solution = planted(nodes, tasks, demands_differ, slack, seed).solve();
            assert!(
                solution.nodes.iter().all(Option::is_some),
                "{nodes} × {tasks} with seed {seed} is incomplete"
            );
        }
    }
}

/// An instance in OR-Library's format, with its costs multiplied by `sign`.
fn read(text: &str, sign: i64) -> Case {
    let numbers: Vec<u64> = text
        .split_whitespace()
        .map(|word| word.parse().unwrap())
        .collect();
    let nodes = numbers[0] as usize;
    let tasks = numbers[1] as usize;
    let (costs, rest) = numbers[2..].split_at(nodes * tasks);
    let (demands, capacities) = rest.split_at(nodes * tasks);
    let task = |task| {
        let cells = (0..nodes).map(|node| node * tasks + task);
        Task::of(cells.map(|cell| (sign * costs[cell] as i64, demands[cell])))
    };
    Case {
        tasks: (0..tasks).map(task).collect(),
        capacities: capacities.iter().copied().map(capacity).collect(),
        ..Case::default()
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA with OR-Library's generalised assignment problems"]
fn published_generalised_assignment_problems_come_close_to_their_optima() {
    let folder = PathBuf::from(std::env::var("HUDDLE_DATA").unwrap()).join("assignment");
    let optima = std::fs::read_to_string(folder.join("optima.csv")).unwrap();
    let mut optimal = 0;
    for line in optima.lines().skip(1) {
        let fields: Vec<&str> = line.split(',').collect();
        let name = fields[0];
        // The 60 small ones are maximised, and the types A to E minimised.
        let is_small = name.contains('_');
        let (sign, best_known) = if is_small {
            (1, fields[1])
        } else {
            (-1, fields[4])
        };
        let best_known = credits(sign * best_known.parse::<i64>().unwrap());
        let text = std::fs::read_to_string(folder.join(format!("{name}.txt"))).unwrap();
        let solution = read(&text, sign).solve();

        assert!(
            solution.nodes.iter().all(Option::is_some),
            "{name} is incomplete"
        );
        let gap = solution.gap.unwrap_or_default().welfare;
        assert!(
            solution.welfare + gap >= best_known,
            "{name}: the bound is wrong"
        );
        let shortfall = (best_known - solution.welfare).to_f64() / best_known.to_f64().abs();
        assert!(shortfall < 0.02, "{name} falls short by {shortfall}");
        optimal += usize::from(is_small && solution.welfare == best_known);
    }
    assert!(optimal >= 50, "only {optimal} of 60 are optimal");
}
