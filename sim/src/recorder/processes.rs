//! The end of a run that several processes simulate together.

use std::io;

use crate::outcome::Outcome;
use crate::runtime::{Control, RuntimeError};

/// If several processes simulate the run, waits until all have come to its end. So none leaves a
/// folder if another is lost. Also compares what they have found, unless the run was interrupted.
pub fn end_together(control: &Control, outcome: &Outcome) -> Result<(), RuntimeError> {
    let Some(peers) = control.peers() else {
        return Ok(());
    };
    let mut own = Vec::new();
    if !outcome.partial {
        let found = (
            outcome.verdict,
            outcome.messages,
            outcome.bytes,
            outcome.ended_at,
        );
        own = format!("{found:?}").into_bytes();
    }
    let all = peers
        .exchange(vec![own.clone(); peers.count()])
        .map_err(RuntimeError::Peer)?;
    let differs = |other: &Vec<u8>| !own.is_empty() && !other.is_empty() && *other != own;
    let Some(number) = all.iter().position(differs) else {
        return Ok(());
    };
    let [own, other] = [&own, &all[number]].map(|text| String::from_utf8_lossy(text));
    let message = format!(
        "this process and process {number} have come to different results, which is a bug: {own} \
         and {other}"
    );
    Err(io::Error::other(message).into())
}
