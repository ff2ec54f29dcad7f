"""The namespaces of an OpenBao keep working after a move. README.md says what its data contains."""

import pytest

from harness.client import Client
from harness.ports import free_port
from harness.waiting import eventually

from ..command_line import CommandLine
from .recorded import HERE, facts, volume
from .server import Server, migrate

KNOWN = facts("openbao")
KEYS, ROOT, NAMESPACES = KNOWN["keys"], KNOWN["root"], KNOWN["namespaces"]


@pytest.fixture(scope="module")
def report(binary, module_folder):
    result = migrate(binary, module_folder / "data", HERE / "openbao.snap", KEYS)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def moved(binary, module_folder, report):
    with Server(binary, module_folder, module_folder / "data", free_port()) as server:
        server.unseal(KEYS)
        yield server


def data(server, path, token=ROOT, **fields):
    return server.require("POST" if fields else "GET", path, fields or None, token)["data"]


def assert_tokens_read(server, namespace):
    for kind in ("token", "batch"):
        secret = data(server, f"{namespace}kv/data/app/db", NAMESPACES[namespace][kind])
        assert secret["data"] == {"value": f"new of /{namespace}"}


@pytest.mark.parametrize("namespace", NAMESPACES)
def test_clients_notice_nothing(moved, namespace):
    known = NAMESPACES[namespace]
    assert_tokens_read(moved, namespace)
    assert data(moved, f"{namespace}kv/data/app/db?version=1")["data"] == {"value": f"old of /{namespace}"}
    assert data(moved, f"{namespace}kv/metadata?scan=true", known["token"])["keys"] == ["app/db"]
    assert data(moved, f"{namespace}cubbyhole/note", known["token"]) == {"value": f"/{namespace}"}
    assert (
        data(moved, f"{namespace}auth/token/lookup-accessor", accessor=known["accessor"])["entity_id"]
        == known["entity"]
    )
    assert data(moved, f"{namespace}identity/entity/id/{known['entity']}")["aliases"][0]["name"] == "ann"
    assert data(moved, f"{namespace}sys/leases/lookup", lease_id=known["lease"])["ttl"] > 0
    assert data(moved, f"{namespace}auth/token/roles/ci")["allowed_policies"] == ["app"]
    unwrapped = moved.require("POST", "sys/wrapping/unwrap", {}, known["wrapped"])
    assert unwrapped["data"]["data"] == {"value": f"new of /{namespace}"}
    login = moved.require("POST", f"{namespace}auth/userpass/login/ann", {"password": f"ann of /{namespace}"})
    assert login["auth"]["entity_id"] == known["entity"]


def test_equal_policies_stay_apart_and_a_group_keeps_its_member_from_above(moved):
    reads = {
        (home, target)
        for home, known in NAMESPACES.items()
        for target in NAMESPACES.keys() - {home}
        for kind in ("token", "batch")
        if moved.send("GET", f"{target}kv/data/app/db", token=known[kind])[0] != 403
    }
    assert reads == {("", "shop/")}


def test_a_tenant_keeps_its_record_keys_and_quotas(moved):
    assert data(moved, "shop/sys/namespaces/eu") == NAMESPACES["shop/eu/"]["record"]
    assert data(moved, "shop/transit/decrypt/orders", ciphertext=KNOWN["ciphertext"])["plaintext"] == "b3JkZXI="
    assert data(moved, "shop/pki/issue/web", common_name="web")["issuing_ca"] == KNOWN["authority"]
    assert len(data(moved, "shop/sys/policies/password/short/generate")["password"]) == 9
    assert data(moved, "shop/identity/oidc/key?list=true")["keys"] == ["default", "main"]
    assert data(moved, "sys/quotas/rate-limit/orders")["path"] == "shop/transit/"
    login = moved.require("POST", "shop/auth/approle/login", {"role_id": "web", "secret_id": KNOWN["secret_id"]})
    assert login["auth"]["client_token"].endswith("." + NAMESPACES["shop/"]["record"]["id"])


def test_ssh_keeps_its_default_issuer_and_only_the_roles_that_use_it(moved, report):
    assert data(moved, "shop/ssh/config/ca")["public_key"] == KNOWN["ssh_key"]
    assert data(moved, "shop/ssh/roles?list=true")["keys"] == ["default", "otp"]
    assert "ssh/: the role second was left out" in report


def test_restrictions_stay(moved):
    assert moved.send("POST", "shop/auth/guarded/login/eve", {"password": "right"})[0] == 403
    auth = moved.require("POST", "shop/auth/guarded/login/bob", {"password": "right"})["auth"]
    assert auth["mfa_requirement"] and not auth["client_token"]
    assert '"deny"' in data(moved, "shop/sys/policies/acl/trial")["policy"]


def test_the_report_names_what_tenants_lose(report):
    assert "5  namespaces" in report
    assert "pki/: the CEL role custom was left out" in report
    assert "in the namespace shop/, database/ can call only addresses in namespace_allowed_networks" in report
    assert "cannot use the server's files" in report
    assert "in the namespace shop/, the policy trial was to expire" in report


def test_a_revocation_reaches_children_and_leases_in_other_namespaces(moved):
    known = KNOWN["operator"]

    def statuses():
        lease = moved.send("POST", "shop/sys/leases/lookup", {"lease_id": known["lease"]}, ROOT)
        return moved.send("GET", "shop/kv/data/app/db", token=known["child"])[0], lease[0]

    assert data(moved, "shop/cubbyhole/note", known["token"]) == {"value": "from above"}
    assert statuses() == (200, 200)
    moved.require("POST", "auth/token/revoke", {"token": known["token"]}, ROOT)
    eventually(lambda: statuses() == (403, 400), "the child and the lease end")


def test_a_copy_stops_at_a_locked_namespace_and_works_after_its_old_key(moved, server):
    new, command = Client(server, server.root), CommandLine(server)
    refused = command.run("migrate", "vault", moved.address, SOURCE_TOKEN=ROOT)
    assert refused.returncode == 2 and "the namespace frozen/ cannot be read" in refused.stderr
    assert "kv/" not in new.read("sys/mounts")

    moved.require("POST", "sys/namespaces/api-lock/unlock/frozen", {"unlock_key": KNOWN["unlock_key"]}, ROOT)
    for _ in range(2):
        assert "5 namespaces" in command.output("migrate", "vault", moved.address, SOURCE_TOKEN=ROOT)
    for namespace in NAMESPACES:
        assert new.read(f"{namespace}kv/data/app/db")["data"] == {"value": f"new of /{namespace}"}
    assert new.read("shop/sys/namespaces/eu")["custom_metadata"] == {"team": "eu"}
    assert new.read("shop/identity/group/name/readers")["member_group_ids"] == [
        new.read("identity/group/name/staff")["id"]
    ]
    [entity] = new.read("shop/identity/mfa/login-enforcement/bob")["identity_entity_ids"]
    assert new.read(f"shop/identity/entity/id/{entity}")["aliases"][0]["name"] == "bob"
    assert new.read("sys/quotas/rate-limit/shop")["path"] == "shop/"


def test_a_server_converts_the_volume_in_place(binary, folder):
    with Server(binary, folder, volume(folder / "volume", "openbao.db.gz"), free_port()) as server:
        server.unseal(KEYS)
        assert_tokens_read(server, "shop/eu/")


def test_sealed_namespaces_and_sideways_members_are_all_named(binary, folder):
    result = migrate(binary, folder / "data", HERE / "openbao-refused.snap", KEYS)
    assert result.returncode == 1 and not list(folder.iterdir())
    assert "the namespace shop/safe/ has a seal of its own" in result.stderr
    assert "the group shop/guests has members from lab/" in result.stderr
    assert "the group upward has members from lab/" in result.stderr
    assert "readers" not in result.stderr


def test_restrictions_that_would_end_must_be_dropped_by_name(binary, folder):
    source = HERE / "openbao-restricted.snap"
    names = [
        "identity/mfa/login-enforcement/everybody",
        "lab/auth/userpass/user/ann/token_strictly_bind_ip",
        "shop/pki/role/short/not_after_bound",
        "shop/transit/policy/orders/soft_deleted",
    ]
    result = migrate(binary, folder / "data", source, KEYS)
    assert result.returncode == 1 and all(name in result.stderr for name in names), result.stderr
    assert (
        migrate(binary, folder / "data", source, KEYS, *(f"-drop-restriction={name}" for name in names)).returncode == 0
    )
