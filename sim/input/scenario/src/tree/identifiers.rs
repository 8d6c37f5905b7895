//! Whole numbers such as `0x…` of more than 64 bits. They are read as floats, but they are
//! identifiers, which must not be rounded.

use super::{Content, Mark, Node, written};

/// Turns all of them into the text that is written, in keys and in values.
pub(super) fn restore(node: &mut Node, text: &str) {
    match &mut node.content {
        Content::List(items) => {
            for item in items {
                restore(item, text);
            }
        }
        Content::Map(entries) => {
            for (key, value) in entries {
                if let Some(Content::Float(_)) = key.scalar
                    && let Some(word) = identifier(text, key.mark)
                {
                    key.text = word.to_owned();
                    key.scalar = None;
                }
                restore(value, text);
            }
        }
        Content::Float(_) if let Some(word) = identifier(text, node.mark) => {
            node.content = Content::Text(word.to_owned());
        }
        _ => {}
    }
}

/// The number at a mark, if it has the prefix of a radix.
fn identifier(text: &str, mark: Mark) -> Option<&str> {
    written(text, mark).filter(|word| {
        let digits = word.trim_start_matches(['+', '-']).as_bytes();
        matches!(digits, [b'0', b'x' | b'X' | b'o' | b'O' | b'b' | b'B', ..])
    })
}
