//! `huddle figure`: PDF and PNG files for papers.

use std::fs;

use crate::place::{Ended, Place, TWO_GROUPS, files_below};

#[test]
fn every_chart_of_a_run_becomes_a_figure_of_the_width_asked_for() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    assert_eq!(place.run("run two.yaml --quiet").code, Some(0));
    let charts = ["convergence", "stability", "stitching"];
    let files = charts.map(|chart| format!("output/two-groups/seed42-coalition-virtual/{chart}"));
    let svgs = files.clone().map(|file| format!("{file}.svg")).join(" ");
    let ended = place.run(&format!("figure --no-title --width 127mm {svgs}"));
    assert_eq!(
        (ended.code, ended.output.matches(": 127 × ").count()),
        (Some(0), 3),
        "{ended:?}"
    );
    for file in files {
        let pdf = fs::read(place.path(&format!("{file}.pdf"))).expect("the figure is there");
        // 127 mm are 5 inches.
        assert!(
            String::from_utf8_lossy(&pdf).contains("/MediaBox [0 0 360 "),
            "{file}"
        );
    }
}

#[test]
fn the_convergence_chart_and_its_panels_fit_a_column_in_a_legible_font() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    assert_eq!(place.run("run two.yaml --quiet").code, Some(0));
    let chart = "output/two-groups/seed42-coalition-virtual/convergence";
    for (options, suffix) in [("", ""), ("--metric agreement", "-agreement")] {
        let ended = place.run(&format!("figure --width 88mm {options} {chart}.svg"));
        let line = &ended.output;
        assert!(
            line.contains(&format!("{suffix}.pdf: 88 × ")) && line.contains("font size 8 points"),
            "{ended:?}"
        );
        assert!(place.path(&format!("{chart}{suffix}.pdf")).is_file());
    }
    for (options, reason) in [
        (
            "--metric agrement",
            "it has maps, agreement, welfare, messages",
        ),
        ("--width 40mm --font-size 8", "needs 80 mm or more"),
    ] {
        let ended = place.run(&format!("figure {options} {chart}.svg"));
        assert!(
            ended.code == Some(2) && ended.error.contains(reason),
            "{ended:?}"
        );
    }
}

#[test]
fn a_panel_that_is_too_narrow_for_its_labels_says_so() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let swept = place
        .run("sweep two.yaml --vary bidding.strategy=coalition,contract_net --seeds 1 --name both");
    assert_eq!(swept.code, Some(0), "{swept:?}");
    let is_cut = |width: &str| {
        let ended = place.run(&format!(
            "figure --width {width} output/both/sweep/study.json"
        ));
        assert_eq!(ended.code, Some(0), "{ended:?}");
        ended.output.contains("labels are cut short")
    };
    assert_eq!(["25mm", "88mm"].map(is_cut), [true, false]);
}

#[test]
fn what_is_no_chart_is_refused_before_any_figure_is_written() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS), ("other.svg", "<svg/>")]);
    let ended = place.run("figure other.svg two.yaml");
    assert_eq!(ended.code, Some(2), "{ended:?}");
    assert!(
        ended
            .error
            .contains("other.svg: not a chart of this version of huddle"),
        "{ended:?}"
    );
    assert!(!place.path("other.pdf").exists());
    assert!(place.run("figure .").error.contains("name a chart in it"));
    assert!(
        place
            .run("figure --width 3cm other.svg")
            .error
            .contains("from 20 to 2000 mm")
    );
}

#[test]
fn no_figure_replaces_another_one_of_the_same_command() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("sweep two.yaml --vary network.latency=1ms,2ms --seeds 1 --no-charts --name it");
    for copy in ["a.json", "b.json"] {
        fs::copy(place.path("output/it/sweep/study.json"), place.path(copy)).unwrap();
    }
    let ended = place.run("figure --metric messages a.json b.json");
    assert!(
        ended.code == Some(2) && !place.path("messages.pdf").exists(),
        "{ended:?}"
    );
}

#[test]
fn a_caption_names_missing_runs_stopped_runs_and_invalid_outcomes_whatever_is_shown() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("sweep two.yaml --vary network.latency=1ms,2ms --seeds 2 --no-charts --name it");
    let study = fs::read_to_string(place.path("output/it/sweep/study.json")).unwrap();
    let caption = |change: fn(&mut serde_json::Value)| {
        let mut study = serde_json::from_str(&study).unwrap();
        change(&mut study);
        fs::write(place.path("study.json"), study.to_string()).unwrap();
        format!(
            "{:?}",
            place.run("figure --format markdown --metric converged_at_ms study.json")
        )
    };
    assert!(!caption(|_| ()).contains("caption"));
    assert!(caption(|it| it["interrupted"] = 6.into()).contains("lacks 6 of 10 runs"));
    assert!(
        caption(|it| it["variants"][0]["verdicts"]["exhausted"] = 1.into())
            .contains("limit with 1ms.")
    );
    let invalid = caption(|it| it["variants"][1]["metrics"]["valid"]["mean"] = 0.5.into());
    assert!(
        invalid.contains("without a valid stitching with 2ms."),
        "{invalid}"
    );
}

#[test]
fn numbers_on_an_axis_can_be_renamed() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("sweep two.yaml --vary network.latency=1ms,2ms --seeds 1 --no-charts --name it");
    place.run("figure --metric messages --format svg --rename 2ms=slow output/it/sweep/study.json");
    assert!(
        fs::read_to_string(place.path("output/it/sweep/messages.svg"))
            .unwrap()
            .contains("slow")
    );
}

#[test]
fn a_narrow_figure_has_a_scale_and_says_which_runs_stopped_at_a_limit() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run(
        "sweep two.yaml --vary network.bandwidth=11kB/s,19kB/s,15kB/s --set run.until.messages=5 \
         --seeds 1 --no-charts --name it",
    );
    let ended = place
        .run("figure --metric ended_at_ms --width 45mm --format svg output/it/sweep/study.json");
    assert!(
        format!("{ended:?}").contains("Runs stopped at a limit"),
        "{ended:?}"
    );
    let svg = fs::read_to_string(place.path("output/it/sweep/ended_at_ms.svg")).unwrap();
    let numbers = (10..=20).filter(|number| svg.replace('\n', "").contains(&format!(">{number}<")));
    assert!(svg.contains(", kB/s") && numbers.count() >= 2, "{svg}");
}

/// The number after each occurrence of a text, wherever lines are broken.
fn numbers_after(output: &str, text: &str) -> Vec<f64> {
    let words = output.split_whitespace().collect::<Vec<_>>().join(" ");
    let rests = words.split(text).skip(1);
    rests
        .map(|rest| rest.split(' ').next().unwrap().parse().unwrap())
        .collect()
}

#[test]
fn the_charts_of_each_kind_of_work_and_of_a_study_are_legible_in_one_column() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    let shipped = |name| format!("{}/scenarios/{name}.yaml", env!("CARGO_MANIFEST_DIR"));
    let short = "--set workload.until.jobs=60 --set workload.warm_up=0s";
    for command in [
        format!("run {}", shipped("strategies/prices")),
        format!("run {}", shipped("robots/robots")),
        format!("run {}", shipped("missions/teams")),
        format!("run {} {short}", shipped("jobs/market")),
        "compare two.yaml --with coalition,contract_net --seeds 2".to_owned(),
    ] {
        let ended = place.run(&command);
        assert!(ended.code <= Some(1), "{ended:?}");
    }
    let files = files_below(&place.path(""));
    let mut charts = files.clone();
    charts.retain(|file| {
        file.extension() == Some("svg".as_ref()) && files.contains(&file.with_extension("png"))
    });
    assert!(charts.len() >= 17, "{charts:?}");
    let ended = place.huddle("figure --width 88mm").args(&charts).output();
    let ended = Ended::from(ended.unwrap());
    let sizes = numbers_after(&ended.output, "font size ");
    assert_eq!(sizes.len(), charts.len(), "{ended:?}");
    assert!(sizes.iter().all(|size| *size >= 7.0), "{}", ended.output);
}

#[test]
fn a_png_has_600_dots_per_inch_at_its_width_and_replaces_only_a_figure() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run("run two.yaml");
    place.run("sweep two.yaml --vary network.latency=1ms,2ms --seeds 1 --no-charts --name it");
    let chart = "output/two-groups/seed42-coalition-virtual/stitching";
    let own = fs::read(place.path(&format!("{chart}.png"))).unwrap();
    let command =
        format!("figure --format png --width 127mm {chart}.svg output/it/sweep/study.json");
    for _ in 0..2 {
        let ended = place.run(&command);
        assert_eq!(ended.code, Some(0), "{ended:?}");
    }
    assert_eq!(fs::read(place.path(&format!("{chart}.png"))).unwrap(), own);
    let figure = place.path(&format!("{chart}-127mm.png"));
    let mut figures = files_below(&place.path("output/it"));
    figures.retain(|file| file.extension() == Some("png".as_ref()));
    assert_eq!(figures.len(), 1);
    for file in [&figure, &place.path("output/it").join(&figures[0])] {
        let png = fs::read(file).unwrap();
        let first_number_of = |chunk: &[u8]| {
            let at = png.windows(4).position(|name| name == chunk).unwrap() + 4;
            u32::from_be_bytes(png[at..at + 4].try_into().unwrap())
        };
        // 127 mm are 5 inches, and a metre is 39.37.
        assert_eq!(
            [b"IHDR", b"pHYs"].map(|it| first_number_of(it)),
            [3_000, 23_622]
        );
    }
    fs::write(&figure, own).unwrap();
    assert!(place.run(&command).error.contains("move it away"));
}

#[test]
fn all_contenders_have_lines_of_one_width_and_none_hides_an_equal_one() {
    let place = Place::with(&[("two.yaml", TWO_GROUPS)]);
    place.run(
        "sweep two.yaml --vary network.latency=1ms,2ms,4ms --seeds 1 --no-charts --name it \
         --vary contender=coalition,coalition:retention_cap=90,coalition:retention_cap=99",
    );
    let ended =
        place.run("figure --metric converged_at_ms --format svg output/it/sweep/study.json");
    assert_eq!(ended.code, Some(0), "{ended:?}");
    let svg = fs::read_to_string(place.path("output/it/sweep/converged_at_ms.svg")).unwrap();
    let widths_in = |color: &str| {
        let lines = svg
            .lines()
            .filter(|it| it.starts_with("<polyline") && it.contains(color));
        let widths = lines.filter_map(|it| it.split("stroke-width=\"").nth(1)?.split('"').next());
        widths
            .map(|it| it.parse::<u32>().unwrap())
            .collect::<Vec<_>>()
    };
    let [first, second, third] = ["#0072B2", "#E69F00", "#009E73"].map(widths_in);
    for later in [second, third] {
        assert_eq!(later.iter().max(), first.iter().max());
        // It is drawn over the first, in dashes.
        assert!(later.len() > 2 * first.len(), "{later:?}");
    }
}

#[test]
fn the_sentences_of_a_sweep_name_every_significant_loss_of_a_value_that_they_praise() {
    let place = Place::with(&[]);
    let ended = place.run(&format!(
        "sweep {}/scenarios/missions/search-and-service.yaml --name it --no-charts --problems 8 \
         --seeds 1 --set mission.tasks=announced --set mission.sensing=0 --set mission.idle=wait \
         --set request.nodes.task.replicas=20 --vary container.range=50,800 --vary contender=exchange,nearest",
        env!("CARGO_MANIFEST_DIR")
    ));
    assert!(ended.code <= Some(1), "{ended:?}");
    let study = fs::read_to_string(place.path("output/it/sweep/study.json")).unwrap();
    let study: serde_json::Value = serde_json::from_str(&study).unwrap();
    let sentences = study["conclusions"].as_array().unwrap().iter();
    let sentences = sentences.filter_map(|it| it.as_str()?.strip_prefix("range 800 instead of 50"));
    let said = sentences.collect::<String>();
    assert!(
        said.contains("times lower") && said.contains("times higher"),
        "{said}"
    );
    let contrasts = study["contrasts"].as_array().unwrap().iter();
    for contrast in contrasts.filter(|it| it["to"] == "800") {
        for key in ["messages", "bytes", "transmissions"] {
            let test = &contrast["metrics"][key];
            let is_significant = test["p_corrected"].as_f64().is_some_and(|p| p < 0.05);
            let is_loss = is_significant && test["to"].as_f64() > test["from"].as_f64();
            assert!(!is_loss || said.contains(key), "{key}: {said}");
        }
    }
}
