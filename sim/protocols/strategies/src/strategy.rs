//! The built-in strategies: protocols that stitch one request. [`Strategy`] says what makes one.

pub mod ascending;
pub mod cbba;
pub mod classic;
pub mod coalition;
mod common;
pub mod exchange;
mod knapsack;
mod links;
pub mod prices;
pub mod q_routing;
pub mod ssi;

use huddle_model::order::OrderSlice;
use huddle_model::{CompositionCondition, Tender};

pub use huddle_protocol::strategy::{Decision, Footprint, Inspect, Strategy};

pub use ascending::Ascending;
pub use cbba::Cbba;
pub use classic::{Classic, ClassicSync};
pub use coalition::Coalition;
pub use exchange::Exchange;
pub use prices::Prices;
pub use q_routing::QRouting;
pub use ssi::Ssi;

/// Names the compositions that a strategy does not know, in a sentence; `None` if it knows all.
fn ignored(
    strategy: &str,
    tender: &Tender,
    knows: impl Fn(&CompositionCondition) -> bool,
) -> Option<String> {
    let unknown = tender
        .composition_conditions()
        .filter(|(_, condition)| !knows(condition));
    let mut names: Vec<String> = unknown
        .map(|(position, _)| format!("`{}`", tender.describe_condition(position)))
        .collect();
    names.order();
    names.dedup();
    let names = names.join(", ");
    (!names.is_empty()).then(|| {
        format!(
            "{strategy} ignores {names}, so the stitching may violate these conditions; \
             `coalition` supports them."
        )
    })
}
