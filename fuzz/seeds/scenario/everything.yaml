version: 1
name: everything
description: "as many keys as fit \u202e"
container:
  seed: 3
  generate: {topology: watts_strogatz, nodes: 12, k: 4, rewire: 0.25, connected: true}
  attributes:
    type: {cycle: [a, b]}
    rank: {uniform_int: [0, 9]}
    gpu: {uniform_int: [0, 2]}
    zone: {choice: {east: 2, west: 1}}
    load: {normal: {mean: 1, deviation: 0.5}}
request:
  nodes: {x: {type: t, demand: {rank: 2, gpu: 0.5}}, y: {type: t}, z: {type: u}}
  edges: [[x, y], [y, z]]
mapping: {t: a, u: [a, b]}
conditions:
  - gte: {node: x, attribute: rank, value: 2}
  - lt: {node: y, attribute: load, value: 1.5, enforce: soft}
  - regex: {node: z, attribute: zone, value: "^(ea|we)st$"}
  - in: {node: z, attribute: zone, value: [east, west]}
  - exists: {node: y, attribute: rank}
  - diff: {nodes: [x, y]}
  - share: {nodes: [y, z], attribute: zone}
credits: "base + sqrt(rank) / (1 + load)"
resources: {rank: {}, gpu: {units: true}}
capacity: 2
validators:
  max_incoming_edges: {b: 9}
bidding: {strategy: {coalition: {}}, auction: {dutch: {duration: 2s}}, gossip_interval: 5ms}
network: {latency: {uniform: [1ms, 5ms]}, loss: 0.1}
events:
  - {at: 50ms, crash: n1}
  - {at: 90ms, restart: n1}
run: {seed: 7, until: {time: 5s, messages: 1000}}
expect: {verdict: [converged, exhausted], runs: {at_least: 50%}}
