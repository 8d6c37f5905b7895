//! The keys of `summary.json` that facets add, whose types this crate does not know.

use indexmap::IndexMap;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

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
        let section = to_raw_value(section).and_then(|text| Ordered::parse(&text));
        let Ok(Ordered::Object(keys)) = section else {
            panic!("a section of a summary is a JSON object");
        };
        self.0.extend(keys);
    }

    /// Whether there is such a key.
    pub fn has(&self, key: &str) -> bool {
        self.0.contains_key(key)
    }

    /// The keys as the fields of a struct; `None` unless it finds all that it needs.
    pub fn get<T: DeserializeOwned>(&self) -> Option<T> {
        self.parse().ok()
    }

    /// As [`get`](Self::get).
    ///
    /// # Errors
    /// The first field that is missing or has another type.
    pub fn parse<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        serde_json::from_str(&serde_json::to_string(self)?)
    }

    /// Removes the keys that a section with a type of its own writes.
    pub(crate) fn remove_keys_of(&mut self, section: &impl Serialize) {
        if let Ok(Value::Object(keys)) = serde_json::to_value(section) {
            self.0.retain(|key, _| !keys.contains_key(key));
        }
    }
}

impl Ordered {
    fn parse(json: &RawValue) -> serde_json::Result<Self> {
        let text = json.get();
        if text.starts_with('{') {
            let mut object = IndexMap::new();
            for (key, value) in serde_json::from_str::<IndexMap<String, &RawValue>>(text)? {
                object.insert(key, Self::parse(value)?);
            }
            return Ok(Self::Object(object));
        }
        if text.starts_with('[') {
            let items: Vec<&RawValue> = serde_json::from_str(text)?;
            let items: Result<_, _> = items.into_iter().map(Self::parse).collect();
            return items.map(Self::Array);
        }
        let value: Value = serde_json::from_str(text)?;
        match text.parse::<f64>() {
            // Unlike the standard library, the JSON parser may miss the last bit of a fraction.
            Ok(exact) if value.is_f64() => Ok(Self::Scalar(exact.into())),
            _ => Ok(Self::Scalar(value)),
        }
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
