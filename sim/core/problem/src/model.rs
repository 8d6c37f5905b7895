//! The problem: stitch each node of a request graph to a node of a container graph, under
//! conditions.
//!
//! - A [`Container`] is the infrastructure. Its nodes bid, and gossip along its edges.
//! - A [`Request`] is what to place. Each of its nodes fits certain types of container nodes.
//! - A [`Condition`] restricts the container node of one request node, or relates those of several.
//! - [`Credits`] are what a container node bids for a request node.
//! - A [`Stitching`] says which container node holds each request node. Its *welfare* is the sum of
//!   the bids.
//!
//! An [`Instance`] has all of this except the stitching, and judges stitchings:
//!
//! ```
//! use huddle_problem::model::*;
//!
//! let mut container = ContainerBuilder::default();
//! let [a, b] = [("A", 8), ("B", 2)].map(|(name, rank)| {
//!     let node = container.node(name);
//!     container.attribute(node, "type", "server");
//!     container.attribute(node, "rank", rank);
//!     node
//! });
//! container.undirected(a, b);
//!
//! let web = RequestId(0);
//! let node = RequestNode { name: "web".into(), kind: "service".into(), fits: vec!["server".into()], ..RequestNode::default() };
//! let test = Test::Compare { ordering: Ordering::Gt, threshold: 5.0 };
//! let rank_above_5 = AttributeCondition { node: web, attribute: "rank".to_owned(), test, enforce: Enforce::Hard };
//! let instance = Instance {
//!     container: container.build(),
//!     tender: Tender {
//!         request: Request { nodes: vec![node], edges: Vec::new() },
//!         conditions: vec![Condition::Attribute(rank_above_5)],
//!         ..Tender::default()
//!     },
//! };
//!
//! // A bids 4 credits: 1 because its type fits, and 8 − 5 because of its rank. B does not bid.
//! assert_eq!(instance.base_credits(a, web).unwrap().to_f64(), 4.0);
//! assert_eq!(instance.base_credits(b, web), Err(NoBid::Condition(0)));
//! assert!(instance.is_valid(&Stitching::from(vec![Some(a)])));
//! assert!(!instance.is_valid(&Stitching::from(vec![Some(b)])));
//! ```

mod components;
mod container;
mod edge_attributes;
mod instance;
mod links;
mod out_of_range;
mod paths;
mod reserves;
mod routes;
mod spread;

pub use components::Components;
pub use container::{Container, ContainerBuilder, Edge, LinkId};
pub use edge_attributes::EdgeAttributes;
pub use huddle_model::*;
pub use instance::{Instance, Violation};
pub use out_of_range::OutOfRange;
pub use routes::Addition;
pub use spread::find_places;
