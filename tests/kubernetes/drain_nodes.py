#!/usr/bin/env python3
"""Asks `huddle ask lose` about a node of a random cluster, then drains that node in a real control plane, and counts what came true.

    tests/kubernetes/drain_nodes.py HUDDLE FIRST LAST [FOLDER]

For each seed from FIRST to LAST, Deployments and StatefulSets with priorities, disruption budgets, anti-affinities and spread constraints
are created on a few nodes. The real controllers and the real scheduler place them, and Huddle gets the dump. The node is then cordoned and
its pods are evicted, as `kubectl drain` does it. Pods whose eviction a budget refuses for good are deleted, since the question is about a loss.

A "yes" is false if a workload ends at zero ready pods or below its budget. A "no" comes true if one does. Huddle answers for the worst of
several orders, and a drain shows only one, so a "no" that depends on the order is counted apart. So is one that is only about pods on an
unreachable node, which a drain does not bring about. FOLDER gets the dumps before and after each drain that did not go as answered.

Exits with 1 if a "yes" was false. Needs the programs of control_plane.py, and kube-controller-manager.
"""

import json
import pathlib
import random
import subprocess
import sys
import tempfile
import time
from collections import Counter

from control_plane import GLOBAL, NAMESPACED, ControlPlane, path

ZONE, HOST = "topology.kubernetes.io/zone", "kubernetes.io/hostname"
PRIORITIES = {"low": 10, "middle": 100, "high": 1000}
KINDS = ("Deployment", "StatefulSet", "ReplicaSet", "ControllerRevision", "PodDisruptionBudget", "Pod", "Node")

# The scheduler retries a pod after one second. If nothing has changed for longer, it is done.
QUIET_SECONDS = 1.6


def random_node(name, zone, draw):
    amounts = {"cpu": str(draw.choice([4, 4, 6, 8])), "memory": f"{draw.choice([8, 16])}Gi", "pods": "110"}
    labels = {HOST: name, ZONE: zone, "disk": draw.choice(["ssd", "ssd", "hdd"])}
    status = {"allocatable": amounts, "capacity": amounts, "conditions": [{"type": "Ready", "status": "True"}]}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}, "status": status}


def random_workload(name, draw):
    """A controller, perhaps with its budget, and the cores that it requests in all."""
    replicas, millicores = draw.choice([1, 1, 2, 2, 3, 4]), draw.choice([500, 1000, 1000, 1500, 2000, 3000])
    selector = {"matchLabels": {"app": name}}
    requests = {"cpu": f"{millicores}m", "memory": f"{draw.choice([256, 1024, 2048, 3072])}Mi"}
    pod = {"containers": [{"name": "main", "image": "none", "resources": {"requests": requests}}]}
    if draw.random() < 0.7:
        pod["priorityClassName"] = draw.choice(list(PRIORITIES))
    if draw.random() < 0.12:
        pod["nodeSelector"] = {"disk": "ssd"}
    rule = draw.random()
    if rule < 0.15:
        term = {"topologyKey": HOST, "labelSelector": selector}
        pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    elif rule < 0.3:
        pod["topologySpreadConstraints"] = [{"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selector}]
    spec = {"replicas": replicas, "selector": selector, "template": {"metadata": {"labels": {"app": name}}, "spec": pod}}
    kind = "StatefulSet" if replicas > 1 and draw.random() < 0.25 else "Deployment"
    if kind == "StatefulSet":
        spec.update(serviceName=name, podManagementPolicy=draw.choice(["Parallel", "OrderedReady"]))
    objects = [{"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}]
    if replicas > 1 and draw.random() < 0.4:
        bound = draw.choice([{"minAvailable": replicas - 1}, {"maxUnavailable": 1}, {"minAvailable": "50%"}])
        objects.append({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": name}, "spec": {"selector": selector, **bound}})
    return objects, replicas * millicores / 1000


def random_cluster(draw):
    zones = "abc"[: draw.choice([2, 3])]
    objects = [random_node(f"n{number}", zones[number % len(zones)], draw) for number in range(draw.randint(3, 5))]
    free = draw.uniform(0.55, 0.85) * sum(int(node["status"]["allocatable"]["cpu"]) for node in objects)
    for name in draw.sample("abcdefghijklmnop", 16):
        workload, cores = random_workload(f"app-{name}", draw)
        if cores <= free:
            objects += workload
            free -= cores
    return objects


def is_ready(pod):
    return pod["status"].get("phase") == "Running" and "deletionTimestamp" not in pod["metadata"]


class Cluster(ControlPlane):
    """A control plane with controllers. This program plays the kubelets."""

    def __init__(self, folder):
        super().__init__(folder, retries_after="5m")
        controllers = "deployment-controller,replicaset-controller,statefulset-controller,disruption-controller"
        self.start("kube-controller-manager", "--kubeconfig", self.folder / "access.yaml", "--secure-port", "0", "--leader-elect=false",
                   "--controllers", controllers)
        for name, value in PRIORITIES.items():
            self.create({"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": name}, "value": value})

    def items(self, kind):
        listed = self.call("GET", GLOBAL.get(kind) or NAMESPACED[kind].format("default"))[1]
        return [{"apiVersion": listed["apiVersion"], "kind": kind, **item} for item in listed["items"]]

    def dump(self):
        kinds = ("Node", "PriorityClass", "Deployment", "StatefulSet", "PodDisruptionBudget", "Pod")
        return json.dumps({"apiVersion": "v1", "kind": "List", "items": [item for kind in kinds for item in self.items(kind)]})

    def address(self, item):
        return f"{path(item)}/{item['metadata']['name']}"

    def delete(self, pod):
        options = {"kind": "DeleteOptions", "apiVersion": "v1", "gracePeriodSeconds": 0, "preconditions": {"uid": pod["metadata"]["uid"]}}
        self.call("DELETE", self.address(pod), options)

    def evict(self, pod):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod["metadata"]["name"]}}
        self.call("POST", self.address(pod) + "/eviction", eviction)

    def has_caught_up(self, pods):
        """Whether the scheduler has looked at all pods, and the controllers have created theirs."""
        if not all(pod["spec"].get("nodeName") or pod["status"].get("conditions") for pod in pods):
            return False
        counts = Counter(pod["metadata"]["labels"]["app"] for pod in pods)
        unready = {pod["metadata"]["labels"]["app"] for pod in pods if not is_ready(pod)}
        return all(
            counts[item["metadata"]["name"]] == item["spec"]["replicas"]
            or item["spec"].get("podManagementPolicy") == "OrderedReady" and item["metadata"]["name"] in unready
            for item in self.items("Deployment") + self.items("StatefulSet")
        )

    def settle(self, draining=None):
        """Starts and stops pods until nothing changes any more, and evicts those of a node. Returns all pods."""
        seen, since = None, time.monotonic()
        while True:
            pods = self.items("Pod")
            for pod in pods:
                node = pod["spec"].get("nodeName")
                if "deletionTimestamp" in pod["metadata"]:
                    self.delete(pod)
                elif node and not is_ready(pod):
                    pod["status"].update(phase="Running", conditions=[{"type": "Ready", "status": "True"}])
                    self.call("PUT", self.address(pod) + "/status", pod)
                elif node and node == draining:
                    self.evict(pod)
            state = [(pod["metadata"]["uid"], pod["metadata"]["resourceVersion"]) for pod in pods]
            if state != seen:
                seen, since = state, time.monotonic()
            elif time.monotonic() - since > QUIET_SECONDS and self.has_caught_up(pods):
                return pods
            elif time.monotonic() - since > 120:
                sys.exit(f"the cluster does not settle; its logs are in {self.folder}")
            time.sleep(0.2)

    def drain(self, name):
        node = next(node for node in self.items("Node") if node["metadata"]["name"] == name)
        node["spec"]["unschedulable"] = True
        self.call("PUT", self.address(node), node)
        pods = self.settle(draining=name)
        refused = [pod for pod in pods if pod["spec"].get("nodeName") == name]
        for pod in refused:
            self.delete(pod)
        return self.settle() if refused else pods

    def clear(self):
        for kind in KINDS:
            self.remove(kind)
        # Controllers may have created pods again before they heard of their own end.
        self.remove("ReplicaSet")
        self.remove("Pod")


def ready_pods(pods):
    return Counter(pod["metadata"]["labels"]["app"] for pod in pods if is_ready(pod))


def try_seed(cluster, huddle, seed):
    """What the answer was and what came of it, with the dumps before and after."""
    draw = random.Random(seed)
    for item in random_cluster(draw):
        cluster.create(item)
    pods = cluster.settle()
    node = draw.choice(sorted({pod["spec"]["nodeName"] for pod in pods if is_ready(pod)}))
    dump = cluster.dump()
    budgets = {item["metadata"]["name"]: item["status"]["desiredHealthy"] for item in cluster.items("PodDisruptionBudget")}
    asked = subprocess.run([huddle, "ask", "lose", node, "--format", "json"], input=dump, capture_output=True, text=True)
    if asked.returncode not in (0, 1, 4):
        sys.exit(f"seed {seed}: {asked.stderr}")
    answer = json.loads(asked.stdout)
    before, after = ready_pods(pods), ready_pods(cluster.drain(node))
    down = [app for app in before if after[app] < min(before[app], max(budgets.get(app, 0), 1))]
    case = answer["cases"][0]
    if answer["yes"] is None:
        said, is_true = "cannot tell", None
    elif answer["yes"]:
        said, is_true = "yes", not down
    elif all("unreachable" in outage["cause"] for outage in case["outages"]):
        said, is_true = "no, while the node is unreachable", None
    else:
        said, is_true = "no" if case["failing_orders"] == answer["orders"] else "no, in some orders", bool(down)
    print(f"seed {seed}, {node}: {said}; down: {' '.join(down) or 'none'}", flush=True)
    return said, is_true, (dump, cluster.dump())


def main():
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    huddle, first, last = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    results = Counter()
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(folder)
        try:
            for seed in range(first, last + 1):
                said, is_true, dumps = try_seed(cluster, huddle, seed)
                results[said, is_true] += 1
                if is_true is False and len(sys.argv) == 5:
                    for when, dump in zip(("before", "after"), dumps):
                        pathlib.Path(sys.argv[4], f"{seed}-{when}.json").write_text(dump)
                cluster.clear()
        finally:
            cluster.stop()
    for said in sorted({said for said, _ in results}):
        true, false, untested = (results[said, is_true] for is_true in (True, False, None))
        print(f"{said}: {untested}" if untested else f"{said}: {true} of {true + false} came true")
    sys.exit(1 if results["yes", False] else 0)


if __name__ == "__main__":
    main()
