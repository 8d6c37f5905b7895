//! The marks of a scene in pixels: rectangles, polygons and glyphs.

use std::collections::HashMap;
use std::f64::consts::TAU;
use std::rc::Rc;

use zeno::{Command, Join, Mask, Stroke, Vector};

use crate::font::{ASCENT, Face, Form, FormKey, Segment};
use crate::geometry::{Area, Point, point};
use crate::paint::rectangles;
use crate::scene::{Mark, Scene, Text};
use crate::style::Color;

/// Glyphs are placed to a part of a pixel, of this many.
const SUBPIXELS: f64 = 2.0;

/// A mark or a part of one.
pub(super) struct Shape {
    pub outline: Outline,
    pub color: Color,
    /// The pixels that it may cover.
    pub bounds: Area,
}

pub(super) enum Outline {
    /// All pixels of its bounds, so its edges are sharp.
    Rectangle,
    /// What these enclose, by the non-zero rule.
    Polygons(Vec<Vec<Vector>>),
    /// How much it covers of each pixel of its bounds, row by row, of 255 parts.
    Glyph(Rc<[u8]>),
}

/// The shapes of all marks in painting order, at `scale` pixels for each point.
pub(super) fn all(scene: &Scene, scale: f64) -> Vec<Shape> {
    let mut shapes = Shapes {
        scale,
        reach: Area::new(0.0, 0.0, scene.width, scene.height).grown(scene.width),
        glyphs: HashMap::new(),
        list: Vec::new(),
    };
    for mark in &scene.marks {
        shapes.add(mark);
    }
    shapes.list
}

/// The straight pieces through some corners.
pub(super) fn through(corners: &[Vector]) -> impl Iterator<Item = Command> {
    let first = corners.first().copied().map(Command::MoveTo);
    let others = corners.iter().skip(1).copied().map(Command::LineTo);
    first.into_iter().chain(others)
}

/// The shapes of a scene, while they are made.
struct Shapes {
    scale: f64,
    /// Corners beyond this are moved onto it, since the rasteriser counts in fixed point.
    reach: Area,
    /// A chart has few different glyphs, so each is rasterised once. A space has none.
    glyphs: HashMap<GlyphKey, Option<Glyph>>,
    list: Vec<Shape>,
}

#[derive(PartialEq, Eq, Hash)]
struct GlyphKey {
    form: FormKey,
    subpixel: u8,
}

struct Glyph {
    /// Relative to the pixel in which it starts on the baseline.
    bounds: Area,
    coverage: Rc<[u8]>,
}

impl Shapes {
    fn add(&mut self, mark: &Mark) {
        if let Some((areas, color)) = rectangles(mark, self.scale) {
            for area in &areas {
                self.add_rectangle(area, color);
            }
            return;
        }
        match mark {
            Mark::Filled(area, color) => self.add_rectangle(area, *color),
            Mark::Line {
                points,
                width,
                color,
            } => self.add_polygons(self.stroked(points, *width), *color),
            Mark::Polygon(corners, color) => self.add_polygons(vec![self.pixels(corners)], *color),
            Mark::Disc {
                centre,
                radius,
                color,
            } => self.add_polygons(vec![self.circle(*centre, *radius)], *color),
            Mark::Text(text) => self.add_text(text),
        }
    }

    /// Rectangles are on whole pixels, and at least one wide and high.
    fn add_rectangle(&mut self, area: &Area, color: Color) {
        let [left, top, right, bottom] =
            [area.left, area.top, area.right, area.bottom].map(|edge| (edge * self.scale).round());
        self.list.push(Shape {
            outline: Outline::Rectangle,
            color,
            bounds: Area::new(left, top, right.max(left + 1.0), bottom.max(top + 1.0)),
        });
    }

    fn add_polygons(&mut self, polygons: Vec<Vec<Vector>>, color: Color) {
        let corners = polygons.iter().flatten();
        let corners: Vec<_> = corners.map(|it| point(it.x.into(), it.y.into())).collect();
        self.list.push(Shape {
            outline: Outline::Polygons(polygons),
            color,
            bounds: Area::of(&corners),
        });
    }

    fn pixels(&self, points: &[Point]) -> Vec<Vector> {
        let places = points.iter().map(|it| self.reach.nearest(*it) * self.scale);
        let places = places.filter(|place| !(place.x + place.y).is_nan());
        places
            .map(|it| Vector::new(it.x as f32, it.y as f32))
            .collect()
    }

    /// The corners of a polygon that is less than a twentieth of a pixel from a circle.
    fn circle(&self, centre: Point, radius: f64) -> Vec<Vector> {
        let radius = radius.max(1.0 / self.scale).min(self.reach.width());
        let corners = (10.0 * (radius * self.scale).sqrt()).ceil();
        let corner = |number: usize| {
            let (sine, cosine) = libm::sincos(TAU * number as f64 / corners);
            centre + point(cosine, sine) * radius
        };
        self.pixels(&(0..corners as usize).map(corner).collect::<Vec<_>>())
    }

    /// The outline of a line that is at least one pixel wide.
    fn stroked(&self, points: &[Point], width: f64) -> Vec<Vec<Vector>> {
        let line: Vec<_> = through(&self.pixels(points)).collect();
        let width = width.min(self.reach.width()) * self.scale;
        let mut stroke = Stroke::new(width.max(1.0) as f32);
        // With such corners and the default ends, the outline has no curves.
        stroke.join(Join::Bevel);
        let mut outline = Vec::new();
        zeno::apply(&line, stroke, None, &mut outline);
        let mut polygons: Vec<Vec<Vector>> = Vec::new();
        for command in outline {
            match (command, polygons.last_mut()) {
                (Command::MoveTo(start), _) => polygons.push(vec![start]),
                (Command::LineTo(corner), Some(polygon)) => polygon.push(corner),
                _ => {}
            }
        }
        polygons
    }

    fn add_text(&mut self, Text { text, at, face }: &Text) {
        let area = face.area(text, *at);
        if !self.reach.overlaps(&area) {
            return;
        }
        let size = face.size * self.scale;
        let face = Face { size, ..*face };
        // On a baseline between two rows, the flat ends of glyphs are sharp.
        let baseline = (area.top * self.scale + size * ASCENT).round();
        for placed in face.glyphs(text) {
            let left = ((area.left * self.scale + placed.origin.x) * SUBPIXELS).round() / SUBPIXELS;
            let baseline = baseline + placed.origin.y.round();
            let pixel = left.floor();
            let key = GlyphKey {
                form: placed.form.key(),
                subpixel: ((left - pixel) * SUBPIXELS) as u8,
            };
            let glyph = self.glyphs.entry(key);
            let Some(Glyph { bounds, coverage }) =
                glyph.or_insert_with(|| Glyph::of(placed.form, left - pixel))
            else {
                continue;
            };
            self.list.push(Shape {
                outline: Outline::Glyph(Rc::clone(coverage)),
                color: face.color,
                bounds: Area::new(
                    bounds.left + pixel,
                    bounds.top + baseline,
                    bounds.right + pixel,
                    bounds.bottom + baseline,
                ),
            });
        }
    }
}

impl Glyph {
    /// Rasterises a glyph that starts a part of a pixel further right.
    fn of(form: Form, shift: f64) -> Option<Self> {
        let vector = |place: Point| Vector::new(place.x as f32, place.y as f32);
        let command = |segment| match segment {
            Segment::Move(to) => Command::MoveTo(vector(to)),
            Segment::Line(to) => Command::LineTo(vector(to)),
            Segment::Curve(points) => {
                let [first, second, to] = points.map(vector);
                Command::CurveTo(first, second, to)
            }
        };
        let outline = form.outline(point(shift, 0.0));
        let path: Vec<Command> = outline.into_iter().map(command).collect();
        let (coverage, at) = Mask::new(&path).render();
        let [left, top] = [at.left, at.top].map(f64::from);
        let [width, height] = [at.width, at.height].map(f64::from);
        (!coverage.is_empty()).then(|| Self {
            bounds: Area::new(left, top, left + width, top + height),
            coverage: coverage.into(),
        })
    }
}
