"""One node or three, with everything that can break, and with all who hear of it."""

import contextlib
import copy
import json
import os
import shutil
import ssl
import subprocess
import threading
import time
from pathlib import Path

from harness.client import Client
from harness.faults import Clock, Volume, WriteProtection
from harness.http_mock import MockHandler, MockServer
from harness.ports import free_port
from harness.program import Connection, Silence
from harness.programs import require_root
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually

ADMINISTRATOR = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'


class Receiver(MockServer):
    """Stands for the services that take notifications and heartbeats."""

    class Handler(MockHandler):
        def do_POST(self):
            if self.server.status == 200:
                self.server.messages.append((self.headers, self.read_body().decode()))
            self.server.attempts.append(time.monotonic())
            self.reply(self.server.status, headers=self.server.reply_headers)

        def do_GET(self):
            self.server.heartbeats += 1
            self.reply(200)

    def __init__(self):
        super().__init__(self.Handler, messages=[], heartbeats=0, status=200, attempts=[], reply_headers={})

    def stanza(self, format="json"):
        return f"""notifications {{
          url                = "{self.url}/secret-topic"
          heartbeat_url      = "{self.url}/alive"
          format             = "{format}"
          delay              = "0s"
          heartbeat_interval = "1s"
        }}"""

    def events(self, problem):
        return [each["event"] for each in (json.loads(body) for _, body in self.messages) if each.get("id") == problem]

    def await_heartbeat(self):
        before = self.heartbeats
        eventually(lambda: self.heartbeats > before, "the heartbeat is called")


def run(node, token, *words):
    variables = {"PATH": os.environ["PATH"], "HOME": node.folder, "VAULT_ADDR": node.url, "VAULT_TOKEN": token}
    variables |= {"VAULT_SKIP_VERIFY": "true", "VAULT_MAX_RETRIES": "0"}
    return subprocess.run([node.binary, *words], env=variables, capture_output=True, text=True)


class Site(contextlib.ExitStack):
    """Like the preset, it has audit devices in stanzas, and no root token."""

    def __init__(self, servers, count, folder, has_tls=False, seal=None):
        super().__init__()
        require_root("a small volume")
        self.folder, self.receiver, self.nodes = folder, self.enter_context(Receiver()), []
        certificate = has_tls and ServerCertificate(folder, ["127.0.0.1"], days=90)
        for name in ["one", "two", "three"][:count]:
            node = servers.prepare(node=name, joins=self.nodes[0] if self.nodes else None, seal=seal)
            if has_tls:
                node.tls = copy.copy(certificate)
                node.tls.certificate = shutil.copy(certificate.certificate, node.folder)
                # As the kubelet's probes.
                node.tls.context.check_hostname, node.tls.context.verify_mode = False, ssl.CERT_NONE
            self.equip(node)
            node.start()
            self.nodes.append(node)
        root = Client(self.nodes[0], self.nodes[0].root)
        eventually(lambda: len(root.read("sys/storage/raft/autopilot/state")["voters"]) == count, "all vote")
        root.write("sys/mounts/kv", type="kv")
        root.write("kv/read", value="1")
        root.write("sys/policies/acl/administrator", policy=ADMINISTRATOR)
        self.token = root.login("auth/token/create-orphan", policies=["administrator"], ttl="700h").token
        root.write("auth/token/revoke-self")

    def equip(self, node):
        node.metrics_port, audit = free_port(), Path(node.folder, "audit")
        audit.mkdir()
        node.clock, node.protection = Clock(node), WriteProtection(node)
        node.data, node.audit_volume = (self.enter_context(Volume(node, 32, each)) for each in (node.store, str(audit)))
        node.configure(
            f"""
            listener "tcp" {{
              address     = "127.0.0.1:{node.metrics_port}"
              tls_disable = true
              telemetry {{ metrics_only = true }}
            }}
            audit "file" "main" {{
              options {{ file_path = "audit/audit.log" }}
            }}
            audit_files {{ reserve_bytes = 1048576 }}
            {self.receiver.stanza()}"""
        )

    def client(self, node):
        return Client(node, self.token)

    def command(self, node, *words):
        done = run(node, self.token, *words)
        assert done.returncode == 0, done

    def health(self, node, query="standbyok=true"):
        """None if the node does not answer."""
        with contextlib.suppress(OSError, Silence):
            return Client(node).answer("GET", f"sys/health?{query}")

    def leader(self):
        return next((node for node in self.nodes if getattr(self.health(node, ""), "status", 0) == 200), None)

    def scrape(self, node):
        with contextlib.closing(Connection(node.metrics_port)) as connection:
            return connection.request("GET", "/v1/sys/metrics?format=prometheus").body.decode()


class Workload(threading.Thread):
    """Reads and writes at each node that is ready, as behind a Service. For a `with` statement."""

    PAUSE = 0.2

    def __init__(self, site):
        super().__init__(daemon=True)
        self.site, self.is_over = site, threading.Event()
        self.refusals, self.longest, self.served = {}, {"GET": 0, "PUT": 0}, 0
        self.max_repeats = {"GET": 0, "PUT": 0}

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        self.join()

    def run(self):
        while not self.is_over.wait(self.PAUSE):
            for node in self.site.nodes:
                self.attempt(node, "GET", "kv/read", None)
                self.attempt(node, "PUT", f"kv/written/{self.served}", {"value": "1"})

    def attempt(self, node, method, path, fields):
        began = time.monotonic()
        if getattr(self.site.health(node), "status", 0) == 200:
            with contextlib.suppress(OSError, Silence):
                if self.site.client(node).answer(method, path, fields).status < 300:
                    self.served += 1
                    self.refusals.pop((node, method), None)
                    return
            times = self.refusals.setdefault((node, method), [])
            self.max_repeats[method] = max(self.max_repeats[method], len(times))
            times.append(began)
            self.longest[method] = max(self.longest[method], began - times[0])
        else:
            self.refusals.pop((node, method), None)
