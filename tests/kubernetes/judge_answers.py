#!/usr/bin/env python3
"""Checks what `huddle ask` answers about random small clusters. Shares no code with Huddle.

    tests/kubernetes/judge_answers.py HUDDLE FIRST LAST

For each seed from FIRST to LAST, a cluster is drawn in which most pods run already. Huddle is asked which pods wait, which do not run again
without each of its nodes, and how many more copies of each workload fit. This program places the same pods again and again by the rules of
`check_placements.py`, in random orders and on random nodes. An answer must be among what these attempts come to: if all come to the same
number, it must be that number. Prints what is wrong; exits with 1 if anything is. Needs PyYAML.
"""

import json
import random
import subprocess
import sys
import tempfile
from collections import Counter

import check_placements
from check_placements import Cluster, Pod
from random_clusters import Draw, pod_of

# So many are made in any case, and so many before an answer counts as wrong.
ATTEMPTS, ATTEMPTS_MAX = 4, 60


class Drawn(Draw):
    """Without priorities: pods that push others out have a test of their own. And without keys of labels to match: the API server replaces them
    by their values when it makes a pod."""

    PARTS = tuple(part for part in Draw.PARTS if part != "priorities")

    def node(self, name):
        """Some nodes are not ready, but never the first."""
        node = super().node(name)
        if name != "n0" and self.chance(0.15):
            node["status"]["conditions"][0]["status"] = "False"
            node["spec"].setdefault("taints", []).append({"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"})
        return node

    def pod_term(self, labels):
        return self.without_keys(super().pod_term(labels))

    def constraint(self, key, labels):
        return self.without_keys(super().constraint(key, labels))

    def without_keys(self, term):
        return {name: value for name, value in term.items() if not name.endswith("LabelKeys")}


def pods_of(item):
    """Its pods. Those of a Deployment belong to a ReplicaSet with a hash in its name."""
    pods = [pod_of(item, number) for number in range(item["spec"].get("replicas", 1))]
    for metadata in (pod["metadata"] for pod in pods if item["kind"] == "Deployment"):
        metadata["labels"]["pod-template-hash"] = "5d"
        metadata["ownerReferences"][0]["name"] += "-5d"
    return pods


def as_pod(item):
    metadata = item["metadata"]
    return Pod(metadata["name"], metadata["namespace"], metadata["labels"], item["spec"])


def start(cluster, waiting, draw):
    """Starts pods in a random order on random nodes until none of the others can start. Returns these."""
    waiting = draw.sample(waiting, len(waiting))
    while True:
        for pod in waiting:
            nodes = [node for node in cluster.nodes.values() if not any(cluster.objections(pod, node))]
            if nodes:
                cluster.place(pod, draw.choice(nodes))
                waiting.remove(pod)
                break
        else:
            return waiting


class Case:
    """A cluster in which most pods run."""

    def __init__(self, seed, folder):
        self.draw, self.file = random.Random(seed), f"{folder}/{seed}.json"
        items = Drawn(seed).objects()
        self.workloads = [item for item in items if item["kind"] in ("Pod", "Deployment")]
        self.write(items)
        cluster = check_placements.read([self.file])[0]
        self.pods = [pod for item in self.workloads for pod in pods_of(item)]
        for item in self.pods:
            pod = as_pod(item)
            nodes = [node for node in cluster.nodes.values() if not any(cluster.objections(pod, node))]
            if nodes and self.draw.random() < 0.85:
                node = self.draw.choice(nodes)
                cluster.place(pod, node)
                item["spec"]["nodeName"] = node.name
        self.write([item for item in items if item["kind"] != "Pod"] + self.pods)

    def write(self, items):
        with open(self.file, "w") as file:
            json.dump({"apiVersion": "v1", "kind": "List", "items": items}, file)

    def started(self):
        """The cluster after all pods have started that can, and those that wait."""
        cluster, waiting = check_placements.read([self.file])[0], []
        for item in self.pods:
            if name := item["spec"].get("nodeName"):
                cluster.place(as_pod(item), cluster.nodes[name])
            else:
                waiting.append(as_pod(item))
        return cluster, start(cluster, waiting, self.draw)

    def pending(self):
        return len(self.started()[1])

    def lose(self, name):
        """How many pods do not run again without a node. The others have to make do with what is left."""
        before, waiting = self.started()
        after = Cluster([node for node in check_placements.read([self.file])[0].nodes.values() if node.name != name])
        for pod, node in before.placed:
            if node.name != name:
                after.place(pod, after.nodes[node.name])
        lost = [pod for pod, node in before.placed if node.name == name]
        bare = {item["metadata"]["name"] for item in self.pods if not item["metadata"].get("ownerReferences")}
        recreated = [pod for pod in lost if pod.name not in bare]
        return len(lost) - len(recreated) + sum(pod in lost for pod in start(after, waiting + recreated, self.draw))

    def fit(self, workload):
        cluster, template, copies = self.started()[0], as_pod(pods_of(workload)[0]), 0
        while not start(cluster, [template], self.draw):
            copies += 1
        return copies

    def questions(self):
        """Each question, with the number in its answer, and this program's own attempt at it."""
        yield "pending", lambda answer: answer["cases"][0]["numbers"]["waiting"], self.pending
        for name in check_placements.read([self.file])[0].nodes:
            yield f"lose {name}", lambda answer: answer["cases"][0]["numbers"]["lost"], lambda name=name: self.lose(name)
        for item in self.workloads:
            object = f"pod/{item['metadata']['name']}-0" if item["kind"] == "Pod" else f"deployment/{item['metadata']['name']}"
            yield f"fit {object}", lambda answer: answer["cases"][0]["groups"][0]["count"], lambda item=item: self.fit(item)


def main():
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    huddle, first, last = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    judged = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(first, last + 1):
            case = Case(seed, folder)
            for question, number, attempt in case.questions():
                asked = subprocess.run([huddle, "ask", *question.split(), "-f", case.file, "--format", "json"], capture_output=True, text=True)
                if asked.returncode not in (0, 1, 4):
                    sys.exit(f"seed {seed}, {question}: {asked.stderr}")
                found, possible = number(json.loads(asked.stdout)), {attempt() for _ in range(ATTEMPTS)}
                tried = ATTEMPTS
                while not (is_right := min(possible) <= found <= max(possible)) and tried < ATTEMPTS_MAX:
                    possible.add(attempt())
                    tried += 1
                judged["certain" if len(possible) == 1 else "among several"] += is_right
                if not is_right:
                    judged["wrong"] += 1
                    print(f"seed {seed}, {question}: {found}, and the rules allow {sorted(possible)}")
    print(dict(judged))
    sys.exit(1 if judged["wrong"] else 0)


if __name__ == "__main__":
    main()
