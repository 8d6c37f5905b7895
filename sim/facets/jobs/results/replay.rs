//! Finds out what the page of a run of jobs shows: the nodes with what events do to them, and where
//! each job ran.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use huddle_problem::faults::{FaultAnnotation, FaultTimeline, Step, annotations, cut_off};
use huddle_problem::model::order::{OrderItems, OrderSlice};
use huddle_problem::model::{Container, ContainerId, Value};
use huddle_problem::plan::{Nanos, Plan};
use huddle_problem::run::Run;
use huddle_problem::workload::outcome::{Execution, JobRecord, JobState, JobsOutcome};
use huddle_problem::workload::{Demand, FreeCapacity, Kind, TotalCapacity, Workload};
use huddle_record::jobs::{Attribute, Incident, KindEdge, KindGraph, Replay, Stage, StayLine};
use itertools::Itertools;

use super::disruption::duplicated;
use super::embedding::link_loads;
use super::{in_units, workload};
use crate::timeline::cuts;

/// The most moments at which outages are counted.
const MAX_OUTAGES: usize = 10_000;
/// The most links that are drawn.
const MAX_LINKS: usize = 400;
/// An attribute with more values does not divide the nodes into groups.
const MAX_VALUES: usize = 40;
/// The most news of a run.
const MAX_NEWS: usize = 1_000;

pub(super) fn micros(nanos: Nanos) -> u64 {
    nanos / 1_000
}

/// `None` for what has no end.
pub(super) fn end(nanos: Nanos) -> Option<u64> {
    (nanos < Nanos::MAX).then(|| micros(nanos))
}

/// The nodes of a plan with a workload, and what events will do to them.
///
/// # Panics
/// When the plan has no workload.
pub fn stage(run: &Run) -> Stage {
    let plan = &run.plan;
    let workload = workload(plan);
    let container = &plan.instance.container;
    let schedule = run.events();
    let resources = workload
        .resources
        .iter()
        .map(|resource| &*resource.name)
        .collect_vec();
    let each = container.len().div_ceil(Stage::MAX_TILES).max(1);
    let sums = |nodes: &[ContainerId]| {
        let all = nodes
            .iter()
            .map(|node| amounts(workload, container, *node))
            .collect_vec();
        (0..resources.len())
            .map(|resource| all.iter().map(|amounts| amounts[resource]).sum())
            .collect()
    };
    let firsts = container.nodes().step_by(each).collect_vec();
    let attributes = container
        .attributes()
        .filter(|name| !resources.contains(name));
    let demand = |demand: &Demand| demand.iter().copied().map(in_units).collect();
    let kind = |kind: &Kind| {
        (
            kind.name.to_string(),
            kind.demands.iter().map(demand).collect(),
        )
    };
    let edges = if container.edges().len() <= MAX_LINKS {
        container.edges()
    } else {
        &[]
    };
    let links = edges.iter().map(|edge| (edge.from.0, edge.to.0));
    let (news, more_news) = schedule
        .map(|schedule| told(schedule, container, &resources))
        .unwrap_or_default();
    let tiles = |nodes: Vec<ContainerId>| {
        let tiles = nodes.into_iter().map(|node| (node.index() / each) as u32);
        tiles.dedup().collect_vec()
    };
    let cut_off = schedule.iter().flat_map(|it| cut_off(it, container));
    Stage {
        cut_off: cut_off
            .map(|(at, nodes)| (micros(at), tiles(nodes)))
            .collect(),
        schedulers: tiles(run.protocol.servers.clone()),
        cuts: cuts(schedule, container, links.clone(), FaultTimeline::END),
        divided: workload
            .resources
            .iter()
            .position(|resource| resource.in_units)
            .filter(|_| each == 1),
        each,
        names: firsts
            .iter()
            .map(|node| container.name(*node).to_owned())
            .collect(),
        amounts: container
            .nodes()
            .collect_vec()
            .chunks(each)
            .map(sums)
            .collect(),
        totals: totals(workload, container, schedule),
        attributes: attributes
            .filter_map(|name| attribute(container, &firsts, name, schedule))
            .collect(),
        links: links.collect(),
        kinds: workload.kinds.iter().map(kind).collect(),
        kind_graphs: kind_graphs(workload),
        news,
        more_news,
        turns: schedule.map_or_else(Vec::new, |schedule| turns(schedule, plan, each)),
        resources: resources.into_iter().map(str::to_owned).collect(),
    }
}

fn kind_graphs(workload: &Workload) -> BTreeMap<usize, KindGraph> {
    let mut graphs = BTreeMap::new();
    for (position, kind) in workload.kinds.iter().enumerate() {
        if kind.demands.len() <= 1 {
            continue;
        }
        let tasks = kind.request.nodes.iter().map(|task| task.name.to_string());
        let edges = kind.request.edges_with_paths().map(|(_, edge)| KindEdge {
            from: edge.from.0,
            to: edge.to.0,
            demand: edge.demand.iter().copied().map(in_units).collect(),
        });
        let graph = KindGraph {
            tasks: tasks.collect(),
            edges: edges.collect(),
        };
        graphs.insert(position, graph);
    }
    graphs
}

fn amounts(workload: &Workload, container: &Container, node: ContainerId) -> Vec<f64> {
    let capacity = FreeCapacity::of(&workload.resources, container.attributes_of(node));
    (0..workload.resources.len())
        .map(|resource| in_units(capacity.amount(resource)))
        .collect()
}

/// For each resource, the sum of the highest limit that each node will have.
fn totals(
    workload: &Workload,
    container: &Container,
    schedule: Option<&FaultTimeline>,
) -> Vec<f64> {
    let mut changes: Vec<(ContainerId, Demand)> = Vec::new();
    if let Some(schedule) = schedule {
        for step in schedule.steps() {
            if let Step::ProblemChanged(problem) = step.step {
                let changed = &schedule.problems()[problem as usize].container;
                let amount = |resource| workload.amount(resource, changed, step.node);
                changes.push((
                    step.node,
                    (0..workload.resources.len()).map(amount).collect(),
                ));
            }
        }
    }
    let changes = changes.iter().map(|(node, amounts)| (*node, amounts));
    let totals = TotalCapacity::of(workload, container, changes);
    totals.iter().map(|total| in_units(total.limited)).collect()
}

/// An attribute, unless it has too many values, or another one for each node.
fn attribute(
    container: &Container,
    nodes: &[ContainerId],
    name: &str,
    schedule: Option<&FaultTimeline>,
) -> Option<Attribute> {
    let value = |node: &ContainerId| container.attribute(*node, name).map(Value::to_string);
    let values: BTreeSet<String> = nodes.iter().filter_map(value).collect();
    let is_own = values.len() == nodes.len() && values.len() > 1;
    if values.is_empty() || values.len() > MAX_VALUES || is_own {
        return None;
    }
    let values: Vec<String> = values.into_iter().collect();
    let position = |node| {
        values
            .binary_search(&value(node)?)
            .ok()
            .map(|position| position as u32)
    };
    let mut problems = schedule.into_iter().flat_map(FaultTimeline::problems);
    Some(Attribute {
        name: name.to_owned(),
        changes: problems.any(|it| it.container.column(name) != container.column(name)),
        of: nodes.iter().map(position).collect(),
        values,
    })
}

/// What happens, and when everything that it takes away is back. Also how many later events are
/// left out.
fn told(
    schedule: &FaultTimeline,
    container: &Container,
    resources: &[&str],
) -> (Vec<Incident>, usize) {
    let returns = schedule
        .steps()
        .iter()
        .filter(|step| !matches!(step.step, Step::Down { .. }));
    let returns = returns.map(|step| (step.node, step.at)).into_group_map();
    let until = |FaultAnnotation { at, nodes, .. }: &FaultAnnotation| -> Option<Nanos> {
        if nodes.is_empty() {
            return schedule.links_return(*at);
        }
        nodes.iter().try_fold(0, |last, node| {
            Some(last.max(*returns.get(node)?.iter().find(|later| *later > at)?))
        })
    };
    let mut all = annotations(schedule, container, resources).into_iter();
    let told = all.by_ref().take(MAX_NEWS).map(|news| Incident {
        at: micros(news.at),
        is_loss: news.is_loss,
        until: news.is_loss.then(|| until(&news)).flatten().map(micros),
        what: news.text,
    });
    (told.collect(), all.count())
}

/// When tiles of `each` nodes stop, return, or have other amounts. A tile that is partly down has
/// what its other nodes have.
fn turns(schedule: &FaultTimeline, plan: &Plan, each: usize) -> Vec<(u64, u32, char, Vec<f64>)> {
    let workload = workload(plan);
    let container = &plan.instance.container;
    let at_start = |node| {
        (
            schedule.is_present_at_start(node),
            amounts(workload, container, node),
        )
    };
    let mut known = container.nodes().map(at_start).collect_vec();
    let has_any = |amounts: &[f64]| amounts.iter().any(|amount| *amount > 0.0);
    let can_drain = known
        .chunks(each)
        .map(|nodes| nodes.iter().any(|(_, has)| has_any(has)))
        .collect_vec();
    let turn = |at: Nanos, tile: usize, known: &[(bool, Vec<f64>)]| {
        let nodes = &known[tile * each..known.len().min((tile + 1) * each)];
        let is_down = nodes.iter().all(|(is_up, _)| !is_up);
        let sum = |resource| {
            nodes
                .iter()
                .filter(|(is_up, _)| *is_up || is_down)
                .map(|(_, has)| has[resource])
                .sum()
        };
        let has: Vec<f64> = (0..workload.resources.len()).map(sum).collect();
        let when_up = if can_drain[tile] && !has_any(&has) {
            'c'
        } else {
            'u'
        };
        (
            micros(at),
            tile as u32,
            if is_down { 'd' } else { when_up },
            has,
        )
    };
    let absent = known
        .iter()
        .positions(|(is_up, _)| !is_up)
        .map(|node| node / each)
        .dedup();
    let mut turns = absent.map(|tile| turn(0, tile, &known)).collect_vec();
    for steps in schedule.steps().chunk_by(|one, other| one.at == other.at) {
        for step in steps {
            let (is_up, has) = &mut known[step.node.index()];
            match step.step {
                Step::Down { .. } => *is_up = false,
                Step::Up { .. } => *is_up = true,
                Step::ProblemChanged(problem) => {
                    *has = amounts(
                        workload,
                        &schedule.problems()[problem as usize].container,
                        step.node,
                    );
                }
            }
        }
        let tiles = steps.iter().map(|step| step.node.index() / each).unique();
        turns.extend(tiles.map(|tile| turn(steps[0].at, tile, &known)));
    }
    turns
}

/// The sum of these changes by each moment at which there is one. Of very many moments, it has an
/// even selection and the last one.
fn counts_over_time(changes: impl Iterator<Item = (Nanos, i64)>) -> Vec<(u64, u64)> {
    let sums = changes.ordered().scan(0, |sum, (at, change)| {
        *sum += change;
        Some((micros(at), (*sum).max(0) as u64))
    });
    let last_first = sums
        .collect_vec()
        .into_iter()
        .rev()
        .dedup_by(|one, other| one.0 == other.0)
        .collect_vec();
    let step = last_first.len().div_ceil(MAX_OUTAGES).max(1);
    last_first.into_iter().step_by(step).rev().collect()
}

/// Where each job ran.
pub(super) fn replay(run: &Run, outcome: &JobsOutcome) -> Replay {
    let plan = &run.plan;
    let stage = stage(run);
    let by_each_moment = |time: &dyn Fn(&JobRecord) -> Option<Nanos>| {
        let times = outcome.jobs.iter().filter_map(time).ordered().collect_vec();
        outcome
            .time_series
            .iter()
            .map(|load| times.partition_point(|at| *at <= load.at) as u64)
            .collect()
    };
    // That a job was forgotten is only known at the end.
    let last = outcome.time_series.last().map_or(0, |load| load.at);
    let refused_at = |job: &JobRecord| job.state.is_refused().then(|| job.ended.unwrap_or(last));
    let refused = by_each_moment(&|job| job.state.is_refused().then_some(job.job.arrives));
    let duplicated = duplicated(plan, outcome);
    let twice = counts_over_time(
        duplicated
            .iter()
            .flat_map(|(_, from, to)| [(*from, 1), (*to, -1)]),
    );
    let copies = copies(outcome, duplicated.iter().map(|(job, ..)| *job).collect());
    if outcome.jobs.len() > Replay::MAX_JOBS {
        return Replay {
            levels: levels(&stage, outcome, copies),
            stage,
            refused,
            given_up: by_each_moment(&refused_at),
            outages: counts_over_time(
                outcome
                    .interrupted
                    .iter()
                    .map(|execution| (execution.ended, 1)),
            ),
            duplicated: twice,
            links: link_loads(plan, outcome),
            ..Replay::default()
        };
    }
    let mut ran: Vec<Vec<StayLine>> = vec![Vec::new(); outcome.jobs.len()];
    let line = |execution: &Execution| {
        let places = execution.places.iter().map(|place| {
            let units = place
                .held
                .iter()
                .filter(|(resource, _)| Some(*resource as usize) == stage.divided);
            (
                tile(&stage, place.node),
                units.map(|(_, unit)| *unit).collect(),
            )
        });
        (
            micros(execution.started),
            end(execution.ended),
            places.collect(),
        )
    };
    for execution in outcome.executions() {
        ran[execution.job as usize].push(line(&execution));
    }
    let jobs = outcome.jobs.iter().zip(ran).map(|(record, mut ran)| {
        ran.order();
        let state = JobState::ALL
            .iter()
            .position(|state| *state == record.state)
            .unwrap_or_default();
        (
            record.job.kind,
            tile(&stage, record.job.entry),
            micros(record.job.arrives),
            state as u8,
            ran,
        )
    });
    let settled = outcome
        .interrupted
        .iter()
        .map(|execution| (execution.job as usize, execution.settled));
    let settled: HashMap<_, _> = settled
        .filter(|(job, _)| outcome.jobs[*job].state == JobState::Lost)
        .collect();
    let refused_at = outcome
        .jobs
        .iter()
        .enumerate()
        .filter_map(|(number, record)| {
            let at = refused_at(record)
                .or(record.ended.filter(|_| record.state == JobState::Abandoned))
                .or_else(|| *settled.get(&number)?)
                .filter(|at| *at > record.job.arrives)?;
            Some((number, micros(at)))
        });
    Replay {
        links: link_loads(plan, outcome),
        jobs: jobs.collect(),
        refused_at: refused_at.collect(),
        copies: copies.iter().map(|copy| (copy.job, line(copy))).collect(),
        levels: Vec::new(),
        refused,
        given_up: Vec::new(),
        outages: Vec::new(),
        duplicated: twice,
        stage,
    }
}

/// The earlier copies of these jobs, from when a job started again beyond a partition until the
/// copy released its reservation.
fn copies(outcome: &JobsOutcome, duplicated: BTreeSet<u32>) -> Vec<Execution> {
    let ends = ends_of_executions(outcome, &duplicated);
    let copy = |(execution, ended): (&Execution, Nanos)| {
        (ended > execution.ended).then(|| Execution {
            started: execution.ended,
            ended,
            ..execution.clone()
        })
    };
    outcome
        .interrupted
        .iter()
        .zip(ends)
        .filter_map(copy)
        .collect()
}

/// When each of the interrupted executions really stopped. Its own end is when the next one started,
/// but beyond a partition it may have gone on. [`Nanos::MAX`] if it still does.
pub fn ends_of_copies(plan: &Plan, outcome: &JobsOutcome) -> Vec<Nanos> {
    let duplicated = duplicated(plan, outcome);
    ends_of_executions(outcome, &duplicated.iter().map(|(job, ..)| *job).collect())
}

fn ends_of_executions(outcome: &JobsOutcome, duplicated: &BTreeSet<u32>) -> Vec<Nanos> {
    if duplicated.is_empty() {
        return outcome.interrupted.iter().map(|it| it.ended).collect();
    }
    let reservations = outcome
        .reservations
        .iter()
        .filter(|it| duplicated.contains(&it.job));
    let reservations = reservations.into_group_map_by(|it| (it.job, it.node));
    let executions = outcome
        .executions()
        .filter(|execution| duplicated.contains(&execution.job))
        .into_group_map_by(|execution| execution.job);
    let released = |execution: &Execution| {
        // A job can go on with its earlier copy, which then is an execution again.
        let again = executions
            .get(&execution.job)?
            .iter()
            .filter(|it| it.places == execution.places && it.ended > execution.ended);
        let mut ended = again.map(|it| it.started).min().unwrap_or(Nanos::MAX);
        for place in &execution.places {
            let held = reservations
                .get(&(execution.job, place.node))?
                .iter()
                .rfind(|it| it.from <= execution.started)?;
            ended = ended.min(held.to.unwrap_or(Nanos::MAX));
        }
        Some(ended)
    };
    let end = |execution: &Execution| released(execution).unwrap_or(0).max(execution.ended);
    outcome.interrupted.iter().map(end).collect()
}

fn tile(stage: &Stage, node: ContainerId) -> u32 {
    (node.index() / stage.each) as u32
}

/// How full tiles were at some moments. The size does not depend on the number of jobs.
fn levels(stage: &Stage, outcome: &JobsOutcome, copies: Vec<Execution>) -> Vec<(u64, Vec<String>)> {
    let tiles = stage.names.len();
    let resources = stage.resources.len();
    let mut changes: Vec<(Nanos, u32, usize, f64)> = Vec::new();
    for execution in outcome.executions().chain(copies) {
        let demands = &stage.kinds[outcome.jobs[execution.job as usize].job.kind as usize].1;
        for (place, demand) in execution.places.iter().zip(demands) {
            for (resource, amount) in demand
                .iter()
                .enumerate()
                .filter(|(_, amount)| **amount > 0.0)
            {
                let tile = tile(stage, place.node);
                changes.extend([
                    (execution.started, tile, resource, *amount),
                    (execution.ended, tile, resource, -amount),
                ]);
            }
        }
    }
    let steps = (Replay::MAX_LETTERS / (tiles * resources).max(1)).clamp(12, 240);
    // The map changes most right after an event, so up to half of the moments lie there.
    let step = outcome.ended_at / steps as Nanos;
    let events = stage
        .news
        .iter()
        .map(|news| (news.at + 1) * 1_000)
        .dedup()
        .filter(|at| *at < outcome.ended_at)
        .take(steps / 6);
    let after = events
        .flat_map(|at| [at, at + step / 64, at + step / 8])
        .filter(|at| *at < outcome.ended_at)
        .collect_vec();
    let steps = (steps - after.len()) as u128;
    let mut used = vec![vec![0.0; tiles]; resources];
    let mut changes = changes
        .into_iter()
        .ordered_by_key(|(at, ..)| *at)
        .peekable();
    let moments = (0..=steps).map(|step| (u128::from(outcome.ended_at) * step / steps) as Nanos);
    let mut turns = stage.turns.iter().peekable();
    let mut amounts = stage.amounts.iter().collect_vec();
    let moment = |moment: Nanos| {
        while let Some((_, tile, _, has)) = turns.next_if(|(at, ..)| *at <= micros(moment)) {
            amounts[*tile as usize] = has;
        }
        while let Some((_, tile, resource, amount)) = changes.next_if(|(at, ..)| *at <= moment) {
            used[resource][tile as usize] += amount;
        }
        let share = |(used, has): (&f64, &f64)| if *has > 0.0 { used / has } else { 0.0 };
        let of = |resource: usize| {
            let has = amounts.iter().map(|amounts| &amounts[resource]);
            // Sums of fractions are a little off.
            let shares = used[resource]
                .iter()
                .zip(has)
                .map(share)
                .map(|share| (share * 1e9).round() / 1e9);
            shares.map(Replay::letter).collect()
        };
        (micros(moment), (0..resources).map(of).collect())
    };
    moments.chain(after).ordered().map(moment).collect()
}

#[cfg(test)]
mod tests {
    use huddle_central as central;
    use huddle_problem::model::{ContainerBuilder, Instance};
    use huddle_problem::plan::{Distribution, MILLISECOND};
    use huddle_problem::workload::{Resource, Until, WHOLE};
    use huddle_runtime::Control;

    use super::*;

    /// What jobs hold of a resource on each tile at a time.
    fn used(replay: &Replay, resource: usize, at: u64) -> Vec<f64> {
        let amounts = replay.stage.amounts.iter().map(|amounts| amounts[resource]);
        if let Some((_, levels)) = replay.levels.iter().rfind(|(from, _)| *from <= at) {
            let level = |letter: u8| {
                Replay::LETTERS
                    .iter()
                    .position(|other| *other == letter)
                    .unwrap_or(0)
            };
            let shares = levels[resource]
                .bytes()
                .map(|letter| level(letter) as f64 / (Replay::LETTERS.len() - 1) as f64);
            return shares
                .zip(amounts)
                .map(|(share, amount)| share * amount)
                .collect();
        }
        let mut used = vec![0.0; amounts.len()];
        for (kind, .., executions) in &replay.jobs {
            let runs = executions
                .iter()
                .find(|(from, to, _)| *from <= at && to.is_none_or(|to| to > at));
            let places = runs.into_iter().flat_map(|(.., places)| places);
            for ((tile, _), demand) in places.zip(&replay.stage.kinds[*kind as usize].1) {
                used[*tile as usize] += demand[resource];
            }
        }
        used
    }

    fn run(jobs: u64) -> (Plan, JobsOutcome) {
        let mut container = ContainerBuilder::default();
        for number in 0..40 {
            let node = container.node(format!("n{number}"));
            container.attribute(node, "cpu", if number % 3 == 0 { 8 } else { 4 });
        }
        let workload = Workload {
            resources: vec![Resource {
                name: "cpu".into(),
                in_units: false,
            }],
            kinds: vec![
                Kind::single("small", [WHOLE]),
                Kind::single("large", [3 * WHOLE]),
            ],
            arrivals: Some(Distribution::Exponential {
                mean: MILLISECOND,
                least: 0,
            }),
            lifetime: Some(Distribution::Uniform(0, 200 * MILLISECOND)),
            until: Until {
                jobs: Some(jobs),
                ..Until::default()
            },
            ..Workload::default()
        };
        let mut plan = Plan::new(
            "cpus",
            Instance {
                container: container.build(),
                ..Instance::default()
            },
        );
        plan.work = workload.into();
        plan.run.until.time = Nanos::MAX;
        let outcome = central::run(&plan, 7, &Control::default())
            .expect("nothing fails")
            .into_jobs();
        (plan, outcome)
    }

    #[test]
    fn every_tile_is_as_full_as_the_jobs_that_run_there_at_that_moment() {
        let (plan, outcome) = run(500);
        let exact = replay(&Run::new(&plan, 7).unwrap(), &outcome);
        let stage = stage(&Run::new(&plan, 7).unwrap());
        let rough = Replay {
            levels: levels(&stage, &outcome, Vec::new()),
            stage,
            ..Replay::default()
        };
        let kinds = &plan.workload().expect("there is one").kinds;
        let mut empty = 0;
        let mut full = 0;
        for (at, _) in &rough.levels {
            let shown = used(&exact, 0, *at).into_iter().zip(used(&rough, 0, *at));
            for (node, (used, nearly)) in plan.instance.container.nodes().zip(shown) {
                let runs = outcome.jobs.iter().filter(|job| {
                    job.started.is_some_and(|started| micros(started) <= *at)
                        && job.ended.is_none_or(|ended| micros(ended) > *at)
                        && job.places[0].node == node
                });
                let judged = runs
                    .map(|job| kinds[job.job.kind as usize].total(0))
                    .sum::<u64>()
                    / WHOLE;
                assert_eq!(used, judged as f64, "{node:?} at {at} µs");
                let has = exact.stage.amounts[node.index()][0];
                // A job may start or end within this microsecond.
                assert!(
                    (nearly - used).abs() <= 3.0 + has / 60.0,
                    "{nearly}, not {used}"
                );
                empty += u32::from(used == 0.0);
                full += u32::from(used == has);
            }
        }
        assert!(empty > 50 && full > 50, "the run has both: {empty}, {full}");
    }

    #[test]
    fn levels_are_taken_right_after_an_event() {
        let (plan, outcome) = run(500);
        let news = vec![Incident {
            at: 123_456,
            ..Incident::default()
        }];
        let levels = levels(
            &Stage {
                news,
                ..stage(&Run::new(&plan, 7).unwrap())
            },
            &outcome,
            Vec::new(),
        );
        assert!(
            levels.is_sorted_by_key(|(at, _)| *at) && levels.iter().any(|(at, _)| *at == 123_457)
        );
    }

    #[test]
    fn the_levels_of_ten_times_as_many_jobs_take_as_much_space() {
        let size = |jobs| {
            let (plan, outcome) = run(jobs);
            serde_json::to_string(&levels(
                &stage(&Run::new(&plan, 7).unwrap()),
                &outcome,
                Vec::new(),
            ))
            .expect("it is plain JSON")
            .len() as f64
        };
        let few = size(500);
        let many = size(5_000);
        assert!((many / few - 1.0).abs() < 0.1, "{few} and {many} bytes");
    }
}
