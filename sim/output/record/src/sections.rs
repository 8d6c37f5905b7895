//! The keys of `summary.json` that facets add, whose types this crate does not know.

use indexmap::IndexMap;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Further keys of a summary, in the order in which they were added.
///
/// ```
/// # use huddle_record::SummarySections;
/// #[derive(Debug, PartialEq, serde::Serialize, serde::Deserialize)]
/// struct Tolls {
///     toll: f64,
/// }
///
/// let mut sections = SummarySections::default();
/// sections.add(&Tolls { toll: 1.5 });
/// assert!(sections.has("toll"));
/// assert_eq!(sections.get(), Some(Tolls { toll: 1.5 }));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SummarySections(IndexMap<String, Ordered>);

/// JSON whose objects keep the order of their keys, which a [`Value`] sorts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Ordered {
    Object(IndexMap<String, Ordered>),
    Array(Vec<Ordered>),
    Scalar(Value),
}

impl SummarySections {
    /// Adds the fields of a struct as keys.
    ///
    /// # Panics
    /// When it is not written as a JSON object.
    pub fn add(&mut self, section: &impl Serialize) {
        let added = Self::of(section).expect("a section of a summary is a JSON object");
        self.0.extend(added.0);
    }

    /// Whether there is such a key.
    pub fn has(&self, key: &str) -> bool {
        self.0.contains_key(key)
    }

    /// The keys as the fields of a struct; `None` if the run had no such section.
    ///
    /// This is for summaries that were just made, or whose facets have read their folder, and so have
    /// checked their keys with [`Summary::section`](crate::Summary::section). For any other, use
    /// [`parse`](Self::parse), which tells what is damaged.
    pub fn get<T: DeserializeOwned>(&self) -> Option<T> {
        self.parse().ok()
    }

    /// The keys as the fields of a struct.
    ///
    /// # Errors
    /// The first field that is missing or has another type.
    pub fn parse<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        let text = serde_json::to_string_pretty(self)?;
        serde_json::from_str(&text).map_err(|error| name_key(&error, &text))
    }

    /// Removes the keys that a section with a type of its own writes.
    pub(crate) fn remove_keys_of(&mut self, section: &impl Serialize) -> serde_json::Result<()> {
        let typed = Self::of(section)?;
        self.0.retain(|key, _| !typed.has(key));
        Ok(())
    }

    /// The fields of a struct. They go through text, since that keeps their order.
    fn of(section: &impl Serialize) -> serde_json::Result<Self> {
        serde_json::from_str(&serde_json::to_string(section)?)
    }
}

/// Replaces the position in an error, which is not one in any file, with the key of that line.
fn name_key(error: &serde_json::Error, indented: &str) -> serde_json::Error {
    let position = format!(" at line {} column {}", error.line(), error.column());
    let message = error.to_string().replace(&position, "");
    // A missing key is noticed at the closing brace, which belongs to no key.
    let lines = indented.lines().take(error.line());
    let outermost = lines.filter(|line| line.starts_with("  \"") || *line == "}");
    match outermost.last().and_then(|line| line.split('"').nth(1)) {
        Some(key) => serde_json::Error::custom(format!("`{key}`: {message}")),
        None => serde_json::Error::custom(message),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Summary;

    #[test]
    fn a_section_is_written_as_its_own_type_would_be() {
        let fractions = (1..2_000).map(|number| (format!("n{number}"), 1e3 / f64::from(number)));
        let section = IndexMap::from([("shares", IndexMap::<_, _>::from_iter(fractions))]);
        let mut sections = SummarySections::default();
        sections.add(&section);
        assert_eq!(
            serde_json::to_string_pretty(&sections).unwrap(),
            serde_json::to_string_pretty(&section).unwrap()
        );
    }

    #[test]
    fn an_error_names_the_damaged_key() {
        #[derive(Debug, Deserialize)]
        #[expect(dead_code, reason = "it is never read successfully")]
        struct Tolls {
            roads: Vec<u32>,
            total: f64,
        }

        let error = |written| {
            let mut sections = SummarySections::default();
            sections.add(&written);
            sections.parse::<Tolls>().unwrap_err().to_string()
        };
        assert_eq!(
            error(json!({"roads": [1, "two"], "total": 3})),
            "`roads`: invalid type: string \"two\", expected u32"
        );
        assert_eq!(error(json!({"roads": [1]})), "missing field `total`");
    }

    #[test]
    fn a_summary_reads_back_with_the_sections_that_it_had() {
        for (has_request, has_jobs) in [(true, false), (false, true), (true, true)] {
            let mut summary = Summary {
                request: has_request.then(Box::default),
                jobs: has_jobs.then(Box::default),
                ..Summary::default()
            };
            summary.sections.add(&json!({"toll": 2}));
            let text = serde_json::to_string(&summary).unwrap();
            assert_eq!(serde_json::from_str::<Summary>(&text).unwrap(), summary);
        }
    }

    #[test]
    fn a_damaged_section_is_not_taken_for_an_absent_one() {
        let mut written = json!(Summary {
            request: Some(Box::default()),
            ..Summary::default()
        });
        written.as_object_mut().unwrap().remove("welfare");
        let error = serde_json::from_value::<Summary>(written).unwrap_err();
        let expected = "all fields of a request: missing field `welfare`";
        assert!(error.to_string().contains(expected), "{error}");
    }
}
