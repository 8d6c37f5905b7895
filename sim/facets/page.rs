//! What a facet gives to the page of a run: scripts, and data for them. Times are in microseconds
//! since the start of the run.

use indexmap::IndexMap;
use serde::Serialize;
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};

/// A JavaScript module that scripts can import.
#[derive(Clone, Copy, Debug)]
pub struct Module {
    /// The specifier in `import` statements, such as `huddle/charts.js`.
    pub name: &'static str,
    /// The source code.
    pub source: &'static str,
}

/// The modules in the folder `page` beside the calling file.
macro_rules! modules {
    ($($file:literal),* $(,)?) => {
        &[$($crate::page::Module {
            name: concat!("huddle/", $file),
            source: include_str!(concat!("page/", $file)),
        }),*]
    };
}
pub(crate) use modules;

/// What scripts find in `RUN` of `huddle/run.js`.
#[derive(Debug, Default, Serialize)]
pub struct PageData {
    /// The end of the replay.
    end: u64,
    #[serde(flatten)]
    keys: IndexMap<String, Box<RawValue>>,
}

impl PageData {
    /// Adds a key, or replaces its value.
    ///
    /// # Panics
    /// When the value cannot be written as JSON.
    pub fn insert(&mut self, key: &str, value: &impl Serialize) {
        let value = to_raw_value(value).expect("the data of a page is plain JSON");
        self.keys.insert(key.to_owned(), value);
    }

    /// Adds all keys of a JSON object.
    pub fn insert_all(&mut self, object: &Value) {
        for (key, value) in object.as_object().into_iter().flatten() {
            self.insert(key, value);
        }
    }

    /// Lets the replay last at least until this time.
    pub fn last_until(&mut self, time: u64) {
        self.end = self.end.max(time);
    }

    /// Shortens the replay by the time before it begins. The facet counts its times from then.
    pub fn skip(&mut self, time: u64) {
        self.end = self.end.saturating_sub(time);
    }
}

/// Milliseconds as microseconds.
pub fn micros(milliseconds: f64) -> u64 {
    (milliseconds * 1e3).round() as u64
}

/// Four decimals are a hundredth of a percent.
pub fn rounded(share: f64) -> f64 {
    (share * 1e4).round() / 1e4
}
