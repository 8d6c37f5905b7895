//! The gallery: each of its pictures is the one that the commands under it draw.
//!
//! ```text
//! docs/gallery.md ──▶ pictures: (file, what it shows, commands, where they leave it)
//!                       │ run the commands, once each
//!                       ▼
//!                     docs/gallery/, and what the pictures show: compared; or written by `just pictures`
//! ```
//!
//! Pictures are charts, or photographs of the page of a run. Since browsers write with the fonts
//! that they find, only the numbers on a page are compared.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use huddle_samples::effort::some_of;
use huddle_sim::record::Recording;
use huddle_sim::report::charts::convergence_animation;
use serde_json::json;

use crate::browser::Browser;
use crate::page::{is_updating, read, workspace};

/// Most bytes that all pictures together may have.
const MAX_BYTES: u64 = 2_000_000;

/// The width of the window in which pages are photographed.
const WIDTH: u32 = 1000;

/// A picture as the page shows it.
struct Picture {
    /// What stands for it where it cannot be seen.
    told: String,
    /// Its file, from the page's folder.
    file: String,
    /// The commands under it.
    commands: Vec<String>,
    /// Where they leave it, from `output/` on.
    source: String,
}

fn page() -> PathBuf {
    workspace().join("docs/gallery.md")
}

/// A picture as its commands draw it.
pub struct Drawn {
    pub told: String,
    pub bytes: Vec<u8>,
}

/// The pictures of the page: after each, its commands in a code block and, between backticks, where
/// it comes from.
fn pictures(text: &str) -> Vec<Picture> {
    let mut pictures: Vec<Picture> = Vec::new();
    for line in text.lines() {
        if let Some((told, rest)) = line
            .strip_prefix("![")
            .and_then(|line| line.split_once("]("))
        {
            let file = rest.trim_end_matches(')').to_owned();
            let told = told.to_owned();
            pictures.push(Picture {
                told,
                file,
                commands: Vec::new(),
                source: String::new(),
            });
        } else if let Some(picture) = pictures.last_mut() {
            if let Some(command) = line.strip_prefix("    huddle ") {
                picture.commands.push(format!("huddle {}", command.trim()));
            } else if let Some((_, rest)) = line.split_once("`output/")
                && picture.source.is_empty()
            {
                picture.source = rest.split('`').next().unwrap_or_default().to_owned();
            }
        }
    }
    pictures
}

/// What an SVG says it shows.
fn title(svg: &str) -> String {
    let title = svg
        .split_once("<title>")
        .and_then(|(_, rest)| rest.split_once("</title>"));
    let (title, _) = title.expect("a chart has a title");
    title
        .replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&amp;", "&")
}

/// Runs a command of the page as a shell does, its results into a folder.
fn run(command: &str, output: &Path) {
    let program = Path::new(env!("CARGO_BIN_EXE_huddle"))
        .parent()
        .expect("the program lies in a folder");
    let path = std::env::var("PATH").unwrap_or_default();
    let ended = Command::new("sh")
        .arg("-c")
        .arg(format!("{command} --quiet --output \"$OUTPUT\""))
        .env("OUTPUT", output)
        .env("PATH", format!("{}:{path}", program.display()))
        .current_dir(workspace())
        .status()
        .expect("there is a shell");
    // 1: something turned out otherwise than the scenario expects, which a picture may be about.
    assert!(matches!(ended.code(), Some(0 | 1)), "`{command}`: {ended}");
}

#[test]
fn every_picture_is_there_with_its_commands_and_no_other_lies_beside_them() {
    let pictures = pictures(&read(&page()));
    let named: BTreeSet<String> = pictures
        .iter()
        .map(|picture| picture.file.clone())
        .collect();
    assert_eq!(named.len(), pictures.len(), "no picture is shown twice");
    assert!(pictures.len() >= 8, "{}", pictures.len());
    for picture in &pictures {
        assert!(
            !picture.commands.is_empty() && !picture.source.is_empty(),
            "{}",
            picture.file
        );
        if picture.file.ends_with(".svg") {
            assert_eq!(
                picture.told,
                title(&read(&workspace().join("docs").join(&picture.file)))
            );
        }
    }
    let mut there = BTreeSet::new();
    let mut bytes = 0;
    for entry in fs::read_dir(workspace().join("docs/gallery")).expect("the folder is there") {
        let entry = entry.expect("the folder can be read");
        there.insert(format!("gallery/{}", entry.file_name().to_string_lossy()));
        bytes += entry.metadata().expect("the file is there").len();
    }
    assert_eq!(named, there);
    assert!(bytes < MAX_BYTES, "the pictures have {bytes} bytes");
}

/// What the page of a run shows: everything down to the legend, and its numbers in words.
fn photographed(page: &str, output: &Path) -> Drawn {
    let (file, moment) = page.split_once('#').unwrap_or((page, ""));
    let mut tab = Browser::shared().open(&output.join(file));
    let size = json!({"width": WIDTH, "height": 900, "deviceScaleFactor": 1.5, "mobile": false});
    tab.call("Emulation.setDeviceMetricsOverride", size);
    tab.value(&format!("location.hash = {}; 1", json!(moment)));
    tab.settle();
    let told = "document.getElementById('title').textContent + ': ' + \
                [...document.querySelectorAll('#numbers div')].map(pair => \
                pair.lastChild.textContent + ' ' + pair.firstChild.textContent).join('; ')";
    let told = tab.value(told).as_str().expect("a text").to_owned();
    let (_, top, _, high) = tab.bounds("#legend");
    let scrolled = tab.value("scrollY").as_f64().expect("a number");
    let clip = json!({"x": 0, "y": 0, "width": WIDTH, "height": (scrolled + top + high).ceil(), "scale": 1});
    let options =
        json!({"captureBeyondViewport": true, "clip": clip, "format": "webp", "quality": 90});
    Drawn {
        told,
        bytes: tab.screenshot(options),
    }
}

/// Whether a picture is taken of a page, instead of being a chart.
pub fn is_photograph(source: &str) -> bool {
    source.contains(".html")
}

/// The picture of a chart or a page that commands have left in a folder.
pub fn drawn_in(folder: &Path, source: &str) -> Drawn {
    if is_photograph(source) {
        return photographed(source, folder);
    }
    let svg = read(&folder.join(source));
    Drawn {
        told: title(&svg),
        bytes: svg.into_bytes(),
    }
}

/// The pictures, by file, as their commands draw them.
fn draw(pictures: &[Picture]) -> BTreeMap<&str, Drawn> {
    let output = tempfile::tempdir().expect("a folder can be made");
    let mut done: BTreeSet<&str> = BTreeSet::new();
    for command in pictures.iter().flat_map(|picture| &picture.commands) {
        if done.insert(command) {
            run(command, output.path());
        }
    }
    let drawn = |picture: &Picture| drawn_in(output.path(), &picture.source);
    pictures
        .iter()
        .map(|picture| (picture.file.as_str(), drawn(picture)))
        .collect()
}

fn compare(pictures: &[Picture]) {
    let drawn = draw(pictures);
    for picture in pictures {
        let drawn = &drawn[&*picture.file];
        let there =
            fs::read(workspace().join("docs").join(&picture.file)).expect("the picture is there");
        assert_eq!(picture.told, drawn.told, "docs/{}", picture.file);
        let is_same = there == drawn.bytes || is_photograph(&picture.source);
        assert!(
            is_same,
            "docs/{} is not what its commands draw: `just pictures` draws it anew",
            picture.file
        );
    }
}

/// The pictures whose commands each make one run.
#[cfg(unix)]
fn of_single_runs() -> Vec<Picture> {
    let is_single = |command: &String| {
        command.starts_with("huddle run") && !command.contains("--seeds")
            || command.contains("--seeds 1 ")
    };
    let mut pictures = pictures(&read(&page()));
    pictures.retain(|picture| picture.commands.iter().all(is_single));
    assert!(pictures.len() >= 5, "{}", pictures.len());
    pictures
}

#[cfg(unix)]
#[test]
fn every_chart_of_a_single_run_is_the_one_that_its_commands_draw() {
    let mut charts = of_single_runs();
    charts.retain(|picture| !is_photograph(&picture.source));
    assert!(!charts.is_empty());
    compare(&some_of(charts).collect::<Vec<_>>());
}

#[cfg(unix)]
#[test]
#[ignore = "needs a browser"]
fn every_page_of_a_single_run_shows_the_numbers_of_its_picture() {
    let mut pages = of_single_runs();
    pages.retain(|picture| is_photograph(&picture.source));
    assert!(!pages.is_empty());
    compare(&pages);
}

#[cfg(unix)]
#[test]
#[ignore = "makes some hundred runs: just pictures draws all pictures anew"]
fn all_pictures_are_those_that_their_commands_draw() {
    let pictures = pictures(&read(&page()));
    if !is_updating() {
        return compare(&pictures);
    }
    let folder = workspace().join("docs");
    fs::create_dir_all(folder.join("gallery")).expect("the folder can be made");
    let drawn = draw(&pictures);
    for (text, prefix) in [(page(), ""), (workspace().join("README.md"), "docs/")] {
        let mut shown = read(&text);
        for Picture { told, file, .. } in &pictures {
            let place = format!("]({prefix}{file})");
            shown = shown.replace(
                &format!("![{told}{place}"),
                &format!("![{}{place}", drawn[&**file].told),
            );
        }
        fs::write(text, shown).expect("the text can be written");
    }
    for (file, drawn) in drawn {
        fs::write(folder.join(file), drawn.bytes).expect("the picture can be written");
    }
}

#[cfg(unix)]
#[test]
fn the_animation_of_the_first_page_is_that_of_its_scenario() {
    let output = tempfile::tempdir().expect("a folder can be made");
    run(
        "huddle run --no-charts scenarios/edge-city.yaml",
        output.path(),
    );
    let folder = output.path().join("edge-city/seed42-coalition-virtual");
    let recording = Recording::read(&folder).expect("it was just recorded");
    let drawn = convergence_animation(&recording)
        .expect("it can be drawn")
        .expect("it has a graph");
    let file = workspace().join("docs/images/agreement.svg");
    if is_updating() {
        fs::write(&file, &drawn).expect("the picture can be written");
    }
    assert!(
        read(&file) == drawn,
        "it is out of date: `just pictures` draws it anew"
    );
}
