//! Chains, rings and trees with latency limits, against a plain backtracking.

use huddle_model::{Composition, Credits};

use super::case::{Case, Dice, Task, capacity, instances};

/// The hops between any two nodes of a graph (Floyd and Warshall).
fn hops(nodes: usize, edges: &[(usize, usize)]) -> Vec<Vec<Option<u64>>> {
    let mut hops = vec![vec![None; nodes]; nodes];
    for (node, from_node) in hops.iter_mut().enumerate() {
        from_node[node] = Some(0);
    }
    for &(left, right) in edges.iter().filter(|(left, right)| left != right) {
        hops[left][right] = Some(1);
        hops[right][left] = Some(1);
    }
    for (via, from, to) in itertools::iproduct!(0..nodes, 0..nodes, 0..nodes) {
        let through = hops[from][via]
            .zip(hops[via][to])
            .map(|(first, second)| first + second);
        hops[from][to] = hops[from][to].into_iter().chain(through).min();
    }
    hops
}

fn grid(rows: usize, columns: usize) -> Vec<(usize, usize)> {
    let nodes = 0..rows * columns;
    let across = nodes
        .clone()
        .filter(|node| node % columns > 0)
        .map(|node| (node - 1, node));
    across
        .chain(nodes.skip(columns).map(|node| (node - columns, node)))
        .collect()
}

/// Parts on different nodes, of which the pairs in `edges` are at most `limit` hops apart.
struct Graph {
    case: Case,
    edges: Vec<(usize, usize)>,
    limit: u64,
    hops: Vec<Vec<Option<u64>>>,
}

fn random_graph(seed: u64) -> Graph {
    let dice = &mut Dice(seed);
    let rows = 4 + dice.below(7);
    let nodes = rows * 10;
    let links = if dice.one_in(3) {
        grid(rows, 10)
    } else {
        let mut links: Vec<_> = (1..nodes).map(|node| (dice.below(node), node)).collect();
        links.extend((0..dice.below(nodes)).map(|_| (dice.below(nodes), dice.below(nodes))));
        links
    };
    let parts = 4 + dice.below(5);
    let shape = dice.below(3);
    let parent = |part| {
        (
            if shape == 0 {
                dice.below(part)
            } else {
                part - 1
            },
            part,
        )
    };
    let mut edges: Vec<_> = (1..parts).map(parent).collect();
    edges.extend((shape == 1).then_some((0, parts - 1)));

    let mut case = Case::default();
    for &(left, right) in links.iter().filter(|(left, right)| left != right) {
        case.add_link([left, right], 1, 0);
    }
    let are_alike = dice.one_in(2);
    for _ in 0..parts {
        let task = match case.tasks.last() {
            Some(last) if are_alike => last.clone(),
            _ => Task::of((0..nodes).map(|_| (1 + dice.below(100) as i64, 1))),
        };
        case.tasks.push(task);
    }
    let limit = 1 + dice.below(2) as u64;
    for (left, right) in &edges {
        case.add_limit([*left, *right], limit);
    }
    if dice.one_in(2) {
        case.add_hard(Composition::Diff, 0..parts);
    } else {
        case.capacities = vec![capacity(1); nodes];
    }
    Graph {
        case,
        edges,
        limit,
        hops: hops(nodes, &links),
    }
}

impl Graph {
    /// Raises `best` to the most parts, and then credits, of any stitching that begins with
    /// `hosts`.
    fn backtrack(
        &self,
        hosts: &mut Vec<Option<usize>>,
        so_far: (usize, Credits),
        ceilings: &[Credits],
        best: &mut (usize, Credits),
    ) {
        let part = hosts.len();
        let left = self.case.tasks.len() - part;
        if (so_far.0 + left, so_far.1 + ceilings[part]) <= *best {
            return;
        }
        if left == 0 {
            *best = so_far;
            return;
        }
        let neighbours = self.edges.iter().filter(|(_, later)| *later == part);
        let neighbours: Vec<usize> = neighbours
            .filter_map(|(earlier, _)| hosts[*earlier])
            .collect();
        for (node, bid) in self.case.tasks[part].bids.iter().enumerate() {
            let is_near =
                |other: &usize| self.hops[*other][node].is_some_and(|hops| hops <= self.limit);
            if let Some((credits, _)) = bid
                && neighbours.iter().all(is_near)
                && !hosts.contains(&Some(node))
            {
                hosts.push(Some(node));
                self.backtrack(hosts, (so_far.0 + 1, so_far.1 + *credits), ceilings, best);
                hosts.pop();
            }
        }
        hosts.push(None);
        self.backtrack(hosts, so_far, ceilings, best);
        hosts.pop();
    }

    fn optimum(&self) -> (usize, Credits) {
        // By part, the most credits that it and all later ones can have.
        let mut ceilings = vec![Credits::ZERO];
        for task in self.case.tasks.iter().rev() {
            let highest = task
                .bids
                .iter()
                .flatten()
                .map(|(credits, _)| *credits)
                .max();
            ceilings.insert(0, ceilings[0] + highest.unwrap());
        }
        let mut best = (0, Credits::ZERO);
        self.backtrack(&mut Vec::new(), best, &ceilings, &mut best);
        best
    }
}

#[test]
fn chains_rings_and_trees_of_up_to_8_parts_on_up_to_100_nodes_are_proven_optimal() {
    for seed in 0..instances(200) {
        let graph = random_graph(seed);
        let solution = graph.case.solve();
        let found = (solution.nodes.iter().flatten().count(), solution.welfare);
        assert_eq!(found, graph.optimum(), "seed {seed}");
        assert_eq!(solution.gap, None, "seed {seed}");
    }
}

#[test]
fn a_ring_of_eight_is_found_on_a_grid_and_one_of_seven_is_proven_impossible() {
    for (parts, stitched) in [(8, 8), (7, 0)] {
        let dice = &mut Dice(1);
        let task = Task::of((0..100).map(|_| (50 + dice.below(51) as i64, 0)));
        let mut case = Case {
            tasks: vec![task; parts],
            ..Case::default()
        };
        for (left, right) in grid(10, 10) {
            case.add_link([left, right], 1, 0);
        }
        for part in 0..parts {
            case.add_limit([part, (part + 1) % parts], 1);
        }
        case.add_hard(Composition::Diff, 0..parts);
        case.add_hard(Composition::Together, 0..parts);
        let solution = case.solve();
        assert_eq!(solution.nodes.iter().flatten().count(), stitched);
        assert_eq!(solution.gap, None);
    }
}
