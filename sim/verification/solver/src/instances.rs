//! Pieces of random problems, for `huddle new --random` and for tests.
//!
//! Request nodes are called `r0`, `r1`, ..., container types `a`, `b`, ..., and request types `t0`,
//! `t1`, ...

use std::sync::Arc;

use huddle_problem::model::{Request, RequestEdge, RequestId, RequestNode, Value};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use regex::Regex;

/// Attributes with few values, for `share` and `nshare`.
pub const GROUPINGS: [&str; 2] = ["group", "zone"];

/// The numeric attribute for ordered comparisons.
pub const RANK: &str = "rank";

/// The attribute with the capacity of a node.
pub const SLOTS: &str = "slots";

/// A request of `count` nodes in a chain, with random types.
pub fn request(source: &mut ChaCha8Rng, count: u32, types: u32) -> Request {
    let mapping: Vec<Vec<Value>> = (0..types).map(|own| fits(source, own, types)).collect();
    let nodes = (0..count).map(|position| {
        let kind = source.random_range(0..types);
        RequestNode {
            name: Arc::from(format!("r{position}")),
            kind: Value::text(format!("t{kind}")),
            fits: mapping[kind as usize].clone(),
            ..RequestNode::default()
        }
    });
    let nodes = nodes.collect();
    let edges = (1..count)
        .map(|position| RequestEdge::plain(RequestId(position - 1), RequestId(position)))
        .collect();
    Request { nodes, edges }
}

/// The container types that fit a request type: its own, and some others.
fn fits(source: &mut ChaCha8Rng, own: u32, types: u32) -> Vec<Value> {
    let fits = (0..types).filter(|kind| *kind == own || source.random_bool(0.35));
    fits.map(type_name).collect()
}

/// The container type with this number: `a`, `b`, ...
pub fn type_name(kind: u32) -> Value {
    Value::text(char::from(b'a' + (kind % 26) as u8).to_string())
}

/// A pattern that matches one or two types.
pub fn type_pattern(source: &mut ChaCha8Rng, types: u32) -> Regex {
    let kinds = [
        type_name(source.random_range(0..types)),
        type_name(source.random_range(0..types)),
    ];
    let pattern = format!("^({}|{})$", kinds[0], kinds[1]);
    Regex::new(&pattern).expect("type names are letters")
}

/// From two to `most` different request nodes in random order.
pub fn members(source: &mut ChaCha8Rng, requests: u32, most: u32) -> Vec<RequestId> {
    let count = source.random_range(2..=most);
    let mut members: Vec<RequestId> = (0..requests).map(RequestId).collect();
    for position in 0..count {
        members.swap(
            position as usize,
            source.random_range(position..requests) as usize,
        );
    }
    members.truncate(count as usize);
    members
}
