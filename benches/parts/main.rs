//! Measures single parts of a run: merging and deciding. If whole runs become slower, this shows
//! which part did.
//!
//! Run `cargo bench --bench parts`. Options after `--` go to divan, such as part of a benchmark's
//! name.

#[expect(dead_code, reason = "the program over whole runs uses the rest")]
#[path = "../runtimes/problem.rs"]
mod problem;
#[expect(dead_code, reason = "the program over whole runs uses the rest")]
#[path = "../runtimes/setting.rs"]
mod setting;
#[path = "../runtimes/topology.rs"]
mod topology;

use std::sync::Arc;

use divan::Bencher;
use huddle_catalogue::requests as strategies;
use huddle_sim::agent::strategy::Coalition;
use huddle_sim::agent::strategy::coalition::{CoalitionAgent, CoalitionMessage};
use huddle_sim::agent::{Input, Outbox, Protocol, Strategy};
use huddle_sim::model::{ContainerBuilder, Local};
use huddle_sim::plan::{Bidding, Network, SECOND};

use setting::Problem;

fn main() {
    divan::main();
}

/// The names of all problems.
const PROBLEMS: [&str; 4] = ["groups-30", "groups-1000", "no-share", "overlapping"];

fn problem_named(name: &str) -> Problem {
    <Problem as clap::ValueEnum>::from_str(name, false).expect("it is one of them")
}

/// Two connected hubs, each with its own leaves.
struct Hubs {
    strategy: Coalition,
    hubs: [CoalitionAgent; 2],
    /// The message from the second hub to the first.
    news: CoalitionMessage,
}

/// The position of the other hub among the neighbours of a hub: hubs are the lowest nodes.
const OTHER_HUB: usize = 0;

impl Hubs {
    /// Each hub knows the bids of its own leaves, but none of the other's.
    fn new(problem: &str, leaves: u32) -> Self {
        let mut builder = ContainerBuilder::default();
        let hubs = [builder.node("left"), builder.node("right")];
        builder.undirected(hubs[0], hubs[1]);
        for leaf in 0..2 * leaves {
            let node = builder.node(format!("n{leaf}"));
            // Types alternate, so leaves are assigned in pairs: both hubs get both types.
            builder.undirected(hubs[leaf as usize / 2 % 2], node);
        }
        let instance =
            problem::instance(&mut builder, problem_named(problem)).expect("it is well formed");
        let instance = Arc::new(instance);
        let strategy = strategies::coalition(&instance, &Bidding::default());
        let container = &instance.container;
        let local = |node| Network::default().local(container, node);
        let mut agents = hubs.map(|hub| strategy.agent(&local(hub), 0));
        let mut told = None;
        for (hub, agent) in hubs.iter().zip(&mut agents) {
            let mut outbox = Outbox::default();
            strategy.step(agent, Input::Start, 0, &mut outbox);
            for (position, leaf) in container
                .neighbours(*hub)
                .iter()
                .enumerate()
                .skip(OTHER_HUB + 1)
            {
                let message = first_message(&strategy, &local(*leaf));
                strategy.step(
                    agent,
                    Input::Message {
                        neighbour: position,
                        message,
                    },
                    0,
                    &mut outbox,
                );
            }
            run_out(&strategy, agent, &mut outbox);
            told = outbox
                .sent
                .into_iter()
                .rev()
                .find(|(neighbour, _)| *neighbour == OTHER_HUB);
        }
        let (_, news) = told.expect("a hub tells the other what it knows");
        Self {
            strategy,
            hubs: agents,
            news,
        }
    }

    /// The first hub merges the bids of the second.
    fn merge(&self, agent: &mut CoalitionAgent) {
        let mut outbox = Outbox::default();
        let message = self.news.clone();
        self.strategy.step(
            agent,
            Input::Message {
                neighbour: OTHER_HUB,
                message,
            },
            SECOND,
            &mut outbox,
        );
        run_out(&self.strategy, agent, &mut outbox);
    }
}

/// The message in which a leaf announces its bids.
fn first_message(strategy: &Coalition, leaf: &Local) -> CoalitionMessage {
    let mut agent = strategy.agent(leaf, 0);
    let mut outbox = Outbox::default();
    strategy.step(&mut agent, Input::Start, 0, &mut outbox);
    run_out(strategy, &mut agent, &mut outbox);
    outbox.sent.pop().expect("a leaf tells its bids").1
}

fn run_out(
    strategy: &Coalition,
    agent: &mut CoalitionAgent,
    outbox: &mut Outbox<CoalitionMessage>,
) {
    while let Some((_, timer)) = outbox.timers.pop() {
        strategy.step(agent, Input::Timer(timer), SECOND, outbox);
    }
}

/// A node merges the bids that it keeps from 500 bidders with those that a neighbour keeps from 500
/// others.
#[divan::bench(args = PROBLEMS)]
fn merge_of_two_sets(bencher: Bencher, problem: &str) {
    let hubs = Hubs::new(problem, 500);
    let before = hubs.strategy.fingerprint(&hubs.hubs[0]);
    let mut merged = hubs.hubs[0].clone();
    hubs.merge(&mut merged);
    assert_ne!(
        hubs.strategy.fingerprint(&merged),
        before,
        "there is something to merge"
    );
    bencher
        .with_inputs(|| hubs.hubs[0].clone())
        .bench_values(|mut agent| {
            hubs.merge(&mut agent);
            agent
        });
}

/// A node decides from the bids that it keeps from 1,000 bidders.
#[divan::bench(args = PROBLEMS)]
fn decision(bencher: Bencher, problem: &str) {
    let hubs = Hubs::new(problem, 500);
    let mut agent = hubs.hubs[0].clone();
    hubs.merge(&mut agent);
    let snapshot = hubs.strategy.snapshot(&agent);
    bencher.bench(|| hubs.strategy.decide(divan::black_box(&snapshot)));
}
