//! The floor of the virtual runtime: a bare event loop that delivers events over the same graph to
//! a trivial handler.
//!
//! At the start one message is in flight on every directed link, and each receiver passes it on.
//! Latencies are uniform from 1 to 10 ms, as in the plan, but sampled with a cheaper hash.

use huddle_sim::model::{Container, ContainerId};

/// What an event carries: time, receiver, and a payload as large as a message of `coalition` with
/// its envelope.
#[derive(Clone, Copy)]
struct Event {
    at: u64,
    receiver: u32,
    #[expect(dead_code, reason = "carried for its size")]
    neighbour: u32,
    hops: u32,
    #[expect(dead_code, reason = "carried for its size")]
    bytes: u32,
    payload: [u64; 2],
}

/// Buckets of 2^14 ns; 1,024 of them cover more than the longest latency.
const SHIFT: u32 = 14;
const BUCKETS: usize = 1 << 10;

/// Delivers events through a ring of buckets, each sorted when its turn comes. Returns a checksum.
pub fn run(container: &Container, events: u64) -> u64 {
    let mut ring: Vec<Vec<Event>> = vec![Vec::new(); BUCKETS];
    let put = |ring: &mut Vec<Vec<Event>>, event: Event| {
        ring[(event.at >> SHIFT) as usize % BUCKETS].push(event);
    };
    for event in first(container) {
        put(&mut ring, event);
    }
    let mut nodes = vec![0_u64; container.len()];
    let mut left = events;
    let mut turn = 0;
    while left > 0 && container.directed_links() > 0 {
        let mut present = std::mem::take(&mut ring[turn % BUCKETS]);
        present.sort_unstable_by_key(|event| (event.at, event.receiver));
        for event in present.drain(..).take(left as usize) {
            left -= 1;
            put(&mut ring, handle(container, &mut nodes, event));
        }
        // Latencies are longer than a bucket, so nothing was added here in the meantime.
        ring[turn % BUCKETS] = present;
        turn += 1;
    }
    checksum(&nodes)
}

/// One message on every directed link.
fn first(container: &Container) -> impl Iterator<Item = Event> + '_ {
    (0..container.directed_links() as u32).map(|link| Event {
        at: latency(u64::from(link)),
        receiver: container.target(link).0,
        neighbour: 0,
        hops: 1,
        bytes: 0,
        payload: [u64::from(link), 0],
    })
}

/// Touches the receiver's state and passes the message on.
fn handle(container: &Container, nodes: &mut [u64], event: Event) -> Event {
    let state = &mut nodes[event.receiver as usize];
    *state = state.wrapping_add(event.payload[0] ^ event.at);
    let links = container.links(ContainerId(event.receiver));
    let link = links.start + (*state % u64::from(links.end - links.start)) as u32;
    let target = container.target(link);
    Event {
        at: event.at + latency(*state),
        receiver: target.0,
        neighbour: container.reverse(link) - container.links(target).start,
        hops: event.hops + 1,
        ..event
    }
}

fn latency(bits: u64) -> u64 {
    let bits = bits.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    1_000_000 + (((bits >> 32) * 9_000_000) >> 32)
}

fn checksum(nodes: &[u64]) -> u64 {
    std::hint::black_box(nodes.iter().fold(0, |sum, state| sum ^ state))
}
