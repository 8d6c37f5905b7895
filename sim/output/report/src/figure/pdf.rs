//! Writes a scene as a PDF page. Glyphs become outlines: the figure needs no font, and looks the
//! same everywhere.

use std::collections::BTreeSet;
use std::io::Write;
use std::iter::once;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use itertools::Itertools;
use pdf_writer::writers::ExtGraphicsState;
use pdf_writer::{Content, Filter, Name, Pdf, Rect, Ref, TextStr};

use crate::font::{MIDDLE, Segment};
use crate::geometry::{Area, Point, point};
use crate::scene::{Mark, Scene, Text};
use crate::style::{self, Color};

/// The distance of the control points of a quarter of a circle, relative to its radius.
const QUARTER: f64 = 0.5523;

/// The file, with `scale` of its units for each point of the scene.
pub(super) fn write(scene: &Scene, scale: f64) -> Vec<u8> {
    let [width, height] = [scene.width, scene.height].map(|length| (length * scale) as f32);
    let mut page = Page {
        content: Content::new(),
        opacities: BTreeSet::new(),
    };
    // The units and the direction of the chart.
    page.content
        .transform([scale as f32, 0.0, 0.0, -scale as f32, 0.0, height]);
    // As in SVG: sharper corners are cut off.
    page.content.set_miter_limit(4.0);
    let paper = Area::new(0.0, 0.0, scene.width, scene.height);
    page.draw(&Mark::Filled(paper, style::PAPER));
    for mark in &scene.marks {
        page.draw(mark);
    }
    page.finish(Rect::new(0.0, 0.0, width, height), &scene.title)
}

/// The page while it is drawn.
struct Page {
    content: Content,
    /// The opacities in use, in thousandths.
    opacities: BTreeSet<u32>,
}

impl Page {
    fn draw(&mut self, mark: &Mark) {
        match mark {
            Mark::Filled(area, color) => {
                // As in the other formats, a rectangle without an area is still a mark.
                let [wide, high] = [area.width(), area.height()].map(|it| it.max(0.5) as f32);
                self.paint(*color)
                    .content
                    .rect(area.left as f32, area.top as f32, wide, high)
                    .fill_nonzero();
            }
            Mark::Disc {
                centre,
                radius,
                color,
            } => {
                let offsets = [(1.0, 0.0), (0.0, 1.0), (-1.0, 0.0), (0.0, -1.0)]
                    .map(|(x, y)| point(x, y) * *radius);
                let quarters = offsets.into_iter().circular_tuple_windows().map(
                    |(from, to): (Point, Point)| {
                        let curve = [from + to * QUARTER, to + from * QUARTER, to];
                        Segment::Curve(curve.map(|offset| *centre + offset))
                    },
                );
                let start = Segment::Move(*centre + offsets[0]);
                self.paint(*color)
                    .fill(once(start).chain(quarters).collect());
            }
            Mark::Line { points, .. } | Mark::Polygon(points, _) if points.is_empty() => {}
            Mark::Line {
                points,
                width,
                color,
            } => {
                self.content.set_line_width(*width as f32);
                self.paint(*color).follow(points).stroke();
            }
            Mark::Polygon(corners, color) => {
                self.paint(*color)
                    .follow(corners)
                    .close_path()
                    .fill_nonzero();
            }
            Mark::Text(Text { text, at, face }) => {
                let start = point(face.area(text, *at).left, at.y + face.size * MIDDLE);
                let glyphs = face.glyphs(text).into_iter();
                let outlines = glyphs.flat_map(|glyph| glyph.form.outline(start + glyph.origin));
                self.paint(face.color).fill(outlines.collect());
            }
        }
    }

    /// Sets colour and opacity.
    fn paint(&mut self, color: Color) -> &mut Self {
        let [red, green, blue] =
            [color.0, color.1, color.2].map(|channel| f32::from(channel) / 255.0);
        let opacity = (color.3 * 1e3).round() as u32;
        self.opacities.insert(opacity);
        self.content
            .set_parameters(Name(opacity_name(opacity).as_bytes()));
        self.content
            .set_fill_rgb(red, green, blue)
            .set_stroke_rgb(red, green, blue);
        self
    }

    /// Adds the path through some points.
    fn follow(&mut self, points: &[Point]) -> &mut Content {
        for (position, place) in points.iter().enumerate() {
            let go = if position == 0 {
                Content::move_to
            } else {
                Content::line_to
            };
            go(&mut self.content, place.x as f32, place.y as f32);
        }
        &mut self.content
    }

    /// Fills what an outline encloses.
    fn fill(&mut self, outline: Vec<Segment>) {
        if outline.is_empty() {
            return;
        }
        for segment in outline {
            match segment {
                Segment::Move(to) => self.content.move_to(to.x as f32, to.y as f32),
                Segment::Line(to) => self.content.line_to(to.x as f32, to.y as f32),
                Segment::Curve(points) => {
                    let [first, second, to] = points.map(|it| (it.x as f32, it.y as f32));
                    self.content
                        .cubic_to(first.0, first.1, second.0, second.1, to.0, to.1)
                }
            };
        }
        self.content.fill_nonzero();
    }

    /// The PDF file with this page alone.
    fn finish(self, area: Rect, title: &str) -> Vec<u8> {
        let [catalog, pages, page, content, about] = [1, 2, 3, 4, 5].map(Ref::new);
        let mut pdf = Pdf::new();
        pdf.catalog(catalog).pages(pages);
        pdf.document_info(about).title(TextStr(title));
        pdf.pages(pages).kids([page]).count(1);
        // Each writer ends its part of the file when it is dropped.
        {
            let mut written = pdf.page(page);
            let mut resources = written
                .parent(pages)
                .media_box(area)
                .contents(content)
                .resources();
            let mut states = resources.ext_g_states();
            for opacity in self.opacities {
                let state = states.insert(Name(opacity_name(opacity).as_bytes()));
                let share = opacity as f32 / 1e3;
                state
                    .start::<ExtGraphicsState<'_>>()
                    .non_stroking_alpha(share)
                    .stroking_alpha(share);
            }
        }
        let mut compressed = ZlibEncoder::new(Vec::new(), Compression::default());
        let done = compressed
            .write_all(&self.content.finish())
            .and_then(|()| compressed.finish());
        let data = done.expect("writing to memory succeeds");
        pdf.stream(content, &data).filter(Filter::FlateDecode);
        pdf.finish()
    }
}

fn opacity_name(thousandths: u32) -> String {
    format!("opacity{thousandths}")
}
