# A map in a graph file.
version: 1
name: streets
container: {nodes: {r: {type: r, place: a, speed: 1}}}
request: {nodes: {visit: {type: t, place: b}}}
mapping: {t: r}
routes: {map: {file: streets.dot, format: dot}}
