"""Namespaces on three nodes: during an upgrade, on standbys, and after a failover."""

import contextlib
import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from harness.client import Client
from harness.subscribers import Lines
from harness.waiting import HANG_LIMIT, eventually
from server.proxies.nodes import await_agreement

from .tenants import await_deletion, create, holder, operator

READER = 'path "kv/*" { capabilities = ["read"] }'


@pytest.fixture(scope="module")
def nodes(module_servers):
    started = module_servers.start_three()
    operator(started[0]).write("sys/audit/file", type="file", options={"file_path": "audit.log"})
    return started


def await_own_read(client, path):
    """Waits until the client's node serves the read itself, as its own audit log shows."""
    log = Path(client.server.folder, "audit.log")
    eventually(
        lambda: client.request("GET", path)["request_id"] in log.read_text(),
        f"the standby serves {path}",
        tolerate=(FileNotFoundError,),
    )


def member(root, name):
    """A token of the tenant whose only rights come from the group `devs`."""
    root.write(f"{name}/sys/policies/acl/dev", policy=READER)
    root.write(f"{name}/auth/token/roles/people", allowed_entity_aliases=["ann"])
    auth = root.request("POST", f"{name}/auth/token/create/people", {"entity_alias": "ann", "policies": ["default"]})[
        "auth"
    ]
    root.write(f"{name}/identity/group/name/devs", member_entity_ids=[auth["entity_id"]], policies=["dev"])
    return auth["client_token"]


def test_a_standby_follows_each_change_of_a_tenant_at_once(nodes):
    root = operator(nodes[0])
    create(root, "a")
    ann = Client(nodes[1], member(root, "a"))
    changes = [
        (403, ("a/sys/policies/acl/dev", {"policy": "# nothing"}), ("a/sys/policies/acl/dev", {"policy": READER})),
        (
            403,
            ("a/identity/group/name/devs", {"policies": ["other"]}),
            ("a/identity/group/name/devs", {"policies": ["dev"]}),
        ),
        (404, ("a/sys/remount", {"from": "kv", "to": "away"}), ("a/sys/remount", {"from": "away", "to": "kv"})),
        (503, ("sys/namespaces/api-lock/lock/a", {}), ("sys/namespaces/api-lock/unlock/a", {})),
    ]
    for status, change, undo in changes * 3:
        await_own_read(ann, "a/kv/x")
        root.request("POST", *change)
        # The second request finds the change applied, and the first may not.
        assert [ann.answer("GET", "a/kv/x").status for _ in range(2)] == [status] * 2, change
        root.request("POST", *undo)
    await_own_read(ann, "a/kv/x")
    root.request("DELETE", "sys/namespaces/a")
    assert ann.answer("GET", "a/kv/x").status in (403, 404)
    await_deletion(root, "a")
    create(root, "a")
    await_own_read(operator(nodes[1]), "a/kv/x")
    ann.is_refused("GET", "a/kv/x")


def test_a_change_while_a_standby_loads_a_namespace_is_not_lost(nodes):
    root = operator(nodes[0])
    for name in map("loaded{}".format, range(10)):
        create(root, name)
        ann = Client(nodes[1], member(root, name))
        with ThreadPoolExecutor() as pool:
            change = pool.submit(root.request, "DELETE", f"{name}/identity/group/name/devs")
            assert ann.answer("GET", f"{name}/kv/x").status in (200, 403)
        change.result()
        ann.is_refused("GET", f"{name}/kv/x")


def test_a_standby_forwards_the_header_and_streams(nodes):
    standby = operator(nodes[2])
    create(standby, "b")
    answer = standby.answer("POST", "kv/y", {"v": "1"}, [("X-Vault-Namespace", "b")])
    assert (answer.status, answer.headers["x-vault-namespace"]) == (204, "b")
    assert standby.read("b/kv/y") == {"v": "1"}
    await_agreement(nodes[2])
    with contextlib.closing(Lines(nodes[2].port, nodes[2].root, timeout=HANG_LIMIT)) as events:
        events.subscribe("kv*", namespace="b/")
        standby.write("b/kv/y", v="2")
        assert json.loads(events.line())["data"]["namespace"] == "b/"
    assert standby.answer("GET", "sys/health", headers=[("X-Vault-Namespace", "nope")]).status == 429


@pytest.mark.timeout(900)
@pytest.mark.parametrize("count", [5, pytest.param(1000, marks=pytest.mark.long)])
def test_a_failover_keeps_everything_and_continues_a_deletion(nodes, count):
    def leader():
        active = (n for n in nodes if n.alive and operator(n).answer("GET", "sys/health").status == 200)
        return next(active, None)

    def contents(server, name):
        paths = ("sys/mounts", "sys/auth", "sys/policies/acl/dev", "identity/group/name/devs")
        return [operator(server).read(f"{name}/{path}") for path in paths], Client(server, tokens[name]).read(
            f"{name}/kv/x"
        )

    old = eventually(leader, "a node leads")
    root = operator(old)
    tokens = {}
    for name in (f"team{number}of{count}" for number in range(count)):
        create(root, name)
        tokens[name] = member(root, name)
    before = {name: contents(old, name) for name in tokens}
    records = root.request("LIST", "sys/namespaces")["data"]
    create(root, "leaving")
    for _ in range(20):
        holder(root, "leaving/")
    root.request("DELETE", "sys/namespaces/leaving")
    old.kill()

    new = eventually(leader, "another node leads")
    await_deletion(operator(new), "leaving")
    assert operator(new).request("LIST", "sys/namespaces")["data"] == records
    assert {name: contents(new, name) for name in tokens} == before
    old.start()
