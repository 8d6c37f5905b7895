//! Says in one sentence why a request node has no holder, for the screen and the page of a run, and for
//! `huddle explain`.

mod cause;
mod undone;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use huddle_problem::model::route::RouteObjective;
use huddle_problem::model::{
    Bid, ContainerId, Credits, Enforce, Instance, Necessity, RequestId, Tender,
};
use huddle_problem::outcome::Verdict;
use huddle_problem::plan::Transport;
use huddle_problem::wording::{count, counted, list};
use huddle_record::Summary;
use itertools::Itertools;

use self::cause::Cause;
use super::reserve::Reserves;
use super::{RuledOut, obstacle, rule_out};
use crate::views::summary::names;

/// Reasons are recorded for as many request nodes as have this many pairs with container nodes.
const MAX_PAIRS: usize = 200_000;

/// So many are recorded in any case.
const MIN_RECORDED: usize = 20;

/// A sentence names at most this many other request nodes.
const MAX_NAMED: usize = 4;

/// Finds the reasons for the unstitched request nodes of one run.
pub struct Unstitched<'a> {
    problem: Cow<'a, Instance>,
    /// `None` if nodes bid their credits.
    as_bid: Option<Tender>,
    reserves: Reserves,
    /// The request nodes by their names.
    ids: BTreeMap<Arc<str>, RequestId>,
    stitched: BTreeSet<RequestId>,
    /// What is proven to keep request nodes out that depend on others.
    causes: OnceLock<BTreeMap<RequestId, Arc<Cause>>>,
    /// The route of each robot that has one, by its name.
    routes: BTreeMap<&'a str, Vec<RequestId>>,
    /// What has ended the search early. Conditions need not be the reason then.
    cut_short: Option<&'static str>,
}

impl<'a> Unstitched<'a> {
    /// For the run with this summary, and the problem as it was at its end.
    pub fn new(problem: &'a Instance, summary: &'a Summary) -> Self {
        Self::of(Cow::Borrowed(problem), summary)
    }

    pub(super) fn of(problem: Cow<'a, Instance>, summary: &'a Summary) -> Self {
        let request = summary.request();
        let at_limit = request.decision_budget_exhausted || request.retention_capped;
        let is_converged = summary.verdict == Verdict::Converged.name();
        let is_raw = summary.transport.as_deref() == Some(Transport::Raw.name());
        let had_faults = summary.messages_lost > 0 || !summary.disruptions.is_empty();
        let cut_short = if is_converged && is_raw && had_faults {
            Some("the raw transport did not make up for lost messages, faults or changes")
        } else if is_converged {
            at_limit.then_some("the search ended at a limit")
        } else if request.agreement.is_none_or(|share| share == 1.0) {
            Some("the run was cut short")
        } else {
            Some("the nodes had not agreed when the run ended")
        };
        let requested = problem.request.requested();
        let name = |id: RequestId| Arc::clone(&problem.request.nodes[id.index()].name);
        let ids: BTreeMap<_, _> = requested.map(|id| (name(id), id)).collect();
        let stitched = request
            .stitching
            .keys()
            .filter_map(|name| ids.get(name.as_str()));
        let routes = request.routes.iter().flatten().map(|(robot, tasks)| {
            let tasks = tasks
                .iter()
                .filter_map(|task| ids.get(task.as_str()).copied());
            (robot.as_str(), tasks.collect())
        });
        Self {
            as_bid: obstacle::as_bid(&problem, summary.bid_formula().map(Bid::Formula).as_ref()),
            reserves: Reserves::of(&problem),
            routes: routes.collect(),
            stitched: stitched.copied().collect(),
            causes: OnceLock::new(),
            ids,
            problem,
            cut_short,
        }
    }

    /// The reasons for the request nodes with these names; of very many, for the first.
    pub fn recorded(&self, names: &[String]) -> BTreeMap<String, String> {
        let most = MIN_RECORDED.max(MAX_PAIRS / self.problem.container.len().max(1));
        let why = |name: &String| Some((name.clone(), self.why(*self.ids.get(name.as_str())?)));
        names.iter().take(most).filter_map(why).collect()
    }

    /// The tender on which nodes have acted.
    pub fn as_bid(&self) -> &Tender {
        self.as_bid.as_ref().unwrap_or(&self.problem.tender)
    }

    /// How many container nodes could hold a request node, and what rules out the others.
    pub fn why(&self, request: RequestId) -> String {
        let problem = &*self.problem;
        let components = problem.container.components();
        let live = components.iter().flatten().copied().collect_vec();
        if live.is_empty() {
            return "no container node is there to hold it".to_owned();
        }
        if let Some(why) = self.reserves.missed(problem, self.as_bid(), request) {
            return why;
        }
        let nodes = |nodes: &[_]| counted(nodes.len() as u64, "container node");
        let (bidders, ruled_out) =
            rule_out(problem, self.as_bid.as_ref(), live.iter().copied(), request);
        if bidders.is_empty() {
            return format!("0 of {} can hold it: {}", nodes(&live), tally(&ruled_out));
        }
        let gains = |node: &ContainerId| {
            let credits = problem.base_credits(*node, request);
            credits.is_ok_and(|credits| credits > Credits::ZERO)
        };
        let is_optional = problem.request.nodes[request.index()].necessity == Necessity::Optional;
        let counts_credits = problem.route_objective() == RouteObjective::Reward;
        let has_reserve = problem.request.reserve(request).is_some();
        if is_optional && !has_reserve && counts_credits && !bidders.iter().any(gains) {
            return format!("{} could hold it, but not at a gain", nodes(&bidders));
        }
        // A robot bids on a task whether or not it can get there.
        let bidders = match problem.routes {
            Some(_) => match self.able_alone(&bidders, request) {
                Ok(able) => able,
                Err(why) => return why,
            },
            None => bidders,
        };
        if let Some(cause) = self.proven_cause(request) {
            let others = cause.group.iter().copied().filter(|it| *it != request);
            let tie = match cause.group.len() {
                1 => String::new(),
                _ => format!("it needs {}, and ", some_names(problem, others)),
            };
            return format!(
                "{} could hold it alone, but {tie}{}",
                nodes(&bidders),
                cause.words
            );
        }
        let why = match (self.cut_short, self.limits_on(request).as_slice()) {
            (Some(reason), _) => format!("; {reason}"),
            _ if problem.routes.is_some() => return self.why_undone(&bidders, request),
            (None, []) => ", but none took it".to_owned(),
            (None, limits) => format!(
                ", but none took it together with others under {}",
                list(limits)
            ),
        };
        format!("{} could hold it alone{why}", nodes(&bidders))
    }

    /// What keeps out a request node and those that are stitched only with it, if that is known.
    pub(super) fn cause(&self, request: RequestId) -> Option<String> {
        let missed = self.reserves.missed(&self.problem, self.as_bid(), request);
        missed.or_else(|| Some(self.proven_cause(request)?.words.clone()))
    }

    /// What can keep a node from holding a request node together with others.
    fn limits_on(&self, request: RequestId) -> Vec<String> {
        let problem = &*self.problem;
        let binding = problem.composition_conditions().filter(|(_, condition)| {
            condition.enforce == Enforce::Hard && condition.nodes.contains(&request)
        });
        let binding =
            binding.map(|(position, _)| format!("`{}`", problem.describe_condition(position)));
        let mut limits = binding.dedup().collect_vec();
        if problem.capacity.is_some() {
            limits.push("`capacity`".to_owned());
        }
        if !problem.request.nodes[request.index()].demand.is_zero() {
            limits.push("`resources`".to_owned());
        }
        let mut edges = problem.request.edges_with_paths();
        if edges.any(|(_, edge)| edge.from == request || edge.to == request) {
            limits.push("the demands and limits of its edges".to_owned());
        }
        limits.extend(self.reserves.in_words(request));
        limits
    }
}

/// How many container nodes each reason rules out.
fn tally(ruled_out: &[RuledOut]) -> String {
    let each = |one: &RuledOut| format!("{} {}", count(one.nodes as u64), one.reason);
    ruled_out.iter().map(each).join(", ")
}

/// The names of a few request nodes, and the number of the others.
pub fn some_names(problem: &Instance, requests: impl Iterator<Item = RequestId>) -> String {
    let mut names = names(problem, requests);
    if names.len() > MAX_NAMED {
        let more = names.drain(MAX_NAMED - 1..).len();
        names.push(format!("{} more", count(more as u64)));
    }
    list(&names)
}

#[cfg(test)]
mod tests {
    use crate::Registry;
    use huddle_scenario::{Overrides, load_text};

    use super::*;

    const TWO_ISLANDS: &str = "\
version: 1
name: islands
container:
  nodes: {A: {type: a, rank: 1, group: g}, B: {type: a, group: g}, C: {type: b}}
  edges: [[A, B]]
request: {nodes: {high: {type: t}, far: {type: u}, x: {type: t}, y: {type: t}}}
mapping: {t: a, u: b}
conditions:
  - gt: {node: high, attribute: rank, value: 2}
  - diff: {nodes: [x, y]}
  - share: {nodes: [x, y], attribute: group}
";

    const TWO_LONE_ROBOTS: &str = "\
version: 1
name: robots
container:
  nodes: {A: {type: a, x: 0, y: 0, speed: 2}, B: {type: a, x: 50, y: 0, speed: 2}}
  range: 10
request:
  nodes:
    by_b: {type: t, x: 52, y: 0, latest: 5s}
    late: {type: t, x: 25, y: 0, latest: 5s}
    far: {type: t, x: 0, y: 600}
mapping: {t: a}
routes: {discount: 0.95}
bidding: {strategy: cbba}
";

    fn why(request: &str, is_cut_short: bool) -> String {
        why_in(TWO_ISLANDS, request, is_cut_short)
    }

    fn why_in(scenario: &str, request: &str, is_cut_short: bool) -> String {
        why_beside(scenario, request, is_cut_short, &[])
    }

    /// The reason if the robot `A` has this route.
    fn why_beside(scenario: &str, request: &str, is_cut_short: bool, route: &[&str]) -> String {
        let specs = Registry::default().specs();
        let plan = load_text(scenario, "a.yaml".as_ref(), &Overrides::default(), &specs).unwrap();
        let mut summary = Summary {
            verdict: Verdict::Converged.name().to_owned(),
            ..Summary::default()
        };
        let route = route.iter().map(ToString::to_string).collect();
        summary.request_mut().routes = Some([("A".to_owned(), route)].into());
        summary.request_mut().decision_budget_exhausted = is_cut_short;
        Unstitched::new(&plan.instance, &summary).why(plan.instance.request.find(request).unwrap())
    }

    #[test]
    fn a_robot_that_could_do_a_task_alone_says_what_its_route_has_against_it() {
        // The two tasks are 10 s away from the robot, in opposite directions.
        let why = |task: &str, rest: &str| {
            let scenario = format!(
                "version: 1
name: line
container: {{nodes: {{A: {{type: a, x: 0, y: 0, speed: 1}}}}}}
request: {{nodes: {{east: {{type: t, x: 10, y: 0{task}}}, west: {{type: t, x: -10, y: 0{task}}}}}}}
mapping: {{t: a}}
bidding: {{strategy: cbba}}
{rest}"
            );
            let why = why_beside(&scenario, "west", false, &["east"]);
            why.split_once(": 1 ").unwrap().1.to_owned()
        };
        let routes = "routes: {discount: 0.99}";
        assert_eq!(why("", routes), "could add it at a gain");
        assert_eq!(
            why(", latest: 29s", routes),
            "would be late for a task; it takes no time, and may start from 0 s to 29 s"
        );
        assert_eq!(
            why("", &format!("{routes}\ncapacity: 1")),
            "with no free capacity"
        );
        let short = "routes: {discount: 0.99, max_length: 29}";
        assert_eq!(why("", short), "would exceed `max_length`");
    }

    #[test]
    fn reasons_are_counted_if_no_node_can_hold_it() {
        let why = why("high", false);
        assert!(
            why.starts_with("0 of 3 container nodes can hold it: "),
            "{why}"
        );
        assert!(
            why.contains("1 rank not above 2") && why.contains("1 no `rank`"),
            "{why}"
        );
    }

    #[test]
    fn the_robots_of_all_components_count() {
        let why = |task| why_in(TWO_LONE_ROBOTS, task, false);
        assert!(why("by_b").starts_with("1 robot could do it alone, but none added"));
        assert!(why("late").starts_with("no robot can reach it in time"));
    }

    #[test]
    fn a_worth_that_rounds_to_zero_is_named() {
        let why = why_in(TWO_LONE_ROBOTS, "far", false);
        assert!(why.contains("rounds to 0 credits"), "{why}");
    }

    #[test]
    fn conditions_with_other_request_nodes_are_named() {
        let named = "2 container nodes could hold it alone, but none took it together with others \
                     under `diff` and `share group`";
        assert_eq!(why("x", false), named);
        assert_eq!(
            why("x", true),
            "2 container nodes could hold it alone; the search ended at a limit"
        );
    }
}
