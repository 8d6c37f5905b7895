//! The replay of a mission.

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::runs::Run;

const MISSION: &str = include_str!("../../scenarios/missions/search-and-service.yaml");

#[test]
#[ignore = "needs a browser"]
fn the_page_of_a_mission_has_its_numbers_its_charts_and_the_visits_of_each_robot() {
    let run = Run::of(MISSION, "--strategy nearest");
    let mut tab = Browser::shared().open(&run.page());
    assert!(tab.text("#numbers").contains("80 of 80"));
    assert!(tab.text("#charts").contains("Tasks held twice"));

    let record = run.json("mission.json");
    let visits = record["visits"].as_array().unwrap();
    let last = visits.iter().rfind(|visit| visit["robot"] == 1).unwrap();
    let task = &record["tasks"][last["task"].as_u64().unwrap() as usize]["name"];
    tab.choose("#look", "r-1");
    assert_eq!(tab.inspected("arrived")[0][2], task.as_str().unwrap());
    assert_accessible(&mut tab);
    tab.assert_no_errors();
}
