//! Lists of edges: tables with a header, and lines as networkx writes them.

use super::*;

#[test]
fn tables_are_read_whatever_separates_their_columns() {
    let comma = "source,target,delay,label\nA,B,5,\"x, \"\"y\"\"\"\nB, 3 ,0.5,\n";
    let semicolon =
        "Delay;From;label;To\r\n5;A;\"x, \"\"y\"\"\";B\r\n0.5;B;;3\r\n".replace("Delay", "delay");
    let tab = "target\tsource\tdelay\tlabel\nB\tA\t5\t\"x, \"\"y\"\"\"\n\n3\tB\t0.5\t\n";
    for text in [comma, &semicolon, tab] {
        let container = imported(text, Format::Csv);
        let mut known = names(&container);
        known.sort_unstable();
        assert_eq!(known, ["3", "A", "B"]);
        let [first, second] = container.edges() else {
            panic!("two edges")
        };
        assert_eq!(
            (container.name(first.from), container.name(first.to)),
            ("A", "B")
        );
        assert_eq!(
            (container.name(second.from), container.name(second.to)),
            ("B", "3")
        );
        assert_eq!(
            first.attributes,
            [
                ("delay".into(), 5.into()),
                ("label".into(), "x, \"y\"".into())
            ]
            .into()
        );
        assert_eq!(second.attributes, [("delay".into(), 0.5.into())].into());
        assert!(!first.directed);
    }
}

#[test]
fn a_column_says_which_edges_are_directed_and_source_goes_before_from() {
    let text = "source,target,from,directed\na,b,x,true\nb,a,y,False\na,a,z,\n";
    let container = imported(text, Format::Csv);
    assert_eq!(
        container
            .edges()
            .iter()
            .map(|edge| edge.directed)
            .collect::<Vec<_>>(),
        [true, false, false]
    );
    assert_eq!(names(&container), ["a", "b"]);
    assert_eq!(
        container.edges()[0].attributes,
        [("from".into(), "x".into())].into()
    );
}

#[test]
fn tables_of_gephi_say_in_their_type_which_edges_are_directed() {
    let text = "Source,Target,Type,Id,Label,Weight\nhub,a,Directed,0,,1.0\nhub,b,Undirected,1,,\
                nan\nhub,c,fibre,2,,2\n";
    let container = imported(text, Format::Csv);
    let [first, second, third] = container.edges() else {
        panic!("three edges")
    };
    assert_eq!(
        [first.directed, second.directed, third.directed],
        [true, false, false]
    );
    assert_eq!(second.attributes, [("Id".into(), 1.into())].into());
    assert_eq!(third.attributes.get("Type"), Some(&"fibre".into()));
    let told = parse(
        Path::new("graph"),
        "from,to,directed\na,b,\na,b,FALSE\n",
        Format::Csv,
        &Options {
            directed: true,
            ..Options::default()
        },
    )
    .unwrap();
    let told = told.builder.build();
    assert_eq!(
        told.edges()
            .iter()
            .map(|edge| edge.directed)
            .collect::<Vec<_>>(),
        [true, false]
    );
}

#[test]
fn comments_are_no_nodes_and_signs_inside_names_are_no_comments() {
    let text = "%64 64 704\n  # x y\na http://o/x#one\nb\thttp://o/x#two # a b\n100% c\n";
    let container = imported(text, Format::EdgeList);
    assert_eq!(
        names(&container),
        ["a", "http://o/x#one", "b", "http://o/x#two", "100%", "c"]
    );
}

#[test]
fn the_sides_of_a_bipartite_graph_of_konect_have_their_own_numbers() {
    let container = imported(
        "% bip unweighted\n% 4 3 2\n1 1\n2 1\n2 2\n3 2\n",
        Format::EdgeList,
    );
    let names: Vec<&str> = container.nodes().map(|node| container.name(node)).collect();
    assert_eq!(names, ["left-1", "right-1", "left-2", "right-2", "left-3"]);
}

#[test]
fn edges_of_konect_and_snap_have_a_weight_a_time_and_a_direction() {
    for (text, directed) in [
        ("% asym positive\n% 2 3 3\n1 2 0.5 1217567877\n", true),
        ("% sym weighted\n1 2 0.5 1217567877\n", false),
        (
            "# Directed graph: wiki.txt\n# Nodes: 2\n1\t2\t0.5\t1217567877\n",
            true,
        ),
        (
            "1 2 {'weight': 0.5, 'time': 1217567877, 'load': nan, 'directed': True}\n",
            true,
        ),
    ] {
        let container = imported(text, Format::EdgeList);
        assert_eq!(container.edges()[0].directed, directed, "{text}");
        let attributes = [
            ("weight".into(), 0.5.into()),
            ("time".into(), 1_217_567_877.into()),
        ];
        assert_eq!(container.edges()[0].attributes, attributes.into(), "{text}");
    }
}

#[test]
fn everything_wrong_with_a_table_is_reported_at_once() {
    let text = "source,target,weight,weight,,directed\nA,B,1,2,3,yes\n\n,B,1,2,3,\nA\nA,\"two\n\
                lines\",1,2,3,4,5\nC,\"\",é,\"open\n1,2";
    insta::assert_snapshot!(reported(text, Format::Csv));
    insta::assert_snapshot!(
        [
            "a,b\nc,d\n",
            "a b\nc d\n",
            "id;source\n",
            "source\n",
            "source,target\n"
        ]
        .map(|text| reported(text, Format::Csv))
        .join("\n--\n")
    );
}

#[test]
fn lines_of_networkx_are_read_with_attributes_or_a_weight() {
    let text = "# networkx 3.4\n#\nA B {'delay': 5, 'label': 'a # b', 'fibre': True, 'note': \
                None, 'pos': (1, 2)}\n\nB 3 2.5 # weighted\r\n  3\tA   {}\nA A nan\n";
    let read = parsed(text, Format::EdgeList).unwrap();
    assert_eq!(
        read.warnings,
        ["the edge attribute `pos`, which is a list, was left out once"]
    );
    let container = read.builder.build();
    assert_eq!(names(&container), ["A", "B", "3"]);
    let edges = container.edges();
    assert_eq!(
        edges[0].attributes,
        [
            ("delay".into(), 5.into()),
            ("label".into(), "a # b".into()),
            ("fibre".into(), true.into())
        ]
        .into()
    );
    assert_eq!(edges[1].attributes, [("weight".into(), 2.5.into())].into());
    assert_eq!(
        (edges.len(), edges[2].attributes.len(), edges[3].from),
        (4, 0, ContainerId(0))
    );
}

#[test]
fn everything_wrong_with_lines_is_reported_at_once() {
    let text = "A B\nA\nA B C\nA B 1 2\nA {'x': 1}\nA B {'x': 1\nA B {'x': f(1)}\nA B {'x'}\nA B \
                {1: 2}\nA B {'x': 1, 'x': 2}\nA,B\nsource target\nÅ B {'é': 1e999}\nA B {} C\n";
    insta::assert_snapshot!(reported(text, Format::EdgeList));
    let header = "# people\nSource Target weight\nA B 1\n";
    assert!(
        reported(header, Format::EdgeList)
            .starts_with("graph:2:1: found a header, `Source Target weight`")
    );
}

#[test]
fn names_between_tabs_may_have_blanks_and_a_comma_separates_nothing() {
    let read = |text| names(&imported(text, Format::EdgeList)).join("|");
    assert_eq!(
        read("New York\tSt Louis\t{'delay': 5, 'p': {'x': 1}}\nnode 1\t2\t# a comment\n"),
        "New York|St Louis|node 1|2"
    );
    assert_eq!(
        read("1 2 5\na\tb {'delay': 5}\nc d 1\t# a comment\na b\t2\nc\td 2\n"),
        "1|2|a|b|c|d"
    );
    assert!(reported("1\t2 NA\n", Format::EdgeList).contains("found `NA`"));
    for line in ["1, 2", "1 ,2", "1 , 2", "1,2,{'delay': 2.5}"] {
        assert!(
            reported(line, Format::EdgeList).contains("separated by spaces or tabs"),
            "{line}"
        );
    }
}

#[test]
fn a_number_that_names_two_nodes_gets_a_warning() {
    let warnings = |text| parsed(text, Format::Csv).unwrap().warnings.concat();
    assert!(
        warnings("source,target\n1.0,2\n2.0,3\n").starts_with("`2` and `2.0` are different nodes")
    );
    assert_eq!(warnings("source,target\n1.0,2.0\n"), "");
}

#[test]
fn a_compressed_file_has_the_format_of_what_is_in_it() {
    let formats =
        ["a.b.Edges.GZ", "a.gz", "gml"].map(|name| Format::from_extension(Path::new(name)));
    assert_eq!(formats, [Some(Format::EdgeList), None, None]);
}

#[test]
fn a_list_with_tabs_is_refused_if_a_blank_may_be_part_of_a_name() {
    let warnings = |text| parsed(text, Format::EdgeList).unwrap().warnings.concat();
    assert!(
        reported(
            "# two racks\ncore\tRack 1\ncore\tRack 2\n",
            Format::EdgeList
        )
        .contains("2:6: `Rack 1` may be one name or several fields")
    );
    assert!(reported("core\tRack #1\n", Format::EdgeList).contains("`Rack #1`"));
    for plain in [
        "a\tb {'delay': 5}\n",
        "a\tb #uplink\n",
        "1\t2 5\n",
        "a\tb 5\nb c 5\n",
        "# a\tb c\na\tb\n",
    ] {
        assert_eq!(warnings(plain), "", "{plain}");
    }
}

#[test]
fn empty_rows_and_columns_of_a_spreadsheet_are_skipped() {
    assert_eq!(
        names(&imported(
            "source;target;;\r\na;b;;\r\n;;;\r\n \r\nb;c;;\r\n",
            Format::Csv
        )),
        ["a", "b", "c"]
    );
    assert!(reported("source;target;\na;b;7\n", Format::Csv).contains("the row has 3 cells"));
}

#[test]
fn what_only_looks_like_a_list_of_edges_is_not_read_without_a_word() {
    let warnings = parsed("from,to,source,target\nA,B,osm,x\n", Format::Csv)
        .unwrap()
        .warnings
        .concat();
    assert!(warnings.contains("not `from` and `to`"), "{warnings}");
    for text in [
        "src dst\na b\n",
        "%%MatrixMarket matrix coordinate pattern general\n5 5 2\n1 2\n",
    ] {
        assert!(parsed(text, Format::EdgeList).is_err(), "{text}");
    }
}

#[test]
fn a_first_line_with_the_counts_of_the_file_is_not_an_edge() {
    for text in [
        // Counts, nodes with positions, weighted edges.
        "4 3\n0 10 20\n1 30 40\n2 50 60\n3 70 80\n0 1 5\n1 2 6\n2 3 7\n",
        // Counts, nodes with a capacity, edges: all lines have two fields.
        "3 2\n1 64\n2 32\n3 16\n1 2\n2 3\n",
        "4 3\n0 1\n1 2\n2 3\n",
        "3 4\n0 1\n1 2\n2 3\n",
        "9 2\r\n1 2 0.5\r\n2 3 0.5\r\n",
        "3 2\nred green\ngreen blue\n",
        "5 5 2\n1 2 0.5\n4 5 0.5\n",
        "3 2\n0 1\n1 0\n1 2\n2 1\n",
    ] {
        let errors = reported(&format!("# a graph\n{text}"), Format::EdgeList);
        assert!(
            errors.starts_with("graph:2:1: this line holds the numbers"),
            "{text}: {errors}"
        );
        assert_eq!(errors.lines().count(), 1);
    }
}

#[test]
fn words_above_numbered_nodes_are_a_header() {
    for text in [
        "FromNodeId ToNodeId\n0 1\n1 2\n",
        "p sp 3 2\na 1 2 7\na 2 3 4\n",
    ] {
        let errors = reported(text, Format::EdgeList);
        assert!(
            errors.starts_with("graph:1:1: found a header"),
            "{text}: {errors}"
        );
    }
}

#[test]
fn a_first_edge_is_kept_unless_it_matches_the_counts() {
    for text in [
        "1 2\n2 3\n3 1\n",
        "1 2\n1 3\n1 4\n1 5\n",
        "0 1\n1 2\n",
        "4 3\n7 1\n1 2\n2 3\n9 7\n",
        "4 3 {}\n0 1\n1 2\n2 3\n",
        "3 1\n1 2\n2 3\n",
        "hub gateway\nhub 1\nhub 2\n",
    ] {
        let container = imported(text, Format::EdgeList);
        assert_eq!(container.edges().len(), text.lines().count(), "{text}");
    }
}

#[test]
fn lines_with_different_numbers_of_fields_are_one_error() {
    let errors = reported("0 10 20 64\n1 30 40 64\n0 1 5\n1 0 5\n", Format::EdgeList);
    assert!(errors.starts_with("graph:3:1: this line has 3 fields, but earlier lines have 4"));
    assert_eq!(errors.lines().count(), 1);
}
