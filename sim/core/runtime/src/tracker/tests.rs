//! The tracker on its own, without a runtime.

use huddle_problem::model::{ContainerBuilder, RequestId};
use huddle_problem::outcome::{Verdict, ViewHistory};
use huddle_samples::instances::{self, Mix};
use itertools::Itertools;

use huddle_problem::model::Tender;

use super::*;
use crate::ending::{Ended, Ending};

/// A path with too many nodes to watch all.
fn crowded() -> Arc<Instance> {
    let mut container = ContainerBuilder::default();
    for position in 0..MAX_WATCHED + 100 {
        let node = container.node(format!("n{position}"));
        if position > 0 {
            container.undirected(ContainerId(node.0 - 1), node);
        }
    }
    let small = instances::random(1, &Mix::small());
    Arc::new(Instance {
        container: container.build(),
        tender: Tender {
            request: small.tender.request,
            ..Tender::default()
        },
    })
}

fn silent(at: Nanos) -> Ended {
    let (traffic, footprints) = Default::default();
    Ended {
        run: Default::default(),
        heartbeats_per_second: 0.0,
        has_work_left: false,
        ending: Ending::Quiescent,
        at,
        traffic,
        footprints,
        cycle: None,
        warnings: Vec::new(),
    }
}

fn nothing(instance: &Instance) -> Result<Decision, RuntimeError> {
    Ok(Decision::of(Stitching::empty(instance.request.len())))
}

/// One of two views, depending on whether a state is even.
fn alternating(instance: &Instance, state: u64) -> Result<Decision, RuntimeError> {
    let mut decision = nothing(instance)?;
    decision
        .stitching
        .set(RequestId(0), Some(ContainerId(state as u32 % 2)));
    Ok(decision)
}

#[test]
fn a_long_view_log_stays_bounded_and_keeps_the_first_and_the_last_view_of_each_node() {
    let instance = Arc::new(instances::random(1, &Mix::small()));
    let mut log = ViewLog::default();
    let empty = DecidedView::empty(&instance);
    let views = [0, 1].map(|state| {
        Arc::new(empty.followed_by(alternating(&instance, state).unwrap(), &instance))
    });
    let steps = ViewHistory::MAX_CHANGES as u64;
    for (step, node) in (0..=steps).cartesian_product(0..3) {
        log.push(
            step * 1_000,
            ContainerId(node),
            Some(Arc::clone(&views[usize::from(step % 3 == 1)])),
        );
        log.end_sample(step * 1_000);
    }
    let history = log.history(steps * 1_000, |_| &instance);
    assert!((1_000..=ViewHistory::MAX_CHANGES).contains(&history.changes.len()));
    for node in 0..3 {
        let own: Vec<_> = history
            .changes
            .iter()
            .filter(|change| change.node.0 == node)
            .collect();
        assert_eq!((own[0].at, own[0].view), (0, Some(1)));
        assert_eq!(own[own.len() - 1].view, Some(2));
    }
}

#[test]
fn views_that_follow_from_others_compare_as_their_stitchings_do() {
    for seed in 0..200 {
        let instance = instances::random(seed, &Mix::small());
        let (nodes, requests) = (instance.container.len() as u64, instance.request.len());
        let mut views = vec![DecidedView::empty(&instance)];
        for step in 0..12 {
            let draw = |purpose: u64| mix(seed << 16 | step << 8 | purpose);
            let last = views.last().unwrap();
            let mut stitching = last.stitching.clone();
            let holder = (draw(0) % 4 > 0).then(|| ContainerId((draw(1) % nodes) as u32));
            stitching.set(RequestId::at(draw(2) as usize % requests), holder);
            views.push(last.followed_by(Decision::of(stitching), &instance));
        }
        let rank = |view: &DecidedView| view.stitching.rank(instance.objective(&view.stitching));
        for (one, other) in views.iter().cartesian_product(&views) {
            assert_eq!(one == other, one.stitching == other.stitching, "{seed}");
            assert_eq!(one.is_empty(), one.stitching.stitched() == 0, "{seed}");
            assert_eq!(one.compare(other, &instance), rank(one).cmp(&rank(other)));
        }
    }
}

#[test]
fn nodes_that_are_down_are_not_sampled() {
    let instance = crowded();
    let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
    let (stays, falls): (Vec<ContainerId>, Vec<ContainerId>) = instance
        .container
        .nodes()
        .partition(|node| node.0.is_multiple_of(2));
    for node in stays.iter().chain(&falls) {
        tracker.enter(1, *node, ViewChange::State(node.0.into()));
    }
    for node in &falls {
        tracker.enter(1, *node, ViewChange::Gone);
    }
    let asked = std::cell::Cell::new(0);
    let mut decide = |states: &[ChangedState]| {
        assert!(
            stays.binary_search(&states[0].node).is_ok(),
            "{} is down",
            states[0].node
        );
        asked.set(asked.get() + 1);
        nothing(&instance)
    };
    tracker
        .sample(GRID, Traffic::default(), &mut decide)
        .unwrap();
    assert!(
        (3_000..5_500).contains(&asked.get()),
        "{asked:?} of about 4,096 watched nodes that are up"
    );
    let outcome = tracker.finish(silent(2 * GRID), &mut decide).unwrap();
    assert_eq!(
        outcome.request().components[0].nodes,
        stays.len() + falls.len()
    );
    assert_eq!(
        outcome.request().agreement,
        Some(1.0),
        "of those that are up"
    );
}

#[test]
fn with_too_many_views_to_search_the_outcome_is_the_leading_view_and_not_checked() {
    let instance = crowded();
    let ends_with = |steps: u64| {
        let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
        for node in instance.container.nodes() {
            tracker.enter(1, node, ViewChange::State(node.0.into()));
        }
        // Every node believes that it holds the first request node.
        let mut decide = |states: &[ChangedState]| {
            let mut decision = nothing(&instance)?;
            decision.stitching.set(RequestId(0), Some(states[0].node));
            Ok(Decision { steps, ..decision })
        };
        let outcome = tracker.finish(silent(GRID), &mut decide).unwrap();
        let request = outcome.request();
        (request.is_checked, request.holdings.by_node.len())
    };
    assert_eq!(ends_with(0), (true, instance.container.len()));
    assert_eq!(ends_with(SAMPLE_STEPS), (false, 0));
}

#[test]
fn dropping_a_sample_keeps_its_peak_of_messages_in_flight() {
    let instance = Arc::new(instances::random(1, &Mix::small()));
    // Whichever sample has the peak, a sample that is kept must show it.
    for peak in [3, 77, 1_022, 1_023, 1_024, 1_401] {
        let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
        for sample in 0..3_000 {
            let traffic = Traffic {
                peak_in_flight: if sample == peak { 500 } else { 10 },
                ..Traffic::default()
            };
            tracker.enter(sample, ContainerId(0), ViewChange::State(sample / 2));
            let mut decide =
                |states: &[ChangedState]| alternating(&instance, states[0].fingerprint);
            tracker.sample(sample, traffic, &mut decide).unwrap();
        }
        let outcome = tracker
            .finish(silent(3_000), &mut |_| nothing(&instance))
            .unwrap();
        let samples = &outcome.request().time_series.samples;
        assert!(samples.len() <= TimeSeries::MAX_SAMPLES);
        assert_eq!(
            samples.iter().map(|sample| sample.in_flight).max(),
            Some(500),
            "sample {peak}"
        );
        assert_eq!(
            samples
                .iter()
                .filter(|sample| sample.in_flight == 500)
                .count(),
            1,
            "sample {peak}"
        );
    }
}

#[test]
fn thinning_does_not_make_brief_states_look_long() {
    let instance = Arc::new(instances::random(1, &Mix::small()));
    let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
    // Four of five states last for 1 ns, and together for 0.4% of the time.
    for (round, step) in (0..5_000).cartesian_product(0..5) {
        let at = round * 1_000 + step;
        tracker.enter(at, ContainerId(0), ViewChange::State(round * 5 + step));
        let mut decide = |states: &[ChangedState]| alternating(&instance, states[0].fingerprint);
        tracker.sample(at, Traffic::default(), &mut decide).unwrap();
    }
    let outcome = tracker
        .finish(silent(5_000_000), &mut |_| nothing(&instance))
        .unwrap();
    let samples = outcome.request().time_series.samples.iter().tuple_windows();
    let brief: u64 = samples
        .filter(|(it, _)| it.at % 1_000 < 4)
        .map(|(it, next)| next.at - it.at)
        .sum();
    assert!(brief < 100_000, "{brief} of 5,000,000 ns");
}

#[test]
fn many_components_with_costly_decisions_agree() {
    let mut container = ContainerBuilder::default();
    for pair in 0..30 {
        let [one, other] = ["a", "b"].map(|name| container.node(format!("{name}{pair}")));
        container.undirected(one, other);
    }
    let request = instances::random(1, &Mix::small()).tender.request;
    let instance = Arc::new(Instance {
        container: container.build(),
        tender: Tender {
            request,
            ..Tender::default()
        },
    });
    let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
    for node in instance.container.nodes() {
        tracker.enter(1, node, ViewChange::State((node.0 / 2).into()));
    }
    let mut decide = |states: &[ChangedState]| {
        let mut decision = Decision {
            steps: SAMPLE_STEPS,
            ..nothing(&instance)?
        };
        decision.stitching.set(RequestId(0), Some(states[0].node));
        Ok(decision)
    };
    let outcome = tracker.finish(silent(2), &mut decide).unwrap();
    assert_eq!(outcome.verdict, Verdict::Converged);
    assert!(
        outcome
            .request()
            .components
            .iter()
            .all(|component| component.stitching.stitched() == 1)
    );
}

#[test]
fn which_views_a_costly_sample_decides_does_not_depend_on_the_order_of_reports() {
    let instance = crowded();
    let decided_after = |nodes: Vec<ContainerId>| {
        let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
        for node in nodes {
            tracker.enter(1, node, ViewChange::State(u64::from(node.0) + 1));
        }
        let mut decided = Vec::new();
        let mut decide = |states: &[ChangedState]| {
            decided.push(states[0].node);
            Ok(Decision {
                steps: SAMPLE_STEPS,
                ..nothing(&instance)?
            })
        };
        tracker.sample(1, Traffic::default(), &mut decide).unwrap();
        decided
    };
    let ascending = decided_after((0..100).map(ContainerId).collect());
    let descending = decided_after((0..100).rev().map(ContainerId).collect());
    assert_eq!(ascending.len(), 2);
    assert_eq!(ascending, descending);
}

#[test]
fn passing_views_of_a_small_container_share_one_budget_and_the_last_is_decided() {
    let instance = Arc::new(instances::random(1, &Mix::small()));
    let mut tracker = ViewTracker::new(&instance, instance.container.division().clone());
    let mut decided = Vec::new();
    let mut decide = |states: &[ChangedState]| {
        decided.push(states[0].fingerprint);
        Ok(Decision {
            steps: SAMPLE_STEPS / 2,
            ..nothing(&instance)?
        })
    };
    // One change every 10 µs.
    for change in 1..=5_000 {
        let at = change * 10_000;
        tracker.enter(at, ContainerId(0), ViewChange::State(change));
        if tracker.is_due(at, at + 10_000) {
            tracker.sample(at, Traffic::default(), &mut decide).unwrap();
        }
    }
    let outcome = tracker.finish(silent(50_000_000), &mut decide).unwrap();
    assert!(outcome.warnings[0].contains("views were sampled"));
    assert!(decided.len() < 40, "{} decisions", decided.len());
    assert_eq!(decided[..10], (1..=10).collect_vec());
    assert_eq!(decided.last(), Some(&5_000));
}
