version: 1
name: market
container:
  nodes: {near: {type: host, cpu: 8, cost: 5}, far: {type: host, cpu: 8, cost: 2}}
  edges: [[near, far]]
resources: {cpu: {}}
workload:
  file: jobs.csv
  columns: {arrival: arrival, demand: {cpu: cpu}, worth: worth, lifetime: runtime_min, patience: patience, entry: entry}
credits: -cost
network: {latency: 40ms}
bidding: {strategy: {contract_net: {deadline: 50ms}}, payment: vcg}
