//! The reasons that a run gives, against its tables: also if it was stopped, and at each level of
//! recording.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use huddle_samples::effort::quick_or_thorough;
use itertools::{Itertools, iproduct};
use serde_json::Value as Json;

use crate::place::Place;

const LEVELS: [&str; 3] = ["summary", "metrics", "events"];

type Row = BTreeMap<String, String>;

/// A recorded run.
struct Recorded {
    place: Place,
    folder: PathBuf,
    summary: Json,
}

impl Recorded {
    fn of(scenario: &str, options: &str) -> Self {
        let place = Place::with(&[("it.yaml", scenario)]);
        let ended = place.run(&format!("run it.yaml --no-charts --format json {options}"));
        assert!(ended.code <= Some(1), "{ended:?}");
        let summary = ended.json_lines().remove(0);
        let folder = PathBuf::from(summary["output"].as_str().unwrap());
        Self {
            place,
            folder,
            summary,
        }
    }

    fn table(&self, name: &str) -> Vec<Row> {
        let file = self.place.path("").join(&self.folder).join(name);
        let rows = csv::Reader::from_path(file).unwrap().into_deserialize();
        rows.map(Result::unwrap).collect()
    }

    /// What `huddle explain` says with these arguments.
    fn explained(&self, arguments: &str) -> Vec<Json> {
        let folder = self.folder.display();
        let line = format!("explain --format json --rivals 99 {folder} {arguments}");
        self.place.run(&line).json_lines()
    }

    /// Each rival of each request node, by the names of both.
    fn rivals(&self) -> BTreeMap<(String, String), Json> {
        let mut rivals = BTreeMap::new();
        for explained in self.explained("--alternatives 0") {
            for rival in explained["rivals"].as_array().unwrap() {
                let names = (text(&explained["request"]), text(&rival["node"]));
                rivals.insert(names, rival.clone());
            }
        }
        rivals
    }
}

fn text(value: &Json) -> String {
    value.as_str().expect("a text").to_owned()
}

fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().expect("a number")
}

/// The number that follows some words at the start of a reason; `None` if it has other words.
fn amount_after(words: &str, rival: &Json) -> Option<f64> {
    let rest = rival["why"].as_str()?.strip_prefix(words)?;
    Some(rest.split(';').next()?.trim().parse().expect("an amount"))
}

#[test]
fn a_stopped_run_counts_only_the_robots_that_can_get_to_a_task() {
    // On a line, at 1 m/s: the places of robots, and of tasks with the ends of their windows.
    let robots = [0_i32, 100, 200];
    let tasks = [
        ("gate", 50, 10),
        ("near", 10, 20),
        ("middle", 150, 60),
        ("any", 90, 500),
        ("slow", 190, 500),
    ];
    let listed_robots = robots.map(|x| format!("r{x}: {{type: r, x: {x}, y: 0, speed: 1}}"));
    let listed_tasks =
        tasks.map(|(name, x, end)| format!("{name}: {{type: t, x: {x}, y: 0, latest: {end}s}}"));
    let scenario = format!(
        "version: 1\nname: it\ncontainer: {{nodes: {{{}}}, range: 100}}\nrequest: {{nodes: {{{}}}}}\n\
         mapping: {{t: r}}\ncapacity: 1\nroutes: {{discount: 0.999}}\nnetwork: {{latency: 10ms}}\n",
        listed_robots.join(", "),
        listed_tasks.join(", ")
    );
    let mut with_able_robots = 0;
    for (strategy, level) in iproduct!(["exchange", "ssi"], LEVELS) {
        let options = format!("--strategy {strategy} --record {level} --set run.until.time=5ms");
        let run = Recorded::of(&scenario, &options);
        assert_eq!(run.summary["verdict"], "exhausted");
        let file = run.place.path("").join(&run.folder).join("unstitched.json");
        let reasons: Row = serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap();
        assert!(reasons.contains_key("gate"));
        for ((name, x, end), explained) in tasks.iter().zip(run.explained("")) {
            let Some(why) = reasons.get(*name) else {
                continue;
            };
            assert_eq!(explained["undone"], *why);
            let able = robots.iter().filter(|at| (*at - x).abs() <= *end).count();
            let expected = match able {
                0 => "no robot can reach it in time".to_owned(),
                able => format!("{able} container node"),
            };
            assert!(why.starts_with(&expected), "{name}: {why}");
            with_able_robots += usize::from(able > 0);
        }
    }
    assert!(with_able_robots > 0);
}

/// Twelve bidders for three lots. News takes a while around the ring, so some bids are outdated.
const SALE: &str = "\
version: 1
name: sale
container:
  generate: {topology: ring, nodes: 12}
  attributes: {type: {constant: c}, x: {uniform: [0, 90]}}
request:
  nodes: {lot: {type: t, replicas: 3, reserve: 0}}
  attributes: {x: {uniform: [0, 90]}}
mapping: {t: c}
capacity: 1
credits: 100 - abs(x - request.x)
bidding: {strategy: prices, payment: price}
";

#[test]
fn a_loser_has_dropped_out_at_the_price_that_beat_its_last_bid_with_or_without_events() {
    let mut never_held = 0;
    for seed in 0..quick_or_thorough(2, 20) {
        let [metrics, events] = ["metrics", "events"]
            .map(|level| Recorded::of(SALE, &format!("--seed {seed} --record {level}")));
        let without_events = metrics.rivals();
        let prices = events.table("prices.csv");
        for (names, rival) in events.rivals() {
            assert_eq!(rival["why"], without_events[&names]["why"]);
            let (request, node) = &names;
            let mut bids = rival["bids"].as_array().unwrap().iter();
            let Some(last_bid) = bids.rfind(|bid| !bid["credits"].is_null()) else {
                assert!(text(&rival["why"]).starts_with("never had the highest bid"));
                continue;
            };
            let rows = prices
                .iter()
                .filter(|row| row["request"] == *request)
                .collect_vec();
            let at_ms = last_bid["at_ms"].as_f64().unwrap();
            // Several prices can stand in turn within the instant of the bid.
            let [before, after] = [at_ms - 1e-6, at_ms + 1e-6]
                .map(|at| rows.partition_point(|row| number(row, "time_ms") < at));
            let is_rivals = |row: &&&Row| !["", node].contains(&row["holder"].as_str());
            let mut beating = (before.saturating_sub(1)..after)
                .filter_map(|from| rows[from..].iter().find(is_rivals));
            if let Some(price) = amount_after("dropped out at a price of", &rival) {
                assert!(
                    beating.any(|row| (number(row, "price") - price).abs() < 1e-6),
                    "{rival}"
                );
                never_held += usize::from(rows.iter().all(|row| row["holder"] != *node));
            } else {
                assert!(
                    text(&rival["why"]).starts_with("dropped out, and stayed out"),
                    "{rival}"
                );
            }
        }
    }
    assert!(never_held > 0, "no loser had only outdated bids");
}

#[test]
fn nobody_has_given_up_in_an_auction_that_was_stopped() {
    let auctions = [
        (
            "ascending",
            "100ms",
            "when the run ended, it had bid",
            "last_bids.csv",
            "bid",
        ),
        (
            "prices",
            "40ms",
            "was last outbid at a price of",
            "drop_outs.csv",
            "price",
        ),
    ];
    for ((strategy, until, words, file, column), level) in iproduct!(auctions, LEVELS) {
        let options =
            format!("--strategy {strategy} --record {level} --set run.until.time={until}");
        let run = Recorded::of(SALE, &options);
        assert_eq!(run.summary["verdict"], "exhausted");
        let mut amounts = 0;
        for ((request, node), rival) in run.rivals() {
            let why = text(&rival["why"]);
            for claim in ["stopped at", "dropped out", "never", "bidding ended"] {
                assert!(!why.contains(claim), "{why}");
            }
            if let Some(amount) = amount_after(words, &rival) {
                let table = run.table(file);
                let own = table
                    .iter()
                    .find(|it| it["request"] == request && it["node"] == node);
                assert!((number(own.unwrap(), column) - amount).abs() < 1e-6);
                amounts += 1;
            }
        }
        assert_eq!(amounts > 0, level != "summary", "{options}");
    }
}

#[test]
fn a_rival_whose_crash_nobody_has_noticed_still_explains_the_price() {
    let scenario = "version: 1
name: it
container: {nodes: {A: {type: c}, B: {type: c}, C: {type: c}}, edges: [[A, B], [B, C]]}
request: {nodes: {x: {type: t, scores: {A: 90, B: 10, C: 50}}}}
mapping: {t: c}
bidding: {strategy: ascending, payment: price}
events: [{at: 50s, crash: C}]
";
    let crashed = ("x".to_owned(), "C".to_owned());
    for level in ["metrics", "events"] {
        let run = |transport| {
            Recorded::of(
                scenario,
                &format!("--record {level} --set network.transport={transport}"),
            )
        };
        let unnoticed = run("raw");
        let rival = &unnoticed.rivals()[&crashed];
        assert_eq!(
            amount_after("stopped at a bid of", rival),
            unnoticed.summary["revenue"].as_f64()
        );
        assert!(text(&rival["why"]).contains("nobody has noticed"));
        assert!(!run("reliable").rivals().contains_key(&crashed));
    }
}

#[test]
fn grc_says_how_much_of_a_link_the_other_edges_of_the_job_would_take() {
    let scenario = "version: 1
name: it
container:
  nodes: {A: {cpu: 3}, B: {cpu: 2}, C: {cpu: 1}}
  edges: [{from: A, to: B, bw: 31}, {from: B, to: C, bw: 99}]
resources: {cpu: {}, bw: {of: edges}}
workload:
  jobs:
    star:
      request:
        nodes:
          x: {demand: {cpu: 3}}
          y: {demand: {cpu: 2}}
          z: {demand: {cpu: 1}}
        edges: [{from: x, to: y, demand: {bw: 31}}, {from: x, to: z, demand: {bw: 9}}]
      conditions:
        - gte: {node: x, attribute: cpu, value: 3}
        - gte: {node: y, attribute: cpu, value: 2}
  until: {jobs: 1}
credits: grc
";
    let run = Recorded::of(scenario, "--record metrics");
    let link = &run.table("links.csv")[0];
    let free = number(link, "amount[bw]") - number(link, "peak[bw]");
    let why = &run.table("jobs.csv")[0]["why"];
    let expected =
        format!("A–B has {free} free, but would need 40, of which 31 for other edges of the job");
    assert!(why.ends_with(&expected), "{why}");
    for level in LEVELS {
        let run = Recorded::of(scenario, &format!("--record {level}"));
        assert_eq!(run.summary["unplaced"][0]["why"], *why);
    }
}

/// Jobs of one kind are refused while two nodes are full, and later while one of them is down.
const FULL_THEN_DOWN: &str = "version: 1
name: it
container: {nodes: {entry: {cpu: 0}, A: {cpu: 1}, B: {cpu: 1}}, edges: [[entry, A], [entry, B]]}
resources: {cpu: {}}
workload:
  jobs: {web: {demand: {cpu: 1}, entry: entry}}
  arrivals: {interval: 10s}
  until: {jobs: 8}
events: [{at: 45s, crash: B}]
";

#[test]
fn refused_jobs_of_one_kind_have_the_reasons_of_their_own_moments() {
    for strategy in ["central", "contract_net"] {
        let run = Recorded::of(
            FULL_THEN_DOWN,
            &format!("--strategy {strategy} --record metrics"),
        );
        let jobs = run.table("jobs.csv");
        let refused = jobs.iter().filter(|job| job["state"] == "refused: no room");
        let mut were_down = Vec::new();
        for job in refused {
            let arrives_ms = number(job, "arrives_ms");
            let is_down = arrives_ms >= 45_000.0;
            assert_eq!(job["why"].contains("1 down"), is_down, "{job:?}");
            assert!(
                (0.0..5_000.0).contains(&(number(job, "why_at_ms") - arrives_ms)),
                "{job:?}"
            );
            were_down.push(is_down);
        }
        assert!(!were_down.iter().all_equal());

        let in_table = jobs
            .iter()
            .map(|job| job["why"].clone())
            .filter(|why| !why.is_empty())
            .counts();
        for level in LEVELS {
            let run = Recorded::of(
                FULL_THEN_DOWN,
                &format!("--strategy {strategy} --record {level}"),
            );
            let unplaced = run.summary["unplaced"].as_array().unwrap().iter();
            let on_screen =
                unplaced.map(|it| (text(&it["why"]), it["jobs"].as_u64().unwrap() as usize));
            assert_eq!(in_table, on_screen.collect());
        }
    }
}

#[test]
fn a_reason_that_many_refused_jobs_share_names_its_moment() {
    let place = Place::with(&[("it.yaml", FULL_THEN_DOWN)]);
    let screen = place
        .run("run it.yaml --no-charts --set workload.until.jobs=2000")
        .output;
    assert!(screen.contains("× web, for example at "), "{screen}");
}

#[test]
fn no_node_is_said_to_be_out_of_reach_if_all_hear_of_every_job() {
    // Jobs end while the auctions of others are under way.
    let scenario = "version: 1
name: it
container: {generate: {topology: path, nodes: 6}, attributes: {cpu: {constant: 1}}}
resources: {cpu: {}}
network: {latency: 50ms}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {rate: 8}, lifetime: 1s, until: {jobs: 150}}
";
    let reasons = |reach: &str| {
        let run = Recorded::of(
            scenario,
            &format!("--strategy contract_net --set bidding.reach={reach} --record metrics"),
        );
        let all = run
            .table("jobs.csv")
            .into_iter()
            .map(|job| job["why"].clone());
        all.filter(|why| why.contains("with capacity")).join("\n")
    };
    assert!(reasons("1").contains("out of reach"));
    for reach in ["all", "5"] {
        let reasons = reasons(reach);
        assert!(
            !reasons.is_empty() && !reasons.contains("reach"),
            "{reasons}"
        );
    }
}

#[test]
fn of_two_equal_sides_the_one_that_a_partition_names_is_cut_off() {
    for side in ["A", "B"] {
        let scenario = format!(
            "version: 1\nname: it\ncontainer: {{nodes: {{A: {{type: c}}, B: {{type: c}}}}, edges: [[A, B]]}}\n\
             request: {{nodes: {{x: {{type: t}}}}}}\nmapping: {{t: c}}\n\
             events: [{{at: 1s, partition: [{side}], lasts: 5s}}]\n"
        );
        let screen = Place::with(&[("it.yaml", &scenario)])
            .run("run it.yaml --no-charts")
            .output;
        assert!(screen.contains(&format!("{side} is cut off")), "{screen}");
    }
}
