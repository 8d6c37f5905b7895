//! The `payments` chart: three bars for each holder. A purchase is drawn with costs and spending as
//! positive amounts.

use huddle_problem::model::order::OrderItems;
use huddle_problem::wording::list;
use huddle_record::Recording;
use itertools::Itertools;

use super::screen::about;
use super::side::Side;
use super::{Account, Payments};
use crate::axis::Axis;
use crate::geometry::Area;
use crate::legend::Legend;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style::{self, Color};
use crate::views::chart::heading;
use crate::wording::{count, counted, credits};

/// The most holders that get a row.
const MAX_ROWS: usize = 40;

const VALUE: Color = style::SKY;
const BID: Color = style::BLUE;
const PAYMENT: Color = style::VERMILLION;
const ESTIMATE: Color = style::rgb(0xf2c19b);

/// How the chart reads for one direction of the money.
struct Layout {
    side: Side,
    total: &'static str,
    value: &'static str,
    payment: &'static str,
    reading: &'static str,
}

const SALE: Layout = Layout {
    side: Side::Sale,
    total: "Revenue",
    value: "value",
    payment: "payment",
    reading: "The sums over what each node holds. Its utility is its true value less its payment.",
};

const PURCHASE: Layout = Layout {
    side: Side::Purchase,
    total: "Spending",
    value: "cost",
    payment: "is paid",
    reading: "The sums over what each node holds. Its utility is what it is paid less its true cost.",
};

impl Layout {
    /// An amount as it is shown.
    fn shown(&self, amount: f64) -> f64 {
        self.side.shown(amount)
    }

    /// The length and the colour of each bar of a holder, from the top.
    fn bars(&self, account: &Account) -> [(f64, Color); 3] {
        let of_payment = if account.estimated { ESTIMATE } else { PAYMENT };
        [
            (self.shown(account.value), VALUE),
            (self.shown(account.bid), BID),
            (self.shown(account.payment), of_payment),
        ]
    }
}

/// The chart; `None` if nobody holds anything, or there are no payments.
pub fn compose(recording: &Recording, width: f64) -> Option<Scene> {
    let summary = &recording.summary;
    let payments = summary.sections.get::<Payments>()?;
    let all = &payments.payments;
    let rows = all.iter().take(MAX_ROWS).collect_vec();
    if rows.is_empty() {
        return None;
    }
    let value: f64 = all.iter().map(|account| account.value).sum();
    let layout = if payments.is_purchase() {
        PURCHASE
    } else {
        SALE
    };
    let title = format!(
        "{} under {}: {}{}, for a {} of {}",
        layout.total,
        payments.payment_rule,
        about(payments.is_estimated()),
        credits(layout.shown(payments.revenue?)),
        layout.value,
        credits(layout.shown(value))
    );
    let mut scene = heading::begin_run(summary, width, &title, layout.reading);

    let bars = rows.iter().flat_map(|account| layout.bars(account));
    let amounts = bars.map(|(amount, _)| amount);
    let axis = Axis::rounded(amounts.chain([0.0]), 8).titled("credits");
    // The first node is at the top.
    let names = rows.iter().rev().map(|account| account.node.clone());
    let height = if rows.len() <= 12 { 10.0 } else { 5.0 };
    let row = scene.row(4.2 * height * rows.len() as f64);
    let area = Area::new(row.left + 100.0, row.top, row.right - 12.0, row.bottom);
    let plot = Plot::new(&mut scene, area, axis, Axis::names(&names.collect_vec()));
    scene.height = plot.draw_axis_below(&mut scene);
    for (position, account) in rows.iter().rev().enumerate() {
        let mut top = plot.y(position as f64) - 1.5 * height;
        for (amount, color) in layout.bars(account) {
            let left = plot.x(amount.min(0.0));
            // An amount of 0 is still a mark.
            let right = plot.x(amount.max(0.0)).max(left + 1.0);
            scene.fill(Area::new(left, top, right, top + height - 1.0), color);
            top += height;
        }
    }

    let above = scene.row(4.0);
    let mut legend = Legend::below(&mut scene, above);
    legend.add_color(&format!("true {}", layout.value), VALUE);
    let bid = if payments.standing_bids {
        "standing bid"
    } else {
        "bid"
    };
    legend.add_color(bid, BID);
    if !rows.iter().all(|account| account.estimated) {
        legend.add_color(layout.payment, PAYMENT);
    }
    if rows.iter().any(|account| account.estimated) {
        legend.add_color(&format!("{}, estimated", layout.payment), ESTIMATE);
    }
    Some(heading::end(scene, note(all)))
}

/// Says which payments are limited, and whether holders are left out.
fn note(accounts: &[Account]) -> Option<String> {
    let mut sentences = Vec::new();
    let drawn = accounts.iter().take(MAX_ROWS);
    let limited = drawn.filter_map(|it| Some((it.limit_in_words()?, it.node.clone())));
    for (words, nodes) in limited.into_group_map().into_iter().ordered() {
        sentences.push(format!("Limited {words}: {}.", list(&nodes)));
    }
    if accounts.len() > MAX_ROWS {
        let holders = counted(accounts.len(), "holder");
        sentences.push(format!("{} of {holders} are drawn.", count(MAX_ROWS)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}
