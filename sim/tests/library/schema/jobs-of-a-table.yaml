# The keys of a table of jobs.
version: 1
name: jobs-of-a-table
container: {pools: {a: {count: 3, cpu: 4, zone: n}}}
resources: {cpu: {units: false}}
workload:
  file: jobs.csv
  columns: {demand: {cpu: cores}, where: {zone: zones}, arrival: start, lifetime: end - start, worth: cores + 1, parts: '1'}
  order: shuffled
  arrivals: {rate: 100}
  until: {jobs: 20}
credits: spread
bidding: {strategy: {central: {}}}
