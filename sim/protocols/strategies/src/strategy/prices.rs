//! `prices`: an auction in which prices rise, and nodes tell each other nothing else.
//!
//! Each node keeps a list with the price and the holder of every request node. It bids on what
//! leaves it the most profit at these prices, and gossips the entries that have changed. No value,
//! demand, capacity or attribute is ever sent, and no node solves more than its own problem.
//!
//! ```text
//!            x   y     A and B have one slot each, and both want x.
//! worth to A 10  7     A bids 3 on x, its lead over y. B bids 5.
//! worth to B  9  4     A is outbid. At these prices y is its best, and it takes that.
//! ```
//!
//! - `items` says what is on sale, and what a node can bid on.
//! - `terms` has the increment and the reserve prices.
//! - `list` is a node's price list, and merges those of others into it.
//! - `slots` is the rule for nodes that hold up to some number of request nodes \[1, 2\].
//! - `bundles` is the rule for nodes with resources, or under `same` and `diff`; it uses `version`,
//!   and the knapsack that strategies share.
//! - `gossip` is the agent.
//! - `inspect` describes states for `huddle check`.
//!
//! 1. D. P. Bertsekas, "The auction algorithm: a distributed relaxation method for the assignment
//!    problem", Annals of Operations Research 14, 1988.
//! 2. M. M. Zavlanos, L. Spesivtsev, G. J. Pappas, "A distributed auction algorithm for the
//!    assignment problem", IEEE Conference on Decision and Control, 2008.

mod bundles;
mod gossip;
mod inspect;
mod items;
mod list;
mod slots;
mod terms;
mod version;

use std::sync::Arc;

use huddle_model::bidding::Bidding;
use huddle_model::parameter::{self, ParameterKind, ParameterSpec, StrategySpec, WorkKinds};
use huddle_model::time::Nanos;
use huddle_model::{Credits, Gap, Host, NodeNames, Tender, Value};

use self::bundles::Steps;
use self::items::Items;
use self::terms::{Survey, Terms};
use crate::strategy::common::GossipSettings;

pub use gossip::PricesAgent;
pub use items::is_local;
pub use list::{Entry, Price, Quote};

/// The `prices` strategy for one tender.
#[derive(Debug)]
pub struct Prices {
    items: Items,
    terms: Terms,
    steps: Steps,
    /// How far from the optimum the auction ends at most, if that is known.
    gap: Option<Gap>,
    /// For how long a node waits to see whether others bid.
    patience: Nanos,
    gossip: GossipSettings,
    /// Only for summaries of messages.
    names: NodeNames,
}

impl Prices {
    /// Its name in scenarios.
    pub const NAME: &str = "prices";

    /// Name, parameters and their limits.
    pub fn spec() -> StrategySpec {
        let summary = "an auction in which nodes raise prices and send nothing else; it ends close \
                       to the optimum, but has no bound with resources";
        let increment = ParameterSpec::new(
            "increment",
            ParameterKind::Number(1e-6, 1e9),
            "the smallest raise of a price, in credits; by default a thousandth or less of how far \
             bids are apart, and more with resources",
        );
        let jump_bids = ParameterSpec::new(
            "jump_bids",
            ParameterKind::Boolean,
            "whether a node also raises a price by its lead over its next choice; without that, the \
             auction takes longer, and ends close to the prices of VCG",
        );
        StrategySpec {
            name: Self::NAME.to_owned(),
            summary: summary.to_owned(),
            parameters: vec![increment, jump_bids.or(true)],
            one_outcome: true,
            plans_routes: false,
            finds_paths: false,
            takes: WorkKinds::Request,
        }
    }

    /// The strategy for a tender whose compositions are all [local](is_local). The terms of the
    /// auction are chosen for these `hosts`, none of which is more than `radius` hops from a common
    /// node of its component.
    pub fn new<'h>(
        tender: Arc<Tender>,
        bidding: &Bidding,
        names: NodeNames,
        hosts: impl Iterator<Item = Host<'h>>,
        radius: u32,
    ) -> Self {
        let items = Items::new(tender);
        let survey = Survey::of(&items, hosts);
        let held = survey.slots.min(items.len());
        let increment = bidding.parameters.get("increment").and_then(Value::number);
        let terms = Terms::new(
            &survey,
            &items,
            increment.map(Credits::rounded),
            parameter::boolean(&bidding.parameters, "jump_bids", true),
        );
        let gap = items.are_alike().then(|| Gap {
            welfare: terms::credits(terms.increment).times(held),
            ..Gap::default()
        });
        // A bid and the answer to it each cross up to two radii before a phase may end. Before a
        // markdown, it is enough that the bid has crossed them.
        let hops = if items.are_alike() {
            4 * radius + 1
        } else {
            2 * radius
        };
        Self {
            steps: Steps::new(&terms),
            items,
            terms,
            gap,
            patience: bidding.hop_time.saturating_mul(hops.max(1).into()),
            gossip: GossipSettings::new(bidding),
            names,
        }
    }
}
