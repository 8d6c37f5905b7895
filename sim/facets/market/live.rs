//! The prices of a run while it goes on, for a page that follows it.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use huddle_problem::event::{Event, Observer};
use huddle_problem::model::Instance;
use huddle_problem::outcome::Outcome;
use huddle_problem::run::Run;
use serde_json::{Value, json};

use super::history::History;
use super::side::Side;
use super::{page, table};
use crate::FacetObserver;

/// A history that the run writes, and that others can read meanwhile. It is a section of that run.
#[derive(Clone, Debug)]
pub struct LivePrices {
    history: Arc<Mutex<History>>,
    side: Side,
}

impl LivePrices {
    /// Lets a run that has not begun share its prices; `None` if its protocol records none.
    pub fn follow(run: &mut Run) -> Option<Self> {
        if !run.protocol.records_prices {
            return None;
        }
        let prices = Self {
            history: Arc::new(Mutex::new(History::of(run)?)),
            side: Side::expected(run),
        };
        run.sections.insert(prices.clone());
        Some(prices)
    }

    /// What the page of a recorded run has as `prices`.
    pub fn page_data(&self, problem: &Instance) -> Value {
        let table = table::of(problem, &self.history());
        json!(page::series(&self.side.table(&table)))
    }

    /// What it has as `price_sign`: −1 if these prices are costs, shown as positive amounts.
    pub fn sign(&self) -> f64 {
        self.side.shown(1.0)
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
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
