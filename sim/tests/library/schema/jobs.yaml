# Every key of a workload that no shipped scenario uses.
version: 1
name: jobs
container:
  pools: {a: {count: 3, cpu: 4, gpu: 1, type: x, zone: n}, b: {count: 3, cpu: 8, type: y, zone: s}}
  generate: {topology: random_regular, degree: 2}
resources: {cpu: {}, gpu: {units: true}}
workload:
  jobs:
    plain: {weight: 2, demand: {cpu: 1, gpu: 0.5}, where: {zone: [n, s]}, lifetime: 5s}
    parts:
      request: {nodes: {one: {type: t, demand: {cpu: 1}}, two: {demand: {cpu: 2}, replicas: 2}}, edges: [[one, two]]}
      mapping: {t: [x, y]}
      conditions: [{diff: {nodes: [one, two]}}, {at_most: {nodes: [one, two], count: 1}}, {spread: {nodes: [one, two], attribute: zone, skew: 1}}]
  lifetime: {uniform: [1s, 2s]}
  arrivals: {interval: 10ms}
  until: {requested: {cpu: 200%}, jobs: 50, time: 10s}
  warm_up: 10ms
  when_full: refuse
  seed: 3
bidding: {strategy: {contract_net: {reach: 2, attempts: 3, lease: 20}}}
credits: free.cpu + cpu
events:
  - {at: 100ms, drain: {zone: n, cpu: [4]}, lasts: 1s}
  - {at: 2s, upgrade: {nodes: [b-0, b-1], at_once: 2, notice: 100ms, takes: 1s}}
  - {at: 5s, upgrade: {nodes: b-2, takes: 1s}}
expect:
  verdict: completed
  jobs: {arrived: {at_least: 1}, running: 0, waiting: 0, finished: {at_least: 1}, refused: {at_least: 0}, lost: 0}
  allocated: {cpu: {at_least: 0, at_most: 1}}
  time_to_place_ms: {median: {at_least: 0}, p99: {at_least: 0}, mean: {at_least: 0}}
  messages_per_job: {at_least: 1}
  requested: {cpu: {at_least: 0}}
  refused: {no_room: {at_least: 0}, too_large: 0, entry_down: 0}
  awards: {made: {at_least: 1}, refused: {at_least: 0}}
  bytes: {at_least: 1}
  disturbed:
    interrupted: {at_least: 1}
    preempted: {at_least: 0}
    resumed: {at_least: 1}
    lost: {at_least: 0}
    waiting: 0
    median_outage_ms: {at_least: 0}
    longest_outage_ms: {at_least: 0}
    messages: {at_least: 1}
  ended_at_ms: {at_least: 1}
