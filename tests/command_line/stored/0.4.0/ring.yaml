version: 1
name: ring
container:
  pools: {host: {count: 40, type: host}}
  generate: {topology: ring}
  attributes: {cores: {uniform: [1, 64]}}
request: {nodes: {web: {type: service}}}
mapping: {service: host}
credits: cores
