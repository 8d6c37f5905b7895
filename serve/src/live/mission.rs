//! Follows a mission: where the robots are, what they plan, and which tasks are done.

use std::sync::Arc;

use huddle_sim::missions::log::MissionLog;
use huddle_sim::missions::record::MissionSummary;
use huddle_sim::missions::{Briefing, legs, record_at_end, record_so_far};
use huddle_sim::outcome::Outcome;
use huddle_sim::plan::Nanos;
use huddle_sim::recorder::SavedRun;
use huddle_sim::run::Run;
use huddle_sim::runtime::follow::Follower;
use serde_json::{Value as Json, json};

use super::{LiveView, Status, update};
use crate::micros;
use crate::run_status::Now;

pub struct Mission {
    run: Arc<Run>,
}

impl Mission {
    pub fn new(run: &Run) -> Self {
        Self {
            run: Arc::new(run.clone()),
        }
    }
}

impl LiveView for Mission {
    fn script(&self) -> &'static str {
        include_str!("../page/live-mission.js")
    }

    fn step(&self) -> &'static str {
        "the next moment at which a task appears, is reached, is done or expires"
    }

    fn follower(&self, is_paused: bool, status: Status) -> Follower {
        let run = Arc::clone(&self.run);
        let begins = run.plan.instance.start_of_routes();
        Follower::of_world(is_paused, begins, move |snapshot| {
            let log = snapshot.sections.get::<MissionLog>();
            let record = log.map(|log| with_legs(json!(record_so_far(&run, log)), &run, log));
            let now = now(snapshot.at, snapshot.traffic.sent);
            update(&status, |status| {
                status.update(now, record, snapshot.is_held);
            });
        })
    }

    fn show_end(&self, outcome: &Outcome, status: &Status) {
        let mut record = json!(record_at_end(outcome));
        if let Some(log) = outcome.sections.get() {
            record = with_legs(record, &outcome.run, log);
        }
        update(status, |status| {
            status.now = Some(now(outcome.ended_at, outcome.messages));
            status.set_history(record);
        });
    }

    fn show_saved(&self, saved: &SavedRun, id: String, status: &Status) {
        let mission = saved.summary.sections.get::<MissionSummary>();
        let ending = json!({"mission": mission});
        update(status, |status| status.save(&saved.summary, ending, id));
    }
}

/// Adds the paths of the routes on a map to the record of a mission.
fn with_legs(mut record: Json, run: &Run, log: &MissionLog) -> Json {
    record["legs"] = json!(legs(Briefing::of(run), log));
    record
}

fn now(at: Nanos, sent: u64) -> Now {
    Now {
        at: micros(at),
        agreement: None,
        sent,
    }
}
