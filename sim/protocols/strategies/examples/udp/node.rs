//! One node as a process: a driver of [`Protocol::step`] on a UDP socket and the system's clock.
//!
//! ```text
//! standard input ── settings, then jobs ──╮                    ╭──▶ datagrams to neighbours
//! datagrams from neighbours ──────────────┼─▶ Protocol::step ──┼──▶ timers
//! timers ─────────────────────────────────╯                    ╰──▶ reports on standard output
//! ```
//!
//! Standard input and output carry one JSON value per line. The process ends with its input.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::io::{self, BufRead};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use huddle_agent::contract_net::{self, ContractNet, Reliability};
use huddle_agent::protocol::{Outbox, TaskCommand};
use huddle_agent::{Ends, Input, JobId, JobSpec, Protocol, Timer, to_bytes};
use huddle_model::job::{Kind, Mix, Rule, Scoring, WhenFull};
use huddle_model::parameter::Parameters;
use huddle_model::time::Nanos;
use huddle_model::{Attributes, Local, Resource, WHOLE};
use serde::{Deserialize, Serialize};

/// All that a node is told. It says nothing about other nodes but the addresses of neighbours.
#[derive(Serialize, Deserialize)]
pub struct NodeSettings {
    /// Its own name, attributes and links.
    pub local: Local,
    /// Where each of those links leads.
    pub addresses: Vec<SocketAddr>,
    /// The kinds of jobs that may be submitted: the name of each, and its demand in cores.
    pub kinds: Vec<(String, u64)>,
    /// The number of cores by which all nodes scale their bids.
    pub bid_scale: i64,
    /// For how long a neighbour may be silent before it counts as lost.
    pub lease: Nanos,
    /// After how long a question is retransmitted.
    pub round_trip: Nanos,
}

/// A client submits a service: a job that runs until it is stopped.
#[derive(Serialize, Deserialize)]
pub struct Submission {
    /// Unique in the cluster.
    pub job: JobId,
    /// A position in [`NodeSettings::kinds`].
    pub kind: u32,
}

/// What a node says on its standard output.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Report {
    /// It has this address, and waits for its settings.
    Listening(SocketAddr),
    /// It runs this job from now on.
    Started(JobId),
    /// It does not run this job any more.
    Stopped(JobId),
}

/// What the threads that wait for input pass to the one that runs the protocol.
enum Arrival {
    Datagram(SocketAddr, Vec<u8>),
    Submission(Submission),
    End(io::Result<()>),
}

/// The largest payload of a UDP datagram over IPv4.
const MAX_DATAGRAM_BYTES: usize = 65_507;

/// A neighbour that answers none of so many questions is left out of an auction.
const ATTEMPTS: u32 = 5;

/// Runs a node until its standard input ends.
pub fn serve() -> io::Result<()> {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    report(Report::Listening(socket.local_addr()?))?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let settings: NodeSettings = serde_json::from_str(&line)?;

    let (sender, arrivals) = mpsc::channel();
    let receiving = socket.try_clone()?;
    let of_datagrams = sender.clone();
    thread::spawn(move || receive_datagrams(&receiving, &of_datagrams));
    thread::spawn(move || sender.send(Arrival::End(read_submissions(&sender))));

    Driver::new(settings, socket).run(&arrivals)
}

fn receive_datagrams(socket: &UdpSocket, sender: &Sender<Arrival>) {
    let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
    loop {
        // Some systems report here that an earlier datagram could not be delivered. The protocol
        // finds that out by itself.
        let Ok((length, from)) = socket.recv_from(&mut buffer) else {
            continue;
        };
        let datagram = Arrival::Datagram(from, buffer[..length].to_vec());
        if sender.send(datagram).is_err() {
            return;
        }
    }
}

fn read_submissions(sender: &Sender<Arrival>) -> io::Result<()> {
    for line in io::stdin().lock().lines() {
        let submission = Arrival::Submission(serde_json::from_str(&line?)?);
        if sender.send(submission).is_err() {
            break;
        }
    }
    Ok(())
}

fn report(report: Report) -> io::Result<()> {
    println!("{}", serde_json::to_string(&report)?);
    Ok(())
}

struct Driver {
    settings: NodeSettings,
    socket: UdpSocket,
    protocol: ContractNet,
    agent: contract_net::Node,
    /// Time 0 of this node. The clocks of nodes need not agree.
    epoch: Instant,
    timers: BinaryHeap<Reverse<(Nanos, Timer)>>,
}

impl Driver {
    fn new(settings: NodeSettings, socket: UdpSocket) -> Self {
        let protocol = protocol(&settings);
        Self {
            agent: protocol.agent(&settings.local, 0),
            settings,
            socket,
            protocol,
            epoch: Instant::now(),
            timers: BinaryHeap::new(),
        }
    }

    fn now(&self) -> Nanos {
        self.epoch.elapsed().as_nanos() as Nanos
    }

    fn run(mut self, arrivals: &Receiver<Arrival>) -> io::Result<()> {
        self.step(Input::Start)?;
        loop {
            let wait = match self.timers.peek() {
                Some(Reverse((at, _))) => Duration::from_nanos(at.saturating_sub(self.now())),
                None => Duration::MAX,
            };
            // What has arrived comes before timers that are due. Otherwise a process that had to
            // wait for the CPU would give up neighbours whose heartbeats are already here.
            match arrivals.recv_timeout(wait) {
                Ok(Arrival::Datagram(from, bytes)) => self.receive(from, &bytes)?,
                Ok(Arrival::Submission(submission)) => self.submit(&submission)?,
                Ok(Arrival::End(result)) => return result,
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
                Err(RecvTimeoutError::Timeout) => {
                    if let Some(Reverse((_, timer))) = self.timers.pop() {
                        self.step(Input::Timer(timer))?;
                    }
                }
            }
        }
    }

    /// Ignores what is no message, or does not come from a neighbour.
    fn receive(&mut self, from: SocketAddr, bytes: &[u8]) -> io::Result<()> {
        let neighbour = self.settings.addresses.iter().position(|it| *it == from);
        match (neighbour, postcard::from_bytes(bytes)) {
            (Some(neighbour), Ok(message)) => self.step(Input::Message { neighbour, message }),
            _ => Ok(()),
        }
    }

    fn submit(&mut self, submission: &Submission) -> io::Result<()> {
        let Some(kind) = self.protocol.kinds.get(submission.kind as usize) else {
            let message = format!("there is no kind {}", submission.kind);
            return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
        };
        let job = JobSpec {
            id: submission.job,
            kind: Arc::clone(kind),
            kind_id: submission.kind,
            estimate: None,
            worth: None,
            lifetime: None,
            start_by: None,
            entry: self.settings.local.id,
            home: self.settings.local.id,
            ends: Ends::Never,
            running: None,
        };
        self.step(Input::Submit(Arc::new(job)))
    }

    /// Lets the agent take a step, and carries out its effects.
    fn step(&mut self, input: Input<contract_net::Message>) -> io::Result<()> {
        let now = self.now();
        let mut outbox = Outbox::default();
        self.protocol.step(&mut self.agent, input, now, &mut outbox);

        for (neighbour, message) in outbox.sent {
            let bytes = to_bytes(&message).map_err(io::Error::other)?;
            // A datagram that cannot be sent is lost like any other.
            let _ = self
                .socket
                .send_to(&bytes, self.settings.addresses[neighbour]);
        }
        for (delay, timer) in outbox.timers {
            self.timers
                .push(Reverse((now.saturating_add(delay), timer)));
        }
        // This is where a daemon would start and stop containers.
        for (command, job, _task) in outbox.tasks {
            report(match command {
                TaskCommand::Start => Report::Started(job),
                TaskCommand::Stop => Report::Stopped(job),
            })?;
        }
        Ok(())
    }
}

/// The protocol that simulations know as `contract_net`, under the reliable transport.
fn protocol(node: &NodeSettings) -> ContractNet {
    let kinds: Vec<Arc<Kind>> = node
        .kinds
        .iter()
        .map(|(name, cores)| Arc::new(Kind::single(name, [cores * WHOLE])))
        .collect();
    let cpu = Resource {
        name: "cpu".into(),
        in_units: false,
    };
    let mix = Mix {
        rule: &Rule::BestFit,
        resources: &[cpu],
        kinds: &kinds,
        shares: &vec![1.0 / kinds.len() as f64; kinds.len()],
        when_full: WhenFull::Wait,
    };
    let scale = Attributes::from_iter([("cpu", node.bid_scale.into())]);
    let scoring = Scoring::new(&mix, [scale.as_ref()], 0);

    ContractNet::new(contract_net::Settings {
        when_full: WhenFull::Wait,
        lease: node.lease,
        pause: node.lease / 4,
        reliability: Some(Reliability {
            round_trip: node.round_trip,
            byte_time: 0,
            attempts: ATTEMPTS,
            has_duplicates: true,
        }),
        ..contract_net::Settings::new(Arc::new(scoring), kinds, &Parameters::default())
    })
}
