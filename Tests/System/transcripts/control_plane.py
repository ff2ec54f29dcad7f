"""A control plane that transcripts use one after the other, because its start costs more than most of them."""

import base64
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from harness.ports import free_port
from harness.waiting import HANG_LIMIT, eventually

START = Path(__file__).parent / "bin/control-plane"
# What the control plane makes by itself after it is ready. The operator's definitions stay, too: the garbage collector
# would need half a minute to find them again.
OWN_KEYS = re.compile(
    r"/registry/(apiextensions\.k8s\.io|apiregistration\.k8s\.io|flowschemas|prioritylevelconfigurations|ranges)/.*"
    r"|/registry/(configmaps|leases)/kube-system/.*"
    r"|/registry/(serviceaccounts|configmaps)/(default|kube-[a-z-]+)/(default|kube-root-ca\.crt)"
    r"|/registry/(namespaces/kube-[a-z-]+|services/specs/default/kubernetes)"
    r"|/registry/(ipaddresses/10\.96\.0\.1|servicecidrs/kubernetes|masterleases/.*|peerserverleases/.*)"
)


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class ControlPlane:
    def __init__(self, owner_kinds):
        self.owner_kinds, self.port = owner_kinds, free_port()
        self.folder = Path(tempfile.mkdtemp(prefix="coffer-control-plane-"))
        log = self.folder / "start.txt"
        with log.open("wb") as file:
            self.process = subprocess.Popen(
                [START, self.folder, str(self.port)],
                env=os.environ | {"OWNER_KINDS": owner_kinds},
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
            )

        def is_ready():
            assert self.process.poll() is None, log.read_text()
            return (self.folder / "ready").exists()

        try:
            eventually(is_ready, "the control plane starts", within=180)
            self.first_keys = {key for key in self.keys() if not key.startswith("/registry/events/")}
        except BaseException:
            self.close()
            raise

    def etcd(self, action, **fields):
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}/v3/kv/{action}", json.dumps(fields).encode())
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=HANG_LIMIT) as answer:
            return json.load(answer)

    def keys(self):
        found = self.etcd("range", key=encoded("/registry/"), range_end=encoded("/registry0"), keys_only=True)
        return [base64.b64decode(pair["key"]).decode() for pair in found["kvs"]]

    def leftovers(self):
        return [key for key in self.keys() if key not in self.first_keys and not OWN_KEYS.fullmatch(key)]

    def empty(self):
        """Deletes in etcd, because the API would wait for finalizers of an operator that has ended."""

        def is_empty():
            # Namespaces go first, or controllers would fill them again.
            keys = sorted(self.leftovers(), key=lambda key: not key.startswith("/registry/namespaces/"))
            for key in keys:
                self.etcd("deleterange", key=encoded(key))
            return not keys

        eventually(is_empty, lambda: f"nothing is left in the control plane: {self.leftovers()}", every=0.2)
        deleted = [key for key in self.first_keys - set(self.keys()) if not OWN_KEYS.fullmatch(key)]
        assert deleted == [], "a transcript has deleted objects of the control plane"

    def close(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)


class SharedControlPlane:
    """Keeps one for as long as the next transcript needs the same kind. An idle one takes processor time, too."""

    def __init__(self):
        self.running = None

    @contextlib.contextmanager
    def use(self, owner_kinds):
        """Yields its folder. With None, the transcript needs no control plane."""
        if self.running and self.running.owner_kinds != owner_kinds:
            self.close()
        if owner_kinds is None:
            yield None
            return
        self.running = self.running or ControlPlane(owner_kinds)
        try:
            # A controller may have finished some work since the last transcript.
            self.running.empty()
            yield self.running.folder
            self.running.empty()
        except BaseException:
            self.close()
            raise

    def close(self):
        if self.running:
            self.running.close()
        self.running = None
