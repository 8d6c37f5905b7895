//! Numbers that one's own protocols and bidders record. The mean of each is a metric.

use std::collections::HashMap;
use std::io;

use huddle_problem::event::{Event, EventKind, Observer, ValueName};
use huddle_problem::metric::Better::Neither;
use huddle_problem::metric::Unit::Number;
use huddle_problem::metric::{Group, Names, Section, main};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_record::Summary;
use huddle_scenario::reading::Cursor;
use huddle_screen::console::printable;
use huddle_screen::table::Rows;
use huddle_screen::wording::amount;
use indexmap::IndexMap;
use serde::{Deserialize, Serialize};

use crate::bidders::Checksum;
use crate::views::screen::first_rows;
use crate::{Facet, FacetObserver, Keys, Presentation, Results, Shown};

/// The facet.
pub struct Recorded;

/// The names under `expect.recorded`. Only a run shows which others there are.
#[derive(Debug)]
struct Expected(Vec<String>);

/// Its key of the summary.
#[derive(Serialize, Deserialize)]
struct Means {
    recorded: IndexMap<String, f64>,
}

/// By name, the sum of the numbers and how many there were.
#[derive(Debug, Default)]
struct Sums(HashMap<ValueName, (f64, u64)>);

static METRICS: Section = Section {
    subject: "a protocol or a bidder of your own",
    is_of_all_kinds: true,
    applies: |_| true,
    names: Some(Names {
        noun: "name",
        plural: "names",
        separator: ", ",
        of: |plan| {
            let expected = plan.sections.get::<Expected>().into_iter();
            expected.flat_map(|it| &it.0).map(String::as_str).collect()
        },
    }),
    groups: &[Group {
        prefix: "recorded",
        about: "the numbers that nodes pass to `record`, by name",
        metrics: &[main(
            "*",
            "mean",
            Number,
            Neither,
            "the mean of all that have this name",
        )
        .at_least(f64::NEG_INFINITY)],
    }],
    ..Section::DEFAULT
};

impl Facet for Recorded {
    fn name(&self) -> &'static str {
        "recorded"
    }

    /// Only the run shows whether nodes record anything.
    fn is_used(&self, _: &Plan) -> bool {
        true
    }

    fn is_in(&self, summary: &Summary) -> bool {
        summary.sections.has("recorded")
    }
}

impl Keys for Recorded {
    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        if let Some(expected) = at.node.get("expect").and_then(|it| it.get("recorded")) {
            let names = expected
                .entries()
                .iter()
                .map(|(key, _)| key.text.to_string());
            plan.sections.insert(Expected(names.collect()));
        }
    }
}

impl Results for Recorded {
    fn metrics(&self) -> Option<&'static Section> {
        Some(&METRICS)
    }

    fn observer(&self, run: &Run) -> Option<Box<dyn FacetObserver>> {
        if !run.protocol.records_numbers {
            return None;
        }
        Some(Box::new(Sums::default()))
    }

    fn summarise(&self, _: &Plan, outcome: &Outcome, summary: &mut Summary) {
        if let Some(checksum) = Checksum::of(&outcome.run) {
            summary.sections.add(&checksum);
        }
        let bidders = outcome.run.plan.bidding.bidders();
        let mut all = bidders.map(|it| it.recorded()).unwrap_or_default();
        for (name, (sum, count)) in outcome.sections.get::<Sums>().iter().flat_map(|it| &it.0) {
            let both = all.entry(name.to_string()).or_default();
            *both = (both.0 + sum, both.1 + count);
        }
        if !all.is_empty() {
            let means = all
                .into_iter()
                .map(|(name, (sum, count))| (name, sum / count as f64));
            summary.sections.add(&Means {
                recorded: means.collect(),
            });
        }
    }
}

impl Presentation for Recorded {
    fn detail_rows(&self, run: &Shown, rows: &mut Rows) {
        if let Some(Means { recorded }) = run.summary.sections.get() {
            let row = |(name, mean): (&String, &f64)| {
                format!("{} {} on average", printable(name), amount(*mean))
            };
            rows.add("recorded", first_rows(recorded.iter().map(row)));
        }
    }
}

impl Observer for Sums {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        if let EventKind::Recorded { name, value } = event.kind {
            let (sum, count) = self.0.entry(name).or_default();
            *sum += value;
            *count += 1;
        }
        Ok(())
    }
}

impl FacetObserver for Sums {
    fn finish(self: Box<Self>, outcome: &mut Outcome) {
        outcome.sections.insert(*self);
    }
}
