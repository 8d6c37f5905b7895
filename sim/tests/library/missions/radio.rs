//! Robots know of the radio only what they hear, and send what their neighbours lack.

mod ssi;

use huddle_samples::effort::scaled;
use huddle_sim::event::EventKind;
use huddle_sim::plan::SECOND;

use super::random::Case;
use super::{judge, load, log, on_a_line, run, seeds, summary, try_load};

pub const TALKERS: [&str; 4] = ["exchange", "cbba", "nearest", "ssi"];

/// Robots and tasks at random places, all within range.
pub fn crowd(seed: u64, robots: u32, tasks: u32, strategy: &str, network: &str) -> String {
    let places = "attributes: {x: {uniform: [0, 1000]}, y: {uniform: [0, 1000]}}";
    format!(
        "version: 1\nname: crowd\nmapping: {{t: r}}\nroutes: {{objective: makespan}}\n\
         container: {{pools: {{r: {{count: {robots}, type: r, speed: 5}}}}, range: 2000, {places}}}\n\
         request: {{nodes: {{t: {{type: t, replicas: {tasks}}}}}, {places}}}\nmission: {{}}\n\
         bidding: {{strategy: {strategy}}}\nnetwork: {{latency: 10ms, {network}}}\nrun: {{seed: {seed}}}\n"
    )
}

/// Only `A` sees the task, and only `B` can do it.
fn lookout(more: &str) -> String {
    let more = format!("mission: {{tasks: discovered, sensing: 10}}\n{more}");
    on_a_line("a: {type: t, x: 5, y: 0, only: [B]}", &more).replace("range: 5", "range: 500")
}

#[test]
fn runs_that_lose_no_message_are_the_same_whatever_the_settings_of_loss() {
    for strategy in TALKERS {
        let (_, expected) = run(&load(&crowd(0, 5, 25, strategy, "")));
        for network in [
            "loss: 0.000000001",
            "burst: {enter: 0.000000001, leave: 0.2}",
            "burst: {mean_loss: 0.000000001, length: 50}",
            "fading: {range: 1000000000}",
        ] {
            let (outcome, events) = run(&load(&crowd(0, 5, 25, strategy, network)));
            assert_eq!(outcome.lost, 0);
            assert!(events == expected, "{strategy}, {network}");
        }
    }
}

#[test]
fn news_is_repeated_until_it_is_confirmed_and_no_longer() {
    for strategy in TALKERS {
        let after = |more: &str| {
            let text = lookout(&format!("bidding: {{strategy: {strategy}}}\n{more}"));
            let (outcome, _) = run(&load(&text));
            assert_eq!(log(&outcome).done().count(), 1, "{text}");
            log(&outcome).transmissions
        };
        assert!(after("") <= 10, "{strategy}");
        after("network: {loss: 0.9}");
        // The robots are not told of the outage, and back off while it lasts.
        let outage = after("events: [{at: 0s, link_down: [A, B], lasts: 10min}]");
        assert!((20..200).contains(&outage), "{strategy}: {outage}");
    }
}

#[test]
fn a_robot_that_passes_by_learns_what_was_said_before_it_came() {
    // `B` drives to `b` and passes `A`, which has long been silent about `a`.
    let tasks = "a: {type: t, x: 0, y: 9, only: [B]}, b: {type: t, x: 100, y: 9, only: [B]}";
    for strategy in TALKERS {
        let more = format!(
            "mission: {{tasks: discovered, sensing: 10}}\nbidding: {{strategy: {strategy}}}"
        );
        let text = on_a_line(tasks, &more)
            .replace("x: 100, y: 0", "x: 100, y: 0, end_x: -100, end_y: -9")
            .replace("range: 5", "range: 8");
        assert_eq!(summary(&text)["tasks_done"], 2, "{strategy}");
    }
}

#[test]
fn in_a_crowd_one_robot_speaks_for_all_and_sends_no_whole_states() {
    let (robots, tasks) = (20, 100);
    let (outcome, events) = run(&load(&crowd(0, robots, tasks, "cbba", "")));
    // The first auction is over by then.
    let later = events.iter().filter(|event| event.at > 10 * SECOND);
    let sizes = Vec::from_iter(later.filter_map(|event| match event.kind {
        EventKind::Sent { bytes, .. } => Some(bytes),
        _ => None,
    }));
    assert_eq!(log(&outcome).done().count(), tasks as usize);
    // If each robot passed on that a task is done, there would be 20 broadcasts for each.
    let broadcasts = sizes.len() as u32 / (robots - 1);
    assert!(broadcasts < 6 * tasks, "{broadcasts}");
    // The 20 plans alone take up to 3,200 bytes.
    let mean = sizes.iter().sum::<u32>() / sizes.len() as u32;
    assert!(mean < 500, "{mean}");
}

#[test]
fn a_slow_radio_costs_little_time() {
    for strategy in TALKERS {
        let total = |bandwidth: &str| {
            let network = format!("loss: 0.3, bandwidth: {bandwidth}");
            let makespan = |seed| {
                let (outcome, _) = run(&load(&crowd(seed, 5, 25, strategy, &network)));
                log(&outcome).makespan.unwrap() as f64
            };
            seeds(6).map(makespan).sum::<f64>()
        };
        let ratio = total("250B/s") / total("100kB/s");
        assert!(ratio < 1.35, "{strategy}: {ratio}");
    }
}

#[test]
fn a_robot_declines_a_task_that_it_knows_to_be_taken() {
    // `B` sees `C` at the task, and `A` would go on offering it to `B`.
    let text =
        "version: 1\nname: offer\nmapping: {t: r}\nroutes: {objective: makespan}\nmission: {}
container: {edges: [[A, B]], nodes: {A: {type: r, x: 0, y: 0, speed: 1},
  B: {type: r, x: 50, y: 0, speed: 1}, C: {type: r, x: 110, y: 0, speed: 1}}}
request: {nodes: {dig: {type: t, x: 100, y: 0, duration: 3min}}}";
    let (outcome, _) = run(&load(text));
    assert_eq!(log(&outcome).done().count(), 1);
    assert!(outcome.messages < 30, "{}", outcome.messages);
}

#[test]
fn trades_are_not_undone_for_ever() {
    for seed in seeds(scaled(150)) {
        let text = |strategy| Case::with_waits_in_sight(seed, strategy).text();
        let [trades, bids] = ["exchange", "cbba"].map(|it| run(&load(&text(it))).0.messages);
        assert!(
            trades <= 20 * bids + 200,
            "{trades} against {bids}\n{}",
            text("exchange")
        );
    }
}

#[test]
fn robots_do_not_take_turns_for_ever_at_leaving_the_tasks_at_which_they_wait() {
    judge::confirm(&Case::random(520, "exchange").with_limits().with_crashes());
}

#[test]
fn exchange_does_not_wait_for_a_robot_that_has_evidently_crashed() {
    // `A` crashes ten seconds into an hour of work, which would keep its claim standing.
    let task = "a: {type: t, x: 10, y: 0, duration: 1h}";
    let crash = "events: [{at: 20s, crash: A}]";
    let silent = on_a_line(task, &format!("mission: {{}}\n{crash}"));
    let silent = silent.replace("range: 5", "range: 500");
    // Here, `A` has left the range, but `B` sees the task.
    let seen = on_a_line(task, &format!("mission: {{sensing: 500}}\n{crash}"));
    let seen = seen.replace("x: 100", "x: -4");
    for text in [silent, seen] {
        let (outcome, _) = run(&load(&text));
        let seconds = log(&outcome).makespan.unwrap() / SECOND;
        assert!(seconds <= 3_600 + 20 + 90, "{seconds} s\n{text}");
    }
}

#[test]
fn without_relay_nearest_tells_nobody_of_tasks() {
    let done = |relay| {
        let more = format!("bidding: {{strategy: {{nearest: {{relay: {relay}}}}}}}");
        summary(&lookout(&more))["tasks_done"].clone()
    };
    assert_eq!([done(true), done(false)], [1, 0]);

    // Its claim still keeps the other robot away.
    let more = "mission: {}\nbidding: {strategy: {nearest: {relay: false}}}";
    let text = on_a_line("a: {type: t, x: 40, y: 0}", more).replace("range: 5", "range: 500");
    assert!(summary(&text)["distance"].as_f64().unwrap() < 41.0);
}

#[test]
fn with_a_range_of_0_even_robots_at_one_place_hear_nothing() {
    let text = on_a_line("a: {type: t, x: 10, y: 0, duration: 5}", "mission: {}");
    let text = text
        .replace("x: 100", "x: 0")
        .replace("range: 5", "range: 0");
    let found = summary(&text);
    assert_eq!([&found["messages"], &found["tasks_done"]], [0, 1]);
    assert_eq!(found["duplicate_visits"], 1);
}

#[test]
fn most_transmissions_are_those_of_the_robot_that_sends_most() {
    // With two robots, each transmission is one message.
    let text = crowd(1, 2, 25, "exchange", "loss: 0.3");
    let (_, events) = run(&load(&text));
    let mut sent = [0, 0];
    for event in events {
        if let EventKind::Sent { .. } = event.kind {
            sent[event.node.index()] += 1;
        }
    }
    let found = summary(&text);
    assert_eq!(found["most_transmissions"], sent[0].max(sent[1]));
    assert_eq!(found["transmissions"], sent[0] + sent[1]);
}

#[test]
fn bursts_can_be_given_by_their_mean_loss_and_length() {
    let text = |burst: &str| crowd(0, 2, 2, "cbba", &format!("burst: {burst}"));
    for (mean_loss, length) in [(0.3, 5.0), (0.9, 9.0), (0.0, 1.0)] {
        let plan = load(&text(&format!(
            "{{mean_loss: {mean_loss}, length: {length}}}"
        )));
        let impairment = &plan.network.impairment;
        assert!((impairment.loss_on(0) - mean_loss).abs() < 1e-12);
        assert_eq!(impairment.burst.unwrap().leave, 1.0 / length);
    }
    for (burst, reason) in [
        ("{mean_loss: 0.9, length: 2}", "`length` of at least 9"),
        ("{mean_loss: 0.3}", "requires `length`"),
        ("{enter: 0.3, length: 2}", "requires `leave`"),
        (
            "{mean_loss: 0.3, length: 2, loss: 0.5}",
            "cannot be combined",
        ),
    ] {
        let error = try_load(&text(burst)).unwrap_err();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_neighbour_that_never_answers_does_not_make_a_mission_stall() {
    // Nobody finds `far`, and `B` never confirms that `a` is done.
    let tasks = "a: {type: t, x: 1, y: 0}, far: {type: t, x: 50, y: 30}";
    for strategy in TALKERS {
        let more = format!(
            "mission: {{tasks: discovered, sensing: 10}}\nbidding: {{strategy: {strategy}}}\n\
             events: [{{at: 0s, link_down: [A, B]}}]"
        );
        let text = on_a_line(tasks, &more).replace("range: 5", "range: 500");
        let text = text.replace("speed: 1", "speed: 100");
        assert_eq!(summary(&text)["verdict"], "completed", "{strategy}");
    }
}

#[test]
fn full_queues_are_not_flooded_with_repetitions() {
    let bytes = |network: &str| -> u64 {
        let texts = (0..3).map(|seed| crowd(seed, 10, 30, "exchange", network));
        texts.map(|text| run(&load(&text)).0.bytes).sum()
    };
    let [idle, busy] = ["", "processing: 30ms"].map(bytes);
    assert!(busy <= 5 * idle, "{busy} against {idle}");
}

#[test]
fn exchange_leaves_no_task_to_unheard_robots_if_it_cannot_come_back_for_it() {
    // `A` has time for all tasks only if it begins with the far one, and `B` has no time for any.
    let text =
        "version: 1\nname: alone\nmapping: {t: r}\nroutes: {objective: makespan}\nmission: {}
container:
  nodes:
    A: {type: r, speed: 1, x: 0, y: 0, latest: 400}
    B: {type: r, speed: 1, x: 0, y: 900, latest: 1}
  range: 200
request:
  nodes:
    far: {type: t, x: -120, y: 0}
    one: {type: t, x: 50, y: 0}
    two: {type: t, x: 100, y: 0}
    three: {type: t, x: 150, y: 0}
";
    assert_eq!(summary(text)["tasks_done"], 4);
}
