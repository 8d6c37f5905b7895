//! Paints a scene as a PNG file.
//!
//! ```text
//! marks ──▶ shapes ──▶ for each strip: how much of each pixel they cover ──▶ rows of the file
//! ```
//!
//! The picture is painted and encoded in strips of rows. A bitmap of all of it would take about
//! 8 MB, and fresh memory costs a small run more time than painting does.

mod shape;

use std::io::Write;
use std::ops::Range;

use itertools::Itertools;
use zeno::{Mask, Scratch, Vector};

use self::shape::{Outline, Shape};
use super::PaintError;
use crate::geometry::range;
use crate::scene::Scene;
use crate::style::{self, Color};

/// The rows of a strip. At the usual width, these fit the cache of a core.
const STRIP_ROWS: usize = 64;

/// The columns of a strip that are rasterised together.
const TILE_COLUMNS: usize = 128;

/// The bytes of a chunk of the file.
const CHUNK: usize = 32 * 1024;

/// Most pixels are far from any edge. This many are skipped or filled at once.
const BLOCK: usize = 16;

/// Red, green and blue.
type Pixel = [u8; 3];

/// Writes the scene at `scale` pixels for each point. `header` has the size in pixels, and what else
/// the file says about itself.
pub(super) fn write(
    scene: &Scene,
    scale: f64,
    mut header: png::Info<'static>,
    file: &mut dyn Write,
) -> Result<(), PaintError> {
    let [width, height] = [header.width, header.height].map(|pixels| pixels as usize);
    header.color_type = png::ColorType::Rgb;
    let mut encoder = png::Encoder::with_info(file, header)?;
    // This only compares each row with the one above, which most equal. Trying every filter takes
    // several times as long.
    encoder.set_compression(png::Compression::Fastest);
    let mut picture = encoder.write_header()?;
    let mut rows = picture.stream_writer_with_size(CHUNK)?;

    let shapes = shape::all(scene, scale);
    let mut strip = Strip::new(width);
    for top in (0..height).step_by(STRIP_ROWS) {
        rows.write_all(strip.paint(&shapes, top..height.min(top + STRIP_ROWS)))?;
    }
    rows.finish()?;
    Ok(picture.finish()?)
}

/// Some rows of the picture.
struct Strip {
    width: usize,
    /// Their numbers in the picture.
    rows: Range<usize>,
    pixels: Vec<Pixel>,
    scratch: Scratch,
}

impl Strip {
    fn new(width: usize) -> Self {
        Self {
            width,
            rows: 0..0,
            pixels: vec![Pixel::default(); width * STRIP_ROWS],
            scratch: Scratch::new(),
        }
    }

    /// Paints these rows of the picture, and returns their bytes.
    fn paint(&mut self, shapes: &[Shape], rows: Range<usize>) -> &[u8] {
        self.rows = rows;
        self.fill(0..self.width, self.rows.clone(), style::PAPER);
        for shape in shapes {
            let bounds = &shape.bounds;
            let rows = within(bounds.top, bounds.bottom, &self.rows);
            let columns = within(bounds.left, bounds.right, &(0..self.width));
            if rows.is_empty() || columns.is_empty() {
                continue;
            }
            match &shape.outline {
                Outline::Rectangle => self.fill(columns, rows, shape.color),
                Outline::Polygons(polygons) => self.fill_polygons(polygons, rows, shape.color),
                Outline::Glyph(coverage) => {
                    // The strip or the picture may cut it off.
                    let above = (rows.start as f64 - bounds.top) as usize;
                    let before = (columns.start as f64 - bounds.left) as usize;
                    let lines = coverage.chunks(bounds.width() as usize).skip(above);
                    for (row, line) in rows.zip(lines) {
                        self.cover(row, columns.clone(), &line[before..], shape.color);
                    }
                }
            }
        }
        self.pixels[..self.rows.len() * self.width].as_flattened()
    }

    /// The position of the first pixel of a row of the picture.
    fn start_of(&self, row: usize) -> usize {
        (row - self.rows.start) * self.width
    }

    fn fill(&mut self, columns: Range<usize>, rows: Range<usize>, color: Color) {
        let ink = Ink::of(color);
        let width = self.width;
        let first = self.start_of(rows.start) + columns.start;
        for start in (first..).step_by(width).take(rows.len()) {
            if ink.is_opaque() && start > first {
                // Copying is several times as fast as filling with three bytes.
                self.pixels.copy_within(first..first + columns.len(), start);
                continue;
            }
            for pixel in &mut self.pixels[start..][..columns.len()] {
                ink.cover(pixel, u8::MAX);
            }
        }
    }

    /// The rasteriser follows each edge to its end, and takes quadratic time in the edges of a row.
    /// So it gets one tile at a time.
    fn fill_polygons(&mut self, polygons: &[Vec<Vector>], rows: Range<usize>, color: Color) {
        let in_rows = polygons.iter().map(|it| clipped(it, &rows, |at| at.y));
        let in_rows = in_rows.collect_vec();
        let across = in_rows.iter().flatten().map(|corner| f64::from(corner.x));
        let Some((left, right)) = range(across) else {
            return;
        };
        let all = within(left, right, &(0..self.width));
        for first in all.clone().step_by(TILE_COLUMNS) {
            let columns = first..all.end.min(first + TILE_COLUMNS);
            let in_tile = in_rows.iter().map(|it| clipped(it, &columns, |at| at.x));
            let in_tile = in_tile.collect_vec();
            let heights = in_tile.iter().flatten().map(|corner| f64::from(corner.y));
            let (top, bottom) = range(heights).unwrap_or_default();
            self.fill_tile(&in_tile, columns, within(top, bottom, &rows), color);
        }
    }

    fn fill_tile(
        &mut self,
        polygons: &[Vec<Vector>],
        columns: Range<usize>,
        rows: Range<usize>,
        color: Color,
    ) {
        if rows.is_empty() {
            return;
        }
        let path = polygons
            .iter()
            .flat_map(|it| shape::through(it))
            .collect_vec();
        let (coverage, _) = Mask::with_scratch(&path, &mut self.scratch)
            .offset([-(columns.start as f32), -(rows.start as f32)])
            .size(columns.len() as u32, rows.len() as u32)
            .render();
        for (row, line) in rows.zip(coverage.chunks(columns.len())) {
            self.cover(row, columns.clone(), line, color);
        }
    }

    /// Paints over a part of a row. `coverage` says how much of each pixel, of 255 parts.
    fn cover(&mut self, row: usize, columns: Range<usize>, coverage: &[u8], color: Color) {
        let ink = Ink::of(color);
        let start = self.start_of(row);
        let pixels = &mut self.pixels[start..][columns];
        for (pixels, coverage) in pixels.chunks_mut(BLOCK).zip(coverage.chunks(BLOCK)) {
            if coverage == [0; BLOCK] {
                continue;
            }
            if coverage == [u8::MAX; BLOCK] && ink.is_opaque() {
                pixels.fill(ink.color);
                continue;
            }
            for (pixel, coverage) in pixels.iter_mut().zip(coverage) {
                ink.cover(pixel, *coverage);
            }
        }
    }
}

/// Those of some rows or columns that lie at least in part between two edges.
fn within(from: f64, to: f64, all: &Range<usize>) -> Range<usize> {
    (from as usize).max(all.start)..(to.ceil() as usize).min(all.end)
}

/// The part of a polygon within some rows or columns, by the given coordinate. Where it leaves these
/// and comes back, it follows the border (Sutherland and Hodgman, CACM 17(1), 1974).
fn clipped(corners: &[Vector], to: &Range<usize>, coordinate: fn(Vector) -> f32) -> Vec<Vector> {
    let [low, high] = [to.start as f32, to.end as f32];
    let mut kept = Vec::new();
    for (from, to) in corners.iter().copied().circular_tuple_windows() {
        let [start, end] = [from, to].map(coordinate);
        if start.max(end) < low || start.min(end) > high {
            continue;
        }
        let crossing = |border: f32| from + (to - from) * ((border - start) / (end - start));
        kept.push(match start.clamp(low, high) {
            border if border != start => crossing(border),
            _ => from,
        });
        // Otherwise the next edge begins with it.
        if !(low..=high).contains(&end) {
            kept.push(crossing(end.clamp(low, high)));
        }
    }
    kept
}

/// A colour in bytes.
#[derive(Clone, Copy)]
struct Ink {
    color: Pixel,
    opacity: u8,
}

impl Ink {
    fn of(color: Color) -> Self {
        Self {
            color: [color.0, color.1, color.2],
            opacity: (color.3 * 255.0 + 0.5) as u8,
        }
    }

    fn is_opaque(self) -> bool {
        self.opacity == u8::MAX
    }

    /// Paints over a pixel, of which it covers `coverage` of 255 parts.
    fn cover(self, pixel: &mut Pixel, coverage: u8) {
        match u32::from(coverage) * u32::from(self.opacity) / 255 {
            0 => {}
            255 => *pixel = self.color,
            share => {
                for (below, ink) in pixel.iter_mut().zip(self.color) {
                    let sum = u32::from(ink) * share + u32::from(*below) * (255 - share);
                    *below = ((sum + 127) / 255) as u8;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::font::Face;
    use crate::geometry::{Area, point};

    /// The rows of a picture with one pixel for each point.
    fn rows(scene: &Scene) -> Vec<Vec<u8>> {
        let header = png::Info::with_size(scene.width as u32, scene.height as u32);
        let mut file = Vec::new();
        write(scene, 1.0, header, &mut file).unwrap();
        let decoder = png::Decoder::new(std::io::Cursor::new(file));
        let mut reader = decoder.read_info().unwrap();
        let mut bytes = vec![0; reader.output_buffer_size().unwrap()];
        let frame = reader.next_frame(&mut bytes).unwrap();
        bytes.chunks(frame.line_size).map(Vec::from).collect()
    }

    #[test]
    fn marks_look_the_same_wherever_a_strip_ends() {
        let drawn = |top: usize| {
            let mut scene = Scene {
                width: 200.0,
                height: 150.0,
                ..Scene::default()
            };
            let at = |x, y| point(x, y + top as f64);
            scene.fill(Area::around(at(20.0, 20.0), 12.0), style::BLUE);
            scene.disc(at(50.0, 20.0), 12.0, style::VERMILLION);
            scene.line([at(70.0, 5.0), at(95.0, 35.0)], 3.0, style::INK);
            scene.text("Ågly", at(100.0, 20.0), Face::new(22.0));
            rows(&scene)[top..top + 40].concat()
        };
        let whole = drawn(0);
        assert_eq!(whole[(20 * 200 + 20) * 3..][..3], [0, 0x72, 0xb2]);
        assert_eq!(whole[(20 * 200 + 50) * 3..][..3], [0xd5, 0x5e, 0]);
        for top in 25..STRIP_ROWS {
            let cut = drawn(top);
            let apart = whole
                .iter()
                .zip(&cut)
                .map(|(one, other)| one.abs_diff(*other));
            // Only rounding differs.
            assert!(apart.max() < Some(8), "{top}");
        }
    }
}
