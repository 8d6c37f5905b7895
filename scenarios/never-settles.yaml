# Shows: the published bidding rule (`classic`) bidding forever.
#
# Two copies of a service must go to different hosts (`diff`). A node keeps one bid, and raises that on the copy which
# nobody bids on by a quarter. All move to that copy, so nobody bids on the other, and all move back. A claim outlasts
# the bid that made it, so C ends up with both copies. All nodes agree on that invalid stitching, but their bids and
# messages recur, so the verdict is `oscillating`.
#
# Look at: the chart `convergence`, where the messages never stop; the bids in report.html.
# Try: `--strategy classic_sync`: the walk of graph_stitcher does not end either, and the tool overflows its stack.
# `--strategy coalition` converges after a dozen messages. So does `--strategy ascending`, later, with bids that only rise.
# With varying latencies, `--seeds 20 --set network.latency="{uniform: [5ms, 20ms]}"`, runs fall silent by chance.
version: 1
name: never-settles
description: two copies on two hosts; the published rule never stops bidding
container:
  nodes:
    A: {type: host, rank: 0}
    B: {type: host, rank: 5}
    C: {type: host, rank: 6}
  edges: [[A, B], [B, C], [C, A]]
request:
  nodes: {copy1: {type: service}, copy2: {type: service}}
  edges: [[copy1, copy2]]
mapping: {service: host}
conditions:
  - gte: {node: copy1, attribute: rank, value: 0}
  - gte: {node: copy2, attribute: rank, value: 0}
  - diff: {nodes: [copy1, copy2]}
bidding: {strategy: {classic: {assigned_boost: 1.5, bid_boost: 1.25}}}
network: {latency: 10ms}
expect:
  verdict: oscillating
  valid: false
  stitching: {copy1: C, copy2: C}
