# A grid.
version: 1
name: floor
container: {nodes: {r: {type: r, place: "0,0", speed: 1}}}
request: {nodes: {visit: {type: t, place: "2,0"}}}
mapping: {t: r}
routes: {map: {file: floor.map, cell: 2}}
