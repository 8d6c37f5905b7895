//! Reads the SVG file of a chart back into marks. `paint` writes only five elements.

use itertools::Itertools;
use plotters::style::Color as _;
use roxmltree::{Document, Node};

use super::FigureError;
use crate::font::{ASCENT, Face, MIDDLE};
use crate::geometry::{Area, Point, point};
use crate::scene::{Mark, Scene, Text};
use crate::style::{self, Color};

/// No chart is more than this many times as high as it is wide.
const MAX_ASPECT: f64 = 100.0;

/// No chart has larger text, in the units of its file.
const MAX_FONT_SIZE: f64 = 100.0;

/// The scene of a chart, in the units of its file.
pub(super) fn read(svg: &str) -> Result<Scene, FigureError> {
    let document = Document::parse(svg)?;
    let root = document.root_element();
    let heading = number(root, "data-heading")?;
    let size = root
        .attribute("viewBox")
        .and_then(|view| pair(view.strip_prefix("0 0 ")?, ' '));
    let (width, height) = size
        .filter(|(wide, high)| *wide > 0.0 && *high > heading.max(0.0))
        .filter(|(wide, high)| wide.is_finite() && high / wide <= MAX_ASPECT)
        .ok_or_else(|| FigureError::Foreign("it has no size".to_owned()))?;
    let mut scene = Scene {
        width,
        height,
        heading: heading.max(0.0),
        ..Scene::default()
    };
    for element in root.children().filter(Node::is_element) {
        if element.has_tag_name("title") {
            scene.title = element.text().unwrap_or_default().to_owned();
        } else {
            scene.marks.push(mark(element)?);
        }
    }
    Ok(scene)
}

fn mark(element: Node<'_, '_>) -> Result<Mark, FigureError> {
    let get = |attribute| number(element, attribute);
    Ok(match element.tag_name().name() {
        "rect" => {
            let [left, top] = [get("x")?, get("y")?];
            let area = Area::new(left, top, left + get("width")?, top + get("height")?);
            Mark::Filled(area, color(element, "fill")?)
        }
        "circle" => Mark::Disc {
            centre: point(get("cx")?, get("cy")?),
            radius: get("r")?,
            color: color(element, "fill")?,
        },
        "polyline" => Mark::Line {
            points: points(element)?,
            width: get("stroke-width")?,
            color: color(element, "stroke")?,
        },
        "polygon" => Mark::Polygon(points(element)?, color(element, "fill")?),
        "text" => {
            let face = Face {
                size: get("font-size")?,
                is_bold: element.attribute("font-weight") == Some("bold"),
                color: color(element, "fill")?,
                anchor: match element.attribute("text-anchor") {
                    Some("middle") => 0.5,
                    Some("end") => 1.0,
                    _ => 0.0,
                },
            };
            if !(0.0..=MAX_FONT_SIZE).contains(&face.size) {
                return Err(FigureError::Foreign("a font is out of size".to_owned()));
            }
            Mark::Text(Text {
                text: element.text().unwrap_or_default().trim().to_owned(),
                at: point(get("x")?, get("y")? + face.size * (ASCENT - MIDDLE)),
                face,
            })
        }
        other => return Err(FigureError::Foreign(format!("<{other}> is unknown"))),
    })
}

/// The colour in an attribute, with the opacity of the element.
fn color(element: Node<'_, '_>, attribute: &str) -> Result<Color, FigureError> {
    let hex = element
        .attribute(attribute)
        .and_then(|color| u32::from_str_radix(color.strip_prefix('#')?, 16).ok())
        .ok_or_else(|| FigureError::Foreign(format!("`{attribute}` is no colour")))?;
    Ok(style::rgb(hex).mix(number(element, "opacity")?.clamp(0.0, 1.0)))
}

fn points(element: Node<'_, '_>) -> Result<Vec<Point>, FigureError> {
    let places = element.attribute("points").unwrap_or_default();
    let places = places.split_whitespace().map(|place| pair(place, ','));
    let places: Option<_> = places
        .map(|place| place.map(|(x, y)| point(x, y)))
        .collect();
    places.ok_or_else(|| FigureError::Foreign("a point is not two numbers".to_owned()))
}

/// The number in an attribute.
fn number(element: Node<'_, '_>, attribute: &str) -> Result<f64, FigureError> {
    let found = element
        .attribute(attribute)
        .and_then(|text| text.parse::<f64>().ok());
    let missing = || {
        FigureError::Foreign(format!(
            "<{}> has no number `{attribute}`",
            element.tag_name().name()
        ))
    };
    found.filter(|found| found.is_finite()).ok_or_else(missing)
}

/// Two numbers with a sign between them.
fn pair(text: &str, between: char) -> Option<(f64, f64)> {
    text.split(between)
        .map(|number| number.parse().ok())
        .collect_tuple()
        .and_then(|(x, y)| Option::zip(x, y))
}
