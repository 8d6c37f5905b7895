//! Markets of jobs on the command line. A judge that reads only the tables and events of random runs
//! confirms every payment, the welfare, and the utility of every node.

use std::collections::{BTreeMap, BTreeSet};

use huddle_sim::random::{Purpose, below, draw};
use itertools::Itertools;

use crate::place::Place;

const MARKET: &str = "version: 1
name: it
container:
  nodes: {A: {cpu: 2, cost: 1}, B: {cpu: 2, cost: 2}, C: {cpu: 2, cost: 4}}
  edges: [[A, B], [B, C]]
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 2}, worth: 6}}
  arrivals: {interval: 5s}
  until: {jobs: 3}
credits: -cost * demand.cpu
bidding: {strategy: contract_net, payment: vcg}
";

type Row = BTreeMap<String, String>;

fn table(place: &Place, name: &str) -> Vec<Row> {
    let folder = std::fs::read_dir(place.path("output/it")).unwrap();
    let runs = folder.map(|it| it.unwrap().path()).filter(|it| it.is_dir());
    let path = runs.exactly_one().unwrap().join(name);
    match csv::Reader::from_path(path) {
        Ok(table) => table.into_deserialize().map(Result::unwrap).collect(),
        Err(_) => Vec::new(),
    }
}

fn optional(row: &Row, column: &str) -> Option<f64> {
    row[column].parse().ok()
}

fn number(row: &Row, column: &str) -> f64 {
    optional(row, column).unwrap_or_else(|| panic!("no {column} in {row:?}"))
}

#[track_caller]
fn assert_near(found: f64, expected: f64, what: &str) {
    assert!(
        (found - expected).abs() < 2e-4,
        "{what}: {found}, expected {expected}"
    );
}

/// A random market with faults.
struct Case {
    text: String,
    costs: Vec<f64>,
    is_vcg: bool,
    is_per_second: bool,
    limit_ms: f64,
}

/// How many jobs arrive in it.
const JOBS: usize = 30;

impl Case {
    fn new(seed: u64) -> Self {
        let mut thrown = 0;
        let mut dice = |bound: u64| {
            thrown += 1;
            below(bound, draw(seed, Purpose::Sampling, thrown, 0))
        };
        let nodes = 4 + dice(4);
        let costs = (0..nodes)
            .map(|_| 1.0 + dice(12) as f64 / 4.0)
            .collect_vec();
        let strategy = [
            "central",
            "{central: {at: n-0, not_ready_after: 15, evict_after: 1}}",
            "{contract_net: {reach: 1, lease: 4}}",
            "{contract_net: {reach: 3, lease: 4}}",
        ][dice(4) as usize];
        let lifetime = "lifetime: {uniform: [5s, 70s]}";
        let mut kinds = format!(
            "small: {{demand: {{cpu: 1}}, worth: {{uniform: [1, 6]}}, {lifetime}}}, \
             free: {{demand: {{cpu: 2}}, {lifetime}}}, \
             urgent: {{demand: {{cpu: 3}}, priority: 1, worth: {{uniform: [4, 14]}}, {lifetime}}}, \
             mining: {{demand: {{cpu: 4}}, weight: 0.3, worth: 2, {lifetime}}}, \
             service: {{demand: {{cpu: 1}}, weight: 0.3, worth: 4}}"
        );
        if !strategy.contains("at:") {
            kinds += &format!(
                ", pair: {{demand: {{cpu: 1}}, replicas: 2, together: true, where: [{{diff: {{}}}}], \
                 worth: {{uniform: [2, 9]}}, {lifetime}}}"
            );
        }
        let mut events = Vec::new();
        for _ in 0..=dice(3) {
            let what = match dice(4) {
                0 => format!("crash: n-{}", 1 + dice(nodes - 1)),
                1 => format!("crash: n-{}, memory: true", dice(nodes)),
                _ => format!("partition: n-{}", dice(nodes)),
            };
            // Events follow each other, and the last one may never end.
            let at = 5 + 45 * events.len() as u64 + dice(5);
            events.push(format!("{{at: {at}s, lasts: {}s, {what}}}", 5 + dice(35)));
        }
        let (is_vcg, is_per_second) = (dice(3) > 0, dice(2) == 0);
        let limit_s = [40, 400][dice(3).min(1) as usize];
        let text = format!(
            "version: 1
name: it
container:
  pools: {{n: {{count: {nodes}, cpu: 4}}}}
  generate: {{topology: {}}}
  attributes: {{cost: {{cycle: {costs:?}}}}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{{kinds}}}
  arrivals: {{rate: 0.3}}
  until: {{jobs: {JOBS}}}
  when_full: {}
credits: -cost * demand.cpu + 9 * max(demand.cpu - 3, 0)
bidding: {{strategy: {strategy}, bid: '{}', payment: {}, per: {}}}
network: {{latency: {{uniform: [1ms, 40ms]}}, loss: {}}}
events: [{}]
run: {{seed: {seed}, until: {{time: {limit_s}s}}}}
",
            ["ring", "complete"][dice(2) as usize],
            ["refuse", "wait"][dice(2) as usize],
            ["credits", "credits * (2 - free.cpu / cpu)"][dice(2) as usize],
            if is_vcg { "vcg" } else { "first_price" },
            if is_per_second { "second" } else { "job" },
            [0.0, 0.05, 0.2][dice(3) as usize],
            events.join(", "),
        );
        Self {
            text,
            costs,
            is_vcg,
            is_per_second,
            limit_ms: f64::from(limit_s) * 1e3,
        }
    }

    /// What the winners of a placement must pay, by node, from the bids alone. `reserve` is the lowest
    /// sum that the owner accepts.
    fn payments(&self, winners: &[&Row], bids: &[&Row], reserve: Option<f64>) -> Vec<f64> {
        let bid_of =
            |node: &String| number(bids.iter().find(|it| it["node"] == *node).unwrap(), "bid");
        let own = winners.iter().map(|it| bid_of(&it["node"])).collect_vec();
        let sum: f64 = own.iter().sum();
        let best_without = |node: Option<&String>| {
            let others = bids.iter().filter(|it| Some(&it["node"]) != node);
            let sums = others
                .combinations(winners.len())
                .map(|all| all.iter().map(|it| number(it, "bid")).sum::<f64>());
            sums.chain(reserve).reduce(f64::max)
        };
        if bids.iter().all(|it| it["preempts"] == "false") {
            assert_near(sum, best_without(None).unwrap(), "the best bids");
        }
        assert!(reserve.is_none_or(|reserve| sum >= reserve));
        let gain = |winner: &&Row| match best_without(Some(&winner["node"])) {
            Some(rival) if self.is_vcg => (sum - rival).max(0.0),
            _ => 0.0,
        };
        let gains = winners.iter().map(gain).collect_vec();
        let all: f64 = gains.iter().sum();
        let factor = reserve
            .filter(|_| all > 0.0)
            .map_or(1.0, |it| ((sum - it) / all).min(1.0));
        own.iter()
            .zip(gains)
            .map(|(bid, gain)| bid - factor * gain)
            .collect()
    }

    /// How often each placement of a job counts. Each is given by its start and its end.
    fn counts(&self, job: &Row, stays: &[(f64, f64)], end_ms: f64) -> Vec<f64> {
        let finished = optional(job, "ended_ms").filter(|_| job["state"] == "finished");
        let end_ms = finished.unwrap_or(end_ms);
        if !self.is_per_second {
            let pays = stays.iter().position(|(_, until)| match finished {
                Some(at) => (until - at).abs() < 1e-6,
                None => until.is_infinite(),
            });
            return (0..stays.len())
                .map(|it| f64::from(Some(it) == pays))
                .collect();
        }
        let moments = stays.iter().flat_map(|(from, until)| [*from, *until]);
        let moments = moments.map(|at| at.min(end_ms)).sorted_by(f64::total_cmp);
        let mut seconds = vec![0.0; stays.len()];
        for (from, until) in moments.tuple_windows() {
            if let Some(oldest) = stays.iter().position(|it| it.0 <= from && until <= it.1) {
                seconds[oldest] += (until - from) / 1e3;
            }
        }
        seconds
    }
}

/// How many times an amount counts, and from when until when it accrues.
#[derive(Clone, Copy, Default)]
struct Accrual(f64, (f64, f64));

impl Accrual {
    /// How many times it counts up to a moment.
    fn until(self, at: f64) -> f64 {
        let Self(times, (from, until)) = self;
        if from == until {
            return times * f64::from(from < at);
        }
        times * ((at - from) / (until - from)).clamp(0.0, 1.0)
    }
}

impl Case {
    /// What a task is truly worth to a node.
    fn value(&self, job: &Row, node: &str) -> f64 {
        let cost = self.costs[node[2..].parse::<usize>().unwrap()];
        match job["kind"].as_str() {
            "free" => -2.0 * cost,
            "urgent" => -3.0 * cost,
            "mining" => 9.0 - 4.0 * cost,
            _ => -cost,
        }
    }

    /// For each placement of a job, how its costs count, and how the worth and positive credits do.
    fn accruals(&self, job: &Row, stays: &[(f64, f64)], end_ms: f64) -> Vec<[Accrual; 2]> {
        let lifetime = optional(job, "lifetime_ms");
        let has_finished = |(from, until): &(f64, f64)| {
            lifetime.is_some_and(|lifetime| until.is_finite() && until - from > lifetime - 1e-6)
        };
        let still_runs = || stays.iter().position(|(_, until)| until.is_infinite());
        let earner = stays.iter().position(has_finished).or_else(still_runs);
        let mut served_until = 0.0_f64;
        let mut accruals = Vec::new();
        for (position, &(from, until)) in stays.iter().enumerate() {
            let until = until
                .min(end_ms)
                .min(from + lifetime.unwrap_or(f64::INFINITY));
            let earns = earner == Some(position);
            let costs = match lifetime {
                _ if self.is_per_second => Accrual((until - from) / 1e3, (from, until)),
                Some(lifetime) if earns => Accrual(1.0, (from, from + lifetime)),
                Some(lifetime) => Accrual((until - from) / lifetime, (from, until)),
                None => Accrual(1.0, (from, until)),
            };
            let earnings = if self.is_per_second && lifetime.is_none() {
                let since = served_until.clamp(from, until);
                served_until = served_until.max(until);
                Accrual((until - since) / 1e3, (since, until))
            } else if earns {
                costs
            } else {
                Accrual::default()
            };
            accruals.push([costs, earnings]);
        }
        accruals
    }
}

/// What a random run has had, so that the test can tell that it has tried all of it.
type Seen = BTreeMap<&'static str, u64>;

fn judge(case: &Case, seen: &mut Seen) {
    let place = Place::with(&[("it.yaml", &case.text)]);
    let ended = place.run("run --no-charts --format json --record-format csv it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let summary = ended.json_lines().remove(0);
    let [jobs, awards, bids, reservations, events] =
        ["jobs", "awards", "job_bids", "reservations", "events"]
            .map(|name| table(&place, &format!("{name}.csv")));
    // Jobs that never end run until the limit, even if nothing happens before it.
    let end_ms = case.limit_ms;
    let last_arrival = jobs
        .get(JOBS - 1)
        .map_or(end_ms, |it| number(it, "arrives_ms"));
    let mut see = |what, is_seen: bool| *seen.entry(what).or_default() += u64::from(is_seen);

    let mut by_node: BTreeMap<&String, f64> = BTreeMap::new();
    let mut utilities: BTreeMap<&String, f64> = BTreeMap::new();
    let [mut revenue, mut welfare, mut early_welfare] = [0.0; 3];
    for job in &jobs {
        let is_its = |row: &&Row| row["job"] == job["job"];
        let worth = optional(
            job,
            if case.is_per_second {
                "worth_per_s"
            } else {
                "worth"
            },
        );
        let own_awards = awards.iter().filter(is_its).collect_vec();
        let placements = own_awards
            .chunk_by(|one, other| one["placement"] == other["placement"])
            .collect_vec();

        // Each start has its award.
        let starts = events
            .iter()
            .filter(|it| it["kind"] == "job_started" && it["request"] == job["job"]);
        let starts: BTreeSet<u64> = starts.map(|it| it["time_ns"].parse().unwrap()).collect();
        let awarded = placements
            .iter()
            .map(|it| (number(it[0], "started_ms") * 1e6).round() as u64);
        assert_eq!(starts, awarded.collect(), "job {}", job["job"]);

        // A placement lasts for as long as all its nodes keep their reservations.
        let stay = |winners: &&[&Row]| {
            let from = number(winners[0], "started_ms");
            let until = winners.iter().map(|winner| {
                let mut own = reservations
                    .iter()
                    .filter(is_its)
                    .filter(|it| it["node"] == winner["node"]);
                let open = own.rfind(|it| number(it, "from_ms") <= from).unwrap();
                optional(open, "to_ms").unwrap_or(f64::INFINITY)
            });
            (from, until.fold(f64::INFINITY, f64::min).max(from))
        };
        let stays = placements.iter().map(stay).collect_vec();
        see("interrupted", stays.len() > 1);
        see(
            "ran twice",
            stays
                .iter()
                .tuple_windows()
                .any(|(one, next)| next.0 < one.1),
        );

        let finished = optional(job, "ended_ms").unwrap_or(f64::INFINITY);
        see(
            "ran after it had finished",
            stays.iter().any(|(from, _)| *from > finished),
        );

        let mut add_welfare = |amount: f64, accrual: Accrual| {
            welfare += amount * accrual.0;
            early_welfare += amount * accrual.until(last_arrival);
        };
        for (winners, [costs, earnings]) in
            placements.iter().zip(case.accruals(job, &stays, end_ms))
        {
            add_welfare(worth.unwrap_or(0.0), earnings);
            for winner in *winners {
                let value = case.value(job, &winner["node"]);
                let accrual = if value < 0.0 { costs } else { earnings };
                see("lost positive credits", value > 0.0 && earnings.0 == 0.0);
                add_welfare(value, accrual);
                *utilities.entry(&winner["node"]).or_default() += value * accrual.0;
            }
        }

        let [mut paid, mut times] = [0.0; 2];
        for (winners, counts) in placements.iter().zip(case.counts(job, &stays, end_ms)) {
            let received = bids
                .iter()
                .filter(is_its)
                .filter(|it| it["placement"] == winners[0]["placement"])
                .collect_vec();
            see("preempts", received[0]["preempts"] == "true");
            let payments = case.payments(winners, &received, worth.map(|worth| -worth));
            for (winner, payment) in winners.iter().zip(payments) {
                let node = &winner["node"];
                let value = case.value(job, node);
                let what = format!("job {} on {node}", job["job"]);
                assert_near(number(winner, "payment"), payment, &what);
                assert_near(number(winner, "counts"), counts, &what);
                let bid = number(winner, "bid");
                assert!(
                    payment <= bid + 1e-9 && (bid <= value || value > 0.0),
                    "{what}"
                );
                see("shared the worth", winner["limit"] == "group_reserve");
                see("had no rival", winner["limit"] == "pivotal");
                *by_node.entry(&winner["node"]).or_default() += payment * counts;
                paid += payment * counts;
                *utilities.entry(node).or_default() -= payment * counts;
            }
            times += counts;
        }
        assert_near(
            optional(job, "payment").unwrap_or(0.0),
            paid,
            "the payment of a job",
        );
        assert!(worth.is_none_or(|worth| -paid <= worth * times + 1e-6));
        revenue += paid;

        if job["state"] == "refused: too expensive" {
            let received = bids.iter().filter(is_its).map(|it| number(it, "bid"));
            let tasks = if job["kind"] == "pair" { 2 } else { 1 };
            let best: f64 = received.sorted_by(f64::total_cmp).rev().take(tasks).sum();
            assert!(best < -worth.unwrap(), "job {}", job["job"]);
            see("too expensive", true);
        }
    }
    // Each of the sums is off by the rounding of its parts.
    let total = |key: &str| summary[key].as_f64().unwrap() / 100.0;
    assert_near(total("revenue"), revenue / 100.0, "revenue");
    assert_near(total("welfare"), welfare / 100.0, "welfare");
    assert_near(
        total("welfare_per_s"),
        early_welfare / last_arrival * 10.0,
        "welfare_per_s",
    );
    for (node, utility) in summary["utility"].as_object().unwrap() {
        let expected = utilities.get(node).unwrap_or(&0.0);
        assert_near(utility.as_f64().unwrap() / 100.0, expected / 100.0, node);
    }
    for account in table(&place, "payments.csv") {
        let paid = by_node.remove(&account["node"]).unwrap();
        assert_near(
            number(&account, "payment") / 100.0,
            paid / 100.0,
            "an account",
        );
    }
    assert!(by_node.values().all(|paid| *paid == 0.0));
    let mut invariants = summary["properties"].as_array().unwrap().iter();
    assert!(invariants.any(|it| it["name"] == "payments_within_limits" && it["ok"] == true));
}

#[test]
fn a_judge_confirms_each_payment_and_the_books_of_random_markets_with_faults() {
    let runs = std::env::var("HUDDLE_MARKETS").map_or(20, |it| it.parse().unwrap());
    let mut seen = Seen::new();
    let mut failed = Vec::new();
    for seed in 0..runs {
        let case = Case::new(seed);
        let judged = std::panic::AssertUnwindSafe(|| judge(&case, &mut seen));
        if std::panic::catch_unwind(judged).is_err() {
            println!("seed {seed}:\n{}", case.text);
            failed.push(seed);
        }
    }
    println!("{seen:?}");
    assert!(failed.is_empty(), "{failed:?}");
    assert!(
        seen.len() == 8 && seen.values().all(|count| *count > 0),
        "{seen:?}"
    );
}

#[test]
fn explain_shows_the_bids_the_worth_and_the_payment_or_the_excess() {
    let ended = Place::with(&[("it.yaml", MARKET)]).run("explain it.yaml 0 1 2");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    for expected in [
        "It is worth 6 to its owner.",
        "A is paid 4: its bid and the 2 by which it beats",
        "B is paid 6: the whole worth",
        "asked for 8, which is too expensive by 2.",
    ] {
        assert!(
            ended.output.contains(expected),
            "{expected}: {}",
            ended.output
        );
    }
}

#[test]
fn the_metrics_of_a_market_can_be_expected() {
    let expect = "expect: {revenue: -10, welfare: 6, owner_surplus: 2, mean_payment: -5, \
                  utility: {A: 2, B: 2, C: 0}, refused: {too_expensive: 1, no_room: 0}}\n";
    let place = Place::with(&[("it.yaml", &format!("{MARKET}{expect}"))]);
    let ended = place.run("test it.yaml");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let ended = place.run("test it.yaml --set bidding.payment=first_price");
    assert_eq!(ended.code, Some(1), "{ended:?}");
}

#[test]
fn a_table_gives_each_job_its_own_worth() {
    let workload =
        "workload: {file: jobs.csv, columns: {arrival: at, worth: most, demand: {cpu: cpus}}}\n";
    let (before, rest) = MARKET.split_once("workload:").unwrap();
    let text = format!(
        "{before}{workload}credits:{}",
        rest.split_once("credits:").unwrap().1
    );
    let place = Place::with(&[
        ("it.yaml", &text),
        ("jobs.csv", "at,most,cpus\n0,1.5,2\n5,3,2\n9,20,2\n"),
    ]);
    assert_eq!(place.run("run --no-charts it.yaml").code, Some(0));
    let jobs = table(&place, "jobs.csv");
    let found = jobs
        .iter()
        .map(|it| (number(it, "worth"), optional(it, "payment")));
    assert_eq!(
        found.collect_vec(),
        [(1.5, None), (3.0, Some(-3.0)), (20.0, Some(-8.0))]
    );
    assert!(jobs.iter().map(|it| &it["kind"]).all_equal());
}

#[test]
fn what_is_no_market_is_refused_with_its_reason() {
    let place = Place::with(&[("it.yaml", MARKET)]);
    for (change, reason) in [
        ("credits=best_fit", "the scores of `best_fit` are no money"),
        (
            "bidding.payment=price",
            "sets no prices; use `first_price` or `vcg`",
        ),
        ("bidding.bid=-job.worht", "did you mean `job.worth`"),
        ("bidding.bid=free.gpu", "unknown resource"),
        (
            "bidding.bid=credits/(cpu-free.cpu)",
            "the bid for `job` on `A` is not finite",
        ),
        (
            "workload.jobs.job.worth=null --set workload.jobs.job.worth.uniform=[3,1]",
            "lower bound exceeds",
        ),
        ("workload.jobs.job.worth=-1", "from 0 to"),
        (
            "workload.jobs.other.demand.cpu=1 --set bidding.bid=-job.worth",
            "have no `worth`",
        ),
    ] {
        let ended = place.run(&format!("run it.yaml --set {change}"));
        assert_eq!(ended.code, Some(2), "{change}: {ended:?}");
        assert!(ended.error.contains(reason), "{change}: {}", ended.error);
    }
}

#[test]
fn paths_need_a_cost_in_credits() {
    let text = "version: 1
name: it
container:
  nodes: {A: {cpu: 1, cost: 1}, B: {cpu: 1, cost: 1}, C: {cpu: 2, cost: 4}}
  edges: [{from: A, to: B, bw: 100}, {from: B, to: C, bw: 100}]
resources: {cpu: {}, bw: {of: edges}}
workload:
  jobs:
    job:
      request:
        nodes: {x: {demand: {cpu: 1}}, y: {demand: {cpu: 1}}}
        edges: [{from: x, to: y, demand: {bw: 10}}]
  until: {jobs: 1}
credits: -cost
bidding: {strategy: central, payment: first_price}
";
    let place = Place::with(&[("it.yaml", text)]);
    let ended = place.run("run it.yaml");
    assert_eq!(ended.code, Some(2), "{ended:?}");
    assert!(ended.error.contains("`link_cost`"), "{}", ended.error);
    for (cost, revenue) in [(0, -2), (7, -8)] {
        let line = format!("test it.yaml --set link_cost={cost} --set expect.revenue={revenue}");
        let ended = place.run(&line);
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
}

/// Each job costs 1 and is worth 20. After the crash, those of the warm-up run again in the window.
const STREAM: &str = "version: 1
name: it
container: {nodes: {A: {cpu: 1000, cost: 1}, B: {cpu: 1000, cost: 1}}, edges: [[A, B]]}
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 1}, worth: 20, entry: B}}
  arrivals: {rate: 1}
  lifetime: 60s
  warm_up: 60s
  until: {time: 180s}
credits: -cost
bidding: {strategy: central, payment: first_price}
";

/// The screen of a command, in one line.
fn screen(place: &Place, arguments: &str) -> String {
    let ended = place.run(arguments);
    assert_eq!(ended.code, Some(0), "{ended:?}");
    ended.output.split_whitespace().join(" ")
}

#[test]
fn a_study_claims_no_rate_of_welfare_that_the_total_contradicts() {
    let text = format!("{STREAM}events: [{{at: 65s, crash: A, lasts: 1s}}]\n");
    // A crash at 1 s moves nothing into the window, and destroys hardly any work.
    for times in ["1s,65s", "65s,1s"] {
        let place = Place::with(&[("it.yaml", &text)]);
        let sweep = format!("sweep it.yaml --seeds 8 --vary events[0].at={times} -o out");
        let found = screen(&place, &sweep);
        let told = "welfare per second and total welfare differ in opposite directions";
        assert!(
            found
                .split_whitespace()
                .collect::<Vec<_>>()
                .join(" ")
                .contains(told),
            "{found}"
        );
        for claim in ["welfare per second +", "welfare per second -", "welfare +"] {
            assert!(!found.replace('−', "-").contains(claim), "{found}");
        }
        for file in crate::place::files_below(&place.path("out")) {
            let text = std::fs::read_to_string(place.path("out").join(file));
            let text = text.unwrap_or_default().to_lowercase();
            assert!(!text.contains("welfare per second: "), "a title claims it");
        }
    }
    let place = Place::with(&[("it.yaml", STREAM)]);
    let sweep = "sweep it.yaml --seeds 8 --vary workload.jobs.job.worth=20,30";
    let found = screen(&place, sweep);
    assert!(found.contains("welfare per second +"), "{found}");
}

#[test]
fn the_screen_says_which_time_and_which_jobs_each_number_covers() {
    let text = STREAM.replace("rate: 1", "interval: 1s");
    let place = Place::with(&[("it.yaml", &text.replace("time: 180s", "jobs: 181"))]);
    let found = screen(&place, "run --no-charts it.yaml");
    for expected in [
        "1 for a job on average after the warm-up, which the total includes",
        "welfare 19 per second from 60 s to 180 s payments",
        "121 jobs arrived; 0 of the 121 decided in that time refused (0%)",
    ] {
        assert!(found.contains(expected), "{expected}: {found}");
    }
    let short = "--set workload.warm_up=0s --set workload.until.jobs=2";
    let found = screen(&place, &format!("run --no-charts it.yaml {short}"));
    let expected = "1 for a job on average welfare 0.317 per second in the first 1 s \
                    in the whole run 38:";
    assert!(found.contains(expected), "{found}");
}
