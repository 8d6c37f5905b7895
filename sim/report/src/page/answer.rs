//! A page with the answer to a question about a cluster: how full its nodes are before and after,
//! and which pods matter.

use serde::Serialize;

use super::{Sheet, composed};
use crate::style;

const SHEET: Sheet<'_> = Sheet {
    title: "Huddle answer",
    body: include_str!("answer.html"),
    style: include_str!("answer.css"),
    script: include_str!("answer.js"),
    modules: &[],
};

/// The number of colours from empty to full.
const STEPS: usize = 21;

#[derive(Serialize)]
struct Data<'a, A, M> {
    answer: &'a A,
    maps: &'a [[M; 2]],
    changes: &'a [String],
    notes: &'a [String],
    colors: Vec<String>,
}

/// The page as an HTML document. `maps` has the nodes before and after each case, `changes` say
/// what differs from an earlier answer, and `notes` how sure this one is.
pub fn html(
    answer: &impl Serialize,
    maps: &[[impl Serialize; 2]],
    changes: &[String],
    notes: &[String],
) -> String {
    let colors = style::sequential_steps(STEPS).map(style::css).collect();
    composed(
        &SHEET,
        &Data {
            answer,
            maps,
            changes,
            notes,
            colors,
        },
        "",
    )
}
