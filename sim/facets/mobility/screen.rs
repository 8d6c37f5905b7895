//! What became of entities, on the screen of a run.

use huddle_screen::table::Rows;
use huddle_screen::wording::{counted, decimal, milliseconds, percent};
use itertools::Itertools;

use super::record::MobilitySummary;

/// Adds the rows about entities.
pub fn add_entities(rows: &mut Rows, mobility: &MobilitySummary) {
    let entities = counted(mobility.entities as u64, "entity");
    let leaders = counted(mobility.leaders as u64, "cluster head");
    rows.add(
        "entities",
        [format!(
            "{entities} among {leaders}, {} km together",
            decimal(mobility.km, 1)
        )],
    );
    let elections = mobility.election_messages;
    rows.add(
        "elections",
        (elections > 0).then(|| counted(elections, "message")),
    );
    rows.add("handovers", [handovers(mobility)]);
    let times = [
        mobility.dead_leader_ms,
        mobility.two_leaders_ms,
        mobility.no_leader_ms,
    ];
    let attached = ["a dead cluster head", "one of two cluster heads", "none"]
        .into_iter()
        .zip(times);
    let attached = attached.filter(|(_, time)| *time > 0.0);
    let attached = attached
        .map(|(whom, time)| format!("{whom} for {}", milliseconds(time)))
        .join(", ");
    rows.add("attached to", (!attached.is_empty()).then_some(attached));
}

/// How often entities changed their cluster head.
pub fn handovers(mobility: &MobilitySummary) -> String {
    if let [only] = mobility.handovers.as_slice() {
        let at = milliseconds(only.at_ms);
        return format!(
            "{} is handed over from {} to {} at {at}",
            only.entity, only.from, only.to
        );
    }
    let mut text = counted(mobility.handovers.len() as u64, "handover");
    text.extend(
        mobility
            .handovers_per_km
            .map(|rate| format!(", {} per km", decimal(rate, 3))),
    );
    text.extend(
        mobility
            .ping_pong_rate
            .map(|share| format!(", {} ping-pong within 5 min", percent(share))),
    );
    text
}
