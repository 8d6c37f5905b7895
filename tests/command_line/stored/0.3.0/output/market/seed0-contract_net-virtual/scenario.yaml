version: 1
name: market
container:
  nodes:
    cheap:
      type: host
      cpu: 4
      cost: 2
    dear:
      type: host
      cpu: 4
      cost: 5
  edges:
  - - cheap
    - dear
resources:
  cpu: {}
workload:
  file: "inputs/jobs.csv"
  columns:
    arrival: arrival
    demand:
      cpu: cpu
    worth: worth
credits: -cost
bidding:
  strategy: contract_net
  payment: vcg
network:
  transport: raw
