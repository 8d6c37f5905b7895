//! How the time of a run grows with the number of nodes.

use huddle_sim::report::study::{Growth, Measured, PowerLaw, Scaling, ScalingPanel, Words};

use super::session::Cell;
use super::setting::{Problem, Subject, Topology};
use super::statistics::spread;

/// The sizes between which power laws are fitted. A grid has a few nodes more or less than
/// requested.
const FITTED: std::ops::RangeInclusive<f64> = 9.9e3..=1.01e6;

/// Seconds of a run on one thread by number of nodes: a panel for each graph, a line for each
/// strategy.
pub fn chart(cells: &[Cell], machine: &str) -> Option<Scaling> {
    let mut panels = Vec::new();
    for topology in [
        Topology::BarabasiAlbert,
        Topology::RandomRegular,
        Topology::Grid,
    ] {
        let mut series: Vec<Growth> = Vec::new();
        for cell in cells {
            let setting = &cell.setting;
            let seconds = spread(cell, Subject::Virtual1, |found| found.seconds);
            let Some(seconds) = seconds
                .filter(|_| (setting.topology, setting.problem) == (topology, Problem::Groups30))
            else {
                continue;
            };
            let size = cell.of(Subject::Virtual1)[0].nodes as f64;
            let point = Measured {
                size,
                median: seconds.median,
                range: (seconds.min, seconds.max),
            };
            match series
                .iter_mut()
                .find(|known| known.name == setting.strategy)
            {
                Some(known) => known.points.push(point),
                None => series.push(Growth {
                    name: setting.strategy.clone(),
                    points: vec![point],
                    law: None,
                }),
            }
        }
        series.retain(|growth| growth.points.len() > 1);
        for series in &mut series {
            fit(series);
        }
        if !series.is_empty() {
            panels.push(ScalingPanel {
                name: format!("{}: seconds", topology.name()),
                series,
            });
        }
    }
    let words = Words {
        title: "Time until all nodes agree on one request".to_owned(),
        which: machine.to_owned(),
        reading: "Dots are medians, bars show the range, and dashed lines are power laws fitted \
                  from 10,000 nodes on. Both scales are logarithmic."
            .to_owned(),
        notes: Vec::new(),
    };
    (!panels.is_empty()).then(|| Scaling {
        words,
        size: "nodes".to_owned(),
        panels,
    })
}

fn fit(growth: &mut Growth) {
    let fitted: Vec<&Measured> = growth
        .points
        .iter()
        .filter(|point| FITTED.contains(&point.size))
        .collect();
    let law = PowerLaw::fit(fitted.iter().map(|point| (point.size, point.median)));
    growth.law = law.zip(
        fitted
            .first()
            .zip(fitted.last())
            .map(|(first, last)| (first.size, last.size)),
    );
}
