# Shows: the scenario of the README. A web server and its database go to two hosts of one rack.
#
# Only hosts with at least 4 cores bid on the database, and more cores make a higher bid. Rack r1 wins, since A bids
# more than C does, although the nodes of r2 first believe in their own rack.
#
# Look at: the chart `convergence`.
# Try: `huddle test --set container.nodes.C.cores=16` on this file: the outcome changes, and the test fails.
version: 1
name: web-and-db
description: a web server and its database share a rack
container:                                        # who bids
  nodes:
    A: {type: host, rack: r1, cores: 8}
    B: {type: host, rack: r1, cores: 2}
    C: {type: host, rack: r2, cores: 6}
    D: {type: host, rack: r2, cores: 2}
  edges: [[A, B], [B, C], [C, D]]
request:                                          # what they bid on
  nodes: {web: {type: service}, db: {type: service}}
mapping: {service: host}
conditions:
  - gte: {node: db, attribute: cores, value: 4}   # more cores bid higher
  - share: {nodes: [web, db], attribute: rack}    # in one rack
  - diff: {nodes: [web, db]}                      # on two hosts
expect: {verdict: converged, stitching: {web: B, db: A}}
