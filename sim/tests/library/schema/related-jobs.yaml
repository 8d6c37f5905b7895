# Every condition of jobs of one part, and every way in which kinds are listed.
version: 1
name: related-jobs
container:
  pools: {a: {count: 3, cpu: 4, zone: n, rack: 1, load: 0.5, name: edge-1}, b: {count: 3, cpu: 8, zone: s, rack: 2, load: 0.2, name: edge-2, old: 1}}
  generate: {topology: random_regular, degree: 2}
resources: {cpu: {}}
workload:
  order: listed
  jobs:
    plain: {weight: 1, replicas: 2, running: [a-1, a-2], demand: {cpu: 1}}
    joined:
      replicas: 3
      together: true
      demand: {cpu: 1}
      where: [{at_most: {attribute: zone, count: 2}}, {spread: {attribute: zone, skew: 1}}]
    on-nodes:
      demand: {cpu: 1}
      where:
        - eq: {attribute: zone, value: n, enforce: soft, weight: 2}
        - neq: {attribute: zone, value: w}
        - lt: {attribute: load, value: 1}
        - lte: {attribute: load, value: 1, enforce: soft}
        - gt: {attribute: load, value: 0}
        - gte: {attribute: load, value: 0}
        - regex: {attribute: name, value: "^edge"}
        - in: {attribute: zone, value: [n, s]}
        - not_in: {attribute: zone, value: [w]}
        - exists: {attribute: rack}
        - not_exists: {attribute: old, enforce: soft}
        - eq: {attribute: zone, value: n, enforce: soft}
        - regex: {attribute: name, value: "^edge", enforce: soft}
        - in: {attribute: zone, value: [n], enforce: soft}
    with-weights:
      demand: {cpu: 1}
      where:
        - exists: {attribute: rack, enforce: soft, weight: 2}
        - in: {attribute: zone, value: [n], enforce: soft, weight: 2}
        - regex: {attribute: name, value: "^edge", enforce: soft, weight: 2}
        - share: {jobs: [plain], attribute: zone, enforce: soft, weight: 2}
        - at_most: {attribute: rack, count: 1, enforce: soft, weight: 2}
        - spread: {jobs: [plain], attribute: zone, skew: 1, enforce: soft, weight: 2}
    beside-others:
      replicas: 2
      demand: {cpu: 1}
      where:
        - diff: {}
        - same: {jobs: [plain], enforce: soft, weight: 0.5}
        - share: {jobs: [plain], attribute: zone}
        - nshare: {attribute: rack, enforce: soft}
        - at_most: {jobs: [beside-others], attribute: rack, count: 2}
        - spread: {attribute: zone, skew: 1, values: [n, s], enforce: soft}
        - same: {enforce: soft}
        - at_most: {attribute: rack, count: 1, enforce: soft}
bidding: {strategy: {contract_net: {reach: all}}}
credits: spread
expect: {verdict: completed}
