//! The text around every chart: a title with the result, which run it is, how to read the chart,
//! and notes below it.

use huddle_record::Summary;

use crate::font::Face;
use crate::scene::Scene;
use crate::style::{self, NOTE};
use crate::wording::counted;

/// The face of the lines below the title.
pub const SUBTITLE: Face = Face::new(12.5).color(style::MUTED);
/// The width between the margins.
const WIDTH: f64 = style::RIGHT - style::MARGIN;

/// Starts a scene. `title` is the result, `which` says which runs these are, and `reading` how to
/// read the chart.
pub fn begin(title: &str, which: &str, reading: &str) -> Scene {
    let mut scene = Scene {
        title: title.to_owned(),
        width: style::WIDTH,
        height: 10.0,
        ..Scene::default()
    };
    let faces = [19.0, 17.0, 15.0].map(|size| Face::new(size).bold());
    let face = faces
        .into_iter()
        .find(|face| face.width(title) <= WIDTH)
        .unwrap_or(faces[2]);
    for line in &face.wrap(title, WIDTH, 2) {
        scene.text_row(line, face);
    }
    scene.text_row(which, SUBTITLE);
    scene.text_row(reading, SUBTITLE);
    scene.heading = scene.row(10.0).top;
    scene
}

/// Does the same for a chart of one run, and warns of limits that the run reached.
pub fn begin_run(summary: &Summary, title: &str, reading: &str) -> Scene {
    let which = [
        SUBTITLE.shorten(&summary.scenario, 250.0),
        SUBTITLE.shorten(&summary.strategy_in_words(), 240.0),
        format!("seed {}", summary.seed),
        format!("{} runtime", SUBTITLE.shorten(&summary.runtime, 70.0)),
        format!(
            "{}, {}",
            counted(summary.nodes, "node"),
            counted(summary.edges, "edge")
        ),
        counted(summary.request().request_nodes, "request node"),
    ];
    let mut scene = begin(title, &which.join(" · "), reading);
    for limit in summary.request().limits_reached() {
        scene.text_row(&format!("{limit}."), SUBTITLE.color(style::VERMILLION));
    }
    scene
}

/// Completes a scene with notes.
pub fn end(mut scene: Scene, notes: impl IntoIterator<Item = impl AsRef<str>>) -> Scene {
    scene.row(6.0);
    for note in notes {
        for line in &NOTE.wrap(note.as_ref(), WIDTH, usize::MAX) {
            scene.text_row(line, NOTE);
        }
    }
    scene.row(10.0);
    scene
}

#[cfg(test)]
mod tests {
    use crate::tests::example;

    #[test]
    fn the_kind_of_auction_is_only_named_for_strategies_that_follow_it() {
        let mut summary = example::recording(2, example::path(2), 1).summary;
        assert_eq!(summary.strategy_in_words(), "coalition, english auction");
        summary.strategy = "contract_net".to_owned();
        assert_eq!(summary.strategy_in_words(), "contract_net");
    }
}
