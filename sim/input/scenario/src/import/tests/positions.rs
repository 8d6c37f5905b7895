//! The node attribute `pos`, and infinite attributes of nodes.

use super::*;

fn json(attributes: &str) -> Imported {
    let text = format!(r#"{{"nodes": [{{"id": "A", {attributes}}}], "links": []}}"#);
    parsed(&text, Format::NodeLinkJson).unwrap()
}

fn graphml(kind: &str, name: &str, value: &str) -> Imported {
    let text = format!(
        "<graphml><key id='k' for='node' attr.name='{name}' attr.type='{kind}'/><graph><node \
         id='A'><data key='k'>{value}</data></node></graph></graphml>"
    );
    parsed(&text, Format::GraphMl).unwrap()
}

#[test]
fn pos_becomes_x_and_y_in_every_format_with_node_attributes() {
    for imported in [
        json(r#""pos": [1.5, -2]"#),
        graphml("string", "pos", "(1.5, -2)"),
        graphml("string", "pos", "[ 1.5 -2. ]"),
        parsed(r#"graph [ node [ id "A" pos 1.5 pos -2 ] ]"#, Format::Gml).unwrap(),
        parsed(r#"graph { A [pos="1.5,-2!"] }"#, Format::Dot).unwrap(),
    ] {
        assert_eq!(imported.warnings, [""; 0]);
        let container = imported.builder.build();
        let found = ["x", "y", "z", "pos"].map(|name| attribute(&container, "A", name).cloned());
        assert_eq!(found, [Some(1.5.into()), Some((-2).into()), None, None]);
    }
    let container = json(r#""pos": [1, 2, 3]"#).builder.build();
    assert_eq!(attribute(&container, "A", "z"), Some(&3.into()));
}

#[test]
fn a_pos_that_is_no_point_or_would_replace_an_attribute_is_left_out() {
    for attributes in [
        r#""pos": [1]"#,
        r#""pos": [1, 2, 3, 4]"#,
        r#""pos": [1, "north"]"#,
        r#""pos": [1, NaN]"#,
        r#""pos": [1, 2], "y": 5"#,
    ] {
        let imported = json(attributes);
        assert!(imported.warnings[0].contains("`pos`"), "{attributes}");
        assert_eq!(attribute(&imported.builder.build(), "A", "x"), None);
    }
}

#[test]
fn an_infinite_attribute_of_a_node_is_unlimited() {
    for imported in [
        json(r#""ram": Infinity"#),
        graphml("double", "ram", "inf"),
        parsed(r#"graph [ node [ id "A" ram +INF ] ]"#, Format::Gml).unwrap(),
    ] {
        let container = imported.builder.build();
        assert!(attribute(&container, "A", "ram").unwrap().is_unlimited());
    }
}
