//! The `payments` chart: three bars for each holder.

use huddle_record::Recording;
use itertools::Itertools;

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

/// One of the bars of a holder.
struct Bar {
    meaning: &'static str,
    color: Color,
    amount: fn(&Account) -> f64,
}

const BARS: [Bar; 3] = [
    Bar {
        meaning: "true value",
        color: style::SKY,
        amount: |account| account.value,
    },
    Bar {
        meaning: "bid",
        color: style::BLUE,
        amount: |account| account.bid,
    },
    Bar {
        meaning: "payment",
        color: style::VERMILLION,
        amount: |account| account.payment,
    },
];

/// The chart; `None` if nobody holds anything, or there are no payments.
pub fn compose(recording: &Recording) -> Option<Scene> {
    let summary = &recording.summary;
    let payments = summary.sections.get::<Payments>()?;
    let all = &payments.payments;
    let rows = all.iter().take(MAX_ROWS).collect_vec();
    if rows.is_empty() {
        return None;
    }
    let title = format!(
        "Revenue under {}: {}, for a value of {}",
        payments.payment_rule,
        credits(payments.revenue?),
        credits(all.iter().map(|account| account.value).sum())
    );
    let reading =
        "The sums over what each node holds. Its utility is its true value less its payment.";
    let mut scene = heading::begin_run(summary, style::WIDTH, &title, reading);

    let amounts = rows
        .iter()
        .flat_map(|account| BARS.map(|bar| (bar.amount)(account)));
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
        for bar in &BARS {
            let amount = (bar.amount)(account);
            let left = plot.x(amount.min(0.0));
            // An amount of 0 is still a mark.
            let right = plot.x(amount.max(0.0)).max(left + 1.0);
            scene.fill(Area::new(left, top, right, top + height - 1.0), bar.color);
            top += height;
        }
    }

    let above = scene.row(4.0);
    let mut legend = Legend::below(&mut scene, above);
    for bar in &BARS {
        legend.add_color(bar.meaning, bar.color);
    }
    let note = (all.len() > MAX_ROWS).then(|| {
        format!(
            "{} of {} are drawn.",
            count(MAX_ROWS),
            counted(all.len(), "holder")
        )
    });
    Some(heading::end(scene, note))
}
