# Routes over a network with bursts of loss, and the metrics of its transport.
version: 1
name: lossy-routes
container:
  nodes:
    a: {type: robot, x: 0, y: 0, speed: 1, battery: 50}
    b: {type: robot, x: 9, y: 0, speed: 1, battery: 20}
  edges: [[a, b]]
request: {nodes: {visit: {type: t, x: 3, y: 4}}}
mapping: {t: robot}
routes: {max_length: {attribute: battery}}
bidding: {strategy: cbba, bid: credits / 2, payment: first_price}
network:
  burst: {enter: 0.1, leave: 0.5, loss: 0.9}
  transport: reliable
  retransmit_after: 20ms
events: [{at: 1s, crash: b}]
expect:
  acknowledgements: {at_most: 100}
  heartbeats_per_node_s: {at_most: 10}
  longest_recovery_ms: {at_most: 60000}
  held_twice_ms: {at_most: 60000}
  welfare_gap: {at_most: 1}
