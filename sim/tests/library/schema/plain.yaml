# Sections in which keys with defaults are left out.
version: 1
name: plain
container:
  nodes: {A: {type: a, rank: 1, pos: [0, 1]}, B: {type: b, rank: 2}}
  edges: [[A, B], {from: A, to: B}]
request: {nodes: {x: {type: t}, y: {type: u}}}
mapping: {t: a, u: b}
conditions:
  - gt: {node: x, attribute: rank, value: 0}
bidding: {auction: {dutch: {duration: 1s}}, start: {exponential: {mean: 1ms}}}
network:
  overlay: {degree: 1}
  processing: {normal: {mean: 5ms, deviation: 1ms}}
  reordering: {share: 0.1, delay: {log_normal: {median: 5ms, sigma: 0.5}}}
events:
  - {at: 3s, restart: B}
  - {rate: 0.5, until: 10s, crash: any, lasts: 1s}
run: {until: {}}
validate:
  max_incoming_edges: {b: {edges: 5}}
  max_incoming_rank: {b: {edges: 1, rank: 7}}
expect: {verdict: converged}
