//! The pages of shipped scenarios: all of them through the server, and one of each kind in wide and
//! narrow windows, light and dark, and printed.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Duration;
use std::{env, fs};

use data_encoding::BASE64;
use serde_json::{Value as Json, json};

use crate::browser::{Browser, address_of};
use crate::jobs::{go, numbers};
use crate::place::{Place, files_below};
use crate::runs::Run;
use crate::serving::Serving;
use crate::tab::Tab;

/// Scenarios whose runs take less than a second.
const QUICK: [&str; 10] = [
    "robots/robots",
    "missions/search-and-service",
    "edge-city",
    "learning/way-to-the-goal",
    "jobs/zones-fail",
    "jobs/market",
    "mobility/which-cluster",
    "frameworks/step-response",
    "networks/islands",
    "paths/network-embedding",
];

/// The minimum font size in pixels.
const MIN_TEXT: f64 = 11.0;

/// Notes errors, and all text that is written on canvases with its size, before the page does anything.
const WATCH: &str = "window.written = Infinity;
    window.painted = new Set();
    window.addEventListener('error', () => window.hasFailed = true);
    for (const name of ['fillText', 'strokeText']) {
        const write = CanvasRenderingContext2D.prototype[name];
        CanvasRenderingContext2D.prototype[name] = function (text, ...rest) {
            if (text.trim() !== '') window.written = Math.min(window.written, \
                     parseFloat(/([\\d.]+)px/.exec(this.font)[1]));
            window.painted.add(text);
            return write.call(this, text, ...rest);
        };
    }";

/// The smallest visible text: on a canvas, or in an element.
const SMALLEST: &str = "Math.min(window.written, ...[...document.querySelectorAll('body *')]
    .filter(one => one.getClientRects().length > 0 && [...one.childNodes].some(node => \
                        node.nodeType === 3 && node.data.trim() !== ''))
    .map(one => parseFloat(getComputedStyle(one).fontSize)))";

/// The texts of a page in which a script has shown a value that it did not have.
const MISSING: &str = "[...document.body.innerText.split('\\n'), ...window.painted,
    ...[...document.querySelectorAll('[aria-label], svg text')].map(one => one.ariaLabel ?? \
                       one.textContent)].filter(text => /NaN|undefined|\\[object /.test(text))";

fn scenarios() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios")
}

/// What the numbers above the map must be at the end of a run, by its summary.
fn expected(summary: &Json) -> Vec<String> {
    let whole = |value: &Json| {
        let digits = value.as_u64().expect("a number").to_string();
        let groups: Vec<&str> = digits
            .as_bytes()
            .rchunks(3)
            .rev()
            .map(|three| std::str::from_utf8(three).expect("digits"))
            .collect();
        groups.join(",")
    };
    let percent = |share: &Json| {
        format!(
            "{}%",
            (share.as_f64().expect("a share") * 1e3).round() / 10.0
        )
    };
    let sum = |key: &str, of: &str| -> Json {
        let all = summary[key].as_object().expect("they are there").values();
        json!(
            all.map(|one| one["jobs"][of].as_u64().expect("a number"))
                .sum::<u64>()
        )
    };
    if summary["stitching"].is_object() {
        // The page shows six significant digits.
        let welfare = summary["welfare"].as_f64().expect("a number");
        let welfare: f64 = format!("{welfare:.5e}").parse().expect("it is a number");
        let flaw = if summary["valid"] == false {
            " (invalid)"
        } else {
            ""
        };
        // Where each node knows only its own part, there is no agreement to show.
        let first = if summary["agreement"].is_null() {
            let held = summary["stitching"].as_object().map_or(0, |all| all.len());
            format!(
                "{} of {}",
                whole(&json!(held)),
                whole(&summary["request_nodes"])
            )
        } else {
            percent(&summary["agreement"])
        };
        return vec![
            first,
            format!("{welfare}{flaw}"),
            whole(&summary["messages"]),
        ];
    }
    if summary["hand_offs"].is_array() {
        return vec![whole(&json!(
            summary["hand_offs"].as_array().expect("it is one").len()
        ))];
    }
    if summary["frameworks"]
        .as_object()
        .is_some_and(|frameworks| !frameworks.is_empty())
    {
        return vec![whole(&sum("frameworks", "waiting"))];
    }
    if summary["disturbed"]["interrupted"].is_u64() {
        return vec![
            whole(&summary["jobs"]["running"]),
            whole(&summary["disturbed"]["interrupted"]),
        ];
    }
    vec![]
}

/// Checks a page in every way in which people look at it.
fn assert_legible(tab: &mut Tab, name: &str) {
    // It becomes a part of the names of files.
    let name = &name.replace('/', "-");
    for (width, scheme) in [
        (1400, "light"),
        (1400, "dark"),
        (390, "light"),
        (390, "dark"),
    ] {
        tab.resize(width, 900);
        tab.prefer(scheme);
        tab.settle();
        let wide = tab.value("document.documentElement.scrollWidth").as_f64();
        assert!(
            wide <= Some(width.into()),
            "{name} is {wide:?} wide in a window of {width}"
        );
        let smallest = tab.value(SMALLEST).as_f64().expect("there is text");
        assert!(
            smallest >= MIN_TEXT,
            "{name} has text of {smallest} px in a window of {width}"
        );
        tab.save_screenshot(&format!("{name}-{width}-{scheme}"));
    }
    tab.resize(1400, 900);
    tab.prefer("light");
    let printed = tab.call(
        "Page.printToPDF",
        json!({"preferCSSPageSize": true, "printBackground": false}),
    );
    let printed = BASE64
        .decode(printed["data"].as_str().unwrap_or_default().as_bytes())
        .expect("a document");
    assert!(printed.starts_with(b"%PDF"), "{name} is printed");
    if let Some(folder) = env::var_os("HUDDLE_SCREENSHOTS") {
        fs::write(Path::new(&folder).join(format!("{name}.pdf")), printed)
            .expect("it can be written");
    }
    tab.assert_no_errors();
}

fn assert_reports_legible(names: &[impl Display]) {
    let browser = Browser::shared();
    for name in names {
        let run = Run::of_file(&scenarios().join(format!("{name}.yaml")));
        let mut tab = browser.watched(&address_of(&run.page()), WATCH);
        tab.assert_no_errors();
        go(&mut tab, 1.0);
        assert_whole(&mut tab, &name.to_string());
        let shown = numbers(&mut tab);
        for (expected, (value, what)) in expected(&run.summary()).iter().zip(&shown) {
            assert_eq!(value, expected, "{name}: {what}");
        }
        assert_legible(&mut tab, &name.to_string());
    }
}

/// So many steps of a run are taken before its live page is read, or is also looked at.
const FEW_STEPS: usize = 4;
const MANY_STEPS: usize = 40;

fn assert_whole(tab: &mut Tab, name: &str) {
    tab.assert_no_errors();
    assert_eq!(tab.value(MISSING), json!([]), "{name}");
}

/// Follows a run for some steps and stops it. Returns when its folder is complete.
fn assert_live_page_whole(serving: &Serving, tab: &mut Tab, name: &str, is_looked_at: bool) {
    let file = scenarios().join(format!("{name}.yaml"));
    let run = serving.start(&json!({"scenario": file, "paused": true}));
    tab.go_to(&serving.link(&format!("/live?run={run}")));
    // If entities only move, nothing pauses, and the report takes the place of this page.
    let is_report = "location.pathname === '/report' && document.readyState === 'complete'";
    tab.wait_until(&format!(
        "window.hasFailed || {is_report} || document.getElementById('phase')?.textContent === 'paused'"
    ));
    assert_whole(tab, name);
    for _ in 0..if is_looked_at { MANY_STEPS } else { FEW_STEPS } {
        serving.command(&run, "step");
        sleep(Duration::from_millis(15));
    }
    assert_whole(tab, name);
    if is_looked_at {
        assert_legible(tab, &format!("{name}-live"));
    }
    serving.command(&run, "stop");
    tab.wait_until(&format!("{is_report} || document.getElementById('report')"));
    assert_whole(tab, name);
}

/// Opens all scenarios through the server: live, in the list, and from there.
fn assert_served_pages_whole(is_looked_at: impl Fn(&str) -> bool) {
    let place = Place::with(&[]);
    let serving = Serving::of(&place, &format!("--scenario {}", scenarios().display()));
    let mut tab = Browser::shared().watched(&serving.link("/"), WATCH);
    let names = all();
    for name in &names {
        assert_live_page_whole(&serving, &mut tab, name, is_looked_at(name));
    }
    tab.go_to(&serving.link("/"));
    assert_whole(&mut tab, "the list");
    let links = tab.value("[...document.querySelectorAll('#runs a')].map(link => link.href)");
    let links: Vec<String> = serde_json::from_value(links).expect("addresses");
    assert_eq!(links.len(), names.len());
    for link in links {
        tab.go_to(&link);
        assert_ne!(tab.text("#verdict"), "", "{link}");
        assert_whole(&mut tab, &link);
    }
}

#[test]
#[ignore = "needs a browser"]
fn every_shipped_scenario_opens_through_the_server_live_and_from_the_list() {
    let looked_at = ["jobs/zones-fail", "edge-city", "missions/teams"];
    assert_served_pages_whole(|name| looked_at.contains(&name));
}

#[test]
#[ignore = "runs all scenarios; run by `just pages`"]
fn all_shipped_scenarios_have_legible_live_pages() {
    assert_served_pages_whole(|_| true);
}

#[test]
#[ignore = "needs a browser"]
fn pages_of_shipped_scenarios_are_legible_in_every_window_and_on_paper() {
    assert_reports_legible(&QUICK);
}

#[test]
#[ignore = "runs all scenarios; run by `just pages`"]
fn all_shipped_scenarios_have_legible_pages() {
    assert_reports_legible(&all());
}

/// The names of all shipped scenarios, each with its folder.
fn all() -> Vec<String> {
    let mut files = files_below(&scenarios());
    files.retain(|file| file.extension() == Some("yaml".as_ref()));
    let name = |file: &PathBuf| file.with_extension("").display().to_string();
    files.iter().map(name).collect()
}
