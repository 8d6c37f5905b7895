//! A page gives the reasons that the run has recorded, all of them, and no others.

mod auctions;

use std::collections::BTreeMap;

use serde_json::{Value as Json, json};

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::jobs::FULL;
use crate::runs::{EDGE_CITY, EMBEDDING, Run};

/// The text of the map as a picture.
const PICTURE: &str = "document.getElementById('map').toDataURL()";

const CHAIN: &str = include_str!("../../scenarios/paths/service-chain.yaml");

/// The reasons in a table of bids, by the name in each row.
pub fn lost(rows: &[Vec<String>]) -> BTreeMap<String, String> {
    let lost = rows.iter().filter(|row| row[0] != "●");
    let split = |row: &Vec<String>| {
        let (name, why) = row[1].split_once('\n').expect("a lost bid has a reason");
        (name.to_owned(), why.to_owned())
    };
    lost.map(split).collect()
}

#[test]
#[ignore = "needs a browser"]
fn every_lost_bid_has_its_recorded_reason_at_the_request_node_and_at_the_bidder() {
    let run = Run::of(EDGE_CITY, "");
    let recorded: BTreeMap<String, BTreeMap<String, String>> =
        serde_json::from_value(run.json("reasons.json")).unwrap();
    let mut tab = Browser::shared().open(&run.page());
    let mut by_bidder: BTreeMap<&str, BTreeMap<String, String>> = BTreeMap::new();
    let mut folded = 0;
    for (request, reasons) in &recorded {
        tab.choose("#look", request);
        if tab.value("document.querySelector('#inspector .more') !== null") == true {
            assert_accessible(&mut tab);
            folded += 1;
        }
        assert_eq!(&lost(&tab.inspected("bidder")), reasons, "{request}");
        for (bidder, why) in reasons {
            let own = by_bidder.entry(bidder).or_default();
            own.insert(request.clone(), why.clone());
        }
    }
    assert!(folded > 0, "no table was long enough to be opened");
    for (bidder, reasons) in by_bidder.iter().step_by(5) {
        tab.choose("#look", bidder);
        assert_eq!(&lost(&tab.inspected("bid on")), reasons, "{bidder}");
    }
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_refused_job_has_the_reason_of_its_row_in_the_table_of_jobs() {
    for run in [
        Run::of(FULL, ""),
        Run::of(EMBEDDING, "--strategy central --set credits=grc"),
    ] {
        let jobs = run.table("jobs.csv");
        let mut tab = Browser::shared().open(&run.page());
        tab.press("End");
        let listed = tab.inspected("needs");
        let refused = jobs
            .iter()
            .filter(|job| job["state"].starts_with("refused"));
        assert_eq!(listed.len(), refused.clone().count());

        let last = &jobs[listed[0][0].parse::<usize>().unwrap()];
        let (x, y, ..) = tab.bounds("#inspector td button");
        tab.point_at((x + 3.0, y + 3.0));
        tab.wait_until("!document.getElementById('tip').hidden");
        assert_eq!(tab.text("#tip").lines().last(), Some(last["why"].as_str()));

        for job in refused.step_by(10) {
            tab.choose("#look", &format!("job {}", job["job"]));
            assert_eq!(tab.text("#inspector .why"), job["why"]);
        }
        tab.assert_no_errors();
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_job_lists_all_its_paths_with_their_edges_and_demands_on_a_map_that_zooms() {
    let run = Run::of(EMBEDDING, "");
    let paths = run.table("paths.csv");
    let of_job = |job: &str| -> Vec<_> { paths.iter().filter(|it| it["job"] == job).collect() };
    let jobs = paths.iter().map(|path| &path["job"]);
    let job = jobs.max_by_key(|job| of_job(job).len()).unwrap();
    let mut tab = Browser::shared().open(&run.page());
    tab.choose("#look", &format!("job {job}"));
    let shown = tab.inspected("edge");
    assert!(shown.len() > 14);
    assert_eq!(shown.len(), of_job(job).len());
    for (row, path) in shown.iter().zip(of_job(job)) {
        assert_eq!(row[0], format!("{} → {}", path["from"], path["to"]));
        assert_eq!(row[2], path["path"].replace(' ', "–"));
    }

    // When the job ends, links have as much less to carry as its edges took along their paths.
    let taken = shown.iter().map(|row| {
        let demand = row[1].trim_end_matches(" bw").replace("nothing", "0");
        demand.parse::<f64>().unwrap() * row[2].matches('–').count() as f64
    });
    let replay = run.json("replay.json");
    let ended = replay["jobs"][job.parse::<usize>().unwrap()][4][0][1].clone();
    let soon = ended.as_u64().unwrap()..ended.as_u64().unwrap() + 20_000;
    let mut released = 0.0;
    for link in replay["links"]["links"].as_array().unwrap() {
        for pair in link["load"].as_array().unwrap().windows(2) {
            if soon.contains(&pair[1][0].as_u64().unwrap()) {
                released += pair[0][1][0].as_f64().unwrap() - pair[1][1][0].as_f64().unwrap();
            }
        }
    }
    assert_eq!(taken.sum::<f64>(), released);

    let whole = tab.value(PICTURE);
    tab.click("#graph-in");
    assert_ne!(tab.value(PICTURE), whole);
    tab.click("#graph-all");
    assert_eq!(tab.value(PICTURE), whole);
    tab.choose("#map-of", "how full nodes are");
    assert_eq!(
        tab.value("document.getElementById('zoom').hidden"),
        json!(true)
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_chain_that_is_refused_as_a_whole_has_the_cause_that_explain_gives() {
    let whole = CHAIN.replace("\nrequest:\n", "\nrequest:\n  together: true\n");
    for (before, after, cause) in [
        (
            "viewers, bw: 5",
            "viewers, bw: 2",
            "the widest has the link hub–viewers (bw 2)",
        ),
        // Each edge has a path of its own, but two must leave `east` by one link.
        (
            "hub, bw: 10",
            "hub, bw: 1",
            "the link east–south (bw 10) would have to carry 12",
        ),
        (
            "6ms",
            "1ms",
            "conflict: a path for transcoder → egress (bw 3, latency at most 1ms)",
        ),
        (
            "archive: {type: disk",
            "archive: {only: hub, type: disk",
            "no container node can hold archive",
        ),
    ] {
        let run = Run::of(&whole.replace(before, after), "");
        let recorded = run.json("unstitched.json");
        let mut tab = Browser::shared().open(&run.page());
        for explained in run.explained("ingress firewall") {
            let request = explained["request"].as_str().unwrap();
            tab.choose("#look", request);
            let why = tab.text("#inspector p.why");
            assert!(why.contains(cause), "{why}");
            assert_eq!([&recorded[request], &explained["why"]], [&why, &why]);
            let shown = lost(&tab.inspected("bidder"));
            assert_eq!(shown, rivals(&explained));
            assert!(shown.values().all(|why| why.contains(cause)), "{shown:?}");
        }
        tab.assert_no_errors();
    }
}

/// The reason for each rival in an answer of `huddle explain`.
pub fn rivals(explained: &Json) -> BTreeMap<String, String> {
    let text = |value: &Json| value.as_str().unwrap().to_owned();
    let rivals = explained["rivals"].as_array().unwrap().iter();
    rivals
        .map(|it| (text(&it["node"]), text(&it["why"])))
        .collect()
}

#[test]
#[ignore = "needs a browser"]
fn an_idle_link_is_not_called_full() {
    let run = Run::of(CHAIN, "");
    let paths = run.summary()["paths"].to_string();
    assert!(!paths.contains("west"), "{paths}");
    let mut tab = Browser::shared().open(&run.page());
    tab.choose("#look", "firewall");
    let shown = lost(&tab.inspected("bidder"));
    assert_eq!(shown, rivals(&run.explained("firewall")[0]));
    assert!(
        shown["west"].contains("the link west–south would have to carry"),
        "{shown:?}"
    );
}

/// No link has more than 100, but edges need up to 115. The search for a placement is too large to end.
const TOO_WIDE: &str = "\
version: 1
name: too-wide
container:
  generate: {topology: random_regular, nodes: 60, degree: 6, connected: true}
  attributes: {cpu: {constant: 100}}
  edge_attributes: {bw: {uniform_int: [50, 100]}}
resources: {cpu: {}, bw: {of: edges}}
workload:
  generate: {nodes: [8, 10], probability: 0.5, demand: {cpu: {constant: 1}, bw: {uniform_int: [0, 115]}}}
  apart: true
  arrivals: {interval: 10s}
  lifetime: 1s
  until: {jobs: 4}
bidding: {strategy: contract_net}
";

#[test]
#[ignore = "needs a browser"]
fn a_job_with_an_edge_that_is_wider_than_every_link_says_so_and_lists_its_edges() {
    let run = Run::of(TOO_WIDE, "");
    let mut tab = Browser::shared().open(&run.page());
    let mut too_wide = 0;
    for (job, explained) in run.table("jobs.csv").iter().zip(run.explained("0 1 2 3")) {
        let edges = explained["edges"].as_array().unwrap();
        let demand = |edge: &Json| edge["demand"]["bw"].as_f64().unwrap();
        if edges.iter().all(|edge| demand(edge) <= 100.0) {
            continue;
        }
        too_wide += 1;
        tab.choose("#look", &format!("job {}", job["job"]));
        let why = tab.text("#inspector .why");
        assert_eq!(
            [job["why"].as_str(), explained["why"].as_str().unwrap()],
            [&why, &why]
        );
        assert!(why.ends_with("and no path is wider"), "{why}");
        let row = |edge: &Json| {
            let [from, to] = ["from", "to"].map(|end| edge[end].as_str().unwrap());
            let amount = match demand(edge) {
                0.0 => "nothing".to_owned(),
                amount => format!("{amount} bw"),
            };
            vec![format!("{from} → {to}"), amount]
        };
        assert_eq!(tab.inspected("edge"), Vec::from_iter(edges.iter().map(row)));
    }
    assert!(too_wide > 0);
    tab.assert_no_errors();
}
