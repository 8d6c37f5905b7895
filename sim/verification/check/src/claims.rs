//! What a check covers, and what it proves if its invariants hold, in words.

use huddle_problem::plan::Plan;

use crate::{FaultBudget, LinkOrder, Settings};

/// What the result of a check stands for.
#[derive(Clone, Default, Debug)]
pub struct Claims {
    /// The orders of messages and the faults that were explored.
    pub covered: String,
    /// What [`Conclusion::Holds`](crate::Conclusion::Holds) means.
    pub invariants: &'static str,
}

impl Claims {
    /// Those of a strategy whose nodes hold views.
    pub(crate) fn of_views(plan: &Plan, settings: &Settings) -> Self {
        let order = match settings.order {
            LinkOrder::Any => "messages in any order, also on the same link; any gossip interval",
            LinkOrder::Fifo => {
                "messages in any order, but in sending order on each link; any gossip interval"
            }
        };
        let FaultBudget {
            losses,
            crashes,
            restarts,
            false_alarms,
        } = settings.faults;
        let lost = at_most(
            losses,
            ["loss", "losses"],
            " of messages or acknowledgements",
        );
        let after_crash = match (restarts, crashes) {
            (false, _) => " without restart",
            (true, 1) => ", followed by a restart without memory",
            (true, _) => ", each followed by a restart without memory",
        };
        let crashed = at_most(crashes, ["crash", "crashes"], after_crash);
        let alarms = at_most(
            false_alarms,
            ["false alarm", "false alarms"],
            " of a failure detector",
        );
        let invariants = if plan.instance.routes.is_some() {
            "every run ends, with feasible routes; no task is held twice, and none is left out that a \
             robot could add"
        } else {
            "every run ends, with a valid outcome"
        };
        Self {
            covered: format!("{order}{lost}{crashed}{alarms}"),
            invariants,
        }
    }

    /// Those of a protocol for the jobs of this seed.
    pub(crate) fn of_jobs(seed: u64, faults: FaultBudget) -> Self {
        let lost = at_most(faults.losses, ["message", "messages"], " lost or very late");
        let after_crash = if faults.restarts {
            " with or without a restart within two leases; faults only in the first half of a lease"
        } else {
            " without restart; faults only in the first half of a lease"
        };
        let crashed = at_most(faults.crashes, ["crash", "crashes"], after_crash);
        let invariants = if faults.crashes > 0 {
            "every job is placed whole and once (once on each side of a partition), or not at all; a \
             single crash loses no job that was handed over; no node exceeds its capacity"
        } else {
            "every job is placed whole and once, or not at all; no node exceeds its capacity"
        };
        Self {
            covered: format!(
                "the jobs and entries of seed {seed}, all arriving at the start; messages in any \
                 order{lost}{crashed}"
            ),
            invariants,
        }
    }
}

/// A limit of faults, as a further clause; empty if there are none.
fn at_most(number: u8, [one, many]: [&str; 2], rest: &str) -> String {
    match number {
        0 => String::new(),
        1 => format!("; at most 1 {one}{rest}"),
        _ => format!("; at most {number} {many}{rest}"),
    }
}
