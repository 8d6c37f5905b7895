//! Text for people at a terminal: styles, labelled rows, tables, and lines that fit the screen.
//!
//! Facets write their rows with this, and the command line all its other screens. Nothing is printed
//! here.
#![forbid(unsafe_code)]

pub mod console;
pub mod table;
pub mod wording;
pub mod wrap;
