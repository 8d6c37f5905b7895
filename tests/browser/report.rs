//! `report.html` in a browser.

use std::collections::{BTreeMap, BTreeSet};

use huddle_problem::wording;
use serde_json::json;

use crate::accessible::assert_accessible;
use crate::browser::Browser;
use crate::charts::{drag, milliseconds, over, times, tooltip};
use crate::runs::{ALONE, HOSTILE, MANY, PARTS, Run, SIXTY};
use crate::tab::Tab;

const GROUP_OF_HOSTILE: &str = "<img src=x onerror=alert(1)>";

/// What the panel beside the picture lists: request node and holder.
fn held(tab: &mut Tab) -> BTreeMap<String, String> {
    tab.rows("#inspector")
        .into_iter()
        .map(|row| (row[0].clone(), row[1].clone()))
        .collect()
}

/// The stitching of `summary.json`.
fn stitching(run: &Run) -> BTreeMap<String, String> {
    serde_json::from_value(run.summary()["stitching"].clone()).expect("a stitching")
}

/// Where in the window the tooltip of the map starts with this name: the pointer is moved over
/// it, in the page itself, since each move from outside takes a while.
fn find(tab: &mut Tab, name: &str) -> (f64, f64) {
    tab.bounds("#map");
    let look = "(name => {
        const canvas = document.getElementById('map'), tip = document.getElementById('tip'), at = \
                canvas.getBoundingClientRect();
        for (let y = at.top + 4; y < at.bottom; y += 5)
            for (let x = at.left + 4; x < at.right; x += 5) {
                canvas.dispatchEvent(new PointerEvent('pointermove', {clientX: x, clientY: y, \
                bubbles: true}));
                if (!tip.hidden && tip.textContent.split('\\n')[0] === name) return [x, y];
            }
        return null;
    })";
    let found = tab.value(&format!("{look}({})", json!(name)));
    serde_json::from_value(found).unwrap_or_else(|_| panic!("{name:?} is nowhere in the picture"))
}

#[test]
#[ignore = "needs a browser"]
fn the_page_loads_without_errors_or_requests() {
    let browser = Browser::shared();
    for (scenario, options) in [
        (SIXTY, ""),
        (SIXTY, "--record metrics"),
        (SIXTY, "--record summary"),
        (MANY, ""),
    ] {
        let run = Run::of(scenario, options);
        let mut tab = browser.open(&run.page());
        assert!(tab.text("#verdict").contains("Converged after"));
        tab.assert_no_errors();
        tab.prefer("dark");
        tab.resize(400, 800);
        tab.assert_no_errors();
        let wide = tab.value("document.documentElement.scrollWidth").as_f64();
        assert!(
            wide <= Some(400.0),
            "it is {wide:?} wide in a window of 400"
        );
    }
}

/// Notebooks show a page in a frame.
#[test]
#[ignore = "needs a browser"]
fn a_page_in_a_frame_has_all_its_parts() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let page = json!(std::fs::read_to_string(run.page()).expect("there is a page"));
    tab.value(&format!(
        "document.body.innerHTML = '<iframe>'; document.querySelector('iframe').srcdoc = {page}; 1"
    ));
    let inner = "document.querySelector('iframe').contentDocument";
    tab.wait_until(&format!(
        "{inner}?.getElementById('charts')?.dataset.drawn === ''"
    ));
    assert_ne!(
        tab.value(&format!("{inner}.getElementById('inspector').offsetWidth")),
        0
    );
}

#[test]
#[ignore = "needs a browser"]
fn the_replay_played_to_its_end_reaches_the_stitching_of_the_summary() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    assert_eq!(held(&mut tab), stitching(run));
    tab.press("Home");
    assert_ne!(held(&mut tab), stitching(run));
    tab.choose("#speed", "whole run in 5 s");
    tab.press(" ");
    assert_eq!(
        tab.value("document.getElementById('play').getAttribute('aria-label')"),
        "Pause"
    );
    tab.wait_until("document.getElementById('play').getAttribute('aria-label') === 'Play'");
    assert_eq!(held(&mut tab), stitching(run));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn steps_go_through_every_reassignment_to_the_stitching_of_the_summary() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    tab.press("Home");
    let mut seen = Vec::new();
    let mut steps = 0;
    while seen.last() != Some(&stitching(run)) || steps < 3 {
        tab.press("Shift+ArrowRight");
        let now = held(&mut tab);
        assert!(
            seen.last() != Some(&now),
            "a step after which nothing changed hands: {now:?}"
        );
        seen.push(now);
        steps += 1;
        assert!(steps < 1_000, "the stitching is never reached");
    }
    tab.press("ArrowLeft");
    let before = tab.text("#clock");
    tab.click("#forward");
    assert_ne!(tab.text("#clock"), before);
    tab.press("Shift+ArrowLeft");
    assert!(seen.contains(&held(&mut tab)));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_click_on_a_node_shows_its_bids_and_one_on_a_request_node_its_auction() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let holder = stitching(run)["w"].clone();
    let at = find(&mut tab, &holder);
    tab.click_at(at);
    let shown = tab.text("#inspector");
    assert!(
        shown.starts_with(&format!("Container node {holder}")),
        "{shown}"
    );
    assert!(
        shown.contains("Bids") && shown.contains("holds\nw"),
        "{shown}"
    );
    let at = find(&mut tab, "request node w");
    tab.click_at(at);
    let shown = tab.text("#inspector");
    assert!(
        shown.starts_with("Request node w") && shown.contains("Auction"),
        "{shown}"
    );
    assert!(
        tab.rows("#inspector")
            .iter()
            .any(|row| row[0] == "●" && row[1] == holder),
        "{shown}"
    );
    assert!(tab.text("#charts").contains("Bids on w"));
    tab.press("Escape");
    assert!(tab.text("#inspector").starts_with("Overview"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn hostile_names_show_as_text() {
    let browser = Browser::shared();
    let run = Run::of(HOSTILE, "");
    let mut tab = browser.open(&run.page());
    assert_eq!(
        tab.value("document.querySelectorAll('img, main b').length"),
        0
    );
    let names: Vec<String> = tab
        .rows("#placed")
        .into_iter()
        .map(|row| row[0].clone())
        .collect();
    assert_eq!(
        names,
        ["</script><b>y", "x", "1", "$x$ %{x}&amp;"],
        "in the order of the request"
    );
    let at = find(&mut tab, GROUP_OF_HOSTILE);
    tab.click_at(at);
    assert!(
        tab.text("#inspector")
            .starts_with(&format!("Container node {GROUP_OF_HOSTILE}"))
    );
    tab.save_screenshot("hostile");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn expectations_are_described_in_words() {
    let browser = Browser::shared();
    let run = Run::of(HOSTILE, "");
    let mut tab = browser.open(&run.page());
    let shown = tab.text("#conditions");
    for words in [
        "converged or oscillating",
        "at least 1",
        "at most 1",
        "x → C",
    ] {
        assert!(shown.contains(words), "{words}: {shown}");
    }
    assert!(
        !shown.contains("{\"") && !shown.contains("at_least"),
        "{shown}"
    );
}

#[test]
#[ignore = "needs a browser"]
fn the_share_of_the_optimum_is_shown_if_the_scenario_asks_for_it() {
    let browser = Browser::shared();
    for (scenario, is_asked) in [(SIXTY, true), (HOSTILE, false)] {
        let mut tab = browser.open(&Run::of(scenario, "").page());
        let shown = tab.text("#metrics");
        assert_eq!(shown.contains("of the optimum\n100%"), is_asked, "{shown}");
    }
}

#[test]
#[ignore = "needs a browser"]
fn without_a_time_series_the_page_shows_only_the_end() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "--record summary");
    let mut tab = browser.open(&run.page());
    assert_eq!(held(&mut tab), stitching(run));
    assert_eq!(
        tab.value("document.getElementById('play').offsetParent === null"),
        true
    );
    assert!(tab.text("#replay-notes").contains("only the end is shown"));
    let many = Run::of(MANY, "--record summary");
    let mut tab = browser.open(&many.page());
    assert_eq!(held(&mut tab), stitching(many));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn charts_zoom_together_and_a_click_on_one_goes_there() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    assert_eq!(tab.text("#window"), "the whole run");
    let clock = tab.text("#clock");
    let seen = times(&mut tab);
    drag(&mut tab, 0.3, 0.5);
    let window = tab.text("#window");
    let zoomed = times(&mut tab);
    assert!(window.contains(" to "), "{window}");
    assert!(
        zoomed
            .iter()
            .all(|times| *times == zoomed[0] && *times != seen[0]),
        "{zoomed:?}"
    );
    assert_eq!(tab.text("#clock"), clock, "a drag goes nowhere");
    tab.press("x");
    assert_ne!(tab.text("#window"), window);
    tab.click("#chart-all");
    assert_eq!(tab.text("#window"), "the whole run");
    assert_eq!(times(&mut tab), seen);
    let at = over(&mut tab, "#charts .lane", 0.4);
    tab.click_at(at);
    let shown = tab
        .value("Number(document.getElementById('time').value) / 1e6")
        .as_f64()
        .unwrap();
    assert!(
        (shown - 0.4).abs() < 0.01,
        "a click at two fifths of the whole goes to {shown}"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn values_under_the_pointer_match_the_recording() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let samples = run.agreement();
    let whole = tab
        .value("JSON.parse(document.getElementById('run').textContent).end")
        .as_f64()
        .unwrap()
        / 1e3;
    let mut seen = BTreeSet::new();
    for share in [0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 0.9] {
        let tooltip = tooltip(&mut tab, "#charts .lane", share);
        let (time, shown) = tooltip
            .split_once("\nagreement ")
            .map(|(time, rest)| (time, rest.lines().next().unwrap_or_default()))
            .unwrap_or_else(|| panic!("{tooltip}"));
        let time = milliseconds(time);
        assert!(
            (time - share * whole).abs() < 0.01 * whole,
            "{tooltip} at {} ms",
            share * whole
        );
        // The time is rounded to four digits, so the next sample may have been reached already.
        let told_of = |at: f64| {
            let held = samples
                .iter()
                .rfind(|(sample, _)| *sample <= at)
                .expect("there is one at 0")
                .1;
            format!("{}%", (held * 1e3).round() / 10.0)
        };
        let near = [
            told_of(time),
            told_of(time + 1e-3 * whole),
            told_of((time - 1e-3 * whole).max(0.0)),
        ];
        assert!(
            near.iter().any(|one| one == shown),
            "{tooltip}, not {near:?}"
        );
        seen.insert(shown.to_owned());
    }
    assert!(seen.len() > 2, "{seen:?}");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn every_chart_shows_the_moment_of_the_replay() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let shown = "[...document.querySelectorAll('#charts .lane')].map(lane => \
                 lane.firstChild.hidden ? null : Math.round(1e2 * \
                 (lane.firstChild.getBoundingClientRect().left - \
                 lane.getBoundingClientRect().left) / lane.clientWidth) + 0)";
    for (key, place) in [("Home", 0), ("End", 100)] {
        tab.press(key);
        assert_eq!(tab.value(shown), json!(vec![place; 6]), "{key}");
    }
    drag(&mut tab, 0.3, 0.5);
    assert_eq!(
        tab.value(shown),
        json!(vec![(); 6]),
        "the end is out of sight"
    );
}

#[test]
#[ignore = "needs a browser"]
fn hostile_names_are_shown_as_text_in_charts() {
    let browser = Browser::shared();
    let run = Run::of(HOSTILE, "");
    let mut tab = browser.open(&run.page());
    let labels = tab
        .value("[...document.querySelectorAll('#charts svg text')].map(text => text.textContent)");
    for label in ["</script><b>y", "$x$ %{x}&amp;", "1"] {
        assert!(
            labels.as_array().unwrap().contains(&json!(label)),
            "{label}: {labels}"
        );
    }
    let held = stitching(run);
    let shown = format!(
        "\n{}",
        tooltip(&mut tab, "#charts figure:nth-of-type(4) .lane", 0.98)
    );
    for (request, holder) in &held {
        assert!(
            shown.contains(&format!("\n{request}: {holder}")),
            "{request}: {holder}: {shown}"
        );
    }
    assert!(
        held.values().any(|holder| holder.contains('<')),
        "a hostile name holds something: {held:?}"
    );
    assert_eq!(
        tab.value(
            "document.querySelectorAll('img, main b, #charts a, #charts tspan[style]').length"
        ),
        0
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_chart_is_saved_as_it_is_shown() {
    let browser = Browser::shared();
    let run = Run::of(HOSTILE, "");
    let mut tab = browser.open(&run.page());
    tab.value("URL.createObjectURL = file => { window.saved = file; return 'data:,'; }; 1");
    tab.click("#charts figure:nth-of-type(5) button");
    tab.wait_until("window.saved");
    let read = "window.saved.text().then(text => [...new DOMParser().parseFromString(text, \
                'image/svg+xml').querySelectorAll('svg text')].map(one => one.textContent))";
    let texts = tab.value(read);
    assert!(
        texts
            .as_array()
            .unwrap()
            .contains(&json!("Bids on </script><b>y")),
        "{texts}"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn every_control_is_reachable_and_labelled() {
    let browser = Browser::shared();
    for (scenario, options) in [
        (SIXTY, ""),
        (HOSTILE, ""),
        (MANY, ""),
        (SIXTY, "--record summary"),
    ] {
        let run = Run::of(scenario, options);
        let mut tab = browser.open(&run.page());
        assert_accessible(&mut tab);
        if options.is_empty() {
            tab.press("n");
            let first = first_container_of(&mut tab);
            tab.choose("#look", &first);
        }
        tab.resize(400, 800);
        assert_accessible(&mut tab);
    }
}

/// The first choice among container nodes or groups, as the list calls it.
fn first_container_of(tab: &mut Tab) -> String {
    let name = tab.value("document.querySelector('#look optgroup:last-child option').text");
    name.as_str()
        .expect("a container node or a group can be chosen")
        .to_owned()
}

#[test]
#[ignore = "needs a browser"]
fn the_replay_can_be_controlled_by_keyboard() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let mut reached = Vec::new();
    for _ in 0..60 {
        tab.press("Tab");
        let focus = tab.value(
            "(() => { const at = document.activeElement, style = getComputedStyle(at); return \
             [at.id || at.className || at.tagName, at.tagName === 'BODY' || (style.outlineStyle \
             !== 'none' && parseFloat(style.outlineWidth) >= 2)]; })()",
        );
        assert_eq!(
            focus[1],
            json!(true),
            "the focus on {} is not seen",
            focus[0]
        );
        reached.push(focus[0].as_str().unwrap_or_default().to_owned());
    }
    for control in [
        "play",
        "back",
        "forward",
        "change-back",
        "change-forward",
        "speed",
        "look",
        "time",
        "map",
        "graph-in",
        "chart-in",
        "auction",
    ] {
        assert!(
            reached.iter().any(|name| name == control),
            "{control} is not reached: {reached:?}"
        );
    }
}

#[test]
#[ignore = "needs a browser"]
fn a_large_container_is_shown_in_groups() {
    let browser = Browser::shared();
    let run = Run::of(MANY, "");
    let mut tab = browser.open(&run.page());
    let notes = tab.text("#replay-notes");
    assert!(
        notes.contains("1,500 nodes") && notes.contains("Each mark is a group"),
        "{notes}"
    );
    assert_eq!(held(&mut tab), stitching(run));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_end_shows_all_holders_beside_the_leading_view() {
    let browser = Browser::shared();
    let run = Run::of(PARTS, "");
    let mut tab = browser.open(&run.page());
    assert_eq!(stitching(run)["x"], "D");
    assert_eq!(run.summary()["held_elsewhere"]["x"], json!(["B", "D"]));
    assert_eq!(tab.rows("#inspector"), [["x", "D, B", "B"]]);
    assert!(tab.text("#verdict").contains("the outcome is invalid"));
    assert!(
        tab.text("#replay-notes")
            .contains("The outcome is different")
    );
    let charts = tab.text("#charts");
    assert!(charts.contains("that of the outcome is 8"), "{charts}");
    for holder in ["B", "D"] {
        tab.choose("#look", holder);
        let shown = tab.text("#inspector");
        assert!(shown.contains("holds\nx"), "{shown}");
    }
    tab.press("Escape");
    tab.press("Home");
    assert_eq!(
        tab.rows("#inspector"),
        [["x", "D"]],
        "all views are equally common at first, so the best leads, and nobody else is shown"
    );
    tab.assert_no_errors();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    assert!(!tab.text("#replay-notes").contains("outcome"));
}

/// Forty request nodes: more than a table shows without scrolling.
fn crowd() -> String {
    let nodes: Vec<String> = (0..40)
        .map(|request| format!("r{request}: {{type: t}}"))
        .collect();
    format!(
        "version: 1\nname: crowd\ncontainer: {{generate: {{topology: ring, nodes: 12}}, \
         attributes: {{type: {{constant: a}}}}}}\nrequest: {{nodes: {{{}}}}}\nmapping: {{t: \
         a}}\nnetwork: {{latency: 5ms}}\n",
        nodes.join(", ")
    )
}

#[test]
#[ignore = "needs a browser"]
fn a_printed_report_is_complete_and_light() {
    const A4_WITHIN_MARGINS: u32 = 703;
    let browser = Browser::shared();
    let run = Run::of(&crowd(), "");
    let mut tab = browser.open(&run.page());
    tab.prefer("dark");
    let measure = "(() => {
        const edges = selector => [...document.querySelectorAll(selector)].map(one => \
                   one.getBoundingClientRect());
        const [body] = edges('body'), graph = document.getElementById('map');
        const copy = new OffscreenCanvas(graph.width, graph.height).getContext('2d', \
                   {willReadFrequently: true});
        copy.drawImage(graph, 0, 0);
        const pixels = new Uint32Array(copy.getImageData(0, 0, graph.width, \
                   graph.height).data.buffer);
        return {
            charts: Math.max(...edges('#charts .plot svg').map(one => one.right - body.left)),
            picture: graph.getBoundingClientRect().width,
            light: pixels.filter(pixel => pixel === 0xfff8f7f6).length,
        };
    })()";
    tab.value(&format!(
        "addEventListener('beforeprint', () => window.before = {measure}); \
         addEventListener('afterprint', () => window.after = {measure}); 1"
    ));
    let paper = json!({"printBackground": true, "paperWidth": 8.27, "paperHeight": 11.69});
    tab.call("Page.printToPDF", paper);
    let [before, after] = ["before", "after"].map(|moment| tab.value(moment));
    for (part, most) in [
        ("charts", A4_WITHIN_MARGINS),
        ("picture", A4_WITHIN_MARGINS),
    ] {
        assert!(
            before[part].as_f64() <= Some(most.into()),
            "{part}: {before}"
        );
        assert!(
            after[part].as_f64() > Some(most.into()),
            "{part} on the screen: {after}"
        );
    }
    assert!(
        before["light"].as_u64() > Some(1_000),
        "boxes are painted in the colours of paper: {before}"
    );
    assert_eq!(
        after["light"], 0,
        "and in those of the screen again: {after}"
    );
    tab.call(
        "Emulation.setEmulatedMedia",
        json!({"media": "print", "features": [{"name": "prefers-color-scheme", "value": "dark"}]}),
    );
    tab.resize(A4_WITHIN_MARGINS, 1_000);
    let charts = tab.value(measure)["charts"].as_f64();
    assert!(charts <= Some(A4_WITHIN_MARGINS.into()), "{charts:?}");
    let cut = "[...document.querySelectorAll('.scrolling, #inspector')].map(one => \
               one.scrollHeight - one.clientHeight)";
    let cut: Vec<i64> = serde_json::from_value(tab.value(cut)).unwrap();
    assert!(
        cut.len() > 1 && cut.iter().all(|hidden| *hidden <= 1),
        "{cut:?}"
    );
    assert_eq!(tab.rows("#placed").len(), 40);
    tab.save_screenshot("paper");
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_link_selects_what_it_names_or_explains_why_not() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    let end = tab.text("#clock");
    let follow = |tab: &mut Tab, link: &str| {
        tab.value(&format!("location.hash = {}; 1", json!(link)));
        tab.settle();
        (
            tab.text("#inspector")
                .lines()
                .next()
                .unwrap_or_default()
                .to_owned(),
            tab.text("#link-note"),
        )
    };
    assert_eq!(
        follow(&mut tab, "t=&node=n1"),
        ("Container node n1".to_owned(), String::new())
    );
    assert_eq!(tab.text("#clock"), end, "no moment was named");
    assert_eq!(follow(&mut tab, "t=10&request=w").0, "Request node w");
    let clock = tab.text("#clock");
    assert!(clock.starts_with("10 ms of "), "{clock}");
    for (link, shown) in [
        ("node=n60", "no container node “n60”"),
        ("request=n1", "no request node “n1”"),
        ("t=soon", "“soon”, is not a number"),
    ] {
        let (looked, note) = follow(&mut tab, link);
        assert!(note.contains(shown), "{link}: {note}");
        assert!(
            link.starts_with('t') || looked == "Overview",
            "{link}: {looked}"
        );
    }
    assert_eq!(
        follow(&mut tab, "node=n2").1,
        "",
        "what was wrong is forgotten"
    );
    tab.assert_no_errors();
    let run = Run::of(MANY, "");
    let mut tab = browser.open(&run.page());
    let member = "(({named, places}) => named.find(({name, place}) => places[place].nodes > 1 && \
                  places[place].name !== \
                  name).name)(JSON.parse(document.getElementById('run').textContent).graph)";
    let member = tab
        .value(member)
        .as_str()
        .expect("some bidder is not in the middle of its group")
        .to_owned();
    let (looked, note) = follow(&mut tab, &format!("node={member}"));
    assert!(looked.starts_with("Group of "), "{looked}");
    assert!(
        note.contains(&format!("{member} is in the group around ")),
        "{note}"
    );
    let (looked, note) = follow(&mut tab, "node=nobody");
    assert!(
        looked == "Overview" && note.contains("“nobody”, which is not on this page"),
        "{looked}: {note}"
    );
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn a_run_of_no_duration_has_no_invented_times() {
    let browser = Browser::shared();
    let run = Run::of(ALONE, "");
    let mut tab = browser.open(&run.page());
    let shown = tab.text("main");
    assert!(
        shown.contains("hold at 0 ms") && !shown.contains("1 µs"),
        "{}",
        shown.replace('\n', "|")
    );
    assert_eq!(tab.text("#replay-notes"), "No message was sent.");
    assert_eq!(held(&mut tab), stitching(run));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn charts_and_the_graph_have_accurate_labels() {
    let browser = Browser::shared();
    let run = Run::of(SIXTY, "");
    let mut tab = browser.open(&run.page());
    tab.call("Accessibility.enable", json!({}));
    let tree = tab.call("Accessibility.getFullAXTree", json!({}));
    let named = |role: &str| -> Vec<String> {
        let nodes = tree["nodes"].as_array().expect("a tree has nodes").iter();
        let nodes = nodes.filter(|node| node["ignored"] == false && node["role"]["value"] == role);
        nodes
            .map(|node| {
                node["name"]["value"]
                    .as_str()
                    .unwrap_or_default()
                    .to_owned()
            })
            .collect()
    };
    let figures = named("figure");
    let images = named("image");
    assert!(
        figures.len() == 7 && images.len() == 8,
        "{figures:?} {images:?}"
    );
    assert!(
        figures.iter().chain(&images).all(|name| !name.is_empty()),
        "{figures:?} {images:?}"
    );
    let label = "document.getElementById('map').getAttribute('aria-label')";
    let holder = stitching(run)["w"].clone();
    assert!(
        tab.value(label)
            .as_str()
            .unwrap()
            .contains(&format!("w held by {holder}"))
    );
    tab.press("Home");
    assert!(
        tab.value(label)
            .as_str()
            .unwrap()
            .contains("at 0 ms: w held by nobody")
    );
}

#[test]
#[ignore = "needs a browser"]
fn a_link_is_dashed_only_while_it_is_down() {
    let browser = Browser::shared();
    let scenario = "{version: 1, name: cut, container: {nodes: {A: {type: s}, B: {type: s}}, \
                    edges: [[A, B]]},
        request: {nodes: {x: {type: t}}}, mapping: {t: s}, events: [{at: 1s, link_down: [A, B], \
                    lasts: 1s}]}";
    let mut tab = browser.open(&Run::of(scenario, "--record metrics").page());
    let mut picture = |share: f64| {
        crate::jobs::go(&mut tab, share);
        tab.value("document.getElementById('map').toDataURL()")
    };
    // The run ends as soon as the nodes agree again.
    let [before, during, after] = [0.1, 0.7, 1.0].map(&mut picture);
    assert!(before == after && before != during);
    assert!(tab.text("#legend").contains("link is down"));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_count_of_messages_in_a_replay_leaves_out_acknowledgements() {
    let run = Run::of(SIXTY, "");
    let mut tab = Browser::shared().open(&run.page());
    crate::jobs::go(&mut tab, 0.99);
    let shown = tab.text("#numbers > :last-child > :last-child");
    let shown: String = shown.chars().filter(char::is_ascii_digit).collect();
    let all = run.summary()["messages"].as_u64().unwrap();
    assert!(
        (all / 2..=all).contains(&shown.parse().unwrap()),
        "{shown} of {all}"
    );
}

/// How many pixels of the map have the colour of the final view.
fn blue_pixels(tab: &mut Tab) -> u64 {
    let count = "(() => {
        const map = document.getElementById('map');
        const copy = new OffscreenCanvas(map.width, map.height).getContext('2d');
        copy.drawImage(map, 0, 0);
        const { data } = copy.getImageData(0, 0, map.width, map.height);
        return new Uint32Array(data.buffer).filter(pixel => pixel === 0xffb27200).length;
    })()";
    tab.value(count).as_u64().expect("a number")
}

#[test]
#[ignore = "needs a browser"]
fn nodes_have_the_colours_of_their_views_so_that_a_partition_shows_two_sides() {
    let browser = Browser::shared();
    let run = Run::of(
        include_str!("../../scenarios/faults/partition-heals.yaml"),
        "--record metrics",
    );
    let mut tab = browser.open(&run.page());
    let healed = blue_pixels(&mut tab);
    crate::jobs::go(&mut tab, 0.5);
    let split = blue_pixels(&mut tab);
    assert!(
        split > healed / 3 && split < healed * 2 / 3,
        "{split} of {healed}"
    );
    assert!(
        tab.text("#legend")
            .contains("web → r1, cache → r2 (welfare 9)")
    );
    assert_eq!(crate::jobs::numbers(&mut tab)[0].0, "50%");
    tab.choose("#look", "r2");
    assert_eq!(tab.rows("#inspector"), [["web", "r1"], ["cache", "r2"]]);
    tab.choose("#paint", "cores");
    assert_eq!(blue_pixels(&mut tab), 0);
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn the_page_of_a_run_that_never_settles_opens_as_a_failure() {
    let browser = Browser::shared();
    let run = Run::of(include_str!("../../scenarios/never-settles.yaml"), "");
    let mut tab = browser.open(&run.page());
    assert_eq!(
        tab.text("#verdict .bad"),
        "✗ Never settles: repeats every 30 ms"
    );
    assert_eq!(crate::jobs::numbers(&mut tab)[0].0, "100%");
    tab.press("End");
    let reassignments = format!("and {} reassignments", run.summary()["reassignments"]);
    assert!(tab.text("#numbers").contains(&reassignments));
    tab.assert_no_errors();
}

#[test]
#[ignore = "needs a browser"]
fn pages_write_durations_amounts_and_shares_as_the_command_line_does() {
    let browser = Browser::shared();
    let mut tab = browser.open(&Run::of(ALONE, "").page());
    let digits = [0.0, 1.0, 1.234_567_8, 3.113, 4.145, 6.125, 9.996];
    let numbers: Vec<f64> = (-3..10)
        .flat_map(|exponent| digits.map(|digits| digits * 10_f64.powi(exponent)))
        .collect();
    let written = tab.value(&format!(
        "import('huddle/format.js').then(format => {numbers:?}.map(number => \
         [format.formatDuration(number * 1e3), format.formatAmount(-number), \
         format.formatPercent(number)]))"
    ));
    for (number, written) in numbers.iter().zip(written.as_array().expect("a list")) {
        assert_eq!(written[0], wording::milliseconds(*number), "{number}");
        assert_eq!(written[1], wording::amount(-number), "{number}");
        if *number <= 1.0 {
            assert_eq!(written[2], wording::percent(*number), "{number}");
        }
    }
}

#[test]
#[ignore = "needs a browser"]
fn the_replay_has_the_paths_of_each_moment() {
    let scenario = include_str!("../../scenarios/paths/service-chain.yaml");
    let (problem, _) = scenario.split_once("expect:").expect("it has expectations");
    let scenario = format!("{problem}events: [{{at: 1s, link_down: [core, vault]}}]");
    let run = Run::own(&scenario, "");
    let mut tab = Browser::shared().open(&run.page());
    let shown = tab.text("#inspector");
    assert!(shown.contains("east–hub–core–south–vault"), "{shown}");
    crate::jobs::go(&mut tab, 0.5);
    let shown = tab.text("#inspector");
    assert!(shown.contains("east–hub–core–vault"), "{shown}");
    tab.choose("#look", "core");
    let shown = tab.text("#inspector");
    assert!(shown.contains("7/10"), "{shown}");
    tab.assert_no_errors();
}
