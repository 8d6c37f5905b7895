//! Answers, for people and for scripts.

use std::collections::BTreeSet;

use huddle_problem::workload::refusal::{Filter, NearMiss, Refusal};
use indexmap::IndexMap;
use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

use super::in_units;
use super::{Cluster, Variant};

/// The answer to a question.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Answer {
    /// The question, such as `lose --each zone`.
    pub question: String,
    /// Whether all is well.
    pub yes: bool,
    /// The answer in words.
    pub answer: String,
    /// What the counts of groups mean, such as `lost`.
    pub counted: String,
    /// One case for each thing that was tried.
    pub cases: Vec<Case>,
    /// In how many orders pods were placed.
    pub orders: u64,
    /// How many of them end as the answer says. The answer is that of the worst one.
    pub alike: u64,
    /// What could change the answer, but is not known.
    pub missing: Vec<String>,
}

/// One thing that was tried, such as the loss of one zone.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Case {
    /// What it is about.
    pub about: String,
    /// Whether all is well.
    pub yes: bool,
    /// How many there are of what.
    pub numbers: IndexMap<String, u64>,
    /// The pods that matter.
    pub groups: Vec<Group>,
    /// What was different, in the order that ended worst.
    #[serde(skip)]
    pub variant: Variant,
}

/// How many there are of what.
type Numbers = [(&'static str, usize)];

impl Case {
    pub(super) fn new(
        about: &str,
        yes: bool,
        numbers: &Numbers,
        groups: Vec<Group>,
        variant: Variant,
    ) -> Self {
        let numbers = numbers
            .iter()
            .map(|(name, number)| ((*name).to_owned(), *number as u64))
            .collect();
        Self {
            about: about.to_owned(),
            yes,
            numbers,
            groups,
            variant,
        }
    }
}

/// Pods that belong together.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Group {
    /// What they belong to.
    pub of: String,
    /// How many there are.
    pub count: u64,
    /// Of so many.
    pub total: u64,
    /// The reason.
    pub why: String,
    /// The nodes that almost take them, and what they lack.
    pub nearest: Vec<String>,
    /// Their names, as far as they have any.
    pub names: Vec<String>,
}

impl Answer {
    /// What is different from an earlier answer to the same question, one line each.
    pub fn changes(&self, earlier: &Self) -> Vec<String> {
        let [before, now] = [earlier, self].map(Self::figures);
        let known = now.keys().chain(before.keys()).unique();
        // Only an upgrade lists all workloads. Other answers leave out those without trouble.
        let absent = if self.question.starts_with("upgrade") {
            "absent"
        } else {
            "0"
        };
        let change = |key: &String| {
            let [before, now] = [&before, &now]
                .map(|figures| figures.get(key).map_or(absent.to_owned(), u64::to_string));
            (before != now).then(|| format!("{key} {before} → {now}"))
        };
        let answer = (self.answer != earlier.answer).then(|| format!("before: {}", earlier.answer));
        let [spare_before, spare] = [earlier, self].map(Self::spare_nodes);
        let needed = spare_before
            .difference(&spare)
            .map(|node| format!("node {node} is no longer among those that can go"));
        let freed = spare
            .difference(&spare_before)
            .map(|node| format!("node {node} can go now"));
        let [troubled_before, troubled] = [earlier, self].map(Self::troubled_by_upgrade);
        let begun = troubled
            .iter()
            .filter(|(of, _)| !troubled_before.contains_key(*of));
        let begun = begun.map(|(of, why)| format!("{of} is in trouble now: {why}"));
        let ended = troubled_before
            .keys()
            .filter(|of| !troubled.contains_key(*of));
        let ended = ended.map(|of| format!("{of} is no longer in trouble"));
        chain!(
            answer,
            begun,
            ended,
            known.filter_map(change),
            needed,
            freed
        )
        .collect()
    }

    /// What makes the answer about an upgrade a no, with the reasons. A budget can break although
    /// as many copies stay up as before.
    fn troubled_by_upgrade(&self) -> IndexMap<&String, &String> {
        let groups = self
            .groups_of("upgrade")
            .filter(|group| !group.why.is_empty());
        groups.map(|group| (&group.of, &group.why)).collect()
    }

    /// The groups of all cases, if this question was asked.
    fn groups_of(&self, question: &str) -> impl Iterator<Item = &Group> {
        self.cases
            .iter()
            .filter(move |_| self.question.starts_with(question))
            .flat_map(|case| &case.groups)
    }

    /// The nodes that can go, if that was asked. Pods get new names all the time, so those say
    /// nothing.
    fn spare_nodes(&self) -> BTreeSet<&String> {
        self.groups_of("shrink")
            .flat_map(|group| &group.names)
            .collect()
    }

    /// All numbers, by what they say.
    fn figures(&self) -> IndexMap<String, u64> {
        let mut figures = IndexMap::new();
        for Case {
            about,
            numbers,
            groups,
            ..
        } in &self.cases
        {
            figures.extend(
                numbers
                    .iter()
                    .map(|(name, number)| (format!("{about}: {name}"), *number)),
            );
            for Group { of, count, .. } in groups {
                *figures
                    .entry(format!("{about}: {of}, {}", self.counted))
                    .or_default() += count;
            }
        }
        figures
    }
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
