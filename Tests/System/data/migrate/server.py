"""A server with the data of a Vault, which the Vault's unseal keys unseal. `Vault` is a Vault itself."""

import json
import os
import subprocess
import urllib.error
import urllib.request

from harness import server_logs
from harness.server_process import launch
from harness.waiting import HANG_LIMIT, eventually


def migrate(binary, target, source, keys, *flags, prefix=()):
    return subprocess.run(
        [*prefix, binary, "migrate", "vault", f"-to={target}", *flags, source],
        input="\n".join(keys) + "\n",
        capture_output=True,
        text=True,
        errors="replace",
        timeout=1200,
    )


def seal_stanza(kind, settings):
    return f'seal "{kind}" {{\n' + "".join(f'  {name} = "{value}"\n' for name, value in settings.items()) + "}\n"


class Server:
    is_coffer = True

    def __init__(self, binary, folder, data, port, extra="", storage="raft", name="one", peers=(), prefix=()):
        self.binary, self.folder, self.port = binary, folder, port
        self.address = f"http://127.0.0.1:{port}"
        self.prefix = prefix
        self.configuration = os.path.join(folder, f"{name}.hcl")
        self.log = os.path.join(folder, f"{name}.log" if self.is_coffer else f"{name}-vault.log")
        node = f'node_id = "{name}"' if storage == "raft" else ""
        joins = "".join(f'retry_join {{ leader_api_addr = "http://127.0.0.1:{peer}" }}\n' for peer in peers)
        with open(self.configuration, "w") as file:
            file.write(f'''
storage "{storage}" {{
  path = "{data}"
  {node}
  {joins}
}}
listener "tcp" {{
  address = "127.0.0.1:{port}"
  cluster_address = "127.0.0.1:{port + 1}"
  tls_disable = true
}}
api_addr = "{self.address}"
cluster_addr = "https://127.0.0.1:{port + 1}"
disable_mlock = true
{extra}
''')

    def __enter__(self):
        command = [*self.prefix, self.binary, "server", "-config=" + self.configuration]
        self.process = launch(command, self.log, self.is_coffer, cwd=self.folder)
        try:
            self.wait({200, 501, 503})
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()
        server_logs.release(self.log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def send(self, method, path, body=None, token=None):
        """The status and the JSON of an answer."""
        data = None if body is None else json.dumps(body).encode()
        headers = {"X-Vault-Token": token} if token else {}
        request = urllib.request.Request(f"{self.address}/v1/{path}", data, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=HANG_LIMIT) as answer:
                return answer.status, json.loads(answer.read() or b"{}")
        except urllib.error.HTTPError as error:
            return error.code, json.loads(error.read() or b"{}")

    def require(self, method, path, body=None, token=None):
        """The JSON of an answer that must be no refusal."""
        status, answer = self.send(method, path, body, token)
        if status >= 300:
            raise AssertionError(f"{method} {path}: {status} {answer}")
        return answer

    def save_snapshot(self, path, token):
        request = urllib.request.Request(
            self.address + "/v1/sys/storage/raft/snapshot", headers={"X-Vault-Token": token}
        )
        with urllib.request.urlopen(request, timeout=HANG_LIMIT) as snapshot, open(path, "wb") as file:
            file.write(snapshot.read())

    def approves(self, keys, token):
        """Whether these keys approve a new root token."""
        nonce = self.require("PUT", "sys/generate-root/attempt", {}, token)["nonce"]
        answers = [self.send("PUT", "sys/generate-root/update", {"key": key, "nonce": nonce}, token)[1] for key in keys]
        return answers[-1].get("complete") is True

    def wait(self, statuses):
        def answers():
            assert self.process.poll() is None, f"the server has ended:\n{self.log_tail()}"
            return self.send("GET", "sys/health")[0] in statuses

        eventually(
            answers, lambda: f"the server's health is one of {statuses}:\n{self.log_tail()}", tolerate=(OSError,)
        )

    def log_tail(self):
        with open(self.log) as log:
            return log.read()[-2000:]

    def unseal(self, keys):
        for key in keys:
            status, answer = self.send("PUT", "sys/unseal", {"key": key})
            if status != 200:
                raise AssertionError(f"unsealing: {status} {answer}")
        self.wait({200})


class Vault(Server):
    is_coffer = False
