//! Charts over many runs: what depends on the fields that vary, and how measurements grow with
//! size.
//!
//! ```text
//! results of a study ──▶ Lines, HeatMaps ──▶ StudyChart ──▶ SVG, PNG
//! measurements at several sizes ──▶ PowerLaw ──▶ Scaling
//! ```
//!
//! Shares of runs always have a scale from 0 to 100%, so that charts can be compared and small
//! differences do not look large.

mod heat_maps;
mod lines;
mod paper;
mod power_law;
mod results;
mod scaling;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

pub use heat_maps::{Grid, HeatMap, HeatMaps};
pub use lines::{Lines, Panel, Places, Point, Series, YScale};
pub use paper::{Markup, Paper, PaperError};
pub use power_law::PowerLaw;
pub(crate) use results::which;
pub use results::{compose_stored, draw_candidates, draw_study};
pub use scaling::{Growth, Measured, Scaling, ScalingPanel};

use super::charts::{self, ChartError};
use super::heading;
use super::scene::Scene;
use super::style;

/// From this width on, in the units of a scene, panels stand in two columns.
const TWO_COLUMNS: f64 = 560.0;

/// How many panels fit side by side into a width.
fn columns_in(width: f64) -> usize {
    if width < TWO_COLUMNS { 1 } else { 2 }
}

/// The texts around a chart.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Words {
    /// The result, in one sentence.
    pub title: String,
    /// Which runs these are, in one line.
    pub which: String,
    /// How to read the chart, in one line.
    pub reading: String,
    /// Notes below the chart.
    pub notes: Vec<String>,
}

impl Words {
    /// A scene with these texts around what `draw` draws.
    fn around(&self, width: f64, draw: impl FnOnce(&mut Scene)) -> Scene {
        let mut scene = heading::begin_at(width, &self.title, &self.which, &self.reading);
        draw(&mut scene);
        heading::end(scene, &self.notes)
    }
}

/// A chart over many runs.
pub trait StudyChart {
    /// The whole picture, laid out for a width in points.
    fn compose_at(&self, width: f64) -> Scene;

    /// The whole picture at the usual width.
    fn compose(&self) -> Scene {
        self.compose_at(style::WIDTH)
    }

    /// The chart as an SVG document.
    ///
    /// # Errors
    /// When the drawing library refuses a mark, which no known chart causes.
    fn svg(&self, name: &str) -> Result<String, ChartError> {
        charts::svg(&self.compose(), name)
    }

    /// Writes `<name>.svg` and `<name>.png` into an existing folder and returns the files.
    ///
    /// # Errors
    /// When a file cannot be written.
    fn draw(&self, folder: &Path, name: &str) -> Result<Vec<PathBuf>, ChartError> {
        charts::write(Some(self.compose()), folder, name)
    }
}
