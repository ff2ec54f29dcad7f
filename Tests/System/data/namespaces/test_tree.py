"""Names, limits and locks of namespaces, and the routes that only the root has."""

import contextlib
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.ports import free_port
from harness.program import Connection
from harness.subscribers import Lines

from .tenants import await_deletion, create, holder, operator

ROOT_ONLY = "operation only available in root namespace"
# A route for tenants must tell nothing about the server or other tenants. Review it before you add it here.
FOR_TENANTS = re.compile(
    r"/sys/(mounts|auth|remount|policy|policies|leases|renew|revoke|wrapping|capabilities|namespaces|tools|events"
    r"|locked-users|mfa/validate|internal/ui|internal/specs|kubernetes/check|control-group|config/control-group"
    r"|internal/find-values|config/(owners|missing-values)|access|data-state|held-secrets|unused|problems/(check|mounts))\b"
)


@pytest.fixture(scope="module")
def root(module_servers):
    root = operator(module_servers.start(extra="max_namespace_depth = 3\nmax_namespace_mounts = 7"))
    create(root, "team")
    return root


def test_tenants_have_only_the_reviewed_routes_of_sys(root):
    everything = root.request("GET", "sys/internal/specs/openapi")["paths"]
    offered = root.request("GET", "team/sys/internal/specs/openapi")["paths"]
    assert [path for path in offered if path.startswith("/sys/") and not FOR_TENANTS.match(path)] == []
    hidden = [path for path in everything if path.startswith("/sys/") and path not in offered]
    assert "/sys/plugins/catalog/{type}/{name}" in hidden
    for path in [*hidden, "/sys/raw/core"]:
        for method in ("GET", "POST", "DELETE"):
            root.is_refused(method, "team" + re.sub(r"\{.*?\}", "x", path).rstrip("/"), status=400, error=ROOT_ONLY)
    overview = root.request("GET", "team/sys/?help=1")["help"]
    assert "remount" in overview and "rekey" not in overview


@pytest.mark.parametrize("name", ["root", "sys", "api-lock", "%2e%2e", "a%2fb", "a%C2%A0b", "%7Ba%7D", "x" * 129])
def test_invalid_names_fail_on_every_method(root, name):
    headers = [("Content-Type", "application/merge-patch+json")]
    for method in ("GET", "POST", "PATCH", "DELETE"):
        answer = root.answer(method, f"team/sys/namespaces/{name}", {}, headers)
        assert answer.status == 400 and "name of a namespace" in str(answer.json), f"{method}: {answer}"


def test_names_are_bytes(root):
    names = ["%C3%B6", "o%CC%88", "%CC%88o"]
    assert len({create(root, name) for name in names}) == 3
    assert [root.read(f"{name}/kv/x")["owner"] for name in names] == names


def test_two_different_headers_are_refused(root):
    headers = [("X-Vault-Namespace", "team"), ("X-Vault-Namespace", "root")]
    assert root.answer("GET", "kv/x", headers=headers).status == 400


def test_built_in_types_cannot_be_mounted(root):
    root.is_refused("POST", "team/sys/mounts/more", {"type": "ns_system"}, 400, "not found")
    root.is_refused("POST", "team/sys/auth/more", {"type": "ns_token"}, 400, "not found")


def test_only_one_of_namespace_mount_and_move_gets_a_name(root):
    for number in range(10):
        root.write(f"sys/mounts/from{number}", type="kv")
        rivals = [
            (f"sys/namespaces/race{number}", {}),
            (f"sys/mounts/race{number}/kv", {"type": "kv"}),
            ("sys/remount", {"from": f"from{number}", "to": f"race{number}"}),
        ]
        with ThreadPoolExecutor() as pool:
            answers = pool.map(lambda rival: root.answer("POST", *rival), rivals[number % 3 :] + rivals[: number % 3])
        assert sorted(answer.status // 100 for answer in answers) == [2, 4, 4]


def test_a_name_stays_taken_after_a_restart_and_is_free_after_deletion(root):
    root.write("sys/namespaces/taken")
    root.write("team/sys/namespaces/taken")
    root.server.kill()
    root.server.start()
    for prefix in ("", "team/"):
        root.is_refused("POST", f"{prefix}sys/mounts/taken", {"type": "kv"}, 400, "in use by the namespace")
    root.request("DELETE", "sys/namespaces/taken")
    await_deletion(root, "taken")
    root.write("sys/mounts/taken", type="kv")


def test_limits_of_depth_mounts_and_metadata(root):
    for prefix in ("", "deep/", "deep/deep/"):
        root.write(f"{prefix}sys/namespaces/deep")
    root.is_refused("POST", "deep/deep/deep/sys/namespaces/deep", status=400, error="max_namespace_depth")
    for name in "abc":
        root.write(f"deep/sys/mounts/{name}", type="kv")
    root.is_refused("POST", "deep/sys/auth/d", {"type": "userpass"}, 400, "max_namespace_mounts")
    root.is_refused("POST", "sys/namespaces/deep", {"custom_metadata": {"a": "x" * 20000}}, 400, "at most")


def test_the_limit_of_namespaces_and_the_header_after_the_last_one(servers):
    root = operator(servers.start(extra="max_namespaces = 1"))
    root.write("sys/namespaces/a")
    root.is_refused("POST", "a/sys/namespaces/b", status=400, error="max_namespaces")
    root.request("DELETE", "sys/namespaces/a")
    await_deletion(root, "a")
    root.server.kill()
    root.server.start()
    assert root.answer("GET", "sys/mounts", headers=[("X-Vault-Namespace", "a")]).status == 404
    root.write("sys/namespaces/b")


def test_a_scan_has_pages_and_respects_a_deny(root):
    for prefix, name in (("", "top"), ("top/", "a"), ("top/", "b"), ("top/a/", "x"), ("top/b/", "y")):
        root.write(f"{prefix}sys/namespaces/{name}")
    assert root.request("SCAN", "top/sys/namespaces?after=a/&limit=2")["data"]["keys"] == ["a/x/", "b/"]
    rules = 'path "sys/namespaces/*" { capabilities = ["scan"] }\npath "a/*" { capabilities = ["deny"] }'
    assert holder(root, "top/", rules).request("SCAN", "top/sys/namespaces")["data"]["keys"] == ["a/", "b/"]
    rules += '\npath "+/sys/namespaces/*" { capabilities = ["scan"] }'
    assert holder(root, "top/", rules).request("SCAN", "top/sys/namespaces")["data"]["keys"] == ["a/", "b/", "b/y/"]


def test_the_warning_names_only_policies_that_the_caller_may_read(root):
    root.write("sys/policies/acl/above", policy='path "team/*" { capabilities = ["read"] }')
    root.write("team/sys/policies/acl/wide", policy='path "+/kv/*" { capabilities = ["read"] }')
    (warning,) = root.request("POST", "team/sys/namespaces/one")["warnings"]
    assert warning.endswith('"wide", "above" of the root')
    creator = holder(root, "team/", 'path "sys/namespaces/*" { capabilities = ["update"] }')
    (warning,) = creator.request("POST", "team/sys/namespaces/two")["warnings"]
    assert warning.endswith(": 1 not named here")


def test_the_picker_follows_policies_and_groups(root):
    for prefix, name in (("", "by-policy"), ("", "by-group"), ("by-group/", "inner")):
        root.write(f"{prefix}sys/namespaces/{name}")
    root.write("sys/policies/acl/picker", policy='path "by-policy/kv/*" { capabilities = ["read"] }')
    root.write("auth/token/roles/people", allowed_entity_aliases=["ann"])
    ann = root.login("auth/token/create/people", entity_alias="ann", policies=["picker"])
    entity = ann.read("auth/token/lookup-self")["entity_id"]
    root.write("by-group/inner/identity/group", name="devs", member_entity_ids=[entity], policies=["dev"])
    assert ann.read("sys/internal/ui/namespaces")["keys"] == ["by-group/", "by-policy/"]
    ann.is_refused("GET", "sys/internal/ui/mounts/team/kv/x", error="preflight")


class TenantLines(Lines):
    def subscribe_in(self, name):
        self.open()
        request = f"GET /v1/{name}/sys/events/subscribe/* HTTP/1.0\r\nX-Vault-Token: {self.token}\r\n\r\n"
        self.socket.sendall(request.encode())
        assert b" 200 " in self.line()


def test_a_lock_stops_tokens_everywhere_and_ends_streams(root):
    create(root, "frozen")
    tenant = holder(root, "frozen/")
    with contextlib.closing(TenantLines(root.server.port, tenant.token)) as stream:
        stream.subscribe_in("frozen")
        key = root.write("sys/namespaces/api-lock/lock/frozen")["unlock_key"]
        assert b"locked" in stream.buffer + stream.socket.makefile("rb").read()
    for path in ("sys/internal/ui/mounts", "team/sys/internal/ui/namespaces", "auth/token/lookup-self"):
        tenant.is_refused("GET", path, status=503, error="frozen/")
    root.is_refused("GET", "sys/internal/ui/mounts/frozen/kv/x", status=503, error="frozen/")
    holder(root, "").is_refused("DELETE", "sys/namespaces/frozen", status=400, error="unlock")
    assert tenant.answer("GET", "sys/health").status == 200
    tenant.write("frozen/sys/namespaces/api-lock/unlock", unlock_key=key)
    assert tenant.read("frozen/kv/x") == {"owner": "frozen"}


def test_a_snapshot_restores_the_tree(root):
    kept = create(root, "kept")
    tenant = holder(root, "kept/")
    snapshot = root.answer("GET", "sys/storage/raft/snapshot").body
    root.request("DELETE", "sys/namespaces/kept")
    await_deletion(root, "kept")
    create(root, "later")
    root.request("POST", "sys/storage/raft/snapshot", snapshot)
    assert root.read("sys/namespaces/kept")["id"] == kept
    assert tenant.read("kept/kv/x") == {"owner": "kept"}
    assert root.answer("GET", "later/kv/x").status == 404


def test_a_listener_for_public_pki_resolves_the_header(servers):
    port = free_port()
    listener = f'listener "tcp" {{\naddress = "127.0.0.1:{port}"\ntls_disable = true\npublic_pki_only = true\n}}'
    root = operator(servers.start(extra=listener))
    create(root, "a")
    for path in ("sys/mounts/kv", "a/sys/mounts/pki"):
        root.write(path, type="pki")
    root.write("a/pki/root/generate/internal", common_name="A", key_type="ec")
    root.write("a/kv/ca", secret="1")
    with contextlib.closing(Connection(port, root.token)) as public:
        assert public.request("GET", "/v1/a/pki/ca").status == 200
        assert public.request("GET", "/v1/kv/ca", headers=[("X-Vault-Namespace", "a")]).status == 404
