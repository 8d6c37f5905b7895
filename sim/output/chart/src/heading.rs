//! The text around every chart: a title with the result, which run it is, how to read the chart,
//! and notes below it.

use crate::font::Face;
use crate::scene::Scene;
use crate::style::{self, Color, NOTE};

/// The face of the lines below the title.
pub const SUBTITLE: Face = Face::new(12.5).color(style::MUTED);

/// Starts a scene. `title` is the result, `which` says which runs these are, and `reading` how to
/// read the chart.
pub fn begin(title: &str, which: &str, reading: &str) -> Scene {
    begin_at(style::WIDTH, title, which, reading)
}

/// The same with another width.
pub fn begin_at(width: f64, title: &str, which: &str, reading: &str) -> Scene {
    let mut scene = titled(width, title, style::INK);
    paragraph(&mut scene, which, SUBTITLE, 1);
    paragraph(&mut scene, reading, SUBTITLE, 1);
    scene.heading = scene.row(10.0).top;
    scene
}

/// Completes a scene with notes.
pub fn end(mut scene: Scene, notes: impl IntoIterator<Item = impl AsRef<str>>) -> Scene {
    scene.row(6.0);
    for note in notes {
        paragraph(&mut scene, note.as_ref(), NOTE, usize::MAX);
    }
    scene.row(10.0);
    scene
}

/// A scene with nothing but its title, in the largest size that fits on one line.
pub fn titled(width: f64, title: &str, color: Color) -> Scene {
    let mut scene = Scene {
        title: title.to_owned(),
        width,
        height: 10.0,
        ..Scene::default()
    };
    let faces = [19.0, 17.0, 15.0].map(|size| Face::new(size).bold().color(color));
    let face = faces
        .into_iter()
        .find(|face| face.width(title) <= scene.inner_width())
        .unwrap_or(faces[2]);
    paragraph(&mut scene, title, face, 3);
    scene
}

/// Adds a text, broken into at most so many lines. A narrow scene gets more, so that as much fits.
pub fn paragraph(scene: &mut Scene, text: &str, face: Face, max_lines: usize) {
    let max_lines = max_lines.saturating_mul((style::WIDTH / scene.width).ceil() as usize);
    for line in face.wrap(text, scene.inner_width(), max_lines) {
        scene.text_row(&line, face);
    }
}
