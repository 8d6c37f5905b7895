//! Who gets a job, under each scheduler: affordable placements, soft conditions, ties, and the jobs
//! that wait for a lower price. And what the books say of work that is lost, or never ends.

use huddle_sim::outcome::Outcome;
use huddle_sim::plan::{Nanos, SECOND};
use huddle_sim::workload::outcome::JobState;
use itertools::Itertools;
use serde_json::{Value, json};

use crate::support::{Dice, cases, outcome, plan_of_text, summed_up};

const CONTRACT_NET: &str = "{contract_net: {reach: all}}";
const ON_A_NODE: &str = "{central: {at: A}}";
const ALL: [&str; 3] = ["central", ON_A_NODE, CONTRACT_NET];

/// Runs a market in which `cost` is that of one CPU. `bidding` has its further keys.
fn run(strategy: &str, bidding: &str, rest: &str) -> (Outcome, Value) {
    let text = format!(
        "version: 1\nname: it\ncredits: base - 1 - cost * demand.cpu\n\
         bidding: {{strategy: {strategy}, {bidding}}}\n{rest}"
    );
    let plan = plan_of_text("it", &text);
    let outcome = outcome(&plan, None);
    let summary = json!(summed_up(&plan, &outcome));
    (outcome, summary)
}

fn starts(outcome: &Outcome) -> Vec<Option<Nanos>> {
    outcome.jobs().jobs.iter().map(|it| it.started).collect()
}

/// Nodes in a line, and one job whose tasks prefer an SSD and, if they are two, each other.
struct Case {
    /// The cost of each node, its CPUs, and whether it has an SSD.
    nodes: Vec<(usize, usize, bool)>,
    tasks: usize,
    weight: usize,
    link_cost: Option<usize>,
    worth: usize,
}

impl Case {
    fn new(dice: &mut Dice) -> Self {
        let count = 3 + dice.below(4);
        let node = |_| (1 + dice.below(1_000), 1 + dice.below(2), dice.below(2) == 0);
        let nodes = (0..count).map(node).collect();
        let tasks = 1 + dice.below(3);
        Self {
            nodes,
            tasks,
            weight: 1 + dice.below(900),
            link_cost: (tasks == 2 && dice.below(2) == 0).then(|| dice.below(500)),
            worth: tasks * (100 + dice.below(600)),
        }
    }

    fn text(&self) -> String {
        let name = |node: usize| char::from(b'A' + node as u8).to_string();
        let mut container = json!({});
        for (node, (cost, cpu, has_ssd)) in self.nodes.iter().enumerate() {
            let disk = if *has_ssd { "ssd" } else { "hdd" };
            container["nodes"][name(node)] = json!({"cost": cost, "cpu": cpu, "disk": disk});
        }
        let edge = |to| json!({"from": name(to - 1), "to": name(to), "bw": 9});
        container["edges"] = (1..self.nodes.len()).map(edge).collect();

        let tasks = (0..self.tasks).map(|task| format!("t{task}"));
        let mut job = json!({"worth": self.worth, "conditions": []});
        for task in tasks {
            job["request"]["nodes"][&task] = json!({"demand": {"cpu": 1}});
            let ssd = json!({"node": task, "attribute": "disk", "value": "ssd", "enforce": "soft", "weight": self.weight});
            job["conditions"]
                .as_array_mut()
                .unwrap()
                .push(json!({"eq": ssd}));
        }
        if self.link_cost.is_some() {
            job["request"]["edges"] = json!([{"from": "t0", "to": "t1", "demand": {"bw": 1}}]);
        }
        let link_cost = self
            .link_cost
            .map_or(String::new(), |it| format!("link_cost: {it}"));
        format!(
            "container: {container}\nresources: {{cpu: {{}}, bw: {{of: edges}}}}\n\
             workload: {{jobs: {{job: {job}}}, until: {{jobs: 1}}}}\n{link_cost}\n"
        )
    }

    fn price(&self, placement: &[usize]) -> usize {
        placement.iter().map(|node| self.nodes[*node].0).sum()
    }

    /// The price, and what soft conditions and the path count against a placement.
    fn cost(&self, placement: &[usize]) -> usize {
        let without_ssd = placement.iter().filter(|it| !self.nodes[**it].2).count();
        let path = self
            .link_cost
            .map(|it| it * placement[0].abs_diff(placement[1]));
        self.price(placement) + self.weight * without_ssd + path.unwrap_or(0)
    }

    /// The least cost of an affordable placement, by trying all.
    fn least_cost(&self, without: Option<usize>) -> Option<usize> {
        let nodes = (0..self.nodes.len()).filter(|node| Some(*node) != without);
        let all = (0..self.tasks)
            .map(|_| nodes.clone())
            .multi_cartesian_product();
        let fits = |it: &Vec<usize>| {
            it.iter()
                .counts()
                .iter()
                .all(|(node, tasks)| *tasks <= self.nodes[**node].1)
        };
        let affordable = all.filter(|it| fits(it) && self.price(it) <= self.worth);
        affordable.map(|it| self.cost(&it)).min()
    }
}

#[test]
fn the_best_affordable_placement_wins_and_only_affordable_ones_set_margins() {
    for seed in 0..cases("HUDDLE_RELATIONS", 500) {
        let case = Case::new(&mut Dice { seed, thrown: 0 });
        let text = case.text();
        for strategy in ALL
            .into_iter()
            .filter(|it| case.tasks == 1 || *it != ON_A_NODE)
        {
            let (outcome, _) = run(strategy, "payment: vcg", &text);
            let job = &outcome.jobs().jobs[0];
            let Some(least) = case.least_cost(None) else {
                assert_eq!(job.state, JobState::TooExpensive, "{strategy}\n{text}");
                continue;
            };
            assert_eq!(job.state, JobState::Running, "{strategy}\n{text}");
            let placement = job.places.iter().map(|it| it.node.index()).collect_vec();
            assert_eq!(case.cost(&placement), least, "{strategy}\n{text}");
            let deal = job.deal.as_ref().unwrap();
            assert_eq!(-deal.bid().to_f64(), case.price(&placement) as f64);
            for share in &deal.shares {
                let rival = case.least_cost(Some(share.node.index()));
                let margin = rival.map(|cost| (cost - least) as f64);
                assert_eq!(
                    share.margin.map(|it| it.to_f64()),
                    margin,
                    "{strategy}\n{text}"
                );
            }
        }
    }
}

#[test]
fn idle_nodes_that_nobody_can_afford_do_not_stop_preemption() {
    let market = "container:
  nodes: {A: {cpu: 1, cost: 1}, B: {cpu: 4, cost: 9}, C: {cpu: 4, cost: 8}, D: {cpu: 4, cost: 7}}
  edges: [[A, B], [B, C], [C, D]]
resources: {cpu: {}}
workload:
  jobs: {low: {demand: {cpu: 1}, worth: 5}, high: {demand: {cpu: 1}, worth: 5, priority: 3}}
  order: listed
  arrivals: {interval: 1s}
  until: {jobs: 2}";
    for strategy in ["central", CONTRACT_NET] {
        let (outcome, _) = run(strategy, "payment: first_price", market);
        let states = outcome.jobs().jobs.iter().map(|it| it.state).collect_vec();
        assert_eq!(states, [JobState::Waiting, JobState::Running], "{strategy}");
    }
}

#[test]
fn equal_sellers_win_equally_often_and_all_schedulers_agree_on_which() {
    for (tasks, strategies) in [(1, &ALL[..]), (2, &["central", CONTRACT_NET])] {
        let market = format!(
            "container:
  nodes: {{A: {{cpu: 2, cost: 1}}, B: {{cpu: 2, cost: 1}}, C: {{cpu: 2, cost: 1}}, D: {{cpu: 2, cost: 1}}}}
  edges: [[A, B], [B, C], [C, D]]
resources: {{cpu: {{}}}}
workload:
  jobs: {{job: {{demand: {{cpu: 1}}, worth: 9, replicas: {tasks}, together: true}}}}
  arrivals: {{interval: 1s}}
  lifetime: 100ms
  until: {{jobs: 400}}"
        );
        let winners = |strategy: &&str| {
            let (outcome, _) = run(strategy, "payment: first_price", &market);
            let places = outcome.jobs().jobs.iter().flat_map(|it| &it.places);
            places.map(|place| place.node).collect_vec()
        };
        let winners = strategies.iter().map(winners).all_equal_value();
        let counts = winners.expect("the schedulers differ").into_iter().counts();
        // Four standard deviations of the number of jobs are 35.
        let is_fair = |count: &usize| (count / tasks).abs_diff(100) < 35;
        assert!(
            counts.len() == 4 && counts.values().all(is_fair),
            "{counts:?}"
        );
    }
}

/// `high` is too expensive until `first` ends, after 100 s; `low` waits for the same node.
fn waiting_for_the_cheap_node(when_full: &str) -> String {
    format!(
        "container: {{nodes: {{A: {{cpu: 2, cost: 1}}, B: {{cpu: 1, cost: 9}}}}, edges: [[A, B]]}}
resources: {{cpu: {{}}}}
workload:
  jobs:
    first: {{demand: {{cpu: 2}}, worth: 5, priority: 5}}
    low: {{demand: {{cpu: 2}}, worth: 5, lifetime: 1000s}}
    high: {{demand: {{cpu: 1}}, worth: 5, priority: 3}}
  order: listed
  arrivals: {{interval: 1s}}
  lifetime: 100s
  until: {{jobs: 3}}
  when_full: {when_full}"
    )
}

#[test]
fn a_job_that_is_too_expensive_keeps_its_priority() {
    for (strategy, when_full) in [
        ("central", "wait"),
        ("central", "backfill"),
        ("central", "wait\n  overtaking: true"),
        (ON_A_NODE, "wait"),
    ] {
        for bid in ["credits", "credits - 0.01 * job.worth"] {
            let bidding = format!("payment: first_price, bid: {bid}");
            let (outcome, _) = run(strategy, &bidding, &waiting_for_the_cheap_node(when_full));
            let seconds = starts(&outcome).into_iter().map(|it| it.unwrap() / SECOND);
            assert_eq!(
                seconds.collect_vec(),
                [0, 200, 100],
                "{strategy}, {when_full}, {bid}"
            );
        }
    }
}

/// Three jobs wait for a node that is released after an hour, and after 40 releases elsewhere. So
/// their pauses are long when nothing else is left to happen.
#[test]
fn no_run_ends_while_a_waiting_job_can_afford_an_idle_node() {
    let rich =
        |number| format!("    rich{number}: {{demand: {{cpu: 1}}, worth: 20, lifetime: 1s}}");
    let market = format!(
        "container: {{nodes: {{A: {{cpu: 3, cost: 1}}, B: {{cpu: 1, cost: 9}}}}, edges: [[A, B]]}}
resources: {{cpu: {{}}}}
workload:
  order: listed
  arrivals: {{interval: 5s}}
  when_full: wait
  jobs:
    first: {{demand: {{cpu: 3}}, worth: 5, lifetime: 1h}}
    poor: {{demand: {{cpu: 1}}, worth: {{uniform: [2, 5]}}, replicas: 3}}
{}",
        (0..40).map(rich).join("\n")
    );
    for strategy in ALL {
        for bid in ["credits", "credits - 0.01 * job.worth"] {
            let (outcome, _) = run(strategy, &format!("payment: vcg, bid: {bid}"), &market);
            for start in &starts(&outcome)[1..4] {
                let seconds = start.map(|at| at / SECOND);
                assert!(
                    matches!(seconds, Some(3_600..3_700)),
                    "{strategy}, {bid}: {seconds:?}"
                );
            }
        }
    }
}

/// All nodes are idle in the end, so under any scheduler, just the jobs that none would take wait.
#[test]
fn the_same_jobs_wait_in_the_end_under_all_schedulers_if_bids_vary_by_job() {
    let bids = [
        "credits * job.worth * job.worth",
        "credits * (4 + (job.worth - 8) * (job.worth - 8)) * 5",
        "credits * job.worth * (1 + job.worth % 3) * 4",
    ];
    let mut stranded = 0;
    for seed in 0..cases("HUDDLE_RELATIONS", 60) {
        let dice = &mut Dice { seed, thrown: 0 };
        let market = format!(
            "container:
  nodes: {{E: {{cpu: 0, cost: 1}}, A: {{cpu: {}, cost: 0.1}}, B: {{cpu: 1, cost: 10}}}}
  edges: [[E, A], [E, B]]
resources: {{cpu: {{}}}}
workload:
  jobs: {{job: {{demand: {{cpu: 1}}, worth: {{uniform: [2, 14]}}{}}}}}
  arrivals: {{interval: {}s}}
  lifetime: {}s
  until: {{jobs: {}}}
  when_full: wait
  seed: {seed}",
            1 + dice.below(2),
            ["", ", entry: E"][dice.below(2)],
            1 + dice.below(20),
            20 + dice.below(500),
            4 + dice.below(60),
        );
        let bid = bids[dice.below(bids.len())];
        let bidding = format!("payment: first_price, bid: '{bid}'");
        let waiting = ALL.map(|strategy| {
            let starts = starts(&run(strategy, &bidding, &market).0);
            starts.iter().positions(Option::is_none).collect_vec()
        });
        assert!(waiting.iter().all_equal(), "{waiting:?}\n{bid}\n{market}");
        stranded += waiting[0].len();
    }
    assert!(stranded > 0);
}

#[test]
fn a_backlog_of_expensive_jobs_needs_messages_in_proportion_to_its_size() {
    let messages = |jobs: u64, bid: &str| {
        let market = format!(
            "container: {{nodes: {{A: {{cpu: 99, cost: 3}}, B: {{cpu: 99, cost: 4}}}}, edges: [[A, B]]}}
resources: {{cpu: {{}}}}
workload:
  jobs: {{job: {{demand: {{cpu: 1}}, worth: {{uniform: [1, 5]}}}}}}
  arrivals: {{interval: 1s}}
  lifetime: 10s
  until: {{jobs: {jobs}}}
  when_full: wait"
        );
        let bidding = format!("payment: vcg, bid: {bid}");
        run(CONTRACT_NET, &bidding, &market).0.messages
    };
    for bid in ["credits", "credits - 0.01 * job.worth"] {
        let (few, many) = (messages(300, bid), messages(3_000, bid));
        assert!(many < 15 * few, "{bid}: {few}, then {many}");
    }
}

/// A job of 100 s that is worth 10 a second; A asks 1, B 2, and C 3.
fn one_job(job: &str, rest: &str) -> String {
    format!(
        "container:
  nodes: {{A: {{cpu: 1, cost: 1}}, B: {{cpu: 1, cost: 2}}, C: {{cpu: 1, cost: 3}}}}
  edges: [[A, B], [B, C], [A, C]]
resources: {{cpu: {{}}}}
workload: {{jobs: {{job: {{demand: {{cpu: 1}}, worth: 10, {job}}}}}, until: {{jobs: 1}}}}
{rest}"
    )
}

#[test]
fn work_that_a_crash_destroys_has_its_cost_and_no_worth() {
    // It is the same if the job runs on A from the start, where nobody pays for it.
    for job in ["lifetime: 100s, entry: B", "lifetime: 100s, running: [A]"] {
        let market = one_job(job, "events: [{at: 90s, crash: A}]");
        let (_, summary) = run("central", "payment: vcg, per: second", &market);
        assert_eq!(summary["welfare"], 1_000.0 - 90.0 - 200.0, "{job}");
        let (_, summary) = run("central", "payment: vcg, per: job", &market);
        assert_eq!(summary["welfare"], 7.1, "{job}");
        assert_eq!(summary["utility"]["A"], -0.9, "{job}");
    }
}

#[test]
fn a_job_that_never_ends_pays_until_the_limit_of_the_run() {
    for strategy in ALL {
        let market = one_job("entry: A", "run: {until: {time: 1h}}");
        let (_, summary) = run(strategy, "payment: vcg, per: second", &market);
        let spending = summary["spending"].as_f64().unwrap();
        assert!((spending - 7_200.0).abs() < 1.0, "{strategy}: {spending}");
    }
}
