"""A server that gets the volume of a Vault: it converts the data beside the old data, and the way back stays open."""

import contextlib
import gzip
import hashlib
import http.server
import json
import os
import shutil
import subprocess
import threading
import time

from server import Server, migrate

HERE = os.path.dirname(os.path.abspath(__file__))
STATUSES = {200, 429, 472, 473}


def real_vault():
    """The program of HashiCorp, not this project's under the same name. None if it is missing."""
    program = os.environ.get("HASHICORP_VAULT") or shutil.which("vault")
    version = program and subprocess.run([program, "version"], capture_output=True, text=True).stdout
    return program if version and "Coffer" not in version else None


class SealStatus(http.server.BaseHTTPRequestHandler):
    """Answers as a Vault that has data."""

    def do_GET(self):
        body = b'{"initialized": true, "sealed": false}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def running_vault(port):
    with http.server.ThreadingHTTPServer(("127.0.0.1", port), SealStatus) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield
        finally:
            server.shutdown()


class Volumes:
    def __init__(self, binary, folder, port, expect):
        os.mkdir(folder)
        self.binary, self.folder, self.port, self.expect = binary, folder, port, expect
        with open(os.path.join(HERE, "facts.json")) as file:
            facts = json.load(file)
        self.keys, self.root = facts["keys"], facts["root"]

    def volume(self, name, database="vault.db.gz"):
        """A new folder with the database of a Raft node."""
        path = os.path.join(self.folder, name)
        os.mkdir(path)
        with gzip.open(os.path.join(HERE, database)) as packed, open(os.path.join(path, "vault.db"), "wb") as file:
            shutil.copyfileobj(packed, file)
        return path

    def server(self, data, **options):
        return Server(self.binary, self.folder, data, self.port, **options)

    def reads(self, server, text):
        status, answer = server.send("GET", "secret/data/app/config", token=self.root)
        self.expect(text, status == 200 and answer["data"]["data"]["password"] == "four", f"{status} {answer}")

    def warnings(self, server):
        return " ".join(server.send("GET", "sys/seal-status")[1].get("warnings", []))

    def stored(self):
        """The database of a stopped node, up to the end of the way back."""
        data = self.volume("stored")
        database = os.path.join(data, "vault.db")
        with open(database, "rb") as file:
            before = hashlib.sha256(file.read()).digest()
        with self.server(data) as server:
            status = server.send("GET", "sys/seal-status")[1]
            self.expect("the old keys are expected", (status["initialized"], status["t"], status["n"]) == (True, 2, 3), status)
            self.expect("the status announces the conversion", "converts it" in self.warnings(server), status)
            answer = server.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
            self.expect("no new server in the folder of a Vault", answer[0] == 400, answer)
            wrong = self.keys[0][:5] + ("A" if self.keys[0][5] != "A" else "B") + self.keys[0][6:]
            server.send("PUT", "sys/unseal", {"key": wrong})
            answer = server.send("PUT", "sys/unseal", {"key": self.keys[1]})
            self.expect("wrong keys convert nothing", answer[0] == 400 and "wrong" in str(answer[1]), answer)
            server.unseal(self.keys[:2])
            self.reads(server, "the old root token reads a secret")
            self.expect("the status names the way back", "migrate finish" in self.warnings(server), self.warnings(server))
        with open(database, "rb") as file:
            self.expect("the old data did not change", hashlib.sha256(file.read()).digest() == before)
        with self.server(data) as server:
            server.unseal(self.keys[:2])
            self.reads(server, "the second start uses the converted data")
            client = {**os.environ, "VAULT_ADDR": server.address, "VAULT_TOKEN": self.root}
            result = subprocess.run([self.binary, "migrate", "finish", "-force"], env=client, capture_output=True, text=True)
            self.expect("finishing", result.returncode == 0 and not os.path.exists(database), result.stderr)
            self.expect("the status forgets the way back", "Vault" not in self.warnings(server), self.warnings(server))

    def interrupted(self):
        """A killed conversion begins anew."""
        data = self.volume("interrupted")
        # How long a conversion takes here, to kill the next ones in the middle.
        duration = 1.0
        for part in (0.2, 0.5, 0.8):
            with self.server(data) as server:
                server.send("PUT", "sys/unseal", {"key": self.keys[0]})
                started = time.monotonic()
                thread = threading.Thread(target=self.last_key, args=(server,))
                thread.start()
                thread.join(duration * part)
                if not thread.is_alive():
                    duration = time.monotonic() - started
                server.kill()
                thread.join()
        with self.server(data) as server:
            server.unseal(self.keys[:2])
            self.reads(server, "a secret after interrupted conversions")

    def last_key(self, server):
        try:
            server.send("PUT", "sys/unseal", {"key": self.keys[1]})
        except OSError:
            pass  # the server was killed

    def full_disk(self):
        """Without space for the new data, the server does not start, and the old data stays as it is."""
        data = self.volume("full")
        if subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode:
            return print("skipped: a full disk needs root")
        mount = 'mount --bind "$0" /mnt && mount -t tmpfs -o size=2m tmpfs "$0" && cp /mnt/vault.db "$0" && exec "$@"'
        server = self.server(data, prefix=["unshare", "--mount", "sh", "-c", mount, data])
        try:
            with server:
                message = "it started"
        except AssertionError as error:
            message = str(error)
        self.expect("a full disk", "the disk is full" in message, message)
        server.prefix = ()
        with server:
            server.unseal(self.keys[:2])
            self.reads(server, "a secret after there was space again")

    def from_vault(self, vault, storage):
        """A real Vault, this server on its volume, and the way back."""
        data = os.path.join(self.folder, "vault-" + storage)
        os.mkdir(data)
        old = Server(vault, self.folder, data, self.port, storage=storage)
        with old:
            answer = old.send("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})[1]
            key, root = answer["keys"], answer["root_token"]
            old.unseal(key)
            old.send("POST", "sys/mounts/kv", {"type": "kv"}, token=root)
            self.write(old, root, "old")
            if storage == "raft":
                result = migrate(self.binary, os.path.join(self.folder, "refused"), data, key)
                self.expect("the folder of a running Vault is no source", result.returncode == 1 and "stop it first" in result.stderr, result.stderr)
        with self.server(data, storage=storage) as server:
            server.unseal(key)
            answer = server.send("GET", "kv/a", token=root)
            self.expect(f"a secret of a Vault with {storage}", answer[0] == 200 and answer[1]["data"] == {"x": "old"}, answer)
        with old:
            old.unseal(key)
            answer = old.send("GET", "kv/a", token=root)
            self.expect(f"the way back with {storage}", answer[0] == 200, answer)
            self.write(old, root, "newer")
        with self.server(data, storage=storage) as server:
            answer = server.send("PUT", "sys/unseal", {"key": key[0]})
            self.expect("both have changes", answer[0] == 400 and "newer changes" in str(answer[1]), answer)
        for name in ("log", "state", "term"):
            shutil.move(os.path.join(data, name), os.path.join(self.folder, f"{storage}-{name}"))
        with self.server(data, storage=storage) as server:
            server.unseal(key)
            answer = server.send("GET", "kv/a", token=root)
            self.expect("the newer data was converted", answer[1].get("data") == {"x": "newer"}, answer)

    @staticmethod
    def write(server, root, text):
        for _ in range(50):  # a Vault that was just unsealed can refuse requests
            if server.send("POST", "kv/a", {"x": text}, token=root)[0] == 204:
                return
            time.sleep(0.1)

    def three_nodes(self):
        """Only the first node converts. The others join it, and each keeps its old data until the end."""
        with open(os.path.join(HERE, "three-nodes.json")) as file:
            facts = json.load(file)
        key, root = [facts["key"]], facts["root"]
        names, ports = ["a", "b", "c"], [self.port + 2 * number for number in range(3)]
        databases = [os.path.join(self.volume("node-" + name, "three-nodes.db.gz"), "vault.db") for name in names]
        nodes = [
            Server(self.binary, self.folder, os.path.dirname(database), port, name=name, peers=ports)
            for name, port, database in zip(names, ports, databases)]
        with nodes[0] as server, running_vault(ports[1]):
            answer = server.send("PUT", "sys/unseal", {"key": key[0]})
            self.expect("another node of the Vault still runs", answer[0] == 503 and "stop it first" in str(answer[1]), answer)
        with contextlib.ExitStack() as stack:
            for node in nodes:
                stack.enter_context(node)
            status = nodes[1].send("GET", "sys/seal-status")[1]
            self.expect("the second node waits", not status["initialized"] and "a converts it" in str(status), status)
            nodes[0].unseal(key)
            for node in nodes[1:]:
                self.join(node, key)
            for node in nodes:
                answer = node.send("GET", "kv/a", token=root)
                self.expect("a secret on each node", answer[1].get("data") == {"x": "old"}, answer)
            self.expect("each node keeps its old data", all(os.path.exists(path) for path in databases))
            answer = nodes[1].send("DELETE", "sys/migration", token=root)
            self.expect("finishing on all nodes", answer[0] == 204, answer)
            for _ in range(300):
                if not any(os.path.exists(path) for path in databases):
                    break
                time.sleep(0.05)
            self.expect("all nodes delete the old data", not any(os.path.exists(path) for path in databases))

    def join(self, node, key):
        """Unseals a node as soon as it has found the others."""
        for _ in range(200):
            if node.send("PUT", "sys/unseal", {"key": key[0]})[0] == 200 and node.send("GET", "sys/health")[0] in STATUSES:
                return
            time.sleep(0.1)
        with open(node.log) as log:
            raise AssertionError("the node does not join:\n" + log.read()[-2000:])

    def run(self):
        self.stored()
        self.three_nodes()
        self.interrupted()
        self.full_disk()
        vault = real_vault()
        if not vault:
            return print("skipped: there is no program of HashiCorp to compare with")
        for storage in ("raft", "file"):
            self.from_vault(vault, storage)
