//! Recognises Huddle's files in a folder of format 1, which has no manifest.
//!
//! A file must have a name that this format used, begin as such a file did, and lie beside the
//! summary of a run or a study. These lists describe a released format, so they never grow.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;

use serde::de::IgnoredAny;

use crate::file::{open_regular, read_json};

/// The files of one kind of folder.
struct Layout {
    summary: &'static str,
    /// Keys that the summary has.
    keys: &'static [&'static str],
    /// Names, each with a text near the beginning of the file.
    files: &'static [(&'static str, &'static str)],
}

/// How much of a file is searched for its text, in bytes.
const BEGINNING: u64 = 1024;

const CHART: &str = "\" data-heading=\"";

const RUN: Layout = Layout {
    summary: "summary.json",
    keys: &["scenario", "version", "verdict", "properties", "measured"],
    files: &[
        ("scenario.yaml", ""),
        ("report.html", "<title>Huddle"),
        ("profile.html", "<title>Huddle profile"),
        ("convergence.svg", CHART),
        ("routes.svg", CHART),
        ("schedule.svg", CHART),
        ("stability.svg", CHART),
        ("stitching.svg", CHART),
        ("auctions.json", "[{\"job\":"),
        ("graph.json", "{\"container\":["),
        ("map.json", "\"at_ms\":"),
        ("reasons.json", "{"),
        ("replay.json", "{\"stage\":"),
        ("events.parquet", "PAR1"),
        ("events.csv", "time_ns,node,kind,peer,"),
        ("frameworks.csv", "framework,time_ms,waiting,running,"),
        ("jobs.csv", "job,kind,entry,arrives_ms,"),
        ("links.csv", "from,to,amount["),
        ("load.csv", "time_ms,arrived,running,waiting"),
        ("messages.csv", "from_ms,until_ms,sent"),
        ("moves.csv", "job,kind,lost_ms,again_ms,"),
        ("nodes.csv", "node,amount["),
        ("nodes.csv", "node\n"),
        ("path_changes.csv", "time_ms,edge,nodes,links"),
        ("paths.csv", "from,to,path,hops,"),
        ("paths.csv", "job,from,to,path"),
        ("queue.csv", "framework,job,kind,hosts,"),
        ("reservations.csv", "job,tasks,node,from_ms,"),
        ("route_changes.csv", "time_ms,node,route"),
        ("terms.csv", "entity,leader,from_ms,"),
        ("timeline.csv", "time_ms,agreement,views,"),
        ("view_changes.csv", "time_ms,node,view"),
        ("views.csv", "view,welfare,valid"),
    ],
};

const STUDY: Layout = Layout {
    summary: "study.json",
    keys: &["headline", "version", "variants_total", "contrasts"],
    files: &[
        ("comparison.html", "<title>Huddle comparison"),
        ("candidates.svg", CHART),
        ("ecdf.svg", CHART),
        ("layers.svg", CHART),
        ("seeds.svg", CHART),
        ("study.svg", CHART),
        ("runs.csv", "run,variant,problem,"),
        ("variants.csv", "variant,"),
    ],
};

/// The tables that were also written as Parquet.
const WITH_PARQUET: [&str; 5] = ["jobs", "moves", "paths", "reservations", "runs"];

/// The names of Huddle's files in a folder.
pub(super) fn own_files(folder: &Path) -> Vec<String> {
    let mut names = Vec::new();
    for layout in [RUN, STUDY] {
        let summary = read_json::<BTreeMap<String, IgnoredAny>>(&folder.join(layout.summary));
        if !summary.is_ok_and(|found| layout.keys.iter().all(|key| found.contains_key(*key))) {
            continue;
        }
        names.push(layout.summary.to_owned());
        for (name, text) in layout.files {
            if begins_with(&folder.join(name), text) {
                names.push((*name).to_owned());
                names.extend(binary_twin(name));
            }
        }
    }
    names
}

/// The file that was written together with one that can be recognised by its text.
fn binary_twin(name: &str) -> Option<String> {
    match name.split_once('.')? {
        (stem, "svg") => Some(format!("{stem}.png")),
        (stem, "csv") if WITH_PARQUET.contains(&stem) => Some(format!("{stem}.parquet")),
        _ => None,
    }
}

fn begins_with(file: &Path, text: &str) -> bool {
    let mut beginning = Vec::new();
    let read = open_regular(file, u64::MAX)
        .and_then(|file| file.take(BEGINNING).read_to_end(&mut beginning));
    let beginning = String::from_utf8_lossy(&beginning);
    // A table is known by its header, and not by a text in its rows.
    let is_table = file.extension().is_some_and(|extension| extension == "csv");
    match read {
        Ok(_) if is_table => beginning.starts_with(text),
        Ok(_) => beginning.contains(text),
        Err(_) => false,
    }
}
