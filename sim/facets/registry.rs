//! The strategies and the facets of a program, put together.

use std::io;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use huddle_problem::event::{Event, Observer};
use huddle_problem::model::ContainerId;
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::Plan;
use huddle_problem::run::Run;
use huddle_problem::sections::Sections;
use huddle_runtime::schedule::Replay;
use huddle_runtime::{Control, RuntimeError};
use huddle_scenario::Specs;

use crate::{Facet, FacetObserver, Facets};

/// A [`huddle_strategies::Registry`], whose methods it has, with facets. By default, it has everything
/// that comes with Huddle.
pub struct Registry {
    strategies: huddle_strategies::Registry,
    facets: Facets,
}

impl Default for Registry {
    fn default() -> Self {
        let mut registry = Self {
            strategies: huddle_strategies::Registry::default(),
            facets: Facets::default(),
        };
        for facet in registry.facets.all() {
            registry.register_extension_of(facet);
        }
        registry
    }
}

impl Registry {
    /// Adds a facet after all others. Plans that are read with [`specs`](Self::specs) from then on
    /// can use it.
    pub fn register_facet(&mut self, facet: &'static dyn Facet) {
        self.facets = self.facets.with(facet);
        self.register_extension_of(facet);
    }

    fn register_extension_of(&mut self, facet: &dyn Facet) {
        facet.register_strategies(&mut self.strategies);
        if let Some(extension) = facet.extension() {
            self.strategies.register_extension(facet.name(), extension);
        }
    }

    /// Its facets.
    pub fn facets(&self) -> Facets {
        self.facets
    }

    /// What scenarios may use: its strategies, sorted by name, and the keys of its facets.
    pub fn specs(&self) -> Specs {
        let mut sections = Sections::default();
        sections.insert(self.facets);
        Specs {
            strategies: self.strategies.specs(),
            format: self.facets.format(),
            sections,
        }
    }

    /// Runs a plan once, with the strategy and the runtime that it names. Its facets observe the
    /// run, too.
    ///
    /// # Errors
    /// As [`huddle_strategies::Registry::run`].
    pub fn run(
        &self,
        plan: &Plan,
        seed: u64,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        self.execute(&self.resolve(plan, seed)?, observer, control)
    }

    /// The same for a run that this registry has resolved.
    ///
    /// # Errors
    /// As [`huddle_strategies::Registry::execute`].
    pub fn execute(
        &self,
        run: &Arc<Run>,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        observed(run, observer, |observer| {
            self.strategies.execute(run, observer, control)
        })
    }

    /// Replays a schedule on a plan, in the same way.
    ///
    /// # Errors
    /// As [`huddle_strategies::Registry::replay`].
    pub fn replay(
        &self,
        plan: &Plan,
        schedule: &Replay,
        observer: Option<&mut dyn Observer>,
        control: &Control,
    ) -> Result<Outcome, RuntimeError> {
        let run = self.resolve(plan, plan.run.seed)?;
        observed(&run, observer, |observer| {
            self.strategies.replay(plan, schedule, observer, control)
        })
    }
}

/// Passes the events of a run to the observers of its facets, and to that of the caller.
fn observed(
    run: &Run,
    observer: Option<&mut dyn Observer>,
    execute: impl FnOnce(Option<&mut dyn Observer>) -> Result<Outcome, RuntimeError>,
) -> Result<Outcome, RuntimeError> {
    let observers = Facets::used_by(&run.plan).filter_map(|facet| facet.observer(run));
    let mut observers = Observers(observers.collect());
    if observers.0.is_empty() {
        // A run that nobody observes makes no events.
        return execute(observer);
    }
    let mut outcome = execute(Some(&mut (&mut observers, observer)))?;
    for observer in observers.0 {
        observer.finish(&mut outcome);
    }
    Ok(outcome)
}

struct Observers(Vec<Box<dyn FacetObserver>>);

impl Observer for Observers {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        self.0.iter_mut().try_for_each(|one| one.observe(event))
    }

    fn wants(&self, node: ContainerId) -> bool {
        self.0.iter().any(|one| one.wants(node))
    }
}

impl Deref for Registry {
    type Target = huddle_strategies::Registry;

    fn deref(&self) -> &Self::Target {
        &self.strategies
    }
}

impl DerefMut for Registry {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.strategies
    }
}
