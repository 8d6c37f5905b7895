//! Measures an exchange between two processes on this machine, compared with bare sockets that
//! carry the same bytes.
//!
//! Run `just peers`. Both are measured in turns, so that other work on the machine disturbs both.
//! Printed are medians, and in brackets the fastest tenth and the slowest tenth.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{env, thread};

use huddle_peers::{Connection, Rendezvous};
use huddle_runtime::Peers;

/// Tells the second process where the first one listens: for the exchange, and for the bare socket.
const SECOND: &str = "HUDDLE_BENCH_PEERS";

/// How many bytes each process gives to the other, how often in a turn, and how many turns there
/// are.
const CASES: [(usize, usize, usize); 4] = [
    (8, 200, 50),
    (4 << 10, 200, 50),
    (1 << 20, 20, 20),
    (256 << 20, 1, 11),
];

fn main() {
    match env::var(SECOND) {
        Ok(first) => second(&first),
        Err(_) => first(),
    }
}

fn meet(own: usize, first: &str, listener: Option<&TcpListener>) -> Connection {
    let rendezvous = Rendezvous {
        own,
        addresses: vec![first.to_owned(), "127.0.0.1:0".to_owned()],
        facts: Vec::new(),
        wait: Some(Duration::from_secs(10)),
        cancelled: Arc::default(),
        on_poll: &|| Ok(()),
    };
    match listener {
        Some(listener) => rendezvous.connect_from(listener),
        None => rendezvous.connect(),
    }
    .expect("both processes meet")
}

fn first() {
    let [listener, bare] =
        [(); 2].map(|()| Rendezvous::listen_here().expect("there is a free port"));
    let [address, bare_address] =
        [&listener, &bare].map(|socket| socket.local_addr().unwrap().to_string());
    let program = env::current_exe().expect("this program has a path");
    let second: Child = Command::new(program)
        .env(SECOND, format!("{address} {bare_address}"))
        .spawn()
        .expect("the second process starts");
    let connection = meet(0, &address, Some(&listener));
    let (socket, _) = bare.accept().expect("the second process connects");
    println!(
        "{:>12}  {:>32}  {:>32}  ratio",
        "bytes", "exchange", "bare sockets"
    );
    measure(&connection, &socket, true);
    connection.finish(0).expect("both processes end");
    assert!(
        { second }
            .wait()
            .expect("the second process ends")
            .success()
    );
}

fn second(first: &str) {
    let (address, bare) = first.split_once(' ').expect("there are two addresses");
    let connection = meet(1, address, None);
    let socket = TcpStream::connect(bare).expect("the first process listens");
    measure(&connection, &socket, false);
    connection.finish(0).expect("both processes end");
}

fn measure(connection: &Connection, socket: &TcpStream, prints: bool) {
    socket.set_nodelay(true).expect("it is a TCP socket");
    for (bytes, times, turns) in CASES {
        let mut exchanges = Vec::new();
        let mut bare = Vec::new();
        for _ in 0..turns {
            exchanges.push(time(
                times,
                || vec![vec![1; bytes], vec![1; bytes]],
                |given| {
                    let got = connection
                        .exchange(given)
                        .expect("the other process is there");
                    assert!(got.iter().all(|got| got.len() == bytes));
                },
            ));
            bare.push(time(times, || vec![1; bytes], |given| swap(socket, &given)));
        }
        let ratio = middle(&mut exchanges).as_secs_f64() / middle(&mut bare).as_secs_f64();
        if prints {
            println!(
                "{bytes:>12}  {:>32}  {:>32}  {ratio:.1}",
                spread(&exchanges),
                spread(&bare)
            );
        }
    }
}

/// The mean time of an action, without the time to prepare it.
fn time<T>(times: usize, prepare: impl Fn() -> T, action: impl Fn(T)) -> Duration {
    let mut taken = Duration::ZERO;
    for _ in 0..times {
        let given = prepare();
        let begun = Instant::now();
        action(given);
        taken += begun.elapsed();
    }
    taken / times as u32
}

/// Sends bytes and receives as many, at the same time if they do not fit into the buffers of the
/// system.
fn swap(mut socket: &TcpStream, given: &[u8]) {
    thread::scope(|scope| {
        let mut send = move || socket.write_all(given).expect("the other process reads");
        if given.len() > 64 << 10 {
            scope.spawn(send);
        } else {
            send();
        }
        let mut got = vec![0; given.len()];
        socket
            .read_exact(&mut got)
            .expect("the other process writes");
    });
}

fn middle(times: &mut [Duration]) -> Duration {
    times.sort();
    times[times.len() / 2]
}

/// The median of sorted times, their fastest tenth and their slowest tenth.
fn spread(times: &[Duration]) -> String {
    let at = |tenths: usize| times[times.len() * tenths / 10];
    format!("{:.1?} ({:.1?}–{:.1?})", at(5), at(1), at(9))
}
