//! Tables of robots and tasks as people have them. The judge is the same fleet in a clean table.

use huddle_sim::Registry;
use huddle_sim::plan::Plan;
use huddle_sim::scenario::{Overrides, load_text};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::run;

const VAN: &str = "name,x,y,speed\nvan,0,0,1\n";
const STOPS: &str = "name,x,y\nbakery,5,0\nschool,9,0\ndock,14,0\n";
const ROUTES: &str = "routes: {objective: distance}";

/// Reads two tables with the rest of a scenario. `keys` are further keys of its request.
fn load(robots: &str, tasks: &str, keys: &str, rest: &str) -> Result<Plan, String> {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("robots.csv"), robots).unwrap();
    std::fs::write(folder.path().join("tasks.csv"), tasks).unwrap();
    let text = format!(
        "version: 1\nname: fleet\nmapping: {{t: r}}\n{rest}\n\
         container: {{file: robots.csv, range: 1e8, attributes: {{type: {{constant: r}}}}}}\n\
         request: {{file: tasks.csv, attributes: {{type: {{constant: t}}}}, {keys}}}"
    );
    let file = folder.path().join("fleet.yaml");
    let specs = Registry::default().specs();
    load_text(&text, &file, &Overrides::default(), &specs).map_err(|found| found.to_string())
}

#[track_caller]
fn summary(robots: &str, tasks: &str, rest: &str) -> Value {
    let plan = load(robots, tasks, "", rest).unwrap_or_else(|found| panic!("{found}"));
    serde_json::to_value(run(&plan)).unwrap()
}

fn tasks_done(summary: &Value) -> usize {
    summary["stitching"].as_object().unwrap().len()
}

#[track_caller]
fn assert_refused(robots: &str, tasks: &str, cause: &str) {
    let Err(found) = load(robots, tasks, "", ROUTES) else {
        panic!("it is read, in spite of {cause}")
    };
    assert!(found.contains(cause), "{found}");
}

#[test]
fn the_column_that_plainly_has_ids_names_the_rows() {
    let robots = "depot_id,Vehicle ID,x,y,speed\n1,40,0,0,1\n";
    for tasks in [
        "stop_id,x,y\n2,5,0\n1,9,0\n",
        "x,y,parcelId\n5,0,2\n9,0,1\n",
        ",x,y\n2,5,0\n1,9,0\n",
        ",name,id,x,y\n0,shop,2,5,0\n1,shop,1,9,0\n",
        "customer_id,order_id,x,y\n7,2,5,0\n8,1,9,0\n",
        "Task\n\nTask,x,y\n2,5,0\n1,9,0\n",
    ] {
        let found = summary(robots, tasks, ROUTES);
        assert_eq!(found["routes"], json!({"40": ["2", "1"]}), "{tasks}");
    }
    let two = "order_id,stop_id,x,y\n1,p,5,0\n";
    assert_refused(VAN, two, "`order_id` or in `stop_id`");
    let plan = load(VAN, two, "keys: {id: stop_id}", ROUTES).unwrap();
    assert_eq!(&*plan.instance.request.nodes[0].name, "p");
    assert_refused(VAN, "order_id,x,y\n1,5,0\n1,9,0\n", "duplicate node `1`");
}

#[test]
fn the_limits_in_a_table_of_robots_hold_unless_the_scenario_has_its_own() {
    let loads = "name,x,y,Demand\nbakery,5,0,7\nschool,9,0,4\ndock,14,0,5\n";
    let longer = "routes: {objective: distance, max_length: 20}";
    for (column, cell, tasks, rest, done) in [
        ("Capacity", "1", STOPS, "", 1),
        ("capacity", "inf", STOPS, "", 3),
        ("capacity", "1", STOPS, "capacity: 2", 2),
        ("capacity", "1", STOPS, "credits: 2 * capacity", 3),
        ("capacity", "9", loads, "", 2),
        ("seats", "4", loads, "resources: {seats: {}}", 1),
        ("Max length", "10", STOPS, "", 2),
        ("max_length", "inf", STOPS, "", 3),
    ] {
        let robots = format!("name,x,y,speed,{column}\nvan,0,0,1,{cell}\n");
        let found = summary(&robots, tasks, &format!("{ROUTES}\n{rest}"));
        assert_eq!(tasks_done(&found), done, "{column} {cell} {rest}");
    }
    let short = "name,x,y,speed,max_length\nvan,0,0,1,6\n";
    assert_eq!(tasks_done(&summary(short, STOPS, longer)), 3);
    let bus = "name,x,y,speed,capacity\nbus,0,0,1,9\n";
    let mission = summary(bus, loads, &format!("{ROUTES}\nmission: {{}}"));
    assert!(mission["tasks_done"].as_u64().unwrap() < 3);
    assert_refused(VAN, loads, "there is no resource");
}

#[test]
fn a_column_of_robots_that_nothing_reads_is_named() {
    let robots = "name,x,y,speed,colour,wage\nvan,0,0,1,red,3\n";
    let plan = load(robots, STOPS, "", "routes: {}\ncredits: 9 - wage").unwrap();
    assert_eq!(
        plan.warnings,
        ["container: nothing reads the column `colour`"]
    );
    let misspelt = "name,x,y,speed,capacty\nvan,0,0,1,2\n";
    assert_refused(misspelt, STOPS, "did you mean `capacity`?");
}

#[test]
fn a_cell_may_list_several_robots() {
    let robots = "name,x,y,speed\n1,5,0,1\n2,7,0,1\n3,90,0,1\n";
    for only in ["3|2", "3,2", "3 2", "\"3; 2\"", "['3', '2']", "2.0"] {
        let tasks = format!("name;x;y;only\nbakery;5;0;{only}\n");
        let found = summary(robots, &tasks, ROUTES);
        assert_eq!(found["routes"], json!({"2": ["bakery"]}), "{only}");
    }
    assert_refused(robots, "x,y,only\n5,0,2|4\n", "unknown container node `4`");
}

/// A van with a shift, a task with a window and a duration, and one without either.
fn timed([shift, opens, closes, duration]: [&str; 4], keys: &str, rest: &str) -> Value {
    let robots = format!("name;x;y;speed;earliest;latest\nvan;0;0;0,5;{shift};inf\n");
    let tasks = format!(
        "name;x;y;earliest;latest;duration\nmill;60;0;{opens};{closes};{duration}\nford;30;0;;;\n"
    );
    let routes = format!("routes: {{discount: 0.999, {keys}}}\n{rest}");
    summary(&robots, &tasks, &routes)
}

#[test]
fn times_give_the_same_routes_on_any_clock() {
    let in_minutes = "time_unit: min";
    let clocks = [
        (["08:00", "8:30", "09:00:00", "00:15:00"], "", 28_800.0),
        (["8:00 AM", "8:30 AM", "1:00 PM", "15min"], "", 28_800.0),
        (["480", "510", "inf", "15"], in_minutes, 28_800.0),
        (["8h", "510,0", "540", "900s"], in_minutes, 28_800.0),
        (["1700000000", "1700001800", "", "15"], in_minutes, 1.7e9),
        (
            [
                "2023-11-14 22:13:20",
                "2023-11-14T23:43:20+01:00",
                "NaT",
                "0 days 00:15:00",
            ],
            "",
            1.7e9,
        ),
    ];
    let clean = ["0", "1800", "3600", "900"];
    for (rest, reward) in [("", "welfare"), ("mission: {}", "reward")] {
        let expected = timed(clean, "", rest);
        assert_eq!(expected["makespan_ms"], 2_700e3);
        for (times, keys, start) in clocks {
            let found = timed(times, keys, rest);
            for metric in ["makespan_ms", "distance", reward] {
                assert_eq!(
                    found[metric], expected[metric],
                    "{metric}: {times:?} {rest}"
                );
            }
            if rest.is_empty() {
                assert_eq!(found["schedules"]["van"][1]["starts_s"], start + 1_800.0);
            }
        }
    }
}

#[test]
fn a_fruitless_search_is_given_up_as_soon_under_dates_as_without() {
    let robots = "name,x,y,speed,earliest\nvan,0,0,1,2031-03-04 06:00\n";
    let mission = "mission: {tasks: discovered, sensing: 1, idle: explore, area: [9, 9]}";
    let found = summary(robots, "x,y\n0,0\n50,0\n", &format!("{ROUTES}\n{mission}"));
    assert_eq!(found["tasks_done"], 1);
    assert!(found["distance"].as_f64().unwrap() < 1e4);
}

#[test]
fn without_a_shift_routes_with_dates_begin_just_in_time_in_any_zone() {
    for date in [
        "2031-03-04 06:00",
        "2031-03-04T00:00:02Z",
        "2031-03-04T06:00:00+09:00",
    ] {
        for window in [format!("{date},{date}"), format!(",{date}")] {
            let tasks = format!("x,y,earliest,latest\n5,0,{window}\n");
            assert_eq!(summary(VAN, &tasks, ROUTES)["makespan_ms"], 5e3, "{window}");
        }
    }
    // These stand for no limit, and are no dates.
    let open = "x,y,latest\n9e4,0,1e9\n5,0,999999999\n6,0,2147483647\n7,0,60\n";
    assert_eq!(tasks_done(&summary(VAN, open, ROUTES)), 4);
}

#[test]
fn a_time_with_two_readings_is_refused_in_its_row() {
    let shift = "name,x,y,speed,earliest\nvan,0,0,1,08:00\n";
    for (robots, tasks, cause) in [
        (VAN, "x,y,duration\n5,0,1\n6,0,00:15\n", "tasks.csv:3"),
        (VAN, "x,y,duration\n5,0,00:15\n", "or minutes and seconds"),
        (VAN, "x,y,latest\n5,0,03/04/2031 06:00\n", "tasks.csv:2"),
        (VAN, "x,y,earliest\n5,0,45413.25\n", "`time_unit: d`"),
        (
            shift,
            "x,y,latest\n5,0,2031-03-04 09:00\n",
            "its day is not known",
        ),
        (
            shift,
            "x,y,earliest\n5,0,2031-03-04 09:00\n",
            "its day is not known",
        ),
    ] {
        assert_refused(robots, tasks, cause);
    }
}

#[test]
fn plain_times_that_may_have_another_unit_lead_to_its_key() {
    let shift = "name,x,y,speed,earliest\nvan,0,0,1,07:00\n";
    assert_refused(shift, "x,y,latest\n5,0,450\n", "`time_unit: min`");
    assert_refused(shift, "x,y,duration\n5,0,20\n", "`time_unit: min`");
    assert_refused(VAN, "x,y,earliest\n5,0,1930000123000\n", "`time_unit: ms`");
    let warnings = |rest| {
        load(VAN, "x,y,latest\n90,0,30\n", "", rest)
            .unwrap()
            .warnings
    };
    assert!(warnings(ROUTES).concat().contains("`time_unit`"));
    assert!(warnings("routes: {time_unit: s}").is_empty());
}

#[test]
fn columns_and_durations_may_be_written_as_routing_tools_do() {
    let clean = summary(
        "name,lat,lon,speed,earliest\nvan,50,8,9,07:00\n",
        "name,lat,lon,earliest,duration\nmill,50.1,8,08:00,5430\n",
        ROUTES,
    );
    let found = summary(
        "name,start_lat,Start Lon,speed,shift_start\nvan,50,8,9,07:00\n",
        "name,lat,lon,tw_start,service_time\nmill,50.1,8,08:00,PT1H30M30S\n",
        ROUTES,
    );
    assert_eq!(found["schedules"], clean["schedules"]);
    assert_refused(VAN, "x,y,duration\n5,0,P1M\n", "must be a duration");
}

#[test]
fn a_missing_attribute_leads_to_the_line_that_gives_it() {
    let depots = "name,depot_lat,depot_long,speed\nvan,50,8,9\n";
    assert_refused(depots, STOPS, "`longitude: {attribute: depot_long}`");
    assert_refused(
        VAN,
        "name,pos_x,pos_y\nmill,1,2\n",
        "`y: {attribute: pos_y}`",
    );
    assert_refused("name,x,y\nvan,0,0\n", STOPS, "`speed: {constant: NUMBER}`");
    assert_refused(VAN, "x,y,demand\n1,2,3\n", "`payload: {constant: 10}`");
}

#[test]
fn a_row_of_sums_is_no_task_unless_the_scenario_keeps_it() {
    for last in ["Razem,14,6", "Total,,"] {
        let tasks = format!("name,x,y\nmill,5,2\nford,9,4\n{last}\n");
        assert_refused(VAN, &tasks, "`totals: skip`");
        let plan = load(VAN, &tasks, "totals: skip", ROUTES).unwrap();
        assert_eq!(plan.instance.request.len(), 2);
    }
    let chance = "name,x,y\nmill,5,2\nford,9,4\ndock,14,6\n";
    let plan = load(VAN, chance, "totals: keep", ROUTES).unwrap();
    assert_eq!(plan.instance.request.len(), 3);
}

fn haversine(from: [f64; 2], to: [f64; 2]) -> f64 {
    let [from, to] = [from, to].map(|place| place.map(f64::to_radians));
    let half = |axis: usize| ((to[axis] - from[axis]) / 2.0).sin().powi(2);
    let share = half(0) + from[0].cos() * to[0].cos() * half(1);
    2.0 * 6_371_008.8 * share.sqrt().asin()
}

#[test]
fn distances_are_within_a_percent_of_great_circles_or_the_scenario_is_refused() {
    let mut random = ChaCha8Rng::seed_from_u64(139);
    let mut refused = 0;
    for case in 0..60 {
        let middle = [
            random.random_range(-60.0..60.0),
            random.random_range(-180.0..180.0),
        ];
        let spread = [0.1, 8.0, 28.0][case % 3];
        let places: [[f64; 2]; 4] =
            std::array::from_fn(|_| middle.map(|it| it + random.random_range(-spread..spread)));
        let [a, b, c, d] = places.map(|[north, east]| format!("{north},{east}"));
        let robots = format!("lat,lon,speed\n{a},20\n{b},20\n");
        let plan = match load(&robots, &format!("lat,lon\n{c}\n{d}\n"), "", ROUTES) {
            Ok(plan) => plan,
            Err(found) => {
                assert!(spread > 8.0 && found.contains("flat map"), "{found}");
                refused += 1;
                continue;
            }
        };
        let problem = &plan.instance;
        let tasks: Vec<_> = problem.request.ids().collect();
        for robot in problem.container.nodes() {
            let found = problem.schedule(robot, &tasks).unwrap().length();
            let exact =
                haversine(places[robot.index()], places[2]) + haversine(places[2], places[3]);
            assert!((0.999_999..=1.01).contains(&(found / exact)), "{places:?}");
        }
    }
    assert!(refused > 0);
}
