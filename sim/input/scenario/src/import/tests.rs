//! Graph files: real ones, the forms that tools write, and everything that can be wrong with them.

use huddle_problem::model::{Container, ContainerId, Value};
use huddle_samples::real_data;
use proptest::prelude::*;

use super::*;

mod dot;
mod edges;
mod gml;
mod hostile;
mod limits;
mod node_link;
mod positions;
mod round_trips;

fn parsed(text: &str, format: Format) -> Result<Imported, Vec<Diagnostic>> {
    let text = source::decode(Path::new("graph"), text.as_bytes().to_vec())
        .map_err(|diagnostic| vec![diagnostic])?;
    parse(Path::new("graph"), &text, format, &Options::default())
}

fn imported(text: &str, format: Format) -> Container {
    parsed(text, format)
        .expect("the text is a graph")
        .builder
        .build()
}

fn reported(text: &str, format: Format) -> String {
    let diagnostics = parsed(text, format).expect_err("the text is no graph");
    diagnostics
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

fn message(path: &Path) -> String {
    let diagnostics = read(path, None, &Options::default()).expect_err("refused");
    assert_eq!(diagnostics.len(), 1);
    diagnostics[0]
        .to_string()
        .replace(&path.display().to_string(), "FILE")
}

fn names(container: &Container) -> Vec<&str> {
    container.nodes().map(|node| container.name(node)).collect()
}

fn attribute<'a>(container: &'a Container, node: &str, attribute: &str) -> Option<&'a Value> {
    container.attribute(container.find(node).expect("known"), attribute)
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn topologies_of_the_zoo_have_the_nodes_and_edges_that_their_text_counts() {
    let files: Vec<_> = std::fs::read_dir(real_data("topologies"))
        .unwrap()
        .collect();
    assert!(!files.is_empty());
    for file in files {
        let path = file.unwrap().path();
        let text = std::fs::read_to_string(&path).unwrap();
        let imported = read(&path, None, &Options::default())
            .unwrap_or_else(|diagnostics| panic!("{}", diagnostics[0]));
        assert_eq!(imported.warnings, Vec::<String>::new());
        let container = imported.builder.build();
        assert_eq!(
            container.len(),
            text.matches("<node ").count(),
            "{}",
            path.display()
        );
        assert_eq!(
            container.edges().len(),
            text.matches("<edge ").count(),
            "{}",
            path.display()
        );
        assert!(container.edges().iter().all(|edge| !edge.directed));
        let labels = container.column("label").expect("labels");
        let labels_key = text
            .lines()
            .find(|line| line.contains("\"label\"") && line.contains("for=\"node\""))
            .unwrap();
        let labels_key = labels_key
            .rsplit("id=")
            .next()
            .unwrap()
            .split('"')
            .nth(1)
            .unwrap();
        assert_eq!(
            labels.iter().flatten().count(),
            text.matches(&format!("<data key=\"{labels_key}\">"))
                .count(),
            "{}",
            path.display()
        );
    }
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn a_topology_of_the_zoo_keeps_types_labels_and_link_data() {
    let path = real_data("topologies/Aarnet.graphml");
    let container = read(&path, None, &Options::default())
        .unwrap()
        .builder
        .build();
    assert_eq!(attribute(&container, "0", "label"), Some(&"Sydney1".into()));
    assert_eq!(
        attribute(&container, "0", "Latitude"),
        Some(&Value::Float(-33.86785))
    );
    assert!(matches!(
        attribute(&container, "0", "Internal"),
        Some(Value::Integer(1))
    ));
    assert!(container.edges()[0].attributes.contains_key("LinkLabel"));
}

#[test]
#[ignore = "needs HUDDLE_DATA"]
fn the_container_of_the_original_stitcher_is_read() {
    let path = real_data("graph_stitcher/container.json");
    let text = std::fs::read_to_string(&path).unwrap();
    let container = read(&path, None, &Options::default())
        .unwrap()
        .builder
        .build();
    assert_eq!(container.len(), text.matches("\"id\"").count());
    assert_eq!(container.edges().len(), text.matches("\"source\"").count());
    assert_eq!(names(&container), ["A", "C", "B", "E", "D", "F", "1", "2"]);
    assert_eq!(container.kind(ContainerId(0)), Some(&"a".into()));
    assert_eq!(attribute(&container, "C", "rank"), Some(&9.into()));
    assert!(container.edges().iter().all(|edge| edge.directed));
}

#[test]
fn both_forms_of_networkx_give_the_same_graph() {
    let nodes =
        r#""nodes": [{"type": "a", "load": 1.5, "up": true, "id": 1}, {"gpu": null, "id": 2}]"#;
    let before = format!(
        r#"{{"directed": false, "multigraph": false, "graph": {{}}, {nodes},
            "links": [{{"weight": 2, "source": 1, "target": 2}}]}}"#
    );
    let since = before.replace("links", "edges");
    for text in [before, since] {
        let container = imported(&text, Format::NodeLinkJson);
        assert_eq!(names(&container), ["1", "2"]);
        assert!(matches!(
            attribute(&container, "1", "load"),
            Some(Value::Float(_))
        ));
        assert_eq!(attribute(&container, "1", "up"), Some(&true.into()));
        assert_eq!(
            container.attributes().collect::<Vec<_>>(),
            ["type", "load", "up"]
        );
        let edge = &container.edges()[0];
        assert_eq!(
            (edge.from, edge.to, edge.directed),
            (ContainerId(0), ContainerId(1), false)
        );
        assert_eq!(edge.attributes.get("weight"), Some(&2.into()));
    }
}

#[test]
fn an_integer_id_and_its_spelling_as_a_string_are_one_name() {
    let text = r#"{"nodes": [{"id": 1}, {"id": "2"}], "links": [{"source": "1", "target": 2}]}"#;
    assert_eq!(imported(text, Format::NodeLinkJson).edges().len(), 1);
    let twice = r#"{"nodes": [{"id": 1}, {"id": "1"}], "links": []}"#;
    assert!(reported(twice, Format::NodeLinkJson).contains("duplicate node id `1`"));
}

#[test]
fn multigraphs_keep_parallel_edges_and_loops() {
    let text = r#"{"directed": true, "multigraph": true, "graph": {}, "nodes": [{"id": "A"}, {"id": "B"}],
        "edges": [{"source": "A", "target": "B", "key": 0}, {"source": "A", "target": "B", "key": 1},
                  {"source": "B", "target": "B", "key": 0}]}"#;
    let container = imported(text, Format::NodeLinkJson);
    assert_eq!((container.edges().len(), container.link_pairs()), (3, 1));
    assert_eq!(container.incoming(ContainerId(1)), 3);
}

#[test]
fn nested_attributes_are_left_out_with_a_warning() {
    let text = r#"{"nodes": [{"id": "A", "ports": [1, 2]}, {"id": "B", "ports": [2, 3], "x": {"y": 1}}], "links": []}"#;
    let imported = parsed(text, Format::NodeLinkJson).unwrap();
    insta::assert_snapshot!(imported.warnings.join("\n"));
    assert_eq!(imported.builder.build().attributes().count(), 0);
}

#[test]
fn attributes_of_graphology_do_not_replace_names_and_ends() {
    let text = r#"{"nodes": [{"key": "a", "attributes": {"id": 17}}, {"key": "b"}],
        "edges": [{"source": "a", "target": "b", "attributes": {"source": "atlas", "delay": 5}}]}"#;
    assert_eq!(
        parsed(text, Format::NodeLinkJson).unwrap().warnings.len(),
        2
    );
    let container = imported(text, Format::NodeLinkJson);
    assert_eq!(
        (names(&container), container.edges()[0].from),
        (vec!["a", "b"], ContainerId(0))
    );
}

#[test]
fn a_graph_within_a_graph_has_its_own_default_direction() {
    let text = r#"<graphml><graph edgedefault="undirected"><node id="c"/>
        <node id="g"><graph edgedefault="directed"><node id="a"/><node id="b"/><edge source="a" target="b"/></graph></node>
        <edge source="a" target="c"/><edge source="b" target="c" directed="1"/></graph></graphml>"#;
    let container = imported(text, Format::GraphMl);
    assert_eq!(
        Vec::from_iter(container.edges().iter().map(|edge| edge.directed)),
        [true, false, true]
    );
}

#[test]
fn edges_may_name_their_ends_by_position() {
    let ends = |text: &str| {
        let container = imported(text, Format::NodeLinkJson);
        let name = |node| container.name(node).to_owned();
        container
            .edges()
            .iter()
            .map(|edge| name(edge.from) + " " + &name(edge.to))
            .collect::<Vec<_>>()
    };
    let links = r#""links": [{"source": 0, "target": 1}, {"source": 2, "target": 1}]"#;
    assert_eq!(
        ends(&format!(
            r#"{{"nodes": [{{"id": "a"}}, {{"id": "b"}}, {{"id": 7}}], {links}}}"#
        )),
        ["a b", "7 b"]
    );
    assert_eq!(
        ends(&format!(
            r#"{{"nodes": [{{"name": "a"}}, {{"name": "b"}}, {{}}], {links}}}"#
        )),
        ["0 1", "2 1"]
    );
    // Here 1 and 2 are ids, so that 0 is an error and no position.
    let mistaken = format!(r#"{{"nodes": [{{"id": 1}}, {{"id": 2}}, {{"id": 3}}], {links}}}"#);
    assert!(reported(&mistaken, Format::NodeLinkJson).contains("unknown node id `0`"));
}

#[test]
fn tuples_of_python_are_names_and_nan_is_missing() {
    let text = r#"{"nodes": [{"id": [0, 1], "load": NaN}, {"id": ["a", 2]}],
        "links": [{"source": [0, 1], "target": ["a", 2]}]}"#;
    let container = imported(text, Format::NodeLinkJson);
    assert_eq!(names(&container), ["(0, 1)", "('a', 2)"]);
    assert_eq!(
        (container.edges().len(), container.attributes().count()),
        (1, 0)
    );
}

#[test]
fn json_of_cytoscape_and_graphology_is_read() {
    let cytoscape = r#"{"data": [], "directed": true, "multigraph": false, "elements": {
        "nodes": [{"data": {"id": "a", "rank": 3}, "position": {"x": 1, "y": 2}}, {"data": {"id": "b"}, "selected": true}],
        "edges": [{"data": {"id": "e", "source": "a", "target": "b", "delay": 5}, "group": "edges"}]}}"#;
    let flat = r#"{"directed": true, "elements": [{"group": "nodes", "data": {"id": "a", "rank": 3}}, {"data": {"id": "b"}},
        {"data": {"id": "e", "source": "a", "target": "b", "delay": 5}}], "style": []}"#;
    let graphology = r#"{"attributes": {"name": "g"}, "options": {"type": "mixed", "multi": false, "allowSelfLoops": true},
        "nodes": [{"key": "a", "attributes": {"rank": 3}}, {"key": "b"}],
        "edges": [{"key": "e", "source": "a", "target": "b", "attributes": {"delay": 5}},
                  {"source": "b", "target": "a", "undirected": true}]}"#;
    for text in [cytoscape, flat, graphology] {
        let container = imported(text, Format::NodeLinkJson);
        assert_eq!(names(&container), ["a", "b"]);
        assert_eq!(container.attributes().collect::<Vec<_>>(), ["rank"]);
        let edge = &container.edges()[0];
        assert_eq!(
            (edge.from, edge.to, edge.directed),
            (ContainerId(0), ContainerId(1), true)
        );
        assert_eq!(edge.attributes.get("delay"), Some(&5.into()));
    }
    assert!(!imported(graphology, Format::NodeLinkJson).edges()[1].directed);
    assert!(
        !imported(
            &graphology.replace("mixed", "undirected"),
            Format::NodeLinkJson
        )
        .edges()[0]
            .directed
    );
}

#[test]
fn everything_wrong_with_a_node_link_file_is_reported_at_once() {
    let text = r#"{
  "directed": "yes",
  "nodes": [
    {"id": "alpha", "rank": 99999999999999999999},
    {"id": "alpha"},
    {"rank": 1},
    {"id": 1.5},
    {"id": [0, 1]},
    {"id": ""},
    "beta",
    {"id": "gamma", "é": 1, "é": 2, "load": 1e999}
  ],
  "links": [
    {"source": "alpha", "target": "gama"},
    {"source": "alpha"},
    {"source": null, "target": "alpha"},
    ["alpha", "gamma"]
  ]
}"#;
    insta::assert_snapshot!(reported(text, Format::NodeLinkJson));
}

#[test]
fn invalid_node_link_json_is_refused_with_a_reason() {
    let texts = [
        "[1, 2]",
        "{}",
        r#"{"nodes": [], "links": []}"#,
        r#"{"nodes": {"A": 1}, "links": [], "edges": []}"#,
        "{\"nodes\": [{\"id\": 1},\n ], \"links\": []}",
        "{\"nodes\": [{\"id\": NaN}], \"links\": []}",
        "{\"nodes\": [{\"id\": 'a'}], // nodes\n \"links\": []}",
        "{\"nodes\": [{\"id\": \"a\"}",
        "  \n ",
        "{} {}",
    ];
    let reported = texts.map(|text| reported(text, Format::NodeLinkJson));
    insta::assert_snapshot!(reported.join("\n--\n"));
}

#[test]
fn diagnostics_beyond_a_hundred_are_only_counted() {
    let links = vec![r#"{"source": "A", "target": "X"}"#; 150].join(",\n");
    let text = format!(r#"{{"nodes": [{{"id": "A"}}], "links": [{links}]}}"#);
    let diagnostics = parsed(&text, Format::NodeLinkJson).unwrap_err();
    assert_eq!(diagnostics.len(), 101);
    assert_eq!(diagnostics[100].message, "there are 50 more errors");
}

#[test]
fn graphml_takes_types_defaults_and_directions() {
    let text = r#"<?xml version="1.0" encoding="utf-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
  <key id="c" for="node" attr.name="color" attr.type="string"><default>yellow</default></key>
  <key id="r" for="node" attr.name="rank" attr.type="long"/>
  <key id="u" for="node" attr.name="up" attr.type="boolean"/>
  <key id="w" for="edge" attr.name="weight" attr.type="double"><default>1.5</default></key>
  <key id="f" for="edge" attr.name="weight" attr.type="float"/>
  <key id="y" for="node" yfiles.type="nodegraphics"/>
  <graph edgedefault="directed">
    <node id="a"><data key="c"><![CDATA[gr]]>een &amp; blue</data><data key="r"> 7 </data></node>
    <node id="b"><data key="u">True</data><data key="y"><shape/></data></node>
    <edge source="a" target="b"/>
    <edge source="a" target="b" directed="false"><data key="w">2</data></edge>
    <edge source="b" target="b"><data key="f">0.25</data></edge>
  </graph>
</graphml>"#;
    let warnings = parsed(text, Format::GraphMl).unwrap().warnings;
    assert_eq!(warnings, ["nested data of the key `y` was left out once"]);
    let container = imported(text, Format::GraphMl);
    assert_eq!(
        attribute(&container, "a", "color"),
        Some(&"green & blue".into())
    );
    assert_eq!(attribute(&container, "b", "color"), Some(&"yellow".into()));
    assert_eq!(attribute(&container, "a", "rank"), Some(&7.into()));
    assert_eq!(attribute(&container, "b", "rank"), None);
    assert_eq!(attribute(&container, "b", "up"), Some(&true.into()));
    let directed: Vec<_> = container.edges().iter().map(|edge| edge.directed).collect();
    assert_eq!(directed, [true, false, true]);
    let weights: Vec<_> = container
        .edges()
        .iter()
        .map(|edge| edge.attributes["weight"].number())
        .collect();
    assert_eq!(weights, [Some(1.5), Some(2.0), Some(0.25)]);
}

#[test]
fn a_graphml_node_is_not_named_by_an_id_of_another_namespace() {
    let text =
        r#"<graphml><graph><node xml:id="n0" id="a"/><node id="b" xml:id="n1"/></graph></graphml>"#;
    assert_eq!(names(&imported(text, Format::GraphMl)), ["a", "b"]);
}

#[test]
fn graphml_is_read_as_tools_write_it() {
    let text = r#"<!DOCTYPE graphml SYSTEM "graphml.dtd"><graphml>
  <key id="n" for="node" attr.name="rank" attr.type="integer"/>
  <key id="n" for="edge" attr.name="delay" attr.type="double"/>
  <graph><key id="w" for="node" attr.name="load" attr.type="float64"/>
    <node id=""><data key="n">3</data><data key="w">0.5</data><data key="labels">:Host</data></node>
    <node id="b"><data key="n"/><data key="w">NaN</data></node>
    <edge source="" target="b"><data key="n">nan</data></edge><edge source="" target="b"><data key="n">3</data></edge>
  </graph></graphml>"#;
    let container = imported(text, Format::GraphMl);
    assert_eq!(names(&container), ["", "b"]);
    let of =
        |node| ["rank", "load", "labels"].map(|name| attribute(&container, node, name).cloned());
    assert_eq!(
        of(""),
        [Some(3.into()), Some(0.5.into()), Some(":Host".into())]
    );
    assert_eq!(of("b"), [None, None, None]);
    let delays: Vec<_> = container
        .edges()
        .iter()
        .map(|edge| edge.attributes.get("delay").cloned())
        .collect();
    assert_eq!(delays, [None, Some(3.0.into())]);
}

#[test]
fn what_a_node_says_of_itself_is_kept() {
    let graphml = r#"<graphml><key id="group" for="node"/><graph edgedefault="undirected">
        <node id="rack"><graph><node id="A"><data key="group">blue</data></node></graph></node></graph></graphml>"#;
    let json = r#"{"nodes": [{"id": "A", "group": "blue", "attributes": {"group": "rack"}}], "edges": []}"#;
    for (text, format) in [(graphml, Format::GraphMl), (json, Format::NodeLinkJson)] {
        let read = parsed(text, format).unwrap();
        assert_eq!(read.warnings.len(), 1, "{:?}", read.warnings);
        let container = read.builder.build();
        assert_eq!(
            container.attribute(container.find("A").unwrap(), "group"),
            Some(&"blue".into())
        );
    }
}

#[test]
fn labels_and_groups_of_yed_are_attributes() {
    let drawn = |kind: &str, text: &str| {
        format!(
            r#"<data key="d6"><y:{kind}><y:Fill color="red"/><y:NodeLabel hasText="false"> </y:NodeLabel>
               <y:NodeLabel>{text}<y:LabelModel/></y:NodeLabel></y:{kind}></data>"#
        )
    };
    let text = format!(
        r#"<graphml xmlns:y="http://www.yworks.com/xml/graphml"><key id="d6" for="node" yfiles.type="nodegraphics"/>
        <key id="d9" for="edge" yfiles.type="edgegraphics"/><graph edgedefault="undirected">
        <node id="n0">{}</node>
        <node id="n1" yfiles.foldertype="group">{}<graph id="n1:"><node id="n1::n0">{}</node><node id="n1::n1"/>
          <edge source="n1::n0" target="n1::n1"/></graph></node>
        <node id="n2">{}<graph><node id="n2::n0"/></graph></node>
        <edge source="n0" target="n2"><data key="d9"><y:PolyLineEdge><y:EdgeLabel>10 km</y:EdgeLabel></y:PolyLineEdge></data></edge>
        </graph></graphml>"#,
        drawn("ShapeNode", "Aarhus"),
        drawn("GroupNode", "Fyn"),
        drawn("ShapeNode", "Odense"),
        drawn("GroupNode", "Sjælland"),
    );
    let read = parsed(&text, Format::GraphMl).unwrap();
    assert_eq!(read.warnings, Vec::<String>::new());
    let container = read.builder.build();
    assert_eq!(
        names(&container),
        ["n0", "n1::n0", "n1::n1", "n2", "n2::n0"],
        "an edge ends at the group n2"
    );
    let column = |name| {
        container
            .nodes()
            .map(|node| container.attribute(node, name).map(ToString::to_string))
            .collect::<Vec<_>>()
    };
    let some = |texts: [&str; 5]| texts.map(|text| (!text.is_empty()).then(|| text.to_owned()));
    assert_eq!(
        column("label"),
        some(["Aarhus", "Odense", "", "Sjælland", ""])
    );
    assert_eq!(column("group"), some(["", "n1", "n1", "", "n2"]));
    assert_eq!(
        column("group_label"),
        some(["", "Fyn", "Fyn", "", "Sjælland"])
    );
    assert_eq!(
        container.edges()[1].attributes.get("label"),
        Some(&"10 km".into())
    );
}

#[test]
fn everything_wrong_with_a_graphml_file_is_reported_at_once() {
    let text = r#"<graphml>
  <key id="r" for="node" attr.name="rank" attr.type="int"><default>many</default></key>
  <key id="r" for="node" attr.name="rank" attr.type="integer"/>
  <key id="l" for="node" attr.name="load" attr.type="double"/>
  <key id="k" for="node" attr.name="rank" attr.type="int"/>
  <key id="u" for="edge" attr.name="up" attr.type="boolean"/>
  <key for="edge"/>
  <graph edgedefault="both">
    <node id="alpha"><data key="l">INF</data><data key="zzz">1</data></node>
    <node id="alpha"><data key="k">1.0</data></node>
    <node><data>1</data></node>
    <node id="gamma"><data key="k">1</data><data key="k">2</data></node>
    <node id="delta"><data key="k">1.0</data></node>
    <edge source="alpha" target="gama"><data key="u">perhaps</data></edge>
    <edge source="alpha" directed="yes"/>
    <hyperedge/>
  </graph>
  <graph/>
</graphml>"#;
    insta::assert_snapshot!(reported(text, Format::GraphMl));
}

#[test]
fn invalid_graphml_is_refused_with_a_reason() {
    let texts = [
        "<graph/>",
        "<graphml/>",
        "<graphml><graph/></graphml>",
        "<graphml>\n <graph>\n é</graf></graphml>",
        "<graphml><graph>",
        "{\"nodes\": []}",
        "<!DOCTYPE lolz [<!ENTITY lol \"lol\"><!ENTITY lol2 \
         \"&lol;&lol;\">]>\n<graphml>&lol2;</graphml>",
    ];
    let reported = texts.map(|text| reported(text, Format::GraphMl));
    insta::assert_snapshot!(reported.join("\n--\n"));
}

#[test]
fn a_small_graphml_file_cannot_fill_the_memory_by_its_defaults() {
    let keys: String = (0..50)
        .map(|number| format!("<key id='k{number}' attr.type='int'><default>1</default></key>"))
        .collect();
    let nodes: String = (0..9)
        .map(|number| format!("<node id='{number}'/>"))
        .collect();
    let edges = "<edge source='0' target='1'/>".repeat(5);
    let text = format!("<graphml>{keys}<graph>{nodes}{edges}</graph></graphml>");
    let finish = |max_values| {
        let mut draft = Draft::default();
        draft.max_values = max_values;
        graphml::read(&text, None, &mut draft).unwrap_or_else(|error| draft.report(error));
        draft.finish("")
    };
    assert_eq!(finish(50 * 9 + 50 * 5).unwrap().builder.len(), 9);
    for max_values in [50 * 9 + 50 * 5 - 1, 50 * 9 - 1, 0] {
        assert!(
            finish(max_values).unwrap_err()[0]
                .message
                .contains("too many attribute values")
        );
    }
}

#[test]
fn files_that_are_not_text_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let written = |name: &str, bytes: &[u8]| {
        let path = folder.path().join(name);
        std::fs::write(&path, bytes).unwrap();
        path
    };
    let large = written("large.json", b"");
    std::fs::File::options()
        .write(true)
        .open(&large)
        .unwrap()
        .set_len(MAX_FILE_BYTES + 1)
        .unwrap();
    let messages = [
        message(&folder.path().join("absent.json")),
        message(folder.path()),
        message(&large),
        message(&written("empty.json", b"")),
        message(&written("blank.graphml", b"\xef\xbb\xbf \n\n")),
        message(&written("binary.json", b"\x7fELF\x00\x01")),
        message(&written("utf16.xml", b"\xff\xfe<\x00g\x00")),
        message(&written(
            "latin.json",
            b"{\"nodes\":\n [{\"id\": \"Z\xfcrich\"}]}",
        )),
        message(&written("graph.txt", b"{}")),
    ];
    insta::assert_snapshot!(messages.join("\n"));
    #[cfg(unix)]
    assert!(message(Path::new("/dev/zero")).contains("device"));
}

#[cfg(unix)]
#[test]
fn a_pipe_that_nobody_writes_to_is_refused_and_not_waited_for() {
    let folder = tempfile::tempdir().unwrap();
    let pipe = folder.path().join("graph.gml");
    let made = std::process::Command::new("mkfifo").arg(&pipe).status();
    assert!(made.expect("mkfifo starts").success());
    let (reported, heard) = std::sync::mpsc::channel();
    std::thread::spawn(move || reported.send(message(&pipe)));
    let message = heard
        .recv_timeout(std::time::Duration::from_secs(60))
        .expect("it does not hang");
    assert!(message.contains("device, pipe or socket"), "{message}");
}

#[test]
fn formats_are_recognised_by_extension_and_by_name() {
    let of = |name: &str| Format::from_extension(Path::new(name));
    assert_eq!(
        (of("a.json"), of("a.GraphML")),
        (Some(Format::NodeLinkJson), Some(Format::GraphMl))
    );
    assert_eq!(
        (of("a.xml"), of("a.txt"), of("json")),
        (Some(Format::GraphMl), None, None)
    );
    assert_eq!(
        (of("a.gml"), of("a.gv"), of("a.DOT")),
        (Some(Format::Gml), Some(Format::Dot), Some(Format::Dot))
    );
    assert_eq!(
        (of("a.csv"), of("a.tsv"), of("a.edgelist")),
        (Some(Format::Csv), Some(Format::Csv), Some(Format::EdgeList))
    );
    assert_eq!(Format::NAMES.len(), FORMATS.len());
    assert!(
        Format::NAMES
            .iter()
            .all(|name| Format::from_name(name).is_some())
    );
    assert_eq!(Format::from_name("pajek"), None);
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("graph.txt");
    std::fs::write(&path, "\u{feff}{\"nodes\": [{\"id\": 1}], \"links\": []}").unwrap();
    assert_eq!(
        read(&path, Some(Format::NodeLinkJson), &Options::default())
            .unwrap()
            .builder
            .len(),
        1
    );
}

#[test]
fn negative_infinite_numbers_are_left_out_with_a_warning() {
    let graphml = r#"<graphml><key id="d0" for="node" attr.name="room" attr.type="double"/><graph>
        <node id="a"><data key="d0">-inf</data></node></graph></graphml>"#;
    for (text, format) in [
        (graphml, Format::GraphMl),
        ("graph [ node [ id \"a\" room -INF ] ]", Format::Gml),
        (
            r#"{"nodes": [{"id": "a", "room": -Infinity}], "links": []}"#,
            Format::NodeLinkJson,
        ),
    ] {
        let read = parsed(text, format).expect("the text is a graph");
        assert!(
            read.warnings
                .concat()
                .contains("an infinite value of `room`"),
            "{:?}",
            read.warnings
        );
        assert_eq!(attribute(&read.builder.build(), "a", "room"), None);
    }
}

#[test]
fn options_that_name_no_type_of_graph_do_not_make_it_directed() {
    let text = r#"{"options": {"physics": false}, "nodes": [{"id": 1}, {"id": 2}], "links": [{"source": 1, "target": 2}]}"#;
    assert!(!imported(text, Format::NodeLinkJson).edges()[0].directed);
}

#[test]
fn a_warning_says_if_the_ends_of_edges_could_be_names_as_well_as_positions() {
    let has_warning = |one, other| {
        let text = format!(
            r#"{{"nodes": [{{"name": {one}}}, {{"name": {other}}}], "links": [{{"source": 0, "target": 1}}]}}"#
        );
        parsed(&text, Format::NodeLinkJson)
            .expect("it is valid")
            .warnings
            .iter()
            .any(|it| it.contains("as positions"))
    };
    assert!(has_warning(1, 0) && !has_warning(0, 1) && !has_warning(7, 8));
}
