# A million nodes agree on one request: the problem `30 groups` of `just bench` on a Barabási–Albert graph.
version: 1
name: million
container:
  generate: {topology: barabasi_albert, nodes: 1000000, m: 2}
  attributes:
    type: {cycle: [a, b]}
    group: {uniform_int: [0, 29]}
    rank: {uniform: [0.0, 10.0]}
    cpu: {uniform: [0.0, 10.0]}
request:
  nodes: {r0: {type: s}, r1: {type: t}, r2: {type: s}, r3: {type: t}, r4: {type: s}}
  edges: [[r0, r1], [r1, r2], [r2, r3], [r3, r4]]
mapping: {s: a, t: b}
conditions:
  - gte: {node: r0, attribute: rank, value: 0}
  - gte: {node: r1, attribute: rank, value: 0}
  - gte: {node: r2, attribute: rank, value: 0}
  - gte: {node: r3, attribute: cpu, value: 0}
  - gte: {node: r4, attribute: cpu, value: 0}
  - diff: {nodes: [r0, r1]}
  - share: {nodes: [r2, r3, r4], attribute: group}
network: {latency: {uniform: [1ms, 10ms]}}
bidding: {strategy: {contract_net: {reach: all}}}
run: {seed: 1}
