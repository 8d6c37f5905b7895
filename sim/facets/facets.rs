//! A list of facets, with what follows from it: the format of scenarios, and the metrics.

use std::fmt;
use std::path::Path;
use std::sync::LazyLock;

use huddle_problem::metric::Catalogue;
use huddle_problem::plan::Plan;
use huddle_problem::sections::Sections;
use huddle_record::{ReadError, Recording, Summary};
use huddle_scenario::{Format, Keys};

use crate::jobs::JobRole;
use crate::{BUILT_IN, Facet, Outline, Purpose};

/// The facets that a program knows; by default, the [built-in](BUILT_IN) ones. Plans and recordings
/// carry them among their sections.
#[derive(Clone, Copy)]
pub struct Facets {
    all: &'static [&'static dyn Facet],
    format: &'static Format,
}

impl Default for Facets {
    fn default() -> Self {
        static DEFAULT: LazyLock<Facets> = LazyLock::new(|| Facets::new(BUILT_IN));
        *DEFAULT
    }
}

impl Facets {
    fn new(all: &'static [&'static dyn Facet]) -> Self {
        let sections = all.iter().filter_map(|facet| facet.metrics()).collect();
        let metrics = Box::leak(Box::new(Catalogue::new(sections)));
        let keys = all.iter().map(|facet| *facet as &dyn Keys).collect();
        Self {
            all,
            format: Box::leak(Box::new(Format::new(keys, metrics))),
        }
    }

    /// These and one more. Their declarations are never freed, so a program does this once.
    pub fn with(self, facet: &'static dyn Facet) -> Self {
        Self::new([self.all, &[facet]].concat().leak())
    }

    /// Those that a plan or a recording was read with. One that was made in code has the built-in
    /// ones.
    pub fn of(sections: &Sections) -> Self {
        sections.get().copied().unwrap_or_default()
    }

    /// All of them, in order.
    pub fn all(self) -> impl Iterator<Item = &'static dyn Facet> {
        self.all.iter().copied()
    }

    /// Those that the runs of a plan have.
    pub fn used_by(plan: &Plan) -> impl Iterator<Item = &'static dyn Facet> {
        let facets = Self::of(&plan.sections).all();
        facets.filter(|facet| facet.is_used(plan))
    }

    /// Those that the run of a summary had.
    pub fn found_in(self, summary: &Summary) -> impl Iterator<Item = &'static dyn Facet> {
        self.all().filter(|facet| facet.is_in(summary))
    }

    /// The keys of scenarios.
    pub fn format(self) -> &'static Format {
        self.format
    }

    /// The declarations of all metrics.
    pub fn metrics(self) -> &'static Catalogue {
        self.format.metrics
    }

    /// Why a plan cannot serve a purpose, if one of its facets objects.
    pub fn refusal(plan: &Plan, purpose: Purpose) -> Option<&'static str> {
        Self::used_by(plan).find_map(|facet| facet.refusal(plan, purpose))
    }

    /// A run in few words.
    pub fn outline(self, summary: &Summary) -> Outline {
        let mut outline = Outline::default();
        for facet in self.found_in(summary) {
            facet.outline(summary, self, &mut outline);
        }
        outline
    }

    /// What the jobs of a summary are.
    pub fn job_role(self, summary: &Summary) -> JobRole {
        let mut facets = self.found_in(summary);
        let role = facets.find_map(|facet| facet.job_role(summary));
        role.unwrap_or(JobRole::Own)
    }

    /// Reads a run's folder, with the files of all its facets.
    ///
    /// # Errors
    /// As [`Recording::read`].
    pub fn read(self, folder: &Path) -> Result<Recording, ReadError> {
        self.complete(folder, Recording::read(folder)?)
    }

    /// The same without its messages.
    ///
    /// # Errors
    /// As [`Recording::read_without_messages`].
    pub fn read_without_messages(self, folder: &Path) -> Result<Recording, ReadError> {
        self.complete(folder, Recording::read_without_messages(folder)?)
    }

    /// The same without its events, which take longest to read.
    ///
    /// # Errors
    /// As [`Recording::read_outline`].
    pub fn read_outline(self, folder: &Path) -> Result<Recording, ReadError> {
        self.complete(folder, Recording::read_outline(folder)?)
    }

    fn complete(self, folder: &Path, mut recording: Recording) -> Result<Recording, ReadError> {
        recording.sections.insert(self);
        for facet in self.all() {
            if facet.is_in(&recording.summary) {
                facet.read(folder, &mut recording)?;
            }
        }
        Ok(recording)
    }

    fn names(self) -> impl Iterator<Item = &'static str> {
        self.all().map(|facet| facet.name())
    }
}

impl fmt::Debug for Facets {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.names()).finish()
    }
}

impl PartialEq for Facets {
    fn eq(&self, other: &Self) -> bool {
        self.names().eq(other.names())
    }
}
