//! Generates the jobs of a run.

use std::collections::{BTreeMap, BTreeSet};

use super::{Job, Listed, Source, WHOLE, Workload};
use crate::model::order::OrderSlice;
use crate::model::{Container, ContainerId};
use crate::random::{Purpose, below, draw as bits, sample_distribution, unit};

/// The random streams of a job.
#[derive(Clone, Copy)]
enum Of {
    Kind,
    Arrival,
    Lifetime,
    Entry,
    /// The home of a group.
    Home,
    Worth,
    Patience,
}

/// One of some nodes, or of all nodes if none are given.
fn one_of(nodes: &[ContainerId], container: &Container, bits: u64) -> ContainerId {
    if nodes.is_empty() {
        ContainerId(below(container.len() as u64, bits) as u32)
    } else {
        nodes[below(nodes.len() as u64, bits) as usize]
    }
}

/// See [`Workload::homes`].
pub(super) fn homes(
    workload: &Workload,
    container: &Container,
    seed: u64,
) -> Vec<Option<ContainerId>> {
    let groups = workload.groups();
    let mut candidates: BTreeMap<u32, Vec<ContainerId>> = BTreeMap::new();
    for (kind, entries) in &workload.entries {
        let Some(group) = groups.get(*kind as usize).copied().flatten() else {
            continue;
        };
        let common = candidates.entry(group).or_default();
        let own: BTreeSet<&ContainerId> = entries.iter().collect();
        if common.is_empty() {
            common.clone_from(entries);
        } else if common.iter().any(|node| own.contains(node)) {
            // A kind that shares no entry with the earlier ones has no say.
            common.retain(|node| own.contains(node));
        }
    }
    let home = |group: u32| {
        let nodes = candidates.get(&group).map_or(&[][..], Vec::as_slice);
        let bits = bits(seed, Purpose::Jobs, group.into(), Of::Home as u64);
        one_of(nodes, container, bits)
    };
    groups.iter().map(|group| group.map(home)).collect()
}

/// For each kind, the nodes at which its jobs arrive; none for all nodes.
fn entries(workload: &Workload, container: &Container, seed: u64) -> Vec<Vec<ContainerId>> {
    let mut entries = Vec::new();
    for (kind, home) in (0..).zip(homes(workload, container, seed)) {
        let given = workload.entries.get(&kind).cloned().unwrap_or_default();
        // A job that arrives at the home of its group need not be passed on.
        match home.filter(|home| given.is_empty() || given.contains(home)) {
            Some(home) => entries.push(vec![home]),
            None => entries.push(given),
        }
    }
    entries
}

pub(super) fn jobs(workload: &Workload, container: &Container, seed: u64) -> Vec<Job> {
    let random = |number: u64, of: Of| bits(seed, Purpose::Jobs, number, of as u64);
    let mut kinds = Kinds::new(workload, seed);
    let until = &workload.until;
    let most = until.requested.map(|(resource, share)| {
        let most =
            u128::from(workload.total(resource, container)) * u128::from(share) / u128::from(WHOLE);
        (resource, most)
    });
    let entries = entries(workload, container, seed);
    let mut jobs = Vec::new();
    let mut requested = 0_u128;
    let mut now = 0;
    // Kinds of which some jobs run already arrive with these.
    let mut run_already: Vec<bool> = workload
        .kinds
        .iter()
        .map(|kind| !kind.running.is_empty())
        .collect();
    let is_sampled = workload.kinds.iter().any(|kind| kind.weight > 0.0);
    let mut is_over = false;
    'all: for number in 0.. {
        // What runs already is there whatever the limits are.
        if is_over && !run_already.contains(&true) {
            break;
        }
        let Some(listed) = kinds.next(number, random(number, Of::Kind)) else {
            break;
        };
        let kind = &workload.kinds[listed.kind as usize];
        let runs_already = std::mem::take(&mut run_already[listed.kind as usize]);
        if kind.weight == 0.0 && !kind.running.is_empty() && !runs_already {
            is_over |= !is_sampled;
            continue;
        }
        let arrives = match &workload.arrivals {
            Some(_) if number == 0 || runs_already => 0,
            // No run lasts until the bound, which is almost 300 years.
            Some(interval) => {
                (now + sample_distribution(interval, random(number, Of::Arrival))).min(1 << 63)
            }
            None => listed.arrives,
        };
        for copy in 0..u64::from(kind.replicas) {
            if let Some((resource, most)) = most {
                requested += u128::from(kind.total(resource));
                is_over |= requested > most;
            }
            is_over |= until.time.is_some_and(|last| arrives > last);
            is_over |= Some(jobs.len() as u64) == until.jobs;
            let runs_there = runs_already && (copy as usize) < kind.running.len();
            // One job more than the limit tells the caller that there are too many.
            if jobs.len() as u64 > Workload::MAX_JOBS {
                break 'all;
            } else if is_over && !runs_there {
                break;
            }
            now = now.max(arrives);
            let number = copy << 32 | number;
            let lifetime = kind.lifetime.as_ref().or(workload.lifetime.as_ref());
            let sampled = || {
                lifetime.map(|lifetime| sample_distribution(lifetime, random(number, Of::Lifetime)))
            };
            let entry = if runs_there {
                kind.running[copy as usize]
            } else if let Some(entry) = listed.entry {
                entry
            } else {
                // Copies arrive at one node.
                let bits = random(number & u64::from(u32::MAX), Of::Entry);
                one_of(&entries[listed.kind as usize], container, bits)
            };
            let worth = listed
                .worth
                .or_else(|| Some(kind.worth?.sample(random(number, Of::Worth))));
            let patience = listed.patience.or_else(|| {
                let distribution = kind.patience.or(workload.patience)?;
                Some(sample_distribution(
                    &distribution,
                    random(number, Of::Patience),
                ))
            });
            let Listed {
                kind,
                runs,
                estimate,
                ..
            } = listed;
            jobs.push((
                runs_there,
                Job {
                    arrives,
                    runs: runs.or_else(sampled),
                    estimate,
                    worth,
                    patience: patience.filter(|_| !runs_there),
                    entry,
                    kind,
                },
            ));
        }
    }
    // What runs already comes before what arrives at the same time, since that depends on it.
    jobs.order_by_key(|(runs_there, job)| (job.arrives, !runs_there));
    jobs.into_iter().map(|(_, job)| job).collect()
}

/// Provides the kind of one job after the other.
struct Kinds<'w> {
    source: &'w Source,
    seed: u64,
    /// For kinds sampled by weight: the sum of weights up to each kind.
    sums: Vec<f64>,
    /// Kinds that run already, or are never sampled. They come once before any is sampled.
    once: Vec<u32>,
    /// For a shuffled list: its jobs in the present order.
    order: Vec<u32>,
}

impl<'w> Kinds<'w> {
    fn new(workload: &'w Workload, seed: u64) -> Self {
        let sums = workload.kinds.iter().scan(0.0, |sum, kind| {
            *sum += kind.weight;
            Some(*sum)
        });
        let kinds = workload.kinds.iter().enumerate();
        let once = kinds
            .filter(|(_, kind)| kind.weight == 0.0 || !kind.running.is_empty())
            .map(|(number, _)| number as u32);
        Self {
            source: &workload.source,
            seed,
            sums: sums.collect(),
            once: once.collect(),
            order: Vec::new(),
        }
    }

    fn next(&mut self, number: u64, bits: u64) -> Option<Listed> {
        match self.source {
            Source::Kinds => {
                let kind = match self.once.get(number as usize) {
                    Some(kind) => *kind,
                    None => {
                        let sampled = unit(bits) * self.sums.last().filter(|sum| **sum > 0.0)?;
                        self.sums
                            .partition_point(|sum| *sum <= sampled)
                            .min(self.sums.len() - 1) as u32
                    }
                };
                Some(Listed {
                    kind,
                    ..Listed::default()
                })
            }
            Source::Listed(jobs) => jobs.get(number as usize).copied(),
            Source::Shuffled(jobs) if jobs.is_empty() => None,
            Source::Shuffled(jobs) => {
                let count = jobs.len() as u64;
                if number.is_multiple_of(count) {
                    self.shuffle(count, number / count);
                }
                Some(jobs[self.order[(number % count) as usize] as usize])
            }
        }
    }

    /// Shuffles the list (Fisher–Yates).
    fn shuffle(&mut self, count: u64, lap: u64) {
        self.order = (0..count as u32).collect();
        for last in (1..count).rev() {
            let other = below(last + 1, bits(self.seed, Purpose::JobOrder, lap, last));
            self.order.swap(last as usize, other as usize);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::ContainerBuilder;
    use crate::plan::{Distribution, SECOND};
    use crate::workload::{Kind, Resource, Until};

    fn container(nodes: u32) -> Container {
        let mut builder = ContainerBuilder::default();
        for number in 0..nodes {
            let node = builder.node(number.to_string());
            builder.attribute(node, "cpu", 10);
        }
        builder.build()
    }

    fn workload(weights: &[f64]) -> Workload {
        let kind = |(position, weight): (usize, &f64)| Kind {
            weight: *weight,
            ..Kind::single("k", [(position as u64 + 1) * WHOLE])
        };
        Workload {
            resources: vec![Resource {
                name: "cpu".into(),
                in_units: false,
            }],
            kinds: weights.iter().enumerate().map(kind).collect(),
            arrivals: Some(Distribution::Exponential {
                mean: SECOND,
                least: 0,
            }),
            ..Workload::default()
        }
    }

    #[test]
    fn kinds_come_as_often_as_their_weights_say_and_at_the_given_rate() {
        let workload = Workload {
            until: Until {
                jobs: Some(40_000),
                ..Until::default()
            },
            ..workload(&[1.0, 3.0])
        };
        let jobs = workload.jobs(&container(7), 3);
        let second = jobs.iter().filter(|job| job.kind == 1).count() as f64 / jobs.len() as f64;
        assert!((second - 0.75).abs() < 0.01, "{second}");
        let mean = jobs.last().unwrap().arrives as f64 / SECOND as f64 / jobs.len() as f64;
        assert!((mean - 1.0).abs() < 0.03, "{mean}");
        assert!((0..7).all(|node| jobs.iter().filter(|job| job.entry.0 == node).count() > 5_000));
    }

    #[test]
    fn a_kind_without_weight_comes_once_at_the_start() {
        let mut workload = workload(&[1.0, 0.0]);
        workload.kinds[1].running = vec![ContainerId(3)];
        workload.until.jobs = Some(100);
        let jobs = workload.jobs(&container(7), 1);
        assert_eq!(
            jobs.iter().map(|job| job.kind).collect::<Vec<_>>(),
            [[1].as_slice(), &[0; 99]].concat()
        );
        assert_eq!(jobs[0].arrives, 0);
    }

    #[test]
    fn jobs_that_run_already_are_there_beyond_the_limit_on_jobs() {
        let mut workload = workload(&[1.0, 1.0]);
        workload.kinds[1].running = vec![ContainerId(3); 3];
        workload.kinds[1].replicas = 4;
        workload.until.jobs = Some(2);
        assert_eq!(workload.jobs(&container(7), 1).len(), 3);
    }

    #[test]
    fn the_job_that_would_exceed_the_requested_share_does_not_arrive() {
        // 130% of 20 cores are 26; jobs ask for 3 cores each.
        let mut workload = workload(&[1.0, 1.0, 1.0]);
        workload.source = Source::Shuffled(vec![Listed {
            kind: 2,
            ..Listed::default()
        }]);
        workload.until.requested = Some((0, 1_300_000));
        assert_eq!(workload.jobs(&container(2), 1).len(), 8);
    }

    #[test]
    fn a_shuffled_list_gives_each_job_once_before_it_begins_again() {
        let mut workload = workload(&[1.0; 5]);
        let listed = |kind| Listed {
            kind,
            ..Listed::default()
        };
        workload.source = Source::Shuffled((0..5).map(listed).collect());
        workload.until.jobs = Some(10);
        let kinds: Vec<u32> = workload
            .jobs(&container(1), 9)
            .iter()
            .map(|job| job.kind)
            .collect();
        for lap in kinds.chunks(5) {
            let mut sorted = lap.to_vec();
            sorted.sort_unstable();
            assert_eq!(sorted, [0, 1, 2, 3, 4]);
        }
        assert_ne!(kinds[..5], kinds[5..]);
    }
}
