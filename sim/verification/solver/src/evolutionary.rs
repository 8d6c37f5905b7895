//! Evolutionary search: a population of stitchings, of which the best survive, mutate and have
//! children.
//!
//! The parameters are those of the evolutionary stitcher of
//! <https://github.com/tmetsch/graph_stitcher>.
//!
//! *Fitness* is a whole number, and 0 is best: the number of broken conditions times one more than
//! the number of request nodes, plus the number of unstitched ones that are not optional. So valid
//! stitchings are always better than invalid ones. Those that break equally many conditions are
//! ordered by their objective. The result is the best stitching of all generations, which may be
//! invalid.

use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{Instance, RequestId, Stitching};
use huddle_problem::parameter::{self, ParameterKind, ParameterSpec, Parameters};
use itertools::Itertools;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::bidders::{Bidders, Score, below, solve_components};
use super::limits::{Limits, Meter};
use super::solved::Solved;
use super::solver::{number, whole};

/// The largest population.
const MAX_POPULATION: usize = 100_000;

/// A stitching with its score.
type Individual = (Score, Stitching);

/// Evolutionary search with its parameters. Shares are between 0 and 1; other values count as the
/// nearer end.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Evolution {
    /// Number of random stitchings in the first generation.
    pub population: u64,
    /// The share of a generation that survives because it is the fittest.
    pub cutoff: f64,
    /// The share of the others that survives at random, which keeps the population diverse.
    pub diversity: f64,
    /// The share of survivors that mutates: one request node moves to another bidder, or is left
    /// out.
    pub mutation: f64,
    /// The size of a generation divided by that of the previous one. Children of two random
    /// survivors fill it up; each request node is stitched as in one of the parents.
    pub growth: f64,
    /// The fitness at which the search ends.
    pub goal: u64,
    /// Whether the search ends when the total fitness does not change from one generation to the
    /// next.
    pub stabiliser: bool,
    /// The most generations.
    pub max_steps: u64,
}

impl Default for Evolution {
    fn default() -> Self {
        Self::with(&Parameters::new())
    }
}

impl Evolution {
    pub(super) fn parameters() -> Vec<ParameterSpec> {
        let Self {
            population,
            cutoff,
            diversity,
            mutation,
            growth,
            goal,
            stabiliser,
            max_steps,
        } = Self::default();
        let first_generation = "number of random stitchings in the first generation";
        vec![
            whole(
                "population",
                1,
                MAX_POPULATION as i64,
                population,
                first_generation,
            ),
            number(
                "cutoff",
                1.0,
                cutoff,
                "the share of a generation that survives because it is the fittest",
            ),
            number(
                "diversity",
                1.0,
                diversity,
                "the share of the others that survives at random",
            ),
            number(
                "mutation",
                1.0,
                mutation,
                "the share of survivors that mutates",
            ),
            number(
                "growth",
                10.0,
                growth,
                "the size of a generation divided by that of the previous one",
            ),
            whole(
                "goal",
                0,
                i64::MAX,
                goal,
                "the fitness at which the search ends; 0 is complete and valid",
            ),
            ParameterSpec::new(
                "stabiliser",
                ParameterKind::Boolean,
                "whether to end when the total fitness does not change",
            )
            .or(stabiliser),
            whole("max_steps", 0, 1_000_000, max_steps, "the most generations"),
        ]
    }

    /// Solves every part. A step is one generation.
    pub fn solve(&self, instance: &Instance, seed: u64, limits: Limits) -> Solved {
        solve_components(instance, seed, limits, |bidders, source, meter| {
            self.evolve(bidders, source, meter)
        })
    }

    /// The solver with these parameters, or their defaults.
    pub fn with(parameters: &Parameters) -> Self {
        Self {
            population: parameter::whole(parameters, "population", 200),
            cutoff: parameter::number(parameters, "cutoff", 0.2),
            diversity: parameter::number(parameters, "diversity", 0.1),
            mutation: parameter::number(parameters, "mutation", 0.3),
            growth: parameter::number(parameters, "growth", 1.0),
            goal: parameter::whole(parameters, "goal", 0),
            stabiliser: parameter::boolean(parameters, "stabiliser", false),
            max_steps: parameter::whole(parameters, "max_steps", 200),
        }
    }

    fn evolve(
        &self,
        bidders: &Bidders<'_>,
        source: &mut ChaCha8Rng,
        meter: &mut Meter,
    ) -> Stitching {
        let non_optional = bidders.non_optional();
        let fitness = |(score, _): &Individual| {
            let left_out = non_optional - score.objective.0.non_optional;
            (score.broken * (bidders.bids.len() + 1) + left_out) as u64
        };
        let sampled = (0..self.population)
            .take(MAX_POPULATION)
            .map(|_| bidders.sample_all(source));
        let mut population = sampled
            .map(|stitching| (bidders.score(&stitching), stitching))
            .ordered()
            .collect_vec();
        let Some(mut best) = population.first().cloned() else {
            return Stitching::empty(bidders.bids.len());
        };
        let mut sum = None;
        for _ in 0..self.max_steps {
            if fitness(&best) <= self.goal || population.is_empty() || !meter.step() {
                break;
            }
            population = self.next_generation(bidders, population, source);
            if let Some(fittest) = population.first().filter(|fittest| fittest.0 < best.0) {
                best = fittest.clone();
            }
            let before = sum.replace(population.iter().map(fitness).fold(0, u64::saturating_add));
            if self.stabiliser && sum == before {
                break;
            }
        }
        best.1
    }

    /// The survivors, some of them mutated, and their children; the fittest first.
    fn next_generation(
        &self,
        bidders: &Bidders<'_>,
        mut next: Vec<Individual>,
        source: &mut ChaCha8Rng,
    ) -> Vec<Individual> {
        let share = |length: usize, share: f64| (length as f64 * share.clamp(0.0, 1.0)) as usize;
        // Otherwise a small population would die out, or never mutate.
        let some =
            |length: usize, part: f64| share(length, part).max(length.min(usize::from(part > 0.0)));
        let size = ((next.len() as f64 * self.growth.max(0.0)) as usize).min(MAX_POPULATION);
        let mut unfit = next.split_off(some(next.len(), self.cutoff));
        for _ in 0..share(unfit.len(), self.diversity) {
            next.push(unfit.swap_remove(below(unfit.len(), source)));
        }
        let survivors = next.len();
        // Without request nodes the goal is reached at once, so there is one to move.
        for _ in 0..some(survivors, self.mutation) {
            let (score, stitching) = &mut next[below(survivors, source)];
            let request = RequestId::at(below(bidders.bids.len(), source));
            stitching.set(request, bidders.sample_or_leave_out(request, source));
            *score = bidders.score(stitching);
        }
        while survivors > 0 && next.len() < size {
            let one = next[below(survivors, source)].1.entries();
            let other = next[below(survivors, source)].1.entries();
            // Uniform crossover.
            let inherited = one.iter().zip(other).map(|(one, other)| {
                if source.random_bool(0.5) {
                    *one
                } else {
                    *other
                }
            });
            let child = Stitching::from(inherited.collect_vec());
            next.push((bidders.score(&child), child));
        }
        next.truncate(size);
        next.order();
        next
    }
}
