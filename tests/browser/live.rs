//! The live page of a request is true to its run, while that goes on and after its end.

use huddle_problem::wording::percent;
use serde_json::json;

use crate::browser::Browser;
use crate::jobs::numbers;
use crate::place::Place;
use crate::runs::EDGE_CITY;
use crate::serve::{holders, page, summary, wait_for_the_end};
use crate::serving::Serving;

#[test]
#[ignore = "needs a browser"]
fn a_run_that_is_stepped_and_stopped_shows_its_summary_and_can_then_be_replayed() {
    let place = Place::with(&[("city.yaml", EDGE_CITY)]);
    let serving = Serving::of(&place, "--scenario city.yaml");
    let run = serving.start(&json!({"scenario": "city.yaml", "paused": true}));
    let mut followed = serving.follow(&run);
    followed.until_phase("paused");
    let mut at = 0;
    for _ in 0..3 {
        at = serving.step(&run, &mut followed)["now"]["at"]
            .as_u64()
            .unwrap();
    }
    let mut tab = Browser::shared().visit(&page(&serving, &format!("/live?run={run}")));
    tab.wait_until("document.getElementById('phase').textContent === 'paused'");
    tab.choose("#look", "track");
    let shown = tab.text("#inspector");
    assert!(
        !shown.contains("requested") && !shown.contains("not recorded"),
        "{shown}"
    );
    tab.choose("#look", "everything");

    // In the past, the right arrow steps through what has happened.
    let end = tab.text("#clock");
    tab.press("Home");
    let start = tab.text("#clock");
    tab.press("ArrowRight");
    assert_ne!(tab.text("#clock"), start);
    assert_eq!(serving.follow(&run).next()["now"]["at"], at);
    tab.press("End");
    assert_eq!(tab.text("#clock"), end);

    tab.click("#stop");
    wait_for_the_end(&mut tab);
    tab.settle();
    let summary = summary(&place, "edge-city/seed42-coalition-virtual");
    let shown = numbers(&mut tab);
    assert_eq!(shown[0].0, percent(summary["agreement"].as_f64().unwrap()));
    assert_eq!(
        shown[1].0.split(' ').next().unwrap().parse().ok(),
        summary["welfare"].as_f64()
    );
    assert_eq!(shown[2].0, summary["messages"].to_string());
    let mut held = holders(&mut tab);
    held.retain(|_, holder| holder != "nobody");
    for holders in held.values_mut() {
        holders.truncate(holders.find(',').unwrap_or(holders.len()));
    }
    assert_eq!(json!(held), summary["stitching"]);

    tab.value("document.activeElement.blur()");
    tab.press("Home");
    let start = tab.text("#clock");
    tab.press("ArrowRight");
    assert_ne!(tab.text("#clock"), start);
    tab.press(" ");
    assert_eq!(tab.text("#play"), "❚❚ Pause");
    tab.assert_no_errors();
}
