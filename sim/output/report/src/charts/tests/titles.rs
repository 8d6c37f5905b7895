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
    recording.summary.request_mut().reassignments = reassignments.iter().sum();
    recording
}

#[test]
fn the_title_on_stability_counts_reassignments() {
    for (reassignments, begins) in [
        (&[1][..], "1 reassignment, at"),
        (&[2], "2 reassignments, the last at"),
        (&[3, 0, 1, 4], "8 reassignments, the last at"),
        (&[1_000, 0, 0, 1], "1,001 reassignments, the last at"),
    ] {
        let recording = changed(reassignments);
        let last = recording.time_series.as_ref().unwrap().end_ms(0.0);
        assert_eq!(
            title(STABILITY, &recording),
            format!("{begins} {}", crate::wording::milliseconds(last))
        );
    }
    assert_eq!(title(STABILITY, &changed(&[0, 0])), "No reassignments");
}

#[test]
fn an_axis_of_welfare_that_does_not_start_at_0_says_so() {
    let mut recording = example::recording(6, example::path(6), 3);
    let cut = |recording: &Recording| {
        let scene = CONVERGENCE.compose(recording).unwrap();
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
fn the_title_on_stability_counts_request_nodes_that_lost_their_holder() {
    let mut recording = changed(&[0, 0]);
    let requests = &mut recording.time_series.as_mut().unwrap().requests;
    for request in requests.iter_mut() {
        request.holder.fill(Some("a".to_owned()));
    }
    *requests[1].holder.last_mut().unwrap() = None;
    assert_eq!(
        title(STABILITY, &recording),
        "No reassignments; 1 request node lost its holder"
    );
}

#[test]
fn without_any_holder_the_title_claims_no_reassignment() {
    let mut recording = changed(&[0, 0]);
    for request in &mut recording.time_series.as_mut().unwrap().requests {
        request.holder.fill(None);
    }
    assert_eq!(
        title(STABILITY, &recording),
        "No request node ever had a holder"
    );
}

#[test]
fn an_auction_is_only_named_where_prices_move() {
    let mut summary = example::recording(2, example::path(2), 1).summary;
    assert_eq!(summary.strategy_in_words(), "coalition");
    summary.request_mut().auction = "dutch".to_owned();
    assert_eq!(summary.strategy_in_words(), "coalition, Dutch auction");
}
