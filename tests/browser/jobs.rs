//! The page of a run of jobs in a browser.

use std::fs;

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::runs::{EMBEDDING, Run};

/// Forty nodes that fill up until nothing more fits.
pub const FULL: &str = "\
version: 1
name: full
container:
  pools: {large: {count: 10, cpu: 8, gpu: 2}, \"</script><b>small\": {count: 30, cpu: 4}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}, gpu: {units: true}}
workload:
  jobs: {one: {weight: 3, demand: {cpu: 1}}, half: {demand: {cpu: 1, gpu: 0.5}}}
  arrivals: {rate: 100}
  until: {requested: {cpu: 130%}}
bidding: {strategy: {contract_net: {reach: 3}}}
credits: best_fit
network: {latency: {uniform: [1ms, 10ms]}}
run: {seed: 1}
";

/// The label of the map for screen readers.
const MAP_LABEL: &str = "document.getElementById('map').getAttribute('aria-label')";

/// The three numbers above the map, each with what it is.
pub fn numbers(tab: &mut crate::tab::Tab) -> Vec<(String, String)> {
    let pairs = "[...document.querySelectorAll('#numbers div')].map(pair => \
                 [pair.lastChild.textContent, pair.firstChild.textContent])";
    serde_json::from_value(tab.value(pairs)).expect("pairs of texts")
}

/// Moves the slider to a share of the run.
pub fn go(tab: &mut crate::tab::Tab, share: f64) {
    tab.value(&format!(
        "(slider => {{ slider.value = {}; slider.dispatchEvent(new Event('input')); return 1; \
         }})(document.getElementById('time'))",
        share * 1e6
    ));
    tab.settle();
}

#[test]
#[ignore = "needs a browser"]
fn numbers_and_map_agree_with_the_tables_of_the_run_at_any_position_of_the_slider() {
    let browser = Browser::shared();
    let run = Run::of(FULL, "");
    let mut tab = browser.open(&run.page());
    tab.assert_no_errors();
    let summary = run.summary();
    let table = fs::read_to_string(run.folder.join("jobs.csv")).expect("it is written");
    let end = summary["ended_at_ms"].as_f64().expect("a number");
    let replay: serde_json::Value =
        serde_json::from_slice(&fs::read(run.folder.join("replay.json")).unwrap()).unwrap();
    // job, kind, entry, arrives_ms, started_ms, ended_ms, state, nodes; every job needs 1 cpu of
    // 200.
    let jobs: Vec<(f64, Option<f64>, Option<f64>)> = table
        .lines()
        .skip(1)
        .map(|row| {
            let cells: Vec<&str> = row.split(',').collect();
            let refused = cells[6]
                .starts_with("refused")
                .then(|| replay["refused_at"][cells[0]].as_f64().expect("a time") / 1e3);
            (
                cells[3].parse().expect("a time"),
                cells[4].parse().ok(),
                refused,
            )
        })
        .collect();
    for share in [1.0, 0.0, 0.31, 0.77, 0.9, 1.0] {
        go(&mut tab, share);
        let at = share * end;
        let running = jobs
            .iter()
            .filter(|(_, started, _)| started.is_some_and(|started| started <= at))
            .count();
        let refused = jobs
            .iter()
            .filter(|(.., refused)| refused.is_some_and(|refused| refused <= at))
            .count();
        let shown = numbers(&mut tab);
        let in_use = (running as f64 / 200.0 * 1e3).round() / 10.0;
        assert_eq!(
            shown[0],
            (format!("{in_use}%"), "of all cpu in use".to_owned()),
            "at {share}"
        );
        assert_eq!(shown[1].0, refused.to_string(), "at {share}: {shown:?}");
        let details = tab.text("#inspector");
        let arrived = jobs.iter().filter(|job| job.0 <= at).count();
        let waiting = arrived - running - refused;
        for (name, count) in [
            ("arrived", arrived),
            ("running", running),
            ("refused", refused),
            ("waiting", waiting),
        ] {
            assert!(
                count == 0 || details.contains(&format!("jobs {name}\n{count}\n")),
                "at {share}: {details}"
            );
        }
        let map = tab.value(MAP_LABEL);
        assert!(
            map.as_str()
                .is_some_and(|map| map.contains(&format!("{in_use}% of cpu in use"))),
            "{map}"
        );
    }
    let at_end = tab.value(MAP_LABEL);
    go(&mut tab, 0.0);
    tab.choose("#speed", "whole run in 5 s");
    tab.click("#play");
    tab.wait_until("document.getElementById('play').getAttribute('aria-label') === 'Play'");
    assert_eq!(tab.value(MAP_LABEL), at_end);
}

#[test]
#[ignore = "needs a browser"]
fn the_map_of_a_few_nodes_with_many_gpus_fits_the_screen() {
    let browser = Browser::shared();
    let text = FULL
        .replace("count: 10, cpu: 8, gpu: 2", "count: 25, cpu: 8, gpu: 8")
        .replace("cpu: {}, gpu: {units: true}", "gpu: {units: true}, cpu: {}");
    let run = Run::of(
        &text
            .replace("demand: {cpu: 1}", "demand: {gpu: 1}")
            .replace("{cpu: 130%}", "{gpu: 90%}"),
        "",
    );
    let mut tab = browser.open(&run.page());
    assert!(tab.text("#legend").contains("has no gpu"));
    let height = tab.value("document.getElementById('map').clientHeight");
    assert!(
        height.as_f64().is_some_and(|height| height < 500.0),
        "{height}"
    );
}

#[test]
#[ignore = "needs a browser"]
fn an_auction_spreads_returns_and_settles_on_the_nodes_that_run_the_job() {
    let browser = Browser::shared();
    let run = Run::of(FULL, "");
    let mut tab = browser.open(&run.page());
    let shown = "document.getElementById('auction-text').textContent";
    let job = tab
        .value("parseInt(document.querySelector('#auction-job').selectedOptions[0].text.slice(4))")
        .as_u64()
        .expect("an auction is shown") as usize;
    let jobs = fs::read_to_string(run.folder.join("jobs.csv")).expect("it is written");
    let node = jobs
        .lines()
        .nth(1 + job)
        .and_then(|job| job.split(',').nth(7))
        .expect("the job is listed");
    assert!(!node.is_empty(), "the job runs");
    tab.wait_until(&format!("{shown}.endsWith('; the job runs on {node}')"));
    tab.value(
        "const at = document.getElementById('auction-time'); at.value = 0; at.dispatchEvent(new \
         Event('input')); 1",
    );
    assert_eq!(tab.value(shown), "0 nodes asked, 0 answered");
    tab.click("#auction-play");
    tab.wait_until(&format!(
        "/^[1-9].* nodes asked, 0 answered$/.test({shown})"
    ));
    tab.wait_until(&format!("{shown}.endsWith('; the job runs on {node}')"));
}

#[test]
#[ignore = "needs a browser"]
fn the_page_fits_a_phone_and_is_accessible() {
    let browser = Browser::shared();
    let run = Run::of(FULL, "");
    let mut tab = browser.open(&run.page());
    tab.wait_until("document.getElementById('charts').dataset.drawn !== undefined");
    assert_accessible(&mut tab);
    tab.prefer("dark");
    tab.resize(390, 800);
    tab.assert_no_errors();
    let wide = tab.value("document.documentElement.scrollWidth").as_f64();
    assert!(
        wide <= Some(390.0),
        "it is {wide:?} wide in a window of 390"
    );
    assert_accessible(&mut tab);
}

/// Three zones, one of which is lost for good; two of its jobs find no other node.
const LOST: &str = "\
version: 1
name: lost
container:
  pools: {a: {count: 2, zone: a, cpu: 3}, b: {count: 2, zone: b, cpu: 3}, c: {count: 2, zone: c, \
                    cpu: 3}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}}
workload: {jobs: {web: {demand: {cpu: 1}}}, arrivals: {interval: 10ms}, until: {jobs: 14}}
credits: spread
events: [{at: 1s, crash: {zone: a}}]
run: {seed: 1}
";

#[test]
#[ignore = "needs a browser"]
fn the_page_says_what_the_loss_of_a_zone_did() {
    let browser = Browser::shared();
    let run = Run::of(LOST, "");
    let mut tab = browser.open(&run.page());
    let event = run.summary()["disturbed"]["events"][0].clone();
    let row = tab.rows("#happened").remove(0);
    assert!(row[1].starts_with("zone a crashes (2 nodes)"), "{row:?}");
    assert!(
        row[1].contains("web: 0 of 6 nodes: 4 with too little cpu, 2 down"),
        "{row:?}"
    );
    assert_eq!(
        [&row[2], &row[3]],
        [
            &event["interrupted"].to_string(),
            &event["resumed"].to_string()
        ]
    );
    assert_eq!(
        tab.rows("#happened details").len() as u64,
        event["interrupted"].as_u64().expect("a number")
    );
    assert!(
        numbers(&mut tab)[1].1.starts_with("interruption"),
        "it is seen without scrolling"
    );
    tab.click("#happened td button");
    tab.wait_until("document.getElementById('clock').textContent.startsWith('1 s of')");
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}

/// Cars between two masts, each of which is a cluster head.
const CARS: &str = "\
version: 1
name: cars
container: {nodes: {w: {type: mast, x: 0, y: 0}, e: {type: mast, x: 1000, y: 0}}, edges: [[w, e]]}
entities: {car: {type: car, way: [[0s, 0, 50], [100s, 1000, 50]]}}
clusters: {leaders: [w, e], hysteresis: 10 m, time_to_trigger: 1s}
";

#[test]
#[ignore = "needs a browser"]
fn entities_move_and_are_handed_over_with_the_slider() {
    let browser = Browser::shared();
    let run = Run::of(CARS, "");
    assert_eq!(run.summary()["hand_offs"].as_array().map(Vec::len), Some(1));
    let mut tab = browser.open(&run.page());
    tab.choose("#look", "car");
    for (share, leader, handovers) in [(0.2, "w", "0"), (0.9, "e", "1")] {
        go(&mut tab, share);
        let shown = tab.text("#inspector");
        assert!(shown.contains(&format!("attached to\n{leader}")), "{shown}");
        assert_eq!(numbers(&mut tab)[0].0, handovers);
    }
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn entities_attach_to_a_cluster_head_that_has_no_position() {
    let browser = Browser::shared();
    let text = CARS
        .replace("nodes: {", "nodes: {cloud: {type: server}, ")
        .replace("[[w, e]]", "[[w, e], [w, cloud]]");
    let run = Run::of(&text.replace("leaders: [w, e]", "leaders: [cloud]"), "");
    let mut tab = browser.open(&run.page());
    go(&mut tab, 0.5);
    assert_eq!(numbers(&mut tab)[1].0, "1 of 1");
    tab.choose("#look", "car");
    assert!(tab.text("#inspector").contains("attached to\ncloud"));
    tab.assert_no_errors();
}

/// Two hosts' worth of jobs for a framework that takes as many hosts as it needs.
const QUEUE: &str = "\
version: 1
name: queue
container: {pools: {node: {count: 6, cpu: 1}}, generate: {topology: ring}}
resources: {cpu: {}}
frameworks:
  tasks:
    workload: {jobs: {task: {demand: {cpu: 1}, lifetime: 30s}}, arrivals: {interval: 20s}, until: \
                     {jobs: 12}}
    host: {cpu: 1}
    control: {pid: {target: 0.5, ratio: running/pending, interval: 5s, gains: [1, 0.1, 0]}}
";

#[test]
#[ignore = "needs a browser"]
fn a_framework_has_its_hosts_and_its_queue_on_the_same_page() {
    let browser = Browser::shared();
    let run = Run::of(QUEUE, "");
    let mut tab = browser.open(&run.page());
    go(&mut tab, 0.5);
    let shown = numbers(&mut tab);
    assert!(
        shown[0].1.starts_with("jobs wait") && shown[1].1.starts_with("hosts held"),
        "{shown:?}"
    );
    assert!(tab.text("#charts").contains("tasks: hosts"));
    assert_eq!(tab.rows("#tables")[0][0], "tasks");
    let metrics = tab.text("#metrics");
    assert!(!metrics.contains("job"), "hosts are no jobs: {metrics}");
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn without_a_replay_the_page_shows_only_the_metrics_of_the_whole_run() {
    let browser = Browser::shared();
    for scenario in [LOST, QUEUE, CARS] {
        let mut tab = browser.open(&Run::of(scenario, "--record summary").page());
        let text = tab.value("document.body.innerText").to_string();
        assert!(
            text.contains("were not recorded")
                && !text.contains("NaN")
                && !text.contains("undefined"),
            "{text}"
        );
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_node_that_grows_is_never_more_than_full() {
    let browser = Browser::shared();
    let scenario = "{version: 1, name: grows, container: {nodes: {a: {cpu: 2}}}, resources: {cpu: \
                    {}},
        workload: {order: listed, when_full: wait, jobs: {j: {replicas: 5, demand: {cpu: 1}}}},
        events: [{at: 1s, attributes: {node: a, values: {cpu: 5}}}]}";
    let mut tab = browser.open(&Run::of(scenario, "").page());
    assert_eq!(numbers(&mut tab)[0].0, "100%");
}

#[test]
#[ignore = "needs a browser"]
fn after_a_partition_no_job_runs_again_before_it_has_lost_its_node() {
    let browser = Browser::shared();
    let scenario = "{version: 1, name: cut, resources: {cpu: {}}, bidding: {strategy: \
                    contract_net},
        container: {generate: {topology: complete, nodes: 6}, attributes: {cpu: {constant: 4}, \
                    zone: {cycle: [a, b]}}},
        workload: {order: listed, jobs: {web: {replicas: 6, demand: {cpu: 1}}}}, credits: spread,
        events: [{at: 10s, partition: {zone: b}, lasts: 40s}]}";
    let run = Run::of(scenario, "");
    let mut tab = browser.open(&run.page());
    tab.click("#happened details summary");
    let rows = tab.rows("#happened details");
    assert_eq!(
        Some(rows.len() as u64),
        run.summary()["disturbed"]["interrupted"].as_u64()
    );
    assert!(
        !rows.is_empty() && rows.iter().all(|row| row[3] == "at once"),
        "{rows:?}"
    );
}

#[test]
#[ignore = "needs a browser"]
fn the_map_shows_all_allocated_capacity_including_that_of_duplicated_jobs() {
    let browser = Browser::shared();
    for strategy in [
        "{contract_net: {reach: all}}",
        "{central: {at: b-0, evict_after: 10s}}",
    ] {
        let scenario = format!(
            "version: 1
name: cut
container: {{pools: {{a: {{count: 5, zone: a, cpu: 10}}, b: {{count: 5, zone: b, cpu: 10}}}}, \
             generate: {{topology: complete}}}}
resources: {{cpu: {{}}}}
workload: {{order: listed, jobs: {{web: {{replicas: 30, demand: {{cpu: 1}}}}, huge: {{demand: \
             {{cpu: 11}}}}}}}}
credits: spread
bidding: {{strategy: {strategy}}}
events: [{{at: 20s, partition: {{zone: a}}, lasts: 200s}}]
"
        );
        let run = Run::of(&scenario, "");
        let mut tab = browser.open(&run.page());
        let end = run.summary()["ended_at_ms"].as_f64().expect("a number");
        let table = fs::read_to_string(run.folder.join("reservations.csv")).expect("it is written");
        let mut rows = table.lines().map(|row| row.split(',').collect::<Vec<_>>());
        let head = rows.next().expect("it has a head");
        let time =
            |row: &[&str], name| row[head.iter().position(|it| *it == name).expect(name)].parse();
        let times: Vec<(f64, f64)> = rows
            .map(|row| {
                (
                    time(&row, "from_ms").expect("a time"),
                    time(&row, "to_ms").unwrap_or(f64::MAX),
                )
            })
            .collect();
        let held = [0.03, 0.6, 1.0].map(|share| {
            go(&mut tab, share);
            let held = times
                .iter()
                .filter(|(from, to)| (*from..*to).contains(&(share * end)))
                .count();
            assert_eq!(
                numbers(&mut tab)[2].0,
                format!("{held}%"),
                "{strategy} at {share}"
            );
            held
        });
        assert!(held[1] > 30, "{strategy}: {held:?}");
        assert!(
            tab.text("#unplaced").contains("10 with too little cpu"),
            "{}",
            tab.text("#unplaced")
        );
        tab.assert_no_errors();
    }
}

/// A scenario in which jobs that need one `cpu` arrive each second.
fn each_second(pools: &str, cpu: &str, workload: &str, rest: &str) -> &'static Run {
    let text = format!(
        "version: 1\nname: it\ncontainer: {{pools: {{{pools}}}, generate: {{topology: \
         ring}}}}\nresources: {{cpu: {{{cpu}}}}}\nworkload: {{jobs: {{j: {{demand: {{cpu: \
         1}}}}}}, arrivals: {{interval: 1s}}, {workload}}}\n{rest}"
    );
    Run::of(&text, "")
}

#[test]
#[ignore = "needs a browser"]
fn an_outage_ends_when_its_own_nodes_or_links_are_back() {
    let events = "events: [{at: 2s, crash: n-0, lasts: 1s}, {at: 3s, crash: n-1, lasts: 1s}, {at: \
                  5s, link_down: [n-1, n-2]}, {at: 6s, link_down: [n-2, n-3], lasts: 1s}]";
    let run = each_second("n: {count: 4, cpu: 4}", "", "until: {jobs: 10}", events);
    let replay: serde_json::Value =
        serde_json::from_slice(&fs::read(run.folder.join("replay.json")).unwrap()).unwrap();
    let losses = replay["stage"]["news"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|news| news["is_loss"] == true);
    let ends: Vec<_> = losses
        .map(|news| news["until"].as_u64().map(|micros| micros / 1_000_000))
        .collect();
    assert_eq!(ends, [Some(3), Some(4), None, Some(7)]);
}

#[test]
#[ignore = "needs a browser"]
fn what_is_free_follows_nodes_that_change_their_units_their_size_or_fail_in_their_thousands() {
    let browser = Browser::shared();
    let at_end = |run: &Run| {
        let mut tab = browser.open(&run.page());
        go(&mut tab, 1.0);
        tab.assert_no_errors();
        (numbers(&mut tab), tab.value(MAP_LABEL).to_string())
    };
    let change =
        |node, cpu| format!("{{at: 0s, attributes: {{node: {node}, values: {{cpu: {cpu}}}}}}}");
    let pools = "a: {count: 2, cpu: 0}, b: {count: 1, cpu: 4}";
    let (shown, _) = at_end(each_second(
        pools,
        "units: true",
        "until: {jobs: 3}",
        &format!("events: [{}]", change("a-0", 3)),
    ));
    assert_eq!(
        shown[2],
        (
            "4".to_owned(),
            "cpu free, 4 of it as whole units".to_owned()
        )
    );
    let (shown, _) = at_end(each_second(
        pools,
        "",
        "until: {jobs: 40001}",
        &format!("events: [{}]", change("b-0", 2)),
    ));
    assert_eq!(shown[2].0, "50%");
    let pools = "a: {count: 10002, cpu: 1, zone: a}, b: {count: 10000, cpu: 1, zone: b}";
    let (_, map) = at_end(each_second(
        pools,
        "",
        "until: {jobs: 3}",
        "events: [{at: 1s, crash: {zone: a}}]",
    ));
    assert!(map.contains("5,001 tiles down"), "{map}");
}

#[test]
#[ignore = "needs a browser"]
fn a_time_to_place_is_a_lower_bound_while_jobs_wait() {
    let browser = Browser::shared();
    let has_bound = |jobs: u32| {
        let run = each_second(
            "n: {count: 3, cpu: 1}",
            "",
            &format!("when_full: wait, until: {{jobs: {jobs}}}"),
            "",
        );
        browser.open(&run.page()).text("#metrics").contains('≥')
    };
    assert!(has_bound(9) && !has_bound(3));
}

#[test]
#[ignore = "needs a browser"]
fn a_long_run_does_not_show_old_hosts_of_a_framework_that_is_down() {
    let browser = Browser::shared();
    let text = QUEUE.replace("jobs: 12", "jobs: 5000")
        + "events: [{at: 50007s, crash: node-0, lasts: 20000s}]\n";
    let run = Run::of(&text, "");
    let mut tab = browser.open(&run.page());
    go(&mut tab, 0.6);
    let shown = numbers(&mut tab);
    assert_eq!(shown[1].0.trim_start_matches("≈ "), "0", "{shown:?}");
}

#[test]
#[ignore = "needs a browser"]
fn a_page_of_very_many_jobs_counts_only_the_nodes_that_were_lost_until_then() {
    let browser = Browser::shared();
    // Each crash interrupts the one job that runs for ever.
    let crashes: Vec<_> = (0..100)
        .map(|number| format!("{{at: {}s, crash: a, lasts: 1s}}", 200 + 410 * number))
        .collect();
    let text = format!(
        "{{version: 1, name: it, container: {{nodes: {{a: {{gpu: 1}}, b: {{cpu: 1}}}}}}, \
         resources: {{cpu: {{}}, gpu: {{}}}},
        events: [{}], workload: {{order: listed, when_full: wait, overtaking: true, jobs: {{
        stays: {{demand: {{gpu: 1}}}}, short: {{demand: {{cpu: 1}}, lifetime: 1s, replicas: \
         41000}}}}}}}}",
        crashes.join(", ")
    );
    let run = Run::of(&text, "");
    let mut tab = browser.open(&run.page());
    go(&mut tab, 0.8);
    assert_eq!(numbers(&mut tab)[1].0, "80");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn jobs_that_are_lost_are_not_said_to_wait() {
    let browser = Browser::shared();
    let text = "{version: 1, name: it, container: {nodes: {a: {cpu: 2}, b: {cpu: 2}}, edges: [[a, \
                b]]}, resources: {cpu: {}},
        workload: {jobs: {web: {demand: {cpu: 1}}}, until: {jobs: 3}, arrivals: {interval: 1s}}, \
                bidding: {strategy: contract_net},
        events: [{at: 10s, crash: [a, b], lasts: 60s}]}";
    let run = Run::of(text, "");
    let mut tab = browser.open(&run.page());
    for share in [0.9, 1.0] {
        go(&mut tab, share);
        assert_eq!(
            numbers(&mut tab)[0].1,
            "of 3 jobs run, 3 will never run again"
        );
    }
}

#[test]
#[ignore = "needs a browser"]
fn jobs_that_are_forgotten_wait_until_then_and_the_page_opens_after_the_loss() {
    let browser = Browser::shared();
    let text = "{version: 1, name: it, resources: {cpu: {}}, container: {nodes: {s: {cpu: 1}, w: \
                {cpu: 2}}, edges: [[s, w]]},
        workload: {jobs: {web: {demand: {cpu: 2}}}, arrivals: {interval: 1s}, until: {jobs: 5}, \
                when_full: wait},
        bidding: {strategy: {central: {at: s}}}, events: [{at: 600s, crash: [s], lasts: 30s}]}";
    let run = Run::of(text, "");
    let mut tab = browser.open(&run.page());
    assert_eq!(numbers(&mut tab)[1].0, "1");
    go(&mut tab, 0.5);
    assert_eq!(numbers(&mut tab)[0].1, "of 5 jobs run, 4 wait");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn an_invariant_that_was_not_checked_is_not_among_those_that_hold() {
    let run = Run::of(FULL, "--set run.until.time=200ms");
    let mut tab = Browser::shared().open(&run.page());
    tab.assert_no_errors();
    let text = tab.text("#conditions");
    let (holding, unchecked) = text.split_once("Not checked: ").expect("it is listed");
    assert!(holding.contains("not oversubscribed"), "{text}");
    assert!(!holding.contains("nothing leaks"), "{text}");
    assert!(unchecked.starts_with("nothing leaks ("), "{text}");
    assert!(!tab.text("#verdict").contains("violated"));
}

#[test]
#[ignore = "needs a browser"]
fn a_stream_with_paths_has_a_map_of_links_beside_the_tiles() {
    let run = Run::of(EMBEDDING, "");
    let mut tab = Browser::shared().open(&run.page());
    let shown = tab.text("#inspector");
    assert!(shown.contains("Paths of job") && shown.contains("Fullest links"));
    tab.choose("#look", "n0");
    assert!(tab.text("#inspector").contains("n0–"));
    tab.choose("#map-of", "how full nodes are");
    assert!(!tab.text("#inspector").contains("Fullest links"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn unlimited_nodes_are_no_part_of_the_numbers_and_changing_labels_say_when_they_held() {
    let text = "\
version: 1
name: cloud
container:
  nodes: {a: {ram: 4, zone: x}, b: {ram: 7, zone: x}, cloud: {ram: unlimited, zone: y}}
  edges: [[a, b], [b, cloud]]
resources: {ram: {}}
workload: {jobs: {one: {demand: {ram: 2}}}, arrivals: {interval: 1s}, until: {jobs: 20}}
events: [{at: 3s, attributes: {node: a, values: {zone: z}}}]
";
    let browser = Browser::shared();
    let run = Run::of(text, "");
    let mut tab = browser.open(&run.page());
    tab.assert_no_errors();
    let shown = numbers(&mut tab);
    // Five jobs fit on the nodes with a limit, which have 11.
    assert_eq!(
        shown[0],
        ("90.9%".to_owned(), "of the limited ram in use".to_owned())
    );
    assert_eq!(shown[2].0, "1");
    let map = tab.value(MAP_LABEL);
    assert!(
        map.as_str()
            .is_some_and(|map| map.contains("by zone (at the start)")),
        "{map}"
    );
}
