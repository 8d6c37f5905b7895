//! Why a job runs where it does: what each node would have bid when it arrived, and for which other
//! jobs it would have had no capacity any more.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use huddle_problem::model::order::OrderSlice;
use huddle_problem::model::{ContainerId, WHOLE};
use huddle_problem::outcome::Outcome;
use huddle_problem::plan::{Nanos, Plan, SECOND};
use huddle_problem::workload::outcome::{JobRecord, JobState};
use huddle_problem::workload::refusal::Refusal;
use huddle_problem::workload::{Rule, Scorer, WhenFull};
use huddle_record::jobs::DeadlineRecord;
use huddle_refusals::{Moment, refusal_of};
use itertools::Itertools;
use serde_json::{Value, json};

use crate::jobs::results::auctions::deadline;
use crate::kinds::explain::{Answers, Question, Unexplained, ensure, json_line};
use crate::market::jobs::explain::Terms;
use huddle_screen::console::printable;
use huddle_screen::table::{aligned, heads};
use huddle_screen::wording::{at_most, count, counted, decimal, milliseconds, only_if};

/// The most kinds of jobs that are named for each node.
const MAX_LOSSES: usize = 3;

/// The most jobs of a kind that are explained.
pub const MAX_JOBS_OF_KIND: usize = 10;

/// The most late nodes that are named on the screen.
const MAX_LATE: usize = 12;

/// The most tasks of one job on the screen.
const MAX_TASKS: usize = 20;

/// Refuses a question that no run of the plan could answer.
pub fn check(plan: &Plan, question: &Question) -> Result<(), Unexplained> {
    question
        .refuse_searches("other stitchings are searched for requests, and this run has jobs")?;
    ensure!(
        plan.workload().is_some_and(|it| !it.kinds.is_empty()),
        "this run has no jobs, so there is nothing to explain"
    );
    Ok(())
}

/// Explains jobs of a run, given by their numbers from 0 as in `jobs.csv`, or by their kind.
pub fn explain(
    plan: &Plan,
    outcome: &Outcome,
    question: &Question,
    answers: &mut dyn Answers,
) -> Result<(), Unexplained> {
    let names = question.names;
    let workload = &plan.workload().expect("its jobs have run").with_counts();
    let jobs = &outcome.jobs().jobs;
    let noun = noun(plan);
    let clients = plan.clients();
    let none = match clients {
        Some(clients) => format!("no {} asked for a {noun}", clients.noun),
        None => "this run has no jobs".to_owned(),
    };
    ensure!(!jobs.is_empty(), "{none}, so there is nothing to explain");
    let last = count(jobs.len() as u64 - 1);
    let group = clients.map_or("kind", |clients| clients.noun);
    let numbers = format!(
        "their numbers from 0 to {last}{}",
        only_if(clients.is_some(), " as in jobs.csv".to_owned())
    );
    ensure!(
        !names.is_empty(),
        "name the {noun}s to explain, by {numbers}"
    );
    let kind = |record: &JobRecord| &workload.kinds[record.job.kind as usize];
    let mut wanted = Vec::new();
    for name in names {
        let mut found = match name.parse::<usize>() {
            Ok(job) if job < jobs.len() => vec![job],
            _ => jobs
                .iter()
                .positions(|record| *kind(record).name == **name)
                .collect(),
        };
        ensure!(
            !found.is_empty(),
            "there is no {noun} `{name}`; name {noun}s by {numbers}, or by their {group}"
        );
        if found.len() > MAX_JOBS_OF_KIND {
            let all = count(found.len() as u64);
            let name = printable(name);
            answers.remark(&format!(
                "warning: {MAX_JOBS_OF_KIND} of the {all} {noun}s of {name} are explained, those \
                 without a place first; name others by their numbers\n"
            ));
            found.order_by_key(|job| outcome.jobs().refusal(*job).is_none());
        }
        wanted.extend(found.into_iter().take(MAX_JOBS_OF_KIND));
    }
    // A scorer takes long to make, and most runs have one problem throughout.
    let mut scorers = HashMap::new();
    for job in wanted {
        let moment = Moment::before(job, outcome.jobs(), &outcome.run, workload);
        let container = &moment.problem.container;
        let scorer = || workload.scorer(container, &outcome.run.plan, plan.run.seed);
        let scorer = scorers
            .entry(Arc::as_ptr(moment.problem))
            .or_insert_with(scorer);
        let stranded = outcome
            .jobs()
            .own_refusals
            .get(&(job as u32))
            .map(Arc::as_ref)
            // What was wrong with the nodes is told below, with more detail.
            .filter(|reason| reason.held.is_some());
        let refusal = refusal_of(&outcome.run, outcome.jobs(), job);
        let terms = Terms::of(outcome, job);
        let deadline = deadline(&outcome.run, outcome.jobs(), job);
        let screen = Screen {
            moment,
            terms,
            deadline,
        };
        answers.show(&match kind(&jobs[job]).demands.len() {
            1 => screen.explain(scorer, stranded, question.max_rivals(), question.is_json),
            _ => screen.explain_tasks(
                scorer,
                refusal.as_ref(),
                question.max_rivals(),
                question.is_json,
            ),
        })?;
    }
    Ok(())
}

/// What the run places on nodes.
fn noun(plan: &Plan) -> &'static str {
    plan.clients().map_or("job", |clients| clients.job_noun)
}

/// Puts the moment of a job into words.
struct Screen<'a> {
    moment: Moment<'a>,
    /// Its deal, in a market.
    terms: Option<Terms<'a>>,
    /// Who has met the deadline of its last auction, if that had one.
    deadline: Option<DeadlineRecord>,
}

impl Screen<'_> {
    /// The answer for `--format json`.
    fn json_line(&self, mut answer: Value) -> String {
        if let Some(terms) = &self.terms {
            answer["deal"] = terms.json();
        }
        if let Some(deadline) = &self.deadline {
            answer["deadline"] = json!(deadline);
        }
        if let Some(patience) = self.spent_patience_ms() {
            answer["patience_ms"] = json!(patience);
        }
        json_line(&answer)
    }

    /// The patience of the job, if it was abandoned.
    fn spent_patience_ms(&self) -> Option<f64> {
        let record = &self.moment.record;
        let is_abandoned = record.state == JobState::Abandoned;
        record
            .job
            .patience
            .filter(|_| is_abandoned)
            .map(crate::milliseconds)
    }

    /// What became of the job, and of the bids if they had a deadline.
    fn head(&self) -> String {
        let Some(deadline) = &self.deadline else {
            return self.fate();
        };
        let late = deadline.late.iter().map(|node| printable(node));
        let late = at_most(MAX_LATE, late, |_| "...".to_owned()).join(", ");
        let is_deal_older = self.terms.is_some() && deadline.bids_received == 0;
        format!(
            "{}\n  {} met the deadline of {}{}\n  Nodes that the announcement did not reach are not \
             listed.{}",
            self.fate(),
            counted(deadline.bids_received.into(), "bid"),
            milliseconds(deadline.deadline_ms),
            only_if(!late.is_empty(), format!("; late or lost: {late}")),
            only_if(
                is_deal_older,
                "\n  That was its last auction; the bids below are from an earlier one.".to_owned()
            )
        )
    }

    /// What became of the job, in one line.
    fn fate(&self) -> String {
        let Moment {
            job, record, left, ..
        } = &self.moment;
        let container = &self.moment.problem.container;
        let name = &self.moment.workload.kinds[record.job.kind as usize].name;
        let state = record.state.name();
        let seconds = |at: Nanos| decimal(at as f64 / SECOND as f64, 3);
        let at = seconds(record.job.arrives);
        let on = match &record.places[..] {
            [only] => format!(" on {}", container.name(only.node)),
            _ => String::new(),
        };
        let waited = record.started.map(|started| {
            started.saturating_sub(left.map_or(record.job.arrives, |execution| execution.ended))
        });
        let waited = waited.filter(|waited| *waited >= SECOND);
        let waited = waited.map_or(String::new(), |it| {
            format!(" and waited {}", milliseconds(it as f64 / 1e6))
        });
        let left = left.map_or(String::new(), |execution| {
            let what = if execution.is_preempted {
                "was evicted from"
            } else {
                "lost"
            };
            let node = execution
                .places
                .iter()
                .map(|place| place.node)
                .all_equal_value();
            format!(
                ", {what} {} after {} s",
                node.map_or("a node", |node| container.name(node)),
                seconds(execution.ended)
            )
        });
        let patience = self.spent_patience_ms().map_or(String::new(), |it| {
            format!(" when its patience of {} ended", milliseconds(it))
        });
        let id = self
            .moment
            .run
            .plan
            .job_ids()
            .get(*job)
            .map_or(String::new(), |id| format!("id {id}, "));
        printable(&format!(
            "{} {job} ({id}{name}) arrived after {at} s{left}{waited}: {state}{on}{patience}",
            noun(&self.moment.run.plan)
        ))
    }

    /// For a job of several tasks: where each went, and how many nodes had capacity for it alone.
    /// `refusal` is that of its kind.
    fn explain_tasks(
        &self,
        scorer: &Scorer,
        refusal: Option<&Refusal>,
        rivals: usize,
        is_json: bool,
    ) -> String {
        let Moment {
            job,
            record,
            down,
            free_capacities,
            ..
        } = &self.moment;
        let container = &self.moment.problem.container;
        let number = record.job.kind as usize;
        let kind = &self.moment.workload.kinds[number];
        let why = refusal.map(Refusal::to_string);
        let tasks = kind
            .request
            .nodes
            .iter()
            .zip(&kind.demands)
            .enumerate()
            .map(|(task, (own, demand))| {
                let fits = |node: &ContainerId| {
                    !down.contains(node)
                        && scorer.may_run(number, task, *node)
                        && free_capacities[node.index()].fits(demand)
                };
                let node = record
                    .places
                    .get(task)
                    .map(|place| container.name(place.node));
                (
                    &*own.name,
                    node,
                    container.nodes().filter(fits).count() as u64,
                )
            });
        let paths = record.paths.iter().map(|(edge, path)| {
            let edge = &kind.request.edges[*edge];
            let ends = [edge.from, edge.to].map(|task| kind.request.name(task));
            let nodes = path.nodes.iter().map(|node| container.name(*node));
            (ends, nodes.collect_vec())
        });
        let edges = kind.request.edges_with_paths();
        let resources = container.link_resources();
        if is_json {
            let edges = edges.map(|(_, edge)| {
                let amounts = edge.demand.iter().map(|it| *it as f64 / WHOLE as f64);
                let demand: BTreeMap<_, _> = resources
                    .iter()
                    .map(ToString::to_string)
                    .zip(amounts)
                    .collect();
                let [from, to] = [edge.from, edge.to].map(|task| kind.request.name(task));
                json!({"from": from, "to": to, "demand": demand})
            });
            let paths =
                paths.map(|([from, to], path)| json!({"from": from, "to": to, "path": path}));
            let tasks = tasks.map(
                |(task, node, nodes)| json!({"task": task, "node": node, "nodes_with_room": nodes}),
            );
            let tasks = tasks.collect_vec();
            let state = record.state.name();
            return self.json_line(json!({
                "job": job,
                "kind": &*kind.name,
                "state": state,
                "tasks": tasks,
                "edges": edges.collect_vec(),
                "paths": paths.collect_vec(),
                "why": why,
            }));
        }
        let mut table = vec![heads(&["task", "node", "nodes with capacity for it alone"])];
        table.extend(tasks.take(MAX_TASKS).map(|(task, node, nodes)| {
            vec![
                printable(task),
                printable(node.unwrap_or("–")),
                count(nodes),
            ]
        }));
        let paths = paths.map(|([from, to], path)| {
            printable(&format!(
                "  {from} → {to} takes the path {}",
                path.join(" ")
            )) + "\n"
        });
        let mut paths = paths.collect_vec();
        if paths.is_empty() {
            let needs = edges.map(|(_, edge)| container.describe_edge(&kind.request, edge));
            paths.extend(needs.map(|edge| format!("  {} needs a path\n", printable(&edge))));
        }
        let paths = at_most(MAX_TASKS, paths.into_iter(), |_| "  ...\n".to_owned()).concat();
        let whom = if kind.needs_links() || refusal.is_some_and(|it| it.at == record.ended) {
            "it"
        } else {
            "jobs of this kind"
        };
        let why = why.map(|why| format!("  no place for {whom}: {}\n", printable(&why)));
        let more = match kind.demands.len().saturating_sub(MAX_TASKS) {
            0 => String::new(),
            more => format!(
                "  and {} more; `--format json` lists all\n",
                count(more as u64)
            ),
        };
        format!(
            "{}\n{}{more}{paths}{}",
            self.head(),
            aligned(&table, 2),
            self.terms
                .as_ref()
                .map(|terms| terms.text(rivals))
                .or(why)
                .unwrap_or_default()
        )
    }

    /// The best bids, and the nodes that a condition on other jobs ruled out.
    fn explain(
        &self,
        scorer: &Scorer,
        stranded: Option<&Refusal>,
        rivals: usize,
        is_json: bool,
    ) -> String {
        let Moment {
            run,
            workload,
            job,
            record,
            victims,
            problem,
            down,
            free_capacities,
            ..
        } = &self.moment;
        let kind = record.job.kind as usize;
        let kinds = &workload.kinds;
        let container = &problem.container;
        let found = self.moment.bids(scorer);
        let bids = &found.bids;
        let out_of_reach = found.out_of_reach;
        let unwilling = found.unwilling;
        let ruled_out = found.ruled_out.iter();
        let ruled_out = ruled_out
            .map(|(node, key)| (container.name(*node), *key))
            .collect_vec();
        let best = bids.iter().take(rivals).map(|&(node, credits)| {
            let losses = scorer
                .losses(kind, node, &free_capacities[node.index()])
                .into_iter()
                .take(MAX_LOSSES);
            (
                container.name(node),
                credits.to_f64(),
                losses.map(|loss| (loss.jobs, &*kinds[loss.kind as usize].name)),
            )
        });
        let name = &*kinds[kind].name;
        let state = record.state.name();
        let node = record
            .places
            .first()
            .map(|place| container.name(place.node));
        let why = if self.moment.is_orphan {
            let client = self
                .moment
                .run
                .plan
                .clients()
                .map_or("client", |it| it.noun);
            Some(format!(
                "its {client} went down, so nobody looked for another node"
            ))
        } else if let Some(reason) = stranded {
            Some(reason.to_string())
        } else {
            found.refusal.as_ref().map(Refusal::to_string)
        };

        if is_json {
            let bids = best.map(|(node, credits, losses)| {
                let losses = losses
                    .map(|(jobs, kind)| json!({"jobs": jobs, "kind": kind}))
                    .collect_vec();
                json!({"node": node, "credits": credits, "no_room_for": losses})
            });
            let bids = bids.collect_vec();
            let ruled_out: BTreeMap<_, _> = ruled_out.into_iter().collect();
            return self.json_line(json!({
                "job": job,
                "kind": name,
                "state": state,
                "node": node,
                "bids": bids,
                "ruled_out": ruled_out,
                "out_of_reach": out_of_reach,
                "down": down.len(),
                "without_bid": unwilling,
                "preempted": victims, "why": why,
            }));
        }
        let head = self.head();
        // The bids that were really received say more than those that nodes would have made.
        if let Some(terms) = &self.terms {
            return format!("{head}\n{}", terms.text(rivals));
        }
        let named = ruled_out
            .iter()
            .map(|(node, condition)| format!("{} (`{condition}`)", printable(node)));
        let named = at_most(rivals, named, |_| "...".to_owned()).join(", ");
        let ruled_out = only_if(
            !ruled_out.is_empty(),
            format!("  ruled out by where other jobs run: {named}\n"),
        );
        let far = format!(
            "  with capacity, but out of reach: {}\n",
            counted(out_of_reach as u64, "node")
        );
        let gone = format!(
            "  down at that time: {}\n",
            counted(down.len() as u64, "node")
        );
        let cause = match scorer.scoring().bidders() {
            Some(_) => "its bidder has declined such a job",
            None => "`credits` gives no bid",
        };
        let kept = format!(
            "  with capacity, but {cause}: {}\n",
            counted(unwilling as u64, "node")
        );
        let named = at_most(rivals, victims.iter().map(u32::to_string), |_| {
            "...".to_owned()
        })
        .join(", ");
        let jobs = if victims.len() == 1 { "job" } else { "jobs" };
        let took = format!("  It preempted {jobs} {named}, whose capacity counts as free here.\n");
        let ruled_out = ruled_out
            + &only_if(out_of_reach > 0, far)
            + &only_if(!down.is_empty(), gone)
            + &only_if(unwilling > 0, kept)
            + &only_if(!victims.is_empty(), took);
        if let Some(reason) = stranded {
            return format!("{head}\n  {}\n", printable(&reason.to_string()));
        }
        if self.moment.is_settled {
            return format!(
                "{head}\n  it ran there from the start (`running`), so no node had to bid\n"
            );
        }
        let when = if self.moment.still_waits {
            " at the end of the run"
        } else {
            ""
        };
        if bids.is_empty() && node.is_some() {
            return format!(
                "{head}\n  at its start, no node would have bid any more; it was placed a little \
                 earlier\n{ruled_out}"
            );
        }
        if bids.is_empty() {
            let why = why
                .map(|why| format!(": {}", printable(&why)))
                .unwrap_or_default();
            return format!("{head}\n  no node bid{when}{why}\n{ruled_out}");
        }
        // What bidders of one's own have bid cannot be found out afterwards.
        let number = scorer.scoring().bidders().map_or("bid", |_| "credits");
        let mut table = vec![heads(&["node", number, "jobs that then no longer fit"])];
        table.extend(best.map(|(node, credits, losses)| {
            let losses = losses
                .map(|(jobs, kind)| format!("{jobs} × {}", printable(kind)))
                .join("; ");
            let losses = if losses.is_empty() {
                "none".to_owned()
            } else {
                losses
            };
            vec![printable(node), format!("{credits:.6}"), losses]
        }));
        if !matches!(workload.rule, Rule::Learned(_)) {
            for row in &mut table {
                row.truncate(2);
            }
        }
        let nodes = counted(bids.len() as u64, "node");
        let is_known = found.is_reach_known;
        let have_all_bid = is_known && victims.is_empty() && self.deadline.is_none();
        let verb = if node.is_some() && have_all_bid {
            "bid"
        } else {
            "had capacity"
        };
        let own = bids.iter().find(|(node, _)| {
            record
                .places
                .first()
                .is_some_and(|place| place.node == *node)
        });
        let is_outbid = node.is_some() && own.is_none_or(|(_, credits)| *credits < bids[0].1);
        let why = match (node, workload.when_full) {
            (Some(_), _) if !is_outbid => "",
            _ if self.deadline.as_ref().is_some_and(|it| !it.late.is_empty()) => {
                "  Only the bids that met the deadline were compared.\n"
            }
            (Some(_), WhenFull::Backfill) => {
                "  Better nodes may have been kept for the first job that waited.\n"
            }
            (Some(_), _) => {
                "  These bids are those at its start. When it was placed, the free capacity of \
                 nodes was different, or not all were compared.\n"
            }
            (None, WhenFull::Wait | WhenFull::Backfill)
                if run.protocol.is_oracle && !workload.overtaking =>
            {
                "  Jobs are served first come, first served, so an earlier one may have blocked \
                 it.\n"
            }
            (None, _) if run.protocol.has_servers() => {
                "  The scheduler may not have heard of the job, or may have assigned this capacity \
                 already.\n"
            }
            (None, _) if !is_known && !run.protocol.is_oracle => {
                "  Another job may have taken this capacity first, or these nodes were out of \
                 `reach`, or their bids were lost.\n"
            }
            (None, _) => "",
        };
        format!(
            "{head}\n  {nodes} {verb}{when}; the best:\n{}{ruled_out}{why}",
            aligned(&table, 1)
        )
    }
}
