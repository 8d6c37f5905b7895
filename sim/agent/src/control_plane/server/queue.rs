//! In which order the leader tries the jobs that wait, and what becomes of those without a place.

use std::sync::Arc;

use huddle_model::job::{NoDeal, Queue, WhenFull};

use super::{Binding, Server};
use crate::control_plane::{Message, Step};
use crate::job::{JobEvent, JobId, JobSpec};
use crate::protocol::Effects;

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
        while self.go_through_queue() || self.retry_priced_out() {}
    }

    /// Tries each waiting job once. Returns whether one that found no place depends on a later one
    /// that did.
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
        while let Some((job, kind)) = server.queue.next() {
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

    /// Tries the jobs that wait for a lower price. Returns whether one has found a place.
    fn retry_priced_out(&mut self) -> bool {
        let net = self.net;
        let Some(server) = &mut self.node.server else {
            return false;
        };
        let mut priced_out = std::mem::take(&mut server.queue.priced_out);
        let has_started = priced_out.retry(i64::MIN, net.settings.scoring.reads_worth(), |job| {
            let spec = Arc::clone(&server.records[&job].job);
            match server.find(net, &spec) {
                Ok(place) => {
                    server.bind(job, place);
                    true
                }
                Err(why) => {
                    self.effects.report(job, JobEvent::NoDeal(why));
                    false
                }
            }
        });
        server.queue.priced_out = priced_out;
        has_started
    }
}

impl Server {
    /// A job gets a place, and its node the order to start it.
    fn bind(&mut self, job: JobId, place: Binding) {
        let node = place.node;
        if let Some(record) = self.records.get_mut(&job) {
            record.place = Some(place);
            record.has_run = true;
        }
        let version = self.change(job);
        self.views[node.index()].order_start(job, version);
    }
}
