//! Paints a scene as SVG text, with the backend of plotters, or as a PNG file.
//!
//! plotters only knows whole units. A point of the picture is `SCALE` units, so marks are placed to
//! half a point. In both formats, horizontal and vertical edges are on whole units, and stay sharp.

mod bitmap;

use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

use plotters::backend::SVGBackend;
use plotters::style::Color as _;
use plotters_backend::text_anchor::{HPos, Pos, VPos};
use plotters_backend::{
    BackendColor, BackendCoord, BackendTextStyle, DrawingBackend, DrawingErrorKind, FontFamily,
    FontStyle,
};

use crate::font::{self, ASCENT, Face, MIDDLE};
use crate::geometry::{Area, Point, point};
use crate::scene::{Mark, Scene, Text};
use crate::style::{self, Color};

/// Units of an SVG in a point, and pixels of a PNG.
pub const SCALE: f64 = 2.0;

/// The resolution of a PNG file for print: what journals ask of drawings with text.
const PIXELS_PER_MM: f64 = 600.0 / 25.4;

/// Wider files for print get a lower resolution.
const MAX_PIXELS_ACROSS: f64 = 8_000.0;

/// What a PNG file for print names as the program that has written it.
pub const SOFTWARE: &str = "huddle figure";

/// Why a scene could not be painted.
#[derive(Debug, thiserror::Error)]
pub enum PaintError {
    /// The file cannot be written.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    /// The SVG backend refused a mark.
    #[error(transparent)]
    Svg(#[from] DrawingErrorKind<std::io::Error>),
    /// The bitmap cannot be encoded.
    #[error(transparent)]
    Png(#[from] png::EncodingError),
}

/// The scene as an SVG document.
///
/// # Errors
/// When the backend refuses a mark.
pub fn svg(scene: &Scene) -> Result<String, PaintError> {
    let mut document = String::new();
    let (wide, high) = size(scene);
    paint(scene, SVGBackend::with_string(&mut document, (wide, high)))?;
    let body = document.split_once('>').map_or("", |(_, body)| body);
    let width = scene.width;
    let height = scene.height.ceil();
    let heading = (scene.heading * SCALE) as u32;
    let title = font::clean(&scene.title)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;");
    Ok(format!(
        "<svg width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {wide} {high}\" data-heading=\"{heading}\" role=\"img\" \
         xmlns=\"http://www.w3.org/2000/svg\">\n<title>{title}</title>{body}"
    ))
}

/// Writes the scene as a PNG file, at twice its size.
///
/// # Errors
/// When the file cannot be written.
pub fn png(scene: &Scene, path: &Path) -> Result<(), PaintError> {
    let (wide, high) = size(scene);
    let mut file = BufWriter::new(File::create(path)?);
    bitmap::write(scene, SCALE, png::Info::with_size(wide, high), &mut file)?;
    Ok(file.flush()?)
}

/// The scene as a PNG file that is printed at this width in millimetres.
///
/// # Errors
/// When the scene has no area.
pub fn png_for_print(scene: &Scene, width_mm: f64) -> Result<Vec<u8>, PaintError> {
    let wide = (width_mm * PIXELS_PER_MM).round().min(MAX_PIXELS_ACROSS);
    let scale = wide / scene.width;
    let mut header = png::Info::with_size(wide as u32, (scene.height * scale).round() as u32);
    let per_metre = (wide / width_mm * 1e3).round() as u32;
    header.pixel_dims = Some(png::PixelDimensions {
        xppu: per_metre,
        yppu: per_metre,
        unit: png::Unit::Meter,
    });
    let software = png::text_metadata::TEXtChunk::new("Software", SOFTWARE);
    header.uncompressed_latin1_text.push(software);
    let mut file = Vec::new();
    bitmap::write(scene, scale, header, &mut file)?;
    Ok(file)
}

fn size(scene: &Scene) -> (u32, u32) {
    (
        (scene.width * SCALE) as u32,
        (scene.height.ceil() * SCALE) as u32,
    )
}

fn paint(
    scene: &Scene,
    mut backend: SVGBackend<'_>,
) -> Result<(), DrawingErrorKind<std::io::Error>> {
    let place = |at: &Point| ((at.x * SCALE).round() as i32, (at.y * SCALE).round() as i32);
    let length = |points: f64| (points * SCALE).round().max(1.0) as u32;
    // Rectangles are at least one unit wide and high.
    let fill = |backend: &mut SVGBackend<'_>, area: &Area, color: &Color| {
        let (left, top) = place(&point(area.left, area.top));
        let (right, bottom) = place(&point(area.right, area.bottom));
        backend.draw_rect(
            (left, top),
            (right.max(left + 1), bottom.max(top + 1)),
            color,
            true,
        )
    };
    backend.ensure_prepared()?;
    fill(
        &mut backend,
        &Area::new(0.0, 0.0, scene.width, scene.height.ceil()),
        &style::PAPER,
    )?;
    for mark in &scene.marks {
        if let Some((areas, color)) = rectangles(mark, SCALE) {
            for area in areas {
                fill(&mut backend, &area, &color)?;
            }
            continue;
        }
        match mark {
            Mark::Filled(area, color) => fill(&mut backend, area, color)?,
            Mark::Line {
                points,
                width,
                color,
            } => {
                let mut places: Vec<BackendCoord> = points.iter().map(place).collect();
                places.dedup();
                for piece in without_sharp_turns(&places) {
                    backend
                        .draw_path(piece.iter().copied(), &color.stroke_width(length(*width)))?;
                }
            }
            Mark::Polygon(corners, color) => {
                backend.fill_polygon(corners.iter().map(place), color)?;
            }
            Mark::Disc {
                centre,
                radius,
                color,
            } => {
                backend.draw_circle(place(centre), length(*radius), color, true)?;
            }
            Mark::Text(Text { text, at, face }) => {
                let top = point(at.x, at.y - face.size * (ASCENT - MIDDLE));
                backend.draw_text(
                    text,
                    &Face {
                        size: face.size * SCALE,
                        ..*face
                    },
                    place(&top),
                )?;
            }
        }
    }
    backend.present()
}

/// The pieces of a line as rectangles, if all are horizontal or vertical. At `scale` units for each
/// point, these are a whole number of units thick.
fn rectangles(mark: &Mark, scale: f64) -> Option<(Vec<Area>, Color)> {
    let Mark::Line {
        points,
        width,
        color,
    } = mark
    else {
        return None;
    };
    let half = (width * scale).round().max(1.0) / scale / 2.0;
    let pieces = points.windows(2);
    let areas = pieces.map(|piece| is_axis_aligned(piece).then(|| Area::of(piece).grown(half)));
    Some((areas.collect::<Option<_>>()?, *color))
}

fn is_axis_aligned(piece: &[Point]) -> bool {
    piece[0].x == piece[1].x || piece[0].y == piece[1].y
}

/// Cuts a line where it turns back, since the corner of a sharp turn would be a spike.
fn without_sharp_turns(places: &[BackendCoord]) -> Vec<&[BackendCoord]> {
    let mut pieces = Vec::new();
    let mut first = 0;
    for (before, corner) in places.windows(3).enumerate() {
        let [(x0, y0), (x1, y1), (x2, y2)] = [corner[0], corner[1], corner[2]];
        if (x1 - x0) * (x2 - x1) + (y1 - y0) * (y2 - y1) < 0 {
            pieces.push(&places[first..=before + 1]);
            first = before + 1;
        }
    }
    pieces.push(&places[first..]);
    pieces
}

/// Lets plotters write with the font of the program, anchored at the top of the glyphs.
impl BackendTextStyle for Face {
    type FontError = !;

    fn color(&self) -> BackendColor {
        self.color.to_backend_color()
    }

    fn size(&self) -> f64 {
        // plotters divides the size of SVG text by this.
        self.size * 1.24
    }

    fn style(&self) -> FontStyle {
        if self.is_bold {
            FontStyle::Bold
        } else {
            FontStyle::Normal
        }
    }

    fn anchor(&self) -> Pos {
        Pos::new(
            [HPos::Left, HPos::Center, HPos::Right][(self.anchor * 2.0) as usize],
            VPos::Top,
        )
    }

    fn family(&self) -> FontFamily<'_> {
        // Verdana has almost the same widths.
        FontFamily::Name("DejaVu Sans, Verdana, sans-serif")
    }

    fn layout_box(&self, text: &str) -> Result<(BackendCoord, BackendCoord), !> {
        Ok((
            (0, 0),
            (self.width(text).round() as i32, self.size.round() as i32),
        ))
    }

    /// plotters only calls this for backends without real text.
    fn draw<E, DrawFunc: FnMut(i32, i32, BackendColor) -> Result<(), E>>(
        &self,
        _text: &str,
        _place: BackendCoord,
        _draw: DrawFunc,
    ) -> Result<Result<(), E>, !> {
        Ok(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_cut_only_where_it_turns_back() {
        let zigzag = [(0, 0), (5, 5), (10, 5), (11, 90), (12, 0), (20, 0)];
        let pieces = without_sharp_turns(&zigzag);
        assert_eq!(pieces, [&zigzag[..=3], &zigzag[3..]]);
    }
}
