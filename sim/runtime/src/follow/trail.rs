//! The time series of a run under way, thinned to fit a chart.

use huddle_problem::model::Credits;
use huddle_problem::plan::Nanos;
use huddle_problem::thinned::Thinned;

use super::RequestSnapshot;

/// One moment of a run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Point {
    /// Simulated time; in live runs, wall-clock time.
    pub at: Nanos,
    /// [`RequestSnapshot::agreement`].
    pub agreement: f64,
    /// Welfare of the most common view.
    pub welfare: Credits,
    /// The number of request nodes stitched in that view.
    pub stitched: usize,
    /// Messages sent so far.
    pub sent: u64,
    /// Messages in flight.
    pub in_flight: u64,
}

/// At most [`Trail::MAX_POINTS`] moments. When full, it drops every second one and adds new ones
/// half as often.
#[derive(Clone, Debug)]
pub struct Trail(Thinned<Point>);

impl Default for Trail {
    fn default() -> Self {
        Self(Thinned::new(Self::MAX_POINTS))
    }
}

impl Trail {
    /// Most moments kept.
    pub const MAX_POINTS: usize = 512;

    /// The moments, in time order.
    pub fn points(&self) -> &[Point] {
        self.0.items()
    }

    /// How often the trail was thinned. While this stays the same, moments are only appended.
    pub fn thinned(&self) -> u32 {
        self.0.thinned()
    }

    /// Adds a moment, unless thinning skips it.
    pub(super) fn add(&mut self, glimpse: &RequestSnapshot) {
        let RequestSnapshot {
            at,
            welfare,
            stitched,
            traffic,
            ..
        } = *glimpse;
        let sent = traffic.sent;
        let in_flight = traffic.in_flight();
        self.0.push(Point {
            at,
            agreement: glimpse.agreement(),
            welfare,
            stitched,
            sent,
            in_flight,
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Traffic;

    #[test]
    fn a_long_trail_is_thinned_evenly() {
        let mut trail = Trail::default();
        let glimpse = |at| RequestSnapshot {
            at,
            live: 4,
            agreeing: 1,
            welfare: Credits::default(),
            stitched: 0,
            holders: Vec::new(),
            traffic: Traffic::default(),
        };
        for at in 0..100_000 {
            trail.add(&glimpse(at));
            assert!(trail.points().len() <= Trail::MAX_POINTS);
        }
        let at: Vec<Nanos> = trail.points().iter().map(|point| point.at).collect();
        let gap = at[1] - at[0];
        assert!(at.windows(2).all(|pair| pair[1] - pair[0] == gap), "{at:?}");
        assert!(
            at[0] == 0 && at.len() >= Trail::MAX_POINTS / 2 && at.last() > Some(&99_000),
            "{at:?}"
        );
        assert_eq!(trail.points()[0].agreement, 0.25);
        assert!(trail.thinned() > 0);
    }
}
