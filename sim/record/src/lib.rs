//! The files of a recorded run. They are written during the run and at its end, and read back as a
//! [`Recording`], the only input of charts and pages.
//!
//! ```text
//! summary.json   result, figures, judged conditions and expectations
//! graph.json     both graphs by name
//! timeline.csv    samples over time
//! events.parquet every bid, message and state change
//! ```
//!
//! A run's folder appears whole or not at all ([`RunFolder`]). Reading checks that the files belong
//! together, and reports the damaged file in a [`ReadError`].
#![forbid(unsafe_code)]

mod background;
mod bids;
mod deliveries;
mod events;
pub mod file;
mod folder;
pub mod frameworks;
mod graph;
pub mod jobs;
pub mod mobility;
mod parquet;
mod reader;
mod recording;
mod summary;
pub mod table;
mod timeline;
mod traffic;

pub use events::{EventFormat, EventLog};
pub use file::ReadError;
pub use folder::RunFolder;
pub use recording::*;
pub use summary::*;
pub use timeline::write_timeline;
