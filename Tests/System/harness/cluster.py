"""A Kubernetes cluster with one node, which runs containers."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
from pathlib import Path

from harness import network, server_logs
from harness.api_server import Kubernetes
from harness.paths import ROOT
from harness.programs import require_root
from harness.waiting import HANG_LIMIT, eventually

PROGRAMS = ["busybox", "containerd", "coredns", "ctr", "etcd", "ip", "kubectl", "kubelet", "nft", "runc"]
PROGRAMS += [f"kube-{part}" for part in ("apiserver", "controller-manager", "proxy", "scheduler")]


@contextlib.contextmanager
def running_cluster():
    """Moves this thread into the network of a new cluster. There it reaches pods and Services, and nothing else."""
    require_root("a cluster")
    with contextlib.ExitStack() as stack:
        cluster = Cluster()
        stack.callback(shutil.rmtree, cluster.folder, ignore_errors=True)
        stack.enter_context(cluster.watching_logs())
        pid = stack.enter_context(cluster.running())
        stack.enter_context(network.network_of(pid))
        yield cluster


class Cluster(Kubernetes):
    """The image `localhost/pause:1` is on the node, and contains BusyBox. The logs of all pods go to `server_logs`."""

    node = "10.97.0.2"
    url = f"https://{node}:6443"

    def __init__(self):
        super().__init__(PROGRAMS)
        self.environment |= {"CONTAINERD_ADDRESS": self.path("containerd.sock"), "CONTAINERD_NAMESPACE": "k8s.io"}
        self.logs = Path(self.path("kept-logs"))

    @contextlib.contextmanager
    def running(self):
        command = [Path(__file__).with_name("start-cluster"), self.folder]
        with open(self.path("start.txt"), "w") as log:
            process = subprocess.Popen(command, env=self.environment, stdin=subprocess.PIPE, stdout=log, stderr=log)

        def is_ready():
            assert process.poll() is None, self.text("start.txt")
            return os.path.exists(self.path("ready"))

        try:
            eventually(is_ready, "the cluster starts", within=280)
            yield process.pid
        finally:
            process.stdin.close()
            try:
                process.wait(HANG_LIMIT)
            finally:
                process.kill()

    @contextlib.contextmanager
    def watching_logs(self):
        """The node deletes a log with its pod. A second link keeps it, with the lines that the pod wrote last."""
        self.logs.mkdir()
        ended = threading.Event()

        def keep_logs():
            while not ended.wait(0.2):
                for folder, _, names in os.walk(self.path("pod-logs")):
                    for log in (Path(folder, name) for name in names):
                        kept = self.logs / "_".join(log.parts[-3:])
                        with contextlib.suppress(FileExistsError, FileNotFoundError):
                            os.link(log, kept)
                            server_logs.watch(kept)

        thread = threading.Thread(target=keep_logs, daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
            for kept in self.logs.iterdir():
                server_logs.release(kept)

    def ctr(self, *words):
        done = self.attempt("ctr", *words)
        assert done.returncode == 0, f"ctr {' '.join(words)}: {done.stderr}"

    def use_disposable_volumes(self, count=0):
        """No volume survives its claim any more, as in k3s, and there are at least so many."""
        volumes = json.loads(self.kubectl("get", "persistentvolumes", "-o=json"))["items"]
        for number in range(len(volumes), count):
            path = self.path(f"disks/more-{number}")
            os.mkdir(path)
            spec = {**volumes[0]["spec"], "local": {"path": path}, "claimRef": None}
            volumes.append(
                {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"more-{number}"}, "spec": spec}
            )
        for volume in volumes:
            volume["spec"]["persistentVolumeReclaimPolicy"] = "Delete"
            volume["metadata"].pop("resourceVersion", None)
        self.kubectl("apply", "-f", "-", input="".join(map(json.dumps, volumes)))

    def load_image(self, binary, source=ROOT):
        """Makes an image of the program, puts it on the node, and returns its name."""
        with tempfile.TemporaryDirectory() as folder:
            report = subprocess.check_output([source / "Scripts/Release/image", binary, folder], text=True)
            self.ctr("images", "import", f"{folder}/coffer.tar")
        return re.search(r"^(localhost/coffer:\S+): ", report, re.MULTILINE)[1]

    def await_injector(self, namespace, pod):
        """The Service of the injector works a moment after its pods are ready. `pod` asks for an agent."""

        def gets_native_sidecar():
            query = ["-n", namespace, "--dry-run=server", "-o=jsonpath={.spec.initContainers[*].restartPolicy}"]
            done = self.attempt("kubectl", "create", *query, "-f", "-", input=json.dumps(pod))
            assert done.returncode == 0 or "failed calling webhook" in done.stderr, done.stderr
            return done.stdout == "Always"

        eventually(gets_native_sidecar, "the API server reaches the injector", every=0.5)

    def describe(self, *namespaces):
        """Pods, warnings, and the ends of the logs in these namespaces, for the report of a failure."""
        queries = (["pods"], ["events", "--field-selector=type=Warning"])
        parts = [self.attempt("kubectl", "get", "-A", *query).stdout for query in queries]
        for log in sorted(self.logs.iterdir()):
            if log.name.split("_")[0] in namespaces:
                parts.append(f"== {log.name}\n{log.read_text(errors='replace')[-2000:]}")
        return "\n".join(parts)
