# Ten jobs for each node, which keep most of the cluster busy once the first of them end. The benchmark also runs it in other sizes.
version: 1
name: jobs
container:
  pools: {host: {count: 10000, cpu: 16}}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}}
workload:
  jobs: {small: {weight: 3, demand: {cpu: 1}}, large: {demand: {cpu: 8}}}
  arrivals: {rate: 1000}
  lifetime: {exponential: {mean: 50s}}
  until: {jobs: 100000}
credits: best_fit
network: {latency: {uniform: [1ms, 10ms]}}
bidding: {strategy: central}
