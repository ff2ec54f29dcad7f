"""The program under test, seen from outside: a process in a folder, and connections to it."""

import base64
import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from harness import server_logs
from harness.ports import free_port
from harness.programs import require_root
from harness.server_process import launch
from harness.waiting import HANG_LIMIT, eventually

ROOT_TOKEN = "root"
# With this environment, a server that waits for a client when it stops outlasts `Program.stop`.
NO_SHUTDOWN_TIMEOUT = {"COFFER_SHUTDOWN_TIMEOUT": "1h"}


class Silence(Exception):
    """A connection that ended, or gave no whole answer within its time."""


class Answer:
    def __init__(self, status, headers, body):
        self.status, self.headers, self.body = status, headers, body

    @property
    def json(self):
        return json.loads(self.body) if self.body else None

    def __repr__(self):
        return f"{self.status} {self.body[:300]!r}"


class Connection:
    """One keep-alive HTTP/1.1 connection that sends what it is told, well-formed or not."""

    def __init__(self, port, token=None, timeout=HANG_LIMIT, tls=None, host="127.0.0.1"):
        """`tls` is a ServerCertificate, which must be valid for 127.0.0.1 whatever the host is."""
        self.host = host
        self.port, self.token, self.timeout, self.tls = port, token, timeout, tls
        self.socket, self.buffer = None, b""

    def close(self):
        if self.socket:
            self.socket.close()
        self.socket, self.buffer = None, b""

    def open(self):
        self.close()
        self.socket = socket.create_connection((self.host, self.port), timeout=self.timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self.tls:
            plain, self.socket = self.socket, None
            self.socket = self.tls.context.wrap_socket(plain, server_hostname="127.0.0.1")

    def request(self, method, path, body=None, headers=(), token=...):
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        token = self.token if token is ... else token
        lines = [f"{method} {path} HTTP/1.1", "Host: 127.0.0.1"]
        if token is not None:
            lines.append(f"X-Vault-Token: {token}")
        lines += [f"{name}: {value}" for name, value in headers]
        if body is not None:
            lines.append(f"Content-Length: {len(body)}")
        head = "\r\n".join(lines).encode("utf-8", "surrogatepass") + b"\r\n\r\n"
        return self.raw(head + (body or b""), head_only=method == "HEAD")

    def raw(self, data, head_only=False):
        """Sends bytes and reads one answer."""
        if self.socket is None:
            self.open()
        try:
            try:
                self.socket.sendall(data)
            except BrokenPipeError, ConnectionResetError:
                pass  # The answer may have been sent before the whole request was read.
            return self.answer(head_only)
        except OSError, Silence:
            self.close()
            raise

    def fill(self):
        try:
            data = self.socket.recv(1 << 16)
        except socket.timeout:
            raise Silence("no answer in time") from None
        except OSError as error:
            raise Silence(str(error)) from None
        if not data:
            raise Silence("closed")
        self.buffer += data

    def answer(self, head_only=False):
        while True:
            while b"\r\n\r\n" not in self.buffer:
                self.fill()
            head, self.buffer = self.buffer.split(b"\r\n\r\n", 1)
            lines = head.decode("latin-1").split("\r\n")
            status = int(lines[0].split(" ")[1])
            headers = {}
            for line in lines[1:]:
                name, _, value = line.partition(":")
                headers[name.lower()] = value.strip()
            if status >= 200:
                break
        body = b""
        if not head_only and status not in (204, 304):
            if headers.get("transfer-encoding") == "chunked":
                body = self.chunks()
            elif "content-length" in headers:
                length = int(headers["content-length"])
                while len(self.buffer) < length:
                    self.fill()
                body, self.buffer = self.buffer[:length], self.buffer[length:]
            else:
                try:
                    while True:
                        self.fill()
                except Silence as silence:
                    if str(silence) != "closed":
                        raise
                body, self.buffer = self.buffer, b""
        if headers.get("connection", "").lower() == "close":
            self.close()
        return Answer(status, headers, body)

    def chunks(self):
        parts = []
        while True:
            while b"\r\n" not in self.buffer:
                self.fill()
            line, self.buffer = self.buffer.split(b"\r\n", 1)
            size = int(line.split(b";")[0], 16)
            while len(self.buffer) < size + 2:
                self.fill()
            parts.append(self.buffer[:size])
            self.buffer = self.buffer[size + 2 :]
            if size == 0:
                return b"".join(parts)


class Program:
    """A server of its own in a folder of its own, in memory (`dev`) or durable."""

    def __init__(
        self,
        binary,
        dev=False,
        audit=False,
        folder=None,
        extra="",
        listener="",
        key_id="trial",
        node="one",
        joins=None,
        tls=None,
        seal=None,
        storage="",
        environment=(),
    ):
        """`tls` is a ServerCertificate, and `seal` a stanza in place of the static seal. Both are for durable servers."""
        self.tls, self.seal, self.storage_settings = tls, seal, storage
        self.binary = os.path.abspath(binary)
        self.dev, self.audit, self.key_id, self.node = dev, audit, key_id, node
        self.port = free_port()
        self.process = None
        # For the process: variables in addition to ours, and a command that starts it.
        self.environment, self.prefix = dict(environment), []
        self.root = ROOT_TOKEN if dev else joins.root if joins else None
        self.joins = joins
        self.folder = folder or tempfile.mkdtemp(prefix="coffer-trial-")
        self.log_path = os.path.join(self.folder, "server.log")
        if not dev:
            self.configure(extra, listener)

    @property
    def store(self):
        return os.path.join(self.folder, "raft")

    @property
    def url(self):
        return f"{'https' if self.tls else 'http'}://127.0.0.1:{self.port}"

    def configure(self, extra="", listener=""):
        os.makedirs(self.store, mode=0o700, exist_ok=True)
        # All nodes of a cluster have the same key.
        key = os.path.join((self.joins or self).folder, "seal.key")
        authority = f'leader_ca_cert_file = "{self.tls.authority}"' if self.tls else ""
        join = f'retry_join {{\n    leader_api_addr = "{self.joins.url}"\n    {authority}\n  }}' if self.joins else ""
        seal = self.seal or f'seal "static" {{\n  current_key_id = "{self.key_id}"\n  current_key = "file://{key}"\n}}'
        if not self.seal and not os.path.exists(key):
            with open(os.open(key, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
                file.write(base64.b64encode(os.urandom(32)))
        with open(os.path.join(self.folder, "server.hcl"), "w") as file:
            file.write(f'''
storage "raft" {{
  path = "{self.store}"
  node_id = "{self.node}"
  {join}
  {self.storage_settings}
}}
listener "tcp" {{
  address = "127.0.0.1:{self.port}"
  {self.tls.settings if self.tls else "tls_disable = true"}
  {listener}
}}
{seal}
api_addr = "{self.url}"
cluster_addr = "http://127.0.0.1:{self.port + 1}"
disable_mlock = true
{extra}
''')

    def start(self, wait=True, bound=HANG_LIMIT, flags=()):
        """Starts the process; returns the seconds until it answered health as an active node."""
        arguments = [*self.prefix, self.binary, "server", *flags]
        if self.dev:
            arguments += [
                "-dev",
                f"-dev-root-token-id={ROOT_TOKEN}",
                "-dev-no-store-token",
                f"-dev-listen-address=127.0.0.1:{self.port}",
            ]
        else:
            arguments += ["-config=" + os.path.join(self.folder, "server.hcl")]
        began = time.monotonic()
        self.process = launch(arguments, self.log_path, cwd=self.folder, env={**os.environ, **self.environment})
        if not wait:
            return None
        if not self.dev and self.root is None:
            self.await_health(began, bound, {501, 503, 200})
            answer = self.connection().request("PUT", "/v1/sys/init", {"recovery_shares": 1, "recovery_threshold": 1})
            if answer.status != 200:
                raise AssertionError(f"init: {answer}")
            self.root, self.recovery_key = answer.json["root_token"], answer.json["recovery_keys"][0]
        taken = self.await_health(began, bound, {200, 429})
        if self.audit and not self.dev:
            self.audit = False
            answer = self.connection().request(
                "PUT",
                "/v1/sys/audit/file",
                {"type": "file", "options": {"file_path": os.path.join(self.folder, "audit.log")}},
            )
            if answer.status != 204:
                raise AssertionError(f"audit: {answer}")
        return taken

    def await_health(self, began, bound, statuses):
        def serves():
            assert self.alive, f"the server ended with {self.process.returncode}:\n{self.log_tail()}"
            with contextlib.closing(Connection(self.port, timeout=bound, tls=self.tls)) as connection:
                return connection.request("GET", "/v1/sys/health").status in statuses

        eventually(
            serves,
            lambda: f"the server serves:\n{self.log_tail()}",
            within=began + bound - time.monotonic(),
            every=0.005,
            tolerate=(OSError, Silence),
        )
        return time.monotonic() - began

    def connection(self, token=..., timeout=HANG_LIMIT):
        return Connection(self.port, self.root if token is ... else token, timeout, self.tls)

    @property
    def alive(self):
        return self.process is not None and self.process.poll() is None

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def stop(self, bound=HANG_LIMIT):
        """Asks the server to end; returns its exit status."""
        if not self.process:
            return None
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGTERM)
            try:
                self.process.wait(bound)
            except subprocess.TimeoutExpired:
                self.kill()
        return self.process.returncode

    def remove(self):
        self.kill()
        server_logs.release(self.log_path)
        shutil.rmtree(self.folder, ignore_errors=True)

    def resident(self):
        """Resident memory in bytes."""
        with open(f"/proc/{self.process.pid}/status") as file:
            return int(re.search(r"VmRSS:\s+(\d+)", file.read()).group(1)) << 10

    def threads(self):
        with open(f"/proc/{self.process.pid}/status") as file:
            return int(re.search(r"Threads:\s+(\d+)", file.read()).group(1))

    def private(self, name):
        """An entry of /proc that the server hides from its own user."""
        require_root("looking into a process that forbids debuggers")
        return Path(f"/proc/{self.process.pid}/{name}")

    def descriptors(self):
        return len(os.listdir(self.private("fd")))

    def log_tail(self, lines=15):
        with open(self.log_path, "rb") as file:
            return b"\n".join(file.read().splitlines()[-lines:]).decode("utf-8", "replace")
