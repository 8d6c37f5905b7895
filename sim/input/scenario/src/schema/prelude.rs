//! What nearly every section needs to be declared and read.

pub use huddle_problem::diagnostic::quoted;
pub use huddle_problem::model::{Container, ContainerId, Value};
pub use huddle_problem::plan::{Distribution, Nanos, SECOND};
pub use itertools::Itertools;

pub use super::reader::Cursor;
pub use super::section::*;
pub use crate::format::shape::{Form, Key, Rule, Section, by};
pub use crate::tree::{Content, Node};
