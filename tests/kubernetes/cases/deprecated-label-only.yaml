# A pod that asks for the present name of a label needs a node with that name.
apiVersion: v1
kind: Node
metadata: {name: old, labels: {kubernetes.io/hostname: old, failure-domain.beta.kubernetes.io/zone: a}}
status: {allocatable: {cpu: 8, memory: 32Gi, pods: 110}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      nodeSelector: {topology.kubernetes.io/zone: a}
      containers: [{name: main, image: none, resources: {requests: {cpu: 1}}}]
