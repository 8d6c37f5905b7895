//! The declaration of conditions: those of a request, and those of jobs of one task.

use crate::schema::lookup::VALUES;
use crate::schema::prelude::*;
use crate::schema::request::NODE_NAME;

/// A condition of a request.
pub const OF_REQUEST: Form = declare! {
    /// Attribute conditions constrain the container node of one request node; composition
    /// conditions constrain two or more request nodes jointly.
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
        /// the attribute is a string that contains a match of the pattern
        "regex" = Section(&MATCHING).such_as(&["{node: y, attribute: name, value: \"^edge-\"}"]),
        /// the attribute equals one of the values
        "in" = Section(&AMONG).such_as(&["{node: y, attribute: zone, value: [z1, z2]}"]),
        /// the attribute equals none of the values, or is missing
        "not_in" = Section(&AMONG).such_as(&["{node: y, attribute: zone, value: [z1, z2]}"]),
        /// the attribute is present
        "exists" = Section(&PRESENT).such_as(&["{node: y, attribute: gpu}"]),
        /// the attribute is missing
        "not_exists" = Section(&PRESENT).such_as(&["{node: y, attribute: gpu}"]),
        /// affinity: all on one container node, or none is stitched
        "same" = Section(&TOGETHER).such_as(&["{nodes: [x, y]}"]),
        /// anti-affinity: those that are stitched are on distinct container nodes
        "diff" = Section(&TOGETHER).such_as(&["{nodes: [x, y]}"]),
        /// affinity by attribute: all have the same value, or none is stitched
        "share" = Section(&TOGETHER_BY_ATTRIBUTE).such_as(&["{nodes: [x, y], attribute: rack}"]),
        /// anti-affinity by attribute: those that are stitched have distinct values
        "nshare" = Section(&TOGETHER_BY_ATTRIBUTE).such_as(&["{nodes: [x, y], attribute: rack}"]),
        /// at most `count` request nodes per value of the attribute, or per container node
        "at_most" = Section(&AT_MOST).such_as(&["{nodes: [x, y, z], attribute: rack, count: 2}"]),
        /// topology spread: the numbers of request nodes per value of the attribute, or per
        /// container node, differ by at most `skew`
        "spread" = Section(&SPREAD).such_as(&["{nodes: [x, y, z], attribute: zone, skew: 1}"]),
    }
    Single;
};

/// A condition of a job.
pub const OF_JOB: Form = declare! {
    /// A constraint on the node of a single-task job, or on its placement relative to other jobs.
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
        /// the attribute is a string that contains a match of the pattern
        "regex" = Section(&JOB_MATCHING).such_as(&["{attribute: name, value: \"^edge-\"}"]),
        /// the attribute equals one of the values
        "in" = Section(&JOB_AMONG).such_as(&["{attribute: zone, value: [z1, z2]}"]),
        /// the attribute equals none of the values, or is missing
        "not_in" = Section(&JOB_AMONG).such_as(&["{attribute: zone, value: [z1, z2]}"]),
        /// the attribute is present
        "exists" = Section(&JOB_PRESENT).such_as(&["{attribute: gpu}"]),
        /// the attribute is missing
        "not_exists" = Section(&JOB_PRESENT).such_as(&["{attribute: gpu}"]),
        /// affinity: on a node that runs one of the `jobs`
        "same" = Section(&AFFINITY).such_as(&["{jobs: [db]}"]),
        /// anti-affinity: on a node that runs none of the `jobs`
        "diff" = Section(&AFFINITY).such_as(&["{}"]),
        /// affinity by attribute: in a domain, such as a zone, that runs one of the `jobs`
        "share" = Section(&AFFINITY_BY_ATTRIBUTE).such_as(&["{jobs: [db], attribute: zone}"]),
        /// anti-affinity by attribute: in a domain that runs none of the `jobs`
        "nshare" = Section(&AFFINITY_BY_ATTRIBUTE).such_as(&["{attribute: rack}"]),
        /// in a domain with at most `count` of the `jobs`, including this one if it is among them
        "at_most" = Section(&JOB_AT_MOST).such_as(&["{attribute: rack, count: 2}"]),
        /// topology spread: in a domain with at most `skew` more of the `jobs` than the emptiest
        /// domain, including this one if it is among them
        "spread" = Section(&JOB_SPREAD).such_as(&["{attribute: zone, skew: 1}"]),
    }
    Single;
};

const HARD_OR_SOFT: Key = Form::Word(&["hard", "soft"]).or("hard");
const CONTAINER_ATTRIBUTE: Form = Form::Name("a container attribute");
const POSITIVE: Form = Form::Integer(1, u32::MAX as i128);

shared_keys! {
    /// the request node
    NODE: "node" = NODE_NAME.required(),
    /// two or more distinct request nodes, or one with replicas
    NODES: "nodes" = Form::List(&NODE_NAME, 1).required().such_as(&["[x, y]"]),
    /// the kinds of the other jobs; by default the kind itself
    JOBS: "jobs" = Form::List(&Form::Name("a kind of job"), 0),
    /// the attribute of container nodes
    ATTRIBUTE: "attribute" = CONTAINER_ATTRIBUTE.required(),
    /// the attribute whose values are the domains; by default, each container node is one
    COUNTED: "attribute" = CONTAINER_ATTRIBUTE,
    /// the value to compare with
    WANTED: "value" = Form::Value.required(),
    /// the values to compare with
    LISTED: "value" = VALUES.required(),
    /// the number to compare with
    THRESHOLD: "value" = f64::FORM.required(),
    /// the pattern; anchor it with `^` and `$`
    PATTERN: "value" = Form::Text.required().such_as(&["\"^edge-\""]),
    /// the maximum number per domain
    COUNT: "count" = POSITIVE.required().such_as(&["2"]),
    /// the maximum difference between two domains
    SKEW: "skew" = POSITIVE.required().such_as(&["1"]),
    /// the domains; by default the values of the container nodes that are eligible by type and
    /// conditions
    COUNTED_VALUES: "values" = VALUES.such_as(&["[z1, z2]"]),
    /// an attribute; the domains are those of the nodes that have it, instead of those of eligible
    /// nodes
    OVER: "over" = Form::Name("an attribute").such_as(&["has-disk"]),
    /// with fewer domains than this, the global minimum counts as 0 (`minDomains` in Kubernetes)
    PLACES: "places" = POSITIVE.or("1"),
    /// whether a node without the attribute is as good as others, if the condition is soft
    ANYWHERE: "anywhere" = Form::Boolean.or("false"),
    /// `soft` excludes nothing: satisfying the condition earns `weight`, or each violation costs it
    ENFORCE: "enforce" = HARD_OR_SOFT,
    /// `soft` excludes no node: it only adds its term, which may be negative
    ENFORCE_TERM: "enforce" = HARD_OR_SOFT,
    // The largest weight is `Credits::LIMIT`.
    /// in credits, for soft conditions; 1 by default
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
    "A regular expression search.",
    &[NODE, ATTRIBUTE, PATTERN, ENFORCE, WEIGHT],
);
const AMONG: Section = weighted(
    "condition.in",
    "A test for membership in a list of values.",
    &[NODE, ATTRIBUTE, LISTED, ENFORCE, WEIGHT],
);
const PRESENT: Section = weighted(
    "condition.exists",
    "A test for the presence of an attribute.",
    &[NODE, ATTRIBUTE, ENFORCE, WEIGHT],
);
const TOGETHER: Section = weighted(
    "condition.same",
    "Affinity or anti-affinity between request nodes.",
    &[NODES, ENFORCE, WEIGHT],
);
const TOGETHER_BY_ATTRIBUTE: Section = weighted(
    "condition.share",
    "Affinity or anti-affinity between request nodes, by an attribute of their container nodes.",
    &[NODES, ATTRIBUTE, ENFORCE, WEIGHT],
);
const AT_MOST: Section = weighted(
    "condition.at_most",
    "A limit on the number of request nodes per domain.",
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
const AFFINITY: Section = weighted(
    "workload.jobs.where.same",
    "Affinity or anti-affinity with running jobs, by node. `diff` is symmetric.",
    &[JOBS, ENFORCE, WEIGHT],
);
const AFFINITY_BY_ATTRIBUTE: Section = weighted(
    "workload.jobs.where.share",
    "Affinity or anti-affinity with running jobs, by an attribute of their nodes. `nshare` is \
     symmetric.",
    &[JOBS, ATTRIBUTE, ENFORCE, WEIGHT],
);
const JOB_AT_MOST: Section = weighted(
    "workload.jobs.where.at_most",
    "A limit on the number of jobs per domain.",
    &[JOBS, COUNTED, COUNT, ENFORCE, WEIGHT],
);
const JOB_SPREAD: Section = Section::new(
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
