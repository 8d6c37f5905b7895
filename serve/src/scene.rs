//! A run of jobs at one moment, for its live page and for figures: how full nodes are, and which
//! are down.

use std::sync::Arc;

use huddle_sim::model::ContainerId;
use huddle_sim::record::jobs::{Replay, Stage};
use huddle_sim::runtime::follow::{JobsSnapshot, Move};
use huddle_sim::workload::WHOLE;
use huddle_sim::workload::outcome::LoadSample;
use serde_json::{Value as Json, json};

use super::micros;

/// A run of jobs at one moment.
#[derive(Clone, Debug)]
pub struct Scene {
    /// What jobs do.
    pub seen: JobsSnapshot,
    /// The nodes.
    pub stage: Arc<Stage>,
    /// The state of each tile, as in [`Stage::turns`], and what it has of each resource.
    pub nodes: Vec<(char, Vec<f64>)>,
}

impl Scene {
    /// The nodes at the moment of a glimpse.
    pub fn new(stage: &Arc<Stage>, seen: JobsSnapshot) -> Self {
        let mut nodes: Vec<(char, Vec<f64>)> = stage
            .amounts
            .iter()
            .map(|amounts| ('u', amounts.clone()))
            .collect();
        for (_, node, state, amounts) in stage
            .turns
            .iter()
            .take_while(|(at, ..)| *at <= micros(seen.at))
        {
            nodes[*node as usize] = (*state, amounts.clone());
        }
        Self {
            seen,
            stage: Arc::clone(stage),
            nodes,
        }
    }

    /// What jobs hold of a resource on a tile: one node, or several in a large container.
    pub fn used(&self, tile: usize, resource: usize) -> f64 {
        let nodes = self
            .seen
            .used
            .iter()
            .skip(tile * self.stage.each)
            .take(self.stage.each);
        nodes.map(|used| used[resource] as f64).sum::<f64>() / WHOLE as f64
    }

    /// What the page shows.
    pub fn picture(&self) -> Json {
        let seen = &self.seen;
        let letter = |tile: usize, resource: usize| {
            let has = self.nodes[tile].1[resource];
            Replay::letter(if has == 0.0 {
                0.0
            } else {
                self.used(tile, resource) / has
            })
        };
        let levels = |resource| {
            (0..self.nodes.len())
                .map(|tile| letter(tile, resource))
                .collect()
        };
        let levels: Vec<String> = (0..self.stage.resources.len()).map(levels).collect();
        let tile = |node: ContainerId| node.index() / self.stage.each;
        let moved = |it: &Move| {
            json!({
                "job": it.job,
                "lost": micros(it.lost),
                // When it ran again, or was given up.
                "settled": it.settled.map(micros),
                "from": tile(it.from),
                "to": it.to.map(tile),
            })
        };
        let mut picture = json!({
            "at": micros(seen.at),
            "time_series": self.time_series(),
            // For each resource, a letter for each tile: how much of it is in use.
            "levels": levels,
            "moves": seen.moves.iter().map(moved).collect::<Vec<_>>(),
        });
        for (state, jobs) in self.jobs() {
            picture[state] = jobs.into();
        }
        picture
    }

    /// The run so far, as the columns that a report has.
    fn time_series(&self) -> Json {
        let JobsSnapshot {
            time_series,
            refused,
            outages,
            ..
        } = &self.seen;
        let column = |of: &dyn Fn(&LoadSample) -> u64| Vec::from_iter(time_series.iter().map(of));
        let totals = self.totals();
        let shares = |of: fn(&LoadSample, usize) -> f64| {
            let used =
                |load, resource: usize| share(of(load, resource) / WHOLE as f64, totals[resource]);
            let column =
                |resource| Vec::from_iter(time_series.iter().map(|load| used(load, resource)));
            Vec::from_iter((0..totals.len()).map(column))
        };
        json!({
            "at": column(&|load| micros(load.at)),
            "arrived": column(&|load| load.arrived),
            "running": column(&|load| load.running),
            "waiting": column(&|load| load.waiting),
            "refused": column(&|load| refused.partition_point(|arrived| *arrived <= load.at) as u64),
            "outages": column(&|load| outages.partition_point(|(lost, _)| *lost <= load.at) as u64),
            "allocated": shares(|load, resource| load.allocated[resource] as f64),
            "means": {
                "allocated": shares(|load, resource| load.mean_allocated[resource]),
                "running": Vec::from_iter(time_series.iter().map(|load| load.mean_running)),
                "waiting": Vec::from_iter(time_series.iter().map(|load| load.mean_waiting)),
            },
        })
    }

    /// How many jobs are in each state.
    pub fn jobs(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let JobsSnapshot {
            running,
            waiting,
            moving,
            finished,
            lost,
            ..
        } = self.seen;
        let refused = self.seen.refused.len() as u64;
        let states = [
            "running", "waiting", "moving", "finished", "refused", "lost",
        ];
        states
            .into_iter()
            .zip([running, waiting, moving, finished, refused, lost])
    }

    /// How many nodes are up, drained and down.
    pub fn states(&self) -> [(&'static str, usize); 3] {
        let count = |state| {
            self.nodes
                .iter()
                .filter(|(other, _)| *other == state)
                .count()
        };
        [
            ("up", count('u')),
            ("drained", count('c')),
            ("down", count('d')),
        ]
    }

    /// The share of each resource that jobs hold, of the most that each node has at any time.
    pub fn allocated(&self) -> Vec<f64> {
        let used = |resource| {
            (0..self.nodes.len())
                .map(|tile| self.used(tile, resource))
                .sum()
        };
        self.totals()
            .into_iter()
            .enumerate()
            .map(|(resource, total)| share(used(resource), total))
            .collect()
    }

    /// For each resource, the sum of the most that each node has at any time.
    fn totals(&self) -> Vec<f64> {
        let total = |resource: usize| {
            let mut most: Vec<f64> = self
                .stage
                .amounts
                .iter()
                .map(|amounts| amounts[resource])
                .collect();
            for (_, node, _, amounts) in &self.stage.turns {
                most[*node as usize] = amounts[resource].max(most[*node as usize]);
            }
            most.iter().sum()
        };
        (0..self.stage.resources.len()).map(total).collect()
    }
}

fn share(used: f64, total: f64) -> f64 {
    if total > 0.0 { used / total } else { 0.0 }
}
