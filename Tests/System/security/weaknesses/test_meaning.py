"""A request has one meaning: for other spellings, other paths and other ways to write a value."""

import pytest

ALL = '["create", "read", "update", "delete", "list", "sudo"]'
DENY = '["deny"]'


def rule(path, capabilities=ALL, more=""):
    return f'path "{path}" {{\n capabilities = {capabilities}\n {more}\n}}\n'


@pytest.fixture
def status(bench):
    def status(token, method, path, body=None):
        return bench.root.request(method, "/v1/" + path, body, token=token).status

    bench.write("sys/auth/roles", {"type": "approle"}, (204, 400))
    bench.write("auth/roles/role/admin", {"token_policies": "ops"})
    return status


@pytest.mark.parametrize(
    ("rules", "expected"),
    [
        ({"*": ALL, "admin/*": DENY}, 403),
        ({"*": ALL, "ADMIN/*": DENY}, 403),
        ({"Admin/role-id": ALL}, 200),
        ({"*": DENY, "Admin/role-id": ALL}, 200),
        ({"ADMIN/*": DENY, "ADMIN/role-id": ALL}, 200),
        ({"admin/*": DENY, "ADMIN/role-id": ALL}, 403),
        ({"admin/role-id": DENY, "ADMIN/role-id": ALL}, 403),
        ({"admin/ROLE-ID": ALL}, 403),
    ],
)
def test_spellings_of_roles(bench, status, rules, expected):
    """CVE-2026-89322: requests and rules have the same normal form."""
    token = bench.token("".join(rule("auth/roles/role/" + path, rights) for path, rights in rules.items()))
    for name in ("admin", "ADMIN", "Admin"):
        path = f"auth/roles/role/{name}/role-id"
        assert status(token, "GET", path) == expected
        question = {"token": token, "operation": "read", "path": path}
        assert bench.write("sys/policies/explain", question).json["data"]["allowed"] == (expected == 200)
        capabilities = bench.write("sys/capabilities", {"token": token, "paths": path}).json["data"]["capabilities"]
        assert ("read" in capabilities) == (expected == 200)


@pytest.mark.parametrize("denied", ["sys/mounts/prod", "sys/mounts/prod/"])
def test_spellings_of_mounts(bench, status, denied):
    bench.write("sys/mounts/prod", {"type": "kv"}, (204, 400))
    token = bench.token(rule("sys/*") + rule(denied, DENY))
    for name in ("prod", "prod/", "%2Fprod", "prod%2F%2F"):
        assert status(token, "DELETE", "sys/mounts/" + name) == 403
    assert status(token, "GET", "sys/mounts/prod/below") == 403
    assert status(token, "POST", "sys/remount", {"from": "prod", "to": "mine"}) == 403
    assert status(token, "GET", "sys/mounts/secret/") == 200


def test_older_names_of_routes(bench, status):
    policy = {"policy": rule("a")}
    token = bench.token(rule("sys/*") + rule("sys/policies/acl/ops", DENY) + rule("sys/policies/acl/dev", '["read"]'))
    assert [status(token, "PUT", "sys/policy/" + name, policy) for name in ("ops", "dev", "web")] == [403, 403, 204]
    token = bench.token(rule("sys/*", DENY) + rule("sys/policy/web"))
    assert [status(token, "GET", folder + "web") for folder in ("sys/policy/", "sys/policies/acl/")] == [200, 403]


def test_objects_in_the_body(bench, status):
    victim = bench.write("identity/entity/name/Victim", {}).json["data"]
    assert victim["name"] == "Victim"
    for denied in ("id/" + victim["id"], "name/victim"):
        token = bench.token(rule("identity/*") + rule("identity/entity/" + denied, DENY))
        for path, body in [
            ("entity", {"id": victim["id"], "disabled": True}),
            ("entity", {"name": "VICTIM", "disabled": True}),
            ("entity/id/" + victim["id"], {"disabled": True}),
            ("entity/name/VICTIM", {"disabled": True}),
            ("mfa/method/totp/admin-destroy", {"entity_id": victim["id"], "method_id": "any"}),
            ("lookup/entity", {"id": victim["id"]}),
            ("entity/batch-delete", {"entity_ids": [victim["id"]]}),
            ("entity-alias", {"canonical_id": victim["id"], "name": "me", "mount_accessor": "any"}),
        ]:
            assert status(token, "POST", "identity/" + path, body) == 403, path
        assert status(token, "POST", "identity/entity", {"name": "other"}) == 200


@pytest.mark.parametrize(
    ("limit", "allowed", "refused"),
    [
        (
            'denied_parameters = { token_policies = ["admin"] }',
            [{"token_policies": "dev"}],
            [{"token_policies": value} for value in ('["admin"]', "admin\u00a0", "ADMIN", [" admin"], "dev,admin")]
            + [{"policies": "admin"}],
        ),
        (
            'allowed_parameters = { token_policies = ["dev*"], "*" = [] }',
            [{"token_policies": "dev-a, dev-b"}, {"policies": ["dev"]}],
            [{"token_policies": "dev,admin"}, {"token_policies": ["dev,admin"]}, {"policies": "admin"}],
        ),
        (
            'allowed_parameters = { token_policies = ["dev"], "*" = [] }\n denied_parameters = { policies = [] }',
            [{"token_policies": "dev"}],
            [{"policies": "dev"}, {"token_policies": []}],
        ),
        (
            "denied_parameters = { bind_secret_id = [false] }",
            [{"bind_secret_id": "T"}],
            [{"bind_secret_id": value} for value in (0, "F", "", None)],
        ),
        (
            'allowed_parameters = { token_ttl = ["1h"] }',
            [{"token_ttl": 3600}, {"token_ttl": "60m"}],
            [{"token_ttl": ""}, {"token_ttl": "1h1s"}],
        ),
        (
            'required_parameters = ["policies"]',
            [{"policies": "dev"}],
            [{"policies": value} for value in ("", [], [""], " , ", None)] + [{"policies": "a", "token_policies": []}],
        ),
    ],
)
def test_converted_parameters(bench, status, limit, allowed, refused):
    token = bench.token(rule("auth/roles/role/*", more=limit))
    assert [body for body in allowed if status(token, "POST", "auth/roles/role/x", body) >= 300] == []
    assert [body for body in refused if status(token, "POST", "auth/roles/role/x", body) != 403] == []


@pytest.mark.parametrize(
    ("path", "limit", "body"),
    [
        ("transit/decrypt/k", 'denied_parameters = { context = ["aHI="] }', {"context": "aH\nJ="}),
        ("transit/sign/k/sha1", 'allowed_parameters = { hash_algorithm = ["sha2-256"], "*" = [] }', {"input": ""}),
        ("auth/jwt/role/a", 'allowed_parameters = { bound_subject = ["repo:*"] }', {"bound_subject": ""}),
        ("auth/jwt/role/a", 'allowed_parameters = { bound_claims = [{ org = "a" }] }', {"bound_claims": []}),
        ("sys/mounts/new", 'denied_parameters = { type = ["ssh"] }', {"type": "plugin", "plugin_name": "ssh"}),
        ("identity/entity", 'denied_parameters = { metadata = ["team=a"] }', {"metadata": {"team": "a", "x": "y"}}),
    ],
)
def test_other_sources_of_parameters(bench, status, path, limit, body):
    bench.write("sys/mounts/transit", {"type": "transit"})
    bench.write("sys/auth/jwt", {"type": "jwt"})
    assert status(bench.token(rule(path)), "POST", path, {}) != 403
    assert status(bench.token(rule(path, more=limit)), "POST", path, body) == 403


def test_group_names_in_templates(bench, status):
    bench.token(rule("secret/*") + rule("secret/data/{{identity.groups.names.ext.metadata.no}}", DENY))
    auth = bench.login("external")
    bench.write("identity/group/name/Ext", {"member_entity_ids": [auth["entity_id"]], "metadata": {"no": "top"}})
    assert status(auth["client_token"], "GET", "secret/data/top") == 403


def test_similar_aliases_share_no_entity(bench, status):
    logins = []
    for name, role_id in [("a", "kate"), ("b", "KATE"), ("c", "\u212aate")]:
        role = {"role_id": role_id, "bind_secret_id": False, "token_bound_cidrs": "127.0.0.1"}
        bench.write("auth/roles/role/" + name, role)
        logins.append(bench.root.request("POST", "/v1/auth/roles/login", {"role_id": role_id}, token=None))
    assert [login.status for login in logins] == [200, 403, 200]
    assert logins[0].json["auth"]["entity_id"] != logins[2].json["auth"]["entity_id"]


def test_logins_give_no_wrapping_tokens(bench, status):
    bench.write("sys/auth/userpass", {"type": "userpass"})
    bench.write("auth/userpass/users/a", {"password": "pw", "token_policies": "response-wrapping"})
    assert status(None, "POST", "auth/userpass/login/a", {"password": "pw"}) == 400


def test_merging_a_disabled_entity(bench):
    ids = [bench.write("identity/entity", {"disabled": disabled}).json["data"]["id"] for disabled in (True, False)]
    bench.write("identity/entity/merge", {"from_entity_ids": ids[0], "to_entity_id": ids[1]}, (400,))


def test_quotas_follow_their_mount(bench, status):
    bench.login("before")
    bench.write("sys/quotas/lease-count/one", {"path": "auth/before/", "max_leases": 1})
    bench.write("sys/remount", {"from": "auth/before", "to": "auth/after"})
    login = ("POST", "/v1/auth/after/login/before", {"password": "pw"}, [("X-Vault-Wrap-TTL", "60")], None)
    assert [bench.root.request(*login).status for _ in range(2)] == [200, 429]


def test_slashes_in_templates(bench, status):
    home = "secret/data/home/{{identity.entity.metadata.team}}"
    bench.write("secret/data/home/a/private/key", {"data": {"a": "b"}})
    auth = bench.login("teams")
    for team, policy, expected in [
        ("a", rule(home + "/*"), 200),
        ("a/private", rule(home + "/*"), 403),
        ("", rule(home + "*"), 403),
        ("", rule("{{identity.entity.metadata.team}}/*"), 403),
        ("a/private", rule(home + "/*", more="allow_slashes_in_templates = true"), 200),
        ("a/private", rule("secret/*") + rule(home + "/*", DENY), 403),
        ("a/private", rule("secret/*") + rule(home + "/*", '["list"]'), 403),
    ]:
        bench.write("identity/entity/id/" + auth["entity_id"], {"metadata": {"team": team}})
        bench.write("sys/policies/acl/trial", {"policy": policy})
        assert status(auth["client_token"], "GET", "secret/data/home/a/private/key") == expected, (team, policy)


def test_unenforceable_rules(bench):
    for limit, error in [
        ('mfa_methods = ["duo"]', "cannot enforce"),
        ('control_group = { factor "two" { identity { approvals = 2 } } }', "group_names"),
    ]:
        answer = bench.write("sys/policies/acl/guarded", {"policy": rule("secret/*", more=limit)}, (400,))
        assert error in answer.json["errors"][0]


def test_review_of_stored_rules(bench, status):
    policy = rule("auth/roles/role/Admin") + rule("secret/data/Admin") + rule("sys/policy/ops", DENY)
    bench.write("sys/policies/acl/reviewed", {"policy": policy})
    findings = bench.read("sys/policies/review").json["data"]["findings"]
    paths = [finding["path"] for finding in findings if finding["policy"] in ("reviewed", "default")]
    assert paths == ["auth/roles/role/Admin", "sys/policy/ops"]


def test_unknown_fields_are_reported(bench, status):
    bench.write("auth/roles/role/typo", {"token_bound_cidr": "10.0.0.0/8"}, (400,))
    answer = bench.write("auth/roles/role/typo", {"token_networks": "10.0.0.0/8", "S3cret": "x"}, (204,))
    assert answer.headers.get("x-coffer-warning").endswith("unrecognized parameters: [? token_networks]")
    assert "token_networks" in bench.program.log_tail() and "S3cret" not in bench.program.log_tail()
    assert not bench.write("auth/roles/role/typo", {"token_ttl": "1h"}).headers.get("x-coffer-warning")
    answer = bench.root.request("GET", "/v1/sys/mounts", headers=[("X-Vault-Namespace", "team")])
    assert "X-Vault-Namespace" in answer.headers.get("x-coffer-warning")


def test_spellings_of_roles_in_quotas(bench, status):
    bench.write("sys/auth/pods", {"type": "kubernetes"})
    bench.write("sys/quotas/rate-limit/shop", {"path": "auth/token/", "role": "shop", "rate": 1}, (400,))
    bench.write("sys/quotas/rate-limit/shop", {"path": "auth/pods/", "role": "Shop", "rate": 1, "interval": "1h"})
    statuses = [
        status(None, "POST", "auth/pods/login", {"role": role, "jwt": "x"}) for role in ("shop", "SHOP", " shop")
    ]
    assert statuses[0] != 429 and statuses[1:] == [429, 429]


def test_revoking_by_another_spelling(bench, status):
    bench.login("leaver")
    tokens = [
        bench.write(f"auth/leaver/login/{name}", {"password": "pw"}).json["auth"]["client_token"]
        for name in ("leaver", "LEAVER")
    ]
    bench.write("sys/leases/revoke-prefix/auth/leaver/login/Leaver", {})
    assert [status(token, "GET", "auth/token/lookup-self") for token in tokens] == [403, 403]


def test_required_parameters_in_batches(bench, status):
    bench.write("sys/mounts/sealed", {"type": "transit"})
    ciphertext = bench.write("sealed/encrypt/key", {"plaintext": "eA=="}).json["data"]["ciphertext"]
    limits = 'required_parameters = ["associated_data"]'
    token = bench.token(rule("sealed/+/key", more=limits))
    team = {"associated_data": "dGVhbQ=="}
    for item in ({}, {"associated_data": ""}, {"associated_data": None}):
        batch = {**team, "batch_input": [{"ciphertext": ciphertext, **item}]}
        assert status(token, "POST", "sealed/decrypt/key", batch) == 403
    assert status(token, "POST", "sealed/encrypt/key", {**team, "batch_input": [{"plaintext": "eA==", **team}]}) == 200

    # An HMAC takes the version from the top of the request.
    token = bench.token(rule("sealed/+/key", more='required_parameters = ["key_version"]'))
    assert status(token, "POST", "sealed/hmac/key", {"key_version": 1, "batch_input": [{"input": "eA=="}]}) == 200
    assert (
        status(token, "POST", "sealed/encrypt/key", {"key_version": 1, "batch_input": [{"plaintext": "eA=="}]}) == 403
    )


def test_limits_of_mounts(bench, status):
    bench.write("sys/mounts/short", {"type": "kv", "max_lease_ttl": "1h"}, (400,))
    bench.write("sys/auth/short", {"type": "userpass", "token_type": "batch"}, (400,))
    bench.write("sys/mounts/short", {"type": "kv", "max_lease_ttl": "", "config": {"max_lease_ttl": "1h"}})
    bench.write("sys/mounts/short/tune", {"config": {"max_lease_ttl": "1m"}}, (400,))

    def tune(token, ttl):
        return status(token, "POST", "sys/mounts/short/tune", {"max_lease_ttl": ttl})

    token = bench.token(rule("sys/mounts/*", more='allowed_parameters = { max_lease_ttl = ["1h"] }'))
    assert [tune(token, ttl) for ttl in ("1h0m0s", 3600, "2h", "system")] == [204, 204, 403, 403]
    token = bench.token(rule("sys/mounts/*", more='denied_parameters = { max_lease_ttl = ["0"] }'))
    assert [tune(token, ttl) for ttl in ("system", "0s", "", "2h")] == [403, 403, 204, 204]


def test_spellings_of_folders_in_the_search(bench, status):
    for folder in ("hr", "shop"):
        bench.write(f"secret/data/{folder}/pay", {"data": {"a": "b"}})
    token = bench.token(rule("secret/*", '["list"]') + rule("secret/metadata/hr", DENY))

    def found(path):
        return bench.write("sys/internal/ui/search", {"query": "pay", "path": path}, token=token).json["data"]["keys"]

    assert [found(path) for path in ("secret/hr", "secret/hr//", "secret//hr")] == [[], [], []]
    assert found("secret//shop//") == ["secret/shop/pay"]
    assert status(token, "POST", "sys/internal/ui/search", {"query": "pay", "path": "secret/./hr"}) == 400
