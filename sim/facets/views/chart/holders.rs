//! Who holds a request node over time, for the `stability` chart and `report.html`.
//!
//! ```text
//! samples   A   A   A   A   -   B   B   A
//! bands     |A              |-  |B      |A  |           stretches of time with one holder
//! shares    |A 100%        |- 25%, B 50%, A 25%|    of equal stretches, if bands are too narrow to be seen
//! ```

use std::collections::BTreeMap;

use huddle_problem::model::order::OrderSlice;
use huddle_record::RequestSeries;

/// A stretch of time in which a request node has one holder, or none.
#[derive(Clone, PartialEq, Debug)]
pub struct Band<'a> {
    /// The holder, if there is one.
    pub holder: Option<&'a str>,
    /// From when.
    pub start_ms: f64,
    /// Until when.
    pub end_ms: f64,
}

/// The bands of a request node in time order, up to the end of the run. A holder keeps it until the
/// next sample.
pub fn bands<'a>(request: &'a RequestSeries, time_ms: &[f64], end_ms: f64) -> Vec<Band<'a>> {
    let mut bands = Vec::<Band<'a>>::new();
    let mut latest = 0.0_f64;
    for (at, holder) in time_ms
        .iter()
        .zip(&request.holder)
        .filter(|(at, _)| at.is_finite())
    {
        // Times rise in every recording that was not damaged.
        latest = latest.max(*at);
        match bands.last_mut() {
            Some(band) if band.holder == holder.as_deref() => continue,
            Some(band) => band.end_ms = latest,
            None => {}
        }
        bands.push(Band {
            holder: holder.as_deref(),
            start_ms: latest,
            end_ms: end_ms.max(latest),
        });
    }
    bands
}

/// Each holder's share of the time that bands cover between two moments, the largest first. `None`
/// is the time without a holder.
pub fn shares<'a, 'b: 'a>(
    bands: impl IntoIterator<Item = &'a Band<'b>>,
    (start_ms, end_ms): (f64, f64),
) -> Vec<(Option<&'b str>, f64)> {
    let mut held: BTreeMap<Option<&str>, f64> = BTreeMap::new();
    for band in bands
        .into_iter()
        .filter(|band| band.start_ms <= end_ms && start_ms <= band.end_ms)
    {
        *held.entry(band.holder).or_default() +=
            band.end_ms.min(end_ms) - band.start_ms.max(start_ms);
    }
    let all = held.values().sum::<f64>().max(1e-300);
    let mut shares: Vec<_> = held
        .into_iter()
        .map(|(holder, time)| (holder, time / all))
        .collect();
    shares.order_by(|one, other| other.1.total_cmp(&one.1));
    shares
}

/// The reassignments of a request node since the previous sample.
pub fn reassigned(request: &RequestSeries, sample: usize) -> u64 {
    let until = |sample: usize| request.reassignments.get(sample).copied().unwrap_or(0);
    until(sample).saturating_sub(sample.checked_sub(1).map_or(0, until))
}

/// The reassignments that the samples do not show: how many there were between each sample and the
/// next.
pub fn unseen_reassignments(request: &RequestSeries) -> impl Iterator<Item = u64> {
    let mut latest = request.holder.first().and_then(Option::as_ref);
    request
        .holder
        .iter()
        .enumerate()
        .skip(1)
        .map(move |(sample, holder)| {
            let before = latest;
            latest = holder.as_ref().or(latest);
            let is_seen = before.is_some() && before != latest;
            reassigned(request, sample).saturating_sub(u64::from(is_seen))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn time_series(holders: &[&str], reassignments: &[u64]) -> RequestSeries {
        let holder = holders
            .iter()
            .map(|holder| Some((*holder).to_owned()))
            .collect();
        RequestSeries {
            name: "x".to_owned(),
            holder,
            reassignments: reassignments.to_vec(),
        }
    }

    #[test]
    fn the_shares_of_a_stretch_match_its_time() {
        let holders: Vec<&str> = (0..400)
            .map(|sample| if sample % 4 == 0 { "A" } else { "B" })
            .collect();
        let times: Vec<f64> = (0..400).map(f64::from).collect();
        let time_series = time_series(&holders, &[]);
        let bands = bands(&time_series, &times, 400.0);
        assert_eq!(
            shares(&bands, (0.0, 400.0)),
            [(Some("B"), 0.75), (Some("A"), 0.25)]
        );
        assert_eq!(
            shares(&bands, (3.5, 4.5)),
            [(Some("A"), 0.5), (Some("B"), 0.5)]
        );
    }

    #[test]
    fn reassignments_between_samples_are_noticed() {
        let time_series = time_series(&["A", "A", "B", "B", "A"], &[0, 2, 3, 3, 6]);
        assert_eq!(
            Vec::from_iter(unseen_reassignments(&time_series)),
            [2, 0, 0, 2]
        );
    }
}
