//! Legends: keys with their meanings, from left to right in as many lines as they need.

use crate::geometry::{Area, Point, point};
use crate::scene::Scene;
use crate::style::{self, Color, LABEL, NOTE};

/// The height of a line.
const LINE: f64 = 20.0;
/// The width of the bar of a colour scale.
const BAR: f64 = 90.0;

/// A legend while it is filled.
pub struct Legend<'a> {
    scene: &'a mut Scene,
    /// The area that it follows.
    above: Area,
    /// Where the next entry starts.
    next: Point,
}

impl<'a> Legend<'a> {
    /// Starts a legend below an area, within its width.
    pub fn below(scene: &'a mut Scene, above: Area) -> Self {
        Self {
            scene,
            above,
            next: point(above.left, above.bottom + LINE / 2.0),
        }
    }

    /// Adds an entry with a key of this width, which `draw` draws into its area.
    pub fn add(&mut self, meaning: &str, width: f64, draw: impl FnOnce(&mut Scene, Area)) {
        let whole = width + 6.0 + LABEL.width(meaning);
        if self.next.x + whole > self.above.right && self.next.x > self.above.left {
            self.next = point(self.above.left, self.next.y + LINE);
        }
        let Point { x, y } = self.next;
        draw(self.scene, Area::new(x, y - 6.0, x + width, y + 6.0));
        self.scene.text(meaning, point(x + width + 6.0, y), LABEL);
        self.next.x += whole + 18.0;
    }

    /// Adds a colour.
    pub fn add_color(&mut self, meaning: &str, color: Color) {
        self.add(meaning, 12.0, |scene, key| scene.fill(key, color));
    }

    /// Continues in the next line.
    pub fn break_line(&mut self) {
        self.next.x = f64::INFINITY;
    }
}

/// The width of the sequential colour scale with the texts at its ends.
pub fn scale_width([low, high]: &[String; 2]) -> f64 {
    NOTE.width(low) + NOTE.width(high) + BAR + 12.0
}

/// Draws that scale into the right end of an area.
pub fn draw_scale(scene: &mut Scene, area: Area, [low, high]: &[String; 2]) {
    let y = area.centre().y;
    let right = area.right - NOTE.width(high) - 6.0;
    for (step, color) in style::sequential_steps(BAR as usize / 2).enumerate() {
        let left = right - BAR + 2.0 * step as f64;
        // Reaches slightly under the next step, as viewers that smooth edges would otherwise show
        // seams.
        scene.fill(
            Area::new(left, y - 6.0, right.min(left + 2.5), y + 6.0),
            color,
        );
    }
    scene.text(low, point(right - BAR - 6.0, y), NOTE.right_aligned());
    scene.text(high, point(area.right, y), NOTE.right_aligned());
}
