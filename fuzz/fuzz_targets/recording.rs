//! Reads any bytes as one file of a recording. The other files are intact copies of a run that is
//! recorded when the target starts. The first byte selects the file: 0 `summary.json`, 1
//! `graph.json`, 2 `timeline.csv`, 3 `events.csv`, 4 `events.parquet`.
#![no_main]

use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{fs, panic};

use huddle_fuzz::{seed, shipped};
use huddle_sim::Registry;
use huddle_sim::facets::Facets;
use huddle_sim::facets::views::explanation::{Explainer, Settings};
use huddle_sim::plan::{Plan, RecordLevel};
use huddle_sim::record::{EventFormat, Measured, Recording, RunFolder};
use huddle_sim::results::{RunWriter, summarise};
use huddle_sim::runtime::Control;
use libfuzzer_sys::fuzz_target;

const FILES: [&str; 5] = [
    "summary.json",
    "graph.json",
    "timeline.csv",
    "events.csv",
    "events.parquet",
];

static PLAN: LazyLock<Plan> =
    LazyLock::new(|| shipped(include_str!("../../scenarios/strategies/path-of-four.yaml")));

/// For each file, a folder with copies of all other files of the recorded run.
static FOLDERS: LazyLock<[PathBuf; 5]> = LazyLock::new(record);

fuzz_target!(init: start(), |data: &[u8]| {
    let Some((choice, bytes)) = data.split_first() else { return };
    let choice = usize::from(*choice) % FILES.len();
    let folder = &FOLDERS[choice];
    fs::write(folder.join(FILES[choice]), bytes).expect("the folder can be written to");
    match Facets::default().read(folder) {
        Ok(recording) => explain(&recording),
        Err(error) => assert!(!error.reason.to_string().is_empty()),
    }
});

/// Explains the run, as `huddle explain` does.
fn explain(recording: &Recording) {
    let Ok(explainer) = Explainer::new(&PLAN, recording, Settings::default()) else {
        return;
    };
    for request in explainer.requests() {
        explainer.explain(request);
    }
}

fn start() {
    expect_panics_of_parquet();
    LazyLock::force(&FOLDERS);
}

/// The fuzzer's hook ends the process at every panic. Panics of the Parquet library are expected:
/// our reader reports them as damage.
fn expect_panics_of_parquet() {
    let fatal = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        let place = panic.location().map_or("", |location| location.file());
        if !place.contains("/parquet-") {
            fatal(panic);
        }
    }));
}

fn record() -> [PathBuf; 5] {
    let memory = Path::new("/dev/shm");
    let parent = if memory.is_dir() {
        memory.to_owned()
    } else {
        std::env::temp_dir()
    };
    let place = parent.join(format!("huddle-fuzz-recording-{}", std::process::id()));
    let recorded = [EventFormat::Csv, EventFormat::Parquet].map(|format| record_as(format, &place));
    FILES.map(|left_out| {
        let folder = place.join(left_out);
        fs::create_dir_all(&folder).expect("folders can be made");
        seed_file(left_out, &recorded);
        // If there are two event files, the Parquet file is read.
        let source = &recorded[usize::from(left_out == "events.parquet")];
        for name in FILES
            .iter()
            .filter(|name| **name != left_out && source.join(name).is_file())
        {
            fs::copy(source.join(name), folder.join(name)).expect("files can be copied");
        }
        folder
    })
}

fn record_as(format: EventFormat, place: &Path) -> PathBuf {
    let plan = &*PLAN;
    let folder =
        RunFolder::create(place, "recorded", format.file_name()).expect("folders can be made");
    let mut writer =
        RunWriter::begin(folder.path(), RecordLevel::Events, format).expect("files can be made");
    let outcome = Registry::default()
        .run(plan, plan.run.seed, Some(&mut writer), &Control::default())
        .expect("shipped scenarios run");
    let summary = summarise(plan, plan.run.seed, &outcome, Measured::default());
    writer
        .finish(plan, &outcome, summary)
        .expect("files can be written");
    folder.commit().expect("folders can be moved")
}

/// Adds the recorded file as a seed. Event files are also added without a valid seal, so that
/// damage reaches the parser behind it.
fn seed_file(name: &str, recorded: &[PathBuf; 2]) {
    let choice = FILES
        .iter()
        .position(|file| *file == name)
        .expect("it is one of them") as u8;
    let source = recorded
        .iter()
        .find(|folder| folder.join(name).is_file())
        .expect("it was recorded");
    let mut bytes = vec![choice];
    bytes.extend(fs::read(source.join(name)).expect("it can be read"));
    seed(name, &bytes);
    const SEAL: &[u8] = b"huddle.seal";
    if let Some(at) = bytes.windows(SEAL.len()).position(|window| window == SEAL) {
        bytes[at] = b'x';
        seed(&format!("{name}-unsealed"), &bytes);
    }
}
