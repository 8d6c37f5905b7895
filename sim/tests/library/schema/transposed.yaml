version: 1
name: transposed
container:
  generate: {topology: path, nodes: 2}
  attributes: {type: {constant: firm}}
request: {scores: transposed.csv, layout: {transposed: true}}
mapping: {lot: firm}
