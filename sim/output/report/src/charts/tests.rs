mod candidates;
mod studies;
mod titles;

use huddle_record::{
    BidRecord, Change, CycleSummary, Disruption, GraphNode, GraphRecord, RecordedBid,
    RequestSeries, TimeSeriesRecord, VisitSummary,
};
use proptest::prelude::*;

use huddle_facets::routes;
use huddle_facets::views::chart::{CONVERGENCE, STABILITY, STITCHING};

use super::*;
use crate::figure;
use crate::tests::example::{self, clash};

const CHARTS: [Chart; 5] = [
    CONVERGENCE,
    STABILITY,
    STITCHING,
    routes::MAP,
    routes::SCHEDULE,
];

fn texts_of(svg: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(svg).expect("the SVG is XML");
    let texts = document
        .descendants()
        .filter(|node| node.tag_name().name() == "text");
    texts
        .map(|node| node.text().unwrap_or("").trim().to_owned())
        .collect()
}

/// The same run as if it had routes: its nodes get scattered places, and each holder visits its
/// request nodes in their order.
fn with_routes(mut recording: Recording) -> Recording {
    let graph = recording.graph.as_mut().expect("it has a graph");
    for (number, node) in (0_u32..).zip(graph.container.iter_mut().chain(&mut graph.request)) {
        node.attributes
            .insert("x".to_owned(), (number * 37 % 101).into());
        node.attributes
            .insert("y".to_owned(), (number * 23 % 59).into());
    }
    let request = recording.summary.request_mut();
    let routes = request.routes.get_or_insert_default();
    for (task, robot) in &request.stitching {
        routes.entry(robot.clone()).or_default().push(task.clone());
        let visits = request.schedules.entry(robot.clone()).or_default();
        let leaves_s = visits.last().map_or(0.0, |visit| visit.ends_s);
        visits.push(VisitSummary {
            task: task.clone(),
            arrives_s: leaves_s + 3.0,
            starts_s: leaves_s + 4.0,
            leaves_s: None,
            ends_s: leaves_s + 6.0,
            earliest_s: leaves_s + 4.0,
            latest_s: Some(leaves_s + 9.0),
            travelled: 0.0,
            worth: 1.0,
        });
    }
    recording
}

#[test]
fn every_chart_is_written_in_both_formats() {
    let folder = tempfile::tempdir().unwrap();
    let recording = example::recording(4, example::path(4), 2);
    let files = draw_all(&recording, folder.path()).unwrap();
    let names: Vec<&str> = files
        .iter()
        .map(|file| file.file_name().unwrap().to_str().unwrap())
        .collect();
    let expected = ["convergence", "stability", "stitching"];
    let expected: Vec<String> = expected
        .iter()
        .flat_map(|name| [format!("{name}.svg"), format!("{name}.png")])
        .collect();
    assert_eq!(names, expected);
    for file in files {
        let bytes = std::fs::read(&file).unwrap();
        match file.extension().unwrap().to_str() {
            Some("svg") => assert!(!texts_of(std::str::from_utf8(&bytes).unwrap()).is_empty()),
            _ => assert!(bytes.starts_with(b"\x89PNG\r\n") && bytes.len() > 10_000),
        }
    }
}

/// Width and height of an SVG in CSS pixels, and those of its own units.
fn size_of_svg(svg: &str) -> ([f64; 2], [f64; 2]) {
    let document = roxmltree::Document::parse(svg).expect("the SVG is XML");
    let root = document.root_element();
    let number = |name: &str| root.attribute(name).unwrap().parse().unwrap();
    let units: Vec<f64> = root
        .attribute("viewBox")
        .unwrap()
        .split(' ')
        .map(|number| number.parse().unwrap())
        .collect();
    ([number("width"), number("height")], [units[2], units[3]])
}

#[test]
fn a_png_has_twice_the_pixels_of_its_svg_and_the_same_marks() {
    let folder = tempfile::tempdir().unwrap();
    let recording = example::recording(50, example::barabasi_albert(50, 2), 5);
    for files in draw_all(&recording, folder.path()).unwrap().chunks(2) {
        let ([width, height], _) = size_of_svg(&std::fs::read_to_string(&files[0]).unwrap());
        let png = std::fs::read(&files[1]).unwrap();
        // Width and height are in the first chunk of every PNG.
        let number = |at: usize| f64::from(u32::from_be_bytes(png[at..at + 4].try_into().unwrap()));
        assert_eq!(
            [number(16), number(20)],
            [2.0 * width, 2.0 * height],
            "{}",
            files[1].display()
        );
    }
}

#[test]
fn an_svg_has_real_text_within_its_edges() {
    for recording in [
        example::recording(400, example::grid(20), 30),
        hostile(),
        in_parts(),
    ] {
        let recording = with_routes(recording);
        for chart in CHARTS {
            let scene = chart.compose(&recording).unwrap();
            let svg = chart.svg(&recording).unwrap().unwrap();
            let (_, [wide, high]) = size_of_svg(&svg);
            let document = roxmltree::Document::parse(&svg).unwrap();
            let texts = document
                .descendants()
                .filter(|node| node.tag_name().name() == "text");
            let texts: Vec<_> = texts.collect();
            assert_eq!(texts.len(), scene.texts().count(), "{chart:?}");
            for text in texts {
                let number = |name: &str| text.attribute(name).unwrap().parse::<f64>().unwrap();
                let x = number("x");
                let y = number("y");
                let size = number("font-size");
                assert!(
                    (0.0..=wide).contains(&x) && y >= 0.0 && y + size <= high,
                    "{chart:?}: {text:?}"
                );
            }
        }
    }
}

#[test]
fn charts_without_data_are_not_drawn() {
    let folder = tempfile::tempdir().unwrap();
    let mut recording = example::recording(4, example::path(4), 2);
    recording.bids = None;
    recording.graph = None;
    assert_eq!(draw_all(&recording, folder.path()).unwrap().len(), 4);
    recording.time_series = None;
    assert_eq!(
        draw_all(&recording, folder.path()).unwrap(),
        Vec::<PathBuf>::new()
    );
}

#[test]
fn an_error_names_the_file_that_could_not_be_written() {
    let recording = example::recording(4, example::path(4), 2);
    let error = CONVERGENCE
        .draw(&recording, Path::new("/nonexistent/folder"))
        .unwrap_err();
    assert!(
        error
            .to_string()
            .contains("/nonexistent/folder/convergence.svg"),
        "{error}"
    );
}

#[test]
fn the_same_recording_gives_the_same_bytes() {
    let draw = || {
        let folder = tempfile::tempdir().unwrap();
        let recording = example::recording(50, example::barabasi_albert(50, 2), 3);
        let files = draw_all(&recording, folder.path()).unwrap();
        files
            .iter()
            .map(|file| std::fs::read(file).unwrap())
            .collect::<Vec<_>>()
    };
    assert_eq!(draw(), draw());
}

#[test]
fn titles_state_the_result() {
    let recording = example::recording(4, example::path(4), 2);
    let texts = |chart: Chart| texts_of(&chart.svg(&recording).unwrap().unwrap()).join("\n");
    let convergence = texts(CONVERGENCE);
    assert!(
        convergence.starts_with("Converged after 11 ms\nFinal view: r0 → "),
        "{convergence}"
    );
    assert!(
        convergence.contains("100%") && convergence.contains("time since the start of the run, ms")
    );
    assert!(texts(STABILITY).starts_with("4 reassignments, the last at "));
    assert!(texts(STITCHING).starts_with("2 request nodes stitched to 2 of 4 container nodes\n"));
}

#[test]
fn a_run_that_oscillates_says_so_and_has_one_period_marked() {
    let mut recording = example::oscillation(1_024, 3);
    recording.summary.request_mut().cycle = Some(CycleSummary {
        period_ms: 586.0,
        view_changes: 12,
        changes: Vec::new(),
        changes_total: 0,
    });
    for chart in [CONVERGENCE, STABILITY] {
        let texts = texts_of(&chart.svg(&recording).unwrap().unwrap());
        assert_eq!(texts[0], "Never settles: repeats every 586 ms");
        assert!(
            texts.iter().any(|text| text == "one period: 586 ms"),
            "{chart:?}"
        );
    }
}

#[test]
fn in_one_column_no_text_of_the_convergence_chart_overlaps_another_or_is_below_the_font_size() {
    let mut recording = example::recording(50, example::barabasi_albert(50, 2), 5);
    let end_ms = recording.summary.ended_at_ms;
    recording.summary.disruptions = (1..30)
        .map(|step| Disruption {
            at_ms: end_ms * f64::from(step) / 30.0,
            what: Change::Crashes,
            node: Some(format!("n{step}")),
            links: 0,
            partition: None,
            until_ms: None,
            recovery_ms: None,
            invalid_after_ms: None,
        })
        .collect();
    let singles = Panel::ALL.iter().map(std::slice::from_ref);
    for panels in singles.chain([&Panel::ALL[..]]) {
        let width = figure::layout_width(88.0, 8.0);
        let scene = convergence_panels(&recording, panels, width).unwrap();
        assert_eq!(clash(&scene), None);
        let smallest = figure::Figure::of(scene, 88.0, true).min_font_points();
        assert!(smallest > 7.95, "{panels:?}: {smallest}");
    }
}

#[test]
fn charts_of_a_large_run_say_that_they_are_excerpts() {
    let recording = example::recording(3_000, example::barabasi_albert(3_000, 2), 2);
    let texts = |chart: Chart| texts_of(&chart.svg(&recording).unwrap().unwrap()).join("\n");
    assert!(texts(STITCHING).contains("An excerpt of 600 of 3,000 nodes"));
}

#[test]
fn hostile_names_are_complete_and_do_not_break_the_svg() {
    for chart in CHARTS {
        let svg = chart.svg(&with_routes(hostile())).unwrap().unwrap();
        let document = roxmltree::Document::parse(&svg).expect("the SVG is XML");
        let known = [
            "svg", "title", "text", "rect", "line", "polyline", "polygon", "circle",
        ];
        let elements = document.descendants().filter(|node| node.is_element());
        assert!(
            elements
                .clone()
                .all(|node| known.contains(&node.tag_name().name())),
            "{chart:?}"
        );
        assert!(
            texts_of(&svg).iter().any(|text| text.starts_with("<img")),
            "{chart:?}"
        );
        assert!(
            texts_of(&svg)
                .iter()
                .all(|text| text.chars().count() <= 200),
            "{chart:?}"
        );
    }
}

#[test]
fn no_text_overlaps_another_at_any_size() {
    let recordings = [
        example::recording(1, Vec::new(), 1),
        example::recording(4, example::path(4), 2),
        example::recording(50, example::barabasi_albert(50, 2), 5),
        example::recording(400, example::grid(20), 30),
        example::recording(1_600, example::barabasi_albert(1_600, 2), 5),
        example::oscillation(1_024, 3),
        hostile(),
        in_parts(),
    ];
    for (position, recording) in recordings.into_iter().map(with_routes).enumerate() {
        for chart in CHARTS {
            let scene = chart.compose(&recording).unwrap();
            assert_eq!(clash(&scene), None, "{chart:?} of recording {position}");
        }
    }
}

/// Numbers as no run should have them, but a damaged file may.
fn strange() -> impl Strategy<Value = f64> {
    prop_oneof![
        4 => 0.0..100.0,
        2 => Just(0.0),
        1 => -5.0..5.0,
        1 => prop::sample::select(vec![f64::NAN, f64::INFINITY, f64::NEG_INFINITY, 1e300, -1e300, 1e-300, 1e17]),
    ]
}

fn name() -> impl Strategy<Value = String> {
    prop_oneof![
        4 => "[a-f]",
        1 => prop::sample::select(HOSTILE.to_vec()).prop_map(str::to_owned),
        1 => Just("long-name-".repeat(50)),
    ]
}

fn time_series() -> impl Strategy<Value = TimeSeriesRecord> {
    let floats = || prop::collection::vec(strange(), 0..12);
    let counts = || prop::collection::vec(prop_oneof![0_u64..50, Just(u64::MAX)], 0..12);
    let holders = prop::collection::vec(prop::option::of(name()), 0..12);
    let request = (name(), holders, counts());
    let request = request.prop_map(|(name, holder, reassignments)| RequestSeries {
        name,
        holder,
        reassignments,
    });
    let requests = prop::collection::vec(request, 0..50);
    (floats(), floats(), floats(), counts(), requests).prop_map(
        |(time_ms, agreement, welfare, counts, requests)| TimeSeriesRecord {
            time_ms,
            agreement,
            welfare,
            valid: counts.iter().map(|count| count % 2 == 0).collect(),
            histogram: huddle_problem::outcome::MessageHistogram {
                sent: counts,
                ..Default::default()
            },
            optimum: Vec::new(),
            views: example::recording(4, example::path(4), 2)
                .time_series
                .unwrap()
                .views,
            requests,
            ..TimeSeriesRecord::default()
        },
    )
}

fn bids() -> impl Strategy<Value = BidRecord> {
    let bid = (
        prop_oneof![0_u64..10_000_000, Just(u64::MAX)],
        name(),
        0_u32..20,
        prop::option::of(strange()),
    );
    let bid = bid.prop_map(|(at, bidder, request, credits)| RecordedBid {
        at,
        bidder,
        request,
        credits,
    });
    (prop::collection::vec(bid, 0..60), 0_u64..100)
        .prop_map(|(bids, total)| BidRecord { bids, total })
}

fn graph() -> impl Strategy<Value = GraphRecord> {
    let node = || {
        let node = (name(), name(), prop::option::of(strange()));
        node.prop_map(|(name, kind, rank)| GraphNode {
            name,
            kind,
            rank,
            ..GraphNode::default()
        })
    };
    let edges = || prop::collection::vec((0_u32..40, 0_u32..40), 0..60);
    (
        prop::collection::vec(node(), 0..40),
        edges(),
        prop::collection::vec(node(), 0..70),
        edges(),
    )
        .prop_map(
            |(container, container_edges, request, request_edges)| GraphRecord {
                container,
                container_edges,
                container_shortcuts: Vec::new(),
                cuts: Vec::new(),
                deciding_attributes: Vec::new(),
                link_resources: Vec::new(),
                problems: Vec::new(),
                end_points: Default::default(),
                request,
                request_edges,
            },
        )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_recording_however_damaged_breaks_a_chart(
        time_series in time_series(),
        bids in bids(),
        graph in graph(),
        stitches in prop::collection::vec((name(), name()), 0..8),
        moments in (prop::option::of(strange()), prop::option::of(strange()), strange()),
        reassignments in 0_u64..9,
    ) {
        let mut recording = example::oscillation(3, 1);
        let summary = &mut recording.summary;
        summary.request_mut().stitching = stitches.into_iter().collect();
        (
            summary.request_mut().converged_at_ms,
            summary.request_mut().quiescent_at_ms,
            summary.ended_at_ms,
        ) = moments;
        summary.request_mut().reassignments = reassignments;
        summary.verdict = "converged".to_owned();
        summary.request_mut().welfare = summary.ended_at_ms;
        summary.request_mut().agreement = Some(summary.ended_at_ms);
        recording.time_series = Some(time_series);
        recording.bids = Some(bids);
        recording.graph = Some(graph);
        for chart in CHARTS {
            let Some(scene) = chart.compose(&recording) else {
                continue;
            };
            let svg = paint::svg(&scene).unwrap();
            prop_assert!(roxmltree::Document::parse(&svg).is_ok());
            // A hundred stitches into one small graph may crowd their labels; nothing else may.
            if chart.name() != STITCHING.name() {
                prop_assert_eq!(clash(&scene), None, "{:?}", chart);
            }
        }
    }
}

/// Draws the pictures that a reader of the code wants to look at into `target/pictures`.
#[test]
#[ignore = "draws pictures to be looked at, also of the topologies in HUDDLE_DATA"]
fn the_pictures_of_examples_are_drawn() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/pictures");
    let mut examples = vec![
        (
            "path-4".to_owned(),
            example::recording(4, example::path(4), 2),
        ),
        ("lone-1".to_owned(), example::recording(1, Vec::new(), 1)),
        (
            "ba-50".to_owned(),
            example::recording(50, example::barabasi_albert(50, 2), 5),
        ),
        (
            "ba-1000".to_owned(),
            example::recording(1_000, example::barabasi_albert(1_000, 2), 5),
        ),
        (
            "ba-10000".to_owned(),
            example::recording(10_000, example::barabasi_albert(10_000, 2), 5),
        ),
        (
            "grid-400".to_owned(),
            example::recording(400, example::grid(20), 30),
        ),
        ("oscillation".to_owned(), example::oscillation(1_024, 3)),
        ("hostile".to_owned(), hostile()),
        ("parts".to_owned(), in_parts()),
    ];
    examples.extend(topologies());
    for (name, recording) in examples {
        let folder = folder.join(&name);
        std::fs::create_dir_all(&folder).unwrap();
        let started = std::time::Instant::now();
        let files = draw_all(&recording, &folder).unwrap();
        eprintln!("{name}: {} files in {:?}", files.len(), started.elapsed());
    }
}

fn topologies() -> Vec<(String, Recording)> {
    let files = std::fs::read_dir(huddle_samples::real_data("topologies")).unwrap();
    files.map(|file| topology(&file.unwrap().path())).collect()
}

fn topology(path: &Path) -> (String, Recording) {
    let (names, edges) = example::graphml(&std::fs::read_to_string(path).unwrap());
    let mut recording = example::recording(names.len() as u32, edges, 4);
    rename(&mut recording, |node| match names[node].as_str() {
        "" => format!("node {node}"),
        name => name.to_owned(),
    });
    (
        path.file_stem().unwrap().to_string_lossy().into_owned(),
        recording,
    )
}

/// Renames the container nodes `n0`, `n1`, ... everywhere.
fn rename(recording: &mut Recording, name: impl Fn(usize) -> String) {
    let renamed = |old: &str| name(old[1..].parse().unwrap());
    for node in &mut recording.graph.as_mut().unwrap().container {
        node.name = renamed(&node.name);
    }
    for holder in recording.summary.request_mut().stitching.values_mut() {
        *holder = renamed(holder);
    }
    for holder in recording
        .time_series
        .as_mut()
        .unwrap()
        .requests
        .iter_mut()
        .flat_map(|request| &mut request.holder)
    {
        *holder = holder.as_deref().map(renamed);
    }
    for bid in &mut recording.bids.as_mut().unwrap().bids {
        bid.bidder = renamed(&bid.bidder);
    }
}

const HOSTILE: [&str; 7] = [
    "<img src=x onerror=alert(1)>",
    "quote \" and ' and & and ]]>",
    "bell \u{7} null \u{0} escape \u{1b}[31m",
    "\u{202e}desrever",
    "北京 Köln Ελλάδα",
    "",
    "   ",
];

/// A run whose names try to break the picture.
fn hostile() -> Recording {
    let mut recording = example::recording(9, example::path(9), 4);
    let name = |node: usize| {
        HOSTILE
            .get(node)
            .map_or_else(|| "long-name-".repeat(50), |name| (*name).to_owned())
    };
    rename(&mut recording, |node| {
        format!("{}{}", name(node), if node == 8 { "2" } else { "" })
    });
    let summary = &mut recording.summary;
    summary.scenario = HOSTILE.join("; ");
    let requested = |request: usize| format!("{}{request}", name(8 - request));
    summary.request_mut().stitching = summary
        .request()
        .stitching
        .values()
        .enumerate()
        .map(|(at, to)| (requested(at), to.clone()))
        .collect();
    for (at, request) in recording
        .time_series
        .as_mut()
        .unwrap()
        .requests
        .iter_mut()
        .enumerate()
    {
        request.name = requested(at);
    }
    for (at, request) in recording
        .graph
        .as_mut()
        .unwrap()
        .request
        .iter_mut()
        .enumerate()
    {
        request.name = requested(at);
    }
    for (at, node) in recording
        .graph
        .as_mut()
        .unwrap()
        .container
        .iter_mut()
        .enumerate()
    {
        node.kind = name(at);
    }
    recording
}

/// A run over a container of several parts, with self-loops, parallel edges and isolated nodes.
fn in_parts() -> Recording {
    let ring = |start: u32, size: u32| {
        (0..size).map(move |node| (start + node, start + (node + 1) % size))
    };
    let edges: Vec<(u32, u32)> = ring(0, 12)
        .chain(ring(12, 5))
        .chain([(17, 18), (17, 18), (3, 3), (19, 20), (20, 21)])
        .collect();
    let mut recording = example::recording(30, edges, 3);
    recording.summary.components = 12;
    recording.summary.request_mut().stitching.shift_remove("r2");
    recording.summary.request_mut().unstitched = vec!["r2".to_owned()];
    for (at, node) in recording
        .graph
        .as_mut()
        .unwrap()
        .container
        .iter_mut()
        .enumerate()
    {
        node.kind = format!("kind {}", at % 11);
        node.rank = node.rank.filter(|_| at % 4 != 0);
    }
    recording
}
