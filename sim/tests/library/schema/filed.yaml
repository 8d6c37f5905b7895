# A list of edges that does not say whether they are directed.
version: 1
name: filed
container: {file: edges.csv, directed: true, attributes: {kind: {constant: a}, type: {attribute: kind}}}
request: {nodes: {x: {type: t}}}
mapping: {t: a}
