//! The node attribute `pos`, in which networkx and Graphviz store coordinates.
//!
//! Attributes are scalars, so `pos` becomes `x`, `y` and, if it has three coordinates, `z`.

use huddle_problem::model::Value;

use super::untyped;

/// The attribute that holds the coordinates.
pub(crate) const POSITION: &str = "pos";

/// The attributes that it stands for.
pub(super) const AXES: [&str; 3] = ["x", "y", "z"];

/// Names two or three coordinates. Returns `None` for any other number of them, or if the node
/// already `has` one of the names: its own attributes take precedence.
pub(crate) fn named(
    coordinates: Vec<Value>,
    has: impl Fn(&str) -> bool,
) -> Option<Vec<(String, Value)>> {
    let axes = AXES.get(..coordinates.len())?;
    if axes.len() < 2 || axes.iter().any(|axis| has(axis)) {
        return None;
    }
    let names = axes.iter().map(|axis| (*axis).to_owned());
    Some(names.zip(coordinates).collect())
}

/// Parses coordinates that a format without lists has as text: `1,2` or `1,2!` (Graphviz), `(1, 2)`
/// or `[1, 2]` (Python), `[1. 2.]` (NumPy).
pub(super) fn parse(text: &str) -> Option<Vec<Value>> {
    text.trim_matches(['(', ')', '[', ']', '!'])
        .split([',', ' '])
        .filter(|word| !word.is_empty())
        // One more shows that they are too many.
        .take(AXES.len() + 1)
        .map(|word| untyped::number(word).ok())
        .collect()
}
