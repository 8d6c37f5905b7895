//! What each kind of error is reported as; the snapshots are read, not only kept.

use super::*;

/// Every text that is given with what it is reported as.
fn each(texts: &[&str]) -> String {
    let reported: Vec<String> = texts
        .iter()
        .map(|text| format!("{text}\n{}", reported(&with(text))))
        .collect();
    reported.join("\n\n")
}

#[test]
fn syntax_errors_are_one_located_diagnostic() {
    let texts = [
        "a: [1, 2",
        "a: b: c",
        "a: 'x",
        "a: *nope",
        "{a: 1}: 2",
        "version: 1\n---\nversion: 1",
        "[]",
        "x",
        "# nothing\n",
        "{}",
    ];
    let reported: Vec<String> = texts
        .iter()
        .map(|text| format!("{text:?}\n{}", reported(text)))
        .collect();
    insta::assert_snapshot!(reported.join("\n\n"));
}

#[test]
fn several_mistakes_are_reported_at_once_with_their_lines() {
    let text = "version: 2
name: ../evil
container:
  nodes: {A: {type: a, rank: .nan}, B: {type: b}, A: {type: c}}
  edges: [[A, C], [A], {from: B, two: A}]
requests: {}
mapping: {t: aa}
bidding: {strategy: coalitoin, gossip_interval: 5}
";
    let diagnostics = load(text).unwrap_err();
    insta::assert_snapshot!(diagnostics.render(false));
    assert!(diagnostics.render(true).contains("\u{1b}["));
}

#[test]
fn unknown_missing_and_duplicate_keys_are_reported() {
    insta::assert_snapshot!(each(&[
        "creditz: base",
        "run: {seed: 1, sede: 2, seed: 3}",
        "run: {seed: 1, threads: 2, seed: 3, threads: 4}",
        "request: {nodes: {x: {typ: t}}}",
        "request: {}",
        "conditions: [{gt: {node: x, atribute: rank, value: 2}}]",
        "conditions: [{exists: {node: x, attribute: rank, value: 2}}]",
    ]));
}

#[test]
fn values_of_the_wrong_kind_are_reported() {
    insta::assert_snapshot!(each(&[
        "name: [a]",
        "name: .hidden",
        "container: 5",
        "container: {nodes: [A, B]}",
        "container: {nodes: {A: {type: [a]}, B: {type: b, x: null}}}",
        "container: {nodes: {A: {type: a}, B: {type: b}}, edges: [[A, true]]}",
        "run: {seed: -1, repeat: 0, threads: many, runtime: virtaul, until: {time: 60, messages: \
         1.5}}",
        "validate: {max_incoming_edges: {b: -5}, max_incoming_rank: {b: {rank: x}}}",
        "description: 5",
        "credits: [5]",
    ]));
}

#[test]
fn durations_without_unit_and_invalid_distributions_are_reported() {
    insta::assert_snapshot!(each(&[
        "network: {latency: 5}",
        "network: {latency: \"5\"}",
        "network: {latency: 5 hours}",
        "network: {latency: -5ms}",
        "network: {latency: {uniform: [5ms, 1ms]}}",
        "network: {latency: {uniform: [5ms]}}",
        "network: {latency: {normal: {mean: 5ms}}}",
        "network: {latency: {gamma: 1ms}}",
        "network: {latency: {uniform: [1ms, 2ms], normal: {mean: 1ms}}}",
        "network: {latency: {log_normal: {median: 5ms, sigma: -1}}}",
    ]));
}

#[test]
fn invalid_impairments_are_reported() {
    insta::assert_snapshot!(each(&[
        "network: {loss: 1.0}",
        "network: {duplication: -1}",
        "network: {reordering: {share: 0.5}}",
        "network: {bandwidth: 100}",
        "network: {bandwidth: 100 miles}",
        "network: {links: [{from: A, to: Q, loss: 0.5}]}",
        "network: {links: [{from: A, to: A}]}",
        "network: {detector: {interval: 100ms, lost_after: 150ms}}",
    ]));
}

#[test]
fn invalid_shortcuts_are_reported() {
    let line = "container: {nodes: {A: {type: a, x: 0, y: 0}, B: {type: b}, C: {x: 1, y: 1}}, \
                edges: [{from: A, to: B, delay: 1ms}, {from: B, to: C, delay: 1ms}]}";
    let network = [
        "5",
        "{}",
        "{topology: random_regular}",
        "{topology: randm_regular, degree: 2}",
        "{topology: random_regular, degree: -1}",
        "{topology: random_regular, degree: 101}",
        "{topology: random_regular, degree: 2, sed: 1}",
        "{topology: random_regular, degree: 2, latency: 5}",
        "{topology: random_regular, degree: 2}, latency: {attribute: delay}",
        "{topology: random_regular, degree: 2}, latency: {geographic: {latitude: x, longitude: y, \
         per_km: 5us}}",
    ];
    let texts = network.map(|overlay| format!("{line}\nnetwork: {{overlay: {overlay}}}"));
    insta::assert_snapshot!(each(&texts.each_ref().map(String::as_str)));
}

#[test]
fn invalid_events_are_reported() {
    insta::assert_snapshot!(each(&[
        "events: {at: 2s}",
        "events: [{at: 2s}]",
        "events: [{crash: B}]",
        "events: [{at: 2, crash: B}]",
        "events: [{at: 2s, crash: Q}]",
        "events: [{at: 2s, crash: B, leave: B}]",
        "events: [{at: 2s, crash: B, memory: true}]",
        "events: [{at: 2s, until: 3s, crash: B}]",
        "events: [{at: 2s, restart: B, lasts: 1s}]",
        "events: [{at: 2s, link_down: [A, A]}]",
        "events: [{at: 2s, heal: false}]",
        "events: [{at: 2s, attributes: {node: A, values: {}}}]",
        "events: [{at: 2s, request: {}}]",
        "events: [{at: 2s, request: {nodes: {z: {type: nobody}}}}]",
        "events: [{rate: 0, until: 3s, crash: any}]",
        "events: [{rate: 1, crash: any}]",
        "events: [{rate: 1, from: 3s, until: 3s, crash: any}]",
        "events: [{rate: 1, until: 3s, join: A}]",
        "events: [{rate: 1, until: 3s, partition: [A]}]",
    ]));
}

#[test]
fn a_container_needs_exactly_one_source() {
    insta::assert_snapshot!(each(&[
        "container: {}",
        "container: {nodes: {}}",
        "container: {file: none.json}",
        "container: {file: none.json, generate: {topology: ring, nodes: 3}}",
        "container: {file: none.json, format: graphlm}",
        "container: {nodes: {A: {type: a}, B: {type: b}}, format: graphml}",
        "container: {generate: {topology: rng, nodes: 3}}",
        "container: {generate: {topology: barabasi_albert, nodes: x, k: 3}}",
        "container: {edges: [[A, B]]}",
    ]));
}

#[test]
fn invalid_attributes_are_reported() {
    insta::assert_snapshot!(each(&[
        "container: {generate: {topology: path, nodes: 3}, attributes: {type: {chioce: [a]}}}",
        "container: {generate: {topology: path, nodes: 3}, attributes: {type: {choice: {a: 0, b: \
         0}}}}",
        "container: {generate: {topology: path, nodes: 3}, attributes: {type: {cycle: []}}}",
        "container: {generate: {topology: path, nodes: 3}, attributes: {type: {cycle: [a, b]}, \
         cpu: {uniform_int: [9, 0]}}}",
        "container: {generate: {topology: path, nodes: 3}, attributes: {type: {cycle: [a, b]}, \
         cpu: {by_node: {n9: 1}}}}",
        "container: {generate: {topology: path, nodes: 3}, attributes: {kind: {cycle: [a, b]}}}",
        "container: {generate: {topology: path, nodes: 3}}",
    ]));
}

#[test]
fn unknown_names_are_reported_with_the_nearest_known_one() {
    insta::assert_snapshot!(each(&[
        "request: {nodes: {x: {type: t}, y: {type: uu}}, edges: [[x, z]]}",
        "mapping: {t: a, u: [b, bb]}",
        "mapping: {t: [c, d], u: b}",
        "mapping: {t: a, u: {b: c}}",
        "container: {nodes: {A: {type: 1}, B: {type: b}}}\nmapping: {t: \"1\", u: b}",
        "conditions: [{eq: {node: q, attribute: rang, value: 2}}]",
        "conditions: [{share: {nodes: [x, y], attribute: group}}]",
        "bidding: {strategy: classick}",
        "bidding: {strategy: {classic: {boost: 2, rounds: 1.5, eager: 1, first: Q, \
         assigned_boost: 0}}}",
        "bidding: {strategy: {coalition: {boost: 2}}}",
        "bidding: {auction: french}",
        "bidding: {auction: dutch}",
        "bidding: {auction: {dutch: {duration: 0s}}}",
        "bidding: {start: [A, Z]}",
        "validate: {max_incoming_edges: {q: 5}}",
        "expect: {verdict: converges, stitching: {z: A, x: C}, welfare: {at_least: 3, at_most: \
         2}, messages: -1, reassignments: {}}",
    ]));
}

#[test]
fn mistakes_repeated_by_an_alias_are_reported_once() {
    let reported = reported(&with("request: {nodes: {x: &x {typ: t}, y: *x, z: *x}}"));
    assert_eq!(
        reported.matches("unknown key `typ`").count(),
        1,
        "{reported}"
    );
    assert!(
        reported.contains("scenario.yaml:5:26: "),
        "it is reported where the anchor stands: {reported}"
    );
}

#[test]
fn invalid_conditions_are_reported() {
    insta::assert_snapshot!(each(&[
        "conditions: {}",
        "conditions: [diff]",
        "conditions: [{diff: {nodes: [x, y]}, same: {nodes: [x, y]}}]",
        "conditions: [{dif: {nodes: [x, y]}}]",
        "conditions: [{diff: {nodes: [x]}}]",
        "conditions: [{diff: {nodes: [x, x]}}]",
        "conditions: [{same: {nodes: [x, y, x]}}]",
        "conditions: [{gt: {node: x, attribute: rank, value: high}}]",
        "conditions: [{gt: {node: x, attribute: rank, value: .inf, enforce: softly}}]",
        "conditions: [{in: {node: x, attribute: rank, value: []}}]",
        "conditions: [{eq: {node: x, attribute: rank, value: 1, weight: 2}}]",
        "conditions: [{eq: {node: x, attribute: rank, value: 1, enforce: hard, weight: 2}}]",
        "conditions: [{spread: {nodes: [x, y], skew: 0, values: [1]}}]",
        "request: {nodes: {x: {type: t, replicas: 2}, x-2: {type: u}}}",
        "request: {nodes: {x: {type: t, replicas: 0}, y: {type: u}}}",
        "request: {nodes: {x: {type: t}, y: {type: u}}, edges: [{from: x, to: z, latency: \
         {at_least: 1ms}}]}",
        "request: {nodes: {x: {type: t}, y: {type: u}}, edges: [{from: x, to: y, latency: \
         {at_most: 1ms}}]}\nnetwork: {latency: {exponential: {mean: 1ms}}}",
        "conditions: [{regex: {node: x, attribute: type, value: \"a(\"}}]",
    ]));
}

#[test]
fn invalid_latencies_per_link_are_reported() {
    const GRAPH: &str = "container: {nodes: {A: {type: a, lat: 1}, B: {type: b}}, edges: [{from: \
                         A, to: B, delay: 3}]}";
    let each = |latencies: &[&str]| {
        let reported: Vec<String> = latencies
            .iter()
            .map(|latency| {
                format!(
                    "{latency}\n{}",
                    reported(&with(&format!("{GRAPH}\nnetwork: {{latency: {latency}}}")))
                )
            })
            .collect();
        reported.join("\n\n")
    };
    insta::assert_snapshot!(each(&[
        "{attribute: dealy, unit: ms}",
        "{attribute: delay}",
        "{attribute: delay, unit: hours}",
        "{geographic: {latitude: lat, longitude: long, per_km: 5us}}",
        "{geographic: {latitude: lat, longitude: lat, per_km: 5us}}",
        "{geographic: {latitude: lat}}",
        "{geographic: {latitude: lat, longitude: lat, per_km: 2d}}",
    ]));
}

#[test]
fn invalid_capacities_are_reported() {
    let nodes = |values: [&str; 3]| {
        let [a, b, attributes] = values;
        format!(
            "container: {{nodes: {{A: {{type: a, slots: {a}}}, B: {{type: b, slots: \
             {b}}}}}{attributes}}}"
        )
    };
    let with_nodes = |values| format!("{}\ncapacity: {{attribute: slots}}", nodes(values));
    insta::assert_snapshot!(each(&[
        "capacity: -1",
        "capacity: two",
        "capacity: 1.5",
        "capacity: {attribute: 5}",
        "capacity: {atribute: rank}",
        "capacity: {attribute: ranks}",
        "capacity: {attribute: type}",
        &with_nodes(["-1", "1.5", ""]),
        &with_nodes(["many", ".nan", ""]),
        &with_nodes(["-1", "2", ", attributes: {slots: {by_node: {B: 0.5}}}"]),
        "capacity: {attribute: rank}\nevents: [{at: 1s, attributes: {node: A, values: {rank: \
         0.5}}}]",
    ]));
}

#[test]
fn invalid_resources_and_demands_are_reported() {
    let nodes = "container: {nodes: {A: {type: a, cpu: 4, gpu: 2}, B: {type: b}}}\nresources: \
                 {cpu: {}, gpu: {units: true}}";
    let with_demand = |demand| {
        format!("{nodes}\nrequest: {{nodes: {{x: {{type: t, demand: {demand}}}, y: {{type: u}}}}}}")
    };
    let with_event = |event| format!("{nodes}\nevents: [{{at: 1s, {event}}}]");
    insta::assert_snapshot!(each(&[
        &with_demand("{gpu: 1.5}"),
        &with_demand("{cpu: -1, gpu: -0.5}"),
        &with_demand("{cpu: many}"),
        &with_demand("{gpus: 1}"),
        &with_demand("{}"),
        "request: {nodes: {x: {type: t, demand: {cpu: 1}}, y: {type: u}}}",
        "resources: {disk: {}}",
        "container: {nodes: {A: {type: a, gpu: 1.5}, B: {type: b}}}\nresources: {gpu: {units: \
         true}}",
        &with_event("attributes: {node: A, values: {gpu: 0.5}}"),
        &with_event("request: {nodes: {x: {type: t, demand: {gpu: 2.5}}}}"),
    ]));
}

#[test]
fn a_parameter_takes_one_node_or_a_list_of_different_ones() {
    let with_nodes = |nodes: &str| {
        with(&format!(
            "bidding: {{strategy: {{classic: {{several: {nodes}}}}}}}"
        ))
    };
    for (nodes, diagnostic) in [
        ("[A, A]", "`A` is listed twice"),
        ("[]", "found 0 container nodes, expected 1 to 2"),
        ("[A, C]", "unknown container node `C`"),
    ] {
        let found = reported(&with_nodes(nodes));
        assert!(
            found.contains("bidding.strategy.classic.several") && found.contains(diagnostic),
            "{found}"
        );
    }
    for (nodes, names) in [("B", "B"), ("[B, A]", "B\0A")] {
        let plan = load(&with_nodes(nodes)).expect("it fits");
        assert_eq!(plan.bidding.parameters["several"], Value::text(names));
    }
}

#[test]
fn what_would_never_end_is_refused_at_its_place() {
    let nodes = "container: {nodes: {A: {cpu: 4}}}\nresources: {cpu: {}}\nrequest:\nmapping:";
    let with_jobs = |arrivals| {
        let jobs = "jobs: {web: {demand: {cpu: 1}, lifetime: 1s}}";
        reported(&without_request(&format!(
            "{nodes}\nworkload: {{{jobs}, {arrivals}}}"
        )))
    };
    let endless = with_jobs("arrivals: {interval: 0s}, until: {time: 1min}");
    assert!(
        endless.ends_with("so the limit on the time is never reached"),
        "{endless}"
    );
    assert!(endless.contains("workload.arrivals: "), "{endless}");
    let crowded = with_jobs("arrivals: {rate: 1000000}, until: {time: 1min}");
    assert!(
        crowded.ends_with("too many jobs: about 60000000, the limit is 4000000"),
        "{crowded}"
    );
}

#[test]
fn listed_jobs_beyond_the_limit_are_refused_unless_their_arrivals_end_before() {
    let scenario = |kinds: usize, more: &str, rest: &str| {
        let kind = |number| format!("k{number}: {{demand: {{cpu: 1}}, replicas: 50000{more}}}");
        let jobs = (0..kinds).map(kind).collect::<Vec<_>>().join(", ");
        without_request(&format!(
            "container: {{nodes: {{a: {{cpu: 100}}}}}}\nresources: {{cpu: {{}}}}\n\
             request:\nmapping:\nworkload: {{jobs: {{{jobs}}}, arrivals: {{interval: 1s}}, {rest}}}"
        ))
    };
    for (more, rest) in [
        ("", "order: listed"),
        ("", "order: listed, until: {time: 80s}"),
        (", weight: 0, running: [a]", "until: {time: 1h}"),
    ] {
        let refused = reported(&scenario(81, more, rest));
        let expected = "too many jobs: 4050000, the limit is 4000000";
        assert!(refused.contains(expected), "{refused}");
        load(&scenario(80, more, rest)).unwrap();
    }
    for until in ["time: 79s", "jobs: 4000000", "requested: {cpu: 100%}"] {
        let rest = format!("order: listed, until: {{{until}}}");
        load(&scenario(81, "", &rest)).unwrap();
    }
}

/// The least scenario without its request.
fn without_request(sections: &str) -> String {
    let text = with(sections);
    text.lines()
        .filter(|line| !line.starts_with("request:") && !line.starts_with("mapping:"))
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn a_capacity_that_an_overlay_replaces_is_not_judged() {
    let overlay = "container: {nodes: {A: {type: a, slots: -1}, B: {type: b}}, attributes: \
                   {slots: {constant: 2.0}}}";
    assert!(load(&with(&format!("{overlay}\ncapacity: {{attribute: slots}}"))).is_ok());
}

#[test]
fn invalid_expectations_are_reported() {
    insta::assert_snapshot!(each(&[
        "expect: {verdict: []}",
        "expect: {verdict: [converged, settled]}",
        "expect: {stitching: []}",
        "expect: {stitching: [{x: A}, {x: C}, B]}",
        "expect: {validators: true}",
        "expect: {validators: {max_incoming_edges.b: true}}",
        "expect: {validators: [max_incoming_edges.b]}\nvalidate: {max_incoming_edges: {b: 5}}",
        "expect: {validators: {max_incoming_edge.b: true, max_incoming_edges.b: 1}}\nvalidate: \
         {max_incoming_edges: {b: 5}}",
        "expect: {optimality: high}",
        "expect: {optimality: {at_least: -1}}",
        "expect: {welfare: null}",
        "expect: {runs: most}",
        "expect: {runs: 95%}",
        "expect: {runs: {at_least: 95}}",
        "expect: {runs: {at_least: 0%}}",
        "expect: {runs: {at_least: 101%}}",
        "expect: {runs: {at_most: 5%}}",
    ]));
}

#[test]
fn a_request_node_whose_type_is_unfit_keeps_its_place_for_the_events_to_come() {
    let reported = reported(&with(
        "request: {nodes: {x: {type: []}, y: {type: u}}}
events: [{at: 2s, request: {nodes: {y: {type: u}}}}]",
    ));
    assert_eq!(
        reported,
        "scenario.yaml:5:29: request.nodes.x.type: found a list, expected an integer, float, \
         string or boolean"
    );
}
