//! Answers questions about a cluster: what waits, what else fits, and which nodes it can do
//! without.
//!
//! ```text
//! plan ──▶ variant (nodes lost, copies added) ──▶ runs of `central` in several orders ──▶ Answer
//! ```
//!
//! An answer says only what was established. If a rule that is not simulated bears on the pods in
//! question, its [`Verdict`] is "Cannot tell".
//!
//! Each question is a function. All of them let one scheduler place the jobs again, with the
//! credits of the plan:
//!
//! ```
//! use huddle_problem::model::{ContainerBuilder, Instance};
//! use huddle_problem::plan::Plan;
//! use huddle_problem::workload::{Kind, Resource, Source, Listed, WHOLE, Workload};
//! use huddle_kubernetes::question::{Cluster, Domain, fit, lose};
//! use huddle_runtime::Control;
//! use huddle_kubernetes::directory::Directory;
//!
//! let mut container = ContainerBuilder::default();
//! for name in ["a", "b"] {
//!     let node = container.node(name);
//!     container.attribute(node, "cpu", 4);
//! }
//! let web = Listed::default();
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
//! let answer = lose(&cluster, &[(Domain::Nodes(vec!["a".to_owned()]), vec![a])])?;
//! assert_eq!(answer.cases[0].numbers["lost"], 1);
//! assert_eq!(fit(&cluster, 0)?.answer, "No: not one more copy of web fits: there is too little cpu.");
//! # Ok::<(), huddle_kubernetes::question::Error>(())
//! ```

mod answer;
mod caveats;
mod changes;
mod domain;
mod drain;
mod failure;
mod fit;
mod lose;
mod map;
mod moment;
mod order;
mod outage;
mod pending;
mod shrink;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::directory::{Directory, LookupError, NO_CONTROLLER, Owner, advice, awaits};
use huddle_central::{self as central, Snapshot};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{Composition, Container, ContainerId, Enforce};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::faults::{Fault, FaultEvent, Faults};
use huddle_problem::plan::{Bidding, Jobs, Limits, Nanos, Network, Plan, RuntimeKind, SECOND};
use huddle_problem::random::{Purpose, draw};
use huddle_problem::wording::counted;
use huddle_problem::workload::outcome::{JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::{Job, WHOLE, WhenFull, Workload};
use huddle_runtime::{Control, RuntimeError};
use indexmap::IndexMap;
use itertools::Itertools;
use parking_lot::Mutex;

use huddle_results::parallel::in_order;
use moment::Moment;

pub use answer::{Answer, Case, Group, Verdict};
pub use domain::Domain;
pub use fit::fit;
pub use lose::lose;
pub(crate) use map::Map;
pub use outage::Outage;
pub use pending::pending;
pub use shrink::shrink;

/// In so many orders pods are placed. Other orders can end differently.
pub const ORDERS: u64 = 10;

/// When something changes, and the time between two changes. The scheduler looks at a thousand pods
/// a second, so that until then all that can run do.
const CHANGE: Nanos = 3_600 * SECOND;

/// Why a question has no answer.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The scenario has no jobs that could be placed again.
    #[error(
        "questions are about the jobs of a `workload`, in a scenario without `frameworks` or \
         `entities`"
    )]
    NoWorkload,
    /// The question names something that the cluster does not have.
    #[error(transparent)]
    Lookup(#[from] LookupError),
    /// The scheduler cannot run the plan.
    #[error(transparent)]
    Run(#[from] RuntimeError),
    /// The runs were cancelled through their [`Control`].
    #[error("interrupted")]
    Interrupted,
}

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
    /// The nodes that crash at [`CHANGE`].
    lost: Vec<ContainerId>,
    /// Nodes that were removed long before, so that their pods have found other nodes by then.
    removed: Vec<ContainerId>,
    /// Whether nodes that are down stay in the cluster. Otherwise they count as deleted.
    keeps_nodes: bool,
    /// More copies of a kind.
    more: Option<(usize, u64)>,
    /// Whether these may preempt other pods.
    more_preempt: bool,
    /// See [`order`]. All orders but the first also break ties between nodes at random.
    order: u64,
    /// The position in [`Cluster::moments`].
    moment: usize,
}

/// The part of a run before nodes are lost.
struct Start {
    /// See [`Cluster::awaited`].
    awaited: Vec<ContainerId>,
    /// It is taken when the start is needed for the second time: many never are, and a snapshot is
    /// large.
    snapshot: Mutex<Option<Arc<Snapshot>>>,
}

impl Variant {
    /// These nodes are lost.
    fn without(nodes: &[ContainerId]) -> Self {
        Self {
            lost: nodes.to_vec(),
            ..Self::default()
        }
    }

    /// The same before the lost nodes are deleted.
    fn keeping_nodes(&self) -> Self {
        Self {
            keeps_nodes: true,
            ..self.clone()
        }
    }

    /// All nodes that are missing in the end.
    fn all_gone(&self) -> Vec<ContainerId> {
        [&self.removed[..], &self.lost].concat()
    }

    fn events(&self) -> Vec<FaultEvent> {
        let removed = self.removed.iter().map(|node| (CHANGE / 2, node));
        let crashes = removed.chain(self.lost.iter().map(|node| (CHANGE, node)));
        crashes
            .map(|(at, node)| FaultEvent {
                at,
                fault: Fault::Crash(*node),
                lasts: None,
            })
            .collect()
    }
}

impl<'a> Cluster<'a> {
    /// The cluster that a plan describes. What would happen to it in a run is left out. If jobs
    /// come and go, questions are about the moments at which they need the most of each resource.
    ///
    /// # Errors
    /// [`Error::NoWorkload`] if the plan has no jobs of its own.
    pub fn new(mut plan: Plan, directory: Directory, control: &'a Control) -> Result<Self, Error> {
        let Some(Jobs {
            workload,
            clients: None,
            side_protocol: None,
        }) = plan.jobs()
        else {
            return Err(Error::NoWorkload);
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
        ask: impl Fn(&Self) -> Result<Answer, Error>,
        wrong: impl Fn(&Answer) -> W,
    ) -> Result<Answer, Error> {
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

    /// The node with this name.
    ///
    /// # Errors
    /// When there is none.
    pub fn node(&self, name: &str) -> Result<ContainerId, LookupError> {
        let container = self.container();
        container.find(name).ok_or_else(|| {
            let known = container
                .nodes()
                .map(|node| container.name(node).to_owned())
                .collect_vec();
            LookupError::UnknownNode {
                name: name.to_owned(),
                hint: advice(name, known.iter()),
            }
        })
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
        let mut deleted = variant.all_gone();
        deleted.retain(|node| {
            !variant.keeps_nodes
                && self.directory.not_ready.contains(&node.index())
                && is_awaited(node)
        });
        deleted
    }

    fn plan(&self, variant: &Variant) -> Plan {
        let mut plan = self.plan.clone();
        plan.faults.events = variant.events();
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
        // Those that run already come first, so that others can preempt them.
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
            .ordered_by_cached_key(|(job, number)| {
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
        if !variant.lost.is_empty() {
            workload.restart_delays = Some(order::restart_delays(self, &jobs, variant.order));
        }
        if let Some((kind, copies)) = variant.more {
            workload.preempts_before = (!variant.more_preempt).then_some(CHANGE);
            let entry = ContainerId(0);
            let more = Job {
                arrives: CHANGE,
                runs: None,
                estimate: None,
                worth: None,
                patience: None,
                entry,
                kind: kind as u32,
            };
            jobs.extend(std::iter::repeat_n(more, copies as usize));
        }
        workload.generated = Some(jobs.into());
        workload.breaks_ties_randomly = variant.order > 0;
        plan
    }

    fn run(&self, variant: &Variant) -> Result<JobsOutcome, Error> {
        let outcome = match self.snapshot(variant)? {
            Some(snapshot) => whole(snapshot.without(&variant.lost, CHANGE, self.control))?,
            None => self.simulate(&self.plan(variant), variant.order)?,
        };
        failure::with_failing_jobs(self, variant, outcome)
    }

    fn simulate(&self, plan: &Plan, order: u64) -> Result<JobsOutcome, Error> {
        whole(central::run(plan, order, self.control)?)
    }

    /// The cluster before the change, if a variant loses nodes. `lose` and `shrink` try thousands
    /// of these. If each run began anew, losing each of 200 nodes would take about four times as
    /// long.
    fn snapshot(&self, variant: &Variant) -> Result<Option<Arc<Snapshot>>, Error> {
        if variant.lost.is_empty() || !variant.removed.is_empty() {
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

    /// Runs a variant in so many orders at once, and returns what was observed in each.
    fn in_orders<T: Send>(
        &self,
        orders: u64,
        variant: &Variant,
        observe: impl Fn(&JobsOutcome) -> T + Sync,
    ) -> Result<Vec<T>, Error> {
        map_while(&(0..orders).collect_vec(), |&order| {
            let outcome = self.run(&Variant {
                order,
                ..variant.clone()
            })?;
            Ok(Some(observe(&outcome)))
        })
    }

    /// The answer in words with its cases. `alike` tells for each order whether it ends as the
    /// answer says.
    fn answer(
        &self,
        question: &str,
        mut answer: String,
        cases: Vec<Case>,
        alike: &[bool],
    ) -> Result<Answer, Error> {
        let worst = cases.iter().min_by_key(|case| Reverse(case.verdict));
        let verdict = worst.map_or(Verdict::Yes, |case| case.verdict);
        if verdict != Verdict::CannotTell {
            answer.extend(self.preempted_first(worst.map_or(0, |case| case.variant.order))?);
        }
        // Budgets only matter if pods have to leave their nodes.
        let lacks_budgets = self.directory.lacks_budgets
            && cases.iter().any(|case| match question {
                "lose" => case.verdict == Verdict::Yes && !case.groups.is_empty(),
                _ => case.verdict == Verdict::Yes && !case.variant.lost.is_empty(),
            });
        Ok(Answer {
            question: question.to_owned(),
            verdict,
            answer,
            cases,
            orders: alike.len() as u64,
            alike: alike.iter().filter(|is_alike| **is_alike).count() as u64,
            missing: lacks_budgets
                .then(|| "PodDisruptionBudget".to_owned())
                .into_iter()
                .collect(),
        })
    }

    /// Says so if the answer is not about the cluster as it is, since pods that wait first preempt
    /// others.
    fn preempted_first(&self, order: u64) -> Result<Option<String>, Error> {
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
        let groups = self.groups(&outcome, victims.unique(), "preempted");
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
            " Before that, waiting pods of a higher priority preempt {pods} of {}{more}.{failure}",
            first.of
        )))
    }

    /// The kinds of other times that fit nowhere without these nodes, even if all others are empty.
    fn absent_without(&self, gone: &[ContainerId]) -> impl Iterator<Item = usize> {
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

    /// For each job, its position among the pods of its kind.
    fn positions(&self, outcome: &JobsOutcome) -> Vec<usize> {
        order::positions(
            outcome.jobs.iter().map(|record| &record.job),
            self.workload(),
        )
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
        let gone = displaced.iter().copied().filter(|job| {
            let record = &outcome.jobs[*job];
            record.state != JobState::Running || self.owner(record.job.kind as usize).is_bare()
        });
        let positions = LazyCell::new(|| self.positions(outcome));
        let has_begun = |(job, record): &(usize, &JobRecord)| {
            record.state == JobState::Running
                && record.started >= Some(CHANGE)
                && !displaced.contains(job)
        };
        let can_stand_in = |(job, record): &(usize, &JobRecord)| {
            let owner = self.owner(record.job.kind as usize);
            ["deployment", "replicaset"].contains(&&*owner.kind)
                // The pod of a node that is not ready has a loss of its own to make up for.
                && !owner.is_stranded(positions[*job])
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

    /// `its disk is in zone a`, if all nodes that can use the disk of a pod are gone.
    fn lost_disk(&self, owner: &Owner, gone: &[ContainerId]) -> Option<String> {
        let is_gone = |node: &usize| {
            gone.contains(&ContainerId::at(*node)) || self.directory.not_ready.contains(node)
        };
        let disk = owner
            .disk
            .as_ref()
            .filter(|disk| !gone.is_empty() && disk.nodes.iter().all(is_gone))?;
        Some(format!("its disk is {}", disk.name))
    }

    /// Puts jobs into groups that belong together and have the same trouble, the largest first.
    fn groups(
        &self,
        outcome: &JobsOutcome,
        jobs: impl IntoIterator<Item = usize>,
        state: &str,
    ) -> Vec<Group> {
        self.groups_without(&[], outcome, jobs, state)
    }

    /// The same for jobs that have lost these nodes. Where the loss itself is the reason, the
    /// scheduler's list of what is wrong with each other node would only distract.
    fn groups_without(
        &self,
        gone: &[ContainerId],
        outcome: &JobsOutcome,
        jobs: impl IntoIterator<Item = usize>,
        state: &str,
    ) -> Vec<Group> {
        let kinds = self.workload().kinds.len();
        let copies = outcome
            .jobs
            .iter()
            .counts_by(|record| record.job.kind as usize);
        let positions = self.positions(outcome);
        let by_kind = jobs
            .into_iter()
            .into_group_map_by(|job| outcome.jobs[*job].job.kind as usize);
        let mut groups: IndexMap<(String, String), Group> = IndexMap::new();
        for (kind, jobs) in by_kind.into_iter().ordered() {
            // All jobs of a kind have the same trouble.
            let owner = self.owner(kind);
            let by_loss = if owner.is_bare() && !gone.is_empty() {
                Some(NO_CONTROLLER.to_owned())
            } else {
                self.lost_disk(owner, gone)
            };
            let refusal = outcome.refusal(jobs[0]).filter(|_| by_loss.is_none());
            let why = by_loss
                .or(refusal.map(ToString::to_string))
                .unwrap_or_default();
            let of_owner = (0..kinds).filter(|other| self.owner(*other).is(owner));
            let group = groups
                .entry((owner.to_string(), why))
                .or_insert_with_key(|(of, why)| Group {
                    of: of.clone(),
                    total: of_owner.filter_map(|kind| copies.get(&kind)).sum::<usize>() as u64,
                    state: state.to_owned(),
                    why: why.clone(),
                    nearest: refusal
                        .map_or_else(Vec::new, |refusal| answer::nearest(refusal, self)),
                    ..Group::default()
                });
            group.count += jobs.len() as u64;
            group.names.extend(
                jobs.iter()
                    .filter_map(|job| owner.pods.get(positions[*job]))
                    .cloned(),
            );
        }
        for group in groups.values_mut() {
            group.names.order();
        }
        groups
            .into_values()
            .ordered_by_key(|group| (Reverse(group.count), group.of.clone()))
            .collect()
    }
}

/// Works on items on all cores, and returns the results before the first `None`, in order.
fn map_while<I: Sync, T: Send>(
    items: &[I],
    work: impl Fn(&I) -> Result<Option<T>, Error> + Sync,
) -> Result<Vec<T>, Error> {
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
    let take = |seen: Result<Option<T>, Error>| {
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
fn whole(outcome: Outcome) -> Result<JobsOutcome, Error> {
    if outcome.partial {
        Err(Error::Interrupted)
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
