"""Planned stops let plugins finish, and what is cut off all the same is reported."""

import signal
import time

import pytest

from harness.waiting import eventually

from .databases import PuppetDatabase
from .failover import SlowWork, leader_of, step_down
from .puppets import LateClock, error_of, has_lease, revoke, root_of


def await_refusal(ask, stop):
    """Returns once the stop has begun, and checks that it waits."""
    eventually(lambda: stop.done() or ask().status == 503, "the plugin takes no new request")
    assert not stop.done()


@pytest.mark.xdist_group("plugins.handovers")
class TestHandovers:
    @pytest.fixture(scope="class")
    def nodes(self, site):
        return site.start_three()

    @pytest.fixture(params=["step-down", "shutdown"])
    def hand_over(self, request, nodes, background):
        """Begins the leader's stop, and returns its future."""
        leader = leader_of(nodes)
        yield lambda: background(leader.stop) if request.param == "shutdown" else background(step_down, leader)
        if not leader.alive:
            leader.start()

    @pytest.fixture
    def client(self, nodes):
        """A standby, which passes requests on."""
        leader = leader_of(nodes)
        return next(node for node in nodes if node is not leader)

    def test_an_engine_finishes_its_requests(self, site, client, hand_over, background):
        puppet = site.puppet(client).enable()
        with puppet.hanging("issue"), puppet.hanging("create"):
            issue, write = background(puppet.issue), background(puppet.write, "entries/rotated", value="new")
            puppet.await_call("issue")
            puppet.await_call("create")
            stop = hand_over()
            await_refusal(lambda: puppet.answer("GET", "process"), stop)
            assert "retry-after" in puppet.answer("GET", "process").headers
            puppet.root.write("cubbyhole/a", b="other mounts serve")
        lease, _, _ = issue.result(), write.result(), stop.result()
        puppet.await_service()
        assert has_lease(puppet.root, lease)
        assert (puppet.read("entries/rotated"), puppet.problems()) == ({"value": "new"}, [])

    def test_a_database_plugin_finishes_its_requests(self, site, nodes, client, hand_over, background):
        database, neighbour = PuppetDatabase(site, client).register().connect(), site.puppet(client).enable()
        database.write("static-roles/service", db_name="main", username="service", rotation_period="24h")
        database.reports.clear()
        with database.hanging("create user"), database.hanging("set password"):
            issue, rotation = background(database.new_user), background(database.write, "rotate-role/service")
            database.await_call("create user")
            database.await_call("set password")
            stop = hand_over()
            await_refusal(lambda: neighbour.answer("GET", "process"), stop)
        lease, _, _ = issue.result(), rotation.result(), stop.result()
        leader_of(nodes)
        assert has_lease(database.root, lease)
        assert database.read("static-creds/service")["password"] == database.accounts["service"]
        assert len(database.calls("set password")) == 1

    def test_slow_work_survives_step_downs_and_a_rolling_restart(self, site, nodes):
        SlowWork(site, nodes).check_with(step_downs=2)


def test_a_reload_waits_for_a_running_request(root, puppet, background):
    with puppet.enable().hanging("issue"):
        issue = background(puppet.issue)
        pid = puppet.await_call("issue")["pid"]
        reload = background(root.write, "sys/plugins/reload/backend", plugin=puppet.name)
        # Time is the subject: the request outlasts Coffer's other limits for a stop.
        time.sleep(12)
    reload.result()
    assert (has_lease(root, issue.result()), puppet.pid() != pid) == (True, True)


def test_disabling_and_moving_wait_for_a_running_request(root, site, node, background):
    disabled, moved = site.puppet(node).enable(), site.puppet(node).enable()
    with disabled.hanging("issue"), moved.hanging("issue"):
        for puppet in (disabled, moved):
            background(puppet.answer, "GET", "credentials/slow")
            puppet.await_call("issue")
        disabling = background(root.request, "DELETE", disabled.mount_path)
        moving = background(root.request, "POST", "sys/remount", {"from": moved.path, "to": moved.path + "-moved"})
        # Time is the subject: a built-in engine would have 10 seconds.
        time.sleep(12)
    disabling.result(), moving.result()
    for puppet in (disabled, moved):
        assert puppet.calls("revoke", data={"password": puppet.await_call("issue")["password"]})


@pytest.mark.independent
class TestOneNode:
    @pytest.fixture
    def server(self, own_site):
        server = own_site.prepare()
        server.environment["COFFER_SHUTDOWN_TIMEOUT"] = "2s"
        server.start()
        return server

    def test_a_seal_refuses_all_requests_and_lets_a_running_one_finish(self, own_site, server, background):
        puppet = own_site.puppet(server).enable()
        with puppet.hanging("issue"):
            issue = background(puppet.issue)
            puppet.await_call("issue")
            seal = background(puppet.root.write, "sys/seal")
            await_refusal(lambda: puppet.root.answer("GET", "sys/mounts"), seal)
        lease, _ = issue.result(), seal.result()
        server.stop()
        server.start()
        assert (has_lease(puppet.root, lease), puppet.problems()) == (True, [])

    def test_a_shutdown_waits_for_periodic_work(self, own_site, background):
        server = own_site.prepare()
        clock = LateClock(server)
        server.start()
        puppet = own_site.puppet(server).enable()
        with puppet.hanging("rollback"):
            puppet.await_timed_call("rollback", clock)
            stop = background(server.stop)
            await_refusal(lambda: puppet.answer("GET", "process"), stop)
            assert puppet.calls("cleanup", pid=puppet.calls("rollback")[0]["pid"]) == []
        assert stop.result() == 0

    @pytest.mark.parametrize("end", ["kill", "stop", "seal"])
    def test_a_request_that_is_cut_off_is_a_problem(self, own_site, server, background, end):
        puppet = own_site.puppet(server).enable()
        with puppet.hanging("create"):
            background(puppet.answer, "POST", "entries/rotated", {"value": "new"})
            puppet.await_call("create")
            if end == "seal":
                puppet.root.write("sys/seal")
            if end == "kill":
                server.kill()
            else:
                assert server.stop() == 0
        server.start()
        assert puppet.interruptions() == ["entries/rotated"]

    def test_a_secret_that_comes_after_the_clients_time_is_revoked(self, own_site):
        server = own_site.start(extra='default_max_request_duration = "2s"')
        puppet = own_site.puppet(server)
        eventually(lambda: puppet.try_to_register().status == 204, "the plugin is registered")
        puppet.try_to_mount()
        puppet.await_service()
        with puppet.hanging("issue"):
            assert puppet.answer("GET", "credentials/late").status == 503
            eventually(lambda: puppet.interruptions() == ["credentials/late"], "the request is reported")
        puppet.await_call("revoke", data={"password": puppet.await_call("issue")["password"]})
        eventually(lambda: puppet.interruptions() == [], "the problem ends")


class TestCrashOfAPlugin:
    @pytest.fixture(scope="class")
    def crashed(self, site, node):
        puppet = site.puppet(node).enable()
        for _ in range(2):
            with puppet.ordered("issue", crash=True):
                error_of(puppet.answer("GET", "credentials/ci"))
            puppet.await_service()
        return puppet

    @pytest.fixture
    def problem(self, root, crashed):
        id = f"request_interrupted:{crashed.path}/credentials/ci"
        (found,) = (each for each in root.read("sys/problems")["problems"] if each["id"] == id)
        return found

    def test_one_problem_has_the_requests_and_says_what_to_look_for(self, problem):
        assert "2 of them" in problem["cause"] and "other system" in problem["remedy"]

    def test_the_log_has_the_cause_as_an_error(self, node, crashed):
        assert any("[ERROR]" in line and "the puppet crashes" in line for line in node.log_tail(10000).splitlines())

    def test_a_reload_does_not_end_the_problem(self, root, crashed):
        root.write("sys/plugins/reload/backend", plugin=crashed.name)
        assert crashed.interruptions() == ["credentials/ci"]

    def test_an_operator_ends_it(self, root, crashed, problem):
        root.write("sys/problems/check", id=problem["id"])
        assert crashed.interruptions() == []

    def test_disabling_the_mount_names_the_request(self, root, puppet):
        with puppet.enable().ordered("issue", crash=True):
            error_of(puppet.answer("GET", "credentials/ci"))
        puppet.await_service()
        warning = root.answer("DELETE", puppet.mount_path).headers["x-coffer-warning"]
        assert f"{puppet.path}/credentials/ci was interrupted" in warning

    def test_a_database_plugin_is_reported_too(self, site, node):
        database = PuppetDatabase(site, node).register().connect()
        with database.ordered("create user", fail="refused"):
            error_of(database.try_to_issue())
        assert database.interruptions() == []
        with database.ordered("create user", crash=True):
            error_of(database.try_to_issue())
        assert database.interruptions() == ["creds/app"]

    def test_an_error_that_the_plugin_reports_is_no_problem(self, root, puppet):
        revoke(root, puppet.enable().issue())
        with puppet.ordered("issue", fail="refused"):
            error_of(puppet.answer("GET", "credentials/ci"))
        assert puppet.problems() == []


def test_a_write_that_a_former_leader_refuses_is_a_problem(own_site, background):
    leader, *others = own_site.start_three()
    puppet = own_site.puppet(leader).enable()
    with puppet.hanging("create"):
        write = background(puppet.answer, "POST", "entries/rotated", {"value": "new"})
        puppet.await_call("create")
        leader.process.send_signal(signal.SIGSTOP)
        puppet.root = root_of(leader_of(others))
    leader.process.send_signal(signal.SIGCONT)
    error_of(write.result())
    assert puppet.interruptions() == ["entries/rotated"]
