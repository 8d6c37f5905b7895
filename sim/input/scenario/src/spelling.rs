//! Warnings about names and types that differ only in case or in white space.
//!
//! They stay distinct, but `Bergen` and `BERGEN` are more often one site that was typed twice.

use std::borrow::Cow;

use huddle_problem::diagnostic::quoted;
use huddle_problem::model::{ContainerId, Request, TYPE_ATTRIBUTE};
use huddle_problem::plan::Plan;
use itertools::Itertools;
use rustc_hash::FxHashMap;

/// The most pairs that one warning quotes.
const MAX_QUOTED: usize = 5;

/// One warning for each kind of name of which some look alike.
pub fn warnings(plan: &Plan) -> Vec<String> {
    let container = &plan.instance.container;
    let names = (0..container.len()).map(|node| container.name(ContainerId::at(node)));
    let types = container.values(TYPE_ATTRIBUTE);
    let types = types
        .filter_map(|(_, value)| value.as_text())
        .unique()
        .collect_vec();
    let mut warnings = vec![
        warning("container: the nodes", names),
        warning("container: the types", types.into_iter()),
    ];
    warnings.extend(of_request(&plan.instance.request));
    if let Some(jobs) = plan.jobs() {
        let kinds = jobs.workload.kinds.iter().map(|kind| &*kind.name);
        warnings.push(warning("workload: the kinds of jobs", kinds));
    }
    warnings.into_iter().flatten().collect()
}

fn of_request(request: &Request) -> [Option<String>; 2] {
    let nodes = || request.nodes.iter();
    [
        warning("request: the nodes", nodes().map(|node| &*node.name)),
        warning(
            "request: the types",
            nodes().filter_map(|node| node.kind.as_text()),
        ),
    ]
}

/// A warning that quotes the names that look alike, after the words `what`. A name may occur
/// several times.
pub fn warning<'n>(what: &str, names: impl Iterator<Item = &'n str> + Clone) -> Option<String> {
    // One of two such names is not in the normal form. So millions of generated ones need no table.
    let mut by_normal_form = FxHashMap::default();
    for name in names.clone() {
        let normal = normal_form(name);
        if normal != name {
            by_normal_form.entry(normal).or_insert(name);
        }
    }
    if by_normal_form.is_empty() {
        return None;
    }
    let pairs = names
        .filter_map(|name| Some([*by_normal_form.get(&normal_form(name))?, name]))
        .filter(|[one, other]| one != other)
        .unique()
        .collect_vec();
    if pairs.is_empty() {
        return None;
    }
    let mut listed = pairs
        .iter()
        .take(MAX_QUOTED)
        .map(|pair| pair.map(quoted).join(" and "))
        .join(", ");
    if pairs.len() > MAX_QUOTED {
        listed += &format!(" and {} more", pairs.len() - MAX_QUOTED);
    }
    Some(format!(
        "{what} {listed} differ only in case or white space, but are distinct"
    ))
}

/// A name in lower case, with single spaces between its words and none around them.
fn normal_form(name: &str) -> Cow<'_, str> {
    let is_normal = |byte: u8| byte.is_ascii_graphic() && !byte.is_ascii_uppercase();
    if name.bytes().all(is_normal) {
        name.into()
    } else {
        name.split_whitespace().join(" ").to_lowercase().into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_differ_in_case_or_white_space_are_quoted_in_pairs() {
        let found = |names: &[&str]| warning("the nodes", names.iter().copied());
        for pair in [
            ["Graz", "GRAZ"],
            ["Graz", "graz"],
            ["graz ", "graz"],
            ["Århus", "århus"],
            ["San José", "San\u{a0}José"],
        ] {
            let warning = found(&[pair[0], "linz", pair[1], pair[1]]).unwrap();
            let quoted = pair.map(quoted).join(" and ");
            assert!(
                warning.starts_with(&format!("the nodes {quoted} differ")),
                "{warning}"
            );
        }
        assert_eq!(found(&["Graz", "Graz", "Linz", "a b", "ab"]), None);
    }
}
