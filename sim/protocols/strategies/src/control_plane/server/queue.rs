//! In which order the leader tries the jobs that wait, and what becomes of those without a place.

use std::sync::Arc;

use huddle_model::job::{NoDeal, Queue, WhenFull};
use huddle_model::time::{Nanos, SECOND};

use super::{Binding, Server};
use crate::control_plane::{Alarm, ControlPlane, Message, Step};
use crate::job::{JobEvent, JobId, JobSpec};
use crate::protocol::Effects;

/// When all jobs that are too expensive get another try. A server cannot know that nothing more will
/// happen, so it waits until nothing has changed for some time. That time doubles with each try, so
/// that a slow stream of jobs causes few of them.
#[derive(Clone, Default)]
pub(super) struct LastChance {
    doublings: u32,
    /// When its timer expires, and how many changes jobs had missed when that was set.
    timer: Option<(Nanos, u64)>,
}

/// Among the jobs of its priority, a job waits behind those that arrived earlier.
pub(super) fn join(queue: &mut Queue, job: &JobSpec) {
    let kind = job.kind_id as usize;
    queue.push(job.id, (kind, job.kind.priority), job.id.into());
}

/// A job waits no longer, neither for capacity nor for a lower price.
pub(super) fn leave(queue: &mut Queue, job: &JobSpec) {
    let kind = job.kind_id as usize;
    queue.remove((kind, job.kind.priority), job.id.into());
    queue.priced_out.remove(job.reference(), kind, &job.kind);
}

impl<E: Effects<Message>> Step<'_, E> {
    pub(super) fn place_waiting(&mut self) {
        self.abandon_late_jobs();
        while self.go_through_queue() {}
        self.expect_last_chance();
        self.expect_end_of_patience();
    }

    /// Sets the timer of the [`LastChance`] if jobs have missed a change, unless it is set.
    pub(super) fn expect_last_chance(&mut self) {
        let Some(server) = self.node.server.as_mut().filter(|it| it.leads) else {
            return;
        };
        let missed = server.queue.priced_out.missed_changes();
        if missed > 0 && server.last_chance.timer.is_none() {
            let silence = SECOND << server.last_chance.doublings.min(20);
            let at = self.now + silence.min(self.net.times.patience() / 2);
            server.last_chance.timer = Some((at, missed));
            self.set(at, Alarm::LastChance);
        }
    }

    /// That timer expires.
    pub(in crate::control_plane) fn give_last_chance(&mut self) {
        let Some(server) = &mut self.node.server else {
            return;
        };
        let expired = server.last_chance.timer.take_if(|(at, _)| *at <= self.now);
        let Some((_, missed)) = expired.filter(|_| server.leads) else {
            return;
        };
        if server.queue.priced_out.missed_changes() != missed {
            return self.expect_last_chance();
        }
        let priced_out = &mut server.queue.priced_out;
        server.last_chance.doublings += u32::from(!priced_out.is_last_chance_paused());
        priced_out.give_last_chance();
        self.place_waiting();
        self.pass_on();
    }

    /// Tries the waiting jobs in turn, also those that were too expensive and are due. Returns
    /// whether one that found no place depends on a later one that did.
    fn go_through_queue(&mut self) -> bool {
        let net = self.net;
        let Some(server) = self
            .node
            .server
            .as_mut()
            .filter(|it| !it.holds_back(self.now))
        else {
            return false;
        };
        let refuses = net.settings.when_full == WhenFull::Refuse;
        let mut is_stuck = vec![false; net.settings.kinds.len()];
        let mut may_fit_now = false;
        let mut passed_over = Vec::new();
        server.queue.set_all_free();
        loop {
            if let Some(job) = server.queue.take_priced_out(i64::MIN) {
                match server.retry(net, job) {
                    Ok(kind) => may_fit_now |= server.watchers(kind).any(|it| is_stuck[it]),
                    Err(why) => self.effects.report(job, JobEvent::NoDeal(why)),
                }
                continue;
            }
            let Some((job, kind)) = server.queue.next() else {
                break;
            };
            let record = &server.records[&job];
            let may_wait = record.has_run || !refuses;
            let spec = Arc::clone(&record.job);
            let found = if is_stuck[kind] && may_wait {
                Err(NoDeal::NoPlacement)
            } else {
                server.find(net, &spec)
            };
            let why = match found {
                Ok(place) => {
                    may_fit_now |= server.watchers(kind).any(|watcher| is_stuck[watcher]);
                    server.queue.pop(kind);
                    server.bind(job, place);
                    continue;
                }
                Err(NoDeal::NoPlacement) if may_wait => {
                    is_stuck[kind] = true;
                    if refuses {
                        // New jobs behind it must get their refusal.
                        server.queue.pop(kind);
                        passed_over.push(spec);
                    } else {
                        server.queue.set_stuck(kind);
                    }
                    continue;
                }
                Err(why) => why,
            };
            server.queue.pop(kind);
            if why != NoDeal::NoPlacement {
                self.effects.report(job, JobEvent::NoDeal(why));
            }
            if may_wait {
                server
                    .queue
                    .priced_out
                    .insert(spec.reference(), kind, &spec.kind);
            } else {
                server
                    .records
                    .entry(job)
                    .and_modify(|record| record.is_over = true);
                server.change(job);
                self.effects.report(job, JobEvent::Refused);
                self.effects.report(job, JobEvent::Relinquished);
            }
        }
        for job in passed_over {
            join(&mut server.queue, &job);
        }
        may_fit_now
    }
}

impl Server {
    /// Tries a job that waits for a lower price. Returns its kind if it has found a place.
    fn retry(&mut self, net: &ControlPlane, job: JobId) -> Result<usize, NoDeal> {
        let spec = Arc::clone(&self.records[&job].job);
        let place = self.find(net, &spec)?;
        leave(&mut self.queue, &spec);
        self.bind(job, place);
        Ok(spec.kind_id as usize)
    }

    /// A job gets a place, and its node the order to start it.
    fn bind(&mut self, job: JobId, place: Binding) {
        let node = place.node;
        self.queue.priced_out.note_change();
        if let Some(record) = self.records.get_mut(&job) {
            record.place = Some(place);
            record.has_run = true;
        }
        let version = self.change(job);
        self.views[node.index()].order_start(job, version);
    }
}
