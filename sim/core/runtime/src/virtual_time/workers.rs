//! Threads that simulate a window together. They live as long as the run, since strategies keep
//! scratch memory for each thread.

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, Scope};

use huddle_problem::model::interruption;
use parking_lot::Mutex;

type Job<'scope> = Arc<dyn Fn() + Send + Sync + 'scope>;

/// The threads beside the caller's: where each gets jobs, and where it says how they went. They end
/// when this is dropped.
pub struct Workers<'scope>(Vec<(Sender<Job<'scope>>, Receiver<thread::Result<()>>)>);

impl<'scope> Workers<'scope> {
    /// This many threads, including the caller's, or fewer if the system refuses some.
    pub fn new(scope: &'scope Scope<'scope, '_>, threads: usize) -> Self {
        let spawn = |_| {
            let (give, jobs) = channel::<Job<'scope>>();
            let (tell, results) = channel();
            let work = move || {
                for job in jobs {
                    if tell.send(catch_unwind(AssertUnwindSafe(&*job))).is_err() {
                        break;
                    }
                }
            };
            let flag = interruption::flag();
            thread::Builder::new()
                .spawn_scoped(scope, || interruption::with_flag(flag, work))
                .ok()
                .map(|_| (give, results))
        };
        Self((1..threads).map_while(spawn).collect())
    }

    /// Lets all threads share these pieces of work, and returns when all are done. If a piece
    /// panics, this panics too.
    pub fn share(&self, pieces: Range<usize>, work: impl Fn(usize) + Send + Sync + 'scope) {
        let pieces = Mutex::new(pieces);
        let job: Job<'scope> = Arc::new(move || {
            for piece in std::iter::from_fn(|| pieces.lock().next()) {
                work(piece);
            }
        });
        let busy: Vec<_> = self
            .0
            .iter()
            .filter(|(give, _)| give.send(Arc::clone(&job)).is_ok())
            .collect();
        job();
        for result in busy.into_iter().flat_map(|(_, results)| results.recv()) {
            result.unwrap_or_else(|panic| resume_unwind(panic));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::*;

    #[test]
    fn every_piece_of_every_round_is_done_once() {
        for threads in [1, 2, 5] {
            let done: Vec<AtomicUsize> = (0..100).map(|_| AtomicUsize::new(0)).collect();
            thread::scope(|scope| {
                let workers = Workers::new(scope, threads);
                for round in 0..50 {
                    workers.share(0..round * 2, |piece| {
                        done[piece].fetch_add(1, Ordering::Relaxed);
                    });
                }
            });
            for (piece, done) in done.iter().enumerate() {
                let rounds = (0..50).filter(|round| piece < round * 2).count();
                assert_eq!(
                    done.load(Ordering::Relaxed),
                    rounds,
                    "piece {piece}, {threads} threads"
                );
            }
        }
    }

    #[test]
    fn a_panic_in_a_piece_of_work_reaches_the_caller() {
        for threads in [1, 3] {
            let panicked = catch_unwind(|| {
                let work = |piece| assert!(piece != 7, "piece seven");
                thread::scope(|scope| Workers::new(scope, threads).share(0..20, work));
            });
            let panic = panicked.expect_err("a piece panicked");
            let said = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
            let said = said.or_else(|| panic.downcast_ref::<String>().cloned());
            assert_eq!(said.as_deref(), Some("piece seven"), "{threads} threads");
        }
    }
}
