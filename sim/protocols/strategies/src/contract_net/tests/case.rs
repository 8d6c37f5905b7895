//! Random small clusters, jobs and faults.

use std::collections::BTreeSet;
use std::sync::Arc;

use huddle_model::job::{Kind, Mix, Place, Relation, Rule, Scoring, WhenFull};
use huddle_model::parameter::Parameters;
use huddle_model::random::mix;
use huddle_model::time::{MILLISECOND, Nanos, SECOND};
use huddle_model::{
    Attributes, Composition, ContainerId, Enforce, HeldUnits, Local, LocalLink, Places, Resource,
    WHOLE,
};

use super::super::{ContractNet, Reliability, Settings};
use crate::{Ends, JobSpec, Running};

/// One hop takes 1 to 10 ms.
pub const ROUND_TRIP: Nanos = 25 * MILLISECOND;
/// The shortest lease that this round trip allows.
pub const LEASE: Nanos = 256 * ROUND_TRIP;

pub struct Dice(pub u64);

impl Dice {
    pub fn throw(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        mix(self.0)
    }

    pub fn below(&mut self, limit: u64) -> u64 {
        self.throw() % limit
    }

    pub fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }
}

/// What a set of schedules is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mode {
    /// A little of everything.
    Mixed,
    /// Up to 30 nodes and 20 jobs.
    Large,
    /// Cuts of less than half a lease.
    Blinks,
    /// Cuts and broken links only.
    Cuts,
    /// Jobs that must never run twice.
    Once,
    /// Nodes crash just when jobs arrive.
    Early,
    /// Half of the crashed nodes never return.
    Gone,
    /// Some messages arrive up to two leases late. Some jobs have several tasks.
    Late,
    /// Whole zones crash, with few links between them.
    Zones,
    /// Jobs with several tasks.
    Tasks,
    /// Nothing fails, and no message is lost. The transport is raw.
    Calm,
    /// Jobs run from the start, and faults come before their first lease has ended.
    Running,
    /// A little of everything under the raw transport, which promises only that nodes keep within
    /// their capacity, and do not spin.
    Raw,
    /// Jobs that must never run twice are driven from node to node, while whole zones lose their
    /// memory, nodes return with old lists, and some messages are late.
    Handover,
}

impl Mode {
    pub const ALL: [Self; 14] = [
        Self::Mixed,
        Self::Large,
        Self::Blinks,
        Self::Cuts,
        Self::Once,
        Self::Early,
        Self::Gone,
        Self::Late,
        Self::Zones,
        Self::Tasks,
        Self::Calm,
        Self::Running,
        Self::Raw,
        Self::Handover,
    ];
}

/// What must hold between the jobs of the group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Between {
    OtherNodes,
    OtherZones,
    Spread,
}

#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// The node returns when the fault is over.
    Crash {
        node: usize,
        memory: bool,
    },
    /// Nodes with different bits cannot reach each other.
    Cut {
        side: u32,
    },
    Link {
        one: usize,
        other: usize,
    },
    /// The node has so many cores.
    Resize {
        node: usize,
        cores: usize,
    },
}

#[derive(Clone, Debug)]
pub struct Spec {
    pub demand: u64,
    pub tasks: usize,
    pub runs: Option<Nanos>,
    pub entry: usize,
    pub arrives: Nanos,
    pub is_grouped: bool,
    pub is_at_most_once: bool,
    /// Where it runs from the start.
    pub runs_on: Option<usize>,
}

impl Default for Spec {
    /// One task of one core, which arrives at node 0 at the start and never ends.
    fn default() -> Self {
        Self {
            demand: 1,
            tasks: 1,
            runs: None,
            entry: 0,
            arrives: 0,
            is_grouped: false,
            is_at_most_once: false,
            runs_on: None,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Case {
    pub seed: u64,
    pub edges: Vec<(usize, usize)>,
    pub cores: Vec<usize>,
    pub jobs: Vec<Spec>,
    pub between: Between,
    pub zones: usize,
    /// From when until when.
    pub faults: Vec<(Nanos, Nanos, Fault)>,
    /// Percentages.
    pub loss: u64,
    pub copies: u64,
    pub is_reliable: bool,
    /// If it is given, every message takes so long, all clocks run alike, and jobs and faults come
    /// at whole seconds. Many timers and messages are then due in the same nanosecond.
    pub constant_latency: Option<Nanos>,
}

pub const FOR_EVER: Nanos = 1_000 * LEASE;

pub fn draw(seed: u64, mode: Mode) -> Case {
    let mut dice = Dice(seed.wrapping_mul(0x2545_F491_4F6C_DD1D) ^ mode as u64);
    let dice = &mut dice;
    let nodes = match mode {
        Mode::Large => 10 + dice.below(21),
        Mode::Zones | Mode::Handover => 4 + dice.below(9),
        _ => 3 + dice.below(5),
    } as usize;
    let pick = |dice: &mut Dice| dice.below(nodes as u64) as usize;
    let zones = 2 + (seed % 2) as usize;
    let mut edges = BTreeSet::new();
    for node in 1..nodes {
        edges.insert((dice.below(node as u64) as usize, node));
    }
    for _ in 0..nodes * dice.below(3) as usize {
        let one = pick(dice);
        let other = pick(dice);
        if one != other {
            edges.insert((one.min(other), one.max(other)));
        }
    }
    if mode == Mode::Zones {
        connect_zones(&mut edges, nodes, zones, dice);
    }
    let edges: Vec<(usize, usize)> = edges.into_iter().collect();
    let cores: Vec<usize> = (0..nodes).map(|_| 1 + dice.below(4) as usize).collect();
    let count = 1 + dice.below(if mode == Mode::Large { 20 } else { 5 });
    let has_group = dice.chance(match mode {
        Mode::Once | Mode::Tasks | Mode::Handover => 0,
        // Only a coordinator can miss jobs that are lost with all their neighbours.
        Mode::Gone => 100,
        _ => 50,
    });
    let has_once = dice.chance(match mode {
        Mode::Once | Mode::Running | Mode::Handover => 100,
        _ => 30,
    });
    let between =
        [Between::OtherNodes, Between::OtherZones, Between::Spread][dice.below(3) as usize];
    let home = pick(dice);
    let mut jobs: Vec<Spec> = (0..count)
        .map(|_| {
            let is_grouped = has_group && dice.chance(75);
            let has_tasks = !is_grouped
                && dice.chance(match mode {
                    Mode::Tasks => 80,
                    Mode::Handover => 10,
                    Mode::Calm | Mode::Late | Mode::Raw => 30,
                    _ => 0,
                });
            Spec {
                demand: 1 + dice.below(2),
                tasks: if has_tasks {
                    2 + dice.below(2) as usize
                } else {
                    1
                },
                runs: dice
                    .chance(if mode == Mode::Gone { 10 } else { 30 })
                    .then(|| LEASE / 3 + dice.below(6 * LEASE)),
                entry: if is_grouped { home } else { pick(dice) },
                arrives: dice.below(2 * LEASE),
                is_grouped,
                is_at_most_once: has_once && !is_grouped && dice.chance(70),
                runs_on: None,
            }
        })
        .collect();
    if mode == Mode::Running {
        // One job on each node, so that they fit. A coordinator leaves jobs alone that run side by
        // side from the start, so only one of a group that must keep to different zones does.
        let first = pick(dice);
        let mut has_member = false;
        for (job, node) in jobs.iter_mut().zip((first..nodes).chain(0..first)) {
            let is_excluded = job.is_grouped && has_member && between == Between::OtherZones;
            if job.demand <= cores[node] as u64 && !is_excluded {
                has_member |= job.is_grouped;
                job.runs_on = Some(node);
                job.arrives = 0;
            }
        }
    }
    let mut faults = Vec::new();
    for number in 0..1 + dice.below(if mode == Mode::Large { 12 } else { 5 }) {
        let mut lasts = if mode == Mode::Blinks {
            LEASE / 50 + dice.below(LEASE * 2 / 5)
        } else if dice.chance(50) {
            LEASE / 50 + dice.below(LEASE)
        } else {
            LEASE + dice.below(4 * LEASE)
        };
        let node = pick(dice);
        let side = dice.throw() as u32;
        let (one, other) = edges[dice.below(edges.len() as u64) as usize];
        let kind = match mode {
            Mode::Blinks => 5,
            Mode::Cuts => 5 + 4 * dice.below(2),
            Mode::Gone => dice.below(4),
            _ => dice.below(10),
        };
        let mut fault = match kind {
            0..=3 => Fault::Crash {
                node,
                memory: mode != Mode::Early && dice.chance(50),
            },
            4..=6 => Fault::Cut { side },
            7 => Fault::Resize { node, cores: 0 },
            8 => Fault::Resize { node, cores: 1 },
            _ => Fault::Link { one, other },
        };
        let from = match mode {
            Mode::Blinks => 3 * LEASE + number * 2 * LEASE,
            Mode::Cuts => 5 * LEASE + dice.below(7 * LEASE),
            Mode::Gone => 3 * LEASE + dice.below(LEASE),
            Mode::Running => dice.below(LEASE / 4),
            Mode::Early => {
                jobs[dice.below(count) as usize].arrives
                    + ROUND_TRIP / 5
                    + dice.below(8 * ROUND_TRIP)
            }
            _ => dice.below(7 * LEASE),
        };
        if let Fault::Crash { memory, .. } = &mut fault {
            if mode == Mode::Once {
                lasts = LEASE / 50 + dice.below(LEASE / 2);
            } else if mode == Mode::Gone && dice.chance(50) {
                lasts = FOR_EVER;
                *memory = false;
            }
        }
        faults.push((from, from + lasts, fault));
    }
    if mode == Mode::Zones {
        faults.clear();
        for job in &mut jobs {
            job.arrives += dice.below(2 * LEASE);
        }
        let mut from = 3 * LEASE + dice.below(LEASE);
        for _ in 0..1 + dice.below(3) {
            let zone = dice.below(zones as u64) as usize;
            let memory = dice.chance(10);
            let lasts = LEASE / 50 + dice.below(4 * LEASE);
            for node in (0..nodes).filter(|node| node % zones == zone) {
                let until = from + lasts + dice.below(LEASE / 20);
                faults.push((from, until, Fault::Crash { node, memory }));
            }
            from += lasts + 4 * LEASE + dice.below(2 * LEASE);
        }
    }
    if mode == Mode::Calm {
        faults.clear();
    }
    if mode == Mode::Handover {
        faults = faults_during_handovers(nodes, zones, dice);
    }
    let latencies = [ROUND_TRIP / 25, ROUND_TRIP / 5, ROUND_TRIP / 2];
    let constant_latency = (seed % 4 < 2).then(|| latencies[(seed / 4 % 3) as usize]);
    if constant_latency.is_some() {
        for (from, until, _) in &mut faults {
            let lasts = (*until - *from).next_multiple_of(SECOND);
            *from = from.next_multiple_of(SECOND);
            *until = *from + lasts;
        }
        for job in &mut jobs {
            job.arrives = job.arrives.next_multiple_of(SECOND);
            job.runs = job.runs.map(|runs| runs.next_multiple_of(SECOND));
        }
    }
    faults.sort_by_key(|fault| fault.0);
    jobs.sort_by_key(|job| job.arrives);
    let loss = if matches!(mode, Mode::Blinks | Mode::Calm) {
        0
    } else {
        [0, 0, 5, 20][dice.below(4) as usize]
    };
    let copies = if mode == Mode::Calm {
        0
    } else {
        [0, 5, 20][dice.below(3) as usize]
    };
    let zones = if matches!(mode, Mode::Zones | Mode::Handover) {
        zones
    } else {
        2 + dice.below(2) as usize
    };
    Case {
        seed,
        edges,
        cores,
        jobs,
        between,
        zones,
        faults,
        loss,
        copies,
        is_reliable: !matches!(mode, Mode::Calm | Mode::Raw),
        constant_latency,
    }
}

/// Drains of several nodes, each followed within a few round trips by other faults.
fn faults_during_handovers(
    nodes: usize,
    zones: usize,
    dice: &mut Dice,
) -> Vec<(Nanos, Nanos, Fault)> {
    let mut faults = Vec::new();
    let mut at = LEASE;
    for _ in 0..2 + dice.below(4) {
        at += dice.below(2 * LEASE);
        let zone = dice.below(zones as u64) as usize;
        let in_zone = (0..nodes).filter(move |node| node % zones == zone);
        let until = at + dice.below(3 * LEASE) + 1;
        for node in in_zone.clone() {
            faults.push((at, until, Fault::Resize { node, cores: 0 }));
        }
        for _ in 0..1 + dice.below(3) {
            let from = (at + dice.below(12 * ROUND_TRIP)).saturating_sub(ROUND_TRIP);
            let short = from + LEASE / 50 + dice.below(LEASE / 2);
            let long = from + LEASE + dice.below(4 * LEASE);
            let node = dice.below(nodes as u64) as usize;
            let crash = |node, memory| Fault::Crash { node, memory };
            match dice.below(6) {
                0 => faults.extend(in_zone.clone().map(|it| (from, short, crash(it, false)))),
                1 => faults.push((from, short, crash(node, false))),
                2 => faults.push((from, long, crash(node, true))),
                3 => {
                    let side = in_zone.clone().map(|node| 1 << node).sum();
                    faults.push((from, long, Fault::Cut { side }));
                }
                _ => {
                    let side = dice.throw() as u32;
                    faults.push((from, long, Fault::Cut { side }));
                }
            }
        }
    }
    faults
}

/// Replaces links between zones by few.
fn connect_zones(
    edges: &mut BTreeSet<(usize, usize)>,
    nodes: usize,
    zones: usize,
    dice: &mut Dice,
) {
    let of = |zone: usize| {
        (0..nodes)
            .filter(|node| node % zones == zone)
            .collect::<Vec<_>>()
    };
    edges.retain(|(one, other)| one % zones == other % zones);
    for zone in 0..zones {
        let inside = of(zone);
        for (position, node) in inside.iter().enumerate().skip(1) {
            edges.insert((inside[dice.below(position as u64) as usize], *node));
        }
        if zone > 0 {
            let outside = of(dice.below(zone as u64) as usize);
            let one = inside[dice.below(inside.len() as u64) as usize];
            let other = outside[dice.below(outside.len() as u64) as usize];
            edges.insert((one.min(other), one.max(other)));
        }
    }
}

impl Case {
    /// What the clock of a node shows. Clocks run at 97 to 103%, and start anywhere.
    pub fn clock(&self, node: usize, now: Nanos) -> Nanos {
        now * self.drift(node) / 100 + mix(self.seed + node as u64) % 1_000 * LEASE
    }

    /// By how many percent of the time the clock of a node advances.
    pub fn drift(&self, node: usize) -> u64 {
        match self.constant_latency {
            Some(_) => 100,
            None => 97 + mix(self.seed ^ (node as u64) << 32) % 7,
        }
    }

    /// The attributes of a node while it has so many cores.
    pub fn attributes(&self, node: usize, cores: usize) -> Attributes {
        let zone = node % self.zones;
        Attributes::from_iter([
            ("cpu", (cores as i64).into()),
            ("zone", (zone as i64).into()),
        ])
    }

    /// The neighbours of a node, in ascending order.
    pub fn neighbours(&self, node: usize) -> Vec<usize> {
        let are_linked = |other: &usize| self.edges.contains(&(node.min(*other), node.max(*other)));
        (0..self.cores.len()).filter(are_linked).collect()
    }

    /// What a node knows about itself at the start.
    pub fn local(&self, node: usize) -> Local {
        let link = |neighbour| LocalLink {
            neighbour: ContainerId::at(neighbour),
            latency: 5 * MILLISECOND,
            loss: self.loss as f64 / 100.0,
            is_shortcut: false,
        };
        let links: Vec<LocalLink> = self.neighbours(node).into_iter().map(link).collect();
        Local {
            id: ContainerId::at(node),
            name: format!("n{node}").into(),
            offers: Vec::new(),
            attributes: self.attributes(node, self.cores[node]),
            incoming: links.len() as u32,
            links,
        }
    }

    /// A job, as it is submitted. Each is of a kind of its own.
    pub fn job(&self, net: &ContractNet, job: usize) -> Arc<JobSpec> {
        let spec = &self.jobs[job];
        let running = spec.runs_on.map(|node| Running {
            place: Place {
                node: ContainerId::at(node),
                held: HeldUnits::new(),
            },
            attributes: self.attributes(node, self.cores[node]),
        });
        Arc::new(JobSpec {
            id: job as u32,
            kind: Arc::clone(&net.kinds[job]),
            kind_id: job as u32,
            estimate: None,
            worth: None,
            lifetime: None,
            start_by: None,
            entry: ContainerId::at(spec.entry),
            home: ContainerId::at(spec.entry),
            ends: spec.runs.map_or(Ends::Never, |_| Ends::ByItself),
            running,
        })
    }

    /// The protocol.
    pub fn net(&self) -> ContractNet {
        let zone = || "zone".to_owned();
        let group: Vec<u32> = (0..self.jobs.len() as u32)
            .filter(|it| self.jobs[*it as usize].is_grouped)
            .collect();
        let composition = match self.between {
            Between::OtherNodes => Composition::Diff,
            Between::OtherZones => Composition::Nshare(zone()),
            Between::Spread => Composition::Spread {
                attribute: Some(zone()),
                skew: 1,
                values: Vec::new(),
                among: Places::default(),
            },
        };
        let kind = |spec: &Spec| {
            let mut kind = Kind::single("job", [spec.demand * WHOLE]);
            let part = kind.request.nodes[0].clone();
            kind.request.nodes = vec![part; spec.tasks];
            kind.demands = vec![kind.demands[0].clone(); spec.tasks];
            kind.at_most_once = spec.is_at_most_once;
            if spec.is_grouped {
                let kinds = group.clone();
                let composition = composition.clone();
                kind.relations.push(Relation {
                    kinds,
                    composition,
                    enforce: Enforce::Hard,
                });
            }
            Arc::new(kind)
        };
        let kinds: Vec<Arc<Kind>> = self.jobs.iter().map(kind).collect();
        let nodes: Vec<Local> = (0..self.cores.len()).map(|node| self.local(node)).collect();
        let mix = Mix {
            rule: &Rule::BestFit,
            resources: &[Resource {
                name: "cpu".into(),
                in_units: false,
            }],
            kinds: &kinds,
            shares: &vec![1.0 / kinds.len() as f64; kinds.len()],
            when_full: WhenFull::Wait,
        };
        let attributes = nodes.iter().map(|node| node.attributes.as_ref());
        let scoring = Arc::new(Scoring::new(&mix, attributes, self.seed));
        let mut settings = Settings {
            when_full: WhenFull::Wait,
            seed: self.seed,
            lease: LEASE,
            pause: LEASE / 4,

            ..Settings::new(scoring, kinds, &Parameters::default())
        };
        let loss = self.loss as f64 / 100.0;
        let reliability = Reliability {
            round_trip: ROUND_TRIP,
            byte_time: 0,
            attempts: if loss > 0.0 {
                1 + (1e-4_f64.ln() / (2.0 * loss).ln()).ceil() as u32
            } else {
                2
            },
            has_duplicates: false,
        };
        if self.is_reliable {
            settings.make_reliable(reliability, &nodes);
        }
        ContractNet::new(settings)
    }
}
