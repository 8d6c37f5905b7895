//! What became of jobs, as events: one scheduler decides everything itself, so that nothing is lost
//! if they are told when the run is over.

use huddle_problem::event::{Event, EventKind, JobChange};
use huddle_problem::model::ContainerId;
use huddle_problem::model::order::OrderSlice;
use huddle_problem::plan::Nanos;
use huddle_problem::workload::Job;
use huddle_problem::workload::Place;
use huddle_problem::workload::outcome::{JobState, JobsOutcome};

/// When and where each job arrived, started, stopped, ended or was given up, in the order of time.
pub fn events(outcome: &JobsOutcome) -> Vec<Event> {
    let mut events = Vec::new();
    let mut tell = |job: usize, at: Nanos, node: ContainerId, change: JobChange| {
        events.push(Event {
            at,
            node,
            kind: EventKind::Job {
                job: job as u32,
                change,
            },
        });
    };
    let first =
        |places: &[Place], entry: ContainerId| places.first().map_or(entry, |place| place.node);
    for (number, record) in outcome
        .jobs
        .iter()
        .enumerate()
        .filter(|(_, it)| it.job.arrives < Job::ON_DEMAND)
    {
        tell(
            number,
            record.job.arrives,
            record.job.entry,
            JobChange::Arrived,
        );
    }
    for execution in &outcome.interrupted {
        let node = first(
            &execution.places,
            outcome.jobs[execution.job as usize].job.entry,
        );
        tell(
            execution.job as usize,
            execution.started,
            node,
            JobChange::Started,
        );
        tell(
            execution.job as usize,
            execution.ended,
            node,
            JobChange::Interrupted,
        );
    }
    for (number, record) in outcome.jobs.iter().enumerate() {
        let entry = record.job.entry;
        if let Some(started) = record.started {
            tell(
                number,
                started,
                first(&record.places, entry),
                JobChange::Started,
            );
        }
        match (record.state, record.ended) {
            (JobState::Finished, Some(at)) => {
                tell(
                    number,
                    at,
                    first(&record.places, entry),
                    JobChange::Finished,
                );
            }
            (JobState::Abandoned, Some(at)) => tell(number, at, entry, JobChange::Abandoned),
            (state, at) if state.is_refused() => {
                tell(
                    number,
                    at.unwrap_or(record.job.arrives),
                    entry,
                    JobChange::Refused,
                );
            }
            _ => {}
        }
    }
    // What happens to one job at one moment stays in its order.
    events.order_by_cached_key(|event| event.at);
    events
}
