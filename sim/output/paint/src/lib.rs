//! Pictures as lists of marks, and their SVG and PNG files. This crate knows nothing of runs:
//! `huddle-report` composes the charts.
//!
//! It is a crate of its own so that the development build can optimise it without the much larger
//! code of charts and pages.
//!
//! ```
//! use huddle_paint::{paint, scene::Scene, style};
//!
//! let mut scene = Scene {
//!     width: style::WIDTH,
//!     ..Scene::default()
//! };
//! scene.text_row("All nodes agree", style::HEADING);
//! assert!(paint::svg(&scene).unwrap().contains("All nodes agree"));
//! ```
#![forbid(unsafe_code)]

pub mod font;
pub mod geometry;
pub mod paint;
pub mod scene;
pub mod style;
