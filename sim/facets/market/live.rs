//! The prices of a run while it goes on, for a page that follows it.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use huddle_problem::event::{Event, Observer};
use huddle_problem::model::Instance;
use huddle_problem::outcome::Outcome;
use huddle_problem::run::Run;
use serde_json::{Value, json};

use super::history::History;
use super::{page, table};
use crate::FacetObserver;

/// A history that the run writes, and that others can read meanwhile. It is a section of that run.
#[derive(Clone, Debug)]
pub struct LivePrices(Arc<Mutex<History>>);

impl LivePrices {
    /// Lets a run that has not begun share its prices; `None` if its protocol records none.
    pub fn follow(run: &mut Run) -> Option<Self> {
        if !run.protocol.records_prices {
            return None;
        }
        let prices = Self(Arc::new(Mutex::new(History::of(run)?)));
        run.sections.insert(prices.clone());
        Some(prices)
    }

    /// What the page of a recorded run has as `prices`.
    pub fn page_data(&self, problem: &Instance) -> Value {
        json!(page::series(&table::of(problem, &self.history())))
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Observer for LivePrices {
    fn observe(&mut self, event: &Event) -> io::Result<()> {
        self.history().observe(event)
    }
}

impl FacetObserver for LivePrices {
    fn finish(self: Box<Self>, outcome: &mut Outcome) {
        Box::new(self.history().clone()).finish(outcome);
    }
}
