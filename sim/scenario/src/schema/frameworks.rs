//! The section `frameworks`: queues of jobs that take hosts from the container, and what controls
//! how many they hold.

use std::sync::Arc;

use huddle_problem::framework::*;
use huddle_problem::model::Demand;
use huddle_problem::workload::{FreeCapacity, Kind, Resource, Source, Until, Workload};

use super::calendar::{Dated, put_on_one_clock};
use super::prelude::*;
use super::{unused, workload};

/// The most hosts that a controller can ask for.
const MAX_HOSTS: i128 = 10_000_000;

/// The most steps of a controller.
const MAX_STEPS: Nanos = 1_000_000_000;

words!(Ratio { ToPending, ToAll });
words!(AntiWindup { Outward, Always });

/// Frameworks by name.
pub const FRAMEWORKS: Form = Form::Map(&by("names of frameworks", Settings::FORM, 1));

section! {
    /// A queue of jobs that takes hosts from the container, and gives them back. Jobs run first
    /// come, first served.
    struct Settings("frameworks") {
        /// its jobs; each needs as many hosts as its demand fills, and must end
        workload: Workload = workload::WORKLOAD.form.required().such_as(&[
            "{jobs: {web: {demand: {cpu: 2}, lifetime: 1min}}, arrivals: {rate: 1}, until: {jobs: 100}}",
        ]) => read_workload,
        /// what it takes from an offer of a node
        host: Demand = Demand::FORM.required().such_as(&["{cpu: 1}"]) => |at| at.strictly(Demand::read),
        /// the node where its queue is; by default the first node for the first framework, and so
        /// on
        entry: Option<ContainerId> = ContainerId::FORM,
        /// a host that no job needs is given back after this time
        idle: Nanos = Duration.or("60s"),
        /// the time from taking a host until jobs can run on it
        startup: Distribution = Distribution::FORM.or("0s").such_as(&["{uniform: [60s, 3min]}"]),
        /// how many hosts it holds; `greedy`: every offer while jobs wait
        control: AnyController = AnyController::FORM.or("greedy").such_as(&["{fixed: 40}"]),
    }
}

type AnyController = Arc<dyn Controller>;

choice! {
    /// What says how many hosts a framework holds.
    AnyController("frameworks.control") or Form::Word(&["greedy"]) => |at| at.word().map(|_| Arc::new(Greedy) as _);
    /// brings the ratio of running to pending jobs to a target
    "pid" = Pid::FORM => |at| Some(Arc::new(Pid::read(at)?)),
    /// takes hosts for a share of what waiting jobs need
    "proportional" = Proportional::FORM => |at| Some(Arc::new(Proportional::read(at)?)),
    /// takes hosts for all waiting jobs, up to a maximum
    "backlog" = Backlog::FORM => |at| Some(Arc::new(Backlog::read(at)?)),
    /// holds so many hosts until its last job has ended
    "fixed" = Whole(0, MAX_HOSTS).such_as(&["40"]) => |at| Some(Arc::new(Fixed(at.integer()?))),
}

section! {
    /// A proportional-integral-derivative controller. Its error is `target` minus the ratio, or 0
    /// if nothing is pending.
    Pid("frameworks.control.pid") {
        /// the ratio to reach
        target = Number(0.0, 1e9).or("0.3"),
        /// how running jobs are compared with pending ones
        ratio = Ratio::FORM.or("running/pending"),
        /// the time between two steps
        interval = DurationFrom("1ms").or("1s").such_as(&["10s"]),
        /// the factors of the error, of its sum, and of its last change
        gains = List(&Number(-1e9, 1e9), 3).or("[1.0, 0.2, 0.01]") => read_gains,
        /// the most hosts that it holds
        maximum = Whole(1, MAX_HOSTS).or("100"),
        /// when the sum of errors stops: while it would take the output further `outward` beyond 0
        /// or `maximum`, or `always` while there are no or `maximum` hosts, which can stop it for
        /// ever
        windup = AntiWindup::FORM.or("outward"),
    }
}

section! {
    /// Takes hosts for a share of what waiting jobs need, and at least for the first of them.
    Proportional("frameworks.control.proportional") {
        /// the share
        gain = Number(0.0, 1e6).or("0.5"),
    }
}

section! {
    /// Takes as many hosts as waiting jobs need, but at most `maximum` without those that are busy,
    /// as KEDA does.
    Backlog("frameworks.control.backlog") {
        /// the most hosts that it holds
        maximum = Whole(1, MAX_HOSTS).or("100"),
    }
}

fn read_gains(at: &Cursor) -> Option<[f64; 3]> {
    let gains = at.list()?.filter_map(|gain| gain.number()).collect_array();
    gains.or_else(|| at.fail("there are three gains", "gains: [1.0, 0.2, 0.01]"))
}

/// Reads all frameworks, for a run with this limit on its time.
pub fn read_all(at: &Cursor, limit: Option<Nanos>) -> Option<Vec<Framework>> {
    let container = at.container()?;
    let read = |(number, at): (usize, Cursor)| {
        let Settings {
            workload,
            host,
            entry,
            idle,
            startup,
            control: controller,
        } = Settings::read(&at)?;
        check_host(&at.get("host")?, &host, &workload, container);
        // A controller could take years: until the limit of the run, or else until the last job
        // arrives.
        let steps = limit
            .or(workload.until.time)
            .zip(controller.interval())
            .map_or(0, |(time, step)| time / step.max(1));
        if steps > MAX_STEPS {
            let message = format!("it would take {steps} steps; at most {MAX_STEPS} fit");
            at.get("control")?
                .refuse(message, "a longer `interval`, or an earlier end of the run");
        }
        let name = at.key().into();
        let entry = entry.unwrap_or(ContainerId::at(number % container.len()));
        Some(Framework {
            name,
            workload: Arc::new(workload),
            entry,
            host,
            idle,
            startup,
            controller,
        })
    };
    let all = at.entries()?.enumerate().map(read).collect_vec();
    let mut frameworks: Vec<_> = all.into_iter().collect::<Option<_>>()?;
    let dated = frameworks
        .iter_mut()
        .filter_map(|Framework { name, workload, .. }| {
            Dated::jobs(format!("frameworks.{name}"), Arc::make_mut(workload))
        });
    put_on_one_clock(dated, at.context);
    Some(frameworks)
}

/// Reads the jobs of a framework. They need an end, since hosts come back only then.
fn read_workload(at: &Cursor) -> Option<Workload> {
    let workload = workload::read(at)?;
    unused::warn_about_arrivals(at, &workload);
    let listed = match &workload.source {
        Source::Listed(jobs) | Source::Shuffled(jobs) => jobs.iter().all(|job| job.runs.is_some()),
        Source::Kinds => false,
    };
    let ends = listed || workload.kinds.iter().all(|kind| kind.lifetime.is_some());
    if !ends && workload.lifetime.is_none() {
        at.refuse(
            "nothing says how long jobs run",
            "lifetime: {exponential: {mean: 10min}}",
        );
    }
    if let Some(other) = at.get("when_full") {
        other
            .on_key()
            .refuse("jobs of a framework always wait for hosts", None);
    }
    let refuse_idle = |at: &Cursor, keys: &[&str]| {
        for idle in keys.iter().filter_map(|key| at.get(key)) {
            idle.on_key().refuse(
                "this has no effect on the jobs of a framework",
                "leave it out",
            );
        }
    };
    refuse_idle(at, &["guards"]);
    at.get("columns")
        .inspect(|columns| refuse_idle(columns, &["worth", "estimate"]));
    if let Some(jobs) = at.get("jobs") {
        let keys = [
            "worth",
            "at_most_once",
            "preempts",
            "available",
            "counts_as",
            "mapping",
        ];
        for kind in jobs.each_entry() {
            refuse_idle(&kind, &keys);
        }
    }
    if workload.kinds.iter().any(|kind| kind.priority != 0) {
        at.refuse(
            "jobs of a framework start in the order of their arrival, so they have no `priority`",
            None,
        );
    }
    if workload.kinds.iter().any(|kind| kind.held.is_some()) {
        at.refuse(
            "a framework starts every job in its turn, so none can be `held`",
            None,
        );
    }
    let is_bound = |kind: &Kind| {
        !kind.conditions.is_empty() || !kind.relations.is_empty() || !kind.running.is_empty()
    };
    if workload.kinds.iter().any(is_bound) {
        let message = "jobs of a framework run on any of its hosts: nothing can say more about \
                       nodes than `host`";
        at.refuse(message, None);
    }
    Some(workload)
}

/// Refuses a host for which no node has room, or which has nothing of a resource that jobs need.
fn check_host(at: &Cursor, host: &Demand, workload: &Workload, container: &Container) {
    if host.iter().all(|amount| *amount == 0) {
        return at.refuse("a host needs some of a resource", "host: {cpu: 1}");
    }
    if !container
        .nodes()
        .any(|node| FreeCapacity::of(&workload.resources, container, node).fits(host))
    {
        return at.refuse("no node has room for such a host", None);
    }
    for resource in host.iter().positions(|amount| *amount == 0) {
        if let Some(kind) = workload.kinds.iter().find(|kind| kind.total(resource) > 0) {
            let name = &workload.resources[resource].name;
            at.refuse(
                format!(
                    "`{}` needs `{name}`, of which a host has nothing",
                    kind.name
                ),
                None,
            );
        }
    }
}

/// What the cluster sees of frameworks: a kind of job for the hosts of each. No such job arrives by
/// itself.
pub fn hosts(frameworks: &[Framework], resources: &[Resource]) -> Workload {
    Workload {
        resources: resources.to_vec(),
        kinds: frameworks
            .iter()
            .map(|one| Kind::single(&one.name, one.host.iter().copied()))
            .collect(),
        until: Until {
            jobs: Some(0),
            ..Until::default()
        },
        ..Workload::default()
    }
}
