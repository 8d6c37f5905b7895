//! The leader drops waiting jobs whose patience has ended. Orders can be late, so nodes check that,
//! too, and they tell the leader when such a job has started.

use std::collections::BTreeSet;

use huddle_model::time::Nanos;

use super::queue;
use crate::control_plane::{Alarm, Message, Step};
use crate::job::{JobEvent, JobId, JobSpec};
use crate::protocol::Effects;

/// The jobs with a patience that have joined the queue. Some may have left it since.
#[derive(Clone, Default)]
pub(super) struct Impatient {
    /// By the last moment for their start.
    jobs: BTreeSet<(Nanos, JobId)>,
    /// The one of these moments for which a timer was set last.
    timer: Option<Nanos>,
}

impl Impatient {
    pub fn add(&mut self, job: &JobSpec) {
        self.jobs.extend(job.start_by.map(|last| (last, job.id)));
    }

    /// Timers do not outlast a pause.
    pub fn lose_timer(&mut self) {
        self.timer = None;
    }
}

impl<E: Effects<Message>> Step<'_, E> {
    /// Sets the timer for the next job whose patience ends, unless it is set.
    pub(super) fn expect_end_of_patience(&mut self) {
        let Some(server) = self.node.server.as_mut().filter(|it| it.leads) else {
            return;
        };
        let Impatient { jobs, timer } = &mut server.impatient;
        if let Some(&(last, _)) = jobs.first()
            && timer.replace(last) != Some(last)
        {
            self.set(last.saturating_add(1), Alarm::Patience);
        }
    }

    /// That timer expires.
    pub(in crate::control_plane) fn on_end_of_patience(&mut self) {
        if self.abandon_late_jobs() {
            self.place_waiting();
            self.pass_on();
        }
        self.expect_end_of_patience();
    }

    /// Returns whether it has dropped any.
    pub(super) fn abandon_late_jobs(&mut self) -> bool {
        let Some(server) = self.node.server.as_mut().filter(|it| it.leads) else {
            return false;
        };
        let mut has_dropped = false;
        while let Some(&(last, job)) = server.impatient.jobs.first()
            && last < self.now
        {
            server.impatient.jobs.pop_first();
            let Some(record) = server.records.get_mut(&job) else {
                continue;
            };
            if record.is_over || record.place.is_some() || !record.job.is_abandoned(self.now) {
                continue;
            }
            record.is_over = true;
            queue::leave(&mut server.queue, &record.job);
            server.change(job);
            self.effects.report(job, JobEvent::Abandoned);
            self.effects.report(job, JobEvent::Relinquished);
            has_dropped = true;
        }
        has_dropped
    }
}
