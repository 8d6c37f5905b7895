//! Small random problems with every kind of condition, against trying all stitchings.

use std::cmp::Reverse;

use huddle_model::{
    Attributes, Composition, CompositionCondition, ContainerId, Demand, Enforce, FreeCapacity,
    Places, RequestId, Resource, Value, WHOLE,
};
use itertools::Itertools;

use super::case::{Case, Dice, Rank, Task, credits, instances};

pub fn random_case(seed: u64) -> Case {
    let dice = &mut Dice(seed);
    let nodes = 1 + dice.below(5);
    let mut case = Case::default();
    for _ in 0..2 + dice.below(4) {
        let task = match case.tasks.last() {
            Some(last) if dice.one_in(2) => last.clone(),
            _ => random_task(dice, nodes),
        };
        case.tasks.push(task);
    }
    if !dice.one_in(4) {
        case.capacities = (0..nodes).map(|_| random_capacity(dice)).collect();
    }
    for _ in 0..nodes {
        let zone = Value::Integer(dice.below(3) as i64);
        case.zones.push((!dice.one_in(8)).then_some(zone));
    }
    for _ in 0..dice.below(4) {
        let condition = random_condition(dice, &case);
        case.conditions.push(condition);
    }
    case
}

fn random_task(dice: &mut Dice, nodes: usize) -> Task {
    let necessity = dice.below(5);
    let wants_units = dice.one_in(3);
    let bid = |_| {
        let units = if wants_units {
            [3, 6, 7, 10][dice.below(4)]
        } else {
            0
        };
        let demand = Demand::from([dice.below(4) as u64 * WHOLE, units * WHOLE / 10]);
        let credits = credits(dice.below(9) as i64 - 3);
        (!dice.one_in(5)).then_some((credits, demand))
    };
    Task {
        is_required: necessity == 0,
        is_optional: necessity == 1,
        bids: (0..nodes).map(bid).collect(),
    }
}

fn random_capacity(dice: &mut Dice) -> FreeCapacity {
    let resource = |name: &str, in_units| Resource {
        name: name.into(),
        in_units,
    };
    let amounts = [("cpu", dice.below(7)), ("gpu", dice.below(3))];
    let amounts = amounts.map(|(name, amount)| (name.to_owned(), Value::Integer(amount as i64)));
    let attributes = Attributes::from_iter(amounts);
    FreeCapacity::of(
        &[resource("cpu", false), resource("gpu", true)],
        attributes.as_ref(),
    )
}

fn random_condition(dice: &mut Dice, case: &Case) -> CompositionCondition {
    let zone = || "zone".to_owned();
    let attribute = dice.one_in(2).then(zone);
    let composition = match dice.below(8) {
        0 => Composition::Same,
        1 => Composition::Diff,
        2 => Composition::Share(zone()),
        3 => Composition::Nshare(zone()),
        4 => Composition::AtMost {
            attribute,
            count: 1 + dice.below(2) as u32,
        },
        5 => Composition::Together,
        _ => {
            let counts = |node: &usize| {
                (attribute.is_none() || case.zones[*node].is_some()) && !dice.one_in(6)
            };
            let nodes = (0..case.zones.len()).filter(counts).collect_vec();
            let count = match attribute {
                Some(_) => nodes.iter().map(|node| &case.zones[*node]).unique().count(),
                None => nodes.len(),
            };
            let among = Places {
                nodes: nodes.into_iter().map(ContainerId::at).collect(),
                count,
                ..Places::default()
            };
            Composition::Spread {
                attribute,
                skew: 1 + dice.below(2) as u32,
                values: Vec::new(),
                among,
            }
        }
    };
    let lists_all = dice.one_in(3);
    let nodes = (0..case.tasks.len()).filter(|_| lists_all || dice.one_in(2));
    let nodes = nodes.map(RequestId::at).collect();
    let enforce = if dice.one_in(3) {
        Enforce::Soft(credits(dice.below(4) as i64))
    } else {
        Enforce::Hard
    };
    CompositionCondition {
        nodes,
        composition,
        enforce,
    }
}

/// The best rank, and the lowest stitching that has it.
fn best(case: &Case) -> (Rank, Vec<Option<ContainerId>>) {
    let choices = (0..case.zones.len())
        .map(|node| Some(ContainerId::at(node)))
        .chain([None]);
    let all = case
        .tasks
        .iter()
        .map(|_| choices.clone())
        .multi_cartesian_product();
    let valid = all.filter_map(|nodes| Some((case.rank(&nodes)?, nodes)));
    valid
        .min_by_key(|(rank, _)| Reverse(*rank))
        .expect("the empty stitching is valid")
}

#[test]
fn small_problems_are_solved_and_proven_and_ties_go_to_the_lowest_nodes() {
    for seed in 0..instances(3_000) {
        let case = random_case(seed);
        let (rank, lowest) = best(&case);
        let solution = case.solve();
        assert_eq!(
            case.rank(&solution.nodes),
            Some(rank),
            "seed {seed}: {case:?}"
        );
        assert_eq!(solution.gap, None, "seed {seed}");
        if case.tasks.iter().all(|task| !task.is_optional) {
            assert_eq!(solution.nodes, lowest, "seed {seed}");
        }
        for position in (0..case.tasks.len()).filter(|task| solution.nodes[*task].is_some()) {
            let mut without = solution.nodes.clone();
            without[position] = None;
            assert!(
                case.rank(&without) < Some(rank),
                "seed {seed}: task {position} adds nothing"
            );
        }
    }
}

#[test]
fn a_search_that_is_cut_short_never_understates_its_gap() {
    let mut missed = 0;
    for seed in 0..instances(3_000).max(600) {
        let case = random_case(seed);
        let (optimum, _) = best(&case);
        for budget in [0, 1_000, 5_000] {
            let solution = case.solve_within(budget);
            let (required, non_optional, welfare) = case.rank(&solution.nodes).unwrap();
            let gap = solution.gap.unwrap_or_default();
            let context = format!("seed {seed}, {budget} steps");
            assert!(optimum.0 <= required + gap.required, "{context}");
            if optimum.0 == required {
                assert!(optimum.1 <= non_optional + gap.non_optional, "{context}");
                assert!(optimum.2 <= welfare + gap.welfare, "{context}");
            }
            missed += usize::from(optimum > (required, non_optional, welfare));
        }
    }
    assert!(missed > 20, "only {missed} searches missed the optimum");
}
