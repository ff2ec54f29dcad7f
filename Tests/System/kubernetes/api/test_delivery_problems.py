"""What stops the delivery of secrets reaches the server's list of problems."""

import json

import pytest

from harness.client import Client
from harness.faults import Clock
from harness.waiting import eventually
from server.problems.site import Receiver

from ..processes import Background, await_operator
from .test_causes import resource

FAILING = "delivery_failing:shop/VaultStaticSecret/database"


@pytest.mark.long
@pytest.mark.timeout(600)
def test_a_resource_that_was_ready_and_an_operator_that_is_gone_are_told(binary, api_server, servers):
    receiver = servers.enter_context(Receiver())
    server = servers.prepare(extra=receiver.stanza())
    server.environment["COFFER_STATUS_KUBECONFIG"] = api_server.path("kubeconfig")
    clock = Clock(server)
    server.start()
    root = Client(server, server.root)
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/database", data={"password": "pa55"})
    root.write("sys/policies/acl/app", policy='path "secret/data/*" { capabilities = ["read"] }')
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/app", token_policies="app")
    secret_id = root.write("auth/approle/role/app/secret-id")["secret_id"]
    api_server.kubectl("create", "namespace", "shop")
    api_server.kubectl("-n", "shop", "create", "secret", "generic", "approle", f"--from-literal=id={secret_id}")
    approle = {"roleId": root.read("auth/approle/role/app/role-id")["role_id"], "secretRef": "approle"}
    spec = {"vaultAuthRef": "app", "type": "kv-v2", "mount": "secret", "refreshAfter": "2s"}
    objects = [
        resource("VaultConnection", "server", address=server.url),
        resource("VaultAuth", "app", vaultConnectionRef="server", method="appRole", mount="approle", appRole=approle),
        *(
            resource("VaultStaticSecret", name, path=name, destination={"name": name, "create": True}, **spec)
            for name in ("database", "never-ready")
        ),
    ]
    variables = {**api_server.environment, "OPERATOR_NAMESPACE": "operator"}
    with Background([binary, "kubernetes", "operator", "-install-crds"], variables) as operator:
        await_operator(api_server, "operator")
        api_server.kubectl("-n", "shop", "create", "-f", "-", input="".join(map(json.dumps, objects)))
        eventually(lambda: "database" in api_server.kubectl("-n", "shop", "get", "secrets"), "it is delivered")
        root.request("DELETE", "secret/metadata/database")
        eventually(lambda: receiver.events(FAILING) == ["begin"], lambda: receiver.messages)
        assert [each["id"] for each in root.read("sys/problems")["problems"]] == [FAILING]
        root.write("sys/problems/accept", id=FAILING, ttl="1d", reason="the shop is closed")
        receiver.await_heartbeat()
        root.write("secret/data/database", data={"password": "pa55"})
        eventually(lambda: receiver.events(FAILING) == ["begin", "end"], "it is ready again")
        operator.process.kill()
    clock.shift(60)
    eventually(lambda: receiver.events("operator_silent:operator") == ["begin"], lambda: receiver.messages)
