# A mission and a radio with all their defaults.
version: 1
name: plain-mission
container: {nodes: {a: {type: a, x: 0, y: 0, speed: 1}}, range: 10}
request: {nodes: {visit: {type: t, x: 3, y: 4}}}
mapping: {t: a}
routes: {objective: makespan}
mission: {}
bidding: {strategy: {nearest: {}}}
network: {fading: {range: 100}, channel: {}}
