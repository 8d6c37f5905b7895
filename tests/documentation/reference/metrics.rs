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
        let own = all.iter().filter(|metric| subject_of(metric) == subject);
        for metric in own.clone() {
            let group = group_of(metric);
            let members = own.clone().filter(|it| group_of(it) == group);
            let absent = members.map(|it| it.absent).all_equal_value().ok().flatten();
            let absent = absent.filter(|_| !group.is_empty());
            if group != last_group && !group.is_empty() {
                rows.push(group_row(group, absent));
            }
            last_group = group;
            rows.push(row(metric, metric.absent.filter(|_| absent.is_none())));
        }
        text += &match subject {
            Some(subject) => format!("### Runs with {subject}\n\n"),
            None => "### Every run\n\n".to_owned(),
        };
        text += &table(&["Key", "Unit", "Better", "Meaning"], &rows);
    }
    text
}

/// The key of a metric up to its last dot; empty if it has none.
fn group_of(metric: &Metric) -> &str {
    metric.key.rsplit_once('.').map_or("", |(group, _)| group)
}

fn meaning(about: &str, absent: Option<&str>) -> String {
    match absent {
        Some(reason) => format!("{about}; `null` if {reason}"),
        None => about.to_owned(),
    }
}

/// What the metrics of a group have in common; their own rows only say how they differ.
fn group_row(group: &str, absent: Option<&str>) -> Vec<String> {
    let about = meaning(Facets::default().metrics().about_group(group), absent);
    vec![
        format!("**`{group}`**"),
        String::new(),
        String::new(),
        about,
    ]
}

fn row(metric: &Metric, absent: Option<&str>) -> Vec<String> {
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
    vec![
        format!("`{}`", metric.key),
        unit.to_owned(),
        better.to_owned(),
        meaning(metric.about, absent),
    ]
}
