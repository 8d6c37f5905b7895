//! Charts and pages of recorded runs, drawn only from a [`Recording`](huddle_record::Recording).
//!
//! ```text
//! Recording ──▶ chart::{convergence, stability, stitching} ──▶ Scene ──▶ paint ──▶ SVG, PNG
//!                 (pure: where each mark goes)        (list of marks)   (plotters backends)
//!          ──▶ page::html ──▶ `report.html`                                              └──▶ figure ──▶ PDF
//! ```
//!
//! A chart is composed once, as a list of marks, and [`huddle_paint`] paints it with the SVG and
//! the bitmap backend of plotters. Composing cannot fail and does not touch the disk. So tests can
//! check the marks (does any text overlap another?), and files are written in one place.
//!
//! All charts are made of the same pieces: a `heading`, then `plot`s with two `axis` each, a
//! `legend`, and notes. A chart of a single run goes into `chart` and [`charts::Chart`]. [`study`]
//! has the charts over many runs, which are drawn from counts.
#![forbid(unsafe_code)]

pub mod charts;
pub mod figure;
pub mod page;
pub mod study;

mod adjacency;
mod axis;
mod chart;
mod groups;
mod heading;
mod layout;
mod legend;
mod plot;
mod shape;
#[cfg(test)]
mod tests;
mod wording;

use huddle_paint::{font, geometry, paint, scene, style};
