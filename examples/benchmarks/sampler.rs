//! The random numbers of the problems that the program samples itself.

use huddle_sim::random::{Purpose, draw, fingerprint, uniform_integer, unit};

/// The seed of all sampled problems. They show how strategies do on problems that they were not
/// tuned on, so do not use them to tune one.
pub const SEED: u64 = 2_027;

/// The random numbers of one problem. They do not depend on how many other problems there are.
pub struct Sampler {
    problem: u64,
    taken: u64,
}

impl Sampler {
    /// For the problem with this number in the set of this name.
    pub fn new(set: &str, number: u64) -> Self {
        Self {
            problem: fingerprint(&format!("{set} {number}")),
            taken: 0,
        }
    }

    /// A whole number from `least` to `most`.
    pub fn whole(&mut self, least: i64, most: i64) -> i64 {
        uniform_integer(least, most, self.bits())
    }

    /// A number between `low` and `high`.
    pub fn between(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * unit(self.bits())
    }

    /// A place in an area of this width and height.
    pub fn place(&mut self, area: [f64; 2]) -> [f64; 2] {
        area.map(|side| self.between(0.0, side))
    }

    fn bits(&mut self) -> u64 {
        self.taken += 1;
        draw(SEED, Purpose::Sampling, self.problem, self.taken)
    }
}
