"""A root file system with the static file in it, in a network that has only loopback."""

import contextlib
import json
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

from harness import network, server_logs
from harness.name_server import NameServer
from harness.paths import ROOT
from harness.programs import require_root
from harness.server_certificate import ServerCertificate
from harness.server_process import launch
from harness.waiting import HANG_LIMIT, eventually

from ..commands import output_of
from ..debian import ENTER

DEBIAN_BUNDLE = "etc/ssl/certs/ca-certificates.crt"
# The first is in /etc/hosts. Only the name server knows the second.
NAMES = ("listed.test", "resolved.test")
SERVER = """
storage "raft" {{
  path    = "/srv/{node}"
  node_id = "{node}"
  {join}
}}
listener "tcp" {{
  address       = "127.0.0.1:{port}"
  tls_cert_file = "/srv/server.crt"
  tls_key_file  = "/srv/server.key"
}}
listener "unix" {{
  address      = "/srv/{node}.sock"
  socket_user  = "nobody"
  socket_group = "nogroup"
}}
seal "static" {{
  current_key_id = "1"
  current_key    = "file:///srv/seal.key"
}}
api_addr      = "https://listed.test:{port}"
cluster_addr  = "https://listed.test:{cluster_port}"
disable_mlock = true
"""


class Machine(contextlib.ExitStack):
    """`certificate` is for `NAMES`. Its authority is in the file `bundle`, unless that is None."""

    def __init__(self, root, program, bundle=DEBIAN_BUNDLE):
        super().__init__()
        self.root, self.program, self.bundle = root, program, bundle
        self.variables = {"PATH": "/usr/bin:/bin", "HOME": "/srv", "VAULT_ADDR": "https://listed.test:8200"}

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            stack.enter_context(network.private_network())
            stack.callback(NameServer(self.root / "srv", port=53).close)
            self._furnish()
            self.push(stack.pop_all())
        return self

    def _furnish(self):
        self.write("etc/hosts", f"127.0.0.1 localhost {NAMES[0]}\n")
        self.write("etc/resolv.conf", "nameserver 127.0.0.1\n")
        self.write("srv/seal.key", "A" * 43 + "=", 0o600)
        self.write("usr/bin/coffer", Path(self.program).read_bytes(), 0o755)
        self.certificate = ServerCertificate(self.root / "srv", [], NAMES)
        if self.bundle:
            self.write(self.bundle, Path(self.certificate.authority).read_bytes())

    def write(self, name, content, mode=0o644):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        path.chmod(mode)

    def command(self, *arguments):
        """The program gets no variable of the tests, such as SSL_CERT_FILE."""
        enter = ("unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, "sh", self.root)
        return [
            *enter,
            "/usr/bin/env",
            "-i",
            *(f"{name}={value}" for name, value in self.variables.items()),
            *arguments,
        ]

    def run(self, *arguments):
        __tracebackhide__ = True
        return output_of(*self.command("coffer", *arguments), stdin=subprocess.DEVNULL, timeout=240).strip()

    def attempt(self, *arguments):
        command = self.command("coffer", *arguments)
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240)

    def start_node(self, node, port, join=""):
        self.write(f"srv/{node}.hcl", SERVER.format(node=node, port=port, cluster_port=port + 1, join=join))
        (self.root / "srv" / node).mkdir(0o700)
        log = self.root / f"srv/{node}.log"
        process = launch(self.command("coffer", "server", f"-config=/srv/{node}.hcl"), log)
        self.callback(server_logs.release, log)
        self.callback(process.wait)
        self.callback(process.kill)

        def listens():
            assert process.poll() is None, log.read_text()
            with socket.create_connection(("127.0.0.1", port), timeout=HANG_LIMIT) as connection:
                return self.certificate.context.wrap_socket(connection, server_hostname=NAMES[0]).close() is None

        eventually(listens, f"node {node} listens", within=240, tolerate=ConnectionError)

    def start_server(self):
        """Initialised, and with its root token in `variables`."""
        self.start_node("one", 8200)
        keys = json.loads(self.run("operator", "init", "-format=json", "-ca-cert=/srv/ca.crt"))
        self.variables["VAULT_TOKEN"] = keys["root_token"]
        eventually(lambda: self.attempt("token", "lookup", "-ca-cert=/srv/ca.crt").returncode == 0, "the server serves")


@contextlib.contextmanager
def busybox_root():
    """BusyBox and two accounts. It has no library and no loader."""
    require_root("a root file system")
    busybox = Path(output_of(ROOT / "Scripts/sysroot").strip(), "usr/bin/busybox")
    with tempfile.TemporaryDirectory(prefix="coffer-busybox-", dir="/var/tmp") as folder:
        root = Path(folder)
        root.chmod(0o755)
        for name in ("usr/bin", "etc", "proc", "dev", "tmp", "srv"):
            (root / name).mkdir(parents=True)
        (root / "bin").symlink_to("usr/bin")
        shutil.copy(busybox, root / "usr/bin")
        for applet in set(output_of(busybox, "--list").split()) - {"busybox"}:
            (root / "usr/bin" / applet).symlink_to("busybox")
        for device in ("null", "zero", "full", "random", "urandom"):
            (root / "dev" / device).touch()
        (root / "etc/passwd").write_text("root:x:0:0::/srv:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n")
        (root / "etc/group").write_text("root:x:0:\nnogroup:x:65534:\n")
        yield root
