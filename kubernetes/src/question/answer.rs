//! Answers, for people and for scripts.

use huddle_problem::workload::refusal::{Filter, NearMiss, Refusal};
use indexmap::IndexMap;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

use super::caveats::Caveats;
use super::{Cluster, Domain, Outage, Variant, in_units};

/// Whether all is well, from the best to the worst. In JSON, it is `true`, `null` or `false`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(from = "Option<bool>", into = "Option<bool>")]
pub enum Verdict {
    /// All is well in every order that was tried.
    Yes,
    /// A rule that is not simulated bears on the pods in question, or the cluster contradicts the
    /// simulation.
    CannotTell,
    /// Something is wrong in at least one order.
    No,
}

impl From<Option<bool>> for Verdict {
    fn from(yes: Option<bool>) -> Self {
        match yes {
            Some(true) => Self::Yes,
            None => Self::CannotTell,
            Some(false) => Self::No,
        }
    }
}

impl From<Verdict> for Option<bool> {
    fn from(verdict: Verdict) -> Self {
        (verdict != Verdict::CannotTell).then_some(verdict == Verdict::Yes)
    }
}

/// The answer to a question.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Answer {
    /// The question, such as `lose --each zone`.
    pub question: String,
    /// The worst verdict of all cases.
    #[serde(rename = "yes")]
    pub verdict: Verdict,
    /// The answer in words.
    pub answer: String,
    /// One case for each thing that was tried.
    pub cases: Vec<Case>,
    /// In how many orders pods were placed.
    pub orders: u64,
    /// How many of them end as the answer says. The answer is that of the worst one.
    pub alike: u64,
    /// Kinds of objects that could change the answer, but of which the files have none.
    pub missing: Vec<String>,
}

/// One thing that was tried, such as the loss of one zone.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Case {
    /// Such as `zone a`.
    pub about: String,
    /// If it is [`Verdict::CannotTell`], numbers and groups leave out what the doubts name.
    #[serde(rename = "yes")]
    pub verdict: Verdict,
    /// Counts of nodes and pods, by name.
    pub numbers: IndexMap<String, u64>,
    /// The workloads that a loss takes down.
    #[serde(default)]
    pub outages: Vec<Outage>,
    /// In how many orders a loss takes some workload down.
    #[serde(default)]
    pub failing_orders: u64,
    /// The pods or nodes that matter.
    pub groups: Vec<Group>,
    /// What is not simulated, although it bears on this case.
    #[serde(default)]
    pub doubts: Vec<String>,
    /// What was assumed about the pods in question.
    #[serde(skip)]
    pub notes: Vec<String>,
    /// What is lost, if that is the question.
    #[serde(skip)]
    pub domain: Option<Domain>,
    /// What was different, in the order that ended worst.
    #[serde(skip)]
    pub variant: Variant,
}

impl Case {
    pub(super) fn new(
        about: &str,
        verdict: Verdict,
        numbers: &[(&str, usize)],
        groups: Vec<Group>,
        caveats: Caveats,
        variant: Variant,
    ) -> Self {
        let numbers = numbers
            .iter()
            .map(|(name, number)| ((*name).to_owned(), *number as u64));
        Self {
            about: about.to_owned(),
            verdict,
            numbers: numbers.collect(),
            outages: Vec::new(),
            failing_orders: 0,
            groups,
            doubts: caveats.doubts.into_iter().collect(),
            notes: caveats.notes.into_iter().collect(),
            domain: None,
            variant,
        }
    }
}

/// Pods of one workload, or nodes of one node group, that are in the same state.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Group {
    /// What they belong to.
    pub of: String,
    /// How many there are.
    pub count: u64,
    /// How many pods the workload has, or how many nodes the group.
    pub total: u64,
    /// Such as `lost`, `held back` or `not needed`.
    #[serde(default)]
    pub state: String,
    /// The reason.
    pub why: String,
    /// The nodes that almost take them, and what they lack.
    pub nearest: Vec<String>,
    /// Their names, as far as they have any.
    pub names: Vec<String>,
}

/// The nodes that come closest, as far as something can be done about them.
pub(super) fn nearest(refusal: &Refusal, cluster: &Cluster) -> Vec<String> {
    let resources = &cluster.workload().resources;
    let lacks = |(resource, amount): &(usize, u64)| {
        let name = &*resources[*resource].name;
        let unit = if cluster.directory.in_mebibytes.contains(name) {
            " MiB of"
        } else {
            ""
        };
        format!("{}{unit} {name}", (in_units(*amount) * 1e3).ceil() / 1e3)
    };
    let text = |NearMiss {
                    node,
                    obstacle,
                    lacks: missing,
                }: &NearMiss| {
        let node = cluster.container().name(*node);
        match missing.as_slice() {
            [] => format!("{node}: {}", obstacle.what.trim_start_matches("that ")),
            missing => {
                format!("{node} lacks {}", missing.iter().map(lacks).join(" and "))
            }
        }
    };
    // If many nodes have the same trouble, the names of a few say nothing, unless some lack less
    // than others.
    let is_telling = |NearMiss {
                          obstacle, lacks, ..
                      }: &&NearMiss| {
        let count = refusal
            .obstacles
            .iter()
            .find(|(it, _)| it == obstacle)
            .map_or(0, |(_, count)| *count);
        obstacle.filter != Filter::Up && (!lacks.is_empty() || count <= Refusal::MAX_MISSES as u64)
    };
    refusal
        .nearest
        .iter()
        .filter(is_telling)
        .map(text)
        .collect()
}
