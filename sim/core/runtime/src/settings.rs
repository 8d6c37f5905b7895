//! The settings that a run derives if its scenario leaves them open.
//!
//! The recording of a run writes them into its `scenario.yaml`. So they can be read there, and they
//! stay the same if that file is run again with other events.

use huddle_problem::plan::{MILLISECOND, Nanos, Plan, Transport};
use huddle_problem::run::Characteristics;

use crate::timing::timing;

/// The fields of the scenario that a run of this plan derives, with the values that it uses. Both
/// are written as for `--set`.
pub fn derived_settings(plan: &Plan, protocol: &Characteristics) -> Vec<(String, String)> {
    let mut settings = settings_of_runtime(plan, protocol);
    settings.extend(protocol.derived.iter().cloned());
    settings
}

/// Those that no protocol derives itself.
fn settings_of_runtime(plan: &Plan, protocol: &Characteristics) -> Vec<(String, String)> {
    let mut settings = Vec::new();
    let mut set = |field: &str, value: String| settings.push((field.to_owned(), value));
    if protocol.is_oracle {
        // The oracle sends no messages.
        return settings;
    }

    // Scenarios cannot name a start beyond a billion credits.
    if let Some(start) = protocol.dutch_start
        && start.abs() <= 1e9
    {
        set("bidding.auction.dutch.start", start.to_string());
    }

    let transport = plan.transport();
    if plan.network.transport.is_none() {
        set("network.transport", transport.name().to_owned());
    }
    if transport == Transport::Raw {
        return settings;
    }

    let timing = timing(plan);
    if plan.network.retransmit_after.is_none() {
        set("network.retransmit_after", duration(timing.initial_timeout));
    }
    settings
}

/// The same for the failure detector of the reliable transport, in the runs that depend on it.
pub fn detector_settings(plan: &Plan) -> Vec<(String, String)> {
    if plan.transport() == Transport::Raw {
        return Vec::new();
    }
    let (given, timing) = (plan.faults.detector, timing(plan));
    let fields = [
        (
            "network.detector.interval",
            given.interval,
            timing.probe_interval,
        ),
        (
            "network.detector.lost_after",
            given.lost_after,
            timing.lost_after,
        ),
    ];
    let open = fields.into_iter().filter(|(_, given, _)| given.is_none());
    open.map(|(field, _, used)| (field.to_owned(), duration(used)))
        .collect()
}

/// A duration in the words of a scenario, without rounding.
fn duration(time: Nanos) -> String {
    let whole = time / MILLISECOND;
    let fraction = format!(".{:06}", time % MILLISECOND);
    let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
    format!("{whole}{fraction}ms")
}
