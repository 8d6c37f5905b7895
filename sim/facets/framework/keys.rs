//! The section `frameworks`: queues of jobs that take hosts from the container, and what controls
//! how many they hold.

use std::sync::Arc;

use huddle_framework::framework::*;
use huddle_problem::model::Demand;
use huddle_problem::plan::Plan;
use huddle_problem::workload::{FreeCapacity, Kind, Source, Workload};
use huddle_scenario::schema::calendar::{Dated, align_clocks};
use huddle_scenario::schema::prelude::*;
use huddle_scenario::schema::{time_limit, unused, workload};

use super::Frameworks;
use crate::{AddedKey, Keys};

/// The maximum number of hosts that a controller can ask for.
const MAX_HOSTS: i128 = 10_000_000;

/// The maximum number of steps of a controller.
const MAX_STEPS: Nanos = 1_000_000_000;

impl Keys for Frameworks {
    fn keys(&self) -> &'static [AddedKey] {
        const KEY: AddedKey = AddedKey {
            section: "",
            after: "workload",
            key: Form::Map(&by("names of frameworks", Settings::FORM, 1)).named(
                "frameworks",
                "queues of jobs that share the container, each with hosts of its own",
            ),
        };
        &[KEY]
    }

    fn rules(&self) -> &'static [Rule] {
        &[
            Rule::With("frameworks", &["resources"]),
            Rule::Without("frameworks", &["workload", "entities"]),
        ]
    }

    fn key_of_jobs(&self) -> Option<&'static str> {
        Some("frameworks")
    }

    fn read_keys(&self, at: &Cursor, plan: &mut Plan) {
        let Some(frameworks) = at.optional("frameworks", |at| read_all(at, time_limit(at))) else {
            return;
        };
        if let (Some(expect), Some(first)) = (at.get("expect"), frameworks.first()) {
            refuse_metrics_of_hosts(&expect, first);
        }
        add_frameworks(plan, frameworks, at.resources.unwrap_or_default());
    }
}

fn refuse_metrics_of_hosts(expect: &Cursor, framework: &Framework) {
    for key in ["jobs", "refused_share", "time_to_place_ms"] {
        let Some(at) = expect.get(key) else {
            continue;
        };
        let hint = format!(
            "put expectations on their jobs under `frameworks.{}`",
            framework.name
        );
        at.on_key().refuse(
            format!("with frameworks, `{key}` would refer to their hosts"),
            Some(hint),
        );
    }
}

section! {
    /// A job queue that acquires hosts from the container, and releases them. Jobs run first
    /// come, first served.
    struct Settings("frameworks") {
        /// its jobs; each needs as many hosts as its demand fills, and must end
        workload: Workload = workload::WORKLOAD.form.required().such_as(&[
            "{jobs: {web: {demand: {cpu: 2}, lifetime: 1min}}, arrivals: {rate: 1}, until: {jobs: 100}}",
        ]) => read_workload,
        /// the resources of one host
        host: Demand = Demand::FORM.required().such_as(&["{cpu: 1}"]) => |at| at.strictly(Demand::read),
        /// the node that holds its queue; by default the first node for the first framework, and so
        /// on
        entry: Option<ContainerId> = ContainerId::FORM,
        /// an idle host is released after this time
        idle: Nanos = Duration.or("60s"),
        /// the time from acquiring a host until it can run jobs
        startup: Distribution = Distribution::FORM.or("0s").such_as(&["{uniform: [60s, 3min]}"]),
        /// the controller for the number of hosts; `greedy` accepts every offer while jobs are
        /// pending
        control: AnyController = AnyController::FORM.or("greedy").such_as(&["{fixed: 40}"]),
    }
}

/// A controller of any type.
struct AnyController(Arc<dyn Controller>);

fn any(controller: impl Controller + 'static) -> AnyController {
    AnyController(Arc::new(controller))
}

choice! {
    /// The controller that determines how many hosts a framework holds.
    AnyController("frameworks.control") or Form::Word(&["greedy"]) => |at| at.word().map(|_| any(Greedy));
    /// brings the ratio of running to pending jobs to a target
    "pid" = PID.form => |at| (PID.read)(at).map(any),
    /// acquires hosts for a fraction of the pending demand
    "proportional" = PROPORTIONAL.form => |at| (PROPORTIONAL.read)(at).map(any),
    /// acquires hosts for all pending jobs, up to a maximum
    "backlog" = BACKLOG.form => |at| (BACKLOG.read)(at).map(any),
    /// holds this many hosts until its last job has ended
    "fixed" = Integer(0, MAX_HOSTS).such_as(&["40"]) => |at| Some(any(Fixed(at.integer()?))),
}

const PID: Reader<Pid> = reader! {
    /// A proportional-integral-derivative controller. Its error is `target` minus the ratio, or 0
    /// if nothing is pending.
    Pid("frameworks.control.pid") {
        /// the setpoint
        target = Number(0.0, 1e9).or("0.3"),
        /// how running jobs are compared with pending ones
        ratio = Word(&[Ratio::ToPending.name(), Ratio::ToAll.name()]).or("running/pending")
            => |at| at.variant(Ratio::ALL, Ratio::name),
        /// the control interval
        interval = DurationFrom("1ms").or("1s").such_as(&["10s"]),
        /// the proportional, integral and derivative gains
        gains = List(&Number(-1e9, 1e9), 3).or("[1.0, 0.2, 0.01]") => read_gains,
        /// the maximum number of hosts
        maximum = Integer(1, MAX_HOSTS).or("100"),
        /// anti-windup: integration pauses while it would push the output further `outward` beyond
        /// 0 or `maximum`, or `always` while the output is saturated, which can freeze the
        /// controller
        windup = Word(&[AntiWindup::Outward.name(), AntiWindup::Always.name()]).or("outward")
            => |at| at.variant(AntiWindup::ALL, AntiWindup::name),
    }
};

const PROPORTIONAL: Reader<Proportional> = reader! {
    /// Acquires hosts for a fraction of the pending demand, and at least for the first pending job.
    Proportional("frameworks.control.proportional") {
        /// the share
        gain = Number(0.0, 1e6).or("0.5"),
    }
};

const BACKLOG: Reader<Backlog> = reader! {
    /// Acquires as many hosts as pending jobs need, but at most `maximum` minus the busy hosts, as
    /// KEDA does.
    Backlog("frameworks.control.backlog") {
        /// the maximum number of hosts
        maximum = Integer(1, MAX_HOSTS).or("100"),
    }
};

fn read_gains(at: &Cursor) -> Option<[f64; 3]> {
    let gains = at.list()?.filter_map(|gain| gain.number()).collect_array();
    gains.or_else(|| at.fail("expected three gains", "gains: [1.0, 0.2, 0.01]"))
}

/// Reads all frameworks, for a run with this limit on its time.
fn read_all(at: &Cursor, limit: Option<Nanos>) -> Option<Vec<Framework>> {
    let container = at.container()?;
    let read = |(number, at): (usize, Cursor)| {
        let Settings {
            workload,
            host,
            entry,
            idle,
            startup,
            control: AnyController(controller),
        } = Settings::read(&at)?;
        check_host(&at.get("host")?, &host, &workload, container);
        // A controller could take years: until the limit of the run, or else until the last job
        // arrives.
        let steps = limit
            .or(workload.until.time)
            .zip(controller.interval())
            .map_or(0, |(time, step)| time / step.max(1));
        if steps > MAX_STEPS {
            let message = format!("too many control steps: {steps}, the limit is {MAX_STEPS}");
            at.get("control")?.refuse(
                message,
                "use a longer `interval`, or an earlier end of the run",
            );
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
    align_clocks(dated, at.context);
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
            "the jobs of a framework need a `lifetime`",
            "lifetime: {exponential: {mean: 10min}}",
        );
    }
    if let Some(other) = at.get("when_full") {
        other
            .on_key()
            .refuse("jobs of a framework always wait for hosts", None);
    }
    if workload.has_patience() {
        at.get("patience").unwrap_or(*at).on_key().refuse(
            "jobs of a framework always wait for hosts, so they have no `patience`",
            "remove `patience`",
        );
    }
    if let Some(warm_up) = at.get("warm_up") {
        warm_up.on_key().refuse(
            "frameworks have no warm-up: their metrics cover the whole run",
            "remove `warm_up`",
        );
    }
    let refuse_idle = |at: &Cursor, keys: &[&str]| {
        for idle in keys.iter().filter_map(|key| at.get(key)) {
            idle.on_key()
                .refuse("this has no effect on the jobs of a framework", "remove it");
        }
    };
    refuse_idle(at, &["guards"]);
    workload::kind::refuse_entry_nodes(
        at,
        "all jobs of a framework arrive at the node that holds its queue",
        "set the `entry` of the framework instead",
    );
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
    if workload.needs_links() {
        let message = "a framework reserves hosts but no links, so the edges of its jobs cannot \
                       have a demand, a limit or a cost";
        at.refuse(message, None);
    }
    let is_bound = |kind: &Kind| {
        let mut tasks = kind.request.nodes.iter();
        !kind.conditions.is_empty()
            || !kind.relations.is_empty()
            || !kind.running.is_empty()
            || tasks.any(|task| task.only.is_some() || !task.fits.is_empty())
    };
    if workload.kinds.iter().any(is_bound) {
        let message = "jobs of a framework run on any of its hosts: placement constraints other \
                       than `host` are not supported";
        at.refuse(message, None);
    }
    Some(workload)
}

/// Refuses a host that fits on no node, or which has nothing of a resource that jobs need.
fn check_host(at: &Cursor, host: &Demand, workload: &Workload, container: &Container) {
    if host.iter().all(|amount| *amount == 0) {
        return at.refuse(
            "a host must have a non-zero amount of some resource",
            "host: {cpu: 1}",
        );
    }
    if !container
        .nodes()
        .any(|node| FreeCapacity::of(&workload.resources, container.attributes_of(node)).fits(host))
    {
        return at.refuse("no node has the capacity for such a host", None);
    }
    for resource in host.iter().positions(|amount| *amount == 0) {
        if let Some(kind) = workload.kinds.iter().find(|kind| kind.total(resource) > 0) {
            let name = &workload.resources[resource].name;
            at.refuse(
                format!("`{}` needs `{name}`, but a host has none", kind.name),
                None,
            );
        }
    }
}
