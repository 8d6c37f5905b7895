//! The protocols for one kind of work, by name.

use std::collections::BTreeMap;
use std::sync::Arc;

use huddle_problem::parameter::{StrategySpec, WorkKinds};
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_runtime::{RuntimeError, Unsupported};
use itertools::Itertools;

use crate::Describe;

/// One protocol for one kind of work. `M` is what builds such protocols.
pub struct Entry<M> {
    /// Its name and parameters.
    pub spec: StrategySpec,
    /// What else it says about itself.
    pub description: Arc<dyn Describe>,
    /// Builds it for a run.
    pub maker: M,
}

/// The description of a protocol that has nothing to add to its spec.
struct Undescribed;

impl Describe for Undescribed {}

impl<M> Entry<M> {
    /// A protocol that has nothing to add to its spec.
    pub fn new(spec: StrategySpec, maker: M) -> Self {
        Self {
            spec,
            description: Arc::new(Undescribed),
            maker,
        }
    }

    /// The same protocol with a description.
    #[must_use]
    pub fn described(self, description: impl Describe + 'static) -> Self {
        Self {
            description: Arc::new(description),
            ..self
        }
    }

    /// Samples the faults of a plan that the protocol supports, and asks the protocol about itself.
    ///
    /// # Errors
    /// If the faults are impossible.
    pub fn resolve(&self, plan: &Plan, seed: u64) -> Result<Run, RuntimeError> {
        let mut run = Run::new(plan, seed)?;
        self.description.complete(&mut run.plan);
        run.protocol = self.description.characteristics(&run);
        run.protocol.records_prices = self.description.records_prices();
        run.protocol.records_numbers = self.description.records_numbers();
        run.protocol.one_outcome = self.spec.one_outcome;
        Ok(run)
    }
}

/// The protocols for one kind of work.
pub struct Table<M> {
    kind: WorkKinds,
    entries: BTreeMap<String, Entry<M>>,
}

impl<M> Table<M> {
    /// A table with these protocols.
    pub fn new(kind: WorkKinds, entries: impl IntoIterator<Item = Entry<M>>) -> Self {
        let mut table = Self {
            kind,
            entries: BTreeMap::new(),
        };
        for entry in entries {
            table.add(entry);
        }
        table
    }

    /// Adds a protocol, or replaces the one of its name. Its spec is then one for this kind of work.
    pub fn add(&mut self, mut entry: Entry<M>) {
        entry.spec.takes = self.kind;
        self.entries.insert(entry.spec.name.clone(), entry);
    }

    /// Replaces the description of a protocol, if there is one of this name.
    pub fn describe(&mut self, name: &str, description: &Arc<dyn Describe>) {
        if let Some(entry) = self.entries.get_mut(name) {
            entry.description = Arc::clone(description);
        }
    }

    /// The specs of its protocols, sorted by name.
    pub fn specs(&self) -> impl Iterator<Item = &StrategySpec> + Clone {
        self.entries.values().map(|entry| &entry.spec)
    }

    /// The names of its protocols that have a capability, sorted.
    pub fn able_to(&self, capability: impl Fn(&dyn Describe) -> bool) -> Vec<&str> {
        let entries = self.entries.values();
        let able = entries.filter(|entry| capability(&*entry.description));
        able.map(|entry| &*entry.spec.name).collect()
    }

    /// The protocol that a plan names.
    ///
    /// # Errors
    /// If there is none of that name.
    pub fn entry(&self, plan: &Plan) -> Result<&Entry<M>, Unsupported> {
        let name = &plan.bidding.strategy;
        let unknown = || Unsupported::UnknownStrategy {
            strategy: name.clone(),
            work: self.kind.noun(),
            able: self.entries.keys().map(|it| format!("`{it}`")).join(", "),
        };
        self.entries.get(name).ok_or_else(unknown)
    }
}
