//! The format version of a folder, which its `summary.json` or `study.json` states.

use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::file::{ReadError, read_json};

/// The format of the files in the folder of a run or a study. Formats of later releases are refused
/// when they are read.
///
/// | format | |
/// |---|---|
/// | 1 | states no version; CSV cells hold their text as it is |
/// | 2 | CSV cells are escaped for spreadsheets, and names in paths are quoted where needed |
/// | 3 | so is the text behind a separator or a line break within a cell |
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "u64")]
pub struct FormatVersion(u64);

impl FormatVersion {
    /// The format of a folder that states none.
    pub const FIRST: Self = Self(1);

    /// The format of release 0.2.0.
    pub const SECOND: Self = Self(2);

    /// The format that this release writes.
    pub const CURRENT: Self = Self(3);

    /// [`Self::FIRST`], for `#[serde(default = "…")]`.
    pub fn unstated() -> Self {
        Self::FIRST
    }

    /// The format that the text of a `summary.json` or a `study.json` states.
    ///
    /// # Errors
    /// When the text is not a JSON object, or this release cannot read the format.
    pub fn of_json(text: &str) -> serde_json::Result<Self> {
        #[derive(Deserialize)]
        struct Head {
            #[serde(default = "FormatVersion::unstated")]
            format_version: FormatVersion,
        }
        serde_json::from_str(text).map(|head: Head| head.format_version)
    }

    /// The format that the summary of a run or a study in a folder states, if there is one.
    ///
    /// # Errors
    /// When this release cannot read the format.
    pub fn of_folder(folder: &Path) -> Result<Option<Self>, ReadError> {
        for name in ["summary.json", "study.json"] {
            let path = folder.join(name);
            // Whoever reads the whole file reports other damage.
            let Ok(Stated { format_version }) = read_json(&path) else {
                continue;
            };
            let version = format_version.map_or(Ok(Self::FIRST), Self::try_from);
            return version.map(Some).map_err(|message| ReadError {
                path,
                reason: io::Error::other(message).into(),
            });
        }
        Ok(None)
    }
}

#[derive(Deserialize)]
struct Stated {
    format_version: Option<u64>,
}

impl Default for FormatVersion {
    fn default() -> Self {
        Self::CURRENT
    }
}

impl TryFrom<u64> for FormatVersion {
    type Error = String;

    fn try_from(version: u64) -> Result<Self, String> {
        let Self(current) = Self::CURRENT;
        match version {
            0 => Err("`format_version` must be at least 1".to_owned()),
            _ if version > current => Err(format!(
                "a later release of Huddle wrote this folder, and this one reads formats up to \
                 {current}; upgrade Huddle to read `format_version` {version}"
            )),
            _ => Ok(Self(version)),
        }
    }
}
