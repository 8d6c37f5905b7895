version: 1
name: list-of-bids
container:
  generate: {topology: path, nodes: 2}
  attributes: {type: {constant: firm}}
request: {scores: bids.csv, layout: {bids: [firm, lot, offer]}, repeats: last}
mapping: {lot: firm}
