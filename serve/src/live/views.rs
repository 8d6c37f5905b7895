//! Follows the views that nodes hold of a request: who believes what, and how many agree.

use std::sync::Arc;

use huddle_sim::facets::market::LivePrices;
use huddle_sim::facets::routes::legs_so_far;
use huddle_sim::facets::views::chart::headline::Headline;
use huddle_sim::facets::views::explanation::Unstitched;
use huddle_sim::facets::views::page::history::History;
use huddle_sim::model::Instance;
use huddle_sim::outcome::Outcome;
use huddle_sim::record::{Recording, Summary, TimeSeriesRecord};
use huddle_sim::recorder::SavedRun;
use huddle_sim::run::Run;
use huddle_sim::runtime::follow::Follower;
use parking_lot::Mutex;
use serde_json::{Value as Json, json};

use super::{LiveView, Status, update};
use crate::micros;
use crate::run_status::{Ending, Now};

pub struct Views {
    sources: Arc<Sources>,
    /// The whole time series, from the end of the run until it is saved.
    series: Mutex<Option<TimeSeriesRecord>>,
}

/// What the history on the page is made of, besides the time series.
struct Sources {
    problem: Arc<Instance>,
    history: History,
    prices: Option<LivePrices>,
}

impl Sources {
    fn data(&self, series: &TimeSeriesRecord, end_ms: f64, summary: Option<&Summary>) -> Json {
        let mut data = self.history.data(series, end_ms, summary);
        if let Some(prices) = &self.prices {
            data["prices"] = prices.page_data(&self.problem);
            data["price_sign"] = prices.sign().into();
        }
        if self.problem.travel().map().is_some() {
            data["legs"] = json!(legs_so_far(&self.problem, series));
        }
        data
    }
}

impl Views {
    pub fn new(run: &mut Run, begun: &Recording) -> Self {
        let sources = Sources {
            problem: Arc::clone(&run.plan.instance),
            history: History::new(begun),
            prices: LivePrices::follow(run),
        };
        Self {
            sources: Arc::new(sources),
            series: Mutex::default(),
        }
    }
}

impl LiveView for Views {
    fn script(&self) -> &'static str {
        include_str!("../page/live-request.js")
    }

    fn step(&self) -> &'static str {
        "the next sample: the next moment at which views may have changed"
    }

    fn follower(&self, is_paused: bool, status: Status) -> Follower {
        let sources = Arc::clone(&self.sources);
        Follower::new(is_paused, move |snapshot| {
            let series = snapshot
                .time_series
                .map(|series| TimeSeriesRecord::of(&sources.problem, &series));
            let earlier = status.borrow().now.as_ref().and_then(|now| now.agreement);
            let agreement = series
                .as_ref()
                .and_then(|series| series.agreement.last().copied());
            let now = Now {
                at: micros(snapshot.at),
                agreement: agreement.or(earlier),
                sent: snapshot.traffic.sent,
            };
            let data = series.map(|series| sources.data(&series, now.at as f64 / 1e3, None));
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
        let data = self.sources.data(&series, now.at as f64 / 1e3, None);
        *self.series.lock() = Some(series);
        update(status, |status| {
            status.now = Some(now);
            status.set_history(data);
        });
    }

    fn show_saved(&self, saved: &SavedRun, id: String, status: &Status) {
        let summary = &saved.summary;
        let Some(series) = self.series.lock().take() else {
            return update(status, |status| status.save(summary, json!({}), id));
        };
        // Only the summary says which view is the final one.
        let data = self
            .sources
            .data(&series, summary.ended_at_ms, Some(summary));
        let ending = Ending {
            summary,
            headline: Headline::of(&Recording {
                summary: summary.clone(),
                time_series: Some(series),
                ..Recording::default()
            }),
            final_paths: self.sources.history.final_paths(summary),
            unstitched: Unstitched::new(&saved.problem, summary)
                .recorded(&summary.request().unstitched),
        };
        update(status, |status| {
            status.set_history(data);
            status.save(summary, json!({"request": ending}), id);
        });
    }
}
