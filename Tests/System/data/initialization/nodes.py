"""Servers with a stanza `initialize`."""

import contextlib
import json
import shutil
import threading
import time
from pathlib import Path

from harness.client import Client
from harness.http_mock import MockHandler, MockServer
from harness.paths import ROOT
from harness.program import Silence
from harness.waiting import eventually

PAGE = ROOT / "docs/operate/seals-and-keys.md"
FILES = """
mount "secret" { type = "kv-v2" }
policy "admin" {
  policy = <<END
path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }
END
}
auth_method "userpass" { type = "userpass" }
userpass_user "userpass" "${var.administrator}" {
  password       = "${env.PASSWORD}"
  token_policies = ["admin"]
}
"""
PASSWORD = "correct-horse"
SEAL_IN_SECRET = """seal "static" {
  current_key_id = "1"
  current_key    = "kubernetes://seal-key/key"
}"""


def stanza(folder, permission, more=""):
    """Writes the files. The node `one` initialises."""
    folder.mkdir(exist_ok=True)
    (folder / "main.hcl").write_text(FILES)
    return f'''
initialize {{
  node      = "one"
  folder    = "{folder}"
  variables = {{ administrator = "ann" }}
  {permission}
  {more}
}}'''


def launch(*nodes, flags=()):
    for node in nodes:
        node.environment["PASSWORD"] = PASSWORD
        node.start(wait=False, flags=flags)


def await_ready(*nodes):
    for node in nodes:
        node.await_health(time.monotonic(), 90, {200, 429})


def status(node):
    return Client(node).request("GET", "sys/seal-status")


def await_warning(node, text):
    """The seal status, as soon as it has this warning."""

    def warns():
        assert node.alive, node.log_tail()
        answer = status(node)
        return answer if any(text in warning for warning in answer.get("warnings", [])) else None

    return eventually(warns, lambda: f"the status says {text!r}:\n{node.log_tail()}", tolerate=(OSError, Silence))


def log(node):
    return Path(node.log_path).read_text()


def administrator(node):
    return Client(node).login("auth/userpass/login/ann", password=PASSWORD)


def root_tokens(client):
    tokens = [
        client.write("auth/token/lookup-accessor", accessor=accessor)
        for accessor in client.request("LIST", "auth/token/accessors")["data"]["keys"]
    ]
    return [token for token in tokens if "root" in token["policies"]]


def lose_volume(*nodes):
    for node in nodes:
        node.kill()
    for node in nodes:
        shutil.rmtree(node.store)
        Path(node.store).mkdir(mode=0o700)


class Trap:
    """A web server that can leave a request without its response, so that a test kills the client at that step.

    `respond(method, path, body)` returns a status and JSON.
    """

    def __init__(self, respond):
        self.is_wanted, self.has_effect = None, False
        self.sprung, self.released = threading.Event(), threading.Event()
        trap = self

        class Handler(MockHandler):
            def handle_any(self):
                body = self.read_body()
                request = (self.command, self.path.split("?")[0], json.loads(body) if body else None)
                if trap.is_wanted and trap.is_wanted(*request):
                    trap.is_wanted = None
                    if trap.has_effect:
                        respond(*request)
                    trap.sprung.set()
                    trap.released.wait()
                    return
                code, answer = respond(*request)
                text = json.dumps(answer).encode()
                with contextlib.suppress(OSError):
                    self.reply(code, text, {"Content-Type": "application/json"})

            do_GET = do_POST = do_PUT = handle_any

        self.server = MockServer(Handler)
        self.url = self.server.url

    def set(self, is_wanted, has_effect=False):
        self.sprung.clear()
        self.is_wanted, self.has_effect = is_wanted, has_effect

    def wait(self):
        eventually(self.sprung.is_set, "the request arrives")

    def close(self):
        self.released.set()
        self.server.server_close()
