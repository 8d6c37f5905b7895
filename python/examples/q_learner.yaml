# Two providers learn what to ask. Try: `--set bidding.payment=vcg`, under which they compete.
version: 1
name: duopoly
container:
  nodes: {A: {cpu: 100}, B: {cpu: 100}}
  edges: [[A, B]]
resources: {cpu: {}}
workload:
  jobs: {job: {demand: {cpu: 1}, worth: 11}}
  arrivals: {interval: 10ms}
  lifetime: 10ms
  warm_up: 180s                    # `mean_price` covers the last tenth
  until: {jobs: 20000}
credits: -0.5
bidding:
  strategy: contract_net
  bid: q_learner.py:QLearner
  payment: first_price
