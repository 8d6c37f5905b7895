# Shows: six robots that find their tasks, and trade them while they drive.
#
# Tasks appear during the first five minutes. A robot sees those within 200 m, and hears other robots within 250 m. A
# tenth of all messages is lost.
#
# Look at: the replay in report.html, animation.svg and trajectories.png.
# Try: `--strategy nearest`, or `--set container.range=50`: robots that rarely meet drive further, and finish later.
version: 1
name: search-and-service
description: six robots find and do 80 tasks, with a short and lossy radio
container:
  pools:
    r: {count: 6, type: robot, speed: 1}
  attributes:
    x: {uniform: [0, 1000]}
    y: {uniform: [0, 600]}
  range: 250
request:
  nodes:
    task: {type: service, replicas: 80}
  attributes:
    x: {uniform: [0, 1000]}
    y: {uniform: [0, 600]}
    duration: {uniform: [5, 20]}
    appears: {choice: {0s: 4, 150s: 1, 300s: 1}}
mapping: {service: robot}
routes: {objective: makespan}
mission:
  tasks: discovered
  sensing: 200
  idle: explore
  area: [1000, 600]
network: {latency: 10ms, loss: 0.1}
expect:
  verdict: completed
  tasks_missed: {at_most: 0}
