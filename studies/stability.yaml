# Shows: how often the published rule fails, and which conditions make it fail, beside two that settle.
#
# Three parts of a service go to 8 random nodes in 3 racks, and a node bids 1 + its rank. Each kind of condition between
# two parts is run on the same 100 problems: as the published walk (`classic_sync`), and with real delays (`classic`).
# Under `ascending`, bids react to each other too, but only rise.
#
# Look at: `huddle sweep studies/stability.yaml`, then output/stability/sweep/study.svg and variants.csv.
# Try: `--exact-limit 10s` to see which runs are optimal. `--seeds 20` to see whether the order of messages matters.
version: 1
name: stability
description: the published rule, the default strategy and the English auction under each kind of condition, on 100 random problems
scenario: ../scenarios/strategies/triangle.yaml
set:
  container:
    generate: {topology: erdos_renyi, nodes: 8, probability: 0.2, connected: true}
    attributes:
      type: {constant: a}
      rack: {uniform_int: [1, 3]}
      rank: {uniform_int: [0, 9]}
  credits: 1 + rank
  network.latency: {uniform: [100us, 10ms]}
  bidding.gossip_interval: 1ms
  run.until: {time: 600s, messages: 10000}
  expect: {}
vary:
  conditions:
    - [gte: {node: first, attribute: rank, value: 0}]
    - [same: {nodes: [first, second]}]
    - [diff: {nodes: [first, second]}]
    - [share: {nodes: [first, second], attribute: rack}]
    - [nshare: {nodes: [first, second], attribute: rack}]
  contender: [coalition, ascending, classic_sync, classic]
problems: 100
seeds: 1
