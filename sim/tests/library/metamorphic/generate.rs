//! Small random scenarios of each kind of work, without faults and with constant latencies.
//!
//! Scores, costs and places come from wide ranges, so there are no ties. All names and types begin
//! with a prefix, so that two scenarios with different prefixes have nothing in common.

use serde_json::{Map, Value, json};

use super::scenario::{Scenario, Work, names};
use crate::support::Dice;

/// The side of the square in which robots and tasks are.
const SIDE: usize = 200;

impl Dice {
    pub fn pick<T: Clone>(&mut self, values: &[T]) -> T {
        values[self.below(values.len())].clone()
    }

    /// True once in so many times.
    pub fn one_in(&mut self, times: usize) -> bool {
        self.below(times) == 0
    }

    /// A number from 0 to below the bound, with three decimals.
    fn amount(&mut self, bound: usize) -> f64 {
        self.below(bound * 1_000) as f64 / 1_000.0
    }
}

/// Nodes of one type, linked by a random tree and some further edges.
fn container(
    dice: &mut Dice,
    prefix: &str,
    count: usize,
    mut attributes: impl FnMut(&mut Dice, usize) -> Value,
) -> Value {
    let mut nodes = Map::new();
    let mut edges = Vec::new();
    for number in 0..count {
        let mut node = attributes(dice, number);
        node["type"] = format!("{prefix}node").into();
        nodes.insert(format!("{prefix}n{number}"), node);
        let parent = dice.below(number.max(1));
        for other in 0..number {
            if other == parent || dice.one_in(3) {
                edges.push([other, number].map(|end| format!("{prefix}n{end}")));
            }
        }
    }
    json!({"nodes": nodes, "edges": edges})
}

fn scenario(work: Work, strategy: Value, mut keys: Value) -> Scenario {
    keys["version"] = 1.into();
    keys["name"] = "metamorphic".into();
    keys["bidding"] = json!({"strategy": strategy});
    Scenario { work, keys }
}

fn mapping(prefix: &str) -> Value {
    json!({format!("{prefix}task"): format!("{prefix}node")})
}

/// A request with scores, demands, optional nodes, and hard and soft conditions. It need not fit.
pub fn request(dice: &mut Dice, prefix: &str, strategy: &str) -> Scenario {
    let count = 2 + dice.below(4);
    let container = container(
        dice,
        prefix,
        count,
        |dice, _| json!({"cpu": 1 + dice.below(6), "rack": format!("{prefix}{}", dice.below(3))}),
    );
    let hosts = names(&container["nodes"]);
    let mut nodes = Map::new();
    let parts = 1 + dice.below(4);
    for number in 0..parts {
        let scores = hosts
            .iter()
            .map(|host| (host.clone(), (1.0 + dice.amount(100)).into()));
        let node = json!({
            "type": format!("{prefix}task"),
            "scores": Map::from_iter(scores),
            "cpu": 1 + dice.below(3),
            "optional": dice.one_in(6),
        });
        nodes.insert(format!("{prefix}x{number}"), node);
    }
    let mut conditions = Vec::new();
    for first in 1..parts {
        let pair = [dice.below(first), first].map(|number| format!("{prefix}x{number}"));
        let mut terms = json!({"nodes": pair});
        let rule = dice.pick(&["", "", "diff", "same", "share", "nshare"]);
        if rule.ends_with("share") {
            terms["attribute"] = "rack".into();
        }
        if dice.one_in(3) {
            terms["enforce"] = "soft".into();
            terms["weight"] = (1.0 + dice.amount(50)).into();
        }
        if !rule.is_empty() {
            conditions.push(json!({rule: terms}));
        }
    }
    let keys = json!({
        "container": container,
        "request": {"nodes": nodes},
        "mapping": mapping(prefix),
        "resources": {"cpu": {}},
        "conditions": conditions,
    });
    scenario(Work::Request, strategy.into(), keys)
}

/// Robots and tasks under any objective, with durations, and in some scenarios with windows, a
/// capacity or the way home.
pub fn routes(dice: &mut Dice, prefix: &str, strategy: &str) -> Scenario {
    let count = 2 + dice.below(3);
    let container = container(
        dice,
        prefix,
        count,
        |dice, _| json!({"x": dice.amount(SIDE), "y": dice.amount(SIDE), "speed": 1.0 + dice.amount(4)}),
    );
    let has_windows = dice.one_in(3);
    let mut tasks = Map::new();
    for number in 0..=dice.below(7) {
        let mut task = json!({
            "type": format!("{prefix}task"),
            "x": dice.amount(SIDE),
            "y": dice.amount(SIDE),
            "duration": dice.below(20),
            "value": 1.0 + dice.amount(100),
        });
        if has_windows {
            let earliest = dice.below(100);
            task["earliest"] = earliest.into();
            task["latest"] = (earliest + 20 + dice.below(200)).into();
        }
        tasks.insert(format!("{prefix}t{number}"), task);
    }
    let mut keys = json!({
        "container": container,
        "request": {"nodes": tasks},
        "mapping": mapping(prefix),
        "capacity": dice.pick(&[2, 100, 100]),
        "routes": {"objective": dice.pick(&["reward", "distance", "makespan"])},
    });
    keys["routes"]["return"] = dice.one_in(3).into();
    if keys["routes"]["objective"] == "reward" {
        keys["routes"]["discount"] = 0.99.into();
        keys["credits"] = "request.value".into();
    }
    scenario(Work::Routes, strategy.into(), keys)
}

/// Such robots and tasks as a mission, in which some tasks appear later. Under a strategy that forms
/// teams, every second mission has them.
pub fn mission(dice: &mut Dice, prefix: &str, strategy: &str) -> Scenario {
    let mut scenario = routes(dice, prefix, strategy);
    let robots = scenario.nodes().len();
    let has_teams = ["ssi", "nearest", "central"].contains(&strategy) && dice.one_in(2);
    scenario.work = Work::Mission;
    scenario.keys["mission"] = json!({});
    scenario.keys["solvers"] = json!({"local_search": {"effort": 5}});
    for task in tasks_of(&mut scenario) {
        if task["latest"].is_null() && dice.one_in(4) {
            task["appears"] = dice.amount(60).into();
        }
        if has_teams {
            task["robots"] = (1 + dice.below(robots)).into();
        }
    }
    scenario
}

/// Takes an attribute from all request nodes.
pub fn remove_from_tasks(scenario: &mut Scenario, attribute: &str) {
    for task in tasks_of(scenario) {
        task.as_object_mut().expect("a mapping").remove(attribute);
    }
}

fn tasks_of(scenario: &mut Scenario) -> impl Iterator<Item = &mut Value> {
    let nodes = scenario.keys["request"]["nodes"].as_object_mut();
    nodes.expect("it has a request").values_mut()
}

/// Keeps the auctions of `contract_net` from overlapping. A preempted job is announced again after
/// random pauses, and so at any time.
pub fn separate_auctions(scenario: &mut Scenario) {
    if scenario.keys["bidding"]["strategy"]["contract_net"].is_object() {
        for kind in kinds_of(scenario) {
            kind["priority"] = 0.into();
        }
    }
}

/// Jobs that arrive 3 s apart, each at a given node, and go to the cheapest nodes. They have
/// priorities and anti-affinities, and need not fit.
pub fn jobs(dice: &mut Dice, prefix: &str, strategy: &str) -> Scenario {
    let count = 3 + dice.below(4);
    let container = container(dice, prefix, count, |dice, number| {
        let zone = format!("{prefix}{}", number % 3);
        json!({"cpu": 2 + dice.below(5), "cost": 1.0 + dice.amount(100), "zone": zone})
    });
    let nodes = names(&container["nodes"]);
    let mut kinds = Map::new();
    for number in 0..2 + dice.below(8) {
        let is_own = json!({"eq": {"attribute": "type", "value": format!("{prefix}node")}});
        let mut kind = json!({
            "demand": {"cpu": 1 + dice.below(2)},
            "where": [is_own],
            "entry": dice.pick(&nodes),
            "priority": dice.below(2) * (1 + number),
        });
        if dice.one_in(3) {
            kind["replicas"] = 2.into();
            kind["where"] = json!([is_own, {"diff": {}}]);
        }
        if dice.one_in(2) {
            kind["lifetime"] = format!("{}ms", 1_500 + 1_000 * dice.below(40) + 37 * number).into();
        }
        kinds.insert(format!("{prefix}k{number}"), kind);
    }
    let keys = json!({
        "container": container,
        "resources": {"cpu": {}},
        "credits": "-cost * demand.cpu",
        "workload": {"jobs": kinds, "order": "listed", "arrivals": {"interval": "3s"}},
    });
    let strategy = match strategy {
        "contract_net" => json!({"contract_net": {"reach": "all"}}),
        "central with at" => json!({"central": {"at": nodes[0]}}),
        other => other.into(),
    };
    scenario(Work::Jobs, strategy, keys)
}

/// Such nodes and arrivals as a market, under any scheduler and any rule of payment. Jobs have a worth
/// that some nodes exceed, soft conditions, and a priority of their own; some have two tasks, with or
/// without a path between them.
pub fn market(dice: &mut Dice) -> Scenario {
    let count = 3 + dice.below(4);
    let mut container = container(dice, "a", count, |dice, _| {
        let disk = dice.pick(&["hdd", "ssd"]);
        json!({"cpu": 1 + dice.below(3), "cost": 1.0 + dice.amount(100), "disk": disk})
    });
    let nodes = names(&container["nodes"]);
    let strategy = match dice.below(3) {
        0 => json!("central"),
        1 => json!({"central": {"at": nodes[0], "not_ready_after": 15, "evict_after": 1}}),
        _ => json!({"contract_net": {"reach": "all"}}),
    };
    let has_tasks = strategy["central"].is_null();
    let mut kinds = Map::new();
    for number in 0..2 + dice.below(8) {
        let mut kind = json!({"demand": {"cpu": 1 + dice.below(2)}});
        if dice.one_in(3) {
            let weight = dice.amount(80);
            let ssd =
                json!({"attribute": "disk", "value": "ssd", "enforce": "soft", "weight": weight});
            kind["where"] = json!([{"eq": ssd}]);
        }
        match dice.below(6) {
            0 if has_tasks => {
                kind["replicas"] = 2.into();
                kind["together"] = true.into();
            }
            1 if has_tasks => {
                let tasks = json!({"web": {"demand": {"cpu": 1}}, "db": {"demand": {"cpu": 2}}});
                let edge = json!({"from": "web", "to": "db", "demand": {"bw": 1}});
                kind = json!({"request": {"nodes": tasks, "edges": [edge]}});
            }
            _ => {}
        }
        kind["worth"] = (10.0 + dice.amount(200)).into();
        kind["entry"] = dice.pick(&nodes).into();
        kind["priority"] = (10 * dice.below(3) + number).into();
        if !dice.one_in(3) {
            kind["lifetime"] = format!("{}ms", 1_500 + 1_000 * dice.below(40) + 37 * number).into();
        }
        kinds.insert(format!("ak{number}"), kind);
    }
    for edge in container["edges"].as_array_mut().expect("edges are listed") {
        *edge = json!({"from": edge[0], "to": edge[1], "bw": 100});
    }
    let keys = json!({
        "container": container,
        "resources": {"cpu": {}, "bw": {"of": "edges"}},
        "credits": "-cost * demand.cpu",
        "link_cost": dice.amount(60),
        "workload": {"jobs": kinds, "order": "listed", "arrivals": {"interval": "3s"}},
        "run": {"until": {"time": "1000s"}},
    });
    let mut scenario = scenario(Work::Jobs, strategy, keys);
    scenario.keys["bidding"]["payment"] = dice.pick(&["first_price", "vcg", "vcg"]).into();
    scenario.keys["workload"]["when_full"] = dice.pick(&["refuse", "wait"]).into();
    scenario
}

/// A market under each value of `bidding.per`.
pub fn per_job_and_second(market: &Scenario) -> [Scenario; 2] {
    ["job", "second"].map(|per| {
        let mut market = market.clone();
        market.keys["bidding"]["per"] = per.into();
        market
    })
}

/// The kinds of the jobs of a scenario.
pub fn kinds_of(scenario: &mut Scenario) -> impl Iterator<Item = &mut Map<String, Value>> {
    let kinds = scenario.keys["workload"]["jobs"].as_object_mut();
    let kinds = kinds.expect("it has jobs").values_mut();
    kinds.map(|kind| kind.as_object_mut().expect("a mapping"))
}

/// A scenario of a kind of work under one of some strategies.
pub fn any(dice: &mut Dice, work: Work, strategies: &[&str]) -> Scenario {
    let strategy = dice.pick(strategies);
    of(work)(dice, "a", strategy)
}

/// The generator for a kind of work, which takes a prefix and a strategy.
pub fn of(work: Work) -> fn(&mut Dice, &str, &str) -> Scenario {
    match work {
        Work::Request => request,
        Work::Routes => routes,
        Work::Jobs => jobs,
        Work::Mission => mission,
    }
}
