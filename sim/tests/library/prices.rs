//! The strategy `prices`. Its judge is a search through all assignments, with its own arithmetic.

use std::collections::HashMap;
use std::fmt::Write;

use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind};
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::{Plan, SECOND};
use huddle_sim::runtime::Control;
use huddle_sim::runtime::explore::{Conclusion, FaultBudget, Settings};
use itertools::Itertools;

use crate::support::{Dice, from_environment, outcome, plan_of_text, run, stitches};

const NECESSITIES: [&str; 3] = [", required: true", "", ", optional: true"];

/// Required request nodes, those that are not optional, and welfare in millionths.
type Worth = (usize, usize, i64);

/// A random problem.
struct Market {
    /// By container node and request node, in millionths; `None` for a forbidden pair.
    values: Vec<Vec<Option<i64>>>,
    slots: Vec<usize>,
    /// By request node, a position in [`NECESSITIES`].
    necessities: Vec<usize>,
}

impl Market {
    fn new(dice: &mut Dice) -> Self {
        let nodes = 1 + dice.below(6);
        let requests = 1 + dice.below(7);
        let distinct = [1, 3, 20, 1_000][dice.below(4)];
        let unit = [1_000, 250_000, 1_000_000, 300_000_000_000][dice.below(4)];
        let lowest = [1, 0, -(distinct as i64), -2, 2_000][dice.below(5)];
        let forbidden = [0, 0, 2, 6][dice.below(4)];
        let has_replicas = dice.below(3) == 0;
        let mut values = vec![Vec::new(); nodes];
        for row in &mut values {
            for request in 0..requests {
                let value = (lowest + dice.below(distinct) as i64) * unit;
                let own = (dice.below(10) >= forbidden).then_some(value);
                let is_replica = has_replicas && request % 3 > 0;
                row.push(if is_replica { row[request - 1] } else { own });
            }
        }
        let most = [1, 1, 3, 9][dice.below(4)];
        let is_mixed = dice.below(3) == 0;
        Self {
            values,
            slots: (0..nodes).map(|_| 1 + dice.below(most)).collect(),
            necessities: (0..requests)
                .map(|_| if is_mixed { dice.below(3) } else { 1 })
                .collect(),
        }
    }

    /// The nodes are linked in a line or a star. The last one bids on nothing.
    fn scenario(&self, of_requests: &str, sections: &str) -> String {
        let mut text = "version: 1\nname: market\ncontainer:\n  nodes:\n".to_owned();
        for (node, slots) in self.slots.iter().enumerate() {
            let _ = writeln!(text, "    n{node}: {{type: host, slots: {slots}, cpu: 5}}");
        }
        let last = self.slots.len();
        // Where a star begins at its centre, the network seems smallest.
        let is_star = self.necessities.len().is_multiple_of(2);
        let edges = (0..last)
            .map(|it| format!("[n{}, n{}]", if is_star { 0 } else { it }, it + 1))
            .join(", ");
        let _ = writeln!(
            text,
            "    n{last}: {{type: relay}}\n  edges: [{edges}]\nrequest:\n  nodes:"
        );
        for (request, necessity) in self.necessities.iter().enumerate() {
            let score = |(node, row): (usize, &Vec<Option<i64>>)| match row[request] {
                Some(value) => format!("n{node}: {}", value as f64 / 1e6),
                None => format!("n{node}: forbidden"),
            };
            let scores = self.values.iter().enumerate().map(score).join(", ");
            let necessity = NECESSITIES[*necessity];
            let keys = of_requests.replace('#', &(1 + request % 4).to_string());
            let _ = writeln!(
                text,
                "    r{request}: {{type: task, scores: {{{scores}}}{necessity}{keys}}}"
            );
        }
        text + "mapping: {task: host}\ncapacity: {attribute: slots}\n" + sections
    }

    fn with(
        &self,
        (required, needed, welfare): Worth,
        node: usize,
        request: usize,
    ) -> Option<Worth> {
        let necessity = self.necessities[request];
        Some((
            required + usize::from(necessity == 0),
            needed + usize::from(necessity < 2),
            welfare + self.values[node][request]?,
        ))
    }

    /// Goes through the request nodes, and keeps the best worth for each use of slots.
    fn optimum(&self) -> Worth {
        let mut best = HashMap::from([(self.slots.clone(), (0, 0, 0))]);
        for request in 0..self.necessities.len() {
            for (free, worth) in best.clone() {
                for node in (0..free.len()).filter(|node| free[*node] > 0) {
                    if let Some(more) = self.with(worth, node, request) {
                        let mut left = free.clone();
                        left[node] -= 1;
                        let known = best.entry(left).or_insert(more);
                        *known = more.max(*known);
                    }
                }
            }
        }
        best.into_values().max().unwrap()
    }
}

#[test]
fn with_slots_it_stitches_the_most_request_nodes_and_keeps_its_bound() {
    for seed in 0..from_environment("HUDDLE_CASES", 150) {
        let dice = &mut Dice { seed, thrown: 0 };
        let market = Market::new(dice);
        let sections =
            format!(
            "bidding: {{strategy: {{prices: {{jump_bids: {}}}}}, gossip_interval: {}ms, start: {}}}
network: {{latency: {}, loss: {}}}
run: {{seed: {seed}, until: {{messages: 100000}}}}",
            dice.below(4) > 0,
            [5, 5, 0][dice.below(3)],
            ["0ms", "{uniform: [0ms, 2s]}", &format!("n{}", market.slots.len())][dice.below(3)],
            ["1ms", "{uniform: [1ms, 20ms]}"][dice.below(2)],
            [0.0, 0.0, 0.3][dice.below(3)],
        );
        let text = market.scenario("", &sections);
        let outcome = outcome(&plan_of_text("market", &text), None);
        assert_eq!(outcome.verdict, Verdict::Converged, "{text}");

        let mut worth = (0, 0, 0);
        let mut free = market.slots.clone();
        for (request, node) in outcome.stitching().stitches() {
            worth = market
                .with(worth, node.index(), request.index())
                .expect("it is allowed");
            free[node.index()] = free[node.index()].checked_sub(1).expect("it fits");
        }
        let (required, needed, welfare) = market.optimum();
        assert_eq!((worth.0, worth.1), (required, needed), "{text}");
        let gap = outcome.request().gap.expect("slots have a bound").welfare;
        assert!(
            welfare - worth.2 <= gap.micros(),
            "{worth:?}, {gap}: {text}"
        );
        // The bound says something.
        let values = market.values.iter().flatten().flatten();
        let largest = values.map(|value| value.abs()).max().unwrap_or(0);
        assert!(gap.micros() <= largest.max(1_000_000) / 20, "{gap}: {text}");
    }
}

#[test]
fn with_resources_and_compositions_it_ends_valid_and_claims_no_bound() {
    let cases = from_environment("HUDDLE_CASES", 150) / 5;
    let mut short = 0;
    for seed in 0..cases {
        let market = Market::new(&mut Dice { seed, thrown: 0 });
        let conditions = match market.necessities.len() {
            5.. => "[same: {nodes: [r0, r1]}, diff: {nodes: [r1, r2, r4]}]",
            _ => "[]",
        };
        let sections = format!(
            "resources: {{cpu: {{units: {}}}}}
conditions: {conditions}
bidding: {{strategy: prices}}
network: {{latency: {{uniform: [1ms, 20ms]}}}}",
            seed % 2 == 0
        );
        let text = market.scenario(", demand: {cpu: #}", &sections);
        let mut plan = plan_of_text("market", &text);
        let found = run(&plan);
        assert_eq!(found.verdict, "converged", "{text}");
        assert!(found.request().is_valid(), "{text}");
        assert_eq!(found.request().welfare_gap, None);

        let counts = |plan: &Plan| {
            let objective = plan.instance.objective(outcome(plan, None).stitching());
            (objective.required, objective.non_optional)
        };
        let own = counts(&plan);
        plan.bidding.strategy = "coalition".to_owned();
        short += u64::from(own < counts(&plan));
    }
    assert!(short * 10 <= cases, "{short} of {cases} lack request nodes");
}

fn three_nodes(a: &str, sections: &str) -> Plan {
    let text = format!(
        "version: 1
name: three
container:
  nodes: {{A: {{type: host, {a}}}, B: {{type: host, slots: 1}}, C: {{type: host, slots: 1}}}}
  edges: [[A, B], [B, C]]
request:
  nodes:
    x: {{type: task, scores: {{A: 10, B: 8, C: 3}}}}
    y: {{type: task, scores: {{A: 4, B: 7, C: 5}}}}
mapping: {{task: host}}
capacity: {{attribute: slots}}
bidding: {{strategy: prices}}
{sections}"
    );
    plan_of_text("three", &text)
}

#[test]
fn every_order_of_messages_ends_alike_also_with_a_loss() {
    let settings = Settings {
        faults: FaultBudget {
            losses: 1,
            ..FaultBudget::default()
        },
        ..Settings::default()
    };
    let plan = three_nodes("slots: 1", "");
    let result = Registry::default().check(&plan, &settings, &Control::default());
    assert_eq!(result.unwrap().conclusion, Conclusion::Converges);
}

#[test]
fn the_request_nodes_of_a_crashed_holder_go_to_others() {
    let summary = run(&three_nodes("slots: 1", "events: [{at: 1s, crash: A}]"));
    assert_eq!(summary.verdict, "converged");
    assert_eq!(stitches(&summary), [("x", "B"), ("y", "C")]);
}

#[test]
fn live_actors_reach_the_same_stitching() {
    let summary = run(&three_nodes("slots: 1", "run: {runtime: live}"));
    assert_eq!(stitches(&summary), [("x", "A"), ("y", "B")]);
}

#[test]
fn messages_do_not_show_what_leaves_the_bids_of_a_node_unchanged() {
    // All that is sent is an entry that some node has set.
    let traffic = |attributes: &str, z: u32| {
        let text = format!(
            "version: 1
name: secret
container:
  nodes: {{A: {{type: host, {attributes}}}, B: {{type: host, cpu: 2}}, C: {{type: host, cpu: 9}}}}
  edges: [[A, B], [B, C]]
request:
  nodes:
    x: {{type: task, cpu: 2, scores: {{A: 10, B: 8, C: 3}}}}
    y: {{type: task, cpu: 2, scores: {{A: 4, B: 7, C: 5}}}}
    z: {{type: task, cpu: 2, optional: true, scores: {{A: -{z}, B: -2, C: -3}}}}
mapping: {{task: host}}
resources: {{cpu: {{}}}}
bidding: {{strategy: prices}}"
        );
        let mut events: Vec<Event> = Vec::new();
        outcome(&plan_of_text("secret", &text), Some(&mut events));
        events
    };
    let events = traffic("cpu: 2, rack: a", 2);
    let has = |wanted: fn(&EventKind) -> bool| events.iter().any(|it| wanted(&it.kind));
    assert!(has(|it| matches!(it, EventKind::Price { .. })));
    assert!(has(|it| matches!(it, EventKind::Sent { .. })));
    assert_eq!(traffic("cpu: 2, rack: elsewhere, gpu: 4", 2), events);
    assert_eq!(traffic("cpu: 3.5, rack: a", 2), events);
    assert_eq!(traffic("cpu: 2, rack: a", 3), events);
    assert_ne!(traffic("cpu: 4, rack: a", 2), events);
}

#[test]
fn only_a_time_limit_of_the_scenario_ends_an_auction() {
    let slow = |sections: &str| {
        let sections = format!("network: {{latency: 100s}}\n{sections}");
        outcome(&three_nodes("slots: 1", &sections), None)
    };
    let unlimited = slow("");
    assert_eq!(unlimited.verdict, Verdict::Converged);
    assert!(unlimited.ended_at > 60 * SECOND);
    assert_eq!(
        slow("run: {until: {time: 60s}}").verdict,
        Verdict::Exhausted
    );
}

#[test]
fn what_a_node_cannot_keep_by_itself_is_refused() {
    for (condition, name) in [
        ("share: {nodes: [x, y], attribute: slots}", "`share slots`"),
        ("diff: {nodes: [x, y], enforce: soft}", "`diff (soft"),
    ] {
        let plan = three_nodes("slots: 1", &format!("conditions: [{condition}]"));
        let refusal = Registry::default().can_run(&plan).unwrap_err().to_string();
        assert!(refusal.contains(name), "{refusal}");
    }
}

#[test]
fn a_node_acts_on_its_bids_but_the_welfare_is_the_true_one() {
    for strategy in [
        "prices",
        "ascending",
        "coalition",
        "contract_net",
        "cbba",
        "classic",
    ] {
        let text = format!(
            "version: 1
name: liar
container: {{nodes: {{A: {{type: host}}, B: {{type: host, claims: 3}}}}, edges: [[A, B]]}}
request: {{nodes: {{x: {{type: task, scores: {{A: 10, B: 4}}}}}}}}
mapping: {{task: host}}
bidding: {{strategy: {strategy}, bid: 'credits * or(claims, 1)'}}"
        );
        let summary = run(&plan_of_text("liar", &text));
        assert_eq!(stitches(&summary), [("x", "B")], "{strategy}");
        assert_eq!(summary.request().welfare, 4.0, "{strategy}");
        assert_eq!(summary.request().welfare_gap, None, "{strategy}");
    }
}

/// The welfare on two nodes with so much `cpu`. A request node is its demand and its two scores.
fn welfare_of_knapsacks([a, b]: [u32; 2], requests: &[[i64; 3]]) -> f64 {
    let mut text = format!(
        "version: 1
name: knapsacks
container: {{nodes: {{A: {{type: host, cpu: {a}}}, B: {{type: host, cpu: {b}}}}}, edges: [[A, B]]}}
mapping: {{task: host}}
resources: {{cpu: {{}}}}
bidding: {{strategy: prices}}
request:
  nodes:
"
    );
    for (number, [cpu, a, b]) in requests.iter().enumerate() {
        let keys = format!("demand: {{cpu: {cpu}}}, scores: {{A: {a}, B: {b}}}");
        let _ = writeln!(text, "    r{number}: {{type: task, {keys}}}");
    }
    run(&plan_of_text("knapsacks", &text)).request().welfare
}

#[test]
fn the_bids_decide_what_is_left_out_of_a_request_that_cannot_fit() {
    let requests = [[3, 100, 76], [2, 38, 40], [2, 11, 55], [3, 3, 49]];
    assert_eq!(welfare_of_knapsacks([6, 3], &requests), 100.0 + 38.0 + 55.0);
}

/// Request nodes with demands, for a few nodes whose `cpu` does not suffice for all.
struct Shortage {
    capacities: Vec<usize>,
    demands: Vec<usize>,
    /// By request node and container node.
    values: Vec<Vec<i64>>,
}

impl Shortage {
    fn new(dice: &mut Dice) -> Self {
        let nodes = 2 + dice.below(3);
        let requests = 6 + dice.below(4);
        let mut row = |_| (0..nodes).map(|_| 1 + dice.below(100) as i64).collect();
        Self {
            values: (0..requests).map(&mut row).collect(),
            capacities: (0..nodes).map(|_| 3 + dice.below(6)).collect(),
            demands: (0..requests).map(|_| 1 + dice.below(5)).collect(),
        }
    }

    /// The most request nodes from this one on that fit into what is free, and their best welfare.
    fn optimum(&self, request: usize, free: &mut [usize]) -> (usize, i64) {
        let Some(&demand) = self.demands.get(request) else {
            return (0, 0);
        };
        let mut best = self.optimum(request + 1, free);
        for node in 0..free.len() {
            if free[node] >= demand {
                free[node] -= demand;
                let (count, welfare) = self.optimum(request + 1, free);
                best = best.max((count + 1, welfare + self.values[request][node]));
                free[node] += demand;
            }
        }
        best
    }

    /// `spare` is the `cpu` of a further node, which bids on everything.
    fn scenario(&self, spare: usize, sections: &str) -> String {
        let mut text = format!(
            "version: 1\nname: shortage\ncontainer:\n  nodes:\n    spare: {{type: host, cpu: {spare}}}\n"
        );
        for (node, cpu) in self.capacities.iter().enumerate() {
            let _ = writeln!(text, "    n{node}: {{type: host, cpu: {cpu}}}");
        }
        let edges = (1..self.capacities.len()).map(|it| format!("[n{}, n{it}]", it - 1));
        let _ = writeln!(
            text,
            "  edges: [[spare, n0], {}]\nrequest:\n  nodes:",
            edges.format(", ")
        );
        for (request, (cpu, values)) in self.demands.iter().zip(&self.values).enumerate() {
            let scores = values
                .iter()
                .enumerate()
                .map(|(node, it)| format!("n{node}: {it}"));
            let keys = format!(
                "demand: {{cpu: {cpu}}}, scores: {{{}}}",
                scores.format(", ")
            );
            let _ = writeln!(text, "    r{request}: {{type: task, {keys}}}");
        }
        text + "mapping: {task: host}\nresources: {cpu: {}}\n" + sections
    }
}

/// The mean share of the optimum in problems that do not fit. One that lacks a request node counts
/// as 0.
fn mean_share_in_shortages(spare: usize, sections: &str) -> f64 {
    let shares = (0..).filter_map(|seed| {
        let shortage = Shortage::new(&mut Dice { seed, thrown: 0 });
        let (count, welfare) = shortage.optimum(0, &mut shortage.capacities.clone());
        if count == shortage.demands.len() {
            return None;
        }
        let text = shortage.scenario(spare, sections);
        let found = run(&plan_of_text("shortage", &text));
        assert_eq!(found.verdict, "converged", "{text}");
        assert!(found.request().is_valid(), "{text}");
        let has_all = stitches(&found).len() == count;
        Some(if has_all {
            found.request().welfare / welfare as f64
        } else {
            0.0
        })
    });
    let cases = from_environment("HUDDLE_CASES", 150) / 5;
    shares.take(cases as usize).sum::<f64>() / cases as f64
}

#[test]
fn knapsacks_that_do_not_fit_come_close_to_the_optimum() {
    // All others must be woken by a node that can bid on nothing.
    let sections = "bidding: {strategy: prices, start: spare}
network: {latency: {uniform: [1ms, 20ms]}}";
    let share = mean_share_in_shortages(0, sections);
    assert!(share > 0.95, "{share}");
}

#[test]
fn knapsacks_that_fit_only_until_a_crash_come_close_to_the_optimum() {
    let sections = "bidding: {strategy: prices}\nevents: [{at: 20ms, crash: spare}]";
    let share = mean_share_in_shortages(50, sections);
    assert!(share > 0.95, "{share}");
}

#[test]
fn a_bid_that_stands_for_never_is_not_taken_without_need() {
    let never = -1_000_000_000;
    let requests = [[2, 3, 4], [2, 2, never], [2, never, 1]];
    assert_eq!(welfare_of_knapsacks([2, 4], &requests), 4.0 + 2.0 + 1.0);
}
