"""A plugin folder, the plugins that tests register from it, and the service to which they report."""

import contextlib
import ctypes
import functools
import hashlib
import itertools
import json
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path

from harness.client import Client
from harness.faults import Clock
from harness.http_mock import MockHandler, MockServer
from harness.paths import ROOT
from harness.programs import Missing
from harness.waiting import eventually

CATALOG = "sys/plugins/catalog"
# The SDK's durations are in nanoseconds.
SECOND = 10**9


@functools.cache
def built(name):
    done = subprocess.run([ROOT / "Scripts/test-plugin", name], capture_output=True, text=True)
    if done.returncode == 3:
        raise Missing(done.stderr.strip())
    assert done.returncode == 0, done.stderr
    return Path(done.stdout.strip())


def has_landlock():
    create_ruleset, version = 444, 1
    return ctypes.CDLL(None).syscall(create_ruleset, None, ctypes.c_long(0), version) > 0


def status_of(pid):
    """The state of a process and its parent's ID."""
    try:
        state, parent, *_ = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()
    except FileNotFoundError, ProcessLookupError:
        return "X", 0
    return state, int(parent)


def is_running(pid):
    return status_of(pid)[0] not in "XZ"


def await_end(pid):
    return eventually(lambda: not is_running(pid), "the plugin's process ends")


def root_of(server):
    return Client(server, server.root)


def holder(root, rules):
    """A client whose token has these capabilities, by their paths."""
    policy = "\n".join(f'path "{path}" {{ capabilities = {json.dumps(rule.split())} }}' for path, rule in rules.items())
    name = hashlib.sha256(policy.encode()).hexdigest()
    root.write(f"sys/policies/acl/{name}", policy=policy)
    return root.login("auth/token/create", policies=[name])


def error_of(answer):
    assert answer.status >= 400, answer
    return " ".join(answer.json["errors"])


def has_lease(root, lease):
    return root.answer("POST", "sys/leases/lookup", {"lease_id": lease["lease_id"]}).status == 200


def revoke(root, lease, sync=True):
    return root.answer("POST", "sys/leases/revoke", {"lease_id": lease["lease_id"], "sync": sync})


class LateClock:
    """The wall clock of servers that have not started. It stays behind the true one, because a plugin has that, and
    would refuse a certificate from the future."""

    def __init__(self, *servers):
        self.clocks, self.seconds = [Clock(server) for server in servers], -24 * 3600
        self.advance(0)

    def advance(self, seconds):
        self.seconds += seconds
        for clock in self.clocks:
            clock.shift(self.seconds)


class Handler(MockHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        self.reply(200, json.dumps(self.server.puppets[self.path[1:]].receive(json.loads(self.read_body()))))


class Service(MockServer):
    request_queue_size = 128

    def handle_error(self, *_):
        """Plugins are killed in the middle of their reports."""


class Site:
    """Makes servers that share one plugin folder. `servers` removes everything."""

    def __init__(self, servers):
        built("puppet")
        # pytest's own folders are too deep for the paths of sockets.
        self.top = Path(servers.enter_context(tempfile.TemporaryDirectory(prefix="coffer-plugins-"))).resolve()
        self.top.chmod(0o755)
        self.servers, self.folder, self.temporary = servers, self.top / "plugins", self.top / "tmp"
        self.folder.mkdir(0o755)
        self.temporary.mkdir(0o700)
        self.settings = f'plugin_directory = "{self.folder}"\nplugin_tmpdir = "{self.temporary}"\n'
        if not has_landlock():
            self.settings += "plugin_allow_without_landlock = true\n"
        self.service = servers.enter_context(Service(Handler, puppets={}))
        self.checksum = self.install("puppet")

    def install(self, file, program="puppet", tail=b""):
        """Returns the checksum. A `tail` makes another file that would run as well."""
        new = Path(shutil.copy(built(program), self.top / "new"))
        with new.open("ab") as opened:
            opened.write(tail)
        new.chmod(0o755)
        return hashlib.sha256(new.rename(self.folder / file).read_bytes()).hexdigest()

    def prepare(self, extra="", **options):
        return self.servers.prepare(extra=self.settings + extra, **options)

    def start(self, extra="", **options):
        return self.servers.start(extra=self.settings + extra, **options)

    def start_three(self):
        return self.servers.start_three(extra=self.settings)

    def successor(self, server):
        """An empty server with the same seal, not started yet."""
        copy = self.prepare()
        shutil.copy(Path(server.folder, "seal.key"), copy.folder)
        copy.root = server.root
        return copy

    def save_snapshot(self, server):
        answer, file = root_of(server).answer("GET", "sys/storage/raft/snapshot"), self.top / "saved.snap"
        assert answer.status == 200, answer
        file.write_bytes(answer.body)
        return file

    def puppet(self, server, kind="secret", program=None):
        """Not registered yet. With `program`, it has a file of its own."""
        puppet = Puppet(self, server, kind)
        if program:
            puppet.entry |= {"command": puppet.name, "sha256": self.install(puppet.name, program)}
        return puppet


class Puppet:
    """An entry of the catalog, a mount with the same name, and all that its processes have reported.

    `orders` has, by the name of a call, what the service responds. puppet/service.go lists the fields. `delays` has
    the seconds that it takes for that.
    """

    numbers = itertools.count()

    def __init__(self, site, server, kind, name=None):
        self.site, self.root, self.kind = site, root_of(server), kind
        self.name = name or f"puppet-{next(self.numbers):03}"
        self.path = f"auth/{self.name}" if kind == "auth" else self.name
        self.mount_path = f"sys/{'auth' if kind == 'auth' else 'mounts'}/{self.name}"
        self.catalog_path = f"{CATALOG}/{kind}/{self.name}"
        self.variable = f"PUPPET_SERVICE={site.service.url}/{self.name}"
        self.entry = {"command": "puppet", "sha256": site.checksum, "args": [kind], "env": [self.variable]}
        self.orders, self.reports, self.gates, self.delays = {}, [], {}, {}
        site.service.puppets[self.name] = self

    def receive(self, report):
        gate, orders = self.gates.get(report["call"]), self.orders.get(report["call"], {})
        if report["call"] == "start":
            report["parent"] = status_of(report["pid"])[1]
        self.reports.append(report | {"time": time.monotonic()})
        time.sleep(self.delays.get(report["call"], 0))
        if gate:
            gate.wait()
        return orders

    @contextlib.contextmanager
    def hanging(self, call):
        """The plugin hangs in each such call until the block ends."""
        gate = self.gates[call] = threading.Event()
        try:
            yield
        finally:
            del self.gates[call]
            gate.set()

    @contextlib.contextmanager
    def ordered(self, call, **orders):
        self.orders[call] = orders
        try:
            yield
        finally:
            del self.orders[call]

    def calls(self, call, **facts):
        return [each for each in self.reports[:] if each["call"] == call and facts.items() <= each.items()]

    def await_call(self, call, **facts):
        return eventually(lambda: self.calls(call, **facts), f"the plugin reports {call} {facts}", every=0.01)[-1]

    def await_timed_call(self, call, clock):
        """Advances the clock again and again, because the server may not have planned the call yet."""
        eventually(lambda: self.calls(call) or clock.advance(60), f"the plugin reports {call}", every=0.5)
        return self.calls(call)[-1]

    def try_to_register(self, **fields):
        return self.root.answer("POST", self.catalog_path, self.entry | fields)

    def register(self, **fields):
        self.root.request("POST", self.catalog_path, self.entry | fields)
        return self

    def try_to_mount(self, **fields):
        return self.root.answer("POST", self.mount_path, {"type": self.name} | fields)

    def mount(self, **fields):
        self.root.request("POST", self.mount_path, {"type": self.name} | fields)
        return self

    def enable(self, **fields):
        return self.register().mount(**fields)

    def mount_entry(self):
        return self.root.read(self.mount_path.rpartition("/")[0])[f"{self.name}/"]

    def answer(self, method, path, fields=None, headers=()):
        return self.root.answer(method, f"{self.path}/{path}", fields, headers)

    def read(self, path):
        return self.root.read(f"{self.path}/{path}")

    def write(self, path, /, **fields):
        return self.root.write(f"{self.path}/{path}", **fields)

    def issue(self, name="a", client=None, **fields):
        return (client or self.root).request("POST", f"{self.path}/credentials/{name}", fields)

    def hang_up(self, server, path, call, seconds=0):
        """Reads a path, and hangs up during the call, which then lasts `seconds` more. Returns its report."""
        earlier = len(self.calls(call))
        with self.hanging(call):
            with socket.create_connection(("127.0.0.1", server.port)) as connection:
                head = f"GET /v1/{self.path}/{path} HTTP/1.1\r\nHost: a\r\nX-Vault-Token: {server.root}"
                connection.sendall(f"{head}\r\n\r\n".encode())
                (report,) = eventually(lambda: self.calls(call)[earlier:], f"the plugin reports {call}", every=0.01)
            time.sleep(seconds)
        return report

    def abandon_secret(self, server, seconds=0):
        """Returns the data that the client has not waited for."""
        return {"password": self.hang_up(server, "credentials/left", "issue", seconds)["password"]}

    def try_to_log_in(self, error="", data=None, **auth):
        """Asks for this grant, in the SDK's JSON form."""
        grant = {"lease": 600 * SECOND, "renewable": True, "internal_data": {}, "alias": {"name": "ada"}} | auth
        fields = {"response": {"auth": grant, "data": data}, "error": error}
        return Client(self.root.server).answer("POST", f"{self.path}/login", fields)

    def log_in(self, **auth):
        answer = self.try_to_log_in(**auth)
        assert answer.status == 200, answer
        return answer.json["auth"]

    def pid(self):
        return self.read("process")["pid"]

    def await_service(self):
        return eventually(lambda: self.answer("GET", "process").status == 200, "the mount works")

    def revocations(self, lease):
        return self.calls("revoke", data=lease["data"])

    def await_problem(self):
        eventually(lambda: "plugin_failing" in self.problems(), "the mount has a problem")

    def problems(self):
        """Their kinds."""
        return [each["kind"] for each in self.root.read("sys/problems")["problems"] if self.name in json.dumps(each)]

    def interruptions(self):
        """The paths of the requests that are reported as interrupted."""
        prefix = f"request_interrupted:{self.path}/"
        ids = [each["id"] for each in self.root.read("sys/problems")["problems"]]
        return [each.removeprefix(prefix) for each in ids if each.startswith(prefix)]
