//! The page of a market of jobs in a browser.

use crate::accessible::assert_accessible;
use crate::browser::{Browser, address_of};
use crate::runs::Run;
use crate::tab::Tab;

/// One job, for which three nodes ask 3, 5 and 8.
const MARKET: &str = "\
version: 1
name: market
container:
  nodes: {cheap: {cpu: 2, cost: 3}, \"<b>fair\": {cpu: 2, cost: 5}, dear: {cpu: 2, cost: 8}}
  edges: [[cheap, \"<b>fair\"], [\"<b>fair\", dear]]
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 1}, worth: WORTH}}
  arrivals: {rate: 1}
  until: {jobs: 1}
credits: -cost
bidding: {strategy: {contract_net: {reach: all}}, payment: vcg}
";

fn page(worth: &str, selection: &str) -> Tab {
    let run = Run::of(&MARKET.replace("WORTH", worth), "");
    let browser = Browser::shared();
    browser.open(&run.page()).assert_no_errors();
    browser.visit(&format!("{}#{selection}", address_of(&run.page())))
}

#[test]
#[ignore = "needs a browser"]
fn a_job_lists_its_bids_its_worth_and_its_payment() {
    let mut tab = page("10", "job=0");
    assert_eq!(
        tab.inspected("asks"),
        [["cheap", "3"], ["<b>fair", "5"], ["dear", "8"]]
    );
    let details = tab.text("#inspector");
    for fact in ["worth\n10\n", "its owner pays\n5\n", "cheap is paid 5."] {
        assert!(details.contains(fact), "{fact}: {details}");
    }
    assert_eq!(
        tab.text("#paid"),
        "Payment rule: vcg, with total spending of 5; 5 for a job on average."
    );
    assert!(tab.text("#charts").contains("Price of a job"));
    assert_accessible(&mut tab);
}

#[test]
#[ignore = "needs a browser"]
fn a_job_says_by_how_much_it_was_too_expensive() {
    let details = page("2.5", "job=0").text("#inspector");
    let reason = "asked for 3, which is too expensive by 0.5.";
    assert!(details.contains(reason), "{details}");
}

#[test]
#[ignore = "needs a browser"]
fn a_node_shows_what_it_earned() {
    let details = page("10", "node=cheap").text("#inspector");
    assert!(
        details.contains("is paid\n5\ncost\n3\nutility\n2"),
        "{details}"
    );
}

#[test]
#[ignore = "needs a browser"]
fn a_stream_shows_its_rate_of_welfare_before_the_total() {
    let stream = "until: {jobs: 20}\n  lifetime: 1s\n  warm_up: 3s";
    let text = MARKET.replace("WORTH", "10");
    let run = Run::of(&text.replace("until: {jobs: 1}", stream), "");
    let mut tab = Browser::shared().open(&run.page());
    let metrics = tab.text("#metrics");
    let rate = metrics.find("welfare per second");
    assert!(
        rate.is_some() && rate == metrics.find("welfare"),
        "{metrics}"
    );
    assert!(metrics.matches("welfare").count() > 1, "{metrics}");
    assert!(tab.text("#paid").contains("on average after the warm-up"));
}
