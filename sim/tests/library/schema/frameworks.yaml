# Frameworks with every controller, and with every key that no shipped scenario has.
version: 1
name: frameworks
container:
  pools: {node: {count: 6, cpu: 4}}
  generate: {topology: ring}
resources: {cpu: {}}
frameworks:
  pid:
    workload: &jobs
      jobs: {web: {demand: {cpu: 2}, lifetime: 1min}}
      arrivals: {rate: 0.1}
      until: {time: 1h}
    host: {cpu: 1}
    entry: node-2
    idle: 20s
    startup: 5s
    control:
      pid: {target: 0.5, ratio: running/(running+pending), interval: 5s, gains: [2, 0.5, 0], maximum: 8, windup: outward}
  proportional: {workload: *jobs, host: {cpu: 2}, control: {proportional: {gain: 1.5}}}
  backlog: {workload: *jobs, host: {cpu: 1}, control: {backlog: {maximum: 5}}}
  fixed: {workload: *jobs, host: {cpu: 1}, control: {fixed: 3}}
  greedy: {workload: *jobs, host: {cpu: 1}, control: greedy}
  plain: {workload: *jobs, host: {cpu: 1}}
  plain-pid: {workload: *jobs, host: {cpu: 1}, control: {pid: {}}}
  plain-proportional: {workload: *jobs, host: {cpu: 1}, control: {proportional: {}}}
  plain-backlog: {workload: *jobs, host: {cpu: 1}, control: {backlog: {}}}
expect:
  frameworks:
    pid:
      jobs: {lost: 0, running: 0, waiting: 0, finished: {at_least: 1}, refused: 0, arrived: {at_least: 1}}
      wait_s: {mean: {at_least: 0}, median: {at_least: 0}, p99: {at_least: 0}}
      hosts:
        mean: {at_most: 8}
        taken: {at_least: 1}
        returned: {at_least: 1}
        taken_per_day: {at_least: 1}
        returned_per_day: {at_least: 1}
        hours: {at_least: 0}
      ratio: {mean: {at_least: 0}, overshoot: {at_least: 0}, settling_s: {at_least: 0}, steady_error: {at_most: 1}}
