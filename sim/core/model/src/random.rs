//! Random numbers. Each purpose has its own streams, all split from one seed, so that a change in
//! one place does not change the numbers elsewhere.
//!
//! - [`draw`] is a hash of its arguments, for numbers that must not depend on the order of calls,
//!   such as latencies.
//! - [`stream`] is a generator, for long sequences, such as random graphs.
//!
//! ```
//! use huddle_model::random::{Purpose, draw, unit};
//!
//! let (seed, link, message) = (42, 7, 0);
//! let lost = unit(draw(seed, Purpose::Loss, link, message)) < 0.1;
//! assert!(!lost);
//! ```
//!
//! Both give the same numbers on every machine.

mod distribution;

pub use distribution::{below, exponential, sample_distribution, standard_normal, uniform_integer};

use std::fmt::{self, Write};

use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;

/// The purpose of a random stream. Streams with different purposes are independent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Purpose {
    /// The topology of a generated container.
    Topology,
    /// Generated attributes of container nodes.
    Attributes,
    /// When nodes start.
    Start,
    /// The latency of messages.
    Latency,
    /// The time that nodes need to process a message.
    Processing,
    /// Positions of nodes in charts.
    Layout,
    /// Random instances, and the points of sweeps.
    Sampling,
    /// Whether a message is lost.
    Loss,
    /// Whether a message arrives twice.
    Duplication,
    /// Whether a message is delayed, so that others overtake it.
    Reordering,
    /// The length of this delay.
    Delay,
    /// Random faults.
    Churn,
    /// The choices of heuristic solvers.
    Solving,
    /// The order of events in random schedules.
    Schedule,
    /// Resamples for the confidence interval of a mean.
    Resampling,
    /// The shortcuts of an overlay.
    Shortcuts,
    /// The nodes whose events are recorded.
    Recording,
    /// Jobs: their kinds, times and entries.
    Jobs,
    /// The order of jobs that come from a list.
    JobOrder,
    /// The pause before a job is announced again.
    Pause,
    /// Random credits for jobs.
    JobCredits,
    /// Who submits a job.
    Submitter,
    /// The random waypoints of what moves.
    Waypoints,
    /// Each client's own jobs.
    ClientJobs,
    /// How long the jobs of a client take until it can use them.
    Startup,
    /// What learners try, and the jobs of their episodes.
    Learning,
    /// Which of equally good nodes gets a job.
    Ties,
    /// The sample of bids that count when many nodes have declined a job.
    BidSample,
    /// Generated attributes of request nodes.
    RequestAttributes,
    /// Whether a message falls into a burst of losses.
    Burst,
    /// Generated attributes of container edges.
    EdgeAttributes,
    /// The generated request graphs of a workload.
    RequestGraphs,
    /// The random choices of bidders.
    Bidders,
    /// The back-off of a radio on a shared channel.
    BackOff,
    /// The delay of a transmission on a shared channel.
    Jitter,
    /// What `uniform` gives in the credits of a node for a job.
    PrivateValues,
}

/// A hash of a seed, a purpose and two coordinates, uniform over 64 bits.
///
/// Applies [`mix`] once per word.
pub fn draw(seed: u64, purpose: Purpose, first: u64, second: u64) -> u64 {
    let mut state = mix(seed ^ 0x9e37_79b9_7f4a_7c15);
    for word in [purpose as u64, first, second] {
        state = combine(state, word);
    }
    state
}

/// A hash of a hash and a word. Unlike `mix(state ^ mix(word))`, it does not cancel out when both
/// are hashes of the same number.
pub fn combine(state: u64, word: u64) -> u64 {
    mix(state.wrapping_add(0x9e37_79b9_7f4a_7c15) ^ word.wrapping_mul(0xd6e8_feb8_6659_fd93))
}

/// The finaliser of SplitMix64 (Steele, Lea, Flood: "Fast splittable pseudorandom number
/// generators", OOPSLA 2014): a bijection in which every input bit affects every output bit.
#[inline]
pub fn mix(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

/// A number uniform in the open interval (0, 1), from 64 random bits.
pub fn unit(bits: u64) -> f64 {
    ((bits >> 12) as f64 + 0.5) / (1_u64 << 52) as f64
}

/// A generator for a purpose. `index` distinguishes several streams with the same purpose.
pub fn stream(seed: u64, purpose: Purpose, index: u64) -> ChaCha8Rng {
    ChaCha8Rng::seed_from_u64(draw(seed, purpose, index, 0))
}
/// A number that tells values apart by what they contain: 64-bit FNV-1a of how they are shown. The
/// text is never whole in memory.
pub fn fingerprint(value: &impl fmt::Debug) -> u64 {
    struct Hashed(u64);
    impl Write for Hashed {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for byte in text.bytes() {
                self.0 = (self.0 ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
            }
            Ok(())
        }
    }
    let mut hashed = Hashed(0xcbf2_9ce4_8422_2325);
    write!(hashed, "{value:?}").expect("a hasher takes everything");
    hashed.0
}
