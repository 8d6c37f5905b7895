//! The runs that were started from the page: those in progress, and the last ones that ended.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::SystemTime;

use huddle_sim::Registry;
use huddle_sim::facets::Facets;
use huddle_sim::missions::Briefing;
use huddle_sim::model::Container;
use huddle_sim::plan::{MILLISECOND, Nanos, Plan, SECOND, Work};
use huddle_sim::run::Run;
use huddle_sim::runtime::RuntimeError;
use huddle_sim::scenario::{self, Overrides};
use huddle_sim::workload::{Job, WhenFull, Workload};
use parking_lot::Mutex;
use serde::Deserialize;
use tokio::sync::watch;

use super::milliseconds;
use super::refusal::Refusal;
use super::run_handle::{self, RunHandle, check_pace};

/// Maximum number of concurrent runs.
const MAX_RUNNING: usize = 4;

/// Ended runs that can still be viewed live; the list of runs shows all.
const MAX_ENDED: usize = 20;

/// The highest pace that the page offers: 10,000 s a second.
const MAX_PACE: Nanos = 10_000 * SECOND;

/// All runs that were started from the page.
pub struct Runs {
    output: PathBuf,
    handles: Mutex<Handles>,
    /// How many runs have ended. It also tells its receivers when one starts.
    pub ended: watch::Sender<u64>,
    /// When the server started; distinguishes its runs from those of an earlier server at the same
    /// address.
    since: u64,
}

#[derive(Default)]
struct Handles {
    runs: Vec<Arc<RunHandle>>,
    started: u64,
    /// The server is stopping, and starts no more runs.
    is_closed: bool,
}

/// A request to start a run.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StartRequest {
    /// The scenario, by the name that the page shows.
    scenario: String,
    /// The seed; by default the scenario's.
    seed: Option<String>,
    /// The strategy; by default the scenario's.
    strategy: Option<String>,
    /// Whether the run pauses before its first event.
    #[serde(default)]
    paused: bool,
    /// Simulated time per second, in nanoseconds.
    pace: Option<Nanos>,
}

/// Why the server does not start the run of a valid scenario.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The server has been interrupted.
    #[error("The server is stopping.")]
    ShuttingDown,
    /// A run with the same scenario, seed, strategy and runtime has not ended yet.
    #[error("The same run is already in progress; both would be recorded in one folder.")]
    Duplicate,
    /// The limit of concurrent runs is reached.
    #[error("{MAX_RUNNING} runs are in progress; wait for one to end, or stop one.")]
    TooManyRuns,
    /// The strategy or the runtime cannot run the scenario.
    #[error(transparent)]
    Unrunnable(#[from] RuntimeError),
    /// The thread of the run cannot be spawned.
    #[error(transparent)]
    Spawn(io::Error),
}

impl From<StartError> for Refusal {
    fn from(error: StartError) -> Self {
        match error {
            StartError::Spawn(_) => Self::system(error),
            StartError::Unrunnable(_) => Self::invalid(error),
            _ => Self::conflict(error),
        }
    }
}

impl Runs {
    /// No runs yet; they will be recorded under `output`.
    pub fn new(output: PathBuf) -> Self {
        let since = milliseconds(SystemTime::now());
        Self {
            output,
            handles: Mutex::default(),
            ended: watch::Sender::new(0),
            since,
        }
    }

    /// Starts a run of one of the offered scenarios and returns its id. Reads the scenario first,
    /// which may take a while.
    ///
    /// # Errors
    /// When the request or the scenario is invalid, too many runs are in progress, or the system
    /// refuses.
    pub fn start(&self, request: &StartRequest, offered: &[PathBuf]) -> Result<String, Refusal> {
        let file = offered
            .iter()
            .find(|file| file.to_string_lossy() == request.scenario);
        let file =
            file.ok_or_else(|| Refusal::invalid("This scenario is not offered (any more)."))?;
        let seed = request
            .seed
            .as_deref()
            .map(str::trim)
            .filter(|text| !text.is_empty());
        let invalid_seed = |text| {
            format!(
                "`{text}` is not a seed; use a whole number from 0 to {}.",
                u64::MAX
            )
        };
        let seed = seed
            .map(|text| {
                text.parse()
                    .map_err(|_| Refusal::invalid(invalid_seed(text)))
            })
            .transpose()?;
        check_pace(request.pace)?;
        let strategy = request.strategy.clone().filter(|name| !name.is_empty());
        let overrides = Overrides {
            seed,
            strategy,
            ..Overrides::default()
        };
        let plan = scenario::load(file, &overrides, &Registry::default().specs())?;
        Ok(self.add(plan, request.paused, request.pace)?)
    }

    /// Starts a run slowly enough to be followed, and returns its id.
    pub fn start_watched(&self, plan: Plan) -> Result<String, StartError> {
        let length = match &plan.work {
            Work::Request | Work::Role => None,
            Work::Jobs(work) => length_of_jobs(&plan, &work.workload),
            Work::Mission => length_of_mission(&plan),
        };
        let pace = length.and_then(|length| pace_to_watch(&plan, length));
        // Without a pace, a run would be over in an instant.
        let is_paused = pace.is_none();
        self.add(plan, is_paused, pace)
    }

    fn add(&self, plan: Plan, is_paused: bool, pace: Option<Nanos>) -> Result<String, StartError> {
        let Handles {
            runs,
            started,
            is_closed,
        } = &mut *self.handles.lock();
        let in_progress = || runs.iter().filter(|run| !run.status().is_over());
        if *is_closed {
            return Err(StartError::ShuttingDown);
        }
        if in_progress().any(|run| run.folder == run_handle::folder(&plan)) {
            return Err(StartError::Duplicate);
        }
        if in_progress().count() >= MAX_RUNNING {
            return Err(StartError::TooManyRuns);
        }
        *started += 1;
        let id = format!("{started}-{:x}", self.since);
        let ended = self.ended.clone();
        let on_end = move || ended.send_modify(|ended| *ended += 1);
        let run = RunHandle::start(&id, plan, self.output.clone(), is_paused, pace, on_end);
        runs.push(run?);
        // Forget all but the runs that ended last.
        let mut ends: Vec<_> = runs
            .iter()
            .filter_map(|run| run.ended_at.get().copied())
            .collect();
        ends.sort();
        if let Some(oldest_kept) = ends.iter().nth_back(MAX_ENDED - 1) {
            runs.retain(|run| run.ended_at.get().is_none_or(|at| at >= oldest_kept));
        }
        // The count stays the same, but open lists must hear of the new run.
        self.ended.send_modify(|_| {});
        Ok(id)
    }

    /// The run with this id.
    pub fn find(&self, id: &str) -> Option<Arc<RunHandle>> {
        self.all().into_iter().find(|run| run.about["id"] == id)
    }

    /// The runs that can still be viewed live, the oldest first.
    pub fn all(&self) -> Vec<Arc<RunHandle>> {
        self.handles.lock().runs.clone()
    }

    /// Starts no more runs, stops those in progress, and waits until all are recorded.
    pub fn close(&self) {
        self.handles.lock().is_closed = true;
        for run in self.all().iter().filter(|run| !run.status().is_over()) {
            run.stop();
        }
        for run in &self.all() {
            run.wait();
        }
    }
}

/// The pace at which a run of about this length takes at most a minute; `None` if it takes no time.
fn pace_to_watch(plan: &Plan, length: Nanos) -> Option<Nanos> {
    let length = length.min(plan.run.until.time);
    if length == 0 {
        return None;
    }
    let mut paces = std::iter::successors(Some(MILLISECOND / 10), |pace| Some(pace * 10));
    paces.find(|pace| length / pace <= 60 || *pace == MAX_PACE)
}

/// A rough length of a mission: the longest way from the start of a robot through a task.
fn length_of_mission(plan: &Plan) -> Option<Nanos> {
    let briefing = Briefing::new(&Run::new(plan, plan.run.seed).ok()?);
    let nodes = plan.instance.container.nodes();
    let robots = nodes.filter_map(|node| briefing.robot(node));
    let travel = briefing.travel();
    let ways = robots.flat_map(|robot| {
        let tasks = briefing.tasks.iter();
        let way = move |task| travel.carried(task) + travel.distance(robot.place, task.place);
        let ways = tasks.map(way).filter(|length| length.is_finite());
        ways.map(move |length| robot.travel_time(length))
    });
    ways.max()
}

/// When the last job or fault of a run is expected to be over.
fn length_of_jobs(plan: &Plan, workload: &Workload) -> Option<Nanos> {
    let container = &plan.instance.container;
    let seed = plan.run.seed;
    let lists = Facets::used_by(plan).map(|facet| facet.jobs(plan, seed));
    let own = workload.jobs(container, seed);
    let in_queue = time_in_queue(workload, &own, container);
    let jobs = lists.chain([own]).flatten();
    let of_jobs = jobs.map(|job| job.arrives.saturating_add(job.runs.unwrap_or(0)));
    let faults = plan
        .faults
        .events
        .iter()
        .map(|event| event.at.saturating_add(event.lasts.unwrap_or(0)));
    let ends = faults.chain(plan.faults.churn.iter().map(|churn| churn.until));
    ends.chain(of_jobs).chain(in_queue).max()
}

/// How long jobs take together if they fill the scarcest resource; `None` unless they wait for it.
fn time_in_queue(workload: &Workload, jobs: &[Job], container: &Container) -> Option<Nanos> {
    let time = |resource| {
        let held = |job: &Job| {
            workload.kinds[job.kind as usize].total(resource) as f64 * job.runs.unwrap_or(0) as f64
        };
        let all = Some(workload.total(resource, container)).filter(|all| *all > 0)?;
        Some((jobs.iter().map(held).sum::<f64>() / all as f64) as Nanos)
    };
    (0..workload.resources.len())
        .filter_map(time)
        .max()
        .filter(|_| workload.when_full != WhenFull::Refuse)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn shipped_scenarios_of_jobs_take_about_a_minute_to_watch() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scenarios");
        let registry = Registry::default();
        for name in [
            "jobs/zones-fail",
            "jobs/batch-queue",
            "frameworks/frameworks",
            "frameworks/step-response",
        ] {
            let file = folder.join(name).with_extension("yaml");
            let plan = scenario::load(&file, &Overrides::default(), &registry.specs()).unwrap();
            let length = length_of_jobs(&plan, plan.workload().unwrap()).unwrap();
            let pace = pace_to_watch(&plan, length).expect("it has a pace");
            let outcome = registry
                .run(&plan, plan.run.seed, None, &Default::default())
                .unwrap();
            let seconds = outcome.ended_at / pace;
            assert!((5..120).contains(&seconds), "{name} takes {seconds} s");
        }
    }

    #[test]
    fn a_long_queue_takes_about_a_minute_to_watch() {
        let text = "version: 1\nname: queue\ncontainer: {nodes: {a: {cpu: 2}}}\nresources: {cpu: \
                    {}}
workload: {jobs: {w: {demand: {cpu: 1}, lifetime: 1h}}, until: {jobs: 200}, when_full: wait}";
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("queue.yaml");
        std::fs::write(&file, text).unwrap();
        let plan =
            scenario::load(&file, &Overrides::default(), &Registry::default().specs()).unwrap();
        let length = length_of_jobs(&plan, plan.workload().unwrap()).unwrap();
        let pace = pace_to_watch(&plan, length).expect("it has a pace");
        assert!(
            (6..=60).contains(&(100 * 3_600_000 * MILLISECOND / pace)),
            "{pace}"
        );
    }
}
