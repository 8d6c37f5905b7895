//! Runs the simplex method of `microlp` within the limits of a meter.
//!
//! The library can be stopped only by a clock, which would make results depend on the machine. So a
//! linear program is begun only if the budget is likely to cover it, and charged afterwards.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use microlp::{Problem, Solution};

use crate::budget::Budget;
use crate::limits::Meter;

/// The work to build and presolve a program, for each constraint and for each coefficient.
const WORK_PER_CONSTRAINT: usize = 200;
const WORK_PER_COEFFICIENT: usize = 20;

/// How often a thread that waits for a long program looks whether it is cancelled.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The optimum of a program with so many constraints and coefficients; `None` if the method fails,
/// or a limit is reached.
pub fn solve(
    mut problem: Problem,
    constraints: usize,
    coefficients: usize,
    meter: &Meter,
) -> Option<Solution> {
    let work = |iterations: usize| {
        // An iteration passes over the program, and over the factors of its basis.
        constraints * WORK_PER_CONSTRAINT
            + coefficients * WORK_PER_COEFFICIENT
            + iterations * (constraints + coefficients) * 3 / 2
    };
    // The method usually takes about as many iterations as there are constraints.
    let expected = work(constraints);
    if !meter.can_afford(expected) {
        return None;
    }
    if let Some(time) = meter.time_left() {
        problem.set_time_limit(time);
    }
    let solve = move || problem.solve().ok()?.into_solution().ok();
    let solution = if expected as u64 > Budget::SECOND / 20 {
        unless_cancelled(solve, meter)
    } else {
        solve()
    };
    let iterations = solution
        .as_ref()
        .map(|it| it.stats().lp_iterations as usize);
    meter.charge(iterations.map_or(expected, work));
    solution
}

/// Solves on another thread, which is left to end by itself if the work is cancelled.
fn unless_cancelled(
    solve: impl FnOnce() -> Option<Solution> + Send + 'static,
    meter: &Meter,
) -> Option<Solution> {
    let (sender, receiver) = channel();
    std::thread::spawn(move || drop(sender.send(solve())));
    loop {
        match receiver.recv_timeout(POLL_INTERVAL) {
            Err(RecvTimeoutError::Timeout) if !meter.is_cancelled() => {}
            received => return received.ok().flatten(),
        }
    }
}
