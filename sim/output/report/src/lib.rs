//! Charts and pages of recorded runs, drawn only from a [`Recording`](huddle_record::Recording).
//!
//! ```text
//! Recording ──▶ charts: those of its facets ──▶ Scene ──▶ paint ──▶ SVG, PNG ──▶ figure ──▶ PDF
//!          ──▶ page: the data and scripts of its facets, in one frame ──▶ `report.html`
//! ```
//!
//! The charts of a single run belong to the facets ([`huddle_facets`]). [`study`] has the charts over
//! many runs, which are drawn from counts. All are made of the pieces in [`huddle_chart`].
#![forbid(unsafe_code)]

pub mod charts;
pub mod figure;
pub mod page;
pub mod study;

mod chart;
#[cfg(test)]
mod tests;

use huddle_chart::{axis, heading, legend, plot, shape, wording};
use huddle_paint::{font, geometry, paint, scene, style};
