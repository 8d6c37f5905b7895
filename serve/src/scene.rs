//! A run of jobs at one moment, for its live page and for figures: how full nodes are, and which are down.

use std::sync::Arc;

use huddle_sim::model::ContainerId;
use huddle_sim::record::jobs::{Replay, Stage};
use huddle_sim::runtime::follow::{JobsGlimpse, Move};
use huddle_sim::workload::WHOLE;
use serde_json::{Value as Json, json};

use super::micros;

/// A run of jobs at one moment.
#[derive(Clone, Debug)]
pub struct Scene {
    /// What jobs do.
    pub seen: JobsGlimpse,
    /// The nodes.
    pub stage: Arc<Stage>,
    /// The state of each node, as in [`Stage::turns`], and what it has of each resource.
    pub nodes: Vec<(char, Vec<f64>)>,
}

impl Scene {
    /// The nodes at the moment of a glimpse.
    pub fn new(stage: &Arc<Stage>, seen: JobsGlimpse) -> Self {
        let mut nodes: Vec<(char, Vec<f64>)> =
            stage.amounts.iter().map(|amounts| ('u', amounts.clone())).collect();
        for (_, node, state, amounts) in stage.turns.iter().take_while(|(at, ..)| *at <= micros(seen.at)) {
            nodes[*node as usize] = (*state, amounts.clone());
        }
        Self { seen, stage: Arc::clone(stage), nodes }
    }

    /// What jobs hold of a resource on a node.
    pub fn used(&self, node: usize, resource: usize) -> f64 {
        self.seen.used[node][resource] as f64 / WHOLE as f64
    }

    /// What the page shows.
    pub fn picture(&self) -> Json {
        let seen = &self.seen;
        let is_drawn = self.stage.each == 1;
        let letter = |node: usize, resource: usize| {
            let has = self.nodes[node].1[resource];
            Replay::letter(if has == 0.0 { 0.0 } else { self.used(node, resource) / has })
        };
        let levels = |resource| (0..self.nodes.len()).map(|node| letter(node, resource)).collect();
        let levels: Vec<String> = (0..self.stage.resources.len()).filter(|_| is_drawn).map(levels).collect();
        let tile = |node: ContainerId| node.index() / self.stage.each;
        let moved = |it: &Move| {
            (it.job, it.kind, micros(it.lost), it.settled.map(micros), tile(it.from), it.to.map(tile))
        };
        let mut picture = json!({
            "at": micros(seen.at),
            "arrived": seen.arrived,
            "messages": seen.messages,
            "outages": seen.outages.len(),
            // For each resource, a letter for each node: how much of it is in use. Empty if there are too many nodes.
            "levels": levels,
            "allocated": self.allocated(),
            // Job, kind, when it lost its node, when it ran again or was given up, where it was, where it is.
            "moves": seen.moves.iter().map(moved).collect::<Vec<_>>(),
        });
        self.jobs().for_each(|(state, jobs)| picture[state] = jobs.into());
        picture
    }

    /// How many jobs are in each state.
    pub fn jobs(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let JobsGlimpse { running, waiting, moving, finished, refused, lost, .. } = self.seen;
        let states = ["running", "waiting", "moving", "finished", "refused", "lost"];
        states.into_iter().zip([running, waiting, moving, finished, refused, lost])
    }

    /// How many nodes are up, drained and down.
    pub fn states(&self) -> [(&'static str, usize); 3] {
        let count = |state| self.nodes.iter().filter(|(other, _)| *other == state).count();
        [("up", count('u')), ("drained", count('c')), ("down", count('d'))]
    }

    /// The share of each resource that jobs hold, of the most that each node has at any time.
    pub fn allocated(&self) -> Vec<f64> {
        let share = |resource: usize| {
            let mut most: Vec<f64> = self.stage.amounts.iter().map(|amounts| amounts[resource]).collect();
            for (_, node, _, amounts) in &self.stage.turns {
                most[*node as usize] = amounts[resource].max(most[*node as usize]);
            }
            let used: f64 = (0..self.seen.used.len()).map(|node| self.used(node, resource)).sum();
            let total: f64 = most.iter().sum();
            if total > 0.0 { used / total } else { 0.0 }
        };
        (0..self.stage.resources.len()).map(share).collect()
    }
}
