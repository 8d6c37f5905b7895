//! What a set has that an earlier one lacked: the content of a message.

use super::super::problem::Problem;
use super::Retained;
use super::members::{Part, Scratch, Writer};

/// The members of one set that another lacks.
pub struct Difference(Writer);

impl Difference {
    /// The members of `set` that are not in `known`.
    pub fn new(problem: &Problem, set: &Retained, known: &Retained) -> Self {
        let mut writer = Writer::new(problem.part_count(), set.words().len());
        let mut scratch = Scratch::default();
        for position in 0..problem.part_count() {
            let new = scratch.difference(set.part(position), known.part(position));
            writer.write(position, new);
        }
        Self(writer)
    }

    /// The wire size of its members, except those in a set that is `also_known`.
    pub fn wire_bytes(&self, problem: &Problem, also_known: Option<&Retained>) -> u32 {
        let mut scratch = Scratch::default();
        let mut bytes = 0;
        for position in 0..problem.part_count() {
            let mut part = Part::of(self.0.words(), position);
            if let Some(known) = also_known {
                part = scratch.difference(part, known.part(position));
            }
            bytes += problem.wire_bytes(position, part.len());
        }
        bytes as u32
    }
}
