//! Runs a function for many numbers on several threads, and takes the results in order.

use std::ops::ControlFlow;
use std::sync::mpsc;

use parking_lot::Mutex;

/// How far work may run ahead of the results taken, per thread. Early results wait in memory.
const AHEAD_PER_THREAD: u64 = 64;

/// Calls `work` with 0, 1, ... below `count` on several threads, and `take` with the results, in
/// order, on this thread. A single thread is this one.
///
/// No more work begins once `stopped` returns true or `take` breaks. Work that has begun is
/// completed; its results are taken unless `take` broke.
pub fn in_order<T: Send>(
    count: u64,
    threads: usize,
    stopped: impl Fn() -> bool + Sync,
    work: impl Fn(u64) -> T + Sync,
    mut take: impl FnMut(T) -> ControlFlow<()>,
) {
    if threads == 1 {
        for number in 0..count {
            if stopped() || take(work(number)).is_break() {
                break;
            }
        }
        return;
    }
    // Each piece of work has a channel for its result. These channels wait in a queue of limited
    // length, in the order of the numbers.
    let (queue, pending) = mpsc::sync_channel(AHEAD_PER_THREAD as usize * threads - 1);
    let numbers = Mutex::new(0..count);
    std::thread::scope(|scope| {
        for queue in std::iter::repeat_n(queue, threads) {
            let numbers = &numbers;
            let stopped = &stopped;
            let work = &work;
            let next = move || {
                let mut numbers = numbers.lock();
                let (sender, result) = mpsc::sync_channel(1);
                let number = numbers.next()?;
                (queue.send(result).is_ok() && !stopped()).then_some((number, sender))
            };
            scope.spawn(move || {
                while let Some((number, sender)) = next() {
                    // Sending fails only if no more results are taken.
                    if sender.send(work(number)).is_err() {
                        break;
                    }
                }
            });
        }
        // A result is missing if its work has not begun or has panicked. When the queue is dropped,
        // all threads end.
        for result in pending.into_iter().map_while(|result| result.recv().ok()) {
            if take(result).is_break() {
                break;
            }
        }
    });
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};
    use std::time::Duration;

    use super::*;

    #[test]
    fn results_come_in_order_although_later_ones_are_ready_first() {
        let mut taken = Vec::new();
        let work = |number: u64| {
            std::thread::sleep(Duration::from_micros(if number.is_multiple_of(5) {
                2_000
            } else {
                10
            }));
            number * number
        };
        in_order(
            60,
            4,
            || false,
            work,
            |result| {
                taken.push(result);
                ControlFlow::Continue(())
            },
        );
        assert_eq!(
            taken,
            (0..60).map(|number| number * number).collect::<Vec<_>>()
        );
    }

    #[test]
    fn work_does_not_run_further_ahead_of_the_results_than_allowed() {
        let begun = AtomicU64::new(0);
        let work = |number: u64| {
            begun.fetch_add(1, Ordering::SeqCst);
            if number == 0 {
                std::thread::sleep(Duration::from_millis(50));
                return begun.load(Ordering::SeqCst);
            }
            0
        };
        let mut begun_before_the_first_result = 0;
        in_order(
            10_000,
            2,
            || false,
            work,
            |result| {
                begun_before_the_first_result = begun_before_the_first_result.max(result);
                ControlFlow::Continue(())
            },
        );
        assert!(
            begun_before_the_first_result <= 2 * AHEAD_PER_THREAD,
            "{begun_before_the_first_result}"
        );
        assert_eq!(begun.into_inner(), 10_000);
    }

    #[test]
    fn no_more_results_are_taken_after_a_break() {
        let mut taken = 0;
        in_order(
            1_000_000,
            3,
            || false,
            |number| number,
            |number| {
                taken += 1;
                if number == 9 {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            },
        );
        assert_eq!(taken, 10);
    }

    #[test]
    fn work_that_began_before_a_stop_is_taken() {
        let stop = AtomicU64::new(0);
        let mut taken = Vec::new();
        let work = |number| {
            stop.fetch_add(1, Ordering::SeqCst);
            number
        };
        in_order(
            1_000_000,
            3,
            || stop.load(Ordering::SeqCst) >= 5,
            work,
            |number| {
                taken.push(number);
                ControlFlow::Continue(())
            },
        );
        assert!((5..=8).contains(&taken.len()), "{taken:?}");
        assert!(taken.iter().copied().eq(0..taken.len() as u64));
    }
}
