"""Runs a transcript with Tests/Conformance/conform.py, and with the ports, databases and log checks of the harness.

conform.py is a copy of the program that recorded the transcripts. It stays unchanged, and is adapted here.
"""

import contextlib
import importlib.util
import os
import re
import signal
import time
from pathlib import Path
from unittest import mock

from harness import postgresql, server_logs
from harness.paths import TRANSCRIPTS
from harness.ports import free_port
from harness.programs import find, recent_openssl, require_root
from harness.slow_clock import SlowClock
from harness.waiting import HANG_LIMIT, eventually

from . import known_differences

BIN = Path(__file__).parent / "bin"
CONTROL_PLANE = "$CONTROL_PLANE_START"
# The programs that a transcript needs, by a text in the command that starts them.
OTHER_SERVERS = {
    CONTROL_PLANE: ("etcd", "kube-apiserver", "kube-controller-manager", "kubectl"),
    "start-rabbitmq": ("/usr/lib/rabbitmq/bin/rabbitmq-server",),
    "start-mariadb": ("mariadbd",),
    "start-mongodb": ("mongod",),
    "start-redis": ("redis-server",),
    "start-directory": ("slapd",),
    "exec slapd": ("slapd",),
}
# The programs in commands and their scripts that a machine may lack.
CLIENTS = re.compile(r"\b(curl|jq|ssh-keygen|xxd) ")
# The resources that own other objects, by the command that installs their definitions.
OWNER_KINDS = {
    "$ESO_OPERATOR": "ExternalSecret ClusterExternalSecret ClusterPushSecret",
    "$VSO_OPERATOR": "VaultStaticSecret VaultDynamicSecret VaultPKISecret",
}
WITH_SLOW_CLOCK = frozenset(
    TRANSCRIPTS / line for line in (TRANSCRIPTS / "slow-clock.txt").read_text().splitlines() if not line.startswith("#")
)

_specification = importlib.util.spec_from_file_location("conform", TRANSCRIPTS / "conform.py")
conform = importlib.util.module_from_spec(_specification)
_specification.loader.exec_module(conform)
_parse = conform.parse


def exchanges(path):
    return [item for kind, item in _parse(path) if kind == "exchange"]


def owner_kinds(path):
    """What tells one kind of control plane from another. None if the transcript needs none."""
    text = path.read_text()
    if CONTROL_PLANE not in text:
        return None
    return " ".join(kinds for command, kinds in OWNER_KINDS.items() if command in text)


def differences(path, binary, start=None, shared=None):
    """Yields each exchange, and a list of what is wrong with its answer.

    `start` replaces `Transcript`. A transcript with a control plane needs `shared`, a `SharedControlPlane`.
    """
    _require_programs(path)
    with shared.use(owner_kinds(path)) if shared else contextlib.nullcontext() as control_plane:
        transcript = (start or Transcript)(path, binary)
        transcript.control_plane = control_plane
        with contextlib.closing(transcript.run()) as answers:
            for exchange, *answer in answers:
                yield exchange, transcript.problems(exchange, *answer)


def _require_programs(path):
    text = path.read_text()
    scripts = [file for file in path.parent.iterdir() if file.suffix in ("", ".sh") and file.is_file()]
    scripts.append(TRANSCRIPTS / "cluster/nodes.sh")
    commands = "\n".join([text, *(file.read_text() for file in scripts if file.name in text)])
    for program in sorted(set(CLIENTS.findall(commands))):
        find(program)
    for command, programs in OTHER_SERVERS.items():
        if command in text:
            for program in programs:
                find(program)
    if "unshare -m" in text:
        require_root("a mount namespace")


def _parse_with_recorded_settings(path):
    """Recorded servers let everybody begin a root token. Coffer does so only if its configuration says so."""
    if path.is_relative_to(TRANSCRIPTS / "own"):
        return _parse(path)
    return [("directive", '@config enable_unauthenticated_access = ["generate-root"]'), *_parse(path)]


class Transcript(conform.Transcript):
    # The folder of the control plane, if the transcript needs one.
    control_plane = None

    def __init__(self, path, binary):
        openssl = recent_openssl()
        self.differing = known_differences.read().get(str(path.relative_to(TRANSCRIPTS)), {})
        with mock.patch.object(Server, "has_slow_clock", path in WITH_SLOW_CLOCK):
            super().__init__(path, binary)
        (self.server.dir / "bin/openssl").symlink_to(openssl)

    def run(self):
        """A `sleep` is on the server's clock."""
        pauses = {}
        for kind, item in self.items:
            if kind == "exchange":
                pauses[item.line], item.sleep = item.sleep, None
        with contextlib.closing(super().run()) as answers:
            for exchange, *answer in answers:
                if pauses[exchange.line]:
                    self.server.clock.sleep(pauses[exchange.line])
                yield exchange, *answer

    def problems(self, exchange, status, headers, output):
        return conform.check_exchange(self.cli, exchange, status, headers, output, self.names)

    def until(self, seconds, exchange):
        """Compares with `problems`, so that the right answer of a namespace ends the wait, too."""
        # With an operator, the limit tells a reaction from the next periodic refresh. A known difference uses it up.
        limit = (
            float(seconds) if self.control_plane or exchange.line in self.differing else max(float(seconds), HANG_LIMIT)
        )
        deadline, pause = time.monotonic() + limit, 0.1
        while True:
            status, headers, output = self.command(exchange)
            if not self.problems(exchange, str(status), headers, output) or time.monotonic() > deadline:
                return status, headers, output
            pause = min(pause * 1.5, 2)
            self.server.clock.sleep(pause)

    def environment(self):
        variables = {**super().environment(), "INJECTOR": f"{self.server.binary} kubernetes injector"}
        if self.control_plane:
            own_commands, _, other_commands = variables["PATH"].partition(":")
            variables |= {
                "PATH": f"{own_commands}:{BIN}:{other_commands}",
                "REAL_KUBECTL": find("kubectl"),
                "CONTROL_PLANE_START": str(BIN / "join-control-plane"),
                "CONTROL_PLANE": str(self.control_plane),
                "VSO_OPERATOR": str(BIN / "vso-operator"),
                "ESO_OPERATOR": str(BIN / "eso-operator"),
            }
        return variables

    def command(self, exchange):
        try:
            return super().command(exchange)
        finally:
            # The next command may overwrite them.
            self.server.inspect_logs_of_commands()


class Server(conform.Server):
    has_slow_clock = False
    clock = time

    def start(self):
        if self.has_slow_clock:
            # Only for the server, and not for the commands, which share its environment.
            variables = {}
            self.clock = SlowClock(self.dir, variables)
            self.command = ["env", *map("=".join, variables.items()), *self.command]
        server_logs.watch(self.dir / "log")
        try:
            super().start()
        except BaseException:
            self.process.kill()
            self.process.wait()
            raise

    def inspect_logs_of_commands(self):
        """Commands that run an agent or a server send its output to a file with `log` in its name."""
        for path in (self.dir / "work").glob("*log*"):
            if path.is_file():
                with contextlib.suppress(FileNotFoundError):
                    server_logs.inspect(path.read_text(errors="replace"), path)

    def close(self):
        self.end()
        self.inspect_logs_of_commands()
        server_logs.release(self.dir / "log")
        super().close()


class Background(conform.Background):
    def __init__(self):
        super().__init__()
        self.logs = set()
        self.other_servers = set()

    def start(self, name, command, *, stdout, **options):
        if any(text in command for text in OTHER_SERVERS):
            self.other_servers.add(name)
        else:
            self.logs.add(stdout.name)
            server_logs.watch(stdout.name)
        with stdout:
            super().start(name, command, stdout=stdout, **options)

    def stop(self, name, sign=signal.SIGTERM):
        """Also waits for the shell's children. They hold the ports and files that the next start needs."""
        if process := self.running.get(name):
            super().stop(name, sign)
            try:
                eventually(lambda: not _has_members(process.pid), f"all processes of {name} end")
            except BaseException:
                os.killpg(process.pid, signal.SIGKILL)
                raise

    def close(self):
        with contextlib.ExitStack() as stack:
            for log in self.logs:
                stack.callback(server_logs.release, log)
            for name in self.running:
                # Nobody reads the data of the other servers again, and their shutdown takes seconds.
                stack.callback(self.stop, name, signal.SIGKILL if name in self.other_servers else signal.SIGTERM)


def _has_members(group):
    """Zombies do not count: in a container, nobody may ever collect them."""
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.getpgid(int(process.name)) != group:
                continue
            # A process looks like a zombie when its first thread has ended. The others may still hold its sockets.
            if len(os.listdir(process / "task")) > 1 or "State:\tZ" not in (process / "status").read_text():
                return True
    return False


class Postgres(conform.Postgres):
    """The harness runs initdb once, and copies the result."""

    def __init__(self):
        self.cluster = postgresql.Cluster()
        self.bin, self.port = Path(self.cluster.bin), self.cluster.port

    def close(self):
        self.cluster.remove()


conform.free_port = free_port
conform.parse = _parse_with_recorded_settings
conform.Server, conform.Background, conform.Postgres = Server, Background, Postgres
