//! The picture of a learned table: the value of free capacity, and how the reward rose.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use huddle_sim::learning::reward_in_words;
use huddle_sim::model::{ContainerId, WHOLE, no_demand};
use huddle_sim::plan::Plan;
use huddle_sim::report::study::{
    Grid, HeatMap, HeatMaps, Lines, Panel, Places, Point, Series, StudyChart, Words,
};
use huddle_sim::workload::{FreeCapacity, JobRef, Learned, Rule, Source, WhenFull, Workload};

use super::Round;
use crate::exit::Failure;
use crate::wording::decimal;

/// The most columns and rows of the map.
const STEPS: u64 = 8;

/// How the subtitle of each picture begins. It tells them from other files.
const MARK: &str = "learned on";

/// Checks before any work that [`draw`] replaces only pictures of an earlier table.
pub fn check_replaces(output: &Path) -> Result<(), Failure> {
    let name = output.file_stem().unwrap_or_default().display();
    let what = "a picture of a learned table";
    for part in ["", "-reward"] {
        let files = ["svg", "png"].map(|end| output.with_file_name(format!("{name}{part}.{end}")));
        // A PNG file has no text, so it counts as ours if the SVG file beside it does.
        if let Some(file) = files.iter().find(|file| file.is_file()) {
            crate::files::check_replaces(file, MARK, what)?;
        }
    }
    Ok(())
}

/// Draws the table and the rewards beside its file, and returns the files.
pub fn draw(
    plan: &Plan,
    table: &Learned,
    rounds: &[Round],
    output: &Path,
) -> Result<Vec<PathBuf>, Failure> {
    // Earlier pictures are replaced only by complete ones.
    let drafts = tempfile::tempdir().map_err(Failure::system)?;
    let folder = drafts.path();
    let name = output.file_stem().unwrap_or_default().to_string_lossy();
    let mut files = Vec::new();
    let map = map(plan, table);
    if let Some(map) = &map {
        files.extend(map.draw(folder, &name).map_err(Failure::system)?);
    }
    files.extend(
        curve(plan, rounds)
            .draw(folder, &format!("{name}-reward"))
            .map_err(Failure::system)?,
    );
    // Without a map, that of an earlier table would pass for this one's.
    for end in ["svg", "png"].into_iter().filter(|_| map.is_none()) {
        _ = std::fs::remove_file(output.with_file_name(format!("{name}.{end}")));
    }
    for file in &mut files {
        let picture =
            std::fs::read(&file).map_err(|error| Failure::cannot("read", file, &error))?;
        *file = output.with_file_name(file.file_name().unwrap_or_default());
        crate::files::write(file, picture)?;
    }
    files.retain(|file| file.extension().is_some_and(|extension| extension == "svg"));
    Ok(files)
}

/// The value of free capacity by the first two resources; everything else is free. `None` with one
/// resource.
fn map(plan: &Plan, table: &Learned) -> Option<HeatMaps> {
    let workload = plan.workload()?;
    let container = &plan.instance.container;
    let [across, upwards] = workload.resources.get(..2)? else {
        return None;
    };
    let amount = |resource, node| workload.amount(resource, container, node);
    // The node that has most of both.
    let size = |node: &ContainerId| u128::from(amount(0, *node)) * u128::from(amount(1, *node));
    let node = container
        .nodes()
        .max_by_key(|node| (size(node), std::cmp::Reverse(*node)))
        .filter(|node| size(node) > 0)?;
    let workload = Arc::new(Workload {
        rule: Rule::Learned(Arc::new(table.clone())),
        ..Workload::clone(workload)
    });
    let scorer = workload.scorer(&plan.instance.container, plan, 0);
    let all = FreeCapacity::of(&workload.resources, container.attributes_of(node));
    let levels = |resource: usize| {
        let most = amount(resource, node);
        let in_units = workload.resources[resource].in_units;
        let steps = if in_units {
            (most / WHOLE).min(STEPS)
        } else {
            STEPS
        };
        // Whole numbers are easier to read, if there are enough of them.
        let finest = if most >= steps * WHOLE { WHOLE } else { 1 };
        (0..=steps)
            .map(|step| most / steps * step / finest * finest)
            .collect::<Vec<u64>>()
    };
    let columns = levels(0);
    let rows = levels(1);
    let capacity = |first: u64, second: u64| {
        let mut capacity = all.clone();
        let mut taken = no_demand(workload.resources.len());
        taken[0] = amount(0, node) - first;
        taken[1] = amount(1, node) - second;
        capacity.take(&taken, None);
        capacity
    };
    // The most popular kind of one part that this node can run.
    let shares = workload.shares();
    let fits =
        |kind: &usize| workload.kinds[*kind].demands.len() == 1 && scorer.may_run(*kind, 0, node);
    let popular = (0..shares.len())
        .filter(fits)
        .max_by(|one, other| shares[*one].total_cmp(&shares[*other]));
    let bid = |first: u64, second: u64| {
        let credits = scorer.bid(JobRef::ANY, popular?, &[0], node, &capacity(first, second))?;
        Some(credits.to_f64())
    };
    let cells = |of: &dyn Fn(u64, u64) -> Option<f64>| {
        rows.iter()
            .flat_map(|second| {
                columns
                    .iter()
                    .map(|first| of(*first, *second))
                    .collect::<Vec<_>>()
            })
            .collect()
    };
    let mut maps = vec![HeatMap {
        name: "value of free capacity".to_owned(),
        is_share: false,
        cells: cells(&|first, second| scorer.worth(node, &capacity(first, second))),
    }];
    maps.extend(popular.map(|kind| HeatMap {
        name: format!("bid for {}", workload.kinds[kind].name),
        is_share: false,
        cells: cells(&bid),
    }));
    let names = |levels: &[u64]| {
        levels
            .iter()
            .map(|level| decimal(*level as f64 / WHOLE as f64, 3))
            .collect()
    };
    let x = &across.name;
    let y = &upwards.name;
    Some(HeatMaps {
        words: Words {
            title: format!(
                "The value of free capacity on a node like {}",
                container.name(node)
            ),
            which: format!("{MARK} {}", plan.name),
            reading: format!(
                "A bid is what the node loses with a job. –: it lacks the capacity{}.",
                if table.price.is_some() && workload.when_full == WhenFull::Refuse {
                    ", or keeps it for more valuable jobs"
                } else {
                    ""
                }
            ),
            notes: Vec::new(),
        },
        grid: Grid {
            x_axis: (format!("free {x}"), names(&columns)),
            y_axis: (format!("free {y}"), names(&rows)),
        },
        maps,
    })
}

/// What was gained since the start. The rewards themselves would not show it: they differ more by
/// the jobs of a round.
fn curve(plan: &Plan, rounds: &[Round]) -> Lines {
    let point = |round: &Round| {
        Some(Point {
            mean: round.gain * 100.0,
            interval: None,
        })
    };
    let jobs = match plan.workload().map(|workload| &workload.source) {
        Some(Source::Kinds) => "with jobs that were new to it",
        _ => "all with the same list of jobs",
    };
    Lines {
        words: Words {
            title: "How much better the table became".to_owned(),
            which: format!("{MARK} {}; a point for each round, {jobs}", plan.name),
            reading: "0: as good as the table from which learning started, on the same jobs."
                .to_owned(),
            notes: Vec::new(),
        },
        parameter: "episodes".to_owned(),
        // A round tries what was learned before it.
        places: Places::Numbers(
            rounds
                .iter()
                .map(|round| (round.episodes - rounds[0].episodes) as f64)
                .collect(),
        ),
        panels: vec![Panel {
            name: format!(
                "{}, percentage points more than at the start",
                reward_in_words(plan)
            ),
            is_share: false,
            series: vec![Series {
                name: String::new(),
                points: rounds.iter().map(point).collect(),
            }],
        }],
    }
}
