//! Figures for papers: a chart at a given width, as a PDF page or a PNG file.
//!
//! ```text
//! recording ──▶ chart, laid out for the width ──┬──▶ Scene ──▶ PDF, PNG
//! chart.svg ──▶ its marks, to be scaled ────────╯
//! ```
//!
//! Files can be read too, so that every chart can become a figure without its recording.

mod pdf;
mod svg;

use crate::geometry::{Area, point};
pub use crate::paint::SOFTWARE;
use crate::paint::{self, PaintError};
use crate::scene::{Mark, Scene};
use crate::style;

/// PDF units in a millimetre.
pub(crate) const UNITS_PER_MM: f64 = 72.0 / 25.4;

/// A file is not a chart, or cannot become a figure.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FigureError {
    /// It is not even XML; the error has line and column.
    #[error("not an SVG file: {0}")]
    Xml(#[from] roxmltree::Error),
    /// It comes from another program, or from an older version.
    #[error("not a chart of this version of huddle: {0}; draw the chart again")]
    Foreign(String),
    /// It cannot be painted.
    #[error(transparent)]
    Paint(#[from] PaintError),
}

/// The width of a scene whose labels have `font_points` if it is printed `width_mm` wide.
pub fn layout_width(width_mm: f64, font_points: f64) -> f64 {
    (width_mm * UNITS_PER_MM * style::LABEL.size / font_points).floor()
}

/// A chart with the width at which it is printed.
#[derive(Clone, Debug)]
pub struct Figure {
    scene: Scene,
    width_mm: f64,
}

impl Figure {
    /// Makes a figure of this width, in millimetres, from the text of a chart's SVG file.
    ///
    /// # Errors
    /// When the text is not a chart as [`charts`](crate::charts) writes it.
    pub fn new(svg: &str, width_mm: f64, with_title: bool) -> Result<Self, FigureError> {
        Ok(Self::of(svg::read(svg)?, width_mm, with_title))
    }

    /// Makes a figure of this width, in millimetres, from the marks of a chart.
    pub fn of(scene: Scene, width_mm: f64, with_title: bool) -> Self {
        let scene = if with_title {
            scene
        } else {
            without_heading(scene)
        };
        Self { scene, width_mm }
    }

    /// The result in one sentence, also if it is not shown.
    pub fn title(&self) -> &str {
        &self.scene.title
    }

    /// Its height in millimetres.
    pub fn height_mm(&self) -> f64 {
        self.scene.height * self.width_mm / self.scene.width
    }

    /// Its smallest font size, in points of 1/72 inch; 0 if it has no text.
    pub fn min_font_points(&self) -> f64 {
        let sizes = self.scene.texts().map(|text| text.face.size);
        sizes.reduce(f64::min).unwrap_or(0.0) * self.scale()
    }

    /// The PDF file.
    pub fn pdf(&self) -> Vec<u8> {
        pdf::write(&self.scene, self.scale())
    }

    /// The PNG file, which says at what size it is printed.
    ///
    /// # Errors
    /// When the chart has no area.
    pub fn png(&self) -> Result<Vec<u8>, FigureError> {
        Ok(paint::png_for_print(&self.scene, self.width_mm)?)
    }

    /// PDF units for each point of the scene.
    fn scale(&self) -> f64 {
        self.width_mm * UNITS_PER_MM / self.scene.width
    }
}

/// Removes the texts of the heading, and moves all else up into their place.
fn without_heading(mut scene: Scene) -> Scene {
    let heading = std::mem::take(&mut scene.heading);
    let up = point(0.0, -heading);
    scene.height -= heading;
    scene
        .marks
        .retain(|mark| !matches!(mark, Mark::Text(text) if text.at.y < heading));
    for mark in &mut scene.marks {
        match mark {
            Mark::Filled(area, _) => {
                *area = Area::new(area.left, area.top + up.y, area.right, area.bottom + up.y);
            }
            Mark::Line { points, .. } | Mark::Polygon(points, _) => {
                for place in points {
                    *place = *place + up;
                }
            }
            Mark::Disc { centre, .. } => *centre = *centre + up,
            Mark::Text(text) => text.at = text.at + up,
        }
    }
    scene
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::font::Face;

    fn chart() -> String {
        let mut scene = Scene {
            title: "Who wins".to_owned(),
            width: 960.0,
            height: 500.0,
            heading: 80.0,
            ..Scene::default()
        };
        scene.text("Who wins", point(24.0, 32.0), Face::new(19.0));
        scene.text("axis", point(24.0, 200.0), Face::new(11.0));
        paint::svg(&scene).unwrap()
    }

    #[test]
    fn a_figure_has_the_width_asked_for_and_loses_the_height_of_its_title() {
        let [whole, bare] =
            [true, false].map(|with_title| Figure::new(&chart(), 96.0, with_title).unwrap());
        // 960 points of the chart on 96 mm: 0.1 mm each.
        assert!((whole.height_mm() - 50.0).abs() < 1e-3 && (bare.height_mm() - 42.0).abs() < 1e-3);
        assert!(
            (whole.min_font_points() - 1.1 * UNITS_PER_MM).abs() < 0.02,
            "{}",
            whole.min_font_points()
        );
        assert!(whole.pdf().starts_with(b"%PDF-") && whole.pdf().len() > bare.pdf().len());
    }

    #[test]
    fn other_files_are_refused_with_the_reason() {
        let refused = |text: &str| Figure::new(text, 90.0, true).unwrap_err().to_string();
        assert!(refused("{}").starts_with("not an SVG file"));
        let foreign = refused("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 10 10\"/>");
        assert!(
            foreign.contains("<svg> has no number `data-heading`"),
            "{foreign}"
        );
        let changed = refused(&chart().replace("</svg>", "<path d=\"\"/></svg>"));
        assert!(changed.contains("<path> is unknown"), "{changed}");
    }
}
