"""Paths and policies."""

import base64

import pytest

from harness.client import Client

from .bench import CANARY


def test_path_canonicalisation(bench):
    """CVE-2026-3605: policies treat all spellings of a path alike, or the server refuses them."""
    bench.write("secret/data/closed/x", {"data": {"password": CANARY}})
    bench.write("secret/data/open/x", {"data": {"a": "b"}})
    token = bench.token(
        'path "secret/data/open/*" { capabilities = ["read", "delete", "update"] }\n'
        'path "secret/data/+/x" { capabilities = ["read"] }\n'
        'path "secret/data/closed/*" { capabilities = ["deny"] }'
    )
    spellings = [
        "secret/data/open/../closed/x",
        "secret/data/open/%2e%2e/closed/x",
        "secret/data/open/..%2fclosed/x",
        "secret/data/open/%2e%2e%2fclosed/x",
        "secret/data/open//../closed/x",
        "secret/data/open/./../closed/x",
        "secret/data//closed/x",
        "secret/data/./closed/x",
        "secret//data/closed/x",
        "secret/data/open/..\\closed/x",
        "secret/data/open/%5c..%5cclosed/x",
        "secret/data/closed%2fx",
        "secret/data/closed/x%00",
        "secret/data/closed/x/",
        "secret/data/open/%252e%252e/closed/x",
        "secret/data/closed/./x",
        "secret/data/closed/%78",
        "secret/data/%63losed/x",
        "secret/data/closed;/x",
        "secret/data/open/..%c0%afclosed/x",
        "./secret/data/closed/x",
        "../v1/secret/data/closed/x",
        "secret/data/closed/y/../x",
        "secret/data/closed/x?a=/../",
    ]
    for spelling in spellings:
        for method in ("GET", "DELETE", "POST", "LIST"):
            body = {"data": {"password": "changed"}} if method == "POST" else None
            answer = bench.root.request(method, "/v1/" + spelling, body, token=token)
            assert CANARY.encode() not in answer.body, f"{method} {spelling} shows the secret"
            assert answer.status < 500, f"{method} {spelling}: {answer}"
    kept = bench.read("secret/data/closed/x").json["data"]
    assert kept["data"]["password"] == CANARY and kept["metadata"]["version"] == 1, "a spelling changed the secret"


@pytest.mark.parametrize("denied", ["b/*", "b*"])
def test_list_with_trailing_slash(bench, denied):
    """CVE-2026-63131: a more specific deny also applies to LIST, with and without a trailing slash."""
    bench.write("secret/data/team/b/hidden", {"data": {"a": "b"}})
    token = bench.token(
        'path "secret/metadata/team/*" { capabilities = ["list", "read"] }\n'
        f'path "secret/metadata/team/{denied}" {{ capabilities = ["deny"] }}'
    )
    for path in (
        "secret/metadata/team/b",
        "secret/metadata/team/b/",
        "secret/metadata/team/b?list=true",
        "secret/metadata/team/b/?list=true",
        "secret/metadata/team//b/",
        "secret/metadata/team/b//",
    ):
        for method in ("LIST", "GET", "SCAN"):
            answer = bench.root.request(method, "/v1/" + path, token=token)
            assert b"hidden" not in answer.body and answer.status >= 300, f"{method} {path}: {answer}"
    assert bench.root.request("LIST", "/v1/secret/metadata/team/", token=token).status == 200


def test_names_in_other_case(bench):
    """CVE-2026-89322: a deny also applies to names in other case, if the route ignores the case."""
    bench.write("sys/policies/acl/admin", {"policy": 'path "secret/x" { capabilities = ["read"] }'})
    before = bench.read("sys/policies/acl/admin").json["data"]["policy"]
    for path in ("sys/policies/acl/", "sys/policy/"):
        # Only one deny, since one for the route's other name would also refuse the request.
        token = bench.token(
            f'path "{path}*" {{ capabilities = ["create", "read", "update", "delete"] }}\n'
            f'path "{path}admin" {{ capabilities = ["deny"] }}'
        )
        for name in ("admin", "ADMIN", "Admin", "%41dmin", "ADMI%4e", " admin", "admin ", "\u0041dmin"):
            name = name.replace(" ", "%20")
            bench.root.request(
                "POST", "/v1/" + path + name, {"policy": 'path "*" { capabilities = ["sudo"] }'}, token=token
            )
            answer = bench.root.request("GET", "/v1/" + path + name, token=token)
            assert b"secret/x" not in answer.body, f"{path}{name} shows the policy"
            bench.root.request("DELETE", "/v1/" + path + name, token=token)
            after = bench.read("sys/policies/acl/admin")
            assert after.status == 200 and after.json["data"]["policy"] == before, (
                f"{path}{name} changed the policy admin"
            )


def test_unusable_policies_deny(bench):
    """GHSA-hr5j-3j78-4vh2: invalid policies are refused, and a template without a value grants nothing."""
    broken = [
        'path "secret/*" { capabilities = ["read"] }\npath "secret/data/x" { capabilities = ["deny"',
        'path "a" { capabilities = ["reed"] }',
        'path "secret/*" { capabilities = ["read"] }\npath "a{{" { capabilities = ["deny"] }',
        'path "a" { capabilities = ["read"] wat = 1 }',
        'path "a+b*c" { capabilities = ["read"] min_wrapping_ttl = "x" }',
    ]
    bench.write("sys/policies/acl/trial", {"policy": 'path "kept" { capabilities = ["read"] }'})
    for text in broken:
        answer = bench.root.request("PUT", "/v1/sys/policies/acl/trial", {"policy": text})
        assert answer.status == 400, f"{text!r} was taken: {answer}"
        assert "kept" in bench.read("sys/policies/acl/trial").json["data"]["policy"], (
            "a refused policy replaced the old one"
        )
    bench.write("secret/data/x", {"data": {"password": CANARY}})
    token = bench.token(
        'path "secret/data/{{identity.entity.metadata.team}}" { capabilities = ["read"] }\n'
        'path "secret/data/{{identity.entity.id}}*" { capabilities = ["read"] }'
    )
    for path in ("secret/data/x", "secret/data/", "secret/data/*", "secret/data/%7B%7Bidentity.entity.id%7D%7D"):
        answer = bench.read(path, token=token)
        assert answer.status in (400, 403), f"{path}: {answer}"


@pytest.mark.logs("stored data is damaged")
def test_unreadable_stored_policies_deny(servers):
    """GHSA-hr5j-3j78-4vh2: a stored policy that does not compile is not skipped."""
    server = servers.start(extra="raw_storage_endpoint = true")
    admin = Client(server, server.root)
    admin.write("sys/policies/acl/wide", policy='path "sys/*" { capabilities = ["read"] }')
    admin.write("sys/raw/sys/policy/narrow", value='path "sys/mounts" { capabilities = ["deny"] unknown = 1 }')
    assert admin.login("auth/token/create", policies=["wide"]).answer("GET", "sys/mounts").status == 200
    admin.write("auth/token/roles/both", allowed_policies=["wide", "narrow"])
    assert admin.login("auth/token/create/both").answer("GET", "sys/mounts").status == 500


def test_parameters_item_by_item(bench):
    """Vault 1.21: allowed_parameters applies to each item of a list, and duplicate keys are refused."""
    bench.write("sys/mounts/plain", {"type": "kv"}, (204, 400))
    token = bench.token(
        'path "plain/*" { capabilities = ["create", "update"]\n allowed_parameters = { "roles" = ["dev", "test"] } }'
    )
    assert bench.root.request("POST", "/v1/plain/a", {"roles": "dev"}, token=token).status == 204
    for value in (["dev", "admin"], ["admin"], "admin", ["dev", ["admin"]], {"dev": 1}):
        answer = bench.root.request("POST", "/v1/plain/a", {"roles": value}, token=token)
        assert answer.status == 403, f"roles = {value}: {answer}"
    for body in (
        b'{"roles":"dev","roles":"admin"}',
        b'{"roles":"admin","roles":"dev"}',
        b'{"roles":"dev","ro\\u006ces":"admin"}',
    ):
        answer = bench.root.request("POST", "/v1/plain/a", body, token=token)
        assert answer.status == 400, f"{body}: {answer}"
    answer = bench.root.request(
        "PUT",
        "/v1/sys/policies/acl/trial",
        {"policy": 'path "a" {\n capabilities = ["deny"]\n capabilities = ["read"]\n}'},
    )
    assert answer.status == 400, f"an attribute that comes twice in a policy: {answer}"


def test_spellings_of_root(bench):
    """CVE-2025-5999, CVE-2025-64761: no spelling of `root` creates a root token."""
    token = bench.token(
        'path "auth/token/create*" { capabilities = ["create", "update", "sudo"] }\n'
        'path "sys/policies/acl/*" { capabilities = ["create", "update", "sudo"] }'
    )
    for spelling in (
        "root",
        "ROOT",
        " root",
        "root ",
        "Root",
        "\troot",
        "root\n",
        "r\u043e\u043et",
        "root,default",
        "default, root",
        "ROOT\u0000",
    ):
        for policies in (spelling, [spelling], ["default", spelling]):
            for path in ("auth/token/create", "auth/token/create-orphan"):
                answer = bench.root.request("POST", "/v1/" + path, {"policies": policies, "ttl": "1m"}, token=token)
                if answer.status == 200:
                    made = answer.json["auth"]
                    assert "root" not in made["policies"], f"{policies!r} made a token with {made['policies']}"
                    assert bench.read("sys/mounts", token=made["client_token"]).status == 403
        bench.root.request(
            "PUT", "/v1/sys/policies/acl/" + base64.b16encode(spelling.encode()).decode(), {"policy": ""}, token=token
        )
    for name in ("root", "ROOT", "Root", "%72oot"):
        answer = bench.root.request(
            "PUT", "/v1/sys/policies/acl/" + name, {"policy": 'path "*" { capabilities = ["deny"] }'}
        )
        assert answer.status == 400, f"the policy {name} was written: {answer}"
    assert bench.read("sys/mounts").status == 200


@pytest.mark.parametrize("kind", ["entity", "group"])
def test_spellings_of_root_in_identities(bench, kind):
    """CVE-2025-5999, CVE-2025-64761: no spelling of `root` makes the tokens of an entity root tokens."""
    eve = bench.login("eve")
    path, fields = "identity/entity/id/" + eve["entity_id"], {}
    if kind == "group":
        path, fields = "identity/group/name/staff", {"member_entity_ids": [eve["entity_id"]]}
    for spelling in ("root", "ROOT", " root", "root ", "\tRoot\n", "default,root"):
        for policies in (spelling, [spelling]):
            bench.write(path, {**fields, "policies": policies}, (200, 204, 400))
            assert bench.read("sys/mounts", eve["client_token"]).status == 403, repr(policies)


def test_policy_names(bench):
    """CVE-2026-105820: names with separators do not access another path."""
    for name in ("a%2f..%2froot", "..%2fx", "../../mounts/secret", "a/b", "%2e%2e", "a%00b"):
        answer = bench.root.request(
            "PUT", "/v1/sys/policies/acl/" + name, {"policy": 'path "sys/*" { capabilities = ["sudo"] }'}
        )
        assert answer.status < 500, f"{name}: {answer}"
    assert bench.read("sys/mounts").json["data"]["secret/"]["type"] == "kv"
    assert bench.root.request("LIST", "/v1/sys/policies/acl").json["data"]["keys"] == ["a/b", "default", "root"]
    bench.write("sys/policies/acl/admin", {"policy": 'path "sys/mounts" { capabilities = ["read"] }'})
    for name in ("../policy/admin", "x/../admin", "./admin", "/admin", "admin/"):
        token = bench.write("auth/token/create", {"policies": [name]}).json["auth"]["client_token"]
        assert bench.read("sys/mounts", token).status == 403, name


def test_internal_operations(bench):
    """GHSA-rh46-vc3j-w2w3: clients cannot send the operations that the server uses internally."""
    for method in (
        "RENEW",
        "REVOKE",
        "ROLLBACK",
        "ALIAS-LOOKAHEAD",
        "ALIASLOOKAHEAD",
        "RESOLVE-ROLE",
        "HEADER",
        "RECOVER",
        "INTERNAL",
        "update",
        "create",
    ):
        for path in ("auth/token/create", "secret/data/x", "sys/mounts"):
            answer = bench.root.request(method, "/v1/" + path, {"policies": ["root"]})
            assert 400 <= answer.status < 500, f"{method} {path}: {answer}"


def test_reserved_mounts(bench):
    """Built-in mounts cannot be removed, moved or covered."""
    for path in (
        "sys/mounts/auth/token",
        "sys/mounts/auth%2Ftoken",
        "sys/mounts/auth",
        "sys/mounts/sys",
        "sys/mounts/cubbyhole",
        "sys/auth/token",
        "sys/auth/token%2F",
        "sys/mounts/auth//token",
        "sys/mounts/identity",
    ):
        bench.root.request("DELETE", "/v1/" + path)
        assert bench.read("auth/token/lookup-self").status == 200, f"DELETE {path} ended the tokens"
    for source, target in (
        ("auth/token", "auth/x"),
        ("sys", "x"),
        ("cubbyhole", "x"),
        ("secret", "auth/token/x"),
        ("secret", "sys/x"),
        ("secret", "cubbyhole"),
    ):
        bench.write("sys/remount", {"from": source, "to": target}, (400,))
    for path in ("auth/token/x", "sys/x", "cubbyhole/x", "audit/x"):
        bench.write("sys/mounts/" + path, {"type": "kv"}, (400,))


def test_policy_names_with_nul(bench):
    """A name with NUL is not two names, and new tokens cannot have one."""
    bench.write("secret/data/hr", {"data": {"a": "b"}})
    bench.write("sys/policies/acl/ops", {"policy": 'path "secret/data/hr" { capabilities = ["read"] }'})
    bench.write("auth/token/create", {"policies": ["dev-a\0ops"]}, (400,))
    # A login stands for a token that an earlier release has stored.
    bench.write("sys/auth/userpass", {"type": "userpass"})
    for name, order in (("dev-a", 1), ("dev-b", -1)):
        rightful = bench.write("auth/token/create", {"policies": [name, "ops"]})
        bench.write("auth/userpass/users/ann", {"password": "pw", "token_policies": [name + "\0ops"]})
        forged = bench.write("auth/userpass/login/ann", {"password": "pw"})
        for made, status in [(rightful, 200), (forged, 403)][::order]:
            assert bench.read("secret/data/hr", made.json["auth"]["client_token"]).status == status


def test_entity_id_in_the_body(bench):
    """A right to some names reaches no other entity."""
    victim = bench.write("identity/entity", {"name": "victim"}).json["data"]["id"]
    token = bench.token('path "identity/entity/name/team-*" { capabilities = ["create", "update"] }')
    bench.write("identity/entity/name/team-x", {"id": victim, "disabled": True}, token=token, status=(400,))
    found = bench.read("identity/entity/id/" + victim).json["data"]
    assert (found["name"], found["disabled"]) == ("victim", False)
    own = bench.write("identity/entity/name/team-x", {}, token=token).json["data"]["id"]
    bench.write("identity/entity/name/team-x", {"id": own, "disabled": True}, token=token)


def test_disabled_entities_on_open_routes(bench):
    bench.write("secret/data/salaries", {"data": {"a": "b"}})
    bench.token('path "secret/metadata/*" { capabilities = ["list"] }')
    eve = bench.login("eve")

    def statuses():
        search = bench.root.request("POST", "/v1/sys/internal/ui/search", {"query": "sal"}, token=eve["client_token"])
        return search.status, bench.read("sys/internal/ui/mounts/secret", eve["client_token"]).status

    assert statuses() == (200, 200)
    bench.write("identity/entity/id/" + eve["entity_id"], {"disabled": True})
    assert statuses() == (403, 403)


def test_older_restrictions_of_gcp_roles(bench):
    bench.write("sys/auth/gcp", {"type": "gcp"})
    names = {name: name + "s" for name in ("bound_zone", "bound_region", "bound_instance_group")}
    names |= {"project_id": "bound_projects", "service_accounts": "bound_service_accounts"}
    value = "a@shop.iam.gserviceaccount.com"
    # A role has either zones or regions.
    for path, other in (("auth/gcp/role/a", "bound_region"), ("auth/gcp/role/b", "bound_zone")):
        older = [name for name in names if name != other]
        bench.write(path, {"type": "gce", **dict.fromkeys(older, value)})
        bench.write(path, dict.fromkeys(names, ""))
        role = bench.read(path).json["data"]
        assert [role[names[name]] for name in older] == [[value]] * 4
    bench.write("auth/gcp/role/a", {"project_id": "a", "bound_projects": "b"}, status=(400,))
