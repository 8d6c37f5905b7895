//! The warnings of an import. Whoever writes a scenario gets all of them; whoever only asks a
//! question gets those that bear on the answer.

use std::collections::BTreeSet;
use std::fmt;

use crate::directory::{Caveat, Directory};

/// A sentence for the user, by whom it concerns.
#[derive(PartialEq, Debug)]
pub(super) enum Warning {
    /// It bears on every answer.
    General(String),
    /// It is for those who run the scenario. If it also matters to some pods, they have a caveat.
    OfScenario(String),
    /// The same as a [`Caveat`], which comes with the answers about the pods that have it.
    Caveat { place: String, text: String },
}

impl From<String> for Warning {
    fn from(sentence: String) -> Self {
        Self::General(sentence)
    }
}

impl From<&Caveat> for Warning {
    fn from(caveat: &Caveat) -> Self {
        Self::Caveat {
            place: caveat.place.clone(),
            text: caveat.text.clone(),
        }
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::General(sentence) | Self::OfScenario(sentence) => formatter.write_str(sentence),
            Self::Caveat { place, text } => write!(formatter, "{place}: {text}"),
        }
    }
}

/// Warnings in the order in which they are shown.
#[derive(Default)]
pub(super) struct Warnings(Vec<Warning>);

impl Warnings {
    pub fn push(&mut self, warning: impl Into<Warning>) {
        self.0.push(warning.into());
    }

    pub fn extend(&mut self, warnings: impl IntoIterator<Item = impl Into<Warning>>) {
        self.0.extend(warnings.into_iter().map(Into::into));
    }

    /// Adds one before all others.
    pub fn prepend(&mut self, warning: impl Into<Warning>) {
        self.0.insert(0, warning.into());
    }

    /// Adds one, unless it is the same as the last.
    pub fn push_once(&mut self, warning: impl Into<Warning>) {
        let warning = warning.into();
        if self.0.last() != Some(&warning) {
            self.0.push(warning);
        }
    }

    /// All of them.
    pub fn sentences(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(Warning::to_string)
    }

    /// Those for a reader who never sees the scenario.
    pub fn for_questions(&self, directory: &Directory) -> Vec<String> {
        let caveats = directory.owners.values().flat_map(|owner| &owner.caveats);
        let attached: BTreeSet<&String> = caveats.map(|caveat| &caveat.text).collect();
        let shown = self.0.iter().filter(|warning| match warning {
            Warning::General(_) => true,
            Warning::OfScenario(_) => false,
            // No answer would name a caveat that no kind has, such as that of a static pod.
            Warning::Caveat { text, .. } => !attached.contains(text),
        });
        shown.map(Warning::to_string).collect()
    }
}
