"""The control plane of Kubernetes without machines: etcd, kube-apiserver and kube-scheduler on the loopback address.

Nodes are objects only, pods are bound, and nothing runs. Needs these programs and openssl on the PATH; with conda-forge:

    micromamba create -n kubernetes -c conda-forge kubernetes-server=1.34 etcd

Several of them can run at once, each with a number of its own.
"""

import http.client
import json
import pathlib
import socket
import ssl
import subprocess
import sys
import time

NAMESPACED = {
    "Pod": "/api/v1/namespaces/{}/pods",
    "Service": "/api/v1/namespaces/{}/services",
    "PersistentVolumeClaim": "/api/v1/namespaces/{}/persistentvolumeclaims",
    "ReplicaSet": "/apis/apps/v1/namespaces/{}/replicasets",
    "Deployment": "/apis/apps/v1/namespaces/{}/deployments",
    "StatefulSet": "/apis/apps/v1/namespaces/{}/statefulsets",
    "ControllerRevision": "/apis/apps/v1/namespaces/{}/controllerrevisions",
    "PodDisruptionBudget": "/apis/policy/v1/namespaces/{}/poddisruptionbudgets",
}
GLOBAL = {
    "Node": "/api/v1/nodes",
    "Namespace": "/api/v1/namespaces",
    "PersistentVolume": "/api/v1/persistentvolumes",
    "PriorityClass": "/apis/scheduling.k8s.io/v1/priorityclasses",
    "StorageClass": "/apis/storage.k8s.io/v1/storageclasses",
}


def path(item):
    kind, metadata = item["kind"], item["metadata"]
    return GLOBAL[kind] if kind in GLOBAL else NAMESPACED[kind].format(metadata.get("namespace", "default"))


class Refused(Exception):
    """The API server does not accept an object."""


class ControlPlane:
    def __init__(self, folder, number=0, retries_after="1s"):
        """Pods for which nothing has changed are tried again after that time."""
        self.folder, self.processes, self.connection = pathlib.Path(folder), [], None
        self.port, etcd_port = 26443 + 10 * number, 22379 + 10 * number
        key = self.folder / "key.pem"
        subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
        (self.folder / "tokens.csv").write_text("token,admin,admin,system:masters\n")
        etcd, peers = (f"http://127.0.0.1:{port}" for port in (etcd_port, etcd_port + 1))
        self.start("etcd", "--data-dir", self.folder / "etcd", "--listen-client-urls", etcd, "--advertise-client-urls", etcd,
                   "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", f"default={peers}",
                   "--unsafe-no-fsync")
        self.start("kube-apiserver", "--etcd-servers", etcd, "--secure-port", str(self.port), "--bind-address", "127.0.0.1",
                   "--advertise-address", "127.0.0.1", "--cert-dir", self.folder / "certificates",
                   "--token-auth-file", self.folder / "tokens.csv", "--authorization-mode", "AlwaysAllow",
                   "--service-account-issuer", "https://localhost", "--service-account-key-file", key,
                   "--service-account-signing-key-file", key, "--service-cluster-ip-range", "10.0.0.0/24",
                   "--endpoint-reconciler-type", "none",
                   "--disable-admission-plugins",
                   "ServiceAccount,TaintNodesByCondition,RuntimeClass,StorageObjectInUseProtection")
        self.wait_until(lambda: self.call("GET", "/readyz")[0] == 200)
        access = {
            "apiVersion": "v1", "kind": "Config", "current-context": "here",
            "clusters": [{"name": "here", "cluster": {"server": f"https://127.0.0.1:{self.port}", "insecure-skip-tls-verify": True}}],
            "users": [{"name": "admin", "user": {"token": "token"}}],
            "contexts": [{"name": "here", "context": {"cluster": "here", "user": "admin"}}],
        }
        (self.folder / "access.yaml").write_text(json.dumps(access))

        def scored_by(plugin):
            return {"preScore": {"disabled": [{"name": "*"}], "enabled": [{"name": plugin}] if plugin != "ImageLocality" else []},
                    "score": {"disabled": [{"name": "*"}], "enabled": [{"name": plugin}]}}

        scheduler = {
            "apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
            "clientConnection": {"kubeconfig": str(self.folder / "access.yaml"), "qps": 5000, "burst": 5000},
            "leaderElection": {"leaderElect": False}, "podInitialBackoffSeconds": 1, "podMaxBackoffSeconds": 1,
            "profiles": [
                {"schedulerName": "default-scheduler"},
                # Without images, this plugin gives every node the same score. Without any, the first node that fits is taken.
                {"schedulerName": "unscored", "plugins": scored_by("ImageLocality")},
                # A pod that prefers one node gets it if the rules allow it.
                {"schedulerName": "steered", "plugins": scored_by("NodeAffinity")},
            ],
        }
        (self.folder / "scheduler.yaml").write_text(json.dumps(scheduler))
        self.start("kube-scheduler", "--config", self.folder / "scheduler.yaml", "--secure-port", "0",
                   "--pod-max-in-unschedulable-pods-duration", retries_after)

    def start(self, program, *arguments):
        log = open(self.folder / f"{program}.log", "w")
        self.processes.append(subprocess.Popen([program, *map(str, arguments)], stdout=log, stderr=log))

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def wait_until(self, holds, seconds=120):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                if holds():
                    return
            except OSError:
                pass
            time.sleep(0.005)
        sys.exit(f"the control plane does not answer; its logs are in {self.folder}")

    def call(self, method, path, body=None):
        for attempt in range(2):
            if self.connection is None:
                unverified = ssl._create_unverified_context()
                self.connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=unverified, timeout=60)
                self.connection.connect()
                self.connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            try:
                headers = {"Authorization": "Bearer token", "Content-Type": "application/json"}
                self.connection.request(method, path, json.dumps(body) if body is not None else None, headers)
                answer = self.connection.getresponse()
                content = answer.read()
                return answer.status, json.loads(content) if content[:1] == b"{" else content
            except (OSError, http.client.HTTPException):
                self.connection = None
                if attempt:
                    raise

    def create(self, item):
        status, answer = self.call("POST", path(item), item)
        if status != 201:
            raise Refused(f"{item['kind']} {item['metadata']['name']}: {answer.get('message', answer)}")
        return answer

    def remove(self, kind, namespaces=("default",)):
        """Removes all objects of a kind."""
        options = {"kind": "DeleteOptions", "apiVersion": "v1", "gracePeriodSeconds": 0}
        paths = [GLOBAL[kind]] if kind in GLOBAL else [NAMESPACED[kind].format(namespace) for namespace in namespaces]
        for each in paths:
            self.call("DELETE", each, options)
            self.wait_until(lambda: not self.call("GET", each)[1]["items"])

    def pods(self):
        return self.call("GET", "/api/v1/pods")[1]["items"]
