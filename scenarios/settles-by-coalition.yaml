# Shows: the problem of never-settles.yaml under `coalition`, which converges at once.
#
# Nodes do not react to each other's claims. They gossip until all hold the same small set of bids, and each then
# decides from that set. C bids 7 and B, in the other zone, bids 6, so each takes one copy. Both ways are worth 13;
# the tie goes to the lower node for the first copy.
#
# Look at: the chart `stability`, beside that of never-settles.yaml.
# Try: `--strategy classic`, and compare `messages` in summary.json.
version: 1
name: settles-by-coalition
description: two copies in two zones; coalition agrees at once and becomes quiescent
container:
  nodes:
    A: {type: host, zone: east, rank: 0}
    B: {type: host, zone: west, rank: 5}
    C: {type: host, zone: east, rank: 6}
  edges: [[A, B], [B, C], [C, A]]
request:
  nodes: {copy1: {type: service}, copy2: {type: service}}
  edges: [[copy1, copy2]]
mapping: {service: host}
conditions:
  - gte: {node: copy1, attribute: rank, value: 0}
  - gte: {node: copy2, attribute: rank, value: 0}
  - nshare: {nodes: [copy1, copy2], attribute: zone}
bidding: {strategy: coalition}
network: {latency: 10ms}
expect:
  verdict: converged
  complete: true
  valid: true
  stitching: {copy1: B, copy2: C}
  welfare: 13
  messages: {at_most: 30}
  reassignments: {at_most: 1}
