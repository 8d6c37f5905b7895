//! Autoscaling controllers: how many hosts a framework should hold, given the state of its queue.
//!
//! ```
//! use huddle_framework::framework::{Controller, Queue};
//!
//! /// Two hosts for each job that waits.
//! #[derive(Debug)]
//! struct Double;
//!
//! impl Controller for Double {
//!     fn hosts(&self, queue: &Queue, _: &mut Vec<f64>) -> u32 {
//!         queue.busy + 2 * queue.waiting
//!     }
//! }
//!
//! assert_eq!(
//!     Double.hosts(
//!         &Queue {
//!             waiting: 3,
//!             busy: 4,
//!             ..Queue::default()
//!         },
//!         &mut Vec::new()
//!     ),
//!     10
//! );
//! ```

use std::fmt::Debug;

use huddle_model::named;
use serde::{Deserialize, Serialize};

use huddle_problem::plan::{Nanos, SECOND};

/// The input of a controller: the state of a framework's queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Queue {
    /// Jobs that wait.
    pub waiting: u32,
    /// Jobs that run.
    pub running: u32,
    /// Hosts on which jobs run.
    pub busy: u32,
    /// Hosts that the first waiting job needs.
    pub next: u32,
    /// Hosts that all waiting jobs need together.
    pub needed: u32,
    /// Hosts that there would be if all nodes in reach were empty.
    pub all: u32,
}

/// Says how many hosts a framework should hold.
///
/// Hosts are only taken while jobs wait, unless it [holds idle hosts](Self::holds_idle_hosts).
pub trait Controller: Debug + Send + Sync {
    /// How many hosts to hold from now on. `memory` is empty at the first step, and comes back as
    /// it was left.
    fn hosts(&self, queue: &Queue, memory: &mut Vec<f64>) -> u32;

    /// The sampling interval. Without one, the controller is evaluated whenever the queue changes,
    /// and must not use its memory.
    fn interval(&self) -> Option<Nanos> {
        None
    }

    /// The setpoint of the ratio, if it regulates one.
    fn target(&self) -> Option<f64> {
        None
    }

    /// How the ratio of the queue is computed.
    fn ratio(&self) -> Ratio {
        Ratio::default()
    }

    /// The maximum number of hosts. Jobs that need more are refused.
    fn max_hosts(&self) -> Option<u32> {
        None
    }

    /// Whether it holds hosts that no job needs.
    fn holds_idle_hosts(&self) -> bool {
        false
    }
}

named! {
    /// The controlled variable: running jobs relative to pending ones.
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
    pub enum Ratio {
        /// Running / pending.
        #[default]
        ToPending = "running/pending",
        /// Running / (running + pending).
        ToAll = "running/(running+pending)",
    }
}

impl Ratio {
    /// The ratio of a queue; `None` if nothing is pending.
    pub fn of(self, queue: &Queue) -> Option<f64> {
        let running = f64::from(queue.running);
        let pending = f64::from(queue.waiting);
        let others = match self {
            Self::ToPending => pending,
            Self::ToAll => running + pending,
        };
        (queue.waiting > 0).then(|| running / others)
    }
}

named! {
    /// When a [`Pid`] controller suspends integration (conditional integration).
    #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
    pub enum AntiWindup {
        /// While its output is saturated, and the error would drive it further into saturation.
        #[default]
        Outward = "outward",
        /// Once the number of hosts has left the range between 0 and the maximum, until it is back,
        /// whatever the error is. This is the published rule. If the sum is too small by then, no
        /// error is large enough to bring it back.
        Always = "always",
    }
}

/// A proportional-integral-derivative controller. With the error e = target − ratio it holds ⌊P·e +
/// I·Σe + D·Δe⌋ hosts. The sum includes the present error, and Δe compares it with the last one.
/// With nothing pending, the error is 0.
#[derive(Clone, PartialEq, Debug)]
pub struct Pid {
    /// The setpoint of the ratio.
    pub target: f64,
    /// How the ratio is computed.
    pub ratio: Ratio,
    /// The sampling interval.
    pub interval: Nanos,
    /// The proportional, integral and derivative gains.
    pub gains: [f64; 3],
    /// The number of hosts at which the output saturates.
    pub maximum: u32,
    /// How integral windup is prevented.
    pub windup: AntiWindup,
}

impl Default for Pid {
    /// The settings of "Controlling a Mesos framework", except that the integral does not stop for
    /// ever.
    fn default() -> Self {
        Self {
            target: 0.3,
            ratio: Ratio::default(),
            interval: SECOND,
            gains: [1.0, 0.2, 0.01],
            maximum: 100,
            windup: AntiWindup::default(),
        }
    }
}

impl Pid {
    /// One step: the output for an error, before it is rounded and limited.
    pub fn step(&self, error: f64, memory: &mut Vec<f64>) -> f64 {
        memory.resize(3, 0.0);
        // The sum of errors and the last one. The range is 1 if the last step gave more than 0 and
        // fewer than the most hosts, −1 if only an earlier one did, and 0 if none did so far.
        let [sum, last, range] = memory.first_chunk_mut().expect("there are three numbers");
        let [p, i, d] = self.gains;
        let most = f64::from(self.maximum);
        let output = |sum: f64| p * error + i * sum + d * (error - *last);
        let integrates = match self.windup {
            AntiWindup::Always => *range >= 0.0,
            // The step that crosses a limit counts, or large steps would never reach it.
            AntiWindup::Outward if error > 0.0 => output(*sum) < most,
            AntiWindup::Outward => output(*sum) > 0.0,
        };
        if integrates {
            // Below 0, the next jobs would have to wait until the sum is back.
            let is_too_far =
                self.windup == AntiWindup::Outward && error < 0.0 && output(*sum + error) < 0.0;
            *sum += if is_too_far { -output(*sum) / i } else { error };
        }
        let output = output(*sum);
        *last = error;
        let is_inside = (1.0..most).contains(&output.floor());
        *range = if is_inside { 1.0 } else { -range.abs() };
        output
    }
}

impl Controller for Pid {
    fn hosts(&self, queue: &Queue, memory: &mut Vec<f64>) -> u32 {
        let error = self
            .ratio
            .of(queue)
            .map_or(0.0, |ratio| self.target - ratio);
        // The conversion turns everything below 0 into 0.
        (self.step(error, memory).floor() as u32).min(self.maximum)
    }

    fn interval(&self) -> Option<Nanos> {
        Some(self.interval)
    }

    fn target(&self) -> Option<f64> {
        Some(self.target)
    }

    fn ratio(&self) -> Ratio {
        self.ratio
    }

    fn max_hosts(&self) -> Option<u32> {
        Some(self.maximum)
    }
}

/// Takes hosts for a share of what waiting jobs need, and at least for the first of them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Proportional {
    /// The share of the pending demand that it acquires hosts for.
    pub gain: f64,
}

impl Controller for Proportional {
    fn hosts(&self, queue: &Queue, _: &mut Vec<f64>) -> u32 {
        let share = (self.gain * f64::from(queue.needed)).ceil() as u32;
        queue.busy.saturating_add(share.max(queue.next))
    }
}

/// Takes as many hosts as waiting jobs need, but at most `maximum` − busy hosts, as KEDA does for
/// jobs in Kubernetes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Backlog {
    /// The maximum number of hosts.
    pub maximum: u32,
}

impl Controller for Backlog {
    fn hosts(&self, queue: &Queue, _: &mut Vec<f64>) -> u32 {
        queue.busy + queue.needed.min(self.maximum.saturating_sub(queue.busy))
    }

    fn max_hosts(&self) -> Option<u32> {
        Some(self.maximum)
    }
}

/// Takes every offer while jobs wait.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Greedy;

impl Controller for Greedy {
    fn hosts(&self, queue: &Queue, _: &mut Vec<f64>) -> u32 {
        if queue.waiting > 0 {
            queue.all
        } else {
            queue.busy
        }
    }
}

/// Always holds the same number of hosts, whether jobs wait or not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Fixed(pub u32);

impl Controller for Fixed {
    fn hosts(&self, _: &Queue, _: &mut Vec<f64>) -> u32 {
        self.0
    }

    fn max_hosts(&self) -> Option<u32> {
        Some(self.0)
    }

    fn holds_idle_hosts(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pid(gains: [f64; 3]) -> Pid {
        Pid {
            gains,
            ..Pid::default()
        }
    }

    /// The outputs of a plant y' = y/2 + u/2 that should reach 1.
    fn plant(gains: [f64; 3], steps: usize) -> Vec<f64> {
        let pid = pid(gains);
        let mut memory = Vec::new();
        let mut y = 0.0;
        let mut outputs = vec![y];
        for _ in 0..steps {
            y = y / 2.0 + pid.step(1.0 - y, &mut memory) / 2.0;
            outputs.push(y);
        }
        outputs
    }

    #[test]
    fn gains_of_1_and_a_constant_error_of_1_give_3_3_4_5() {
        let pid = pid([1.0; 3]);
        let mut memory = Vec::new();
        assert_eq!(
            [1.0; 4].map(|error| pid.step(error, &mut memory)),
            [3.0, 3.0, 4.0, 5.0]
        );
    }

    #[test]
    fn the_integral_brings_a_plant_to_its_target_and_the_proportional_part_alone_does_not() {
        assert_eq!(plant([1.0, 2.0, 0.0], 5), [0.0, 1.5, 1.0, 1.0, 1.0, 1.0]);
        assert_eq!(plant([1.0, 0.0, 0.0], 5), [0.0, 0.5, 0.5, 0.5, 0.5, 0.5]);
    }

    #[test]
    fn a_constant_error_of_0_29_first_gives_1_2_and_10_hosts_at_steps_13_30_and_168() {
        for windup in AntiWindup::ALL {
            // Of 100 jobs, 1 runs: the ratio to all is 0.01.
            let pid = Pid {
                windup,
                ratio: Ratio::ToAll,
                ..Pid::default()
            };
            let mut memory = Vec::new();
            let queue = Queue {
                waiting: 99,
                running: 1,
                ..Queue::default()
            };
            let hosts: Vec<u32> = (0..200).map(|_| pid.hosts(&queue, &mut memory)).collect();
            let first = |wanted| 1 + hosts.iter().position(|hosts| *hosts == wanted).unwrap();
            assert_eq!([1, 2, 10].map(first), [13, 30, 168], "{windup:?}");
        }
    }

    #[test]
    fn after_one_large_error_the_published_rule_stops_for_ever_and_the_default_does_not() {
        let hosts_after = |windup| {
            let pid = Pid {
                windup,
                ..Pid::default()
            };
            let mut memory = Vec::new();
            let crowded = Queue {
                waiting: 1,
                running: 30,
                ..Queue::default()
            };
            let starved = Queue {
                waiting: 31,
                ..Queue::default()
            };
            for _ in 0..100 {
                pid.hosts(&starved, &mut memory);
            }
            pid.hosts(&crowded, &mut memory);
            pid.hosts(&crowded, &mut memory);
            (0..100_000).map(|_| pid.hosts(&starved, &mut memory)).max()
        };
        assert_eq!(hosts_after(AntiWindup::Always), Some(0));
        assert_eq!(hosts_after(AntiWindup::Outward), Some(100));
    }

    #[test]
    fn zero_is_reached_also_in_steps_of_several_hosts_and_left_at_once() {
        let pid = pid([0.0, 1.0, 0.0]);
        let mut memory = Vec::new();
        assert_eq!(
            [6.0, -9.0, -9.0, 1.0].map(|error| pid.step(error, &mut memory)),
            [6.0, 0.0, 0.0, 1.0]
        );
    }

    #[test]
    fn the_maximum_is_reached_also_in_steps_of_several_hosts() {
        let pid = Pid {
            target: 3.0,
            maximum: 5,
            ..pid([1.0, 1.0, 0.0])
        };
        let mut memory = Vec::new();
        let queue = Queue {
            waiting: 1,
            ..Queue::default()
        };
        assert_eq!(
            (0..10).map(|_| pid.hosts(&queue, &mut memory)).last(),
            Some(5)
        );
    }

    #[test]
    fn with_nothing_pending_the_error_is_0() {
        let pid = pid([10.0; 3]);
        let mut memory = Vec::new();
        assert_eq!(
            pid.hosts(
                &Queue {
                    running: 5,
                    ..Queue::default()
                },
                &mut memory
            ),
            0
        );
        assert_eq!(memory, [0.0; 3]);
    }

    #[test]
    fn simple_controllers_follow_what_jobs_need() {
        let memory = &mut Vec::new();
        let queue = Queue {
            waiting: 3,
            running: 2,
            busy: 10,
            next: 4,
            needed: 12,
            all: 50,
        };
        assert_eq!(Greedy.hosts(&queue, memory), 50);
        assert_eq!(Fixed(7).hosts(&queue, memory), 7);
        assert_eq!(Proportional { gain: 0.5 }.hosts(&queue, memory), 16);
        assert_eq!(
            Proportional { gain: 0.1 }.hosts(&queue, memory),
            14,
            "the first job must fit"
        );
        assert_eq!(Backlog { maximum: 40 }.hosts(&queue, memory), 22);
        assert_eq!(Backlog { maximum: 15 }.hosts(&queue, memory), 15);
        assert_eq!(
            Backlog { maximum: 5 }.hosts(&queue, memory),
            10,
            "busy hosts are not taken away"
        );
    }
}
