version: 1
name: warehouse
container:
  nodes:
    A:
      type: robot
      x: 0
      "y": 0
      speed: 1
    B:
      type: robot
      x: 4
      "y": 2
      speed: 1
  range: 20
request:
  nodes:
    parcel:
      type: visit
      x: 2
      "y": 0
      to_x: 2
      to_y: 2
mapping:
  visit: robot
routes:
  objective: makespan
  map: "inputs/floor.map"
network:
  channel:
    rate: 5kB/s
mission: {}
