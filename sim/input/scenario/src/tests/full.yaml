# Every section at least once.
version: 1
name: full
description: "all that the format knows: in one file"
container:
  nodes:
    A: {type: a, group: g1, rank: 2, label: "edge-1", gpu: true, cpu: 4}
    B: {type: b, group: g1, rank: 3.5}
    3: {type: 1, group: g2, rank: -1}
  edges:
    - [A, B]
    - {from: B, to: 3, latency: 3ms, directed: true, weight: 2}
  attributes:
    zone: {cycle: [z1, z2]}
request:
  nodes: {x: {type: t1, demand: {cpu: 1.5}}, y: {type: 2}}
  edges: [[x, y]]
mapping: {t1: a, 2: [b, 1]}
conditions:
  - gt: {node: x, attribute: rank, value: 1, enforce: soft}
  - lg: {node: x, attribute: rank, value: 0}
  - lte: {node: y, attribute: rank, value: 9.5}
  - regex: {node: x, attribute: label, value: "^edge-"}
  - in: {node: y, attribute: zone, value: [z1, z2]}
  - exists: {node: x, attribute: gpu}
  - neq: {node: y, attribute: missing, value: 3}
  - eq: {node: x, attribute: gpu, value: true}
  - diff: {nodes: [x, y]}
  - share: {nodes: [x, y], attribute: group}
credits: "base + 0.1 * rank"
resources: {cpu: {}}
capacity: 2
bidding:
  strategy: {classic: {assigned_boost: 1.5, bid_boost: 1.25, first: 3}}
  auction: {dutch: {duration: 2s, start: 10}}
  gossip_interval: 7ms
  start: [A, 3]
network:
  latency: {attribute: latency, default: 1ms}
  processing: {uniform: [1us, 2us]}
  loss: 0.0
events: []
run: {runtime: live, seed: 18446744073709551615, repeat: 3, threads: 2, until: {time: 1min, messages: 1000}}
validate:
  max_incoming_edges: {b: 5}
  max_incoming_rank: {1: {edges: 1, rank: 7, promote: true}}
expect:
  verdict: converged
  complete: true
  valid: true
  stitching: {x: A, y: null}
  welfare: {at_least: 2}
  messages: {at_most: 200}
  reassignments: 3
