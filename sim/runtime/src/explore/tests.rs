//! States with equal descriptions must behave alike. Checked on all states of tiny scenarios by comparing them in full.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;
use std::iter;

use huddle_agent::strategy::{Classic, Coalition, Insight};
use huddle_problem::model::{Composition, CompositionCondition, Condition, Enforce, RequestId};
use huddle_problem::plan::Plan;
use huddle_samples::instances::{self, Mix};
use rustc_hash::{FxHashMap, FxHashSet};

use super::agents::Rules;
use super::convergence::{Convergence, check};
use super::endings::agree;
use super::faults::{FaultBudget, Faults};
use super::faulty::{Faulty, Wire};
use super::graph::Graph;
use super::key::Key;
use super::local::Local;
use super::run::Run;
use super::search::Model;
use super::{Finding, LinkOrder, Settings};
use crate::control::Control;
use crate::schedule::{Step, StepKind};

/// Everything in a state, as text.
fn exact<S: Insight<Agent: Debug, Message: Debug>>(locals: &[Local<S>]) -> String {
    let parts = locals.iter().map(|local| {
        let mut inbox: Vec<String> =
            local.inbox.iter().map(|one| format!("{:?} {:?}", one.arrival, one.message.value)).collect();
        inbox.sort();
        format!("{:?} {:?} {} {inbox:?}", local.agent.value, local.timers, local.start_pending)
    });
    parts.collect()
}

fn is_loss(step: &Step) -> bool {
    matches!(step.kind, StepKind::Loss { .. } | StepKind::Unacknowledged { .. })
}

/// The successors of a state with the steps to them, the fingerprints of its nodes, and the state as text.
type Behaviour = (BTreeMap<Key, Vec<Step>>, Vec<u64>, String);

/// Checks that states with equal descriptions behave alike. Returns how many pairs were compared.
fn alike<S: Insight<Agent: Debug, Message: Debug>>(
    strategy: &S,
    plan: &Plan,
    faults: Option<Faults<S::Message>>,
    most: usize,
) -> usize {
    let rules = Rules { strategy, plan, order: LinkOrder::Any, faults };
    let mut run = Run::new(&rules).started();
    let start = run.locals.clone();
    // The nodes after some steps, their key, and everything that can happen next.
    let mut after_steps = |locals: &[Local<S>], steps: &[Step]| {
        (run.locals, run.faults) = (locals.to_vec(), Default::default());
        run.take_all(steps);
        let everything = [run.choices(LinkOrder::Any), run.possible_faults()].concat();
        (run.locals.clone(), run.key().expect("it can be described"), everything)
    };
    let mut seen: FxHashSet<String> = FxHashSet::from_iter([exact(&start)]);
    let mut behaviour: FxHashMap<Key, Behaviour> = FxHashMap::default();
    let mut open = VecDeque::from([start]);
    let mut alike = 0;
    while let Some(locals) = open.pop_front() {
        let (_, key, everything) = after_steps(&locals, &[]);
        let mut successors = BTreeMap::new();
        let (losses, steps): (Vec<Step>, Vec<Step>) = everything.into_iter().partition(is_loss);
        for step in steps {
            // Messages are lost when they are sent.
            let sent_now = |loss: &Step| is_loss(loss) && !losses.contains(loss);
            let lost = after_steps(&locals, &[step]).2.into_iter().filter(sent_now);
            for steps in iter::once(vec![step]).chain(lost.map(|loss| vec![step, loss])) {
                let (after, key, _) = after_steps(&locals, &steps);
                successors.insert(key, steps);
                if seen.len() < most && seen.insert(exact(&after)) {
                    open.push_back(after);
                }
            }
        }
        let up = locals.iter().filter(|local| !local.is_down);
        let views = up.map(|local| strategy.fingerprint(&local.agent.value)).collect();
        let found = (successors, views, exact(&locals));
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
                    "two states have equal descriptions and behave differently in {differing:?}:\n{}\n{}",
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
    let mix = Mix { nodes: 2..=3, requests: 2..=2, ..Mix::small() };
    let mut plan = Plan::new("tiny", instances::feasible(seed, &mix));
    plan.bidding.gossip_interval = if seed.is_multiple_of(2) { 0 } else { plan.bidding.gossip_interval };
    plan
}

#[test]
fn states_with_equal_descriptions_behave_alike() {
    let mut compared = [0, 0];
    for seed in 0..16 {
        let plan = tiny(seed);
        compared[0] += alike(&Coalition::new(&plan.instance, &plan.bidding), &plan, None, 500);
        compared[1] += alike(&Classic::new(&plan.instance, &plan.bidding), &plan, None, 250);
    }
    assert!(compared.iter().all(|compared| *compared > 20), "hardly any states were alike: {compared:?}");
}

/// Unlimited faults, so that states do not differ in how many are left.
const WITHOUT_END: FaultBudget =
    FaultBudget { losses: u8::MAX, crashes: u8::MAX, restarts: true, false_alarms: u8::MAX };

#[test]
fn states_with_equal_descriptions_behave_alike_under_losses_and_crashes() {
    let mut compared = [0, 0];
    for seed in 0..12 {
        let plan = tiny(seed);
        let lasting = FaultBudget { restarts: false, ..WITHOUT_END };
        for budget in [WITHOUT_END, lasting, FaultBudget { false_alarms: 0, ..WITHOUT_END }] {
            let coalition = Faulty::new(Coalition::new(&plan.instance, &plan.bidding), &plan.instance);
            compared[0] += alike(&coalition, &plan, Some(Faulty::<Coalition>::faults(budget)), 300);
            let classic = Faulty::new(Classic::new(&plan.instance, &plan.bidding), &plan.instance);
            compared[1] += alike(&classic, &plan, Some(Faulty::<Classic>::faults(budget)), 200);
        }
    }
    assert!(compared.iter().all(|compared| *compared > 20), "hardly any states were alike: {compared:?}");
}

#[test]
fn gossip_that_never_resends_lost_messages_is_refuted() {
    let mut refuted = 0;
    for seed in 0..8 {
        let plan = tiny(seed);
        let faulty = Faulty::new(Coalition::new(&plan.instance, &plan.bidding), &plan.instance);
        let budget = FaultBudget { losses: 1, ..FaultBudget::default() };
        let sound = Faulty::<Coalition>::faults(budget);
        // Instead of the time-out, the sender receives a signal without effect.
        let forgetful = Faults { overdue: |_| Some(Wire::Answered), ..Faulty::<Coalition>::faults(budget) };
        let settings = Settings { schedules: 0, states: 20_000, ..Settings::default() };
        let [sound, forgetful] = [sound, forgetful]
            .map(|faults| check(&faulty, &plan, &settings, Some(faults), &Control::default()).finding);
        assert!(matches!(sound, Finding::Converges | Finding::Undecided), "seed {seed}: {sound:?}");
        refuted += usize::from(matches!(forgetful, Finding::Disagreement | Finding::SeveralOutcomes));
    }
    assert!(refuted >= 4, "only {refuted} of 8 were refuted");
}

/// A path of container nodes that all fit the request nodes, each of which must be on another node.
fn path(nodes: usize, requests: usize) -> Plan {
    let container: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
    let request: Vec<String> = (0..requests).map(|node| format!("r{node}")).collect();
    let mut instance = huddle_samples::named_instance(&container, &request);
    if requests > 1 {
        let nodes = (0..requests).map(RequestId::at).collect();
        let condition =
            CompositionCondition { nodes, composition: Composition::Diff, enforce: Enforce::Hard };
        instance.conditions.push(Condition::Composition(condition));
    }
    Plan::new("path", instance)
}

/// Explores a plan with faults, and replays the shortest run to every end event by event. Returns whether all nodes agree in all
/// ends.
fn replays<S: Insight>(strategy: S, plan: &Plan, budget: FaultBudget, states: u64) -> bool {
    let faulty = Faulty::new(strategy, &plan.instance);
    let faults = Some(Faulty::<S>::faults(budget));
    let rules = Rules { strategy: &faulty, plan, order: LinkOrder::Any, faults };
    let mut model = Convergence::new(&rules, true);
    let mut graph = Graph::new(model.start());
    while !graph.explored().whole && graph.explored().expanded < states {
        assert!(graph.expand(&mut model, 256).is_none());
    }
    let found = model.endings.found.clone();
    for ending in found.values() {
        // This panics if the run ends with other views.
        model.run_to(&graph.way_to(ending.state), ending);
    }
    found.keys().all(|views| agree(&plan.instance.container, views))
}

#[test]
fn a_run_replayed_event_by_event_ends_as_it_was_explored() {
    let one_loss = FaultBudget { losses: 1, ..FaultBudget::default() };
    let one_crash = FaultBudget { crashes: 1, ..FaultBudget::default() };
    let one_restart = FaultBudget { restarts: true, ..one_crash };
    let one_alarm = FaultBudget { false_alarms: 1, ..FaultBudget::default() };
    let one_of_each = FaultBudget { losses: 1, false_alarms: 1, ..one_restart };
    let paths =
        [(path(3, 1), one_restart), (path(4, 2), one_loss), (path(3, 2), one_loss), (path(3, 1), one_alarm)];
    let budgets = [one_loss, one_crash, one_restart, one_alarm, one_of_each];
    let drawn = (0..10).map(|seed| (tiny(seed), budgets[seed as usize % 5]));
    let (paths, drawn) = (paths.into_iter().zip(iter::repeat(10_000)), drawn.zip(iter::repeat(1_000)));
    for ((plan, budget), states) in paths.chain(drawn) {
        let (instance, bidding) = (&plan.instance, &plan.bidding);
        let coalition = Coalition::new(instance, bidding);
        assert!(replays(coalition, &plan, budget, states), "{}: {budget:?}", plan.name);
        replays(Classic::new(instance, bidding), &plan, budget, states / 10);
    }
}
