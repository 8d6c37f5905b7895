//! The frames of the rendezvous: magic bytes, a length, and JSON.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Whoever begins with other bytes is no process of a run.
const MAGIC: [u8; 8] = *b"huddle\x00\x01";

/// The most bytes of a text.
const MAX_LENGTH: usize = 1 << 20;

/// How long a text that has begun to arrive may take.
const READ_TIMEOUT: Duration = Duration::from_secs(2);

/// Sends a text.
pub fn send(mut socket: &TcpStream, text: &impl Serialize) -> io::Result<()> {
    let text = serde_json::to_vec(text)?;
    let mut bytes = MAGIC.to_vec();
    bytes.extend((text.len() as u32).to_be_bytes());
    bytes.extend(text);
    socket.write_all(&bytes)
}

/// Receives a text.
///
/// # Errors
/// `InvalidData` if something else arrives, `WouldBlock` or `TimedOut` if nothing does.
pub fn receive<T: DeserializeOwned>(mut socket: &TcpStream) -> io::Result<T> {
    socket.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut head = [0; MAGIC.len() + 4];
    socket.read_exact(&mut head)?;
    let (mark, length) = head.split_at(MAGIC.len());
    let length = length
        .iter()
        .fold(0, |length, byte| length << 8 | usize::from(*byte));
    if mark != MAGIC || length > MAX_LENGTH {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let mut text = vec![0; length];
    socket.read_exact(&mut text)?;
    socket.set_read_timeout(None)?;
    Ok(serde_json::from_slice(&text)?)
}
