//! Turns a line of text into glyphs.
//!
//! ```text
//! text ──▶ runs of one direction, script and font, from left to right ──▶ glyphs
//! ```
//!
//! `unicode-bidi` orders the runs (Unicode Standard Annex 9). `harfrust` shapes each one: it joins
//! Arabic letters, mirrors brackets, places accents and kerns.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock, Mutex};

use harfrust::{
    Buffer, Direction, Feature, Font, GlyphId, Script, ShapeOptions, ShapePlan, ShaperFont, Tag,
};
use itertools::Itertools;
use unicode_bidi::{Level, ParagraphBidiInfo};

use super::glyph::{Form, Glyph};
use super::is_joiner;
use crate::geometry::point;

/// A font forgets its shaped runs when it has this many, since a server draws charts without end.
const MAX_KEPT_RUNS: usize = 1_000;

static REGULAR: LazyLock<Shaper> = LazyLock::new(|| Shaper::built_in(dejavu::sans::regular()));
static BOLD: LazyLock<Shaper> = LazyLock::new(|| Shaper::built_in(dejavu::sans::bold()));

/// DejaVu Sans, or DejaVu Sans Bold.
pub(super) fn dejavu(is_bold: bool) -> &'static Shaper {
    if is_bold { &BOLD } else { &REGULAR }
}

/// A part of a text that is shaped as a whole.
#[derive(Clone, Copy)]
pub(super) struct Run<'a> {
    pub text: &'a str,
    /// The byte of the whole text at which it starts.
    pub start: usize,
    pub direction: Direction,
    pub script: Script,
    /// Whether the font lacks its characters, or some of a word whose letters are joined.
    pub is_missing: bool,
}

impl Run<'_> {
    /// The space that charts leave for each of its characters if DejaVu lacks them.
    pub fn ems_per_letter(&self) -> f64 {
        if self.script == Script::ARABIC {
            0.6
        } else {
            1.0
        }
    }

    /// Splits it by what a font lacks. The form of an Arabic letter depends on its neighbours, so a
    /// word is never split, and a joiner stays with the letter before it.
    fn split_missing(self, lacks: impl Fn(char) -> bool) -> Vec<Self> {
        let mut are_missing = Vec::new();
        for word in self.text.split_inclusive(' ') {
            let lacks_word = self.script == Script::ARABIC && word.chars().any(&lacks);
            for letter in word.chars() {
                are_missing.push(match are_missing.last() {
                    Some(before) if is_joiner(letter) => *before,
                    _ => letter != ' ' && lacks_word || lacks(letter),
                });
            }
        }
        let mut are_missing = are_missing.into_iter();
        let parts = self.split(|_| are_missing.next() == Some(true));
        let marked = |(is_missing, part)| Self { is_missing, ..part };
        parts.into_iter().map(marked).collect()
    }

    /// Splits it wherever the key of the characters changes. The parts are from left to right.
    pub fn split<K: PartialEq>(self, mut key: impl FnMut(char) -> K) -> Vec<(K, Self)> {
        let letters = self.text.chars().chunk_by(|letter| key(*letter));
        let mut parts = Vec::new();
        let mut from = 0;
        for (key, letters) in &letters {
            let to = from + letters.map(char::len_utf8).sum::<usize>();
            let part = Self {
                text: &self.text[from..to],
                start: self.start + from,
                ..self
            };
            parts.push((key, part));
            from = to;
        }
        if self.direction == Direction::RightToLeft {
            parts.reverse();
        }
        parts
    }
}

/// A font, with what has been prepared to shape text in it.
pub(super) struct Shaper {
    font: Font,
    /// One for each direction and script so far. Planning takes longer than shaping a label.
    plans: Mutex<Vec<Arc<ShapePlan>>>,
    /// The glyphs of recent runs, in ems. A label is measured several times before it is drawn.
    kept: Mutex<HashMap<RunKey, Vec<Glyph>>>,
}

#[derive(PartialEq, Eq, Hash)]
struct RunKey {
    text: String,
    direction: Direction,
    script: Script,
}

impl Shaper {
    pub fn new(font: Font) -> Self {
        Self {
            font,
            plans: Mutex::default(),
            kept: Mutex::default(),
        }
    }

    fn built_in(bytes: &'static [u8]) -> Self {
        Self::new(Font::new(bytes, 0).expect("the font carried along is whole"))
    }

    /// The runs of a line, from left to right. As in SVG, the line as a whole is left-to-right.
    pub fn runs<'a>(&self, text: &'a str) -> Vec<Run<'a>> {
        let whole = Run {
            text,
            start: 0,
            direction: Direction::LeftToRight,
            script: Script::LATIN,
            is_missing: false,
        };
        if text.is_ascii() {
            return vec![whole];
        }
        let charmap = self.font.charmap();
        let (levels, ranges) =
            ParagraphBidiInfo::new(text, Some(Level::ltr())).visual_runs(0..text.len());
        let mut runs = Vec::new();
        for range in ranges {
            let mut run = Run {
                start: range.start,
                text: &text[range],
                ..whole
            };
            if levels[run.start].is_rtl() {
                run.direction = Direction::RightToLeft;
            }
            // Spaces, digits and accents have the script of the letters before them.
            let mut script = run.text.chars().find_map(own_script).unwrap_or(run.script);
            let parts = run.split(|letter| {
                script = own_script(letter).unwrap_or(script);
                script
            });
            for (script, part) in parts {
                let part = Run { script, ..part };
                runs.extend(part.split_missing(|letter| charmap.map_unicode(letter).is_none()));
            }
        }
        runs
    }

    /// The glyphs of a run from left to right, at a size of the em.
    pub fn shape(&'static self, run: &Run<'_>, size: f64) -> Vec<Glyph> {
        let key = RunKey {
            text: run.text.to_owned(),
            direction: run.direction,
            script: run.script,
        };
        let mut kept = self.kept.lock().expect("shaping does not panic");
        if kept.len() >= MAX_KEPT_RUNS {
            kept.clear();
        }
        let glyphs = kept.entry(key).or_insert_with(|| self.shape_in_ems(run));
        glyphs.iter().map(|glyph| glyph.scaled(size)).collect()
    }

    fn shape_in_ems(&'static self, run: &Run<'_>) -> Vec<Glyph> {
        let mut buffer = Buffer::new();
        buffer.push_str(run.text);
        buffer.set_direction(run.direction);
        buffer.set_script(Some(run.script));
        let plan = self.plan(run);
        let options = ShapeOptions::new().plan(Some(&plan));
        harfrust::shape(&ShaperFont::new(&self.font), &mut buffer, options)
            .expect("the plan is for this direction and script");

        let scale = 1.0 / f64::from(self.font.units_per_em());
        let shaped = buffer.glyph_infos().iter().zip(buffer.glyph_positions());
        let mut pen = 0.0;
        let mut glyphs = Vec::with_capacity(buffer.len());
        for (info, position) in shaped {
            let offset = point(position.x_offset.into(), -f64::from(position.y_offset)) * scale;
            let advance = f64::from(position.x_advance) * scale;
            glyphs.push(Glyph {
                form: Form {
                    font: &self.font,
                    id: GlyphId::new(info.glyph_id),
                    scale,
                },
                origin: point(pen, 0.0) + offset,
                advance,
                cluster: info.cluster as usize,
            });
            pen += advance;
        }
        glyphs
    }

    fn plan(&self, run: &Run<'_>) -> Arc<ShapePlan> {
        let script = Some(run.script);
        let mut plans = self.plans.lock().expect("planning does not panic");
        let fits =
            |plan: &&Arc<ShapePlan>| plan.direction() == run.direction && plan.script() == script;
        if let Some(plan) = plans.iter().find(fits) {
            return Arc::clone(plan);
        }
        // Names are identifiers, whose letters should stay apart: no ligature for "fi".
        let features = [Feature::new(Tag::new(b"liga"), 0, ..)];
        let plan = ShapePlan::new(&self.font, run.direction, script, None, &features);
        Arc::clone(plans.push_mut(Arc::new(plan)))
    }
}

/// The script of a character, unless it is used in many.
fn own_script(letter: char) -> Option<Script> {
    match harfrust::unicode::script(letter.into()) {
        Script::COMMON | Script::INHERITED | Script::UNKNOWN => None,
        script => Some(script),
    }
}
