//! What fitting scenarios become.

use huddle_problem::model::{Capacity, Condition, ContainerId, RequestId, Value};
use huddle_problem::plan::faults::Fault;
use huddle_problem::plan::{
    Auction, Distribution, Expected, ExpectedValidators, Latency, MILLISECOND, Quota, Range,
    RuntimeKind, SECOND, Start,
};

use super::*;

#[test]
fn every_section_of_a_full_scenario_reaches_the_plan() {
    let plan = load(FULL).unwrap();
    assert_eq!((plan.name.as_str(), &*plan.source), ("full", FULL));
    let container = &plan.instance.container;
    assert_eq!((container.len(), container.edges().len()), (3, 2));
    assert_eq!(container.kind(ContainerId(2)), Some(&Value::Integer(1)));
    assert_eq!(
        container.attribute(ContainerId(1), "zone"),
        Some(&Value::from("z2"))
    );
    assert!(container.edges()[1].directed);
    assert_eq!(
        plan.instance.request.nodes[1].fits,
        [Value::from("b"), Value::Integer(1)]
    );
    assert_eq!(plan.instance.conditions.len(), 10);
    assert!(
        matches!(&plan.instance.conditions[1], Condition::Attribute(lg) if lg.test.key() == "gt")
    );
    assert_eq!(
        plan.instance.request.nodes[0].demand.fixed().unwrap()[..],
        [1_500_000]
    );
    assert_eq!(plan.instance.capacity, Some(Capacity::Uniform(2)));
    assert_eq!(plan.instance.validators.len(), 2);
    assert_eq!(plan.instance.validators[1].kind, Value::Integer(1));
    assert_eq!(plan.warnings.len(), 1, "{:?}", plan.warnings);
}

#[test]
fn the_settings_of_a_full_scenario_reach_the_plan() {
    let plan = load(FULL).unwrap();
    assert_eq!(plan.bidding.parameters["first"], Value::from("3"));
    assert_eq!(
        plan.bidding.auction,
        Auction::Dutch {
            duration: 2 * SECOND,
            start: Some(10.0)
        }
    );
    assert_eq!(plan.bidding.gossip_interval, 7 * MILLISECOND);
    assert_eq!(
        plan.bidding.start,
        Start::Nodes(vec![ContainerId(0), ContainerId(2)])
    );
    let Latency::PerLink(latencies) = &plan.network.latency else {
        panic!("one latency per link")
    };
    assert_eq!(
        **latencies,
        [MILLISECOND, MILLISECOND, 3 * MILLISECOND, 3 * MILLISECOND]
    );
    assert_eq!(plan.network.processing, Distribution::Uniform(1_000, 2_000));
    assert_eq!(
        (plan.run.runtime, plan.run.seed, plan.run.repeat),
        (RuntimeKind::Live, u64::MAX, 3)
    );
    assert_eq!(
        (plan.run.until.time, plan.run.until.messages),
        (60 * SECOND, 1_000)
    );
    let stitching = &plan.expect.stitching.as_ref().unwrap()[0];
    assert_eq!(stitching[&RequestId(0)], Some(ContainerId(0)));
    assert_eq!(stitching[&RequestId(1)], None);
    let three = Range {
        at_least: Some(3.0),
        at_most: Some(3.0),
    };
    assert!(
        plan.expect
            .metrics
            .contains(&("reassignments".to_owned(), Expected::Within(three)))
    );
}

#[test]
fn absent_sections_are_the_defaults_of_the_plan() {
    let plan = load(&with("")).unwrap();
    assert_eq!(
        format!("{:?}", plan.bidding),
        format!("{:?}", huddle_problem::plan::Bidding::default())
    );
    assert_eq!(
        format!("{:?}", plan.network),
        format!("{:?}", huddle_problem::plan::Network::default())
    );
    assert_eq!(
        format!("{:?}", plan.run),
        format!("{:?}", huddle_problem::plan::RunSettings::default())
    );
}

#[test]
fn every_distribution_is_read() {
    for (text, expected) in [
        ("3ms", Distribution::Constant(3_000_000)),
        (
            "{uniform: [1ms, 2ms]}",
            Distribution::Uniform(1_000_000, 2_000_000),
        ),
        (
            "{normal: {mean: 5us, deviation: 1us, least: 1ns}}",
            Distribution::Normal {
                mean: 5_000,
                deviation: 1_000,
                least: 1,
            },
        ),
        (
            "{log_normal: {median: 5us, sigma: 0.5}}",
            Distribution::LogNormal {
                median: 5_000,
                sigma: 0.5,
                least: 0,
            },
        ),
        (
            "{exponential: {mean: 5us, least: 1us}}",
            Distribution::Exponential {
                mean: 5_000,
                least: 1_000,
            },
        ),
    ] {
        let plan = load(&with(&format!(
            "network: {{latency: {text}}}\nbidding: {{start: {text}}}"
        )))
        .unwrap();
        assert!(
            matches!(plan.network.latency, Latency::Sampled(drawn) if drawn == expected),
            "{text}"
        );
        assert_eq!(plan.bidding.start, Start::All(expected), "{text}");
    }
}

#[test]
fn latency_follows_the_distance_on_the_globe() {
    let plan = load(&with(
        "container: {nodes: {A: {type: a, lat: 0, lon: 0}, B: {type: b, lat: 0, lon: 90}, C: {}}, \
         edges: [[A, B], [B, C]]}
network: {latency: {geographic: {latitude: lat, longitude: lon, per_km: 5us, least: 1ms, default: \
         2ms}}}",
    ))
    .unwrap();
    let Latency::PerLink(latencies) = &plan.network.latency else {
        panic!("one latency per link")
    };
    // A quarter of a great circle, π / 2 · 6,371.0088 km, at 5 us a kilometre.
    assert_eq!(**latencies, [50_037_786, 50_037_786, 2_000_000, 2_000_000]);
}

/// The latency of shortcuts and of edges in a ring of six nodes whose edges take 3 ms.
#[test]
fn a_message_takes_the_fastest_edge_that_leads_its_way() {
    let trajectories = |edges: &str, default: &str| {
        let plan = load(&with(&format!(
            "container: {{nodes: {{A: {{type: a}}, B: {{type: b}}}}, edges: [{edges}]}}
network: {{latency: {{attribute: delay{default}}}}}"
        )));
        match plan.unwrap().network.latency {
            Latency::PerLink(latencies) => latencies
                .iter()
                .map(|nanos| nanos / MILLISECOND)
                .collect::<Vec<_>>(),
            _ => panic!("one latency per link"),
        }
    };
    let there = "{from: A, to: B, delay: 9ms, directed: true}";
    let back = "{from: B, to: A, delay: 1ms, directed: true}";
    let both = "{from: B, to: A, delay: 3ms}";
    for order in [[there, back, "[A, B]"], ["[A, B]", back, there]].map(|edges| edges.join(", ")) {
        assert_eq!(trajectories(&order, ""), [9, 1]);
        assert_eq!(
            trajectories(&order, ", default: 2ms"),
            [2, 1],
            "an edge without the attribute has the default"
        );
    }
    assert_eq!(trajectories(there, ""), [9, 9]);
    assert_eq!(trajectories(&format!("{there}, {both}"), ""), [3, 3]);
    assert_eq!(trajectories(&format!("{back}, {both}"), ""), [3, 1]);
}

fn overlaid(network: &str) -> (Plan, Vec<Distribution>, Vec<Distribution>) {
    let edges = ["A, B", "B, C", "C, D", "D, E", "E, F", "F, A"].map(|ends| {
        let (from, to) = ends.split_once(", ").unwrap();
        format!("{{from: {from}, to: {to}, delay: 3ms}}")
    });
    let nodes = ["A", "B", "C", "D", "E", "F"].map(|name| {
        format!(
            "{name}: {{type: {}, lat: 0, lon: {}}}",
            if name == "A" { "b" } else { "a" },
            name.as_bytes()[0]
        )
    });
    let container = format!(
        "container: {{nodes: {{{}}}, edges: [{}]}}",
        nodes.join(", "),
        edges.join(", ")
    );
    let plan = load(&with(&format!("{container}\nnetwork: {network}"))).unwrap();
    let container = &plan.instance.container;
    let of = |shortcuts| {
        let links = 0..container.directed_links() as u32;
        let chosen = links.filter(|link| container.is_shortcut(*link) == shortcuts);
        chosen
            .map(|link| plan.network.latency.on(link))
            .collect::<Vec<_>>()
    };
    let shortcuts = of(true);
    let edges = of(false);
    assert!(!shortcuts.is_empty() && edges.len() == 12);
    (plan, shortcuts, edges)
}

#[test]
fn messages_take_over_shortcuts_what_the_overlay_says_or_what_the_network_says_without_an_edge() {
    let overlay = "overlay: {topology: random_regular, degree: 2, seed: 1";
    let constant = |millis| Distribution::Constant(millis * MILLISECOND);
    let uniform = Distribution::Uniform(MILLISECOND, 2 * MILLISECOND);
    for (network, shortcut, edge) in [
        (format!("{{{overlay}}}}}"), constant(1), constant(1)),
        (
            format!("{{latency: {{uniform: [1ms, 2ms]}}, {overlay}}}}}"),
            uniform,
            uniform,
        ),
        (
            format!("{{{overlay}, latency: 7ms}}}}"),
            constant(7),
            constant(1),
        ),
        (
            format!("{{latency: 2ms, {overlay}, latency: {{uniform: [1ms, 2ms]}}}}}}"),
            uniform,
            constant(2),
        ),
        (
            format!("{{latency: {{attribute: delay, default: 9ms}}, {overlay}}}}}"),
            constant(9),
            constant(3),
        ),
        (
            format!("{{latency: {{attribute: delay}}, {overlay}, latency: 7ms}}}}"),
            constant(7),
            constant(3),
        ),
        (
            format!(
                "{{latency: {{attribute: delay}}, {overlay}, latency: {{uniform: [1ms, 2ms]}}}}}}"
            ),
            uniform,
            constant(3),
        ),
    ] {
        let (plan, shortcuts, edges) = overlaid(&network);
        assert!(
            shortcuts.iter().all(|latency| *latency == shortcut),
            "{network}: {shortcuts:?}"
        );
        assert!(
            edges.iter().all(|latency| *latency == edge),
            "{network}: {edges:?}"
        );
        let constant = [shortcut, edge].iter().all(Distribution::is_constant);
        assert_eq!(plan.network.latency.is_constant(), constant, "{network}");
    }
}

#[test]
fn messages_take_over_shortcuts_as_long_as_the_way_between_their_ends() {
    let geographic = "geographic: {latitude: lat, longitude: lon, per_km: 5us}";
    let overlay = "overlay: {topology: random_regular, degree: 2, seed: 1}";
    let (plan, ..) = overlaid(&format!("{{latency: {{{geographic}}}, {overlay}}}"));
    let container = &plan.instance.container;
    let degrees = |node| {
        container
            .attribute(node, "lon")
            .and_then(Value::number)
            .unwrap()
    };
    for link in 0..container.directed_links() as u32 {
        let from = container.target(container.reverse(link));
        let to = container.target(link);
        // A degree of the equator, 6,371.0088 km · π / 180, at 5 us a kilometre.
        let expected = (degrees(from) - degrees(to)).abs() * 555_975.4;
        let Distribution::Constant(found) = plan.network.latency.on(link) else {
            panic!("it is fixed")
        };
        assert!(
            (found as f64 - expected).abs() < 5.0,
            "{found} for {expected}"
        );
    }
}

#[test]
fn another_seed_by_option_leaves_the_overlay_as_it_is() {
    let nodes: Vec<String> = (0..30)
        .map(|node| format!("n{node}: {{type: {}}}", if node == 0 { "b" } else { "a" }))
        .collect();
    let edges: Vec<String> = (1..30)
        .map(|node| format!("[n{}, n{node}]", node - 1))
        .collect();
    let container = format!(
        "container: {{nodes: {{{}}}, edges: [{}]}}",
        nodes.join(", "),
        edges.join(", ")
    );
    let text = |overlay: &str, run: &str| {
        with(&format!(
            "{container}\nnetwork: {{overlay: {{topology: random_regular, degree: \
             2{overlay}}}}}\nrun: {{seed: {run}}}"
        ))
    };
    let plain = load(&text("", "42")).unwrap();
    let other = seeded(&text("", "42"), 43);
    assert_eq!((problem(&other), other.run.seed), (problem(&plain), 43));
    assert_eq!(
        problem(&load(&other.source).unwrap()),
        problem(&plain),
        "the recorded scenario draws the same"
    );
    assert_ne!(problem(&load(&text("", "43")).unwrap()), problem(&plain));
    let own = load(&text(", seed: 42", "7")).unwrap();
    assert_eq!(problem(&own), problem(&plain));
    let kept = seeded(&text(", seed: 42", "7"), 8);
    assert_eq!(problem(&kept), problem(&plain));
    assert!(!kept.source.contains("container.seed"));
}

fn overridden(text: &str, overrides: &Overrides) -> Result<Plan, Diagnostics> {
    load_text(text, Path::new("scenario.yaml"), overrides, &strategies())
}

#[test]
fn a_recorded_scenario_with_overrides_reads_as_the_same_plan() {
    let set = [
        ("run.until.time", "5s"),
        ("conditions[0].gt.value", "-3"),
        ("network.latency", "{uniform: [1ms, 2ms]}"),
    ];
    let set = set
        .map(|(path, value)| (path.to_owned(), value.to_owned()))
        .to_vec();
    let overrides = Overrides {
        set,
        seed: Some(7),
        strategy: Some("coalition".into()),
        ..Overrides::default()
    };
    let plan = overridden(FULL, &overrides).unwrap();
    assert_eq!((plan.run.seed, plan.run.until.time), (7, 5 * SECOND));
    assert!(
        plan.source
            .starts_with("# changed by --set run.until.time=5s\n"),
        "{}",
        plan.source
    );
    let again = load(&plan.source).unwrap();
    assert_eq!(
        format!("{:?}", again.instance),
        format!("{:?}", plan.instance)
    );
    assert_eq!(format!("{:?}", again.run), format!("{:?}", plan.run));
    assert_eq!(
        format!("{:?}", again.bidding),
        format!("{:?}", plan.bidding)
    );
}

const RANDOM: &str = "container:
  generate: {topology: erdos_renyi, nodes: 30, probability: 0.2}
  attributes: {type: {choice: [a, b]}, load: {uniform: [0.0, 1.0]}}
";

fn seeded(text: &str, seed: u64) -> Plan {
    overridden(
        text,
        &Overrides {
            seed: Some(seed),
            ..Overrides::default()
        },
    )
    .unwrap()
}

fn problem(plan: &Plan) -> String {
    format!("{:?}", plan.instance)
}

#[test]
fn another_seed_by_option_leaves_the_drawn_container_as_it_is() {
    for run in ["", "run: {seed: 42}", "run: {repeat: 3}"] {
        let text = with(&format!("{RANDOM}{run}"));
        let plain = load(&text).unwrap();
        let other = seeded(&text, 43);
        assert_eq!(other.run.seed, 43);
        assert_eq!(problem(&other), problem(&plain), "{run}");
    }
}

#[test]
fn the_seed_of_the_container_draws_it_whatever_the_seed_of_the_run() {
    let of = |seeds: &str| load(&with(&format!("{RANDOM}{seeds}"))).unwrap();
    let drawn = of("  seed: 42\nrun: {seed: 7}");
    assert_eq!(problem(&drawn), problem(&of("run: {seed: 42}")));
    assert_ne!(problem(&drawn), problem(&of("run: {seed: 7}")));
    assert_eq!(
        problem(&drawn),
        problem(&seeded(&with(&format!("{RANDOM}  seed: 42")), 9))
    );
    let set = vec![("container.seed".to_owned(), "5".to_owned())];
    let overrides = Overrides {
        set,
        seed: Some(6),
        ..Overrides::default()
    };
    let plan = overridden(&with(&format!("{RANDOM}run: {{seed: 42}}")), &overrides).unwrap();
    assert_eq!(
        (problem(&plan), plan.run.seed),
        (problem(&of("run: {seed: 5}")), 6)
    );
}

#[test]
fn a_recorded_scenario_with_another_seed_reads_as_the_same_plan() {
    let plan = seeded(&with(&format!("{RANDOM}run: {{seed: 42}}")), 43);
    assert!(
        plan.source.starts_with("# changed by --seed 43\n"),
        "{}",
        plan.source
    );
    let again = load(&plan.source).unwrap();
    assert_eq!((problem(&again), again.run.seed), (problem(&plan), 43));
    assert_eq!(problem(&seeded(&plan.source, 44)), problem(&plan));
}

#[test]
fn a_container_of_which_nothing_is_drawn_gets_no_seed() {
    let plain = seeded(&with("run: {seed: 1}"), 43);
    assert_eq!(plain.source.matches("seed:").count(), 1, "{}", plain.source);
}

#[test]
fn an_invalid_seed_of_a_random_container_is_reported_at_its_place() {
    insta::assert_snapshot!(reported(&with(&format!("{RANDOM}  seed: many"))), @"scenario.yaml:8:9: container.seed: found the string `many`, expected an integer of at least 0");
    let overrides = Overrides {
        seed: Some(1),
        ..Overrides::default()
    };
    let found = overridden(&with(&format!("{RANDOM}run: {{seed: -1}}")), &overrides).unwrap_err();
    insta::assert_snapshot!(found, @"scenario.yaml:8:13: container.seed: found the integer `-1`, expected an integer of at least 0");
}

#[test]
fn naming_the_strategy_of_the_scenario_keeps_its_parameters() {
    let overrides = Overrides {
        strategy: Some("classic".into()),
        ..Overrides::default()
    };
    assert_eq!(
        overridden(FULL, &overrides)
            .unwrap()
            .bidding
            .parameters
            .len(),
        3
    );
}

fn setting(text: &str, set: &[(&str, &str)], strategy: Option<&str>) -> Result<Plan, Diagnostics> {
    let set = set
        .iter()
        .map(|(path, value)| ((*path).to_owned(), (*value).to_owned()))
        .collect();
    let overrides = Overrides {
        set,
        strategy: strategy.map(str::to_owned),
        ..Overrides::default()
    };
    overridden(text, &overrides)
}

#[test]
fn a_parameter_under_bidding_is_that_of_the_strategy_that_is_run_whatever_comes_first() {
    let boost = ("bidding.assigned_boost", "1.75");
    let classic = ("bidding.strategy", "classic");
    let text = with("");
    let trajectories = [
        setting(&text, &[boost], Some("classic")),
        setting(&text, &[boost, classic], None),
        setting(&text, &[classic, boost], None),
        setting(
            &text,
            &[classic, ("bidding.strategy.classic.assigned_boost", "1.75")],
            None,
        ),
        setting(&with("bidding: {strategy: classic}"), &[boost], None),
        setting(
            &with("bidding: {strategy: {classic: {bid_boost: 1.5}}}"),
            &[boost],
            Some("classic"),
        ),
    ];
    for (way, plan) in trajectories.into_iter().enumerate() {
        let plan = plan.unwrap_or_else(|diagnostics| panic!("way {way}: {diagnostics}"));
        assert_eq!(plan.bidding.strategy, "classic", "way {way}");
        assert_eq!(
            plan.bidding.parameters["assigned_boost"],
            Value::Float(1.75),
            "way {way}"
        );
        assert_eq!(
            plan.bidding.parameters.contains_key("bid_boost"),
            way == 5,
            "way {way}"
        );
    }
    let unfit = setting(&text, &[boost], None).unwrap_err().to_string();
    assert!(
        unfit.contains("`coalition` has no parameter `assigned_boost`"),
        "{unfit}"
    );
}

#[test]
fn a_plus_before_a_value_adds_to_what_is_written_or_to_the_default() {
    let set = [
        ("run.repeat", "+4"),
        ("run.threads", "+1"),
        ("run.until.time", "+2s"),
        ("network.loss", "+0.25"),
    ];
    let plan = setting(&with("run: {repeat: 2}"), &set, None).unwrap();
    assert_eq!((plan.run.repeat, plan.run.threads), (6, 2));
    assert_eq!(
        (plan.run.until.time, plan.network.impairment.loss),
        (62 * SECOND, 0.25)
    );
    let boosted = setting(
        &with(""),
        &[("bidding.assigned_boost", "+1")],
        Some("classic"),
    )
    .unwrap();
    assert_eq!(boosted.bidding.parameters["assigned_boost"], 2.5.into());
    let refused = setting(&with("description: x"), &[("description", "+1")], None)
        .unwrap_err()
        .to_string();
    assert_eq!(
        refused,
        "--set description=+1: description: cannot add this to the string `x`"
    );
}

#[test]
fn diagnostics_about_overrides_name_the_option() {
    let set = [
        ("run.treads", "2"),
        ("name.x", "1"),
        ("conditions[99].gt", "1"),
        ("a..b", "1"),
        ("run.until", "["),
    ];
    let set = set
        .map(|(path, value)| (path.to_owned(), value.to_owned()))
        .to_vec();
    let overrides = Overrides {
        set,
        runtime: Some("lively".into()),
        ..Overrides::default()
    };
    insta::assert_snapshot!(overridden(FULL, &overrides).unwrap_err());
}

#[test]
fn names_stay_names_whatever_they_look_like() {
    let plan = load(&with(
        "container: {nodes: {007: {type: a}, 7: {type: b}, no: {}, \"true\": {}}, edges: [[007, \
         7], [no, \"true\"]]}",
    ))
    .unwrap();
    let container = &plan.instance.container;
    let names: Vec<&str> = container.nodes().map(|node| container.name(node)).collect();
    assert_eq!(names, ["007", "7", "no", "true"]);
    assert_eq!(container.components().len(), 2);
}

#[test]
fn a_request_node_has_a_score_of_its_own_for_each_container_node() {
    let scored = |more: &str| {
        let text = "request: {nodes: {x: {type: t, scores: {A: 5, C: -2.5}}, y: {type: \
                    t}}}\nmapping: {t: a}
container: {nodes: {A: {type: a, cpu: 2}, B: {type: a, cpu: 3}, C: {type: a, cpu: 4}}}\n";
        let instance = &load(&with(&(text.to_owned() + more))).unwrap().instance;
        let credits = |request| {
            instance
                .container
                .nodes()
                .map(|node| {
                    instance
                        .base_credits(node, RequestId(request))
                        .unwrap()
                        .to_f64()
                })
                .collect()
        };
        [credits(0), credits(1)]
    };
    let none: [Vec<f64>; 2] = scored("");
    assert_eq!(none, [vec![5.0, 1.0, -2.5], vec![1.0, 1.0, 1.0]]);
    assert_eq!(
        scored("conditions: [{gt: {node: x, attribute: cpu, value: 1}}]")[0],
        [6.0, 3.0, 0.5]
    );
    assert_eq!(scored("credits: base * cpu")[0], [10.0, 3.0, -10.0]);
    let mistaken =
        "request: {nodes: {x: {type: t, scores: {AA: 5, B: high, A: 2e9}}, y: {type: u}}}";
    insta::assert_snapshot!(reported(&with(mistaken)));
}

#[test]
fn types_can_come_from_another_attribute() {
    let nodes = "{A: {kind: a}, B: {kind: b, type: c}, C: {type: c}}";
    let container = |attributes| {
        with(&format!(
            "container: {{nodes: {nodes}, attributes: {{{attributes}}}}}"
        ))
    };
    let plan = load(&container("type: {attribute: kind}")).unwrap();
    let types = ["a", "b", "c"].map(|kind| Some(Value::from(kind)));
    assert_eq!(
        plan.instance
            .container
            .nodes()
            .map(|node| plan.instance.container.kind(node).cloned())
            .collect::<Vec<_>>(),
        types
    );
    let mistaken = reported(&container("type: {attribute: king}"));
    assert!(
        mistaken.contains("no container node has the attribute `king` (did you mean `kind`?"),
        "{mistaken}"
    );
}

#[test]
fn names_keep_their_spelling_and_types_their_value_in_the_record_too() {
    let text = "version: 1\nname: spelled
container:
  nodes: {1.10: {type: 1.50}, 1.1: {type: 2}, 12e4: {type: 2}, 0x1F: {type: 2}, 31: {type: 2}, +5: \
                {type: 2}}
  attributes: {rank: {by_node: {0x1F: 9, 12e4: 8}}, cost: {choice: {2.50: 1, 0x10: 0}}}
request: {nodes: {1e1: {type: 1.5}}}
mapping: {1.50: 1.50, 2: 2.0}
validate: {max_incoming_edges: {1.50: 3}}
expect: {stitching: {1e1: \"1.10\"}}\n";
    let set = vec![("run.repeat".to_owned(), "2".to_owned())];
    let plan = overridden(
        text,
        &Overrides {
            set,
            ..Overrides::default()
        },
    )
    .unwrap();
    let again = load(&plan.source).unwrap();
    for plan in [&plan, &again] {
        let container = &plan.instance.container;
        let names: Vec<&str> = container.nodes().map(|node| container.name(node)).collect();
        assert_eq!(names, ["1.10", "1.1", "12e4", "0x1F", "31", "+5"]);
        let rank = |name| {
            container
                .attribute(container.find(name).unwrap(), "rank")
                .cloned()
        };
        assert_eq!(
            [rank("0x1F"), rank("12e4"), rank("31")],
            [Some(9.into()), Some(8.into()), None]
        );
        assert_eq!(
            container.attribute(ContainerId(0), "cost"),
            Some(&2.5.into())
        );
        assert_eq!(&*plan.instance.request.nodes[0].name, "1e1");
        assert_eq!(plan.instance.request.nodes[0].fits, [Value::Float(1.5)]);
        assert_eq!(plan.instance.validators.len(), 1);
    }
}

#[test]
fn a_number_that_is_not_written_as_its_digits_is_no_name_without_quotes() {
    for number in ["0x1F", "+31", "0o37", "31.0", "3.1e1"] {
        let message = reported(&with(&format!(
            "container: {{nodes: {{31: {{}}, A: {{}}}}, edges: [[A, {number}]]}}"
        )));
        assert!(
            message.contains("write it in quotes if it is a name"),
            "{message}"
        );
    }
}

const GRAPH_ML: &str = r#"<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
<key id="d0" for="node" attr.name="type" attr.type="string"/><key id="d1" for="edge" attr.name="delay" attr.type="double"/>
<graph edgedefault="directed"><node id="1"><data key="d0">a</data></node><node id="2"><data key="d0">b</data></node>
<edge source="1" target="2"><data key="d1">3.0</data></edge><edge source="1" target="2"/></graph></graphml>"#;

#[test]
fn a_recorded_scenario_with_a_graph_file_reads_as_the_same_plan_without_the_file() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("scenario.yaml");
    std::fs::write(folder.path().join("graph.graphml"), GRAPH_ML).unwrap();
    let text = with(
        "container: {file: graph.graphml, attributes: {cpu: {uniform: [0.0, 1.0]}}}
network: {latency: {attribute: delay, unit: ms, default: 1ms}}",
    );
    std::fs::write(&path, text).unwrap();
    let plan = crate::load(&path, &Overrides::default(), &strategies()).unwrap();
    assert_eq!(plan.instance.container.edges().len(), 2);
    assert!(
        plan.source
            .starts_with("# container read from file graph.graphml\n"),
        "{}",
        plan.source
    );
    let again = load(&plan.source).unwrap();
    assert_eq!(
        format!("{:?}", again.instance),
        format!("{:?}", plan.instance)
    );
    assert_eq!(
        format!("{:?}", again.network),
        format!("{:?}", plan.network)
    );
    assert_eq!(again.source, plan.source);
}

#[test]
fn a_recorded_scenario_has_the_shortcuts_of_the_seed_of_its_container() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("scenario.yaml");
    let ring: Vec<String> = (0..40)
        .map(|node| format!("{node} {}\n", (node + 1) % 40))
        .collect();
    std::fs::write(folder.path().join("ring.edges"), ring.concat()).unwrap();
    let text = "container: {file: ring.edges, seed: 7, attributes: {type: {cycle: [a, \
                b]}}}\nnetwork: {overlay: {degree: 1}}";
    std::fs::write(&path, with(text)).unwrap();
    let plan = crate::load(&path, &Overrides::default(), &strategies()).unwrap();
    let again = load(&plan.source).unwrap();
    assert!(
        plan.instance
            .container
            .shortcuts()
            .eq(again.instance.container.shortcuts())
    );
}

#[test]
fn numbers_that_are_written_as_text_give_the_same_latencies() {
    let graph = "container: {nodes: {A: {type: a, y: ~52.5~, x: ~13.4~}, B: {type: b, y: 40.7, x: \
                 -74}}, edges: [{from: A, to: B, d: ~5~}]}";
    for latency in [
        "{geographic: {latitude: y, longitude: x, per_km: 5us, default: 1ms}}",
        "{attribute: d, unit: ms}",
    ] {
        let [numbers, texts] = ["", "'"].map(|quote| {
            let text = format!(
                "{}\nnetwork: {{latency: {latency}}}",
                graph.replace('~', quote)
            );
            format!("{:?}", load(&with(&text)).unwrap().network)
        });
        assert_eq!(numbers, texts);
    }
}

#[test]
fn mistakes_in_a_graph_file_are_reported_with_its_lines() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(
        folder.path().join("graph.json"),
        "{\"nodes\": [{\"id\": 1}, {\"id\": 1}],\n \"links\": [{\"source\": 1, \"target\": 5}]}",
    )
    .unwrap();
    let path = folder.path().join("scenario.yaml");
    std::fs::write(&path, with("container: {file: graph.json}\ncreditz: 1")).unwrap();
    let diagnostics = crate::load(&path, &Overrides::default(), &strategies()).unwrap_err();
    let shown = diagnostics
        .render(false)
        .replace(&*folder.path().to_string_lossy(), "FOLDER");
    insta::assert_snapshot!(shown);
}

#[test]
fn what_is_expected_may_be_one_of_several_absent_or_of_a_share_of_the_runs() {
    let plan = load(&with(
        "validate: {max_incoming_edges: {b: 5}}\nexpect: {verdict: [converged, exhausted], \
         stitching: [{x: A}, {x: null, y: B}], validators: {max_incoming_edges.b: true}, \
         converged_at_ms: null, optimality: {at_least: 0.9}, runs: {at_least: 95%}}",
    ))
    .unwrap();
    let expect = &plan.expect;
    assert_eq!(
        expect.verdict.as_deref(),
        Some(["converged", "exhausted"].map(str::to_owned).as_slice())
    );
    let [x, y] = [RequestId(0), RequestId(1)];
    let choices = vec![
        [(x, Some(ContainerId(0)))].into(),
        [(x, None), (y, Some(ContainerId(1)))].into(),
    ];
    assert_eq!(expect.stitching, Some(choices));
    let named = ExpectedValidators::Named([("max_incoming_edges.b".to_owned(), true)].into());
    assert_eq!(expect.validators, Some(named));
    assert!(
        expect
            .metrics
            .contains(&("converged_at_ms".to_owned(), Expected::Absent))
    );
    assert_eq!(expect.runs, Quota::Share(950_000));
    assert!(
        load(&with("expect: {runs: all}"))
            .unwrap()
            .expect
            .is_empty()
    );
}

#[test]
fn terms_of_comparisons_that_exceed_the_limit_of_credits_are_refused() {
    let text = |cores: &str, rest: &str| {
        with(&format!(
            "container: {{nodes: {{A: {{type: a, cores: 2}}, B: {{type: a, cores: {cores}}}}}}}\nmapping: {{t: a, u: a}}\n{rest}"
        ))
    };
    let gte = "conditions: [gte: {node: x, attribute: cores, value: 1}]";
    let beyond = "conditions: the credits for `x` on `B` are not finite, or beyond ±1000000000";
    for cores in [
        "99999999999999999999999",
        "1e308",
        "9223372036854775807",
        "-2e9",
    ] {
        let soft = gte.replace("value: 1", "value: 1, enforce: soft");
        assert!(reported(&text(cores, &soft)).contains(beyond), "{cores}");
        assert!(load(&text(cores, "")).is_ok(), "{cores}");
    }
    assert!(load(&text("4", gte)).is_ok());
    let scores = "request: {nodes: {x: {type: t, scores: {B: 1000000000}}, y: {type: u}}}";
    assert!(reported(&text("4", &format!("{gte}\n{scores}"))).contains(beyond));
    assert!(
        load(&text("4", "credits: base + gpu")).is_ok(),
        "a missing attribute is another matter"
    );
}

#[test]
fn a_condition_whose_value_is_only_spelt_differently_is_refused() {
    for (own, test, value, expected) in [
        (
            "true",
            "eq",
            "yes",
            "(`yes` is a string; the boolean is `true`)",
        ),
        ("false", "neq", "Off", "is true for every container node"),
        (
            "yes",
            "eq",
            "true",
            "with booleans, but nodes have only strings",
        ),
        (
            "1",
            "eq",
            "'1'",
            "with strings, but nodes have only numbers",
        ),
    ] {
        let report = reported(&with(&format!(
            "container: {{nodes: {{A: {{type: a, at: {own}}}, B: {{type: b}}}}}}\nconditions: [{test}: {{node: x, attribute: at, value: {value}}}]"
        )));
        assert!(report.contains(expected), "{report}");
    }
}

#[test]
fn a_condition_that_no_value_can_be_compared_with_is_reported() {
    let warnings = |values: [&str; 2], condition: &str| {
        let nodes = format!(
            "A: {{type: a, at: {}}}, B: {{type: b, at: {}}}",
            values[0], values[1]
        );
        let text = with(&format!(
            "container: {{nodes: {{{nodes}}}}}\nconditions: [{condition}]"
        ));
        let plan = load(&text).unwrap();
        let Condition::Attribute(condition) = &plan.instance.conditions[0] else {
            panic!("of an attribute")
        };
        let container = &plan.instance.container;
        let admitted = container
            .nodes()
            .filter(|node| condition.admits(container.attribute(*node, "at")))
            .count();
        (plan.warnings, admitted)
    };
    for (values, condition, admitted, parts) in [
        (
            ["eight", "true"],
            "gte: {node: x, attribute: at, value: 8}",
            0,
            "`gte`|numbers|booleans and strings|is false for every",
        ),
        (
            ["eight", "nine"],
            "lt: {node: x, attribute: at, value: 8, enforce: soft}",
            2,
            "adds nothing",
        ),
        (
            ["1", "2.5"],
            "regex: {node: x, attribute: at, value: a}",
            0,
            "with strings|only numbers|is false for every",
        ),
        (
            ["1", "2"],
            "in: {node: x, attribute: at, value: [a, true]}",
            0,
            "booleans and strings|only numbers",
        ),
    ] {
        let (warnings, found) = warnings(values, condition);
        assert_eq!(
            (warnings.len(), found),
            (1, admitted),
            "{condition}: {warnings:?}"
        );
        assert!(warnings[0].starts_with("conditions[0]."), "{warnings:?}");
        for part in parts.split('|') {
            assert!(
                warnings[0].contains(part),
                "`{part}` is missing: {warnings:?}"
            );
        }
    }
    for (values, condition) in [
        (
            ["true", "eight"],
            "eq: {node: x, attribute: at, value: yes}",
        ),
        (["8", "eight"], "gte: {node: x, attribute: at, value: 8}"),
        (["8", "9"], "in: {node: x, attribute: at, value: [a, 8.0]}"),
        (["true", "false"], "exists: {node: x, attribute: at}"),
    ] {
        assert_eq!(warnings(values, condition).0, [""; 0], "{condition}");
    }
}

#[test]
fn an_invalid_version_is_reported_with_the_valid_one() {
    assert!(reported(&with("version: \"1\"")).contains("found the string `1`, expected `1`"));
    assert!(reported(&with("version: 2")).contains("unsupported format version 2 (version: 1)"));
}

#[test]
fn a_list_entry_that_is_written_as_a_key_is_shown_in_brackets() {
    let text = with("conditions: [neq: {node: x, attribute: rank, value: 1}]");
    let overrides = |path: &str| Overrides {
        set: vec![(path.into(), "5".into())],
        ..Overrides::default()
    };
    let refused = |path: &str| overridden(&text, &overrides(path)).unwrap_err().to_string();
    let reported = refused("conditions.0.neq.value");
    assert!(
        reported.contains("write list entries as in `conditions[0].neq.value`"),
        "{reported}"
    );
    assert!(overridden(&text, &overrides("conditions[0].neq.value")).is_ok());
    assert!(!refused("conditions.neq.value").contains("list entries"));
}

#[test]
fn a_name_stands_for_all_copies_of_a_request_node() {
    let plan = load(&with(
        "request:\n  nodes: {x: {type: t, replicas: 2}, y: {type: u}}\n  edges: [{from: x, to: y, \
         latency: {at_most: 5ms}}]\n  together: true\nconditions: [exists: {node: x, attribute: \
         type}, diff: {nodes: [x]}, same: {nodes: [x-2, y]}]\nexpect: {stitching: {x: A}}",
    ))
    .unwrap();
    let instance = &plan.instance;
    let names: Vec<&str> = instance
        .request
        .ids()
        .map(|node| instance.request.name(node))
        .collect();
    assert_eq!(names, ["x-1", "x-2", "y"]);
    let conditions: Vec<String> = (0..instance.conditions.len())
        .map(|position| {
            let nodes = match &instance.conditions[position] {
                Condition::Attribute(condition) => vec![condition.node.0],
                Condition::Composition(condition) => {
                    condition.nodes.iter().map(|node| node.0).collect()
                }
            };
            format!("{} {nodes:?}", instance.describe_condition(position))
        })
        .collect();
    assert_eq!(
        conditions,
        [
            "type exists [0]",
            "type exists [1]",
            "diff [0, 1]",
            "same [1, 2]",
            "together [0, 1, 2]",
        ]
    );
    let edges = plan.instance.request.edges_with_paths();
    let limits: Vec<_> = edges
        .map(|(_, edge)| (edge.from.0, edge.to.0, edge.max_latency))
        .collect();
    assert_eq!(limits, [(0, 2, Some(5_000_000)), (1, 2, Some(5_000_000))]);
    assert_eq!(
        plan.expect.stitching.map(|stitchings| stitchings[0].len()),
        Some(2)
    );
}

#[test]
fn an_event_that_adds_copies_keeps_what_the_request_demands_of_all() {
    let plan = load(&with(
        "request: {nodes: {x: {type: t, replicas: 1}, y: {type: u}}, together: true}\nevents: \
         [{at: 1s, request: {nodes: {x: {type: t, replicas: 3}, y: {type: u}}, conditions: [diff: \
         {nodes: [x]}]}}]",
    ))
    .unwrap();
    let Fault::Request(change) = &plan.faults.events[0].fault else {
        panic!("the request changes")
    };
    let sizes: Vec<(&str, usize)> = change
        .conditions
        .iter()
        .map(|condition| match condition {
            Condition::Composition(condition) => {
                (condition.composition.key(), condition.nodes.len())
            }
            Condition::Attribute(_) => panic!("there is none"),
        })
        .collect();
    assert_eq!(sizes, [("diff", 3), ("together", 4)]);
}

#[test]
fn values_that_look_like_something_else_get_a_warning() {
    let warnings = |nodes: &str| {
        let text = format!("container: {{nodes: {{A: {{type: a}}, B: {{type: b}}, {nodes}}}}}");
        load(&with(&text)).unwrap().warnings.concat()
    };
    assert!(
        warnings("c: {cpu: 4}, d: {cpu: '500'}").contains("`cpu` of `d` is the string \"500\"")
    );
    assert!(warnings("0: {label: '1'}, 1: {label: '2'}").contains("node `0` has the label `1`"));
    for nodes in [
        "c: {cpu: 4}, d: {cpu: many}",
        "0: {label: '0'}",
        "0: {label: '1'}, 1: {label: '1'}",
    ] {
        assert!(!warnings(nodes).contains("container:"), "{nodes}");
    }
}

#[test]
fn a_latitude_beyond_a_pole_is_refused() {
    let text = "container: {nodes: {A: {type: a, y: 4000, x: 1}, B: {type: b, y: 1, x: 1}}, \
                edges: [[A, B]]}
network: {latency: {geographic: {latitude: y, longitude: x, per_km: 5us}}}";
    assert!(reported(&with(text)).contains("node `A` has the latitude 4000"));
}

#[test]
fn merged_entries_come_last() {
    let plan = load(&with(
        "container: {nodes: {<<: {A: {type: a}}, B: {type: b}}}",
    ))
    .unwrap();
    assert_eq!(plan.instance.container.name(ContainerId(0)), "B");
}

#[test]
fn a_tag_is_refused_and_not_dropped() {
    for tag in ["!include", "!ENV"] {
        let message = reported(&with(&format!("description: {tag} other")));
        assert!(
            message.contains(&format!("the tag `{tag}` is not supported")),
            "{message}"
        );
        assert!(crate::tree::parse_all(&format!("password: {tag} other")).is_ok());
    }
}

#[test]
fn a_new_key_that_is_set_is_a_number_unless_it_is_in_quotes() {
    let text = with(
        "container: {nodes: {A: {type: a}, B: {type: b}}, attributes: {gpu: {choice: {0: 0}}}}",
    );
    for (key, value) in [("8", Value::Integer(8)), ("\"8\"", Value::text("8"))] {
        let plan = setting(
            &text,
            &[(&format!("container.attributes.gpu.choice.{key}"), "1")],
            None,
        )
        .unwrap();
        assert_eq!(
            plan.instance.container.attribute(ContainerId(0), "gpu"),
            Some(&value)
        );
    }
}
