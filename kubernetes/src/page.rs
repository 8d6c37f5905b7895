//! The answer to a question as an HTML page, in the layout of a run's report: the verdict, three
//! numbers, a map of the nodes, and the details of the selected case beside it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use huddle_problem::model::order::OrderItems;
use huddle_report::page::{self, Sheet};
use serde::Serialize;

use crate::question::{Answer, Cluster, Error, Map};

const SHEET: Sheet<'_> = Sheet {
    title: "Huddle answer",
    body: include_str!("page/answer.html"),
    style: include_str!("page/answer.css"),
    script: include_str!("page/answer.js"),
    modules: &[],
};

/// The most cases that get a map. The worst ones come first.
const MAX_MAPS: usize = 20;

#[derive(Serialize)]
struct Data<'a> {
    answer: &'a Answer,
    /// By the position of the case.
    maps: BTreeMap<usize, Map>,
    /// The position of the case that is shown first.
    worst: usize,
    changes: &'a [String],
    notes: &'a [String],
}

/// The page as a self-contained document. `changes` say what differs from an earlier answer, and
/// `notes` how sure this one is.
///
/// # Errors
/// When the runs for the maps are interrupted.
pub fn html(
    cluster: &Cluster,
    answer: &Answer,
    changes: &[String],
    notes: &[String],
) -> Result<String, Error> {
    let worst_first = answer.cases.iter().enumerate().ordered_by_key(|(_, case)| {
        let pods: u64 = case.groups.iter().map(|group| group.count).sum();
        Reverse((case.verdict, case.outages.len(), pods))
    });
    let worst = worst_first
        .as_slice()
        .first()
        .map_or(0, |(position, _)| *position);
    let mut maps = BTreeMap::new();
    for (position, case) in worst_first.take(MAX_MAPS) {
        maps.insert(position, cluster.map(&case.variant)?);
    }
    let data = Data {
        answer,
        maps,
        worst,
        changes,
        notes,
    };
    Ok(page::standalone(&SHEET, &data))
}
