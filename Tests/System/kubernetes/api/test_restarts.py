"""A shared value reaches the workloads of two ExternalSecrets, with a real API server."""

import json
import time

from engines.rotation.owner import Owner
from engines.rotation.test_copies import DEFAULTS, app, change
from harness.speed import speed_limit
from harness.waiting import eventually

from .test_causes import resource
from .test_delivery import ESO, Shop

TARGETS = "coffer.dev/rollout-restart-targets"


def objects(server):
    provider = {"server": server.url, "path": "secret", "auth": {"tokenSecretRef": {"name": "token", "key": "token"}}}
    yield resource("SecretStore", "bao", ESO, provider={"openBao": provider})
    for name, kind, spec in (
        ("pw", "Password", {"passwordSpec": {"length": 17}}),
        ("id", "UUID", {"uuidSpec": {}}),
        ("me", "VaultDynamicSecret", {"vaultDynamicSecretSpec": {"path": "secret/config", "provider": provider}}),
    ):
        generator = resource("ClusterGenerator", name, "generators.external-secrets.io/v1alpha1")
        yield generator | {"spec": {"kind": kind, "generator": spec}}
        source = {"sourceRef": {"generatorRef": {"kind": "ClusterGenerator", "name": name}}}
        yield resource("ExternalSecret", name, ESO, dataFrom=[source])
    for name in "ab":
        pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "a", "image": "none"}]}}
        yield resource("Deployment", name, "apps/v1", replicas=0, selector={"matchLabels": {"app": name}}, template=pod)
        sources = [{"extract": {"key": f"{name}/config"}}]
        secret = resource("ExternalSecret", name, ESO, secretStoreRef={"name": "bao"}, dataFrom=sources)
        secret["metadata"]["annotations"] = {TARGETS: f"Deployment/{name}"}
        yield secret


@speed_limit(5)
def test_one_write_restarts_each_workload_once(binary, api_server, server, tmp_path, limit):
    owner, shop = Owner(server, tmp_path), Shop(binary, api_server, server, None, tmp_path)

    def until(condition, what):
        return eventually(condition, what, every=0.5, tolerate=KeyError)

    def arrives(key):
        until(lambda: [data["KEY"] for name, data in shop.secrets().items() if name in "ab"] == [key] * 2, key)

    def state(name):
        return shop.kubectl("get", "externalsecret", name, "-o=jsonpath={.metadata.annotations}")

    change(owner, "first")
    owner.save("apps.hcl", DEFAULTS + app("a") + app("b"))
    with shop.operator, owner.start("config apply -watch"):
        shop.start_operator()
        api_server.kubectl("create", "namespace", "shop")
        shop.kubectl("create", "secret", "generic", "token", f"--from-literal=token={owner.token}")
        shop.kubectl("create", "-f", "-", input="".join(map(json.dumps, objects(server))))
        arrives("first")
        password = until(lambda: shop.secrets()["pw"]["password"], "there is a password")
        shop.kubectl("annotate", "externalsecret", "pw", f"{TARGETS}=Deployment/a")
        shop.kubectl("delete", "secret", "a")
        arrives("first")
        assert "restart at" not in state("a") and "restarted" not in state("a")
        start = time.monotonic()
        change(owner, "second")
        arrives("second")
        print(f"in both Secrets after {time.monotonic() - start:.1f} s")
        assert limit is None or time.monotonic() - start < limit
        shop.start_operator()
        until(lambda: all("restarted at" in state(name) for name in "ab"), "both are restarted")
        assert [each["metadata"]["generation"] for each in shop.items("deployments")] == [2, 2]
        secrets = shop.secrets()
        assert secrets["pw"]["password"] == password and len(password) == 17
        assert len(secrets["id"]["uuid"]) == 36 and secrets["me"]["max_versions"] == "0"


def test_the_check_finds_a_misplaced_store_and_a_wrong_target(server, tmp_path):
    owner = Owner(server, tmp_path)
    store, *_, secret = objects(server)
    store["metadata"]["namespace"] = "other"
    for target, text in (("Deployment/a", "ClusterSecretStore"), ("Job/a", "KIND/NAME")):
        secret["metadata"]["annotations"][TARGETS] = target
        owner.save("all.yaml", f"{json.dumps(store)}\n---\n{json.dumps(secret)}")
        owner.run("kubernetes check -for-namespace=shop all.yaml", status=2, says=[text])
