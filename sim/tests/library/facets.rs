//! A facet from outside the core: a toll on every message, with one key and one metric.

use std::fs;
use std::io;
use std::sync::Arc;

use huddle_sim::Registry;
use huddle_sim::event::{Event, EventKind, Observer};
use huddle_sim::facets::{AddedKey, Facet, FacetObserver, Keys, Presentation, Results};
use huddle_sim::metric::{self, Better, Group, Unit};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Plan, RecordLevel};
use huddle_sim::record::{Measured, Summary};
use huddle_sim::recorder::Recorder;
use huddle_sim::results::expectation::Judge;
use huddle_sim::results::experiment::{self, Runner, StoredStudy, StudySummary, read_study};
use huddle_sim::results::summarise;
use huddle_sim::run::Run;
use huddle_sim::runtime::Control;
use huddle_sim::scenario::format::shape::Form;
use huddle_sim::scenario::reading::Cursor;
use huddle_sim::scenario::{Overrides, load_text};
use serde::{Deserialize, Serialize};

struct Tolls;

/// The facet's section of a plan: what one message costs.
#[derive(Clone, Copy, Debug)]
struct Rate(f64);

/// Its section of an outcome and of a summary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Paid {
    tolls_paid: f64,
}

static METRICS: metric::Section = metric::Section {
    subject: "tolls",
    applies: |plan| Tolls.is_used(plan),
    groups: &[Group {
        prefix: "",
        about: "",
        metrics: &[metric::main(
            "tolls_paid",
            "tolls paid",
            Unit::Credits,
            Better::Less,
            "what all messages cost",
        )],
    }],
    ..metric::Section::DEFAULT
};

impl Facet for Tolls {
    fn name(&self) -> &'static str {
        "tolls"
    }

    fn is_used(&self, plan: &Plan) -> bool {
        plan.sections.get::<Rate>().is_some()
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("tolls_paid")
    }
}

impl Keys for Tolls {
    fn keys(&self) -> &'static [AddedKey] {
        const TOLL: AddedKey = AddedKey {
            section: "network",
            after: "latency",
            key: Form::Number(0.0, 100.0).named("toll", "what one message costs"),
        };
        &[TOLL]
    }

    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        let rate = at.optional("network", |at| at.optional("toll", Cursor::number));
        if let Some(rate) = rate {
            plan.sections.insert(Rate(rate));
        }
    }
}

impl Results for Tolls {
    fn metrics(&self) -> Option<&'static metric::Section> {
        Some(&METRICS)
    }

    fn observer(&self, run: &Run) -> Option<Box<dyn FacetObserver>> {
        Some(Box::new(Booth {
            rate: *run.plan.sections.get()?,
            paid: Paid::default(),
        }))
    }

    fn summarise(&self, _: &Plan, outcome: &Outcome, summary: &mut Summary) {
        if let Some(paid) = outcome.sections.get::<Paid>() {
            summary.sections.add(paid);
        }
    }
}

impl Presentation for Tolls {}

struct Booth {
    rate: Rate,
    paid: Paid,
}

impl Observer for Booth {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if matches!(event.kind, EventKind::Sent { .. }) {
            self.paid.tolls_paid += self.rate.0;
        }
        Ok(())
    }
}

impl FacetObserver for Booth {
    fn finish(self: Box<Self>, outcome: &mut Outcome) {
        outcome.sections.insert(self.paid);
    }
}

const PAIR: &str = "\
version: 1
name: pair
container: {nodes: {A: {type: a}, B: {type: a}}, edges: [[A, B]]}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
";

fn registry() -> Registry {
    let mut registry = Registry::default();
    registry.register_facet(&Tolls);
    registry
}

fn load(registry: &Registry, more: &str) -> Result<Plan, String> {
    let text = format!("{PAIR}{more}");
    let overrides = Overrides::default();
    load_text(&text, "pair.yaml".as_ref(), &overrides, &registry.specs())
        .map_err(|found| found.to_string())
}

fn summary(more: &str) -> Summary {
    let registry = registry();
    let plan = load(&registry, more).unwrap();
    let outcome = registry.run(&plan, 0, None, &Control::default()).unwrap();
    summarise(&plan, 0, &outcome, Measured::default())
}

#[test]
fn its_metric_is_in_the_summary_of_the_runs_that_have_its_key() {
    let charged = serde_json::to_value(summary("network: {toll: 0.5}")).unwrap();
    let messages = charged["messages"].as_f64().unwrap();
    assert!(messages > 0.0);
    assert_eq!(charged["tolls_paid"], messages / 2.0);
    assert_eq!(charged["stitching"]["x"], "A");
    assert!(!summary("").sections.has("tolls_paid"));
}

#[test]
fn its_key_is_checked_as_it_is_declared_and_is_unknown_without_it() {
    let found = load(&registry(), "network: {toll: -1}").unwrap_err();
    assert!(
        found.contains("network.toll: found the integer `-1`"),
        "{found}"
    );
    let found = load(&Registry::default(), "network: {toll: 1}").unwrap_err();
    assert!(found.contains("unknown key `toll`"), "{found}");
}

#[test]
fn its_metric_can_be_expected() {
    let is_met = |bounds: &str| {
        let more = format!("network: {{toll: 3}}\nexpect: {{tolls_paid: {bounds}}}");
        let judged = summary(&more).expectations;
        assert_eq!(judged[0].name, "tolls_paid");
        judged[0].ok
    };
    assert!(is_met("{at_least: 3}"));
    assert!(!is_met("{at_most: 2}"));
}

#[test]
fn its_section_is_read_back_from_the_folder_of_a_run() {
    let registry = registry();
    let plan = load(&registry, "network: {toll: 2}").unwrap();
    let output = tempfile::tempdir().unwrap();
    let control = Control::default();
    let recorder = Recorder::new(&registry, &control, output.path(), RecordLevel::Events);
    let run = registry.resolve(&plan, 0).unwrap();
    let finished = recorder.run(run, &Arc::new(Judge::new(&plan))).unwrap();
    let saved = finished.save().unwrap();

    let read = Summary::read(&saved.folder).unwrap();
    let tolls_paid = 2.0 * read.messages as f64;
    assert_eq!(read.sections.get(), Some(Paid { tolls_paid }));
    assert_eq!(read.sections, saved.summary.sections);
    let page = fs::read_to_string(saved.report.unwrap()).unwrap();
    assert!(page.contains(r#""name":"tolls paid""#));
}

#[test]
fn a_sweep_varies_its_key_and_has_a_column_for_its_metric() {
    let place = tempfile::tempdir().unwrap();
    let folder = place.path();
    let study =
        "{version: 1, name: tolls, scenario: pair.yaml, vary: {network.toll: [1, 4]}, seeds: 1}";
    fs::write(folder.join("pair.yaml"), PAIR).unwrap();
    fs::write(folder.join("study.yaml"), study).unwrap();
    let study = read_study(&folder.join("study.yaml")).unwrap();
    let registry = registry();
    let runner = Runner::new(study, "vary", &registry, None).unwrap();
    let run = |run| runner.run(run, &Control::default()).unwrap().unwrap();
    let runs = (0..2).map(run).map(Ok::<_, std::io::Error>);
    let results =
        experiment::Results::of(&runner.study, runs, StudySummary::default(), Some(folder));
    let results = results.unwrap();
    results.write(folder).unwrap();

    let variants = &results.summary.variants;
    let messages = variants[0].mean("messages").unwrap();
    assert_eq!(variants[0].mean("tolls_paid"), Some(messages));
    assert_eq!(variants[1].mean("tolls_paid"), Some(4.0 * messages));
    assert_eq!(
        results.summary.means_table(false).rows[0],
        ["toll", "tolls paid"]
    );
    let stored = StoredStudy::read(folder, registry.facets(), 2).unwrap();
    let column = stored.metrics.iter().position(|key| key == "tolls_paid");
    assert_eq!(stored.runs[1].values[column.unwrap()], Some(4.0 * messages));
}

#[test]
fn the_sections_that_a_run_lacks_are_empty() {
    let registry = Registry::default();
    let plan = load(&registry, "").unwrap();
    let mut outcome = registry.run(&plan, 0, None, &Control::default()).unwrap();
    assert!(outcome.jobs.is_none() && outcome.jobs().jobs.is_empty());
    assert_eq!(summary("").jobs().counts.arrived, 0);
    outcome.request = None;
    assert_eq!(outcome.stitching().stitches().count(), 0);
    assert!(Summary::default().request().stitching.is_empty());
}
