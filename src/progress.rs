//! Progress on standard error, if that is a terminal: one line for a command, or a line for each of
//! several runs.

use std::sync::Arc;
use std::time::{Duration, Instant};

use huddle_sim::plan::SECOND;
use huddle_sim::runtime::{Control, Progress, Watcher};
use indicatif::{MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle};
use parking_lot::Mutex;

use crate::caller::Caller;
use crate::console::printable;
use crate::wording::count;

/// Shorter runs show no progress.
const PATIENCE: Duration = Duration::from_secs(1);

/// Time between two updates of the line.
const REFRESH: Duration = Duration::from_millis(100);

/// The line of the current run.
#[derive(Clone)]
pub struct ProgressLine(Arc<Mutex<LineState>>);

struct LineState {
    due: Instant,
    label: String,
    bar: Option<ProgressBar>,
    /// It is one of these lines.
    lines: MultiProgress,
    /// A program in this process that shows the progress itself.
    caller: Option<Caller>,
}

impl ProgressLine {
    /// A line that is not shown yet.
    pub fn new() -> Self {
        let due = Instant::now() + PATIENCE;
        let caller = Caller::current();
        Self(Arc::new(Mutex::new(LineState {
            due,
            label: String::new(),
            bar: None,
            lines: MultiProgress::new(),
            caller,
        })))
    }

    /// The lines among which this one is shown, so that others can be added.
    pub fn lines(&self) -> MultiProgress {
        self.0.lock().lines.clone()
    }

    /// Shows none of these lines.
    pub fn hide(&self) {
        self.lines().set_draw_target(ProgressDrawTarget::hidden());
    }

    /// Begins a new run.
    pub fn begin(&self, label: String) {
        let mut line = self.0.lock();
        line.due = Instant::now() + PATIENCE;
        line.label = label;
        line.bar = None;
    }

    /// Says that so many runs are done; the first call begins them. A single run keeps its `name`
    /// as the label.
    pub fn count(&self, name: &str, done: u64, all: u64) {
        let label = if all > 1 {
            format!("{name}, {done} of {all} runs done")
        } else {
            name.to_owned()
        };
        if let Some(caller) = Caller::current() {
            caller.tell(Some((done, all)), label.clone());
        }
        if done == 0 {
            self.begin(label);
        } else {
            self.0.lock().label = label;
        }
    }

    /// Removes the line.
    pub fn end(&self) {
        self.0
            .lock()
            .bar
            .take()
            .inspect(|bar| bar.finish_and_clear());
    }

    /// Updates this line with the progress of a run.
    pub fn watcher(&self) -> Watcher {
        let line = self.clone();
        Arc::new(move |progress| line.update(|label| describe(label, progress)))
    }

    /// Updates this line with the share of its budget that the search for an optimum has spent.
    pub fn proof_watcher(&self, scenario: &str) -> Arc<dyn Fn(f64) + Send + Sync> {
        let line = self.clone();
        let name = printable(scenario);
        Arc::new(move |share| {
            let percent = share * 100.0;
            line.update(|_| {
                format!("{name}: proving the optimum, {percent:.0}% of the budget spent")
            });
        })
    }

    /// Updates the line, unless the last update was a moment ago.
    pub fn update(&self, describe: impl FnOnce(&str) -> String) {
        let now = Instant::now();
        let mut line = self.0.lock();
        if now >= line.due {
            line.due = now + REFRESH;
            let message = describe(&line.label);
            if let Some(caller) = &line.caller {
                return caller.tell(None, message);
            }
            let LineState { bar, lines, .. } = &mut *line;
            let bar = bar.get_or_insert_with(|| lines.add(spinner()));
            bar.set_message(message);
            bar.tick();
        }
    }
}

/// Does a run that has a line of its own among `lines` as long as it takes.
pub fn with_line<T>(
    lines: &MultiProgress,
    label: String,
    control: &Control,
    run: impl Fn(&Control) -> T,
) -> T {
    if lines.is_hidden() {
        return run(control);
    }
    let bar = lines.add(spinner().with_message(label.clone()));
    bar.enable_steady_tick(REFRESH);
    let shown = bar.clone();
    let watcher = Arc::new(move |progress| shown.set_message(describe(&label, progress)));
    let result = run(&control.with_watcher(watcher));
    bar.finish_and_clear();
    result
}

fn spinner() -> ProgressBar {
    ProgressBar::no_length().with_style(style("{spinner} {wide_msg}"))
}

/// The style of a bar, from a template of `indicatif`.
pub fn style(template: &'static str) -> ProgressStyle {
    ProgressStyle::with_template(template).expect("the templates of this program are valid")
}

fn describe(
    label: &str,
    Progress {
        at,
        delivered,
        in_flight,
    }: Progress,
) -> String {
    let delivered = count(delivered);
    let in_flight = count(in_flight);
    let seconds = at as f64 / SECOND as f64;
    format!("{label}: {delivered} messages delivered, {in_flight} in flight, at {seconds:.3} s")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_shows_messages_and_simulated_time() {
        let progress = Progress {
            at: 1_250_000_000,
            delivered: 1_234_567,
            in_flight: 89,
        };
        let line = describe("pair", progress);
        assert_eq!(
            line,
            "pair: 1,234,567 messages delivered, 89 in flight, at 1.250 s"
        );
    }

    #[test]
    fn a_short_run_shows_no_progress() {
        let line = ProgressLine::new();
        line.begin("pair".to_owned());
        line.watcher()(Progress {
            at: 0,
            delivered: 1,
            in_flight: 1,
        });
        assert!(line.0.lock().bar.is_none());
    }
}
