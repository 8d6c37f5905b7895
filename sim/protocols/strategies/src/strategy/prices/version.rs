//! What the version of an entry says in an auction among knapsacks.

use super::list::Entry;

/// A version has the markdowns in its lowest bits, then the changes of hands, then the round. No
/// price can be marked down so often, or change hands so often, that they overlap.
const CHANGE: u32 = 1 << 16;
const ROUND: u32 = 1 << 28;

/// The two rounds of such an auction. Most end in the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Round {
    /// Nodes hope that all items fit.
    Placing,
    /// They choose which items are left out.
    Rationing,
}

/// The history of an item. A later version is greater as a number.
#[derive(Clone, Copy, Debug)]
pub struct Version {
    pub round: Round,
    /// How often it has changed hands in this round.
    pub changes: u32,
    /// How often it was marked down since the last change.
    pub markdowns: u32,
}

impl Version {
    /// That of all items when rationing begins.
    pub const RATIONING: Self = Self {
        round: Round::Rationing,
        changes: 0,
        markdowns: 0,
    };

    pub fn of(entry: &Entry) -> Self {
        Self {
            round: if entry.version < ROUND {
                Round::Placing
            } else {
                Round::Rationing
            },
            changes: entry.version % ROUND / CHANGE,
            markdowns: entry.version % CHANGE,
        }
    }

    pub fn number(self) -> u32 {
        self.round as u32 * ROUND + self.changes * CHANGE + self.markdowns
    }

    pub fn after_change(self) -> Self {
        Self {
            changes: self.changes + 1,
            markdowns: 0,
            ..self
        }
    }

    pub fn after_markdown(self) -> Self {
        Self {
            markdowns: self.markdowns + 1,
            ..self
        }
    }
}
