//! The tables of metrics, from their declarations.

use huddle_sim::facets::Facets;
use huddle_sim::metric::{Better, Metric, Unit};
use itertools::Itertools;

use super::table;

pub fn tables() -> String {
    let all = Facets::default().metrics().all();
    let subject_of = |metric: &Metric| metric.section.map(|section| section.subject);
    let subjects = std::iter::once(None).chain(all.iter().map(subject_of));
    let mut text = String::new();
    for subject in subjects.unique() {
        let mut rows = Vec::new();
        let mut last_group = "";
        for metric in all.iter().filter(|metric| subject_of(metric) == subject) {
            let group = metric.key.rsplit_once('.').map_or("", |(group, _)| group);
            if group != last_group && !group.is_empty() {
                rows.push(group_row(group));
            }
            last_group = group;
            rows.push(row(metric));
        }
        text += &match subject {
            Some(subject) => format!("### Runs with {subject}\n\n"),
            None => "### Every run\n\n".to_owned(),
        };
        text += &table(&["Key", "Unit", "Better", "Meaning"], &rows);
    }
    text
}

/// What the metrics of a group have in common; their own rows only say how they differ.
fn group_row(group: &str) -> Vec<String> {
    let about = Facets::default().metrics().about_group(group).to_owned();
    vec![
        format!("**`{group}`**"),
        String::new(),
        String::new(),
        about,
    ]
}

fn row(metric: &Metric) -> Vec<String> {
    let unit = match metric.unit {
        Unit::Boolean => "Boolean",
        Unit::Share => "share",
        Unit::Count => "count",
        Unit::Number => "number",
        other => other.symbol(),
    };
    let better = match metric.better {
        Better::More => "higher",
        Better::Less => "lower",
        Better::Neither => "",
    };
    let mut meaning = metric.about.to_owned();
    if let Some(reason) = metric.absent {
        meaning += &format!("; `null` if {reason}");
    }
    vec![
        format!("`{}`", metric.key),
        unit.to_owned(),
        better.to_owned(),
        meaning,
    ]
}
