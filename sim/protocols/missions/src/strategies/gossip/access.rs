//! How a robot gets to send a bulletin on a shared channel.
//!
//! ```text
//! a bulletin is due ──▶ jitter ──▶ it asks for the channel ──▶ clear to send: it writes the bulletin
//! ```
//!
//! Robots that react to one event would all send at once, so each first waits for a random time
//! (RFC 5148). Carrier sense alone does not help them: on a free channel, none of them backs off.
//!
//! The bulletin is written last. So it has all the news that came in while the robot waited, and is
//! not sent at all if another robot has said the same.

use huddle_model::time::Nanos;

use crate::Onboard;

/// The size of a typical bulletin.
const BULLETIN_BYTES: u64 = 250;

/// A robot reckons with this many others that its neighbours hear, and it does not.
const HIDDEN_ROBOTS: u64 = 2;

/// The jitter spans this many rounds if the channel is fast enough. Bulletins of hidden robots then
/// rarely overlap.
const JITTER_ROUNDS: u64 = 4;

/// How far a robot has got towards its next bulletin.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Access {
    #[default]
    Idle,
    /// It waits until then.
    Jitter(Nanos),
    /// It has asked for the channel.
    Asked,
}

/// The longest jitter of a robot; 0 without a shared channel.
pub fn max_jitter(robot: &Onboard) -> Nanos {
    let round = round(robot);
    let generous = round.saturating_mul(JITTER_ROUNDS);
    generous.min(tolerable_delay(robot)).max(round)
}

/// Whether robots share a channel that cannot carry a bulletin of each without a noticeable delay.
pub fn is_slow(robot: &Onboard) -> bool {
    round(robot) > tolerable_delay(robot)
}

/// The time for one bulletin of each robot that this one could collide with.
fn round(robot: &Onboard) -> Nanos {
    let robots = robot.neighbours().len() as u64 + HIDDEN_ROBOTS;
    let airtime = robot
        .channel()
        .map_or(0, |channel| channel.airtime(BULLETIN_BYTES));
    airtime.saturating_mul(robots)
}

fn tolerable_delay(robot: &Onboard) -> Nanos {
    robot.briefing.mission.beacon / 4
}
