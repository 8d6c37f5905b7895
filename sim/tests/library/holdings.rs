//! The outcome of a run is what its nodes hold. The judge here reads only each node's own view, and
//! does its own arithmetic.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::sync::{Arc, Mutex};

use huddle_catalogue::requests as strategies;
use huddle_sim::Registry;
use huddle_sim::agent::strategy::{Cbba, Classic, Coalition};
use huddle_sim::agent::{
    AnyStrategy, AnyValue, Decision, Effects, Footprint, Input, Inspect, Protocol, Strategy,
};
use huddle_sim::model::{ContainerId, EdgeId, Instance, Local, RequestId, Stitching};
use huddle_sim::outcome::Verdict;
use huddle_sim::plan::{Bidding, Nanos, Plan};
use huddle_sim::record::{RequestSummary, Summary};
use huddle_sim::runtime::Control;
use itertools::Itertools;

use crate::support::{
    Dice, from_environment, outcome, plan_of_text, quick_or_thorough, run, summed_up,
};

type Agents = Arc<Mutex<BTreeMap<ContainerId, AnyValue>>>;

/// A strategy that copies the state of each node after each step. With `is_local`, a node sees
/// only what it holds itself.
struct Watched {
    inner: AnyStrategy,
    agents: Agents,
    is_local: bool,
}

impl Protocol for Watched {
    type Agent = (ContainerId, AnyValue);
    type Message = AnyValue;

    fn agent(&self, local: &Local, incarnation: u16) -> Self::Agent {
        let agent = self.inner.agent(local, incarnation);
        self.agents.lock().unwrap().insert(local.id, agent.clone());
        (local.id, agent)
    }

    fn step<E: Effects<AnyValue>>(
        &self,
        (node, agent): &mut Self::Agent,
        input: Input<AnyValue>,
        now: Nanos,
        effects: &mut E,
    ) {
        self.inner.step(agent, input, now, effects);
        self.agents.lock().unwrap().insert(*node, agent.clone());
    }

    fn wire_bytes(&self, message: &AnyValue) -> u32 {
        self.inner.wire_bytes(message)
    }
}

impl Strategy for Watched {
    type Snapshot = (ContainerId, AnyValue);

    fn fingerprint(&self, (node, agent): &Self::Agent) -> u64 {
        huddle_sim::random::combine(self.inner.fingerprint(agent), node.0.into())
    }

    fn snapshot(&self, (node, agent): &Self::Agent) -> Self::Snapshot {
        (*node, self.inner.snapshot(agent))
    }

    fn decide(&self, (node, snapshot): &Self::Snapshot) -> Decision {
        let mut decision = self.inner.decide(snapshot);
        if self.is_local {
            for (request, holder) in decision.stitching.clone().stitches() {
                if holder != *node {
                    decision.stitching.set(request, None);
                }
            }
        }
        decision
    }

    fn footprint(&self, (_, agent): &Self::Agent) -> Footprint {
        self.inner.footprint(agent)
    }
}

impl Inspect for Watched {
    fn views_are_local(&self) -> bool {
        self.is_local
    }
}

/// The built-in strategies, watched.
fn registry(agents: &Agents, is_local: bool) -> Registry {
    let mut registry = Registry::default();
    for spec in [Coalition::spec(), Cbba::spec(), Classic::spec()] {
        let agents = Arc::clone(agents);
        registry.register(spec, move |instance, bidding| Watched {
            inner: built_in(instance, bidding),
            agents: Arc::clone(&agents),
            is_local,
        });
    }
    registry
}

fn built_in(instance: &Arc<Instance>, bidding: &Bidding) -> AnyStrategy {
    match bidding.strategy.as_str() {
        "coalition" => AnyStrategy::new(strategies::coalition(instance, bidding)),
        "cbba" => AnyStrategy::new(strategies::cbba(instance, bidding)),
        _ => AnyStrategy::new(strategies::classic(instance, bidding)),
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Kind {
    Slots,
    Paths,
    Routes,
}

/// Nodes `n0`, `n1`, … in a ring, and request nodes `r0`, `r1`, …; with paths, these form a chain.
struct Case {
    kind: Kind,
    /// By request node and node.
    scores: Vec<Vec<f64>>,
    robots: Vec<(f64, f64)>,
    tasks: Vec<(f64, f64)>,
    crashed: Option<usize>,
    text: String,
}

const SLOTS: usize = 2;
const DISCOUNT: f64 = 0.95;
/// A link has the bandwidth for this many paths.
const BANDWIDTH: usize = 1;

impl Case {
    fn random(seed: u64) -> Self {
        let mut dice = Dice { seed, thrown: 0 };
        let kind = [Kind::Slots, Kind::Paths, Kind::Routes][dice.below(3)];
        let nodes = 3 + dice.below(4);
        let requests = 2 + dice.below(3);
        let mut places = |count: usize| {
            let place = |_| (dice.below(20) as f64, dice.below(20) as f64);
            (0..count).map(place).collect_vec()
        };
        let robots = places(nodes);
        let tasks = places(requests);
        let mut row = |_| (0..nodes).map(|_| 1.0 + dice.below(6) as f64).collect_vec();
        let scores = (0..requests).map(&mut row).collect_vec();

        let mut text =
            "version: 1\nname: holdings\nmapping: {t: h}\ncontainer:\n  nodes:\n".to_owned();
        for (node, (x, y)) in robots.iter().enumerate() {
            writeln!(text, "    n{node}: {{type: h, x: {x}, y: {y}, speed: 1}}").unwrap();
        }
        let link = |it| {
            format!(
                "{{from: n{it}, to: n{}, bw: {BANDWIDTH}}}",
                (it + 1) % nodes
            )
        };
        writeln!(text, "  edges: [{}]", (0..nodes).map(link).join(", ")).unwrap();
        text += "request:\n  nodes:\n";
        for (request, (x, y)) in tasks.iter().enumerate() {
            let scores = scores[request].iter().enumerate();
            let scores = scores.map(|(node, it)| format!("n{node}: {it}")).join(", ");
            let place = match kind {
                Kind::Routes => format!(", x: {x}, y: {y}"),
                _ => String::new(),
            };
            writeln!(
                text,
                "    r{request}: {{type: t, scores: {{{scores}}}{place}}}"
            )
            .unwrap();
        }
        let strategy = match kind {
            Kind::Slots => ["coalition", "cbba", "classic"][dice.below(3)],
            Kind::Paths => {
                let edge = |it| format!("{{from: r{}, to: r{it}, demand: {{bw: 1}}}}", it - 1);
                writeln!(text, "  edges: [{}]", (1..requests).map(edge).join(", ")).unwrap();
                text += "resources: {bw: {of: edges}}\nlink_cost: 0.25\n";
                "coalition"
            }
            Kind::Routes => {
                writeln!(text, "routes: {{discount: {DISCOUNT}}}").unwrap();
                "cbba"
            }
        };
        writeln!(text, "capacity: {SLOTS}\nbidding: {{strategy: {strategy}}}").unwrap();
        let loss = [0.0, 0.3, 0.6, 0.9][dice.below(4)];
        let latency = "{uniform: [1ms, 9ms]}";
        writeln!(
            text,
            "network: {{transport: raw, loss: {loss}, latency: {latency}}}"
        )
        .unwrap();

        let limit = [4, 12, 30, 5_000][dice.below(4)];
        writeln!(text, "run: {{seed: {seed}, until: {{time: {limit}ms}}}}").unwrap();
        let at = 1 + dice.below(limit.min(40) - 1);
        let mut crashed = None;
        match dice.below(4) {
            // Paths and faults of links are left to the tests of faults.
            _ if kind == Kind::Paths => {}
            0 => writeln!(text, "events: [{{at: {at}ms, partition: [n0, n1]}}]").unwrap(),
            1 => {
                let node = crashed.insert(dice.below(nodes));
                writeln!(text, "events: [{{at: {at}ms, crash: n{node}}}]").unwrap();
            }
            _ => {}
        }
        Self {
            kind,
            scores,
            robots,
            tasks,
            crashed,
            text,
        }
    }

    /// Compares a summary with the views of the live nodes.
    fn judge(&self, views: &BTreeMap<usize, Stitching>, found: &RequestSummary) {
        let mut is_valid = true;
        let mut routes = BTreeMap::new();
        let mut lengths = vec![0.0];
        // By request node, its holders with what it is worth to each.
        let mut holders: BTreeMap<usize, Vec<(usize, f64)>> = BTreeMap::new();
        for (&node, view) in views {
            let own = view.route(ContainerId(node as u32));
            is_valid &= own.len() <= SLOTS;
            let mut place = self.robots[node];
            let mut length = 0.0;
            for request in own.iter().map(|it| it.index()) {
                let mut worth = self.scores[request][node];
                if self.kind == Kind::Routes {
                    let next = self.tasks[request];
                    length += f64::hypot(next.0 - place.0, next.1 - place.1);
                    place = next;
                    worth *= DISCOUNT.powf(length);
                }
                holders.entry(request).or_default().push((node, worth));
            }
            lengths.push(length);
            if !own.is_empty() {
                let tasks = own.iter().map(|it| format!("r{}", it.0)).collect_vec();
                routes.insert(format!("n{node}"), tasks);
            }
        }

        let mut best = BTreeMap::new();
        let mut welfare = 0.0;
        for (request, holders) in &holders {
            let most = holders.iter().map(|it| it.1).fold(0.0, f64::max);
            let first = holders.iter().find(|it| it.1 > most - 1e-9).unwrap();
            best.insert(*request, first.0);
            welfare += most;
        }
        let held_twice = holders.values().filter(|it| it.len() > 1).count();

        let mut paths = Vec::new();
        let mut links: Vec<&EdgeId> = Vec::new();
        for edge in (0..self.tasks.len() - 1).filter(|_| self.kind == Kind::Paths) {
            let (Some(from), Some(to)) = (best.get(&edge), best.get(&(edge + 1))) else {
                continue;
            };
            match (views[from].path(edge), views[to].path(edge)) {
                (Some(one), Some(other)) if one == other => {
                    paths.push(
                        one.nodes
                            .iter()
                            .map(|it| format!("n{}", it.0))
                            .collect_vec(),
                    );
                    links.extend(&one.links);
                    welfare -= 0.25 * one.links.len() as f64;
                }
                _ => is_valid = false,
            }
        }
        is_valid &= links.iter().counts().values().all(|it| *it <= BANDWIDTH);

        let text = &self.text;
        let named = |(request, node)| (format!("r{request}"), format!("n{node}"));
        let stitching = best.iter().map(named).collect_vec();
        assert_eq!(Vec::from_iter(found.stitching.clone()), stitching, "{text}");
        assert_eq!(found.held_twice, Some(held_twice), "{text}");
        assert_eq!(found.valid, Some(is_valid && held_twice == 0), "{text}");
        // Tasks on routes are optional.
        let is_complete = best.len() == self.tasks.len() || self.kind == Kind::Routes;
        assert_eq!(found.complete, is_complete, "{text}");
        assert!((found.welfare - welfare).abs() < 1e-5, "{welfare}: {text}");
        let found_paths = found.paths.iter().flatten().map(|it| it.path.clone());
        assert_eq!(found_paths.collect_vec(), paths, "{text}");
        if !found.is_valid() {
            assert_eq!((found.welfare_gap, found.stitched_gap), (None, None));
        }
        assert_eq!(found.travel.is_some(), self.kind == Kind::Routes);
        if let Some(travel) = found.travel {
            assert_eq!(BTreeMap::from_iter(found.routes.clone().unwrap()), routes);
            let longest = lengths.iter().copied().fold(0.0, f64::max);
            assert!((travel.distance - lengths.iter().sum::<f64>()).abs() < 1e-9);
            assert!((travel.longest_distance - longest).abs() < 1e-9, "{text}");
            if found.quiescent_at_ms.is_some() {
                let makespan_ms = travel.makespan_ms.expect("the run has ended by itself");
                assert!((makespan_ms - longest * 1e3).abs() < 1e-3, "{text}");
            } else {
                assert_eq!(travel.makespan_ms, None, "{text}");
            }
        }
    }
}

/// The summary of a run, and the view of each node at its end.
fn run_watched(plan: &Plan, is_local: bool) -> (Summary, BTreeMap<usize, Stitching>) {
    let agents = Agents::default();
    let outcome = registry(&agents, is_local).run(plan, plan.run.seed, None, &Control::default());
    let strategy = built_in(&plan.instance, &plan.bidding);
    let view = |agent| strategy.decide(&strategy.snapshot(agent)).stitching;
    let agents = agents.lock().unwrap();
    let views = agents.iter().map(|(node, it)| (node.index(), view(it)));
    (summed_up(plan, &outcome.unwrap()), views.collect())
}

#[test]
fn a_judge_that_reads_only_the_view_of_each_node_finds_the_same_outcome() {
    let mut seen = BTreeSet::new();
    for seed in 0..from_environment("HUDDLE_PROBLEMS", quick_or_thorough(150, 2_000)) {
        let case = Case::random(seed);
        let is_local = seed % 4 == 0;
        let (summary, mut views) = run_watched(&plan_of_text("holdings", &case.text), is_local);
        views.retain(|node, _| Some(*node) != case.crashed);
        let request = summary.request();
        case.judge(&views, request);
        assert!(summary.has_no_violations(), "{}", case.text);
        assert_eq!(request.agreement.is_none(), is_local);
        seen.insert(summary.verdict.clone());
        seen.extend(request.violations.iter().map(|it| it.condition.clone()));
    }
    for expected in [
        "converged",
        "disagreement",
        "exhausted",
        "held twice",
        "path",
    ] {
        assert!(seen.contains(expected), "no run has {expected}: {seen:?}");
    }
}

const LINE: &str = "version: 1
name: line
container:
  nodes: {A: {type: host}, B: {type: host}, C: {type: host}, D: {type: spare}}
  edges: [[A, B], [B, C], [C, D]]
request:
  nodes:
    x: {type: part, scores: {A: 9, B: 1, C: 8}}
    y: {type: part, scores: {A: 1, B: 7, C: 1}}
mapping: {part: host}
";

#[test]
fn nodes_that_know_only_their_own_part_converge_unless_connected_ones_hold_the_same() {
    let ended = |more: &str| {
        let (summary, _) = run_watched(&plan_of_text("line", &format!("{LINE}{more}")), true);
        (summary.verdict.clone(), summary.request().held_twice)
    };
    let converged = || Verdict::Converged.to_string();
    assert_eq!(ended(""), (converged(), Some(0)));
    assert_eq!(ended("network: {loss: 0.3}"), (converged(), Some(0)));
    assert_eq!(
        ended("events: [{at: 1s, link_down: [B, C]}]"),
        (converged(), Some(2))
    );
    assert_eq!(
        ended("network: {loss: 0.99, transport: raw}"),
        (Verdict::Disagreement.to_string(), Some(2))
    );
}

#[test]
fn the_time_series_of_nodes_that_know_only_their_own_part_shows_what_they_hold() {
    let plan = plan_of_text("line", LINE);
    let outcome = registry(&Agents::default(), true).run(&plan, 1, None, &Control::default());
    let outcome = outcome.unwrap();
    let samples = &outcome.request().time_series.samples;
    assert!(samples.iter().all(|sample| sample.agreement.is_none()));
    let shown = |it: &huddle_sim::outcome::Sample| (it.welfare.to_f64(), it.is_valid);
    assert_eq!(shown(&samples[0]), (16.0, false), "all hold their own bids");
    assert_eq!(shown(&samples[samples.len() - 1]), (16.0, true));
    assert_eq!(outcome.stitching().get(RequestId(1)), Some(ContainerId(1)));
}

#[test]
fn a_split_network_has_a_gap_only_if_one_component_holds_everything() {
    let gap = |link: &str| {
        let text = format!("{LINE}events: [{{at: 1s, link_down: {link}}}]");
        run(&plan_of_text("line", &text)).request().welfare_gap
    };
    assert_eq!(gap("[C, D]"), Some(0.0));
    assert_eq!(gap("[B, C]"), None);
}

#[test]
fn a_view_is_recorded_anew_when_its_credits_change_and_its_holders_do_not() {
    let text = "version: 1
name: pair
container: {nodes: {A: {type: host, rank: 5}, B: {type: host, rank: 1}}, edges: [[A, B]]}
request: {nodes: {x: {type: part}}}
mapping: {part: host}
credits: rank
events: [{at: 1s, attributes: {node: A, values: {rank: 7}}}]
";
    let outcome = outcome(&plan_of_text("pair", text), None);
    let history = &outcome.request().time_series.views;
    let welfare_at = |at: Nanos| {
        let mut changes = history.changes.iter();
        let last = changes.rfind(|it| it.node == ContainerId(1) && it.at <= at);
        let view = history
            .views
            .iter()
            .find(|it| Some(it.number) == last.unwrap().view);
        view.unwrap().welfare.to_f64()
    };
    assert_eq!([900_000_000, Nanos::MAX].map(welfare_at), [5.0, 7.0]);
}

#[test]
fn the_optimum_of_a_split_network_may_use_all_its_components() {
    let text = "version: 1
name: cut
container:
  nodes: {A: {type: a, rank: 1}, B: {type: b, rank: 1}, C: {type: b, rank: 9}}
  edges: [[A, B], [B, C]]
request: {nodes: {x: {type: a}, y: {type: b}}}
mapping: {a: a, b: b}
credits: rank
events: [{at: 1s, link_down: [A, B]}]
expect: {welfare: 10, valid: true, optimal: true, optimality: 1}
";
    let summary = run(&plan_of_text("cut", text));
    assert!(summary.passes(), "{:?}", summary.expectations);
}

#[test]
fn nodes_that_agree_on_outdated_bids_claim_no_gap() {
    // Under the raw transport, the others keep the bids of C.
    let events = "events: [{at: 1s, crash: [C, D]}]";
    let gap = |transport: &str| {
        let text = format!("{LINE}{events}\nnetwork: {{transport: {transport}}}");
        run(&plan_of_text("line", &text)).request().welfare_gap
    };
    assert_eq!([gap("reliable"), gap("raw")], [Some(0.0), None]);
}
