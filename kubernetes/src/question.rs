//! Answers questions about a cluster: what waits, what else fits, and which nodes it can do
//! without.
//!
//! ```text
//! plan ──▶ change (nodes lost, copies added) ──▶ runs of `central`, each in another order ──▶ Answer
//! ```
//!
//! Each question is a function. All of them let one scheduler place the jobs again, with the
//! credits of the plan:
//!
//! ```
//! use huddle_problem::model::{ContainerBuilder, Instance};
//! use huddle_problem::plan::Plan;
//! use huddle_problem::workload::{Kind, Resource, Source, Listed, WHOLE, Workload};
//! use huddle_kubernetes::question::{Cluster, fit, lose};
//! use huddle_runtime::Control;
//! use huddle_kubernetes::directory::Directory;
//!
//! let mut container = ContainerBuilder::default();
//! for name in ["a", "b"] {
//!     let node = container.node(name);
//!     container.attribute(node, "cpu", 4);
//! }
//! let web = Listed { kind: 0, arrives: 0, runs: None, estimate: None };
//! let mut plan = Plan::new("two", Instance { container: container.build(), ..Instance::default() });
//! plan.work = Workload {
//!     resources: vec![Resource { name: "cpu".into(), in_units: false }],
//!     kinds: vec![Kind::single("web", [3 * WHOLE])],
//!     source: Source::Listed(vec![web; 2]),
//!     ..Workload::default()
//! }
//! .into();
//! let directory = Directory::of_plan(&plan);
//! let control = Control::default();
//! let cluster = Cluster::new(plan, directory, &control)?;
//!
//! let a = cluster.container().find("a").unwrap();
//! assert!(!lose(&cluster, &[("node a".to_owned(), vec![a])])?.yes);
//! assert_eq!(fit(&cluster, 0)?.answer, "No: not one more copy of web fits: there is too little cpu.");
//! # Ok::<(), std::io::Error>(())
//! ```

mod answer;
mod failure;
mod fit;
mod lose;
mod map;
mod moment;
mod pending;
mod shrink;
mod upgrade;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::directory::{Directory, Owner, awaits};
use huddle_problem::model::{Composition, Container, ContainerId, Enforce};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::faults::{Fault, FaultEvent, Faults};
use huddle_problem::plan::{Bidding, Limits, Nanos, Network, Plan, RuntimeKind, SECOND};
use huddle_problem::random::{Purpose, draw};
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::{Job, WHOLE, WhenFull, Workload};
use huddle_runtime::Control;
use huddle_runtime::central::{self, Snapshot};
use indexmap::IndexMap;
use itertools::Itertools;
use parking_lot::Mutex;

use huddle_results::parallel::in_order;
use moment::Moment;

pub use answer::{Answer, Case, Group};
pub use fit::fit;
pub use lose::lose;
pub use map::{Map, NodeUse};
pub use pending::pending;
pub use shrink::shrink;
pub use upgrade::upgrade;

/// In so many orders pods are placed. Other orders can end differently.
pub const ORDERS: u64 = 10;

/// When something changes, and the time between two changes. The scheduler looks at a thousand pods
/// a second, so that until then all that can run do.
const CHANGE: Nanos = 3_600 * SECOND;

/// A cluster to ask about.
pub struct Cluster<'a> {
    control: &'a Control,
    directory: Arc<Directory>,
    plan: Plan,
    /// All of them are there from the start, and stay.
    jobs: Vec<Job>,
    /// The kinds whose jobs are only there at other times.
    absent: Vec<usize>,
    /// Says which moment this is, if there are several.
    when: Option<String>,
    /// The same cluster at the times at which other resources peak.
    other_moments: Vec<Self>,
    /// The last start for each `order` and `keeps_nodes` of a variant.
    starts: Mutex<BTreeMap<(u64, bool), Arc<Start>>>,
}

/// What is different from the cluster as it is, and the order in which its pods are placed.
#[derive(Clone, Debug, Default)]
pub struct Variant {
    /// Nodes that are lost for good all crash at [`CHANGE`], and nothing else changes in such a
    /// variant.
    events: Vec<FaultEvent>,
    /// Whether nodes that are down stay in the cluster. Otherwise they count as deleted.
    keeps_nodes: bool,
    /// More copies of a kind. They take nobody's room.
    more: Option<(usize, u64)>,
    /// Order 0 is that of the plan; the others also draw one of equally good nodes. In all of them,
    /// higher priorities come first.
    order: u64,
    /// The position in [`Cluster::moments`].
    moment: usize,
}

/// The part of a run before nodes are lost.
struct Start {
    /// See [`Cluster::awaited`].
    awaited: Vec<ContainerId>,
    /// It is made when the start is needed for the second time: many never are, and a snapshot is
    /// large.
    snapshot: Mutex<Option<Arc<Snapshot>>>,
}

impl Variant {
    /// These nodes are lost.
    fn without(nodes: &[ContainerId]) -> Self {
        Self {
            events: crash(nodes, CHANGE, None).collect(),
            ..Self::default()
        }
    }

    /// The nodes that are lost for good.
    fn lost(&self) -> Vec<ContainerId> {
        let lost = self.events.iter().filter_map(|event| match event {
            FaultEvent {
                fault: Fault::Crash(node),
                lasts: None,
                ..
            } => Some(*node),
            _ => None,
        });
        lost.collect()
    }
}

impl<'a> Cluster<'a> {
    /// The cluster that a plan describes. What would happen to it in a run is left out. If jobs
    /// come and go, questions are about the moments at which they need the most of each resource.
    ///
    /// # Errors
    /// [`io::ErrorKind::InvalidInput`] if the plan has no jobs of its own.
    pub fn new(mut plan: Plan, directory: Directory, control: &'a Control) -> io::Result<Self> {
        let own = plan
            .jobs()
            .filter(|jobs| jobs.frameworks.is_empty() && jobs.mobility.is_none());
        let Some(workload) = own.map(|jobs| &jobs.workload) else {
            let message = "questions are about the jobs of a `workload`, in a scenario without \
                           `frameworks` or `entities`";
            return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
        };
        let jobs = workload
            .jobs(&plan.instance.container, plan.run.seed)
            .into_iter();
        let is_there =
            |job: &Job| !directory.owners[&*workload.kinds[job.kind as usize].name].is_planned;
        let jobs = jobs.filter(is_there).collect_vec();
        if !plan.faults.is_empty() {
            plan.warnings.push(
                "the `events` of the scenario are left out, so all of its nodes count as up"
                    .to_owned(),
            );
        }
        plan.bidding = Bidding::of_jobs();
        plan.network = Network::default();
        plan.faults = Faults::default();
        plan.run.runtime = RuntimeKind::Virtual;
        plan.run.until = Limits {
            time: Nanos::MAX,
            ..Limits::default()
        };
        let workload = plan.workload_mut();
        workload.when_full = WhenFull::Wait;
        workload.overtaking = true;
        let directory = Arc::new(directory);
        let mut moments = moment::fullest(jobs, plan).into_iter().map(
            |Moment {
                 plan,
                 jobs,
                 absent,
                 when,
             }| {
                let jobs = jobs
                    .into_iter()
                    .map(|job| Job {
                        arrives: 0,
                        runs: None,
                        ..job
                    })
                    .collect();
                let directory = directory.clone();
                let other_moments = Vec::new();
                let starts = Mutex::default();
                Self {
                    control,
                    directory,
                    plan,
                    jobs,
                    absent,
                    when,
                    other_moments,
                    starts,
                }
            },
        );
        let first = moments.next().expect("there is always a moment");
        Ok(Self {
            other_moments: moments.collect(),
            ..first
        })
    }

    /// The cluster at each moment that questions are about.
    fn moments(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.other_moments)
    }

    /// Asks about each moment, and gives the first answer in which most is wrong.
    fn at_worst_moment<W: Ord>(
        &self,
        ask: impl Fn(&Self) -> io::Result<Answer>,
        wrong: impl Fn(&Answer) -> W,
    ) -> io::Result<Answer> {
        let mut answers: Vec<Answer> = self.moments().map(ask).try_collect()?;
        let moment = worst(&answers, wrong).0 as usize;
        let mut answer = answers.swap_remove(moment);
        for case in &mut answer.cases {
            case.variant.moment = moment;
        }
        answer.answer.extend(self.at(moment).when.as_deref());
        Ok(answer)
    }

    fn at(&self, moment: usize) -> &Self {
        self.moments()
            .nth(moment)
            .expect("variants are those of this cluster")
    }

    /// What the user should know about how the cluster was read.
    pub fn warnings(&self) -> &[String] {
        &self.plan.warnings
    }

    /// The nodes.
    pub fn container(&self) -> &Container {
        &self.plan.instance.container
    }

    /// What nodes and jobs are called.
    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// What the jobs of a kind belong to.
    pub fn owner(&self, kind: usize) -> &Owner {
        &self.directory.owners[self.kind(kind)]
    }

    /// The name of a kind of job.
    pub fn kind(&self, kind: usize) -> &str {
        &self.workload().kinds[kind].name
    }

    /// The first of some kinds: that of the next pod, if the pods of a Deployment differ.
    pub fn first_of(&self, kinds: &BTreeSet<&str>) -> Option<usize> {
        (0..self.workload().kinds.len()).find(|kind| kinds.contains(self.kind(*kind)))
    }

    fn workload(&self) -> &Workload {
        self.plan.workload().expect("a cluster has jobs")
    }

    /// The deleted nodes that were not ready, and for which pods were held. These pods are free
    /// from the start of a run.
    fn awaited(&self, variant: &Variant) -> Vec<ContainerId> {
        let is_awaited = |node: &ContainerId| {
            let why = awaits(self.container().name(*node));
            self.workload()
                .kinds
                .iter()
                .any(|kind| kind.held.as_deref() == Some(&*why))
        };
        let mut deleted = variant.lost();
        deleted.retain(|node| {
            !variant.keeps_nodes
                && self.directory.not_ready.contains(&node.index())
                && is_awaited(node)
        });
        deleted
    }

    fn plan(&self, variant: &Variant) -> Plan {
        let mut plan = self.plan.clone();
        plan.faults.events.clone_from(&variant.events);
        let workload = plan.workload_mut();
        for (number, kind) in workload
            .kinds
            .iter_mut()
            .enumerate()
            .filter(|_| variant.keeps_nodes)
        {
            for relation in kind
                .relations
                .iter_mut()
                .filter(|relation| relation.enforce == Enforce::Hard)
            {
                if let Composition::Spread {
                    attribute, among, ..
                } = &mut relation.composition
                {
                    among.while_down = !self.owner(number).honours_taints.contains(attribute);
                }
            }
        }
        for node in self.awaited(variant) {
            let why = awaits(self.container().name(node));
            for kind in &mut workload.kinds {
                kind.held.take_if(|held| **held == *why);
            }
        }
        // Those that run already come first, so that others can take their room.
        let mut running = workload
            .kinds
            .iter()
            .map(|kind| kind.running.iter())
            .collect_vec();
        let waits = self
            .jobs
            .iter()
            .map(|job| running[job.kind as usize].next().is_none())
            .collect_vec();
        let jobs = self
            .jobs
            .iter()
            .zip(0..)
            .sorted_by_cached_key(|(job, number)| {
                let turn = if variant.order == 0 {
                    0
                } else {
                    draw(variant.order, Purpose::JobOrder, *number, 0)
                };
                (
                    waits[*number as usize],
                    Reverse(workload.kinds[job.kind as usize].priority),
                    turn,
                    *number,
                )
            });
        let mut jobs = jobs.map(|(job, _)| *job).collect_vec();
        if let Some((kind, copies)) = variant.more {
            workload.preempts_before = Some(CHANGE);
            let entry = ContainerId(0);
            let more = Job {
                arrives: CHANGE,
                runs: None,
                estimate: None,
                entry,
                kind: kind as u32,
            };
            jobs.extend(std::iter::repeat_n(more, copies as usize));
        }
        workload.generated = Some(jobs.into());
        workload.breaks_ties_randomly = variant.order > 0;
        plan
    }

    fn run(&self, variant: &Variant) -> io::Result<JobsOutcome> {
        let outcome = match self.snapshot(variant)? {
            Some(snapshot) => whole(snapshot.without(&variant.lost(), CHANGE, self.control))?,
            None => self.simulate(&self.plan(variant), variant.order)?,
        };
        failure::with_failing_jobs(self, variant, outcome)
    }

    fn simulate(&self, plan: &Plan, order: u64) -> io::Result<JobsOutcome> {
        whole(central::run(plan, order, self.control)?)
    }

    /// The cluster before the change, if a variant loses nodes. `lose` and `shrink` try thousands
    /// of these. If each run began anew, losing each of 200 nodes would take about four times as
    /// long.
    fn snapshot(&self, variant: &Variant) -> io::Result<Option<Arc<Snapshot>>> {
        if variant.lost().is_empty() {
            return Ok(None);
        }
        let key = (variant.order, variant.keeps_nodes);
        let awaited = self.awaited(variant);
        let last = self
            .starts
            .lock()
            .get(&key)
            .filter(|start| start.awaited == awaited)
            .cloned();
        let Some(start) = last else {
            self.starts.lock().insert(
                key,
                Arc::new(Start {
                    awaited,
                    snapshot: Mutex::default(),
                }),
            );
            return Ok(None);
        };
        // Other threads wait here, so that they do not each make a copy.
        let mut snapshot = start.snapshot.lock();
        if snapshot.is_none() {
            let plan = Plan {
                faults: Faults::default(),
                ..self.plan(variant)
            };
            *snapshot = Some(Arc::new(Snapshot::new(&plan, variant.order, self.control)?));
        }
        Ok(snapshot.clone())
    }

    /// In how many orders pods must be placed if no node is lost: if none of those that wait finds
    /// a place, their order does not matter.
    fn orders(&self, before: &JobsOutcome) -> u64 {
        let running = before
            .jobs
            .iter()
            .filter(|record| record.state == JobState::Running)
            .count();
        if running == self.settled() && before.interrupted.is_empty() {
            1
        } else {
            ORDERS
        }
    }

    /// Runs a variant in so many orders at once, and returns what was seen in each. Nothing more is
    /// tried after an order in which `see` gives `None`.
    fn in_orders<T: Send>(
        &self,
        orders: u64,
        variant: impl Fn(u64) -> Variant + Sync,
        see: impl Fn(&JobsOutcome) -> Option<T> + Sync,
    ) -> io::Result<Vec<T>> {
        let run = |&order: &u64| {
            Ok(see(&self.run(&Variant {
                order,
                ..variant(order)
            })?))
        };
        map_while(&Vec::from_iter(0..orders), run)
    }

    /// The answer in words with its cases. `alike` tells for each order whether it ends as the
    /// answer says.
    fn answer(
        &self,
        [question, counted]: [&str; 2],
        mut answer: String,
        cases: Vec<Case>,
        alike: &[bool],
    ) -> io::Result<Answer> {
        let order = cases
            .iter()
            .find_or_first(|case| !case.yes)
            .map_or(0, |case| case.variant.order);
        answer.extend(self.preempted_first(order)?);
        answer.extend(self.moved_volumes(&cases)?);
        // Of the kinds of objects that the cluster has none of, disruption budgets only matter to
        // upgrades.
        let matters = |kind: &&String| question == "upgrade" || *kind != "PodDisruptionBudget";
        Ok(Answer {
            question: question.to_owned(),
            yes: cases.iter().all(|case| case.yes),
            answer,
            counted: counted.to_owned(),
            cases,
            orders: alike.len() as u64,
            alike: alike.iter().filter(|is_alike| **is_alike).count() as u64,
            missing: self
                .directory
                .missing
                .iter()
                .filter(matters)
                .cloned()
                .collect(),
        })
    }

    /// Says so if the answer is not about the cluster as it is, since pods that wait first take the
    /// room of others.
    fn preempted_first(&self, order: u64) -> io::Result<Option<String>> {
        if !self.workload().has_priorities()
            || self.jobs.len() == self.settled()
            || self.control.is_cancelled()
        {
            return Ok(None);
        }
        let outcome = self.run(&Variant {
            order,
            ..Variant::default()
        })?;
        let victims = outcome
            .interrupted
            .iter()
            .map(|execution| execution.job as usize)
            .filter(|job| *job < self.settled());
        let groups = self.groups(&outcome, victims.unique());
        let Some(first) = groups.first() else {
            return Ok(None);
        };
        let pods = counted(groups.iter().map(|group| group.count).sum(), "running pod");
        let more = if groups.iter().all(|group| group.of == first.of) {
            ""
        } else {
            " and other workloads"
        };
        let fails = |owner: &&Owner| {
            let lost: u64 = groups
                .iter()
                .filter(|it| it.of == owner.to_string())
                .map(|it| it.count)
                .sum();
            lost > 0
                && owner
                    .retries
                    .is_some_and(|retries| retries.is_exceeded(lost as usize))
        };
        let failing = self
            .directory
            .owners
            .values()
            .filter(|owner| owner.retries.is_some())
            .find(fails);
        let failure = failing.map_or(String::new(), |job| {
            format!(" In the cluster, {job} then fails: it has too few retries left.")
        });
        Ok(Some(format!(
            " This assumes that waiting pods of a higher priority first preempt {pods} of \
             {}{more}.{failure}",
            first.of
        )))
    }

    /// Says so if a pod runs again that might not reach its volume from its new node.
    fn moved_volumes(&self, cases: &[Case]) -> io::Result<Option<String>> {
        let may_move = self
            .directory
            .owners
            .values()
            .any(|owner| owner.has_untied_volume);
        for case in cases
            .iter()
            .filter(|case| may_move && !case.variant.events.is_empty())
        {
            // An interrupted search still has an answer.
            if self.control.is_cancelled() {
                break;
            }
            let outcome = self.run(&case.variant)?;
            let (displaced, gone) = self.displaced(&outcome);
            let moved = displaced.iter().filter(|job| !gone.contains(job));
            let mut owners = moved.map(|job| self.owner(outcome.jobs[*job].job.kind as usize));
            if let Some(owner) = owners.find(|owner| owner.has_untied_volume) {
                return Ok(Some(format!(
                    " This assumes that the volumes of {owner} can follow its pods, although most \
                     disks cannot leave their zone."
                )));
            }
        }
        Ok(None)
    }

    /// The kinds of other times that fit nowhere without these nodes, even if all others are empty.
    fn stranded(&self, gone: &[ContainerId]) -> impl Iterator<Item = usize> {
        let fits = moment::fits_empty_nodes(&self.plan, gone);
        self.absent.iter().copied().filter(move |kind| !fits(*kind))
    }

    /// How many pods run already. They are the first jobs of each run.
    fn settled(&self) -> usize {
        self.workload()
            .kinds
            .iter()
            .map(|kind| kind.running.len())
            .sum()
    }

    /// How many copies each kind has, and for each job which copy of its kind it is.
    fn copies(&self, outcome: &JobsOutcome) -> (Vec<usize>, Vec<usize>) {
        let mut copies = vec![0; self.workload().kinds.len()];
        let mut numbers = Vec::new();
        for record in &outcome.jobs {
            let copies = &mut copies[record.job.kind as usize];
            numbers.push(*copies);
            *copies += 1;
        }
        (copies, numbers)
    }

    /// The jobs that lost their place after the change or ended with their Job, and those of them
    /// that do not run again. The pods of a Deployment can stand in for each other, so one that has
    /// waited and now runs makes up for one that is gone.
    fn displaced(&self, outcome: &JobsOutcome) -> (BTreeSet<usize>, Vec<usize>) {
        let executions = outcome
            .interrupted
            .iter()
            .filter(|execution| execution.ended >= CHANGE);
        let failed = outcome
            .jobs
            .iter()
            .positions(|record| record.state == JobState::Lost);
        let displaced: BTreeSet<usize> = executions
            .map(|execution| execution.job as usize)
            .chain(failed)
            .collect();
        let gone = displaced
            .iter()
            .copied()
            .filter(|job| outcome.jobs[*job].state != JobState::Running);
        let numbers = LazyCell::new(|| self.copies(outcome).1);
        let has_begun = |(job, record): &(usize, &JobRecord)| {
            record.state == JobState::Running
                && record.started >= Some(CHANGE)
                && !displaced.contains(job)
        };
        let can_stand_in = |(job, record): &(usize, &JobRecord)| {
            let owner = self.owner(record.job.kind as usize);
            ["deployment", "replicaset"].contains(&&*owner.kind)
                // The pod of a node that is not ready has a loss of its own to make up for.
                && owner.homeless.iter().all(|(position, _)| *position != numbers[*job])
        };
        let begun = outcome.jobs.iter().enumerate().filter(has_begun);
        let mut spare = begun
            .filter(can_stand_in)
            .counts_by(|(_, record)| record.job.kind);
        let mut is_made_up_for = |job: &usize| {
            let left = spare
                .get_mut(&outcome.jobs[*job].job.kind)
                .filter(|left| **left > 0);
            left.map(|left| *left -= 1).is_some()
        };
        let gone = gone.filter(|job| !is_made_up_for(job)).collect();
        (displaced, gone)
    }

    /// Puts jobs into groups that belong together and have the same trouble, the largest first.
    fn groups(&self, outcome: &JobsOutcome, jobs: impl IntoIterator<Item = usize>) -> Vec<Group> {
        let kinds = self.workload().kinds.len();
        let (copies, numbers) = self.copies(outcome);
        let by_kind = jobs
            .into_iter()
            .into_group_map_by(|job| outcome.jobs[*job].job.kind as usize);
        let mut groups: IndexMap<(String, String), Group> = IndexMap::new();
        for (kind, jobs) in by_kind.into_iter().sorted() {
            // All jobs of a kind have the same trouble.
            let owner = self.owner(kind);
            let refusal = outcome.refusal(jobs[0]);
            let why = refusal.map(ToString::to_string).unwrap_or_default();
            let of_owner = (0..kinds).filter(|other| self.owner(*other).is(owner));
            let group = groups
                .entry((owner.to_string(), why))
                .or_insert_with_key(|(of, why)| Group {
                    of: of.clone(),
                    total: of_owner.map(|kind| copies[kind] as u64).sum(),
                    why: why.clone(),
                    nearest: refusal
                        .map_or_else(Vec::new, |refusal| answer::nearest(refusal, self)),
                    ..Group::default()
                });
            group.count += jobs.len() as u64;
            group.names.extend(
                jobs.iter()
                    .filter_map(|job| owner.pods.get(numbers[*job]))
                    .cloned(),
            );
        }
        for group in groups.values_mut() {
            group.names.sort();
        }
        groups
            .into_values()
            .sorted_by_key(|group| (Reverse(group.count), group.of.clone()))
            .collect()
    }
}

/// Works on items on all cores, and returns the results before the first `None`, in order.
fn map_while<I: Sync, T: Send>(
    items: &[I],
    work: impl Fn(&I) -> io::Result<Option<T>> + Sync,
) -> io::Result<Vec<T>> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    // Otherwise a thread begins its next run before its result is taken, and all wait for that run.
    // This saves a quarter of `shrink`.
    let is_over = AtomicBool::new(false);
    let work = |number| {
        let seen = work(&items[number as usize]);
        is_over.fetch_or(!matches!(seen, Ok(Some(_))), Ordering::Relaxed);
        seen
    };
    let mut all = Vec::new();
    let take = |seen: io::Result<Option<T>>| {
        let goes_on = matches!(seen, Ok(Some(_)));
        all.extend(seen.transpose());
        if goes_on {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    };
    in_order(
        items.len() as u64,
        threads,
        || is_over.load(Ordering::Relaxed),
        work,
        take,
    );
    all.into_iter().collect()
}

/// An amount of a resource, which plans count in millionths.
fn in_units(amount: u64) -> f64 {
    amount as f64 / WHOLE as f64
}

/// What became of the jobs, unless the run was interrupted.
fn whole(outcome: Outcome) -> io::Result<JobsOutcome> {
    if outcome.partial {
        Err(io::Error::new(io::ErrorKind::Interrupted, "interrupted"))
    } else {
        Ok(outcome.into_jobs())
    }
}

/// The first order in which most is wrong, and what was seen in it.
fn worst<T, W: Ord>(seen: &[T], wrong: impl Fn(&T) -> W) -> (u64, &T) {
    (0..)
        .zip(seen)
        .min_by_key(|(_, seen)| Reverse(wrong(seen)))
        .expect("some order was tried")
}

/// These nodes stop, and come back after a while if they do.
fn crash(
    nodes: &[ContainerId],
    at: Nanos,
    lasts: Option<Nanos>,
) -> impl Iterator<Item = FaultEvent> {
    nodes.iter().map(move |node| FaultEvent {
        at,
        fault: Fault::Crash(*node),
        lasts,
    })
}
