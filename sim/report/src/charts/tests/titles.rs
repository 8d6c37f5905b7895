//! Checks titles against the data.

use super::*;

fn title(chart: Chart, recording: &Recording) -> String {
    chart.compose(recording).unwrap().title
}

/// A recording with these numbers of reassignments per request node.
fn changed(reassignments: &[u64]) -> Recording {
    let mut recording = example::recording(6, example::path(6), reassignments.len() as u32);
    let time_series = recording.time_series.as_mut().unwrap();
    let samples = time_series.time_ms.len();
    for (request, reassignments) in time_series.requests.iter_mut().zip(reassignments) {
        request.reassignments = vec![0; samples];
        request.reassignments[samples - 1] = *reassignments;
    }
    recording.summary.request_mut().reassignments = Some(reassignments.iter().sum());
    recording
}

#[test]
fn the_title_on_stability_counts_reassignments() {
    let title = |reassignments: &[u64]| title(Chart::Stability, &changed(reassignments));
    let last = crate::wording::time(*changed(&[1]).time_series.unwrap().time_ms.last().unwrap());
    assert_eq!(title(&[0]), "The request node was never reassigned");
    assert_eq!(
        title(&[0, 0]),
        "No request node was reassigned after the first full placement"
    );
    assert_eq!(
        title(&[1]),
        format!("The request node was reassigned once, at {last}")
    );
    assert_eq!(
        title(&[2]),
        format!("The request node was reassigned 2 times, the last at {last}")
    );
    for reassignments in [&[3, 0, 1, 4][..], &[1, 1], &[0, 0, 9], &[1_000, 0, 0, 1]] {
        let title = title(reassignments);
        let last = crate::wording::time(
            *changed(reassignments)
                .time_series
                .unwrap()
                .time_ms
                .last()
                .unwrap(),
        );
        let who = reassignments
            .iter()
            .filter(|reassignments| **reassignments > 0)
            .count();
        let times = reassignments.iter().sum::<u64>();
        let who = match who {
            2 if reassignments.len() == 2 => "Both request nodes".to_owned(),
            all if all == reassignments.len() => format!("All {all} request nodes"),
            some => format!("{some} of {} request nodes", reassignments.len()),
        };
        assert!(title.starts_with(&who), "{title}");
        let times = format!("{} times", crate::wording::count(times));
        assert!(title.contains(&times), "{title}");
        assert!(title.ends_with(&format!("the last at {last}")), "{title}");
    }
}

#[test]
fn an_axis_of_welfare_that_does_not_start_at_0_says_so() {
    let mut recording = example::recording(6, example::path(6), 3);
    let cut = |recording: &Recording| {
        let scene = Chart::Convergence.compose(recording).unwrap();
        scene.texts().find_map(|text| {
            text.text
                .split_once("credits (axis from ")
                .map(|(_, from)| from.to_owned())
        })
    };
    let time_series = recording.time_series.as_mut().unwrap();
    let samples = time_series.welfare.len();
    time_series.welfare = (0..samples)
        .map(|sample| if sample == 0 { 12.5 } else { 13.5 })
        .collect();
    assert_eq!(cut(&recording).as_deref(), Some("12.5)"));
    recording.time_series.as_mut().unwrap().welfare[0] = 1.0;
    assert_eq!(cut(&recording), None);
}

#[test]
fn without_a_full_placement_the_title_claims_no_reassignment() {
    let mut recording = changed(&[3, 1]);
    recording.summary.request_mut().reassignments = None;
    assert_eq!(
        title(Chart::Stability, &recording),
        "The request nodes never all had a holder at the same time"
    );
    for request in &mut recording.time_series.as_mut().unwrap().requests {
        request.holder.fill(None);
    }
    assert_eq!(
        title(Chart::Stability, &recording),
        "No request node ever had a holder"
    );
}
