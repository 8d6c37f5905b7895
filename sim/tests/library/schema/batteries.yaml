# Routes whose length depends on the robot, over a radio whose bursts lose only some messages.
version: 1
name: batteries
container: {nodes: {a: {type: a, x: 0, y: 0, speed: 1, battery: 9}}, attributes: {speed: {attribute: speed, unit: m/s}}}
request: {nodes: {visit: {type: t, x: 3, y: 4}}}
mapping: {t: a}
routes: {max_length: {attribute: battery, unit: m}, return: false, time_unit: min}
solvers: {local_search: {effort: 1}}
bidding: {strategy: cbba}
network: {burst: {enter: 0.1, leave: 0.5, loss: 0.8}}
run: {until: {messages: 1000}}
expect: {revenue: 0, revenue_gap: 0, utility: {a: 1}, distance: 5, longest_distance: {at_most: 9}, makespan_ms: 5000}
