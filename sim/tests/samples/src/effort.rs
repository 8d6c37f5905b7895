//! How much slow tests try: all of their cases if `HUDDLE_THOROUGH` is set, as before a release, and
//! otherwise only some.

/// Whether tests try all their cases.
pub fn is_thorough() -> bool {
    std::env::var_os("HUDDLE_THOROUGH").is_some()
}

/// The second value if tests are thorough, or else the first.
pub fn quick_or_thorough<T>(quick: T, thorough: T) -> T {
    if is_thorough() { thorough } else { quick }
}

/// How many random cases a test tries: all of `thorough`, or else a fifth.
pub fn scaled(thorough: u64) -> u64 {
    quick_or_thorough(thorough.div_ceil(5), thorough)
}
