//! How nodes learn the value of their free capacity.
//!
//! ```text
//!            candidates              table              jobs placed by it
//! Learner ───────────────────▶ Training ───────▶ one episode ─────────────────┐
//!    ▲                                          (`central`)                   │
//!    └──────────────────────────────── reward ◀───────────────────────────────┘
//! ```
//!
//! An episode is a run of the workload with jobs of its own, placed by one scheduler that bids by a
//! table ([`Learned`]). Its reward is the share of the scarcest resource that jobs get, or, if some
//! jobs are worth more than others, the share of all worth that runs.
//!
//! A [`Learner`] is a black-box optimiser that knows nothing of jobs: it looks for the parameters
//! that give the highest reward. [`Evolution`] is one. All tables of a round are tried on the same
//! jobs, so that sampling noise does not decide between them (common random numbers).
//!
//! [`Learned`]: huddle_problem::workload::Learned

mod evolution;
mod training;

pub use evolution::Evolution;
pub use training::{Training, reward_in_words};

/// Looks for numbers that give a high reward.
pub trait Learner {
    /// The candidates to evaluate next: parameter vectors around 0. A parameter of 0 leaves the
    /// table as it is; 1 is a large step.
    fn candidates(&mut self) -> Vec<Vec<f64>>;

    /// Takes the rewards of what [`candidates`](Self::candidates) gave last, in this order.
    fn learn(&mut self, rewards: &[f64]);

    /// The numbers that it would use now.
    fn settings(&self) -> &[f64];
}
