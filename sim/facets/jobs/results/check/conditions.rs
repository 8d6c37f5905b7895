//! A job starts only where its conditions on other jobs allow it.

use std::collections::BTreeSet;

use fixedbitset::FixedBitSet;
use huddle_problem::model::Enforce;
use huddle_problem::model::order::OrderItems;
use huddle_problem::plan::{Nanos, RuntimeKind, SECOND};
use huddle_problem::workload::Job;
use huddle_problem::workload::outcome::Execution;
use huddle_runtime::timing::slow_hop;
use itertools::Itertools;

use super::neighbours::Neighbours;
use super::{Checker, PATIENCE};
use crate::invariant::Status;

/// Within this time a job starts for which a scheduler on a node has chosen a place, or which must
/// wait for a quorum lease.
const START_DELAY: Nanos = 10 * SECOND;

impl Checker<'_> {
    /// The jobs that ran when the run started: nobody placed them.
    fn settled(&self) -> BTreeSet<u32> {
        let mut nodes = self
            .workload
            .kinds
            .iter()
            .map(|kind| kind.running.iter())
            .collect_vec();
        let first = self
            .outcome
            .jobs
            .iter()
            .zip(0..)
            .filter(|(record, _)| record.job.arrives == 0);
        first
            .filter_map(|(record, job)| nodes[record.job.kind as usize].next().map(|_| job))
            .collect()
    }

    /// If nodes auction jobs: how long the news of an end can take to the node that places jobs, and
    /// how long an award from there.
    fn delays(&self) -> Option<[Nanos; 2]> {
        let plan = self.plan;
        let network = &self.network;
        let hops = network.reach.unwrap_or(network.container.len()) as u64;
        let least = if plan.run.runtime == RuntimeKind::Live {
            PATIENCE
        } else {
            0
        };
        let news = slow_hop(plan).saturating_mul(hops).max(least);
        // A lost award is repeated.
        let award = if plan.network.impairment.worst_loss() > 0.0 {
            news.max(START_DELAY)
        } else {
            news
        };
        self.run.protocol.reach.map(|_| [news, award])
    }

    pub(super) fn fits_others(&self, cut_at: Nanos) -> Status {
        let kinds = &self.workload.kinds;
        let mut relations = kinds.iter().flat_map(|kind| &kind.relations);
        if !relations.any(|relation| relation.enforce == Enforce::Hard) {
            return Status::NotApplicable;
        }
        let mut status = Status::Holds;
        let mut has_judged = false;
        let mut has_exempted = false;
        let settled = self.settled();
        // A scheduler on a node knows nothing of components without it.
        let sees_all = !self.has_servers() || self.plan.instance.container.components().len() == 1;
        // If messages are late, it may not have heard of some nodes yet. It surely knows those that
        // it has given a job.
        let is_late =
            self.plan.network.has_processing() || !self.plan.network.impairment.is_absent();
        let may_miss_nodes = self.has_servers() && is_late;
        let mut used = FixedBitSet::with_capacity(self.plan.instance.container.len());
        let delays = self.delays();
        let has_queues = self.plan.network.has_processing()
            || self.plan.network.impairment.min_bandwidth().is_some();
        let all = self
            .outcome
            .executions()
            .ordered_by_key(|execution| (execution.started, execution.turns.start))
            .collect_vec();
        // For each kind, the earlier executions that may still last, and all executions by their
        // end.
        let mut by_end: Vec<Vec<&Execution>> = vec![Vec::new(); kinds.len()];
        for execution in all.iter().ordered_by_key(|execution| execution.ended) {
            by_end[self.outcome.jobs[execution.job as usize].job.kind as usize].push(execution);
        }
        let mut earlier: Vec<Vec<&Execution>> = vec![Vec::new(); kinds.len()];
        for (
            position,
            execution @ Execution {
                job,
                started,
                places,
                turns,
                ..
            },
        ) in all.iter().enumerate()
        {
            let Job {
                kind: number,
                entry,
                arrives,
                ..
            } = self.outcome.jobs[*job as usize].job;
            let kind = self.kind(*job);
            let is_placed = *started > 0 || !settled.contains(job);
            used.grow_and_insert(places[0].node.index());

            let delay = if self.has_servers() || kind.at_most_once {
                START_DELAY
            } else {
                0
            };
            let hard = kind
                .relations
                .iter()
                .filter(|relation| relation.enforce == Enforce::Hard)
                .collect_vec();
            if !is_placed || hard.is_empty() {
                // No decision of a scheduler, or no condition on it.
            } else if !self.network.is_settled(*started) {
                // Failure detection takes time, so nodes may count jobs that are gone.
                has_exempted = true;
            } else if !sees_all {
                status = Status::NotChecked(
                    "a scheduler on a node cannot see the other components of the container",
                );
            } else if self.network.is_narrow_and_fails() {
                status = Status::NotChecked(
                    "with faults and a limited `reach`, it is not known which nodes heard of a job",
                );
            } else {
                has_judged = true;
                let running = |kinds: &[u32]| {
                    let executions = kinds.iter().flat_map(|kind| &earlier[*kind as usize]);
                    let runs =
                        |it: &&&Execution| it.ended > *started || it.turns.contains(&turns.start);
                    executions
                        .filter(|it| it.job != *job)
                        .filter(runs)
                        .copied()
                        .collect_vec()
                };
                let unheard_since = delays.map_or(Nanos::MAX, |[news, award]| {
                    arrives
                        .max(started.saturating_sub(award))
                        .saturating_sub(news)
                });
                // Queues have no limit. If a job has waited long, its award may have been as slow,
                // and so may the news before it.
                let queued = if has_queues {
                    started.saturating_sub(arrives).saturating_mul(2)
                } else {
                    0
                };
                let view = Neighbours {
                    container: self.network.container_at(*started),
                    kinds,
                    number,
                    node: places[0].node,
                    others: &|kinds: &[u32]| {
                        running(kinds).iter().map(|it| it.places[0].node).collect()
                    },
                    overtaking: &|kinds: &[u32]| {
                        let is_recent = |it: &&Execution| {
                            it.started >= arrives && *started - it.started < delay
                        };
                        running(kinds)
                            .into_iter()
                            .filter(is_recent)
                            .map(|it| it.places[0].node)
                            .collect()
                    },
                    uncertain: &|kinds: &[u32]| {
                        let may_count = |it: &&&Execution| {
                            *started - it.ended < delay.max(queued) || it.ended >= unheard_since
                        };
                        let before = kinds.iter().filter(|_| delay > 0 || delays.is_some());
                        let ended =
                            before
                                .map(|kind| &by_end[*kind as usize])
                                .flat_map(|executions| {
                                    executions
                                        [..executions.partition_point(|it| it.ended <= *started)]
                                        .iter()
                                        .rev()
                                        .take_while(may_count)
                                });
                        let next = all[position..]
                            .iter()
                            .take_while(|it| it.started - *started < delay);
                        let next = next.filter(|it| {
                            kinds.contains(&self.outcome.jobs[it.job as usize].job.kind)
                        });
                        ended
                            .copied()
                            .chain(next)
                            .filter(|it| it.job != *job)
                            .map(|it| it.places[0].node)
                            .collect()
                    },
                    in_reach: if may_miss_nodes {
                        Some(used.clone())
                    } else {
                        self.network.in_reach(entry)
                    },
                    is_down: &|node| self.network.is_down(node, *started),
                };
                // Where orders get lost, the starts of jobs do not tell in which order a scheduler
                // on a node counted them.
                let is_blurred =
                    self.has_servers() && self.plan.network.impairment.worst_loss() > 0.0;
                // Jobs that were counted before this one may start only after the run is cut.
                let lacks_later = started.saturating_add(delay) > cut_at;
                for relation in &hard {
                    let key = relation.composition.key();
                    if key == "spread" && is_blurred {
                        status = Status::NotChecked(
                            "with message loss, the order of a scheduler's decisions is not known",
                        );
                    } else if matches!(key, "spread" | "same" | "share") && lacks_later {
                        status =
                            Status::NotChecked("the run ended while jobs could still be starting");
                    } else if !view.allows(relation, &hard) {
                        let name = self.name(view.node);

                        return Status::Violated(format!(
                            "job {job} starts on {name}, which `{key}` rules out"
                        ));
                    }
                }
            }
            // Executions that are over are dropped whenever the list would have to grow.
            let own = &mut earlier[number as usize];
            if own.len() == own.capacity() {
                own.retain(|it| it.ended >= *started);
                own.reserve(own.len());
            }
            own.push(execution);
        }
        if has_exempted && !has_judged {
            return Status::NotChecked("no job started while the cluster was settled");
        }
        status
    }
}
