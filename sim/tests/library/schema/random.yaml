# A generated graph and a latency that shipped scenarios do not use.
version: 1
name: random
container:
  generate: {topology: erdos_renyi, nodes: 12, probability: 0.3, connected: true}
  attributes: {type: {constant: a}}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
network: {latency: {exponential: {mean: 5ms}}}
