version: 1
name: matrix
container:
  generate: {topology: path, nodes: 2}
  attributes: {type: {constant: firm}}
request: {scores: matrix.csv, layout: {header: true, row_names: true}}
mapping: {lot: firm}
