# Shows: an auction with rising prices (`strategy: prices`), on a matrix of scores.
#
# Eight couriers bid for six deliveries, and each can take one. The table says what each delivery is worth to each
# courier. No courier tells these values. They only raise prices, until those who are left over find nothing worth its
# price.
#
# Look at: prices.png, and payments.png.
# Try: `--set bidding.payment=vcg` charges almost the same: without jump bids, prices end close to those of VCG.
version: 1
name: prices
description: eight couriers bid for six deliveries, and tell each other nothing but prices
container:
  generate: {topology: ring, nodes: 8}
  attributes: {type: {constant: courier}}
request: {scores: tables/deliveries.csv}
mapping: {delivery: courier}
capacity: 1
bidding:
  strategy: {prices: {jump_bids: false}}
  payment: price
network: {latency: {uniform: [1ms, 10ms]}}
expect:
  verdict: converged
  complete: true
  valid: true
  optimality: 1
