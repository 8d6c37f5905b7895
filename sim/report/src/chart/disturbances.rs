//! Marks crashes, returns and broken links on charts over time.

use std::collections::BTreeSet;

use huddle_record::{Disruption, Summary};
use itertools::Itertools;

use crate::geometry::point;
use crate::plot::Plot;
use crate::scene::Scene;
use crate::style;
use crate::wording::{count, time};

/// The most disturbances that a note names.
const MAX_NAMED: usize = 6;

/// Draws a vertical line through a plot for each disturbance: solid if something is lost, dashed if
/// it returns.
pub fn mark(scene: &mut Scene, plot: &Plot, disturbances: &[Disruption]) {
    for is_loss in [true, false] {
        let places = disturbances
            .iter()
            .filter(|one| one.what.is_loss() == is_loss)
            .map(|one| plot.x(one.at_ms));
        // Lines that would touch are one line.
        for x in places.dedup_by(|last, next| next - last < 1.5) {
            let ends = [point(x, plot.area.top - 3.0), point(x, plot.area.bottom)];
            if is_loss {
                scene.line(ends, 1.0, style::MUTED);
            } else {
                scene.dashes(ends, 3.0, 1.0, style::MUTED);
            }
        }
    }
}

/// Says what the lines are; `None` without disturbances.
pub fn note(summary: &Summary) -> Option<String> {
    let all = &summary.disruptions;
    let named = all
        .iter()
        .take(MAX_NAMED)
        .map(|one| format!("{one} at {}", time(one.at_ms)));
    let more = (all.len() > MAX_NAMED).then(|| {
        if is_whole(all) {
            format!("and {} more", count(all.len() - MAX_NAMED))
        } else {
            format!("and more; only the first {} are drawn", count(all.len()))
        }
    });
    (!all.is_empty()).then(|| {
        format!(
            "Vertical grey lines (dashed: a return): {}.",
            named.chain(more).join(", ")
        )
    })
}

/// Whether a list is too short to have been cut.
fn is_whole(disturbances: &[Disruption]) -> bool {
    disturbances.len() < Summary::MAX_DISRUPTIONS
}

/// The nodes that are down in the end; none if the list does not reach that far.
pub fn stopped(disturbances: &[Disruption]) -> BTreeSet<&str> {
    let latest = disturbances
        .iter()
        .rev()
        .filter(|_| is_whole(disturbances))
        .unique_by(|one| one.node.as_deref());
    latest
        .filter(|one| one.what.is_loss())
        .filter_map(|one| one.node.as_deref())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use huddle_record::Change;

    #[test]
    fn nodes_that_have_not_returned_are_down_in_the_end() {
        let change = |at_ms, what, node: &str| Disruption {
            at_ms,
            what,
            node: Some(node.to_owned()),
            links: 0,
            until_ms: None,
        };
        let all = [
            change(2.0, Change::Crashes, "A"),
            change(3.0, Change::Continues, "A"),
            change(4.0, Change::Crashes, "B"),
            change(5.0, Change::Crashes, "A"),
            change(6.0, Change::Starts, "A"),
        ];
        assert_eq!(stopped(&all), BTreeSet::from(["B"]));
    }
}
