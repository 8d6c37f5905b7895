//! Characters that a GML text writes as entities of HTML: `&quot;`, `&#248;`, `&#xf8;`, `&oslash;`.

use std::borrow::Cow;

/// The names of the characters from U+00A0 to U+00FF, in order (HTML 4.01, section 24.2.1).
const LATIN_1: &str = "nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy \
                       reg macr deg plusmn sup2 sup3 acute micro para middot cedil sup1 ordm \
                       raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring \
                       AElig Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde \
                       Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml \
                       Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil \
                       egrave eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute \
                       ocirc otilde ouml divide oslash ugrave uacute ucirc uuml yacute thorn yuml";

/// The longest name of an entity, between `&` and `;`, in bytes.
const MAX_LENGTH: usize = 10;

/// The text with its entities decoded; unknown ones stay as they are.
pub(super) fn decoded(text: &str) -> Cow<'_, str> {
    let mut pieces = text.split('&');
    let mut decoded = Cow::Borrowed(pieces.next().unwrap_or_default());
    for piece in pieces {
        let entity = piece
            .split_once(';')
            .and_then(|(name, rest)| Some((character(name)?, rest)));
        let (character, rest) = entity.unwrap_or(('&', piece));
        decoded.to_mut().push(character);
        decoded += rest;
    }
    decoded
}

fn character(name: &str) -> Option<char> {
    let code = match name {
        "quot" => '"'.into(),
        "amp" => '&'.into(),
        "lt" => '<'.into(),
        "gt" => '>'.into(),
        "apos" => '\''.into(),
        _ if name.len() > MAX_LENGTH => return None,
        _ if name.starts_with("#x") || name.starts_with("#X") => {
            u32::from_str_radix(&name[2..], 16).ok()?
        }
        _ if let Some(digits) = name.strip_prefix('#') => digits.parse().ok()?,
        _ => 0xa0 + LATIN_1.split_whitespace().position(|known| known == name)? as u32,
    };
    char::from_u32(code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_names_are_decoded_and_the_rest_stays() {
        for (text, expected) in [
            ("plain", "plain"),
            ("&quot;a&quot; &amp; &lt;b&gt;", "\"a\" & <b>"),
            (
                "K&#248;benhavn, K&oslash;benhavn, K&#xF8;benhavn",
                "København, København, København",
            ),
            ("&amp;quot;", "&quot;"),
            ("&nbsp;&yuml;&szlig;&times;", "\u{a0}ÿß×"),
            ("&#128512;", "😀"),
            (
                "AT&T; a & b &unknown; &#1114112; &#xd800; &#; &",
                "AT&T; a & b &unknown; &#1114112; &#xd800; &#; &",
            ),
            ("&éééééééééé;", "&éééééééééé;"),
        ] {
            assert_eq!(decoded(text), expected);
        }
        assert_eq!(LATIN_1.split_whitespace().count(), 96);
    }
}
