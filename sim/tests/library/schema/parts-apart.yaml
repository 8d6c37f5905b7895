# Jobs of a table whose parts each need a node of their own.
version: 1
name: parts-apart
container: {nodes: {a: {cpu: 1}, b: {cpu: 1}}}
resources: {cpu: {}}
workload:
  file: jobs.csv
  columns: {demand: {cpu: '1'}, parts: '2', apart: true, arrival: start}
