//! A socket to one browser.
//!
//! Flow control is stop-and-wait: a ping follows each message, and its pong is the acknowledgement.
//! So at most one message is in flight, and the next one contains the newest state.

use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_web::rt::time::{interval, sleep, timeout};
use actix_ws::{CloseCode, Message, MessageStream, Session};
use serde_json::json;
use tokio::sync::watch;

use super::Shared;
use super::run_handle::RunHandle;
use super::run_status::{Received, RunStatus};

/// Minimum time between two messages.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(50);

/// Time between two heartbeats.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(15);

/// The payload of the ping after a message, and so of the pong that acknowledges it.
const ACK: &[u8] = b"received";

/// A browser that is silent for this long is gone.
const TIMEOUT: Duration = Duration::from_secs(60);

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
    let mut heartbeat = interval(HEARTBEAT_INTERVAL);
    let mut last_heard = Instant::now();
    let mut is_acknowledged = true;
    let mut is_last = false;
    // A browser that connects gets the current state at once.
    latest.mark_changed();
    loop {
        let stays_open = tokio::select! {
            Ok(()) = latest.changed(), if is_acknowledged => {
                let state = latest.borrow_and_update().clone();
                let (message, is_final) = next(&state);
                is_last = is_final;
                is_acknowledged = false;
                let is_sent = send(&mut session, message).await;
                sleep(MESSAGE_INTERVAL).await;
                is_sent
            }
            incoming = stream.recv() => {
                last_heard = Instant::now();
                match incoming {
                    Some(Ok(Message::Ping(bytes))) => session.pong(&bytes).await.is_ok(),
                    Some(Ok(Message::Pong(bytes))) if *bytes == *ACK => {
                        is_acknowledged = true;
                        !is_last
                    }
                    Some(Ok(Message::Close(_)) | Err(_)) | None => false,
                    // Such as the pong of a heartbeat, which only shows that the browser is there.
                    Some(Ok(_)) => true,
                }
            }
            _ = heartbeat.tick() => {
                let sent = timeout(TIMEOUT, session.ping(b"")).await;
                last_heard.elapsed() <= TIMEOUT && matches!(sent, Ok(Ok(())))
            }
        };
        if !stays_open {
            break;
        }
    }
    let _ = timeout(TIMEOUT, session.close(None)).await;
}

/// Sends a message and asks for its acknowledgement. Returns whether that succeeded in time.
async fn send(session: &mut Session, message: String) -> bool {
    let sending = async {
        session.text(message).await?;
        session.ping(ACK).await
    };
    matches!(timeout(TIMEOUT, sending).await, Ok(Ok(())))
}
