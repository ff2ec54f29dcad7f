import json
import subprocess

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.program import Connection
from harness.waiting import HANG_LIMIT, eventually


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    client = Client(server, server.root)
    client.write("sys/auth/userpass", type="userpass")
    return client


class Terminal:
    """Runs commands in a folder. `who` is a client, by default the one with the root token."""

    def __init__(self, root, folder, closing):
        self.root, self.folder, self.closing = root, folder, closing

    def start(self, *words, who=None, stderr=subprocess.PIPE, **variables):
        server = self.root.server
        environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": (who or self.root).token, **variables}
        process = subprocess.Popen(
            [server.binary, *words], env=environment, cwd=self.folder, stdout=subprocess.PIPE, stderr=stderr, text=True
        )
        self.closing.enter_context(process)
        self.closing.callback(process.kill)
        return process

    def run(self, *words, status=0, **options):
        process = self.start(*words, **options)
        done = subprocess.CompletedProcess(words, status, *process.communicate(timeout=HANG_LIMIT))
        assert process.returncode == status, done.stdout + done.stderr
        return done

    def put(self, name, text):
        (self.folder / name).write_text(text)

    def text(self, name):
        """None if there is no such file."""
        path = self.folder / name
        return path.read_text() if path.exists() else None

    def agent(self, who, files, **settings):
        """Writes the field `v` of each path in `files` to its file, and its log to `agent.log`."""
        self.put("token", who.token)
        method = {"type": "token_file", "namespace": "/", "config": {"token_file_path": "token"}}
        templates = [
            {"destination": name, "contents": '{{ with secret "' + path + '" }}{{ .Data.data.v }}{{ end }}'}
            for name, path in files.items()
        ]
        self.put("agent.json", json.dumps({"auto_auth": {"method": [method]}, "template": templates, **settings}))
        with (self.folder / "agent.log").open("w") as log:
            return self.start("agent", "-config=agent.json", stderr=log, who=who)

    def proxy(self, who):
        """A connection to an agent with a cache, which adds the token."""
        port = free_port()
        listener = {"type": "tcp", "address": f"127.0.0.1:{port}", "tls_disable": True}
        self.agent(who, {}, listener=[listener], cache={}, api_proxy={"use_auto_auth_token": True})
        connection = Connection(port)
        self.closing.callback(connection.close)
        eventually(
            lambda: connection.request("GET", "/v1/auth/token/lookup-self").status == 200,
            lambda: self.text("agent.log"),
            tolerate=OSError,
        )
        return connection


@pytest.fixture
def terminal(root, tmp_path, servers):
    return Terminal(root, tmp_path, servers)
