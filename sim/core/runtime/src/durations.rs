//! Travel, processing and start times. Each is a hash of the seed, the link or node, and a number,
//! so it does not depend on the order in which events are handled.

use huddle_problem::model::{Container, ContainerId, LinkId};
use huddle_problem::plan::{Distribution, Latency, Nanos, Network, Start};
use huddle_problem::random::{Purpose, draw, sample_distribution};
use rustc_hash::FxHashSet;

/// Samples the durations of one run.
#[derive(Clone, Copy, Debug)]
pub struct Durations<'a> {
    seed: u64,
    network: &'a Network,
}

impl<'a> Durations<'a> {
    pub fn new(seed: u64, network: &'a Network) -> Self {
        Self { seed, network }
    }

    /// The travel time of the n-th message on a link.
    #[inline]
    pub fn travel(&self, link: LinkId, number: u32) -> Nanos {
        let own = self
            .network
            .impairment
            .links
            .get(&link)
            .and_then(|link| link.latency);
        self.draw(
            &own.unwrap_or_else(|| self.network.latency.on(link)),
            Purpose::Latency,
            link,
            number.into(),
        )
    }

    /// The time that a node takes to process its n-th message.
    pub fn processing(&self, node: ContainerId, number: u64) -> Nanos {
        self.draw(
            &self.network.processing,
            Purpose::Processing,
            node.0,
            number,
        )
    }

    fn draw(
        &self,
        distribution: &Distribution,
        purpose: Purpose,
        place: u32,
        number: u64,
    ) -> Nanos {
        match distribution {
            Distribution::Constant(duration) => *duration,
            _ => sample_distribution(distribution, draw(self.seed, purpose, place.into(), number)),
        }
    }

    /// The nodes that start on their own, and when: at least one in each component of the
    /// container.
    pub fn starts(&self, container: &Container, start: &Start) -> Vec<(ContainerId, Nanos)> {
        match start {
            Start::All(distribution) => container
                .nodes()
                .map(|node| (node, self.draw(distribution, Purpose::Start, node.0, 0)))
                .collect(),
            Start::Nodes(listed) => {
                let listed: FxHashSet<ContainerId> = listed.iter().copied().collect();
                let mut starts = Vec::new();
                for component in container.components() {
                    let before = starts.len();
                    starts.extend(
                        component
                            .iter()
                            .filter(|node| listed.contains(node))
                            .map(|node| (*node, 0)),
                    );
                    if starts.len() == before {
                        starts.push((component[0], 0));
                    }
                }
                starts
            }
        }
    }

    /// Whether no duration is random per message.
    pub fn are_constant(&self) -> bool {
        let Network {
            latency,
            processing,
            impairment,
            ..
        } = self.network;
        let mut others = impairment
            .links
            .values()
            .filter_map(|link| link.latency)
            .chain([*processing]);
        latency.is_constant()
            && impairment.reordering_delay().is_none()
            && others.all(|it| matches!(it, Distribution::Constant(_)))
    }

    /// The shortest possible travel time.
    pub fn least(&self) -> Nanos {
        self.latencies(0).min().unwrap_or(Nanos::MAX)
    }

    /// A usual travel time, or a shorter one. It sizes the event queue.
    pub fn typical(&self) -> Nanos {
        self.latencies(1 << 63).next().unwrap_or(0)
    }

    /// The travel times that links have for these random bits, or at least the shortest and the
    /// longest. Times increase with the bits.
    pub fn latencies(&self, bits: u64) -> impl Iterator<Item = Nanos> {
        let differing = self
            .network
            .impairment
            .links
            .values()
            .filter_map(|link| link.latency);
        distributions(&self.network.latency)
            .into_iter()
            .chain(differing)
            .map(move |it| sample_distribution(&it, bits))
    }
}

fn distributions(latency: &Latency) -> Vec<Distribution> {
    match latency {
        Latency::Sampled(distribution) => vec![*distribution],
        Latency::PerLink(all) => [all.iter().min(), all.iter().max()]
            .into_iter()
            .flatten()
            .copied()
            .map(Distribution::Constant)
            .collect(),
        Latency::Overlaid {
            edges, shortcuts, ..
        } => [distributions(edges), vec![*shortcuts]].concat(),
    }
}
