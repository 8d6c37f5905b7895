//! `contract_net` on a real network: five processes that talk over UDP on the loopback address.
//!
//!     cargo run -p huddle-agent --example udp
//!
//! ```text
//!        ╭── small ──── large ──╮
//! gateway                       │       The gateway has no cores.
//!        ╰── large ──── medium ─╯
//! ```
//!
//! This file plays the operator. It starts one process for each node and gives it the settings of
//! that node alone. Then it submits a job at the gateway, kills the process that runs the job, and
//! waits until the others have placed it again. It takes no part in that: `node.rs` drives the same
//! agents as a simulation does, and uses nothing of the simulator.
//!
//! This is an example and no daemon. Tasks are only reported, nothing is authenticated, and a
//! process that has ended is not started again.

mod node;

use std::collections::BTreeSet;
use std::io::{self, BufRead, BufReader, Write};
use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};
use std::{env, thread};

use huddle_model::time::{MILLISECOND, SECOND};
use huddle_model::{Attributes, ContainerId, Local, LocalLink};
use serde::Serialize;

use node::{NodeSettings, Report, Submission};

/// The name and the cores of each node, in the order of the ring.
const NODES: [(&str, i64); 5] = [
    ("gateway", 0),
    ("small", 2),
    ("large-1", 8),
    ("medium", 4),
    ("large-2", 8),
];

const GATEWAY: usize = 0;

/// A process that has this environment variable is a node.
const AS_NODE: &str = "HUDDLE_UDP_NODE";

/// How long the operator waits for anything. It is far longer than needed, unless the machine is
/// very busy.
const PATIENCE: Duration = Duration::from_secs(120);

fn main() -> io::Result<()> {
    if env::var_os(AS_NODE).is_some() {
        return node::serve();
    }
    fail_over(&[]).map(drop)
}

/// Places a job and kills its node. Returns the node that ran it before, and the one that does
/// afterwards. `arguments` make this program a node.
fn fail_over(arguments: &[&str]) -> io::Result<(usize, usize)> {
    let mut cluster = Cluster::start(arguments)?;

    let submitted = Instant::now();
    cluster.tell(GATEWAY, &Submission { job: 0, kind: 0 })?;
    let first = cluster.wait_for_host()?;
    println!(
        "{} runs the job after {:.1?}",
        NODES[first].0,
        submitted.elapsed()
    );

    let killed = Instant::now();
    cluster.kill(first)?;
    println!("{} is killed", NODES[first].0);
    let second = cluster.wait_for_host()?;
    println!(
        "{} runs the job after {:.1?}",
        NODES[second].0,
        killed.elapsed()
    );
    Ok((first, second))
}

/// The settings of one node, given the addresses of all.
fn settings(node: usize, addresses: &[SocketAddr]) -> NodeSettings {
    let (name, cores) = NODES[node];
    let mut neighbours = [1, NODES.len() - 1].map(|step| (node + step) % NODES.len());
    neighbours.sort_unstable();
    let link = |neighbour| LocalLink {
        neighbour: ContainerId::at(neighbour),
        latency: MILLISECOND,
        loss: 0.0,
        is_shortcut: false,
    };
    NodeSettings {
        local: Local {
            id: ContainerId::at(node),
            name: name.into(),
            offers: Vec::new(),
            attributes: Attributes::from_iter([("cpu", cores.into())]),
            incoming: neighbours.len() as u32,
            links: neighbours.map(link).into(),
        },
        addresses: neighbours.map(|neighbour| addresses[neighbour]).into(),
        kinds: vec![("web".to_owned(), 2)],
        bid_scale: 8,
        lease: 2 * SECOND,
        round_trip: 20 * MILLISECOND,
    }
}

/// The processes of all nodes, and what they report.
struct Cluster {
    processes: Vec<Child>,
    reports: Receiver<(usize, Report)>,
    /// The nodes that run the job, as far as they have reported.
    hosts: BTreeSet<usize>,
    killed: BTreeSet<usize>,
}

impl Cluster {
    fn start(arguments: &[&str]) -> io::Result<Self> {
        let (sender, reports) = mpsc::channel();
        let mut cluster = Self {
            processes: Vec::new(),
            reports,
            hosts: BTreeSet::new(),
            killed: BTreeSet::new(),
        };
        // Each node lets the system choose its port, so settings can only be written afterwards.
        let mut addresses = Vec::new();
        for node in 0..NODES.len() {
            cluster
                .processes
                .push(spawn(node, arguments, sender.clone())?);
            match cluster.next_report()? {
                (_, Report::Listening(address)) => addresses.push(address),
                (_, report) => return Err(io::Error::other(format!("unexpected {report:?}"))),
            }
        }
        for node in 0..NODES.len() {
            cluster.tell(node, &settings(node, &addresses))?;
        }
        Ok(cluster)
    }

    fn tell(&mut self, node: usize, value: &impl Serialize) -> io::Result<()> {
        let input = self.processes[node].stdin.as_mut().expect("it is a pipe");
        writeln!(input, "{}", serde_json::to_string(value)?)
    }

    fn next_report(&self) -> io::Result<(usize, Report)> {
        let report = self.reports.recv_timeout(PATIENCE);
        report.map_err(|error| io::Error::new(io::ErrorKind::TimedOut, error))
    }

    /// Waits until a living node runs the job.
    fn wait_for_host(&mut self) -> io::Result<usize> {
        loop {
            if let Some(host) = self.hosts.difference(&self.killed).next() {
                return Ok(*host);
            }
            match self.next_report()? {
                (node, Report::Started(_)) => self.hosts.insert(node),
                (node, Report::Stopped(_)) => self.hosts.remove(&node),
                (_, Report::Listening(_)) => continue,
            };
        }
    }

    /// Ends a process without warning: on Unix, with SIGKILL.
    fn kill(&mut self, node: usize) -> io::Result<()> {
        self.killed.insert(node);
        self.processes[node].kill()?;
        self.processes[node].wait().map(drop)
    }
}

/// If the operator is killed instead, the nodes end since their input does.
impl Drop for Cluster {
    fn drop(&mut self) {
        for node in 0..self.processes.len() {
            // A process that cannot be killed has ended already.
            let _ = self.kill(node);
        }
    }
}

/// Starts this program as a node, and passes on what that reports.
fn spawn(node: usize, arguments: &[&str], sender: Sender<(usize, Report)>) -> io::Result<Child> {
    let mut process = Command::new(env::current_exe()?)
        .args(arguments)
        .env(AS_NODE, "1")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let output = BufReader::new(process.stdout.take().expect("it is a pipe"));
    thread::spawn(move || {
        // Under `cargo test`, the test harness prints lines of its own.
        for line in output.lines().map_while(Result::ok) {
            if let Ok(report) = serde_json::from_str(&line)
                && sender.send((node, report)).is_err()
            {
                return;
            }
        }
    });
    Ok(process)
}

#[test]
fn five_processes_run_a_job_elsewhere_after_its_node_is_killed() -> io::Result<()> {
    // The program is the test harness here, so a node is a process that runs this test.
    if env::var_os(AS_NODE).is_some() {
        return node::serve();
    }
    let (first, second) = fail_over(&["five_processes", "--nocapture", "--quiet"])?;
    // On a busy machine bids can come too late, so it need not be the best node.
    assert_ne!(first, GATEWAY);
    assert_ne!(second, GATEWAY);
    assert_ne!(second, first);
    Ok(())
}
