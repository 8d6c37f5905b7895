# Shows: robots on routes. Five drones share ten inspections, over a radio that loses messages in bursts.
#
# Drones claim tasks, and then trade them. A task loses 2% of its worth for each second that it starts late, some
# have a time window, and a battery lasts for 1,100 m. No drone can be at `gate` before its window closes.
#
# Look at: routes.png and schedule.png; the replay in report.html, where routes shrink as drones are outbid; `huddle explain`.
# Try: `huddle compare scenarios/robots/robots.yaml --with exchange,cbba,exact`. With `--set container.range=560`, the drones
# fall into groups that cannot hear each other, and tasks are done twice.
version: 1
name: robots
description: five drones share ten tasks, some with time windows
container:
  nodes:                                # metres, and metres per second
    r1: {type: drone, x: 0, y: 0, speed: 20}
    r2: {type: drone, x: 520, y: 240, speed: 20}
    r3: {type: drone, x: 120, y: 620, speed: 15}
    r4: {type: drone, x: 1000, y: 520, speed: 20}
    r5: {type: drone, x: 1420, y: 140, speed: 15}
  range: 650
request:
  nodes:
    roof: {type: visit, x: 300, y: 90, earliest: 30s, latest: 45s, duration: 15s}
    well: {type: visit, x: 110, y: 180, duration: 5s}
    mast: {type: visit, x: 700, y: 380, duration: 10s}
    silo: {type: visit, x: 840, y: 120, earliest: 40s, latest: 60s, duration: 10s}
    barn: {type: visit, x: 330, y: 520, duration: 10s}
    weir: {type: visit, x: 560, y: 740, earliest: 45s, latest: 70s, duration: 10s}
    pylon: {type: visit, x: 1180, y: 700, duration: 5s}
    crane: {type: visit, x: 1400, y: 600, duration: 10s}
    dock: {type: visit, x: 1200, y: 60, earliest: 25s, latest: 35s, duration: 20s}
    gate: {type: visit, x: 860, y: 800, latest: 10s}
mapping: {visit: drone}
routes: {discount: 0.98, max_length: 1100}
network:
  latency: {uniform: [5ms, 20ms]}
  burst: {enter: 0.05, leave: 0.4}
expect:
  verdict: converged
  valid: true
  routes: {r1: [well, roof], r2: [mast, silo], r3: [barn, weir], r4: [pylon, crane], r5: [dock]}
  welfare: 7.619986
  optimal: true
