//! The events on a page: bids, messages, state changes, starts and stops. They are columns of
//! numbers, with times as differences from the previous one, so that a page with many thousand
//! events stays small.

use huddle_problem::plan::Nanos;
use huddle_record::{FlightEnd, Recording, TrafficRecord};
use serde_json::{Value, json};

use super::graph::Graph;

const NANOS_PER_MICRO: u64 = 1_000;

/// The events of a recording; `None` if they were not recorded. If only bids were read back, it has
/// nothing else.
pub fn data(recording: &Recording, graph: &mut Graph<'_>) -> Option<Value> {
    let bids = recording.bids.as_ref()?;
    // Bidders are positions among the named nodes. A withdrawal has no credits.
    let known = bids
        .bids
        .iter()
        .filter_map(|bid| Some((bid.at, graph.named(&bid.bidder)?, bid.request, bid.credits)));
    let (at, who, request, credits): (Vec<_>, Vec<_>, Vec<_>, Vec<_>) = known.collect();
    let bids = json!({"at": gaps(at), "who": who, "request": request, "credits": credits, "total": bids.total});
    let Some(traffic) = &recording.traffic else {
        return Some(json!({"bids": bids}));
    };
    let states = traffic
        .states
        .iter()
        .filter_map(|change| Some((change.at, graph.place(change.node)?)));
    let (at, place): (Vec<_>, Vec<_>) = states.collect();
    let states = json!({"at": gaps(at), "place": place, "total": traffic.states_total});
    let statuses = traffic
        .statuses
        .iter()
        .filter_map(|it| Some((it.at, graph.place(it.node)?, u8::from(it.up))));
    let (at, place, up): (Vec<_>, Vec<_>, Vec<_>) = statuses.collect();
    let statuses =
        json!({"at": gaps(at), "place": place, "up": up, "total": traffic.statuses_total});
    Some(
        json!({"bids": bids, "messages": messages(traffic, graph), "states": states, "statuses": statuses}),
    )
}

/// The messages between places; those `within` a group are only counted. Each `took` its delay d;
/// -1 - d if it was lost; `null` if it was still in flight at the end.
fn messages(traffic: &TrafficRecord, graph: &Graph<'_>) -> Value {
    let flights = traffic.flights.iter().filter_map(|flight| {
        let until = |at: Nanos| (at.saturating_sub(flight.sent) / NANOS_PER_MICRO) as i64;
        let took = match flight.end {
            FlightEnd::Processed(at) => Some(until(at)),
            FlightEnd::Lost(at) => Some(-1 - until(at)),
            FlightEnd::Unknown => None,
        };
        Some((
            flight.sent,
            graph.place(flight.from)?,
            graph.place(flight.to)?,
            took,
        ))
    });
    let (within, between): (Vec<_>, Vec<_>) = flights.partition(|(_, from, to, _)| from == to);
    let (at, from, to, took): (Vec<_>, Vec<_>, Vec<_>, Vec<_>) = between.into_iter().collect();
    json!({"at": gaps(at), "from": from, "to": to, "took": took, "total": traffic.messages, "within": within.len()})
}

/// The microseconds from each event to the next, the first one from the start.
fn gaps(times: Vec<Nanos>) -> Vec<u64> {
    let mut before = 0;
    let gap = |at: Nanos| {
        let at = (at / NANOS_PER_MICRO).max(before);
        at - std::mem::replace(&mut before, at)
    };
    times.into_iter().map(gap).collect()
}

/// The time of the last event that a page shows, in microseconds; 0 if there is none.
pub fn last_event(recording: &Recording) -> u64 {
    let (Some(bids), Some(_)) = (&recording.bids, &recording.graph) else {
        return 0;
    };
    let ends = recording.traffic.iter().flat_map(|traffic| {
        let flights = traffic.flights.iter().map(|flight| match flight.end {
            FlightEnd::Processed(at) | FlightEnd::Lost(at) => at,
            FlightEnd::Unknown => flight.sent,
        });
        flights.chain(traffic.states.iter().map(|change| change.at))
    });
    bids.bids
        .iter()
        .map(|bid| bid.at)
        .chain(ends)
        .max()
        .unwrap_or(0)
        / NANOS_PER_MICRO
}
