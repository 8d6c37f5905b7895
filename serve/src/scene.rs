//! A run of jobs at one moment, for its live page and for metrics: how full nodes are, and which
//! are down.

use std::sync::Arc;

use huddle_sim::facets::market::jobs::intervals;
use huddle_sim::model::ContainerId;
use huddle_sim::record::jobs::{Replay, Stage};
use huddle_sim::runtime::follow::{JobsSnapshot, Move};
use huddle_sim::workload::WHOLE;
use huddle_sim::workload::outcome::LoadSample;
use itertools::Itertools;
use serde_json::{Value as Json, json};

use super::micros;

/// A run of jobs at one moment.
#[derive(Clone, Debug)]
pub struct Scene {
    pub snapshot: JobsSnapshot,
    /// The tiles, with all their changes during the run.
    pub stage: Arc<Stage>,
    /// The state of each tile, as in [`Stage::turns`], and its capacity for each resource.
    pub nodes: Vec<(char, Vec<f64>)>,
}

impl Scene {
    /// The nodes at the moment of a snapshot.
    pub fn new(stage: &Arc<Stage>, snapshot: JobsSnapshot) -> Self {
        let mut nodes: Vec<(char, Vec<f64>)> = stage
            .amounts
            .iter()
            .map(|amounts| ('u', amounts.clone()))
            .collect();
        for (_, node, state, amounts) in stage
            .turns
            .iter()
            .take_while(|(at, ..)| *at <= micros(snapshot.at))
        {
            nodes[*node as usize] = (*state, amounts.clone());
        }
        Self {
            snapshot,
            stage: Arc::clone(stage),
            nodes,
        }
    }

    /// What jobs hold of a resource on a tile: one node, or several in a large container.
    pub fn used(&self, tile: usize, resource: usize) -> f64 {
        let nodes = self
            .snapshot
            .used
            .iter()
            .skip(tile * self.stage.each)
            .take(self.stage.each);
        nodes.map(|used| used[resource] as f64).sum::<f64>() / WHOLE as f64
    }

    /// What the page shows.
    pub fn to_json(&self) -> Json {
        let snapshot = &self.snapshot;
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
        let mut json = json!({
            "at": micros(snapshot.at),
            "time_series": self.time_series(),
            // For each resource, a letter for each tile: how much of it is in use.
            "levels": levels,
            "moves": snapshot.moves.iter().map(moved).collect::<Vec<_>>(),
        });
        if !snapshot.deals.is_empty() {
            json["intervals"] = json!(intervals(&snapshot.deals, &snapshot.refusals));
        }
        for (state, jobs) in self.jobs() {
            json[state] = jobs.into();
        }
        json
    }

    /// The run so far, as the columns that a report has.
    fn time_series(&self) -> Json {
        let JobsSnapshot {
            time_series,
            refused,
            outages,
            ..
        } = &self.snapshot;
        let column = |of: &dyn Fn(&LoadSample) -> u64| time_series.iter().map(of).collect_vec();
        let refused_by = |at| refused.partition_point(|arrived| *arrived <= at) as u64;
        let totals = &self.stage.totals;
        let shares = |of: fn(&LoadSample, usize) -> f64| {
            let used =
                |load, resource: usize| share(of(load, resource) / WHOLE as f64, totals[resource]);
            let column = |resource| {
                time_series
                    .iter()
                    .map(|load| used(load, resource))
                    .collect_vec()
            };
            (0..totals.len()).map(column).collect_vec()
        };
        json!({
            "at": column(&|load| micros(load.at)),
            "arrived": column(&|load| load.arrived),
            "running": column(&|load| load.running),
            "waiting": column(&|load| load.waiting),
            "refused": column(&|load| refused_by(load.at)),
            "outages": column(&|load| outages.partition_point(|(lost, _)| *lost <= load.at) as u64),
            "allocated": shares(|load, resource| load.allocated[resource] as f64),
            "means": {
                "allocated": shares(|load, resource| load.mean_allocated[resource]),
                "running": time_series.iter().map(|load| load.mean_running).collect_vec(),
                "waiting": time_series.iter().map(|load| load.mean_waiting).collect_vec(),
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
            abandoned,
            ..
        } = self.snapshot;
        let refused = self.snapshot.refused.len() as u64;
        let states = [
            "running", "waiting", "moving", "finished", "refused", "lost",
        ];
        states
            .into_iter()
            .zip([running, waiting, moving, finished, refused, lost])
            .chain((abandoned > 0).then_some(("abandoned", abandoned)))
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

    /// The share of each resource that jobs hold, of the peak capacity of the nodes with a limit;
    /// `None` if these have nothing of it.
    pub fn allocated(&self) -> Vec<Option<f64>> {
        let now = self.snapshot.time_series.last();
        let share = |(resource, total): (usize, &f64)| {
            let held = now.map_or(0, |load| load.allocated[resource]);
            (*total > 0.0).then(|| held as f64 / WHOLE as f64 / total)
        };
        self.stage.totals.iter().enumerate().map(share).collect()
    }

    /// What a tile has of a resource now: nothing while it is down, and infinity without a limit.
    pub fn capacity(&self, tile: usize, resource: usize) -> f64 {
        match &self.nodes[tile] {
            ('d', _) => 0.0,
            (_, has) if has[resource] > Stage::UNLIMITED => f64::INFINITY,
            (_, has) => has[resource],
        }
    }
}

fn share(used: f64, total: f64) -> f64 {
    if total > 0.0 { used / total } else { 0.0 }
}
