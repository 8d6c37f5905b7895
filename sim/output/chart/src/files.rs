//! Charts of a run, and their SVG and PNG files.

use std::path::{Path, PathBuf};

use huddle_record::Recording;

use crate::paint::{self, PaintError};
use crate::scene::Scene;
use crate::style;

/// A chart could not be written.
#[derive(Debug, thiserror::Error)]
#[error("cannot write the chart {}: {reason}", path.display())]
pub struct ChartError {
    /// The file.
    pub path: PathBuf,
    /// The error of the system or the image encoder.
    #[source]
    pub reason: PaintError,
}

/// A chart of a run.
#[derive(Clone, Copy, Debug)]
pub struct Chart {
    name: &'static str,
    compose: fn(&Recording, f64) -> Option<Scene>,
}

impl Chart {
    /// A chart with the name of its files, and the function that composes it at a width.
    pub const fn new(name: &'static str, compose: fn(&Recording, f64) -> Option<Scene>) -> Self {
        Self { name, compose }
    }

    /// The name of its files without extension.
    pub fn name(self) -> &'static str {
        self.name
    }

    /// Its marks; `None` if the recording lacks its data.
    pub fn compose(self, recording: &Recording) -> Option<Scene> {
        self.compose_at(recording, style::WIDTH)
    }

    /// The same, laid out for another width, in points.
    pub fn compose_at(self, recording: &Recording, width: f64) -> Option<Scene> {
        (self.compose)(recording, width)
    }

    /// The chart as an SVG document; `None` if the recording lacks its data.
    ///
    /// # Errors
    /// When the drawing library refuses a mark, which no known recording causes.
    pub fn svg(self, recording: &Recording) -> Result<Option<String>, ChartError> {
        self.compose(recording)
            .map(|scene| svg(&scene, self.name()))
            .transpose()
    }

    /// Writes the chart as `<name>.svg` and `<name>.png` into an existing folder. Returns the files
    /// written: none if the recording lacks its data.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn draw(self, recording: &Recording, folder: &Path) -> Result<Vec<PathBuf>, ChartError> {
        write(self.compose(recording), folder, self.name())
    }
}

/// The scene as an SVG document; an error gives the name of the chart.
///
/// # Errors
/// When the drawing library refuses a mark.
pub fn svg(scene: &Scene, name: &str) -> Result<String, ChartError> {
    paint::svg(scene).map_err(|reason| ChartError {
        path: format!("{name}.svg").into(),
        reason,
    })
}

/// Writes a scene as `<name>.svg` and `<name>.png` into a folder. Returns the files written.
///
/// # Errors
/// When a file cannot be written.
pub fn write(scene: Option<Scene>, folder: &Path, name: &str) -> Result<Vec<PathBuf>, ChartError> {
    let Some(scene) = scene else {
        return Ok(Vec::new());
    };
    let [svg, png] = ["svg", "png"].map(|extension| folder.join(format!("{name}.{extension}")));
    let document = paint::svg(&scene).and_then(|document| Ok(std::fs::write(&svg, document)?));
    document.map_err(|reason| ChartError {
        path: svg.clone(),
        reason,
    })?;
    paint::png(&scene, &png).map_err(|reason| ChartError {
        path: png.clone(),
        reason,
    })?;
    Ok(vec![svg, png])
}
