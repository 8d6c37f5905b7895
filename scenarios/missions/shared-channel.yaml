# Shows: ten robots that share one slow radio channel, on which messages wait and collide.
#
# The channel carries 690 bytes per second, which is a rate of LoRa. Each robot hears those within 600 m,
# so two robots that cannot hear each other can collide at a third.
#
# Look at: channel.png, which has the load of the channel and the collisions over time.
# Try: `--set network.channel.rate=125kB/s` for Wi-Fi at 1 Mbit/s, or `--strategy cbba`, which needs fewer bytes.
version: 1
name: shared-channel
description: ten robots do 40 tasks, and share a channel of 690 B/s
container:
  pools:
    r: {count: 10, type: robot, speed: 2}
  attributes:
    x: {uniform: [0, 1000]}
    y: {uniform: [0, 1000]}
  range: 600
request:
  nodes:
    task: {type: visit, replicas: 40, duration: 5s}
  attributes:
    x: {uniform: [0, 1000]}
    y: {uniform: [0, 1000]}
mapping: {visit: robot}
routes: {objective: makespan}
mission: {tasks: announced, sensing: 0}
network:
  latency: 10ms
  channel: {rate: 690B/s, overhead: 13}
expect:
  verdict: completed
  tasks_missed: {at_most: 0}
