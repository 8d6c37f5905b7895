//! The dataflow that carries bytes between processes, on a thread of its own.
//!
//! What a call gives is stamped with the number of the call, and goes to its receiver. The call is
//! over when the frontier of the dataflow has passed this number: nothing more can come then, from
//! any process.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::mpsc::{Receiver, Sender};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use timely::WorkerConfig;
use timely::communication::Allocator;
use timely::communication::allocator::zero_copy::allocator::TcpBuilder;
use timely::dataflow::channels::pact::Exchange;
use timely::dataflow::operators::Input;
use timely::dataflow::operators::generic::Operator;
use timely::worker::Worker;

use crate::link::LinkStatus;

/// The most bytes that travel in one piece. Timely reuses buffers of a megabyte, and larger pieces
/// leave much of them empty.
const PIECE: usize = 1 << 15;

/// How often a waiting call looks whether a process is lost.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// What each process gives to each, or has got from each.
pub type Exchanged = Vec<Vec<u8>>;

/// A piece of what one process gives to another. Pieces arrive in their order.
#[derive(Clone, Serialize, Deserialize)]
struct Piece {
    sender: usize,
    receiver: usize,
    #[serde(with = "serde_bytes")]
    bytes: Vec<u8>,
}

/// Carries bytes until `calls` is closed or a process is lost.
pub fn carry(
    builder: TcpBuilder,
    calls: &Receiver<Exchanged>,
    answers: &Sender<Option<Exchanged>>,
    status: &LinkStatus,
) {
    // Without a clock, a worker never sleeps.
    let mut worker = Worker::new(
        WorkerConfig::default(),
        Allocator::Tcp(builder.build()),
        Some(Instant::now()),
    );
    let own = worker.index();
    let count = worker.peers();
    // Others are at most one call ahead: even and odd calls have an inbox each.
    let inboxes = Rc::new(RefCell::new([(); 2].map(|()| vec![Vec::new(); count])));
    let frontier = Rc::new(Cell::new(0));
    let filled = Rc::clone(&inboxes);
    let passed = Rc::clone(&frontier);
    let mut input = worker.dataflow::<u64, _, _>(|scope| {
        let (input, pieces) = scope.new_input::<Vec<Piece>>();
        let to_receiver = Exchange::new(|piece: &Piece| piece.receiver as u64);
        pieces.sink(to_receiver, "receive", move |(arrived, frontier)| {
            arrived.for_each(|call, pieces| {
                let inbox = &mut filled.borrow_mut()[parity(*call.stamp().expect_singleton())];
                for Piece { sender, bytes, .. } in pieces.drain(..) {
                    inbox[sender].extend_from_slice(&bytes);
                }
            });
            passed.set(frontier.frontier().first().copied().unwrap_or(u64::MAX));
        });
        input
    });
    for mut given in calls {
        let call = *input.time();
        inboxes.borrow_mut()[parity(call)][own] = std::mem::take(&mut given[own]);
        for (receiver, bytes) in given.into_iter().enumerate() {
            for piece in bytes.chunks(PIECE) {
                input.send(Piece {
                    sender: own,
                    receiver,
                    bytes: piece.to_vec(),
                });
                input.flush();
            }
        }
        input.advance_to(call + 1);
        while frontier.get() <= call {
            if status.lost().is_some() {
                // The end of the worker closes the sockets. Others would then take this process for
                // the lost one, so it waits to be closed.
                while calls.recv().is_ok() {}
                return;
            }
            worker.step_or_park(Some(POLL_INTERVAL));
        }
        let got = std::mem::replace(
            &mut inboxes.borrow_mut()[parity(call)],
            vec![Vec::new(); count],
        );
        if answers.send(Some(got)).is_err() {
            return;
        }
    }
}

fn parity(call: u64) -> usize {
    (call % 2) as usize
}
