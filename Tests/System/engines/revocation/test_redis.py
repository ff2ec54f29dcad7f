"""Rotations and revocations outlast a restart of Redis and Valkey, or the server lists a failure."""

import shlex
import subprocess
from pathlib import Path

import pytest

from harness.databases import Redis, Valkey
from harness.programs import find
from harness.waiting import eventually

from ..api import API
from .guide import passage

pytestmark = pytest.mark.independent

UNSAVED = "rotation_failed:cache/config/main/acl"


class WithoutACLFile(Redis):
    """Its users are in its configuration file."""

    SETTINGS = 'bind 127.0.0.1\nsave ""\nuser default off\nuser admin on >admin-pw ~* &* +@all\n'

    def start(self):
        self.file = Path(self.folder, "redis.conf")
        self.file.write_text(self.SETTINGS)
        command = [find(self.program), self.file, "--port", str(self.port)]
        self.process = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL)
        eventually(lambda: self.run("ask", "ping"), "Redis serves", tolerate=subprocess.CalledProcessError)


class Cache(API):
    """The engine has the rights that the guide names."""

    def __init__(self, servers, kind=Redis):
        super().__init__(servers.start())
        self.redis = kind()
        servers.callback(self.redis.remove)
        self.command(passage("redis", r"redis-cli (ACL SETUSER coffer .*?)\n"))
        self.command("ACL SETUSER worker on >first-password +ping")
        if kind is not WithoutACLFile:
            self.command("ACL SAVE")
        self.mount("cache", "coffer", "first-password")

    def mount(self, path, username, password):
        self.write(f"sys/mounts/{path}", type="database")
        login = {"username": username, "password": password, "allowed_roles": "*"}
        self.write(f"{path}/config/main", **self.redis.configuration(), **login)
        self.write(f"{path}/roles/app", db_name="main")

    def command(self, line):
        return self.redis.run("ask", *shlex.split(line))

    def add_static_role(self):
        role = {"db_name": "main", "username": "worker", "rotation_period": "1h"}
        return self.ask("POST", "cache/static-roles/worker", role)

    def lease(self, path="cache"):
        return self.ask("GET", f"{path}/creds/app").json["lease_id"]

    def restart_redis(self):
        self.redis.kill()
        self.redis.start()

    def serves_working_password(self):
        password = self.read("cache/static-creds/worker")["password"]
        command = [self.redis.script("ask"), str(self.redis.port), "worker", password, "ping"]
        return subprocess.run(command, capture_output=True).returncode == 0

    def problems(self):
        return [each["id"] for each in self.read("sys/problems/mounts")["problems"]]


@pytest.mark.parametrize("kind", [Redis, Valkey])
def test_rotations_and_revocations_outlast_a_restart(servers, kind):
    cache = Cache(servers, kind)
    cache.mount("other", "admin", "admin-pw")
    leases = [cache.lease(), cache.lease("other")]
    for change in (
        cache.add_static_role,
        lambda: cache.write("cache/rotate-root/main"),
        lambda: cache.write("cache/rotate-role/worker"),
    ):
        change()
        cache.restart_redis()
        assert cache.serves_working_password()
    for left in (1, 0):
        cache.revoke(leases.pop())
        cache.restart_redis()
        assert len(cache.redis.users()) == left
    assert cache.problems() == []


def test_a_failure_is_listed_until_a_save_works(servers):
    cache = Cache(servers)
    cache.command("ACL SETUSER coffer -acl|save")
    assert "ACL SAVE has failed" in cache.add_static_role().json["warnings"][0]
    assert "ACL SAVE has failed" in cache.ask("POST", "cache/rotate-root/main").headers["x-coffer-warning"]
    cache.server.stop()
    cache.server.start()
    assert (cache.problems(), cache.serves_working_password()) == ([UNSAVED], True)
    cache.command("ACL SETUSER coffer +acl|save")
    eventually(lambda: not cache.problems(), "the save is repeated")
    cache.restart_redis()
    assert cache.serves_working_password()
    cache.lease()


def test_what_a_restart_has_undone_during_a_failure_is_not_forgotten(servers):
    cache = Cache(servers)
    lease = cache.lease()
    cache.add_static_role()
    cache.command("ACL SETUSER coffer -acl|save")
    cache.write("cache/rotate-role/worker")
    cache.revoke(lease)
    assert cache.problems() == [UNSAVED]
    # The saved ACL has the right to save, the revoked user, and the earlier password.
    cache.restart_redis()
    eventually(lambda: cache.problems() == ["credential_refused:cache/worker"], cache.problems)
    assert cache.redis.users() == set()
    cache.write("cache/rotate-role/worker")
    assert (cache.problems(), cache.serves_working_password()) == ([], True)


def test_without_an_acl_file_only_a_rotation_is_a_failure(servers):
    cache = Cache(servers, WithoutACLFile)
    cache.command("ACL SETUSER coffer +@all")
    cache.revoke(cache.lease())
    assert cache.problems() == []
    cache.add_static_role()
    assert (cache.problems(), cache.serves_working_password()) == ([UNSAVED], True)
    assert cache.redis.file.read_text() == WithoutACLFile.SETTINGS
    cache.ask("DELETE", "cache/static-roles/worker")
    eventually(lambda: not cache.problems(), "nothing depends on a save")
