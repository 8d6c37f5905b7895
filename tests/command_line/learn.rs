//! `huddle learn`: the table that it writes, and nodes that bid by it.

use serde_json::Value as Json;

use crate::place::Place;

/// Each second a job comes, worth 1 or 4 with even odds, and holds the only slot for three.
const ONE_SLOT: &str = "\
version: 1
name: one-slot
container: {nodes: {A: {slots: 1}}}
resources: {slots: {}}
workload:
  jobs: {small: {worth: 1, demand: {slots: 1}}, large: {worth: 4, demand: {slots: 1}}}
  arrivals: {interval: 1s}
  lifetime: 3s
  until: {jobs: 1000}
bidding: {strategy: central}
";

/// The share of all worth that ran with these credits.
fn earned(place: &Place, credits: &str) -> f64 {
    let mut run = place.huddle("run --no-charts --format json slot.yaml --set");
    let ended = run.arg(format!("credits={credits}")).assert().success();
    let summary: Json = serde_json::from_slice(&ended.get_output().stdout).unwrap();
    summary["earned"]
        .as_f64()
        .expect("some jobs are worth more than others")
}

#[test]
fn nodes_that_bid_by_the_table_beside_the_scenario_earn_more_than_those_that_take_every_job() {
    let place = Place::with(&[("slot.yaml", ONE_SLOT)]);
    let learn = |output: &str| {
        let ended = place.run(&format!(
            "learn slot.yaml --episodes 400 --seed 1 -o {output}"
        ));
        assert_eq!(ended.code, Some(0), "{}", ended.error);
        std::fs::read(place.path(output)).unwrap()
    };
    assert!(
        learn("room.json") == learn("again.json"),
        "the same seed gives the same table"
    );
    assert!(place.path("room-reward.png").exists());
    let learned = earned(&place, "{learned: room.json}");
    let all = earned(&place, "best_fit");
    assert!(
        learned > 1.1 * all,
        "{learned} is earned, and {all} with every job that fits"
    );
}

#[test]
fn a_table_keeps_capacity_only_where_jobs_have_a_worth_and_the_run_says_that_it_does() {
    let place = Place::with(&[("slot.yaml", ONE_SLOT)]);
    place.run("learn slot.yaml --episodes 400");
    let run = "run --no-charts slot.yaml --set credits.learned=learned.json --set \
               workload.arrivals.interval=4s";
    let output = place.run(run).output;
    assert!(
        output.contains("1 with capacity that is kept for more valuable jobs"),
        "{output}"
    );
    let output = place
        .run(&format!("{run} --set workload.jobs.large.worth=1"))
        .output;
    assert!(output.contains("1,000 arrived: 1,000 finished"), "{output}");
}

#[test]
fn a_table_gets_a_price_when_it_goes_on_learning_with_jobs_that_have_a_worth() {
    let place = Place::with(&[
        ("slot.yaml", ONE_SLOT),
        ("plain.yaml", &ONE_SLOT.replace("worth: 4", "worth: 1")),
    ]);
    let has_price = |command: &str, table: &str| {
        let ended = place.run(&format!("learn --episodes 4 -o {table} {command}"));
        assert_eq!(ended.code, Some(0), "{ended:?}");
        std::fs::read_to_string(place.path(table))
            .unwrap()
            .contains(r#""price":"#)
    };
    assert!(
        !has_price("plain.yaml", "first.json")
            && has_price("slot.yaml --from first.json", "second.json")
    );
}

#[test]
fn jobs_of_a_list_are_not_called_new() {
    let scenario = "version: 1\nname: list\ncontainer: {nodes: {A: {slots: 3}}}\nresources: \
                    {slots: {}}
workload: {file: list.csv, columns: {demand: {slots: slots}}, arrivals: {rate: 1}, lifetime: 3s}";
    let place = Place::with(&[
        ("list.yaml", scenario),
        ("list.csv", "slots\n1\n2\n1\n3\n1\n"),
    ]);
    let ended = place.run("learn list.yaml --episodes 4");
    assert!(
        ended.output.contains("every sample has the same list"),
        "{ended:?}"
    );
}

#[test]
fn an_option_that_replaces_a_file_does_not_replace_the_scenario() {
    let place = Place::with(&[("slot.yaml", ONE_SLOT)]);
    for command in [
        "learn slot.yaml -o",
        "test slot.yaml --junit",
        "ask pending -f slot.yaml --page",
    ] {
        let ended = place.run(&format!("{command} slot.yaml"));
        assert!(
            ended.code == Some(2) && ended.error.contains("slot.yaml exists, and is not"),
            "{ended:?}"
        );
    }
    assert_eq!(
        std::fs::read_to_string(place.path("slot.yaml")).unwrap(),
        ONE_SLOT
    );
}

#[cfg(unix)]
#[test]
fn an_interrupt_keeps_the_table_that_was_there() {
    let place = Place::with(&[("slot.yaml", ONE_SLOT)]);
    assert_eq!(
        place.run("learn slot.yaml --episodes 16 -o room.json").code,
        Some(0)
    );
    let before = std::fs::read(place.path("room.json")).unwrap();
    // An interrupt before the end of the first round saves nothing.
    for seconds in [1, 4, 16] {
        let mut command = place.huddle_process("learn slot.yaml --episodes 1000000 -o room.json");
        let mut running =
            crate::place::Running(command.stderr(std::process::Stdio::null()).spawn().unwrap());
        std::thread::sleep(std::time::Duration::from_secs(seconds));
        running.interrupt();
        running.wait();
        assert!(std::fs::read(place.path("room.json")).unwrap() == before);
        if place.path("room.interrupted.json").exists() {
            return;
        }
    }
    panic!("nothing was saved");
}

#[test]
fn a_table_that_cannot_be_written_is_refused_before_the_first_episode() {
    let place = Place::with(&[("slot.yaml", ONE_SLOT)]);
    for (output, code) in [("results/", 2), ("slot.yaml/deep/table.json", 3)] {
        let ended = place.run(&format!("learn slot.yaml --episodes 1000000 -o {output}"));
        assert_eq!(ended.code, Some(code), "{ended:?}");
    }
}

#[test]
fn a_table_that_knows_one_of_two_tasks_knows_half_of_the_job() {
    let jobs = "{small: {worth: 1, demand: {slots: 1}}, large: {worth: 4, demand: {slots: 1}}}";
    let pair =
        "{pair: {request: {nodes: {a: {demand: {slots: 0.5}}, b: {demand: {slots: 0.25}}}}}}";
    let place = Place::with(&[("slot.yaml", &ONE_SLOT.replace(jobs, pair))]);
    assert_eq!(place.run("learn slot.yaml --episodes 4").code, Some(0));
    let other = "--set workload.jobs.pair.request.nodes.b.demand.slots=0.125";
    let ended = place.run(&format!(
        "run slot.yaml --set credits.learned=learned.json {other}"
    ));
    assert!(ended.error.contains("covers only 50%"), "{ended:?}");
}

/// The reward of a rule in the table that `learn` prints, in percent.
fn reward(output: &str, rule: &str) -> f64 {
    let row = output
        .lines()
        .find_map(|line| line.strip_prefix(&format!("  {rule} ")))
        .expect(output);
    row.split('%').next().unwrap().trim().parse().unwrap()
}

#[test]
fn a_rule_gains_nothing_from_refusing_long_jobs() {
    // Nodes that spread the short jobs have no room for a long one.
    let text = "{version: 1, name: it, container: {pools: {n: {count: 20, cpu: 8, gpu: 0}}}, \
                resources: {cpu: {}, gpu: {}},
        workload: {arrivals: {rate: 8}, until: {jobs: 1000}, jobs: {
            short: {weight: 200, demand: {cpu: 1}, lifetime: {exponential: {mean: 10s}}},
            long: {weight: 1, demand: {cpu: 8}, lifetime: 1000s}, nowhere: {demand: {gpu: 1}, \
                lifetime: 1s}}}}";
    let output = Place::with(&[("it.yaml", text)])
        .run("learn it.yaml --episodes 4")
        .output;
    assert!(output.contains("cpu allocated"), "{output}");
    assert!(
        reward(&output, "best_fit") > 1.1 * reward(&output, "spread"),
        "{output}"
    );
}

#[test]
fn an_idle_cluster_learns_to_refuse_nothing() {
    let text = "{version: 1, name: it, container: {pools: {n: {count: 40, cpu: 8, mem: 16}}}, \
                resources: {cpu: {}, mem: {}},
        workload: {arrivals: {rate: 1}, lifetime: 5s, until: {jobs: 100}, jobs: {
            a: {weight: 3, worth: 1, demand: {cpu: 1, mem: 2}}, b: {worth: 100, demand: {cpu: 8, \
                mem: 4}}}}}";
    let output = Place::with(&[("it.yaml", text)])
        .run("learn it.yaml --episodes 4")
        .output;
    assert!(
        reward(&output, "untrained") < 99.0 && reward(&output, "learned") == 100.0,
        "{output}"
    );
}

#[test]
fn the_map_of_an_earlier_table_does_not_stay_beside_one_without_a_map() {
    let place = Place::with(&[
        ("slot.yaml", ONE_SLOT),
        ("learned.svg", "<svg><text>learned on other</text></svg>"),
    ]);
    assert_eq!(place.run("learn slot.yaml --episodes 4").code, Some(0));
    assert!(!place.path("learned.svg").exists());
}

#[test]
fn the_reward_is_the_resource_that_jobs_hold_longest() {
    let jobs = "short: {demand: {gpu: 2}, lifetime: 1ms}, long: {demand: {cpu: 4}, lifetime: 100s}";
    let text = format!(
        "version: 1\nname: it\ncontainer: {{nodes: {{a: {{cpu: 8, gpu: 2}}}}}}\nresources: {{cpu: \
         {{}}, gpu: {{}}}}\nworkload: {{jobs: {{{jobs}}}, arrivals: {{rate: 1}}, until: {{jobs: \
         50}}}}\n"
    );
    let told = Place::with(&[("it.yaml", &text)]).run("learn it.yaml --episodes 4 -o table.json");
    assert!(told.output.contains("cpu allocated"), "{told:?}");
}

#[test]
fn only_pictures_of_an_earlier_table_are_replaced() {
    let place = Place::with(&[("it.yaml", ONE_SLOT), ("mine.png", "a photo")]);
    let refused = place.run("learn it.yaml --episodes 4 -o mine.json");
    assert!(
        refused.error.contains("mine.png exists") && place.path("mine.png").exists(),
        "{refused:?}"
    );
    for _ in 0..2 {
        assert_eq!(
            place.run("learn it.yaml --episodes 4 -o other.json").code,
            Some(0)
        );
    }
}

#[test]
fn there_is_said_to_be_nothing_to_earn_where_all_jobs_wait_until_they_run() {
    let options =
        "--episodes 8 --set workload.when_full=wait --set workload.until.jobs=20 -o room.json";
    let ended = Place::with(&[("slot.yaml", ONE_SLOT)]).run(&format!("learn slot.yaml {options}"));
    assert!(ended.output.contains("no rule can earn more"), "{ended:?}");
}

#[test]
fn credits_cannot_be_set_since_they_are_what_is_learned() {
    let ended = Place::with(&[("it.yaml", ONE_SLOT)])
        .run("learn it.yaml --episodes 4 --set credits=first_fit");
    assert!(
        ended.code == Some(2) && ended.error.contains("use --from"),
        "{ended:?}"
    );
}

#[test]
fn a_time_limit_that_cuts_episodes_short_is_named() {
    let place = Place::with(&[("it.yaml", ONE_SLOT)]);
    let told = |limit| {
        place
            .run(&format!(
                "learn it.yaml --episodes 4 --set workload.until.jobs=20 --set \
                 run.until.time={limit}"
            ))
            .output
    };
    assert!(
        told("9500ms").contains("when only 10 of 20 jobs have arrived")
            && !told("1h").contains("have arrived")
    );
}

#[test]
fn a_table_to_learn_on_from_is_judged_as_it_is_and_gains_rows_for_new_kinds() {
    let plain = ONE_SLOT.replace("worth: 4", "worth: 1");
    let more = ONE_SLOT.replace(
        "jobs: {small",
        "jobs: {rare: {weight: 0.2, worth: 2, demand: {slots: 0.5}}, small",
    );
    let place = Place::with(&[("plain.yaml", &plain), ("slot.yaml", &more)]);
    place.run("learn plain.yaml --episodes 4 -o old.json");
    let output = place
        .run("learn slot.yaml --episodes 4 --from old.json -o new.json")
        .output;
    let reward = |name| {
        output
            .lines()
            .find_map(|line| line.trim().strip_prefix(name)?.split_whitespace().next())
    };
    // Without a price, it takes every job that fits.
    assert!(
        reward("starting").is_some() && reward("starting") == reward("best_fit"),
        "{output}"
    );
    assert!(
        std::fs::read_to_string(place.path("new.json"))
            .unwrap()
            .contains("rare")
    );
}

#[test]
fn a_misspelt_name_in_a_table_is_refused() {
    let place = Place::with(&[("it.yaml", ONE_SLOT)]);
    place.run("learn it.yaml --episodes 4 -o room.json");
    let table = std::fs::read_to_string(place.path("room.json")).unwrap();
    for (right, wrong) in [("\"price\"", "prize"), ("\"slots slots\"", "slots, slots")] {
        std::fs::write(
            place.path("room.json"),
            table.replace(right, &format!("{wrong:?}")),
        )
        .unwrap();
        let ended = place.run("validate it.yaml --set credits.learned=room.json");
        assert!(
            ended.code == Some(2) && ended.output.contains(wrong),
            "{ended:?}"
        );
    }
}
