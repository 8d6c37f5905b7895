//! Glyphs that DejaVu lacks, from the fonts of the system. These are not looked at before the first
//! such glyph is drawn.

use std::collections::HashSet;
use std::sync::{LazyLock, OnceLock};

use fontdb::{Database, FaceInfo, ID, Style, Weight};
use harfrust::{Font, Script};
use itertools::Itertools;

use super::shaping::{self, Run, Shaper};
use super::{Face, Glyph, is_joiner};

static FONTS: LazyLock<Database> = LazyLock::new(|| {
    let mut fonts = Database::new();
    fonts.load_system_fonts();
    fonts
});

static REGULAR: LazyLock<Vec<Candidate>> = LazyLock::new(|| candidates(Weight::NORMAL));
static BOLD: LazyLock<Vec<Candidate>> = LazyLock::new(|| candidates(Weight::BOLD));

/// A font of the system.
struct Candidate {
    id: ID,
    /// Its characters, so that its file is not read for each one that it lacks.
    letters: OnceLock<HashSet<u32>>,
    /// Only fonts that are used stay in memory.
    shaper: OnceLock<Option<Shaper>>,
}

impl Candidate {
    /// `None` for a font that cannot be read, or that has only bitmaps.
    fn read(&self) -> Option<Font> {
        let font =
            FONTS.with_face_data(self.id, |bytes, index| Font::new(bytes.to_vec(), index))?;
        font.filter(|font| font.units_per_em() > 0 && !font.outline_glyphs().is_empty())
    }

    fn has(&self, letter: char) -> bool {
        let letters = self.letters.get_or_init(|| {
            let all = |font: Font| font.charmap().unicodes().map(|(it, _)| it).collect();
            self.read().map(all).unwrap_or_default()
        });
        letters.contains(&u32::from(letter))
    }

    fn shaper(&self) -> Option<&Shaper> {
        let shaper = self.shaper.get_or_init(|| self.read().map(Shaper::new));
        shaper.as_ref()
    }
}

/// All fonts, first those that look most like DejaVu Sans of this weight.
fn candidates(weight: Weight) -> Vec<Candidate> {
    let unlikeness = |face: &&FaceInfo| {
        (
            face.style != Style::Normal,
            !face.post_script_name.contains("Sans"),
            face.weight.0.abs_diff(weight.0),
            face.post_script_name.clone(),
        )
    };
    let faces = FONTS.faces().sorted_by_cached_key(unlikeness);
    let candidate = |face: &FaceInfo| Candidate {
        id: face.id,
        letters: OnceLock::new(),
        shaper: OnceLock::new(),
    };
    faces.map(candidate).collect()
}

/// The glyphs of a run that DejaVu lacks, from left to right. They take the space that charts
/// leave free on every machine.
pub(super) fn glyphs(run: Run<'_>, face: Face) -> Vec<Glyph> {
    let candidates = if face.is_bold { &BOLD } else { &REGULAR };
    let mut glyphs = Vec::new();
    let mut left = 0.0;
    let has_all = |font: &Candidate| run.text.chars().all(|it| is_joiner(it) || font.has(it));
    let parts = match candidates.iter().position(has_all) {
        // Letters are joined only within one font.
        found if found.is_some() || run.script == Script::ARABIC => vec![(found, run)],
        _ => run.split(|letter| candidates.iter().position(|it| it.has(letter))),
    };
    for (found, part) in parts {
        let shaper = found.and_then(|found| candidates[found].shaper());
        // If no font has these characters, DejaVu draws empty boxes.
        let shaper = shaper.unwrap_or_else(|| shaping::dejavu(face.is_bold));
        let space = part.text.chars().count() as f64 * part.ems_per_letter() * face.size;
        for mut glyph in fitted(shaper.shape(&part, face.size), space) {
            glyph.origin.x += left;
            glyphs.push(glyph);
        }
        left += space;
    }
    glyphs
}

/// Centres glyphs in a space of this width, and shrinks them if they are wider.
fn fitted(mut glyphs: Vec<Glyph>, space: f64) -> Vec<Glyph> {
    let width: f64 = glyphs.iter().map(|glyph| glyph.advance).sum();
    let factor = space / width.max(space);
    let margin = (space - width * factor) / 2.0;
    let advance = space / glyphs.len() as f64;
    for glyph in &mut glyphs {
        *glyph = glyph.scaled(factor);
        glyph.origin.x += margin;
        glyph.advance = advance;
    }
    glyphs
}
