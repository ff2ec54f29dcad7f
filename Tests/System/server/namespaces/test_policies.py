"""Policies, groups and questions about them across namespaces. security/authorisation has the decisions themselves."""

import contextlib
import itertools
import json

import pytest

from harness.client import Client

ALL = "create read update delete list sudo"
NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start()
    return prepared(Client(server, server.root))


def prepared(root, path=""):
    policy(root, path, "admin", {"*": ALL})
    root.write(path + "auth/token/roles/person", allowed_entity_aliases="*", orphan=True)
    root.write(path + "sys/mounts/kv", type="kv")
    root.write(path + "kv/x", value=path)
    return root


def tenant(root, parent=""):
    path = root.write(f"{parent}sys/namespaces/t{next(NUMBERS)}")["path"]
    prepared(root, path)
    return path


@pytest.fixture
def a(root):
    return tenant(root)


@pytest.fixture(scope="module")
def b(root):
    return tenant(root)


def text_of(rules):
    return "".join(f'path "{path}" {{ capabilities = {json.dumps(words.split())} }}\n' for path, words in rules.items())


def policy(root, path, name, rules):
    root.write(f"{path}sys/policies/acl/{name}", policy=text_of(rules))


def person(root, path, *policies):
    alias = f"p{next(NUMBERS)}"
    client = root.login(path + "auth/token/create/person", policies=["default", *policies], entity_alias=alias)
    client.id = client.read("auth/token/lookup-self")["entity_id"]
    return client


def group(root, path, rules=None, name=None, **fields):
    """With `rules`, it has them as the policy `team`."""
    if rules:
        policy(root, path, "team", rules)
        fields["policies"] = ["team"]
    return root.write(path + "identity/group", name=name or f"g{next(NUMBERS)}", **fields)["id"]


def id_of(root, path):
    return root.read(f"sys/namespaces/{path.rstrip('/')}")["id"]


# Tokens of other tenants


def test_routes_without_a_policy_refuse_other_tenants(root, a, b):
    requests = [("GET", f"sys/internal/{rest}") for rest in ("ui/mounts", "ui/mounts/kv/x")]
    requests += [("GET", "sys/internal/specs/openapi"), ("POST", "sys/policies/check"), ("GET", "kv/x?help=1")]
    requests += [("GET", "sys/internal/ui/mounts/kv/x?help=1")]
    own, sideways, below = (person(root, path, "admin") for path in (a, b, tenant(root, a)))
    for method, path in requests:
        own.request(method, a + path)
        assert [other.answer(method, a + path).status for other in (sideways, below)] == [403, 403], path
    # The picker shows a token from below only the way to its own namespace.
    sideways.is_refused("GET", a + "sys/internal/ui/namespaces")
    tenant(root, a)
    (way,) = below.read(a + "sys/internal/ui/namespaces")["keys"]
    assert a + way == below.read("auth/token/lookup-self")["namespace_path"]
    assert own.read(f"sys/internal/ui/mounts/{a}kv/x")["path"] == f"{a}kv/"


def test_equal_policy_names_stay_apart(root, a, b):
    policy(root, a, "same", {"kv/*": "read"})
    policy(root, b, "same", {"kv/*": "list"})
    policy(root, "", a + "same", {"*": ALL})
    for path, expected in ((a, ["read"]), (b, ["list"])):
        client = root.login(path + "auth/token/create", policies=["same"])
        assert client.write(path + "sys/capabilities-self", paths=["kv/x"])["capabilities"] == expected
    assert root.answer("POST", a + "auth/token/create", {"policies": ["../admin"]}).status == 400
    # Groups take any name.
    ann = person(root, a)
    group(root, a, policies=["../admin", "../../../../sys/policy/admin", f"../{b}admin"], member_entity_ids=[ann.id])
    ann.is_refused("GET", a + "kv/x")


# Groups


def test_members_from_above_follow_merges_and_deletions(root, a):
    old, new, staff = person(root, ""), person(root, ""), group(root, "")
    team = group(root, a, {"kv/*": "read"}, member_entity_ids=[old.id], member_group_ids=[staff])
    new.is_refused("GET", a + "kv/x")
    kept = root.read(f"identity/entity/id/{new.id}")["aliases"][0]["id"]
    root.write("identity/entity/merge", from_entity_ids=old.id, to_entity_id=new.id, conflicting_alias_ids_to_keep=kept)
    assert old.read(a + "kv/x") == new.read(a + "kv/x") == {"value": a}
    assert new.read("auth/token/lookup-self")["external_namespace_policies"] == {id_of(root, a): ["team"]}
    assert root.read(f"{a}identity/group/id/{team}")["member_entity_ids"] == [new.id]
    root.request("DELETE", f"identity/entity/id/{new.id}")
    root.request("DELETE", f"identity/group/id/{staff}")
    found = root.read(f"{a}identity/group/id/{team}")
    assert not found["member_entity_ids"] and not found["member_group_ids"]


def test_a_standby_follows_changes_on_each_level(servers):
    leader, standby, _ = servers.start_three()
    root = prepared(Client(leader, leader.root))
    ann, upper = person(root, ""), tenant(root)
    lower, ann.server = tenant(root, upper), standby

    def state():
        from_below = ann.read("auth/token/lookup-self")["external_namespace_policies"]
        return ann.answer("GET", lower + "kv/x").status, len(from_below)

    assert state() == (403, 0)
    staff = group(root, "", member_entity_ids=[ann.id])
    middle = group(root, upper, member_group_ids=[staff])
    group(root, lower, {"kv/*": "read"}, member_group_ids=[middle])
    for path, field, members in (
        (f"identity/group/id/{staff}", "member_entity_ids", [ann.id]),
        (f"{upper}identity/group/id/{middle}", "member_group_ids", [staff]),
    ):
        assert state() == (200, 1)
        root.write(path, **{field: []})
        assert state() == (403, 0)
        root.write(path, **{field: members})
    assert state() == (200, 1)
    policy(root, lower, "team", {"kv/*": "list"})
    assert state() == (403, 1)


def test_an_external_group_without_its_alias_loses_its_members(root, a):
    """The server's own identity tokens stand in for those of another issuer."""
    root.write("identity/oidc/key/k", algorithm="ES256", allowed_client_ids="*")
    root.write("identity/oidc/role/r", key="k", client_id="c", template='{"groups": ["staff"]}')
    jwt = person(root, "", "admin").read("identity/oidc/token/r")["token"]
    root.write("sys/auth/jwt", type="jwt")
    root.write(
        "auth/jwt/config",
        jwks_url=f"http://127.0.0.1:{root.server.port}/v1/identity/oidc/.well-known/keys",
        jwt_supported_algs="ES256",
    )
    root.write("auth/jwt/role/r", role_type="jwt", user_claim="sub", groups_claim="groups", bound_audiences="c")
    staff, accessor = group(root, "", type="external"), root.read("sys/auth/jwt")["accessor"]
    alias = root.write("identity/group-alias", name="staff", canonical_id=staff, mount_accessor=accessor)["id"]
    group(root, a, {"kv/*": "read"}, member_group_ids=[staff])
    first = root.login("auth/jwt/login", role="r", jwt=jwt)
    assert first.read(a + "kv/x") == {"value": a}
    root.request("DELETE", f"identity/group-alias/id/{alias}")
    root.login("auth/jwt/login", role="r", jwt=jwt).is_refused("GET", a + "kv/x")
    first.is_refused("GET", a + "kv/x")


# Engines and identity


def test_a_namesake_from_above_is_somebody_else(root, a):
    upper, lower = person(root, "", "admin"), person(root, a, "admin")
    root.write(f"identity/entity/id/{upper.id}", name="ann")
    root.write(f"{a}identity/entity/id/{lower.id}", name="ann")
    root.write(a + "sys/mounts/pki", type="pki")
    root.write(a + "pki/root/generate/internal", common_name="ca", key_type="ec", ttl="2h")
    domains = ["{{identity.entity.name}}.test", "{{identity.entity.id}}.test"]
    root.write(
        a + "pki/roles/r",
        allowed_domains=domains,
        allowed_domains_template=True,
        allow_bare_domains=True,
        key_type="ec",
        ttl="1h",
    )
    lower.write(a + "pki/issue/r", common_name="ann.test")
    upper.write(a + "pki/issue/r", common_name=f"{upper.id}.test")
    upper.is_refused("POST", a + "pki/issue/r", {"common_name": "ann.test"}, 400, "not allowed")
    root.write(a + "identity/oidc/key/k", algorithm="ES256", allowed_client_ids="*")
    root.write(a + "identity/oidc/role/r", key="k")
    upper.is_refused("GET", a + "identity/oidc/token/r", None, 400, "no entity")


def test_second_factors_and_lockouts_stay_in_their_namespace(root, a, b):
    anybody = Client(root.server)
    for path in (a, b):
        root.write(path + "sys/auth/people", type="approle")
        root.write(path + "auth/people/role/r", role_id="r")
        root.write(path + "auth/people/role/r/custom-secret-id", secret_id="s")
    method = root.write(a + "identity/mfa/method/totp", issuer="a")["method_id"]
    rule = {"mfa_method_ids": method, "auth_method_types": "approle"}
    root.write(a + "identity/mfa/login-enforcement/e", **rule)
    root.is_refused("POST", b + "identity/mfa/login-enforcement/e", rule, 400, "doesn't exist")
    root.is_refused(
        "POST", a + "identity/mfa/login-enforcement/t", rule | {"auth_method_types": "token"}, 400, "no logins"
    )
    for path in (f"method/totp/{method}", "login-enforcement/e"):
        found = root.read(f"{a}identity/mfa/{path}")
        assert (found["namespace_id"], found["namespace_path"]) == (id_of(root, a), a)
    login = {"role_id": "r", "secret_id": "s"}
    assert anybody.request("POST", a + "auth/people/login", login)["auth"]["mfa_requirement"]
    for _ in range(5):
        anybody.answer("POST", a + "auth/people/login", login | {"secret_id": "wrong"})
    [locked] = root.read(a + "sys/locked-users")["by_namespace"]
    assert (locked["namespace_id"], locked["namespace_path"], locked["counts"]) == (id_of(root, a), a, 1)
    assert root.read(b + "sys/locked-users")["total"] == 0
    assert anybody.login(b + "auth/people/login", **login).token


def test_a_provider_has_its_namespace_in_its_addresses(root, a):
    provider = "identity/oidc/provider/default"
    document = root.request("GET", f"{a}{provider}/.well-known/openid-configuration")
    assert document["token_endpoint"].endswith(f"/v1/{a}{provider}/token")
    page = f"/ui/vault/{a}{provider}/authorize"
    assert document["authorization_endpoint"].endswith(page)
    with contextlib.closing(root.server.connection()) as connection:
        answer = connection.request("GET", page + "?state=s")
    assert answer.headers["location"] == f"/ui/vault/{provider}/authorize?namespace={a[:-1]}&state=s"


# Questions


def explain(client, route="sys/policies/explain", **question):
    return client.request("POST", route, question)["data"]


def test_explanations_name_the_namespaces(root, a):
    ann = person(root, "")
    group(root, a, {"kv/*": "read"}, member_entity_ids=[ann.id])
    assert ann.write("sys/capabilities-self", paths=[a + "kv/x"])["capabilities"] == ["read"]
    found = explain(root, token=ann.token, operation="delete", path=a + "kv/x")
    assert (found["allowed"], found["namespace"], found["token_namespace"], found["path"]) == (False, a, "", "kv/x")
    [rule] = found["rules"]
    assert (rule["pattern"], rule["from"][0]["namespace"]) == (a + "kv/*", a)
    assert found["smallest_rule"].startswith(f'path "{a}kv/x"')
    admin, question = person(root, a, "admin"), {"operation": "read", "path": "sys/audit"}
    assert "root namespace" in explain(admin, a + "sys/policies/explain-self", **question)["reason"]
    admin.is_refused("POST", a + "sys/policies/explain", question | {"token": ann.token})


def test_questions_about_a_descendant_need_the_right_there(root, a):
    policy(root, "", "auditor", {"sys/policies/*": ALL})
    auditor, question = person(root, "", "auditor"), {"policies": "admin", "operation": "read"}
    assert explain(auditor, **question, path="kv/x")["allowed"]
    auditor.is_refused("POST", "sys/policies/explain", question | {"path": a + "kv/x"})
    auditor.is_refused("GET", f"sys/policies/who-can?path={a}kv/x")


def test_the_resultant_acl_is_relative_and_leaves_out_overridden_rules(root, a, b):
    rules = {"*": "list", a + "*": "read", "+/kv/*": "delete", a + "kv/+/y": "update", b + "kv/x": "read"}
    policy(root, "", "mixed", rules)
    found = person(root, "", "mixed").read(a + "sys/internal/ui/resultant-acl")
    assert found["exact_paths"] == {}
    assert found["glob_paths"] == {"": {"capabilities": ["read"]}, "kv/+/y": {"capabilities": ["update"]}}


def test_a_tenant_sees_only_its_own_denials(root, a, b):
    def denied(home, target):
        return person(root, home).answer("GET", target + "kv/x").headers["x-vault-request-id"]

    admin, own = person(root, a, "admin"), denied(a, a)
    others = [denied(b, a), denied("", a), denied(b, b), denied(a, b), denied("", "")]
    assert admin.request("LIST", a + "sys/policies/explain")["data"]["keys"] == [own]
    assert [admin.answer("GET", f"{a}sys/policies/explain/{other}").status for other in others] == [404] * 5
    sideways = root.read(f"sys/policies/explain/{others[0]}")
    assert (sideways["namespace"], sideways["token_namespace"]) == (a, b) and "own namespace" in sideways["reason"]
    for path, has_changed in ((b, False), ("", False), (a, True)):
        policy(root, path, "new", {"kv/y": "read"})
        assert admin.read(f"{a}sys/policies/explain/{own}")["policies_changed"] == has_changed


def test_holders_from_above_are_listed_only_for_callers_from_there(root, a):
    policy(root, "", "reader", {a + "kv/x": "read"})
    ann, bob, admin = person(root, ""), person(root, "", "reader"), person(root, a, "admin")
    staff = group(root, "", member_entity_ids=[ann.id])
    team = group(root, a, {"kv/*": "read"}, member_group_ids=[staff])
    root.write("sys/emergency-access/night", policies=["admin"], ttl="1h")

    def rows(client, path):
        return {row["id"]: row for row in client.read(path)["holders"] if row["kind"] not in ("token", "token_role")}

    found, below = rows(root, f"sys/policies/who-can?path={a}kv/x"), [{"namespace": a, "name": "team"}]
    assert [found[holder]["allowed"] for holder in (ann.id, bob.id, staff, team)] == [["read"]] * 4
    assert (found[ann.id]["namespace"], found[ann.id]["policies_below"]) == ("", below)
    assert root.read(f"sys/policies/effective/{ann.id}")["policies_below"] == below
    assert set(rows(root, a + "sys/policies/holders/team")) == {team, staff, ann.id}
    assert set(rows(admin, a + "sys/policies/holders/team")) == {team}
    assert set(rows(admin, a + "sys/policies/who-can?path=kv/x")) == {team, admin.id}
    assert "namespaces above" in admin.read(a + "sys/policies/who-can?path=kv/x")["caveats"][-1]


def test_checks_of_rules_follow_paths_into_descendants(root, a):
    root.write(a + "sys/mounts/two", type="kv-v2")
    text = text_of(dict.fromkeys([a + "kv/*", a + "two/app", a + "none/*", a + "sys/audit", "t*"], "read"))
    found = root.write("sys/policies/check", policy=text, check_paths=True)["findings"]
    assert [finding["kind"] for finding in found] == ["missing_data", "no_mount", "no_route", "unchecked"]
    assert found[0]["suggested_path"] == a + "two/data/app"
    hidden = person(root, "").write("sys/policies/check", policy=text, check_paths=True)["findings"]
    assert [finding["kind"] for finding in hidden[:3]] == ["unchecked"] * 3
    policy(root, "", "spelled", {a + "sys/policies/acl/Admin": "read"})
    [finding] = [one for one in root.read("sys/policies/review")["findings"] if one["policy"] == "spelled"]
    assert f'"{a}sys/policies/acl/admin"' in finding["text"]


def test_the_manifest_check_across_levels(root, a):
    for path in ("", a):
        root.write(path + "sys/auth/kubernetes", type="kubernetes")
        root.write(
            path + "auth/kubernetes/role/app",
            bound_service_account_names="app",
            bound_service_account_namespaces="shop",
            token_policies="app",
        )
    policy(root, "", "app", {a + "kv/x": "read"})
    root.write("sys/auth/ci", type="approle")
    root.write("auth/ci/role/job", role_id="job", kubernetes_check_roles="kubernetes/app")
    job = root.login("auth/ci/login", role_id="job", secret_id=root.write("auth/ci/role/job/secret-id")["secret_id"])
    question = {
        "mount": "kubernetes",
        "role": "app",
        "service_account_name": "app",
        "service_account_namespace": "shop",
    }
    allowed, refused = job.write(
        "sys/kubernetes/check", **question, requests=[{"path": a + "kv/x"}, {"path": a + "kv/y"}]
    )["requests"]
    assert (allowed["exists"], allowed["mount"]) == (True, a + "kv/")
    assert refused["missing_rule"].startswith(f'path "{a}kv/y"')
    job.is_refused("POST", a + "sys/kubernetes/check", question, error="may not ask")


def test_the_audit_log_names_the_namespaces_of_policies(root, a, tmp_path):
    ann, lower, log = person(root, a), tenant(root, a), tmp_path / "audit.log"
    group(root, lower, {"kv/*": "read"}, member_entity_ids=[ann.id])
    root.write("sys/audit/file", type="file", options={"file_path": str(log)})
    ann.read(lower + "kv/x")
    auth = json.loads(log.read_text().splitlines()[-1])["auth"]
    root.request("DELETE", "sys/audit/file")
    assert (auth["namespace_path"], auth["namespace_policies"]) == (a, {lower: ["team"]})
    assert [one["namespace_path"] for one in auth["policy_results"]["granting_policies"]] == [lower]
