//! The direction of the money. Files keep their signs, but charts show the costs of a purchase as
//! positive amounts.

use std::borrow::Cow;

use huddle_problem::run::{Pricing, Run};
use huddle_record::{LastBids, Recording};

use super::{Payments, PriceTable, payments};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// Holders pay.
    Sale,
    /// Holders are paid.
    Purchase,
}

impl Side {
    /// That of a run with prices.
    pub fn of(recording: &Recording, table: &PriceTable) -> Self {
        let payments = recording.summary.sections.get::<Payments>();
        let is_purchase = match payments.filter(|it| !it.payments.is_empty()) {
            Some(payments) => payments.is_purchase(),
            // A negative standing bid is a cost. Any other negative price may be a subsidy.
            None => {
                let finals = table.requests.keys().filter_map(|it| table.final_price(it));
                recording.sections.get::<LastBids>().is_some() && finals.sum::<f64>() < 0.0
            }
        };
        if is_purchase {
            Self::Purchase
        } else {
            Self::Sale
        }
    }

    /// That of a run which has no holders yet: a purchase if even the best credits are costs.
    pub fn expected(run: &Run) -> Self {
        if run.protocol.pricing != Pricing::StandingBids && !payments::apply_to(&run.plan) {
            return Self::Sale;
        }
        let problem = &run.plan.instance;
        let best = problem.request.requested().filter_map(|request| {
            let nodes = problem.container.nodes();
            let values = nodes.filter_map(|node| problem.value(node, request).ok());
            values.max().map(|credits| credits.to_f64())
        });
        if best.sum::<f64>() < 0.0 {
            Self::Purchase
        } else {
            Self::Sale
        }
    }

    /// An amount as it is shown. The subtraction never gives −0.
    pub fn shown(self, amount: f64) -> f64 {
        match self {
            Self::Sale => amount,
            Self::Purchase => 0.0 - amount,
        }
    }

    /// The prices as they are shown.
    pub fn table(self, table: &PriceTable) -> Cow<'_, PriceTable> {
        if self == Self::Sale {
            return Cow::Borrowed(table);
        }
        let mut shown = table.clone();
        for row in shown.requests.values_mut().flatten() {
            row.price = row.price.map(|price| self.shown(price));
        }
        Cow::Owned(shown)
    }
}
