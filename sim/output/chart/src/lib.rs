//! The pieces of all charts: a [`heading`], then [`plot`]s with two [`axis`] each, a [`legend`], and
//! notes. Graphs get their [`layout`] here, too.
//!
//! A chart is composed once, as a list of marks, and [`huddle_paint`] paints it. Composing cannot
//! fail and does not touch the disk. So tests can check the marks, and [`files`] are written in one
//! place.
#![forbid(unsafe_code)]

pub mod adjacency;
pub mod axis;
pub mod files;
pub mod groups;
pub mod heading;
pub mod layout;
pub mod legend;
pub mod plot;
pub mod shape;
pub mod wording;

pub use files::{Chart, ChartError};

pub use huddle_paint::style;
use huddle_paint::{font, geometry, paint, scene};
