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
        b",,0\nA,x,10\nA,y,7.5\nB,x,-4\n",
        b",,,\n,,x,y\n,A,10,7.5\n,B,-4,\n",
        b"Offers of May,,\n,,\nnode,x,y\nA,10,7.5\nB,-4,\n",
        b"Offers, by site, draft\n\nnode;x;y\nA;10;7,5\nB;-4;\n",
        b"Offers, by site, draft\n\nnode,x,y\nA,10,7.5\nB,-4,\n",
        b"x,y\n10.0,7.5\n-4.0,\n",
        b",x,y\n0,10,7.5\n1,-4,\n",
        b"bidder,item,value\nA,x,10\nB,x,-4\nA,y,7.5\n",
        b"Price;Lot;Note;Buyer\n10;x;;A\n7,5;y;late;A\n-4;x;;B\n",
        b",firm,x,y\n0,B,-4,\n1,A,10,7.5\n",
        b"firm,firm_id,x,y\nA,31,10,7.5\nB,32,-4,\n",
        b"id,firm,x,y\n31,A,10,7.5\n32,B,-4,\n",
        b"x,y,Firm ID\n-4.0,,B\n10.0,7.5,A\n",
        b"\"x\" \"y\"\n\"A\" 10 7.5\n\"B\" -4 NA\n",
        b"\"x\"\t\"y\"\n\"A\"\t10\t7.5\n\"B\"\t-4\tNA\n",
        b"x y\nA 10 7.5\nB -4 NA\n",
        b",tender,firm,offer\n0,x,A,10\n1,y,A,7.5\n2,x,B,-4\n",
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
    for table in [
        ",0,1\nAnn,1,2\nBo,3,4\n",
        "0,1\n1,2\n3,4\n",
        "Saved:,today,\n,,\nFirm,0,1\nAnn,1,2\nBo,3,4\n",
        "Bidder ID,0,1\n71,1,2\n72,3,4\n",
        "bidder,item,value\n2,0,3\n1,0,1\n1,1,2\n2,1,4\n",
    ] {
        assert_eq!(
            bids(path, "", table.as_bytes()),
            "0: 1 3, 1: 2 4",
            "{table}"
        );
    }
}

#[test]
fn a_key_decides_between_two_readings() {
    for (layout, table) in [
        ("header: false", "1,2\n3,4\n"),
        (
            "header: false",
            "# scores\n1.0e+00 2.0e+00\n3.0e+00 4.0e+00\n",
        ),
        ("header: false", "B,3,4\nA,1,2\n"),
        ("transposed: true", "lot,B,A\n0,3,1\n1,4,2\n"),
        ("bids: [p, q, r]", "r,q,p\n1,0,A\n2,1,A\n3,0,B\n4,1,B\n"),
    ] {
        let found = bids(PAIR, &format!("layout: {{{layout}}}"), table.as_bytes());
        assert_eq!(found, "0: 1 3, 1: 2 4", "{table}");
    }
    let table = b"fig,yew\n8,2\n5,3\n";
    let unnamed = b",x,y\n,forbidden,1\n,2,3\n";
    for keys in ["", "layout: {row_names: true}"] {
        assert_eq!(bids(PAIR, keys, unnamed), "x: - 2, y: 1 3");
    }
    let both = "fig: 8 5, yew: 2 3";
    assert_eq!(bids(PAIR, "layout: {row_names: false}", table), both);
    let declared = "nodes: {fig: {type: task}, yew: {type: task}}";
    assert_eq!(bids(PAIR, declared, table), both);
    let numbered = "{nodes: {5: {type: host}, 8: {type: host}}, edges: [[5, 8]]}";
    assert_eq!(bids(numbered, "", table), "yew: 3 2");
}

#[test]
fn totals_are_refused_in_any_language_until_a_key_decides() {
    for table in [
        "firm,x,y,Yhteensä\nA,1,2,3\nB,4,7,11\n",
        "firm,x,y\nA,1,2\nB,4,7\nRazem,5,9\n",
        "firm,x,y,All\nA,1,2,1.5\nB,4,7,5.5\nAll,2.5,4.5,3.5\n",
        "firm,x,Total,y\nA,1,9,2\nSubtotal,,,\nB,4,9,7\n",
        "bidder,item,value\nA,x,1\nA,y,2\nB,x,4\nB,y,7\nTotal,,14\n",
    ] {
        let found = bids(PAIR, "", table.as_bytes());
        assert!(found.contains("`totals: skip`"), "{table}: {found}");
        let found = bids(PAIR, "totals: skip", table.as_bytes());
        assert_eq!(found, "x: 1 4, y: 2 7", "{table}");
    }
    let transposed = b"lot,A,B\nx,1,4\ny,2,7\nRazem,3,11\n";
    let keys = "totals: skip, layout: {transposed: true}";
    assert_eq!(bids(PAIR, keys, transposed), "x: 1 4, y: 2 7");

    let chance = b"firm,ash,elm,oak\nA,1,2,3\nB,2,4,6\n";
    assert_eq!(
        bids(PAIR, "totals: keep", chance),
        "ash: 1 2, elm: 2 4, oak: 3 6"
    );
    let lettered = b"firm,a,b,c\nA,1,2,3\nB,2,4,6\n";
    assert_eq!(bids(PAIR, "", lettered), "a: 1 2, b: 2 4, c: 3 6");
}

#[test]
fn an_infinite_cost_forbids_a_pair() {
    let costs = format!("{PAIR}\ncredits: -base");
    assert_eq!(bids(&costs, "", b"0,1\n2,inf\nInf,3\n"), "0: -2 -, 1: - -3");
}

#[test]
fn a_mistake_in_a_table_is_named_with_its_place() {
    let listed = "nodes: {x: {type: task}}";
    for (request, table, place, message) in [
        ("", "1,2\n3,4\n", ":1:1", "{header: false}"),
        ("", "A,1\nB,4\n", ":1:1", "{header: false}"),
        ("", "fig,yew\n8,2\n5,3\n", ":1:1", "{row_names: false}"),
        ("", "fig,yew\n8.5,2\n5.o,3\n", ":1:1", "{row_names: false}"),
        ("", "node,x,Total\nA,1,1\n", ":1:8", "sum of the others"),
        ("", "node,x\nA,1\nSum,1\n", ":3:1", "sum of the others"),
        ("", ",x,All\nA,1,1\nAll,1,1\n", ":1:4", "sum of the others"),
        (
            "",
            "i,j,cost\n0,0,1\n0,1,2\n",
            ":1:1",
            "{bids: [i, j, cost]}",
        ),
        (
            "",
            "firm,site,bid\nA,1,8\nB,2,9\n",
            ":1:1",
            "{bids: [firm, site, bid]}",
        ),
        (
            "",
            "firm,site,bid_eur\nA,1,8\nB,2,9\n",
            ":1:1",
            "{row_names: true}",
        ),
        ("", "site,A,B\nx,1,2\ny,3,5\n", ":1:1", "{transposed: true}"),
        (
            "",
            "bidder,item,rate,value\nA,x,1,2\n",
            ":1:1",
            "`value` or in `rate`",
        ),
        ("", ",x,y\n0,$7,1\n1,$8,2\n", ":2:3", "found `$7`"),
        ("", "who,what,n\nA,x,1\nA,x,2\n", ":3:1", "duplicate score"),
        ("", "node;x;y\nA;0.5;1,200\n", ":2:7", "thousands"),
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
        ("", "node,x\nA,inf\n", ":2:3", "`credits: -base`"),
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
