//! Lengths and speeds at the ends of what numbers can hold.

use huddle_sim::random::{Purpose, draw, unit};
use itertools::Itertools;
use serde_json::Value;

use super::{STRATEGIES, summary, try_load};

/// Three robots and five tasks at random places.
#[derive(Clone, Copy)]
struct Site {
    seed: u64,
    /// The side of its square. Robots need 100 s for that.
    side: f64,
    /// Where the square begins on the first axis.
    east: f64,
    range: f64,
}

impl Site {
    fn of(seed: u64) -> Self {
        Self {
            seed,
            side: 1024.0,
            east: 0.0,
            range: 300.0,
        }
    }

    fn text(self) -> String {
        let Self {
            seed,
            side,
            east,
            range,
        } = self;
        let place = |number| {
            let [x, y] =
                [0, 1].map(|axis| side * unit(draw(seed, Purpose::Sampling, number, axis)));
            format!("x: {:e}, y: {y:e}", east + x)
        };
        let speed = side / 100.0;
        let robots = (0..3)
            .map(|it| format!("r{it}: {{type: r, speed: {speed:e}, {}}}", place(it)))
            .join(", ");
        let tasks = (3..8)
            .map(|it| format!("t{it}: {{type: t, {}}}", place(it)))
            .join(", ");
        let strategy = STRATEGIES[seed as usize % STRATEGIES.len()];
        format!(
            "version: 1\nname: site\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\nmission: {{}}\n\
             container: {{range: {range:e}, nodes: {{{robots}}}}}\nrequest: {{nodes: {{{tasks}}}}}\n\
             bidding: {{strategy: {strategy}}}"
        )
    }

    fn result(self) -> [Value; 4] {
        let summary = summary(&self.text());
        ["verdict", "tasks_done", "makespan_ms", "messages"].map(|key| summary[key].clone())
    }
}

#[test]
fn a_huge_range_is_like_any_that_covers_the_site() {
    for site in (0..5).map(Site::of) {
        let covering = Site { range: 1e5, ..site }.result();
        for range in [1e100, 1e153, 1e160, f64::MAX] {
            assert_eq!(Site { range, ..site }.result(), covering, "{range:e}");
        }
    }
}

#[test]
fn large_and_small_units_of_length_change_nothing() {
    for site in (0..5).map(Site::of) {
        // Powers of two change no digit.
        for factor in [-16, 26].map(|power| 2_f64.powi(power)) {
            let scaled = Site {
                side: site.side * factor,
                range: site.range * factor,
                ..site
            };
            assert_eq!(
                scaled.result()[..3],
                site.result()[..3],
                "{}",
                scaled.text()
            );
        }
    }
}

#[test]
fn a_mission_far_from_the_origin_gets_done() {
    for site in (0..5).map(Site::of) {
        for east in [1e12, 1e15, 1e17] {
            let far = Site { east, ..site };
            assert_eq!(far.result()[1], 5, "{}", far.text());
        }
    }
}

#[test]
fn lengths_that_cannot_be_compared_are_refused() {
    for (side, expected) in [
        (1e-200, "at least 1e-100"),
        (1e-5, "in a smaller unit"),
        (1e13, "in a larger unit"),
        (1e200, "from -1e100 to 1e100"),
    ] {
        let found = try_load(
            &Site {
                side,
                ..Site::of(0)
            }
            .text(),
        )
        .unwrap_err();
        let found = found.split_whitespace().join(" ");
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn robots_trade_tasks_at_one_place_as_they_do_tasks_a_hair_apart() {
    let distance = |gap: f64| {
        let [b, c] = [98.0 + gap, 98.0 + 2.0 * gap];
        let found = summary(&format!(
            "version: 1
name: heap
container:
  range: 500
  nodes:
    A: {{type: r, speed: 1, x: 17, y: 44}}
    B: {{type: r, speed: 1, x: 8, y: 19}}
    C: {{type: r, speed: 1, x: 53, y: 42}}
request:
  nodes:
    a: {{type: t, x: 98, y: 77, duration: 100, appears: 80}}
    b: {{type: t, x: {b}, y: 77, duration: 100}}
    c: {{type: t, x: {c}, y: 77, duration: 100}}
mapping: {{t: r}}
routes: {{objective: makespan}}
mission: {{}}"
        ));
        found["distance"].as_f64().unwrap()
    };
    let [together, apart] = [0.0, 1e-6].map(distance);
    assert!((together - apart).abs() < 0.1, "{together}, {apart}");
}
