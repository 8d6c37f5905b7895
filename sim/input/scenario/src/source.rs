//! Reading a scenario, or a file that it names, into text.
//!
//! Devices and pipes are rejected before they are read, since they could block or never end, unless
//! the user has named them as [`streams`]. So are files of no length: those of Linux's `/proc`, such
//! as `kmsg`, can do the same. So is input beyond a limit ([`MAX_BYTES`] for scenarios), which would
//! fill the memory.

pub mod held;
pub mod streams;

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;

use encoding_rs::UTF_8;
use flate2::read::MultiGzDecoder;
use huddle_problem::diagnostic::Diagnostic;

use crate::recorded;

/// The largest scenario that is read, in bytes.
pub const MAX_BYTES: u64 = 64 << 20;

/// The message about a file that has nothing but white space.
pub const EMPTY: &str = "the file is empty";

/// The text of a scenario: [`read_text_up_to`] the limit [`MAX_BYTES`].
///
/// # Errors
/// As for [`read_text_up_to`].
pub fn read_text(path: &Path) -> Result<String, Diagnostic> {
    read_text_up_to(path, MAX_BYTES).map(|text| recorded::migrated(path, text))
}

/// The text of a file of at most `max` bytes, in UTF-8 or, with a byte-order mark, in UTF-16. The
/// mark is left out.
///
/// # Errors
/// One diagnostic about the file as a whole: as for [`read_bytes`], or that it is no text.
pub fn read_text_up_to(path: &Path, max: u64) -> Result<String, Diagnostic> {
    decode(path, read_bytes(path, max)?)
}

/// The content of a file of at most `max` bytes. What gzip has compressed is unpacked, and its
/// size then counts.
///
/// # Errors
/// One diagnostic about the file as a whole: missing, not a regular file, too large, empty or
/// damaged.
pub fn read_bytes(path: &Path, max: u64) -> Result<Vec<u8>, Diagnostic> {
    let unreadable = |error: io::Error| match error.kind() {
        io::ErrorKind::NotFound if path.is_symlink() => refuse(path, "broken symbolic link", None),
        io::ErrorKind::NotFound => refuse(path, "no such file", None),
        io::ErrorKind::PermissionDenied => refuse(path, "permission denied", None),
        _ => refuse(path, &format!("the file cannot be read: {error}"), None),
    };
    let too_large = |size: String| {
        let hint = format!("the limit is {} MiB", max >> 20);
        refuse(path, &format!("the file is too large: {size}"), Some(&hint))
    };
    let mut bytes = if let Some(content) = held::content(path) {
        content.to_vec()
    } else if streams::is_stream(path) {
        streams::read(path, max).map_err(unreadable)?
    } else {
        let metadata = fs::metadata(path).map_err(unreadable)?;
        match metadata.len() {
            _ if metadata.is_dir() => Err(refuse(
                path,
                "this is a directory",
                Some("name a file in it"),
            )),
            _ if !metadata.is_file() => Err(refuse(
                path,
                "this is a device, pipe or socket",
                Some("only regular files are read, and pipes that the command line names"),
            )),
            0 => Err(refuse(path, EMPTY, None)),
            length if length > max => Err(too_large(format!("{} MiB", length.div_ceil(1 << 20)))),
            _ => File::open(path)
                .and_then(|file| read_up_to(file, max))
                .map_err(unreadable),
        }?
    };
    let fits = |bytes: &[u8]| bytes.len() as u64 <= max;
    if bytes.starts_with(&[0x1f, 0x8b]) && fits(&bytes) {
        bytes = read_up_to(MultiGzDecoder::new(&*bytes), max).map_err(unreadable)?;
    }
    if fits(&bytes) {
        Ok(bytes)
    } else {
        Err(too_large(format!("more than {} MiB", max >> 20)))
    }
}

/// Reads at most one byte beyond the limit, which shows that the input is too large.
fn read_up_to(input: impl Read, max: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    input.take(max.saturating_add(1)).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Why a text is not XML: line, column and reason. Of a file that was cut off, the place is its
/// end.
pub fn xml_error(text: &str, error: &roxmltree::Error) -> (usize, usize, String) {
    if matches!(
        error,
        roxmltree::Error::UnclosedRootNode | roxmltree::Error::UnexpectedEndOfStream
    ) {
        let last = text.lines().last().unwrap_or_default();
        let reason = "unexpected end of file; it may be truncated";
        return (
            text.lines().count(),
            last.chars().count() + 1,
            reason.to_owned(),
        );
    }
    let position = error.pos();
    // The diagnostic has the place. Some messages have it in their middle.
    let reason = error.to_string().replace(&format!(" at {position}"), "");
    (
        position.row as usize,
        position.col as usize,
        format!("invalid XML: {reason}"),
    )
}

/// The text that the bytes of a file are.
///
/// # Errors
/// When they are no text, or only white space.
pub(crate) fn decode(path: &Path, bytes: Vec<u8>) -> Result<String, Diagnostic> {
    let (text, encoding, is_malformed) = UTF_8.decode(&bytes);
    if text.contains('\0') {
        let hint = "expected UTF-8 text; export a spreadsheet as CSV";
        return Err(refuse(path, "this is a binary file", Some(hint)));
    }
    if is_malformed {
        let before = text.split(char::REPLACEMENT_CHARACTER).next();
        let line = before.unwrap_or_default().matches('\n').count() + 1;
        let message = format!("invalid {} in line {line}", encoding.name());
        return Err(refuse(path, &message, Some("save the file as UTF-8")));
    }
    if text.trim().is_empty() {
        return Err(refuse(path, EMPTY, None));
    }
    Ok(text.into_owned())
}

fn refuse(path: &Path, message: &str, hint: Option<&str>) -> Diagnostic {
    Diagnostic::new(path, None, message, hint.map(str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(path: &Path) -> String {
        read_text(path).expect_err("the file is refused").message
    }

    #[test]
    fn a_file_of_100_mb_is_refused_by_its_size_without_being_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("huge.yaml");
        File::create(&path).unwrap().set_len(100_000_000).unwrap();
        let start = std::time::Instant::now();
        assert_eq!(message(&path), "the file is too large: 96 MiB");
        assert!(start.elapsed().as_secs_f64() < 30.0);
    }

    #[test]
    fn the_limit_is_the_callers() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("graph.json");
        fs::write(&path, "{}\n").unwrap();
        assert_eq!(read_text_up_to(&path, 3).unwrap(), "{}\n");
        assert_eq!(
            read_text_up_to(&path, 2).unwrap_err().message,
            "the file is too large: 1 MiB"
        );
    }

    #[test]
    fn empty_binary_and_wrongly_encoded_files_have_different_diagnostics() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("scenario.yaml");
        for (bytes, expected) in [
            (&b""[..], "the file is empty"),
            (&b" \n\n"[..], "the file is empty"),
            (&b"\x7fELF\0\0"[..], "this is a binary file"),
            (&b"\nname: caf\xe9\n"[..], "invalid UTF-8 in line 2"),
        ] {
            fs::write(&path, bytes).unwrap();
            assert_eq!(message(&path), expected);
        }
    }

    #[test]
    fn directories_devices_and_missing_files_are_refused() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(message(folder.path()), "this is a directory");
        assert_eq!(message(&folder.path().join("none.yaml")), "no such file");
        #[cfg(unix)]
        {
            std::os::unix::fs::symlink("none.yaml", folder.path().join("link.yaml")).unwrap();
            assert_eq!(
                message(&folder.path().join("link.yaml")),
                "broken symbolic link"
            );
            assert_eq!(
                message(Path::new("/dev/zero")),
                "this is a device, pipe or socket"
            );
        }
        if cfg!(target_os = "linux") {
            assert_eq!(message(Path::new("/proc/uptime")), "the file is empty");
        }
    }

    #[test]
    fn a_byte_order_mark_is_left_out() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("scenario.yaml");
        fs::write(&path, "\u{feff}name: x\n").unwrap();
        assert_eq!(read_text(&path).unwrap(), "name: x\n");
    }

    #[test]
    fn utf_16_is_read_in_both_orders_of_its_bytes() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("table.csv");
        let units: Vec<u16> = "\u{feff}Ærø,𝄞\n".encode_utf16().collect();
        for order in [u16::to_le_bytes, u16::to_be_bytes] {
            let mut bytes: Vec<u8> = units.iter().flat_map(|unit| order(*unit)).collect();
            fs::write(&path, &bytes).unwrap();
            assert_eq!(read_text(&path).unwrap(), "Ærø,𝄞\n");
            bytes.truncate(12);
            fs::write(&path, &bytes).unwrap();
            assert!(message(&path).starts_with("invalid UTF-16"));
        }
    }
}
