//! `prices`, `coalition` and `cbba` side by side, on sampled assignment problems.

use std::error::Error;
use std::fmt::Write;
use std::path::Path;

use huddle_paint::geometry::{Area, point};
use huddle_paint::scene::Scene;
use huddle_paint::style::{self, LABEL};
use huddle_sim::chart::axis::Axis;
use huddle_sim::chart::heading;
use huddle_sim::chart::plot::{Plot, below_heading};
use huddle_sim::metric::Unit;
use huddle_sim::plan::MILLISECOND;
use huddle_sim::solver::{Limits, exact};
use itertools::Itertools;

use crate::estimates::{mean, with_margin};
use crate::runs::{NETWORK, plan, run, save_chart};
use crate::sampler::{SEED, Sampler};

const STRATEGIES: [&str; 3] = ["prices", "coalition", "cbba"];

/// The number of container nodes, and of request nodes.
const SIZE: u64 = 100;

const PROBLEMS: u64 = 10;

const PANELS: [(&str, Unit); 4] = [
    ("Welfare, of the optimum", Unit::Share),
    ("Bytes sent", Unit::Bytes),
    ("Messages", Unit::Count),
    ("Simulated time to converge", Unit::Milliseconds),
];

/// The section as Markdown. It also writes the chart.
pub fn section(_data: &Path) -> Result<String, Box<dyn Error>> {
    // For each strategy and problem, the value of each panel.
    let mut results = STRATEGIES.map(|_| Vec::new());
    for number in 0..PROBLEMS {
        let mut plan = plan(&scenario(number)?)?;
        let optimum = exact::solve(&plan.instance, Limits::NONE).welfare();
        for (strategy, results) in STRATEGIES.into_iter().zip(&mut results) {
            plan.bidding.strategy = strategy.to_owned();
            let outcome = run(&plan, number)?;
            let request = outcome.request();
            let time = request.converged_at.ok_or("a run did not converge")?;
            results.push([
                request.holdings.welfare.to_f64() / optimum.to_f64(),
                outcome.bytes as f64,
                outcome.messages as f64,
                time as f64 / MILLISECOND as f64,
            ]);
        }
    }

    let mut rows = String::new();
    let mut means = Vec::new();
    for (strategy, results) in STRATEGIES.into_iter().zip(&results) {
        let values = |panel: usize| results.iter().map(move |it| it[panel]);
        writeln!(
            rows,
            "| `{strategy}` | {} | {} | {} | {} |",
            with_margin(values(0).map(|share| 100.0 * share), 2),
            with_margin(values(1).map(|bytes| bytes / 1e6), 1),
            with_margin(values(2), 0),
            with_margin(values(3), 0),
        )?;
        means.push(std::array::from_fn(|panel| mean(values(panel))));
    }
    save_chart("three-strategies", &chart(&means))?;
    Ok(format!(
        "## Three strategies on one assignment

In each of {PROBLEMS} sampled problems, {SIZE} nodes take one of {SIZE} request nodes each. Values are whole numbers from 1 to 1,000;
each node has four random neighbours, and a message takes 1 to 10 ms.

| strategy | % of the optimum | MB | messages | simulated time, ms |
|---|--:|--:|--:|--:|
{rows}
![Welfare, bytes, messages and simulated time under prices, coalition and cbba](../images/three-strategies.svg)
"
    ))
}

fn scenario(number: u64) -> Result<String, std::fmt::Error> {
    let mut sampler = Sampler::new("strategies", number);
    let seed = SEED + number;
    let mut text = format!(
        "version: 1
name: assignment
container:
  generate: {{topology: random_regular, nodes: {SIZE}, degree: 4}}
  seed: {seed}
  attributes: {{type: {{constant: worker}}}}
mapping: {{task: worker}}
capacity: 1
{NETWORK}request:
  nodes:
"
    );
    for task in 0..SIZE {
        let scores = (0..SIZE)
            .map(|node| format!("n{node}: {}", sampler.whole(1, 1_000)))
            .join(", ");
        writeln!(text, "    t{task}: {{type: task, scores: {{{scores}}}}}")?;
    }
    Ok(text)
}

/// A panel for each metric, with a bar for each strategy.
fn chart(results: &[[f64; 4]]) -> Scene {
    let which =
        format!("Means over {PROBLEMS} assignments of {SIZE} × {SIZE}, with default settings");
    let mut scene = heading::begin(
        "What each strategy costs",
        &which,
        "Each panel begins at 0.",
    );
    for (pair, panels) in PANELS.chunks(2).enumerate() {
        let row = scene.row(110.0);
        for (side, (title, unit)) in panels.iter().enumerate() {
            let left = row.left + side as f64 * row.width() / 2.0;
            let cell = Area::new(
                left + 70.0,
                row.top,
                left + row.width() / 2.0 - 80.0,
                row.bottom,
            );
            let area = below_heading(&mut scene, cell, title);
            let values = results.iter().map(|it| it[2 * pair + side]).collect_vec();
            // The first strategy is at the top.
            let names = STRATEGIES
                .iter()
                .rev()
                .map(|&it| it.to_owned())
                .collect_vec();
            let axis = Axis::over(values.iter().copied().chain([0.0]));
            let plot = Plot::new(&mut scene, area, axis, Axis::names(&names));
            for (position, &value) in values.iter().enumerate() {
                let y = plot.y((values.len() - 1 - position) as f64);
                let right = plot.x(value).max(area.left + 1.0);
                scene.fill(
                    Area::new(area.left, y - 8.0, right, y + 8.0),
                    style::kind(position),
                );
                scene.text(&unit.text(value), point(right + 6.0, y - 0.5), LABEL);
            }
        }
    }
    heading::end(scene, None::<&str>)
}
