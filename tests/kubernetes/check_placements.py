#!/usr/bin/env python3
"""Checks the placements of a run against the rules of the Kubernetes scheduler. Shares no code with Huddle.

    tests/kubernetes/check_placements.py RUN_FOLDER MANIFEST...
    tests/kubernetes/check_placements.py --compare-with-scheduler

Reads `jobs.csv` of the run and the objects that were imported, places the pods again in the order in which they started, and asks for
each whether the scheduler could have chosen its node at that moment: resources, ports, taints, node selectors and affinity, volumes,
affinity between pods, topology spread constraints. Pods that wait or were refused must fit nowhere at the end. Prints what is wrong; exits with 1 if
anything is. Needs PyYAML.

The second form checks this program itself: for the small clusters in `cases`, its rules must allow exactly the outcomes that the real
scheduler came to (`answers.json`).

Sources: kubernetes.io/docs/concepts/scheduling-eviction (assign-pod-node, taint-and-toleration, topology-spread-constraints,
pod-overhead) and concepts/workloads/pods (init-containers, sidecar-containers).
"""

import csv
import json
import pathlib
import re
import sys
from collections import Counter
from fractions import Fraction

import yaml

SUFFIXES = {"": 1, "n": Fraction(1, 10**9), "u": Fraction(1, 10**6), "m": Fraction(1, 1000),
            **{suffix: 1000**power for power, suffix in enumerate("kMGTPE", 1)},
            **{suffix + "i": 1024**power for power, suffix in enumerate("KMGTPE", 1)}}
SCHEDULING = "DuringSchedulingIgnoredDuringExecution"


def amount(text):
    number, suffix = re.fullmatch(r"([-+0-9.]+(?:[eE][-+]?\d+)?)([a-zA-Z]*)", str(text)).groups()
    return Fraction(number) * SUFFIXES[suffix]


def requests(spec):
    """What the scheduler reserves for a pod."""
    def of(container):
        resources = container.get("resources") or {}
        both = {**(resources.get("limits") or {}), **(resources.get("requests") or {})}
        return Counter({name: amount(text) for name, text in both.items()})

    started, highest = Counter(), Counter()
    for container in spec.get("initContainers") or []:
        if container.get("restartPolicy") == "Always":
            started = started + of(container)
            highest |= started
        else:
            highest |= started + of(container)
    total = sum(map(of, spec["containers"]), started) | highest
    total += Counter({name: amount(text) for name, text in (spec.get("overhead") or {}).items()})
    total["pods"] = 1
    return total


def expression_holds(expression, labels):
    key, operator, values = expression["key"], expression["operator"], expression.get("values") or []
    if operator == "In":
        return labels.get(key) in values
    if operator == "NotIn":
        return labels.get(key) not in values
    if operator in ("Exists", "DoesNotExist"):
        return (key in labels) == (operator == "Exists")
    if not re.fullmatch(r"-?\d+", labels.get(key, "")):
        return False
    return int(labels[key]) > int(values[0]) if operator == "Gt" else int(labels[key]) < int(values[0])


def selects(selector, labels, owner=None, term=None):
    """A selector that is missing selects nothing; an empty one selects everything. Terms can compare labels with those of their owner."""
    if selector is None:
        return False
    for key in (term or {}).get("matchLabelKeys") or []:
        if key in owner.labels and labels.get(key) != owner.labels[key]:
            return False
    for key in (term or {}).get("mismatchLabelKeys") or []:
        if key in owner.labels and labels.get(key) == owner.labels[key]:
            return False
    return (selector.get("matchLabels") or {}).items() <= labels.items() and all(
        expression_holds(expression, labels) for expression in selector.get("matchExpressions") or [])


def term_holds(terms, node):
    """Whether a node meets one of these terms."""
    name = {"metadata.name": node.name}
    return any(
        (term.get("matchExpressions") or term.get("matchFields"))
        and all(expression_holds(each, node.labels) for each in term.get("matchExpressions") or [])
        and all(expression_holds(each, name) for each in term.get("matchFields") or [])
        for term in terms)


# Labels of namespaces, claims and disks of the cluster.
NAMESPACES, CLAIMS, DISKS = {}, {}, {}


class Node:
    def __init__(self, item):
        self.name = item["metadata"]["name"]
        self.labels = {"kubernetes.io/hostname": self.name, **(item["metadata"].get("labels") or {})}
        spec = item.get("spec") or {}
        self.taints = [taint for taint in spec.get("taints") or [] if taint["effect"] != "PreferNoSchedule"]
        if spec.get("unschedulable"):
            self.taints.append({"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"})
        has = item["status"].get("allocatable") or item["status"]["capacity"]
        # A node that is not ready runs nothing, but its zone still counts for spreading.
        self.is_ready = all(state["status"] == "True" for state in item["status"].get("conditions") or [] if state["type"] == "Ready")
        self.free = Counter({name: amount(text) for name, text in has.items() if self.is_ready})


class Pod:
    def __init__(self, name, namespace, labels, spec):
        self.name, self.namespace, self.labels, self.spec = name, namespace, labels or {}, spec
        self.requests, self.copies = requests(spec), 1
        self.ports = {(port.get("protocol", "TCP"), port["hostPort"]) for container in spec["containers"]
                      for port in container.get("ports") or [] if port.get("hostPort")}

    def required(self, kind):
        return ((self.spec.get("affinity") or {}).get(kind) or {}).get("required" + SCHEDULING) or []

    def tolerates(self, node):
        def covered(taint):
            return any(
                entry.get("effect") in (None, "", taint["effect"])
                and entry.get("key") in (None, "", taint["key"])
                and (entry.get("operator") == "Exists" or (entry.get("value") or "") == (taint.get("value") or ""))
                for entry in self.spec.get("tolerations") or [])
        return all(map(covered, node.taints))

    def allowed(self, node):
        """Node selector and node affinity."""
        if not (self.spec.get("nodeSelector") or {}).items() <= node.labels.items():
            return False
        required = self.required("nodeAffinity")
        if not required:
            return True
        return term_holds(required["nodeSelectorTerms"], node)

    def meant_by(self, term, owner):
        """Whether a term of another pod's affinity is about this pod."""
        namespaces = term.get("namespaces") or ([] if term.get("namespaceSelector") is not None else [owner.namespace])
        by_label = selects(term.get("namespaceSelector"), NAMESPACES.get(self.namespace, {}))
        return (self.namespace in namespaces or by_label) and selects(term.get("labelSelector"), self.labels, owner, term)

    def volumes(self):
        """The disks that its claims have; nothing for a claim without any."""
        for volume in self.spec.get("volumes") or []:
            if "persistentVolumeClaim" in volume:
                claim = CLAIMS.get((self.namespace, volume["persistentVolumeClaim"]["claimName"]), {})
                yield DISKS.get(claim.get("volumeName"))


class Cluster:
    def __init__(self, nodes):
        self.nodes = {node.name: node for node in nodes}
        self.ready = {node.name for node in nodes if node.is_ready}
        self.placed = []

    def objections(self, pod, node):
        """Why the scheduler would not place a pod on a node now."""
        short = [name for name, needed in pod.requests.items() if needed > node.free[name]]
        if short:
            yield f"no room: {', '.join(short)}"
        if any(place is node and other.ports & pod.ports for other, place in self.placed):
            yield "a port that another pod has"
        if pod.spec.get("schedulingGates") or pod.spec.get("schedulerName", "default-scheduler") != "default-scheduler":
            yield "the scheduler does not look at it"
        for disk in pod.volumes():
            required = ((disk or {}).get("nodeAffinity") or {}).get("required")
            if disk is None or required and not term_holds(required["nodeSelectorTerms"], node):
                yield "a volume that the node cannot use"
        if not pod.tolerates(node):
            yield "a taint that is not tolerated"
        if not pod.allowed(node):
            yield "node selector or affinity"
        yield from self.affinity(pod, node)
        yield from self.anti_affinity(pod, node)
        yield from self.spread(pod, node)

    def affinity(self, pod, node):
        terms = pod.required("podAffinity")
        wanted = [place for other, place in self.placed if all(other.meant_by(term, pod) for term in terms)]
        if not terms:
            return
        keys = [term["topologyKey"] for term in terms]
        if any(key not in node.labels for key in keys):
            yield "affinity to pods: the node lacks the label"
            return
        near = [any(place.labels.get(key) == node.labels[key] for place in wanted) for key in keys]
        is_first = not any(key in place.labels for place in wanted for key in keys)
        if not all(near) and not (is_first and all(pod.meant_by(term, pod) for term in terms)):
            yield "affinity to pods"

    def anti_affinity(self, pod, node):
        def share(place, key):
            return key in node.labels and place.labels.get(key) == node.labels[key]
        for other, place in self.placed:
            if any(other.meant_by(term, pod) and share(place, term["topologyKey"]) for term in pod.required("podAntiAffinity")):
                yield f"it keeps away from {other.name} on {place.name}"
            if any(pod.meant_by(term, other) and share(place, term["topologyKey"]) for term in other.required("podAntiAffinity")):
                yield f"{other.name} on {place.name} keeps it away"

    def spread(self, pod, node):
        constraints = [each for each in pod.spec.get("topologySpreadConstraints") or []
                       if each["whenUnsatisfiable"] == "DoNotSchedule"]
        keys = [each["topologyKey"] for each in constraints]
        for each in constraints:
            key = each["topologyKey"]
            if key not in node.labels:
                yield f"spreading: the node has no {key}"
                continue
            counted = [other for other in self.nodes.values()
                       if all(key in other.labels for key in keys)
                       and (each.get("nodeAffinityPolicy") == "Ignore" or pod.allowed(other))
                       and (each.get("nodeTaintsPolicy") != "Honor" or pod.tolerates(other))]
            counts = {other.labels[key]: 0 for other in counted}
            names = {other.name for other in counted}
            for other, place in self.placed:
                # A selector without any label counts no pods here.
                is_named = any((each["labelSelector"] or {}).values()) or each.get("matchLabelKeys")
                if is_named and place.name in names and other.namespace == pod.namespace and selects(each["labelSelector"], other.labels, pod, each):
                    counts[place.labels[key]] += 1
            least = 0 if len(counts) < (each.get("minDomains") or 1) else min(counts.values(), default=0)
            after = counts.get(node.labels[key], 0) + selects(each["labelSelector"], pod.labels, pod, each)
            if after - least > each["maxSkew"]:
                yield f"spreading over {key}: {after} copies here, {least} elsewhere"

    def place(self, pod, node):
        node.free = Counter({name: free - pod.requests[name] for name, free in node.free.items()})
        self.placed.append((pod, node))


def objects(files):
    for file in files:
        text = pathlib.Path(file).read_text()
        for document in [json.loads(text)] if text.lstrip().startswith("{") else yaml.safe_load_all(text):
            if document:
                yield from document["items"] if document["kind"] == "List" else [document]


def owner(metadata):
    """The kind and the name of what made a pod; a ReplicaSet by the name of its Deployment."""
    for each in metadata.get("ownerReferences") or []:
        if each.get("controller"):
            revision = "-" + (metadata.get("labels") or {}).get("pod-template-hash", "")
            return each["kind"], each["name"].removesuffix(revision)
    return "Pod", metadata["name"]


def read(files):
    """The cluster with the pods that never move, all others by the names of their controllers, and those that ran before."""
    nodes, pods, daemons, running, fixed = [], {}, {}, [], []
    for item in objects(files):
        spec, metadata = item.get("spec") or {}, item["metadata"]
        name, namespace = metadata["name"], metadata.get("namespace", "default")
        if item["kind"] == "Namespace":
            NAMESPACES[name] = {"kubernetes.io/metadata.name": name, **(metadata.get("labels") or {})}
        if item["kind"] == "PersistentVolumeClaim":
            CLAIMS[namespace, name] = spec
        if item["kind"] == "PersistentVolume":
            DISKS[name] = spec
        if item["kind"] == "Node":
            nodes.append(Node(item))
            continue
        if item["kind"] == "Pod":
            if (item.get("status") or {}).get("phase") in ("Succeeded", "Failed"):
                continue
            made_by, name = owner(metadata)
            pod = Pod(name, namespace, metadata.get("labels"), spec)
            if made_by in ("DaemonSet", "Node"):
                fixed.append((made_by, pod))
                continue
            running += [pod] if "nodeName" in spec else []
        elif item["kind"] in ("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job"):
            template = spec["template"]
            pod = Pod(name, namespace, (template.get("metadata") or {}).get("labels"), template["spec"])
            pod.copies = spec.get("parallelism" if item["kind"] == "Job" else "replicas", 1)
        elif item["kind"] == "CronJob":
            template = spec["jobTemplate"]["spec"]["template"]
            pod = Pod(name, namespace, (template.get("metadata") or {}).get("labels"), template["spec"])
        else:
            continue
        if item["kind"] == "DaemonSet":
            daemons[name] = pod
        else:
            pods.setdefault(name, pod)
            pods.setdefault(f"{name}.{namespace}", pod)
    cluster = Cluster(nodes)
    for made_by, pod in fixed:
        if made_by == "DaemonSet":
            daemons.pop(pod.name, None)
        if pod.spec.get("nodeName") in cluster.ready:
            cluster.place(pod, cluster.nodes[pod.spec["nodeName"]])
    for daemon in daemons.values():
        daemon.spec.setdefault("tolerations", []).extend(
            {"operator": "Exists", "key": f"node.kubernetes.io/{key}"}
            for key in ("unschedulable", "disk-pressure", "memory-pressure", "pid-pressure", "not-ready", "unreachable"))
        for node in nodes:
            if node.is_ready and daemon.allowed(node) and daemon.tolerates(node):
                cluster.place(daemon, node)
    return cluster, pods, running


def check(folder, files):
    """What is wrong with a run, and how many pods run and do not."""
    cluster, pods, before = read(files)
    with open(pathlib.Path(folder) / "jobs.csv") as file:
        jobs = list(csv.DictReader(file))
    wrong = []

    def ran_before(pod, node):
        """Such pods are where they are, whatever the rules say."""
        for other in before:
            is_copy = pod.name == other.name or pod.labels and pod.labels.items() <= other.labels.items()
            if other.spec["nodeName"] == node.name and is_copy:
                before.remove(other)
                return True
        return False

    running = [job for job in jobs if job["state"] == "running"]
    for job in sorted(running, key=lambda job: (float(job["started_ms"]), int(job["job"]))):
        pod, node = pods[job["kind"]], cluster.nodes[job["nodes"]]
        if float(job["started_ms"]) > 0 or not ran_before(pod, node):
            wrong += [f"{job['kind']} (job {job['job']}) on {node.name}: {why}" for why in cluster.objections(pod, node)]
        cluster.place(pod, node)
    wrong += [f"{pod.name} ran on {pod.spec['nodeName']}, and is not there" for pod in before if pod.spec["nodeName"] in cluster.ready]
    for job in jobs:
        if job["state"] != "running":
            free = [node.name for node in cluster.nodes.values() if not any(cluster.objections(pods[job["kind"]], node))]
            wrong += [f"{job['kind']} (job {job['job']}) is {job['state']}, although it could run on {free[0]}"] if free else []
    return wrong, len(running), len(jobs) - len(running)


def possible(file):
    """All outcomes that the rules allow for a small case, as in answers.json."""
    cluster, pods, _ = read([file])
    waiting = [pod for name, pod in pods.items() if "." not in name for _ in range(pod.copies)]
    outcomes = set()

    def go_on(waiting, tried):
        """Places the first pod that waits wherever it can run. Those that fit nowhere wait for the next one that does."""
        if not waiting:
            outcome = {}
            for pod, name in [(pod, node.name) for pod, node in cluster.placed] + [(pod, "-") for pod in tried]:
                outcome.setdefault(pod.name, []).append(name)
            outcomes.add(json.dumps({name: " ".join(sorted(nodes)) for name, nodes in sorted(outcome.items())}))
            return
        pod, *others = waiting
        nodes = [node for node in cluster.nodes.values() if not any(cluster.objections(pod, node))]
        for node in nodes:
            before = node.free
            cluster.place(pod, node)
            go_on(tried + others, [])
            cluster.placed.pop()
            node.free = before
        if not nodes:
            go_on(others, tried + [pod])

    go_on(waiting, [])
    return sorted(map(json.loads, outcomes), key=json.dumps)


def compare_with_scheduler():
    """Whether these rules allow exactly what the scheduler did, in all cases without scores and running pods."""
    here, differ = pathlib.Path(__file__).parent, []
    for name, answers in json.loads((here / "answers.json").read_text()).items():
        case = here / "cases" / f"{name}.yaml"
        text = case.read_text()
        if "scores" not in text and "nodeName" not in text and possible(case) != answers:
            differ.append(f"{name}: the rules allow {possible(case)}, the scheduler {answers}")
    return differ


def main():
    if sys.argv[1:] == ["--compare-with-scheduler"]:
        wrong = compare_with_scheduler()
        print("\n".join(wrong) or "the same")
    elif len(sys.argv) < 3:
        sys.exit(__doc__)
    else:
        wrong, running, pending = check(sys.argv[1], sys.argv[2:])
        print("\n".join(wrong) or "valid", f"({running} pods run, {pending} do not)")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()
