//! A framework as the cluster sees it: a client whose jobs are hosts.

use std::sync::Arc;

use crate::framework::FrameworkOutcome;
use huddle_agent::job::JobEvent;
use huddle_problem::faults::{FaultTimeline, Step};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_runtime::client::{Client, ClientEffects, ClientInput};

use crate::scheduler::{Order, Scheduler};
use crate::setup::Frameworks;
use crate::tracker::FrameworkTracker;

/// One framework during a whole run.
pub struct FrameworkClient {
    frameworks: Arc<Frameworks>,
    number: usize,
    /// `None` while the entry is down.
    scheduler: Option<Scheduler>,
    /// Whether the entry stops at time 0. If it returns at once, that is a restart all the same.
    stops_at_start: bool,
    /// The hosts that it had when the entry last went down.
    abandoned: Vec<u32>,
    tracker: FrameworkTracker,
}

impl FrameworkClient {
    /// The framework at this position.
    pub fn new(
        frameworks: &Arc<Frameworks>,
        number: usize,
        timeline: Option<&FaultTimeline>,
    ) -> Self {
        let entry = frameworks.all[number].entry;
        let steps = timeline.map_or(&[][..], FaultTimeline::steps);
        let stops_at_start = steps
            .iter()
            .take_while(|it| it.at == 0)
            .any(|it| it.node == entry && matches!(it.step, Step::Down { .. }));
        Self {
            frameworks: Arc::clone(frameworks),
            number,
            scheduler: None,
            stops_at_start,
            abandoned: Vec::new(),
            tracker: FrameworkTracker::new(frameworks, number, timeline),
        }
    }

    /// What became of its jobs in a run that ended at this time.
    pub fn finish(self, ended_at: Nanos) -> FrameworkOutcome {
        self.tracker.close(ended_at)
    }

    /// Tells the scheduler what became of a host. Returns whether that is news to it.
    fn hear(
        &mut self,
        host: u32,
        event: &JobEvent,
        now: Nanos,
        effects: &mut dyn ClientEffects,
    ) -> bool {
        let Some(scheduler) = &mut self.scheduler else {
            return false;
        };
        match event {
            JobEvent::Started(places) if scheduler.knows(host) => {
                scheduler.granted(host, places[0].node, now);
            }
            // It was asked for before a pause.
            JobEvent::Started(_) => effects.withdraw(host),
            JobEvent::Refused if scheduler.knows(host) => scheduler.refused(host, now),
            JobEvent::Interrupted if scheduler.knows(host) => {
                scheduler.lost(host, now, &mut |note| self.tracker.enter(now, note));
            }
            _ => return false,
        }
        true
    }

    /// Lets the scheduler do what is due, and sets the timer.
    fn act(&mut self, now: Nanos, effects: &mut dyn ClientEffects) {
        let Some(scheduler) = &mut self.scheduler else {
            return self.await_last_arrival(now, effects);
        };
        let orders = scheduler.pass(now, &mut |note| self.tracker.enter(now, note));
        for order in &orders {
            match *order {
                Order::Take => {
                    let host = effects.next_id();
                    scheduler.asks(host);
                    effects.submit(host, self.frameworks.host(self.number));
                }
                Order::Release(host) => effects.withdraw(host),
            }
        }
        // Its orders change its state, so it looks again once they are carried out.
        let next = if orders.is_empty() {
            scheduler.next(now)
        } else {
            Some(now)
        };
        match next {
            Some(at) => effects.wake_at(at),
            None => effects.cancel_wake(),
        }
    }

    /// Jobs that find the entry down are not served, but the run lasts until they have arrived.
    fn await_last_arrival(&self, now: Nanos, effects: &mut dyn ClientEffects) {
        match self.frameworks.queues[self.number].last() {
            Some((job, _)) if job.arrives > now => effects.wake_at(job.arrives),
            _ => effects.cancel_wake(),
        }
    }
}

impl Client for FrameworkClient {
    fn entry(&self) -> ContainerId {
        self.frameworks.all[self.number].entry
    }

    fn step(&mut self, input: ClientInput<'_>, now: Nanos, effects: &mut dyn ClientEffects) {
        match input {
            ClientInput::Timer => return self.act(now, effects),
            ClientInput::Start => {
                // The first faults may have come before this client could hear of them.
                if self.stops_at_start {
                    self.tracker.stopped(0);
                }
                if effects.is_entry_up() {
                    let is_first = !self.stops_at_start;
                    self.scheduler =
                        Some(Scheduler::new(&self.frameworks, self.number, 0, is_first));
                }
            }
            ClientInput::Job(host, event) => {
                if !self.hear(host, event, now, effects) {
                    return;
                }
            }
            ClientInput::EntryDown => {
                self.tracker.stopped(now);
                if let Some(scheduler) = self.scheduler.take() {
                    self.abandoned = scheduler.hosts().collect();
                }
            }
            // What it had before a pause is not safe any more, so it begins anew then, too.
            ClientInput::EntryUp { memory } => {
                let abandoned = std::mem::take(&mut self.abandoned);
                if memory {
                    for host in abandoned {
                        effects.withdraw(host);
                    }
                }
                self.scheduler = Some(Scheduler::new(&self.frameworks, self.number, now, false));
            }
        }
        // More news may come at the same moment. The scheduler acts when it has heard all of it.
        effects.wake_at(now);
    }
}
