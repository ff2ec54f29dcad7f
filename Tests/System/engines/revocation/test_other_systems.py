"""Opens a session, revokes its user, and uses the session. The engines have the rights that their guides name."""

import json
import runpy
import shlex
import signal
import socket
import struct
import subprocess
import sys

import pytest

from harness import engines
from harness.directory import ROOT
from harness.waiting import HANG_LIMIT, eventually

from ..api import API
from .guide import first_script, passage
from .sessions import Shell

pytestmark = pytest.mark.independent


class Mount(API):
    def __init__(self, servers, name):
        super().__init__(servers.start())
        self.engine, self.closing = engines.ENGINES[name](), servers
        self.system = self.engine.system
        servers.callback(self.system.remove)
        self.engine.enable(self.server)

    def use_account_of_the_guide(self):
        self.write(f"{self.engine.name}/config/lab", username="coffer", password="first-password")

    def user(self):
        issued = self.ask("GET", self.engine.path).json
        return issued["lease_id"], issued["data"]["username"], issued["data"]["password"]

    def connect(self, port):
        return self.closing.enter_context(socket.create_connection(("127.0.0.1", port), HANG_LIMIT))


def test_mariadb_sessions_end_if_the_engine_has_the_rights(servers):
    mount = Mount(servers, "mysql")
    mount.system.run("sql", "drop database if exists shop;" + first_script("mysql"))
    mount.use_account_of_the_guide()

    def session():
        lease, name, password = mount.user()
        options = ["--no-defaults", "-NBn", "--skip-reconnect", "-h127.0.0.1", f"-P{mount.system.port}"]
        shell = servers.enter_context(Shell("mariadb", *options, f"-u{name}", f"-p{password}"))
        assert shell.works()
        return lease, shell

    def revoke(lease, shell):
        response = mount.ask("PUT", "sys/leases/revoke", {"lease_id": lease}, expected=[204])
        return shell.works(), "PROCESS, and CONNECTION_ADMIN" in response.headers.get("x-coffer-warning", "")

    other = session()
    assert revoke(*session()) == (False, False)
    mount.write("mysql/config/lab", keep_sessions=True)
    assert revoke(*other) == (True, False)
    for right in ("CONNECTION ADMIN", "PROCESS"):
        mount.system.run("sql", f"revoke {right} on *.* from coffer@'%'")
        mount.write("mysql/config/lab", keep_sessions=False)
        assert revoke(*session()) == (True, True)
    assert not mount.system.users()

    mount.system.run("sql", "set global read_only = on")
    mount.ask("GET", mount.engine.path, expected=[500])
    eventually(lambda: "but no writes" in str(mount.read("sys/problems/mounts")), "a probe finds the replica")


@pytest.mark.parametrize("name", ["redis", "valkey"])
def test_redis_closes_the_connection(servers, name):
    mount = Mount(servers, name)
    mount.system.run("ask", *shlex.split(passage("redis", r"redis-cli (ACL SETUSER coffer .*?)\n")))
    mount.use_account_of_the_guide()
    lease, user, password = mount.user()
    session = mount.connect(mount.system.port)
    session.sendall(f"AUTH {user} {password}\r\n".encode())
    assert session.recv(99) == b"+OK\r\n"
    mount.revoke(lease)
    assert session.recv(99) == b""


def test_a_renewal_ends_the_lease_of_a_user_that_redis_has_lost(servers):
    mount = Mount(servers, "redis")
    lease, _, _ = mount.user()
    mount.write("sys/leases/renew", lease_id=lease)
    mount.system.process.send_signal(signal.SIGSTOP)
    mount.write("sys/leases/renew", lease_id=lease)
    mount.system.kill()
    mount.write("sys/leases/renew", lease_id=lease)
    mount.system.start()
    refusal = mount.ask("PUT", "sys/leases/renew", {"lease_id": lease}, expected=[400])
    assert "no longer exists" in refusal.json["errors"][0]
    mount.ask("PUT", "sys/leases/lookup", {"lease_id": lease}, expected=[400])


def test_mongodb_refuses_the_next_command(servers, monkeypatch):
    mount = Mount(servers, "mongodb")
    roles = json.loads(passage("mongodb", r'user: "coffer".*?roles: (\[.*?\])'))
    mount.system.run("ask", "admin", json.dumps({"createUser": "coffer", "pwd": "first-password", "roles": roles}))
    mount.use_account_of_the_guide()
    lease, user, password = mount.user()
    monkeypatch.setattr(
        sys, "argv", ["ask", str(mount.system.port), f"{user}@admin", password, "shop", '{"find": "a"}']
    )
    client = runpy.run_path(mount.system.script("ask"))
    with client["connection"]:
        client["run"]({"find": "a"}, "shop")
        mount.revoke(lease)
        with pytest.raises(SystemExit, match="authentication|not authorized"):
            client["run"]({"find": "a"}, "shop")


def test_rabbitmq_closes_the_connection(servers):
    mount = Mount(servers, "rabbitmq")
    lease, user, password = mount.user()
    session = mount.connect(mount.system.port + 1)
    frames = servers.enter_context(session.makefile("rb"))
    # The methods of the class `connection` in AMQP 0-9-1.
    start, start_ok, tune, tune_ok, open_, open_ok, close = 10, 11, 30, 31, 40, 41, 50

    def receive():
        size = struct.unpack("!BHI", frames.read(7))[2]
        return struct.unpack_from("!HH", frames.read(size + 1))[1]

    def send(method, arguments):
        session.sendall(struct.pack("!BHIHH", 1, 0, len(arguments) + 4, 10, method) + arguments + b"\xce")

    session.sendall(b"AMQP\0\0\x09\x01")
    assert receive() == start
    login = f"\0{user}\0{password}".encode()
    send(start_ok, bytes(4) + b"\x05PLAIN" + struct.pack("!I", len(login)) + login + b"\x05en_US")
    assert receive() == tune
    send(tune_ok, struct.pack("!HIH", 1, 131072, 0))
    send(open_, b"\x01/\0\0")
    assert receive() == open_ok
    eventually(lambda: mount.system.get(f"connections/username/{user}"), "RabbitMQ has registered the connection")
    mount.revoke(lease)
    assert receive() == close


def test_an_ldap_connection_stays_bound(servers):
    mount = Mount(servers, "ldap")
    lease, user, password = mount.user()
    login = ["-x", "-H", mount.system.url, "-D", f"cn={user},ou=people,{ROOT}", "-w", password]
    # It searches once for each line of its input.
    command = ["stdbuf", "-oL", "ldapsearch", "-LLL", *login, "-b", ROOT, "-f", "-", "(uid=%s)", "dn"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as session:
        session.stdin.write(b"ann\n")
        assert b"uid=ann" in session.stdout.readline()
        mount.revoke(lease)
        assert b"uid=bo" in session.communicate(b"bo\n", HANG_LIMIT)[0]
    assert subprocess.run(["ldapwhoami", *login], capture_output=True).returncode == 49
