//! The metrics of jobs.

use huddle_problem::metric::Aspect::Service;
use huddle_problem::metric::Better::{Less, More, Neither};
use huddle_problem::metric::Unit::{Bytes, Count, Milliseconds, Number, Share};
use huddle_problem::metric::{Group, Names, Section, main, metric};
use huddle_problem::plan::Plan;
use huddle_record::jobs::Measurement;
use serde::Deserialize;
use serde_json::{Value, json};

/// The metrics of runs with jobs.
pub static METRICS: Section = Section {
    subject: "jobs",
    is_of_jobs: true,
    applies: has_own_jobs,
    names: Some(RESOURCES),
    groups: GROUPS,
    ..Section::DEFAULT
};

const GROUPS: &[Group] = &[
    Group {
        prefix: "jobs",
        about: "how many jobs ended in each state",
        metrics: &[
            metric("arrived", "jobs", Count, Neither, "all jobs"),
            metric(
                "running",
                "running jobs",
                Count,
                Neither,
                "still running at the end",
            ),
            main(
                "waiting",
                "waiting jobs",
                Count,
                Less,
                "still waiting at the end",
            ),
            metric(
                "finished",
                "finished jobs",
                Count,
                Neither,
                "ran to completion",
            ),
            metric("refused", "refused jobs", Count, Less, "were turned away, and never ran").blessed(),
            metric(
                "abandoned",
                "abandoned jobs",
                Count,
                Less,
                "had not started when their patience ended, if jobs have a `patience`",
            ),
            metric(
                "lost",
                "lost jobs",
                Count,
                Less,
                "were interrupted, and found no other place",
            )
            .blessed(),
        ],
    },
    Group {
        prefix: "refused",
        about: "how many jobs were refused for each reason",
        metrics: &[
            metric(
                "no_room",
                "jobs lacking capacity",
                Count,
                Less,
                "no node had enough free capacity, or none has the attributes that they ask for",
            ),
            metric(
                "too_large",
                "jobs too large",
                Count,
                Less,
                "they would not fit on the nodes that they may run on even if nothing else ran; \
                 only `central` without `at` knows this, and others count them in `no_room` or \
                 let them wait",
            ),
            metric(
                "entry_down",
                "jobs whose entry was down",
                Count,
                Less,
                "the node at which they arrived was down, or the nodes or servers that knew them \
                 went down before they had started",
            ),
            metric(
                "no_answer",
                "jobs without an answer",
                Count,
                Less,
                "no attempt found a place, and the last lacked answers, if auctions have a `deadline`",
            ),
        ],
    },
    Group {
        prefix: "time_to_place_ms",
        about: "milliseconds from arrival to start; refused and abandoned jobs, those of the warm-up \
                and those that are `running` at the start do not count. One that still waits counts with its \
                wait so far, but for `expect` it waits for ever if the run is completed",
        metrics: &[
            main(
                "median",
                "median time to place",
                Milliseconds,
                Less,
                "the median",
            ).measures(Service)
            .or_none(NO_JOB),
            main(
                "p99",
                "p99 time to place",
                Milliseconds,
                Less,
                "the 99th percentile",
            )
            .or_none(NO_JOB),
            metric("mean", "mean time to place", Milliseconds, Less, "the mean").or_none(NO_JOB),
        ],
    },
    Group {
        prefix: "kbit_per_s",
        about: "means over the measurement period, including heartbeats, in kilobits per second",
        metrics: &[
            main(
                "per_node",
                "kbit/s per node",
                Number,
                Less,
                "what a node sends",
            )
            .or_none(SILENT),
            main(
                "busiest_link",
                "kbit/s on the busiest link",
                Number,
                Less,
                "what is sent on the link with the most, in one direction",
            )
            .or_none(SILENT),
        ],
    },
    Group {
        prefix: "awards",
        about: "reservations that jobs asked nodes for",
        metrics: &[
            metric("made", "reservations", Count, Neither, "granted"),
            metric(
                "refused",
                "refused reservations",
                Count,
                Less,
                "refused, since another job had reserved the capacity first",
            ),
        ],
    },
    Group {
        prefix: "disturbed",
        about: "what `events` and priorities did to jobs; an outage lasts until a job runs again",
        metrics: &[
            metric(
                "interrupted",
                "interruptions",
                Count,
                Less,
                "how often a job lost its node or a link",
            ),
            metric(
                "preempted",
                "preemptions",
                Count,
                Less,
                "how many of these interruptions were preemptions by a higher priority",
            ),
            metric(
                "resumed",
                "resumed jobs",
                Count,
                Neither,
                "how often a job ran again after an interruption",
            ),
            main(
                "lost",
                "jobs lost for good",
                Count,
                Less,
                "how many interrupted jobs found no other node",
            ),
            main(
                "waiting",
                "interrupted jobs that wait",
                Count,
                Less,
                "how many interrupted jobs still waited at the end",
            ),
            main(
                "median_outage_ms",
                "median outage",
                Milliseconds,
                Less,
                "the median of the outages that ended",
            )
            .or_none("there was none"),
            main(
                "longest_outage_ms",
                "longest outage",
                Milliseconds,
                Less,
                "the longest outage; one that has not ended counts with its length so far, and \
                 meets no expectation",
            )
            .or_none("there was none"),
            metric(
                "doubled",
                "jobs that ran twice",
                Count,
                Less,
                "how many jobs ran on two nodes at once",
            ),
            main(
                "doubled_ms",
                "time of running twice",
                Milliseconds,
                Less,
                "for how long they did, all together",
            ),
            metric(
                "repeated",
                "jobs repeated",
                Count,
                Less,
                "how many jobs ran again although they had finished, since nobody else had heard \
                 of it",
            ),
            metric(
                "messages",
                "messages in outages",
                Count,
                Less,
                "messages about these jobs during their outages",
            ),
        ],
    },
    Group {
        prefix: "requested",
        about: "what all jobs asked for of each resource, as a share of what the nodes with a \
                limit have; `null` if they have none of it",
        metrics: &[metric("*", "requested", Share, Neither, "of this resource").at_least(0.0)],
    },
    Group {
        prefix: "allocated",
        about: "the share of each resource that jobs hold: in the end if no job that ran has a \
                run time, and otherwise the mean over the measurement period. A job that runs \
                twice counts once. Nodes on which the resource is `unlimited` are left out with \
                their jobs; if no other node has any, there is no share",
        metrics: &[
            main("*", "allocated", Share, More, "of this resource").with_gap("not allocated")
        ],
    },
    Group {
        prefix: "",
        about: "",
        metrics: &[
            main(
                "earned",
                "earned",
                Share,
                More,
                "the worth of the jobs that ran as a share of that of all jobs after the warm-up, \
                 if jobs differ in `worth`",
            )
            .with_gap("not earned"),
            main(
                "acceptance_ratio",
                "acceptance ratio",
                Share,
                More,
                "the share of the jobs after the warm-up that have finished or still run, if their \
                 edges have demands",
            ).measures(Service),
            main(
                "revenue_to_cost_ratio",
                "revenue-to-cost ratio",
                Number,
                More,
                "the demands of accepted jobs divided by what jobs took of nodes and links, both \
                 weighted by time; 1 if every path has one link",
            )
            .or_none("no job took anything"),
            main(
                "average_revenue",
                "average revenue",
                Number,
                More,
                "the demands of accepted jobs, summed over all resources of nodes and links, times \
                 their lifetimes, divided by the time from the warm-up to the last arrival",
            )
            .or_none("jobs have no lifetimes, or all arrive at once"),
            main(
                "refused_share",
                "refused",
                Share,
                Less,
                "refused jobs as a share of all; with a warm-up, of those that start or are refused \
                 between it and the last arrival",
            ).measures(Service)
            .computed(refused_share),
            main(
                "abandoned_share",
                "abandoned",
                Share,
                Less,
                "abandoned jobs as a share of all that arrive after the warm-up, if jobs have a \
                 `patience`",
            ).measures(Service)
            .computed(abandoned_share),
            main(
                "messages_per_job",
                "messages per job",
                Number,
                Less,
                "`messages`, divided by jobs arrived; both without the warm-up",
            )
            .computed(messages_per_job),
            main(
                "bytes",
                "bytes",
                Bytes,
                Less,
                "bytes sent, apart from heartbeats",
            )
            .of_every_run(),
            metric(
                "ended_at_ms",
                "time of the last event",
                Milliseconds,
                Neither,
                "milliseconds until the last change",
            )
            .of_every_run(),
        ],
    },
];

const NO_JOB: &str = "no job had to be placed, all were refused, or too many wait for ever";
const SILENT: &str = "nothing is sent";

const RESOURCES: Names = Names {
    noun: "resource",
    plural: "resources",
    separator: " ",
    of: |plan| {
        let resources = plan.workload().into_iter().flat_map(|it| &it.resources);
        resources.map(|resource| &*resource.name).collect()
    },
};

/// The jobs that clients submit are only a means to theirs, which have metrics of their own.
fn has_own_jobs(plan: &Plan) -> bool {
    plan.workload().is_some_and(|it| !it.kinds.is_empty()) && plan.clients().is_none()
}

fn refused_share(summary: &Value) -> Option<Value> {
    if let Some(measurement) = summary.get("measurement") {
        let share = Measurement::deserialize(measurement)
            .ok()?
            .refused_share()?;
        return Some(json!(share));
    }
    let jobs = |state| summary.get("jobs")?.get(state)?.as_f64();
    Some(json!(
        jobs("refused")? / jobs("arrived").filter(|arrived| *arrived > 0.0)?
    ))
}

fn abandoned_share(summary: &Value) -> Option<Value> {
    let measured = summary.get("measurement").unwrap_or(summary);
    let jobs = |state| measured.get("jobs")?.get(state)?.as_f64();
    Some(json!(
        jobs("abandoned")? / jobs("arrived").filter(|arrived| *arrived > 0.0)?
    ))
}

/// A run whose jobs all belong to the warm-up must not count as one without messages.
fn messages_per_job(summary: &Value) -> Option<Value> {
    if summary["measurement"]["jobs"]["arrived"] == 0 {
        return None;
    }
    summary.get("messages_per_job").cloned()
}
