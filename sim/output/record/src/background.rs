//! Consumes a long stream of rows on another thread, in order.
//!
//! ```text
//! push, push, … ──▶ batches ──▶ take(state, row), on the other thread ──▶ finish returns the state
//! ```
//!
//! Writing an event takes about as long as simulating it. On two cores, a thread of its own saved
//! more than a third of the time of a long run without charts.

use std::io;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread::{self, JoinHandle};

/// Rows that are handed over at a time.
const BATCH_ROWS: usize = 1 << 12;

/// The most batches that wait. They hold a whole Parquet group of events, so that a run can go on
/// while the last group is compressed.
const MAX_BATCHES: usize = 16;

/// A thread that takes rows of type `R`, and has a state of type `S`.
pub struct Background<R, S> {
    batch: Vec<R>,
    /// This and the thread are `None` once it has ended.
    sender: Option<SyncSender<Vec<R>>>,
    thread: Option<JoinHandle<io::Result<S>>>,
}

impl<R: Send + 'static, S: Send + 'static> Background<R, S> {
    /// Starts the thread. It ends at the first error of `take`.
    ///
    /// # Errors
    /// When the system refuses another thread.
    pub fn start(
        mut state: S,
        take: impl Fn(&mut S, &R) -> io::Result<()> + Send + 'static,
    ) -> io::Result<Self> {
        let (sender, batches) = sync_channel::<Vec<R>>(MAX_BATCHES);
        let thread = thread::Builder::new().spawn(move || {
            for batch in batches {
                for row in &batch {
                    take(&mut state, row)?;
                }
            }
            Ok(state)
        })?;
        Ok(Self {
            batch: Vec::new(),
            sender: Some(sender),
            thread: Some(thread),
        })
    }

    /// Adds a row. It waits if the thread is far behind.
    ///
    /// # Errors
    /// When the thread has failed to take an earlier row.
    pub fn push(&mut self, row: R) -> io::Result<()> {
        self.batch.push(row);
        if self.batch.len() == BATCH_ROWS {
            self.hand_over()
        } else {
            Ok(())
        }
    }

    /// The state after all rows.
    ///
    /// # Errors
    /// When the thread has failed to take one of them.
    pub fn finish(mut self) -> io::Result<S> {
        self.hand_over()?;
        self.join()
    }

    fn hand_over(&mut self) -> io::Result<()> {
        let batch = std::mem::replace(&mut self.batch, Vec::with_capacity(BATCH_ROWS));
        let is_sent = self
            .sender
            .as_ref()
            .is_some_and(|sender| sender.send(batch).is_ok());
        // The thread only ends early if it fails.
        if is_sent {
            Ok(())
        } else {
            self.join().map(drop)
        }
    }

    fn join(&mut self) -> io::Result<S> {
        self.sender = None;
        let thread = self
            .thread
            .take()
            .ok_or_else(|| io::Error::other("the writer thread has already failed"))?;
        thread
            .join()
            .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

impl<R, S> Drop for Background<R, S> {
    /// Waits for the thread, so that its files are closed before the folder of a failed run is
    /// removed.
    fn drop(&mut self) {
        self.sender = None;
        _ = self.thread.take().map(JoinHandle::join);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    /// More rows than can wait.
    const MANY: usize = (MAX_BATCHES + 3) * BATCH_ROWS;

    /// A thread that lists its rows, and fails at one of them.
    fn failing_at(bad: usize) -> Background<usize, Vec<usize>> {
        let take = move |rows: &mut Vec<usize>, row: &usize| {
            rows.push(*row);
            if *row == bad {
                Err(io::ErrorKind::StorageFull.into())
            } else {
                Ok(())
            }
        };
        Background::start(Vec::new(), take).unwrap()
    }

    #[test]
    fn all_rows_arrive_in_their_order() {
        for count in [0, 1, BATCH_ROWS, MANY + 1] {
            let mut background = failing_at(usize::MAX);
            (0..count).try_for_each(|row| background.push(row)).unwrap();
            assert!(
                background.finish().unwrap().into_iter().eq(0..count),
                "{count} rows"
            );
        }
    }

    #[test]
    fn an_early_error_stops_the_stream_and_leaves_no_result() {
        let mut background = failing_at(0);
        let error = (0..MANY)
            .try_for_each(|row| background.push(row))
            .unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::StorageFull);
        assert!(background.finish().is_err());
    }

    #[test]
    fn an_error_in_the_last_row_is_not_lost() {
        let mut background = failing_at(MANY);
        (0..=MANY).try_for_each(|row| background.push(row)).unwrap();
        assert_eq!(
            background.finish().unwrap_err().kind(),
            io::ErrorKind::StorageFull
        );
    }

    #[test]
    fn the_state_is_gone_as_soon_as_an_unfinished_stream_is_dropped() {
        let state = Arc::new(());
        drop(Background::start(Arc::clone(&state), |_, _: &u8| Ok(())).unwrap());
        assert_eq!(Arc::strong_count(&state), 1);
    }
}
