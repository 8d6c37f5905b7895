//! Values of Python and JSON, and what is refused.

use super::*;

fn parsed(text: &str) -> Result<Node, ParseError> {
    parse(Scanner { text, at: 0 }, &|at| Mark {
        byte: at as u32,
        ..Mark::default()
    })
}

fn read(text: &str) -> Node {
    parsed(text).unwrap_or_else(|error| panic!("{text}: {error:?}"))
}

fn text(content: &str) -> Content {
    Content::Text(content.to_owned())
}

#[test]
fn values_of_python_and_json_are_read_and_tuples_are_lists() {
    let found = read("{'a': [1, -2.5, True], \"b\": ('x',), # why\n 3: (None), 'é': (), }");
    let items = |key| match &found.get(key).unwrap().content {
        Content::List(items) => items
            .iter()
            .map(|it| (it.mark.byte, it.content.clone()))
            .collect::<Vec<_>>(),
        other => panic!("{other:?} is no list"),
    };
    assert_eq!(
        items("a"),
        [
            (7, Content::Integer(1)),
            (10, Content::Float(-2.5)),
            (16, Content::Boolean(true))
        ]
    );
    assert_eq!(items("b"), [(29, text("x"))]);
    assert_eq!(items("é"), []);
    let Content::Map(entries) = &found.content else {
        panic!("a dictionary")
    };
    assert_eq!(
        (&entries[2].0.scalar, &entries[2].1.content),
        (&Some(Content::Integer(3)), &Content::Null)
    );
    assert_eq!(
        read("[null, true, 1e3, 1_000, .5]").to_string(),
        "[null, true, 1000, 1000, 0.5]"
    );
}

#[test]
fn texts_keep_what_their_escapes_and_prefixes_say() {
    for (written, content) in [
        (r"'a\'b\\c\d\n'", "a'b\\c\\d\n"),
        (r#"r"^a\.b$""#, "^a\\.b$"),
        (r#"u'\u00e9' "\x41" '''it's'''"#, "éAit's"),
        (r#""\ud83d\ude00\U0001f600""#, "😀😀"),
        ("'''two\nlines'''", "two\nlines"),
    ] {
        assert_eq!(read(written).content, text(content), "{written}");
    }
}

#[test]
fn expressions_are_refused_at_their_place() {
    let refused = [
        "__import__('os')",
        "[1, 2 + 3]",
        "{'a', 'b'}",
        "{'a': set()}",
        "f'{x}'",
        "b'x'",
        "{'a': 1",
        "[1 2]",
        "'open",
        "'a\nb'",
        "'\\u12'",
        "'\\ud800'",
        "99999999999999999999",
        "1e999",
        "--1",
        "0x1f",
        "inf",
        "",
        "(1,2)(3)",
    ];
    let reported = refused.map(|text| {
        let error = parsed(text).expect_err(text);
        format!("{text:?}: {}: {}", error.at.unwrap(), error.message)
    });
    insta::assert_snapshot!(reported.join("\n"));
}

#[test]
fn deep_nesting_is_refused_without_overflow() {
    for text in [
        "[".repeat(1_000_000),
        "{1:".repeat(500_000),
        "(".repeat(1_000_000),
    ] {
        assert!(parsed(&text).unwrap_err().message.contains("nested"));
    }
}
