//! Routes worked out by hand.

use super::*;

const ROBOT: Robot = Robot {
    decay: std::f64::consts::LN_2,
    ..Robot::new(Place::flat(0.0, 0.0), 10.0)
};

/// A task of 8 credits on the x axis, with its times in seconds.
fn task(request: u32, x: f64, earliest: u64, latest: u64, duration: u64) -> Task {
    Task {
        request: RequestId(request),
        place: Place::flat(x, 0.0),
        destination: None,
        earliest: earliest * SECOND,
        latest: Some(latest * SECOND),
        duration: duration * SECOND,
        credits: Credits::ONE.times(8),
        threshold: Credits::ZERO,
    }
}

#[test]
fn a_robot_waits_for_a_window_and_the_discount_runs_from_its_opening() {
    let route = Route::new(
        &Travel::Straight,
        ROBOT,
        [task(0, 10.0, 3, 9, 2), task(1, 30.0, 5, 9, 0)],
    );
    let times: Vec<_> = route
        .visits
        .iter()
        .map(|visit| [visit.arrives, visit.starts, visit.ends()].map(|time| time / SECOND))
        .collect();
    assert_eq!(times, [[1, 3, 5], [7, 7, 7]]);
    assert_eq!(route.worth().to_f64(), 8.0 + 2.0);
    assert_eq!(route.length(), 30.0);
}

#[test]
fn a_task_may_start_at_the_very_end_of_its_window_and_end_after_it() {
    let first = task(0, 10.0, 0, 1, 5);
    assert_eq!(
        Route::new(&Travel::Straight, ROBOT, [first]).check(),
        Ok(())
    );
    assert_eq!(
        Route::new(&Travel::Straight, ROBOT, [first, task(1, 20.0, 0, 6, 0)]).check(),
        Err(Infeasible::Late(RequestId(1)))
    );
}

#[test]
fn a_route_may_be_exactly_as_long_as_its_maximum() {
    // In floating point, these three legs add up to more than 0.9.
    let tasks = [0.3, 0.1, 0.5].map(|x| task(0, x, 0, 9, 0));
    let check = |max_length| {
        let robot = Robot {
            max_length: Some(max_length),
            ..ROBOT
        };
        Route::new(&Travel::Straight, robot, tasks).check()
    };
    assert_eq!(check(0.9), Ok(()));
    assert_eq!(check(0.899_999), Err(Infeasible::TooLong));
}

#[test]
fn a_journey_that_outlasts_the_clock_is_worth_nothing() {
    let robot = Robot {
        speed: 1e-300,
        ..ROBOT
    };
    let route = Route::new(
        &Travel::Straight,
        robot,
        [task(0, 1e9, 0, 9, 9), task(1, -1e9, 0, 9, 9)],
    );
    assert_eq!(route.worth(), Credits::ZERO);
    assert_eq!(route.check(), Err(Infeasible::Late(RequestId(0))));
}

#[test]
fn the_journey_to_the_end_point_counts_towards_the_length_and_the_shift() {
    let route = |latest, tasks: &[Task]| {
        let robot = Robot {
            end: Some(Place::new(10.0, 0.0, 30.0)),
            earliest: 2 * SECOND,
            latest: Some(latest * SECOND),
            ..ROBOT
        };
        Route::new(&Travel::Straight, robot, tasks.iter().copied())
    };
    let tasks = [task(0, 50.0, 0, 9, 1)];
    let finish = Finish {
        length: 100.0,
        ends: 13 * SECOND,
    };
    assert_eq!(route(13, &tasks).finish(), finish);
    assert_eq!(route(13, &tasks).check(), Ok(()));
    assert_eq!(route(12, &tasks).check(), Err(Infeasible::Overtime));
    assert_eq!(route(2, &[]).finish(), Finish::default(), "it stays");
}
