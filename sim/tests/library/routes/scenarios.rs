//! What scenarios can say about robots and tasks, with results that are worked out by hand.

use serde_json::{Value, json};

use super::*;

/// The summary of a scenario that has these sections, and these files beside it.
fn summary(sections: &str, files: &[(&str, &str)]) -> Result<Value, String> {
    let folder = tempfile::tempdir().expect("there is space");
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).expect("it can be written");
    }
    let text = format!("version: 1\nname: s\nmapping: {{t: r}}\n{sections}");
    let file = folder.path().join("s.yaml");
    let specs = Registry::default().specs();
    let plan = scenario::load_text(&text, &file, &Overrides::default(), &specs);
    let plan = plan.map_err(|error| error.to_string())?;
    assert_eq!(plan.warnings, [""; 0]);
    Ok(serde_json::to_value(run(&plan)).expect("it is JSON"))
}

#[test]
fn by_default_robots_trade_and_under_every_strategy_a_tie_goes_to_the_nearer_one() {
    let sections = "routes: {}\n\
        container: {range: 600, nodes: {a: {type: r, pos: [0, 0], speed: 1}, \
                                        b: {type: r, pos: [500, 0], speed: 1}}}\n\
        request: {nodes: {p: {type: t, pos: [4, 0]}, q: {type: t, pos: [497, 0]}}}\n";
    for (bidding, name) in [
        ("", "exchange"),
        ("strategy: cbba", "cbba"),
        ("strategy: ssi", "ssi"),
    ] {
        let summary = summary(&format!("{sections}bidding: {{{bidding}}}"), &[]).unwrap();
        assert_eq!(summary["strategy"], name);
        assert_eq!(summary["routes"], json!({"a": ["p"], "b": ["q"]}));
    }
}

#[test]
fn only_the_shortest_routes_are_optimal_and_their_share_follows_the_objective() {
    let sections = "container: {nodes: {a: {type: r, pos: [0, 0], speed: 1}, \
                                        b: {type: r, pos: [-4, 0], speed: 1}}, range: 9}\n\
        request: {nodes: {p: {type: t, pos: [1, 0]}, q: {type: t, pos: [-1.5, 0]}}}\n\
        routes: {objective: makespan}\n";
    let meets = |more: &str| {
        let plan = plan_of_text(
            "s",
            &format!("version: 1\nname: s\nmapping: {{t: r}}\n{more}"),
        );
        run(&plan).meets_expectations()
    };
    assert!(meets(&format!(
        "{sections}expect: {{optimal: true, optimality: 1, makespan_ms: 2500}}"
    )));

    // The nearest task goes to `a` at once, and `b` must then drive 6 to the other.
    let sections = sections
        .replace("[1, 0]", "[2, 0]")
        .replace("makespan}", "distance}\ncapacity: 1");
    let greedy = "bidding: {strategy: ssi}\n\
                  expect: {distance: 7.5, optimal: false, optimality: {at_least: 0.599, at_most: 0.601}}";
    assert!(meets(&format!("{sections}{greedy}")));
    assert!(meets(&format!(
        "{sections}expect: {{distance: 4.5, optimal: true}}"
    )));
}

#[test]
fn heights_count_for_the_radio_range() {
    let components = |height: u32| {
        let sections = format!(
            "routes: {{}}\nrequest: {{nodes: {{p: {{type: t, pos: [0, 0, 1]}}}}}}\n\
             container: {{range: 5, nodes: {{a: {{type: r, pos: [0, 0], speed: 1}}, \
                                             b: {{type: r, pos: [3, 0, {height}], speed: 1}}}}}}"
        );
        summary(&sections, &[]).unwrap()["components"].clone()
    };
    assert_eq!([components(4), components(5)], [1, 2]);
}

const FROM_TABLES: &str = "routes: {return: true}\n\
    container: {file: robots.csv, range: 5000}\n\
    request: {file: tasks.csv, attributes: {type: {constant: t}}}";

#[test]
fn robots_and_tasks_come_from_tables_as_spreadsheets_save_them() {
    let robots = "\u{feff}Name;Type;X;Y;Speed;earliest;\r\nvan;r;0;0;2;1min;\r\n;;;;;;\r\n";
    let tasks = "x,y,duration\n30,40,5s\n30,0,\n";
    let summary = summary(FROM_TABLES, &[("robots.csv", robots), ("tasks.csv", tasks)]).unwrap();
    assert_eq!(summary["stitching"], json!({"1": "van", "2": "van"}));
    assert_eq!(summary["distance"], 120.0);
    assert_eq!(summary["makespan_ms"], (60.0 + 5.0) * 1e3);
}

#[test]
fn degrees_become_metres_also_across_the_date_line() {
    let robots = "id,type,lat,lon,speed\nboat,r,60,179.995,1\nraft,r,60.001,179.995,0.1\n";
    let tasks = "name,latitude,longitude\nbuoy,60,-179.995\n";
    let summary = summary(FROM_TABLES, &[("robots.csv", robots), ("tasks.csv", tasks)]).unwrap();
    // At 60 degrees north, a degree of longitude is half of 111,195 m.
    let distance = summary["distance"].as_f64().unwrap();
    assert!((distance - 2.0 * 555.975).abs() < 0.1, "{distance}");
    assert_eq!(summary["components"], 1);
}

#[test]
fn mistakes_in_a_table_are_named() {
    let robots = "name,type,latitude,longitude,speed\nvan,r,52,13,2\n";
    let cases = [
        (
            "name,lat,lon\na,52,13\na,52,13\n",
            "row[2].name: duplicate node `a`",
        ),
        (
            "name,lat,lon\na,\"52,5\",13\n",
            "expected a number with a decimal point",
        ),
        ("name,lat,lon\na,52\n", "the row has 2 cells"),
        (
            "name,lat,latitude,lon\na,52,52,13\n",
            "two columns give the attribute `latitude`",
        ),
        (
            "name,lat,lon\na,113,52\n",
            "`latitude` must be a number from -90 to 90",
        ),
        ("name,x,y\na,1,2\n", "as places are in degrees"),
    ];
    for (tasks, expected) in cases {
        let files = [("robots.csv", robots), ("tasks.csv", tasks)];
        let error = summary(FROM_TABLES, &files).expect_err(tasks);
        assert!(error.contains(expected), "{error}");
    }
}
