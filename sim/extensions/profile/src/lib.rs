//! Samples with stacks: where the messages of a simulated run go, or the time of a real program.
//!
//! ```text
//! events of a recorded run (huddle-record) ──╮
//!                                            ├──▶ Profile ──▶ heat map and flame graph (huddle-report)
//! what `perf script` prints (perf) ──────────╯        ╰─────▶ folded stacks, for other viewers
//! ```
//!
//! ```
//! use huddle_profile::{Cell, Profile};
//!
//! let mut profile = Profile::default();
//! profile.add(1_510_000_000, ["host", "A"], 1);
//! profile.add(1_515_000_000, ["host", "B"], 1);
//! assert_eq!(profile.folded(), "host;A 1\nhost;B 1\n");
//! assert_eq!(
//!     profile.cells(),
//!     [Cell {
//!         second: 1,
//!         row: 24,
//!         samples: 2
//!     }]
//! );
//! ```
#![forbid(unsafe_code)]

pub mod perf;

use std::collections::{BTreeMap, HashMap};

use huddle_problem::diagnostic::escaped;
use huddle_problem::plan::{MILLISECOND, Nanos, SECOND};
use indexmap::IndexMap;
use serde::Serialize;

/// Rows of a heat map: a second has so many of them.
pub const ROWS: u32 = 50;

/// The most samples of a profile, so that it fits into the memory.
pub const MAX_SAMPLES: usize = 20_000_000;

/// Time in one cell of a heat map.
pub const CELL: Nanos = 20 * MILLISECOND;

/// Samples over time, each with a stack. Stacks share their beginnings, so a long profile needs
/// little memory.
///
/// Hash tables are those of the standard library, which no choice of names can slow down.
#[derive(Clone, Debug, Default)]
pub struct Profile {
    /// The interned names of frames. Each has the positions of the stacks that end in it, by their
    /// callers.
    names: IndexMap<Box<str>, HashMap<Option<u32>, u32>>,
    stacks: Vec<Stack>,
    samples: Vec<Sample>,
    /// The whole second from which columns of the heat map count.
    start: Nanos,
    /// Whether nobody knows when samples were taken.
    is_timeless: bool,
}

/// A stack: its last frame, and the stack that called it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Stack {
    /// Position of the caller among the stacks; `None` at the bottom.
    pub caller: Option<u32>,
    /// Position of the frame's name among the names.
    pub name: u32,
}

/// Something that was seen at one moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Sample {
    /// Nanoseconds on the clock of the source.
    pub at: Nanos,
    /// Position of its stack among the stacks.
    pub stack: u32,
    /// How much it counts in folded stacks.
    pub weight: u64,
}

/// A cell of the heat map that is not empty.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
pub struct Cell {
    /// The column: whole seconds since that of the first event.
    pub second: u64,
    /// The row: 49 for the first 20 ms of the second, 0 for the last.
    pub row: u32,
    /// Number of samples.
    pub samples: u64,
}

impl Profile {
    /// Adds a sample with the stack of these frames: see [`Profile::stack`].
    pub fn add<'a>(&mut self, at: Nanos, frames: impl IntoIterator<Item = &'a str>, weight: u64) {
        let stack = self.stack(frames);
        self.push(Sample { at, stack, weight });
    }

    /// Adds a sample with a known stack.
    pub fn push(&mut self, sample: Sample) {
        self.samples.push(sample);
    }

    /// The position of the stack with these frames, which begin at its bottom. See also
    /// [`Profile::name`].
    ///
    /// # Panics
    /// When there are no frames, or more than 2³² different ones.
    pub fn stack<'a>(&mut self, frames: impl IntoIterator<Item = &'a str>) -> u32 {
        let stack = frames.into_iter().fold(None, |caller, frame| {
            let stack = Stack {
                caller,
                name: self.name(frame),
            };
            Some(self.insert(stack))
        });
        stack.expect("a stack has frames")
    }

    /// The position of a stack, which is added if it is new.
    ///
    /// # Panics
    /// When this profile has no such name.
    pub fn insert(&mut self, stack: Stack) -> u32 {
        *self.names[stack.name as usize]
            .entry(stack.caller)
            .or_insert_with(|| {
                self.stacks.push(stack);
                position(self.stacks.len() - 1)
            })
    }

    /// The position of a frame's name, which is added if it is new. Characters that control
    /// terminals are escaped, and `;`, which separates frames in folded stacks, becomes `:`.
    pub fn name(&mut self, frame: &str) -> u32 {
        if let Some(known) = self.names.get_index_of(frame) {
            return position(known);
        }
        let entry = self.names.entry(escaped(frame).replace(';', ":").into());
        let name = position(entry.index());
        entry.or_default();
        name
    }

    /// Lets columns of the heat map count from the whole second of this time.
    pub fn start_at(&mut self, first: Nanos) {
        self.start = first - first % SECOND;
    }

    /// The whole second from which columns of the heat map count.
    pub fn start(&self) -> Nanos {
        self.start
    }

    /// Whether samples have times, so that there is a heat map.
    pub fn has_times(&self) -> bool {
        !self.is_timeless
    }

    /// Names of frames.
    pub fn names(&self) -> impl ExactSizeIterator<Item = &str> {
        self.names.keys().map(|name| &**name)
    }

    /// All stacks and their beginnings. A caller stands before those that it calls.
    pub fn stacks(&self) -> &[Stack] {
        &self.stacks
    }

    /// All samples, in the order in which they were added.
    pub fn samples(&self) -> &[Sample] {
        &self.samples
    }

    /// Folded stacks, which speedscope, inferno and others read: `frame;frame;frame weight`, one
    /// line per stack, sorted.
    pub fn folded(&self) -> String {
        let mut weights = vec![0_u128; self.stacks.len()];
        for sample in &self.samples {
            weights[sample.stack as usize] += u128::from(sample.weight);
        }
        let taken = weights
            .iter()
            .enumerate()
            .filter(|(_, weight)| **weight > 0);
        let lines: BTreeMap<String, u128> = taken
            .map(|(stack, weight)| (self.frames(position(stack)).join(";"), *weight))
            .collect();
        lines
            .iter()
            .map(|(stack, weight)| format!("{stack} {weight}\n"))
            .collect()
    }

    /// The frames of a stack, from the bottom.
    pub fn frames(&self, stack: u32) -> Vec<&str> {
        let above = |stack: &u32| self.stacks[*stack as usize].caller;
        let stacks = std::iter::successors(Some(stack), above);
        let names = stacks.filter_map(|stack| {
            self.names
                .get_index(self.stacks[stack as usize].name as usize)
        });
        let mut frames: Vec<&str> = names.map(|(name, _)| &**name).collect();
        frames.reverse();
        frames
    }

    /// The cells of the heat map that are not empty, by time; none if samples have no times.
    pub fn cells(&self) -> Vec<Cell> {
        let mut counts: BTreeMap<Nanos, u64> = BTreeMap::new();
        for sample in self.samples.iter().filter(|_| self.has_times()) {
            *counts
                .entry(sample.at.saturating_sub(self.start) / CELL)
                .or_default() += 1;
        }
        let rows = u64::from(ROWS);
        let row = |number| ROWS - 1 - (number % rows) as u32;
        let cell = |(number, samples)| Cell {
            second: number / rows,
            row: row(number),
            samples,
        };
        counts.into_iter().map(cell).collect()
    }
}

fn position(index: usize) -> u32 {
    u32::try_from(index).expect("fewer than 2³² names and stacks")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_20_ms_of_a_second_are_row_49_and_the_last_are_row_0() {
        let mut profile = Profile::default();
        profile.start_at(7 * SECOND + 1);
        for at in [0, CELL - 1, CELL, SECOND - 1, SECOND] {
            profile.add(7 * SECOND + at, ["a"], 1);
        }
        let cells: Vec<(u64, u32, u64)> = profile
            .cells()
            .iter()
            .map(|cell| (cell.second, cell.row, cell.samples))
            .collect();
        assert_eq!(cells, [(0, 49, 2), (0, 48, 1), (0, 0, 1), (1, 49, 1)]);
    }

    #[test]
    fn names_cannot_break_a_line_or_add_a_frame() {
        let mut profile = Profile::default();
        profile.add(0, ["a;b", "c\nd \u{1b}[31m", "(x y)"], 3);
        profile.add(0, ["a:b"], 1);
        assert_eq!(profile.folded(), "a:b 1\na:b;c\\nd \\u{1b}[31m;(x y) 3\n");
    }

    #[test]
    fn weights_add_up_beyond_64_bits() {
        let mut profile = Profile::default();
        profile.add(0, ["a"], u64::MAX);
        profile.add(1, ["a"], 1);
        assert_eq!(profile.folded(), "a 18446744073709551616\n");
    }
}
