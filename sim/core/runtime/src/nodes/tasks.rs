//! The tasks that run on one node, and when they will end. Only the driver knows that.

use std::collections::BTreeSet;

use huddle_problem::plan::Nanos;
use huddle_protocol::JobId;
use rustc_hash::FxHashMap;

/// A job, and the position of a task in it.
pub type TaskId = (JobId, u16);

/// The running tasks that will end by themselves.
#[derive(Default)]
pub struct RunningTasks {
    by_end: BTreeSet<(Nanos, TaskId)>,
    ends: FxHashMap<TaskId, Nanos>,
    /// The first of these ends. Every event at the node looks at it.
    next_end: Option<Nanos>,
}

impl RunningTasks {
    /// Adds a task that does not run yet.
    pub fn start(&mut self, task: TaskId, ends: Nanos) {
        self.ends.insert(task, ends);
        self.by_end.insert((ends, task));
        self.find_next_end();
    }

    /// Removes a task, and returns whether it ran.
    pub fn stop(&mut self, task: TaskId) -> bool {
        let Some(ends) = self.ends.remove(&task) else {
            return false;
        };
        self.by_end.remove(&(ends, task));
        self.find_next_end();
        true
    }

    /// Removes all tasks, and returns their number.
    pub fn stop_all(&mut self) -> usize {
        std::mem::take(self).ends.len()
    }

    /// Removes the first task that has ended by now.
    #[inline]
    pub fn pop_ended(&mut self, now: Nanos) -> Option<TaskId> {
        self.next_end.filter(|ends| *ends <= now)?;
        let (_, task) = *self.by_end.first()?;
        self.stop(task);
        Some(task)
    }

    /// Whether some task ends at this moment.
    pub fn any_ends_at(&self, at: Nanos) -> bool {
        let next = self.by_end.range((at, (0, 0))..).next();
        next.is_some_and(|(ends, _)| *ends == at)
    }

    fn find_next_end(&mut self) {
        self.next_end = self.by_end.first().map(|(ends, _)| *ends);
    }
}
