//! Compares `coalition` with the exhaustive solver, which shares no code with it, and checks its
//! invariant: at quiescence, every node holds what is retained of all bids of its part.
//!
//! `HUDDLE_INSTANCES` and `HUDDLE_ORDERS` set the number of instances and of message orders per
//! instance. A failure names the seed and the order.

use std::sync::Arc;

use huddle_catalogue::requests as strategies;
use huddle_samples::instances::{self, CompositionWeights, Mix};
use huddle_sim::agent::strategy::Coalition;
use huddle_sim::agent::strategy::coalition::{BidId, Retained};
use huddle_sim::model::{Composition, ContainerId, Instance, Ordering, RequestId, Value};
use huddle_sim::outcome::{Outcome, Verdict};
use huddle_sim::plan::{Auction, Bidding, MILLISECOND, Nanos, Plan, Start};
use huddle_sim::runtime::{Control, virtual_time};
use huddle_sim::solver::{Limits, SolvedComponent, Status, exact, exhaustive};

use crate::support::sketch::{Sketch, nshare, over, share, soft};
use crate::support::{
    cases, from_environment, plan_of_text, quick_or_thorough, sample_size, scaled, varied_latency,
};

/// A plan in which every `order` gives another message order, with different gossip intervals,
/// auctions and starts.
fn plan(instance: Instance, order: u64) -> Plan {
    let mut plan = Plan::new("random", instance);
    plan.network.latency = varied_latency();
    plan.bidding.gossip_interval = [0, MILLISECOND, 5 * MILLISECOND][order as usize % 3];
    if order % 6 == 4 {
        plan.bidding
            .parameters
            .insert("hold_back".to_owned(), Value::Integer(5));
    }
    if order % 8 == 1 || order % 3 == 2 {
        // The shorter deadline passes while bids are gathered.
        let hops = Value::Integer([30, 30, 30, 3][order as usize % 4]);
        plan.bidding
            .parameters
            .insert("gather_hops".to_owned(), hops);
    }
    if order % 7 < 4 {
        // Small problems would never send a difference otherwise.
        let bytes = Value::Integer([0, 0, 0, 100][order as usize % 7]);
        plan.bidding
            .parameters
            .insert("whole_set_bytes".to_owned(), bytes);
    }
    if order % 4 == 1 {
        plan.bidding.auction = Auction::Dutch {
            duration: 50 * MILLISECOND,
            start: None,
        };
    }
    if order % 5 == 2 {
        let nodes = plan.instance.container.len() as u32;
        plan.bidding.start = Start::Nodes(vec![ContainerId(order as u32 % nodes)]);
    }
    plan
}

/// Runs a plan and checks the invariant.
fn run(plan: &Plan, order: u64, case: &str) -> Outcome {
    let strategy = strategies::coalition(&plan.instance, &plan.bidding);
    let container = &plan.instance.container;
    let outcome = virtual_time::run_inspected(
        &strategy,
        plan,
        order,
        None,
        &Control::default(),
        |agents| {
            for nodes in container.components() {
                let wanted = strategy.retained_of(nodes);
                for node in nodes {
                    let held = agents[node.index()].retained();
                    assert_eq!(
                        held.ids(),
                        wanted.ids(),
                        "{case}: node {node} at quiescence"
                    );
                }
            }
        },
    );
    outcome.expect("the run is possible")
}

fn check(seed: u64, instance: &Instance, orders: u64) {
    let best = exhaustive::best(instance);
    let registry = huddle_sim::Registry::default();
    for order in 0..orders {
        let case = format!("seed {seed}, order {order}");
        let plan = plan(instance.clone(), order);
        // The registry's runtime is optimised, but does not show its agents.
        let outcome = match (seed + order) % 4 {
            0 => run(&plan, order, &case),
            _ => registry
                .run(&plan, order, None, &Control::default())
                .expect("the run is possible"),
        };
        assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
        assert_eq!(outcome.request().components.len(), best.components.len());
        if best.components.len() == 1 {
            assert_eq!(outcome.stitching(), best.stitching(), "{case}: stitching");
        }
        for (
            part,
            SolvedComponent {
                stitching,
                objective,
                ..
            },
        ) in outcome.request().components.iter().zip(&best.components)
        {
            assert_eq!(
                (&part.stitching, part.welfare),
                (stitching, objective.welfare),
                "{case}: stitching and welfare of a part"
            );
            assert!(
                instance.is_valid(&part.stitching),
                "{case}: the stitching is invalid"
            );
        }
    }
}

/// Conditions that judge many bids together: of equally good stitchings, any may be the outcome,
/// but always the same.
#[test]
fn further_conditions_lead_to_an_optimum_whatever_the_order_of_messages() {
    for seed in 0..cases("HUDDLE_INSTANCES", 400) {
        let instance = instances::random(seed, &Mix::further());
        let best = exhaustive::best(&instance);
        let mut first = None;
        for order in 0..from_environment("HUDDLE_ORDERS", 3) {
            let case = format!("seed {seed}, order {order}");
            let outcome = run(&plan(instance.clone(), order), order, &case);
            assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
            for (
                part,
                SolvedComponent {
                    stitching,
                    objective,
                    ..
                },
            ) in outcome.request().components.iter().zip(&best.components)
            {
                assert!(
                    instance.is_valid(&part.stitching),
                    "{case}: {:?}",
                    instance.violations(&part.stitching)
                );
                let found = (part.stitching.stitched(), part.welfare);
                assert_eq!(
                    found,
                    (stitching.stitched(), objective.welfare),
                    "{case}: {:?}",
                    instance.conditions
                );
            }
            let parts: Vec<_> = outcome
                .request()
                .components
                .iter()
                .map(|part| part.stitching.clone())
                .collect();
            assert_eq!(
                *first.get_or_insert_with(|| parts.clone()),
                parts,
                "{case}: another stitching"
            );
        }
    }
}

fn check_random(mix: &Mix, first_seed: u64, instances: u64, orders: u64) {
    let instances = cases("HUDDLE_INSTANCES", instances);
    let orders = from_environment("HUDDLE_ORDERS", quick_or_thorough(orders.min(3), orders));
    for seed in first_seed..first_seed + instances {
        check(seed, &instances::random(seed, mix), orders);
    }
}

#[test]
fn every_message_order_ends_in_the_best_complete_stitching() {
    for seed in 0..cases("HUDDLE_INSTANCES", 2_000) {
        check(
            seed,
            &instances::feasible(seed, &Mix::small()),
            from_environment("HUDDLE_ORDERS", scaled(20)),
        );
    }
}

#[test]
fn every_message_order_ends_in_the_best_partial_stitching_of_an_infeasible_instance() {
    check_random(&Mix::small(), 1_000_000, 1_000, 6);
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_tightly_coupled_conditions() {
    check_random(&Mix::coupled(), 2_000_000, 1_000, 6);
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_components_capacities_and_formulas() {
    check_random(&Mix::everything(), 3_000_000, 1_000, 6);
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_capacities_and_demands() {
    let mix = Mix {
        requests: 2..=5,
        capacity: 0.7,
        demands: 0.7,
        promoted: 0.1,
        ..Mix::small()
    };
    check_random(&mix, 5_000_000, 800, 5);
}

#[test]
fn selecting_from_two_selections_gives_the_selection_from_all_their_bids() {
    for seed in 0..cases("HUDDLE_INSTANCES", 500) {
        // Without `share` no bundle has a ceiling, so the selection is a join.
        let mix = Mix {
            kinds: CompositionWeights {
                same: 1,
                diff: 3,
                share: 0,
                nshare: 3,
            },
            ..Mix::coupled()
        };
        check_join(seed, instances::random(4_000_000 + seed, &mix));
    }
}

/// Checks that selecting from the selections of two halves gives the selection from all bids.
fn check_join(seed: u64, instance: Instance) {
    let nodes: Vec<ContainerId> = instance.container.nodes().collect();
    let strategy = strategies::coalition(&Arc::new(instance), &Bidding::default());
    let select = |bids: Vec<BidId>| Retained::select(strategy.problem(), bids).ids();
    let bids = |nodes: &[ContainerId]| -> Vec<BidId> {
        nodes
            .iter()
            .flat_map(|node| strategy.problem().ids_of(*node))
            .copied()
            .collect()
    };
    let (left, right) = nodes.split_at(nodes.len() / 2);
    let left = select(bids(left));
    let right = select(bids(right));
    let merged = select([left.clone(), right.clone()].concat());
    assert_eq!(
        merged,
        select(bids(&nodes)),
        "seed {seed}: merging halves differs from selecting from all bids"
    );
    assert_eq!(
        merged,
        select([right, left, merged.clone()].concat()),
        "seed {seed}: merging again changes the set"
    );
}

/// A problem with 12 to 30 nodes, sometimes with a low cap, and what is retained of the bids of
/// each third of the nodes.
fn thirds(seed: u64) -> (Coalition, Vec<Retained>) {
    let plain = CompositionWeights {
        same: 1,
        diff: 1,
        share: 3,
        nshare: 0,
    };
    let mix = match seed % 3 {
        0 => Mix::coupled(),
        1 => Mix::everything(),
        _ => Mix {
            kinds: plain,
            requests: 4..=8,
            compositions: 1..=2,
            missing: 0.02,
            ..Mix::small()
        },
    };
    let instance = Arc::new(instances::random(
        7_000_000 + seed,
        &Mix {
            nodes: 12..=30,
            ..mix
        },
    ));
    let mut bidding = Bidding::default();
    if seed.is_multiple_of(5) {
        bidding
            .parameters
            .insert("retention_cap".to_owned(), Value::Integer(3));
    }
    let strategy = strategies::coalition(&instance, &bidding);
    let problem = strategy.problem();
    let nodes: Vec<ContainerId> = instance.container.nodes().collect();
    let thirds = nodes.chunks(nodes.len().div_ceil(3)).map(|nodes| {
        let bids: Vec<BidId> = nodes
            .iter()
            .flat_map(|node| problem.ids_of(*node))
            .copied()
            .collect();
        Retained::select(problem, bids)
    });
    let thirds = thirds.collect();
    (strategy, thirds)
}

#[test]
fn merging_sets_gives_the_selection_from_all_their_bids() {
    let mut with_ceilings = 0;
    for seed in 0..from_environment("HUDDLE_INSTANCES", sample_size(600)) {
        let (strategy, thirds) = thirds(seed);
        let problem = strategy.problem();
        let all: Vec<BidId> = thirds.iter().flat_map(Retained::ids).collect();
        let sets: Vec<&Retained> = thirds.iter().collect();
        let merged = Retained::merge(problem, &sets, std::iter::empty());
        let selected = Retained::select(problem, all);
        assert_eq!(merged.ids(), selected.ids(), "seed {seed}");
        assert_eq!(merged.fingerprint(), selected.fingerprint(), "seed {seed}");
        assert!(merged.ceilings().eq(selected.ceilings()), "seed {seed}");
        with_ceilings += u64::from(merged.ceilings().next().is_some());
    }
    assert!(
        with_ceilings > 30,
        "only {with_ceilings} sets had a ceiling"
    );
}

#[test]
fn a_set_admits_exactly_the_bids_that_would_change_it() {
    for seed in 0..cases("HUDDLE_INSTANCES", 600) {
        let (strategy, thirds) = thirds(seed);
        let problem = strategy.problem();
        for (own, theirs) in [(0, 1), (1, 2), (2, 0)] {
            let own = &thirds[own];
            let theirs = &thirds[theirs];
            let changes = |bid: &BidId| {
                let with_it = [own.ids(), vec![*bid]].concat();
                Retained::select(problem, with_it).ids() != own.ids()
            };
            let changing: Vec<bool> = theirs.ids().iter().map(changes).collect();
            let admits = |bid: &BidId| own.admits(problem, *bid);
            let admitted: Vec<bool> = theirs.ids().iter().map(admits).collect();
            assert_eq!(admitted, changing, "seed {seed}");
            assert_eq!(
                own.admits_some_of(problem, theirs),
                changing.contains(&true),
                "seed {seed}"
            );
        }
    }
}

/// A random instance in which all request nodes must be on different nodes, in different groups and
/// in different zones.
fn all_tied(seed: u64, requests: u32, nodes: u32) -> Instance {
    let mix = Mix {
        nodes: nodes..=nodes,
        requests: requests..=requests,
        compositions: 0..=0,
        groupings: 4..=8,
        ..Mix::small()
    };
    let mut instance = instances::random(seed, &mix);
    let listed: Vec<RequestId> = (0..requests).map(RequestId).collect();
    for composition in [nshare("group"), nshare("zone"), Composition::Diff] {
        instance.conditions.push(over(listed.clone(), composition));
    }
    instance
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_many_ties_over_two_attributes() {
    // Five ties over each attribute can be spent in 252 orders, each against up to eight values.
    for seed in 5_000_000..5_000_000 + cases("HUDDLE_INSTANCES", 40) {
        check(seed, &all_tied(seed, 6, 7), 2);
    }
    for seed in 6_000_000..6_000_000 + cases("HUDDLE_INSTANCES", 40) {
        check_join(seed, all_tied(seed, 6, 40));
    }
}

/// An instance with nine or ten request nodes on different nodes, of which the first four share a
/// group.
fn outnumbered(seed: u64) -> Instance {
    let mix = Mix {
        nodes: 20..=40,
        requests: 9..=10,
        compositions: 0..=0,
        capacity: if seed.is_multiple_of(3) { 1.0 } else { 0.0 },
        ..Mix::small()
    };
    let mut instance = instances::random(seed, &mix);
    let listed: Vec<RequestId> = instance.request.ids().collect();
    instance
        .conditions
        .push(over(listed[..4].to_vec(), share("group")));
    instance.conditions.push(over(listed, Composition::Diff));
    instance
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_many_outside_ties() {
    let mut complete = 0;
    let instances = from_environment("HUDDLE_INSTANCES", quick_or_thorough(6, 60));
    for seed in 9_000_000..9_000_000 + instances {
        let instance = outnumbered(seed);
        let solved = exact::solve(&instance, Limits::default());
        for order in 0..2 {
            let case = format!("seed {seed}, order {order}");
            let outcome = run(&plan(instance.clone(), order), order, &case);
            assert_eq!(outcome.verdict, Verdict::Converged, "{case}");
            for (found, best) in outcome.request().components.iter().zip(&solved.components) {
                assert_eq!(
                    best.status,
                    Status::Optimal { lowest: true },
                    "{case}: the exact solver proved nothing"
                );
                assert_eq!(found.stitching, best.stitching, "{case}: stitching");
            }
            complete += usize::from(outcome.stitching().is_complete());
        }
    }
    assert!(
        complete as u64 > instances / 3,
        "only {complete} runs ended complete"
    );
}

/// The names `n0`, `n1` and so on.
fn numbered(letter: char, count: u32) -> Vec<String> {
    (0..count)
        .map(|position| format!("{letter}{position}"))
        .collect()
}

/// A container of hosts, in which all request nodes must be on different nodes in different racks.
/// They differ only in the threshold by which they rank the attribute `free`, so all prefer the
/// same nodes.
fn one_per_rack(nodes: u32, racks: u32, requests: u32) -> Instance {
    let hosts = numbered('n', nodes);
    let tasks = numbered('x', requests);
    let mut sketch = Sketch::default();
    for (position, host) in (0..).zip(&hosts) {
        let rack = Value::from(i64::from(position % racks));
        sketch = sketch.node(
            host,
            "host",
            &[("rack", rack), ("free", free(position).into())],
        );
        if position > 0 {
            sketch = sketch.path(&[&hosts[position as usize / 2], host]);
        }
    }
    for (position, task) in (0..requests).zip(&tasks) {
        let test = soft(Ordering::Gte, f64::from(position));
        sketch = sketch.request(task, &["host"]).test(task, "free", test);
    }
    let tasks: Vec<&str> = tasks.iter().map(String::as_str).collect();
    sketch
        .compose(nshare("rack"), &tasks)
        .compose(Composition::Diff, &tasks)
        .build()
}

/// A value that differs between up to 997 nodes and does not depend on their rack.
fn free(position: u32) -> f64 {
    f64::from((position * 389 + 17) % 997)
}

#[test]
fn twelve_request_nodes_on_different_nodes_and_racks_are_stitched_within_seconds() {
    let nodes = 60;
    let racks = 20;
    let requests = 12;
    let began = std::time::Instant::now();
    let outcome = run(
        &plan(one_per_rack(nodes, racks, requests), 0),
        0,
        "one per rack",
    );
    assert_eq!(outcome.verdict, Verdict::Converged);
    assert!(!outcome.request().decision_budget_exhausted);
    // All request nodes prefer the same nodes, so the best nodes of the best racks are chosen, in
    // ascending order.
    let best = |rack: u32| {
        (0..nodes)
            .filter(|node| node % racks == rack)
            .max_by_key(|node| free(*node) as u64)
    };
    let mut chosen: Vec<u32> = (0..racks).filter_map(best).collect();
    chosen.sort_unstable_by_key(|node| std::cmp::Reverse(free(*node) as u64));
    chosen.truncate(requests as usize);
    chosen.sort_unstable();
    let chosen: Vec<_> = chosen
        .into_iter()
        .map(|node| Some(ContainerId(node)))
        .collect();
    assert_eq!(outcome.stitching().entries(), chosen);
    // Trying all orders of ties takes minutes.
    assert!(began.elapsed().as_secs() < 30, "took {:?}", began.elapsed());
}

/// A path of hosts in one rack, all with equal credits. The request nodes share the rack and must
/// be on different nodes.
fn one_rack(nodes: u32, requests: u32) -> Instance {
    let hosts = numbered('n', nodes);
    let tasks = numbered('x', requests);
    let [hosts, tasks] =
        [&hosts, &tasks].map(|names| names.iter().map(String::as_str).collect::<Vec<_>>());
    let rack = [("rack", Value::text("r"))];
    let sketch = hosts.iter().fold(Sketch::default(), |sketch, host| {
        sketch.node(host, "host", &rack)
    });
    let sketch = tasks.iter().fold(sketch.path(&hosts), |sketch, task| {
        sketch.request(task, &["host"])
    });
    sketch
        .compose(share("rack"), &tasks)
        .compose(Composition::Diff, &tasks)
        .build()
}

#[test]
fn ten_equal_request_nodes_on_one_rack_take_the_ten_lowest_nodes() {
    let outcome = run(&plan(one_rack(14, 10), 0), 0, "one rack");
    assert_eq!(outcome.verdict, Verdict::Converged);
    let lowest: Vec<_> = (0..10)
        .map(|position| Some(ContainerId(position)))
        .collect();
    assert_eq!(outcome.stitching().entries(), lowest);
}

#[test]
fn the_outcome_says_that_the_retention_cap_may_have_dropped_bids() {
    let mut plan = plan(one_rack(14, 3), 0);
    plan.bidding
        .parameters
        .insert("retention_cap".to_owned(), Value::Integer(1));
    let strategy = strategies::coalition(&plan.instance, &plan.bidding);
    let outcome = virtual_time::run(&strategy, &plan, 0, None, &Control::default())
        .expect("the run is possible");
    assert!(outcome.request().retention_capped);
}

#[test]
fn every_message_order_ends_in_the_best_stitching_with_ties_into_shared_values() {
    let kinds = CompositionWeights {
        same: 1,
        diff: 3,
        share: 4,
        nshare: 2,
    };
    for mix in [Mix::everything(), Mix::coupled()] {
        check_random(&Mix { kinds, ..mix }, 7_000_000, 300, 4);
    }
}

#[test]
fn two_groups_of_one_bundle_may_have_to_share_different_values() {
    let mix = Mix {
        nodes: 8..=10,
        requests: 4..=4,
        compositions: 0..=0,
        ..Mix::small()
    };
    for seed in 0..from_environment("HUDDLE_INSTANCES", 40) {
        let mut instance = instances::random(seed, &mix);
        for (pair, composition) in [
            ([0, 1], share("zone")),
            ([2, 3], share("zone")),
            ([1, 2], share("group")),
            ([0, 3], nshare("zone")),
        ] {
            instance
                .conditions
                .push(over(pair.map(RequestId).to_vec(), composition));
        }
        check(seed, &instance, 2);
    }
}

#[test]
fn a_gossip_delay_beyond_the_range_of_time_ends_the_run_at_its_limit() {
    // One node bids, so there is news, and a single link to send it over.
    let mix = Mix {
        nodes: 2..=2,
        requests: 1..=1,
        disconnected: 0.0,
        ..Mix::small()
    };
    let mut plan = plan(instances::feasible(1, &mix), 0);
    plan.bidding.gossip_interval = Nanos::MAX / 300;
    plan.bidding
        .parameters
        .insert("hold_back".to_owned(), Value::Integer(1_000_000));
    plan.run.until.time = Nanos::MAX / 4;
    let strategy = strategies::coalition(&plan.instance, &plan.bidding);
    let outcome = virtual_time::run(&strategy, &plan, 1, None, &Control::default())
        .expect("the run is possible");
    assert_eq!(outcome.verdict, Verdict::Exhausted);
}

/// `count` request nodes that all prefer the same of 100 hosts, which have capacity for one each.
/// `ALL` in a condition lists them.
fn crowd(count: usize, condition: &str, strategy: &str) -> Plan {
    let names = (0..count)
        .map(|number| format!("t{number}"))
        .collect::<Vec<_>>();
    let nodes = names
        .iter()
        .map(|name| format!("{name}: {{type: job}}"))
        .collect::<Vec<_>>()
        .join(", ");
    let prefer: String = names
        .iter()
        .map(|name| format!("{{gte: {{node: {name}, attribute: cpu, value: 1}}}}, "))
        .collect();
    let text = format!(
        "version: 1
name: crowd
container: {{generate: {{topology: random_regular, degree: 4, nodes: 100}},
  attributes: {{type: {{constant: host}}, cpu: {{uniform: [1, 90]}}, rack: {{cycle: [a, b, c, d, \
         e]}}}}}}
request: {{nodes: {{{nodes}}}}}
mapping: {{job: host}}
capacity: 1
conditions: [{prefer}{}]
bidding: {{strategy: {strategy}}}
",
        condition.replace("ALL", &names.join(", "))
    );
    plan_of_text("crowd", &text)
}

#[test]
fn a_decision_whose_budget_runs_out_still_stitches_an_easy_request() {
    for condition in [
        "{share: {nodes: [t0, t1, t2], attribute: rack}}, {share: {nodes: [t3, t4], attribute: \
         rack}}",
        "{nshare: {nodes: [t0, t1, t2], attribute: rack}}",
        "{spread: {nodes: [ALL], attribute: rack, skew: 2}}",
    ] {
        let summary = crate::support::run(&crowd(
            20,
            condition,
            "{contract_net: {decision_budget: 1}}",
        ));
        let request = summary.request();
        assert!(
            request.decision_budget_exhausted && request.complete && request.is_valid(),
            "{condition}"
        );
    }
}

#[test]
fn a_run_says_how_far_from_the_optimum_it_can_be() {
    let run = |strategy| {
        crate::support::run(&crowd(
            20,
            "{nshare: {nodes: [t0, t1], attribute: rack}}",
            strategy,
        ))
    };
    let proven = run("contract_net");
    let proven = proven.request();
    assert_eq!(
        (proven.stitched_gap, proven.welfare_gap),
        (Some(0), Some(0.0))
    );
    assert!(proven.limits_reached().is_empty());

    let limited = run("{contract_net: {decision_budget: 1}}");
    let limited = limited.request();
    let gap = limited.welfare_gap.expect("the search knows a bound");
    assert!(
        gap > 0.0 && limited.welfare + gap >= proven.welfare,
        "{gap}"
    );
    assert!(limited.limits_reached()[0].contains("the optimum is at most"));

    // The bound of a search says nothing about bids that were dropped.
    assert_eq!(
        run("{contract_net: {retention_cap: 3}}")
            .request()
            .welfare_gap,
        None
    );
}

#[test]
fn a_condition_that_always_holds_costs_no_welfare() {
    let welfare = |more: &str| {
        let text = format!(
            "version: 1\nname: min
container:
  generate: {{topology: ring, nodes: 20}}
  attributes: {{type: {{cycle: [a]}}, rank: {{uniform: [1, 100]}}, zone: {{cycle: [a, b, c, d]}}}}
request: {{nodes: {{w: {{type: t, replicas: 9}}, db: {{type: t, replicas: 3}}}}}}
mapping: {{t: a}}
credits: rank
conditions: [{{diff: {{nodes: [w, db]}}}}, {{share: {{nodes: [db], attribute: zone}}}}{more}]"
        );
        let plan = plan_of_text("min", &text);
        plan.instance
            .welfare(crate::support::outcome(&plan, None).stitching())
    };
    assert_eq!(
        welfare(", {at_most: {nodes: [w-1, w-2], count: 2}}"),
        welfare("")
    );
}
