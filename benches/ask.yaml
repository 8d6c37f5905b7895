# A cluster to ask questions about. Its pods are scored and spread as in Kubernetes, and need about half of its cores.
version: 1
name: ask
container:
  pools:
    a: {count: 70, zone: a, cpu: 16, memory: 64}
    b: {count: 70, zone: b, cpu: 32, memory: 64}
    c: {count: 60, zone: c, cpu: 32, memory: 128}
  generate: {topology: random_regular, degree: 4}
resources: {cpu: {}, memory: {}}
workload:
  order: listed
  jobs:
    web:
      replicas: 1200
      demand: {cpu: 0.5, memory: 1}
      where: &spread [{spread: {attribute: zone, skew: 5, enforce: soft}}, {spread: {skew: 3, enforce: soft}}]
    cart: {replicas: 500, demand: {cpu: 1.5, memory: 4}, where: *spread}
    search: {replicas: 250, demand: {cpu: 4, memory: 12}, where: *spread}
    database: {replicas: 50, demand: {cpu: 6, memory: 24}, priority: 100, where: [{diff: {}}]}
credits: least_allocated
