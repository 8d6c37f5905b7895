//! The section `workload`: a stream of jobs, instead of a single request.

mod graph;
mod graph_file;
pub mod kind;
mod random_graphs;
mod table;
pub mod worth;

use std::collections::HashMap;
use std::sync::Arc;

use huddle_problem::model::UNLIMITED;
use huddle_problem::plan::MILLISECOND;
use huddle_problem::wording::milliseconds;
use huddle_problem::workload::{
    Kind, Listed, Rule, Source, Until, WHOLE, WhenFull, Workload, Worth,
};

use super::duration::{PERCENT, millionths};
use super::prelude::*;
use super::resources::find_resource;
use crate::learned;

words!(WhenFull {
    Refuse,
    Wait,
    Backfill
});

/// The section, and the fields of a workload that it gives as they are.
pub const WORKLOAD: Reader<Workload> = reader! {
    /// A stream of jobs. All are generated before any is placed, so that every strategy
    /// gets the same jobs in the same order.
    Workload("workload") {
        /// kinds of jobs, sampled by weight
        "jobs" = Map(&by("names of kinds", kind::KIND.form, 1))
            .such_as(&["{web: {weight: 3, demand: {cpu: 2}}, batch: {demand: {cpu: 8}}}"]),
        /// a list of jobs, relative to the scenario: a log in the Standard Workload Format (`.swf`,
        /// `.swf.gz`), a CSV table, or a request graph in node-link JSON on each line (`.jsonl`,
        /// `.jsonl.gz`), with `arrival` and `lifetime` in seconds under `graph`
        "file" = Text.such_as(&["jobs.csv"]),
        /// random request graphs, one for each job
        "generate" = random_graphs::GENERATE
            .such_as(&["{nodes: [2, 10], probability: 0.5, demand: {cpu: {uniform_int: [0, 20]}}}"]),
        /// whether each node of a request graph needs a container node of its own
        "apart" = Boolean.or("false"),
        /// the meaning of the columns of a CSV table
        "columns" = table::Columns::FORM,
        /// the order of a list, or of `jobs` with each kind once. `shuffled` samples without
        /// replacement, and repeats. By default, a list keeps its order, and kinds are sampled by
        /// weight
        "order" = Word(&["listed", "shuffled"]),
        /// the arrival process; by default the times in the list
        arrivals = ARRIVALS.such_as(&["{rate: 100}"]) => read_arrivals,
        /// the default run time of jobs; unlimited by default
        lifetime = Distribution::FORM.such_as(&["{exponential: {mean: 10min}}"]),
        /// the longest wait of a job for its first start, after which it is abandoned; unlimited by
        /// default
        patience = Distribution::FORM.such_as(&["30s"]) => read_patience,
        /// the default worth of jobs. Without one, a job in a market accepts any bid
        "worth" = Worth::FORM.such_as(&["{uniform: [5, 15]}"]),
        /// when arrivals end; the first limit reached applies
        "until" = Until::FORM.such_as(&["{requested: {cpu: 130%}}"]),
        /// the time in which the cluster fills. Means over time begin after it, and other means
        /// and shares leave out the jobs that arrive during it; counts stay totals
        warm_up = Duration.or("0s").such_as(&["5min"]),
        /// what happens to a job if free capacity is insufficient; `wait`: a scheduler serves by
        /// priority and then first come, first served, and without a scheduler each job is retried;
        /// `backfill`: jobs may overtake unless that delays the head of the queue
        when_full = WhenFull::FORM.or("refuse"),
        /// whether jobs that fit start before earlier ones that wait; without a scheduler they
        /// always do
        overtaking = Boolean.or("false"),
        /// which nodes recover a job if its own node fails
        "guards" = GUARDS,
        /// the seed of the jobs; by default that of the run
        seed = u64::FORM,
        ..Workload::default()
    }
    One(&["jobs", "file", "generate"]);
    Without("apart", &["jobs", "columns"]);
    With("columns", &["file"]);
    With("overtaking", &["when_full"]);
};

const GUARDS: Form = declare! {
    /// The neighbours of a node track its jobs, and recover them if it fails. One of these guards,
    /// possibly further away, is in another zone, so that jobs survive a zone outage. The quorum of
    /// an `at_most_once` job lies in the zone where it runs.
    ("workload.guards") {
        /// the attribute that identifies zones; by default the first over which jobs `spread`, or
        /// else `zone`, or else `site`
        "over" = Name("an attribute").required().such_as(&["rack"]),
    }
};

const ARRIVALS: Form = declare! {
    /// When jobs arrive. The first one arrives at 0.
    ("workload.arrivals") {
        /// the rate of a Poisson process, in jobs per second
        "rate" = Number(1e-6, 1e9).such_as(&["100"]),
        /// the inter-arrival time
        "interval" = Distribution::FORM.such_as(&["10ms"]),
    }
    Single;
};

section! {
    /// When arrivals end.
    Until("workload.until") {
        /// the cumulative demand for a resource, relative to the total capacity; the job
        /// that would exceed the limit does not arrive
        requested = Map(&by("one resource", Form::Quantity(PERCENT, "a percentage, such as `130%`"), 1))
            .such_as(&["{gpu: 130%}"]) => read_requested,
        /// a number of jobs
        jobs = Integer(1, Workload::MAX_JOBS as i128).such_as(&["10000"]),
        /// no job arrives later
        time = Duration.such_as(&["10min"]),
    }
    Some(&["requested", "jobs", "time"]);
}

/// A learned table in place of a formula for credits.
pub const LEARNED: Form = declare! {
    /// A learned value function of free capacity; a job's credits follow from the drop in that
    /// value. Only for jobs.
    ("credits") {
        /// the file, relative to the scenario; `huddle learn` writes it
        "learned" = Text.required().such_as(&["room.json"]),
    }
};

/// Reads the section.
pub fn read(at: &Cursor) -> Option<Workload> {
    let mut workload = at.strictly(read_jobs)?;
    if let Some(until) = at.get("until") {
        workload.until = Until::read(&until)?;
        check_requested(&until, &workload);
        check_time(&until, &workload);
    } else if !matches!(workload.source, Source::Listed(_)) {
        at.refuse(
            "the workload has no end: `until` is missing",
            "until: {jobs: 10000}",
        );
    }
    check_listed(at, &workload);
    Some(workload)
}

/// Reads all of the section but its limits.
fn read_jobs(at: &Cursor) -> Option<Workload> {
    let mut workload = Workload {
        resources: at.resources?.to_vec(),
        ..(WORKLOAD.read)(at)?
    };
    workload.kinds = at.optional("jobs", kind::read_all).unwrap_or_default();
    workload.entries = at
        .optional("jobs", kind::read_entry_nodes)
        .unwrap_or_default();
    let over = at.optional("guards", |at| {
        at.declared_fields()?
            .required("over", Cursor::known_attribute)
    });
    workload.guarded_over = over.map(Arc::from);
    let order = at.optional("order", Cursor::word);
    let ordered = if order == Some("shuffled") {
        Source::Shuffled
    } else {
        Source::Listed
    };
    let mut has_times = order.is_some();
    let list = match (at.optional("file", Cursor::text), at.get("generate")) {
        (Some(file), _) if graph_file::has_extension(file) => Some(graph_file::read(at, file)?),
        (Some(file), _) => Some(table::read(at, file)?),
        (None, Some(generate)) => Some(random_graphs::read(at, &generate)?),
        (None, None) => None,
    };
    if let Some(list) = list {
        workload.kinds = list.kinds;
        has_times = list.has_times;
        if list.is_weighted && order.is_some() {
            at.get("order")?.refuse(
                "rows with a `weight` are sampled, so they have no order",
                "remove `order`",
            );
        }
        workload.source = if list.is_weighted {
            Source::Kinds
        } else {
            ordered(list.jobs)
        };
        if matches!(workload.source, Source::Listed(_)) {
            workload.ids = list.ids.into();
            workload.date = list.date.filter(|_| workload.arrivals.is_none());
        }
    } else if order.is_some() {
        let once = |kind| Listed {
            kind,
            ..Listed::default()
        };
        workload.source = ordered((0..workload.kinds.len() as u32).map(once).collect());
    }
    let worth = at.optional("worth", Worth::read);
    for kind in &mut workload.kinds {
        kind.worth = kind.worth.or(worth);
    }
    if workload.overtaking && workload.when_full == WhenFull::Backfill {
        at.get("overtaking")?.refuse(
            "`backfill` already determines which jobs may overtake",
            "remove `overtaking`",
        );
    }
    // A list is shuffled again and again, so its own times say nothing.
    let has_times = has_times && matches!(workload.source, Source::Listed(_));
    if !has_times && workload.arrivals.is_none() && !matches!(workload.source, Source::Kinds) {
        at.refuse("the jobs have no arrival times", "arrivals: {rate: 100}");
    }
    Some(workload)
}

fn read_patience(at: &Cursor) -> Option<Distribution> {
    let patience = Distribution::read(at)?;
    if patience.mean() <= 0.0 {
        return at.fail(
            "a patience must be longer than 0",
            "for jobs that never wait, use `when_full: refuse`",
        );
    }
    Some(patience)
}

/// The time between two jobs.
fn read_arrivals(at: &Cursor) -> Option<Distribution> {
    match at.choice(ARRIVALS.section())? {
        ("rate", at) => Some(Distribution::Exponential {
            mean: (SECOND as f64 / at.number()?).round() as u64,
            least: 0,
        }),
        (_, at) => Distribution::read(&at),
    }
}

/// A resource, and a share of what all nodes have of it.
fn read_requested(at: &Cursor) -> Option<(usize, u64)> {
    let Ok(entry) = at.entries()?.exactly_one() else {
        return at.fail("expected exactly one resource", None);
    };
    Some((
        find_resource(&entry)?,
        millionths(entry.text()?).or_else(|| entry.mismatch())?,
    ))
}

/// Refuses a limit on what is requested that is never reached, or only by too many jobs.
fn check_requested(until: &Cursor, workload: &Workload) -> Option<()> {
    let ((resource, share), requested) = workload.until.requested.zip(until.get("requested"))?;
    let entry = requested.each_entry().next()?;
    let wanted = workload.shares().into_iter().zip(&workload.kinds);
    let mean: f64 = wanted
        .map(|(popular, kind)| popular * kind.total(resource) as f64)
        .sum();
    if mean == 0.0 {
        return entry.fail(
            format!(
                "no job needs {}, so this limit is never reached",
                quoted(entry.key())
            ),
            None,
        );
    }
    let total = workload.total(resource, until.container()?);
    if total >= UNLIMITED {
        let message = format!(
            "{} is unlimited on some nodes, so no share of it is ever requested",
            quoted(entry.key())
        );
        return entry.fail(message, "limit the `jobs` or the `time` instead");
    }
    check_count(&entry, total as f64 * share as f64 / WHOLE as f64 / mean)
}

/// Refuses a limit on the time alone in which too many jobs arrive.
fn check_time(until: &Cursor, workload: &Workload) -> Option<()> {
    let Until {
        time: Some(time),
        jobs: None,
        requested: None,
    } = workload.until
    else {
        return None;
    };
    let endless = "no time passes between two arrivals, so the limit on the time is never reached";
    let is_sampled = matches!(workload.source, Source::Kinds)
        && workload.kinds.iter().any(|kind| kind.weight > 0.0);
    match workload.arrivals.map(|interval| interval.mean()) {
        None if is_sampled => until.fail(endless, "arrivals: {rate: 100}"),
        None => None,
        Some(0.0) => until.sibling("arrivals")?.fail(endless, None),
        Some(_) if !is_sampled && !matches!(workload.source, Source::Shuffled(_)) => None,
        Some(interval) => {
            // All copies of a job arrive together.
            let shares = workload
                .shares()
                .into_iter()
                .zip(&workload.kinds)
                .filter(|(share, _)| *share > 0.0);
            let arrivals_per_job: f64 = shares
                .map(|(share, kind)| share / f64::from(kind.replicas))
                .sum();
            check_count(
                &until.get("time").filter(|_| arrivals_per_job > 0.0)?,
                time as f64 / interval / arrivals_per_job,
            )
        }
    }
}

/// Refuses more listed jobs than a run can have, unless a limit ends their arrivals early enough.
fn check_listed(at: &Cursor, workload: &Workload) -> Option<()> {
    if workload.until.jobs.is_some() || !at.context.is_empty() {
        return None;
    }
    let copies = |kind: &Kind| u64::from(kind.replicas);
    let listed: u64 = match &workload.source {
        Source::Listed(list) => {
            let kinds = list.iter().map(|job| &workload.kinds[job.kind as usize]);
            kinds.map(copies).sum()
        }
        Source::Kinds => {
            let unsampled = workload.kinds.iter().filter(|kind| kind.weight == 0.0);
            unsampled.map(copies).sum()
        }
        Source::Shuffled(_) => return None,
    };
    let most = Workload::MAX_JOBS;
    if listed <= most {
        return None;
    }
    if at.get("until").is_some() && workload.jobs(at.container()?, 0).len() as u64 <= most {
        return None;
    }
    at.fail(
        format!("too many jobs: {listed}, the limit is {most}"),
        format!("to run only the first ones, write `until: {{jobs: {most}}}`").as_str(),
    )
}

fn check_count(at: &Cursor, jobs: f64) -> Option<()> {
    let most = Workload::MAX_JOBS;
    (jobs > most as f64).then(|| {
        at.refuse(
            format!("too many jobs: about {jobs:.0}, the limit is {most}"),
            None,
        );
    })
}

/// Refuses a warm-up that leaves nothing to measure in a run with this seed and time limit.
pub fn check_warm_up(at: &Cursor, workload: &Workload, seed: u64, limit: Nanos) -> Option<()> {
    // With mistakes in the workload, generating its jobs might take very long.
    if workload.warm_up == 0 || !at.context.is_empty() {
        return None;
    }
    let warm_up = at.get("warm_up")?;
    let time = |nanos: Nanos| milliseconds(nanos as f64 / MILLISECOND as f64);
    if workload.warm_up >= limit {
        return warm_up.fail(
            format!(
                "the warm-up leaves nothing to measure: the run ends at {}",
                time(limit)
            ),
            "shorten the warm-up, or raise `run.until.time`",
        );
    }
    let last_arrival = workload.jobs(at.container()?, seed).last()?.arrives;
    if last_arrival == 0 {
        return warm_up.fail(
            "the warm-up leaves nothing to measure: all jobs arrive at once",
            "remove `warm_up`, or spread the jobs over time with `arrivals`",
        );
    }
    if workload.warm_up >= last_arrival {
        return warm_up.fail(
            format!(
                "the warm-up leaves nothing to measure: the last job arrives at {}",
                time(last_arrival)
            ),
            "shorten the warm-up, or let more jobs arrive",
        );
    }
    Some(())
}

/// Says so if a node is too small for the jobs that are said to run there.
pub fn warn_about_overfull_nodes(at: &Cursor, workload: &Workload) {
    let Some(container) = at.container() else {
        return;
    };
    let mut capacities = HashMap::new();
    for kind in &workload.kinds {
        for node in &kind.running {
            let capacity = capacities
                .entry(node)
                .or_insert_with(|| workload.capacity(container, *node));
            if !capacity.fits(&kind.demands[0]) {
                let node = container.name(*node);
                let kind = quoted(&kind.name);
                return at.context.warn(format!(
                    "the node {node} has insufficient capacity for the jobs that are `running` \
                     there, in listed order; a job of {kind} is placed elsewhere"
                ));
            }
            capacity.take(&kind.demands[0], None);
        }
    }
}

/// Reads `credits` for the jobs of a workload: the name of a rule, a formula, or a learned table.
pub fn read_rule(at: &Cursor, workload: &Workload) -> Option<Rule> {
    if at.is_mapping() {
        let path = at
            .context
            .file(at.declared_fields()?.required("learned", Cursor::text)?);
        return match learned::read(&path, workload, at.container()?) {
            Ok((table, _)) => Some(Rule::Learned(Arc::new(table))),
            Err(error) => at.get("learned")?.fail(
                format!("{}: {error}", path.display()),
                learned::TableError::HINT,
            ),
        };
    }
    let resources = &workload.resources;
    match at.node.text().map(str::trim).and_then(Rule::named) {
        Some(Rule::Fragmentation) if !resources.iter().any(|resource| resource.in_units) => {
            return at.fail(
                "`fragmentation` needs a resource in units",
                "resources: {gpu: {units: true}}",
            );
        }
        Some(rule) => return Some(rule),
        None => {}
    }
    let formula = super::formula::read_credits_of_jobs(at)?;
    Some(Rule::Formula(Box::new(formula)))
}
