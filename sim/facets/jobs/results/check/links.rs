//! The invariants of jobs whose edges have paths. What a link has is read from the edge of the
//! container, and not from what nodes offer.

use std::collections::{BTreeMap, HashMap};

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{Edge, EdgeId, Path, RequestEdge, Value};
use huddle_problem::plan::{Nanos, Transport};
use huddle_problem::workload::WHOLE;
use huddle_problem::workload::outcome::{Execution, JobState, LinkReservation};
use itertools::Itertools;

use super::{Checker, ms};
use crate::invariant::Status;

impl Checker<'_> {
    fn edge(&self, link: EdgeId) -> &Edge {
        &self.plan.instance.container.edges()[link.index()]
    }

    fn link_name(&self, link: EdgeId) -> String {
        self.plan.instance.container.link_name(link)
    }

    /// What a link has of a resource, in millionths.
    fn link_amount(&self, link: EdgeId, resource: &str) -> u128 {
        match self.edge(link).attributes.get(resource) {
            Some(value) if value.is_unlimited() => u128::MAX,
            value => (value.and_then(Value::number).unwrap_or(0.0) * WHOLE as f64).round() as u128,
        }
    }

    pub(super) fn links_not_oversubscribed(&self) -> Status {
        if !self.workload.needs_links() {
            return Status::NotApplicable;
        }
        let reservations = self.outcome.all_link_reservations(self.workload);
        // At one moment, releases come first.
        let mut changes = Vec::new();
        for reservation in reservations.iter().filter(|it| it.from < it.to) {
            changes.push((reservation.from, true, reservation));
            changes.push((reservation.to, false, reservation));
        }
        changes.order_by_key(|(at, takes, _)| (*at, *takes));
        let resources = self.plan.instance.container.link_resources();
        let mut used: HashMap<(EdgeId, &str), u128> = HashMap::new();
        for (at, takes, LinkReservation { link, amounts, .. }) in changes {
            for (resource, amount) in resources.iter().zip(amounts) {
                let used = used.entry((*link, resource)).or_default();
                if !takes {
                    *used -= u128::from(*amount);
                    continue;
                }
                *used += u128::from(*amount);
                if *used > self.link_amount(*link, resource) {
                    return Status::Violated(format!(
                        "at {} ms, the link {} gives more {resource} than it has",
                        ms(at),
                        self.link_name(*link)
                    ));
                }
            }
        }
        Status::Holds
    }

    pub(super) fn links_released(&self, is_at_rest: bool) -> Status {
        // The oracle reports no reservations.
        if self.outcome.link_reservations.is_empty() {
            return Status::NotApplicable;
        }
        if !is_at_rest {
            return Status::NotChecked("the run ended while releases could still be in flight");
        }
        let open = self.outcome.link_reservations.iter();
        for LinkReservation { job, link, .. } in open.filter(|it| it.to == Nanos::MAX) {
            let is_on = |path: &Path| path.links.contains(link);
            let record = &self.outcome.jobs[*job as usize];
            if record.state == JobState::Running && record.paths.values().any(is_on) {
                continue;
            }
            // Beyond a partition that never heals, another copy may run.
            let of_copy = |it: &Execution| {
                it.job == *job
                    && it.paths.values().any(is_on)
                    && self.reservations.iter().any(|own| {
                        own.job == *job
                            && own.to.is_none()
                            && own.node == it.places[0].node
                            && self.is_copy_beyond_cut(own)
                    })
            };
            if !self.outcome.interrupted.iter().any(of_copy) {
                return Status::Violated(format!(
                    "the link {} is still reserved for job {job}, which does not use it",
                    self.link_name(*link)
                ));
            }
        }
        Status::Holds
    }

    pub(super) fn paths_valid(&self) -> Status {
        if !self.workload.needs_links() {
            return Status::NotApplicable;
        }
        let reported = self.outcome.link_reservations.iter();
        let reported = reported.into_group_map_by(|reservation| reservation.job);
        for execution in self.outcome.executions() {
            let kind = self.kind(execution.job);
            if !kind.needs_links() {
                continue;
            }
            let job = execution.job;
            let mut needed: BTreeMap<(EdgeId, usize), u64> = BTreeMap::new();
            for (position, edge) in kind.request.edges_with_paths() {
                let path = execution.paths.get(&position);
                let Some(path) = path.filter(|path| self.joins(&execution, edge, path)) else {
                    return Status::Violated(format!(
                        "job {job} starts without a valid path from {} to {}",
                        kind.request.name(edge.from),
                        kind.request.name(edge.to)
                    ));
                };
                for link in &path.links {
                    for (resource, amount) in edge.demand.iter().enumerate() {
                        *needed.entry((*link, resource)).or_default() += amount;
                    }
                }
            }
            // An owner can stop while its answer is in flight. The job then counts as interrupted
            // at once.
            if self.run.protocol.is_oracle || execution.ended == execution.started {
                continue;
            }
            let own = reported.get(&job).map_or(&[][..], Vec::as_slice);
            for ((link, resource), amount) in needed {
                let covers = |it: &&LinkReservation| {
                    it.link == link
                        && (it.from..=it.to).contains(&execution.started)
                        && it.amounts.get(resource).copied().unwrap_or(0) >= amount
                };
                if !own.iter().any(covers) {
                    return Status::Violated(format!(
                        "job {job} starts, but has not reserved what it needs of the link {}",
                        self.link_name(link)
                    ));
                }
            }
        }
        Status::Holds
    }

    /// Whether a path leads along links from one host of an edge to the other, within its limit on
    /// latency.
    fn joins(&self, execution: &Execution, edge: &RequestEdge, path: &Path) -> bool {
        let mut node = execution.places[edge.from.index()].node;
        let mut nodes = vec![node];
        let mut latency: Nanos = 0;
        for link in &path.links {
            let Some(offer) = self.plan.instance.container.link_offer(*link) else {
                return false;
            };
            latency = latency.saturating_add(offer.latency_from(node));
            node = match self.edge(*link) {
                Edge { from, to, .. } if *from == node => *to,
                Edge {
                    from,
                    to,
                    directed: false,
                    ..
                } if *to == node => *from,
                _ => return false,
            };
            nodes.push(node);
        }
        nodes == path.nodes
            && node == execution.places[edge.to.index()].node
            && edge.max_latency.is_none_or(|limit| latency <= limit)
    }

    pub(super) fn leaves_failed_links(&self) -> Status {
        let schedule = self.network.schedule;
        let schedule = schedule.filter(|it| it.has_outages() && self.workload.needs_links());
        let Some(schedule) = schedule else {
            return Status::NotApplicable;
        };
        let patience = if self.run.protocol.is_oracle {
            0
        } else if self.plan.transport() == Transport::Raw {
            return Status::NotChecked("under the raw transport, nodes notice no failures");
        } else {
            self.network.patience
        };
        let container = &self.plan.instance.container;
        for execution in self.outcome.executions() {
            let ended = execution.ended.min(self.outcome.ended_at);
            for (from, link, to) in execution.paths.values().flat_map(Path::hops) {
                let cuts = container
                    .link(from, to)
                    .map(|it| schedule.cuts(container, it));
                let mut outages = cuts.unwrap_or_default().to_vec();
                outages.extend([from, to].into_iter().flat_map(|it| schedule.outages(it)));
                for (fails, returns) in outages {
                    let since = fails.max(execution.started);
                    if since.saturating_add(patience) < returns.min(ended) {
                        return Status::Violated(format!(
                            "job {} stays on the link {}, which has not worked since {} ms",
                            execution.job,
                            self.link_name(link),
                            ms(fails)
                        ));
                    }
                }
            }
        }
        Status::Holds
    }
}
