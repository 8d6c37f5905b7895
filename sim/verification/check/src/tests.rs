//! States with equal descriptions must behave alike. Checked on all states of tiny scenarios by
//! comparing them in full.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::iter;

use huddle_problem::model::{
    Composition, CompositionCondition, Condition, Enforce, RequestId, Value,
};
use huddle_problem::plan::Plan;
use huddle_protocol::{AnyStrategy, AnyValue, Strategy};
use huddle_samples::effort::{sample_size, scaled};
use huddle_samples::instances::{self, Mix};
use itertools::{Itertools, iproduct};
use rustc_hash::{FxHashMap, FxHashSet};

use super::agents::Rules;
use super::convergence::{Convergence, check};
use super::cycle::components;
use super::endings::agree;
use super::faults::{FaultBudget, Faults};
use super::faulty::{Wire, with_faults};
use super::graph::{Graph, StateId};
use super::key::Key;
use super::local::LocalState;
use super::run::Run;
use super::search::{Model, expand_nearest};
use super::{Conclusion, LinkOrder, Settings};
use huddle_catalogue::requests as strategies;
use huddle_runtime::Control;
use huddle_runtime::schedule::{Step, StepKind};

fn write(value: &impl serde::Serialize) -> Vec<u8> {
    huddle_protocol::to_bytes(value).unwrap()
}

/// Everything in a state, as bytes.
fn exact(locals: &[LocalState]) -> Vec<u8> {
    let local = |local: &LocalState| {
        let inbox = local
            .inbox()
            .map(|one| write(&(format!("{:?}", one.arrival), &one.message.value)));
        write(&(
            &local.agent.value,
            &local.timers,
            local.start_pending,
            BTreeSet::from_iter(inbox),
        ))
    };
    locals.iter().flat_map(local).collect()
}

fn is_loss(step: &Step) -> bool {
    matches!(
        step.kind,
        StepKind::Loss { .. } | StepKind::Unacknowledged { .. }
    )
}

/// The successors of a state with the steps to them, the fingerprints of its nodes, and the path to
/// it.
type Behaviour = (BTreeMap<Key, Vec<Step>>, Vec<u64>, Vec<Step>);

/// Checks that states with equal descriptions behave alike. Returns how many pairs were compared.
fn alike(strategy: &AnyStrategy, plan: &Plan, faults: Option<Faults>, most: usize) -> usize {
    let rules = Rules {
        strategy,
        plan,
        order: LinkOrder::Any,
        faults,
    };
    let mut run = Run::new(&rules).started();
    let start = run.locals.clone();
    // The nodes after some steps, their key, and everything that can happen next.
    let mut after_steps = |locals: &[LocalState], steps: &[Step]| {
        run.locals = locals.to_vec();
        run.faults = Default::default();
        run.take_all(steps);
        let everything = [run.choices(LinkOrder::Any), run.possible_faults()].concat();
        (
            run.locals.clone(),
            run.key().expect("it can be described"),
            everything,
        )
    };
    let mut seen: FxHashSet<Vec<u8>> = FxHashSet::from_iter([exact(&start)]);
    let mut behaviour: FxHashMap<Key, Behaviour> = FxHashMap::default();
    let mut open = VecDeque::from([(start, Vec::new())]);
    let mut alike = 0;
    while let Some((locals, path)) = open.pop_front() {
        let (_, key, everything) = after_steps(&locals, &[]);
        let mut successors = BTreeMap::new();
        let (losses, steps): (Vec<Step>, Vec<Step>) = everything.into_iter().partition(is_loss);
        for step in steps {
            // Messages are lost when they are sent.
            let sent_now = |loss: &Step| is_loss(loss) && !losses.contains(loss);
            let lost = after_steps(&locals, &[step]).2.into_iter().filter(sent_now);
            for steps in iter::once(vec![step]).chain(lost.map(|loss| vec![step, loss])) {
                let (after, key, _) = after_steps(&locals, &steps);
                if seen.len() < most && seen.insert(exact(&after)) {
                    open.push_back((after, [&path[..], &steps].concat()));
                }
                successors.insert(key, steps);
            }
        }
        let up = locals.iter().filter(|local| !local.is_down);
        let views = up
            .map(|local| strategy.fingerprint(&local.agent.value))
            .collect();
        let found = (successors, views, path);
        match behaviour.get(&key) {
            Some(known) => {
                alike += 1;
                let only = |left: &BTreeMap<Key, Vec<Step>>, right: &BTreeMap<Key, Vec<Step>>| {
                    let only = left.iter().filter(|(key, _)| !right.contains_key(key));
                    only.map(|(_, steps)| steps.clone()).collect::<Vec<_>>()
                };
                let differing = (only(&known.0, &found.0), only(&found.0, &known.0));
                assert!(
                    differing == (vec![], vec![]) && known.1 == found.1,
                    "these paths lead to equal descriptions, but the states differ in \
                     {differing:?}:\n{:?}\n{:?}",
                    known.2,
                    found.2
                );
            }
            None => drop(behaviour.insert(key, found)),
        }
    }
    alike
}

fn tiny(seed: u64) -> Plan {
    let mix = Mix {
        nodes: 2..=3,
        requests: 2..=2,
        ..Mix::small()
    };
    let mut plan = Plan::new("tiny", instances::feasible(seed, &mix));
    plan.bidding.gossip_interval = if seed.is_multiple_of(2) {
        0
    } else {
        plan.bidding.gossip_interval
    };
    plan
}

fn coalition(plan: &Plan) -> AnyStrategy {
    AnyStrategy::new(strategies::coalition(&plan.instance, &plan.bidding))
}

fn classic(plan: &Plan) -> AnyStrategy {
    AnyStrategy::new(strategies::classic(&plan.instance, &plan.bidding))
}

#[test]
fn states_with_equal_descriptions_behave_alike() {
    let mut compared = [0, 0];
    for seed in 0..16 {
        let plan = tiny(seed);
        compared[0] += alike(&coalition(&plan), &plan, None, 500);
        compared[1] += alike(&classic(&plan), &plan, None, 250);
    }
    assert!(
        compared.iter().all(|compared| *compared > 20),
        "hardly any states were alike: {compared:?}"
    );
}

#[test]
fn gossip_of_differences_is_described_soundly_and_converges() {
    assert_sound_and_convergent("whole_set_bytes", 0);
}

#[test]
fn gathering_before_gossip_is_described_soundly_and_converges() {
    assert_sound_and_convergent("gather_hops", 3);
}

/// Checks `coalition` with one parameter set.
fn assert_sound_and_convergent(parameter: &str, value: i64) {
    let mut compared = 0;
    for seed in 0..sample_size(8) {
        let mut plan = tiny(seed);
        let key = parameter.to_owned();
        plan.bidding.parameters.insert(key, Value::Integer(value));
        let strategy = coalition(&plan);
        compared += alike(&strategy, &plan, None, 800);
        let settings = Settings {
            schedules: 0,
            states: 20_000,
            ..Settings::default()
        };
        let found = check(&strategy, &plan, &settings, None, &Control::default()).conclusion;
        assert!(
            matches!(found, Conclusion::Converges | Conclusion::Undecided),
            "seed {seed}: {found:?}"
        );
    }
    assert!(compared > 20, "only {compared} states were alike");
}

/// Unlimited faults, so that states do not differ in how many are left.
const WITHOUT_END: FaultBudget = FaultBudget {
    losses: u8::MAX,
    crashes: u8::MAX,
    restarts: true,
    false_alarms: u8::MAX,
};

#[test]
fn states_with_equal_descriptions_behave_alike_under_losses_and_crashes() {
    let mut compared = [0, 0];
    for seed in 0..scaled(12) {
        let plan = tiny(seed);
        let lasting = FaultBudget {
            restarts: false,
            ..WITHOUT_END
        };
        for budget in [
            WITHOUT_END,
            lasting,
            FaultBudget {
                false_alarms: 0,
                ..WITHOUT_END
            },
        ] {
            for (position, strategy, most) in [(0, coalition(&plan), 300), (1, classic(&plan), 200)]
            {
                let (strategy, faults) = with_faults(strategy, &plan.instance, budget);
                compared[position] += alike(&strategy, &plan, Some(faults), most);
            }
        }
    }
    assert!(
        compared.iter().all(|compared| *compared > 20),
        "hardly any states were alike: {compared:?}"
    );
}

#[test]
fn gossip_that_never_resends_lost_messages_is_refuted() {
    let mut refuted = 0;
    for seed in 0..8 {
        let plan = tiny(seed);
        let budget = FaultBudget {
            losses: 1,
            ..FaultBudget::default()
        };
        let [(faulty, sound), (_, same)] =
            [(); 2].map(|()| with_faults(coalition(&plan), &plan.instance, budget));
        // Instead of the time-out, the sender receives a signal without effect.
        let forgetful = Faults {
            overdue: |_| Some(AnyValue::new(Wire::Answered)),
            ..same
        };
        let settings = Settings {
            schedules: 0,
            states: 20_000,
            ..Settings::default()
        };
        let [sound, forgetful] = [sound, forgetful].map(|faults| {
            check(&faulty, &plan, &settings, Some(faults), &Control::default()).conclusion
        });
        assert!(
            matches!(sound, Conclusion::Converges | Conclusion::Undecided),
            "seed {seed}: {sound:?}"
        );
        refuted += usize::from(matches!(
            forgetful,
            Conclusion::Disagreement | Conclusion::SeveralOutcomes
        ));
    }
    assert!(refuted >= 4, "only {refuted} of 8 were refuted");
}

/// A line of container nodes that all fit the request nodes, each of which must be on another node.
fn line(nodes: usize, requests: usize) -> Plan {
    let container: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
    let request: Vec<String> = (0..requests).map(|node| format!("r{node}")).collect();
    let mut instance = huddle_samples::named_instance(&container, &request);
    if requests > 1 {
        let nodes = (0..requests).map(RequestId::at).collect();
        let condition = CompositionCondition {
            nodes,
            composition: Composition::Diff,
            enforce: Enforce::Hard,
        };
        instance.conditions.push(Condition::Composition(condition));
    }
    Plan::new("path", instance)
}

/// Explores a plan with faults, and replays the shortest run to every end event by event. Returns
/// whether all nodes agree in all ends.
fn replays(strategy: AnyStrategy, plan: &Plan, budget: FaultBudget, states: u64) -> bool {
    let (faulty, faults) = with_faults(strategy, &plan.instance, budget);
    let rules = Rules {
        strategy: &faulty,
        plan,
        order: LinkOrder::Any,
        faults: Some(faults),
    };
    let mut model = Convergence::new(&rules, true, None);
    let mut graph = Graph::new(model.initial());
    while !graph.stats().is_complete && graph.stats().expanded < states {
        assert!(expand_nearest(&mut graph, &mut model, 256).is_ok());
    }
    let found = model.endings.found.clone();
    for ending in found.values() {
        // This panics if the run ends with other views.
        model.run_to(&graph.path_to(ending.state), ending);
    }
    found
        .keys()
        .all(|views| agree(&plan.instance.container, views))
}

#[test]
fn a_run_replayed_event_by_event_ends_as_it_was_explored() {
    let one_loss = FaultBudget {
        losses: 1,
        ..FaultBudget::default()
    };
    let one_crash = FaultBudget {
        crashes: 1,
        ..FaultBudget::default()
    };
    let one_restart = FaultBudget {
        restarts: true,
        ..one_crash
    };
    let one_alarm = FaultBudget {
        false_alarms: 1,
        ..FaultBudget::default()
    };
    let one_of_each = FaultBudget {
        losses: 1,
        false_alarms: 1,
        ..one_restart
    };
    let paths = [
        (line(3, 1), one_restart),
        (line(4, 2), one_loss),
        (line(3, 2), one_loss),
        (line(3, 1), one_alarm),
    ];
    let budgets = [one_loss, one_crash, one_restart, one_alarm, one_of_each];
    let drawn = (0..10).map(|seed| (tiny(seed), budgets[seed as usize % 5]));
    let paths = paths.into_iter().zip(iter::repeat(10_000));
    let drawn = drawn.zip(iter::repeat(1_000));
    for ((plan, budget), states) in paths.chain(drawn) {
        assert!(
            replays(coalition(&plan), &plan, budget, states),
            "{}: {budget:?}",
            plan.name
        );
        replays(classic(&plan), &plan, budget, states / 10);
    }
}

#[test]
fn a_single_run_can_follow_the_path_to_every_state_of_a_graph_with_faults() {
    let lasting = FaultBudget {
        losses: 1,
        crashes: 1,
        ..FaultBudget::default()
    };
    let budgets = [
        lasting,
        FaultBudget {
            restarts: true,
            ..lasting
        },
        FaultBudget {
            losses: 2,
            false_alarms: 1,
            ..FaultBudget::default()
        },
    ];
    let plan = line(2, 2);
    let makers = [coalition, classic];
    for (budget, make, order, reduced) in iproduct!(
        budgets,
        makers,
        [LinkOrder::Any, LinkOrder::Fifo],
        [true, false]
    ) {
        let (strategy, faults) = with_faults(make(&plan), &plan.instance, budget);
        let rules = Rules {
            strategy: &strategy,
            plan: &plan,
            order,
            faults: Some(faults),
        };
        let mut model = Convergence::new(&rules, reduced, None);
        let mut graph = Graph::new(model.initial());
        while !graph.stats().is_complete && graph.stats().states < 1_000 {
            assert!(expand_nearest(&mut graph, &mut model, 16).is_ok());
        }
        for state in 0..graph.stats().states as StateId {
            // This panics if a step cannot happen.
            let (run, _) = model.follow(&graph.path_to(state));
            // A single run keeps the messages without effect, so only a graph that is not reduced
            // has the same keys.
            let key = run.faults.key_of(run.key().expect("it can be described"));
            assert!(
                reduced || graph.find(key) == Some(state),
                "{budget:?}, {order:?}: {:?}",
                run.steps
            );
        }
    }
}

#[test]
fn dropping_macro_steps_that_end_alike_loses_no_edge() {
    let lasting = FaultBudget {
        losses: 1,
        crashes: 1,
        ..FaultBudget::default()
    };
    let budgets = [
        lasting,
        FaultBudget {
            restarts: true,
            false_alarms: 1,
            ..lasting
        },
    ];
    let plans = (0..4).map(tiny).chain([line(5, 1)]).enumerate();
    for ((number, plan), budget, make) in iproduct!(plans, budgets, [coalition, classic]) {
        let (strategy, faults) = with_faults(make(&plan), &plan.instance, budget);
        let rules = Rules {
            strategy: &strategy,
            plan: &plan,
            order: LinkOrder::Any,
            faults: Some(faults),
        };
        let mut model = Convergence::new(&rules, true, None);
        let mut graph = Graph::new(model.initial());
        let mut expanded = Vec::new();
        while !graph.stats().is_complete && expanded.len() < 300 {
            for (id, state) in graph.pop_nearest(256) {
                graph.add_successors(id, model.successors(id, state).expect("no agent fails"));
                expanded.push(id);
            }
        }
        for state in &expanded {
            let expected = model
                .keys_after(&graph.path_to(*state))
                .into_iter()
                .map(|key| graph.find(key));
            let edges = graph.successors(*state).iter().copied().map(Some);
            assert!(
                edges.eq(expected.sorted().dedup()),
                "plan {number}, {budget:?}, state {state}"
            );
        }
    }
}

#[test]
fn no_cycle_that_a_real_run_repeats_fairly_is_ruled_out() {
    let lasting = FaultBudget {
        losses: 1,
        crashes: 1,
        ..FaultBudget::default()
    };
    let mut fair = 0;
    let mut ruled_out = 0;
    for (seed, budget, reduced) in
        iproduct!(0..60, [FaultBudget::default(), lasting], [true, false])
    {
        let plan = tiny(seed);
        let (strategy, faults) = with_faults(classic(&plan), &plan.instance, budget);
        let rules = Rules {
            strategy: &strategy,
            plan: &plan,
            order: LinkOrder::Any,
            faults: Some(faults),
        };
        let mut model = Convergence::new(&rules, reduced, None);
        let mut graph = Graph::new(model.initial());
        while !graph.stats().is_complete && graph.stats().states < 1_000 {
            assert!(expand_nearest(&mut graph, &mut model, 64).is_ok());
        }
        for component in components(&graph)
            .iter()
            .filter(|_| graph.stats().is_complete)
        {
            let is_fair = component
                .iter()
                .any(|entry| model.repeat_cycle(&graph, component, *entry).is_some());
            let may_stay = model.may_stay_in(&graph, component);
            assert!(
                may_stay || !is_fair,
                "seed {seed}, {budget:?}, {component:?}"
            );
            fair += usize::from(is_fair);
            ruled_out += usize::from(!may_stay);
        }
    }
    assert!(
        fair >= 3 && ruled_out >= 10,
        "only {fair} were fair, and {ruled_out} were ruled out"
    );
}
