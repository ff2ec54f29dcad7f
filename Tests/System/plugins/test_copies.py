"""A copy of a server must not act on other systems through its plugins: drills, opened snapshots and paused servers."""

import contextlib

import pytest

from data.command_line import CommandLine
from data.snapshots.schedules import OPEN, RESUME, Backup, problems
from harness.bucket import Bucket
from harness.waiting import eventually

from .puppets import LateClock, await_end, error_of, revoke, root_of


class TestSnapshots:
    @pytest.fixture(scope="class")
    def puppet(self, site):
        """The mount of a server that has ended. Its snapshot has a revocation that is due."""
        server = site.start()
        puppet = site.puppet(server).enable()
        with puppet.hanging("revoke"):
            revoke(puppet.root, puppet.issue(), sync=False)
            puppet.snapshot = site.save_snapshot(server)
            pid = puppet.await_call("revoke")["pid"]
            server.kill()
            await_end(pid)
        puppet.reports.clear()
        return puppet

    @pytest.fixture(scope="class")
    def drill(self, site, puppet):
        server = site.successor(puppet.root.server)
        server.start(flags=[f"-restore={puppet.snapshot}", "-drill"])
        return root_of(server)

    def test_a_drill_starts_no_plugin(self, puppet, drill):
        error_of(drill.answer("GET", f"{puppet.path}/process"))
        drill.answer("POST", "sys/plugins/reload/backend", {"plugin": puppet.name})
        assert puppet.reports == []

    def test_a_drill_registers_no_plugin(self, puppet, drill):
        error_of(drill.answer("POST", f"{puppet.catalog_path}-new", puppet.entry))
        assert puppet.reports == []

    def test_an_opened_snapshot_starts_no_plugin(self, puppet):
        server = puppet.root.server
        opening = [*OPEN, f"-config={server.folder}/server.hcl", puppet.snapshot]
        done = CommandLine(server).run(*opening, "--", server.binary, "read", f"{puppet.path}/process")
        assert "Error reading" in done.stderr
        assert puppet.reports == []

    def test_a_restored_server_does_what_the_copies_have_not(self, site, puppet):
        site.successor(puppet.root.server).start(flags=[f"-restore={puppet.snapshot}"])
        puppet.await_call("revoke")


@pytest.mark.xdist_group("plugins.paused")
class TestPausedServer:
    """The tests follow each other in time."""

    @pytest.fixture(scope="class")
    def puppet(self, site):
        """A mount of a copy that its original has paused. The original has ended."""
        original, bucket = site.prepare(), site.servers.enter_context(contextlib.closing(Bucket()))
        copy = site.successor(original)
        clock = LateClock(original, copy)
        original.start()
        puppet = site.puppet(original).enable()
        puppet.clock = clock
        puppet.issue(ttl=3600)
        backup = Backup(original, bucket.address)
        copy.root, copy.environment = original.root, copy.environment | backup.variables
        copy.start(flags=["-restore=" + backup.status()["last_snapshot_url"]])
        eventually(lambda: any(key.endswith(".claim") for key in list(bucket.objects)), "the copy claims")
        # A write of the schedule makes a server look at once.
        backup.configure()
        eventually(lambda: problems(copy).get("second_cluster"), "the copy is paused", every=0.2)
        pid = puppet.pid()
        original.kill()
        await_end(pid)
        puppet.reports[:] = [each for each in puppet.reports if each.get("parent") == copy.process.pid]
        puppet.root = root_of(copy)
        return puppet

    def test_it_has_not_started_the_plugin(self, puppet):
        assert puppet.reports == []

    def test_it_starts_the_plugin_for_a_client(self, puppet):
        assert puppet.answer("GET", "process").status == 200

    @pytest.mark.parametrize("path", ["rotate-root", "config/rotate-root", "rotate-role/app"])
    def test_it_lets_the_plugin_change_no_password(self, puppet, path):
        assert puppet.answer("POST", path, {}).status == 409

    def test_it_stops_the_idle_plugin(self, puppet):
        pid = puppet.pid()
        # The lease expires and a rollback is due, while the process could take both.
        puppet.clock.advance(7200)
        await_end(pid)

    def test_it_has_sent_no_rollback(self, puppet):
        assert puppet.calls("rollback") == []

    def test_it_has_not_revoked_the_expired_lease(self, puppet):
        assert puppet.calls("revoke") == []

    def test_it_has_not_started_the_plugin_again(self, puppet):
        assert len(puppet.calls("start")) == 1

    @pytest.mark.parametrize("call", ["revoke", "rollback"])
    def test_it_makes_up_for_both_when_it_is_resumed(self, puppet, call):
        puppet.root.write(RESUME, force=True)
        puppet.await_timed_call(call, puppet.clock)
