//! Short names for values that would not fit into a sentence or below a panel.
//!
//! | value | name |
//! |---|---|
//! | `{"fixed":40}` | `{fixed:40}` |
//! | `[{"diff":{"nodes":["web","db","cache"]}}]` | `diff` |
//! | the same, beside another `diff` of `web` and `log` | `diff db cache` |
//! | `../python/examples/mine.py:Loudest` | `Loudest` |

use huddle_scenario::strategy_file::SEPARATOR;
use indexmap::IndexMap;
use itertools::Itertools;

/// Values of up to this many characters stay whole.
const MAX_LENGTH: usize = 24;

/// By value, the names of those values of these fields that have one. No two values of a field get
/// the same name.
pub fn short_names<'v>(fields: impl Iterator<Item = &'v [String]>) -> IndexMap<String, String> {
    let mut names = IndexMap::new();
    for values in fields {
        let by_head = values.iter().into_group_map_by(|value| words(value).next());
        let shared: IndexMap<_, _> = by_head
            .iter()
            .map(|(head, alike)| (*head, shared_words(alike)))
            .collect();
        let proposals = values
            .iter()
            .map(|value| proposal(value, &shared[&words(value).next()]))
            .collect_vec();
        let counts = proposals.iter().counts();
        for ((value, name), number) in values.iter().zip(&proposals).zip(1..) {
            if name == value {
                continue;
            }
            let name = if counts[name] > 1 {
                format!("{name} #{number}")
            } else {
                name.clone()
            };
            names.insert(value.clone(), name);
        }
    }
    names
}

/// The keys and the plain values in a YAML text.
fn words(value: &str) -> impl Iterator<Item = &str> {
    let separates = |character: char| character.is_whitespace() || "[]{},:\"'".contains(character);
    value.split(separates).filter(|word| !word.is_empty())
}

/// The words that each of these values has.
fn shared_words<'v>(values: &[&'v String]) -> Vec<&'v str> {
    let is_in_all = |word: &&str| values.iter().all(|it| words(it).contains(word));
    words(values[0]).filter(is_in_all).collect()
}

/// A name that another value may have, too. It leaves out the words that are `shared` by all values
/// that begin with the same one.
fn proposal(value: &str, shared: &[&str]) -> String {
    let fits = |name: &str| name.chars().count() <= MAX_LENGTH;
    if !value.starts_with(['[', '{']) {
        return match value.split_once(SEPARATOR) {
            Some((_, class)) if !fits(value) => class.to_owned(),
            _ => value.to_owned(),
        };
    }
    let unquoted = value.replace('"', "");
    let mut words = words(value);
    let (Some(head), false) = (words.next(), fits(&unquoted)) else {
        return unquoted;
    };
    let own = words.filter(|word| !shared.contains(word));
    let name = std::iter::once(head).chain(own).join(" ");
    if fits(&name) { name } else { head.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(values: &[&str]) -> Vec<String> {
        let values = values.iter().map(|it| (*it).to_owned()).collect_vec();
        let names = short_names([&values[..]].into_iter());
        let name = |value: &String| names.get(value).unwrap_or(value).clone();
        values.iter().map(name).collect()
    }

    #[test]
    fn a_long_value_is_named_by_what_tells_it_from_the_others() {
        let values = [
            r#"[{"same":{"nodes":["web","db","cache"]}}]"#,
            r#"[{"diff":{"nodes":["web","db","cache"]}}]"#,
            r#"[{"diff":{"nodes":["web","log","cache"]}}]"#,
            r#"{"fixed":40}"#,
            "[]",
        ];
        assert_eq!(
            named(&values),
            ["same", "diff db", "diff log", "{fixed:40}", "[]"]
        );
    }

    #[test]
    fn values_that_would_have_the_same_name_are_numbered() {
        let values = [
            "Own",
            "one/long/path/to/mine.py:Own",
            "other/long/path/to/mine.py:Own",
            "{cycle: [first, second, third]}",
            "{cycle: [third, second, first]}",
        ];
        assert_eq!(
            named(&values),
            ["Own", "Own #2", "Own #3", "cycle #4", "cycle #5"]
        );
    }
}
