//! The declaration of conditions: those of a request, and those of jobs of one task.

use crate::schema::lookup::VALUES;
use crate::schema::prelude::*;
use crate::schema::request::NODE_NAME;

/// A condition of a request.
pub const OF_REQUEST: Form = declare! {
    /// Attribute conditions judge the container node that one request node is stitched to;
    /// composition conditions judge two or more request nodes together.
    ("condition") {
        /// the attribute equals the value
        "eq" = Section(&EQUAL).such_as(&["{node: x, attribute: zone, value: z1}"]),
        /// the attribute does not equal the value, or is missing
        "neq" = Section(&EQUAL).such_as(&["{node: x, attribute: zone, value: z1}"]),
        /// the attribute is a number below the value; adds value − attribute to the credits
        "lt" = Section(&COMPARISON).such_as(&["{node: x, attribute: load, value: 0.5}"]),
        /// the attribute is a number of at most the value; adds value − attribute
        "lte" = Section(&COMPARISON).such_as(&["{node: x, attribute: load, value: 0.5, enforce: soft}"]),
        /// the attribute is a number above the value; adds attribute − value
        "gt" = Section(&COMPARISON).such_as(&["{node: x, attribute: rank, value: 2}"]),
        /// the same as `gt`
        "lg" = Section(&COMPARISON).such_as(&["{node: x, attribute: rank, value: 2}"]),
        /// the attribute is a number of at least the value; adds attribute − value
        "gte" = Section(&COMPARISON).such_as(&["{node: x, attribute: cores, value: 4}"]),
        /// the attribute is a string in which the pattern is found
        "regex" = Section(&MATCHING).such_as(&["{node: y, attribute: name, value: \"^edge-\"}"]),
        /// the attribute equals one of the values
        "in" = Section(&AMONG).such_as(&["{node: y, attribute: zone, value: [z1, z2]}"]),
        /// the attribute equals none of the values, or is missing
        "not_in" = Section(&AMONG).such_as(&["{node: y, attribute: zone, value: [z1, z2]}"]),
        /// the attribute is there
        "exists" = Section(&PRESENT).such_as(&["{node: y, attribute: gpu}"]),
        /// the attribute is missing
        "not_exists" = Section(&PRESENT).such_as(&["{node: y, attribute: gpu}"]),
        /// one container node for all, or none is stitched
        "same" = Section(&TOGETHER).such_as(&["{nodes: [x, y]}"]),
        /// pairwise different container nodes, for those that are stitched
        "diff" = Section(&TOGETHER).such_as(&["{nodes: [x, y]}"]),
        /// all have the attribute, with one value, or none is stitched
        "share" = Section(&TOGETHER_BY_ATTRIBUTE).such_as(&["{nodes: [x, y], attribute: rack}"]),
        /// all that are stitched have the attribute, with pairwise different values
        "nshare" = Section(&TOGETHER_BY_ATTRIBUTE).such_as(&["{nodes: [x, y], attribute: rack}"]),
        /// no value of the attribute, or no container node, has more than `count` of those that are
        /// stitched
        "at_most" = Section(&AT_MOST).such_as(&["{nodes: [x, y, z], attribute: rack, count: 2}"]),
        /// no value of the attribute, or no container node, has over `skew` more of those that are
        /// stitched than another
        "spread" = Section(&SPREAD).such_as(&["{nodes: [x, y, z], attribute: zone, skew: 1}"]),
    }
    Single;
};

/// A condition of a job.
pub const OF_JOB: Form = declare! {
    /// A condition on the node that runs a job of one task, or on where other jobs run.
    ("workload.jobs.where") {
        /// the attribute equals the value
        "eq" = Section(&JOB_EQUAL).such_as(&["{attribute: zone, value: z1}"]),
        /// the attribute does not equal the value, or is missing
        "neq" = Section(&JOB_EQUAL).such_as(&["{attribute: zone, value: z1}"]),
        /// the attribute is a number below the value
        "lt" = Section(&JOB_COMPARISON).such_as(&["{attribute: load, value: 0.5}"]),
        /// the attribute is a number of at most the value
        "lte" = Section(&JOB_COMPARISON).such_as(&["{attribute: load, value: 0.5}"]),
        /// the attribute is a number above the value
        "gt" = Section(&JOB_COMPARISON).such_as(&["{attribute: rank, value: 2}"]),
        /// the attribute is a number of at least the value
        "gte" = Section(&JOB_COMPARISON).such_as(&["{attribute: cores, value: 4}"]),
        /// the attribute is a string in which the pattern is found
        "regex" = Section(&JOB_MATCHING).such_as(&["{attribute: name, value: \"^edge-\"}"]),
        /// the attribute equals one of the values
        "in" = Section(&JOB_AMONG).such_as(&["{attribute: zone, value: [z1, z2]}"]),
        /// the attribute equals none of the values, or is missing
        "not_in" = Section(&JOB_AMONG).such_as(&["{attribute: zone, value: [z1, z2]}"]),
        /// the attribute is there
        "exists" = Section(&JOB_PRESENT).such_as(&["{attribute: gpu}"]),
        /// the attribute is missing
        "not_exists" = Section(&JOB_PRESENT).such_as(&["{attribute: gpu}"]),
        /// on a node that runs one of the others
        "same" = Section(&BESIDE).such_as(&["{jobs: [db]}"]),
        /// on a node that runs none of the others
        "diff" = Section(&BESIDE).such_as(&["{}"]),
        /// where one of the others runs, by an attribute
        "share" = Section(&BESIDE_BY_ATTRIBUTE).such_as(&["{jobs: [db], attribute: zone}"]),
        /// where none of the others runs, by an attribute
        "nshare" = Section(&BESIDE_BY_ATTRIBUTE).such_as(&["{attribute: rack}"]),
        /// where at most `count` of the `jobs` run, with this one if it is among them
        "at_most" = Section(&FEW).such_as(&["{attribute: rack, count: 2}"]),
        /// where at most `skew` more of the `jobs` run than in the place with the fewest, with this
        /// one if it is among them
        "spread" = Section(&EVENLY).such_as(&["{attribute: zone, skew: 1}"]),
    }
    Single;
};

const HARD_OR_SOFT: Key = Form::Word(&["hard", "soft"]).or("hard");
const CONTAINER_ATTRIBUTE: Form = Form::Name("a container attribute");
const POSITIVE: Form = Form::Whole(1, u32::MAX as i128);

shared_keys! {
    /// the request node
    NODE: "node" = NODE_NAME.required(),
    /// two or more different request nodes, or one with copies
    NODES: "nodes" = Form::List(&NODE_NAME, 1).required().such_as(&["[x, y]"]),
    /// the kinds of the other jobs; by default the kind itself
    JOBS: "jobs" = Form::List(&Form::Name("a kind of job"), 0),
    /// the attribute of container nodes
    ATTRIBUTE: "attribute" = CONTAINER_ATTRIBUTE.required(),
    /// the attribute whose values count; without it, container nodes do
    COUNTED: "attribute" = CONTAINER_ATTRIBUTE,
    /// the value to compare with
    WANTED: "value" = Form::Value.required(),
    /// the values to compare with
    LISTED: "value" = VALUES.required(),
    /// the number to compare with
    THRESHOLD: "value" = f64::FORM.required(),
    /// the pattern; anchor it with `^` and `$`
    PATTERN: "value" = Form::Text.required().such_as(&["\"^edge-\""]),
    /// the largest number
    COUNT: "count" = POSITIVE.required().such_as(&["2"]),
    /// the largest difference
    SKEW: "skew" = POSITIVE.required().such_as(&["1"]),
    /// the values that count; by default those of container nodes that one of the request nodes
    /// fits by type and conditions
    COUNTED_VALUES: "values" = VALUES.such_as(&["[z1, z2]"]),
    /// an attribute; places are those of the nodes that have it, in place of those that may run the
    /// job
    OVER: "over" = Form::Name("an attribute").such_as(&["has-disk"]),
    /// with fewer places than this, the fewest jobs in a place are 0
    PLACES: "places" = POSITIVE.or("1"),
    /// whether a node without the attribute is as good as others, if the condition is soft
    ANYWHERE: "anywhere" = Form::Boolean.or("false"),
    /// `soft` rules nothing out: to meet the condition is worth `weight`, or each breach costs it
    ENFORCE: "enforce" = HARD_OR_SOFT,
    /// `soft` never rules a node out: it only adds its term, which may be negative
    ENFORCE_TERM: "enforce" = HARD_OR_SOFT,
    // The largest weight is `Credits::LIMIT`.
    /// in credits, for soft conditions; 1 if left out
    WEIGHT: "weight" = Form::Number(0.0, 1e9),
}

/// The section of a condition that has a weight if it is soft.
const fn weighted(name: &'static str, about: &'static str, keys: &'static [Key]) -> Section {
    Section::new(name, about, keys, &[Rule::With("weight", &["enforce"])])
}

/// The section of a condition on a request node, without that node.
const fn of_job(name: &'static str, section: Section) -> Section {
    Section {
        name,
        keys: section.keys.split_at(1).1,
        ..section
    }
}

const EQUAL: Section = weighted(
    "condition.eq",
    "A comparison for equality; 1 equals 1.0, and a string never equals a number.",
    &[NODE, ATTRIBUTE, WANTED, ENFORCE, WEIGHT],
);
const COMPARISON: Section = Section::new(
    "condition.gt",
    "An ordered comparison.",
    &[NODE, ATTRIBUTE, THRESHOLD, ENFORCE_TERM],
    &[],
);
const MATCHING: Section = weighted(
    "condition.regex",
    "A search for a pattern.",
    &[NODE, ATTRIBUTE, PATTERN, ENFORCE, WEIGHT],
);
const AMONG: Section = weighted(
    "condition.in",
    "A comparison for equality with several values.",
    &[NODE, ATTRIBUTE, LISTED, ENFORCE, WEIGHT],
);
const PRESENT: Section = weighted(
    "condition.exists",
    "Whether there is an attribute.",
    &[NODE, ATTRIBUTE, ENFORCE, WEIGHT],
);
const TOGETHER: Section = weighted(
    "condition.same",
    "Request nodes that are judged together.",
    &[NODES, ENFORCE, WEIGHT],
);
const TOGETHER_BY_ATTRIBUTE: Section = weighted(
    "condition.share",
    "Request nodes that are judged together by an attribute of their container nodes.",
    &[NODES, ATTRIBUTE, ENFORCE, WEIGHT],
);
const AT_MOST: Section = weighted(
    "condition.at_most",
    "A largest number of request nodes in one place.",
    &[NODES, COUNTED, COUNT, ENFORCE, WEIGHT],
);
const SPREAD: Section = Section::new(
    "condition.spread",
    "Request nodes that are spread evenly, as by the topology spread constraints of Kubernetes.",
    &[NODES, COUNTED, SKEW, COUNTED_VALUES, ENFORCE, WEIGHT],
    &[
        Rule::With("weight", &["enforce"]),
        Rule::With("values", &["attribute"]),
    ],
);

const JOB_EQUAL: Section = of_job("workload.jobs.where.eq", EQUAL);
const JOB_COMPARISON: Section = of_job("workload.jobs.where.gt", COMPARISON);
const JOB_MATCHING: Section = of_job("workload.jobs.where.regex", MATCHING);
const JOB_AMONG: Section = of_job("workload.jobs.where.in", AMONG);
const JOB_PRESENT: Section = of_job("workload.jobs.where.exists", PRESENT);
const BESIDE: Section = weighted(
    "workload.jobs.where.same",
    "Other jobs that run, by node. `diff` holds both ways.",
    &[JOBS, ENFORCE, WEIGHT],
);
const BESIDE_BY_ATTRIBUTE: Section = weighted(
    "workload.jobs.where.share",
    "Other jobs that run, by an attribute of their nodes. `nshare` holds both ways.",
    &[JOBS, ATTRIBUTE, ENFORCE, WEIGHT],
);
const FEW: Section = weighted(
    "workload.jobs.where.at_most",
    "A largest number of jobs in one place.",
    &[JOBS, COUNTED, COUNT, ENFORCE, WEIGHT],
);
const EVENLY: Section = Section::new(
    "workload.jobs.where.spread",
    "Jobs that are spread evenly, as by the topology spread constraints of Kubernetes.",
    &[
        JOBS,
        COUNTED,
        SKEW,
        COUNTED_VALUES,
        OVER,
        PLACES,
        ANYWHERE,
        ENFORCE,
        WEIGHT,
    ],
    SPREAD.rules,
);
