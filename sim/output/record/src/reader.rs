//! Reads the files of a run back as a [`Recording`].

use std::path::Path;

use huddle_problem::event::{MessageKind, TrafficClass};
use huddle_problem::plan::MILLISECOND;

use crate::FileError;
use crate::bids::BidSelection;
use crate::deliveries::Deliveries;
use crate::events::read_events;
use crate::file::{ReadError, if_present, read_json};
use crate::jobs::JobsRecording;
use crate::recording::{BidRecord, GraphRecord, Recording, TimeSeriesRecord, TrafficRecord};
use crate::summary::Summary;
use crate::traffic::TrafficSelection;

impl Recording {
    /// Reads a run's folder. Only `summary.json` is required, and
    /// the files of other facets than views and jobs are left to these. All files must be undamaged and
    /// belong to the same run.
    ///
    /// # Errors
    /// The first file that cannot be read, is damaged, or belongs to another run.
    pub fn read(folder: &Path) -> Result<Self, ReadError> {
        Self::read_with(folder, true)
    }

    /// Reads a run's folder without [`traffic`](Self::traffic) and [`deliveries`](Self::deliveries),
    /// which take a third of the time for its events.
    ///
    /// # Errors
    /// As [`Recording::read`].
    pub fn read_without_messages(folder: &Path) -> Result<Self, ReadError> {
        Self::read_with(folder, false)
    }

    fn read_with(folder: &Path, wants_messages: bool) -> Result<Self, ReadError> {
        let mut recording = Self::read_outline(folder)?;
        let summary = &recording.summary;
        let graph = recording.graph.as_ref();
        let mut of_views = summary.request.as_ref().map(|_| {
            let bids = BidSelection::new(
                summary.nodes,
                summary.request_nodes_named(),
                BidRecord::MAX_BIDS,
            );
            let traffic = TrafficSelection::new(
                summary.nodes,
                TrafficRecord::MAX_MESSAGES,
                TrafficRecord::MAX_CHANGES,
            );
            (bids, traffic)
        });
        let mut deliveries = Deliveries::new(graph);
        let mut sent = 0;
        let events = read_events(folder, &mut |row| {
            let class = row
                .message
                .map_or(TrafficClass::Protocol, MessageKind::class);
            sent += u64::from(row.kind == "sent" && class == TrafficClass::Protocol);
            // The log goes on through the wait which showed that the run was over.
            let is_heartbeat = class == TrafficClass::Heartbeat;
            let is_of_run =
                !is_heartbeat || row.at as f64 / MILLISECOND as f64 <= summary.ended_at_ms;
            if wants_messages && is_of_run {
                deliveries.take(row);
            }
            match &mut of_views {
                Some((bids, traffic)) if !is_heartbeat => {
                    bids.take_event(row)?;
                    if wants_messages {
                        traffic.take(row)
                    } else {
                        Ok(())
                    }
                }
                _ => Ok(()),
            }
        })?;
        if let Some(path) = events {
            if summary.event_nodes.is_none() {
                // The summary of jobs leaves out fruitless retries after the last change.
                let sent = if of_views.is_some() {
                    sent
                } else {
                    sent.min(summary.messages)
                };
                summary.check_count(&path, "messages", sent, summary.messages)?;
            }
            recording.deliveries = deliveries.profile.filter(|_| wants_messages);
            if let Some((bids, traffic)) = of_views {
                recording.bids = Some(bids.finish(graph));
                recording.traffic = wants_messages.then(|| traffic.finish());
            }
        }
        let path = folder.join(Self::REASONS_FILE_NAME);
        recording.reasons = if_present(&path, read_json)?.unwrap_or_default();
        let holder = |request| summary.request().stitching.get(request);
        for (request, rivals) in &recording.reasons {
            if let Some(node) = holder(request).filter(|node| rivals.contains_key(*node)) {
                let reason = FileError::ContradictsStitching {
                    node: node.clone(),
                    request: request.clone(),
                };
                return Err(ReadError { path, reason });
            }
        }
        Ok(recording)
    }

    /// Reads a run's folder without its events, which take longest to read.
    ///
    /// # Errors
    /// As [`Recording::read`], apart from the events.
    pub fn read_outline(folder: &Path) -> Result<Self, ReadError> {
        let summary = Summary::read(folder)?;
        let graph = if_present(&folder.join(GraphRecord::FILE_NAME), |path| {
            GraphRecord::read(path, &summary)
        })?;
        let time_series = TimeSeriesRecord::read(folder, &summary)?;
        let jobs = if summary.has_jobs() {
            JobsRecording::read(folder, &summary)?
        } else {
            JobsRecording::default()
        };
        let unstitched = if_present(&folder.join(Self::UNSTITCHED_FILE_NAME), read_json)?;
        Ok(Self {
            unstitched: unstitched.unwrap_or_default(),
            summary,
            graph,
            time_series,
            jobs,
            ..Self::default()
        })
    }
}
