//! Pointer actions on the charts of a page.

use crate::tab::Tab;

/// A point of the window over a chart: that share of its time, half of its height.
pub fn over(tab: &mut Tab, lane: &str, share: f64) -> (f64, f64) {
    let (x, y, width, height) = tab.bounds(lane);
    (x + width * share, y + height / 2.0)
}

/// Drags over the first chart, from one share of its time to another.
pub fn drag(tab: &mut Tab, from: f64, to: f64) {
    let from = over(tab, "#charts .lane", from);
    let to = over(tab, "#charts .lane", to);
    tab.drag(from, to);
}

/// The tooltip at that share of a chart's time, line by line.
pub fn tooltip(tab: &mut Tab, lane: &str, share: f64) -> String {
    tab.point_at((1.0, 1.0));
    tab.wait_until("document.getElementById('tip').hidden");
    let at = over(tab, lane, share);
    tab.point_at(at);
    tab.wait_until("!document.getElementById('tip').hidden");
    tab.text("#tip")
}

/// The times under each chart.
pub fn times(tab: &mut Tab) -> Vec<String> {
    let times = "[...document.querySelectorAll('#charts .plot')].map(plot => \
                 [...plot.querySelectorAll('text.tick')].map(text => text.textContent).join(' '))";
    serde_json::from_value(tab.value(times)).expect("texts")
}

/// A time as charts show it.
pub fn milliseconds(shown: &str) -> f64 {
    let (number, unit) = shown.split_once(' ').unwrap_or((shown, "ms"));
    let factor = match unit {
        "s" => 1e3,
        "ms" => 1.0,
        "µs" => 1e-3,
        other => panic!("{other} is no unit of time"),
    };
    number.parse::<f64>().expect("a number") * factor
}
