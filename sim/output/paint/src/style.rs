//! Colours, faces and sizes shared by all charts. Lengths are in points of the finished picture
//! (CSS pixels in SVG).

use plotters::style::{Color as _, HSLColor};

use crate::font::Face;

/// Red, green, blue and opacity.
pub type Color = plotters::style::RGBAColor;

/// Width of every chart.
pub const WIDTH: f64 = 960.0;
/// Empty space at the left and right edge.
pub const MARGIN: f64 = 24.0;
/// Where drawing ends on the right.
pub const RIGHT: f64 = WIDTH - MARGIN;
/// Space between panels.
pub const GAP: f64 = 28.0;

/// Headings of panels.
pub const HEADING: Face = Face::new(12.5).bold();
/// Names in legends and beside marks.
pub const LABEL: Face = Face::new(11.0);
/// Labels of axes, and notes.
pub const NOTE: Face = LABEL.color(MUTED);

/// Background.
pub const PAPER: Color = rgb(0xffffff);
/// Titles and other important text.
pub const INK: Color = rgb(0x1a1a1a);
/// Subtitles, axis labels.
pub const MUTED: Color = rgb(0x595959);
/// Axis lines and light outlines.
pub const FRAME: Color = rgb(0x9a9a9a);
/// Grid lines.
pub const GRID: Color = rgb(0xe6e6e6);

/// Blue of the palette of Okabe and Ito: the main series.
pub const BLUE: Color = rgb(0x0072b2);
/// Vermillion of the same palette: highlights.
pub const VERMILLION: Color = rgb(0xd55e00);
/// Its green, made dark enough for text on white.
pub const DARK_GREEN: Color = rgb(0x007858);
/// Sky blue of the same palette.
pub const SKY: Color = rgb(0x56b4e9);

/// Colours for unordered kinds: the palette of Okabe and Ito ("Color Universal Design", 2008)
/// without black, the colour of text.
pub const KINDS: [Color; 7] = [
    BLUE,
    rgb(0xe69f00),
    rgb(0x009e73),
    rgb(0xcc79a7),
    SKY,
    VERMILLION,
    rgb(0xf0e442),
];

/// Maximum number of distinguishable lines: the last of [`KINDS`] is too pale for one.
pub const MAX_SERIES: usize = KINDS.len() - 1;

/// Anchors of the sequential scale viridis (van der Walt and Smith, 2015), dark to bright: even in
/// lightness, and readable with every common colour-vision deficiency.
const VIRIDIS: [u32; 9] = [
    0x440154, 0x472d7b, 0x3b528b, 0x2c728e, 0x21918c, 0x28ae80, 0x5ec962, 0xaddc30, 0xfde725,
];

/// An opaque colour, written as in CSS.
pub const fn rgb(hex: u32) -> Color {
    let [_, red, green, blue] = hex.to_be_bytes();
    plotters::style::RGBAColor(red, green, blue, 1.0)
}

/// A colour for style sheets and scripts.
pub fn css(color: Color) -> String {
    format!("#{:02x}{:02x}{:02x}", color.0, color.1, color.2)
}

/// The colour of an unordered kind: those of [`KINDS`] first, then others that all differ, though
/// less clearly.
pub fn kind(position: usize) -> Color {
    let Some(further) = position.checked_sub(KINDS.len()) else {
        return KINDS[position];
    };
    // Hues at the golden angle are spread evenly however many there are (V. Vogel, Mathematical
    // Biosciences 44, 1979).
    let hue = (further as f64 * 137.508 + 20.0) % 360.0 / 360.0;
    HSLColor(hue, 0.6, [0.42, 0.68, 0.3, 0.56][further % 4]).to_rgba()
}

/// The colour of a value on the sequential scale, which is dark at `low` and bright at `high`.
pub fn sequential(value: f64, (low, high): (f64, f64)) -> Color {
    // Halving keeps the difference of two huge values finite.
    let share = if high > low {
        (value / 2.0 - low / 2.0) / (high / 2.0 - low / 2.0)
    } else {
        0.5
    };
    let along = share.clamp(0.0, 1.0) * (VIRIDIS.len() - 1) as f64;
    let below = (along as usize).min(VIRIDIS.len() - 2);
    let from = rgb(VIRIDIS[below]);
    let to = rgb(VIRIDIS[below + 1]);
    let rest = along - below as f64;
    let mix = |from: u8, to: u8| {
        (f64::from(from) + (f64::from(to) - f64::from(from)) * rest).round() as u8
    };
    plotters::style::RGBAColor(mix(from.0, to.0), mix(from.1, to.1), mix(from.2, to.2), 1.0)
}

/// The sequential scale in so many steps.
pub fn sequential_steps(steps: usize) -> impl Iterator<Item = Color> {
    (0..steps).map(move |step| sequential(step as f64, (0.0, (steps - 1) as f64)))
}

/// Black or white, whichever is easier to read on a colour (relative luminance as in WCAG 2,
/// linearised by squares).
pub fn readable_on(color: Color) -> Color {
    let [red, green, blue] =
        [color.0, color.1, color.2].map(|channel| (f64::from(channel) / 255.0).powi(2));
    if 0.2126 * red + 0.7152 * green + 0.0722 * blue > 0.2 {
        INK
    } else {
        PAPER
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// From colours in linear light to those that somebody sees who lacks one kind of cones
    /// (Machado, Oliveira and Fernandes, IEEE TVCG 15(6), 2009, severity 1), and as they are.
    const SEEN: [(&str, [[f64; 3]; 3]); 4] = [
        (
            "protanopia",
            [
                [0.152286, 1.052583, -0.204868],
                [0.114503, 0.786281, 0.099216],
                [-0.003882, -0.048116, 1.051998],
            ],
        ),
        (
            "deuteranopia",
            [
                [0.367322, 0.860646, -0.227968],
                [0.280085, 0.672501, 0.047413],
                [-0.011820, 0.042940, 0.968881],
            ],
        ),
        (
            "tritanopia",
            [
                [1.255528, -0.076749, -0.178779],
                [-0.078411, 0.930809, 0.147602],
                [0.004733, 0.691367, 0.303900],
            ],
        ),
        (
            "all cones",
            [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]],
        ),
    ];

    /// In CIELAB (white D65) as it is seen.
    fn seen(color: Color, by: &[[f64; 3]; 3]) -> [f64; 3] {
        let linear = |channel: u8| match f64::from(channel) / 255.0 {
            dark if dark <= 0.04045 => dark / 12.92,
            bright => ((bright + 0.055) / 1.055).powf(2.4),
        };
        let (red, green, blue) = color.rgb();
        let light = [red, green, blue].map(linear);
        let times = |row: &[f64; 3]| {
            row.iter()
                .zip(light)
                .map(|(factor, part)| factor * part)
                .sum::<f64>()
        };
        let [red, green, blue] = [0, 1, 2].map(|row: usize| times(&by[row]).clamp(0.0, 1.0));
        let x = (0.4124 * red + 0.3576 * green + 0.1805 * blue) / 0.95047;
        let y = 0.2126 * red + 0.7152 * green + 0.0722 * blue;
        let z = (0.0193 * red + 0.1192 * green + 0.9505 * blue) / 1.08883;
        let root = |part: f64| {
            if part > 0.008856 {
                part.cbrt()
            } else {
                7.787 * part + 16.0 / 116.0
            }
        };
        let [x, y, z] = [x, y, z].map(root);
        [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
    }

    #[test]
    fn colours_of_kinds_differ_clearly_with_each_deficiency_of_colour_vision() {
        for (name, by) in &SEEN {
            for (position, one) in KINDS.iter().enumerate() {
                for other in &KINDS[..position] {
                    let one = seen(*one, by);
                    let other = seen(*other, by);
                    let parts = one
                        .iter()
                        .zip(other)
                        .map(|(one, other)| (one - other).powi(2));
                    let difference = parts.sum::<f64>().sqrt();
                    // A difference of about 2.3 is just noticed.
                    assert!(
                        difference > 10.0,
                        "{name}: {one:?} and {other:?} differ by {difference}"
                    );
                }
            }
        }
    }

    #[test]
    fn hundreds_of_kinds_have_different_colours() {
        let colors: std::collections::BTreeSet<_> =
            (0..700).map(|position| kind(position).rgb()).collect();
        assert!(colors.len() > 690, "{}", colors.len());
        let first: std::collections::BTreeSet<_> =
            (0..300).map(|position| kind(position).rgb()).collect();
        assert_eq!(first.len(), 300);
    }

    #[test]
    fn the_sequential_scale_grows_lighter_all_along_with_each_deficiency() {
        for (name, by) in &SEEN {
            let lightness: Vec<f64> = (0..=50)
                .map(|step| seen(sequential(f64::from(step), (0.0, 50.0)), by)[0])
                .collect();
            assert!(lightness.is_sorted(), "{name}: {lightness:?}");
        }
    }
}
