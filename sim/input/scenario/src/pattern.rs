//! Compiles the regular expressions of scenarios within limits, since a short pattern can need much
//! memory.

use std::cell::Cell;

use regex::{Regex, RegexBuilder};

/// The maximum number of characters of a pattern.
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

/// Why a regular expression is rejected.
#[derive(Debug, thiserror::Error)]
pub enum PatternError {
    #[error("it has {0} characters, the limit is {MAX_LENGTH}")]
    TooLong(usize),
    #[error("it takes more than {} MiB when compiled", SIZES[SIZES.len() - 1] >> 20)]
    TooLarge,
    #[error("with those before it, it takes more than {} MiB when compiled", MAX_TOTAL >> 20)]
    BudgetExceeded,
    #[error("{}", reason(.0))]
    Syntax(regex::Error),
}

/// The last line of a syntax error. The lines above it repeat the pattern.
fn reason(error: &regex::Error) -> String {
    let message = error.to_string();
    let last = message.lines().last().unwrap_or_default();
    last.trim_start_matches("error: ").to_owned()
}

impl Patterns {
    /// Compiles a pattern, and charges its size to the budget of the scenario.
    pub fn compile(&self, pattern: &str) -> Result<Regex, PatternError> {
        let length = pattern.chars().count();
        if length > MAX_LENGTH {
            return Err(PatternError::TooLong(length));
        }
        let before = self.spent.get();
        for size in SIZES {
            if self.spent.get() + size > MAX_TOTAL {
                self.spent.set(MAX_TOTAL);
                return Err(PatternError::BudgetExceeded);
            }
            self.spent.set(self.spent.get() + size);
            match RegexBuilder::new(pattern)
                .size_limit(size)
                .dfa_size_limit(size)
                .build()
            {
                Ok(regex) => {
                    // Failed attempts are charged only if the pattern never compiles.
                    self.spent.set(before + size);
                    return Ok(regex);
                }
                Err(regex::Error::CompiledTooBig(_)) => {}
                Err(error) => return Err(PatternError::Syntax(error)),
            }
        }
        Err(PatternError::TooLarge)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(pattern: &str) -> String {
        Patterns::default()
            .compile(pattern)
            .expect_err("it is refused")
            .to_string()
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
            "it has 1001 characters, the limit is 1000"
        );
        assert_eq!(
            refusal(r"(\w{100}){100}"),
            "it takes more than 10 MiB when compiled"
        );
        assert_eq!(refusal("a("), "unclosed group");
    }

    #[test]
    fn many_large_patterns_are_refused_together() {
        let patterns = Patterns::default();
        let refused = (0..100).find_map(|_| patterns.compile(r"\w{60}").err());
        let reported = refused.expect("64 MiB are spent").to_string();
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
