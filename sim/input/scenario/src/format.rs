//! Describes the formats that users write, as JSON Schema for editors and as a reference page.
//!
//! ```text
//! readers (scenario, study) ──▶ shape ──▶ json_schema ──▶ huddle schema
//!  (declare what they read)         └───▶ page ─────────▶ docs/reference/
//! ```
//!
//! Sections are declared beside the code that reads them; strategies and solvers declare their
//! parameters.

mod json_schema;
mod page;
pub mod shape;
pub(crate) mod words;

use huddle_problem::parameter::StrategySpec;
use serde_json::Value;

use shape::Section;

/// The JSON Schema (draft 2020-12) of a format, given by its root section, such as
/// [`Format::scenario`](crate::Format::scenario). A scenario may name these strategies.
pub fn json_schema(root: &'static Section, strategies: &[StrategySpec]) -> Value {
    json_schema::render(root, strategies)
}

/// The reference page of a format, in Markdown; strategies and solvers follow where there are
/// strategies.
pub fn page(root: &'static Section, strategies: &[StrategySpec]) -> String {
    page::render(root, strategies)
}
