# The keys and the metrics of a mission, over a radio that fades.
version: 1
name: mission
container: {nodes: {a: {type: a, x: 0, y: 0, speed: 1}, b: {type: a, x: 0, y: 0, speed: 1}}, range: 10}
request: {nodes: {visit: {type: t, x: 3, y: 4, robots: {a: 2}}}}
mapping: {t: a}
routes: {objective: makespan}
mission: {beacon: 2s, bundle: 3, area: {x: [0, 9], y: [0, 9]}}
bidding: {strategy: {nearest: {relay: false}}}
network: {fading: {range: 100, path_loss: 3}, burst: {mean_loss: 0.3, length: 5}, channel: {rate: 1MB/s, overhead: 20, slot: 9us}}
expect:
  tasks_done: 1
  duplicate_visits: 0
  late_visits: 0
  reward: 1
  tasks_expired: 0
  team_wait_ms: 0
  window_wait_ms: 0
  transmissions: {at_most: 100}
  most_transmissions: {at_most: 50}
  transmitted_bytes: {at_most: 100000}
  unsent_bytes: {at_most: 1000}
  frame_collisions: {at_most: 100}
  channel_busy: {at_most: 0.5}
  task_wait_ms: {mean: 5000, median: 5000, p99: 5000}
