"""A server whose permission to initialise and seal key are in a real API server, with the documented rights."""

import base64
import re
from pathlib import Path

import pytest

from data.initialization.nodes import (
    SEAL_IN_SECRET,
    administrator,
    await_ready,
    await_warning,
    launch,
    log,
    lose_volume,
    stanza,
    status,
)
from harness.paths import ROOT
from harness.waiting import eventually

PAGE = ROOT / "docs/reference/subjects/seals.md"


def install(api_server, servers, namespace, folder):
    role = re.search(r"```yaml\n(.*?)```", PAGE.read_text(), re.DOTALL).group(1)
    api_server.kubectl("create", "namespace", namespace)
    api_server.kubectl("-n", namespace, "create", "serviceaccount", "coffer")
    api_server.kubectl("-n", namespace, "create", "-f", "-", input=role.replace("coffer-", ""))
    binding = ["rolebinding", "initialize", "--role=initialize", f"--serviceaccount={namespace}:coffer"]
    api_server.kubectl("-n", namespace, "create", *binding)
    kubeconfig = api_server.text("kubeconfig").replace("admin-token", api_server.token("coffer", namespace))
    api_server.write(namespace, kubeconfig.replace("user: admin}", f"user: admin, namespace: {namespace}}}"))
    permission = 'permission "kubernetes" { config_map = "initialized" }'
    node = servers.prepare(seal=SEAL_IN_SECRET, extra=stanza(folder, permission, "generate_seal_key = true"))
    node.environment["KUBECONFIG"] = api_server.path(namespace)
    return node


@pytest.mark.long
def test_from_the_first_start_to_a_restore_in_a_new_namespace(api_server, servers, tmp_path):
    def objects(namespace):
        return api_server.kubectl("-n", namespace, "get", "secrets,configmaps", "-o", "name").split()

    def put_key_back(namespace):
        api_server.kubectl("-n", namespace, "create", "secret", "generic", "seal-key", f"--from-file=key={saved}")

    node = install(api_server, servers, "first", tmp_path / "files")
    launch(node)
    await_ready(node)
    ann = administrator(node)
    ann.write("secret/data/a", data={"b": "c"})
    identity = status(node)["cluster_id"]
    snapshot, saved = tmp_path / "backup.snap", tmp_path / "seal.key"
    snapshot.write_bytes(ann.answer("GET", "sys/storage/raft/snapshot").body)
    saved.write_bytes(
        base64.b64decode(api_server.kubectl("-n", "first", "get", "secret", "seal-key", "-o", "jsonpath={.data.key}"))
    )
    assert saved.read_text() not in log(node)

    # A deleted key is not replaced, and neither is a deleted volume.
    node.stop()
    api_server.kubectl("-n", "first", "delete", "secret", "seal-key")
    launch(node)
    eventually(lambda: "the Secret first/seal-key does not exist" in log(node), "the log names the Secret")
    put_key_back("first")
    await_ready(node)
    api_server.kubectl("-n", "first", "delete", "secret", "seal-key")
    lose_volume(node)
    launch(node)
    await_warning(node, "If all volumes are lost")
    assert "secret/seal-key" not in objects("first")
    node.kill()

    restored = install(api_server, servers, "second", tmp_path / "files")
    put_key_back("second")
    launch(restored)
    await_warning(restored, "from an earlier cluster")
    assert "configmap/initialized" not in objects("second")
    restored.stop()
    assert not Path(restored.store, "initialization").exists()
    launch(restored, flags=[f"-restore={snapshot}"])
    await_ready(restored)
    assert status(restored)["cluster_id"] == identity
    assert administrator(restored).read("secret/data/a")["data"] == {"b": "c"}
    eventually(lambda: "configmap/initialized" in objects("second"), "the permission is spent")
