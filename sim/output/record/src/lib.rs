//! The files of a recorded run. They are written during the run and at its end, and read back as a
//! [`Recording`], the only input of charts and pages.
//!
//! ```text
//! summary.json   result, metrics, judged conditions and expectations
//! graph.json     both graphs by name
//! timeline.csv   agreement and the leading view over time
//! views.csv      the views that nodes held; view_changes.csv says who held which, and when
//! paths.csv      the paths of edges; path_changes.csv has those of the leading view over time
//! messages.csv   messages sent per interval
//! events.parquet every bid, message and state change
//! ```
//!
//! A run's folder appears whole or not at all ([`RunFolder`]). Reading checks that the files belong
//! together, and reports the damaged file in a [`ReadError`].
#![forbid(unsafe_code)]

mod background;
mod bids;
mod deliveries;
mod error;
mod events;
pub mod file;
mod folder;
mod graph;
pub mod jobs;
mod manifest;
pub mod memory;
mod messages;
mod parquet;
mod paths;
mod prices;
mod reader;
mod recording;
mod routes;
mod sections;
mod summary;
pub mod table;
pub mod text;
mod timeline;
mod traffic;
mod version;
mod views;

pub use error::FileError;
pub use events::{EventFormat, EventLog};
pub use file::ReadError;
pub use folder::RunFolder;
pub use manifest::{Manifest, Ownership};
pub use paths::{LinkLoadSummary, PathChangeRecord, PathSummary, write_paths};
pub use prices::{DropOut, DropOuts, LastBid, LastBids, PriceRow, PriceSummary, PriceTable};
pub use recording::*;
pub use routes::RouteChangeRecord;
pub use sections::SummarySections;
pub use summary::*;
pub use timeline::{Optimum, write_timeline};
pub use version::FormatVersion;
pub use views::{RecordedView, ViewChangeRecord, ViewsRecord};
