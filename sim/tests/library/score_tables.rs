//! `request.scores`: the scores of a request from a table.

use huddle_sim::Registry;
use huddle_sim::scenario::{self, Overrides};
use itertools::Itertools;

const PAIR: &str = "{nodes: {A: {type: host}, B: {type: host}}, edges: [[A, B]]}";

/// The bids on each request node, such as `x: 1 -`, or the diagnostics.
fn bids(container: &str, request: &str, table: &[u8]) -> String {
    let place = tempfile::tempdir().unwrap();
    std::fs::write(place.path().join("values.csv"), table).unwrap();
    let text = format!(
        "version: 1\nname: table\ncontainer: {container}\nmapping: {{task: host}}
request: {{scores: values.csv, {request}}}"
    );
    let file = place.path().join("table.yaml");
    let specs = Registry::default().specs();
    let plan = match scenario::load_text(&text, &file, &Overrides::default(), &specs) {
        Ok(plan) => plan,
        Err(diagnostics) => return diagnostics.to_string(),
    };
    let problem = &plan.instance;
    let mut columns = problem.request.ids().map(|request| {
        let mut bids = problem.container.nodes().map(|node| {
            let credits = problem.base_credits(node, request);
            credits.map_or("-".to_owned(), |credits| credits.to_string())
        });
        format!("{}: {}", problem.request.name(request), bids.join(" "))
    });
    columns.join(", ")
}

#[test]
fn a_table_gives_the_same_bids_however_it_was_saved() {
    let utf_16: Vec<u8> = "\u{feff}node\tx\ty\r\nA\t10\t7.5\r\nB\t-4\t\r\n"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    for table in [
        &b"node,x,y\nA,10,7.5\nB,-4,\n"[..],
        b",x,y\nB,-4.0,NaN\nA,1e1,7.5",
        b"\xef\xbb\xbf\"\",\"x\",\"y\"\r\n\"A\",10,7.5\r\n\"B\",-4,NA\r\n\r\n",
        b"sep=;\nnode;x;y;;\nA;10;7,5;;\n;;;;\nB;-4;;;\n",
        b"node, x, y\rA, 10, 7.5\rB, -4, forbidden\r",
        b",x,y\n,10,7.5\n,-4,-inf\n",
        &utf_16,
    ] {
        let text = String::from_utf8_lossy(table);
        assert_eq!(bids(PAIR, "", table), "x: 10 -4, y: 7.5 -", "{text}");
    }
}

#[test]
fn listed_request_nodes_take_their_columns_and_keep_their_own_scores() {
    let nodes = "nodes: {web: {type: task, replicas: 2}, db: {type: task, scores: {B: 9}}, log: {type: task}}";
    assert_eq!(
        bids(PAIR, nodes, b"node,db,web\nA,1,2\n"),
        "web-1: 2 -, web-2: 2 -, db: 1 9, log: 1 1"
    );
}

#[test]
fn rows_stand_for_generated_nodes_in_order() {
    let path = "{generate: {topology: path, nodes: 2}, attributes: {type: {constant: host}}}";
    assert_eq!(bids(path, "", b",0,1\nAnn,1,2\nBo,3,4\n"), "0: 1 3, 1: 2 4");
}

#[test]
fn a_mistake_in_a_table_is_named_with_its_place() {
    let listed = "nodes: {x: {type: task}}";
    for (request, table, place, message) in [
        ("", "1,2\n3,4\n", ":1:1", "no header"),
        ("", "node,x\n", ":1:1", "no row"),
        ("", "node,x,x\nA,1,2\n", ":1:8", "duplicate column `x`"),
        ("", "node,x\nA,1\nA,2\n", ":3:1", "duplicate row `A`"),
        (
            "",
            "node,x\nA,1\nC,2\n",
            ":3:1",
            "unknown container node `C`",
        ),
        ("", "node,x,y\nA,1\n", ":2:1", "the row has 2 cells"),
        ("", "node,x\nA,1,5\n", ":2:1", "the row has 3 cells"),
        ("", "node,x\nA,ten\n", ":2:3", "found `ten`"),
        ("", "node,x\nA,inf\n", ":2:3", "found `inf`"),
        ("", "node;x\nA;1.200\n", ":2:3", "thousands"),
        ("", ",x\n,1\n", ":2:1", "1 row for 2 container nodes"),
        (listed, "node,z\nA,1\n", ":1:6", "unknown request node `z`"),
    ] {
        let found = bids(PAIR, request, table.as_bytes());
        assert!(found.contains(message), "{table}: {found}");
        assert!(
            found.contains(&format!("values.csv{place}")),
            "{table}: {found}"
        );
    }
}
