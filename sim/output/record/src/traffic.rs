//! Reads messages, state changes, starts and stops back from the events of a run, up to as many as
//! a replay can show.
//!
//! A message has two events without a common identifier: one when it is sent, one when it is
//! processed or lost. They are matched by link and size, first sent, first received. If messages of
//! equal size overtake each other on a link, their ends are swapped, which makes no visible
//! difference.
//!
//! If there are too many events, every second, fourth, eighth, ... is kept, evenly over the whole
//! run.

use std::collections::VecDeque;
use std::collections::hash_map::Entry;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::thinned::Thinned;
use rustc_hash::FxHashMap;

use crate::FileError;
use crate::events::EventRow;
use crate::recording::{Flight, FlightEnd, StateChange, StatusChange, TrafficRecord};

/// Sender, receiver and size of a message.
type Route = (u32, u32, Option<u32>);

/// Selects the messages and changes to keep.
pub struct TrafficSelection {
    nodes: usize,
    flights: Thinned<(u64, Flight)>,
    /// Messages in flight, the earliest sent first: the number of each, or `None` if it is not
    /// shown.
    outstanding: FxHashMap<Route, VecDeque<Option<u64>>>,
    states: Thinned<StateChange>,
    statuses: Thinned<StatusChange>,
}

impl TrafficSelection {
    /// An empty selection of at most so many messages and changes, for a run with this number of
    /// container nodes.
    pub fn new(nodes: usize, messages: usize, changes: usize) -> Self {
        let flights = Thinned::new(messages);
        let states = Thinned::new(changes);
        let statuses = Thinned::new(changes);
        Self {
            nodes,
            flights,
            outstanding: FxHashMap::default(),
            states,
            statuses,
        }
    }

    /// Adds the next row; ignores rows of other kinds.
    ///
    /// # Errors
    /// When the run has no such node, or a message has no sender or receiver.
    pub fn take(&mut self, row: &EventRow) -> Result<(), FileError> {
        let nodes = self.nodes;
        let known = |node: u32| {
            if (node as usize) < nodes {
                Ok(node)
            } else {
                Err(FileError::UnknownNode(node))
            }
        };
        let peer = || {
            known(row.peer.ok_or(FileError::IncompleteEvent(
                "a message without sender or receiver",
            ))?)
        };
        let at = row.at;
        let node = known(row.node)?;
        let bytes = row.bytes;
        match row.kind {
            "sent" => {
                let number = self.flights.total();
                let to = peer()?;
                let kept = self.flights.push((
                    number,
                    Flight {
                        sent: at,
                        from: node,
                        to,
                        end: FlightEnd::Unknown,
                    },
                ));
                self.outstanding
                    .entry((node, to, bytes))
                    .or_default()
                    .push_back(kept.then_some(number));
            }
            "doubled" => self
                .outstanding
                .entry((node, peer()?, bytes))
                .or_default()
                .push_back(None),
            "delivered" => self.end((peer()?, node, bytes), FlightEnd::Processed(at)),
            "lost" => self.end((node, peer()?, bytes), FlightEnd::Lost(at)),
            "state_changed" => _ = self.states.push(StateChange { at, node }),
            "started" | "restarted" => _ = self.statuses.push(StatusChange { at, node, up: true }),
            "stopped" => {
                _ = self.statuses.push(StatusChange {
                    at,
                    node,
                    up: false,
                });
            }
            _ => {}
        }
        Ok(())
    }

    /// Ends the earliest message on a route.
    fn end(&mut self, route: Route, end: FlightEnd) {
        let Entry::Occupied(mut waiting) = self.outstanding.entry(route) else {
            return;
        };
        let number = waiting.get_mut().pop_front().flatten();
        if waiting.get().is_empty() {
            waiting.remove();
        }
        // The message may have been thinned out since it was sent.
        let flights = self.flights.items_mut();
        if let Some(Ok(position)) =
            number.map(|number| flights.binary_search_by_key(&number, |kept| kept.0))
        {
            flights[position].1.end = end;
        }
    }

    /// The selected messages and changes in time order.
    pub fn finish(self) -> TrafficRecord {
        let (flights, messages) = self.flights.into_parts();
        let mut flights: Vec<Flight> = flights.into_iter().map(|(_, flight)| flight).collect();
        let (mut states, states_total) = self.states.into_parts();
        let (mut statuses, statuses_total) = self.statuses.into_parts();
        // A live run records some events late.
        flights.order_by_key(|flight| flight.sent);
        states.order_by_key(|change| change.at);
        statuses.order_by_key(|change| change.at);
        TrafficRecord {
            flights,
            messages,
            states,
            states_total,
            statuses,
            statuses_total,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(at: u64, node: u32, kind: &'static str, peer: u32, bytes: u32) -> EventRow {
        let peer = Some(peer);
        let bytes = Some(bytes);
        EventRow {
            at,
            node,
            kind,
            peer,
            request: None,
            credits: None,
            bytes,
            message: None,
        }
    }

    fn read(rows: &[EventRow], most: usize) -> TrafficRecord {
        let mut selection = TrafficSelection::new(3, most, most);
        for row in rows {
            selection.take(row).unwrap();
        }
        selection.finish()
    }

    #[test]
    fn a_message_is_matched_with_its_end_by_link_and_size() {
        let rows = [
            row(0, 0, "sent", 1, 60),
            row(1, 0, "sent", 1, 80),
            row(2, 1, "sent", 0, 60),
            row(3, 1, "delivered", 0, 80),
            row(4, 0, "lost", 1, 60),
        ];
        let record = read(&rows, 10);
        let ends: Vec<FlightEnd> = record.flights.iter().map(|flight| flight.end).collect();
        assert_eq!(
            ends,
            [
                FlightEnd::Lost(4),
                FlightEnd::Processed(3),
                FlightEnd::Unknown
            ]
        );
        assert_eq!(record.messages, 3);
    }

    #[test]
    fn equal_messages_end_in_the_order_in_which_they_were_sent() {
        let sent = (0..4).map(|at| row(at, 0, "sent", 1, 60));
        let ends = [
            row(10, 1, "delivered", 0, 60),
            row(11, 0, "lost", 1, 60),
            row(12, 1, "delivered", 0, 60),
        ];
        let rows: Vec<EventRow> = sent.chain(ends).collect();
        let ends: Vec<FlightEnd> = read(&rows, 10)
            .flights
            .iter()
            .map(|flight| flight.end)
            .collect();
        let expected = [
            FlightEnd::Processed(10),
            FlightEnd::Lost(11),
            FlightEnd::Processed(12),
            FlightEnd::Unknown,
        ];
        assert_eq!(ends, expected);
    }

    #[test]
    fn a_duplicated_message_does_not_take_the_end_of_a_later_one() {
        let rows = [
            row(0, 0, "sent", 1, 60),
            row(0, 0, "doubled", 1, 60),
            row(1, 1, "delivered", 0, 60),
            row(2, 1, "delivered", 0, 60),
            row(3, 0, "sent", 1, 60),
            row(9, 1, "delivered", 0, 60),
        ];
        let ends: Vec<FlightEnd> = read(&rows, 10)
            .flights
            .iter()
            .map(|flight| flight.end)
            .collect();
        assert_eq!(ends, [FlightEnd::Processed(1), FlightEnd::Processed(9)]);
    }

    #[test]
    fn an_even_sample_of_many_messages_is_kept_with_their_ends() {
        let rows: Vec<EventRow> = (0..1_000_u64)
            .flat_map(|at| {
                [
                    row(at * 10, 0, "sent", 1, 60),
                    row(at * 10 + 7, 1, "delivered", 0, 60),
                ]
            })
            .collect();
        let record = read(&rows, 100);
        assert_eq!(record.messages, 1_000);
        assert!(
            (50..=100).contains(&record.flights.len()),
            "{}",
            record.flights.len()
        );
        let gaps: Vec<u64> = record
            .flights
            .windows(2)
            .map(|pair| pair[1].sent - pair[0].sent)
            .collect();
        assert!(gaps.iter().all(|gap| *gap == gaps[0]), "{gaps:?}");
        assert!(
            record
                .flights
                .iter()
                .all(|flight| flight.end == FlightEnd::Processed(flight.sent + 7))
        );
    }

    #[test]
    fn an_unknown_node_is_refused() {
        let mut selection = TrafficSelection::new(2, 10, 10);
        let mut error = |row| selection.take(&row).unwrap_err().to_string();
        assert_eq!(error(row(0, 0, "sent", 2, 1)), "node 2: no such node");
        assert_eq!(error(row(0, 5, "started", 0, 1)), "node 5: no such node");
    }
}
