//! The nodes that a search has reached, in buckets by their distance.
//!
//! A bucket is about as wide as a short edge, so the order within it hardly matters (U. Meyer and
//! P. Sanders, "Δ-stepping: a parallelizable shortest path algorithm", Journal of Algorithms 49,
//! 2003). Lengths may differ by any factor, so the buckets are kept in a radix heap (R. K. Ahuja et
//! al., "Faster algorithms for the shortest path problem", Journal of the ACM 37, 1990).

/// A node, and the length of the shortest path that was known when it was reached.
pub type Reached = (u32, f64);

pub struct Frontier {
    /// The number of buckets in a unit of length.
    density: f64,
    /// The bucket that was last taken.
    current: u64,
    /// By the highest bit in which their bucket differs from the current one, from 1.
    levels: [Vec<Reached>; u64::BITS as usize + 1],
}

impl Frontier {
    pub fn new(bucket_width: f64) -> Self {
        Self {
            density: 1.0 / bucket_width,
            current: 0,
            levels: std::array::from_fn(|_| Vec::new()),
        }
    }

    /// Adds a node that is not [passed](Self::has_passed).
    #[inline]
    pub fn push(&mut self, (node, distance): Reached) {
        let level = u64::BITS - (self.bucket(distance) ^ self.current).leading_zeros();
        self.levels[level as usize].push((node, distance));
    }

    /// Moves the nodes of the nearest bucket into an empty list. Returns `false` if there are none.
    pub fn take_nearest(&mut self, nearest: &mut Vec<Reached>) -> bool {
        let Some(level) = self.levels.iter().position(|nodes| !nodes.is_empty()) else {
            return false;
        };
        if level > 0 {
            std::mem::swap(nearest, &mut self.levels[level]);
            let buckets = nearest.iter().map(|(_, distance)| self.bucket(*distance));
            self.current = buckets.min().unwrap_or(self.current);
            for reached in nearest.drain(..) {
                self.push(reached);
            }
        }
        std::mem::swap(nearest, &mut self.levels[0]);
        true
    }

    /// Whether all nodes that are still to come are further away than this.
    pub fn has_passed(&self, distance: f64) -> bool {
        self.bucket(distance) < self.current
    }

    /// The conversion saturates. That by way of a signed number is faster.
    #[inline]
    fn bucket(&self, distance: f64) -> u64 {
        (distance * self.density) as i64 as u64
    }
}
