//! The section `validate`: limits on incoming edges per container type.

use huddle_problem::model::Validator;

use super::prelude::*;
use super::resources::{Quantity, check_values};

/// The section.
pub const VALIDATE: Form = declare! {
    /// Validators: limits on the incoming edges of container nodes, by their type. Incoming edges
    /// of a node are its stitches, the edges directed at it and its undirected edges.
    ("validate") {
        /// the maximum number of incoming edges, by container type
        "max_incoming_edges" = Map(&by("container types", Any(&[u32::FORM, BY_EDGES.form]), 0)).such_as(&["{b: 5}"]),
        /// the same for nodes with at least a given `rank`, by container type
        "max_incoming_rank" = Map(&by("container types", BY_RANK.form, 0)).such_as(&["{b: {edges: 1, rank: 7}}"]),
    }
};

const PROMOTE: Key = Form::Boolean.or("false").named(
    "promote",
    "whether it is a hard limit that bidding respects",
);

const BY_EDGES: Reader<Validator> = reader! {
    /// A limit on incoming edges.
    Validator("validate.max_incoming_edges") {
        /// the maximum number of incoming edges
        edges = u32::FORM.required(),
        promote = PROMOTE,
        ..ANY
    }
};

const BY_RANK: Reader<Validator> = reader! {
    /// A limit on incoming edges of nodes with a high `rank`.
    Validator("validate.max_incoming_rank") {
        /// the maximum number of incoming edges
        edges = u32::FORM.required(),
        /// the minimum `rank` of the nodes to which it applies
        rank = f64::FORM.required(),
        promote = PROMOTE,
        ..ANY
    }
};

/// What a limit is before its keys and its type are known.
const ANY: Validator = Validator {
    kind: Value::Boolean(false),
    edges: 0,
    rank: None,
    promote: false,
};

/// Reads the section; entries that are invalid are skipped.
pub fn read(at: &Cursor) -> Option<Vec<Validator>> {
    let at = at.declared_fields()?;
    let mut validators = Vec::new();
    for limits in VALIDATE.section().names().filter_map(|key| at.get(key)) {
        for entry in limits.each_entry() {
            let limit = if limits.key() == "max_incoming_rank" {
                check_values(&entry, "rank", Quantity::Rank);
                (BY_RANK.read)(&entry)
            } else if entry.is_mapping() {
                (BY_EDGES.read)(&entry)
            } else {
                entry.integer().map(|edges| Validator { edges, ..ANY })
            };
            let Some((limit, types)) = limit.zip(at.types()) else {
                continue;
            };
            validators.extend(
                types
                    .named(&entry)
                    .into_iter()
                    .flatten()
                    .map(|kind| Validator { kind, ..limit }),
            );
        }
    }
    Some(validators)
}
