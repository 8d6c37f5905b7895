//! Draws the charts of a run and of repeated runs, and writes them as SVG and PNG.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

pub(crate) use huddle_chart::files::{svg, write};
pub use huddle_chart::{Chart, ChartError};
use huddle_facets::Facets;
pub use huddle_facets::views::chart::Panel;
use huddle_facets::views::chart::convergence;
use huddle_record::{Recording, TimeSeriesRecord};
use huddle_results::experiment::Results;

use super::chart::seeds;
use super::paint;
use super::scene::Scene;

/// Maximum number of runs in the `seeds` chart; the first seeds are drawn.
pub const MAX_TIME_SERIES: usize = seeds::MAX_PANELS;

/// Some panels of the convergence chart, laid out for a width in points. `None` if the recording has
/// no time series.
pub fn convergence_panels(recording: &Recording, panels: &[Panel], width: f64) -> Option<Scene> {
    convergence::compose(recording, width, panels)
}

/// An animated SVG document of agreement spreading over the container, beside the shares of the
/// views over time. `None` if the recording has no graph or no time series.
///
/// # Errors
/// When the drawing library refuses a mark, which no known recording causes.
pub fn convergence_animation(recording: &Recording) -> Result<Option<String>, ChartError> {
    let Some((scene, moving)) = convergence::animation::compose(recording) else {
        return Ok(None);
    };
    let still = svg(&scene, "animation")?;
    let moving = format!(
        "<g transform=\"scale({})\">\n{moving}</g>\n</svg>",
        paint::SCALE
    );
    Ok(Some(still.replace("</svg>", &moving)))
}

/// Draws `seeds.svg` and `seeds.png`: the first runs of a repetition side by side. `all_series` has
/// the samples of each recorded run by seed. Returns the files written: none without samples.
///
/// # Errors
/// When a file cannot be written.
pub fn draw_seeds(
    results: &Results,
    all_series: &BTreeMap<u64, TimeSeriesRecord>,
    folder: &Path,
) -> Result<Vec<PathBuf>, ChartError> {
    write(seeds::compose(results, all_series), folder, "seeds")
}

/// The charts that the facets of a recording bring, the most important first.
pub fn of(recording: &Recording) -> Vec<Chart> {
    let facets = Facets::of(&recording.sections).found_in(&recording.summary);
    facets.flat_map(|facet| facet.charts()).copied().collect()
}

/// Draws the charts of all facets of a recording into an existing folder, as SVG and PNG.
/// Returns the files written.
///
/// The same recording gives the same bytes. Each chart is drawn on its own thread.
///
/// # Errors
/// When a file cannot be written; other charts may already have been written.
pub fn draw_all(recording: &Recording, folder: &Path) -> Result<Vec<PathBuf>, ChartError> {
    let drawn: Vec<_> = std::thread::scope(|scope| {
        let charts = of(recording).into_iter();
        let threads: Vec<_> = charts
            .map(|chart| scope.spawn(move || chart.draw(recording, folder)))
            .collect();
        let results = threads.into_iter().map(|thread| {
            thread
                .join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        results.collect()
    });
    let files: Vec<Vec<PathBuf>> = drawn.into_iter().collect::<Result<_, _>>()?;
    Ok(files.concat())
}

#[cfg(test)]
mod tests;
