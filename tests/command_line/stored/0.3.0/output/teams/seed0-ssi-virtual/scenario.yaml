version: 1
name: teams
container:
  nodes: {A: {type: robot, x: 0, y: 0, speed: 1}, B: {type: robot, x: 12, y: 0, speed: 1}}
  range: 20
request:
  nodes: {beam: {type: visit, x: 3, y: 0, robots: 2, duration: 2s}}
mapping: {visit: robot}
routes: {objective: makespan, return: true}
mission: {}
