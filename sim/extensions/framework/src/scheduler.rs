//! What a framework does at its entry: starts its jobs on hosts, takes more of them, and releases
//! what it does not need.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use crate::framework::{Controller, Queue};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::{Nanos, SECOND};
use huddle_problem::random::{Purpose, below, draw, sample_distribution};
use huddle_problem::workload::Job;

use crate::setup::Frameworks;
use crate::tracker::Note;

/// After a refusal, a framework waits before it asks for the next host: first for so long, then for
/// twice as long after each further refusal, up to the second time.
const PAUSE: Nanos = 5 * SECOND;
const LONGEST_PAUSE: Nanos = 80 * SECOND;

/// So many hosts look for a node at a time. More would take the best nodes from each other.
const MAX_ASKED: u32 = 4;

/// Once all jobs have arrived and all faults are over, a framework gives up if nothing happened for
/// a day, and for so many steps of its controller.
const PATIENCE: Nanos = 86_400 * SECOND;
const PATIENCE_STEPS: Nanos = 1_000;

/// What the cluster must do for a framework.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Order {
    /// Find a node for another host.
    Take,
    /// Take back this host.
    Release(u32),
}

/// The state of a framework at its entry.
#[derive(Default)]
pub struct Scheduler {
    frameworks: Arc<Frameworks>,
    number: usize,
    /// What its controller remembers.
    memory: Vec<f64>,
    /// How many of its jobs have arrived.
    arrived: usize,
    waiting: VecDeque<u32>,
    /// Hosts that waiting jobs need.
    needed: u32,
    running: BTreeMap<u32, Vec<u32>>,
    /// When running jobs end.
    ends: BTreeSet<(Nanos, u32)>,
    /// Hosts that look for a node.
    asked: BTreeSet<u32>,
    /// Where each host is, and since when.
    nodes: BTreeMap<u32, (ContainerId, Nanos)>,
    /// Hosts that start, with the time when jobs can run there.
    starting: BTreeSet<(Nanos, u32)>,
    /// Hosts on which nothing runs, with the time since when.
    idle: BTreeSet<(Nanos, u32)>,
    busy: u32,
    /// How many hosts the controller wants.
    wanted: u32,
    next_step: Nanos,
    /// The pause after the last refusal; `None` if the last host was granted.
    pause: Option<Nanos>,
    /// When it began to release hosts that are too few for its first job; `None` if it has got
    /// one since.
    yields_since: Option<Nanos>,
    /// It takes no host earlier.
    pauses_until: Nanos,
    /// When something last happened to a job, or it got more hosts than it had since then.
    active: Nanos,
    /// The most hosts that it has had since a job left.
    most_held: u32,
    /// See [`Frameworks::others_end_at`].
    others_end_at: Nanos,
    /// It has given up.
    is_stuck: bool,
}

impl Scheduler {
    /// A framework whose entry starts at `now`. Jobs that came earlier are not its own.
    pub fn new(frameworks: &Arc<Frameworks>, number: usize, now: Nanos, is_first: bool) -> Self {
        let jobs = &frameworks.queues[number];
        let arrived = if is_first {
            0
        } else {
            jobs.partition_point(|(job, _)| job.arrives <= now)
        };
        Self {
            frameworks: Arc::clone(frameworks),
            number,
            arrived,
            next_step: now,
            active: now,
            others_end_at: frameworks.others_end_at(number),
            ..Self::default()
        }
    }

    fn controller(&self) -> &dyn Controller {
        &*self.frameworks.all[self.number].controller
    }

    /// How many hosts the controller wants.
    fn ask_controller(&mut self) {
        let queue = self.queue();
        self.wanted = self.frameworks.all[self.number]
            .controller
            .hosts(&queue, &mut self.memory);
    }

    fn jobs(&self) -> &[(Job, u32)] {
        &self.frameworks.queues[self.number]
    }

    /// Whether a host is, or will be, its own.
    pub fn knows(&self, host: u32) -> bool {
        self.asked.contains(&host) || self.hosts().any(|known| known == host)
    }

    /// The hosts that have a node.
    pub fn hosts(&self) -> impl Iterator<Item = u32> {
        let free = self
            .idle
            .iter()
            .chain(&self.starting)
            .map(|(_, host)| *host);
        free.chain(self.running.values().flatten().copied())
    }

    /// How many hosts have a node.
    fn held(&self) -> u32 {
        self.busy + (self.idle.len() + self.starting.len()) as u32
    }

    /// The cluster looks for a node for this host.
    pub fn asks(&mut self, host: u32) {
        self.asked.insert(host);
    }

    /// A host has a node.
    pub fn granted(&mut self, host: u32, node: ContainerId, now: Nanos) {
        self.asked.remove(&host);
        self.nodes.insert(host, (node, now));
        self.pause = None;
        self.yields_since = None;
        let startup = &self.frameworks.all[self.number].startup;
        let bits = draw(
            self.frameworks.seed,
            Purpose::Startup,
            self.number as u64,
            host.into(),
        );
        self.starting
            .insert((now + sample_distribution(startup, bits), host));
        if self.held() > self.most_held {
            self.most_held = self.held();
            self.active = now;
        }
    }

    /// No node has capacity for a host.
    pub fn refused(&mut self, host: u32, now: Nanos) {
        self.asked.remove(&host);
        // Several hosts can be refused together.
        if self.pauses_until <= now {
            let pause = self
                .pause
                .map_or(PAUSE, |pause| (2 * pause).min(LONGEST_PAUSE));
            self.pause = Some(pause);
            self.pauses_until = now + pause;
        }
    }

    /// The node of a host is gone, and the cluster looks for another one. The job that ran there is
    /// the first to run again.
    pub fn lost(&mut self, host: u32, now: Nanos, note: &mut impl FnMut(Note)) {
        let on_it = self
            .running
            .iter()
            .find(|(_, hosts)| hosts.contains(&host))
            .map(|(job, _)| *job);
        match on_it {
            // The host was there until the last moment of the job, unless this news is late.
            Some(job) if self.frameworks.working.is_empty() && self.ends.remove(&(now, job)) => {
                self.leave(job, now);
                note(Note::Finished(job));
            }
            Some(job) => self.interrupt(job, now, note),
            None => {}
        }
        self.idle.retain(|(_, known)| *known != host);
        self.starting.retain(|(_, known)| *known != host);
        self.asked.insert(host);
    }

    /// A job must begin again, before all that came after it.
    fn interrupt(&mut self, job: u32, now: Nanos, note: &mut impl FnMut(Note)) {
        self.leave(job, now);
        self.ends.retain(|(_, known)| *known != job);
        self.waiting
            .insert(self.waiting.partition_point(|other| *other < job), job);
        self.needed += self.jobs()[job as usize].1;
        note(Note::Interrupted(job));
    }

    /// A job leaves its hosts.
    fn leave(&mut self, job: u32, now: Nanos) {
        let hosts = self.running.remove(&job).unwrap_or_default();
        self.busy -= hosts.len() as u32;
        self.idle.extend(hosts.into_iter().map(|host| (now, host)));
        self.most_held = 0;
        self.active = now;
    }

    /// Does all that is due, notes it down, and says what the cluster must do.
    pub fn pass(&mut self, now: Nanos, note: &mut impl FnMut(Note)) -> Vec<Order> {
        let mut orders = Vec::new();
        self.finish_jobs(now, note, &mut orders);
        while let Some((at, host)) = self.starting.first().copied().filter(|(at, _)| *at <= now) {
            self.starting.pop_first();
            self.idle.insert((at, host));
        }
        self.receive(now, note);
        let interval = self.controller().interval();
        if let Some(interval) = interval.filter(|_| self.next_step <= now) {
            self.ask_controller();
            self.next_step = now + interval.max(1);
        }
        // Jobs run on no more hosts than the controller wants. Without steps, it wants what jobs
        // need.
        let most = if interval.is_some() {
            self.wanted
        } else {
            u32::MAX
        };
        self.start_jobs(most, now, note);
        // Jobs that were cancelled while they waited take no time, and free capacity at once.
        while self.finish_jobs(now, note, &mut orders) {
            self.start_jobs(most, now, note);
        }
        if interval.is_none() {
            self.ask_controller();
        }
        let queue = self.queue();
        if !self.is_stuck && self.gives_up_at().is_some_and(|at| at <= now) {
            self.is_stuck = true;
        }
        orders.extend(self.orders(now));
        for order in &orders {
            if let Order::Release(host) = order {
                self.nodes.remove(host);
            }
        }
        note(Note::State {
            queue,
            held: self.held(),
            wanted: self.wanted,
        });
        orders
    }

    /// Ends the jobs that have run long enough; returns whether there were any.
    ///
    /// A host that is gone or cut off reports no end. The framework then releases that host, and
    /// runs the job again.
    fn finish_jobs(
        &mut self,
        now: Nanos,
        note: &mut impl FnMut(Note),
        orders: &mut Vec<Order>,
    ) -> bool {
        let before = self.running.len();
        while let Some((at, job)) = self.ends.first().copied().filter(|(at, _)| *at <= now) {
            self.ends.pop_first();
            let started = at - self.jobs()[job as usize].0.runs.unwrap_or(0);
            let is_silent = |host: &u32| {
                let known = self
                    .frameworks
                    .working
                    .get(self.number)
                    .zip(self.nodes.get(host));
                known.is_some_and(|(hosts, (node, since))| {
                    hosts.is_silent(*node, [*since, started, at])
                })
            };
            let silent: Vec<u32> = self.running[&job]
                .iter()
                .copied()
                .filter(is_silent)
                .collect();
            if silent.is_empty() {
                self.leave(job, at);
                note(Note::Finished(job));
            } else {
                self.interrupt(job, now, note);
                self.idle.retain(|(_, host)| !silent.contains(host));
                orders.extend(silent.into_iter().map(Order::Release));
            }
        }
        self.running.len() < before
    }

    fn receive(&mut self, now: Nanos, note: &mut impl FnMut(Note)) {
        let most = self.frameworks.most[self.number]
            .min(self.controller().max_hosts().unwrap_or(u32::MAX));
        while let Some((_, needs)) = self
            .jobs()
            .get(self.arrived)
            .copied()
            .filter(|(job, _)| job.arrives <= now)
        {
            let job = self.arrived as u32;
            self.arrived += 1;
            self.active = now;
            let fits = needs <= most;
            note(Note::Arrived { job, fits });
            if fits {
                self.waiting.push_back(job);
                self.needed = self.needed.saturating_add(needs);
            }
        }
    }

    /// Starts waiting jobs on up to `most` hosts, up to the first for which there are not enough
    /// idle ones.
    fn start_jobs(&mut self, most: u32, now: Nanos, note: &mut impl FnMut(Note)) {
        while let Some(job) = self.waiting.front().copied().filter(|_| !self.is_stuck) {
            let (description, needs) = self.jobs()[job as usize];
            let fits = now < self.frameworks.last_event || !self.is_first_too_large();
            if fits && (self.idle.len() < needs as usize || self.busy.saturating_add(needs) > most)
            {
                break;
            }
            self.waiting.pop_front();
            self.needed -= needs;
            if !fits {
                note(Note::TooLarge(job));
                self.active = now;
                continue;
            }
            // Hosts that have been idle for long can be released soon.
            let hosts: Vec<u32> = (0..needs)
                .filter_map(|_| self.idle.pop_last())
                .map(|(_, host)| host)
                .collect();
            note(Note::Started {
                job,
                hosts: hosts.clone(),
            });
            self.busy += needs;
            self.running.insert(job, hosts);
            self.active = now;
            if let Some(runs) = description.runs {
                self.ends.insert((now.saturating_add(runs), job));
            }
        }
    }

    /// Whether the first waiting job needs more hosts than faults leave in the end. It would hold
    /// up all others for ever.
    fn is_first_too_large(&self) -> bool {
        self.queue().next > self.frameworks.most_in_the_end[self.number]
    }

    fn queue(&self) -> Queue {
        Queue {
            waiting: self.waiting.len() as u32,
            running: self.running.len() as u32,
            busy: self.busy,
            next: self
                .waiting
                .front()
                .map_or(0, |job| self.jobs()[*job as usize].1),
            needed: self.needed,
            all: self.frameworks.most[self.number],
        }
    }

    /// Whether it will never need a host again.
    fn is_over(&self) -> bool {
        let is_done =
            self.waiting.is_empty() && self.running.is_empty() && self.arrived == self.jobs().len();
        is_done || self.is_stuck
    }

    /// When it stops to wait for hosts that never come.
    fn gives_up_at(&self) -> Option<Nanos> {
        let waits_alone = self.arrived == self.jobs().len()
            && self.running.is_empty()
            && !self.waiting.is_empty();
        let steps = self
            .controller()
            .interval()
            .unwrap_or(PAUSE)
            .saturating_mul(PATIENCE_STEPS);
        // After a refusal, it waits for as long as other frameworks may need their hosts.
        let since = if self.pause.is_some() {
            self.active.max(self.others_end_at)
        } else {
            self.active
        };
        let since = self
            .starting
            .last()
            .map_or(since, |(ready, _)| since.max(*ready));
        waits_alone.then(|| {
            since
                .max(self.frameworks.last_event)
                .saturating_add(PATIENCE.max(steps))
        })
    }

    /// How many more hosts it would take now.
    fn lacks(&self) -> u32 {
        let wants_some = !self.waiting.is_empty() || self.controller().holds_idle_hosts();
        let wanted = self.wanted.min(self.frameworks.most[self.number]);
        if wants_some && !self.is_over() {
            wanted.saturating_sub(self.held() + self.asked.len() as u32)
        } else {
            0
        }
    }

    fn orders(&mut self, now: Nanos) -> Vec<Order> {
        let mut orders = Vec::new();
        let patience = self.frameworks.all[self.number].idle;
        let is_over = self.is_over();
        let next = self.queue().next;
        // Two frameworks that both wait for more hosts must not keep from each other what they
        // hold.
        let hoards = self.pause.is_some() && !self.waiting.is_empty() && next > self.held();
        let waits = !self.waiting.is_empty() && !hoards;
        while let Some((since, host)) = self.idle.first().copied() {
            let holds_all = self.controller().holds_idle_hosts() && !hoards;
            let is_wanted = self.held() <= self.wanted && (waits || holds_all);
            if !is_over && (since.saturating_add(patience) > now || is_wanted) {
                break;
            }
            self.idle.pop_first();
            orders.push(Order::Release(host));
        }
        if hoards && !orders.is_empty() {
            // Whoever comes back first gets all. Hosts may fall due one by one, and the longest of
            // many samples would be alike for all. The pause after a refusal is alike, too, so the
            // random one comes on top.
            let from = if self.yields_since.is_none() {
                self.pauses_until.max(now)
            } else {
                now
            };
            let since = *self.yields_since.get_or_insert(now);
            let bits = draw(
                self.frameworks.seed,
                Purpose::Pause,
                self.number as u64,
                since,
            );
            self.pauses_until = self
                .pauses_until
                .max(from + 1 + below(patience.max(PAUSE), bits));
        }
        if self.pauses_until <= now {
            // After a refusal, one host shows whether there is capacity again.
            let most = if self.pause.is_some() { 1 } else { MAX_ASKED };
            let more = most.saturating_sub(self.asked.len() as u32);
            orders.extend((0..self.lacks().min(more)).map(|_| Order::Take));
        }
        orders
    }

    /// When it must be asked again, if nothing else happens.
    pub fn next(&self, now: Nanos) -> Option<Nanos> {
        let first = |times: &BTreeSet<(Nanos, u32)>| times.first().map(|(at, _)| *at);
        if self.is_over() {
            // A host is released once it has started.
            return first(&self.starting);
        }
        let arrival = self.jobs().get(self.arrived).map(|(job, _)| job.arrives);
        let patience = self.frameworks.all[self.number].idle;
        // Those that are due and still here are wanted.
        let idle = self
            .idle
            .iter()
            .map(|(since, _)| since.saturating_add(patience))
            .find(|at| *at > now);
        let times = [
            arrival,
            first(&self.ends),
            first(&self.starting),
            idle,
            self.controller().interval().map(|_| self.next_step),
            (self.lacks() > 0).then_some(self.pauses_until),
            self.gives_up_at(),
            self.is_first_too_large()
                .then_some(self.frameworks.last_event),
        ];
        times.into_iter().flatten().filter(|at| *at > now).min()
    }
}
