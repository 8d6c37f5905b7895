//! A socket to one browser.
//!
//! A ping follows each message, and the next message waits for the answer to that ping. So at most
//! one message is on its way, and the next one contains the newest state.

use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_web::rt::time::{interval, sleep, timeout};
use actix_ws::{CloseCode, Message, MessageStream, Session};
use serde_json::json;
use tokio::sync::watch;

use super::Shared;
use super::run_handle::RunHandle;
use super::run_status::{Received, RunStatus};

/// The least time between two messages.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(50);

/// Time between two checks whether the browser is still there.
const PING_INTERVAL: Duration = Duration::from_secs(15);

/// The content of the ping after a message, and so of its answer.
const RECEIVED: &[u8] = b"received";

/// A browser that is silent for this long is gone.
const PATIENCE: Duration = Duration::from_secs(60);

/// Sends the status of a run to a browser until the run is over or the browser leaves.
pub async fn follow_run(run: Arc<RunHandle>, session: Session, stream: MessageStream) {
    let mut received = Received::default();
    let next = |status: &Arc<RunStatus>| (status.message(&mut received), status.is_over());
    follow(run.follow(), next, session, stream).await;
}

/// Sends the list of runs in progress to a browser until it leaves.
pub async fn follow_all(shared: Arc<Shared>, session: Session, stream: MessageStream) {
    let next = |ended: &u64| {
        let runs = shared.runs.all();
        let in_progress = runs
            .iter()
            .filter(|run| !run.status().is_over())
            .map(|run| &run.about);
        (
            json!({"in_progress": in_progress.collect::<Vec<_>>(), "ended": ended}).to_string(),
            false,
        )
    };
    follow(shared.runs.ended.subscribe(), next, session, stream).await;
}

/// Tells a browser that the server does not know the run: an earlier server started it, or it ended
/// long ago.
pub async fn refuse(mut session: Session) {
    let _ = session.text(json!({"unknown": true}).to_string()).await;
    let _ = session.close(Some(CloseCode::Normal.into())).await;
}

/// Sends the message that `next` makes of the latest state, now and after each change, until `next`
/// says that it is the last.
async fn follow<T: Clone>(
    mut latest: watch::Receiver<T>,
    mut next: impl FnMut(&T) -> (String, bool),
    mut session: Session,
    mut stream: MessageStream,
) {
    let mut ping = interval(PING_INTERVAL);
    let mut last_heard = Instant::now();
    let mut is_received = true;
    let mut is_last = false;
    latest.mark_changed();
    loop {
        let goes_on = tokio::select! {
                    Ok(()) = latest.changed(), if is_received => {
                        let message;
                        let state = latest.borrow_and_update().clone();
                        (message, is_last) = next(&state);
        is_received = false;
                        let sent = async { session.text(message).await.and(session.ping(RECEIVED).await) };
                        let sent = timeout(PATIENCE, sent).await;
                        sleep(MESSAGE_INTERVAL).await;
                        matches!(sent, Ok(Ok(())))
                    }
                    answer = stream.recv() => {
                        last_heard = Instant::now();
                        match answer {
                            Some(Ok(Message::Ping(bytes))) => session.pong(&bytes).await.is_ok(),
                            Some(Ok(Message::Close(_)) | Err(_)) | None => false,
                            Some(Ok(message)) => {
                                is_received |= matches!(message, Message::Pong(bytes) if *bytes == *RECEIVED);
                                !(is_received && is_last)
                            }
                        }
                    }
                    _ = ping.tick() => {
                        let sent = timeout(PATIENCE, session.ping(b"")).await;
                        last_heard.elapsed() <= PATIENCE && matches!(sent, Ok(Ok(())))
                    }
                };
        if !goes_on {
            break;
        }
    }
    let _ = timeout(PATIENCE, session.close(None)).await;
}
