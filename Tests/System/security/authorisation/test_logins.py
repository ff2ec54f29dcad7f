"""What operators learn about logins, and what the client and other viewers do not."""

import contextlib
import json

import pytest

from harness.client import Client
from harness.issuer import Issuer

from .test_holders import coffer, enable, policy, prepare_logins, rule

WEB = "auth/kubernetes/role/web"
SECRET = "hunter2-s3cret"


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    with contextlib.closing(Issuer(tmp_path_factory.mktemp("issuer"))) as started:
        yield started


@pytest.fixture
def root(server, issuer, tmp_path):
    root = Client(server, server.root)
    root.write("sys/audit/file", type="file", options={"file_path": str(tmp_path / "audit.log")})
    enable(root, "userpass", "approle", "jwt", "kubernetes", "aws", "azure", "gcp", "cert")
    for path, (fields, *_) in prepare_logins(root, issuer).items():
        root.write(path, **fields)
    root.write("auth/approle/role/app", role_id="app-role-id")
    return root


def pod(issuer, name="web", namespace="shop", audience="a"):
    account = {"kubernetes.io": {"namespace": namespace, "serviceaccount": {"name": name, "uid": "1"}}}
    return issuer.token(sub=f"system:serviceaccount:{namespace}:{name}", aud=audience, **account)


def forged(token):
    return token.rpartition(".")[0] + ".c2ln"


def refuse(root, path, **fields):
    """Returns the client's response, and the explanation, which Activity must have, too."""
    response = Client(root.server).answer("POST", path, fields)
    (entry,) = root.write("sys/audit-entries", paths=[path], limit=1)["entries"]
    explanation = root.read("sys/policies/explain/" + entry["request_id"])
    assert entry["explained"] and entry["login"] == explanation["login"] and entry["kind"] == "session"
    assert response.status == entry["login"]["status"] and explanation["reason"] == entry["login"]["reason"]
    return response, explanation


def summary(login):
    return login["status"], login["role"], login["subject"], login["subject_verified"]


def test_a_refusal_has_its_reason_role_and_subject(root, issuer):
    staff = issuer.token(sub="bo", aud="other")
    for method, fields, expected, reason in [
        ("kubernetes", {"role": "WEB", "jwt": pod(issuer, "intern")}, (403, "web", "shop/intern", False), "name not"),
        ("kubernetes", {"role": "web", "jwt": pod(issuer, namespace="x")}, (403, "web", "x/web", False), "namespace"),
        ("kubernetes", {"role": "web", "jwt": pod(issuer, audience="b")}, (403, "web", "shop/web", False), "audience"),
        ("kubernetes", {"role": "web", "jwt": forged(pod(issuer))}, (403, "web", "shop/web", False), "no key"),
        ("kubernetes", {"role": "other", "jwt": pod(issuer)}, (400, "", "shop/web", False), "does not exist"),
        ("kubernetes", {"role": "web"}, (400, "web", "", False), "missing jwt"),
        ("jwt", {"role": "staff", "jwt": staff}, (400, "staff", "bo", True), "audience"),
        ("jwt", {"role": "staff", "jwt": forged(staff)}, (400, "staff", "bo", False), "signature"),
        ("approle", {"role_id": "app-role-id", "secret_id": SECRET}, (400, "app", "", False), "secret ID is wrong"),
        ("approle", {"role_id": SECRET, "role": "app"}, (400, "", "", False), "no role has"),
        ("cert", {}, (400, "", "", False), "tls connection required"),
    ]:
        _, explanation = refuse(root, f"auth/{method}/login", **fields)
        assert summary(explanation["login"]) == expected and reason in explanation["reason"], explanation
        assert SECRET not in str(explanation) and "app-role-id" not in str(explanation)
    _, explanation = refuse(root, "auth/kubernetes/login", role="web", jwt=pod(issuer, "\x1b[2J" + "n" * 5000))
    assert explanation["login"]["subject"] == "shop/ [2J" + "n" * 151 + "…"
    _, explanation = refuse(root, "auth/kubernetes/login", role="web", jwt=pod(issuer, "intern"))
    printed = coffer(root.server, "explain", "-request=" + explanation["request_id"]).stdout
    rows = dict(line.split(None, 1) for line in printed.splitlines())
    assert (rows["role"], rows["service_account"], rows["status"]) == ("web", "shop/intern (not verified)", "403")


def test_a_secret_in_the_wrong_field_is_not_kept(root, issuer):
    token = pod(issuer)
    for secret in (SECRET, "swordfish", token):
        for method in ("kubernetes", "jwt", "azure", "gcp", "cert"):
            refuse(root, f"auth/{method}/login", role=secret, name=secret, jwt="a")
        signed = {f"iam_request_{name}": "YQ==" for name in ("url", "body", "headers")}
        refuse(root, "auth/aws/login", role=secret, iam_http_request_method="POST", **signed)
        refuse(root, "auth/kubernetes/login", role={secret: [secret]}, jwt=token)
        Client(root.server).answer("POST", "auth/userpass/login/" + secret, {"password": "password"})
    listed = root.read("sys/policies/explain?list=true")["key_info"]
    assert len(listed) == 24 and {row["login"]["role"] for row in listed.values()} == {""}
    assert not [part for part in (SECRET, "swordfish", token[:20].lower()) if part in json.dumps(listed).lower()]


def test_the_client_does_not_learn_what_operators_do(root, issuer):
    def told(path, **fields):
        response, explanation = refuse(root, path, **fields)
        assert list(response.json) == ["errors"]
        return response.json["errors"][0], explanation["reason"], explanation["login"]["role"]

    wrong = "invalid username or password"
    assert told("auth/userpass/login/bob", password="x") == (wrong, "no user has this name", "")
    for _ in range(5):
        assert told("auth/userpass/login/ann", password="x") == (wrong, "the password is wrong", "ann")
    locked = ("permission denied", "locked out after too many failed logins", "ann")
    assert told("auth/userpass/login/ann", password="pa55") == locked
    login = {"role": "web", "jwt": pod(issuer)}
    entity = root.request("POST", "auth/kubernetes/login", login)["auth"]["entity_id"]
    root.write("identity/entity/id/" + entity, disabled=True)
    assert told("auth/kubernetes/login", **login) == ("permission denied", "the entity of the login is disabled", "web")
    assert summary(root.read("sys/policies/roles/" + WEB)["last_refusal"]) == (403, "web", "shop/web", True)
    root.write(WEB, token_bound_cidrs="10.0.0.0/8")
    address = "the client's address is not in token_bound_cidrs"
    assert told("auth/kubernetes/login", **login) == ("permission denied", address, "web")
    root.write("sys/quotas/rate-limit/logins", path="auth/kubernetes/", rate=1, interval="1h")
    assert [Client(root.server).answer("POST", "auth/kubernetes/login", login).status for _ in "ab"] == [403, 429]
    assert summary(root.read("sys/policies/roles/" + WEB)["last_refusal"]) == (429, "web", "", False)


def test_a_second_factor_belongs_to_the_login_of_its_role(root):
    method = root.write("identity/mfa/method/totp", issuer="a")["method_id"]
    root.write("identity/mfa/login-enforcement/all", mfa_method_ids=[method], auth_method_types=["approle"])
    pending = Client(root.server).request("POST", "auth/approle/login", {"role_id": "job-id"})["auth"]
    request = pending["mfa_requirement"]["mfa_request_id"]
    _, explanation = refuse(root, "sys/mfa/validate", mfa_request_id=request, mfa_payload={method: ["123456"]})
    role = root.read("sys/policies/roles/auth/approle/role/job")
    assert role["last_login"] is None and role["last_refusal"]["request_id"] == explanation["request_id"]


def test_refused_logins_displace_no_other_denial(root, issuer):
    Client(root.server).is_refused("GET", "sys/mounts")
    root.login("auth/token/create", policies=["default"]).is_refused("GET", "sys/mounts")
    _, first = refuse(root, "auth/kubernetes/login", role="web", jwt=pod(issuer, "intern"))
    with contextlib.closing(root.server.connection()) as connection:
        for _ in range(260):
            assert connection.request("POST", "/v1/auth/approle/login", {"role_id": "x"}).status == 400
    paths = [row["path"] for row in root.read("sys/policies/explain?list=true")["key_info"].values()]
    assert paths == ["auth/approle/login"] * 256 + ["sys/mounts"] * 2
    last = root.read("sys/policies/roles/" + WEB)["last_refusal"]
    assert (last["request_id"], last["subject"], last["explained"]) == (first["request_id"], "shop/intern", False)
    (entry,) = root.write("sys/audit-entries", paths=["auth/kubernetes/login"])["entries"]
    assert (entry["login"], entry["explained"]) == (None, False)


def test_roles_and_entities_say_who_uses_them(root, issuer):
    root.write("auth/jwt/role/ci", role_type="jwt", user_claim="sub", bound_audiences="a")
    root.write("auth/jwt/role/sso", user_claim="sub", allowed_redirect_uris="http://localhost/callback")
    listed = root.read("sys/policies/roles?list=true")
    assert {role["name"]: role["used_by"] for role in listed["roles"]} == {
        **dict.fromkeys(["app", "job", "web", "ci"], "programs"),
        "staff": "unknown",
        "sso": "people",
    }
    assert listed["complete"] and [role["last_login"] for role in listed["roles"]] == [None] * 6
    for _, path, fields in prepare_logins(root, issuer).values():
        root.login(path, **fields)
    root.login("auth/jwt/login", role="ci", jwt=issuer.token(sub="pipeline", aud="a"))
    entities = root.read("identity/entity/id?list=true&detailed=true")["key_info"].values()
    expected = dict.fromkeys(["job", "shop/web", "pipeline"], "programs") | {"ann": "people", "bo": "unknown"}
    assert {entity["person"]: entity["used_by"] for entity in entities} == expected
    subjects = root.read("sys/policies/map?subjects=true")["subjects"]
    assert {row["person"]: row["used_by"] for row in subjects if row["kind"] == "entity"} == expected
    used = {role["name"] for role in root.read("sys/policies/roles?list=true")["roles"] if role["last_login"]}
    assert used == {"job", "web", "ci", "staff"}


def test_a_role_has_its_tokens_and_leases_as_far_as_the_viewer_may_see(root, issuer):
    root.write("sys/mounts/ssh", type="ssh")
    for name in "ab":
        root.write("ssh/roles/" + name, key_type="otp", default_user="a", cidr_list="127.0.0.0/8")
    policy(root, "app", rule("ssh/creds/*", "update"), rule("auth/token/create", "update"))
    for path in (WEB, "auth/approle/role/job"):
        root.write(path, token_policies="app")

    def lease(client, name):
        return client.request("POST", "ssh/creds/" + name, {"ip": "127.0.0.1"})["lease_id"]

    web, gone = (root.login("auth/kubernetes/login", role="Web", jwt=pod(issuer)) for _ in "ab")
    own = [lease(web, "a"), lease(web.login("auth/token/create"), "b")]
    lease(root.login("auth/approle/login", role_id="job-id"), "a")
    gone.write("auth/token/revoke-self")
    refuse(root, "auth/kubernetes/login", role="web", jwt=pod(issuer, "intern"))
    route = "sys/policies/roles/" + WEB
    role = root.read(route)
    assert sorted(row["id"] for row in role["leases"]) == own and role["tokens"]["count"] == 1
    assert (role["last_login"]["subject"], role["withheld"], role["complete"]) == ("shop/web", [], True)

    def viewer(*rules):
        return root.login("auth/token/create", policies=[policy(root, "viewer", *rules)])

    role = viewer(rule("sys/policies/roles/*", "read", "sudo")).read(route)
    assert (role["leases"], role["last_refusal"], role["withheld"]) == (None, None, ["refusals", "leases"])
    viewer(rule("sys/*", "read", "list")).is_refused("GET", route)
    everything = rule("sys/*", "read", "list", "sudo")
    role = viewer(everything, rule("sys/leases/lookup/ssh/creds/b/*", "deny")).read(route)
    assert [row["id"] for row in role["leases"]] == own[:1] and not role["complete"]
    for denied in (WEB, route):
        client = viewer(everything, rule(denied, "deny"))
        client.is_refused("GET", route)
        assert client.answer("GET", route.replace("web", "WEB")).status == 404
        listed = client.read("sys/policies/roles?list=true")
        assert (
            "web" not in str(listed["roles"] + listed["keys"]) and {"kind": "role", "hidden": True} in listed["roles"]
        )
    for path in (WEB + "x", "auth/approle/role/job/role-id", "auth/userpass/users/ann", "secret/data/a"):
        assert root.answer("GET", "sys/policies/roles/" + path).status == 404
    root.write(WEB, token_type="batch")
    assert "batch tokens" in root.read(route)["gaps"][0]


def test_a_namespace_sees_only_its_own_logins(root):
    root.write("sys/namespaces/team")
    root.write("team/sys/auth/approle", type="approle")
    root.write("team/auth/approle/role/app", role_id="team-id")
    refuse(root, "auth/approle/login", role_id="app-role-id", secret_id="x")
    assert root.answer("GET", "team/sys/policies/explain?list=true").status == 404
    assert root.read("team/sys/policies/roles/auth/approle/role/app")["last_refusal"] is None
    refuse(root, "team/auth/approle/login", role_id="team-id", secret_id="x")
    (role,) = root.read("team/sys/policies/roles?list=true")["roles"]
    assert role["last_refusal"]["role_path"] == role["path"] == "auth/approle/role/app"


def test_the_start_of_a_single_sign_on_is_a_login(root, issuer):
    callback = "http://localhost/callback"
    root.write("auth/jwt/config", oidc_discovery_url=issuer.url, oidc_client_id="a", oidc_client_secret="b")
    root.write("auth/jwt/role/sso", user_claim="sub", allowed_redirect_uris=callback)
    Client(root.server).write("auth/jwt/oidc/auth_url", role="sso", redirect_uri=callback)
    (entry,) = root.write("sys/audit-entries", search="auth_url")["entries"]
    assert (entry["kind"], entry["outcome"], entry["begins_login"]) == ("session", "done", True)
    assert root.write("sys/audit-entries", search="auth_url", show="changes")["entries"] == []
    _, explanation = refuse(root, "auth/jwt/oidc/auth_url", role="sso", redirect_uri="http://other")
    assert explanation["login"]["role"] == "sso" and "allowed_redirect_uris" in explanation["reason"]


def test_waiting_for_the_browser_is_no_refusal_but_its_error_page_is(root, issuer):
    callback, client = root.server.url + "/v1/auth/jwt/oidc/callback", Client(root.server)
    root.write("auth/jwt/config", oidc_discovery_url=issuer.url, oidc_client_id="a", oidc_client_secret="b")
    root.write("auth/jwt/role/sso", user_claim="sub", allowed_redirect_uris=callback, callback_mode="direct")
    nonce = "n" * 32
    state = client.write("auth/jwt/oidc/auth_url", role="sso", redirect_uri=callback, client_nonce=nonce)["state"]
    assert client.answer("POST", "auth/jwt/oidc/poll", {"state": state, "client_nonce": nonce}).status == 400
    assert root.answer("GET", "sys/policies/explain?list=true").status == 404
    assert client.answer("GET", f"auth/jwt/oidc/callback?state={state}&code={SECRET}").status == 400
    refusal = root.read("sys/policies/roles/auth/jwt/role/sso")["last_refusal"]
    assert "invalid_grant" in refusal["reason"] and SECRET not in str(refusal)


def test_operators_learn_why_the_cluster_does_not_confirm_a_token(root, issuer):
    root.write("auth/kubernetes/config", kubernetes_host=issuer.url, disable_local_ca_jwt=True, local_validation=False)
    response, explanation = refuse(root, "auth/kubernetes/login", role="web", jwt=pod(issuer))
    assert response.json == {"errors": ["permission denied"]}
    assert "refused the review with status 400" in explanation["reason"]
    assert summary(explanation["login"]) == (403, "web", "shop/web", False)
