//! What a scenario may use beyond the core: strategies, and the keys and metrics of facets.
//!
//! ```text
//! Keys of each facet ──▶ Format ──┬──▶ Specs ──▶ load
//!                    strategies ──╯
//! ```

use std::sync::LazyLock;

use huddle_problem::metric::Catalogue;
use huddle_problem::model::bidder::BidderSpec;
use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::Plan;
use huddle_problem::sections::Sections;
use itertools::Itertools;

use crate::format::shape::{Form, Key, Rule, Section};
use crate::schema::reader::Cursor;
use crate::schema::{self, expect};
use crate::strategy_file::Unavailable;
use crate::tree::Node;

/// The keys that a facet adds to scenarios.
pub trait Keys: Sync {
    /// Their declarations. The reader, the JSON Schema and the reference page follow from these.
    fn keys(&self) -> &'static [AddedKey] {
        &[]
    }

    /// Which keys at the top level go together.
    fn rules(&self) -> &'static [Rule] {
        &[]
    }

    /// The key with which a scenario is one of jobs, even without a `workload`.
    fn key_of_jobs(&self) -> Option<&'static str> {
        None
    }

    /// Reads its keys into the plan, usually as one of its sections. This is called for every
    /// scenario; `at` is the whole of it.
    ///
    /// The plan of a request is complete but for its container, which `at` has, and its
    /// expectations. That of jobs only has its network, its limits and its workload. Where the
    /// scenario has mistakes, the plan has defaults.
    fn read_keys(&self, _at: &Cursor, _plan: &mut Plan) {}

    /// Whether something under its keys is drawn with the seed of the container.
    fn uses_container_seed(&self, _scenario: &Node) -> bool {
        false
    }
}

/// A key of a facet, and where it stands.
#[derive(Clone, Copy, Debug)]
pub struct AddedKey {
    /// The section at the top level that gets it, such as `bidding`; empty for the scenario itself.
    pub section: &'static str,
    /// The key that it follows on the reference page. If there is no such key, it comes last.
    pub after: &'static str,
    /// Its declaration.
    pub key: Key,
}

/// The format of scenarios with some facets.
pub struct Format {
    /// The whole scenario.
    pub scenario: &'static Section,
    /// The metrics that `expect` may name.
    pub metrics: &'static Catalogue,
    pub(crate) facets: Vec<&'static dyn Keys>,
}

impl Format {
    /// Adds the keys of facets and their metrics to those of the core. The declarations are never
    /// freed, so a program makes each format once.
    pub fn new(facets: Vec<&'static dyn Keys>, metrics: &'static Catalogue) -> Self {
        let core = *schema::FORM.section();
        let mut keys = core.keys.to_vec();
        for added in facets.iter().flat_map(|facet| facet.keys()) {
            match keys.iter_mut().find(|key| key.name == added.section) {
                Some(parent) => {
                    let mut section = *parent.form.section();
                    let mut keys = section.keys.to_vec();
                    added.insert_into(&mut keys);
                    section.keys = keys.leak();
                    parent.form = Form::Section(Box::leak(Box::new(section)));
                }
                None => added.insert_into(&mut keys),
            }
        }
        for key in keys.iter_mut().filter(|key| key.name == "expect") {
            key.form = expect::form(metrics);
        }
        let scenario = Section {
            keys: keys.leak(),
            rules: schema::rules(&facets).leak(),
            ..core
        };
        Self {
            scenario: Box::leak(Box::new(scenario)),
            metrics,
            facets,
        }
    }
}

impl AddedKey {
    fn insert_into(&self, keys: &mut Vec<Key>) {
        let before = keys.iter().position(|key| key.name == self.after);
        keys.insert(before.map_or(keys.len(), |before| before + 1), self.key);
    }
}

/// All that reading a scenario needs to know.
#[derive(Clone)]
pub struct Specs {
    /// The strategies that scenarios may name, for all kinds of work, sorted by name.
    pub strategies: Vec<StrategySpec>,
    /// The bidders that they may name.
    pub bidders: Vec<BidderSpec>,
    /// The classes that they name, but that cannot be loaded.
    pub unavailable: Vec<Unavailable>,
    /// The keys that they may have.
    pub format: &'static Format,
    /// The sections that every plan starts with.
    pub sections: Sections,
}

impl Default for Specs {
    /// No strategies and no facets.
    fn default() -> Self {
        static METRICS: LazyLock<Catalogue> = LazyLock::new(|| Catalogue::new(Vec::new()));
        static FORMAT: LazyLock<Format> = LazyLock::new(|| Format::new(Vec::new(), &METRICS));
        Self {
            strategies: Vec::new(),
            bidders: Vec::new(),
            unavailable: Vec::new(),
            format: &FORMAT,
            sections: Sections::default(),
        }
    }
}

impl Specs {
    /// The strategies for one kind of work.
    pub fn of(&self, kind: WorkKinds) -> impl Iterator<Item = &StrategySpec> + Clone {
        self.strategies.iter().filter(move |it| it.takes == kind)
    }

    /// One strategy for each name, for whoever does not know the kind of work yet.
    pub fn by_name(&self) -> Vec<StrategySpec> {
        by_name(&self.strategies)
    }

    /// The kinds of work that have a strategy of this name, in words: `jobs or a mission`.
    pub fn work_of(&self, name: &str) -> Option<String> {
        work_of(name, &self.strategies)
    }
}

/// Joins the strategies that have the same name, with all their parameters.
pub(crate) fn by_name(strategies: &[StrategySpec]) -> Vec<StrategySpec> {
    let mut joined: Vec<StrategySpec> = Vec::new();
    for spec in strategies {
        let Some(first) = joined.iter_mut().find(|first| first.name == spec.name) else {
            joined.push(spec.clone());
            continue;
        };
        if first.summary != spec.summary {
            first.summary += &format!(". For {}: {}", spec.takes.noun(), spec.summary);
        }
        for parameter in &spec.parameters {
            if first.parameter(parameter.name).is_none() {
                first.parameters.push(parameter.clone());
            }
        }
    }
    joined
}

pub(crate) fn work_of(name: &str, strategies: &[StrategySpec]) -> Option<String> {
    let namesakes = strategies.iter().filter(|spec| spec.name == name);
    let kinds = namesakes.map(|spec| spec.takes.noun()).join(" or ");
    (!kinds.is_empty()).then_some(kinds)
}
