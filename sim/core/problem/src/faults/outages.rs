//! The times at which a node or a link is down.

use crate::plan::Nanos;

/// Sorted spans of time. Each includes its start and excludes its end.
#[derive(Clone, Debug, Default)]
pub struct Outages(Vec<(Nanos, Nanos)>);

impl Outages {
    /// Starts an outage. Calls must be in time order.
    pub fn begin(&mut self, at: Nanos) {
        self.0.push((at, Nanos::MAX));
    }

    /// Ends the current outage, if there is one.
    pub fn end(&mut self, at: Nanos) {
        if let Some(last) = self.0.last_mut()
            && last.1 == Nanos::MAX
        {
            last.1 = at;
        }
    }

    /// Whether it is down at any time from `from` to `to`, both included.
    pub fn overlap(&self, from: Nanos, to: Nanos) -> bool {
        let first = self.0.partition_point(|(_, end)| *end <= from);
        self.0.get(first).is_some_and(|(start, _)| *start <= to)
    }

    /// When each outage starts and ends; `Nanos::MAX` if it never does.
    pub fn spans(&self) -> &[(Nanos, Nanos)] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_includes_its_start_but_not_its_end() {
        let mut outages = Outages::default();
        outages.begin(10);
        outages.end(20);
        outages.end(25);
        outages.begin(30);
        assert_eq!(
            [9, 10, 19, 20, 29, 30, 99].map(|at| outages.overlap(at, at)),
            [false, true, true, false, false, true, true]
        );
        assert_eq!(
            [(0, 9), (0, 10), (19, 25), (20, 29), (21, 30)]
                .map(|(from, to)| outages.overlap(from, to)),
            [false, true, true, false, true]
        );
        assert!(outages.overlap(Nanos::MAX - 1, Nanos::MAX - 1));
    }
}
