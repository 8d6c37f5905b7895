# A generated graph and a latency that shipped scenarios do not use.
version: 1
name: rewired
container:
  generate: {topology: watts_strogatz, nodes: 12, k: 4, rewire: 0.1}
  attributes: {type: {constant: a}}
request: {nodes: {x: {type: t, reserve: 0.5}}}
mapping: {t: a}
network: {latency: {normal: {mean: 5ms, deviation: 1ms, least: 1ms}}}
