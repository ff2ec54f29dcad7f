"""Approvals on several nodes, and in the storage."""

from concurrent.futures import ThreadPoolExecutor, as_completed

from harness.client import Client
from harness.program import Silence
from harness.slow_clock import SlowClock
from harness.waiting import eventually

from .team import Person, Team, rule


def test_an_approval_works_once_with_parallel_unwraps_and_a_failover(three_nodes):
    leader, *standbys = three_nodes
    team = Team(leader)
    Person(standbys[0], team.ann.token).ask("GET", "kv/data/db")
    before, during, after = (team.approved("POST", "kv/data/db", {"data": {"a": "b"}}) for _ in range(3))
    root = Client(standbys[0], leader.root)

    def unwrap(node, held):
        try:
            return Client(node, team.ann.token).answer("POST", "sys/wrapping/unwrap", {"token": held["token"]}).status
        except Silence, OSError:
            return None

    def race(nodes, held, meanwhile=lambda: None):
        with ThreadPoolExecutor(20) as pool:
            attempts = [pool.submit(unwrap, nodes[index % len(nodes)], held) for index in range(20)]
            next(as_completed(attempts))
            meanwhile()
        return [attempt.result() for attempt in attempts]

    def writes():
        return root.read("kv/metadata/db")["current_version"] - 1

    assert sorted(race(three_nodes, before)) == [200] + [400] * 19
    assert writes() == 1
    statuses = race(three_nodes, during, leader.kill)
    for node in standbys:
        eventually(lambda node=node: unwrap(node, before) == 400, "another node leads")
    statuses += race(standbys, during)
    # The leader may have died after spending the approval, before or after the write.
    known = writes()
    assert statuses.count(200) <= known - 1 <= 1
    assert sorted(race(standbys, after)) == [200] + [400] * 19
    assert writes() == known + 1


def test_records_end_with_their_token_and_an_invalid_stored_rule_denies(servers):
    server = servers.prepare(extra="raw_storage_endpoint = true")
    clock = SlowClock(server.folder, server.environment)
    server.start()
    team = Team(server)

    def folders():
        return team.root.request("LIST", "sys/raw/sys/approvals")["data"]["keys"]

    used, denied = team.approved(), team.approved()
    team.bob.deny(denied)
    team.root.write("sys/config/control-group", max_ttl="1s")
    team.ann.ask("GET", "kv/data/db")
    assert folders() == ["call/", "config", "denied/", "open/"]
    team.ann.unwrap(used)
    team.root.write("auth/token/revoke-accessor", accessor=denied["accessor"])
    clock.sleep(2)
    eventually(lambda: folders() == ["config"], "the records are removed")

    team.root.write("sys/raw/sys/policy/old", value=rule("kv/*") + rule("kv/data/db", by="ops", approvals=0))
    holder = team.person("ann", "old")
    holder.is_refused("GET", "kv/data/db")
    assert holder.read("kv/metadata/db")["current_version"] == 1
