//! How much slow tests try.
//!
//! | set | by | random cases | lists of inputs |
//! |---|---|---|---|
//! | nothing | `cargo test` | one in 25 | every fifth |
//! | `HUDDLE_MORE_CASES` | `.ci/run` | one in 5 | all |
//! | `HUDDLE_THOROUGH` | a release | all, and the largest inputs | all |

/// Whether tests try all their cases.
pub fn is_thorough() -> bool {
    std::env::var_os("HUDDLE_THOROUGH").is_some()
}

/// Whether tests try as few cases as they can.
pub fn is_minimal() -> bool {
    !is_thorough() && std::env::var_os("HUDDLE_MORE_CASES").is_none()
}

/// The second value if tests are thorough, or else the first.
pub fn quick_or_thorough<T>(quick: T, thorough: T) -> T {
    if is_thorough() { thorough } else { quick }
}

/// How many of `thorough` random cases a test tries.
pub fn scaled(thorough: u64) -> u64 {
    let one_in = if is_minimal() { 25 } else { 5 };
    quick_or_thorough(thorough.div_ceil(one_in), thorough)
}

/// The same for a test that judges a statistic of its cases, and so needs at least one in 5.
pub fn sample_size(thorough: u64) -> u64 {
    quick_or_thorough(thorough.div_ceil(5), thorough)
}

/// The inputs of a list that a test tries.
pub fn some_of<T>(inputs: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    inputs.into_iter().step_by(if is_minimal() { 5 } else { 1 })
}
