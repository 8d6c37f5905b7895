//! What a scenario may use beyond the core: strategies, and the keys and metrics of facets.
//!
//! ```text
//! Keys of each facet ──▶ Format ──┬──▶ Specs ──▶ load
//!                    strategies ──╯
//! ```

use std::ops::Deref;
use std::sync::LazyLock;

use huddle_problem::metric::Catalogue;
use huddle_problem::parameter::StrategySpec;
use huddle_problem::plan::Plan;
use huddle_problem::sections::Sections;

use crate::format::shape::{Form, Key, Rule, Section};
use crate::schema::reader::Cursor;
use crate::schema::{self, expect};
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

    /// The key with which nodes carry the request out in a [world](huddle_problem::plan::Work::has_world).
    /// They move there, so `container.range` links all of them.
    fn key_of_world(&self) -> Option<&'static str> {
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

/// All that reading a scenario needs to know. It can be used as the list of its strategies.
#[derive(Clone)]
pub struct Specs {
    /// The strategies that scenarios may name.
    pub strategies: Vec<StrategySpec>,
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
            format: &FORMAT,
            sections: Sections::default(),
        }
    }
}

impl Deref for Specs {
    type Target = [StrategySpec];

    fn deref(&self) -> &[StrategySpec] {
        &self.strategies
    }
}

impl IntoIterator for Specs {
    type Item = StrategySpec;
    type IntoIter = std::vec::IntoIter<StrategySpec>;

    fn into_iter(self) -> Self::IntoIter {
        self.strategies.into_iter()
    }
}
