//! Paints a scene as a PNG file: shapes with tiny-skia, and glyphs with `ab_glyph`.
//!
//! The picture is painted and encoded in strips of rows. A bitmap of all of it would take about
//! 10 MB, and fresh memory costs a small run more time than painting does.

use std::io::Write;
use std::ops::Range;

use ab_glyph::{Font, OutlinedGlyph, ScaleFont};
use tiny_skia::{FillRule, Paint, Path, PathBuilder, Pixmap, Rect, Stroke, Transform};

use super::{PaintError, rectangles};
use crate::font::{ASCENT, Face, UNITS_PER_EM};
use crate::geometry::{Area, Point, point};
use crate::scene::{Mark, Scene, Text};
use crate::style::{self, Color};

/// The rows of a strip. At the usual width, these fit the cache of a core.
const STRIP_ROWS: u32 = 64;

/// Bytes of a pixel: red, green, blue and opacity.
const CHANNELS: usize = 4;

/// The bytes of a chunk of the file.
const CHUNK: usize = 32 * 1024;

/// How wide and how high a path that is painted can be, in pixels.
const SIDES: Range<f32> = 0.01..1e7;

/// A mark or a part of one, in pixels.
struct Shape<'a> {
    outline: Outline<'a>,
    color: Color,
    /// The heights that it may cover.
    heights: Range<f32>,
}

enum Outline<'a> {
    /// Its edges are between pixels, so they are sharp.
    Rectangle(Rect),
    Path(Path),
    /// A text, with the left end of its baseline.
    Text(&'a str, Face, Point),
}

/// Writes the scene at so many pixels for each point. `header` has the size in pixels, and what
/// else the file says about itself.
pub(super) fn write(
    scene: &Scene,
    scale: f64,
    mut header: png::Info<'static>,
    file: &mut dyn Write,
) -> Result<(), PaintError> {
    let (width, height) = header.size();
    header.color_type = png::ColorType::Rgba;
    let mut encoder = png::Encoder::with_info(file, header)?;
    // This only compares each row with the one above, which most equal. Trying every filter takes
    // several times as long.
    encoder.set_compression(png::Compression::Fastest);
    let mut picture = encoder.write_header()?;
    let mut rows = picture.stream_writer_with_size(CHUNK)?;

    let shapes = shapes(scene, scale);
    let mut strip = Strip {
        pixels: Pixmap::new(width, STRIP_ROWS).expect("the encoder has accepted the width"),
        top: 0,
    };
    while strip.top < height {
        strip.paint(&shapes);
        let used = STRIP_ROWS.min(height - strip.top) as usize * width as usize * CHANNELS;
        rows.write_all(&strip.pixels.data()[..used])?;
        strip.top += STRIP_ROWS;
    }
    rows.finish()?;
    Ok(picture.finish()?)
}

/// The shapes of all marks, in painting order. Marks without an area have none.
fn shapes(scene: &Scene, scale: f64) -> Vec<Shape<'_>> {
    let mut shapes = Vec::with_capacity(scene.marks.len());
    for mark in &scene.marks {
        if let Some((areas, color)) = rectangles(mark, scale) {
            let shape = |area| Shape::rectangle(area, scale, color);
            shapes.extend(areas.into_iter().filter_map(shape));
        } else {
            shapes.extend(Shape::of(mark, scale));
        }
    }
    shapes
}

impl<'a> Shape<'a> {
    /// Rectangles are at least one pixel wide and high.
    fn rectangle(area: Area, scale: f64, color: Color) -> Option<Self> {
        let [left, top, right, bottom] =
            [area.left, area.top, area.right, area.bottom].map(|it| (it * scale).round() as f32);
        let pixels = Rect::from_ltrb(left, top, right.max(left + 1.0), bottom.max(top + 1.0))?;
        Some(Self {
            outline: Outline::Rectangle(pixels),
            color,
            heights: pixels.top()..pixels.bottom(),
        })
    }

    fn of(mark: &'a Mark, scale: f64) -> Option<Self> {
        let pixels = |points: f64| (points * scale) as f32;
        let (path, color) = match mark {
            Mark::Filled(area, color) => return Self::rectangle(*area, scale, *color),
            Mark::Text(text) => return Some(Self::text(text, scale)),
            Mark::Line {
                points,
                width,
                color,
            } => {
                let stroke = Stroke {
                    width: pixels(*width).max(1.0),
                    ..Stroke::default()
                };
                (through(points, scale)?.stroke(&stroke, 1.0)?, color)
            }
            Mark::Polygon(corners, color) => (through(corners, scale)?, color),
            Mark::Disc {
                centre,
                radius,
                color,
            } => {
                let [x, y, radius] = [centre.x, centre.y, *radius].map(pixels);
                (PathBuilder::from_circle(x, y, radius.max(1.0))?, color)
            }
        };
        // tiny-skia would log a warning for a path that is flat, or beyond its range.
        let bounds = path.bounds();
        let sides = [bounds.width(), bounds.height()];
        if !sides.iter().all(|side| SIDES.contains(side)) {
            return None;
        }
        Some(Self {
            heights: bounds.top()..bounds.bottom(),
            outline: Outline::Path(path),
            color: *color,
        })
    }

    fn text(Text { text, at, face }: &'a Text, scale: f64) -> Self {
        let area = face.area(text, *at);
        let size = face.size * scale;
        // On a baseline between two rows, the flat ends of glyphs are sharp.
        let baseline = (area.top * scale + size * ASCENT).round();
        let start = point(area.left * scale, baseline);
        Self {
            outline: Outline::Text(text, Face { size, ..*face }, start),
            color: face.color,
            // Accents and descenders reach beyond the area.
            heights: (baseline - 1.25 * size) as f32..(baseline + 0.5 * size) as f32,
        }
    }
}

/// The straight pieces through some points, in pixels.
fn through(points: &[Point], scale: f64) -> Option<Path> {
    let mut places = points.iter().map(|place| *place * scale);
    let mut path = PathBuilder::new();
    let first = places.next()?;
    path.move_to(first.x as f32, first.y as f32);
    for place in places {
        path.line_to(place.x as f32, place.y as f32);
    }
    path.finish()
}

/// Some rows of the picture.
struct Strip {
    pixels: Pixmap,
    /// The number of its first row in the picture.
    top: u32,
}

impl Strip {
    fn paint(&mut self, shapes: &[Shape<'_>]) {
        let top = self.top as f32;
        let bottom = top + STRIP_ROWS as f32;
        self.pixels.fill(tiny_color(style::PAPER));
        for shape in shapes {
            if shape.heights.end <= top || shape.heights.start >= bottom {
                continue;
            }
            let mut paint = Paint::default();
            paint.set_color(tiny_color(shape.color));
            match &shape.outline {
                Outline::Rectangle(area) => {
                    paint.anti_alias = false;
                    // With a transform, a rectangle would be filled as a path, which is slower.
                    let moved =
                        Rect::from_xywh(area.x(), area.y() - top, area.width(), area.height());
                    if let Some(area) = moved {
                        self.pixels
                            .fill_rect(area, &paint, Transform::identity(), None);
                    }
                }
                Outline::Path(path) => {
                    let up = Transform::from_translate(0.0, -top);
                    self.pixels
                        .fill_path(path, &paint, FillRule::Winding, up, None);
                }
                Outline::Text(text, face, start) => self.write(text, *face, *start),
            }
        }
    }

    fn write(&mut self, text: &str, face: Face, start: Point) {
        let font = face.font();
        // The scale of a glyph is the distance from the lowest descender to the highest ascender,
        // not an em.
        let scale = (face.size / UNITS_PER_EM) as f32 * font.height_unscaled();
        let baseline = start.y as f32 - self.top as f32;
        for (glyph, pen, outline) in face.outlines(text) {
            let glyph = glyph.with_scale_and_position(scale, ((start.x + pen) as f32, baseline));
            let glyph = OutlinedGlyph::new(glyph, outline, font.as_scaled(scale).scale_factor());
            let bounds = glyph.px_bounds();
            if bounds.max.y > 0.0 && bounds.min.y < STRIP_ROWS as f32 {
                self.blend(&glyph, face.color);
            }
        }
    }

    fn blend(&mut self, glyph: &OutlinedGlyph, color: Color) {
        let corner = glyph.px_bounds().min;
        let (left, top) = (corner.x as isize, corner.y as isize);
        let width = self.pixels.width() as usize;
        let (pixels, _) = self.pixels.data_mut().as_chunks_mut::<CHANNELS>();
        let opacity = color.3 as f32 * 255.0;
        glyph.draw(|x, y, cover| {
            let share = (cover.min(1.0) * opacity + 0.5) as u16;
            // A negative place wraps around, and is outside too.
            let x = (x as usize).wrapping_add_signed(left);
            let y = (y as usize).wrapping_add_signed(top);
            if share == 0 || x >= width || y >= STRIP_ROWS as usize {
                return;
            }
            let pixel = &mut pixels[y * width + x];
            for (below, ink) in pixel.iter_mut().zip([color.0, color.1, color.2]) {
                let sum = u16::from(ink) * share + u16::from(*below) * (255 - share);
                *below = ((sum + 127) / 255) as u8;
            }
        });
    }
}

fn tiny_color(color: Color) -> tiny_skia::Color {
    let opacity = (color.3 * 255.0).round() as u8;
    tiny_skia::Color::from_rgba8(color.0, color.1, color.2, opacity)
}

#[cfg(test)]
mod tests {
    use super::*;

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
        assert_eq!(
            whole[(20 * 200 + 20) * CHANNELS..][..4],
            [0, 0x72, 0xb2, 255]
        );
        assert_eq!(
            whole[(20 * 200 + 50) * CHANNELS..][..4],
            [0xd5, 0x5e, 0, 255]
        );
        for top in 25..STRIP_ROWS as usize {
            let cut = drawn(top);
            let apart = whole
                .iter()
                .zip(&cut)
                .map(|(one, other)| one.abs_diff(*other));
            // Curves are cut into other pieces at an edge, which moves them by a part of a pixel.
            assert!(apart.max() < Some(100), "{top}");
        }
    }
}
