//! No text, however broken or hostile, makes reading panic or take long.

use std::time::{Duration, Instant};

use proptest::prelude::*;

use super::*;
use crate::generate::Limits;
use crate::tree::{self, Content, Key, Mark, Node};

/// Reads a text. The limit only catches what would take hours: it allows for a busy machine.
fn reported_soon(text: &str) -> String {
    let start = Instant::now();
    let reported = reported(text);
    assert!(
        start.elapsed() < Duration::from_secs(60),
        "{:?}",
        start.elapsed()
    );
    reported
}

#[test]
fn an_alias_bomb_is_one_located_diagnostic() {
    let mut bomb = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..12 {
        let aliases = vec![format!("*a{}", level - 1); 9].join(", ");
        bomb += &format!("a{level}: &a{level} [{aliases}]\n");
    }
    insta::assert_snapshot!(reported_soon(&bomb), @"scenario.yaml:7:35: aliases expand the document to more than 4000000 values, as in an alias bomb");
}

#[test]
fn comments_count_against_no_limit() {
    let comments = "  # a remark\n".repeat(2_000);
    let text = format!("a:\n{comments}  b: 1\n");
    assert!(tree::parse_up_to(5, &text, 0).is_ok());
    assert!(tree::parse_all(&text).is_ok());
    assert!(crate::rewrite::layout::read(&text).is_ok());
    let error = tree::parse(&format!("{text}  c: [d,\u{a0}e]"), 0).expect_err("it is no space");
    assert!(error.message.contains("no-break space"), "{error:?}");
}

#[test]
fn anchors_and_aliases_may_fill_a_document() {
    // Empty lists take the most events for each value.
    let anchored = format!("&all [&most [{}]]", "[],".repeat(98));
    assert!(tree::parse_up_to(100, &anchored, 0).is_ok());
    let aliased = |aliases| format!("[&a [[], []], {}]", "*a,".repeat(aliases));
    assert!(tree::parse_up_to(100, &aliased(32), 0).is_ok());
    let error = tree::parse_up_to(100, &aliased(33), 0).expect_err("three too many");
    assert!(error.message.contains("more than 100 values"), "{error:?}");

    let nested = format!("&a [&b [&c [{}]]]", "[],".repeat(97));
    let error = tree::parse_up_to(100, &nested, 0).expect_err("each value is kept three times");
    assert!(error.message.contains("within anchors"), "{error:?}");
}

#[test]
fn the_longest_name_may_be_written_with_escapes() {
    let text = format!("\"{}\": 1", "\\u00e9".repeat(tree::MAX_NAME));
    assert!(tree::parse(&text, 0).is_ok());
    assert!(crate::rewrite::layout::read(&text).is_ok());
}

#[test]
fn deep_nesting_is_one_located_diagnostic() {
    let deep: String = (0..200)
        .map(|depth| format!("{}a:\n", " ".repeat(depth)))
        .collect();
    insta::assert_snapshot!(reported_soon(&deep), @"scenario.yaml:49:49: lists and mappings are nested more than 48 deep");
    insta::assert_snapshot!(reported_soon(&"[".repeat(100_000)), @"scenario.yaml:1:256: lists and mappings are nested too deeply");
}

#[test]
fn a_name_that_is_too_long_is_one_located_diagnostic() {
    let long = "n".repeat(1_001);
    let found = reported_soon(&with(&format!(
        "mapping: {{t: a, u: b}}\nevents:\n  - {{{long}: 1}}"
    )));
    let shown = format!(
        "the name `{}...` has 1001 characters, the limit is 1000",
        "n".repeat(60)
    );
    assert_eq!(found, format!("scenario.yaml:7:6: {shown}"));
}

#[test]
fn more_values_than_a_document_may_hold_are_one_diagnostic() {
    let list = |length| format!("[{}]", "0,".repeat(length));
    assert!(
        tree::parse_up_to(100, &list(99), 0).is_ok(),
        "the list itself is a value, too"
    );
    let error = tree::parse_up_to(100, &list(100), 0).expect_err("one too many");
    let found = crate::unparsed("scenario.yaml".as_ref(), &list(100), error);
    assert_eq!(
        found.to_string(),
        "scenario.yaml:1:200: the document holds more than 100 values"
    );
}

#[test]
fn containers_are_generated_within_limits_that_can_be_lowered() {
    let generated = |graph: &str| with(&format!("container: {{generate: {{{graph}}}}}"));
    let beyond = reported_soon(&generated("topology: path, nodes: 20000001"));
    assert!(
        beyond.contains("found the integer `20000001`, expected an integer from 0 to 2000000"),
        "{beyond}"
    );
    let too_many = reported_soon(&generated("topology: grid, rows: 5000, columns: 5000"));
    assert!(
        too_many.contains("too many nodes: 25000000, the limit is 2000000"),
        "{too_many}"
    );
    let too_dense = reported_soon(&generated("topology: complete, nodes: 20000"));
    assert!(
        too_dense.contains("too many edges: about 199990000, the limit is 4000000"),
        "{too_dense}"
    );
    let text = with(
        "container: {generate: {topology: ring, nodes: 11}, attributes: {type: {cycle: [a, b]}}}",
    );
    assert!(load(&text).is_ok());
    for (nodes, edges, expected) in [
        (10, 100, "too many nodes: 11, the limit is 10"),
        (100, 10, "too many edges: about 11, the limit is 10"),
    ] {
        let overrides = Overrides {
            generated: Limits { nodes, edges },
            ..Overrides::default()
        };
        let lowered = load_text(&text, Path::new("scenario.yaml"), &overrides, &strategies());
        let found = lowered.expect_err("it is beyond the limits").to_string();
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn request_nodes_that_come_later_count_among_all() {
    let nodes: String = (0..65_535)
        .map(|node| format!("r{node}: {{type: t}}, "))
        .collect();
    let text = with(&format!(
        "request: {{nodes: {{{nodes}}}}}\nevents: [{{at: 1s, request: {{nodes: {{later: {{type: \
         t}}}}}}}}]"
    ));
    let found = reported(&text);
    assert!(
        found.contains("events: there are more than 65535 request nodes"),
        "{found}"
    );
}

#[test]
fn types_that_fit_are_limited_over_all_request_nodes() {
    let types: String = (0..2_000).map(|kind| format!("a{kind}, ")).collect();
    let nodes: String = (0..3_000)
        .map(|node| format!("r{node}: {{type: t}}, "))
        .collect();
    let found = reported(&with(&format!(
        "request: {{nodes: {{{nodes}}}}}\nmapping: {{t: [{types}]}}"
    )));
    assert!(
        found.contains(
            "the mapping expands to more than 5000000 pairs of request node and container type"
        ),
        "{found}"
    );
}

#[test]
fn changes_of_a_large_request_are_limited_together() {
    let nodes: String = (0..20_000)
        .map(|node| format!("r{node}: {{type: t}}, "))
        .collect();
    let changes = "{at: 1s, request: {conditions: []}}, ".repeat(51);
    let found = reported(&with(&format!(
        "request: {{nodes: {{{nodes}}}}}\nevents: [{changes}]"
    )));
    let expected = "events[50]: the changes of the request have more than 1000000 nodes and \
                    conditions together";
    assert!(found.contains(expected), "{found}");
}

#[test]
fn more_events_at_a_rate_than_are_drawn_are_refused_with_what_fits() {
    let found = reported(&with(
        "events: [{rate: 1000, until: 101s, crash: any, lasts: 1s}]",
    ));
    assert!(
        found.contains("too many events: about 101000, the limit is 100000")
            && found.contains("use a lower `rate` or an earlier `until`"),
        "{found}"
    );
}

#[test]
fn patterns_are_compiled_within_limits() {
    let large = r"(\w{100}){100}";
    let found = reported_soon(&with(&format!(
        "conditions: [{{regex: {{node: x, attribute: type, value: '{large}'}}}}]"
    )));
    assert!(
        found.contains("takes more than 10 MiB when compiled"),
        "{found}"
    );
    let condition = r"{regex: {node: x, attribute: type, value: '\w{60}'}}, ".repeat(100);
    let found = reported(&with(&format!("conditions: [{condition}]")));
    assert!(
        found.contains("with those before it, it takes more than 64 MiB when compiled"),
        "{found}"
    );
}

#[test]
fn every_kind_of_empty_container_is_a_diagnostic() {
    for container in [
        "",
        "{}",
        "[]",
        "{nodes: }",
        "{nodes: {}}",
        "{nodes: []}",
        "{edges: []}",
        "{nodes: {}, edges: [[A, B]]}",
        "{nodes: {}, attributes: {type: {choice: [a]}}, seed: 1}",
        "{generate: }",
        "{generate: {topology: path, nodes: 0}}",
        "{generate: {topology: grid, rows: 0, columns: 3}}",
        "{generate: {topology: fat_tree, k: 0}}",
        "{file: }",
    ] {
        let reported = reported(&with(&format!("container: {container}")));
        assert!(reported.contains("container"), "{container}: {reported}");
    }
}

#[test]
fn thousands_of_unknown_names_are_reported_soon() {
    let nodes: String = (0..2_000)
        .map(|node| format!("node{node}: {{}}, "))
        .collect();
    let edges: String = (0..2_000)
        .map(|edge| format!("[nod{edge}, {edge}], "))
        .collect();
    let reported = reported_soon(&with(&format!(
        "container: {{nodes: {{{nodes}}}, edges: [{edges}]}}"
    )));
    assert!(
        reported.contains("unknown container node `nod0` (did you mean `node0`?)"),
        "{reported}"
    );
    assert!(reported.contains("and 39"), "{reported}");
}

#[test]
fn a_million_generated_nodes_with_a_name_to_find_are_read_soon() {
    let text = with(
        "container: {generate: {topology: path, nodes: 1000000}, attributes: {type: {cycle: [a, \
         b]}}}
expect: {stitching: {x: n999999}}",
    );
    let start = Instant::now();
    load(&text).unwrap();
    assert!(
        start.elapsed() < Duration::from_secs(60),
        "{:?}",
        start.elapsed()
    );
}

proptest! {
    #[test]
    fn arbitrary_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..400)) {
        let _ = load(&String::from_utf8_lossy(&bytes));
    }

    #[test]
    fn mutated_scenarios_never_panic(
        cuts in proptest::collection::vec((any::<prop::sample::Index>(), 0_usize..12, "[ -~\n\t]{0,6}"), 1..6),
    ) {
        let mut text: Vec<char> = FULL.chars().collect();
        for (place, length, replacement) in cuts {
            let start = place.index(text.len());
            let end = (start + length).min(text.len());
            text.splice(start..end, replacement.chars());
            if text.is_empty() {
                text.push(' ');
            }
        }
        let text: String = text.into_iter().collect();
        if let Err(diagnostics) = load(&text) {
            prop_assert!(!diagnostics.as_slice().is_empty());
            prop_assert!(!diagnostics.render(true).is_empty());
        }
    }

    #[test]
    fn swapped_values_never_panic(edits in proptest::collection::vec(
        (any::<prop::sample::Index>(), prop::sample::select(VALUES)), 1..4,
    )) {
        let mut root = tree::parse(FULL, 0).unwrap();
        for (place, value) in edits {
            let count = count(&root);
            *nth(&mut root, &mut place.index(count)).unwrap() = tree::parse(value, 0).unwrap();
        }
        let text = tree::write(&root).unwrap();
        if let Err(diagnostics) = load(&text) {
            prop_assert!(!diagnostics.as_slice().is_empty(), "{text}");
        }
    }

    #[test]
    fn a_written_tree_reads_back_as_the_same_tree(node in nodes()) {
        let text = tree::write(&node).unwrap();
        let again = tree::parse(&text, 0);
        prop_assert!(
            again.as_ref().is_ok_and(|again| same(again, &node)),
            "{text}\n{again:?}"
        );
    }
}

const VALUES: &[&str] = &[
    "null",
    "true",
    "0",
    "-1",
    "1e300",
    ".inf",
    ".nan",
    "99999999999999999999",
    "\"\"",
    "x",
    "5ms",
    "[]",
    "{}",
    "[x, x]",
    "[[[]]]",
    "{a: 1, b: 2}",
    "{uniform: [2ms, 1ms]}",
    "[1, 2, 3]",
    "\"(\"",
    "3",
    "A",
];

fn count(node: &Node) -> usize {
    1 + match &node.content {
        Content::List(items) => items.iter().map(count).sum(),
        Content::Map(entries) => entries.iter().map(|(_, value)| count(value)).sum(),
        _ => 0,
    }
}

fn nth<'n>(node: &'n mut Node, left: &mut usize) -> Option<&'n mut Node> {
    if *left == 0 {
        return Some(node);
    }
    *left -= 1;
    match &mut node.content {
        Content::List(items) => items.iter_mut().find_map(|item| nth(item, left)),
        Content::Map(entries) => entries.iter_mut().find_map(|(_, value)| nth(value, left)),
        _ => None,
    }
}

fn same(left: &Node, right: &Node) -> bool {
    match (&left.content, &right.content) {
        (Content::List(left), Content::List(right)) => {
            left.len() == right.len()
                && left
                    .iter()
                    .zip(right)
                    .all(|(left, right)| same(left, right))
        }
        (Content::Map(left), Content::Map(right)) => {
            let equal = |((left_key, left), (right_key, right)): (&(Key, Node), &(Key, Node))| {
                left_key.text == right_key.text && same(left, right)
            };
            left.len() == right.len() && left.iter().zip(right).all(equal)
        }
        (left, right) => left == right,
    }
}

fn nodes() -> impl Strategy<Value = Node> {
    let text = prop_oneof![
        "[ -~]{0,12}",
        "\\PC{0,6}",
        "[a-z \n:#-]{0,200}",
        "[aé \n:#'\"\\\\\u{a0}\u{2003}-]{0,4}",
        prop::sample::select(
            &[
                "null", "~", "no", "true", "1", "1.0", "0x1F", "1e3", "007", "<<", "*a", "- x",
                "a: b", ".inf"
            ][..]
        )
        .prop_map(str::to_owned),
    ];
    let leaf = prop_oneof![
        Just(Content::Null),
        any::<bool>().prop_map(Content::Boolean),
        any::<i64>().prop_map(|number| Content::Integer(number.into())),
        any::<f64>()
            .prop_filter("finite", |number| number.is_finite())
            .prop_map(Content::Float),
        text.clone().prop_map(Content::Text),
    ];
    leaf.prop_recursive(4, 40, 5, move |inner| {
        let value = || inner.clone().prop_map(node);
        let key = text.clone().prop_map(|text| Key {
            text,
            scalar: None,
            mark: Mark::default(),
        });
        prop_oneof![
            proptest::collection::vec(value(), 0..5).prop_map(Content::List),
            proptest::collection::vec((key, value()), 0..5).prop_map(Content::Map),
        ]
    })
    .prop_map(node)
}

fn node(content: Content) -> Node {
    Node {
        content,
        mark: Mark::default(),
    }
}

#[test]
fn beyond_64_bits_a_decimal_is_a_float_and_a_hexadecimal_keeps_its_digits() {
    let id = "0x123456789abcdef012345";
    let text = format!("{{large: -100000000000000000000, {id}: {id}}}");
    let root = tree::parse(&text, 0).unwrap();
    assert_eq!(root.get("large").unwrap().content, Content::Float(-1e20));
    let (key, value) = &root.entries()[1];
    assert_eq!(
        (&*key.text, &key.scalar, value.text()),
        (id, &None, Some(id))
    );
    let all = tree::parse_all(&format!("id: {id}")).unwrap();
    assert_eq!(all[0].get("id").unwrap().text(), Some(id));
    assert!(tree::parse_all(&text).unwrap()[0].get(id).is_some());
}

#[test]
fn listed_nodes_graph_files_and_streams_of_graphs_have_the_limits_of_generated_containers() {
    let folder = tempfile::tempdir().unwrap();
    let job = r#"{"graph": {"arrival": 0}, "nodes": [{"id": 0, "cpu": 1}, {"id": 1, "cpu": 1}], "links": []}"#;
    std::fs::write(folder.path().join("jobs.jsonl"), [job; 3].join("\n")).unwrap();
    std::fs::write(folder.path().join("path.edges"), "a b\nb c\nc d\n").unwrap();
    let jobs = "version: 1\nname: it\ncontainer: {nodes: {A: {cpu: 9}}}\nresources: {cpu: {}}\n\
                workload: {file: jobs.jsonl}";
    for (text, expected) in [
        (
            with("container: {nodes: {A: {type: a}, B: {type: b}, C: {}, D: {}}}"),
            ["scenario.yaml:", "too many nodes: 4, the limit is 3"],
        ),
        (
            with("container: {file: path.edges, attributes: {type: {cycle: [a, b]}}}"),
            ["path.edges:3:", "too many nodes: the limit is 3"],
        ),
        (
            jobs.to_owned(),
            [
                "jobs.jsonl:2:",
                "too many nodes in all graphs together: the limit is 3",
            ],
        ),
    ] {
        let load = |is_stored| {
            let overrides = Overrides {
                generated: Limits { nodes: 3, edges: 9 },
                is_stored,
                ..Overrides::default()
            };
            load_text(
                &text,
                &folder.path().join("scenario.yaml"),
                &overrides,
                &strategies(),
            )
        };
        let found = load(false)
            .expect_err("it is beyond the limits")
            .to_string();
        assert!(expected.iter().all(|part| found.contains(part)), "{found}");
        assert!(load(true).is_ok(), "what a run has stored opens");
    }
}
