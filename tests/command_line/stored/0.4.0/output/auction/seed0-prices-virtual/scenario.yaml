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
    lamp:
      type: lot
mapping:
  lot: bidder
capacity: 1
bidding:
  strategy: prices
  payment: vcg
events:
- at: 1s
  partition:
  - Cem
  lasts: 3s
network:
  transport: reliable
  retransmit_after: "3ms"
  detector: {interval: "100ms", lost_after: "303ms"}
