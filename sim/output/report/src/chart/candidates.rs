//! The charts of the candidates that the solver `exhaustive` lists: `candidates`, a grid of
//! stitched graphs with their verdicts, and `layers`, the request graph above the container graph
//! with the stitches of the best candidate.
//!
//! In the grid, the container nodes are at the same places in each graph, and request nodes are
//! beside their holders.

use std::collections::{BTreeMap, BTreeSet};

use huddle_record::GraphRecord;
use huddle_results::experiment::{CandidateSummary, CandidatesSummary, StudySummary};
use itertools::Itertools;
use plotters::style::Color as _;

use crate::font::Face;
use crate::geometry::{Area, point};
use crate::heading;
use crate::scene::Scene;
use crate::style::{self, HEADING};
use crate::wording::{amount, count, counted, credits};
use huddle_facets::views::chart::stitching::container::{Drawing, Format};
use huddle_facets::views::chart::stitching::traffic::Traffic;
use huddle_facets::views::chart::stitching::{self, Stitches, request};

const COLUMNS: usize = 3;
/// Height of the lines of text above a graph.
const VERDICT_HEIGHT: f64 = 52.0;
/// The size of a graph in the grid.
const FORMAT: Format = Format {
    whole: 60,
    excerpt: 40,
    neighbours: 3,
    size: point(176.0, 122.0),
    longest_edge: 76.0,
    stretch: 2.0,
    node_scale: 0.6,
};
/// Half the side of a request node in the grid.
const SQUARE: f64 = 4.0;
/// The face of its name.
const REQUEST_NAME: Face = Face::new(10.0).bold();
/// The seed of layouts, fixed so that a graph looks the same in every comparison.
const LAYOUT_SEED: u64 = 0;

/// The grid; `None` without candidates.
pub fn compose(summary: &StudySummary, graph: &GraphRecord) -> Option<Scene> {
    let candidates = listed(summary)?;
    let reading = "Each graph is a candidate: every request node stitched to a container node of \
                   a fitting type. Squares: request nodes.";
    let mut scene = heading::begin(&title(candidates), &which(summary), reading);
    let shown: Vec<_> = candidates
        .shown
        .iter()
        .map(|one| (one, Stitches::of(graph, &one.stitching)))
        .collect();
    let holders = shown
        .iter()
        .flat_map(|(_, stitches)| stitches.holders())
        .collect();
    let drawing = Drawing::new(graph, &holders, &FORMAT, LAYOUT_SEED);
    // Space for names above and below, and more for each request node beyond two on one node.
    let most_held = shown
        .iter()
        .flat_map(|(_, stitches)| stitches.0.iter().flatten().counts().into_values())
        .max();
    let padding = 16.0 + 9.0 * most_held.unwrap_or(0).clamp(2, 8) as f64;
    let height = VERDICT_HEIGHT + drawing.height + 2.0 * padding + 12.0;
    scene.grid(
        &shown,
        COLUMNS,
        height,
        |scene, (candidate, stitches), cell| {
            let Area {
                left,
                top,
                right,
                bottom,
            } = cell;
            let frame = [
                (left, top),
                (right, top),
                (right, bottom),
                (left, bottom),
                (left, top),
            ];
            scene.line(frame.map(|(x, y)| point(x, y)), 0.5, style::GRID);
            write_verdict(scene, cell, candidate);
            let area = Area {
                top: top + VERDICT_HEIGHT,
                ..cell
            };
            draw_stitched(
                scene,
                graph,
                &drawing.stitched(stitches, area, padding),
                stitches,
                area,
            );
        },
    );
    drawing.draw_legend(&mut scene, &Traffic::default());
    let excerpt = (drawing.nodes.len() < graph.container.len()).then(|| {
        let drawn = count(drawing.nodes.len());
        let all = counted(graph.container.len(), "container node");
        format!(
            "An excerpt of {drawn} of {all}: the holders in the candidates shown, and some of \
             their neighbours."
        )
    });
    Some(heading::end(
        scene,
        notes(candidates).into_iter().chain(excerpt),
    ))
}

/// The layers of the best candidate, or, if none is valid, of the one with the highest welfare;
/// `None` without candidates.
pub fn layers(summary: &StudySummary, graph: &GraphRecord) -> Option<Scene> {
    let candidates = listed(summary)?;
    let best = &candidates.shown[0];
    let stitches = Stitches::of(graph, &best.stitching);
    let on = counted(stitches.holders().len(), "container node");
    let worth = credits(best.welfare);
    let title = match (
        best.passes(),
        best.is_valid(),
        counted(best.violations.len(), "rule"),
    ) {
        (true, ..) if candidates.all == 1 => {
            format!("The only candidate stitches to {on} and is worth {worth}")
        }
        (true, ..) => format!(
            "The best of {} stitches to {on} and is worth {worth}",
            judged(candidates)
        ),
        (_, true, _) => {
            format!("No candidate passes the validators; the best valid one is worth {worth}")
        }
        (.., broken) => {
            format!("No candidate is valid; the one with the highest welfare violates {broken}")
        }
    };
    let reading = "Request nodes above, the container graph below; dotted lines are stitches.";
    let mut scene = heading::begin(&title, &which(summary), reading);
    let mut notes = stitching::draw(
        &mut scene,
        graph,
        &stitches,
        &Traffic::default(),
        LAYOUT_SEED,
        (&BTreeSet::new(), &BTreeSet::new()),
    );
    notes.push(format!("The candidate is {}.", verdict(best)));
    Some(heading::end(scene, notes.into_iter().chain(failures(best))))
}

/// The candidates, if any are shown.
fn listed(summary: &StudySummary) -> Option<&CandidatesSummary> {
    summary
        .problem
        .as_ref()?
        .candidates
        .as_ref()
        .filter(|candidates| !candidates.shown.is_empty())
}

fn which(summary: &StudySummary) -> String {
    let nodes = counted(summary.about.nodes, "node");
    let edges = counted(summary.about.edges, "edge");
    format!(
        "{} · exhaustive · {nodes}, {edges}",
        heading::SUBTITLE.shorten(&summary.name, 350.0)
    )
}

/// The candidates that were judged: `24 candidates`, `the first 10 of 24 candidates`.
fn judged(candidates: &CandidatesSummary) -> String {
    match candidates.judged {
        all if all == candidates.all => counted(all, "candidate"),
        judged => format!(
            "the first {} of {} candidates",
            count(judged),
            count(candidates.all)
        ),
    }
}

/// The number of valid candidates and the best welfare, in one sentence.
fn title(candidates: &CandidatesSummary) -> String {
    let judged = judged(candidates);
    let valid = match (candidates.valid, candidates.all) {
        (0, 1) => return "The only candidate is not valid".to_owned(),
        (0, _) => return format!("None of {judged} is valid"),
        (_, 1) => "The only candidate is valid".to_owned(),
        (1, _) => format!("1 of {judged} is valid"),
        (valid, all) if valid == all => format!("All {judged} are valid"),
        (valid, _) => format!("{} of {judged} are valid", count(valid)),
    };
    let has_validators = candidates
        .shown
        .iter()
        .any(|candidate| !candidate.validators.is_empty());
    let passing = match candidates.passing {
        passing if !has_validators || passing == candidates.valid => String::new(),
        0 => ", none passes the validators".to_owned(),
        passing => format!(", {} pass the validators", count(passing)),
    };
    let these = if candidates.judged < candidates.all {
        " of these"
    } else {
        ""
    };
    match candidates
        .shown
        .iter()
        .find(|candidate| candidate.is_valid())
    {
        Some(best) => format!(
            "{valid}{passing}; the best{these} is worth {}",
            credits(best.welfare)
        ),
        None => format!("{valid}{passing}"),
    }
}

/// The verdict on a candidate in a few words.
fn verdict(candidate: &CandidateSummary) -> String {
    let what = match (candidate.is_valid(), candidate.passes()) {
        (true, true) => "valid",
        (true, false) => "valid, but fails a validator",
        (false, _) => "invalid",
    };
    format!("{what}, welfare {}", amount(candidate.welfare))
}

/// A sentence for each violation, and for each validator that fails.
fn failures(candidate: &CandidateSummary) -> Vec<String> {
    let broken = candidate.violations.iter().map(|one| {
        format!(
            "{} on {}: {}",
            one.condition,
            one.nodes.join(", "),
            one.message
        )
    });
    let failed = candidate
        .validators
        .iter()
        .filter(|validator| !validator.ok);
    broken
        .chain(failed.map(|validator| format!("{}: {}", validator.name, validator.message)))
        .collect()
}

/// Writes the verdict above a graph: a sign, a few words, and the first failure.
fn write_verdict(scene: &mut Scene, cell: Area, candidate: &CandidateSummary) {
    let (sign, color) = if candidate.passes() {
        ("✓", style::DARK_GREEN)
    } else {
        ("✗", style::VERMILLION)
    };
    let at = point(cell.left + 8.0, cell.top + 13.0);
    scene.text(sign, at, HEADING.color(color));
    scene.text(
        &HEADING.cut(&verdict(candidate), cell.width() - 30.0),
        at + point(15.0, 0.0),
        HEADING,
    );
    let explanation = match failures(candidate).as_slice() {
        [] => return,
        [only] => only.clone(),
        [first, more @ ..] => format!("{first} (and {} more)", more.len()),
    };
    let face = Face::new(10.0).color(style::MUTED);
    for (line, down) in face
        .wrap(&explanation, cell.width() - 16.0, 2)
        .iter()
        .zip([16.0, 29.0])
    {
        scene.text(line, at + point(0.0, down), face);
    }
}

/// Draws a graph of the grid. A request node is a label of its holder: a square on the side of the
/// holder, and its name.
fn draw_stitched(
    scene: &mut Scene,
    graph: &GraphRecord,
    drawing: &Drawing<'_>,
    stitches: &Stitches,
    area: Area,
) {
    let mut labels = drawing.labels(area);
    let mut placed = BTreeMap::new();
    let names: Vec<&String> = graph.request.iter().map(|node| &node.name).collect();
    for (request, holder) in stitches.0.iter().enumerate() {
        let Some(holder) = holder
            .first()
            .copied()
            .and_then(|holder| drawing.node(holder))
        else {
            continue;
        };
        let name = REQUEST_NAME.shorten_among(names[request], &names, 80.0);
        let size = point(REQUEST_NAME.width(&name) + 2.0 * SQUARE + 6.0, 13.0);
        let Some(label) = labels.find(holder.at, holder.radius + 11.0, size, true) else {
            continue;
        };
        let is_left = label.area.centre().x < holder.at.x - 1.0;
        let square = point(
            if is_left {
                label.area.right - SQUARE
            } else {
                label.area.left + SQUARE
            },
            label.area.centre().y,
        );
        labels.taken.push(label.area);
        labels.stitches.push([holder.at, square]);
        placed.insert(request as u32, (square, holder, name, is_left));
    }
    drawing.draw_edges(scene);
    for (from, to) in graph
        .request_edges
        .iter()
        .filter_map(|(from, to)| placed.get(from).zip(placed.get(to)))
    {
        scene.line([from.0, to.0], 1.2, style::VERMILLION.mix(0.35));
    }
    for (square, holder, ..) in placed.values() {
        request::draw_dots(scene, &[*square, holder.at], holder.radius + 2.0);
    }
    drawing.draw_nodes(scene);
    for (square, _, name, is_left) in placed.into_values() {
        let (face, side) = if is_left {
            (REQUEST_NAME.right_aligned(), -1.0)
        } else {
            (REQUEST_NAME, 1.0)
        };
        let at = square + point(side * (SQUARE + 4.0), 0.0);
        scene.fill(face.area(&name, at).grown(0.5), style::PAPER.mix(0.8));
        scene.fill(Area::around(square, SQUARE), style::VERMILLION);
        scene.text(&name, at, face);
    }
    drawing.write_names_of_holders(scene, &mut labels);
    drawing.write_other_names(scene, &mut labels);
}

fn notes(candidates: &CandidatesSummary) -> Vec<String> {
    let mut notes = Vec::new();
    let shown = candidates.shown.len();
    let good = candidates
        .shown
        .iter()
        .filter(|candidate| candidate.passes())
        .count();
    if candidates.judged > shown as u64 {
        let kinds = match shown - good {
            _ if good == 0 => "those with the highest welfare".to_owned(),
            0 => "the best".to_owned(),
            others => {
                format!("the best {good} and, of the others, the {others} with the highest welfare")
            }
        };
        let rest = count(candidates.judged - shown as u64);
        notes.push(format!(
            "{} of {} drawn, {kinds}; {rest} left out.",
            count(shown),
            judged(candidates)
        ));
    }
    if candidates.judged < candidates.all {
        let first = count(candidates.judged);
        notes.push(format!(
            "Only the first {first} candidates were judged; the solver `exact` finds the best of \
             all."
        ));
    }
    notes
}
