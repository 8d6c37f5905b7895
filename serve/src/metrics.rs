//! The metrics of all runs that were started from the page, in the OpenMetrics text format, for
//! Prometheus and Grafana.
//!
//! `docs/reference/output.md` lists the metrics. A run has the labels `scenario`, `strategy` and `seed`.

use std::collections::HashSet;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use huddle_sim::facets::Facets;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::info::Info;
use prometheus_client::registry::{Registry, Unit};
use serde_json::{Value as Json, json};

use super::run_handle::RunHandle;
use super::run_status::Phase;
use super::scene::Scene;

/// The media type of the response. Prometheus asks for this format first.
pub const CONTENT_TYPE: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Limits the cardinality: with more nodes times resources, nodes have no series of their own.
const MAX_NODE_SERIES: usize = 5_000;

type Labels = Vec<(&'static str, String)>;
type FloatGauge = Gauge<f64, AtomicU64>;

#[derive(Default)]
struct Metrics {
    runs: Family<Labels, Gauge>,
    time: Family<Labels, FloatGauge>,
    messages: Family<Labels, Counter>,
    agreement: Family<Labels, FloatGauge>,
    jobs: Family<Labels, Gauge>,
    interruptions: Family<Labels, Counter>,
    nodes: Family<Labels, Gauge>,
    allocated: Family<Labels, FloatGauge>,
    node_allocated: Family<Labels, FloatGauge>,
    node_capacity: Family<Labels, FloatGauge>,
}

/// The text for these runs, the oldest first. Of several runs with the same labels, only the last
/// one counts.
///
/// # Errors
/// Never: text can always be written.
pub fn text(runs: &[Arc<RunHandle>]) -> Result<String, fmt::Error> {
    let metrics = Metrics::default();
    let mut seen = HashSet::new();
    let label = |name, value: &Json| (name, value.as_str().unwrap_or_default().to_owned());
    // A phase without runs has the value 0, so that queries for it have an answer.
    for phase in [
        Phase::Running,
        Phase::Paused,
        Phase::Recording,
        Phase::Recorded,
        Phase::Failed,
    ] {
        let count = runs
            .iter()
            .filter(|run| run.status().phase == phase)
            .count();
        metrics
            .runs
            .get_or_create(&vec![label("phase", &json!(phase))])
            .set(count as i64);
    }
    for run in runs.iter().rev() {
        let status = run.status();
        let labels = ["scenario", "strategy", "seed"]
            .map(|name| label(name, &run.about[name]))
            .to_vec();
        if !seen.insert(labels.clone()) {
            continue;
        }
        if let Some(scene) = &status.scene {
            metrics.add_jobs(&labels, scene);
        }
        if let Some(now) = &status.now {
            metrics.time.get_or_create(&labels).set(now.at as f64 / 1e6);
            metrics.messages.get_or_create(&labels).inc_by(now.sent);
            if let Some(agreement) = now.agreement {
                metrics.agreement.get_or_create(&labels).set(agreement);
            }
        }
    }
    let mut text = String::new();
    encode(&mut text, &metrics.register())?;
    Ok(text)
}

impl Metrics {
    fn add_jobs(&self, labels: &Labels, scene: &Scene) {
        let with = |more: &[(&'static str, &str)]| -> Labels {
            let more = more
                .iter()
                .map(|(name, value)| (*name, (*value).to_owned()));
            labels.iter().cloned().chain(more).collect()
        };
        let snapshot = &scene.snapshot;
        let stage = &scene.stage;
        self.time
            .get_or_create(labels)
            .set(snapshot.at as f64 / 1e9);
        self.messages
            .get_or_create(labels)
            .inc_by(snapshot.messages);
        self.interruptions
            .get_or_create(labels)
            .inc_by(snapshot.outages.len() as u64);
        for (state, jobs) in scene.jobs() {
            self.jobs
                .get_or_create(&with(&[("state", state)]))
                .set(jobs as i64);
        }
        // In a large container, only groups of nodes are known.
        for (state, count) in scene.states().into_iter().filter(|_| stage.each == 1) {
            self.nodes
                .get_or_create(&with(&[("state", state)]))
                .set(count as i64);
        }
        for (resource, share) in stage.resources.iter().zip(scene.allocated()) {
            if let Some(share) = share {
                self.allocated
                    .get_or_create(&with(&[("resource", resource)]))
                    .set(share);
            }
        }
        if scene.nodes.len() * stage.resources.len() > MAX_NODE_SERIES {
            return;
        }
        for (node, name) in stage.names.iter().enumerate() {
            for (position, resource) in stage.resources.iter().enumerate() {
                let labels = with(&[("node", name), ("resource", resource)]);
                self.node_allocated
                    .get_or_create(&labels)
                    .set(scene.used(node, position));
                self.node_capacity
                    .get_or_create(&labels)
                    .set(scene.capacity(node, position));
            }
        }
    }

    fn register(self) -> Registry {
        let mut registry = Registry::with_prefix("huddle");
        registry.register(
            "build",
            "The server",
            Info::new(vec![("version", env!("CARGO_PKG_VERSION"))]),
        );
        registry.register(
            "runs",
            "Runs in progress and the last ones that ended, by phase",
            self.runs,
        );
        registry.register_with_unit(
            "simulated_time",
            "How far the run is",
            Unit::Seconds,
            self.time,
        );
        let about = |key: &str| {
            Facets::default()
                .metrics()
                .find(key)
                .map_or("", |metric| metric.about)
        };
        registry.register("messages", about("messages"), self.messages);
        let ratio = || Unit::Other("ratio".to_owned());
        registry.register_with_unit("agreement", about("agreement"), ratio(), self.agreement);
        registry.register(
            "jobs",
            "Jobs that have arrived, by what became of them so far",
            self.jobs,
        );
        registry.register(
            "interruptions",
            about("disturbed.interrupted"),
            self.interruptions,
        );
        registry.register(
            "nodes",
            "Container nodes that are up, drained or down",
            self.nodes,
        );
        let held = "What jobs hold now, as a share of the peak capacity of the nodes with a limit";
        registry.register_with_unit("allocated", held, ratio(), self.allocated);
        registry.register(
            "node_allocated",
            "What jobs hold of a resource on a node",
            self.node_allocated,
        );
        registry.register(
            "node_capacity",
            "The capacity of a node for a resource; 0 while it is down or drained",
            self.node_capacity,
        );
        registry
    }
}
