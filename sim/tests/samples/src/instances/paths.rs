//! Random capacities of links, and request edges that compete for them.

use huddle_problem::model::{ContainerBuilder, Demand, Edge, Instance, RequestEdge, WHOLE};
use huddle_problem::random::{Purpose, draw, stream};
use rand::RngExt;

/// The resource of links.
const BANDWIDTH: &str = "bw";

/// Gives each link 1 to 6 of `bw` and a latency of 1 to 9 ns, and replaces the edges of the request.
pub fn add(instance: &mut Instance, seed: u64) {
    let mut source = stream(seed, Purpose::Sampling, 9);
    let old = &instance.container;
    let mut builder = ContainerBuilder::default();
    for node in old.nodes() {
        builder.node(old.name(node));
        for (name, value) in old.attributes_of(node).entries() {
            builder.attribute(node, name, value.clone());
        }
    }
    for edge in old.edges() {
        let amount: i64 = source.random_range(1..=6);
        builder.edge(Edge {
            attributes: [(BANDWIDTH.to_owned(), amount.into())].into(),
            ..edge.clone()
        });
    }
    instance.container = builder.build();
    let latency = |_: &Edge, link: u32| draw(seed, Purpose::Sampling, link.into(), 4) % 9 + 1;
    instance
        .container
        .offer_links(vec![BANDWIDTH.into()], &[], latency);

    let mut edges = Vec::new();
    for from in instance.request.ids() {
        for to in instance.request.ids().filter(|to| *to > from) {
            if edges.is_empty() || source.random_bool(0.6) {
                edges.push(RequestEdge {
                    demand: Demand::from([source.random_range(0..=4) * WHOLE]),
                    max_latency: source.random_bool(0.3).then(|| source.random_range(1..=20)),
                    ..RequestEdge::plain(from, to)
                });
            }
        }
    }
    instance.request.edges = edges;
}
