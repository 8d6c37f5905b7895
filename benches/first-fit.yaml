# The work of `iaas-benchmark`, an example of DSLab: 10,000 virtual machines go to the first of 1,000 hosts that has room.
# All hosts bid the same, so the first one wins.
version: 1
name: first-fit
container:
  pools: {host: {count: 1000, cpu: 144, memory: 204800}}
  generate: {topology: ring}
resources: {cpu: {}, memory: {}}
workload:
  jobs:
    c1-m512: {demand: {cpu: 1, memory: 512}}
    c1-m1024: {demand: {cpu: 1, memory: 1024}}
    c1-m2048: {demand: {cpu: 1, memory: 2048}}
    c2-m512: {demand: {cpu: 2, memory: 512}}
    c2-m1024: {demand: {cpu: 2, memory: 1024}}
    c2-m2048: {demand: {cpu: 2, memory: 2048}}
    c4-m512: {demand: {cpu: 4, memory: 512}}
    c4-m1024: {demand: {cpu: 4, memory: 1024}}
    c4-m2048: {demand: {cpu: 4, memory: 2048}}
    c8-m512: {demand: {cpu: 8, memory: 512}}
    c8-m1024: {demand: {cpu: 8, memory: 1024}}
    c8-m2048: {demand: {cpu: 8, memory: 2048}}
  arrivals: {interval: 0s}
  until: {jobs: 10000}
credits: "1"
bidding: {strategy: central}
expect: {verdict: completed}
