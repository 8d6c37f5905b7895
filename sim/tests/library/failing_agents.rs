//! Strategies whose agents can fail, as those in other languages do: how a run and a check end.

use std::sync::Arc;

use huddle_sim::Registry;
use huddle_sim::agent::{
    Decision, Description, Effects, Footprint, Input, Inspect, Protocol, Strategy,
};
use huddle_sim::model::Local;
use huddle_sim::model::{ContainerBuilder, ContainerId, Instance, Stitching};
use huddle_sim::parameter::{StrategySpec, WorkKinds};
use huddle_sim::plan::{Nanos, Plan, RuntimeKind};
use huddle_sim::runtime::explore::{Conclusion, Settings};
use huddle_sim::runtime::schedule::Replay;
use huddle_sim::runtime::{AgentFailure, Control, RuntimeError};
use serde::{Deserialize, Serialize};

/// Nodes pass on rising numbers, and cannot stand 5.
struct Counting(Arc<Instance>);

#[derive(Clone, Serialize, Deserialize)]
struct Node {
    id: ContainerId,
    highest: u64,
}

impl Protocol for Counting {
    type Agent = Node;
    type Message = u64;

    fn agent(&self, local: &Local, _incarnation: u16) -> Node {
        let id = local.id;
        Node { id, highest: 0 }
    }

    fn step<E: Effects<u64>>(
        &self,
        node: &mut Node,
        input: Input<u64>,
        _now: Nanos,
        effects: &mut E,
    ) {
        let heard = if let Input::Message { message, .. } = input {
            message
        } else {
            0
        };
        node.highest = node.highest.max(heard);
        if node.highest < 5 {
            for to in 0..self.0.container.neighbours(node.id).len() {
                effects.send(to, node.highest + 1);
            }
        }
    }

    fn wire_bytes(&self, _message: &u64) -> u32 {
        8
    }

    fn can_fail(&self) -> bool {
        true
    }

    fn failure(&self, node: &Node) -> Option<String> {
        (node.highest == 5).then(|| "5 is too much".to_owned())
    }
}

impl Strategy for Counting {
    type Snapshot = ();

    fn fingerprint(&self, _node: &Node) -> u64 {
        0
    }

    fn snapshot(&self, _node: &Node) {}

    fn decide(&self, (): &()) -> Decision {
        Decision::of(Stitching::empty(self.0.request.len()))
    }

    fn footprint(&self, _node: &Node) -> Footprint {
        Footprint::default()
    }
}

impl Inspect for Counting {
    fn describe(&self, _: ContainerId, node: &Node, state: &mut Description) -> bool {
        state.word(node.highest);
        true
    }
}

fn registry() -> Registry {
    let mut registry = Registry::default();
    let spec = StrategySpec {
        name: "counting".to_owned(),
        summary: String::new(),
        parameters: Vec::new(),
        one_outcome: false,
        plans_routes: false,
        finds_paths: false,
        takes: WorkKinds::Request,
    };
    registry.register(spec, |instance, _| Counting(Arc::clone(instance)));
    registry
}

/// Two nodes with an edge.
fn plan() -> Plan {
    let mut builder = ContainerBuilder::default();
    let nodes = ["A", "B"].map(|name| builder.node(name));
    builder.undirected(nodes[0], nodes[1]);
    let mut plan = Plan::new(
        "pair",
        Instance {
            container: builder.build(),
            ..Instance::default()
        },
    );
    plan.bidding.strategy = "counting".to_owned();
    plan
}

fn failure(run: Result<huddle_sim::outcome::Outcome, RuntimeError>) -> AgentFailure {
    match run.expect_err("an agent fails") {
        RuntimeError::AgentFailed(failure) => *failure,
        other => panic!("the error does not say which agent fails: {other}"),
    }
}

#[test]
fn a_run_ends_when_an_agent_fails_and_its_schedule_leads_there_again() {
    let registry = registry();
    let plan = plan();
    let failed = failure(registry.run(&plan, 1, None, &Control::default()));
    assert_eq!(
        (&*failed.reason, &*failed.strategy),
        ("5 is too much", "counting")
    );
    let schedule = Replay::read(&failed.schedule.expect("the run is short"), &plan).unwrap();
    let again = failure(registry.replay(&plan, &schedule, None, &Control::default()));
    assert_eq!((again.node, again.reason), (failed.node, failed.reason));
}

#[test]
fn a_live_run_ends_when_an_agent_fails() {
    let mut plan = plan();
    plan.run.runtime = RuntimeKind::Live;
    let failed = failure(registry().run(&plan, 1, None, &Control::default()));
    assert_eq!(failed.reason, "5 is too much");
}

#[test]
fn a_check_finds_the_way_to_a_failure_in_the_graph_and_at_random() {
    let registry = registry();
    let plan = plan();
    for states in [Settings::DEFAULT_STATES, 1] {
        let settings = Settings {
            states,
            ..Settings::default()
        };
        let checked = registry
            .check(&plan, &settings, &Control::default())
            .unwrap();
        assert_eq!(
            (checked.conclusion, checked.trace),
            (Conclusion::AgentFails, vec!["5 is too much".to_owned()])
        );
        let replayed =
            failure(registry.replay(&plan, &checked.schedules[0], None, &Control::default()));
        assert_eq!(replayed.reason, "5 is too much");
    }
}

#[test]
fn a_strategy_that_describes_only_its_agents_still_tells_messages_apart() {
    let strategy = Counting(plan().instance);
    let id = ContainerId(0);
    let local = plan().network.local(&strategy.0.container, id);
    let described = |message: u64| {
        let [mut effect, mut content] = [(); 2].map(|()| Description::default());
        strategy.describe_message((id, &strategy.agent(&local, 0)), 0, &message, &mut effect);
        strategy.describe_content((ContainerId(1), id), &message, &mut content);
        [effect.exact(), content.exact()]
    };
    let one = described(1);
    let other = described(2);
    assert!(one == described(1) && one[0] != other[0] && one[1] != other[1]);
}
