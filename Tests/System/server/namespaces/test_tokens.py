"""Tokens, cubbyholes, wrapped responses and leases across namespaces."""

import itertools
import json
import subprocess

import pytest

from harness.client import Client
from harness.waiting import HANG_LIMIT, eventually

ALL = '{ capabilities = ["create", "read", "update", "delete", "list", "sudo"] }'
WRAP = [("X-Vault-Wrap-TTL", "1h")]
NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(extra="raw_storage_endpoint = true")
    client = Client(server, server.root)
    prepare(client, "")
    return client


def prepare(root, path):
    root.write(path + "sys/policies/acl/admin", policy='path "*" ' + ALL)
    root.write(path + "auth/token/roles/person", allowed_entity_aliases="*", orphan=True)
    root.write(path + "sys/mounts/ssh", type="ssh")
    root.write(path + "ssh/roles/r", key_type="otp", default_user="a", cidr_list="127.0.0.0/8")


class Tenant:
    def __init__(self, root):
        record = root.write(f"sys/namespaces/t{next(NUMBERS)}")
        self.path, self.id = record["path"], record["id"]
        prepare(root, self.path)
        self.admin = person(root, self.path)


@pytest.fixture
def a(root):
    return Tenant(root)


@pytest.fixture(scope="module")
def b(root):
    return Tenant(root)


def person(root, path):
    return root.login(path + "auth/token/create/person", policies=["admin"], entity_alias="ann", display_name="ann")


def keys(client, path):
    answer = client.answer("LIST", path)
    assert answer.status in (200, 404), answer
    return answer.json["data"]["keys"] if answer.status == 200 else []


def lease(client, path):
    return client.request("POST", path + "ssh/creds/r", {"ip": "127.0.0.1"})


def test_a_token_from_above_passes_on_no_entity_policy_or_root(root, a):
    root.write(a.path + "auth/token/roles/open", disallowed_policies="other")
    root.write(a.path + "auth/token/roles/root", allowed_policies="root")
    for maker, way, type in itertools.product([root, person(root, "")], ["", "/open"], ["service", "batch"]):
        made = maker.login(f"{a.path}auth/token/create{way}", type=type).read("auth/token/lookup-self")
        assert (made["policies"], made["entity_id"], made["namespace_path"]) == (["default"], "", a.path)
        assert made["expire_time"]
    for maker in (root, a.admin):
        for way, fields in [("", {"policies": [" ROOT"]}), ("/root", {}), ("", {"id": "chosen"})]:
            maker.is_refused("POST", f"{a.path}auth/token/create{way}", fields, 400, "root")
    assert a.admin.login(a.path + "auth/token/create").read("auth/token/lookup-self")["entity_id"]


def test_another_suffix_makes_no_token_or_lease_of_another_namespace(root, a, b):
    for path, suffix in [("", ""), (a.path, "." + a.id)]:
        tokens = [root.login(path + "auth/token/create/person", policies=["admin"], type=t) for t in ("", "batch")]
        folder = "auth/token/create/person/"
        leases = [lease(root, path)["lease_id"], folder + keys(root, f"{path}sys/leases/lookup/{folder}")[0]]
        for other in {"", ".root", "." + b.id} - {suffix}:
            for token in tokens:
                Client(root.server, token.token.removesuffix(suffix) + other).is_refused("GET", b.path + "sys/mounts")
            for id in leases:
                forged = {"lease_id": id.removesuffix(suffix) + other}
                root.is_refused("POST", "sys/leases/lookup", forged, 400, "invalid lease")
                root.write("sys/leases/revoke", **forged)
                assert id.endswith(suffix) and root.write("sys/leases/lookup", lease_id=id)["id"] == id


def test_a_revocation_reaches_children_leases_and_cubbyholes_below(root, a):
    parent = person(root, "")
    child = parent.login(a.path + "auth/token/create", policies=["admin"])
    for number, client in enumerate((parent, child)):
        client.write(a.path + "cubbyhole/note", number=number)
        lease(client, a.path)
    assert [client.read(a.path + "cubbyhole/note")["number"] for client in (parent, child)] == [0, 1]
    assert parent.answer("GET", "cubbyhole/note").status == 404
    folder = f"sys/raw/namespaces/{a.id}/logical/{root.read(a.path + 'sys/mounts/cubbyhole')['uuid']}/"
    assert len(keys(root, folder)) == len(keys(root, a.path + "sys/leases/detailed")) == 2
    parent.write("auth/token/revoke-self")
    child.is_refused("GET", "auth/token/lookup-self")
    assert not keys(root, folder)
    eventually(lambda: not keys(root, a.path + "sys/leases/detailed"), "the leases are revoked")


def test_what_an_engine_stores_with_a_lease_is_in_its_namespace(root, a):
    password = lease(a.admin, a.path)["data"]["key"]
    assert root.answer("POST", "ssh/verify", {"otp": password}).status == 400
    assert root.write(a.path + "ssh/verify", otp=password)["role_name"] == "r"


def test_inventories_have_one_namespace_and_hide_holders_from_above(root, a):
    above = person(root, "")
    ids = [lease(client, path)["lease_id"] for client, path in [(a.admin, a.path), (above, a.path), (above, "")]]
    for viewer, name in [(a.admin, ""), (above, "token-ann")]:
        rows = viewer.request("LIST", a.path + "sys/leases/detailed")["data"]["key_info"]
        assert {id: row["holder"] for id, row in rows.items()} == {ids[0]: "token-ann", ids[1]: name}
    assert [keys(above, path + "sys/leases/self") for path in (a.path, "")] == [[ids[1]], [ids[2]]]
    accessor = a.admin.read("auth/token/lookup-self")["accessor"]
    for path in ("auth/token/accessors", "auth/token/accessors?detailed=true"):
        assert keys(root, a.path + path) == [accessor] and accessor not in keys(root, path)


def test_failed_leases_of_descendants_are_listed_on_request(root, a, b):
    id = lease(root, a.path)["lease_id"]
    stored = f"sys/raw/namespaces/{a.id}/sys/lease/id/{id}"
    root.write(stored, value=json.dumps(json.loads(root.read(stored)["value"]) | {"m": "a mount that is gone"}))
    root.is_refused("POST", "sys/leases/revoke", {"lease_id": id}, 400, "failed to revoke")
    root.write("sys/policies/acl/counts", policy='path "sys/leases/count" ' + ALL)
    own, below = "sys/leases/count?type=retrying", "sys/leases/count?type=retrying&include_child_namespaces=true"
    for client, path, counts in [
        (a.admin, a.path + own, {"ssh/": 1}),
        (root, own, {}),
        (root, below, {a.path + "ssh/": 1}),
        (b.admin, b.path + below, {}),
        (root.login("auth/token/create", policies=["counts"]), below, {}),
    ]:
        assert client.read(path)["counts"] == counts, path
    assert [row["lease_id"] for row in root.read(below.replace("/count", ""))["leases"]] == [id]
    a.admin.write(a.path + "sys/leases/revoke-force/ssh")
    assert root.read(below)["lease_count"] == 0


def test_moving_disabling_and_tidying_stay_in_their_namespace(root, a, b):
    others = [lease(root, path)["lease_id"] for path in ("", b.path)]
    lease(root, a.path)
    a.admin.write(a.path + "sys/remount", **{"from": "ssh", "to": "moved/ssh"})
    assert not keys(root, a.path + "sys/leases/detailed")
    kept = lease(root, a.path + "moved/")["lease_id"]
    for path in ("auth/token/tidy", "sys/leases/tidy"):
        assert a.admin.answer("POST", a.path + path).status == 202
    eventually(lambda: root.server.log_tail(50).count("finished tidying") == 2, "tidying ends")
    assert keys(root, a.path + "sys/leases/detailed") == [kept]
    a.admin.request("DELETE", a.path + "sys/mounts/moved/ssh")
    assert not keys(root, a.path + "sys/leases/detailed")
    a.admin.write(a.path + "sys/leases/revoke-prefix/auth/token")
    a.admin.is_refused("GET", "auth/token/lookup-self")
    assert b.admin.read("auth/token/lookup-self")["namespace_path"] == b.path
    assert [root.write("sys/leases/lookup", lease_id=id)["id"] for id in others] == others


def test_a_request_needs_rights_in_the_namespace_of_its_object(root, a):
    id, token = lease(root, a.path)["lease_id"], a.admin.token
    requests = {
        "auth/token/lookup": {"token": token},
        "auth/token/renew": {"token": token},
        "sys/capabilities": {"token": token, "paths": "a"},
        "sys/leases/lookup": {"lease_id": id},
        "sys/revoke/" + id: {"lease_id": "ignored"},
    }
    caller = root.login("auth/token/create", policies=["some"])
    for places, statuses in [([""], [403]), (["", a.path], [200, 204])]:
        rules = [f'path "{place}{top}/*" {ALL}' for place in places for top in ("auth", "sys")]
        root.write("sys/policies/acl/some", policy="\n".join(rules))
        for path, fields in requests.items():
            assert caller.answer("POST", path, fields).status in statuses, path
    wrapped = root.request("POST", a.path + "sys/wrapping/wrap", {"a": "b"}, WRAP)["wrap_info"]["token"]
    root.write("sys/namespaces/api-lock/lock/" + a.path[:-1])
    for path, fields in (requests | {"sys/wrapping/unwrap": {"token": wrapped}}).items():
        root.is_refused("POST", path, fields, 503, a.path)
    assert root.read(a.path + "auth/token/lookup-self")["policies"] == ["root"]


def test_wrapping_tokens_in_jwt_format_and_shares_keep_their_namespace(root, a, b):
    headers = [*WRAP, ("X-Vault-Wrap-Format", "jwt")]
    token = a.admin.request("POST", a.path + "sys/wrapping/wrap", {"a": "b"}, headers)["wrap_info"]["token"]
    b.admin.is_refused("POST", b.path + "sys/wrapping/unwrap", {"token": token})
    b.admin.is_refused("POST", b.path + "sys/wrapping/shares", {"token": token}, 400, "not valid")
    share = a.admin.write(a.path + "sys/wrapping/shares", token=token)["id"]
    assert Client(root.server, token).write(b.path + "sys/wrapping/unwrap") == {"a": "b"}
    assert a.admin.request("LIST", a.path + "sys/wrapping/shares")["data"]["key_info"][share]["state"] == "opened"


def test_a_deletion_leaves_no_token_or_lease(root):
    def stored():
        folders = ["token/id", "token/child", "lease/holder"]
        return {(folder, name) for folder in folders for name in keys(root, "sys/raw/sys/" + folder)}

    before, tenant = stored(), Tenant(root)
    batch = root.login(tenant.path + "auth/token/create-orphan", policies=["admin"], type="batch")
    for client in (tenant.admin, tenant.admin.login(tenant.path + "auth/token/create"), batch):
        lease(client, tenant.path)
        client.request("POST", tenant.path + "sys/wrapping/wrap", {"a": "b"}, WRAP)
    assert stored() - before
    root.request("DELETE", "sys/namespaces/" + tenant.path[:-1])
    eventually(lambda: root.answer("GET", "sys/namespaces/" + tenant.path[:-1]).status == 404, "it is deleted")
    assert not stored() - before and not keys(root, "sys/raw/namespaces/" + tenant.id)
    for path in ("auth/token/lookup-self", "sys/internal/ui/mounts"):
        batch.is_refused("GET", path)


def test_a_login_from_above_cannot_change_the_password_of_its_namesake(root, a):
    for path in ("", a.path):
        root.write(path + "sys/auth/userpass", type="userpass")
        root.write(path + "auth/userpass/users/ann", password="old", token_policies="admin")
    change = {"current_password": "old", "password": "new"}
    root.login("auth/userpass/login/ann", password="old").is_refused(
        "POST", a.path + "auth/userpass/change-password", change, error="a login with this auth method"
    )
    root.login(a.path + "auth/userpass/login/ann", password="old").write(
        a.path + "auth/userpass/change-password", **change
    )


def test_a_leak_revokes_the_readers_in_the_namespace_of_the_secret(root, a, b):
    server, above = root.server, person(root, "")
    root.write("sys/audit/file", type="file", options={"file_path": server.folder + "/audit.log"})
    for tenant in (a, b):
        root.write(tenant.path + "sys/mounts/secret", type="kv-v2")
        root.write(tenant.path + "secret/data/x", data={"a": "b"})
        tenant.admin.read(tenant.path + "secret/data/x")
    above.read(a.path + "secret/data/x")
    environment = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "HOME": server.folder}
    subprocess.run(
        [server.binary, "emergency", "revoke", a.path + "secret/x"], env=environment, check=True, timeout=HANG_LIMIT
    )
    root.request("DELETE", "sys/audit/file")
    assert [one.answer("GET", "auth/token/lookup-self").status for one in (a.admin, above, b.admin)] == [403, 403, 200]


def test_a_standby_follows_tokens_to_their_namespace(root, a, b, module_servers):
    """Comes last, because it adds a node to the shared server."""
    standby = module_servers.start(node="two", joins=root.server)
    holder, other = Client(standby, a.admin.token), Client(standby, b.admin.token)
    eventually(lambda: holder.answer("GET", "auth/token/lookup-self").status == 200, "the standby answers")
    assert holder.read(b.path + "auth/token/lookup-self")["namespace_path"] == a.path
    other.is_refused("POST", b.path + "auth/token/lookup", {"token": holder.token})
    root.write("sys/namespaces/api-lock/lock/" + a.path[:-1])
    holder.is_refused("GET", "auth/token/lookup-self", status=503, error=a.path)
    root.write("sys/namespaces/api-lock/unlock/" + a.path[:-1])
    holder.read("auth/token/lookup-self")
    root.write("auth/token/revoke", token=holder.token)
    holder.is_refused("GET", "auth/token/lookup-self")
