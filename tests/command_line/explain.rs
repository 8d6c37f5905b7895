//! `huddle explain`: what it says of runs, and what it refuses.

use crate::place::{Place, SHORTFALL, TWO_GROUPS};
use crate::placement::two_nodes;

#[test]
fn the_explanation_of_a_run_as_expected() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("short.yaml", SHORTFALL)]);
    place.run("run --no-charts two.yaml short.yaml");
    let two = place.run("explain output/two-groups");
    assert_eq!((two.code, two.error.as_str()), (Some(0), ""));
    let short = place.run("explain output/shortfall");
    assert_eq!((short.code, short.error.as_str()), (Some(0), ""));
    insta::assert_snapshot!(format!("{}\n{}", two.output, short.output));
}

#[test]
fn json_has_one_object_per_selected_request_node() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    let ended = place.run("explain --format json output/two-groups r2");
    let lines = ended.json_lines();
    assert_eq!(lines.len(), 1);
    assert_eq!(lines[0]["request"], "r2");
    assert_eq!(lines[0]["holder"]["node"], "X");
    assert_eq!(lines[0]["shortfall"], serde_json::Value::Null);
}

#[test]
fn wrong_runs_and_request_nodes_are_refused_with_a_suggestion() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    place.run("run --no-charts --seed 7 two.yaml");
    let refused = |line: &str| {
        let ended = place.run(line);
        assert_eq!((ended.code, ended.output.as_str()), (Some(2), ""), "{line}");
        ended.error
    };
    assert!(refused("explain nowhere").contains("name the folder of a run"));
    assert!(refused("explain two.yaml").contains("run the scenario first"));
    assert!(refused("explain output").contains("it has no summary.json"));
    let several = refused("explain output/two-groups");
    assert!(
        several.contains("seed42-coalition-virtual") && several.contains("seed7-coalition-virtual")
    );
    let unknown = refused("explain output/two-groups/seed7-coalition-virtual q");
    assert!(unknown.contains("the request has r1, r2"), "{unknown}");
}

#[test]
fn the_error_on_a_damaged_recording_names_the_file() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run --no-charts two.yaml");
    let folder = place.path("output/two-groups/seed42-coalition-virtual");
    let file = folder.join("summary.json");
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, text.replace("\"X\"", "\"Q\"")).unwrap();
    let other = place.run("explain output/two-groups");
    assert_eq!(other.code, Some(2));
    assert!(
        other.error.contains("no container node \"Q\""),
        "{}",
        other.error
    );
    std::fs::write(&file, &text[..text.len() / 2]).unwrap();
    let cut = place.run("explain output/two-groups");
    assert_eq!(cut.code, Some(2));
    assert!(cut.error.contains("summary.json"), "{}", cut.error);
}

/// Two copies that should be in two zones; `cbba`, which knows no compositions, puts both on one
/// node.
const COPIES: &str = "\
version: 1
name: copies
container:
  nodes: {A: {type: host, zone: east, rank: 0}, B: {type: host, zone: west, rank: 5}, C: {type: \
                      host, zone: east, rank: 6}}
  edges: [[A, B], [B, C], [C, A]]
request: {nodes: {copy1: {type: service}, copy2: {type: service}}}
mapping: {service: host}
conditions:
  - gte: {node: copy1, attribute: rank, value: 0}
  - gte: {node: copy2, attribute: rank, value: 0}
  - nshare: {nodes: [copy1, copy2], attribute: zone}
bidding: {strategy: cbba}
";

#[test]
fn the_explanation_of_an_invalid_stitching_says_what_would_repair_it() {
    let place = Place::with(&[("copies.yaml", COPIES)]);
    place.run("run --no-charts copies.yaml");
    let told = place.run("explain output/copies copy1").output;
    insta::assert_snapshot!(told);
    let line = &place
        .run("explain --format json output/copies copy1")
        .json_lines()[0];
    assert_eq!(
        (&line["valid"], &line["violations"][0]["condition"]),
        (&false.into(), &"nshare zone".into())
    );
    let rival = |name: &str| {
        let rivals = line["rivals"].as_array().unwrap();
        rivals
            .iter()
            .find(|rival| rival["node"] == name)
            .unwrap_or_else(|| panic!("{name} is missing"))
            .clone()
    };
    assert_eq!(
        (&rival("B")["valid"], &rival("A")["valid"]),
        (&true.into(), &false.into())
    );
    assert_eq!(
        rival("B")["mends"],
        serde_json::json!(["`nshare zone` over copy1, copy2"])
    );
}

#[test]
fn omitted_rivals_are_counted_by_credits() {
    let ties = "\
version: 1
name: ties
container: {generate: {topology: complete, nodes: 9}, attributes: {type: {constant: h}, rank: \
                {cycle: [1, 0, 1]}}}
request: {nodes: {x: {type: s}}}
mapping: {s: h}
";
    let soft =
        format!("{ties}conditions: [gte: {{node: x, attribute: rank, value: 0, enforce: soft}}]\n");
    let place = Place::with(&[("ties.yaml", ties), ("soft.yaml", &soft)]);
    let left_out = |file: &str, rivals: u32| {
        place.run(&format!(
            "run --no-charts --output {file}-{rivals} {file}.yaml"
        ));
        place
            .run(&format!("explain {file}-{rivals}/ties --rivals {rivals}"))
            .output
    };
    assert!(left_out("ties", 3).contains("and 5 nodes with as many credits\n"));
    assert!(left_out("soft", 2).contains("and 3 nodes with as many credits, 3 with fewer\n"));
    assert!(left_out("soft", 5).contains("and 3 nodes with fewer credits\n"));
    assert!(!left_out("soft", 8).contains("credits\n  and"));
}

#[test]
fn jobs_are_explained_from_the_copy_of_their_file_or_else_as_recorded() {
    let scenario = "{version: 1, name: it, container: {nodes: {A: {cpu: 2}}}, resources: {cpu: \
                    {}},
        workload: {file: jobs.csv, columns: {demand: {cpu: cores}, arrival: at}}}";
    let place = Place::with(&[("it.yaml", scenario), ("jobs.csv", "at,cores\n0,1\n2,1\n")]);
    let copy = place.path("output/it/seed0-central-virtual/inputs/jobs.csv");
    // Only the summary is too little to explain anything.
    for (level, row, code) in [("metrics", "7,1", 0), ("summary", "7,0.5", 2)] {
        place.run(&format!("run --no-charts --record {level} it.yaml"));
        let changed = format!("at,cores\n0,1\n{row}\n");
        std::fs::write(place.path("jobs.csv"), "at,cores\n0,1\n3,1\n").unwrap();
        let ended = place.run("explain output/it 1");
        assert_eq!((ended.code, &*ended.error), (Some(0), ""));
        std::fs::write(&copy, changed).unwrap();
        let ended = place.run("explain output/it 1");
        assert!(
            ended.code == Some(code) && ended.error.contains("ends differently"),
            "{ended:?}"
        );
    }
}

#[test]
fn a_job_of_several_tasks_is_explained_task_by_task() {
    let text = "{version: 1, name: it, resources: {cpu: {}}, container: {nodes: {a: {cpu: 4}, b: \
                {cpu: 2}}},
        workload: {order: listed, jobs: {pair: {request: {nodes: {x: {demand: {cpu: 3}}, y: \
                {demand: {cpu: 2}}}}},
            late: {demand: {cpu: 1}, replicas: 2, together: true}}}}";
    let place = Place::with(&[("it.yaml", text)]);
    let [pair, late] = &place
        .run("explain it.yaml pair late --format json")
        .json_lines()[..]
    else {
        panic!()
    };
    let tasks = serde_json::json!([
        {"task": "x", "node": "a", "nodes_with_room": 1}, {"task": "y", "node": "b", "nodes_with_room": 2},
    ]);
    assert_eq!(pair["tasks"], tasks);
    assert_eq!(late["tasks"][1]["nodes_with_room"], 1);
    let output = place.run("explain it.yaml late").output;
    assert!(output.contains("the tasks do not all fit"), "{output}");
}

#[test]
fn no_node_is_said_to_bid_on_a_job_whose_capacity_others_took_first() {
    let scenario = "{version: 1, name: full, container: {pools: {n: {count: 2, cpu: 1}}, \
                    generate: {topology: complete}}, resources: {cpu: {}},
        workload: {order: listed, jobs: {j: {replicas: 3, demand: {cpu: 1}}}}, bidding: {strategy: \
                    contract_net}}";
    let jobs = Place::with(&[("full.yaml", scenario)])
        .run("explain --format json full.yaml j")
        .json_lines();
    let refused = jobs
        .iter()
        .find(|job| job["node"].is_null())
        .expect("one of three is refused");
    assert_eq!(refused["bids"], serde_json::json!([]));
}

/// Two nodes without a link, of which only the second has room.
pub const UNLINKED: &str = "version: 1
name: apart
container: {nodes: {west: {x: 0, y: 0, cpu: 0}, east: {x: 500, y: 0, cpu: 1}}}
resources: {cpu: {}}
entities: {car: {way: [[0s, 0, 0], [100s, 500, 0]]}}
clusters: {leaders: all, jobs: follow}
workload: {jobs: {x: {demand: {cpu: 1}, lifetime: 80s}}, arrivals: {interval: 1s}, until: {jobs: \
                            1}}
bidding: {strategy: contract_net}
";

#[test]
fn a_node_out_of_reach_makes_no_bid_and_a_job_that_follows_without_having_started_is_reported() {
    let place = Place::with(&[("apart.yaml", UNLINKED)]);
    let screen = place.run("run apart.yaml --no-charts").output;
    assert!(
        screen.contains("1 job did not start within a second"),
        "{screen}"
    );
    let told = place
        .run("explain output/apart/seed0-contract_net-virtual 0")
        .output;
    assert!(
        told.ends_with("  no node bid\n  with capacity, but out of reach: 1 node\n"),
        "{told}"
    );
}

#[test]
fn the_best_bid_that_explain_shows_is_that_of_the_node_that_a_scheduler_chose() {
    let scenario = "version: 1
name: busy
container: {nodes: {a: {cpu: 4}, b: {cpu: 6}, c: {cpu: 9}}}
resources: {cpu: {}}
credits: spread
workload:
  jobs:
    low: {demand: {cpu: 2}, where: [{diff: {enforce: soft, weight: 5}}]}
    mid: {demand: {cpu: 1}, priority: 1}
    high: {demand: {cpu: 3}, priority: 9}
  arrivals: {rate: 1}
  lifetime: 10s
  when_full: wait
  until: {jobs: 100}
";
    let faulty = format!(
        "{scenario}events: [{{at: 20s, crash: c, lasts: 17s}}, {{at: 61s, drain: b, lasts: 15s}}]"
    );
    let place = Place::with(&[("busy.yaml", scenario), ("faulty.yaml", &faulty)]);
    let jobs = Vec::from_iter((0..100).map(|job| job.to_string())).join(" ");
    for (file, what) in [
        ("busy.yaml", "was evicted from"),
        ("faulty.yaml", "lost c after 20 s"),
    ] {
        assert!(
            place
                .run(&format!("explain {file} {jobs}"))
                .output
                .contains(what)
        );
        for job in place
            .run(&format!("explain --format json {file} {jobs}"))
            .json_lines()
        {
            let bids = job["bids"].as_array().expect("it is a list");
            let own = bids.iter().find(|bid| bid["node"] == job["node"]);
            assert!(
                own.is_some_and(|own| own["credits"] == bids[0]["credits"]),
                "{job}"
            );
        }
    }
}

#[test]
fn explain_knows_what_jobs_count_as_whom_they_preempt_and_which_never_needed_a_bid() {
    let explain = |jobs: &str, rest: &str, job: &str| {
        Place::with(&[("it.yaml", &two_nodes(jobs, rest))])
            .run(&format!("explain it.yaml {job}"))
            .output
    };
    let jobs = "first: {demand: {cpu: 0.1}, counts_as: {cpu: 3}}, second: {demand: {cpu: 1}}, \
                third: {demand: {cpu: 1}}";
    let told = explain(jobs, "credits: least_allocated", "third");
    assert!(
        told.contains("2 nodes bid") && !told.contains("was different"),
        "{told}"
    );
    let jobs = "low: {demand: {cpu: 4}, replicas: 2, running: [a, b]}, high: {demand: {cpu: 4}, \
                priority: 1}";
    let told = explain(jobs, "", "0 1 2");
    assert!(
        told.contains("It preempted job") && told.contains("ran there from the start"),
        "{told}"
    );
}

#[test]
fn the_screen_has_only_the_first_tasks_of_a_wide_job() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 30, cpu: 1}}}, resources: {cpu: {}},
        workload: {file: it.csv, columns: {demand: {cpu: cpu}, parts: parts}, arrivals: {rate: 1}}}";
    let screen = Place::with(&[("it.yaml", text), ("it.csv", "cpu,parts\n1,30\n")])
        .run("explain it.yaml 0")
        .output;
    assert!(
        screen.contains("and 10 more") && screen.lines().count() == 23,
        "{screen}"
    );
}

#[test]
fn jobs_that_still_wait_come_first_among_those_of_their_kind_and_say_why() {
    let text = "{version: 1, name: it, container: {nodes: {A: {cpu: 11}}}, resources: {cpu: {}}, \
                bidding: {strategy: contract_net},
        workload: {order: listed, when_full: wait, jobs: {web: {replicas: 12, demand: {cpu: 1}}}}}";
    let ended = Place::with(&[("it.yaml", text)]).run("explain it.yaml web");
    let first = ended.output.lines().take(3).collect::<String>();
    assert!(
        first.contains("waiting  no node bid at the end")
            && first.contains("1 with too little cpu"),
        "{ended:?}"
    );
    assert!(ended.error.contains("10 of the 12 jobs"), "{ended:?}");
}

#[test]
fn a_spread_also_counts_the_places_of_other_request_nodes_that_are_left_out() {
    let text = "version: 1
name: it
container: {nodes: {A: {type: t, zone: east, cpu: 8, ssd: true}, B: {type: t, zone: west, cpu: \
                1}}, edges: [[A, B]]}
resources: {cpu: {}}
request: {nodes: {db1: {type: t, demand: {cpu: 2}}, db2: {type: t, demand: {cpu: 2}}, web: {type: \
                t, demand: {cpu: 2}}}}
mapping: {t: t}
conditions:
  - exists: {node: db1, attribute: ssd}
  - exists: {node: db2, attribute: ssd}
  - spread: {nodes: [db1, db2, web], attribute: zone, skew: 1}
";
    let place = Place::with(&[("it.yaml", text)]);
    place.run("run --no-charts it.yaml");
    let told = place.run("explain output/it db2").output;
    assert!(
        told.contains("spread") && !told.contains("not the best"),
        "{told}"
    );
}

/// No node can take `y`, to which a condition ties `x`.
const TIED: &str = "\
version: 1
name: tied
container: {nodes: {A: {type: a}, B: {type: b}}, edges: [[A, B]]}
request: {nodes: {x: {type: t}, y: {type: u}}}
mapping: {t: a, u: b}
conditions: [share: {nodes: [x, y], attribute: type}, eq: {node: y, attribute: type, value: a}]
";

#[test]
fn an_explanation_names_the_request_nodes_that_are_tied_to_one_and_counts_the_nodes_that_are_gone()
{
    let explained = |more: &str| {
        let place = Place::with(&[("tied.yaml", &format!("{TIED}{more}"))]);
        place.run("run --no-charts tied.yaml");
        place.run("explain output/tied x").output
    };
    let screen = explained("");
    let conflict = screen
        .lines()
        .find(|line| line.contains("demands conflict"))
        .expect("there is one");
    assert!(conflict.contains("a condition ties it to y;"), "{screen}");
    assert!(explained("events: [{at: 1s, crash: B}]").contains("1 of 2 container nodes"));
}

#[test]
fn nothing_runs_if_the_faults_of_a_later_scenario_cannot_happen() {
    let dead = format!("{TIED}events: [{{at: 1s, crash: [A, B]}}]");
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("dead.yaml", &dead)]);
    let ended = place.run("run two.yaml dead.yaml");
    assert!(
        ended.code == Some(2)
            && ended.error.contains("dead.yaml:7")
            && !place.path("output").exists(),
        "{ended:?}"
    );
}

#[test]
fn a_refused_job_is_not_said_to_have_had_capacity_that_another_job_held() {
    let text = |rest: &str| format!("version: 1\nname: it\nresources: {{cpu: {{}}}}\n{rest}");
    let preempted = text(
        "container: {nodes: {a: {cpu: 4}}}
workload: {order: listed, jobs: {batch: {demand: {cpu: 4}}, report: {demand: {cpu: 2}}, urgent: \
         {demand: {cpu: 2}, priority: 5}}}",
    );
    let broken = text(
        "container: {nodes: {a: {cpu: 4}, b: {cpu: 4}, c: {cpu: 4}}, edges: [[a, b], [b, c], [a, \
         c]]}
workload: {order: listed, arrivals: {interval: 15s}, jobs: {train: {replicas: 3, together: true, \
         demand: {cpu: 4}}, web: {demand: {cpu: 2}}}}
bidding: {strategy: contract_net}
events: [{at: 10s, crash: c}]",
    );
    for text in [preempted, broken] {
        let told = Place::with(&[("it.yaml", &text)])
            .run("explain it.yaml 1")
            .output;
        assert!(
            told.contains("no node bid") && told.contains("with too little cpu"),
            "{told}"
        );
        let why = crate::place::summary(&text, "")["unplaced"].to_string();
        assert!(
            why.contains("with too little cpu") && !why.contains("with capacity, but out of reach"),
            "{why}"
        );
    }
}

#[test]
fn a_job_from_a_list_is_explained_with_its_id() {
    let scenario = "{version: 1, name: it, container: {nodes: {A: {cpu: 4}}}, resources: {cpu: \
                    {}},
        workload: {file: jobs.csv, columns: {demand: {cpu: cores}, arrival: at}}}";
    let place = Place::with(&[
        ("it.yaml", scenario),
        ("jobs.csv", "JobID,at,cores\n42,9,1\n41,0,2\n"),
    ]);
    let ended = place.run("explain it.yaml 1");
    assert!(ended.output.starts_with("job 1 (id 42, "), "{ended:?}");
}

#[test]
fn a_job_that_a_lost_message_has_stranded_says_so_everywhere() {
    let scenario = "version: 1
name: it
container: {generate: {topology: ring, nodes: 3}, attributes: {cpu: {constant: 9}}}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 1s}, until: {jobs: 1}}
network: {loss: 0.9, transport: raw}
bidding: {strategy: contract_net}
";
    let place = Place::with(&[("it.yaml", scenario)]);
    let screen = place.run("run --no-charts it.yaml").output;
    let table = place.path("output/it/seed0-contract_net-virtual/jobs.csv");
    let table = std::fs::read_to_string(table).unwrap();
    let explained = place.run("explain it.yaml 0").output;
    let as_json = place.run("explain --format json it.yaml 0").output;
    for told in [screen, table, explained, as_json] {
        assert!(told.contains("stranded by a lost message"), "{told}");
    }
}

#[test]
fn a_task_is_explained_by_what_it_would_cost_each_robot() {
    let scenario = "version: 1\nname: vans\nmapping: {t: van}\nroutes: {objective: distance}\n\
        container: {range: 50, nodes: {a: {type: van, pos: [0, 0], speed: 1}, \
          b: {type: van, pos: [10, 0], speed: 1}, c: {type: van, pos: [4, 0], speed: 1, latest: 3s}}}\n\
        request: {nodes: {shop: {type: t, pos: [3, 0], duration: 5s}, \
          farm: {type: t, pos: [40, 0], latest: 9s}}}";
    let place = Place::with(&[("vans.yaml", scenario)]);
    place.run("run --no-charts vans.yaml");
    let lines = place.run("explain --format json output/vans").json_lines();
    let [shop, farm] = [&lines[0], &lines[1]];
    assert_eq!(shop["holder"]["node"], "a");
    assert_eq!(shop["holder"]["cost"]["detour"], 3.0);
    assert_eq!(shop["rivals"][0]["cost"]["detour"], 7.0);
    assert_eq!(shop["rivals"][0]["why"], "the routes would be 4 longer");
    assert_eq!(
        shop["rivals"][1]["why"],
        "its route would end after its shift"
    );
    assert_eq!(
        farm["rivals"][0]["why"],
        "it would be too late for this task"
    );

    let text = place.run("explain output/vans farm").output;
    assert!(
        text.contains("farm stays undone: no robot can reach it"),
        "{text}"
    );
    let changes = place.path("output/vans/seed0-exchange-virtual/route_changes.csv");
    let changes = std::fs::read_to_string(changes).unwrap();
    assert!(
        changes.starts_with("time_ms,node,route,tasks\n"),
        "{changes}"
    );
    assert!(changes.contains(",a,0,shop\n"), "{changes}");
}

#[test]
fn a_narrow_miss_of_a_window_or_a_shift_is_not_rounded_away() {
    let scenario = "version: 1\nname: van\nmapping: {t: van}\nroutes: {objective: distance}\n\
        container: {nodes: {a: {type: van, pos: [0, 0], speed: 1, latest: 2h}}}\n\
        request: {nodes: {long: {type: t, pos: [5, 0], duration: 2h}, \
          far: {type: t, pos: [3601, 0], latest: 1h}}}";
    let place = Place::with(&[("van.yaml", scenario)]);
    place.run("run --no-charts van.yaml");
    let lines = place.run("explain --format json output/van").json_lines();
    let [long, far] = [0, 1].map(|task| lines[task]["undone"].as_str().unwrap());
    assert!(long.contains("done at 2 h (5 s too late), and"), "{long}");
    assert!(far.contains("there at 60 min (1 s too late);"), "{far}");
}

/// An auction of nodes with one slot each, on the scores of `scores.csv`.
const AUCTION: &str = "\
version: 1
name: auction
container: {nodes: {A: {type: c}, B: {type: c}}, edges: [[A, B]]}
request: {scores: scores.csv}
mapping: {t: c}
capacity: 1
bidding: {strategy: prices}
";

/// The explanations of `x` and `y`, of which only `B` can take both.
fn explained_auction(options: &str) -> Vec<serde_json::Value> {
    let scores = ",x,y\nA,10,\nB,100,1\n";
    let place = Place::with(&[("auction.yaml", AUCTION), ("scores.csv", scores)]);
    place.run(&format!("run --no-charts auction.yaml {options}"));
    place
        .run("explain --format json output/auction")
        .json_lines()
}

#[test]
fn a_node_whose_only_bid_was_outdated_has_dropped_out_at_the_price_that_stood() {
    let rival = &explained_auction("")[0]["rivals"][0];
    let why = rival["why"].as_str().unwrap();
    assert!(why.starts_with("dropped out at a price of 10;"), "{why}");
    // Its bid of 99 had a subsidy, and would seem to have lost against less.
    let bids = rival["bids"].as_array().unwrap();
    assert_eq!(bids.len(), 1);
    assert!(bids[0]["credits"].is_null());
}

#[test]
fn a_loser_of_an_english_auction_has_stopped_at_its_last_bid_even_if_no_events_were_recorded() {
    // B must take y, so it bids on x in vain until that is no more profitable.
    let explained = explained_auction("--strategy ascending --record metrics");
    let why = explained[0]["rivals"][0]["why"].as_str().unwrap();
    assert!(why.starts_with("stopped at a bid of 99;"), "{why}");
}

#[test]
fn the_last_bids_of_an_english_auction_are_those_after_a_crash() {
    let scenario = AUCTION.replace("prices", "ascending") + "events: [{at: 5s, crash: B}]";
    let scores = ",x\nA,10\nB,100\n";
    let place = Place::with(&[("auction.yaml", &scenario), ("scores.csv", scores)]);
    place.run("run --no-charts auction.yaml");
    let file = place.path("output/auction/seed0-ascending-virtual/last_bids.csv");
    let table = std::fs::read_to_string(file).unwrap();
    let rows: Vec<&str> = table.lines().skip(1).collect();
    assert_eq!(rows.len(), 1, "{table}");
    assert!(
        rows[0].starts_with("x,A,0,") && rows[0].ends_with(",true"),
        "{table}"
    );
}

#[test]
fn an_empty_cell_is_not_blamed_on_only_alone() {
    let ruled_out = &explained_auction("")[1]["ruled_out"][0];
    assert_eq!(ruled_out["reason"], "excluded by `only` or `scores`");
}

#[test]
fn an_attribute_that_the_bid_needs_and_no_node_has_is_named_as_the_reason() {
    let scenario = AUCTION.replace("prices", "prices, bid: credits * shading");
    let place = Place::with(&[
        ("auction.yaml", &scenario),
        ("scores.csv", ",x\nA,1\nB,2\n"),
    ]);
    for line in ["run --no-charts auction.yaml", "explain output/auction"] {
        let output = place.run(line).output;
        let words: Vec<&str> = output.split_whitespace().collect();
        let reason = "2 lacks a number that `bid` needs";
        assert!(words.join(" ").contains(reason), "{output}");
    }
}

#[test]
fn an_abandoned_job_is_explained_with_its_patience_and_the_nodes_that_were_late() {
    let scenario = "version: 1
name: late
container: {nodes: {E: {cpu: 0}, A: {cpu: 1}, B: {cpu: 1}}, edges: [[E, A], [A, B]]}
network: {latency: 10ms}
resources: {cpu: {}}
workload: {jobs: {job: {demand: {cpu: 1}, entry: E}}, until: {jobs: 1}, when_full: wait, patience: 3s}
bidding: {strategy: {contract_net: {deadline: 5ms}}}
";
    let place = Place::with(&[("late.yaml", scenario)]);
    place.run("run --no-charts late.yaml");
    let output = place.run("explain output/late 0").output;
    for expected in [
        "abandoned when its patience of 3 s ended",
        "late or lost: A\n  Nodes that the announcement did not reach are not listed.",
    ] {
        assert!(output.contains(expected), "{output}");
    }
}
