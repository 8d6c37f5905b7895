//! Tables of robots and tasks.

use huddle_samples::effort::scaled;
use huddle_sim::plan::Plan;
use itertools::Itertools;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;

use super::{assert_refused, load, number, plan, run, shuffled};

const VAN: &str = "name,x,y,speed\nvan,0,0,1\n";
const STOP: &str = "name,x,y\nmill,30,0\n";

/// A scenario with further `attributes` of robots and of tasks, and further lines.
fn fleet([of_robots, of_tasks]: [&str; 2], rest: &str) -> String {
    let routes = if rest.contains("routes:") {
        ""
    } else {
        "routes: {objective: distance}"
    };
    format!(
        "container: {{file: a.csv, attributes: {{type: {{constant: r}}, {of_robots}}}}}\n\
         request: {{file: b.csv, attributes: {{type: {{constant: t}}, {of_tasks}}}}}\n\
         mapping: {{t: r}}\n{routes}\n{rest}"
    )
}

fn plain() -> String {
    fleet(["", ""], "")
}

fn of_task(plan: &Plan, attribute: &str) -> f64 {
    number(plan.instance.request.nodes[0].attribute(attribute))
}

fn of_robot(plan: &Plan, attribute: &str) -> f64 {
    let robots = &plan.instance.container;
    number(robots.attribute(robots.nodes().next().unwrap(), attribute))
}

/// A column of one attribute: its heading, and what 1 in it is in metres and seconds.
type Written = (String, f64);

/// One of the `stems` with one of the `units`, as people join them.
fn written(stems: &[&str], units: &[(&str, f64)], random: &mut ChaCha8Rng) -> Written {
    let stem = stems.choose(random).unwrap();
    let (unit, factor) = *units.choose(random).unwrap();
    let heading = match random.random_range(0..4) {
        _ if unit.is_empty() => (*stem).to_owned(),
        0 => format!("{stem} ({unit})"),
        1 => format!("{} [{unit}]", stem.to_uppercase()),
        _ => format!("{stem}_{}", unit.replace('/', "_per_")),
    };
    (heading, factor)
}

#[test]
fn a_fleet_is_read_rightly_or_names_the_column_that_is_not() {
    const LENGTHS: [(&str, f64); 6] = [
        ("", 1.0),
        ("yd", 0.9144),
        ("m", 1.0),
        ("km", 1e3),
        ("ft", 0.3048),
        ("miles", 1609.344),
    ];
    const SPEEDS: [(&str, f64); 9] = [
        ("", 1.0),
        ("m/s", 1.0),
        ("kmh", 1.0 / 3.6),
        ("km/h", 1.0 / 3.6),
        ("mph", 0.44704),
        ("m/min", 1.0 / 60.0),
        ("ft/min", 0.00508),
        ("m/h", 1.0 / 3600.0),
        ("yards/sec", 0.9144),
    ];
    const TIMES: [(&str, f64); 6] = [
        ("", 1.0),
        ("sec", 1.0),
        ("min", 60.0),
        ("hours", 3600.0),
        ("ms", 1e-3),
        ("wk", 604_800.0),
    ];
    let mut random = ChaCha8Rng::seed_from_u64(165);
    let mut at_once = 0;
    for _ in 0..scaled(500) {
        let random = &mut random;
        let has_minutes = random.random_bool(0.3);
        let times = TIMES.map(|(unit, it)| {
            (
                unit,
                if has_minutes && unit.is_empty() {
                    60.0
                } else {
                    it
                },
            )
        });
        let mut robots = vec![
            ("x", written(&["x", "start_x", "pos_x"], &LENGTHS, random)),
            ("y", written(&["y", "start_y"], &LENGTHS, random)),
            ("z", written(&["z", "Altitude"], &LENGTHS, random)),
            (
                "speed",
                written(&["speed", "Speed", "avg_speed"], &SPEEDS, random),
            ),
            (
                "max_length",
                written(&["max_length", "Max length"], &LENGTHS, random),
            ),
        ];
        // A bare speed beside kilometres is refused.
        if robots[0].1.1 != 1.0 {
            robots[3].1 = written(&["speed", "avg_speed"], &SPEEDS[1..], random);
        }
        let tasks = vec![
            ("x", written(&["x", "X"], &LENGTHS, random)),
            ("y", written(&["y", "ycoord"], &LENGTHS, random)),
            (
                "duration",
                written(&["duration", "service_time", "unloading"], &times, random),
            ),
            (
                "latest",
                written(&["latest", "tw_end", "due_time"], &times, random),
            ),
        ];
        let sides = [robots, tasks].map(|columns| {
            let with_cell = |(role, column)| (role, column, f64::from(random.random_range(1..90)));
            columns.into_iter().map(with_cell).collect_vec()
        });
        let tables = sides.each_ref().map(|side| {
            let columns = side
                .iter()
                .map(|(_, (heading, _), cell)| (heading.clone(), vec![cell.to_string()]));
            shuffled(columns.collect(), random)
        });
        let tables = [&*tables[0], &*tables[1]];
        let unit = if has_minutes { "min" } else { "s" };
        let routes = format!("routes: {{time_unit: {unit}}}");
        let is_right = |plan: &Plan| {
            let readers: [fn(&Plan, &str) -> f64; 2] = [of_robot, of_task];
            sides.iter().zip(readers).all(|(side, read)| {
                let mut columns = side.iter();
                columns.all(|(role, (_, factor), cell)| {
                    (read(plan, role) / (cell * factor) - 1.0).abs() < 1e-9
                })
            })
        };

        let is_unknown = |heading: &str| {
            ["pos_x", "avg_speed", "unloading"]
                .iter()
                .any(|it| heading.to_lowercase().starts_with(it))
        };
        let unknown = sides
            .each_ref()
            .map(|side| side.iter().filter(|it| is_unknown(&it.1.0)).collect_vec());
        let said = match load(&tables, &fleet(["", ""], &routes)) {
            Ok(plan) if is_right(&plan) => {
                at_once += 1;
                continue;
            }
            Ok(plan) => plan.warnings.concat(),
            Err(found) => found,
        };
        let is_named = unknown
            .iter()
            .flatten()
            .any(|(_, (heading, _), _)| said.contains(heading));
        assert!(is_named, "{tables:?}: {said}");
        let keys = unknown.map(|side| {
            let mut keys = side
                .iter()
                .map(|(role, (heading, _), _)| format!("{role}: {{attribute: '{heading}'}}"));
            keys.join(", ")
        });
        assert!(
            is_right(&plan(&tables, &fleet([&keys[0], &keys[1]], &routes))),
            "{tables:?}"
        );
    }
    assert!(at_once > 0);
}

#[test]
fn a_converted_column_is_named_with_its_unit_and_formulas_see_it_as_written() {
    let tables = [
        "van_id,lat,lon,speed_kmh,range_km,colour\nv1,50,8,36,25,red\nv2,50,8,18,25,red\n",
        "stop_id,lat,lon,Duration (min),latest\nfarm,50.09,8,2,4000\n",
    ];
    let rest = "routes: {max_length: {attribute: range_km}}\n\
                credits: speed_kmh + range_km + lat + {request.Duration (min)}";
    let plan = plan(&tables, &fleet(["", ""], rest));
    assert_eq!(
        plan.tables,
        [
            "a.csv: 2 robots; name van_id, latitude lat, longitude lon, speed speed_kmh (km/h), \
             max_length range_km (km); other columns colour; no links are given, so the range is \
             unlimited",
            "b.csv: 1 task; name stop_id, latitude lat, longitude lon, latest (s), duration \
             Duration (min)"
        ]
    );
    let summary = serde_json::to_value(run(&plan)).unwrap();
    assert_eq!(summary["welfare"], 36.0 + 25.0 + 50.0 + 2.0);
    // 0.09 degrees are 10,008 m.
    assert_eq!(
        summary["makespan_ms"].as_f64().unwrap() as u64 / 1_000,
        1_000 + 120
    );
}

#[test]
fn a_stated_unit_comes_before_the_heading_and_the_unit_of_times() {
    let tables = [
        "x,y,speed,range\n0,0,36,0.02\n",
        "x,y,work_min,work_max\n30,0,2,5\n",
    ];
    let keys = [
        "speed: {attribute: speed, unit: km/h}",
        "duration: {attribute: work_min, unit: h}",
    ];
    let routes = "routes: {time_unit: min, max_length: {attribute: range, unit: km}}";
    let found = plan(&tables, &fleet(keys, routes));
    assert_eq!(
        [of_robot(&found, "speed"), of_task(&found, "duration")],
        [10.0, 7_200.0]
    );
    assert_eq!(
        run(&found).request().unstitched.len(),
        1,
        "30 m are too far"
    );

    assert_refused(&tables, &fleet(keys, "credits: speed"), &["`speed_kmh`"]);
    let other = ["speed: {attribute: speed, unit: km}", ""];
    assert_refused(
        &tables,
        &fleet(other, ""),
        &["not a unit of `speed`", "`km/h`"],
    );
    let bare = ["", "duration: {attribute: work_min}"];
    assert_refused(
        &tables,
        &fleet(bare, ""),
        &["`duration: {attribute: work_min, unit: min}`"],
    );
}

#[test]
fn a_column_with_two_readings_is_refused_with_a_key_for_each() {
    let minimum = "x,y,duration_min,duration_max\n1,0,2,5\n";
    let keys = ["duration_min, unit: min}`", "duration_min, unit: s}`"];
    assert_refused(&[VAN, minimum], &plain(), &keys);
    let twice = "x,y,speed_kmh,speed_mph\n0,0,80,50\n";
    let keys = [
        "`speed: {attribute: speed_kmh}`",
        "`speed: {attribute: speed_mph}`",
    ];
    assert_refused(&[twice, STOP], &plain(), &keys);
    let bare = "x_km,y_km,speed\n0,0,40\n";
    assert_refused(
        &[bare, STOP],
        &plain(),
        &["`speed: {attribute: speed, unit: km/h}`"],
    );
    let event = "events: [{at: 1s, attributes: {node: '1', values: {speed_kmh: 9}}}]";
    let kmh = "x,y,speed_kmh\n0,0,80\n";
    assert_refused(&[kmh, STOP], &fleet(["", ""], event), &["set `speed`"]);
}

#[test]
fn a_capacity_beside_unread_numbers_is_a_load_or_a_count_as_the_scenario_says() {
    let tables = [
        "van_id,x,y,speed,capacity\nv1,0,0,1,500\nv2,50,0,1,\n",
        "order_id,x,y,floor,weight\no1,1,0,3,400\no2,2,0,3,400\n",
    ];
    let [load, count] = [
        "demand: {attribute: weight}",
        "capacity: {attribute: capacity}",
    ];
    assert_refused(&tables, &plain(), &[load, count]);
    for weight in ["400 kg", "\"1,200\""] {
        assert_refused(
            &[tables[0], &format!("x,y,weight\n1,0,{weight}\n")],
            &plain(),
            &[load, count],
        );
    }
    let heavy = [tables[0].replace(",\n", ",500\n"), tables[1].to_owned()];
    for (scenario, note, vans) in [
        (fleet(["", load], ""), "capacity (load)", 2),
        (fleet(["", ""], count), "capacity (number of tasks)", 1),
    ] {
        let found = plan(&[&heavy[0], &heavy[1]], &scenario);
        assert!(found.tables[0].contains(note), "{:?}", found.tables);
        assert_eq!(run(&found).request().routes.as_ref().unwrap().len(), vans);
        plan(&tables, &scenario);
    }
}

#[test]
fn the_name_of_a_file_or_a_node_is_no_formula_that_reads_a_limit() {
    let robots = "name,x,y,speed,capacity\ncapacity-1,0,0,1,1\nvan,0,0,1,1\n";
    let scenario = plain().replace("a.csv,", "a.csv, edges: [[van, capacity-1]],");
    assert!(plan(&[robots, STOP], &scenario).instance.capacity.is_some());
}

#[test]
fn a_type_may_list_skills_unless_a_team_counts_them() {
    let robots = "name,x,y,speed,skills\nnear,0,0,1,gas|water\nfar,900,0,1,water\n";
    let scenario = "container: {file: a.csv, attributes: {type: {attribute: skills}}}
request: {file: b.csv}\nmapping: {gas: gas, water: water}\nroutes: {objective: distance}";
    let tasks = "name,x,y,type\nleak,10,0,gas\ntap,20,0,water\n";
    let found = plan(&[robots, tasks], scenario);
    assert_eq!(found.warnings, [""; 0]);
    assert_eq!(
        json!(run(&found))["routes"],
        json!({"near": ["leak", "tap"]})
    );

    let mission = format!("{scenario}\nmission: {{}}");
    assert_eq!(
        json!(run(&plan(&[robots, tasks], &mission)))["tasks_done"],
        2
    );
    let team = "name,x,y,type,robots.water\nflood,10,0,water,2\n";
    assert_refused(&[robots, team], &mission, &["`gas|water` lists skills"]);
}

#[test]
fn columns_with_unknown_headings_lead_to_their_keys() {
    let tasks = "Lat,Lon,hover_s,Window End\n50,8,20,09:00\n";
    let keys = [
        "`latitude: {attribute: \"Base Lat\"}`",
        "`speed: {attribute: top_mph}`",
    ];
    assert_refused(
        &["Base Lat,Base Lon,top_mph\n50,8,9\n", tasks],
        &plain(),
        &keys,
    );
    let warnings = plan(&["lat,lon,speed\n50,8,9\n", tasks], &plain())
        .warnings
        .concat();
    for key in [
        "`duration: {attribute: hover_s}`",
        "`latest: {attribute: \"Window End\"}`",
    ] {
        assert!(warnings.contains(key), "{warnings}");
    }
}

#[test]
fn a_unit_that_is_unknown_or_misplaced_must_be_stated() {
    for (role, unit, factor, words) in [
        ("speed", "km/h", 1.0 / 3.6, ["kmh", "km_per_h"]),
        ("z", "ft", 0.3048, ["ft", "feet"]),
        ("latest", "min", 60.0, ["min", "minutes"]),
    ] {
        let misplaced = words.map(|it| [format!("{it}_on_site"), format!("own_{it}_avg")]);
        let unknown = ["own (cubits)", "own [?]", "own_months"].map(str::to_owned);
        for heading in misplaced.as_flattened().iter().chain(&unknown) {
            let robots = format!("x,y,speed,{heading}\n0,0,1,36\n");
            let with = |more: &str| {
                fleet(
                    [&format!("{role}: {{attribute: '{heading}'{more}}}"), ""],
                    "",
                )
            };
            let offered = if unknown.contains(heading) { "" } else { unit };
            assert_refused(
                &[&robots, STOP],
                &with(""),
                &[heading, &format!("unit: {offered}")],
            );
            let found = plan(&[&robots, STOP], &with(&format!(", unit: {unit}")));
            assert!(
                (of_robot(&found, role) - 36.0 * factor).abs() < 1e-9,
                "{heading}"
            );
        }
    }
    let robots = "x,y,speed,endurance_min,reach\n0,0,1,30,90\n";
    let limit = |column: &str| {
        fleet(
            ["", ""],
            &format!("routes: {{max_length: {{attribute: {column}}}}}"),
        )
    };
    assert_refused(
        &[robots, STOP],
        &limit("endurance_min"),
        &["unit of length"],
    );
    let line = &plan(&[robots, STOP], &limit("reach")).tables[0];
    assert!(
        line.ends_with("max_length reach; other columns endurance_min"),
        "{line}"
    );
}

#[test]
fn mixed_units_get_a_warning() {
    let (van, stop) = ("x_km,y_km,speed_kmh\n0,0,36\n", "x_km,y_km\n1,0\n");
    let ranged = |range: u32| plain().replace("a.csv,", &format!("a.csv, range: {range},"));
    let loads = fleet(
        [
            "capacity: {attribute: capacity_t}",
            "demand: {attribute: demand_kg}",
        ],
        "",
    );
    for (tables, scenario, expected) in [
        ([van, STOP], plain(), "`x: {attribute: x, unit: km}`"),
        (
            [van, "x_km,y\n1,0\n"],
            plain(),
            "`y: {attribute: y, unit: km}`",
        ),
        ([van, stop], ranged(5), "`range: 5000`"),
        (
            [
                "x,y,speed,capacity_t\n0,0,1,1\n",
                "x,y,demand_kg\n1,0,400\n",
            ],
            loads,
            "loads are not converted",
        ),
        (
            [VAN, "x,y,height_m\n1,0,4\n"],
            plain(),
            "`z: {attribute: height_m}`",
        ),
    ] {
        let warnings = plan(&tables, &scenario).warnings.concat();
        assert!(warnings.contains(expected), "{expected}: {warnings}");
    }
    let stated = fleet(["", "y: {attribute: y, unit: m}"], "");
    assert_eq!(plan(&[van, "x_km,y\n1,0\n"], &stated).warnings, [""; 0]);
    assert_eq!(plan(&[van, stop], &ranged(5_000)).warnings, [""; 0]);
}

#[test]
fn rows_are_skipped_by_name() {
    let tasks = "stop,x,y\ndepot,0,0\nmill,30,0\ndepot,0,0\n";
    let skipping = |names: &str| plain().replace("b.csv,", &format!("b.csv, skip: [{names}],"));
    let found = plan(&[VAN, tasks], &skipping("depot"));
    assert_eq!(
        found.tables[1],
        "b.csv: 1 task; name stop, x, y; skipped depot"
    );
    let numbered = plan(&[VAN, "x,y\n0,0\n30,0\n"], &skipping("1"));
    assert_eq!(&*numbered.instance.request.nodes[0].name, "2");
    assert_refused(&[VAN, STOP], &skipping("depot"), &["no row is called so"]);
}

#[test]
fn short_names_of_degrees_work_under_attributes() {
    let tables = ["north,east,speed\n50,8,9\n", "lat,lon\n50.09,8\n"];
    let keys = [
        "lat: {attribute: north}, lon: {attribute: east}",
        "latitude: {attribute: lat}, lon: {constant: 8}",
    ];
    let found = plan(&tables, &fleet(keys, ""));
    assert_eq!(found.warnings, [""; 0]);
    assert_eq!(of_task(&found, "y").round(), 10_008.0);
}

#[test]
fn a_time_is_read_or_its_mistake_is_named() {
    let table = |time: &str| format!("x,y,earliest\n1,0,{time}\n");
    // 2027-01-08 is day 20,826 after 1970.
    let morning = 20_826.0 * 86_400.0 + 7.5 * 3_600.0;
    for (time, seconds) in [
        ("2027-01-08T08:30+01:00", morning),
        ("2027-01-08T07:30Z", morning),
        ("2027-01-08T08:30:00+01:00[Europe/Berlin]", morning),
        ("2027-01-08 08:30:00 +0100", morning),
        ("2027-01-08 07:30:00 UTC", morning),
        ("2027-1-8 7:30", morning),
        ("2027-01-08 7:30 AM", morning),
        ("7:30\u{202f}PM", 70_200.0),
        ("30:00", 108_000.0),
    ] {
        assert_eq!(
            of_task(&plan(&[VAN, &table(time)], &plain()), "earliest"),
            seconds,
            "{time}"
        );
    }
    for (time, mistake) in [
        ("08:75", "more than 59 minutes"),
        ("2027-02-30T08:00", "no such day"),
        ("2027-02-03T25:00", "a time up to"),
        ("0800", "`08:00`"),
        ("1/8/2027 8:30", "begins with its year"),
        ("1899-12-31T08:30:00Z", "before 1970"),
        ("2027-01-08T08:30[Europe/Berlin]", "without its offset"),
    ] {
        assert_refused(&[VAN, &table(time)], &plain(), &[time, mistake]);
    }
}

#[test]
fn a_night_shift_leads_to_hours_after_24() {
    let owl = |end: &str| format!("x,y,speed,shift_start,shift_end\n0,0,1,22:00,{end}\n");
    assert_refused(
        &[&owl("06:00"), STOP],
        &plain(),
        &["write `30:00` for `06:00`"],
    );
    let yard = |window: &str| format!("x,y,tw_start,tw_end\n9,0,{window}\n");
    let early = plan(&[&owl("30:00"), &yard("01:00,02:00")], &plain());
    assert!(
        early
            .warnings
            .concat()
            .contains("write `26:00` for `02:00`")
    );
    let open = plan(&[&owl("30:00"), &yard("02:00,")], &plain());
    assert!(open.warnings.concat().contains("write `26:00` for `02:00`"));
    let late = plan(&[&owl("30:00"), &yard("25:00,26:00")], &plain());
    assert_eq!(
        (late.warnings.len(), run(&late).request().stitching.len()),
        (0, 1)
    );
}

#[test]
fn hints_name_the_column_that_is_meant() {
    let sites = ",site,x,y\n1,Depot,0,0\n2,mill,3,4\n";
    let skipping = plain().replace("b.csv,", "b.csv, skip: [Depot],");
    assert_refused(&[VAN, sites], &skipping, &["`keys: {id: site}`"]);
    let warnings = plan(&[VAN, "x,y,Latest Start\n1,0,11:00\n"], &plain()).warnings;
    assert!(warnings[0].contains("`latest: {attribute"), "{warnings:?}");
    let van = "x,y,Velocidad (km/h)\n0,0,30\n";
    assert_refused(
        &[van, STOP],
        &plain(),
        &["speed: {attribute: \"Velocidad (km/h)\"}"],
    );
    let tables = [
        "x,y,speed,capacity\n0,0,1,500\n",
        "x,y,Gewicht\n1,0,400 kg\n",
    ];
    assert_refused(&tables, &plain(), &["demand: {attribute: Gewicht}"]);
}
