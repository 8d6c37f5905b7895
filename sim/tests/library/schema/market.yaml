# Every key of a market of jobs that no shipped scenario uses, and the metrics that a scenario names itself.
version: 1
name: market
container: {pools: {a: {count: 2, cpu: 4}}, generate: {topology: complete}}
resources: {cpu: {}}
workload:
  jobs:
    plain: {demand: {cpu: 1}, patience: 1min}
    round: {demand: {cpu: 1}, worth: {uniform_int: [1, 9]}}
    usual: {demand: {cpu: 1}, worth: {normal: [5, 1]}}
  worth: {exponential: 5}
  lifetime: 10s
  until: {jobs: 5}
credits: -1
bidding: {strategy: central, payment: vcg, per: second}
best_known: {welfare: 10}
expect:
  mean_payment: {at_most: 0}
  mean_price: {at_least: 0}
  spending: {at_least: 0}
  welfare_per_s: {at_least: 0}
  mean_lifetime_ms: {at_least: 0}
  is_stream: true
  ratio_to_best_known: {welfare: {at_least: 0}}
  recorded: {price: {at_least: 0}}
