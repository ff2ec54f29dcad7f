"""This operator goes on with the Secrets, annotations and logins that the one of the latest release has left."""

import contextlib
import json

import pytest

from harness.api_server import APIServer
from harness.releases import LATEST, MARKS, program_of, replace_program
from harness.waiting import eventually

from .test_causes import resource
from .test_delivery import ESO, RESOURCES, Shop

pytestmark = MARKS


def external_secret(server):
    """With the workload `external` as its restart target."""
    provider = {"server": server.url, "path": "secret", "auth": {"tokenSecretRef": {"name": "token", "key": "token"}}}
    yield resource("SecretStore", "server", ESO, provider={"vault": provider})
    labels = {"app": "external"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "a", "image": "none"}]}}
    yield resource("Deployment", "external", "apps/v1", replicas=0, selector={"matchLabels": labels}, template=pod)
    secret = resource(
        "ExternalSecret", "external", ESO, secretStoreRef={"name": "server"}, dataFrom=[{"extract": {"key": "app"}}]
    )
    secret["metadata"]["annotations"] = {"coffer.dev/rollout-restart-targets": "Deployment/external"}
    yield secret


def until(condition, what):
    return eventually(condition, what, every=1, tolerate=KeyError)


def await_key(shop):
    until(lambda: {shop.secrets()[name]["key"] for name in ("config", "external")} == {str(shop.key)}, "it arrives")


def change_and_count_restarts(shop):
    """Only the two workloads with the KV secret restart, once for each of its versions after the first."""
    shop.write()
    await_key(shop)
    wanted = dict.fromkeys(RESOURCES, 0) | dict.fromkeys(("config", "external"), shop.key - 1)
    until(lambda: shop.restarts() == wanted and shop.is_settled(), lambda: f"{shop.restarts()} are {wanted}")


def credentials(shop):
    """Without the static role's `ttl`, which is the time of the last read."""
    secrets = shop.secrets()
    return secrets["login"], secrets["tls"], secrets["once"], secrets["static"]["password"]


@pytest.fixture
def shop(servers, postgresql, tmp_path):
    servers.binary = earlier = program_of(LATEST)
    with contextlib.closing(APIServer()) as cluster:
        made = Shop(earlier, cluster, servers.start(), postgresql, tmp_path)
        made.prepare_server()
        with made.operator:
            made.start_operator()
            made.declare()
            made.kubectl("create", "secret", "generic", "token", f"--from-literal=token={made.server.root}")
            made.kubectl("create", "-f", "-", input="".join(map(json.dumps, external_secret(made.server))))
            await_key(made)
            until(lambda: credentials(made), "all Secrets exist")
            yield made


def test_no_workload_restarts_for_the_upgrade(shop, binary):
    change_and_count_restarts(shop)
    before = credentials(shop)
    replace_program(shop.server, binary)
    change_and_count_restarts(shop)
    shop.binary = binary
    shop.start_operator()
    change_and_count_restarts(shop)
    assert credentials(shop) == before
    login = shop.secrets()["login"]
    assert shop.database.query("select 1", user=login["username"], password=login["password"]) == ["1"]


def test_the_origin_of_a_secret_still_protects_it_after_a_restore(shop, binary):
    snapshot = shop.root.answer("GET", "sys/storage/raft/snapshot").body
    change_and_count_restarts(shop)
    shop.operator.close()
    replace_program(shop.server, binary)
    with contextlib.closing(shop.server.connection()) as connection:
        assert connection.request("POST", "/v1/sys/storage/raft/snapshot", snapshot).status in (200, 204)
    eventually(lambda: shop.root.answer("GET", "secret/data/app").status == 200, "the server is back")
    assert shop.root.read("secret/data/app")["data"] == {"key": "1"}

    shop.binary = binary
    shop.start_operator()
    reasons = "-o=jsonpath={.status.conditions[*].reason}"
    until(lambda: "Held" in shop.kubectl("get", "vss/config", reasons), "the Secret is held")
    assert shop.secrets()["config"]["key"] == "2"
