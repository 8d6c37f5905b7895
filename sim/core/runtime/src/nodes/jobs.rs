//! What surrounds a node in a run of jobs: the tasks that it runs, and the clients that submit jobs
//! to it.
//!
//! ```text
//! Client ── submit, withdraw ──▶ agent ── start_task, stop_task ──▶ RunningTasks
//!        ◀────── report ───────    │   ◀──────── TaskEnded ────────
//!                                  ╰── report ──▶ Report::jobs ──▶ JobLog
//! ```

use std::collections::VecDeque;
use std::sync::Arc;

use huddle_problem::event::{EventKind, JobChange, MessageKind, Topic};
use huddle_problem::model::ContainerId;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_protocol::{Effects, Input, JobEvent, JobId, JobSpec, Protocol};
use rustc_hash::FxHashMap;

use super::tasks::{RunningTasks, TaskId};
use super::{Driven, Key, NodeEffects, Nodes, Pending, Scheduled};
use crate::client::{Client, ClientEffects, ClientInput};
use crate::environment::Environment;
use crate::jobs::{Entry, JobTable};

/// A client, and its position among those of the run.
pub type NumberedClient = (usize, Box<dyn Client>);

/// The tasks and clients of one node.
#[derive(Default)]
pub struct NodeJobs {
    tasks: RunningTasks,
    clients: Vec<ClientState>,
    /// For the jobs that were submitted here, the position of their client in `clients`.
    owners: FxHashMap<JobId, usize>,
    /// What clients have yet to hear. They never act within a step of the node.
    news: VecDeque<(usize, News)>,
}

struct ClientState {
    client: NumberedClient,
    has_started: bool,
    /// When its timer expires. Events for any other moment are void.
    wakes_at: Option<Nanos>,
}

/// A [`ClientInput`] that owns its event.
pub enum News {
    Input(ClientInput<'static>),
    Job(JobId, JobEvent),
}

/// What a client asks for in one step.
struct Orders<'a> {
    table: &'a JobTable,
    is_entry_up: bool,
    jobs: Vec<Order>,
    wakes_at: Option<Nanos>,
}

enum Order {
    Submit(JobId, Job),
    Withdraw(JobId),
}

impl ClientEffects for Orders<'_> {
    fn next_id(&mut self) -> JobId {
        self.table.next_id()
    }

    fn submit(&mut self, id: JobId, job: Job) {
        self.jobs.push(Order::Submit(id, job));
    }

    fn withdraw(&mut self, id: JobId) {
        self.jobs.push(Order::Withdraw(id));
    }

    fn wake_at(&mut self, at: Nanos) {
        self.wakes_at = Some(at);
    }

    fn cancel_wake(&mut self) {
        self.wakes_at = None;
    }

    fn is_entry_up(&self) -> bool {
        self.is_entry_up
    }
}

impl<S: Protocol> Nodes<S> {
    /// Begins the run of jobs at these nodes, before any fault: starts the jobs that run from the
    /// start, and schedules the start of the clients, whose entries must be among these nodes. Call
    /// this after the starts of the nodes are scheduled, so that these come first.
    pub fn begin_jobs(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        nodes: &[ContainerId],
        clients: Vec<NumberedClient>,
    ) {
        let Some(table) = &environment.jobs else {
            return;
        };
        self.jobs = nodes.iter().map(|_| NodeJobs::default()).collect();
        for node in nodes.iter().filter(|node| !environment.is_absent(**node)) {
            let key = environment.own_key(0, *node);
            for job in table.running_known_to(*node) {
                if job
                    .running
                    .as_ref()
                    .is_some_and(|it| it.place.node == *node)
                {
                    self.effects(protocol.protocol, environment, key)
                        .1
                        .start_task(job.id, 0);
                }
                self.submit(protocol, environment, key, Arc::clone(job));
            }
        }
        for client in clients {
            let key = environment.own_key(0, client.1.entry());
            let index = self.index(key.slot);
            let position = self.jobs[index].clients.len();
            self.jobs[index].clients.push(ClientState {
                client,
                has_started: false,
                wakes_at: None,
            });
            self.set_client_timer(key, position, Some(0));
        }
    }

    /// Gives the clients back after the run.
    pub fn take_clients(&mut self) -> Vec<NumberedClient> {
        let states = self.jobs.iter_mut().flat_map(|it| it.clients.drain(..));
        states.map(|state| state.client).collect()
    }

    /// Whether an event is for a task that has stopped, or for a timer that its client has moved.
    pub fn is_void(&self, Scheduled { key, event }: &Scheduled<S::Message>) -> bool {
        let Some(jobs) = self.jobs.get(self.index(key.slot)) else {
            return false;
        };
        match event {
            Pending::TaskEnd => !jobs.tasks.any_ends_at(key.at),
            Pending::Client(client) => jobs.clients[*client as usize].wakes_at != Some(key.at),
            _ => false,
        }
    }

    /// Tells the receiver of an event about its tasks that have ended by then. This comes first, so
    /// that nothing at the same moment can interrupt a task that is complete.
    #[inline]
    pub(super) fn end_tasks(&mut self, protocol: &Driven<S>, environment: &Environment, key: Key) {
        let index = self.index(key.slot);
        while let Some(jobs) = self.jobs.get_mut(index)
            && let Some((job, task)) = jobs.tasks.pop_ended(key.at)
        {
            self.report.activity.work -= 1;
            self.step(protocol, environment, key, Input::TaskEnded { job, task });
            self.report.mark_change(key.at);
        }
    }

    /// Stops all tasks of a node that goes down.
    pub(super) fn stop_tasks(&mut self, key: Key) {
        let index = self.index(key.slot);
        if let Some(jobs) = self.jobs.get_mut(index) {
            self.report.activity.work -= jobs.tasks.stop_all() as i64;
            self.report.has_voided_events = true;
            self.report.log(key, Entry::Stopped);
        }
    }

    /// Lets the timer of a client expire, if it is still set to this moment.
    pub(super) fn wake_client(&mut self, key: Key, client: usize) {
        let index = self.index(key.slot);
        let state = &mut self.jobs[index].clients[client];
        if state.wakes_at != Some(key.at) {
            return;
        }
        let input = if std::mem::replace(&mut state.has_started, true) {
            ClientInput::Timer
        } else {
            ClientInput::Start
        };
        self.set_client_timer(key, client, None);
        self.jobs[index]
            .news
            .push_back((client, News::Input(input)));
        self.report.log(key, Entry::ClientWoke);
        self.report.mark_change(key.at);
    }

    /// Queues the same news for all clients of a node that have started.
    pub(super) fn tell_clients(&mut self, key: Key, input: ClientInput<'static>) {
        let index = self.index(key.slot);
        let Some(NodeJobs { clients, news, .. }) = self.jobs.get_mut(index) else {
            return;
        };
        for (client, state) in clients.iter().enumerate() {
            if state.has_started {
                news.push_back((client, News::Input(input)));
            }
        }
    }

    /// Lets the clients of a node hear their news and act, until there is none left.
    #[inline]
    pub(super) fn serve_clients(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        key: Key,
    ) {
        let index = self.index(key.slot);
        while let Some(jobs) = self.jobs.get_mut(index)
            && let Some((client, news)) = jobs.news.pop_front()
        {
            self.step_client(protocol, environment, key, client, &news);
        }
    }

    fn step_client(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        key: Key,
        client: usize,
        news: &News,
    ) {
        let index = self.index(key.slot);
        let table = environment.job_table();
        let is_entry_up = !self.nodes[index].1.is_down;
        let state = &mut self.jobs[index].clients[client];
        let mut orders = Orders {
            table,
            is_entry_up,
            jobs: Vec::new(),
            wakes_at: state.wakes_at,
        };
        let input = match news {
            News::Input(input) => *input,
            News::Job(job, event) => ClientInput::Job(*job, event),
        };
        state.client.1.step(input, key.at, &mut orders);

        self.set_client_timer(key, client, orders.wakes_at.map(|at| at.max(key.at)));
        for order in orders.jobs {
            match order {
                Order::Submit(id, job) => {
                    self.report.log(key, Entry::Submitted(id, job));
                    if is_entry_up {
                        self.jobs[index].owners.insert(id, client);
                        self.submit(protocol, environment, key, table.spec(id, &job));
                    } else {
                        self.report.log(key, Entry::Unheard(id));
                    }
                }
                Order::Withdraw(id) if is_entry_up => {
                    self.step(protocol, environment, key, Input::Withdraw(id));
                }
                Order::Withdraw(_) => {}
            }
        }
    }

    fn submit(
        &mut self,
        protocol: &Driven<S>,
        environment: &Environment,
        key: Key,
        job: Arc<JobSpec>,
    ) {
        if job.entry == key.receiver {
            let arrival = EventKind::Job {
                job: job.id,
                change: JobChange::Arrived,
            };
            self.report.note(environment, key.at, key.receiver, arrival);
        }
        self.step(protocol, environment, key, Input::Submit(job));
        self.report.mark_change(key.at);
    }

    fn set_client_timer(&mut self, key: Key, client: usize, wakes_at: Option<Nanos>) {
        let index = self.index(key.slot);
        let before = std::mem::replace(&mut self.jobs[index].clients[client].wakes_at, wakes_at);
        self.report.activity.work += i64::from(wakes_at.is_some()) - i64::from(before.is_some());
        self.report.has_voided_events |= before.is_some_and(|at| at > key.at) && wakes_at != before;
        if let Some(at) = wakes_at.filter(|_| wakes_at != before) {
            self.schedule(Key { at, ..key }, Pending::Client(client as u32));
        }
    }

    /// Logs that a node has got the message with this number on its link, if its auction is traced.
    #[inline]
    pub(super) fn trace_delivery(&mut self, environment: &Environment, key: Key, topic: Topic) {
        if let (Some(table), Some(job)) = (&environment.jobs, topic.about)
            && table.traced.contains(job)
        {
            let entry = Entry::Heard {
                job,
                from: key.sender,
                number: key.number,
            };
            self.report.log(key, entry);
        }
    }
}

impl<S: Protocol> NodeEffects<'_, S> {
    fn log(&mut self, entry: Entry) {
        self.report.jobs.push((self.now, self.node, entry));
    }

    /// Logs a message that is the one with this number on the link at this position.
    #[inline]
    pub(super) fn log_message(
        &mut self,
        message: &S::Message,
        (topic, bytes): (Topic, u32),
        (position, number): (u32, u32),
    ) {
        let Some(table) = &self.environment.jobs else {
            return;
        };
        let class = topic.kind.class();
        let link = self.links.id(position);
        let about = topic.about.filter(|_| topic.kind != MessageKind::Heartbeat);
        self.log(Entry::Sent {
            link,
            class,
            bytes,
            about,
        });
        if let Some(job) = about.filter(|job| table.traced.contains(*job))
            && let Some(step) = self.protocol.auction_step(message)
        {
            self.log(Entry::Said {
                job,
                to: self.environment.container().target(link),
                number,
                step,
            });
        }
    }

    pub(super) fn run_task(&mut self, task: TaskId) {
        self.end_task(task);
        let (Some(jobs), Some(table)) = (&mut self.jobs, &self.environment.jobs) else {
            return;
        };
        // A task that never ends needs no bookkeeping.
        let Some(ends) = table
            .run_time(task.0)
            .and_then(|runs| self.now.checked_add(runs))
        else {
            return;
        };
        jobs.tasks.start(task, ends);
        self.report.activity.work += 1;
        self.scheduled.push(Scheduled {
            key: self.state.next_key(ends, self.node, self.slot),
            event: Pending::TaskEnd,
        });
    }

    pub(super) fn end_task(&mut self, task: TaskId) {
        if self.jobs.as_mut().is_some_and(|jobs| jobs.tasks.stop(task)) {
            self.report.activity.work -= 1;
            self.report.has_voided_events = true;
        }
    }

    /// Passes a report on to the event log, to the client of the job, and to the tracker.
    pub(super) fn publish(&mut self, job: JobId, event: JobEvent) {
        if let Some(change) = event.change() {
            self.note(EventKind::Job { job, change });
        }
        // The log is read later, when the bidders have long made their next bids.
        if let Some(bidders) = self.environment.plan.bidding.bidders() {
            match &event {
                JobEvent::Deal(deal) => bidders.expect(job, deal),
                JobEvent::Started(places) => bidders.award(job, places),
                JobEvent::NoDeal(_)
                | JobEvent::Refused
                | JobEvent::Abandoned
                | JobEvent::Finished => {
                    bidders.award(job, &[]);
                }
                _ => {}
            }
        }
        let Some(jobs) = &mut self.jobs else {
            return;
        };
        if let Some(client) = jobs.owners.get(&job) {
            jobs.news
                .push_back((*client, News::Job(job, event.clone())));
        }
        self.log(Entry::Reported(job, event));
    }
}
