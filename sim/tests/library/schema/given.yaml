# Entities among leaders that a scenario names.
version: 1
name: given
container:
  nodes: {a: {latitude: 37.7, longitude: -122.4}, b: {latitude: 37.8, longitude: -122.4}}
entities:
  car: {way: [[0s, 0, -5000], [60s, 0, 5000]]}
  bus: {trace: {file: places.csv, columns: {latitude: north, longitude: east}}}
clusters: {leaders: [a, b], signal: distance}
expect: {verdict: completed, hand_offs: 2}
