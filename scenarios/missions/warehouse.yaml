# Shows: robots on a map. They fetch goods from the racks of a warehouse, and deliver them to packing stations.
#
# The floor is a grid of 54 × 30 m, which python/examples/warehouse.py has generated. An order that is sampled within a
# rack moves to the aisle beside it. Robots drive around the racks, but pass through each other.
#
# Look at: the replay in report.html, where an order travels with its robot, and trajectories.png.
# Try: `--set network.channel.rate=690B/s` for a slow radio that all share, or `--set container.range=10`.
version: 1
name: warehouse
description: six robots deliver 24 orders from the racks of a warehouse to three packing stations
container:
  pools:
    cart: {count: 6, type: cart, speed: 1.5, x: 3}
  attributes:
    y: {uniform: [0, 29]}
  range: 30
request:
  nodes:
    order: {type: order, replicas: 24, duration: 8s, to_x: 0}
  attributes:
    x: {uniform: [6, 51]}
    y: {uniform: [2, 27]}
    to_y: {choice: [5, 15, 25]}
    appears: {uniform: [0, 120]}
mapping: {order: cart}
routes:
  objective: makespan
  map: maps/warehouse.map
mission: {}
network: {latency: 10ms}
expect:
  verdict: completed
  tasks_missed: {at_most: 0}
