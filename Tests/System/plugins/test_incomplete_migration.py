"""Plugins of a Vault whose migration has dropped the catalog and the data of the leases' responses.

The archive has what `Installation` of test_live_vault.py stores. The tests follow each other.
"""

import time
import types

import pytest

from data.stored.archives import StoppedServer
from harness.waiting import HANG_LIMIT, eventually

from .puppets import Puppet, error_of, has_lease, revoke, root_of

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def moved(site, tmp_path_factory):
    stopped = StoppedServer("9ea345a-plugins", tmp_path_factory.mktemp("plugins"))
    facts, server = stopped.facts, stopped.prepare(site.servers, extra=site.settings, seal="# Unseal keys")
    server.start(wait=False)
    server.await_health(time.monotonic(), HANG_LIMIT, {503})
    root_of(server).request("PUT", "sys/unseal", {"key": facts["unseal_keys"][0]})
    server.await_health(time.monotonic(), HANG_LIMIT, {200})
    puppets = {
        role: Puppet(site, server, "auth" if role == "method" else "secret", name)
        for role, name in facts["mounts"].items()
    }
    return types.SimpleNamespace(server=server, leases=facts["leases"], entity_id=facts["entity_id"], **puppets)


def test_the_mount_waits_for_its_plugin(moved):
    error_of(moved.engine.answer("GET", "entries/a"))


def test_so_does_its_lease(moved):
    error_of(revoke(root_of(moved.server), moved.leases["renewed"]))
    assert has_lease(root_of(moved.server), moved.leases["renewed"])


def test_a_registered_plugin_adopts_the_storage(moved):
    assert moved.engine.register().read("entries/a") == {"value": "of Vault"}


def test_an_auth_method_is_adopted_with_its_entities(moved):
    assert moved.method.register().log_in()["entity_id"] == moved.entity_id


def test_a_revocation_warns(moved):
    answer = revoke(root_of(moved.server), moved.leases["revoked"])
    assert "may not have found the secret" in f"{answer.json} {answer.headers}"


def test_it_has_reached_the_plugin_with_the_path_and_the_internal_data(moved):
    (report,) = moved.engine.calls("revoke", path="credentials/revoked")
    assert report["secret"]["internal_data"] == {"account": "internal to the puppet"}


def test_it_is_a_problem(moved):
    eventually(lambda: "revocation_unconfirmed" in moved.engine.problems(), "the mount has the problem")


def test_disabling_a_mount_without_its_plugin_warns_of_its_leases(moved):
    answer = root_of(moved.server).answer("DELETE", moved.versioned.mount_path)
    assert "were not revoked: 1 in all" in str(answer.headers)
