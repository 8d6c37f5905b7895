//! Random faults that begin and end at only a few moments, so that many coincide.

use huddle_sim::plan::{MILLISECOND, Nanos, SECOND};
use serde_json::{Value, json};

use super::scenario::{Scenario, Work};
use crate::support::Dice;

/// Keeps the moments of faults apart from those of arrivals and windows.
const OFFSET: Nanos = 123 * MILLISECOND + 456_789;

#[derive(Clone)]
pub struct Fault {
    pub at: Nanos,
    lasts: Option<Nanos>,
    keys: Value,
}

/// Faults whose order at one moment does not decide what is left afterwards. The first node is never
/// lost for good, and other nodes only at the first moment.
pub fn random(dice: &mut Dice, scenario: &Scenario) -> Vec<Fault> {
    let step = match scenario.work {
        Work::Request | Work::Routes => SECOND / 2,
        Work::Jobs => 15 * SECOND,
        // After a long outage, only the tasks are left that need the missing robots.
        Work::Mission => dice.pick(&[15, 300]) * SECOND,
    };
    let moment = |dice: &mut Dice| OFFSET + step * dice.below(3) as Nanos;
    let mut nodes = scenario.nodes();
    let mut faults = Vec::new();
    let mut add = |at, lasts, keys| faults.push(Fault { at, lasts, keys });
    // Nodes that join or are lost take part in no other fault. A join would end their outages.
    let joins_at = step + moment(dice);
    // Planned routes begin at time 0.
    let most = if scenario.work == Work::Routes { 0 } else { 2 };
    for _ in 0..dice.pick(&[0, 0, 1, 2]).min(most).min(nodes.len() - 1) {
        add(joins_at, None, json!({"join": nodes.pop()}));
    }
    if nodes.len() > 1 && scenario.work != Work::Jobs && dice.one_in(4) {
        add(OFFSET, None, json!({"crash": nodes.pop()}));
    }
    if scenario.work == Work::Request && dice.one_in(3) {
        let change = json!({"node": dice.pick(&nodes), "values": {"cpu": dice.below(6)}});
        add(moment(dice), None, json!({"attributes": change}));
    }
    let edges = scenario.keys["container"]["edges"].as_array();
    let edges = edges.expect("edges are listed");
    // Of a node that leaves and crashes at once, the order decides whether it says goodbye.
    let stop = dice.pick(&["crash", "crash", "leave"]);
    for _ in 0..2 + dice.below(3) {
        let node = dice.pick(&nodes);
        let keys = match dice.below(8) {
            0 | 1 if stop == "crash" => json!({"crash": node, "memory": true}),
            2 => json!({"partition": node}),
            3 => json!({"link_down": ends(&dice.pick(edges))}),
            4 if scenario.work == Work::Jobs => json!({"drain": node}),
            5 => json!({stop: nodes[dice.below(nodes.len())..]}),
            _ => json!({stop: node}),
        };
        let at = moment(dice);
        add(at, Some(step * (1 + dice.below(2)) as Nanos), keys);
    }
    faults
}

/// The two ends of an edge, which may have attributes.
fn ends(edge: &Value) -> Value {
    if edge.is_object() {
        json!([edge["from"], edge["to"]])
    } else {
        edge.clone()
    }
}

/// The scenario with these faults.
pub fn apply(scenario: &Scenario, faults: &[Fault]) -> Scenario {
    let event = |fault: &Fault| {
        let mut event = fault.keys.clone();
        event["at"] = format!("{}ns", fault.at).into();
        if let Some(lasts) = fault.lasts {
            event["lasts"] = format!("{lasts}ns").into();
        }
        event
    };
    let mut scenario = scenario.clone();
    scenario.keys["events"] = faults.iter().map(event).collect();
    scenario
}
