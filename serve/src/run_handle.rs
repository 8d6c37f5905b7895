//! A run that was started from the page: the thread that runs and records it, and the status that
//! browsers follow.

use std::io::{self, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::thread::{self, JoinHandle};
use std::time::Instant;

use huddle_sim::Registry;
use huddle_sim::plan::{Nanos, Plan, RecordLevel, RuntimeKind};
use huddle_sim::record::Recording;
use huddle_sim::recorder::{Recorder, run_name};
use huddle_sim::results::begun;
use huddle_sim::results::expectation::Judge;
use huddle_sim::run::Run;
use huddle_sim::runtime::Control;
use huddle_sim::runtime::follow::Follower;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::{Value as Json, json};
use tokio::sync::watch;

use super::live::{self, LiveView};
use super::refusal::Refusal;
use super::run_list;
use super::run_status::{Phase, RunStatus};
use super::runs::StartError;

/// A command to a run.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "snake_case", tag = "act")]
pub enum Command {
    Pause,
    /// Advances to the next sample, and pauses there.
    Step,
    Resume,
    /// Ends the run early and records what it reached.
    Stop,
    /// Sets the speed of the run.
    Pace {
        /// Simulated time per second, in nanoseconds; `null` for as fast as possible. It is
        /// required, so that a misspelt key is an error.
        #[serde(deserialize_with = "Option::deserialize")]
        pace: Option<Nanos>,
    },
}

/// A run that was started from the page.
pub struct RunHandle {
    /// What is known about it before it begins, for pages: see [`describe`].
    pub about: Json,
    /// The same as a recording, for its page.
    pub begun: Recording,
    /// Its folder below that of all runs.
    pub folder: PathBuf,
    /// When it ended, by the wall clock.
    pub ended_at: OnceLock<Instant>,
    /// How it is shown.
    pub view: Box<dyn LiveView>,
    status: live::Status,
    follower: Arc<Follower>,
    control: Control,
    thread: Mutex<Option<JoinHandle<()>>>,
}

impl RunHandle {
    /// Starts a run in a thread of its own, which records it under `output` and then calls
    /// `on_end`. The `pace` is simulated time per second.
    ///
    /// # Errors
    /// When the plan cannot be run, or the thread cannot be spawned.
    pub fn start(
        id: &str,
        mut plan: Plan,
        output: PathBuf,
        is_paused: bool,
        pace: Option<Nanos>,
        on_end: impl FnOnce() + Send + 'static,
    ) -> Result<Arc<Self>, StartError> {
        let registry = Registry::default();
        let level = registry.kind(&plan).default_level(&mut plan);
        let mut resolved = registry.resolve(&plan, plan.run.seed)?;
        let begun = begun(&resolved);
        let view = live::view(&mut resolved, &begun);
        // Such a run has no samples at which it could pause.
        let (is_paused, pace) = if view.only_moves() {
            (false, None)
        } else {
            (is_paused, pace)
        };
        let status = watch::Sender::new(Arc::new(RunStatus::new(pace)));
        let follower = Arc::new(view.follower(is_paused, status.clone()));
        follower.set_pace(pace);
        let about = describe(id, &plan, &*view);
        let folder = folder(&plan);
        let control = Control::followed(follower.clone());
        let handle = Arc::new(Self {
            about,
            begun,
            view,
            folder,
            ended_at: OnceLock::new(),
            status,
            follower,
            control,
            thread: Mutex::default(),
        });
        let running = Arc::clone(&handle);
        let run = move || {
            let bug = |_| {
                Err(io::Error::other(
                    "This is a bug in huddle; see the terminal of huddle serve.",
                ))
            };
            let ended = catch_unwind(AssertUnwindSafe(|| {
                running.run(&registry, resolved, level, &output)
            }));
            if let Err(error) = ended.unwrap_or_else(bug) {
                // There may be no browser that shows it, as when the server stops.
                let _ = writeln!(
                    io::stderr(),
                    "error: a run of {} has failed: {error}",
                    plan.name
                );
                running.update(|status| {
                    status.phase = Phase::Failed;
                    status.failure = Some(error.to_string());
                });
            }
            running.ended_at.get_or_init(Instant::now);
            on_end();
        };
        let thread = thread::Builder::new().name("run".to_owned()).spawn(run);
        *handle.thread.lock() = Some(thread.map_err(StartError::Spawn)?);
        Ok(handle)
    }

    fn run(
        &self,
        registry: &Registry,
        run: Run,
        level: RecordLevel,
        output: &Path,
    ) -> io::Result<()> {
        let judge = Arc::new(Judge::new(&run.plan).until(self.control.cancel_flag()));
        let recorder = Recorder {
            is_level_default: true,
            ..Recorder::new(registry, &self.control, output, level)
        };
        let mut finished = recorder.run(run, &judge)?;
        self.view.show_end(&finished.outcome, &self.status);
        self.update(|status| status.phase = Phase::Recording);
        finished.charts = !self.control.is_cancelled();
        let saved = finished.save()?;
        let id = run_list::id(output, &saved.folder);
        self.view.show_saved(&saved, id, &self.status);
        Ok(())
    }

    fn update(&self, change: impl FnOnce(&mut RunStatus)) {
        live::update(&self.status, change);
    }

    /// The status of the run, now and after every change.
    pub fn follow(&self) -> watch::Receiver<Arc<RunStatus>> {
        self.status.subscribe()
    }

    /// Whether a browser follows the run.
    pub fn is_followed(&self) -> bool {
        self.status.receiver_count() > 0
    }

    /// The status of the run now.
    pub fn status(&self) -> Arc<RunStatus> {
        Arc::clone(&self.status.borrow())
    }

    /// Executes a command.
    ///
    /// # Errors
    /// When the run is over, or cannot do this.
    pub fn command(&self, command: &Command) -> Result<(), Refusal> {
        let live = "A run of the live runtime happens in wall-clock time; it can only be stopped.";
        match command {
            _ if self.about["can_be_paused"] == false && !matches!(command, Command::Stop) => {
                return Err(Refusal::conflict(live));
            }
            _ if self.status().is_over() => return Err(Refusal::conflict("The run is over.")),
            Command::Pause => self.follower.pause(),
            Command::Step => self.follower.step(),
            Command::Resume => self.follower.resume(),
            Command::Pace { pace } => {
                check_pace(*pace)?;
                self.follower.set_pace(*pace);
                self.update(|status| status.pace = *pace);
            }
            Command::Stop => self.stop(),
        }
        Ok(())
    }

    /// Ends the run early.
    pub fn stop(&self) {
        self.update(|status| status.is_stopping = true);
        self.control.cancel();
    }

    /// Waits until the run is over.
    pub fn wait(&self) {
        let thread = self.thread.lock().take();
        // The status has already reported a panic.
        let _ = thread.map(JoinHandle::join);
    }
}

/// The folder of the run of a plan, below that of all runs.
pub fn folder(plan: &Plan) -> PathBuf {
    Path::new(&plan.name).join(run_name(plan, plan.run.seed))
}

/// Refuses a pace of 0, at which a run would never go on.
///
/// # Errors
/// When the pace is 0.
pub fn check_pace(pace: Option<Nanos>) -> Result<(), Refusal> {
    if pace != Some(0) {
        return Ok(());
    }
    let message = "With a `pace` of 0 a run would never go on. A pace is the simulated time per \
                   second in nanoseconds, at least 1; without one, a run goes as fast as it can. \
                   To pause a run, send `pause`.";
    Err(Refusal::invalid(message))
}

/// What pages know about a run before it begins. The `id` names it in addresses of this server.
fn describe(id: &str, plan: &Plan, view: &dyn LiveView) -> Json {
    let only_moves = view.only_moves();
    json!({
        "id": id,
        "scenario": plan.name,
        "description": plan.description,
        // As text, because numbers in a script are not exact enough for all seeds.
        "seed": plan.run.seed.to_string(),
        "strategy": plan.bidding.strategy,
        "runtime": plan.run.runtime.name(),
        "can_be_paused": plan.run.runtime == RuntimeKind::Virtual && !only_moves,
        "step": view.step(),
        "only_moves": only_moves,
    })
}

#[cfg(test)]
mod tests {
    use huddle_sim::plan::SECOND;
    use huddle_sim::scenario::{Overrides, load_text};

    use super::*;

    const SCENARIO: &str = "\
version: 1
name: ring
container: {generate: {topology: ring, nodes: 30}, attributes: {type: {constant: a}}}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
network: {latency: 5ms}
";

    fn start(output: &Path, is_paused: bool) -> Arc<RunHandle> {
        let specs = Registry::default().specs();
        let plan = load_text(
            SCENARIO,
            "ring.yaml".as_ref(),
            &Overrides::default(),
            &specs,
        )
        .unwrap();
        RunHandle::start("1", plan, output.to_owned(), is_paused, None, || {}).unwrap()
    }

    #[test]
    fn a_run_does_not_wait_for_its_followers_and_they_see_its_end() {
        let place = tempfile::tempdir().unwrap();
        let run = start(place.path(), false);
        let followers: Vec<_> = (0..50).map(|_| run.follow()).collect();
        run.wait();
        assert!(
            followers
                .iter()
                .all(|follower| follower.borrow().phase == Phase::Recorded)
        );
        assert!(
            place
                .path()
                .join("ring/seed0-coalition-virtual/report.html")
                .is_file()
        );
    }

    #[test]
    fn a_run_that_cannot_be_recorded_says_why() {
        let place = tempfile::tempdir().unwrap();
        let file = place.path().join("file");
        std::fs::write(&file, "").unwrap();
        let run = start(&file, false);
        run.wait();
        let status = run.status();
        assert_eq!(status.phase, Phase::Failed);
        assert!(
            status
                .failure
                .as_deref()
                .is_some_and(|why| why.contains("file/ring")),
            "{status:?}"
        );
    }

    #[test]
    fn a_stopped_run_has_no_charts_and_refuses_commands() {
        let place = tempfile::tempdir().unwrap();
        let run = start(place.path(), true);
        run.command(&Command::Pace { pace: Some(SECOND) }).unwrap();
        assert_eq!(run.status().pace, Some(SECOND));
        let never = run.command(&Command::Pace { pace: Some(0) });
        assert!(
            never.is_err_and(|why| why.status == 422 && why.reason.contains("would never go on"))
        );
        assert_eq!(run.status().pace, Some(SECOND));
        run.command(&Command::Stop).unwrap();
        run.wait();
        let file = |name| {
            place
                .path()
                .join("ring/seed0-coalition-virtual")
                .join(name)
                .exists()
        };
        assert!(file("summary.json") && !file("report.html"));
        assert_eq!(
            run.command(&Command::Resume),
            Err(Refusal::conflict("The run is over."))
        );
    }
}
