//! Compiles the regular expressions of scenarios within limits, since a short pattern can need much
//! memory.

use std::cell::Cell;

use huddle_problem::diagnostic::quoted;
use regex::{Regex, RegexBuilder};

/// The most characters of a pattern.
const MAX_LENGTH: usize = 1_000;

/// How large a compiled pattern may be, in bytes. Tried in turn, since the crate takes a limit but
/// does not report the size.
const SIZES: [usize; 4] = [64 << 10, 512 << 10, 4 << 20, 10 << 20];

/// How large all compiled patterns of a scenario may be together, in bytes. Patterns that turn out
/// too large count with what was tried, so that the time is limited, too.
const MAX_TOTAL: usize = 64 << 20;

/// Compiles the patterns of one scenario.
#[derive(Debug, Default)]
pub struct Patterns {
    spent: Cell<usize>,
}

impl Patterns {
    /// The compiled pattern.
    ///
    /// # Errors
    /// Why it is refused, in one sentence.
    pub fn compile(&self, pattern: &str) -> Result<Regex, String> {
        let refused = |why: &str| {
            Err(format!(
                "the regular expression {} is refused: {why}",
                quoted(pattern)
            ))
        };
        let length = pattern.chars().count();
        if length > MAX_LENGTH {
            return refused(&format!(
                "it has {length} characters, at most {MAX_LENGTH} fit"
            ));
        }
        let before = self.spent.get();
        for size in SIZES {
            if self.spent.get() + size > MAX_TOTAL {
                self.spent.set(MAX_TOTAL);
                let most = MAX_TOTAL >> 20;
                return refused(&format!(
                    "with those before it, it takes more than {most} MiB when compiled"
                ));
            }
            self.spent.set(self.spent.get() + size);
            match RegexBuilder::new(pattern)
                .size_limit(size)
                .dfa_size_limit(size)
                .build()
            {
                Ok(regex) => {
                    self.spent.set(before + size);
                    return Ok(regex);
                }
                Err(regex::Error::CompiledTooBig(_)) => {}
                // The lines above the last one show the pattern.
                Err(error) => {
                    return refused(
                        error
                            .to_string()
                            .lines()
                            .last()
                            .unwrap_or_default()
                            .trim_start_matches("error: "),
                    );
                }
            }
        }
        refused(&format!(
            "it takes more than {} MiB when compiled",
            SIZES[SIZES.len() - 1] >> 20
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(pattern: &str) -> String {
        Patterns::default()
            .compile(pattern)
            .expect_err("it is refused")
    }

    #[test]
    fn usual_patterns_are_compiled() {
        for pattern in [
            "^edge-[0-9]+$",
            "(?i)zone|area",
            r"^\w{1,63}$",
            r"\p{Greek}+",
        ] {
            assert!(Patterns::default().compile(pattern).is_ok(), "{pattern}");
        }
    }

    #[test]
    fn a_pattern_that_is_too_long_or_too_large_is_refused_with_the_limit() {
        assert_eq!(
            refusal(&"a".repeat(1_001)),
            format!(
                "the regular expression `{}...` is refused: it has 1001 characters, at most 1000 \
                 fit",
                "a".repeat(60)
            )
        );
        assert_eq!(
            refusal(r"(\w{100}){100}"),
            r"the regular expression `(\w{100}){100}` is refused: it takes more than 10 MiB when compiled"
        );
        assert_eq!(
            refusal("a("),
            "the regular expression `a(` is refused: unclosed group"
        );
    }

    #[test]
    fn many_large_patterns_are_refused_together() {
        let patterns = Patterns::default();
        let refused = (0..100).find_map(|_| patterns.compile(r"\w{60}").err());
        let reported = refused.expect("64 MiB are spent");
        assert!(
            reported.ends_with("with those before it, it takes more than 64 MiB when compiled"),
            "{reported}"
        );
    }

    #[test]
    fn once_the_patterns_are_too_large_together_no_other_is_tried() {
        let patterns = Patterns::default();
        let refused = (0..10_000)
            .filter(|_| patterns.compile(r"(\w{100}){100}").is_err())
            .count();
        assert_eq!((refused, patterns.spent.get()), (10_000, MAX_TOTAL));
        assert!(patterns.compile("a").is_err());
    }
}
