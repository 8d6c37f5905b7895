//! Files as people save them give the result of a clean one, or a message that names the cause.

use std::fs;

use huddle_sim::Registry;
use huddle_sim::plan::{Nanos, Plan, SECOND};
use huddle_sim::scenario::{Overrides, load_text};
use huddle_sim::workload::{Listed, Source};

const REQUEST: &str = "request: {nodes: {task: {type: job}}}\nmapping: {job: host}\n";

/// Reads the rest of a scenario beside a file with this name and content.
fn load(rest: &str, name: &str, content: &str) -> Result<Plan, String> {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join(name), content).unwrap();
    let text = format!("version: 1\nname: saved\n{rest}");
    let file = folder.path().join("saved.yaml");
    let strategies = Registry::default().specs();
    load_text(&text, &file, &Overrides::default(), &strategies).map_err(|found| found.to_string())
}

fn yaml(rest: &str) -> Result<Plan, String> {
    load(rest, "unused", "")
}

fn graph(name: &str, content: &str, keys: &str) -> Result<Plan, String> {
    let container = format!("{{file: {name}, attributes: {{type: {{constant: host}}}}{keys}}}");
    load(&format!("container: {container}\n{REQUEST}"), name, content)
}

fn jobs(columns: &str, table: &str) -> Result<Vec<Listed>, String> {
    let rest = format!(
        "container: {{nodes: {{n: {{cpu: 8}}}}}}\nresources: {{cpu: {{}}}}\n\
         workload: {{file: jobs.csv, columns: {{demand: {{cpu: '1'}}, {columns}}}}}"
    );
    let plan = load(&rest, "jobs.csv", table)?;
    match &plan.jobs().unwrap().workload.source {
        Source::Listed(jobs) => Ok(jobs.to_vec()),
        _ => panic!("the jobs are listed"),
    }
}

fn arrivals(formula: &str, table: &str) -> Result<Vec<Nanos>, String> {
    let jobs = jobs(&format!("arrival: '{formula}'"), table)?;
    Ok(jobs.iter().map(|job| job.arrives / SECOND).collect())
}

fn trace(columns: &str, table: &str) -> Result<Plan, String> {
    let rest = format!(
        "container: {{nodes: {{mast: {{x: 0, y: 0}}}}}}\nclusters: {{leaders: [mast]}}\n\
         entities: {{bus: {{trace: {{file: bus.csv, columns: {{{columns}}}}}}}}}"
    );
    load(&rest, "bus.csv", table)
}

/// The entities of a trace with all their points.
fn entities(columns: &str, table: &str) -> String {
    format!(
        "{:?}",
        huddle_sim::mobility::mobility_of(&trace(columns, table).unwrap())
    )
}

#[track_caller]
fn assert_refused<T>(result: Result<T, String>, cause: &str) {
    let Err(message) = result else {
        panic!("it is read, in spite of {cause}")
    };
    assert!(message.contains(cause), "{message}");
}

/// A table with a title, with the line of Excel, with comments, and joined from two files.
fn as_saved(table: &str) -> [String; 5] {
    let header = table.lines().next().unwrap();
    [
        format!("Survey of May, by site, draft,,\n,,\n{table}"),
        format!("sep=;\r\n{}", table.replace(',', ";")),
        format!("\"sep=:\"\n{}", table.replace(',', ":")),
        format!("# exported: today\n\n{}", table.replace(',', "\t")),
        format!("{table}{header}\n"),
    ]
}

#[test]
fn what_stands_above_the_header_of_a_table_changes_nothing() {
    let edges = |table: &str| {
        let plan = graph("links.csv", table, "").unwrap();
        format!("{:?}", plan.instance.container.edges())
    };
    let clean = "from,to,km\nGraz,Linz,220\n";
    for table in as_saved(clean) {
        assert_eq!(edges(&table), edges(clean), "{table}");
    }
    for table in as_saved("job,at\na,10\nb,25\n") {
        assert_eq!(arrivals("at", &table), Ok(vec![0, 15]), "{table}");
    }
    let clean = "time,x,y\n0,0,0\n60,500,0\n";
    for table in as_saved(clean).into_iter().chain([clean.to_uppercase()]) {
        assert_eq!(entities("", &table), entities("", clean), "{table}");
    }
    assert_refused(arrivals("at", "Title\nat\n1\nsoon\n"), "line 4");
}

#[test]
fn what_one_kind_of_table_accepts_all_accept() {
    let links = |table| {
        let plan = graph("links.csv", table, "").unwrap();
        format!("{:?}", plan.instance.container.edges())
    };
    assert_eq!(
        links(";from;to;km\n0;a;b;2,5\n"),
        links("from,to,km\na,b,2.5\n")
    );
    assert_eq!(arrivals("at", "JOB;AT\na;0,5\nb;2,5\n"), Ok(vec![0, 2]));
    assert_eq!(arrivals("at", "at\n08:00:00\n9h\n"), Ok(vec![0, 3_600]));
    let clean = entities("", "time,x,y\n0,0,0\n60,2.5,0\n");
    assert_eq!(
        entities("", "time;x;y;\n08:00:00;0;0\n08:01:00;2,5;0;\n"),
        clean
    );
    assert_refused(trace("", "time,x,y\n08:00,0,0\n"), "hours and minutes, or");
    assert_refused(
        trace("", "entity,time,x,y\na,1,0,0\nTotal,1,0,0\n"),
        "the sum of",
    );
    assert_refused(graph("a.csv", "name,cpu\na,1\nTotal,1\n", ""), "the sum of");
}

#[test]
fn serial_dates_are_not_taken_for_seconds() {
    let table = "at,end\n45413.25,45413.5\n45414.5,45415\n";
    assert_refused(arrivals("at", table), "serial dates");
    assert_refused(
        jobs("arrival: '0', lifetime: end - at", table),
        "serial dates",
    );
    assert_eq!(arrivals("(at) * 86400", table), Ok(vec![0, 30 * 3_600]));
    assert_eq!(arrivals("at * 1", "at\n45413\n45415\n"), Ok(vec![0, 2]));
    assert_eq!(arrivals("at", "at\n45413\n0\n"), Ok(vec![0, 45_413]));
    assert!(jobs("arrival: at, lifetime: runs", "at,runs\n0,43200\n").is_ok());

    let table = "time,x,y\n45413.25,0,0\n45413.5,500,0\n";
    assert_refused(trace("", table), "serial dates");
    assert_eq!(
        entities("time_unit: d", table),
        entities("", "time,x,y\n0,0,0\n21600,500,0\n")
    );
    assert!(trace("", "time,x,y\n45413,0,0\n45414,5,0\n").is_ok());
}

#[test]
fn a_cell_with_two_readings_is_refused() {
    assert_refused(arrivals("at", "job,at\na,08:30\n"), "hours and minutes, or");
    assert_eq!(arrivals("at", "job|at\na|0\nb|08:30\n"), Ok(vec![0, 510]));
    assert_refused(arrivals("at", "at\n30M\n"), "a size in bytes");
    assert_eq!(arrivals("at / 1024", "at\n0\n3K\n"), Ok(vec![0, 3]));
    assert_refused(
        arrivals("at", "job,at\na,1\nb,2\nTotal,3\n"),
        "the sum of the others",
    );
    assert_refused(graph("a.csv", "from;to;km\na;b;1.200\n", ""), "thousands");
    assert!(graph("a.csv", "from;to;km\na;b;1.200\nb;c;0.5\n", "").is_ok());
    assert_refused(trace("", "time;x;y\n0;1.200;0\n5;900;0\n"), "thousands");
}

#[test]
fn an_empty_time_limit_is_no_limit() {
    let estimate = |limit| {
        let table = format!("Submit|Timelimit\n0|{limit}\n");
        jobs("arrival: Submit, estimate: Timelimit", &table).map(|jobs| jobs[0].estimate)
    };
    assert_eq!(estimate(""), Ok(Some(Nanos::MAX)));
    assert_eq!(estimate("UNLIMITED"), Ok(Some(Nanos::MAX)));
    assert_refused(estimate("long"), "`long`");
}

#[test]
fn gml_must_be_told_whether_ids_or_labels_are_the_names() {
    // As networkx writes the path 1 - 0 - 5.
    let text = r#"graph [ node [ id 0 label "1" ] node [ id 1 label "0" ] node [ id 2 label "5" ]
                  edge [ source 0 target 1 ] edge [ source 1 target 2 ] ]"#;
    assert_refused(graph("path.gml", text, ""), "`keys: {id: label}`");
    let edges = |keys| {
        let plan = graph("path.gml", text, keys).unwrap();
        let container = &plan.instance.container;
        let edges = container.edges().iter();
        let names = edges.map(|edge| {
            [edge.from, edge.to]
                .map(|end| container.name(end))
                .join("-")
        });
        names.collect::<Vec<_>>()
    };
    assert_eq!(edges(", keys: {id: label}"), ["1-0", "0-5"]);
    assert_eq!(edges(", keys: {id: id}"), ["0-1", "1-2"]);
}

#[test]
fn a_site_whose_coordinate_is_text_is_refused() {
    let text = "container: {nodes: {a: {x: 0, y: 0}, b: {x: '12,5', y: 0}}}
clusters: {leaders: [a, b]}
entities: {bus: {way: [[0s, 0, 0], [9s, 5, 0]]}}";
    assert_refused(yaml(text), "`x` of the node `b` is the string `12,5`");
}

#[test]
fn a_no_break_space_in_place_of_a_space_is_named() {
    let clean = "container:\n  nodes:\n    a:\n      type: host\n      ram: 4 # GB\n    \
                 b: {type: host, ram: 2}\n  edges:\n    - [a, b]\n";
    for (at, _) in clean.match_indices(' ') {
        if clean[..at].ends_with('#') {
            continue;
        }
        let text = format!("{}\u{a0}{}{REQUEST}", &clean[..at], &clean[at + 1..]);
        assert_refused(yaml(&text), "no-break space");
    }
    let edited = "# changed by --seed 3\nversion: 1\nname:\u{a0}a: b\n";
    assert!(huddle_sim::scenario::tree::parse(edited, 0).is_err());
    let meant = "description: 5\u{a0}km\ncontainer: {nodes: {\"a\u{a0}\": {type: host}}}\n";
    assert!(yaml(&format!("{meant}{REQUEST}")).is_ok());
}

#[test]
fn the_recorded_scenario_keeps_a_no_break_space_of_a_graph_file() {
    let plan = graph("a.dot", "graph { \"a\u{a0}\" [note=\"\u{a0}b\"] }", "").unwrap();
    let strategies = Registry::default().specs();
    let again = load_text(
        &plan.source,
        "a.yaml".as_ref(),
        &Overrides::default(),
        &strategies,
    );
    assert!(again.unwrap().instance.container.find("a\u{a0}").is_some());
}

#[test]
fn the_recorded_scenario_keeps_a_no_break_space_in_a_quoted_name() {
    // With a file of requests, the scenario is written anew, although no option has changed it.
    let rest = "container: {nodes: {\"a\u{a0}\": {type: host}}}\n\
                request: {file: request.dot}\nmapping: {job: host}\n";
    let plan = load(rest, "request.dot", "graph { task [type=job] }").unwrap();
    let recorded = huddle_sim::scenario::tree::parse(&plan.source, 0).unwrap();
    let nodes = recorded.get("container").unwrap().get("nodes").unwrap();
    assert!(nodes.get("a\u{a0}").is_some());
}

#[test]
fn a_block_of_text_may_have_no_break_spaces() {
    for block in [
        "|\n  Note:\u{a0}5 km",
        ">- # copied\n\n  \u{a0}5 km\n  or more\u{a0}",
        "|\t# copied\n  \u{a0}5 km",
        "|2+\r\n   5 km:\u{a0}",
    ] {
        let container = "container: {nodes: {a: {type: host}}}";
        let plan = yaml(&format!("description: {block}\n{container}\n{REQUEST}"));
        assert!(plan.unwrap().description.contains('\u{a0}'));
    }
}

#[test]
fn names_and_types_that_look_alike_stay_distinct_with_a_warning() {
    let nodes = "{Graz: {type: host}, GRAZ: {type: 'host '}}";
    let plan = yaml(&format!("container: {{nodes: {nodes}}}\n{REQUEST}")).unwrap();
    assert_eq!(plan.instance.container.len(), 2);
    let warnings = plan.warnings.concat();
    assert!(warnings.contains("`Graz` and `GRAZ`"), "{warnings}");
    assert!(warnings.contains("`host ` and `host`"), "{warnings}");
}

#[test]
fn one_anchor_may_serve_45_000_nodes() {
    let mut text =
        "container:\n  nodes:\n    first: &it {type: host, a: 1, b: 2, c: 3, d: 4, e: 5}\n"
            .to_owned();
    for node in 1..45_000 {
        text += &format!("    n{node}: *it\n");
    }
    let plan = yaml(&(text + REQUEST)).unwrap();
    assert_eq!(plan.instance.container.values("e").count(), 45_000);
}
