//! Random runs give the same results in windows as one by one.

use std::sync::Arc;
use std::time::Duration;

use huddle_catalogue::requests as strategies;
use huddle_samples::instances::{self, Mix};
use huddle_sim::Registry;
use huddle_sim::agent::contract_net::AskAll;
use huddle_sim::event::{Event, Observer};
use huddle_sim::model::{
    Composition, CompositionCondition, Condition, Container, ContainerId, Enforce, Expression,
    Instance, RequestId, Tender, Value,
};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Auction, Distribution, Latency, Limits, MILLISECOND, Plan, Start};
use huddle_sim::runtime::virtual_time::{Windows, obstacle};
use huddle_sim::runtime::{Control, Peers, ThreadPeers};
use huddle_sim::scenario::attributes::{Overlay, lay};
use huddle_sim::scenario::generate::{self, Topology, generate};
use proptest::prelude::*;

use crate::support::{is_thorough, quick_or_thorough};

/// A problem with too many nodes to sample after every change.
fn mix(nodes: u32) -> Mix {
    Mix {
        nodes: nodes..=nodes,
        edge_density: 1.0 / f64::from(nodes),
        disconnected: 0.3,
        ..Mix::coupled()
    }
}

/// Three request nodes on a Barabási–Albert graph: two on different nodes, and two in the same
/// group.
fn large(nodes: u32) -> Instance {
    let mut builder = generate(&Topology::BarabasiAlbert { nodes, m: 2 }, true, 1);
    let types = vec![Value::text("a"), Value::text("b")];
    for (attribute, overlay) in [
        ("type", Overlay::Cycle(types)),
        ("group", Overlay::UniformInt(0, 9)),
        ("rank", Overlay::Uniform(0.0, 10.0)),
    ] {
        lay(&mut builder, attribute, &overlay, 1).expect("the overlays are well formed");
    }
    let small = instances::random(
        3,
        &Mix {
            requests: 3..=3,
            types: 2..=2,
            ..Mix::small()
        },
    );
    let composed = |composition, nodes: [u32; 2]| {
        let nodes = nodes.map(RequestId).to_vec();
        Condition::Composition(CompositionCondition {
            nodes,
            composition,
            enforce: Enforce::Hard,
        })
    };
    let conditions = vec![
        composed(Composition::Diff, [0, 1]),
        composed(Composition::Share("group".to_owned()), [1, 2]),
    ];
    let credits = Some(Expression::parse("base + rank").expect("it is well formed"));
    Instance {
        container: builder.build(),
        tender: Tender {
            request: small.tender.request,
            conditions,
            credits,
            ..Tender::default()
        },
    }
}

fn latencies() -> impl proptest::strategy::Strategy<Value = Latency> {
    let least = 20_000_u64..3 * MILLISECOND;
    prop_oneof![
        least
            .clone()
            .prop_map(|least| Latency::Sampled(Distribution::Constant(least))),
        least
            .clone()
            .prop_map(|least| Latency::Sampled(Distribution::Uniform(least, 9 * least))),
        least.prop_map(|least| Latency::Sampled(Distribution::Exponential {
            mean: 2 * MILLISECOND,
            least
        })),
    ]
}

prop_compose! {
    fn plans()(
        seed in 0_u64..1_000_000,
        nodes in 260_u32..700,
        latency in latencies(),
        interval in prop::sample::select(vec![0, 50_000, MILLISECOND, 5 * MILLISECOND]),
        hold_back in 0_i64..6,
        gather_hops in prop::sample::select(vec![0, 0, 6, 60]),
        dutch in prop::option::of(1_u64..200),
        starts_alone in any::<bool>(),
        most_messages in prop::option::of(1_u64..20_000),
        most_time in prop::option::of(1_u64..40 * MILLISECOND),
        degree in 0_u32..3,
        on_shortcuts in prop::option::of(20_000_u64..3 * MILLISECOND),
    ) -> Plan {
        let mut instance = instances::random(seed, &mix(nodes));
        let shortcuts = generate::shortcuts(&instance.container, degree, seed);
        instance.container = instance.container.with_shortcuts(shortcuts);
        let container = &instance.container;
        let is_shortcut = (0..container.directed_links() as u32).map(|link| container.is_shortcut(link)).collect();
        let mut plan = Plan::new("random", instance);
        plan.network.latency = match on_shortcuts {
            None => latency,
            Some(least) => {
                let shortcuts = Distribution::Uniform(least, 3 * least);
                Latency::Overlaid { edges: Box::new(latency), shortcuts, is_shortcut }
            }
        };
        plan.bidding.gossip_interval = interval;
        plan.bidding.parameters.insert("hold_back".to_owned(), Value::Integer(hold_back));
        plan.bidding.parameters.insert("gather_hops".to_owned(), Value::Integer(gather_hops));
        if let Some(duration) = dutch {
            plan.bidding.auction = Auction::Dutch { duration: duration * MILLISECOND, start: None };
        }
        if starts_alone {
            plan.bidding.start = Start::Nodes(vec![ContainerId(seed as u32 % nodes)]);
        }
        plan.run.until = Limits {
            time: most_time.unwrap_or(Limits::default().time),
            messages: most_messages.unwrap_or(Limits::default().messages),
        };
        plan
    }
}

/// Collects the events of some nodes, of all, or of none.
struct Collector {
    /// By node, whether its events are wanted; empty if all are.
    wanted: Vec<bool>,
    events: Vec<Event>,
}

impl Collector {
    /// Collects the events of about this many nodes.
    fn of(container: &Container, nodes: usize) -> Self {
        let every = container
            .len()
            .checked_div(nodes)
            .unwrap_or(usize::MAX)
            .max(1);
        let wanted = container
            .nodes()
            .map(|node| node.index() % every == every - 1)
            .collect();
        Self {
            wanted: if every > 1 { wanted } else { Vec::new() },
            events: Vec::new(),
        }
    }
}

impl Observer for Collector {
    fn observe(&mut self, event: &Event) -> std::io::Result<()> {
        if self.wants(event.node)
            || event
                .kind
                .other_end()
                .is_some_and(|other| self.wants(other))
        {
            self.events.push(*event);
        }
        Ok(())
    }

    fn wants(&self, node: ContainerId) -> bool {
        self.wanted.get(node.index()).is_none_or(|wanted| *wanted)
    }
}

/// How to divide and observe a run.
struct Manner {
    windows: Windows,
    threads: u32,
    processes: usize,
    /// Number of nodes whose events are observed.
    observed: usize,
}

/// Outcome and events of a run, first one by one and then in windows. Only the first process
/// observes.
fn both(registry: &Registry, plan: &Plan, seed: u64, manner: &Manner) -> [(String, Vec<Event>); 2] {
    let alone = plan;
    let mut plan = plan.clone();
    plan.run.threads = manner.threads;
    let run = |plan: &Plan, control: Control, observed: usize| {
        let mut collector = Collector::of(&plan.instance.container, observed);
        let observer = (observed > 0).then_some(&mut collector as &mut dyn Observer);
        let outcome = registry
            .run(plan, seed, observer, &control)
            .expect("the observer takes all");
        (
            format!(
                "{:?}",
                Outcome {
                    bytes_per_node: 0.0,
                    ..outcome
                }
            ),
            collector.events,
        )
    };
    let in_windows = ThreadPeers::run(manner.processes, |peers| {
        let observed = if peers.own() == 0 { manner.observed } else { 0 };
        run(
            &plan,
            Control::default()
                .with_peers(Arc::new(peers))
                .in_windows(Some(manner.windows)),
            observed,
        )
    });
    assert!(
        in_windows
            .iter()
            .all(|(outcome, _)| *outcome == in_windows[0].0),
        "processes disagree"
    );
    let one_by_one = run(alone, Control::default().in_windows(None), manner.observed);
    [
        one_by_one,
        in_windows.into_iter().next().expect("there is a process"),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(quick_or_thorough(8, 48)))]

    #[test]
    fn windows_change_neither_the_outcome_nor_the_events(
        plan in plans(), seed in any::<u64>(), narrower in 0_u32..3, shard in 4_u32..11,
        quick in prop::sample::select(vec![Duration::ZERO, Duration::MAX]), threads in 1_u32..4,
        observed in prop::sample::select(vec![0, 1, 20, usize::MAX]), processes in 1_usize..4,
    ) {
        let widest = Windows::of(&plan).width;
        let windows = Windows {
            width: widest >> narrower,
            shard: 1 << shard,
            quick,
        };
        let manner = Manner {
            windows,
            threads,
            processes,
            observed,
        };
        let [one_by_one, in_windows] = both(&Registry::default(), &plan, seed, &manner);
        // The values are too long to print.
        prop_assert!(one_by_one.0 == in_windows.0, "the outcomes differ");
        prop_assert!(one_by_one.1 == in_windows.1, "the events differ");
    }

    #[test]
    fn windows_do_not_change_runs_of_cbba(mut plan in plans(), seed in any::<u64>(), threads in 1_u32..4, processes in 1_usize..4) {
        plan.bidding.parameters.clear();
        plan.bidding.strategy = "cbba".to_owned();
        let windows = Windows {
            shard: 64,
            quick: Duration::ZERO,
            ..Windows::of(&plan)
        };
        let manner = Manner {
            windows,
            threads,
            processes,
            observed: usize::MAX,
        };
        let [one_by_one, in_windows] = both(&Registry::default(), &plan, seed, &manner);
        prop_assert!(one_by_one == in_windows);
    }

    #[test]
    fn leaving_out_ignored_starts_changes_nothing(
        mut plan in plans(), seed in any::<u64>(), latest_start in prop::option::of(prop::sample::select(vec![1, 5_000 * MILLISECOND])),
    ) {
        plan.bidding.parameters.clear();
        if let Some(latest) = latest_start {
            plan.bidding.start = Start::All(Distribution::Uniform(0, latest));
        }
        let manner = Manner {
            windows: Windows::of(&plan),
            threads: 1,
            processes: 1,
            observed: usize::MAX,
        };
        plan.bidding.strategy = AskAll::spec().name;
        // A strategy that is not registered as fast gets every start.
        let mut plain = Registry::default();
        plain.register(AskAll::spec(), strategies::ask_all);
        prop_assert!(
            both(&Registry::default(), &plan, seed, &manner) == both(&plain, &plan, seed, &manner)
        );
    }
}

#[test]
fn threads_and_processes_do_not_change_a_run_with_too_many_nodes_to_watch() {
    let mut plan = Plan::new("large", large(quick_or_thorough(16_500, 20_000)));
    plan.network.latency = Latency::Sampled(Distribution::Uniform(MILLISECOND, 10 * MILLISECOND));
    assert_eq!(obstacle(&plan), None);
    let divided = |threads, processes| {
        let windows = Windows::of(&plan);
        both(
            &Registry::default(),
            &plan,
            1,
            &Manner {
                windows,
                threads,
                processes,
                observed: 100,
            },
        )
    };
    // Each run takes seconds, so the quick test divides it in only one way.
    let (threads, processes) = quick_or_thorough((2, 2), (1, 1));
    let [one_by_one, alone] = divided(threads, processes);
    assert!(one_by_one == alone);
    if is_thorough() {
        assert!(alone == divided(3, 1)[1] && alone == divided(1, 3)[1]);
    }
    assert!(alone.0.contains("verdict: Converged"), "{}", alone.0);
    assert!(alone.1.len() > 100, "the events of 100 nodes are observed");
}
