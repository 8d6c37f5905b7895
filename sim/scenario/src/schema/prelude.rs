//! What nearly every section needs to be declared and read.

pub(super) use huddle_problem::diagnostic::quoted;
pub(super) use huddle_problem::model::{Container, ContainerId, Value};
pub(super) use huddle_problem::plan::{Distribution, Nanos, SECOND};
pub(super) use itertools::Itertools;

pub(super) use super::reader::Cursor;
pub(super) use super::section::*;
pub(super) use crate::format::shape::{Form, Key, Rule, Section, by};
pub(super) use crate::tree::{Content, Node};
