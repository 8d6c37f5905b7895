//! The names of the values that strategies record.

use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// All names of this process. Events are copied by the million, so each has only a position here.
static NAMES: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// The name of a value that a strategy records, such as `bidders`.
///
/// ```
/// use huddle_model::event::ValueName;
///
/// assert_eq!(ValueName::new("bidders").unwrap().to_string(), "bidders");
/// assert_eq!(ValueName::of_column("holder"), None);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ValueName(u8);

impl ValueName {
    /// The columns that `prices.csv` always has.
    pub const RESERVED: [&str; 4] = ["time_ms", "request", "price", "holder"];

    /// `None` if the name is empty, or there are 256 others already.
    pub fn new(name: &str) -> Option<Self> {
        if name.is_empty() {
            return None;
        }
        let mut names = names();
        let known = names.iter().position(|known| known == name);
        let position = u8::try_from(known.unwrap_or(names.len())).ok()?;
        if known.is_none() {
            names.push(name.to_owned());
        }
        Some(Self(position))
    }

    /// The same for a column of `prices.csv`, which must not be [reserved](Self::RESERVED).
    pub fn of_column(name: &str) -> Option<Self> {
        if Self::RESERVED.contains(&name) {
            return None;
        }
        Self::new(name)
    }
}

fn names() -> MutexGuard<'static, Vec<String>> {
    NAMES.lock().unwrap_or_else(PoisonError::into_inner)
}

impl fmt::Display for ValueName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = names()[usize::from(self.0)].clone();
        formatter.pad(&name)
    }
}

/// Another process has other positions, so it gets the text.
impl Serialize for ValueName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_string())
    }
}

impl<'de> Deserialize<'de> for ValueName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        Self::new(&name).ok_or_else(|| de::Error::custom("invalid name of a value"))
    }
}
