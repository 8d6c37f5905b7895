//! Kinds of jobs, and the rules by which a node bids on them.
//!
//! ```text
//! Mix (rule, kinds, their shares) ──▶ Scoring ──▶ Bidder ──▶ Credits for a job of a Kind
//!                                    settings    one node
//!                                                   │ one for each node
//!                                                   ▼
//!                                                 Scorer, Affinities, BidCache: for a scheduler
//! ```
//!
//! A [`Bidder`] reads nothing but the settings, its own attributes and the job. A scheduler keeps a
//! [`Scorer`] for all nodes that it knows of, and so computes the same bids. In a market, whoever
//! chooses among the bids lets an [`Auctioneer`] make the [`Deal`].
//!
//! ```
//! use std::sync::Arc;
//!
//! use huddle_model::job::{Bidder, JobRef, Kind, Mix, Rule, Scoring, WhenFull};
//! use huddle_model::{Attributes, ContainerId, Resource, WHOLE};
//!
//! let web = Arc::new(Kind::single("web", [2 * WHOLE]));
//! let attributes = Attributes::from_iter([("cpu", 8.into())]);
//! let mix = Mix {
//!     rule: &Rule::Spread,
//!     resources: &[Resource { name: "cpu".into(), in_units: false }],
//!     kinds: &[Arc::clone(&web)],
//!     shares: &[1.0],
//!     when_full: WhenFull::Refuse,
//! };
//! let scoring = Arc::new(Scoring::new(&mix, [attributes.as_ref()], 0));
//!
//! // The job would leave three quarters of the node free.
//! let bidder = Bidder::new(&scoring, ContainerId(0), attributes);
//! let credits = bidder.bid(JobRef::ANY, &web, &[0], &bidder.capacity());
//! assert_eq!(credits.unwrap().to_f64(), 0.75);
//! ```

pub mod affinity;
mod award;
mod bidder;
mod bids;
mod deal;
mod distance;
mod kind;
pub mod preemption;
mod queue;
mod reference;
pub mod relation;
mod rule;
mod scorer;
mod scoring;
mod shape;
mod worth;

pub use affinity::{Affinities, Relations};
pub use award::{Auctioneer, ReceivedBids};
pub use bidder::Bidder;
pub use bids::BidCache;
pub use deal::{Deal, NoDeal, Offer, Offers, Share};
pub use distance::{Distance, Distances};
pub use kind::{Kind, Place, WhenFull};
pub use queue::{PricedOut, Queue};
pub use reference::{JOB_FACTS, JOB_HOPS, JOB_LATENCY, JOB_LIFETIME, JOB_WORTH, JobRef};
pub use relation::Relation;
pub use rule::{FREE, Learned, Loss, Row, Rule};
pub use scorer::Scorer;
pub use scoring::{Mix, Scoring};
pub use shape::{Item, Shape};
pub use worth::Worth;
