//! Follows the views that nodes hold of a request: who believes what, and how many agree.

use std::sync::Arc;

use huddle_sim::facets::views::chart::headline::Headline;
use huddle_sim::facets::views::explanation::Unstitched;
use huddle_sim::facets::views::page::history::History;
use huddle_sim::model::Instance;
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::Plan;
use huddle_sim::record::{Recording, TimeSeriesRecord};
use huddle_sim::recorder::SavedRun;
use huddle_sim::runtime::follow::Follower;
use parking_lot::Mutex;

use super::{LiveView, Status, update};
use crate::micros;
use crate::run_status::{Ending, Now};

pub struct Views {
    problem: Arc<Instance>,
    history: Arc<History>,
    /// The whole time series, from the end of the run until it is saved.
    series: Mutex<Option<TimeSeriesRecord>>,
    only_moves: bool,
}

impl Views {
    pub fn new(plan: &Plan, begun: &Recording, only_moves: bool) -> Self {
        Self {
            problem: Arc::clone(&plan.instance),
            history: Arc::new(History::new(begun)),
            series: Mutex::default(),
            only_moves,
        }
    }
}

impl LiveView for Views {
    fn script(&self) -> &'static str {
        include_str!("../page/live-request.js")
    }

    fn only_moves(&self) -> bool {
        self.only_moves
    }

    fn follower(&self, is_paused: bool, status: Status) -> Follower {
        let problem = Arc::clone(&self.problem);
        let history = Arc::clone(&self.history);
        Follower::new(is_paused, move |snapshot| {
            let series = snapshot
                .time_series
                .map(|series| TimeSeriesRecord::of(&problem, &series));
            let earlier = status.borrow().now.as_ref().and_then(|now| now.agreement);
            let agreement = series
                .as_ref()
                .and_then(|series| series.agreement.last().copied());
            let now = Now {
                at: micros(snapshot.at),
                agreement: agreement.or(earlier),
                sent: snapshot.traffic.sent,
            };
            let data = series.map(|series| history.data(&series, now.at as f64 / 1e3, None));
            update(&status, |status| status.update(now, data, snapshot.is_held));
        })
    }

    fn show_end(&self, outcome: &Outcome, status: &Status) {
        let Some(request) = &outcome.request else {
            return;
        };
        let series = TimeSeriesRecord::of(&request.problem, &request.time_series);
        let now = Now {
            at: micros(outcome.ended_at),
            agreement: request.agreement,
            sent: outcome.messages,
        };
        let data = self.history.data(&series, now.at as f64 / 1e3, None);
        *self.series.lock() = Some(series);
        update(status, |status| {
            status.now = Some(now);
            status.set_history(data);
        });
    }

    fn show_saved(&self, saved: &SavedRun, id: String, status: &Status) {
        let summary = &saved.summary;
        let Some(series) = self.series.lock().take() else {
            return update(status, |status| status.save(summary, None, id));
        };
        // Only the summary says which view is the final one.
        let data = self
            .history
            .data(&series, summary.ended_at_ms, Some(summary));
        let ending = Ending {
            summary,
            headline: Headline::of(&Recording {
                summary: summary.clone(),
                time_series: Some(series),
                ..Recording::default()
            }),
            final_paths: self.history.final_paths(summary),
            unstitched: Unstitched::new(&saved.problem, summary)
                .recorded(&summary.request().unstitched),
        };
        update(status, |status| {
            status.set_history(data);
            status.save(summary, Some(ending), id);
        });
    }
}
