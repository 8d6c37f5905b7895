//! The font of all charts: DejaVu Sans, which is part of the program. So pictures look the same on
//! machines without fonts.
//!
//! Its metrics are used to compose charts (does a text fit?), and to draw glyphs in PNG and PDF
//! files. SVG files have real text, for which viewers may use a similar font. DejaVu covers Latin,
//! Greek, Cyrillic, Hebrew, Arabic and many symbols. A missing character is taken from the system's
//! fonts in PNG and PDF, and from the viewer's in SVG. It has the same width on every machine.

use itertools::Itertools;

pub use self::glyph::{Form, FormKey, Glyph, Segment};
use crate::geometry::{Area, Point, greatest, point};
use crate::style::{self, Color};

mod glyph;
mod shaping;
mod shorten;
mod system;

/// Height of capitals and ascenders above the baseline, in ems.
pub const ASCENT: f64 = 0.76;
/// Height of the middle of capitals above the baseline, in ems.
pub const MIDDLE: f64 = 0.36;

/// How a text is written.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Face {
    /// Size of an em, in points.
    pub size: f64,
    /// Selects DejaVu Sans Bold.
    pub is_bold: bool,
    /// The text colour.
    pub color: Color,
    /// The share of a text's width that is left of its place: 0, a half, or 1.
    pub anchor: f64,
}

impl Face {
    /// Regular black text that is left-aligned at its position.
    pub const fn new(size: f64) -> Self {
        Self {
            size,
            is_bold: false,
            color: style::INK,
            anchor: 0.0,
        }
    }

    /// The same in bold.
    pub const fn bold(self) -> Self {
        Self {
            is_bold: true,
            ..self
        }
    }

    /// The same in another colour.
    pub const fn color(self, color: Color) -> Self {
        Self { color, ..self }
    }

    /// The same, with the middle of a text at its place.
    pub const fn centred(self) -> Self {
        Self {
            anchor: 0.5,
            ..self
        }
    }

    /// The same, with the end of a text at its place.
    pub const fn right_aligned(self) -> Self {
        Self {
            anchor: 1.0,
            ..self
        }
    }

    /// The glyphs of a text, from left to right. A character that no font has is an empty box.
    pub fn glyphs(self, text: &str) -> Vec<Glyph> {
        let dejavu = shaping::dejavu(self.is_bold);
        let mut glyphs = Vec::new();
        let mut left = 0.0;
        for run in dejavu.runs(text) {
            let shaped = if run.is_missing {
                system::glyphs(run, self)
            } else {
                dejavu.shape(&run, self.size)
            };
            let start = point(left, 0.0);
            for glyph in shaped {
                left += glyph.advance;
                glyphs.push(Glyph {
                    origin: start + glyph.origin,
                    ..glyph
                });
            }
        }
        glyphs
    }

    /// How much the characters add to the width of a text, by the bytes at which they start. It does
    /// not depend on the system's fonts.
    fn advances(self, text: &str) -> Vec<f64> {
        let dejavu = shaping::dejavu(self.is_bold);
        let mut advances = vec![0.0; text.len()];
        for run in dejavu.runs(text) {
            if run.is_missing {
                for (byte, _) in run.text.char_indices() {
                    advances[run.start + byte] = run.ems_per_letter() * self.size;
                }
            } else {
                for glyph in dejavu.shape(&run, self.size) {
                    advances[run.start + glyph.cluster] += glyph.advance;
                }
            }
        }
        advances
    }

    /// The widths that the first 0, 1, 2, ... characters have within a text. By themselves they may
    /// be a little wider or narrower, since the form and the kerning of a letter depend on the next.
    fn ends(self, text: &str) -> Vec<f64> {
        let advances = self.advances(text);
        let mut ends = vec![0.0];
        let mut width = 0.0;
        for (byte, _) in text.char_indices() {
            width += advances[byte];
            ends.push(width);
        }
        ends
    }

    /// Width of a text, in points.
    pub fn width(self, text: &str) -> f64 {
        self.ends(text).last().copied().unwrap_or_default()
    }

    /// Width of the widest text.
    pub fn widest(self, texts: impl IntoIterator<Item = impl AsRef<str>>) -> f64 {
        greatest(texts.into_iter().map(|text| self.width(text.as_ref())))
    }

    /// The area that a text takes at a place.
    pub fn area(self, text: &str, at: Point) -> Area {
        let width = self.width(text);
        let top = at.y - self.size * (ASCENT - MIDDLE);
        Area::new(
            at.x - width * self.anchor,
            top,
            at.x + width * (1.0 - self.anchor),
            top + self.size,
        )
    }

    /// A name, shortened in the middle if it is wider than `width` points. Empty if not even a
    /// letter fits; `""` with its quotes if nothing of the name is visible.
    pub fn shorten(self, name: &str, width: f64) -> String {
        self.shorten_among(name, &[name], width)
    }

    /// A sentence, cut at its end if it is wider than `width` points; empty if not even a letter
    /// fits.
    pub fn cut(self, text: &str, width: f64) -> String {
        let text = visible(text);
        if self.width(&text) <= width {
            return text;
        }
        let max_width = width - self.width("…");
        let ends = self.ends(&text);
        let fitting = ends[1..].iter().take_while(|end| **end <= max_width);
        let mut kept: String = text.chars().take(fitting.count()).collect();
        loop {
            let cut = match kept.trim_end_matches([' ', '…']) {
                "" => return String::new(),
                kept => format!("{kept}…"),
            };
            if self.width(&cut) <= width {
                return cut;
            }
            // The letter that is now the last has a wider form there.
            kept.pop();
        }
    }

    /// Breaks a text into lines of at most this width. If there would be more than `most`, the last
    /// one is cut.
    pub fn wrap(self, text: &str, width: f64, most: usize) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        for word in text.split_whitespace() {
            match lines.last_mut() {
                Some(line) if self.width(&format!("{line} {word}")) <= width => {
                    line.extend([" ", word]);
                }
                _ => lines.push(self.shorten(word, width)),
            }
        }
        if lines.len() > most {
            let rest = lines.split_off(most - 1).join(" ");
            lines.push(self.cut(&rest, width));
        }
        lines
    }
}

/// A text without invisible characters; `""` with its quotes if nothing of it is visible.
fn visible(text: &str) -> String {
    Some(clean(text))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| "\"\"".to_owned())
}

/// Replaces control characters and bidirectional control characters by �, and white space by single
/// spaces. Joiners stay where they are part of the spelling, as in Persian and Sinhala.
pub fn clean(text: &str) -> String {
    let is_hidden = |letter: char| {
        (letter.is_control() && !letter.is_whitespace())
            || matches!(letter, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}')
            || matches!(letter, '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{fdd0}'..='\u{fdef}')
            || u32::from(letter) & 0xfffe == 0xfffe
    };
    // Only the beginning is ever visible, so a very long name costs nothing.
    let letters = text.chars().take(1_000).collect_vec();
    let is_spelling = |position: usize| {
        // In a Latin word, a joiner would only make two names look alike.
        let before = letters[..position].last().copied();
        is_joiner(letters[position]) && before.is_some_and(|it| it >= '\u{600}' && !is_hidden(it))
    };
    let shown = letters.iter().enumerate().map(|(position, letter)| {
        if is_hidden(*letter) && !is_spelling(position) {
            '\u{fffd}'
        } else {
            *letter
        }
    });
    String::from_iter(shown).split_whitespace().join(" ")
}

/// Whether a character is the zero-width non-joiner or joiner.
fn is_joiner(letter: char) -> bool {
    matches!(letter, '\u{200c}' | '\u{200d}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_shortened_to_its_width_with_an_ellipsis() {
        let face = Face::new(11.0);
        let cut = face.cut(&"N".repeat(500), 80.0);
        assert!(
            cut.ends_with('…') && face.width(&cut) <= 80.0 && face.width(&cut) > 70.0,
            "{cut}"
        );
        let short = face.shorten(&"N".repeat(500), 80.0);
        assert!(
            short.contains('…') && face.width(&short) <= 80.0 && face.width(&short) > 70.0,
            "{short}"
        );
        assert_eq!(face.shorten("node", 80.0), "node");
        assert_eq!(face.shorten("node", 3.0), "");
    }

    #[test]
    fn characters_that_xml_forbids_or_that_hide_are_replaced() {
        assert_eq!(clean("a\u{0}b\u{1b}[31m\u{202e}c\u{ffff}"), "a�b�[31m�c�");
        assert_eq!(clean(" two\n\twords "), "two words");
        assert_eq!(Face::new(11.0).shorten("\t", 80.0), "\"\"");
    }

    #[test]
    fn a_glyph_that_dejavu_lacks_is_drawn_if_fontconfig_knows_a_font_with_it() {
        let known = std::process::Command::new("fc-list")
            .arg(":charset=4e00 4eac:outline=true")
            .output();
        let has_font = known.is_ok_and(|known| !known.stdout.is_empty());
        let glyphs = Face::new(11.0).glyphs("一京a");
        let [one, capital] = [0, 1].map(|letter| glyphs[letter].form.outline(Point::default()));
        // Two empty boxes would be equal. Without fontconfig, the system may still have a font.
        assert!(!has_font || one.len() < capital.len());
        assert!((10.99..22.0).contains(&glyphs[1].origin.x));
        assert!((glyphs[2].origin.x - 22.0).abs() < 1e-9);
    }

    /// What a text shows, from left to right.
    fn forms(text: &str) -> Vec<FormKey> {
        let glyphs = Face::new(11.0).glyphs(text);
        assert!(glyphs.is_sorted_by(|one, next| one.origin.x < next.origin.x));
        glyphs.iter().map(|glyph| glyph.form.key()).collect()
    }

    /// The same, for characters that are shaped one by one.
    fn forms_apart(letters: &str) -> Vec<FormKey> {
        let alone = |letter: char| forms(&letter.to_string());
        letters.chars().flat_map(alone).collect()
    }

    #[test]
    fn hebrew_runs_from_right_to_left_among_other_words() {
        let [shin, lamed, vav, mem] = ['\u{5e9}', '\u{5dc}', '\u{5d5}', '\u{5dd}'];
        assert_eq!(
            forms(&format!("to {shin}{lamed}{vav}{mem} 12 of")),
            forms_apart(&format!("to 12 {mem}{vav}{lamed}{shin} of"))
        );
        // Brackets are mirrored, so they still enclose their letter.
        assert_eq!(
            forms(&format!("{shin}({lamed}){vav}")),
            forms_apart(&format!("{vav}({lamed}){shin}"))
        );
    }

    #[test]
    fn arabic_letters_are_joined_even_after_a_hebrew_word() {
        let hello = "\u{645}\u{631}\u{62d}\u{628}\u{627}";
        // Unicode's presentation forms: final alef, medial beh, initial hah, final reh, initial meem.
        let joined = "\u{fe8e}\u{fe92}\u{fea3}\u{feae}\u{fee3}";
        assert_eq!(forms(hello), forms_apart(joined));
        assert_eq!(
            forms(&format!("\u{5e9} {hello}")),
            forms_apart(&format!("{joined} \u{5e9}"))
        );
    }

    #[test]
    fn a_persian_name_keeps_the_gap_between_its_parts() {
        let parts = ["\u{62e}\u{631}\u{645}", "\u{622}\u{628}\u{627}\u{62f}"];
        let name = parts.join("\u{200c}");
        assert_eq!(clean(&name), name);
        let face = Face::new(11.0);
        let apart = face.width(parts[0]) + face.width(parts[1]);
        assert!((face.width(&name) - apart).abs() < 1e-9);
        assert!((face.width(&parts.concat()) - apart).abs() > 0.1);
        assert_eq!(clean("a\u{200c}b \u{200d}"), "a\u{fffd}b \u{fffd}");
    }

    #[test]
    fn an_urdu_word_is_shaped_as_a_whole_although_dejavu_lacks_a_letter() {
        let [lahore, hello] = [
            "\u{644}\u{627}\u{6c1}\u{648}\u{631}",
            "\u{633}\u{644}\u{627}\u{645}",
        ];
        let text = format!("{lahore} {hello}");
        let runs = shaping::dejavu(false).runs(&text);
        let missing = runs.iter().filter(|run| run.is_missing);
        assert_eq!(missing.map(|run| run.text).collect_vec(), [lahore]);
    }

    #[test]
    fn latin_letters_are_kerned_but_not_joined() {
        let face = Face::new(11.0);
        assert!(face.width("AV") < face.width("A") + face.width("V"));
        assert_eq!(forms("office"), forms_apart("office"));
    }

    #[test]
    fn a_shortened_arabic_name_fits_although_its_letters_change_their_forms() {
        let face = Face::new(11.0);
        let name = "\u{633}\u{628}\u{634}\u{62a}".repeat(8);
        for width in (30..150).map(f64::from) {
            for short in [face.cut(&name, width), face.shorten(&name, width)] {
                assert!(
                    short.contains('…') && face.width(&short) <= width,
                    "{width}"
                );
            }
        }
    }

    #[test]
    fn the_widths_are_those_of_the_font() {
        // DejaVu Sans: "0" is 1303 of 2048 units wide.
        assert!((Face::new(2048.0).width("00") - 2606.0).abs() < 1e-6);
    }
}
