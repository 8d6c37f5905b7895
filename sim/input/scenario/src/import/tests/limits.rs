//! The limits on nodes, edges and values hold in every format.

use std::io::Write;

use flate2::write::GzEncoder;
use itertools::Itertools;

use super::*;

/// A graph in all formats that have edges: a path, with more edges between its first two nodes. Each
/// node and each edge has a line of its own. Also the line of the last node, and of the last edge.
fn in_all_formats(nodes: usize, edges: usize) -> Vec<(Format, String, [usize; 2])> {
    let ends = |edge| {
        if edge + 1 < nodes {
            (edge, edge + 1)
        } else {
            (0, 1)
        }
    };
    let of_nodes = |line: fn(usize) -> String| (0..nodes).map(line).collect_vec();
    let of_edges =
        |line: fn((usize, usize)) -> String| (0..edges).map(ends).map(line).collect_vec();
    let json_nodes = of_nodes(|id| format!(r#"{{"id": {id}}}"#)).join(",\n");
    let json_edges =
        of_edges(|(from, to)| format!(r#"{{"source": {from}, "target": {to}}}"#)).join(",\n");
    let xml = [
        of_nodes(|id| format!("<node id='{id}'/>")),
        of_edges(|(from, to)| format!("<edge source='{from}' target='{to}'/>")),
    ];
    let gml = [
        of_nodes(|id| format!("node [ id {id} ]")),
        of_edges(|(from, to)| format!("edge [ source {from} target {to} ]")),
    ];
    let dot = [
        of_nodes(|id| id.to_string()),
        of_edges(|(from, to)| format!("{from} -- {to}")),
    ];
    let [xml, gml, dot] = [xml, gml, dot].map(|lines| lines.concat().join("\n"));
    let rows = of_edges(|(from, to)| format!("n{from},n{to}")).join("\n");
    let declared = [nodes, nodes + edges];
    vec![
        (
            Format::NodeLinkJson,
            format!("{{\"nodes\": [{json_nodes}],\n\"links\": [{json_edges}]}}"),
            declared,
        ),
        (
            Format::NodeLinkJson,
            format!("{{\"elements\": [{json_nodes},\n{json_edges}]}}"),
            declared,
        ),
        (
            Format::GraphMl,
            format!("<graphml><graph>{xml}</graph></graphml>"),
            declared,
        ),
        (Format::Gml, format!("graph [ {gml} ]"), declared),
        (Format::Dot, format!("graph {{ {dot} }}"), declared),
        (Format::Csv, format!("from,to\n{rows}"), [nodes, edges + 1]),
        (Format::EdgeList, rows.replace(',', " "), [nodes - 1, edges]),
    ]
}

fn within(nodes: u64, edges: u64) -> Options {
    Options {
        limits: Limits { nodes, edges },
        ..Options::default()
    }
}

/// The line and the message of the only error of a text.
fn refusal(text: &str, format: Format, options: &Options) -> (usize, String) {
    let errors = parse(Path::new("graph"), text, format, options).expect_err("it is refused");
    let error = errors
        .into_iter()
        .exactly_one()
        .expect("there is one error");
    (error.place.expect("it has a place").line, error.message)
}

#[test]
fn the_first_node_or_edge_beyond_its_limit_is_refused_in_its_line() {
    for (nodes, edges) in [(3, 2), (7, 11), (40, 39)] {
        for (format, text, [last_node, last_edge]) in in_all_formats(nodes, edges) {
            let [nodes, edges] = [nodes as u64, edges as u64];
            let graph = parse(Path::new("graph"), &text, format, &within(nodes, edges))
                .unwrap()
                .builder;
            assert_eq!(
                [graph.len() as u64, graph.edges().len() as u64],
                [nodes, edges]
            );
            assert_eq!(
                refusal(&text, format, &within(nodes - 1, edges)),
                (
                    last_node,
                    format!("too many nodes: the limit is {}", nodes - 1)
                ),
                "{text}"
            );
            assert_eq!(
                refusal(&text, format, &within(nodes, edges - 1)),
                (
                    last_edge,
                    format!("too many edges: the limit is {}", edges - 1)
                ),
                "{text}"
            );
        }
    }
}

#[test]
fn the_totals_of_a_table_of_nodes_do_not_count_towards_its_limit() {
    let table = |rows| {
        format!(
            "name,cpu\n{}Total,9",
            (0..rows).map(|row| format!("n{row},1\n")).join("")
        )
    };
    let options = Options {
        totals: Some(Totals::Skip),
        ..within(9, 0)
    };
    let graph = parse(Path::new("graph"), &table(9), Format::Csv, &options).unwrap();
    assert_eq!(graph.builder.len(), 9);
    for rows in 10..20 {
        let expected = (11, "too many nodes: the limit is 9".to_owned());
        assert_eq!(refusal(&table(rows), Format::Csv, &options), expected);
    }
}

#[test]
fn a_compressed_file_has_the_same_limits() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("graph.edges.gz");
    let mut file = GzEncoder::new(std::fs::File::create(&path).unwrap(), Default::default());
    file.write_all(b"a b\nb c\n").unwrap();
    file.finish().unwrap();
    let errors = read(&path, None, &within(2, 2)).unwrap_err();
    assert_eq!(errors[0].message, "too many nodes: the limit is 2");
}

#[test]
fn a_request_has_the_limit_of_request_nodes() {
    let text = format!(
        "{{\"links\": [], \"nodes\": [{}{{}}]}}",
        "{},\n".repeat(65_535)
    );
    let options = Options {
        is_request: true,
        ..Options::default()
    };
    let expected = (65_536, "too many nodes: the limit is 65535".to_owned());
    assert_eq!(refusal(&text, Format::NodeLinkJson, &options), expected);
}

#[test]
fn nested_values_and_different_strings_count_but_ignored_keys_do_not() {
    let fits = |node: &str, max_values| {
        let text = format!(r#"{{"graph": {{"log": [1, 2, 3]}}, "nodes": [{node}], "links": []}}"#);
        let options = Options {
            nested: &["only"],
            ..Options::default()
        };
        let mut draft = Draft::default();
        draft.max_values = max_values;
        fill(&mut draft, &text, Format::NodeLinkJson, &options).is_ok()
    };
    for (node, values) in [
        (r#"{"id": 0, "a": 1, "shape": [1, 2, 3, 4, 5]}"#, 1),
        (r#"{"id": 0, "only": [1, 2, 3]}"#, 4),
        (r#"{"id": 0, "a": "x", "b": "x", "c": "y"}"#, 3 + 2 * 2),
    ] {
        assert!(fits(node, values) && !fits(node, values - 1), "{node}");
    }
}

#[test]
fn warnings_name_a_hundred_things_that_were_left_out_and_count_the_rest() {
    let text = (0..130)
        .map(|key| format!("a b {{'k{key}': []}}\n"))
        .join("");
    let warnings = parsed(&text, Format::EdgeList).unwrap().warnings;
    assert_eq!(warnings.len(), 101);
    assert_eq!(warnings[100], "30 further values were left out");
}

#[test]
fn entities_of_xml_are_read_unless_they_could_fill_the_memory() {
    let document = |length, references| {
        format!(
            "<!DOCTYPE graphml [<!ENTITY e '{}'>]><graphml><graph><node id='a'><data key='k'>{}</data></node></graph></graphml>",
            "x".repeat(length),
            "&e;".repeat(references)
        )
    };
    let graph = imported(&document(2, 2), Format::GraphMl);
    assert_eq!(attribute(&graph, "a", "k"), Some(&"xxxx".into()));
    let found = reported(&document(30_000, 10_000), Format::GraphMl);
    assert!(
        found.contains("could expand to more than 256 MiB"),
        "{found}"
    );
}

#[test]
fn a_row_or_a_node_with_more_than_a_million_keys_is_refused() {
    let options = Options::default();
    let table = format!("from,to\na,b\nb,c{}\nc,d", ",".repeat(draft::MAX_KEYS));
    let expected = (
        3,
        "too many cells in a row: the limit is 1000000".to_owned(),
    );
    assert_eq!(refusal(&table, Format::Csv, &options), expected);
    let gml = format!("graph [\nnode [ id 0 {}] ]", "a 1 ".repeat(draft::MAX_KEYS));
    let expected = (2, "too many keys: the limit is 1000000".to_owned());
    assert_eq!(refusal(&gml, Format::Gml, &options), expected);
}
