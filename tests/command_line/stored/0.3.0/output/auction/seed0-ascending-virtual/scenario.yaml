version: 1
name: auction
container:
  nodes:
    Ann:
      type: bidder
    Bob:
      type: bidder
    Cem:
      type: bidder
  edges:
  - - Ann
    - Bob
  - - Bob
    - Cem
request:
  scores: "inputs/lots.csv"
  nodes:
    vase:
      type: lot
      reserve: 2
    lamp:
      type: lot
      reserve: 8
mapping:
  lot: bidder
capacity: 1
bidding:
  strategy:
    ascending:
      increment: 1
      pause: "13ms"
  payment: price
network:
  transport: raw
