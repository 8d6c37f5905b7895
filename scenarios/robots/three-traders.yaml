# Shows: a proof of the promises of `exchange`, the default strategy for routes.
#
# All three robots claim all tasks at once, and `west` wins the two that are nearest to it. But each takes a minute, so the
# last robot is done sooner if it hands one to `middle`.
#
# Look at: `huddle check scenarios/robots/three-traders.yaml --losses 1`, which tries every order of messages.
# Try: `--set routes.objective=distance`: `west` then keeps both.
version: 1
name: three-traders
description: three robots trade three tasks, so that the last one is done early
container:
  nodes:
    west: {type: robot, x: 0, y: 0, speed: 1}
    middle: {type: robot, x: 30, y: 0, speed: 1}
    east: {type: robot, x: 50, y: 0, speed: 1}
  edges: [[west, middle], [middle, east]]
request:
  nodes:
    pump: {type: repair, x: 2, y: 0, duration: 60s}
    gate: {type: repair, x: 8, y: 0, duration: 60s}
    mast: {type: repair, x: 52, y: 0, duration: 60s}
mapping: {repair: robot}
routes: {objective: makespan}
expect:
  verdict: converged
  valid: true
  stitched: 3
  routes: {west: [pump], middle: [gate], east: [mast]}
