//! Quotes commands on screens and pages so that they can be copied into a shell.

use std::path::Path;

use huddle_problem::diagnostic::is_terminal_control;
use itertools::Itertools;

use super::Overrides;

/// Quotes a word for a shell. Control characters, which must not reach the screen, are escaped in
/// `$'...'`, which bash, zsh and POSIX 2024 support.
pub fn word(text: &str) -> String {
    let is_plain =
        |character: char| character.is_ascii_alphanumeric() || "_-./=:,+@%".contains(character);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }
    if !text.chars().any(is_terminal_control) {
        return format!("'{}'", text.replace('\'', "'\\''"));
    }
    let quoted = text.chars().map(|character| match character {
        '\'' | '\\' => format!("\\{character}"),
        _ if is_terminal_control(character) => hexadecimal(character.to_string().as_bytes()),
        _ => character.to_string(),
    });
    format!("$'{}'", quoted.format(""))
}

fn hexadecimal(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("\\x{byte:02x}")).join("")
}

/// Quotes a path. The command never mistakes it for an option.
pub fn path(path: &Path) -> String {
    let bytes = path.as_os_str().as_encoded_bytes();
    let here = if bytes.starts_with(b"-") { "./" } else { "" };
    match path.to_str() {
        Some(text) => word(&format!("{here}{text}")),
        None => format!("$'{here}{}'", hexadecimal(bytes)),
    }
}

/// The options that override a scenario, each preceded by a space.
pub fn options(overrides: &Overrides) -> String {
    let named = [
        ("strategy", overrides.strategy_with_settings()),
        ("runtime", overrides.runtime.clone()),
        ("seed", overrides.seed.map(|seed| seed.to_string())),
        (
            "threads-per-run",
            overrides.threads.map(|threads| threads.to_string()),
        ),
        ("seeds", overrides.repeat.map(|runs| runs.to_string())),
    ];
    let set = overrides
        .set
        .iter()
        .map(|(field, value)| ("set", Some(format!("{field}={value}"))));
    let all = named.into_iter().chain(set);
    all.filter_map(|(name, value)| Some(format!(" --{name} {}", word(&value?))))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "needs bash"]
    fn a_shell_reads_a_quoted_word_unchanged() {
        let texts = [
            "a b",
            "it's",
            "$(rm -rf x)",
            "",
            "plain/path-1.yaml",
            "\u{1b}[31m\n",
            "\\x41",
            "a\u{202e}'b\\",
        ];
        for text in texts {
            let script = format!("printf %s {}", word(text));
            let output = std::process::Command::new("bash")
                .args(["-c", &script])
                .output()
                .expect("bash starts");
            assert_eq!(String::from_utf8_lossy(&output.stdout), text, "{script}");
            assert!(!word(text).contains(['\u{1b}', '\u{202e}']), "{script:?}");
        }
    }

    #[test]
    fn a_path_is_never_mistaken_for_an_option() {
        assert_eq!(path("--seed".as_ref()), "./--seed");
    }

    #[cfg(unix)]
    #[test]
    fn a_path_that_is_not_utf_8_is_escaped_byte_by_byte() {
        use std::os::unix::ffi::OsStrExt;
        let odd = Path::new(std::ffi::OsStr::from_bytes(b"a\xff"));
        assert_eq!(path(odd), "$'\\x61\\xff'");
    }
}
