//! What the simulation leaves out, as far as it bears on the pods in question.
//!
//! The import attaches a [`Caveat`](crate::directory::Caveat) to each workload that is subject to
//! a rule that is not simulated. Here, these are matched against what happened in a run: a pod
//! that claims a device only makes an answer doubtful if the simulated scheduler had to place it.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::workload::outcome::{JobState, JobsOutcome};
use indexmap::IndexSet;

use super::{Cluster, Verdict};
use crate::directory::{Doubt, ordinal};

/// The caveats that apply to an answer.
#[derive(Clone, Debug, Default)]
pub(super) struct Caveats {
    /// Reasons why the simulated result may be wrong.
    pub doubts: IndexSet<String>,
    /// Assumptions about the pods in question, each with its file and line.
    pub notes: IndexSet<String>,
}

impl Caveats {
    pub fn extend(&mut self, other: &Self) {
        self.doubts.extend(other.doubts.iter().cloned());
        self.notes.extend(other.notes.iter().cloned());
    }

    /// The verdict on a simulated result. Only a no that `is_certain` survives a doubt.
    pub fn verdict(&self, is_yes: bool, is_certain: bool) -> Verdict {
        match (is_yes, self.doubts.is_empty()) {
            (true, true) => Verdict::Yes,
            (false, true) => Verdict::No,
            (false, false) if is_certain => Verdict::No,
            (_, false) => Verdict::CannotTell,
        }
    }

    /// The first doubt as the end of a sentence.
    pub fn reason(&self) -> &str {
        self.doubts.first().map_or("", String::as_str)
    }
}

impl Cluster<'_> {
    /// The caveats about some jobs of a run, each of which has needed a node.
    pub(super) fn caveats(
        &self,
        outcome: &JobsOutcome,
        jobs: impl IntoIterator<Item = usize>,
    ) -> Caveats {
        let positions = self.positions(outcome);
        let interrupted: BTreeSet<usize> = outcome
            .interrupted
            .iter()
            .map(|execution| execution.job as usize)
            .collect();
        let mut caveats = Caveats::default();
        let mut placed = Vec::new();
        let mut seen = BTreeSet::new();
        for job in jobs {
            let kind = outcome.jobs[job].job.kind as usize;
            let owner = self.owner(kind);
            let is_placed = outcome.jobs[job].state == JobState::Running;
            let is_moved = interrupted.contains(&job) || owner.is_stranded(positions[job]);
            if is_placed {
                placed.push((job, is_moved));
            }
            if !seen.insert((kind, is_placed, is_moved)) {
                continue;
            }
            for caveat in &owner.caveats {
                let applies = match caveat.doubt {
                    None => true,
                    Some(Doubt::IfPlaced) => is_placed,
                    Some(Doubt::IfMoved) => is_placed && is_moved,
                    Some(Doubt::IfPending) => !is_placed,
                };
                if applies {
                    if caveat.doubt.is_some() {
                        caveats.doubts.insert(if caveat.names_owner {
                            caveat.text.clone()
                        } else {
                            format!("for {owner}, {}", caveat.text)
                        });
                    } else {
                        caveats.notes.insert(caveat.to_string());
                    }
                }
            }
        }
        caveats
            .doubts
            .extend(self.beyond_attach_limit(outcome, &placed));
        caveats
            .doubts
            .extend(self.out_of_order(outcome, &positions, &placed));
        caveats
    }

    /// A pod that the real scheduler has found unschedulable, although it gets a node in this run.
    /// Some rule is then at work that the objects do not show.
    pub(super) fn contradiction(
        &self,
        outcome: &JobsOutcome,
        is_selected: impl Fn(usize) -> bool,
    ) -> Option<String> {
        let positions = self.positions(outcome);
        outcome
            .jobs
            .iter()
            .zip(positions)
            .find_map(|(record, position)| {
                let kind = record.job.kind as usize;
                let owner = self.owner(kind);
                let (_, message) = owner.unschedulable.iter().find(|it| it.0 == position)?;
                let node = record.places.first()?.node;
                let is_explained = self.directory.changed_nodes.contains(&node.index());
                if record.state != JobState::Running || is_explained || !is_selected(kind) {
                    return None;
                }
                let pod = format!("pod/{} -n {}", owner.pods.get(position)?, owner.namespace);
                let said = match message.trim().trim_end_matches('.') {
                    "" => "see `kubectl describe`".to_owned(),
                    message => format!("\"{message}\""),
                };
                Some(format!(
                    "{pod} fits here, but is unschedulable in the cluster ({said}), so a rule \
                     applies that is not simulated"
                ))
            })
    }

    /// Whether no pod of a kind can run without these nodes, wherever the other pods are.
    pub(super) fn is_hopeless(
        &self,
        outcome: &JobsOutcome,
        kind: usize,
        fits_empty_nodes: impl Fn(usize) -> bool,
    ) -> bool {
        let refusal = outcome.refusals[kind].as_ref();
        let is_held = refusal.is_some_and(|refusal| refusal.held.is_some());
        let caveats = &self.owner(kind).caveats;
        let may_start = caveats.iter().any(|it| it.doubt == Some(Doubt::IfPending));
        !may_start && (is_held || !fits_empty_nodes(kind))
    }

    /// Says so if one of the placed jobs is on a node with more volumes than it can attach.
    fn beyond_attach_limit(
        &self,
        outcome: &JobsOutcome,
        placed: &[(usize, bool)],
    ) -> Option<String> {
        let volumes = |job: usize| {
            let record = &outcome.jobs[job];
            let drivers = &self.owner(record.job.kind as usize).csi_drivers;
            drivers
                .iter()
                .map(move |driver| (record.places[0].node, driver))
        };
        placed.iter().find_map(|(job, _)| volumes(*job).next())?;
        let mut attached = BTreeMap::<_, usize>::new();
        for (job, record) in outcome.jobs.iter().enumerate() {
            if record.state == JobState::Running {
                for key in volumes(job) {
                    *attached.entry(key).or_default() += 1;
                }
            }
        }
        let mut candidates = placed.iter().flat_map(|(job, _)| volumes(*job));
        candidates.find_map(|key @ (node, driver)| {
            let count = attached[&key];
            let name = self.container().name(node);
            let limit = match self.directory.attach_limits.get(&node.index()) {
                Some(limits) => {
                    let limit = limits.get(driver).filter(|limit| count > **limit)?;
                    format!("its attach limit of {limit} is not simulated")
                }
                None if count > self.directory.assumed_attach_limit => {
                    "its attach limit is unknown (add `csinodes` to `kubectl get`)".to_owned()
                }
                None => return None,
            };
            Some(format!(
                "the node {name} would have {count} volumes of {driver}, and {limit}"
            ))
        })
    }

    /// Says so if a StatefulSet with `OrderedReady` would have to create one of the placed pods
    /// while a pod with a lower ordinal is not ready.
    fn out_of_order(
        &self,
        outcome: &JobsOutcome,
        positions: &[usize],
        placed: &[(usize, bool)],
    ) -> Option<String> {
        let owner_of = |job: usize| self.owner(outcome.jobs[job].job.kind as usize);
        let name_of = |job: usize| owner_of(job).pods.get(positions[job]);
        // A pending pod exists already, so its controller has nothing to wait for.
        let mut created = placed
            .iter()
            .filter(|(job, is_moved)| {
                owner_of(*job).is_ordered && (*is_moved || name_of(*job).is_none())
            })
            .peekable();
        created.peek()?;
        let unready: Vec<usize> = (0..outcome.jobs.len())
            .filter(|job| {
                let owner = owner_of(*job);
                let position = positions[*job];
                // The pod of a node that is not ready has got another node here.
                let is_unready =
                    owner.not_ready.contains(&position) && !owner.is_stranded(position);
                owner.is_ordered && (is_unready || outcome.jobs[*job].state != JobState::Running)
            })
            .collect();
        created.find_map(|(job, _)| {
            let owner = owner_of(*job);
            let own = name_of(*job).and_then(|name| ordinal(name));
            let blocker = unready
                .iter()
                .filter(|other| owner_of(**other).is(owner))
                .filter_map(|other| name_of(*other))
                .find(|name| own.is_none() || ordinal(name) < own)?;
            Some(format!(
                "{owner} creates no later pod while {blocker} is not ready (OrderedReady), which \
                 is not simulated"
            ))
        })
    }
}
