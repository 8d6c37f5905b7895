# A map without coordinates, whose edges have one direction.
version: 1
name: one-way-streets
container: {nodes: {r: {type: r, place: a, speed: 1}}}
request: {nodes: {visit: {type: t, place: b}}}
mapping: {t: r}
routes: {map: {file: one-way-streets.csv, directed: true}}
