//! What a robot does if it keeps losing awards for teams.

use huddle_model::random::{combine, mix, unit};
use huddle_model::time::Nanos;

use crate::Onboard;

/// This many losses cause no pause: a crash alone brings them about.
const FREE_LOSSES: u32 = 2;

/// The pause doubles this often, up to its limit.
const DOUBLINGS: u32 = 6;

/// The awards that a robot has lost since it last learned that a task is closed.
#[derive(Clone, Default)]
pub struct Failures {
    closed_tasks: usize,
    count: u32,
    first_at: Option<Nanos>,
    /// Until then, it accepts the awards of others but makes none.
    pub resumes_at: Nanos,
}

impl Failures {
    /// Forgets all losses if the mission has made progress.
    pub fn review(&mut self, robot: &Onboard) {
        let closed_tasks = robot.closed_tasks().count();
        if closed_tasks != self.closed_tasks {
            *self = Self {
                closed_tasks,
                ..Self::default()
            };
        }
    }

    /// Counts a loss, and pauses for a random time up to a limit (back-off). Members that hear different
    /// robots would otherwise make different awards at the same moment, and void each other's, for ever.
    pub fn note(&mut self, robot: &Onboard, limit: Nanos) {
        self.first_at.get_or_insert(robot.now());
        self.count = self.count.saturating_add(1);
        if let Some(doublings) = self.count.checked_sub(FREE_LOSSES + 1) {
            let longest = limit >> DOUBLINGS.saturating_sub(doublings);
            let share = unit(combine(mix(robot.id().0.into()), robot.now()));
            let pause = (longest as f64 * share) as Nanos;
            self.resumes_at = robot.now().saturating_add(pause + 1);
        }
    }

    /// Whether its first loss lies more than this time back.
    pub fn have_lasted(&self, robot: &Onboard, time: Nanos) -> bool {
        self.first_at.is_some_and(|at| robot.now() - at > time)
    }
}
