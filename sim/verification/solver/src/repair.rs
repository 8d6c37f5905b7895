//! Iterative repair: starts with a random stitching, and repairs one broken condition at a time.
//!
//! Each step picks a random broken condition and one of its request nodes, and moves that to the
//! bidder with the fewest broken conditions afterwards (the min-conflicts rule of Minton, Johnston,
//! Philips and Laird, Artificial Intelligence 58, 1992). Sometimes it picks a random bidder
//! instead, to avoid getting stuck. The search ends when nothing is broken, or after the last step.
//! It looks for a valid stitching, not for welfare, and may end with an invalid one.

use huddle_problem::model::{ContainerId, Instance, RequestId, Stitching};
use huddle_problem::parameter::{self, ParameterSpec, Parameters};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::bidders::{Bidders, below, solve_components};
use super::limits::{Limits, Meter};
use super::solved::Solved;
use super::solver::{number, whole};

/// Iterative repair with its parameters.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Repair {
    /// The most repairs per component.
    pub max_steps: u64,
    /// The probability that a request node goes to a random bidder, or is left out, instead of the
    /// best choice.
    pub noise: f64,
    /// The most bidders to compare in one repair; if there are more, a random selection.
    pub bidders: u64,
}

impl Default for Repair {
    fn default() -> Self {
        Self::with(&Parameters::new())
    }
}

impl Repair {
    /// The solver with these parameters, or their defaults.
    pub fn with(parameters: &Parameters) -> Self {
        Self {
            max_steps: parameter::whole(parameters, "max_steps", 1_000),
            noise: parameter::number(parameters, "noise", 0.1),
            bidders: parameter::whole(parameters, "bidders", 200),
        }
    }

    fn repair(
        &self,
        bidders: &Bidders<'_>,
        source: &mut ChaCha8Rng,
        meter: &mut Meter,
    ) -> Stitching {
        let mut stitching = bidders.sample_all(source);
        let mut best = (bidders.score(&stitching), stitching.clone());
        for _ in 0..self.max_steps {
            let broken = bidders.broken(&stitching);
            if broken.is_empty() || !meter.step() {
                break;
            }
            let requests = &broken[below(broken.len(), source)];
            let request = requests[below(requests.len(), source)];
            let scored = self
                .choices(bidders, request, source)
                .into_iter()
                .map(|choice| {
                    stitching.set(request, choice);
                    (bidders.score(&stitching), choice)
                });
            let (score, choice) = scored
                .min_by_key(|(score, _)| *score)
                .expect("there is always a choice");
            stitching.set(request, choice);
            if score < best.0 {
                best = (score, stitching.clone());
            }
        }
        best.1
    }

    /// The bidders to compare for a request node; `None` leaves it out.
    fn choices(
        &self,
        bidders: &Bidders<'_>,
        request: RequestId,
        source: &mut ChaCha8Rng,
    ) -> Vec<Option<ContainerId>> {
        let bids = &bidders.bids[request.index()];
        if source.random_bool(self.noise.clamp(0.0, 1.0)) {
            vec![bidders.sample_or_leave_out(request, source)]
        } else if bids.len() as u64 <= self.bidders {
            bids.iter()
                .map(|(node, _)| Some(*node))
                .chain([None])
                .collect()
        } else {
            (0..self.bidders)
                .map(|_| bidders.sample(request, source))
                .chain([None])
                .collect()
        }
    }

    pub(super) fn parameters() -> Vec<ParameterSpec> {
        let Self {
            max_steps,
            noise,
            bidders,
        } = Self::default();
        vec![
            whole(
                "max_steps",
                0,
                1_000_000_000,
                max_steps,
                "the most repairs per component",
            ),
            number(
                "noise",
                1.0,
                noise,
                "how often to take a random bidder instead of the best",
            ),
            whole(
                "bidders",
                1,
                u32::MAX.into(),
                bidders,
                "the most bidders to compare in one repair",
            ),
        ]
    }

    /// Solves every part. A step is one repair.
    pub fn solve(&self, instance: &Instance, seed: u64, limits: Limits) -> Solved {
        solve_components(instance, seed, limits, |bidders, source, meter| {
            self.repair(bidders, source, meter)
        })
    }
}
