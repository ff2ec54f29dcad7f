"""Plugins on three nodes."""

import pytest

from harness.client import Client
from harness.waiting import eventually

from .failover import Load, leader_of
from .puppets import await_end, is_running, root_of, status_of


@pytest.fixture(scope="module")
def nodes(site):
    return site.start_three()


@pytest.fixture(scope="module")
def engine(site, nodes):
    puppet = site.puppet(standby_of(nodes))
    puppet.orders["setup"] = {"public": ["public/*"], "sudo": ["guarded/*"]}
    return puppet.enable()


def standby_of(nodes):
    leader = leader_of(nodes)
    return next(node for node in nodes if node is not leader)


def parents(puppet):
    """Of its processes that run."""
    return [each["parent"] for each in puppet.calls("start") if is_running(each["pid"])]


@pytest.mark.parametrize("method", ["GET", "LIST", "POST", "DELETE"])
def test_a_standby_forwards_a_request(nodes, engine, method):
    pid = root_of(standby_of(nodes)).request(method, f"{engine.path}/a")["data"]["pid"]
    assert status_of(pid)[1] == leader_of(nodes).process.pid


@pytest.mark.parametrize(("path", "status"), [("public/a", 200), ("private", 403)])
def test_a_standby_forwards_a_request_without_a_token(nodes, engine, path, status):
    assert Client(standby_of(nodes)).answer("GET", f"{engine.path}/{path}").status == status


def test_a_standby_forwards_a_login(site, nodes):
    assert site.puppet(standby_of(nodes), "auth").enable().try_to_log_in().status == 200


def test_a_secret_is_revoked_if_the_client_of_a_standby_has_hung_up(nodes, engine):
    """A standby looks at its client twice a second. Nothing shows when it has, so a busy one gets further secrets."""
    abandoned = []

    def has_revoked_one():
        abandoned.append(engine.abandon_secret(standby_of(nodes), seconds=1))
        engine.pid()
        return any(engine.calls("revoke", data=data) for data in abandoned)

    eventually(has_revoked_one, "an abandoned secret is revoked")


def test_only_the_leader_has_started_the_plugin(nodes, engine):
    assert {each["parent"] for each in engine.calls("start")} == {leader_of(nodes).process.pid}


def test_a_step_down_moves_the_process_to_the_next_leader(nodes, engine):
    former, pid = leader_of(nodes), engine.pid()
    root_of(former).write("sys/step-down")
    await_end(pid)
    eventually(lambda: parents(engine) == [leader_of(nodes).process.pid], "only the leader runs the plugin")


class TestFailover:
    @pytest.fixture(scope="class")
    def load(self, nodes, engine):
        with Load(nodes, engine) as load:
            load.await_leases(20)
            leader_of(nodes).kill()
            load.await_leases(20)
        return load

    def test_no_lease_is_lost(self, load):
        assert load.lost_leases() == []

    def test_each_secret_can_be_revoked(self, load):
        assert load.secrets_left_by_revoking_all() == set()
