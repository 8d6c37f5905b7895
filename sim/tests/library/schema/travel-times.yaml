# Matrices as lists of rows.
version: 1
name: travel-times
container: {nodes: {r: {type: r, place: 0, speed: 1}}}
request: {nodes: {visit: {type: t, place: 1}}}
mapping: {t: r}
routes: {distances: [[0, 4], [5, 0]], times: [[0, 9], [8, 0]]}
