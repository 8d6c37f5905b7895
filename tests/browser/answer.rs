//! The page of an answer about a cluster in a browser.

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::place::Place;

#[test]
#[ignore = "needs a browser"]
fn the_page_of_an_answer_shows_the_nodes_that_are_lost_and_the_pods_that_do_not_run_again() {
    let browser = Browser::shared();
    let place = Place::with(&[("cluster.yaml", include_str!("../kubernetes/cluster.yaml"))]);
    let asked = place.run("ask lose --each zone -f cluster.yaml --page answer.html");
    let mut tab = browser.open(&place.path("answer.html"));
    tab.wait_until("document.querySelector('.tile')");
    let verdict = tab.text("#verdict");
    assert!(
        asked.output.starts_with(verdict.trim_start_matches("✗ ")),
        "{verdict}"
    );
    // The worst case is selected: two of the five nodes are in zone b, and one is not ready.
    let count = |selector: &str| format!("document.querySelectorAll('{selector}').length");
    let counts = [".tile", ".tile .gone", ".tile .not-ready"].map(|it| tab.value(&count(it)));
    assert_eq!(counts, [5, 2, 1]);
    assert!(
        tab.text("#inspector")
            .contains("deployment/web -n shop: 0 of 4 pods left")
    );
    assert!(tab.text("#groups").contains("statefulset/cache -n shop"));
    assert_accessible(&mut tab);

    tab.value(
        "{ const it = document.getElementById('case'); it.value = 0; it.dispatchEvent(new \
         Event('change')); }",
    );
    assert!(
        tab.text("#inspector")
            .contains("no etcd quorum without zone a")
    );
}
