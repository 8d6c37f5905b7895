use super::*;
use crate::geometry;
use crate::scene::Mark;
use crate::tests::example::clash;

fn words() -> Words {
    Words {
        title: "Shares".to_owned(),
        which: "200 instances".to_owned(),
        reading: "Bright is often".to_owned(),
        notes: vec!["A note.".to_owned()],
    }
}

fn heat_maps(steps: usize) -> HeatMaps {
    let values: Vec<String> = (0..steps)
        .map(|step| format!("{}", 1.0 + step as f64 / 20.0))
        .collect();
    let x_axis = ("assigned_boost".to_owned(), values.clone());
    let y_axis = ("bid_boost".to_owned(), values);
    let grid = Grid { x_axis, y_axis };
    let all = steps * steps;
    let map = |name: &str, is_share: bool, most: f64| HeatMap {
        name: name.to_owned(),
        is_share,
        cells: (0..all)
            .map(|cell| (cell % 7 != 3).then_some(cell as f64 / all as f64 * most))
            .collect(),
    };
    let maps = vec![
        map("converged, % of runs", true, 1.0),
        map("valid, % of runs", true, 1.0),
        map("time to converge, ms", false, 1e5),
    ];
    HeatMaps {
        words: words(),
        grid,
        maps,
    }
}

#[test]
fn texts_of_heat_maps_never_overlap() {
    for steps in [21, 11, 5, 2] {
        assert_eq!(clash(&heat_maps(steps).compose()), None, "{steps} steps");
    }
}

#[test]
fn a_cell_does_not_show_100_percent_if_one_run_is_missing() {
    let mut maps = heat_maps(3);
    maps.maps.truncate(2);
    for map in &mut maps.maps {
        map.cells.fill(Some(0.999));
    }
    let scene = maps.compose();
    let texts: Vec<&str> = scene.texts().map(|text| text.text.as_str()).collect();
    assert_eq!(texts.iter().filter(|text| **text == ">99").count(), 2 * 9);
    assert_eq!(
        texts.iter().filter(|text| **text == "100").count(),
        2,
        "the ends of both scales"
    );
}

#[test]
fn texts_of_lines_never_overlap() {
    for (values, series, is_share) in [(1, 1, true), (2, 6, false), (21, 2, true), (400, 3, false)]
    {
        let point = |place: usize| {
            let mean = place as f64 / values as f64;
            (place % 7 != 3).then_some(Point {
                mean,
                interval: Some((mean - 0.1, mean + 0.1)),
            })
        };
        let line = |number: usize| Series {
            name: format!("a strategy with the number {number}"),
            points: (0..values).map(point).collect(),
        };
        let panel = |name: &str| Panel {
            name: name.to_owned(),
            is_share,
            series: (0..series).map(line).collect(),
        };
        let names = (0..values)
            .map(|value| format!("{{uniform: [{value}ms, 9ms]}}"))
            .collect();
        let numbers = (0..values).map(|value| value as f64 * 1e6).collect();
        for places in [Places::Names(names), Places::Numbers(numbers)] {
            let panels = ["converged", "valid", "time to converge, ms"]
                .map(panel)
                .to_vec();
            let chart = Lines {
                words: words(),
                parameter: "network.latency".to_owned(),
                places,
                panels,
            };
            assert_eq!(
                clash(&chart.compose()),
                None,
                "{values} values of {series} series"
            );
        }
    }
}

#[test]
fn texts_of_heat_maps_with_long_names_never_overlap() {
    for (x_axis, y_axis) in [(2, 2), (3, 40), (60, 3), (1, 7)] {
        let names = |count: usize| -> Vec<String> {
            (0..count)
                .map(|number| format!("{{uniform: [{number}ms, 9ms]}}"))
                .collect()
        };
        let grid = Grid {
            x_axis: ("network.latency".to_owned(), names(x_axis)),
            y_axis: ("bidding.gossip_interval".to_owned(), names(y_axis)),
        };
        let map = |(name, is_share, value): (&str, bool, f64)| HeatMap {
            name: name.to_owned(),
            is_share,
            cells: vec![Some(value); x_axis * y_axis],
        };
        let maps = [
            ("converged", true, 0.4),
            ("valid", true, 1.0),
            ("welfare, credits", false, 1e9),
        ]
        .map(map)
        .to_vec();
        let chart = HeatMaps {
            words: words(),
            grid,
            maps,
        };
        assert_eq!(
            clash(&chart.compose()),
            None,
            "{x_axis} across, {y_axis} upwards"
        );
    }
}

fn scaling(series: usize, sizes: &[f64]) -> Scaling {
    let growth = |number: usize| {
        let law = PowerLaw {
            slope: 1.0 + number as f64 / 10.0,
            factor: 1e-6,
        };
        let at = |size: &f64| Measured {
            size: *size,
            median: law.at(*size),
            range: (law.at(*size) * 0.9, law.at(*size) * 1.2),
        };
        let fitted = PowerLaw::fit(sizes.iter().map(|size| (*size, law.at(*size))));
        Growth {
            name: format!("a series with a name that is rather long, number {number}"),
            points: sizes.iter().map(at).collect(),
            law: fitted.map(|law| (law, (sizes[0], sizes[sizes.len() - 1]))),
        }
    };
    let panel = |name: &str| ScalingPanel {
        name: name.to_owned(),
        series: (0..series).map(growth).collect(),
    };
    let panels = ["a grid: seconds", "a ring: seconds", "a star: seconds"]
        .map(panel)
        .to_vec();
    Scaling {
        words: words(),
        size: "nodes".to_owned(),
        panels,
    }
}

#[test]
fn texts_of_scaling_charts_never_overlap() {
    for (series, sizes) in [
        (1, &[1e3, 1e4, 1e5, 1e6][..]),
        (6, &[1e3, 1e6]),
        (2, &[1e4]),
        (3, &[1e0, 1e18]),
        (0, &[]),
    ] {
        assert_eq!(
            clash(&scaling(series, sizes).compose()),
            None,
            "{series} series over {sizes:?}"
        );
    }
}

#[test]
fn panels_of_a_scaling_chart_have_the_same_axes() {
    let mut chart = scaling(1, &[1e3, 1e6]);
    chart.panels[0].series[0].points.pop();
    let scene = chart.compose();
    assert_eq!(
        scene
            .texts()
            .filter(|text| text.text == "1,000,000")
            .count(),
        3
    );
    let heights = scene.marks.iter().filter_map(|mark| match mark {
        Mark::Disc { centre, .. } => Some(centre.y),
        _ => None,
    });
    // The first panel has one dot and its legend. The second one lies beside it.
    let heights: Vec<f64> = heights.collect();
    assert_eq!(heights[0], heights[2]);
}

#[test]
fn equal_slopes_are_equally_steep_and_in_the_legend() {
    let scene = scaling(1, &[1e3, 1e4, 1e5, 1e6]).compose();
    let texts: Vec<&str> = scene.texts().map(|text| text.text.as_str()).collect();
    assert_eq!(
        texts
            .iter()
            .filter(|text| text.ends_with(": slope 1.00"))
            .count(),
        3
    );
    let discs = scene.marks.iter().filter_map(|mark| match mark {
        Mark::Disc { centre, .. } => Some(*centre),
        _ => None,
    });
    let discs: Vec<geometry::Point> = discs.take(4).collect();
    let steps: Vec<(f64, f64)> = discs
        .windows(2)
        .map(|pair| (pair[1].x - pair[0].x, pair[0].y - pair[1].y))
        .collect();
    assert!(
        steps
            .iter()
            .all(|(x, y)| (x - steps[0].0).abs() < 1e-6 && (y - steps[0].1).abs() < 1e-6)
    );
}

#[test]
fn a_logarithmic_axis_of_a_parameter_says_so() {
    let texts = |values: [f64; 3]| {
        let points = vec![
            Some(Point {
                mean: 1.0,
                interval: None
            });
            3
        ];
        let series = vec![Series {
            name: String::new(),
            points,
        }];
        let panels = vec![Panel {
            name: "messages".to_owned(),
            is_share: false,
            series,
        }];
        let places = Places::Numbers(values.to_vec());
        let scene = Lines {
            words: words(),
            parameter: "network.latency, ms".to_owned(),
            places,
            panels,
        }
        .compose();
        assert_eq!(clash(&scene), None, "{values:?}");
        scene.texts().any(|text| text.text == "(log scale)")
    };
    assert!(texts([1.0, 2.0, 100.0]) && !texts([1.0, 2.0, 10.0]));
}

#[test]
fn marks_are_at_their_measurements_and_no_key_is_beside_a_line() {
    let series = |name: &str| Series {
        name: name.to_owned(),
        points: vec![
            Some(Point {
                mean: 5.0,
                interval: None
            });
            2
        ],
    };
    // The first series has discs. It is drawn alone, and then with others at the same places.
    let discs = |names: &[&str]| {
        let scene = Lines {
            words: words(),
            parameter: "network.loss".to_owned(),
            places: Places::Numbers(vec![0.0, 0.5]),
            panels: vec![Panel {
                name: "messages".to_owned(),
                is_share: false,
                series: names.iter().map(|name| series(name)).collect(),
            }],
        }
        .compose();
        let discs = scene.marks.iter().filter_map(|mark| match mark {
            Mark::Disc { centre, .. } => Some(*centre),
            _ => None,
        });
        (discs.collect::<Vec<_>>(), scene)
    };
    let (alone, _) = discs(&["first"]);
    let (together, scene) = discs(&["first", "second", "third"]);
    assert_eq!(together[0], alone[0]);
    let [_, last, key] = together[..] else {
        panic!("{together:?}")
    };
    assert!(key.x - last.x > style::LABEL.width("first"));
    for mark in &scene.marks {
        if let Mark::Line { points, .. } = mark {
            assert!(points.iter().all(|point| point.x <= last.x + 1e-9));
        }
    }
}
