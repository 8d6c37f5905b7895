//! How nodes learn what their free room is worth.
//!
//! ```text
//!            settings to try              table              jobs placed by it
//! Learner ───────────────────▶ Training ───────▶ one episode ─────────────────┐
//!    ▲                                          (`central`)                   │
//!    └──────────────────────────────── reward ◀───────────────────────────────┘
//! ```
//!
//! An episode is a run of the workload with jobs of its own, placed by one scheduler that bids by a
//! table ([`Learned`]). Its reward is the share of the scarcest resource that jobs get, or, if some
//! jobs are worth more than others, the share of all worth that runs.
//!
//! A [`Learner`] knows nothing of jobs: it looks for the numbers that give the highest reward.
//! [`Evolution`] is one. All tables of a round are tried on the same jobs, so that luck with the
//! jobs does not decide between them.
//!
//! [`Learned`]: huddle_problem::workload::Learned

mod evolution;
mod training;

pub use evolution::Evolution;
pub use training::{Training, reward_in_words};

/// Looks for numbers that give a high reward.
pub trait Learner {
    /// What to try next: in each, one number for each setting, all around 0. What is at 0 stays as
    /// it is; 1 is a large step.
    fn tries(&mut self) -> Vec<Vec<f64>>;

    /// Takes the rewards of what [`tries`](Self::tries) gave last, in this order.
    fn learn(&mut self, rewards: &[f64]);

    /// The numbers that it would use now.
    fn settings(&self) -> &[f64];
}
