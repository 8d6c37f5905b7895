//! Random small problems. All numbers are integers, so that the judge needs no rounding.

use huddle_sim::random::{Purpose, stream};
use itertools::Itertools;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

use super::network::Network;

/// A container node.
#[derive(Clone, PartialEq, Debug)]
pub struct Host {
    /// Whether its type is `large`, not `small`.
    pub is_large: bool,
    pub zone: Option<i64>,
    pub rank: i64,
    pub cpu: i64,
    /// The number of units.
    pub gpu: i64,
    /// The earlier hosts to which it has an edge.
    pub neighbours: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Necessity {
    Required,
    Normal,
    Optional,
}

/// The demand of a task for `cpu`.
#[derive(Clone, PartialEq, Debug)]
pub enum Cpu {
    Fixed(i64),
    /// By host.
    Table(Vec<Option<i64>>),
    /// `abs(request.size - rank)`.
    Formula,
}

/// A condition on the host of one task.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Filter {
    RankAtLeast { least: i64, is_soft: bool },
    InZone { zone: i64, weight: Option<i64> },
    NotInZone(i64),
}

/// A request node, or a task of a job.
#[derive(Clone, PartialEq, Debug)]
pub struct Task {
    /// Whether only large hosts fit it.
    pub is_heavy: bool,
    pub size: i64,
    pub necessity: Necessity,
    /// A task that has one is optional.
    pub reserve: Option<i64>,
    /// By host; empty if it has no scores.
    pub scores: Vec<Option<i64>>,
    pub only: Option<Vec<usize>>,
    pub cpu: Cpu,
    /// In quarters of a unit, from 0 to 4.
    pub gpu: i64,
    pub filter: Option<Filter>,
}

/// What a composition counts its tasks on.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Domain {
    Host,
    Zone,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Relation {
    /// `same` or `share`.
    Gather,
    /// `diff` or `nshare`.
    Separate,
    AtMost(usize),
    Spread {
        skew: usize,
    },
}

#[derive(Clone, PartialEq, Debug)]
pub struct Composition {
    pub relation: Relation,
    pub domain: Domain,
    pub tasks: Vec<usize>,
    /// `None` if it is hard.
    pub weight: Option<i64>,
}

/// An edge between two tasks, with the most hops between their hosts.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limit {
    pub tasks: [usize; 2],
    pub hops: usize,
}

/// The formula for credits.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Formula {
    /// `base`.
    Base,
    /// `base - distance(rank, 0, request.size, 0)`.
    Distance,
    /// `base + rank - demand.cpu`.
    Demand,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Problem {
    /// The seed of its runs, which decides the order of messages.
    pub seed: u64,
    pub hosts: Vec<Host>,
    pub tasks: Vec<Task>,
    pub compositions: Vec<Composition>,
    pub limits: Vec<Limit>,
    /// If given, its links and flows take the place of neighbours and limits.
    pub network: Option<Network>,
    pub formula: Formula,
    /// The most tasks on one host.
    pub capacity: Option<usize>,
    /// Whether all tasks are placed, or none.
    pub is_together: bool,
}

impl Problem {
    /// The request of a seed.
    pub fn request(seed: u64) -> Self {
        let source = &mut stream(seed, Purpose::Sampling, 0);
        let hosts = (0..2 + below(4, source))
            .map(|position| host(position, source))
            .collect_vec();
        let mut tasks: Vec<Task> = Vec::new();
        for _ in 0..2 + below(4, source) {
            // Searches treat equal tasks as one, so these need many tasks that are equal, or almost.
            let mut next = task(hosts.len(), source);
            if let Some(last) = tasks.last().cloned() {
                next = match below(8, source) {
                    0 | 1 => last,
                    2 => Task {
                        necessity: next.necessity,
                        ..last
                    },
                    3 => Task {
                        cpu: next.cpu,
                        ..last
                    },
                    _ => next,
                };
            }
            tasks.push(next);
        }
        let compositions = (0..below(4, source))
            .map(|_| composition(tasks.len(), source))
            .collect();
        let mut limits = Vec::new();
        for [from, to] in (0..tasks.len()).array_combinations() {
            if source.random_bool(0.1) {
                let hops = below(3, source);
                let tasks = [from, to];
                limits.push(Limit { tasks, hops });
            }
        }
        Self {
            seed,
            hosts,
            tasks,
            compositions,
            limits,
            network: None,
            formula: [Formula::Base, Formula::Distance, Formula::Demand][below(3, source)],
            capacity: source.random_bool(0.25).then(|| 1 + below(2, source)),
            is_together: source.random_bool(0.05),
        }
    }

    /// The request of a seed with edges that need paths. Few of its tasks can share a host.
    pub fn with_paths(seed: u64) -> Self {
        let source = &mut stream(seed, Purpose::Sampling, 1);
        let mut problem = Self::request(seed);
        problem.limits.clear();
        problem.compositions.truncate(1);
        problem.capacity = [None, Some(1), Some(1), Some(2)][below(4, source)];
        problem.network = Some(Network::random(&problem.hosts, problem.tasks.len(), source));
        problem
    }

    /// The request of a seed, with paths if that is odd, and with reserves on some tasks.
    pub fn with_reserves(seed: u64) -> Self {
        let source = &mut stream(seed, Purpose::Sampling, 2);
        let mut problem = [Self::request, Self::with_paths][seed as usize % 2](seed);
        let mut is_reserved = (0..problem.tasks.len())
            .map(|_| source.random_bool(0.3))
            .collect_vec();
        // A group has reserves on all its tasks or on none.
        let groups = problem.groups();
        for _ in &groups {
            for group in &groups {
                if group.iter().any(|task| is_reserved[*task]) {
                    for task in group {
                        is_reserved[*task] = true;
                    }
                }
            }
        }
        if groups.iter().flatten().any(|task| is_reserved[*task]) {
            // No `spread` may reach beyond such a group.
            let is_spread = |it: &Composition| matches!(it.relation, Relation::Spread { .. });
            problem.compositions.retain(|it| !is_spread(it));
        }
        for (task, is_reserved) in problem.tasks.iter_mut().zip(is_reserved) {
            if is_reserved {
                task.necessity = Necessity::Optional;
                task.reserve = Some(source.random_range(-4..=4));
            }
        }
        problem
    }

    /// The tasks of each condition that places all of them or none.
    pub fn groups(&self) -> Vec<Vec<usize>> {
        let gathered = self.compositions.iter();
        let gathered = gathered.filter(|it| it.relation == Relation::Gather && it.weight.is_none());
        let all = self.is_together.then(|| (0..self.tasks.len()).collect());
        gathered.map(|it| it.tasks.clone()).chain(all).collect()
    }

    /// The job of a seed: its request, without what only requests have.
    pub fn job(seed: u64) -> Self {
        let mut problem = Self::request(seed);
        problem.capacity = None;
        problem.is_together = true;
        for task in &mut problem.tasks {
            task.necessity = Necessity::Normal;
            task.scores.clear();
            task.only = None;
            if !matches!(task.cpu, Cpu::Fixed(_)) {
                task.cpu = Cpu::Fixed(1);
            }
        }
        problem
    }

    /// The number of tasks that are not optional.
    pub fn non_optional(&self) -> usize {
        let is_counted = |task: &&Task| task.necessity != Necessity::Optional;
        self.tasks.iter().filter(is_counted).count()
    }

    /// The problems that lack one thing of this one.
    pub fn simplifications(&self) -> Vec<Self> {
        let mut all = Vec::new();
        let mut add = |simplify: &dyn Fn(&mut Self)| {
            let mut simpler = self.clone();
            simplify(&mut simpler);
            if simpler != *self {
                all.push(simpler);
            }
        };
        for position in 0..self.tasks.len() {
            if self.tasks.len() > 1 {
                add(&|it| it.remove_task(position));
            }
            add(&|it| it.tasks[position].is_heavy = false);
            if self.tasks[position].reserve.is_none() {
                add(&|it| it.tasks[position].necessity = Necessity::Normal);
            }
            add(&|it| it.tasks[position].scores.clear());
            add(&|it| it.tasks[position].only = None);
            add(&|it| it.tasks[position].cpu = Cpu::Fixed(0));
            add(&|it| it.tasks[position].gpu = 0);
            add(&|it| it.tasks[position].filter = None);
        }
        for position in 0..self.compositions.len() {
            add(&|it| drop(it.compositions.remove(position)));
        }
        for position in 0..self.network.as_ref().map_or(0, |it| it.flows.len()) {
            add(&|it| {
                if let Some(network) = &mut it.network {
                    network.flows.remove(position);
                }
            });
        }
        add(&|it| it.limits.clear());
        add(&|it| it.formula = Formula::Base);
        add(&|it| it.capacity = None);
        all
    }

    fn remove_task(&mut self, removed: usize) {
        let renumber = |task: &mut usize| *task -= usize::from(*task > removed);
        self.tasks.remove(removed);
        self.limits.retain(|limit| !limit.tasks.contains(&removed));
        for task in self.limits.iter_mut().flat_map(|limit| &mut limit.tasks) {
            renumber(task);
        }
        if let Some(Network { flows, .. }) = &mut self.network {
            flows.retain(|flow| !flow.tasks.contains(&removed));
            for task in flows.iter_mut().flat_map(|flow| &mut flow.tasks) {
                renumber(task);
            }
        }
        for composition in &mut self.compositions {
            composition.tasks.retain(|task| *task != removed);
            for task in &mut composition.tasks {
                renumber(task);
            }
        }
        self.compositions.retain(|it| it.tasks.len() > 1);
    }
}

pub fn below(bound: usize, source: &mut ChaCha8Rng) -> usize {
    source.random_range(0..bound as u32) as usize
}

fn host(position: usize, source: &mut ChaCha8Rng) -> Host {
    // A scenario may only name types and attributes that some host has.
    let is_first = position == 0;
    let parent = below(position.max(1), source);
    Host {
        is_large: is_first || (position > 1 && source.random_bool(0.7)),
        zone: (is_first || source.random_bool(0.85)).then(|| source.random_range(0..3)),
        rank: source.random_range(0..4),
        cpu: source.random_range(1..7),
        gpu: source.random_range(0..3),
        neighbours: (0..position)
            .filter(|other| *other == parent || source.random_bool(0.15))
            .collect(),
    }
}

fn task(hosts: usize, source: &mut ChaCha8Rng) -> Task {
    let table = |least: i64, most: i64, source: &mut ChaCha8Rng| {
        let sure = below(hosts, source);
        let entry = |host| {
            let is_listed = host == sure || source.random_bool(0.75);
            is_listed.then(|| source.random_range(least..=most))
        };
        (0..hosts).map(entry).collect_vec()
    };
    let scores = if source.random_bool(0.6) {
        table(-4, 5, source)
    } else {
        Vec::new()
    };
    let only = source.random_bool(0.25).then(|| {
        let listed = table(0, 0, source);
        listed.iter().positions(Option::is_some).collect()
    });
    let cpu = match below(4, source) {
        0 => Cpu::Table(table(0, 4, source)),
        1 => Cpu::Formula,
        _ => Cpu::Fixed(source.random_range(0..4)),
    };
    let filter = match below(10, source) {
        0 | 1 => Some(Filter::RankAtLeast {
            least: source.random_range(0..3),
            is_soft: source.random_bool(0.5),
        }),
        2 => Some(Filter::InZone {
            zone: source.random_range(0..3),
            weight: source.random_bool(0.7).then(|| source.random_range(1..4)),
        }),
        3 => Some(Filter::NotInZone(source.random_range(0..3))),
        _ => None,
    };
    Task {
        is_heavy: source.random_bool(0.2),
        size: source.random_range(0..4),
        necessity: match below(4, source) {
            0 => Necessity::Required,
            1 => Necessity::Optional,
            _ => Necessity::Normal,
        },
        reserve: None,
        scores,
        only,
        cpu,
        gpu: source.random_range(-6..=4).max(0),
        filter,
    }
}

fn composition(tasks: usize, source: &mut ChaCha8Rng) -> Composition {
    let mut members = (0..tasks).collect_vec();
    for _ in 0..below(tasks - 1, source) {
        members.remove(below(members.len(), source));
    }
    let number = 1 + below(2, source);
    let relations = [
        Relation::Gather,
        Relation::Separate,
        Relation::AtMost(number),
        Relation::Spread { skew: number },
    ];
    Composition {
        relation: relations[below(4, source)],
        domain: [Domain::Host, Domain::Zone][below(2, source)],
        tasks: members,
        weight: source.random_bool(0.4).then(|| source.random_range(1..4)),
    }
}
