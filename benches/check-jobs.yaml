# The scenario by which the speed of `huddle check` is measured for jobs: one job on three nodes, two of which can take it.
#
#     huddle check --losses 1 --crashes 1 benches/check-jobs.yaml
version: 1
name: one-job
container:
  nodes: {A: {cpu: 1}, B: {cpu: 2}, C: {cpu: 2}}
  edges: [[A, B], [B, C]]
resources: {cpu: {}}
workload:
  jobs: {small: {demand: {cpu: 2}, lifetime: 30s}}
  arrivals: {rate: 1}
  until: {jobs: 1}
bidding: {strategy: contract_net}
