version: 1
name: auction
container:
  nodes: {Ann: {type: bidder}, Bob: {type: bidder}, Cem: {type: bidder}}
  edges: [[Ann, Bob], [Bob, Cem]]
request:
  scores: lots.csv
  nodes: {vase: {type: lot}, lamp: {type: lot}}
mapping: {lot: bidder}
capacity: 1
bidding: {strategy: prices, payment: vcg}
events:
  - {at: 1s, partition: [Cem], lasts: 3s}
