//! A scene: a picture as a list of marks, with coordinates in points and y downwards. Charts
//! compose it from the top down, and `paint` paints it.

use crate::font::{self, Face};
use crate::geometry::{Area, Point};
use crate::style::{self, Color};

/// A line of text.
#[derive(Clone, PartialEq, Debug)]
pub struct Text {
    /// What is written; free of control characters.
    pub text: String,
    /// Where its anchor is, at half the height of capitals.
    pub at: Point,
    /// How it is written.
    pub face: Face,
}

/// One mark.
#[derive(Clone, PartialEq, Debug)]
#[allow(missing_docs, reason = "the fields need no explanation")]
pub enum Mark {
    /// A filled rectangle.
    Filled(Area, Color),
    /// A line of this width through the points.
    Line {
        points: Vec<Point>,
        width: f64,
        color: Color,
    },
    /// A filled polygon.
    Polygon(Vec<Point>, Color),
    /// A filled circle.
    Disc {
        centre: Point,
        radius: f64,
        color: Color,
    },
    /// A line of text.
    Text(Text),
}

/// A picture as a list of marks.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Scene {
    /// The result in one sentence, also for screen readers.
    pub title: String,
    /// In points.
    pub width: f64,
    /// Its height so far: it grows with each row, and with each text below the rows.
    pub height: f64,
    /// Where title and subtitles end, which figures for papers leave out.
    pub heading: f64,
    /// The marks, later ones over earlier ones.
    pub marks: Vec<Mark>,
}

impl Scene {
    /// The empty space at the left and right edge. A scene that is narrower than usual is a figure
    /// in a paper, whose page has margins of its own.
    pub fn margin(&self) -> f64 {
        if self.width < style::WIDTH {
            2.0
        } else {
            style::MARGIN
        }
    }

    /// The width between the margins.
    pub fn inner_width(&self) -> f64 {
        self.width - 2.0 * self.margin()
    }

    /// The width of each of several panels side by side.
    pub fn column_width(&self, columns: usize) -> f64 {
        (self.inner_width() + style::GAP) / columns as f64 - style::GAP
    }

    /// Adds an empty row between the margins, and returns its area.
    pub fn row(&mut self, height: f64) -> Area {
        let top = self.height.ceil();
        self.height = top + height;
        let margin = self.margin();
        Area::new(margin, top, self.width - margin, self.height)
    }

    /// Adds rows with a cell for each item, in which `draw` draws it. It may write below its cell.
    pub fn grid<T>(
        &mut self,
        items: &[T],
        columns: usize,
        height: f64,
        mut draw: impl FnMut(&mut Self, &T, Area),
    ) {
        let width = self.column_width(columns);
        for items in items.chunks(columns) {
            let row = self.row(height);
            for (column, item) in items.iter().enumerate() {
                let left = row.left + column as f64 * (width + style::GAP);
                draw(
                    self,
                    item,
                    Area {
                        left,
                        right: left + width,
                        ..row
                    },
                );
            }
            self.height += 8.0;
        }
    }

    /// Fills a rectangle.
    pub fn fill(&mut self, area: Area, color: Color) {
        self.marks.push(Mark::Filled(area, color));
    }

    /// Draws a line through points.
    pub fn line(&mut self, points: impl Into<Vec<Point>>, width: f64, color: Color) {
        self.marks.push(Mark::Line {
            points: points.into(),
            width,
            color,
        });
    }

    /// Draws a straight line of dashes of this length.
    pub fn dashes(&mut self, [from, to]: [Point; 2], dash: f64, width: f64, color: Color) {
        let length = (to - from).length();
        let pitch = dash + 3.0;
        for start in
            (0..(length / pitch).ceil().min(5_000.0) as usize).map(|dash| dash as f64 * pitch)
        {
            self.line(
                [start, length.min(start + dash)].map(|along| from.towards(to, along)),
                width,
                color,
            );
        }
    }

    /// Draws a filled circle.
    pub fn disc(&mut self, centre: Point, radius: f64, color: Color) {
        self.marks.push(Mark::Disc {
            centre,
            radius,
            color,
        });
    }

    /// Draws a filled polygon.
    pub fn polygon(&mut self, corners: impl IntoIterator<Item = Point>, color: Color) {
        self.marks
            .push(Mark::Polygon(corners.into_iter().collect(), color));
    }

    /// Writes a text; control characters in it are replaced.
    pub fn text(&mut self, text: &str, at: Point, face: Face) {
        let text = font::clean(text);
        if !text.is_empty() {
            self.height = self.height.max(at.y + face.size * 0.7);
            self.marks.push(Mark::Text(Text { text, at, face }));
        }
    }

    /// Adds a row with a text.
    pub fn text_row(&mut self, text: &str, face: Face) {
        let row = self.row(face.size * 1.5);
        self.text(
            &face.cut(text, row.width()),
            Point {
                x: row.left,
                ..row.centre()
            },
            face,
        );
    }

    /// The texts in painting order.
    pub fn texts(&self) -> impl Iterator<Item = &Text> {
        self.marks.iter().filter_map(|mark| match mark {
            Mark::Text(text) => Some(text),
            _ => None,
        })
    }
}
