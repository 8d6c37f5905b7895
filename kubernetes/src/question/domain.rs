//! Failure domains: the nodes that are lost together.

use std::fmt;

use huddle_problem::wording::list;

/// How the nodes that are lost together were chosen.
#[derive(Clone, Debug)]
pub enum Domain {
    /// By their names: `nodes a and b`.
    Nodes(Vec<String>),
    /// By this selector.
    Selected(String),
    /// By one value of a label: `zone a`.
    Labelled {
        /// The label, as the user calls it.
        label: String,
        /// Its value on these nodes.
        value: String,
    },
}

impl Domain {
    /// Whether its name takes a verb in the plural.
    pub(super) fn is_plural(&self) -> bool {
        matches!(self, Self::Nodes(names) if names.len() != 1)
    }

    /// What it is one of, such as `zone`.
    pub(super) fn noun(&self) -> &str {
        match self {
            Self::Nodes(_) => "node",
            Self::Selected(_) => "selection",
            Self::Labelled { label, .. } => label,
        }
    }
}

impl fmt::Display for Domain {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nodes(names) if self.is_plural() => write!(formatter, "nodes {}", list(names)),
            Self::Nodes(names) => write!(formatter, "node {}", list(names)),
            Self::Selected(selector) => formatter.write_str(selector),
            Self::Labelled { label, value } => write!(formatter, "{label} {value}"),
        }
    }
}
