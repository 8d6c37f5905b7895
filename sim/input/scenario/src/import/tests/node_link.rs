//! Node-link JSON with other keys than those of networkx.

use super::*;

const BY_NAME: &str = r#"{"nodes": [{"name": "gateway", "id": 7}, {"name": "camera", "id": 8}],
  "links": [{"source": "camera", "destination": "gateway", "latency": 2.0}]}"#;

const ABBREVIATED: &str = r#"{"entity": [{"id": 4, "RAM": 10}, {"id": 9, "RAM": 20}],
  "link": [{"s": 9, "d": 4, "PR": 1}]}"#;

fn read_with(text: &str, keys: Keys) -> Result<Container, String> {
    let options = Options {
        keys,
        ..Options::default()
    };
    match parse(Path::new("graph"), text, Format::NodeLinkJson, &options) {
        Ok(imported) => Ok(imported.builder.build()),
        Err(errors) => Err(errors.iter().map(|error| error.title() + "\n").collect()),
    }
}

fn by_name() -> Keys {
    Keys {
        id: Some("name".into()),
        target: "destination".into(),
        ..Keys::default()
    }
}

#[test]
fn named_keys_replace_the_standard_ones() {
    let container = read_with(BY_NAME, by_name()).unwrap();
    assert_eq!(names(&container), ["gateway", "camera"]);
    assert_eq!(attribute(&container, "camera", "id"), Some(&8.into()));
    let edge = &container.edges()[0];
    assert_eq!((edge.from, edge.to), (ContainerId(1), ContainerId(0)));
    assert_eq!(edge.attributes, [("latency".into(), 2.0.into())].into());
}

#[test]
fn errors_in_elements_name_the_keys_of_the_file() {
    let text = BY_NAME.replace(r#""destination": "gateway""#, r#""destination": "cloud""#);
    let errors = read_with(&text, by_name()).unwrap_err();
    assert!(errors.starts_with("links[0].destination: "), "{errors}");
}

#[test]
fn a_file_with_other_keys_is_one_error_that_lists_them() {
    let without_ids = BY_NAME.replace(r#""id""#, r#""level""#);
    let lists = Keys {
        nodes: "entity".into(),
        edges: Some("link".into()),
        ..Keys::default()
    };
    let errors = [
        read_with(&without_ids, Keys::default()),
        read_with(
            &without_ids.replace("destination", "target"),
            Keys::default(),
        ),
        read_with(ABBREVIATED, Keys::default()),
        read_with(ABBREVIATED, lists),
    ];
    insta::assert_snapshot!(errors.map(Result::unwrap_err).concat(), @r"
    nodes have no key `id` (found `name`, `level`), and edges have no key `target` (found `source`, `destination`, `latency`)
    nodes have no key `id` (found `name`, `level`)
    the graph has no `nodes`, and no `links` or `edges` (found `entity`, `link`)
    edges have no key `source` or `target` (found `s`, `d`, `PR`)
    ");
    assert!(reported(ABBREVIATED, Format::NodeLinkJson).contains("`keys: {"));
}
