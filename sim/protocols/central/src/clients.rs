//! The clients of a run under the central scheduler. Their jobs are placed at once, and they hear
//! of it at once.

use huddle_agent::job::JobEvent;
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_problem::workload::outcome::JobState;
use huddle_problem::workload::refusal::Refusal;
use rustc_hash::FxHashMap;

use super::Central;
use huddle_problem::faults::{NodeStep, Step};
use huddle_runtime::client::{Client, ClientEffects, ClientInput};

/// All clients, by position.
#[derive(Default)]
pub struct Clients {
    pub all: Vec<Box<dyn Client>>,
    timers: Vec<Option<Nanos>>,
    /// The client of each job that one has submitted, until the job is over.
    owners: FxHashMap<usize, usize>,
}

impl Clients {
    pub fn new(all: Vec<Box<dyn Client>>) -> Self {
        Self {
            timers: vec![None; all.len()],
            owners: FxHashMap::default(),
            all,
        }
    }

    /// The next timer, and whose it is.
    pub fn next_timer(&self) -> Option<(Nanos, usize)> {
        let timers = self.timers.iter().enumerate();
        timers
            .filter_map(|(client, at)| Some(((*at)?, client)))
            .min()
    }

    /// The clients whose entry is this node.
    fn at(&self, node: ContainerId) -> Vec<usize> {
        (0..self.all.len())
            .filter(|client| self.all[*client].entry() == node)
            .collect()
    }
}

enum Order {
    Submit(u32, Job),
    Withdraw(u32),
}

/// What a client asks for in one step.
struct Effects<'a> {
    orders: Vec<Order>,
    next_id: u32,
    timer: &'a mut Option<Nanos>,
    is_entry_up: bool,
}

impl ClientEffects for Effects<'_> {
    fn next_id(&mut self) -> u32 {
        self.next_id += 1;
        self.next_id - 1
    }

    fn submit(&mut self, id: u32, job: Job) {
        self.orders.push(Order::Submit(id, job));
    }

    fn withdraw(&mut self, id: u32) {
        self.orders.push(Order::Withdraw(id));
    }

    fn wake_at(&mut self, at: Nanos) {
        *self.timer = Some(at);
    }

    fn cancel_wake(&mut self) {
        *self.timer = None;
    }

    fn is_entry_up(&self) -> bool {
        self.is_entry_up
    }
}

impl Central {
    pub(super) fn start_clients(&mut self, clients: &mut Clients) {
        for client in 0..clients.all.len() {
            self.step_client(clients, client, ClientInput::Start);
        }
    }

    pub(super) fn wake_client(&mut self, clients: &mut Clients, client: usize) {
        clients.timers[client] = None;
        self.step_client(clients, client, ClientInput::Timer);
    }

    /// Lets a client take a step, and does what it asks for.
    fn step_client(&mut self, clients: &mut Clients, client: usize, input: ClientInput<'_>) {
        let now = self.job_tracker.load.at;
        let mut effects = Effects {
            orders: Vec::new(),
            next_id: self.job_tracker.jobs.len() as u32,
            timer: &mut clients.timers[client],
            is_entry_up: self.is_up[clients.all[client].entry().index()],
        };
        clients.all[client].step(input, now, &mut effects);

        let orders = effects.orders;
        if orders.is_empty() {
            return;
        }
        let mut submitted = Vec::new();
        for order in orders {
            match order {
                Order::Submit(id, job) => {
                    let position = self.job_tracker.take(job, now);
                    assert_eq!(position, id as usize, "jobs are submitted in their order");
                    clients.owners.insert(position, client);
                    self.arrive(position);
                    submitted.push(position);
                }
                Order::Withdraw(id) => {
                    let job = id as usize;
                    if clients.owners.contains_key(&job) {
                        self.withdraw(clients, job);
                    }
                }
            }
        }
        for job in submitted {
            self.tell_placement(clients, job);
        }
        self.job_tracker.sample();
    }

    /// Tells the client of a job whether the job has a node.
    fn tell_placement(&mut self, clients: &mut Clients, job: usize) {
        let Some(&client) = clients.owners.get(&job) else {
            return;
        };
        let record = &self.job_tracker.jobs[job];
        let event = if record.state == JobState::Running {
            JobEvent::Started(record.places.clone())
        } else {
            clients.owners.remove(&job);
            JobEvent::Refused
        };
        self.step_client(clients, client, ClientInput::Job(job as u32, &event));
    }

    fn withdraw(&mut self, clients: &mut Clients, job: usize) {
        clients.owners.remove(&job);
        self.job_tracker.release(job, self.job_tracker.load.at);
        self.job_tracker.finished(job);
        self.release_capacity(job);
    }

    /// Something happens to nodes, to all of them at once. Clients may lose their entry or get it
    /// back, and their jobs may lose their nodes.
    pub(super) fn change(&mut self, clients: &mut Clients, now: Nanos) {
        let due = self.steps.iter().take_while(|step| step.at == now);
        let steps: Vec<NodeStep> = due.copied().collect();
        for &NodeStep { node, step, .. } in &steps {
            if let Step::Down { .. } = step {
                self.abandon_jobs(clients, node, &steps);
            }
        }
        self.fit_if_empty.fill(None);
        let interrupted = self.change_nodes(now);

        for &NodeStep { node, step, .. } in &steps {
            let input = match step {
                Step::Down { .. } => ClientInput::EntryDown,
                Step::Up { memory } => ClientInput::EntryUp { memory },
                Step::ProblemChanged(_) => continue,
            };
            for client in clients.at(node) {
                self.step_client(clients, client, input);
            }
        }
        for job in interrupted {
            if let Some(&client) = clients.owners.get(&job) {
                let input = ClientInput::Job(job as u32, &JobEvent::Interrupted);
                self.step_client(clients, client, input);
                self.tell_placement(clients, job);
            }
        }
    }

    /// An entry goes down, and the jobs of its clients end. Those whose own node goes down with
    /// these steps are lost.
    fn abandon_jobs(&mut self, clients: &mut Clients, entry: ContainerId, steps: &[NodeStep]) {
        let mut jobs: Vec<usize> = clients.owners.keys().copied().collect();
        jobs.retain(|job| self.job_tracker.jobs[*job].job.entry == entry);
        jobs.order();
        for job in jobs {
            let node = self.job_tracker.jobs[job].places[0].node;
            let goes_down = |it: &NodeStep| it.node == node && matches!(it.step, Step::Down { .. });
            if !steps.iter().any(goes_down) {
                self.withdraw(clients, job);
                continue;
            }
            clients.owners.remove(&job);
            self.release_capacity(job);
            self.job_tracker.interrupt(job);
            self.job_tracker.refused(job, JobState::Lost);
            let kind = self.kind_of(job);
            self.refusals[kind].get_or_insert(Refusal {
                held: Some("they went down together with their entry".to_owned()),
                ..Refusal::default()
            });
        }
    }
}
