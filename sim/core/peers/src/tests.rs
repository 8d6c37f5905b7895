//! Several processes, played by threads.

use std::sync::{Arc, Barrier};
use std::thread;
use std::time::{Duration, Instant};

use huddle_runtime::{PeerError, Peers};

use crate::{Connection, Rendezvous};

/// Lets processes meet, and each do this.
fn together<T: Send>(count: usize, act: impl Fn(Connection) -> T + Sync) -> Vec<T> {
    let listener = Rendezvous::listen_here().unwrap();
    let others = (1..count).map(|_| "127.0.0.1:0".to_owned());
    let addresses: Vec<_> = std::iter::once(listener.local_addr().unwrap().to_string())
        .chain(others)
        .collect();
    let join = |own: usize| {
        let rendezvous = Rendezvous {
            own,
            addresses: addresses.clone(),
            facts: vec![("the test".to_owned(), "this one".to_owned())],
            wait: Some(Duration::from_secs(20)),
            cancelled: Arc::default(),
            on_poll: &|| Ok(()),
        };
        act(if own == 0 {
            rendezvous.connect_from(&listener)
        } else {
            rendezvous.connect()
        }
        .unwrap())
    };
    thread::scope(|scope| {
        let threads: Vec<_> = (0..count)
            .map(|own| scope.spawn(move || join(own)))
            .collect();
        threads
            .into_iter()
            .map(|thread| thread.join().unwrap())
            .collect()
    })
}

/// What a process gives to another one in a call: between no byte and a few hundred thousand, all
/// different.
fn bytes(call: usize, from: usize, to: usize) -> Vec<u8> {
    let length = [0, 1, 7, 700, 300_000][(call + from + 2 * to) % 5];
    // The period is a prime, so bytes that are moved by the size of a buffer differ.
    let period: Vec<_> = (0..251)
        .map(|at| (at * 31 + call * 7 + from * 3 + to) as u8)
        .collect();
    period.repeat(length / period.len() + 1)[..length].to_vec()
}

#[test]
fn every_process_gets_what_the_others_gave_to_it_in_the_same_call() {
    let said = together(3, |connection| {
        let own = connection.own();
        let count = connection.count();
        for call in 0..200 {
            let got = connection
                .exchange((0..count).map(|to| bytes(call, own, to)).collect())
                .unwrap();
            let expected: Vec<_> = (0..count).map(|from| bytes(call, from, own)).collect();
            assert!(got == expected, "call {call} of process {own}");
        }
        connection.finish(40 + own as u8).unwrap()
    });
    assert_eq!(said, [40, 40, 40], "all hear the last word of process 0");
}

#[test]
fn a_call_ends_although_the_process_that_came_last_makes_no_other() {
    let waited = together(2, |connection| {
        if connection.own() == 1 {
            thread::sleep(Duration::from_millis(100));
        }
        let begun = Instant::now();
        connection.exchange(vec![vec![1]; 2]).unwrap();
        let waited = begun.elapsed();
        thread::sleep(Duration::from_secs(1));
        connection.finish(0).unwrap();
        waited
    });
    assert!(waited[0] < Duration::from_secs(1), "{waited:?}");
}

#[test]
fn a_lost_process_fails_this_exchange_and_all_later_ones() {
    let all_have_got = Barrier::new(3);
    let errors = together(3, |connection| {
        connection.exchange(vec![Vec::new(); 3]).unwrap();
        all_have_got.wait();
        if connection.own() == 2 {
            return Vec::new();
        }
        let fail = || connection.exchange(vec![Vec::new(); 3]).unwrap_err();
        let errors = vec![fail(), fail()];
        assert!(connection.lost().is_some());
        errors
    });
    let errors: Vec<_> = errors.into_iter().flatten().collect();
    assert_eq!(errors.len(), 4);
    assert!(
        errors
            .iter()
            .all(|error| matches!(error, PeerError::Lost { .. })),
        "{errors:?}"
    );
}
