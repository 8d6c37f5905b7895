//! Compares strategies and the exact solver with a brute force that shares nothing with them, not
//! even the model: problems are made here, written as scenarios, and judged here by the rules of
//! `docs/reference/rules.md`.
//!
//! `HUDDLE_FIRST` and `HUDDLE_INSTANCES` choose a range of seeds. A problem that fails is shrunk,
//! and printed as a scenario.

mod judge;
mod network;
mod problem;
mod yaml;

use std::ops::Range;

use huddle_sim::facets::market::{Limit, Payments};
use huddle_sim::model::{ContainerId, Credits, Gap, Stitching};
use huddle_sim::outcome::Verdict;
use huddle_sim::record::Summary;
use huddle_sim::solver::{Limits, by_name};
use itertools::Itertools;

use crate::support::{cases, from_environment, outcome, plan_of_text, summed_up};
use judge::Value;
use network::Paths;
use problem::{Necessity, Problem};

/// Who places the tasks of a problem.
#[derive(Clone, Copy, Debug)]
enum Contender {
    /// A strategy, given the tasks as a request.
    Strategy(&'static str),
    /// The strategy `ascending`, whose messages are lost and reordered, and whose holders pay.
    Auction,
    /// A solver, given the same request.
    Solver(&'static str),
    /// The strategy `central`, given the tasks as one job.
    Scheduler,
}

impl Contender {
    fn scenario(self, problem: &Problem) -> String {
        match self {
            Self::Strategy(name) => yaml::request(problem, name),
            Self::Auction => {
                let network = "network: {loss: 0.2, reordering: {share: 0.3, delay: 30ms}, ";
                yaml::request(problem, "ascending, payment: price").replace("network: {", network)
            }
            Self::Solver(_) => yaml::request(problem, "coalition"),
            Self::Scheduler => yaml::job(problem),
        }
    }

    /// The host of each task, and the welfare that is reported for that, if any.
    fn place(self, problem: &Problem) -> Result<(Vec<Option<usize>>, Option<Credits>), String> {
        let plan = plan_of_text("random", &self.scenario(problem));
        match self {
            Self::Strategy(_) | Self::Auction => {
                let outcome = outcome(&plan, None);
                let found = &outcome.request().components[0];
                if outcome.verdict != Verdict::Converged || found.agreement != Some(1.0) {
                    return Err("the nodes do not agree".to_owned());
                }
                let hosts = hosts_of(problem, &found.stitching)?;
                if matches!(self, Self::Auction) {
                    check_payments(problem, &hosts, &summed_up(&plan, &outcome))?;
                    if outcome.request().gap != Some(Gap::default()) {
                        return Err("the optimum is not proven".to_owned());
                    }
                }
                Ok((hosts, Some(found.welfare)))
            }
            Self::Solver(name) => {
                let solver = by_name(name).expect("there is such a solver");
                let solved = solver.solve(&plan.instance, 0, Limits::NONE);
                Ok((
                    hosts_of(problem, solved.stitching())?,
                    Some(solved.welfare()),
                ))
            }
            Self::Scheduler => {
                let outcome = outcome(&plan, None);
                let places = &outcome.jobs().jobs[0].places;
                let host = |task: usize| Some(places.get(task)?.node.index());
                Ok(((0..problem.tasks.len()).map(host).collect(), None))
            }
        }
    }

    /// Checks that the contender finds a valid placement of the best value.
    fn check(self, problem: &Problem, best: Value) -> Result<(), String> {
        let (hosts, reported) = self.place(problem)?;
        let Some(value) = problem.value(&hosts) else {
            return Err(format!("{hosts:?} is not valid"));
        };
        if value != best {
            return Err(format!("{hosts:?} has {value:?}, but the best is {best:?}"));
        }
        if reported.is_some_and(|welfare| welfare.to_f64() != value.welfare as f64) {
            return Err(format!("{hosts:?} has {value:?}, not {reported:?}"));
        }
        for (position, task) in problem.tasks.iter().enumerate() {
            let mut without = hosts.clone();
            let is_stitched = without[position].take().is_some();
            if is_stitched
                && task.necessity == Necessity::Optional
                && task.reserve.is_none()
                && problem.value(&without) == Some(value)
            {
                return Err(format!("in {hosts:?}, t{position} adds nothing"));
            }
        }
        Ok(())
    }

    /// What is wrong with the smallest problem that is found by simplifying one that fails.
    fn shrink(self, mut problem: Problem, mut error: String) -> String {
        let failure = |simpler: Problem| {
            let error = self.check(&simpler, simpler.best()).err()?;
            Some((simpler, error))
        };
        while let Some(simpler) = problem.simplifications().into_iter().find_map(failure) {
            (problem, error) = simpler;
        }
        format!("{self:?}: {error}\n{}", self.scenario(&problem))
    }
}

/// Fails unless each holder's standing bids lie between its opening bids and its values, and its
/// payment between that of VCG and these bids.
fn check_payments(
    problem: &Problem,
    hosts: &[Option<usize>],
    summary: &Summary,
) -> Result<(), String> {
    let payments: Payments = summary.sections.get().expect("a rule is set");
    for host in hosts.iter().flatten().unique() {
        let mut accounts = payments.payments.iter();
        let Some(account) = accounts.find(|it| it.node == format!("h{host}")) else {
            return Err(format!("h{host} has no payment: {:?}", summary.warnings));
        };
        let mut opening = 0;
        let mut value = 0;
        for position in hosts.iter().positions(|it| *it == Some(*host)) {
            let task = &problem.tasks[position];
            let own = problem.bid(task, *host).ok_or("a holder cannot bid")?;
            opening += own.min(task.reserve.unwrap_or(0));
            value += own;
        }
        if !(opening as f64..=value as f64).contains(&account.bid) {
            return Err(format!("{account:?} bids not within {opening} and {value}"));
        }
        // These limits would hide a price above the bid.
        let is_hidden = matches!(
            account.limit,
            Some(Limit::NotOptimal | Limit::PriceAboveBid)
        );
        if is_hidden || account.payment > account.bid {
            return Err(format!("{account:?} is asked for more than its bid"));
        }
        if account.payment < 0.0 && !has_negative_bids(problem) {
            return Err(format!("{account:?} is paid, although no bid is negative"));
        }

        let with = problem.value(hosts).ok_or("the placement is not valid")?;
        let without = problem.best_without(Some(*host));
        // VCG compares welfares only if as many tasks are placed.
        if (with.required, with.non_optional) == (without.required, without.non_optional) {
            let vcg = value - (with.welfare - without.welfare);
            if account.limit == Some(Limit::Pivotal) || account.payment < vcg as f64 {
                return Err(format!("{account:?} does not pay at least {vcg}"));
            }
        }
    }
    Ok(())
}

/// Whether any standing bid opens below 0.
fn has_negative_bids(problem: &Problem) -> bool {
    let mut pairs = problem
        .tasks
        .iter()
        .cartesian_product(0..problem.hosts.len());
    pairs.any(|(task, host)| {
        let bid = problem.bid(task, host);
        bid.is_some_and(|bid| bid.min(task.reserve.unwrap_or(0)) < 0)
    })
}

/// The host of each task in a stitching. Fails unless its paths are the cheapest for these hosts.
fn hosts_of(problem: &Problem, stitching: &Stitching) -> Result<Vec<Option<usize>>, String> {
    let entries = stitching.entries().iter();
    let hosts = entries.map(|it| it.map(ContainerId::index)).collect_vec();
    let Some(network) = &problem.network else {
        return Ok(hosts);
    };
    let mut paths = Paths::new();
    for (flow, path) in stitching.paths() {
        paths.insert(*flow, path.links.iter().map(|link| link.index()).collect());
    }
    match (network.cost_of(&hosts, &paths), network.least_cost(&hosts)) {
        (None, _) => Err(format!("{paths:?} are no valid paths for {hosts:?}")),
        (cost, least) if cost != least => Err(format!("{paths:?} cost {cost:?}, not {least:?}")),
        _ => Ok(hosts),
    }
}

/// Judges the problems of some seeds. Panics with the first few failures.
fn judge_all(seeds: Range<u64>, problem_of: fn(u64) -> Problem, contenders: &[Contender]) {
    const MAX_SHOWN: usize = 3;
    let mut failures = Vec::new();
    let mut complete = 0;
    for seed in seeds.clone() {
        let problem = problem_of(seed);
        let best = problem.best();
        complete += u64::from(best.non_optional == problem.non_optional());
        for contender in contenders {
            if let Err(mut error) = contender.check(&problem, best) {
                if failures.len() < MAX_SHOWN {
                    error = contender.shrink(problem.clone(), error);
                }
                failures.push(format!("HUDDLE_FIRST={seed}: {error}"));
            }
        }
    }
    assert!(
        failures.is_empty(),
        "{} failures:\n{}",
        failures.len(),
        failures.iter().take(MAX_SHOWN).join("\n")
    );
    let all = seeds.end - seeds.start;
    println!("{all} problems, {complete} of them with a complete placement");
    let is_mixed = (all / 5..all * 4 / 5).contains(&complete);
    assert!(is_mixed || all < 100, "{complete} of {all} are complete");
}

fn seeds(count: u64) -> Range<u64> {
    let first = from_environment("HUDDLE_FIRST", 0);
    first..first + cases("HUDDLE_INSTANCES", count)
}

const OF_REQUESTS: [Contender; 3] = [
    Contender::Solver("exact"),
    Contender::Strategy("coalition"),
    Contender::Strategy("contract_net"),
];

#[test]
fn random_requests_are_stitched_as_well_as_brute_force_can() {
    judge_all(seeds(500), Problem::request, &OF_REQUESTS);
}

#[test]
fn random_requests_with_paths_are_stitched_as_well_as_brute_force_can() {
    judge_all(seeds(500), Problem::with_paths, &OF_REQUESTS);
}

#[test]
fn an_english_auction_ends_as_well_as_brute_force_can_and_nobody_pays_more_than_its_value() {
    judge_all(seeds(2_000), Problem::with_reserves, &[Contender::Auction]);
}

/// In this problem, two optional nodes share one violation of a soft `same`, and only one of them
/// bids as much as that costs.
#[test]
fn optional_nodes_that_only_pay_for_their_violation_are_left_out() {
    judge_all(3094..3095, Problem::request, &OF_REQUESTS);
}

#[test]
fn random_jobs_are_placed_as_well_as_brute_force_can() {
    judge_all(seeds(500), Problem::job, &[Contender::Scheduler]);
}

#[test]
#[should_panic(expected = "but the best is")]
fn a_greedy_solver_does_not_pass() {
    judge_all(0..20, Problem::request, &[Contender::Solver("greedy")]);
}

#[test]
#[ignore = "takes minutes; run by `just brute-force`"]
fn on_10_000_requests_and_10_000_jobs_brute_force_finds_nothing_better() {
    judge_all(seeds(10_000), Problem::request, &OF_REQUESTS);
    judge_all(seeds(10_000), Problem::job, &[Contender::Scheduler]);
}

#[test]
#[ignore = "takes minutes; run by `just brute-force`"]
fn on_5_000_requests_with_paths_brute_force_finds_nothing_better() {
    judge_all(seeds(5_000), Problem::with_paths, &OF_REQUESTS);
}
