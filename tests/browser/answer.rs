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
    tab.wait_until("document.querySelector('.tiles')");
    assert_eq!(Some(&*tab.text("h1")), asked.output.lines().next());
    // Five nodes in three zones, before and after the loss of each zone. The only node of zone c is
    // not ready, so its loss needs one map.
    let count = |selector: &str| format!("document.querySelectorAll('{selector}').length");
    assert_eq!(
        (
            tab.value(&count(".tiles i")),
            tab.value(&count(".tiles .lost"))
        ),
        (25.into(), 9.into())
    );
    assert!(tab.text("#cases").contains("statefulset/cache -n shop"));
    assert_accessible(&mut tab);
}
