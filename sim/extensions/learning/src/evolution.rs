//! The cross-entropy method: samples candidates from a normal distribution, and fits that to the
//! best of them (the elite).
//!
//! After Rubinstein and Kroese, "The Cross-Entropy Method" (Springer 2004), with smoothed updates
//! of the mean and of the deviations. Candidates come in antithetic pairs, one on each side of the
//! centre, which makes their mean exact.

use huddle_problem::model::order::OrderSlice;
use huddle_problem::random::{Purpose, draw, standard_normal};

use crate::Learner;

/// How far the centre moves towards the mean of the best.
const MEAN_SMOOTHING: f64 = 0.6;

/// How much of the deviations is new after each round.
const VARIANCE_SMOOTHING: f64 = 0.2;

/// The least deviation.
const MIN_DEVIATION: f64 = 0.1;

/// The cross-entropy method.
#[derive(Clone, Debug)]
pub struct Evolution {
    seed: u64,
    round: u64,
    pairs: usize,
    centre: Vec<f64>,
    deviations: Vec<f64>,
    candidates: Vec<Vec<f64>>,
}

impl Evolution {
    /// Tries so many pairs of settings in each round; at least 2.
    pub fn new(settings: usize, pairs: usize, seed: u64) -> Self {
        let centre = vec![0.0; settings];
        let deviations = vec![1.0; settings];
        Self {
            seed,
            round: 0,
            pairs: pairs.max(2),
            centre,
            deviations,
            candidates: Vec::new(),
        }
    }

    /// The same, but it starts from these settings and not from 0.
    pub fn starting_at(self, centre: Vec<f64>) -> Self {
        Self { centre, ..self }
    }
}

impl Learner for Evolution {
    fn candidates(&mut self) -> Vec<Vec<f64>> {
        self.candidates.clear();
        for pair in 0..self.pairs {
            let number = self.round * self.pairs as u64 + pair as u64;
            let step = |(setting, deviation): (usize, &f64)| {
                deviation
                    * standard_normal(draw(
                        self.seed,
                        Purpose::Learning,
                        number,
                        1 + setting as u64,
                    ))
            };
            let steps: Vec<f64> = self.deviations.iter().enumerate().map(step).collect();
            for side in [1.0, -1.0] {
                let tried = self
                    .centre
                    .iter()
                    .zip(&steps)
                    .map(|(centre, step)| centre + side * step);
                self.candidates.push(tried.collect());
            }
        }
        self.round += 1;
        self.candidates.clone()
    }

    fn learn(&mut self, rewards: &[f64]) {
        let mut order: Vec<usize> = (0..self.candidates.len()).collect();
        order.order_by(|one, other| rewards[*other].total_cmp(&rewards[*one]));
        let elite = &order[..self.pairs.div_ceil(2)];
        let mean = |of: &dyn Fn(&[f64]) -> f64| {
            elite
                .iter()
                .map(|position| of(&self.candidates[*position]))
                .sum::<f64>()
                / elite.len() as f64
        };
        for (setting, (centre, deviation)) in
            self.centre.iter_mut().zip(&mut self.deviations).enumerate()
        {
            let before = *centre;
            let spread = mean(&|tried| (tried[setting] - before).powi(2));
            *centre += MEAN_SMOOTHING * (mean(&|tried| tried[setting]) - before);
            *deviation = ((1.0 - VARIANCE_SMOOTHING) * deviation.powi(2)
                + VARIANCE_SMOOTHING * spread)
                .sqrt()
                .max(MIN_DEVIATION);
        }
    }

    fn settings(&self) -> &[f64] {
        &self.centre
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_finds_the_top_of_a_hill_that_has_noise() {
        let top = [1.5, -0.7, 0.2];
        let mut learner = Evolution::new(3, 10, 7);
        for round in 0..60 {
            let reward = |(number, tried): (usize, &Vec<f64>)| {
                let noise =
                    0.01 * standard_normal(draw(round, Purpose::Learning, number as u64, 0));
                noise
                    - tried
                        .iter()
                        .zip(top)
                        .map(|(tried, top)| (tried - top).powi(2))
                        .sum::<f64>()
            };
            let rewards: Vec<f64> = learner
                .candidates()
                .iter()
                .enumerate()
                .map(reward)
                .collect();
            learner.learn(&rewards);
        }
        let missed = learner
            .settings()
            .iter()
            .zip(top)
            .map(|(found, top)| (found - top).abs());
        assert!(
            missed.clone().all(|missed| missed < 0.1),
            "{:?}",
            learner.settings()
        );
    }
}
