//! Glyphs and their outlines: what PNG and PDF files show of a text.

use std::ptr;

use harfrust::font::glyph::outline::{DrawMemory, DrawOptions, PathSink};
use harfrust::{Font, GlyphId};

use crate::geometry::{Point, point};

/// A glyph of a text, in points.
#[derive(Clone, Copy)]
pub struct Glyph {
    /// What it looks like.
    pub form: Form,
    /// Where it is drawn, from the left end of the baseline.
    pub origin: Point,
    /// How much it adds to the width of the text.
    pub(super) advance: f64,
    /// The byte of its run at which its first character starts.
    pub(super) cluster: usize,
}

impl Glyph {
    /// The same in a text that is larger by a factor.
    pub(super) fn scaled(mut self, factor: f64) -> Self {
        self.form.scale *= factor;
        self.origin = self.origin * factor;
        self.advance *= factor;
        self
    }
}

/// A glyph of a font at a size, wherever it is drawn.
#[derive(Clone, Copy)]
pub struct Form {
    pub(super) font: &'static Font,
    pub(super) id: GlyphId,
    /// Points for each unit of the font.
    pub(super) scale: f64,
}

impl Form {
    /// Equal for equal forms, so that a painter can keep what it has made of one.
    pub fn key(self) -> FormKey {
        FormKey {
            font: ptr::from_ref(self.font).addr(),
            id: self.id,
            scale_bits: self.scale.to_bits(),
        }
    }

    /// Its contours around an origin, to be filled by the non-zero rule. A space has none.
    pub fn outline(self, origin: Point) -> Vec<Segment> {
        let Some(glyph) = self.font.outline_glyphs().get(self.id) else {
            return Vec::new();
        };
        let mut pen = Pen {
            origin,
            scale: self.scale,
            last: origin,
            segments: Vec::new(),
        };
        match glyph.draw(&DrawOptions::new(), DrawMemory::Scratch, &mut pen) {
            Ok(_) => pen.segments,
            // A font of the system may be damaged.
            Err(_) => Vec::new(),
        }
    }
}

/// Identifies a [`Form`].
#[derive(PartialEq, Eq, Hash, Debug)]
pub struct FormKey {
    font: usize,
    id: GlyphId,
    scale_bits: u64,
}

/// A piece of an outline. A contour is closed where the next one starts, and at the end.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Segment {
    /// Starts a contour.
    Move(Point),
    /// A straight line to a point.
    Line(Point),
    /// A cubic Bézier curve: two control points, and its end.
    Curve([Point; 3]),
}

/// Collects an outline. In a font, the y-axis points up.
struct Pen {
    origin: Point,
    scale: f64,
    last: Point,
    segments: Vec<Segment>,
}

impl Pen {
    fn place(&self, x: f32, y: f32) -> Point {
        self.origin + point(x.into(), (-y).into()) * self.scale
    }
}

impl PathSink for Pen {
    fn move_to(&mut self, x: f32, y: f32) {
        self.last = self.place(x, y);
        self.segments.push(Segment::Move(self.last));
    }

    fn line_to(&mut self, x: f32, y: f32) {
        self.last = self.place(x, y);
        self.segments.push(Segment::Line(self.last));
    }

    fn quad_to(&mut self, control_x: f32, control_y: f32, x: f32, y: f32) {
        // PDF has only cubic curves.
        let (control, end) = (self.place(control_x, control_y), self.place(x, y));
        let [first, second] = [self.last, end].map(|it| (it + control * 2.0) * (1.0 / 3.0));
        self.last = end;
        self.segments.push(Segment::Curve([first, second, end]));
    }

    fn curve_to(&mut self, x0: f32, y0: f32, x1: f32, y1: f32, x: f32, y: f32) {
        self.last = self.place(x, y);
        let points = [self.place(x0, y0), self.place(x1, y1), self.last];
        self.segments.push(Segment::Curve(points));
    }

    fn close(&mut self) {}
}
