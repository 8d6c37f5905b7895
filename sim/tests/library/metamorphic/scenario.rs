//! A scenario that can be changed, and the results of its run in one form for all kinds of work.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use huddle_sim::missions::log::MissionLog;
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{MILLISECOND, Nanos, Plan};
use huddle_sim::workload::outcome::JobState;
use itertools::Itertools;
use serde_json::{Value, json};

use super::Checked;
use crate::support::{outcome, plan_of_text, summed_up};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Work {
    Request,
    Routes,
    Jobs,
    Mission,
}

#[derive(Clone)]
pub struct Scenario {
    pub work: Work,
    pub keys: Value,
}

impl Scenario {
    /// The names of the container nodes, in the order of their ids.
    pub fn nodes(&self) -> Vec<String> {
        names(&self.keys["container"]["nodes"])
    }

    /// Adds a link.
    pub fn link(&mut self, one: &str, other: &str) {
        let edges = self.keys["container"]["edges"].as_array_mut();
        edges.expect("edges are listed").push(json!([one, other]));
    }

    /// Adds the scenario to a failure.
    pub fn blame(&self, checked: Checked) -> Checked {
        checked.map_err(|problem| format!("{problem}\n{self}"))
    }

    pub fn run(&self) -> Results {
        let plan = plan_of_text("metamorphic", &self.to_string());
        let outcome = outcome(&plan, None);
        let summary = summed_up(&plan, &outcome);
        let mut results = Results {
            summary: json!(summary),
            ..Results::default()
        };
        match self.work {
            Work::Request | Work::Routes => {
                results.holders = summary.request().stitching.clone().into_iter().collect();
                results.done = results.holders.keys().cloned().collect();
            }
            Work::Jobs => results.add_jobs(&plan, &outcome),
            Work::Mission => results.add_visits(&plan, &outcome),
        }
        results
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (key, value) in self.keys.as_object().expect("a scenario is a mapping") {
            writeln!(formatter, "{key}: {value}")?;
        }
        Ok(())
    }
}

/// The keys of a mapping.
pub fn names(mapping: &Value) -> Vec<String> {
    let entries = mapping.as_object().into_iter().flatten();
    entries.map(|(name, _)| name.clone()).collect()
}

/// What became of the items of work: request nodes, tasks or jobs, by name.
#[derive(Default)]
pub struct Results {
    pub summary: Value,
    /// Those that are stitched, done, finished or running at the end.
    pub done: BTreeSet<String>,
    /// The nodes that have each, or had it last.
    pub holders: BTreeMap<String, String>,
    /// When a task of a mission was done, or for how long a job waited for its last start.
    pub times_ms: BTreeMap<String, f64>,
    /// Each job that was preempted, as often as it was.
    pub preempted: Vec<String>,
    /// In a market, the payments that were agreed, by job, number of its start, and node.
    pub payments: BTreeMap<String, f64>,
}

impl Results {
    pub fn verdict(&self) -> &str {
        self.summary["verdict"].as_str().expect("runs have one")
    }

    /// A metric by its dotted key; `None` if the run lacks it.
    pub fn metric(&self, key: &str) -> Option<f64> {
        let steps = key.split('.');
        steps
            .fold(&self.summary, |value, step| &value[step])
            .as_f64()
    }

    fn add_jobs(&mut self, plan: &Plan, outcome: &Outcome) {
        let kinds = &plan.workload().expect("the plan has jobs").kinds;
        let mut arrived = vec![0; kinds.len()];
        let mut names = Vec::new();
        for record in &outcome.jobs().jobs {
            let kind = record.job.kind as usize;
            arrived[kind] += 1;
            let name = format!("{}#{}", kinds[kind].name, arrived[kind]);
            if matches!(record.state, JobState::Running | JobState::Finished) {
                self.done.insert(name.clone());
            }
            if let Some(started) = record.started {
                let nodes = record.places.iter().map(|place| place.node);
                let mut nodes = nodes.map(|node| plan.instance.container.name(node));
                self.holders.insert(name.clone(), nodes.join(" "));
                let wait = milliseconds(started - record.job.arrives);
                self.times_ms.insert(name.clone(), wait);
            }
            names.push(name);
        }
        let executions = outcome.jobs().executions().sorted_by_key(|it| it.started);
        let mut starts = vec![0; names.len()];
        for execution in executions {
            let job = execution.job as usize;
            starts[job] += 1;
            for share in execution.deal.iter().flat_map(|deal| &deal.shares) {
                let node = plan.instance.container.name(share.node);
                let key = format!("{}, start {}, {node}", names[job], starts[job]);
                self.payments.insert(key, share.payment.to_f64());
            }
        }
        let preempted = outcome.jobs().interrupted.iter();
        let preempted = preempted.filter(|execution| execution.is_preempted);
        self.preempted = preempted
            .map(|execution| names[execution.job as usize].clone())
            .sorted()
            .collect();
    }

    fn add_visits(&mut self, plan: &Plan, outcome: &Outcome) {
        let log: &MissionLog = outcome.sections.get().expect("it is a mission");
        for (task, visits) in log.done().into_group_map_by(|visit| visit.task) {
            let name = plan.instance.request.name(task).to_owned();
            let robots = visits.iter().map(|visit| visit.robot).sorted();
            let mut robots = robots.map(|robot| plan.instance.container.name(robot));
            self.done.insert(name.clone());
            self.holders.insert(name.clone(), robots.join(" "));
            self.times_ms.insert(name, milliseconds(visits[0].ended));
        }
    }
}

fn milliseconds(time: Nanos) -> f64 {
    time as f64 / MILLISECOND as f64
}
