#!/usr/bin/env python3
"""How many GPUs of a real cluster do pods get, if the scheduler of Kubernetes places them, and if nodes bid for them?

    tests/kubernetes/gpu_cluster.py HUDDLE FOLDER [--list NAME] [--draws N] [--percent P]

FOLDER has the lists of nodes and jobs of a published study (`data/csv` in github.com/hkust-adsl/kubernetes-scheduler-simulator). For each
draw, pods are taken from a list at random until they ask for so many percent of all GPUs. Jobs that share a GPU are left out, since
Kubernetes cannot count parts. Both get the same pods in the same order. Needs what `control_plane.py` needs; a draw takes minutes.
"""

import argparse
import csv
import json
import pathlib
import random
import statistics
import subprocess
import tempfile
import time

from control_plane import ControlPlane

GPU, MODEL = "example.com/gpu", "example.com/model"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
# Half the width of a 95% interval is this, times the standard deviation, by the root of the number of draws (Student's t).
QUANTILES = {2: 12.706, 3: 4.303, 4: 3.182, 5: 2.776, 6: 2.571, 7: 2.447, 8: 2.365, 9: 2.306, 10: 2.262}
RULES = ("least_allocated", "fragmentation")


def rows(folder, name):
    with open(folder / f"openb_{name}.csv") as file:
        return list(csv.DictReader(file))


def node(row):
    has = {"cpu": row["cpu_milli"] + "m", "memory": row["memory_mib"] + "Mi", "pods": "1001", GPU: row["gpu"]}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": row["sn"], "labels": {MODEL: row["model"] or "none"}},
            "status": {"allocatable": has, "capacity": has}}


def pod(row, number):
    needs = {"cpu": row["cpu_milli"] + "m", "memory": row["memory_mib"] + "Mi", GPU: row["num_gpu"]}
    spec = {"terminationGracePeriodSeconds": 0, "containers": [{"name": "c", "image": "x", "resources": {"requests": needs, "limits": needs}}]}
    if row.get("gpu_spec"):
        models = {"key": MODEL, "operator": "In", "values": row["gpu_spec"].split("|")}
        spec["affinity"] = {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [{"matchExpressions": [models]}]}}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"j{number:05}", "namespace": "default"}, "spec": spec}


def gpus(pod):
    return int(pod["spec"]["containers"][0]["resources"]["requests"][GPU])


def draw(jobs, wanted, seed):
    """Pods that ask for so many GPUs."""
    source, jobs, pods = random.Random(seed), list(jobs), []
    while True:
        source.shuffle(jobs)
        for row in jobs:
            pods.append(pod(row, len(pods)))
            wanted -= int(row["num_gpu"])
            if wanted <= 0:
                return pods


def by_scheduler(nodes, pods):
    """The GPUs that pods get from the scheduler of Kubernetes."""
    with tempfile.TemporaryDirectory() as folder:
        # No pod ever leaves, so who finds no room now never does.
        plane = ControlPlane(folder, retries_after="24h")
        try:
            for item in nodes + pods:
                plane.create(item)
            found = []

            def are_decided():
                time.sleep(2)
                found[:] = plane.pods()
                return all(pod["spec"].get("nodeName") or pod["status"].get("conditions") for pod in found)

            plane.wait_until(are_decided, seconds=3600)
            return sum(gpus(pod) for pod in found if pod["spec"].get("nodeName"))
        finally:
            plane.stop()


def by_bids(huddle, nodes, pods, rule):
    """The GPUs that they get if each is announced to the nodes up to three hops away, which bid by this rule."""
    with tempfile.TemporaryDirectory() as folder:
        folder = pathlib.Path(folder)
        (folder / "objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": nodes + pods}))
        subprocess.run([huddle, "import", folder / "objects.json", "-o", folder / "made.yaml"], check=True, capture_output=True)
        subprocess.run([huddle, "run", folder / "made.yaml", "--no-charts", "--output", folder / "out", "--set", f"credits={rule}",
                        "--set", "bidding.strategy={contract_net: {reach: 3}}"], check=True, capture_output=True)
        with open(next((folder / "out").rglob("jobs.csv"))) as file:
            running = {job["kind"] for job in csv.DictReader(file) if job["state"] == "running"}
        return sum(gpus(pod) for pod in pods if pod["metadata"]["name"] in running)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("huddle")
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--list", default="default")
    parser.add_argument("--draws", type=int, default=3, choices=QUANTILES)
    parser.add_argument("--percent", type=float, default=130)
    options = parser.parse_args()
    nodes = [node(row) for row in rows(options.folder, "node_list_gpu_node")]
    jobs = [row for row in rows(options.folder, f"pod_list_{options.list}") if row["num_gpu"] == "0" or row["gpu_milli"] == "1000"]
    total = sum(int(item["status"]["allocatable"][GPU]) for item in nodes)
    shares = {"kube-scheduler": [], **{f"bids within three hops, {rule}": [] for rule in RULES}}
    for seed in range(1, options.draws + 1):
        pods = draw(jobs, total * options.percent / 100, seed)
        got = [by_scheduler(nodes, pods), *(by_bids(options.huddle, nodes, pods, rule) for rule in RULES)]
        for share, number in zip(shares.values(), got):
            share.append(100 * number / total)
        print(f"draw {seed}, {len(pods)} pods:", *(f"{share[-1]:.2f}%" for share in shares.values()), flush=True)
    for name, share in shares.items():
        width = QUANTILES[len(share)] * statistics.stdev(share) / len(share) ** 0.5
        print(f"{name}: {statistics.mean(share):.1f} ± {width:.1f}% of {total} GPUs")


if __name__ == "__main__":
    main()
