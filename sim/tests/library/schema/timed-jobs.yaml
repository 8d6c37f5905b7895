# Deadlines, patience, and the columns of a table for them.
version: 1
name: timed-jobs
container: {nodes: {A: {cpu: 4}, B: {cpu: 4}}, edges: [[A, B]]}
resources: {cpu: {}}
workload:
  file: timed-jobs.csv
  columns: {demand: {cpu: cores}, arrival: start, patience: due - start, entry: site}
  lifetime: 10s
  patience: 1min
  when_full: wait
bidding: {strategy: {contract_net: {deadline: 50ms}}}
expect:
  jobs: {abandoned: 1}
  refused: {no_answer: 0}
  abandoned_share: {at_most: 0.5}
