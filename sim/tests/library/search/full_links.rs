//! Edges with pinned ends on links that have hardly more capacity than the edges need.

use huddle_model::{Composition, WHOLE};
use itertools::Itertools;

use super::case::{Case, Dice, Task, capacity, credits, instances};

/// The ends of each link.
pub type Topology = Vec<[usize; 2]>;

pub fn ring(nodes: usize) -> Topology {
    (0..nodes).map(|node| [node, (node + 1) % nodes]).collect()
}

pub fn grid(side: usize) -> Topology {
    let mut links = Vec::new();
    for (line, position) in itertools::iproduct!(0..side, 1..side) {
        links.push([line * side + position - 1, line * side + position]);
        links.push([(position - 1) * side + line, position * side + line]);
    }
    links
}

/// Its first `k³ / 4` nodes are the hosts, pod by pod.
pub fn fat_tree(k: usize) -> Topology {
    let half = k / 2;
    let first_edge = k * half * half;
    let first_aggregation = first_edge + k * half;
    let first_core = first_aggregation + k * half;
    let mut links = Vec::new();
    for (pod, switch, port) in itertools::iproduct!(0..k, 0..half, 0..half) {
        let own = pod * half + switch;
        links.push([own * half + port, first_edge + own]);
        links.push([first_edge + own, first_aggregation + pod * half + port]);
        links.push([first_aggregation + own, first_core + switch * half + port]);
    }
    links
}

fn count_nodes(topology: &Topology) -> usize {
    topology.iter().flatten().max().unwrap() + 1
}

/// A task that is pinned to each of the first `sites` nodes.
fn pinned(sites: usize) -> Case {
    let mut case = Case::default();
    for site in 0..sites {
        let mut task = Task::of(vec![(0, 0); site + 1]);
        task.bids[..site].fill(None);
        case.tasks.push(task);
    }
    case
}

/// The links of the shortest path, if each is up to `spread` percent longer at random.
fn draw_path(
    topology: &Topology,
    [from, to]: [usize; 2],
    spread: usize,
    dice: &mut Dice,
) -> Vec<usize> {
    let lengths = topology
        .iter()
        .map(|_| 100 + dice.below(spread))
        .collect_vec();
    let mut distances = vec![usize::MAX / 2; count_nodes(topology)];
    let mut previous = vec![(0, 0); distances.len()];
    distances[from] = 0;
    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        for (link, &[left, right]) in topology.iter().enumerate() {
            for (tail, head) in [(left, right), (right, left)] {
                if distances[tail] + lengths[link] < distances[head] {
                    distances[head] = distances[tail] + lengths[link];
                    previous[head] = (tail, link);
                    has_changed = true;
                }
            }
        }
    }
    let mut links = Vec::new();
    let mut node = to;
    while node != from {
        links.push(previous[node].1);
        node = previous[node].0;
    }
    links
}

/// Random demands, each with a random path. A link has its load and `slack` percent more, rounded
/// down.
pub fn planted(topology: &Topology, demands: usize, spread: usize, slack: u64, seed: u64) -> Case {
    let dice = &mut Dice(seed);
    let nodes = count_nodes(topology);
    let mut case = pinned(nodes);
    let mut loads = vec![0; topology.len()];
    for _ in 0..demands {
        let from = dice.below(nodes);
        let ends = [from, (from + 1 + dice.below(nodes - 1)) % nodes];
        let demand = 1 + dice.below(10) as u64;
        case.add_demand(ends, demand);
        for link in draw_path(topology, ends, spread, dice) {
            loads[link] += demand;
        }
    }
    for (ends, load) in topology.iter().zip(loads) {
        case.add_link(*ends, 1, load + load * slack / 100);
    }
    case
}

/// Each host in one half of a fat tree sends at the full rate to one in the other half.
pub fn pairs(k: usize, seed: u64) -> Case {
    let dice = &mut Dice(seed);
    let senders = k * k * k / 8;
    let mut case = pinned(2 * senders);
    for ends in fat_tree(k) {
        case.add_link(ends, 1, 10);
    }
    let mut receivers = (senders..2 * senders).collect_vec();
    for sender in 0..senders {
        let receiver = receivers.swap_remove(dice.below(receivers.len()));
        case.add_demand([sender, receiver], 10);
    }
    case
}

#[test]
fn edges_that_fit_by_construction_all_get_paths() {
    for (name, topology, demands) in [
        ("ring", ring(10), 40),
        ("grid", grid(4), 45),
        ("fat tree", fat_tree(4), 40),
    ] {
        for seed in 0..instances(6) {
            let spread = [10, 300, 3_000][seed as usize % 3];
            let solution = planted(&topology, demands, spread, 5 + seed % 6, seed).solve();
            assert!(!solution.nodes.contains(&None), "{name}, seed {seed}");
        }
    }
}

#[test]
fn a_fat_tree_carries_any_pairs_of_hosts_at_the_full_rate() {
    for (k, seed) in itertools::iproduct!([4, 6, 8], 0..instances(3)) {
        let case = pairs(k, seed);
        let solution = case.solve();
        // Each pair takes six links, up to the core and down again.
        let cost = credits(-60 * case.edges.len() as i64);
        assert_eq!(
            (solution.welfare, solution.gap),
            (cost, None),
            "k = {k}, seed {seed}"
        );
    }
}

/// Forty edges from node 0 to node 1, which wide links join to two routers. Between these, there is
/// a direct link for 20 of them, and a detour with this capacity.
fn bottleneck(detour: u64) -> Case {
    let mut case = pinned(2);
    case.add_hard(Composition::Together, 0..2);
    for (ends, free) in [
        ([0, 2], 99),
        ([3, 1], 99),
        ([2, 3], 20),
        ([2, 4], detour),
        ([4, 3], 99),
    ] {
        case.add_link(ends, 1, free);
    }
    for _ in 0..40 {
        case.add_demand([0, 1], 1);
    }
    case
}

#[test]
fn prices_prove_that_detours_are_needed() {
    let solution = bottleneck(30).solve();
    assert_eq!(
        (solution.welfare, solution.gap),
        (credits(-20 * 3 - 20 * 4), None)
    );
}

#[test]
fn prices_prove_that_edges_do_not_fit() {
    let solution = bottleneck(19).solve();
    assert_eq!((solution.nodes, solution.gap), (vec![None; 2], None));
}

/// The least cost of the edges on a [`ring`], of all ways to send each left or right.
fn cheapest_on_ring(case: &Case, edge: usize, free: &[u64]) -> Option<u64> {
    let Some(wanted) = case.edges.get(edge) else {
        return Some(0);
    };
    let [from, to] = [wanted.from, wanted.to].map(|end| end.index());
    let demand = wanted.demand[0] / WHOLE;
    let cost_by = |is_inner: bool| {
        let mut left = free.to_vec();
        let mut cost = 0;
        for (link, left) in left.iter_mut().enumerate() {
            if (from.min(to)..from.max(to)).contains(&link) == is_inner {
                *left = left.checked_sub(demand)?;
                cost += demand;
            }
        }
        Some(cost + cheapest_on_ring(case, edge + 1, &left)?)
    };
    [true, false].into_iter().filter_map(cost_by).min()
}

#[test]
fn on_rings_no_bound_and_no_proof_contradicts_brute_force() {
    let mut impossible = 0;
    // With fewer, the share of impossible ones would say little.
    let count = instances(60).max(60);
    for seed in 0..count {
        let dice = &mut Dice(seed);
        let mut case = planted(&ring(8), 24, 1, 0, seed);
        case.add_hard(Composition::Together, 0..8);
        // Equal links, a little narrower than the fullest one on shortest paths.
        let fullest = case.links.iter().map(|link| link.free[0] / WHOLE).max();
        let free = fullest.unwrap() * (72 + dice.below(20) as u64) / 100;
        for link in &mut case.links {
            link.free[0] = free * WHOLE;
        }
        let least = cheapest_on_ring(&case, 0, &[free; 8]);
        impossible += u64::from(least.is_none());
        for budget in [300_000, 3_000_000] {
            let solution = case.solve_within(budget);
            let gap = solution.gap.unwrap_or_default();
            match least {
                Some(_) if solution.nodes.contains(&None) => {
                    assert!(gap.non_optional > 0 && budget < 1_000_000, "seed {seed}");
                }
                Some(least) => {
                    let optimum = credits(-(least as i64));
                    assert!(optimum <= solution.welfare + gap.welfare, "seed {seed}");
                }
                None => assert_eq!(solution.nodes, [None; 8], "seed {seed}"),
            }
        }
    }
    assert!(
        (count / 10..count * 9 / 10).contains(&impossible),
        "{impossible} are impossible"
    );
}

#[test]
fn edges_that_cannot_be_proven_not_to_fit_leave_steps_for_the_other_tasks() {
    // The two links of node 2 have 48 together, but hold only 23 edges with a demand of 2.
    let mut case = pinned(4);
    for (ends, free) in ring(4).into_iter().zip([99, 23, 25, 99]) {
        case.add_link(ends, 1, free);
    }
    for ends in [[0, 2], [1, 2]] {
        for _ in 0..12 {
            case.add_demand(ends, 2);
        }
    }
    let solution = case.solve();
    assert_eq!(solution.nodes.iter().flatten().count(), 3);
}

#[test]
fn the_budget_covers_the_edges_of_a_dense_request() {
    let mut case = Case {
        tasks: vec![Task::of([(1, 1); 10]); 200],
        capacities: vec![capacity(21); 10],
        ..Case::default()
    };
    for ends in ring(10) {
        case.add_link(ends, 1, 10_000);
    }
    for (from, to) in itertools::iproduct!(0..100, 100..200) {
        case.add_demand([from, to], 1);
    }
    // Without any budget, there are only the set-up and the greedy passes. Both look at each edge.
    let least = case.solve_within(0);
    assert!(!least.nodes.contains(&None));
    assert!(
        least.steps > 100 * case.edges.len() as u64,
        "{}",
        least.steps
    );
    let steps = case.solve_within(5_000_000).steps;
    assert!(steps < 5_000_000 + least.steps, "{steps}");
}
