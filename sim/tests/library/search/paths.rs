//! Small random problems with edges, against trying all nodes and all paths.

use std::sync::Arc;

use huddle_model::time::MILLISECOND;
use huddle_model::{
    Composition, ContainerId, Credits, Demand, EdgeId, Expression, LinkCost, LinkOffer,
    RequestEdge, RequestId, Value, WHOLE,
};
use huddle_search::{Blocked, find_paths};
use itertools::Itertools;

use super::brute_force;
use super::case::{Case, Dice, Rank, Task, credits, instances};

const FORMULAS: [&str; 4] = [
    "latency",
    "toll * demand.bw",
    "demand.bw / free.bw",
    "1 + demand.slots",
];

/// Either a problem with all kinds of conditions, or a plain one whose tasks must be apart, so that
/// links are scarce. Some links are directed, asymmetric or parallel, and one node may only relay.
fn random_case(seed: u64) -> Case {
    let dice = &mut Dice(!seed);
    let mut case = brute_force::random_case(seed);
    if dice.one_in(2) {
        let nodes = 3 + dice.below(3);
        case = Case::default();
        case.zones = vec![None; nodes];
        for _ in 0..2 + dice.below(3) {
            let mut task = Task::of((0..nodes).map(|_| (dice.below(12) as i64, 0)));
            task.is_optional = dice.one_in(6);
            case.tasks.push(task);
        }
        case.add_hard(Composition::Diff, 0..case.tasks.len());
        if dice.one_in(2) {
            case.add_hard(Composition::Together, 0..case.tasks.len());
        }
    }

    let nodes = case.zones.len() + 1;
    for id in 0..nodes + dice.below(4) {
        let from = dice.below(nodes);
        let to = (from + 1 + dice.below(nodes - 1)) % nodes;
        let toll = ("toll".into(), Value::Integer(dice.below(4) as i64));
        let directed = dice.one_in(6);
        let latency = dice.below(4) as u64 * MILLISECOND;
        let reverse_latency = if !directed && dice.one_in(3) {
            dice.below(4) as u64 * MILLISECOND
        } else {
            latency
        };
        case.links.push(LinkOffer {
            id: EdgeId::at(id),
            from: ContainerId::at(from),
            to: ContainerId::at(to),
            directed,
            latency,
            reverse_latency,
            free: amounts([2 + dice.below(5), 1 + dice.below(3)]),
            attributes: (!dice.one_in(8)).then_some(toll).into_iter().collect(),
        });
    }

    let link_cost = FORMULAS.get(dice.below(2 * FORMULAS.len())).map(|source| {
        let formula = Expression::parse(source).unwrap();
        Arc::new(LinkCost::new(formula, &["bw".into(), "slots".into()]).unwrap())
    });
    for _ in 0..1 + dice.below(5) {
        let [from, to] = [0; 2].map(|_| RequestId::at(dice.below(case.tasks.len())));
        let mut edge = RequestEdge::plain(from, to);
        if !dice.one_in(5) {
            edge.demand = amounts([dice.below(5), dice.below(2)]);
        }
        if dice.one_in(3) {
            edge.max_latency = Some(dice.below(6) as u64 * MILLISECOND);
        }
        edge.link_cost = link_cost.clone();
        case.edges.push(edge);
    }
    case
}

fn amounts(whole: [usize; 2]) -> Demand {
    whole.iter().map(|amount| *amount as u64 * WHOLE).collect()
}

/// All paths without a cycle that continue a path to a node, as positions of links.
fn simple_paths(case: &Case, visited: &mut Vec<ContainerId>, end: ContainerId) -> Vec<Vec<usize>> {
    let node = visited[visited.len() - 1];
    if node == end {
        return vec![Vec::new()];
    }
    let mut paths = Vec::new();
    for (position, link) in case.links.iter().enumerate() {
        let next = link.other_end(node);
        if link.leads(node, next) && !visited.contains(&next) {
            visited.push(next);
            for mut path in simple_paths(case, visited, end) {
                path.push(position);
                paths.push(path);
            }
            visited.pop();
        }
    }
    paths
}

/// The least cost of paths for these edges on what is `left`; `None` if there are none.
fn least_cost(
    case: &Case,
    nodes: &[Option<ContainerId>],
    edges: &[RequestEdge],
    left: &mut [LinkOffer],
) -> Option<Credits> {
    let Some((edge, later)) = edges.split_first() else {
        return Some(Credits::ZERO);
    };
    let ends = nodes[edge.from.index()].zip(nodes[edge.to.index()]);
    let Some((start, end)) = ends.filter(|_| edge.needs_path()) else {
        return least_cost(case, nodes, later, left);
    };
    let mut totals = Vec::new();
    for path in simple_paths(case, &mut vec![start], end) {
        // The path is listed from its end.
        let hops = path.iter().scan(end, |node, link| {
            let link = &case.links[*link];
            *node = link.other_end(*node);
            Some((link, *node))
        });
        let latency: u64 = hops
            .clone()
            .map(|(link, from)| link.latency_from(from))
            .sum();
        let cost: Result<Credits, _> = hops.map(|(link, from)| edge.cost_on(link, from)).sum();
        if let Ok(cost) = cost
            && edge.max_latency.is_none_or(|max| latency <= max)
            && path.iter().all(|link| left[*link].fits(&edge.demand))
        {
            for link in &path {
                left[*link].take(&edge.demand);
            }
            totals.extend(least_cost(case, nodes, later, left).map(|rest| cost + rest));
            for link in &path {
                left[*link].release(&edge.demand);
            }
        }
    }
    totals.into_iter().min()
}

fn optimum(case: &Case) -> Rank {
    let nodes = (0..case.zones.len()).map(|node| Some(ContainerId::at(node)));
    let choices = case.tasks.iter().map(|_| nodes.clone().chain([None]));
    let mut best = Rank::default();
    for nodes in choices.multi_cartesian_product() {
        // Paths never add to the welfare.
        if let Some((required, non_optional, credits)) = case.rank(&nodes).filter(|it| *it > best)
            && let Some(cost) = least_cost(case, &nodes, &case.edges, &mut case.links.clone())
        {
            best = best.max((required, non_optional, credits - cost));
        }
    }
    best
}

#[test]
fn small_problems_with_paths_are_solved_and_proven() {
    let mut with_detours = 0;
    let count = instances(1_000);
    for seed in 0..count {
        let case = random_case(seed);
        let solution = case.solve();
        assert_eq!(
            case.rank_of(&solution),
            optimum(&case),
            "seed {seed}: {case:?}"
        );
        assert_eq!(solution.gap, None, "seed {seed}");

        let cost_alone = |edge| {
            let edges = std::slice::from_ref(edge);
            least_cost(&case, &solution.nodes, edges, &mut case.links.clone()).unwrap()
        };
        let alone: Credits = case.edges.iter().map(cost_alone).sum();
        with_detours += u64::from(case.cost_of(&solution.nodes, &solution.paths) > alone);
    }
    assert!(
        with_detours > count / 100,
        "only {with_detours} optima have a detour"
    );
}

#[test]
fn a_search_with_paths_that_is_cut_short_never_understates_its_gap() {
    let mut missed = 0;
    for seed in 0..instances(1_000).max(200) {
        let case = random_case(seed);
        let optimum = optimum(&case);
        for budget in [0, 1_000, 5_000, 20_000] {
            let solution = case.solve_within(budget);
            let (required, non_optional, welfare) = case.rank_of(&solution);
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

#[test]
fn the_paths_between_given_hosts_are_the_cheapest_together() {
    for seed in 0..instances(3_000) {
        let case = random_case(seed);
        let dice = &mut Dice(seed);
        let host = |_| Some(ContainerId::at(dice.below(case.zones.len())));
        let hosts = (0..case.tasks.len()).map(host).collect_vec();
        let found = find_paths(&case.edges, &hosts, &case.links).ok();
        if let Some((paths, cost)) = &found {
            assert_eq!(case.cost_of(&hosts, paths), *cost, "seed {seed}");
        }
        let least = least_cost(&case, &hosts, &case.edges, &mut case.links.clone());
        assert_eq!(found.map(|(_, cost)| cost), least, "seed {seed}");
    }
}

#[test]
fn the_order_of_link_offers_does_not_change_the_solution() {
    for seed in 0..instances(300) {
        let case = random_case(seed);
        let hosts = (0..case.tasks.len()).map(|task| Some(ContainerId::at(task % 2)));
        let hosts = hosts.collect_vec();
        let reversed = case.links.iter().rev().cloned().collect_vec();
        assert_eq!(
            find_paths(&case.edges, &hosts, &case.links),
            find_paths(&case.edges, &hosts, &reversed),
            "seed {seed}"
        );
    }
}

#[test]
fn a_wide_edge_yields_the_direct_link_to_two_narrow_ones_that_fill_it() {
    let mut case = Case::default();
    case.add_link([0, 1], 1, 10);
    case.add_link([0, 2], 1, 10);
    case.add_link([2, 1], 1, 10);
    for demand in [6, 5, 5] {
        case.add_demand([0, 1], demand);
    }
    let hosts = [0, 1].map(|node| Some(ContainerId(node)));
    let (paths, cost) = find_paths(&case.edges, &hosts, &case.links).unwrap();
    assert_eq!(paths[&0].nodes, [0, 2, 1].map(ContainerId));
    assert_eq!(cost, credits(2 * 6 + 5 + 5));

    case.add_demand([0, 1], 11);
    let blocked = find_paths(&case.edges, &hosts, &case.links);
    assert_eq!(blocked, Err(Blocked { edge: 3 }));
}
