//! Graph files that a scenario names: where they may lie, and what they may be.

use std::fs;

use crate::place::Place;

#[test]
fn a_container_can_come_from_any_regular_file() {
    let place = Place::with(&[("graph.csv", "source,target\na,b\nb,c\n")]);
    fs::create_dir_all(place.path("deep/er")).unwrap();
    let scenario = |file: &str| {
        format!(
            "version: 1\nname: elsewhere\ncontainer: {{file: {file}, attributes: {{type: \
             {{constant: h}}}}}}\nrequest: {{nodes: {{x: {{type: t}}}}}}\nmapping: {{t: h}}\n"
        )
    };
    fs::write(place.path("deep/er/one.yaml"), scenario("../../graph.csv")).unwrap();
    fs::write(
        place.path("deep/er/two.yaml"),
        scenario(&place.path("graph.csv").display().to_string()),
    )
    .unwrap();
    let validated = place.run("validate deep/er/one.yaml deep/er/two.yaml");
    assert_eq!(
        (
            validated.code,
            validated.output.matches("3 nodes, 2 edges").count()
        ),
        (Some(0), 2),
        "{validated:?}"
    );
    fs::write(place.path("folder.yaml"), scenario("deep")).unwrap();
    let folder = place.run("validate folder.yaml");
    assert_eq!(
        (folder.code, folder.output.contains("this is a directory")),
        (Some(2), true),
        "{folder:?}"
    );
    if cfg!(unix) {
        assert!(
            std::process::Command::new("mkfifo")
                .arg(place.path("pipe.gml"))
                .status()
                .unwrap()
                .success()
        );
        fs::write(place.path("pipe.yaml"), scenario("pipe.gml")).unwrap();
        fs::write(place.path("device.yaml"), scenario("/dev/zero")).unwrap();
        for file in ["pipe.yaml", "device.yaml"] {
            let ended = place.run(&format!("validate {file}"));
            assert_eq!(
                (ended.code, ended.output.contains("device, pipe or socket")),
                (Some(2), true),
                "{ended:?}"
            );
        }
    }
}

/// What `huddle validate` says of a request on this graph file, with more keys.
fn validated(file: &str, graph: &str, more: &str) -> String {
    let scenario = format!(
        "version: 1\nname: it\ncontainer: {{file: {file}, attributes: {{type: {{constant: \
         h}}}}}}\nrequest: {{nodes: {{x: {{type: t}}}}}}\nmapping: {{t: h}}\n{more}"
    );
    let ended = Place::with(&[(file, graph), ("it.yaml", &scenario)]).run("validate it.yaml");
    ended.output + &ended.error
}

#[test]
fn files_of_other_tools_are_not_read_as_another_graph() {
    let says = |file, graph, more, expected: &str| {
        let said = validated(file, graph, more);
        assert!(said.contains(expected), "{file}: {said}");
    };
    says(
        "of-r.edges",
        "\"from\" \"to\"\n\"1\" 1 2\n",
        "",
        "found a header",
    );
    let igraph = "graph [ node [ id 0 name 1 ] node [ id 1 name 2 ] edge [ source 0 target 1 ] ]";
    says("of-igraph.gml", igraph, "", "the name is ambiguous");
    let pandas = r#"{"nodes": [{"id": 1}, {"id": 2}], "edges": [{"source": 1.0, "target": 2.0}]}"#;
    says("of-pandas.json", pandas, "", "2 nodes, 1 edge");
    let condition = "conditions: [eq: {node: x, attribute: label, value: a}]";
    says(
        "of-graphviz.dot",
        "graph { node [label=\"\\N\"]; a -- b }",
        condition,
        "has the attribute `label`",
    );
}

#[test]
fn text_is_not_taken_for_a_missing_rank_or_position() {
    let graph = r#"{"nodes": [{"id": "a", "rank": "9", "latitude": 52, "longitude": "13,4"}, {"id": "b"}],
        "edges": [{"source": "a", "target": "b"}]}"#;
    let said = validated(
        "it.json",
        graph,
        "validate: {max_incoming_rank: {h: {edges: 1, rank: 7}}}",
    );
    assert!(
        said.contains("is the string `9`, expected a number"),
        "{said}"
    );
    let geographic = "network: {latency: {geographic: {latitude: latitude, longitude: longitude, \
                      per_km: 5us, default: 1ms}}}";
    let said = validated("it.json", graph, geographic);
    assert!(said.contains("node `a` has the longitude 13,4"), "{said}");
}

#[test]
fn latencies_of_edges_that_messages_do_not_take_are_named() {
    let is_named = |more| {
        validated("it.csv", "source,target,latency\na,b,35ms\n", more)
            .contains("only with `network")
    };
    assert!(
        is_named("")
            && !is_named("network: {latency: {attribute: latency}}")
            && !is_named("network: {latency: 1ms}")
    );
}

#[test]
fn the_nodes_of_graphml_can_be_named_by_their_labels() {
    let graph = |[one, other]: [&str; 2], target: &str| {
        format!(
            r#"<graphml><key id="d0" for="node" attr.name="label"/><graph edgedefault="undirected">
<node id="0"><data key="d0">{one}</data></node>
<node id="1"><data key="d0">{other}</data></node>
<node id="2"><data key="d0">Odense</data></node>
<edge source="0" target="{target}"/>
</graph></graphml>"#
        )
    };
    let scenario = "version: 1\nname: it\nrequest: {nodes: {x: {type: t}}}\nmapping: {t: h}\n\
        container: {file: it.graphml, keys: {id: label}, attributes: {type: {constant: h}}}";
    let place = |graph: &str| Place::with(&[("it.yaml", scenario), ("it.graphml", graph)]);

    // Edges refer to ids, also where these are the labels of other nodes.
    let swapped = place(&graph(["1", "0"], "2"));
    swapped.run("run it.yaml --no-charts");
    let file = swapped.path("output/it/seed0-coalition-virtual/graph.json");
    let read: serde_json::Value = serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap();
    for (node, name) in ["1", "0", "Odense"].into_iter().enumerate() {
        assert_eq!(read["container"][node]["name"], name);
        assert_eq!(
            read["container"][node]["attributes"]["id"],
            node.to_string()
        );
    }
    assert_eq!(read["container_edges"], serde_json::json!([[0, 2]]));

    for (labels, target, line, reason) in [
        (["Aarhus", "Aarhus"], "1", 3, "another node has the label"),
        (["Aarhus", " "], "1", 3, "has no `label`"),
        (["Aarhus", "Ribe"], "Ribe", 5, "unknown node id"),
    ] {
        let told = place(&graph(labels, target)).run("validate it.yaml").output;
        assert!(
            told.contains(reason) && told.contains(&format!("it.graphml:{line}:")),
            "{told}"
        );
        assert_eq!(told.matches("error:").count(), 1, "{told}");
    }
}
