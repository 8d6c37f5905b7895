//! `huddle explain`: says why each request node of a run is stitched as it is.

mod jobs;
mod routes;
mod screen;
mod stored;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use huddle_sim::agent::strategy::QRouting;
use huddle_sim::facets::Facet;
use huddle_sim::facets::Facets;
use huddle_sim::facets::jobs::results::repeats;
use huddle_sim::facets::missions::Missions;
use huddle_sim::facets::routes::explanation::TaskExplainer;
use huddle_sim::facets::views::explanation::{ExplainError, Explainer, Mismatch, Settings};
use huddle_sim::plan::{Plan, RuntimeKind, SECOND};
use huddle_sim::record::{FormatVersion, Measured, Summary};
use huddle_sim::results::{RunWriter, summarise};
use huddle_sim::runtime::Control;

use crate::console::{self, Console, json_line};
use crate::exit::{Exit, Failure, ensure};
use crate::load::{load_one, run_folder};
use crate::options::{Format, assignment, duration};
use crate::own::Strategies;
use crate::wording::{count, milliseconds};

pub const HELP: &str = "\
Examples:
  huddle explain output/web-and-db db
      why db is where it is: what would break if a rival held it, and the
      welfare of the best stitching in which the rival does
  huddle explain output/infeasible/seed0-coalition-virtual
      all request nodes of a run; for unstitched ones also how many container
      nodes each condition rules out, and which demands conflict
  huddle explain output/robots gate
      with routes: why a task stays undone, and what it would cost each robot
  huddle explain --format json output/infeasible | jq '.ruled_out'
      one JSON object per request node and line
  huddle explain scenarios/jobs/gpu-cluster.yaml 5000
      for a scenario or a run with jobs: the highest bids for job 5,000 (its
      number in jobs.csv), and what the nodes would then have no capacity for

A request is explained as it is at the end of the run, after the events of the
scenario, and a job at the time of its last start. Bids and reassignments are
shown if the run has recorded them (--record events). Of a run that cannot be
reproduced, only the reasons that were recorded with it are shown.";

/// Arguments of `huddle explain`.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The folder of a run
    ///
    /// Or a folder that contains only that run; for jobs, also a scenario.
    #[arg(value_name = "RUN")]
    run: PathBuf,
    /// Explain only these request nodes or jobs
    ///
    /// Jobs are named by their numbers or kinds.
    #[arg(value_name = "REQUEST-NODE")]
    requests: Vec<String>,
    /// The most rivals per request node
    ///
    /// Rivals are container nodes that could hold it; those with the most credits come first.
    #[arg(long, value_name = "NUMBER", default_value_t = 10)]
    rivals: usize,
    /// The number of rivals for which to find the best stitching in which they hold the request
    /// node [default: 5]
    #[arg(long, hide_short_help = true, value_name = "NUMBER")]
    alternatives: Option<usize>,
    /// The most wall-clock time to find each such stitching, and to find demands that conflict
    /// [default: a fixed amount of work for all searches together]
    #[arg(long, hide_short_help = true, value_name = "TIME", value_parser = duration)]
    exact_limit: Option<Duration>,
    /// For jobs: set any field of the scenario; the value is YAML; can be given several times
    #[arg(long = "set", value_name = "FIELD=VALUE", value_parser = assignment, hide_short_help = true)]
    assignments: Vec<(String, String)>,
    /// How to print explanations
    #[arg(long, hide_short_help = true, value_enum, default_value_t)]
    format: Format,
}

/// If explanations will take longer than this, a warning says how to get them sooner.
const PATIENCE: Duration = Duration::from_secs(60);

const ENDS_DIFFERENTLY: &str =
    "this run now ends differently: huddle has changed, or a file that the scenario names";

/// A run of a request with more messages takes too long to be repeated for an explanation.
const MAX_REPEATED_MESSAGES: u64 = 1_000_000;

/// Whether an earlier release recorded a request that this one would stitch or judge differently.
fn has_other_rules(plan: &Plan, summary: &Summary, strategies: &Strategies) -> bool {
    let can_repeat = plan.run.runtime == RuntimeKind::Virtual
        && !summary.partial
        && summary.messages <= MAX_REPEATED_MESSAGES;
    if summary.format_version == FormatVersion::CURRENT || !can_repeat {
        return false;
    }
    let Ok(outcome) = strategies.run(plan, summary.seed, None, &Control::default()) else {
        return true;
    };
    let again = summarise(plan, summary.seed, &outcome, Measured::default());
    let (before, now) = (summary.request(), again.request());
    before.stitching != now.stitching
        || before.valid != now.valid
        || before.complete != now.complete
}

/// Reads the run and explains it.
pub fn explain(
    arguments: &Arguments,
    strategies: &Strategies,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let Arguments {
        run,
        assignments,
        rivals,
        format,
        ..
    } = arguments;
    let folder = match run_folder(run) {
        Err(_) if run.is_file() => {
            let plan = load_one(run, None, assignments.clone(), strategies)?;
            return jobs::explain(
                &plan,
                &jobs::run(&plan, arguments, strategies)?,
                arguments,
                console,
            );
        }
        found => found?,
    };
    ensure!(
        assignments.is_empty(),
        "--set goes with a scenario, not with a run"
    );
    let recording = Facets::default().read(&folder).map_err(Failure::input)?;
    ensure!(
        !Missions.is_in(&recording.summary),
        "a mission has no stitching to explain; visits.csv says which robot came to which task, and \
         report.html replays what each had planned"
    );
    let seed = recording
        .summary
        .has_jobs()
        .then_some(recording.summary.seed);
    let scenario = folder.join(RunWriter::SCENARIO_FILE_NAME);
    let plan = load_one(&scenario, seed, Vec::new(), strategies);
    let recorded = |cause: &str, console: &mut Console| {
        stored::explain(&folder, &recording, cause, arguments, console)
    };
    let unreadable = |failure| format!("the scenario of this run cannot be read:\n{failure}");
    if recording.summary.has_jobs() {
        ensure!(
            !recording.summary.partial,
            "this run was interrupted; only the jobs of a whole run can be explained"
        );
        let plan = match plan {
            Ok(plan) => plan,
            Err(failure) => return recorded(&unreadable(failure), console),
        };
        ensure!(
            plan.run.runtime != RuntimeKind::Live,
            "jobs are explained by running them again, and a live run never repeats; use a run \
             with --runtime virtual"
        );
        let outcome = jobs::run(&plan, arguments, strategies)?;
        if !repeats(&recording, &outcome) {
            return recorded(ENDS_DIFFERENTLY, console);
        }
        return jobs::explain(&plan, &outcome, arguments, console);
    }
    ensure!(
        recording.summary.strategy != QRouting::NAME,
        "`q_routing` finds a route, and no node competes for a step; report.html of the run shows \
         what each step is worth"
    );
    let settings = Settings {
        rivals: *rivals,
        alternatives: arguments.alternatives.unwrap_or(5),
        after_valid_moves: *format == Format::Json,
        time: arguments.exact_limit,
    };
    let plan = match plan {
        Ok(plan) => plan,
        Err(failure) => return recorded(&unreadable(failure), console),
    };
    let explainer = match Explainer::new(&plan, &recording, settings) {
        Ok(explainer) => explainer,
        // No change of rules renames a node, so the folder is damaged.
        Err(error @ ExplainError::OtherPlan(Mismatch::ContainerNode(_)))
            if recording.summary.format_version == FormatVersion::CURRENT =>
        {
            return Err(Failure::input(error));
        }
        Err(error) => return recorded(&error.to_string(), console),
    };
    if has_other_rules(&plan, &recording.summary, strategies) {
        return recorded(ENDS_DIFFERENTLY, console);
    }
    let named: Result<Vec<_>, _> = arguments
        .requests
        .iter()
        .map(|name| explainer.find(name))
        .collect();
    let named = named.map_err(Failure::input)?;
    let mut tasks = None;
    if recording.summary.has_routes() {
        match TaskExplainer::new(explainer.problem(), &recording.summary) {
            Ok(explainer) => tasks = Some(explainer),
            Err(error) => return recorded(&ExplainError::from(error).to_string(), console),
        }
    }
    if *format == Format::Text {
        // Tasks are explained without bids.
        let has_bids = recording.bids.is_some() || tasks.is_some();
        console.show(*format, &screen::heading(&recording.summary, has_bids))?;
    }
    let write = if *format == Format::Json {
        json_line
    } else {
        screen::whole
    };
    let requests = if named.is_empty() {
        explainer.requests().collect()
    } else {
        named
    };
    let start_s = explainer.problem().start_of_routes() as f64 / SECOND as f64;
    let begun = Instant::now();
    let mut has_warned = false;
    for (done, request) in (1..).zip(&requests) {
        let text = match &tasks {
            Some(tasks) => routes::text(&tasks.explain(*request, *rivals), start_s, *format),
            None => write(&explainer.explain(*request)),
        };
        console.show(*format, &text)?;
        let left = begun.elapsed() / done * (requests.len() as u32 - done);
        if left > PATIENCE && !std::mem::replace(&mut has_warned, true) {
            let time = milliseconds(left.as_secs() as f64 * 1e3);
            let advice = "name those that you need, or give --alternatives 0";
            console::message(&format!(
                "warning: the other request nodes may take {time}; {advice}\n"
            ));
        }
    }
    if explainer.cut_short() > 0 {
        let searches = count(explainer.cut_short() as u64);
        let advice = match arguments.exact_limit {
            Some(_) => "give a longer --exact-limit",
            None => "name fewer request nodes, or give each search time with --exact-limit",
        };
        console::message(&format!(
            "note: {searches} of the searches for other stitchings ended without a proof; {advice}\n"
        ));
    }
    Ok(Exit::Done)
}
