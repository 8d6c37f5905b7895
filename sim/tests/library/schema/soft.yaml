# Every condition that can be soft, with its default weight: for request nodes, and for jobs.
version: 1
name: soft
container:
  nodes:
    A: {type: t, zone: n, name: edge-1}
    B: {type: t, zone: s, name: edge-2, old: 1}
  edges: [[A, B]]
request: {nodes: {x: {type: r}, y: {type: r}}}
mapping: {r: t}
conditions:
  - eq: {node: x, attribute: zone, value: n, enforce: soft}
  - neq: {node: x, attribute: zone, value: n, enforce: soft}
  - regex: {node: x, attribute: name, value: "^edge", enforce: soft}
  - in: {node: x, attribute: zone, value: [n], enforce: soft}
  - not_in: {node: x, attribute: zone, value: [n], enforce: soft}
  - exists: {node: x, attribute: old, enforce: soft}
  - not_exists: {node: x, attribute: old, enforce: soft}
  - same: {nodes: [x, y], enforce: soft}
  - diff: {nodes: [x, y], enforce: soft}
  - share: {nodes: [x, y], attribute: zone, enforce: soft}
  - nshare: {nodes: [x, y], attribute: zone, enforce: soft}
  - at_most: {nodes: [x, y], attribute: zone, count: 1, enforce: soft}
  - spread: {nodes: [x, y], attribute: zone, skew: 1, enforce: soft}
expect: {verdict: converged}
