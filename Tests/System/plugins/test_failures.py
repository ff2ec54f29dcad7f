"""Plugins that are missing, changed, hung, crashed or hostile, and servers that end."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import signal
import socket

import pytest

from harness.client import Client
from harness.waiting import eventually

from .puppets import LateClock, await_end, error_of, has_lease, is_running, revoke, root_of


@pytest.fixture(scope="module")
def neighbour(site, node):
    return site.puppet(node).enable()


def assert_unharmed(neighbour):
    """Its process is still the first that has served the mount."""
    neighbour.root.write("cubbyhole/a", b="c")
    setup = neighbour.calls("setup", uuid=neighbour.read("process")["uuid"])
    assert len(setup) == 1 and neighbour.problems() == []


def crash(puppet):
    with puppet.ordered("delete", crash=True):
        return puppet.answer("DELETE", "crash")


class Outage:
    """A server that has started while the programs of some mounts cannot. Each of those has a lease."""

    REASONS = ("missing", "changed", "crashing")

    def __init__(self, site):
        self.site, server = site, site.prepare()
        self.clock = LateClock(server)
        server.start()
        self.root = root_of(server)
        self.neighbour = site.puppet(server).enable()
        self.puppets = {reason: site.puppet(server, program="puppet").enable() for reason in self.REASONS}
        self.leases = {reason: puppet.issue(ttl=3600) for reason, puppet in self.puppets.items()}
        server.stop()
        for puppet in (self.neighbour, *self.puppets.values()):
            puppet.reports.clear()
        (site.folder / self.puppets["missing"].name).unlink()
        site.install(self.puppets["changed"].name, tail=b"changed")
        self.puppets["crashing"].orders["start"] = {"crash": True}
        server.start()

    def end(self):
        del self.puppets["crashing"].orders["start"]
        for reason in ("missing", "changed"):
            self.site.install(self.puppets[reason].name)


@pytest.fixture(scope="module")
def outage(site):
    return Outage(site)


class TestDuringAnOutage:
    def test_other_plugins_start_without_a_request(self, outage):
        outage.neighbour.await_call("initialize")

    @pytest.mark.parametrize(
        ("reason", "text"), [("missing", "No such file"), ("changed", "checksum"), ("crashing", "status 2")]
    )
    def test_the_mount_responds_with_the_reason(self, outage, reason, text):
        outage.root.is_refused("GET", f"{outage.puppets[reason].path}/process", None, 503, text)

    @pytest.mark.parametrize("reason", Outage.REASONS)
    def test_there_is_a_problem(self, outage, reason):
        outage.puppets[reason].await_problem()

    def test_the_changed_file_has_not_run(self, outage):
        assert outage.puppets["changed"].reports == []

    def test_the_pauses_between_starts_grow(self, outage):
        def has_paused():
            times = [start["time"] for start in outage.puppets["crashing"].calls("start")]
            return any(later - earlier > 1 for earlier, later in itertools.pairwise(times))

        eventually(has_paused, "a pause is longer than a second")

    @pytest.mark.parametrize("reason", Outage.REASONS)
    def test_a_lease_waits(self, outage, reason):
        lease = outage.leases[reason]
        assert (revoke(outage.root, lease).status, has_lease(outage.root, lease)) == (503, True)

    def test_other_mounts_are_unharmed(self, outage):
        assert_unharmed(outage.neighbour)


@pytest.mark.parametrize("reason", Outage.REASONS)
class TestAfterAnOutage:
    @pytest.fixture(scope="class")
    def ended(self, outage):
        outage.end()
        return outage

    def test_the_plugin_starts_by_itself(self, ended, reason):
        ended.puppets[reason].await_call("initialize")

    def test_the_mount_can_write(self, ended, reason):
        ended.puppets[reason].await_service()
        ended.puppets[reason].write("entries/a", b="c")

    def test_the_problem_ends(self, ended, reason):
        eventually(lambda: "plugin_failing" not in ended.puppets[reason].problems(), "the problem ends")

    def test_the_lease_is_revoked(self, ended, reason):
        # It has expired then, and the pause after a failed revocation is over.
        ended.clock.advance(7200)
        ended.puppets[reason].await_call("revoke", data=ended.leases[reason]["data"])


@pytest.mark.xdist_group("plugins.hung")
class TestHungProcesses:
    @pytest.fixture(scope="class")
    def hung(self, site):
        """Two mounts by the moment at which they have hung, which both have done at the same time."""
        server = site.start()
        starting, stopped = (site.puppet(server).enable() for _ in range(2))
        server.stop()
        starting.reports.clear()
        with starting.hanging("start"), concurrent.futures.ThreadPoolExecutor() as threads:
            server.start()
            starting.process, stopped.process = starting.await_call("start")["pid"], stopped.pid()
            starting.had_delayed_unsealing = not is_running(starting.process)
            waiting = threads.submit(starting.answer, "GET", "process")
            # Keeps the next process from ending the problem before it is seen.
            with stopped.hanging("start"):
                os.kill(stopped.process, signal.SIGSTOP)
                stopped.response, stopped.kinds = stopped.answer("GET", "process"), stopped.problems()
            starting.response, starting.kinds = waiting.result(), starting.problems()
        return {"start": starting, "request": stopped}

    @pytest.fixture(params=["start", "request"])
    def moment(self, request):
        return request.param

    def test_unsealing_has_not_waited(self, hung):
        assert not hung["start"].had_delayed_unsealing

    def test_the_request_gets_503_with_the_reason(self, hung, moment):
        response, reason = hung[moment].response, {"start": "did not start", "request": "hangs"}[moment]
        assert (response.status, reason in error_of(response)) == (503, True), response

    def test_there_was_a_problem(self, hung, moment):
        assert "plugin_failing" in hung[moment].kinds

    def test_the_process_is_ended(self, hung, moment):
        await_end(hung[moment].process)

    def test_the_mount_recovers(self, hung, moment):
        hung[moment].await_service()


class TestCrashes:
    @pytest.fixture(scope="class")
    def crashed(self, site, node, neighbour):
        puppet = site.puppet(node).enable()
        puppet.write("entries/a", value="kept")
        puppet.response = crash(puppet)
        return puppet

    def test_the_request_gets_503(self, crashed):
        assert crashed.response.status == 503

    def test_the_log_names_the_request(self, node, crashed):
        assert "may have left a credential behind" in node.log_tail(10000)

    def test_the_plugin_comes_back_with_its_data(self, crashed):
        crashed.await_service()
        assert crashed.read("entries/a") == {"value": "kept"}

    def test_the_request_is_not_repeated(self, crashed):
        crashed.await_service()
        assert len(crashed.calls("delete")) == 1

    def test_other_mounts_are_unharmed(self, crashed, neighbour):
        assert_unharmed(neighbour)

    def test_a_crash_is_a_problem(self, puppet):
        with puppet.enable().hanging("start"):
            crash(puppet)
            puppet.await_problem()

    def test_other_requests_of_the_process_get_503(self, puppet, background):
        with puppet.enable().hanging("list"):
            waiting = background(puppet.answer, "LIST", "a")
            puppet.await_call("list")
            crash(puppet)
            assert waiting.result().status == 503

    def test_a_crash_in_a_revocation_keeps_the_lease(self, root, puppet):
        lease = puppet.enable().issue()
        with puppet.ordered("revoke", crash=True):
            assert (revoke(root, lease).status, has_lease(root, lease)) == (503, True)

    def test_a_file_that_was_overwritten_in_place_does_not_run(self, site, node):
        puppet = site.puppet(node, program="puppet").enable()
        file = site.folder / puppet.name
        # A running program cannot be opened for writing, so its successor must be kept from starting.
        file.chmod(0o644)
        os.kill(puppet.pid(), signal.SIGKILL)
        with eventually(lambda: file.open("ab"), "the file is not in use", tolerate=OSError) as opened:
            opened.write(b"changed")
        puppet.reports.clear()
        file.chmod(0o755)
        eventually(lambda: "checksum" in error_of(puppet.answer("GET", "process")), "the mount names the reason")
        assert puppet.reports == []


class TestHangs:
    def test_a_hung_request_delays_no_other(self, puppet, neighbour, background):
        with puppet.enable().hanging("list"):
            background(puppet.answer, "LIST", "a")
            puppet.await_call("list")
            puppet.write("entries/a", b="c")
            assert_unharmed(neighbour)

    @pytest.mark.parametrize(("call", "method"), [("read", "GET"), ("exists", "POST")])
    def test_many_hung_requests_delay_no_other_mount(self, node, puppet, neighbour, call, method):
        request = f"{method} /v1/{puppet.enable().path}/a HTTP/1.1\r\nHost: a\r\nX-Vault-Token: {node.root}\r\n\r\n"
        with contextlib.ExitStack() as stack:
            stack.enter_context(puppet.hanging(call))
            for _ in range(100):
                stack.enter_context(socket.create_connection(("127.0.0.1", node.port))).sendall(request.encode())
            eventually(lambda: len(puppet.calls(call)) >= 8, "the requests arrive")
            assert_unharmed(neighbour)

    def test_a_hung_revocation_delays_no_other_mount(self, root, puppet, neighbour):
        with puppet.enable().hanging("revoke"):
            revoke(root, puppet.issue(), sync=False)
            puppet.await_call("revoke")
            lease = neighbour.issue()
            revoke(root, lease, sync=False)
            neighbour.await_call("revoke", data=lease["data"])

    def test_many_mounts_with_hung_revocations_delay_no_other(self, root, puppet, neighbour):
        puppet.register()
        with puppet.hanging("revoke"):
            for number in range(10):
                root.write(f"sys/mounts/hung-{number}", type=puppet.name)
                for _ in range(5):
                    revoke(root, root.request("GET", f"hung-{number}/credentials/a"), sync=False)
            neighbour.await_call("revoke", data=neighbour.issue(ttl=1)["data"])
            # None of the hung calls has had to end for that.
            assert "hung-" not in json.dumps(root.read("sys/leases?type=retrying"))

    def test_a_plugin_that_hangs_in_its_cleanup_is_killed(self, root, puppet):
        pid = puppet.enable().pid()
        with puppet.hanging("cleanup"):
            root.request("DELETE", puppet.mount_path)
            await_end(pid)


class TestMisbehaviour:
    @pytest.mark.parametrize(
        "patterns",
        [["a+/b"], ["+b/c"], ["a*b"], ["**", "+*"], ["", "/", "//"], ["{a}/{a}", "{", "{a...}/b", "{a:b}"], ["\0\n"]],
        ids=repr,
    )
    def test_bad_patterns_harm_only_the_mount(self, node, puppet, neighbour, patterns):
        puppet.orders["setup"] = {"public": patterns, "sudo": patterns}
        puppet.try_to_register()
        puppet.try_to_mount()
        Client(node).answer("GET", f"{puppet.path}/a/b")
        assert_unharmed(neighbour)

    def test_many_patterns_harm_only_the_mount(self, node, puppet, neighbour):
        puppet.register().orders["setup"] = {"public": [f"+/{number}/*" for number in range(20_000)]}
        puppet.try_to_mount()
        Client(node).answer("GET", f"{puppet.path}/a/b")
        assert_unharmed(neighbour)

    @pytest.mark.parametrize("path", ["cubbyhole/a", "sys/mounts"])
    def test_no_pattern_opens_another_mount(self, node, puppet, neighbour, path):
        puppet.orders["setup"] = {"public": ["*", f"../{path}", f"/{path}"]}
        puppet.register().try_to_mount()
        Client(node).is_refused("GET", path)

    def test_an_oversized_response_harms_only_the_mount(self, puppet, neighbour):
        assert puppet.enable().answer("POST", "large", {"bytes": 64 << 20}).status >= 500
        assert_unharmed(neighbour)
        puppet.await_service()

    @pytest.mark.parametrize("megabytes", [20, 64])
    def test_an_oversized_entry_harms_only_the_mount(self, puppet, neighbour, megabytes):
        error_of(puppet.enable().answer("POST", "storage", {"put": "large", "zeros": megabytes << 20}))
        assert_unharmed(neighbour)
        puppet.await_service()

    @pytest.mark.parametrize("status", [-1, 0, 100, 99999, "text"])
    def test_a_raw_response_with_a_wrong_status_is_an_error(self, neighbour, status):
        data = {"http_status_code": status, "http_content_type": "a/b", "http_raw_body": "a"}
        assert neighbour.answer("POST", "respond", {"response": {"data": data}}).status >= 500

    @pytest.mark.parametrize("nanoseconds", [-(2**62), 2**62])
    def test_extreme_lifetimes_harm_only_the_request(self, neighbour, nanoseconds):
        secret = {"lease": nanoseconds, "max_ttl": nanoseconds, "internal_data": {}}
        neighbour.answer("POST", "respond", {"response": {"secret": secret, "wrap_info": {"ttl": nanoseconds}}})
        assert_unharmed(neighbour)

    def test_a_flood_of_output_blocks_nothing(self, puppet):
        assert puppet.enable().answer("POST", "flood").status == 204

    def test_plain_output_is_only_for_debugging(self, node, puppet):
        pid = puppet.enable().pid()
        puppet.write("flood")
        puppet.root.request("DELETE", puppet.mount_path)
        await_end(pid)
        assert "~~~~" not in node.log_tail(10000)

    @pytest.mark.parametrize(
        "line",
        ["hello\n", "1|4|unix|/a|grpc|\n", "1|5|unix|{top}/a|grpc|AAAA\n", "1|5|unix|\0|grpc|?\n", "x" * 100_000],
        ids=["text", "protocol 4", "socket elsewhere", "no certificate", "no end"],
    )
    def test_a_wrong_handshake_harms_only_the_mount(self, site, puppet, neighbour, line):
        puppet.register().orders["start"] = {"print": line.format(top=site.top)}
        error_of(puppet.try_to_mount())
        assert_unharmed(neighbour)

    @pytest.mark.parametrize("call", ["setup", "initialize"])
    def test_a_plugin_that_refuses_to_start_is_not_mounted(self, root, puppet, call):
        puppet.register().orders[call] = {"fail": "the licence has expired"}
        assert "the licence has expired" in error_of(puppet.try_to_mount())
        assert f"{puppet.path}/" not in root.read("sys/mounts")

    def test_a_failed_start_leaves_no_process(self, puppet):
        puppet.register().orders["setup"] = {"fail": "no"}
        puppet.try_to_mount()
        for start in puppet.calls("start"):
            await_end(start["pid"])


@pytest.mark.independent
class TestEndOfTheServer:
    @pytest.mark.parametrize("end", ["seal", "stop", "kill"])
    def test_no_plugin_remains(self, own_site, end):
        server = own_site.start()
        pids = [own_site.puppet(server, kind).enable().pid() for kind in ("secret", "auth")]
        if end == "seal":
            root_of(server).write("sys/seal")
        else:
            getattr(server, end)()
        for pid in pids:
            await_end(pid)

    def test_no_private_folder_remains(self, own_site):
        server = own_site.start()
        own_site.puppet(server).enable()
        server.stop()
        assert list(own_site.temporary.iterdir()) == []

    def test_a_restore_replaces_the_process(self, own_site):
        server = own_site.start()
        puppet = own_site.puppet(server).enable()
        before = puppet.pid()
        puppet.root.request("POST", "sys/storage/raft/snapshot", own_site.save_snapshot(server).read_bytes())
        await_end(before)
        puppet.await_service()

    def test_a_path_without_a_token_works_as_the_first_request(self, own_site):
        server = own_site.start()
        method = own_site.puppet(server, "auth").enable()
        server.kill()
        server.start()
        assert method.try_to_log_in().status == 200
