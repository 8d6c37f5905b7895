//! Checks runs against the `expect` section of their scenario, and rewrites that section when it is
//! wrong.
//!
//! ```text
//! plan ──▶ Judge ◀── outcome, summary of a run    one run: is each expectation met?
//!            │
//!            ▼
//!          Tally ◀── summaries of all seeds       all runs: how many met every expectation, and which values occurred
//!            │
//!            ▼
//!          bless ──▶ text of the scenario         expects the values that occurred
//! ```
//!
//! A run of a scenario whose expectation is wrong, and the corrected text:
//!
//! ```
//! use huddle_record::Measured;
//! use huddle_results::expectation::{Tally, bless};
//! use huddle_results::summarise;
//! use huddle_runtime::Control;
//! use huddle_facets::Registry;
//! use huddle_scenario::{Overrides, load_text};
//!
//! let text = "\
//! version: 1
//! name: pair
//! container: {nodes: {A: {type: a}, B: {type: b}}, edges: [[A, B]]}
//! request: {nodes: {x: {type: t}}}
//! mapping: {t: b}
//! expect: {stitching: {x: A}}   # wrong
//! ";
//! let registry = Registry::default();
//! let plan = load_text(
//!     text,
//!     "pair.yaml".as_ref(),
//!     &Overrides::default(),
//!     &registry.specs(),
//! )?;
//! let outcome = registry.run(&plan, 0, None, &Control::default())?;
//! let summary = summarise(&plan, 0, &outcome, Measured::default());
//! assert!(!summary.expectations[0].ok);
//!
//! let mut tally = Tally::default();
//! tally.add(&summary);
//! let blessed = bless(text, &plan, &tally)?.expect("something changes");
//! assert!(blessed.ends_with("\nexpect: {stitching: {x: B}}   # wrong\n"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod judge;
mod revise;
mod tally;

pub use judge::Judge;
pub(crate) use judge::OF_OPTIMUM;
pub use revise::{BlessError, Inexpressible, bless};
pub use tally::Tally;
