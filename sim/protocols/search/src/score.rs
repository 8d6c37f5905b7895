//! The objective: three numbers, which are maximised one after the other.

use std::ops::{AddAssign, Index, IndexMut, SubAssign};

/// One of the three numbers, in the order of their importance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Level {
    /// The number of required request nodes that are stitched.
    Required,
    /// The number of those that are not optional.
    NonOptional,
    /// The welfare, in millionths of a credit.
    Welfare,
}

impl Level {
    pub const ALL: [Self; 3] = [Self::Required, Self::NonOptional, Self::Welfare];

    /// The levels that count request nodes.
    pub const COUNTS: [Self; 2] = [Self::Required, Self::NonOptional];
}

/// A number for each [`Level`], compared lexicographically. Greater is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub struct Score(pub [i128; 3]);

impl Score {
    /// The numbers for [`Level::COUNTS`].
    pub fn counts(self) -> [i128; 2] {
        Level::COUNTS.map(|level| self[level])
    }
}

impl Index<Level> for Score {
    type Output = i128;

    fn index(&self, level: Level) -> &i128 {
        &self.0[level as usize]
    }
}

impl IndexMut<Level> for Score {
    fn index_mut(&mut self, level: Level) -> &mut i128 {
        &mut self.0[level as usize]
    }
}

impl AddAssign for Score {
    fn add_assign(&mut self, other: Self) {
        for level in Level::ALL {
            self[level] += other[level];
        }
    }
}

impl SubAssign for Score {
    fn sub_assign(&mut self, other: Self) {
        for level in Level::ALL {
            self[level] -= other[level];
        }
    }
}

/// What one stage of the search maximises, and what it must keep of earlier stages.
#[derive(Clone, Copy, Debug)]
pub struct Goal {
    pub level: Level,
    /// The least number of request nodes to stitch, for each of [`Level::COUNTS`].
    pub quotas: [i64; 2],
}

impl Goal {
    /// Maximises one level, without falling below `reached` on the more important ones.
    pub fn new(level: Level, reached: Score) -> Self {
        let quota = |count: Level| {
            if count < level {
                reached[count] as i64
            } else {
                0
            }
        };
        Self {
            level,
            quotas: Level::COUNTS.map(quota),
        }
    }
}

/// The greatest common divisor; that of 0 and a number is the number.
pub fn gcd(mut left: u64, mut right: u64) -> u64 {
    while right != 0 {
        (left, right) = (right, left % right);
    }
    left
}
